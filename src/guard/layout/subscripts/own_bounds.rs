//! Indices that come from the bounds of their own array, such as `size(w)-1` in a subscript of `w`.

use camfort_project::workspace::Side::New;
use camfort_semantics::expression::Form;

use crate::layout::BoundsPair;
use crate::snapshot::ArrayUse;
use crate::snapshot::affine::{Atom, SymbolicSum, index_count, is_inquiry, minus, names_in_sum};
use crate::snapshot::footprints::{inquiry_atom, substituted};

/// Returns whether an index changes with the bounds of the array that it is used in. `size(w(1:n))` does not.
pub(crate) fn asks_own_array(index: &SymbolicSum, array_use: &ArrayUse) -> bool {
    names_in_sum(index).any(is_inquiry)
        && names_in_sum(index).any(|name| name == array_use.name.path())
        && !index.atoms().all(is_size_of_part)
}

/// Returns whether an atom is the size of a section whose upper end is written, as `size(w(1:n,:),1)` is.
fn is_size_of_part(atom: &Atom) -> bool {
    let Some(("size", [array, rest @ ..])) = atom.as_intrinsic_call() else { return false };
    let Some(subscripts) = array.subscripts() else { return false };
    let dimension = rest.first().and_then(Atom::as_integer);
    let sections = subscripts.iter().filter(|subscript| *subscript.form() == Form::Section).zip(1..);
    let mut counted = sections.filter(|&(_, number)| dimension.is_none_or(|dimension| dimension == number));
    counted.all(|(section, _)| *section.parts()[1].form() != Form::Omitted)
}

/// Returns the distance of such an index from the new lower (0) or upper (1) end of its dimension. In `w(0:n)`, the
/// distance of `size(w)-2` from the upper end is 1.
pub(crate) fn margin(
    index: &SymbolicSum,
    array_use: &ArrayUse,
    (dimension, end): (usize, usize),
    bounds: Option<BoundsPair<'_>>,
) -> SymbolicSum {
    let inquiry = |function| SymbolicSum::atom(inquiry_atom(function, &array_use.name, dimension));
    let bounds = bounds.and_then(|bounds| bounds[New].get(dimension));
    let (lower, upper) = (bounds.map_or_else(|| inquiry("lbound"), |bounds| bounds.lower()), inquiry("ubound"));
    let value = |atom: &Atom| {
        let (function, [array, rest @ ..]) = atom.as_intrinsic_call()? else { return None };
        let is_dimension = match rest.first() {
            Some(number) => number.as_integer() == Some(dimension as i64 + 1),
            None => array_use.subscript_list().len() == 1,
        };
        match function {
            _ if !is_dimension || array.path() != array_use.name.path() || array.subscripts().is_some() => None,
            "lbound" => Some(lower.clone()),
            "ubound" => Some(upper.clone()),
            "size" => Some(index_count(&lower, &upper)),
            _ => None,
        }
    };
    let index = substituted(index, &value);
    if end == 0 { minus(&index, &lower) } else { minus(&upper, &index) }
}
