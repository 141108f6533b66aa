//! Lowers one statement to its array reads and the arithmetic between them.
//!
//! This is the only walk that finds the reads of a statement, and so the only place that knows sections, ASSOCIATE,
//! pointers, intrinsic functions and calls. Regions, weights, `guard` and `survey` all use its result. A new way to
//! read a neighbour therefore goes here: `expression` dispatches on the syntax, `array` records a read, `designator`
//! and `pointer` find the array that an alias denotes, `alignment` has the intrinsic functions, `function_call` and
//! `subroutine_call` have the calls, and `unrolled` lowers short array expressions element by element. `followed` has
//! what only a formula that follows branches needs.
//!
//! - *section*: a subscript with bounds, or a dimension of a whole array;
//! - *axis* of an array assignment: a dimension of its left side that is a section. The sections of the right side are
//!   *aligned* with these axes in order, following Fortran's conformance rule (clause 10.2.1.2);
//! - *alignment* of a dimension of an expression: the axis that the dimension corresponds to, unless a function such as
//!   SUM reduces that dimension.
//!
//! Entry points: [`lower_assignment`] and [`lower_operands`]; result: [`LoweredStatement`]. Scalars are not followed
//! here: `search` finds the reads that flow through them, and `splice` their arithmetic.
//!
//! A method `lower_…` returns the node of an expression. A method `collect_…` adds its nodes to the pending operands,
//! which [`Lowering::opaque`] or [`Lowering::reads_only`] consumes. So a read is either an operand of the result, or
//! has no node and therefore no weight. An idiom whose arithmetic is not modelled cannot get a wrong one.
//!
//! For `guard`, [`ValueContext::is_comparing`] keeps a few details that do not matter to a specification.

mod alignment;
mod array;
mod constructor;
mod designator;
mod dimension;
mod expression;
mod followed;
mod function_call;
mod operands;
mod passed;
mod pointer;
mod section;
mod statement;
mod subroutine_call;
mod unrolled;

pub use array::may_be_array;
pub(super) use followed::{Change, FollowedCall, lower_assigned_element, lower_condition};
pub use operands::has_specifiable_operands;
pub(super) use operands::{is_in_association, lower_operands, operands};
pub use statement::LoweredStatement;
pub(super) use statement::ScalarUse;
pub(super) use subroutine_call::{SubroutineCall, defined_by_functions, may_be_changed_by_function, passed_reads};
pub(super) use unrolled::{lower_element, lower_unrolled};

use std::collections::BTreeMap;
use std::mem::take;
use std::rc::Rc;

use camfort_semantics::expression::NamePath;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{ExpressionContext, SymbolId, TypeCategory};
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::{Expression, Reference, StatementId};
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;

use super::subscript::{ArrayReference, SectionRange, Subscript};
use super::unit::UnitContext;
use crate::formula::{ElementId, Function, Node, NodeId, Operation};
use crate::indices::{Bindings, Evaluator, IndexSum, ValueContext};
use alignment::Alignments;

/// Lowers the assignment or the statement function at a position. Returns `None` for any other statement.
pub(super) fn lower_assignment(unit: &UnitContext<'_>, position: FlowPosition) -> Option<LoweredStatement> {
    let (target, value) = unit.values.equation(position)?;
    let mut lowering = Lowering { records_inputs: false, ..Lowering::new(unit, position) };
    let written = lowering.lower_sides(target, value);
    Some(lowering.finish(written))
}

impl UnitContext<'_> {
    /// Returns the assignment at a position in lowered form, or `None` for any other statement.
    pub(super) fn assignment(&self, position: FlowPosition) -> Option<Rc<LoweredStatement>> {
        let lower = || lower_assignment(self, position).map(Rc::new);
        // Any other assignment flows to nothing, and so is needed only once.
        if self.defines_scalar(position) { self.memo.lowered.get_or_compute(position, lower) } else { lower() }
    }
}

/// The walk over one statement. Other files add its methods for each kind of expression.
struct Lowering<'a, 't> {
    unit: &'a UnitContext<'t>,
    /// The evaluator for the subscripts of the statement.
    evaluator: Evaluator<'a, 't>,
    /// The sections on the left side.
    axes: Vec<SectionRange>,
    /// For each of these axes, the first index and the limit of the first section on it that has both.
    limits: Vec<Option<(IndexSum, IndexSum)>>,
    /// The values of the dummy arguments of the statement function that is being inlined.
    arguments: BTreeMap<SymbolId, NodeId>,
    /// The number of statement functions that are currently being inlined.
    inlining_depth: usize,
    /// Whether the scalars that are found now are [inputs](LoweredStatement::inputs).
    records_inputs: bool,
    /// Whether a short SUM or DOT_PRODUCT is written out.
    unrolls: bool,
    reads: Vec<ArrayReference>,
    arithmetic: Arithmetic,
}

/// The operations of a statement so far.
#[derive(Default)]
struct Arithmetic {
    nodes: IndexVec<NodeId, Node>,
    scalars: Vec<(NodeId, ScalarUse)>,
    inputs: Vec<ScalarUse>,
    /// The pending operands.
    operands: Vec<NodeId>,
    /// Whether the nodes that are added now will be discarded, so that their details need not be computed.
    is_discarded: bool,
}

