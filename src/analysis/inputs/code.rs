//! The intermediate form of a procedure for `inputs`: a graph of assignments, branches, loops, READs and failures.
//!
//! It is plain data, without spans into trees. Any other statement only makes the variables that it may change unknown.

use std::sync::Arc;

use rustc_hash::FxHashMap;
use smallvec::{SmallVec, smallvec};

use super::expression::{DataExpression, DataVariable, DataVariableId};
use super::value::DataType;

/// A line of a source file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct CodeLine {
    /// The file, by its index among those of the procedure, or of the program.
    pub file: u32,
    /// The line.
    pub line: u32,
}

/// A node of the graph of a procedure, by its index.
pub type CodeNodeId = usize;

/// Who knows a variable.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Owner {
    /// A unit, by the lines in which it begins and its file.
    Unit(String),
    /// A module, by name.
    Module(String),
    /// A COMMON block, by name; the path begins with the place in it.
    Common(String),
    /// The procedure's caller: the dummy argument at this position.
    Dummy(usize),
}

/// A variable of a procedure.
#[derive(Clone, PartialEq, Debug)]
pub struct CodeVariable {
    /// What it is.
    pub variable: DataVariable,
    /// Who knows it.
    pub owner: Owner,
    /// Its name there: that of a dummy argument is left out, only the components follow.
    pub path: String,
    /// Whether a call of an unknown procedure may change it: it is no local variable.
    pub is_shared: bool,
    /// The value that it has when the program begins, if that is known.
    pub initial: Option<DataExpression>,
    /// The file of its module, if it has it by USE.
    pub module_file: Option<Box<str>>,
}

/// The procedures and main programs of a file.
#[derive(Clone, Debug, Default)]
pub struct FileCode {
    /// The file.
    pub path: String,
    /// They, in source order.
    pub procedures: Vec<ProcedureCode>,
    /// The procedures of modules of this file that submodules define, by module and name.
    pub separate: Vec<(String, String)>,
    /// Its modules by name.
    pub modules: FxHashMap<String, Module>,
}

/// What a module declares that its users can't see by names alone.
#[derive(Clone, Debug, Default)]
pub struct Module {
    /// The values that its variables have when the program begins, by name.
    pub initial: FxHashMap<String, DataExpression>,
    /// Its namelist groups by name, as far as all their variables are known.
    pub groups: FxHashMap<String, Vec<GroupVariable>>,
    /// The variables of these.
    pub variables: Vec<CodeVariable>,
}

/// A namelist group that a unit has by USE.
#[derive(Clone, PartialEq, Debug)]
pub struct UsedGroup {
    /// The file of the module that declares it.
    pub file: String,
    /// The module.
    pub module: String,
    /// Its name there.
    pub name: String,
}

/// A procedure, or a main program.
#[derive(Clone, Debug)]
pub struct ProcedureCode {
    /// Its name in lower case; that of a main program may be empty.
    pub name: String,
    /// The module that it belongs to.
    pub module: Option<String>,
    /// The unit's own key: line and name.
    pub key: String,
    /// Whether it is a main program.
    pub is_main: bool,
    /// Whether it is an external procedure, which other files may call by its name alone.
    pub is_external: bool,
    /// The file.
    pub path: String,
    /// The file and those that it includes, as often as it does.
    pub paths: Arc<[String]>,
    /// Its variables.
    pub variables: Vec<CodeVariable>,
    /// Its COMMON blocks: the name of each, and how it is laid out.
    pub blocks: Vec<(String, String)>,
    /// How many dummy arguments it has.
    pub dummies: usize,
    /// The result of a function, if that is a scalar of an intrinsic type.
    pub result: Option<DataVariableId>,
    /// The names of its ENTRY statements.
    pub entries: Vec<String>,
    /// The graph.
    pub nodes: Vec<CodeNode>,
    /// Where it begins.
    pub entry: CodeNodeId,
}

/// A statement, and what follows it.
#[derive(Clone, PartialEq, Debug)]
pub struct CodeNode {
    /// Where it stands.
    pub site: CodeLine,
    /// What it does.
    pub kind: NodeKind,
}

