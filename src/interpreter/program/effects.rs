//! The variables that a procedure which is not inlined may read and change.
//!
//! `camfort-semantics` knows the changes that each statement makes. This module adds them up over the callees of one
//! procedure, and says so if it gives up. The summaries of `camfort-project` cannot take its place: they need every
//! file parsed, and list neither reads, nor COMMON blocks, nor structures.

use std::sync::{Arc, PoisonError};

use camfort_project::program::Termination;
use camfort_semantics::flow::{ends_program, may_jump};
use camfort_semantics::names::{ExpressionContext, PartClass, ProcedureInterface, ScopeId, SymbolId, SymbolKind};
use camfort_semantics::procedures::{self, KnownProcedures, effects_with_known_callees, namelist_symbols};
use camfort_source::contains_word;
use camfort_syntax::intrinsics::{self, IntrinsicClass, library_procedure};
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::{Entity, File, Program, ProgramUnit};
use crate::hash::hash_text;

/// The maximum number of procedures that are read to find the effects of one.
const MAX_PROCEDURES: usize = 12;
/// The maximum number of calls between a procedure and the statement with which it ends the program.
const MAX_STOP_DEPTH: usize = 2;

/// The effects of a procedure and its callees. Variables are identified by [`Entity::storage_key`].
#[derive(Debug, Default)]
pub(crate) struct Effects {
    /// The module and COMMON variables that are mentioned.
    pub(crate) mentioned: FxHashSet<u64>,
    /// The module and COMMON variables that may be changed.
    pub(crate) changed: FxHashSet<u64>,
    /// The procedure's own variables and dummy arguments that may be changed.
    pub(crate) changed_locals: FxHashSet<SymbolId>,
    /// The procedure's own variables and dummy arguments that it mentions outside their declarations.
    pub(crate) used_locals: FxHashSet<SymbolId>,
    /// Whether a callee was not found or not read, so that further variables may be mentioned.
    pub(crate) is_incomplete: bool,
    /// Whether variables that are not mentioned may be read, through an alias or a PURE defined operation.
    pub(crate) may_read_others: bool,
    /// Whether variables that are not mentioned may be changed through an alias, as `p = 0` changes the target of `p`.
    pub(crate) may_change_others: bool,
    /// Whether there is input/output, a changed saved variable, or a call of a library subroutine.
    pub(crate) is_impure: bool,
    /// Whether the procedure ends the program on every path.
    pub(crate) never_returns: bool,
}

impl Entity<'_> {
    /// Returns whether the entity belongs to a module or a COMMON block.
    pub fn is_global(self) -> bool {
        self.symbol().use_associated || self.symbol().in_common
    }

    /// Returns the name of a module variable, or of the whole COMMON block of a variable. All variables of a module
    /// that are in EQUIVALENCE statements have the module's name.
    pub fn storage_name(self) -> String {
        let name = self.qualified_name();
        match (self.common_block(), name.rsplit_once("::")) {
            (Some(block), _) => block.to_owned(),
            (None, Some((module, _))) if self.symbol().is_equivalenced => module.to_owned(),
            (None, _) => name,
        }
    }

    /// Returns the hash of the [storage name](Entity::storage_name).
    pub(crate) fn storage_key(self) -> u64 {
        hash_text(self.storage_name())
    }
}

