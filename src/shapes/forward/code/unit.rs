//! The properties of a unit that are known before it is executed.

use std::cell::OnceCell;

use camfort_project::program::FileVariables;
use camfort_semantics::flow::{FlowPosition, UnitFlow, canonical_symbol, ends_program, selector_of};
use camfort_semantics::names::{BaseType, GlobalName, Resolved, ScopeKind, Storage, SymbolId, SymbolKind};
use camfort_semantics::procedures::dummy_symbols;
use camfort_semantics::values::ArrayKey;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Argument, ExpressionKind, Reference, StatementId, StatementKind, Tree, declarative};
use rustc_hash::{FxHashMap, FxHashSet};

use super::called::StatementCalls;
use super::mentioned::{KeyRange, MentionedVariables};
use crate::forward::store::EntryVariable;
use crate::forward::summary::Callees;

/// The code of a unit: its statements, variables and calls. It does not change during symbolic execution.
pub struct UnitCode<'t> {
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    /// The control flow and data flow of the unit.
    pub flow: &'t UnitFlow,
    /// The declared arrays and initial values of the file, and the variables that internal procedures may change.
    pub file: &'t FileVariables<'t>,
    /// The summaries of the unit's callees.
    pub callees: &'t dyn Callees,
    /// The unit's dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// The scalars and arrays that the unit mentions.
    pub mentioned: MentionedVariables,
    /// The sorted positions of calls that may end the program, according to the known summaries.
    pub stopping_calls: Vec<FlowPosition>,
    /// The associate names, each with the variable or component that it denotes.
    pub(super) associations: Vec<(SymbolId, ArrayKey)>,
    /// The variables that may be arguments of functions whose declarations are missing.
    pub(super) passed_to_undeclared: OnceCell<FxHashSet<SymbolId>>,
    /// The calls of each statement that has any.
    calls: FxHashMap<StatementId, StatementCalls<'t>>,
    no_calls: StatementCalls<'t>,
    shared_variables: OnceCell<Vec<SharedVariable>>,
    /// The mentioned variables that have a program-wide name.
    globals: OnceCell<FxHashMap<GlobalName, SymbolId>>,
}

/// A variable that the unit mentions and that other procedures may change.
pub struct SharedVariable {
    pub symbol: SymbolId,
    /// The keys of the variable and of its components.
    pub parts: KeyRange,
    pub storage: Storage,
}

impl<'t> UnitCode<'t> {
    /// Collects the variables and the calls of a unit.
    pub fn new(
        tree: &'t Tree,
        resolved: &'t Resolved,
        flow: &'t UnitFlow,
        file: &'t FileVariables<'t>,
        callees: &'t dyn Callees,
    ) -> Self {
        let mut code = UnitCode {
            tree,
            resolved,
            flow,
            file,
            callees,
            dummies: dummy_symbols(tree, resolved, flow.unit),
            mentioned: MentionedVariables::new(tree, resolved, flow),
            stopping_calls: Vec::new(),
            associations: Vec::new(),
            passed_to_undeclared: OnceCell::new(),
            calls: FxHashMap::default(),
            no_calls: StatementCalls::default(),
            shared_variables: OnceCell::new(),
            globals: OnceCell::new(),
        };
        let associations = code.mentioned.symbols().filter_map(|name| {
            let (id, selector) = selector_of(tree, resolved, name)?;
            let ExpressionKind::Reference(reference) = &selector.kind else { return None };
            Some((name, code.key_of(id, reference)?))
        });
        code.associations = associations.collect();
        for (position, &id) in flow.statements.iter_enumerated() {
            let Some(calls) = code.collect_calls(position) else { continue };
            if calls.has_stop() {
                code.stopping_calls.push(position);
            }
            code.calls.insert(id, calls);
        }
        code
    }

