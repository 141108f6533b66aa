//! Classifies the statement at which a run has ended, and the branch that led to it.

use camfort_interpreter::program::{File, Program, Site};
use camfort_interpreter::trace::{Step, Trace};
use camfort_interpreter::value::{Data, Type};
use camfort_interpreter::whole_program::ProgramRun;
use camfort_interpreter::{Halt, HaltKind};
use camfort_project::program::{FailureOptions, Termination};
use camfort_semantics::names::TypeCategory;
use camfort_semantics::procedures::{Ending, is_error_message};
use camfort_syntax::visit::any_reference_in;
use camfort_syntax::{Argument, Reference, StatementId, StatementKind, UnitKind};
use rustc_hash::FxHashSet;

use super::units::{Input, Units};

/// The most operations that a branch may perform before its STOP, and still reject the data.
const MAX_BRANCH_OPERATIONS: usize = 1_000;

/// A run that has ended before the end of its main program.
pub(super) struct HaltedRun<'r> {
    pub program: &'r Program<'r>,
    pub run: &'r ProgramRun,
    pub halt: &'r Halt,
    pub units: &'r Units,
    pub failures: &'r FailureOptions,
}

/// The kinds of ends, apart from normal ones and those at which the interpreter gives up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum End {
    Failure,
    /// A STOP with a string under a condition. It is a failure unless its string announces a normal end.
    StopWithText,
    PlainStop,
}

