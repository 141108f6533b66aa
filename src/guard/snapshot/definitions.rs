//! The definitions of the integers on which a subscript may depend.

use std::sync::Arc;

use thin_vec::ThinVec;

use super::ArgumentPosition;
use super::affine::SymbolicSum;
use super::designators::PartName;

/// A statement's contribution to the value of a variable that may be an integer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct IntegerDefinition {
    pub(crate) target: Target,
    /// The text that determines the value, without the subscripts of arrays. It is only compared, to detect an edit.
    pub(crate) text: Arc<str>,
    /// The names in that text. A name includes its components: `grid%nx`.
    pub(crate) names: ThinVec<Arc<str>>,
    /// The value, if it is an expression of scalars and is assigned to the whole variable.
    pub(crate) value: Option<Box<SymbolicSum>>,
    /// Whether the value can change although no integer in the text does: it is read from a file, is computed from
    /// data of another type, or counts how often the statement was executed.
    pub(crate) is_opaque: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Target {
    Local(Arc<str>),
    /// A variable of the host procedure.
    Host(Arc<str>),
    /// A module variable, a variable in COMMON, or a function.
    Global(Arc<str>),
    /// A component of any type.
    Component(Arc<str>),
    /// The dummy argument of a procedure at a position or keyword, with the actual argument if that is a variable.
    Argument(PartName, ArgumentPosition, Option<Box<Target>>),
    /// A COMMON block, with the member that shares its storage.
    CommonBlock(Arc<str>, Box<Target>),
    /// A variable whose values a condition restricts.
    Tested(Arc<str>),
}
