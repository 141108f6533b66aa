//! Replaces the scalars and named constants of a formula by their definitions.
//!
//! A comment must not change when a time step or a physical constant does. So a name for a number stays a symbolic
//! factor unless the weights need its value. The structure of the code cannot tell `half = 0.5` from `dt = 0.5`, so
//! two kinds of names are recognised: numerals, which are always their values, and spacings, which never are.

use std::collections::BTreeMap;

use camfort_semantics::flow::{DefinitionKind, FlowPosition, SsaValue, VariableId, scalar_variable};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::forms::as_reference;
use camfort_syntax::{Reference, StatementKind};

use super::lower::{Form, Inlining, Lowering, Scope};
use super::{CHOICE, NodeId, Operation};
use crate::indices::{Distance, add_distances};

/// The maximum number of definitions of one scalar that are examined.
const MAX_DEFINITIONS: usize = 32;

/// An assignment or a call that may have defined a scalar, with its age at the use.
struct Source {
    position: FlowPosition,
    is_assignment: bool,
    distance: Distance,
}

impl<'t> Lowering<'_, 't> {
    /// Converts the right side of the assignment at a position, as it was some iterations ago.
    pub(super) fn assignment(&mut self, position: FlowPosition, distance: Distance) -> Option<NodeId> {
        let key = (position, distance);
        if let Some(&value) = self.assigned_values.get(&key) {
            return Some(value);
        }
        let (target, value) = self.values.assignment(position)?;
        let (context, bindings) = (self.values.expression_context(position), &BTreeMap::new());
        let scope =
            Scope { context, position: Some(position), distance: &key.1, reader: position, call: None, bindings };
        self.open_assignments.push(position);
        let value = self.term(scope, value, false)?;
        self.open_assignments.pop();
        let value = self.converted(value, is_integer(scope, target))?;
        self.assigned_values.insert(key, value);
        Some(value)
    }

    /// Converts a value to the type of the variable that it is assigned to.
    pub(super) fn converted(&mut self, value: NodeId, is_integer: bool) -> Option<NodeId> {
        if is_integer && !self.facts[value].is_integer {
            return self.truncated(value);
        }
        self.facts[value].is_integer = is_integer;
        Some(value)
    }

    /// Converts a use of a named constant, or of an element of one, that has a known value.
    pub(super) fn named_constant(
        &mut self,
        key: (SymbolId, String),
        value: f64,
        span: Span,
        is_integer: bool,
    ) -> Option<NodeId> {
        if !self.constants.contains_key(&key) {
            let number = self.number(value, span, is_integer)?;
            self.constants.insert(key.clone(), number);
        }
        self.named_value(&key.1, self.constants[&key], span)
    }

    /// Adds a use of a name that has a known definition.
    fn named_value(&mut self, name: &str, value: NodeId, span: Span) -> Option<NodeId> {
        let facts = self.facts[value];
        match (facts.form, facts.value) {
            // The 2 in `dx = 2*pi/n` is not part of a weight, but a comparison of formulas must see it.
            (Form::Monomial, number)
                if is_spacing(name) && (number.is_some() || self.inlining == Inlining::WithReads) =>
            {
                let id = self.symbol(name, span, facts.is_integer)?;
                self.nodes[id].identity = value.raw().into();
                Some(id)
            }
            (Form::Monomial, Some(number)) if is_numeral(name, *number.numer(), *number.denom()) => {
                self.copy(value, span)
            }
            (Form::Sum, _) | (Form::Monomial, Some(_)) => self.push(Operation::Constant(name.into(), value), span),
            (Form::Monomial, None) | (Form::Varying, _) => self.copy(value, span),
        }
    }

    /// Converts a use of a scalar variable, which has the given symbol and flow variable.
    pub(super) fn scalar(
        &mut self,
        scope: Scope<'_, 't>,
        reference: &Reference,
        (symbol, variable): (SymbolId, Option<VariableId>),
        span: Span,
    ) -> Option<NodeId> {
        let (values, is_integer) = (self.values, is_integer(scope, reference));
        let name = reference_name(scope, reference);
        let unknown = |lowering: &mut Self, operation| {
            let id = lowering.typed(operation, span, is_integer)?;
            lowering.nodes[id].identity = lowering.identity(scope, symbol, variable);
            Some(id)
        };
        if scope.position.is_some_and(|position| values.is_loop_counter(position, symbol)) {
            // Formulas are compared regardless of the names and the order of their loops.
            return unknown(self, Operation::Symbol("a loop variable".into()));
        }
        let use_index =
            scope.position.zip(variable).and_then(|(position, variable)| values.use_index(position, variable));
        let Some((use_index, sources)) = use_index.and_then(|index| Some((index, self.sources(index)?))) else {
            return unknown(self, Operation::Symbol(name.into()));
        };
        if let Some(source) = self.only_source(use_index, symbol, &sources) {
            let value = self.assignment(source.position, add_distances(scope.distance, &source.distance))?;
            return self.named_value(&name, value, span);
        }
        let mut inputs = Vec::new();
        for source in &sources {
            inputs.extend(self.inputs(source, add_distances(scope.distance, &source.distance))?);
        }
        let is_choice = inputs.len() == sources.len() && sources.iter().all(|source| source.is_assignment);
        match inputs.len() {
            0 => unknown(self, Operation::Symbol(name.into())),
            _ => unknown(self, Operation::Opaque(if is_choice { CHOICE } else { &name }.into(), inputs)),
        }
    }

    /// Returns the definitions whose values can reach a use, unless there are too many.
    fn sources(&self, use_index: usize) -> Option<Vec<Source>> {
        let (values, flow) = (self.values, self.values.flow);
        let is_direct = matches!(flow.values.all[flow.values.value_by_use[use_index]?], SsaValue::Defined(_));
        let source = |reaching: camfort_semantics::flow::ReachingDefinition| {
            let definition = flow.effects.definitions[reaching.definition];
            let position = definition.position;
            let is_assignment = definition.kind == DefinitionKind::Assignment
                && values.assigned_scalar(position) == Some(definition.variable);
            let distance = if is_direct || !self.is_in_root_nest(position) {
                Distance::new()
            } else {
                values
                    .memo
                    .ages
                    .get_or_compute((use_index, reaching.definition), || values.age_of_reads(use_index, reaching))?
            };
            Some(Source { position, is_assignment, distance })
        };
        Some(flow.reaching_at_most(use_index, MAX_DEFINITIONS)?.into_iter().filter_map(source).collect())
    }

    /// Returns the assignment that defines a use. A value from an earlier iteration counts although the first iteration
    /// gets another one, as a clamped index counts although it differs at the boundary.
    fn only_source<'s>(&self, use_index: usize, symbol: SymbolId, sources: &'s [Source]) -> Option<&'s Source> {
        let (values, position) = (self.values, self.values.flow.effects.uses[use_index].position);
        let hidden_version = values.hidden_version(position, symbol);
        let source = sources.iter().max_by_key(|source| source.position)?;
        let is_only = match source.distance[..] {
            [] => {
                sources.len() == 1
                    && hidden_version < Some(source.position)
                    && !(values.has_value_on_entry(symbol) && values.flow.may_read_entry_value(use_index))
            }
            [(id, Some(_))] => {
                let in_loop = sources.iter().filter(|source| values.begins_in(id, Some(source.position)));
                in_loop.count() == 1 && !values.begins_in(id, hidden_version)
            }
            _ => false,
        };
        let is_outside_loops = values.flow.loops.innermost(source.position).is_none();
        let is_visible = is_outside_loops || self.is_in_root_nest(source.position);
        (is_only && is_visible && source.is_assignment && !self.open_assignments.contains(&source.position))
            .then_some(source)
    }

    /// Returns the values that flow through one of several definitions of a scalar.
    fn inputs(&mut self, source: &Source, distance: Distance) -> Option<Vec<NodeId>> {
        let (values, position) = (self.values, source.position);
        if !self.is_in_root_nest(position) || self.open_assignments.contains(&position) {
            return Some(Vec::new());
        } else if source.is_assignment {
            return Some(vec![self.assignment(position, distance)?]);
        }
        let context = values.expression_context(position);
        let StatementKind::Call { procedure } = context.tree.statements[context.statement].kind.executed_statement()
        else {
            return Some(Vec::new());
        };
        let bindings = &BTreeMap::new();
        let scope =
            Scope { context, position: Some(position), distance: &distance, reader: position, call: None, bindings };
        let mut inputs = Vec::new();
        self.open_assignments.push(position);
        for argument in procedure.arguments().filter_map(|argument| argument.expression()) {
            let scalar = as_reference(argument)
                .and_then(|name| scalar_variable(context.tree, context.resolved, context.statement, name));
            // Only a read that also reaches the result in another way matters here, and it must come through a scalar.
            if scalar.is_some() && self.open_calls() == 1 {
                inputs.extend(
                    Some(self.expression(scope, argument)?).filter(|&input| self.facts[input].form == Form::Varying),
                );
            }
        }
        self.open_assignments.pop();
        Some(inputs)
    }

    fn open_calls(&self) -> usize {
        self.open_assignments.iter().filter(|&&position| self.values.assignment(position).is_none()).count()
    }

    /// Returns whether a statement is in the innermost loop of the root, or directly in a loop around it. The reads of
    /// any other statement are not part of the computation.
    pub(super) fn is_in_root_nest(&self, position: FlowPosition) -> bool {
        let loops = &self.values.flow.loops;
        let (own_loop, root_loop) = (loops.innermost(position), loops.innermost(self.root));
        own_loop == root_loop || loops.self_and_ancestors(root_loop).any(|id| Some(id) == own_loop)
    }
}

