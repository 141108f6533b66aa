//! One parsed file, with tables that lead from a name to the statements that declare it.

use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};

use camfort_project::program::calls::call_site;
use camfort_semantics::flow::{ImplicitEffect, exited_construct, is_executable, own_statements};
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::{ExpressionContext, Resolved, ScopeId, SymbolId, SymbolKind};
use camfort_semantics::procedures::{FileProcedures, SharedImplicitEffects};
use camfort_source::limits;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use oxc_index::{IndexVec, index_vec};
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::directives::ParallelCode;
use super::{FileId, Site};

/// The names of the generic interfaces for defined input/output.
pub const DEFINED_TRANSFERS: [&str; 4] =
    ["read(formatted)", "read(unformatted)", "write(formatted)", "write(unformatted)"];

/// A file in one preprocessor configuration.
#[derive(Debug)]
pub struct File {
    /// The file's index in its program.
    pub id: FileId,
    /// The syntax tree.
    pub tree: Arc<Tree>,
    /// The resolved names.
    pub names: Resolved,
    /// The statements of each unit, without those of the units that it contains.
    pub statements: IndexVec<UnitId, Vec<StatementId>>,
    /// The [units that use a CUDA device](Tree::units_using_device).
    pub(crate) units_using_device: FxHashSet<UnitId>,
    /// The path of each unit, and the first unit with each path. Interface bodies are not looked up.
    pub(super) unit_paths: IndexVec<UnitId, UnitPath>,
    pub(super) units_by_path: FxHashMap<UnitPath, UnitId>,
    /// The procedures that each unit contains.
    pub(super) contained: IndexVec<UnitId, Vec<UnitId>>,
    /// The symbols of each unit and of its constructs.
    pub(super) symbols: IndexVec<UnitId, Vec<SymbolId>>,
    implicit_effects: SharedImplicitEffects,
    declarations: FxHashMap<(ScopeId, Name), SmallVec<StatementId, 2>>,
    /// The units by their host's scope, which is `None` for a program unit.
    units: FxHashMap<(Option<ScopeId>, Name), UnitId>,
    /// The interface bodies, by the scope that has their interface blocks.
    interface_bodies: FxHashMap<(ScopeId, Name), UnitId>,
    types: FxHashMap<(ScopeId, Name), ConstructId>,
    labels: FxHashMap<(UnitId, u32), StatementId>,
    /// The variables of each scope that are created again whenever the scope is entered.
    locals: FxHashMap<ScopeId, Vec<SymbolId>>,
    /// The statements that [have an implicit call](File::has_implicit_call), in order.
    implicit_calls: OnceLock<Vec<StatementId>>,
    parallel_code: OnceLock<ParallelCode>,
    /// The arrays whose [shape is used](File::uses_shape).
    shaped_arrays: OnceLock<FxHashSet<SymbolId>>,
}

/// The parts of the declarations of one variable, constant or component.
#[derive(Clone, Copy, Debug, Default)]
pub struct Declaration<'p> {
    /// A declaring statement, in whose scope the parts are evaluated.
    pub statement: Option<StatementId>,
    /// The type, unless it is implicit.
    pub type_spec: Option<&'p TypeSpec>,
    /// The attributes in the type declaration.
    pub attributes: &'p [Attribute],
    /// The `*length` after the name.
    pub length: Option<&'p Length>,
    /// The bounds of an array.
    pub shape: Option<&'p ArraySpec>,
    /// The initial values, or the value of a constant. There are several only between slashes.
    pub values: &'p [Expression],
    /// Whether the initial values are between slashes, and so are a list as in DATA.
    pub has_value_list: bool,
    /// Whether a DATA statement initialises the variable.
    pub has_data: bool,
    /// Whether the variable is a pointer that starts as null.
    pub is_nullified: bool,
    /// The initial target of a pointer.
    pub target: Option<&'p Expression>,
    /// Whether the variable is a coarray, or has its rank as an attribute.
    pub is_unusual: bool,
}

impl<'p> Declaration<'p> {
    /// Adds the parts that a statement gives one of its entities.
    pub(crate) fn add_entity(&mut self, statement: &'p StatementKind, entity: &'p Entity) {
        let (attributes, _) = declared_entities(statement);
        if let StatementKind::TypeDeclaration(declaration) = statement {
            self.type_spec = Some(&declaration.type_spec);
            self.attributes = attributes;
        }

        self.shape = entity.shape.as_ref().or(attributes.iter().find_map(Attribute::dimension)).or(self.shape);
        self.length = entity.length.as_ref().or(self.length);
        self.is_unusual |= entity.coshape.is_some()
            || attributes.iter().any(|attribute| matches!(attribute, Attribute::Codimension(_) | Attribute::Rank(_)));
        match entity.initial.as_deref() {
            Some(Initializer::Value(value)) => self.values = std::slice::from_ref(value),
            Some(Initializer::Slashes(values)) => (self.values, self.has_value_list) = (values, true),
            // `=> null()` has an argument list, whereas a target is a name.
            Some(Initializer::Pointer(value @ Expression { kind: ExpressionKind::Reference(target), .. })) => {
                self.is_nullified = target.parts[0].lists.first().is_some_and(|list| list.items.is_empty());
                self.target = (!self.is_nullified).then_some(value);
            }
            Some(Initializer::Pointer(_)) | None => {}
        }
    }

