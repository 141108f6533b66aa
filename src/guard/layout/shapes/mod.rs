//! The change in the shape of a whole array or a section, and whether its consumer accepts the new shape.
//!
//! Right subscripts are not enough: `a(:,:,k)` may have another order of elements, and `a(:)` a new halo. Only the
//! *consumers* listed here (the operations, intrinsics or I/O that get the value) are known not to mind.
//!
//! [`agreement`] compares two arrays that meet. [`assumed_shapes`] and [`callers`] look at the other side of a call,
//! and [`scalars`] at the variables whose rank was or has become 0.

pub(crate) mod agreement;
pub(crate) mod assumed_shapes;
pub(crate) mod callers;
pub(crate) mod scalars;

use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass, ResultShape};

use super::array_report::{Doubt, UseClass};
use super::repair::Replacement;
use super::subscripts::{UsePair, UseVerdict};
use crate::align::dimensions::{BoundsChange, Growth, LayoutChange};
use crate::message::{message, quoted};
use crate::snapshot::affine::{SymbolicSubscript, SymbolicSum, is_inquiry, is_negative, is_status_test, is_zero};
use crate::snapshot::{ArrayUse, UseKind};

/// The change in one dimension of an array value.
#[derive(Clone)]
pub(crate) struct AxisChange {
    /// The position of the dimension in the old value, or `None` if it is new.
    pub old_position: Option<usize>,
    /// The elements that the dimension gained, or `None` if that is unknown.
    pub growth: Option<Growth>,
    /// The increase of the lower bound of a whole array. A section always starts at 1.
    pub shift: SymbolicSum,
    /// The change of the array's bounds in this dimension.
    pub bounds: BoundsChange,
}

impl AxisChange {
    pub(super) fn is_resized(&self) -> bool {
        self.growth != Some(Growth::default())
    }

    /// Returns whether the first element is known to be the old one, with its old index.
    fn keeps_start(&self) -> bool {
        is_zero(&self.bounds.shift) && self.growth.as_ref().is_some_and(|[below, _]| is_zero(below))
    }

    /// Returns whether two dimensions are known to have gained or lost the same elements.
    pub(super) fn grows_like(&self, other: &AxisChange) -> bool {
        self.growth.is_some() && self.growth == other.growth
    }
}

/// The change in the dimensions that a use spans. For example, `a(:,j,:)` spans dimensions 1 and 3.
pub(crate) struct ShapeChange {
    pub axes: Vec<AxisChange>,
    /// The number of dimensions that the old use spanned.
    pub old_rank: usize,
    /// Whether it spanned a removed dimension that may have had several elements.
    loses_slices: bool,
}

impl ShapeChange {
    /// Compares two uses, up to their ranks: a use in a namelist or an initialisation claims to span 16 dimensions.
    pub(super) fn new(pair: UsePair<'_>) -> Self {
        let UsePair { old, new, layout, .. } = pair;
        let old_dimensions = Vec::from_iter(old.axes().into_iter().filter(|&dimension| dimension < layout.old_rank));
        let axis = |dimension: usize| {
            let old_dimension = layout.old_dimensions[dimension];
            let change = &layout.bounds[dimension];
            let is_whole = new.subscripts.is_none() || pair.is_bounds();
            // Bounds grow with the array, and a value only if it is or meets a resized array. A new axis has no growth.
            let growth = match old_dimension {
                Some(_) if pair.is_bounds() => Some(change.growth.clone()),
                Some(_) if pair.may_resize => pair.growth(dimension),
                _ => Some(Growth::default()),
            };
            AxisChange {
                old_position: old_dimensions.iter().position(|&spanned| Some(spanned) == old_dimension),
                growth,
                shift: if is_whole { change.shift.clone() } else { SymbolicSum::default() },
                bounds: change.clone(),
            }
        };
        let axes = new.axes().into_iter().filter(|&dimension| dimension < layout.rank()).map(axis).collect();
        let loses_slices = layout.loses_slices && layout.dropped_dimensions().iter().any(|&lost| old.spans(lost));
        ShapeChange { axes, old_rank: old_dimensions.len(), loses_slices }
    }

    /// Returns the change that a stale use will have once its subscripts have moved.
    pub(super) fn after_repair(old: &ArrayUse, layout: &LayoutChange) -> Option<Self> {
        let values = old.subscripts.as_deref().and_then(|subscripts| layout.moved_subscripts(subscripts))?;
        let spanned = layout.common_dimensions().into_iter().filter(|&(dimension, _)| old.spans(dimension));
        let spanned_dimensions = spanned.map(|(_, dimension)| 1_u16.unbounded_shl(dimension as u32)).sum();
        let new = &ArrayUse { subscripts: Some(values.into()), spanned_dimensions, ..old.clone() };
        Some(ShapeChange::new(UsePair { may_resize: true, ..UsePair::in_same_loops(old, new, layout) }))
    }

