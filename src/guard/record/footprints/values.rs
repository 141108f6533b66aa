//! Evaluates the indices of a unit as sums over text, with index scalars replaced by their values.

use std::cell::RefCell;
use std::collections::BTreeSet;

use camfort_semantics::flow::{
    Definition, DefinitionKind, FlowPosition, SsaValue, UnitFlow, Use, assignment_of, canonical_symbol,
    scalar_variable, unit_flow,
};
use camfort_semantics::names::{ExpressionContext, SymbolId, SymbolKind};
use camfort_semantics::procedures::effects;
use camfort_source::limits;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use crate::record::units::FileRecorder;
use crate::snapshot::affine::{SumText, SymbolicSubscript, TextualSum, names_in, operand_text, sum_with, text_of};
use crate::snapshot::footprints::{substituted_subscript, triplet};
use crate::snapshot::subscripts_text;

/// The maximum length of the text that replaces a scalar. Repeated substitution could double it with each assignment.
const MAX_VALUE_LENGTH: usize = 80;
/// The maximum number of definitions that are followed from one use of a scalar.
const MAX_DEFINITIONS: usize = 256;

/// The variable of one counted loop.
pub(super) struct Counter {
    pub name: Name,
    pub header: FlowPosition,
    pub range: SymbolicSubscript,
}

/// Returns the atom for the counter with this index in [`UnitValues::counters`].
pub(super) fn counter_atom(counter: usize) -> String {
    format!("$c{counter}")
}

/// Returns the counter that an atom stands for.
pub(super) fn as_counter(atom: &str) -> Option<usize> {
    atom.strip_prefix("$c")?.parse().ok()
}

/// Returns the counters that occur anywhere in a text.
pub(super) fn counters_in(text: &str) -> BTreeSet<usize> {
    names_in(text).filter_map(as_counter).collect()
}

/// The loop counters and index scalars of a unit.
pub(crate) struct UnitValues<'t> {
    pub file: &'t FileRecorder<'t>,
    pub flow: UnitFlow,
    /// The counters in source order.
    pub(super) counters: Vec<Counter>,
    /// The named constants in the expressions that were evaluated.
    pub constants: RefCell<FxHashMap<String, i64>>,
    /// The value that each assignment to an index scalar stores.
    assigned_values: FxHashMap<FlowPosition, TextualSum>,
}

impl<'t> UnitValues<'t> {
    /// Evaluates the loop headers and scalar assignments of a unit in source order.
    pub(crate) fn new(file: &'t FileRecorder<'t>, unit: UnitId, statements: Vec<StatementId>) -> Self {
        let FileRecorder { tree, resolved, .. } = *file;
        let mut effects = effects(tree, resolved, &statements);
        // The effects omit the scalars in loop bounds, allocations and most arguments.
        for (position, &id) in (0..).map(FlowPosition::new).zip(&statements) {
            walk_references(&tree.names, &tree.statements[id].kind, &mut |reference, access| {
                let scalar = scalar_variable(tree, resolved, id, reference).filter(|_| access != Access::Assigned);
                let variable = scalar.and_then(|(symbol, components)| effects.variables.get(symbol, components));
                effects.uses.extend(variable.map(|variable| Use { position, variable, is_data_flow: false }));
            });
        }
        effects.uses.sort_unstable();
        effects.uses.dedup_by_key(|variable_use| (variable_use.position, variable_use.variable));
        let flow = unit_flow(tree, resolved, unit, statements, effects);
        let (counters, constants, assigned_values) = Default::default();
        let mut values = UnitValues { file, flow, counters, constants, assigned_values };
        for position in values.flow.statements.indices() {
            values.open_loops(position);
            values.assigned_values.extend(values.index_value(position).map(|value| (position, value)));
        }
        values
    }

