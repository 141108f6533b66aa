//! Describes the values and the bounds that assignments, ALLOCATE statements and calls give.

use camfort_semantics::names::TypeCategory;
use camfort_syntax::forms::{ShiftedExpression, as_name, as_reference};
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::ExpressionClass;
use super::collect::Collector;
use super::expressions::ExpressionRecorder;
use super::record::{Assignment, BoundsChange, Change, DefiningExpression, Subject, ValueChange};
use super::size::SizeSum;
use super::variable::DataClass;
use crate::program::scan::{VariableWrite, WriteKind};

/// The variable of a loop, with its least and its greatest value.
type Counter<'t> = (Name, [&'t Expression; 2]);

impl<'t> Collector<'_, 't> {
    /// Gives the change of an assignment its formula, if it has one that a lookup could use.
    pub(super) fn assign(&self, change: &mut Change, write: &VariableWrite<'_>, value: &Expression) {
        let (tree, id, target) = (self.scan.tree, write.statement, &*write.reference);
        let (Subject::Variable(variable), false) = (&change.subject, tree.is_masked(id)) else { return };
        if self.class == ExpressionClass::Sums {
            return self.assign_sum(change, write, value);
        }
        let subscripts = target.subscripts();
        // `if (wet(i)) a(i) = 0` does not define all elements over which its loops run.
        let mut loops = Vec::new();
        if tree.statements[id].kind.action().is_none() {
            let constructs = tree.constructs_around(id);
            loops.extend(constructs.map_while(|construct| Some((construct, self.counters(construct, subscripts)?))));
        }
        // Only single elements of a table can be followed through the local variables of a set-up routine.
        let is_entry = change.elements.iter().all(Option::is_some)
            || subscripts.iter().all(|subscript| subscript.expression().is_none());
        let follows_locals = is_entry && !variable.is_component();
        let mut builder = ExpressionRecorder::new(self, id, target);
        (builder.target, builder.follows_locals) = (Some(variable), follows_locals);
        builder.counters.extend(loops.iter().flat_map(|(_, counters)| counters).map(|(name, _)| name));
        builder.add_subscripts(id, target);
        builder.add(id, value);
        for (construct, counters) in &loops {
            counters.iter().flat_map(|(_, bounds)| bounds).for_each(|bound| builder.add(construct.headers[0], bound));
        }
        let first_read = self.sizes.positions.position(builder.first_read);
        let is_usable =
            |formula: &DefiningExpression| follows_locals || formula.is_closed && formula.dummies.is_empty();
        let Some(formula) = builder.finish().filter(is_usable) else { return };
        let mut statements = id.raw()..id.raw();
        if let Some((outermost, _)) = loops.last() {
            statements = outermost.headers[0].raw()..outermost.last.raw() + 1;
            change.position = change.position.in_block_of(&self.sizes.positions.entry_position(outermost.headers[0]));
        }
        let (block, loops) = (change.position.block_start(), (loops.len(), statements));
        let ShiftedExpression { name, offset, .. } = ShiftedExpression::new(value);
        let is_integer =
            self.scan.context(id).type_of(value).is_some_and(|type_| type_.category == TypeCategory::Integer);
        let offset = (name.is_some() && is_integer && formula.is_closed).then_some(offset);
        change.first_read = Some(first_read);
        change.value = ValueChange::Assigned(Box::new(Assignment { formula, offset, block, loops }));
    }

    /// Gives the change of a size its sum, if it has one in terms of other sizes.
    fn assign_sum(&self, change: &mut Change, write: &VariableWrite<'_>, value: &Expression) {
        let Some(DataClass::Size(size)) = self.sizes.class(write.statement, &write.reference) else { return };
        let formula = self.sizes.formulas(change, write, &[Some(value)]).remove(0);
        if formula.is_closed && formula.operands.iter().all(|(operand, _)| *operand != size) {
            let (block, loops) = (change.position.block_start(), (0, 0..0));
            change.value = ValueChange::Assigned(Box::new(Assignment { formula, offset: None, block, loops }));
        }
    }

    /// Returns the counters of a loop, if each is one of some subscripts and no value in its range is skipped.
    fn counters(&self, construct: &Construct, subscripts: &[Argument]) -> Option<Vec<Counter<'t>>> {
        let (tree, id) = (self.scan.tree, *construct.headers.first()?);
        let kind = &tree.statements[id].kind;
        let has_mask =
            matches!(kind, StatementKind::Do { control: DoControl::Concurrent(header), .. } if header.mask.is_some());
        if construct.kind != ConstructKind::Do || has_mask || self.sizes.positions.has_jump(id..=construct.last) {
            return None;
        }
        let counter = |(variable, first, last, step): (Identifier, _, _, Option<&Expression>)| {
            subscripts.iter().find(|subscript| subscript.expression().and_then(as_name) == Some(variable.name))?;
            match step.map_or(Some(1), |step| self.scan.resolved.integer_constant(tree, id, step))? {
                1 => Some((variable.name, [first, last])),
                -1 => Some((variable.name, [last, first])),
                _ => None,
            }
        };
        kind.loop_controls()
            .into_iter()
            .map(counter)
            .collect::<Option<Vec<_>>>()
            .filter(|counters| !counters.is_empty())
    }

    /// Lets the assignments that all branches of a construct have in common count as executed with that construct.
    pub(super) fn merge_branches(&self, changes: &mut [Change]) {
        let mut copies: FxHashMap<(&str, u64), Vec<usize>> = FxHashMap::default();
        for (index, change) in changes.iter().enumerate() {
            if let ValueChange::Assigned(assignment) = &change.value {
                copies.entry((change.subject.word(), assignment.formula.hash)).or_default().push(index);
            }
        }
        for mut indices in Vec::from_iter(copies.into_values().filter(|indices| indices.len() > 1)) {
            let first = indices[0];
            let is_copy = |change: &Change| match &changes[first].subject {
                Subject::Variable(variable) => change.is_about(variable),
                _ => false,
            };
            indices.retain(|&index| is_copy(&changes[index]) && changes[index].object == changes[first].object);
            let mut positions = Vec::from_iter(indices.iter().map(|&index| changes[index].position.clone()));
            self.sizes.positions.merge_branches(&mut positions);
            indices.into_iter().zip(positions).for_each(|(index, position)| changes[index].position = position);
        }
    }

    /// Returns the effect of a write on the bounds of its designator.
    pub(super) fn bounds_change(&self, change: &mut Change, write: &VariableWrite<'_>) -> BoundsChange {
        let (tree, id, reference) = (self.scan.tree, write.statement, &*write.reference);
        let subscripts = reference.last_list();
        let statement = tree.statements[id].kind.executed_statement();
        match (&write.kind, subscripts, statement) {
            (WriteKind::Allocated(_), Some(list), StatementKind::Allocate { objects, .. })
                if let Some(object) = objects.iter().position(|object| std::ptr::eq(object, reference)) =>
            {
                let bounds = Vec::from_iter(list.items.iter().flat_map(Argument::allocation_bounds));
                let formulas = match self.class {
                    ExpressionClass::Sums => self.sizes.formulas(change, write, &bounds),
                    ExpressionClass::Closed | ExpressionClass::Any => {
                        bounds.iter().map(|&bound| self.bound(write, bound)).collect()
                    }
                };
                BoundsChange::Allocated(object, formulas.as_chunks().0.to_vec())
            }
            (WriteKind::Allocated(_) | WriteKind::Reshaped, ..) => BoundsChange::Unknown,
            (WriteKind::Released, ..) => BoundsChange::Released,
            (WriteKind::Passed(_, true), None, _) if self.may_reshape(write) => {
                BoundsChange::Passed(self.actual_arguments(write, statement))
            }
            (WriteKind::Assigned(value), None, _) if self.may_reshape(write) && !tree.is_masked(id) => {
                let is_from_one = as_reference(value).is_none();
                let operands = self.sizes.operand_extents(id, reference, value);
                operands.map_or(BoundsChange::Kept, |operands| BoundsChange::Like { operands, is_from_one })
            }
            (WriteKind::Assigned(_) | WriteKind::Passed(..) | WriteKind::Defined | WriteKind::Aliased, ..) => {
                BoundsChange::Kept
            }
        }
    }

    /// Returns whether an assignment or a call may give its whole variable other bounds, judging by the declaration.
    fn may_reshape(&self, write: &VariableWrite<'_>) -> bool {
        let (id, reference) = (write.statement, &*write.reference);
        match self.sizes.class(id, reference) {
            Some(DataClass::Allocatable(_)) => true,
            Some(DataClass::Pointer(_)) => !matches!(write.kind, WriteKind::Assigned(_)),
            Some(DataClass::Size(_)) => false,
            None => self.scan.symbol(id, reference).is_some_and(|base| {
                let symbol = self.scan.resolved.symbol(base);
                symbol.is_dummy && reference.parts.len() == 1
            }),
        }
    }

    /// Returns the formula of a bound that a write may give its array. `None` is an omitted lower bound.
    fn bound(&self, write: &VariableWrite<'_>, bound: Option<&Expression>) -> DefiningExpression {
        let Some(bound) = bound else { return DefiningExpression::from_sum(SizeSum::constant(1)) };
        let mut builder = ExpressionRecorder::new(self, write.statement, &write.reference);
        builder.add(write.statement, bound);
        builder.finish().unwrap_or_default()
    }

    /// Returns the arguments of a CALL that passes an array directly, each with its keyword. They may be its bounds.
    fn actual_arguments(
        &self,
        write: &VariableWrite<'_>,
        statement: &StatementKind,
    ) -> Vec<(Option<String>, DefiningExpression)> {
        let StatementKind::Call { procedure, .. } = statement else { return Vec::new() };
        let is_passed =
            procedure.arguments().filter_map(Argument::reference).any(|passed| std::ptr::eq(passed, &*write.reference));
        if !is_passed || self.class == ExpressionClass::Sums {
            return Vec::new();
        }

        let context = self.scan.context(write.statement);
        let is_integer =
            |value: &&Expression| context.type_of(value).is_some_and(|type_| type_.category == TypeCategory::Integer);
        let mut actuals = Vec::new();
        for argument in procedure.arguments() {
            let keyword = argument.keyword.map(|keyword| context.tree.names.text(keyword.name).to_owned());
            let value = argument.expression().filter(is_integer).map(|value| self.bound(write, Some(value)));
            actuals.push((keyword, value.unwrap_or_default()));
        }
        actuals
    }
}
