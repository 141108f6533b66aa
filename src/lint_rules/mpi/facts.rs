//! Summarises the calls of each procedure, and its use of variables.

use std::cell::{LazyCell, OnceCell};
use std::hash::{BuildHasher, Hash};
use std::ops::Range;

use camfort_diagnostics::Location;
use camfort_project::program::{InitialValues, is_named_like_stop, variable_name};
use camfort_project::workspace::FileView;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ScopeKind, SymbolId, SymbolKind};
use camfort_semantics::procedures::{HiddenText, namelist_members, transferred_namelist};
use camfort_syntax::IoOperation::{Flush, Print, Write};
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{
    DoControl, DummyArgument, Expression, ExpressionKind, LiteralKind, Name, Reference, StatementId, StatementKind,
    UnitKind, construct_part, intrinsics,
};
use oxc_index::{IndexVec, index_vec};
use rustc_hash::{FxBuildHasher, FxHashMap};
use serde::{Deserialize, Serialize};

use super::ranks::{is_named_like_rank, rank_selectors, walk_guards};

/// The maximum number of statements in a construct whose condition is traced to the variables that it sets.
const MAX_CONTROLLED_STATEMENTS: usize = 24;

/// A hash that identifies a variable, a procedure or a keyword in the whole program.
pub(super) type Key = u64;

pub(super) fn key(identity: impl Hash) -> Key {
    FxBuildHasher.hash_one(identity)
}

/// The facts about one program unit.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct ProcedureFacts {
    pub(super) name: String,
    pub(super) has_host: bool,
    /// The keyword and the variable of each dummy argument.
    pub(super) dummies: Vec<(Key, Key)>,
    /// The generic names that the unit declares, each with one of its specific procedures.
    pub(super) generics: Vec<(Key, Key)>,
    pub(super) calls: Vec<Call>,
    /// The roles of variables, each with the index of the last statement that gives it.
    pub(super) roles: FxHashMap<(Key, VariableRole), usize>,
    pub(super) namelist_reads: Vec<NamelistRead>,
    /// Variables that are not named like ranks, each with statements that only one rank executes if it is a rank.
    pub(super) guards: Vec<(Key, Range<usize>)>,
}

impl ProcedureFacts {
    /// Returns each variable with a name that it [holds](VariableRole::Holds).
    pub(super) fn copies(&self) -> impl Iterator<Item = (Key, Key)> {
        let roles = self.roles.keys();
        roles.filter_map(
            |&(variable, role)| if let VariableRole::Holds(source) = role { Some((variable, source)) } else { None },
        )
    }
}

/// An action on a variable, other than passing it to a subroutine. All ranks perform it, unless stated otherwise.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum VariableRole {
    Used,
    /// The value is used to compute this other variable, or the argument in this [slot](Call::slots).
    Feeds(Key),
    /// The variable gets a value that is not a constant default, or may get one through its address.
    Defined,
    /// The variable gets the value of this name, which may be a datatype or a rank, or tests it for one value.
    Holds(Key),
    /// The variable is a flag that only one rank sets to `.true.`.
    RaisedByOneRank,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Call {
    pub statement: usize,
    pub callee: Key,
    /// The keyword and the variable of each argument, if it has them.
    pub arguments: Vec<(Option<Key>, Option<Key>)>,
    pub is_root_only: bool,
    pub is_named_broadcast: bool,
}

impl Call {
    /// Returns the *slot* of each argument, which identifies the dummy argument by keyword or position.
    pub(super) fn slots(&self) -> impl Iterator<Item = Key> {
        (0..).zip(&self.arguments).map(|(position, (keyword, _))| key((self.callee, keyword.unwrap_or(position))))
    }
}

/// A READ of a namelist group.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct NamelistRead {
    pub statement: usize,
    pub location: Location,
    pub is_root_only: bool,
    pub members: Vec<NamelistMember>,
}

/// A variable in a NAMELIST statement.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct NamelistMember {
    pub key: Key,
    pub name: String,
    pub location: Location,
}

/// The keys of the names in a file.
pub(super) struct Keys<'t> {
    view: &'t FileView<'t>,
    by_symbol: IndexVec<SymbolId, OnceCell<Key>>,
}

impl<'t> Keys<'t> {
    pub(super) fn new(view: &'t FileView<'t>) -> Self {
        Keys { view, by_symbol: view.names().symbols().map(|_| OnceCell::new()).collect() }
    }

