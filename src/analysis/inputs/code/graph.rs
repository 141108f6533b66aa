//! The intermediate form of a procedure for `inputs`: a graph of assignments, branches, loops, READs and failures.
//!
//! It is plain data, without spans into trees. Any other statement only makes the variables that it may change unknown.

use std::sync::Arc;

use rustc_hash::FxHashMap;
use smallvec::{SmallVec, smallvec};

use crate::analysis::inputs::expression::{DataExpression, DataType, DataVariable, DataVariableId};

/// A line of a source file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct CodeLine {
    /// The file, by its index among those of the procedure, or of the program.
    pub file: u32,
    pub line: u32,
}

/// A node of the graph of a procedure, by its index.
pub type CodeNodeId = usize;

/// The owner of a variable.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Owner {
    /// A unit, by the lines in which it begins and its file.
    Unit(String),
    /// A module, by name.
    Module(String),
    /// A COMMON block, by name. The variable's path begins with its position in the block.
    Common(String),
    /// The procedure's caller: the dummy argument at this position.
    Dummy(usize),
}

/// A variable of a procedure.
#[derive(Clone, PartialEq, Debug)]
pub struct CodeVariable {
    /// Its name, type and bounds.
    pub variable: DataVariable,
    pub owner: Owner,
    /// Its name in its owner. For a dummy argument, this holds only the components.
    pub path: String,
    /// Whether it is non-local, so that an unknown procedure may change it.
    pub is_shared: bool,
    /// The value that it has when the program begins, if that is known.
    pub initial: Option<DataExpression>,
    /// The file of its module, if it is use-associated.
    pub module_file: Option<Box<str>>,
}

/// The procedures and main programs of a file.
#[derive(Clone, Debug, Default)]
pub struct FileCode {
    /// The file.
    pub path: String,
    /// The procedures, in source order.
    pub procedures: Vec<ProcedureCode>,
    /// The procedures of modules of this file that submodules define, by module and name.
    pub separate: Vec<(String, String)>,
    /// Its modules by name.
    pub modules: FxHashMap<String, Module>,
}

impl FileCode {
    /// Finds a procedure by its key, or by its module and its name. Returns its index, and whether the name is that of
    /// an ENTRY statement.
    pub fn find(&self, module: Option<&str>, name: &str) -> Option<(usize, bool)> {
        let is_visible = |it: &ProcedureCode| (it.module.is_some() || it.is_external) && it.module.as_deref() == module;
        let is_meant = |it: &ProcedureCode| it.key == name || is_visible(it) && it.name == name;
        let is_entry = |it: &ProcedureCode| is_visible(it) && it.entries.iter().any(|entry| entry == name);
        let procedure = self.procedures.iter().position(is_meant).map(|index| (index, false));
        procedure.or_else(|| self.procedures.iter().position(is_entry).map(|index| (index, true)))
    }
}

/// The details of a module's declarations that name resolution does not provide.
#[derive(Clone, Debug, Default)]
pub struct Module {
    /// The values that its variables have when the program begins, by name.
    pub initial: FxHashMap<String, DataExpression>,
    /// Its namelist groups by name, if all their variables are known.
    pub groups: FxHashMap<String, Vec<GroupVariable>>,
    /// The variables of these groups.
    pub variables: Vec<CodeVariable>,
}

/// A use-associated namelist group.
#[derive(Clone, PartialEq, Debug)]
pub struct UsedGroup {
    /// The file of the module that declares it.
    pub file: String,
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
    /// The file and its included files, once per inclusion.
    pub paths: Arc<[String]>,
    pub variables: Vec<CodeVariable>,
    /// Its COMMON blocks: the name of each, and how it is laid out.
    pub blocks: Vec<(String, String)>,
    /// The number of dummy arguments.
    pub dummies: usize,
    /// The result of a function, if that is a scalar of an intrinsic type.
    pub result: Option<DataVariableId>,
    /// The names of its ENTRY statements.
    pub entries: Vec<String>,
    /// The message that is printed first on the true or false side of a branch.
    pub messages: FxHashMap<(CodeNodeId, bool), String>,
    /// The [`NodeKind::Stop`] nodes that follow a report which states neither an error nor a success.
    pub unclear_stops: Vec<CodeNodeId>,
    /// Whether the declared bounds of its arrays may be wrong.
    pub has_doubtful_bounds: bool,
    /// The graph.
    pub nodes: Vec<CodeNode>,
    pub entry: CodeNodeId,
}

