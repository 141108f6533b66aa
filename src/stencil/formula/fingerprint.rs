//! Compares formulas by evaluating them at a pseudo-random point, modulo a large prime.
//!
//! Equal rational functions have equal values there. Different ones of degree d have equal values with a probability of
//! about d/2⁶¹ (Schwartz 1980, Zippel 1979). An opaque function is a hash of its arguments.

use camfort_math::operator::Rational;
use oxc_index::IndexVec;

use super::{CHOICE, ElementId, Formula, Node, NodeId, Operation};

const PRIME: u64 = (1 << 61) - 1;

/// Returns the pseudo-random value of a symbol.
pub fn text_hash(text: &str) -> u64 {
    twox_hash::XxHash3_128::oneshot(text.as_bytes()) as u64
}

fn hash_pair(left: u64, right: u64) -> u64 {
    twox_hash::XxHash3_128::oneshot(&(u128::from(left) << 64 | u128::from(right)).to_le_bytes()) as u64 % PRIME
}

fn product(left: u64, right: u64) -> u64 {
    (u128::from(left) * u128::from(right) % u128::from(PRIME)) as u64
}

/// Returns a power, and takes 0 as the reciprocal of 0.
fn power(mut base: u64, exponent: i32) -> u64 {
    let (mut exponent, mut result) = (i64::from(exponent).rem_euclid(PRIME.cast_signed() - 1), 1);
    while exponent > 0 {
        result = if exponent & 1 == 1 { product(result, base) } else { result };
        (base, exponent) = (product(base, base), exponent >> 1);
    }
    result
}

fn residue(number: Rational) -> u64 {
    let [numerator, denominator] = [number.numer(), number.denom()].map(|part| part.rem_euclid(PRIME.into()) as u64);
    if denominator == 1 { numerator } else { product(numerator, power(denominator, -1)) }
}

impl Formula {
    /// Returns a number that identifies the function that the formula computes, with symbols identified by their text.
    /// `element` returns a hash that identifies an element.
    pub fn fingerprint(&self, element: &dyn Fn(ElementId) -> u64) -> u64 {
        self.fingerprints(element, |_| 0).last().copied().unwrap_or(0)
    }

    /// Returns the fingerprint of each node. `identity` distinguishes symbols and opaque operations with one text.
    pub(super) fn fingerprints(
        &self,
        element: &dyn Fn(ElementId) -> u64,
        identity: fn(&Node) -> u64,
    ) -> IndexVec<NodeId, u64> {
        let mut values: IndexVec<NodeId, u64> = IndexVec::with_capacity(self.nodes.len());
        for node in &self.nodes {
            let value = match &node.operation {
                Operation::Number => 1,
                Operation::Symbol(text) => hash_pair(identity(node), text_hash(text)),
                Operation::Element(id) => hash_pair(1, element(*id)),
                Operation::Sum(terms) => terms.iter().fold(0, |sum, &term| (sum + values[term]) % PRIME),
                Operation::Product(factors) => factors
                    .iter()
                    .fold(1, |result, &(factor, exponent)| product(result, power(values[factor], exponent))),
                Operation::Opaque(name, arguments) => {
                    Formula::call_fingerprint(name, identity(node), arguments, &values)
                }
                Operation::Constant(_, definition) => values[*definition],
            };
            values.push(product(residue(node.coefficient), value));
        }
        values
    }

    /// Returns the fingerprint of an opaque operation, given the fingerprints of the nodes before it.
    pub(super) fn call_fingerprint(
        name: &str,
        identity: u64,
        arguments: &[NodeId],
        values: &IndexVec<NodeId, u64>,
    ) -> u64 {
        let mut arguments: Vec<u64> = arguments.iter().map(|&argument| values[argument]).collect();
        match name {
            "max" | "min" | CHOICE => arguments.sort_unstable(),
            "abs" => arguments.iter_mut().for_each(|argument| *argument = power(*argument, 2)),
            _ => {}
        }
        arguments.into_iter().fold(hash_pair(identity, text_hash(name)), hash_pair)
    }
}
