//! Finds the races between the workers of a team.

use std::hash::BuildHasher;

use camfort_source::limits::Hint;
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::{StatementId, StatementKind};
use rustc_hash::{FxBuildHasher, FxHashSet};
use smallvec::SmallVec;

use super::monitor::{LoopIndex, Start};
use super::owners::Owner;
use super::touch::{Touch, Worker};
use super::{Machine, Monitor, Suspicion, reductions};
use crate::execution::Origin;
use crate::machine::flow::Iteration;
use crate::machine::{Result, Use};
use crate::parallel::FlawKind;
use crate::program::Site;
use crate::program::directives::plan::{Plan, Reduction};
use crate::trace::{Step, Trace};
use crate::value::Data;

/// The number of nodes that are searched to show that a subscript does not come from invented data.
const MAX_SUBSCRIPT_NODES: Hint = 300;

impl Monitor<'_> {
    pub(super) fn pass_barrier(&mut self, plan: &Plan) {
        if let Some(team) =
            self.teams.last_mut().filter(|team| plan.has_barrier && team.worker == Some(Worker::Everyone))
        {
            team.records.clear();
        }
    }
}

impl<'p> Machine<'p> {
    /// Reacts to the start of an iteration of the loop of the present statement.
    pub(in crate::trial) fn watch_iteration(&mut self, number: u32, iteration: &Iteration<'p>) -> Result<()> {
        let (site, frame) = (self.site(), self.frame);
        let Monitor { regions, teams, iterations, .. } = &mut self.world.monitor;
        let divided = regions.iter_mut().rev().take_while(|region| region.frame == frame).find_map(|region| {
            let division = region.plan.division.as_ref()?;
            Some((division.headers.iter().position(|&header| header == site.statement)?, division, region))
        });
        let Some((level, division, region)) = divided else { return Ok(()) };
        let team = &mut teams[region.depth - 1];

        let mut indices = match team.worker {
            Some(Worker::Iteration { index, .. }) if level > 0 => iterations.indices[index].clone(),
            _ => SmallVec::new(),
        };
        indices.truncate(level);
        indices.push((site, iteration.index()));
        region.progress.truncate(level);
        region.progress.push((number, iteration.length()));
        let schedule = division.schedule.unwrap_or(region.serial);
        team.worker = Some(Worker::Iteration {
            position: FxBuildHasher.hash_one((schedule, &region.progress)),
            lengths: FxBuildHasher.hash_one(Vec::from_iter(region.progress.iter().map(|&(_, length)| length))),
            index: iterations.indices.len(),
        });
        iterations.indices.push(indices);
        if division.has_two_levels
            && let [.., league, threads] = &mut teams[..region.depth]
        {
            league.worker = threads.worker;
        }

        if level + 1 < division.headers.len() {
            return Ok(());
        }
        if region.progress.iter().all(|&(number, _)| number > 0) {
            self.world.execution.parallel.directives.insert((site.file, region.id));
        }
        let (depth, has_begun) = (region.depth, region.progress.iter().any(|&(number, _)| number > 0));
        if has_begun { self.split_reductions(depth) } else { Ok(()) }
    }

    /// Reacts to the start of a statement.
    pub(super) fn watch_statement(&mut self, id: StatementId) {
        let Some(statement) = self.file.tree.statements.get(id) else { return };
        self.watch_side(id);
        if self.world.monitor.regions.is_empty() {
            return;
        }
        if self.file.lock_routine(id).is_some() {
            self.world.monitor.doubt = Some("locks are not modelled");
        }
        if !matches!(statement.kind, StatementKind::If { .. }) {
            self.watch_action(self.file.site(id));
        }
    }

    /// Records that a statement acts, and whether it has done so in two iterations of each loop.
    pub(in crate::trial) fn watch_action(&mut self, site: Site) {
        let Monitor { regions, teams, iterations, .. } = &mut self.world.monitor;
        let statements = &mut self.world.execution.parallel.statements;
        if regions.is_empty() || statements.contains(&site) {
            return;
        }
        let loops = teams.iter().filter_map(|team| match team.worker {
            Some(worker @ Worker::Iteration { .. }) => Some((team.serial, worker)),
            _ => None,
        });
        let runners = iterations.runners.entry(site).or_default();
        for (level, (team, worker)) in loops.enumerate() {
            match runners.get_mut(level) {
                None => runners.push(Some((team, worker))),
                Some(runner @ Some(_)) => {
                    let is_second = runner.is_some_and(|(known, other)| known == team && other != worker);
                    *runner = (!is_second).then_some((team, worker));
                }
                Some(None) => {}
            }
        }
        if runners.iter().all(Option::is_none) {
            statements.insert(site);
        }
    }

