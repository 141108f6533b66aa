//! Inlines the callees of a main program into one graph with one table of variables.
//!
//! A large program is too big to inline completely, and most of it does no I/O. Calls are visited in execution order.
//! Calls that lead to I/O are inlined until the size limit is reached. Other calls are inlined only shortly after a
//! READ, where the values that were read are likely to be checked.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use camfort_source::limits;
use rustc_hash::{FxHashMap, FxHashSet};

use super::targets::{CallTarget, SideEffects, TargetKey};
use crate::code::{
    ActualArgument, BlockLayout, CallKind, CodeLine, CodeNode, CodeNodeId, CodeVariable, FileCode, GroupVariable,
    Invocation, NodeKind, Owner, Presence, ProcedureCode, ReadForm, UNKNOWN_GROUP, UsedGroup, defined_variables,
    in_order, is_alike, renamed, renamed_item, variable_of,
};
use crate::expression::{DataExpression, DataVariable, DataVariableId};

/// The maximum number of nodes of a program. Further calls are not inlined.
const MAX_NODES: usize = 20_000;
/// Procedures without I/O are inlined only within this number of nodes after a READ or after the start of the program.
const NEAR: usize = 3_000;
/// The maximum depth of inlined calls.
const MAX_DEPTH: usize = 24;

/// A main program with its callees inlined.
#[derive(Clone, Debug, Default)]
pub(crate) struct InlinedProgram {
    /// The source files.
    pub files: Vec<String>,
    /// The variables.
    pub variables: Vec<DataVariable>,
    /// The control-flow graph, in which no calls remain. A failure inside a callee that reads nothing has the location
    /// of the call.
    pub nodes: Vec<CodeNode>,
    /// The entry node.
    pub entry: CodeNodeId,
    /// The called procedures whose source is not among the analysed files.
    pub not_given: Vec<String>,
}

/// The lowered code of a project's files. Repeated requests return the same code.
pub(crate) trait Sources {
    /// Returns the code of a file.
    fn of_path(&self, path: &str) -> Option<Arc<FileCode>>;

    /// Returns the code of each file that may define the external subroutine `name`.
    fn of_external(&self, name: &str) -> Vec<Arc<FileCode>>;
}

/// Inlines the callees of a main program.
pub(crate) fn assemble(main: &ProcedureCode, sources: &dyn Sources) -> InlinedProgram {
    let mut assembly = Assembly {
        sources,
        last_read: 0,
        own_effects: FxHashMap::default(),
        file_numbers: FxHashMap::default(),
        program: InlinedProgram::default(),
        known: FxHashMap::default(),
        shared: Vec::new(),
        in_progress: Vec::new(),
        effects: FxHashMap::default(),
        passed: Vec::new(),
        indirect: Vec::new(),
        unknown_calls: Vec::new(),
        initial: BTreeMap::new(),
        layouts: FxHashMap::default(),
        in_blocks: Vec::new(),
    };
    let stop = assembly.add(CodeLine { file: 0, line: 0 }, NodeKind::Stop);
    let entry = assembly.procedure(main, &[], &[], stop, None);
    assembly.call_passed();
    assembly.program.entry = assembly.begin(entry);
    assembly.unshare_blocks();
    assembly.keep_units();
    for node in std::mem::take(&mut assembly.unknown_calls) {
        if let NodeKind::Forget(variables, _) = &mut assembly.program.nodes[node].kind {
            variables.extend(&assembly.shared);
        }
    }
    assembly.forget_components();
    assembly.program
}

/// The binding of a dummy argument in an inlined call.
#[derive(Clone, Debug)]
pub(super) enum DummyMeaning {
    /// The dummy argument is an alias of a variable of the caller. Holds the prefix of that variable's key.
    Alias(String),
    /// The dummy argument is a separate variable, not an alias.
    Own,
}

/// The call at which a failure inside the callee is reported. Holds the location of the call, and the string argument
/// that serves as the message.
#[derive(Clone, Debug)]
struct Outer {
    site: CodeLine,
    message: String,
}

