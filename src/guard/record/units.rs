//! Extracts the units of an analysed file, with their arrays and uses.

#![deny(clippy::wildcard_enum_match_arm)]

use std::cell::LazyCell;
use std::sync::Arc;

use camfort_diagnostics::fingerprint::fnv1a;
use camfort_diagnostics::paths;
use camfort_project::program::definitions::Definitions;
use camfort_project::program::effects::CalleeEffects;
use camfort_project::workspace::FileView;
use camfort_semantics::code::Code;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::names::{BaseType, Bounds, Resolved, ScopeId, ScopeKind, Symbol, SymbolKind, SymbolType};
use camfort_source::Span;
use camfort_syntax::forms::as_reference;
use camfort_syntax::visit::walk_expressions;
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};

use super::blocks::BlockFinder;
use super::callees::{dummies, public_path};
use super::collect::{IndexEvaluator, UseCollector};
use super::definitions::integer_definitions;
use super::directives::add_directives;
use super::file::FileRecorder;
use super::footprints::{UnitValues, comparison_context};
use super::heads::{opens_loop, statement_head};
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, designators_in_list, designators_in_sum, sum_of};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, DeclarationKind, IntegerDefinition, StatementSnapshot, UnitSnapshot, collect_exact,
};

/// Records the program units of a file. `definitions` is an index of its project.
pub(super) fn record_units(view: &FileView<'_>, definitions: &Definitions) -> Vec<UnitSnapshot> {
    let names_in_all_branches = view.names_in_all_branches();
    let mut recorder = FileRecorder::new(view.tree(), view.names());
    recorder.names_in_all_branches = names_in_all_branches.as_ref();
    let callees = CalleeEffects::new(&recorder.procedures, view.project(), definitions);
    let file = paths::text(view.path());
    let mut units = Vec::from_iter(view.tree().units.indices().map(|id| record_unit(&recorder, &callees, id, &file)));
    add_directives(&recorder, &mut units);
    units
}

fn record_unit(recorder: &FileRecorder<'_>, callees: &CalleeEffects<'_>, id: UnitId, file: &str) -> UnitSnapshot {
    let statements = recorder.procedures.statements(id);
    // The flow is analysed only if a statement has an index to evaluate.
    let flow = LazyCell::new(|| recorder.procedures.flow(id));
    let no_bounds = Default::default();
    let scalars = LazyCell::new(|| comparison_context(recorder, &flow, callees, &no_bounds));
    let values = LazyCell::new(|| UnitValues::new(recorder, &scalars));

    let tree = recorder.tree;
    let mut unit = UnitSnapshot {
        path: recorder.units[id].clone(),
        kind: tree.units[id].kind,
        file: file.to_owned(),
        end: recorder.provenance(tree.statements[tree.units[id].last].span),
        public_path: public_path(tree, id),
        dummies: dummies(tree, id),
        result: result_name(tree, id),
        arrays: Vec::new(),
        statements: Arc::default(),
        mentions: Vec::new(),
        definitions: Vec::new(),
        constants: FxHashMap::default(),
        variables: FxHashSet::default(),
        configurable_constants: Arc::default(),
        not_understood: 0,
        footprints: None,
        bound_dummies: Vec::new(),
    };
    let mut blocks = BlockFinder::new(recorder, statements);
    for (position, &id) in statements.iter().enumerate() {
        let evaluate = |index: &Expression| values.evaluate_in_names(FlowPosition::new(position), index);
        recorder.record_statement(id, &evaluate, &mut blocks, &mut unit);
    }
    Arc::make_mut(&mut unit.statements).shrink_to_fit();
    unit
}

fn result_name(tree: &Tree, unit: UnitId) -> Option<String> {
    let StatementKind::Function(function) = &tree.statements[tree.units[unit].opening?].kind else { return None };
    Some(tree.names.text(function.suffix.result.unwrap_or(function.name).name).to_owned())
}

impl<'t> FileRecorder<'t> {
    /// Prints a type. Its keyword is not a name, so it does not take the spelling of a call `REAL(n)`.
    fn type_text(&self, type_: SymbolType) -> Code {
        let kind = type_.kind.map(|kind| format!("({kind})")).unwrap_or_default();
        let base = match type_.base {
            BaseType::Integer => "integer",
            BaseType::Real => "real",
            BaseType::DoublePrecision => "double precision",
            BaseType::Complex => "complex",
            BaseType::DoubleComplex => "double complex",
            BaseType::Character => "character",
            BaseType::Logical => "logical",
            BaseType::Byte => "byte",
            BaseType::Derived(id) | BaseType::Class(id) => {
                let name = self.resolved.derived_type(id).map_or("", |table| table.name.as_str());
                return Code::verbatim("type").then(Code::list([name]));
            }
            BaseType::Unlimited => "class(*)",
            BaseType::Unknown => "unknown type",
        };
        Code::verbatim(format!("{base}{kind}"))
    }