    pub(super) fn worker_name(&self, worker: Worker) -> String {
        let describe = |&(site, value): &LoopIndex| {
            let file = self.program.file(site.file)?;
            let variable = file.tree.statements[site.statement].kind.loop_controls().first()?.0;
            Some(format!("{} = {}", file.text(variable.name), value?))
        };
        match worker {
            Worker::Host => "the host".to_owned(),
            Worker::Device => "the device".to_owned(),
            Worker::Everyone if self.world.monitor.standard == Some(DirectiveApi::OpenAcc) => "each gang".to_owned(),
            Worker::Everyone => "each thread".to_owned(),
            Worker::Soloist(_) => "one thread".to_owned(),
            Worker::Iteration { index, .. } => {
                let indices = self.world.monitor.iterations.indices[index].iter().filter_map(describe);
                let text = Vec::from_iter(indices).join(", ");
                if text.is_empty() { "an iteration".to_owned() } else { format!("iteration {text}") }
            }
        }
    }

    /// Checks an access in the teams from a depth on. `is_scalar` says that the variable is known to be a scalar.
    pub(super) fn use_in_teams(&mut self, depth: usize, address: usize, mut touch: Touch, is_scalar: bool) {
        if depth < self.world.monitor.teams.len() && !is_scalar {
            touch.selector = self.joined_selectors();
        }
        for level in depth..self.world.monitor.teams.len() {
            let monitor = &mut self.world.monitor;
            let team = &mut monitor.teams[level];
            let Some(worker) = team.worker else { continue };
            let record = team.records.entry(address).or_default();
            let touch = Touch { worker, ..touch };
            let Some(earlier) = record.add(touch).filter(|_| !record.is_settled) else { continue };

            // There a scalar that is written first is private, so it matters only if it is read first.
            let hides_scalars = team.is_simd || monitor.standard == Some(DirectiveApi::OpenAcc);
            if hides_scalars && is_scalar && touch.is_write() {
                continue;
            }
            let is_settled = self.judge_conflict(level, address, [earlier, touch], hides_scalars);
            self.world.monitor.teams[level].records.entry(address).or_default().is_settled = is_settled;
        }
    }

    /// Reports two accesses that are not in order, unless the element is private after all. Returns whether further
    /// accesses to the element can be ignored.
    fn judge_conflict(&mut self, level: usize, address: usize, touches: [Touch; 2], hides_scalars: bool) -> bool {
        let [earlier, later] = touches;
        let Some(owner) = self.owner_of(address).filter(|owner| !self.is_own(level, owner, address)) else {
            return true;
        };
        let is_scalar = !owner.has_subscripts();
        if hides_scalars
            && is_scalar
            && later.is_write()
            && later.worker != Worker::Everyone
            && self.may_be_temporary(&owner)
        {
            return false;
        }
        let team = &self.world.monitor.teams[level];
        let directive = Some(team.directive);
        let reduction =
            |touch: Touch| Reduction::of_assignment(self.program.file(touch.site.file)?, touch.site.statement);
        let reduction = reduction(earlier).filter(|&first| Some(first) == reduction(later));

        if earlier.lock.is_some() && earlier.lock == later.lock {
            let is_accumulated = reduction.is_some() && later.worker != Worker::Everyone;
            let is_real = self
                .memory
                .cell(address)
                .is_some_and(|cell| matches!(cell.value.data, Data::Real(..) | Data::Complex(..)));
            let (kind, doubt) = match is_accumulated {
                _ if later.lock == Some(reductions::LOCK) => return false,
                true if is_real && reduction.is_some_and(Reduction::rounds) => (FlawKind::Rounding, None),
                true => return false,
                false => (FlawKind::OpenOrder, Some("the order may not matter")),
            };
            let remedy = "check that any order of the threads gives acceptable results";
            self.suspect(Suspicion { kind, address, touches: &touches, directive, remedy, doubt });
            return false;
        }

        let is_flow = earlier.is_write() && !later.is_write();
        let doubt = match (earlier.worker, later.worker) {
            _ if later.kind == Use::Repetition => Some("the write does not change the value"),
            (Worker::Iteration { lengths, .. }, Worker::Iteration { lengths: other, .. }) if lengths != other => {
                Some("the two loops may always divide their iterations alike")
            }
            _ if self.world.monitor.kernel().is_some_and(|kernel| kernel.plan.may_have_one_gang) => {
                Some("a compiler may start only one gang, because no loop is divided")
            }
            _ if team.is_simd && !is_flow => Some("a compiler may keep the order of the two"),
            _ if is_scalar && (hides_scalars || self.world.monitor.is_by_value(owner.slot)) => {
                Some("a compiler may give each thread its own copy")
            }
            _ if !is_scalar && touches.iter().any(|touch| self.is_invented_subscript(touch.selector)) => {
                Some("the subscripts depend on invented values")
            }
            _ => None,
        };
        let loop_of = |index: usize| self.world.monitor.iterations.indices[index].first().map(|&(header, _)| header);
        let remedy = match (earlier.worker, later.worker) {
            (Worker::Everyone, Worker::Everyone) => {
                "give the statement a loop directive, or let only one thread run it"
            }
            (Worker::Iteration { index, .. }, Worker::Iteration { index: other, .. })
                if loop_of(index) != loop_of(other) =>
            {
                "make the threads wait between the two loops"
            }
            (Worker::Iteration { .. }, Worker::Iteration { .. }) if is_flow && reduction.is_some() => {
                "add a REDUCTION clause for 'NAME', or make each update ATOMIC"
            }
            (Worker::Iteration { .. }, Worker::Iteration { .. }) if earlier.is_write() && later.is_write() => {
                "add 'NAME' to a PRIVATE clause, if it is only a temporary"
            }
            (Worker::Iteration { .. }, Worker::Iteration { .. }) => {
                "run the iterations that depend on each other in order"
            }
            _ => "make the threads wait between the two, or add 'NAME' to a PRIVATE clause",
        };
        self.suspect_variable(
            owner,
            Suspicion { kind: FlawKind::Race, address, touches: &touches, directive, remedy, doubt },
        );
        doubt.is_none()
    }

