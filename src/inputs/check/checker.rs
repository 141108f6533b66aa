//! Validates data files against a reading plan: executes the plan's steps, reads the data and reports the faults.
//!
//! An invalid value is treated as unknown from then on. Checking of a file stops once the position in that file is
//! unknown, for example after a loop count or a branch condition that could not be read.

use std::fs::File;
use std::path::PathBuf;
use std::rc::Rc;

use camfort_source::limits;
use rustc_hash::FxHashMap;

use super::facts::{DataFault, DataPath, FactKind};
use crate::code::variable_of;
use crate::data::{Cursor, FormatSteps, FormattedReader, ListReader};
use crate::evaluate::{Cell, Data, DataEvaluator, Store, assigned_value, trip_count};
use crate::expression::{DataExpression, DataVariableId, Value};
use crate::plan::*;

/// The place where execution continues after a sequence of plan steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Go {
    /// Continue with the next step.
    On,
    /// Leave this number of enclosing loops.
    Exit(usize),
    /// Start the next iteration of the enclosing loop that is this many levels out.
    Cycle(usize),
    /// The reading plan has ended.
    End,
    /// The remaining steps of the enclosing sequence cannot be checked.
    Abort,
    /// Nothing further can be checked.
    Lost,
}

/// A data file that is being read.
pub(super) struct OpenDataFile<'d> {
    data: &'d DataPath,
    pub(super) cursor: Cursor<'static>,
    pub(super) list: ListReader,
    pub(super) formatted: FormattedReader,
    /// Whether anything was read from the file.
    pub(super) is_used: bool,
    /// Whether anything was ever read from the file, including before a rewind.
    pub(super) was_read: bool,
    /// Whether the position in the file is unknown.
    pub(super) is_lost: bool,
    /// Whether the program may have written or replaced the file, so that REWIND does not restore a known state.
    is_changed: bool,
    /// Whether a READ reached the end of the file and the program handled that condition.
    pub(super) is_ended: bool,
    /// Whether the last operation on the file read whole records.
    pub(super) is_after_record: bool,
    /// The number of times that BACKSPACE has returned to the same line, and the number of that line.
    backspaces: (usize, u32),
    /// The furthest line from which REWIND or BACKSPACE moved back. All earlier lines have been read.
    furthest: u32,
    pub(super) decimal_comma: bool,
    pub(super) blank_zero: bool,
}

impl OpenDataFile<'_> {
    /// Records the furthest line that has been read, before REWIND or BACKSPACE moves back.
    fn note_furthest(&mut self) {
        let may_be_at_end = self.is_lost || self.cursor.peek().is_none();
        self.furthest = if may_be_at_end { u32::MAX } else { self.furthest.max(self.cursor.place().line) };
    }

    /// Executes BACKSPACE. The file position becomes unknown if the last operation was not a READ, or if the program
    /// returns to the same line too often.
    fn go_back(&mut self) {
        self.note_furthest();
        let is_possible = std::mem::take(&mut self.is_after_record) && !self.is_ended && self.cursor.back();
        let line = self.cursor.place().line;
        self.backspaces = if self.backspaces.1 == line { (self.backspaces.0 + 1, line) } else { (0, line) };
        self.is_lost |= !is_possible || limits::exceeds!(self.backspaces.0, MAX_BACKSPACES);
    }
}

/// The result of checking data files against a reading plan.
#[derive(Debug, Default)]
pub struct CheckedData {
    /// The faults in the data.
    pub facts: Vec<DataFault>,
    /// The files that cannot be read, each with the reason.
    pub unreadable: Vec<(PathBuf, String)>,
    /// The files from which the program may read more than was checked, each with the first unchecked line.
    pub unchecked: Vec<(PathBuf, u32)>,
}

/// The number of bits of `ReadOrigin::order` that are reserved for numbering the elements of a namelist variable.
pub(super) const GROUP_BITS: u32 = 24;
/// The maximum number of times that BACKSPACE may return to the same record.
const MAX_BACKSPACES: usize = 1000;
/// The maximum number of consecutive iterations that consume no data, in a loop without a trip count.
const MAX_IDLE_ROUNDS: usize = 1000;
/// The maximum number of faults that are reported.
pub(super) const MAX_FACTS: usize = 1000;

