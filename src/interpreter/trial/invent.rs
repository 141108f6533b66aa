//! Invents the arguments and the module, COMMON and saved variables of a procedure.

use std::rc::Rc;

use camfort_math::exact::Exact;
use camfort_semantics::identity::EntityPath;
use camfort_semantics::names::SymbolKind;
use camfort_source::limits::Cutoff;
use rustc_hash::FxHashSet;

use super::counterparts::Trail;
use super::source::Source;
use super::state::{Counterpart, Invention, Region, Root, Shared};
use super::targets::{Aim, Aliasing};
use super::{Arguments, Layout, Machine, Result};
use crate::execution::{Element, Input, Origin, Surplus};
use crate::hash::{hash_entity, hash_text, mix};
use crate::inputs::{InputId, InputKind, Stress, Unknown};
use crate::machine::callee::Callee;
use crate::machine::memory::{RecordType, Slot, SlotId, Status, Storage, UNKNOWN_LENGTH};
use crate::machine::variables::DeclaredBounds;
use crate::program::{Component, Declaration, Entity, Program, ProgramUnit, TypeKey, storage_key};
use crate::trace::{Sample, Step, Trace};
use crate::value::{Data, Integer, Number, RecordId, Type, Value};

/// The length of an invented string whose declaration gives none.
const STRING_LENGTH: u32 = 16;
/// That length in a run with large values. It exceeds the usual buffers.
const LONG_STRING_LENGTH: u32 = 1100;

/// The number of components after which a chain of invented objects ends. A linked list would otherwise be endless.
const MAX_CHAIN: Cutoff = Cutoff::new(10, "items of a linked list");
/// The cost of inventing a value, in steps.
const STEPS_PER_INPUT: usize = 2;

impl<'p> Machine<'p> {
    pub(super) fn region_at(&self, address: usize) -> Option<usize> {
        let regions = &self.world.regions;
        let index = regions.partition_point(|region| region.addresses.start <= address).checked_sub(1)?;
        (address < regions[index].addresses.end).then_some(index)
    }

    pub(super) fn run_with_invented_arguments(&mut self, procedure: ProgramUnit<'p>, call: u64) -> Result<()> {
        self.nested(|machine| {
            machine.enter_procedure(procedure, None, Arguments::Entry(call))?;
            machine.check_assumptions()?;
            machine.run_statements(procedure)?;
            if let Some(result) = machine.program.result_of(procedure) {
                let slot = machine.slot_of(result.id)?;
                let layout = machine.layout_of(result);
                let source = Source { layout, ..Source::new(result.name(), hash_text("result")) };
                machine.world.roots.push(Root::new(source, slot));
            }
            machine.observe_roots(call)
        })
    }

    pub(super) fn layout_of(&self, entity: Entity<'p>) -> Option<Rc<Layout>> {
        self.world.environment.layout(entity.file, &entity.identity()).map(Rc::new)
    }

    /// Invents a module variable or a saved variable.
    pub(super) fn invent_static(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>) -> Result<SlotId> {
        let is_shared = self.world.environment.shares_variable(entity);
        let moved = self.world.changes.moves.get(&entity.identity().into());
        let is_local = !entity.symbol().use_associated && !moved.is_some_and(|moved| moved.is_input);
        // A variable such as `real :: g = 9.81` keeps its initial value if nothing can change it.
        let is_constant = declaration.is_initialised()
            && match entity.owner() {
                Some(owner) if is_local => !self.program.may_change(owner, entity),
                _ if moved.is_some() => false,
                _ => self.keeps_initial_value(entity),
            };
        // A saved variable of only one version starts as the program starts it, and a second call then tests it.
        if is_constant || is_local && !is_shared {
            self.world.execution.has_own_state |= !is_constant;
            return self.initialised_variable(entity, declaration);
        }

        let key = hash_entity(entity.identity());
        let source = Source { unshared: (!is_shared).then_some(key), ..Source::new(entity.name(), key) };
        let slot = self.invent_root(entity, declaration, source)?;
        // On the first call, `logical, save :: first = .true.` has its initial value and not an invented one.
        if is_local
            && self.world.inputs.scenario.is_first_call
            && let Some((region, _)) = self.memory.slots[slot].input
        {
            self.world.regions[region].is_initialised = true;
            let view = Rc::clone(&self.world.regions[region].view);
            if let Some(initial) = self.initial_value(declaration)? {
                self.initialise_all(&view, &initial)?;
            }
        }
        Ok(slot)
    }

