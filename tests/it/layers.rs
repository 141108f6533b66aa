//! Enforces the architecture: no folder of `src` uses a higher layer, the files of a folder have no dependency cycles,
//! and type names are unique.
//!
//! The test reads the paths in `use` items and expressions, outside tests and comments. It follows re-exports, so
//! `super::Thing` counts as a use of the file that defines `Thing`, and not of the `mod.rs` that re-exports it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use petgraph::algo::kosaraju_scc;
use petgraph::graphmap::DiGraphMap;
use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// The folders that each folder may use. It may also use the folders that those may use.
const LAYERS: [(&str, &[&str]); 18] = [
    ("limits", &[]),
    ("source", &["limits"]),
    ("syntax", &["source"]),
    ("intrinsics", &["syntax"]),
    ("names", &["intrinsics"]),
    ("flow", &["names"]),
    ("symbolic", &["limits"]),
    ("region", &["limits"]),
    ("solve", &["region", "symbolic"]),
    ("procedures", &["flow"]),
    ("values", &["procedures", "symbolic"]),
    ("diagnostics", &["source"]),
    ("workspace", &["values", "diagnostics"]),
    ("program", &["workspace", "solve"]),
    ("engines", &["program"]),
    ("analysis", &["engines"]),
    ("server", &["analysis"]),
    ("cli", &["server"]),
];

/// The allowed uses of a higher layer, by file and folder, each with its planned fix. This list may only shrink.
const UPWARD: [(&str, &str, &str); 0] = [];

/// The folders that still have cycles, each with the number of files involved and the reason. The numbers may only
/// shrink.
const CIRCLES: [(&str, usize, &str); 11] = [
    ("analysis/guard", 2, "the collector of uses asks the recorder which array a symbol is"),
    ("engines/forward", 3, "a point is of a unit, which asks its source of demands, which looks at points"),
    ("engines/backward", 9, "making an expression simplifies its parts, which makes expressions"),
    ("names", 3, "`symbol`, `declared` and `constant` share the types of declarations"),
    ("source", 1, "`prescan` and `preprocess` read files for each other"),
    ("source/preprocess", 3, "the prescanner holds their state, and they go on with its lines"),
    ("syntax/ast", 2, "declarations hold expressions, and type specifications stand in expressions"),
    ("syntax/nesting", 2, "what `mod.rs` defines is used by the file that it uses"),
    ("syntax/parse", 7, "the grammar is recursive"),
    ("syntax/parse/expression", 1, "the grammar is recursive"),
    ("syntax/parse/statement", 1, "the grammar is recursive"),
];

#[test]
fn no_folder_uses_one_above_it() {
    let modules = Modules::read();
    let known: BTreeSet<(String, String)> =
        UPWARD.iter().map(|(file, folder, _)| ((*file).to_owned(), (*folder).to_owned())).collect();
    let mut found = BTreeSet::new();
    let mut examples = BTreeMap::new();
    for (from, to, path) in modules.uses() {
        let (here, there) = (folder(&from), folder(&to));
        if here != there && !below(here).contains(there) {
            let key = (from.clone(), there.to_owned());
            examples.entry(key.clone()).or_insert(path);
            found.insert(key);
        }
    }
    let new: Vec<String> = found
        .difference(&known)
        .map(|key| format!("{} uses {}, as {} may not: {}", key.0, key.1, folder(&key.0), examples[key]))
        .collect();
    let mended: Vec<_> = known.difference(&found).collect();
    assert!(new.is_empty(), "{}", new.join("\n"));
    assert!(mended.is_empty(), "mended, take it out of the list: {mended:?}");
}

