//! The summary of a procedure for its callers: its dummy arguments, and whether it may end the program.

use std::collections::BTreeMap;
use std::sync::Arc;

use camfort_math::symbolic::Term;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::{HeadingVariable, ProcedureHeading};
use camfort_semantics::values::ArrayKey;
use camfort_syntax::{Intent, StatementKind, UnitId};

use super::file::UnitAnalysis;
use crate::forward::{
    CheckedStatement, DummySummary, Footprint, ProcedureSummary, ReturnCondition, SymbolicUnit, UnitCode, extents_of,
    summarise,
};

impl UnitAnalysis<'_> {
    pub(super) fn summary(
        &self,
        unit: &mut SymbolicUnit<'_>,
        statements: &[CheckedStatement],
        mut footprints: BTreeMap<SymbolId, Footprint>,
    ) -> Option<ProcedureSummary> {
        let heading = &ProcedureHeading::new(unit.code.tree, unit.code.resolved, unit.code.flow.unit)?;
        let mut summary = ProcedureSummary {
            result_extents: result_extents(unit, heading),
            may_stop: may_stop(unit),
            has_stop: !unit.code.stopping_calls.is_empty()
                || unit.code.flow.statements.iter().any(|&id| unit.code.ends_program(id)),
            ..self.declared_summary(unit, heading, is_changed)
        };
        for (dummy, symbol) in summary.dummies.iter_mut().zip(&unit.code.dummies) {
            dummy.footprint = symbol.and_then(|symbol| footprints.remove(&symbol)).unwrap_or_default();
        }
        Some(summarise(unit, summary, statements))
    }

    /// Creates the initial summaries of mutually recursive procedures.
    pub(super) fn seed_cycle(&self, cycle: &[UnitId]) {
        let summaries = cycle.iter().filter_map(|&unit| Some((unit, Arc::new(self.initial_summary(unit)?))));
        let summaries = Vec::from_iter(summaries);
        self.summaries.borrow_mut().extend(summaries);
    }

    /// Returns the initial summary of a procedure in a recursive cycle, built from its declarations. It is assumed
    /// to change every argument that they allow it to change.
    fn initial_summary(&self, id: UnitId) -> Option<ProcedureSummary> {
        let heading = &ProcedureHeading::new(self.calls.procedures.tree, self.calls.procedures.resolved, id)?;
        let mut summary = self.with_unit(id, |unit| self.declared_summary(unit, heading, |_, _| true))?;
        for dummy in &mut summary.dummies {
            (dummy.has_explicit_shape, dummy.dimensions) = (false, None);
        }
        Some(summary)
    }

    /// Builds a summary from declarations alone. It assumes that the procedure has no preconditions, and may end
    /// the program.
    fn declared_summary(
        &self,
        unit: &mut SymbolicUnit<'_>,
        heading: &ProcedureHeading<'_>,
        is_changed: impl Fn(&SymbolicUnit<'_>, SymbolId) -> bool,
    ) -> ProcedureSummary {
        ProcedureSummary {
            name: heading.name.to_owned(),
            file: self.path.to_path_buf(),
            dummies: dummies(unit, heading, is_changed),
            result_extents: None,
            may_stop: true,
            has_stop: true,
            returns: ReturnCondition::UNKNOWN,
            allocations: Vec::new(),
            assumptions: Vec::new(),
            provisos: Vec::new(),
            variables: Vec::new(),
        }
    }
}

/// Describes the dummy arguments of a procedure. `is_changed` decides about those that are not declared as inputs.
fn dummies(
    unit: &mut SymbolicUnit<'_>,
    heading: &ProcedureHeading<'_>,
    is_changed: impl Fn(&SymbolicUnit<'_>, SymbolId) -> bool,
) -> Vec<DummySummary> {
    let UnitCode { resolved, file, .. } = *unit.code;
    let mut dummies = Vec::new();
    for &HeadingVariable { name, symbol } in &heading.dummies {
        let variable = symbol.map(|symbol| resolved.symbol(symbol));
        let key = symbol.map(|symbol| ArrayKey::new(symbol, &[]));
        let has_shape = variable.is_some_and(|variable| variable.shape.is_some());
        let type_ = variable.and_then(|variable| variable.type_);
        dummies.push(DummySummary {
            name: name.to_owned(),
            dimensions: key.and_then(|key| unit.entry_dimensions(&key)).map(|dimensions| dimensions.to_vec()),
            is_changed: symbol.is_none_or(|symbol| !resolved.symbol(symbol).is_input() && is_changed(unit, symbol)),
            is_deferred: variable.is_none_or(|variable| variable.is_allocatable || variable.is_pointer),
            type_: type_.filter(|type_| type_.derived().is_none()),
            has_explicit_shape: has_shape
                && symbol.is_some_and(|symbol| file.declared_arrays.has_explicit_shape(symbol)),
            footprint: Footprint::default(),
        });
    }
    dummies
}

/// Returns the extents of a function's result. The list is empty for a scalar.
fn result_extents(unit: &mut SymbolicUnit<'_>, heading: &ProcedureHeading<'_>) -> Option<Vec<Term>> {
    let symbol = heading.result?.symbol?;
    let result = unit.code.resolved.symbol(symbol);
    if !result.is_result {
        return None;
    }
    if result.shape.is_none() {
        return Some(Vec::new());
    }
    if result.is_allocatable || result.is_pointer {
        return None;
    }
    let key = ArrayKey::new(symbol, &[]);
    extents_of(&unit.entry_dimensions(&key)?)
}

/// Returns whether a procedure may change a dummy argument that is not an input.
fn is_changed(unit: &SymbolicUnit<'_>, symbol: SymbolId) -> bool {
    unit.code.resolved.symbol(symbol).intent == Some(Intent::Out) || unit.code.may_change(symbol)
}

fn may_stop(unit: &SymbolicUnit<'_>) -> bool {
    unit.code.flow.statements.iter().any(|&id| {
        let kind = unit.code.tree.statements[id].kind.executed_statement();
        matches!(kind, StatementKind::Stop { .. } | StatementKind::Unparsed(_) | StatementKind::MacroStatement(_))
            || matches!(kind, StatementKind::Call { .. }) && unit.code.calls(id).may_stop()
    })
}
