//! The READ statements of a running program, on the readers of [`crate::data`]. They record where each value comes
//! from.

use camfort_interpreter::value::{Data, Integer, Number, Type};
use camfort_interpreter::whole_program::{
    Files, GroupValue, IoFailure, IoResult, Item, Member, OpenRequest, Output, RankFact, STANDARD_INPUT, Source,
};
use camfort_source::limits;
use rustc_hash::FxHashMap;

use super::connections::{Alias, Connection, State};
use super::store::{DataFile, Store};
use super::transfer::{Form, Reader, Transfer, data_type, namelist_variable, unsupported};
use super::written::{Contents, CopiedText, WrittenFiles};
use crate::data::{
    DataPosition, Field, FormatSpecification, FormatSteps, FormattedReader, GroupEnd, IoCondition, ListReader,
    NamelistEvent, Scanned, read_group,
};
use crate::evaluate::{END_OF_FILE, READ_ERROR};
use crate::expression::Value;
use crate::fault::{DataFaultKind, MissingInput};

/// The maximum number of values in one namelist group.
const MAX_GROUP_VALUES: usize = 1 << 20;
/// The number of bytes whose reading counts as one step of the interpreter.
const BYTES_PER_STEP: usize = 16;
/// The steps that a new cursor costs.
pub(super) const CURSOR_STEPS: usize = 100;

/// Something that a run has taken from its files.
#[derive(Debug)]
pub(super) enum Input {
    /// A valid value in the file with this index. A formatted field has the column after its end.
    Value(usize, DataPosition, Option<u32>),
    /// A fault that makes a READ fail, with its text.
    Fault(usize, DataPosition, String, DataFaultKind),
    /// The absence of the file with this name, which may exist where the program really runs.
    Missing(String),
    /// A fault in a string that is not part of a file.
    Internal,
    Ranks(RankFact),
}

/// The files and the command line of one run.
pub(super) struct Units {
    pub store: Store,
    pub inputs: Vec<Input>,
    /// Whether the program has looked at its command line, or at a standard input that the user has not named.
    pub has_asked_for_names: bool,
    /// The words that the program gets in either way. An empty one is only an empty line on standard input.
    pub arguments: Vec<String>,
    /// The alias of each named file.
    pub aliases: Vec<Alias>,
    pub connections: FxHashMap<i64, Connection>,
    pub written: WrittenFiles,
    transfer: Option<Transfer>,
    /// The steps that have not been charged to the interpreter yet.
    pub work: usize,
}

impl Units {
    pub(super) fn new(files: Vec<(DataFile, Alias)>, arguments: Vec<String>) -> Self {
        let (files, aliases) = files.into_iter().unzip();
        Units {
            store: Store::new(files),
            inputs: Vec::new(),
            has_asked_for_names: false,
            arguments,
            aliases,
            connections: FxHashMap::default(),
            written: WrittenFiles::default(),
            transfer: None,
            work: 0,
        }
    }

    pub(super) fn add_input(&mut self, input: Input) -> u32 {
        self.inputs.push(input);
        self.inputs.len() as u32 - 1
    }

    fn place_of(&self, input: u32) -> Option<(usize, DataPosition)> {
        if let Input::Value(file, start, _) = self.inputs[input as usize] { Some((file, start)) } else { None }
    }

    /// Returns the place at which the text of an internal file occurs in the rest of a line.
    fn find_text(&self, text: &[u8], (file, start): (usize, DataPosition)) -> Option<(usize, DataPosition)> {
        let line = self.store.files[file].rest_of_line(start).to_ascii_lowercase();
        let wanted = text.trim_ascii().to_ascii_lowercase();
        // The value of `n1 = 1` is the second 1.
        let starts_word = |&offset: &usize| offset == 0 || !line[offset - 1].is_ascii_alphanumeric();
        let offset =
            memchr::memmem::find_iter(&line, &wanted).find(starts_word).or(memchr::memmem::find(&line, &wanted))?;
        let blanks = text.len() - text.trim_ascii_start().len();
        let column = (start.column + offset as u32).saturating_sub(blanks as u32).max(1);
        Some((file, DataPosition { column, ..start }))
    }

