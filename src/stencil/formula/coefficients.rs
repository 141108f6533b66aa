//! Shows the factors that a coefficient array holds, such as the spacing in `gain(i) = dt/(rho(i)*dx)`.
//!
//! Each element becomes its array's definition, which is frozen. If the formula has several elements of the array, a
//! further factor keeps their differences. It is a field without a name.

use std::collections::BTreeMap;

use camfort_math::operator::Rational;
use camfort_source::{Span, limits};
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;
use smallvec::smallvec;

use super::{ArrayWeights, ElementId, Formula, MAX_NODES, Node, NodeId, Operation, Sample, base_name, index_text};

/// The only assignment to an array.
#[derive(Clone, PartialEq, Debug)]
pub struct ArrayDefinition {
    /// The right side. Its array elements are symbols.
    pub formula: Formula,
    /// The subscripts on the left side, in lower case and without blanks.
    pub subscripts: Vec<String>,
}

/// The only definition of each array that was searched for one, by its [fields](Sample::field). It is `None` if the
/// array has none, or several.
pub type ArrayDefinitions = BTreeMap<usize, Option<ArrayDefinition>>;

impl ArrayDefinition {
    /// Returns whether the definition may subtract two elements of one array, which then cannot be frozen.
    fn has_subtraction(&self) -> bool {
        let is_negative = |&term: &NodeId| self.formula.nodes[term].coefficient < Rational::ZERO;
        let mut operations = self.formula.nodes.iter().map(|node| &node.operation);
        operations.any(|own| matches!(own, Operation::Sum(terms) if terms.len() > 1 && terms.iter().any(is_negative)))
    }

    /// Returns the text that a reference in the definition has for the element with the given subscripts: `dz(k+1)` for
    /// `dz(m)` in the definition of `rdz(m)`, given `k+1`. The subscripts are `?` if one cannot be translated.
    fn translated(&self, reference: &str, subscripts: &str) -> String {
        let index = |text: &str| {
            let (name, offset) = split_index(text)?;
            let follows = |own: &String| split_index(own).filter(|own| own.0 == name).map(|own| own.1);
            let found =
                self.subscripts.iter().zip(subscripts.split(',')).find_map(|(own, new)| Some((follows(own)?, new)));
            let Some((own_offset, new)) = found.filter(|_| !name.is_empty()) else {
                return name.is_empty().then(|| text.to_owned());
            };
            let (name, start) = split_index(new)?;
            Some(index_text(name, start.checked_add(offset)?.checked_sub(own_offset)?))
        };
        let list = reference.strip_suffix(')').and_then(|rest| rest.split_once('('));
        let indices: Option<Vec<String>> = list.and_then(|(_, list)| list.split(',').map(index).collect());
        format!("{}({})", base_name(reference), indices.map_or("?".to_owned(), |indices| indices.join(",")))
    }
}

/// Splits a subscript such as `k+1` into its name, which is empty for a number, and its offset.
fn split_index(text: &str) -> Option<(&str, i64)> {
    let has_name = text.starts_with(char::is_alphabetic);
    let end =
        if has_name { text.find(|own: char| !own.is_alphanumeric() && own != '_').unwrap_or(text.len()) } else { 0 };
    Some((&text[..end], if end == text.len() && has_name { 0 } else { text[end..].parse().ok()? }))
}

impl ArrayWeights<'_> {
    /// Returns the formula and its samples with the definitions of the other arrays, apart from those that the operator
    /// names. Returns `None` if there are no such definitions, or the result is too large.
    pub(super) fn with_definitions(
        &self,
        definitions: &ArrayDefinitions,
    ) -> Option<(Formula, IndexVec<ElementId, Sample>)> {
        let (mut nodes, mut samples) = (IndexVec::<NodeId, Node>::new(), self.samples.to_vec());
        let (mut copies, mut values) = (IndexVec::<NodeId, NodeId>::new(), FxHashMap::default());
        for original in &self.formula.nodes {
            let node = original.with_operands(|operand| copies[operand]);
            let element =
                node.element().filter(|&own| !self.is_listed(own) && !self.names.mentions(&self.samples[own].array));
            let Some((element, definition)) =
                element.and_then(|own| Some((own, definitions.get(&self.samples[own].field)?.as_ref()?)))
            else {
                copies.push(nodes.push(node));
                continue;
            };
            let sample @ Sample { array, field, offsets, .. } = &self.samples[element];
            let is_exact =
                definition.formula.nodes.iter().filter_map(Node::name).any(|text| self.needs_subscripts(text));
            let value = *values
                .entry((field, is_exact.then_some(offsets)))
                .or_insert_with(|| self.add_definition(definition, sample, node.span, &mut nodes));
            let mut factors = smallvec![(
                nodes.push(Node::new(Operation::Named(array.to_ascii_lowercase().into(), value), node.span, false)),
                1
            )];
            if !is_exact && self.samples.iter().any(|other| other.field == *field && other.offsets != *offsets) {
                factors.push((nodes.push(Node::new(Operation::Element(element), node.span, false)), 1));
                samples[element].array = "".into();
            }
            copies.push(nodes.push(Node { operation: Operation::Product(factors), ..node }));
        }
        (!values.is_empty() && !limits::exceeds!(nodes.len(), 2 * MAX_NODES)).then_some((Formula { nodes }, samples))
    }

    /// Returns whether the operator tells the elements of an array apart.
    fn needs_subscripts(&self, reference: &str) -> bool {
        self.names.has_subscripts_of(reference) || self.names.is_grid(reference)
    }

    /// Adds the definition of one element to some nodes, and returns its value. `span` is that of the element.
    fn add_definition(
        &self,
        definition: &ArrayDefinition,
        sample: &Sample,
        span: Span,
        nodes: &mut IndexVec<NodeId, Node>,
    ) -> NodeId {
        let (start, is_frozen) = (nodes.len(), !definition.has_subtraction());
        for own in &definition.formula.nodes {
            let mut copy = Node { span, is_foreign: true, ..own.with_operands(|operand| operand + start) };
            if let Operation::Symbol(text) = &own.operation {
                if self.needs_subscripts(text) {
                    let text = definition.translated(text, &sample.subscripts[0]);
                    // Only the elements that the statement reads too have values on the trial grids.
                    let element = self.samples.position(|own| own.is_named(&text));
                    (copy.operation, copy.identity) =
                        (element.map_or_else(|| Operation::Symbol(text.into()), Operation::Element), 0);
                } else if is_frozen && text.contains('(') && definition.translated(text, "?").ends_with("(?)") {
                    (copy.operation, copy.identity) = (Operation::Symbol(base_name(text).into()), 0);
                }
            }
            nodes.push(copy);
        }
        nodes.last_idx()
    }
}
