//! Checks that two arrays whose shapes agreed still agree.
//!
//! Two arrays *meet* as operands, or as an actual and a dummy argument. Their extents are subtracted within each
//! version, so that it does not matter which edit changed them: a declaration, a section or an argument. [`shapes`]
//! finds the extents, and [`sizes`] decides whether a difference is 0.
//!
//! Entry point: [`ShapeComparer::compare`]; result: [`Agreement`].

mod shapes;
mod sizes;

use std::cell::OnceCell;
use std::cmp::Ordering;

pub(super) use self::shapes::Site;
use self::shapes::{Origin, Shape, Shapes, in_terms_of_caller};
pub(super) use self::sizes::SizeContext;
use self::sizes::{Relation, Sizes};
use super::allocations;
use super::calls::Dummy;
use super::edited_values::EditedValues;
use super::shape::{AxisChange, ShapeChange};
use super::subscripts::LoopChange;
use crate::side::Side::{self, New, Old};
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, is_inquiry, is_zero, minus, names_in_sum, plus_scaled};
use crate::snapshot::footprints::substituted;
use crate::snapshot::{ArrayDeclaration, Provenance, Snapshot, Target, subscripts_text, unqualified_name};

/// The result of comparing two arrays that meet.
pub(super) enum Agreement {
    Kept,
    /// The shapes may differ, or other elements are now combined.
    Unknown,
    Broken {
        /// The dimension of the values, from 0.
        dimension: usize,
        /// The declarations or allocations of the two arrays, each with a label that gives its bounds.
        evidence: Vec<(Provenance, String)>,
    },
}

/// One of two arrays that meet.
pub(super) struct Party<'s> {
    name: String,
    /// The shapes that it may have in each version.
    shapes: [Vec<Shape<'s>>; 2],
    axes: Vec<AxisChange>,
    /// The new declaration, if this is a dummy array.
    dummy: Option<&'s ArrayDeclaration>,
}

