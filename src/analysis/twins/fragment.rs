//! Reduces statements to the form in which they are compared.
//!
//! A [`Fragment`] is a tree whose leaves are the variables of a statement or of one term of a sum. Signs, numeric
//! coefficients and redundant parentheses are dropped, and the operands of commutative operators are unordered. Each
//! node has a *skeleton*: a hash of its structure without names and subscript values. Twins have equal skeletons.

use std::hash::{BuildHasher, Hash};
use std::ops::Range;
use std::rc::Rc;

use oxc_index::{IndexVec, define_index_type};
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use super::subscript::{IndexBase, LeafSubscript, NeighbourNames};
use crate::limits;
use crate::names::{PartClass, Resolved};
use crate::source::Span;
use crate::syntax::{
    Argument, BinaryOperator, Expression, ExpressionKind, Name, Operations, Part, Reference, StatementId,
    StatementKind, Tree, UnitId,
};

/// The maximum number of nodes in a fragment. Aligning two fragments takes time quadratic in this number.
const MAX_NODES: usize = 400;

define_index_type! {
    /// The index of a leaf in [`FileFragments::leaves`].
    pub struct LeafId = u32;
}

/// One occurrence of a variable or component: `g%dx(i,j)` has two.
#[derive(Debug)]
pub struct TwinLeaf<'t> {
    pub name: Name,
    pub subscripts: SmallVec<[LeafSubscript; 3]>,
    pub statement: StatementId,
    /// The whole reference, and the position of this leaf among its parts.
    pub reference: &'t Reference,
    pub position: usize,
    /// Whether the statement assigns to the reference.
    pub is_target: bool,
    /// The start of the innermost sum that contains the leaf.
    pub sum: Option<u32>,
}

impl TwinLeaf<'_> {
    pub fn part(&self) -> &Part {
        &self.reference.parts[self.position]
    }

    /// Returns the location of the name with its subscripts.
    pub fn span(&self) -> Span {
        let Part { name, lists, .. } = self.part();
        Span::new(name.span.start, lists.last().map_or(name.span.end, |list| list.span.end))
    }

    /// Returns the first subscript that is based on a variable.
    pub fn subscript(&self, variable: Name) -> Option<&LeafSubscript> {
        self.subscripts.iter().find(|subscript| subscript.index.base == IndexBase::Variable(variable))
    }

    /// Returns the offset of that subscript.
    pub fn offset(&self, variable: Name) -> Option<i64> {
        self.subscript(variable).map(|subscript| subscript.index.offset)
    }
}

/// A node of a fragment.
#[derive(Debug)]
pub struct SkeletonNode {
    pub skeleton: u64,
    /// The number of nodes in its subtree, including itself.
    size: usize,
    pub operands: Operands,
}

/// The content of a node.
#[derive(Debug)]
pub enum Operands {
    Leaf(LeafId),
    Ordered(Vec<Rc<SkeletonNode>>),
    /// The operands of a commutative operation, sorted by skeleton and then by position in the source.
    Unordered(Vec<Rc<SkeletonNode>>),
}

/// The operations that skeletons distinguish.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum SkeletonLabel {
    Assignment,
    Guard,
    Call,
    Deallocation,
    Components,
    Sum,
    Product,
    Reciprocal,
    Power,
    Relation,
    Logical,
    Opaque,
}

/// A statement, a guarded statement or a term of a sum.
#[derive(Debug)]
pub struct Fragment {
    pub root: Rc<SkeletonNode>,
    /// The leaves below the root, in source order.
    pub leaves: Range<usize>,
    pub statement: StatementId,
    pub unit: UnitId,
    /// For a term, the start of its sum. A term is compared only with the other terms of that sum.
    pub sum: Option<u32>,
}

/// The fragments of a file in source order.
#[derive(Debug, Default)]
pub struct FileFragments<'t> {
    pub leaves: IndexVec<LeafId, TwinLeaf<'t>>,
    pub fragments: Vec<Fragment>,
}

