//! The visitor that collects the reads on one side of an assignment. Other files add its methods for each kind of
//! expression.

use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::ExpressionContext;

use super::dimension::SectionRange;
use super::subscript::ArrayReference;
use super::unit::UnitContext;
use crate::indices::{Bindings, Evaluator, IndexSum, ValueContext};

/// Collects the array reads of one assignment.
pub(super) struct ReadCollector<'a, 't> {
    /// The unit that contains the assignment.
    pub(super) unit: &'a UnitContext<'t>,
    /// The evaluator for the subscripts of the assignment.
    pub(super) evaluator: Evaluator<'a, 't>,
    /// The sections on the left side.
    pub(super) axes: Vec<SectionRange>,
    /// For each of these axes, the first index and the limit of the first section on it that has both.
    pub(super) limits: Vec<Option<(IndexSum, IndexSum)>>,
    pub(super) reads: Vec<ArrayReference>,
    /// The number of statement functions that are currently being inlined.
    pub(super) inlining_depth: usize,
}

impl<'a, 't> ReadCollector<'a, 't> {
    /// Creates a reader for the statement at a position, with no sections of the left side recorded yet.
    pub(super) fn new(unit: &'a UnitContext<'t>, position: FlowPosition) -> Self {
        let evaluator = Evaluator::new(&unit.values, position);
        ReadCollector { unit, evaluator, axes: Vec::new(), limits: Vec::new(), reads: Vec::new(), inlining_depth: 0 }
    }

    /// Creates an empty reader for a part of the same statement, in which the variables in `bindings` have those
    /// values.
    pub(super) fn with_bindings<'b>(&'b self, bindings: &'b Bindings) -> ReadCollector<'b, 't> {
        let evaluator = Evaluator { bindings: Some(bindings), ..self.evaluator };
        let ReadCollector { unit, inlining_depth, .. } = *self;
        ReadCollector {
            unit,
            evaluator,
            axes: self.axes.clone(),
            limits: Vec::new(),
            reads: Vec::new(),
            inlining_depth,
        }
    }

    pub(super) fn values(&self) -> &'a ValueContext<'t> {
        self.evaluator.values
    }

    pub(super) fn context(&self) -> ExpressionContext<'t> {
        self.evaluator.context
    }
}
