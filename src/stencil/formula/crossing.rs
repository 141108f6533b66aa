//! Tells an interpolation from the derivative of a product. With frozen coefficients, both look like a difference:
//!
//! ```fortran
//! d(k) = (h(k+1)*t(k+1) - h(k)*t(k))/(z(k+1) - z(k))
//! v(k) = ((z(k+1) - x)*t(k) - (z(k) - x)*t(k+1))/(z(k+1) - z(k))
//! ```
//!
//! In the first, each coefficient moves with its element. In the second they are *crossed*, and a constant `t` gives
//! itself and not 0.

use std::collections::BTreeMap;

use oxc_index::IndexVec;

use super::{ArrayWeights, ElementId, NodeId, Operation, seed};

/// The sum and the number of the offsets in a value, for each field and origin.
#[derive(Clone, Default)]
struct Offsets(BTreeMap<(usize, u64), (f64, f64)>);

impl Offsets {
    fn add(&mut self, key: (usize, u64), (sum, count): (f64, f64)) {
        let total = self.0.entry(key).or_default();
        *total = (total.0 + sum, total.1 + count);
    }

    /// Returns the distance by which the mean offset of each field and origin exceeds that in another value.
    fn shifts_from(&self, other: &Offsets) -> Vec<((usize, u64), f64)> {
        let mean = |&(sum, count): &(f64, f64)| sum / count;
        self.0.iter().filter_map(|(&key, total)| Some((key, mean(total) - mean(other.0.get(&key)?)))).collect()
    }
}

impl ArrayWeights<'_> {
    /// Returns whether some sum with crossed coefficients does not vanish if only this array is constant.
    pub(super) fn has_crossed_coefficients(&self) -> bool {
        let mut coefficients = self.samples.iter().filter(|sample| !self.is_field_of_array(sample.field));
        if coefficients.all(|sample| sample.offsets.iter().all(|offset| *offset == 0)) {
            return false;
        }

        let [first, second] = [1, 2].map(|constant| {
            let value = |element: ElementId| {
                let sample = &self.samples[element];
                if self.is_listed(element) { seed(&(sample.field, constant)) } else { sample.identity(element) }
            };
            self.formula.values(&value, false)
        });
        let keeps_constant = |&id: &NodeId| first[id].fingerprint() != second[id].fingerprint();
        let offsets = self.offsets_by_node();
        self.formula.used_nodes().filter(|(id, _)| keeps_constant(id)).any(|(_, node)| {
            let Operation::Sum(terms) = &node.operation else { return false };
            let terms = Vec::from_iter(terms.iter().copied().filter(keeps_constant));
            // Only two terms that cancel on uniform fields look like a difference.
            let cancel = |first: NodeId, second: NodeId| {
                (self.uniform_values()[first] + self.uniform_values()[second]).is_zero()
            };
            let mut pairs = (1..terms.len()).flat_map(|gap| terms.iter().copied().zip(terms[gap..].iter().copied()));
            pairs.any(|(first, second)| cancel(first, second) && self.are_crossed(&offsets[first], &offsets[second]))
        })
    }

    fn offsets_by_node(&self) -> IndexVec<NodeId, Offsets> {
        let mut by_node: IndexVec<NodeId, Offsets> = IndexVec::with_capacity(self.formula.nodes.len());
        for node in &self.formula.nodes {
            let mut offsets = Offsets::default();
            if let Some(sample) = node.element().map(|element| &self.samples[element]) {
                for (&origin, &offset) in sample.origins.iter().zip(&sample.offsets) {
                    offsets.add((sample.field, origin), (offset as f64, 1.0));
                }
            }
            for operand in node.operation.operands() {
                by_node[operand].0.iter().for_each(|(&key, &total)| offsets.add(key, total));
            }
            by_node.push(offsets);
        }
        by_node
    }

    /// Returns whether the array and a coefficient move in opposite directions from one term to another.
    fn are_crossed(&self, first: &Offsets, second: &Offsets) -> bool {
        let (of_array, of_coefficients): (Vec<_>, Vec<_>) =
            second.shifts_from(first).into_iter().partition(|&((field, _), _)| self.is_field_of_array(field));
        of_array.iter().any(|&((_, origin), shift)| {
            of_coefficients.iter().any(|&((_, other_origin), other)| other_origin == origin && shift * other < 0.0)
        })
    }
}
