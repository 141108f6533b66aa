//! Checks whether `f(i)` is resolved correctly as an array element or a call.
//!
//! The reference is an independent line-based scanner. For each scope, it records the names that are declared with a
//! shape, the EXTERNAL and INTRINSIC names, and the USE statements. It also records whether names may come from an
//! INCLUDE or a missing module. In a scope that it sees completely, a name without a shape is not an array.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use camfort_project::workspace::{Project, SourceOptions};
use camfort_semantics::names::{PartClass, SymbolKind};
use camfort_source::SourceForm;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{ArgumentValue, Reference};
use rayon::prelude::*;

use crate::common::{fortran_files, root};

/// The kind of a name, according to its declarations.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Declared {
    Array,
    Procedure,
    /// A type or attribute without a shape.
    Scalar,
}

/// A program unit as the scanner sees it.
#[derive(Clone, Default, Debug)]
struct Scope {
    names: HashMap<String, Declared>,
    parent: Option<usize>,
    /// The name of a module.
    module: Option<String>,
    uses: Vec<Use>,
    /// Whether names may come from an include file or module that the scanner does not see.
    open: bool,
}

/// A USE statement: the module, the names and renames in its list, and whether it has ONLY.
#[derive(Clone, Debug)]
struct Use {
    module: String,
    only: bool,
    /// Pairs of a local name and the name in the module.
    names: Vec<(String, String)>,
}

impl Use {
    /// Parses the text after USE, from which blanks have been removed.
    fn read(rest: &str) -> Option<Use> {
        let rest = rest.rsplit("::").next()?;
        let (module, list) = rest.split_once(',').map_or((rest, None), |(module, list)| (module, Some(list)));
        let list = list.unwrap_or_default();
        let (has_only, list) = list.strip_prefix("only:").map_or((false, list), |list| (true, list));
        let name = |item: &str| {
            let (local, remote) = item.split_once("=>").unwrap_or((item, item));
            (local.to_owned(), remote.to_owned())
        };
        let names = split(list).into_iter().filter(|item| !item.is_empty()).map(name).collect();
        is_name(module).then(|| Use { module: module.to_owned(), only: has_only, names })
    }

    /// Returns the module's name for a local name, if this statement imports it.
    fn remote<'n>(&'n self, name: &'n str) -> Option<&'n str> {
        let listed_name = self.names.iter().find(|(local, _)| local == name).map(|(_, remote)| remote.as_str());
        listed_name.or((!self.only).then_some(name))
    }
}

/// The modules of all files.
type Modules = HashMap<String, Scope>;

/// Looks up a name in a scope and its modules. Also returns whether it may have a declaration that is not visible.
fn look(scope: &Scope, name: &str, modules: &Modules, depth: usize) -> (Option<Declared>, bool) {
    if let Some(declaration) = scope.names.get(name) {
        return (Some(*declaration), scope.open);
    }
    let mut is_open = scope.open;
    for use_statement in &scope.uses {
        let Some(remote) = use_statement.remote(name) else { continue };
        match modules.get(&use_statement.module) {
            Some(module) if depth < 20 => {
                let (declaration, module_open) = look(module, remote, modules, depth + 1);
                if declaration.is_some() {
                    return (declaration, is_open | module_open);
                }
                is_open |= module_open;
            }
            _ => is_open = true,
        }
    }
    (None, is_open)
}

/// The scopes of a file, and the scope of each line (from 1).
struct Scan {
    scopes: Vec<Scope>,
    of_line: Vec<usize>,
}

