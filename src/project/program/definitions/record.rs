//! The changes and the calls of one file in all its configurations, as plain data.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};

use camfort_syntax::{StatementId, Tree};
use serde::{Deserialize, Serialize};

use super::position::ControlPosition;
use super::variable::{Owner, Variable};
use crate::program::effects::DummyEffect;
use crate::program::scan::{CalleeId, CalleeName, PassedArgument};
use crate::workspace::{Project, digest};

#[derive(Default, Debug, Serialize, Deserialize)]
pub(super) struct FileRecord {
    pub procedures: Vec<Procedure>,
    /// The changes, in the order of the [words](Subject::word) of their subjects, and then of their statements.
    pub changes: Vec<Change>,
    /// The callees in each configuration.
    pub callees: Vec<Vec<CalleeName>>,
    /// The names that may be called at any time, for example through a pointer.
    pub untimed_callees: Vec<String>,
    pub overview: FileOverview,
}

/// The part of a record from which a search decides whether it needs the rest. Most edits leave it unchanged.
#[derive(Default, Hash, Debug, Serialize, Deserialize)]
pub(super) struct FileOverview {
    /// The [words](Subject::word) of the subjects of the changes.
    pub changed_words: BTreeSet<String>,
    /// Pairs of a generic name, a binding or a new name, and a name that it may stand for.
    pub aliases: Vec<(String, String)>,
    /// The included files whose statements were seen, and whether these only declare names.
    pub headers: Vec<(PathBuf, bool)>,
}

impl FileRecord {
    /// Returns the record of a file, from the cache if possible, or `None` if the file cannot be read.
    pub(super) fn read(project: &Project, path: &Path) -> Option<Self> {
        let view = project.read(path).ok()?;
        Some(view.cached(&|| FileRecord::collect(&view)))
    }

    /// Returns the positions of the changes whose subjects have a word.
    pub(super) fn changes_of(&self, word: &str) -> Range<usize> {
        self.changes.partition_point(|change| change.subject.word() < word)
            ..self.changes.partition_point(|change| change.subject.word() <= word)
    }
}

/// A procedure or a main program in one configuration.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Procedure {
    /// The name with those of its hosts: `module::procedure`.
    pub path: String,
    pub configuration: usize,
    pub is_main: bool,
    pub calls: Vec<(CalleeId, ControlPosition)>,
    /// `None` for a separate module procedure, which does not repeat its interface.
    pub dummies: Option<Vec<DummyEffect>>,
    /// The statements that may give a dummy argument other bounds. Their subjects are the arguments' names.
    pub reshaped_dummies: Vec<Change>,
}

impl Procedure {
    pub(super) fn name(&self) -> &str {
        self.path.rsplit("::").next().unwrap_or_default()
    }
}

/// A statement of a source file. It is displayed as `path:line`.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Place {
    /// The source file.
    pub file: PathBuf,
    /// The position of a configuration that has the statement, among those of the file.
    pub configuration: usize,
    /// The file that has the statement's text, which may be an included one.
    pub(super) path: PathBuf,
    /// The line there, or 0 if the text was not analysed.
    pub(super) line: u32,
    /// The statement's index in that configuration.
    pub(super) index: u32,
    /// The number of statements in that configuration.
    pub(super) statement_count: u32,
    /// A hash of the statement's source text.
    pub(super) text_digest: u128,
}

impl Place {
    /// Returns the statement in a tree of any configuration, if that has it and it cannot be confused with another. The
    /// tree may also belong to a trial edit, in which comments have moved the statement.
    pub fn statement_in(&self, tree: &Tree) -> Option<StatementId> {
        let texts = &tree.source.texts;
        if texts.root().path != self.file {
            return None;
        }
        let is_in_line = |id: &StatementId| {
            let start = tree.statements[*id].span.start;
            let text = texts.text_at(start);
            text.line_at(start - text.base) == self.line && text.path == self.path
        };
        let has_text = |id: &StatementId| digest(texts.bytes(tree.statements[*id].span)) == self.text_digest;
        let usual = Some(StatementId::from_raw(self.index)).filter(|id| tree.statements.get(*id).is_some());
        // Comments move a statement to another line, and other configurations give it another index.
        let has_same_index =
            |id: &StatementId| tree.statements.len() == self.statement_count as usize || is_in_line(id);
        if let Some(id) = usual.filter(has_text).filter(has_same_index) {
            return Some(id);
        }
        match Vec::from_iter(tree.statements.indices().filter(is_in_line).filter(has_text))[..] {
            [only] => Some(only),
            _ => None,
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = self.path.strip_prefix(".").unwrap_or(&self.path).display();
        match self.line {
            0 => write!(formatter, "in text of {path} that is not analysed"),
            line => write!(formatter, "{path}:{line}"),
        }
    }
}

/// The variables that a statement may change.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Subject {
    Variable(Variable),
    /// Any variable of this name, or any component if the name begins with `%`. The declaration was not found.
    Named(String),
    /// All components of the types of this name.
    Components(String),
    /// The members of the namelist groups of this name.
    Group(String),
}