    fn declarations(&self, id: StatementId) -> Vec<ArrayDeclaration> {
        let shapes = self.tree.statements[id].kind.shapes();
        shapes.into_iter().filter_map(|(entity, shape)| self.declaration(id, entity, shape)).collect()
    }

    pub(crate) fn declaration(&self, id: StatementId, entity: &Entity, shape: &ArraySpec) -> Option<ArrayDeclaration> {
        let name = entity.name.name;
        let evaluate =
            |dimension| SymbolicSubscript::from_dimension(dimension, &|bound| sum_of(bound, self.context(id)));
        let bounds = self.subscripts.intern(shape.dimensions.iter().map(evaluate).collect::<Vec<_>>());
        let provenance = self.provenance(entity.span);
        let written_bounds = self.written_bounds(id, shape.span, &bounds);
        let contiguous = self.contiguous_names.get_or_init(|| contiguous_names(self.tree, self.resolved));
        let is_contiguous = contiguous.contains(&(self.resolved.scope_of(id), name));

        // A component has no symbol, so its type and its attributes are not recorded.
        let (array, symbol) = match self.defined_type(id) {
            Some(owner) => (owner.component(self.text(name)), None),
            None => self.resolved.symbol_at(id, name).map(|id| (self.identity(id), Some(self.resolved.symbol(id))))?,
        };
        let kind = match (symbol, shape.dimensions.first()) {
            (Some(symbol), _) => declaration_kind(symbol, shape),
            (None, Some(DimensionSpec::Colon(_))) => DeclarationKind::DeferredShape,
            (None, _) => DeclarationKind::ExplicitShape,
        };
        let type_ = symbol.and_then(|symbol| symbol.type_).map(|type_| self.type_text(type_)).unwrap_or_default();
        let named_bounds = symbol.and_then(|symbol| symbol.shape.as_ref()).filter(|shape| shape.has_named_bounds);
        Some(ArrayDeclaration {
            array,
            type_: self.types.intern(type_),
            kind,
            bounds,
            constant_bounds: named_bounds.and_then(|shape| shape.bounds.iter().map(constant_section).collect()),
            written_bounds,
            is_optional: symbol.is_some_and(|symbol| symbol.is_optional),
            is_target: symbol.is_some_and(|symbol| symbol.is_target),
            is_volatile: symbol.is_some_and(|symbol| symbol.is_volatile),
            is_intent_in: symbol.is_some_and(|symbol| symbol.intent == Some(Intent::In)),
            is_dummy_or_result: symbol.is_some_and(|symbol| symbol.is_dummy || symbol.is_result),
            has_initial_value: entity.initial.is_some() && kind == DeclarationKind::ExplicitShape,
            is_contiguous,
            provenance,
        })
    }

    /// Records whether a name in a shape is a variable or a constant, if that is known, and the value of a constant.
    fn record_size(&self, id: StatementId, designator: &Atom, unit: &mut UnitSnapshot) {
        let Some(name) = designator.leading_name().and_then(|name| self.tree.names.get(name)) else { return };
        let variable = self.designator(name, []);
        if unit.variables.contains(&variable) {
            return;
        }
        let Some(symbol) = self.symbol(id, name) else { return };
        // An undeclared name may be a macro that the build defines.
        let is_declared = symbol.declaration_span.is_some() || symbol.use_associated;
        if matches!(symbol.kind, SymbolKind::Variable) && is_declared && !symbol.is_doubtful {
            unit.variables.insert(variable);
        }
        unit.constants.extend(self.integer_constant(id, designator.path()));
    }

    /// Records the integer constants in some spans of a statement, with the expressions such as `size(ghosts)`.
    fn record_constants(&self, id: StatementId, spans: &[Span], unit: &mut UnitSnapshot) {
        let context = self.context(id);
        walk_expressions(&self.tree.names, &self.tree.statements[id].kind, &mut |expression| {
            if matches!(expression.kind, ExpressionKind::Literal(_))
                || !spans.iter().any(|span| span.encloses(expression.span))
            {
                return;
            }
            if let Some(name) = as_reference(expression).map(|reference| reference.parts[0].name.name)
                && self.is_shadowing(id, name)
            {
                Arc::make_mut(&mut unit.configurable_constants).insert(self.designator(name, []));
            }
            let Some(value) = context.integer_constant(expression) else { return };
            let constant = context.resolve(expression);
            if self
                .names_in_all_branches
                .is_some_and(|names| names.integer_constant(self.tree, id, expression) != Some(value))
            {
                Arc::make_mut(&mut unit.configurable_constants).insert(constant.clone());
            }
            unit.constants.insert(constant, value);
        });
    }

    /// Returns whether a name in a statement belongs to a construct, and has another meaning outside it.
    fn is_shadowing(&self, id: StatementId, name: Name) -> bool {
        let Some(scope) = self.symbol(id, name).map(|symbol| symbol.scope) else { return false };
        let is_in_construct = !matches!(self.resolved.scope_kind(scope), ScopeKind::Unit(_) | ScopeKind::File);
        is_in_construct
            && self.resolved.parent_scope(scope).is_some_and(|outer| self.resolved.find(outer, name).is_some())
    }

