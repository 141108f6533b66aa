//! The precondition on entry to a loop. If the target statement is inside the loop, the precondition covers all
//! iterations. If it is after the loop, the precondition accounts for the loop's effects.

use camfort_semantics::flow::{BlockId, FlowPosition};
use fixedbitset::FixedBitSet;

use super::build;
use super::connect::{any, for_all};
use super::designator::{base, change_variable};
use super::formula::{Formula, FormulaOperator, Kind, VariableRoot};
use super::propagate::{Precondition, Propagation, chosen};
use super::unit::{Counting, increment};

/// The maximum number of fixed-point iterations for a loop that is not a counted DO loop.
const MAX_ROUNDS: usize = 3;

impl Propagation<'_> {
    /// Returns the precondition on entry to a loop.
    pub(super) fn entering_loop(&mut self, header: BlockId) -> Precondition {
        let Some(blocks) = self.of.loops.blocks(header).cloned() else { return self.block(header) };
        let is_inside = match &self.question.at {
            Some((position, ..)) => blocks.contains(self.of.unit.flow.control.block_of[*position].index()),
            None => false,
        };
        if !self.leads_there.contains(header.index()) {
            return self.block(header);
        }
        if is_inside { self.inside_loop(header, &blocks) } else { self.after_loop(header, &blocks) }
    }

    /// Returns the variables of a formula that a loop changes.
    fn changed(&self, header: BlockId, blocks: &FixedBitSet, formula: &Formula) -> Vec<VariableRoot> {
        let of_loop = self.of.changed(header, blocks);
        let mut changed: Vec<VariableRoot> =
            of_loop.roots.iter().filter(|root| formula.mentions(root)).cloned().collect();
        let changes = self.of.unit.changes;
        if !of_loop.calls.is_empty() && formula.has_shared() {
            formula.any_node(&mut |node| {
                if let Kind::Value(variable) = node.kind()
                    && variable.root.is_shared()
                    && !changed.contains(&variable.root)
                    && of_loop.calls.iter().any(|&call| changes.may_change_shared(call, &variable.root))
                {
                    changed.push(variable.root.clone());
                }
                false
            });
        }
        changed.sort_unstable();
        changed.dedup();
        changed
    }

    /// Returns the first statement, other than the header, that may leave a loop without failing.
    fn early_exit(&self, header: BlockId, blocks: &FixedBitSet) -> Option<FlowPosition> {
        *self.of.early_exits.borrow_mut().entry(header).or_insert_with(|| self.find_early_exit(header, blocks))
    }

    fn find_early_exit(&self, header: BlockId, blocks: &FixedBitSet) -> Option<FlowPosition> {
        let unit = self.of.unit;
        let control = &unit.flow.control;
        for block in blocks.ones().map(BlockId::new) {
            let last = control.blocks[block].last;
            let leaves = block != header
                && control
                    .successors(block)
                    .any(|next| !blocks.contains(next.index()) && !self.of.fails.contains(next.index()));
            let ends = control.successors(block).next().is_none() && !self.of.fails.contains(block.index());
            if leaves || ends {
                return Some(last);
            }
            if self.of.may_leave_in_action(block, last + 1) {
                return Some(last);
            }
        }
        None
    }

    /// Returns the precondition on entry to a loop, when the target statement is inside the loop.
    fn inside_loop(&mut self, header: BlockId, blocks: &FixedBitSet) -> Precondition {
        let unit = self.of.unit;
        let Some(counting) = Counting::new(unit.lowering, header) else { return self.through_loop(header, blocks) };
        let block = unit.flow.control.blocks[header];
        let body = unit.flow.control.block_of[block.last + 1];
        let need = self.along(header, body)?;
        let counter = base(&counting.variable);
        let all_changed = self.of.changed(header, blocks);
        let mut need = need;
        for root in self.changed(header, blocks, &need) {
            if Some(&root) == counter.as_ref() {
                continue;
            }
            need = match self.at_iteration(header, &counting, &root, &all_changed.roots) {
                Some(value) => change_variable(&need, &root, &mut |_| Some(value.clone())),
                None => unit.unknowns.forget(&need, &root, counting.statement),
            };
        }
        let mut need = for_all(&counting.variable, &counting.name, counting.range.clone(), &need);
        if let Some(position) = self.early_exit(header, blocks) {
            need = any([unit.unknowns.truth(unit.flow.statements[position]), need]);
        }
        Some(need)
    }

    /// Returns the value of a scalar at the start of an iteration, in terms of the loop counter.
    fn at_iteration(
        &self,
        header: BlockId,
        counting: &Counting,
        root: &VariableRoot,
        changed: &[VariableRoot],
    ) -> Option<Formula> {
        self.after_iterations(header, root, changed, counting.before()?)
    }

    fn after_iterations(
        &self,
        header: BlockId,
        root: &VariableRoot,
        changed: &[VariableRoot],
        count: Formula,
    ) -> Option<Formula> {
        let unit = self.of.unit;
        let added = increment(unit.lowering, &self.of.loops, header, root, changed)?;
        let variable = unit.variables.value(unit.variables.symbol_of(root)?);
        let way = build::arithmetic(FormulaOperator::Multiply, added, count);
        Some(build::arithmetic(FormulaOperator::Add, variable, way))
    }

    /// Returns the precondition on entry to a loop other than a counted DO loop, by iterating to a fixed point.
    fn through_loop(&mut self, header: BlockId, blocks: &FixedBitSet) -> Precondition {
        let unit = self.of.unit;
        let mut assumed: Precondition = Some(build::logical(true));
        for _ in 0..MAX_ROUNDS {
            blocks.ones().for_each(|block| self.known[BlockId::new(block)] = None);
            self.going_on[header] = Some(assumed.clone());
            let need = self.block(header);
            if need == assumed || self.is_given_up {
                return need;
            }
            assumed = need;
        }
        self.going_on[header] = None;
        blocks.ones().for_each(|block| self.known[BlockId::new(block)] = None);
        let need = self.block(header)?;
        let last = unit.flow.statements[unit.flow.control.blocks[header].last];
        let forgotten = unit.unknowns.forget_all(&need, &self.changed(header, blocks, &need), last);
        if self.question.at.is_none() {
            return Some(unit.unknowns.value("", unit.unknowns.location_of(last), need.type_(), need.rank()));
        }
        Some(any([unit.unknowns.truth(last), forgotten]))
    }

    /// Returns the precondition on entry to a loop, when the target statement comes after the loop.
    fn after_loop(&mut self, header: BlockId, blocks: &FixedBitSet) -> Precondition {
        let unit = self.of.unit;
        let control = &unit.flow.control;
        let counting = Counting::new(unit.lowering, header);
        let statement = unit.flow.statements[control.blocks[header].last];
        let mut needs: Vec<(Formula, Precondition)> = Vec::new();
        let mut leaves_early = false;
        for block in blocks.ones().map(BlockId::new) {
            let outside: Vec<BlockId> =
                control.successors(block).filter(|next| !blocks.contains(next.index())).collect();
            for next in outside {
                let need = self.along(block, next);
                leaves_early |= block != header && need.is_some();
                needs.push((unit.unknowns.truth(statement), need));
            }
            let ends = control.successors(block).next().is_none() && !self.of.fails.contains(block.index());
            if ends || self.of.may_leave_in_action(block, control.blocks[block].last + 1) {
                leaves_early = true;
                needs.push((unit.unknowns.truth(statement), Some(self.question.at_return.clone())));
            }
        }
        let mut need = chosen(needs)?;
        let all_changed = self.of.changed(header, blocks);
        for root in self.changed(header, blocks, &need) {
            let value = counting.as_ref().filter(|_| !leaves_early).and_then(|counting| {
                if base(&counting.variable).as_ref() == Some(&root) {
                    return counting.value_after();
                }
                self.after_iterations(header, &root, &all_changed.roots, counting.iterations()?)
            });
            need = match value {
                Some(value) => change_variable(&need, &root, &mut |_| Some(value.clone())),
                None => unit.unknowns.forget(&need, &root, statement),
            };
        }
        // A statement before the counter in the header's block.
        self.header_statements(header, need)
    }

    /// Returns the precondition of the statements in a loop's header block.
    fn header_statements(&mut self, header: BlockId, need: Formula) -> Precondition {
        let of = self.of.unit.flow.control.blocks[header];
        let mut need = Some(need);
        for position in (of.first.index()..of.last.index()).rev().map(FlowPosition::new) {
            need = self.statement(position, need);
        }
        need
    }
}
