//! Substitutions of parts of names: `tau_x` becomes `tau_y` by the substitution of `y` for `x`.

use smallvec::{SmallVec, smallvec};

/// The letters that conventionally name the three axes.
const AXIS_LETTERS: [&str; 3] = ["xyz", "uvw", "ijk"];

/// The replacement of one part of a name by another. Neither part is empty.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PartSubstitution<'t> {
    pub from: &'t str,
    pub to: &'t str,
}

impl<'t> PartSubstitution<'t> {
    /// Returns the substitutions that turn one name into another. There are none if one name only extends the other.
    pub fn between(old: &'t str, new: &'t str) -> SmallVec<[Self; 2]> {
        if !old.is_ascii() || !new.is_ascii() {
            return SmallVec::new();
        }
        let prefix = old.bytes().zip(new.bytes()).take_while(|(left, right)| left == right).count();
        let (old, new) = (&old[prefix..], &new[prefix..]);
        let suffix = old.bytes().rev().zip(new.bytes().rev()).take_while(|(left, right)| left == right).count();
        let (from, to) = (&old[..old.len() - suffix], &new[..new.len() - suffix]);
        if from.is_empty() || to.is_empty() {
            return SmallVec::new();
        }
        Self::of_letters(from, to).unwrap_or_else(|| smallvec![PartSubstitution { from, to }])
    }

    /// Returns the substitution between two names that differ in exactly one letter.
    pub fn of_one_letter(old: &'t str, new: &'t str) -> Option<Self> {
        if old.len() != new.len() {
            return None;
        }
        let mut differences = old.bytes().zip(new.bytes()).enumerate().filter(|(_, (old, new))| old != new);
        let (at, _) = differences.next().filter(|_| differences.next().is_none())?;
        Some(PartSubstitution { from: old.get(at..=at)?, to: new.get(at..=at)? })
    }

    /// Splits a substitution into those of single letters, if it changes one letter throughout (`xx` to `yy`) or only
    /// letters of axes (`udx` to `vdy`).
    fn of_letters(from: &'t str, to: &'t str) -> Option<SmallVec<[Self; 2]>> {
        if from.len() != to.len() {
            return None;
        }
        let mut letters = SmallVec::<[Self; 2]>::new();
        for at in 0..from.len() {
            let letter = PartSubstitution { from: &from[at..=at], to: &to[at..=at] };
            if letter.from != letter.to && !letters.contains(&letter) {
                letters.push(letter);
            }
        }
        (letters.len() == 1 || letters.iter().all(|letter| letter.axes().is_some())).then_some(letters)
    }

    /// Returns the numbers of the two axes, from 0 to 2, if this replaces the letter of one axis by that of another.
    pub fn axes(self) -> Option<(usize, usize)> {
        let (&[from], &[to]) = (self.from.as_bytes(), self.to.as_bytes()) else { return None };
        let axis = |letters: &str, letter| letters.bytes().position(|known| known == letter);
        AXIS_LETTERS.iter().find_map(|letters| axis(letters, from).zip(axis(letters, to)))
    }

    /// Returns the substitutions of all letters for the same two axes: `u` to `v` implies `x` to `y` and `i` to `j`.
    pub fn for_same_axes(self) -> impl Iterator<Item = Self> {
        self.axes().into_iter().flat_map(|(from, to)| {
            AXIS_LETTERS.map(|letters| PartSubstitution { from: &letters[from..=from], to: &letters[to..=to] })
        })
    }

    /// Whether a name holds both parts side by side, as the mixed term `txy` does for `x` and `y`.
    pub fn is_mixed_in(self, name: &str) -> bool {
        [[self.from, self.to], [self.to, self.from]].iter().any(|parts| name.contains(&parts.concat()))
    }

    /// Returns the results of applying the substitution to a name: everywhere, and then at each single occurrence.
    pub fn apply(self, name: &str) -> Vec<String> {
        let replace_at = |(at, _)| format!("{}{}{}", &name[..at], self.to, &name[at + self.from.len()..]);
        let mut results: Vec<String> = name.match_indices(self.from).map(replace_at).collect();
        if results.len() > 1 {
            results.insert(0, name.replace(self.from, self.to));
        }
        results
    }
}

/// Returns a name with all letters of axes made equal, so that `dudx` and `dvdy` give the same result.
pub fn without_axes(name: &str) -> String {
    name.replace(|letter| AXIS_LETTERS.iter().any(|letters| letters.contains(letter)), "?")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn between(old: &str, new: &str) -> Vec<String> {
        PartSubstitution::between(old, new).iter().map(|part| format!("{}>{}", part.from, part.to)).collect()
    }

    #[test]
    fn names_are_split_where_they_differ() {
        assert_eq!(between("tau_x", "tau_y"), ["x>y"]);
        assert_eq!(between("txx", "tyy"), ["x>y"]);
        assert_eq!(between("dudx", "dvdy"), ["u>v", "x>y"]);
        assert_eq!(between("heat_sum", "brine_sum"), ["heat>brine"]);
        assert!(between("ie", "ieb").is_empty());
    }

    #[test]
    fn a_substitution_applies_everywhere_or_once() {
        assert_eq!(PartSubstitution { from: "x", to: "y" }.apply("fluxx"), ["fluyy", "fluyx", "fluxy"]);
    }
}
