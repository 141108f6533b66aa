//! Associates dummy arguments with their actual arguments (Fortran 2023, 15.5.2).

use std::rc::Rc;

use camfort_syntax::{DimensionSpec, Intent};

use super::memory::{Dimension, Referent, Slot, SlotId, Status, Storage, UNKNOWN_LENGTH, View};
use super::records::Copying;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::program::{Declaration, Entity, TypeKey};
use crate::trace::Trace;
use crate::value::{Integer, Operand, Type};

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Associates a dummy argument with its actual argument, which is `None` if it was omitted.
    pub(crate) fn bind_argument(
        &mut self,
        dummy: Entity<'p>,
        declaration: &Declaration<'p>,
        actual: Option<Referent<'p>>,
    ) -> Result<SlotId> {
        let symbol = dummy.symbol();
        let mut slot = if is_assumed_rank(declaration) {
            let rank = actual.as_ref().and_then(|actual| self.describe(actual)).map_or(0, |(_, rank)| rank);
            Slot { rank, ..self.entity_slot(dummy, &Declaration { shape: None, ..*declaration })? }
        } else {
            self.entity_slot(dummy, declaration)?
        };
        let given =
            if let Some(Referent::Whole(id)) = actual { Some((id, self.memory.slots[id].clone())) } else { None };
        let view = match (actual, given) {
            (None, _) => return self.add_slot(Slot { presence: Status::known(false), ..slot }),
            (Some(Referent::Procedure(callee)), _) => {
                return self.add_slot(Slot { procedure: Some(callee), allocation: Status::known(true), ..slot });
            }
            // The two share one slot, so that the caller sees an ALLOCATE or `=>` in the callee.
            (_, Some((id, given))) if slot.storage != Storage::Fixed && given.storage != Storage::Fixed => {
                if !given.allocation.holds && !symbol.is_pointer && !symbol.is_allocatable {
                    return self.add_slot(Slot { presence: given.allocation, ..given });
                }
                // An allocatable INTENT(OUT) argument is deallocated on entry.
                if symbol.intent == Some(Intent::Out) && slot.storage == Storage::Allocatable && given.presence.holds {
                    self.associate(id, None, Trace::NONE);
                }
                return Ok(id);
            }
            (Some(referent), Some((_, given))) if symbol.is_optional => {
                // A variable that is not allocated counts as an absent argument.
                slot.presence = if given.presence.holds && given.storage != Storage::Fixed {
                    given.allocation
                } else {
                    given.presence
                };
                match given.view {
                    _ if slot.presence.holds => self.view_of(&referent)?,
                    Some(view) if slot.presence.input.is_some() => view,
                    _ => return self.add_slot(slot),
                }
            }
            // If the type of `p` is missing, `p%cells` is a value. It can stand for a scalar that is only read.
            (Some(Referent::Value(Operand::Scalar(value))), _)
                if slot.rank == 0 && symbol.intent == Some(Intent::In) =>
            {
                let value = W::typed_argument(self, value, slot.declared_type)?;
                self.temporary(&Operand::Scalar(value))?
            }
            (Some(referent), _) => self.named_view(&referent, dummy.name())?,
        };

        let mut view = self.associated_view(dummy, declaration, &slot, &view)?;
        if symbol.is_value {
            let value = self.load_all(&view)?;
            let copy = self.new_view(view.type_, &view.bounds())?;
            self.initialise_all(&copy, &value)?;
            view = copy;
        }
        if let (Some(Intent::Out), Type::Derived(key), true) = (symbol.intent, view.type_, slot.presence.holds) {
            self.reset_objects(&view, key)?;
        }
        slot.allocation = Status { trace: self.context(), ..Status::known(true) };
        self.add_slot(Slot { view: Some(view), ..slot })
    }

    /// Gives the components of INTENT(OUT) objects their default values, and deallocates the allocatable ones.
    pub(crate) fn reset_objects(&mut self, view: &View, key: TypeKey) -> Result<()> {
        let type_ = self.record_type(key)?;
        let fresh = self.new_record(key)?;
        for (position, component) in type_.components.iter().enumerate() {
            let default = self.component(fresh, position)?;
            for index in 0..view.length() {
                let slot = self.component_of_element(view, index, position)?;
                let Slot { storage, declared_type, view: component_view, .. } = self.memory.slots[slot].clone();
                match (storage, declared_type, component_view) {
                    (Storage::Pointer, ..) if component.declaration.target.is_some() => {
                        self.point(slot, Referent::Whole(default), None)?
                    }
                    // The standard makes such a pointer undefined, but compilers keep it and programs rely on that.
                    (Storage::Pointer, ..) if !component.declaration.is_nullified => {}
                    (Storage::Allocatable | Storage::Pointer, ..) => self.associate(slot, None, Trace::NONE),
                    _ if component.declaration.is_initialised() => {
                        self.assign_referent(Referent::Whole(slot), Referent::Whole(default), Copying::Value)?
                    }
                    (_, Type::Derived(inner), Some(component_view)) => {
                        self.nested(|machine| machine.reset_objects(&component_view, inner))?
                    }
                    _ => {}
                }
            }
        }
        Ok(())
    }

    /// Returns the cells of an actual argument with the type and bounds of its dummy argument.
    fn associated_view(
        &mut self,
        dummy: Entity<'p>,
        declaration: &Declaration<'p>,
        slot: &Slot<'p>,
        actual: &Rc<View>,
    ) -> Result<Rc<View>> {
        let mut view = View::clone(actual);
        match (slot.declared_type, actual.type_) {
            (Type::Character(UNKNOWN_LENGTH), Type::Character(_)) | (Type::Unknown, _) => {}
            (Type::Derived(_), Type::Derived(_)) if slot.is_polymorphic => {}
            // A dummy argument of `type(base)` sees only the parent part of an extended object.
            (Type::Derived(_), Type::Derived(_)) => view.type_ = slot.declared_type,
            // A shorter dummy argument is associated with the leftmost characters of the string.
            (Type::Character(length), Type::Character(given)) if length < given && slot.rank == 0 => {
                view.type_ = slot.declared_type;
                view.substring = actual.substring.or(Some((0, given)));
            }
            (declared, given) if declared == given || actual.length() == 0 => {}
            _ => {
                return self
                    .not_modelled(format!("an argument of another type than the dummy argument '{}'", dummy.name()));
            }
        }

        let mut declared = self.declared_bounds(declaration)?;
        let mut last = declaration.shape.and_then(|shape| shape.dimensions.last());
        if is_assumed_rank(declaration) && slot.rank > 0 {
            if actual.assumed_size.is_some() {
                return self.not_modelled("an array of assumed size for one of assumed rank");
            }
            (declared, last) = (vec![(None, None); slot.rank], Some(const { &DimensionSpec::Colon(None) }));
        }
        let one = Integer::constant(1);
        let Some(last) = last else {
            let scalar = if actual.dimensions.is_empty() { view } else { view.element(0) };
            return Ok(Rc::new(View { parent: None, ..scalar }));
        };
        if let DimensionSpec::Colon(_) = last {
            if declared.len() != actual.dimensions.len() {
                let message = format!("the argument for '{}' has another rank", dummy.name());
                return self.fault(Fault::about(dummy.name(), message));
            }
            // A pointer or an allocatable array keeps its bounds. An assumed shape, `a(0:)`, keeps only its extents.
            if slot.storage != Storage::Fixed {
                return Ok(Rc::new(view));
            }
            for (dimension, (lower, _)) in view.dimensions.iter_mut().zip(declared) {
                let lower = lower.unwrap_or(one);
                let extent = self.forms.extent(dimension.lower, dimension.upper);
                *dimension = Dimension { lower, upper: self.upper_bound(lower, extent), ..*dimension };
            }
            return Ok(Rc::new(view));
        }

        // Any other array is a sequence of elements, which `call f(a(3))` starts within the actual array.
        let sequence = if actual.dimensions.is_empty() { self.rest_of_array(&view) } else { Rc::new(view) };
        let size = self.size(&sequence);
        let bounds = Vec::from_iter(
            declared.into_iter().map(|(lower, upper)| (lower.unwrap_or(one), upper.or(lower).unwrap_or(one))),
        );
        let mut view = View {
            list: sequence.list.clone(),
            substring: sequence.substring,
            ..View::contiguous(sequence.offset, sequence.type_, &bounds)
        };
        // A compiler would copy `a(1:n:2)` in and out. A list of its addresses needs no copy.
        if !sequence.is_contiguous() {
            self.spend(sequence.length())?;
            view.list = Some((0..sequence.length()).map(|index| sequence.address(index)).collect());
            view.offset = 0;
        }
        self.fit_to_argument(dummy, last, view, actual, size)
    }

    /// Checks that the `view` of a dummy array fits into the `size` elements that its actual argument supplies, or else
    /// ends its `last` dimension with those elements.
    fn fit_to_argument(
        &mut self,
        dummy: Entity<'p>,
        last: &DimensionSpec,
        mut view: View,
        actual: &View,
        size: Integer,
    ) -> Result<Rc<View>> {
        let needed = self.size(&view);
        let rank = view.dimensions.len();
        // Old code declares `a(1)` and means `a(*)`, but `a = 0` and `size(a)` follow the declaration.
        let is_placeholder = dummy.symbol().is_placeholder_bound(rank - 1) && !dummy.file.uses_shape(dummy.id);
        let is_assumed_size =
            matches!(last, DimensionSpec::Star(_)) || is_placeholder && (W::CHECKS_ARGUMENT_SIZES || rank == 1);
        if !is_assumed_size && needed.value <= size.value {
            return Ok(Rc::new(view));
        }

        if !is_assumed_size && W::CHECKS_ARGUMENT_SIZES {
            // The extents give linear constraints, whereas their products do not.
            let is_alike = view.dimensions.len() == actual.dimensions.len();
            let sizes = if is_alike {
                self.shape(&view).into_iter().zip(self.shape(actual)).collect()
            } else {
                vec![(needed, size)]
            };
            // The fault is the caller's.
            self.note_selector(self.frames[self.frame].call);
            let name = dummy.name();
            let message = || format!("'{name}' needs {} elements, but its argument has {}", needed.value, size.value);
            for (required, given) in sizes {
                self.require_order(required, given, || Fault::about(name, message()))?;
            }
        } else if let Some(dimension) = view.dimensions.last_mut() {
            let extent = (size.value.max(0) as u64).div_ceil(dimension.stride.max(1) as u64);
            dimension.upper = dimension.lower.plus(extent as i64 - 1);
            view.assumed_size = Some(size);
        }
        Ok(Rc::new(view))
    }
}

fn is_assumed_rank(declaration: &Declaration<'_>) -> bool {
    declaration.shape.is_some_and(|shape| shape.is_assumed_rank)
}