impl Program<'_> {
    pub(crate) fn effects(&self, procedure: ProgramUnit<'_>) -> Arc<Effects> {
        let table = || self.effects.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(effects) = table().get(&procedure.key()) {
            return Arc::clone(effects);
        }
        let never_returns = self.ends_program(procedure, 0);
        let effects = Arc::new(Effects { never_returns, ..self.statement_effects(procedure, procedure.statements()) });
        Arc::clone(table().entry(procedure.key()).or_insert(effects))
    }

    /// Returns whether a procedure may mention a dummy argument outside its declaration.
    pub fn may_use(&self, procedure: ProgramUnit<'_>, dummy: Entity<'_>) -> bool {
        let is_named = |id: StatementId| {
            let is_letter = |byte: &&u8| byte.is_ascii_alphanumeric() || **byte == b'_';
            // The name after a percent sign is that of a component.
            procedure.file.source_text(id).split(|&byte| byte == b'%').enumerate().any(|(index, text)| {
                let start = if index == 0 { 0 } else { text.iter().take_while(is_letter).count() };
                contains_word(&text[start..], dummy.name().as_bytes())
            })
        };
        let bounds = &procedure.file.tree.units[procedure.id];
        let mut statements = (bounds.first.index() + 1..bounds.last.index()).map(StatementId::new);
        let declarations = dummy.file.declaring_statements(dummy.symbol().scope, dummy.symbol().name);
        self.effects(procedure).used_locals.contains(&dummy.id)
            || statements.any(|id| !declarations.contains(&id) && is_named(id))
    }

    /// Returns whether a procedure or one of its known callees has a statement that may change a module variable, a
    /// COMMON variable, or a dummy argument of that procedure.
    pub fn may_change(&self, procedure: ProgramUnit<'_>, variable: Entity<'_>) -> bool {
        let effects = self.effects(procedure);
        if variable.is_global() {
            return effects.changed.contains(&variable.storage_key());
        }
        variable.file.id == procedure.file.id && effects.changed_locals.contains(&variable.id)
    }

    /// Returns whether a procedure certainly changes nothing but its result and its local variables.
    pub fn is_pure(&self, procedure: ProgramUnit<'_>) -> bool {
        let effects = self.effects(procedure);
        let is_kept = |dummy: &Entity<'_>| {
            dummy.symbol().intent == Some(Intent::In) || !effects.changed_locals.contains(&dummy.id)
        };
        !effects.is_impure
            && !effects.is_incomplete
            && effects.changed.is_empty()
            && procedure.host_procedure().is_none()
            && procedure.dummies().iter().flatten().all(is_kept)
    }

    /// Returns whether a statement that every call reaches ends the program. `depth` counts the callees on the way.
    fn ends_program(&self, procedure: ProgramUnit<'_>, depth: usize) -> bool {
        let (file, tree) = (procedure.file, &*procedure.file.tree);
        let may_leave = |id| {
            may_jump(tree, id) || matches!(tree.statements[id].kind.executed_statement(), StatementKind::Return(_))
        };
        let reached = procedure.statements().iter().copied().take_while(|&id| !may_leave(id));
        reached.filter(|&id| tree.constructs_around(id).next().is_none()).any(|id| match &tree.statements[id].kind {
            kind if ends_program(tree, &file.names, id, kind) => true,
            StatementKind::Call { procedure: Reference { parts, .. }, .. }
                if parts.len() == 1 && depth < MAX_STOP_DEPTH =>
            {
                let name = file.text(parts[0].name.name);
                let callee = self.procedure(file, file.names.scope_of(id), name);
                callee.map_or_else(|| always_aborts(name), |callee| self.ends_program(callee, depth + 1))
            }
            _ => false,
        })
    }

    /// Returns the effects of some statements of a procedure, and of their callees.
    pub(crate) fn statement_effects(&self, procedure: ProgramUnit<'_>, statements: &[StatementId]) -> Effects {
        let mut search = EffectSearch {
            program: self,
            procedures: vec![procedure],
            effects: Effects::default(),
            aliased: FxHashSet::default(),
        };
        search.add_statements(procedure, statements);
        let mut next = 1;
        while let Some(&callee) = search.procedures.get(next) {
            search.add_statements(callee, callee.statements());
            next += 1;
        }
        let EffectSearch { mut effects, aliased, .. } = search;
        effects.may_read_others |= !aliased.is_empty();
        effects.may_change_others |= !aliased.is_disjoint(&effects.changed);
        effects
    }

    /// Returns whether a function may change one of its arguments. One with neither a body nor an interface is taken to
    /// change none, as it is when a run calls it.
    pub(crate) fn may_change_arguments(&self, function: Entity<'_>, scope: ScopeId) -> bool {
        let (file, symbol) = (function.file, function.symbol());
        if let SymbolKind::Generic { .. } = symbol.kind {
            let specifics = file.names.specifics(&file.tree, scope, function.name()).procedures;
            return specifics.iter().filter_map(|specific| specific.interface).any(has_definable_dummy);
        }
        let Some(body) = self.procedure(file, scope, function.name()) else {
            return symbol.kind.interface().is_some_and(|interface| has_definable_dummy(interface));
        };
        let mut cache = self.changes_arguments.lock().unwrap_or_else(PoisonError::into_inner);
        *cache.entry(body.key()).or_insert_with(|| may_change_dummies(body))
    }
}

