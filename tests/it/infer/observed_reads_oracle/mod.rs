//! `infer` and `check` against random kernels that run. gfortran shows which elements they read at interior points.
//!
//! - `infer` must specify exactly these elements, and `check` must accept its comments.
//! - If a slip under the comments changes the elements, `check` must report it. After `check --fix-code`, the
//!   kernel must compute its original results or still be reported.
//! - If a rewrite preserves the results, `check` must accept it.
//!
//! `CAMFORT_STENCILS=N` tries N kernels, and `CAMFORT_SEED=N` begins with another one.
#![allow(clippy::print_stdout, reason = "the figures are a result of their own")]

mod generate;
mod kernel;
mod observe;
mod source;

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::Value;

use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};
use generate::{Edit, REWRITES, SLIPS, random_kernel};
use kernel::{ARRAYS, Axis, Kernel};
use observe::{Observation, compare, observe};
use source::Source;

const KERNELS: u64 = 1200;

/// The number of kernels that are compiled and analysed together.
const BATCH: u64 = 100;

/// The maximum number of slips, and of rewrites, for one kernel.
const MAX_EDITS: usize = 3;

/// The specification comments above each line of a kernel. The numbers of the lines do not count such comments.
type Comments = BTreeMap<usize, String>;

/// A kernel in a file of its own, so that a finding's path identifies the kernel.
struct Case {
    seed: u64,
    /// The name of the subroutine.
    name: String,
    kernel: Kernel,
    source: Source,
}

impl Case {
    fn new(seed: u64, name: String, kernel: Kernel) -> Self {
        Case { seed, source: Source::new(&kernel, &name), name, kernel }
    }

    /// Inserts comments above the lines with the given numbers, which count from 0.
    fn insert(&mut self, comments: &Comments) {
        let with_comments = |(number, line)| format!("{}{line}\n", comments.get(&number).map_or("", String::as_str));
        self.source.text = self.source.text.lines().enumerate().map(with_comments).collect();
    }

    fn file(&self) -> String {
        format!("{}.f90", self.name)
    }

    /// Returns the records of a list in a JSON report that belong to this kernel.
    fn records<'r>(&self, list: &'r Value) -> impl Iterator<Item = &'r Value> {
        let file = self.file();
        list.as_array().unwrap().iter().filter(move |record| record["path"].as_str().unwrap().ends_with(&file))
    }

    /// Returns the first error that a JSON report has for this kernel.
    fn error(&self, report: &Value) -> Option<String> {
        let finding = self.records(&report["findings"]).find(|finding| finding["severity"] == "error")?;
        Some(format!("{} {} in line {}", finding["code"], finding["message"], finding["span"]["start"]["line"]))
    }
}

/// A kernel whose specification is right.
struct Original {
    case: Case,
    comments: Comments,
    /// Whether the comment on the root names every array that flows to it.
    is_root_complete: bool,
    observation: Observation,
}

#[derive(Default)]
struct Figures {
    /// For each kind of test, the number of cases and the number of failures.
    counts: BTreeMap<String, (u64, u64)>,
    failures: Vec<String>,
}

impl Figures {
    fn record(&mut self, kind: &str, case: &Case, text: &str, failure: Option<String>) {
        let counts = self.counts.entry(kind.to_owned()).or_default();
        counts.0 += 1;
        if let Some(failure) = failure {
            counts.1 += 1;
            let Kernel { axes, root, .. } = &case.kernel;
            self.failures.push(format!("seed {}, {kind}, {root:?} over {axes:?}: {failure}\n{text}", case.seed));
        }
    }
}

#[test]
fn specifications_match_the_elements_that_kernels_read() {
    let first = setting("CAMFORT_SEED").unwrap_or(0);
    let count = setting("CAMFORT_STENCILS").unwrap_or(sample_size(10, KERNELS));
    let mut figures = Figures::default();
    for start in (first..first + count).step_by(BATCH as usize) {
        let originals = try_inference(start..(start + BATCH).min(first + count), &mut figures);
        try_edits(&originals, &mut figures);
    }
    let Figures { counts, failures } = figures;
    println!("cases and failures: {counts:?}");
    assert!(failures.is_empty(), "{} failures:\n\n{}", failures.len(), failures.join("\n"));
    if count >= KERNELS {
        for edit in SLIPS.iter().chain(&REWRITES) {
            assert!(counts.contains_key(&format!("{edit:?}")), "no kernel has the edit {edit:?}, so it is not tested");
        }
    }
}

