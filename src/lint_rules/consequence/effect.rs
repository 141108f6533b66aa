//! Follows a wrong value through the local variables of a procedure, to show that no result depends on it.
//!
//! A value is harmless only as an operand of an assignment or of a message. In a condition, a subscript or an argument
//! it may change anything.

use std::cell::OnceCell;

use camfort_diagnostics::Harmless;
use camfort_project::program::{Termination, is_named_like_abort, is_named_like_stop};
use camfort_semantics::flow::ends_program;
use camfort_semantics::names::{PartClass, SymbolId};
use camfort_semantics::procedures::{Ending, format_text, is_error_message, literal_text};
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses, UnitAccesses};
use camfort_source::limits;
use camfort_syntax::directives::Directives;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::walk_subexpressions;
use camfort_syntax::{
    BinaryOperator, ConstructKind, Expression, ExpressionKind, InputOutput, IoOperation, Name, StatementId,
    StatementKind, Tree, UnitId,
};

use super::{FaultSite, overwrites};

/// The maximum number of assignments through which one value is traced.
const MAX_TRACED: usize = 32;
/// The numbers of the units for standard error and standard output.
const STANDARD_UNITS: [i64; 2] = [0, 6];
/// The maximum number of statements in a branch that only reports an error.
const MAX_ERROR_BRANCH_LENGTH: usize = 8;

/// The place to which a statement writes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Destination {
    Error,
    Terminal,
    /// A unit whose name means the same in each call.
    Named(Name),
    Other,
}

/// The trace of one wrong value. Each step returns the greatest [`Harmless`] reason that the uses of the value need, or
/// `None` if a result may depend on the value.
pub(super) struct ValueTrace<'a, 't> {
    file: &'a FileAccesses<'t>,
    tree: &'t Tree,
    unit_id: UnitId,
    is_infeasible: &'a dyn Fn(&FaultSite) -> bool,
    /// The assignments that have been followed.
    traced_assignments: Vec<StatementId>,
    directives: OnceCell<Directives>,
    logs: OnceCell<Vec<Destination>>,
}

impl<'a, 't> ValueTrace<'a, 't> {
    pub(super) fn new(file: &'a FileAccesses<'t>, id: UnitId, is_infeasible: &'a dyn Fn(&FaultSite) -> bool) -> Self {
        let (traced_assignments, directives, logs) = Default::default();
        let tree = file.procedures.tree;
        ValueTrace { file, tree, unit_id: id, is_infeasible, traced_assignments, directives, logs }
    }

    /// Traces the values of some wrong expressions.
    pub(super) fn trace_values(&mut self, sites: &[FaultSite]) -> Option<Harmless> {
        let is_infeasible = self.is_infeasible;
        let mut feasible_sites = sites.iter().filter(|site| !is_infeasible(site));
        feasible_sites.try_fold(Harmless::InfeasiblePath, |reason, site| Some(reason.max(self.trace_operand(site)?)))
    }

    /// Traces a variable whose reads yield wrong values, or whose writes leave a wrong value for all its reads.
    pub(super) fn trace_variable(&mut self, accesses: &[&DataAccess]) -> Option<Harmless> {
        let first = accesses.first()?;
        if accesses.iter().all(|access| (self.is_infeasible)(&FaultSite::from_access(self.tree, access))) {
            Some(Harmless::InfeasiblePath)
        } else if first.kind.may_read() {
            self.trace_reads(accesses)
        } else if self.file.is_confined(self.unit_id, first.variable.symbol) {
            self.trace_reads(&Vec::from_iter(self.unit().accesses_to(first.variable.symbol)))
        } else {
            None
        }
    }

