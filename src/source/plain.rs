//! The statements and comments of one file, independent of how they are laid out on lines.
//!
//! Two versions of a statement have the same *plain text* if they differ only in indentation, letter case, comments and
//! continuation lines. Unlike the prescanner, this module reads every preprocessor branch, expands no macro and needs
//! no options, so the result depends only on the file. It serves to compare versions, not to parse: Hollerith constants
//! are not recognised, and the source form is guessed.

use std::ops::Range;
use std::sync::OnceLock;

use super::c_comments;
use super::card::{Card, read_card};
use super::classes::{ByteClass, classify_byte, first_nonblank, trim_end};
use super::comments::{conditional_code, is_d_line, is_directive};
use super::form::{SourceForm, guess_form};
use super::span::{LineColumn, SourceText};
use super::word_search::{is_name_byte, words};

/// The last column of a statement in standard fixed form.
const LAST_COLUMN: usize = 72;
/// The length of a fixed-form line that ends in a sequence number.
const CARD_LENGTH: usize = 80;

/// A statement, a directive, a preprocessor line or a comment.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct PlainItem {
    /// The text. That of a statement is in lower case outside character constants, and has a blank only between two
    /// names or numbers. A directive has no sentinel.
    pub text: Vec<u8>,
    /// Whether the item is a comment.
    pub is_comment: bool,
}

/// The items of a file.
#[derive(Clone, Debug, Default)]
pub struct PlainText {
    /// The items, in the order in which they begin.
    pub items: Vec<PlainItem>,
    /// The positions at which an item begins or continues, in order, each with the index of the item.
    starts: Vec<(LineColumn, usize)>,
    /// The changes of the enclosing unit, in order. They are found on first use.
    unit_changes: OnceLock<Vec<UnitChange>>,
}

impl PlainText {
    pub(super) fn new(source: &SourceText) -> Self {
        let form = guess_form(&source.path, &source.bytes);
        let mut reader =
            Reader { source, form, plain: PlainText::default(), line: 0, statement: None, c_comment_end: 0 };
        (1..=source.line_count()).for_each(|line| reader.read_line(line));
        reader.plain
    }

    /// Returns the text of each item that is not a comment.
    pub fn statements(&self) -> impl Iterator<Item = &[u8]> {
        self.items.iter().filter(|item| !item.is_comment).map(|item| &item.text[..])
    }

    /// Returns the number of each line with the index of each item that has a part in it, in source order.
    pub fn lines(&self) -> impl Iterator<Item = (u32, usize)> {
        self.starts.iter().map(|&(start, index)| (start.line, index))
    }

    /// Returns the index of the item at a position, or `None` if the line is blank.
    pub fn index_at(&self, position: LineColumn) -> Option<usize> {
        let (start, index) = self.starts[..self.starts.partition_point(|(start, _)| *start <= position)].last()?;
        (start.line == position.line).then_some(*index)
    }

    /// Returns the lower-case name of the innermost program unit around the item with an index.
    pub fn unit_around(&self, index: usize) -> Option<&str> {
        let changes = self.unit_changes.get_or_init(|| unit_changes(&self.items));
        changes[..changes.partition_point(|change| change.first_item <= index)].last()?.unit.as_deref()
    }

    /// Returns whether an item begins a program unit with this lower-case name.
    pub fn has_unit(&self, name: &str) -> bool {
        self.items.iter().any(|item| matches!(unit_boundary(item), Some(UnitBoundary::Start(start)) if start == name))
    }
}

/// An item at which a program unit begins or resumes.
#[derive(Clone, Debug)]
struct UnitChange {
    first_item: usize,
    /// The name of the unit, or `None` outside all units.
    unit: Option<String>,
}

