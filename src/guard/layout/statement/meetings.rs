//! Checks the arrays that meet in a statement: the operands of an expression, and actual and dummy arguments.
//!
//! Their dimensions must correspond, which the layouts show, and their extents must still agree.

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::identity::EntityId;
use rustc_hash::FxHashMap;

use super::{ComparedStatement, UseContext};
use crate::align::dimensions::extent;
use crate::layout::array_report::{Cause, Doubt, UseClass};
use crate::layout::changes::Helper;
use crate::layout::procedures::Dummy;
use crate::layout::shapes::ShapeChange;
use crate::layout::shapes::agreement::{Agreement, Meeting, Party};
use crate::layout::shapes::assumed_shapes::NewExtent;
use crate::layout::subscripts::UseVerdict;
use crate::message::{Message, fortran, message, quoted};
use crate::snapshot::affine::{
    Atom, SymbolicSubscript, SymbolicSum, designators_in_list, is_inquiry, is_never_negative, is_zero, names_in_sum,
    written,
};
use crate::snapshot::footprints::substituted_subscript;
use crate::snapshot::{ArrayDeclaration, ArrayUse, DeclarationKind, Provenance, Site, UseKind, subscripted};

/// A use that was a whole array or a section.
pub(super) struct Operand {
    /// The position among the uses of the new statement.
    pub position: usize,
    pub old: ArrayUse,
    pub shape: ShapeChange,
}

