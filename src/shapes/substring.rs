//! Rule A008: checks that a substring lies within the bounds of its string.

use camfort_math::symbolic::{Condition, constant};
use camfort_semantics::names::PartClass;
use camfort_source::Span;
use camfort_syntax::{ArgumentValue, Reference};

use super::collect::ObligationCollector;
use super::rules;
use super::subscript::array_name;
use crate::forward::{BoundedSubscript, Point, Subject};

impl ObligationCollector {
    /// Adds the bounds obligations of a reference if it is a substring. The upper bound is checked only if the string
    /// has a constant length.
    pub(super) fn substring(
        &mut self,
        point: &mut Point<'_, '_>,
        reference: &Reference,
        classes: &[PartClass],
        span: Span,
    ) -> Option<()> {
        let range = match (classes.last()?, reference.parts.last()?.lists.as_slice()) {
            (PartClass::Substring, [range]) | (PartClass::Array { .. }, [_, range]) => range.items.first()?,
            _ => return None,
        };
        let ArgumentValue::Section(section) = &range.value else { return None };
        let variable = point.variable(reference).filter(|variable| !variable.is_doubtful)?;
        let type_ = point.type_of(reference)?;
        // Old code declares a dummy argument or an overlay with the length 1 to mean any length.
        let is_open = |&length: &i64| length == 1 && (variable.is_dummy || variable.is_equivalenced);
        let length = type_.length.filter(|length| !is_open(length)).map(constant);
        let first = section.lower.as_ref().map_or(constant(1), |lower| point.integer(lower));
        let last = section.upper.as_ref().map(|upper| point.integer(upper)).or_else(|| length.clone())?;
        let is_not_empty = Condition::at_most(&first, &last)?;
        self.under_condition(is_not_empty.clone(), |collector| {
            for (value, upper) in [(first.clone(), None), (last.clone(), length.as_ref())] {
                let condition = point.unit.store.within_bounds(&value, &constant(1), upper);
                let subject = Subject::Subscript(BoundedSubscript {
                    reference: point.text(span),
                    array: array_name(point, reference),
                    dimension: (1, 1),
                    value,
                    is_not_empty: is_not_empty.clone(),
                    lower: constant(1),
                    upper: length.clone(),
                });
                collector.require(&rules::SUBSTRING_OUT_OF_BOUNDS, range.span, condition, subject);
            }
        });
        Some(())
    }
}
