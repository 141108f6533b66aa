//! Evaluates designators: names, subscripts, sections, substrings and components.

use std::rc::Rc;

use camfort_semantics::names::SymbolKind;
use camfort_syntax::*;

use super::memory::{Dimension, Referent, Slot, SlotId, Status, Storage, View, bounds_from_one};
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::forms::Form;
use crate::program::Entity;
use crate::trace::Trace;
use crate::value::{Data, Integer, Operand, Type};

/// The part of one dimension that a subscript selects.
enum Selection {
    Index(i64),
    /// The first index, the stride and the number of indices.
    Triplet(i64, i64, Integer),
    Vector(Vec<i64>, Integer),
}

/// The part of an array that a list of subscripts selects.
enum Selected {
    /// The element at this position.
    Element(i64),
    Part(Rc<View>),
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Returns the value of a designator or a function reference.
    pub(crate) fn load_reference(&mut self, parts: &'p [Part]) -> Result<Operand> {
        let known = if let [part @ Part { image: None, .. }] = parts { self.known_variable(part) } else { None };
        let (mut operand, selector) = match (known, &parts[0].lists[..]) {
            // Most references are to a scalar or an element, which need no view of their own.
            (Some((view, origin)), []) if view.dimensions.is_empty() => {
                self.note_selector(origin);
                return self.load(&view, 0).map(Operand::Scalar);
            }
            (Some((view, origin)), [list]) if !view.dimensions.is_empty() => self.with_selector(|machine| {
                machine.note_selector(origin);
                match machine.select_part(&view, list, parts[0].name.name)? {
                    Selected::Element(position) => {
                        machine.load_at(&view, view.address_at(position)).map(Operand::Scalar)
                    }
                    Selected::Part(part) => machine.load_all(&part),
                }
            })?,
            _ => self.with_selector(|machine| match machine.refer(parts)? {
                Referent::Value(operand) => Ok(operand),
                referent => {
                    let name = parts.last().map_or("", |part| machine.file.text(part.name.name));
                    let view = machine.named_view(&referent, name)?;
                    machine.load_all(&view)
                }
            })?,
        };
        self.select_elements(&mut operand, selector);
        Ok(operand)
    }

    /// Returns the cells of a variable that the present frame has used before, with the origin of its allocation, if
    /// the variable may be used.
    fn known_variable(&mut self, part: &Part) -> Option<(Rc<View>, Trace)> {
        let symbol = self.file.names.symbol_at(self.statement, part.name.name)?;
        let id = *self.frames[self.frame].slots.get(&symbol)?;
        self.observe_dereference(id);
        let slot = &self.memory.slots[id];
        let view = slot.allocated_view().filter(|_| slot.presence.holds)?;
        Some((Rc::clone(view), slot.allocation.known_origin()))
    }

    /// Reports the use of a variable's association, if it is a pointer.
    #[inline]
    pub(super) fn observe_dereference(&mut self, id: SlotId) {
        if self.memory.slots[id].storage == Storage::Pointer {
            W::observe(self, Event::Dereference(id));
        }
    }