    fn unit(&self) -> &'a UnitAccesses {
        self.file.unit(self.unit_id)
    }

    /// Traces the values of the reads among some accesses.
    fn trace_reads(&mut self, accesses: &[&DataAccess]) -> Option<Harmless> {
        let mut reason = Harmless::NoEffect;
        for read in accesses.iter().filter(|access| access.kind.may_read()) {
            let site = FaultSite::from_access(self.tree, read);
            if !(self.is_infeasible)(&site) {
                if read.is_by_callee || self.unit().is_subscript(read) {
                    return None;
                }
                reason = reason.max(self.trace_operand(&site)?);
            }
        }
        Some(reason)
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement may use the value")]
    fn trace_operand(&mut self, site: &FaultSite) -> Option<Harmless> {
        let (tree, id) = (self.tree, site.statement);
        let has_site = |expression: &Expression| {
            site.is_within(tree, expression.span) && !self.passes_to_function(site, expression)
        };
        let is_message = match tree.statements[id].kind.executed_statement() {
            StatementKind::Assignment { value, .. } if has_site(value) => return self.trace_assignment(id),
            StatementKind::InputOutput(output) => output.items.iter().any(has_site) && self.is_message(id, output),
            StatementKind::Call { procedure, .. } => {
                let mut arguments = procedure.arguments().filter_map(|argument| argument.expression());
                arguments.any(|argument| has_site(argument) && is_sentence(tree, argument))
                    && !self.file.procedures.resolved.classify(tree, id, procedure).contains(&PartClass::Intrinsic)
            }
            _ => false,
        };
        is_message.then_some(Harmless::OnlyInMessage)
    }

    /// Tests whether an expression passes a site to a function that is not intrinsic.
    fn passes_to_function(&self, site: &FaultSite, expression: &Expression) -> bool {
        let mut is_passed = false;
        walk_subexpressions(expression, &mut |subexpression| {
            if let ExpressionKind::Reference(reference) = &subexpression.kind {
                let classes = self.file.procedures.resolved.classify(self.tree, site.statement, reference);
                is_passed |= classes.iter().any(may_be_call) && site.is_within(self.tree, subexpression.span);
            }
        });
        is_passed
    }

    /// Traces the value that an assignment stores.
    fn trace_assignment(&mut self, id: StatementId) -> Option<Harmless> {
        if self.traced_assignments.contains(&id) {
            return Some(Harmless::NoEffect);
        }
        self.traced_assignments.push(id);
        if limits::exceeds!(self.traced_assignments.len(), MAX_TRACED) {
            return None;
        }
        let unit = self.unit();
        let store = unit.accesses_in(id..=id).last().filter(|access| access.kind == AccessKind::Write)?;
        let (symbol, accesses) = (store.variable.symbol, Vec::from_iter(unit.accesses_to(store.variable.symbol)));
        let (variable, is_confined) =
            (self.file.procedures.resolved.symbol(symbol), self.file.is_confined(self.unit_id, symbol));
        // The value may determine a size, a length or a clause.
        if variable.is_allocatable && store.is_whole || self.is_in_clause(variable.name) {
            return None;
        }
        let later_accesses = &accesses[accesses.partition_point(|access| access.statement <= id)..];
        let is_overwrite = |next: &&DataAccess| {
            // A READ that fails keeps the value, and another build may lack a statement in an `#if`.
            overwrites(next)
                && !matches!(
                    self.tree.statements[next.statement].kind.executed_statement(),
                    StatementKind::InputOutput(_)
                )
                && !self.tree.source.leaves_conditional(next.span, store.span)
                && next.innermost_loop == store.innermost_loop
                && store.guard.evidently_implies(&next.guard)
        };
        let has_alias = variable.may_have_aliases();
        if let Some(end) = later_accesses.iter().position(is_overwrite)
            && (is_confined || !has_alias && !self.has_call(id, later_accesses[end].statement))
            && !self.file.has_unlisted_use(self.unit_id, symbol, [id, later_accesses[end].statement])
        {
            return self.trace_reads(&later_accesses[..end]);
        }
        let is_repeated = store.innermost_loop.is_some() || unit.cycle_around(id).is_some() || variable.is_saved;
        if is_confined { self.trace_reads(if is_repeated { &accesses } else { later_accesses }) } else { None }
    }

    /// Tests whether an expression in a clause of the procedure, such as NUM_THREADS, has a name.
    fn is_in_clause(&self, name: Name) -> bool {
        let (tree, unit) = (self.tree, &self.tree.units[self.unit_id]);
        let body = tree.statements[unit.first].span.start..tree.statements[unit.last].span.end;
        let clauses =
            self.directives.get_or_init(|| Directives::parse(tree)).all.iter().flat_map(|directive| &directive.clauses);
        let clauses = clauses.filter(|clause| !clause.lists_variables && body.contains(&clause.span.start));
        let mut words = clauses.flat_map(|clause| camfort_source::words(tree.source.texts.bytes(clause.span)));
        words.any(|word| word.eq_ignore_ascii_case(tree.names.text(name).as_bytes()))
    }

    /// Tests whether a statement from `first` to `last` may call a procedure.
    fn has_call(&self, first: StatementId, last: StatementId) -> bool {
        let (tree, resolved) = (self.tree, self.file.procedures.resolved);
        (first.raw()..=last.raw()).map(StatementId::from_raw).any(|id| {
            matches!(tree.statements[id].kind.executed_statement(), StatementKind::Call { .. })
                || tree.any_reference(id, |reference, _| resolved.classify(tree, id, reference).iter().any(may_be_call))
        })
    }

    /// Tests whether a statement writes a message. Formatted output is one if it precedes a failure, or if it has a
    /// label and goes to the log, goes to the terminal under a condition, or precedes an early return.
    fn is_message(&self, id: StatementId, output: &InputOutput) -> bool {
        let tree = self.tree;
        let Some((destination, format)) = self.formatted_output(id, output) else { return false };
        let has_label = output.items.iter().any(|item| !literals(tree, item).is_empty())
            || format
                .and_then(|format| format_text(self.tree, id, format))
                .is_some_and(|text| text.contains(['\'', '"']));
        let is_conditional = || {
            tree.statements[id].kind.action().is_some()
                || tree.constructs_around(id).any(|construct| is_choice(construct.kind))
        };
        let is_return = |last: StatementId| matches!(tree.statements[last].kind, StatementKind::Return(_));
        let is_routine_message = || match destination {
            Destination::Error => true,
            Destination::Terminal => is_conditional(),
            Destination::Named(_) => self.ends_branch_with(id, is_return) || self.is_log(destination),
            Destination::Other => false,
        };
        let is_stop = |last: StatementId| matches!(tree.statements[last].kind, StatementKind::Stop { .. });
        has_label && is_routine_message()
            || self.ends_branch_with(id, |last| {
                self.may_be_failure(last) || destination == Destination::Terminal && is_stop(last)
            })
    }

    /// Returns the destination and the format of a statement that writes formatted output.
    fn formatted_output<'o>(
        &self,
        id: StatementId,
        output: &'o InputOutput,
    ) -> Option<(Destination, Option<&'o Expression>)> {
        let (tree, resolved) = (self.tree, self.file.procedures.resolved);
        let specifier = |keyword| output.specifier(&tree.names, keyword);
        let (unit, format) = match output.operation {
            IoOperation::Print => (None, specifier("fmt")),
            IoOperation::Write => (Some(specifier("unit")?), Some(specifier("fmt")?)),
            _ => return None,
        };
        let Some(unit) = unit.filter(|unit| !matches!(unit.kind, ExpressionKind::Star)) else {
            return Some((Destination::Terminal, format));
        };
        let is_shared_unit = |name: &Name| {
            let symbol = resolved.symbol_at(id, *name).map(|symbol| resolved.symbol(symbol));
            symbol.is_some_and(|symbol| !symbol.is_dummy && !symbol.type_.is_some_and(|type_| type_.is_character()))
        };
        let number = resolved.integer_constant(tree, id, unit);
        let destination = match STANDARD_UNITS.iter().position(|&standard| Some(standard) == number) {
            Some(0) => Destination::Error,
            Some(_) => Destination::Terminal,
            None => as_name(unit).filter(is_shared_unit).map_or(Destination::Other, Destination::Named),
        };
        Some((destination, format))
    }

    /// Tests whether a unit is the log, which shows in the file writing to it just before a failure.
    fn is_log(&self, destination: Destination) -> bool {
        let log_of = |id: StatementId| {
            let StatementKind::InputOutput(output) = self.tree.statements[id].kind.executed_statement() else {
                return None;
            };
            let log = self.formatted_output(id, output)?.0;
            self.ends_branch_with(id, |last| self.may_be_failure(last)).then_some(log)
        };
        self.logs.get_or_init(|| self.tree.statements.indices().filter_map(log_of).collect()).contains(&destination)
    }

    /// Tests whether a statement is in a short branch whose last statement `is_wanted` accepts.
    fn ends_branch_with(&self, id: StatementId, is_wanted: impl Fn(StatementId) -> bool) -> bool {
        let Some(construct) = self.tree.constructs_around(id).next().filter(|construct| is_choice(construct.kind))
        else {
            return false;
        };
        let (header, end) = (construct.branch_header(id).unwrap_or(id), construct.branch_end(id));
        end > id && end.index() - header.index() - 1 <= MAX_ERROR_BRANCH_LENGTH && is_wanted(end - 1)
    }

    /// Tests whether a statement is output, and only further output separates it from a failure that ends its branch.
    pub(super) fn reports_failure(&self, id: StatementId) -> bool {
        let is_output = |id: StatementId| {
            matches!(self.tree.statements[id].kind.executed_statement(), StatementKind::InputOutput(output)
                if matches!(output.operation, IoOperation::Write | IoOperation::Print | IoOperation::Flush))
        };
        self.ends_branch_with(id, |last| {
            id < last
                && self.is_certain_failure(last)
                && (id.raw()..last.raw()).map(StatementId::from_raw).all(is_output)
        })
    }

    /// Tests whether a statement ends the program in a way that a normal run does not.
    fn is_certain_failure(&self, id: StatementId) -> bool {
        let (tree, procedures) = (self.tree, &self.file.procedures);
        let (resolved, kind) = (procedures.resolved, &tree.statements[id].kind);
        if let StatementKind::Call { procedure, .. } = kind
            && is_named_like_abort(tree.names.text(procedure.parts[0].name.name))
        {
            return true;
        }
        ends_program(tree, resolved, id, kind)
            && match Ending::new(tree, resolved, procedures.statements(self.unit_id), id) {
                Ending::Error(_) | Ending::AfterError(_) => true,
                Ending::WithCode(code) => {
                    resolved.integer_constant(tree, id, code).is_some_and(|status| status != 0)
                        || literal_text(tree, code).is_some_and(|message| is_error_message(&message))
                }
                Ending::Plain(_) => false,
            }
    }

    /// Tests whether a statement ends the program with a code or an abort.
    fn may_be_failure(&self, id: StatementId) -> bool {
        let (tree, kind) = (self.tree, self.tree.statements[id].kind.executed_statement());
        if let StatementKind::Call { procedure, .. } = kind {
            let name = procedure.parts.last().map_or("", |part| tree.names.text(part.name.name));
            return is_named_like_stop(name)
                || Termination::from_call(tree, self.file.procedures.resolved, id).is_some();
        }
        matches!(kind, StatementKind::Stop { is_error_stop: true, .. } | StatementKind::Stop { code: Some(_), .. })
    }
}

