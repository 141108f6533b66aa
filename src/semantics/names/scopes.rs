//! The scopes of a file, and the scope of each statement (clause 19 of the standard). This step does not look at names.
//!
//! Every program unit is a scope. So are BLOCK, ASSOCIATE and CHANGE TEAM constructs, each guard of SELECT TYPE and
//! SELECT RANK, derived types and DEC structures. Scope 0 contains the stray statements between units, and unit *n* has
//! scope *n* + 1.

use camfort_source::Span;
use camfort_syntax::{ConstructId, ConstructKind, Name, Prefix, StatementId, StatementKind, Tree, UnitId, UnitKind};
use oxc_index::{IndexSlice, IndexVec, index_vec};
use rustc_hash::{FxHashMap, FxHashSet};

use super::declared::{Accessibility, Declared, DeclaredBinding, DeclaredType, DeclaredUse};
use super::external::ExternalLibrary;
use super::symbol::ScopeId;

/// The scope of any statements that lie outside all program units.
pub(super) const FILE_SCOPE: ScopeId = ScopeId::from_raw(0);

/// A scope with the declarations of its specification part.
#[derive(Clone, Debug)]
pub(super) struct Scope {
    /// The construct that creates the scope.
    pub kind: ScopeKind,
    pub parent: Option<ScopeId>,
    /// The scope of the enclosing program unit or file. A unit's scope refers to itself.
    unit: ScopeId,
    /// The names of the enclosing scope that are visible.
    pub association: HostAssociation,
    /// Declared names in the order of their first mention. The list is empty once the names are resolved.
    pub symbols: Vec<Declared<Name>>,
    /// The index in `symbols` of each name.
    pub by_name: FxHashMap<Name, u32>,
    /// Indices into `symbols`, in the order in which statements mention them.
    pub mention_order: Vec<u32>,
    pub uses: Vec<DeclaredUse<Name>>,
    pub access: Accessibility<Name>,
    /// The scope's IMPLICIT rules. They are consulted only if the scope is a program unit.
    pub implicit: ImplicitRules,
    /// The missing include files and unparsed statements that may declare names in this scope.
    pub unseen_code: Vec<UnseenCode>,
    /// Assignments of the specification part that look like statement functions.
    pub statement_functions: Vec<StatementId>,
    /// Whether the first executable statement has been passed.
    pub in_execution_part: bool,
    /// Whether the scope has a SAVE statement without a list.
    pub saves_all: bool,
    /// Type-bound procedures of a derived type.
    pub bindings: Vec<DeclaredBinding<Name>>,
}

/// The construct that creates a scope.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ScopeKind {
    /// The file itself, which holds any statements outside all program units.
    File,
    /// A program unit, subprogram or interface body.
    Unit(UnitId),
    /// A BLOCK construct.
    Block(ConstructId),
    /// An ASSOCIATE or CHANGE TEAM construct.
    Associate(ConstructId),
    /// The block from one guard of SELECT TYPE or SELECT RANK (such as TYPE IS) to the next guard.
    Guard(ConstructId, StatementId),
    /// A derived type or DEC structure.
    Type(ConstructId),
}

/// The names of the host that are visible in a scope.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum HostAssociation {
    /// Every name of the host is visible.
    All,
    /// Only the names that IMPORT lists are visible.
    Listed(FxHashSet<Name>),
    /// No name of the host is visible.
    Nothing,
}

/// Code that could not be read or parsed, and that may declare names.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum UnseenCode {
    /// The include file of a known library such as MPI, whose names are recognised by their prefixes.
    Library(&'static ExternalLibrary),
    /// A missing include file or an unparsed statement.
    Anything,
}

/// The implicit typing rules of one unit. Later entries take precedence.
#[derive(Clone, Debug, Default)]
pub(super) struct ImplicitRules {
    pub has_implicit_none: bool,
    pub letter_ranges: Vec<(u8, u8, DeclaredType<Name>)>,
}

impl Scope {
    /// Records that missing or unparsed code may declare names in this scope.
    pub(super) fn record_unseen_code(&mut self, code: UnseenCode) {
        if !self.unseen_code.contains(&code) {
            self.unseen_code.push(code);
        }
    }

    fn new(kind: ScopeKind, parent: Option<ScopeId>, unit: ScopeId, association: HostAssociation) -> Self {
        Scope {
            kind,
            parent,
            unit,
            association,
            symbols: Vec::new(),
            by_name: FxHashMap::default(),
            mention_order: Vec::new(),
            uses: Vec::new(),
            access: Accessibility::default(),
            implicit: ImplicitRules::default(),
            unseen_code: Vec::new(),
            statement_functions: Vec::new(),
            in_execution_part: false,
            saves_all: false,
            bindings: Vec::new(),
        }
    }

    /// Returns whether this is the scope of a program unit or of the file. Only those scopes own implicitly declared
    /// names.
    pub(super) fn is_unit(&self) -> bool {
        matches!(self.kind, ScopeKind::Unit(_) | ScopeKind::File)
    }

    /// Returns the declaration of a name, creating it if necessary, and records the mention.
    pub(super) fn declare(&mut self, name: Name, span: Option<Span>) -> &mut Declared<Name> {
        let index = *self.by_name.entry(name).or_insert_with(|| {
            self.symbols.push(Declared::new(name, span));
            self.symbols.len() as u32 - 1
        });
        self.mention_order.push(index);
        &mut self.symbols[index as usize]
    }

