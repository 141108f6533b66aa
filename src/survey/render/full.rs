//! Prints survey results as human-readable text.

use std::fmt::Write;

use camfort_diagnostics::counts::with_thousands_separators;

use super::outline::report_sections;
use super::tables::{SHAPES_TABLE, StudyTables, Table, percentage};
use crate::Study;

/// The number of most frequent stencils that a summary lists.
const SHAPES_IN_SUMMARY: usize = 5;

/// Renders the sizes and hypotheses of each package, and the tables for all packages together.
pub fn tables(study: &Study) -> String {
    let sections = report_sections(study);
    let mut text = sizes_text(&sections) + "\n" + &hypotheses_text(&sections);
    if let Some((name, tables)) = sections.last() {
        if sections.len() > 1 {
            let _ = write!(text, "\n== {name} ==\n");
        }
        for table in &tables.tables {
            text.push('\n');
            text.push_str(&table_text(table));
        }
    }
    text
}

/// Formats a line for each package, and then the main results for all packages together.
pub fn summary(study: &Study) -> String {
    let sections = &report_sections(study);
    let mut grid =
        TextGrid::new(&["Package", "files", "lines of code", "array computations", "% that infer can specify"]);
    for (name, tables) in sections {
        let counts = [tables.sizes.files, tables.sizes.physical_lines, tables.computations];
        let cells = [(*name).to_owned()].into_iter().chain(counts.map(with_thousands_separators));
        grid.rows.push(cells.chain([percent(tables.specified_count(), tables.computations)]).collect());
    }
    let mut text = grid.text(1);
    let Some((_, total)) = sections.last() else { return text };
    let line = |count, label: &str| format!("  {:>6} %  {label}\n", percent(count, total.computations));
    text += "\nShare of the array computations in which\n";
    text.extend(total.hypotheses.iter().map(|hypothesis| line(hypothesis.count, hypothesis.statement)));
    text += "\nMost frequent offsets that are read (* is any index)\n";
    let shapes = total.tables.iter().filter(|table| table.id == SHAPES_TABLE).flat_map(|table| &table.rows);
    let shapes = shapes.filter(|row| row.count > 0 && !row.is_rest && row.phrase.is_empty()).take(SHAPES_IN_SUMMARY);
    text.extend(shapes.map(|row| line(row.count, &row.keys.join(" "))));
    text + "\n--tables prints all tables\n"
}

/// Formats the table of file, line and statement counts (the paper's Table 1).
fn sizes_text(sections: &[(&str, StudyTables)]) -> String {
    let mut grid =
        TextGrid::new(&["Package", "files", "understood", "physical lines", "understood", "raw lines", "understood"]);
    for (name, tables) in sections {
        let numbers =
            tables.sizes.named_counts().into_iter().take(6).map(|(_, number)| with_thousands_separators(number));
        grid.rows.push([(*name).to_owned()].into_iter().chain(numbers).collect());
    }
    format!("Size of the input (the 'understood' columns count only files that were fully parsed)\n\n{}", grid.text(1))
}

fn hypotheses_text(sections: &[(&str, StudyTables)]) -> String {
    let mut text = "Hypotheses (number and percentage of array computations)\n\n".to_owned();
    let mut grid = TextGrid::new(&["Package", "computations"]);
    for hypothesis in sections.iter().take(1).flat_map(|(_, tables)| &tables.hypotheses) {
        let _ = writeln!(text, "  H{}  {}", hypothesis.number, hypothesis.statement);
        grid.rows[0].extend([format!("H{}", hypothesis.number), "%".to_owned()]);
    }
    text.push('\n');
    for (name, tables) in sections {
        let mut cells = vec![(*name).to_owned(), with_thousands_separators(tables.computations)];
        for hypothesis in &tables.hypotheses {
            cells.extend([with_thousands_separators(hypothesis.count), percent(hypothesis.count, tables.computations)]);
        }
        grid.rows.push(cells);
    }
    text + &grid.text(1)
}

fn table_text(table: &Table) -> String {
    let mut grid = TextGrid::new(&table.columns);
    grid.rows[0].extend([table.whole.name(), "%", ""].map(str::to_owned));
    let mut last = vec![String::new(); table.columns.len()];
    last[0] = "total".to_owned();
    let rows = table.rows.iter().map(|row| (row.keys.clone(), row.count, row.phrase));
    for (mut cells, count, phrase) in rows.chain([(last, table.total, "")]) {
        cells.extend([with_thousands_separators(count), percent(count, table.total), phrase.to_owned()]);
        grid.rows.push(cells);
    }
    format!("{}\n\n{}", table.title, grid.text(table.columns.len()))
}

/// Formats `count` as a percentage of `total`, with two decimals.
pub(super) fn percent(count: u64, total: u64) -> String {
    format!("{:.2}", percentage(count, total))
}

/// A text table whose columns are as wide as their widest cell.
struct TextGrid {
    rows: Vec<Vec<String>>,
}

impl TextGrid {
    fn new(columns: &[&str]) -> Self {
        TextGrid { rows: vec![columns.iter().map(|&column| column.to_owned()).collect()] }
    }

    /// Formats the grid. The first `left_aligned` columns are left-aligned, as is a last column without a heading.
    /// The others are right-aligned.
    fn text(&self, left_aligned: usize) -> String {
        let heading = &self.rows[0];
        let width_of = |column: usize| self.rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
        let widths: Vec<usize> = (0..heading.len()).map(width_of).collect();
        let mut text = String::new();
        for row in &self.rows {
            let mut line = String::from(" ");
            for (column, (cell, &width)) in row.iter().zip(&widths).enumerate() {
                let _ = match column < left_aligned || heading[column].is_empty() {
                    true => write!(line, " {cell:<width$} "),
                    false => write!(line, " {cell:>width$} "),
                };
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated() {
        assert_eq!(with_thousands_separators(0), "0");
        assert_eq!(with_thousands_separators(999), "999");
        assert_eq!(with_thousands_separators(1_234_567), "1,234,567");
    }
}
