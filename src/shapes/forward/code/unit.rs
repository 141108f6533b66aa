//! The properties of a unit that are known before it is executed.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use camfort_project::program::{DeclaredArrays, InitialValues};
use camfort_semantics::flow::{FlowPosition, UnitFlow, canonical, ends_program, selector_of};
use camfort_semantics::names::{BaseType, Resolved, ScopeKind, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Argument, ExpressionKind, Reference, StatementId, StatementKind, Tree};
use rustc_hash::{FxHashMap, FxHashSet};

use super::called::StatementCalls;
use super::mentioned::Mentioned;
use crate::forward::store::EntryVariable;
use crate::forward::summary::Callees;

/// The inputs for the analysis of a unit.
pub struct UnitParts<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The resolved names of the file.
    pub resolved: &'t Resolved,
    /// The control flow and data flow of the unit.
    pub flow: &'t UnitFlow,
    /// The arrays that the file declares.
    pub declared: &'t DeclaredArrays<'t>,
    /// The initial values that the file declares.
    pub initial: &'t InitialValues<'t>,
    /// The summaries of the unit's callees.
    pub callees: &'t dyn Callees,
    /// The unit's dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// Variables of this unit or its hosts that internal procedures may change.
    pub changed_by_internal: &'t BTreeSet<SymbolId>,
}

/// The code of a unit: its statements, variables and calls. It does not change during symbolic execution.
pub struct UnitCode<'t> {
    /// The syntax tree of the file.
    pub tree: &'t Tree,
    /// The resolved names of the file.
    pub resolved: &'t Resolved,
    /// The control flow and data flow of the unit.
    pub flow: &'t UnitFlow,
    /// The arrays that the file declares.
    pub declared: &'t DeclaredArrays<'t>,
    /// The summaries of the unit's callees.
    pub callees: &'t dyn Callees,
    /// The unit's dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// The scalars and arrays that the unit mentions, keyed by the symbol of the first name: `a` for `a%b`.
    pub mentioned: BTreeMap<SymbolId, BTreeSet<ArrayKey>>,
    /// The integer arrays whose elements are referenced, keyed by the positions at which they may change.
    pub changed_arrays: FxHashMap<FlowPosition, Vec<ArrayKey>>,
    /// The sorted positions of calls that may end the program, according to the known summaries.
    pub stopping_calls: Vec<FlowPosition>,
    pub(super) initial: &'t InitialValues<'t>,
    pub(super) changed_by_internal: &'t BTreeSet<SymbolId>,
    /// The associate names, each with the variable or component that it denotes.
    pub(super) associations: Vec<(SymbolId, ArrayKey)>,
    /// The variables that may be arguments of functions whose declarations are missing.
    pub(super) passed_to_undeclared: OnceCell<FxHashSet<SymbolId>>,
    calls: FxHashMap<StatementId, Rc<StatementCalls<'t>>>,
}

impl<'t> UnitCode<'t> {
    /// Collects the variables and the calls of a unit.
    pub fn new(parts: UnitParts<'t>) -> Self {
        let UnitParts { tree, resolved, flow, declared, initial, callees, dummies, changed_by_internal } = parts;
        let Mentioned { variables: mentioned, changed_arrays } = Mentioned::new(tree, resolved, flow);
        let mut code = UnitCode {
            tree,
            resolved,
            flow,
            declared,
            callees,
            dummies,
            mentioned,
            changed_arrays,
            stopping_calls: Vec::new(),
            initial,
            changed_by_internal,
            associations: Vec::new(),
            passed_to_undeclared: OnceCell::new(),
            calls: FxHashMap::default(),
        };
        let associations = code.mentioned.keys().filter_map(|&name| {
            let (id, selector) = selector_of(tree, resolved, name)?;
            let ExpressionKind::Reference(reference) = &selector.kind else { return None };
            Some((name, code.key_of(id, reference)?))
        });
        code.associations = associations.collect();
        for (position, &id) in flow.statements.iter_enumerated() {
            let calls = code.found_calls(id);
            if calls.has_stop() {
                code.stopping_calls.push(position);
            }
            code.calls.insert(id, Rc::new(calls));
        }
        code
    }

