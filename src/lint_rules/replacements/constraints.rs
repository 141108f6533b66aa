//! The constraints of the standard that a statement may violate when one of its names or subscripts changes.

use camfort_project::workspace::FileView;
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{PartClass, Resolved, Symbol, SymbolKind, SymbolType, TypedEntity};
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{
    DoControl, Expression, ExpressionKind, Intent, Reference, StatementId, StatementKind, Subprogram, Tree,
    declarative, intrinsics,
};

/// A statement of the original or the edited file.
pub(super) struct ResolvedStatement<'v> {
    tree: &'v Tree,
    resolved: &'v Resolved,
    id: StatementId,
}

impl<'v> ResolvedStatement<'v> {
    pub(super) fn new(view: &'v FileView<'_>, id: StatementId) -> Self {
        ResolvedStatement { tree: view.tree(), resolved: view.names(), id }
    }

    /// Describes a constraint that this statement may violate, and the original does not. The comparison cancels the
    /// doubts that come from incomplete knowledge, such as an unknown type.
    pub(super) fn new_violation(&self, original: &ResolvedStatement<'_>) -> Option<String> {
        let original_violations = original.violations();
        let violation = self.violations().into_iter().find(|violation| !original_violations.contains(violation));
        violation.or_else(|| self.specification_violation(original))
    }

