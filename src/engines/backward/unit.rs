//! A unit under analysis: its variables and the positions of its statements.

use std::collections::BTreeSet;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::build;
use super::cache::FormulaCache;
use super::changes::UnitChanges;
use super::formula::{Formula, FormulaVariable, Kind, SourceLocation, Type, Unknown, VariableRoot};
use super::procedure::ProcedureContract;
use super::substitute::substitute;
use crate::engines::forward::{DeclaredArrays, InitialValues};
use crate::flow::{FlowPosition, UnitFlow, canonical};
use crate::names::{BaseType, Resolved, ScopeKind, SymbolId, SymbolKind, SymbolType};
use crate::procedures::{FileProcedures, ProcedureLocation};
use crate::program::calls::CallSite;
use crate::source::Span;
use crate::syntax::{Expression, Reference, StatementId, Tree, UnitId};

/// The context for analysing one unit.
pub struct PreconditionContext<'t> {
    /// The tree.
    pub tree: &'t Tree,
    /// Its names.
    pub resolved: &'t Resolved,
    /// The procedures of the file.
    pub procedures: &'t FileProcedures<'t>,
    /// The flow of the unit.
    pub flow: &'t UnitFlow,
    /// The declarations of the file.
    pub declared: &'t DeclaredArrays<'t>,
    /// The initial values that declarations of the file give.
    pub initial: &'t InitialValues<'t>,
    /// The dummy arguments in order.
    pub dummies: Vec<Option<SymbolId>>,
    /// The contracts of its callees.
    pub callees: &'t dyn CalleeLookup,
    pub(super) cache: FormulaCache,
    pub(super) changes: UnitChanges,
}

/// The calls of a unit, and the contracts of the procedures that they invoke.
pub trait CalleeLookup {
    /// Returns the call that a reference in a statement makes, unless it calls an intrinsic procedure.
    fn callee(&self, statement: StatementId, reference: &Reference) -> Option<Callee<'_>>;

    /// Returns the defined operations and the defined assignment of a statement.
    fn operations(&self, statement: StatementId) -> Vec<Callee<'_>>;

    /// Returns whether the project has different external procedures of a name.
    fn has_namesakes(&self, name: &str) -> bool;
}

/// A call site with the contract of its procedure.
#[derive(Clone, Debug)]
pub struct Callee<'c> {
    /// The call site.
    pub site: &'c CallSite<'c>,
    /// The contract, if one is known.
    pub procedure: Option<Arc<ProcedureContract>>,
}

impl Callee<'_> {
    /// Returns the position of the dummy argument for each argument of the call.
    pub fn positions(&self) -> Vec<Option<usize>> {
        self.site.associate(self.procedure.iter().flat_map(|it| &it.dummies).map(|dummy| dummy.name.as_str()))
    }

    /// Returns the name of the procedure if it is an external procedure of another file.
    pub fn external(&self) -> Option<&str> {
        let is_elsewhere = |location: &Option<_>| matches!(location, Some(ProcedureLocation::OtherFile { .. }));
        self.site.external.filter(|_| self.site.candidates().iter().all(is_elsewhere))
    }
}

impl<'t> PreconditionContext<'t> {
    /// A unit with its parts.
    pub fn new(
        procedures: &'t FileProcedures<'t>,
        flow: &'t UnitFlow,
        declared: &'t DeclaredArrays<'t>,
        initial: &'t InitialValues<'t>,
        dummies: Vec<Option<SymbolId>>,
        changed_by_internal: &BTreeSet<SymbolId>,
        callees: &'t dyn CalleeLookup,
    ) -> Self {
        let mut made = PreconditionContext {
            tree: procedures.tree,
            resolved: procedures.resolved,
            procedures,
            flow,
            declared,
            initial,
            dummies,
            callees,
            cache: FormulaCache::default(),
            changes: UnitChanges::default(),
        };
        made.find_changes(changed_by_internal);
        made
    }

    /// Returns the cached formula of an expression. Formulas with unknowns differ each time.
    pub fn lowered(&self, statement: StatementId, expression: &Expression) -> Option<Formula> {
        let known =
            self.cache.expressions.borrow().get(&(statement, std::ptr::from_ref(expression).addr())).cloned()?;
        if !known.has_unknown() {
            return Some(known);
        }
        let mut renewed: FxHashMap<u32, Formula> = FxHashMap::default();
        Some(substitute(&known, &mut |node| match node.kind() {
            Kind::Unknown(of) => {
                let new = || self.unknown(of.shown.clone(), of.place.clone(), of.type_, of.rank);
                Some(renewed.entry(of.number).or_insert_with(new).clone())
            }
            _ => (!node.has_unknown()).then(|| node.clone()),
        }))
    }

    /// Caches the formula of an expression.
    pub fn note_lowered(&self, statement: StatementId, expression: &Expression, formula: &Formula) {
        self.cache.expressions.borrow_mut().insert((statement, std::ptr::from_ref(expression).addr()), formula.clone());
    }

