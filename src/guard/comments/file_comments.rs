//! The specification comments of a file, with the data needed to update them after a change of layout.
//!
//! Entry point: [`FileComments::new`]. The result is plain data, so that the comments of all files that share a region
//! variable can be examined together.

use std::path::PathBuf;

use camfort_diagnostics::Location;
use camfort_math::Budget;
use camfort_math::region::{DecodedIndex, Direction, Interval, MAX_RANK, UnionNormalForm};
use camfort_semantics::flow::assignment_of;
use camfort_semantics::identity::UnitPath;
use camfort_solve::Solver;
use camfort_source::Span;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{ConstructKind, StatementId, UnitId, UnitKind};
use rustc_hash::FxHashSet;

use super::out_of_date::UseOutcomes;
use crate::record::branches::extend_with_new;
use crate::record::file::FileRecorder;
use crate::record::heads::statement_head;
use crate::snapshot::Head;
use camfort_stencil::attach::{
    AttachedSpecification, CommentLines, DeclaredRegion, RegionScopes, RegionSource, whole_span,
};
use camfort_stencil::check::{self, CheckInput};
use camfort_stencil::computations::{ArrayAccess, Computation, Offsets, to_paper_model};
use camfort_stencil::infer::{Reason, is_expanded};
use camfort_stencil::spec::{self, MAX_EXPANSION_STEPS, Region, RegionDeclaration, Specification, SpecificationText};

/// The specification comments of a file and of its included files.
#[derive(Clone, Debug)]
pub(crate) struct FileComments {
    pub path: PathBuf,
    /// The stencil specifications that are attached to a statement.
    pub comments: Vec<SpecificationComment>,
    /// The region variables that the file declares.
    pub regions: Vec<RecordedRegion>,
}

#[derive(Clone, Debug)]
pub(crate) struct SpecificationComment {
    pub specification: Specification,
    /// The unit and a short description of the statement, by which the comment is found in the other version.
    pub subject: (Option<UnitPath>, Head),
    pub location: CommentLocation,
    pub mentioned_variables: FxHashSet<RegionVariableId>,
    /// The specified region, evaluated for an array of the maximum rank, or `None` if it is invalid.
    pub region: Option<UnionNormalForm<Interval>>,
    /// One entry for each array that the specification names, with the array's reads and whether they match.
    pub claims: Vec<CommentClaim>,
}

/// The declaration of a region variable.
#[derive(Clone, Debug)]
pub(crate) struct RecordedRegion {
    pub id: RegionVariableId,
    pub declaration: RegionDeclaration,
    pub location: CommentLocation,
    /// The other region variables that the declaration mentions.
    pub mentioned_variables: FxHashSet<RegionVariableId>,
}

/// The location of a comment, and whether it can be edited.
#[derive(Clone, Debug)]
pub(crate) struct CommentLocation {
    /// The location of the comment's text.
    pub location: Location,
    /// The lines of the comment, if it does not share them with other text.
    pub lines: Option<CommentLines>,
    /// Whether the comment is in the source file itself, and is not above a macro.
    pub is_editable: bool,
}

/// The identity of a region variable: its unit, its file unless the unit is a module, and its lower-case name.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct RegionVariableId {
    /// The program unit that declares the variable.
    pub unit: Option<UnitPath>,
    /// The declaring file, or `None` if the unit is a module.
    pub file: Option<PathBuf>,
    /// The name of the region variable, in lower case.
    pub name: String,
}

/// A specification comment as applied to one of the arrays that it names.
#[derive(Clone, Debug)]
pub(crate) struct CommentClaim {
    /// The reads of the array, or `None` if it is not read or its reads cannot be specified.
    pub read: Option<ArrayReads>,
    /// Whether the reads of the array match the specification.
    pub holds: bool,
    /// Whether the old version shows that only a new layout can have broken the claim.
    pub is_broken_by_layout: bool,
    /// The text of the specification for the new layout, if it is an operator that holds only then.
    pub moved_operator: Option<String>,
}

/// The reads of one array in a stencil computation.
#[derive(Clone, Debug)]
pub(crate) struct ArrayReads {
    /// The array's name as written in the source, in lower case.
    pub name: String,
    /// The location of the stencil computation's statement.
    pub root_location: Location,
    /// For each read, the locations of its statement and of the reference.
    pub reads: Vec<(Location, Location)>,
    /// The same for each array element computed from the assigned scalar, which may take its loop variables from it.
    pub consumers: Vec<(Location, Location)>,
    /// The offsets of each read, ignoring their directions.
    pub offsets: Vec<Offsets>,
    /// For each dimension of the array, the dimension of the assignment's left side whose loop variable the reads use.
    /// In `b(i,j) = a(j,i)`, dimension 1 of `a` follows dimension 2 of `b`. The field is `None` if the reads in one
    /// dimension follow several.
    pub followed_dimensions: Option<Vec<Direction>>,
    /// Whether no element is read twice.
    pub read_once: bool,
}

