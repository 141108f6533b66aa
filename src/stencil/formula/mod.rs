//! The arithmetic of an assignment, and the weights with which it combines the elements of an array
//! (docs/reference/operators.md).
//!
//! - *formula*: the right side of an assignment with its scalars, statement functions and small functions inlined. It
//!   is a list of operations that needs no data flow, so it can be evaluated again with one token changed;
//! - *element*: one array reference in a formula. The caller knows its offsets;
//! - *part*: a scalar with a known definition, or a sum. It may stay whole as a symbolic factor, or be replaced;
//! - *reading*: a choice of the parts that are replaced;
//! - *field*: an array, or one of its components, as a smooth function on the grid;
//! - *weight* of an element: the derivative of the formula with respect to it, with each field frozen at one value;
//! - *group*: the parts of an array's weights that have the same symbolic factor.
//!
//! This module knows no syntax: [`crate::computations`] builds the formulas. Entry points: [`ArrayWeights::new`] and
//! [`Formula::fingerprints`]. Both results depend only on the function that the formula computes, and not on its order,
//! its factoring or its temporaries. Neither multiplies the whole formula out, which would take exponential time.
//! A nonlinear scheme has no such weights, so [`LimitedFormula`] evaluates it on test data.

#![deny(clippy::wildcard_enum_match_arm)]

mod changes;
mod coefficients;
mod constant_kind;
mod constants;
mod crossing;
mod derivatives;
mod factors;
mod fingerprint;
mod limited;
mod masks;
mod names;
mod naming;
mod precision;
mod quotient;
mod readings;
mod sample;
mod spacing;
mod structure;
mod subscripts;
mod symbols;
mod terms;
mod unknowns;
mod verdict;
mod weights;

pub use changes::{CoefficientChange, TokenEdit};
pub use coefficients::{ArrayDefinition, ArrayDefinitions};
pub use constant_kind::ConstantKind;
pub use factors::Dependence;
pub use fingerprint::seed;
pub(crate) use limited::MIN_SCHEME_POINTS;
pub use limited::{FailedTest, LimitedFailure, LimitedFormula, LimitedScheme, ProfileCache};
pub use names::StatedNames;
pub use naming::NamedWeights;
pub(crate) use naming::{better_operator, operator_rank};
pub use sample::Sample;
pub use structure::Reading;
pub use subscripts::ShiftedIndex;
pub(crate) use subscripts::{unknown_element, unknown_subscript};
pub use symbols::{Function, Symbol};
pub(crate) use terms::TermSpans;
pub use unknowns::UnknownValue;
pub use verdict::{Comparison, Disagreement};
pub use weights::{ArrayWeights, GridRead, MAX_CONFIRMATION_STEPS, MAX_SEARCH_STEPS, MAX_WEIGHT_STEPS};

use std::borrow::Cow;

use camfort_math::operator::{Rational, simple_rational};
use camfort_semantics::expression::NamePath;
use camfort_source::Span;
use camfort_source::limits::Cutoff;
use oxc_index::{IndexVec, define_index_type};
use smallvec::SmallVec;

define_index_type! {
    /// The index of an operation in a [`Formula`].
    pub struct NodeId = u32;
}

define_index_type! {
    /// The index of an array reference in a [`Formula`].
    pub struct ElementId = u32;
}

/// The operations that compute the value of an assignment.
#[derive(Clone, PartialEq, Debug)]
pub struct Formula {
    /// The operations, each after its operands. The last one is the result.
    pub nodes: IndexVec<NodeId, Node>,
}

