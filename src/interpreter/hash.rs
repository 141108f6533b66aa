//! The hashes from which values are invented.

use camfort_semantics::identity::EntityPath;

/// Combines two hashes. The result depends on their order.
#[inline]
pub fn mix(first: u64, second: u64) -> u64 {
    let scramble = |value: u64| {
        let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        value ^ (value >> 31)
    };
    scramble(scramble(first.wrapping_add(0x9e37_79b9_7f4a_7c15)).wrapping_add(second))
}

/// Hashes a name or a string.
pub fn hash_text(text: impl AsRef<[u8]>) -> u64 {
    camfort_project::workspace::digest(text.as_ref()) as u64
}

/// Hashes a variable or a part of it. The result is the same on all platforms, so that a run can be repeated.
pub fn hash_entity(path: impl Into<EntityPath>) -> u64 {
    let path = path.into();
    // A type is printed without its unit.
    let type_unit = path.root.owning_type().and_then(|type_| type_.unit.as_ref());
    type_unit.into_iter().flat_map(|unit| unit.names()).map(hash_text).fold(hash_text(path.to_string()), mix)
}
