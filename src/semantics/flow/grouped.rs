//! Numbered groups of items, stored in one vector to avoid an allocation per variable or block.

use oxc_index::{Idx, IndexVec, index_vec};

/// A list of items for each group index `G`, stored in one vector. Each group keeps its items in the order in which
/// they were supplied.
#[derive(Clone, Debug)]
pub struct Grouped<G: Idx, T> {
    /// For each group, the index after its last item. A group begins where the previous group ends.
    ends: IndexVec<G, u32>,
    items: Vec<T>,
}

impl<G: Idx, T> Default for Grouped<G, T> {
    fn default() -> Self {
        Grouped { ends: IndexVec::new(), items: Vec::new() }
    }
}

impl<G: Idx, T: Copy + Default> Grouped<G, T> {
    /// Creates `count` groups from pairs of a group and an item.
    pub fn new(count: usize, items: impl Iterator<Item = (G, T)> + Clone) -> Self {
        let mut ends: IndexVec<G, u32> = index_vec![0; count];
        let mut total = 0;
        for (group, _) in items.clone() {
            ends[group] += 1;
            total += 1;
        }
        let mut next = 0;
        for end in &mut ends {
            let size = std::mem::replace(end, next);
            next += size;
        }
        // Each end starts at the beginning of its group, and advances as items are added.
        let mut row = vec![T::default(); total];
        for (group, item) in items {
            let end = &mut ends[group];
            row[*end as usize] = item;
            *end += 1;
        }
        Grouped { ends, items: row }
    }

    /// Returns the items of a group.
    pub fn items(&self, group: G) -> &[T] {
        let first = group.index().checked_sub(1).map_or(0, |previous| self.ends.raw[previous]);
        &self.items[first as usize..self.ends[group] as usize]
    }
}