fn unit_changes(items: &[PlainItem]) -> Vec<UnitChange> {
    let mut changes = Vec::new();
    let mut open_units = Vec::new();
    for (index, item) in items.iter().enumerate() {
        match unit_boundary(item) {
            Some(UnitBoundary::Start(name)) => {
                open_units.push(name.clone());
                changes.push(UnitChange { first_item: index, unit: Some(name) });
            }
            Some(UnitBoundary::End) => {
                open_units.pop();
                // An END statement still belongs to its unit.
                changes.push(UnitChange { first_item: index + 1, unit: open_units.last().cloned() });
            }
            None => {}
        }
    }
    changes
}

enum UnitBoundary {
    Start(String),
    End,
}

fn unit_boundary(item: &PlainItem) -> Option<UnitBoundary> {
    if item.is_comment {
        return None;
    }

    let code = item.text.split(|byte| b"#'\"".contains(byte)).next()?;
    let mut leading_words = words(code);
    let name = match (leading_words.next()?, leading_words.next(), leading_words.next()) {
        (b"end", Some(b"subroutine" | b"function"), _) | (b"endsubroutine" | b"endfunction", ..) => {
            return Some(UnitBoundary::End);
        }
        (b"end", ..) => return None,
        (b"program" | b"module", Some(name), None) => name,
        _ => words(code).skip_while(|word| !matches!(*word, b"subroutine" | b"function")).nth(1)?,
    };
    Some(UnitBoundary::Start(String::from_utf8_lossy(name).into_owned()))
}

/// The statement that the next line may continue.
#[derive(Default)]
struct OpenStatement {
    /// The statement's index among the items.
    index: usize,
    /// The delimiter of the character constant that has not ended yet.
    quote: Option<u8>,
    follows_blank: bool,
    ends_in_ampersand: bool,
    ends_in_backslash: bool,
}

struct Reader<'s> {
    source: &'s SourceText,
    form: SourceForm,
    plain: PlainText,
    /// The number of the current line.
    line: u32,
    statement: Option<OpenStatement>,
    /// The last line that lies wholly in the latest C comment.
    c_comment_end: u32,
}