    /// Returns whether the variable has a value when the program starts.
    pub fn is_initialised(&self) -> bool {
        !self.values.is_empty() || self.has_data
    }
}

impl File {
    pub(crate) fn new(id: FileId, tree: Arc<Tree>, names: Resolved) -> File {
        let mut declarations: FxHashMap<_, SmallVec<_, _>> = FxHashMap::default();
        let mut units = FxHashMap::default();
        let mut interface_bodies = FxHashMap::default();
        let mut interface_blocks = Vec::new();
        let mut types = FxHashMap::default();
        let mut labels = FxHashMap::default();
        for (id, statement) in tree.statements.iter_enumerated() {
            let scope = names.scope_of(id);
            for name in declared_names(&tree, &statement.kind) {
                declarations.entry((scope, name)).or_default().push(id);
            }
            if let (Some(label), Some(unit)) = (statement.label, tree.unit_of[id]) {
                labels.insert((unit, label), id);
            }
            if let (StatementKind::Interface { .. }, Some(construct)) = (&statement.kind, tree.construct_of[id]) {
                interface_blocks.push((id..tree.constructs[construct].last, scope));
            }
            if let (StatementKind::DerivedType { name, .. }, Some(construct)) = (&statement.kind, tree.construct_of[id])
            {
                types.insert((scope, name.name), construct);
            }
        }

        for (id, unit) in tree.units.iter_enumerated() {
            let Some(name) = tree.unit_name(id) else { continue };
            let host = unit.parent.map(|host| names.scope_of_unit(host));
            // An interface body has the name of a procedure, but no statements to run.
            if unit.kind != UnitKind::InterfaceBody {
                units.insert((host, name), id);
                continue;
            }
            // The interface block may be in a BLOCK construct, which has a scope of its own.
            let earlier = &interface_blocks[..interface_blocks.partition_point(|(block, _)| block.start < unit.first)];
            if let Some(&(_, scope)) = earlier.iter().rfind(|(block, _)| block.contains(&unit.first)) {
                interface_bodies.insert((scope, name), id);
            }
        }

        let unit_paths: IndexVec<UnitId, _> = tree.units.indices().map(|id| UnitPath::new(&tree, id)).collect();
        let mut units_by_path = FxHashMap::default();
        let mut contained = index_vec![Vec::new(); tree.units.len()];
        for (id, unit) in tree.units.iter_enumerated().filter(|(_, unit)| unit.kind != UnitKind::InterfaceBody) {
            units_by_path.entry(unit_paths[id].clone()).or_insert(id);
            if let Some(host) = unit.parent {
                contained[host].push(id);
            }
        }

        let mut symbols = index_vec![Vec::new(); tree.units.len()];
        let mut locals: FxHashMap<ScopeId, Vec<SymbolId>> = FxHashMap::default();
        for (index, symbol) in names.symbols().enumerate() {
            names
                .unit_of_scope(symbol.scope)
                .into_iter()
                .for_each(|unit| symbols[unit].push(SymbolId::from_usize(index)));
            if matches!(symbol.kind, SymbolKind::Variable) && !symbol.use_associated && !symbol.in_common {
                locals.entry(symbol.scope).or_default().push(SymbolId::from_usize(index));
            }
        }
        File {
            id,
            statements: own_statements(&tree),
            units_using_device: tree.units_using_device().collect(),
            tree,
            names,
            unit_paths,
            units_by_path,
            contained,
            symbols,
            implicit_effects: SharedImplicitEffects::default(),
            declarations,
            units,
            interface_bodies,
            types,
            labels,
            locals,
            implicit_calls: OnceLock::new(),
            parallel_code: OnceLock::new(),
            shaped_arrays: OnceLock::new(),
        }
    }

