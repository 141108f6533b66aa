//! The setting of a run on invented inputs, which the caller provides.

use std::ops::{Range, RangeInclusive};

use camfort_semantics::identity::EntityId;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::{StatementId, UnitId};
use rustc_hash::FxHashSet;

use super::counterparts::{KnownChanges, Layout};
use crate::execution::{Budget, Call};
use crate::inputs::{Assumption, Inputs};
use crate::parallel::Presence;
use crate::probe::Probes;
use crate::program::{Component, Entity, File, Program, ProgramUnit, Site};

/// The answers that a run needs about the other version of the program.
pub trait Environment {
    /// Returns whether the statements of a callee are executed. Otherwise its results are hashes of its inputs.
    fn inlines(&self, callee: ProgramUnit<'_>) -> bool;
    /// Returns whether the other version has this module or saved variable too.
    fn shares_variable(&self, variable: Entity<'_>) -> bool;
    /// Returns whether this is the old version, and the new one has nothing in place of a module's variable.
    fn is_removed(&self, variable: &EntityId) -> bool;
    /// Returns whether a later statement may read the value that a call leaves in a module or saved variable.
    fn is_result(&self, variable: Entity<'_>) -> bool;
    /// Returns whether no callee can change a module variable, even if its source is missing.
    fn is_safe_from_calls(&self, variable: Entity<'_>) -> bool;
    /// Returns whether the other version has this component too.
    fn shares_component(&self, component: &Component<'_>) -> bool;
    /// Returns whether a changed statement, or a construct that one opens, mentions a lower-case name.
    fn is_near_edit(&self, name: &str) -> bool;
    /// Returns whether a procedure, or one that it calls, has directives that the run would execute.
    fn has_directives(&self, procedure: ProgramUnit<'_>) -> bool;
    /// Returns whether a variable, or a component of it, is on the device when the run starts. `is_midway` says that
    /// the run is that of an excerpt.
    fn presence(&self, variable: Entity<'_>, components: &[&str], is_midway: bool) -> Presence;
    /// Returns the other version.
    fn other_program(&self) -> &Program<'_>;

    /// Returns the name by which both versions know a procedure.
    fn shared_name(&self, procedure: ProgramUnit<'_>) -> String;

    /// Returns the old version of an unchanged statement.
    fn old_site(&self, statement: Site) -> Site;

    /// Returns the layout of an array that changed, given the file that declares it.
    fn layout(&self, file: &File, array: &EntityId) -> Option<Layout>;

    /// Returns whether some statements of a unit may be skipped if they fail, because the other version has them too.
    fn may_skip(&self, unit: ProgramUnit<'_>, statements: RangeInclusive<StatementId>) -> bool;
    /// Returns whether a statement, with the construct that it opens, is skipped without an attempt to execute it.
    fn skips(&self, statement: Site) -> bool;
    /// Returns the number of iterations after which a loop stops, if it stops early.
    fn max_iterations(&self, header: Site) -> Option<u32>;
    /// Returns whether a named constant with this value may be made smaller if it is only a size.
    fn may_shrink(&self, constant: Entity<'_>, value: i64) -> bool;
}

/// The setting of one run of a procedure.
pub struct Trial<'r> {
    /// The facts about the other version.
    pub environment: &'r dyn Environment,
    /// The differences from the other version.
    pub changes: &'r KnownChanges<'r>,
    /// The statements to run, if they are not the whole procedure.
    pub excerpt: Option<&'r Excerpt>,
    /// The inputs, with their values [chosen](Inputs::choose).
    pub inputs: &'r mut Inputs,
    /// The relations that the inputs must satisfy.
    pub assumptions: &'r [Assumption],
    /// The calls of the other version's run, if that came first. A call with the same arguments gets the same results.
    pub earlier_calls: Option<&'r [Call]>,
    /// The operands and statements to watch.
    pub probes: &'r Probes,
    /// The standard whose directives are executed.
    pub standard: Option<DirectiveApi>,
    /// The resources that the run may use.
    pub budget: Budget,
    /// The likely size of the dependence graph. A graph that has to grow is copied, and needs twice the memory.
    pub expected_nodes: usize,
}

/// Consecutive statements and whole constructs, which control enters only at the start, or one header with a condition.
#[derive(Clone, Debug)]
pub struct Excerpt {
    /// The tested procedure, or one of its internal procedures.
    pub unit: UnitId,
    /// The statements. Only IF, SELECT CASE and DO constructs may enclose them.
    pub statements: Range<StatementId>,
    /// The local variables whose values are not used afterwards.
    pub dead_variables: FxHashSet<EntityId>,
    /// The local scalars that no earlier statement can have given a value.
    pub unset_variables: FxHashSet<EntityId>,
}