/// A number times the result of an operation.
#[derive(Clone, PartialEq, Debug)]
pub struct Node {
    /// The value of a literal, or else 1. A minus sign before the node is included.
    pub coefficient: Rational,
    /// The magnitude of a literal as it is written, or else 0.
    pub literal: f64,
    pub operation: Operation,
    /// The source text of the operation, without its sign.
    pub span: Span,
    /// Whether the node is a term of a sum or a whole right side, and so has a sign of its own.
    pub is_term: bool,
    pub is_integer: bool,
    /// Whether the operation is written in another file. Its span is then that of the function reference.
    pub is_foreign: bool,
    /// Whether the node is a dummy argument of a set-up routine, and so may stand for any other name.
    pub is_argument: bool,
    /// Whether the name of the node belongs to a set-up routine, or to a function in another file. `infer` does not
    /// state it.
    pub is_out_of_scope: bool,
    /// Whether the name of the node has another value at the assignment, or denotes another variable there.
    pub is_outdated: bool,
    /// Whether the node is an associate name, and so the same variable as its definition.
    pub is_alias: bool,
    /// The kind of the named constant that the node is, if its value is a known number.
    pub constant: Option<ConstantKind>,
    /// A number that distinguishes symbols, or opaque operations, that are equal but may have different
    /// values: in another scope, after an assignment, or in another iteration. It means nothing outside one formula.
    pub identity: u64,
}

impl Node {
    pub fn new(operation: Operation, span: Span, is_integer: bool) -> Self {
        Node {
            coefficient: Rational::ONE,
            literal: 0.0,
            operation,
            span,
            is_term: false,
            is_integer,
            is_foreign: false,
            is_argument: false,
            is_out_of_scope: false,
            is_outdated: false,
            is_alias: false,
            constant: None,
            identity: 0,
        }
    }

    /// Creates a number. Unless it is a simple fraction, it is a symbol that stands for its value.
    pub fn number(value: f64, span: Span, is_integer: bool) -> Self {
        let (coefficient, operation) = match simple_rational(value) {
            Some(fraction) => (fraction, Operation::Number),
            None => (Rational::from(value.signum() as i128), Operation::Symbol(Symbol::Number(value.abs().to_bits()))),
        };
        Node { coefficient, literal: value.abs(), ..Node::new(operation, span, is_integer) }
    }

    /// Returns the symbol, the scalar or the element of a table that the node is.
    pub fn symbol(&self) -> Option<&Symbol> {
        if let Operation::Symbol(symbol) | Operation::Named(symbol, _) = &self.operation { Some(symbol) } else { None }
    }

    /// Returns the array reference that the node is.
    pub fn element(&self) -> Option<ElementId> {
        if let Operation::Element(element) = self.operation { Some(element) } else { None }
    }

    /// Returns the condition of an operation that selects one of two values, and its values for true and for false.
    fn branches(&self) -> Option<[NodeId; 3]> {
        let Operation::Opaque(function, operands) = &self.operation else { return None };
        match (function, &operands[..]) {
            (Function::Intrinsic("merge"), &[first, second, condition])
            | (Function::Conditional, &[condition, first, second]) => Some([condition, first, second]),
            _ => None,
        }
    }

    /// Returns a copy of the node for another formula, given the node that each operand has there.
    pub fn with_operands(&self, counterpart: impl Fn(NodeId) -> NodeId) -> Self {
        let mut node = self.clone();
        let replace = |operand: &mut NodeId| *operand = counterpart(*operand);
        match &mut node.operation {
            Operation::Number | Operation::Symbol(_) | Operation::Element(_) => {}
            Operation::Sum(terms) => terms.iter_mut().for_each(replace),
            Operation::Product(factors) => factors.iter_mut().map(|(factor, _)| factor).for_each(replace),
            Operation::Opaque(_, arguments) => arguments.iter_mut().for_each(replace),
            Operation::Named(_, definition) => replace(definition),
        }
        node
    }
}

/// The kinds of operations in a formula.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Operation {
    /// The number 1.
    Number,
    Symbol(Symbol),
    Element(ElementId),
    Sum(SmallVec<NodeId, 4>),
    /// A product of integer powers.
    Product(SmallVec<(NodeId, i32), 2>),
    /// Any other function of the operands.
    Opaque(Function, Vec<NodeId>),
    /// A use of a scalar or of an element of a table, with its definition. All uses of one value share the node of
    /// that definition.
    Named(Symbol, NodeId),
}