    /// The unit.
    pub fn unit(&self) -> UnitId {
        self.flow.unit
    }

    /// Returns the location of a span.
    pub fn place(&self, span: Span) -> SourceLocation {
        let (path, start, _) = self.tree.source.texts.locate(span);
        SourceLocation { file: Arc::from(path), line: start.line, column: start.column }
    }

    /// Returns the location of a statement.
    pub fn place_of(&self, statement: StatementId) -> SourceLocation {
        let new = || self.place(self.tree.statements[statement].span);
        self.cache.places.borrow_mut().entry(statement).or_insert_with(new).clone()
    }

    /// Creates an unknown value.
    pub fn unknown(&self, shown: impl Into<Arc<str>>, place: SourceLocation, type_: Type, rank: u8) -> Formula {
        let number = self.cache.next_unknown();
        Formula::new(Kind::Unknown(Arc::new(Unknown { number, shown: shown.into(), place, type_, rank })))
    }

    /// Creates an unknown truth value that is not shown.
    pub fn unknown_truth(&self, statement: StatementId) -> Formula {
        self.unknown("", self.place_of(statement), Type::Logical, 0)
    }

    /// Creates an unknown value that replaces an expression.
    pub fn unknown_expression(&self, statement: StatementId, expression: &Expression) -> Formula {
        let text = String::from_utf8_lossy(self.tree.source.texts.bytes(expression.span)).into_owned();
        let rank = self.resolved.rank(self.tree, statement, expression).unwrap_or(0);
        self.unknown(text, self.place(expression.span), Type::Other, rank)
    }

    /// The value that a variable has.
    pub fn variable(&self, symbol: SymbolId) -> Formula {
        let symbol = canonical(self.resolved, symbol);
        if let Some(known) = self.cache.variables.borrow().get(&symbol) {
            return known.clone();
        }
        let of = self.resolved.symbol(symbol);
        let variable = FormulaVariable {
            root: self.root(symbol),
            name: Arc::from(self.tree.names.text(of.name)),
            type_: of.type_.map_or(Type::Other, type_of),
            rank: of.shape.as_ref().map_or(0, |shape| shape.rank),
            is_optional: of.is_optional,
            is_allocatable: of.is_allocatable,
            is_constant: matches!(of.kind, SymbolKind::Parameter(_)),
        };
        let made = build::value(Arc::new(variable));
        self.cache.variables.borrow_mut().insert(symbol, made.clone());
        made
    }

    /// Returns the identity of a variable.
    pub fn root(&self, symbol: SymbolId) -> VariableRoot {
        let at = self.dummies.iter().position(|dummy| *dummy == Some(symbol));
        if let Some(at) = at.and_then(|at| u32::try_from(at).ok()) {
            return VariableRoot::Dummy(at);
        }
        let of = self.resolved.symbol(symbol);
        let name = self.tree.names.text(of.name);
        let local = VariableRoot::Local(symbol.raw());
        if let Some(name) = self.declared.global_name(self.tree, self.resolved, symbol) {
            return VariableRoot::Global(Arc::from(name));
        }
        if !of.in_common
            && let ScopeKind::Unit(owner) = self.resolved.scope_kind(of.scope)
            && owner != self.unit()
        {
            return VariableRoot::Host(Arc::from(self.tree.unit_path(owner)), name.into());
        }
        local
    }

    /// The variables and arrays that the statement at a position may change.
    pub fn changed_at(&self, position: FlowPosition) -> &[SymbolId] {
        self.changes.by_position.get(&position).map_or(&[], Vec::as_slice)
    }

    /// Whether a statement refers to functions of the program.
    pub fn has_functions(&self, id: StatementId) -> bool {
        self.changes.with_functions.contains(&id)
    }

    /// Whether the statement at a position calls something that may change any variable that is not local.
    pub fn calls_at(&self, position: FlowPosition) -> bool {
        self.flow.effects.calls.binary_search(&position).is_ok()
    }
}

/// A type, as far as expressions depend on it.
pub fn type_of(type_: SymbolType) -> Type {
    let kind = |default: u8| type_.kind.map_or(default, |kind| u8::try_from(kind).unwrap_or(0));
    match type_.base {
        BaseType::Integer => Type::Integer(kind(4)),
        BaseType::Byte => Type::Integer(1),
        BaseType::Real => Type::Real(kind(4)),
        BaseType::DoublePrecision => Type::Real(8),
        BaseType::Logical => Type::Logical,
        BaseType::Character => Type::Character(type_.length.and_then(|length| u32::try_from(length).ok())),
        BaseType::Complex
        | BaseType::DoubleComplex
        | BaseType::Derived(_)
        | BaseType::Class(_)
        | BaseType::Unlimited
        | BaseType::Unknown => Type::Other,
    }
}
