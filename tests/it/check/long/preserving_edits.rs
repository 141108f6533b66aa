//! Checks that inferred specifications still hold after edits that preserve a program's meaning. Prints the number of
//! edits of each kind.
//!
//! By default, a sample of the edits in `corpus/examples` is tried. `CAMFORT_PRESERVING=DIR` uses the files below a
//! directory, as one project. `CAMFORT_EVERY=N` tries every N-th edit of each kind.
#![allow(clippy::print_stdout, reason = "the counts are a result of their own")]

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};

use camfort_diagnostics::{Severity, edit};
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_source::{SourceForm, Span};
use camfort_stencil::{Check, CheckOptions, Infer, InferOptions};
use camfort_syntax::{Construct, ConstructKind, StatementId, StatementKind, Tree};

use crate::common::{fortran_files, replaced, root};

/// The kinds of edits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Kind {
    /// Renames a loop variable in the whole file.
    Rename,
    /// Reverses the terms of a sum.
    Reorder,
    /// Continues a statement on the next line.
    Wrap,
    /// Converts a statement to upper case.
    Capitals,
    /// Interchanges two directly nested loops.
    Interchange,
    /// Subtracts 1 from the bounds of a loop, and adds 1 to each use of its variable.
    Shift,
}

/// One edit: the ranges to replace, in order, and their replacements.
type Edit = (Kind, Vec<(Range<usize>, String)>);

/// Returns the occurrences of a name, ignoring case, comments and strings.
fn mentions(code: &[u8], range: Range<usize>, name: &str) -> Vec<Range<usize>> {
    let is_word = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    let (mut occurrences, mut offset, mut quote) = (Vec::new(), range.start, None);
    while offset < range.end {
        let byte = code[offset];
        match quote {
            Some(open) if byte == open => quote = None,
            Some(_) => {}
            None if byte == b'\'' || byte == b'"' => quote = Some(byte),
            None if byte == b'!' => {
                offset += code[offset..range.end].iter().position(|&byte| byte == b'\n').unwrap_or(range.end - offset);
                continue;
            }
            None if is_word(byte) => {
                let length = code[offset..].iter().take_while(|&&byte| is_word(byte)).count();
                let before = code[..offset].iter().rev().find(|byte| !byte.is_ascii_whitespace());
                let after_digit = offset >= 2 && code[offset - 1] == b'.' && code[offset - 2].is_ascii_digit();
                if code[offset..offset + length].eq_ignore_ascii_case(name.as_bytes())
                    && before != Some(&b'%')
                    && !after_digit
                {
                    occurrences.push(offset..offset + length);
                }
                offset += length;
                continue;
            }
            None => {}
        }
        offset += 1;
    }
    occurrences
}

/// A loop `do v = first, last` on a line of its own.
struct Loop<'t> {
    construct: &'t Construct,
    variable: String,
    /// The positions of `first` and `last`.
    bounds: [Range<usize>; 2],
    /// From `v` to the end of the bounds.
    control: Range<usize>,
}

/// The file to edit, with its specifications.
struct Subject<'t> {
    tree: &'t Tree,
    code: &'t [u8],
}

impl<'t> Subject<'t> {
    fn range(&self, statement: StatementId) -> Range<usize> {
        let Span { start, end } = self.tree.statements[statement].span;
        start as usize..end as usize
    }

    /// Returns whether a statement is alone on one line, and does not come from a macro or an include.
    fn is_plain(&self, statement: StatementId) -> bool {
        let logical = &self.tree.source.statements[statement.index()];
        let range = self.range(statement);
        let is_in_root_file = self.tree.source.texts.is_in_root(logical.span) && range.end <= self.code.len();
        is_in_root_file
            && !self.code[range.clone()].contains(&b'\n')
            && !logical.from_macro
            && logical.position_on_line == 0
            && {
                let rest = self.code[range.end..].split(|&byte| byte == b'\n').next().unwrap_or_default();
                rest.trim_ascii().is_empty()
            }
    }

