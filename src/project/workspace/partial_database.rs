//! The builds in which the files that a compilation database omits have the options of the files that it lists.
//!
//! After an incremental build, fpm and Bear list only the recompiled files. A complete database also omits files: those
//! that are not built. Nothing tells the two apart, so the primary reading gives an omitted file no options, and a
//! result counts only if it holds in these builds too.

use std::path::Path;

use camfort_source::dependencies::untraced;
use camfort_source::{Configuration, SourceText, limits};

use super::build_description::ListedOptions;
use super::digest::digest;
use super::reading::PendingFile;
use super::{Project, SourceOptions};

impl Project {
    /// Returns the options of listed files under which an omitted file would mean something else. Of several with the
    /// same effect, only the most common is returned. The list is empty if the database is complete.
    pub fn options_for_omitted_files(&self) -> Vec<ListedOptions> {
        let options = self.options();
        let mut candidates = options.build.listed_options();
        if candidates.is_empty() {
            return candidates;
        }
        let omitted = Vec::from_iter(self.all_paths().filter(|path| !options.build.lists(path)));

        let mut meanings = vec![meaning_digest(&omitted, options)];
        candidates.retain(|listed| {
            let meaning = meaning_digest(&omitted, &options.assuming(listed));
            let is_new = !meanings.contains(&meaning);
            meanings.push(meaning);
            is_new
        });
        candidates
    }

    /// Returns the project in which the omitted files have some options.
    pub fn assuming(&self, listed: &ListedOptions) -> Project {
        self.with_options(self.options().assuming(listed))
    }
}

impl SourceOptions {
    fn assuming(&self, listed: &ListedOptions) -> SourceOptions {
        SourceOptions { build: self.build.completed_with(listed).into(), ..self.clone() }
    }
}

/// Returns a hash of the statements of some files in their primary configurations, and of the options that give these
/// statements their meaning.
fn meaning_digest(paths: &[&Path], options: &SourceOptions) -> u128 {
    let primary = Configuration::default();
    let meaning = |path: &&Path| {
        let text = SourceText::new(path, options.files.read(path).ok()?);
        let source = PendingFile::new(&text, options, &primary).first_prescan();
        let dialect = source.dialect;
        let kinds = [dialect.real_kind(), dialect.double_kind(), dialect.integer_kind()];
        let saves_locals = dialect.saved_locals == Some(true);
        Some(digest(&(&source.cooked, kinds, saves_locals, options.build.unmodelled_options(path))))
    };
    untraced(|| limits::ignore(|| digest(&Vec::from_iter(paths.iter().map(meaning)))))
}
