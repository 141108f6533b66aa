//! The counts in the closing lines of a run. A run that passes has one such line, unless the user should act.

use camfort_diagnostics::FindingCounts;
use camfort_diagnostics::counts::{Additive, counted};
use camfort_project::workspace::{Coverage, FileView};

/// The counts for one file or all files: the common counts, and the analysis's own counts `C`.
#[derive(Debug, Default)]
pub(super) struct Summary<C> {
    /// Files analysed.
    pub files: usize,
    /// How much of the files was analysed.
    pub coverage: Coverage,
    /// Files that were changed, or would be.
    pub changed_files: usize,
    /// The counts of findings. They are empty in the summary of a single file, because duplicates from different files
    /// are removed only when the output document is assembled.
    pub findings: FindingCounts,
    /// The analysis's own counts.
    pub counts: C,
}

impl<C: Additive> Summary<C> {
    /// Creates the counts for one file, excluding edits.
    pub(super) fn new(view: &FileView<'_>, counts: C) -> Self {
        Summary { files: 1, coverage: view.outline().coverage.clone(), counts, ..Summary::default() }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.files += other.files;
        self.coverage.add(&other.coverage);
        self.changed_files += other.changed_files;
        self.counts.add(&other.counts);
    }

    /// Returns the closing line: the number of files, the text `analysis_summary`, and the numbers of findings.
    pub(super) fn sentence(&self, analysis_summary: &str) -> String {
        let text = counted(self.files, "file");
        match (analysis_summary, self.findings.sentence().as_str()) {
            ("", "") => format!("{text}: no findings"),
            ("", text_part) | (text_part, "") => format!("{text}: {text_part}"),
            (_, findings) => format!("{text}: {analysis_summary}; {findings}"),
        }
    }
}

/// Joins the clauses that are not empty into one closing line.
pub(super) fn joined_clauses(clauses: impl IntoIterator<Item = String>) -> String {
    Vec::from_iter(clauses.into_iter().filter(|clause| !clause.is_empty())).join("; ")
}
