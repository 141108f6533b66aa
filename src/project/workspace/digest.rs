//! Hashes that are wide enough to be compared in place of the hashed values.

use std::hash::{Hash, Hasher};

use camfort_source::limits::Hint;
use serde::Serialize;
use twox_hash::XxHash3_128;

/// The number of bytes that most hashed values fit in.
const USUAL_LENGTH: Hint = 512;

/// Returns a 128-bit hash, which is wide enough that different values do not collide in practice.
pub fn digest(value: &(impl Hash + ?Sized)) -> u128 {
    let mut hasher = WideHasher(Vec::with_capacity(USUAL_LENGTH));
    value.hash(&mut hasher);
    hasher.digest()
}

/// Returns the hash of a value's serialised form, or `None` if the value cannot be serialised.
pub fn serialised_digest(value: &impl Serialize) -> Option<u128> {
    postcard::to_vec(value).ok().as_deref().map(XxHash3_128::oneshot)
}

/// The hasher that [`digest`] uses, for a value that comes in parts. It collects the parts first, because most are a
/// few bytes long, and XXH3 is only fast on long input.
#[derive(Default)]
pub(super) struct WideHasher(Vec<u8>);

impl WideHasher {
    pub(super) fn digest(&self) -> u128 {
        XxHash3_128::oneshot(&self.0)
    }
}

impl Hasher for WideHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    fn finish(&self) -> u64 {
        self.digest() as u64
    }
}
