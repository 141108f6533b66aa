//! Prints types, and the statements that define them (clause 7).

use super::Writer;
use crate::ast::declaration::*;
use crate::ast::expression::{ArgumentList, Expression};
use crate::ast::names::{Identifier, Name};
use crate::ast::statement::TypeSpecOrName;

impl Writer<'_> {
    /// Prints R703 declaration-type-spec.
    pub(super) fn type_spec(&mut self, spec: &TypeSpec) {
        match &spec.kind {
            TypeSpecKind::Intrinsic { base, kind, length } => self.intrinsic(*base, kind.as_ref(), length.as_ref()),
            TypeSpecKind::Derived(name, parameters) => self.named_type("type", name, parameters),
            TypeSpecKind::Class(name, parameters) => self.named_type("class", name, parameters),
            TypeSpecKind::ClassStar => self.put("class(*)"),
            TypeSpecKind::TypeStar => self.put("type(*)"),
            TypeSpecKind::TypeOfIntrinsic(intrinsic_type) => {
                self.keyword_and_item("type", &**intrinsic_type, Self::type_spec)
            }
            TypeSpecKind::TypeOf(value) => self.keyword_and_item("typeof", &**value, Self::expression),
            TypeSpecKind::ClassOf(value) => self.keyword_and_item("classof", &**value, Self::expression),
            TypeSpecKind::Generic(text) => self.name(*text),
            TypeSpecKind::Record(_) => {
                self.put("record ");
                self.structure_name(spec);
            }
            TypeSpecKind::Macro(name, arguments) => {
                self.identifier(name);
                self.optional_arguments(arguments);
            }
        }
    }

    /// Prints a statement whose text after the keyword was stored unchanged.
    pub(super) fn keyword_and_text(&mut self, keyword: &'static str, text: Name) {
        self.put(keyword);
        self.name(text);
    }

    /// Prints R702 type-spec, in which a derived type is written without `type(…)`.
    pub(super) fn bare_type_spec(&mut self, spec: &TypeSpec) {
        match &spec.kind {
            TypeSpecKind::Derived(name, parameters) => {
                self.identifier(name);
                self.optional_arguments(parameters);
            }
            TypeSpecKind::Intrinsic { .. }
            | TypeSpecKind::Class(..)
            | TypeSpecKind::ClassStar
            | TypeSpecKind::TypeStar
            | TypeSpecKind::TypeOfIntrinsic(_)
            | TypeSpecKind::TypeOf(_)
            | TypeSpecKind::ClassOf(_)
            | TypeSpecKind::Record(_)
            | TypeSpecKind::Generic(_)
            | TypeSpecKind::Macro(..) => self.type_spec(spec),
        }
    }

    fn named_type(&mut self, keyword: &str, name: &Identifier, parameters: &Option<ArgumentList>) {
        self.put(keyword);
        self.put("(");
        self.identifier(name);
        self.optional_arguments(parameters);
        self.put(")");
    }

    /// Prints the `/name/` of a DEC RECORD statement.
    pub(super) fn structure_name(&mut self, spec: &TypeSpec) {
        if let TypeSpecKind::Record(name) = &spec.kind {
            self.slashed_name(name);
        }
    }

    /// Prints R704 intrinsic-type-spec.
    fn intrinsic(&mut self, base: IntrinsicType, kind: Option<&KindSelector>, length: Option<&Length>) {
        self.put(base.keyword());
        match (length, kind) {
            (None, None) => {}
            (None, Some(KindSelector::Bytes(bytes))) => {
                self.put("*");
                self.number(bytes);
            }
            (length, kind) => {
                self.put("(");
                self.optional_after("len=", length, Self::length);
                if let Some(KindSelector::Kind(kind)) = kind {
                    self.put(if length.is_some() { ", kind=" } else { "kind=" });
                    self.expression(kind);
                }
                self.put(")");
            }
        }
    }

    /// Prints R701 type-param-value.
    pub(super) fn length(&mut self, length: &Length) {
        match length {
            Length::Expression(value) => self.expression(value),
            Length::Assumed => self.put("*"),
            Length::Deferred => self.put(":"),
        }
    }

    /// Prints R727 derived-type-stmt.
    pub(super) fn derived_type(&mut self, attributes: &[Attribute], name: &Identifier, parameters: &[Identifier]) {
        self.declaration_head("type", attributes);
        self.identifier(name);
        if !parameters.is_empty() {
            self.parenthesised_list(parameters, Self::identifier);
        }
    }

    /// Prints R1512 procedure-declaration-stmt, R741 proc-component-def-stmt.
    pub(super) fn procedure_declaration(
        &mut self,
        interface: &Option<TypeSpecOrName>,
        attributes: &[Attribute],
        entities: &[Entity],
    ) {
        self.put("procedure(");
        match interface {
            Some(TypeSpecOrName::Name(name)) => self.identifier(name),
            Some(TypeSpecOrName::Type(spec)) => self.type_spec(spec),
            None => {}
        }
        self.declaration_head(")", attributes);
        self.entities(entities);
    }

    /// Prints R749 type-bound-procedure-stmt.
    pub(super) fn type_bound_procedure(
        &mut self,
        interface: &Option<Identifier>,
        attributes: &[Attribute],
        bindings: &[Binding],
    ) {
        self.put("procedure");
        if let Some(interface) = interface {
            self.parenthesised_list([interface], Self::identifier);
        }
        self.declaration_head("", attributes);
        self.separated(bindings, Self::binding);
    }

    /// Prints R751 type-bound-generic-stmt, R1510 generic-stmt.
    pub(super) fn generic(&mut self, attributes: &[Attribute], spec: &GenericSpec, targets: &[Identifier]) {
        self.declaration_head("generic", attributes);
        self.generic_spec(spec);
        self.put(" => ");
        self.identifiers(targets);
    }

    /// Prints R760 enum-def-stmt.
    pub(super) fn enumeration(&mut self, attributes: &[Attribute], name: &Option<Identifier>) {
        match name {
            None => {
                self.put("enum");
                self.attributes(attributes);
            }
            Some(name) => {
                self.declaration_head("enum", attributes);
                self.identifier(name);
            }
        }
    }

    /// Prints the DEC statement STRUCTURE.
    pub(super) fn structure(&mut self, name: &Option<Identifier>, entities: &[Entity]) {
        self.put("structure");
        self.optional_after(" ", name.as_ref(), Self::slashed_name);
        if !entities.is_empty() {
            self.put(" ");
            self.entities(entities);
        }
    }

    fn binding(&mut self, binding: &Binding) {
        self.identifier(&binding.name);
        self.optional_after(" => ", binding.target.as_ref(), Self::identifier);
    }

    pub(super) fn enumerator(&mut self, (name, value): &(Identifier, Option<Expression>)) {
        self.identifier(name);
        self.optional_after(" = ", value.as_ref(), Self::expression);
    }
}
