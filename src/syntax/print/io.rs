//! Prints input/output statements (clause 12 and extensions).

use super::Writer;
use crate::ast::input_output::{DEFINED_FILE_ITEMS, InputOutput, IoControl, IoOperation};

impl Writer<'_> {
    pub(super) fn input_output(&mut self, statement: &InputOutput) {
        let InputOutput { operation, is_parenthesised, control, items } = statement;
        self.put(operation.keywords());
        if *operation == IoOperation::DefineFile {
            return self.defined_files(statement);
        }
        if *is_parenthesised && !control.is_empty() {
            self.put(" ");
            self.parenthesised_list(control, Self::control);
        } else if !control.is_empty() {
            self.put(" ");
            self.separated(control, Self::control);
            self.put(if items.is_empty() { "" } else { "," });
        }
        if matches!(operation, IoOperation::BufferIn | IoOperation::BufferOut) {
            self.put(" ");
            self.parenthesised_list(items, Self::expression);
        } else if !items.is_empty() {
            self.put(" ");
            self.expressions(items);
        }
    }

    fn control(&mut self, control: &IoControl) {
        if let Some(keyword) = &control.keyword {
            self.identifier(keyword);
            self.put(if control.value.is_some() { "=" } else { "" });
        }
        control.value.iter().for_each(|value| self.expression(value));
    }

    /// Prints the DEC statement DEFINE FILE: each unit with its items.
    fn defined_files(&mut self, statement: &InputOutput) {
        for (position, (unit, items)) in
            statement.control.iter().zip(statement.items.chunks(DEFINED_FILE_ITEMS)).enumerate()
        {
            self.put(if position == 0 { " " } else { ", " });
            self.control(unit);
            self.parenthesised_list(items, Self::expression);
        }
    }
}
