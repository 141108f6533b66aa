//! Records whether the host or the device has the latest value of each element.

use std::collections::BTreeSet;
use std::rc::Rc;

use camfort_syntax::directives::{DirectiveApi, DirectiveId};
use camfort_syntax::{Attribute, DoControl, Intent, StatementId, StatementKind};

use super::monitor::{HeldData, Holders, Loss, Mapping, UseByCaller};
use super::touch::{Touch, Worker};
use super::{Machine, Suspicion};
use crate::machine::Use;
use crate::machine::memory::{Referent, View};
use crate::machine::references::whole_parts;
use crate::parallel::{FlawKind, Presence};
use crate::program::Site;
use crate::program::directives::plan::{DataAction, DataItem, Plan};
use crate::value::Type;

const INVENTED_BOUNDS: &str = "the bounds are invented";

impl<'p> Machine<'p> {
    /// Executes the data clauses of a directive, and returns the data that its region holds.
    pub(super) fn execute_data_clauses(&mut self, id: DirectiveId) -> Vec<HeldData<'p>> {
        let plan = self.file.plan(id);
        let items = plan.data.iter().filter(|item| item.is_known && item.action != DataAction::Attach);
        let held = Vec::from_iter(items.flat_map(|item| self.cells_of_item(item)));
        held.iter().for_each(|data| self.map_resident_input(data));
        if plan.is_exit {
            for data in &held {
                self.check_section(data);
                self.exit_data(data, plan);
            }
            return Vec::new();
        }