/// The maximum number of nodes in a formula.
pub(crate) const MAX_NODES: Cutoff = Cutoff::new(2048, "operations in one formula");

impl Operation {
    #[inline]
    pub fn operands(&self) -> SmallVec<NodeId, 4> {
        match self {
            Operation::Number | Operation::Symbol(_) | Operation::Element(_) => SmallVec::new(),
            Operation::Sum(terms) => terms.clone(),
            Operation::Product(factors) => factors.iter().map(|&(factor, _)| factor).collect(),
            Operation::Opaque(_, arguments) => SmallVec::from(&arguments[..]),
            Operation::Named(_, definition) => SmallVec::from([*definition]),
        }
    }
}

/// Returns whether a factor of an operator is an array element, such as `dz(k+1)`.
pub(crate) fn is_element_factor(text: &str) -> bool {
    text.ends_with(')')
}

/// Returns the factor of an operator that is the magnitude of a variable.
fn magnitude_factor(name: &str) -> String {
    format!("abs({name})")
}

/// Returns the variable of a factor such as `abs(v)`, or else the factor.
pub(crate) fn without_magnitude(text: &str) -> &str {
    let operand = text.split_once('(').filter(|(function, _)| function.eq_ignore_ascii_case("abs"));
    operand.and_then(|(_, rest)| rest.strip_suffix(')')).unwrap_or(text)
}

/// Returns a factor of an operator without its subscripts: `grid%dx` for `grid%dx(1)`.
pub(crate) fn base_name(text: &str) -> Cow<'_, str> {
    if !text.contains('(') {
        return text.into();
    }
    let mut depth = 0;
    let mut name = String::new();
    for character in text.chars() {
        match character {
            '(' => depth += 1,
            ')' => depth -= 1,
            _ if depth == 0 => name.push(character),
            _ => {}
        }
    }
    name.into()
}

/// Parses a designator that is only known as text, as in a comment, and returns its last name in lower case.
fn last_name_in_text(text: &str) -> String {
    NamePath::parse(&base_name(text)).last_name().to_ascii_lowercase()
}

impl Formula {
    /// Returns the nodes on which the result depends, in order.
    pub fn used_nodes(&self) -> impl Iterator<Item = (NodeId, &Node)> + Clone {
        self.nodes_below(|_| true)
    }

    /// Returns the elements that are not only arguments of opaque operations. No other element has a weight.
    pub(crate) fn arithmetic_elements(&self) -> impl Iterator<Item = ElementId> {
        self.nodes_below(|operation| !matches!(operation, Operation::Opaque(..))).filter_map(|(_, node)| node.element())
    }

    /// Returns the nodes to which the result leads through the operations that `is_followed` accepts, in order.
    fn nodes_below(&self, is_followed: fn(&Operation) -> bool) -> impl Iterator<Item = (NodeId, &Node)> + Clone {
        let mut is_used = vec![false; self.nodes.len()];
        for (id, node) in self.nodes.iter_enumerated().rev() {
            is_used[id.index()] |= id == self.nodes.last_idx();
            if is_used[id.index()] && is_followed(&node.operation) {
                node.operation.operands().into_iter().for_each(|operand| is_used[operand.index()] = true);
            }
        }
        self.nodes.iter_enumerated().filter(move |(id, _)| is_used[id.index()])
    }

    /// Returns a node of a followed formula whose definition is missing.
    pub(crate) fn unfollowed_value(&self) -> Option<&Node> {
        let mut nodes = self.used_nodes().map(|(_, node)| node);
        nodes.find(|node| matches!(node.operation, Operation::Opaque(Function::Unfollowed, _)))
    }

    /// Prepares the formula for use in another file, where its spans mean nothing.
    pub(crate) fn mark_as_foreign(&mut self) {
        for node in &mut self.nodes {
            node.is_foreign = true;
            node.span = Span::default();
        }
    }

