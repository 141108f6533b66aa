//! Decides what the end of a run says about the data, and finds the values that caused it.

use camfort_diagnostics::{Finding, Location};
use camfort_interpreter::HaltKind;
use camfort_interpreter::program::{File, Program, Site};
use camfort_interpreter::trace::{Step, Trace};
use camfort_interpreter::whole_program::{ProgramRun, RankFact};
use camfort_semantics::procedures::{announces_normal_end, mentions_end_of_file};
use camfort_source::LineColumn;

use super::ending::{End, HaltedRun, is_complaint};
use super::units::Input;
use crate::data::{DataPosition, text_for_message};
use crate::fault::{DataFaultKind, fault_message, quoted, stop_text};
use crate::reasons::InputReason;
use crate::rules;

/// The maximum number of further values that a finding marks.
const MAX_FURTHER_MARKS: usize = 8;
/// The maximum number of characters of the program's output that a finding quotes.
const MAX_MESSAGE_LENGTH: usize = 160;

/// A finding of a run.
#[derive(Debug)]
pub(crate) struct Verdict {
    pub finding: Finding,
    /// The `file:line` of the statement at which the run ended, and of the calls that led there without a test.
    pub statements: Vec<String>,
    /// All values that decide the end of the run equally directly.
    pub values: Vec<Location>,
}

/// The reason for the end of a run.
struct Cause {
    /// The inputs that decide it most directly, the nearest first.
    inputs: Vec<u32>,
    /// The test of the first input, or else [`Trace::NONE`].
    test: Trace,
    /// The output under that test, on one line.
    message: String,
}