    fn symbol_key(&self, id: SymbolId) -> Key {
        *self.by_symbol[id].get_or_init(|| {
            let (tree, names) = (self.view.tree(), self.view.names());
            let (id, symbol) = (canonical_symbol(names, id), names.symbol(canonical_symbol(names, id)));
            let text = tree.names.text(symbol.name);
            if is_procedure(&symbol.kind) {
                key(names.origin(tree, id).map_or(text, |origin| origin.name))
            } else if symbol.in_common || text.starts_with("mpi_") && !symbol.is_dummy {
                key(text)
            } else {
                let unit = names.scope_kind(symbol.scope);
                let unit = if let ScopeKind::Unit(unit_id) = unit { tree.unit_name(unit_id) } else { None };
                let local_key = || key((self.view.path().as_os_str(), unit.map(|name| tree.names.text(name)), text));
                symbol.use_associated.then(|| variable_name(tree, names, id)).flatten().map_or_else(local_key, key)
            }
        })
    }

    fn name_key(&self, id: StatementId, name: Name) -> Option<Key> {
        self.view.names().symbol_at(id, name).map(|symbol| self.symbol_key(symbol))
    }

    /// Returns the key of the whole variable that an expression designates a part of.
    pub(super) fn variable_key(&self, id: StatementId, expression: &Expression) -> Option<Key> {
        self.name_key(id, as_reference(expression)?.parts[0].name.name)
    }

    /// Returns the key of a called procedure. For a type-bound call, this is the key of the object.
    pub(super) fn callee_key(&self, id: StatementId, call: &Reference) -> Key {
        self.name_key(id, call.parts[0].name.name).unwrap_or_default()
    }
}

fn is_procedure(kind: &SymbolKind) -> bool {
    use SymbolKind::{ExternalProcedure, Function, Generic, Subroutine};
    matches!(kind, Function { .. } | Subroutine { .. } | Generic { .. } | ExternalProcedure)
}

pub(super) fn collect(view: &FileView<'_>) -> Vec<ProcedureFacts> {
    let (tree, names) = (view.tree(), view.names());
    let text = |name| tree.names.text(name);
    let mut symbols = names.symbols();
    let is_detailed =
        symbols.any(|symbol| matches!(symbol.kind, SymbolKind::Namelist) || text(symbol.name).starts_with("mpi_"));
    let mut units = vec![ProcedureFacts::default(); tree.units.len()];
    let (keys, mut root_only) = (Keys::new(view), index_vec![false; tree.statements.len()]);
    walk_guards(tree, &mut |operand, id, guarded_range| {
        if is_named_like_rank(tree, operand) {
            root_only[guarded_range].raw.fill(true);
        } else if let Some((unit, variable)) =
            tree.unit_of[id].zip(as_name(operand).and_then(|name| keys.name_key(id, name)))
        {
            units[unit.index()].guards.push((variable, guarded_range.start.index()..guarded_range.end.index()));
        }
    });
    let reader = FactReader { view, keys, root_only, is_detailed };
    let (keys, hidden_text) = (&reader.keys, LazyCell::new(|| HiddenText::new(tree)));
    for (id, statement) in tree.statements.iter_enumerated() {
        let Some(unit) = tree.unit_of[id] else { continue };
        let (facts, kind) = (&mut units[unit.index()], statement.kind.executed_statement());
        if tree.units[unit].kind == UnitKind::InterfaceBody {
            continue;
        } else if id == tree.units[unit].first {
            facts.has_host = tree.units[unit].parent.is_some();
            facts.name = tree.unit_name(unit).map_or("main program", text).to_owned();
            let dummies = tree.subprogram(unit).into_iter().flat_map(|subprogram| &subprogram.dummies);
            facts.dummies.extend(dummies.map_while(|dummy| {
                let DummyArgument::Name(dummy) = dummy else { return None };
                Some((key(text(dummy.name)), keys.name_key(tree.units[unit].last, dummy.name)?))
            }));
        } else if let StatementKind::Use { items, .. } = kind {
            let renames =
                items.iter().filter_map(|item| Some((item.local.identifier(), item.remote.as_ref()?.identifier())));
            let roles =
                renames.map(|(local, remote)| (key(text(local.name)), VariableRole::Holds(key(text(remote.name)))));
            facts.roles.extend(roles.map(|role| (role, id.index())));
        } else if let StatementKind::InputOutput(transfer) = kind
            && let Some(group) =
                transferred_namelist(tree, names, id, transfer).filter(|_| transfer.operation.is_input())
        {
            let members = namelist_members(tree, names, id, group).into_iter().filter_map(|(member, span)| {
                let symbol = names.symbol(member);
                let is_aliased = symbol.may_have_aliases() || symbol.is_dummy;
                let is_visible = !is_aliased && !hidden_text.may_hide(symbol.name, id, tree.units[unit].last);
                is_visible.then(|| NamelistMember {
                    key: keys.symbol_key(member),
                    name: text(symbol.name).to_owned(),
                    location: Location::from_span(view.texts(), span),
                })
            });
            let (members, location) = (Vec::from_iter(members), Location::from_span(view.texts(), statement.span));
            // Earlier statements only set and use the defaults.
            for member in &members {
                facts.roles.remove(&(member.key, VariableRole::Used));
                facts.roles.remove(&(member.key, VariableRole::Defined));
            }
            let is_root_only = reader.root_only[id];
            facts.namelist_reads.push(NamelistRead { statement: id.index(), location, is_root_only, members });
        }
        if let Some(flag) = reader.raised_flag(id).filter(|_| reader.root_only[id]) {
            facts.roles.insert((flag, VariableRole::RaisedByOneRank), id.index());
        }
        reader.record_statement(id, facts);
    }
    units.push(reader.declaration_facts());
    units
}

