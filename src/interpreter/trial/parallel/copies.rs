//! Checks the uses of private variables, and of the values that are lost with them.

use std::collections::BTreeMap;

use camfort_semantics::names::SymbolId;
use camfort_source::SliceOrder;
use camfort_syntax::Intent;
use camfort_syntax::directives::DirectiveApi;
use rustc_hash::{FxHashMap, FxHashSet};

use super::monitor::{CopiedCells, CopiedPart, Loss, PrivateCopy, Region, UseByCaller};
use super::owners::Owner;
use super::touch::{Touch, Worker};
use super::{Machine, Monitor, Suspicion};
use crate::machine::Result;
use crate::machine::memory::{Referent, Slot, SlotId, Storage, association_address};
use crate::parallel::{DirectivePlace, FlawKind};
use crate::program::Entity;
use crate::program::directives::plan::{Reduction, Sharing};
use crate::program::directives::sharing::updated_variable;

const MAY_BE_SCRATCH: &str = "the callers may not need its value";

/// The positions of a region, and of a copy in it.
pub(super) type CopyId = (usize, usize);

impl<'p> Monitor<'p> {
    /// Returns the innermost private variable that has an address, and its part with that address.
    pub(super) fn copy_at(&self, address: usize) -> Option<(CopyId, CopiedPart)> {
        self.regions.iter().enumerate().rev().find_map(|(region, Region { copies, .. })| {
            copies.iter().enumerate().find_map(|(position, copy)| Some(((region, position), copy.part_at(address)?)))
        })
    }

    /// Returns an access to a private variable, with the worker whose copy it reaches.
    pub(super) fn in_copy(&self, (region, position): CopyId, touch: Touch) -> Touch {
        let level = self.regions[region].copies[position].depth.checked_sub(1);
        Touch { worker: level.and_then(|level| self.teams.get(level)?.worker).unwrap_or(touch.worker), ..touch }
    }

    fn copies_of(&self, slot: SlotId) -> impl Iterator<Item = &PrivateCopy<'p>> {
        self.regions.iter().flat_map(|region| &region.copies).filter(move |copy| copy.slot == slot)
    }

    /// Returns whether each worker of the team with this position has a copy of a variable.
    pub(super) fn is_private_in(&self, level: usize, slot: SlotId) -> bool {
        self.copies_of(slot).any(|copy| copy.depth > level)
    }

    pub(super) fn is_by_value(&self, slot: SlotId) -> bool {
        self.copies_of(slot).any(|copy| copy.variable.sharing == Sharing::Implicit)
    }
}

impl<'p> Machine<'p> {
    pub(super) fn create_copies(&mut self, region: &Region<'p>) -> Result<Vec<PrivateCopy<'p>>> {
        let mut copies = Vec::new();
        for variable in &region.plan.variables {
            let Some(slot) = self.evaluate_aside(|machine| machine.slot_of(variable.symbol)) else { continue };
            if variable.sharing == Sharing::Implicit && self.home_of(variable.symbol).is_declared_on_device() {
                continue;
            }
            let parts = self.copied_parts(slot, slot, false);
            let is_unset = |&part: &SlotId| {
                let Slot { storage, allocation, .. } = self.memory.slots[part];
                let starts_unset = matches!(variable.sharing, Sharing::Listed { is_first: false, .. });
                starts_unset && part != slot && storage == Storage::Pointer && allocation.holds
            };
            let associations = parts
                .iter()
                .filter_map(|(_, part)| if let CopiedPart::Association(slot) = *part { Some(slot) } else { None });
            let unset_pointers = associations.filter(is_unset).collect();
            // The teams of an OpenMP kernel share the scalars that it gets.
            let is_shared =
                variable.sharing == Sharing::Implicit && self.world.monitor.standard == Some(DirectiveApi::OpenMp);
            let mut copy = PrivateCopy {
                variable,
                slot,
                place: (region.file.id, variable.span),
                parts: BTreeMap::new(),
                hull: 0..0,
                unset_pointers,
                aims: FxHashMap::default(),
                depth: if is_shared { region.outer_depth } else { region.depth },
                writes: FxHashMap::default(),
                is_reused: false,
                is_initialised: false,
                partial: None,
            };
            copy.add_parts(parts);
            self.start_reduction(&mut copy)?;
            copies.push(copy);
        }
        if region.plan.starts_team && self.world.monitor.standard == Some(DirectiveApi::OpenMp) {
            region.plan.inputs.iter().for_each(|&symbol| self.check_threadprivate_input(symbol, region.place()));
        }
        Ok(copies)
    }

    fn home_of(&self, id: SymbolId) -> Entity<'p> {
        self.program.home(Entity { file: self.file, id })
    }