impl HaltedRun<'_> {
    /// Returns the finding, unless the program has ended normally, or the run has given up.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        let end = self.end()?;
        let cause = self.cause(end)?;
        let inputs = Vec::from_iter(cause.inputs.iter().map(|&input| &self.units.inputs[input as usize]));
        let is_at_end = matches!(inputs.first(), Some(Input::Fault(.., DataFaultKind::EndsEarly(..))));
        let complains = is_complaint(&cause.message) || is_at_end && mentions_end_of_file(&cause.message);
        // A program may read up to the end of its file on purpose.
        if self.missing_file().is_some() || end != End::Failure && (inputs.is_empty() || is_at_end && !complains) {
            return None;
        }
        if inputs.iter().any(|input| matches!(input, Input::Internal | Input::Ranks(_))) || self.depends_on_rank_count()
        {
            return None;
        }

        let values = Vec::from_iter(inputs.iter().filter_map(|input| Some(self.locate(input)?.0)));
        let statements = Vec::from_iter(self.ending_sites().map(|site| location_text(self.program, site)));
        let mut finding = self.finding(&inputs, &values)?;
        finding.add_remark(match &self.halt.kind {
            HaltKind::Fault(fault) => format!("The program fails at {}: {}", statements[0], fault.message),
            HaltKind::Stop(status) if cause.message.is_empty() && *status != 0 => {
                stop_text(&statements[0], &status.to_string())
            }
            HaltKind::Stop(_) | HaltKind::NotModelled(_) | HaltKind::Budget(_) | HaltKind::Excluded(..) => {
                stop_text(&statements[0], &cause.message)
            }
        });
        let test_site = self.run.traces.step(cause.test).site();
        if let Some(site) = test_site.filter(|&site| site != self.halt.site) {
            finding.add_remark(format!("The value is tested at {}", location_text(self.program, site)));
        }

        let is_quiet =
            || cause.message.is_empty() || announces_normal_end(&cause.message) || !complains && self.ends_work(&cause);
        if values.is_empty() {
            finding.lower_severity(InputReason::IndependentFailure);
        } else if test_site.into_iter().chain([self.halt.site]).any(|site| self.depends_on_build(site)) {
            finding.lower_severity(InputReason::PreprocessorBranch);
        } else if end != End::Failure && is_quiet() {
            finding.lower_severity(InputReason::QuietStop);
        } else if end == End::PlainStop {
            finding.lower_severity(InputReason::PlainStop);
        }
        Some(Verdict { finding, statements, values })
    }

    /// Returns whether the run may have ended otherwise with more ranks.
    fn depends_on_rank_count(&self) -> bool {
        let (ProgramRun { traces, crash, .. }, inputs) = (self.run, &self.units.inputs);
        let is_count = |input: &Input| matches!(input, Input::Ranks(RankFact::Count));
        let is_cause = |trace| matches!(*traces.step(trace), Step::Input(input) if is_count(&inputs[input as usize]));
        let causes = [self.halt.trace, crash.map_or(Trace::NONE, |crash| crash.control)];
        inputs.iter().any(is_count)
            && (crash.is_some_and(|crash| crash.is_broken_bound) || traces.slice(causes).into_iter().any(is_cause))
    }

    /// Returns the cause of the end, unless that is a STOP after the program's work.
    fn cause(&self, end: End) -> Option<Cause> {
        let last_test = self.last_test().unwrap_or_default();
        let cause = self.cause_of(self.halt.trace, &|site| end != End::Failure && self.ends_loop(site), last_test);
        if cause.inputs.is_empty() && self.run.crash.is_none() {
            return Some(self.last_escape(end).map_or(cause, |test| self.cause_of(test, &|_| false, last_test)));
        }
        if end != End::Failure && self.works_after(last_test) {
            return None;
        }

        // A branch may complain, and then copy the rest of the file up to its end before it stops.
        let Some(test) = self.run.traces.step(cause.test).site() else { return Some(cause) };
        if !cause.message.is_empty() {
            return Some(cause);
        }
        let earlier = self.cause_of(self.halt.trace, &|site| site == test || self.ends_loop(site), Trace::NONE);
        Some(if is_complaint(&earlier.message) { earlier } else { cause })
    }

    /// Returns the cause of a decision, with the output under its test or under `last_test`.
    fn cause_of(&self, decision: Trace, is_ignored: &dyn Fn(Site) -> bool, last_test: Trace) -> Cause {
        let causes = self.run.traces.causes(decision, is_ignored);
        let test = causes.first().map_or(Trace::NONE, |&(_, test)| test);
        let tests = Vec::from_iter([test, last_test].into_iter().filter(|&test| test != Trace::NONE));
        Cause { inputs: causes.into_iter().map(|(input, _)| input).collect(), test, message: self.message(&tests) }
    }

    /// Returns the name of a file whose absence has decided the end of the run, or may be an illusion.
    pub(super) fn missing_file(&self) -> Option<&str> {
        let inputs = &self.units.inputs;
        let causes = self.run.traces.causes(self.halt.trace, &|_| false);
        let doubtful = if self.units.store.runs_elsewhere() { &inputs[..] } else { &[] };
        let mut suspects = causes.into_iter().map(|(input, _)| &inputs[input as usize]).chain(doubtful);
        suspects.find_map(|input| if let Input::Missing(name) = input { Some(&**name) } else { None })
    }

    /// Returns whether a test ends a loop that has done its work. The same value has passed the test before, as the end
    /// time does, or the value is the last of the data, as a sentinel is.
    fn ends_work(&self, cause: &Cause) -> bool {
        let traces = &self.run.traces;
        let site = traces.step(cause.test).site();
        let is_earlier =
            |&(trace, other): &(Trace, Site)| Some(other) == site && trace < cause.test && traces.is_test(trace);
        let Some((previous, _)) = traces.executions().filter(is_earlier).last() else { return false };
        let has_passed = traces.causes(previous, &|_| false).iter().any(|(input, _)| *input == cause.inputs[0]);
        // A test of the values in an array comes after all of them have been read.
        let is_read_after =
            |input: u32| traces.steps_after(previous).any(|step| matches!(*step, Step::Input(other) if other == input));
        let files = &self.units.store.files;
        has_passed || is_read_after(cause.inputs[0]) && files.iter().all(|file| file.lines_read == file.line_count())
    }

    /// Returns the output that the program has written under some tests, on one line.
    fn message(&self, tests: &[Trace]) -> String {
        let is_under_test = |control: Trace| {
            let decisions = self.run.traces.decisions(control).map(|(trace, _)| trace);
            decisions.take_while(|trace| tests.iter().any(|test| test <= trace)).any(|trace| tests.contains(&trace))
        };
        let messages = self.run.messages.iter().filter(|(control, _)| is_under_test(*control));
        let words = messages.flat_map(|(_, text)| text.split_whitespace());
        // Rules of stars and dashes are left out.
        let text =
            Vec::from_iter(words.filter(|word| word.contains(char::is_alphanumeric) || word.len() < 3)).join(" ");
        match text.char_indices().nth(MAX_MESSAGE_LENGTH) {
            _ if !text.contains(char::is_alphabetic) => String::new(),
            Some((end, _)) => format!("{}…", &text[..end]),
            None => text,
        }
    }

    /// Returns the location and the text of an input, if it is in a file.
    fn locate(&self, input: &Input) -> Option<(Location, String)> {
        let (file, DataPosition { line, column }, text, length) = match input {
            &Input::Value(file, position, end) => {
                let text = self.units.store.files[file].value_at(position, end);
                (file, position, text_for_message(text.trim_ascii_start()), text.len())
            }
            Input::Fault(file, position, text, _) => (*file, *position, text.clone(), text.len()),
            Input::Missing(_) | Input::Internal | Input::Ranks(_) => return None,
        };
        let (start, end) = (LineColumn { line, column }, LineColumn { line, column: column + length as u32 });
        Some((Location { path: self.units.store.files[file].path.clone(), start, end }, text))
    }

    /// Returns a finding at the nearest of some inputs. It is at the start of the first file if there is none.
    fn finding(&self, inputs: &[&Input], values: &[Location]) -> Option<Finding> {
        let Some((input, (location, text))) = inputs.iter().find_map(|input| Some((input, self.locate(input)?))) else {
            let start = LineColumn { line: 1, column: 1 };
            let location = Location { path: self.units.store.files.first()?.path.clone(), start, end: start };
            return Some(Finding::new(&rules::BREAKS_CONDITION, location, "The program fails during its run"));
        };
        let (rule, message) = if let Input::Fault(.., kind) = input {
            fault_message(kind, &text)
        } else {
            let subject = if text.is_empty() { "A blank field".to_owned() } else { quoted(&text) };
            let verb = if self.run.crash.is_some() { "fail" } else { "stop" };
            (&rules::BREAKS_CONDITION, format!("{subject} makes the program {verb}"))
        };
        let mut finding = Finding::new(rule, location.clone(), message);
        if let Input::Fault(.., kind) = input {
            finding.help = kind.help();
        }
        let others = Vec::from_iter(values.iter().filter(|other| **other != location).take(MAX_FURTHER_MARKS));
        if !others.is_empty() {
            finding.blame(location, "this value");
        }
        others.into_iter().for_each(|other| finding.blame(other.clone(), "or this value"));
        Some(finding)
    }
}

/// Returns the `file:line` of a statement.
pub(super) fn location_text(program: &Program<'_>, site: Site) -> String {
    program.file(site.file).map_or_else(String::new, |File { tree, .. }| {
        let (path, start, _) = tree.source.texts.locate(tree.statements[site.statement].span);
        format!("{}:{}", path.display(), start.line)
    })
}
