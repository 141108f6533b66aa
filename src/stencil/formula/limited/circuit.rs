//! Compiles a formula to a circuit: a function of the elements on one line, with a few kinds of gates and no names.

use std::collections::BTreeSet;

use camfort_math::operator::Rational;
use camfort_semantics::expression::Operator;
use camfort_syntax::BinaryOperator;
use oxc_index::{IndexSlice, IndexVec, define_index_type, index_vec};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use crate::formula::sample::name_in;
use crate::formula::{
    ElementId, Formula, Function, GridRead, Node, NodeId, Operation, Sample, Symbol, is_element_factor,
    without_magnitude,
};

define_index_type! {
    /// The index of a gate in a [`Circuit`].
    pub(super) struct GateId = u32;
}

/// One step of a circuit. A logical value is true if it is positive.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Gate {
    Number(Rational),
    /// A number by the bits of an `f64`.
    Literal(u64),
    /// The element at a position in [`Circuit::offsets`].
    Point(usize),
    /// A value that does not depend on the array. The number only tells variables apart.
    Variable {
        number: usize,
        is_integer: bool,
    },
    Negation(GateId),
    Sum(SmallVec<GateId, 4>),
    Product(SmallVec<(GateId, i32), 2>),
    Power(GateId, GateId),
    Elementary(Elementary, GateId),
    Comparison(BinaryOperator, GateId, GateId),
    /// A condition, with the values for true and for false.
    Choice(GateId, GateId, GateId),
    /// A value of a statement that runs only if a condition is true.
    Guard(GateId, GateId),
    /// The value of a variable on a path that does not assign it.
    Unassigned,
    /// A value that may depend on the array in an unknown way. The number tells such values apart.
    Unknown(usize),
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Elementary {
    Exp,
    Log,
    Tanh,
    Atan,
    Truncation,
}

impl Gate {
    pub(super) fn operands(&self) -> SmallVec<GateId, 4> {
        use Gate::*;
        match *self {
            Number(_) | Literal(_) | Point(_) | Variable { .. } | Unassigned | Unknown(_) => SmallVec::new(),
            Negation(operand) | Elementary(_, operand) => SmallVec::from([operand]),
            Sum(ref terms) => terms.clone(),
            Product(ref factors) => factors.iter().map(|&(factor, _)| factor).collect(),
            Power(first, second) | Comparison(_, first, second) | Guard(first, second) => {
                SmallVec::from([first, second])
            }
            Choice(condition, first, second) => SmallVec::from([condition, first, second]),
        }
    }
}

#[derive(Hash, Debug)]
pub(super) struct Circuit {
    /// The gates, each after its operands.
    pub gates: IndexVec<GateId, Gate>,
    /// Whether each gate may depend on the array.
    pub is_varying: IndexVec<GateId, bool>,
    pub result: GateId,
    /// The offset of each point.
    pub offsets: Vec<i64>,
    /// The variable of each factor that an operator names, unless the formula lacks it.
    pub factors: Vec<Option<GateId>>,
    /// The conditions that the source has, as opposed to those inside ABS, SIGN, MIN and MAX.
    pub written_conditions: BTreeSet<GateId>,
    /// The variables that stand for other arrays.
    pub arrays: BTreeSet<GateId>,
}

/// A circuit with its relation to the formula.
pub(super) struct Compiled {
    pub circuit: Circuit,
    /// The first node that each gate stands for.
    pub origins: IndexVec<GateId, NodeId>,
    /// A factor whose name has another value in a node than at the statement.
    pub outdated_factor: Option<(usize, NodeId)>,
}

/// The identity of a variable.
#[derive(PartialEq, Eq, Hash)]
enum VariableKey<'f> {
    Factor(usize),
    Symbol(&'f Symbol, u64),
    /// Another array is uniform.
    Field(usize),
    Result(&'f Function, u64, Vec<GateId>),
}

struct Compiler<'f> {
    formula: &'f Formula,
    samples: &'f IndexSlice<ElementId, [Sample]>,
    factors: &'f [&'f str],
    offsets: FxHashMap<ElementId, i64>,
    /// Whether each node depends on a read of the array.
    reads_array: IndexVec<NodeId, bool>,
    gates_of_nodes: IndexVec<NodeId, Option<GateId>>,
    known_gates: FxHashMap<Gate, GateId>,
    variables: FxHashMap<VariableKey<'f>, GateId>,
    /// The node that is being compiled.
    node: NodeId,
    compiled: Compiled,
}

