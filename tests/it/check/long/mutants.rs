//! A mutation test for `check`. It infers specifications and makes one slip in the code, and `check` must report the
//! slip with the right hint. The results are printed by kind of slip. Stencils are counted separately, because only
//! their specifications say which variable an index follows.
//!
//! By default, a sample of the slips in `corpus/examples` is tried. These variables change that:
//!
//! - `CAMFORT_MUTANTS=DIR` uses the files below a directory, as one project.
//! - `CAMFORT_EVERY=N` tries every N-th slip of each kind.
//! - `CAMFORT_KINDS=A,B` tries only these kinds.
//! - `CAMFORT_SHOW=1` prints the missed slips.
#![allow(clippy::print_stdout, reason = "the table is a result of its own")]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use camfort_diagnostics::{Finding, Location, Severity, Suggestion, edit};
use camfort_math::region::DecodedIndex;
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_semantics::names::Resolved;
use camfort_source::{SourceForm, SourceTexts, Span};
use camfort_stencil::computations::{
    self, AbsoluteIndex, Axis, ClassifiedRead, Computation, Coordinate, WrittenSubscript,
};

use camfort_stencil::spec::ComputationKind;
use camfort_stencil::upkeep::CommentedText;
use camfort_stencil::{Check, CheckOptions, Infer, InferOptions};
use camfort_syntax::{StatementId, Tree};

use crate::common::{fortran_files, is_asked, replaced, root};

/// The kinds of slips.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Slip {
    Offset,
    DroppedOffset,
    Variable,
    Swap,
    SectionStart,
    FixedIndex,
    ArrayName,
    LeftSide,
}

/// One slip: the spans to replace, and their replacements.
type Mutant = (Slip, Vec<(Span, String)>);

/// Source text without blanks, in lower case.
fn compact(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    text.chars()
        .filter(|character| !character.is_whitespace())
        .map(|character| character.to_ascii_lowercase())
        .collect()
}

/// The file to mutate, with its resolved names.
struct Subject<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    bytes: &'t [u8],
}

