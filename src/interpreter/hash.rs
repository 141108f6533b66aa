//! The hashes from which values are invented.

/// Combines two hashes. The result depends on their order.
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
