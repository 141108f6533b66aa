//! Derives the bounds of an ALLOCATABLE or POINTER array from all statements that may change them.

use camfort_semantics::identity::EntityId;
use camfort_source::limits::Cutoff;
use rustc_hash::{FxHashMap, FxHashSet};

use std::sync::Arc;

use super::record::{BoundsChange, DefiningExpression, Place, Subject};
use super::search::{Found, Node, Search, dummies_for, may_be_in_project};
use super::size::{KnownExtents, SizeOperand, SizeSum, bounds_distance, replace_operands};
use super::{Answer, Refusal};
use crate::program::scan::CalleeForm;
use crate::workspace::digest;
use crate::workspace::mentions::Mention;

/// The bounds that an array has whenever it is allocated.
#[derive(Debug)]
pub struct Allocation {
    /// The ALLOCATE statements. All have the same formulas for the known bounds.
    pub sites: Vec<AllocationSite>,
    /// The lower and the upper bound of each dimension, where they are known.
    pub(super) bounds: Vec<[Option<DefiningExpression>; 2]>,
    /// The assignments that may allocate the array again, unless an operand has its shape.
    assignments: Vec<Found>,
}

impl Allocation {
    /// Returns for each dimension whether its lower and its upper bound are known.
    pub fn known_bounds(&self) -> Vec<[bool; 2]> {
        self.bounds.iter().map(|bounds| bounds.each_ref().map(Option::is_some)).collect()
    }

    /// Returns the hashes of both bounds of a dimension, if they are known.
    fn hashes(&self, dimension: usize) -> Option<[u64; 2]> {
        let [lower, upper] = self.bounds.get(dimension)?;
        Some([lower.as_ref()?.hash, upper.as_ref()?.hash])
    }

    fn extent(&self, dimension: usize) -> Option<SizeSum> {
        let [lower, upper] = self.bounds.get(dimension)?;
        bounds_distance(lower.as_ref()?.sum.as_ref()?, upper.as_ref()?.sum.as_ref()?)
    }
}

/// The maximum number of relations between sizes that are substituted in turn to compare two extents.
const MAX_RELATIONS: Cutoff = Cutoff::new(6, "relations between sizes");

/// The state of a search for the arrays that no assignment gives another shape. `a = b` and `b = a` change neither
/// shape if both arrays are allocated alike, so an array is assumed to keep its shape while its operands are examined.
#[derive(Default)]
struct ShapeSearch {
    assumed: Vec<EntityId>,
    refuted: FxHashSet<EntityId>,
}

/// An object of an ALLOCATE statement.
#[derive(Debug)]
pub struct AllocationSite {
    /// The statement.
    pub place: Place,
    /// The position of the object there.
    pub object: usize,
    /// The call that passes the array, if the object is a dummy argument.
    pub call: Option<AllocatingCall>,
}

/// A CALL statement whose callee allocates an argument.
#[derive(Debug)]
pub struct AllocatingCall {
    /// The statement.
    pub place: Place,
    /// The position of the array among the actual arguments.
    pub array: usize,
    /// The name of each dummy argument that a bound needs, with the position of its actual argument.
    pub dummies: Vec<(String, usize)>,
}

/// The bounds that one statement gives. A bound that is not closed is `None`.
struct Allocated {
    change: Found,
    site: AllocationSite,
    bounds: Vec<[Option<DefiningExpression>; 2]>,
}

impl Allocated {
    fn is_from_one(&self) -> bool {
        self.bounds.iter().all(|[lower, _]| {
            lower.as_ref().and_then(|lower| lower.sum.as_ref()).and_then(SizeSum::as_constant) == Some(1)
        })
    }
}

/// The statements that may give an array other bounds.
#[derive(Default)]
struct BoundsHistory {
    allocations: Vec<Allocated>,
    releases: Vec<Found>,
    /// The assignments that may allocate the array again.
    assignments: Vec<Found>,
    /// The statements with unknown effects.
    others: Vec<Found>,
}