    /// Prepares the formula of a function for use in another file, where its names mean nothing either.
    pub(crate) fn mark_as_foreign_function(&mut self) {
        self.mark_as_foreign();
        self.nodes.iter_mut().for_each(|node| node.is_out_of_scope = true);
    }

    /// Returns the formula with another coefficient in one node.
    pub fn with_coefficient(&self, id: NodeId, coefficient: Rational) -> Formula {
        let mut changed = self.clone();
        changed.nodes[id].coefficient = coefficient;
        changed
    }
}

/// The reason why the weights of an array are unknown.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Obstacle {
    #[error("weights are derived only for an assignment on a line of its own")]
    NoFormula,
    #[error("the formula is too large")]
    TooLarge,
    #[error("the formula depends on the build")]
    DependsOnBuild,
    #[error("this read is not one term of the formula")]
    IndirectRead(Span),
    #[error("the array is read inside {0}, and so has no weights")]
    Inside(String, Span),
    #[error("the array is multiplied by a difference of its own elements, and so has no weights")]
    OwnGradient,
    #[error(
        "the array is read in a loop that cannot be unrolled: it needs constant bounds, at most 64 iterations and no branch"
    )]
    InnerLoop(Span),
    #[error("a condition chooses between different weights, and it is unclear which apply away from boundaries")]
    Mask(Span),
    #[error("the factor '{0}' {1}")]
    Factor(String, FactorDoubt, Span),
    #[error("the formula cannot be followed, because it is too large, shares its line, or has a GO TO or an alias")]
    NotFollowed,
    #[error("the elements do not lie on one line")]
    OffLine,
    #[error("{0}")]
    Unevaluated(String, Span),
    #[error("the formula has no value for some data of the tests")]
    Undefined(Span),
    #[error("the tests cannot reach every outcome of a condition")]
    Untried(Span),
    #[error("the value of '{0}' is unknown, and changes more than a common factor")]
    Parameter(String, Span),
    #[error("the order also depends on '{0}', which may be computed from the array")]
    OtherArray(String, Span),
    #[error("the formula is 0 if its other variables are 1")]
    Vanishes,
}

/// The reason why a stated factor may not have the power that its name shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum FactorDoubt {
    #[error("also occurs inside a function")]
    InsideFunction,
    #[error("has subscripts that cannot be compared")]
    UnknownSubscripts,
    #[error("has another value here than at the assignment")]
    Outdated,
}

impl Obstacle {
    /// Returns the obstacle for a node that the tests of a `limited` operator cannot evaluate.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only an opaque operation has a function to name")]
    pub(crate) fn unevaluated(node: &Node) -> Self {
        let reason = match &node.operation {
            Operation::Opaque(Function::ChangedElement, _) => "the array changes between two reads".to_owned(),
            Operation::Opaque(function, _) if *function != Function::Unfollowed => {
                format!("the tests cannot evaluate {}", function.description())
            }
            _ => "the definition of a value cannot be followed".to_owned(),
        };
        Obstacle::Unevaluated(reason, node.span)
    }

    /// Returns the source text that hides the weights, if there is one.
    pub fn span(&self) -> Option<Span> {
        match *self {
            Obstacle::IndirectRead(span)
            | Obstacle::Inside(_, span)
            | Obstacle::InnerLoop(span)
            | Obstacle::Mask(span)
            | Obstacle::Factor(.., span)
            | Obstacle::Unevaluated(_, span)
            | Obstacle::Undefined(span)
            | Obstacle::Untried(span)
            | Obstacle::Parameter(_, span)
            | Obstacle::OtherArray(_, span) => Some(span),
            Obstacle::NoFormula
            | Obstacle::TooLarge
            | Obstacle::DependsOnBuild
            | Obstacle::OwnGradient
            | Obstacle::NotFollowed
            | Obstacle::OffLine
            | Obstacle::Vanishes => None,
        }
    }
}