impl Subject {
    /// Returns the word under which the changes of the subject are found.
    pub(super) fn word(&self) -> &str {
        match self {
            Subject::Variable(Variable { owner: Owner::Common { block, .. }, .. }) => block,
            Subject::Variable(variable) => &variable.name,
            Subject::Named(name) | Subject::Components(name) | Subject::Group(name) => name.trim_start_matches('%'),
        }
    }

    /// Returns whether the subject may include a variable that is in these namelist groups.
    pub(super) fn may_include(&self, variable: &Variable, groups: &[String]) -> bool {
        match (self, &variable.owner) {
            (Subject::Variable(Variable { owner: subject_owner @ Owner::Common { block, .. }, name }), other) => {
                // Another declaration of the block may give the same storage any name.
                matches!(other, Owner::Common { block: other, .. } if other == block)
                    && (subject_owner != other || *name == variable.name)
            }
            (Subject::Variable(subject), _) => subject == variable,
            (Subject::Named(name), _) => {
                self.word() == variable.name && name.starts_with('%') == variable.is_component()
            }
            (Subject::Components(type_), owner) => matches!(owner, Owner::Type { name, .. } if name == type_),
            (Subject::Group(group), _) => groups.contains(group),
        }
    }
}

/// A statement that may give a shared variable another value or other bounds.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Change {
    pub subject: Subject,
    pub value: ValueChange,
    pub bounds: BoundsChange,
    /// The actual argument that the variable is, if the callee decides about the change.
    pub argument: Option<PassedArgument>,
    /// The position of the procedure in its file, or `None` if the change may happen at any time.
    pub procedure: Option<usize>,
    pub position: ControlPosition,
    pub place: Place,
    /// The text of a component's object: `g` for `g%nx`.
    pub object: String,
    /// The subscripts of the changed elements in each dimension, where they are constant.
    pub elements: Vec<Option<RangeInclusive<i64>>>,
    /// The hash of the subscripts.
    pub subscripts: u64,
    /// Whether only the variable's own module can change it.
    pub is_protected: bool,
}

impl Change {
    /// Returns a change that may give its subject any value at any time.
    pub(super) fn untimed(subject: Subject, place: Place) -> Self {
        let (argument, procedure, position, object, elements, subscripts, is_protected) = Default::default();
        let (value, bounds) = (ValueChange::Unknown, BoundsChange::Kept);
        Change {
            subject,
            value,
            bounds,
            argument,
            procedure,
            position,
            place,
            object,
            elements,
            subscripts,
            is_protected,
        }
    }

    pub(super) fn may_concern(&self, element: &[i64]) -> bool {
        self.elements.iter().zip(element).all(|(range, index)| range.as_ref().is_none_or(|range| range.contains(index)))
    }

    pub(super) fn may_concern_all(&self) -> bool {
        self.elements.iter().all(Option::is_none)
    }

    pub(super) fn is_about(&self, variable: &Variable) -> bool {
        matches!(&self.subject, Subject::Variable(subject) if subject == variable)
    }
}

/// The effect of a statement on a value.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ValueChange {
    Kept,
    /// A declaration or a DATA statement gives the value with this hash.
    Initial(u64),
    Assigned(Box<Assignment>),
    /// The statement puts the variable in a namelist group that other procedures may read.
    Listed(String),
    Unknown,
}

/// The effect of a statement on the bounds of an ALLOCATABLE or POINTER array.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum BoundsChange {
    Kept,
    /// The array is the object at this position in an ALLOCATE statement, and gets these lower and upper bounds.
    Allocated(usize, Vec<[Formula; 2]>),
    Released,
    /// An assignment gives the array the extents that all these arrays have.
    Like(Vec<Variable>),
    /// The array is an argument of a call with these actual arguments, each with its keyword.
    Passed(Vec<(Option<String>, Formula)>),
    Unknown,
}

/// An assignment, with the loops over the elements of its target.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Assignment {
    /// The value, with the subscripts of the target and the bounds of the loops.
    pub formula: Formula,
    /// The constant, if the value is one shared variable plus a constant.
    pub offset: Option<i64>,
    /// The first statement that reads an operand, perhaps into a local variable.
    pub first_read: ControlPosition,
    /// The first statement of the branch or loop that executes it once for all elements.
    pub block: Option<u32>,
    /// The number of loops over the elements, and the statements of the outermost.
    pub loops: (usize, Range<u32>),
}

/// The meaning of some expressions, as far as a comparison with others needs it.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct Formula {
    /// A hash of the text and of the entities that it names.
    pub hash: u64,
    /// Each reference to a shared variable, with the hash of its subscripts.
    pub operands: Vec<(Variable, u64)>,
    /// The names of the dummy arguments that a bound needs, and that their procedure does not change.
    pub dummies: Vec<String>,
    /// Whether nothing else is needed, apart from constants and intrinsic functions.
    pub is_closed: bool,
    /// Whether there is any expression. A lower bound without one is 1.
    pub is_written: bool,
}
