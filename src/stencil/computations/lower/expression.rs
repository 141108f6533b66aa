//! Dispatches on the kinds of expressions and references.

use camfort_semantics::expression::{Operator, ResolvedExpression};
use camfort_semantics::flow::{canonical_symbol, selector_of};
use camfort_semantics::names::{ExpressionContext, SymbolId, SymbolKind};
use camfort_source::Span;
use camfort_syntax::{
    Argument, ArgumentList, ArgumentValue, BinaryOperator, Expression, ExpressionKind, ImpliedDo, Literal, LiteralKind,
    Name, Operations, Part, Reference, StatementId, UnaryOperator,
};
use smallvec::SmallVec;

use super::alignment::{Alignments, operand_alignments};
use super::{Lowering, ScalarUse};
use crate::formula::{Function, Node, NodeId, Operation, Symbol};
use crate::indices::{Evaluator, Index, OpaqueKey};

impl Lowering<'_, '_> {
    /// Lowers an expression. `alignments` relates the expression's dimensions to the sections of the left side.
    pub(super) fn lower_expression(&mut self, whole: &Expression, alignments: &Alignments) -> NodeId {
        let value = self.lower_by_kind(whole, alignments);
        self.as_selected_element(value, whole, alignments)
    }

    fn lower_by_kind(&mut self, whole: &Expression, alignments: &Alignments) -> NodeId {
        let names = &self.context().tree.names;
        let scalar = &Alignments::scalar();
        match &whole.kind {
            ExpressionKind::Literal(literal) => self.lower_literal(literal, whole),
            ExpressionKind::Reference(reference) => self.lower_reference(whole, reference, alignments),
            ExpressionKind::Parenthesised(operand) | ExpressionKind::PercentFunction(_, operand) => {
                let operand = self.lower_expression(operand, alignments);
                self.copy(operand, whole.span)
            }
            ExpressionKind::Unary(sign @ (UnaryOperator::Plus | UnaryOperator::Minus), operand) => {
                self.lower_term(operand, alignments, *sign == UnaryOperator::Minus)
            }
            ExpressionKind::Unary(UnaryOperator::Not, operand) => {
                self.opaque_of(Function::Operators(vec![Operator::Not]), whole, [&**operand], alignments)
            }
            ExpressionKind::Unary(operator @ UnaryOperator::Defined(_), operand) => {
                let function = Function::Operators(vec![Operator::unary(*operator, names)]);
                self.opaque_of(function, whole, [&**operand], &operand_alignments(alignments, true))
            }
            ExpressionKind::Binary(chain) => self.lower_chain(whole, chain, alignments),
            ExpressionKind::Conditional(branches, last) => self.opaque(Function::Conditional, whole, |lowering| {
                for (condition, value) in branches {
                    lowering.collect_expression(condition, scalar);
                    lowering.collect_expression(value, alignments);
                }
                lowering.collect_expression(last, alignments);
            }),
            ExpressionKind::ArrayConstructor { type_spec, values } => {
                self.lower_constructor_element(type_spec.as_deref(), values, alignments).unwrap_or_else(|| {
                    self.opaque(Function::Constructor, whole, |lowering| {
                        lowering.collect_constructor(values, alignments)
                    })
                })
            }
            ExpressionKind::ImpliedDo(implied_do) => {
                self.opaque(Function::ImpliedDo, whole, |lowering| lowering.collect_implied_do(implied_do, alignments))
            }
            ExpressionKind::Complex(parts) => {
                self.opaque_of(Function::Intrinsic("cmplx"), whole, [&parts.0, &parts.1], alignments)
            }
            ExpressionKind::Substring(parent, range) => self.opaque(Function::Substring, whole, |lowering| {
                lowering.collect_expression(parent, alignments);
                lowering.collect_arguments(range, scalar);
            }),
            ExpressionKind::Repeat(count, value) => {
                self.opaque_of(Function::Intrinsic("repeat"), whole, [&**count, &**value], alignments)
            }
            ExpressionKind::Star | ExpressionKind::Nil => self.expression_symbol(whole),
        }
    }

