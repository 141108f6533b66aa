//! Builds the formula of a root, by replacing the scalars and named constants of its statement with their definitions.
//!
//! A comment must not change when a time step or a physical constant does. So a name for a number stays a symbolic
//! factor unless the weights need its value. The structure of the code cannot tell `half = 0.5` from `dt = 0.5`, so
//! two kinds of names are recognised: numerals, which are always their values, and spacings, which never are.

use std::hash::BuildHasher;
use std::rc::Rc;

use camfort_math::operator::{CheckedArithmetic, Rational};
use camfort_semantics::flow::{DefinitionKind, FlowPosition, SsaValue, Use};
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::ArrayKey;
use camfort_source::limits;
use oxc_index::IndexVec;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::smallvec;

use super::contribution::Contribution;
use super::lower::{LoweredStatement, ScalarUse, SubroutineCall};
use super::subscript::{ArrayReference, Subscript};
use super::unit::UnitContext;
use crate::formula::{CHOICE, ElementId, Formula, MAX_NODES, Node, NodeId, Operation, POWER, TRUNCATION};
use crate::indices::{Distance, ValueContext, add_distances};

/// The maximum number of definitions of one scalar that are examined.
const MAX_DEFINITIONS: usize = 32;
/// The maximum nesting of operations, and of the assignments that are inlined.
const MAX_DEPTH: usize = 128;
/// The largest exponent that is multiplied out.
const MAX_EXPONENT: i128 = 8;

/// The formula of a root, with the meaning of its elements and symbols.
pub struct SplicedFormula {
    pub formula: Formula,
    /// The read that each element stands for.
    pub elements: IndexVec<ElementId, Contribution>,
    /// The symbol nodes that are scalars without a known definition.
    pub(super) scalars: Vec<(NodeId, ScalarUse)>,
}

/// Returns the formula of a statement at a position, unless it is too large. A procedure that is being summarised has a
/// formula only if each of its scalars has one definition, because a caller could not tell two of its choices apart.
pub(super) fn splice(
    unit: &UnitContext<'_>,
    root: FlowPosition,
    statement: &LoweredStatement,
) -> Option<SplicedFormula> {
    let (nodes, facts, elements, scalars, assigned_values, constants, array_versions, open_statements) =
        Default::default();
    let values = &unit.values;
    let mut splice = Splice {
        unit,
        values,
        root,
        nodes,
        facts,
        elements,
        scalars,
        assigned_values,
        constants,
        array_versions,
        open_statements,
    };
    splice.statement(statement, root, &Distance::new())?;
    Some(SplicedFormula {
        formula: Formula { nodes: splice.nodes },
        elements: splice.elements,
        scalars: splice.scalars,
    })
}

/// Returns whether an assignment can be part of a root's formula: it is in the root's loop nest, or outside all loops.
pub(super) fn may_be_spliced(values: &ValueContext<'_>, root: FlowPosition, source: FlowPosition) -> bool {
    values.flow.loops.innermost(source).is_none() || values.is_in_nest_of(root, source)
}

/// An assignment or a call that may have defined a scalar, with its age at the use.
struct Source {
    position: FlowPosition,
    is_assignment: bool,
    distance: Distance,
}

/// The form of a value, from the simplest to the most general.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    Monomial,
    Sum,
    /// The value depends on an element.
    Varying,
}

/// The properties of a node that decide how it is inlined.
#[derive(Clone, Copy)]
struct NodeFacts {
    form: Form,
    /// The value, if the node consists only of literals.
    value: Option<Rational>,
    depth: usize,
}

/// Builds a formula. Its methods return the new node, or `None` if the formula cannot be built. A `distance` is the
/// number of iterations by which a statement precedes the root.
struct Splice<'a, 't> {
    unit: &'a UnitContext<'t>,
    values: &'a ValueContext<'t>,
    root: FlowPosition,
    nodes: IndexVec<NodeId, Node>,
    facts: IndexVec<NodeId, NodeFacts>,
    elements: IndexVec<ElementId, Contribution>,
    scalars: Vec<(NodeId, ScalarUse)>,
    /// The value of each assignment that was inlined, by its position and its age.
    assigned_values: FxHashMap<(FlowPosition, Distance), NodeId>,
    /// The name and the value of each named constant that was used.
    constants: Vec<(Box<str>, NodeId)>,
    /// For each array, the last change of it that its first element sees.
    array_versions: FxHashMap<ArrayKey, Option<FlowPosition>>,
    /// The statements that are being inlined.
    open_statements: Vec<FlowPosition>,
}

