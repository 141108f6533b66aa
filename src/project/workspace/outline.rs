//! The facts about a file that a report needs. They are cached, so that an unchanged file need not be parsed.

use std::path::PathBuf;

use camfort_source::{SourceText, SourceTexts};
use serde::{Deserialize, Serialize};

use super::coverage::Coverage;
use super::view::FileView;

/// The coverage and included files of a file, in all its configurations.
#[derive(Debug, Serialize, Deserialize)]
pub struct FileOutline {
    /// How much of the file was analysed.
    pub coverage: Coverage,
    /// The paths of [`FileView::all_texts`], after the file's own.
    included: Vec<PathBuf>,
}

impl FileOutline {
    pub(super) fn new(view: &FileView<'_>) -> Self {
        let included_paths = view.parsed_texts().all()[1..].iter().map(|text| text.path.clone()).collect();
        FileOutline { coverage: Coverage::new(view), included: included_paths }
    }

    /// Reads the texts of the file that this outline describes.
    pub(super) fn texts(&self, view: &FileView<'_>) -> SourceTexts {
        let mut texts = SourceTexts::new(view.path(), view.bytes().to_vec());
        for path in &self.included {
            let read = || SourceText::new(path, view.project().options().files.read(path).unwrap_or_default());
            texts.add(texts.find_by_path(path).cloned().unwrap_or_else(read));
        }
        texts
    }
}
