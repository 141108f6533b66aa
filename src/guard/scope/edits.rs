//! Estimates from the text alone how far the edits of a project can reach.
//!
//! Comparing the edited files shows whether one of their declarations has a new layout. It does not show the effect of
//! an edit on an array that another file declares or allocates. This module finds such edits without parsing, and may
//! find more than necessary.

use camfort_diagnostics::edit::differences;
use camfort_project::workspace::Driver;
use camfort_project::workspace::program::{Program, SourceFile, Versions};
use camfort_source::{SourceTexts, words};
use rustc_hash::{FxHashMap, FxHashSet};
use similar::{Algorithm, DiffTag};

/// The first words of the statements that cannot change a layout, besides assignments.
const NEUTRAL_KEYWORDS: [&str; 15] = [
    "continue", "cycle", "do", "else", "elseif", "end", "enddo", "endif", "exit", "format", "print", "return", "stop",
    "then", "write",
];

/// The way in which a statement can take part in a layout.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Influence {
    /// It may declare an array of its own file.
    Declaration,
    /// It assigns the variable or calls the procedure with this name, on which bounds may depend.
    Name(Vec<u8>),
    /// It may set the bounds of an array in any file: it is an allocation, or defines a macro or an integer constant.
    AnyFile,
}

/// The edits of a project that may change a layout.
#[derive(Debug)]
pub(super) struct LayoutEdits {
    /// The influences of the changed statements, by the name of their source file.
    by_file: FxHashMap<String, FxHashSet<Influence>>,
    /// Whether some source file includes a changed file that is not a source file itself.
    pub(super) has_changed_include: bool,
}

impl LayoutEdits {
    pub(super) fn new(driver: &Driver, Versions { old, new }: &Versions) -> Self {
        let mut files: FxHashMap<&String, [Option<&SourceFile>; 2]> = FxHashMap::default();
        for (side, program) in [old, new].into_iter().enumerate() {
            program.files.iter().for_each(|file| files.entry(&file.name).or_default()[side] = Some(file));
        }
        let compare = |&(name, [old_file, new_file]): &(&String, [Option<&SourceFile>; 2])| {
            let influences = changed_influences(&read(old, old_file), &read(new, new_file));
            (!influences.is_empty()).then(|| (name.clone(), influences))
        };
        let by_file = driver.map(&Vec::from_iter(files), compare).into_iter().flatten().collect();
        let stems = old.changed_includes(new);
        let names = FxHashSet::from_iter(stems.iter().map(String::as_bytes));
        let is_changed_include = |statement: &[u8]| {
            words(statement).next() == Some(b"include")
                && words(&statement.to_ascii_lowercase()).any(|word| names.contains(word))
        };
        let is_includer = |texts: &SourceTexts| statements(texts).into_iter().any(is_changed_include);
        LayoutEdits { by_file, has_changed_include: has_file_with(driver, new, &names, &is_includer) }
    }

    /// Returns whether a source file has such an edit.
    pub(super) fn contains(&self, file: &SourceFile) -> bool {
        self.by_file.contains_key(&file.name)
    }

    /// Returns whether an edit may change the layout of an array that an unedited file of `program` declares.
    pub(super) fn reach_other_files(&self, driver: &Driver, program: &Program) -> bool {
        let mut names = FxHashSet::default();
        for influence in self.by_file.values().flatten() {
            match influence {
                Influence::Declaration => {}
                Influence::Name(name) => _ = names.insert(&name[..]),
                Influence::AnyFile => return true,
            }
        }
        let has_dependent_bounds = |texts: &SourceTexts| !bound_dependencies(texts).is_disjoint(&names);
        self.has_changed_include || has_file_with(driver, program, &names, &has_dependent_bounds)
    }
}

/// Returns the text of a file, which is empty if the file is absent or unreadable.
fn read(program: &Program, file: Option<&SourceFile>) -> SourceTexts {
    match file {
        Some(SourceFile { path, .. }) => SourceTexts::new(path, program.options.files.read(path).unwrap_or_default()),
        None => SourceTexts::new("", Vec::new()),
    }
}

/// Returns whether some file mentions one of the lower-case names and passes a test.
fn has_file_with(
    driver: &Driver,
    program: &Program,
    names: &FxHashSet<&[u8]>,
    test: &(dyn Fn(&SourceTexts) -> bool + Sync),
) -> bool {
    let is_match = |file: &SourceFile| {
        let texts = read(program, Some(file));
        words(&texts.root().bytes.to_ascii_lowercase()).any(|word| names.contains(word)) && test(&texts)
    };
    !names.is_empty() && driver.map(&program.files, is_match).contains(&true)
}

/// Returns the plain text of each statement in a file.
fn statements(texts: &SourceTexts) -> Vec<&[u8]> {
    texts.root().plain().items.iter().filter(|item| !item.is_comment).map(|item| &item.text[..]).collect()
}

/// Returns the influences of the statements that are in only one of two versions of a file.
fn changed_influences(old: &SourceTexts, new: &SourceTexts) -> FxHashSet<Influence> {
    if old.root().bytes == new.root().bytes {
        return FxHashSet::default();
    }
    let (old, new) = (statements(old), statements(new));
    let changes = differences(Algorithm::Myers, &old, &new).into_iter().filter(|change| change.tag() != DiffTag::Equal);
    let changed_statements = changes.flat_map(|change| old[change.old_range()].iter().chain(&new[change.new_range()]));
    changed_statements.filter_map(|statement| influence(statement)).collect()
}