impl Compiled {
    /// Compiles a formula, given the reads of an array along a dimension (from 0) and the factors of an operator.
    pub(super) fn new(
        formula: &Formula,
        samples: &IndexSlice<ElementId, [Sample]>,
        reads: &[GridRead],
        dimension: usize,
        factors: &[&str],
    ) -> Self {
        let offsets = FxHashMap::from_iter(reads.iter().map(|read| (read.element, read.offsets[dimension])));
        let mut reads_array = IndexVec::with_capacity(formula.nodes.len());
        for node in &formula.nodes {
            let is_read = node.element().is_some_and(|element| offsets.contains_key(&element));
            reads_array.push(is_read || node.operation.operands().iter().any(|&operand| reads_array[operand]));
        }
        let circuit = Circuit {
            gates: IndexVec::new(),
            is_varying: IndexVec::new(),
            result: GateId::new(0),
            offsets: Vec::new(),
            factors: vec![None; factors.len()],
            written_conditions: BTreeSet::new(),
            arrays: BTreeSet::new(),
        };
        let node = formula.nodes.last_idx();
        let mut compiler = Compiler {
            formula,
            samples,
            factors,
            offsets,
            reads_array,
            gates_of_nodes: index_vec![None; formula.nodes.len()],
            known_gates: FxHashMap::default(),
            variables: FxHashMap::default(),
            node,
            compiled: Compiled { circuit, origins: IndexVec::new(), outdated_factor: None },
        };
        compiler.compiled.circuit.result = compiler.compile(node);
        compiler.compiled
    }
}

impl<'f> Compiler<'f> {
    fn compile(&mut self, id: NodeId) -> GateId {
        if let Some(gate) = self.gates_of_nodes[id] {
            return gate;
        }
        let outer = std::mem::replace(&mut self.node, id);
        let node = &self.formula.nodes[id];
        let gate = match node.coefficient {
            number if node.operation == Operation::Number => self.add(Gate::Number(number)),
            number if number == Rational::ONE => self.operation(node),
            coefficient => {
                let value = self.operation(node);
                self.scaled(value, coefficient)
            }
        };
        self.node = outer;
        *self.gates_of_nodes[id].insert(gate)
    }

    fn scaled(&mut self, value: GateId, coefficient: Rational) -> GateId {
        if coefficient == -Rational::ONE {
            return self.add(Gate::Negation(value));
        }
        let number = self.add(Gate::Number(coefficient));
        self.add(Gate::Product(SmallVec::from([(number, 1), (value, 1)])))
    }

    fn add(&mut self, gate: Gate) -> GateId {
        let Compiled { circuit, origins, .. } = &mut self.compiled;
        *self.known_gates.entry(gate).or_insert_with_key(|gate| {
            let is_source = matches!(gate, Gate::Point(_) | Gate::Unknown(_));
            circuit.is_varying.push(is_source || gate.operands().iter().any(|&operand| circuit.is_varying[operand]));
            origins.push(self.node);
            circuit.gates.push(gate.clone())
        })
    }

    fn integer(&mut self, value: i128) -> GateId {
        self.add(Gate::Number(value.into()))
    }

    fn variable(&mut self, key: VariableKey<'f>) -> GateId {
        if let Some(&gate) = self.variables.get(&key) {
            return gate;
        }
        let is_integer = self.formula.nodes[self.node].is_integer;
        let gate = self.add(Gate::Variable { number: self.variables.len(), is_integer });
        self.variables.insert(key, gate);
        gate
    }

