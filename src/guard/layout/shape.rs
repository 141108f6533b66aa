//! The change in the shape of a whole array or a section, and whether its consumer accepts the new shape.
//!
//! Right subscripts are not enough: `a(:,:,k)` may have its elements in another order, and `a(:)` may have gained a
//! halo. Only the consumers that are listed here are known not to mind.

use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass, ResultShape};

use super::array_report::UseClass;
use super::subscripts::{UsePair, UseVerdict};
use crate::align::dimensions::Growth;
use crate::side::Side::{self, New, Old};
use crate::snapshot::affine::{SymbolicSubscript, TextualSum, is_zero, minus};
use crate::snapshot::{ArrayUse, UseKind};

/// The change in one dimension of an array value.
pub(super) struct AxisChange {
    /// The position of the dimension in the old value, or `None` if it is new.
    old_position: Option<usize>,
    /// The elements that the dimension gained, or `None` if that is unknown.
    pub growth: Option<Growth>,
    /// The increase of the lower bound of a whole array. A section always starts at 1.
    pub shift: TextualSum,
    /// The old and the new extent less 1, where they are known.
    extents: [Option<TextualSum>; 2],
}

impl AxisChange {
    /// Returns the numbers of elements that the dimension has gained at each end, if these are known constants.
    pub(super) fn constant_growth(&self) -> Option<[i64; 2]> {
        let [below, above] = self.growth.as_ref()?;
        Some([below.as_constant()?, above.as_constant()?])
    }

    fn is_resized(&self) -> bool {
        self.growth != Some(Growth::default())
    }

    /// Returns whether the same elements of two operands are still combined, and their extents still agree.
    fn conforms_to(&self, other: &AxisChange) -> bool {
        let has_same_extent = self.extents[1].is_some() && self.extents[1] == other.extents[1];
        let growths = self.growth.as_ref().zip(other.growth.as_ref());
        growths.is_some_and(|([below, above], [other_below, other_above])| {
            below == other_below && (above == other_above || has_same_extent)
        })
    }

    /// Returns whether two extents were equal, and now certainly differ.
    fn contradicts(&self, other: &AxisChange) -> bool {
        let distance = |side: Side| self.extents[side].as_ref()?.distance_from(other.extents[side].as_ref()?);
        distance(Old) == Some(0) && distance(New).is_some_and(|distance| distance != 0)
    }
}

/// The change in the dimensions that a use spans. For example, `a(:,j,:)` spans dimensions 1 and 3.
pub(super) struct ShapeChange {
    pub axes: Vec<AxisChange>,
    /// The number of dimensions that the old use spanned.
    pub old_rank: usize,
}

impl ShapeChange {
    pub(super) fn new(pair: UsePair<'_>) -> Self {
        let UsePair { old, new, layout, .. } = pair;
        let old_dimensions: Vec<usize> = (0..layout.old_rank).filter(|&dimension| old.spans(dimension)).collect();
        let extent = |array_use: &ArrayUse, side: Side, dimension: usize| {
            let subscripts = if pair.is_bounds() { None } else { array_use.subscripts.as_ref() };
            let subscript = subscripts.map_or(Some(&SymbolicSubscript::WHOLE), |subscripts| subscripts.get(dimension));
            let SymbolicSubscript::Section(first, last, None) = subscript? else { return None };
            let bounds = || pair.bounds?[side].get(dimension).filter(|bounds| bounds.upper().is_some());
            let last = last.as_ref().or_else(|| bounds()?.upper())?;
            let first = first.clone().or_else(|| Some(bounds()?.lower()))?;
            Some(minus(last, &first))
        };

        let axis = |dimension: usize| {
            let old_dimension = layout.old_dimensions[dimension];
            let change = &layout.bounds[dimension];
            let is_whole = new.subscripts.is_none() || pair.is_bounds();
            let growth = match old_dimension {
                Some(_) if pair.is_bounds() => Some(change.growth.clone()),
                Some(_) if pair.may_resize => pair.growth(dimension),
                _ => Some(Growth::default()),
            };
            AxisChange {
                old_position: old_dimensions.iter().position(|&spanned| Some(spanned) == old_dimension),
                growth,
                shift: if is_whole { change.shift.clone() } else { TextualSum::default() },
                extents: [old_dimension.and_then(|dimension| extent(old, Old, dimension)), extent(new, New, dimension)],
            }
        };
        let axes = (0..layout.rank()).filter(|&dimension| new.spans(dimension)).map(axis).collect();
        ShapeChange { axes, old_rank: old_dimensions.len() }
    }

