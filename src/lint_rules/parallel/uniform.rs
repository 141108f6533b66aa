//! Recognises variables to which all threads store the same value, so that the order of their writes does not matter.

use std::ops::Range;

use camfort_math::symbolic::Condition;
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::{AccessKind, AccessLoopId, AccessSubscript, DataAccess};
use camfort_source::limits;
use camfort_syntax::forms::as_name;
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::{StatementId, StatementKind};

use super::effects::{CertainAccess, MAX_ACCESSES, NestEffects};
use super::invariance::Invariance;

/// The maximum number of variables through which one value is traced.
const MAX_TRACED: usize = 64;

/// Traces the values that are stored in a variable, to decide whether all threads store the same value.
pub(super) struct UniformValues<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    invariance: &'a Invariance<'n, 'f, 't>,
    construct_index: usize,
    /// The variables traced so far, and whether each is *uniform*: all threads store the same value in it. A variable
    /// counts as non-uniform while it is being traced.
    traced: Vec<(ArrayKey, bool)>,
}

impl<'a, 'n, 'f, 't> UniformValues<'a, 'n, 'f, 't> {
    pub(super) fn new(
        effects: &'a NestEffects<'n, 'f, 't>,
        invariance: &'a Invariance<'n, 'f, 't>,
        construct_index: usize,
    ) -> Self {
        UniformValues { effects, invariance, construct_index, traced: Vec::new() }
    }

