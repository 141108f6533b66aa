//! Unit propagation in a circuit: the values that certainly follow from gates that are assumed to be true.

use super::circuit::{Circuit, CircuitNode, Cone, Gate};

/// The gates that are known to be true.
#[derive(Debug)]
pub(super) struct Implications {
    /// The value of each node, if it is known.
    values: Vec<Option<bool>>,
    /// The known gates, in the order in which they were derived.
    trail: Vec<Gate>,
}

impl Implications {
    pub(super) fn new(circuit: &Circuit) -> Self {
        let mut values = vec![None; circuit.node_count()];
        values[Gate::FALSE.node()] = Some(false);
        Implications { values, trail: Vec::new() }
    }

    /// Returns the number of known gates.
    pub(super) fn count(&self) -> usize {
        self.trail.len()
    }

    /// Forgets all known gates but the first `count`.
    pub(super) fn retract_to(&mut self, count: usize) {
        self.trail.drain(count..).for_each(|gate| self.values[gate.node()] = None);
    }

    /// Records that gates are true, and derives the consequences within a cone. Returns false for a contradiction,
    /// after which the caller must retract the new gates.
    pub(super) fn assume(&mut self, circuit: &Circuit, cone: &Cone, gates: &[Gate]) -> bool {
        let mut next = self.trail.len();
        if !gates.iter().all(|&gate| self.add(gate)) {
            return false;
        }
        while let Some(node) = self.trail.get(next).map(|gate| gate.node()) {
            if !self.complete(circuit, node) || !cone.users(node).all(|user| self.complete(circuit, user)) {
                return false;
            }
            next += 1;
        }
        true
    }

    fn value(&self, gate: Gate) -> Option<bool> {
        self.values[gate.node()].map(|value| value != gate.is_negated())
    }

    /// Records that a gate is true, unless it is known to be false. Returns whether it is true.
    fn add(&mut self, gate: Gate) -> bool {
        self.value(gate).unwrap_or_else(|| {
            self.values[gate.node()] = Some(!gate.is_negated());
            self.trail.push(gate);
            true
        })
    }

    /// Derives what follows among a conjunction and its two operands. Returns false for a contradiction.
    fn complete(&mut self, circuit: &Circuit, node: usize) -> bool {
        let CircuitNode::And(left, right) = circuit.node(node) else { return true };
        let conjunction = Gate::from_node(node);
        match (self.value(conjunction), self.value(left), self.value(right)) {
            (_, Some(false), _) | (_, _, Some(false)) => self.add(!conjunction),
            (_, Some(true), Some(true)) => self.add(conjunction),
            (Some(true), ..) => self.add(left) && self.add(right),
            (Some(false), Some(true), None) => self.add(!right),
            (Some(false), None, Some(true)) => self.add(!left),
            (Some(false) | None, ..) => true,
        }
    }
}
