//! The external subroutines of a project by name, and the names of ENTRY statements.
//!
//! Nearly all are found by a quick scan of the lines. A file is parsed if the scan meets a statement that may open a
//! subroutine but does not show its whole name.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use super::openings::holds_word;
use super::options::SourceOptions;
use super::reading::parse_declarations;
use crate::source::is_name_byte;
use crate::syntax::{Statement, StatementKind};

/// The words that may precede SUBROUTINE (R1527).
const PREFIXES: [&[u8]; 7] = [b"recursive", b"pure", b"elemental", b"impure", b"module", b"non_recursive", b"simple"];
const SUBROUTINE: &[u8] = b"subroutine";
/// The index of the column that marks a continuation line in fixed form.
const CONTINUATION_COLUMN: usize = 5;

/// In which files there is a subroutine of a name. Those of modules and internal ones are among them: who looks one up
/// sees that it is none.
#[derive(Debug, Default)]
pub struct ExternalSubroutines(HashMap<String, Vec<PathBuf>>);

impl ExternalSubroutines {
    /// Those of some files.
    pub fn new(paths: &[PathBuf], options: &SourceOptions) -> Self {
        let mut found = ExternalSubroutines::default();
        for path in paths {
            let Ok(bytes) = options.files.read(path) else { continue };
            for name in names(path, &bytes, options) {
                let files = found.0.entry(name).or_default();
                if files.last() != Some(path) {
                    files.push(path.clone());
                }
            }
        }
        found
    }

    /// The files that have a subroutine or an ENTRY of this lower-case name.
    pub fn files(&self, name: &str) -> &[PathBuf] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }
}

/// Returns the lower-case names of the subroutines and entries of a file.
fn names(path: &Path, bytes: &[u8], options: &SourceOptions) -> Vec<String> {
    let (mut names, mut needs_parser, mut start) = (Vec::new(), false, 0);
    for end in memchr::memchr2_iter(b'\n', b'\r', bytes).chain([bytes.len()]) {
        let line = &bytes[std::mem::replace(&mut start, end + 1)..end];
        match scan(line, &bytes[end..]) {
            LineOpening::Nothing => {}
            LineOpening::Named(name) => names.push(name),
            LineOpening::Unclear => needs_parser = true,
        }
        needs_parser |= memchr::memchr(b';', line).is_some_and(|at| holds_word(&line[at..], SUBROUTINE));
    }
    if needs_parser {
        let tree = parse_declarations(path, bytes, options);
        let name = |statement: &Statement| match &statement.kind {
            StatementKind::Subroutine(subprogram) => Some(subprogram.name.name),
            StatementKind::Entry { name, .. } => Some(name.name),
            _ => None,
        };
        names.extend(tree.statements.iter().filter_map(name).map(|name| tree.names.text(name).to_owned()));
    }
    names
}

/// The subroutine or entry that a line opens.
#[derive(PartialEq, Eq, Debug)]
enum LineOpening {
    Nothing,
    /// One with this lower-case name.
    Named(String),
    /// Perhaps one whose name only the parser can find.
    Unclear,
}

/// Scans a line. `following` is the text after it.
fn scan(line: &[u8], following: &[u8]) -> LineOpening {
    let Some(begin) = line.iter().position(|byte| *byte > b' ' && !byte.is_ascii_digit()) else {
        return LineOpening::Nothing;
    };
    let is_cut = |after: &[u8]| after.starts_with(b"&") || after.trim_ascii().is_empty() && is_continued(following);
    let (mut rest, mut has_prefix) = (&line[begin..], false);
    loop {
        let (word, after) = split_name(rest);
        rest = after.trim_ascii_start();
        if word.eq_ignore_ascii_case(SUBROUTINE) || word.eq_ignore_ascii_case(b"entry") {
            return match split_name(rest) {
                ([], [b'=' | b'(' | b'%', ..]) => LineOpening::Nothing,
                (name, after) if name.is_empty() || is_cut(after) => LineOpening::Unclear,
                (name, _) => LineOpening::Named(String::from_utf8_lossy(name).to_ascii_lowercase()),
            };
        }
        if !PREFIXES.iter().any(|prefix| word.eq_ignore_ascii_case(prefix)) {
            // The keyword may be continued on the next line, or joined to the name in fixed form.
            let common = word.len().min(SUBROUTINE.len());
            let is_keyword = word[..common].eq_ignore_ascii_case(&SUBROUTINE[..common]);
            let is_unclear = common == SUBROUTINE.len() || (common > 0 || has_prefix) && is_cut(after);
            return if is_keyword && is_unclear { LineOpening::Unclear } else { LineOpening::Nothing };
        }
        has_prefix = true;
    }
}

fn split_name(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().position(|&byte| !is_name_byte(byte)).unwrap_or(text.len()))
}

/// Returns whether the first line after a line break is a continuation line of fixed form.
fn is_continued(following: &[u8]) -> bool {
    let line = &following[following.iter().take_while(|byte| matches!(byte, b'\n' | b'\r')).count()..];
    line.iter().position(|&byte| byte != b' ') == Some(CONTINUATION_COLUMN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_lines_need_no_parser() {
        let scan = |line: &str| scan(line.as_bytes(), b"");
        assert_eq!(scan("      SUBROUTINE DGESV( N, NRHS )"), LineOpening::Named("dgesv".to_owned()));
        assert_eq!(scan("  pure recursive subroutine step"), LineOpening::Named("step".to_owned()));
        assert_eq!(scan("10 subroutine a(b)"), LineOpening::Named("a".to_owned()));
        for line in ["end subroutine a", "      CALL SUBROUTINE", "! subroutine a", "entry = 1", "module m", ""] {
            assert_eq!(scan(line), LineOpening::Nothing, "{line}");
        }
    }
}
