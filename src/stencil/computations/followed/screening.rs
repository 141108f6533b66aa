//! Finds the statements that may be limited schemes, from the text alone and in one pass.
//!
//! Such a statement depends nonlinearly on three or more elements of a real array that lie on one line. Few statements
//! do, so this spares almost all of them a followed formula. A statement that is missed here only gets no inferred
//! `limited` operator.

use std::hash::BuildHasher;

use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::{BaseType, ExpressionContext};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::limits::Threshold;
use camfort_syntax::forms::{ShiftedExpression, as_name, as_reference};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{
    Argument, ArgumentValue, BinaryOperator, ConstructKind, Expression, ExpressionKind, Name, Reference, Section,
    StatementId, StatementKind, UnitId,
};
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use smallvec::SmallVec;

use crate::computations::splice::is_small_local;
use crate::formula::MIN_SCHEME_POINTS;

/// The subscripts of a reference that stands for several neighbours.
const SEVERAL: u32 = (1 << MIN_SCHEME_POINTS) - 1;
/// The number of bits for subscripts that may move over a grid. The higher bits are for the constants that select
/// components, as in `(q(i,2) + q(i,3))/q(i,1)`.
const MOVING_BITS: u32 = 24;
/// The most arguments of a subroutine that computes one value of a scheme.
const MAX_ARGUMENTS: Threshold = 24;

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
            let is_line = |bits: &u32| (bits % (1 << MOVING_BITS)).count_ones() as usize >= MIN_SCHEME_POINTS;
            let mut varying = used.subscripts.iter().filter(|bits| bits.count_ones() > 1);
            varying.next().is_some_and(is_line) && varying.next().is_none()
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
    /// The scalars whose last value is an element of an array. As subscripts, they are not neighbours of each other.
    looked_up: FxHashSet<Name>,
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
    let mut pass = Pass { procedures, unit, context, variables: FxHashMap::default(), looked_up: FxHashSet::default() };
    let mut statements = Vec::new();
    for &statement in procedures.statements(unit) {
        pass.context.statement = statement;
        let kind = &tree.statements[statement].kind;
        if pass.execute(kind).may_be_scheme() && assignment_of(kind).is_none_or(|(target, ..)| pass.may_be_real(target))
        {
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
            if let Some(scalar) = target.as_name() {
                self.looked_up.remove(&scalar.name);
                let is_element = as_reference(value).is_some_and(|value| self.is_array(value));
                self.looked_up.extend(is_element.then_some(scalar.name));
            }
            return uses;
        }
        let mut uses = Uses::default();
        let StatementKind::Call { procedure, .. } = kind.executed_statement() else { return uses };
        if procedure.arguments().count() > MAX_ARGUMENTS {
            return uses;
        }
        for argument in procedure.arguments().filter_map(Argument::expression) {
            uses.add(&self.uses(argument, true).nonlinear());
        }
        if uses.may_be_scheme() {
            let is_unset =
                |name: &&Reference| name.as_name().is_some() && !self.is_array(name) && self.may_be_real(name);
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
        let elements = self.subscripts(target, false);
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

    fn may_be_real(&self, reference: &Reference) -> bool {
        self.context.declared_type(reference).is_none_or(|type_| type_.is_real() || type_.base == BaseType::Unknown)
    }

    /// Returns whether an argument is the counter of a loop around the statement, or is near it.
    fn is_counter(&self, argument: &Expression) -> bool {
        let (tree, Some(name)) = (self.context.tree, ShiftedExpression::new(argument).name) else { return false };
        let headers = tree.constructs_around(self.context.statement).map(|construct| construct.headers[0]);
        let mut controls = headers.flat_map(|header| tree.statements[header].kind.loop_controls());
        controls.any(|(variable, ..)| variable.name == name)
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
            let intrinsic = self.context.intrinsic(reference).map(|(function, _)| function);
            if intrinsic.is_some_and(|function| function.is_inquiry()) {
                return uses;
            }
            let is_sum = intrinsic.is_some_and(|function| matches!(function.name, "sum" | "dot_product"));
            let is_gathered = is_gathered || is_sum || intrinsic.is_none();
            for argument in reference.arguments().filter_map(Argument::expression) {
                let mut operand = self.uses(argument, is_gathered);
                if operand.0.is_empty()
                    && intrinsic.is_none()
                    && let Some(field) = self.field_with_place(reference, argument)
                {
                    operand = self.elements(field, SmallVec::from([SEVERAL]));
                }
                uses.add(&if is_sum { operand } else { operand.nonlinear() });
            }
        } else if uses.0.is_empty() {
            return self.elements(reference, self.subscripts(reference, is_gathered));
        }
        uses
    }

    /// Returns an argument that is a whole field, if the function also gets a place: `face(q, i)` may read around `i`.
    fn field_with_place<'r>(&self, function: &Reference, argument: &'r Expression) -> Option<&'r Reference> {
        let field = as_reference(argument)?;
        let is_whole_field = field.as_name().is_some() && self.is_array(field);
        let mut arguments = function.arguments().filter_map(Argument::expression);
        (is_whole_field && arguments.any(|other| self.is_counter(other))).then_some(field)
    }

    fn elements(&self, array: &Reference, subscripts: SmallVec<u32, 4>) -> Uses {
        if subscripts.is_empty() || !self.may_be_real(array) {
            return Uses::default();
        }
        Uses(SmallVec::from([Use { array: FxBuildHasher.hash_one(array.names()), subscripts, is_nonlinear: false }]))
    }

    /// Returns the bits of each subscript of a reference.
    fn subscripts(&self, array: &Reference, is_gathered: bool) -> SmallVec<u32, 4> {
        // The constant subscripts of a small array, such as the argument `q(-2:2)`, may be places.
        let may_select = !self.is_followed(array);
        array.arguments().map(|subscript| self.bits(subscript, is_gathered, may_select)).collect()
    }

    /// Returns the bit of a subscript, or several bits if it may stand for several neighbours.
    fn bits(&self, subscript: &Argument, is_gathered: bool, may_select: bool) -> u32 {
        let index = match &subscript.value {
            ArgumentValue::Expression(index) => index,
            ArgumentValue::Section(section) if let Some(lower) = &section.lower => {
                if is_gathered && self.is_window(section) {
                    return SEVERAL;
                }
                lower
            }
            ArgumentValue::Section(_)
            | ArgumentValue::Multiple(_)
            | ArgumentValue::AlternateReturn(_)
            | ArgumentValue::Omitted => return 1,
        };
        let ShiftedExpression { base, name, offset } = ShiftedExpression::new(index);
        let is_looked_up = name.is_some_and(|name| self.looked_up.contains(&name));
        let base = if is_looked_up { None } else { base };
        let place = FxBuildHasher.hash_one(base).wrapping_add_signed(offset);
        if may_select && subscript.expression().is_some() && self.context.integer_constant(index).is_some() {
            return 1 << MOVING_BITS << (place % u64::from(u32::BITS - MOVING_BITS));
        }
        1 << (place % u64::from(MOVING_BITS))
    }

    /// Returns whether both bounds of a section move with one variable, as in `i-r:i+r`. Other sections span a grid.
    fn is_window(&self, section: &Section) -> bool {
        let [lower, upper] = [&section.lower, &section.upper].map(|bound| {
            let mut names = Vec::new();
            if let Some(bound) = bound {
                walk_subexpressions(bound, &mut |operand| {
                    if let Some(name) = as_name(operand)
                        && self.context.integer_constant(operand).is_none()
                    {
                        names.push(name);
                    }
                });
            }
            names
        });
        lower.iter().any(|name| upper.contains(name))
    }
}
