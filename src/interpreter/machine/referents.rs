//! Adapts a [`Referent`] to its use. Evaluation gives only a value for a part of a complex variable, and a variable for
//! the result of a pointer function or for a vector subscript.

use std::rc::Rc;

use camfort_syntax::{Expression, ExpressionKind, Part, dummy_index};

use super::actual::Actual;
use super::callee::Callee;
use super::memory::{Referent, View};
use super::{Machine, Result, World};
use crate::value::{Integer, Type};

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Evaluates an expression through which the program may change a variable.
    pub(crate) fn refer_variable(&mut self, expression: &'p Expression) -> Result<Referent<'p>> {
        let referent = self.refer_expression(expression)?;
        if self.is_complex_part(expression, &referent) {
            return self.not_modelled("a part of a complex number as a variable");
        }
        Ok(referent)
    }

    /// Evaluates the selector of an associate name. With a vector subscript, it is a value (11.1.3.3).
    pub(super) fn refer_selector(&mut self, selector: &'p Expression) -> Result<Referent<'p>> {
        let referent = self.refer_variable(selector)?;
        let context = self.file.context(self.statement);
        let mut subscripts = parts(selector).iter().flat_map(|part| &part.lists).flat_map(|list| &list.items);
        if matches!(referent, Referent::Part(_))
            && subscripts.any(|subscript| subscript.expression().is_some_and(|index| context.is_array(index)))
        {
            let value = self.value_of(referent)?;
            return self.detach(value).map(Referent::Value);
        }
        Ok(self.without_result_bounds(selector, referent))
    }

    /// Ends the run if a callee may change an argument such as `z%re`.
    pub(super) fn refuse_complex_parts(&self, callee: &Callee<'p>, actuals: &[Actual<'p>]) -> Result<()> {
        for (index, actual) in actuals.iter().enumerate() {
            if !actual.expression.is_some_and(|expression| self.is_complex_part(expression, &actual.referent)) {
                continue;
            }
            let effects = callee.body.map(|body| self.program.effects(body));
            let dummies = callee.dummies(effects.as_deref());
            let position = dummy_index(actual.keyword, index, dummies.iter().map(|dummy| dummy.name));
            if position.and_then(|position| dummies.get(position)).is_none_or(|dummy| dummy.may_change) {
                return self.not_modelled("a part of a complex number as a variable");
            }
        }
        Ok(())
    }

    fn is_complex_part(&self, expression: &Expression, referent: &Referent<'p>) -> bool {
        let [_, .., last] = parts(expression) else { return false };
        matches!(referent, Referent::Value(value) if matches!(value.type_(), Type::Real(_)))
            && last.lists.is_empty()
            && matches!(self.file.text(last.name.name), "re" | "im")
    }

    /// Gives the result of a pointer function lower bounds of 1, as all uses but pointer association see it (16.9.119).
    pub(super) fn without_result_bounds(&mut self, expression: &Expression, referent: Referent<'p>) -> Referent<'p> {
        // Subscripts select a part, so a whole variable after a list is a function's result.
        let Referent::Whole(slot) = referent else { return referent };
        let is_result = parts(expression).last().is_some_and(|last| !last.lists.is_empty());
        let Some(view) = self.memory.slots[slot].allocated_view().filter(|_| is_result) else { return referent };
        let mut view = View::clone(view);
        for dimension in &mut view.dimensions {
            dimension.upper = self.forms.extent(dimension.lower, dimension.upper);
            dimension.lower = Integer::constant(1);
        }
        Referent::Part(Rc::new(view))
    }
}

fn parts(expression: &Expression) -> &[Part] {
    if let ExpressionKind::Reference(reference) = &expression.kind { &reference.parts } else { &[] }
}
