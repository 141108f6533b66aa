//! The right side of an assignment as a function of its operands.

use camfort_math::fingerprint::Value;
use camfort_math::operator::simple_rational;
use camfort_semantics::names::PartClass;
use camfort_source::{Span, limits};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Literal, LiteralKind, Name, Reference, StatementId, StatementKind,
    UnaryOperator, UnitId,
};
use smallvec::{SmallVec, smallvec};

use super::context::TwinContext;
use super::indices::{IndexList, NeighbourNames};
use super::site::{IndexBase, key_of};

/// The maximum number of operands of an assignment that is compared.
const MAX_OPERANDS: usize = 100;

/// The hashes of an operand's name and of its subscripts.
pub(super) type OperandKey = [u64; 2];

/// A variable, an array element or a function.
#[derive(Default, Debug)]
pub(super) struct Operand {
    /// The name of each part of the reference.
    pub names: SmallVec<[Name; 2]>,
    /// A hash of the constant subscripts. They select a slot, so they count as a part of the name.
    slot: u64,
    /// The other subscripts, each as a variable and an offset.
    subscripts: SmallVec<[(Name, i64); 3]>,
}

impl Operand {
    /// Returns the key after a renaming. It ignores the order of the subscripts, so that exchanging `i` and `j` turns
    /// `(i+1,j)` into `(i,j+1)`.
    pub(super) fn key(&self, rename: &dyn Fn(Name) -> Name) -> OperandKey {
        let mut subscripts: SmallVec<[_; 3]> =
            self.subscripts.iter().map(|&(variable, offset)| (key_of(rename(variable)), offset)).collect();
        subscripts.sort_unstable();
        [self.names.iter().fold(self.slot, |key, &name| key_of((key, rename(name)))), key_of(subscripts)]
    }
}

/// An assignment whose right side can be compared.
pub(super) struct Assignment {
    pub statement: StatementId,
    pub target: Operand,
    pub value_span: Span,
    pub formula: Formula,
    /// The operands of the formula, once for each occurrence.
    pub operands: Vec<Operand>,
}

impl Assignment {
    /// Returns the variable of each subscript on the right side that has an offset.
    pub(super) fn shifted_variables(&self) -> impl Iterator<Item = Name> {
        let subscripts = self.operands.iter().flat_map(|operand| &operand.subscripts);
        subscripts.filter(|(_, offset)| *offset != 0).map(|&(variable, _)| variable)
    }
}

/// Returns the assignments of a procedure that can be compared, in source order.
pub(super) fn assignments(context: &TwinContext<'_, '_>, neighbours: &NeighbourNames, unit: UnitId) -> Vec<Assignment> {
    let tree = context.tree;
    let read = |statement: StatementId| {
        let StatementKind::Assignment { target, value } = tree.statements[statement].kind.executed_statement() else {
            return None;
        };
        let mut reader = FormulaReader { context, neighbours, unit, statement, operands: Vec::new() };
        let (formula, target, operands) = (reader.formula(value)?, reader.variable(target)?, reader.operands);
        (!limits::exceeds!(operands.len(), MAX_OPERANDS)).then_some(Assignment {
            statement,
            target,
            value_span: value.span,
            formula,
            operands,
        })
    };
    let statements = (tree.units[unit].first.index()..=tree.units[unit].last.index()).map(StatementId::from_usize);
    statements.filter(|&id| tree.unit_of[id] == Some(unit)).filter_map(read).collect()
}

/// An expression whose operands are indices into a list.
#[derive(Debug)]
pub(super) enum Formula {
    Number(Value),
    Operand(usize),
    /// A first operand, and the operations that are applied to it from left to right.
    Chain(Box<Formula>, Vec<(BinaryOperator, Formula)>),
    IntegerPower(Box<Formula>, i32),
    Negation(Box<Formula>),
    Abs(Box<Formula>),
    Maximum(Vec<Formula>),
    /// An unknown function, which is an operand too, and its arguments.
    Call(usize, Vec<Formula>),
}

impl Formula {
    /// Returns the value for the given values of the operands.
    pub(super) fn value(&self, operands: &[Value]) -> Value {
        let unknown = |left: Value, right: Value| Value::random(left.fingerprint(), right.fingerprint());
        match self {
            Formula::Number(value) => *value,
            Formula::Operand(index) => operands[*index],
            Formula::Chain(first, rest) => rest.iter().fold(first.value(operands), |left, (operator, right)| {
                let right = right.value(operands);
                match operator {
                    BinaryOperator::Add => left + right,
                    BinaryOperator::Subtract => left - right,
                    BinaryOperator::Multiply | BinaryOperator::And => left * right,
                    BinaryOperator::Divide => left * right.power(-1),
                    BinaryOperator::Or => left + right - left * right,
                    BinaryOperator::Greater | BinaryOperator::GreaterEqual => (left - right).step(),
                    BinaryOperator::Less | BinaryOperator::LessEqual => (right - left).step(),
                    other => unknown(Value::random(key_of(other), left.fingerprint()), right),
                }
            }),
            Formula::IntegerPower(base, exponent) => base.value(operands).power(*exponent),
            Formula::Negation(operand) => -operand.value(operands),
            Formula::Abs(operand) => operand.value(operands).abs(),
            Formula::Maximum(arguments) => {
                let mut values: Vec<Value> = arguments.iter().map(|argument| argument.value(operands)).collect();
                values.sort_unstable_by_key(|value| value.fingerprint());
                let greater = |left: Value, right: Value| (left + right + (left - right).abs()) * Value::HALF;
                values.into_iter().reduce(greater).unwrap_or(Value::ZERO)
            }
            Formula::Call(function, arguments) => {
                arguments.iter().map(|argument| argument.value(operands)).fold(operands[*function], unknown)
            }
        }
    }
}

