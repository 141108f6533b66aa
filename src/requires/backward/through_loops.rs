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
        let loop_changes = self.of.changed(header, blocks);
        let mut changed: Vec<VariableRoot> =
            loop_changes.roots.iter().filter(|root| formula.mentions(root)).cloned().collect();
        let changes = self.of.unit.changes;
        if !loop_changes.calls.is_empty() && formula.has_shared() {
            formula.any_node(&mut |node| {
                if let Kind::Value(variable) = node.kind()
                    && variable.root.is_shared()
                    && !changed.contains(&variable.root)
                    && loop_changes.calls.iter().any(|&call| changes.may_change_shared(call, &variable.root))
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
        let precondition = self.along(header, body)?;
        let counter = base(&counting.variable);
        let all_changed = self.of.changed(header, blocks);
        let mut precondition = precondition;
        for root in self.changed(header, blocks, &precondition) {
            if Some(&root) == counter.as_ref() {
                continue;
            }
            precondition = match self.at_iteration(header, &counting, &root, &all_changed.roots) {
                Some(value) => change_variable(&precondition, &root, &mut |_| Some(value.clone())),
                None => unit.unknowns.forget(&precondition, &root, counting.statement),
            };
        }
        let mut precondition = for_all(&counting.variable, &counting.name, counting.range.clone(), &precondition);
        if let Some(position) = self.early_exit(header, blocks) {
            precondition = any([unit.unknowns.truth(unit.flow.statements[position]), precondition]);
        }
        Some(precondition)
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
        let total_increment = build::arithmetic(FormulaOperator::Multiply, added, count);
        Some(build::arithmetic(FormulaOperator::Add, variable, total_increment))
    }

    /// Returns the precondition on entry to a loop other than a counted DO loop, by iterating to a fixed point.
    fn through_loop(&mut self, header: BlockId, blocks: &FixedBitSet) -> Precondition {
        let unit = self.of.unit;
        let mut assumed: Precondition = Some(build::logical(true));
        for _ in 0..MAX_ROUNDS {
            blocks.ones().for_each(|block| self.known[BlockId::new(block)] = None);
            self.going_on[header] = Some(assumed.clone());
            let precondition = self.block(header);
            if precondition == assumed || self.is_given_up {
                return precondition;
            }
            assumed = precondition;
        }
        self.going_on[header] = None;
        blocks.ones().for_each(|block| self.known[BlockId::new(block)] = None);
        let precondition = self.block(header)?;
        let last = unit.flow.statements[unit.flow.control.blocks[header].last];
        let forgotten = unit.unknowns.forget_all(&precondition, &self.changed(header, blocks, &precondition), last);
        if self.question.at.is_none() {
            return Some(unit.unknowns.value(
                "",
                unit.unknowns.location_of(last),
                precondition.type_(),
                precondition.rank(),
            ));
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
            let exits: Vec<BlockId> = control.successors(block).filter(|next| !blocks.contains(next.index())).collect();
            for next in exits {
                let precondition = self.along(block, next);
                leaves_early |= block != header && precondition.is_some();
                needs.push((unit.unknowns.truth(statement), precondition));
            }
            let ends = control.successors(block).next().is_none() && !self.of.fails.contains(block.index());
            if ends || self.of.may_leave_in_action(block, control.blocks[block].last + 1) {
                leaves_early = true;
                needs.push((unit.unknowns.truth(statement), Some(self.question.at_return.clone())));
            }
        }
        let mut precondition = chosen(needs)?;
        let all_changed = self.of.changed(header, blocks);
        for root in self.changed(header, blocks, &precondition) {
            let value = counting.as_ref().filter(|_| !leaves_early).and_then(|counting| {
                if base(&counting.variable).as_ref() == Some(&root) {
                    return counting.value_after();
                }
                self.after_iterations(header, &root, &all_changed.roots, counting.iterations()?)
            });
            precondition = match value {
                Some(value) => change_variable(&precondition, &root, &mut |_| Some(value.clone())),
                None => unit.unknowns.forget(&precondition, &root, statement),
            };
        }
        // A statement before the counter in the header's block.
        self.header_statements(header, precondition)
    }

    /// Returns the precondition of the statements in a loop's header block.
    fn header_statements(&mut self, header: BlockId, postcondition: Formula) -> Precondition {
        let header_block = self.of.unit.flow.control.blocks[header];
        let mut precondition = Some(postcondition);
        for position in (header_block.first.index()..header_block.last.index()).rev().map(FlowPosition::new) {
            precondition = self.statement(position, precondition);
        }
        precondition
    }
}