    /// Returns the positions of a separator outside parentheses and strings.
    fn separators(&self, range: Range<usize>, separator_bytes: &[u8]) -> Vec<usize> {
        let (mut depth, mut quote, mut positions) = (0, None, Vec::new());
        for offset in range {
            let byte = self.code[offset];
            match (quote, byte) {
                (Some(open), _) => quote = (byte != open).then_some(open),
                (None, b'\'' | b'"') => quote = Some(byte),
                (None, b'(' | b'[') => depth += 1,
                (None, b')' | b']') => depth -= 1,
                (None, _) if depth == 0 && separator_bytes.contains(&byte) => positions.push(offset),
                (None, _) => {}
            }
        }
        positions
    }

    /// Returns the position of the `=` in a plain one-line assignment.
    fn assigned(&self, statement: StatementId) -> Option<usize> {
        let is_assignment = matches!(self.tree.statements[statement].kind, StatementKind::Assignment { .. });
        let range = self.range(statement);
        (is_assignment && self.is_plain(statement)).then(|| self.separators(range, b"=").first().copied()).flatten()
    }

    fn loops(&self) -> Vec<Loop<'t>> {
        let as_loop = |construct: &'t Construct| {
            let &[header] = construct.headers.as_slice() else { return None };
            if construct.kind != ConstructKind::Do || !self.is_plain(header) || construct.end.is_none() {
                return None;
            }
            let range = self.range(header);
            let &[sign] = self.separators(range.clone(), b"=").as_slice() else { return None };
            let before = std::str::from_utf8(&self.code[range.start..sign]).ok()?.trim();
            let variable = before.to_ascii_lowercase().strip_prefix("do ")?.trim().to_owned();
            if !variable.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
                return None;
            }
            let commas = self.separators(sign..range.end, b",");
            let (first, last) = match commas.as_slice() {
                [comma] => (sign + 1..*comma, *comma + 1..range.end),
                [first_comma, two] => (sign + 1..*first_comma, *first_comma + 1..*two),
                _ => return None,
            };
            let start = mentions(self.code, range.clone(), &variable).first()?.start;
            Some(Loop { construct, variable, bounds: [first, last], control: start..range.end })
        };
        self.tree.constructs.iter().filter_map(as_loop).collect()
    }

    /// Whether a statement can be made longer.
    fn has_room(&self) -> bool {
        self.tree.source.form == SourceForm::Free
    }

    fn text(&self, range: &Range<usize>) -> String {
        String::from_utf8_lossy(&self.code[range.clone()]).into_owned()
    }

    fn edits(&self) -> Vec<Edit> {
        let mut candidates = Vec::new();
        for statement in self.tree.statements.indices() {
            candidates
                .extend(self.assigned(statement).into_iter().flat_map(|sign| self.of_assignment(statement, sign)));
        }
        let loops = self.loops();
        let names: BTreeSet<&str> = loops.iter().map(|do_loop| do_loop.variable.as_str()).collect();
        candidates.extend(names.into_iter().filter_map(|name| self.rename(name)));
        for (number, outer) in loops.iter().enumerate() {
            candidates.extend(loops.get(number + 1).and_then(|inner| self.interchange(outer, inner)));
            candidates.extend(self.shift(outer, &loops));
        }
        candidates
    }

    fn of_assignment(&self, statement: StatementId, sign: usize) -> Vec<Edit> {
        let range = self.range(statement);
        let mut edits = vec![(Kind::Capitals, vec![(range.clone(), self.text(&range).to_ascii_uppercase())])];
        if self.text(&range).contains(['\'', '"']) {
            edits.clear();
        }
        let continued = match self.tree.source.form {
            SourceForm::Free => "= &\n        ",
            SourceForm::Fixed => "=\n     &   ",
        };
        edits.push((Kind::Wrap, vec![(sign..sign + 1, continued.to_owned())]));
        let right = sign + 1..range.end;
        let signs = self.separators(right.clone(), b"+-=<>.!&");
        if !signs.is_empty() && signs.iter().all(|&offset| self.code[offset] == b'+') {
            let mut terms: Vec<String> = Vec::new();
            let mut start = right.start;
            for end in signs.iter().copied().chain([right.end]) {
                terms.insert(0, self.text(&(start..end)).trim().to_owned());
                start = end + 1;
            }
            if terms.iter().all(|term| !term.is_empty() && !term.starts_with(|first: char| first.is_ascii_digit())) {
                edits.push((Kind::Reorder, vec![(right, format!(" {}", terms.join(" + ")))]));
            }
        }
        edits
    }

    /// Renames a variable to an unused name of the same length, with the same first letter if possible.
    fn rename(&self, name: &str) -> Option<Edit> {
        let whole_file = 0..self.code.len();
        let text = String::from_utf8_lossy(self.code).to_ascii_lowercase();
        let is_component = text.split('%').skip(1).any(|rest| {
            let word: String = rest
                .trim_start()
                .chars()
                .take_while(|character| character.is_alphanumeric() || *character == '_')
                .collect();
            word == name
        });
        let first = name.chars().next()?;
        let candidates: Vec<String> = match name.len() {
            1 => ('i'..='n').map(String::from).collect(),
            _ => ('a'..='z').map(|last| format!("{first}{}{last}", "q".repeat(name.len() - 2))).collect(),
        };
        let fresh =
            candidates.into_iter().find(|candidate| mentions(self.code, whole_file.clone(), candidate).is_empty())?;
        let edits = mentions(self.code, whole_file, name).into_iter().map(|range| (range, fresh.clone())).collect();
        // A letter may be declared by an IMPLICIT statement.
        (!is_component && !text.contains("implicit real") && !text.contains("namelist"))
            .then_some((Kind::Rename, edits))
    }

    fn interchange(&self, outer: &Loop<'_>, inner: &Loop<'_>) -> Option<Edit> {
        let are_consecutive = |previous: Option<StatementId>, next: Option<StatementId>| {
            previous.zip(next).is_some_and(|(previous, next)| previous.index() + 1 == next.index())
        };
        let is_nest =
            are_consecutive(outer.construct.headers.first().copied(), inner.construct.headers.first().copied())
                && are_consecutive(inner.construct.end, outer.construct.end);
        let mentions_other = |first: &Loop<'_>, second: &Loop<'_>| {
            first.bounds.iter().any(|bound| !mentions(self.code, bound.clone(), &second.variable).is_empty())
        };
        let is_free = !mentions_other(outer, inner) && !mentions_other(inner, outer);
        let edits = vec![
            (outer.control.clone(), self.text(&inner.control)),
            (inner.control.clone(), self.text(&outer.control)),
        ];
        (is_nest && is_free).then_some((Kind::Interchange, edits))
    }

    fn shift(&self, do_loop: &Loop<'_>, loops: &[Loop<'_>]) -> Option<Edit> {
        let header = *do_loop.construct.headers.first()?;
        let unit = &self.tree.units[do_loop.construct.unit];
        let body = header.index() + 1..do_loop.construct.end?.index();
        let statements = || self.tree.statements.indices();
        let unit_statements =
            statements().filter(|statement| (unit.first..=unit.last).contains(statement) && *statement != header);
        let is_counted = |statement: StatementId| {
            let mut loops_with_variable = loops.iter().filter(|other_loop| other_loop.variable == do_loop.variable);
            loops_with_variable.any(|other_loop| {
                other_loop.construct.headers.first() <= Some(&statement) && Some(statement) <= other_loop.construct.end
            })
        };
        // The variable's value after the loop must be unused, and nothing else may set it.
        let (mut edits, mut is_local) = (Vec::new(), true);
        for statement in unit_statements {
            let occurrences = mentions(self.code, self.range(statement), &do_loop.variable);
            let is_set = occurrences.iter().any(|occurrence| {
                let rest = self.code[occurrence.end..].trim_ascii_start();
                rest.first() == Some(&b'=') && rest.get(1) != Some(&b'=')
            });
            match body.contains(&statement.index()) {
                true => {
                    let is_in_root_file = self.tree.source.texts.is_in_root(self.tree.statements[statement].span);
                    let is_known = occurrences.is_empty()
                        || (is_in_root_file && self.is_on_both_sides(statement, &do_loop.variable));
                    is_local &= is_known && !is_set;
                    edits.extend(
                        occurrences.into_iter().map(|occurrence| (occurrence, format!("({}+1)", do_loop.variable))),
                    );
                }
                false => is_local &= occurrences.is_empty() || is_counted(statement) || self.declares(statement),
            }
        }
        let [first, last] = &do_loop.bounds;
        let bound = |range: &Range<usize>| (range.clone(), format!(" ({}) - 1", self.text(range).trim()));
        let edits: Vec<_> = [bound(first), bound(last)].into_iter().chain(edits).collect();
        (is_local && self.has_room() && edits.len() > 2).then_some((Kind::Shift, edits))
    }

    /// Returns whether a name occurs on both sides of an assignment, or on neither. Shifting a variable that occurs
    /// only on the right would change the offsets.
    fn is_on_both_sides(&self, statement: StatementId, name: &str) -> bool {
        let range = self.range(statement);
        let sign = self.separators(range.clone(), b"=").first().copied();
        let is_assignment = matches!(self.tree.statements[statement].kind, StatementKind::Assignment { .. });
        let occurs_in = |range: Range<usize>| !mentions(self.code, range, name).is_empty();
        // An IF statement is left alone.
        if self.tree.statements[statement].kind.action().is_some() {
            return false;
        }
        // Only a neighbourhood index on the left shifts the reads with it.
        let is_neighbour = |occurrence: Range<usize>| {
            let before = self.code[..occurrence.start].trim_ascii_end().last();
            let after =
                self.code[occurrence.end..].iter().find(|byte| !byte.is_ascii_digit() && !b" +-".contains(byte));
            matches!((before, after), (Some(b'(' | b','), Some(b')' | b',')))
        };
        let has_neighbourhood_target =
            |sign: usize| mentions(self.code, range.start..sign, name).into_iter().all(is_neighbour);
        !is_assignment
            || sign.is_some_and(|sign| {
                occurs_in(range.start..sign) == occurs_in(sign..range.end) && has_neighbourhood_target(sign)
            })
    }

    fn declares(&self, statement: StatementId) -> bool {
        matches!(self.tree.statements[statement].kind, StatementKind::TypeDeclaration(..))
    }
}

