//! Input/output statements and STOP. Nothing leaves the interpreter: in a procedure they are recorded as calls, and a
//! whole program can only print.

use camfort_semantics::names::SymbolKind;
use camfort_syntax::format::FormatSpecification;
use camfort_syntax::*;

use super::calls::Dummy;
use super::invent::Source;
use super::observe::Observation;
use super::references::Referent;
use super::{Machine, Result, format};
use crate::execution::{HaltKind, SideEffects};
use crate::trace::Trace;
use crate::value::{Data, Type, Value};

/// The specifiers that a statement other than INQUIRE assigns.
const RESULT_SPECIFIERS: &[&str] = &["iostat", "iomsg", "size", "newunit", "id"];

/// A value that an input statement assigns.
const RESULT: Dummy<'static> =
    Dummy { name: "", intent: Some(Intent::Out), is_array: false, may_change: true, may_be_allocated: false };

impl<'p> Machine<'p> {
    pub(super) fn stop(&mut self, is_error: bool, code: Option<Value>) -> Result<()> {
        if self.invents_inputs() {
            let mut observation = Observation::default();
            code.iter()
                .for_each(|code| observation.add(&Source::new("the code", 0), code.data.clone(), code.trace, None));
            self.record_call("STOP", observation.outputs, None, SideEffects::Known);
        }
        let status =
            if let Some(Value { data: Data::Integer(status, _), .. }) = code { status.value } else { is_error.into() };
        Err(self.halt(HaltKind::Stop(status)))
    }

    /// Returns the specifiers of a statement by keyword, including those that are written without one.
    fn specifiers(&self, statement: &'p InputOutput) -> Vec<(&'p str, &'p Expression)> {
        let is_short_transfer =
            !statement.is_parenthesised && matches!(statement.operation, IoOperation::Print | IoOperation::Read);
        let specifier = |(position, control): (usize, &'p IoControl)| {
            let implied = if position == 0 && !is_short_transfer { "unit" } else { "fmt" };
            Some((control.keyword.map_or(implied, |keyword| self.file.text(keyword.name)), control.value.as_ref()?))
        };
        statement.control.iter().enumerate().filter_map(specifier).collect()
    }

    /// Returns the text of a format, or `None` for list-directed formatting.
    fn format_text(&mut self, format: &'p Expression) -> Result<Option<Value>> {
        let label = match &format.kind {
            ExpressionKind::Star => return Ok(None),
            ExpressionKind::Literal(Literal { kind: LiteralKind::Integer(Some(label)), .. }) => {
                u32::try_from(*label).ok()
            }
            _ => return self.evaluate(format).map(|format| Some(format.element(0))),
        };
        let statement = label
            .zip(self.file.tree.unit_of[self.statement])
            .and_then(|(label, unit)| self.file.labelled_statement(unit, label));
        match statement.map(|id| &self.file.tree.statements[id].kind) {
            Some(StatementKind::Format(text)) => {
                Ok(Some(Data::Text(format!("({})", self.file.text(*text)).as_bytes().into()).into()))
            }
            _ => self.not_modelled("this format"),
        }
    }

