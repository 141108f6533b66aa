//! Executes the input/output statements of a whole program, apart from WRITE.

use std::rc::Rc;

use camfort_semantics::procedures::{namelist_symbols, transferred_namelist};
use camfort_source::limits::Cutoff;
use camfort_syntax::format::FormatSpecification;
use camfort_syntax::forms::as_label;
use camfort_syntax::*;

use super::Console;
use super::files::{Files, GroupValue, IoFailure, IoResult, Item, Member, OpenRequest, STANDARD_INPUT, Source};
use crate::format;
use crate::machine::loops::IndexScope;
use crate::machine::memory::{RecordType, Referent, SlotId, View};
use crate::machine::{Machine, Result};
use crate::program::{Entity, File, TypeKey};
use crate::trace::{Step, Trace};
use crate::value::{Data, Type, Value};

pub(super) const STANDARD_OUTPUT: i64 = 6;
/// The number of steps that a statement costs, apart from its items.
const STATEMENT_STEPS: usize = 40;
pub(super) const MAX_ORIGIN_NODES: Cutoff = Cutoff::new(64, "operations between a data file and an internal READ");

/// The specifiers that do not change how values are transferred.
pub(super) const PLAIN_SPECIFIERS: [&str; 7] = ["unit", "fmt", "nml", "iostat", "iomsg", "err", "end"];

/// The unit of a data transfer.
pub(super) enum Unit {
    External(i64),
    Internal(Rc<View>),
}

/// Returns the steps that it costs to go through a value, if that is a string.
pub(super) fn reading_steps(data: &Data) -> usize {
    if let Data::Text(text) = data { text.len() / 4 } else { 0 }
}

