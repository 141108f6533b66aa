//! Extracts the units of an analysed file, with their arrays and uses.

#![deny(clippy::wildcard_enum_match_arm)]

use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::fingerprint::fnv1a;
use camfort_semantics::names::{BaseType, Resolved, ScopeKind, Symbol, SymbolId, SymbolType};
use camfort_source::Span;
use camfort_syntax::*;
use oxc_index::IndexVec;
use rustc_hash::FxHashMap;
use thin_vec::ThinVec;

use super::affine::{SymbolicSubscript, sum_of};
use super::collect::UseCollector;
use super::disambiguate::plain_name;
use super::snapshot::{ArrayDeclaration, Interner, Provenance, StatementSnapshot, UnitSnapshot, collect_exact};
use camfort_stencil::infer::Inference;

/// Records the program units of a file. `file` is the name by which the comparison knows the file, and `inference`
/// contains the file's inferred specifications.
pub(super) fn record_units(tree: &Tree, resolved: &Resolved, inference: &Inference, file: &str) -> Vec<UnitSnapshot> {
    let recorder = FileRecorder::new(tree, resolved);
    let empty_snapshot = |(id, unit): (UnitId, &camfort_syntax::Unit)| UnitSnapshot {
        name: tree.unit_path(id),
        kind: unit.kind,
        file: file.to_owned(),
        dummies: dummies(tree, id),
        arrays: Vec::new(),
        statements: Arc::default(),
        not_understood: 0,
        footprints: None,
        bound_dummies: Vec::new(),
    };
    let mut units: IndexVec<UnitId, UnitSnapshot> = tree.units.iter_enumerated().map(empty_snapshot).collect();
    let mut computations = inference.computations.iter().peekable();
    for id in tree.statements.indices() {
        let mut computation = None;
        while let Some(next) = computations.next_if(|next| next.statement <= id) {
            computation = (next.statement == id).then_some(next).or(computation);
        }
        let Some(unit) = tree.unit_of[id].and_then(|unit| units.get_mut(unit)) else { continue };
        unit.not_understood += usize::from(matches!(tree.statements[id].kind, StatementKind::Unparsed(_)));
        unit.arrays.extend(recorder.declarations(id));
        let Some(mut statement) = recorder.record_statement(id) else { continue };
        if let Some(computation) = computation {
            let texts = computation.specifications.iter().map(|specification| specification.text.clone());
            statement.specifications = collect_exact(texts);
        }
        Arc::make_mut(&mut unit.statements).push(statement);
    }
    let holds_nothing = |unit: &UnitSnapshot| {
        unit.arrays.is_empty() && unit.statements.is_empty() && unit.dummies.is_empty() && unit.not_understood == 0
    };
    units.retain(|unit| !holds_nothing(unit));
    units.iter_mut().for_each(|unit| Arc::make_mut(&mut unit.statements).shrink_to_fit());
    units.into_iter().collect()
}

fn dummies(tree: &Tree, unit: UnitId) -> Vec<String> {
    let Some(subprogram) = tree.subprogram(unit) else { return Vec::new() };
    let name = |dummy: &DummyArgument| match dummy {
        DummyArgument::Name(name) => tree.names.text(name.name).to_owned(),
        DummyArgument::Star => "*".to_owned(),
    };
    subprogram.dummies.iter().map(name).collect()
}

/// Maps each COMMON variable, identified by its unit and name, to the name of its block.
fn common_blocks(tree: &Tree) -> FxHashMap<(UnitId, Name), String> {
    let mut blocks = FxHashMap::default();
    for (id, statement) in tree.statements.iter_enumerated() {
        let (StatementKind::Common(groups), Some(unit)) = (&statement.kind, tree.unit_of[id]) else { continue };
        for group in groups {
            let block = group.name.map_or("", |name| tree.names.text(name.name));
            for entity in &group.entities {
                blocks.insert((unit, entity.name.name), block.to_owned());
            }
        }
    }
    blocks
}

/// The context for recording the statements of a file.
pub(super) struct FileRecorder<'t> {
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    common_blocks: FxHashMap<(UnitId, Name), String>,
    /// The paths of the file and of its included files, each with the base offset of its text.
    paths: Vec<(u32, Arc<PathBuf>)>,
    /// The interned strings of all array uses in the file.
    pub texts: Interner<str>,
    /// The interned subscripts and array bounds.
    pub subscripts: Interner<[SymbolicSubscript]>,
    /// The interned loop bounds.
    pub bounds: Interner<SymbolicSubscript>,
}

impl<'t> FileRecorder<'t> {
    pub(super) fn new(tree: &'t Tree, resolved: &'t Resolved) -> Self {
        let (texts, subscripts, bounds) = (Interner::default(), Interner::default(), Interner::default());
        let paths = tree.source.texts.all().iter().map(|text| (text.base, Arc::new(text.path.clone()))).collect();
        FileRecorder { tree, resolved, common_blocks: common_blocks(tree), paths, texts, subscripts, bounds }
    }