impl<'s> Party<'s> {
    /// Describes a dummy array, given both versions of its procedure and its declaration, and of the actual argument.
    pub(super) fn dummy(dummies: [Dummy<'s>; 2], calls: [Site<'s, '_>; 2], change: &ShapeChange) -> Self {
        let shapes = [Old, New].map(|side| {
            // Each configuration of the preprocessor may have another declaration.
            let (callee, dummy) = dummies[side];
            let declarations = callee.arrays.iter().filter(|declaration| declaration.array == dummy.array);
            declarations.map(|declaration| Shape::of_dummy(callee, declaration, calls[side])).collect()
        });
        let (callee, dummy) = dummies[New];
        let mut axes = change.axes.clone();
        for AxisChange { bounds, .. } in &mut axes {
            bounds.shift = substituted(&bounds.shift, &|name| in_terms_of_caller(name, callee, calls[New]));
        }
        Party { name: unqualified_name(&dummy.array).to_owned(), shapes, axes, dummy: Some(dummy) }
    }

    /// Returns the old and the new shape for each origin. If origins came or went, any two may belong together.
    fn histories(&self) -> Vec<[&Shape<'s>; 2]> {
        let [old, new] = &self.shapes;
        if old.len() == new.len() {
            return old.iter().zip(new).map(Into::into).collect();
        }
        old.iter().flat_map(|old| new.iter().map(move |new| [old, new])).collect()
    }
}

/// Two arrays that meet in a statement. Only the second can be a dummy array.
pub(super) struct Meeting<'m, 's> {
    /// The old and the new version of the first array's use.
    pub sites: [Site<'s, 'm>; 2],
    pub parties: [Party<'s>; 2],
    pub loop_change: &'m LoopChange,
    /// Whether the layout of either array changed. If not, a section may start elsewhere on purpose.
    pub has_changed_layout: bool,
}

/// Compares shapes in the two versions of a program. Most commits need no comparison, so the tables are built on first
/// use.
pub(crate) struct ShapeComparer<'a, 's> {
    programs: [&'s Snapshot; 2],
    edits: &'a EditedValues<'s>,
    shapes: [OnceCell<Shapes<'s>>; 2],
    sizes: [OnceCell<Sizes<'s>>; 2],
}

impl<'a, 's> ShapeComparer<'a, 's> {
    pub(crate) fn new(programs: [&'s Snapshot; 2], edits: &'a EditedValues<'s>) -> Self {
        ShapeComparer { programs, edits, shapes: Default::default(), sizes: Default::default() }
    }

    pub(super) fn sizes(&self, side: Side) -> &Sizes<'s> {
        self.sizes[side].get_or_init(|| Sizes::new(self.programs[side]))
    }

    /// Describes an operand or an actual argument, given its old and its new version.
    pub(super) fn party(&self, sites: [Site<'s, '_>; 2], change: &ShapeChange) -> Party<'s> {
        let shapes = |side: Side| self.shapes[side].get_or_init(|| Shapes::new(self.programs[side])).at(sites[side]);
        let name = sites[New].array_use.name.to_string();
        Party { name, shapes: [Old, New].map(shapes), axes: change.axes.clone(), dummy: None }
    }

    /// Returns whether more or fewer extents of two arrays are known to be equal than in the old version.
    pub(super) fn change_of_fit(&self, meeting: &Meeting<'_, 's>) -> Ordering {
        let cases = self.cases(meeting);
        let [old, new] = [Old, New].map(|side| cases.iter().map(|case| case.unequal_extents(side)).min());
        old.cmp(&new)
    }

    /// Compares the shapes of two arrays whose dimensions correspond.
    pub(super) fn compare(&self, meeting: &Meeting<'_, 's>) -> Agreement {
        let cases = self.cases(meeting);
        let outcomes = Vec::from_iter(cases.iter().map(Case::outcome));
        let is_ever_kept = outcomes.contains(&Outcome::Kept);

        let mut is_doubtful = !is_ever_kept && outcomes.contains(&Outcome::Unknown);
        for (case, outcome) in cases.iter().zip(outcomes) {
            let Outcome::Broken { dimension } = outcome else { continue };
            // If another allocation fits, this one may never reach the use.
            if !is_ever_kept || case.has_suspect_allocation() {
                return Agreement::Broken { dimension, evidence: case.evidence() };
            }
            is_doubtful = true;
        }
        if is_doubtful { Agreement::Unknown } else { Agreement::Kept }
    }

    fn cases<'c>(&'c self, meeting: &'c Meeting<'c, 's>) -> Vec<Case<'c, 's>> {
        let [first, second] = meeting.parties.each_ref().map(Party::histories);
        let mut cases = Vec::new();
        for &left in &first {
            cases.extend(second.iter().map(|&right| Case { comparer: self, meeting, histories: [left, right] }));
        }
        cases
    }
}

/// The result for one origin of each array, the worst last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Kept,
    /// The shapes are not known to agree, but differ just as they did.
    AsBefore,
    Unknown,
    Broken {
        dimension: usize,
    },
}

/// A meeting with one origin for each array.
struct Case<'c, 's> {
    comparer: &'c ShapeComparer<'c, 's>,
    meeting: &'c Meeting<'c, 's>,
    /// The old and the new shape of each party.
    histories: [[&'c Shape<'s>; 2]; 2],
}

impl<'s> Case<'_, 's> {
    fn outcome(&self) -> Outcome {
        let [first, second] = &self.meeting.parties;
        let axes = first.axes.iter().zip(&second.axes).enumerate();
        axes.map(|(dimension, axes)| self.outcome_in(dimension, axes.into())).max().unwrap_or(Outcome::Kept)
    }

    fn outcome_in(&self, dimension: usize, axes: [&AxisChange; 2]) -> Outcome {
        let old_dimension = axes[0].old_position;
        let dummy_bounds = self.meeting.parties[1].dummy.and_then(|dummy| dummy.bounds.get(dimension));
        let start = old_dimension.map_or(Relation::Equal, |old| self.movement_of_start([old, dimension], axes));
        // If the bounds cannot be compared, it is enough that both arrays have gained or lost the same elements.
        let by_growth = if axes[0].grows_like(axes[1]) { Outcome::AsBefore } else { Outcome::Unknown };
        let by_start = match start {
            Relation::Equal => Outcome::Kept,
            Relation::Unknown => by_growth,
            Relation::Greater | Relation::Less | Relation::Unrelated => Outcome::Unknown,
        };
        let broken = Outcome::Broken { dimension };

        let Some(new) = self.extent_difference(New, dimension) else {
            return if start.is_different() && self.expects_old_start(dummy_bounds) { broken } else { by_start };
        };
        // Arrays that agreed must agree in a new dimension too.
        let old = old_dimension.and_then(|old| self.extent_difference(Old, old)).unwrap_or_default();
        let is_last_of_dummy = dummy_bounds.is_some() && dimension + 1 == self.meeting.parties[1].axes.len();
        match self.new_extents([&old, &new]) {
            // The arrays differed, and one has caught up with the other.
            Relation::Equal if self.relation(Old, &old).is_different() => Outcome::Kept,
            Relation::Equal => by_start,
            Relation::Unknown if self.change_of([&old, &new]).as_ref().is_some_and(is_zero) => {
                by_start.max(Outcome::AsBefore)
            }
            Relation::Unknown => by_growth,
            // Further elements at the very end of an actual argument move no other.
            Relation::Greater if is_last_of_dummy && !start.is_different() && !self.is_halo(&new, dimension) => {
                by_start
            }
            Relation::Unrelated if is_last_of_dummy && !start.is_different() => Outcome::Unknown,
            _ if self.may_be_guarded(&new) => Outcome::Unknown,
            Relation::Greater | Relation::Less | Relation::Unrelated => broken,
        }
    }