    /// Reports a THREADPRIVATE variable that a team only reads, and that only the primary thread has set.
    fn check_threadprivate_input(&mut self, symbol: SymbolId, directive: DirectivePlace) {
        let slot =
            self.home_of(symbol).is_threadprivate().then(|| self.evaluate_aside(|machine| machine.slot_of(symbol)));
        let view = slot.flatten().and_then(|slot| self.memory.cells_of(&Referent::Whole(slot)));
        if let Some((address, write)) = view.and_then(|view| self.world.monitor.device.first_write(view.span())) {
            let (remedy, doubt) = ("add 'NAME' to a COPYIN clause", Some("each thread may have set its copy"));
            self.suspect(Suspicion {
                kind: FlawKind::UnsetCopy,
                address,
                touches: &[write],
                directive: Some(directive),
                remedy,
                doubt,
            });
        }
    }

    pub(super) fn use_copy(&mut self, (region, position): CopyId, cells: CopiedCells, address: usize, touch: Touch) {
        let CopiedCells { is_scalar, has_default, .. } = cells;
        let monitor = &mut self.world.monitor;
        let own @ Touch { worker, .. } = monitor.in_copy((region, position), touch);
        let copy = &mut monitor.regions[region].copies[position];
        let PrivateCopy { variable, place, depth, is_initialised, .. } = *copy;
        let write =
            if touch.is_write() { copy.writes.insert(address, own) } else { copy.writes.get(&address).copied() };
        if touch.is_write() {
            copy.is_reused |= write.is_some_and(|write| write.worker != worker);
            copy.is_initialised |= worker == Worker::Everyone;
        }
        let file = self.file;
        let updates = || updated_variable(file, touch.site.statement) == Some(variable.symbol);
        let has_writes = !copy.writes.is_empty();
        let is_first = match variable.sharing {
            Sharing::Index { .. } | Sharing::Reduction(_) => {
                monitor.losses.remove(&address);
                let adds = |reduction: Reduction| reduction.rounds() && updates();
                if worker == Worker::Everyone
                    && touch.is_write()
                    && matches!(variable.sharing, Sharing::Reduction(reduction) if adds(reduction))
                {
                    let remedy = "give the statement a loop directive, or move it out of the region";
                    let doubt = Some("each thread may have a part of its own");
                    self.suspect(Suspicion {
                        kind: FlawKind::OpenOrder,
                        address,
                        touches: &[own],
                        directive: Some(place),
                        remedy,
                        doubt,
                    });
                }
                // In OpenACC, a compiler finds the reductions of the inner loops itself.
                if matches!(variable.sharing, Sharing::Reduction(_))
                    && self.world.monitor.standard == Some(DirectiveApi::OpenMp)
                {
                    self.use_in_teams(depth, address, touch, is_scalar);
                }
                return;
            }
            Sharing::Listed { is_first, .. } => is_first,
            Sharing::Implicit => true,
        };

        let unset = |touches, remedy, doubt| Suspicion {
            kind: FlawKind::UnsetCopy,
            address,
            touches,
            directive: Some(place),
            remedy,
            doubt,
        };
        let other_path = Some("the inputs may have taken a path that the program never takes");
        match write {
            _ if touch.is_write() => self.check_loss(address, touch),
            None if cells.is_new => {}
            None if is_first => {
                self.check_loss(address, touch);
                self.pass_by_value(address, touch);
            }
            // Code that is not executed usually gets a private variable in order to set it.
            _ if touch.is_invented && (has_writes || self.world.monitor.losses.contains_key(&address)) => {}
            None if self.has_value(address) => {
                let doubt = other_path.filter(|_| variable.may_be_assigned && !updates());
                let doubt = has_default.then_some("its default value may suffice").or(doubt);
                self.suspect(unset(&[own], "make 'NAME' shared, or FIRSTPRIVATE", doubt));
            }
            Some(write) if write.worker != worker && write.worker != Worker::Everyone => {
                let is_planned =
                    is_initialised || has_default || matches!(variable.sharing, Sharing::Listed { is_first: true, .. });
                let doubt = other_path.filter(|_| !updates());
                let doubt = is_planned.then_some("each thread may be meant to keep its own value").or(doubt);
                let remedy = "add a REDUCTION clause for 'NAME', or set it in each iteration";
                self.suspect(unset(&[write, own], remedy, doubt));
            }
            None => {}
            Some(_) => self.check_loss(address, touch),
        }
        self.use_in_teams(depth, address, touch, is_scalar);
    }