/// Converts the expressions of one statement. Each method returns `None` for a form that is not compared.
struct FormulaReader<'r, 't> {
    context: &'r TwinContext<'r, 't>,
    neighbours: &'r NeighbourNames,
    unit: UnitId,
    statement: StatementId,
    operands: Vec<Operand>,
}

impl FormulaReader<'_, '_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "the other forms are rare in the formula of a stencil")]
    fn formula(&mut self, expression: &Expression) -> Option<Formula> {
        Some(match &expression.kind {
            ExpressionKind::Literal(_) => {
                let number = self.literal_value(expression)?;
                Formula::Number(simple_rational(number).map_or(Value::random(0, number.to_bits()), Value::number))
            }
            ExpressionKind::Reference(reference) => self.reference(reference)?,
            ExpressionKind::Parenthesised(operand) | ExpressionKind::Unary(UnaryOperator::Plus, operand) => {
                self.formula(operand)?
            }
            ExpressionKind::Unary(UnaryOperator::Minus, operand) => negated(self.formula(operand)?),
            ExpressionKind::Binary(operations) => {
                let first = Box::new(self.formula(&operations.first)?);
                if let [(BinaryOperator::Power, exponent)] = &operations.rest[..]
                    && let Some(exponent) = self.literal_value(exponent).filter(|number| number.fract() == 0.0)
                {
                    return Some(Formula::IntegerPower(first, exponent as i32));
                }
                let rest = operations.rest.iter().map(|(operator, right)| Some((*operator, self.formula(right)?)));
                Formula::Chain(first, rest.collect::<Option<_>>()?)
            }
            _ => return None,
        })
    }

    /// Returns the value of a numeric literal. A named constant stays an operand, because `dx` and `dy` may differ.
    fn literal_value(&self, expression: &Expression) -> Option<f64> {
        let ExpressionKind::Literal(_) = expression.kind else { return None };
        self.context.resolved.real_constant(self.context.tree, self.statement, expression)
    }

    fn reference(&mut self, reference: &Reference) -> Option<Formula> {
        let TwinContext { tree, resolved, .. } = self.context;
        let class = resolved.classify(tree, self.statement, reference).last().copied();
        if !matches!(class, Some(PartClass::Intrinsic | PartClass::Function | PartClass::StatementFunction)) {
            return Some(Formula::Operand(self.add(self.variable(reference)?)));
        }
        let [function] = &reference.parts[..] else { return None };
        let name = if class == Some(PartClass::Intrinsic) { tree.names.text(function.name.name) } else { "" };
        let is_extremum = matches!(name, "max" | "amax1" | "dmax1" | "min" | "amin1" | "dmin1");
        let mut arguments = Vec::new();
        for argument in reference.arguments() {
            let expression = argument.expression()?;
            arguments.push(match expression.kind {
                // An integer argument selects something, such as a bit, so it counts as a name.
                ExpressionKind::Literal(Literal { kind: LiteralKind::Integer(_), text }) if !is_extremum => {
                    Formula::Operand(self.add(Operand { names: smallvec![text], ..Operand::default() }))
                }
                _ => self.formula(expression)?,
            });
        }
        Some(match name {
            "abs" | "dabs" => Formula::Abs(Box::new(arguments.pop()?)),
            _ if is_extremum && name.contains("max") => Formula::Maximum(arguments),
            _ if is_extremum => negated(Formula::Maximum(arguments.into_iter().map(negated).collect())),
            _ => {
                let function = self.add(Operand { names: smallvec![function.name.name], ..Operand::default() });
                Formula::Call(function, arguments)
            }
        })
    }

    /// Returns a variable or an element, unless a subscript is more complex than a scalar plus a constant.
    fn variable(&self, reference: &Reference) -> Option<Operand> {
        let mut operand = Operand::default();
        for part in &reference.parts {
            operand.names.push(part.name.name);
            let Some(list) = part.lists.first() else { continue };
            for index in IndexList::from_subscripts(&list.items, self.neighbours, self.unit).value {
                match index.base {
                    IndexBase::Word(variable) => operand.subscripts.push((variable, index.offset)),
                    IndexBase::Zero | IndexBase::Omitted => operand.slot = key_of((operand.slot, index)),
                    IndexBase::Other(_) => return None,
                }
            }
        }
        Some(operand)
    }

    fn add(&mut self, operand: Operand) -> usize {
        self.operands.push(operand);
        self.operands.len() - 1
    }
}

fn negated(formula: Formula) -> Formula {
    Formula::Negation(Box::new(formula))
}
