//! The data that is collected from one file.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::position::ControlPosition;
use super::size::SizeSum;
use crate::program::scan::{CalleeId, PassedArgument};

/// The declarations, definitions and calls of one file.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct FileData {
    pub(super) declarations: Vec<DataDeclaration>,
    /// The procedures and main programs, followed by the untimed procedure.
    pub(super) procedures: Vec<ProcedureData>,
    /// Whether an include file is missing, other than that of a known library.
    pub(super) is_incomplete: bool,
    /// Whether the primary configuration has a main program. One in another branch is often only a self-test.
    pub(super) has_main_program: bool,
}

/// A line of the file or of a file that it includes.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct DataLine {
    pub included: Option<PathBuf>,
    pub number: u32,
}

/// The declaration of a size or a deferred array that can change only where it is named.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct DataDeclaration {
    pub name: String,
    pub initial: InitialData,
    /// Whether only its own module can name it.
    pub is_private: bool,
    pub line: DataLine,
}

/// The initial value of a size, or the initial target of a pointer.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum InitialData {
    Undefined,
    Constant(i64),
    Unknown,
}

/// A procedure or a main program.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct ProcedureData {
    pub line: DataLine,
    pub is_main: bool,
    /// Whether it is PRIVATE or internal.
    pub is_private: bool,
    pub definitions: Vec<DataDefinition>,
    pub calls: Vec<DataCall>,
}

/// The extent of each dimension of an array, where it is known. A negative sum means the extent 0.
pub type KnownExtents = Vec<Option<SizeSum>>;

/// A reference to a procedure.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct DataCall {
    pub callee: CalleeId,
    pub position: ControlPosition,
    /// The sizes of the actual arguments, if the callee may have assumed-shape dummy arguments.
    pub actuals: Option<ActualSizes>,
}

/// The sizes that a call passes, by the names of the dummy arguments.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct ActualSizes {
    pub line: DataLine,
    /// The values of integer scalars.
    pub scalars: Vec<(String, SizeSum)>,
    /// The names in the caller of integer vectors with the lower bound 1.
    pub vectors: Vec<(String, String)>,
    pub arrays: Vec<(String, KnownExtents)>,
}

/// A statement that may change data.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct DataDefinition {
    pub subject: DataSubject,
    pub change: DataChange,
    pub position: ControlPosition,
    /// The text of the object if the subject is a component, and otherwise empty.
    pub object: String,
}

/// The data that a definition may change.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum DataSubject {
    /// The data with this data name.
    Exact(String),
    /// All data with this last name.
    LastName(String),
    /// All components of the types with this name.
    Components(String),
}

/// The effect of a definition.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub enum DataChange {
    /// It assigns a size or allocates an array.
    Formula(Box<DataFormula>),
    /// It changes the value of a size, or the elements of an array but not its bounds.
    Value,
    /// It assigns an allocatable array an expression whose array operands have these extents.
    ShapeOf(Vec<KnownExtents>),
    /// It deallocates or nullifies an array.
    Release,
    /// It passes the data to a procedure.
    Passed(PassedArgument),
    /// It may change the value or the bounds in any way.
    Unknown,
}

/// The value of a size, or the bounds of an array, in terms of module variables and sibling components.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct DataFormula {
    /// One sum for a size; the lower and the upper bound of each dimension for an array.
    pub sums: Vec<Option<SizeSum>>,
    /// The first statement that reads the support, which may copy it to a local variable.
    pub since: ControlPosition,
    /// The indices of the assignments that store a local variable of the formula in its support.
    pub stores: Vec<u32>,
    pub line: DataLine,
}