    /// Returns the calls of a statement.
    pub fn calls(&self, id: StatementId) -> Rc<StatementCalls<'t>> {
        self.calls.get(&id).cloned().unwrap_or_default()
    }

    /// Returns whether a variable cannot change under another name: it is not VOLATILE, equivalenced, a pointer or a
    /// target.
    pub fn has_own_values(&self, symbol: SymbolId) -> bool {
        let of = self.resolved.symbol(symbol);
        !(of.is_volatile || of.equivalenced || of.is_pointer || of.is_target)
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
        if let Some(at) = self.dummies.iter().position(|dummy| *dummy == Some(symbol)) {
            return EntryVariable::Dummy(at);
        }
        self.declared.global_name(self.tree, self.resolved, symbol).map_or(EntryVariable::Local, EntryVariable::Global)
    }

    /// Returns the symbol of the variable with a program-wide name, if this unit mentions the variable.
    pub fn global_symbol(&self, name: &str) -> Option<SymbolId> {
        let is_this = |root: EntryVariable| matches!(root, EntryVariable::Global(global) if global == name);
        self.mentioned.keys().copied().find(|&symbol| is_this(self.root(symbol)))
    }

    /// Returns whether a variable is non-local or may be changed by an internal procedure.
    pub fn is_shared(&self, symbol: SymbolId) -> bool {
        let of = self.resolved.symbol(symbol);
        let owner = self.resolved.scope_kind(of.scope);
        let is_of_host = matches!(owner, ScopeKind::Unit(unit) if unit != self.flow.unit);
        // A name that may be declared in a missing file may be in COMMON or in a module.
        of.is_doubtful || of.in_common || of.use_associated || is_of_host || self.changed_by_internal.contains(&symbol)
    }

    /// Formats the name of a variable with its components, as in `a%b%c`.
    pub fn name_of(&self, key: &ArrayKey) -> String {
        let names = &self.tree.names;
        let mut text = names.text(self.resolved.symbol(key.symbol).name).to_owned();
        key.components.iter().for_each(|&component| text += &format!("%{}", names.text(component)));
        text
    }

    /// Returns the variable and components of a reference, if only its last part has subscripts.
    pub fn key_of(&self, id: StatementId, reference: &Reference) -> Option<ArrayKey> {
        let symbol = self.resolved.symbol_at(id, reference.parts.first()?.name.name)?;
        let (_, before) = reference.parts.split_last()?;
        let is_one = before.iter().all(|part| part.lists.is_empty());
        is_one.then(|| ArrayKey::canonical(self.resolved, canonical(self.resolved, symbol), &reference.parts))
    }

    /// Returns whether a reference is a structure or has an unknown type.
    pub fn is_structure(&self, id: StatementId, reference: &Reference) -> bool {
        let type_ = self.resolved.type_of(self.tree, id, reference);
        type_.is_none_or(|type_| type_.derived().is_some() || type_.base == BaseType::Unknown)
    }

    /// Returns whether a statement, or its action if it is a one-line IF, ends the program.
    pub fn ends_program(&self, id: StatementId) -> bool {
        ends_program(self.tree, self.resolved, id, self.tree.statements[id].kind.executed())
    }

    /// Returns the loop variable of a DO statement.
    pub fn counted_by(&self, header: StatementId) -> Option<SymbolId> {
        let StatementKind::Do { control: camfort_syntax::DoControl::Counted { variable, .. }, .. } =
            &self.tree.statements[header].kind
        else {
            return None;
        };
        let symbol = self.resolved.symbol_at(header, variable.as_name()?.name)?;
        Some(canonical(self.resolved, symbol))
    }

    /// Returns the variables in the parentheses after undeclared names: `x` in `f(x)`, if the declaration of `f` is
    /// missing.
    pub fn arguments_of_undeclared(&self, id: StatementId, kind: &StatementKind) -> Vec<ArrayKey> {
        let mut found: Vec<ArrayKey> = Vec::new();
        walk_references(&self.tree.names, kind, &mut |reference, access| {
            let [part] = reference.parts.as_slice() else { return };
            let symbol = self.resolved.symbol_at(id, part.name.name);
            let is_unknown = symbol.is_some_and(|symbol| self.resolved.symbol(symbol).is_doubtful);
            if is_unknown && matches!(access, Access::Read | Access::Output) {
                let arguments = part.lists.iter().flat_map(|list| &list.items).filter_map(argument_reference);
                found.extend(arguments.filter_map(|argument| self.key_of(id, argument)));
            }
        });
        found
    }
}

/// Returns an argument's expression, if it is a reference.
pub(crate) fn argument_reference(argument: &Argument) -> Option<&Reference> {
    if let ExpressionKind::Reference(reference) = &argument.expression()?.kind { Some(reference) } else { None }
}
