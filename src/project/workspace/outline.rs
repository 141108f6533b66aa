//! The facts about a file that a report needs. They are cached, so that an unchanged file need not be parsed.

use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::FileSummary;
use camfort_source::{SourceForm, SourceText, SourceTexts, Span};
use serde::{Deserialize, Serialize};

use super::coverage::Coverage;
use super::view::FileView;

/// The coverage, statements and included files of a file, in all its configurations.
#[derive(Debug, Serialize, Deserialize)]
pub struct FileOutline {
    /// How much of the file was analysed.
    pub coverage: Coverage,
    form: SourceForm,
    statement_count: usize,
    /// The statements that could not be parsed, each with the reason.
    pub unparsed_statements: Vec<(Span, String)>,
    /// The paths of [`FileView::all_texts`], after the file's own.
    included: Vec<PathBuf>,
}

impl FileOutline {
    pub(super) fn new(view: &FileView<'_>) -> Self {
        let included_paths = view.parsed_texts().all()[1..].iter().map(|text| text.path.clone()).collect();
        let unparsed_statements = view.tree().unparsed_statements().map(|(span, reason)| (span, reason.to_owned()));
        FileOutline {
            coverage: Coverage::new(view),
            form: view.tree().source.form,
            statement_count: view.statement_count(),
            unparsed_statements: unparsed_statements.collect(),
            included: included_paths,
        }
    }

    /// Returns what the head of a listing says about the file.
    pub fn summary(&self) -> FileSummary<'_> {
        let FileOutline { form, statement_count, ref unparsed_statements, .. } = *self;
        FileSummary { form, statement_count, unparsed_statements }
    }

    /// Reads the texts of the file that this outline describes.
    pub(super) fn texts(&self, view: &FileView<'_>) -> SourceTexts {
        let mut texts = SourceTexts::new(view.path(), Arc::clone(view.shared_bytes()));
        for path in &self.included {
            let read = || SourceText::new(path, view.project().options().files.read(path).unwrap_or_default());
            texts.add(texts.find_by_path(path).cloned().unwrap_or_else(read));
        }
        texts
    }
}
