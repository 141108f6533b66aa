//! Finds the statements that cannot affect any result, by data flow.
//!
//! Such a statement needs no test. That no run used a value is not evidence, because a rare path may use it.

use std::ops::Range;

use camfort_interpreter::program::{Program, ProgramUnit};
use camfort_semantics::flow::{FlowPosition, UnitFlow, ends_program, unit_flow};
use camfort_semantics::names::{ExpressionContext, PartClass, SymbolId};
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses, OuterConstants};
use camfort_source::contains_word;
use camfort_syntax::directives::Directives;
use camfort_syntax::visit::walk_references;
use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::operands::is_constant;

/// The maximum number of statements through which one value is followed.
const MAX_FOLLOWED: usize = 64;

/// The data flow of one unit.
pub(crate) struct Liveness<'p> {
    program: &'p Program<'p>,
    unit: ProgramUnit<'p>,
    accesses: FileAccesses<'p>,
    flow: UnitFlow,
    directives: Directives,
}

impl<'p> Liveness<'p> {
    pub(crate) fn new(program: &'p Program<'p>, unit: ProgramUnit<'p>) -> Self {
        let tree = &*unit.file.tree;
        let names = &unit.file.names;
        let accesses = FileAccesses::new(tree, names, OuterConstants::Symbolic);
        let flow = unit_flow(tree, names, unit.id, unit.statements().to_vec(), accesses.procedures.effects(unit.id));
        Liveness { program, unit, accesses, flow, directives: Directives::parse(tree) }
    }

