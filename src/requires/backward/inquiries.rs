//! Inquiry functions such as SIZE and ALLOCATED. Their result does not depend on the variable's value. It changes only
//! with the subscripts, or when the variable is reallocated.

use super::build;
use super::formula::{Formula, FormulaOperator, FormulaSubscript, Kind, is_inquiry};
use super::intrinsic::extent_of_subscript;
use super::substitute::substitute;

/// Like [`substitute`], but in an inquiry such as `size(a(i)%b)` only the subscripts are passed to `change`.
pub(super) fn substitute_values(formula: &Formula, change: &mut dyn FnMut(&Formula) -> Option<Formula>) -> Formula {
    substitute(formula, &mut |node| match node.kind() {
        Kind::Call(name, arguments)
            if is_inquiry(name)
                && let [object, rest @ ..] = arguments.as_slice() =>
        {
            let mut recurse = |operand: &Formula| substitute_values(operand, change);
            let mut new_arguments = vec![map_subscripts(object, &mut recurse)];
            new_arguments.extend(rest.iter().map(recurse));
            Some(if new_arguments == *arguments { node.clone() } else { build::call(name, new_arguments) })
        }
        _ => change(node),
    })
}

/// Applies `change` to the subscripts of a designator, or to the whole of any other expression.
pub(super) fn map_subscripts(designator: &Formula, change: &mut dyn FnMut(&Formula) -> Formula) -> Formula {
    match designator.kind() {
        Kind::Value(_) => designator.clone(),
        Kind::Component(object, member) => build::component(map_subscripts(object, change), member.clone()),
        Kind::Element(array, subscripts) => {
            let array = map_subscripts(array, change);
            build::element(array, subscripts.iter().map(|subscript| subscript.map(change)).collect())
        }
        Kind::Substring(text, first, last) => {
            let [first, last] = [first, last].map(|bound| bound.as_ref().map(&mut *change));
            Formula::new(Kind::Substring(map_subscripts(text, change), first, last))
        }
        _ => change(designator),
    }
}

/// Rewrites the inquiries about `object` with the results that they have after an ALLOCATE or DEALLOCATE. For ALLOCATE,
/// the subscripts of `object` are the new bounds.
pub(super) fn before_allocation(formula: &Formula, object: &Formula, is_allocated: bool) -> Formula {
    let (object, bounds) = match object.kind() {
        Kind::Element(array, bounds) => (array, bounds.as_slice()),
        _ => (object, &[][..]),
    };
    substitute(formula, &mut |node| match node.kind() {
        Kind::Call(name, arguments) if arguments.first() == Some(object) => match (&**name, &arguments[1..]) {
            ("allocated", []) => Some(build::logical(is_allocated)),
            ("size", []) => bounds
                .iter()
                .map(extent)
                .reduce(|product, factor| Some(build::arithmetic(FormulaOperator::Multiply, product?, factor?)))?,
            ("size", [dimension]) => {
                extent(bounds.get(usize::try_from(dimension.as_integer()?).ok()?.checked_sub(1)?)?)
            }
            _ => None,
        },
        _ => (!node.has_allocation_inquiry()).then(|| node.clone()),
    })
}

/// Returns the extent that ALLOCATE gives a dimension with these bounds.
fn extent(bounds: &FormulaSubscript) -> Option<Formula> {
    let FormulaSubscript::Index(upper) = bounds else { return extent_of_subscript(bounds) };
    extent_of_subscript(&FormulaSubscript::Section(Some(build::integer(1)), Some(upper.clone()), None))
}
