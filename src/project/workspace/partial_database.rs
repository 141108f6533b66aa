//! The builds in which the files that a compilation database omits have the options of the files that it lists.
//!
//! After an incremental build, fpm and Bear list only the recompiled files. A complete database also omits files: those
//! that are not built. Nothing tells the two apart, so the primary reading gives an omitted file no options, and a
//! result counts only if it holds in these builds too.

use std::path::Path;

use camfort_source::dependencies::untraced;
use camfort_source::limits::Cutoff;
use camfort_source::{Configuration, SourceText, words};
use rustc_hash::FxHashSet;

use super::build_description::ListedOptions;
use super::digest::digest;
use super::reading::PendingFile;
use super::words::{FileWords, WordCache, WordScanner};
use super::{Project, SourceOptions};

/// Some builds have a macro for the name of each file. The first set of macros of each dialect does not count, because
/// a build has few dialects.
const MAX_MACRO_SETS: Cutoff = Cutoff::new(4, "further sets of macros for the files that the database omits");
const MAX_PRESCANS: Cutoff = Cutoff::new(32, "readings of the files that the database omits");

/// The options of listed files under which an omitted file would mean something else.
#[derive(Debug, Default)]
pub struct OmittedFileOptions {
    /// The sets to try. Of several with the same effect, only the most common is here.
    pub sets: Vec<ListedOptions>,
    /// Whether a limit has dropped a set of macros that may have yet another effect.
    pub is_incomplete: bool,
}

impl OmittedFileOptions {
    fn new(omitted: &[&Path], options: &SourceOptions) -> Self {
        let mut selected = OmittedFileOptions::default();
        let candidates = options.build.listed_options();
        if candidates.is_empty() {
            return selected;
        }

        let mut reader = OmittedFileReader { paths: omitted, words: FxHashSet::default() };
        reader.add_definitions(&options.defines);
        let mut meanings = FxHashSet::from_iter([reader.meaning_digest(options)]);
        let (mut scanned, mut macro_set_count) = (Vec::new(), 0);
        for listed in &candidates {
            // Most sets differ only in macros that no omitted file names, and need no prescan.
            if scanned.iter().any(|other| listed.agrees_with(other, |name| reader.has_read(name))) {
                continue;
            }
            let has_known_dialect = scanned.iter().any(|other| listed.has_dialect_of(other));
            if has_known_dialect && (selected.is_incomplete || MAX_PRESCANS.is_exceeded_by(scanned.len() + 1)) {
                selected.is_incomplete = true;
                continue;
            }

            scanned.push(listed.clone());
            reader.add_definitions(listed.defines());
            let is_new = meanings.insert(reader.meaning_digest(&options.assuming(listed)));
            if !is_new {
                continue;
            }
            macro_set_count += usize::from(has_known_dialect);
            if has_known_dialect && MAX_MACRO_SETS.is_exceeded_by(macro_set_count) {
                selected.is_incomplete = true;
            } else {
                selected.sets.push(listed.clone());
            }
        }
        selected
    }
}

impl Project {
    /// Returns the options that are tried for the omitted files. There are none if the database is complete.
    pub fn options_for_omitted_files(&self) -> &OmittedFileOptions {
        self.omitted_file_options().get_or_init(|| {
            let options = self.options();
            let omitted = Vec::from_iter(self.all_paths().filter(|path| !options.build.lists(path)));
            if omitted.is_empty() {
                return OmittedFileOptions::default();
            }
            untraced(|| OmittedFileOptions::new(&omitted, options))
        })
    }

    /// Returns whether a chain of uses, calls and COMMON blocks leads from one of the `files` to an omitted file. Links
    /// count in both directions, because a procedure's inputs also depend on its callers and on its modules' users.
    pub fn is_linked_to_omitted_file<'f>(&self, files: impl Iterator<Item = &'f Path>, cache: &WordCache) -> bool {
        let options = self.options();
        let scanner = WordScanner::new(options, cache);
        let words_of = |path| scanner.words(&SourceText::new(path, options.files.read(path).unwrap_or_default()));
        let files = FxHashSet::from_iter(files);
        if files.iter().any(|path| !options.build.lists(path)) {
            return true;
        }

        // The value of a macro may name a module or a procedure.
        let defines = options.build.defines().chain(&options.defines);
        let mut reached = FileWords::new(defines.map(String::as_bytes));
        let mut pending = Vec::from_iter(self.all_paths().map(|path| (path, words_of(path))));
        loop {
            let is_linked = |(path, words): &mut (&Path, FileWords)| {
                files.contains(*path) || reached.uses(words) || words.uses(&reached)
            };
            let linked = Vec::from_iter(pending.extract_if(.., is_linked));
            if linked.is_empty() {
                return false;
            }
            if linked.iter().any(|(path, _)| !options.build.lists(path)) {
                return true;
            }
            linked.iter().for_each(|(_, words)| reached.add(words));
        }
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

/// Prescans the omitted files under several sets of options.
struct OmittedFileReader<'p> {
    paths: &'p [&'p Path],
    /// The words of all texts and macro values so far. A macro with another name has had no effect.
    words: FxHashSet<Vec<u8>>,
}

impl OmittedFileReader<'_> {
    /// Returns a hash of the files' statements in their primary configurations, and of the options that give these
    /// statements their meaning.
    fn meaning_digest(&mut self, options: &SourceOptions) -> u128 {
        let (primary, mut meanings) = (Configuration::default(), Vec::new());
        for path in self.paths {
            let Ok(bytes) = options.files.read(path) else { continue };
            let text = SourceText::new(path, bytes);
            let source = PendingFile::new(&text, options, &primary).first_prescan();
            self.add_words(&text.bytes);
            source.texts.all().iter().for_each(|text| self.add_words(&text.bytes));

            let dialect = source.dialect;
            let kinds = [dialect.real_kind(), dialect.double_kind(), dialect.integer_kind()];
            let saves_locals = dialect.saved_locals == Some(true);
            meanings.push(digest(&(&source.cooked, kinds, saves_locals, options.build.unmodelled_options(path))));
        }
        digest(&meanings)
    }

    /// Adds the words in the values of some operands of `-D`. With `-DA=B`, a file that names A also depends on B.
    fn add_definitions(&mut self, defines: &[String]) {
        for (_, value) in defines.iter().filter_map(|define| define.split_once('=')) {
            self.add_words(value.as_bytes());
        }
    }

    fn add_words(&mut self, text: &[u8]) {
        for word in words(text) {
            if !self.words.contains(word) {
                self.words.insert(word.to_vec());
            }
        }
    }

    fn has_read(&self, word: &str) -> bool {
        self.words.contains(word.as_bytes())
    }
}
