//! Selects the syntax errors that an edit has caused. The other unparsed changes get a review from G016.

use std::ops::Range;

use camfort_diagnostics::edit::hunks;
use camfort_diagnostics::fingerprint::without_layout;
use camfort_diagnostics::{Finding, Location, Severity, sort_findings};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::program::{Program, Versions};

/// Returns the findings of the new version that have no counterpart in the old one, as errors: the comparison is
/// incomplete, and the program probably does not compile. Each finding comes with the text of its line.
pub(super) fn new_syntax_errors([old, new]: [&[(String, Finding)]; 2], versions: &Versions) -> Vec<Finding> {
    let key = |(line, finding): &(String, Finding)| (finding.rule, without_layout(line.as_bytes()));
    let mut old = Vec::from_iter(old);
    let mut new = Vec::from_iter(new);
    new.retain(|error| {
        let new_key = key(error);
        old.extract_if(.., |known| key(known) == new_key).next().is_none()
    });
    new.retain(|(line, error)| {
        let is_same = |(_, known): &mut &(String, Finding)| {
            known.rule == error.rule && is_replaced_by([&known.location, &error.location], versions)
        };
        old.extract_if(.., is_same).next().is_none() && !is_foreign_directive(line, &versions.old)
    });

    let mut errors =
        Vec::from_iter(new.iter().map(|(_, error)| Finding { severity: Severity::Error, ..error.clone() }));
    sort_findings(&mut errors);
    errors.dedup_by(|one, other| one.location == other.location);
    errors
}

/// Returns whether a new line has the place of an old one among the lines of an edit.
fn is_replaced_by(places: [&Location; 2], versions: &Versions) -> bool {
    if places[Old].path.file_name() != places[New].path.file_name() {
        return false;
    }
    let programs = [&versions.old, &versions.new];
    let texts = [Old, New].map(|side| programs[side].options.files.read(&places[side].path).unwrap_or_default());
    let [old, new] = texts.each_ref().map(|text| Vec::from_iter(text.split(|&byte| byte == b'\n')));
    let offset = |side: Side, hunk: &[Range<usize>; 2]| {
        hunk[side].clone().position(|index| index + 1 == places[side].start.line as usize)
    };
    hunks(&old, &new).iter().any(|hunk| offset(Old, hunk).is_some() && offset(Old, hunk) == offset(New, hunk))
}

/// Returns whether a line starts with punctuation, such as `??`, with which a statement of a program starts too. No
/// statement of Fortran does, so it is for another preprocessor.
fn is_foreign_directive(line: &str, program: &Program) -> bool {
    let Some(&sentinel) = line.trim_start().as_bytes().first().filter(|byte| b"?@$%~`<[{|\\".contains(byte)) else {
        return false;
    };
    let mut texts = program.files.iter().filter_map(|file| program.read(file));
    texts.any(|text| text.plain().statements().any(|statement| statement.first() == Some(&sentinel)))
}
