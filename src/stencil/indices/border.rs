//! The values that periodic and clamped indices have away from the edges of an array (docs/reference/semantics.md,
//! section 6).
//!
//! `mod(i - 2 + n, n) + 1` is *i - 1* except where it wraps around, and `min(i + 1, n)` is *i + 1* except at the edge.

use camfort_semantics::names::SymbolId;
use camfort_syntax::intrinsics::{Evaluation, Intrinsic};
use camfort_syntax::{Argument, ArgumentList, Expression};

use super::evaluator::Evaluator;
use super::index::{Index, IndexSelection, IndexSum, computed};

/// The smallest period of a periodic index that is recognised. With a shorter period, two steps forward reach the same
/// element as one or two steps backward.
const MIN_PERIOD: i64 = 6;

impl Evaluator<'_, '_> {
    /// Returns the values that a periodic or clamped index has away from the array's edges: `i + 1` for
    /// `min(i + 1, n)`. Returns `None` if the intrinsic is not periodic or clamping.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other function is opaque")]
    pub(super) fn border_function(&self, function: &Intrinsic, arguments: &ArgumentList) -> Option<Vec<Index>> {
        let argument = |keyword: &str| function.argument(keyword, arguments, &self.context.tree.names);
        let evaluation = function.evaluation?;
        match evaluation {
            Evaluation::Remainder | Evaluation::Modulo => {
                let [first, second] = arguments.items.as_slice() else { return None };
                self.periodic_index(first.expression()?, second.expression()?)
            }
            Evaluation::Minimum | Evaluation::Maximum => {
                let arguments: Option<Vec<&Expression>> = arguments.items.iter().map(Argument::expression).collect();
                self.clamped_index(evaluation == Evaluation::Maximum, &arguments?)
            }
            Evaluation::Choice => {
                let alternatives = [argument("tsource")?, argument("fsource")?];
                let selection = argument("mask").map_or(IndexSelection::Data, |mask| self.condition_selection(mask));
                self.alternative_values(alternatives.into_iter().map(|alternative| (alternative, selection)))
            }
            Evaluation::Integer => {
                let values = self.evaluate(argument("a")?);
                let is_integer =
                    |value: &Index| value.is_linear() && value.variables().all(|symbol| self.values.is_integer(symbol));
                values.iter().all(is_integer).then(|| computed(values, false))
            }
            _ => None,
        }
    }

    /// Evaluates MOD or MODULO as a periodic index, by dropping multiples of the modulus.
    fn periodic_index(&self, dividend: &Expression, modulus: &Expression) -> Option<Vec<Index>> {
        let modulus = self.evaluate(modulus);
        let [modulus] = modulus.as_slice() else { return None };
        let dividend = self.evaluate(dividend);
        // Only a value that varies with a loop can be periodic.
        let is_varying = |value: &Index| value.is_linear() && self.varies_with_loop(value);
        if !dividend.iter().all(is_varying)
            || self.varies_with_loop(modulus)
            || !self.values.is_invariant(self.position, modulus)
        {
            return None;
        }
        let goes_round_once = |symbol| !self.is_loop_counter(symbol) || self.covers_at_most_one_period(symbol, modulus);
        if !dividend.iter().flat_map(Index::variables).all(goes_round_once) {
            return None;
        }
        let reduced_values: Option<_> =
            dividend.into_iter().map(|value| without_multiples(value, &modulus.form)).collect();
        Some(computed(reduced_values?, true))
    }

    /// Evaluates MIN or MAX as a clamped index: the argument that varies with a loop, if the others are fixed limits.
    fn clamped_index(&self, is_maximum: bool, arguments: &[&Expression]) -> Option<Vec<Index>> {
        let argument_values: Vec<Vec<Index>> = arguments.iter().map(|argument| self.evaluate(argument)).collect();
        let (mut varying_arguments, fixed_arguments): (Vec<_>, Vec<_>) =
            argument_values.into_iter().partition(|values| values.iter().any(|value| self.varies_with_loop(value)));
        let is_clamped = !fixed_arguments.is_empty();
        // A limit must be invariant in the loop.
        if !fixed_arguments.iter().flatten().all(|limit| self.values.is_invariant(self.position, limit)) {
            return None;
        }
        let mut extremum = varying_arguments.pop()?;
        for values in varying_arguments {
            // Both vary, but one is always the smaller if they differ by a constant.
            let ([current], [candidate]) = (extremum.as_slice(), values.as_slice()) else { return None };
            if !current.form.has_same_terms(&candidate.form) {
                return None;
            }
            if (candidate.form.constant_term() > current.form.constant_term()) == is_maximum {
                extremum = values;
            }
        }
        Some(computed(extremum, is_clamped))
    }

    /// Returns whether a variable is the counter of an enclosing loop, or is a dummy argument that may receive a loop
    /// counter from the caller.
    pub fn is_loop_counter(&self, symbol: SymbolId) -> bool {
        self.values.is_loop_counter(self.position, symbol) || self.values.is_fixed_dummy(symbol)
    }

    fn varies_with_loop(&self, value: &Index) -> bool {
        value.variables().any(|symbol| self.is_loop_counter(symbol))
    }
}

/// Removes multiples of a modulus from a value. The constant term is replaced by the congruent value nearest to 0.
fn without_multiples(mut value: Index, modulus: &IndexSum) -> Option<Index> {
    match modulus.terms().next() {
        Some((atom, coefficient)) => {
            let value_coefficient = value.form.coefficient(atom);
            if value_coefficient.checked_rem(coefficient)? == 0 {
                let multiplier = value_coefficient.checked_div(coefficient)?.checked_neg()?;
                value.form = value.form.checked_add_multiple(modulus, multiplier)?;
            }
        }
        None => {
            let size = modulus.constant_term().checked_abs().filter(|&size| size > 0)?;
            let rest = value.form.constant_term().rem_euclid(size);
            let residue = if rest > size / 2 { rest - size } else { rest };
            // For a large offset or a short period, forward and backward are indistinguishable.
            if residue.unsigned_abs().saturating_mul(4) > size.unsigned_abs() || size < MIN_PERIOD {
                return None;
            }
            value.form = value.form.with_constant(residue);
        }
    }
    Some(value)
}
