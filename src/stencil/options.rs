//! The options that all stencil analyses share.

use camfort_diagnostics::{Levels, Registry};
use camfort_math::region::RegionLanguage;
use camfort_solve::DecisionProcedure;
use camfort_source::SourceText;

use crate::rules;
use crate::spec::CommentLayout;

/// The options that all stencil analyses share.
#[derive(Clone, Hash, Debug)]
pub struct StencilOptions {
    /// Whether the computations and the specifications are restricted to the model and the language of the paper
    /// (docs/reference/semantics.md, section 6).
    pub paper: bool,
    /// Whether `infer` also annotates the statements that show no neighbour. This is the default, but not that of the
    /// command.
    pub annotates_all: bool,
    /// Whether to infer only regions, and no operators.
    pub regions: bool,
    /// Whether to infer only named schemes.
    pub schemes: bool,
    /// Whether the reads of every computation are listed.
    pub lists_reads: bool,
    /// Whether to search for the changes of the code that would remove a finding. This can take longer than the check.
    pub finds_hints: bool,
    /// The solver that compares code with specifications.
    pub solver: DecisionProcedure,
    /// The rules that `allow` comments can name.
    pub rules: Registry,
    /// The severities of the rules.
    pub levels: Levels,
}

impl Default for StencilOptions {
    fn default() -> Self {
        let rules = Registry::new(&[camfort_diagnostics::rules::ALL, rules::ALL]);
        let (solver, levels) = (DecisionProcedure::default(), Levels::default());
        StencilOptions {
            paper: false,
            annotates_all: true,
            regions: false,
            schemes: false,
            lists_reads: false,
            finds_hints: true,
            solver,
            rules,
            levels,
        }
    }
}

impl StencilOptions {
    /// Returns the language in which regions are written and understood.
    pub(crate) fn region_language(&self) -> RegionLanguage {
        if self.paper { RegionLanguage::Paper } else { RegionLanguage::Extended }
    }

    /// Returns the way in which specifications are arranged in the comment lines of a file.
    pub fn layout(&self, text: &SourceText) -> CommentLayout {
        if self.paper { CommentLayout::SEPARATE_LINES } else { CommentLayout::new(text) }
    }
}