/// Checks data files against a program's reading plan.
pub fn check(plan: &Plan, data: &[DataPath]) -> CheckedData {
    let mut checked = CheckedData::default();
    let mut files: Vec<Option<(usize, OpenDataFile<'_>)>> = plan.files.iter().map(|_| None).collect();
    for (index, data_file) in data.iter().enumerate() {
        let Some(file) = plan.files.get(data_file.file) else { continue };
        match open(data_file) {
            Ok(mut cursor) => {
                if goes_back(&plan.steps) {
                    cursor.keep_lines();
                }
                let open_file = OpenDataFile {
                    data: data_file,
                    cursor,
                    list: ListReader::new(file.decimal_comma),
                    formatted: FormattedReader::new(),
                    is_used: false,
                    was_read: false,
                    is_lost: false,
                    is_changed: false,
                    is_ended: false,
                    is_after_record: false,
                    backspaces: (0, 0),
                    furthest: 0,
                    decimal_comma: file.decimal_comma,
                    blank_zero: file.blank_zero,
                };
                files[data_file.file] = Some((index, open_file));
            }
            Err(error) => checked.unreadable.push((data_file.path.clone(), error.to_string())),
        }
    }
    let cells = Store::new(&plan.variables);
    let mut checker = Checker {
        plan,
        files,
        cells,
        order: 0,
        facts: Vec::new(),
        formats: FxHashMap::default(),
        format: None,
        repetitions: 0,
        limits: Vec::new(),
        guessed: Vec::new(),
        is_guessing: false,
    };
    let end = checker.outermost(&plan.steps);
    if end && !checker.is_guessing {
        checker.left_over();
    }
    for (_, file) in checker.files.iter_mut().flatten() {
        if file.is_lost && (!file.was_read || file.cursor.peek().is_some()) {
            checked.unchecked.push((file.data.path.clone(), file.cursor.place().line));
        }
        if let Some(failure) = file.cursor.take_failure() {
            checked.unreadable.push((file.data.path.clone(), failure.to_string()));
        }
    }
    checked.facts = checker.facts;
    checked.facts.sort_by_key(|fact| (fact.data, fact.place));
    checked
}

fn open(data: &DataPath) -> std::io::Result<Cursor<'static>> {
    if let Some(text) = &data.text {
        return Ok(Cursor::new(std::io::Cursor::new(text.to_string())));
    }
    let file = File::open(&data.path)?;
    if file.metadata()?.is_dir() {
        return Err(std::io::Error::other("it is a directory"));
    }
    Ok(Cursor::new(file))
}

pub(super) struct Checker<'p, 'd> {
    pub(super) plan: &'p Plan,
    pub(super) files: Vec<Option<(usize, OpenDataFile<'d>)>>,
    pub(super) cells: Store,
    pub(super) order: u64,
    facts: Vec<DataFault>,
    pub(super) formats: FxHashMap<&'p str, Rc<FormatSteps>>,
    /// The format of the current READ.
    pub(super) format: Option<Rc<FormatSteps>>,
    /// The number of loops that enclose the current step.
    repetitions: usize,
    /// The variable and the upper limit of each enclosing counted loop and implied DO.
    pub(super) limits: Vec<(DataVariableId, &'p DataExpression)>,
    /// The branch conditions that were assumed to be true although their values are unknown.
    guessed: Vec<&'p DataExpression>,
    /// Whether the checker took a branch with an unknown condition, so that the real program may follow another path.
    is_guessing: bool,
}

impl<'p> Checker<'p, '_> {
    pub(super) fn evaluator(&self, counts_broken: bool) -> DataEvaluator<'_> {
        DataEvaluator { variables: &self.plan.variables, cells: &self.cells, counts_broken, bound: None }
    }

    /// Executes the top-level steps of the reading plan. If a step cannot be checked, the values that it would have
    /// read become unknown and checking continues with the next step. Returns whether the end of the plan was reached.
    fn outermost(&mut self, steps: &'p [Step]) -> bool {
        for (index, step) in steps.iter().enumerate() {
            match self.step(step) {
                Go::On => {}
                Go::Abort => {
                    // The check assumes a run that starts reading the files. Whether that run continues is unknown.
                    self.is_guessing |= self.has_begun() && may_leave(step, 0);
                    self.give_up(step);
                }
                Go::End => return true,
                Go::Exit(_) | Go::Cycle(_) => return true,
                Go::Lost => {
                    steps[index..].iter().for_each(|step| self.give_up(step));
                    return false;
                }
            }
        }
        true
    }