struct FactReader<'t> {
    view: &'t FileView<'t>,
    keys: Keys<'t>,
    root_only: IndexVec<StatementId, bool>,
    /// Whether local variables and assignments are followed. They matter only beside namelists and MPI calls.
    is_detailed: bool,
}

impl FactReader<'_> {
    /// Returns the generic names and initial values of the file, as the facts of a unit without a name.
    fn declaration_facts(&self) -> ProcedureFacts {
        let (tree, names, mut facts) = (self.view.tree(), self.view.names(), ProcedureFacts::default());
        let initial_values = if self.is_detailed { InitialValues::new(tree, names) } else { InitialValues::default() };
        for (id, symbol) in
            self.keys.by_symbol.indices().zip(names.symbols()).filter(|(_, symbol)| symbol.declaration_span.is_some())
        {
            if let SymbolKind::Generic { specifics, .. } = &symbol.kind {
                facts.generics.extend(specifics.iter().map(|specific| (self.keys.symbol_key(id), key(specific))));
            }
            let value = initial_values
                .variable_value(id)
                .and_then(|(statement, value)| self.keys.variable_key(statement, value));
            facts.roles.extend(value.map(|value| ((self.keys.symbol_key(id), VariableRole::Holds(value)), 0)));
        }
        facts
    }

    /// Returns the variable that a statement sets to `.true.`.
    fn raised_flag(&self, id: StatementId) -> Option<Key> {
        let kind = self.view.tree().statements[id].kind.executed_statement();
        let StatementKind::Assignment { target, value } = kind else { return None };
        let is_true =
            matches!(&value.kind, ExpressionKind::Literal(literal) if literal.kind == LiteralKind::Logical(true));
        self.keys.name_key(id, target.as_name().filter(|_| is_true)?.name)
    }

    fn record_statement(&self, id: StatementId, facts: &mut ProcedureFacts) {
        let (tree, names, is_root_only) = (self.view.tree(), self.view.names(), self.root_only[id]);
        let (kind, targets) = (&tree.statements[id].kind, LazyCell::new(|| self.assigned_variables(id)));
        // `arguments` has the span and the slot of each actual argument so far. That of an inquiry has no slot.
        let (mut pending_target, mut arguments) = (None, Vec::new());
        walk_references(&tree.names, kind, &mut |reference, access| {
            let name = reference.parts[0].name;
            let Some(symbol_id) = names.symbol_at(id, name.name) else { return };
            let (symbol, text) = (names.symbol(symbol_id), tree.names.text(name.name));
            let mut spans =
                reference.arguments().map(|argument| argument.expression().map_or(name.span, |value| value.span));
            if access == Access::Called || is_procedure(&symbol.kind) {
                let call = self.record_call(id, reference, facts);
                arguments.extend(spans.zip(call.slots().map(Some)));
                facts.calls.push(call);
            } else if matches!(symbol.kind, SymbolKind::Intrinsic) {
                let is_inquiry = intrinsics::function(text).is_some_and(intrinsics::Intrinsic::is_inquiry);
                return arguments.extend(spans.next().filter(|_| is_inquiry).map(|span| (span, None)));
            }
            if is_root_only {
                return;
            }
            let mut add = |variable, role| _ = facts.roles.insert((self.keys.symbol_key(variable), role), id.index());
            let is_constant = matches!(symbol.kind, SymbolKind::Parameter(_)) || text.starts_with("mpi_");
            if let Some(target) = pending_target.take_if(|target| !is_constant && *target != symbol_id) {
                add(target, VariableRole::Defined);
            }
            let argument = || arguments.iter().rfind(|(span, _)| (span.start..span.end).contains(&name.span.start));
            match access {
                _ if !(self.is_detailed || symbol.use_associated || symbol.in_common || symbol.is_dummy) => {}
                Access::Assigned => {
                    pending_target = Some(symbol_id);
                    let StatementKind::Assignment { value, .. } = kind.executed_statement() else { return };
                    let is_certain = tree.construct_of[id].is_none() && kind.action().is_none();
                    let is_reset = reference.as_name().is_some() && matches!(value.kind, ExpressionKind::Literal(_));
                    if is_certain && is_reset && !facts.namelist_reads.is_empty() {
                        add(symbol_id, VariableRole::Defined);
                    }
                    let operands = rank_selectors(value, true).into_iter();
                    let sources = operands.filter_map(|operand| self.keys.variable_key(id, operand));
                    sources.for_each(|source| add(symbol_id, VariableRole::Holds(source)));
                }
                Access::Input => add(symbol_id, VariableRole::Defined),
                Access::Read | Access::Selector if !is_constant => match (argument(), &*targets) {
                    (Some((_, slot)), _) => slot.iter().for_each(|&slot| add(symbol_id, VariableRole::Feeds(slot))),
                    (None, Some(targets)) => {
                        targets.iter().for_each(|&target| add(symbol_id, VariableRole::Feeds(target)))
                    }
                    (None, None) => add(symbol_id, VariableRole::Used),
                },
                _ => {}
            }
        });
    }

    fn record_call(&self, id: StatementId, call: &Reference, facts: &mut ProcedureFacts) -> Call {
        let (tree, names) = (self.view.tree(), self.view.names());
        let name = call.parts.last().map_or("", |part| tree.names.text(part.name.name));
        let is_named_broadcast = name.contains("bcast") || name.contains("broadcast");
        let keywords = call.arguments().map(|argument| Some(key(tree.names.text(argument.keyword?.name))));
        let arguments =
            keywords.zip(call.arguments().map(|argument| self.keys.variable_key(id, argument.expression()?))).collect();
        let argument = |position| call.arguments().nth(position)?.expression();
        // A variable in COMMON with a count other than 1 may stand for the rest of its block.
        if is_named_broadcast
            && let Some(first) = argument(0).and_then(as_reference).map(|reference| reference.parts[0].name.name)
            && names.symbol_at(id, first).is_some_and(|symbol| names.symbol(symbol).in_common)
            && argument(1).is_some_and(|count| names.integer_constant(tree, id, count) != Some(1))
        {
            for statement in &tree.statements {
                let StatementKind::Common(blocks) = &statement.kind else { continue };
                let members = blocks.iter().map(|block| block.entities.iter().map(|entity| entity.name.name));
                let rest = members.flat_map(|members| members.skip_while(|&member| member != first));
                facts.roles.extend(rest.map(|member| ((key(tree.names.text(member)), VariableRole::Defined), 0)));
            }
        }
        let (callee, is_root_only) = (self.keys.callee_key(id, call), self.root_only[id]);
        Call { statement: id.index(), callee, arguments, is_root_only, is_named_broadcast }
    }

    /// Returns the variables that a statement, or the construct that it controls, assigns on all ranks. Returns `None`
    /// if there may be another effect than these assignments, output and stopping.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement may have any effect")]
    fn assigned_variables(&self, id: StatementId) -> Option<Vec<Key>> {
        let (tree, names, mut targets) = (self.view.tree(), self.view.names(), Vec::new());
        let local_key = |target: &Reference| {
            let symbol = names.symbol_at(id, target.parts[0].name.name).filter(|_| self.is_detailed)?;
            (!names.symbol(symbol).is_dummy && !names.symbol(symbol).is_result).then(|| self.keys.symbol_key(symbol))
        };
        let construct = tree.construct_of[id].map(|construct| &tree.constructs[construct]);
        let controlled_construct = construct.filter(|construct| construct.headers.binary_search(&id).is_ok());
        let (mut first, mut last) = (id, controlled_construct.map_or(id, |construct| construct.last));
        // The test of a search loop controls the whole loop and its variable.
        let search_loop =
            construct.filter(|_| matches!(tree.statements[id].kind.executed_statement(), StatementKind::Exit(None)));
        if let Some(search_loop) = search_loop {
            (first, last) = (*search_loop.headers.first()?, search_loop.last);
            let StatementKind::Do { control: DoControl::Counted { variable, .. }, .. } = &tree.statements[first].kind
            else {
                return None;
            };
            targets.push(local_key(variable)?);
        }
        let stops = |name| is_named_like_stop(tree.names.text(name));
        let mut statements = (first.index()..=last.index()).map(StatementId::new).filter(|&id| !self.root_only[id]);
        for id in statements.by_ref().take(MAX_CONTROLLED_STATEMENTS) {
            match tree.statements[id].kind.executed_statement() {
                StatementKind::Call { procedure, .. } if stops(procedure.parts[0].name.name) => {}
                StatementKind::Assignment { target, .. } => targets.push(local_key(target)?),
                StatementKind::Exit(None) if search_loop.is_some() => {}
                StatementKind::InputOutput(transfer) if matches!(transfer.operation, Write | Print | Flush) => {}
                StatementKind::Stop { .. } | StatementKind::Do { .. } | construct_part!() => {}
                _ => return None,
            }
        }
        statements.next().is_none().then_some(targets)
    }
}
