//! The form in which expressions are executed: with their names resolved, and their subscripts classified.
//!
//! A run visits a small part of a large program, so it lowers each expression when it first reaches it. The facts that
//! depend on the run, such as the slot of a variable, are kept in the nodes once they are known.

use std::cell::{Cell, OnceCell};
use std::rc::Rc;

use camfort_semantics::names::{ScopeId, SymbolId, SymbolKind};
use camfort_source::Span;
use camfort_syntax::intrinsics::ArithmeticOperation;
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::frames::Binding;
use super::{Machine, World};
use crate::program::{Entity, ExpressionId, TypeKey};
use crate::value::Data;

/// An expression.
pub(crate) struct Node<'p> {
    pub(super) syntax: &'p Expression,
    /// Whether the world may [watch](World::watches) its values.
    pub(super) is_watched: bool,
    pub(super) kind: NodeKind<'p>,
}

#[repr(u8)]
pub(super) enum NodeKind<'p> {
    /// Its kind may need a declaration to be executed, so the first use finds the value.
    Literal(&'p Literal, OnceCell<Data>),
    Reference(Designator<'p>),
    Parenthesised(Box<Node<'p>>),
    Unary(UnaryOperator, Box<Node<'p>>),
    /// The operand that is evaluated first, and the operations that follow.
    Chain(Box<Node<'p>>, Box<[Link<'p>]>),
    Complex(Box<[Node<'p>; 2]>),
    Substring(Box<Node<'p>>, List<'p>),
    ArrayConstructor(Option<&'p TypeSpec>, &'p [Expression]),
    Conditional(&'p [(Expression, Expression)], &'p Expression),
    /// An actual argument such as `%val(x)`.
    Passed(Box<Node<'p>>),
    NotModelled,
}

/// One operation of a chain. Its operand is the right one, except in a power: `a**b**c` is `a**(b**c)`.
pub(super) struct Link<'p> {
    pub(super) operator: BinaryOperator,
    /// The operator, if it is `+`, `-`, `*` or `/`.
    pub(super) arithmetic: Option<ArithmeticOperation>,
    pub(super) operand: Node<'p>,
    /// The text whose value the operation gives.
    pub(super) span: Span,
}

/// A designator or a function reference.
pub(crate) struct Designator<'p> {
    /// The meaning of the first name.
    pub(super) head: Option<Variable>,
    /// Whether that name denotes data, and not a procedure.
    pub(super) is_data: bool,
    is_name: bool,
    /// The steps for its subscripts, if it may be [located](Machine::locate).
    pub(super) common_steps: Option<u8>,
    pub(super) parts: Box<[Selector<'p>]>,
}

/// An assignment statement.
pub(super) struct Assignment<'p> {
    pub(super) target: Designator<'p>,
    pub(super) value: Node<'p>,
}

/// A symbol, with the meaning that it had at its latest use.
pub(super) struct Variable {
    pub(super) symbol: SymbolId,
    pub(super) binding: Cell<Binding>,
}

/// One name of a designator, with its lists.
pub(super) struct Selector<'p> {
    pub(super) name: &'p str,
    pub(super) lists: Box<[List<'p>]>,
    pub(super) has_image: bool,
    /// The position of a component in the type of its latest object.
    pub(super) position: Cell<Option<(TypeKey, usize)>>,
}

/// Subscripts, actual arguments or the range of a substring.
pub(crate) struct List<'p> {
    pub(super) syntax: &'p ArgumentList,
    pub(super) items: Box<[Item<'p>]>,
}

#[repr(u8)]
pub(super) enum Item<'p> {
    Value(Node<'p>, Option<Offset>),
    /// The lower bound, the upper bound and the stride, as far as they are written.
    Range(Box<[Option<Node<'p>>; 3]>),
    NotModelled,
}

/// A subscript of the common kind: `i`, `i + 1`, `i - 1` or `1`.
pub(super) struct Offset {
    pub(super) variable: Option<Variable>,
    pub(super) constant: i32,
    /// The number of its nodes, each of which costs a step.
    pub(super) steps: u8,
}

/// The code that a run has lowered, by its address and the scope of its names.
#[derive(Default)]
pub(super) struct Lowered<'p> {
    nodes: FxHashMap<(ExpressionId, ScopeId), Rc<Node<'p>>>,
    designators: FxHashMap<(*const [Part], bool, ScopeId), Rc<Designator<'p>>>,
    assignments: FxHashMap<(ExpressionId, ScopeId), Rc<Assignment<'p>>>,
}

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Returns an expression of the present statement.
    pub(super) fn node(&mut self, expression: &'p Expression) -> Rc<Node<'p>> {
        let key = (ExpressionId::from(expression), self.scope());
        if let Some(node) = self.lowered.nodes.get(&key) {
            return Rc::clone(node);
        }
        let node = Rc::new(self.lower(expression));
        self.lowered.nodes.insert(key, Rc::clone(&node));
        node
    }

    /// Returns a designator of the present statement, perhaps without the lists of its last part.
    pub(super) fn designator(&mut self, parts: &'p [Part], omits_last_lists: bool) -> Rc<Designator<'p>> {
        let key = (std::ptr::from_ref(parts), omits_last_lists, self.scope());
        if let Some(designator) = self.lowered.designators.get(&key) {
            return Rc::clone(designator);
        }
        let designator = Rc::new(self.lower_designator(parts, omits_last_lists));
        self.lowered.designators.insert(key, Rc::clone(&designator));
        designator
    }

    /// Returns an assignment in the present statement.
    #[inline]
    pub(super) fn assignment(&mut self, target: &'p Reference, value: &'p Expression) -> Rc<Assignment<'p>> {
        let key = (ExpressionId::from(value), self.scope());
        if let Some(assignment) = self.lowered.assignments.get(&key) {
            return Rc::clone(assignment);
        }
        let target = self.lower_designator(&target.parts, false);
        let assignment = Rc::new(Assignment { target, value: self.lower(value) });
        self.lowered.assignments.insert(key, Rc::clone(&assignment));
        assignment
    }

    fn lower(&self, syntax: &'p Expression) -> Node<'p> {
        let boxed = |inner| Box::new(self.lower(inner));
        let kind = match &syntax.kind {
            ExpressionKind::Literal(literal) => NodeKind::Literal(literal, OnceCell::new()),
            ExpressionKind::Reference(reference) => NodeKind::Reference(self.lower_designator(&reference.parts, false)),
            ExpressionKind::Parenthesised(inner) => NodeKind::Parenthesised(boxed(inner)),
            ExpressionKind::Unary(operator, operand) => NodeKind::Unary(*operator, boxed(operand)),
            ExpressionKind::Binary(chain) => self.lower_chain(chain),
            ExpressionKind::Complex(parts) => NodeKind::Complex(Box::new([self.lower(&parts.0), self.lower(&parts.1)])),
            ExpressionKind::Substring(string, range) => NodeKind::Substring(boxed(string), self.lower_list(range)),
            ExpressionKind::ArrayConstructor { type_spec, values } => {
                NodeKind::ArrayConstructor(type_spec.as_deref(), values)
            }
            ExpressionKind::Conditional(choices, otherwise) => NodeKind::Conditional(choices, otherwise),
            ExpressionKind::PercentFunction(_, operand) => NodeKind::Passed(boxed(operand)),
            ExpressionKind::ImpliedDo(_) | ExpressionKind::Nil | ExpressionKind::Star | ExpressionKind::Repeat(..) => {
                NodeKind::NotModelled
            }
        };
        Node { syntax, is_watched: W::watches(self, syntax.into()), kind }
    }

    fn lower_chain(&self, Operations { first, rest }: &'p Operations) -> NodeKind<'p> {
        let link = |operator, operand, [left, right]: [&Expression; 2]| Link {
            operator,
            arithmetic: if operator == BinaryOperator::Power {
                None
            } else {
                ArithmeticOperation::from_operator(operator)
            },
            operand: self.lower(operand),
            span: Span::new(left.span.start, right.span.end.max(left.span.start)),
        };
        if let [others @ .., (BinaryOperator::Power, last)] = &rest[..] {
            let bases = others.iter().rev().map(|(_, base)| base).chain([first]);
            let links = bases.map(|base| link(BinaryOperator::Power, base, [base, last]));
            return NodeKind::Chain(Box::new(self.lower(last)), links.collect());
        }
        let links = rest.iter().map(|(operator, operand)| link(*operator, operand, [first, operand]));
        NodeKind::Chain(Box::new(self.lower(first)), links.collect())
    }

    fn lower_designator(&self, parts: &'p [Part], omits_last_lists: bool) -> Designator<'p> {
        let selector = |(index, part): (usize, &'p Part)| {
            let lists = if omits_last_lists && index + 1 == parts.len() { &[][..] } else { &part.lists };
            Selector {
                name: self.file.text(part.name.name),
                lists: lists.iter().map(|list| self.lower_list(list)).collect(),
                has_image: part.image.is_some(),
                position: Cell::new(None),
            }
        };
        let symbol = parts.first().and_then(|first| self.file.names.symbol_at(self.statement, first.name.name));
        let parts: Box<[Selector<'p>]> = parts.iter().enumerate().map(selector).collect();
        let is_data = symbol.is_some_and(|id| denotes_data(Entity { file: self.file, id }, parts[0].lists.first()));
        let is_name = matches!(&parts[..], [Selector { lists, has_image: false, .. }] if lists.is_empty());
        let common_steps = if is_data { common_steps(&parts) } else { None };
        Designator { head: symbol.map(Variable::new), is_data, is_name, common_steps, parts }
    }

    fn lower_list(&self, syntax: &'p ArgumentList) -> List<'p> {
        let item = |argument: &'p Argument| match &argument.value {
            ArgumentValue::Expression(expression) => {
                let node = self.lower(expression);
                let offset = self.offset(&node);
                Item::Value(node, offset)
            }
            ArgumentValue::Section(Section { lower, upper, stride }) => {
                Item::Range(Box::new([lower, upper, stride].map(|bound| Some(self.lower(bound.as_deref()?)))))
            }
            ArgumentValue::AlternateReturn(_) | ArgumentValue::Omitted | ArgumentValue::Multiple(_) => {
                Item::NotModelled
            }
        };
        List { syntax, items: syntax.items.iter().map(item).collect() }
    }

    fn offset(&self, node: &Node<'p>) -> Option<Offset> {
        let variable = |node: &Node<'p>| match &node.kind {
            NodeKind::Reference(designator) if !node.is_watched => Some(Variable::new(designator.as_name()?.symbol)),
            _ => None,
        };
        let constant = |node: &Node<'p>| match node.kind {
            NodeKind::Literal(&Literal { kind: LiteralKind::Integer(Some(value)), text }, _)
                if !node.is_watched && !self.file.text(text).contains('_') =>
            {
                i32::try_from(value).ok()
            }
            _ => None,
        };
        match &node.kind {
            NodeKind::Literal(..) => Some(Offset { variable: None, constant: constant(node)?, steps: 1 }),
            NodeKind::Chain(first, links) if !node.is_watched => {
                let constant = match &links[..] {
                    [Link { operator: BinaryOperator::Add, operand, .. }] => constant(operand)?,
                    [Link { operator: BinaryOperator::Subtract, operand, .. }] => -constant(operand)?,
                    _ => return None,
                };
                Some(Offset { variable: Some(variable(first)?), constant, steps: 3 })
            }
            _ => Some(Offset { variable: Some(variable(node)?), constant: 0, steps: 1 }),
        }
    }
}

impl Variable {
    fn new(symbol: SymbolId) -> Self {
        Variable { symbol, binding: Cell::new(Binding::NONE) }
    }
}

impl Designator<'_> {
    /// Returns the variable, if the designator is only its name.
    #[inline]
    pub(super) fn as_name(&self) -> Option<&Variable> {
        if self.is_name { self.head.as_ref() } else { None }
    }
}

/// Returns the steps for the subscripts of a designator, if only its last part has any, and all are common.
fn common_steps(parts: &[Selector<'_>]) -> Option<u8> {
    let (last, objects) = parts.split_last()?;
    if parts.iter().any(|part| part.has_image) || objects.iter().any(|object| !object.lists.is_empty()) {
        return None;
    }
    match &last.lists[..] {
        [] => Some(0),
        [list] if !list.items.is_empty() => list.items.iter().try_fold(0_u8, |steps, item| match item {
            Item::Value(_, Some(offset)) => steps.checked_add(offset.steps),
            _ => None,
        }),
        _ => None,
    }
}

/// Returns whether a name denotes data, given the list that follows it.
fn denotes_data(entity: Entity<'_>, list: Option<&List<'_>>) -> bool {
    let symbol = entity.symbol();
    // Inside the scalar function `f`, `f(n - 1)` can only be a call, whereas `f(1:3)` is a substring.
    let is_recursive_call =
        symbol.is_result && symbol.shape.is_none() && list.is_some_and(|list| !list.syntax.is_range());
    match symbol.kind {
        SymbolKind::Variable => !is_recursive_call,
        SymbolKind::Parameter(_) | SymbolKind::AssociateName { .. } => true,
        SymbolKind::ProcedurePointer | SymbolKind::Unknown => list.is_none(),
        _ => list.is_none() && symbol.is_dummy,
    }
}
