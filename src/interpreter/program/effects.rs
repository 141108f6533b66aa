//! The variables that a procedure which is not inlined may read and change.
//!
//! The whole-program summaries of `camfort-project` would parse every file. This search follows only the calls of one
//! procedure, and says so if it gives up.

use std::sync::{Arc, PoisonError};

use camfort_semantics::names::{SymbolId, SymbolKind};
use camfort_syntax::intrinsics::{self, IntrinsicClass, library_procedure};
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::{Entity, Program, ProgramUnit};
use crate::hash::hash_text;

/// The maximum number of procedures that are read to find the effects of one.
const MAX_PROCEDURES: usize = 12;

/// The effects of a procedure and its callees. Variables are identified by [`Entity::storage_key`].
#[derive(Debug, Default)]
pub(crate) struct Effects {
    /// The module and COMMON variables that are mentioned.
    pub(crate) mentioned: FxHashSet<u64>,
    /// The module and COMMON variables that may be changed.
    pub(crate) changed: FxHashSet<u64>,
    /// The procedure's own variables and dummy arguments that may be changed.
    pub(crate) changed_locals: FxHashSet<SymbolId>,
    /// Whether a callee was not found or not read, so that further variables may be mentioned.
    pub(crate) is_incomplete: bool,
    /// Whether there is input/output, a changed saved variable, or a call of a library subroutine.
    pub(crate) is_impure: bool,
}

impl Entity<'_> {
    /// Returns a hash that identifies a module variable, or the whole COMMON block of a variable.
    pub(crate) fn storage_key(self) -> u64 {
        self.common_block().map_or_else(|| hash_text(self.qualified_name()), hash_text)
    }
}

impl Program<'_> {
    pub(crate) fn effects(&self, procedure: ProgramUnit<'_>) -> Arc<Effects> {
        let table = || self.effects.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(effects) = table().get(&procedure.key()) {
            return Arc::clone(effects);
        }
        let (mut effects, mut units, mut next) = (Effects::default(), vec![procedure], 0);
        while let Some(&unit) = units.get(next) {
            for (scope, name) in add_own_effects(unit, procedure, &mut effects) {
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
        Arc::clone(table().entry(procedure.key()).or_insert(Arc::new(effects)))
    }
}

/// Adds the effects of the statements of `unit`, which `root` is or calls. Returns the names that they call.
fn add_own_effects<'p>(
    unit: ProgramUnit<'p>,
    root: ProgramUnit<'p>,
    effects: &mut Effects,
) -> Vec<(camfort_semantics::names::ScopeId, &'p str)> {
    let (file, mut callees, mut seen) = (unit.file, Vec::new(), FxHashSet::default());
    for &id in unit.statements() {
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
