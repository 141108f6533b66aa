//! Input/output statements: clause 12 of the standard, and compiler extensions.

#![deny(clippy::wildcard_enum_match_arm)]

use super::expression::Expression;
use super::names::{Identifier, NameTable};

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

impl InputOutput {
    /// Returns the items of the control list that have a value, each with its lower-case keyword. A positional item
    /// gets the keyword that it could have been written with, but a namelist group counts as `fmt` there.
    pub fn specifiers<'s, 'n>(
        &'s self,
        names: &'n NameTable,
    ) -> impl Iterator<Item = (&'n str, &'s Expression)> + use<'s, 'n> {
        self.control.iter().enumerate().filter_map(|(position, item)| {
            let keyword = item.keyword.map_or(self.implied_keyword(position), |keyword| names.text(keyword.name));
            Some((keyword, item.value.as_ref()?))
        })
    }

    /// Returns the value of the [specifier](Self::specifiers) with a lower-case keyword.
    pub fn specifier(&self, names: &NameTable, keyword: &str) -> Option<&Expression> {
        self.specifiers(names).find(|&(candidate, _)| candidate == keyword).map(|(_, value)| value)
    }

    /// Returns the format or the namelist group. Only the declaration of `x` tells them apart in `read (5, x)`.
    pub fn format_or_group(&self, names: &NameTable) -> Option<&Expression> {
        self.specifier(names, "nml").or_else(|| self.specifier(names, "fmt"))
    }

    /// Returns the keyword of a positional item. Those of extensions, such as the `buffer` of ENCODE, are invented.
    fn implied_keyword(&self, position: usize) -> &'static str {
        use IoOperation::{Accept, BufferIn, BufferOut, Decode, DefineFile, Encode, Print, Read, Type};
        match (self.operation, position) {
            (Read | Print | Accept | Type, _) if !self.is_parenthesised => "fmt",
            (Encode | Decode, 0) => "recl",
            (Encode | Decode, 2) => "buffer",
            (BufferIn | BufferOut, 1) => "mode",
            (DefineFile, _) | (_, 0) => "unit",
            _ => "fmt",
        }
    }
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
}
