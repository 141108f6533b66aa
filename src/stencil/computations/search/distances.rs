//! Interns iteration distances, because few distinct ones occur.

use std::rc::Rc;

use camfort_semantics::flow::LoopId;
use rustc_hash::FxHashMap;

use crate::computations::contribution::SharedDistance;
use crate::indices::add_distances;

/// The index of an iteration distance in [`Distances`].
pub(super) type DistanceId = u32;

/// The distance between a definition and a use in one iteration of every loop.
pub(super) const SAME_ITERATION: DistanceId = 0;

/// The interned iteration distances. A distance is the number of iterations of each loop between a definition and its
/// use.
pub(super) struct Distances {
    all: Vec<SharedDistance>,
    ids: FxHashMap<SharedDistance, DistanceId>,
    sums: FxHashMap<(DistanceId, DistanceId), DistanceId>,
}

impl Distances {
    pub(super) fn new() -> Self {
        Distances { all: vec![Rc::from([])], ids: FxHashMap::default(), sums: FxHashMap::default() }
    }

    pub(super) fn intern(&mut self, distance: &[(LoopId, Option<i64>)]) -> DistanceId {
        if distance.is_empty() {
            return SAME_ITERATION;
        }
        if let Some(&cached_id) = self.ids.get(distance) {
            return cached_id;
        }
        let id = self.all.len() as DistanceId;
        let shared_distance = SharedDistance::from(distance);
        self.all.push(Rc::clone(&shared_distance));
        self.ids.insert(shared_distance, id);
        id
    }

    pub(super) fn get(&self, id: DistanceId) -> SharedDistance {
        Rc::clone(&self.all[id as usize])
    }

    /// Returns the sum of two iteration distances, loop by loop.
    pub(super) fn sum(&mut self, left: DistanceId, right: DistanceId) -> DistanceId {
        if right == SAME_ITERATION {
            return left;
        }
        if let Some(&cached_sum) = self.sums.get(&(left, right)) {
            return cached_sum;
        }
        let sum = add_distances(&self.all[left as usize], &self.all[right as usize]);
        let id = self.intern(&sum);
        self.sums.insert((left, right), id);
        id
    }
}