/// A procedure that is being inlined.
#[derive(Clone, Copy)]
struct Activation<'a> {
    of: &'a ProcedureCode,
    /// The variable of the inlined program for each variable of the procedure.
    mapped: &'a [DataVariableId],
    bindings: &'a [DummyMeaning],
    /// Which of the procedure's dummy arguments are present, where that is known.
    presence: &'a [Option<bool>],
    /// The index of the procedure's first node in the inlined graph.
    first: CodeNodeId,
    /// The node after the call.
    after: CodeNodeId,
    outer: Option<&'a Outer>,
}

impl Activation<'_> {
    /// Replaces each `present(x)` in a condition by its value in this call, or by an unknown value.
    fn decided(&self, condition: &DataExpression) -> DataExpression {
        condition.replaced(&|part| match part {
            DataExpression::Call(name, arguments) if name == "present" => Some(match arguments.as_slice() {
                [DataExpression::Variable(variable)] => {
                    match self.of.variables.get(variable.index()).map(|declaration| &declaration.owner) {
                        Some(Owner::Dummy(position)) => match self.presence.get(*position) {
                            Some(Some(is_present)) => DataExpression::logical(*is_present),
                            _ => DataExpression::Unknown,
                        },
                        _ => DataExpression::Unknown,
                    }
                }
                _ => DataExpression::Unknown,
            }),
            _ => None,
        })
    }

    /// Returns whether the argument at `position` is present in `call`, a call that this procedure makes. Returns
    /// `None` if the presence is unknown.
    fn presence_of(&self, call: &Invocation, position: usize) -> Option<bool> {
        match call.presence.0.get(position).unwrap_or(&call.presence.1) {
            Presence::Given => Some(true),
            Presence::Absent => Some(false),
            Presence::As(position) => self.presence.get(*position).copied().flatten(),
            Presence::Unknown => None,
        }
    }
}

/// A statement with a call that is not inlined.
#[derive(Clone, Debug)]
pub(super) struct NotInlined {
    pub(super) site: CodeLine,
    /// The variables that the call may change through its arguments.
    pub(super) changes: Vec<DataVariableId>,
    pub(super) next: CodeNodeId,
}

pub(super) struct Assembly<'f> {
    pub(super) sources: &'f dyn Sources,
    file_numbers: FxHashMap<String, u32>,
    /// The size of the graph, in nodes, when the last READ was inlined.
    last_read: usize,
    pub(super) program: InlinedProgram,
    pub(super) known: FxHashMap<String, DataVariableId>,
    shared: Vec<DataVariableId>,
    in_progress: Vec<TargetKey>,
    /// The side effects of procedures, including those of their callees.
    pub(super) effects: FxHashMap<TargetKey, Rc<SideEffects>>,
    /// The direct side effects of procedures, and their callees.
    pub(super) own_effects: FxHashMap<TargetKey, Rc<(SideEffects, Vec<CallTarget>)>>,
    /// The procedures that are passed as arguments or assigned to pointers, and so may be called indirectly.
    pub(super) passed: Vec<CallTarget>,
    /// The indirect calls, which may call any procedure in `passed`.
    pub(super) indirect: Vec<(CodeNodeId, NotInlined)>,
    pub(super) unknown_calls: Vec<CodeNodeId>,
    /// The values that variables have when the program begins.
    initial: BTreeMap<DataVariableId, DataExpression>,
    /// The different layouts with which each COMMON block is declared, keyed by the block's name.
    pub(super) layouts: FxHashMap<String, FxHashSet<BlockLayout>>,
    in_blocks: Vec<(String, DataVariableId)>,
}