    /// Compares the new extents, given their difference in each version. They count as different only if they agreed.
    fn new_extents(&self, differences @ [old, new]: [&TextualSum; 2]) -> Relation {
        let relation = self.relation(New, new);
        let old_relation = self.relation(Old, old);
        if relation == Relation::Equal || old_relation == Relation::Equal {
            return relation;
        }

        // `allocate(a(n))` in one procedure and `x(m)` in another agreed if the old program was right. Each bound then
        // has a counterpart, and the equation still holds unless one of them was edited.
        let pairs_names =
            old.constant_term() == 0 && old.terms().map(|(_, factor)| i128::from(factor)).sum::<i128>() == 0;
        match self.change_of(differences) {
            Some(change) if pairs_names && !old_relation.is_different() && !self.is_edited(old) => {
                self.relation(New, &change)
            }
            _ => Relation::Unknown,
        }
    }

    /// Finds whether the first elements of the two arrays are still those that corresponded to each other.
    fn movement_of_start(&self, dimensions: [usize; 2], axes: [&AxisChange; 2]) -> Relation {
        if !self.meeting.has_changed_layout {
            return Relation::Equal;
        }
        let [Some(old), Some(new)] = [Old, New].map(|side| self.start_difference(side, dimensions[side])) else {
            return Relation::Unknown;
        };
        let old_number = old.as_constant().or_else(|| self.comparer.sizes(Old).constant(&old, &self.context(Old)));
        if old_number == Some(0) && self.relation(New, &new) == Relation::Equal {
            return Relation::Equal;
        }
        // From `a(1:n)` to `a(is:ie)`, the first element may well be the same.
        if axes.iter().any(|axis| axis.bounds.is_ambiguous) {
            return Relation::Unknown;
        }

        let unshifted = minus(&new, &minus(&axes[0].bounds.shift, &axes[1].bounds.shift));
        let old = old_number.map_or(old, TextualSum::constant);
        self.change_of([&old, &unshifted]).map_or(Relation::Unknown, |change| self.relation(New, &change))
    }

    /// Returns whether half of the `surplus` elements of the first array are below the bounds of the second, as for
    /// `a(1-h:n+h)` and `x(n)`.
    fn is_halo(&self, surplus: &TextualSum, dimension: usize) -> bool {
        self.start_difference(New, dimension).is_some_and(|start| is_zero(&plus_scaled(surplus, 2, &start)))
    }

    /// Returns whether a dummy array without an upper bound still expects the first element that it used to get.
    fn expects_old_start(&self, bounds: Option<&SymbolicSubscript>) -> bool {
        let [old, new] = self.meeting.sites.map(|site| &site.array_use.call_arguments);
        match bounds {
            Some(SymbolicSubscript::Section(Some(_), ..) | SymbolicSubscript::Star(Some(_))) => true,
            // `call clear(a, n+2)` may be meant to include the new halo.
            Some(SymbolicSubscript::Star(None)) => old == new,
            // `x(:)` may be meant for any number of elements.
            _ => false,
        }
    }

    /// Returns the increase of a difference. It is unknown if `size(a,1)` or its like stands for an unknown bound.
    fn change_of(&self, [old, new]: [&TextualSum; 2]) -> Option<TextualSum> {
        if names_in_sum(old).chain(names_in_sum(new)).any(is_inquiry) {
            return None;
        }
        Some(minus(new, &self.meeting.loop_change.expected_index(old, &TextualSum::default())))
    }

