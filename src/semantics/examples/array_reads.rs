//! Lists the array reads of a Fortran file, using only the front end.
//!
//! Run it with `cargo run -p camfort-semantics --example array_reads -- corpus/examples/heat_2d.f90`.

use std::error::Error;
use std::io::{self, Write};

use camfort_semantics::names::{self, ModuleIndex};
use camfort_semantics::values::accesses::{FileAccesses, OuterConstants};
use camfort_source::{PrescanOptions, prescan};
use camfort_syntax::nesting;

fn main() -> Result<(), Box<dyn Error>> {
    let path = std::env::args().nth(1).ok_or("usage: array_reads FILE")?;
    let bytes = std::fs::read(&path)?;
    let mut output = io::stdout().lock();
    for read in array_reads(&path, bytes) {
        writeln!(output, "{read}")?;
    }
    Ok(())
}

/// Returns the location and the text of each array read in a file.
fn array_reads(path: &str, bytes: Vec<u8>) -> Vec<String> {
    let tree = nesting::parse(prescan(path, bytes, &PrescanOptions::default()));
    // A program with several files would put the `names::summarise` of each file into the index.
    let resolved = names::resolve(&tree, &ModuleIndex::new([]));
    let file = FileAccesses::new(&tree, &resolved, OuterConstants::Folded);

    let mut reads = Vec::new();
    for access in tree.executable_units().into_iter().flat_map(|unit| &file.unit(unit).accesses) {
        if access.kind.may_read() && !access.subscripts.is_empty() {
            let (path, start, _) = tree.source.texts.locate(access.span);
            let text = String::from_utf8_lossy(tree.source.texts.bytes(access.span));
            reads.push(format!("{}:{}:{}: {text}", path.display(), start.line, start.column));
        }
    }
    reads
}

#[test]
fn array_reads_are_listed_but_not_writes_scalars_or_calls() {
    let source = "subroutine s(a, b, i)\nreal a(9), b(9)\nb(i) = a(i-1) + sin(x)\nend\n";
    assert_eq!(array_reads("s.f90", source.into()), ["s.f90:3:8: a(i-1)"]);
}