impl<'a, 't> Lowering<'a, 't> {
    /// Starts the walk over the statement at a position, with no sections of the left side recorded yet.
    fn new(unit: &'a UnitContext<'t>, position: FlowPosition) -> Self {
        let evaluator = Evaluator::new(&unit.values, position);
        Lowering {
            unit,
            evaluator,
            axes: Vec::new(),
            limits: Vec::new(),
            arguments: BTreeMap::new(),
            inlining_depth: 0,
            records_inputs: true,
            unrolls: false,
            reads: Vec::new(),
            arithmetic: Arithmetic::default(),
        }
    }

    /// Lowers an assignment, and returns the array reference on its left side.
    fn lower_sides(&mut self, target: &Reference, value: &Expression) -> Option<ArrayReference> {
        let written = self.collect_target(target);
        let value = self.lower_term(value, &Alignments::aligned(self.axes.len()), false);
        self.convert(value, self.is_integer(target));
        written
    }

    /// Returns the statement, given the array reference on its left side.
    fn finish(mut self, written: Option<ArrayReference>) -> LoweredStatement {
        if self.context().is_from_macro() {
            number_macro_reads(&mut self.reads);
        }
        let Arithmetic { nodes, scalars, inputs, .. } = self.arithmetic;
        let written = written.map(Rc::new);
        LoweredStatement { written, reads: self.reads.into_iter().map(Rc::new).collect(), nodes, scalars, inputs }
    }

    fn values(&self) -> &'a ValueContext<'t> {
        self.evaluator.values
    }

    fn context(&self) -> ExpressionContext<'t> {
        self.evaluator.context
    }

    /// Lowers a part of the same statement, in which the variables in `bindings` have those values.
    fn with_bindings<T>(&mut self, bindings: &Bindings, lower: impl FnOnce(&mut Lowering<'_, 't>) -> T) -> T {
        let mut inner = Lowering {
            evaluator: Evaluator { bindings: Some(bindings), ..self.evaluator },
            axes: self.axes.clone(),
            limits: Vec::new(),
            arguments: self.arguments.clone(),
            reads: take(&mut self.reads),
            arithmetic: take(&mut self.arithmetic),
            ..*self
        };
        let result = lower(&mut inner);
        (self.reads, self.arithmetic) = (inner.reads, inner.arithmetic);
        result
    }

    /// Adds a node. In a statement that is too large for a formula, the node replaces the last one.
    fn push_node(&mut self, node: Node) -> NodeId {
        if self.unit.max_nodes().is_exceeded_by(self.arithmetic.nodes.len()) {
            self.arithmetic.nodes.pop();
        }
        self.arithmetic.nodes.push(node)
    }

    fn push(&mut self, operation: Operation, span: Span, is_integer: bool) -> NodeId {
        self.push_node(Node::new(operation, span, is_integer))
    }

    /// Creates a direct read of a known array.
    fn new_read(&self, array: ArrayKey, spelling: NamePath, span: Span, subscripts: Vec<Subscript>) -> ArrayReference {
        ArrayReference {
            id: self.unit.next_read_id(),
            array,
            spelling,
            span,
            ordinal: 0,
            statement: self.context().statement,
            subscripts,
            is_known_array: true,
            is_passed_to_unknown: false,
            is_factor: false,
            is_alias: false,
        }
    }

    /// Records a read, and returns its element.
    fn add_read(&mut self, read: ArrayReference) -> Operation {
        self.reads.push(read);
        Operation::Element(ElementId::new(self.reads.len() - 1))
    }

    /// Returns the operands that `collect` adds.
    fn operands_of(&mut self, collect: impl FnOnce(&mut Self)) -> Vec<NodeId> {
        let first = self.arithmetic.operands.len();
        collect(self);
        self.arithmetic.operands.split_off(first)
    }

    /// Adds the expression `whole` as an unknown function of the operands that `collect` adds.
    fn opaque(&mut self, function: Function, whole: &Expression, collect: impl FnOnce(&mut Self)) -> NodeId {
        let operands = self.operands_of(collect);
        self.push(Operation::Opaque(function, operands), whole.span, self.has_integer_value(whole))
    }

    /// Keeps the reads that `collect` records, but not their arithmetic. An example is the reads in a subscript.
    fn reads_only<T>(&mut self, collect: impl FnOnce(&mut Self) -> T) -> T {
        let Arithmetic { nodes, scalars, operands, is_discarded, .. } = &mut self.arithmetic;
        let (node_count, scalar_count, operand_count) = (nodes.len(), scalars.len(), operands.len());
        let was_discarded = std::mem::replace(is_discarded, true);
        let result = collect(self);
        let Arithmetic { nodes, scalars, operands, is_discarded, .. } = &mut self.arithmetic;
        nodes.truncate(node_count);
        scalars.truncate(scalar_count);
        operands.truncate(operand_count);
        *is_discarded = was_discarded;
        result
    }

    fn has_integer_value(&self, expression: &Expression) -> bool {
        !self.arithmetic.is_discarded && self.has_category(expression, TypeCategory::Integer)
    }

    fn has_category(&self, expression: &Expression, category: TypeCategory) -> bool {
        self.context().type_of(expression).is_some_and(|type_| type_.category == category)
    }
}

/// Numbers the reads from one macro expansion in order, so that they can be distinguished although they share a span.
fn number_macro_reads(reads: &mut [ArrayReference]) {
    let mut read_counts: FxHashMap<(Span, StatementId), u32> = FxHashMap::default();
    for read in &*reads {
        *read_counts.entry((read.span, read.statement)).or_default() += 1;
    }
    for (read, ordinal) in reads.iter_mut().zip(1..) {
        if read_counts.get(&(read.span, read.statement)).is_some_and(|count| *count > 1) {
            read.ordinal = ordinal;
        }
    }
}
