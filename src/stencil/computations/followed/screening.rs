//! Finds the statements that may be limited schemes, from the text alone and in one pass.
//!
//! Such a statement depends nonlinearly on three or more elements of an array that lie on one line. Few statements do,
//! so this spares almost all of them a followed formula. A statement that is missed here only gets no inferred
//! `limited` operator.

use std::hash::BuildHasher;

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::ExpressionContext;
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::forms::{ShiftedExpression, as_name};
use camfort_syntax::{
    Argument, ArgumentValue, BinaryOperator, ConstructKind, Expression, ExpressionKind, Name, Reference, StatementId,
    StatementKind, UnitId,
};
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use crate::computations::splice::is_small_local;
use crate::formula::MIN_SCHEME_POINTS;

/// The subscripts of a reference that stands for several neighbours.
const SEVERAL: u32 = (1 << MIN_SCHEME_POINTS) - 1;

/// The elements of one array on which a value depends.
#[derive(Clone)]
struct Use {
    /// A hash of the names of the array.
    array: u64,
    /// For each dimension, a bit for each subscript. Different offsets from one origin have different bits.
    subscripts: SmallVec<u32, 4>,
    is_nonlinear: bool,
}

#[derive(Clone, Default)]
struct Uses(SmallVec<Use, 2>);

impl Uses {
    fn add(&mut self, others: &Uses) {
        for new in &others.0 {
            let Some(known) = self.0.iter_mut().find(|known| known.array == new.array) else {
                self.0.push(new.clone());
                continue;
            };
            known.is_nonlinear |= new.is_nonlinear;
            known.subscripts.iter_mut().zip(&new.subscripts).for_each(|(known, new)| *known |= new);
        }
    }

    fn nonlinear(mut self) -> Self {
        self.0.iter_mut().for_each(|used| used.is_nonlinear = true);
        self
    }

    fn may_be_scheme(&self) -> bool {
        self.0.iter().filter(|used| used.is_nonlinear).any(|used| {
            let mut counts = used.subscripts.iter().map(|bits| bits.count_ones()).filter(|&count| count > 1);
            counts.next().is_some_and(|count| count as usize >= MIN_SCHEME_POINTS) && counts.next().is_none()
        })
    }
}

/// The pass over one unit.
struct Pass<'t> {
    procedures: &'t FileProcedures<'t>,
    unit: UnitId,
    context: ExpressionContext<'t>,
    /// The values of each scalar and small local array so far.
    variables: FxHashMap<Name, SmallVec<Value, 1>>,
}

/// The last value of a variable, or of some of its elements.
struct Value {
    /// The bits of the subscripts on the left side.
    elements: SmallVec<u32, 4>,
    statement: StatementId,
    uses: Uses,
}

/// Returns the assignments and calls of a unit that may be limited schemes.
pub(super) fn possible_schemes<'t>(procedures: &'t FileProcedures<'t>, unit: UnitId) -> Vec<StatementId> {
    let FileProcedures { tree, resolved, .. } = *procedures;
    let context = ExpressionContext { tree, resolved, statement: tree.units[unit].first };
    let mut pass = Pass { procedures, unit, context, variables: FxHashMap::default() };
    let mut statements = Vec::new();
    for &statement in procedures.statements(unit) {
        pass.context.statement = statement;
        if pass.execute(&tree.statements[statement].kind).may_be_scheme() {
            statements.push(statement);
        }
    }
    statements
}

