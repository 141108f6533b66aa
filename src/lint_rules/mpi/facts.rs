//! Summarises the calls of each procedure, and the copies through which a variable may get a datatype.

use std::cell::OnceCell;
use std::hash::{BuildHasher, Hash};

use camfort_project::program::InitialValues;
use camfort_project::workspace::FileView;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ScopeKind, SymbolId, SymbolKind};
use camfort_syntax::forms::{as_reference, unparenthesised};
use camfort_syntax::visit::{Access, walk_references, walk_subexpressions};
use camfort_syntax::{DummyArgument, Expression, Name, Reference, StatementId, StatementKind, UnitKind};
use oxc_index::IndexVec;
use rustc_hash::{FxBuildHasher, FxHashSet};
use serde::{Deserialize, Serialize};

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
    /// Each variable with a name whose value it gets. That name may be a datatype.
    pub(super) copies: FxHashSet<(Key, Key)>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Call {
    pub callee: Key,
    /// The keyword and the variable of each argument, if it has them.
    pub arguments: Vec<(Option<Key>, Option<Key>)>,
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
                names.module_entity(tree, id).map_or_else(local_key, key)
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
    let is_detailed = names.symbols().any(|symbol| text(symbol.name).starts_with("mpi_"));
    let mut units = vec![ProcedureFacts::default(); tree.units.len()];
    let reader = FactReader { view, keys: Keys::new(view), is_detailed };
    let keys = &reader.keys;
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
            facts.copies.extend(renames.map(|(local, remote)| (key(text(local.name)), key(text(remote.name)))));
        }
        reader.record_statement(id, facts);
    }
    units.push(reader.declaration_facts());
    units
}

struct FactReader<'t> {
    view: &'t FileView<'t>,
    keys: Keys<'t>,
    /// Whether local variables and initial values are followed, as they are in a file with MPI names.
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
            // A formula such as MERGE may give any of the names in it.
            let Some((statement, value)) = initial_values.variable_value(id) else { continue };
            walk_subexpressions(value, &mut |operand| {
                let source = self.keys.variable_key(statement, operand);
                facts.copies.extend(source.map(|source| (self.keys.symbol_key(id), source)));
            });
        }
        facts
    }

    fn record_statement(&self, id: StatementId, facts: &mut ProcedureFacts) {
        let (tree, names) = (self.view.tree(), self.view.names());
        let kind = &tree.statements[id].kind;
        walk_references(&tree.names, kind, &mut |reference, access| {
            let Some(symbol_id) = names.symbol_at(id, reference.parts[0].name.name) else { return };
            let symbol = names.symbol(symbol_id);
            if access == Access::Called || is_procedure(&symbol.kind) {
                facts.calls.push(self.call(id, reference));
            }

            let is_followed = self.is_detailed || symbol.use_associated || symbol.in_common || symbol.is_dummy;
            if access == Access::Assigned
                && is_followed
                && let StatementKind::Assignment { value, .. } = kind.executed_statement()
                && let Some(source) = self.keys.variable_key(id, unparenthesised(value))
            {
                facts.copies.insert((self.keys.symbol_key(symbol_id), source));
            }
        });
    }

    fn call(&self, id: StatementId, call: &Reference) -> Call {
        let names = &self.view.tree().names;
        let keywords = call.arguments().map(|argument| Some(key(names.text(argument.keyword?.name))));
        let variables = call.arguments().map(|argument| self.keys.variable_key(id, argument.expression()?));
        Call { callee: self.keys.callee_key(id, call), arguments: keywords.zip(variables).collect() }
    }
}