    pub(super) fn of_array(layout: &LayoutChange) -> Self {
        let axes = layout.old_dimensions.iter().zip(&layout.bounds).map(|(&old_position, change)| AxisChange {
            old_position,
            growth: Some(change.growth.clone()),
            shift: change.shift.clone(),
            bounds: change.clone(),
        });
        ShapeChange { axes: axes.collect(), old_rank: layout.old_rank, loses_slices: layout.loses_slices }
    }

    /// Returns the layout of `b` in `b = value`, or `None` if the growth of a dimension is unknown.
    pub(super) fn layout(&self) -> Option<LayoutChange> {
        let bounds = self.axes.iter().map(|axis| {
            // `b` starts at 1. So it has no shift, and a new dimension `0:0` becomes `1:1`.
            let only_index = axis.bounds.only_index.map(|_| 1);
            Some(BoundsChange { growth: axis.growth.clone()?, only_index, ..BoundsChange::default() })
        });
        Some(LayoutChange {
            old_dimensions: self.old_positions().collect(),
            bounds: bounds.collect::<Option<_>>()?,
            old_rank: self.old_rank,
            loses_slices: self.loses_slices,
            is_known: true,
        })
    }

    /// Returns the layout of an array that takes the bounds of this whole array, as in `p => a`.
    pub(super) fn layout_with_bounds(&self) -> Option<LayoutChange> {
        let mut layout = self.layout()?;
        for (change, axis) in layout.bounds.iter_mut().zip(&self.axes) {
            (change.shift, change.only_index) = (axis.shift.clone(), axis.bounds.only_index);
        }
        Some(layout)
    }

    pub(super) fn old_positions(&self) -> impl Iterator<Item = Option<usize>> {
        self.axes.iter().map(|axis| axis.old_position)
    }

    /// Returns whether the value has another shape, or another order of elements.
    pub(super) fn is_changed(&self) -> bool {
        self.is_resized() || !self.old_positions().eq((0..self.old_rank).map(Some))
    }

    /// Returns whether the value has its old elements in their old order. Only dimensions of one element came or went.
    pub(super) fn keeps_sequence(&self) -> bool {
        self.has_same_elements() && self.old_positions().flatten().is_sorted()
    }

    /// Returns whether the first index of a whole array is another in some dimension.
    pub(super) fn has_other_start(&self) -> bool {
        self.is_shifted() || self.axes.iter().any(|axis| !is_zero(&axis.bounds.growth[0]))
    }

    pub(super) fn is_shifted(&self) -> bool {
        self.axes.iter().any(|axis| !is_zero(&axis.shift))
    }

    pub(super) fn may_gain_elements(&self) -> bool {
        let may_gain = |growth: &Growth| growth.iter().any(|gain| !is_zero(gain) && !is_negative(gain));
        self.axes.iter().any(|axis| axis.growth.as_ref().is_some_and(may_gain))
    }

    fn is_resized(&self) -> bool {
        self.axes.iter().any(AxisChange::is_resized)
    }

    /// Returns whether each remaining element has the same position in each dimension.
    pub(super) fn keeps_positions(&self) -> bool {
        let keeps_lower_end = |axis: &AxisChange| axis.growth.as_ref().is_some_and(|[below, _]| is_zero(below));
        self.old_positions().eq((0..self.old_rank).map(Some)) && self.axes.iter().all(keeps_lower_end)
    }

    /// Returns whether the value has the same elements, in any order.
    fn has_same_elements(&self) -> bool {
        let is_kept = |axis: &AxisChange| axis.old_position.is_some() || axis.bounds.only_index.is_some();
        !self.is_resized() && !self.loses_slices && self.axes.iter().all(is_kept)
    }

