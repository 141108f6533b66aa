//! Executes directives as control passes them, and closes their regions.

use camfort_syntax::StatementId;
use camfort_syntax::directives::DirectiveId;

use super::monitor::{Region, Start, Team};
use super::touch::Worker;
use super::{Machine, Monitor};
use crate::hash::hash_text;
use crate::machine::Result;
use crate::program::directives::Treatment;
use crate::program::directives::plan::{Plan, Soloist};

impl<'p> Monitor<'p> {
    /// Returns the region that is running on the device.
    pub(super) fn kernel(&self) -> Option<&Region<'p>> {
        self.regions.iter().find(|region| region.plan.is_kernel)
    }
}

impl<'p> Machine<'p> {
    /// Reacts to control reaching a statement. It has passed the directives before that, unless it has jumped.
    pub(in crate::trial) fn watch_arrival(&mut self, next: StatementId, has_jumped: bool) -> Result<()> {
        let Some(standard) = self.world.monitor.standard else { return Ok(()) };
        let (file, frame) = (self.file, self.frame);
        let has_ended =
            |region: &Region<'_>| region.frame > frame || region.frame == frame && !region.statements.contains(&next);

        if !has_jumped {
            for (id, directive) in file.parallel_code().before(next..next + 1).filter(|(_, one)| one.api == standard) {
                // Two loops with one terminal statement go from the end of the inner one straight to its directive.
                self.close_while(|region| {
                    has_ended(region) && region.end.is_none_or(|end| end < id)
                        || (region.frame, region.id) == (frame, id)
                })?;
                if !directive.is_end {
                    self.at(file, next, |machine| machine.execute_directive(id))?;
                } else if self.world.monitor.regions.last().is_some_and(|last| last.end == Some(id)) {
                    self.close_region()?;
                }
            }
        }
        self.close_while(has_ended)?;
        self.watch_statement(next);
        Ok(())
    }

    /// Closes the regions of the present procedure.
    pub(in crate::trial) fn watch_departure(&mut self) -> Result<()> {
        let frame = self.frame;
        self.close_while(|region| region.frame >= frame)
    }

    fn close_while(&mut self, has_ended: impl Fn(&Region<'p>) -> bool) -> Result<()> {
        while self.world.monitor.regions.last().is_some_and(&has_ended) {
            self.close_region()?;
        }
        Ok(())
    }

    fn execute_directive(&mut self, id: DirectiveId) -> Result<()> {
        let (file, frame) = (self.file, self.frame);
        let (code, plan) = (file.parallel_code(), file.plan(id));
        let monitor = &mut self.world.monitor;
        if !plan.is_modelled {
            if code.treatment(id) != Treatment::Ignored {
                monitor.doubt = Some("the run has passed over a directive that is not modelled");
            }
            return Ok(());
        }
        if plan.needs_team && monitor.teams.is_empty() && monitor.kernel().is_none() || !self.is_enabled(plan) {
            return Ok(());
        }
        self.spend(1 + plan.variables.len() + plan.data.len())?;
        if plan.division.is_none() {
            self.world.execution.parallel.directives.insert((file.id, id));
        }

        self.await_queues(plan);
        let data = self.execute_data_clauses(id);
        let Some(region) = code.region(id) else {
            self.world.monitor.pass_barrier(plan);
            return Ok(());
        };

        let monitor = &mut self.world.monitor;
        let outer_depth = monitor.teams.len();
        let outer_worker = monitor.teams.last().and_then(|team| team.worker);
        let serial = self.steps;
        let place = (file.id, code.directives.all[id].span);
        let start = Start { frame, statement: self.statement, last_address: self.memory.last_address };
        if plan.starts_team {
            monitor.teams.push(Team::new(place, serial, start));
        }
        if let Some(division) = &plan.division {
            let shares_work = plan.starts_team || outer_worker == Some(Worker::Everyone);
            if division.is_simd || division.is_repeated_by_gangs || division.has_two_levels || !shares_work {
                monitor.teams.push(Team::for_loop(place, serial, start, division));
            }
        }
        if let Some((soloist, team)) = plan.soloist.zip(monitor.teams.last_mut()) {
            team.worker = Some(Worker::Soloist(match soloist {
                Soloist::Primary => hash_text("primary"),
                Soloist::Any => serial,
            }));
        }

        let mut region = Region {
            file,
            id,
            plan,
            statements: region.statements.clone(),
            end: region.end,
            frame,
            outer_depth,
            depth: monitor.teams.len(),
            outer_worker,
            serial,
            progress: Vec::new(),
            copies: Vec::new(),
            data,
            queue: monitor.queues.current.clone(),
        };
        region.copies = self.create_copies(&region)?;
        self.world.monitor.regions.push(region);
        Ok(())
    }

    /// Evaluates the IF clause of a directive for the device.
    fn is_enabled(&mut self, plan: &'p Plan) -> bool {
        let Some(condition) = plan.condition.as_ref().filter(|condition| condition.is_known) else { return true };
        let holds =
            self.evaluate_aside(|machine| machine.condition(&condition.expression)).is_none_or(|(holds, _)| holds);
        if !holds {
            self.world.monitor.doubt = Some("an IF clause was false, which it may never be together with the others");
        }
        holds
    }

    /// Evaluates a part of a clause. Returns `None` if that breaks a rule, because only one version has the clause.
    pub(super) fn evaluate_aside<T>(&mut self, evaluate: impl FnOnce(&mut Self) -> Result<T>) -> Option<T> {
        let execution = &self.world.execution;
        let (violation_count, call_count) = (execution.violations.len(), execution.calls.len());
        let result = self.unwatched(evaluate).ok();
        let execution = &mut self.world.execution;
        let is_valid = execution.violations.len() == violation_count;
        execution.violations.truncate(violation_count);
        execution.calls.truncate(call_count);
        result.filter(|_| is_valid)
    }

    fn close_region(&mut self) -> Result<()> {
        let Some(last) = self.world.monitor.regions.last_mut() else { return Ok(()) };
        let copies = std::mem::take(&mut last.copies);
        let (file, first, serial, outer_depth) = (last.file, last.statements.start, last.serial, last.outer_depth);
        let (outer_worker, plan) = (last.outer_worker, last.plan);

        let monitor = &mut self.world.monitor;
        let last_worker = monitor.teams.last().and_then(|team| team.worker);
        monitor.teams.truncate(outer_depth);
        if let Some(team) = monitor.teams.last_mut() {
            team.worker = outer_worker;
        }
        // The results of a kernel are combined on the device, so its region is still open.
        self.at(file, first, |machine| {
            machine.release_copies(copies, (!plan.is_run_by_all_teams).then_some(serial), last_worker)
        })?;
        let Some(region) = self.world.monitor.regions.pop() else { return Ok(()) };
        self.at(file, first, |machine| {
            machine.world.monitor.queues.current = region.queue;
            machine.release_data(region.data);
            Ok(())
        })?;
        if region.depth == outer_depth {
            self.world.monitor.pass_barrier(region.plan);
        }
        // The END directive has had its effect if the opening one has.
        let executed = &mut self.world.execution.parallel.directives;
        if executed.contains(&(file.id, region.id)) {
            executed.extend(region.end.map(|end| (file.id, end)));
        }
        Ok(())
    }
}
