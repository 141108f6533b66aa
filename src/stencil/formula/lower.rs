//! Converts an expression to the nodes of a formula.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use camfort_math::operator::{CheckedArithmetic, Rational, simple_rational};
use camfort_semantics::flow::{FlowPosition, VariableId};
use camfort_semantics::names::{ExpressionContext, OperatorName, SymbolId, TypeCategory};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::{Span, limits};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, LiteralKind, Operations, Reference, UnaryOperator};
use oxc_index::IndexVec;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::{SmallVec, smallvec};

use super::{CHOICE, ElementId, Formula, Node, NodeId, Operation};
use crate::indices::{Distance, ValueContext};

/// The maximum number of nodes in a formula.
const MAX_NODES: usize = 2048;
/// The maximum nesting of expressions, including those of inlined scalars.
const MAX_DEPTH: usize = 128;
/// The largest exponent that is multiplied out.
const MAX_EXPONENT: i128 = 8;

/// Which procedures and associate names are replaced by their definitions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Inlining {
    /// All of them. The caller takes the offsets of the elements from a computation, which also applies shifts.
    WithReads,
    /// Only those without array references. The caller evaluates each reference as it is written.
    WithoutReads,
}

/// The place of an element in the source and in the execution.
#[derive(Clone, Debug)]
pub struct ElementSite<'t> {
    pub reference: &'t Reference,
    /// The statement that makes the read.
    pub position: FlowPosition,
    /// The reference, or else the function reference or associate name that stands for it in that statement.
    pub span: Span,
    /// For each loop, the number of iterations by which the read precedes the assignment.
    pub distance: Distance,
}

/// The context of an expression.
#[derive(Clone, Copy)]
pub(super) struct Scope<'s, 't> {
    pub context: ExpressionContext<'t>,
    /// The statement whose scalars the expression uses, or `None` inside another procedure.
    pub position: Option<FlowPosition>,
    pub distance: &'s Distance,
    /// The statement that makes the reads.
    pub reader: FlowPosition,
    /// The function reference or associate name that is being inlined.
    pub call: Option<Span>,
    /// The values of the dummy arguments and local variables of an inlined procedure.
    pub bindings: &'s BTreeMap<SymbolId, NodeId>,
}

/// The form of a value, from the simplest to the most general.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Form {
    Monomial,
    Sum,
    /// The value depends on an element.
    Varying,
}

/// The properties of a node that decide how it is inlined.
#[derive(Clone, Copy)]
pub(super) struct NodeFacts {
    pub form: Form,
    /// The value, if the node consists only of literals.
    pub value: Option<Rational>,
    pub is_integer: bool,
}

/// Builds a formula. Its methods return the new node, or `None` if the formula gets too large.
pub(super) struct Lowering<'a, 't> {
    pub values: &'a ValueContext<'t>,
    pub procedures: &'a FileProcedures<'t>,
    pub inlining: Inlining,
    pub root: FlowPosition,
    pub nodes: IndexVec<NodeId, Node>,
    pub facts: IndexVec<NodeId, NodeFacts>,
    pub sites: IndexVec<ElementId, ElementSite<'t>>,
    /// The value of each assignment that was inlined, by its position and its age.
    pub assigned_values: FxHashMap<(FlowPosition, Distance), NodeId>,
    /// The value of each named constant that was used, by its symbol and its text.
    pub constants: FxHashMap<(SymbolId, String), NodeId>,
    /// For each array, the last change of it that its first element sees.
    pub array_versions: FxHashMap<(SymbolId, String), Option<FlowPosition>>,
    /// The assignments that are being inlined.
    pub open_assignments: Vec<FlowPosition>,
    depth: usize,
}

impl Formula {
    /// Returns the formula of the assignment at a position, with the site of each element. Returns `None` if there is
    /// no assignment, or if the formula is too large.
    pub fn new<'t>(
        values: &ValueContext<'t>,
        procedures: &FileProcedures<'t>,
        root: FlowPosition,
        inlining: Inlining,
    ) -> Option<(Formula, IndexVec<ElementId, ElementSite<'t>>)> {
        let (nodes, facts, sites, assigned_values, constants, array_versions, open_assignments, depth) =
            Default::default();
        let mut lowering = Lowering {
            values,
            procedures,
            inlining,
            root,
            nodes,
            facts,
            sites,
            assigned_values,
            constants,
            array_versions,
            open_assignments,
            depth,
        };
        lowering.assignment(root, Distance::new())?;
        Some((Formula { nodes: lowering.nodes }, lowering.sites))
    }
}

