//! Saves memory in a snapshot, which has many equal values and many short lists.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::hash::Hash;
use std::sync::Arc;

use rustc_hash::FxHashSet;
use thin_vec::ThinVec;

/// An interner that stores each value once.
pub(crate) struct Interner<T: ?Sized>(RefCell<FxHashSet<Arc<T>>>);

impl<T: ?Sized> Default for Interner<T> {
    fn default() -> Self {
        Interner(RefCell::default())
    }
}

impl<T: ?Sized + Hash + Eq> Interner<T> {
    /// Returns the shared copy of a value.
    pub(crate) fn intern<V: Borrow<T> + Into<Arc<T>>>(&self, value: V) -> Arc<T> {
        let mut pool = self.0.borrow_mut();
        if let Some(shared_value) = pool.get(value.borrow()) {
            return Arc::clone(shared_value);
        }
        let shared_value = value.into();
        pool.insert(Arc::clone(&shared_value));
        shared_value
    }
}

/// Collects items without spare capacity. This saves memory, because a snapshot has many lists that never grow.
pub(crate) fn collect_exact<T>(items: impl ExactSizeIterator<Item = T>) -> ThinVec<T> {
    let mut vector = ThinVec::with_capacity(items.len());
    vector.extend(items);
    vector
}