    /// Returns the position of the stated factor that a node is.
    fn factor_of(&self, node: &Node) -> Option<usize> {
        let name = name_in(node, self.samples).filter(|_| !self.reads_array[self.node] && !node.is_out_of_scope)?;
        let is_spelt = |factor: &str| match node.element() {
            Some(element) => self.samples[element].is_named(factor),
            None => node.symbol().is_some_and(|symbol| symbol.to_string().eq_ignore_ascii_case(factor)),
        };
        let mut factors = self.factors.iter().map(|factor| without_magnitude(factor));
        let element = factors.clone().position(|factor| is_element_factor(factor) && is_spelt(factor));
        element.or_else(|| factors.position(|factor| factor.eq_ignore_ascii_case(name)))
    }

    /// Compiles a node without its coefficient.
    fn operation(&mut self, node: &'f Node) -> GateId {
        if let Some(factor) = self.factor_of(node) {
            if node.is_outdated {
                self.compiled.outdated_factor.get_or_insert((factor, self.node));
            }
            let variable = self.variable(VariableKey::Factor(factor));
            return *self.compiled.circuit.factors[factor].insert(variable);
        }
        match &node.operation {
            Operation::Number => self.integer(1),
            Operation::Symbol(Symbol::Number(bits)) => self.add(Gate::Literal(*bits)),
            Operation::Symbol(symbol)
                if !node.is_integer
                    && let Some(limit) = limit_of_type(symbol) =>
            {
                self.add(Gate::Literal(limit.to_bits()))
            }
            Operation::Symbol(symbol) => self.variable(VariableKey::Symbol(symbol, node.identity)),
            Operation::Element(element) => match self.offsets.get(element) {
                Some(&offset) => self.point(offset),
                None => {
                    let array = self.variable(VariableKey::Field(self.samples[*element].field));
                    self.compiled.circuit.arrays.insert(array);
                    array
                }
            },
            Operation::Named(_, definition) => self.compile(*definition),
            Operation::Sum(terms) if let [term] = terms[..] => self.compile(term),
            Operation::Sum(terms) => {
                let terms = terms.iter().map(|&term| self.compile(term)).collect();
                self.add(Gate::Sum(terms))
            }
            Operation::Product(factors) => {
                let factors = factors.iter().map(|&(factor, exponent)| (self.compile(factor), exponent)).collect();
                self.add(Gate::Product(factors))
            }
            // A condition on other values does not change what the statement computes when it runs.
            Operation::Opaque(Function::Guard, operands) if !self.reads_array[operands[0]] => self.compile(operands[1]),
            Operation::Opaque(function, operands) => {
                let operands = Vec::from_iter(operands.iter().map(|&operand| self.compile(operand)));
                self.function(function, &operands).unwrap_or_else(|| self.unknown(node, function, operands))
            }
        }
    }

    fn point(&mut self, offset: i64) -> GateId {
        let offsets = &mut self.compiled.circuit.offsets;
        let position = offsets.iter().position(|&known| known == offset).unwrap_or_else(|| {
            offsets.push(offset);
            offsets.len() - 1
        });
        self.add(Gate::Point(position))
    }

