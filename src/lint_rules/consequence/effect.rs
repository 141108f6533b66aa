//! Follows a wrong value through the local variables of a procedure, to show that no result depends on it.
//!
//! A value is harmless only as an operand of an assignment or of a message. In a condition, a subscript or an argument
//! it may change anything.

use camfort_diagnostics::Harmless;
use camfort_math::symbolic::Condition;
use camfort_semantics::flow::ends_program;
use camfort_semantics::names::{PartClass, SymbolId};
use camfort_semantics::procedures::{HiddenText, StopReport, is_error_message, literal_text, opening_message};
use camfort_semantics::values::accesses::{AccessKind, DataAccess, FileAccesses, UnitAccesses};
use camfort_source::limits;
use camfort_syntax::forms::{as_name, as_reference};
use camfort_syntax::visit::{walk_references, walk_subexpressions};
use camfort_syntax::{
    BinaryOperator, ConstructKind, Expression, ExpressionKind, InputOutput, IoControl, IoOperation, StatementId,
    StatementKind, Tree, UnitId, UnitKind,
};

use super::{FaultSite, overwrites};

/// The maximum number of assignments through which one value is traced.
const MAX_TRACED: usize = 32;
/// The number of the unit for standard error.
const ERROR_UNIT: i64 = 0;
/// The beginnings or ends of words in the usual names of that unit and of log files, as in `iulog` and `error_unit`.
const LOG_WORDS: &[&str] = &["err", "log", "debug"];
/// The beginnings or ends of words that mark output as a diagnostic, in its text or in a condition around it.
const DIAGNOSTIC_WORDS: &[&str] = &["debug", "dbg", "verbos", "warn"];
/// The maximum number of statements in a branch that only reports an error.
const MAX_ERROR_BRANCH_LENGTH: usize = 8;

/// The trace of one wrong value. Each step returns the greatest [`Harmless`] reason that the uses of the value need, or
/// `None` if a result may depend on the value.
pub(super) struct ValueTrace<'a, 't> {
    file: &'a FileAccesses<'t>,
    tree: &'t Tree,
    unit_id: UnitId,
    is_infeasible: &'a dyn Fn(&FaultSite) -> bool,
    /// The assignments that have been followed.
    traced_assignments: Vec<StatementId>,
}