/// What a node does.
#[derive(Clone, PartialEq, Debug)]
pub enum NodeKind {
    /// Nothing.
    Pass(CodeNodeId),
    /// Gives a value to a variable, an element, a section or a whole array.
    Assign(DataExpression, DataExpression, CodeNodeId),
    /// Gives an array its bounds.
    Allocate(DataVariableId, Vec<[DataExpression; 2]>, CodeNodeId),
    /// May change variables.
    Forget(Vec<DataVariableId>, CodeNodeId),
    /// Goes one way or the other.
    Branch(DataExpression, CodeNodeId, CodeNodeId),
    /// Begins a DO loop.
    Do(DoLoop),
    /// Ends a round of the loop that begins there.
    Again(CodeNodeId),
    /// Reads.
    Read(Box<ReadStatement>),
    /// Connects a unit to a file.
    Open(Box<Open>),
    /// Goes back in a file, or leaves it: what is known of how far it was read is lost, or it begins anew.
    Position(DataExpression, Positioning, CodeNodeId),
    /// Calls a procedure.
    Call(Box<Invocation>),
    /// Ends the program with a failure, and what it says.
    Fail(String),
    /// Ends the program.
    Stop,
    /// Ends the procedure.
    Return,
    /// Something that is not followed: nothing is known of what comes.
    Lost,
}

/// A DO loop with a variable.
#[derive(Clone, PartialEq, Debug)]
pub struct DoLoop {
    /// The variable.
    pub variable: DataVariableId,
    /// Its first value.
    pub lower: DataExpression,
    /// The last that it may have.
    pub upper: DataExpression,
    /// What is added to it; `None` if that is no constant.
    pub step: Option<i64>,
    /// Where a round begins.
    pub body: CodeNodeId,
    /// What follows the loop.
    pub after: CodeNodeId,
}

/// What REWIND, BACKSPACE and CLOSE do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Positioning {
    /// The file begins anew.
    Rewind,
    /// It goes back by one record.
    Back,
    /// It is not known where it is.
    Unknown,
    /// The unit is not connected any more.
    Close,
}

/// A READ statement from a file.
#[derive(Clone, PartialEq, Debug)]
pub struct ReadStatement {
    /// The unit: an integer, or `None` for standard input.
    pub unit: Option<DataExpression>,
    /// How it reads.
    pub form: ReadForm,
    /// What it reads.
    pub items: Vec<InputItem>,
    /// Whether `,` is the decimal sign, if the statement says so.
    pub decimal_comma: Option<bool>,
    /// What follows.
    pub next: CodeNodeId,
    /// What follows at the end of the file, if the program catches that.
    pub end: Option<CodeNodeId>,
    /// What follows a value that can't be read, if the program catches that.
    pub error: Option<CodeNodeId>,
}

/// How a READ reads.
#[derive(Clone, PartialEq, Debug)]
pub enum ReadForm {
    /// List-directed.
    List,
    /// By a format, its text with brackets.
    Formatted(String),
    /// A namelist group and its variables.
    Namelist(String, Vec<GroupVariable>),
    /// A namelist group of a module; it becomes one with its variables where the program is put together.
    UsedNamelist(UsedGroup),
    /// Not followed, and why: without a format, from a direct-access file, without advancing.
    Other(&'static str),
}

/// A namelist group of which not all variables are known.
pub const UNKNOWN_GROUP: ReadForm = ReadForm::Other("a namelist group");

/// A variable of a namelist group.
#[derive(Clone, PartialEq, Debug)]
pub struct GroupVariable {
    /// Its name and components.
    pub name: String,
    /// The variable.
    pub variable: DataVariableId,
    /// How many of its first dimensions belong to each part of the name: for `s(2)%v(3)` 1 and 1.
    pub dimensions: Vec<usize>,
}

/// What a READ gives a value to.
#[derive(Clone, PartialEq, Debug)]
pub enum InputItem {
    /// A variable, an element, a section.
    Reference(DataExpression, DataType),
    /// An implied DO.
    Loop {
        /// The variable.
        variable: DataVariableId,
        /// Its first value.
        lower: DataExpression,
        /// The last that it may have.
        upper: DataExpression,
        /// What is added to it.
        step: DataExpression,
        /// The items of a round.
        items: Vec<InputItem>,
    },
    /// Something of which it is not known what it takes from the file, as it is written.
    Unknown(String),
}

impl InputItem {
    /// Whether it is not known what it takes from the file.
    pub fn has_unknown(&self) -> bool {
        match self {
            InputItem::Reference(..) => false,
            InputItem::Loop { items, .. } => items.iter().any(InputItem::has_unknown),
            InputItem::Unknown(_) => true,
        }
    }
}

/// An OPEN statement.
#[derive(Clone, PartialEq, Debug)]
pub struct Open {
    /// The unit.
    pub unit: Option<DataExpression>,
    /// The variable that NEWUNIT gives a unit to.
    pub new_unit: Option<DataVariableId>,
    /// The file, if one is named.
    pub file: Option<DataExpression>,
    /// How that is written.
    pub file_text: Option<String>,
    /// STATUS='SCRATCH'.
    pub is_scratch: bool,
    /// DECIMAL='COMMA'.
    pub decimal_comma: bool,
    /// BLANK='ZERO'.
    pub blank_zero: bool,
    /// Whether it is a text that is read from its beginning.
    pub is_text: bool,
    /// What follows.
    pub next: CodeNodeId,
}

/// How a statement has to do with a procedure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallKind {
    /// A call that may be inlined.
    Call,
    /// A call that is not inlined: of a function inside an expression, of an ENTRY, or of one of several procedures.
    Reference,
    /// It is only named, so that others can call it.
    Passed,
    /// What is called is a dummy procedure or a pointer: one of those that are named somewhere.
    Indirect,
}