    pub(super) fn invent_common_member(
        &mut self,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        offset: i64,
    ) -> Result<SlotId> {
        // A block in a header changes for all its users at once. One in a procedure must keep matching the others.
        let key = if entity.is_common_in_header() {
            hash_entity(entity.identity())
        } else {
            mix(storage_key(&entity.storage()), offset as u64)
        };
        let unshared = (!self.world.environment.shares_variable(entity)).then_some(key);
        self.invent_root(entity, declaration, Source { unshared, ..Source::new(entity.name(), key) })
    }

    /// Gives a variable the name under which the other version has it, if it has moved.
    pub(super) fn follow_move(&self, entity: Entity<'p>, source: &mut Source) {
        let rank = entity.rank().map_or(0, usize::from);
        source.follow(Trail::new(entity.identity().into(), [0; 2], None), rank, self.world.changes);
    }

    /// Invents a module, COMMON or saved variable, and registers it as an output.
    fn invent_root(&mut self, entity: Entity<'p>, declaration: &Declaration<'p>, mut source: Source) -> Result<SlotId> {
        let storage = self.world.changes.shared_storage(&entity.storage());
        source.origin = Origin::Shared;
        source.layout = self.layout_of(entity);
        self.follow_move(entity, &mut source);
        source.salt = self.world.salts.get(&storage).copied();

        let mut slot = self.entity_slot(entity, declaration)?;
        if matches!(entity.symbol().kind, SymbolKind::Variable) {
            let is_target = entity.symbol().is_target;
            slot = self.invent_variable(slot, declaration, (self.shared(entity), is_target), source.clone())?;
        } else {
            slot = self.invent_procedure(&source);
        }
        let slot = self.add_slot(slot)?;

        let is_changed_by_calls = self.world.inputs.scenario.has_unrestrained_callees()
            && entity.is_global()
            && !self.world.environment.is_safe_from_calls(entity);
        let is_result = self.world.environment.is_result(entity);
        self.add_global(Root { source, slot, storage: Some(storage), is_changed_by_calls, is_result })
    }

    /// Registers a variable that callees may reach by themselves, and returns its slot.
    pub(super) fn add_global(&mut self, root: Root) -> Result<SlotId> {
        // The variable is created on first use, so a call that may change any variable may have come before it.
        if root.is_changed_by_calls
            && let Some(salt @ (_, unknown_call)) = self.world.unknown_change
            && root.source.salt.is_none_or(|(_, known_call)| known_call < unknown_call)
        {
            self.change_slot(root.slot, salt, &root.source, &mut FxHashSet::default())?;
        }
        Ok(self.world.roots.push_mut(root).slot)
    }

    /// Invents the number of this image and the number of images, such that `1 <= this_image() <= num_images()`.
    pub(super) fn invent_images(&mut self) -> Result<[Value; 2]> {
        let sources = ["this_image()", "num_images()"].map(|name| Source::new(name, hash_text(name)));
        let [image, count] = sources.each_ref().map(|source| self.invent_integer(source, InputKind::Integer));
        for slack in [image.plus(-1), self.forms.difference(count, image)] {
            let constraint =
                self.world.inputs.increase(self.forms.terms(slack.form), slack.value.saturating_neg(), true);
            self.world.inputs.add_constraint(constraint);
        }
        let [image, count] = sources.map(|source| self.invent_value(&source, source.scalar(), Type::Integer(4)));
        Ok([image?, count?])
    }

