//! Finds the callees that may change an integer which the edited code reads for the first time, or at another point.
//!
//! A callee that is not executed is taken to keep all sizes. That would hide the slip in
//! `n = alive; call drop_last(); total = sum(mass(1:n))`, so such a callee is executed.

use camfort_interpreter::program::{Entity, File, Program, ProgramUnit};
use camfort_project::workspace::Side;
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::SymbolKind;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::{Intent, Reference, StatementId, StatementKind};
use rustc_hash::FxHashSet;

use crate::changes::structure::{callees_at, statement_words};
use crate::changes::variant::Variant;
use crate::changes::versions::ProgramPair;

/// The integers that the added, removed and moved assignments to integers read, and those that only one version of an
/// edited statement reads.
#[derive(Default)]
pub(super) struct CopiedIntegers<'p> {
    /// The module and COMMON variables among them.
    globals: Vec<Entity<'p>>,
    /// The old paths of the subroutines that may change one of them through an argument.
    receivers: FxHashSet<UnitPath>,
}

impl<'p> CopiedIntegers<'p> {
    pub(super) fn new(variant: &Variant<'p>) -> Self {
        let mut copied = CopiedIntegers::default();
        for (side, unit) in Side::enumerate(variant.units) {
            let statements = variant.changed_statements(side, unit);
            let displaced = statements.iter().filter(|changed| changed.counterpart.is_none());
            let ids = displaced.flat_map(|changed| changed.crossed.iter().chain([&changed.id]));
            let mut sources = Vec::from_iter(ids.flat_map(|&id| sources(unit, id)));
            // Whether `a(j+k)` equals `a(j+2)` depends on the callees that get `k`.
            for (id, partner) in statements.iter().filter_map(|changed| Some((changed.id, changed.partner?))) {
                let other_words = statement_words(variant.units[side.other()].file, [partner]);
                let is_new = |integer: &Entity<'_>| {
                    integer.symbol().is_scalar_variable() && !other_words.contains(integer.name())
                };
                sources.extend(integers_read(unit, id).into_iter().filter(is_new));
            }
            copied.globals.extend(sources.iter().filter(|source| source.is_global()));
            for &id in unit.statements() {
                copied.add_receivers(variant.pair, side, (unit, id), &sources);
            }
        }
        copied
    }

    /// Adds the callees of a CALL that may change one of some variables through an argument.
    fn add_receivers(
        &mut self,
        pair: &ProgramPair<'_>,
        side: Side,
        (unit, id): (ProgramUnit<'p>, StatementId),
        variables: &[Entity<'_>],
    ) {
        let file = unit.file;
        let program = &pair.programs[side];
        let StatementKind::Call { procedure, launch: None } = file.tree.statements[id].kind.executed_statement() else {
            return;
        };
        for (position, argument) in procedure.arguments().enumerate() {
            let actual = argument.reference().and_then(|actual| Some(file.entity_at(id, actual)?.id));
            if !variables.iter().any(|variable| Some(variable.id) == actual) {
                continue;
            }
            for callee in callees_at(file, id) {
                let Some(body) = program.procedure(file, unit.scope(), callee) else { continue };
                let dummies = body.dummies();
                let names = dummies.iter().map(|dummy| dummy.map_or("*", Entity::name));
                let dummy =
                    argument.dummy_index(position, names, &file.tree.names).and_then(|index| *dummies.get(index)?);
                if dummy
                    .is_some_and(|dummy| dummy.symbol().intent != Some(Intent::In) && program.may_change(body, dummy))
                {
                    self.receivers.insert(pair.surroundings.old_path(side, body.path()));
                }
            }
        }
    }

    /// Returns whether a callee may change one of the integers. `old_path` is its path in the old version.
    pub(super) fn may_change_in(&self, program: &Program<'_>, callee: ProgramUnit<'_>, old_path: &UnitPath) -> bool {
        self.receivers.contains(old_path) || self.globals.iter().any(|&global| program.may_change(callee, global))
    }
}

/// Returns the variables from which a statement reads integers, if it assigns an integer.
fn sources(unit: ProgramUnit<'_>, id: StatementId) -> Vec<Entity<'_>> {
    let kind = unit.file.tree.statements[id].kind.executed_statement();
    let assigns_integer = matches!(kind, StatementKind::Assignment { target, .. } if is_integer(unit.file, id, target));
    if assigns_integer { integers_read(unit, id) } else { Vec::new() }
}

/// Returns the variables from which a statement, or the action of a one-line IF, reads integers.
fn integers_read(ProgramUnit { file, .. }: ProgramUnit<'_>, id: StatementId) -> Vec<Entity<'_>> {
    let mut variables = Vec::new();
    walk_references(&file.tree.names, file.tree.statements[id].kind.executed_statement(), &mut |reference, access| {
        if access == Access::Read && is_integer(file, id, reference) {
            variables.extend(file.entity_at(id, reference));
        }
    });
    variables.retain(|variable| matches!(variable.symbol().kind, SymbolKind::Variable));
    variables
}

fn is_integer(file: &File, id: StatementId, reference: &Reference) -> bool {
    file.names.type_of(&file.tree, id, reference).is_some_and(|type_| type_.is_integer())
}
