//! Selects the elements, sections and substrings that lists denote, and checks their bounds.

use std::rc::Rc;

use super::lowered::{Item, List};
use super::memory::{Dimension, View};
use super::world::Event;
use super::{Machine, Result, World};
use crate::execution::Fault;
use crate::forms::Form;
use crate::value::{Integer, Type};

/// The part of one dimension that a subscript selects.
enum Selection {
    Index(i64),
    /// The first index, the stride and the number of indices.
    Triplet(i64, i64, Integer),
    Vector(Vec<i64>, Integer),
}

/// The part of an array that a list of subscripts selects.
pub(super) enum Selected {
    /// The element at this position.
    Element(i64),
    Part(Rc<View>),
}

impl<'p, W: World<'p>> Machine<'p, W> {
    pub(super) fn substring(&mut self, view: &View, list: &List<'p>) -> Result<Rc<View>> {
        let (Type::Character(length), [Item::Range(range)]) = (view.type_, &list.items[..]) else {
            return self.not_modelled("an element of an array whose declaration is missing");
        };
        let one = Integer::constant(1);
        let end = Integer::constant(length.into());
        let lower = self.integer_or(&range[0], one)?;
        let upper = self.integer_or(&range[1], end)?;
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
    fn check_index(&mut self, view: &View, dimension: usize, index: Integer, name: &str) -> Result<bool> {
        let Dimension { lower, upper, .. } = view.dimensions[dimension];
        let message = || {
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

    /// Evaluates any subscript. Also returns whether it is within the bounds.
    fn selection(&mut self, view: &View, dimension: usize, item: &Item<'p>, name: &str) -> Result<(Selection, bool)> {
        let bounds = view.dimensions[dimension];
        let [lower, upper, stride] = match item {
            Item::Range(range) => &**range,
            Item::Value(node, _) => {
                let operand = self.expecting_integer(|machine| machine.evaluate_node(node))?;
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
            Item::NotModelled => return self.not_modelled("this form of subscript"),
        };

        let first = self.integer_or(lower, bounds.lower)?;
        let limit = self.integer_or(upper, bounds.upper)?;
        let stride = self.integer_or(stride, Integer::constant(1))?;
        let (count, last) = self.iterations(first, limit, stride, lower.is_some() || upper.is_some())?;
        let mut is_valid = true;
        // An empty section, such as `a(n+1:n)`, may lie outside the bounds.
        if count.value != 0 {
            is_valid &= self.check_index(view, dimension, first, name)?;
            is_valid &= self.check_index(view, dimension, last, name)?;
        }
        Ok((Selection::Triplet(first.value, stride.value, count), is_valid))
    }

    /// Returns the element or section of an array that a list of subscripts selects.
    pub(super) fn select_part(&mut self, view: &View, list: &List<'p>, name: &str) -> Result<Selected> {
        if list.items.len() != view.dimensions.len() {
            let message = format!("'{name}' has {} subscripts but rank {}", list.items.len(), view.dimensions.len());
            return self.fault(Fault::about(name, message));
        }

        let mut offset = view.offset;
        let mut dimensions = Vec::new();
        let mut vectors = Vec::new();
        let mut is_valid = true;
        // `a(:,k)` refers to no element if the first dimension is empty, so compilers accept any `k`.
        let is_empty = |(item, bounds): (&Item<'p>, &Dimension)| matches!(item, Item::Range(_)) && bounds.length() == 0;
        let is_checked = W::CHECKS_ARGUMENT_SIZES || !list.items.iter().zip(&view.dimensions).any(is_empty);
        for (position, (item, bounds)) in list.items.iter().zip(&view.dimensions).enumerate() {
            if let Item::Value(index, _) = item
                && !is_checked
                && !self.file.context(self.statement).is_array(index.syntax)
            {
                continue;
            }
            if let Item::Value(_, Some(common)) = item
                && let Some((index, origin)) = self.common_index(common, bounds)?
            {
                self.spend(common.steps.into())?;
                self.note_selector(origin);
                offset = offset.saturating_add(bounds.distance(index));
                continue;
            }
            let (selection, is_in_bounds) = self.selection(view, position, item, name)?;
            is_valid &= is_in_bounds;
            let distance = |index: i64| bounds.distance(index);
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
}
