//! The data files that are checked against a plan, and the faults found in them.

use std::path::PathBuf;
use std::sync::Arc;

use crate::analysis::inputs::data::DataPosition;
use crate::analysis::inputs::expression::DataType;
use crate::analysis::inputs::plan::{Caught, FailurePoint, PlanSite, Step};

/// A data file to be checked against a plan.
#[derive(Clone, Debug)]
pub struct DataPath {
    /// The index of the file of the plan.
    pub file: usize,
    /// The path.
    pub path: PathBuf,
    /// The text, if it differs from the file's contents.
    pub text: Option<Arc<str>>,
}

/// A fault in a data file.
#[derive(Clone, PartialEq, Debug)]
pub struct DataFault {
    /// The index of the data file.
    pub data: usize,
    /// The position of the fault.
    pub place: DataPosition,
    /// The text at that position.
    pub found: String,
    /// The kind of fault.
    pub kind: FactKind,
    /// The READ.
    pub read: PlanSite,
    /// The resulting failure of the program.
    pub failure: Option<FailurePoint>,
    /// The program's reaction.
    pub catches: Catches,
    /// Whether it depends on an unknown value.
    pub is_approximate: bool,
}

/// The reaction of a program to a failed READ.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Catches {
    /// It fails.
    Not,
    /// It continues.
    GoesOn,
    /// It ends without a failure.
    Ends,
    /// It may fail or continue.
    Perhaps,
}

impl Catches {
    /// Classifies the handler of a READ.
    pub(super) fn new(caught: Option<&Caught>) -> Self {
        match caught {
            Some(Caught::Perhaps(_)) => Catches::Perhaps,
            Some(Caught::Steps(steps)) => match steps.last() {
                Some(Step::Exit(when, 0)) if when.is_logical(true) => Catches::Ends,
                _ => Catches::GoesOn,
            },
            Some(Caught::Fails(_)) | None => Catches::Not,
        }
    }
}

/// A kind of fault in data.
#[derive(Clone, PartialEq, Debug)]
pub enum FactKind {
    /// I001: not a valid value for the variable's type.
    NotAValue(String, Option<DataType>),
    /// I002: a condition on a variable does not hold.
    Breaks(String),
    /// I003: the data ends before a variable or namelist group.
    EndsEarly(String),
    /// I004: data remains unread.
    LeftOver,
    /// I005: the group, and the nearest name.
    UnknownName(String, Option<String>),
    /// I006: the variable, and whether there are too many values for it.
    Subscript(String, bool),
    /// I007: the variable, its type, and whether it is an error.
    Overflows(String, Option<DataType>, bool),
}