/// Tests `infer` and the round trip. Returns the kernels that pass and have an exact specification.
fn try_inference(seeds: Range<u64>, figures: &mut Figures) -> Vec<Original> {
    let new_case = |seed| Case::new(seed, format!("kernel_{seed}"), random_kernel(&mut generator(seed)));
    let cases: Vec<Case> = seeds.map(new_case).collect();
    let (folder, observations) = write_and_observe(&cases);
    let inferred = report(&folder, &["infer", "--all"], &cases);
    let checked = report(&folder, &["check"], &cases);
    let mut originals = Vec::new();
    for (case, observation) in cases.into_iter().zip(observations) {
        let text = folder.text(&case.file());
        let specifications = root_specifications(&case, &inferred);
        let mismatch = mismatch(&case, &specifications, &observation);

        let error = case.error(&checked);
        let is_right = mismatch.is_none() && error.is_none();
        figures.record("infer", &case, &text, mismatch);
        figures.record("round trip", &case, &text, error);
        if is_right && case.kernel.is_known() {
            let is_root_complete = case.kernel.reads.iter().all(|read| !region(&specifications, read.array).is_empty());
            originals.push(Original { case, comments: comments_of(&text), is_root_complete, observation });
        }
    }
    originals
}

/// Returns the specifications that a JSON report has for the root.
fn root_specifications<'r>(case: &Case, inferred: &'r Value) -> Vec<&'r Value> {
    let line = |computation: &Value| computation["span"]["start"]["line"].as_u64().unwrap() as usize - 1;
    (case.records(&inferred["computations"]))
        .filter(|computation| case.source.root.contains(&line(computation)))
        .flat_map(|computation| computation["specifications"].as_array().unwrap())
        .collect()
}

/// Returns the parts of the region that some specifications give to one of [`ARRAYS`].
fn region<'r>(specifications: &[&'r Value], array: usize) -> Vec<&'r Value> {
    (specifications.iter())
        .filter(|specification| specification["variables"].as_array().unwrap().contains(&ARRAYS[array].into()))
        .flat_map(|specification| specification["region"].as_array().unwrap())
        .collect()
}

/// Returns the first difference between the specifications of the root and the elements that it reads.
fn mismatch(case: &Case, specifications: &[&Value], observation: &Observation) -> Option<String> {
    for (number, (array, probes)) in ARRAYS.iter().zip(&observation.elements).enumerate() {
        let region = region(specifications, number);
        // The comments on the scalars suffice for an array that the root does not name.
        let mut reads = case.kernel.reads.iter().filter(|read| read.array == number).peekable();
        let is_in_scalars = reads.peek().is_some() && reads.all(|read| read.route.assigns_scalar());
        if region.is_empty() && (is_in_scalars || !case.kernel.is_known()) {
            continue;
        }
        for (probe, elements) in probes.iter().enumerate() {
            if let Err(difference) = compare(&case.kernel, &region, probe, elements) {
                return Some(format!("the specification of '{array}' is wrong: {difference}"));
            }
        }
    }
    None
}

/// Tests `check` and its repairs on random edits under the inferred comments.
fn try_edits(originals: &[Original], figures: &mut Figures) {
    let (edits, cases): (Vec<(Edit, &Original)>, Vec<Case>) = originals.iter().flat_map(edited_cases).unzip();
    if cases.is_empty() {
        return;
    }
    let (folder, observations) = write_and_observe(&cases);
    let checked = report(&folder, &["check"], &cases);
    let mut reported = Vec::new();
    for (((edit, original), case), observation) in edits.into_iter().zip(&cases).zip(observations) {
        let (kind, text, error) = (format!("{edit:?}"), &case.source.text, case.error(&checked));
        if !edit.is_slip() {
            assert_eq!(observation, original.observation, "seed {}: {kind} changes the results:\n{text}", case.seed);
            figures.record(&kind, case, text, error);
        } else if observation.elements != original.observation.elements {
            if error.is_some() {
                reported.push((case, original));
            }
            let failure = || format!("check accepts the change from\n{}to", original.case.source.text);
            figures.record(&kind, case, text, error.is_none().then(failure));
        }
    }
    try_repairs(&folder, reported, figures);
}

