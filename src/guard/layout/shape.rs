//! The change in the shape of a whole array or a section, and whether its consumer accepts the new shape.
//!
//! Right subscripts are not enough: `a(:,:,k)` may have its elements in another order, and `a(:)` may have gained a
//! halo. Only the consumers that are listed here are known not to mind.

use camfort_syntax::intrinsics::{self, Intrinsic, IntrinsicClass, ResultShape};

use super::array_report::{Doubt, UseClass};
use super::subscripts::{UsePair, UseVerdict};
use crate::align::dimensions::{BoundsChange, Growth, LayoutChange};
use crate::message::{message, quoted};
use crate::snapshot::affine::{SymbolicSum, is_zero};
use crate::snapshot::{ArrayUse, UseKind};

/// The change in one dimension of an array value.
#[derive(Clone)]
pub(super) struct AxisChange {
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
    fn is_resized(&self) -> bool {
        self.growth != Some(Growth::default())
    }

    /// Returns whether two dimensions are known to have gained or lost the same elements.
    pub(super) fn grows_like(&self, other: &AxisChange) -> bool {
        self.growth.is_some() && self.growth == other.growth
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
                shift: if is_whole { change.shift.clone() } else { SymbolicSum::default() },
                bounds: change.clone(),
            }
        };
        let axes = (0..layout.rank()).filter(|&dimension| new.spans(dimension)).map(axis).collect();
        ShapeChange { axes, old_rank: old_dimensions.len() }
    }

    /// Returns the change of a whole array with some layout.
    pub(super) fn of_array(layout: &LayoutChange) -> Self {
        let axes = layout.old_dimensions.iter().zip(&layout.bounds).map(|(&old_position, change)| AxisChange {
            old_position,
            growth: Some(change.growth.clone()),
            shift: change.shift.clone(),
            bounds: change.clone(),
        });
        ShapeChange { axes: axes.collect(), old_rank: layout.old_rank }
    }

    /// Returns the layout of an array that takes the shape of this value, and gives each element its old indices.
    pub(super) fn layout(&self) -> Option<LayoutChange> {
        let bounds =
            self.axes.iter().map(|axis| Some(BoundsChange { growth: axis.growth.clone()?, ..BoundsChange::default() }));
        Some(LayoutChange {
            old_dimensions: self.old_positions().collect(),
            bounds: bounds.collect::<Option<_>>()?,
            old_rank: self.old_rank,
            is_known: true,
        })
    }

    /// Returns the layout of an array that takes the bounds of this whole array, as in `p => a`.
    pub(super) fn layout_with_bounds(&self) -> Option<LayoutChange> {
        let mut layout = self.layout()?;
        layout.bounds.iter_mut().zip(&self.axes).for_each(|(change, axis)| change.shift = axis.shift.clone());
        Some(layout)
    }

    /// Returns the layout of an array that numbers the elements of this value from 1, as in `p => a(:)`. A new halo
    /// would both shift and resize it, which is not a layout.
    pub(super) fn layout_from_one(&self) -> Option<LayoutChange> {
        self.layout().filter(|layout| layout.bounds.iter().all(|change| is_zero(&change.growth[0])))
    }

    /// Returns the old position of each dimension.
    pub(super) fn old_positions(&self) -> impl Iterator<Item = Option<usize>> {
        self.axes.iter().map(|axis| axis.old_position)
    }

    /// Returns whether the value has another number or order of elements.
    pub(super) fn is_changed(&self) -> bool {
        self.is_resized() || !self.old_positions().eq((0..self.old_rank).map(Some))
    }

    /// Returns whether the dimensions that remain are as before, and in their old order.
    pub(super) fn keeps_remaining_axes(&self) -> bool {
        !self.is_resized() && self.old_positions().flatten().is_sorted()
    }

    pub(super) fn is_shifted(&self) -> bool {
        self.axes.iter().any(|axis| !is_zero(&axis.shift))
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
        !self.is_resized()
            && self.old_positions().flatten().count() == self.old_rank
            && self.axes.len() == self.old_rank
    }

    /// Checks a use against its consumer. Returns `None` for the argument of a procedure that is not intrinsic.
    /// `opens_loop` says whether the use is in the header of a loop.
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
                if opens_loop && &**name == "size" && new.role == old.role && self.keeps_positions() =>
            {
                return Some(UseVerdict::up_to_date());
            }
            _ if self.is_changed() && new.operands.has_unknown_shape && new.role != UseKind::Reshape => {
                let message = message!(quoted(&text), " is combined with a value that may still have the old shape");
                return Some(UseVerdict::not_compared(Doubt::Shapes, message));
            }
            UseKind::Inquiry(name, dimension) => return Some(self.dimension_verdict(old, new, name, *dimension)),
            UseKind::Argument(name, _) => {
                let is_accepted = intrinsics::procedure(name).is_some_and(|function| self.is_accepted_by(function));
                return Some(intrinsic_verdict(is_accepted, new, name));
            }
            _ if !self.is_changed() => return Some(UseVerdict::up_to_date()),
            UseKind::InputOutput | UseKind::Namelist => {
                message!("I/O of ", quoted(&text), " now transfers ", other_elements)
            }
            UseKind::Data => message!("The initialisation of ", quoted(&text), " now fills ", other_elements),
            UseKind::Sequence | UseKind::Equivalence => message!(quoted(&text), " now supplies ", other_elements),
            UseKind::Read | UseKind::Write | UseKind::Allocate | UseKind::Reshape => {
                return Some(UseVerdict::up_to_date());
            }
        };
        Some(UseVerdict::not_compared(Doubt::Elements, message))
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
            UseVerdict::new(
                UseClass::Stale,
                message!("This refers to dimension ", dimension, " of ", quoted(&text), ", which ", fate),
            )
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
                let message = message!(
                    "This refers to dimension ",
                    dimension,
                    " of ",
                    quoted(&text),
                    ", but referred to dimension ",
                    old_dimension,
                    " before"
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
    UseVerdict::not_compared(
        Doubt::Intrinsic,
        message!(quoted(&text), " is passed to ", name, ", which may depend on the old layout"),
    )
}
