//! Finds the files whose statements changed, and decides how much analysis the others need.

use std::collections::BTreeSet;

use camfort_project::workspace::program::{SourceFile, Versions};
use camfort_project::workspace::{Driver, Project};
use rustc_hash::{FxHashMap, FxHashSet};

use super::affected::{Reach, Relevance, relevance_of_files};
use super::words::{FileWords, WordCache, WordScanner};

/// Returns the amount of analysis that each unchanged file needs, keyed by its name. Also returns the words of both
/// versions of the other files, which count as defining the `wanted_words` too.
pub(super) fn file_relevance(
    driver: &Driver,
    versions: &Versions,
    reach: Reach,
    wanted_words: &BTreeSet<String>,
    cache: &WordCache,
) -> (FxHashMap<String, Relevance>, FileWords) {
    let programs = [&versions.old, &versions.new];
    let projects = programs.map(|program| Project::new(&program.paths(), Vec::new(), program.options.clone()));
    let scanners = projects.each_ref().map(|project| WordScanner::new(project.options(), cache));
    let includes = versions.old.changed_includes(&versions.new);
    let (names, words): (Vec<String>, Vec<FileWords>) =
        unchanged_files(driver, versions, &includes, &projects, &scanners[1]).unzip();

    let unchanged_names = FxHashSet::from_iter(&names);
    let changed_texts = programs.map(|program| {
        let changed_files = program.files.iter().filter(|file| !unchanged_names.contains(&file.name));
        Vec::from_iter(changed_files.filter_map(|file| program.read(file)))
    });
    // A changed file may give new bounds to an array that it does not declare. The users of that array count too.
    let mut changed_words = FileWords::reallocated_arrays(&changed_texts[0], &changed_texts[1]);
    for (texts, scanner) in changed_texts.iter().zip(&scanners) {
        for file_words in driver.map(texts, |text| scanner.words(text)) {
            changed_words.add(&file_words);
        }
    }
    wanted_words.iter().for_each(|word| changed_words.add_defined(word));

    let [old_statements, new_statements] = changed_texts
        .each_ref()
        .map(|texts| FxHashSet::from_iter(texts.iter().flat_map(|text| text.plain().statements())));
    let edited_words = FileWords::new(old_statements.symmetric_difference(&new_statements).copied());
    // These statements do not show the edits in an included file, so any word may then be part of an edit.
    let edited_words = if includes.is_empty() { &edited_words } else { &changed_words };
    let relevances = relevance_of_files([&changed_words, edited_words], &words, reach);
    (names.into_iter().zip(relevances).collect(), changed_words)
}

/// Returns the name and the words of each file in which at most the comments changed, or parts of its included files
/// that it does not use. `includes` has a word for each changed included file, `projects` has the old and the new
/// version, and `scanner` reads the new one.
fn unchanged_files(
    driver: &Driver,
    Versions { old, new }: &Versions,
    includes: &[String],
    projects: &[Project; 2],
    scanner: &WordScanner<'_>,
) -> impl Iterator<Item = (String, FileWords)> {
    let old_files: FxHashMap<&String, &SourceFile> = old.files.iter().map(|file| (&file.name, file)).collect();
    let scan = |file: &SourceFile| {
        let old_text = &old.read(old_files.get(&file.name)?)?;
        let new_text = &new.read(file)?;
        let is_identical = old_text.bytes == new_text.bytes;
        if !is_identical && old_text.plain().statements().ne(new_text.plain().statements()) {
            return None;
        }

        let words = scanner.words(new_text);
        let is_same_program = || {
            let [old, new] = [(&projects[0], old_text), (&projects[1], new_text)]
                .map(|(project, text)| project.view(&text.path, &text.bytes[..]));
            new.is_same_program_as(&old)
        };
        let is_unchanged = is_identical && !includes.iter().any(|name| words.contains(name)) || is_same_program();
        is_unchanged.then(|| (file.name.clone(), words))
    };
    driver.map(&new.files, scan).into_iter().flatten()
}
