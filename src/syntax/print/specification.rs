//! Prints specification statements (clauses 8 and 14).

use super::Writer;
use crate::ast::declaration::*;
use crate::ast::expression::Expression;
use crate::ast::names::Identifier;
use crate::ast::statement::{ImplicitRule, TypeDeclaration};

impl Writer<'_> {
    /// Prints R801 type-declaration-stmt.
    pub(super) fn type_declaration(&mut self, declaration: &TypeDeclaration) {
        self.type_spec(&declaration.type_spec);
        match declaration.type_spec.is_record() {
            true => self.put(" "),
            false => self.declaration_head("", &declaration.attributes),
        }
        self.entities(&declaration.entities);
    }

    /// Prints a DEC RECORD statement that names several structures.
    pub(super) fn records(&mut self, declarations: &[TypeDeclaration]) {
        self.put("record ");
        self.separated(declarations, |writer, declaration| {
            writer.structure_name(&declaration.type_spec);
            writer.put(" ");
            writer.entities(&declaration.entities);
        });
    }

    /// Prints an attribute statement (R827 access-stmt to R862 volatile-stmt).
    pub(super) fn attribute_statement(
        &mut self,
        attribute: &Attribute,
        entities: &[Entity],
        blocks: &[Identifier],
        generics: &[GenericSpec],
    ) {
        if matches!(attribute, Attribute::Cuda(_) | Attribute::Macro(..)) {
            self.keyword_and_item("attributes", attribute, Self::attribute);
        } else {
            self.attribute(attribute);
        }
        if !(entities.is_empty() && blocks.is_empty() && generics.is_empty()) {
            self.put(" :: ");
        }
        self.entities(entities);
        self.put(if entities.is_empty() || blocks.is_empty() { "" } else { ", " });
        self.separated(blocks, Self::slashed_name);
        self.put(if entities.is_empty() || generics.is_empty() { "" } else { ", " });
        self.separated(generics, Self::generic_spec);
    }

    /// Prints R851 parameter-stmt.
    pub(super) fn parameters(&mut self, constants: &[(Identifier, Expression)]) {
        self.put("parameter ");
        self.parenthesised_list(constants, |writer, (name, value)| {
            writer.identifier(name);
            writer.put(" = ");
            writer.expression(value);
        });
    }

    /// Prints R837 data-stmt.
    pub(super) fn data(&mut self, sets: &[DataSet]) {
        self.put("data ");
        self.separated(sets, |writer, set| {
            writer.expressions(&set.objects);
            writer.values(&set.values);
        });
    }

    pub(super) fn cray_pointers(&mut self, pointers: &[CrayPointer]) {
        self.put("pointer ");
        self.separated(pointers, |writer, pointer| {
            writer.put("(");
            writer.identifier(&pointer.pointer);
            writer.put(", ");
            writer.entity(&pointer.pointee);
            writer.put(")");
        });
    }

    /// Prints R1409 use-stmt.
    pub(super) fn use_statement(
        &mut self,
        nature: &Option<Identifier>,
        module: &Identifier,
        has_only: bool,
        items: &[UseItem],
    ) {
        self.put("use");
        if let Some(nature) = nature {
            self.put(", ");
            self.identifier(nature);
            self.put(" ::");
        }
        self.put(" ");
        self.identifier(module);
        self.put(if has_only {
            ", only: "
        } else if items.is_empty() {
            ""
        } else {
            ", "
        });
        self.separated(items, |writer, item| {
            writer.generic_spec(&item.local);
            writer.optional_after(" => ", item.remote.as_ref(), Self::generic_spec);
        });
    }

    /// Prints R867 import-stmt.
    pub(super) fn import(&mut self, mode: &Option<Identifier>, names: &[Identifier]) {
        self.put("import");
        self.optional_after(", ", mode.as_ref(), Self::identifier);
        self.put(match (mode, names.is_empty()) {
            (_, true) => "",
            (Some(_), false) => ": ",
            (None, false) => " :: ",
        });
        self.identifiers(names);
    }

    /// Prints R863 implicit-stmt.
    pub(super) fn implicit(&mut self, rule: &ImplicitRule) {
        match rule {
            ImplicitRule::None(specifiers) => {
                self.put("implicit none");
                if !specifiers.is_empty() {
                    self.put(" ");
                    self.parenthesised_list(specifiers, Self::identifier);
                }
            }
            ImplicitRule::Types(types) => {
                self.put("implicit ");
                self.separated(types, |writer, (spec, letters)| {
                    writer.type_spec(spec);
                    writer.put(" ");
                    writer.parenthesised_list(letters, Self::letter_range);
                });
            }
        }
    }

    fn letter_range(&mut self, (first, last): &(u8, u8)) {
        self.output.push(*first);
        if first != last {
            self.output.extend([b'-', *last]);
        }
    }

    /// Prints R873 common-stmt, R868 namelist-stmt.
    pub(super) fn groups(&mut self, keyword: &str, groups: &[NamedGroup]) {
        self.put(keyword);
        for group in groups {
            self.put(" /");
            group.name.iter().for_each(|name| self.identifier(name));
            self.put("/ ");
            self.entities(&group.entities);
        }
    }
}