impl Splice<'_, '_> {
    /// Copies the nodes of a statement.
    fn statement(
        &mut self,
        statement: &LoweredStatement,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        if limits::exceeds!(statement.nodes.len(), MAX_NODES) || limits::exceeds!(self.open_statements.len(), MAX_DEPTH)
        {
            return None;
        }
        self.open_statements.push(position);
        let mut copies: IndexVec<NodeId, NodeId> = IndexVec::with_capacity(statement.nodes.len());
        let mut scalars = statement.scalars.iter().peekable();
        for (id, original) in statement.nodes.iter_enumerated() {
            let node = original.with_operands(|operand| copies[operand]);
            copies.push(match (&original.operation, scalars.next_if(|(scalar, _)| *scalar == id)) {
                (Operation::Symbol(name), Some(&(_, scalar))) => self.scalar(node, name, scalar, distance),
                (&Operation::Element(read), _) => self.element(node, &statement.reads[read], position, distance),
                // The caller of a function decides what its named constants stand for.
                (Operation::Constant(name, value), _) if !self.values.is_summarising => {
                    self.named_constant(node, name, copies[*value])
                }
                _ => self.folded(node),
            }?);
        }
        self.open_statements.pop();
        copies.last().copied()
    }

    /// Inlines the assignment at a position.
    fn assignment(&mut self, position: FlowPosition, distance: Distance) -> Option<NodeId> {
        let key = (position, distance);
        if let Some(&value) = self.assigned_values.get(&key) {
            return Some(value);
        }
        let value = self.statement(&*self.unit.assignment(position)?, position, &key.1)?;
        self.assigned_values.insert(key, value);
        Some(value)
    }

    fn element(
        &mut self,
        node: Node,
        read: &Rc<ArrayReference>,
        position: FlowPosition,
        distance: &Distance,
    ) -> Option<NodeId> {
        let version = self.values.version(position, read.array.symbol, None);
        // A comparison must see through `first = c(1)` before a loop, but such a read has no offsets from the root.
        if !self.values.is_comparing && !self.values.is_in_nest_of(self.root, position) {
            let indices = read.subscripts.iter().flat_map(Subscript::values).map(|index| &index.form);
            let identity = FxBuildHasher.hash_one((&read.array, version, read.ordinal, Vec::from_iter(indices)));
            let text = self.values.expression_context(position).text(read.span);
            return self.push(Node { operation: Operation::Symbol(text.into()), identity, ..node });
        }
        let is_passed_to_unknown = read.is_passed_to_unknown;
        let site =
            Contribution { read: Rc::clone(read), position, distance: distance[..].into(), is_passed_to_unknown };
        let mut operation = Operation::Element(self.elements.push(site));
        // In a comparison, any call that was added would seem to change the formula.
        if !self.values.is_comparing && *self.array_versions.entry(read.array.clone()).or_insert(version) != version {
            let element = self.push(Node::new(operation, node.span, node.is_integer))?;
            operation = Operation::Opaque("a formula that spans a change of the array".into(), vec![element]);
        }
        self.push(Node { operation, ..node })
    }

    /// Adds a use of a named constant, or of an element of one. All its uses share the first node of its value.
    fn named_constant(&mut self, node: Node, name: &str, mut value: NodeId) -> Option<NodeId> {
        let number = |id: NodeId| (self.nodes[id].coefficient, &self.nodes[id].operation);
        match self.constants.iter().find(|(other, first)| **other == *name && number(*first) == number(value)) {
            Some(&(_, first)) => value = first,
            None => self.constants.push((name.into(), value)),
        }
        self.named_value(node, name, value)
    }