    /// Checks a use against its consumer, or returns `None` if that is a procedure and not intrinsic. `opens_loop`
    /// holds in a loop header. Operands and allocations pass here, because `agreement` compares their shapes.
    pub(super) fn consumer_verdict(&self, old: &ArrayUse, new: &ArrayUse, opens_loop: bool) -> Option<UseVerdict> {
        let text = new.text();
        let other_elements = "a different number or order of elements";
        let message = match &new.role {
            UseKind::Unparsed => message!("This statement mentions ", quoted(&text), " but could not be parsed"),
            UseKind::Sequence if new.operands.shares_bounds && self.is_shifted() => {
                message!(quoted(&text), " may pass its shifted bounds to a component")
            }
            UseKind::Namelist if self.is_shifted() => {
                message!("The subscripts of ", quoted(&text), " in namelist input now select other elements")
            }
            UseKind::Argument(_, Some(_)) => return None,
            // A loop up to the size follows an array that only grows or shrinks at its upper end.
            UseKind::Argument(name, _) | UseKind::Inquiry(name, _)
                if opens_loop && name.text() == "size" && new.role == old.role && self.keeps_positions() =>
            {
                return Some(UseVerdict::up_to_date());
            }
            _ if self.is_changed() && new.operands.has_unknown_shape && new.role != UseKind::Reshape => {
                let message = message!(quoted(&text), " is combined with a value that may still have the old shape");
                return Some(UseVerdict::not_compared(Doubt::Shapes, message));
            }
            UseKind::Inquiry(name, dimension) => {
                return Some(self.dimension_verdict(old, new, name.text(), *dimension));
            }
            UseKind::Argument(name, _) => {
                // In `associated(p, a(:,2))`, the section must have the elements of the pointer.
                let is_target = name.text() == "associated" && new.subscripts.is_some() && self.is_resized();
                let is_accepted = !is_target
                    && intrinsics::procedure(name.text()).is_some_and(|function| self.is_accepted_by(function));
                return Some(intrinsic_verdict(is_accepted, new, name.text()));
            }
            // The target in `p => f()` is not a use, so its bounds are unknown.
            UseKind::Write
                if new.operands.is_association && new.operands.has_unknown_shape && self.has_other_start() =>
            {
                let message = message!(quoted(&text), " may get its bounds from an array with unshifted indices");
                return Some(UseVerdict::not_compared(Doubt::SharedBounds, message));
            }
            _ if !self.is_changed() => return Some(UseVerdict::up_to_date()),
            UseKind::InputOutput if self.keeps_sequence() => {
                return Some(UseVerdict::up_to_date());
            }
            UseKind::InputOutput | UseKind::Namelist => {
                message!("I/O of ", quoted(&text), " now transfers ", other_elements)
            }
            UseKind::Data => message!("The initialisation of ", quoted(&text), " now fills ", other_elements),
            // The bounds of the pointer are compared with its target.
            UseKind::Sequence if new.operands.is_remapping => return Some(UseVerdict::up_to_date()),
            UseKind::Sequence => message!(quoted(&text), " now supplies ", other_elements),
            UseKind::Read | UseKind::Write if self.has_moved_stride(new) => {
                message!("The stride of ", quoted(&text), " may now select other elements")
            }
            // An EQUIVALENCE is affected only if elements move, which the caller has tested.
            UseKind::Read | UseKind::Write | UseKind::Allocate | UseKind::Reshape | UseKind::Equivalence => {
                return Some(UseVerdict::up_to_date());
            }
        };
        Some(UseVerdict::not_compared(Doubt::Elements, message))
    }

    /// Returns whether a section with a stride, such as `a(::2)`, may start or end at another element.
    fn has_moved_stride(&self, array_use: &ArrayUse) -> bool {
        let mut subscripts = array_use.subscript_list().iter();
        subscripts.any(|subscript| matches!(subscript, SymbolicSubscript::Section(.., Some(_))))
            && self.axes.iter().any(|axis| axis.growth.is_none())
    }

    /// Returns whether an intrinsic procedure without DIM gives the same result, or one that fits the new array.
    fn is_accepted_by(&self, function: &Intrinsic) -> bool {
        match (function.name, function.shape) {
            ("lbound" | "ubound", _) => !self.is_changed() && !self.is_shifted(),
            ("size", _) => self.has_same_elements(),
            (name, _) if is_status_test(name) => true,
            (_, ResultShape::Reduction) => self.has_same_elements(),
            _ => function.class == IntrinsicClass::TypeInquiry || !self.is_changed(),
        }
    }

    /// Classifies a use such as `size(a, 2)`, which a swap must turn into `size(a, 1)`, by its dimension and result.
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
        let subject = message!("This refers to dimension ", dimension, " of ", quoted(&text));
        let stale = |fate: String| UseVerdict::new(UseClass::Stale, message!(subject, ", which ", fate));
        let axis = match expected {
            Some(position) if position + 1 == dimension as usize => &self.axes[position],
            Some(position) if dimension == *old_dimension => {
                // The result of `sum(a, 2)` has another rank if `a` has.
                let is_enough = is_inquiry(name) || self.axes.len() == self.old_rank;
                let dimension = Some(position as u32 + 1);
                let repair = is_enough.then(|| Replacement { dimension, ..Replacement::default() });
                return UseVerdict { repair, ..stale(format!("is now dimension {}", position + 1)) };
            }
            None if dimension == *old_dimension && old_position < self.old_rank => {
                return stale("was removed".to_owned());
            }
            // The number was beyond the old rank already, so it does not identify a dimension.
            None if dimension == *old_dimension => return intrinsic_verdict(!self.is_changed(), new, name),
            _ => {
                let message = message!(subject, ", but referred to dimension ", old_dimension, " before");
                return UseVerdict::new(UseClass::UnexplainedChange, message);
            }
        };

        // The right dimension is named. The result of `sum(a, 2)` also depends on the order of the other dimensions.
        let other_positions = self.old_positions().filter(|&position| position != Some(old_position));
        let is_accepted = match function.shape {
            ResultShape::Bounds => !axis.is_resized() && is_zero(&axis.shift),
            ResultShape::Scalar | ResultShape::Shifted => !axis.is_resized(),
            _ => self.has_same_elements() && self.axes.len() == self.old_rank && other_positions.is_sorted(),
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
    let message = message!(quoted(&text), " is passed to ", name, ", which may depend on the old layout");
    UseVerdict::not_compared(Doubt::Intrinsic, message)
}