impl<'t> FileFragments<'t> {
    /// Reduces the assignments, calls, deallocations and conditions of a file.
    pub fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        let (neighbours, mut file) = (NeighbourNames::new(tree), FileFragments::default());
        for (statement, unit) in tree.unit_of.iter_enumerated() {
            let Some(unit) = *unit else { continue };
            Reducer { tree, resolved, neighbours: &neighbours, file: &mut file, statement, unit, sum: None }.reduce();
        }
        file
    }

    /// Returns the leaves of a fragment.
    pub fn leaves_of(&self, fragment: &Fragment) -> &[TwinLeaf<'t>] {
        &self.leaves.raw[fragment.leaves.clone()]
    }
}

/// Builds the fragments of one statement.
struct Reducer<'r, 't> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    neighbours: &'r NeighbourNames,
    file: &'r mut FileFragments<'t>,
    statement: StatementId,
    unit: UnitId,
    sum: Option<u32>,
}

impl<'t> Reducer<'_, 't> {
    fn reduce(&mut self) {
        let first = self.file.leaves.len();
        let root = match &self.tree.statements[self.statement].kind {
            StatementKind::If { condition, action } | StatementKind::Where { mask: condition, action } => {
                let condition = self.operand(condition);
                let first_of_action = self.file.leaves.len();
                self.action(&action.kind).map(|action| {
                    self.add(&action, first_of_action, None);
                    ordered(SkeletonLabel::Guard, vec![condition, action])
                })
            }
            StatementKind::IfThen(condition) | StatementKind::ElseIf(condition, _) => {
                Some(ordered(SkeletonLabel::Guard, vec![self.operand(condition)]))
            }
            other => self.action(other),
        };
        if let Some(root) = root {
            self.add(&root, first, None);
        }
    }

    /// Records a fragment whose leaves are those from `first` to the latest.
    fn add(&mut self, root: &Rc<SkeletonNode>, first: usize, sum: Option<u32>) {
        let leaves = first..self.file.leaves.len();
        if leaves.len() >= 2 && !limits::exceeds!(root.size, MAX_NODES) {
            let (statement, unit) = (self.statement, self.unit);
            self.file.fragments.push(Fragment { root: Rc::clone(root), leaves, statement, unit, sum });
        }
    }

    fn action(&mut self, kind: &'t StatementKind) -> Option<Rc<SkeletonNode>> {
        match kind {
            StatementKind::Assignment { target, value } | StatementKind::PointerAssignment { target, value } => {
                let operands = vec![self.reference(target, true), self.operand(value)];
                Some(ordered(SkeletonLabel::Assignment, operands))
            }
            StatementKind::Call { procedure } => {
                let callee = procedure.parts.last()?.name.name;
                Some(ordered(
                    (SkeletonLabel::Call, callee, keywords(procedure.arguments())),
                    self.arguments(procedure.arguments()),
                ))
            }
            StatementKind::Deallocate { objects, .. } => {
                let objects = objects.iter().map(|object| self.reference(object, false)).collect();
                Some(ordered(SkeletonLabel::Deallocation, objects))
            }
            _ => None,
        }
    }

    fn arguments(&mut self, arguments: impl Iterator<Item = &'t Argument>) -> Vec<Rc<SkeletonNode>> {
        arguments.filter_map(Argument::expression).map(|argument| self.operand(argument)).collect()
    }

    fn operand(&mut self, expression: &'t Expression) -> Rc<SkeletonNode> {
        self.expression(expression).unwrap_or_else(|| ordered(SkeletonLabel::Opaque, Vec::new()))
    }

    /// Returns `None` for an expression without variables, and for forms that are not compared.
    fn expression(&mut self, expression: &'t Expression) -> Option<Rc<SkeletonNode>> {
        match &expression.kind {
            ExpressionKind::Reference(reference) => Some(self.reference(reference, false)),
            ExpressionKind::Parenthesised(inner) | ExpressionKind::Unary(_, inner) => self.expression(inner),
            ExpressionKind::Binary(operations) => self.operations(operations, expression.span),
            _ => None,
        }
    }

    fn operations(&mut self, operations: &'t Operations, span: Span) -> Option<Rc<SkeletonNode>> {
        let label = match operations.rest.first()?.0 {
            BinaryOperator::Add | BinaryOperator::Subtract => SkeletonLabel::Sum,
            BinaryOperator::Multiply | BinaryOperator::Divide => SkeletonLabel::Product,
            BinaryOperator::And | BinaryOperator::Or => SkeletonLabel::Logical,
            BinaryOperator::Power => SkeletonLabel::Power,
            _ => SkeletonLabel::Relation,
        };
        if matches!(label, SkeletonLabel::Power | SkeletonLabel::Relation) {
            return Some(ordered(label, operations.operands().map(|operand| self.operand(operand)).collect()));
        }
        let outer_sum = self.sum;
        if label == SkeletonLabel::Sum {
            self.sum = Some(span.start);
        }
        let operators = std::iter::once(None).chain(operations.rest.iter().map(|(operator, _)| Some(*operator)));
        let mut operands = Vec::new();
        for (operator, operand) in operators.zip(operations.operands()) {
            let first = self.file.leaves.len();
            let Some(mut node) = self.expression(operand) else { continue };
            if operator == Some(BinaryOperator::Divide) {
                node = ordered(SkeletonLabel::Reciprocal, vec![node]);
            }
            if label != SkeletonLabel::Product {
                self.add(&node, first, Some(span.start));
            }
            operands.push(node);
        }
        self.sum = outer_sum;
        if operands.len() <= 1 { operands.pop() } else { Some(unordered(label, operands)) }
    }

    fn reference(&mut self, reference: &'t Reference, is_target: bool) -> Rc<SkeletonNode> {
        let classes = self.resolved.classify(self.tree, self.statement, reference);
        let mut parts = Vec::new();
        for (position, (part, class)) in reference.parts.iter().zip(classes).enumerate() {
            let items = part.lists.first().into_iter().flat_map(|list| &list.items);
            let is_call = matches!(
                class,
                PartClass::Function
                    | PartClass::StatementFunction
                    | PartClass::Intrinsic
                    | PartClass::StructureConstructor
            );
            if is_call && !is_target {
                parts.push(if matches!(self.tree.names.text(part.name.name), "min" | "max") {
                    let operands = items.filter_map(|argument| self.expression(argument.expression()?));
                    unordered(SkeletonLabel::Call, operands.collect())
                } else {
                    ordered((SkeletonLabel::Call, keywords(items.clone())), self.arguments(items))
                });
                continue;
            }
            let subscripts: SmallVec<_> =
                items.map(|item| self.neighbours.subscript(self.tree, self.unit, item)).collect();
            let skeleton = FxBuildHasher.hash_one(subscripts.len() + 1);
            let (name, statement, sum) = (part.name.name, self.statement, self.sum);
            let leaf =
                self.file.leaves.push(TwinLeaf { name, subscripts, statement, reference, position, is_target, sum });
            parts.push(Rc::new(SkeletonNode { skeleton, size: 1, operands: Operands::Leaf(leaf) }));
        }
        if parts.len() == 1 { parts.swap_remove(0) } else { ordered(SkeletonLabel::Components, parts) }
    }
}

