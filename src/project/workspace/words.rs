//! The words in the statements of a file and of the files that it includes, which are found without parsing.

use std::hash::BuildHasher;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_source::SourceText;
use rustc_hash::{FxBuildHasher, FxHashSet};
use serde::{Deserialize, Serialize};

use super::{Files, ModuleSearch, OnceMap, SourceOptions, digest};

/// The words of the texts that a run has scanned, without those of their included files. With it, the steps of a
/// comparison scan each text once.
#[derive(Debug, Default)]
pub struct WordCache(OnceMap<u128, FileWords>);

/// Collects the words of the files of one program. It reads each included file once.
pub struct WordScanner<'o> {
    options: &'o SourceOptions,
    search: ModuleSearch<'o>,
    cache: &'o WordCache,
    included: OnceMap<PathBuf, Arc<FileWords>>,
}

impl<'o> WordScanner<'o> {
    /// Creates a scanner that finds included files with these `options`.
    pub fn new(options: &'o SourceOptions, cache: &'o WordCache) -> Self {
        WordScanner { options, search: ModuleSearch::new(options), cache, included: OnceMap::default() }
    }

    /// Returns the words of a file, with those of every file that some branch of it includes by name.
    pub fn words(&self, text: &SourceText) -> FileWords {
        // The extension decides the source form.
        let key = digest(&(text.path.extension(), &text.bytes));
        let scan = || FileWords::new(text.plain().statements());
        let mut words = self.cache.0.get_or_init(key, || match &self.options.store {
            Some(store) => store.get_or_compute(key, scan),
            None => scan(),
        });
        for path in self.search.included_files(&text.path, &text.bytes) {
            words.add(&self.included_words(path));
        }
        words
    }

    fn included_words(&self, path: PathBuf) -> Arc<FileWords> {
        self.included.get_or_init(path.clone(), || {
            let text = SourceText::new(&path, self.options.files.read(&path).unwrap_or_default());
            // All includers have the same version of a COMMON block, so it does not connect them.
            let statements = text.plain().statements();
            let (blocks, others): (Vec<_>, Vec<_>) = statements.partition(|text| text.starts_with(b"common"));
            let mut words = FileWords::new(others);
            words.all.extend(FileWords::new(blocks).all);
            // The includer may name a symbolic link.
            let line = format!("include '{}'", real_file_name(&self.options.files, &path));
            words.all.extend(FileWords::new([line.as_bytes()]).all);
            Arc::new(words)
        })
    }
}

/// Returns the name of the file to which a path leads, in the form that [`FileWords::may_include`] takes.
pub fn real_file_name(files: &Files, path: &Path) -> String {
    files.real_path(path).file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

/// The words of a file, as hashes. The names that only `#if`, `#define` and `#undef` test or set are left out.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FileWords {
    all: FxHashSet<u64>,
    /// The names of the modules, procedures, entries and COMMON blocks.
    defined: FxHashSet<u64>,
    modules: FxHashSet<u64>,
}