    /// Ends the copies of a region. `serial` is its number if it delivers its results only once, and `last` is the
    /// worker that has run last.
    pub(super) fn release_copies(
        &mut self,
        copies: Vec<PrivateCopy<'p>>,
        serial: Option<u64>,
        last: Option<Worker>,
    ) -> Result<()> {
        for mut copy in copies {
            for &pointer in &copy.unset_pointers {
                self.suspect(Suspicion {
                    kind: FlawKind::UnsetCopy,
                    address: association_address(pointer),
                    touches: &[],
                    directive: Some(copy.place),
                    remedy: "make the object shared, or FIRSTPRIVATE",
                    doubt: Some("the region may not use this pointer"),
                });
            }
            match copy.variable.sharing {
                Sharing::Reduction(_) | Sharing::Listed { is_last: true, .. } | Sharing::Index { is_last: true } => {
                    self.finish_reduction(&mut copy)?;
                    let is_read = matches!(copy.variable.sharing, Sharing::Reduction(_));
                    self.deliver(copy.writes.keys().copied(), is_read, serial.or((!is_read).then_some(0)));
                    if matches!(copy.variable.sharing, Sharing::Listed { .. }) {
                        self.lose_early_writes(&copy, last);
                    }
                }
                Sharing::Index { .. } | Sharing::Implicit | Sharing::Listed { .. } => self.lose_writes(&copy),
            }
        }
        Ok(())
    }

    /// Records that the values of a copy do not reach the original.
    fn lose_writes(&mut self, copy: &PrivateCopy<'p>) {
        for (&address, &write) in &copy.aims {
            let remedy = "add 'NAME' to a LASTPRIVATE clause, or aim it again after the region";
            let loss = Loss { write, directive: copy.place, remedy, doubt: None, use_by_caller: UseByCaller::Never };
            self.world.monitor.losses.insert(address, loss);
        }
        for (&address, &write) in &copy.writes {
            let Some(CopiedPart::Cells(cells)) = copy.part_at(address) else { continue };
            let (remedy, use_by_caller) = match copy.variable.sharing {
                Sharing::Index { .. } => ("add 'NAME' to a LASTPRIVATE clause", UseByCaller::Never),
                Sharing::Implicit => {
                    ("add 'NAME' to a clause that copies it back, or to a REDUCTION clause", UseByCaller::ByIntent)
                }
                _ if cells.is_scalar => ("add 'NAME' to a LASTPRIVATE or REDUCTION clause", UseByCaller::Perhaps),
                // A work array has its elements assigned again and again.
                _ if copy.is_reused => ("make 'NAME' shared", UseByCaller::Perhaps),
                Sharing::Listed { .. } | Sharing::Reduction(_) => ("make 'NAME' shared", UseByCaller::ByIntent),
            };
            let doubt = match copy.variable.sharing {
                Sharing::Implicit => self.doubt_about_residence(address),
                // An assignment of the whole object reads all its components.
                _ if cells.is_component && use_by_caller == UseByCaller::Perhaps => {
                    Some("only other components may be needed")
                }
                Sharing::Index { .. } | Sharing::Listed { .. } | Sharing::Reduction(_) => None,
            };
            self.world
                .monitor
                .losses
                .insert(address, Loss { write, directive: copy.place, remedy, doubt, use_by_caller });
        }
    }