/// Returns each statement in lower case and without blanks, with the number of its first line.
fn statements(text: &str, form: SourceForm) -> Vec<(usize, String)> {
    let mut logical_statements: Vec<(usize, String)> = Vec::new();
    let mut is_continued = false;
    for (number, line) in text.lines().enumerate().map(|(index, line)| (index + 1, line)) {
        if line.starts_with('#') {
            continue;
        }
        let is_continuation = match form {
            SourceForm::Fixed => {
                if line.starts_with(['c', 'C', '*', '!', 'd', 'D']) || line.trim().is_empty() {
                    continue;
                }
                // A tab leads to column 7.
                let continuation = line.chars().nth(5).is_some_and(|sign| sign != ' ' && sign != '0');
                !line.contains('\t') && continuation && line[..5].trim().is_empty()
            }
            SourceForm::Free => is_continued,
        };
        let code = match form {
            SourceForm::Fixed => {
                line.chars().skip(if line.contains('\t') { 0 } else { 6 }).take(66).collect::<String>()
            }
            SourceForm::Free => line.trim().trim_start_matches('&').to_owned(),
        };
        let mut code = without_comment_and_constants(&code);
        if form == SourceForm::Free {
            if code.is_empty() {
                continue;
            }
            is_continued = code.ends_with('&');
            code = code.trim_end_matches('&').to_owned();
        }
        for (position, fragment) in code.split(';').enumerate() {
            match logical_statements.last_mut() {
                Some((_, last)) if is_continuation && position == 0 => last.push_str(fragment),
                _ => logical_statements.push((number, fragment.to_owned())),
            }
        }
    }
    logical_statements
}

/// Returns a line in lower case, without its comment, blanks and character constants.
fn without_comment_and_constants(line: &str) -> String {
    let mut quote = None;
    let mut code = String::new();
    for character in line.chars() {
        match (quote, character) {
            (Some(delimiter), _) if character == delimiter => quote = None,
            (Some(_), _) => {}
            (None, '\'' | '"') => quote = Some(character),
            (None, '!') => break,
            (None, _) if character.is_whitespace() => {}
            (None, _) => code.extend(character.to_lowercase()),
        }
    }
    code
}

/// Splits at the commas outside parentheses.
fn split(list: &str) -> Vec<&str> {
    let mut items = Vec::new();
    let (mut depth, mut start) = (0, 0);
    for (offset, character) in list.char_indices() {
        match character {
            '(' | '[' => depth += 1,
            ')' | ']' => depth -= 1,
            ',' if depth == 0 => {
                items.push(&list[start..offset]);
                start = offset + 1;
            }
            _ => {}
        }
    }
    items.push(&list[start..]);
    items
}

fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|character| character.is_ascii_alphanumeric() || character == '_')
}

/// Returns the text after the leading parenthesised group.
fn after_brackets(text: &str) -> &str {
    let mut depth = 0;
    for (offset, character) in text.char_indices() {
        match character {
            '(' => depth += 1,
            ')' if depth == 1 => return &text[offset + 1..],
            ')' => depth -= 1,
            _ if depth == 0 => return text,
            _ => {}
        }
    }
    text
}

const TYPES: [&str; 8] =
    ["integer", "real", "doubleprecision", "doublecomplex", "complex", "logical", "character", "byte"];

/// Returns the text after the leading type specifier.
fn after_type(statement: &str) -> Option<&str> {
    let derived_prefix = ["type(", "class("].into_iter().find(|prefix| statement.starts_with(prefix));
    if let Some(prefix) = derived_prefix {
        return Some(after_brackets(&statement[prefix.len() - 1..]));
    }
    let rest = TYPES.into_iter().find_map(|keyword| statement.strip_prefix(keyword))?;
    match rest.strip_prefix('*') {
        Some(length) if length.starts_with('(') => Some(after_brackets(length)),
        Some(length) => Some(length.trim_start_matches(|character: char| character.is_ascii_digit())),
        None => Some(after_brackets(rest)),
    }
}

