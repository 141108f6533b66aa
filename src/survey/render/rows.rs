//! The survey output with one CSV row per array computation. The rows of a source file are written as soon as the file
//! is surveyed, and are not retained.

use std::io::{self, Write};

use super::csv::line;
use crate::partial::FileName;
use crate::{ArrayRow, Assignment, FileSurvey, SpecificationClass};

/// An array computation with its location.
#[derive(Clone, Copy)]
struct ComputationRow<'a> {
    file: &'a FileName,
    assignment: &'a Assignment,
    array: &'a ArrayRow,
}

impl ComputationRow<'_> {
    /// Returns the class of the array's first specification, which is the lower bound if there are two bounds.
    fn specification(self) -> Option<SpecificationClass> {
        self.array.specifications.first().copied()
    }
}

/// The name of a column, and the function that returns its field in a row, or `None` for an unknown value.
type Column = (&'static str, fn(ComputationRow<'_>) -> Option<String>);

const COLUMNS: [Column; 29] = [
    ("package", |row| Some(row.file.package.clone())),
    ("path", |row| Some(row.file.path.clone())),
    ("line", |row| Some(row.assignment.line.to_string())),
    ("column", |row| Some(row.assignment.column.to_string())),
    ("unit", |row| Some(row.assignment.unit.clone())),
    ("array", |row| Some(row.array.array.clone())),
    ("is_root", |row| Some(row.assignment.is_root.to_string())),
    ("flow_length", |row| Some(row.assignment.flow_length.to_string())),
    ("arrays", |row| Some(row.assignment.arrays.len().to_string())),
    ("left", |row| Some(row.array.category.left.name().to_owned())),
    ("right", |row| Some(row.array.category.right.name().to_owned())),
    ("contiguity", |row| Some(row.array.category.contiguity?.name().to_owned())),
    ("position", |row| Some(row.array.category.position?.name().to_owned())),
    ("reuse", |row| Some(row.array.category.reuse?.name().to_owned())),
    ("relation", |row| Some(row.array.category.relation?.name().to_owned())),
    ("relativised", |row| Some(row.array.category.relativised.to_string())),
    ("dimensions", |row| Some(row.array.dimensionality.to_string())),
    ("references", |row| Some(row.array.reference_count.to_string())),
    ("shape", |row| row.array.shape.clone()),
    ("outcome", |row| Some(row.array.outcome.name().to_owned())),
    ("bound", |row| Some(row.specification()?.bound.name().to_owned())),
    ("is_stencil", |row| Some(row.specification()?.is_stencil.to_string())),
    ("read_once", |row| Some(row.specification()?.read_once.to_string())),
    ("action", |row| Some(row.specification()?.action.name().to_owned())),
    ("nonpointed", |row| Some(row.specification()?.has_hole.to_string())),
    ("products", |row| Some(row.specification()?.products.to_string())),
    ("sums", |row| Some(row.specification()?.sums.to_string())),
    ("operator", |row| Some(row.array.operator.as_ref()?.0.clone())),
    ("order", |row| Some(row.array.operator.as_ref()?.1.to_string())),
];

/// Writes one row per array computation as comma-separated values, after a heading line. All methods fail if the output
/// does.
pub struct CsvRows(Box<dyn Write + Send>);

impl CsvRows {
    /// Writes the heading.
    pub fn new(output: impl Write + Send + 'static) -> io::Result<Self> {
        let mut output = Box::new(io::BufWriter::new(output));
        output.write_all(line(&COLUMNS.map(|(name, _)| name)).as_bytes())?;
        Ok(CsvRows(output))
    }

    /// Writes the rows of one file, in source order. An unknown value becomes an empty field.
    pub fn write(&mut self, file: &FileName, survey: &FileSurvey) -> io::Result<()> {
        for assignment in &survey.assignments {
            for array in &assignment.arrays {
                let fields =
                    COLUMNS.map(|(_, field)| field(ComputationRow { file, assignment, array }).unwrap_or_default());
                self.0.write_all(line(&fields.each_ref().map(String::as_str)).as_bytes())?;
            }
        }
        Ok(())
    }

    /// Writes the rows that are still buffered.
    pub fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}
