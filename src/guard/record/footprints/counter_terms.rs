//! Records *terms*: values with a loop variable outside subscripts, like `i - 0.5`. They must follow a shifted loop.

use std::cell::RefCell;

use camfort_semantics::expression::Form;
use camfort_semantics::flow::{FlowPosition, assignment_of};
use camfort_semantics::names::PartClass;
use camfort_source::Span;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, Name};
use rustc_hash::{FxHashMap, FxHashSet};

use super::values::UnitValues;
use crate::record::collect::callee_name;
use crate::record::heads::statement_head;
use crate::snapshot::affine::{Atom, SymbolicSum, minus, plus_scaled, sum_with};
use crate::snapshot::footprints::CounterTerm;

/// Returns the terms of a unit. An *abbreviation*, a local integer that is assigned once, is replaced by its value.
pub(super) fn counter_terms(values: &UnitValues<'_>) -> Vec<CounterTerm> {
    let positions = || values.flow.statements.indices();
    let assigned_name = |position| Some(assignment_of(&values.statement(position).kind)?.0.as_name()?.name);
    let mut assignment_counts: FxHashMap<Name, usize> = FxHashMap::default();
    positions().filter_map(assigned_name).for_each(|name| *assignment_counts.entry(name).or_default() += 1);
    let is_abbreviation = |position, name: Name| {
        let is_integer = |symbol| values.file.resolved.symbol(symbol).type_.is_some_and(|type_| type_.is_integer());
        assignment_counts[&name] == 1
            && values.symbol(position, name).is_some_and(|symbol| values.is_local(symbol) && is_integer(symbol))
    };

    let mut terms = Vec::new();
    for position in positions() {
        // The mask in the header of a DO CONCURRENT construct is inside its loops.
        let counters = values.counters_of(position).chain(values.active_counters(position));
        let counters = Vec::from_iter(counters.map(|counter| &values.counters[counter]));
        let Some(innermost) = counters.first() else { continue };
        let mut finder = TermFinder {
            values,
            position,
            header: values.statement(innermost.header).span,
            counters: counters.iter().map(|counter| values.file.text(counter.name)).collect(),
            seen_names: RefCell::default(),
            terms: &mut terms,
        };

        // `kp = k + 1` is compared where `kp` is used, so it is not a term. A product or a function call is one.
        let assignment = assignment_of(&values.statement(position).kind);
        let is_nonlinear = |kind: &Form| kind.has_parentheses() || kind.is_multiplicative();
        let is_linear = |value| !finder.sum(value).atoms().any(|atom| atom.contains(is_nonlinear));
        let abbreviation = assignment.map(|(_, value, _)| value).filter(|value| {
            assigned_name(position).is_some_and(|name| is_abbreviation(position, name)) && is_linear(value)
        });
        // The test for linearity has marked names as seen, although they are in no term yet.
        finder.seen_names.take();

        finder.add_statement(abbreviation.map(|value| value.span));
        counters.iter().for_each(|counter| finder.add_shared_counter(counter.name));
    }
    terms
}

struct TermFinder<'v, 't> {
    values: &'v UnitValues<'t>,
    position: FlowPosition,
    /// The header of the innermost loop.
    header: Span,
    /// The variables of the enclosing loops.
    counters: Vec<&'t str>,
    /// The offsets of the names that depend on these variables, and that are part of a sum that was evaluated.
    seen_names: RefCell<FxHashSet<u32>>,
    terms: &'v mut Vec<CounterTerm>,
}

impl TermFinder<'_, '_> {
    /// Adds the outermost sums and comparisons of the statement, except those in subscripts or in `skipped_span`.
    fn add_statement(&mut self, skipped_span: Option<Span>) {
        let values = self.values;
        let file = self.values.file;
        let id = values.flow.statements[self.position];
        let kind = &values.statement(self.position).kind;
        let mut skipped_spans = Vec::from_iter(skipped_span);
        let mut integers = Vec::new();
        walk_references(&file.tree.names, kind, &mut |reference, _| {
            integers.extend(reference.as_name().filter(|name| self.is_integer(name.name)).map(|name| name.span));
            let parts = reference.parts.iter().zip(file.resolved.classify(file.tree, id, reference));
            let arrays = parts.filter(|(_, class)| matches!(class, PartClass::Array { .. }));
            skipped_spans.extend(arrays.filter_map(|(part, _)| Some(part.lists.first()?.span)));
        });

        // An inner loop may be shifted itself, but it must keep its length.
        for (_, first, last, _) in kind.loop_controls() {
            self.add(Span::new(first.span.start, last.span.end), None, last, Some(first));
        }

        // Most formulas have integers only in their subscripts, and are not worth converting to sums.
        integers.retain(|&integer| !skipped_spans.iter().any(|span| span.encloses(integer)));
        walk_expressions(&file.tree.names, kind, &mut |expression| match &expression.kind {
            _ if !integers.iter().any(|&integer| expression.span.encloses(integer)) => {}
            ExpressionKind::Binary(chain) if chain.rest[0].0.is_relational() => {
                self.add(expression.span, Some(chain.rest[0].0), &chain.first, Some(&chain.rest[0].1));
            }
            _ => self.add(expression.span, None, expression, None),
        });
    }