    /// Returns whether a statement, with the construct that it heads, only changes local variables whose values reach
    /// nothing but other such statements. A final RETURN or CYCLE has no effect either.
    pub(crate) fn is_dead(&self, id: StatementId) -> bool {
        let file = self.unit.file;
        let kind = &self.unit.file.tree.statements[id].kind;
        let is_last = || {
            let mut later = self.unit.statements().iter().filter(|&&other| other > id);
            file.tree.constructs_around(id).next().is_none() && !later.any(|&other| file.is_executable(other))
        };
        matches!(kind, StatementKind::Return(None)) && is_last()
            || self.is_final_cycle(id)
            || self.is_dead_given(id, &mut FxHashSet::default())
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

    /// Returns whether no path passes both of two statements, as when a GO TO chooses between them.
    pub(crate) fn are_exclusive(&self, ids: [StatementId; 2]) -> bool {
        let control = &self.flow.control;
        let blocks = ids.map(|id| self.flow.position(id).map(|position| control.block_of[position]));
        let [Some(one), Some(other)] = blocks else { return false };
        !control.reachable_from(&[one]).contains(other.index()) && !control.blocks_reaching(one).contains(other.index())
    }

    /// Returns whether a statement assigns a constant to a local variable that is undefined until then. Adding such a
    /// statement can only define values that were undefined.
    pub(crate) fn is_initialisation(&self, id: StatementId) -> bool {
        let tree = &*self.unit.file.tree;
        let resolved = &self.unit.file.names;
        let (StatementKind::Assignment { value, .. }, Some(store), Some(position)) =
            (&tree.statements[id].kind, self.accesses_at(id).last(), self.flow.position(id))
        else {
            return false;
        };

        let symbol = store.variable.symbol;
        let control = &self.flow.control;
        let block = control.block_of[position];
        let earlier_blocks = control.blocks_reaching(control.block_of[position]);
        // In a loop, a later assignment in the same block comes before this one in the next iteration.
        let is_in_cycle = control.successors(block).any(|next| earlier_blocks.contains(next.index()));
        let may_precede = |access: &DataAccess| {
            self.flow.position(access.statement).is_some_and(|other| match control.block_of[other] == block {
                true => other < position || other > position && is_in_cycle,
                false => earlier_blocks.contains(control.block_of[other].index()),
            })
        };
        let mut others =
            self.accesses.unit(self.unit.id).accesses.iter().filter(|access| access.variable.symbol == symbol);
        is_constant(ExpressionContext { tree, resolved, statement: id }, value)
            && self.is_local(symbol)
            && !others.any(|access| access.kind.may_write() && may_precede(access))
    }

    /// Returns whether the procedure may return without having assigned a variable, or passed it on to be assigned.
    pub(crate) fn may_stay_unassigned(&self, symbol: SymbolId) -> bool {
        let tree = &*self.unit.file.tree;
        let names = &self.unit.file.names;
        let mut pending = vec![FlowPosition::new(0)];
        let mut visited = FxHashSet::default();
        while let Some(position) = pending.pop() {
            let id = self.flow.statements[position];
            let kind = &tree.statements[id].kind;
            let assigns =
                self.accesses_at(id).iter().any(|access| access.variable.symbol == symbol && access.kind.may_write());
            // In `if (c) x = 0`, one path goes on without the action.
            let is_new = visited.insert(position);
            if !is_new || kind.action().is_none() && (assigns || ends_program(tree, names, id, kind)) {
                continue;
            }
            let successors = self.successors(position);
            if successors.is_empty() || matches!(kind.executed_statement(), StatementKind::Return(_)) {
                return true;
            }
            pending.extend(successors);
        }
        false
    }

    /// Returns whether anything may use the value that a variable has when control leaves some statements.
    pub(crate) fn is_live_after(&self, statements: &Range<StatementId>, symbol: SymbolId) -> bool {
        if !self.is_local(symbol) || self.unit.file.names.symbol(symbol).is_allocatable {
            return true;
        }
        let inside = self.unit.statements().iter().filter(|&id| statements.contains(id));
        let mut pending = Vec::from_iter(
            inside.filter_map(|&id| self.flow.position(id)).flat_map(|position| self.successors(position)),
        );
        pending.retain(|&position| !statements.contains(&self.flow.statements[position]));

        let mut visited = FxHashSet::default();
        while let Some(position) = pending.pop() {
            let id = self.flow.statements[position];
            let is_use = |access: &DataAccess| access.variable.symbol == symbol && access.kind != AccessKind::Write;
            if self.accesses_at(id).iter().any(is_use) {
                return true;
            }
            let is_new = visited.insert(position);
            if is_new && !self.overwrites(position, symbol) {
                pending.extend(self.successors(position));
            }
        }
        false
    }

    /// Like [`Liveness::is_dead`], but takes the statements that are already `followed` to be dead.
    fn is_dead_given(&self, id: StatementId, followed: &mut FxHashSet<StatementId>) -> bool {
        if !followed.insert(id) {
            return true;
        }
        let file = self.unit.file;
        // Each header of a construct also decides whether the other branches run, so all of them must be dead.
        let construct = file.tree.constructs_around(id).next().filter(|construct| construct.headers.contains(&id));
        let extent = construct.map_or(id..=id, |construct| construct.headers[0]..=construct.last);
        let mut statements = self.unit.statements().iter().filter(|&inner| extent.contains(inner));
        if followed.len() > MAX_FOLLOWED || !self.only_changes_variables(id) {
            return false;
        }

        let mut changes = self.accesses_at(id).iter().filter(|access| access.kind.may_change());
        let are_unused = changes.all(|change| self.is_unused(change, followed));
        if !are_unused {
            return false;
        }
        statements.all(|&inner| !file.is_executable(inner) || self.is_dead_given(inner, followed))
    }

    fn accesses_at(&self, id: StatementId) -> &[DataAccess] {
        self.accesses.unit(self.unit.id).accesses_in(id..=id)
    }

    /// Returns whether a statement has no effect but its listed accesses, and those of the statements that it controls.
    fn only_changes_variables(&self, id: StatementId) -> bool {
        use StatementKind as Kind;
        let tree = &*self.unit.file.tree;
        let names = &self.unit.file.names;
        let kind = &tree.statements[id].kind;
        let mut has_call = false;
        walk_references(&tree.names, kind, &mut |reference, _| {
            let classes = names.classify(tree, id, reference);
            has_call |= classes.iter().any(|class| matches!(class, PartClass::Function | PartClass::Unknown))
                && !(classes.len() == 1 && self.is_pure_function(id, reference.parts[0].name.name));
        });

        let kind = kind.executed_statement();
        let changes = matches!(kind, Kind::Assignment { .. } | Kind::Allocate { .. } | Kind::Deallocate { .. });
        // DO WHILE is not listed, because its condition also decides whether the loop ends.
        let controls = matches!(
            kind,
            Kind::Do { control: DoControl::Counted { .. } | DoControl::Concurrent(_), .. }
                | Kind::IfThen(_)
                | Kind::ElseIf(..)
                | Kind::Else(_)
        );
        !has_call && (controls || changes && self.accesses_at(id).iter().any(|access| access.kind.may_change()))
    }

    /// Returns whether a function that a statement names is declared PURE, or has a body without side effects.
    fn is_pure_function(&self, id: StatementId, name: Name) -> bool {
        let file = self.unit.file;
        let interface = file.names.symbol_at(id, name).and_then(|symbol| file.names.symbol(symbol).kind.interface());
        if interface.is_some_and(|interface| interface.is_pure) {
            return true;
        }
        let body = self.program.procedure(file, file.names.scope_of(id), file.text(name));
        body.is_some_and(|function| self.program.is_pure(function))
    }

    /// Returns whether only dead statements can use the value or the allocation that an access leaves.
    fn is_unused(&self, change: &DataAccess, followed: &mut FxHashSet<StatementId>) -> bool {
        let symbol = change.variable.symbol;
        let Some(start) = self.flow.position(change.statement) else { return false };
        if !self.is_local(symbol) {
            return false;
        }

        // Even an assignment to an allocatable variable needs its allocation, or may replace that.
        let is_allocatable = self.unit.file.names.symbol(symbol).is_allocatable;
        let mut pending = self.successors(start);
        let mut visited = FxHashSet::default();
        while let Some(position) = pending.pop() {
            if !visited.insert(position) {
                continue;
            }
            let id = self.flow.statements[position];
            let accesses =
                Vec::from_iter(self.accesses_at(id).iter().filter(|access| access.variable.symbol == symbol));
            let is_use = |access: &&DataAccess| access.kind != AccessKind::Write || is_allocatable;
            if accesses.iter().any(is_use) && !self.is_dead_given(id, followed) {
                return false;
            }
            if is_allocatable || !self.overwrites(position, symbol) {
                pending.extend(self.successors(position));
            }
        }
        true
    }

    fn is_local(&self, symbol: SymbolId) -> bool {
        let file = self.unit.file;
        let variable = self.unit.file.names.symbol(symbol);
        // The value may be that of a clause, such as NUM_THREADS.
        let clauses = self.directives.all.iter().flat_map(|directive| &directive.clauses);
        let mut values =
            clauses.filter(|clause| !clause.lists_variables).map(|clause| file.tree.source.texts.bytes(clause.span));
        // `len(name)` is not an access, but depends on the last assignment to an allocatable string.
        let may_change_length = variable.is_allocatable && variable.type_.is_some_and(|type_| type_.is_character());
        self.accesses.is_confined(self.unit.id, symbol)
            && !variable.is_saved
            && !may_change_length
            && !values.any(|text| contains_word(&text.to_ascii_lowercase(), file.text(variable.name).as_bytes()))
    }

    /// Returns whether a statement always assigns the whole of a variable.
    fn overwrites(&self, position: FlowPosition, symbol: SymbolId) -> bool {
        let id = self.flow.statements[position];
        let tree = &*self.unit.file.tree;
        let names = &self.unit.file.names;
        let (StatementKind::Assignment { target, .. }
        | StatementKind::Do { control: DoControl::Counted { variable: target, .. }, .. }) = &tree.statements[id].kind
        else {
            return false;
        };
        let is_colon = |argument: &Argument| {
            matches!(argument.value, ArgumentValue::Section(Section { lower: None, upper: None, stride: None }))
        };
        names.symbol_at(id, target.parts[0].name.name) == Some(symbol)
            && target.parts.len() == 1
            && target.arguments().all(is_colon)
            && !tree.is_masked(id)
            // The procedure of a defined assignment may read the old value.
            && self.flow.effects.implicit_in(position..=position).next().is_none()
    }

    fn successors(&self, position: FlowPosition) -> Vec<FlowPosition> {
        let control = &self.flow.control;
        let block = self.flow.control.block_of[position];
        if position < control.blocks[block].last {
            return vec![position + 1];
        }
        control.successors(block).map(|next| control.blocks[next].first).collect()
    }
}
