//! The variables that a unit never changes, and their initial values.

use camfort_math::symbolic::{Term, constant};
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{BaseType, SymbolId};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{ExpressionKind, LiteralKind, StatementId};
use rustc_hash::FxHashSet;

use super::unit::UnitCode;

impl UnitCode<'_> {
    /// Returns whether the unit, or a procedure that it calls, may change a dummy argument or a local variable.
    pub fn may_change(&self, symbol: SymbolId) -> bool {
        let variable = self.resolved.symbol(symbol);
        let statement_calls = |position: FlowPosition| self.calls(self.flow.statements[position]);
        let is_object =
            |&position: &FlowPosition| statement_calls(position).passed_objects.iter().any(|key| key.symbol == symbol);
        let is_structure = variable.type_.is_some_and(|type_| type_.derived().is_some());
        if variable.is_target
            || variable.is_volatile
            || self.flow.effects.implicit.iter().any(|(_, effect)| effect.variable() == Some(symbol))
            || self.file.changed_by_internal.contains(&symbol)
            || self.passed_to_undeclared().contains(&symbol)
            || is_structure && self.flow.effects.calls.iter().any(is_object)
        {
            return true;
        }
        let changes = &self.flow.effects.changes;
        let first = changes.partition_point(|&(changed_symbol, _)| changed_symbol < symbol);
        let key = ArrayKey::new(symbol, &[]);
        let mut symbol_changes = changes[first..].iter().take_while(|(changed_symbol, _)| *changed_symbol == symbol);
        symbol_changes.any(|&(_, position)| !statement_calls(position).unchanged_arguments.contains(&key))
    }

    /// Returns the variables that the unit may pass to functions whose declarations are missing.
    fn passed_to_undeclared(&self) -> &FxHashSet<SymbolId> {
        self.passed_to_undeclared.get_or_init(|| {
            let arguments = |&id: &StatementId| self.arguments_of_undeclared(id, &self.tree.statements[id].kind);
            self.flow.statements.iter().flat_map(arguments).map(|key| key.symbol).collect()
        })
    }

    /// Returns each local scalar that is initialised and never changes, with its value.
    pub fn unchanged_locals(&self) -> Vec<(ArrayKey, Term)> {
        let mut locals = Vec::new();
        for symbol in self.mentioned.symbols() {
            if self.resolved.symbol(symbol).is_scalar_variable()
                && let Some(value) = self.initial_value(symbol)
                && self.is_unaliased(symbol)
                && !self.is_shared(symbol)
                && !self.may_change(symbol)
            {
                locals.push((ArrayKey::new(symbol, &[]), value));
            }
        }
        locals
    }

    /// Returns the value that this file declares for an integer or logical scalar; a logical value is 0 or 1.
    pub fn initial_value(&self, symbol: SymbolId) -> Option<Term> {
        let (statement, value) = self.file.initial_values.variable_value(symbol)?;
        let type_ = self.resolved.symbol(symbol).type_?;
        if type_.is_integer() {
            return self.resolved.integer_constant(self.tree, statement, value).map(constant);
        }
        let ExpressionKind::Literal(literal) = &value.kind else { return None };
        let LiteralKind::Logical(value) = literal.kind else { return None };
        (type_.base == BaseType::Logical).then(|| constant(i64::from(value)))
    }
}