    /// Returns the old position of each dimension.
    pub(super) fn old_positions(&self) -> impl Iterator<Item = Option<usize>> {
        self.axes.iter().map(|axis| axis.old_position)
    }

    /// Returns whether the value has another number or order of elements.
    pub(super) fn is_changed(&self) -> bool {
        self.is_resized() || !self.old_positions().eq((0..self.old_rank).map(Some))
    }

    /// Returns whether the old dimensions are all as before, and in their old order.
    pub(super) fn has_only_new_axes(&self) -> bool {
        !self.is_resized() && self.old_positions().flatten().eq(0..self.old_rank)
    }

    pub(super) fn is_shifted(&self) -> bool {
        self.axes.iter().any(|axis| !is_zero(&axis.shift))
    }

    fn is_resized(&self) -> bool {
        self.axes.iter().any(AxisChange::is_resized)
    }

    /// Returns whether each remaining element has the same position in each dimension.
    fn keeps_positions(&self) -> bool {
        let keeps_lower_end = |axis: &AxisChange| axis.growth.as_ref().is_some_and(|[below, _]| is_zero(below));
        self.old_positions().eq((0..self.old_rank).map(Some)) && self.axes.iter().all(keeps_lower_end)
    }

    /// Returns whether the value has the same elements, in any order.
    fn has_same_elements(&self) -> bool {
        !self.is_resized()
            && self.old_positions().flatten().count() == self.old_rank
            && self.axes.len() == self.old_rank
    }

    /// Checks that this use and another operand still conform. For example, `a = b` no longer conforms if only the
    /// dimensions of `a` were swapped.
    pub(super) fn conformity(&self, other: &ShapeChange, uses: [&ArrayUse; 2]) -> Option<UseVerdict> {
        let axes = || self.axes.iter().zip(&other.axes);
        let shares_bounds = uses[0].operands.shares_bounds;
        let (class, fault) = if !self.old_positions().eq(other.old_positions()) {
            (UseClass::Stale, "are combined element by element, but their dimensions no longer correspond")
        } else if !shares_bounds && axes().any(|(axis, other)| axis.contradicts(other)) {
            (UseClass::Stale, "are combined element by element, but their extents no longer match")
        } else if !axes().all(|(axis, other)| axis.conforms_to(other)) {
            (UseClass::NotCompared, "are combined element by element, but were not resized in the same way")
        } else if shares_bounds && axes().any(|(axis, other)| axis.shift != other.shift) {
            (UseClass::NotCompared, "may share their bounds, but only one of them is shifted")
        } else {
            return None;
        };
        Some(UseVerdict::new(class, format!("'{}' and '{}' {fault}", uses[0].text(), uses[1].text())))
    }

    /// Checks a use against its consumer. Returns `None` for the argument of a procedure that is not intrinsic.
    /// `opens_loop` says whether the use is in the header of a loop.
    pub(super) fn consumer_verdict(&self, old: &ArrayUse, new: &ArrayUse, opens_loop: bool) -> Option<UseVerdict> {
        let text = new.text();
        let other_elements = "a different number or order of elements";
        let message = match &new.role {
            UseKind::Unparsed => format!("This statement mentions '{text}' but could not be parsed"),
            UseKind::Sequence if new.operands.shares_bounds && self.is_shifted() => {
                format!("'{text}' may pass its shifted bounds to a component")
            }
            UseKind::Namelist if self.is_shifted() => {
                format!("The subscripts of '{text}' in namelist input now select other elements")
            }
            UseKind::Argument(_, Some(_)) => return None,
            // A loop up to the size follows an array that only grows or shrinks at its upper end.
            UseKind::Argument(name, _) | UseKind::Inquiry(name, _)
                if opens_loop && &**name == "size" && new.role == old.role && self.keeps_positions() =>
            {
                return Some(UseVerdict::up_to_date());
            }
            _ if self.is_changed() && new.operands.has_unknown_shape && new.role != UseKind::Reshape => {
                format!("'{text}' is combined with a value that may still have the old shape")
            }
            UseKind::Inquiry(name, dimension) => return Some(self.dimension_verdict(old, new, name, *dimension)),
            UseKind::Argument(name, _) => {
                let is_accepted = intrinsics::procedure(name).is_some_and(|function| self.is_accepted_by(function));
                return Some(intrinsic_verdict(is_accepted, new, name));
            }
            _ if !self.is_changed() => return Some(UseVerdict::up_to_date()),
            UseKind::InputOutput | UseKind::Namelist => format!("I/O of '{text}' now transfers {other_elements}"),
            UseKind::Data => format!("The initialisation of '{text}' now fills {other_elements}"),
            UseKind::Sequence | UseKind::Equivalence => format!("'{text}' now supplies {other_elements}"),
            UseKind::Read | UseKind::Write | UseKind::Allocate | UseKind::Reshape => {
                return Some(UseVerdict::up_to_date());
            }
        };
        Some(UseVerdict::not_compared(message))
    }

