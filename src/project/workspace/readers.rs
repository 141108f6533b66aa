//! The source files through which a compiler reads a text. An edit of the text must suit all of them.

use std::path::Path;

use camfort_diagnostics::edit::LineRules;
use camfort_source::{BranchScope, SourceText};

use super::view::FileView;

impl FileView<'_> {
    /// Calls `examine` with the primary views of the file's readers, in which the file has the text of this view. The
    /// readers are the files that include it, and the file itself if it is compiled alone.
    pub fn with_readers<R>(&self, examine: impl FnOnce(&[FileView<'_>]) -> R) -> R {
        let (project, path) = (self.project(), self.path());
        let includers = project.includers(path);
        if includers.is_empty() {
            return examine(&[self.primary()]);
        }

        let is_edited = project.options().files.read(path).ok().as_ref() != Some(self.shared_bytes());
        let edited_project = is_edited.then(|| project.with_texts([(path, self.shared_bytes().clone())]));
        let project = edited_project.as_ref().unwrap_or(project);
        // An includer is known only if it could be read.
        let mut readers = Vec::from_iter(includers.iter().filter_map(|includer| project.read(includer).ok()));
        readers.extend(project.contains_file(path).then(|| self.primary()));
        examine(&readers)
    }

    /// Returns the text of a file once for each time that this configuration reads it.
    pub fn copies_of<'v>(&'v self, path: &'v Path) -> impl Iterator<Item = &'v SourceText> {
        let files = &self.project().options().files;
        self.texts().all().iter().filter(move |text| files.is_same_file(&text.path, path))
    }

    /// Returns the limits that all readers of the file, in all their builds, put on its lines.
    pub fn line_rules(&self) -> LineRules {
        self.with_readers(|readers| {
            let mut views = Vec::from_iter(readers.iter().flat_map(FileView::all_builds));
            // A branch without code may give a macro a longer definition.
            views.extend(readers.iter().flat_map(|reader| reader.further_views(BranchScope::Declarations)));
            let copies =
                views.iter().flat_map(|view| view.copies_of(self.path()).map(|text| (&view.tree().source, text)));
            LineRules::new(copies)
        })
    }
}
