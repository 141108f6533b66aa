//! Prints attributes and declared entities (clause 8).

use super::Writer;
use crate::ast::declaration::*;
use crate::ast::expression::Expression;

impl Writer<'_> {
    /// Prints the part of a declaration before its names: the keyword or type, the attributes, and `::`.
    pub(super) fn declaration_head(&mut self, keyword: &str, attributes: &[Attribute]) {
        self.put(keyword);
        self.attributes(attributes);
        self.put(" :: ");
    }

    pub(super) fn attributes(&mut self, attributes: &[Attribute]) {
        for attribute in attributes {
            self.put(", ");
            self.attribute(attribute);
        }
    }

    /// Prints an attribute (R802 attr-spec). The attribute of a DIMENSION or CODIMENSION statement has an empty shape,
    /// so only its keyword is printed.
    pub(super) fn attribute(&mut self, attribute: &Attribute) {
        match attribute {
            Attribute::Abstract => self.put("abstract"),
            Attribute::Allocatable => self.put("allocatable"),
            Attribute::Asynchronous => self.put("asynchronous"),
            Attribute::Automatic => self.put("automatic"),
            Attribute::Bind(arguments) => {
                self.put("bind");
                self.argument_list(arguments);
            }
            Attribute::Codimension(coshape) => {
                self.put("codimension");
                if !coshape.dimensions.is_empty() {
                    self.coshape(coshape);
                }
            }
            Attribute::Cuda(memory) => self.put(memory.keyword()),
            Attribute::Contiguous => self.put("contiguous"),
            Attribute::Deferred => self.put("deferred"),
            Attribute::Dimension(shape) => {
                self.put("dimension");
                if shape.is_assumed_rank || !shape.dimensions.is_empty() {
                    self.shape(shape);
                }
            }
            Attribute::Extends(parent) => self.keyword_and_item("extends", parent, Self::identifier),
            Attribute::External => self.put("external"),
            Attribute::Intent(Intent::In) => self.put("intent(in)"),
            Attribute::Intent(Intent::Out) => self.put("intent(out)"),
            Attribute::Intent(Intent::InOut) => self.put("intent(inout)"),
            Attribute::Intrinsic => self.put("intrinsic"),
            Attribute::Kind => self.put("kind"),
            Attribute::Len => self.put("len"),
            Attribute::NonOverridable => self.put("non_overridable"),
            Attribute::NoPass => self.put("nopass"),
            Attribute::Optional => self.put("optional"),
            Attribute::Parameter => self.put("parameter"),
            Attribute::Pass(argument) => {
                self.put("pass");
                if let Some(argument) = argument {
                    self.parenthesised_list([argument], Self::identifier);
                }
            }
            Attribute::Pointer => self.put("pointer"),
            Attribute::Private => self.put("private"),
            Attribute::Protected => self.put("protected"),
            Attribute::Public => self.put("public"),
            Attribute::Rank(rank) => self.keyword_and_item("rank", &**rank, Self::expression),
            Attribute::Save => self.put("save"),
            Attribute::Sequence => self.put("sequence"),
            Attribute::Static => self.put("static"),
            Attribute::Target => self.put("target"),
            Attribute::Value => self.put("value"),
            Attribute::Volatile => self.put("volatile"),
            Attribute::Macro(name, arguments) => {
                self.identifier(name);
                self.optional_arguments(arguments);
            }
        }
    }

    pub(super) fn shape(&mut self, shape: &ArraySpec) {
        match shape.is_assumed_rank {
            true => self.put("(..)"),
            false => self.parenthesised_list(&shape.dimensions, Self::dimension),
        }
    }

    pub(super) fn coshape(&mut self, coshape: &Coshape) {
        self.put("[");
        self.separated(&coshape.dimensions, Self::dimension);
        self.put("]");
    }

    fn dimension(&mut self, dimension: &DimensionSpec) {
        match dimension {
            DimensionSpec::Explicit(first, last) => {
                self.optional_before(":", first.as_ref(), Self::expression);
                self.expression(last);
            }
            DimensionSpec::Colon(first) => {
                first.iter().for_each(|first| self.expression(first));
                self.put(":");
            }
            DimensionSpec::Star(first) => {
                self.optional_before(":", first.as_ref(), Self::expression);
                self.put("*");
            }
        }
    }

    pub(super) fn entities(&mut self, entities: &[Entity]) {
        self.separated(entities, Self::entity);
    }

    /// Prints R803 entity-decl.
    pub(super) fn entity(&mut self, entity: &Entity) {
        self.identifier(&entity.name);
        entity.shape.iter().for_each(|shape| self.shape(shape));
        entity.coshape.iter().for_each(|coshape| self.coshape(coshape));
        if let Some(length) = &entity.length {
            self.char_length(length);
        }
        match entity.initial.as_deref() {
            Some(Initializer::Value(value)) => {
                self.put(" = ");
                self.expression(value);
            }
            Some(Initializer::Pointer(target)) => {
                self.put(" => ");
                self.expression(target);
            }
            Some(Initializer::Slashes(values)) => self.values(values),
            None => {}
        }
    }

    /// Prints `*` and a character length (R723). A length other than an integer literal is put in parentheses.
    pub(super) fn char_length(&mut self, length: &Length) {
        self.put("*");
        match length {
            Length::Expression(value) if is_number(value) => self.expression(value),
            Length::Expression(_) | Length::Assumed | Length::Deferred => {
                self.parenthesised_list([length], Self::length)
            }
        }
    }

    /// Prints a list of values between slashes, as in a DATA statement.
    pub(super) fn values(&mut self, values: &[Expression]) {
        self.put(" / ");
        self.expressions(values);
        self.put(" /");
    }

    /// Prints R1508 generic-spec.
    pub(super) fn generic_spec(&mut self, spec: &GenericSpec) {
        match spec {
            GenericSpec::Name(name) | GenericSpec::DefinedIo(name) => self.identifier(name),
            GenericSpec::Operator(operator) => self.keyword_and_item("operator", operator, Self::identifier),
            GenericSpec::Assignment(_) => self.put("assignment(=)"),
        }
    }
}

fn is_number(value: &Expression) -> bool {
    use crate::ast::expression::{ExpressionKind, LiteralKind};
    matches!(&value.kind, ExpressionKind::Literal(literal) if matches!(literal.kind, LiteralKind::Integer(_)))
}