    /// Adds a use of a name that has a known definition.
    fn named_value(&mut self, node: Node, name: &str, value: NodeId) -> Option<NodeId> {
        let NodeFacts { form, value: number, .. } = self.facts[value];
        let operation = match (form, number) {
            _ if self.values.is_summarising => Operation::Sum(smallvec![value]),
            // The 2 in `dx = 2*pi/n` is not part of a weight, but a comparison of formulas must see it.
            (Form::Monomial, _) if is_spacing(name) && (number.is_some() || !self.values.is_comparing) => {
                return self.push(Node {
                    operation: Operation::Symbol(name.into()),
                    identity: value.raw().into(),
                    ..node
                });
            }
            (Form::Monomial, Some(number)) if is_numeral(name, *number.numer(), *number.denom()) => {
                Operation::Sum(smallvec![value])
            }
            (Form::Sum, _) | (Form::Monomial, Some(_)) => Operation::Constant(name.into(), value),
            (Form::Monomial, None) | (Form::Varying, _) => Operation::Sum(smallvec![value]),
        };
        self.push(Node { operation, identity: 0, ..node })
    }

    /// Adds a use of a scalar variable.
    fn scalar(&mut self, node: Node, name: &str, scalar: ScalarUse, distance: &Distance) -> Option<NodeId> {
        let (values, ScalarUse { symbol, variable, position }) = (self.values, scalar);
        // Two uses have the same identity if they see the same value.
        let unknown = |operation| {
            let version = values.version(position, symbol, variable);
            let varies = values.is_loop_counter(position, symbol)
                || distance.iter().any(|&(id, _)| values.begins_in(id, version));
            Node { operation, identity: FxBuildHasher.hash_one((symbol, version, varies.then_some(distance))), ..node }
        };
        if values.is_loop_counter(position, symbol) {
            // Formulas are compared regardless of the names and the order of their loops.
            return self.push(unknown(Operation::Symbol("a loop variable".into())));
        }
        let use_index = variable.and_then(|variable| values.use_index(position, variable));
        let sources = use_index.and_then(|index| self.sources(index)).unwrap_or_default();
        if let Some(source) = use_index.and_then(|index| self.only_source(index, symbol, &sources)) {
            let value = self.assignment(source.position, add_distances(distance, &source.distance))?;
            return self.named_value(node, name, value);
        } else if values.is_summarising && values.flow.effects.changes_anywhere(symbol) && !self.is_entry_value(scalar)
        {
            return None;
        }
        let mut inputs = Vec::new();
        for source in &sources {
            inputs.extend(self.inputs(source, add_distances(distance, &source.distance))?);
        }
        if inputs.is_empty() {
            self.scalars.push((self.nodes.next_idx(), scalar));
            return self.push(unknown(Operation::Symbol(name.into())));
        }
        let is_choice = inputs.len() == sources.len() && sources.iter().all(|source| source.is_assignment);
        self.push(unknown(Operation::Opaque(if is_choice { CHOICE } else { name }.into(), inputs)))
    }

    /// Returns whether no definition in the unit reaches a use.
    fn is_entry_value(&self, ScalarUse { variable, position, .. }: ScalarUse) -> bool {
        let use_index = variable.and_then(|variable| self.values.use_index(position, variable));
        use_index.is_some_and(|index| self.values.flow.values.value_by_use[index].is_none())
    }

    /// Returns the definitions whose values can reach a use, unless there are too many.
    fn sources(&self, use_index: usize) -> Option<Vec<Source>> {
        let (values, flow) = (self.values, self.values.flow);
        let is_direct = matches!(flow.values.all[flow.values.value_by_use[use_index]?], SsaValue::Defined(_));
        let source = |reaching: camfort_semantics::flow::ReachingDefinition| {
            let definition = flow.effects.definitions[reaching.definition];
            let position = definition.position;
            let is_assignment = definition.kind == DefinitionKind::Assignment
                && values.assigned_scalar(position) == Some(definition.variable);
            let distance = if is_direct || !self.values.is_in_nest_of(self.root, position) {
                Distance::new()
            } else {
                values
                    .memo
                    .ages
                    .get_or_compute((use_index, reaching.definition), || values.age_of_reads(use_index, reaching))?
            };
            Some(Source { position, is_assignment, distance })
        };
        Some(flow.reaching_at_most(use_index, MAX_DEFINITIONS)?.into_iter().filter_map(source).collect())
    }