    fn is_edited(&self, sum: &TextualSum) -> bool {
        let names = Vec::from_iter(names_in_sum(sum));
        self.context(New).units.iter().any(|unit| self.comparer.edits.may_change(unit, &names))
    }

    /// Returns whether a new condition may make a difference 0, as in `if (halo == 0) call copy(a, n)`.
    fn may_be_guarded(&self, difference: &TextualSum) -> bool {
        let [old, new] = self.meeting.sites;
        let is_named = |tested: &str| names_in_sum(difference).any(|name| name == tested);
        let mut targets = new.unit.definitions.iter().map(|definition| &definition.target);
        new.statement().blocks.0.len() > old.statement().blocks.0.len()
            && targets.any(|target| matches!(target, Target::Tested(tested) if is_named(tested)))
    }

    /// Returns whether this case matters although the arrays agree in another.
    fn has_suspect_allocation(&self) -> bool {
        // The allocations of two arrays may be chosen by one condition, so that only some of the cases occur.
        let parties = self.meeting.parties.iter().zip(self.histories);
        let varying = Vec::from_iter(parties.filter(|(party, _)| party.shapes[New].len() > 1));
        let [(_, [Shape { origin: Some(old), .. }, Shape { origin: Some(new), .. }])] = varying[..] else {
            return false;
        };
        new.leads_to_use || is_left_behind([old, new])
    }

    /// Counts the dimensions whose extents are not known to be equal.
    fn unequal_extents(&self, side: Side) -> usize {
        let [rank, other_rank] = self.shapes(side).map(|shape| shape.dimensions.len());
        let is_equal = |difference: TextualSum| self.relation(side, &difference) == Relation::Equal;
        (0..rank.max(other_rank))
            .filter(|&dimension| !self.extent_difference(side, dimension).is_some_and(is_equal))
            .count()
    }

    fn evidence(&self) -> Vec<(Provenance, String)> {
        let mut evidence = Vec::new();
        for (party, shape) in self.meeting.parties.iter().zip(self.shapes(New)) {
            let Some(Origin { location, bounds, .. }) = &shape.origin else { continue };
            let context = if party.dummy.is_some() { " in this call" } else { "" };
            let label = format!("'{}' has the bounds {}{context}", party.name, subscripts_text(Some(bounds)));
            evidence.push((Provenance::clone(location), label));
        }
        evidence
    }

    fn shapes(&self, side: Side) -> [&Shape<'s>; 2] {
        self.histories.map(|history| history[side])
    }

    fn extent_difference(&self, side: Side, dimension: usize) -> Option<TextualSum> {
        let [left, right] = self.shapes(side).map(|shape| shape.dimensions.get(dimension)?.extent.as_ref());
        Some(self.difference(side, left?, right?))
    }

    fn start_difference(&self, side: Side, dimension: usize) -> Option<TextualSum> {
        let [left, right] = self.shapes(side).map(|shape| shape.dimensions.get(dimension));
        Some(self.difference(side, &left?.first, &right?.first))
    }

    /// Subtracts two bounds, with the values of the inquiries about the two arrays: `call f(a, size(a,1))`.
    fn difference(&self, side: Side, left: &TextualSum, right: &TextualSum) -> TextualSum {
        let shapes = self.shapes(side);
        substituted(&minus(left, right), &|atom| shapes.iter().find_map(|shape| shape.inquiries.get(atom).cloned()))
    }

    fn relation(&self, side: Side, difference: &TextualSum) -> Relation {
        if is_zero(difference) {
            return Relation::Equal;
        }
        self.comparer.sizes(side).relation(difference, &self.context(side))
    }

    fn context(&self, side: Side) -> SizeContext<'s> {
        let mut context = SizeContext { units: vec![self.meeting.sites[side].unit], ..SizeContext::default() };
        for origin in self.shapes(side).into_iter().flat_map(|shape| &shape.origin) {
            context.units.push(origin.unit);
            context.bounds.push(origin.bounds.clone());
        }
        context
    }
}

/// Returns whether an allocation keeps its bounds, although most of those with the same bounds in its procedure have
/// changed.
fn is_left_behind([old, new]: [&Origin<'_>; 2]) -> bool {
    let count = |unit| allocations(unit).filter(|&(_, bounds)| *bounds == *old.bounds).count();
    old.bounds == new.bounds && 2 * count(new.unit) < count(old.unit)
}
