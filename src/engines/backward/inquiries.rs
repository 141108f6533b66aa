//! Inquiry functions such as SIZE and ALLOCATED. Their result does not depend on the variable's value. It changes only
//! with the subscripts, or when the variable is reallocated.

use rustc_hash::FxHashMap;

use super::build;
use super::formula::{Formula, FormulaOperator, FormulaSubscript, Kind, SourceLocation, is_inquiry};
use super::intrinsic::extent_of_subscript;
use super::substitute::substitute;
use super::unit::PreconditionContext;
use crate::syntax::{StatementId, StatementKind};

/// Like [`substitute`], but the object of an inquiry is not passed to `change`. Its subscripts are.
pub fn substitute_values(formula: &Formula, change: &mut dyn FnMut(&Formula) -> Option<Formula>) -> Formula {
    substitute(formula, &mut |node| match node.kind() {
        Kind::Call(name, arguments)
            if is_inquiry(name)
                && let [object, rest @ ..] = arguments.as_slice() =>
        {
            let mut go = |part: &Formula| substitute_values(part, change);
            let mut made = vec![with_subscripts(object, &mut go)];
            made.extend(rest.iter().map(go));
            Some(if made == *arguments { node.clone() } else { build::call(name, made) })
        }
        _ => change(node),
    })
}

/// Applies `change` to the subscripts of a designator, or to the whole of any other expression.
pub fn with_subscripts(designator: &Formula, change: &mut dyn FnMut(&Formula) -> Formula) -> Formula {
    match designator.kind() {
        Kind::Value(_) => designator.clone(),
        Kind::Component(object, member) => build::component(with_subscripts(object, change), member.clone()),
        Kind::Element(array, subscripts) => {
            build::element(with_subscripts(array, change), subscripts.iter().map(|one| one.map(change)).collect())
        }
        Kind::Substring(text, first, last) => {
            let [first, last] = [first, last].map(|bound| bound.as_ref().map(&mut *change));
            Formula::new(Kind::Substring(with_subscripts(text, change), first, last))
        }
        _ => change(designator),
    }
}

impl PreconditionContext<'_> {
    /// Makes the inquiries about objects that may be reallocated unknown.
    pub fn forget_allocations(
        &self,
        formula: &Formula,
        place: &SourceLocation,
        may_change: &dyn Fn(&Formula) -> bool,
    ) -> Formula {
        let mut made = FxHashMap::default();
        substitute(formula, &mut |node| match node.kind().allocation() {
            Some(object) if may_change(object) => Some(self.forgotten(&mut made, node, place)),
            _ => (!node.has_allocation()).then(|| node.clone()),
        })
    }

    /// Substitutes the effect of an ALLOCATE or DEALLOCATE without options into the inquiries about its objects.
    pub fn before_allocation(&self, formula: &Formula, id: StatementId, kind: &StatementKind) -> Formula {
        let (objects, is_allocated) = match kind {
            StatementKind::Allocate { objects, options, .. } if options.is_empty() => (objects, true),
            StatementKind::Deallocate { objects, options } if options.is_empty() => (objects, false),
            _ => return formula.clone(),
        };
        objects.iter().filter_map(|object| self.lower_reference(id, object)).fold(formula.clone(), |made, object| {
            let (object, bounds) = match object.kind() {
                Kind::Element(array, bounds) => (array, bounds.as_slice()),
                _ => (&object, &[][..]),
            };
            substitute(&made, &mut |node| match node.kind() {
                Kind::Call(name, arguments) if arguments.first() == Some(object) => match (&**name, &arguments[1..]) {
                    ("allocated", []) => Some(build::logical(is_allocated)),
                    ("size", []) => bounds
                        .iter()
                        .map(extent)
                        .reduce(|one, other| Some(build::arithmetic(FormulaOperator::Multiply, one?, other?)))?,
                    ("size", [dimension]) => {
                        extent(bounds.get(usize::try_from(dimension.as_integer()?).ok()?.checked_sub(1)?)?)
                    }
                    _ => None,
                },
                _ => (!node.has_allocation()).then(|| node.clone()),
            })
        })
    }
}

/// The extent that ALLOCATE gives a dimension with these bounds.
fn extent(bounds: &FormulaSubscript) -> Option<Formula> {
    match bounds {
        FormulaSubscript::Index(upper) => {
            extent_of_subscript(&FormulaSubscript::Section(Some(build::integer(1)), Some(upper.clone()), None))
        }
        FormulaSubscript::Section(..) => extent_of_subscript(bounds),
    }
}
