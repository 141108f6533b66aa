//! The variables that THREADPRIVATE directives name, in this file and in the files of its modules.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use camfort_project::workspace::FileView;
use camfort_semantics::names::SymbolId;
use camfort_semantics::procedures::common_members;
use camfort_syntax::directives::{DirectiveLeaf, Directives};
use camfort_syntax::{Name, Tree};
use rustc_hash::{FxHashMap, FxHashSet};

/// The lower-case names that a file may declare THREADPRIVATE, in any of its scopes. `None` stands for any name.
type ThreadprivateNames = Option<FxHashSet<String>>;

/// Answers whether a variable may be THREADPRIVATE. The file of a module is read when it is first needed.
pub(super) struct Threadprivate<'t> {
    view: &'t FileView<'t>,
    local_names: ThreadprivateNames,
    other_files: RefCell<FxHashMap<PathBuf, ThreadprivateNames>>,
}

impl<'t> Threadprivate<'t> {
    pub(super) fn new(view: &'t FileView<'t>, directives: &Directives) -> Self {
        Threadprivate { view, local_names: declared_names(view.tree(), directives), other_files: RefCell::default() }
    }

    /// Tests whether each thread may have a copy of a variable.
    pub(super) fn may_be_threadprivate(&self, id: SymbolId) -> bool {
        let (tree, resolved) = (self.view.tree(), self.view.names());
        let symbol = resolved.symbol(id);
        let may_contain =
            |names: &ThreadprivateNames, name: &str| names.as_ref().is_none_or(|names| names.contains(name));
        if symbol.is_dummy {
            return false;
        }
        if symbol.is_doubtful || symbol.in_common && !tree.source.missing_includes.is_empty() {
            return true;
        }
        match resolved.origin(tree, id) {
            Some(origin) if origin.file != self.view.path() => {
                let mut files = self.other_files.borrow_mut();
                let names = files.entry(origin.file.to_path_buf()).or_insert_with(|| self.read_names(origin.file));
                may_contain(names, origin.name)
            }
            Some(origin) => may_contain(&self.local_names, origin.name),
            None => may_contain(&self.local_names, tree.names.text(symbol.name)),
        }
    }

    fn read_names(&self, path: &Path) -> ThreadprivateNames {
        let view = self.view.project().read(path).ok()?;
        let text = view.bytes().to_ascii_lowercase();
        let has_word = |word: &str| memchr::memmem::find(&text, word.as_bytes()).is_some();
        if !has_word("threadprivate") && !has_word("include") {
            return Some(FxHashSet::default());
        }
        declared_names(view.tree(), &Directives::parse(view.tree()))
    }
}

fn declared_names(tree: &Tree, directives: &Directives) -> ThreadprivateNames {
    let mut words: Vec<String> = Vec::new();
    for directive in directives.all.iter().filter(|directive| directive.has_leaf(DirectiveLeaf::Threadprivate)) {
        let clause = directive.clauses.first()?;
        let names = clause.references().map(|reference| &reference.parts[0].name).chain(&clause.common_blocks);
        words.extend(names.map(|name| directives.names.text(name.name).to_owned()));
    }
    // The directive is often in a branch for `_OPENMP`, or has continuation lines in other branches.
    for &span in &tree.source.inactive_spans {
        let text = tree.source.texts.bytes(span).to_ascii_lowercase();
        if memchr::memmem::find(&text, b"threadprivate").is_some() {
            let in_branch = camfort_source::words(&text);
            words.extend(in_branch.map(|word| String::from_utf8_lossy(word).into_owned()));
        }
    }
    let mut names: FxHashSet<String> = words.into_iter().collect();
    let blocks: Vec<Name> = names.iter().filter_map(|word| tree.names.get(word)).collect();
    let members = blocks.into_iter().flat_map(|block| common_members(tree, block));
    names.extend(members.map(|member| tree.names.text(member).to_owned()));
    Some(names)
}