/// Returns the first line of each error that `check` reports.
fn errors(project: &Project, path: &Path, text: &[u8]) -> Vec<String> {
    let findings = analyse::<Check>(&project.view(path, text), CheckOptions::default()).findings;
    let error_findings = findings.iter().filter(|finding| finding.severity == Severity::Error);
    error_findings
        .map(|finding| format!("{}:{} {}", path.display(), finding.location.start.line, finding.message))
        .collect()
}

/// Tries every N-th edit of each kind in one file.
fn try_file(
    project: &Project,
    path: &Path,
    sampling_interval: usize,
    turn: &mut BTreeMap<Kind, usize>,
    false_alarms: &mut Vec<String>,
) {
    let Ok(unspecified_source) = std::fs::read(path) else { return };
    let inferred = analyse::<Infer>(&project.view(path, unspecified_source.as_slice()), InferOptions::default());
    let code = edit::apply_insertions(&unspecified_source, &inferred.insertions);
    let view = project.view(path, code.as_slice());
    if view.tree().source.is_preprocessed || !errors(project, path, &code).is_empty() {
        return;
    }
    for (kind, edits) in (Subject { tree: view.tree(), code: &code }).edits() {
        let turn = turn.entry(kind).or_default();
        *turn += 1;
        if turn.is_multiple_of(sampling_interval) {
            let text = replaced(&code, edits.iter().map(|(range, text)| (range.clone(), text.as_str())));
            false_alarms
                .extend(errors(project, path, &text).into_iter().map(|error| format!("{kind:?} {edits:?}: {error}")));
        }
    }
}

#[test]
fn edits_that_change_no_meaning_raise_no_error() {
    let folder = std::env::var_os("CAMFORT_PRESERVING").map_or_else(|| root().join("corpus/examples"), PathBuf::from);
    let sampling_interval = std::env::var("CAMFORT_EVERY").ok().and_then(|text| text.parse().ok()).unwrap_or(5);
    let files = fortran_files(&folder);
    let project = Project::load(&files, SourceOptions::default());
    let (mut turn, mut false_alarms) = (BTreeMap::new(), Vec::new());
    for path in &files {
        try_file(&project, path, sampling_interval, &mut turn, &mut false_alarms);
    }
    for (kind, count) in &turn {
        println!("{kind:?}: {}", count / sampling_interval);
    }
    let tried_kinds = turn.values().filter(|&&count| count > sampling_interval).count();
    assert!(tried_kinds == 6, "{turn:?}");
    assert!(false_alarms.is_empty(), "{} errors\n{}", false_alarms.len(), false_alarms.join("\n"));
}
