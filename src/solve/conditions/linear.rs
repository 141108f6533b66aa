//! Linearises conditions: each symbolic variable and each non-linear operation becomes a solver variable.

use std::collections::BTreeMap;

use camfort_math::symbolic::{Affine, Application, Atom, Condition, Operation, Relation, SymbolicVariable, Term};
use camfort_source::limits;
use rustc_hash::FxHashMap;

use LinearConstraint::{All, Any, NotNegative, Zero};

/// The index of a solver variable in a linear `Problem`.
pub(super) type Variable = u32;

/// A linear expression over solver variables.
pub(super) type Row = Affine<Variable, 4>;

/// A Boolean combination of linear equalities and inequalities.
#[derive(Clone, Debug)]
pub(super) enum LinearConstraint {
    /// The linear expression is at least 0.
    NotNegative(Row),
    /// The linear expression equals 0.
    Zero(Row),
    /// A conjunction, which is true if empty.
    All(Vec<LinearConstraint>),
    /// A disjunction, which is false if empty.
    Any(Vec<LinearConstraint>),
}

impl LinearConstraint {
    /// Returns the first variable that occurs in the constraint, or `None` if the constraint has no variables.
    pub(super) fn first_variable(&self) -> Option<Variable> {
        match self {
            NotNegative(row) | Zero(row) => row.atoms().next().copied(),
            All(operands) | Any(operands) => operands.iter().find_map(LinearConstraint::first_variable),
        }
    }
}

/// A linear relaxation of a condition. The relaxation is satisfiable whenever the condition is, but not always the
/// reverse.
#[derive(Debug, Default)]
pub(super) struct Problem {
    /// The linear constraints for the condition itself, and for the results of its non-linear operations.
    pub constraints: Vec<LinearConstraint>,
    variables: FxHashMap<Atom, Variable>,
    /// The 0-or-1 variable for each Boolean symbolic variable. The map is ordered, so that conditions that differ only
    /// in the numbering of their variables give the same problem.
    boolean_variables: BTreeMap<SymbolicVariable, Variable>,
    variable_count: Variable,
    product_count: usize,
    /// The non-linear operations whose results the constraints only approximate.
    inexact_operations: Vec<InexactOperation>,
}

/// An operation that is only approximated: a product, or a division by a non-constant.
#[derive(Clone, Debug)]
struct InexactOperation {
    operation: Operation,
    result: Row,
    operands: Vec<Row>,
}

/// The maximum number of multiplications for which constraints are generated. The number is limited because each
/// multiplication adds disjunctions.
const MAX_PRODUCTS: usize = 3;

impl Problem {
    /// Converts a condition to a linear problem. Returns `None` on overflow.
    pub(super) fn new(condition: &Condition) -> Option<Self> {
        let mut problem = Problem::default();
        let constraint = problem.constraint(condition)?;
        problem.constraints.push(constraint);
        problem.link_booleans()?;
        Some(problem)
    }

    pub(super) fn variable_count(&self) -> usize {
        self.variable_count as usize
    }

    /// Returns the solver variable for a symbolic variable. If the symbolic variable is also used as a Boolean, the
    /// result stands for its numeric value.
    pub(super) fn variable_of(&self, variable: SymbolicVariable) -> Option<Variable> {
        self.variables.get(&Atom::SymbolicVariable(variable)).or_else(|| self.boolean_variables.get(&variable)).copied()
    }