/// Returns the offsets that a specification denotes for any array, in the paper's model.
fn paper_region(
    scopes: &RegionScopes<'_>,
    attachment: &AttachedSpecification,
    budget: &mut Budget,
) -> Option<UnionNormalForm<Interval>> {
    budget.ensure(spec::MIN_EXPANSION_STEPS);
    let AttachedSpecification { specification, unit, order, .. } = attachment;
    let denotation = scopes.denote(&specification.region, MAX_RANK, None, *unit, *order, budget).ok()?;
    Some(spec::to_paper_model(&denotation.union))
}

impl FileComments {
    /// Collects the comments of a file. Operators are moved to the new layouts of `outcomes`, if that is given.
    pub(crate) fn new(input: CheckInput<'_>, solver: &mut dyn Solver, outcomes: Option<&UseOutcomes<'_>>) -> Self {
        let scopes = input.scopes;
        let tree = scopes.tree;
        let comment_location = |text: &SpecificationText, is_editable: bool| CommentLocation {
            location: Location::from_span(&scopes.tree.source.texts, whole_span(text)),
            lines: CommentLines::new(&scopes.tree.source.texts, text),
            is_editable: is_editable && scopes.tree.source.texts.is_in_root(whole_span(text)),
        };
        let budget = &mut Budget::new(MAX_EXPANSION_STEPS);
        let file = FileRecorder::new(scopes.tree, scopes.resolved);
        let mut comments = Vec::new();
        for (number, attachment) in input.specifications.attached.iter().enumerate() {
            let &AttachedSpecification { ref specification, statement, unit, order, .. } = attachment;
            let head = statement_head(&tree.statements[statement].kind, &file);
            comments.push(SpecificationComment {
                specification: specification.clone(),
                subject: (unit.map(|unit| UnitPath::new(tree, unit)), head),
                location: comment_location(&attachment.text, !is_expanded(tree, statement)),
                mentioned_variables: mentioned_variables(scopes, &specification.region, unit, order),
                region: paper_region(scopes, attachment, budget),
                claims: comment_claims(input, (number, attachment), outcomes, solver, budget),
            });
        }
        let mut regions = Vec::new();
        for (variable, _) in scopes.regions.all() {
            let &DeclaredRegion { ref declaration, unit, order, .. } = variable;
            regions.push(RecordedRegion {
                id: region_variable_id(scopes, variable),
                declaration: declaration.clone(),
                location: comment_location(&variable.text, true),
                mentioned_variables: mentioned_variables(scopes, &declaration.region, unit, order),
            });
        }
        FileComments { path: tree.source.texts.root().path.clone(), comments, regions }
    }

    /// Adds the comments of another configuration of the file, and the region variables that only it declares.
    pub(crate) fn with_configuration(mut self, other: FileComments) -> Self {
        self.comments.extend(other.comments);
        extend_with_new(&mut self.regions, other.regions, |region| {
            (region.id.clone(), region.location.location.clone())
        });
        self
    }
}

/// Checks the claims of a specification, which is given with its index.
fn comment_claims(
    input: CheckInput<'_>,
    (number, attachment): (usize, &AttachedSpecification),
    outcomes: Option<&UseOutcomes<'_>>,
    solver: &mut dyn Solver,
    budget: &mut Budget,
) -> Vec<CommentClaim> {
    let claims = check::check_specification_claims(input, number, attachment, solver, budget);
    let mut comment_claims = Vec::new();
    for (claim, variable) in claims.iter().zip(&attachment.specification.variables) {
        let read = claimed_reads(input, claim, |access| access);

        // An operator that fails may hold once it is moved to the new layout of this array.
        let moved_text = |read: &ArrayReads| {
            let sum = outcomes?.moved_operator(attachment.specification.operator()?, read)?;
            let region = Region::Operator { sum, dimension_offset: 0 };
            let variables = vec![variable.clone()];
            let text = Specification { region, variables, ..attachment.specification.clone() }.to_string();
            check::would_hold(input, attachment.statement, std::slice::from_ref(&text)).then_some(text)
        };
        // A region beside the operator may still describe the moved offsets as fixed indices.
        let moved_as_inferred = || moved_text(&claimed_reads(input, claim, ArrayAccess::as_inferred)?);
        let moved_operator =
            if claim.holds { None } else { read.as_ref().and_then(moved_text).or_else(moved_as_inferred) };
        comment_claims.push(CommentClaim { read, holds: claim.holds, is_broken_by_layout: false, moved_operator });
    }
    comment_claims
}

/// Returns the reads of a claim's array. `choose` selects their offsets: those of the claim, or those `infer` uses.
fn claimed_reads(
    input: CheckInput<'_>,
    claim: &check::CheckedClaim<'_>,
    choose: fn(&ArrayAccess) -> &ArrayAccess,
) -> Option<ArrayReads> {
    claim.read.and_then(|(computation, description)| match description.map(choose) {
        Ok(access) => {
            let reads = access.reads.iter().map(|read| (read.statement, read.span, to_paper_model(&read.offsets)));
            let read = array_reads(input, computation, &access.spelling, reads);
            Some(ArrayReads { read_once: access.read_once, followed_dimensions: followed_dimensions(access), ..read })
        }
        // All subscripts are fixed, as in `a(1,n)`, so the reads are recorded without offsets.
        Err(omission) if omission.reason == Reason::AbsoluteOnly => {
            let reads = omission.classified.iter();
            let reads = reads.map(|read| (read.statement, read.span, read.coordinates.iter().map(|_| None).collect()));
            Some(array_reads(input, computation, &omission.spelling, reads))
        }
        Err(_) => None,
    })
}

