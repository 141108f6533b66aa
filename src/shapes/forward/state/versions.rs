//! The version of each variable at a program point.

use std::rc::Rc;

use oxc_index::define_index_type;

use crate::forward::code::KeyId;

define_index_type! {
    /// The index of a change in the history of a unit. A change refers only to smaller versions.
    #[derive(Default)]
    pub struct Version = u32;
}

/// The version of every variable on entry to the unit.
pub(super) const ON_ENTRY: Version = Version::from_raw_unchecked(0);

/// The number of versions that are copied when one of them changes.
const CHUNK_LENGTH: usize = 32;

/// The values of scalars and the shapes of arrays at one point. The default state is that on entry to the unit.
#[derive(Clone, Default, Debug)]
pub struct SymbolicState {
    pub(super) values: Versions,
    pub(super) shapes: Versions,
}

/// A version for each variable and component. Copies share the chunks in which they do not differ.
#[derive(Clone, Default, Debug)]
pub(super) struct Versions(Rc<Vec<Rc<[Version; CHUNK_LENGTH]>>>);

impl Versions {
    pub(super) fn get(&self, key: KeyId) -> Version {
        self.0.get(key.index() / CHUNK_LENGTH).map_or(ON_ENTRY, |chunk| chunk[key.index() % CHUNK_LENGTH])
    }

    pub(super) fn set(&mut self, key: KeyId, version: Version) {
        if self.get(key) == version {
            return;
        }
        let (chunks, number) = (Rc::make_mut(&mut self.0), key.index() / CHUNK_LENGTH);
        if chunks.len() <= number {
            chunks.resize(number + 1, Rc::default());
        }
        Rc::make_mut(&mut chunks[number])[key.index() % CHUNK_LENGTH] = version;
    }

    /// Returns the keys that have another version in `other`.
    pub(super) fn differing_keys(&self, other: &Versions) -> Vec<KeyId> {
        let mut keys = Vec::new();
        if Rc::ptr_eq(&self.0, &other.0) {
            return keys;
        }
        let default_chunk = Rc::default();
        for number in 0..self.0.len().max(other.0.len()) {
            let (left, right) =
                (self.0.get(number).unwrap_or(&default_chunk), other.0.get(number).unwrap_or(&default_chunk));
            if !Rc::ptr_eq(left, right) {
                let indices = (0..CHUNK_LENGTH).filter(|&index| left[index] != right[index]);
                keys.extend(indices.map(|index| KeyId::new(number * CHUNK_LENGTH + index)));
            }
        }
        keys
    }
}