impl<'p> Machine<'p, Console<'_>> {
    /// Executes a statement. Returns the label of its ERR= or END=, if it jumps there.
    pub(super) fn transfer(&mut self, statement: &'p InputOutput) -> Result<Option<u32>> {
        self.spend(STATEMENT_STEPS)?;
        let outcome = match statement.operation {
            IoOperation::Write | IoOperation::Print => self.write(statement)?,
            IoOperation::Read => self.read(statement)?,
            IoOperation::Open => self.open_file(statement)?,
            IoOperation::Inquire => self.inquire_file(statement).map(Ok)?,
            IoOperation::Flush if self.specifier(statement, "iostat").is_none() => Ok(()),
            operation => {
                let unit = self.unit_number(statement, STANDARD_OUTPUT)?;
                let is_open = self.files()?.is_open(unit);
                match operation {
                    IoOperation::Close => self.close_file(statement, unit).map(Ok)?,
                    IoOperation::Rewind => self.files().map(|files| files.rewind(unit)).map(Ok)?,
                    IoOperation::EndFile => self.files()?.end_file(unit),
                    IoOperation::Backspace if is_open => self.files().map(|files| files.backspace(unit)).map(Ok)?,
                    IoOperation::Flush if is_open => Ok(()),
                    _ => return self.not_modelled(format!("this {}", operation.keywords().to_uppercase())),
                }
            }
        };

        let work = self.world.files.as_mut().map_or(0, |files| files.take_work());
        self.spend(work)?;

        let (status, input) = match outcome {
            Ok(()) => return self.set_specifier(statement, "iostat", (Data::integer(0), None)).map(|()| None),
            Err(IoFailure::Unknown(reason)) => return self.fault(reason),
            Err(IoFailure::Status(status, input)) => (status, input),
        };
        let cause = self.input_trace(Some(input));
        let handler = self.specifier(statement, if status < 0 { "end" } else { "err" }).and_then(as_label);
        if handler.is_none() && self.specifier(statement, "iostat").is_none() {
            return Err(
                self.crash(format!("the {} fails", statement.operation.keywords().to_uppercase()).into(), cause)
            );
        }
        self.set_specifier(statement, "iostat", (Data::integer(status), Some(input)))?;
        self.set_specifier(statement, "iomsg", (Data::Undefined(Type::Unknown), Some(input)))?;
        if handler.is_some() {
            self.control = self.decide(true, cause);
        }
        Ok(handler)
    }

    pub(super) fn files(&mut self) -> Result<&mut dyn Files> {
        match self.world.files {
            Some(ref mut files) => Ok(&mut **files),
            None => self.not_modelled("input, or output to a file,"),
        }
    }

    pub(super) fn specifier(&self, statement: &'p InputOutput, keyword: &str) -> Option<&'p Expression> {
        statement.specifier(&self.file.tree.names, keyword)
    }

    fn input_trace(&mut self, input: Option<u32>) -> Trace {
        input.map_or(Trace::NONE, |input| self.traces.add(Step::Input(input), [Trace::NONE; 2]))
    }

    /// Assigns to the variable of a specifier, if the statement has that specifier.
    fn set_specifier(&mut self, statement: &'p InputOutput, keyword: &str, (data, input): Item) -> Result<()> {
        let Some(variable) = self.specifier(statement, keyword) else { return Ok(()) };
        let variable = self.refer_expression(variable)?;
        let view = self.view_of(&variable)?;
        let trace = self.input_trace(input);
        self.store(&view, 0, Value { data, trace })
    }

    /// Returns the unit of a statement. `*` stands for the unit with the number `standard`.
    pub(super) fn unit(&mut self, statement: &'p InputOutput, standard: i64) -> Result<Unit> {
        Ok(match self.unit_of(statement)? {
            (None, _) => Unit::External(standard),
            (Some(string), true) => Unit::Internal(self.view_of(&string)?),
            (Some(number), false) => {
                let number = self.value_of(number)?.element(0);
                Unit::External(self.as_integer(&number)?.value)
            }
        })
    }

    fn unit_number(&mut self, statement: &'p InputOutput, standard: i64) -> Result<i64> {
        match self.unit(statement, standard)? {
            Unit::External(number) => Ok(number),
            Unit::Internal(_) => self.not_modelled("this statement on an internal file"),
        }
    }

    /// Evaluates a string without its trailing blanks. Returns `None` if it is undefined.
    pub(super) fn string(&mut self, expression: &'p Expression) -> Result<Option<String>> {
        let data = self.scalar(expression)?.data;
        let Data::Text(text) = &data else { return Ok(None) };
        self.spend(reading_steps(&data))?;
        Ok(Some(String::from_utf8_lossy(text.trim_ascii_end()).into_owned()))
    }

    fn open_file(&mut self, statement: &'p InputOutput) -> Result<IoResult<()>> {
        let unit = if self.specifier(statement, "newunit").is_some() {
            self.world.last_new_unit -= 1;
            self.set_specifier(statement, "newunit", (Data::integer(self.world.last_new_unit), None))?;
            self.world.last_new_unit
        } else {
            self.unit_number(statement, STANDARD_OUTPUT)?
        };
        let mut strings = Vec::new();
        for (keyword, value) in statement.specifiers(&self.file.tree.names) {
            if !PLAIN_SPECIFIERS.contains(&keyword) && !matches!(keyword, "newunit" | "recl") {
                strings.push((keyword.to_owned(), self.string(value)?));
            }
        }
        let name_text = self.specifier(statement, "file").map(|name| self.file.context(self.statement).text(name.span));
        Ok(self.files()?.open(&OpenRequest { unit, name_text, strings }))
    }

    fn close_file(&mut self, statement: &'p InputOutput, unit: i64) -> Result<()> {
        let deletes = match self.specifier(statement, "status") {
            Some(status) => self.string(status)?.map(|status| status.eq_ignore_ascii_case("delete")),
            None => Some(false),
        };
        self.files().map(|files| files.close(unit, deletes))
    }

    fn inquire_file(&mut self, statement: &'p InputOutput) -> Result<()> {
        if !statement.items.is_empty() {
            return self.not_modelled("INQUIRE with IOLENGTH=");
        }
        let unknown = (Data::Undefined(Type::Unknown), None);
        let (exists, is_open) = match (self.specifier(statement, "file"), self.specifier(statement, "unit")) {
            (Some(name), _) => match self.string(name)? {
                Some(name) => (self.files()?.exists(&name), unknown.clone()),
                None => (unknown.clone(), unknown.clone()),
            },
            (None, Some(_)) => {
                let unit = self.unit_number(statement, STANDARD_OUTPUT)?;
                let is_open = self.files()?.is_open(unit);
                ((Data::Logical(is_open || unit >= 0), None), (Data::Logical(is_open), None))
            }
            (None, None) => (unknown.clone(), unknown.clone()),
        };
        for (keyword, _) in statement.specifiers(&self.file.tree.names) {
            match keyword {
                "exist" => self.set_specifier(statement, keyword, exists.clone())?,
                "opened" => self.set_specifier(statement, keyword, is_open.clone())?,
                _ if keyword == "file" || PLAIN_SPECIFIERS.contains(&keyword) => {}
                _ => self.set_specifier(statement, keyword, unknown.clone())?,
            }
        }
        Ok(())
    }

    fn read(&mut self, statement: &'p InputOutput) -> Result<IoResult<()>> {
        let mut keywords = statement.specifiers(&self.file.tree.names).map(|(keyword, _)| keyword);
        if let Some(keyword) = keywords.find(|keyword| !PLAIN_SPECIFIERS.contains(keyword)) {
            return self.not_modelled(format!("a READ with {}=", keyword.to_uppercase()));
        }
        let group = transferred_namelist(&self.file.tree, &self.file.names, self.statement, statement);
        let format = match (group, self.specifier(statement, "fmt")) {
            (Some(_), _) => None,
            (None, Some(format)) => self.format_text(format)?,
            (None, None) => return self.not_modelled("an unformatted READ"),
        };
        self.spend(format.as_ref().map_or(0, |format| reading_steps(&format.data)))?;
        let format = match format.map(|format| format::parsed(&format.data)) {
            Some(None) => return self.not_modelled("this format"),
            format => format.flatten(),
        };

        let (begun, origin) = self.begin_read(statement, format.as_ref())?;
        match group {
            _ if begun.is_err() => Ok(begun),
            Some(group) => self.read_group(group, origin),
            None => self.read_items(statement, origin),
        }
    }

    /// Begins a READ. Also returns the origin of the text of an internal file.
    fn begin_read(
        &mut self,
        statement: &'p InputOutput,
        format: Option<&FormatSpecification>,
    ) -> Result<(IoResult<()>, Trace)> {
        let records = match self.unit(statement, STANDARD_INPUT)? {
            Unit::External(unit) => return Ok((self.files()?.begin_read(Source::Unit(unit), format), Trace::NONE)),
            Unit::Internal(view) => self.load_all(&view)?,
        };
        let mut text = Vec::new();
        for record in records.elements() {
            let Data::Text(record) = &record.data else { return self.fault("an undefined string is read") };
            self.spend(record.len() / 16)?;
            text.extend(record.iter().chain(b"\n"));
        }
        let origin = self.join_all(records.elements().iter().map(|record| record.trace));
        // Several records come from several lines.
        let input = if records.shape().is_empty() {
            self.traces.nearest_inputs(origin, MAX_ORIGIN_NODES).first().copied()
        } else {
            None
        };
        Ok((self.files()?.begin_read(Source::Text(&text, input), format), origin))
    }

    fn read_items(&mut self, statement: &'p InputOutput, origin: Trace) -> Result<IoResult<()>> {
        let mut outcome = Ok(());
        let result = self.for_each_item(&statement.items, IndexScope::Unit, &mut |machine, item| {
            let ExpressionKind::Reference(Reference { parts, .. }) = &item.kind else {
                return machine.not_modelled("this input item");
            };
            let name = parts.last().map_or("", |part| machine.file.text(part.name.name));
            let variable = machine.refer_variable(item)?;
            outcome = machine.read_variable(name, &variable, origin)?;
            // This halt only leaves the implied DO loops.
            if outcome.is_err() { machine.fault("the READ fails") } else { Ok(()) }
        });
        if outcome.is_err() {
            return Ok(outcome);
        }
        result?;
        Ok(self.files()?.end_read())
    }

    /// Reads each element of a variable, and each component of an object.
    fn read_variable(&mut self, name: &str, variable: &Referent<'p>, origin: Trace) -> Result<IoResult<()>> {
        let view = self.view_of(variable)?;
        for index in 0..view.length() {
            self.spend(1)?;
            if let Type::Derived(_) = view.type_
                && let Data::Record(record, key) = self.load(&view, index)?.data
            {
                for (position, component) in self.transferred_components(key)?.components.iter().enumerate() {
                    let part = Referent::Whole(self.component(record, position)?);
                    if let failure @ Err(_) =
                        self.nested(|machine| machine.read_variable(component.name, &part, origin))?
                    {
                        return Ok(failure);
                    }
                }
                continue;
            }
            match self.files()?.read_item(name, view.type_) {
                Ok(None) => {}
                Ok(Some(item)) => self.store_item(&view, index, item, origin)?,
                Err(failure) => return Ok(Err(failure)),
            }
        }
        Ok(Ok(()))
    }

    /// Returns the type of an item, unless a procedure may transfer it in place of its components.
    pub(super) fn transferred_components(&mut self, key: TypeKey) -> Result<Rc<RecordType<'p>>> {
        let type_ = self.record_type(key)?;
        let mut files = type_.ancestry.iter().map(|type_| type_.file).chain([self.file]);
        if files.any(File::has_defined_transfers) { self.not_modelled("defined input/output") } else { Ok(type_) }
    }

    /// Stores a value that was read. Unless it is an input itself, it has the `origin` of its internal file.
    fn store_item(&mut self, view: &View, index: usize, (data, input): Item, origin: Trace) -> Result<()> {
        let trace = if input.is_some() { self.input_trace(input) } else { origin };
        self.store(view, index, Value { data, trace })
    }

    fn read_group(&mut self, name: Name, origin: Trace) -> Result<IoResult<()>> {
        let symbol = self.file.names.symbol_at(self.statement, name);
        let group = symbol.map(|id| self.program.home(Entity { file: self.file, id }));
        let Some((group, &declaration)) = group.and_then(|group| Some((group, group.declaring_statements().first()?)))
        else {
            return self.not_modelled("a namelist group whose declaration is missing");
        };

        let mut members = Vec::new();
        self.at(group.file, declaration, |machine| {
            for id in namelist_symbols(&group.file.tree, &group.file.names, declaration, group.symbol().name) {
                let slot = machine.slot_of(id)?;
                // gfortran knows a member by its name in its module, even if USE has renamed it.
                let name = Entity { file: group.file, id }.original_name();
                machine.add_members(vec![name.to_owned()], slot, &mut members)?;
            }
            Ok(())
        })?;
        let (members, views): (Vec<Member>, Vec<Rc<View>>) = members.into_iter().unzip();

        let mut values = Vec::new();
        let outcome = self.files()?.read_group(group.name(), &members, &mut values);
        self.spend(members.len() + values.len())?;
        for GroupValue { member, element, item } in values {
            self.store_item(&views[member], element, item, origin)?;
        }
        Ok(outcome)
    }

    /// Adds a variable to the members of a namelist group, or else its components.
    fn add_members(&mut self, names: Vec<String>, slot: SlotId, members: &mut Vec<(Member, Rc<View>)>) -> Result<()> {
        let view = self.view_of(&Referent::Whole(slot))?;
        if !matches!(view.type_, Type::Derived(_)) {
            let bounds = view.dimensions.iter().map(|bounds| (bounds.lower.value, bounds.upper.value)).collect();
            members.push((Member { names, type_: view.type_, bounds }, view));
            return Ok(());
        }
        let (Data::Record(record, key), []) = (self.load(&view, 0)?.data, &view.dimensions[..]) else {
            return self.not_modelled("an array of structures in a namelist group");
        };
        for (position, component) in self.record_type(key)?.components.iter().enumerate() {
            let slot = self.component(record, position)?;
            let names = [&names[..], &[component.name.to_owned()]].concat();
            self.nested(|machine| machine.add_members(names, slot, members))?;
        }
        Ok(())
    }
}
