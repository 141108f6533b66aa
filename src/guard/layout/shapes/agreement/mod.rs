//! Checks that two arrays whose shapes agreed still agree.
//!
//! Two arrays *meet* as operands, or as an actual and a dummy argument. Their extents are subtracted within each
//! version, so that it does not matter which edit changed them: a declaration, a section or an argument. [`shapes`]
//! finds the extents that each array may have, [`case`] compares one choice of them, and `changes::sizes` decides
//! whether a difference is 0.
//!
//! Entry point: [`ShapeComparer::compare`]; result: [`Agreement`].

mod case;
mod shapes;

use std::cell::OnceCell;

use camfort_project::workspace::Side::{self, New, Old};

use self::case::{Case, Outcome};
use self::shapes::{Dimension, Shape, Shapes, in_terms_of_caller};
use super::{AxisChange, ShapeChange};
use crate::influence::Influence;
use crate::layout::ChangedArrays;
use crate::layout::changes::sizes::SizeContext;
use crate::layout::procedures::Dummy;
use crate::layout::subscripts::LoopChange;
use crate::message::Message;
use crate::snapshot::footprints::substituted;
use crate::snapshot::{Provenance, Site};

pub(crate) enum Agreement {
    Kept,
    /// The shapes may differ, or other elements are now combined.
    Unknown,
    Broken {
        /// The dimension of the values, from 0.
        dimension: usize,
        /// The declarations or allocations of the two arrays, each with a label that gives its bounds.
        evidence: Vec<(Provenance, Message)>,
    },
}

/// One of two arrays that meet.
pub(crate) struct Party<'s> {
    name: String,
    /// The shapes that it may have in each version.
    shapes: [Vec<Shape<'s>>; 2],
    axes: Vec<AxisChange>,
    /// The new procedure and declaration, if this is a dummy array.
    dummy: Option<Dummy<'s>>,
}

impl<'s> Party<'s> {
    /// Describes a dummy array, given both versions of its procedure and its declaration, and of the actual argument.
    pub(crate) fn dummy(dummies: [Dummy<'s>; 2], calls: [Site<'s, '_>; 2], change: &ShapeChange) -> Self {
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
        Party { name: dummy.array.name().to_owned(), shapes, axes, dummy: Some(dummies[New]) }
    }

    /// Pairs the old and new shape of each origin: a declaration or allocation. If some came or went, any two may pair.
    fn histories(&self) -> Vec<[&Shape<'s>; 2]> {
        let [old, new] = &self.shapes;
        if old.len() == new.len() {
            return old.iter().zip(new).map(Into::into).collect();
        }
        old.iter().flat_map(|old| new.iter().map(move |new| [old, new])).collect()
    }
}

/// Two arrays that meet in a statement. Only the second can be a dummy array.
pub(crate) struct Meeting<'m, 's> {
    /// The old and the new version of the first array's use.
    pub sites: [Site<'s, 'm>; 2],
    pub parties: [Party<'s>; 2],
    pub loop_change: &'m LoopChange,
    /// Whether the layout of either array changed. If not, a section may start elsewhere on purpose.
    pub has_changed_layout: bool,
}

/// Compares shapes in two versions. Most commits need no comparison, so the tables are built on first use.
pub(crate) struct ShapeComparer<'a, 's> {
    changes: &'a ChangedArrays<'s>,
    edits: &'a Influence,
    shapes: [OnceCell<Shapes<'s>>; 2],
}

impl<'a, 's> ShapeComparer<'a, 's> {
    pub(crate) fn new(changes: &'a ChangedArrays<'s>, edits: &'a Influence) -> Self {
        ShapeComparer { changes, edits, shapes: Default::default() }
    }

    fn shapes_at(&self, side: Side, site: Site<'s, '_>) -> Vec<Shape<'s>> {
        self.shapes[side].get_or_init(|| Shapes::new(self.changes.programs[side])).at(site, 0)
    }