    pub(super) fn statement(&self, position: FlowPosition) -> &'t Statement {
        &self.file.tree.statements[self.flow.statements[position]]
    }

    pub(super) fn context(&self, position: FlowPosition) -> ExpressionContext<'t> {
        self.file.context(self.flow.statements[position])
    }

    pub(super) fn symbol(&self, position: FlowPosition, name: Name) -> Option<SymbolId> {
        let resolved = self.file.resolved;
        resolved.symbol_at(self.flow.statements[position], name).map(|symbol| canonical_symbol(resolved, symbol))
    }

    fn open_loops(&mut self, header: FlowPosition) {
        let kind = &self.statement(header).kind;
        let mut add_counter = |name, first, last, step: Option<&Expression>| {
            let evaluate = |expression: &Expression| self.evaluate(header, expression);
            let range = triplet(evaluate(first), evaluate(last), step.map(evaluate));
            self.counters.push(Counter { name, header, range });
        };
        if let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, step }, .. } = kind
            && let Some(variable) = variable.as_name()
        {
            add_counter(variable.name, lower, upper, step.as_deref());
        } else if let StatementKind::Do { control: DoControl::Concurrent(concurrent_header), .. }
        | StatementKind::Forall { header: concurrent_header, .. }
        | StatementKind::ForallConstruct(concurrent_header) = kind
        {
            for ConcurrentControl { variable, lower, upper, step } in &concurrent_header.controls {
                add_counter(variable.name, lower, upper, step.as_ref());
            }
        }
    }

    /// Returns the variable that an atom stands for, if it is a counter.
    pub(super) fn counter_name(&self, atom: &str) -> Option<TextualSum> {
        Some(TextualSum::atom(self.file.text(self.counters.get(as_counter(atom)?)?.name).to_owned()))
    }

    /// Returns the counters of the loops around a position, innermost loop first.
    pub(super) fn active_counters(&self, position: FlowPosition) -> impl Iterator<Item = usize> {
        let loops = &self.flow.loops;
        let counters_before =
            |position: FlowPosition| self.counters.partition_point(|counter| counter.header < position);
        let headers = loops.self_and_ancestors(loops.innermost(position)).map(|id| loops.loops[id].first_position);
        headers.flat_map(move |header| counters_before(header)..counters_before(header + 1))
    }

    /// Returns the value that a statement assigns to an integer scalar, unless the name describes the value better.
    fn index_value(&self, position: FlowPosition) -> Option<TextualSum> {
        let (target, value, _) = assignment_of(&self.statement(position).kind)?;
        let name = target.as_name()?.name;
        self.file.resolved.symbol(self.symbol(position, name)?).type_.filter(|type_| type_.is_integer())?;
        let sum = self.evaluate(position, value);
        let text = SumText(&sum).to_string();
        let is_recursive = names_in(&text).any(|mentioned_name| mentioned_name == self.file.text(name));
        (!is_recursive && !limits::exceeds!(text.len(), MAX_VALUE_LENGTH)).then_some(sum)
    }

    /// Returns the index of the use of a scalar in the unit's effects.
    pub(super) fn use_index(&self, position: FlowPosition, scalar: &Reference) -> Option<usize> {
        let (symbol, components) =
            scalar_variable(self.file.tree, self.file.resolved, self.flow.statements[position], scalar)?;
        let variable = self.flow.effects.variables.get(symbol, components)?;
        self.flow.uses_at(position).find(|&use_index| self.flow.effects.uses[use_index].variable == variable)
    }

    /// Returns the definitions that reach a use.
    pub(super) fn definitions(&self, use_index: usize) -> impl Iterator<Item = Definition> {
        let definitions = self.flow.reaching_at_most(use_index, MAX_DEFINITIONS);
        if definitions.is_none() {
            limits::report!(MAX_DEFINITIONS);
        }
        definitions
            .into_iter()
            .flatten()
            .map(|reaching_definition| self.flow.effects.definitions[reaching_definition.definition])
    }

    /// Returns whether a variable has no value on entry to the unit.
    pub(super) fn is_local(&self, symbol: SymbolId) -> bool {
        let variable = self.file.resolved.symbol(symbol);
        let is_in_unit_scope =
            self.flow.statements.last().is_some_and(|&id| self.file.resolved.scope_of(id) == variable.scope);
        is_in_unit_scope && !(variable.is_dummy || variable.is_saved || variable.in_common || variable.use_associated)
    }

    pub(super) fn evaluate(&self, position: FlowPosition, expression: &Expression) -> TextualSum {
        sum_with(expression, &self.file.tree.names, &|operand| {
            let reference =
                if let ExpressionKind::Reference(reference) = &operand.kind { Some(reference) } else { None };
            let value = reference.and_then(|reference| self.scalar_value(position, reference));
            value.unwrap_or_else(|| {
                let text = reference.map(|reference| self.reference_text(position, reference));
                let text = text.or_else(|| self.product_text(position, operand));
                TextualSum::atom(text.unwrap_or_else(|| text_of(operand, &self.file.tree.names)))
            })
        })
    }

    pub(super) fn evaluate_subscript(&self, position: FlowPosition, argument: &Argument) -> SymbolicSubscript {
        SymbolicSubscript::from_argument(argument, &|expression| self.evaluate(position, expression))
    }

    /// Evaluates an index in terms of the program's own names. A scalar is replaced only by a single value without
    /// array references, whose text a new layout could change.
    pub(crate) fn evaluate_in_names(&self, position: FlowPosition, index: &Expression) -> TextualSum {
        let names = &self.file.tree.names;
        let plain_value = |operand: &Expression| {
            let ExpressionKind::Reference(reference) = &operand.kind else { return None };
            let value = self.scalar_value(position, reference)?;
            let is_plain = !value.atoms().any(|atom| atom.contains(['(', '{']));
            let value = substituted_subscript(&SymbolicSubscript::Index(value), &|atom| self.counter_name(atom));
            value.upper().filter(|_| is_plain).cloned()
        };
        sum_with(index, names, &|operand| {
            plain_value(operand).unwrap_or_else(|| TextualSum::atom(text_of(operand, names)))
        })
    }

    fn reference_text(&self, position: FlowPosition, reference: &Reference) -> String {
        let part_text = |part: &Part| {
            let arguments = part.lists.iter().flat_map(|list| &list.items);
            let subscripts: Vec<_> = arguments.map(|argument| self.evaluate_subscript(position, argument)).collect();
            self.file.text(part.name.name).to_owned()
                + &subscripts_text(part.lists.first().map(|_| subscripts.as_slice()))
        };
        reference.parts.iter().map(part_text).collect::<Vec<_>>().join("%")
    }

    fn product_text(&self, position: FlowPosition, product: &Expression) -> Option<String> {
        let ExpressionKind::Binary(operations) = &product.kind else { return None };
        let factor = |operand: &Expression| match operand_text(&self.evaluate(position, operand)) {
            text if text.contains(['*', '/']) => format!("({text})"),
            text => text,
        };
        operations.rest.iter().try_fold(factor(&operations.first), |text, (operator, operand)| match operator {
            BinaryOperator::Multiply => Some(text + "*" + &factor(operand)),
            BinaryOperator::Divide => Some(text + "/" + &factor(operand)),
            BinaryOperator::Power => Some(text + "**" + &factor(operand)),
            _ => None,
        })
    }

    /// Returns the value of a counter or an index scalar. Any other name stands for itself.
    fn scalar_value(&self, position: FlowPosition, reference: &Reference) -> Option<TextualSum> {
        let name = reference.as_name()?.name;
        if let Some(counter) = self.active_counters(position).find(|&counter| self.counters[counter].name == name) {
            return Some(TextualSum::atom(counter_atom(counter)));
        }
        let symbol = self.symbol(position, name)?;
        if let SymbolKind::Parameter(Some(value)) = self.file.resolved.symbol(symbol).kind {
            self.constants.borrow_mut().insert(self.file.text(name).to_owned(), value);
        }
        let use_index = self.use_index(position, reference)?;
        let is_overwritten =
            matches!(self.flow.values.all[self.flow.values.value_by_use[use_index]?], SsaValue::Defined(_));
        (is_overwritten || self.is_local(symbol)).then(|| self.reaching_value(position, use_index))?
    }

    /// Returns the value that earlier assignments give to a use. A periodic index has several values: `{i-1|n}`.
    fn reaching_value(&self, position: FlowPosition, use_index: usize) -> Option<TextualSum> {
        let (mut values, mut is_passed) = (BTreeSet::new(), false);
        for definition in self.definitions(use_index) {
            match definition.kind {
                DefinitionKind::CallArgument | DefinitionKind::FunctionArgument if !definition.kills => {
                    is_passed = true
                }
                DefinitionKind::Assignment if definition.position < position => {
                    values.insert(self.assigned_values.get(&definition.position)?);
                }
                _ => return None,
            }
        }
        let text = values.iter().map(|value| SumText(value).to_string()).collect::<Vec<_>>().join("|");
        let counters = counters_in(&text);
        // Bounds are often passed to callees without INTENT, which rarely change them. A number may be only a default.
        let is_default = is_passed && values.iter().any(|value| value.as_constant().is_some());
        if is_default || !counters.is_subset(&self.active_counters(position).collect()) {
            return None;
        }
        match values.len() {
            1 => values.pop_first().cloned(),
            _ => (!counters.is_empty()).then(|| TextualSum::atom(format!("{{{text}}}"))),
        }
    }
}
