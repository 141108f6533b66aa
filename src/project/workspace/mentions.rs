//! Finds the files that mention a name. A scan of the bytes is far faster than parsing.

use std::collections::BTreeMap;
use std::hash::BuildHasher;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use camfort_source::dependencies::{WordKey, record_word, untraced};
use camfort_source::{group_length, is_name_byte};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::{ModuleSearch, SourceOptions, digest};

/// The ways in which a word can appear in a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Mention {
    Any = 1,
    /// At the start.
    First = 2,
    /// After SUBROUTINE, FUNCTION, PROCEDURE or ENTRY.
    Defined = 4,
    /// Before `=`, perhaps with subscripts.
    Assigned = 8,
    /// Without subscripts, before `=>`, or in a statement that may allocate. Only then can an array get other bounds.
    Whole = 16,
    /// With subscripts, before `=`.
    AssignedElement = 32,
}

/// A source file or an included file.
#[derive(Debug)]
pub(crate) struct Text {
    pub path: PathBuf,
    /// The source files that include it. This is empty for a source file.
    pub includers: Vec<PathBuf>,
    /// A hash of the other fields.
    digest: u128,
}

impl Text {
    fn new(path: PathBuf, includers: Vec<PathBuf>) -> Self {
        Text { digest: digest(&(&path, &includers)), path, includers }
    }
}

/// The search for a word in the files of a project, which are scanned on first use. A computation that uses it depends
/// only on which files mention the word, and not on the contents of all files.
#[derive(Debug)]
pub(crate) struct WordSearch {
    paths: Vec<PathBuf>,
    options: SourceOptions,
    index: OnceLock<WordIndex>,
}

impl WordSearch {
    pub(super) fn new(paths: Vec<PathBuf>, options: SourceOptions) -> Self {
        WordSearch { paths, options, index: OnceLock::new() }
    }

    /// Returns the source files and the included files that mention a lower-case word in one way, other than after `%`.
    pub(crate) fn texts<'w>(&'w self, word: &str, mention: Mention) -> impl Iterator<Item = &'w Text> + use<'w> {
        self.texts_with_part(word, false, mention)
    }

    /// Like [`WordSearch::texts`], but for a word after `%` if `is_component` is set.
    pub(crate) fn texts_with_part<'w>(
        &'w self,
        word: &str,
        is_component: bool,
        mention: Mention,
    ) -> impl Iterator<Item = &'w Text> + use<'w> {
        let hash = FxBuildHasher.hash_one((word.as_bytes(), is_component));
        record_word((hash, mention as u8));
        self.find((hash, mention as u8))
    }

    /// Like [`WordSearch::texts`], but without included files.
    pub(crate) fn sources<'w>(&'w self, word: &str, mention: Mention) -> impl Iterator<Item = &'w Path> + use<'w> {
        self.texts(word, mention).filter(|text| text.includers.is_empty()).map(|text| &*text.path)
    }

    /// Returns the source files that mention a lower-case word in one way, perhaps in an included file.
    pub(crate) fn sources_with_includes<'w>(
        &'w self,
        word: &str,
        mention: Mention,
    ) -> impl Iterator<Item = &'w Path> + use<'w> {
        let texts = self.texts(word, mention);
        let files = texts.flat_map(|text| text.includers.iter().chain(text.includers.is_empty().then_some(&text.path)));
        files.map(PathBuf::as_path)
    }

    /// Returns a hash of the present result of a search.
    pub(super) fn digest_of(&self, key: WordKey) -> u128 {
        digest(&(key, Vec::from_iter(self.find(key).map(|text| text.digest))))
    }

    fn find(&self, (hash, mention): WordKey) -> impl Iterator<Item = &Text> {
        let index = self.index.get_or_init(|| untraced(|| WordIndex::new(&self.paths, &self.options)));
        let texts = index.mentions.get(&hash).into_iter().flatten();
        texts.filter(move |(_, set)| set & mention != 0).map(|&(id, _)| &index.texts[id as usize])
    }
}

