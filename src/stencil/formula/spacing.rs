//! Recognises the usual names of grid spacings and of their reciprocals.
//!
//! The arithmetic cannot tell `rdx*(…)/rho` from `dt*(…)/dx`. A name like that of a reciprocal therefore keeps `infer`
//! from presenting the divisor as the spacing, and `check` from calling it wrong. It never makes an operator hold.

/// The coordinates whose spacings may have any suffix, as `dxu` and `dzhalf` have.
const AXES: [&str; 11] = ["x", "y", "z", "lon", "lat", "phi", "theta", "eta", "sig", "lam", "zeta"];
/// The coordinates whose letters also begin other words, as in `drag`.
const SHORT_AXES: [&str; 5] = ["r", "s", "p", "h", "l"];
/// The letters that follow these for the points of a staggered grid.
const POINTS: &str = "cfhtuvw";
/// The spacings that name no coordinate.
const WORDS: [&str; 9] = ["h", "hx", "hy", "hz", "del", "delta", "spacing", "step", "width"];
const RECIPROCAL_PREFIXES: [&str; 8] = ["one_over_", "over_", "recip_", "rec_", "inverse_", "inv_", "inv", "r1_"];
const RECIPROCAL_SUFFIXES: [&str; 3] = ["_inv", "inv", "_1"];

/// Returns the last part of a designator, in lower case and without its subscripts.
pub(super) fn last_name(designator: &str) -> String {
    super::base_name(designator).rsplit('%').next().unwrap_or_default().to_ascii_lowercase()
}

/// Returns whether a variable is named like a spacing, such as `dx`, `grid%dzw`, `delta_r` or `e1u`.
pub(super) fn is_spacing(designator: &str) -> bool {
    let name = last_name(designator);
    let first_word = name.split('_').next().unwrap_or_default();
    WORDS.contains(&first_word.trim_end_matches(|character: char| character.is_ascii_digit()))
        || ["delta", "del", "d"].iter().filter_map(|prefix| name.strip_prefix(prefix)).any(is_axis)
        || matches!(first_word.as_bytes(), [b'e', b'1'..=b'3', b'a'..=b'z', ..] if first_word.len() <= 4)
}

/// Returns whether the rest of a name after `d` or `delta` denotes a coordinate.
fn is_axis(text: &str) -> bool {
    let word = text
        .trim_start_matches('_')
        .split(|character: char| !character.is_ascii_alphabetic())
        .next()
        .unwrap_or_default();
    let suffixes = |axes: &'static [&str]| axes.iter().filter_map(move |axis| word.strip_prefix(axis));
    // `dxdt` is a rate, and `dxdy` an area.
    suffixes(&AXES).any(|suffix| !suffix.contains('d'))
        || suffixes(&SHORT_AXES).any(|suffix| suffix.len() <= 1 && POINTS.contains(suffix))
}

/// Returns whether a variable is named like the reciprocal of a spacing, such as `rdx`, `dzi` or `over_h`.
pub(super) fn is_reciprocal_spacing(designator: &str) -> bool {
    let name = last_name(designator);
    let prefixed = RECIPROCAL_PREFIXES.iter().filter_map(|prefix| name.strip_prefix(prefix));
    let suffixed = RECIPROCAL_SUFFIXES.iter().filter_map(|suffix| name.strip_suffix(suffix));
    // One letter marks a reciprocal only beside a `d`, because `rh` and `hi` are other quantities.
    let with_letter = name.strip_prefix(['r', 'i', 'o', 'd']).into_iter().chain(name.strip_suffix('i'));
    let with_letter = with_letter.map(|rest| rest.trim_matches('_')).filter(|rest| rest.starts_with('d'));
    prefixed.chain(suffixed).chain(with_letter).any(is_spacing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spacings_are_told_from_other_factors() {
        for name in ["dx", "G%dyCu", "dz_half", "delta_r", "drF", "dl(1)", "e3w_n", "h", "h2", "dlon"] {
            assert!(is_spacing(name) && !is_reciprocal_spacing(name), "{name}");
        }
        for name in ["rdx", "G%IdxT", "dzfi", "ddzu", "r1_e1u", "recip_drF", "over_h", "dx_1", "dli(3)"] {
            assert!(is_reciprocal_spacing(name), "{name}");
        }
        for name in ["rho", "density", "dt", "drag", "depth", "dxdt", "dpdx", "rh", "hi", "nstep", "e1e2t", "g"] {
            assert!(!is_spacing(name) && !is_reciprocal_spacing(name), "{name}");
        }
    }
}