    /// Returns whether a statement is part of the definition of a derived type.
    pub(super) fn is_in_type_definition(&self, id: StatementId) -> bool {
        matches!(self.resolved.scope_kind(self.resolved.scope_of(id)), ScopeKind::Type(_))
    }

    pub(super) fn provenance(&self, span: Span) -> Provenance {
        let (_, start, end) = self.tree.source.texts.locate(span);
        let path_index = self.paths.partition_point(|(base, _)| *base <= span.start).max(1) - 1;
        Provenance { path: Arc::clone(&self.paths[path_index].1), start, end }
    }

    pub(super) fn text(&self, name: Name) -> &str {
        self.tree.names.text(name)
    }

    /// Returns the qualified name of the array that a symbol denotes.
    pub(super) fn array_name(&self, id: SymbolId) -> String {
        let symbol = self.resolved.symbol(id);
        let name = self.text(symbol.name);
        if symbol.declaration_span.is_none()
            && symbol.use_associated
            && let Some(origin) = self.resolved.origin(self.tree, id)
        {
            return format!("{}::{}", origin.module, origin.name);
        }
        let mut scope = Some(symbol.scope);
        let mut block = String::new();
        while let Some(current_scope) = scope {
            match self.resolved.scope_kind(current_scope) {
                ScopeKind::Unit(unit) => {
                    return match self.common_blocks.get(&(unit, symbol.name)) {
                        Some(block) => format!("/{block}/{name}"),
                        None => format!("{}{block}::{name}", self.declaring_unit(unit, symbol)),
                    };
                }
                ScopeKind::Block(construct) => block = format!("::block {}{block}", self.block_number(construct)),
                ScopeKind::File | ScopeKind::Associate(_) | ScopeKind::Guard(..) | ScopeKind::Type(_) => {}
            }
            scope = self.resolved.parent_scope(current_scope);
        }
        name.to_owned()
    }

    /// Returns the name of the unit that declares a symbol. The declaring unit may differ from `unit`: the dummy
    /// arguments of a separate module procedure are declared in the module (Fortran standard, 15.6.2.5).
    fn declaring_unit(&self, unit: UnitId, symbol: &Symbol) -> String {
        let program_unit = &self.tree.units[unit];
        if program_unit.kind != UnitKind::ModuleProcedure || symbol.declaration_span.is_some() {
            return self.tree.unit_path(unit);
        }
        let module = program_unit.parent.and_then(|host| {
            let Some(StatementKind::Submodule { ancestor, .. }) = self.tree.opening(host) else {
                return self.tree.module_name(host);
            };
            Some(ancestor.name)
        });
        let path = self.tree.unit_path(unit);
        module.map_or(path.clone(), |module| format!("{}::{}", self.text(module), plain_name(&path)))
    }

    /// Returns the number of a BLOCK construct within its unit, from 1.
    fn block_number(&self, construct: ConstructId) -> usize {
        let unit = self.tree.constructs[construct].unit;
        let constructs = &self.tree.constructs[..=construct];
        constructs.iter().filter(|candidate| candidate.kind == ConstructKind::Block && candidate.unit == unit).count()
    }