impl Assembly<'_> {
    /// Adds assignments of the variables' initial values before the program's first statement.
    fn begin(&mut self, entry: CodeNodeId) -> CodeNodeId {
        let site = self.program.nodes[entry].site;
        let mut entry = entry;
        for (variable, value) in std::mem::take(&mut self.initial) {
            entry = self.add(site, NodeKind::Assign(DataExpression::Variable(variable), value, entry));
        }
        entry
    }

    /// Preserves unit numbers across calls of unknown procedures, which are assumed not to touch the program's files.
    fn keep_units(&mut self) {
        let units = self.program.nodes.iter().filter_map(|node| match &node.kind {
            NodeKind::Read(read) => variable_of(read.unit.as_ref()?),
            NodeKind::Open(open) => variable_of(open.unit.as_ref()?),
            _ => None,
        });
        let units: FxHashSet<DataVariableId> = units.collect();
        self.shared.retain(|variable| !units.contains(variable));
    }

    /// Makes the variables of a COMMON block unknown if program units declare the block with different layouts.
    fn unshare_blocks(&mut self) {
        for (block, variable) in &self.in_blocks {
            if self.layouts.get(block).is_some_and(|layouts| layouts.len() > 1) {
                self.program.variables[variable.index()].is_opaque = true;
            }
        }
    }

    pub(super) fn add(&mut self, site: CodeLine, kind: NodeKind) -> CodeNodeId {
        self.program.nodes.push(CodeNode { site, kind });
        self.program.nodes.len() - 1
    }

    fn file(&mut self, path: &str) -> u32 {
        self.file_numbers.get(path).copied().unwrap_or_else(|| {
            let number = u32::try_from(self.program.files.len()).unwrap_or(u32::MAX);
            self.program.files.push(path.to_owned());
            self.file_numbers.insert(path.to_owned(), number);
            number
        })
    }

    /// Maps a line of a procedure's file, or of an included file, to the corresponding `CodeLine` of the inlined
    /// program.
    fn site(&mut self, procedure: &ProcedureCode, site: CodeLine) -> CodeLine {
        let path = usize::try_from(site.file).ok().filter(|&file| file > 0).and_then(|file| procedure.paths.get(file));
        CodeLine { file: self.file(path.unwrap_or(&procedure.path)), ..site }
    }

    /// Returns the prefix of the key that identifies a variable throughout the inlined program.
    fn key(procedure: &ProcedureCode, owner: &Owner, bindings: &[DummyMeaning]) -> String {
        let path = &procedure.path;
        match owner {
            Owner::Unit(scope) => format!("{path}#{}#", scope.raw()),
            Owner::Module(module) => format!("{module}::"),
            Owner::Common(block) => format!("/{block}/"),
            Owner::Dummy(position) => match bindings.get(*position) {
                Some(DummyMeaning::Alias(key)) => key.clone(),
                Some(DummyMeaning::Own) | None => format!("{path}#{}#{position}", procedure.scope.raw()),
            },
        }
    }

    /// Maps a variable of a procedure to the corresponding variable of the inlined program.
    pub(super) fn variable(
        &mut self,
        procedure: &ProcedureCode,
        code_variable: &CodeVariable,
        bindings: &[DummyMeaning],
    ) -> DataVariableId {
        let key = format!("{}{}", Self::key(procedure, &code_variable.owner, bindings), code_variable.path);
        if let Some(&existing_id) = self.known.get(&key) {
            if let Some(value) = &code_variable.initial {
                self.initial.entry(existing_id).or_insert_with(|| value.clone());
            }
            let existing_variable = &mut self.program.variables[existing_id.index()];
            // An array that is seen with other bounds has differently numbered elements.
            if code_variable.variable.is_opaque || !is_alike(existing_variable, &code_variable.variable) {
                existing_variable.is_opaque = true;
            }
            return existing_id;
        }
        let id = DataVariableId(u32::try_from(self.program.variables.len()).unwrap_or(u32::MAX));
        self.program.variables.push(code_variable.variable.clone());
        if code_variable.is_shared && !matches!(code_variable.owner, Owner::Dummy(_)) {
            self.shared.push(id);
        }
        self.known.insert(key, id);
        self.initial.extend(
            code_variable.initial.clone().or_else(|| self.initial_in_module(code_variable)).map(|value| (id, value)),
        );
        if let Owner::Common(block) = &code_variable.owner {
            self.in_blocks.push((block.clone(), id));
        }
        id
    }

    /// Returns the initial value of a module variable, as declared in its module.
    fn initial_in_module(&self, variable: &CodeVariable) -> Option<DataExpression> {
        let Owner::Module(module) = &variable.owner else { return None };
        self.sources.of_path(variable.module_file.as_ref()?)?.modules.get(module)?.initial.get(&variable.path).cloned()
    }

    /// Resolves the variables of a namelist group that `procedure` imports from a module and reads.
    fn used_group(&mut self, procedure: &ProcedureCode, group: &UsedGroup) -> Option<ReadForm> {
        let code = self.sources.of_path(&group.file)?;
        let module = code.modules.get(&group.module)?;
        let mut variables = module.groups.get(&group.name)?.clone();
        for member in &mut variables {
            member.variable = self.variable(procedure, &module.variables[member.variable.index()], &[]);
        }
        Some(ReadForm::Namelist(group.name.clone(), variables))
    }

    /// Adds the graph of a procedure and returns its entry node. `presence` says which dummy arguments are present, if
    /// known.
    fn procedure(
        &mut self,
        procedure: &ProcedureCode,
        bindings: &[DummyMeaning],
        presence: &[Option<bool>],
        after: CodeNodeId,
        outer: Option<&Outer>,
    ) -> CodeNodeId {
        self.file(&procedure.path);
        for (block, layout) in &procedure.blocks {
            self.layouts.entry(block.clone()).or_default().insert(layout.clone());
        }
        let mapped: Vec<DataVariableId> =
            procedure.variables.iter().map(|variable| self.variable(procedure, variable, bindings)).collect();
        let first = self.program.nodes.len();
        for node in &procedure.nodes {
            let site = self.site(procedure, node.site);
            self.add(site, NodeKind::Lost);
        }
        // The graph was built backwards.
        let mut reachable = in_order(&procedure.nodes, procedure.entry);
        reachable.sort_unstable_by(|left, right| right.cmp(left));
        for index in reachable {
            let node = &procedure.nodes[index];
            let frame = Activation { of: procedure, mapped: &mapped, bindings, presence, first, after, outer };
            let kind = self.node(frame, node);
            self.program.nodes[first + index].kind = kind;
            if let (NodeKind::Fail(_), Some(outer)) = (&node.kind, outer) {
                self.program.nodes[first + index].site = outer.site;
            }
        }
        first + procedure.entry
    }

    fn node(&mut self, frame: Activation<'_>, node: &CodeNode) -> NodeKind {
        let Activation { mapped, first, after, outer, .. } = frame;
        let relocate = |node: &CodeNodeId| first + node;
        let variable = |original: &DataVariableId| mapped.get(original.index()).copied().unwrap_or(*original);
        let expression = |original: &DataExpression| renamed(original, mapped);
        match &node.kind {
            NodeKind::Pass(next) => NodeKind::Pass(relocate(next)),
            NodeKind::Again(head) => NodeKind::Again(relocate(head)),
            NodeKind::Assign(target, value, next) => {
                NodeKind::Assign(expression(target), expression(value), relocate(next))
            }
            NodeKind::Allocate(array, bounds, next) => {
                let bounds = bounds.iter().map(|[lower, upper]| [expression(lower), expression(upper)]).collect();
                NodeKind::Allocate(variable(array), bounds, relocate(next))
            }
            NodeKind::Forget(variables, next) => {
                NodeKind::Forget(variables.iter().map(variable).collect(), relocate(next))
            }
            NodeKind::Branch(condition, then_node, else_node) => match expression(&frame.decided(condition)) {
                condition if condition.is_logical(true) => NodeKind::Pass(relocate(then_node)),
                condition if condition.is_logical(false) => NodeKind::Pass(relocate(else_node)),
                condition => NodeKind::Branch(condition, relocate(then_node), relocate(else_node)),
            },
            NodeKind::Do(do_loop) => {
                let mut do_loop = do_loop.clone();
                (do_loop.variable, do_loop.lower, do_loop.upper) =
                    (variable(&do_loop.variable), expression(&do_loop.lower), expression(&do_loop.upper));
                (do_loop.body, do_loop.after) = (relocate(&do_loop.body), relocate(&do_loop.after));
                NodeKind::Do(do_loop)
            }
            NodeKind::Read(read) => {
                let mut read = read.clone();
                read.unit = read.unit.as_ref().map(expression);
                read.items = read.items.iter().map(|item| renamed_item(item, mapped)).collect();
                if let ReadForm::Namelist(_, variables) = &mut read.form {
                    variables
                        .iter_mut()
                        .for_each(|member: &mut GroupVariable| member.variable = variable(&member.variable));
                }
                read.next = relocate(&read.next);
                (read.end, read.error) = (read.end.as_ref().map(relocate), read.error.as_ref().map(relocate));
                if let ReadForm::UsedNamelist(group) = &read.form {
                    read.form = self.used_group(frame.of, group).unwrap_or_else(|| {
                        let site = self.site(frame.of, node.site);
                        read.next = self.add(site, NodeKind::Forget(Vec::new(), read.next));
                        self.unknown_calls.push(read.next);
                        UNKNOWN_GROUP
                    });
                }
                if read.is_internal {
                    let site = self.site(frame.of, node.site);
                    let branch =
                        |after, handler| self.add(site, NodeKind::Branch(DataExpression::Unknown, handler, after));
                    let after = [read.end, read.error].into_iter().flatten().fold(read.next, branch);
                    return NodeKind::Forget(defined_variables(&read), after);
                }
                if !matches!(read.form, ReadForm::Other(_)) {
                    self.last_read = self.program.nodes.len();
                }
                NodeKind::Read(read)
            }
            NodeKind::Open(open) => {
                let mut open = open.clone();
                open.unit = open.unit.as_ref().map(expression);
                open.file = open.file.as_ref().map(expression);
                open.new_unit = open.new_unit.as_ref().map(variable);
                open.next = relocate(&open.next);
                NodeKind::Open(open)
            }
            NodeKind::Position(unit, positioning, next) => {
                NodeKind::Position(expression(unit), *positioning, relocate(next))
            }
            NodeKind::Call(call) => self.call(frame, call, node.site),
            NodeKind::Fail(message) => match outer {
                // The message of the call takes precedence over a numeric STOP code.
                Some(outer) if !outer.message.is_empty() && is_code(message) => NodeKind::Fail(outer.message.clone()),
                _ => NodeKind::Fail(message.clone()),
            },
            NodeKind::Stop => NodeKind::Stop,
            NodeKind::Return => NodeKind::Pass(after),
            NodeKind::Lost => NodeKind::Lost,
        }
    }

    fn call(&mut self, frame: Activation<'_>, call: &Invocation, site: CodeLine) -> NodeKind {
        let Activation { of: caller, mapped, first, outer, .. } = frame;
        let next = first + call.next;
        let site = self.site(caller, site);
        let renamed: Vec<DataVariableId> =
            call.changes.iter().filter_map(|variable| mapped.get(variable.index())).copied().collect();
        let targets = self.targets(&call.callee);
        let result = call.result.map(|result| self.add(site, NodeKind::Forget(vec![mapped[result.index()]], next)));
        let not_inlined = NotInlined { site, changes: renamed, next: result.unwrap_or(next) };
        if self.is_separate(&call.callee) {
            return NodeKind::Lost;
        }
        let target = match (call.kind, targets.as_slice()) {
            (CallKind::Indirect, _) => return self.indirect(not_inlined),
            (CallKind::Passed, []) => return NodeKind::Pass(next),
            (CallKind::Call | CallKind::Reference, []) => {
                // It may change every variable that it can access, and is assumed to read nothing.
                if !call.written.is_empty() && !self.program.not_given.contains(&call.written) {
                    self.program.not_given.push(call.written.clone());
                }
                return self.forget(not_inlined, true);
            }
            (CallKind::Call, [target]) if !target.is_entry => target.clone(),
            (CallKind::Call | CallKind::Reference | CallKind::Passed, _) => {
                return self.not_inlined(&targets, call.kind, not_inlined);
            }
        };
        let callee = target.procedure();
        let reads = self.effects(&target).reads;
        let is_far = self.program.nodes.len() > self.last_read + NEAR;
        let is_too_much = limits::reached!(MAX_DEPTH, self.in_progress.len() >= MAX_DEPTH)
            || self.in_progress.contains(&target.key())
            || limits::exceeds!(self.program.nodes.len() + callee.nodes.len(), MAX_NODES)
            || is_far && !reads;
        if is_too_much {
            return self.not_inlined(&targets, call.kind, not_inlined);
        }
        let mut call_context = outer.cloned().unwrap_or(Outer { site, message: String::new() });
        if !call.message.is_empty() {
            call_context.message.clone_from(&call.message);
        }
        let outer = if reads { outer } else { Some(&call_context) };
        let (inner, values, copy_outs) = self.bind(frame, callee, call);
        let mut after = next;
        if let Some(variable) = call.result {
            let result = callee.result.map(|result| self.variable(callee, &callee.variables[result.index()], &inner));
            let value = result.map_or(DataExpression::Unknown, DataExpression::Variable);
            after = self.add(site, NodeKind::Assign(DataExpression::Variable(mapped[variable.index()]), value, after));
        }
        // For a partly passed variable, only an element passed to a scalar dummy argument is copied back.
        let is_result = |variable: DataVariableId| {
            let is_of = |argument: &&ActualArgument| matches!(argument, ActualArgument::Value(reference) if variable_of(reference).is_some_and(|base_variable| mapped[base_variable.index()] == variable));
            copy_outs.iter().filter(|(reference, _)| variable_of(reference) == Some(variable)).count()
                >= call.arguments.iter().filter(is_of).count().max(1)
        };
        let parts = call.parts.iter().filter_map(|variable| mapped.get(variable.index())).copied();
        let parts: Vec<DataVariableId> = parts.filter(|&variable| !is_result(variable)).collect();
        if !parts.is_empty() {
            after = self.add(site, NodeKind::Forget(parts, after));
        }
        for (reference, value) in copy_outs {
            after = self.add(site, NodeKind::Assign(reference, value, after));
        }
        let presence: Vec<Option<bool>> = (0..callee.dummies).map(|index| frame.presence_of(call, index)).collect();
        self.in_progress.push(target.key());
        let mut entry = self.procedure(callee, &inner, &presence, after, outer);
        self.in_progress.pop();
        // Local variables start undefined, unless they have an initial value and are therefore saved.
        let locals: Vec<DataVariableId> = callee
            .variables
            .iter()
            .filter(|variable| !variable.is_shared && variable.initial.is_none())
            .map(|variable| self.variable(callee, variable, &inner))
            .collect();
        for (variable, value) in values {
            entry = self.add(site, NodeKind::Assign(DataExpression::Variable(variable), value, entry));
        }
        if !locals.is_empty() {
            entry = self.add(site, NodeKind::Forget(locals, entry));
        }
        NodeKind::Pass(entry)
    }

    /// Binds the arguments of a call. Returns the binding of each dummy argument, the copy-in assignments and the
    /// copy-out assignments.
    #[allow(clippy::type_complexity, reason = "three lists")]
    fn bind(
        &mut self,
        frame: Activation<'_>,
        callee: &ProcedureCode,
        call: &Invocation,
    ) -> (Vec<DummyMeaning>, Vec<(DataVariableId, DataExpression)>, Vec<(DataExpression, DataExpression)>) {
        let Activation { of: caller, mapped, bindings, .. } = frame;
        let mut inner = Vec::new();
        for position in 0..callee.dummies {
            inner.push(match call.arguments.get(position) {
                Some(ActualArgument::Variable(owner, path)) => {
                    DummyMeaning::Alias(format!("{}{path}", Self::key(caller, owner, bindings)))
                }
                _ => DummyMeaning::Own,
            });
        }
        let (mut values, mut copy_outs) = (Vec::new(), Vec::new());
        for (position, argument) in call.arguments.iter().enumerate() {
            let ActualArgument::Value(value) = argument else { continue };
            let is_whole_dummy =
                |variable: &&CodeVariable| variable.owner == Owner::Dummy(position) && variable.path.is_empty();
            let Some(dummy) = callee.variables.iter().find(is_whole_dummy) else { continue };
            if !dummy.variable.bounds.is_empty() {
                continue;
            }
            let dummy = self.variable(callee, dummy, &inner);
            let value = renamed(value, mapped);
            if matches!(value, DataExpression::Element(..)) {
                copy_outs.push((value.clone(), DataExpression::Variable(dummy)));
            }
            values.push((dummy, value));
        }
        (inner, values, copy_outs)
    }
}

/// Returns whether the message of a STOP is only a number.
fn is_code(message: &str) -> bool {
    message.bytes().all(|byte| byte.is_ascii_digit())
}

impl InlinedProgram {
    /// Returns the reachable nodes, in topological order apart from loops.
    pub(crate) fn order(&self) -> Vec<CodeNodeId> {
        in_order(&self.nodes, self.entry)
    }
}