    /// Records that LASTPRIVATE passes on only what the last iteration has assigned.
    fn lose_early_writes(&mut self, copy: &PrivateCopy<'p>, last: Option<Worker>) {
        let loss = |write| Loss {
            write,
            directive: copy.place,
            remedy: "assign 'NAME' in every iteration, or use a REDUCTION clause",
            doubt: Some("the last iteration may always assign it"),
            use_by_caller: UseByCaller::Perhaps,
        };
        let early = copy.writes.iter().filter(|(_, write)| last.is_some_and(|last| last != write.worker));
        self.world.monitor.losses.extend(early.map(|(&address, &write)| (address, loss(write))));
    }

    /// Reports a read of a lost value. A write ends the loss.
    pub(super) fn check_loss(&mut self, address: usize, touch: Touch) {
        let losses = &mut self.world.monitor.losses;
        if losses.is_empty() {
            return;
        }
        if let Some(Loss { write, directive, remedy, doubt, .. }) = losses.remove(&address)
            && !touch.is_write()
        {
            let (kind, touches) = (FlawKind::LostValue, &[write, touch]);
            self.suspect(Suspicion { kind, address, touches, directive: Some(directive), remedy, doubt });
        }
    }

    /// Reports the lost values in the variables that outlive the procedure.
    pub(super) fn check_lost_results(&mut self) {
        let mut losses = Vec::from_iter(self.world.monitor.losses.drain());
        losses.order_by_key(|&(address, _)| address);
        let mut seen = FxHashSet::default();
        losses.retain(|(address, loss)| {
            loss.use_by_caller != UseByCaller::Never && seen.insert((self.region_at(*address), loss.write.site))
        });
        for (address, Loss { write, directive, remedy, doubt, use_by_caller }) in losses {
            let mut results = self.world.roots.iter().filter(|root| root.is_result);
            if !results.any(|root| self.path_to(root.slot, address, 0).is_some()) {
                continue;
            }
            let owner = self.owner_of(address);
            // A local array outlives only an excerpt, and the next region that gets it makes it seem live.
            let is_local = |owner: &Owner<'p>| {
                owner.is_automatic() && !owner.entity.symbol().is_dummy && !owner.entity.symbol().is_result
            };
            if use_by_caller == UseByCaller::Perhaps
                && owner.as_ref().is_some_and(|one| is_local(one) && one.has_subscripts())
            {
                continue;
            }
            let is_declared = owner.is_some_and(|owner| {
                let symbol = owner.entity.symbol();
                symbol.is_result || matches!(symbol.intent, Some(Intent::Out | Intent::InOut))
            });
            let is_needed =
                use_by_caller == UseByCaller::Certain || use_by_caller == UseByCaller::ByIntent && is_declared;
            let doubt = doubt.or((!is_needed).then_some(MAY_BE_SCRATCH));
            let (kind, touches) = (FlawKind::LostValue, &[write]);
            self.suspect(Suspicion { kind, address, touches, directive: Some(directive), remedy, doubt });
        }
    }
}
