//! The closing count of a run.

use crate::diagnostics::FindingCounts;
use crate::diagnostics::counts::{Additive, counted};
use crate::workspace::FileView;

/// Counts of a file or of all: those that every run has, and `C`, those of its analysis.
#[derive(Debug, Default)]
pub struct Summary<C> {
    /// Files analysed.
    pub files: usize,
    /// Logical statements.
    statements: usize,
    /// Statements that could not be parsed.
    not_understood: usize,
    /// Files that were changed, or would be.
    pub changed_files: usize,
    /// Findings that only `--unsafe-fixes` would remove.
    pub other_fixes: usize,
    /// Findings. (Of one file there are none here: the document knows which are new.)
    pub findings: FindingCounts,
    /// What the analysis counts.
    pub counts: C,
}

impl<C: Additive> Summary<C> {
    /// Those of one file, without those of an edit.
    pub fn new(view: &FileView<'_>, counts: C) -> Self {
        let (statements, not_understood) = (view.tree().statements.len(), view.tree().not_understood().count());
        Summary { files: 1, statements, not_understood, counts, ..Summary::default() }
    }

    /// Adds those of another file.
    pub fn add(&mut self, other: &Self) {
        self.files += other.files;
        self.statements += other.statements;
        self.not_understood += other.not_understood;
        self.changed_files += other.changed_files;
        self.other_fixes += other.other_fixes;
        self.counts.add(&other.counts);
    }

    /// The sentence that closes a run: what was read, what the analysis says of it, and the numbers of findings.
    pub fn sentence(&self, of_analysis: &str) -> String {
        let mut text = format!("{} with {}", counted(self.files, "file"), counted(self.statements, "statement"));
        if self.not_understood > 0 {
            text += &format!(" ({} not parsed)", self.not_understood);
        }
        match (of_analysis, self.findings.sentence().as_str()) {
            ("", "") => format!("{text}: no findings"),
            ("", only) | (only, "") => format!("{text}: {only}"),
            (_, findings) => format!("{text}: {of_analysis}; {findings}"),
        }
    }
}