impl<'s> ComparedStatement<'_, 's> {
    /// Checks that the operands of each array expression still conform.
    pub(super) fn check_conformity(&self, operands: &[Operand], context: &UseContext<'s>, verdicts: &mut [UseVerdict]) {
        let uses = &self.statement.uses;
        let mut expressions: FxHashMap<_, Vec<&Operand>> = FxHashMap::default();
        for operand in operands {
            let key = (uses[operand.position].operands.number, operand.shape.old_rank);
            expressions.entry(key).or_default().push(operand);
        }

        for operands in expressions.values() {
            // The shape of the first operand may be unknown, so the others are compared with the second too.
            let pairs = (0..operands.len().min(2))
                .flat_map(|first| operands[first + 1..].iter().map(move |&other| [operands[first], other]));
            let faults = pairs.filter_map(|pair| {
                Some((
                    pair,
                    self.unless_in_place(self.conformity(pair, context)?, &uses[pair[0].position], Some(context)),
                ))
            });
            let Some(([first, second], verdict)) = faults.min_by_key(|(_, verdict)| verdict.class) else { continue };

            // Blame the operand that changed, unless the subscripts of either already explain the fault.
            let culprit = if self.changes.is_changed(&uses[second.position].array) { second } else { first };
            let is_explained =
                [first, second].iter().any(|operand| verdicts[operand.position].class <= UseClass::Stale);
            if !is_explained && verdict.class < verdicts[culprit.position].class {
                verdicts[culprit.position] = verdict;
            }
        }
    }

    /// Returns the fault of two operands. For example, `a = b` no longer conforms if only `a` has gained a halo.
    fn conformity(&self, operands @ [first, second]: [&Operand; 2], context: &UseContext<'s>) -> Option<UseVerdict> {
        let uses = operands.map(|operand| &self.statement.uses[operand.position]);
        let arrays = uses.map(|array_use| &array_use.array);
        // `p(1:n) => a` takes the first elements, and does not notice further ones at the very end.
        let keeps_target = !self.changes.layout(arrays[1], 0).moves_storage() && uses[1].subscripts.is_none();
        if uses[0].operands.is_remapping && keeps_target && first.old.subscripts == uses[0].subscripts {
            return None;
        }
        let sites = [self.sites([&first.old, uses[0]], context), self.sites([&second.old, uses[1]], context)];
        let parties = [self.shapes.party(sites[0], &first.shape), self.shapes.party(sites[1], &second.shape)];
        let meeting = &self.meeting(sites[0], parties, arrays, context);

        let pair = message!(quoted(&uses[0].text()), " and ", quoted(&uses[1].text()));
        let message = |fault: &str| message!(pair, " are combined element by element, but ", fault);
        let stale = |fault: &str| UseVerdict {
            cause: self.odd_one_out(arrays),
            ..UseVerdict::new(UseClass::Stale, message(fault))
        };
        if !first.shape.old_positions().eq(second.shape.old_positions()) {
            // New arguments may have given the result of a function the new shape.
            let may_be_adapted = uses.iter().any(|array_use| array_use.is_result) && self.is_edited(context);
            if first.shape.axes.len() == second.shape.axes.len()
                && (may_be_adapted || self.may_have_other_dimensions(arrays))
            {
                return Some(UseVerdict::not_compared(Doubt::Layout, message("their dimensions cannot be matched")));
            }
            if !self.shapes.is_mended(meeting) {
                if self.shapes.may_be_mended(meeting) {
                    return Some(UseVerdict::not_compared(Doubt::Shapes, message("may still have other extents")));
                }
                return Some(stale("their dimensions no longer correspond"));
            }
            // The pointer may have viewed `a(n,m)` as `p(1:m,1:n)` on purpose.
            let doubt = || UseVerdict::not_compared(Doubt::Shapes, message("their elements have another order"));
            return uses[0].operands.is_remapping.then(doubt);
        }

        // `a = b` gives an allocatable `a` the shape of `b`, as `p => b` does for `p`, so the two need not conform.
        let shares_bounds = uses[0].operands.shares_bounds;
        let may_reallocate = uses[0].may_take_shape() && self.changes.has_deferred_shape(arrays[0]);
        // But after `allocate(a(0:n+1))`, `a = b + c` with other extents loses the lower bound of `a`.
        let moves_elements = !first.shape.keeps_positions() || !second.shape.keeps_positions();
        let loses_bounds = meeting.has_changed_layout && moves_elements && self.changes.is_allocated(arrays[0]);
        let takes_shape = uses[0].operands.is_association || (shares_bounds || may_reallocate) && !loses_bounds;
        // `p => b(:,k)` and `a = b + c` start at 1, whatever the layout requires. `a = a + b` keeps the bounds of `a`.
        let takes_section = shares_bounds && uses[0].may_take_shape() && uses[1].subscripts.is_some();
        let takes_expression = !shares_bounds
            && may_reallocate
            && !self.changes.is_allocated(arrays[0])
            && !uses[0].is_own_operand(&self.statement.uses);
        // `a = b` passes the lower bounds of `b` on, but `a = transpose(b)` does not.
        let is_converted = (shares_bounds || first.old.operands.shares_bounds)
            && (first.old.axis_order != uses[0].axis_order || second.old.axis_order != uses[1].axis_order);
        // If the old `a = b` reallocated `a`, then with the bounds that it has now.
        let got_same_bounds = shares_bounds && !takes_section && self.changes.have_same_bounds(arrays);
        let agreement = if takes_shape {
            agreement_by_growth(&first.shape, &second.shape)
        } else {
            self.agreement(meeting, arrays)
        };
        let reallocation = if may_reallocate { self.reallocation(uses) } else { None };
        Some(match agreement {
            Agreement::Broken { mut evidence, .. } => {
                evidence.extend(reallocation);
                UseVerdict { disagreement: Some(evidence), ..stale("their extents no longer match") }
            }
            Agreement::Unknown if takes_shape && self.shapes.is_mended(meeting) => return None,
            Agreement::Unknown if self.may_still_agree(meeting, uses[0]) => return None,
            Agreement::Unknown => {
                let doubt = if reallocation.is_some() { Doubt::Reallocation } else { Doubt::Shapes };
                let disagreement = reallocation.map(|label| vec![label]);
                UseVerdict {
                    disagreement,
                    ..UseVerdict::not_compared(doubt, message("were not resized in the same way"))
                }
            }
            Agreement::Kept if (takes_section || takes_expression) && first.shape.has_other_start() => {
                let message = message!("This may give ", quoted(&uses[0].text()), " its old lower bounds");
                UseVerdict::not_compared(Doubt::SharedBounds, message)
            }
            Agreement::Kept if may_reallocate && is_converted && !self.starts_at_one(arrays[1]) => {
                let message = message!("This may give ", quoted(&uses[0].text()), " other lower bounds");
                UseVerdict::not_compared(Doubt::SharedBounds, message)
            }
            // The extents used to differ, so the old assignment may have reallocated the array.
            Agreement::Kept if may_reallocate && loses_bounds && !got_same_bounds && self.shapes.is_mended(meeting) => {
                UseVerdict::not_compared(Doubt::SharedBounds, message("may have had other extents"))
            }
            Agreement::Kept if shares_bounds && !have_same_shifts(&first.shape, &second.shape) => {
                let message = message!(pair, " may share their bounds, but only one of them is shifted");
                UseVerdict::not_compared(Doubt::SharedBounds, message)
            }

            Agreement::Kept => return None,
        })
    }

    /// Returns a label for the target of an assignment, if other extents give it other lower bounds than its ALLOCATE.
    fn reallocation(&self, [target, source]: [&ArrayUse; 2]) -> Option<(Provenance, Message)> {
        let lower_bounds =
            |array| Some(Vec::from_iter(self.changes.bounds(array)?[New].iter().map(SymbolicSubscript::lower)));
        if target.operands.is_association || !self.changes.is_allocated(&target.array) {
            return None;
        }
        let own = lower_bounds(&target.array)?;
        let taken = if target.operands.shares_bounds && source.subscripts.is_none() {
            lower_bounds(&source.array)?
        } else {
            vec![SymbolicSum::constant(1); own.len()]
        };
        let (own, taken) = own.iter().zip(&taken).find(|(own, taken)| own != taken)?;
        let [own, taken] = [own, taken].map(|bound| fortran(&written(bound)));
        let label = message!(
            "other extents reallocate ",
            quoted(&target.name),
            ", and its lower bound ",
            own,
            " becomes ",
            taken
        );
        Some((target.provenance.clone(), label))
    }

    /// Returns whether all lower bounds of an array are known to be 1, as those of an expression are.
    fn starts_at_one(&self, array: &EntityId) -> bool {
        let is_one = |bounds: &SymbolicSubscript| bounds.lower().as_constant() == Some(1);
        let is_known = !self.changes.has_unknown_bounds(array);
        is_known && self.changes.bounds(array).is_some_and(|versions| versions.into_iter().flatten().all(is_one))
    }

    /// Checks an actual argument of a procedure that is not intrinsic, given its old and its new version.
    pub(super) fn argument_verdict(
        &self,
        uses @ [old, new]: [&ArrayUse; 2],
        shape: &ShapeChange,
        context: &UseContext<'s>,
    ) -> UseVerdict {
        let UseKind::Argument(procedure, _) = &new.role else { return UseVerdict::up_to_date() };
        let new_dummy = self.calls.dummy(self.unit, new);
        let declaration = new_dummy.map(|(_, dummy)| dummy);
        // A callee that treats all elements alike, as `x = 0` does, suits any layout of the right rank.
        let is_indifferent = |dummy: &ArrayDeclaration| {
            self.changes.helper(&dummy.array) == Some(Helper::Indifferent) && shape.axes.len() == dummy.bounds.len()
        };
        // A generic name selects another procedure for another rank.
        let is_same_callee = matches!(&old.role, UseKind::Argument(old_procedure, _) if old_procedure == procedure);
        let selects_other_callee = !is_same_callee && shape.axes.len() != shape.old_rank && !self.is_edited(context);
        let has_same_storage =
            is_same_callee && new_dummy.is_some_and(|dummy| self.passes_same_storage(new, shape, dummy));
        if declaration.is_some_and(is_indifferent) || has_same_storage || self.is_collective_of_all(uses) {
            return UseVerdict::up_to_date();
        }

        // With sequence association, the shapes never had to match.
        let old_dummy = declaration.and_then(|dummy| self.calls.old_dummy(old, dummy));
        let doubt = || {
            let procedure = quoted(procedure.text());
            let message =
                message!(quoted(&new.text()), " is passed to ", procedure, ", which may depend on the old layout");
            UseVerdict::not_compared(Doubt::Callee, message)
        };
        let mut verdict = match old_dummy.filter(|(_, dummy)| dummy.bounds.len() == shape.old_rank).zip(new_dummy) {
            Some(dummies) => self.dummy_verdict(uses, dummies.into(), shape, context),
            None if let Some(dummies) = old_dummy.zip(new_dummy)
                && let Some(verdict) = self.sequence_verdict(uses, dummies.into(), shape, context) =>
            {
                verdict
            }
            None if old_dummy
                .zip(new_dummy)
                .is_some_and(|pair| self.has_got_rank(uses, pair.into(), shape, context)) =>
            {
                UseVerdict::up_to_date()
            }
            None if selects_other_callee || self.may_affect_callee(uses, shape, declaration) => doubt(),
            None => UseVerdict::up_to_date(),
        };
        if !verdict.class.is_fault() && self.may_notice_size(new) {
            verdict = doubt();
        }

        let verdict = self.unless_in_place(verdict, new, Some(context));
        let surplus =
            old_dummy.zip(new_dummy).and_then(|dummies| self.surplus_verdict(uses, dummies.into(), shape, context));
        self.with_missing_callee(surplus.filter(|surplus| surplus.class < verdict.class).unwrap_or(verdict), new)
    }

    /// Returns whether a dummy array has gained last dimensions, and so has the shape of its unchanged actual argument.
    /// Its old elements are then where they were.
    fn has_got_rank(
        &self,
        uses: [&ArrayUse; 2],
        dummies: [Dummy<'s>; 2],
        shape: &ShapeChange,
        context: &UseContext<'s>,
    ) -> bool {
        let layout = self.changes.layout(&dummies[New].1.array, 0);
        !shape.is_changed()
            && layout.rank() == shape.axes.len()
            && layout.only_appends_dimensions()
            && self
                .shapes
                .fits(&self.call_meeting(uses, dummies, [shape, &ShapeChange::of_array(&layout)], context), New)
    }

    /// Reports an actual argument of which a dummy array saw only a part, before `x(n)` became `x(:)`.
    fn surplus_verdict(
        &self,
        uses: [&ArrayUse; 2],
        dummies: [Dummy<'s>; 2],
        shape: &ShapeChange,
        context: &UseContext<'s>,
    ) -> Option<UseVerdict> {
        let (_, dummy) = dummies[New];
        let layout = self.changes.layout(&dummy.array, dummy.bounds.len());
        if !self.changes.has_become_assumed_shape(dummy) || layout.moves_dimensions() {
            return None;
        }
        let meeting = &self.call_meeting(uses, dummies, [shape, &ShapeChange::of_array(&layout)], context);
        let is_noticed = |dimension| {
            // `x(n,2)` took the elements as a sequence, so a longer first dimension moves those of the second column.
            let only_grows = dimension + 1 == layout.rank();
            let extent = NewExtent { calls: self.calls, dimension, only_grows, has_other_values: true, actual: None };
            self.shapes.differs_from_old_dummy(meeting, dimension) && !extent.is_ignored_by(dummies[New])
        };
        (0..layout.rank()).any(is_noticed).then(|| ArgumentFault::new(uses[New], dummies[New], None).assumed_extents())
    }

    /// Checks an actual argument for a dummy array of another rank, such as `eta(nx,ny)` for `x(nx,ny,1)`. Their common
    /// dimensions must have the same order now, and have had equal extents. Returns `None` if that cannot be decided.
    fn sequence_verdict(
        &self,
        uses: [&ArrayUse; 2],
        dummies: [Dummy<'s>; 2],
        shape: &ShapeChange,
        context: &UseContext<'s>,
    ) -> Option<UseVerdict> {
        let pairs = self.changes.sequence_association(uses, dummies[New])?;
        let (_, dummy) = dummies[New];
        let layout = &self.changes.layout(&dummy.array, dummy.bounds.len());
        let actual_order = pairs.actual.order(&shape.layout()?)?;
        if actual_order != pairs.dummy.order(layout)? {
            let cause = self.odd_one_out([&uses[New].array, &dummy.array]);
            return Some(ArgumentFault::new(uses[New], dummies[New], cause).other_order(false));
        }
        let meeting = &self.call_meeting(uses, dummies, [shape, &ShapeChange::of_array(layout)], context);
        self.shapes.had_equal_extents(meeting, [&pairs.actual.paired, &pairs.dummy.paired]).then(UseVerdict::up_to_date)
    }

    /// Files the review of an actual argument under its procedure, if that has no source.
    pub(super) fn with_missing_callee(&self, verdict: UseVerdict, argument: &ArrayUse) -> UseVerdict {
        if verdict.class != UseClass::NotCompared {
            return verdict;
        }
        UseVerdict { cause: self.calls.missing_callee(self.unit, argument).or(verdict.cause), ..verdict }
    }

    /// Checks an actual argument that used to have the rank of its dummy array.
    fn dummy_verdict(
        &self,
        uses: [&ArrayUse; 2],
        dummies: [Dummy<'s>; 2],
        shape: &ShapeChange,
        context: &UseContext<'s>,
    ) -> UseVerdict {
        let (callee, dummy) = dummies[New];
        let arrays = [&uses[New].array, &dummy.array];
        let dummy_shape = &ShapeChange::of_array(&self.changes.layout(&dummy.array, dummy.bounds.len()));
        let meeting = &self.call_meeting(uses, dummies, [shape, dummy_shape], context);

        // If some caller passes other bounds now, the fault is in this call and not in the declaration.
        let gets_other_bounds =
            !self.changes.is_changed(&dummy.array) && self.edits.may_change(callee, designators_in_list(&dummy.bounds));
        let cause = if gets_other_bounds { None } else { self.odd_one_out(arrays) };
        let is_unmatched = self.may_have_other_dimensions(arrays);
        let argument = ArgumentFault::new(uses[New], dummies[New], cause);

        if shape.axes.len() != dummy.bounds.len() {
            return argument.other_rank(shape.axes.len(), is_unmatched);
        }
        if !shape.old_positions().eq(dummy_shape.old_positions()) {
            if self.shapes.is_mended(meeting) {
                // The callee may have viewed `a(n,m)` as `x(m,n)` on purpose, and then gets other elements now.
                let is_sequence = dummy.kind != DeclarationKind::AssumedShape;
                let has_same_order =
                    shape.keeps_sequence() && (!is_sequence || dummy_shape.old_positions().flatten().is_sorted());
                return if has_same_order { UseVerdict::up_to_date() } else { argument.other_sequence() };
            }
            // `x(m,n)` needs no edit if the caller now passes the two sizes in the other order.
            let has_other_extents = self.shapes.fits(meeting, Old) && !self.shapes.fits(meeting, New);
            let may_fit =
                (gets_other_bounds || is_unmatched) && !has_other_extents || self.shapes.may_be_mended(meeting);
            // A helper is called with several layouts, so its `x(:,:)` may suit this one too.
            let may_adapt = dummy.kind == DeclarationKind::AssumedShape && self.changes.helper(&dummy.array).is_some();
            let is_unknown = arrays.iter().any(|array| !self.changes.layout(array, 0).is_known);
            return argument.other_order(may_fit || may_adapt || is_unknown);
        }

        let shares_bounds = dummy.has_deferred_shape();
        let agreement = match shares_bounds {
            // The dummy array has the extents of another caller's argument only in that call.
            true if !shape.is_changed() && self.changes.only_takes_bounds(arrays[1]) => Agreement::Kept,
            true => agreement_by_growth(shape, dummy_shape),
            false => self.agreement(meeting, arrays),
        };
        match agreement {
            Agreement::Broken { dimension, evidence } => {
                UseVerdict { disagreement: Some(evidence), ..argument.other_extent(dimension) }
            }
            Agreement::Unknown if self.may_still_agree(meeting, uses[New]) => UseVerdict::up_to_date(),
            Agreement::Unknown => argument.unknown_extents(),
            Agreement::Kept if shares_bounds && !have_same_shifts(shape, dummy_shape) => argument.other_shift(),
            Agreement::Kept
                if self.may_notice_extents(uses[New], dummies[New], [shape, dummy_shape])
                    && !self.shapes.is_mended(meeting) =>
            {
                argument.assumed_extents()
            }
            Agreement::Kept => UseVerdict::up_to_date(),
        }
    }

    /// Returns whether an assumed-shape dummy array gets other extents, and its procedure may depend on them. If it has
    /// followed its actual argument, its uses are compared instead.
    fn may_notice_extents(
        &self,
        argument: &ArrayUse,
        dummy: Dummy<'s>,
        [shape, dummy_shape]: [&ShapeChange; 2],
    ) -> bool {
        let actual = argument.has_all_elements().then_some(&argument.array);
        let mut axes = shape.axes.iter().zip(&dummy_shape.axes).enumerate();
        dummy.1.kind == DeclarationKind::AssumedShape
            && axes.any(|(dimension, (axis, dummy_axis))| {
                let only_grows = axis.growth.as_ref().is_some_and(|[_, above]| is_never_negative(above));
                let extent = NewExtent { calls: self.calls, dimension, only_grows, has_other_values: false, actual };
                axis.is_resized() && !axis.grows_like(dummy_axis) && !extent.is_ignored_by(dummy)
            })
    }

    fn sites<'u>(&self, [old, new]: [&'u ArrayUse; 2], context: &UseContext<'s>) -> [Site<'s, 'u>; 2] {
        [
            Site { unit: context.old_unit, index: context.old_index, array_use: old },
            Site { unit: self.unit, index: self.index, array_use: new },
        ]
    }

    /// Returns the meeting of an actual argument and its dummy array, given the change of each.
    fn call_meeting<'m>(
        &self,
        uses: [&'m ArrayUse; 2],
        dummies: [Dummy<'s>; 2],
        [shape, dummy_shape]: [&ShapeChange; 2],
        context: &'m UseContext<'s>,
    ) -> Meeting<'m, 's> {
        let sites = self.sites(uses, context);
        let parties = [self.shapes.party(sites, shape), Party::dummy(dummies, sites, dummy_shape)];
        self.meeting(sites, parties, [&uses[New].array, &dummies[New].1.array], context)
    }

    fn meeting<'m>(
        &self,
        sites: [Site<'s, 'm>; 2],
        parties: [Party<'s>; 2],
        arrays: [&EntityId; 2],
        context: &'m UseContext<'s>,
    ) -> Meeting<'m, 's> {
        let has_changed_layout = arrays.iter().any(|array| self.changes.is_changed(array));
        Meeting { sites, parties, loop_change: &context.loop_change, has_changed_layout }
    }

    /// Compares the extents of two arrays. Forgotten bounds are reported once, and not at each meeting.
    fn agreement(&self, meeting: &Meeting<'_, 's>, arrays: [&EntityId; 2]) -> Agreement {
        if arrays.iter().any(|array| self.changes.has_forgotten_bounds(array)) {
            return Agreement::Kept;
        }
        self.shapes.compare(meeting)
    }

    fn may_have_other_dimensions(&self, arrays: [&EntityId; 2]) -> bool {
        arrays.iter().any(|array| self.changes.layout(array, 0).may_have_other_dimensions())
    }

    /// Blames the array that has kept its layout, if the other has not.
    fn odd_one_out(&self, arrays: [&EntityId; 2]) -> Option<Cause> {
        let unchanged = Vec::from_iter(arrays.into_iter().filter(|array| !self.changes.is_changed(array)));
        let [array] = unchanged[..] else { return None };
        Some(Cause::Bounds(array.clone()))
    }

    /// Returns whether a dummy array that takes a sequence of elements gets the same ones at the same places, although
    /// its rank or that of its actual argument has changed. That is so if only dimensions of one element came or went.
    fn passes_same_storage(&self, argument: &ArrayUse, shape: &ShapeChange, (callee, dummy): Dummy<'_>) -> bool {
        let mut layout = self.changes.layout(&dummy.array, dummy.bounds.len());
        for dimension in layout.added_dimensions() {
            // `x(nc,nz)` is `x(1,nz)` in a call that passes 1 for `nc`.
            let value = |name: &Atom| argument.actual_argument(callee, name.as_variable()?).cloned();
            let bounds = dummy.bounds.get(dimension).map(|bounds| substituted_subscript(bounds, &value));
            if let Some(bounds) = bounds.filter(|bounds| extent(bounds).as_ref().is_some_and(is_zero)) {
                layout.bounds[dimension].only_index = bounds.lower().as_constant();
            }
        }
        // `x(n)` and `x(*)` take a sequence, but `x(:)` takes a shape.
        let takes_sequence = !matches!(dummy.bounds.last(), None | Some(SymbolicSubscript::Section(_, None, _)));
        let has_other_rank = shape.axes.len() != shape.old_rank || layout.rank() != layout.old_rank;
        takes_sequence && has_other_rank && shape.old_rank > 0 && shape.keeps_sequence() && !layout.changes_elements()
    }

    /// Returns whether a callee may notice a new layout of an argument that cannot be compared with its `dummy` array.
    fn may_affect_callee(
        &self,
        [old, argument]: [&ArrayUse; 2],
        shape: &ShapeChange,
        dummy: Option<&ArrayDeclaration>,
    ) -> bool {
        if dummy.is_some_and(|dummy| self.changes.layout(&dummy.array, 0).moves_storage()) {
            return true;
        }

        // `call f(a)` and `call f(a(1,j))` give access to the storage, but `call f(a(:,j))` only to the section.
        let was_section = old.subscripts.is_some() && old.spanned_dimensions != 0;
        let passes_storage =
            argument.subscripts.is_none() && !was_section || self.calls.may_start_sequence(self.unit, argument);
        let passes_other_elements = if passes_storage {
            let layout = self.changes.layout(&argument.array, 0);
            // New elements at the end stay unnoticed, unless the call counts them: `call f(size(a), a)`.
            let counts = argument.integer_arguments().filter(|count| names_in_sum(count).any(is_inquiry));
            let mut names = counts.flat_map(names_in_sum);
            layout.moves_storage() || layout.is_resized() && names.any(|name| name == argument.name.path())
        } else {
            !shape.keeps_sequence()
        };
        // An explicit interface may ask for a shape, or for the bounds of an array that only its callee allocates.
        let may_pass_descriptor =
            argument.operands.may_pass_descriptor && dummy.is_none_or(|dummy| dummy.bounds.is_empty());
        let passes_other_bounds = shape.is_shifted()
            && self.changes.has_deferred_shape(&argument.array)
            && (dummy.is_some() || !self.changes.is_allocated(&argument.array));
        passes_other_elements || may_pass_descriptor && (passes_other_bounds || shape.is_changed())
    }
}

/// Writes the verdicts on an actual argument that may not fit its dummy array.
struct ArgumentFault<'s> {
    declaration: &'s ArrayDeclaration,
    procedure: Message,
    actual: Message,
    dummy: Message,
    /// The cause that an error shares with others.
    cause: Option<Cause>,
}

impl<'s> ArgumentFault<'s> {
    fn new(actual: &ArrayUse, (callee, declaration): Dummy<'s>, cause: Option<Cause>) -> Self {
        let procedure = quoted(callee.path.name());
        let dummy = subscripted(declaration.array.name(), &declaration.bounds);
        let dummy = message!("the dummy argument ", quoted(&dummy), " of ", procedure);
        ArgumentFault { declaration, procedure, actual: quoted(&actual.text()), dummy, cause }
    }

    fn error(&self, message: Message) -> UseVerdict {
        UseVerdict { cause: self.cause.clone(), ..UseVerdict::new(UseClass::ArgumentMismatch, message) }
    }

    /// `is_unmatched` says whether a dimension of either array may have been split or joined.
    fn other_rank(&self, rank: usize, is_unmatched: bool) -> UseVerdict {
        let ArgumentFault { declaration, procedure, actual, dummy, .. } = self;
        // `call f(a(1), n)` passes the elements from there on. `a(points)` may suit `x(nx,ny)`, and any rank `x(*)`.
        let starts_sequence = (rank == 0 || is_unmatched) && declaration.kind == DeclarationKind::ExplicitShape;
        if starts_sequence || declaration.kind == DeclarationKind::AssumedSize {
            let manner = " as a flat list of elements (sequence association)";
            let message = message!(*actual, " is now passed to ", *procedure, manner);
            return UseVerdict::not_compared(Doubt::Callee, message);
        }
        self.error(message!(*actual, " has rank ", rank, ", but ", *dummy, " has rank ", declaration.bounds.len()))
    }

    fn other_order(&self, may_fit: bool) -> UseVerdict {
        let subject = message!("The dimensions of ", self.actual);
        if may_fit {
            let message = message!(subject, " have moved, and ", self.dummy, " may get other bounds");
            return UseVerdict::not_compared(Doubt::Shapes, message);
        }
        self.error(message!(subject, " no longer match ", self.dummy))
    }

    fn other_extent(&self, dimension: usize) -> UseVerdict {
        self.error(message!("Dimension ", dimension + 1, " of ", self.actual, " no longer matches ", self.dummy))
    }

    fn unknown_extents(&self) -> UseVerdict {
        let message = message!(self.actual, " and ", self.dummy, " were not resized in the same way");
        UseVerdict::not_compared(Doubt::Shapes, message)
    }

    fn assumed_extents(&self) -> UseVerdict {
        let message = message!(self.actual, " gives other extents to ", self.dummy, ", which may depend on them");
        UseVerdict::not_compared(Doubt::Extents, message)
    }

    fn other_sequence(&self) -> UseVerdict {
        let message = message!(self.actual, " now fits ", self.dummy, ", but their elements meet in another order");
        UseVerdict::not_compared(Doubt::Callee, message)
    }

    fn other_shift(&self) -> UseVerdict {
        let message =
            message!(self.actual, " shares its bounds with ", self.dummy, ", but only one of them is shifted");
        UseVerdict::not_compared(Doubt::SharedBounds, message)
    }
}

/// Compares an array with one that takes its shape. Their extents always agree, but the uses of the second are compared
/// only if it has followed the change.
fn agreement_by_growth(first: &ShapeChange, second: &ShapeChange) -> Agreement {
    let has_followed = first.axes.iter().zip(&second.axes).all(|(first, second)| first.grows_like(second));
    if has_followed { Agreement::Kept } else { Agreement::Unknown }
}

fn have_same_shifts(first: &ShapeChange, second: &ShapeChange) -> bool {
    first.axes.iter().zip(&second.axes).all(|(first, second)| first.shift == second.shift)
}