/// Returns the keywords of some arguments. Arguments with different keywords do not correspond.
fn keywords<'t>(arguments: impl Iterator<Item = &'t Argument>) -> Vec<Name> {
    arguments.filter_map(|argument| Some(argument.keyword?.name)).collect()
}

fn skeleton(label: impl Hash, operands: &[Rc<SkeletonNode>]) -> u64 {
    let operands: SmallVec<[u64; 8]> = operands.iter().map(|operand| operand.skeleton).collect();
    FxBuildHasher.hash_one((label, operands))
}

fn size(operands: &[Rc<SkeletonNode>]) -> usize {
    1 + operands.iter().map(|operand| operand.size).sum::<usize>()
}

fn ordered(label: impl Hash, operands: Vec<Rc<SkeletonNode>>) -> Rc<SkeletonNode> {
    Rc::new(SkeletonNode {
        skeleton: skeleton(label, &operands),
        size: size(&operands),
        operands: Operands::Ordered(operands),
    })
}

fn unordered(label: SkeletonLabel, mut operands: Vec<Rc<SkeletonNode>>) -> Rc<SkeletonNode> {
    operands.sort_by_key(|operand| operand.skeleton);
    Rc::new(SkeletonNode {
        skeleton: skeleton(label, &operands),
        size: size(&operands),
        operands: Operands::Unordered(operands),
    })
}