    fn statements(&self) -> &'n Range<StatementId> {
        &self.effects.nest.constructs[self.construct_index].statements
    }

    /// Tests whether all writes to the same element of a variable store the same value, computed only from values that
    /// are equal in all threads.
    pub(super) fn is_uniform(&mut self, variable: &ArrayKey) -> bool {
        if let Some(&(_, is_uniform)) = self.traced.iter().find(|(traced_variable, _)| traced_variable == variable) {
            return is_uniform;
        }
        if limits::exceeds!(self.traced.len(), MAX_TRACED) {
            return false;
        }
        let position = self.traced.len();
        self.traced.push((variable.clone(), false));
        let writes = self.writes(variable);
        let is_uniform = !writes.is_empty()
            && self.are_consistent(&writes)
            && writes.iter().all(|write| self.has_uniform_operands(write));
        self.traced[position].1 = is_uniform;
        is_uniform
    }

    /// Tests whether a write stores the same values in all threads of a team, and no write with the same subscripts
    /// stores different values. Other elements of the array do not matter. `is_replicated` says whether all threads do
    /// the same work.
    pub(super) fn is_uniform_store(&mut self, write: &CertainAccess<'_>, is_replicated: bool) -> bool {
        let mut rivals = self.writes(&write.data.variable);
        rivals.retain(|rival| rival.data.subscripts == write.data.subscripts);
        self.are_consistent(&rivals)
            && (is_replicated && self.is_repeated_fill(&write.data) || self.has_uniform_operands(write))
    }

    /// Tests whether a write fills an array in a loop that every thread runs with the same inputs. A race on one of
    /// those inputs is reported separately.
    fn is_repeated_fill(&self, write: &DataAccess) -> bool {
        let (nest, id) = (self.effects.nest, write.statement);
        let is_inner = |loop_id: AccessLoopId| self.statements().contains(&nest.unit.loops[loop_id].header);
        let has_counter = |subscript: &AccessSubscript| {
            matches!(subscript, AccessSubscript::Index(index)
                if nest.unit.counters_in(index).any(|(_, loop_id, _)| is_inner(loop_id)))
        };
        let is_update = |access: &DataAccess| access.variable == write.variable && access.kind.may_read();
        let mut calls = self.effects.calls_in(&(self.statements().start..id + 1)).iter();
        write.subscripts.iter().any(has_counter)
            && !write.is_by_callee
            && !nest.unit.accesses_in(id..=id).iter().any(is_update)
            && !calls.any(|call| matches!(call.name, "omp_get_thread_num" | "omp_get_team_num"))
    }

    fn writes(&self, variable: &ArrayKey) -> Vec<&'a CertainAccess<'f>> {
        let accesses = self.effects.accesses_in(self.statements()).iter();
        accesses.filter(|access| access.is_write() && access.data.variable == *variable).take(MAX_ACCESSES).collect()
    }

    /// Tests whether any two writes to the same target either assign the same expression or have mutually exclusive
    /// guards.
    fn are_consistent(&self, writes: &[&CertainAccess<'_>]) -> bool {
        let file = self.effects.nest.file;
        let describe = |write: &&CertainAccess<'_>| {
            let value = match file.tree.statements[write.data.statement].kind.executed_statement() {
                StatementKind::Assignment { value, .. } | StatementKind::PointerAssignment { value, .. } => {
                    expression_text(value, &file.tree.names, Style::Fortran)
                }
                _ => write.data.statement.index().to_string(),
            };
            (file.text(write.data.span).to_lowercase(), value, self.invariance.invariant_part(&write.data.guard))
        };
        let writes: Vec<(String, String, Condition)> = writes.iter().map(describe).collect();
        let mut solver = file.solver();
        writes.iter().enumerate().all(|(index, (target, value, guard))| {
            let mut rivals = writes[..index].iter().filter(|earlier| earlier.0 == *target && earlier.1 != *value);
            rivals.all(|(.., rival_guard)| solver.is_impossible(&[guard.clone(), rival_guard.clone()]))
        })
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement may differ between threads")]
    fn has_uniform_operands(&mut self, write: &CertainAccess<'_>) -> bool {
        let (nest, id) = (self.effects.nest, write.data.statement);
        if write.is_hidden
            && let Some(callee) = write.callee_write
        {
            return callee.is_from_static_data;
        }
        let is_in_operands = |access: &&DataAccess| match nest.file.tree.statements[id].kind.executed_statement() {
            StatementKind::Assignment { value, .. } => value.span.encloses(access.span),
            // The address of a variable does not depend on its value, unless the variable is private.
            StatementKind::PointerAssignment { value, .. } => {
                let is_shared = || nest.is_shared(access.variable.symbol, id, self.construct_index);
                value.span.encloses(access.span) && !(value.span == access.span && is_shared())
            }
            _ => true,
        };
        let mut calls = self.effects.calls_in(&(id..id + 1)).iter();
        let is_function_of_operands = match nest.file.tree.statements[id].kind.executed_statement() {
            StatementKind::Assignment { .. } | StatementKind::PointerAssignment { .. } => calls
                .all(|call| matches!(call.name, "omp_get_num_threads" | "omp_get_max_threads" | "omp_get_num_teams")),
            StatementKind::Call { .. } => write.data.is_by_callee && write.data.subscripts.is_empty(),
            _ => false,
        };
        let reads = nest.unit.accesses_in(id..=id).iter().filter(|access| access.kind.may_read());
        let operands: Vec<&DataAccess> = reads.filter(is_in_operands).collect();
        // A call without inputs, or one that only may read its output, gets its result from elsewhere.
        let is_output = |operand: &DataAccess| {
            write.data.is_by_callee && operand.kind == AccessKind::MayRead && operand.span == write.data.span
        };
        is_function_of_operands
            && !(write.data.is_by_callee
                && (operands.iter().all(|operand| is_output(operand))
                    || write.callee_write.is_some_and(|callee| callee.is_read)))
            && operands.iter().all(|operand| is_output(operand) || self.is_uniform_operand(operand, &write.data))
    }

    /// Tests whether an operand is a scalar that is also a whole subscript of the written element. All writes of one
    /// element then see the same value of the operand.
    fn selects_element(&self, operand: &DataAccess, write: &DataAccess) -> bool {
        let file = self.effects.nest.file;
        let StatementKind::Assignment { target, .. } = file.tree.statements[write.statement].kind.executed_statement()
        else {
            return false;
        };
        let mut subscripts = target.arguments().filter_map(|subscript| as_name(subscript.expression()?));
        let variable = file.resolved.symbol(operand.variable.symbol);
        variable.is_scalar_variable() && subscripts.any(|name| name == variable.name)
    }

    fn is_uniform_operand(&mut self, operand: &DataAccess, write: &DataAccess) -> bool {
        let (nest, symbol) = (self.effects.nest, operand.variable.symbol);
        let construct = &nest.constructs[self.construct_index];
        if self.selects_element(operand, write) {
            return true;
        }
        if construct.is_counter(symbol) {
            // The counter of an inner loop selects the element that gets the value. A pointer has only one target.
            let kind = nest.file.tree.statements[write.statement].kind.executed_statement();
            let has_elements = !write.subscripts.is_empty() && !matches!(kind, StatementKind::PointerAssignment { .. });
            let mut parallel_counters = construct.loops.iter().filter_map(|&id| nest.unit.loops[id].counter.as_ref());
            return has_elements && parallel_counters.all(|counter| counter.symbol != symbol);
        }
        nest.file.resolved.symbol(symbol).is_doubtful
            || !self.invariance.is_changed(&operand.variable)
            || self.is_uniform(&operand.variable)
    }
}