impl<'t> Lowering<'_, 't> {
    pub(super) fn expression(&mut self, scope: Scope<'_, 't>, expression: &'t Expression) -> Option<NodeId> {
        if limits::exceeds!(self.depth, MAX_DEPTH) {
            return None;
        }
        self.depth += 1;
        let span = expression.span;
        let node = match &expression.kind {
            ExpressionKind::Literal(literal) => {
                let text = scope.context.tree.names.text(literal.text);
                let digits = text.split('_').next().unwrap_or(text).replace(['d', 'q'], "e");
                let is_integer = matches!(literal.kind, LiteralKind::Integer(_));
                match digits.parse().ok().filter(|_| is_integer || literal.kind == LiteralKind::Real) {
                    Some(value) => self.number(value, span, is_integer),
                    None => self.symbol(text, span, false),
                }
            }
            ExpressionKind::Reference(reference) => self.reference(scope, expression, reference),
            ExpressionKind::Parenthesised(operand) => {
                let operand = self.expression(scope, operand)?;
                self.copy(operand, span)
            }
            ExpressionKind::Unary(sign @ (UnaryOperator::Plus | UnaryOperator::Minus), operand) => {
                self.term(scope, operand, *sign == UnaryOperator::Minus)
            }
            ExpressionKind::Unary(UnaryOperator::Not, operand) => self.call(scope, ".not.", [&**operand], expression),
            ExpressionKind::Unary(UnaryOperator::Defined(name), operand) => {
                self.call(scope, scope.context.tree.names.text(*name), [&**operand], expression)
            }
            ExpressionKind::Binary(chain) => self.chain(scope, expression, chain),
            ExpressionKind::Conditional(branches, last) => {
                self.call(scope, CHOICE, branches.iter().map(|(_, value)| value).chain([&**last]), expression)
            }
            ExpressionKind::Complex(parts) => self.call(scope, "cmplx", [&parts.0, &parts.1], expression),
            ExpressionKind::ArrayConstructor { values, .. } => {
                self.call(scope, "an array constructor", values, expression)
            }
            ExpressionKind::ImpliedDo(implied_do) => self.call(scope, "an implied DO", &implied_do.items, expression),
            ExpressionKind::Substring(..)
            | ExpressionKind::PercentFunction(..)
            | ExpressionKind::Nil
            | ExpressionKind::Star
            | ExpressionKind::Repeat(..) => self.unknown(scope, expression, false),
        };
        self.depth -= 1;
        node
    }

    /// Converts an expression that may have a sign before it.
    pub(super) fn term(
        &mut self,
        scope: Scope<'_, 't>,
        expression: &'t Expression,
        is_negative: bool,
    ) -> Option<NodeId> {
        let id = self.expression(scope, expression)?;
        self.nodes[id].is_term = true;
        if is_negative {
            self.nodes[id].coefficient = -self.nodes[id].coefficient;
            self.facts[id].value = self.facts[id].value.map(|value| -value);
        }
        Some(id)
    }

    fn chain(&mut self, scope: Scope<'_, 't>, whole: &'t Expression, chain: &'t Operations) -> Option<NodeId> {
        let span = whole.span;
        match Some(chain.rest[0].0).filter(|_| !scope.context.has_defined_operation(chain)) {
            Some(BinaryOperator::Add | BinaryOperator::Subtract) => {
                let mut terms = smallvec![self.term(scope, &chain.first, false)?];
                for (operator, operand) in &chain.rest {
                    terms.push(self.term(scope, operand, *operator == BinaryOperator::Subtract)?);
                }
                self.push(Operation::Sum(terms), span)
            }
            Some(BinaryOperator::Multiply | BinaryOperator::Divide) => {
                let mut factors: SmallVec<[(NodeId, i32); 2]> = smallvec![(self.expression(scope, &chain.first)?, 1)];
                for (operator, operand) in &chain.rest {
                    let exponent = if *operator == BinaryOperator::Divide { -1 } else { 1 };
                    factors.push((self.expression(scope, operand)?, exponent));
                    if exponent < 0 && factors.iter().all(|&(factor, _)| self.facts[factor].is_integer) {
                        let quotient = self.push(Operation::Product(factors), span)?;
                        factors = smallvec![(self.truncated(quotient)?, 1)];
                    }
                }
                self.push(Operation::Product(factors), span)
            }
            Some(BinaryOperator::Power) => {
                let operands: Vec<NodeId> =
                    chain.operands().map(|operand| self.expression(scope, operand)).collect::<Option<_>>()?;
                let (&last, bases) = operands.split_last()?;
                bases.iter().rev().try_fold(last, |exponent, &base| self.power(base, exponent, span))
            }
            _ => {
                let operators: Vec<String> =
                    chain.rest.iter().map(|(operator, _)| operator_text(scope, *operator)).collect();
                self.call(scope, &operators.join(" "), chain.operands(), whole)
            }
        }
    }

    pub(super) fn power(&mut self, base: NodeId, exponent: NodeId, span: Span) -> Option<NodeId> {
        let is_integer = self.facts[base].is_integer && self.facts[exponent].is_integer;
        let value =
            self.facts[exponent].value.filter(|value| value.is_integer() && value.numer().abs() <= MAX_EXPONENT);
        let Some(count) = value.map(|value| *value.numer() as i32) else {
            return self.typed(Operation::Opaque("**".into(), vec![base, exponent]), span, is_integer);
        };
        let power = self.typed(Operation::Product(smallvec![(base, count)]), span, is_integer)?;
        if is_integer && count < 0 { self.truncated(power) } else { Some(power) }
    }

    /// Adds the conversion of a value to an integer.
    pub(super) fn truncated(&mut self, operand: NodeId) -> Option<NodeId> {
        let span = self.nodes[operand].span;
        match self.facts[operand].value {
            Some(value) => self.exact_number(value.trunc(), span, true),
            None => self.typed(Operation::Opaque("int".into(), vec![operand]), span, true),
        }
    }

    /// Adds an opaque function of some operands, whose result is the expression `whole`.
    pub(super) fn call(
        &mut self,
        scope: Scope<'_, 't>,
        name: &str,
        operands: impl IntoIterator<Item = &'t Expression>,
        whole: &Expression,
    ) -> Option<NodeId> {
        let arguments = operands.into_iter().map(|operand| self.expression(scope, operand)).collect::<Option<_>>()?;
        let is_integer = scope.context.type_of(whole).is_some_and(|type_| type_.category == TypeCategory::Integer);
        self.typed(Operation::Opaque(name.into(), arguments), whole.span, is_integer)
    }

    /// Adds a number. Unless it is a simple fraction, it is a symbol that stands for its value.
    pub(super) fn number(&mut self, value: f64, span: Span, is_integer: bool) -> Option<NodeId> {
        if let Some(fraction) = simple_rational(value) {
            return self.exact_number(fraction, span, is_integer);
        }
        let id = self.symbol(&format!("{:?}", value.abs()), span, is_integer)?;
        self.nodes[id].coefficient = Rational::from(if value < 0.0 { -1 } else { 1 });
        Some(id)
    }

    pub(super) fn exact_number(&mut self, value: Rational, span: Span, is_integer: bool) -> Option<NodeId> {
        let id = self.typed(Operation::Number, span, is_integer)?;
        (self.nodes[id].coefficient, self.facts[id].value) = (value, Some(value));
        Some(id)
    }

    pub(super) fn symbol(&mut self, text: &str, span: Span, is_integer: bool) -> Option<NodeId> {
        self.typed(Operation::Symbol(text.into()), span, is_integer)
    }

    /// Adds a symbol for the value that an expression has in a scope.
    pub(super) fn unknown(
        &mut self,
        scope: Scope<'_, 't>,
        expression: &Expression,
        is_integer: bool,
    ) -> Option<NodeId> {
        let ExpressionContext { resolved, statement, .. } = scope.context;
        let mut identities = Vec::new();
        walk_subexpressions(expression, &mut |subexpression| {
            let ExpressionKind::Reference(reference) = &subexpression.kind else { return };
            let symbol = resolved.symbol_at(statement, reference.parts[0].name.name);
            identities.extend(symbol.map(|symbol| self.identity(scope, symbol, None)));
        });
        let id = self.symbol(&scope.context.text(expression.span), expression.span, is_integer)?;
        self.nodes[id].identity = FxBuildHasher.hash_one(identities);
        Some(id)
    }

    /// Returns a number that is equal for two uses of a variable if they see the same value. `scalar` selects a
    /// component.
    pub(super) fn identity(&self, scope: Scope<'_, '_>, symbol: SymbolId, scalar: Option<VariableId>) -> u64 {
        let (values, position) = (self.values, scope.position.unwrap_or(scope.reader));
        let version = values.version(position, symbol, scalar);
        let varies = values.is_loop_counter(position, symbol)
            || scope.distance.iter().any(|&(id, _)| values.begins_in(id, version));
        FxBuildHasher.hash_one((symbol, version, varies.then_some(scope.distance)))
    }

    /// Adds a use of a value. It needs a node of its own, because it may get a sign.
    pub(super) fn copy(&mut self, value: NodeId, span: Span) -> Option<NodeId> {
        self.push(Operation::Sum(smallvec![value]), span)
    }

    pub(super) fn typed(&mut self, operation: Operation, span: Span, is_integer: bool) -> Option<NodeId> {
        let id = self.push(operation, span)?;
        self.facts[id].is_integer = is_integer;
        Some(id)
    }

    pub(super) fn push(&mut self, operation: Operation, span: Span) -> Option<NodeId> {
        let operands = operation.operands();
        let operand_facts = || operands.iter().map(|&operand| self.facts[operand]);
        let varying_form =
            if operand_facts().any(|facts| facts.form == Form::Varying) { Form::Varying } else { Form::Monomial };
        let (form, value) = match &operation {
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
            Operation::Number | Operation::Symbol(_) | Operation::Opaque(..) | Operation::Constant(..) => {
                (varying_form, None)
            }
        };
        let is_integer = operand_facts().all(|facts| facts.is_integer);
        self.facts.push(NodeFacts { form: if value.is_some() { Form::Monomial } else { form }, value, is_integer });
        let id = self.nodes.push(Node { coefficient: Rational::ONE, operation, span, is_term: false, identity: 0 });
        (!limits::exceeds!(self.nodes.len(), MAX_NODES)).then_some(id)
    }
}

/// Returns the name of an operator, which is the same for `<` and `.lt.`.
fn operator_text(scope: Scope<'_, '_>, operator: BinaryOperator) -> String {
    OperatorName::binary(operator).spellings(&scope.context.tree.names).swap_remove(0)
}
