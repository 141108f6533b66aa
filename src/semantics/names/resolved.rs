//! The result of name resolution for one file, and its queries.

use std::hash::Hash;
use std::path::Path;
use std::sync::Arc;

use camfort_source::Span;
use camfort_source::limits::Cutoff;
use camfort_syntax::{Expression, Name, NameTable, Reference, StatementId, StatementKind, Tree, UnitId, UnitKind};
use oxc_index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use super::chains::ScopeIndex;
use super::common::CommonBlock;
use super::constant::{Constant, Environment, evaluate, evaluate_real};
use super::declared::{Accessibility, DeclaredBinding, PassedObject};
use super::index::{LookupResult, ModuleIndex, ModuleSymbol, UseTarget};
use super::scope_view::ScopeView;
use super::scopes::{FILE_SCOPE, HostAssociation, Scope, ScopeKind, Scopes, UnseenCode};
use super::symbol::*;
use super::unseen::{PlaceholderKey, PlaceholderTypes};

/// The maximum number of ancestors of a derived type that are visited. The limit stops the search if types extend each
/// other in a cycle.
pub(super) const MAX_ANCESTORS: Cutoff = Cutoff::new(256, "ancestors of a derived type");

/// The origin of an imported name.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ImportOrigin<'a> {
    /// The module that declares the entity.
    pub module: &'a str,
    /// The file of that module.
    pub file: &'a Path,
    /// The entity's name in the module that declares it.
    pub name: &'a str,
}

/// A resolved reference to a type-bound procedure.
#[derive(Clone, Debug)]
pub struct BoundProcedure<'a> {
    /// The module and name of the procedure, if it is known.
    pub procedure: Option<(&'a str, &'a str)>,
    /// The passed-object dummy argument.
    pub passed_object: &'a PassedObject<String>,
    /// The object through which the procedure is called: `a%b` in `call a%b%run()`.
    pub object: Reference,
}

/// The names of one file, resolved.
#[derive(Clone, Debug)]
pub struct Resolved {
    /// The problems that name resolution found, in source order.
    pub notes: Vec<(Span, NameNote)>,
    pub(super) scopes: Scopes,
    pub(super) symbols: IndexVec<SymbolId, Symbol>,
    /// For each scope, the symbols that it owns, by name.
    pub(super) symbols_by_scope: IndexVec<ScopeId, FxHashMap<Name, SymbolId>>,
    /// The index that speeds up name lookup through nested scopes.
    pub(super) scope_index: ScopeIndex,
    /// For each scope, the modules that its USE statements refer to.
    pub(super) use_targets: IndexVec<ScopeId, Vec<UseTarget>>,
    /// For the scope of each submodule, the id of its parent module or submodule, if that was found.
    pub(super) hosts: IndexVec<ScopeId, Option<u32>>,
    pub(super) index: ModuleIndex,
    pub(super) types: Vec<DerivedTypeTable>,
    /// The derived types whose definitions were not found, and which are known only from the uses of their components.
    pub(super) placeholder_types: PlaceholderTypes,
    /// The parts of references that are parent components.
    pub(super) parent_parts: FxHashSet<(Name, u32)>,
    /// The parts of references that are type parameter inquiries.
    pub(super) inquiry_parts: FxHashSet<(Name, u32)>,
    pub(super) common_blocks: FxHashMap<ScopeId, Vec<CommonBlock>>,
}

impl Resolved {
    /// Returns the innermost scope of a statement: a unit, a BLOCK, ASSOCIATE or CHANGE TEAM construct, a guarded block
    /// of SELECT TYPE or SELECT RANK, or a derived type. The header of a construct belongs to the enclosing scope.
    pub fn scope_of(&self, statement: StatementId) -> ScopeId {
        self.scopes.by_statement.get(statement).copied().unwrap_or(FILE_SCOPE)
    }

    /// Returns the kind of a scope.
    pub fn scope_kind(&self, scope: ScopeId) -> ScopeKind {
        self.scopes.all.get(scope).map_or(ScopeKind::File, |scope| scope.kind)
    }

