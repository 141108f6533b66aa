//! The survey output with one row per array computation: its columns, and its CSV form. The rows of a source file are
//! written as soon as the file is surveyed, and are not retained.

use std::borrow::Cow;
use std::io::{self, Write};

use super::csv::line;
use crate::survey::partial::FileName;
use crate::survey::{ArrayRow, Assignment, Contiguity, FileSurvey, Position, Relation, Reuse, SpecificationClass};

/// An array computation with its location.
#[derive(Clone, Copy, Debug)]
pub struct ComputationRow<'a> {
    /// The package and path of the source file.
    pub file: &'a FileName,
    /// The assignment.
    pub assignment: &'a Assignment,
    /// The array whose reads flow to the assignment.
    pub array: &'a ArrayRow,
}

/// An output column: its name, and the function that extracts its value from a row.
pub type Column = (&'static str, ColumnValue);

/// The function that extracts a column's value from a row, with one variant per value type. The function returns `None`
/// for an unknown value.
#[derive(Clone, Copy)]
pub enum ColumnValue {
    /// A string.
    Text(for<'a> fn(ComputationRow<'a>) -> Option<&'a str>),
    /// A number.
    Number(fn(ComputationRow<'_>) -> Option<u32>),
    /// A Boolean.
    Flag(fn(ComputationRow<'_>) -> Option<bool>),
}

impl ComputationRow<'_> {
    /// Returns the class of the array's first specification, which is the lower bound if there are two bounds.
    fn specification(self) -> Option<SpecificationClass> {
        self.array.specifications.first().copied()
    }
}

/// The columns of the output that has one row per array computation.
pub const COLUMNS: [Column; 27] = [
    ("package", ColumnValue::Text(|row| Some(&row.file.package))),
    ("path", ColumnValue::Text(|row| Some(&row.file.path))),
    ("line", ColumnValue::Number(|row| Some(row.assignment.line))),
    ("column", ColumnValue::Number(|row| Some(row.assignment.column))),
    ("unit", ColumnValue::Text(|row| Some(&row.assignment.unit))),
    ("array", ColumnValue::Text(|row| Some(&row.array.array))),
    ("is_root", ColumnValue::Flag(|row| Some(row.assignment.is_root))),
    ("flow_length", ColumnValue::Number(|row| Some(row.assignment.flow_length))),
    ("arrays", ColumnValue::Number(|row| Some(row.assignment.arrays.len() as u32))),
    ("left", ColumnValue::Text(|row| Some(row.array.category.left.name()))),
    ("right", ColumnValue::Text(|row| Some(row.array.category.right.name()))),
    ("contiguity", ColumnValue::Text(|row| row.array.category.contiguity.map(Contiguity::name))),
    ("position", ColumnValue::Text(|row| row.array.category.position.map(Position::name))),
    ("reuse", ColumnValue::Text(|row| row.array.category.reuse.map(Reuse::name))),
    ("relation", ColumnValue::Text(|row| row.array.category.relation.map(Relation::name))),
    ("relativised", ColumnValue::Flag(|row| Some(row.array.category.relativised))),
    ("dimensions", ColumnValue::Number(|row| Some(row.array.dimensionality))),
    ("references", ColumnValue::Number(|row| Some(row.array.subscripts))),
    ("shape", ColumnValue::Text(|row| row.array.shape.as_deref())),
    ("outcome", ColumnValue::Text(|row| Some(row.array.outcome.name()))),
    ("bound", ColumnValue::Text(|row| Some(row.specification()?.bound.name()))),
    ("is_stencil", ColumnValue::Flag(|row| Some(row.specification()?.is_stencil))),
    ("read_once", ColumnValue::Flag(|row| Some(row.specification()?.read_once))),
    ("action", ColumnValue::Text(|row| Some(row.specification()?.action.name()))),
    ("nonpointed", ColumnValue::Flag(|row| Some(row.specification()?.has_hole))),
    ("products", ColumnValue::Number(|row| Some(row.specification()?.products))),
    ("sums", ColumnValue::Number(|row| Some(row.specification()?.sums))),
];

/// Returns the computations of a file, in source order.
pub fn computations<'a>(file: &'a FileName, survey: &'a FileSurvey) -> impl Iterator<Item = ComputationRow<'a>> {
    survey.assignments.iter().flat_map(move |assignment| {
        assignment.arrays.iter().map(move |array| ComputationRow { file, assignment, array })
    })
}

/// An output that receives one row per array computation, such as a CSV or Parquet file.
pub trait Rows {
    /// Writes the rows of one file.
    ///
    /// # Errors
    ///
    /// If writing fails.
    fn write(&mut self, file: &FileName, survey: &FileSurvey) -> io::Result<()>;

    /// Finishes the output.
    ///
    /// # Errors
    ///
    /// If writing fails.
    fn finish(&mut self) -> io::Result<()>;
}

/// Writes one row per array computation as comma-separated values, after a heading line.
pub struct CsvRows<W> {
    output: W,
}

impl<W: Write> CsvRows<W> {
    /// Writes the heading.
    ///
    /// # Errors
    ///
    /// If writing fails.
    pub fn new(mut output: W) -> io::Result<Self> {
        output.write_all(line(&COLUMNS.map(|(name, _)| name)).as_bytes())?;
        Ok(CsvRows { output })
    }
}

impl<W: Write> Rows for CsvRows<W> {
    fn write(&mut self, file: &FileName, survey: &FileSurvey) -> io::Result<()> {
        for row in computations(file, survey) {
            // An unknown value becomes an empty field.
            let fields = COLUMNS.map(|(_, value)| match value {
                ColumnValue::Text(text) => text(row).map(Cow::Borrowed).unwrap_or_default(),
                ColumnValue::Number(number) => number(row).map(|number| number.to_string().into()).unwrap_or_default(),
                ColumnValue::Flag(flag) => flag(row).map(|flag| flag.to_string().into()).unwrap_or_default(),
            });
            self.output.write_all(line(&fields.each_ref().map(|field| &**field)).as_bytes())?;
        }
        Ok(())
    }

    fn finish(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}
