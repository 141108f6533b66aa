//! Input/output statements: clause 12 of the standard, and compiler extensions.

#![deny(clippy::wildcard_enum_match_arm)]

use super::expression::Expression;
use super::names::Identifier;

/// An input/output statement.
#[derive(Clone, PartialEq, Debug)]
pub struct InputOutput {
    /// The kind of statement, such as READ or WRITE.
    pub operation: IoOperation,
    /// Whether the control list is in parentheses: `read (5) x` as opposed to `read 5, x`.
    pub is_parenthesised: bool,
    /// The control list: `unit=6`, or positional items without a keyword. It has one item for PRINT, `read f, …`,
    /// `type`, `accept` and `rewind 10`.
    pub control: Vec<IoControl>,
    /// The items read or written. DEFINE FILE has [`DEFINED_FILE_ITEMS`] items for each unit in `control`.
    pub items: Vec<Expression>,
}

/// The number of items after each unit in DEFINE FILE: the record count, the record length, `u`, and the variable that
/// holds the number of the next record.
pub const DEFINED_FILE_ITEMS: usize = 4;

/// One item of an I/O control list.
#[derive(Clone, PartialEq, Debug)]
pub struct IoControl {
    /// The keyword, such as `unit` in `unit=6`, or `None` for a positional item.
    pub keyword: Option<Identifier>,
    /// The value, or `None` for a keyword without a value (`readonly`, `shared`). A label is an integer literal. The
    /// DEC form `unit'record` becomes two items: the unit, and the record number with the keyword `rec`.
    pub value: Option<Expression>,
}

/// The I/O statements: clause 12 and extensions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "each is named after its keyword")]
pub enum IoOperation {
    Read,
    Write,
    Print,
    Open,
    Close,
    Inquire,
    Rewind,
    Backspace,
    EndFile,
    Flush,
    Wait,
    /// ACCEPT. This variant and those up to `UnlockFile` are DEC extensions.
    Accept,
    Type,
    Encode,
    Decode,
    Rewrite,
    Delete,
    Find,
    DefineFile,
    UnlockFile,
    /// Cray `buffer in (unit, mode) (first, last)`.
    BufferIn,
    /// Cray `buffer out (unit, mode) (first, last)`.
    BufferOut,
}

impl IoOperation {
    /// Returns the keywords that begin the statement, in lower case.
    pub fn keywords(self) -> &'static str {
        match self {
            IoOperation::Read => "read",
            IoOperation::Write => "write",
            IoOperation::Print => "print",
            IoOperation::Open => "open",
            IoOperation::Close => "close",
            IoOperation::Inquire => "inquire",
            IoOperation::Rewind => "rewind",
            IoOperation::Backspace => "backspace",
            IoOperation::EndFile => "endfile",
            IoOperation::Flush => "flush",
            IoOperation::Wait => "wait",
            IoOperation::Accept => "accept",
            IoOperation::Type => "type",
            IoOperation::Encode => "encode",
            IoOperation::Decode => "decode",
            IoOperation::Rewrite => "rewrite",
            IoOperation::Delete => "delete",
            IoOperation::Find => "find",
            IoOperation::DefineFile => "define file",
            IoOperation::UnlockFile => "unlock",
            IoOperation::BufferIn => "buffer in",
            IoOperation::BufferOut => "buffer out",
        }
    }

    /// Returns whether the statement assigns to the variables in its item list, as READ does.
    pub fn is_input(self) -> bool {
        match self {
            IoOperation::Read | IoOperation::Accept | IoOperation::Decode | IoOperation::BufferIn => true,
            IoOperation::Write
            | IoOperation::Print
            | IoOperation::Open
            | IoOperation::Close
            | IoOperation::Inquire
            | IoOperation::Rewind
            | IoOperation::Backspace
            | IoOperation::EndFile
            | IoOperation::Flush
            | IoOperation::Wait
            | IoOperation::Type
            | IoOperation::Encode
            | IoOperation::Rewrite
            | IoOperation::Delete
            | IoOperation::Find
            | IoOperation::DefineFile
            | IoOperation::UnlockFile
            | IoOperation::BufferOut => false,
        }
    }
}
