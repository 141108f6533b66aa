//! Finds the names in a formula that mean something else at the statement that uses it. A name in an operator
//! has its meaning at that statement.

use camfort_semantics::flow::{FlowPosition, canonical_symbol};
use camfort_semantics::names::SymbolId;
use camfort_source::{Span, contains_word, words};
use camfort_syntax::Part;

use super::Splice;
use crate::formula::Formula;
use crate::indices::{Distance, ValueContext};

impl Splice<'_, '_> {
    /// Returns whether a variable that a statement reads at a position may change before the formula's value is used.
    /// `symbol` is its variable, `component` is its last component, and `distance` is the age of the read.
    pub(super) fn is_outdated(
        &self,
        symbol: SymbolId,
        component: Option<&str>,
        position: FlowPosition,
        distance: &Distance,
    ) -> bool {
        let values = self.values;
        let mut changes = changes_between(values, symbol, [position, self.reader], distance);
        let Some(component) = component else {
            let is_between = |at| may_run_between(values, at, [position, self.reader], distance);
            let nest = values.flow.loops.around(self.reader).last().map(|id| values.flow.positions_of(id));
            let range = nest.map_or(position..=self.reader, |nest| position.min(*nest.start())..=*nest.end());
            return changes.next().is_some()
                || position != self.reader
                    && !self.following.omits_set_up
                    && !self.unit.hidden_definitions(symbol, range, is_between).is_empty();
        };
        // A structure is passed to many procedures that change only its other components.
        let is_assigned = |part: &Part| values.tree.names.text(part.name.name).eq_ignore_ascii_case(component);
        changes
            .filter_map(|at| values.assignment(at))
            .any(|(target, _)| target.parts.len() == 1 || target.parts.iter().any(is_assigned))
    }

    /// Returns whether a name has another declaration at a position than where the formula's value is used.
    pub(super) fn is_hidden(&self, name: &str, position: FlowPosition) -> bool {
        let ValueContext { tree, resolved, flow, .. } = self.values;
        let symbol_at = |at: FlowPosition| resolved.symbol_at(flow.statements[at], tree.names.get(name)?);
        position != self.reader
            && symbol_at(self.reader).is_some_and(|at_reader| symbol_at(position) != Some(at_reader))
    }

    /// Marks the names in the formula of another unit for which this unit has variables of its own.
    /// Such a formula has no symbols of this file, so the declarations of its names cannot be compared as in
    /// [`Self::is_hidden`].
    pub(super) fn with_namesakes(&self, mut formula: Formula) -> Formula {
        let ValueContext { tree, resolved, flow, .. } = self.values;
        for node in &mut formula.nodes {
            let name = node.symbol().and_then(|symbol| tree.names.get(symbol.expression()?.leading_name()?));
            let symbol = name.and_then(|name| resolved.symbol_at(flow.statements[self.reader], name));
            let is_local =
                |variable| self.unit.functions.procedures.is_local(flow.unit, variable) && !variable.in_common;
            node.is_outdated |= symbol.map(|symbol| resolved.symbol(symbol)).is_some_and(is_local);
        }
        formula
    }
}

/// Returns whether the text of some subscripts, which is at the first position, may have another value at the second.
pub(in crate::computations) fn has_other_subscripts(
    values: &ValueContext<'_>,
    span: Span,
    positions: [FlowPosition; 2],
    distance: &Distance,
) -> bool {
    let context = values.expression_context(positions[0]);
    let symbol =
        |word| values.resolved.symbol_at(context.statement, values.tree.names.get(str::from_utf8(word).ok()?)?);
    let has_changed = |variable| {
        values.resolved.symbol(variable).is_scalar_variable()
            && changes_between(values, variable, positions, distance).next().is_some()
    };
    (positions[0] != positions[1] || !distance.is_empty())
        && words(context.text(span).as_bytes()).filter_map(symbol).any(has_changed)
}

/// Returns the statements that may change a variable between two positions. They name it or its alias, or call an
/// internal procedure that changes it.
fn changes_between(
    values: &ValueContext<'_>,
    symbol: SymbolId,
    [from, to]: [FlowPosition; 2],
    distance: &Distance,
) -> impl Iterator<Item = FlowPosition> {
    let flow = values.flow;
    // Unless a loop leads back to the use, only the statements between the two positions can run between them.
    let loops = &flow.loops;
    let is_straight = distance.is_empty() && loops.innermost(to).is_none_or(|id| values.begins_in(id, Some(from)));
    let changes = &flow.effects.changes;
    let first =
        changes.partition_point(|change| change.0 < symbol || is_straight && change.0 == symbol && change.1 <= from);
    let changes =
        changes[first..].iter().take_while(move |change| change.0 == symbol && !(is_straight && change.1 >= to));
    let changes = changes.map(|change| change.1);
    let is_set_by_internal = values.changed_by_internal.contains(&symbol);
    changes.filter(move |&at| {
        may_run_between(values, at, [from, to], distance) && (is_set_by_internal || names_variable(values, at, symbol))
    })
}

/// Returns whether the statement `at` may run between a read and its use, which is `distance` iterations later.
fn may_run_between(
    values: &ValueContext<'_>,
    at: FlowPosition,
    [from, to]: [FlowPosition; 2],
    distance: &Distance,
) -> bool {
    if from < at && at < to && distance.is_empty() {
        return true;
    }

    // Any statement of a loop, and its header, may run before the next iteration.
    let loops = &values.flow.loops.loops;
    let is_in = |id, position| values.begins_in(id, Some(position));
    if distance.iter().any(|&(id, _)| is_in(id, at) || values.flow.position(loops[id].header) == Some(at)) {
        return true;
    }

    // A later statement counts if a loop repeats it and the use, but not the read.
    let mut loops_around_use = values.flow.loops.around(to);
    at > to && loops_around_use.any(|id| is_in(id, at) && !is_in(id, from))
}

/// Returns whether the text of a statement has the name of a variable, or of its alias.
fn names_variable(values: &ValueContext<'_>, at: FlowPosition, symbol: SymbolId) -> bool {
    let ValueContext { tree, resolved, flow, .. } = values;
    let text = tree.source.texts.bytes(values.statement(at).span);
    let is_alias = |word: &[u8]| {
        let name = tree.names.get(&String::from_utf8_lossy(word).to_ascii_lowercase());
        let named = name.and_then(|name| resolved.symbol_at(flow.statements[at], name));
        named.is_some_and(|named| canonical_symbol(resolved, named) == symbol)
    };
    contains_word(text, tree.names.text(resolved.symbol(symbol).name).as_bytes()) || words(text).any(is_alias)
}
