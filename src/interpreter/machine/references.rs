//! Evaluates designators: names and components, with the lists that follow them.

use std::rc::Rc;

use camfort_syntax::{Expression, Part};

use super::frames::Binding;
use super::locations::Location;
use super::lowered::{Designator, List, Node, NodeKind, Selector, Variable};
use super::memory::{Referent, Slot, SlotId, Status, Storage, View, bounds_from_one};
use super::operators::is_numeric;
use super::subscripts::Selected;
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::program::Entity;
use crate::trace::Trace;
use crate::value::{Data, Integer, Operand, Type};

/// The meaning of a designator. Most elements are only loaded or stored, and so need no view of their own.
pub(super) enum Designated<'p> {
    /// An array, and a position in it.
    Element(Rc<View>, i64),
    Other(Referent<'p>),
}

impl<'p> From<Designated<'p>> for Referent<'p> {
    #[inline]
    fn from(designated: Designated<'p>) -> Self {
        match designated {
            Designated::Element(array, position) => Referent::Part(View::element_at(array, position)),
            Designated::Other(referent) => referent,
        }
    }
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Evaluates a designator or a function reference.
    #[inline(always)]
    pub(super) fn load_reference(&mut self, designator: &Designator<'p>, result: &mut Operand) -> Result<()> {
        match designator.as_name() {
            Some(variable) => self.load_name(designator, variable, result),
            None => self.load_designator(designator, result),
        }
    }

    #[inline(never)]
    fn load_name(&mut self, designator: &Designator<'p>, variable: &Variable, result: &mut Operand) -> Result<()> {
        let Some(Binding { slot, scalar, .. }) = self.binding(variable) else {
            return self.load_designator(designator, result);
        };
        if let Some((address, origin)) = scalar
            && self.load_number(address as usize, result)?
        {
            self.note_selector(origin);
            return Ok(());
        }
        match self.memory.slots[slot].usable_view().filter(|view| view.dimensions.is_empty()).cloned() {
            Some(view) => {
                self.note_use(slot);
                self.load(&view, 0).map(|value| *result = Operand::Scalar(value))
            }
            None => self.load_designator(designator, result),
        }
    }

    #[inline(never)]
    fn load_designator(&mut self, designator: &Designator<'p>, result: &mut Operand) -> Result<()> {
        let location = self.locate(designator)?;
        // A world that watches the read needs its selectors too.
        if let Some(location) = &location
            && !W::watches_accesses(self)
            && is_numeric(location.view.type_)
            && self.load_number(location.address(), result)?
        {
            self.select_elements(result, location.selector);
            return self.spend(location.steps.into());
        }
        self.load_with_selectors(designator, location, result)
    }

    #[inline(never)]
    fn load_with_selectors(
        &mut self,
        designator: &Designator<'p>,
        location: Option<Location>,
        result: &mut Operand,
    ) -> Result<()> {
        let outer = self.selectors.interrupt();
        let designated = match location {
            Some(location) => self.accepted(location),
            None => self.designate_parts(designator, &designator.parts),
        };
        let outcome = match designated {
            Ok(Designated::Element(array, position)) => self.load_element(&array, position, result),
            Ok(Designated::Other(referent)) => self.load_referent(referent, designator).map(|value| *result = value),
            Err(halt) => Err(halt),
        };
        let selector = if outcome.is_ok() { self.joined_selectors() } else { Trace::NONE };
        self.selectors.resume(outer);
        self.select_elements(result, selector);
        outcome
    }

    #[inline(always)]
    fn accepted(&mut self, location: Location) -> Result<Designated<'p>> {
        self.accept(&location).map(|()| Designated::Element(location.view, location.position))
    }

    #[inline(always)]
    fn load_element(&mut self, array: &View, position: i64, result: &mut Operand) -> Result<()> {
        let address = array.address_at(position);
        if !is_numeric(array.type_) || !self.load_number(address, result)? {
            *result = Operand::Scalar(self.load_at(array, address)?);
        }
        Ok(())
    }

    #[inline(never)]
    fn load_referent(&mut self, referent: Referent<'p>, designator: &Designator<'p>) -> Result<Operand> {
        if let Referent::Value(operand) = referent {
            return Ok(operand);
        }
        let view = self.named_view(&referent, designator.parts.last().map_or("", |part| part.name))?;
        self.load_all(&view)
    }

    /// Records the use of the data of a variable that is present and allocated.
    #[inline(always)]
    pub(super) fn note_use(&mut self, id: SlotId) {
        let origin = self.use_data(id);
        self.note_selector(origin);
    }

    /// Like [`Machine::note_use`], but returns the origin of the variable's association.
    #[inline(always)]
    pub(super) fn use_data(&mut self, id: SlotId) -> Trace {
        self.observe_dereference(id);
        self.memory.slots[id].allocation.known_origin()
    }

    /// Reports the use of a variable's association, if it is a pointer.
    #[inline(always)]
    pub(super) fn observe_dereference(&mut self, id: SlotId) {
        if self.memory.slots[id].storage == Storage::Pointer {
            W::observe(self, Event::Dereference(id));
        }
    }

    pub(crate) fn refer_expression(&mut self, expression: &'p Expression) -> Result<Referent<'p>> {
        let node = self.node(expression);
        self.refer_node(&node)
    }

    #[inline]
    pub(super) fn refer_node(&mut self, node: &Node<'p>) -> Result<Referent<'p>> {
        match &node.kind {
            NodeKind::Reference(designator) => {
                let referent = self.refer_designator(designator)?;
                if node.is_watched { W::referred(self, node.syntax, referent) } else { Ok(referent) }
            }
            NodeKind::Passed(operand) => self.refer_node(operand),
            _ => self.evaluate_node(node).map(Referent::Value),
        }
    }

    /// Evaluates the parts of a designator or a function reference.
    pub(crate) fn refer(&mut self, parts: &'p [Part]) -> Result<Referent<'p>> {
        self.refer_up_to(parts, false)
    }

    /// Like [`Machine::refer`], but can leave out the last part's lists, which ALLOCATE takes for bounds.
    pub(crate) fn refer_up_to(&mut self, parts: &'p [Part], omits_last_lists: bool) -> Result<Referent<'p>> {
        let designator = self.designator(parts, omits_last_lists);
        self.refer_designator(&designator)
    }

    fn refer_designator(&mut self, designator: &Designator<'p>) -> Result<Referent<'p>> {
        self.designate(designator).map(Referent::from)
    }

    pub(super) fn designate(&mut self, designator: &Designator<'p>) -> Result<Designated<'p>> {
        // Designating a whole variable does not use its data, and gives its slot.
        if designator.parts.last().is_some_and(|last| !last.lists.is_empty())
            && let Some(location) = self.locate(designator)?
        {
            return self.accepted(location);
        }
        self.designate_parts(designator, &designator.parts)
    }

    /// Evaluates the first parts of a designator.
    #[inline(never)]
    pub(super) fn designate_parts(
        &mut self,
        designator: &Designator<'p>,
        parts: &[Selector<'p>],
    ) -> Result<Designated<'p>> {
        let mut designated = None;
        for part in parts {
            if part.has_image {
                return self.not_modelled("a coarray");
            }
            let mut lists = &part.lists[..];
            let object = designated.map(Referent::from);
            let is_of_each_element =
                object.as_ref().and_then(|object| self.describe(object)).is_some_and(|(_, rank)| rank > 0);
            let mut current = Designated::Other(match object {
                None => self.refer_name(designator, &mut lists)?,
                Some(object) => self.select(&object, part, &mut lists)?,
            });
            for (position, list) in lists.iter().enumerate() {
                let view = self.named_view(&current.into(), part.name)?;
                // The second list in `names(:)(1:3)` is a substring, although its parent is an array.
                current = if view.dimensions.is_empty() || position > 0 || is_of_each_element {
                    Designated::Other(Referent::Part(self.substring(&view, list)?))
                } else {
                    self.subscript(view, list, part.name)?
                };
            }
            designated = Some(current);
        }
        designated.map_or_else(|| self.not_modelled("an empty reference"), Ok)
    }

    fn subscript(&mut self, array: Rc<View>, list: &List<'p>, name: &str) -> Result<Designated<'p>> {
        Ok(match self.select_part(&array, list, name)? {
            Selected::Element(position) => Designated::Element(array, position),
            Selected::Part(part) => Designated::Other(Referent::Part(part)),
        })
    }

    /// Returns the longest start of a designator that denotes a variable of this run.
    pub(crate) fn modelled_part(&mut self, parts: &'p [Part]) -> Option<Referent<'p>> {
        (1..=parts.len()).rev().find_map(|count| {
            self.refer_up_to(&parts[..count], true)
                .ok()
                .filter(|referent| matches!(referent, Referent::Whole(_) | Referent::Part(_)))
        })
    }

    /// Evaluates the first name of a reference. A function takes its arguments from `lists`.
    fn refer_name(&mut self, designator: &Designator<'p>, lists: &mut &[List<'p>]) -> Result<Referent<'p>> {
        let Some(variable) = &designator.head else {
            return self.not_modelled(format!("the name '{}'", designator.parts[0].name));
        };
        // The names of an assumption are bound in advance, and have no declarations.
        let frame = &self.frames[self.frame];
        if (designator.is_data || frame.unit.is_none() && frame.host.is_none())
            && let Some(Binding { slot, .. }) = self.binding(variable)
        {
            return Ok(Referent::Whole(slot));
        }
        if designator.is_data {
            return self.slot_of(variable.symbol).map(Referent::Whole);
        }
        let entity = Entity { file: self.file, id: variable.symbol };
        match lists.split_off_first() {
            Some(arguments) => self.call_function(entity, arguments),
            None => Ok(Referent::Procedure(Box::new(self.callee(entity)?))),
        }
    }

    /// Evaluates a component, a type-bound function or a part of a complex number.
    fn select(
        &mut self,
        object: &Referent<'p>,
        member: &Selector<'p>,
        lists: &mut &[List<'p>],
    ) -> Result<Referent<'p>> {
        let name = member.name;
        let view = self.named_view(object, name)?;
        if let Some((key, position)) = member.position.get()
            && view.type_ == Type::Derived(key)
            && view.dimensions.is_empty()
        {
            return self.component_of_element(&view, 0, position).map(Referent::Whole);
        }
        let key = match (view.type_, name) {
            (Type::Derived(key), _) => key,
            (Type::Complex(_), "re" | "im") => {
                let value = self.load_all(&view)?;
                let function = if name == "re" { "real" } else { "aimag" };
                return self.elemental_intrinsic(function, &[Some(value)], None).map(Referent::Value);
            }
            // Without the type, `g%f(i)` may be an array element or a call. `call_member` handles both.
            (Type::Unknown, _) if let Some(arguments) = lists.split_off_first() => {
                return self.call_bound_function(object, name, arguments);
            }
            (Type::Unknown, _) if let Some(part) = W::missing_part(self, object, Some(name), &[])? => {
                return Ok(Referent::Value(Operand::Scalar(part)));
            }
            (Type::Unknown, _) => {
                let object = self.load_all(&view)?;
                return self.opaque_operation(&format!("%{name}"), vec![object], Type::Unknown).map(Referent::Value);
            }
            _ => return self.not_modelled(format!("the component '{name}' of a type whose declaration is missing")),
        };

        let type_ = self.record_type(key)?;
        let Some(&position) = type_.positions.get(name) else {
            // The name is that of a parent type, or else that of a binding.
            if let Some(parent) = type_.ancestry[1..].iter().find(|parent| parent.name() == name) {
                return Ok(Referent::Part(Rc::new(View { type_: Type::Derived(parent.key()), ..View::clone(&view) })));
            }
            let Some(arguments) = lists.split_off_first() else {
                return self.not_modelled(format!("the component '{name}'"));
            };
            return self.call_bound_function(object, name, arguments);
        };
        // A component without a type is a procedure pointer, so its list has arguments.
        if type_.components[position].declaration.type_spec.is_none()
            && let Some(arguments) = lists.split_off_first()
        {
            return self.call_bound_function(object, name, arguments);
        }
        if view.dimensions.is_empty() {
            member.position.set(Some((key, position)));
            return self.component_of_element(&view, 0, position).map(Referent::Whole);
        }
        let is_array = type_.components[position].declaration.shape.is_some();
        // The list in `cells(:)%flux(2)` has subscripts. That in `cells(:)%name(1:3)` is a substring.
        let subscripts = if is_array { lists.split_off_first() } else { None };
        self.component_of_array(&view, position, name, subscripts).map(Referent::Part)
    }

    /// Selects a component in each object of an array. The component is a scalar, perhaps after its `subscripts`, as in
    /// `cells(:)%flux(2)`.
    fn component_of_array(
        &mut self,
        view: &View,
        position: usize,
        name: &str,
        subscripts: Option<&List<'p>>,
    ) -> Result<Rc<View>> {
        self.spend(view.length())?;
        let mut addresses = Vec::new();
        let mut element_type = Type::Unknown;
        let mut distance = None;
        for index in 0..view.length() {
            let slot = self.component_of_element(view, index, position)?;
            let whole = self.named_view(&Referent::Whole(slot), name)?;
            // The component has the same bounds in each object, and its subscripts are evaluated only once.
            let offset = match (distance, subscripts) {
                (None, Some(list)) => match self.select_part(&whole, list, name)? {
                    Selected::Element(position) => *distance.insert(position - whole.offset),
                    Selected::Part(part) => return Ok(part),
                },
                _ => distance.unwrap_or(0),
            };
            addresses.push(whole.address_at(whole.offset + offset));
            element_type = whole.type_;
        }
        let shape = self.shape(view);
        Ok(Rc::new(View::listed(addresses, element_type, &shape)))
    }

    fn call_bound_function(
        &mut self,
        object: &Referent<'p>,
        name: &'p str,
        arguments: &List<'p>,
    ) -> Result<Referent<'p>> {
        let result = self.call_member(object, name, Some(arguments), true)?;
        result.map_or_else(|| self.not_modelled("a subroutine in an expression"), Ok)
    }

    pub(crate) fn component_of_element(&mut self, view: &View, index: usize, position: usize) -> Result<SlotId> {
        match self.load(view, index)?.data {
            Data::Record(record, _) => self.component(record, position),
            _ => self.not_modelled("an argument of another type than its dummy argument"),
        }
    }

    pub(crate) fn view_of(&mut self, referent: &Referent<'p>) -> Result<Rc<View>> {
        self.named_view(referent, "")
    }

    /// Returns the cells of a referent, which must be present and allocated. `name` is for messages, and may be empty.
    pub(crate) fn named_view(&mut self, referent: &Referent<'p>, name: &str) -> Result<Rc<View>> {
        match referent {
            &Referent::Whole(id) => {
                let view = match self.memory.slots[id].usable_view() {
                    Some(view) => Rc::clone(view),
                    None => self.misused_view(id, name)?,
                };
                self.note_use(id);
                Ok(view)
            }
            Referent::Part(view) => Ok(Rc::clone(view)),
            Referent::Value(operand) => self.temporary(operand),
            Referent::Procedure(callee) => self.not_modelled(format!("the use of '{}' as a value", callee.name)),
        }
    }

    /// Reports the use of a variable that is absent or not allocated. An input has cells with which the run goes on.
    #[cold]
    fn misused_view(&mut self, id: SlotId, name: &str) -> Result<Rc<View>> {
        self.observe_dereference(id);
        let Slot { presence, allocation, storage, .. } = self.memory.slots[id];
        let misuse = |state: &str| match name {
            "" => Fault::from(format!("a variable is used although it {state}")),
            _ => Fault::about(name, format!("'{name}' is used although it {state}")),
        };
        self.require_status(presence, || misuse("is not present"))?;
        let state = if storage == Storage::Pointer { "is not associated" } else { "is not allocated" };
        self.require_status(allocation, || misuse(state))?;
        self.memory.slots[id].view.clone().map_or_else(|| self.fault(misuse("has no data")), Ok)
    }

    /// Records a violation unless a status holds. Only an input can be changed so that it does.
    pub(crate) fn require_status(&mut self, status: Status, fault: impl FnOnce() -> Fault) -> Result<()> {
        match status.input {
            _ if status.holds => Ok(()),
            None => self.fault(fault()),
            Some(input) => {
                self.note_selector(status.trace);
                // Other scenarios may not reach this statement, and should still test the other status.
                let form = self.forms.input(input).approximate();
                self.require(Integer { value: -1, form }, fault).map(drop)
            }
        }
    }

    pub(crate) fn value_of(&mut self, referent: Referent<'p>) -> Result<Operand> {
        if let Referent::Value(operand) = referent {
            return Ok(operand);
        }
        let view = self.view_of(&referent)?;
        self.load_all(&view)
    }

    /// Returns the elements from an element to the end of its array, as sequence association passes them.
    pub(crate) fn rest_of_array(&mut self, element: &View) -> Rc<View> {
        let size = match &element.parent {
            Some(parent) => self.size(parent).plus(parent.offset - element.offset),
            None => Integer::constant(1),
        };
        let size = Integer { form: size.form.approximate(), ..size };
        let dimensions = View::contiguous(0, element.type_, &bounds_from_one(&[size])).dimensions;
        Rc::new(View { dimensions, parent: None, ..element.clone() })
    }
}

/// Returns the parts of a designator up to the first that has subscripts.
pub(crate) fn whole_parts(parts: &[Part]) -> &[Part] {
    &parts[..parts.iter().position(|part| !part.lists.is_empty()).map_or(parts.len(), |last| last + 1)]
}
