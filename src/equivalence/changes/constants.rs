//! The types of terms, and the terms for literals and named constants.

use camfort_interpreter::program::{Declaration, Entity};
use camfort_semantics::flow::{canonical_symbol, selector_of};
use camfort_semantics::names::{
    DerivedTypeTable, ExpressionContext, ExpressionType, SymbolKind, TypeCategory, TypeKind, TypedEntity,
};
use camfort_syntax::*;

use super::declarations::{MAX_DECLARATION_DEPTH, typed_declaration};
use super::meaning::Declared;
use super::normaliser::Normaliser;
use super::types::named_components;
use crate::term::{Operator, Term, fingerprint};

impl<'m> Normaliser<'_, 'm> {
    pub(super) fn literal(&self, literal: &Literal) -> Term {
        let text = self.file.text(literal.text);
        let mut type_ = self.context().literal_type(literal).map(with_stated_kind);
        let (LiteralKind::Integer(_) | LiteralKind::Real | LiteralKind::Logical(_), Some(known)) =
            (&literal.kind, &mut type_)
        else {
            // The choice of quotation marks does not matter.
            let is_plain = literal.kind == LiteralKind::Character && text.starts_with(['\'', '"']);
            let contents = if is_plain { string_contents(text) } else { None };
            return Term::leaf(Operator::Literal(fingerprint(contents.ok_or(text))), type_);
        };

        let (number, kind) = text.split_once('_').unwrap_or((text, ""));
        let bytes = known.kind.bytes().or_else(|| imported_kind(self.context(), kind));
        known.kind = bytes.map_or(TypeKind::Unknown, TypeKind::Bytes);
        let operator = match (&literal.kind, bytes) {
            (&LiteralKind::Integer(Some(value)), Some(_)) => Operator::Integer(value),
            (&LiteralKind::Logical(value), Some(_)) => Operator::Logical(value),
            (LiteralKind::Real, Some(4 | 8)) if let Ok(value) = number.replace('d', "e").parse::<f64>() => {
                Operator::Real(value.to_bits())
            }
            (_, Some(_)) => Operator::Literal(fingerprint((without_final_zeros(number), bytes))),
            // The kind in `1.0_wp` could not be evaluated, so the declaration of `wp` takes its place.
            (_, None) => Operator::Literal(fingerprint((without_final_zeros(number), kind, self.named(kind)))),
        };
        Term::leaf(operator, type_)
    }

    /// Replaces the term for a reference such as `kind(1d0)` or `sizes(2)` by its value, if that is a known integer.
    pub(super) fn folded(&self, term: Term, reference: &Expression) -> Term {
        if term.complete_type().is_some_and(|type_| type_.category == TypeCategory::Integer)
            && let Some(value) = self.context().integer_constant(reference)
        {
            return Term::leaf(Operator::Integer(value), term.type_());
        }
        term
    }

    /// Returns the value of a named constant, if it is a scalar number or logical value of a known kind.
    pub(super) fn constant_value(&self, constant: Entity<'m>) -> Option<Term> {
        let (SymbolKind::Parameter(_), None) = (&constant.symbol().kind, &constant.symbol().shape) else { return None };
        let values = &self.meanings.constants;
        let key = (constant.file.id, constant.id);
        if let Some(known) = values.borrow().get(&key) {
            return known.clone();
        }

        // A value may name its own constant, as in `small = epsilon(small)`.
        values.borrow_mut().insert(key, None);
        let home = self.program().home(constant);
        if home.is_chosen_by_header() {
            return None;
        }
        let declaration = home.declaration();
        let [value] = declaration.values else { return None };
        let value = self.initial_value(home, declaration.statement?, value);
        values.borrow_mut().insert(key, value.clone());
        value
    }

    /// Returns the value that a scalar gets from an expression in one of its declaring statements.
    pub(crate) fn initial_value(&self, scalar: Entity<'m>, id: StatementId, value: &Expression) -> Option<Term> {
        if MAX_DECLARATION_DEPTH.is_exceeded_by(self.depth + 1) {
            return None;
        }
        let type_ = self.variable_type(scalar).filter(|type_| type_.kind != TypeKind::Unknown)?;
        let value = self.inside(scalar.file, id).expression(value);
        let categories = [type_.category, value.category()?];
        let is_convertible =
            categories.into_iter().all(TypeCategory::is_numeric) || categories == [TypeCategory::Logical; 2];
        (is_convertible && value.is_pure()).then(|| value.converted(type_))
    }

    /// Returns the intrinsic type of a designator, or of the result of a function that is not intrinsic.
    pub(super) fn reference_type(&self, reference: &Reference) -> Option<ExpressionType> {
        let type_ = self.context().declared_type(reference)?.intrinsic()?;
        if type_.kind != TypeKind::Unknown || type_.category == TypeCategory::Character {
            return Some(type_);
        }
        if reference.parts.len() == 1 {
            return self.variable_type(self.file.entity_at(self.id, reference)?);
        }

        let Some((component, owner)) = self.last_component(reference) else { return Some(type_) };
        let key = Declared::Component(owner.module.clone(), owner.identity().component(&component.name));
        Some(self.with_default_kind(type_, key, || {
            Some(self.definition(self.file, owner)?.own_component(&component.name)?.declaration)
        }))
    }

    /// Returns the intrinsic type of an entity.
    fn variable_type(&self, entity: Entity<'m>) -> Option<ExpressionType> {
        let type_ = entity.symbol().type_?.intrinsic()?;
        // An associate name has no declaration that could show a default kind.
        if type_.kind == TypeKind::Unknown
            && let Some((header, selector)) = selector_of(&entity.file.tree, &entity.file.names, entity.id)
            && let Some(designator) = forms::as_reference(selector)
            && !MAX_DECLARATION_DEPTH.is_exceeded_by(self.depth + 1)
        {
            return self.inside(entity.file, header).reference_type(designator).or(Some(type_));
        }
        Some(self.with_default_kind(type_, Declared::Entity(entity.file.id, entity.id, false), || {
            let home = self.program().home(Entity { id: canonical_symbol(&entity.file.names, entity.id), ..entity });
            let is_data = matches!(home.symbol().kind, SymbolKind::Variable | SymbolKind::Parameter(_));
            (is_data && !home.is_imported()).then(|| typed_declaration(home))
        }))
    }

    /// Fills in a default kind. Name resolution gives `real` and `real(wp)` the same type if `wp` is unknown, so the
    /// `declaration` must decide.
    fn with_default_kind(
        &self,
        type_: ExpressionType,
        key: Declared,
        declaration: impl FnOnce() -> Option<Declaration<'m>>,
    ) -> ExpressionType {
        if type_.kind != TypeKind::Unknown || type_.category == TypeCategory::Character {
            return type_;
        }
        let mut cache = self.meanings.has_default_kind.borrow_mut();
        let has_no_kind = |type_spec: &TypeSpec| matches!(type_spec.kind, TypeSpecKind::Intrinsic { kind: None, .. });
        let is_default = cache.entry(key).or_insert_with(|| {
            declaration().is_some_and(|found| found.length.is_none() && found.type_spec.is_none_or(has_no_kind))
        });
        if *is_default { ExpressionType { kind: TypeKind::Bytes(4), ..type_ } } else { type_ }
    }

    /// Returns the type of a reference to an intrinsic function.
    pub(super) fn intrinsic_type(&self, call: &Reference) -> Option<ExpressionType> {
        let expression = Expression { kind: ExpressionKind::Reference(call.clone()), span: call.span() };
        self.context().type_assuming(&expression, &|reference| self.reference_type(reference)).map(with_stated_kind)
    }

    /// Returns the component that ends a reference, with the type that declares it.
    fn last_component(&self, reference: &Reference) -> Option<(&'m TypedEntity, &'m DerivedTypeTable)> {
        named_components(self.file.entity_at(self.id, reference)?, reference).last()?
    }

    /// Returns whether a reference is to a whole allocatable variable or component.
    pub(crate) fn is_allocatable(&self, reference: &Reference) -> bool {
        match &reference.parts[..] {
            [.., last] if !last.lists.is_empty() => false,
            [_] => self.file.entity_at(self.id, reference).is_some_and(|variable| variable.symbol().is_allocatable),
            _ => self.last_component(reference).is_some_and(|(component, _)| component.attributes.allocatable),
        }
    }
}

/// Gives a default kind as 4 bytes, so that `real` agrees with `real(4)`.
fn with_stated_kind(type_: ExpressionType) -> ExpressionType {
    ExpressionType { kind: type_.kind.bytes().map_or(TypeKind::Unknown, TypeKind::Bytes), ..type_ }
}

/// Returns `2.` for `2.0`.
fn without_final_zeros(number: &str) -> &str {
    let is_fraction = number.contains('.') && !number.contains(char::is_alphabetic);
    if is_fraction { number.trim_end_matches('0') } else { number }
}

/// Returns the value of the `wp` in `1.0_wp`, if only literals name it. Name resolution then knows nothing of it, and
/// it must come from a USE without ONLY.
fn imported_kind(ExpressionContext { tree, resolved, statement }: ExpressionContext<'_>, name: &str) -> Option<i64> {
    if tree.names.get(name).is_some() {
        return None;
    }
    let modules = resolved.used_modules(resolved.scope_of(statement));
    let mut values = modules.iter().filter_map(|(module, _)| resolved.constant_in_module(module, name));
    let value = values.next()?;
    values.all(|other| other == value).then_some(value)
}