    /// Records the declarations, definitions and mentions of a statement, and itself if it has a use or opens a loop.
    fn record_statement(
        &self,
        id: StatementId,
        evaluate: IndexEvaluator<'_>,
        blocks: &mut BlockFinder<'_, 't>,
        unit: &mut UnitSnapshot,
    ) {
        let statement = &self.tree.statements[id];
        let UseCollector { uses, loops, mentions, masked_spans, .. } = UseCollector::collect(self, id, evaluate);
        unit.not_understood += usize::from(matches!(statement.kind, StatementKind::Unparsed(_)));
        unit.mentions.extend(mentions);
        let definitions = integer_definitions(self, id, &loops, &masked_spans);
        let arrays = self.declarations(id);
        let in_bounds = arrays.iter().flat_map(|array| designators_in_list(&array.bounds));
        in_bounds.chain(size_names(&uses, &definitions)).for_each(|name| self.record_size(id, name, unit));
        let variables =
            definitions.iter().filter_map(IntegerDefinition::variable).filter(|variable| !variable.is_component());
        unit.constants.extend(variables.filter_map(|variable| self.integer_constant(id, variable.name())));
        if !arrays.is_empty() {
            self.record_constants(id, &[statement.span], unit);
        } else if !masked_spans.is_empty() {
            self.record_constants(id, &masked_spans, unit);
        }
        unit.arrays.extend(arrays);
        unit.definitions.extend(definitions);

        if uses.is_empty() && loops.is_empty() {
            return;
        }
        Arc::make_mut(&mut unit.statements).push(StatementSnapshot {
            head: statement_head(&statement.kind, self),
            opens_loop: opens_loop(&statement.kind),
            hash: fnv1a(&self.unmasked_text(id, masked_spans)) as u64,
            branch: self.branch_at(statement.span.start),
            blocks: blocks.around(id),
            depth: self.loop_depth(id),
            loops: collect_exact(loops.into_iter()),
            uses: collect_exact(uses.into_iter()),
            provenance: self.provenance(statement.span),
        });
    }
}

/// Returns the names that have the CONTIGUOUS attribute, each with its scope.
fn contiguous_names(tree: &Tree, resolved: &Resolved) -> FxHashSet<(ScopeId, Name)> {
    let mut names = FxHashSet::default();
    for (id, statement) in tree.statements.iter_enumerated() {
        let key = |entity: &Entity| (resolved.scope_of(id), entity.name.name);
        if let StatementKind::AttributeStatement { attribute: Attribute::Contiguous, entities, .. } = &statement.kind {
            names.extend(entities.iter().map(key));
        } else if let StatementKind::TypeDeclaration(declaration) = &statement.kind
            && declaration.attributes.contains(&Attribute::Contiguous)
        {
            names.extend(declaration.entities.iter().map(key));
        }
    }
    names
}

/// Returns the names in a statement on which a shape may depend. The definitions include the integer arguments.
fn size_names<'s>(uses: &'s [ArrayUse], definitions: &'s [IntegerDefinition]) -> impl Iterator<Item = &'s Atom> {
    let sections = uses.iter().filter(|array_use| array_use.spanned_dimensions != 0);
    let in_sections = sections.filter_map(|section| section.subscripts.as_deref()).flat_map(designators_in_list);
    in_sections
        .chain(definitions.iter().filter_map(|definition| definition.value.as_deref()).flat_map(designators_in_sum))
}

/// Returns the bounds of a dimension as `lower:upper`, if both are constant.
fn constant_section(&Bounds { lower, upper }: &Bounds) -> Option<SymbolicSubscript> {
    Some(SymbolicSubscript::Section(Some(SymbolicSum::constant(lower?)), Some(SymbolicSum::constant(upper?)), None))
}

/// Classifies a declaration. `a(*)` is an assumed size for a dummy argument, and an implied shape for a constant.
fn declaration_kind(symbol: &Symbol, shape: &ArraySpec) -> DeclarationKind {
    if shape.is_assumed_rank {
        return DeclarationKind::AssumedRank;
    }
    match shape.dimensions.last() {
        Some(DimensionSpec::Star(_)) if symbol.is_dummy => DeclarationKind::AssumedSize,
        Some(DimensionSpec::Star(_)) => DeclarationKind::ImpliedShape,
        _ if symbol.is_allocatable => DeclarationKind::Allocatable,
        _ if symbol.is_pointer => DeclarationKind::Pointer,
        Some(DimensionSpec::Colon(_)) if symbol.is_dummy => DeclarationKind::AssumedShape,
        Some(DimensionSpec::Colon(_)) => DeclarationKind::DeferredShape,
        _ => DeclarationKind::ExplicitShape,
    }
}
