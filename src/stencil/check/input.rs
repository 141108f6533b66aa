//! The input and the result of checking the specifications of one file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_math::region::RegionLanguage;
use camfort_project::workspace::FileView;
use camfort_semantics::expression::NamePath;
use camfort_source::Span;
use camfort_source::limits::ReachedCutoffs;
use camfort_syntax::StatementId;

use super::verdict::SpecificationVerdicts;
use crate::StencilOptions;
use crate::attach::{RegionScopes, Specifications};
use crate::computations::Computation;
use crate::formula::ProfileCache;
use crate::infer::{CoveredArrays, Inference};

/// Selects the claims to report, given the location of a computation and the lower-case name of an array. For a
/// selected claim, it returns the specifications that a fix writes, or none if they are to be inferred.
pub type ClaimFilter<'o> = dyn Fn(&Location, &str) -> Option<Vec<String>> + 'o;

/// The options for checking one file.
#[derive(Clone, Copy)]
pub struct CheckRequest<'d> {
    /// The reading of the file to which the input refers.
    pub view: &'d FileView<'d>,
    /// The cutoffs that the description of the computations has reached.
    pub cutoffs: &'d ReachedCutoffs,
    /// Whether the statements that show a neighbour must have the specifications that `infer` would write.
    pub require: bool,
    /// Whether to search for changes of the code that would remove the findings.
    pub wants_hints: bool,
    /// The options of the run. A rule that is off is neither reported nor fixed.
    pub options: &'d StencilOptions,
    /// Returns whether a line that is inactive in one inclusion of a file is compiled in another.
    pub is_compiled_elsewhere: &'d dyn Fn(&Path, u32) -> bool,
    /// Whether the configuration only confirms a finding or combines branches, so that inactive text does not matter.
    pub is_auxiliary: bool,
    /// If present, only the claims that this filter selects are reported.
    pub filter: Option<&'d ClaimFilter<'d>>,
}

/// The claims that are checked against [detailed or followed](crate::computations::FormulaKind) computations.
#[derive(Default, Debug)]
pub struct DetailedClaims {
    /// Each claim, as the index of its specification and the offset of its array's name there.
    pub claims: BTreeSet<(usize, usize)>,
    /// The claims of operators that hold without detail, and so need not be verified again.
    pub confirmed: BTreeSet<(usize, usize)>,
    /// The computations, in source order.
    pub computations: Vec<Computation>,
    /// For each variable whose definition does not always hold, a clause that gives the reason.
    pub obstacles: BTreeMap<String, String>,
    /// The computations for `limited` operators, in source order.
    pub followed: Vec<Computation>,
    pub profiles: Arc<ProfileCache>,
}

/// The input of a check: a file's tree, names, specifications and computations. The computations include every
/// statement that has a specification.
#[derive(Clone, Copy)]
pub struct CheckInput<'s> {
    /// The syntax tree, the resolved names and the region variables.
    pub scopes: &'s RegionScopes<'s>,
    /// The specifications in the comments.
    pub specifications: &'s Specifications,
    pub computations: &'s [Computation],
    /// The computations that replace these for the operators that do not hold without unrolling or stored values.
    pub detail: &'s DetailedClaims,
    pub inference: &'s Inference,
    /// The language of the specifications. That of the paper has no directions, and an absent `readOnce` is a claim.
    pub language: RegionLanguage,
}

impl CheckInput<'_> {
    pub fn statement_span(&self, statement: StatementId) -> Span {
        self.scopes.tree.statements[statement].span
    }

    pub fn statement_location(&self, statement: StatementId) -> Location {
        self.location(self.statement_span(statement))
    }

    pub(crate) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.scopes.tree.source.texts, span)
    }

    /// Returns whether the variable of a designator such as `grid%dx` certainly does not exist at a statement.
    pub(super) fn is_absent(&self, statement: StatementId, designator: &NamePath) -> bool {
        let mut names = self.scopes.tree.names.clone();
        let variable = names.intern(&designator.first_name().to_ascii_lowercase());
        self.scopes.resolved.is_absent(statement, variable, &names)
    }
}

/// The result of checking the stencil specifications of a file.
#[derive(Clone, Debug, Default)]
pub struct CheckedFile {
    /// The findings, sorted by location.
    pub findings: Vec<Finding>,
    /// The arrays that have a specification, whether or not it holds.
    pub covered: CoveredArrays,
    /// The rules that have an unsuppressed error in the input file, regardless of the configured severity levels.
    pub violated_rules: BTreeSet<&'static Rule>,
    pub verdicts: SpecificationVerdicts,
}