/// Tests whether a statement is `if (associated(p)) nullify(p)`, or begins an equivalent construct. The pointer then
/// tests as disassociated, whatever the result of the first test was.
pub(crate) fn only_nullifies(file: &FileAccesses<'_>, id: StatementId) -> bool {
    nullified_if_associated(file, id).is_some()
}

#[expect(clippy::wildcard_enum_match_arm, reason = "the idiom has no other statements")]
fn nullified_if_associated(file: &FileAccesses<'_>, id: StatementId) -> Option<SymbolId> {
    let (tree, resolved) = (file.procedures.tree, file.procedures.resolved);
    let intrinsic = |expression, name: &str| {
        let call =
            as_reference(expression).filter(|reference| tree.names.text(reference.parts[0].name.name) == name)?;
        (resolved.classify(tree, id, call)[..] == [PartClass::Intrinsic]).then_some(call)
    };
    let (condition, action, last) = match &tree.statements[id].kind {
        StatementKind::If { condition, action } => (condition, &action.kind, id),
        StatementKind::IfThen(condition) => {
            let end = tree.constructs[tree.construct_of[id]?].end.filter(|&end| end == id + 2)?;
            (condition, &tree.statements[id + 1].kind, end)
        }
        _ => return None,
    };
    let pointer = match action {
        StatementKind::Nullify(pointers) if pointers.len() == 1 => &pointers[0],
        StatementKind::PointerAssignment { target, value } if intrinsic(value, "null").is_some() => target,
        _ => return None,
    };
    let name = pointer.as_name()?.name;
    let tested_names =
        intrinsic(condition, "associated")?.arguments().map(|argument| argument.expression().and_then(as_name));
    let symbol = resolved.symbol_at(id, name)?;
    (tested_names.eq([Some(name)]) && !file.hidden.may_hide(name, id, last)).then_some(symbol)
}

fn is_choice(kind: ConstructKind) -> bool {
    matches!(kind, ConstructKind::If | ConstructKind::SelectCase)
}

fn may_be_call(class: &PartClass) -> bool {
    matches!(class, PartClass::Function | PartClass::StructureConstructor | PartClass::Unknown)
}

/// Tests whether an expression joins strings to a literal of several words.
fn is_sentence(tree: &Tree, expression: &Expression) -> bool {
    let ExpressionKind::Binary(operations) = &expression.kind else { return false };
    let is_word = |word: &&str| word.len() > 1 && word.starts_with(char::is_alphabetic);
    operations.rest.iter().all(|(operator, _)| *operator == BinaryOperator::Concatenate)
        && literals(tree, expression).iter().any(|text| text.split_whitespace().filter(is_word).count() > 1)
}

/// Returns the character literals in an expression.
fn literals(tree: &Tree, expression: &Expression) -> Vec<String> {
    let mut texts = Vec::new();
    walk_subexpressions(expression, &mut |subexpression| texts.extend(literal_text(tree, subexpression)));
    texts
}
