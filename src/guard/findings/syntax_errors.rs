//! Selects the syntax errors that an edit has caused. The other unparsed changes get a review from G016.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::ops::Range;

use camfort_diagnostics::edit::hunks;
use camfort_diagnostics::fingerprint::without_layout;
use camfort_diagnostics::{Finding, Location, Severity, sort_findings};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::program::{Program, Versions};

const SENTINELS: &[u8] = b"?@$%~`<[{|\\";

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
    let sentinels = LazyCell::new(|| foreign_sentinels(&versions.old));
    let is_foreign_directive = |line: &str| {
        line.trim_start().as_bytes().first().is_some_and(|byte| SENTINELS.contains(byte) && sentinels.contains(byte))
    };
    new.retain(|(line, error)| {
        let is_same = |(_, known): &mut &(String, Finding)| {
            known.rule == error.rule && is_replaced_by([&known.location, &error.location], versions)
        };
        old.extract_if(.., is_same).next().is_none() && !is_foreign_directive(line)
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

/// Returns the punctuation, as in `??`, with which statements of a program start. No statement of Fortran does, so they
/// are for another preprocessor.
fn foreign_sentinels(program: &Program) -> BTreeSet<u8> {
    let mut sentinels = BTreeSet::new();
    for text in program.files.iter().filter_map(|file| program.read(file)) {
        let plain = text.plain();
        let firsts = plain.statements().filter_map(|statement| statement.first().copied());
        sentinels.extend(firsts.filter(|byte| SENTINELS.contains(byte)));
    }
    sentinels
}