    /// Adds a term for each callee that can read a loop variable directly: `call step()` sees a shift of `do k = 1, n`.
    fn add_shared_counter(&mut self, counter: Name) {
        let values = self.values;
        let file = self.values.file;
        let position = self.position;
        let symbol = |name| Some(file.resolved.symbol(values.symbol(position, name)?));
        let Some(variable) = symbol(counter) else { return };
        // A loop variable in a module or in COMMON is visible to any callee, and that of a host to its procedures.
        let is_global = variable.use_associated || variable.in_common;
        walk_references(&file.tree.names, &values.statement(position).kind, &mut |reference, access| {
            let Some(callee) = symbol(reference.parts[0].name.name) else { return };
            let is_call = callee_name(file, values.flow.statements[position], reference, access).is_some()
                || access == Access::Called;
            // A procedure with an interface in the scope of the variable may be one after its CONTAINS.
            let is_contained =
                callee.scope == variable.scope && callee.kind.interface().is_some() && !callee.use_associated;
            if is_call && (is_global || is_contained) {
                let term = self.term(reference.span(), SymbolicSum::atom(Atom::variable(file.text(counter))));
                self.terms.push(term);
            }
        });
    }

    /// Adds the term `left - right`, if it has a loop variable that is in no earlier term.
    fn add(&mut self, span: Span, comparison: Option<BinaryOperator>, left: &Expression, right: Option<&Expression>) {
        let seen_count = self.seen_names.borrow().len();
        let value = minus(&self.sum(left), &right.map(|right| self.sum(right)).unwrap_or_default());
        if self.seen_names.borrow().len() == seen_count {
            return;
        }

        // Real literals are atoms of the sum. They join the offset, so that `i - 0.5` is a shift of `i + 0.5`.
        let mut sum = SymbolicSum::default();
        let mut offset = value.constant_term() as f64;
        for (atom, coefficient) in value.terms() {
            match atom.as_real() {
                Some(number) => offset += coefficient as f64 * number,
                None => sum = plus_scaled(&sum, coefficient, &SymbolicSum::atom(atom.clone())),
            }
        }
        self.terms.push(CounterTerm { comparison, offset, ..self.term(span, sum) });
    }

    fn is_integer(&self, name: Name) -> bool {
        let symbol = self.values.symbol(self.position, name).map(|symbol| self.values.file.resolved.symbol(symbol));
        symbol.is_some_and(|symbol| symbol.type_.is_some_and(|type_| type_.is_integer()))
    }

    fn term(&self, span: Span, sum: SymbolicSum) -> CounterTerm {
        let file = self.values.file;
        let head = statement_head(&self.values.statement(self.position).kind, file);
        let header = file.provenance(self.header);
        let location = file.provenance(span);
        CounterTerm { head, comparison: None, sum, offset: 0.0, header, location }
    }

    /// Evaluates a sum, ignoring conversions to real. Adds the integers that depend on a loop variable to `seen_names`.
    fn sum(&self, expression: &Expression) -> SymbolicSum {
        let file = self.values.file;
        let id = self.values.flow.statements[self.position];
        sum_with(expression, file.context(id), &|operand| {
            let conversion = as_reference(operand).filter(|call| {
                matches!(file.text(call.parts[0].name.name), "real" | "dble" | "float")
                    && file.resolved.classify(file.tree, id, call)[..] == [PartClass::Intrinsic]
            });
            if let Some(argument) = conversion.and_then(|call| call.arguments().next()?.expression()) {
                return self.sum(argument);
            }

            if !as_name(operand).is_some_and(|name| self.is_integer(name)) {
                return SymbolicSum::atom(file.context(id).resolve(operand));
            }
            let value = self.values.evaluate_in_names(self.position, operand).plain;
            if value.atoms().any(|atom| atom.as_variable().is_some_and(|name| self.counters.contains(&name))) {
                self.seen_names.borrow_mut().insert(operand.span.start);
            }
            value
        })
    }
}