#[test]
fn files_of_a_folder_use_each_other_in_no_circle() {
    let modules = Modules::read();
    let uses = modules.uses();
    let mut graph: DiGraphMap<&str, ()> = DiGraphMap::new();
    for (from, to, _) in &uses {
        if from != to && folder(from) == folder(to) {
            graph.add_edge(from.as_str(), to.as_str(), ());
        }
    }
    let mut found: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for file in kosaraju_scc(&graph).into_iter().filter(|files| files.len() > 1).flatten() {
        found.entry(file.rsplit_once('/').map_or("", |(directory, _)| directory)).or_default().push(file);
    }
    let mut wrong = Vec::new();
    for (directory, files) in &found {
        let known = CIRCLES.iter().find(|(known, ..)| known == directory).map_or(0, |(_, count, _)| *count);
        if files.len() > known {
            wrong.push(format!("{known} files of {directory} may use each other in circles, and {files:?} do"));
        }
    }
    let mended = CIRCLES.iter().filter(|(directory, ..)| !found.contains_key(directory));
    wrong.extend(mended.map(|(directory, ..)| format!("mended, take it out of the list: {directory}")));
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_type_name_means_one_thing() {
    let modules = Modules::read();
    let mut files: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for module in modules.0.values() {
        module.types.iter().for_each(|name| files.entry(name).or_default().push(&module.file));
    }
    assert!(files.len() > 500, "{}", files.len());
    files.retain(|_, files| files.len() > 1);
    assert!(files.is_empty(), "{files:#?}");
}

/// Returns the top-level folder of a file in `src`, or the file's stem if it is directly in `src`.
fn folder(file: &str) -> &str {
    file.split('/').next().unwrap_or(file).trim_end_matches(".rs")
}

/// Returns all folders that a folder may use. The two crate roots may use everything.
fn below(folder: &str) -> BTreeSet<&'static str> {
    let mut found = BTreeSet::new();
    let mut pending: Vec<&str> = match folder {
        "lib" | "main" => LAYERS.iter().map(|(name, _)| *name).chain(["lib"]).collect(),
        _ => LAYERS.iter().filter(|(name, _)| *name == folder).flat_map(|(_, uses)| uses.iter().copied()).collect(),
    };
    while let Some(next) = pending.pop() {
        if let Some((name, uses)) = LAYERS.iter().find(|(name, _)| *name == next)
            && found.insert(*name)
        {
            pending.extend(*uses);
        }
    }
    found
}

/// A path from the crate root.
type ModulePath = Vec<String>;

/// The modules of the crate.
struct Modules(BTreeMap<ModulePath, Module>);

#[derive(Default)]
struct Module {
    /// The file below `src`.
    file: String,
    /// Its re-exports, each with its name and origin. The name is `*` for a glob.
    exported: Vec<(String, ModulePath)>,
    /// Its private imports.
    imported: Vec<(String, ModulePath)>,
    /// All other paths.
    paths: Vec<ModulePath>,
    /// The types and traits that it defines at the top level.
    types: Vec<String>,
}

impl Modules {
    fn read() -> Self {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
        let mut modules = BTreeMap::new();
        for entry in walkdir::WalkDir::new(&root).into_iter().filter_map(Result::ok) {
            let below = entry.path().strip_prefix(&root).expect("it was found there").to_path_buf();
            let is_test = below.iter().any(|part| {
                let name = part.to_string_lossy();
                name == "tests" || name == "tests.rs" || name == "testing.rs" || name.ends_with("_tests.rs")
            });
            if is_test || below.extension().is_none_or(|extension| extension != "rs") || below == Path::new("main.rs") {
                continue;
            }
            let text = fs::read_to_string(entry.path()).expect("a source file can be read");
            let tokens: TokenStream = text.parse().expect("a source file is Rust");
            let here = module_path(&below);
            let tokens: Vec<TokenTree> = tokens.into_iter().collect();
            let file = below.to_string_lossy().replace('\\', "/");
            let mut module = Module { file, types: type_names(&tokens), ..Module::default() };
            module.scan(&here, &tokens);
            modules.insert(here, module);
        }
        assert!(modules.len() > 100, "{}", modules.len());
        Modules(modules)
    }

