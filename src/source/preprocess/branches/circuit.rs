//! Boolean circuits of AND gates and negations, and a search for inputs that make gates true.
//!
//! The search is Goel's PODEM. All inputs start false. While a required gate is false, the search follows the cheapest
//! path from that gate to an input and sets the input; it backtracks if no path is left. Unlike a general SAT solver,
//! it therefore sets few inputs, so the resulting preprocessor configurations override few macros.

use std::ops::Not;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::limits;

/// The maximum number of input assignments that the search tries for one gate.
const MAX_DECISIONS: usize = 256;
/// The cost of a node whose value cannot be changed.
const IMPOSSIBLE: u32 = u32::MAX;

/// A reference to a node of a Boolean circuit, possibly negated. The lowest bit is set if it is negated.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Gate(u32);

impl Gate {
    pub(super) const FALSE: Gate = Gate(0);
    pub(super) const TRUE: Gate = Gate(1);

    fn node(self) -> usize {
        self.0 as usize / 2
    }
}

impl Not for Gate {
    type Output = Gate;

    fn not(self) -> Gate {
        Gate(self.0 ^ 1)
    }
}

#[derive(Clone, Copy, Debug)]
enum CircuitNode {
    False,
    Input,
    /// The conjunction of two gates. The second operand was created later than the first.
    And(Gate, Gate),
}

/// A Boolean circuit of AND gates and negations. Operands precede the nodes that use them, and equal nodes are shared.
#[derive(Debug)]
pub(super) struct Circuit {
    nodes: Vec<CircuitNode>,
    conjunctions: FxHashMap<(Gate, Gate), Gate>,
}

impl Circuit {
    pub(super) fn new() -> Self {
        Circuit { nodes: vec![CircuitNode::False], conjunctions: FxHashMap::default() }
    }

    pub(super) fn input(&mut self) -> Gate {
        self.nodes.push(CircuitNode::Input);
        Gate(2 * (self.nodes.len() as u32 - 1))
    }

    pub(super) fn and(&mut self, left: Gate, right: Gate) -> Gate {
        let (older, newer) = (left.min(right), left.max(right));
        if older == Gate::FALSE || older == !newer {
            return Gate::FALSE;
        }
        if older == Gate::TRUE || older == newer {
            return newer;
        }
        *self.conjunctions.entry((older, newer)).or_insert_with(|| {
            self.nodes.push(CircuitNode::And(older, newer));
            Gate(2 * (self.nodes.len() as u32 - 1))
        })
    }

    pub(super) fn or(&mut self, left: Gate, right: Gate) -> Gate {
        !self.and(!left, !right)
    }

    /// Returns the smallest parts of a conjunction. `Gate::TRUE` has none.
    pub(super) fn conjuncts(&self, gate: Gate) -> FxHashSet<Gate> {
        let (mut gates, mut pending) = (FxHashSet::default(), vec![gate]);
        while let Some(gate) = pending.pop() {
            if gates.insert(gate) {
                pending.extend(self.operands(gate).into_iter().flatten());
            }
        }
        gates.retain(|&gate| gate != Gate::TRUE && self.operands(gate).is_none());
        gates
    }

    /// Returns the operands of a gate that is a conjunction.
    fn operands(&self, gate: Gate) -> Option<[Gate; 2]> {
        let CircuitNode::And(left, right) = self.nodes[gate.node()] else { return None };
        (gate.0 & 1 == 0).then_some([left, right])
    }

    /// Returns, for each node of the circuit, whether any of `gates` depends on that node.
    fn dependency_cone(&self, gates: &[Gate]) -> Vec<bool> {
        let mut is_needed = vec![false; self.nodes.len()];
        gates.iter().for_each(|gate| is_needed[gate.node()] = true);
        for (index, node) in self.nodes.iter().enumerate().rev() {
            if let (true, CircuitNode::And(left, right)) = (is_needed[index], node) {
                (is_needed[left.node()], is_needed[right.node()]) = (true, true);
            }
        }
        is_needed
    }
}

#[derive(Clone, Copy, Debug)]
struct NodeState {
    value: bool,
    /// An estimate of the number of inputs that must be set to change the node's value.
    cost: u32,
}

const FREE: NodeState = NodeState { value: false, cost: 1 };
const SET: NodeState = NodeState { value: true, cost: IMPOSSIBLE };
const CLEARED: NodeState = NodeState { value: false, cost: IMPOSSIBLE };

/// The state of a search: a value for each input of a circuit, and the gates that must stay true.
#[derive(Debug)]
pub(super) struct CircuitSearch<'c> {
    circuit: &'c Circuit,
    /// For each node, whether a gate that the search observes (see `new`) depends on that node. Only those nodes are
    /// evaluated.
    is_needed: Vec<bool>,
    conjunctions: Vec<(usize, Gate, Gate)>,
    states: Vec<NodeState>,
    required: Vec<Gate>,
    /// The number of nodes evaluated so far.
    pub steps: usize,
}

impl<'c> CircuitSearch<'c> {
    /// Creates a search in which all inputs of the circuit are false. Only the gates in `observed_gates` may later be
    /// passed to `require` or `holds`.
    pub(super) fn new(circuit: &'c Circuit, observed_gates: &[Gate]) -> Self {
        let is_needed = circuit.dependency_cone(observed_gates);
        let conjunctions = circuit.nodes.iter().enumerate().filter_map(|(index, node)| match *node {
            CircuitNode::And(left, right) if is_needed[index] => Some((index, left, right)),
            _ => None,
        });
        let conjunctions = conjunctions.collect();
        let states = vec![FREE; circuit.nodes.len()];
        let mut search = CircuitSearch { circuit, is_needed, conjunctions, states, required: Vec::new(), steps: 0 };
        search.restart(&[]);
        search
    }