    /// Returns a copy in which the integer constants that come from other files have no known value if that value is 0
    /// or 1. Returns `None` if there are no such constants.
    pub fn without_degenerate_imports(&self, tree: &Tree) -> Option<Resolved> {
        let this_file = &tree.source.texts.root().path;
        let is_degenerate = |&id: &SymbolId| {
            matches!(self.symbols[id].kind, SymbolKind::Parameter(Some(0 | 1)))
                && self.origin(tree, id).is_some_and(|origin| origin.file != this_file)
        };
        let constants: Vec<SymbolId> = self.symbols.indices().filter(is_degenerate).collect();
        let mut copy = (!constants.is_empty()).then(|| self.clone())?;
        constants.into_iter().for_each(|id| copy.symbols[id].kind = SymbolKind::Parameter(None));
        Some(copy)
    }

    /// Treats names without a declaration as arrays of the given ranks.
    pub fn declare_arrays(&mut self, tree: &Tree, arrays: &[(&str, usize)]) {
        let interned = |&(name, rank): &(&str, usize)| Some((tree.names.get(&name.to_ascii_lowercase())?, rank));
        let ranks: FxHashMap<Name, usize> = arrays.iter().filter_map(interned).collect();
        for symbol in &mut self.symbols {
            let is_implicit_function =
                matches!(symbol.kind, SymbolKind::Function { interface: None }) && !symbol.use_associated;
            let is_undeclared = symbol.declaration_span.is_none()
                && (is_implicit_function || matches!(symbol.kind, SymbolKind::Unknown));
            if is_undeclared && let Some(&rank) = ranks.get(&symbol.name) {
                (symbol.kind, symbol.shape) = (SymbolKind::Variable, Some(Shape::with_rank(rank)));
                symbol.is_doubtful = false;
            }
        }
    }

    /// Returns whether an imported integer constant lacks its value, or an array its bounds, in another index of the
    /// same modules.
    pub fn has_varying_import(&self, tree: &Tree, other_index: &ModuleIndex) -> bool {
        let other_index = other_index.for_file(&tree.source.texts.root().path, Vec::new());
        self.symbols.iter_enumerated().any(|(id, symbol)| {
            let value = if let SymbolKind::Parameter(value) = symbol.kind { value } else { None };
            if value.is_none() && symbol.shape.is_none() {
                return false;
            }
            let Some(origin) = self.origin(tree, id) else { return false };
            let UseTarget::Module(module) = other_index.use_target(origin.module) else { return false };
            let found = other_index.find(module, origin.name, true);
            if let (LookupResult::Symbol(_, ModuleSymbol { properties: other, .. }), Some(shape)) =
                (&found, &symbol.shape)
            {
                other.elements != symbol.elements
                    || other.shape.as_ref().is_none_or(|other| other.bounds != shape.bounds)
            } else {
                found.constant() != value
            }
        })
    }

    /// Returns whether a scope has a SAVE statement without a list.
    pub fn saves_all(&self, scope: ScopeId) -> bool {
        self.scopes.get(scope).saves_all
    }

    /// Returns which names a module declares to be PUBLIC or PRIVATE, or `None` if the unit is not a module.
    pub fn accessibility(&self, tree: &Tree, unit: UnitId) -> Option<&Accessibility<Name>> {
        (tree.units[unit].kind == UnitKind::Module).then(|| &self.scopes.get(self.scope_of_unit(unit)).access)
    }

    /// Returns the enclosing scope, whether or not its names are visible inside.
    pub fn parent_scope(&self, scope: ScopeId) -> Option<ScopeId> {
        self.scopes.all.get(scope)?.parent
    }

    /// Returns a scope and the scopes around it, innermost first.
    pub(super) fn scopes_around(&self, scope: ScopeId) -> impl Iterator<Item = ScopeId> {
        std::iter::successors(Some(scope), |&scope| self.parent_scope(scope))
    }

    /// Returns the symbol of a name in a statement. Every name that occurs there as the first part of a reference, as a
    /// loop variable or in a declaration has a symbol.
    pub fn symbol_at(&self, statement: StatementId, name: Name) -> Option<SymbolId> {
        self.find(self.scope_of(statement), name)
    }

    /// Returns the symbol of a name in a scope.
    #[inline]
    pub fn find(&self, scope: ScopeId, name: Name) -> Option<SymbolId> {
        self.local_symbol(scope, name).or_else(|| self.find_outward(scope, name))
    }

    /// Returns the symbol that the scope itself owns for a name, ignoring enclosing scopes.
    #[inline]
    pub(super) fn local_symbol(&self, scope: ScopeId, name: Name) -> Option<SymbolId> {
        self.symbols_by_scope.get(scope)?.get(&name).copied()
    }

