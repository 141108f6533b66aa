//! Checks that the parser loses nothing: printing a tree ([`unparse`]) and parsing the text gives an equal tree.
//!
//! Both parses share one name table, so equal names have equal ids. The trees are compared by their `Debug` output,
//! without spans. A part that the parser drops would be missing from both trees. The two texts must therefore also
//! contain the same letters, except in operators and keywords with two spellings.

use std::path::{Path, PathBuf};

use camfort_project::workspace::{self, SourceOptions};
use camfort_source::{FormChoice, PrescanOptions, Span, prescan};
use camfort_syntax::parse::lexical::{ParseContext, ParsedStatements};
use camfort_syntax::parse::statement::statement;
use camfort_syntax::print::unparse;
use camfort_syntax::{NameTable, StatementKind, Tree, nesting};
use rayon::prelude::*;

use crate::common::{fortran_files, root};

/// Parses free-form text with the name table of another tree. A name on its own may be a macro.
fn parse_again(text: Vec<u8>, names: &NameTable) -> Tree {
    let options = PrescanOptions { form: FormChoice::Free, ..PrescanOptions::default() };
    let source = prescan("again.F90", text, &options);
    let cx = ParseContext::new(&source, ParsedStatements::All);
    cx.names.replace(names.clone());
    let statements = source.statements.iter().map(|logical| statement(&cx, logical)).collect();
    let names = cx.names.take();
    nesting::nest(source, statements, names)
}

/// The debug text of a value without its spans.
fn without_spans(value: &impl std::fmt::Debug) -> String {
    let text = format!("{value:?}");
    let mut out = String::with_capacity(text.len());
    let mut rest = text.as_str();
    while let Some((before, after)) = rest.split_once("Span { start: ") {
        out.push_str(before);
        rest = after.split_once(" }").map_or("", |(_, after)| after);
    }
    out + rest
}

/// Returns the sorted letters and digits of a statement, with one spelling for each operator and keyword. A part that
/// the parser drops is missing from this list.
fn letters(cooked: &[u8]) -> Vec<char> {
    let mut text: String = cooked.iter().map(|&byte| char::from(byte.to_ascii_lowercase())).collect();
    for spelling in [".lt.", ".le.", ".gt.", ".ge.", ".eq.", "==", ".ne.", "len=", "kind=", "rec=", "continue"] {
        text = text.replace(spelling, " ");
    }
    // A label may have leading zeros.
    let counts = |character: &char| character.is_ascii_alphanumeric() && *character != '0';
    let mut letters: Vec<char> = text.chars().filter(counts).collect();
    letters.sort_unstable();
    letters
}

/// Compares a file's tree with the tree of its printed text. Returns `None` if the file has unparsed statements.
fn round_trip(path: &Path) -> Option<Result<(), String>> {
    let bytes = std::fs::read(path).ok()?;
    let tree = workspace::parse(path, &bytes, &SourceOptions::default());
    let is_fully_parsed = !tree.statements.iter().any(|statement| matches!(statement.kind, StatementKind::Unparsed(_)));
    is_fully_parsed.then(|| difference(&tree).map_or(Ok(()), Err))
}

/// Returns the first difference between a tree and the tree of its printed text.
fn difference(tree: &Tree) -> Option<String> {
    let text = unparse(tree);
    let reparsed_tree = parse_again(text.clone(), &tree.names);
    let mut lines = text.split(|&byte| byte == b'\n');
    for (original, reparsed) in tree.statements.iter().zip(&reparsed_tree.statements) {
        let line = String::from_utf8_lossy(lines.next().unwrap_or_default()).into_owned();
        let (expected, actual) = (without_spans(original), without_spans(reparsed));
        if expected != actual {
            return Some(format!("{}: `{line}`\n    {expected}\n    {actual}", place(tree, original.span)));
        }
    }
    for (original, reparsed) in tree.source.statements.iter().zip(&reparsed_tree.source.statements) {
        let (original_text, unparsed) = (tree.source.text(original), reparsed_tree.source.text(reparsed));
        if letters(original_text) != letters(unparsed) {
            let texts = [original_text, unparsed].map(String::from_utf8_lossy);
            let change = format!("`{}` became `{}`", texts[0], texts[1]);
            if !NOT_KEPT.contains(&change.as_str()) {
                return Some(format!("{}: {change}", place(tree, original.span)));
            }
        }
    }
    let counts = (tree.statements.len(), reparsed_tree.statements.len());
    let nesting = |tree: &Tree| format!("{:?}{:?}", tree.constructs, tree.units);
    let has_same_nesting = counts.0 == counts.1 && nesting(tree) == nesting(&reparsed_tree);
    (!has_same_nesting).then(|| format!("{}: other nesting, {counts:?} statements", place(tree, Span::default())))
}

