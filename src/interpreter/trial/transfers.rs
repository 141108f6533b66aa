//! Records input/output statements as calls. Nothing is read or written.

use camfort_syntax::*;
use rustc_hash::FxHashSet;

use super::observe::Observation;
use super::source::Source;
use super::{Machine, Result};
use crate::execution::{CallKind, Context, SideEffects};
use crate::inputs::Unknown;
use crate::machine::Use;
use crate::machine::loops::IndexScope;
use crate::machine::memory::Referent;
use crate::trace::Trace;
use crate::value::{Data, Value};

/// The specifiers that a statement other than INQUIRE assigns.
const RESULT_SPECIFIERS: &[&str] = &["iostat", "iomsg", "size", "newunit", "id"];

const END_OF_FILE: i64 = -1;

impl<'p> Machine<'p> {
    pub(super) fn record_stop(&mut self, code: Option<&Value>) {
        let mut observation = Observation::default();
        if let Some(code) = code {
            observation.add(&Source::new("the code", 0), code.data.clone(), code.trace);
        }
        self.record_call(("STOP", CallKind::Stop), observation.outputs, Context::new(), SideEffects::Known);
    }

    /// Returns the label to which the statement jumps, if it does.
    pub(super) fn transfer(&mut self, statement: &'p InputOutput) -> Result<Option<u32>> {
        let (_, is_internal) = self.unit_of(statement)?;
        let is_output = matches!(statement.operation, IoOperation::Write | IoOperation::Print | IoOperation::Type);
        if matches!(statement.operation, IoOperation::Encode | IoOperation::Rewrite | IoOperation::BufferOut) {
            return self.not_modelled(statement.operation.keywords().to_uppercase());
        }

        let mut observation = Observation::default();
        let mut results = Vec::new();
        for (keyword, value) in statement.specifiers(&self.file.tree.names) {
            let source = Source::new(keyword, crate::hash::hash_text(keyword));
            let is_result = RESULT_SPECIFIERS.contains(&keyword)
                || statement.operation == IoOperation::Inquire && !matches!(keyword, "unit" | "file");
            match (keyword, self.namelist(value)) {
                (_, Some(members)) => self.transfer_namelist(&members, is_output, &mut observation, &mut results)?,
                ("fmt", _) => {
                    if let Some(text) = self.format_text(value)? {
                        observation.add(&source, text.data, text.trace);
                    }
                }
                // No usual run takes these jumps, so changed statements that only they reach are not compared.
                ("err" | "end" | "eor", _) => _ = observation.add(&source, Data::Logical(true), Trace::NONE),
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

        // Units are not told apart, so WAIT, CLOSE and the like end all transfers.
        let is_asynchronous = statement.specifier(&self.file.tree.names, "asynchronous").is_some();
        if !is_asynchronous && !is_output && !is_internal {
            self.await_files();
        }

        // Items are numbered by element, so that an array agrees with an implied DO over its elements.
        let mut count = 0;
        let mut held = Vec::new();
        self.for_each_item(&statement.items, IndexScope::Unit, &mut |machine, item| {
            let referent = if is_output { machine.refer_expression(item)? } else { machine.refer_variable(item)? };
            let view = machine.view_of(&referent)?;
            machine.spend(view.length())?;
            held.extend(is_asynchronous.then_some(referent));
            for index in 0..view.length() {
                count += 1;
                let element = view.element(index);
                let source = Source::new(&*format!("item {count}"), count);
                if is_output {
                    machine.observe_view(&element, &source, &mut observation)?
                } else {
                    results.push((Referent::Part(element.into()), source))
                }
            }
            Ok(())
        })?;
        observation.add(&Source::new("the number of items", u64::MAX), Data::integer(count as i64), Trace::NONE);

        // `print *, x` agrees with `write (*, *) x`.
        let name = if is_output { "WRITE".to_owned() } else { statement.operation.keywords().to_uppercase() };
        let side_effects = if is_internal { SideEffects::None } else { SideEffects::Ordered };
        let call = self.record_call((&name, CallKind::Transfer), observation.outputs, Context::new(), side_effects);
        let (status, label) = self.failure(statement).unzip();
        for (referent, source) in results {
            let view = self.view_of(&referent)?;
            match (status, source.name.as_name()) {
                (Some(status), Some("iostat")) => self.store(&view, 0, Data::integer(status).into())?,
                (None, _) | (_, Some("iomsg")) => {
                    self.change_view(&view, &call.result(&source), true, &mut FxHashSet::default())?
                }
                (Some(_), _) => {}
            }
        }
        held.iter().for_each(|item| self.hold_item(item, if is_output { Use::Read } else { Use::Write }));
        Ok(label.flatten())
    }

    /// Returns the status of a READ that is to fail in this run, and the label to which it then jumps.
    fn failure(&mut self, statement: &InputOutput) -> Option<(i64, Option<u32>)> {
        let (file, site) = (self.file, self.site());
        let specifier = |keyword| statement.specifier(&file.tree.names, keyword);
        ["iostat", "end", "err"]
            .into_iter()
            .find_map(specifier)
            .filter(|_| statement.operation == IoOperation::Read)?;
        let mut is_near_edit = false;
        file.walk_entities(site.statement, |entity, _, _| {
            is_near_edit |= self.world.environment.is_near_edit(entity.name())
        });
        let reads = &mut self.world.fallible_reads;
        if !is_near_edit || reads.contains(&site) {
            return None;
        }
        reads.push(site);

        // The versions agree on the order of their first executions, and not on the statements.
        let number = reads.len() as u64;
        let mut failure = None;
        for (key, (status, keyword)) in (2 * number..).zip([(END_OF_FILE, "end"), (1, "err")]) {
            let jump = specifier(keyword);
            if self.invent_fact(Unknown::ReadFailure, key, &"read".into()) && jump.or(specifier("iostat")).is_some() {
                failure = Some((status, jump.and_then(forms::as_label)));
            }
        }
        failure
    }

    fn transfer_namelist(
        &mut self,
        members: &[&'p Entity],
        is_output: bool,
        observation: &mut Observation,
        results: &mut Vec<(Referent<'p>, Source)>,
    ) -> Result<()> {
        if members.is_empty() {
            return self.not_modelled("a namelist group of another module");
        }
        for member in members {
            let name = self.file.text(member.name.name);
            let Some(symbol) = self.file.names.symbol_at(self.statement, member.name.name) else { continue };
            let referent = Referent::Whole(self.slot_of(symbol)?);
            let source = Source::new(name, crate::hash::hash_text(name));
            // A file need not give every member, so the values before a READ matter too.
            self.observe_argument(&referent, false, &source, observation)?;
            if !is_output {
                results.push((referent, source));
            }
        }
        Ok(())
    }
}
