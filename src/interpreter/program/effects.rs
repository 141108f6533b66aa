//! The variables that a procedure which is not inlined may read and change.
//!
//! The whole-program summaries of `camfort-project` would parse every file. This search follows only the calls of one
//! procedure, and says so if it gives up.

use std::sync::{Arc, PoisonError};

use camfort_project::program::Termination;
use camfort_semantics::flow::{ends_program, may_jump};
use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_source::contains_word;
use camfort_syntax::intrinsics::{self, IntrinsicClass, library_procedure};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::{Entity, Program, ProgramUnit};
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
    /// Whether there is input/output, a changed saved variable, or a call of a library subroutine.
    pub(crate) is_impure: bool,
    /// Whether the procedure ends the program on every path.
    pub(crate) never_returns: bool,
}

impl Entity<'_> {
    /// Returns the name of a module variable, or of the whole COMMON block of a variable. All variables of a module
    /// that are in EQUIVALENCE statements have the module's name.
    pub fn storage_name(self) -> String {
        let name = self.qualified_name();
        let module = name.rsplit_once("::").map(|(module, _)| module).filter(|_| self.symbol().is_equivalenced);
        self.common_block().or(module).unwrap_or(&name).to_owned()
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
            StatementKind::Call { procedure: Reference { parts, .. } }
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
        let (mut effects, mut units, mut next) = (Effects::default(), vec![procedure], 0);
        while let Some(&unit) = units.get(next) {
            let statements = if next == 0 { statements } else { unit.statements() };
            for (scope, name) in add_own_effects(unit, statements, procedure, &mut effects) {
                let is_library = library_procedure(name).is_some();
                let callee =
                    (units.len() < MAX_PROCEDURES && !is_library).then(|| self.procedure(unit.file, scope, name));
                match callee.flatten() {
                    Some(callee) if units.iter().any(|known| known.key() == callee.key()) => {}
                    Some(callee) => units.push(callee),
                    None if is_library => effects.is_impure = true,
                    None => effects.is_incomplete = true,
                }
            }
            next += 1;
        }
        effects
    }
}

/// Returns whether a library procedure with this lower-case name always ends the program.
pub(crate) fn always_aborts(name: &str) -> bool {
    Termination::from_name(name) == Some(Termination::LibraryAbort)
}

/// Adds the effects of some statements of `unit`, which `root` is or calls. Returns the names that they call.
fn add_own_effects<'p>(
    unit: ProgramUnit<'p>,
    statements: &[StatementId],
    root: ProgramUnit<'p>,
    effects: &mut Effects,
) -> Vec<(camfort_semantics::names::ScopeId, &'p str)> {
    let (file, mut callees, mut seen) = (unit.file, Vec::new(), FxHashSet::default());
    for &id in statements {
        let kind = &file.tree.statements[id].kind;
        effects.is_impure |= matches!(kind.executed_statement(), StatementKind::InputOutput(_));
        effects.is_incomplete |= matches!(kind, StatementKind::Unparsed(_) | StatementKind::MacroStatement(_));
        let unchanged_arguments = arguments_with_intent_in(unit, id);
        walk_references(&file.tree.names, kind, &mut |reference, access| {
            let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
            let entity = Entity { file, id: symbol };
            let is_changed = !matches!(access, Access::Read | Access::Output | Access::Listed | Access::Declared)
                && !unchanged_arguments.contains(&reference.span());
            effects.is_incomplete |= access == Access::Called && reference.parts.len() > 1;
            effects.used_locals.extend((access != Access::Declared && file.id == root.file.id).then_some(symbol));
            if !seen.insert((symbol, is_changed)) {
                return;
            }
            let symbol = entity.symbol();
            match symbol.kind {
                SymbolKind::Variable if symbol.use_associated || symbol.in_common => {
                    effects.mentioned.insert(entity.storage_key());
                    effects.changed.extend(is_changed.then(|| entity.storage_key()));
                }
                SymbolKind::Variable if is_changed && access != Access::Initialized => {
                    effects.is_impure |= symbol.is_saved;
                    effects.changed_locals.extend((file.id == root.file.id).then_some(entity.id));
                }
                SymbolKind::Intrinsic => {
                    let class = intrinsics::procedure(entity.name()).map(|intrinsic| intrinsic.class);
                    effects.is_impure |= matches!(class, Some(IntrinsicClass::Impure | IntrinsicClass::Subroutine));
                }
                SymbolKind::Function { .. }
                | SymbolKind::Subroutine { .. }
                | SymbolKind::ExternalProcedure
                | SymbolKind::ProcedurePointer
                | SymbolKind::Generic { .. } => callees.push((file.names.scope_of(id), entity.name())),
                SymbolKind::Unknown if access == Access::Called => callees.push((symbol.scope, entity.name())),
                _ => {}
            }
        });
    }
    callees
}

/// Returns the spans of the arguments of a CALL whose dummy arguments have INTENT(IN).
fn arguments_with_intent_in(unit: ProgramUnit<'_>, id: StatementId) -> Vec<camfort_source::Span> {
    let file = unit.file;
    let StatementKind::Call { procedure } = file.tree.statements[id].kind.executed_statement() else {
        return Vec::new();
    };
    let symbol = file.names.symbol_at(id, procedure.parts[0].name.name).map(|symbol| file.names.symbol(symbol));
    let Some(interface) = symbol.and_then(|symbol| symbol.kind.interface()) else { return Vec::new() };
    let has_intent_in = |(position, argument): &(usize, &Argument)| {
        let dummy = interface.dummy_for(argument, *position, &file.tree.names);
        dummy.is_some_and(|dummy| dummy.attributes.intent == Some(Intent::In))
    };
    let arguments = procedure.arguments().enumerate().filter(has_intent_in);
    arguments.filter_map(|(_, argument)| Some(argument.reference()?.span())).collect()
}