impl Scope {
    /// Declares the entities of a list. `are_arrays` means that all of them are arrays.
    fn declare(&mut self, entities: &str, are_arrays: bool, default_kind: Declared) {
        for entity in split(entities) {
            let entity = entity.trim_start_matches('/');
            let name: String =
                entity.chars().take_while(|character| character.is_ascii_alphanumeric() || *character == '_').collect();
            let mut rest = &entity[name.len()..];
            rest = rest.strip_prefix('*').map_or(rest, |length| {
                after_brackets(length).trim_start_matches(|character: char| character.is_ascii_digit())
            });
            let has_shape = are_arrays || rest.starts_with('(');
            let previous_kind = self.names.get(&name).copied();
            let kind = match (has_shape, previous_kind) {
                (true, _) | (_, Some(Declared::Array)) => Declared::Array,
                (_, Some(Declared::Procedure)) => Declared::Procedure,
                _ => default_kind,
            };
            if is_name(&name) {
                self.names.insert(name, kind);
            }
        }
    }

    /// Records a statement if it is a declaration.
    fn take(&mut self, statement: &str) {
        if let Some(use_statement) = statement.strip_prefix("use").and_then(Use::read) {
            self.uses.push(use_statement);
        } else if statement.starts_with("include") || statement.starts_with("import") {
            self.open = true;
        } else if let Some(entities) = statement.strip_prefix("external") {
            self.declare(entities.trim_start_matches("::"), false, Declared::Procedure);
        } else if let Some(entities) = statement.strip_prefix("intrinsic") {
            self.declare(entities.trim_start_matches("::"), false, Declared::Procedure);
        } else if let Some(groups) = statement.strip_prefix("common") {
            // A slash ends either the name of a block or the list before it.
            let mut segments = groups.split('/');
            self.declare(segments.next().unwrap_or_default(), false, Declared::Scalar);
            segments
                .skip(1)
                .step_by(2)
                .for_each(|entities| self.declare(entities.trim_end_matches(','), false, Declared::Scalar));
        } else if let Some(entities) =
            ["dimension", "allocatable", "pointer", "target"].into_iter().find_map(|keyword| {
                statement.strip_prefix(keyword).filter(|entities| !entities.starts_with(['(', '=', '%']))
            })
        {
            self.declare(entities.trim_start_matches("::"), false, Declared::Scalar);
        } else if let Some(rest) = after_type(statement) {
            match rest.split_once("::") {
                Some((attributes, entities)) => {
                    let has_attribute =
                        |name: &str| split(attributes).iter().any(|attribute_text| attribute_text.starts_with(name));
                    let default_kind = if has_attribute("external") { Declared::Procedure } else { Declared::Scalar };
                    self.declare(entities, has_attribute("dimension("), default_kind);
                }
                None if !rest.starts_with('=') => self.declare(rest, false, Declared::Scalar),
                None => {}
            }
        }
    }
}

/// Whether a statement begins a subprogram or another program unit.
fn opens_unit(statement: &str) -> bool {
    let mut rest = statement;
    loop {
        let prefixes = ["recursive", "pure", "elemental", "impure", "module"];
        let stripped = prefixes.into_iter().find_map(|prefix| rest.strip_prefix(prefix));
        let is_module_name =
            |remainder: &str| rest.starts_with("module") && is_name(remainder) && !remainder.starts_with("procedure");
        match stripped.or_else(|| after_type(rest)) {
            Some(remainder) if is_module_name(remainder) && !remainder.starts_with("subroutine") => return true,
            Some(remainder) => rest = remainder,
            None => break,
        }
    }
    let header = |keyword: &str| {
        rest.strip_prefix(keyword).is_some_and(|remainder| {
            let name: String = remainder
                .chars()
                .take_while(|character| character.is_ascii_alphanumeric() || *character == '_')
                .collect();
            let tail = &remainder[name.len()..];
            let tail = tail
                .strip_prefix('*')
                .map_or(tail, |length| length.trim_start_matches(|character: char| character.is_ascii_digit()));
            let suffix = after_brackets(tail);
            is_name(&name)
                && (suffix.is_empty() || suffix.starts_with("result(") || suffix.starts_with("bind("))
                && (keyword != "function" || tail.starts_with('('))
        })
    };
    header("subroutine") || header("function") || header("program") || rest.starts_with("blockdata")
}