    /// Returns whether each worker of a team has its own variable, although the address did not show that.
    fn is_own(&self, level: usize, owner: &Owner<'p>, address: usize) -> bool {
        let Start { frame, statement: first, last_address } = self.world.monitor.teams[level].start;
        let Owner { entity, .. } = *owner;
        let is_of_block = || entity.file.names.symbol_at(first, entity.symbol().name) != Some(entity.id);
        let is_created_inside = owner.frame > frame || owner.frame == frame && is_of_block();
        // The copies of a pointer share its target, unless the team has allocated that.
        let is_copied = !owner.is_target || address > last_address && self.region_at(address).is_none();
        is_created_inside && owner.is_automatic()
            || is_copied && self.world.monitor.is_private_in(level, owner.slot)
            || self.world.monitor.standard == Some(DirectiveApi::OpenMp) && self.program.home(entity).is_threadprivate()
    }

    /// Returns whether compilers make a scalar private that is written first. They do not if a data clause of a
    /// PARALLEL construct has it, or if a callee saves it.
    fn may_be_temporary(&self, owner: &Owner<'p>) -> bool {
        let monitor = &self.world.monitor;
        let Some(kernel) = monitor.kernel() else { return true };
        if owner.frame > kernel.frame {
            owner.is_automatic()
        } else {
            !kernel.plan.starts_team || monitor.is_by_value(owner.slot)
        }
    }

    /// Returns whether a subscript may be one that the program never has. That is so if an input is one of its terms,
    /// as in `a(i + offset)`, or if a loop gets a bound from an array or a call.
    fn is_invented_subscript(&self, selector: Trace) -> bool {
        let mut pending = vec![(selector, true)];
        let mut seen = FxHashSet::default();
        while let Some(node @ (trace, is_term)) = pending.pop() {
            if trace == Trace::NONE || !seen.insert(node) {
                continue;
            }
            match *self.traces.node(trace) {
                _ if seen.len() > MAX_SUBSCRIPT_NODES => return true,
                (Step::Real(_) | Step::Call(..), _) => return true,
                (Step::Input(index), _) => {
                    let element = &self.world.execution.inputs[index as usize].element;
                    if is_term || !element.subscripts.is_empty() || element.origin == Origin::Result {
                        return true;
                    }
                }
                // The variable of a loop has only a context, which leads to the bounds. Conditions do not matter.
                (Step::Store(..), [Trace::NONE, context]) | (Step::Statement(_), [_, context]) => {
                    pending.push((context, false))
                }
                (Step::Store(..), [value, _]) => pending.push((value, is_term)),
                (_, operands) => pending.extend(operands.map(|operand| (operand, is_term))),
            }
        }
        false
    }
}
