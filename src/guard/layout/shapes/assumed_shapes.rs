//! Shows that a procedure does not depend on an extent of its assumed-shape dummy array.

use camfort_project::workspace::Side::New;
use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use camfort_syntax::intrinsics::{self, IntrinsicClass};

use crate::layout::calls::ProceduresByName;
use crate::layout::procedures::Dummy;
use crate::snapshot::affine::{SymbolicSubscript, designators_in_list};
use crate::snapshot::{ArrayUse, DeclarationKind, Site, UseKind};

/// The maximum number of further procedures through which a dummy array is followed.
const MAX_CALL_DEPTH: Cutoff = Cutoff::new(3, "calls that pass on an assumed-shape array");

/// A dimension of an actual argument that has another upper end.
pub(crate) struct NewExtent<'a, 's> {
    pub calls: &'a ProceduresByName<'a, 's>,
    /// The dimension, from 0.
    pub dimension: usize,
    /// Whether all old elements are known to remain.
    pub only_grows: bool,
    /// Whether the further elements hold values of the caller, which must not be overwritten.
    pub has_other_values: bool,
    /// The actual argument, if it is a whole array.
    pub actual: Option<&'a EntityId>,
}

impl<'s> NewExtent<'_, 's> {
    /// Returns whether no use of a dummy array can notice the extent.
    pub(crate) fn is_ignored_by(&self, dummy: Dummy<'s>) -> bool {
        self.is_ignored_at_depth(dummy, 0)
    }

    fn is_ignored_at_depth(&self, (callee, dummy): Dummy<'s>, depth: usize) -> bool {
        let Some(units) = self.calls.units_of(callee) else { return false };
        // In an unchanged file, only a procedure that gets a changed array is sure to have all its uses recorded.
        let is_recorded = depth == 0 || units[0].footprints.is_some();
        if dummy.kind != DeclarationKind::AssumedShape || !is_recorded || MAX_CALL_DEPTH.is_exceeded_by(depth) {
            return false;
        }

        for unit in units {
            // A mention, as in a directive, is not among the uses, and may depend on the extent.
            if unit.mentions.iter().any(|mention| mention.name.written.borrowed() == (&dummy.array).into()) {
                return false;
            }
            let mut sites = unit.sites().filter(|site| site.array_use.array == dummy.array);
            if !sites.all(|site| self.is_ignored_by_use(site, depth)) {
                return false;
            }
        }
        true
    }

    /// Returns whether a dummy array declares exactly the new bounds of the actual argument, in the same variables.
    fn is_needed_by(&self, (callee, dummy): Dummy<'s>) -> bool {
        let changes = self.calls.changes;
        let Some(actual) = self.actual.filter(|actual| changes.has_unique_bounds(actual)) else { return false };
        let owners = changes.size_context(actual, New, None).units;
        let is_shared = |size| owners.iter().all(|owner| changes.sizes(New).is_shared(size, [callee, owner]));
        changes.bounds(actual).is_some_and(|[_, bounds]| *bounds == *dummy.bounds)
            && designators_in_list(&dummy.bounds).all(is_shared)
    }

    fn is_ignored_by_use(&self, site: Site<'_, '_>, depth: usize) -> bool {
        let array_use = site.array_use;
        let mut operands = site.statement().operands_with(array_use);
        let subscript = array_use.subscript_list().get(self.dimension);
        // `x(i)` and `x(:n)` select the same elements if the array only grows.
        if let Some(SymbolicSubscript::Index(_) | SymbolicSubscript::Section(_, Some(_), _)) = subscript {
            return self.only_grows;
        }

        // Dimension 2 of `x` is the first of the value `x(i,:)`.
        let Some(dimension) = array_use.axes().iter().position(|&axis| axis == self.dimension) else { return false };
        match &array_use.role {
            UseKind::Write if self.has_other_values => false,
            // `x = 2*x` gives each old element the same value as before.
            UseKind::Read | UseKind::Write => {
                let is_same = |other: &ArrayUse| {
                    other.array == array_use.array
                        && other.subscripts == array_use.subscripts
                        && other.axis_order == array_use.axis_order
                };
                !array_use.operands.has_unknown_shape && operands.all(is_same)
            }
            // `lbound(x)` does not depend on the extents, and `size(x,2)` does not depend on the first.
            UseKind::Inquiry(name, number) => {
                let is_constant = *number != 0;
                name.text() == "lbound" || array_use.is_inquiry() && is_constant && *number as usize != dimension + 1
            }
            UseKind::Argument(name, None) => {
                matches!(name.text(), "present" | "lbound")
                    || intrinsics::function(name.text()).is_some_and(|known| known.class == IntrinsicClass::TypeInquiry)
            }
            // `call f(x)` leaves the question to `f`, but in `call f(x+y)` the extent must match that of `y`.
            UseKind::Argument(_, Some(_)) => {
                let actual = if array_use.has_all_elements() { self.actual } else { None };
                let extent = NewExtent { dimension, actual, ..*self };
                let is_ignored = |dummy| extent.is_needed_by(dummy) || extent.is_ignored_at_depth(dummy, depth + 1);
                operands.next().is_none() && self.calls.dummy(site.unit, array_use).is_some_and(is_ignored)
            }
            _ => false,
        }
    }
}
