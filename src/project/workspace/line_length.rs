//! The evidence for the number of significant columns in fixed-form source.
//!
//! The standard ignores the *tail* of a line, which is its text after column 72. Old codes keep sequence numbers there,
//! and newer ones are compiled with longer lines. A statement that has lost its tail often still parses, so the syntax
//! alone does not tell the two apart.

use std::cmp::Ordering;

use camfort_source::is_name_byte;

/// The default number of significant columns of a fixed-form line.
pub(super) const STANDARD_COLUMNS: u32 = 72;
/// The usual number of significant columns in sources that are compiled with long lines.
const EXTENDED_COLUMNS: u32 = 132;
/// The width of the label field, in columns.
const LABEL_FIELD: usize = 5;
/// The width of the sequence field of a punched card, in columns.
const SEQUENCE_FIELD: usize = 8;

/// A census of the tails in a text.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Tails {
    /// The number of tails that continue the statement before them.
    code_count: usize,
    /// The number of tails that cannot be part of a statement, including the `&` of code for both source forms.
    remark_count: usize,
    /// The number of columns of the longest line with a tail, or 0.
    max_columns: usize,
}

impl Tails {
    /// Examines the lines of a text, except for comments. A tab in the label field advances to column 7.
    pub(super) fn new(bytes: &[u8]) -> Self {
        let (mut tails, mut start) = (Tails::default(), 0);
        for end in memchr::memchr2_iter(b'\n', b'\r', bytes).chain([bytes.len()]) {
            let line = &bytes[std::mem::replace(&mut start, end + 1)..end];
            if line.len() + LABEL_FIELD > STANDARD_COLUMNS as usize && !b"cC*!#".contains(&line[0]) {
                tails.add_line(line);
            }
        }
        tails
    }

    fn add_line(&mut self, line: &[u8]) {
        let tab = line.iter().take(LABEL_FIELD).position(|&byte| byte == b'\t');
        let head_length = STANDARD_COLUMNS as usize - tab.map_or(0, |tab| LABEL_FIELD - tab);
        // The code ends at a comment character outside character constants.
        let code = match memchr::memchr3(b'!', b'\'', b'"', line) {
            Some(offset) if line[offset] == b'!' => &line[..offset],
            _ => line,
        };
        let Some((head, tail @ [_, ..])) = code.trim_ascii_end().split_at_checked(head_length) else { return };
        self.max_columns = self.max_columns.max(STANDARD_COLUMNS as usize + tail.len());
        if head.contains(&b'!') || tail.contains(&b'!') {
            return;
        }
        let (last, first) = (head.trim_ascii_end().last().copied(), tail.trim_ascii_start()[0]);
        let is_adjacent = !head[head_length - 1].is_ascii_whitespace() && !tail[0].is_ascii_whitespace();
        let is_word = tail.iter().all(|&byte| is_name_byte(byte) || b" .".contains(&byte));
        let is_sequence_number = is_word && tail.len() == SEQUENCE_FIELD && tail[SEQUENCE_FIELD - 1].is_ascii_digit();
        let is_quoted = head.iter().filter(|byte| b"'\"".contains(byte)).count() % 2 == 1;
        let is_second_name = !is_adjacent && !is_quoted && last.is_some_and(is_name_byte) && is_name_byte(first);
        // A complete term far from a complete head may have been moved there to disable it.
        let is_open = |last: Option<u8>| last.is_some_and(|last| b",(+-*/=".contains(&last));
        if is_sequence_number || is_second_name || tail == b"&" {
            self.remark_count += 1;
        } else if first != b'&' && (is_adjacent || is_open(last) || is_open(tail.last().copied())) {
            self.code_count += 1;
        }
    }

    pub(super) fn is_empty(self) -> bool {
        self.max_columns == 0
    }

    /// Returns `Greater` if most tails are code, `Less` if most are remarks, and `Equal` without a majority.
    pub(super) fn majority(self) -> Ordering {
        self.code_count.cmp(&self.remark_count)
    }

    /// Returns the number of significant columns if the tails are code.
    pub(super) fn extended_columns(self) -> u32 {
        u32::try_from(self.max_columns).unwrap_or(u32::MAX).max(EXTENDED_COLUMNS)
    }

    /// Returns the likelier number of significant columns. `project` is the majority among the files of the project.
    ///
    /// In a project of punched cards, a line with code in its tail is a mistake, and the compiler cuts it.
    pub(super) fn likely_columns(self, project: Ordering) -> u32 {
        let is_extended = self.majority() != Ordering::Less && project.then(self.majority()) == Ordering::Greater;
        if is_extended { self.extended_columns() } else { STANDARD_COLUMNS }
    }
}

/// Returns whether a fixed-form line has text other than a comment after column 72.
pub fn is_long_line(line: &[u8]) -> bool {
    !Tails::new(line).is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tail_is_code_a_remark_or_no_evidence() {
        for (head, tail, expected) in [
            ("      call f(a,", "b,", Ordering::Greater),
            (&format!("{:>72}", "x = fac"), "tor", Ordering::Greater),
            ("      x = y", "MAIN0010", Ordering::Less),
            ("      call f(a)", "00000120", Ordering::Less),
            ("      x = y", "old", Ordering::Less),
            ("      x = y", "+f(y)", Ordering::Equal),
            ("      x = y +", "&", Ordering::Less),
            ("      if (x > y)", "then", Ordering::Equal),
            ("      x = 'y' ! so", "f(y)", Ordering::Equal),
        ] {
            assert_eq!(Tails::new(format!("{head:72}{tail}\n").as_bytes()).majority(), expected, "{head}|{tail}");
        }
    }

    #[test]
    fn lines_are_as_long_as_their_columns() {
        let dots = |count: usize| ".".repeat(count);
        for (line, is_long) in [
            (dots(72), false),
            (dots(73), true),
            (format!("\t{}", dots(66)), false),
            (format!("\t{}", dots(67)), true),
            (format!("10\t{}  ", dots(66)), false),
            (format!("10\t{}", dots(67)), true),
            (format!("      x\t{}", dots(64)), false),
            (format!("c{}", dots(90)), false),
            (format!("      !{}", dots(90)), false),
            (format!("      a = b !{}", dots(90)), false),
            (format!("      a = '!'{}", dots(90)), true),
        ] {
            assert_eq!(Tails::new(format!("\n{line}\r\n").as_bytes()).is_empty(), !is_long, "{line}");
        }
    }
}