    pub(super) fn steps(&mut self, steps: &'p [Step]) -> Go {
        for step in steps {
            match self.step(step) {
                Go::On => {}
                // Whatever the step does, the next one follows. Inside a repetition, continuing might never terminate.
                Go::Abort if self.repetitions == 0 && !may_leave(step, 0) => self.give_up(step),
                control => return control,
            }
        }
        Go::On
    }

    fn step(&mut self, step: &'p Step) -> Go {
        match step {
            Step::Read(read) => self.read(read),
            Step::Set(target, value) => {
                self.set(target, value);
                Go::On
            }
            Step::Allocate(variable, bounds) => {
                let evaluator = self.evaluator(false);
                let value =
                    |bound: &DataExpression| evaluator.integer(bound).and_then(|integer| i64::try_from(integer).ok());
                let bounds = bounds.iter().map(|[lower, upper]| [value(lower), value(upper)]).collect();
                self.cells.allocate(*variable, bounds);
                Go::On
            }
            Step::Forget(variables) => {
                variables.iter().for_each(|variable| self.cells.forget(*variable));
                Go::On
            }
            Step::Repeat(repeat) => {
                self.repetitions += 1;
                let outer = self.limits.len();
                self.limits.extend(repeat.count.as_ref().map(|count| (count.variable, &count.upper)));
                let control = self.repeat(repeat);
                self.limits.truncate(outer);
                self.repetitions -= 1;
                control
            }
            Step::Block(steps) => match self.steps(steps) {
                Go::Exit(1) => Go::On,
                Go::Exit(level) => Go::Exit(level - 1),
                Go::Cycle(level) => Go::Cycle(level.saturating_sub(1)),
                control @ (Go::On | Go::End | Go::Abort | Go::Lost) => control,
            },
            Step::Exit(condition, level) => match self.evaluator(true).truth(condition) {
                Some(true) if *level == 0 => Go::End,
                Some(true) => Go::Exit(*level),
                Some(false) => Go::On,
                None => Go::Abort,
            },
            Step::Cycle(condition, level) => match self.evaluator(true).truth(condition) {
                Some(true) => Go::Cycle(*level),
                Some(false) => Go::On,
                None => Go::Abort,
            },
            Step::Either(branches) => self.either(branches),
            Step::Rewind(file) => {
                self.rewind(*file);
                Go::On
            }
            Step::Back(file) => {
                if let Some((_, file)) = &mut self.files[*file] {
                    file.go_back();
                }
                Go::On
            }
            Step::Move(_) | Step::Reopen(_) => {
                self.give_up(step);
                Go::On
            }
            Step::Lost(_) => Go::Lost,
        }
    }

    fn rewind(&mut self, file: usize) {
        let Some((_, file)) = &mut self.files[file] else { return };
        file.note_furthest();
        // Faults that were already found would be reported again.
        file.is_lost &= file.is_changed || !self.facts.is_empty();
        if !file.is_used {
            return;
        }
        match open(file.data) {
            Ok(mut cursor) => {
                if file.cursor.keeps_lines() {
                    cursor.keep_lines();
                }
                file.cursor = cursor;
                file.is_ended = false;
                file.is_used = false;
                file.is_after_record = false;
            }
            Err(_) => file.is_lost = true,
        }
    }

    fn either(&mut self, branches: &'p [Branch]) -> Go {
        for branch in branches {
            match self.evaluator(false).truth(&branch.when) {
                Some(true) => return self.steps(&branch.of),
                Some(false) => {}
                None if self.guesses(branch) => return self.steps(&branch.of),
                None => {
                    let branch_steps = || branches.iter().flat_map(|branch| &branch.of);
                    if branch_steps().any(may_read) {
                        return Go::Abort;
                    }
                    branch_steps().for_each(|step| self.give_up(step));
                    return Go::On;
                }
            }
        }
        Go::On
    }

    /// Returns whether to take a branch whose condition is unknown. The branch is taken if it starts reading one of the
    /// data files being checked, or if an earlier branch with the same condition was taken for that reason.
    fn guesses(&mut self, branch: &'p Branch) -> bool {
        let is_again = self.guessed.contains(&&branch.when) && !branch.when.has_unknown();
        let is_first = !is_again
            && self.plan.is_approximate
            && self.repetitions == 0
            && branch.of.iter().any(|step| self.reads_given(step));
        self.guessed.extend(is_first.then_some(&branch.when));
        self.is_guessing |= is_first;
        is_again || is_first
    }

