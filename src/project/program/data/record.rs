//! The data that is collected from one file.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::size::SizeSum;
use crate::program::definitions::position::ControlPosition;
use crate::program::scan::{CalleeId, PassedArgument};

/// The declarations of sizes and arrays in one file, the statements that may change them, and the file's calls.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct FileData {
    pub(super) declarations: Vec<DataDeclaration>,
    /// The procedures and main programs, followed by the untimed procedure (a placeholder for code that may run at any
    /// time).
    pub(super) procedures: Vec<ProcedureData>,
    /// Whether an include file is missing, other than that of a known library.
    pub(super) is_incomplete: bool,
    /// Whether the primary preprocessor configuration has a main program. A main program in another `#if` branch is
    /// often only a self-test.
    pub(super) has_main_program: bool,
}

/// A line of the file or of a file that it includes.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct DataLine {
    pub included_path: Option<PathBuf>,
    pub number: u32,
}

/// The declaration of an integer scalar, or of an ALLOCATABLE or POINTER array, that cannot change through an alias.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct DataDeclaration {
    pub name: String,
    pub initial: InitialData,
    /// Whether the variable or component is accessible only in its own module.
    pub is_private: bool,
    pub line: DataLine,
}

/// The initial value of an integer scalar, or the initial target of a pointer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) enum InitialData {
    Undefined,
    Constant(i64),
    Unknown,
}

/// A procedure or a main program.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct ProcedureData {
    pub line: DataLine,
    pub is_main: bool,
    /// Whether the procedure is PRIVATE or internal.
    pub is_private: bool,
    pub definitions: Vec<DataDefinition>,
    pub calls: Vec<DataCall>,
}

/// The extent of each dimension of an array, where it is known. A negative sum means the extent 0.
pub(super) type KnownExtents = Vec<Option<SizeSum>>;

/// A reference to a procedure.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct DataCall {
    pub callee: CalleeId,
    pub position: ControlPosition,
    /// The values and extents of the actual arguments, if the callee may have assumed-shape dummy arguments.
    pub actuals: Option<ActualSizes>,
}

/// The integer values and array extents that a call passes, keyed by the names of the dummy arguments.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct ActualSizes {
    pub line: DataLine,
    /// The values of integer scalars.
    pub scalars: Vec<(String, SizeSum)>,
    /// The caller's names for the arguments that are rank-1 integer arrays with lower bound 1.
    pub vectors: Vec<(String, String)>,
    pub arrays: Vec<(String, KnownExtents)>,
}

/// A statement that may change the value of an integer scalar or the bounds of an array.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct DataDefinition {
    pub subject: DataSubject,
    pub change: DataChange,
    pub position: ControlPosition,
    /// If `subject` is a component, the source text of its object (`g` for `g%nx`). Otherwise empty.
    pub object: String,
}

/// The variables or components that a statement may change.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum DataSubject {
    /// The variable or component with this data name, such as `grid::nx`.
    Exact(String),
    /// All data whose name ends in this variable or component name, such as `nx` or `%nx`.
    LastName(String),
    /// All components of the types with this name.
    Components(String),
}

/// The effect of a statement on a size (an integer scalar) or on an ALLOCATABLE or POINTER array.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum DataChange {
    /// The statement assigns a size or allocates an array.
    Formula(Box<DataFormula>),
    /// The statement changes the value of a size, or the elements of an array but not its bounds.
    Value,
    /// The statement assigns an expression to an allocatable array. The expression's array operands have these extents.
    ShapeOf(Vec<KnownExtents>),
    /// The statement deallocates or nullifies an array.
    Release,
    /// The statement passes the variable or component to a procedure.
    Passed(PassedArgument),
    /// The statement may change the value or the bounds in any way.
    Unknown,
}

/// The value of a size, or the bounds of an array, in terms of module variables and other components of the same
/// object.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct DataFormula {
    /// The value of an integer scalar as one sum, or the lower and upper bound of each dimension of an array.
    pub sums: Vec<Option<SizeSum>>,
    /// The first statement that reads an operand of the formula. That statement may precede the defining statement, as
    /// `m = n` precedes `allocate (x(m))`.
    pub first_read: ControlPosition,
    /// The indices of the assignments through which a local variable was replaced in the formula. For example,
    /// `f%n = n` lets the formula use `f%n` in place of `n`.
    pub stores: Vec<u32>,
    pub line: DataLine,
}
