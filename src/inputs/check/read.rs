//! Executes one READ step of a reading plan: reads the input items or the namelist group, and stores the values.

use std::rc::Rc;

use super::checker::{Checker, GROUP_BITS, Go};
use super::facts::{Catches, DataFault, FactKind};
use crate::code::variable_of;
use crate::data::{
    DataPosition, Fails, Fault, Field, FormatSpecification, FormatSteps, GroupEnd, GroupRead, NamelistElement,
    NamelistEvent, NamelistVariable, Scanned, read_group,
};
use crate::evaluate::{Cell, ReadOrigin, trip_count};
use crate::expression::{DataExpression, DataType, DataVariableId, Value, text};
use crate::plan::*;

/// The target of an input item: its variable, its element index if known, and its type.
type ReadTarget = (Option<DataVariableId>, Option<usize>, DataType);

impl<'p> Checker<'p, '_> {
    /// Executes a READ.
    pub(super) fn read(&mut self, read: &'p ReadStep) -> Go {
        self.order += 1;
        if let PlannedForm::Other(_) = &read.form {
            self.lose(read.file);
            self.forget_items(read);
            // It is unknown whether the end of the file was reached.
            return if read.end.is_none() && read.error.is_none() { self.steps(&read.then) } else { Go::Abort };
        }
        let Some((_, file)) = &mut self.files[read.file] else { return Go::Abort };
        if file.is_lost || file.is_ended {
            return Go::Abort;
        }
        (file.is_used, file.was_read, file.is_after_record) = (true, true, false);
        let first_line = file.cursor.place().line;
        let ended = match &read.form {
            PlannedForm::Namelist(group, variables) => self.namelist(read, group, variables),
            PlannedForm::List | PlannedForm::Format(_) | PlannedForm::Other(_) => self.items(read),
        };
        match ended {
            Ended::Read => {
                if let (PlannedForm::List | PlannedForm::Format(_), Some((_, file))) =
                    (&read.form, &mut self.files[read.file])
                {
                    file.is_after_record = true;
                }
                self.needs(read);
                self.steps(&read.then)
            }
            Ended::End => self.at_end(read, first_line),
            Ended::Failed => match &read.error {
                Some(Caught::Steps(steps) | Caught::Perhaps(steps)) => self.steps(steps),
                Some(Caught::Fails(_)) | None => Go::Abort,
            },
            Ended::Unknown => Go::Abort,
        }
    }

    fn at_end(&mut self, read: &'p ReadStep, first_line: u32) -> Go {
        let expected_item = self.wanted(read);
        let Some((data, file)) = &mut self.files[read.file] else { return Go::Abort };
        let (data, position) = (*data, file.cursor.place());
        if let Some(Caught::Steps(steps) | Caught::Perhaps(steps)) = &read.end {
            file.is_ended = true;
            return self.steps(steps);
        }
        file.is_lost = true;
        let fault =
            DataFault::new(read.at, data, position, String::new(), FactKind::EndsEarly(expected_item, first_line));
        self.add(fault.handled_by(read.end.as_ref()));
        Go::Abort
    }

    /// Describes the first thing that a READ expects, for a message: `'nx'`, `the namelist group 'grid'` or `a record`.
    fn wanted(&self, read: &ReadStep) -> String {
        match (&read.form, read.items.first()) {
            (PlannedForm::Namelist(group, _), _) => format!("the namelist group '{group}'"),
            (_, Some(PlanItem::Value(reference, _))) => format!("'{}'", text(reference, &self.plan.variables, true)),
            (_, Some(PlanItem::Loop(.., items))) => match items.first() {
                Some(PlanItem::Value(reference, _)) => format!("'{}'", text(reference, &self.plan.variables, true)),
                _ => "a value".to_owned(),
            },
            _ => "a record".to_owned(),
        }
    }

    /// Reads the items of a READ.
    fn items(&mut self, read: &'p ReadStep) -> Ended {
        if let PlannedForm::Format(format) = &read.form {
            if !self.formats.contains_key(format.as_str()) {
                let Some(parsed) = FormatSpecification::parse(format) else { return Ended::Unknown };
                self.formats.insert(format, Rc::new(FormatSteps::new(&parsed)));
            }
            self.format = self.formats.get(format.as_str()).cloned();
        }
        let Some((_, file)) = &mut self.files[read.file] else { return Ended::Unknown };
        let comma = read.decimal_comma.unwrap_or(file.decimal_comma);
        match &read.form {
            PlannedForm::Format(_) => file.formatted.restart(comma, file.blank_zero),
            PlannedForm::List | PlannedForm::Namelist(..) | PlannedForm::Other(_) => file.list.restart(comma),
        }
        for item in &read.items {
            match self.item(read, item) {
                Ended::Read => {}
                outcome => return outcome,
            }
        }
        let Some((_, file)) = &mut self.files[read.file] else { return Ended::Unknown };
        let has_record = match &read.form {
            PlannedForm::Format(_) => match &self.format {
                Some(steps) => file.formatted.finish(&mut file.cursor, steps),
                None => false,
            },
            PlannedForm::List | PlannedForm::Namelist(..) | PlannedForm::Other(_) => file.list.finish(&mut file.cursor),
        };
        if has_record { Ended::Read } else { Ended::End }
    }

    fn item(&mut self, read: &'p ReadStep, item: &'p PlanItem) -> Ended {
        match item {
            PlanItem::Value(reference, data_type) => {
                self.check_capacity(read, reference);
                let variable = variable_of(reference);
                let declared = variable.map(|variable| &self.plan.variables[variable.index()]);
                let is_opaque = declared.is_none_or(|declaration| declaration.is_opaque);
                let is_scalar = declared.is_some_and(|declaration| declaration.bounds.is_empty());
                match reference {
                    DataExpression::Variable(_) if is_scalar => {
                        return self.value(read, (variable.filter(|_| !is_opaque), Some(0), *data_type), reference);
                    }
                    DataExpression::Element(array, subscripts) => {
                        let number = self.evaluator(false).element_of(*array, subscripts);
                        return self.value(read, (variable.filter(|_| !is_opaque), number, *data_type), reference);
                    }
                    DataExpression::Substring(..) => {
                        variable.iter().for_each(|variable| self.cells.forget(*variable));
                        return self.value(read, (None, None, *data_type), reference);
                    }
                    _ => {}
                }
                let Some(numbers) = self.evaluator(false).element_numbers(reference) else {
                    return Ended::Unknown;
                };
                for number in numbers {
                    match self.value(read, (variable.filter(|_| !is_opaque), Some(number), *data_type), reference) {
                        Ended::Read => {}
                        outcome => return outcome,
                    }
                }
                Ended::Read
            }
            PlanItem::Loop(variable, lower, limit, step, items) => {
                let evaluator = self.evaluator(false);
                let bounds = (evaluator.integer(lower), evaluator.integer(limit), evaluator.integer(step));
                let (Some(lower), Some(upper), Some(step)) = bounds else { return Ended::Unknown };
                let Some(count) = trip_count(lower, upper, step) else { return Ended::Unknown };
                for round in 0..count {
                    if let Some(cell) = self.cells.cell_mut(*variable, 0) {
                        cell.value = Some(Value::Integer(lower + round * step));
                        cell.is_broken = false;
                    }
                    for item in items {
                        self.limits.push((*variable, limit));
                        let ended = self.item(read, item);
                        self.limits.pop();
                        if ended != Ended::Read {
                            return ended;
                        }
                    }
                }
                if let Some(cell) = self.cells.cell_mut(*variable, 0) {
                    cell.value = Some(Value::Integer(lower + count * step));
                }
                Ended::Read
            }
            PlanItem::Unknown(_) => Ended::Unknown,
        }
    }

    fn value(&mut self, read: &'p ReadStep, target: ReadTarget, reference: &DataExpression) -> Ended {
        let (variable, number, data_type) = target;
        // A format treats the two parts of a complex number as separate items.
        let (part, count) = match (&read.form, data_type) {
            (PlannedForm::Format(_), DataType::Complex(kind)) => (DataType::Real(kind), 2),
            _ => (data_type, 1),
        };
        for _ in 0..count {
            let Some((data, file)) = &mut self.files[read.file] else { return Ended::Unknown };
            let data = *data;
            let scanned = match &read.form {
                PlannedForm::Format(_) => match &self.format {
                    Some(steps) => file.formatted.item(&mut file.cursor, steps, part),
                    None => return Ended::Unknown,
                },
                PlannedForm::List | PlannedForm::Namelist(..) | PlannedForm::Other(_) => {
                    file.list.item(&mut file.cursor, part)
                }
            };
            match scanned {
                Scanned::End => return Ended::End,
                Scanned::Bad(fault) => {
                    if self.bad(read, data, fault, target, reference) {
                        return Ended::Failed;
                    }
                }
                scanned if count == 1 => self.store(read, data, variable, number, scanned, data_type),
                _ => self.store(read, data, variable, number, Scanned::Value(unknown_field()), data_type),
            }
        }
        Ended::Read
    }

    /// Stores an input value in the variable or array element that the READ names.
    fn store(
        &mut self,
        read: &ReadStep,
        data: usize,
        variable: Option<DataVariableId>,
        number: Option<usize>,
        scanned: Scanned,
        data_type: DataType,
    ) {
        let Scanned::Value(Field { value, place: position, loss }) = scanned else { return };
        self.order += 1;
        if loss.is_some() {
            let name = variable.map_or(String::new(), |variable| self.plan.variables[variable.index()].name.clone());
            let kind = FactKind::Overflows(name, Some(data_type), false);
            let value_text = value.as_ref().map_or(String::new(), ToString::to_string);
            self.add(DataFault::new(read.at, data, position, value_text, kind));
        }
        let origin = ReadOrigin { order: self.order, file: data as u32, place: position };
        if let Some(variable) = variable {
            self.cells.set(variable, number, Cell { value, origin: Some(origin), is_broken: false });
        }
    }

    /// Reports a bad value. Returns true if the program handles the error and continues.
    fn bad(
        &mut self,
        read: &'p ReadStep,
        data: usize,
        fault: Fault,
        target: ReadTarget,
        reference: &DataExpression,
    ) -> bool {
        let (variable, number, data_type) = target;
        let name = text(reference, &self.plan.variables, true);
        let is_caught = Catches::new(read.error.as_ref()) != Catches::Not;
        let kind = FactKind::of_value(&fault, name, data_type);
        self.order += 1;
        self.add(DataFault::new(read.at, data, fault.place, fault.text, kind).handled_by(read.error.as_ref()));
        if let Some(variable) = variable {
            self.cells.set(variable, number, Cell::default());
        }
        let Some((_, file)) = &mut self.files[read.file] else { return is_caught };
        match (&read.form, is_caught) {
            (PlannedForm::Format(_), true) => file.formatted.abandon(&mut file.cursor),
            (PlannedForm::Format(_), false) => {}
            (_, true) => file.list.abandon(&mut file.cursor),
            (_, false) => file.list.recover(&mut file.cursor),
        }
        is_caught
    }

    fn namelist(&mut self, read: &'p ReadStep, group: &str, variables: &'p [PlanGroupVariable]) -> Ended {
        let descriptions: Option<Vec<NamelistVariable>> =
            variables.iter().map(|member| self.described(member)).collect();
        let Some(descriptions) = descriptions else { return Ended::Unknown };
        let Some((data, file)) = &mut self.files[read.file] else { return Ended::Unknown };
        let data = *data;
        let comma = read.decimal_comma.unwrap_or(file.decimal_comma);
        let mut events = Vec::new();
        let on_event = &mut |event| events.push(event);
        let GroupRead { end, fails: failure } = read_group(&mut file.cursor, group, &descriptions, comma, on_event);
        let handler = if failure == Some(Fails::End) { &read.end } else { &read.error };
        let is_caught = matches!(handler, Some(Caught::Steps(_) | Caught::Perhaps(_)));
        let base = self.order;
        for event in events {
            if let Some((position, text, kind)) = FactKind::of_event(&event, group, &descriptions) {
                self.add(DataFault::new(read.at, data, position, text, kind).handled_by(handler.as_ref()));
            }
            let NamelistEvent::Value(NamelistElement { variable: index, number, substring }, mut scanned) = event
            else {
                continue;
            };
            let variable = variables[index].variable;
            if let Scanned::Bad(_) = scanned {
                self.cells.set(variable, number, Cell::default());
                continue;
            }
            let is_opaque = self.plan.variables[variable.index()].is_opaque;
            let variable = Some(variable).filter(|_| !is_opaque);
            // Values of a group count as read in the order in which the group declares its variables.
            self.order = base + ((index as u64) << GROUP_BITS) + number.unwrap_or(0) as u64;
            if let (Some(part), Scanned::Value(field)) = (substring, &mut scanned) {
                let old = variable.zip(number).and_then(|(variable, number)| self.cells.element(variable, number));
                let old = old.and_then(|cell| cell.value.as_ref());
                field.value = with_part(old, descriptions[index].data_type, part, field.value.as_ref());
            }
            self.store(read, data, variable, number, scanned, descriptions[index].data_type);
        }
        self.order = base + ((variables.len() as u64 + 1) << GROUP_BITS);
        match end {
            _ if failure == Some(Fails::End) && is_caught => Ended::End,
            _ if failure == Some(Fails::Error) && is_caught => Ended::Failed,
            GroupEnd::Complete => Ended::Read,
            GroupEnd::Missing | GroupEnd::Open => Ended::End,
        }
    }

    fn described(&self, member: &PlanGroupVariable) -> Option<NamelistVariable> {
        let variable = &self.plan.variables[member.variable.index()];
        let bounds = variable.bounds.iter().map(|bounds| bounds[0].zip(bounds[1])).collect();
        let (name, dimensions) = (member.name.clone(), member.dimensions.clone());
        Some(NamelistVariable { name, data_type: variable.data_type?, bounds, dimensions })
    }
}

/// The outcome of a READ.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Ended {
    /// The READ completed. Any invalid values have been reported.
    Read,
    /// The READ reached the end of the file.
    End,
    /// The READ encountered an invalid value, and the program handles the error.
    Failed,
    /// The amount of data that the READ consumes is unknown.
    Unknown,
}

fn unknown_field() -> Field {
    Field { value: None, place: DataPosition { line: 1, column: 1 }, loss: None }
}

/// Replaces the characters `first` to `last` of a string with `part`. Returns `None` unless both the string and `part`
/// are known.
fn with_part(
    old: Option<&Value>,
    data_type: DataType,
    (first, last): (usize, usize),
    part: Option<&Value>,
) -> Option<Value> {
    let (DataType::Character(Some(length)), Some(Value::Character(old)), Some(Value::Character(part))) =
        (data_type, old, part)
    else {
        return None;
    };
    let (mut text, mut part) = (old.to_vec(), part.to_vec());
    text.resize(length as usize, b' ');
    part.resize((last + 1).checked_sub(first)?, b' ');
    text.get_mut(first.checked_sub(1)?..last)?.copy_from_slice(&part);
    Some(Value::text(&text))
}
