//! Finds the files that mention a name. A scan of the bytes is far faster than parsing.

use std::collections::BTreeMap;
use std::hash::BuildHasher;
use std::path::{Path, PathBuf};

use camfort_source::is_name_byte;
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::workspace::{ModuleSearch, Project};

/// The ways in which a word can appear in a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Mention {
    Any = 1,
    /// At the start.
    First = 2,
    /// After SUBROUTINE, FUNCTION, PROCEDURE or ENTRY.
    Defined = 4,
    /// Before `=`, perhaps with subscripts.
    Assigned = 8,
    /// Without subscripts, before `=>`, or in a statement that may allocate. Only then can an array get other bounds.
    Whole = 16,
}

/// A source file or an included file.
#[derive(Debug)]
pub(super) struct Text {
    pub path: PathBuf,
    /// The source files that include it. This is empty for a source file.
    pub includers: Vec<PathBuf>,
}

/// For each word, the files that have it.
#[derive(Debug, Default)]
pub(crate) struct WordIndex {
    texts: Vec<Text>,
    /// By the hash of the word: the position of each text, and the set of the word's mentions there.
    mentions: FxHashMap<u64, Vec<(u32, u8)>>,
}

impl WordIndex {
    pub(crate) fn new(project: &Project) -> Self {
        let (mut index, search) = (WordIndex::default(), ModuleSearch::new(project.options()));
        let read = |path: &Path| project.options().files.read(path).unwrap_or_default();
        let mut headers: BTreeMap<PathBuf, Vec<PathBuf>> = BTreeMap::new();
        for path in project.all_paths() {
            let bytes = read(path);
            for header in search.included_files(path, &bytes) {
                headers.entry(header).or_default().push(path.to_path_buf());
            }
            index.add(Text { path: path.to_path_buf(), includers: Vec::new() }, bytes);
        }
        for (path, includers) in headers {
            let bytes = read(&path);
            index.add(Text { path, includers }, bytes);
        }
        index
    }

    fn add(&mut self, text: Text, mut bytes: Vec<u8>) {
        let id = self.texts.len() as u32;
        self.texts.push(text);
        bytes.make_ascii_lowercase();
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
                let mentions = [
                    (Mention::Any, true),
                    (Mention::First, previous.is_empty()),
                    (Mention::Defined, matches!(previous, b"subroutine" | b"function" | b"procedure" | b"entry")),
                    (Mention::Assigned, next.starts_with(b"=") && !matches!(next.get(1), Some(b'=' | b'>'))),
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

    /// Returns the source files and the included files that mention a lower-case word in one way. The word for a
    /// component or a binding begins with `%`.
    pub(super) fn texts<'w>(&'w self, word: &str, mention: Mention) -> impl Iterator<Item = &'w Text> + use<'w> {
        let key = FxBuildHasher.hash_one((word.trim_start_matches('%').as_bytes(), word.starts_with('%')));
        let texts = self.mentions.get(&key).into_iter().flatten();
        texts.filter(move |(_, set)| set & mention as u8 != 0).map(|&(id, _)| &self.texts[id as usize])
    }

    /// Like [`WordIndex::texts`], but without included files.
    pub(super) fn sources<'w>(&'w self, word: &str, mention: Mention) -> impl Iterator<Item = &'w Path> + use<'w> {
        self.texts(word, mention).filter(|text| text.includers.is_empty()).map(|text| &*text.path)
    }

    /// Returns the source files that may define a procedure with a lower-case name, perhaps in an included file.
    pub(crate) fn defining_files<'w>(&'w self, name: &str) -> impl Iterator<Item = &'w Path> + use<'w> {
        let texts = self.texts(name, Mention::Defined);
        let files = texts.flat_map(|text| text.includers.iter().chain(text.includers.is_empty().then_some(&text.path)));
        files.map(PathBuf::as_path)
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
    let mut depth = 0;
    let closes = |&byte: &u8| {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        depth == 0
    };
    text.iter().position(closes).map_or(&[], |end| text[end + 1..].trim_ascii_start())
}