    /// Returns the symbolic variables with their solver variables.
    pub(super) fn symbolic_variables(&self) -> impl Iterator<Item = (SymbolicVariable, Variable)> + '_ {
        let integers = self.variables.iter().filter_map(|(atom, &variable)| match atom {
            Atom::SymbolicVariable(symbolic_variable) => Some((*symbolic_variable, variable)),
            Atom::Application(_) => None,
        });
        let is_number = |symbolic_variable: &SymbolicVariable| {
            self.variables.contains_key(&Atom::SymbolicVariable(*symbolic_variable))
        };
        let booleans =
            self.boolean_variables.iter().filter(move |(symbolic_variable, _)| !is_number(symbolic_variable));
        integers.chain(booleans.map(|(&symbolic_variable, &variable)| (symbolic_variable, variable)))
    }

    /// Returns a special case of the problem in which every operation is linear. Each divisor is fixed at its entry in
    /// `values`. In each product, all operands but one are fixed in the same way; the free operand is the first if
    /// `first` is set, and otherwise the last. Returns `None` if the problem is already linear, or on overflow.
    pub(super) fn linearised(&self, values: &[i64], first: bool) -> Option<Problem> {
        if self.inexact_operations.is_empty() {
            return None;
        }
        let mut special_case = Problem {
            constraints: self.constraints.clone(),
            variables: self.variables.clone(),
            boolean_variables: self.boolean_variables.clone(),
            inexact_operations: Vec::new(),
            ..*self
        };
        for InexactOperation { operation, result, operands } in &self.inexact_operations {
            let free_index =
                if first || *operation != Operation::Product { 0 } else { operands.len().checked_sub(1)? };
            let mut number = 1_i64;
            for (_, row) in operands.iter().enumerate().filter(|(index, _)| *index != free_index) {
                let value = value_of(row, values)?;
                special_case.constraints.push(Zero(row.clone().checked_add_constant(value.checked_neg()?)?));
                number = number.checked_mul(value)?;
            }
            let (operand, divisor) = (operands.get(free_index)?, Row::constant(number));
            let constraints = match operation {
                Operation::Product => vec![Zero(minus(result, &operand.clone().checked_mul(number)?)?)],
                Operation::Quotient if number != 0 => quotient_constraints(result, operand, &divisor)?,
                Operation::Remainder if number != 0 => special_case.remainder_constraints(result, operand, &divisor)?,
                Operation::Modulo if number != 0 => special_case.modulo_constraints(result, operand, &divisor)?,
                _ => return None,
            };
            special_case.constraints.extend(constraints);
        }
        Some(special_case)
    }

    /// For each variable that is used both as a Boolean and as an integer, adds the constraint that the Boolean is true
    /// exactly if the integer is not 0.
    fn link_booleans(&mut self) -> Option<()> {
        for (&variable, &boolean) in &self.boolean_variables {
            let Some(&number) = self.variables.get(&Atom::SymbolicVariable(variable)) else { continue };
            let (boolean, number) = (Row::atom(boolean), Row::atom(number));
            let true_case = All(vec![at_least(&boolean, 1)?, not_zero(&number)?]);
            let false_case = All(vec![at_most(&boolean, 0)?, Zero(number)]);
            self.constraints.push(Any(vec![true_case, false_case]));
        }
        Some(())
    }

    fn constraint(&mut self, condition: &Condition) -> Option<LinearConstraint> {
        Some(match condition {
            Condition::True => All(Vec::new()),
            Condition::False => Any(Vec::new()),
            Condition::Compare(relation, term) => {
                let row = self.row(term)?;
                match relation {
                    Relation::NotNegative => NotNegative(row),
                    Relation::Zero => Zero(row),
                    Relation::NotZero => not_zero(&row)?,
                }
            }
            Condition::Logical(variable, value) => {
                let boolean = self.boolean_row(*variable)?;
                if *value { at_least(&boolean, 1)? } else { at_most(&boolean, 0)? }
            }
            Condition::All(conjuncts) => All(self.constraints_of(conjuncts)?),
            Condition::Any(alternatives) => Any(self.constraints_of(alternatives)?),
        })
    }

    fn constraints_of(&mut self, conditions: &[Condition]) -> Option<Vec<LinearConstraint>> {
        conditions.iter().map(|condition| self.constraint(condition)).collect()
    }

    fn row(&mut self, term: &Term) -> Option<Row> {
        let mut row = Row::constant(term.constant_term());
        for (atom, factor) in term.terms() {
            let variable = self.variable(atom)?;
            row = row.checked_add_multiple(&Row::atom(variable), factor)?;
        }
        Some(row)
    }

    /// Returns a linear expression that is 1 if a symbolic variable is true and 0 if it is false.
    fn boolean_row(&mut self, symbolic_variable: SymbolicVariable) -> Option<Row> {
        if let Some(&cached_variable) = self.boolean_variables.get(&symbolic_variable) {
            return Some(Row::atom(cached_variable));
        }
        let variable = self.fresh_variable();
        self.boolean_variables.insert(symbolic_variable, variable);
        let row = Row::atom(variable);
        self.constraints.extend([at_least(&row, 0)?, at_most(&row, 1)?]);
        Some(row)
    }

    fn variable(&mut self, atom: &Atom) -> Option<Variable> {
        if let Some(&cached_variable) = self.variables.get(atom) {
            return Some(cached_variable);
        }
        let variable = self.fresh_variable();
        self.variables.insert(atom.clone(), variable);
        if let Atom::Application(application) = atom {
            self.define_operation(variable, application)?;
        }
        Some(variable)
    }

    /// Adds the constraints that relate the variable `result` to the operands of the non-linear operation
    /// `application`.
    fn define_operation(&mut self, result: Variable, application: &Application) -> Option<()> {
        let operands = application.operands.iter().map(|operand| self.row(operand)).collect::<Option<Vec<Row>>>()?;
        let result = Row::atom(result);
        let is_exact = match application.operation {
            Operation::Product => false,
            Operation::Quotient | Operation::Remainder | Operation::Modulo => {
                operands.get(1).is_some_and(|divisor| divisor.as_constant().is_some())
            }
            Operation::Minimum | Operation::Maximum | Operation::Absolute => true,
        };
        if !is_exact {
            let (operation, result, operands) = (application.operation, result.clone(), operands.clone());
            self.inexact_operations.push(InexactOperation { operation, result, operands });
        }
        let constraints = match (application.operation, operands.as_slice()) {
            (Operation::Maximum, arguments) => extremum_constraints(&result, arguments, 1)?,
            (Operation::Minimum, arguments) => extremum_constraints(&result, arguments, -1)?,
            (Operation::Absolute, [operand]) => {
                let negation = operand.clone().checked_mul(-1)?;
                extremum_constraints(&result, &[operand.clone(), negation], 1)?
            }
            (Operation::Quotient, [left, right]) => quotient_constraints(&result, left, right)?,
            (Operation::Remainder, [left, right]) => self.remainder_constraints(&result, left, right)?,
            (Operation::Modulo, [left, right]) => self.modulo_constraints(&result, left, right)?,
            (Operation::Product, [left, right])
                if !limits::reached!(MAX_PRODUCTS, self.product_count >= MAX_PRODUCTS) =>
            {
                self.product_count += 1;
                product_constraints(&result, left, right)?
            }
            _ => Vec::new(),
        };
        self.constraints.extend(constraints);
        Some(())
    }

    /// Returns the constraints for a remainder: `result = left - right * q`, where `q` is a fresh variable for the
    /// quotient.
    fn remainder_constraints(&mut self, result: &Row, left: &Row, right: &Row) -> Option<Vec<LinearConstraint>> {
        let Some(divisor) = right.as_constant() else {
            let positive_divisor = at_least(right, 1)?;
            let below_divisor = NotNegative(minus(right, result)?.checked_add_constant(-1)?);
            let case = |sign: i64| -> Option<LinearConstraint> {
                let (left, result) = (left.clone().checked_mul(sign)?, result.clone().checked_mul(sign)?);
                let upper = NotNegative(minus(right, &result)?.checked_add_constant(-1)?);
                let within_dividend = NotNegative(minus(&left, &result)?);
                Some(All(vec![NotNegative(left), NotNegative(result), upper, within_dividend]))
            };
            let constraints = All(vec![positive_divisor, below_divisor, Any(vec![case(1)?, case(-1)?])]);
            return Some(vec![Any(vec![at_most(right, 0)?, constraints])]);
        };
        let quotient_variable = Row::atom(self.fresh_variable());
        let multiple = quotient_variable.checked_mul(divisor)?;
        let balance = minus(&minus(left, &multiple)?, result)?;
        Some(vec![Zero(balance), remainder_range(result, left, divisor)?])
    }

    fn modulo_constraints(&mut self, result: &Row, left: &Row, right: &Row) -> Option<Vec<LinearConstraint>> {
        let Some(divisor) = right.as_constant() else {
            let below_divisor = NotNegative(minus(right, result)?.checked_add_constant(-1)?);
            let constraints = All(vec![at_least(right, 1)?, NotNegative(result.clone()), below_divisor]);
            return Some(vec![Any(vec![at_most(right, 0)?, constraints])]);
        };
        let quotient_variable = Row::atom(self.fresh_variable());
        let balance = minus(&minus(left, &quotient_variable.checked_mul(divisor)?)?, result)?;
        let range = if divisor > 0 {
            vec![NotNegative(result.clone()), at_most(result, divisor - 1)?]
        } else {
            vec![at_most(result, 0)?, at_least(result, divisor.checked_add(1)?)?]
        };
        Some(std::iter::once(Zero(balance)).chain(range).collect())
    }

    fn fresh_variable(&mut self) -> Variable {
        self.variable_count += 1;
        self.variable_count - 1
    }
}