impl<'a, 't> ValueTrace<'a, 't> {
    pub(super) fn new(file: &'a FileAccesses<'t>, id: UnitId, is_infeasible: &'a dyn Fn(&FaultSite) -> bool) -> Self {
        ValueTrace { file, tree: file.procedures.tree, unit_id: id, is_infeasible, traced_assignments: Vec::new() }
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
            self.trace_reads(&self.accesses_of(first.variable.symbol))
        } else {
            None
        }
    }

    fn unit(&self) -> &'a UnitAccesses {
        self.file.unit(self.unit_id)
    }

    fn accesses_of(&self, symbol: SymbolId) -> Vec<&'a DataAccess> {
        self.unit().accesses.iter().filter(|access| access.variable.symbol == symbol).collect()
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
            StatementKind::Call { procedure } => {
                let mut arguments = procedure.arguments().filter_map(|argument| argument.expression());
                arguments.any(|argument| has_site(argument) && is_error_text(tree, argument))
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
        let (symbol, accesses) = (store.variable.symbol, self.accesses_of(store.variable.symbol));
        let (variable, is_confined) =
            (self.file.procedures.resolved.symbol(symbol), self.file.is_confined(self.unit_id, symbol));
        if variable.is_allocatable && store.is_whole {
            // The value may determine the size or the length.
            return None;
        }
        let later_accesses = &accesses[accesses.partition_point(|access| access.statement <= id)..];
        let is_overwrite = |next: &&DataAccess| {
            overwrites(next)
                && next.innermost_loop == store.innermost_loop
                && store.guard.evidently_implies(&next.guard)
        };
        let has_alias = variable.is_pointer || variable.is_target || variable.is_equivalenced;
        if let Some(end) = later_accesses.iter().position(is_overwrite)
            && (is_confined || !has_alias && !self.has_call(id, later_accesses[end].statement))
            && !self.file.has_unlisted_use(self.unit_id, symbol, [id, later_accesses[end].statement])
        {
            return self.trace_reads(&later_accesses[..end]);
        }
        let is_repeated = store.innermost_loop.is_some() || unit.cycle_around(id).is_some() || variable.is_saved;
        if is_confined { self.trace_reads(if is_repeated { &accesses } else { later_accesses }) } else { None }
    }

    /// Tests whether a statement from `first` to `last` may call a procedure.
    fn has_call(&self, first: StatementId, last: StatementId) -> bool {
        let (tree, resolved) = (self.tree, self.file.procedures.resolved);
        (first.raw()..=last.raw()).map(StatementId::from_raw).any(|id| {
            let kind = &tree.statements[id].kind;
            let mut has_call = matches!(kind.executed_statement(), StatementKind::Call { .. });
            walk_references(&tree.names, kind, &mut |reference, _| {
                has_call |= resolved.classify(tree, id, reference).iter().any(may_be_call);
            });
            has_call
        })
    }

    /// Tests whether a statement writes a message. Output is a result, unless there is a sign to the contrary: it goes
    /// to a log with a label, it is a warning or serves debugging, or it reports an error.
    fn is_message(&self, id: StatementId, output: &InputOutput) -> bool {
        let tree = self.tree;
        let specifier_value = |position: usize, keyword: &str| {
            let is_named =
                |specifier: &&IoControl| specifier.keyword.is_some_and(|key| tree.names.text(key.name) == keyword);
            let positional_specifier = output.control.get(position).filter(|specifier| specifier.keyword.is_none());
            positional_specifier.or_else(|| output.control.iter().find(is_named))?.value.as_ref()
        };
        let resolved = self.file.procedures.resolved;
        let type_of = |name| resolved.symbol(resolved.symbol_at(id, name)?).type_;
        let is_string = |name| type_of(name).is_some_and(|type_| type_.is_character());
        let is_log = |unit: &Expression| {
            as_name(unit).is_some_and(|name| has_word(tree.names.text(name), LOG_WORDS) && !is_string(name))
                || resolved.integer_constant(tree, id, unit) == Some(ERROR_UNIT)
        };
        let (is_logged, format) = match output.operation {
            IoOperation::Print => (false, specifier_value(0, "fmt")),
            IoOperation::Write => (specifier_value(0, "unit").is_some_and(is_log), specifier_value(1, "fmt")),
            _ => return false,
        };
        let mut texts = Vec::from_iter(output.items.iter().flat_map(|item| literals(tree, item)));
        texts.extend(format.and_then(|format| self.format_text(id, format)).filter(|text| text.contains(['\'', '"'])));
        let (text, unit) = (texts.join(" ").to_ascii_lowercase(), self.unit());
        let guard = unit.points(id).last().map_or(&Condition::True, |point| &point.guard);
        let is_switch = |test: &Condition| {
            !matches!(test, Condition::Logical(_, false))
                && test.any_variable(&mut |variable| has_word(&unit.value_info(variable).text, DIAGNOSTIC_WORDS))
        };
        let may_be_skipped = *guard != Condition::True || tree.units[self.unit_id].kind != UnitKind::MainProgram;
        is_logged && !texts.is_empty()
            || has_word(&text, DIAGNOSTIC_WORDS)
            || guard.conjuncts().iter().any(is_switch)
            || may_be_skipped && reports_error(&text)
            || self.is_in_error_branch(id)
    }

    /// Tests whether a statement is in a short branch that begins with an error message, or that stops the program.
    fn is_in_error_branch(&self, id: StatementId) -> bool {
        let (tree, statements) = (self.tree, self.file.procedures.statements(self.unit_id));
        let Some(construct) = tree.construct_of[id].map(|construct| &tree.constructs[construct]) else { return false };
        let ends = [construct.branch_header(id).unwrap_or(id) + 1, construct.branch_end(id)];
        let [start, end] = ends.map(|end| statements.partition_point(|&statement| statement < end));
        let Some(branch @ &[.., last]) = statements.get(start..end) else { return false };
        let ends_run = ends_program(tree, self.file.procedures.resolved, last, &tree.statements[last].kind);
        matches!(construct.kind, ConstructKind::If | ConstructKind::SelectCase)
            && branch.len() <= MAX_ERROR_BRANCH_LENGTH
            && (reports_error(&opening_message(tree, branch))
                || ends_run && StopReport::new(tree, statements, last).may_be_failure())
    }

    /// Returns the text of a format that is a character literal or the label of a FORMAT statement.
    fn format_text(&self, id: StatementId, format: &Expression) -> Option<String> {
        let (tree, procedures) = (self.tree, &self.file.procedures);
        let Some(label) = procedures.resolved.integer_constant(tree, id, format) else {
            return literal_text(tree, format);
        };
        let mut statements = procedures.statements(self.unit_id).iter().map(|&statement| &tree.statements[statement]);
        let format_statement = statements.find(|statement| statement.label.map(i64::from) == Some(label))?;
        if let StatementKind::Format(text) = format_statement.kind {
            Some(tree.names.text(text).to_owned())
        } else {
            None
        }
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
    (tested_names.eq([Some(name)]) && !HiddenText::new(tree).may_hide(name, id, last)).then_some(symbol)
}

/// Tests whether a word of a lower-case text begins or ends with one of `affixes`.
fn has_word(text: &str, affixes: &[&str]) -> bool {
    let mut words = text.split(|character: char| !character.is_ascii_alphabetic());
    words.any(|word| affixes.iter().any(|&affix| word.starts_with(affix) || word.ends_with(affix)))
}

/// Tests whether a text reports an error. In "maximum error" and "error =", the error is a computed result.
fn reports_error(text: &str) -> bool {
    let mut text = text.to_ascii_lowercase();
    if let Some((prefix, suffix)) = text.split_once("error")
        && (prefix.trim_end().ends_with(char::is_alphanumeric) || suffix.trim_start().starts_with('='))
    {
        text = text.replace("error", "");
    }
    is_error_message(&text)
}

fn may_be_call(class: &PartClass) -> bool {
    matches!(class, PartClass::Function | PartClass::StructureConstructor | PartClass::Unknown)
}

/// Tests whether an expression joins strings to the text of an error message.
fn is_error_text(tree: &Tree, expression: &Expression) -> bool {
    let ExpressionKind::Binary(operations) = &expression.kind else { return false };
    operations.rest.iter().all(|(operator, _)| *operator == BinaryOperator::Concatenate)
        && literals(tree, expression).iter().any(|text| text.contains(' ') && is_error_message(text))
}

/// Returns the character literals in an expression.
fn literals(tree: &Tree, expression: &Expression) -> Vec<String> {
    let mut texts = Vec::new();
    walk_subexpressions(expression, &mut |subexpression| texts.extend(literal_text(tree, subexpression)));
    texts
}
