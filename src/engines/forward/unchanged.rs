//! Variables that a unit never changes, and named constants whose values name resolution does not know.

use rustc_hash::FxHashSet;

use crate::flow::FlowPosition;
use crate::names::{BaseType, SymbolId, SymbolKind};
use crate::symbolic::{SymbolicVariable, Term, constant, place_term};
use crate::syntax::{ExpressionKind, LiteralKind, Reference, StatementId};
use crate::values::ArrayKey;

use super::place::Aspect;
use super::state::SymbolicState;
use super::unit::SymbolicUnit;

impl SymbolicUnit<'_> {
    /// Returns whether the unit, or a procedure that it calls, may change a dummy argument or a local variable.
    pub fn may_change(&self, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        let calls_at = |position: FlowPosition| self.calls(self.flow.statements[position]);
        let is_object = |&position: &FlowPosition| calls_at(position).objects.iter().any(|key| key.symbol == symbol);
        let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
        if variable.is_target
            || self.changed_by_internal.contains(&symbol)
            || self.passed_to_undeclared().contains(&symbol)
            || is_structure && self.flow.effects.calls.iter().any(is_object)
        {
            return true;
        }
        let changes = &self.flow.effects.changes;
        let first = changes.partition_point(|&(other, _)| other < symbol);
        let key = ArrayKey { symbol, components: Vec::new() };
        let mut own_changes = changes[first..].iter().take_while(|(other, _)| *other == symbol);
        own_changes.any(|&(_, position)| !calls_at(position).kept.contains(&key))
    }

    /// Returns the variables that the unit may pass to functions whose declarations are missing.
    fn passed_to_undeclared(&self) -> &FxHashSet<SymbolId> {
        self.passed_to_undeclared.get_or_init(|| {
            let arguments = |&id: &StatementId| self.arguments_of_undeclared(id, &self.tree.statements[id].kind);
            self.flow.statements.iter().flat_map(arguments).map(|key| key.symbol).collect()
        })
    }

    /// Assigns their initial values to the local scalars that have one and never change.
    pub(super) fn assign_unchanged_locals(&self, state: &mut SymbolicState) {
        for &symbol in self.mentioned.keys() {
            if self.resolved.symbol(symbol).is_scalar_variable()
                && let Some(value) = self.initial_value(symbol)
                && self.has_own_values(symbol)
                && !self.is_shared(symbol)
                && !self.may_change(symbol)
            {
                state.set_scalar(ArrayKey { symbol, components: Vec::new() }, value);
            }
        }
    }

    /// Returns the value that this file declares for an integer or logical scalar; a truth value is 0 or 1.
    fn initial_value(&self, symbol: SymbolId) -> Option<Term> {
        let (statement, value) = self.initial.of_variable(symbol)?;
        let type_ = self.resolved.symbol(symbol).type_?;
        match &value.kind {
            _ if type_.is_integer() => self.resolved.constant(self.tree, statement, value).map(constant),
            ExpressionKind::Literal(literal) if type_.base == BaseType::Logical => match literal.kind {
                LiteralKind::Logical(truth) => Some(constant(i64::from(truth))),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns the value of a reference to a scalar named constant. An unknown value is the same at every reference.
    pub(super) fn named_constant(&mut self, statement: StatementId, reference: &Reference) -> Option<Term> {
        let symbol = self.resolved.symbol_at(statement, reference.as_name()?.name)?;
        let declared = self.resolved.symbol(symbol);
        let is_data = declared.type_.is_none_or(|type_| !type_.is_integer() && type_.base != BaseType::Logical);
        if !matches!(declared.kind, SymbolKind::Parameter(None)) || declared.shape.is_some() || is_data {
            return None;
        }
        let key = ArrayKey { symbol, components: Vec::new() };
        Some(self.initial_value(symbol).unwrap_or_else(|| place_term(self.entry_place(&key, Aspect::Value))))
    }

    /// Returns whether a symbolic variable is a named constant of unknown value.
    pub fn is_named_constant(&self, place: SymbolicVariable) -> bool {
        let symbol = self.entry_symbols.get(&place).map(|&symbol| self.resolved.symbol(symbol));
        symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::Parameter(_)))
    }

    /// Returns whether a symbolic variable is such a constant, or may be one because its declaration is missing.
    pub(super) fn may_be_named_constant(&self, place: SymbolicVariable) -> bool {
        self.is_named_constant(place)
            || self.entry_symbols.get(&place).is_some_and(|&symbol| self.resolved.symbol(symbol).is_doubtful)
    }
}