    /// Returns the procedures of the file, for its static analyses.
    pub fn procedures(&self) -> FileProcedures<'_> {
        FileProcedures::new(&self.tree, &self.names).with_shared_effects(self.implicit_effects.clone())
    }

    /// Returns the OpenMP and OpenACC directives.
    pub fn parallel_code(&self) -> &ParallelCode {
        self.parallel_code.get_or_init(|| ParallelCode::new(&self.tree))
    }

    /// Returns whether a statement may call an impure procedure without naming it, such as a final procedure.
    pub fn has_implicit_call(&self, id: StatementId) -> bool {
        let calls = self.implicit_calls.get_or_init(|| {
            limits::ignore(|| {
                let procedures = self.procedures();
                let effects = procedures.implicit_effects(StatementId::new(0)..=self.tree.statements.last_idx());
                effects.iter().filter(|(_, effect)| *effect == ImplicitEffect::Call).map(|&(id, _)| id).collect()
            })
        });
        calls.binary_search(&id).is_ok()
    }

    /// Returns whether a statement uses an array as a whole, other than to pass it to a procedure of the program.
    pub(crate) fn uses_shape(&self, array: SymbolId) -> bool {
        let collect = || {
            let mut arrays = FxHashSet::default();
            for (id, statement) in self.tree.statements.iter_enumerated() {
                walk_references(&self.tree.names, &statement.kind, &mut |reference, access| {
                    let is_operand = matches!(access, Access::Read | Access::Assigned | Access::Input | Access::Output);
                    let arguments = self.context(id).intrinsic(reference).into_iter().flat_map(|(_, list)| &list.items);
                    let wholes = arguments.filter_map(Argument::reference).chain(is_operand.then_some(reference));
                    let names = wholes.filter(|whole| whole.as_name().is_some()).map(|whole| whole.parts[0].name.name);
                    arrays.extend(names.filter_map(|name| self.names.symbol_at(id, name)));
                });
            }
            arrays
        };
        self.shaped_arrays.get_or_init(collect).contains(&array)
    }

    /// Returns whether a statement calls a procedure through a binding that has other procedures too.
    pub fn may_call_overrider(&self, id: StatementId, procedure: &str) -> bool {
        self.tree.any_reference(id, |reference, _| {
            let overloads = call_site(self.context(id), reference).into_iter().flat_map(|site| site.overloads);
            let overridden = overloads.filter(|overload| overload.procedures.len() > 1);
            let mut specifics = overridden.flat_map(|overload| overload.procedures).flatten();
            specifics.any(|specific| specific.name.text(&self.tree, &self.names) == procedure)
        })
    }

    /// Returns whether the file names a generic interface for defined input/output.
    pub(crate) fn has_defined_transfers(&self) -> bool {
        DEFINED_TRANSFERS.iter().any(|name| self.tree.names.get(name).is_some())
    }

    pub(crate) fn locals(&self, scope: ScopeId) -> &[SymbolId] {
        self.locals.get(&scope).map_or(&[], |locals| locals)
    }

    /// Returns whether a statement does something when control reaches it. A statement that was not parsed may.
    pub fn is_executable(&self, id: StatementId) -> bool {
        is_executable(&self.tree, &self.names, id)
    }

    /// Returns a statement, followed by the rest of the construct if the statement opens one.
    pub fn extent(&self, id: StatementId) -> RangeInclusive<StatementId> {
        id..=self.tree.last_statement(id)
    }

    /// Returns the construct of which a statement is a header, such as its IF or an ELSE IF.
    pub fn headed_construct(&self, id: StatementId) -> Option<&Construct> {
        self.tree.constructs_around(id).next().filter(|construct| construct.headers.contains(&id))
    }

    /// Returns the construct to which an EXIT or CYCLE refers, or `None` for any other statement.
    pub fn left_construct(&self, id: StatementId) -> Option<&Construct> {
        let tree = &self.tree;
        let kind = tree.statements[id].kind.executed_statement();
        let (StatementKind::Cycle(name) | StatementKind::Exit(name)) = kind else { return None };
        Some(&tree.constructs[exited_construct(tree, id, *name)?])
    }

    /// Returns the statements in the [extent](File::extent) of a statement.
    pub fn extent_statements(&self, id: StatementId) -> impl Iterator<Item = StatementId> + use<> {
        (id.index()..=self.tree.last_statement(id).index()).map(StatementId::new)
    }

    /// Returns the name of the OpenMP lock routine that a CALL statement calls. Like a directive, such a call has no
    /// effect in a serial run.
    pub fn lock_routine(&self, id: StatementId) -> Option<&str> {
        let StatementKind::Call { procedure, .. } = self.tree.statements[id].kind.executed_statement() else {
            return None;
        };
        Some(self.text(procedure.parts[0].name.name)).filter(|name| name.starts_with("omp_") && name.contains("_lock"))
    }

    /// Returns the text of a name.
    pub fn text(&self, name: Name) -> &str {
        self.tree.names.text(name)
    }

    /// Returns the context of the expressions of a statement.
    pub fn context(&self, statement: StatementId) -> ExpressionContext<'_> {
        ExpressionContext { tree: &self.tree, resolved: &self.names, statement }
    }

    /// Returns the source text of a statement.
    pub fn source_text(&self, id: StatementId) -> &[u8] {
        self.tree.source.text(&self.tree.source.statements[id.index()])
    }

    /// Returns the site of a statement of this file.
    pub fn site(&self, statement: StatementId) -> Site {
        Site { file: self.id, statement }
    }

    /// Returns the statements that declare or initialise a name in a scope.
    pub(crate) fn declaring_statements(&self, scope: ScopeId, name: Name) -> &[StatementId] {
        self.declarations.get(&(scope, name)).map_or(&[], |statements| statements)
    }

    /// Collects the declarations of a name in a scope.
    pub fn declaration(&self, scope: ScopeId, name: Name) -> Declaration<'_> {
        let mut result = Declaration::default();
        let is_named = |entity: &&Entity| entity.name.name == name;
        for &id in self.declaring_statements(scope, name) {
            result.statement = Some(id);
            let kind = &self.tree.statements[id].kind;
            match kind {
                StatementKind::Common(groups) => {
                    let entities = groups.iter().flat_map(|group| &group.entities);
                    entities.filter(is_named).for_each(|entity| result.add_entity(kind, entity));
                }
                StatementKind::Parameter(constants) => {
                    let value = constants.iter().find(|(constant, _)| constant.name == name).map(|(_, value)| value);
                    result.values = value.map_or(&[], std::slice::from_ref);
                }
                StatementKind::Function(function) => {
                    result.type_spec = function.result_type.as_ref();
                    result.length = function.length.as_ref();
                }
                StatementKind::Data(_) => result.has_data = true,
                _ => {
                    declared_entities(kind).1.iter().filter(is_named).for_each(|entity| result.add_entity(kind, entity))
                }
            }
        }
        result
    }

    /// Returns the unit with this name that a scope contains, or the program unit if `host` is `None`.
    pub(crate) fn unit(&self, host: Option<ScopeId>, name: &str) -> Option<UnitId> {
        self.units.get(&(host, self.tree.names.get(name)?)).copied()
    }

    pub(crate) fn interface_body(&self, scope: ScopeId, name: &str) -> Option<UnitId> {
        self.interface_bodies.get(&(scope, self.tree.names.get(name)?)).copied()
    }

    pub(crate) fn type_in_scope(&self, scope: ScopeId, name: &str) -> Option<ConstructId> {
        self.types.get(&(scope, self.tree.names.get(name)?)).copied()
    }

    pub(crate) fn labelled_statement(&self, unit: UnitId, label: u32) -> Option<StatementId> {
        self.labels.get(&(unit, label)).copied()
    }

    /// Returns a scope and the scopes around it, the innermost first.
    pub fn scopes(&self, scope: ScopeId) -> impl Iterator<Item = ScopeId> {
        std::iter::successors(Some(scope), |&scope| self.names.parent_scope(scope))
    }
}