/// Evaluates a linear expression for the given values of its variables. Returns `None` on overflow.
pub(super) fn value_of(row: &Row, values: &[i64]) -> Option<i64> {
    row.terms().try_fold(row.constant_term(), |sum, (&variable, factor)| {
        sum.checked_add(factor.checked_mul(*values.get(variable as usize)?)?)
    })
}

fn minus(left: &Row, right: &Row) -> Option<Row> {
    left.clone().checked_add_multiple(right, -1)
}

fn not_zero(row: &Row) -> Option<LinearConstraint> {
    Some(Any(vec![at_least(row, 1)?, at_most(row, -1)?]))
}

fn at_most(row: &Row, upper_bound: i64) -> Option<LinearConstraint> {
    Some(NotNegative(Row::constant(upper_bound).checked_add_multiple(row, -1)?))
}

fn at_least(row: &Row, lower_bound: i64) -> Option<LinearConstraint> {
    Some(NotNegative(row.clone().checked_add_constant(lower_bound.checked_neg()?)?))
}

/// Returns the constraints that make `result` the maximum (`sign` 1) or minimum (`sign` -1) of `operands`: the result
/// bounds every operand and equals one of them.
fn extremum_constraints(result: &Row, operands: &[Row], sign: i64) -> Option<Vec<LinearConstraint>> {
    let mut constraints = Vec::new();
    let mut one_of = Vec::new();
    for operand in operands {
        let distance = minus(result, operand)?.checked_mul(sign)?;
        one_of.push(Zero(distance.clone()));
        constraints.push(NotNegative(distance));
    }
    constraints.push(Any(one_of));
    Some(constraints)
}

