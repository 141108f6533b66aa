//! Hashes that are wide enough to be compared in place of the hashed values.

use std::hash::{Hash, Hasher};

use serde::Serialize;
use twox_hash::XxHash3_128;

/// Returns a 128-bit hash, which is wide enough that different values do not collide in practice.
pub fn digest(value: &(impl Hash + ?Sized)) -> u128 {
    let mut hasher = WideHasher::default();
    value.hash(&mut hasher);
    hasher.digest()
}

/// Returns the hash of a value's serialised form, or `None` if the value cannot be serialised.
pub fn serialised_digest(value: &impl Serialize) -> Option<u128> {
    postcard::to_stdvec(value).ok().as_ref().map(digest)
}

/// The hasher that [`digest`] uses, for a value that comes in parts.
#[derive(Default)]
pub(super) struct WideHasher(XxHash3_128);

impl WideHasher {
    pub(super) fn digest(&self) -> u128 {
        self.0.finish_128()
    }
}

impl Hasher for WideHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    fn finish(&self) -> u64 {
        self.0.finish_128() as u64
    }
}