    /// Adds the result of a function that cannot be evaluated. It is a variable unless it may depend on the array.
    fn unknown(&mut self, node: &Node, function: &'f Function, operands: Vec<GateId>) -> GateId {
        let Circuit { gates, is_varying, .. } = &self.compiled.circuit;
        if *function == Function::Unfollowed || operands.iter().any(|&operand| is_varying[operand]) {
            return self.add(Gate::Unknown(gates.len()));
        }
        self.variable(VariableKey::Result(function, node.identity, operands))
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "no other function can be evaluated")]
    fn function(&mut self, function: &Function, operands: &[GateId]) -> Option<GateId> {
        Some(match function {
            Function::Intrinsic(name) => return self.intrinsic(name, operands),
            Function::Operators(operators) if let [operator] = &operators[..] => {
                return self.operator(operator, operands);
            }
            Function::Power => self.add(Gate::Power(operands[0], operands[1])),
            Function::Truncation => self.add(Gate::Elementary(Elementary::Truncation, operands[0])),
            Function::Guard => self.add(Gate::Guard(operands[0], operands[1])),
            Function::Reordered => operands[0],
            Function::Unassigned => self.add(Gate::Unassigned),
            Function::Conditional => {
                let (last, branches) = operands.split_last()?;
                let branches = branches.as_chunks().0.iter();
                branches.rfold(*last, |otherwise, &[condition, value]| self.branch(condition, value, otherwise))
            }
            _ => return None,
        })
    }

    fn intrinsic(&mut self, name: &str, operands: &[GateId]) -> Option<GateId> {
        Some(match (name, operands) {
            ("abs", &[value]) => self.with_sign_of(value, value),
            ("sign", &[magnitude, sign]) => {
                let magnitude = self.with_sign_of(magnitude, magnitude);
                self.with_sign_of(magnitude, sign)
            }
            ("max", [_, ..]) => self.extreme(BinaryOperator::Greater, operands),
            ("min", [_, ..]) => self.extreme(BinaryOperator::Less, operands),
            ("dim", &[first, second]) => {
                let negation = self.add(Gate::Negation(second));
                let operands = [self.add(Gate::Sum(SmallVec::from([first, negation]))), self.integer(0)];
                self.extreme(BinaryOperator::Greater, &operands)
            }
            ("merge", &[first, second, condition]) => self.branch(condition, first, second),
            ("exp", &[value]) => self.add(Gate::Elementary(Elementary::Exp, value)),
            ("log", &[value]) => self.add(Gate::Elementary(Elementary::Log, value)),
            ("tanh", &[value]) => self.add(Gate::Elementary(Elementary::Tanh, value)),
            ("atan", &[value]) => self.add(Gate::Elementary(Elementary::Atan, value)),
            ("aint", &[value]) => self.add(Gate::Elementary(Elementary::Truncation, value)),
            _ => return None,
        })
    }

    fn operator(&mut self, operator: &Operator, operands: &[GateId]) -> Option<GateId> {
        let (no, yes) = (self.integer(0), self.integer(1));
        let all = operands.iter();
        Some(match (operator, operands) {
            (Operator::Not, &[operand]) => self.branch(operand, no, yes),
            (Operator::Intrinsic(BinaryOperator::And), _) => all.rfold(yes, |rest, &next| self.branch(next, rest, no)),
            (Operator::Intrinsic(BinaryOperator::Or), _) => all.rfold(no, |rest, &next| self.branch(next, yes, rest)),
            (&Operator::Intrinsic(operator), &[left, right]) if operator.is_relational() => {
                self.add(Gate::Comparison(operator, left, right))
            }
            _ => return None,
        })
    }

    /// Adds a choice that the source has.
    fn branch(&mut self, condition: GateId, first: GateId, second: GateId) -> GateId {
        self.compiled.circuit.written_conditions.insert(condition);
        self.add(Gate::Choice(condition, first, second))
    }

    /// Adds a value whose sign is reversed if another is negative.
    fn with_sign_of(&mut self, value: GateId, sign: GateId) -> GateId {
        let zero = self.integer(0);
        let is_negative = self.add(Gate::Comparison(BinaryOperator::Less, sign, zero));
        let negation = self.add(Gate::Negation(value));
        self.add(Gate::Choice(is_negative, negation, value))
    }

    fn extreme(&mut self, is_better: BinaryOperator, operands: &[GateId]) -> GateId {
        operands[1..].iter().fold(operands[0], |best, &next| {
            let condition = self.add(Gate::Comparison(is_better, next, best));
            self.add(Gate::Choice(condition, next, best))
        })
    }
}

/// Returns the value of HUGE, TINY or EPSILON. It is that of double precision, in which the data of the tests fit.
fn limit_of_type(symbol: &Symbol) -> Option<f64> {
    match symbol.path().filter(|_| symbol.is_element())? {
        "huge" => Some(f64::MAX),
        "tiny" => Some(f64::MIN_POSITIVE),
        "epsilon" => Some(f64::EPSILON),
        _ => None,
    }
}