impl HaltedRun<'_> {
    pub(super) fn end(&self) -> Option<End> {
        let (file, id) = (self.program.file(self.halt.site.file)?, self.halt.site.statement);
        let traces = &self.run.traces;
        let calls = traces.decisions(self.halt.trace).filter(|&(trace, _)| !traces.is_test(trace));
        let mut callers = calls.map(|(_, site)| site).take(self.halt.callees.len());
        let may_be_skipped = |site| self.may_skip_operands(site);
        if self.run.crash.is_some() && may_be_skipped(self.halt.site) || callers.any(may_be_skipped) {
            return None;
        }
        if self.run.crash.is_some() || self.calls_fatal_procedure(file) {
            return Some(End::Failure);
        }
        let HaltKind::Stop(status) = self.halt.kind else { return None };
        let is_failure = |site| matches!(self.ending(site), Some(Ending::Error(_) | Ending::AfterError(_)));
        if status != 0 || self.ending_sites().any(is_failure) {
            return Some(End::Failure);
        }

        let unit = file.unit_of(id)?;
        let is_conditional = file.tree.construct_of[id].is_some()
            || !matches!(file.tree.statements[id].kind, StatementKind::Stop { .. });
        let is_last = file.tree.units[unit.id].kind == UnitKind::MainProgram
            && !is_conditional
            && unit.statements().iter().all(|&other| other <= id || !file.is_executable(other));
        if is_last && !self.run.messages.last().is_some_and(|(_, text)| is_complaint(text)) {
            return None;
        }
        let has_text = matches!(self.ending(self.halt.site)?, Ending::WithCode(code) if file.context(id).integer_constant(code).is_none());
        Some(if has_text && is_conditional { End::StopWithText } else { End::PlainStop })
    }

    /// Returns the statement at which the run has ended, and then the calls that led there without any test.
    pub(super) fn ending_sites(&self) -> impl Iterator<Item = Site> {
        let traces = &self.run.traces;
        let calls = traces.decisions(self.halt.trace).take_while(|&(trace, _)| !traces.is_test(trace));
        std::iter::once(self.halt.site).chain(calls.map(|(_, site)| site))
    }

    fn ending(&self, site: Site) -> Option<Ending<'_>> {
        let file = self.program.file(site.file)?;
        let kind = file.tree.statements[site.statement].kind.executed_statement();
        let statements = file.unit_of(site.statement)?.statements();
        matches!(kind, StatementKind::Stop { .. } | StatementKind::Call { .. })
            .then(|| Ending::new(&file.tree, &file.names, statements, site.statement))
    }

    /// Returns whether a compiled statement need not evaluate all that the interpreter does: the elements that a mask
    /// excludes, the operand that MERGE does not choose, or the subscripts in `size(a(:,k))`.
    fn may_skip_operands(&self, site: Site) -> bool {
        let Some(file) = self.program.file(site.file) else { return false };
        let (tree, id) = (&file.tree, site.statement);
        let skips = |reference: &Reference| {
            let Some((function, arguments)) = file.context(id).intrinsic(reference) else { return false };
            let has_subscripts = |argument: &Argument| {
                let is_subscripted = |inner: &Reference| inner.parts.iter().any(|part| !part.lists.is_empty());
                argument.expression().is_some_and(|operand| any_reference_in(operand, is_subscripted))
            };
            let is_mask = |argument: &Argument| {
                let type_ = argument.expression().and_then(|operand| file.context(id).type_of(operand));
                type_.is_some_and(|type_| type_.category == TypeCategory::Logical)
            };
            arguments.items.iter().skip(1).any(is_mask)
                || function.is_inquiry() && arguments.items.iter().any(has_subscripts)
        };
        tree.is_masked(id)
            || matches!(tree.statements[id].kind, StatementKind::Where { .. } | StatementKind::Forall { .. })
            || tree.any_reference(id, |reference, _| skips(reference))
    }

    /// Returns whether the run has ended at, or inside, a call that always is a failure.
    fn calls_fatal_procedure(&self, file: &File) -> bool {
        let is_fatal = |name: &str| self.failures.fatal_procedure(name).is_some_and(|entry| entry.only_if.is_none());
        let kind = file.tree.statements[self.halt.site.statement].kind.executed_statement();
        if let (StatementKind::Call { procedure, .. }, HaltKind::NotModelled(_)) = (kind, &self.halt.kind) {
            let name = file.text(procedure.parts[0].name.name);
            if is_fatal(name) || Termination::from_name(name).is_some() {
                return true;
            }
        }
        self.halt.callees.iter().filter_map(|&key| self.program.unit(key)).any(|procedure| is_fatal(procedure.name()))
    }

    /// Returns the indices of the files with a value that has decided between a STOP and the rest of the program, as a
    /// keyword does. A test for a comment line does not count.
    pub(super) fn files_with_tested_text(&self) -> Vec<usize> {
        let traces = &self.run.traces;
        let mut sites = FxHashSet::default();
        let mut files = Vec::new();
        for (test, site) in traces.executions().filter(|&(trace, _)| traces.is_test(trace)) {
            let is_first = sites.insert(site);
            if !is_first || !self.has_stopping_branch(site) {
                continue;
            }
            for (input, nearest_test) in traces.causes(test, &|_| false) {
                if let Input::Value(file, ..) = self.units.inputs[input as usize]
                    && nearest_test == test
                {
                    files.push(file);
                }
            }
        }
        files
    }

    /// Returns whether a branch of a choice ends the program without a further test.
    fn has_stopping_branch(&self, test: Site) -> bool {
        let Some(file) = self.program.file(test.file) else { return false };
        let stops = |id: StatementId, kind: &StatementKind| {
            let StatementKind::Call { procedure, .. } = kind else { return matches!(kind, StatementKind::Stop { .. }) };
            let name = file.text(procedure.parts[0].name.name);
            let body = || self.program.procedure(file, file.names.scope_of(id), name);
            self.failures.fatal_procedure(name).is_some()
                || Termination::from_name(name).is_some()
                || body().is_some_and(|body| self.program.never_returns(body))
        };
        let Some(construct) = file.headed_construct(test.statement) else {
            return stops(test.statement, file.tree.statements[test.statement].kind.executed_statement());
        };
        let is_in_branch = |&id: &StatementId| file.tree.construct_of[id] == file.tree.construct_of[test.statement];
        let statements = (test.statement.index()..construct.last.index()).map(StatementId::new);
        statements.filter(is_in_branch).any(|id| stops(id, &file.tree.statements[id].kind))
    }

    /// Returns the last test that led to the end of the run.
    pub(super) fn last_test(&self) -> Option<Trace> {
        let traces = &self.run.traces;
        traces.decisions(self.halt.trace).map(|(trace, _)| trace).find(|&trace| traces.is_test(trace))
    }

    /// Returns whether the program has done any of its work after a test. A branch that rejects the data only prints
    /// and cleans up. In `if (n < 1) go to 900`, the other branch is the rest of the program.
    pub(super) fn works_after(&self, test: Trace) -> bool {
        let unknown = Data::Undefined(Type::Unknown).fingerprint();
        let is_work = |step: &Step| {
            matches!(step, Step::Input(_)) || matches!(step, Step::RealStore(_, value, _) if *value != unknown)
        };
        let mut steps = self.run.traces.steps_after(test);
        steps.len() > MAX_BRANCH_OPERATIONS || steps.any(is_work)
    }

    /// Returns whether a statement decides about the end of a loop, as `if (time > last) exit` does. Every run passes
    /// such a test, so a STOP after it does not reject the values in it.
    pub(super) fn ends_loop(&self, site: Site) -> bool {
        let Some(file) = self.program.file(site.file) else { return false };
        let leaves_loop = |id: StatementId| {
            let kind = file.tree.statements[id].kind.executed_statement();
            let StatementKind::GoTo(label) = kind else { return matches!(kind, StatementKind::Exit(_)) };
            let mut statements = file.unit_of(id).into_iter().flat_map(|unit| unit.statements());
            statements.any(|&other| other < id && file.tree.statements[other].label == Some(*label))
        };
        let is_choice =
            matches!(file.tree.statements[site.statement].kind, StatementKind::If { .. } | StatementKind::IfThen(_));
        let is_around_halt =
            site.file == self.halt.site.file && file.extent(site.statement).contains(&self.halt.site.statement);
        is_choice && !is_around_halt && file.extent_statements(site.statement).any(leaves_loop)
    }

    /// Returns the last test at which the halting procedure could have returned, or before a failure also have jumped.
    /// A STOP after a search depends on it: `do k = 1, n; if (word == words(k)) return; end do; stop`.
    pub(super) fn last_escape(&self, end: End) -> Option<Trace> {
        let (file, traces) = (self.program.file(self.halt.site.file)?, &self.run.traces);
        let escapes = |id: StatementId| {
            let kind = file.tree.statements[id].kind.executed_statement();
            matches!(kind, StatementKind::Return(_)) || end == End::Failure && matches!(kind, StatementKind::GoTo(_))
        };
        let is_escape = |&(trace, site): &(Trace, Site)| {
            traces.is_test(trace)
                && !self.works_after(trace)
                && site.file == file.id
                && file.tree.unit_of[site.statement] == file.tree.unit_of[self.halt.site.statement]
                && file.extent_statements(site.statement).any(escapes)
        };
        traces.executions().filter(is_escape).last().map(|(trace, _)| trace)
    }

    /// Returns whether a statement is in a branch of the preprocessor.
    pub(super) fn depends_on_build(&self, site: Site) -> bool {
        self.program.file(site.file).is_some_and(|File { tree, .. }| {
            tree.source.conditionals.iter().any(|branches| branches.encloses(tree.statements[site.statement].span))
        })
    }
}

/// Returns whether some output reports an error. In `rms error = 0.25`, the word only names a number.
pub(super) fn is_complaint(output: &str) -> bool {
    let words = Vec::from_iter(output.split([' ', '\n', '=', ':']).filter(|word| !word.is_empty() && *word != "is"));
    let is_real = |word: &&str| word.contains('.') && word.parse::<f64>().is_ok();
    let names_number =
        |index: usize| words[index].eq_ignore_ascii_case("error") && words.get(index + 1).is_some_and(is_real);
    is_error_message(
        &Vec::from_iter((0..words.len()).filter(|&index| !names_number(index)).map(|index| words[index])).join(" "),
    )
}