    /// Looks a name up through all enclosing scopes. This is the slow path: most names are found in the scope itself.
    fn find_outward(&self, scope: ScopeId, name: Name) -> Option<SymbolId> {
        let mut next_scope = Some(scope);
        while let Some(id) = next_scope {
            match self.find_to_gate(id, name) {
                Ok(symbol) => return Some(symbol),
                Err(gate) => next_scope = self.visible_host_scope(gate?, name),
            }
        }
        None
    }

    /// Looks a name up from a scope outward to the next scope that imports or hides names. If the name is not found,
    /// the error holds the scope where the search stopped.
    pub(super) fn find_to_gate(&self, scope: ScopeId, name: Name) -> Result<SymbolId, Option<ScopeId>> {
        if self.symbols_by_scope.get(scope).is_none() {
            return Err(None);
        }
        self.scope_index.find(&self.scopes, scope, name, |scope| self.local_symbol(scope, name)).map_err(Some)
    }

    /// Returns the host scope in which to continue the search for a name, or `None` if the host's entity of that name
    /// is not visible in `scope`.
    pub(super) fn visible_host_scope(&self, scope: ScopeId, name: Name) -> Option<ScopeId> {
        let scope: &Scope = self.scopes.all.get(scope)?;
        match &scope.association {
            HostAssociation::All => scope.parent,
            HostAssociation::Listed(names) if names.contains(&name) => scope.parent,
            HostAssociation::Listed(_) | HostAssociation::Nothing => None,
        }
    }

    /// Returns the symbol with this id. The id must come from the same `Resolved`.
    pub fn symbol(&self, id: SymbolId) -> &Symbol {
        &self.symbols[id]
    }

    /// Returns all symbols of the file.
    pub fn symbols(&self) -> impl Iterator<Item = &Symbol> {
        self.symbols.iter()
    }

