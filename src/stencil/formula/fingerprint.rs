//! Compares formulas by their [values](Value) at pseudo-random points. An opaque function is a hash of its arguments.
//!
//! ABS, MAX, MIN, MERGE, SIGN and the comparisons are all written with one function, the sign of a value. So
//! `max(u, 0.)` equals `(u + abs(u))/2`, but for a real `u`, `u > 0` is not distinguished from `u >= 0`.

use std::ops::{Add, Mul};

use camfort_math::fingerprint::Value;
use camfort_math::operator::{CheckedArithmetic, Rational};
use oxc_index::IndexVec;

use super::{CHOICE, CONDITIONAL, ElementId, Formula, Node, NodeId, Operation};

/// The maximum number of values of which the greatest is expanded. The time is quadratic in that number.
const MAX_CANDIDATES: usize = 32;

/// Returns the pseudo-random value of a symbol.
pub fn text_hash(text: &str) -> u64 {
    twox_hash::XxHash3_128::oneshot(text.as_bytes()) as u64
}

/// The value of each node so far.
pub(super) type Values = IndexVec<NodeId, Value>;

impl Formula {
    /// Returns, for each node, a number that identifies the function that it computes, with symbols identified by their
    /// text. `element` returns a hash that identifies an element.
    pub fn fingerprints(&self, element: &dyn Fn(ElementId) -> u64) -> IndexVec<NodeId, u64> {
        self.values(element, true).iter().map(|value| value.fingerprint()).collect()
    }

    /// Returns the value of each node. Unless `is_comparing` is set, symbols and opaque operations with one text are
    /// distinguished by their identity, and no function is expanded: on uniform fields, too many would be equal.
    pub(super) fn values(&self, element: &dyn Fn(ElementId) -> u64, is_comparing: bool) -> Values {
        let mut values = Values::with_capacity(self.nodes.len());
        for node in &self.nodes {
            let identity = if is_comparing { 0 } else { node.identity };
            let value = match &node.operation {
                Operation::Number => Value::ONE,
                Operation::Symbol(text) => Value::random(identity, text_hash(text)),
                Operation::Element(id) => Value::random(1, element(*id)),
                Operation::Sum(terms) => terms.iter().fold(Value::ZERO, |sum, &term| sum + values[term]),
                Operation::Product(factors) => factors
                    .iter()
                    .fold(Value::ONE, |result, &(factor, exponent)| result * values[factor].power(exponent)),
                Operation::Opaque(name, arguments) => {
                    let expanded = if is_comparing { self.expanded(name, arguments, &values) } else { None };
                    expanded.unwrap_or_else(|| opaque_value(name, identity, arguments, &values))
                }
                Operation::Named(_, definition) => values[*definition],
            };
            values.push(Value::number(node.coefficient) * value);
        }
        values
    }

    /// Returns the value of a function that can be written with the sign. A condition is 1 where it is true.
    fn expanded(&self, name: &str, arguments: &[NodeId], values: &Values) -> Option<Value> {
        let operands: Vec<Value> = arguments.iter().map(|&argument| values[argument]).collect();
        // Integers are often equal, so `k > 0` must differ from `k >= 0`.
        let margin = if arguments.iter().all(|&id| self.nodes[id].is_integer) { Value::HALF } else { Value::ZERO };
        let not = |condition| Value::ONE - condition;
        Some(match (generic_name(name), &operands[..]) {
            ("abs", &[value]) => value.abs(),
            ("sign", &[value, sign]) => value.abs() * sign.sign(),
            (">", &[left, right]) | ("<", &[right, left]) => (left - right - margin).step(),
            (">=", &[left, right]) | ("<=", &[right, left]) => (left - right + margin).step(),
            // The square gives `a == b` and `b == a` the same value.
            ("==", &[left, right]) => Value::random(2, (left - right).power(2).fingerprint()),
            ("/=", _) => not(self.expanded("==", arguments, values)?),
            (".not.", &[condition]) => not(condition),
            (".and.", _) => operands.into_iter().reduce(Value::mul)?,
            (".or.", _) => not(operands.into_iter().map(not).reduce(Value::mul)?),
            ("merge", &[first, second, condition]) | (CONDITIONAL, &[condition, first, second]) => {
                condition * first + not(condition) * second
            }
            ("max", _) => self.greatest(arguments, Rational::ONE, values)?,
            ("min", _) => -self.greatest(arguments, -Rational::ONE, values)?,
            _ => return None,
        })
    }

