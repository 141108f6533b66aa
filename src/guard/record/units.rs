//! Extracts the units of an analysed file, with their arrays and uses.

#![deny(clippy::wildcard_enum_match_arm)]

use std::cell::{LazyCell, OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::fingerprint::fnv1a;
use camfort_semantics::code::Code;
use camfort_semantics::flow::FlowPosition;
use camfort_semantics::identity::{DerivedTypeId, EntityId, Owner, UnitPath};
use camfort_semantics::names::{
    BaseType, Bounds, DerivedTypeTable, ExpressionContext, Resolved, ScopeId, ScopeKind, Symbol, SymbolId, SymbolKind,
    SymbolType,
};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::Span;
use camfort_syntax::*;
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::blocks::BlockFinder;
use super::callees::public_path;
use super::collect::{IndexEvaluator, UseCollector};
use super::definitions::{IntegerOwner, integer_definitions};
use super::directives::add_directives;
use super::footprints::{UnitValues, comparison_context, comparison_flow};
use super::heads::{opens_loop, statement_head};
use super::written::Branches;
use crate::snapshot::affine::{Atom, SymbolicSubscript, SymbolicSum, designators_in_list, designators_in_sum, sum_of};
use crate::snapshot::{
    ArrayDeclaration, ArrayUse, DeclarationKind, IntegerDefinition, Interner, Provenance, StatementSnapshot,
    UnitSnapshot, collect_exact,
};

/// Records the program units of a file. `file` is the name by which the comparison knows the file.
pub(super) fn record_units(tree: &Tree, resolved: &Resolved, file: &str) -> Vec<UnitSnapshot> {
    let recorder = FileRecorder::new(tree, resolved);
    let units = recorder.procedures.all_statements().iter_enumerated();
    let mut units = Vec::from_iter(units.map(|(id, statements)| record_unit(&recorder, id, statements, file)));
    add_directives(&recorder, &mut units);
    units
}

fn record_unit(recorder: &FileRecorder<'_>, id: UnitId, statements: &[StatementId], file: &str) -> UnitSnapshot {
    // The flow is analysed only if a statement has an index to evaluate.
    let flow = LazyCell::new(|| comparison_flow(recorder, id, statements.to_vec()));
    let no_bounds = Default::default();
    let scalars = LazyCell::new(|| comparison_context(recorder, &flow, &no_bounds));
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
        constants: BTreeMap::new(),
        variables: BTreeSet::new(),
        constant_arrays: BTreeMap::new(),
        configurable_constants: BTreeSet::new(),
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

pub(super) fn dummies(tree: &Tree, unit: UnitId) -> Vec<String> {
    let Some(subprogram) = tree.subprogram(unit) else { return Vec::new() };
    let name = |dummy: &DummyArgument| match dummy {
        DummyArgument::Name(name) => tree.names.text(name.name).to_owned(),
        DummyArgument::Star => "*".to_owned(),
    };
    subprogram.dummies.iter().map(name).collect()
}

/// The context for recording the statements of a file.
pub(crate) struct FileRecorder<'t> {
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    pub procedures: FileProcedures<'t>,
    /// The paths of the file and of its included files, in the order of their texts.
    paths: Vec<Arc<PathBuf>>,
    /// The preprocessor branches of each of these files, which are found on first use.
    pub(super) branches: Vec<OnceCell<Branches>>,
    pub texts: Interner<str>,
    pub subscripts: Interner<[SymbolicSubscript]>,
    pub bounds: Interner<SymbolicSubscript>,
    types: Interner<Code>,
    pub units: IndexVec<UnitId, UnitPath>,
    identities: RefCell<FxHashMap<SymbolId, EntityId>>,
    components: Interner<EntityId>,
    /// The designators, by their parents and their last names.
    designators: RefCell<FxHashMap<(Option<Atom>, Name), Atom>>,
    /// The identities of the names in [integer definitions](super::definitions), by their owners.
    pub(super) integers: RefCell<FxHashMap<(IntegerOwner, Name), EntityId>>,
    contiguous_names: OnceCell<FxHashSet<(ScopeId, Name)>>,
}

impl<'t> FileRecorder<'t> {
    pub(crate) fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        let texts = tree.source.texts.all();
        FileRecorder {
            tree,
            resolved,
            procedures: FileProcedures::new(tree, resolved),
            paths: texts.iter().map(|text| Arc::new(text.path.clone())).collect(),
            branches: texts.iter().map(|_| OnceCell::new()).collect(),
            texts: Interner::default(),
            subscripts: Interner::default(),
            bounds: Interner::default(),
            types: Interner::default(),
            units: tree.units.indices().map(|unit| UnitPath::new(tree, unit)).collect(),
            identities: RefCell::default(),
            components: Interner::default(),
            designators: RefCell::default(),
            integers: RefCell::default(),
            contiguous_names: OnceCell::new(),
        }
    }

    /// Returns the derived type whose definition contains a statement.
    pub(crate) fn defined_type(&self, id: StatementId) -> Option<DerivedTypeId> {
        let ScopeKind::Type(construct) = self.resolved.scope_kind(self.resolved.scope_of(id)) else { return None };
        Some(DerivedTypeId::new(self.tree, construct))
    }

    /// Returns whether a statement is a WHERE statement, or lies in a WHERE or FORALL construct.
    pub(crate) fn has_mask(&self, id: StatementId) -> bool {
        self.tree.is_masked(id) || matches!(self.tree.statements[id].kind, StatementKind::Where { .. })
    }

    pub(crate) fn context(&self, statement: StatementId) -> ExpressionContext<'t> {
        ExpressionContext { tree: self.tree, resolved: self.resolved, statement }
    }

    pub(crate) fn provenance(&self, span: Span) -> Provenance {
        let (_, start, end) = self.tree.source.texts.locate(span);
        let path_index = self.tree.source.texts.index_at(span.start);
        Provenance { path: Arc::clone(&self.paths[path_index]), start, end }
    }

    pub(crate) fn text(&self, name: Name) -> &'t str {
        self.tree.names.text(name)
    }

    /// Returns some parts of a reference without their subscripts: `grid%t`.
    pub(crate) fn path(&self, parts: &[Part]) -> Atom {
        self.designator(parts[0].name.name, parts[1..].iter().map(|part| part.name.name))
    }

    /// Returns a variable with some components. Equal designators share their memory.
    pub(crate) fn designator(&self, variable: Name, components: impl IntoIterator<Item = Name>) -> Atom {
        let mut designators = self.designators.borrow_mut();
        let variable =
            designators.entry((None, variable)).or_insert_with(|| Atom::variable(self.text(variable))).clone();
        components.into_iter().fold(variable, |parent, name| {
            let entry = designators.entry((Some(parent.clone()), name));
            entry.or_insert_with(|| parent.with_component(self.text(name))).clone()
        })
    }

    /// Returns the entity that a name denotes in a statement.
    pub(crate) fn symbol(&self, id: StatementId, name: Name) -> Option<&'t Symbol> {
        Some(self.resolved.symbol(self.resolved.symbol_at(id, name)?))
    }

    /// Returns the identity of a component that a type declares.
    pub(super) fn component(&self, owner: &DerivedTypeTable, name: &str) -> EntityId {
        EntityId::clone(&self.components.intern(owner.identity().component(name)))
    }

    /// Like [`Resolved::identity`], but a BLOCK owns its variables, and a separate procedure's interface its dummies.
    pub(crate) fn identity(&self, id: SymbolId) -> EntityId {
        self.identities.borrow_mut().entry(id).or_insert_with(|| self.find_identity(id)).clone()
    }

    fn find_identity(&self, id: SymbolId) -> EntityId {
        let symbol = self.resolved.symbol(id);
        let name = self.text(symbol.name);
        // An imported name belongs to the module that declares it, and has its original name there.
        if symbol.declaration_span.is_none()
            && symbol.use_associated
            && let Some(origin) = self.resolved.origin(self.tree, id)
        {
            return UnitPath::top_level(origin.module).entity(origin.name);
        }

        if let Some((block, _)) = self.resolved.common_block(id) {
            return EntityId::in_common(block.text(&self.tree.names), name);
        }
        let mut scope = Some(symbol.scope);
        let mut blocks: Vec<String> = Vec::new();
        while let Some(current_scope) = scope {
            match self.resolved.scope_kind(current_scope) {
                ScopeKind::Unit(unit) => {
                    let unit = self.declaring_unit(unit, symbol);
                    return blocks.iter().rfold(unit, |host, block| host.child(block)).entity(name);
                }
                ScopeKind::Block(construct) => blocks.push(format!("block {}", self.block_number(construct))),
                ScopeKind::File | ScopeKind::Associate(_) | ScopeKind::Guard(..) | ScopeKind::Type(_) => {}
            }
            scope = self.resolved.parent_scope(current_scope);
        }
        EntityId::new(Owner::Unknown, name)
    }

    /// Returns the unit that declares a symbol. For a dummy of a MODULE PROCEDURE, that is its interface (15.6.2.5).
    fn declaring_unit(&self, unit: UnitId, symbol: &Symbol) -> UnitPath {
        let path = self.units[unit].clone();
        if self.tree.units[unit].kind == UnitKind::ModuleProcedure
            && symbol.declaration_span.is_none()
            && let Some(module) = self.tree.owning_module(unit)
        {
            return UnitPath::top_level(self.text(module)).child(path.name());
        }
        path
    }

    /// Returns the number of a BLOCK construct within its unit, from 1.
    fn block_number(&self, construct: ConstructId) -> usize {
        let unit = self.tree.constructs[construct].unit;
        let constructs = &self.tree.constructs[..=construct];
        constructs.iter().filter(|candidate| candidate.kind == ConstructKind::Block && candidate.unit == unit).count()
    }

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

    /// Returns the number of loops around a statement. The header of a loop is outside that loop.
    pub(super) fn loop_depth(&self, id: StatementId) -> u32 {
        let is_loop = |kind| matches!(kind, ConstructKind::Do | ConstructKind::Forall);
        self.tree
            .constructs_around(id)
            .filter(|around| is_loop(around.kind) && around.headers.first() != Some(&id))
            .count() as u32
    }

    /// Records whether a name in a shape is a variable or a constant, if that is known, and the value of a constant.
    fn record_size(&self, id: StatementId, designator: &Atom, unit: &mut UnitSnapshot) {
        let Some(variable) = designator.leading_name() else { return };
        if unit.variables.contains(variable) {
            return;
        }
        let Some(symbol) = self.tree.names.get(variable).and_then(|name| self.symbol(id, name)) else { return };
        // An undeclared name may be a macro that the build defines.
        let is_declared = symbol.declaration_span.is_some() || symbol.use_associated;
        if matches!(symbol.kind, SymbolKind::Variable) && is_declared && !symbol.is_doubtful {
            unit.variables.insert(variable.to_owned());
        }
        // Only the values of a constant array are stored, so its indices must start at 1.
        if let Some(elements) = &symbol.elements
            && symbol.shape.as_ref().and_then(|shape| shape.bounds.first()?.lower) == Some(1)
        {
            unit.constant_arrays.insert(variable.to_owned(), Arc::clone(elements));
        }
        unit.constants.extend(self.integer_constant(id, designator.path()));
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

    /// Returns the normalised text of a statement without the spans in `masked_spans`.
    pub(crate) fn unmasked_text(&self, id: StatementId, mut masked_spans: Vec<Span>) -> Vec<u8> {
        let source = &self.tree.source;
        let Some(statement) = source.statements.get(id.index()) else { return Vec::new() };
        masked_spans.sort_unstable();
        // Merge overlapping spans, so that only the last span that starts before a position can cover it.
        let mut disjoint_spans: Vec<Span> = Vec::with_capacity(masked_spans.len());
        for span in masked_spans {
            match disjoint_spans.last_mut() {
                Some(last) if span.start <= last.end => last.end = last.end.max(span.end),
                _ => disjoint_spans.push(span),
            }
        }

        let is_masked = |origin: u32| {
            let count = disjoint_spans.partition_point(|span| span.start <= origin);
            count.checked_sub(1).is_some_and(|last| origin < disjoint_spans[last].end)
        };
        let start = statement.start as usize;
        let end = statement.end as usize;
        let bytes = source.cooked[start..end].iter().zip(&source.origins[start..end]);
        bytes.filter(|&(_, &origin)| !is_masked(origin)).map(|(&byte, _)| byte).collect()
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
