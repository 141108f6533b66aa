//! Finds the calls that certainly end the program.

use camfort_project::program::Termination;
use camfort_semantics::flow::{ends_program, may_jump};
use camfort_semantics::names::SymbolId;
use camfort_source::limits::{self, Threshold};
use camfort_syntax::forms::unparenthesised;
use camfort_syntax::visit::Access;
use camfort_syntax::*;
use rustc_hash::FxHashMap;

use super::{Entity, File, Program, ProgramUnit};

/// The maximum number of calls between a procedure and the statement with which it ends the program, if it counts as
/// an error handler. Any other procedure is an ordinary callee, whose calls are compared.
const MAX_STOP_DEPTH: Threshold = 3;

impl Program<'_> {
    /// Returns whether the branch of a statement goes on to end the program, so that the statement runs at most once.
    pub fn leads_to_end(&self, file: &File, id: StatementId) -> bool {
        let tree = &*file.tree;
        let innermost = |id| tree.construct_ids_around(id).next();
        let branch = tree.constructs_around(id).next().and_then(|one| Some(one.branch_end(one.branch_header(id)?)));
        let later = statement_ids(&(id + 1..branch.unwrap_or(id))).take_while(|&later| !may_jump(tree, later));
        let mut kinds =
            later.filter(|&later| innermost(later) == innermost(id)).map(|later| (later, &tree.statements[later].kind));
        self.is_end(file, id, tree.statements[id].kind.executed_statement(), 0)
            || kinds.any(|(later, kind)| self.is_end(file, later, kind, 0))
    }

    /// Returns whether a procedure ends the program on every path, whatever its arguments are.
    pub fn never_returns(&self, procedure: ProgramUnit<'_>) -> bool {
        self.never_returns_without(procedure, Vec::new())
    }

    /// Like [`Program::never_returns`], for a call whose actual arguments have these keywords.
    pub(crate) fn call_never_returns(&self, procedure: ProgramUnit<'_>, keywords: &[Option<&str>]) -> bool {
        self.never_returns_without(procedure, absent_dummies(procedure, keywords))
    }

    fn never_returns_without(&self, procedure: ProgramUnit<'_>, absent: Vec<SymbolId>) -> bool {
        let key = (procedure.key(), absent);
        self.stops.get_or_compute(&key, || limits::ignore(|| self.ends_program(procedure, &key.1, 0)))
    }

    /// Returns whether a statement that every call reaches ends the program. `depth` counts the callees on the way.
    fn ends_program(&self, procedure: ProgramUnit<'_>, absent: &[SymbolId], depth: usize) -> bool {
        let (file, tree) = (procedure.file, &*procedure.file.tree);
        let mut flags = Flags { procedure, absent, values: FxHashMap::default() };
        // The IF statements whose first branch every call takes.
        let mut taken = Vec::new();
        for &id in procedure.statements() {
            let is_taken = |construct: &Construct| construct.branch_header(id).is_some_and(|if_| taken.contains(&if_));
            let mut is_certain = tree.constructs_around(id).all(is_taken);
            let mut kind = &tree.statements[id].kind;
            if let StatementKind::IfThen(condition) = kind
                && flags.value(id, condition) == Some(true)
            {
                taken.push(id);
            } else if let StatementKind::If { condition, action } = kind {
                let holds = flags.value(id, condition);
                if holds == Some(false) {
                    continue;
                }
                is_certain &= holds.is_some();
                kind = &action.kind;
            }

            let leaves_branch = file.left_construct(id).is_some_and(|left| taken.contains(&left.headers[0]));
            if may_jump(tree, id) || leaves_branch || matches!(kind, StatementKind::Return(_)) {
                return false;
            }
            if is_certain && self.is_end(file, id, kind, depth) {
                return true;
            }
            flags.follow(id, kind, is_certain);
        }
        false
    }

    /// Returns whether a statement, or its action of this `kind`, ends the program.
    fn is_end(&self, file: &File, id: StatementId, kind: &StatementKind, depth: usize) -> bool {
        if ends_program(&file.tree, &file.names, id, kind) {
            return true;
        }
        let StatementKind::Call { procedure: call, .. } = kind else { return false };
        if call.parts.len() > 1 || depth >= MAX_STOP_DEPTH {
            return false;
        }
        let name = file.text(call.parts[0].name.name);
        let Some(callee) = self.procedure(file, file.names.scope_of(id), name) else { return always_aborts(name) };
        let keywords = Vec::from_iter(call.arguments().map(|actual| Some(file.text(actual.keyword?.name))));
        self.ends_program(callee, &absent_dummies(callee, &keywords), depth + 1)
    }
}