    /// Returns the assignment that defines a use. A value from an earlier iteration counts although the first iteration
    /// gets another one, as a clamped index counts although it differs at the boundary.
    fn only_source<'s>(&self, use_index: usize, symbol: SymbolId, sources: &'s [Source]) -> Option<&'s Source> {
        let (values, position) = (self.values, self.values.flow.effects.uses[use_index].position);
        let hidden_version = values.hidden_version(position, symbol);
        let source = sources.iter().max_by_key(|source| source.position)?;
        let is_only = match source.distance[..] {
            [] => {
                sources.len() == 1
                    && hidden_version < Some(source.position)
                    && !(values.has_value_on_entry(symbol) && values.flow.may_read_entry_value(use_index))
            }
            [(id, Some(_))] => {
                let in_loop = sources.iter().filter(|source| values.begins_in(id, Some(source.position)));
                in_loop.count() == 1 && !values.begins_in(id, hidden_version)
            }
            _ => false,
        };
        let is_visible = may_be_spliced(values, self.root, source.position);
        (is_only && is_visible && source.is_assignment && !self.open_statements.contains(&source.position))
            .then_some(source)
    }

    /// Returns the values that flow through one of several definitions of a scalar.
    fn inputs(&mut self, source: &Source, distance: Distance) -> Option<Vec<NodeId>> {
        let (values, position) = (self.values, source.position);
        if !self.values.is_in_nest_of(self.root, position) || self.open_statements.contains(&position) {
            return Some(Vec::new());
        } else if source.is_assignment {
            return Some(vec![self.assignment(position, distance)?]);
        }
        // Any call may define its arguments, so following one call into another would visit them all.
        let is_call = |position| SubroutineCall::is_at(self.unit, position);
        if !is_call(position) || self.open_statements.iter().any(|&open| open != self.root && is_call(open)) {
            return Some(Vec::new());
        }
        let (effects, mut inputs) = (&values.flow.effects, Vec::new());
        let span = values.tree.statements[values.flow.statements[position]].span;
        self.open_statements.push(position);
        // Only a read that also reaches the result in another way matters here, and it must come through a scalar.
        for Use { variable, .. } in values.flow.uses_at(position).map(|index| effects.uses[index]) {
            let symbol = effects.variables.symbol(variable);
            let name = values.tree.names.text(values.resolved.symbol(symbol).name);
            let scalar = ScalarUse { symbol, variable: Some(variable), position };
            let input = self.scalar(Node::new(Operation::Number, span, false), name, scalar, &distance)?;
            inputs.extend((self.facts[input].form == Form::Varying).then_some(input));
        }
        self.open_statements.pop();
        Some(inputs)
    }

    /// Adds an operation, which is simplified if it is a power or a conversion of a known number.
    fn folded(&mut self, mut node: Node) -> Option<NodeId> {
        let Operation::Opaque(name, operands) = &node.operation else { return self.push(node) };
        let last_value = operands.last().and_then(|&last| self.facts[last].value);
        match (&**name, &operands[..], last_value) {
            (TRUNCATION, [_], Some(value)) => {
                (node.coefficient, node.operation) = (node.coefficient * value.trunc(), Operation::Number);
            }
            (POWER, &[base, _], Some(exponent)) if exponent.is_integer() && exponent.numer().abs() <= MAX_EXPONENT => {
                node.operation = Operation::Product(smallvec![(base, *exponent.numer() as i32)]);
                if node.is_integer && exponent < Rational::ZERO {
                    let quotient = self.push(Node::new(node.operation, node.span, false))?;
                    return self
                        .folded(Node { operation: Operation::Opaque(TRUNCATION.into(), vec![quotient]), ..node });
                }
            }
            _ => {}
        }
        self.push(node)
    }

    fn push(&mut self, node: Node) -> Option<NodeId> {
        let operands = node.operation.operands();
        let operand_facts = || operands.iter().map(|&operand| self.facts[operand]);
        let varying_form =
            if operand_facts().any(|facts| facts.form == Form::Varying) { Form::Varying } else { Form::Monomial };
        let (form, value) = match &node.operation {
            Operation::Number => (Form::Monomial, Some(Rational::ONE)),
            Operation::Element(_) => (Form::Varying, None),
            Operation::Sum(terms) => {
                let own_form = if terms.len() > 1 { Form::Sum } else { Form::Monomial };
                let value = operand_facts().try_fold(Rational::ZERO, |sum, facts| sum.plus(facts.value?));
                (operand_facts().map(|facts| facts.form).fold(own_form, Form::max), value)
            }
            Operation::Product(factors) => {
                let numerators = factors.iter().filter(|(_, exponent)| *exponent > 0);
                let power = |&(factor, exponent): &(NodeId, i32)| self.facts[factor].value?.power(exponent);
                let value = factors.iter().try_fold(Rational::ONE, |product, factor| product.times(power(factor)?));
                (numerators.map(|&(factor, _)| self.facts[factor].form).fold(varying_form, Form::max), value)
            }
            Operation::Symbol(_) | Operation::Opaque(..) | Operation::Constant(..) => (varying_form, None),
        };
        let value = value.and_then(|value| value.times(node.coefficient));
        let depth = operand_facts().map(|facts| facts.depth + 1).max().unwrap_or(0);
        self.facts.push(NodeFacts { form: if value.is_some() { Form::Monomial } else { form }, value, depth });
        let id = self.nodes.push(node);
        (!limits::exceeds!(self.nodes.len(), MAX_NODES) && !limits::exceeds!(depth, MAX_DEPTH)).then_some(id)
    }
}

