//! Adds a constant to the source text of a bound or an array section, as when `n-1` becomes `n`.

/// Splits an integer expression into its leading part and the sum of its trailing constants: `n` and -1 for `n+1-2`.
pub(super) fn split_number(text: &str) -> (&str, i64) {
    let (mut rest, mut sum) = (text, 0_i64);
    loop {
        let (head, digits) = rest.split_at(rest.trim_end_matches(|character: char| character.is_ascii_digit()).len());
        let (head, sign) = match head.as_bytes() {
            [] => (head, 1),
            // The 3 in `n*-3` is a factor and not a term.
            [.., b'*' | b'/', b'+' | b'-'] => return (rest, sum),
            [.., sign @ (b'+' | b'-')] => (&head[..head.len() - 1], if *sign == b'+' { 1 } else { -1 }),
            _ => return (rest, sum),
        };
        let Some(new_sum) = digits.parse::<i64>().ok().and_then(|value| sum.checked_add(sign * value)) else {
            return (rest, sum);
        };
        (rest, sum) = (head, new_sum);
    }
}

/// Adds `shift` to the text of an integer expression, merging it with a trailing constant: `n+1` plus 1 gives `n+2`.
pub(super) fn shifted_bound(text: &str, shift: i64) -> String {
    let (head, number) = split_number(text);
    match number.checked_add(shift) {
        None => format!("{text}{shift:+}"),
        Some(number) if head.is_empty() => number.to_string(),
        Some(0) => head.to_owned(),
        Some(number) => format!("{head}{number:+}"),
    }
}

/// Returns the difference of two bounds that differ only in their trailing constants: 2 for `n+1` and `n-1`.
fn bound_distance(left: &str, right: &str) -> Option<i64> {
    let (left_head, left_number) = split_number(left);
    let (right_head, right_number) = split_number(right);
    if !left_head.eq_ignore_ascii_case(right_head) || left.is_empty() != right.is_empty() {
        return None;
    }
    left_number.checked_sub(right_number)
}

/// The parts of a subscript triplet `lower:upper:stride` (R922), without blanks. An omitted part is empty.
pub(super) struct SectionText<'t> {
    lower: &'t str,
    upper: &'t str,
    /// The stride, with its colon.
    stride: &'t str,
}

impl<'t> SectionText<'t> {
    /// Parses a subscript as a triplet.
    pub(super) fn parse(text: &'t str) -> Option<Self> {
        let mut depth = 0;
        let mut colons = text.bytes().enumerate().filter_map(|(index, byte)| {
            depth += i32::from(byte == b'(') - i32::from(byte == b')');
            (byte == b':' && depth == 0).then_some(index)
        });
        let first = colons.next()?;
        let second = colons.next().unwrap_or(text.len());
        Some(SectionText { lower: &text[..first], upper: &text[first + 1..second], stride: &text[second..] })
    }

    /// Returns whether only the lower bound is written, so that the section cannot be shifted as a whole.
    pub(super) fn is_open(&self) -> bool {
        !self.lower.is_empty() && self.upper.is_empty()
    }

    /// Returns how much longer this section is than `other`, or `None` if their bounds cannot be compared as text.
    fn length_difference(&self, other: &SectionText<'_>) -> Option<i64> {
        if !self.stride.eq_ignore_ascii_case(other.stride) {
            return None;
        }
        bound_distance(self.upper, other.upper)?.checked_sub(bound_distance(self.lower, other.lower)?)
    }

    /// Returns the possible texts of this section after its lower bound is increased by `shift`. The upper bound is
    /// increased too, unless changing only the lower bound gives the section the same length as the sections in
    /// `other_sections`.
    pub(super) fn shifted_texts(&self, shift: i64, other_sections: &[String]) -> Vec<String> {
        if self.lower.is_empty() {
            return Vec::new();
        }

        let excesses: Vec<i64> =
            other_sections.iter().filter_map(|text| self.length_difference(&SectionText::parse(text)?)).collect();
        let SectionText { lower, upper, stride } = *self;
        let mut upper_bounds = Vec::new();
        if !upper.is_empty() && excesses.iter().all(|&excess| excess == 0) {
            upper_bounds.push(shifted_bound(upper, shift));
        }
        // If the texts are inconclusive, offer both or neither, because `--fix-code` applies a hint that is the only
        // one.
        if excesses.iter().all(|&excess| excess == shift) && !(excesses.is_empty() && self.is_open()) {
            upper_bounds.push(upper.to_owned());
        }
        upper_bounds.iter().map(|upper| format!("{}:{upper}{stride}", shifted_bound(lower, shift))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bound_is_moved_in_the_numbers_at_its_end() {
        for (text, shift, expected) in [
            ("1", 1, "2"),
            ("-1", 1, "0"),
            ("n", -1, "n-1"),
            ("n-1", 1, "n"),
            ("n-1", -1, "n-2"),
            ("n-1+1", -1, "n-1"),
            ("2*n+3", -4, "2*n-1"),
            ("x2*3", 1, "x2*3+1"),
            ("n*-3", 1, "n*-3+1"),
        ] {
            assert_eq!(shifted_bound(text, shift), expected);
        }
    }

    #[test]
    fn a_section_that_is_moved_conforms_with_the_others() {
        let move_down = |text: &str, other_section: &str| {
            SectionText::parse(text).expect("a section").shifted_texts(-1, &[other_section.to_owned()])
        };
        assert_eq!(move_down("2:n-1", "2:N-1"), ["1:n-2"]);
        assert_eq!(move_down("2:n-2", "2:n-1"), ["1:n-2"]);
        assert_eq!(move_down("f(1:2):n:2", ":"), ["f(1:2)-1:n-1:2", "f(1:2)-1:n:2"]);
        assert!(
            move_down("2:n", "2:n-2").is_empty()
                && move_down("2:", "2:").is_empty()
                && move_down(":n", ":n").is_empty()
        );
        assert!(move_down("2:", "1:n").is_empty());
    }
}