/// For each word, the files that have it.
#[derive(Debug, Default)]
struct WordIndex {
    texts: Vec<Text>,
    /// By the hash of the word: the position of each text, and the set of the word's mentions there.
    mentions: FxHashMap<u64, Vec<(u32, u8)>>,
}

impl WordIndex {
    fn new(paths: &[PathBuf], options: &SourceOptions) -> Self {
        let (mut index, search) = (WordIndex::default(), ModuleSearch::new(options));
        let read = |path: &Path| options.files.read(path).unwrap_or_default();
        let mut headers: BTreeMap<PathBuf, Vec<PathBuf>> = BTreeMap::new();
        for path in paths {
            let bytes = read(path);
            for header in search.included_files(path, &bytes) {
                headers.entry(header).or_default().push(path.clone());
            }
            index.add(Text::new(path.clone(), Vec::new()), &bytes);
        }
        for (path, includers) in headers {
            let bytes = read(&path);
            index.add(Text::new(path, includers), &bytes);
        }
        index
    }

    fn add(&mut self, text: Text, bytes: &[u8]) {
        let id = self.texts.len() as u32;
        self.texts.push(text);
        let bytes = bytes.to_ascii_lowercase();
        let (mut is_allocation, mut is_continued) = (false, false);
        for line in bytes.split(|&byte| byte == b'\n').filter_map(code_of) {
            is_allocation &= is_continued || line.starts_with(b"     ") && line.get(5) != Some(&b' ');
            is_continued = line.trim_ascii_end().ends_with(b"&");
            let (mut rest, mut previous) = (line, &[][..]);
            while let Some(start) = rest.iter().position(u8::is_ascii_alphabetic) {
                let length = rest[start..].iter().take_while(|&&byte| is_name_byte(byte)).count();
                let (word, is_component) =
                    (&rest[start..start + length], rest[..start].trim_ascii_end().ends_with(b"%"));
                rest = rest[start + length..].trim_ascii_start();
                is_allocation |= word.windows(5).any(|part| part == b"alloc");
                let next = after_subscripts(rest);
                let is_assigned = next.starts_with(b"=") && !matches!(next.get(1), Some(b'=' | b'>'));
                let mentions = [
                    (Mention::Any, true),
                    (Mention::First, previous.is_empty()),
                    (Mention::Defined, matches!(previous, b"subroutine" | b"function" | b"procedure" | b"entry")),
                    (Mention::Assigned, is_assigned),
                    (Mention::AssignedElement, is_assigned && rest.starts_with(b"(")),
                    (Mention::Whole, is_allocation || !rest.starts_with(b"(") || next.starts_with(b"=>")),
                ];
                let set = mentions.iter().filter(|(_, holds)| *holds).fold(0, |set, (mention, _)| set | *mention as u8);
                let texts = self.mentions.entry(FxBuildHasher.hash_one((word, is_component))).or_default();
                match texts.last_mut() {
                    Some((last, known)) if *last == id => *known |= set,
                    _ => texts.push((id, set)),
                }
                previous = word;
            }
        }
    }
}

/// Returns a line without the comment that it certainly ends in, unless nothing remains.
fn code_of(line: &[u8]) -> Option<&[u8]> {
    let mark = line.iter().position(|byte| b"!'\"".contains(byte));
    // A `!` in column 6 may continue a statement, and `!$` or `!@cuf` may begin one.
    let comment = mark.filter(|&at| line[at] == b'!' && at != 5 && !matches!(line.get(at + 1), Some(b'$' | b'@')));
    Some(&line[..comment.unwrap_or(line.len())]).filter(|code| !code.trim_ascii().is_empty())
}

/// Returns the text after the parentheses with which it starts, if it does.
fn after_subscripts(text: &[u8]) -> &[u8] {
    if !text.starts_with(b"(") {
        return text;
    }
    group_length(text).map_or(&[], |length| text[length..].trim_ascii_start())
}