    pub(crate) fn refer_expression(&mut self, expression: &'p Expression) -> Result<Referent<'p>> {
        match &expression.kind {
            ExpressionKind::Reference(reference) => {
                let referent = self.refer(&reference.parts)?;
                W::referred(self, expression, referent)
            }
            ExpressionKind::PercentFunction(_, operand) => self.refer_expression(operand),
            _ => self.evaluate(expression).map(Referent::Value),
        }
    }

    /// Evaluates the parts of a designator or a function reference.
    pub(crate) fn refer(&mut self, parts: &'p [Part]) -> Result<Referent<'p>> {
        self.refer_up_to(parts, false)
    }

    /// Like [`Machine::refer`], but can leave out the last part's lists, which ALLOCATE takes for bounds.
    pub(crate) fn refer_up_to(&mut self, parts: &'p [Part], omits_last_lists: bool) -> Result<Referent<'p>> {
        let mut referent = None;
        for (index, part) in parts.iter().enumerate() {
            if part.image.is_some() {
                return self.not_modelled("a coarray");
            }
            let mut lists = if omits_last_lists && index + 1 == parts.len() { &[][..] } else { &part.lists };
            let name = self.file.text(part.name.name);
            let is_of_each_element =
                referent.as_ref().and_then(|object| self.describe(object)).is_some_and(|(_, rank)| rank > 0);
            let mut current = match referent {
                None => self.refer_name(part.name.name, &mut lists)?,
                Some(object) => self.select(&object, part.name.name, &mut lists)?,
            };
            for (position, list) in lists.iter().enumerate() {
                let view = self.named_view(&current, name)?;
                // The second list in `names(:)(1:3)` is a substring, although its parent is an array.
                let part = if view.dimensions.is_empty() || position > 0 || is_of_each_element {
                    self.substring(&view, list)?
                } else {
                    self.subscript(&view, list, part.name.name)?
                };
                current = Referent::Part(part);
            }
            referent = Some(current);
        }
        referent.map_or_else(|| self.not_modelled("an empty reference"), Ok)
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
    fn refer_name(&mut self, name: Name, lists: &mut &'p [ArgumentList]) -> Result<Referent<'p>> {
        let file = self.file;
        let text = self.file.text(name);
        let Some(id) = file.names.symbol_at(self.statement, name) else {
            return self.not_modelled(format!("the name '{text}'"));
        };
        let symbol = file.names.symbol(id);
        // Inside the scalar function `f`, `f(n - 1)` can only be a call, whereas `f(1:3)` is a substring.
        let is_recursive_call =
            symbol.is_result && symbol.shape.is_none() && lists.first().is_some_and(|list| !list.is_range());
        let is_data = match symbol.kind {
            SymbolKind::Variable => !is_recursive_call,
            SymbolKind::Parameter(_) | SymbolKind::AssociateName { .. } => true,
            SymbolKind::ProcedurePointer | SymbolKind::Unknown => lists.is_empty(),
            _ => lists.is_empty() && symbol.is_dummy,
        };
        // The names of an assumption are bound in advance, and have no declarations.
        let frame = &self.frames[self.frame];
        if is_data || frame.unit.is_none() && frame.host.is_none() && frame.slots.contains_key(&id) {
            return self.slot_of(id).map(Referent::Whole);
        }
        let entity = Entity { file, id };
        match lists.split_off_first() {
            Some(arguments) => self.call_function(entity, arguments),
            None => Ok(Referent::Procedure(Box::new(self.callee(entity)?))),
        }
    }

    /// Evaluates a component, a type-bound function or a part of a complex number.
    fn select(&mut self, object: &Referent<'p>, member: Name, lists: &mut &'p [ArgumentList]) -> Result<Referent<'p>> {
        let name = self.file.text(member);
        let view = self.named_view(object, name)?;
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
            return self.component_of_element(&view, 0, position).map(Referent::Whole);
        }
        let is_array = type_.components[position].declaration.shape.is_some();
        // The list in `cells(:)%flux(2)` has subscripts. That in `cells(:)%name(1:3)` is a substring.
        let subscripts = if is_array { lists.split_off_first() } else { None };
        self.component_of_array(&view, position, member, subscripts).map(Referent::Part)
    }

    /// Selects a component in each object of an array. The component is a scalar, perhaps after its `subscripts`, as in
    /// `cells(:)%flux(2)`.
    fn component_of_array(
        &mut self,
        view: &View,
        position: usize,
        name: Name,
        subscripts: Option<&'p ArgumentList>,
    ) -> Result<Rc<View>> {
        self.spend(view.length())?;
        let mut addresses = Vec::new();
        let mut element_type = Type::Unknown;
        let mut distance = None;
        for index in 0..view.length() {
            let slot = self.component_of_element(view, index, position)?;
            let whole = self.named_view(&Referent::Whole(slot), self.file.text(name))?;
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
        arguments: &'p ArgumentList,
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
        let id = match referent {
            Referent::Whole(id) => *id,
            Referent::Part(view) => return Ok(Rc::clone(view)),
            Referent::Value(operand) => return self.temporary(operand),
            Referent::Procedure(callee) => {
                return self.not_modelled(format!("the use of '{}' as a value", callee.name));
            }
        };
        self.observe_dereference(id);
        let Slot { presence, allocation, storage, .. } = self.memory.slots[id];
        let misuse = |state: &str| match name {
            "" => Fault::from(format!("a variable is used although it {state}")),
            _ => Fault::about(name, format!("'{name}' is used although it {state}")),
        };
        self.require_status(presence, || misuse("is not present"))?;
        let state = if storage == Storage::Pointer { "is not associated" } else { "is not allocated" };
        self.require_status(allocation, || misuse(state))?;
        self.note_selector(allocation.known_origin());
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

    pub(crate) fn substring(&mut self, view: &View, list: &'p ArgumentList) -> Result<Rc<View>> {
        let (Type::Character(length), [Argument { value: ArgumentValue::Section(range), .. }]) =
            (view.type_, &list.items[..])
        else {
            return self.not_modelled("an element of an array whose declaration is missing");
        };
        let one = Integer::constant(1);
        let end = Integer::constant(length.into());
        let lower = range.lower.as_ref().map_or(Ok(one), |lower| self.integer(lower))?;
        let upper = range.upper.as_ref().map_or(Ok(end), |upper| self.integer(upper))?;
        let message =
            || format!("the substring {}:{} is outside a string of length {length}", lower.value, upper.value);
        // An empty substring, such as `s(n+1:n)`, may lie outside the string.
        let is_valid = lower.value <= upper.value
            && self.require_order(one, lower, message)?
            && self.require_order(upper, end, message)?;
        let (start, count) =
            if is_valid { (lower.value as u32 - 1, (upper.value - lower.value) as u32 + 1) } else { (0, 0) };
        let (outer_start, whole_length) = view.substring.unwrap_or((0, length));
        let substring = Some((outer_start + start, whole_length));
        Ok(Rc::new(View { type_: Type::Character(count), substring, parent: None, ..view.clone() }))
    }

    /// Returns whether an index is within the bounds of a dimension, and records a violation if it is not.
    fn check_index(&mut self, view: &View, dimension: usize, index: Integer, name: Name) -> Result<bool> {
        let (file, Dimension { lower, upper, .. }) = (self.file, view.dimensions[dimension]);
        let message = || {
            let name = file.text(name);
            let bounds = format!("{}:{}", lower.value, upper.value);
            let subscript = format!("subscript {} of '{name}'", dimension + 1);
            Fault::about(name, format!("{subscript} is {}, outside the bounds {bounds}", index.value))
        };
        if index.value < lower.value {
            // The bound should move in preference to the subscript, so its terms come first.
            let form = self.forms.combination((lower.form, -1), (index.form, 1));
            return self.require(Integer { value: index.value.saturating_sub(lower.value), form }, message);
        }
        let is_unbounded = view.assumed_size.is_some() && dimension + 1 == view.dimensions.len();
        Ok(is_unbounded || self.require_order(index, upper, message)?)
    }

    /// Evaluates one subscript. Also returns whether it is within the bounds.
    fn selection(
        &mut self,
        view: &View,
        dimension: usize,
        item: &'p Argument,
        name: Name,
    ) -> Result<(Selection, bool)> {
        let bounds = view.dimensions[dimension];
        let range = match &item.value {
            ArgumentValue::Section(range) => range,
            ArgumentValue::Expression(expression) => {
                let operand = self.expecting_integer(|machine| machine.evaluate(expression))?;
                let mut indices = Vec::new();
                let mut is_valid = true;
                for value in operand.elements() {
                    let index = self.as_integer(value)?;
                    W::observe(self, Event::Subscript(index));
                    let is_in_bounds = self.check_index(view, dimension, index, name)?;
                    if !is_in_bounds {
                        let middle = f64::midpoint(bounds.lower.value as f64, bounds.upper.value as f64);
                        W::stray_subscript(self, value.trace, middle - index.value as f64);
                        is_valid = false;
                    }
                    if operand.shape().is_empty() {
                        return Ok((Selection::Index(index.value), is_valid));
                    }
                    indices.push(index.value);
                }
                return Ok((Selection::Vector(indices, operand.shape()[0]), is_valid));
            }
            _ => return self.not_modelled("this form of subscript"),
        };

        let first = range.lower.as_ref().map_or(Ok(bounds.lower), |lower| self.integer(lower))?;
        let limit = range.upper.as_ref().map_or(Ok(bounds.upper), |upper| self.integer(upper))?;
        let stride = range.stride.as_ref().map_or(Ok(Integer::constant(1)), |stride| self.integer(stride))?;
        let (count, last) = self.iterations(first, limit, stride, range.lower.is_some() || range.upper.is_some())?;
        let mut is_valid = true;
        // An empty section, such as `a(n+1:n)`, may lie outside the bounds.
        if count.value != 0 {
            is_valid &= self.check_index(view, dimension, first, name)?;
            is_valid &= self.check_index(view, dimension, last, name)?;
        }
        Ok((Selection::Triplet(first.value, stride.value, count), is_valid))
    }

    /// Returns the element or section of an array that a list of subscripts selects.
    fn subscript(&mut self, view: &Rc<View>, list: &'p ArgumentList, name: Name) -> Result<Rc<View>> {
        let offset = match self.select_part(view, list, name)? {
            Selected::Element(position) => position,
            Selected::Part(part) => return Ok(part),
        };
        // `call f(a(3))` may pass the rest of the array, so an element records its array.
        let parent = view.is_contiguous().then(|| Rc::clone(view));
        Ok(Rc::new(View { parent, ..view.part(offset, Vec::new()) }))
    }

    fn select_part(&mut self, view: &View, list: &'p ArgumentList, name: Name) -> Result<Selected> {
        if list.items.len() != view.dimensions.len() {
            let name = self.file.text(name);
            let message = format!("'{name}' has {} subscripts but rank {}", list.items.len(), view.dimensions.len());
            return self.fault(Fault::about(name, message));
        }

        let mut offset = view.offset;
        let mut dimensions = Vec::new();
        let mut vectors = Vec::new();
        let mut is_valid = true;
        // `a(:,k)` refers to no element if the first dimension is empty, so compilers accept any `k`.
        let is_empty = |(item, bounds): (&Argument, &Dimension)| {
            matches!(item.value, ArgumentValue::Section(_)) && bounds.length() == 0
        };
        let is_checked = W::CHECKS_ARGUMENT_SIZES || !list.items.iter().zip(&view.dimensions).any(is_empty);
        for (position, (item, bounds)) in list.items.iter().zip(&view.dimensions).enumerate() {
            if !is_checked && item.expression().is_some_and(|index| !self.file.context(self.statement).is_array(index))
            {
                continue;
            }
            let (selection, is_in_bounds) = self.selection(view, position, item, name)?;
            is_valid &= is_in_bounds;
            let distance = |index: i64| index.saturating_sub(bounds.lower.value).saturating_mul(bounds.stride);
            let lower = Integer::constant(1);
            match selection {
                Selection::Index(index) => offset = offset.saturating_add(distance(index)),
                Selection::Triplet(first, stride, upper) => {
                    offset = offset.saturating_add(distance(first));
                    dimensions.push(Dimension { lower, upper, stride: stride.saturating_mul(bounds.stride) });
                }
                Selection::Vector(indices, upper) => {
                    vectors.push((dimensions.len(), Vec::from_iter(indices.into_iter().map(distance))));
                    dimensions.push(Dimension { lower, upper, stride: 0 });
                }
            }
        }

        // The last dimension of `a(n, *)` has no upper bound, so the furthest element is checked.
        if let Some(size) = view.assumed_size
            && is_valid
            && dimensions.iter().all(|dimension| dimension.length() > 0)
        {
            let reach =
                dimensions.iter().map(|dimension| dimension.stride.saturating_mul(dimension.length() - 1).max(0));
            let needed =
                Integer { value: reach.fold(offset - view.offset + 1, i64::saturating_add), form: Form::UNKNOWN };
            let name = self.file.text(name);
            let message = || format!("element {} of '{name}' is beyond its {} elements", needed.value, size.value);
            is_valid = self.require_order(needed, size, || Fault::about(name, message()))?;
        }
        if !is_valid {
            return W::out_of_bounds(self, view.type_, &dimensions).map(Selected::Part);
        }

        if dimensions.is_empty() {
            return Ok(Selected::Element(offset));
        }
        let part = view.part(offset, dimensions);
        if vectors.is_empty() {
            return Ok(Selected::Part(Rc::new(part)));
        }

        // A vector subscript, as in `a([3, 1, 2])`, has no stride, so the addresses are listed.
        self.spend(part.length())?;
        let address = |index: usize| {
            let subscripts = part.subscripts(index);
            let shift: i64 =
                vectors.iter().map(|(dimension, distances)| distances[subscripts[*dimension] as usize - 1]).sum();
            View { offset: offset + shift, ..part.clone() }.address(index)
        };
        let shape = Vec::from_iter(part.dimensions.iter().map(|dimension| dimension.upper));
        let listed = View::listed((0..part.length()).map(address).collect(), view.type_, &shape);
        Ok(Selected::Part(Rc::new(View { substring: view.substring, ..listed })))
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