    /// Ends the present READ, and gives its reader back to its unit.
    fn finish(&mut self, Transfer { unit, mut reader, start, form, .. }: Transfer) {
        if let Form::Formatted(reader, _) = form {
            self.work += reader.control_count() / BYTES_PER_STEP;
        }
        let Some(unit) = unit else { return self.work += CURSOR_STEPS };
        if let Some((index, _)) = reader.origin {
            let file = &mut self.store.files[index];
            let lines =
                if reader.cursor.peek().is_none() { file.line_count() } else { reader.cursor.position().line - 1 };
            file.lines_read = file.lines_read.max(lines);
            self.work += file.offset(reader.cursor.position()).abs_diff(file.offset(start)) / BYTES_PER_STEP;
        }
        if let Some(connection) = self.connections.get_mut(&unit) {
            connection.state = State::Readable(reader);
        }
    }

    /// Ends a READ with a fault at a position of its cursor.
    fn fail(&mut self, mut transfer: Transfer, status: i64, fault: (DataPosition, String, DataFaultKind)) -> IoFailure {
        let (position, text, kind) = fault;
        let input = transfer
            .reader
            .locate(position)
            .or(transfer.source)
            .map_or(Input::Internal, |(file, at)| Input::Fault(file, at, text, kind));
        transfer.reader.is_after_end |= status == END_OF_FILE;
        self.finish(transfer);
        IoFailure::Status(status, self.add_input(input))
    }

    /// Ends a READ that reaches the end of its file before the `missing` input.
    fn fail_at_end(&mut self, transfer: Transfer, missing: MissingInput) -> IoFailure {
        if let Err(failure) = transfer.form.check_limit() {
            return failure;
        }
        if transfer.unit.is_some() && transfer.reader.origin.is_none() && transfer.reader.written.is_none() {
            return IoFailure::Unknown("it reads more than file names from standard input".to_owned());
        }
        // Reading on after the end of a file is an error.
        let status = if transfer.reader.is_after_end { READ_ERROR } else { END_OF_FILE };
        let (position, kind) = match (transfer.unit, missing) {
            (None, MissingInput::Item(item)) => {
                (DataPosition { line: 1, column: 1 }, DataFaultKind::LineEndsEarly(item))
            }
            (_, missing) => {
                let start = transfer.reader.locate(transfer.start).map_or(transfer.start, |(_, start)| start);
                (transfer.reader.cursor.position(), DataFaultKind::EndsEarly(missing, start.line))
            }
        };
        self.fail(transfer, status, (position, String::new(), kind))
    }

    fn record_test(&mut self, transfer: &Transfer) {
        if let Some((file, _)) = transfer.reader.origin.or(transfer.source) {
            self.store.files[file].has_tested_value = true;
        }
    }

    fn take_transfer(&mut self) -> IoResult<Transfer> {
        self.transfer.take().ok_or_else(|| IoFailure::Unknown("it reads during another READ".to_owned()))
    }

    fn item(&mut self, transfer: &Transfer, Field { value, position, .. }: Field, type_: Type) -> Item {
        let data = match (value, type_) {
            (Some(Value::Integer(value)), Type::Integer(kind)) => Data::Integer(Integer::constant(value as i64), kind),
            (Some(Value::Real(value, kind)), _) => Data::Real(Number::from_float(value), kind),
            (Some(Value::Complex(x, y, kind)), _) => Data::Complex([x, y].map(Number::from_float), kind),
            (Some(Value::Logical(value)), _) => Data::Logical(value),
            (Some(Value::Character(text)), _) => Data::Text(text.into()),
            (Some(Value::Integer(_)) | None, _) => Data::Undefined(type_),
        };
        let width = match &transfer.form {
            Form::Formatted(reader, _) => Some(reader.end_column().saturating_sub(position.column)),
            Form::List(_) => None,
        };
        let input =
            |(file, start): (_, DataPosition)| Input::Value(file, start, width.map(|width| start.column + width));
        (data, transfer.reader.locate(position).map(|place| self.add_input(input(place))))
    }
}