    /// Invents a procedure pointer, whose target is unknown.
    pub(super) fn invent_procedure(&mut self, source: &Source) -> Slot<'p> {
        self.world.execution.has_invented_target = true;
        let allocation = self.invent_status(&source.status(Storage::Pointer), Unknown::Allocation);
        let procedure = Some(Box::new(Callee::unknown(&source.name.to_string())));
        Slot { allocation, procedure, ..Slot::procedure_pointer() }
    }

    /// Returns the name of a component of the object with the name `parent`.
    pub(super) fn component_source(&self, parent: &Source, type_: &RecordType<'p>, position: usize) -> Source {
        let component = &type_.components[position];
        let Invention { environment, changes, .. } = self.world;
        let path = || EntityPath::from(component.identity());
        let mut counterparts = self.world.counterparts.borrow_mut();
        let Counterpart { is_shared, has_moved, layout } =
            counterparts.entry((type_.ancestry[0].key(), position)).or_insert_with(|| {
                let layout = environment.layout(component.owner.file, &component.identity()).map(Rc::new);
                let is_shared = environment.shares_component(component);
                Counterpart { is_shared, has_moved: changes.moves.contains_key(&path()), layout }
            });
        let mut source = parent.component(component.name, *is_shared, layout.clone());

        // A move on the path of this object, `g%dx`, takes precedence over one for its whole type, `grid%dx`.
        let longer = parent
            .trail
            .as_ref()
            .map(|trail| Trail { path: trail.path.with_component(component.name), ..Trail::clone(trail) });
        let trail = match longer {
            Some(trail) if changes.moves.contains_key(&trail.path) => trail,
            _ if *has_moved => Trail::new(path(), [parent.variable, parent.key], parent.unshared),
            _ => return source,
        };
        source.follow(trail, component.declaration.shape.map_or(0, |shape| shape.dimensions.len()), changes);
        source
    }

    /// Invents a component, if its object is an input. `slot` is `None` for a procedure pointer.
    pub(super) fn invent_component(
        &mut self,
        record: RecordId,
        position: usize,
        slot: Option<&Slot<'p>>,
    ) -> Result<Option<Slot<'p>>> {
        let type_ = Rc::clone(&self.memory.records[record].type_);
        let object = self.world.objects.get(&record);
        let Some(mut source) = object.map(|object| self.component_source(object, &type_, position)) else {
            return Ok(None);
        };
        let Some(slot) = slot else { return Ok(Some(self.invent_procedure(&source))) };
        let component @ Component { owner, declaration, .. } = &type_.components[position];
        let is_in_module = owner.file.tree.module_name(owner.owner().id).is_some();
        let shared = is_in_module.then(|| Shared {
            variable: component.identity(),
            object: Some((record, type_.ancestry[0].key())),
            is_in_both_versions: source.unshared.is_none(),
        });
        // The target of a pointer is not part of the object, which may have the TARGET attribute elsewhere.
        source.is_restricted &= slot.storage != Storage::Pointer;
        let is_target = slot.storage == Storage::Allocatable;
        self.invent_variable(slot.clone(), declaration, (shared, is_target), source).map(Some)
    }

    /// Invents an object, whose components are invented on first use.
    fn invent_object(&mut self, key: TypeKey, source: Source) -> Result<Data> {
        let type_ = self.record_type(key)?;
        let record = self.add_record(type_)?;
        self.world.objects.insert(record, source);
        Ok(Data::Record(record, key))
    }

    /// Invents a variable. If it is `shared`, the program's set-up may give it its bounds and values.
    pub(super) fn invent_variable(
        &mut self,
        slot: Slot<'p>,
        declaration: &Declaration<'p>,
        (shared, is_target): (Option<Shared>, bool),
        source: Source,
    ) -> Result<Slot<'p>> {
        let aliasing = match self.aim(&slot, shared.as_ref(), &source) {
            Aim::Shown(pointer) => return Ok(pointer),
            Aim::Invented(aliasing) => aliasing.or(is_target.then_some(Aliasing::Target)),
        };
        let identity = shared.iter().map(|shared| (source.name.clone(), shared.variable.clone()));
        self.world.execution.shared_variables.extend(identity);
        let mut bounds = self.declared_bounds(declaration)?;
        // The declaration `a(:)` has no bounds, so they come from the program's ALLOCATE statement.
        if let Some(shared) = &shared
            && slot.storage != Storage::Fixed
            && slot.rank > 0
        {
            self.add_allocated_bounds(shared, &source, &mut bounds);
        }
        let is_unallocated =
            self.world.inputs.scenario.varies_subject(Unknown::Allocation, source.status(slot.storage).variable);
        let mut slot = self.invent_with_bounds(slot, bounds, source)?;
        // The search of the callers is slow, so only the run that would vary the status asks for it.
        let Program { definitions, project, .. } = self.program;
        if is_unallocated && shared.as_ref().is_some_and(|one| definitions.is_always_allocated(project, &one.variable))
        {
            slot.allocation.holds = true;
        }
        let is_plain = !matches!(slot.declared_type, Type::Character(_) | Type::Derived(_) | Type::Unknown);
        if let Some((region, _)) = slot.input
            && is_plain
        {
            self.world.regions[region].shared = shared.filter(|shared| self.may_have_relation(shared));
        }
        self.with_aliasing(slot, aliasing)
    }

    /// Makes a slot an input. Invents its status and missing bounds now, and leaves its elements to their first use.
    pub(super) fn invent_with_bounds(
        &mut self,
        mut slot: Slot<'p>,
        declared: Vec<DeclaredBounds>,
        source: Source,
    ) -> Result<Slot<'p>> {
        let mut bounds = Vec::new();
        for (dimension, (lower, upper)) in declared.into_iter().enumerate() {
            // Both versions invent the bounds of the part that they share, and each adds its halo to these.
            let margins = source.margins(dimension);
            let lower = match lower {
                None if slot.storage != Storage::Fixed => {
                    let shared =
                        self.invent_integer(&source.property("lbound", Some(dimension)), InputKind::LowerBound);
                    let guesses =
                        self.forms.terms(shared.form).iter().map(|term| (source.name.clone(), dimension, term.0));
                    self.world.execution.guessed_lower_bounds.extend(guesses);
                    shared.plus(-margins.widths(shared.value)[0])
                }
                _ => lower.unwrap_or(Integer::constant(1)),
            };
            let [below, above] = margins.widths(lower.value);
            let upper = match upper {
                Some(upper) => upper,
                // A dimension that the other version lacks gets one element.
                None if source.is_added(dimension) => lower,
                None => self.invent_upper_bound(&source, dimension, lower.plus(below), slot.storage).plus(above),
            };
            bounds.push((lower, upper));
        }

        let type_ = if slot.declared_type == Type::Character(UNKNOWN_LENGTH) {
            Type::Character(self.invent_length(&source))
        } else {
            slot.declared_type
        };
        let view = self.new_view(type_, &bounds)?;
        if slot.is_polymorphic {
            self.invent_fact(Unknown::DynamicType, source.variable, &source.name);
        }
        if slot.storage != Storage::Fixed {
            // An invented linked list must end, or `do while (associated(p))` might not.
            let ends_chain =
                matches!(type_, Type::Derived(_)) && MAX_CHAIN.is_exceeded_by(source.name.component_count() + 1);
            slot.allocation = if ends_chain {
                Status::known(false)
            } else {
                self.invent_status(&source.status(slot.storage), Unknown::Allocation)
            };
        }

        self.world.execution.has_invented_target |= slot.storage == Storage::Pointer;
        slot.input = Some((self.world.regions.len(), slot.allocation.holds));
        self.world.execution.unshared.extend(source.unshared);
        let region = Region {
            addresses: view.offset as usize..view.offset as usize + view.length(),
            view: Rc::clone(&view),
            source: source.clone(),
            is_written: false,
            is_initialised: false,
            shared: None,
        };
        self.world.regions.push(region);
        self.apply_assumed_definition(&view, &source)?;
        slot.view = Some(view);
        Ok(slot)
    }

    fn invent_length(&mut self, source: &Source) -> u32 {
        let is_varied = self.invent_fact(Unknown::Length, source.variable, &source.name);
        if self.world.inputs.scenario.stress == Some(Stress::LargeValues) {
            return LONG_STRING_LENGTH;
        }
        let usual_length = STRING_LENGTH.saturating_add(self.world.changes.appended_length).min(LONG_STRING_LENGTH);
        if is_varied { 2 * usual_length } else { usual_length }
    }

    /// Invents the upper bound of a dimension whose lower bound is known.
    fn invent_upper_bound(&mut self, source: &Source, dimension: usize, lower: Integer, storage: Storage) -> Integer {
        let kind = InputKind::UpperBound(source.shared_position(dimension) as u8);
        let is_extent = source.is_shifted(dimension);
        let bound =
            self.invent_integer(&source.property(if is_extent { "size" } else { "ubound" }, Some(dimension)), kind);
        if storage != Storage::Fixed {
            let guesses = self.forms.terms(bound.form).iter().map(|term| (source.name.clone(), term.0));
            self.world.execution.guessed_bounds.extend(guesses);
        }
        if is_extent { self.upper_bound(lower, bound) } else { bound }
    }

    fn record_input(&mut self, element: Element, data: Data, id: Option<InputId>) -> Trace {
        self.world.execution.inputs.push(Input { element, data, id });
        self.traces.add(Step::Input(self.world.execution.inputs.len() as u32 - 1), [Trace::NONE; 2])
    }

    /// Returns the id of an input, and records the open fact that it stands for.
    fn input_id(&mut self, source: &Source, kind: InputKind) -> InputId {
        if let Some(unknown) = kind.unknown() {
            self.invent_fact(unknown, source.variable, &source.name.without_property());
        }
        self.world.inputs.input(source.variable, source.key, kind)
    }

    pub(super) fn invent_integer(&mut self, source: &Source, kind: InputKind) -> Integer {
        let id = self.input_id(source, kind);
        Integer { value: self.world.inputs.value(id), form: self.forms.input(id) }
    }

    pub(super) fn invent_status(&mut self, source: &Source, unknown: Unknown) -> Status {
        let id = self.input_id(source, InputKind::Status(unknown));
        let holds = self.world.inputs.value(id) > 0;
        Status { holds, input: Some(id), trace: self.record_input(source.scalar(), Data::Logical(holds), Some(id)) }
    }

    pub(super) fn invent_element(&mut self, region: usize, address: usize) -> Result<Value> {
        let Region { view, source, .. } = &self.world.regions[region];
        let element = source.element(view, address - view.offset as usize);
        let type_ = view.type_;
        let source = source.clone();
        if element.surplus == Some(Surplus::Slice) {
            self.world.execution.sliced_array = Some(source.name.clone());
        }
        // A new INTENT(OUT) argument has no value until a call sets it, and the caller has none for a new halo.
        let is_input =
            element.surplus.is_none() || source.layout.as_ref().is_some_and(|layout| layout.has_surplus_inputs);
        if (source.is_undefined && source.salt.is_none() || !is_input) && !matches!(type_, Type::Derived(_)) {
            return Ok(Data::Undefined(type_).into());
        }
        self.defined_value(region, &element).map_or_else(|| self.invent_value(&source, element, type_), Ok)
    }

    /// Invents the value of one element, and records its origin: an input, the call that produced it, or both.
    pub(super) fn invent_value(&mut self, source: &Source, element: Element, type_: Type) -> Result<Value> {
        if let Type::Derived(key) = type_ {
            return self.invent_object(key, source.object(&element)).map(Value::from);
        }
        self.spend(STEPS_PER_INPUT)?;
        self.memory.count(size_of::<Input>());
        let (data, id) = self.invent_data(source, &element, type_);
        if let Data::Token(token) = data {
            self.world.tokens.name(token, source, &element);
        }

        let position = element.position;
        let is_element = !element.subscripts.is_empty();
        // A real result comes from its call alone. An integer or logical one is an input too, which a later run can
        // set.
        let mut trace = match source.salt {
            Some((_, call)) if id.is_none() && source.origin != Origin::Undeclared => call,
            salt => {
                let input = self.record_input(element, data.clone(), id);
                self.join(input, salt.map_or(Trace::NONE, |(_, call)| call))
            }
        };
        // A repair must not move the result of `call random_number(x)` out of its range.
        if let Data::Real(number, _) = &data
            && source.origin != Origin::Random
        {
            let sample = Sample { variable: source.variable, value: number.float, position, is_element };
            trace = self.traces.add(Step::Real(sample), [trace, Trace::NONE]);
        }
        Ok(Value { data, trace })
    }

    /// Invents a real, or the real (0) or imaginary (1) `part` of a complex number.
    fn invent_real(&self, source: &Source, element: &Element, part: u64, kind: u8) -> Number {
        let salt = source.salt.map(|(salt, _)| salt);
        let key = mix(element.key, salt.map_or(part, |salt| mix(salt.exact, part)));
        let number = self.world.inputs.real(source.variable, key, element);
        let Some(salt) = salt else { return number.rounded(kind) };

        // Arguments that differ by rounding give results that differ by rounding.
        let epsilon = if kind == 4 { f32::EPSILON.into() } else { f64::EPSILON };
        let float = number.float * (1.0 + (mix(salt.bits, key) % 64) as f64 * epsilon);
        Number { float, exact: if float == 0.0 { number.exact } else { Exact::from_hash(key) } }.rounded(kind)
    }

    /// Returns the value of an input that is not a record, and its id unless it is a real.
    pub(super) fn invent_data(&mut self, source: &Source, element: &Element, type_: Type) -> (Data, Option<InputId>) {
        if let Some(limit) = self.world.inputs.scenario.limit(element, type_) {
            return (limit, None);
        }
        let salt = source.salt.map(|(salt, _)| salt);
        let real = |part, kind| self.invent_real(source, element, part, kind);
        let kind = match type_ {
            Type::Real(kind) => return (Data::Real(real(0, kind), kind), None),
            Type::Complex(kind) => return (Data::Complex([real(0, kind), real(1, kind)], kind), None),
            Type::Derived(_) | Type::Unknown => {
                return (Data::Token(mix(element.key, salt.map_or(0, |salt| salt.exact))), None);
            }
            Type::Integer(_) => InputKind::Integer,
            Type::Logical => InputKind::Logical,
            Type::Character(_) => InputKind::Text,
        };

        let mut id = self.world.inputs.input(source.variable, element.key, kind);
        // Such a value is usually a size or a switch, which calls change only in the runs that vary their effects.
        let mut offset = 0;
        if let Some(salt) = salt {
            let inputs = &mut *self.world.inputs;
            if !inputs.is_size(id) && inputs.scenario.has_unrestrained_callees() {
                id = inputs.input(source.variable, mix(element.key, salt.exact), kind);
            } else if inputs.is_size(id) && inputs.scenario.varies(Unknown::SizeAfterCall) {
                // An independent size would not fit the arrays that the earlier one has shaped.
                offset = inputs.narrowing_step(id) * (1 + (salt.exact % 2) as i64);
            }
        }

        let data = match type_ {
            Type::Integer(kind) => {
                Data::wrapped_integer(self.world.inputs.value(id).checked_add(offset), self.forms.input(id), kind)
            }
            Type::Character(length) => Data::Text(self.world.inputs.text(id, length as usize).into()),
            _ => Data::Logical(self.world.inputs.value(id) > 0),
        };
        (data, Some(id))
    }

    /// Ends the evaluation of a relation if it reads an input that has been assigned.
    #[cold]
    pub(super) fn refuse_changed_input(&self, address: usize) -> Result<()> {
        match self.region_at(address) {
            Some(_) => self.not_modelled("a relation with a variable that has already changed"),
            None => Ok(()),
        }
    }

    /// Evaluates a relation between inputs. Returns `None` if it is circular or cannot be evaluated.
    pub(super) fn as_definition<T>(
        &mut self,
        source: &Source,
        evaluate: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Option<T> {
        self.world.defining.push(source.name.clone());
        let result = self.nested(evaluate);
        self.world.defining.pop();
        result.ok()
    }
}
