//! The changes and the calls of one file in all its configurations, as plain data.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_syntax::{StatementId, Tree};
use serde::{Deserialize, Serialize};

use super::position::ControlPosition;
use super::size::{KnownExtents, SizeOperand, SizeSum};
use crate::program::effects::DummyEffect;
use crate::program::scan::{CalleeId, CalleeName, PassedArgument};
use crate::workspace::{Project, digest};

#[derive(Default, Debug, Serialize, Deserialize)]
pub(in crate::program) struct FileRecord {
    pub(super) path: PathBuf,
    pub(super) procedures: Vec<Procedure>,
    /// The changes, in the order of the [words](Subject::word) of their subjects, and then of their statements.
    pub(super) changes: Vec<Change>,
    /// The callees in each configuration.
    pub callees: Vec<Vec<CalleeName>>,
    /// The names that may be called at any time, for example through a pointer.
    pub untimed_callees: Vec<String>,
    pub(super) overview: FileOverview,
    /// For each of the `callees`, whether it may be a procedure of the project. It is computed on first use.
    #[serde(skip)]
    pub(super) project_callees: OnceLock<Vec<Vec<bool>>>,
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
    pub path: UnitPath,
    pub configuration: usize,
    pub is_main: bool,
    pub calls: Vec<(CalleeId, ControlPosition)>,
    /// Whether it may run further code: in an implicit call or in a missing include file.
    pub is_incomplete: bool,
    /// `None` for a separate module procedure, which does not repeat its interface.
    pub dummies: Option<Vec<DummyEffect>>,
    /// The statements that may give a dummy argument other bounds. Their subjects are the arguments' names.
    pub reshaped_dummies: Vec<Change>,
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
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) enum Subject {
    Variable(EntityId),
    /// Any variable or any component of this name. The declaration was not found.
    Named(EntityId),
    /// All components of the types of this name.
    Components(String),
    /// The members of the namelist groups of this name.
    Group(String),
}

impl Subject {
    /// Returns the word under which the changes of the subject are found.
    pub(super) fn word(&self) -> &str {
        match self {
            Subject::Variable(variable) | Subject::Named(variable) => {
                variable.common_block().unwrap_or(variable.name())
            }
            Subject::Components(name) | Subject::Group(name) => name,
        }
    }

    /// Returns whether the subject may include a variable that has these names and is in these namelist groups.
    pub(super) fn may_include(&self, variable: &EntityId, names: &[String], groups: &[String]) -> bool {
        match self {
            // Another declaration of the block may give the same storage any name.
            Subject::Variable(member) if member.is_in_common() && member.owner() != variable.owner() => {
                member.common_block() == variable.common_block()
            }
            Subject::Variable(subject) => subject == variable,
            Subject::Named(part) => {
                names.iter().any(|name| name == part.name()) && part.is_component() == variable.is_component()
            }
            Subject::Components(type_) => variable.is_component() && variable.owner_name() == type_,
            Subject::Group(group) => groups.contains(group),
        }
    }
}

/// A hash of the object in the designator of a component: `g` in `g%nx`. A plain variable has none. Keys are
/// comparable within one procedure.
pub(crate) type ObjectKey = Option<u64>;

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
    pub object: ObjectKey,
    /// The first statement that reads an operand, if that may be an earlier one, as `m = n` is for `allocate (x(m))`.
    pub first_read: Option<ControlPosition>,
    /// The indices of the assignments that provide an operand, as `f%n = n` provides `f%n` for `allocate (f%x(n))`.
    pub stores: Vec<u32>,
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
        Change {
            subject,
            value: ValueChange::Unknown,
            bounds: BoundsChange::Kept,
            argument: None,
            procedure: None,
            position: ControlPosition::default(),
            place,
            object: None,
            first_read: None,
            stores: Vec::new(),
            elements: Vec::new(),
            subscripts: 0,
            is_protected: false,
        }
    }

    /// Returns the formula of an assignment or of an initial value.
    pub(super) fn formula(&self) -> Option<&DefiningExpression> {
        match &self.value {
            ValueChange::Initial(formula) => Some(formula),
            ValueChange::Assigned(assignment) => Some(&assignment.formula),
            ValueChange::Kept | ValueChange::Listed(_) | ValueChange::Unknown => None,
        }
    }

    pub(super) fn may_concern(&self, element: &[i64]) -> bool {
        self.elements.iter().zip(element).all(|(range, index)| range.as_ref().is_none_or(|range| range.contains(index)))
    }

    pub(super) fn may_concern_all(&self) -> bool {
        self.elements.iter().all(Option::is_none)
    }

    pub(super) fn is_about(&self, variable: &EntityId) -> bool {
        matches!(&self.subject, Subject::Variable(subject) if subject == variable)
    }
}

/// The effect of a statement on a value.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum ValueChange {
    Kept,
    /// A declaration or a DATA statement gives the value.
    Initial(Box<DefiningExpression>),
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
    Allocated(usize, Vec<[DefiningExpression; 2]>),
    Released,
    /// An assignment gives the array the shape that all its array operands have.
    Like {
        /// The extents of the operands, as far as they are known.
        operands: Vec<KnownExtents>,
        /// Whether the value is not a reference, and so has lower bounds of 1.
        is_from_one: bool,
    },
    /// The array is an argument of a call with these actual arguments, each with its keyword.
    Passed(Vec<(Option<String>, DefiningExpression)>),
    Unknown,
}

/// An assignment, with the loops over the elements of its target.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Assignment {
    /// The value, with the subscripts of the target and the bounds of the loops.
    pub formula: DefiningExpression,
    /// The constant, if the value is one shared variable plus a constant.
    pub offset: Option<i64>,
    /// The first statement of the branch or loop that executes it once for all elements.
    pub block: Option<u32>,
    /// The number of loops over the elements, and the statements of the outermost.
    pub loops: (usize, Range<u32>),
}

/// The meaning of some expressions, as far as a comparison with others needs it.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(super) struct DefiningExpression {
    /// A hash of the text and of the entities that it names.
    pub hash: u64,
    /// Each reference to a shared variable, with the hash of its subscripts.
    pub operands: Vec<(EntityId, u64)>,
    /// The names of the dummy arguments that a bound needs, and that their procedure does not change.
    pub dummies: Vec<String>,
    /// Whether nothing else is needed, apart from constants and intrinsic functions.
    pub is_closed: bool,
    /// The value as a sum of sizes, if the index is for [sums](super::ExpressionClass::Sums) or the value is an omitted
    /// 1.
    pub sum: Option<SizeSum>,
}

impl DefiningExpression {
    /// Creates the formula that equals all others with the same sum.
    pub(super) fn from_sum(sum: SizeSum) -> Self {
        let operands = sum.atoms().filter_map(SizeOperand::shared_variable).map(|size| (size.clone(), 0)).collect();
        DefiningExpression { hash: digest(&sum) as u64, operands, dummies: Vec::new(), is_closed: true, sum: Some(sum) }
    }
}