/// Returns the attributes that a statement gives, and the entities that get them.
#[expect(clippy::wildcard_enum_match_arm, reason = "no other statement has a list of attributes and one of entities")]
pub fn declared_entities(kind: &StatementKind) -> (&[Attribute], &[Entity]) {
    match kind {
        StatementKind::TypeDeclaration(declaration) => (&declaration.attributes, &declaration.entities),
        StatementKind::ProcedureDeclaration { attributes, entities, .. } => (attributes, entities),
        StatementKind::AttributeStatement { attribute, entities, .. } => (std::slice::from_ref(attribute), entities),
        _ => (&[], &[]),
    }
}

/// Returns the names whose type, shape, storage or initial value a statement specifies.
fn declared_names(tree: &Tree, kind: &StatementKind) -> Vec<Name> {
    let names = |entities: &[Entity]| Vec::from_iter(entities.iter().map(|entity| entity.name.name));
    match kind {
        StatementKind::Common(groups) => groups.iter().flat_map(|group| names(&group.entities)).collect(),
        StatementKind::Namelist(groups) => groups.iter().filter_map(|group| Some(group.name?.name)).collect(),
        StatementKind::Parameter(constants) => constants.iter().map(|(name, _)| name.name).collect(),
        StatementKind::Function(function) => vec![function.suffix.result.unwrap_or(function.name).name],
        StatementKind::Data(_) => {
            let mut objects = Vec::new();
            walk_references(&tree.names, kind, &mut |reference, access| {
                if access == Access::Initialized {
                    objects.push(reference.parts[0].name.name);
                }
            });
            objects
        }
        _ => names(declared_entities(kind).1),
    }
}