impl Pass<'_> {
    /// Records the values that a statement gives, and returns what they depend on.
    fn execute(&mut self, kind: &StatementKind) -> Uses {
        if let Some((target, value, _)) = assignment_of(kind) {
            let uses = self.uses(value, self.is_followed(target));
            self.assign(target, uses.clone());
            return uses;
        }
        let StatementKind::Call { procedure, .. } = kind.executed_statement() else { return Uses::default() };
        let mut uses = Uses::default();
        // A subroutine that gets a whole field has its own loops.
        for argument in procedure.arguments().filter_map(Argument::expression) {
            uses.add(&self.uses(argument, as_name(argument).is_none() && !is_field(argument)).nonlinear());
        }
        if uses.may_be_scheme() {
            let is_unset = |name: &&Reference| name.as_name().is_some() && !self.is_array(name);
            let results = Vec::from_iter(procedure.arguments().filter_map(Argument::reference).filter(is_unset));
            results.into_iter().for_each(|result| self.assign(result, uses.clone()));
        }
        uses
    }

    fn assign(&mut self, target: &Reference, mut uses: Uses) {
        if !self.is_followed(target) {
            return;
        }
        let (tree, statement) = (self.context.tree, self.context.statement);
        let elements = SmallVec::from_iter(target.arguments().map(|subscript| self.bits(subscript, false)));
        let values = self.variables.entry(target.parts[0].name.name).or_default();
        let earlier = values.iter().position(|value| value.elements == elements).map(|index| values.swap_remove(index));
        if elements.is_empty() {
            values.clear();
        }

        // The earlier value survives a choice, unless it comes from before the choice and the choice has a default.
        let choice = tree.constructs_around(statement).next();
        let choice = choice.filter(|construct| matches!(construct.kind, ConstructKind::If | ConstructKind::SelectCase));
        let is_default = |&header: &StatementId| {
            let kind = &tree.statements[header].kind;
            matches!(kind, StatementKind::Else(_))
                || matches!(kind, StatementKind::Case { ranges, .. } if ranges.is_empty())
        };
        if let Some(earlier) = earlier {
            let is_optional = choice
                .is_some_and(|choice| !choice.headers.iter().any(is_default) || earlier.statement > choice.headers[0]);
            if is_optional || tree.statements[statement].kind.action().is_some() {
                uses.add(&earlier.uses);
                uses = uses.nonlinear();
            }
        }
        values.push(Value { elements, statement, uses });
    }

    /// Returns whether a reference is to a scalar or to a small local array.
    fn is_followed(&self, reference: &Reference) -> bool {
        reference.as_name().is_some() && !self.is_array(reference)
            || reference.parts.len() == 1
                && self
                    .context
                    .first_symbol(reference)
                    .is_some_and(|symbol| is_small_local(self.procedures, self.unit, symbol))
    }

    fn is_array(&self, reference: &Reference) -> bool {
        self.context.first_symbol(reference).is_some_and(|symbol| self.context.resolved.symbol(symbol).shape.is_some())
    }

    /// Returns what an expression depends on. `is_gathered` is whether all elements of a section in it are combined.
    #[expect(clippy::wildcard_enum_match_arm, reason = "schemes are not written with the other expressions")]
    fn uses(&self, expression: &Expression, is_gathered: bool) -> Uses {
        let mut uses = Uses::default();
        match &expression.kind {
            ExpressionKind::Reference(reference) => return self.reference_uses(reference, is_gathered),
            ExpressionKind::Parenthesised(operand) | ExpressionKind::Unary(_, operand) => {
                return self.uses(operand, is_gathered);
            }
            ExpressionKind::Binary(chain) => {
                uses = self.uses(&chain.first, is_gathered);
                for (operator, operand) in &chain.rest {
                    let other = self.uses(operand, is_gathered);
                    match operator {
                        BinaryOperator::Add | BinaryOperator::Subtract | BinaryOperator::Multiply => uses.add(&other),
                        BinaryOperator::Divide => uses.add(&other.nonlinear()),
                        _ => {
                            uses.add(&other);
                            uses = uses.nonlinear();
                        }
                    }
                }
            }
            ExpressionKind::Conditional(branches, last) => {
                let operands = branches.iter().flat_map(|(condition, value)| [condition, value]).chain([&**last]);
                operands.for_each(|operand| uses.add(&self.uses(operand, is_gathered).nonlinear()));
            }
            ExpressionKind::ArrayConstructor { values, .. } => {
                values.iter().for_each(|value| uses.add(&self.uses(value, true)));
            }
            _ => {}
        }
        uses
    }

    fn reference_uses(&self, reference: &Reference, is_gathered: bool) -> Uses {
        let mut uses = Uses::default();
        let first = &reference.parts[0];
        if reference.parts.len() == 1 {
            self.variables.get(&first.name.name).into_iter().flatten().for_each(|value| uses.add(&value.uses));
        }
        let is_array = self.is_array(reference) || reference.parts.len() > 1;
        if !is_array {
            // This is a scalar, or a function with its arguments.
            let intrinsic = self.context.intrinsic(reference).map(|(function, _)| function.name);
            let is_sum = matches!(intrinsic, Some("sum" | "dot_product"));
            let is_gathered = is_gathered || is_sum || intrinsic.is_none();
            for argument in reference.arguments().filter_map(Argument::expression) {
                let operand = self.uses(argument, is_gathered);
                uses.add(&if is_sum { operand } else { operand.nonlinear() });
            }
        } else if uses.0.is_empty() {
            let mut subscripts = SmallVec::from_iter(reference.arguments().map(|index| self.bits(index, is_gathered)));
            if subscripts.is_empty() && is_gathered && reference.parts.len() == 1 {
                subscripts.push(SEVERAL);
            }
            if !subscripts.is_empty() {
                let array = FxBuildHasher.hash_one(reference.names());
                uses.0.push(Use { array, subscripts, is_nonlinear: false });
            }
        }
        uses
    }

    /// Returns the bit of a subscript, or several bits if it may stand for several neighbours.
    fn bits(&self, subscript: &Argument, is_gathered: bool) -> u32 {
        let index = match &subscript.value {
            ArgumentValue::Expression(index) => index,
            ArgumentValue::Section(section) if let Some(lower) = &section.lower => {
                if is_gathered {
                    return SEVERAL;
                }
                lower
            }
            ArgumentValue::Section(_)
            | ArgumentValue::Multiple(_)
            | ArgumentValue::AlternateReturn(_)
            | ArgumentValue::Omitted => return 1,
        };
        let ShiftedExpression { base, offset, .. } = ShiftedExpression::new(index);
        1_u32.rotate_left((FxBuildHasher.hash_one(base) as u32).wrapping_add(offset as u32))
    }
}

/// Returns whether an argument is a section that spans a grid, as `u(:,1:n)` does, and not a few neighbours.
fn is_field(argument: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &argument.kind else { return false };
    reference.arguments().any(|subscript| {
        let ArgumentValue::Section(section) = &subscript.value else { return false };
        let bounds = section.lower.as_ref().zip(section.upper.as_ref());
        bounds
            .and_then(|(lower, upper)| ShiftedExpression::new(upper).distance_from(ShiftedExpression::new(lower)))
            .is_none()
    })
}