    /// Returns a value that is equal for two versions of a file with the same declarations if all names have the same
    /// order and meanings in both. Executable statements can change these, for example by using an undeclared name as
    /// an array.
    pub fn meaning_fingerprint<'r>(&'r self, tree: &'r Tree) -> impl Hash + 'r {
        let is_name = |text: &&str| text.starts_with(|first: char| first.is_ascii_alphabetic());
        let meaning = |symbol: &'r Symbol| {
            let Symbol { name, scope, kind, type_, shape, is_doubtful, is_volatile, is_saved, .. } = symbol;
            (tree.names.text(*name), scope, kind, type_, shape, [is_doubtful, is_volatile, is_saved])
        };
        let names: Vec<&str> = tree.names.texts().filter(is_name).collect();
        (names, Vec::from_iter(self.symbols().map(meaning)), self.placeholder_types.components())
    }

    /// Returns the definition of the derived type with this id.
    pub fn derived_type(&self, id: TypeId) -> Option<&DerivedTypeTable> {
        match id.raw().checked_sub(self.index.type_count()) {
            Some(position) => self.types.get(position as usize).or_else(|| self.placeholder_types.table(id)),
            None => self.index.derived_type(id),
        }
    }

    /// Returns the component with this name in a derived type or its ancestors.
    pub fn component(&self, type_: TypeId, name: &str) -> Option<&TypedEntity> {
        if let Member::Component(component, _) = self.member(type_, name) { Some(component) } else { None }
    }

    /// Returns the component with this name in a derived type or its ancestors, together with the type that declares
    /// the component.
    pub fn component_with_owner(&self, type_: TypeId, name: &str) -> Option<(&TypedEntity, &DerivedTypeTable)> {
        let Member::Component(component, owner) = self.member(type_, name) else { return None };
        Some((component, self.derived_type(owner)?))
    }

    /// Returns whether any component in a reference such as `a%b%c` is a pointer or has no known declaration, so that
    /// the reference may have aliases.
    pub fn has_pointer_component(&self, tree: &Tree, statement: StatementId, reference: &Reference) -> bool {
        let may_be_pointer = |index: usize| {
            let object = Reference { parts: reference.parts[..index].into() };
            let type_ = self.type_of(tree, statement, &object).and_then(|type_| type_.derived());
            let component =
                type_.and_then(|type_| self.component(type_, tree.names.text(reference.parts[index].name.name)));
            component.is_none_or(|component| component.attributes.pointer)
        };
        (1..reference.parts.len()).any(may_be_pointer)
    }

    /// Returns the type-bound procedure that a reference such as `a%b%run` names, if the type of the object `a%b` is
    /// known.
    pub fn binding_of(&self, tree: &Tree, statement: StatementId, reference: &Reference) -> Option<BoundProcedure<'_>> {
        let (last, object) = reference.parts.split_last()?;
        if object.is_empty() {
            return None;
        }
        let object = Reference { parts: object.iter().cloned().collect() };
        let type_ = self.type_of(tree, statement, &object)?;
        let name = tree.names.text(last.name.name);
        let Member::Binding(table, binding) = self.member(type_.derived()?, name) else { return None };
        // The dynamic type of a polymorphic object may bind another procedure.
        let is_static = matches!(type_.base, BaseType::Derived(_));
        let procedure = if is_static { table.module.as_deref().zip(binding.target.as_deref()) } else { None };
        Some(BoundProcedure { procedure, passed_object: &binding.passed_object, object })
    }

    /// Returns the interface of a type-bound procedure, if the procedure is known.
    pub fn interface_of_bound(&self, bound: &BoundProcedure<'_>) -> Option<Arc<ProcedureInterface>> {
        let (module, name) = bound.procedure?;
        let LookupResult::Symbol(_, symbol) = self.index.find_inside(module, name) else { return None };
        symbol.properties.kind.interface().cloned()
    }

    /// Returns the file of the module that a lower-case name refers to in this file, if that is known.
    pub fn file_of_module(&self, module: &str) -> Option<&Path> {
        self.index.file_of_module(module)
    }

    /// Returns the modules of the project that a module names in its own USE statements, in order.
    pub fn modules_used_by(&self, module: &str) -> Vec<&str> {
        self.index.used_modules(module)
    }

    /// Returns the value of an integer named constant that is visible inside a module. Both names are in lower case.
    pub fn constant_in_module(&self, module: &str, name: &str) -> Option<i64> {
        self.index.find_inside(module, name).constant()
    }

    /// Looks up a component or binding of a type.
    pub(super) fn member(&self, type_: TypeId, name: &str) -> Member<'_> {
        let mut current_type = Some(type_);
        for _ in MAX_ANCESTORS.take(0..) {
            let Some(id) = current_type else { return Member::Absent };
            let Some(table) = self.derived_type(id) else { return Member::Absent };
            match table.by_name.get(name) {
                Some(MemberIndex::Component(index)) => {
                    let component = table.components.get(*index as usize);
                    return component.map_or(Member::Absent, |component| Member::Component(component, id));
                }
                Some(MemberIndex::Binding(index)) => {
                    let bound = |binding| Member::Binding(table, binding);
                    return table.bindings.get(*index as usize).map_or(Member::Absent, bound);
                }
                None if table.parent.is_some() => current_type = table.parent,
                None if !table.is_incomplete => return Member::Absent,
                None => match self.placeholder_types.find(PlaceholderKey::Extension(id)) {
                    Some(extension) => current_type = Some(extension),
                    None => return Member::Doubtful(id),
                },
            }
        }
        Member::Absent
    }

    /// Evaluates an integer constant expression. Returns `None` if it is not constant or overflows 64 bits.
    pub fn integer_constant(&self, tree: &Tree, statement: StatementId, expression: &Expression) -> Option<i64> {
        self.integer_constant_with_names(&tree.names, statement, expression)
    }

    /// Like [`Resolved::integer_constant`], if some variables have the values that `value` returns.
    pub fn integer_value(
        &self,
        tree: &Tree,
        statement: StatementId,
        expression: &Expression,
        value: &dyn Fn(Name) -> Option<i64>,
    ) -> Option<i64> {
        let view = ScopeView { resolved: self, names: &tree.names, scope: self.scope_of(statement) };
        let constant = Constant::from_expression(expression, &tree.names).in_dialect(tree.source.dialect);
        evaluate(&constant.substituted(&|&name| Some(name), &|&name| value(name)), &view)
    }

    /// Returns the value of a scalar integer named constant.
    pub(super) fn named_constant(&self, tree: &Tree, statement: StatementId, name: Name) -> Option<i64> {
        ScopeView { resolved: self, names: &tree.names, scope: self.scope_of(statement) }.entity(&name).integer
    }

    /// Like [`Resolved::integer_constant`], for an expression whose names are in an extension of the tree's name table,
    /// such as that of the directives.
    pub fn integer_constant_with_names(
        &self,
        names: &NameTable,
        statement: StatementId,
        expression: &Expression,
    ) -> Option<i64> {
        let view = ScopeView { resolved: self, names, scope: self.scope_of(statement) };
        evaluate(&Constant::from_expression(expression, names), &view)
    }

    /// Evaluates a real or integer constant expression in double precision. Returns `None` if it is not constant, or
    /// needs more than the four basic operations on reals.
    pub fn real_constant(&self, tree: &Tree, statement: StatementId, expression: &Expression) -> Option<f64> {
        let view = ScopeView { resolved: self, names: &tree.names, scope: self.scope_of(statement) };
        evaluate_real(&Constant::from_expression(expression, &tree.names), &view)
    }

    /// Returns the origin of a use-associated name.
    pub fn origin<'a>(&'a self, tree: &'a Tree, symbol: SymbolId) -> Option<ImportOrigin<'a>> {
        let &Symbol { scope, name, ref kind, declaration_span, .. } = self.symbol(symbol);
        // A submodule's declaration hides the entity of its host, unless it extends a generic interface or is the body
        // of a separate module procedure.
        let may_belong_to_host =
            matches!(kind, SymbolKind::Generic { .. } | SymbolKind::Function { .. } | SymbolKind::Subroutine { .. });
        if declaration_span.is_some() && self.hosts[scope].is_some() && !may_belong_to_host {
            return None;
        }
        self.import_in_scope(tree, scope, name)
    }

    /// Returns the scope of a program unit.
    pub fn scope_of_unit(&self, unit: UnitId) -> ScopeId {
        Scopes::for_unit(unit)
    }

    /// Returns the innermost unit that has or contains a scope.
    pub fn unit_of_scope(&self, scope: ScopeId) -> Option<UnitId> {
        let mut scopes = self.scopes_around(scope);
        scopes.find_map(|scope| if let ScopeKind::Unit(unit) = self.scope_kind(scope) { Some(unit) } else { None })
    }

    /// Returns the name of the derived type whose definition contains a statement.
    pub fn enclosing_type(&self, tree: &Tree, statement: StatementId) -> Option<Name> {
        let ScopeKind::Type(construct) = self.scope_kind(self.scope_of(statement)) else { return None };
        let header = &tree.statements[*tree.constructs[construct].headers.first()?].kind;
        if let StatementKind::DerivedType { name, .. } = header { Some(name.name) } else { None }
    }

    /// Returns the origin of a name that the USE statements of one scope import. The name need not have a symbol.
    pub fn import_in_scope<'a>(&'a self, tree: &'a Tree, scope: ScopeId, name: Name) -> Option<ImportOrigin<'a>> {
        self.origin_of(self.find_in_used_modules(scope, name, &tree.names))
    }

    /// Returns the origin of a name that is visible inside a module. Both names are in lower case.
    pub fn origin_in_module<'a>(&'a self, module: &str, name: &'a str) -> Option<ImportOrigin<'a>> {
        self.origin_of(self.index.find_inside(module, name))
    }

    /// Returns the origin of the symbol that a lookup has found in a module of the project.
    pub(super) fn origin_of<'a>(&'a self, lookup: LookupResult<'a>) -> Option<ImportOrigin<'a>> {
        let LookupResult::Symbol(id, export) = lookup else { return None };
        let (module, file) = self.index.module_name_and_file(id)?;
        Some(ImportOrigin { module, file, name: &export.name })
    }

    /// Returns the origin of a named constant that a statement sees through USE. The name need not occur in any
    /// statement. `names` must be the tree's name table or an extension of it.
    pub fn imported_constant<'a>(
        &'a self,
        statement: StatementId,
        name: Name,
        names: &'a NameTable,
    ) -> Option<ImportOrigin<'a>> {
        self.scopes_around(self.scope_of(statement)).find_map(|scope| {
            let lookup = self.find_in_used_modules(scope, name, names);
            let LookupResult::Symbol(_, export) = lookup else { return None };
            if matches!(export.properties.kind, SymbolKind::Parameter(_)) { self.origin_of(lookup) } else { None }
        })
    }

    /// Returns the project file that defines the external function with this name.
    pub fn file_of_external_function(&self, name: &str) -> Option<&Path> {
        self.index.file_of_external_function(name)
    }

    /// Returns the project's modules that this scope and its hosts use, innermost first, each with the span of its USE.
    pub fn used_modules(&self, scope: ScopeId) -> Vec<(&str, Span)> {
        let mut modules = Vec::new();
        for id in self.scopes_around(scope) {
            let Some(current_scope) = self.scopes.all.get(id) else { break };
            for (import, target) in current_scope.uses.iter().zip(&self.use_targets[id]) {
                if let UseTarget::Module(module) = target
                    && let Some((name, _)) = self.index.module_name_and_file(*module)
                {
                    modules.push((name, import.location.1));
                }
            }
            if current_scope.association == HostAssociation::Nothing {
                break;
            }
        }
        modules
    }

    /// Returns whether IMPLICIT NONE applies at a statement and a name is certainly undeclared there. The name need not
    /// occur in any statement. `names` must be the tree's name table or an extension of it.
    pub fn is_undeclared(&self, statement: StatementId, name: Name, names: &NameTable) -> bool {
        let mut rules = self.scopes_around(self.scope_of(statement)).map(|scope| &self.scopes.get(scope).implicit);
        let is_declared =
            |symbol: &Symbol| symbol.declaration_span.is_some() || symbol.use_associated || symbol.type_.is_some();
        let nearest_rules = rules.find(|rules| rules.has_implicit_none || !rules.letter_ranges.is_empty());
        nearest_rules.is_some_and(|rules| rules.has_implicit_none)
            && !self.symbol_at(statement, name).is_some_and(|symbol| is_declared(self.symbol(symbol)))
            && self.is_in_no_module(statement, name, names)
    }

    /// Returns whether a name certainly denotes nothing at a statement: no statement of its scopes mentions it, and no
    /// module supplies it. `names` must be the tree's name table or an extension of it.
    pub fn is_absent(&self, statement: StatementId, name: Name, names: &NameTable) -> bool {
        self.symbol_at(statement, name).is_none() && self.is_in_no_module(statement, name, names)
    }

    /// Returns whether it is certain that no module supplies a name to the scopes of a statement.
    fn is_in_no_module(&self, statement: StatementId, name: Name, names: &NameTable) -> bool {
        let mut scopes = self.scopes_around(self.scope_of(statement));
        scopes.all(|scope| matches!(self.find_in_used_modules(scope, name, names), LookupResult::Absent))
    }

    /// Looks a name up in the modules that a scope uses.
    pub(super) fn find_in_used_modules<'a>(
        &'a self,
        scope: ScopeId,
        name: Name,
        names: &'a NameTable,
    ) -> LookupResult<'a> {
        let (Some(current_scope), Some(targets)) = (self.scopes.all.get(scope), self.use_targets.get(scope)) else {
            return LookupResult::Absent;
        };
        let mut fallback = LookupResult::Absent;
        for code in &current_scope.unseen_code {
            match code {
                UnseenCode::Anything => fallback = LookupResult::Doubtful,
                UnseenCode::Library(library) if library.may_declare(names.text(name)) => {
                    return LookupResult::External(None);
                }
                UnseenCode::Library(_) => {}
            }
        }
        let uses = current_scope.uses.iter().zip(targets).filter_map(|(import, target)| {
            import.remote_name(&name).map(|remote| (names.text(*remote), *target, false))
        });
        let host =
            self.hosts.get(scope).copied().flatten().map(|host| (names.text(name), UseTarget::Module(host), true));
        for (text, target, host_view) in uses.chain(host) {
            let lookup = match target {
                UseTarget::Module(id) => self.index.find(id, text, host_view),
                UseTarget::External(library) if library.may_declare_anything() => LookupResult::Doubtful,
                UseTarget::External(library) if library.may_declare(text) => {
                    LookupResult::External(super::external::external_constant(text))
                }
                UseTarget::External(_) => LookupResult::Absent,
                UseTarget::Missing => LookupResult::Doubtful,
            };
            match (lookup, fallback) {
                (LookupResult::Symbol(..), _) => return lookup,
                (LookupResult::External(_), _) | (LookupResult::Doubtful, LookupResult::Absent) => fallback = lookup,
                _ => {}
            }
        }
        fallback
    }
}

/// The meaning of a name after `object%`.
pub(super) enum Member<'a> {
    /// A component, and the type that has it.
    Component(&'a TypedEntity, TypeId),
    /// A type-bound procedure, and the type that binds it.
    Binding(&'a DerivedTypeTable, &'a DeclaredBinding<String>),
    /// The name was not found, but the type with this id may have members whose declarations are missing.
    Doubtful(TypeId),
    /// The type has no member with this name.
    Absent,
}
