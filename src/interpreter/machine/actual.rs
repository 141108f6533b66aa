//! An actual argument after its evaluation.

use camfort_syntax::intrinsics::LibraryRoutine;
use camfort_syntax::{Expression, Part, actual_index};

use super::memory::Referent;
use crate::trace::Trace;

#[derive(Clone, Debug)]
pub(crate) struct Actual<'p> {
    pub(crate) keyword: Option<&'p str>,
    /// The argument as it is written in the present statement. An operand or a passed object has none.
    pub(crate) expression: Option<&'p Expression>,
    /// The last name in the argument, if it is a variable or a function reference.
    pub(crate) name: Option<&'p str>,
    pub(crate) referent: Referent<'p>,
    /// Whether the argument is a variable that the caller may change.
    pub(crate) is_definable: bool,
    /// The designator of a part of a variable whose declaration is missing, if the caller may change that variable.
    pub(crate) undeclared_part: Option<&'p [Part]>,
    /// The origin of the subscripts and pointers that select the argument.
    pub(crate) selector: Trace,
}

impl<'p> Actual<'p> {
    /// Returns the argument for the dummy argument with a position and a name.
    pub(crate) fn find<'a>(actuals: &'a [Self], position: usize, keyword: &str) -> Option<&'a Self> {
        actual_index(&keyword, Some(position), actuals.iter().map(|actual| actual.keyword)).map(|index| &actuals[index])
    }

    /// Returns the argument for the dummy argument at a position of a library routine.
    pub(crate) fn for_routine<'a>(actuals: &'a [Self], routine: &LibraryRoutine, position: usize) -> Option<&'a Self> {
        Self::find(actuals, position, &routine.dummies[position])
    }

    pub(crate) fn positional(referent: Referent<'p>) -> Self {
        let is_definable = matches!(referent, Referent::Whole(_) | Referent::Part(_));
        Actual {
            keyword: None,
            expression: None,
            name: None,
            referent,
            is_definable,
            undeclared_part: None,
            selector: Trace::NONE,
        }
    }
}