impl Reader<'_> {
    fn read_line(&mut self, number: u32) {
        self.line = number;
        let mut line = trim_end(self.source.line(number)).to_vec();
        if let Some(statement) = self.statement.take_if(|statement| statement.ends_in_backslash) {
            return self.read_code(&line, 0, Some(statement));
        }
        let sentinel = self.sentinel(&line);
        line[sentinel].fill(b' ');
        let Some(first) = first_nonblank(&line) else { return };
        if number > self.c_comment_end && c_comments::begins(&line) {
            self.c_comment_end = self.last_line_of_c_comment(first).unwrap_or_default();
        }
        if number <= self.c_comment_end {
            self.add_item(0, PlainItem { text: line[first..].to_vec(), is_comment: true });
        } else if line[first] == b'#' && (self.form == SourceForm::Free || first != 5) {
            self.add_item(0, PlainItem { text: line[first..].to_vec(), is_comment: false });
        } else if self.form == SourceForm::Fixed {
            self.read_card(&line);
        } else if line[first] == b'!' {
            self.add_comment(0, &line[first..]);
        } else {
            let continued = self.statement.take().filter(|statement| statement.ends_in_ampersand);
            self.read_code(&line, if line[first] == b'&' { first + 1 } else { 0 }, continued);
        }
    }

    /// Returns the last line that lies wholly in the C comment which begins at an offset of the current line. Returns
    /// `None` if the text may be Fortran, or a directive or another comment comes before its end.
    fn last_line_of_c_comment(&self, offset: usize) -> Option<u32> {
        let is_continuation = match self.form {
            SourceForm::Fixed => offset == 5,
            SourceForm::Free => self.statement.as_ref().is_some_and(|statement| statement.ends_in_ampersand),
        };
        if is_continuation {
            return None;
        }
        let first = (self.line, c_comments::end_of(self.source.line(self.line), offset));
        let others = (self.line + 1..=self.source.line_count()).map(|number| (number, self.source.line(number)));
        let others = others
            .take_while(|(_, text)| !text.trim_ascii_start().starts_with(b"#") && !c_comments::begins(text))
            .map(|(number, text)| (number, c_comments::end(text)));
        [first].into_iter().chain(others).find_map(|(number, end)| {
            let rest = &self.source.line(number)[end?..];
            Some(if first_nonblank(rest).is_none() { number } else { number - 1 })
        })
    }

    /// Returns the range of the sentinel that begins a directive, a conditional compilation line or a D line. It is
    /// empty for other lines.
    fn sentinel(&self, line: &[u8]) -> Range<usize> {
        let is_fixed = self.form == SourceForm::Fixed;
        let start = first_nonblank(line).unwrap_or(0);
        let comment = &line[start..];
        let is_comment =
            comment.first().is_some_and(|byte| *byte == b'!' || is_fixed && start == 0 && b"cC*".contains(byte));
        let length = if is_comment && is_directive(comment) {
            1 + comment[1..].iter().take_while(|&&byte| byte.is_ascii_alphabetic() || byte == b'$').count()
        } else if is_comment && let Some(code) = conditional_code(comment) {
            comment.len() - code.len()
        } else {
            usize::from(is_fixed && is_d_line(line))
        };
        start..start + length
    }

    fn read_card(&mut self, line: &[u8]) {
        let is_numbered = line.len() == CARD_LENGTH
            && line[LAST_COLUMN..].iter().all(|byte| byte.is_ascii_alphanumeric() || *byte == b' ')
            && line[CARD_LENGTH - 2..].iter().all(u8::is_ascii_digit);
        let line = if is_numbered { trim_end(&line[..LAST_COLUMN]) } else { line };
        match read_card(line, None) {
            Card::Blank => {}
            Card::Comment(start) => self.add_comment(0, &line[start..]),
            Card::Initial { .. } => self.read_code(line, 0, None),
            Card::Continuation { text_start, .. } => {
                let continued = self.statement.take();
                self.read_code(line, text_start, continued);
            }
        }
    }

    /// Reads a line from the index `start`. Its first statement is `continued`, or else a new one.
    fn read_code(&mut self, line: &[u8], start: usize, continued: Option<OpenStatement>) {
        let mut statement = match continued {
            Some(statement) => {
                self.add_start(0, statement.index);
                OpenStatement { ends_in_ampersand: false, ends_in_backslash: false, ..statement }
            }
            None => self.begin_statement(0),
        };
        for (offset, &byte) in line.iter().enumerate().skip(start) {
            let text = &mut self.plain.items[statement.index].text;
            match (statement.quote, classify_byte(byte)) {
                (quote, ByteClass::Ampersand) if quote.is_none() || offset + 1 == line.len() => {
                    statement.ends_in_ampersand = true;
                }
                (quote, _)
                    if line[offset..] == *b"\\"
                        && (self.form == SourceForm::Free || quote.is_none() && offset < LAST_COLUMN) =>
                {
                    statement.ends_in_backslash = true;
                }
                (Some(quote), _) => {
                    text.push(byte);
                    statement.quote = (byte != quote).then_some(quote);
                }
                (None, ByteClass::Bang) => {
                    self.add_comment(offset, &line[offset..]);
                    break;
                }
                (None, ByteClass::Semicolon) => statement = self.begin_statement(offset + 1),
                (None, ByteClass::Blank) => statement.follows_blank = true,
                (None, class) => {
                    let follows_name = text.last().is_some_and(|&last| is_name_byte(last));
                    if std::mem::take(&mut statement.follows_blank) && follows_name && is_name_byte(byte) {
                        text.push(b' ');
                    }
                    text.push(byte.to_ascii_lowercase());
                    statement.quote = (class == ByteClass::Quote).then_some(byte);
                }
            }
        }
        statement.follows_blank |= self.form == SourceForm::Fixed && line.len() < LAST_COLUMN;
        self.statement = Some(statement);
    }

    fn begin_statement(&mut self, offset: usize) -> OpenStatement {
        self.add_item(offset, PlainItem::default());
        OpenStatement { index: self.plain.items.len() - 1, ..OpenStatement::default() }
    }

    /// Adds a comment, which begins with its comment character.
    fn add_comment(&mut self, offset: usize, comment: &[u8]) {
        self.add_item(offset, PlainItem { text: comment[1..].to_vec(), is_comment: true });
    }

    fn add_item(&mut self, offset: usize, item: PlainItem) {
        self.add_start(offset, self.plain.items.len());
        self.plain.items.push(item);
    }

    /// Records that the item with an index begins or continues at an offset in the current line.
    fn add_start(&mut self, offset: usize, index: usize) {
        let position = self.source.line_column(self.source.line_start(self.line) + offset as u32);
        self.plain.starts.push((position, index));
    }
}