fn has_definable_dummy(function: &ProcedureInterface) -> bool {
    let mut attributes = function.dummies.iter().map(|dummy| &dummy.attributes);
    !function.is_pure && attributes.any(|dummy| dummy.intent != Some(Intent::In) && !dummy.value)
}

/// Returns whether the statements of a procedure may change one of its dummy arguments.
fn may_change_dummies(procedure: ProgramUnit<'_>) -> bool {
    // The range includes internal procedures, which may change the arguments of their host.
    let Unit { first, last, .. } = procedure.file.tree.units[procedure.id];
    let statements = Vec::from_iter((first.index()..=last.index()).map(StatementId::new));
    let changes = procedures::effects(&procedure.file.tree, &procedure.file.names, &statements).changes;
    procedure.dummies().into_iter().flatten().any(|dummy| {
        let symbol = dummy.symbol();
        // INTENT(IN) does not protect the target of a pointer.
        let is_protected = symbol.is_value || symbol.intent == Some(Intent::In) && !symbol.is_pointer;
        !is_protected && (symbol.is_target || changes.iter().any(|&(changed, _)| changed == dummy.id))
    })
}

/// Returns whether a library procedure with this lower-case name always ends the program.
pub(crate) fn always_aborts(name: &str) -> bool {
    Termination::from_name(name) == Some(Termination::LibraryAbort)
}

/// A breadth-first search of the call graph that adds up effects.
struct EffectSearch<'p> {
    program: &'p Program<'p>,
    /// The procedure whose effects are wanted, and then the callees that were found so far.
    procedures: Vec<ProgramUnit<'p>>,
    effects: Effects,
    /// The mentioned module and COMMON variables that are pointers or targets, or whose pointer components are used.
    aliased: FxHashSet<u64>,
}