impl Subject<'_> {
    fn text(&self, span: Span) -> String {
        compact(self.bytes.get(span.start as usize..span.end as usize).unwrap_or_default())
    }

    fn over(&self, axis: Axis, constant: i64) -> Option<String> {
        let Axis::Variable(symbol) = axis else { return None };
        let variable = self.tree.names.text(self.resolved.symbol(symbol).name);
        Some(if constant == 0 { variable.to_string() } else { format!("{variable}{constant:+}") })
    }

    /// Returns whether a reference is on one line, and does not come from a macro or an include.
    fn is_plain(&self, span: Span) -> bool {
        let is_in_root_file = self.tree.source.texts.is_in_root(span) && span.end as usize <= self.bytes.len();
        is_in_root_file && !self.text(span).contains('&') && self.text(span).contains('(')
    }

    /// All slips in the reads of a computation, and on its left side.
    fn mutants(&self, computation: &Computation) -> Vec<Mutant> {
        let mut mutants = Vec::new();
        let reads = || computation.arrays.iter().flatten().flat_map(|access| &access.classified);
        let axes: BTreeSet<Axis> = reads()
            .flat_map(|read| &read.coordinates)
            .filter_map(|coordinate| if let Coordinate::Relative(axis, _) = coordinate { Some(*axis) } else { None })
            .chain(computation.left.axes.keys().copied())
            .collect();
        for access in computation.arrays.iter().flatten() {
            let names = computation.arrays.iter().flatten().filter(|other_access| {
                other_access.array != access.array
                    && other_access.default_dimensions.len() == access.default_dimensions.len()
                    && !other_access.spelling.contains('%')
            });
            let names: Vec<&str> = names.map(|other_access| &*other_access.spelling).collect();
            for read in access.classified.iter().filter(|read| read.ordinal == 0 && self.is_plain(read.span)) {
                mutants.extend(self.of_read(read, &axes));
                let name = Span::new(read.span.start, read.span.start + access.spelling.len() as u32);
                if self.text(name) == access.spelling.to_ascii_lowercase() {
                    mutants.extend(
                        names.iter().map(|other_name| (Slip::ArrayName, vec![(name, (*other_name).to_owned())])),
                    );
                }
            }
        }
        if let Some(target) = &computation.left.written
            && self.is_plain(target.span)
            && !mutants.is_empty()
        {
            for (subscript, axis) in target.subscripts.iter().zip(&computation.left.subscripts) {
                for offset in [-1, 1] {
                    let text = axis.and_then(|axis| self.over(axis, subscript.constant + offset));
                    mutants.extend(text.map(|text| (Slip::LeftSide, vec![(subscript.span, text)])));
                }
            }
        }
        mutants
    }

    fn of_read(&self, read: &ClassifiedRead, axes: &BTreeSet<Axis>) -> Vec<Mutant> {
        let mut mutants = Vec::new();
        for (dimension, (subscript, coordinate)) in read.subscripts.iter().zip(&read.coordinates).enumerate() {
            let WrittenSubscript { span, constant, .. } = *subscript;
            let mut add =
                |mutation, text: Option<String>| mutants.extend(text.map(|text| (mutation, vec![(span, text)])));
            match coordinate {
                Coordinate::Relative(Axis::Section(_), _) => {
                    let text = self.text(span);
                    if let Some((lower, rest)) = text.split_once(':').filter(|(lower, _)| !lower.is_empty()) {
                        add(Slip::SectionStart, Some(format!("{lower}+1:{rest}")));
                        add(Slip::SectionStart, Some(format!("{lower}-1:{rest}")));
                    }
                }
                Coordinate::Relative(axis, _) if read.is_direct => {
                    for changed in [constant - 1, constant + 1] {
                        if changed != 0 {
                            add(Slip::Offset, self.over(*axis, changed));
                        }
                    }
                    if constant != 0 {
                        add(Slip::Offset, self.over(*axis, -constant));
                        add(Slip::DroppedOffset, self.over(*axis, 0));
                    }
                    for other_axis in axes.iter().filter(|other_axis| *other_axis != axis) {
                        add(Slip::Variable, self.over(*other_axis, constant));
                    }
                }
                Coordinate::Absolute(AbsoluteIndex { encoded: Some(code), .. }) => {
                    if let DecodedIndex::Fixed(value) = DecodedIndex::decode(*code) {
                        add(Slip::FixedIndex, Some((value + 1).to_string()));
                    }
                }
                Coordinate::Relative(..) | Coordinate::Absolute(_) | Coordinate::Other(..) => {}
            }
            for earlier_span in read.subscripts[..dimension].iter().map(|earlier_subscript| earlier_subscript.span) {
                let (earlier_text, two) = (self.text(earlier_span), self.text(span));
                if earlier_text != two {
                    mutants.push((Slip::Swap, vec![(earlier_span, two), (span, earlier_text)]));
                }
            }
        }
        mutants
    }
}

/// Returns the source with a slip applied.
fn mutated(bytes: &[u8], edits: &[(Span, String)]) -> Vec<u8> {
    replaced(bytes, edits.iter().map(|(span, text)| (span.start as usize..span.end as usize, text.as_str())))
}

/// Returns the source with a hint applied.
fn with_hint(bytes: &[u8], hint: &Suggestion) -> String {
    let text = String::from_utf8_lossy(bytes);
    let Location { start, end, .. } = &hint.location;
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let (first, last) = (start.line as usize - 1, end.line as usize - 1);
    if first == last {
        let line: Vec<char> = lines[first].chars().collect();
        let (from, to) = (start.column as usize - 1, end.column as usize - 1);
        let part = |part: &[char]| part.iter().collect::<String>();
        lines[first] = format!("{}{}{}", part(&line[..from]), hint.replacement, part(&line[to.min(line.len())..]));
    }
    compact(lines.join("\n").as_bytes())
}

/// The results for one kind of slip.
#[derive(Clone, Copy, Default, Debug)]
struct Shares {
    tried: usize,
    /// The slips that change neither the elements that are read nor their multiplicity.
    absorbed: usize,
    caught: usize,
    /// The slips that the first hint undoes.
    restored: usize,
    /// The slips that the first hint or an equally ranked one undoes.
    offered: usize,
    /// The slips that have hints, but no correct one.
    misled: usize,
}