    pub fn calls(&self, id: StatementId) -> &StatementCalls<'t> {
        self.calls.get(&id).unwrap_or(&self.no_calls)
    }

    /// Returns whether a statement is a declaration that neither calls nor defines anything.
    pub fn is_inert(&self, position: FlowPosition) -> bool {
        let id = self.flow.statements[position];
        let kind = &self.tree.statements[id].kind;
        matches!(kind, declarative!())
            && !matches!(kind, StatementKind::Entry { .. })
            && !self.calls.contains_key(&id)
            && !self.mentioned.with_doubtful_names.contains(&id)
            && self.flow.effects.definitions_at(position).is_empty()
    }

    /// Returns the mentioned variables that other procedures may change.
    pub fn shared_variables(&self) -> &[SharedVariable] {
        self.shared_variables.get_or_init(|| {
            let is_variable =
                |&symbol: &SymbolId| !matches!(self.resolved.symbol(symbol).kind, SymbolKind::Parameter(_));
            let variable = |symbol: SymbolId| SharedVariable {
                symbol,
                parts: self.mentioned.parts(&ArrayKey::new(symbol, &[])),
                storage: self.resolved.storage(self.tree, symbol),
            };
            let symbols = self.mentioned.symbols().filter(|&symbol| self.is_shared(symbol));
            symbols.filter(is_variable).map(variable).collect()
        })
    }

    /// Returns whether a variable cannot change under another name: it is not VOLATILE, equivalenced, a pointer or a
    /// target.
    pub fn is_unaliased(&self, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        !(variable.may_have_aliases() || variable.is_volatile)
    }

    /// Returns the rank of an array that is not a component.
    pub fn rank_of(&self, key: &ArrayKey) -> Option<u8> {
        if !key.components.is_empty() {
            return None;
        }
        self.resolved.symbol(key.symbol).shape.as_ref().map(|shape| shape.rank)
    }

    /// Returns how callers identify a variable: by argument position, by program-wide name, or not at all.
    pub fn root(&self, symbol: SymbolId) -> EntryVariable {
        if let Some(position) = self.dummies.iter().position(|dummy| *dummy == Some(symbol)) {
            return EntryVariable::Dummy(position);
        }
        self.resolved.global_name(self.tree, symbol).map_or(EntryVariable::Local, EntryVariable::Global)
    }

    /// Returns the symbol of the variable with a program-wide name, if this unit mentions the variable.
    pub fn global_symbol(&self, name: &GlobalName) -> Option<SymbolId> {
        let globals = self.globals.get_or_init(|| {
            let mut globals = FxHashMap::default();
            for symbol in self.mentioned.symbols() {
                if let EntryVariable::Global(name) = self.root(symbol) {
                    globals.entry(name).or_insert(symbol);
                }
            }
            globals
        });
        globals.get(name).copied()
    }

    /// Returns whether a symbol is a variable or constant that is non-local or may be changed by an internal procedure.
    pub fn is_shared(&self, symbol: SymbolId) -> bool {
        use SymbolKind::{Function, Generic, Subroutine};
        let variable = self.resolved.symbol(symbol);
        if matches!(variable.kind, Function { .. } | Subroutine { .. } | Generic { .. }) {
            return false;
        }
        let owner = self.resolved.scope_kind(variable.scope);
        let is_host_associated = matches!(owner, ScopeKind::Unit(unit) if unit != self.flow.unit);
        // A name that may be declared in a missing file may be in COMMON or in a module.
        variable.is_doubtful
            || variable.in_common
            || variable.use_associated
            || is_host_associated
            || self.file.changed_by_internal.contains(&symbol)
    }

    /// Formats the name of a variable with its components, as in `a%b%c`.
    pub fn name_of(&self, key: &ArrayKey) -> String {
        key.text(self.tree, self.resolved)
    }

    /// Returns the line in which a statement begins.
    pub fn line_of(&self, statement: StatementId) -> u32 {
        self.tree.source.texts.locate(self.tree.statements[statement].span).1.line
    }

    /// Returns the variable that a reference starts with: `a` for `a(i)%b`.
    pub fn first_symbol(&self, id: StatementId, reference: &Reference) -> Option<SymbolId> {
        Some(canonical_symbol(self.resolved, self.resolved.symbol_at(id, reference.parts.first()?.name.name)?))
    }

    /// Returns the variable and components of a reference, if only its last part has subscripts.
    pub fn key_of(&self, id: StatementId, reference: &Reference) -> Option<ArrayKey> {
        let symbol = self.first_symbol(id, reference)?;
        let (_, prefix) = reference.parts.split_last()?;
        let is_single_object = prefix.iter().all(|part| part.lists.is_empty());
        is_single_object.then(|| ArrayKey::canonical(self.resolved, symbol, &reference.parts))
    }

    /// Returns another component of the object that has the component `key`.
    pub fn sibling_component(&self, key: &ArrayKey, name: &str) -> Option<ArrayKey> {
        let mut sibling = key.clone();
        *sibling.components.last_mut()? = self.tree.names.get(name)?;
        Some(sibling)
    }

    /// Returns whether a reference is a structure or has an unknown type.
    pub fn is_structure(&self, id: StatementId, reference: &Reference) -> bool {
        let type_ = self.resolved.type_of(self.tree, id, reference);
        type_.is_none_or(|type_| type_.derived().is_some() || type_.base == BaseType::Unknown)
    }

    /// Returns whether a statement, or its action if it is a one-line IF, ends the program.
    pub fn ends_program(&self, id: StatementId) -> bool {
        ends_program(self.tree, self.resolved, id, self.tree.statements[id].kind.executed_statement())
    }

    /// Returns the variables in the parentheses after undeclared names: `x` in `f(x)`, if the declaration of `f` is
    /// missing.
    pub fn arguments_of_undeclared(&self, id: StatementId, kind: &StatementKind) -> Vec<ArrayKey> {
        let mut keys: Vec<ArrayKey> = Vec::new();
        if !self.mentioned.with_doubtful_names.contains(&id) {
            return keys;
        }
        walk_references(&self.tree.names, kind, &mut |reference, access| {
            let [part] = reference.parts.as_slice() else { return };
            let symbol = self.resolved.symbol_at(id, part.name.name);
            let is_unknown = symbol.is_some_and(|symbol| self.resolved.symbol(symbol).is_doubtful);
            if is_unknown && matches!(access, Access::Read | Access::Output) {
                let arguments = part.lists.iter().flat_map(|list| &list.items).filter_map(Argument::reference);
                keys.extend(arguments.filter_map(|argument| self.key_of(id, argument)));
            }
        });
        keys
    }
}