    /// Returns whether anything has been read from the data files being checked.
    fn has_begun(&self) -> bool {
        self.files.iter().flatten().any(|(_, file)| file.was_read)
    }

    /// Returns whether the input file with this index in the reading plan is being checked and has certainly not been
    /// read yet.
    fn is_untouched(&self, file: usize) -> bool {
        matches!(&self.files[file], Some((_, file)) if !file.is_lost && !file.was_read)
    }

    /// Returns whether a step may start reading one of the data files being checked.
    fn reads_given(&self, step: &Step) -> bool {
        matches!(step, Step::Read(read) if self.is_untouched(read.file))
            || step.parts().into_iter().flatten().any(|step| self.reads_given(step))
    }

    fn repeat(&mut self, repeat: &'p Repeat) -> Go {
        let rounds = match &repeat.count {
            None => None,
            Some(count) => {
                let evaluator = self.evaluator(false);
                let range = evaluator.integer(&count.lower).zip(evaluator.integer(&count.upper));
                let Some((lower, rounds)) =
                    range.and_then(|(lower, upper)| Some((lower, trip_count(lower, upper, count.step.into())?)))
                else {
                    return Go::Abort;
                };
                Some((count, lower, rounds))
            }
        };
        let mut round = 0;
        let (mut most_lines, mut idle_rounds) = (0, 0);
        loop {
            if let Some((count, lower, rounds)) = rounds {
                let value = lower + round * i128::from(count.step);
                if let Some(cell) = self.cells.cell_mut(count.variable, 0) {
                    *cell = Cell { value: Some(Value::Integer(value)), ..Default::default() };
                }
                if round >= rounds {
                    return Go::On;
                }
            }
            round += 1;
            let before = self.order;
            match self.steps(&repeat.of) {
                Go::On | Go::Cycle(1) => {}
                Go::Exit(1) => return Go::On,
                Go::Exit(level) => return Go::Exit(level - 1),
                Go::Cycle(level) => return Go::Cycle(level - 1),
                control @ (Go::End | Go::Abort | Go::Lost) => return control,
            }
            // An uncounted repetition never ends if it reads nothing new.
            if rounds.is_none() {
                let lines: u64 = self.files.iter().flatten().map(|(_, file)| u64::from(file.cursor.place().line)).sum();
                (most_lines, idle_rounds) = if lines > most_lines { (lines, 0) } else { (most_lines, idle_rounds + 1) };
                if self.order == before || limits::exceeds!(idle_rounds, MAX_IDLE_ROUNDS) {
                    return Go::Abort;
                }
            }
        }
    }

    /// Marks as unknown everything that a plan step might have changed.
    fn give_up(&mut self, step: &'p Step) {
        match step {
            Step::Read(read) => {
                self.lose(read.file);
                self.forget_items(read);
                read.then.iter().for_each(|step| self.give_up(step));
                for handler in [&read.end, &read.error].into_iter().flatten() {
                    if let Some(steps) = handler.steps() {
                        steps.iter().for_each(|step| self.give_up(step));
                    }
                }
            }
            Step::Set(target, _) => variable_of(target).iter().for_each(|variable| self.cells.forget(*variable)),
            Step::Allocate(variable, _) => self.cells.forget(*variable),
            Step::Forget(variables) => variables.iter().for_each(|variable| self.cells.forget(*variable)),
            Step::Block(steps) => steps.iter().for_each(|step| self.give_up(step)),
            Step::Repeat(repeat) => {
                repeat.count.iter().for_each(|count| self.cells.forget(count.variable));
                repeat.of.iter().for_each(|step| self.give_up(step));
            }
            Step::Either(branches) => {
                branches.iter().flat_map(|branch| &branch.of).for_each(|step| self.give_up(step));
            }
            // At the start of a file these have no effect.
            Step::Rewind(file) | Step::Reopen(file) if self.is_untouched(*file) => {}
            Step::Rewind(file) | Step::Back(file) => self.lose(*file),
            Step::Move(file) | Step::Reopen(file) => self.lose_for_good(*file),
            Step::Lost(_) if self.plan.is_approximate && !self.has_begun() => self.is_guessing = true,
            // Unmodelled code may read any of the files.
            Step::Lost(_) => (0..self.files.len()).for_each(|file| self.lose_for_good(file)),
            Step::Exit(..) | Step::Cycle(..) => {}
        }
    }

