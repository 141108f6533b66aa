//! P005 for tasks: conflicts between a task and the statements that follow its creation.
//!
//! DEPEND clauses are compared by the names of their variables, so two tasks are taken to be ordered even if the
//! subscripts in their clauses differ.

use std::ops::Range;

use camfort_diagnostics::Finding;
use camfort_source::limits;
use camfort_syntax::directives::DirectiveLeaf::{
    Barrier, Do, Masked, Master, Parallel, Section, Sections, Single, Task, Taskgroup, Taskwait,
};
use camfort_syntax::directives::{Clause, DirectiveId, ParsedDirective};
use camfort_syntax::{StatementId, UnitKind};

use super::conflict::{Concurrency, ConflictFinder, ParallelAccess};
use super::effects::{CertainAccess, NestEffects};
use super::invariance::Invariance;
use super::nest::ConstructNest;
use super::reasons::ParallelReason;
use super::serial::has_one_thread;
use super::team::unordered_finding;

/// The maximum number of tasks in a unit that are examined.
const MAX_TASKS: usize = 100;

/// Returns the conflicts of the tasks of a unit, at most one for each task.
pub(super) fn findings(effects: &NestEffects<'_, '_, '_>) -> Vec<Finding> {
    let nest = effects.nest;
    let mut findings = Vec::new();
    for (count, (index, task)) in
        nest.analysable_constructs().filter(|(_, construct)| construct.has_any_leaf(&[Task])).enumerate()
    {
        if limits::exceeds!(count + 1, MAX_TASKS) {
            break;
        }
        let has_team = match nest.find_enclosing(task.parent, &[Parallel]) {
            Some(team) => !has_one_thread(nest, team),
            None => nest.file.tree.units[nest.unit_id].kind != UnitKind::MainProgram,
        };
        let mut ancestors = nest.ancestors(task.parent).map(|ancestor| &nest.constructs[ancestor]);
        let has_ordered_parent =
            ancestors.any(|ancestor| ancestor.clause("depend").or(ancestor.clause("final")).is_some());
        if has_team && !has_ordered_parent && task.clause("if").is_none() {
            findings.extend(DeferredTask::new(effects, index).and_then(|task| task.first_conflict()));
        }
    }
    findings
}

/// A task with the statements that may run at the same time.
struct DeferredTask<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    nest: &'n ConstructNest<'f, 't>,
    construct_index: usize,
    /// The statements from the end of the task construct to the first point that may wait for the task.
    concurrent: Range<StatementId>,
    /// The directives of the later tasks that depend on this task, directly or indirectly.
    successors: Vec<DirectiveId>,
    /// The first statement of the enclosing construct in which a single thread creates the task.
    start: StatementId,
}

impl<'a, 'n, 'f, 't> DeferredTask<'a, 'n, 'f, 't> {
    fn new(effects: &'a NestEffects<'n, 'f, 't>, construct_index: usize) -> Option<Self> {
        let (nest, task) = (effects.nest, &effects.nest.constructs[construct_index]);
        let unit = &nest.file.tree.units[nest.unit_id];
        let region =
            nest.find_enclosing(task.parent, &[Taskgroup, Single, Master, Masked, Section, Sections, Do, Parallel]);
        let region = region.map_or(unit.first..unit.contains.unwrap_or(unit.last), |region| {
            nest.constructs[region].statements.clone()
        });
        let mut concurrent_range = task.statements.end..region.end;
        // A called procedure may have a TASKWAIT directive.
        let first_call = effects.calls_in(&concurrent_range).iter().find(|call| {
            !call.name.starts_with("omp_")
                && nest.find_enclosing(nest.innermost_construct(call.statement), &[Task])
                    == nest.find_enclosing(task.parent, &[Task])
        });
        concurrent_range.end = first_call.map_or(concurrent_range.end, |call| call.statement);
        let mut ordered_tasks = vec![task.directive?];
        let mut successors = Vec::new();
        for (id, directive) in nest.directives_in(&concurrent_range).filter(|(id, _)| *id > task.directives.end) {
            let is_successor = ordered_tasks.iter().any(|predecessor| depends_on(nest, directive, predecessor));
            if is_successor {
                ordered_tasks.push(directive);
                successors.push(id);
            }
            let parent = nest.find_enclosing(task.parent, &[Task]).map(|parent| &nest.constructs[parent]);
            let is_sibling = parent.is_none_or(|parent| parent.directives.contains(&id));
            let waits =
                directive.has_leaf(Taskwait) && is_sibling && (is_successor || directive.clause("depend").is_none());
            if waits || directive.has_leaf(Barrier) || is_successor && directive.clause("if").is_some() {
                concurrent_range.end = directive.next_statement;
                break;
            }
        }
        Some(DeferredTask {
            effects,
            nest,
            construct_index,
            concurrent: concurrent_range,
            successors,
            start: region.start,
        })
    }

