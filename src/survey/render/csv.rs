//! Prints survey results as CSV. Each number has its own line, so any number can be selected by filtering lines.

use super::full::percent;
use super::outline::report_sections;
use crate::Study;

/// Renders survey results as CSV, with a heading line.
pub fn render(study: &Study) -> String {
    let mut text = line(&["package", "table", "row", "count", "whole", "percent"]);
    for (name, tables) in report_sections(study) {
        for (size, count) in tables.sizes.named_counts().into_iter().chain([("assignments", tables.assignments)]) {
            text += &line(&[name, "sizes", size, &count.to_string(), "", ""]);
        }
        let mut add_row = |table, row: &str, count: u64, total: u64| {
            text += &line(&[name, table, row, &count.to_string(), &total.to_string(), &percent(count, total)]);
        };
        for hypothesis in &tables.hypotheses {
            let row = format!("hypothesis {}", hypothesis.number);
            add_row("hypotheses", &row, hypothesis.count, tables.computations);
        }
        for table in &tables.tables {
            table.rows.iter().for_each(|row| add_row(table.id, &row.keys.join(" / "), row.count, table.total));
        }
    }
    text
}

/// Formats one line of CSV (RFC 4180).
pub fn line(fields: &[&str]) -> String {
    fields.iter().map(|field| cell(field)).collect::<Vec<_>>().join(",") + "\n"
}

/// Formats one field. Text that a spreadsheet would run as a formula, such as a malicious file name, is prefixed with
/// an apostrophe.
fn cell(field: &str) -> String {
    let is_formula = field.starts_with(['=', '+', '-', '@', '\t', '\r']);
    let text = if is_formula { format!("'{field}") } else { field.to_owned() };
    let needs_quotes = is_formula || text.contains([',', '"', '\n', '\r']);
    if needs_quotes { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_quoted_where_they_must_be() {
        assert_eq!(line(&["a", "(0,1)", "say \"x\""]), "a,\"(0,1)\",\"say \"\"x\"\"\"\n");
    }

    #[test]
    fn no_field_is_a_formula() {
        for name in ["=1+2.f90", "+1.f90", "-1.f90", "@SUM(A1).f90", "\t=1.f90", "\r=1.f90"] {
            assert_eq!(line(&[name, "a-1=2"]), format!("\"'{name}\",a-1=2\n"));
        }
    }
}
