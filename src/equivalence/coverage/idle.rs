//! Finds the statements that need no test, because they cannot affect any result.
//!
//! That no run used a value is not evidence, because a rare path may use it.

use camfort_interpreter::program::{Program, ProgramUnit};
use camfort_semantics::values::accesses::Liveness;
use camfort_syntax::{ConstructKind, Reference, StatementId, StatementKind};
use rustc_hash::FxHashSet;

use crate::changes::operands::is_constant;

/// The statements of one unit that have no effect.
pub(super) struct IdleStatements<'p> {
    unit: ProgramUnit<'p>,
    pub(super) liveness: Liveness<'p>,
    dead: FxHashSet<StatementId>,
}

impl<'p> IdleStatements<'p> {
    pub(super) fn new(program: &Program<'_>, unit: ProgramUnit<'p>) -> Self {
        let liveness = unit.liveness();
        let dead = liveness.dead_statements(|id, function| is_pure(program, unit, id, function));
        IdleStatements { unit, liveness, dead }
    }

    /// Returns whether a statement is dead, or is a final RETURN or CYCLE.
    pub(super) fn contains(&self, id: StatementId) -> bool {
        self.dead.contains(&id) || self.is_final_return(id) || self.is_final_cycle(id)
    }

    /// Returns whether a statement assigns a constant to a local variable that is undefined until then. Adding such a
    /// statement can only define values that were undefined.
    pub(super) fn is_initialisation(&self, id: StatementId) -> bool {
        let context = self.unit.file.context(id);
        let StatementKind::Assignment { value, .. } = &context.tree.statements[id].kind else { return false };
        is_constant(context, value) && self.liveness.is_first_definition(id)
    }

    fn is_final_return(&self, id: StatementId) -> bool {
        let file = self.unit.file;
        let mut later = self.unit.statements().iter().filter(|&&other| other > id);
        matches!(file.tree.statements[id].kind, StatementKind::Return(None))
            && file.tree.constructs_around(id).next().is_none()
            && !later.any(|&other| file.is_executable(other))
    }

    /// Returns whether a statement is a CYCLE after which only END IF statements follow in its loop.
    fn is_final_cycle(&self, id: StatementId) -> bool {
        let file = self.unit.file;
        let (StatementKind::Cycle(_), Some(left)) = (&file.tree.statements[id].kind, file.left_construct(id)) else {
            return false;
        };
        let mut inner = file.tree.constructs_around(id).take_while(|construct| construct.headers[0] > left.headers[0]);
        let mut later = (id.index() + 1..=left.last.index()).map(StatementId::new);
        inner.all(|construct| construct.kind == ConstructKind::If) && !later.any(|other| file.is_executable(other))
    }
}

/// Returns whether a function that a statement references is declared PURE, or has a body without side effects.
fn is_pure(program: &Program<'_>, unit: ProgramUnit<'_>, id: StatementId, function: &Reference) -> bool {
    let file = unit.file;
    let [part] = &function.parts[..] else { return false };
    let entity = file.entity_at(id, function);
    if entity.and_then(|entity| entity.symbol().kind.interface()).is_some_and(|interface| interface.is_pure) {
        return true;
    }
    let body = program.procedure(file, file.names.scope_of(id), file.text(part.name.name));
    body.is_some_and(|body| program.is_pure(body))
}