impl Files for Units {
    fn take_work(&mut self) -> usize {
        std::mem::take(&mut self.work)
    }

    fn arguments(&mut self) -> &[String] {
        self.has_asked_for_names = true;
        if self.arguments.iter().all(String::is_empty) { &[] } else { &self.arguments }
    }

    fn rank_input(&mut self, fact: RankFact) -> u32 {
        self.inputs.push(Input::Ranks(fact));
        self.inputs.len() as u32 - 1
    }

    fn open(&mut self, request: &OpenRequest) -> IoResult<()> {
        self.open_unit(request)
    }

    fn close(&mut self, unit: i64, deletes: Option<bool>) {
        let Some(Connection { name, .. }) = self.connections.remove(&unit) else { return };
        if deletes != Some(false) {
            self.written.replace(&name, if deletes.is_some() { Contents::Deleted } else { Contents::Unknown });
        }
    }

    fn is_open(&self, unit: i64) -> bool {
        matches!(unit, 0 | STANDARD_INPUT | 6) || self.connections.contains_key(&unit)
    }

    fn exists(&mut self, name: &str) -> Item {
        self.file_exists(name)
    }

    fn rewind(&mut self, unit: i64) {
        self.move_to(unit, |_| 1);
    }

    fn backspace(&mut self, unit: i64) {
        // The end of a file counts as a record, and so does a last line without its line end.
        self.move_to(unit, |reader| match reader.cursor.position() {
            DataPosition { line, column: 1 } if !reader.is_after_end => line - 1,
            DataPosition { line, column } => line + u32::from(column > 1 && reader.is_after_end),
        });
    }

    fn write(&mut self, unit: i64, output: Option<Output<'_>>) -> IoResult<()> {
        let copy = output.and_then(|output| output.copy);
        let copy = copy.and_then(|(text, input)| {
            let (file, start) = self.find_text(text.trim_ascii_start(), self.place_of(input)?)?;
            // An earlier copy may have added blanks that the data file does not have.
            let blanks = text.len() - text.trim_ascii_start().len();
            let kept = blanks.min(start.column as usize - 1);
            Some((&text[blanks - kept..], (file, DataPosition { column: start.column - kept as u32, ..start })))
        });
        let records = output.map(|output| {
            output.text.split(|&byte| byte == b'\n').map(move |record| {
                let column = |text| Some(memchr::memmem::find(record, text)? as u32 + 1);
                (record, copy.and_then(|(text, origin)| Some(CopiedText { column: column(text)?, origin })))
            })
        });
        self.write_records(unit, records)
    }

    fn end_file(&mut self, unit: i64) -> IoResult<()> {
        self.write_records(unit, Some(std::iter::empty()))?;
        if let State::Readable(reader) = self.readable_state(unit) {
            reader.is_after_end = true;
        }
        Ok(())
    }

    fn accepts_output(&self, unit: i64, is_formatted: bool) -> bool {
        self.connections
            .get(&unit)
            .map_or(unit >= 0 && unit != STANDARD_INPUT, |connection| connection.accepts(is_formatted))
    }

    fn begin_read(&mut self, source: Source<'_>, format: Option<&FormatSpecification>) -> IoResult<()> {
        let origin = if let Source::Text(_, Some(input)) = source { self.place_of(input) } else { None };
        let (unit, reader) = match source {
            Source::Unit(unit) => {
                let busy = State::Unreadable("it reads during another READ".to_owned());
                match std::mem::replace(self.readable_state(unit), busy) {
                    State::Readable(reader) => (Some(unit), reader),
                    State::Unreadable(reason) => return Err(IoFailure::Unknown(reason)),
                    State::Written => return Err(unsupported("a file that it has written")),
                }
            }
            Source::Text(text, _) => {
                (None, Reader::from_text(text, origin.and_then(|place| self.find_text(text, place))))
            }
        };
        if let (Some(_), Some((index, _))) = (unit, reader.origin) {
            self.store.files[index].is_used = true;
        }
        let form = match format {
            Some(format) => Form::Formatted(FormattedReader::default(), FormatSteps::new(format)),
            None => Form::List(ListReader::new(false)),
        };
        let start = reader.cursor.position();
        let source = origin.or_else(|| reader.written.as_ref()?.locate_line(start.line));
        self.transfer = Some(Transfer { unit, start, source, reader, form });
        Ok(())
    }