/// A statement and its successors.
#[derive(Clone, PartialEq, Debug)]
pub struct CodeNode {
    /// Its source line.
    pub site: CodeLine,
    /// Its operation.
    pub kind: NodeKind,
}

/// The operation of a node.
#[derive(Clone, PartialEq, Debug)]
pub enum NodeKind {
    /// Does nothing.
    Pass(CodeNodeId),
    /// Assigns to a variable, an element, a section or a whole array.
    Assign(DataExpression, DataExpression, CodeNodeId),
    /// Sets the bounds of an array.
    Allocate(DataVariableId, Vec<[DataExpression; 2]>, CodeNodeId),
    /// May change variables.
    Forget(Vec<DataVariableId>, CodeNodeId),
    /// Branches on a condition.
    Branch(DataExpression, CodeNodeId, CodeNodeId),
    /// Begins a DO loop.
    Do(DoLoop),
    /// Ends an iteration of the loop that begins at this node.
    Again(CodeNodeId),
    /// Executes a READ statement.
    Read(Box<ReadStatement>),
    /// Connects a unit to a file.
    Open(Box<Open>),
    /// Repositions or closes a file.
    Position(DataExpression, Positioning, CodeNodeId),
    /// Calls a procedure.
    Call(Box<Invocation>),
    /// Ends the program with a failure and a message.
    Fail(String),
    /// Ends the program.
    Stop,
    /// Ends the procedure.
    Return,
    /// Unmodelled code. Everything after it is unknown.
    Lost,
}

/// A DO loop with a variable.
#[derive(Clone, PartialEq, Debug)]
pub struct DoLoop {
    pub variable: DataVariableId,
    /// Its first value.
    pub lower: DataExpression,
    /// Its limit.
    pub upper: DataExpression,
    /// Its step, or `None` if that is not a constant.
    pub step: Option<i64>,
    /// The first node of the body.
    pub body: CodeNodeId,
    /// The node after the loop.
    pub after: CodeNodeId,
}

/// The effect of REWIND, BACKSPACE or CLOSE.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Positioning {
    /// The file returns to its start.
    Rewind,
    /// The file moves back by one record.
    Back,
    /// The position becomes unknown.
    Unknown,
    /// The unit is disconnected.
    Close,
}

/// A READ statement.
#[derive(Clone, PartialEq, Debug)]
pub struct ReadStatement {
    /// The unit: an integer, or `None` for standard input.
    pub unit: Option<DataExpression>,
    /// Whether it reads a namelist group from an internal file. It then has no unit, and is not part of a plan.
    pub is_internal: bool,
    /// The form of the input.
    pub form: ReadForm,
    pub items: Vec<InputItem>,
    /// Whether `,` is the decimal symbol, if the statement specifies that.
    pub decimal_comma: Option<bool>,
    pub next: CodeNodeId,
    /// The next node at the end of the file, if the program handles that.
    pub end: Option<CodeNodeId>,
    /// The next node after an invalid value, if the program handles that.
    pub error: Option<CodeNodeId>,
}