/// Returns the names on which the lower bounds in a file may depend: the variables in bounds that have a colon, the
/// subroutines that use an argument in an allocation, and the generic names of a file with such a subroutine.
fn bound_dependencies(texts: &SourceTexts) -> FxHashSet<&[u8]> {
    let (mut variables, mut subroutines, mut generic_names) = (FxHashSet::default(), Vec::new(), Vec::new());
    // The name and the dummy arguments of the current subroutine.
    let mut header = Vec::new();
    for statement in statements(texts) {
        match Vec::from_iter(words(statement))[..] {
            [b"interface", name] => generic_names.push(name),
            [b"subroutine", ref names @ ..] | [b"pure" | b"recursive" | b"module", b"subroutine", ref names @ ..] => {
                header = names.to_vec();
            }
            _ => {}
        }
        let Some(influence @ (Influence::Declaration | Influence::AnyFile)) = influence(statement) else { continue };
        let (_, parenthesised) = split_parentheses(statement);
        if parenthesised.iter().any(|part| has_lower_bound(part)) {
            variables.extend(parenthesised.iter().flat_map(|part| words(part)));
        }
        if influence == Influence::AnyFile && words(statement).any(|word| header.contains(&word)) {
            subroutines.extend(header.first());
        }
    }
    generic_names.retain(|_| !subroutines.is_empty());
    variables.extend(subroutines.into_iter().chain(generic_names));
    variables
}

/// Returns whether a list of bounds has something before a colon.
fn has_lower_bound(bounds: &[u8]) -> bool {
    bounds.windows(2).any(|pair| pair[1] == b':' && !b"(,".contains(&pair[0]))
}

/// Classifies a statement by its plain text. Returns `None` if it cannot take part in a layout.
fn influence(statement: &[u8]) -> Option<Influence> {
    let (outline, _) = split_parentheses(statement);
    let outline = outline.trim_start_matches(|character: char| character.is_ascii_digit() || character == ' ');
    let action = outline.strip_prefix("if()").unwrap_or(outline);
    let first_word = String::from_utf8_lossy(words(action.as_bytes()).next()?);
    let last_name = |text: &str| words(text.as_bytes()).last().map(|name| Influence::Name(name.to_vec()));
    if let Some((target, value)) = action.split_once('=').filter(|(target, _)| !target.contains([' ', ':', '#'])) {
        return match target.ends_with("()") {
            true => value.starts_with('>').then_some(Influence::AnyFile),
            false => last_name(target),
        };
    }
    match &*first_word {
        "call" => last_name(action),
        "define" | "undef" | "parameter" | "enumerator" | "data" => Some(Influence::AnyFile),
        "integer" if action.contains('=') => Some(Influence::AnyFile),
        // A macro may stand for ALLOCATE.
        word if word.contains("alloc") && !word.starts_with("de") => Some(Influence::AnyFile),
        word if NEUTRAL_KEYWORDS.contains(&word) && !action.starts_with('#') => None,
        _ => Some(Influence::Declaration),
    }
}

/// Returns a statement with nothing between its outermost parentheses, and the texts that were between them.
fn split_parentheses(statement: &[u8]) -> (String, Vec<&[u8]>) {
    let (mut outline, mut parts, mut depth, mut start) = (String::new(), Vec::new(), 0, 0);
    for (offset, &byte) in statement.iter().enumerate() {
        if byte == b')' && depth > 0 {
            depth -= 1;
            parts.extend((depth == 0).then(|| &statement[start..offset]));
        }
        if depth == 0 {
            outline.push(char::from(byte));
            start = offset + 1;
        }
        depth += usize::from(byte == b'(');
    }
    (outline, parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statements_are_classified_by_their_influence_on_bounds() {
        let name = |name: &str| Some(Influence::Name(name.into()));
        for (expected, statements) in [
            (None, &["10 g%a(i,f(j))=b(i)", "if(k==1)a(k)=0", "if(k==1)then", "do i=1,n", "end do", "print*,a"][..]),
            (name("first"), &["g(1)%first=0", "if(a)first=f(1)", "call g%first(a,0)", "call first"]),
            (Some(Influence::Declaration), &["real a(n)", "real(8)::a(3)=0", "double precision a(n)", "#else"]),
            (Some(Influence::AnyFile), &["if(b)allocate(a(0:n))", "p(0:)=>a", "parameter(h=2)", "#define A(i)="]),
        ] {
            statements.iter().for_each(|text| assert_eq!(influence(text.as_bytes()), expected, "{text}"));
        }
    }

    #[test]
    fn lower_bounds_depend_on_variables_and_on_the_subroutines_that_allocate() {
        let text = "interface make\nend interface\nsubroutine make_1(a, n)\nreal, allocatable :: a(:)\nallocate(a(n))\n\
                    end\nsubroutine fill(b, m)\nreal :: b(m), c(low:3)\nb(k:m) = 0\nend\n";
        let texts = SourceTexts::new("a.f90", text.into());
        let names = bound_dependencies(&texts);
        let is_found = |name: &str| names.contains(name.as_bytes());
        assert_eq!(["make", "make_1", "low", "fill", "n", "k"].map(is_found), [true, true, true, false, false, false]);
    }
}
