//! P001 and P005: conflicts between the threads of a team, other than those within one parallel loop.
//!
//! Two accesses may overlap in time if there is no barrier between them in the source. A call by all threads counts as
//! a barrier because the callee may have one, and FLUSH counts because it shows manual synchronisation.

use std::ops::Range;

use camfort_diagnostics::{Finding, Severity};
use camfort_math::symbolic::difference;
use camfort_semantics::values::accesses::{AccessLoopId, DataAccess};
use camfort_syntax::StatementId;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::directives::DirectiveLeaf::{
    Barrier, Distribute, Do, Flush, Loop, Masked, Master, OtherBlock, Parallel, Section, Sections, Single, Teams,
    Workshare,
};
use camfort_syntax::print::{Style, expression_text};

use super::clauses::{AdvisedFinding, suggest_removal, with_replacements};
use super::conflict::{Concurrency, ConflictFinder, ElementConflict, ParallelAccess};
use super::effects::{CertainAccess, NestEffects};
use super::invariance::Invariance;
use super::nest::{ConstructNest, ParallelConstruct};
use super::reasons::{ParallelReason, first_reason, severity_limit};
use super::rules::MISSING_BARRIER;
use super::serial::{has_one_thread, is_clause_one};
use super::shared_write::SharedWrite;

/// Returns the conflicts between the threads of each team in a unit, at most one for each variable in a team.
pub(super) fn findings(effects: &NestEffects<'_, '_, '_>) -> Vec<Finding> {
    let nest = effects.nest;
    if nest.api != Some(DirectiveApi::OpenMp) {
        return Vec::new();
    }
    let mut findings = Vec::new();
    for (index, construct) in nest.analysable_constructs() {
        let is_team = construct.has_any_leaf(&[Parallel, Teams])
            && !construct.has_any_leaf(&[Do, Loop, Distribute, Workshare, Master, Masked]);
        if !is_team || has_one_thread(nest, index) {
            continue;
        }
        let finder = ConflictFinder::new(Invariance::new(effects, index));
        let mut team = ThreadTeam { effects, nest, construct_index: index, barriers: Vec::new(), finder };
        team.barriers = team.find_barriers();
        let is_shared = |access: &DataAccess| nest.is_shared(access.variable.symbol, access.statement, index);
        for accesses in effects.written_variables(&construct.statements, &is_shared) {
            let symbol = accesses[0].data.variable.symbol;
            if let Some(finding) = team.worst_conflict(&accesses)
                && !nest.file.threadprivate.may_be_threadprivate(symbol)
            {
                findings.push(finding);
            }
        }
    }
    with_replacements(effects, findings)
}

/// Tests whether a construct starts several teams, between which CRITICAL and locks do not work.
pub(super) fn has_several_teams(nest: &ConstructNest<'_, '_>, index: usize) -> bool {
    nest.constructs[index].has_any_leaf(&[Teams]) && !is_clause_one(nest, index, "num_teams")
}

/// The threads that execute a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Executor {
    /// Every thread executes the statement.
    All,
    /// Only the primary thread executes the statement.
    Primary,
    /// The worksharing construct or section with this index distributes the executions among the threads.
    Distributed(usize),
}

struct ThreadTeam<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    nest: &'n ConstructNest<'f, 't>,
    construct_index: usize,
    /// The statements before which the threads may wait for each other.
    barriers: Vec<StatementId>,
    finder: ConflictFinder<'n, 'f, 't>,
}