    /// Forgets which gates must stay true, sets `inputs` to true, and sets all other inputs to false.
    pub(super) fn restart(&mut self, inputs: &[Gate]) {
        self.required.clear();
        self.steps += self.states.len();
        self.states.fill(FREE);
        self.states[Gate::FALSE.node()] = CLEARED;
        inputs.iter().for_each(|input| self.states[input.node()] = SET);
        self.evaluate();
    }

    /// Returns the current value of an input, or of a gate that was passed to `new` as `observed`.
    pub(super) fn holds(&self, gate: Gate) -> bool {
        self.states[gate.node()].value != (gate.0 & 1 == 1)
    }

    /// Returns whether any gate that was passed to `new` as `observed` depends on `input`.
    pub(super) fn depends_on(&self, input: Gate) -> bool {
        self.is_needed[input.node()]
    }

    /// Sets further inputs so that these gates and all gates required earlier are true. Returns false, and changes
    /// nothing, if no such inputs are found.
    pub(super) fn require(&mut self, gates: &[Gate]) -> bool {
        let earlier_count = self.required.len();
        self.required.extend(gates);
        // The inputs that this call has decided. Each is tried as `SET` first and as `CLEARED` second.
        let mut decided_inputs: Vec<usize> = Vec::new();
        let mut decision_count = 0;
        loop {
            let failing_gates = self.required.iter().copied().filter(|&gate| !self.holds(gate));
            let Some(hardest_gate) = failing_gates.max_by_key(|&gate| self.cost(gate)) else {
                // An input that was cleared as a dead end may still serve a later requirement.
                decided_inputs.retain(|&input| !self.states[input].value);
                self.release(&decided_inputs);
                return true;
            };
            if self.cost(hardest_gate) != IMPOSSIBLE && !limits::exceeds!(decision_count, MAX_DECISIONS) {
                let input = self.cheapest_input(hardest_gate);
                self.states[input] = SET;
                decided_inputs.push(input);
                decision_count += 1;
            } else if let Some(last) = decided_inputs.iter().rposition(|&input| self.states[input].value) {
                decided_inputs.drain(last + 1..).for_each(|input| self.states[input] = FREE);
                self.states[decided_inputs[last]] = CLEARED;
            } else {
                self.required.truncate(earlier_count);
                self.release(&decided_inputs);
                return false;
            }
            self.evaluate();
        }
    }

    /// Returns a subset of the inputs that keeps the gates true, and from which no single input can be removed.
    pub(super) fn minimal_inputs(&mut self, inputs: &[Gate], gates: &[Gate]) -> Vec<Gate> {
        let is_relevant = self.circuit.dependency_cone(gates);
        let mut required_inputs: Vec<Gate> = inputs.iter().copied().filter(|input| is_relevant[input.node()]).collect();
        for index in (0..required_inputs.len()).rev() {
            let input = required_inputs.remove(index);
            self.restart(&required_inputs);
            if !gates.iter().all(|&gate| self.holds(gate)) {
                required_inputs.insert(index, input);
            }
        }
        required_inputs
    }

    fn release(&mut self, inputs: &[usize]) {
        if !inputs.is_empty() {
            inputs.iter().for_each(|&input| self.states[input] = FREE);
            self.evaluate();
        }
    }

    fn cost(&self, gate: Gate) -> u32 {
        self.states[gate.node()].cost
    }

    fn evaluate(&mut self) {
        self.steps += self.conjunctions.len() + self.required.len();
        for &(index, left, right) in &self.conjunctions {
            let (value, cost) = match (self.holds(left), self.holds(right)) {
                (true, true) => (true, self.cost(left).min(self.cost(right))),
                (true, false) => (false, self.cost(right)),
                (false, true) => (false, self.cost(left)),
                (false, false) => match (self.cost(left), self.cost(right)) {
                    (IMPOSSIBLE, _) | (_, IMPOSSIBLE) => (false, IMPOSSIBLE),
                    (left, right) => (false, left.saturating_add(right).min(IMPOSSIBLE - 1)),
                },
            };
            self.states[index] = NodeState { value, cost };
        }
    }

    /// Returns the next input to set in order to change a gate's value, following the operands that are cheapest to
    /// change. The gate's cost must not be `IMPOSSIBLE`.
    fn cheapest_input(&self, mut gate: Gate) -> usize {
        while let CircuitNode::And(older, newer) = self.circuit.nodes[gate.node()] {
            let takes_older = match (self.holds(older), self.holds(newer)) {
                (true, true) => self.cost(older) < self.cost(newer),
                (older_holds, _) => !older_holds,
            };
            gate = if takes_older { older } else { newer };
        }
        gate.node()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_search_agrees_with_enumeration(operands in prop::collection::vec((0..64_usize, 0..64_usize), 1..24)) {
            let mut circuit = Circuit::new();
            let inputs: Vec<Gate> = (0..4).map(|_| circuit.input()).collect();
            let mut gates: Vec<Gate> = inputs.iter().flat_map(|&input| [input, !input]).collect();
            for (left, right) in operands {
                let gate = circuit.and(gates[left % gates.len()], gates[right % gates.len()]);
                gates.extend([gate, !gate]);
            }
            let mut search = CircuitSearch::new(&circuit, &gates);
            for &goal in &gates {
                let is_satisfiable = (0..16).any(|bits| {
                    let true_inputs: Vec<Gate> = (0..4).filter(|bit| bits >> bit & 1 == 1).map(|bit| inputs[bit]).collect();
                    search.restart(&true_inputs);
                    search.holds(goal)
                });
                search.restart(&[]);
                prop_assert_eq!(search.require(&[goal]), is_satisfiable);
                prop_assert_eq!(search.holds(goal), is_satisfiable);
            }
        }
    }
}