    /// Returns whether a use of the new version certainly has some number of elements in its first dimension.
    pub(crate) fn has_length(&self, site: Site<'s, '_>, length: i64) -> bool {
        self.shapes_at(New, site).iter().all(|shape| {
            let units = [site.unit].into_iter().chain(shape.origin.iter().map(|origin| origin.unit));
            let Some(Dimension { extent: Some(extent), .. }) = shape.dimensions.first() else { return false };
            self.changes.sizes(New).constant(extent, &SizeContext::of_units(units)) == Some(length)
        })
    }

    /// Returns whether an actual argument is known to have another extent than the one that its dummy array used to
    /// declare in a dimension.
    pub(crate) fn differs_from_old_dummy(&self, meeting: &Meeting<'_, 's>, dimension: usize) -> bool {
        self.cases(meeting).iter().any(|case| case.differs_from_old_dummy(dimension))
    }

    /// Describes an operand or an actual argument, given its old and its new version.
    pub(crate) fn party(&self, sites: [Site<'s, '_>; 2], change: &ShapeChange) -> Party<'s> {
        let shapes = |side: Side| self.shapes_at(side, sites[side]);
        let name = sites[New].array_use.name.to_string();
        Party { name, shapes: [Old, New].map(shapes), axes: change.axes.clone(), dummy: None }
    }

    /// Returns whether all extents of two arrays are known to be equal in one version.
    pub(crate) fn fits(&self, meeting: &Meeting<'_, 's>, side: Side) -> bool {
        self.cases(meeting).iter().all(|case| case.fits(side))
    }

    /// Returns whether two arrays provably fit each other now, which could not be proved before.
    pub(crate) fn is_mended(&self, meeting: &Meeting<'_, 's>) -> bool {
        self.fits(meeting, New) && !self.fits(meeting, Old)
    }

    /// Returns whether more extents are known to be equal than before, so that the edit may be a mend.
    pub(crate) fn may_be_mended(&self, meeting: &Meeting<'_, 's>) -> bool {
        self.cases(meeting).iter().any(|case| case.equal_extents(New) > case.equal_extents(Old))
    }

    /// Returns whether two arrays are known to have had equal extents in a dimension in which one of them is resized.
    pub(crate) fn had_equal_end(&self, meeting: &Meeting<'_, 's>) -> bool {
        let [first, second] = &meeting.parties;
        let axes = first.axes.iter().zip(&second.axes).filter(|(left, right)| left.is_resized() || right.is_resized());
        let mut dimensions = axes.filter_map(|(left, right)| Some([left.old_position?, right.old_position?]));
        dimensions.any(|pair| self.cases(meeting).iter().any(|case| case.had_equal_extents(pair)))
    }

    /// Compares the shapes of two arrays whose dimensions correspond.
    pub(crate) fn compare(&self, meeting: &Meeting<'_, 's>) -> Agreement {
        let cases = self.cases(meeting);
        let outcomes = Vec::from_iter(cases.iter().map(Case::outcome));
        let is_ever_kept = outcomes.contains(&Outcome::Kept);

        let mut is_doubtful = !is_ever_kept && outcomes.contains(&Outcome::Unknown);
        for (case, outcome) in cases.iter().zip(outcomes) {
            let Outcome::Broken { dimension } = outcome else { continue };
            // If another allocation fits, this one may never reach the use. It is a doubt, unless it is suspect.
            if !is_ever_kept || case.has_suspect_allocation() {
                return Agreement::Broken { dimension, evidence: case.evidence() };
            }
            is_doubtful = true;
        }
        if is_doubtful { Agreement::Unknown } else { Agreement::Kept }
    }

    /// Returns whether some old dimensions of the first array are known to have had the extents of some of the second.
    pub(crate) fn had_equal_extents(&self, meeting: &Meeting<'_, 's>, [first, second]: [&[usize]; 2]) -> bool {
        let pairs = || first.iter().zip(second).map(|(&left, &right)| [left, right]);
        self.cases(meeting).iter().all(|case| pairs().all(|pair| case.had_equal_extents(pair)))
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