        let is_structured = self.file.parallel_code().region(id).is_some();
        for data in &held {
            self.check_section(data);
            match data.item.action {
                DataAction::Map { copies_in, always_copies, .. } => {
                    self.map(data, is_structured, copies_in, always_copies)
                }
                DataAction::Require | DataAction::Expose => self.require_presence(data, plan.is_optional),
                DataAction::Update { is_to_device } => {
                    self.require_presence(data, plan.is_optional);
                    self.copy_data(data, is_to_device);
                }
                DataAction::Attach => {}
            }
        }
        held
    }

    /// Puts an input on the device when a directive first names it, if the program has it there when the run starts.
    fn map_resident_input(&mut self, data: &HeldData<'p>) {
        let Some(region) = self.region_at(data.span.start) else { return };
        if self.world.monitor.device.first_presences.contains_key(&region) {
            return;
        }
        let presence = self.owner_of(data.span.start).map_or(Presence::Unknown, |owner| {
            let components = Vec::from_iter(owner.name.split('%').skip(1));
            self.world.environment.presence(owner.entity, &components, self.world.excerpt.is_some())
        });
        let device = &mut self.world.monitor.device;
        device.first_presences.insert(region, presence);
        if presence == Presence::Present {
            device.mappings.push(Mapping::resident(self.world.regions[region].view.span(), data.clause));
        }
    }

    /// Reports an item of which the device has only a part, and one that cannot be put there in one piece.
    fn check_section(&mut self, data: &HeldData<'p>) {
        let device = &self.world.monitor.device;
        let mapped = device.mapping_of(&data.span).map(|index| &device.mappings[index].span);
        let (kind, remedy) = match (mapped, data.item.action) {
            _ if data.item.is_implied => return,
            (Some(mapped), _) if data.span.start < mapped.start || data.span.end > mapped.end => {
                (FlawKind::Absent, "name the same section of 'NAME' as the clause that puts it on the device")
            }
            (_, DataAction::Map { .. })
                if data.item.is_section && data.span.len() > data.view.length() && !data.is_strided =>
            {
                (FlawKind::Gaps, "name all elements of 'NAME' in each dimension but the last")
            }
            _ => return,
        };
        let (address, directive) = (data.span.start, Some(data.clause));
        self.suspect(Suspicion { kind, address, touches: &[], directive, remedy, doubt: Some(INVENTED_BOUNDS) });
    }

    /// Ends the hold of a region on its data.
    pub(super) fn release_data(&mut self, held: Vec<HeldData<'p>>) {
        // The first clause for a variable has put it on the device, and decides whether it comes back.
        for data in held.iter().rev() {
            self.unmap(data, false, |holders| holders.structured = holders.structured.saturating_sub(1));
        }
    }

    fn exit_data(&mut self, data: &HeldData<'p>, plan: &Plan) {
        // OpenACC counts the regions apart from ENTER DATA, whereas OpenMP has one count.
        let has_one_count = self.world.monitor.standard == Some(DirectiveApi::OpenMp);
        self.unmap(data, true, |holders| {
            let lower = |count: &mut u32| *count = if plan.is_final { 0 } else { count.saturating_sub(1) };
            if has_one_count && (plan.is_final || holders.dynamic == 0) {
                lower(&mut holders.structured);
            }
            lower(&mut holders.dynamic);
        });
    }

    /// Returns the cells of an item. Those of an object are the cells of its components that have a fixed size.
    fn cells_of_item(&mut self, item: &'p DataItem) -> Vec<HeldData<'p>> {
        let parts = &item.reference.parts;
        let cells = |machine: &mut Self, parts, is_whole| {
            let referent = machine.evaluate_aside(|machine| machine.refer_up_to(parts, is_whole))?;
            machine.memory.cells_of(&referent).filter(|view| view.type_ != Type::Unknown && view.length() > 0)
        };
        let is_variable = self.file.entity_at(self.statement, &item.reference).is_some();
        let whole =
            (is_variable && cells(self, &parts[..1], true).is_some()).then(|| cells(self, whole_parts(parts), true));
        let Some(Some(whole)) = whole else { return Vec::new() };
        let section = item.is_section.then(|| cells(self, parts, false)).flatten();

        let variable = whole.span();
        let is_strided = variable.len() > whole.length();
        let clause = (self.file.id, item.span);
        let view = section.unwrap_or(whole);
        let components = self.components_of(Rc::clone(&view), |component| {
            !component.attributes.iter().any(|one| matches!(one, Attribute::Allocatable | Attribute::Pointer))
        });
        let views = components.into_iter().filter_map(|(slot, _)| self.memory.cells_of(&Referent::Whole(slot)));
        let hold = |view: Rc<View>| {
            let span = view.span();
            let variable = if variable.contains(&span.start) { variable.clone() } else { span.clone() };
            HeldData { item, clause, view, span, variable, is_strided }
        };
        views.chain([view]).filter(|view| !matches!(view.type_, Type::Derived(_))).map(hold).collect()
    }

    fn map(&mut self, data: &HeldData<'p>, is_structured: bool, copies_in: bool, always_copies: bool) {
        let device = &mut self.world.monitor.device;
        let known = device.mapping_of(&data.span);
        let mapping = match known {
            Some(index) => &mut device.mappings[index],
            None => device.mappings.push_mut(Mapping {
                span: data.span.clone(),
                variable: data.variable.clone(),
                holders: Some(Holders::default()),
                is_filled: false,
                clause: data.clause,
            }),
        };
        if let Some(holders) = &mut mapping.holders {
            *(if is_structured { &mut holders.structured } else { &mut holders.dynamic }) += 1;
        }
        if copies_in && (known.is_none() || always_copies) {
            self.copy_data(data, true);
        }
    }

    /// Takes data that must be on the device to be there, and reports it if it cannot be.
    fn require_presence(&mut self, data: &HeldData<'p>, is_optional: bool) {
        if self.world.monitor.device.mapping_of(&data.span).is_some() {
            return;
        }
        let address = data.span.start;
        let is_new = !self.world.monitor.device.is_reset && self.region_at(address).is_none();
        let owner = self.owner_of(address).filter(|owner| is_new && owner.is_automatic());
        if let Some(owner) = owner {
            if is_optional {
                return;
            }
            if !owner.entity.is_declared_on_device() {
                self.suspect(Suspicion {
                    kind: FlawKind::Absent,
                    address,
                    touches: &[],
                    directive: Some(data.clause),
                    remedy: "add 'NAME' to a CREATE or COPYIN clause",
                    doubt: None,
                });
            }
        }
        self.world.monitor.device.mappings.push(Mapping::resident(data.variable.clone(), data.clause));
    }

    /// Ends a hold on some data, by a change of its holders. `is_exit` says that the directive is EXIT DATA.
    fn unmap(&mut self, data: &HeldData<'p>, is_exit: bool, release: impl FnOnce(&mut Holders)) {
        let DataAction::Map { copies_out, always_copies, .. } = data.item.action else { return };
        let device = &mut self.world.monitor.device;
        let Some(index) = device.mapping_of(&data.span) else { return };
        let holders = &mut device.mappings[index].holders;
        if let Some(holders) = holders {
            release(holders);
        }
        let is_last = *holders == Some(Holders::default());
        if copies_out && (is_last || always_copies || is_exit && holders.is_none()) {
            self.copy_data(data, false);
        }
        if !is_last {
            return;
        }
        // A caller may hold any other data.
        if is_exit || self.region_at(data.span.start).is_none() {
            self.queue_release(data.span.clone(), data.clause);
        }

        let device = &mut self.world.monitor.device;
        let Mapping { span, is_filled, .. } = device.mappings.remove(index);
        let on_host = |write: &Option<Touch>| write.is_some_and(|write| write.worker != Worker::Device);
        let entries = Vec::from_iter(device.latest.extract_if(span, |_, write| !on_host(write)));
        let Some(&(first, _)) = entries.iter().find(|(_, write)| write.is_some()) else { return };
        let doubt = self.doubt_about_residence(first);
        // An array that is only created is likely to be a work array.
        let use_by_caller = if is_filled { UseByCaller::Certain } else { UseByCaller::ByIntent };
        let remedy = "add 'NAME' to a clause that copies it back";
        let loss = |write| Loss { write, directive: data.clause, remedy, doubt, use_by_caller };
        self.world
            .monitor
            .losses
            .extend(entries.into_iter().filter_map(|(address, write)| Some((address, loss(write?)))));
    }

    fn copy_data(&mut self, data: &HeldData<'p>, is_to_device: bool) {
        let Some(index) = self.world.monitor.device.mapping_of(&data.span) else { return };
        let entries = self.world.monitor.device.entries(data);
        let is_from_source = |write: &Touch| {
            !write.is_invented && (write.worker == Worker::Device) != is_to_device && self.is_in_this_unit(write.site)
        };
        let fresh_count = entries.iter().filter_map(|(_, write)| write.filter(is_from_source)).count();
        let is_fresh = fresh_count == data.view.length() && !self.has_branched();
        self.world.execution.parallel.copies.add((data.clause.0, data.item.reference.span()), is_fresh);

        let device = &mut self.world.monitor.device;
        let mapping = &mut device.mappings[index];
        let was_filled = mapping.is_filled;
        mapping.is_filled |= is_to_device && data.view.length() >= mapping.span.len();
        if mapping.is_filled {
            entries.iter().for_each(|(address, _)| _ = device.latest.remove(address));
        } else {
            let all = (0..data.view.length()).map(|index| data.view.address(index)).filter(|_| is_to_device);
            device.latest.extend(all.chain(entries.iter().map(|&(address, _)| address)).map(|address| (address, None)));
        }
        if !is_to_device && !was_filled && entries.len() < data.view.length() {
            self.overwrite_with_unset(data);
        }

        // The host may change any element before an asynchronous copy has read it.
        let is_queued = self.world.monitor.queues.current.is_some();
        for index in (0..data.view.length()).filter(|_| is_to_device && is_queued) {
            self.queue_source(data.view.address(index), data.clause, true);
        }
        for (address, write) in entries {
            let Some(write) = write else { continue };
            self.queue_transfer(address, data.clause, is_to_device);
            if (write.worker == Worker::Device) == is_to_device {
                let remedy = "copy 'NAME' in the other direction first";
                let doubt = Some("the copy may be meant to replace the value");
                let loss = Loss { write, directive: data.clause, remedy, doubt, use_by_caller: UseByCaller::Perhaps };
                self.world.monitor.losses.insert(address, loss);
            }
        }
    }

    fn is_in_this_unit(&self, site: Site) -> bool {
        let units = &self.file.tree.unit_of;
        site.file == self.file.id && units.get(site.statement) == units.get(self.statement)
    }

    /// Returns whether the present procedure has taken a branch that other inputs may not take.
    fn has_branched(&self) -> bool {
        self.world.execution.decisions.iter().any(|(&site, decision)| {
            let is_counted_loop = || !self.file.tree.statements[site.statement].kind.loop_controls().is_empty();
            decision.is_variable() && self.is_in_this_unit(site) && !is_counted_loop()
        })
    }

    /// Records that the host gets elements that the device has never set, in place of its inputs.
    fn overwrite_with_unset(&mut self, data: &HeldData<'p>) {
        let owner = self.owner_of(data.span.start).filter(|_| self.region_at(data.span.start).is_some());
        if owner.is_none_or(|owner| owner.entity.symbol().intent == Some(Intent::Out)) {
            return;
        }
        let loss = Loss {
            write: self.touch_by(data.clause, Use::Write, true),
            directive: data.clause,
            remedy: "copy 'NAME' to the device too, because the kernels set only a part of it",
            doubt: Some("the rest of the array may not be needed"),
            use_by_caller: UseByCaller::Perhaps,
        };
        let monitor = &mut self.world.monitor;
        let addresses = (0..data.view.length()).map(|index| data.view.address(index));
        let unset = addresses.filter(|address| !monitor.device.latest.contains_key(address));
        monitor.losses.extend(unset.map(|address| (address, loss)));
    }

    /// Returns the doubt about a flaw that needs a variable to be absent from the device at first.
    pub(super) fn doubt_about_residence(&self, address: usize) -> Option<&'static str> {
        let presence = self.world.monitor.device.first_presences.get(&self.region_at(address)?);
        (presence == Some(&Presence::Unknown)).then_some("it may be on the device already")
    }

    /// Notes whether a statement is in a DO CONCURRENT loop.
    pub(super) fn watch_side(&mut self, id: StatementId) {
        let (tree, frame) = (&self.file.tree, self.frame);
        let concurrent_frame = &mut self.world.monitor.device.concurrent_frame;
        if concurrent_frame.is_none_or(|outer| outer >= frame) {
            let mut headers = tree.constructs_around(id).map(|construct| &tree.statements[construct.headers[0]].kind);
            let is_inside =
                headers.any(|kind| matches!(kind, StatementKind::Do { control: DoControl::Concurrent(_), .. }));
            *concurrent_frame = is_inside.then_some(frame);
        }
    }

    /// Checks the read of a variable whose value a kernel gets from the host.
    pub(super) fn pass_by_value(&mut self, address: usize, touch: Touch) {
        if self
            .world
            .monitor
            .device
            .latest
            .get(&address)
            .is_some_and(|write| write.is_some_and(|write| write.worker == Worker::Device))
        {
            let doubt = self.world.monitor.doubt.replace("a compiler may use the copy on the device");
            self.use_on_side(address, Touch { worker: Worker::Host, ..touch });
            self.world.monitor.doubt = doubt;
        }
    }

    /// Checks and records an access to a shared element, by the host or by the device.
    pub(super) fn use_on_side(&mut self, address: usize, mut touch: Touch) {
        let monitor = &mut self.world.monitor;
        let mut held = monitor.regions.iter().filter(|region| !region.plan.is_kernel).flat_map(|region| &region.data);
        let exposing = held.find(|data| data.item.action == DataAction::Expose && data.variable.contains(&address));
        if let Some(directive) = exposing.map(|data| data.clause) {
            // Only a library or a kernel can use such an address.
            if touch.worker == Worker::Host && !touch.is_invented && !monitor.queues.is_in_mpi {
                self.suspect(Suspicion {
                    kind: FlawKind::DeviceAddress,
                    address,
                    touches: &[touch],
                    directive: Some(directive),
                    remedy: "move the statement out of the region, and copy 'NAME' with UPDATE",
                    doubt: None,
                });
            }
            touch.worker = Worker::Device;
        }
        self.use_in_queues(address, touch);
        let monitor = &mut self.world.monitor;
        if monitor.standard.is_none() {
            return;
        }

        let device = &mut monitor.device;
        let is_on_device = touch.worker == Worker::Device;
        let mapping = is_on_device.then(|| device.mapping_of(&(address..address + 1))).flatten();
        let is_tracked = if is_on_device { mapping.is_some() } else { device.concurrent_frame.is_none() };
        if touch.is_write() {
            device.latest.insert(address, is_tracked.then_some(touch));
            device.has_written |= is_on_device;
        }
        if !is_on_device && !device.has_written {
            return;
        }
        let suspicion =
            |kind, touches, directive, remedy, doubt| Suspicion { kind, address, touches, directive, remedy, doubt };
        if !is_tracked {
            if let Some(part) =
                device.mappings.iter().find(|mapping| is_on_device && mapping.variable.contains(&address))
            {
                let (remedy, doubt) = ("widen the section of 'NAME' in the clause", Some(INVENTED_BOUNDS));
                let clause = Some(part.clause);
                self.suspect(suspicion(FlawKind::Absent, &[touch], clause, remedy, doubt));
            }
            return;
        }

        let write = match device.latest.get(&address) {
            _ if touch.is_write() => return,
            Some(Some(write)) if write.worker != touch.worker => Some(*write),
            None if mapping.is_some_and(|index| !device.mappings[index].is_filled) => None,
            Some(_) | None => return,
        };
        let mapping = device.mapping_of(&(address..address + 1)).map(|index| &device.mappings[index]);
        let (clause, is_resident) =
            (mapping.map(|mapping| mapping.clause), mapping.is_some_and(|one| one.holders.is_none()));
        // One report for an element is enough.
        device.latest.insert(address, None);
        if !self.has_value(address) {
            return;
        }
        let doubt = if is_resident { None } else { self.doubt_about_residence(address) };
        let remedy = if is_on_device {
            "copy 'NAME' to the device before the read, with UPDATE or a clause that copies it in"
        } else {
            "copy 'NAME' to the host before the read, with UPDATE"
        };
        let touches = Vec::from_iter(write.into_iter().chain([touch]));
        let directive = clause.filter(|_| write.is_none());
        self.suspect(suspicion(FlawKind::StaleRead, &touches, directive, remedy, doubt));
    }

    /// Records the side that alone has the final values of each input.
    pub(super) fn record_sides(&mut self) {
        let mut sides = BTreeSet::new();
        for (&address, write) in &self.world.monitor.device.latest {
            sides.extend(self.region_at(address).zip(write.map(|write| write.worker == Worker::Device)));
        }
        let run = &mut self.world.execution.parallel;
        for (region, is_on_device) in sides {
            let names = if is_on_device { &mut run.left_on_device } else { &mut run.left_on_host };
            names.insert(self.world.regions[region].source.name.to_string());
        }
    }
}
