//! Finds the files whose statements changed, and decides how much analysis the others need.

use camfort_project::workspace::program::{Program, SourceFile, Versions};
use camfort_project::workspace::{Driver, Project};
use camfort_source::SourceTexts;
use rustc_hash::{FxHashMap, FxHashSet};

use super::affected::{FileWords, Reach, Relevance, relevance_of_files};

/// The ways in which a file can differ from its old version.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FileChange {
    /// At most its comments changed, or parts of its included files that it does not use.
    None,
    /// An included file changed its statements.
    Included,
    /// Its own statements changed, or it is new or unreadable.
    Own,
}

/// Returns the amount of analysis that each file without edited statements needs, keyed by its name. Also returns the
/// words of both versions of the other files.
pub(super) fn file_relevance(
    driver: &Driver,
    versions: &Versions,
    reach: Reach,
) -> (FxHashMap<String, Relevance>, FileWords) {
    let Versions { old, new } = versions;
    let includes = old.changed_includes(new);
    let files = new.files.iter().zip(scan_files(driver, versions, &includes));
    let unedited_files = Vec::from_iter(files.filter(|(_, (change, _))| *change != FileChange::Own));
    let unedited_names: FxHashSet<&String> = unedited_files.iter().map(|(file, _)| &file.name).collect();
    let [old_texts, new_texts] = [old, new].map(|program| {
        let edited_files = program.files.iter().filter(|file| !unedited_names.contains(&file.name));
        Vec::from_iter(edited_files.filter_map(|file| read(program, file)))
    });
    let mut changed_words =
        driver.map(&Vec::from_iter(old_texts.iter().chain(&new_texts)), |texts| FileWords::new(&texts.root().bytes));
    changed_words.push(FileWords::reallocated_arrays(&old_texts, &new_texts));
    // A module may declare its arrays in a changed included file, and then the users of the module are affected.
    let includers = || unedited_files.iter().filter(|(_, (change, _))| *change == FileChange::Included);
    let modules_including =
        |name: &str| Vec::from_iter(includers().filter_map(|(_, (_, words))| words.modules_including(name)));
    let include_texts = old.changed_include_texts(new, |name| !modules_including(name).is_empty());
    changed_words.extend(include_texts.iter().map(|text| FileWords::new(text)));
    changed_words.extend(includes.iter().flat_map(|name| modules_including(name)));

    let changed_words = FileWords::union(changed_words);
    let (files, (changes, words)): (Vec<&SourceFile>, (Vec<_>, Vec<_>)) = unedited_files.into_iter().unzip();
    let relevances = relevance_of_files(&changed_words, &words, reach).into_iter().zip(changes);
    let relevances = relevances
        .map(|(own, change)| if change == FileChange::Included { Relevance::IncludesChangedFile } else { own });
    (files.into_iter().map(|file| file.name.clone()).zip(relevances).collect(), changed_words)
}

fn read(program: &Program, file: &SourceFile) -> Option<SourceTexts> {
    Some(SourceTexts::new(&file.path, program.options.files.read(&file.path).ok()?))
}

/// Returns the change and the words of each new file. `includes` has a word from the name of each changed included
/// file.
fn scan_files(driver: &Driver, Versions { old, new }: &Versions, includes: &[String]) -> Vec<(FileChange, FileWords)> {
    let old_files: FxHashMap<&String, &SourceFile> = old.files.iter().map(|file| (&file.name, file)).collect();
    let projects = [old, new].map(|program| Project::new(&program.paths(), Vec::new(), program.options.clone()));
    let scan = |file: &SourceFile| {
        let (old_texts, new_texts) = (read(old, old_files.get(&file.name)?)?, read(new, file)?);
        let (old_text, new_text) = (old_texts.root(), new_texts.root());
        let is_identical = old_text.bytes == new_text.bytes;
        let statements =
            [old_text, new_text].map(|text| move || text.plain().items.iter().filter(|item| !item.is_comment));
        if !is_identical && statements[0]().ne(statements[1]()) {
            return None;
        }
        let words = FileWords::new(&new_text.bytes);
        let is_same_program = || {
            let [old, new] = [(&projects[0], old_text), (&projects[1], new_text)]
                .map(|(project, text)| project.view(&text.path, &text.bytes[..]));
            new.is_same_program_as(&old)
        };
        if is_identical && !includes.iter().any(|name| words.contains(name)) || is_same_program() {
            return Some((FileChange::None, words));
        }
        is_identical.then_some((FileChange::Included, words))
    };
    driver.map(&new.files, |file| scan(file).unwrap_or((FileChange::Own, FileWords::default())))
}