    fn first_conflict(&self) -> Option<Finding> {
        let (nest, task) = (self.nest, &self.nest.constructs[self.construct_index]);
        let outermost = nest.ancestors(Some(self.construct_index)).last()?;
        let mut finder = ConflictFinder::new(Invariance::new(self.effects, outermost));
        let task_accesses = self.effects.accesses_in(&task.statements).iter();
        for first in task_accesses.filter(|access| {
            nest.find_enclosing(nest.innermost_construct(access.data.statement), &[Task]) == Some(self.construct_index)
        }) {
            let repetition = Some(first).filter(|first| first.data.subscripts.is_empty() && self.is_repeated());
            for second in repetition.into_iter().chain(self.effects.accesses_in(&self.concurrent)) {
                if !self.may_conflict(first, second) {
                    continue;
                }
                let accesses = [first, second].map(|access| ParallelAccess { access: &access.data, loops: &[] });
                let common_loop = nest.unit.common_loop(first.data.innermost_loop, second.data.innermost_loop);
                let start = common_loop.map_or(self.start, |id| nest.unit.loops[id].header + 1);
                let Some(conflict) = finder.find(accesses, start, Concurrency::Any) else { continue };
                let reason = conflict.is_data_dependent.then_some(ParallelReason::DataCondition);
                let mut finding = unordered_finding(nest, reason, [first, second], "a task", &conflict.iterations);
                finding.cite(nest.file.location(task.span), "nothing waits for this task");
                finding.set_help("add a TASKWAIT directive, or order the tasks with DEPEND clauses");
                return Some(finding);
            }
        }
        None
    }

    /// Tests whether a loop creates several instances of the task that may run at the same time.
    fn is_repeated(&self) -> bool {
        let (nest, task) = (self.nest, &self.nest.constructs[self.construct_index]);
        let enclosing_loop = nest.unit.points(task.statements.start).first().and_then(|point| point.innermost_loop);
        enclosing_loop.map(|id| &nest.unit.loops[id]).is_some_and(|enclosing_loop| {
            let statements = enclosing_loop.header + 1..enclosing_loop.last;
            enclosing_loop.header >= self.start
                && self.concurrent.end > enclosing_loop.last.min(self.concurrent.start)
                && nest
                    .directives_in(&statements)
                    .all(|(_, directive)| directive.has_leaf(Task) && directive.clause("depend").is_none())
                && self.effects.calls_in(&statements).iter().all(|call| task.statements.contains(&call.statement))
        })
    }

    /// Tests whether an access of the task and another access are unordered and concern the same storage.
    fn may_conflict(&self, first: &CertainAccess<'_>, second: &CertainAccess<'_>) -> bool {
        let (nest, symbol) = (self.nest, first.data.variable.symbol);
        if first.data.variable != second.data.variable || !first.is_write() && !second.is_write() {
            return false;
        }
        let is_separate = |access: &CertainAccess<'_>, other_access: &CertainAccess<'_>| {
            let constructs = nest.ancestors(nest.innermost_construct(access.data.statement));
            let mut inner_constructs = constructs.take_while(|&index| {
                index >= self.construct_index
                    || !nest.constructs[index].statements.contains(&other_access.data.statement)
            });
            inner_constructs.any(|index| {
                let construct = &nest.constructs[index];
                !construct.is_analysable
                    || nest.privatises(index, symbol)
                    || self.successors.contains(&construct.directives.start)
            })
        };
        let is_protected = |access: &CertainAccess<'_>| self.effects.is_protected(access.data.statement, 0, false);
        !(is_separate(first, second)
            || is_separate(second, first)
            || is_protected(first) && is_protected(second)
            || nest.file.threadprivate.may_be_threadprivate(symbol))
    }
}

/// Tests whether the DEPEND clauses of two directives may order them.
fn depends_on(nest: &ConstructNest<'_, '_>, later: &ParsedDirective, earlier: &ParsedDirective) -> bool {
    let names = |clause: &Clause| clause.references().map(|reference| reference.parts[0].name.name).collect::<Vec<_>>();
    let is_general = |clause: &Clause| {
        clause.has_modifier("depobj")
            || names(clause).iter().any(|&name| nest.file.directives.names.text(name) == "omp_all_memory")
    };
    let orders = |left: &Clause, right: &Clause| {
        let is_common = names(left).iter().any(|name| names(right).contains(name));
        is_general(left) || is_general(right) || is_common && !(left.has_modifier("in") && right.has_modifier("in"))
    };
    let is_depend = |clause: &&Clause| clause.name == "depend";
    let mut later_clauses = later.clauses.iter().filter(is_depend);
    later_clauses.any(|left| earlier.clauses.iter().filter(is_depend).any(|right| orders(left, right)))
}