impl FileWords {
    /// Collects the words of some statements or lines, ignoring letter case. The kind in `1.0_wp` is a word too.
    pub fn new<'t>(statements: impl IntoIterator<Item = &'t [u8]>) -> Self {
        let mut words = FileWords::default();
        for statement in statements {
            let statement = statement.to_ascii_lowercase();
            for word in significant_words(&statement) {
                words.all.insert(hash(word));
                if !word[0].is_ascii_alphabetic() {
                    words.all.extend(word.splitn(2, |&byte| byte == b'_').nth(1).map(hash));
                }
            }
            words.all.extend(included_name(&statement).map(include_hash));
            // A preprocessor line or a character constant defines nothing.
            if statement.first().is_some_and(u8::is_ascii_alphanumeric) {
                words.add_definition(statement.split(|byte| b"'\"".contains(byte)).next().unwrap_or_default());
            }
        }
        words
    }

    /// Adds the names that a lower-case statement defines.
    fn add_definition(&mut self, statement: &[u8]) {
        let words = Vec::from_iter(camfort_source::words(statement));
        let is_keyword = |word: &[u8]| matches!(word, b"subroutine" | b"function" | b"entry" | b"common");
        match words[..] {
            [b"module", name] => {
                self.modules.insert(hash(name));
                self.defined.insert(hash(name));
            }
            [b"module", b"procedure", name] => _ = self.defined.insert(hash(name)),
            _ => self.defined.extend(words.windows(2).find(|pair| is_keyword(pair[0])).map(|pair| hash(pair[1]))),
        }
        if words.contains(&&b"common"[..]) {
            self.defined.extend(common_blocks(statement).map(hash));
        }
    }

    /// Returns whether the file contains a word, which must be in lower case.
    pub fn contains(&self, word: &str) -> bool {
        self.all.contains(&hash(word.as_bytes()))
    }

    /// Returns whether the file may include one with this name, which is in lower case and has no directory.
    pub fn may_include(&self, name: &str) -> bool {
        // The build may name a header, as in `#include OPTIONS_FILE`.
        self.all.contains(&include_hash(name.as_bytes()))
            || name.ends_with(".h") && self.all.contains(&include_hash(b""))
    }

    /// Returns whether the file mentions a module, a procedure or a COMMON block that another defines.
    pub fn uses(&self, other: &FileWords) -> bool {
        !self.all.is_disjoint(&other.defined)
    }

    /// Returns whether the file mentions a module that another defines.
    pub fn uses_module(&self, other: &FileWords) -> bool {
        !self.all.is_disjoint(&other.modules)
    }

    /// Lets the modules of another file count as defined here. Returns whether any of them is new.
    pub fn add_modules(&mut self, other: &FileWords) -> bool {
        let previous_count = self.defined.len();
        self.defined.extend(&other.modules);
        self.defined.len() > previous_count
    }

    /// Returns whether the file defines a procedure, module or COMMON block with this lower-case name.
    pub fn defines(&self, name: &str) -> bool {
        self.defined.contains(&hash(name.as_bytes()))
    }

    /// Adds a lower-case name as if the file defined it.
    pub fn add_defined(&mut self, name: &str) {
        self.all.insert(hash(name.as_bytes()));
        self.defined.insert(hash(name.as_bytes()));
    }

    /// Adds the words of another file.
    pub fn add(&mut self, other: &FileWords) {
        self.all.extend(&other.all);
        self.defined.extend(&other.defined);
        self.modules.extend(&other.modules);
    }
}

/// Returns the words of a statement or a preprocessor line that may name a Fortran entity or an included file. The
/// options of a model are often spelt like its procedures and modules.
fn significant_words(statement: &[u8]) -> impl Iterator<Item = &[u8]> {
    let skipped_count = match statement.strip_prefix(b"#").and_then(|rest| camfort_source::words(rest).next()) {
        Some(b"if" | b"ifdef" | b"ifndef" | b"elif" | b"else" | b"endif" | b"undef") => usize::MAX,
        Some(b"define") => 2,
        _ => 0,
    };
    camfort_source::words(statement).skip(skipped_count)
}

/// Returns the file that a line includes or that a macro names, without its directory. The name is empty if the line
/// includes the value of a macro.
fn included_name(statement: &[u8]) -> Option<&[u8]> {
    let quoted = || statement.split(|byte| b"'\"<>".contains(byte)).nth(1);
    let path = match (camfort_source::words(statement).next()?, statement.starts_with(b"#")) {
        (b"include", true) => quoted().unwrap_or_default(),
        (b"include", false) | (b"define", true) => quoted()?,
        _ => return None,
    };
    path.rsplit(|&byte| byte == b'/').next()
}

fn include_hash(name: &[u8]) -> u64 {
    FxBuildHasher.hash_one(("include", name))
}

/// Returns the names of the blocks in a COMMON statement: `a` and `b` for `common /a/ x(n/2) /b/ y`.
fn common_blocks(statement: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut depth = 0;
    let parts = statement.split(move |&byte| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        byte == b'/' && depth == 0
    });
    parts.skip(1).step_by(2).flat_map(camfort_source::words)
}

fn hash(word: &[u8]) -> u64 {
    FxBuildHasher.hash_one(word)
}
