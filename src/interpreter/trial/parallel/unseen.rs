//! Deals with the code that is not executed: missing or long callees, input/output and skipped statements.

use camfort_syntax::intrinsics::{LibraryProcedure, MPI_PREFIXES, NETCDF_PREFIXES, library_procedure};

use super::touch::Worker;
use super::{Machine, Monitor};
use crate::execution::{CallKind, SideEffects};
use crate::machine::actual::Actual;
use crate::machine::callee::Callee;
use crate::machine::{Result, Use};
use crate::parallel::{Flaw, FlawKind};

impl<'p> Machine<'p> {
    /// Runs `action`, which stands in for a call.
    pub(in crate::trial) fn as_unseen_call<T>(
        &mut self,
        callee: &Callee<'p>,
        actuals: &[Actual<'p>],
        action: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.end_requests(&callee.name, actuals)?;
        let is_mpi = callee.body.is_none() && callee.name.starts_with("mpi_");
        self.world.monitor.queues.is_in_mpi = is_mpi;
        if is_mpi {
            self.read_scalar_inputs(&callee.name, actuals);
        }
        let standard = self.world.monitor.standard;
        let has_directives = standard.is_some()
            && (callee.name.starts_with("acc_")
                || callee.body.is_some_and(|body| self.world.environment.has_directives(body)));
        // A procedure that is called with keywords has an interface, and so hardly takes an element for an array.
        let by_keyword = actuals.iter().filter(|actual| actual.keyword.is_some() && callee.body.is_none());
        let elements = by_keyword.filter_map(|actual| self.memory.cells_of(&actual.referent));
        let rests = elements.filter_map(|view| Some(view.address(0) + 1..view.parent.as_ref()?.span().end));
        self.world.monitor.unreached = rests.collect();
        let result = self.as_unseen_code(has_directives, action);
        self.world.monitor.unreached.clear();
        if std::mem::take(&mut self.world.monitor.queues.is_in_mpi) {
            self.start_request(&callee.name, actuals)?;
        }
        result
    }

    /// Records the reads that a procedure of MPI is certain to make. It may use any part of an array.
    fn read_scalar_inputs(&mut self, callee: &str, actuals: &[Actual<'p>]) {
        let Some(LibraryProcedure::ChangesOnly(outputs)) = library_procedure(callee) else { return };
        let is_in_place = actuals.first().is_some_and(|actual| actual.name == Some("mpi_in_place"));
        for (position, actual) in actuals.iter().enumerate().take_while(|(_, actual)| actual.keyword.is_none()) {
            let is_input = !outputs.contains(&position) || is_in_place && position == 1;
            let view = self.memory.cells_of(&actual.referent).filter(|_| is_input);
            if let Some(view) = view.filter(|view| view.dimensions.is_empty() && view.parent.is_none()) {
                self.watch_access(view.address(0), Use::Read);
            }
        }
    }

    /// Runs `action`, which stands in for some code. If that has directives, it may leave any data on either side.
    pub(in crate::trial) fn as_unseen_code<T>(
        &mut self,
        has_directives: bool,
        action: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let reset = |machine: &mut Self| {
            let monitor = &mut machine.world.monitor;
            if has_directives && monitor.kernel().is_none() {
                monitor.device.reset();
                monitor.queues.end_device_queues();
            }
        };
        reset(self);
        let was_invented = std::mem::replace(&mut self.world.monitor.is_invented, true);
        let result = action(self);
        self.world.monitor.is_invented = was_invented;
        reset(self);
        result
    }

    /// Reports a call in a team if it is seen to have effects that no argument shows.
    pub(in crate::trial) fn watch_call(&mut self, name: &str, kind: CallKind, side_effects: SideEffects) {
        let monitor = &mut self.world.monitor;
        let Some(region) = monitor.regions.iter().rfind(|region| region.depth > region.outer_depth) else { return };
        let workers = monitor.teams.iter().filter_map(|team| team.worker);
        let worker = workers.rev().find(|worker| !matches!(worker, Worker::Soloist(_)));
        let Some(worker) = worker.filter(|_| !monitor.is_suspended) else { return };
        let has_effects = || match kind {
            CallKind::Known(key) => {
                let body = self.program.unit(key);
                body.is_some_and(|body| self.program.effects(body).changes_globals())
            }
            CallKind::Missing => [MPI_PREFIXES, NETCDF_PREFIXES].concat().iter().any(|prefix| name.starts_with(prefix)),
            CallKind::Intrinsic | CallKind::Transfer => true,
            CallKind::Operation | CallKind::Stop | CallKind::Skipped => false,
        };
        let doubt = if name.starts_with("omp_") {
            *monitor.doubt.insert("the numbers of threads are not modelled")
        } else if side_effects != SideEffects::None && has_effects() {
            "the order may not matter"
        } else {
            return;
        };
        let directive = Some(region.place());
        let position = self.add_flaw(Flaw {
            kind: FlawKind::OpenOrder,
            subject: name.to_owned(),
            uses: vec![(self.site(), format!("{} runs this", self.worker_name(worker)))],
            directive,
            remedy: "check that several threads may run it at once, and then accept this with --write-baseline"
                .to_owned(),
            doubt: Some(doubt),
        });
        self.world.monitor.open_orders.extend(position.map(|position| (worker, position)));
    }

    /// Reacts to a statement that ends the program with a failure. The order of the iteration's messages no longer
    /// matters.
    pub(in crate::trial) fn watch_failure(&mut self) {
        let Monitor { teams, open_orders, .. } = &mut self.world.monitor;
        let iteration =
            teams.iter().filter_map(|team| team.worker).rfind(|one| matches!(one, Worker::Iteration { .. }));
        while let Some((_, position)) = open_orders.pop_if(|(worker, _)| Some(*worker) == iteration) {
            self.world.execution.parallel.flaws.remove(position);
        }
    }
}