fn scan(text: &str, form: SourceForm) -> Scan {
    let mut scan = Scan { scopes: vec![Scope::default()], of_line: vec![0; text.lines().count() + 2] };
    let mut stack = vec![0];
    let (mut in_interface, mut in_type) = (false, false);
    let mut last_line = 0;
    for (line, statement) in statements(text, form) {
        let current_scope = *stack.last().expect("the file's scope stays");
        scan.of_line[last_line + 1..=line].fill(current_scope);
        last_line = line;
        match statement.as_str() {
            text if text.starts_with("endinterface") => in_interface = false,
            text if text.starts_with("endtype") => in_type = false,
            _ if in_interface || in_type => {}
            "interface" | "abstractinterface" => in_interface = true,
            // A generic interface names procedures.
            text if text.starts_with("interface") => {
                in_interface = true;
                scan.scopes[current_scope].declare(&text["interface".len()..], false, Declared::Procedure);
            }
            text if text.starts_with("type::") || text.starts_with("type,") => in_type = true,
            text if text.strip_prefix("type").is_some_and(is_name) => in_type = true,
            "end" => stack.truncate((stack.len() - 1).max(1)),
            text if ["endsubroutine", "endfunction", "endprogram", "endmodule", "endblockdata"]
                .iter()
                .any(|keyword| text.starts_with(keyword)) =>
            {
                stack.truncate((stack.len() - 1).max(1));
            }
            text if opens_unit(text) => {
                let module = text.strip_prefix("module").filter(|name| is_name(name)).map(str::to_owned);
                scan.scopes.push(Scope {
                    parent: (current_scope > 0).then_some(current_scope),
                    module,
                    ..Scope::default()
                });
                stack.push(scan.scopes.len() - 1);
                scan.of_line[line] = scan.scopes.len() - 1;
            }
            text if current_scope == 0 => {
                // A main program without PROGRAM.
                scan.scopes.push(Scope::default());
                stack.push(scan.scopes.len() - 1);
                scan.scopes.last_mut().expect("just pushed").take(text);
                scan.of_line[line] = scan.scopes.len() - 1;
            }
            text => scan.scopes[current_scope].take(text),
        }
    }
    let current_scope = *stack.last().expect("the file's scope stays");
    scan.of_line[last_line + 1..].fill(current_scope);
    scan
}

impl Scan {
    /// Looks up a name as seen from a line. Also returns whether it may have a declaration that is not visible.
    fn judge(&self, line: usize, name: &str, modules: &Modules) -> (Option<Declared>, bool) {
        let mut current_scope = self.of_line.get(line).copied();
        let mut is_open = false;
        while let Some(scope) = current_scope.map(|index| &self.scopes[index]) {
            let (declaration, scope_open) = look(scope, name, modules, 0);
            is_open |= scope_open;
            if declaration.is_some() {
                return (declaration, is_open);
            }
            current_scope = scope.parent;
        }
        (None, is_open)
    }
}

/// The number of references that were checked, and the wrongly resolved ones.
#[derive(Default)]
struct Verdicts {
    arrays: usize,
    calls: usize,
    wrong: Vec<String>,
}

/// Returns the bytes of a file and its text as Latin-1, or `None` if the file needs preprocessing.
fn read(path: &Path) -> Option<(Vec<u8>, String)> {
    let bytes = std::fs::read(path).ok()?;
    let text: String = bytes.iter().map(|&byte| char::from(byte)).collect();
    (!text.lines().any(|line| line.starts_with('#'))).then_some((bytes, text))
}

/// The modules that a file defines.
fn modules_of(path: &Path) -> Vec<Scope> {
    let Some((bytes, text)) = read(path) else { return Vec::new() };
    if !text.to_ascii_lowercase().contains("module") {
        return Vec::new();
    }
    let form = camfort_source::form::guess_form(path, &bytes);
    scan(&text, form).scopes.into_iter().filter(|scope| scope.module.is_some()).collect()
}