    /// Returns whether an intrinsic procedure without DIM gives the same result, or one that fits the new array.
    fn is_accepted_by(&self, function: &Intrinsic) -> bool {
        match (function.name, function.shape) {
            ("lbound" | "ubound", _) => !self.is_changed() && !self.is_shifted(),
            ("size", _) => self.axes.len() == self.old_rank && !self.is_resized(),
            ("allocated" | "associated" | "present", _) => true,
            (_, ResultShape::Reduction) => self.has_same_elements(),
            _ => function.class == IntrinsicClass::TypeInquiry || !self.is_changed(),
        }
    }

    /// Classifies a use such as `size(a, 2)` by the dimension that it names, and by the shape of the result.
    fn dimension_verdict(&self, old: &ArrayUse, new: &ArrayUse, name: &str, dimension: u32) -> UseVerdict {
        // The dimension is 0 if it is not a constant, as in `size(a, k)`.
        let (UseKind::Inquiry(_, old_dimension @ 1..), 1.., Some(function)) =
            (&old.role, dimension, intrinsics::function(name))
        else {
            let may_differ = self.is_changed() || self.is_shifted() && name.ends_with("bound");
            return intrinsic_verdict(!may_differ, new, name);
        };

        let old_position = *old_dimension as usize - 1;
        let text = new.text();
        let expected = self.old_positions().position(|position| position == Some(old_position));
        let stale = |fate: String| {
            UseVerdict::new(UseClass::Stale, format!("This refers to dimension {dimension} of '{text}', which {fate}"))
        };
        let axis = match expected {
            Some(position) if position + 1 == dimension as usize => &self.axes[position],
            Some(position) if dimension == *old_dimension => {
                return stale(format!("is now dimension {}", position + 1));
            }
            None if dimension == *old_dimension && old_position < self.old_rank => {
                return stale("was removed".to_owned());
            }
            None if dimension == *old_dimension => return intrinsic_verdict(!self.is_changed(), new, name),
            _ => {
                let message = format!(
                    "This refers to dimension {dimension} of '{text}', but referred to dimension {old_dimension} before"
                );
                return UseVerdict::new(UseClass::UnexplainedChange, message);
            }
        };

        // The right dimension is named. The result of `sum(a, 2)` also depends on the order of the other dimensions.
        let other_positions = self.old_positions().filter(|&position| position != Some(old_position));
        let is_accepted = match function.shape {
            ResultShape::Bounds => !axis.is_resized() && is_zero(&axis.shift),
            ResultShape::Scalar | ResultShape::Shifted => !axis.is_resized(),
            _ => self.has_same_elements() && other_positions.is_sorted(),
        };
        intrinsic_verdict(is_accepted, new, name)
    }
}

fn intrinsic_verdict(is_accepted: bool, array_use: &ArrayUse, name: &str) -> UseVerdict {
    if is_accepted {
        return UseVerdict::up_to_date();
    }
    let text = array_use.text();
    let name = name.to_uppercase();
    UseVerdict::not_compared(format!("'{text}' is passed to {name}, which may depend on the old layout"))
}