impl CallKind {
    /// Returns the kind of the same call where it cannot be inlined.
    pub fn not_inlined(self) -> CallKind {
        if self == CallKind::Call { CallKind::Reference } else { self }
    }
}

/// A call of a procedure, or another reference to it.
#[derive(Clone, PartialEq, Debug)]
pub struct Invocation {
    /// The file of the procedure; empty for an external one whose file is not known yet.
    pub file: String,
    /// Its module.
    pub module: Option<String>,
    /// Its name; for one of this file its key; empty where it is not known what is called.
    pub name: String,
    /// Its name as the call writes it, unless that is an intrinsic procedure's.
    pub written: String,
    /// What is passed, by position.
    pub arguments: Vec<ActualArgument>,
    /// Whether it is, by position, and all others.
    pub presence: (Vec<Presence>, Presence),
    /// What it may change if it is not followed.
    pub changes: Vec<DataVariableId>,
    /// Those of them of which it is given a part, or that are not given as an argument by themselves.
    pub parts: Vec<DataVariableId>,
    /// The variable that is assigned the result of a function.
    pub result: Option<DataVariableId>,
    /// The text that it is given, if one is.
    pub message: String,
    /// Whether it is followed.
    pub kind: CallKind,
    /// What follows.
    pub next: CodeNodeId,
}

/// Whether an argument is present.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Presence {
    /// It is given.
    Given,
    /// It is left out.
    Absent,
    /// It is as present as the dummy argument at this position of the procedure that calls.
    As(usize),
    /// That is not known.
    Unknown,
}

/// An actual argument.
#[derive(Clone, PartialEq, Debug)]
pub enum ActualArgument {
    /// A variable, with all its components: the owner and the path of its name.
    Variable(Owner, String),
    /// A value, or an element that may be changed.
    Value(DataExpression),
    /// Nothing, or something not represented.
    None,
}

/// The nodes that may follow a node.
pub fn successors(kind: &NodeKind) -> SmallVec<[CodeNodeId; 3]> {
    match kind {
        NodeKind::Pass(next)
        | NodeKind::Assign(_, _, next)
        | NodeKind::Allocate(_, _, next)
        | NodeKind::Forget(_, next)
        | NodeKind::Position(_, _, next)
        | NodeKind::Again(next) => smallvec![*next],
        NodeKind::Branch(_, then, otherwise) => smallvec![*then, *otherwise],
        NodeKind::Do(of) => smallvec![of.body, of.after],
        NodeKind::Read(read) => [Some(read.next), read.end, read.error].into_iter().flatten().collect(),
        NodeKind::Open(open) => smallvec![open.next],
        NodeKind::Call(call) => smallvec![call.next],
        NodeKind::Fail(_) | NodeKind::Stop | NodeKind::Return | NodeKind::Lost => SmallVec::new(),
    }
}

/// The nodes of a graph that can be reached from one, each behind those that it is reached from where there is no loop.
pub fn in_order(nodes: &[CodeNode], entry: CodeNodeId) -> Vec<CodeNodeId> {
    let mut is_met = vec![false; nodes.len()];
    let mut order = Vec::new();
    let mut pending = vec![(entry, false)];
    while let Some((node, is_done)) = pending.pop() {
        if is_done {
            order.push(node);
        } else if !std::mem::replace(&mut is_met[node], true) {
            pending.push((node, true));
            let next = successors(&nodes[node].kind).into_iter().rev();
            pending.extend(next.filter(|&next| !is_met[next]).map(|next| (next, false)));
        }
    }
    order.reverse();
    order
}
