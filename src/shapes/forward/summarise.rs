//! Builds the summary of an analysed unit for its callers.

use camfort_math::symbolic::{Condition, SymbolicVariable, Term, substitute, variable_term};
use camfort_source::limits;
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::check::{CheckedStatement, Verdict};
use super::footprint::LastAccess;
use super::region::LoopRegionId;
use super::state::DimensionBounds;
use super::store::{VariableInfo, VariableOrigin, condition_variables, term_variables};
use super::summary::{Assumption, CalleeAllocation, ProcedureSummary, ReturnCondition};
use super::unit::SymbolicUnit;

/// The maximum number of preconditions of a procedure, including the inexact ones, which its callers do not get.
const MAX_ASSUMPTIONS: usize = 40;

/// The maximum number of comparisons in the condition of an exported precondition.
const MAX_ASSUMPTION: usize = 80;

/// The renumbering of the symbolic variables that a procedure exports.
#[derive(Default)]
struct ExportNumbering {
    numbers: FxHashMap<SymbolicVariable, SymbolicVariable>,
    variables: Vec<VariableInfo>,
    /// A cache of renumbered compound conditions, so that preconditions share their common parts.
    condition_cache: FxHashMap<Condition, Condition>,
}

impl ExportNumbering {
    /// Assigns exported numbers to the given variables and to the variables in their definitions.
    fn add_variables(&mut self, unit: &mut SymbolicUnit<'_>, mut pending: Vec<SymbolicVariable>) {
        let mut new = Vec::new();
        while let Some(variable) = pending.pop() {
            if self.numbers.contains_key(&variable) {
                continue;
            }
            self.numbers.insert(variable, SymbolicVariable(self.variables.len() as u32));
            let definition = unit.store.definition(variable);
            if let Some(definition) = &definition {
                definition.collect_variables(&mut pending);
            }
            let info = unit.store.variables.info(variable).clone();
            let origin = match info.origin {
                VariableOrigin::Element | VariableOrigin::Opaque(_) | VariableOrigin::Data(_) => {
                    VariableOrigin::Opaque(ThinVec::new())
                }
                origin @ (VariableOrigin::Entry(_) | VariableOrigin::Counter | VariableOrigin::Joined) => origin,
            };
            self.variables.push(VariableInfo { region: LoopRegionId::new(0), origin, ..info });
            new.push(self.variables.len() - 1);
        }
        for index in new {
            let definition = self.variables[index].definition.take();
            self.variables[index].definition = definition.and_then(|definition| self.condition(&definition));
        }
    }

    fn condition(&mut self, condition: &Condition) -> Option<Condition> {
        let (operands, connect): (_, fn(Vec<Condition>) -> Condition) = match condition {
            Condition::All(conjuncts) => (conjuncts, Condition::all),
            Condition::Any(disjuncts) => (disjuncts, Condition::any),
            Condition::True | Condition::False | Condition::Compare(..) | Condition::Logical(..) => {
                return condition
                    .substitute(&|variable| self.numbers.get(&variable).map(|&number| variable_term(number)));
            }
        };
        if let Some(cached_condition) = self.condition_cache.get(condition) {
            return Some(cached_condition.clone());
        }
        let result = connect(operands.iter().map(|operand| self.condition(operand)).collect::<Option<_>>()?);
        self.condition_cache.insert(condition.clone(), result.clone());
        Some(result)
    }

    fn term(&mut self, unit: &mut SymbolicUnit<'_>, term: &Term) -> Option<Term> {
        self.add_variables(unit, term_variables(term));
        substitute(term, &|variable| self.numbers.get(&variable).map(|&number| variable_term(number)))
    }

    fn allocation(
        &mut self,
        unit: &mut SymbolicUnit<'_>,
        mut allocation: CalleeAllocation,
    ) -> Option<CalleeAllocation> {
        for (lower, upper) in &mut allocation.bounds {
            (*lower, *upper) = (self.term(unit, lower)?, self.term(unit, upper)?);
        }
        Some(allocation)
    }

    /// Returns the preconditions of a unit: one for each statement whose obligations are neither proved nor reported.
    fn assumptions(&mut self, unit: &mut SymbolicUnit<'_>, statements: &[CheckedStatement]) -> Vec<Assumption> {
        let mut assumptions = Vec::new();
        let mut inexact_count = 0;
        for statement in
            statements.iter().filter(|statement| matches!(statement.verdict, Verdict::Assumed | Verdict::Undecided(_)))
        {
            if limits::reached!(MAX_ASSUMPTIONS, assumptions.len() + inexact_count >= MAX_ASSUMPTIONS) {
                break;
            }
            if statement.unproved.is_empty() {
                continue;
            }
            match exact_precondition(unit, statement) {
                Some(precondition) => assumptions.extend(self.assumption(unit, statement, &precondition)),
                None => inexact_count += 1,
            }
        }
        assumptions
    }

