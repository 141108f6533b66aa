//! Finds the scalars that common designators denote, such as `x`, `a(i+1,j)` and `g%dx(i)`, without creating views.
//!
//! If anything is unusual, such as the first use of a name or a subscript out of bounds, `references` evaluates the
//! designator instead. That reports some reads again, which is harmless.

use std::rc::Rc;

use super::frames::Binding;
use super::lowered::{Designator, Item, Offset, Selector};
use super::memory::{Cell, Dimension, SlotId, Storage, View};
use super::world::Event;
use super::{Machine, Result, World};
use crate::trace::Trace;
use crate::value::{Data, Integer, Type, Value};

/// A scalar variable or an element.
pub(super) struct Location {
    /// The whole variable or component.
    pub(super) view: Rc<View>,
    pub(super) position: i64,
    /// The origin of the subscripts and pointers that select it.
    pub(super) selector: Trace,
    /// The cost of its subscripts, which is not yet spent.
    pub(super) steps: u8,
}

impl Location {
    #[inline(always)]
    pub(super) fn address(&self) -> usize {
        self.view.address_at(self.position)
    }
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Returns the scalar that a common designator denotes. A caller that uses it must spend its steps.
    #[inline(always)]
    pub(super) fn locate(&mut self, designator: &Designator<'p>) -> Result<Option<Location>> {
        let (Some(steps), Some(variable), [.., last]) = (designator.common_steps, &designator.head, &*designator.parts)
        else {
            return Ok(None);
        };
        let Some(Binding { slot: mut id, .. }) = self.binding(variable) else { return Ok(None) };
        let mut selector = Trace::NONE;
        for part in &designator.parts[1..] {
            let Some(component) = self.known_component(id, part) else { return Ok(None) };
            let origin = self.use_data(id);
            (id, selector) = (component, self.traces.join(selector, origin));
        }

        let items = last.lists.first().map_or(&[][..], |list| &list.items);
        let slot = &self.memory.slots[id];
        let Some(view) = slot.usable_view() else { return Ok(None) };
        // An assignment may allocate a scalar again.
        let is_allocatable_scalar = items.is_empty() && slot.storage == Storage::Allocatable;
        if view.dimensions.len() != items.len() || view.assumed_size.is_some() || is_allocatable_scalar {
            return Ok(None);
        }
        let view = Rc::clone(view);
        let origin = self.use_data(id);
        selector = self.traces.join(selector, origin);

        let mut position = view.offset;
        for (item, bounds) in items.iter().zip(&view.dimensions) {
            let Item::Value(_, Some(offset)) = item else { return Ok(None) };
            let Some((index, origin)) = self.common_index(offset, bounds)? else { return Ok(None) };
            position = position.wrapping_add(index.wrapping_sub(bounds.lower.value).wrapping_mul(bounds.stride));
            selector = self.traces.join(selector, origin);
        }
        Ok(Some(Location { view, position, selector, steps }))
    }

    /// Spends the steps of a location, and lets the present statement depend on its selector.
    #[inline(always)]
    pub(super) fn accept(&mut self, location: &Location) -> Result<()> {
        self.note_selector(location.selector);
        self.spend(location.steps.into())
    }

    /// Returns a component of a scalar object, if this part of a designator has selected it before.
    #[inline]
    fn known_component(&self, object: SlotId, part: &Selector<'p>) -> Option<SlotId> {
        let (key, position) = part.position.get()?;
        let view = self.memory.slots[object].usable_view()?;
        if !view.dimensions.is_empty() || view.type_ != Type::Derived(key) {
            return None;
        }
        match *self.memory.cell(view.address_at(view.offset))? {
            Cell { value: Value { data: Data::Record(record, _), .. }, is_written: false } => {
                *self.memory.records[record].slots.get(position)?
            }
            _ => None,
        }
    }

    /// Returns the value and the origin of a common subscript, if it is a defined integer within the bounds.
    #[inline(always)]
    pub(super) fn common_index(&mut self, offset: &Offset, bounds: &Dimension) -> Result<Option<(i64, Trace)>> {
        // A larger index could have overflowed its kind.
        let is_valid =
            |index: i64| bounds.lower.value <= index && index <= bounds.upper.value && i32::try_from(index).is_ok();
        let constant = i64::from(offset.constant);
        let Some(variable) = &offset.variable else { return Ok(is_valid(constant).then_some((constant, Trace::NONE))) };
        let Some(Binding { scalar: Some((address, origin)), .. }) = self.binding(variable) else { return Ok(None) };
        let Some(&Cell { value: Value { data: Data::Integer(integer, _), trace }, is_written }) =
            self.memory.cell(address as usize)
        else {
            return Ok(None);
        };
        let index = Integer { value: integer.value.wrapping_add(constant), ..integer };
        if !is_valid(index.value) {
            return Ok(None);
        }

        self.note_read(address as usize, is_written)?;
        W::observe(self, Event::Subscript(index));
        Ok(Some((index.value, self.traces.join(origin, trace))))
    }
}
