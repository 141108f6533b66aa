//! Prints the computations of a file for `camfort-rs debug computations FILE`.

use std::fmt::Write;

use camfort_syntax::Tree;

use super::Computation;

/// Formats each root with the offsets of its reads, array by array.
pub fn dump(tree: &Tree, computations: &[Computation]) -> String {
    let mut text = String::new();
    // Writing to a string does not fail.
    let _ = write_computations(&mut text, tree, computations);
    text
}

fn write_computations(text: &mut String, tree: &Tree, computations: &[Computation]) -> std::fmt::Result {
    for computation in computations {
        let (_, start, _) = tree.source.texts.locate(tree.statements[computation.statement].span);
        let unit = tree.unit_path(computation.unit);
        writeln!(text, "{}:{} {} in {unit}", start.line, start.column, computation.left.kind)?;
        for array in &computation.arrays {
            match array {
                Ok(access) => {
                    let once_suffix = if access.read_once { " once" } else { "" };
                    writeln!(text, "  {} ({}{once_suffix}):", access.spelling, access.kind)?;
                    for read in &access.reads {
                        let (_, location, _) = tree.source.texts.locate(read.span);
                        let offset_text = |offset: &Option<i64>| offset.map_or("*".to_owned(), |code| code.to_string());
                        let offsets: Vec<String> = read.offsets.iter().map(offset_text).collect();
                        writeln!(text, "    ({}) at {}:{}", offsets.join(", "), location.line, location.column)?;
                    }
                }
                Err(undescribed) => {
                    let (_, location, _) = tree.source.texts.locate(undescribed.span);
                    let reason = undescribed.reason.name();
                    writeln!(text, "  {}: {reason} at {}:{}", undescribed.spelling, location.line, location.column)?;
                }
            }
        }
    }
    Ok(())
}