/// The form of a READ's input.
#[derive(Clone, PartialEq, Debug)]
pub enum ReadForm {
    /// List-directed.
    List,
    /// Formatted. Holds the format text, including its parentheses.
    Formatted(String),
    /// A namelist group and its variables.
    Namelist(String, Vec<GroupVariable>),
    /// A namelist group of a module. Its variables are filled in when the program is inlined.
    UsedNamelist(UsedGroup),
    /// Unmodelled, with the reason: unformatted, direct access or non-advancing.
    Other(&'static str),
}

/// A namelist group with unknown variables.
pub const UNKNOWN_GROUP: ReadForm = ReadForm::Other("a namelist group");

/// A variable of a namelist group.
#[derive(Clone, PartialEq, Debug)]
pub struct GroupVariable {
    /// Its name and components.
    pub name: String,
    pub variable: DataVariableId,
    /// How many of its first dimensions belong to each part of the name: for `s(2)%v(3)` 1 and 1.
    pub dimensions: Vec<usize>,
}

/// An input item of a READ.
#[derive(Clone, PartialEq, Debug)]
pub enum InputItem {
    /// A variable, an element, a section.
    Reference(DataExpression, DataType),
    /// An implied DO.
    Loop {
        variable: DataVariableId,
        /// Its first value.
        lower: DataExpression,
        /// Its limit.
        upper: DataExpression,
        step: DataExpression,
        /// The items of each iteration.
        items: Vec<InputItem>,
    },
    /// An item that consumes an unknown amount of data. Holds its source text.
    Unknown(String),
}

impl InputItem {
    /// Returns whether the item consumes an unknown amount of data.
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
    pub unit: Option<DataExpression>,
    /// The variable of NEWUNIT=.
    pub new_unit: Option<DataVariableId>,
    /// The file, if one is named.
    pub file: Option<DataExpression>,
    /// The source text of the file name.
    pub file_text: Option<String>,
    /// Whether it has STATUS='SCRATCH'.
    pub is_scratch: bool,
    /// Whether it has DECIMAL='COMMA'.
    pub decimal_comma: bool,
    /// Whether it has BLANK='ZERO'.
    pub blank_zero: bool,
    /// Whether it opens a text file at its start.
    pub is_text: bool,
    pub next: CodeNodeId,
}

/// The way in which a statement refers to a procedure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallKind {
    /// A call that may be inlined.
    Call,
    /// A call that is not inlined: of a function inside an expression, of an ENTRY, or of one of several procedures.
    Reference,
    /// The procedure is only named, so that others can call it.
    Passed,
    /// A call of a dummy procedure or a pointer, which may be any procedure that is named somewhere.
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
    pub module: Option<String>,
    /// Its name, or its key if it is in this file. Empty if the callee is unknown.
    pub name: String,
    /// Its name as the call writes it, unless that is an intrinsic procedure's.
    pub written: String,
    /// The actual arguments, by position.
    pub arguments: Vec<ActualArgument>,
    /// The presence of each argument by position, and of all further arguments.
    pub presence: (Vec<Presence>, Presence),
    /// The variables that it may change if it is not inlined.
    pub changes: Vec<DataVariableId>,
    /// The subset that is passed only in part, or not passed as an argument of its own.
    pub parts: Vec<DataVariableId>,
    /// The variable that is assigned the result of a function.
    pub result: Option<DataVariableId>,
    /// The string that is passed to it, if any.
    pub message: String,
    /// Whether the callee takes arguments, and may be declared in a module or an included file that is missing.
    pub may_be_library: bool,
    /// The kind of reference.
    pub kind: CallKind,
    pub next: CodeNodeId,
}

/// Whether an argument is present.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Presence {
    /// It is present.
    Given,
    /// It is omitted.
    Absent,
    /// It is present if the caller's dummy argument at this position is.
    As(usize),
    /// Its presence is unknown.
    Unknown,
}

#[derive(Clone, PartialEq, Debug)]
pub enum ActualArgument {
    /// A variable, with all its components: the owner and the path of its name.
    Variable(Owner, String),
    /// A value, or an element that may be changed.
    Value(DataExpression),
    /// Nothing, or something not represented.
    None,
}

/// Returns the successors of a node.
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

/// Returns the nodes that are reachable from `entry`, in topological order apart from loops.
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