/// Returns whether a name is a usual one for a grid spacing or a time step: `dx`, `delta_t`, `grid%hy`.
fn is_spacing(name: &str) -> bool {
    let name = name.rsplit('%').next().unwrap_or(name).replace('_', "");
    let is_coordinate = |rest| ["", "x", "y", "z", "t", "r", "s", "tau", "time", "theta", "phi"].contains(&rest);
    name != "d" && ["d", "del", "delta", "h"].iter().any(|prefix| name.strip_prefix(prefix).is_some_and(is_coordinate))
}

/// Returns whether a name spells the fraction that it stands for: `half`, `oneSixth`, `c2`, `p25` or `r1_12`.
fn is_numeral(name: &str, numerator: i128, denominator: i128) -> bool {
    const WORDS: [(&str, i128); 16] = [
        ("one", 1),
        ("two", 2),
        ("half", 2),
        ("three", 3),
        ("third", 3),
        ("four", 4),
        ("quart", 4),
        ("five", 5),
        ("fifth", 5),
        ("six", 6),
        ("seven", 7),
        ("eight", 8),
        ("nin", 9),
        ("ten", 10),
        ("twel", 12),
        ("sixteen", 16),
    ];
    let numerator = numerator.abs();
    let digits: String = name.chars().filter(char::is_ascii_digit).collect();
    let decimal = (numerator as f64 / denominator as f64).to_string().replace('.', "");
    let spells_digits = digits == format!("{numerator}{denominator}")
        || numerator == 1 && digits == denominator.to_string()
        || !digits.is_empty() && digits.trim_start_matches('0') == decimal.trim_start_matches('0');
    let spelt_number = if denominator == 1 { numerator } else { denominator };
    !name.contains('(')
        && (spells_digits || WORDS.iter().any(|&(word, number)| number == spelt_number && name.contains(word)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_numeral_spells_its_value() {
        let numerals = [("halfrl", 1, 2), ("two", 2, 1), ("p25", 1, 4), ("r1_12", 1, 12), ("c1p5", 3, 2), ("r3", 1, 3)];
        assert!(numerals.into_iter().all(|(name, numerator, denominator)| is_numeral(name, numerator, denominator)));
        let others = [("c1", 9, 8), ("half_life", 5, 1), ("nu4", 1, 10), ("near", 2, 3), ("c(2)", 2, 1)];
        assert!(!others.into_iter().any(|(name, numerator, denominator)| is_numeral(name, numerator, denominator)));
    }
}