/// Tests `--fix-code` on the slips that `check` reports.
fn try_repairs(folder: &Folder, mut repaired: Vec<(&Case, &Original)>, figures: &mut Figures) {
    report(folder, &["check", "--fix", "--fix-code"], repaired.iter().map(|&(case, _)| case));
    repaired.retain(|(case, _)| folder.text(&case.file()) != case.source.text);
    let checked = report(folder, &["check"], repaired.iter().map(|&(case, _)| case));
    repaired.retain(|(case, _)| case.error(&checked).is_none());
    let observations = observe(repaired.iter().map(|(case, _)| (&case.kernel, &*case.name, folder.text(&case.file()))));
    for ((case, original), observation) in repaired.into_iter().zip(observations) {
        let failure = || format!("the results are wrong after --fix-code changed\n{}to", case.source.text);
        figures.record("repair", case, &folder.text(&case.file()), (observation != original.observation).then(failure));
    }
}

/// Returns some slips and some rewrites of a kernel, each with the original comments. An edit that may move
/// lines keeps only those on the root.
fn edited_cases(original: &Original) -> Vec<((Edit, &Original), Case)> {
    let Case { seed, name, kernel, source } = &original.case;
    let (mut random, mut cases) = (generator(!seed), Vec::new());
    for mut edits in [SLIPS, REWRITES] {
        random.shuffle(&mut edits);
        // A comment on a scalar knows only the DO variables, and not whether its statement is deleted or skipped.
        let has_plain_loops = kernel.axes.iter().all(|axis| [Axis::Loop, Axis::Reversed, Axis::Shifted].contains(axis));
        let is_noticed = |edit: &Edit| {
            original.is_root_complete
                || !edit.is_slip()
                || has_plain_loops && !edit.changes_terms() && !matches!(edit, Edit::SkipRefresh)
        };
        let edits = edits.into_iter().filter(is_noticed);
        let edited = edits.filter_map(|edit| Some((edit, edit.apply(kernel, &mut random)?)));
        for (edit, kernel) in edited.take(MAX_EDITS) {
            let mut case = Case::new(*seed, format!("{name}_{}", cases.len()), kernel);
            if edit.is_slip() && !edit.changes_terms() {
                case.insert(&original.comments);
            } else if let Some(comments) = original.comments.get(&source.root.start) {
                case.insert(&Comments::from([(case.source.root.start, comments.clone())]));
            }
            cases.push(((edit, original), case));
        }
    }
    cases
}

/// Returns a generator whose first numbers are unrelated to those of neighbouring seeds.
fn generator(seed: u64) -> Random {
    Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29))
}

fn write_and_observe(cases: &[Case]) -> (Folder, Vec<Observation>) {
    let folder = Folder::with(&[]);
    for case in cases {
        std::fs::write(folder.path(&case.file()), &case.source.text).unwrap();
    }
    (folder, observe(cases.iter().map(|case| (&case.kernel, &*case.name, case.source.text.clone()))))
}

/// Runs a command on the files of some kernels, and returns its JSON report.
fn report<'c>(folder: &Folder, arguments: &[&str], cases: impl IntoIterator<Item = &'c Case>) -> Value {
    let files: Vec<String> = cases.into_iter().map(Case::file).collect();
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    let ran = folder.run(&[arguments, &["--isolated", "--format", "json"], &files].concat());
    assert!(ran.status < 2, "{arguments:?}: {}", ran.notes);
    serde_json::from_str(&ran.output).unwrap()
}

/// Returns the specification comments of a text.
fn comments_of(text: &str) -> Comments {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let groups = lines.split(|line| !line.starts_with("!=")).map(<[&str]>::concat);
    groups.enumerate().filter(|(_, comments)| !comments.is_empty()).collect()
}
