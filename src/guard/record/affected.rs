//! Finds the files and array uses that a change can affect, so that guard's time and memory grow with the change and
//! not with the program.
//!
//! The search compares words, not statements, so it may find more files than necessary. It finds every file that
//! mentions a name defined in a changed file or an array whose allocation changed, and every file that defines a
//! procedure or module mentioned in a changed file. It misses names that a macro assembles from parts, and fixed-form
//! keywords that contain blanks.

use std::hash::BuildHasher;
use std::sync::Arc;

use camfort_source::{SourceTexts, is_name_byte};
use rustc_hash::{FxBuildHasher, FxHashSet};

use crate::snapshot::{ArrayUse, StatementSnapshot, UnitSnapshot, UseKind, outermost_name, unqualified_name};

/// The words of a file, as hashes.
#[derive(Clone, Debug, Default)]
pub struct FileWords {
    all: FxHashSet<u64>,
    /// The words that follow MODULE, SUBROUTINE, FUNCTION, ENTRY and COMMON.
    defined: FxHashSet<u64>,
    /// The words that follow MODULE.
    modules: FxHashSet<u64>,
}

impl FileWords {
    /// Collects the words of a source file, ignoring letter case.
    pub fn new(bytes: &[u8]) -> Self {
        let mut words = FileWords::default();
        let mut previous_word = Vec::new();
        let is_part = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'_';
        for word in bytes.split(|byte| !is_part(byte)).filter(|word| !word.is_empty()) {
            let word = word.to_ascii_lowercase();
            let hash = hash(&word);
            words.all.insert(hash);
            match previous_word.as_slice() {
                b"module" => {
                    words.modules.insert(hash);
                    words.defined.insert(hash);
                }
                b"subroutine" | b"function" | b"entry" | b"common" => {
                    words.defined.insert(hash);
                }
                _ => {}
            }
            previous_word = word;
        }
        words
    }

    /// Returns whether the file contains a word, which must be in lower case.
    pub fn contains(&self, word: &str) -> bool {
        self.all.contains(&hash(word.as_bytes()))
    }

    /// Returns whether the file defines a procedure, module or COMMON block with this name. For `part%procedure`, only
    /// the last name is used.
    fn defines(&self, name: &str) -> bool {
        self.defined.contains(&hash(unqualified_name(name).as_bytes()))
    }

    /// Returns only the names of the file's modules, if it has any and may include a file with this word in its name.
    pub fn modules_including(&self, word: &str) -> Option<FileWords> {
        let may_include = !self.modules.is_empty() && self.contains("include") && self.contains(word);
        may_include.then(|| FileWords { defined: self.modules.clone(), ..FileWords::default() })
    }

    /// Returns, as defined words, the names of the arrays that two versions of the changed files may allocate in
    /// different ways. Their users need not mention anything else that these files define.
    pub fn reallocated_arrays(old_files: &[SourceTexts], new_files: &[SourceTexts]) -> Self {
        let mut defined = FxHashSet::default();
        for (keyword, has_subscripts) in [("allocate(", true), ("call ", false)] {
            let (old, new) = (statements_after(keyword, old_files), statements_after(keyword, new_files));
            let names = |own: &FxHashSet<&[u8]>, other| {
                FxHashSet::from_iter(own.difference(other).flat_map(|text| names_with(has_subscripts, text)).map(hash))
            };
            defined.extend(names(&old, &new).intersection(&names(&new, &old)));
        }
        FileWords { defined, ..FileWords::default() }
    }

    /// Merges the words of several files.
    pub fn union(files: impl IntoIterator<Item = FileWords>) -> Self {
        let mut union = FileWords::default();
        for words in files {
            union.all.extend(words.all);
            union.defined.extend(words.defined);
            union.modules.extend(words.modules);
        }
        union
    }
}

/// Returns the plain text after a keyword, for each statement of some files that has it.
fn statements_after<'t>(keyword: &str, files: &'t [SourceTexts]) -> FxHashSet<&'t [u8]> {
    let statements = files.iter().flat_map(|texts| &texts.root().plain().items).filter(|item| !item.is_comment);
    let start =
        |text: &[u8]| Some(text.windows(keyword.len()).position(|part| part == keyword.as_bytes())? + keyword.len());
    statements.filter_map(|statement| Some(&statement.text[start(&statement.text)?..])).collect()
}

/// Returns either the names that are followed by a parenthesis, or the others.
fn names_with(has_subscripts: bool, text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let parts = text.split_inclusive(|&byte| !is_name_byte(byte)).filter_map(<[u8]>::split_last);
    let names = parts.filter(move |&(&next, _)| (next == b'(') == has_subscripts).map(|(_, name)| name);
    names.filter(|name| name.first().is_some_and(u8::is_ascii_alphabetic))
}

fn hash(word: &[u8]) -> u64 {
    FxBuildHasher.hash_one(word)
}