    /// Returns each use of another file: the using file, the defining file, and the path from the crate root.
    fn uses(&self) -> Vec<(String, String, String)> {
        let mut uses = Vec::new();
        for module in self.0.values() {
            let imported = module.imported.iter().map(|(_, path)| path);
            for path in imported.chain(&module.paths) {
                if let Some(file) = self.home(path, 0).filter(|file| *file != module.file) {
                    uses.push((module.file.clone(), file, path.join("::")));
                }
            }
        }
        uses.sort();
        uses.dedup_by(|one, other| (&one.0, &one.1) == (&other.0, &other.1));
        uses
    }

    /// Returns the file that defines the item of a path.
    fn home(&self, path: &[String], depth: usize) -> Option<String> {
        // The path names either a module or an item in it.
        let (at, module) = (0..=path.len()).rev().find_map(|at| Some((at, self.0.get(&path[..at])?)))?;
        let Some(name) = path.get(at).filter(|_| depth < 8) else { return Some(module.file.clone()) };
        let exported = module.exported.iter().chain(&module.imported);
        for (exported, from) in exported.filter(|(exported, _)| exported == name || exported == "*") {
            let whole: ModulePath = match exported.as_str() {
                "*" => from.iter().chain(&path[at..]).cloned().collect(),
                _ => from.iter().chain(&path[at + 1..]).cloned().collect(),
            };
            if exported != "*" || self.has(&whole) {
                return self.home(&whole, depth + 1);
            }
        }
        Some(module.file.clone())
    }

    /// Returns whether a path through a glob import leads to a module or to a re-exported name.
    fn has(&self, path: &[String]) -> bool {
        let Some((name, module)) = path.split_last() else { return false };
        let of_module = self.0.get(module);
        self.0.contains_key(path)
            || of_module.is_some_and(|of| of.exported.iter().any(|(exported, _)| exported == name))
    }
}

/// Returns the names of the types and traits that the tokens define, including id types.
fn type_names(tokens: &[TokenTree]) -> Vec<String> {
    let of_item = |item: &[TokenTree]| match item {
        [TokenTree::Ident(word), TokenTree::Ident(name), ..]
            if ["struct", "enum", "trait", "type"].iter().any(|keyword| word == keyword) =>
        {
            vec![name.to_string()]
        }
        [TokenTree::Ident(word), _, TokenTree::Group(body)] if word == "define_index_type" => {
            type_names(&body.stream().into_iter().collect::<Vec<_>>())
        }
        _ => Vec::new(),
    };
    tokens.windows(3).flat_map(of_item).collect()
}

/// Returns the module path of a file.
fn module_path(file: &Path) -> ModulePath {
    let mut path: PathBuf = file.with_extension("");
    if path.ends_with("mod") || path == Path::new("lib") {
        path.pop();
    }
    path.iter().map(|part| part.to_string_lossy().into_owned()).collect()
}

impl Module {
    /// Collects the paths in the tokens, including nested groups but excluding test-only items.
    fn scan(&mut self, here: &ModulePath, tokens: &[TokenTree]) {
        let mut at = 0;
        while at < tokens.len() {
            if is_test_attribute(&tokens[at..]) {
                at = item_end(tokens, at + 2);
                continue;
            }
            match &tokens[at] {
                TokenTree::Group(group) => self.scan(here, &group.stream().into_iter().collect::<Vec<_>>()),
                TokenTree::Ident(word) if *word == "use" => {
                    let is_public = at > 0
                        && match &tokens[at - 1] {
                            TokenTree::Ident(word) => *word == "pub",
                            TokenTree::Group(group) => group.delimiter() == Delimiter::Parenthesis,
                            _ => false,
                        };
                    let end = item_end(tokens, at);
                    let tree = &tokens[at + 1..end - 1];
                    let mut found = Vec::new();
                    use_tree(here, &Vec::new(), tree, &mut found);
                    if is_public { &mut self.exported } else { &mut self.imported }.extend(found);
                    at = end;
                    continue;
                }
                // A path without `crate` or `super` may begin with the name of a submodule.
                TokenTree::Ident(_) => {
                    let (path, next) = simple_path(here, tokens, at);
                    self.paths.extend(path);
                    at = next;
                    continue;
                }
                _ => {}
            }
            at += 1;
        }
    }
}

