//! The arithmetic of an assignment, and the weights with which it combines the elements of an array
//! (docs/reference/operators.md).
//!
//! - *formula*: the right side of an assignment with its scalars, statement functions and small functions inlined. It
//!   is a list of operations that needs no data flow, so it can be evaluated again with one token changed;
//! - *element*: one array reference in a formula. The caller knows its offsets;
//! - *constant*: a name for a number or a sum, which may be read as a symbolic factor or as its definition;
//! - *field*: an array, or one of its components, as a smooth function on the grid;
//! - *weight* of an element: the derivative of the formula with respect to it, with each field frozen at one value;
//! - *group*: the parts of an array's weights that have the same symbolic factor.
//!
//! Entry points: [`Formula::new`], then [`ArrayWeights::new`] or [`Formula::fingerprint`]. Both results depend only on
//! the function that the formula computes, and not on its order, its factoring or its temporaries. Neither multiplies
//! the whole formula out, which would take exponential time.

#![deny(clippy::wildcard_enum_match_arm)]

mod changes;
mod derivatives;
mod fingerprint;
mod functions;
mod lower;
mod scalars;
mod weights;

pub use changes::{CoefficientChange, TokenEdit};
pub use derivatives::Sample;
pub use fingerprint::text_hash;
pub use lower::{ElementSite, Inlining};
pub use weights::{ArrayWeights, GridRead, MAX_WEIGHT_STEPS, Occurrence, Reading, WrittenGroup};

use camfort_math::operator::Rational;
use camfort_source::Span;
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
    pub operation: Operation,
    /// The source text of the operation, without its sign.
    pub span: Span,
    /// Whether the node is a term of a sum or a whole right side, and so has a sign of its own.
    pub is_term: bool,
    /// A number that distinguishes symbols, or opaque operations, that have the same text but may have different
    /// values: in another scope, after an assignment, or in another iteration. It means nothing outside one formula.
    pub identity: u64,
}

/// The kinds of operations in a formula.
#[derive(Clone, PartialEq, Debug)]
pub enum Operation {
    /// The number 1.
    Number,
    /// An unknown value, identified by its lower-case text.
    Symbol(Box<str>),
    Element(ElementId),
    Sum(SmallVec<[NodeId; 4]>),
    /// A product of integer powers.
    Product(SmallVec<[(NodeId, i32); 2]>),
    /// Any other function of the operands, identified by its lower-case name.
    Opaque(Box<str>, Vec<NodeId>),
    /// A use of a constant, with its name and its definition. All uses of one constant share that node.
    Constant(Box<str>, NodeId),
}

/// The name of the opaque operation that takes the value of one of its operands.
const CHOICE: &str = "a choice between several values";

impl Operation {
    pub fn operands(&self) -> SmallVec<[NodeId; 4]> {
        match self {
            Operation::Number | Operation::Symbol(_) | Operation::Element(_) => SmallVec::new(),
            Operation::Sum(terms) => terms.clone(),
            Operation::Product(factors) => factors.iter().map(|&(factor, _)| factor).collect(),
            Operation::Opaque(_, arguments) => SmallVec::from_slice(arguments),
            Operation::Constant(_, definition) => SmallVec::from_slice(&[*definition]),
        }
    }
}

impl Formula {
    /// Returns the nodes on which the result depends, in order.
    pub fn used_nodes(&self) -> impl Iterator<Item = (NodeId, &Node)> + Clone {
        let mut is_used = vec![false; self.nodes.len()];
        for (id, node) in self.nodes.iter_enumerated().rev() {
            if is_used[id.index()] || id == self.nodes.last_idx() {
                is_used[id.index()] = true;
                node.operation.operands().into_iter().for_each(|operand| is_used[operand.index()] = true);
            }
        }
        self.nodes.iter_enumerated().filter(move |(id, _)| is_used[id.index()])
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
    #[error("only an assignment that has its line to itself has weights")]
    NoFormula,
    #[error("the formula is too large")]
    TooLarge,
    #[error("the formula depends on the build")]
    DependsOnBuild,
    #[error("this read is not one term of the formula")]
    IndirectRead(Span),
    #[error("the array is read inside {0}, and so has no weights")]
    Inside(String, Span),
}

impl Obstacle {
    /// Returns the source text that hides the weights, if there is one.
    pub fn span(&self) -> Option<Span> {
        match *self {
            Obstacle::IndirectRead(span) | Obstacle::Inside(_, span) => Some(span),
            Obstacle::NoFormula | Obstacle::TooLarge | Obstacle::DependsOnBuild => None,
        }
    }
}