/// Returns the constraints that make `result` the truncated quotient `left / right`. The constraints are exact for a
/// constant divisor. Otherwise they only place the result between 0 and the dividend.
fn quotient_constraints(result: &Row, left: &Row, right: &Row) -> Option<Vec<LinearConstraint>> {
    let Some(divisor) = right.as_constant() else {
        let within_dividend = NotNegative(minus(left, result)?);
        let constraints = All(vec![NotNegative(result.clone()), within_dividend]);
        return Some(vec![Any(vec![at_most(left, -1)?, at_most(right, 0)?, constraints])]);
    };
    let remainder = minus(left, &result.clone().checked_mul(divisor)?)?;
    Some(vec![remainder_range(&remainder, left, divisor)?])
}

/// Returns the constraint that a remainder has the sign of the dividend, and is smaller in magnitude than the divisor.
fn remainder_range(remainder: &Row, dividend: &Row, divisor: i64) -> Option<LinearConstraint> {
    let limit = i64::try_from(divisor.unsigned_abs()).ok()? - 1;
    let positive_case = vec![at_least(dividend, 0)?, at_least(remainder, 0)?, at_most(remainder, limit)?];
    let negative_case = vec![at_most(dividend, 0)?, at_most(remainder, 0)?, at_least(remainder, limit.checked_neg()?)?];
    Some(Any(vec![All(positive_case), All(negative_case)]))
}

/// Returns linear constraints that approximate `result = left * right`. The product is 0 if a factor is 0, and
/// `(left - 1) * (right - 1)` is not negative if both factors are positive.
fn product_constraints(result: &Row, left: &Row, right: &Row) -> Option<Vec<LinearConstraint>> {
    let growth = NotNegative(minus(&minus(result, left)?, right)?.checked_add_constant(1)?);
    let growth = Any(vec![at_most(left, 0)?, at_most(right, 0)?, growth]);
    let zero_rule = |factor: &Row| -> Option<LinearConstraint> {
        let both_zero = All(vec![Zero(factor.clone()), Zero(result.clone())]);
        Some(Any(vec![at_least(factor, 1)?, at_most(factor, -1)?, both_zero]))
    };
    Some(vec![growth, zero_rule(left)?, zero_rule(right)?])
}