/// Whether tokens begin with `#[cfg(test)]` or `#[cfg_attr(test, …)]`.
fn is_test_attribute(tokens: &[TokenTree]) -> bool {
    let [TokenTree::Punct(sign), TokenTree::Group(group), ..] = tokens else { return false };
    let text = group.stream().to_string().replace(' ', "");
    sign.as_char() == '#' && text == "cfg(test)"
}

/// Returns the end of an item, which is after its first `;` or `{ … }`.
fn item_end(tokens: &[TokenTree], from: usize) -> usize {
    let is_use = matches!(&tokens[from], TokenTree::Ident(word) if *word == "use");
    let is_end = |token: &TokenTree| match token {
        TokenTree::Punct(sign) => sign.as_char() == ';',
        TokenTree::Group(group) => !is_use && group.delimiter() == Delimiter::Brace,
        _ => false,
    };
    tokens[from..].iter().position(is_end).map_or(tokens.len(), |length| from + length + 1)
}

/// Makes a path absolute. A path into another crate resolves to nothing.
fn from_root(here: &ModulePath, written: &[String]) -> ModulePath {
    let mut path = if written.first().is_some_and(|part| part == "crate") { Vec::new() } else { here.clone() };
    for part in written.iter().skip(usize::from(written[0] == "crate")) {
        match part.as_str() {
            "self" => {}
            "super" => drop(path.pop()),
            name => path.push(name.to_owned()),
        }
    }
    path
}

/// Returns the path that begins at a token, and the position after it.
fn simple_path(here: &ModulePath, tokens: &[TokenTree], from: usize) -> (Option<ModulePath>, usize) {
    let mut written = Vec::new();
    let mut at = from;
    while let Some(TokenTree::Ident(word)) = tokens.get(at) {
        written.push(word.to_string());
        if !is_colons(tokens, at + 1) {
            at += 1;
            break;
        }
        at += 3;
    }
    // `pub(super)` and `pub(crate)` look like paths too, but name no item.
    let path = (written.len() > 1).then(|| from_root(here, &written));
    (path, at.max(from + 1))
}

fn is_colons(tokens: &[TokenTree], at: usize) -> bool {
    let is_colon = |token: Option<&TokenTree>| matches!(token, Some(TokenTree::Punct(sign)) if sign.as_char() == ':');
    is_colon(tokens.get(at)) && is_colon(tokens.get(at + 1))
}

/// The names of a `use` tree, each with its path from the root.
fn use_tree(here: &ModulePath, prefix: &[String], tokens: &[TokenTree], found: &mut Vec<(String, ModulePath)>) {
    let is_comma = |token: &TokenTree| matches!(token, TokenTree::Punct(sign) if sign.as_char() == ',');
    for branch in tokens.split(is_comma).filter(|branch| !branch.is_empty()) {
        let mut written = prefix.to_vec();
        let mut name = None;
        let mut is_alias = false;
        for token in branch {
            match token {
                TokenTree::Ident(word) if *word == "as" => is_alias = true,
                TokenTree::Ident(word) if is_alias => name = Some(word.to_string()),
                TokenTree::Ident(word) => written.push(word.to_string()),
                TokenTree::Punct(sign) if sign.as_char() == '*' => name = Some("*".to_owned()),
                TokenTree::Group(group) => {
                    use_tree(here, &written, &group.stream().into_iter().collect::<Vec<_>>(), found);
                    written.clear();
                }
                _ => {}
            }
        }
        if !written.is_empty() {
            let path = from_root(here, &written);
            let last = written.iter().rev().find(|part| *part != "self").cloned();
            found.extend(name.or(last).map(|name| (name, path)));
        }
    }
}
