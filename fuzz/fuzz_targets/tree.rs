//! Parses arbitrary bytes in both source forms. The lowest bit of the first byte selects preprocessing. Every statement
//! must lie inside its file, and parsed statements must survive being printed and parsed again.

#![no_main]

use std::path::Path;

use camfort_project::workspace::{self, SourceOptions};
use camfort_semantics::names::{self, ModuleIndex};
use camfort_source::{FormChoice, PrescanOptions, prescan};
use camfort_syntax::directives::Directives;
use camfort_syntax::print::unparse;
use camfort_syntax::{Tree, nesting};
use libfuzzer_sys::fuzz_target;

/// Keywords that begin template statements only in free form.
const TEMPLATE_WORDS: [&[u8]; 5] = [b"require", b"instantiate", b"deferred", b"template", b"generic"];

fuzz_target!(|bytes: &[u8]| {
    let path = Path::new(if bytes.first().is_some_and(|first| first % 2 == 1) { "x.F90" } else { "x.f90" });
    // In fixed form, `require :: x` declares x with a macro as its type. In free form, it is a template statement.
    let text = bytes.to_ascii_lowercase();
    let has_template_word = TEMPLATE_WORDS.iter().any(|word| text.windows(word.len()).any(|window| window == *word));
    for form in [FormChoice::Free, FormChoice::Fixed] {
        let options = SourceOptions { form, ..SourceOptions::default() };
        let tree = workspace::parse(path, bytes, &options);
        names::resolve(&tree, &ModuleIndex::new(Vec::new()));
        let size = tree.source.texts.all().iter().map(|text| text.bytes.len() + 1).sum::<usize>() as u32;
        for statement in &tree.statements {
            assert!(statement.span.start <= statement.span.end && statement.span.end <= size, "{statement:?}");
        }
        let directives = Directives::parse(&tree);
        for directive in &directives.all {
            assert!(directive.span.start <= directive.span.end && directive.span.end <= size, "{directive:?}");
        }
        for region in &directives.regions {
            let statements = &region.statements;
            assert!(statements.start <= statements.end && statements.end <= tree.statements.next_idx(), "{region:?}");
        }
        if form == FormChoice::Free || !has_template_word {
            survives(&tree);
        }
    }
});

/// Asserts that printing the parsed statements, parsing that text and printing it again gives the same text.
fn survives(tree: &Tree) {
    let text = unparse(tree);
    // On the second parse, a predefined macro would be expanded, `/*` would begin a comment, and `#` a directive.
    if text.windows(2).any(|pair| pair == b"__" || pair == b"/*") || text.contains(&b'#') {
        return;
    }
    let printed_lines = lines(&text);
    let options = PrescanOptions { form: FormChoice::Free, ..PrescanOptions::default() };
    // Add a blank, so that a carriage return at the end of a Hollerith constant is not read as a line ending.
    let terminate = |line: &&[u8]| [*line, if line.ends_with(b"\r") { b" \n" } else { b"\n" }].concat();
    let source: Vec<u8> = printed_lines.iter().flat_map(terminate).collect();
    let reprinted_text = unparse(&nesting::parse(prescan("again.F90", source, &options)));
    let read = lines(&reprinted_text);
    // The nesting may differ, and with it the indentation after a label.
    let are_different = |(printed_line, reprinted_line): &(&&[u8], &&[u8])| {
        !printed_line.iter().filter(is_ink).eq(reprinted_line.iter().filter(is_ink))
    };
    if let Some((printed_line, reprinted_line)) = printed_lines.iter().zip(&read).find(are_different) {
        panic!("'{}' became '{}'", String::from_utf8_lossy(printed_line), String::from_utf8_lossy(reprinted_line));
    }
    assert_eq!(printed_lines.len(), read.len(), "statements were lost");
}

/// Returns the lines of a printed tree without indentation, omitting the statements that were not parsed.
fn lines(text: &[u8]) -> Vec<&[u8]> {
    let is_unparsed = |line: &&[u8]| line.windows(16).any(|window| window == b"! Not understood");
    text.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii_start).filter(|line| !is_unparsed(line)).collect()
}

/// Returns whether a byte is not white space. Trailing white space is not compared, even in a Hollerith constant.
fn is_ink(byte: &&u8) -> bool {
    !b" \t\x0b\x0c\r\0\x1a".contains(byte)
}
