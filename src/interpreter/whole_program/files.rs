//! The files and the command line of a whole program. The interpreter opens no file itself, and parses no data.

use camfort_syntax::format::FormatSpecification;

use crate::value::{Data, Type};

/// The number of the unit that `*` stands for in a READ.
pub const STANDARD_INPUT: i64 = 5;

/// The reason why an input/output statement does not complete.
#[derive(Debug)]
pub enum IoFailure {
    /// The statement fails with this IOSTAT, which is negative at the end of a file. The input with this number is the
    /// cause.
    Status(i64, u32),
    /// The outcome is unknown. This clause says why.
    Unknown(String),
}

/// The result of an input/output statement, or of a part of one.
pub type IoResult<T> = Result<T, IoFailure>;

/// The specifiers of an OPEN statement.
#[derive(Debug)]
pub struct OpenRequest {
    /// The number of the unit. It is negative after NEWUNIT=.
    pub unit: i64,
    /// The source text of FILE=, if there is one.
    pub name_text: Option<String>,
    /// The strings that the statement specifies, each with its lower-case keyword. `None` is an unknown value.
    pub strings: Vec<(String, Option<String>)>,
}

/// The file from which a READ takes its records.
#[derive(Clone, Copy, Debug)]
pub enum Source<'s> {
    /// The unit with this number.
    Unit(i64),
    /// An internal file with a line end after each record, and the input from which its text comes, if there is one.
    Text(&'s [u8], Option<u32>),
}

/// The formatted output of one statement.
#[derive(Clone, Copy, Debug)]
pub struct Output<'o> {
    /// The records, separated by line ends.
    pub text: &'o [u8],
    /// The longest string among the items that comes from an input, with that input.
    pub copy: Option<(&'o [u8], u32)>,
}

/// A value with the number of the input that it is, if it is one.
pub type Item = (Data, Option<u32>);

/// A scalar or an array of an intrinsic type in a namelist group.
#[derive(Debug)]
pub struct Member {
    /// The variable and its components.
    pub names: Vec<String>,
    /// The type of each element.
    pub type_: Type,
    /// The lower and the upper bound of each dimension of the last name.
    pub bounds: Vec<(i64, i64)>,
}

/// A value that a namelist group assigns.
#[derive(Debug)]
pub struct GroupValue {
    /// The position of the variable among the members.
    pub member: usize,
    /// The index of the element in array element order.
    pub element: usize,
    /// The new value of the element.
    pub item: Item,
}

/// A value that a run assumes for MPI.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RankFact {
    /// The rank is 0. Every real run has such a rank.
    Rank,
    /// The number of ranks is 1. A real run may have any number.
    Count,
}

/// The surroundings of a program. They number the *inputs*: the values that they supply, and the causes of failures. A
/// [trace](crate::trace::Step::Input) refers to these numbers.
///
/// A READ is a call of `begin_read`, and then either one of `read_group`, or one of `read_item` for each scalar and one
/// of `end_read`. It ends at the first failure.
#[allow(clippy::missing_errors_doc, reason = "each error is that of the statement")]
pub trait Files {
    /// Returns the work since the last call, in steps of the interpreter.
    fn take_work(&mut self) -> usize;
    /// Returns the arguments on the command line. If there are any, a further one is unknown, and not blank.
    fn arguments(&mut self) -> &[String];
    /// Returns the number of a new input that stands for a value of MPI.
    fn rank_input(&mut self, fact: RankFact) -> u32;
    /// Connects a unit to a file.
    fn open(&mut self, request: &OpenRequest) -> IoResult<()>;
    /// Disconnects a unit. `deletes` says whether its file is deleted, if that is known.
    fn close(&mut self, unit: i64, deletes: Option<bool>);
    /// Returns whether a unit is connected.
    fn is_open(&self, unit: i64) -> bool;
    /// Returns whether a file exists, as a logical value that may be undefined.
    fn exists(&mut self, name: &str) -> Item;
    /// Moves a unit to its start.
    fn rewind(&mut self, unit: i64);
    /// Moves a unit back by one record.
    fn backspace(&mut self, unit: i64);
    /// Writes to a unit. The output is `None` if it is unformatted or not known.
    fn write(&mut self, unit: i64, output: Option<Output<'_>>) -> IoResult<()>;
    /// Ends a file at its present position.
    fn end_file(&mut self, unit: i64) -> IoResult<()>;
    /// Returns whether a unit is known to accept formatted output, or else unformatted output.
    fn accepts_output(&self, unit: i64, is_formatted: bool) -> bool;
    /// Begins a READ. It has no format if it is list-directed or reads a namelist group.
    fn begin_read(&mut self, source: Source<'_>, format: Option<&FormatSpecification>) -> IoResult<()>;
    /// Reads a scalar into the variable with this name. Returns `None` for a null value.
    fn read_item(&mut self, name: &str, type_: Type) -> IoResult<Option<Item>>;
    /// Skips the rest of the record.
    fn end_read(&mut self) -> IoResult<()>;
    /// Reads a namelist group, and adds the values before its first fault to a list.
    fn read_group(&mut self, group: &str, members: &[Member], values: &mut Vec<GroupValue>) -> IoResult<()>;
}