/// Returns the lower-case names of a reference, without its subscripts: `grid%dx`.
pub(super) fn reference_name(scope: Scope<'_, '_>, reference: &Reference) -> String {
    let names: Vec<&str> = reference.parts.iter().map(|part| scope.context.tree.names.text(part.name.name)).collect();
    names.join("%")
}

pub(super) fn is_integer(scope: Scope<'_, '_>, reference: &Reference) -> bool {
    scope.context.declared_type(reference).is_some_and(|type_| type_.is_integer())
}

/// Returns whether a name is a usual one for a grid spacing or a time step: `dx`, `delta_t`, `grid%hy`.
fn is_spacing(name: &str) -> bool {
    let name = name.rsplit('%').next().unwrap_or(name).replace('_', "");
    let is_coordinate = |rest| ["", "x", "y", "z", "t", "r", "s", "tau", "time", "theta", "phi"].contains(&rest);
    name != "d" && ["d", "del", "delta", "h"].iter().any(|prefix| name.strip_prefix(prefix).is_some_and(is_coordinate))
}

/// Returns whether a name spells the fraction that it stands for: `half`, `oneSixth`, `c2`, `p25` or `r1_12`.
fn is_numeral(name: &str, numerator: i128, denominator: i128) -> bool {
    const WORDS: [(&str, i128); 16] = [
        ("one", 1),
        ("two", 2),
        ("half", 2),
        ("three", 3),
        ("third", 3),
        ("four", 4),
        ("quart", 4),
        ("five", 5),
        ("fifth", 5),
        ("six", 6),
        ("seven", 7),
        ("eight", 8),
        ("nin", 9),
        ("ten", 10),
        ("twel", 12),
        ("sixteen", 16),
    ];
    let numerator = numerator.abs();
    let digits: String = name.chars().filter(char::is_ascii_digit).collect();
    let decimal = (numerator as f64 / denominator as f64).to_string().replace('.', "");
    let spells_digits = digits == format!("{numerator}{denominator}")
        || numerator == 1 && digits == denominator.to_string()
        || !digits.is_empty() && digits.trim_start_matches('0') == decimal.trim_start_matches('0');
    let spelt_number = if denominator == 1 { numerator } else { denominator };
    !name.contains('(')
        && (spells_digits || WORDS.iter().any(|&(word, number)| number == spelt_number && name.contains(word)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_numeral_spells_its_value() {
        let numerals = [("halfrl", 1, 2), ("two", 2, 1), ("p25", 1, 4), ("r1_12", 1, 12), ("c1p5", 3, 2), ("r3", 1, 3)];
        assert!(numerals.into_iter().all(|(name, numerator, denominator)| is_numeral(name, numerator, denominator)));
        let others = [("c1", 9, 8), ("half_life", 5, 1), ("nu4", 1, 10), ("near", 2, 3), ("c(2)", 2, 1)];
        assert!(!others.into_iter().any(|(name, numerator, denominator)| is_numeral(name, numerator, denominator)));
    }
}