impl Shares {
    fn plus(self, other: Shares) -> Shares {
        Shares {
            tried: self.tried + other.tried,
            absorbed: self.absorbed + other.absorbed,
            caught: self.caught + other.caught,
            restored: self.restored + other.restored,
            offered: self.offered + other.offered,
            misled: self.misled + other.misled,
        }
    }
}

fn check_of(project: &Project, path: &Path, bytes: &[u8]) -> Vec<Finding> {
    let options = CheckOptions { require: true, ..CheckOptions::default() };
    analyse::<Check>(&project.view(path, bytes), options).findings
}

/// The text without the lines that inference writes.
fn without_specifications(text: &[u8]) -> Vec<u8> {
    CommentedText::new(text.to_vec(), SourceForm::Fixed).without_specifications()
}

/// Returns the lines that `infer --regions` would insert into a text without its specifications.
fn regions_of(project: &Project, path: &Path, text: &[u8]) -> String {
    let mut options = InferOptions::default();
    options.stencils.regions = true;
    format!("{:?}", analyse::<Infer>(&project.view(path, without_specifications(text)), options).insertions)
}

fn is_told(finding: &Finding) -> bool {
    finding.rule.code.starts_with('S') && (finding.severity == Severity::Error || finding.rule.code == "S020")
}

/// Tries the slips in one file. `turn` counts the slips of each kind, so that only every N-th is tried.
fn try_file(
    project: &Project,
    path: &Path,
    sampling_interval: usize,
    turn: &mut BTreeMap<Slip, usize>,
    shares: &mut BTreeMap<(Slip, bool), Shares>,
) {
    let Ok(unspecified_source) = std::fs::read(path) else { return };
    let inferred = analyse::<Infer>(&project.view(path, unspecified_source.as_slice()), InferOptions::default());
    let bytes = edit::apply_insertions(&unspecified_source, &inferred.insertions);
    // Findings in the unchanged file would hide the finding for a slip.
    if check_of(project, path, &bytes).iter().any(is_told) {
        return;
    }
    let view = project.view(path, bytes.as_slice());
    let (tree, resolved) = (view.tree(), view.names());
    // Classified reads are kept only if some statement is requested. The first statement is not an assignment, so
    // requesting it adds nothing.
    let requested_statements = BTreeSet::from([StatementId::default()]);
    let request = computations::Request { specified: &requested_statements, ..computations::Request::ALL };
    let array_computations = computations::computations(tree, resolved, request);
    let subject = Subject { tree, resolved, bytes: &bytes };
    let original = compact(&bytes);
    let roots = array_computations.iter().filter(|computation| computation.is_root);
    for (root, (mutation, edits)) in
        roots.flat_map(|root| subject.mutants(root).into_iter().map(move |mutant| (root, mutant)))
    {
        let turn = turn.entry(mutation).or_default();
        *turn += 1;
        if !turn.is_multiple_of(sampling_interval) || !is_asked(mutation) {
            continue;
        }
        let text = mutated(&bytes, &edits);
        let findings = check_of(project, path, &text);
        let mut reported_findings = findings.iter().filter(|finding| is_told(finding));
        let is_caught = reported_findings.clone().next().is_some();
        let hints = reported_findings
            .find(|finding| !finding.suggestions.is_empty())
            .map(|finding| finding.suggestions.as_slice());
        let right = hints.and_then(|hints| hints.iter().position(|hint| with_hint(&text, hint) == original));
        // Inference without the existing specifications shows which elements the code now reads.
        let new_inference =
            analyse::<Infer>(&project.view(path, without_specifications(&text)), InferOptions::default());
        let is_absorbed = edit::apply_insertions(&without_specifications(&text), &new_inference.insertions) == text;
        // A slip that keeps all reads may let `infer` find an operator, where the right code has only a region.
        let is_absorbed =
            is_absorbed || !is_caught && regions_of(project, path, &text) == regions_of(project, path, &bytes);
        let counts = shares.entry((mutation, root.left.kind == ComputationKind::Access)).or_default();
        counts.tried += 1;
        counts.absorbed += usize::from(is_absorbed);
        counts.caught += usize::from(is_caught);
        counts.restored += usize::from(right == Some(0));
        counts.offered += usize::from(right.is_some());
        counts.misled += usize::from(hints.is_some() && right.is_none());
        if std::env::var_os("CAMFORT_SHOW").is_some() && right != Some(0) {
            show(&view.texts().clone(), mutation, &edits, &subject, &findings);
        }
    }
}