fn other_bounds(array: &EntityId, change: &Found) -> Refusal {
    change.obstacle(format!("'{}' may also get other bounds", array.name()))
}

impl Search<'_> {
    /// Returns the bounds that an array has whenever it is allocated.
    pub(super) fn allocation(self, array: &EntityId) -> Answer<Allocation> {
        self.lasting_allocation(array, &mut ShapeSearch::default())
    }

    fn lasting_allocation(self, array: &EntityId, search: &mut ShapeSearch) -> Answer<Allocation> {
        let allocation = self.index.allocations.get_or_trace(array, || self.explicit_allocation(array))?;
        if search.refuted.contains(array) {
            return Err(None);
        }
        if search.assumed.contains(array) {
            return Ok(allocation);
        }

        let earlier_count = search.assumed.len();
        search.assumed.push(array.clone());
        for assignment in &allocation.assignments {
            let BoundsChange::Like { operands, .. } = &assignment.bounds else { continue };
            if !operands.iter().any(|extents| self.has_extents(array, &allocation, extents, search)) {
                search.assumed.truncate(earlier_count);
                search.refuted.insert(array.clone());
                return Err(other_bounds(array, assignment));
            }
        }
        Ok(allocation)
    }

    /// Returns the bounds on which all ALLOCATE statements of an array agree, and whose operands do not change later.
    fn explicit_allocation(self, array: &EntityId) -> Answer<Allocation> {
        let BoundsHistory { allocations, releases, assignments, others } = self.bounds_history(array);
        let first = allocations.first().ok_or(None)?;
        let other_rank = allocations.iter().find(|allocation| allocation.bounds.len() != first.bounds.len());
        if let Some(change) = others.first().or(other_rank.map(|allocation| &allocation.change)) {
            return Err(other_bounds(array, change));
        }

        let copies = Vec::from_iter(allocations.iter().map(|allocation| &allocation.change));
        let releases = Vec::from_iter(&releases);
        let mut verdicts = FxHashMap::default();
        let mut lasting_bound = |dimension: usize, side: usize| -> Result<DefiningExpression, Refusal> {
            let formula = first.bounds[dimension][side].as_ref().ok_or(None)?;
            let hash = |allocation: &Allocated| Some(allocation.bounds[dimension][side].as_ref()?.hash);
            if let Some(other) = allocations.iter().find(|allocation| hash(allocation) != Some(formula.hash)) {
                return Err(other_bounds(array, &other.change));
            }
            for (operand, _) in &formula.operands {
                let check = || self.check_operand(array, operand, &copies, Some(&releases));
                verdicts.entry(operand).or_insert_with(check).clone()?;
            }
            Ok(formula.clone())
        };
        let answers =
            Vec::from_iter((0..first.bounds.len()).map(|dimension| [0, 1].map(|side| lasting_bound(dimension, side))));
        if answers.iter().flatten().all(Result::is_err) {
            return Err(answers.into_iter().flatten().rev().find_map(|answer| answer.err()?));
        }

        // After `deallocate (a)`, the assignment `a = b + c` gives `a` lower bounds of 1.
        if !first.is_from_one()
            && !releases.is_empty()
            && let Some(late) = assignments.iter().find(|assignment| !self.precedes_releases(assignment, &releases))
        {
            return Err(other_bounds(array, late));
        }

        let bounds = answers.into_iter().map(|bounds| bounds.map(Result::ok)).collect();
        let sites = allocations.into_iter().map(|allocation| allocation.site).collect();
        Ok(Arc::new(Allocation { sites, bounds, assignments }))
    }

    /// Returns whether an array with an allocation is known to have the extents of an operand.
    fn has_extents(
        self,
        array: &EntityId,
        allocation: &Allocation,
        extents: &KnownExtents,
        search: &mut ShapeSearch,
    ) -> bool {
        let mut has_extent = |dimension: usize, extent: &SizeSum| {
            // `a = b`, where both arrays are allocated with the same formulas, which need not be sums.
            if let Some((SizeOperand::Extent(other, other_dimension), 1)) = extent.single_term()
                && extent.constant_term() == 0
                && let Some(other) = other.shared_variable()
            {
                let hashes = self.lasting_allocation(other, search).ok()?.hashes(*other_dimension);
                if (other, *other_dimension) == (array, dimension)
                    || hashes.is_some() && hashes == allocation.hashes(dimension)
                {
                    return Some(true);
                }
            }
            let difference = allocation.extent(dimension)?.checked_add_multiple(extent, -1)?;
            Some(self.expanded(&difference, 0, search)?.as_constant() == Some(0))
        };
        let mut dimensions = extents.iter().enumerate();
        !extents.is_empty()
            && dimensions.all(|(dimension, extent)| {
                extent.as_ref().and_then(|extent| has_extent(dimension, extent)) == Some(true)
            })
    }

    /// Replaces the extents and sizes in a sum with their known values. `depth` replacements have led to the sum.
    fn expanded(self, sum: &SizeSum, depth: usize, search: &mut ShapeSearch) -> Option<SizeSum> {
        replace_operands(sum, &mut |operand| {
            let value = if let SizeOperand::Extent(array, dimension) = operand {
                Some(self.lasting_allocation(array.shared_variable()?, search).ok()?.extent(*dimension)?)
            } else {
                self.value(operand.shared_variable()?, &[]).ok().and_then(|(_, relation)| relation.as_sum().cloned())
            };
            match value {
                Some(value) if value.as_constant().is_none() || matches!(operand, SizeOperand::Extent(..)) => {
                    if MAX_RELATIONS.is_exceeded_by(depth + 1) {
                        return None;
                    }
                    self.expanded(&value, depth + 1, search)
                }
                _ => Some(SizeSum::atom(operand.clone())),
            }
        })
    }

    /// Returns whether a statement or a callee may give an array storage. A callee without source may do so too.
    pub(super) fn may_allocate(self, array: &EntityId) -> bool {
        self.changes(array, Mention::Whole).any(|change| {
            let Some(argument) = &change.argument else {
                return !matches!(change.bounds, BoundsChange::Kept | BoundsChange::Released);
            };
            let callee = change.callee(argument);
            match (self.callees(callee), &change.bounds, &change.subject) {
                (None, _, Subject::Components(_)) => self.changes_value(&change),
                (_, BoundsChange::Kept, _) => false,
                (None, ..) => may_be_in_project(callee),
                (Some(procedures), ..) => procedures.iter().any(|procedure| {
                    procedure.dummies.is_none()
                        || dummies_for(procedure, callee, argument).any(|dummy| dummy.is_reshaped)
                }),
            }
        })
    }

    pub(super) fn is_only_allocated(self, pointer: &EntityId) -> bool {
        let history = self.bounds_history(pointer);
        !history.allocations.is_empty() && history.others.is_empty()
    }

    pub(super) fn is_from_one(self, array: &EntityId) -> bool {
        let BoundsHistory { allocations, assignments, others, .. } = self.bounds_history(array);
        !allocations.is_empty()
            && others.is_empty()
            && allocations.iter().all(Allocated::is_from_one)
            && assignments.iter().all(|change| matches!(change.bounds, BoundsChange::Like { is_from_one: true, .. }))
    }

    pub(super) fn is_always_allocated(self, variable: &EntityId) -> bool {
        self.bounds_history(variable).allocations.iter().any(|Allocated { change, .. }| {
            let callers = || self.callers(change.node().into_iter());
            change.conditional_position.is_none()
                && change.position.is_unconditional()
                && callers().is_some_and(|callers| callers.have_no_condition())
        })
    }

    fn bounds_history(self, array: &EntityId) -> BoundsHistory {
        let mut history = BoundsHistory::default();
        for change in self.changes(array, Mention::Whole) {
            let is_direct = change.is_about(array) && change.procedure.is_some();
            match &change.bounds {
                BoundsChange::Kept => {}
                BoundsChange::Released => history.releases.push(change),
                BoundsChange::Allocated(object, bounds) if is_direct => {
                    let site = AllocationSite { place: change.place.clone(), object: *object, call: None };
                    let closed = |bound: &DefiningExpression| {
                        (bound.is_closed && bound.dummies.is_empty()).then(|| bound.clone())
                    };
                    let bounds = bounds.iter().map(|bounds| bounds.each_ref().map(closed)).collect();
                    history.allocations.push(Allocated { change, site, bounds });
                }
                BoundsChange::Passed(actuals) => self.add_call(&change, is_direct.then_some(actuals), &mut history),
                BoundsChange::Like { .. } if is_direct => history.assignments.push(change),
                BoundsChange::Allocated(..) | BoundsChange::Like { .. } | BoundsChange::Unknown => {
                    history.others.push(change)
                }
            }
        }
        history
    }

    /// Adds the effect of a call on the bounds of its argument. A callee without source is taken to keep them.
    fn add_call(
        self,
        change: &Found,
        actuals: Option<&Vec<(Option<String>, DefiningExpression)>>,
        history: &mut BoundsHistory,
    ) {
        let Some(argument) = &change.argument else { return };
        let callee = change.callee(argument);
        for procedure in self.callees(callee).unwrap_or_default() {
            for dummy in dummies_for(&procedure, callee, argument).filter(|dummy| dummy.is_reshaped) {
                for effect in procedure.reshaped_dummies.iter().filter(|effect| effect.subject.word() == dummy.name) {
                    match (
                        &effect.bounds,
                        actuals.filter(|actuals| !actuals.is_empty() && callee.form == CalleeForm::Direct),
                    ) {
                        (BoundsChange::Released, _) => history.releases.push(change.clone()),
                        (BoundsChange::Allocated(object, bounds), Some(actuals)) => {
                            let mut needed = Vec::new();
                            let mut in_caller = |bound| with_actuals(bound, &procedure, actuals, &mut needed);
                            let bounds = bounds.iter().map(|bounds| bounds.each_ref().map(&mut in_caller)).collect();
                            let call = Some(AllocatingCall {
                                place: change.place.clone(),
                                array: argument.position,
                                dummies: needed,
                            });
                            let site = AllocationSite { place: effect.place.clone(), object: *object, call };
                            let mut change = change.clone();
                            change.conditional_position =
                                (!effect.position.is_unconditional()).then(|| change.position.with_condition());
                            history.allocations.push(Allocated { change, site, bounds });
                        }
                        _ => history.others.push(change.clone()),
                    }
                }
            }
        }
    }
}