    fn type_text(&self, type_: SymbolType) -> String {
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
                return format!("type({name})");
            }
            BaseType::Unlimited => "class(*)",
            BaseType::Unknown => "unknown type",
        };
        format!("{base}{kind}")
    }

    /// Returns the arrays that a statement declares.
    fn declarations(&self, id: StatementId) -> Vec<ArrayDeclaration> {
        let shapes = self.tree.statements[id].kind.shapes();
        shapes.into_iter().filter_map(|(entity, shape)| self.declaration(id, entity, shape)).collect()
    }

    fn declaration(&self, id: StatementId, entity: &Entity, shape: &ArraySpec) -> Option<ArrayDeclaration> {
        let names = &self.tree.names;
        let name = entity.name.name;
        let evaluate = |dimension| SymbolicSubscript::from_dimension(dimension, &|bound| sum_of(bound, names));
        let bounds = self.subscripts.intern(shape.dimensions.iter().map(evaluate).collect::<Vec<_>>());
        let provenance = self.provenance(entity.span);
        let scope = self.resolved.scope_of(id);
        if let ScopeKind::Type(construct) = self.resolved.scope_kind(scope) {
            let header = *self.tree.constructs[construct].headers.first()?;
            let type_name = if let StatementKind::DerivedType { name, .. }
            | StatementKind::Structure { name: Some(name), .. } = &self.tree.statements[header].kind
            {
                self.text(name.name)
            } else {
                ""
            };
            let kind = match shape.dimensions.first() {
                Some(DimensionSpec::Colon(_)) => "deferred shape",
                _ => "explicit shape",
            };
            let array = format!("{type_name}%{}", self.text(name));
            let (type_, kind) = (self.texts.intern(""), self.texts.intern(kind));
            return Some(ArrayDeclaration { array, type_, kind, bounds, provenance });
        }
        let symbol_id = self.resolved.symbol_at(id, name)?;
        let symbol = self.resolved.symbol(symbol_id);
        let type_ = symbol.type_.map(|type_| self.type_text(type_)).unwrap_or_default();
        let (type_, kind) = (self.texts.intern(type_), self.texts.intern(declaration_kind(symbol, shape)));
        Some(ArrayDeclaration { array: self.array_name(symbol_id), type_, kind, bounds, provenance })
    }

    /// Returns the number of loops around a statement. The header of a loop is outside that loop.
    fn loop_depth(&self, id: StatementId) -> u32 {
        let is_loop = |kind| matches!(kind, ConstructKind::Do | ConstructKind::Forall);
        self.tree
            .constructs_around(id)
            .filter(|around| is_loop(around.kind) && around.headers.first() != Some(&id))
            .count() as u32
    }

    fn record_statement(&self, id: StatementId) -> Option<StatementSnapshot> {
        let statement = &self.tree.statements[id];
        let mut collector = UseCollector::new(self, id);
        collector.collect_statement(&statement.kind);
        let UseCollector { uses, loops, masked_spans, .. } = collector;
        if uses.is_empty() && loops.is_empty() {
            return None;
        }
        let text = self.unmasked_text(id, masked_spans);
        Some(StatementSnapshot {
            head: self.texts.intern(statement_head(&statement.kind, &self.tree.names)),
            hash: fnv1a(&text) as u64,
            depth: self.loop_depth(id),
            loops: collect_exact(loops.into_iter()),
            uses: collect_exact(uses.into_iter()),
            specifications: ThinVec::new(),
            provenance: self.provenance(statement.span),
        })
    }

    /// Returns the normalised text of a statement without the spans in `masked_spans`.
    pub(super) fn unmasked_text(&self, id: StatementId, mut masked_spans: Vec<Span>) -> Vec<u8> {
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
        let (start, end) = (statement.start as usize, statement.end as usize);
        let bytes = source.cooked[start..end].iter().zip(&source.origins[start..end]);
        bytes.filter(|&(_, &origin)| !is_masked(origin)).map(|(&byte, _)| byte).collect()
    }
}

/// Returns the kind of an array's declaration, such as `explicit shape` or `allocatable`.
fn declaration_kind(symbol: &Symbol, shape: &ArraySpec) -> &'static str {
    if shape.is_assumed_rank {
        return "assumed rank";
    }
    match shape.dimensions.last() {
        Some(DimensionSpec::Star(_)) if symbol.is_dummy => "assumed size",
        Some(DimensionSpec::Star(_)) => "implied shape",
        _ if symbol.is_allocatable => "allocatable",
        _ if symbol.is_pointer => "pointer",
        Some(DimensionSpec::Colon(_)) if symbol.is_dummy => "assumed shape",
        Some(DimensionSpec::Colon(_)) => "deferred shape",
        _ => "explicit shape",
    }
}

/// Returns a short description of a statement, such as `b=`, `call step` or `do`.
#[expect(clippy::wildcard_enum_match_arm, reason = "heads only help to match statements")]
fn statement_head(kind: &StatementKind, names: &NameTable) -> String {
    let path = |reference: &Reference| {
        let identifiers: Vec<&str> = reference.parts.iter().map(|part| names.text(part.name.name)).collect();
        identifiers.join("%")
    };
    match kind {
        StatementKind::Assignment { target, .. } => format!("{}=", path(target)),
        StatementKind::PointerAssignment { target, .. } => format!("{}=>", path(target)),
        StatementKind::Call { procedure } => format!("call {}", path(procedure)),
        StatementKind::Allocate { objects, .. } => {
            format!("allocate {}", objects.first().map(path).unwrap_or_default())
        }
        StatementKind::If { action, .. } => format!("if {}", statement_head(&action.kind, names)),
        StatementKind::Where { action, .. } => format!("where {}", statement_head(&action.kind, names)),
        StatementKind::Forall { action, .. } => format!("forall {}", statement_head(&action.kind, names)),
        StatementKind::Do { .. } | StatementKind::ForallConstruct(_) => "do".to_owned(),
        StatementKind::IfThen(_) => "if".to_owned(),
        StatementKind::ElseIf(..) => "else if".to_owned(),
        StatementKind::InputOutput(statement) => statement.operation.keywords().to_owned(),
        StatementKind::Data(_) => "data".to_owned(),
        _ => "other".to_owned(),
    }
}