    /// Returns the members of the namelist group that a specifier names, if it names one.
    fn namelist(&self, specifier: &Expression) -> Option<Vec<&'p Entity>> {
        let (file, ExpressionKind::Reference(reference)) = (self.file, &specifier.kind) else { return None };
        let symbol = file.names.symbol(file.names.symbol_at(self.statement, reference.as_name()?.name)?);
        let groups = file.declaring_statements(symbol.scope, symbol.name).iter().filter_map(|&id| {
            match &file.tree.statements[id].kind {
                StatementKind::Namelist(groups) => Some(groups),
                _ => None,
            }
        });
        let own_groups = groups.flatten().filter(|group| group.name.is_some_and(|name| name.name == symbol.name));
        matches!(symbol.kind, SymbolKind::Namelist).then(|| own_groups.flat_map(|group| &group.entities).collect())
    }

    pub(super) fn input_output(&mut self, statement: &'p InputOutput) -> Result<()> {
        let specifiers = self.specifiers(statement);
        let unit =
            specifiers.iter().find(|(keyword, unit)| *keyword == "unit" && !matches!(unit.kind, ExpressionKind::Star));
        let unit = unit.map(|(_, unit)| self.refer_expression(unit)).transpose()?;
        let is_internal =
            unit.as_ref().is_some_and(|unit| matches!(self.describe(unit), Some((Type::Character(_), _))));
        let is_output = matches!(statement.operation, IoOperation::Write | IoOperation::Print);
        if !self.invents_inputs() {
            return self.print(statement, unit, is_internal);
        }
        let (mut observation, mut results) = (Observation::default(), Vec::new());
        for &(keyword, value) in &specifiers {
            let source = Source::new(keyword, crate::hash::hash_text(keyword));
            let is_result = RESULT_SPECIFIERS.contains(&keyword)
                || statement.operation == IoOperation::Inquire && !matches!(keyword, "unit" | "file");
            match (keyword, self.namelist(value)) {
                (_, Some(members)) => self.transfer_namelist(&members, is_output, &mut observation, &mut results)?,
                ("fmt", _) => self
                    .format_text(value)?
                    .into_iter()
                    .for_each(|text| observation.add(&source, text.data, text.trace, None)),
                // The jumps for errors are never taken, so changed statements that only they reach are not compared.
                ("err" | "end" | "eor", _) => observation.add(&source, Data::Logical(true), Trace::NONE, None),
                _ if matches!(value.kind, ExpressionKind::Star) => {}
                _ if is_result || keyword == "unit" && is_internal && is_output => {
                    results.push((self.refer_expression(value)?, source))
                }
                _ => {
                    let referent = self.refer_expression(value)?;
                    self.observe_argument(&referent, false, &source, &mut observation)?;
                }
            }
        }
        // Items are numbered by element, so that an array agrees with an implied DO over its elements.
        let mut count = 0;
        self.for_each_item(&statement.items, &mut |machine, item| {
            let referent = machine.refer_expression(item)?;
            let view = machine.view_of(&referent)?;
            machine.spend(view.length())?;
            for index in 0..view.length() {
                count += 1;
                let (element, source) = (view.element(index), Source::new(&format!("item {count}"), count));
                if is_output {
                    machine.observe_view(&element, &source, &mut observation)?
                } else {
                    results.push((Referent::Part(element.into()), source))
                }
            }
            Ok(())
        })?;
        observation.add(&Source::new("the number of items", u64::MAX), Data::integer(count as i64), Trace::NONE, None);
        let name = if is_output { "WRITE".to_owned() } else { statement.operation.keywords().to_uppercase() };
        let side_effects = if is_internal { SideEffects::None } else { SideEffects::Ordered };
        let call = self.record_call(&name, observation.outputs, None, side_effects);
        for (referent, source) in results {
            let view = self.view_of(&referent)?;
            self.change_argument(&referent, Some(view), &call.result(&source), Some(RESULT))?;
        }
        Ok(())
    }

    fn transfer_namelist(
        &mut self,
        members: &[&'p Entity],
        is_output: bool,
        observation: &mut Observation,
        results: &mut Vec<(Referent<'p>, Source)>,
    ) -> Result<()> {
        for member in members {
            let name = self.file.text(member.name.name);
            let Some(symbol) = self.file.names.symbol_at(self.statement, member.name.name) else { continue };
            let (referent, source) =
                (Referent::Whole(self.slot_of(symbol)?), Source::new(name, crate::hash::hash_text(name)));
            // A file need not give every member, so the values before a READ matter too.
            self.observe_argument(&referent, false, &source, observation)?;
            results.extend((!is_output).then_some((referent, source)));
        }
        Ok(())
    }

    /// Executes a statement of a whole program, which may only write to standard output or to a string.
    fn print(&mut self, statement: &'p InputOutput, unit: Option<Referent<'p>>, is_internal: bool) -> Result<()> {
        let (mut format, mut advances) = (None, true);
        for (keyword, value) in self.specifiers(statement) {
            match keyword {
                "unit" => {}
                "fmt" if self.namelist(value).is_none() => format = Some(self.format_text(value)?),
                "advance" => {
                    advances = !matches!(self.scalar(value)?.data, Data::Text(text) if text.trim_ascii_end().eq_ignore_ascii_case(b"no"))
                }
                _ => return self.not_modelled("this form of input/output"),
            }
        }
        let number = unit.clone().filter(|_| !is_internal).map(|unit| self.value_of(unit)).transpose()?;
        let is_standard =
            number.is_none_or(|number| matches!(number.element(0).data, Data::Integer(number, _) if number.value == 6));
        let Some(format) =
            format.filter(|_| is_standard && matches!(statement.operation, IoOperation::Write | IoOperation::Print))
        else {
            return self.not_modelled("input, or output to a file,");
        };
        let mut observation = Observation::default();
        self.for_each_item(&statement.items, &mut |machine, item| {
            let value = machine.evaluate(item)?;
            let value = machine.detach(value)?;
            let view = machine.temporary(&value)?;
            machine.observe_view(&view, &Source::new("", 0), &mut observation)
        })?;
        let items = Vec::from_iter(observation.outputs.into_iter().map(|output| output.value.data));
        if items.iter().any(|item| matches!(item, Data::Undefined(_))) {
            return self.fault("an undefined value is printed");
        }
        let text = match format {
            None => Some(format::list_directed(&items)),
            Some(Value { data: Data::Text(text), .. }) => FormatSpecification::parse(&String::from_utf8_lossy(&text))
                .and_then(|format| format::formatted(&format, &items)),
            Some(_) => None,
        };
        let Some(text) = text else { return self.not_modelled("this format") };
        self.reserve(text.len())?;
        match unit.filter(|_| is_internal) {
            Some(string) if self.describe(&string).is_some_and(|(_, rank)| rank == 0) => {
                let view = self.view_of(&string)?;
                self.store(&view, 0, Data::Text(text.into()).into())
            }
            Some(_) => self.not_modelled("output to an array of strings"),
            None => {
                self.printed.extend(text.into_iter().chain(advances.then_some(b'\n')));
                Ok(())
            }
        }
    }
}
