//! Gives the masks of a formula the values that they have in the open interior.
//!
//! A *mask* is the condition of a MERGE or of a conditional expression, or an array element `m` in `1 - m`. It
//! does not depend on the array, and all its elements are set alike. One setting is *open* if the other only drops
//! neighbours.

use std::collections::BTreeSet;

use camfort_math::fingerprint::Value;
use camfort_math::operator::{Point, Rational};
use camfort_source::limits;
use smallvec::smallvec;

use super::{ArrayDefinitions, ArrayWeights, CONDITIONAL, ElementId, Formula, Node, NodeId, Obstacle, Operation};

/// The maximum number of masks that are examined.
const MAX_MASKS: usize = 32;

/// A mask, identified by its fingerprint on uniform fields.
type Mask = u64;

impl ArrayWeights<'_> {
    /// Returns the formula with each mask in its open setting, or `None` if no mask selects reads of the array.
    ///
    /// # Errors
    ///
    /// If a mask has no open setting, such as the condition of an upwind scheme.
    pub(super) fn open_interior(&self, definitions: &ArrayDefinitions) -> Result<Option<Formula>, Obstacle> {
        let masks = self.masks(definitions);
        if limits::exceeds!(masks.len(), MAX_MASKS) {
            return Err(Obstacle::TooLarge);
        }
        let (mut settings, mut conditions) = (Vec::new(), Vec::new());
        for (mask, id) in masks {
            let [off, on] = [false, true].map(|value| self.reads_in(&self.with_settings(&[(mask, value)])));
            let is_open = |reads: &BTreeSet<ElementId>, other: &BTreeSet<ElementId>| {
                let (gained, lost) = (self.neighbours(&(reads - other)), self.neighbours(&(other - reads)));
                other.is_subset(reads) || lost.is_subset(&gained) && lost != gained
            };
            match (is_open(&off, &on), is_open(&on, &off)) {
                (true, true) => continue,
                (false, false) => return Err(Obstacle::Mask(self.formula.nodes[id].span)),
                (_, value) => settings.push((mask, value)),
            }
            // Different tests of one array, such as `u > 0` and `u <= 0`, may exclude each other.
            let test = (opaque_name(&self.formula.nodes[id]), settings.last().map(|setting| setting.1));
            let fields = self.structure.roles[id].fields;
            if conditions
                .iter()
                .any(|(earlier_fields, earlier_test)| earlier_fields & fields != 0 && *earlier_test != test)
            {
                return Err(Obstacle::Mask(self.formula.nodes[id].span));
            }
            conditions.push((fields, test));
        }
        Ok((!settings.is_empty()).then(|| self.with_settings(&settings)))
    }

    /// Returns the distinct masks, each with one of its nodes.
    fn masks(&self, definitions: &ArrayDefinitions) -> Vec<(Mask, NodeId)> {
        let (nodes, one) = (&self.formula.nodes, Value::ONE.fingerprint());
        let beside_one = |node: &Node, sign: i128| {
            let Operation::Sum(terms) = &node.operation else { return None };
            let [first, id] = terms[..] else { return None };
            (self.uniform_values()[first].fingerprint() == one && nodes[id].coefficient == sign.into()).then_some(id)
        };
        // A Courant number is computed, and may occur as `1 + r` too.
        let added = Vec::from_iter(nodes.iter().filter_map(|node| beside_one(node, 1)).map(|id| self.operand(id)));
        let is_arithmetic = |node: &Node| {
            matches!(node.operation, Operation::Sum(_) | Operation::Product(_)) && node.operation.operands().len() > 1
        };
        let may_be_computed = |element: ElementId| {
            let definition = definitions.get(&self.samples[element].field);
            definition.is_none_or(|found| {
                found.as_ref().is_some_and(|found| found.formula.used_nodes().any(|(_, node)| is_arithmetic(node)))
            })
        };
        let is_mask_array = |&id: &NodeId| {
            let is_given = matches!(nodes[self.condition(id).0].operation, Operation::Element(element) if !may_be_computed(element));
            is_given && self.structure.roles[id].stated_powers == [false; 2] && !added.contains(&self.operand(id))
        };
        let mask = |(_, node): (NodeId, &Node)| {
            let condition = branches(node).map(|[condition, ..]| self.condition(condition).0);
            let id = condition.or_else(|| beside_one(node, -1).filter(is_mask_array))?;
            let operands = nodes[id].operation.operands();
            let is_constant = nodes[id].name().is_some_and(|text| text.starts_with('.'))
                || !operands.is_empty() && operands.iter().all(|&operand| self.structure.roles[operand].is_number);
            (!self.structure.roles[id].varies && !is_constant).then(|| (self.operand(id), id))
        };
        let mut masks = Vec::from_iter(self.formula.used_nodes().filter_map(mask));
        masks.sort_unstable();
        masks.dedup_by_key(|(mask, _)| *mask);
        masks
    }

    /// Returns the fingerprint of a node without its coefficient.
    fn operand(&self, id: NodeId) -> Mask {
        let coefficient = Value::number(self.formula.nodes[id].coefficient);
        (self.uniform_values()[id] * coefficient.power(-1)).fingerprint()
    }

    /// Returns the operation that a condition copies, and whether it negates that.
    fn condition(&self, mut id: NodeId) -> (NodeId, bool) {
        let mut is_negated = false;
        loop {
            let (operation, is_negation) =
                (&self.formula.nodes[id].operation, opaque_name(&self.formula.nodes[id]) == Some(".not."));
            match operation.operands()[..] {
                [operand] if is_negation || matches!(operation, Operation::Sum(_) | Operation::Named(..)) => {
                    (id, is_negated) = (operand, is_negated != is_negation);
                }
                _ => return (id, is_negated),
            }
        }
    }

    /// Returns the formula with values for some masks, and without the products that are then 0.
    fn with_settings(&self, settings: &[(Mask, bool)]) -> Formula {
        let setting = |mask: Mask| settings.iter().find(|entry| entry.0 == mask).map(|entry| entry.1);
        let mut formula = self.formula.clone();
        // The value of each node that a setting has turned into 0 or 1, or into a sum of these.
        let mut numbers: Vec<Option<Rational>> = Vec::with_capacity(formula.nodes.len());
        for (id, node) in formula.nodes.iter_mut_enumerated() {
            let branch = branches(node).and_then(|[condition, first, second]| {
                let (mask, is_negated) = self.condition(condition);
                Some(if setting(self.operand(mask))? != is_negated { first } else { second })
            });
            let number = |operand: &NodeId| numbers[operand.index()];
            let value = match (&node.operation, branch) {
                (_, Some(branch)) => number(&branch),
                (Operation::Element(_) | Operation::Named(..), _) if let Some(value) = setting(self.operand(id)) => {
                    Some(i128::from(value).into())
                }
                (Operation::Number, _) => Some(Rational::ONE),
                (Operation::Named(_, definition), _) if self.structure.roles[id].has_selection => number(definition),
                (Operation::Sum(terms), _) => terms.iter().map(number).sum(),
                (Operation::Product(factors), _) => {
                    let is_zero =
                        |(factor, power): &(NodeId, i32)| *power > 0 && number(factor) == Some(Rational::ZERO);
                    factors.iter().any(is_zero).then_some(Rational::ZERO)
                }
                _ => None,
            };
            let value = value.filter(|value| [0, 1, -1].map(Rational::from).contains(value));
            match (value, branch) {
                (Some(value), _) => (node.operation, node.coefficient) = (Operation::Number, node.coefficient * value),
                (None, Some(branch)) => node.operation = Operation::Sum(smallvec![branch]),
                (None, None) => {}
            }
            numbers
                .push(value.map(|_| node.coefficient).filter(|result| [0, 1, -1].map(Rational::from).contains(result)));
        }
        formula
    }

    /// Returns the references to the array on which a variant of the formula depends.
    fn reads_in(&self, formula: &Formula) -> BTreeSet<ElementId> {
        formula.used_nodes().filter_map(|(_, node)| node.element()).filter(|&element| self.is_listed(element)).collect()
    }

    /// Returns the offsets of some references, apart from that of the assigned element.
    fn neighbours(&self, elements: &BTreeSet<ElementId>) -> BTreeSet<&Point> {
        let reads = self.reads.iter().filter(|read| elements.contains(&read.element));
        reads.map(|read| &read.offsets).filter(|offsets| offsets.iter().any(|offset| *offset != 0)).collect()
    }
}

fn opaque_name(node: &Node) -> Option<&str> {
    if let Operation::Opaque(name, _) = &node.operation { Some(name) } else { None }
}

/// Returns the condition of an operation that selects one of two values, and its values for true and for false.
pub(super) fn branches(node: &Node) -> Option<[NodeId; 3]> {
    let Operation::Opaque(name, operands) = &node.operation else { return None };
    match (&**name, &operands[..]) {
        ("merge", &[first, second, condition]) | (CONDITIONAL, &[condition, first, second]) => {
            Some([condition, first, second])
        }
        _ => None,
    }
}
