//! Prints the headers and END statements of program units and their parts (clauses 14 and 15).

use super::Writer;
use crate::ast::declaration::{DummyArgument, GenericSpec, Prefix};
use crate::ast::expression::ArgumentList;
use crate::ast::names::Identifier;
use crate::ast::statement::{EndKind, Subprogram, Suffix};
use crate::nesting::unbalanced::end_text;

impl Writer<'_> {
    /// Prints R1417 submodule-stmt.
    pub(super) fn submodule(&mut self, name: &Identifier, ancestor: &Identifier, parent: &Option<Identifier>) {
        self.put("submodule (");
        self.identifier(ancestor);
        self.optional_after(":", parent.as_ref(), Self::identifier);
        self.keyword_and_name(")", name);
    }

    /// Prints R1503 interface-stmt.
    pub(super) fn interface(&mut self, is_abstract: bool, generic: &Option<GenericSpec>) {
        self.put(if is_abstract { "abstract interface" } else { "interface" });
        self.optional_after(" ", generic.as_ref(), Self::generic_spec);
    }

    /// Prints R1541 entry-stmt.
    pub(super) fn entry(&mut self, name: &Identifier, dummies: &[DummyArgument], suffix: &Suffix) {
        self.keyword_and_name("entry", name);
        self.dummies(dummies);
        self.suffix(suffix);
    }

    pub(super) fn end(&mut self, end_kind: Option<EndKind>, options: &Option<ArgumentList>, name: &Option<Identifier>) {
        let Some(end_kind) = end_kind else { return self.put("end") };
        self.put(&end_text(end_kind).to_ascii_lowercase());
        if end_kind == EndKind::Team {
            self.optional_arguments(options);
        }
        self.trailing_name(name);
    }

    /// Prints R1530 function-stmt, R1535 subroutine-stmt.
    pub(super) fn subprogram(&mut self, keyword: &str, subprogram: &Subprogram) {
        for prefix in &subprogram.prefixes {
            self.prefix(prefix);
            self.put(" ");
        }
        self.optional_before(" ", subprogram.result_type.as_ref(), Self::type_spec);
        self.keyword_and_name(keyword, &subprogram.name);
        if !subprogram.deferred_arguments.is_empty() {
            self.put("{");
            self.identifiers(&subprogram.deferred_arguments);
            self.put("}");
        }
        if let Some(length) = &subprogram.length {
            self.char_length(length);
        }
        self.dummies(&subprogram.dummies);
        self.suffix(&subprogram.suffix);
    }

    /// Prints R1527 prefix-spec.
    fn prefix(&mut self, prefix: &Prefix) {
        match prefix {
            Prefix::Elemental => self.put("elemental"),
            Prefix::Generic => self.put("generic"),
            Prefix::Impure => self.put("impure"),
            Prefix::Module => self.put("module"),
            Prefix::NonRecursive => self.put("non_recursive"),
            Prefix::Pure => self.put("pure"),
            Prefix::Recursive => self.put("recursive"),
            Prefix::Simple => self.put("simple"),
            Prefix::Cuda(targets) => {
                self.put("attributes");
                self.parenthesised_list(targets, |writer, target| writer.put(target.keyword()));
            }
            Prefix::Other(name, arguments) => {
                self.identifier(name);
                self.optional_arguments(arguments);
            }
        }
    }

    fn dummies(&mut self, dummies: &[DummyArgument]) {
        self.parenthesised_list(dummies, |writer, dummy| match dummy {
            DummyArgument::Name(name) => writer.identifier(name),
            DummyArgument::Star => writer.put("*"),
        });
    }

    /// Prints R1532 suffix.
    fn suffix(&mut self, suffix: &Suffix) {
        if let Some(result) = &suffix.result {
            self.keyword_and_item(" result", result, Self::identifier);
        }
        self.optional_after(" bind", suffix.bind.as_ref(), Self::argument_list);
    }
}
