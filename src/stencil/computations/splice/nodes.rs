//! Adds the operations to a formula, and evaluates those of known numbers.

use std::hash::BuildHasher;

use camfort_math::operator::{CheckedArithmetic, Rational};
use camfort_source::limits::Threshold;
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use super::{Detail, MAX_DEPTH, NodeFacts, Splice};
use crate::formula::{Function, Node, NodeId, Operation};

/// The largest exponent that is multiplied out.
const MAX_EXPONENT: Threshold<i128> = 8;

impl Splice<'_, '_> {
    /// Adds an operation, which is simplified if it is a power or a conversion of a known number.
    pub(super) fn folded(&mut self, mut node: Node) -> Option<NodeId> {
        if self.detail == Detail::Followed {
            self.decide(&mut node);
        }
        let Operation::Opaque(function, operands) = &node.operation else { return self.push(node) };
        let last = operands.last().map(|&last| self.facts[last]);
        match (function, &operands[..], last.and_then(|last| last.value)) {
            // The size in `n/2` must stay symbolic, or it would be part of a weight.
            (Function::Truncation, [_], Some(value))
                if last.is_some_and(|last| !last.has_name) || value.trunc() == Rational::ZERO =>
            {
                (node.coefficient, node.operation) = (node.coefficient * value.trunc(), Operation::Number);
                let id = self.push(node)?;
                self.facts[id].is_truncated = !value.is_integer();
                return Some(id);
            }
            (Function::Power, &[base, _], Some(exponent))
                if exponent.is_integer() && exponent.numer().abs() <= MAX_EXPONENT =>
            {
                node.operation = Operation::Product(SmallVec::from([(base, *exponent.numer() as i32)]));
                // `2**(-1)` is an integer division, and so is 0.
                if node.is_integer && exponent < Rational::ZERO {
                    let quotient = self.push(Node::new(node.operation, node.span, false))?;
                    return self
                        .folded(Node { operation: Operation::Opaque(Function::Truncation, vec![quotient]), ..node });
                }
            }
            _ => {}
        }
        self.push(node)
    }

    /// Adds a node as it is, unless a table gives it the weight 0. Returns `None` if the formula gets too large.
    pub(super) fn push(&mut self, mut node: Node) -> Option<NodeId> {
        let is_empty_entry = self.is_empty_entry(&node);
        // A table of weights may be larger than its stencil.
        let is_varying = |operand: &NodeId| self.facts[*operand].is_varying;
        if is_empty_entry && self.detail == Detail::Full && node.operation.operands().iter().any(is_varying) {
            (node.operation, node.coefficient, self.has_detail) = (Operation::Number, Rational::ZERO, true);
            self.has_empty_entries = true;
        }
        // In `1 - m`, an array is a mask only if a search for its definition shows that it is not computed.
        self.has_detail |= self.may_be_mask(&node);

        let facts = self.facts_of(&node, is_empty_entry);
        self.facts.push(facts);
        let id = self.nodes.push(node);
        (!self.unit.max_nodes().is_exceeded_by(self.nodes.len()) && !MAX_DEPTH.is_exceeded_by(facts.depth))
            .then_some(id)
    }

    /// Returns whether a node is 0 because an entry of a table is, as `c(2)*f(i)` is after `data c /-1, 0, 1/`.
    fn is_empty_entry(&self, node: &Node) -> bool {
        match &node.operation {
            Operation::Named(name, value) => name.is_element() && self.facts[*value].value == Some(Rational::ZERO),
            Operation::Sum(terms) => terms.iter().all(|&term| self.facts[term].is_empty_entry),
            Operation::Product(factors) => {
                factors.iter().any(|&(id, power)| power > 0 && self.facts[id].is_empty_entry)
            }
            Operation::Number | Operation::Symbol(_) | Operation::Element(_) | Operation::Opaque(..) => false,
        }
    }

    /// Returns whether a node adds an array element to 1, or subtracts it.
    fn may_be_mask(&self, node: &Node) -> bool {
        let Operation::Sum(terms) = &node.operation else { return false };
        let [first, mut second] = terms[..] else { return false };
        if self.facts[first].value != Some(Rational::ONE) {
            return false;
        }
        while let [operand] = self.nodes[second].operation.operands()[..] {
            second = operand;
        }
        self.nodes[second].element().is_some()
    }

    fn facts_of(&self, node: &Node, is_empty_entry: bool) -> NodeFacts {
        let operands = node.operation.operands();
        let operand_facts = || operands.iter().map(|&operand| self.facts[operand]);
        let (value, operation_hash) = match &node.operation {
            Operation::Number => (Some(Rational::ONE), 0),
            Operation::Element(element) => (None, FxBuildHasher.hash_one(element)),
            Operation::Sum(_) => (operand_facts().try_fold(Rational::ZERO, |sum, facts| sum.plus(facts.value?)), 1),
            Operation::Product(factors) => {
                let power = |&(factor, exponent): &(NodeId, i32)| self.facts[factor].value?.power(exponent);
                let value = factors.iter().try_fold(Rational::ONE, |product, factor| product.times(power(factor)?));
                (value, factors.iter().fold(2, |hash, (_, exponent)| FxBuildHasher.hash_one((hash, exponent))))
            }
            Operation::Symbol(symbol) => (None, FxBuildHasher.hash_one(symbol)),
            Operation::Opaque(function, _) => (None, FxBuildHasher.hash_one(function)),
            Operation::Named(name, value) => (self.facts[*value].value, FxBuildHasher.hash_one(name)),
        };
        let operation_hash =
            FxBuildHasher.hash_one((operation_hash, node.coefficient.numer(), node.coefficient.denom(), node.identity));

        NodeFacts {
            is_varying: matches!(node.operation, Operation::Element(_))
                || operand_facts().any(|facts| facts.is_varying),
            value: value.and_then(|value| value.times(node.coefficient)),
            has_name: matches!(node.operation, Operation::Named(..)) || operand_facts().any(|facts| facts.has_name),
            is_empty_entry,
            is_truncated: operand_facts().any(|facts| facts.is_truncated),
            hash: operand_facts().fold(operation_hash, |hash, facts| FxBuildHasher.hash_one((hash, facts.hash))),
            depth: operand_facts().map(|facts| facts.depth + 1).max().unwrap_or(0),
        }
    }
}