fn show(texts: &SourceTexts, mutation: Slip, edits: &[(Span, String)], subject: &Subject<'_>, findings: &[Finding]) {
    let (path, start, _) = texts.locate(edits[0].0);
    let line =
        String::from_utf8_lossy(subject.bytes).lines().nth(start.line as usize - 1).unwrap_or_default().to_owned();
    let codes: Vec<&str> = findings.iter().map(|finding| finding.rule.code).collect();
    let hints: Vec<&str> =
        findings.iter().flat_map(|finding| &finding.suggestions).map(|hint| hint.replacement.as_str()).collect();
    println!(
        "{}:{} {mutation:?} {:?}: {codes:?} {hints:?} of {}",
        path.display(),
        start.line,
        edits.last().map(|edit| &edit.1),
        line.trim()
    );
}

#[test]
fn slips_are_caught_and_hints_undo_them() {
    let folder = std::env::var_os("CAMFORT_MUTANTS").map_or_else(|| root().join("corpus/examples"), PathBuf::from);
    let sampling_interval = std::env::var("CAMFORT_EVERY").ok().and_then(|text| text.parse().ok()).unwrap_or(23);
    let (mut turn, mut shares) = (BTreeMap::new(), BTreeMap::new());
    let files = fortran_files(&folder);
    let project = Project::load(&files, SourceOptions::default());
    for path in &files {
        try_file(&project, path, sampling_interval, &mut turn, &mut shares);
    }
    println!("| slip | in | tried | absorbed | caught | first hint restores | one hint restores | hints mislead |");
    println!("|---|---|---|---|---|---|---|---|");
    let percent = |count: usize, total: usize| 100.0 * count as f64 / total.max(1) as f64;
    for (
        &(mutation, is_access),
        &Shares { tried: tried_count, absorbed, caught: caught_count, restored, offered, misled },
    ) in &shares
    {
        let cells = [absorbed, caught_count, restored, offered, misled]
            .map(|count| format!("{:.1} %", percent(count, tried_count)));
        let kind = if is_access { "access" } else { "stencil" };
        println!("| {mutation:?} | {kind} | {tried_count} | {} |", cells.join(" | "));
    }
    let totals_for = |mutation: Slip| {
        let [stencil_counts, access_counts] =
            [false, true].map(|is_access| shares.get(&(mutation, is_access)).copied().unwrap_or_default());
        stencil_counts.plus(access_counts)
    };
    // If an element is read twice, a slip in one of the reads may go unnoticed.
    for slip in [Slip::Offset, Slip::Variable, Slip::Swap] {
        assert_eq!(
            totals_for(slip).caught + totals_for(slip).absorbed,
            totals_for(slip).tried,
            "{slip:?}: {:?}",
            totals_for(slip)
        );
    }
    let offsets = totals_for(Slip::Offset);
    assert!(offsets.tried >= 20, "{offsets:?}");
    assert!(percent(offsets.offered, offsets.caught) >= 90.0, "{offsets:?}");
    let left = totals_for(Slip::LeftSide);
    assert!(percent(left.restored, left.caught) >= 80.0, "{left:?}");
    for mutation in [Slip::Variable, Slip::Swap] {
        assert!(
            percent(totals_for(mutation).caught, totals_for(mutation).tried) >= 90.0,
            "{mutation:?}: {:?}",
            totals_for(mutation)
        );
        assert!(
            percent(totals_for(mutation).offered, totals_for(mutation).tried) >= 85.0,
            "{mutation:?}: {:?}",
            totals_for(mutation)
        );
    }
}