fn judge_file(project: &Project, path: &Path, modules: &Modules) -> Verdicts {
    let mut verdicts = Verdicts::default();
    let Some((bytes, text)) = read(path) else { return verdicts };
    let view = project.view(path, bytes);
    let (tree, resolved) = (view.tree(), view.names());
    let scan = scan(&text, tree.source.form);
    for (id, statement) in tree.statements.iter_enumerated() {
        let mut judge = |reference: &Reference| {
            let first = &reference.parts[0];
            let Some(list) = first.lists.first() else { return };
            let is_range = matches!(list.items.as_slice(), [item] if matches!(item.value, ArgumentValue::Section(_)));
            let symbol = resolved.symbol_at(id, first.name.name).map(|symbol| &resolved.symbol(symbol).kind);
            if matches!(symbol, Some(SymbolKind::AssociateName { .. }))
                || !tree.source.texts.is_in_root(first.name.span)
            {
                return;
            }
            let (_, start, _) = tree.source.texts.locate(first.name.span);
            let (declaration, is_open) = scan.judge(start.line as usize, tree.names.text(first.name.name), modules);
            let class = resolved.classify(tree, id, reference)[0];
            let is_array = matches!(class, PartClass::Array { .. });
            let is_call = matches!(class, PartClass::Function | PartClass::Intrinsic | PartClass::StatementFunction);
            let right = match declaration {
                Some(Declared::Array) => is_array,
                Some(Declared::Procedure) => is_call,
                // Without a shape it can be a CHARACTER's substring, a pointer's target, or a function.
                _ if is_open || is_range => return,
                _ => !is_array,
            };
            match declaration {
                Some(Declared::Array) => verdicts.arrays += 1,
                _ => verdicts.calls += 1,
            }
            if !right {
                let name = tree.names.text(first.name.name);
                verdicts.wrong.push(format!(
                    "{}:{}: {name} is {class:?}, declared {declaration:?}",
                    path.display(),
                    start.line
                ));
            }
        };
        walk_references(&tree.names, &statement.kind, &mut |reference, access| {
            if access != Access::Called {
                judge(reference);
            }
        });
    }
    verdicts
}

/// Asserts that all references in the files are resolved correctly. Returns the numbers of arrays and calls.
fn judged(files: &[PathBuf]) -> (usize, usize) {
    let project = Project::load(files, SourceOptions::default());
    let modules: Vec<Scope> = files.par_iter().flat_map(|path| modules_of(path)).collect();
    let modules: Modules = modules.into_iter().map(|scope| (scope.module.clone().unwrap_or_default(), scope)).collect();
    let verdicts: Vec<Verdicts> = files.par_iter().map(|path| judge_file(&project, path, &modules)).collect();
    let mismatches: Vec<&String> = verdicts.iter().flat_map(|file_verdicts| &file_verdicts.wrong).collect();
    let examples: Vec<&str> = mismatches.iter().take(40).map(|text| text.as_str()).collect();
    assert!(mismatches.is_empty(), "{} wrong, such as\n{}", mismatches.len(), examples.join("\n"));
    (
        verdicts.iter().map(|file_verdicts| file_verdicts.arrays).sum(),
        verdicts.iter().map(|file_verdicts| file_verdicts.calls).sum(),
    )
}

#[test]
fn arrays_of_the_corpus_are_arrays() {
    let (arrays, calls) = judged(&fortran_files(&root().join("corpus/examples")));
    assert!(arrays > 500 && calls > 50, "only {arrays} arrays and {calls} calls were judged");
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;
    use crate::common::public_package;

    fn arrays_of_package_are_arrays(name: &str, least_arrays: usize, least_calls: usize) {
        let (arrays, calls) = judged(&public_package(name));
        assert!(
            arrays > least_arrays && calls > least_calls,
            "{name}: only {arrays} arrays and {calls} calls were judged"
        );
    }

    #[test]
    fn arrays_of_lapack_are_arrays() {
        arrays_of_package_are_arrays("lapack", 100_000, 10_000);
    }

    #[test]
    fn arrays_of_cdftools_are_arrays() {
        arrays_of_package_are_arrays("cdftools", 10_000, 100);
    }
}