impl<'p> EffectSearch<'p> {
    /// Adds the direct effects of some statements of a procedure, and queues their callees.
    fn add_statements(&mut self, unit: ProgramUnit<'p>, statements: &[StatementId]) {
        let file = unit.file;
        let mut seen = FxHashSet::default();
        for &id in statements {
            let kind = &file.tree.statements[id].kind;
            let is_unparsed = matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_));
            self.effects.is_incomplete |= is_unparsed || file.has_implicit_call(id);
            self.effects.is_impure |= matches!(kind.executed_statement(), StatementKind::InputOutput(_));
            self.effects.may_read_others |= has_defined_operation(file, id);
            walk_references(&file.tree.names, kind, &mut |reference, access| {
                let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
                let entity = Entity { file, id: symbol };
                self.add_reference(entity, id, reference, access);
                if seen.insert(symbol) {
                    self.add_mention(entity, id);
                }
            });
        }

        // The other effects of a function are added when its turn comes.
        let keeps_arguments = |id| !self.program.may_change_arguments(Entity { file, id }, unit.scope());
        let known = KnownProcedures { changes_nothing: &keeps_arguments, argument_effects: &|_| None };
        let mut changes = effects_with_known_callees(&file.tree, &file.names, statements, &known).changes;
        changes.dedup_by_key(|&mut (symbol, _)| symbol);
        for (id, _) in changes {
            self.add_change(Entity { file, id });
        }
    }

    /// Adds the effects that depend on the form of a reference. `entity` is its first name.
    fn add_reference(&mut self, entity: Entity<'p>, id: StatementId, reference: &Reference, access: Access) {
        let File { tree, names, .. } = entity.file;
        if access != Access::Declared && self.is_in_first_file(entity) {
            self.effects.used_locals.insert(entity.id);
        }
        // After `p => x` or `equivalence (p, x)`, an assignment to `p` changes `x`.
        let is_pointed_at = matches!(tree.statements[id].kind.executed_statement(),
            StatementKind::PointerAssignment { value, .. } if value.span == reference.span());
        if is_pointed_at || access == Access::Equivalenced {
            self.add_change(entity);
        }
        if reference.parts.len() > 1 {
            // The dynamic type of `a` selects the procedure in `a%f()`.
            self.effects.is_incomplete |=
                access == Access::Called || names.classify(tree, id, reference).contains(&PartClass::Function);
            if entity.is_global() && names.has_pointer_component(tree, id, reference) {
                self.aliased.insert(entity.storage_key());
            }
        } else if access == Access::Called && matches!(entity.symbol().kind, SymbolKind::Unknown) {
            self.add_callee(entity, id);
        }
    }

    /// Adds the effects that any mention of a name has.
    fn add_mention(&mut self, entity: Entity<'p>, id: StatementId) {
        let (file, symbol) = (entity.file, entity.symbol());
        match symbol.kind {
            SymbolKind::Variable if entity.is_global() => {
                self.effects.mentioned.insert(entity.storage_key());
                if symbol.is_pointer || symbol.is_target {
                    self.aliased.insert(entity.storage_key());
                }
            }
            // A saved pointer may have got its target in an earlier call.
            SymbolKind::Variable => self.effects.may_read_others |= symbol.is_saved && symbol.is_pointer,
            SymbolKind::Namelist => {
                let members = namelist_symbols(&file.tree, &file.names, id, symbol.name);
                // The members of an imported group are not known here.
                self.effects.is_incomplete |= members.is_empty();
                for member in members.into_iter().map(|id| Entity { file, id }) {
                    if self.is_in_first_file(member) {
                        self.effects.used_locals.insert(member.id);
                    }
                    if matches!(member.symbol().kind, SymbolKind::Variable) {
                        self.add_mention(member, id);
                    }
                }
            }
            SymbolKind::Intrinsic => {
                let class = intrinsics::procedure(entity.name()).map(|intrinsic| intrinsic.class);
                self.effects.is_impure |= matches!(class, Some(IntrinsicClass::Impure | IntrinsicClass::Subroutine));
            }
            SymbolKind::Function { .. }
            | SymbolKind::Subroutine { .. }
            | SymbolKind::ExternalProcedure
            | SymbolKind::ProcedurePointer
            | SymbolKind::Generic { .. } => self.add_callee(entity, id),
            _ => {}
        }
    }

    fn add_change(&mut self, entity: Entity<'p>) {
        let SymbolKind::Variable = entity.symbol().kind else { return };
        if entity.is_global() {
            self.effects.mentioned.insert(entity.storage_key());
            self.effects.changed.insert(entity.storage_key());
            return;
        }
        self.effects.is_impure |= entity.symbol().is_saved;
        self.effects.may_change_others |= entity.symbol().is_saved && entity.symbol().is_pointer;
        if self.is_in_first_file(entity) {
            self.effects.changed_locals.insert(entity.id);
        }
    }

    /// Queues a procedure that a statement calls or passes on.
    fn add_callee(&mut self, callee: Entity<'p>, id: StatementId) {
        if library_procedure(callee.name()).is_some() {
            self.effects.is_impure = true;
            return;
        }
        if self.procedures.len() == MAX_PROCEDURES {
            self.effects.is_incomplete = true;
            return;
        }
        match self.program.procedure(callee.file, callee.file.names.scope_of(id), callee.name()) {
            Some(body) if self.procedures.iter().any(|known| known.key() == body.key()) => {}
            Some(body) => self.procedures.push(body),
            None => self.effects.is_incomplete = true,
        }
    }

    /// Returns whether the id of an entity is valid in the file of the procedure whose effects are wanted.
    fn is_in_first_file(&self, entity: Entity<'_>) -> bool {
        entity.file.id == self.procedures[0].file.id
    }
}

/// Returns whether a statement has a defined operation or is a defined assignment.
/// A pure one is not among the implicit calls, but may still read module variables.
fn has_defined_operation(file: &File, statement: StatementId) -> bool {
    let context = ExpressionContext { tree: &file.tree, resolved: &file.names, statement };
    let kind = &file.tree.statements[statement].kind;
    let mut is_defined = matches!(kind.executed_statement(),
        StatementKind::Assignment { target, value } if context.is_defined_assignment(target, value));
    walk_expressions(&file.tree.names, kind, &mut |expression| is_defined |= context.is_defined_operation(expression));
    is_defined
}