impl<'n, 'f> ThreadTeam<'_, 'n, 'f, '_> {
    fn statements(&self) -> &'n Range<StatementId> {
        &self.nest.constructs[self.construct_index].statements
    }

    fn executor(&self, statement: StatementId) -> Executor {
        let mut executor = Executor::All;
        for index in self.nest.nested_constructs(statement, self.construct_index).chain([self.construct_index]) {
            let construct = &self.nest.constructs[index];
            let is_section = |candidate: usize| self.nest.constructs[candidate].has_any_leaf(&[Section]);
            let is_in_section = matches!(executor, Executor::Distributed(distributor) if is_section(distributor));
            if index != self.construct_index
                && construct.has_any_leaf(&[Parallel])
                && !construct.has_any_leaf(&[Distribute])
            {
                executor = Executor::All;
            } else if construct.has_any_leaf(&[Master, Masked]) {
                executor = Executor::Primary;
            } else if construct.has_any_leaf(&[Do, Loop, Distribute, Single, Section, Workshare])
                || construct.has_any_leaf(&[Sections]) && !is_in_section
            {
                executor = Executor::Distributed(index);
            }
        }
        executor
    }

    /// Returns the constructs of the team that end with a barrier unless they have NOWAIT.
    fn worksharing_constructs(&self) -> impl Iterator<Item = &'n ParallelConstruct<'f>> + use<'n, 'f, '_> {
        let later_constructs = self.nest.constructs[self.construct_index + 1..].iter();
        let inner_constructs =
            later_constructs.take_while(|construct| self.statements().contains(&construct.statements.start));
        inner_constructs.filter(|construct| {
            construct.has_any_leaf(&[Do, Loop, Single, Sections, Workshare, OtherBlock("scope")])
                && !construct.has_any_leaf(&[Parallel])
        })
    }

    fn find_barriers(&self) -> Vec<StatementId> {
        let waiting_constructs = self.worksharing_constructs().filter(|construct| construct.clause("nowait").is_none());
        let mut barriers: Vec<StatementId> = waiting_constructs.map(|construct| construct.statements.end).collect();
        let directives = self.nest.directives_in(self.statements()).map(|(_, directive)| directive);
        let explicit_barriers = directives.filter(|directive| directive.has_leaf(Barrier) || directive.has_leaf(Flush));
        barriers.extend(explicit_barriers.map(|directive| directive.next_statement));
        for call in self.effects.calls_in(self.statements()) {
            if !call.name.starts_with("omp_") && self.executor(call.statement) == Executor::All {
                barriers.extend([call.statement, call.statement + 1]);
            }
        }
        barriers
    }

    fn is_protected(&self, access: &CertainAccess<'_>) -> bool {
        let is_across_teams = has_several_teams(self.nest, self.construct_index);
        self.effects.is_protected(access.data.statement, self.construct_index, is_across_teams)
    }

    /// Returns the most certain conflict among the accesses to one variable.
    fn worst_conflict(&mut self, accesses: &[&CertainAccess<'f>]) -> Option<AdvisedFinding> {
        let Some(write_finding) = self.replicated_write(accesses) else {
            return self.missing_barrier(accesses).map(AdvisedFinding::from);
        };
        if write_finding.finding.severity > Severity::Note {
            return Some(write_finding);
        }
        // A late thread that stores the common value does not disturb a reader, but it undoes another write.
        let writes: Vec<_> = accesses.iter().copied().filter(|access| access.is_write()).collect();
        let conflict = self.missing_barrier(&writes).filter(|finding| finding.severity > Severity::Note);
        Some(conflict.map_or(write_finding, AdvisedFinding::from))
    }

    /// Returns the most certain finding on a write that all threads perform.
    fn replicated_write(&mut self, accesses: &[&CertainAccess<'f>]) -> Option<AdvisedFinding> {
        let mut worst_finding: Option<AdvisedFinding> = None;
        for &write in accesses.iter().filter(|access| access.is_write()) {
            if self.executor(write.data.statement) != Executor::All || self.is_protected(write) {
                continue;
            }
            let instances = [ParallelAccess { access: &write.data, loops: &[] }; 2];
            let conflict = self.finder.find(instances, self.statements().start, Concurrency::Any);
            // A procedure in another file may divide the work among the threads itself.
            let is_visible = !write.data.is_by_callee || write.callee_write.is_some();
            let Some(conflict) = conflict.filter(|conflict| is_visible && !conflict.is_data_dependent) else {
                continue;
            };
            let (effects, invariance, construct_index) = (self.effects, &self.finder.invariance, self.construct_index);
            let shared_write =
                SharedWrite { effects, invariance, construct_index, accesses, write, conflict: &conflict };
            let reason = shared_write.reason();
            if worst_finding.as_ref().is_none_or(|worst| worst.finding.severity < severity_limit(reason.as_ref())) {
                worst_finding = Some(shared_write.finding(reason));
            }
        }
        worst_finding
    }

    fn missing_barrier(&mut self, accesses: &[&CertainAccess<'f>]) -> Option<Finding> {
        let mut first_note = None;
        for (position, &second) in accesses.iter().enumerate() {
            let barrier = self.barriers.iter().copied().filter(|&barrier| barrier <= second.data.statement).max();
            let earlier_accesses = accesses[..position].iter().rev();
            for &first in
                earlier_accesses.take_while(|first| barrier.is_none_or(|barrier| first.data.statement >= barrier))
            {
                let Some(conflict) = self.conflict(first, second) else { continue };
                let is_protected_write = |access: &CertainAccess<'_>| !access.is_write() || self.is_protected(access);
                let reason = first_reason([
                    (conflict.is_selective, ParallelReason::EqualityTest),
                    (conflict.is_data_dependent, ParallelReason::DataCondition),
                    (is_protected_write(first) && is_protected_write(second), ParallelReason::ProtectedWrite),
                ]);
                let finding = self.finding(reason, first, second, &conflict);
                if finding.severity > Severity::Note {
                    return Some(finding);
                }
                first_note.get_or_insert(finding);
            }
        }
        first_note
    }

    /// Returns the conflict between two accesses that different parts of the region perform.
    fn conflict(&mut self, first: &CertainAccess<'_>, second: &CertainAccess<'_>) -> Option<ElementConflict> {
        let executors = [first, second].map(|access| self.executor(access.data.statement));
        let is_by_all =
            |(access, executor): (&CertainAccess<'_>, Executor)| executor == Executor::All && access.data.is_by_callee;
        if executors[0] == executors[1]
            || !first.is_write() && !second.is_write()
            || self.is_protected(first) && self.is_protected(second)
            || [first, second].into_iter().zip(executors).any(is_by_all)
        {
            return None;
        }
        let constructs = executors.map(|executor| match executor {
            Executor::Distributed(index) => Some(&self.nest.constructs[index]),
            Executor::All | Executor::Primary => None,
        });
        let concurrency = match constructs {
            [Some(left), Some(right)]
                if left.has_any_leaf(&[Workshare])
                    && right.has_any_leaf(&[Workshare])
                    && !first.data.subscripts.is_empty() =>
            {
                return None;
            }
            [Some(left), Some(right)] if self.may_have_same_schedule(left, right) => Concurrency::Different,
            _ => Concurrency::Any,
        };
        let loops = constructs.map(|construct| construct.map_or(&[][..], |construct| &construct.loops));
        let accesses = [
            ParallelAccess { access: &first.data, loops: loops[0] },
            ParallelAccess { access: &second.data, loops: loops[1] },
        ];
        let common_loop = self.nest.unit.common_loop(first.data.innermost_loop, second.data.innermost_loop);
        let start = common_loop.map_or(self.statements().start, |id| self.nest.unit.loops[id].header + 1);
        let conflict = self.finder.find(accesses, start.max(self.statements().start), concurrency)?;
        // The guard may select one thread by its number.
        (!conflict.is_data_dependent || !executors.contains(&Executor::All)).then_some(conflict)
    }

    /// Tests whether two loops may give corresponding iterations, such as the fifth of each loop, to the same thread.
    /// Compilers choose the static schedule by default.
    fn may_have_same_schedule(&self, first: &ParallelConstruct<'_>, second: &ParallelConstruct<'_>) -> bool {
        let schedule = |construct: &ParallelConstruct<'_>| {
            let arguments = construct.clause("schedule").map(|clause| clause.items.iter());
            let text = |argument| expression_text(argument, &self.nest.file.directives.names, Style::Fortran);
            arguments.map_or(vec!["static".to_owned()], |arguments| arguments.map(text).collect())
        };
        let length = |id: AccessLoopId| {
            let counter = self.nest.unit.loops[id].counter.as_ref().filter(|counter| counter.step == Some(1))?;
            difference(&counter.limit, &counter.first)
        };
        let has_different_lengths = |(&left, &right): (&AccessLoopId, &AccessLoopId)| {
            let distance = length(left).zip(length(right)).and_then(|(left, right)| left.distance_from(&right));
            distance.is_some_and(|distance| distance != 0)
        };
        !first.loops.is_empty()
            && first.loops.len() == second.loops.len()
            && schedule(first) == schedule(second)
            && !matches!(schedule(first)[0].as_str(), "dynamic" | "guided")
            && (schedule(first).len() > 1 && first.loops.len() == 1
                || !first.loops.iter().zip(&second.loops).any(has_different_lengths))
    }

    fn finding(
        &self,
        reason: Option<ParallelReason>,
        first: &CertainAccess<'_>,
        second: &CertainAccess<'_>,
        conflict: &ElementConflict,
    ) -> Finding {
        let file = self.nest.file;
        let mut finding = unordered_finding(self.nest, reason, [first, second], "another thread", &conflict.iterations);
        let interval = first.data.statement + 1..second.data.statement + 1;
        let ending_constructs =
            self.worksharing_constructs().filter(|construct| interval.contains(&construct.statements.end));
        let in_section = |access: &CertainAccess<'_>| {
            self.nest.find_enclosing(self.nest.innermost_construct(access.data.statement), &[Sections])
        };
        let directives =
            ending_constructs.flat_map(|construct| construct.directive.into_iter().chain(construct.end_directive));
        match directives.filter_map(|directive| Some((directive, directive.clause("nowait")?))).last() {
            Some((directive, nowait)) => {
                finding.cite(file.location(nowait.span), "the threads do not wait here");
                finding.set_help("remove NOWAIT");
                suggest_removal(file, &mut finding, directive, nowait);
            }
            None if in_section(first).is_some() && in_section(first) == in_section(second) => {
                finding.set_help("put both statements into one section, or protect them");
            }
            None if self.nest.constructs[self.construct_index].has_any_leaf(&[Teams]) => {
                finding.set_help("start a new TEAMS construct between the two statements")
            }
            None => finding.set_help("add a BARRIER directive between the two statements"),
        }
        finding
    }
}

/// Returns a P005 finding on the second of two accesses. `actor` names the thread or task that performs the first
/// access.
pub(super) fn unordered_finding(
    nest: &ConstructNest<'_, '_>,
    reason: Option<ParallelReason>,
    [first, second]: [&CertainAccess<'_>; 2],
    actor: &str,
    iterations: &[String; 2],
) -> Finding {
    let file = nest.file;
    let participle = |access: &CertainAccess<'_>| if access.is_write() { "written" } else { "read" };
    let (name, verb) = (file.variable_name(&second.data), if first.is_write() { "write" } else { "read" });
    let message = format!("'{name}' is {} while {actor} may still {verb} it", participle(second));
    let label = |access, iteration: &str| match iteration {
        "" => format!("{} here", participle(access)),
        _ => format!("{} for {iteration}", participle(access)),
    };
    let mut finding = file.finding(&MISSING_BARRIER, reason, (second.data.statement, &name), message);
    finding.blame(file.location(second.data.span), label(second, &iterations[1]));
    finding.cite(file.location(first.data.span), label(first, &iterations[0]));
    finding
}