    /// Returns the distinct values of some arguments, each times `factor`, unless there are too many. Nested functions
    /// are flattened, so that `max(a, max(b, c))` equals `max(a, b, c)`.
    fn candidates(&self, arguments: &[NodeId], factor: Rational, values: &Values) -> Option<Vec<Value>> {
        let mut candidates = Vec::new();
        let mut steps_left = 8 * MAX_CANDIDATES;
        let mut pending: Vec<_> = arguments.iter().map(|&argument| (argument, factor)).collect();
        while let Some((id, outer_factor)) = pending.pop() {
            let Node { coefficient, operation, .. } = &self.nodes[id];
            steps_left = steps_left.checked_sub(1)?;
            let factor = outer_factor.times(*coefficient)?;
            // `-min(a, b)` is `max(-a, -b)`.
            let nested_name = if factor > Rational::ZERO { "max" } else { "min" };
            let is_nested = matches!(operation, Operation::Opaque(name, _) if generic_name(name) == nested_name);
            if is_nested || matches!(operation, Operation::Sum(terms) if terms.len() == 1) {
                pending.extend(operation.operands().into_iter().map(|operand| (operand, factor)));
            } else {
                candidates.push(Value::number(outer_factor) * values[id]);
            }
        }

        // The order and the repetition of arguments do not change a maximum.
        candidates.sort_unstable_by_key(|candidate| candidate.fingerprint());
        candidates.dedup_by_key(|candidate| candidate.fingerprint());
        (1..=MAX_CANDIDATES).contains(&candidates.len()).then_some(candidates)
    }

    /// Returns the greatest of some values, each times `factor`, unless there are too many.
    fn greatest(&self, arguments: &[NodeId], factor: Rational, values: &Values) -> Option<Value> {
        let candidates = self.candidates(arguments, factor, values)?;

        // A candidate counts where it exceeds all others. It is measured from the mean, so that a common term can move
        // into the function or out of it.
        let count = candidates.len();
        let mean = candidates.iter().copied().reduce(Value::add)? * Value::number(Rational::new(1, count as i128));
        let mut greatest = mean;
        for &candidate in &candidates {
            let others = candidates.iter().filter(|other| other.fingerprint() != candidate.fingerprint());
            greatest = greatest + others.fold(candidate - mean, |term, &other| term * (candidate - other).step());
        }
        Some(greatest)
    }
}

/// Returns the generic name of an intrinsic function that also has specific names in FORTRAN 77.
fn generic_name(name: &str) -> &str {
    match name {
        "amax1" | "dmax1" | "max0" => "max",
        "amin1" | "dmin1" | "min0" => "min",
        "dabs" | "iabs" => "abs",
        "dsign" | "isign" => "sign",
        _ => name,
    }
}

/// Returns the value of an unknown function, given the values of the nodes before it.
pub(super) fn opaque_value(name: &str, identity: u64, arguments: &[NodeId], values: &Values) -> Value {
    let mut arguments: Vec<Value> = arguments.iter().map(|&argument| values[argument]).collect();
    match name {
        "max" | "min" | CHOICE => arguments.sort_unstable_by_key(|argument| argument.fingerprint()),
        "abs" => arguments.iter_mut().for_each(|argument| *argument = argument.power(2)),
        _ => {}
    }
    let hash = |result: Value, argument: Value| Value::random(result.fingerprint(), argument.fingerprint());
    arguments.into_iter().fold(Value::random(identity, text_hash(name)), hash)
}