    /// Returns `None` if the guard or the condition depends on a value that a caller does not have.
    fn assumption(
        &mut self,
        unit: &mut SymbolicUnit<'_>,
        statement: &CheckedStatement,
        (guard, condition): &(Condition, Condition),
    ) -> Option<Assumption> {
        let guard = self.export_condition(unit, guard)?;
        let condition = self.export_condition(unit, condition)?;
        let line = unit.code.line_of(statement.statement);
        let obligations =
            statement.unproved_obligations().map(|obligation| obligation.text(&unit.store.variables)).collect();
        Some(Assumption { line, obligations, guard, condition })
    }

    fn export_condition(&mut self, unit: &mut SymbolicUnit<'_>, condition: &Condition) -> Option<Condition> {
        self.add_variables(unit, condition_variables(condition));
        self.condition(condition)
    }
}

/// Returns the condition for reaching a statement, and the condition that must then hold. Returns `None` unless a call
/// that violates the second certainly fails.
fn exact_precondition(unit: &mut SymbolicUnit<'_>, statement: &CheckedStatement) -> Option<(Condition, Condition)> {
    let first = statement.unproved_obligations().next()?;
    let guard = Condition::all([statement.path_condition.clone(), first.guard.clone()]);
    // The obligations of a statement are checked together, so all their instances are exported together.
    let condition = Condition::all(statement.unproved_conditions.iter().cloned());
    // An earlier call may end the program under conditions that are not exported.
    let is_exact = matches!(statement.verdict, Verdict::Assumed)
        && !limits::exceeds!(guard.size() + condition.size(), MAX_ASSUMPTION)
        && !unit.exits.may_end_between(None, statement.statement)
        && statement.unproved_obligations().all(|obligation| obligation.tolerance.is_none())
        && unit.store.depends_only_on_entry(&guard);
    is_exact.then_some((guard, condition))
}

/// Completes a summary that holds a procedure's interface and side effects, in the unit's own symbolic variables.
pub fn summarise(
    unit: &mut SymbolicUnit<'_>,
    mut summary: ProcedureSummary,
    statements: &[CheckedStatement],
) -> ProcedureSummary {
    let mut numbering = ExportNumbering::default();
    for dummy in &mut summary.dummies {
        dummy.dimensions = dummy.dimensions.take().and_then(|dimensions| {
            let bounds = dimensions.into_iter().map(|DimensionBounds { lower, upper, extent }| {
                let mut renumber = |term: Option<Term>| match term {
                    Some(term) => numbering.term(unit, &term).map(Some),
                    None => Some(None),
                };
                let (upper, extent) = (renumber(upper)?, renumber(extent)?);
                Some(DimensionBounds { lower: numbering.term(unit, &lower)?, upper, extent })
            });
            bounds.collect()
        });
        let renumber_access = |LastAccess { position, guard }: &LastAccess| {
            let position = numbering.term(unit, position)?;
            Some(LastAccess { position, guard: numbering.export_condition(unit, guard)? })
        };
        dummy.footprint.last_accesses = dummy.footprint.last_accesses.iter().filter_map(renumber_access).collect();
    }
    summary.result_extents =
        summary.result_extents.and_then(|extents| extents.iter().map(|extent| numbering.term(unit, extent)).collect());
    let returns = unit.return_condition();
    let condition = numbering.export_condition(unit, &returns.condition);
    let is_exact = returns.is_exact && condition.is_some();
    let returns = ReturnCondition { condition: condition.unwrap_or(Condition::True), is_exact };

    let assumptions = numbering.assumptions(unit, statements);
    // A proviso that cannot be expressed is not known to hold at any call.
    let provisos = statements.iter().filter_map(|statement| statement.proviso.as_ref());
    let provisos =
        provisos.map(|proviso| numbering.export_condition(unit, proviso).unwrap_or(Condition::False)).collect();
    let allocations =
        unit.allocations().into_iter().filter_map(|allocation| numbering.allocation(unit, allocation)).collect();
    ProcedureSummary { returns, allocations, assumptions, provisos, variables: numbering.variables, ..summary }
}