/// Returns a bound in a procedure in terms of the actual arguments of a call, if that is closed. Adds the dummy
/// arguments that it needs, with the positions of their actual arguments.
fn with_actuals(
    bound: &DefiningExpression,
    procedure: &Node,
    actuals: &[(Option<String>, DefiningExpression)],
    needed: &mut Vec<(String, usize)>,
) -> Option<DefiningExpression> {
    let mut formula = DefiningExpression { dummies: Vec::new(), ..bound.is_closed.then_some(bound)?.clone() };
    for name in &bound.dummies {
        let dummies = procedure.dummies.as_ref()?.iter().map(|dummy| &*dummy.name);
        let position = dummies.clone().position(|dummy| dummy == name)?;
        let is_for_dummy = |(index, (keyword, _)): &(usize, &(Option<String>, DefiningExpression))| {
            camfort_syntax::dummy_index(keyword.as_deref(), *index, dummies.clone()) == Some(position)
        };
        let (index, (_, actual)) = actuals.iter().enumerate().find(is_for_dummy)?;
        let actual = Some(actual).filter(|actual| actual.is_closed && actual.dummies.is_empty())?;
        formula.hash = digest(&(formula.hash, actual.hash)) as u64;
        formula.operands.extend(actual.operands.iter().cloned());
        needed.push((name.clone(), index));
    }
    Some(formula)
}