fn place(tree: &Tree, span: Span) -> String {
    let (path, start, _) = tree.source.texts.locate(span);
    format!("{}:{}", path.display(), start.line)
}

/// Tests all files, and returns the number that could be parsed completely.
fn all_round_trip(files: &[PathBuf]) -> usize {
    let results: Vec<_> = files.par_iter().filter_map(|path| round_trip(path)).collect();
    let failures: Vec<&String> = results.iter().filter_map(|result| result.as_ref().err()).take(20).collect();
    assert!(
        failures.is_empty(),
        "{} files differ, such as\n{}",
        results.iter().filter(|result| result.is_err()).count(),
        { failures.iter().map(|text| text.as_str()).collect::<Vec<_>>().join("\n") }
    );
    results.len()
}

#[test]
fn corpus_and_fixtures_round_trip() {
    for folder in ["corpus/examples", "tests/fixtures/front_end/parse", "tests/fixtures/infer/specifications"] {
        let files = fortran_files(&root().join(folder));
        assert!(files.len() >= 20, "{folder} holds {} files", files.len());
        assert_eq!(all_round_trip(&files), files.len(), "{folder}");
    }
}

/// The known differences, where the tree drops redundant text: the third label of a two-branch IF, the letters of
/// IMPLICIT UNDEFINED, the files of a PROGRAM statement, a label after THEN, and a macro before INTERFACE.
const NOT_KEPT: [&str; 9] = [
    "`if(x)10,20` became `if(x)10,20,10`",
    "`implicit undefined(a-z)` became `implicit none`",
    "`programmain(input,output,tape5=input)` became `program main`",
    "`if(a.gt.0)then10` became `if(a>0)then`",
    "`my_abstract interface` became `interface`",
    // The length after a macro moves to the entities, and a macro after an entity is skipped.
    "`wreal*8y(10),z(10)` became `wreal::y(10)*8,z(10)*8`",
    "`real,_allocatable::rain(:,:)_null` became `real,_allocatable::rain(:,:)`",
    "`real,_allocatable::snow(:,:)_null,ice(:)_null` became `real,_allocatable::snow(:,:),ice(:)`",
    "`integer,pointer::step null_init` became `integer,pointer::step`",
];

/// Tests each example of the grammar separately.
#[test]
fn grammar_round_trips() {
    let grammar: toml::Table =
        toml::from_str(include_str!("../../../grammar/fortran.toml")).expect("the list is valid TOML");
    let forms = grammar["statement"].as_array().expect("a list of tables");
    let mut differences = Vec::new();
    for form in forms {
        let (layout, margin, name) = match form.get("form").and_then(toml::Value::as_str) {
            Some("fixed") => (FormChoice::Fixed, "      ", "example.f"),
            Some("preprocessed") => (FormChoice::Free, "", "example.F90"),
            _ => (FormChoice::Free, "", "example.f90"),
        };
        for example in form["examples"].as_array().expect("a list of texts") {
            let text = format!("{margin}{}\n", example.as_str().unwrap_or_default());
            let options = PrescanOptions { form: layout, ..PrescanOptions::default() };
            let tree = nesting::parse(prescan(name, text.into_bytes(), &options));
            differences.extend(difference(&tree));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn a_quote_in_a_hollerith_constant_begins_no_text() {
    let options = PrescanOptions { form: FormChoice::Free, ..PrescanOptions::default() };
    let tree = nesting::parse(prescan("a.F90", b"TEXT(1h', n) :: s\n".to_vec(), &options));
    assert_eq!(String::from_utf8_lossy(&unparse(&tree)).trim().to_lowercase(), "text(1h', n) :: s");
}

#[test]
fn a_keyword_is_no_macro_in_front_of_a_subprogram() {
    let text = b"      contains\n     & elemental function f(s)\n";
    let options = PrescanOptions { form: FormChoice::Fixed, ..PrescanOptions::default() };
    assert_eq!(nesting::parse(prescan("a.F", text.to_vec(), &options)).unparsed_statements().count(), 1);
}

#[test]
fn a_macro_may_follow_the_prefix_module() {
    let text = b"module m\ninterface\nmodule KPP_REAL function f(a)\nend function\nend interface\nend\n";
    let tree = camfort_project::workspace::parse(std::path::Path::new("m.F90"), text, &Default::default());
    assert_eq!((tree.unparsed_statements().count(), tree.nesting_errors.len()), (0, 0));
}

#[test]
fn a_second_type_is_no_macro() {
    let text = b"pure integer HOST real function f(a)\nend function\n";
    let tree = camfort_project::workspace::parse(std::path::Path::new("f.F90"), text, &Default::default());
    assert_eq!(tree.unparsed_statements().count(), 1);
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;
    use crate::common::public_package;

    #[test]
    fn lapack_round_trips() {
        let files = public_package("lapack");
        assert_eq!(all_round_trip(&files), files.len());
    }
}