    fn kind(&self) -> &'v StatementKind {
        &self.tree.statements[self.id].kind
    }

    fn references(&self) -> Vec<(&'v Reference, Access)> {
        let mut references = Vec::new();
        walk_references(&self.tree.names, self.kind(), &mut |reference, access| references.push((reference, access)));
        references
    }

    fn name(&self, reference: &Reference) -> &'v str {
        self.tree.names.text(reference.parts[0].name.name)
    }

    fn symbol(&self, reference: &Reference) -> Option<&'v Symbol> {
        let symbol = self.resolved.symbol_at(self.id, reference.parts[0].name.name)?;
        Some(self.resolved.symbol(canonical_symbol(self.resolved, symbol)))
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "only these statements constrain their operands further")]
    fn violations(&self) -> Vec<String> {
        let mut violations = Vec::new();
        let rank = |expression| self.resolved.rank(self.tree, self.id, expression);
        match self.kind().executed_statement() {
            StatementKind::Unparsed(_) => violations.push("it would not parse".to_owned()),
            StatementKind::Assignment { target, value } => {
                let target_expression =
                    Expression { kind: ExpressionKind::Reference(target.clone()), span: value.span };
                let ranks = self.resolved.rank(self.tree, self.id, &target_expression).zip(rank(value));
                if ranks.is_some_and(|(target, value)| value != 0 && value != target) {
                    violations.push("the two sides would differ in rank".to_owned());
                }
            }
            StatementKind::PointerAssignment { value, .. } => {
                let target = as_reference(value)
                    .filter(|target| !self.has_attribute(target, |symbol| symbol.is_target || symbol.is_pointer));
                violations.extend(target.map(|target| format!("'{}' is not a TARGET", self.name(target))));
            }
            _ => {}
        }
        for (reference, access) in self.references() {
            let faults = [self.use_violation(reference, access), self.argument_violation(reference)];
            violations.extend(faults.into_iter().flatten());
        }
        violations
    }

    /// Tests an attribute of a variable. The attributes of components are not examined.
    fn has_attribute(&self, reference: &Reference, predicate: impl Fn(&Symbol) -> bool) -> bool {
        reference.parts.len() > 1 || self.symbol(reference).is_some_and(predicate)
    }

    fn use_violation(&self, reference: &Reference, access: Access) -> Option<String> {
        let classes = self.resolved.classify(self.tree, self.id, reference);
        let has_wrong_rank = reference.parts.iter().zip(&classes).any(|(part, class)| {
            matches!((class, part.lists.first()), (PartClass::Array { rank }, Some(list))
                if list.items.len() != *rank as usize)
        });
        let has_attribute = match access {
            Access::Allocated | Access::Deallocated => {
                self.has_attribute(reference, |symbol| symbol.is_allocatable || symbol.is_pointer)
            }
            Access::PointerAssigned | Access::Nullified => self.has_attribute(reference, |symbol| symbol.is_pointer),
            _ => true,
        };
        let is_defined = access.may_define() && access != Access::Argument;
        let fault = if self.resolved.is_undeclared(self.id, reference.parts[0].name.name, &self.tree.names)
            && classes.first() != Some(&PartClass::Intrinsic)
        {
            "is not declared here"
        } else if has_wrong_rank {
            "has another rank"
        } else if !has_attribute {
            "is not ALLOCATABLE or a POINTER, as the statement requires"
        } else if is_defined && !self.is_definable(reference, access) {
            "must not be defined here"
        } else {
            return None;
        };
        Some(format!("'{}' {fault}", self.name(reference)))
    }

    /// Tests whether a variable may appear in a variable definition context (Fortran 2023, 19.6.7).
    fn is_definable(&self, reference: &Reference, access: Access) -> bool {
        let Some(symbol) = self.symbol(reference) else { return false };
        let is_target_of_pointer = matches!(access, Access::Assigned | Access::Input | Access::Argument)
            && (symbol.is_pointer || self.resolved.has_pointer_component(self.tree, self.id, reference));
        let is_read_only =
            symbol.intent == Some(Intent::In) || symbol.is_protected && symbol.declaration_span.is_none();
        let is_variable = match symbol.kind {
            SymbolKind::Variable => true,
            SymbolKind::AssociateName { statement, index, .. } => {
                let association = ResolvedStatement { id: statement, ..*self };
                let selector = association.kind().selectors().nth(index as usize).and_then(as_reference);
                selector.is_some_and(|selector| association.is_definable(selector, access))
            }
            _ => false,
        };
        is_variable
            && (!is_read_only || is_target_of_pointer)
            && !self.is_active_counter(reference)
            && !self.is_outside_pure_procedure(symbol)
    }

    /// Tests whether a reference is the variable of an enclosing DO loop.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only DO loops have counters")]
    fn is_active_counter(&self, reference: &Reference) -> bool {
        let (tree, name) = (self.tree, reference.parts[0].name.name);
        let construct_ids = tree.construct_ids_around(self.id);
        let headers = construct_ids.filter_map(|construct| tree.constructs[construct].headers.first());
        headers.filter(|&&header| header != self.id).any(|&header| match &tree.statements[header].kind {
            StatementKind::Do { control: DoControl::Counted { variable, .. }, .. } => {
                variable.parts[0].name.name == name
            }
            StatementKind::Do { control: DoControl::Concurrent(header), .. } => {
                header.controls.iter().any(|control| control.variable.name == name)
            }
            _ => false,
        })
    }

    /// Tests whether the statement is in a pure procedure that does not own a variable.
    fn is_outside_pure_procedure(&self, symbol: &Symbol) -> bool {
        let Some(unit) = self.tree.unit_of[self.id] else { return false };
        let procedure_scope = self.resolved.scope_of_unit(unit);
        let mut scopes = std::iter::successors(Some(symbol.scope), |&scope| self.resolved.parent_scope(scope));
        self.tree.subprogram(unit).is_some_and(Subprogram::is_pure)
            && (symbol.use_associated || symbol.in_common || !scopes.any(|scope| scope == procedure_scope))
    }

    /// Describes an actual argument that does not suit its dummy argument.
    fn argument_violation(&self, call: &Reference) -> Option<String> {
        let names = &self.tree.names;
        let symbol = if call.parts.len() == 1 { self.symbol(call) } else { None };
        let bound = self.resolved.binding_of(self.tree, self.id, call);
        let is_intrinsic = symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::Intrinsic));
        let is_generic = symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::Generic { .. }));
        let interface = symbol.and_then(|symbol| symbol.kind.interface());
        call.arguments().enumerate().find_map(|(position, argument)| {
            let value = argument.expression()?;
            let is_suitable = if let Some(interface) = interface {
                let dummy = interface.dummy_for(argument, position, names)?;
                self.suits_dummy(value, dummy, interface.is_elemental)
            } else if is_intrinsic {
                let (row, actual) = (intrinsics::procedure(self.name(call))?, as_reference(value)?);
                let dummy = argument.dummy_index(position, row.arguments.iter().map(|dummy| dummy.name), names)?;
                match (row.name, dummy) {
                    ("present", 0) => self.has_attribute(actual, |symbol| symbol.is_optional),
                    ("allocated", 0) | ("move_alloc", 0 | 1) => {
                        self.has_attribute(actual, |symbol| symbol.is_allocatable)
                    }
                    ("associated", 0) => self.has_attribute(actual, |symbol| symbol.is_pointer),
                    _ => row.arguments.get(dummy)?.intent == Intent::In || self.is_definable(actual, Access::Argument),
                }
            } else {
                // The specific procedure is unknown, so it may define any argument that the original could define.
                !(is_generic || bound.is_some())
                    || as_reference(value).is_some_and(|actual| self.is_definable(actual, Access::Argument))
            };
            let callee = names.text(call.parts.last()?.name.name);
            (!is_suitable).then(|| format!("argument {} of '{callee}' may not suit its dummy argument", position + 1))
        })
    }

    fn suits_dummy(&self, value: &Expression, dummy: &TypedEntity, is_elemental: bool) -> bool {
        let (actual, attributes) = (as_reference(value), dummy.attributes);
        let type_ = actual.and_then(|actual| self.resolved.type_of(self.tree, self.id, actual));
        let class = |type_: SymbolType| Some((type_.is_integer(), type_.is_real(), type_.bytes()?));
        let rank = self.resolved.rank(self.tree, self.id, value);
        let has_rank = rank.is_none_or(|rank| match &dummy.shape {
            None => rank == 0 || is_elemental,
            // By sequence association, an explicit shape accepts any array and any element.
            Some(shape) => {
                shape.rank == rank
                    || shape.is_explicit && (rank > 0 || actual.is_some_and(|actual| actual.as_name().is_none()))
            }
        });
        let is_defined = matches!(attributes.intent, Some(Intent::Out | Intent::InOut));
        let has_attribute =
            |predicate: fn(&Symbol) -> bool| actual.is_some_and(|actual| self.has_attribute(actual, predicate));
        type_.zip(dummy.type_).is_none_or(|(actual, dummy)| class(actual) == class(dummy))
            && has_rank
            && (!is_defined || actual.is_some_and(|actual| self.is_definable(actual, Access::Argument)))
            && (!attributes.allocatable || has_attribute(|symbol| symbol.is_allocatable))
            && (!attributes.pointer || has_attribute(|symbol| symbol.is_pointer))
    }

    /// Describes a new name in a declaration that may not be valid in a specification expression (10.1.11). The name
    /// must be declared earlier, and may be a variable only if it takes the place of one.
    fn specification_violation(&self, original: &ResolvedStatement<'_>) -> Option<String> {
        if !matches!(self.kind(), declarative!()) {
            return None;
        }
        let is_variable = |symbol: &Symbol| matches!(symbol.kind, SymbolKind::Variable);
        let count_variables = |statement: &ResolvedStatement<'_>| {
            statement.references().iter().filter(|(name, _)| statement.symbol(name).is_some_and(is_variable)).count()
        };
        let has_more_variables = count_variables(self) > count_variables(original);
        let old_names: Vec<&str> = original.references().iter().map(|(name, _)| original.name(name)).collect();
        let statement_scope = self.resolved.scope_of(self.id);
        self.references().into_iter().find_map(|(reference, _)| {
            let (name, symbol) = (self.name(reference), self.symbol(reference)?);
            let is_input = symbol.is_dummy && !symbol.is_optional && symbol.intent != Some(Intent::Out)
                || symbol.scope != statement_scope
                || symbol.use_associated
                || symbol.in_common;
            let is_later = symbol.declaration_span.is_some_and(|declaration| {
                !symbol.is_dummy
                    && self.tree.source.texts.is_in_root(declaration)
                    && declaration.start > reference.parts[0].name.span.start
            });
            let is_new = !old_names.contains(&name);
            (is_variable(symbol) && (has_more_variables || is_new && !is_input) || is_new && is_later)
                .then(|| format!("'{name}' may not be valid in this declaration"))
        })
    }
}