    /// Adds an expression to the pending operands.
    pub(super) fn collect_expression(&mut self, expression: &Expression, alignments: &Alignments) {
        // Most subscripts consist of these two kinds, which read no array.
        let reads_nothing = || {
            matches!(expression.kind, ExpressionKind::Literal(_))
                || matches!(&expression.kind, ExpressionKind::Reference(name) if self.is_plain_scalar(name))
        };
        if !self.arithmetic.is_discarded || self.records_inputs || !reads_nothing() {
            let operand = self.lower_expression(expression, alignments);
            self.arithmetic.operands.push(operand);
        }
    }

    /// Adds the expression `whole` as an unknown function of some expressions.
    fn opaque_of<'e>(
        &mut self,
        function: Function,
        whole: &Expression,
        operands: impl IntoIterator<Item = &'e Expression>,
        alignments: &Alignments,
    ) -> NodeId {
        self.opaque(function, whole, |lowering| {
            operands.into_iter().for_each(|operand| lowering.collect_expression(operand, alignments));
        })
    }

    fn lower_literal(&mut self, literal: &Literal, whole: &Expression) -> NodeId {
        let span = whole.span;
        let text = self.context().tree.names.text(literal.text);
        let digits = || text.split('_').next().unwrap_or(text).replace(['d', 'q'], "e");
        let is_integer = matches!(literal.kind, LiteralKind::Integer(_));
        let number = if is_integer || literal.kind == LiteralKind::Real { digits().parse().ok() } else { None };
        let node = match number {
            _ if let LiteralKind::Logical(value) = literal.kind
                && self.unit.follows_branches =>
            {
                Node::number(f64::from(u8::from(value)), span, false)
            }
            Some(value) => Node::number(value, span, is_integer),
            None => Node::new(Operation::Symbol(Symbol::Written(self.context().resolve(whole))), span, false),
        };
        self.push_node(node)
    }

    /// Lowers an expression that may have a sign before it.
    pub(super) fn lower_term(&mut self, term: &Expression, alignments: &Alignments, is_negative: bool) -> NodeId {
        let id = self.lower_expression(term, alignments);
        let node = &mut self.arithmetic.nodes[id];
        node.is_term = true;
        if is_negative {
            node.coefficient = -node.coefficient;
        }
        id
    }

    fn lower_chain(&mut self, whole: &Expression, chain: &Operations, alignments: &Alignments) -> NodeId {
        let context = self.context();
        let span = whole.span;
        let has_defined_name = chain.rest.iter().any(|(operator, _)| matches!(operator, BinaryOperator::Defined(_)));
        let alignments = &operand_alignments(alignments, has_defined_name);
        if self.arithmetic.is_discarded {
            return self.opaque_of(Function::Operands, whole, chain.operands(), alignments);
        }

        // An overloaded `+` need not add, so it is opaque. The operators of a chain have one precedence, so the first
        // one shows the kind of the chain.
        let intrinsic_operator = if context.has_defined_operation(chain) { None } else { Some(chain.rest[0].0) };
        match intrinsic_operator {
            Some(BinaryOperator::Add | BinaryOperator::Subtract) => {
                let mut terms = SmallVec::from([self.lower_term(&chain.first, alignments, false)]);
                for (operator, operand) in &chain.rest {
                    terms.push(self.lower_term(operand, alignments, *operator == BinaryOperator::Subtract));
                }
                self.combine(Operation::Sum(terms), span)
            }
            Some(BinaryOperator::Multiply | BinaryOperator::Divide) => {
                let mut factors: SmallVec<(NodeId, i32), 2> =
                    SmallVec::from([(self.lower_expression(&chain.first, alignments), 1)]);
                for (operator, operand) in &chain.rest {
                    let exponent = if *operator == BinaryOperator::Divide { -1 } else { 1 };
                    factors.push((self.lower_expression(operand, alignments), exponent));
                    // In `1/2*a(i)`, the quotient is truncated before the next factor multiplies it.
                    if exponent < 0 && factors.iter().all(|&(factor, _)| self.arithmetic.nodes[factor].is_integer) {
                        let quotient = self.push(Operation::Product(factors), span, false);
                        factors = SmallVec::from([(self.convert(quotient, true), 1)]);
                    }
                }
                self.combine(Operation::Product(factors), span)
            }
            Some(BinaryOperator::Power) => {
                let operands: Vec<NodeId> =
                    chain.operands().map(|operand| self.lower_expression(operand, alignments)).collect();
                // `a**b**c` is `a**(b**c)`.
                let power =
                    |exponent, base| self.combine(Operation::Opaque(Function::Power, vec![base, exponent]), span);
                operands.into_iter().rev().reduce(power).expect("a chain has two operands")
            }
            _ => {
                let mut operators = Vec::from_iter(
                    chain.rest.iter().map(|&(operator, _)| Operator::binary(operator, &context.tree.names)),
                );
                if operators.iter().all(|operator| *operator == operators[0]) {
                    operators.truncate(1);
                }
                self.opaque_of(Function::Operators(operators), whole, chain.operands(), alignments)
            }
        }
    }

    /// Adds an operation that is an integer if all its operands are.
    pub(super) fn combine(&mut self, operation: Operation, span: Span) -> NodeId {
        let is_integer = operation.operands().iter().all(|&operand| self.arithmetic.nodes[operand].is_integer);
        self.push(operation, span, is_integer)
    }

    /// Adds a use of a value. It needs a node of its own, because it may get a sign.
    pub(super) fn copy(&mut self, value: NodeId, span: Span) -> NodeId {
        self.combine(Operation::Sum(SmallVec::from([value])), span)
    }

    /// Converts a value to the type of the variable that it is assigned to.
    pub(super) fn convert(&mut self, value: NodeId, is_integer: bool) -> NodeId {
        let Node { span, is_integer: was_integer, .. } = self.arithmetic.nodes[value];
        if is_integer && !was_integer {
            return self.push(Operation::Opaque(Function::Truncation, vec![value]), span, true);
        }
        value
    }

    /// Adds an expression as an unknown value.
    pub(super) fn expression_symbol(&mut self, expression: &Expression) -> NodeId {
        let symbol = Operation::Symbol(Symbol::Written(self.context().resolve(expression)));
        // Unlike a literal, the same expression may have another value in another procedure.
        self.push_node(Node { identity: 1, ..Node::new(symbol, expression.span, self.has_integer_value(expression)) })
    }

    /// Collects an implied DO, whose variable is local to it (clause 19.4).
    fn collect_implied_do(&mut self, implied_do: &ImpliedDo, alignments: &Alignments) {
        let context = self.context();
        let mut bindings = self.evaluator.bindings.cloned().unwrap_or_default();
        if let Some(symbol) = context.resolved.symbol_at(context.statement, implied_do.variable.name) {
            let name = context.tree.names.text(implied_do.variable.name);
            let counter_value = Index::several(OpaqueKey::ImpliedDo(name.to_owned()));
            bindings.insert(canonical_symbol(context.resolved, symbol), vec![counter_value]);
        }
        self.with_bindings(&bindings, |lowering| {
            implied_do.items.iter().for_each(|item| lowering.collect_expression(item, alignments));
        });
        let bounds = [&implied_do.lower, &implied_do.upper].into_iter().chain(&implied_do.step);
        bounds.for_each(|bound| self.collect_expression(bound, &Alignments::scalar()));
    }

    fn lower_reference(&mut self, whole: &Expression, reference: &Reference, alignments: &Alignments) -> NodeId {
        let context = self.context();
        let span = whole.span;
        let ExpressionContext { tree, resolved, statement } = context;
        let symbol = resolved.symbol_at(statement, reference.parts[0].name.name);
        // The name may be a dummy argument of a statement function that is being inlined.
        if reference.as_name().is_some()
            && let Some(&value) = symbol.and_then(|symbol| self.arguments.get(&symbol))
        {
            return self.copy(value, span);
        }
        if let Some(symbol) = symbol
            && self.is_plain_scalar(reference)
        {
            return self.lower_scalar(reference, (canonical_symbol(resolved, symbol), Vec::new()), span);
        }

        let is_constant = symbol.is_some_and(|symbol| matches!(resolved.symbol(symbol).kind, SymbolKind::Parameter(_)));
        // A comparison does not evaluate the named constants in subscripts, so it could not find the element later.
        if is_constant
            && self.values().is_comparing
            && reference.as_name().is_none()
            && let Some(value) = resolved.real_constant(tree, statement, whole)
        {
            self.reads_only(|lowering| lowering.lower_array(reference, span, alignments));
            let number = self.push_node(Node::number(value, span, self.is_integer(reference)));
            return self.combine(Operation::Named(Symbol::Written(context.resolve(whole)), number), span);
        }

        match context.intrinsic(reference) {
            Some((function, list))
                if function.name == "present"
                    && self.unit.follows_branches
                    && let Some(presence) = self.lower_presence(whole, list) =>
            {
                return presence;
            }
            // `size(a, 1)` reads no element of its first argument.
            Some((function, list)) if function.is_inquiry() => {
                let others = list.items.iter().skip(1).filter_map(Argument::expression);
                self.reads_only(|lowering| {
                    others.for_each(|other| lowering.collect_expression(other, &Alignments::scalar()))
                });
                return self.expression_symbol(whole);
            }
            Some((function, list)) => return self.lower_intrinsic(whole, function, list, alignments),
            None => {}
        }

        if let Some(node) = self.lower_array(reference, span, alignments) {
            return node;
        }
        if let Some(node) =
            self.lower_selector(reference, span, alignments).or_else(|| self.lower_call(whole, reference, alignments))
        {
            return node;
        }
        let symbol = match symbol {
            Some(symbol) if reference.parts.iter().all(|part| part.lists.is_empty()) => symbol,
            _ => return self.lower_unsummarised(whole, reference, alignments),
        };

        // After `associate (h => dx)`, an operator may name either `h` or `dx`, unless `dx` is hidden here.
        if let SymbolKind::AssociateName { whole_variable: Some(variable), .. } = resolved.symbol(symbol).kind
            && reference.as_name().is_some()
            && resolved.symbol_at(statement, resolved.symbol(variable).name) == Some(variable)
        {
            let name = Operation::Symbol(Symbol::variable(tree.names.text(resolved.symbol(variable).name)));
            let node = Node::new(name, span, self.is_integer(reference));
            let value = self.push_scalar(node, (canonical_symbol(resolved, symbol), Vec::new()));
            return self.alias(self.symbol_of(reference), value, span);
        }
        // This is a component, a name from a missing module, or a named constant.
        self.lower_scalar(
            reference,
            (canonical_symbol(resolved, symbol), resolved.component_path(&reference.parts)),
            span,
        )
    }

    /// Returns whether a reference is just the name of a scalar variable, and so reads no array. This is the most
    /// common case.
    fn is_plain_scalar(&self, reference: &Reference) -> bool {
        let ExpressionContext { resolved, statement, .. } = self.context();
        let symbol = reference.as_name().and_then(|name| resolved.symbol_at(statement, name.name));
        symbol.is_some_and(|symbol| resolved.symbol(symbol).is_scalar_variable())
    }

    /// Adds a use of an associate name, which an operator may state as a factor in place of its value.
    fn alias(&mut self, name: Symbol, value: NodeId, span: Span) -> NodeId {
        let id = self.combine(Operation::Named(name, value), span);
        self.arithmetic.nodes[id].is_alias = true;
        id
    }

    fn lower_scalar(&mut self, reference: &Reference, scalar: (SymbolId, Vec<Name>), span: Span) -> NodeId {
        let node = Node::new(Operation::Symbol(self.symbol_of(reference)), span, self.is_integer(reference));
        self.push_scalar(node, scalar)
    }

    /// Adds a symbol node for a scalar variable, which is given by its symbol and its components.
    pub(super) fn push_scalar(&mut self, node: Node, (symbol, components): (SymbolId, Vec<Name>)) -> NodeId {
        let id = self.push_node(node);
        let position = self.evaluator.position;
        let variable = self.values().flow.effects.variables.get(symbol, components);
        let scalar = ScalarUse { symbol, variable, position };
        self.arithmetic.scalars.push((id, scalar));
        if self.records_inputs {
            self.arithmetic.inputs.push(scalar);
        }
        id
    }

    /// Returns the symbol for the names of a reference, without its subscripts: `grid%dx`.
    pub(super) fn symbol_of(&self, reference: &Reference) -> Symbol {
        Symbol::Written(self.designator_of(reference))
    }

    pub(super) fn designator_of(&self, reference: &Reference) -> ResolvedExpression {
        let name = |part: &Part| self.context().tree.names.text(part.name.name);
        let variable = || ResolvedExpression::variable(name(&reference.parts[0]));
        let first = self.unit.memo.variables.get_or_compute(reference.parts[0].name.name, variable);
        reference.parts[1..].iter().map(name).fold(first, ResolvedExpression::with_component)
    }

    pub(super) fn is_integer(&self, reference: &Reference) -> bool {
        !self.arithmetic.is_discarded && self.context().declared_type(reference).is_some_and(|type_| type_.is_integer())
    }

    pub(super) fn collect_arguments(&mut self, argument_list: &ArgumentList, alignments: &Alignments) {
        argument_list.items.iter().for_each(|argument| self.collect_argument(&argument.value, alignments));
    }

    pub(super) fn collect_argument(&mut self, value: &ArgumentValue, alignments: &Alignments) {
        match value {
            ArgumentValue::Expression(expression) => self.collect_expression(expression, alignments),
            ArgumentValue::Section(section) => {
                let bounds = section.lower.iter().chain(&section.upper).chain(&section.stride);
                bounds.for_each(|bound| self.collect_expression(bound, &Alignments::scalar()));
            }
            ArgumentValue::Multiple(operand) => self.collect_argument(operand, &Alignments::unknown()),
            ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted => {}
        }
    }

    /// Lowers the expression that an associate name denotes.
    fn lower_selector(&mut self, reference: &Reference, span: Span, alignments: &Alignments) -> Option<NodeId> {
        let context = self.context();
        let [Part { name, lists, .. }] = reference.parts.as_slice() else { return None };
        let symbol = context.resolved.symbol_at(context.statement, name.name)?;
        let (statement, selector) = selector_of(context.tree, context.resolved, symbol)?;
        if !lists.is_empty() {
            return None;
        }
        let value =
            self.inline_selector(statement, span, |lowering| lowering.lower_expression(selector, alignments))?;
        Some(self.alias(self.symbol_of(reference), value, span))
    }

    /// Runs `lower` on the selector in `statement`, and attributes its reads to the associate name at `span`. Returns
    /// `None` if the selector cannot be inlined.
    pub(super) fn inline_selector<T>(
        &mut self,
        statement: StatementId,
        span: Span,
        lower: impl FnOnce(&mut Self) -> T,
    ) -> Option<T> {
        let values = self.values();
        let position = values.flow.position(statement)?;
        let is_within_limit = self.unit.try_count_inlining();
        if !is_within_limit {
            return None;
        }

        let first_read = self.reads.len();
        let outer = (self.evaluator, self.records_inputs);
        // A selector is evaluated when the association is made, so its subscripts have their values from that
        // statement.
        (self.evaluator, self.records_inputs) = (Evaluator::new(values, position), true);
        let result = lower(self);
        (self.evaluator, self.records_inputs) = outer;
        self.attribute_reads(first_read, span);
        Some(result)
    }

    /// Attributes the reads in `self.reads[first_read..]` to the reference at `span`, and numbers them in order.
    pub(super) fn attribute_reads(&mut self, first_read: usize, span: Span) {
        let statement = self.context().statement;
        for (read, ordinal) in self.reads[first_read..].iter_mut().zip(1..) {
            (read.span, read.statement, read.ordinal) = (span, statement, ordinal);
        }
    }
}