/// The local logical variables with known values, such as an option that has its default.
struct Flags<'a> {
    procedure: ProgramUnit<'a>,
    absent: &'a [SymbolId],
    values: FxHashMap<SymbolId, bool>,
}

impl Flags<'_> {
    fn value(&self, id: StatementId, expression: &Expression) -> Option<bool> {
        let file = self.procedure.file;
        let symbol = |reference: &Reference| file.names.symbol_at(id, reference.as_name()?.name);
        match &unparenthesised(expression).kind {
            &ExpressionKind::Literal(Literal { kind: LiteralKind::Logical(value), .. }) => Some(value),
            ExpressionKind::Unary(UnaryOperator::Not, operand) => self.value(id, operand).map(|value| !value),
            ExpressionKind::Reference(reference) => match file.context(id).intrinsic(reference) {
                Some((function, list)) if function.name == "present" => {
                    self.absent.contains(&symbol(list.items.first()?.reference()?)?).then_some(false)
                }
                _ => self.values.get(&symbol(reference)?).copied(),
            },
            _ => None,
        }
    }

    /// Follows a statement, or its action of this `kind`.
    fn follow(&mut self, id: StatementId, kind: &StatementKind, is_certain: bool) {
        let file = self.procedure.file;
        let assigned = match kind {
            StatementKind::Assignment { target, value } if is_certain && target.as_name().is_some() => {
                file.entity_at(id, target).filter(|&flag| self.is_flag(flag)).zip(self.value(id, value))
            }
            // A NAMELIST group hides the names that are read.
            StatementKind::InputOutput(transfer) if transfer.operation == IoOperation::Read => {
                return self.values.clear();
            }
            // A later statement of a loop may change a flag for the next iteration.
            StatementKind::Do { .. } | StatementKind::Unparsed(_) | StatementKind::MacroStatement(_) => {
                return self.values.clear();
            }
            _ => None,
        };
        file.walk_entities(id, |entity, _, access| {
            if access != Access::Read {
                self.values.remove(&entity.id);
            }
        });
        self.values.extend(assigned.map(|(flag, value)| (flag.id, value)));
    }

    /// Returns whether only the statements that name a variable can change it.
    fn is_flag(&self, variable: Entity<'_>) -> bool {
        let symbol = variable.symbol();
        variable.is_temporary()
            && symbol.scope == self.procedure.scope()
            && !(symbol.is_target || symbol.is_pointer || symbol.is_equivalenced)
            && self.procedure.file.tree.units[self.procedure.id].contains.is_none()
    }
}

fn absent_dummies(procedure: ProgramUnit<'_>, keywords: &[Option<&str>]) -> Vec<SymbolId> {
    let is_absent = |(position, dummy): &(usize, Entity<'_>)| {
        dummy.symbol().is_optional && actual_index(&dummy.name(), Some(*position), keywords.iter().copied()).is_none()
    };
    let dummies = procedure.dummies().into_iter().enumerate().filter_map(|(position, dummy)| Some((position, dummy?)));
    dummies.filter(is_absent).map(|(_, dummy)| dummy.id).collect()
}

/// Returns whether a library procedure with this lower-case name always ends the program.
pub(crate) fn always_aborts(name: &str) -> bool {
    Termination::from_name(name) == Some(Termination::LibraryAbort)
}