/// The amount of analysis that an unchanged file needs, given the changes to other files.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Relevance {
    /// The file can be ignored.
    None,
    /// Only the modules that the file defines are needed.
    ModulesOnly,
    /// The file shares a name with a changed file, so its uses of the changed entities must be compared.
    SharesNames,
    /// The file includes a changed file, so all its uses must be compared.
    IncludesChangedFile,
}

/// The unchanged files that are compared.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reach {
    /// The files that define what the changed files mention. They suffice to find out whether a layout changed.
    Definitions,
    /// Also the files that mention what the changed files define.
    Users,
}

/// Decides how much analysis each unchanged file needs. `changed_words` contains the words of both versions of all
/// changed files.
pub fn relevance_of_files(changed_words: &FileWords, unchanged_files: &[FileWords], reach: Reach) -> Vec<Relevance> {
    let mut relevances = vec![Relevance::None; unchanged_files.len()];
    // A module re-exports the modules that it uses, so a file that mentions an affected module is affected too.
    let mut defined_names = changed_words.defined.clone();
    let mut has_grown = reach == Reach::Users;
    while has_grown {
        has_grown = false;
        for (relevance, words) in relevances.iter_mut().zip(unchanged_files) {
            if *relevance < Relevance::SharesNames && !words.all.is_disjoint(&defined_names) {
                *relevance = Relevance::SharesNames;
                let previous_count = defined_names.len();
                defined_names.extend(&words.modules);
                has_grown |= defined_names.len() > previous_count;
            }
        }
    }
    for (relevance, words) in relevances.iter_mut().zip(unchanged_files) {
        if !words.defined.is_disjoint(&changed_words.all) {
            *relevance = Relevance::SharesNames;
        }
    }
    let mut mentioned_names = changed_words.all.clone();
    let compared_files =
        relevances.iter().zip(unchanged_files).filter(|(relevance, _)| **relevance == Relevance::SharesNames);
    compared_files.for_each(|(_, words)| mentioned_names.extend(&words.all));
    let mut has_grown = true;
    while has_grown {
        has_grown = false;
        for (relevance, words) in relevances.iter_mut().zip(unchanged_files) {
            if *relevance == Relevance::None && !words.modules.is_disjoint(&mentioned_names) {
                *relevance = Relevance::ModulesOnly;
                mentioned_names.extend(&words.all);
                has_grown = true;
            }
        }
    }
    relevances
}

/// Reduces the units of an unchanged file to the array uses that another file's change can affect, with their enclosing
/// loops. A use is retained if its array is non-local and is named in a changed file, or if it is an argument of a
/// procedure that a changed file defines. `changed_words` contains the words of both versions of all changed files.
pub fn retain_affected_uses(units: &mut [UnitSnapshot], changed_words: &FileWords) {
    let unit_names: FxHashSet<String> = units.iter().map(|unit| outermost_name(&unit.name).to_owned()).collect();
    let is_concerned = |array_use: &ArrayUse| match &array_use.role {
        UseKind::Argument(procedure, _) if changed_words.defines(procedure) => true,
        // The bounds may depend on a changed file.
        UseKind::Allocate => true,
        _ => {
            let is_local = array_use.array.contains("::") && unit_names.contains(outermost_name(&array_use.array));
            !is_local && changed_words.contains(unqualified_name(&array_use.array))
        }
    };
    for unit in units {
        unit.mentions
            .retain(|mention| mention.name.is_empty() || changed_words.contains(unqualified_name(&mention.name)));
        let is_retained = |statement: &StatementSnapshot| statement.uses.iter().any(is_concerned);
        let statements = Arc::make_mut(&mut unit.statements);
        match statements.iter().any(is_retained) {
            true => statements.retain(|statement| !statement.loops.is_empty() || is_retained(statement)),
            false => statements.clear(),
        }
        statements.shrink_to_fit();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn relevances(changed_files: &[&str], unchanged_files: &[&str]) -> Vec<Relevance> {
        let words = |text: &str| FileWords::new(text.as_bytes());
        let unchanged_words: Vec<FileWords> = unchanged_files.iter().copied().map(words).collect();
        relevance_of_files(&FileWords::union(changed_files.iter().copied().map(words)), &unchanged_words, Reach::Users)
    }

    #[test]
    fn only_files_connected_by_names_are_compared() {
        let changed_files = ["MODULE Grid\n use sizes\n real :: t(nx,ny)\n call paint(t)\nend module"];
        let unchanged_files = [
            "subroutine one\n use GRID\n t(1,1) = 0\nend",
            "module sizes\n use kinds\nend module",
            "subroutine paint(x)\nend",
            "module kinds\nend module",
            "module through\n use grid\nend module",
            "subroutine two\n use through\nend",
            "subroutine three\n b = 0\nend",
        ];
        use Relevance::{ModulesOnly, None, SharesNames};
        assert_eq!(
            relevances(&changed_files, &unchanged_files),
            [SharesNames, SharesNames, SharesNames, ModulesOnly, SharesNames, SharesNames, None]
        );
    }
}