    /// Frees the declared names. They take as much memory as the symbols that replace them.
    pub(super) fn discard_declarations(&mut self) {
        (self.symbols, self.by_name, self.mention_order) = Default::default();
    }

    pub(super) fn declaration(&self, name: Name) -> Option<&Declared<Name>> {
        self.symbols.get(*self.by_name.get(&name)? as usize)
    }
}

/// The scopes of a file.
#[derive(Clone, Debug, Default)]
pub(super) struct Scopes {
    /// All scopes. Each scope comes after its enclosing scope.
    pub all: IndexVec<ScopeId, Scope>,
    /// The scope of each statement. The header of a scoping construct belongs to the enclosing scope.
    pub by_statement: IndexVec<StatementId, ScopeId>,
    /// The scope that each construct creates, if any. For a construct with guards, this is the scope of the last guard.
    pub by_construct: IndexVec<ConstructId, Option<ScopeId>>,
}

impl Scopes {
    pub(super) fn for_unit(unit: UnitId) -> ScopeId {
        ScopeId::from_raw(unit.raw() + 1)
    }

    pub(super) fn get(&self, id: ScopeId) -> &Scope {
        &self.all[id]
    }

    pub(super) fn get_mut(&mut self, id: ScopeId) -> &mut Scope {
        &mut self.all[id]
    }

    /// Returns the innermost unit or file scope that contains a scope, which may be the scope itself.
    pub(super) fn unit_scope(&self, id: ScopeId) -> ScopeId {
        self.get(id).unit
    }

    /// Creates the empty scopes of a tree.
    pub(super) fn from_tree(tree: &Tree) -> Scopes {
        let mut scopes = Scopes {
            all: index_vec![Scope::new(ScopeKind::File, None, ScopeId::from(0_usize), HostAssociation::Nothing)],
            by_statement: IndexVec::with_capacity(tree.statements.len()),
            by_construct: index_vec![None; tree.constructs.len()],
        };
        for (id, unit) in tree.units.iter_enumerated() {
            let parent = unit.parent.map(Scopes::for_unit);
            let association =
                if has_host_association(tree, id) { HostAssociation::All } else { HostAssociation::Nothing };
            scopes.all.push(Scope::new(ScopeKind::Unit(id), parent, Scopes::for_unit(id), association));
        }
        // For each construct, the scope of the statements directly inside it.
        let mut inner_scopes = index_vec![None; tree.constructs.len()];
        for id in tree.statements.indices() {
            let scope = scopes.assign_scope(tree, id, &mut inner_scopes);
            scopes.by_statement.push(scope);
        }
        scopes
    }

    /// Returns the scope of a statement. If the statement opens a construct or guard that has its own scope, also
    /// creates that scope.
    fn assign_scope(
        &mut self,
        tree: &Tree,
        id: StatementId,
        inner_scopes: &mut IndexSlice<ConstructId, [Option<ScopeId>]>,
    ) -> ScopeId {
        let unit = tree.unit_of.get(id).copied().flatten();
        let unit_scope = unit.map_or(FILE_SCOPE, Scopes::for_unit);
        let construct = tree.construct_of.get(id).copied().flatten();
        let Some(construct_id) = construct.filter(|&id| Some(tree.constructs[id].unit) == unit) else {
            return unit_scope;
        };
        let construct = &tree.constructs[construct_id];
        let enclosing_scope = construct.parent.and_then(|parent| inner_scopes[parent]).unwrap_or(unit_scope);
        let is_opening = construct.headers.first() == Some(&id);
        let kind = match (&construct.kind, is_opening) {
            (ConstructKind::Block, true) => Some(ScopeKind::Block(construct_id)),
            (ConstructKind::Associate | ConstructKind::ChangeTeam, true) => Some(ScopeKind::Associate(construct_id)),
            (ConstructKind::DerivedType | ConstructKind::Structure, true) => Some(ScopeKind::Type(construct_id)),
            (ConstructKind::SelectType | ConstructKind::SelectRank, false) => {
                let is_guard =
                    matches!(tree.statements[id].kind, StatementKind::TypeGuard(..) | StatementKind::RankCase(..));
                is_guard.then_some(ScopeKind::Guard(construct_id, id))
            }
            _ => None,
        };
        if let Some(kind) = kind {
            let scope = self.all.push(Scope::new(kind, Some(enclosing_scope), unit_scope, HostAssociation::All));
            inner_scopes[construct_id] = Some(scope);
            self.by_construct[construct_id] = Some(scope);
            return enclosing_scope;
        }
        if is_opening {
            inner_scopes[construct_id] = Some(enclosing_scope);
        }
        inner_scopes[construct_id].unwrap_or(enclosing_scope)
    }
}

/// Returns whether a unit has host association without IMPORT, as contained procedures and interface bodies with the
/// prefix MODULE do.
fn has_host_association(tree: &Tree, unit: UnitId) -> bool {
    tree.units[unit].kind != UnitKind::InterfaceBody
        || tree.subprogram(unit).is_some_and(|subprogram| subprogram.prefixes.contains(&Prefix::Module))
}