#[cfg(test)]
mod tests {
    use crate::{LineColumn, SourceTexts};

    fn statements(path: &str, text: &str) -> Vec<String> {
        let texts = SourceTexts::new(path, Vec::from(text));
        texts.root().plain().statements().map(|text| String::from_utf8_lossy(text).into_owned()).collect()
    }

    #[test]
    fn the_layout_does_not_change_the_text() {
        let numbered = format!("{:72}FILL0010\n      x = 1\n", "      CALL PUT(A, 'It! &;')");
        for (path, text) in [
            ("a.f90", "call put(a,'It! &;'); x=1\n"),
            ("a.f90", "  CALL  Put ( a, & ! it's\n\n ! note\n  'It! &;' )\r\nx = 1 ! one"),
            ("a.f90", "call pu&\n  &t(a, 'It! &\n  &&;')\n!$ x = &\n!$ & 1\n"),
            ("a.f", "      CALL\nCan't\n     1PUT(A,\n     !'It! &;')\n\tX = 1\n"),
            ("a.f90", "call put(a, \\\n'It! &;')\nx = 1 ! \\\n"),
            ("a.f", &numbered),
        ] {
            assert_eq!(statements(path, text), ["call put(a,'It! &;')", "x=1"], "{text}");
        }
    }

    #[test]
    fn a_c_comment_at_the_start_of_a_line_is_a_comment() {
        assert_eq!(statements("a.F", "/* One.\n      A subroutine call\n*/\n      x = 1\n"), ["x=1"]);
        assert_eq!(statements("a.F90", "/* One. */\nx = 1\n/* Two.\n */ y = 2\n"), ["x=1", "*/y=2"]);
    }

    #[test]
    fn code_is_not_taken_for_a_c_comment() {
        assert_eq!(statements("a.F90", "/* a */ use m /* b */\n"), ["/*a*/use m/*b*/"]);
        assert_eq!(statements("a.F90", "#if 0\n/*\n#endif\nx = 1\n! */\n"), ["#if 0", "/*", "#endif", "x=1"]);
        assert_eq!(statements("a.f", "      x = y\n     /*2\n      z = 1\nC */\n"), ["x=y*2", "z=1"]);
        assert_eq!(statements("a.f90", "call f('a&\n/*.nc')\n! */\n"), ["call f('a/*.nc')"]);
        assert_eq!(statements("a.f90", "1 format(a&\n/*(i2))\n! */\n"), ["1 format(a/*(i2))"]);
        assert_eq!(statements("a.F90", "/*\nx = 1\n"), ["/*", "x=1"]);
    }

    #[test]
    fn a_directive_is_continued_like_a_statement() {
        assert_eq!(statements("a.f90", "!$OMP do &\n!$omp& private(i)\n"), ["do private(i)"]);
        assert_eq!(statements("a.f", "C$OMP DO\nC$OMP+PRIVATE(I)\n"), ["do private(i)"]);
    }

    #[test]
    fn a_position_belongs_to_its_statement_or_comment() {
        let texts = SourceTexts::new("a.f90", b"a = & ! why\n\n  1; b = 2\n".to_vec());
        let index = |(line, column)| texts.root().plain().index_at(LineColumn { line, column });
        assert_eq!([(1, 1), (1, 7), (2, 1), (3, 3), (3, 6)].map(index), [Some(0), Some(1), None, Some(0), Some(2)]);
    }
}