    fn read_item(&mut self, name: &str, type_: Type) -> IoResult<Option<Item>> {
        let mut transfer = self.take_transfer()?;
        let data_type = data_type(type_)?;
        if !matches!(type_, Type::Character(_)) {
            self.record_test(&transfer);
        }
        let cursor = &mut transfer.reader.cursor;
        let scanned = match &mut transfer.form {
            Form::List(reader) => reader.read_item(cursor, data_type),
            Form::Formatted(..) if matches!(type_, Type::Complex(_)) => {
                return Err(unsupported("a complex number by a format"));
            }
            Form::Formatted(reader, format) => reader.read_item(cursor, format, data_type),
        };
        let item = match scanned {
            Scanned::Value(field) => transfer.form.check_limit().map(|()| Some(self.item(&transfer, field, type_)))?,
            Scanned::Null => None,
            Scanned::EndOfFile => return Err(self.fail_at_end(transfer, MissingInput::Item(format!("'{name}'")))),
            Scanned::Invalid(fault) => {
                match &mut transfer.form {
                    Form::List(reader) => reader.abandon(cursor),
                    Form::Formatted(reader, _) => reader.abandon(cursor),
                }
                let kind = DataFaultKind::from_value_fault(&fault, name.to_owned(), data_type);
                return Err(self.fail(transfer, READ_ERROR, (fault.position, fault.text, kind)));
            }
        };
        self.transfer = Some(transfer);
        Ok(item)
    }

    fn end_read(&mut self) -> IoResult<()> {
        let mut transfer = self.take_transfer()?;
        let has_record = match &mut transfer.form {
            Form::List(reader) => reader.finish(&mut transfer.reader.cursor),
            Form::Formatted(reader, format) => reader.finish(&mut transfer.reader.cursor, format),
        };
        if !has_record {
            return Err(self.fail_at_end(transfer, MissingInput::Item("a record".to_owned())));
        }
        self.finish(transfer);
        Ok(())
    }

    fn read_group(&mut self, group: &str, members: &[Member], values: &mut Vec<GroupValue>) -> IoResult<()> {
        let mut transfer = self.take_transfer()?;
        let variables = members.iter().map(namelist_variable).collect::<IoResult<Vec<_>>>()?;
        self.record_test(&transfer);
        let mut events = Vec::new();
        let mut record = |event| {
            if events.len() <= MAX_GROUP_VALUES {
                events.push(event);
            }
        };
        let outcome = read_group(&mut transfer.reader.cursor, group, &variables, false, &mut record);
        if limits::exceeds!(events.len(), MAX_GROUP_VALUES) {
            return Err(unsupported("so large a namelist group"));
        }

        for event in events {
            if let Some(fault) = DataFaultKind::from_event(&event, group, &variables) {
                let status =
                    if outcome.io_condition == Some(IoCondition::EndOfFile) { END_OF_FILE } else { READ_ERROR };
                return Err(self.fail(transfer, status, fault));
            }
            let NamelistEvent::Value(target, Scanned::Value(field)) = event else { continue };
            let (Some(element), None) = (target.element_index, target.substring) else {
                return Err(unsupported("a substring in a namelist group"));
            };
            let item = self.item(&transfer, field, members[target.variable].type_);
            values.push(GroupValue { member: target.variable, element, item });
        }
        let missing = match outcome.end {
            GroupEnd::Complete => {
                self.finish(transfer);
                return Ok(());
            }
            GroupEnd::NoLineEnd => MissingInput::LineEnd(group.to_owned()),
            GroupEnd::EndOfFile => MissingInput::Item(format!("the namelist group '{group}'")),
        };
        Err(self.fail_at_end(transfer, missing))
    }
}
