//! Objects of derived types.

use std::rc::Rc;

use camfort_semantics::names::ScopeId;
use camfort_syntax::{Attribute, StatementKind, dummy_index};

use super::actual::Actual;
use super::assignment::assignment_arguments;
use super::memory::{Record, RecordType, Referent, Slot, SlotId, Storage, View};
use super::{Machine, Result, World};
use crate::program::{Component, DerivedType, Entity, TypeKey};
use crate::value::{Data, Operand, RecordId, Type, Value};

/// The reason for which an object is copied.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Copying {
    /// An intrinsic assignment statement, which applies the type-bound assignments of the components (10.2.1.3).
    Assignment,
    /// A new object or a temporary gets a value, as by SOURCE=. No procedure is called.
    Value,
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(crate) fn record_type(&mut self, key: TypeKey) -> Result<Rc<RecordType<'p>>> {
        if let Some(known) = self.record_types.get(&key) {
            return Ok(Rc::clone(known));
        }
        let Some(file) = self.program.file(key.0) else { return self.not_modelled("a type in an unreadable file") };
        let ancestry = self.program.ancestry(DerivedType::new(file, key.1));
        for type_ in &ancestry {
            let is_unusual = |(_, kind): (_, &StatementKind)| match kind {
                StatementKind::DerivedType { parameters, .. } => !parameters.is_empty(),

                _ => {
                    matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_) | StatementKind::Union)
                }
            };
            if type_.statements().any(is_unusual) {
                return self.not_modelled(format!("the definition of the type '{}'", type_.name()));
            }
        }

        // Inherited components come first, so a component has the same position in all extensions.
        let components = Vec::from_iter(ancestry.iter().rev().flat_map(|type_| type_.own_components()));
        let positions = components.iter().map(|component| component.name).zip(0..).collect();
        let has_bound_assignment = ancestry.iter().copied().any(binds_assignment);
        let type_ = Rc::new(RecordType { ancestry, components, positions, has_bound_assignment });
        Ok(Rc::clone(self.record_types.entry(key).or_insert(type_)))
    }

    /// Creates an object that belongs to the running code.
    pub(crate) fn new_record(&mut self, key: TypeKey) -> Result<RecordId> {
        let type_ = self.record_type(key)?;
        self.refuse_finalisable(type_.ancestry[0])?;
        self.add_record(type_)
    }

    /// Ends the run if the objects of a type are finalised. Records are created on first use, so ALLOCATE and the
    /// like must ask too: an object that is never used is finalised all the same.
    pub(super) fn refuse_finalisation(&mut self, type_: Type) -> Result<()> {
        let Type::Derived((file, construct)) = type_ else { return Ok(()) };
        self.program.file(file).map_or(Ok(()), |file| self.refuse_finalisable(DerivedType::new(file, construct)))
    }

    /// Ends the run if a local variable is finalised at the end of a scope of the present file.
    pub(super) fn refuse_finalised_locals(&mut self, scope: ScopeId) -> Result<()> {
        let file = self.file;
        if self.scopes_without_finalisation.contains(&(file.id, scope)) {
            return Ok(());
        }
        for local in file.locals(scope).iter().map(|&id| Entity { file, id }) {
            let symbol = local.symbol();
            if symbol.type_.is_some_and(|type_| type_.derived().is_some())
                && !(symbol.is_dummy || symbol.is_saved || symbol.is_allocatable || symbol.is_pointer)
                && let Some(type_) = self.program.type_of_object(file, &local.declaration())
            {
                self.refuse_finalisable(type_)?;
            }
        }
        self.scopes_without_finalisation.insert((file.id, scope));
        Ok(())
    }

    fn refuse_finalisable(&self, type_: DerivedType<'_>) -> Result<()> {
        if self.program.is_finalisable(type_) {
            return self.not_modelled(format!("the finalisation of the type '{}'", type_.name()));
        }
        Ok(())
    }

    /// Creates an object that is never finalised.
    pub(crate) fn add_record(&mut self, type_: Rc<RecordType<'p>>) -> Result<RecordId> {
        self.reserve(size_of::<Record<'_>>() + 8 * type_.components.len())?;
        Ok(self.memory.records.push(Record { slots: vec![None; type_.components.len()], type_ }))
    }

    /// Returns a component, and creates it on first use.
    pub(crate) fn component(&mut self, record: RecordId, position: usize) -> Result<SlotId> {
        match self.memory.records[record].slots.get(position) {
            Some(Some(slot)) => return Ok(*slot),
            Some(None) => {}
            None => return self.not_modelled("an argument of another derived type than its dummy argument"),
        }

        let type_ = Rc::clone(&self.memory.records[record].type_);
        let Component { owner, name, declaration } = type_.components[position];
        let slot = self.at(owner.file, declaration.statement.unwrap_or(owner.header()), |machine| {
            let has = |wanted: &Attribute| declaration.attributes.contains(wanted);
            let storage = Storage::new(has(&Attribute::Allocatable), has(&Attribute::Pointer));
            // Only a procedure pointer has no type.
            let data = declaration.type_spec.map(|_| machine.declared_slot(name, &declaration, None, storage));
            let data = data.transpose()?;
            if let Some(input) = W::input_component(machine, record, position, data.as_ref())? {
                return machine.add_slot(input);
            }
            let slot = machine.with_initial_value(data.unwrap_or_else(Slot::procedure_pointer), &declaration)?;
            let slot = machine.add_slot(slot)?;
            machine.aim_at_initial_target(slot, &declaration).map(|()| slot)
        })?;
        self.memory.records[record].slots[position] = Some(slot);
        Ok(slot)
    }

    /// Returns the storage size of a type whose components are numbers of one size. Compilers pad any other type as
    /// they choose.
    pub(crate) fn record_bits(&mut self, key: TypeKey) -> Result<i64> {
        let record = self.new_record(key)?;
        let mut first_kind = None;
        let mut bits = 0;
        for position in 0..self.memory.records[record].slots.len() {
            let slot = self.component(record, position)?;
            let Slot { declared_type, rank, storage, .. } = self.memory.slots[slot];
            match (declared_type, rank, storage) {
                (Type::Integer(kind) | Type::Real(kind), 0, Storage::Fixed)
                    if first_kind.is_none_or(|first| first == kind) =>
                {
                    first_kind = Some(kind);
                    bits += 8 * i64::from(kind);
                }
                _ => return self.not_modelled("STORAGE_SIZE of this type"),
            }
        }
        Ok(bits)
    }

    /// Copies an object to the element with this index in array element order. Any other value is stored.
    pub(super) fn copy_element(&mut self, view: &View, index: usize, value: Value, copying: Copying) -> Result<()> {
        let (Type::Derived(key), &Data::Record(source, _)) = (view.type_, &value.data) else {
            return self.store(view, index, value);
        };
        if copying == Copying::Assignment {
            self.refuse_finalisation(view.type_)?;
        }
        // The cell only refers to a record. Storing that reference would make `a = b` share the components.
        let Data::Record(target, _) = self.load(view, index)?.data else { return Ok(()) };
        // The components also depend on the expression that gave the record.
        self.note_selector(value.trace);
        self.copy_record(key, source, target, copying)
    }

    /// Copies the components that a type has.
    fn copy_record(&mut self, key: TypeKey, source: RecordId, target: RecordId, copying: Copying) -> Result<()> {
        // In `a = a`, allocating a component of the target again would lose the values of the source.
        if source == target {
            return Ok(());
        }
        let type_ = self.record_type(key)?;
        let first = if copying == Copying::Assignment { self.assign_parent(&type_, source, target)? } else { 0 };
        let selectors = self.context();
        self.nested(|machine| {
            machine.control = selectors;
            for position in first..type_.components.len() {
                machine.spend(1)?;
                let from = machine.component(source, position)?;
                let to = machine.component(target, position)?;
                let Slot { storage, allocation, .. } = machine.memory.slots[from];
                match storage {
                    Storage::Pointer => machine.point(to, Referent::Whole(from), None)?,
                    Storage::Allocatable if !allocation.holds => machine.associate(to, None, allocation.trace),
                    Storage::Allocatable | Storage::Fixed => {
                        if storage == Storage::Allocatable
                            && let Some(view) = machine.memory.slots[from].view.clone()
                        {
                            let copy = machine.new_view(view.type_, &view.bounds())?;
                            machine.associate(to, Some(copy), allocation.trace);
                        }
                        machine.copy_component(to, from, copying)?;
                    }
                }
            }
            Ok(())
        })
    }

    /// Applies the type-bound assignment of the nearest parent component that has one. Returns the number of components
    /// that this has assigned.
    fn assign_parent(&mut self, type_: &RecordType<'p>, source: RecordId, target: RecordId) -> Result<usize> {
        for parent in type_.ancestry[1..].iter().map(|parent| parent.key()) {
            if !self.record_type(parent)?.has_bound_assignment {
                break;
            }
            let target = Referent::Part(self.temporary(&Data::Record(target, parent).into())?);
            let actuals = assignment_arguments(&target, &Referent::Value(Data::Record(source, parent).into()));
            if let Some(callee) = self.bound_overload("=", &actuals)? {
                self.invoke(&callee, actuals, false)?;
                return Ok(self.record_type(parent)?.components.len());
            }
        }
        Ok(0)
    }

    fn copy_component(&mut self, to: SlotId, from: SlotId, copying: Copying) -> Result<()> {
        let [target, source] = [to, from].map(Referent::Whole);
        // The declared type must have the binding. A generic interface for `=` does not apply to components.
        if let (Copying::Assignment, Type::Derived(key)) = (copying, self.memory.slots[to].declared_type) {
            let actuals = assignment_arguments(&target, &source);
            if self.record_type(key)?.has_bound_assignment
                && let Some(callee) = self.bound_overload("=", &actuals)?
            {
                return self.invoke(&callee, actuals, false).map(drop);
            }
        }
        self.assign_referent(target, source, copying)
    }

    /// Replaces the objects in a value by copies, so that later assignments cannot change it.
    #[inline]
    pub(crate) fn detach(&mut self, operand: Operand) -> Result<Operand> {
        if matches!(operand.type_(), Type::Derived(_)) { self.copy_objects(&operand) } else { Ok(operand) }
    }

    pub(super) fn copy_objects(&mut self, operand: &Operand) -> Result<Operand> {
        let mut elements = operand.elements().to_vec();
        for element in &mut elements {
            if let Data::Record(original, key) = element.data {
                let copy = self.new_record(key)?;
                self.copy_record(key, original, copy, Copying::Value)?;
                element.data = Data::Record(copy, key);
            }
        }
        Ok(Operand::shaped(operand.shape().to_vec(), elements, operand.type_()))
    }

    /// Evaluates a structure constructor.
    pub(crate) fn construct(&mut self, key: TypeKey, actuals: Vec<Actual<'p>>) -> Result<Referent<'p>> {
        let type_ = self.record_type(key)?;
        let record = self.new_record(key)?;
        for (index, actual) in actuals.into_iter().enumerate() {
            let names = type_.components.iter().map(|component| component.name);
            let position = dummy_index(actual.keyword, index, names);
            let Some(position) = position.filter(|&position| position < type_.components.len()) else {
                return self.not_modelled("this form of structure constructor");
            };
            let slot = self.component(record, position)?;
            match self.memory.slots[slot].storage {
                Storage::Pointer => self.point(slot, actual.referent, None)?,
                // `t(null())`, or an unallocated argument, leaves the component unallocated.
                Storage::Allocatable if self.is_unallocated(&actual.referent) => {}
                Storage::Allocatable | Storage::Fixed => {
                    self.assign_referent(Referent::Whole(slot), actual.referent, Copying::Value)?
                }
            }
        }
        Ok(Referent::Value(Data::Record(record, key).into()))
    }
}

/// Returns whether the definition of a type has a generic binding for assignment.
fn binds_assignment(type_: DerivedType<'_>) -> bool {
    type_.statements().any(|(_, kind)| {
        matches!(kind, StatementKind::Generic { spec, .. } if type_.file.text(spec.identifier().name) == "=")
    })
}