fn array_reads(
    input: CheckInput<'_>,
    computation: &Computation,
    spelling: &str,
    reads: impl Iterator<Item = (StatementId, Span, Offsets)>,
) -> ArrayReads {
    let texts = &input.scopes.tree.source.texts;
    let locate_read =
        |(statement, span, offsets)| ((input.statement_location(statement), Location::from_span(texts, span)), offsets);
    let (reads, offsets) = reads.map(locate_read).unzip();
    let root_location = input.statement_location(computation.statement);
    let name = spelling.to_ascii_lowercase();
    let followed_dimensions = Some(Vec::new());
    let consumers = consumers(input, computation.statement).unwrap_or_default();
    ArrayReads { name, root_location, reads, consumers, offsets, followed_dimensions, read_once: true }
}

/// Returns the statement and the left side of each assignment to an array that a scalar may feed within its loops.
/// Returns `None` unless `definition` assigns a scalar in a loop.
fn consumers(input: CheckInput<'_>, definition: StatementId) -> Option<Vec<(Location, Location)>> {
    let tree = input.scopes.tree;
    let (scalar, ..) = assignment_of(&tree.statements[definition].kind)?;
    if scalar.parts.iter().any(|part| !part.lists.is_empty()) {
        return None;
    }
    let nest = tree.constructs_around(definition).filter(|construct| construct.kind == ConstructKind::Do).last()?;

    let mut scalars = FxHashSet::from_iter([scalar.parts.last()?.name.name]);
    let mut consumers = Vec::new();
    // The statements before the definition get its value in the next iteration.
    let numbers = (definition.index()..=nest.last.index()).chain(nest.headers.first()?.index()..definition.index());
    for id in numbers.map(StatementId::new) {
        let kind = &tree.statements[id].kind;
        let Some((target, ..)) = assignment_of(kind) else { continue };
        let mut is_fed = false;
        walk_references(&tree.names, kind, &mut |reference, access| {
            is_fed |=
                access != Access::Assigned && reference.parts.iter().any(|part| scalars.contains(&part.name.name));
        });
        if is_fed && target.parts.iter().all(|part| part.lists.is_empty()) {
            scalars.insert(target.parts.last()?.name.name);
        } else if is_fed {
            consumers.push((input.statement_location(id), Location::from_span(&tree.source.texts, target.span())));
        }
    }
    Some(consumers)
}

fn followed_dimensions(access: &ArrayAccess) -> Option<Vec<Direction>> {
    (0..access.default_dimensions.len()).map(|dimension| followed_dimension(access, dimension)).collect()
}

/// Returns the dimension of the left side that the reads follow in one dimension, unless they follow several.
fn followed_dimension(access: &ArrayAccess, dimension: usize) -> Option<Direction> {
    let mut common_dimension: Option<Direction> = None;
    for read in &access.reads {
        let read_dimension = match read.offsets[dimension].map(DecodedIndex::decode) {
            Some(DecodedIndex::Offset(direction @ Direction::Along(_), _)) => direction,
            Some(DecodedIndex::Offset(Direction::Usual | Direction::Free, _)) => Direction::Usual,
            Some(DecodedIndex::Fixed(_) | DecodedIndex::Named(_) | DecodedIndex::UnknownFixed) | None => continue,
        };
        if common_dimension.is_some_and(|common| common != read_dimension) {
            return None;
        }
        common_dimension = Some(read_dimension);
    }
    Some(common_dimension.unwrap_or(Direction::Usual))
}

/// Resolves the region variables in an expression of `unit`. `order` counts the specification comments before it.
fn mentioned_variables(
    scopes: &RegionScopes<'_>,
    region: &Region,
    unit: Option<UnitId>,
    order: usize,
) -> FxHashSet<RegionVariableId> {
    let variable_id = |(name, source): (String, RegionSource<'_>)| match source {
        RegionSource::ThisFile(variable) => region_variable_id(scopes, variable),
        RegionSource::Module(module) => RegionVariableId { unit: Some(UnitPath::top_level(module)), file: None, name },
    };
    scopes.sources(region, unit, order).into_iter().map(variable_id).collect()
}

fn region_variable_id(scopes: &RegionScopes<'_>, variable: &DeclaredRegion) -> RegionVariableId {
    let tree = scopes.tree;
    let is_module = variable.unit.is_some_and(|unit| tree.units[unit].kind == UnitKind::Module);
    RegionVariableId {
        unit: variable.unit.map(|unit| UnitPath::new(tree, unit)),
        file: (!is_module).then(|| tree.source.texts.root().path.clone()),
        name: variable.declaration.name.key(),
    }
}