    pub(super) fn lose(&mut self, file: usize) {
        if let Some(Some((_, file))) = self.files.get_mut(file) {
            file.is_lost = true;
        }
    }

    fn lose_for_good(&mut self, file: usize) {
        if let Some((_, file)) = &mut self.files[file] {
            (file.is_lost, file.is_changed) = (true, true);
        }
    }

    pub(super) fn forget_items(&mut self, read: &'p ReadStep) {
        fn each(item: &PlanItem, cells: &mut Store) {
            match item {
                PlanItem::Value(target, _) => variable_of(target).iter().for_each(|variable| cells.forget(*variable)),
                PlanItem::Loop(variable, .., items) => {
                    cells.forget(*variable);
                    items.iter().for_each(|item| each(item, cells));
                }
                PlanItem::Unknown(_) => {}
            }
        }
        read.items.iter().for_each(|item| each(item, &mut self.cells));
        if let PlannedForm::Namelist(_, variables) = &read.form {
            variables.iter().for_each(|member| self.cells.forget(member.variable));
        }
    }

    fn set(&mut self, target: &DataExpression, value: &DataExpression) {
        let data = self.evaluator(false).data(value);
        let Some(variable) = variable_of(target) else { return };
        let declaration = &self.plan.variables[variable.index()];
        let numbers = match target {
            DataExpression::Variable(_) if declaration.bounds.is_empty() => Some(vec![0]),
            _ => self.evaluator(false).element_numbers(target),
        };
        let Some(numbers) = numbers.filter(|_| !declaration.is_opaque) else {
            self.cells.forget(variable);
            return;
        };
        for (index, number) in numbers.into_iter().enumerate() {
            let value = match &data {
                Data::Scalar(value) => value.as_ref(),
                Data::Array(values) => values.get(index).and_then(Option::as_ref),
            };
            let value = value.and_then(|value| assigned_value(value, declaration.data_type?));
            if let Some(cell) = self.cells.cell_mut(variable, number) {
                *cell = Cell { value, ..Default::default() };
            }
        }
    }

    /// Reports unread data at the end of the files.
    fn left_over(&mut self) {
        for index in 0..self.files.len() {
            let Some((data, file)) = &mut self.files[index] else { continue };
            if file.is_lost || file.is_ended {
                continue;
            }
            let data = *data;
            let mut start = file.cursor.place();
            while let Some(byte) = file.cursor.peek() {
                if byte == b'\n' {
                    file.cursor.advance();
                    start = file.cursor.place();
                } else if byte.is_ascii_whitespace() || start.line < file.furthest {
                    file.cursor.advance();
                } else {
                    let read = PlanSite { source: 0, line: 0 };
                    self.facts.push(DataFault::new(read, data, start, String::new(), FactKind::LeftOver));
                    break;
                }
            }
        }
    }

    pub(super) fn add(&mut self, fact: DataFault) {
        if !limits::reached!(MAX_FACTS, self.facts.len() >= MAX_FACTS) {
            self.facts.push(DataFault { is_approximate: fact.is_approximate || self.is_guessing, ..fact });
        }
    }
}

/// Returns whether any of the steps, including nested steps, is a BACKSPACE.
fn goes_back(steps: &[Step]) -> bool {
    steps.iter().any(|step| matches!(step, Step::Back(_)) || step.parts().into_iter().any(goes_back))
}

/// Returns whether a plan step may end the program, or jump out of more than `depth` enclosing loops and blocks.
fn may_leave(step: &Step, depth: usize) -> bool {
    let inner_depth = depth + usize::from(matches!(step, Step::Repeat(_) | Step::Block(_)));
    match step {
        Step::Exit(_, level) | Step::Cycle(_, level) => *level == 0 || *level > depth,
        _ => step.parts().into_iter().flatten().any(|step| may_leave(step, inner_depth)),
    }
}

/// Returns whether a plan step reads input or may jump.
fn may_read(step: &Step) -> bool {
    match step {
        Step::Set(..) | Step::Allocate(..) | Step::Forget(_) => false,
        Step::Either(branches) => branches.iter().any(|branch| branch.of.iter().any(may_read)),
        Step::Read(_)
        | Step::Block(_)
        | Step::Repeat(_)
        | Step::Exit(..)
        | Step::Cycle(..)
        | Step::Rewind(_)
        | Step::Back(_)
        | Step::Move(_)
        | Step::Reopen(_)
        | Step::Lost(_) => true,
    }
}
