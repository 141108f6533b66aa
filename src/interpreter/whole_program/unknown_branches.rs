//! Lets a run go on after a choice whose outcome is not known, if none of its branches can do harm.
//!
//! After `if (ticks < last) wraps = wraps + 1`, only `wraps` is unknown. No branch is guessed.

use camfort_semantics::names::PartClass;
use camfort_syntax::intrinsics::IntrinsicClass;
use camfort_syntax::*;

use super::Console;
use super::output::SCREEN;
use super::transfers::{STANDARD_OUTPUT, Unit};
use crate::machine::flow::Flow;
use crate::machine::memory::{Referent, SlotId, Storage};
use crate::machine::records::Copying;
use crate::machine::references::whole_parts;
use crate::machine::{Machine, Result};
use crate::value::{Data, Type};

impl<'p> Machine<'p, Console<'_>> {
    /// Makes the variables unknown that the present IF or SELECT CASE may assign, and returns the place after it.
    /// Returns `None` unless its branches only assign variables and write to the screen.
    pub(super) fn skip_unknown_choice(&mut self) -> Result<Option<Flow>> {
        let (file, choice) = (self.file, self.statement);
        let mut targets = Vec::new();
        for id in file.extent_statements(choice) {
            let is_harmless = match file.tree.statements[id].kind.executed_statement() {
                _ if self.calls_function(id) => false,
                StatementKind::Assignment { target, .. } => {
                    targets.push((id, target));
                    true
                }
                StatementKind::InputOutput(statement) => {
                    self.at(file, id, |machine| machine.writes_to_screen(statement))?
                }
                StatementKind::IfThen(_)
                | StatementKind::ElseIf(..)
                | StatementKind::Else(_)
                | StatementKind::SelectCase(_)
                | StatementKind::Case { .. }
                | StatementKind::Format(_)
                | StatementKind::Continue
                | StatementKind::End { .. } => true,
                _ => false,
            };
            if !is_harmless {
                return Ok(None);
            }
        }
        for (id, target) in targets {
            if !self.at(file, id, |machine| machine.forget(target))? {
                return Ok(None);
            }
        }
        Ok(Some(Flow::After(file.tree.last_statement(choice))))
    }

    /// Returns whether a statement may call a function that is not a pure intrinsic one.
    fn calls_function(&self, id: StatementId) -> bool {
        let context = self.file.context(id);
        self.file.has_implicit_call(id)
            || self.file.tree.any_reference(id, |reference, _| match context.intrinsic(reference) {
                Some((function, _)) => function.class == IntrinsicClass::Impure,
                None => context.classify(reference).iter().any(|class| {
                    matches!(class, PartClass::Function | PartClass::StatementFunction | PartClass::Unknown)
                }),
            })
    }

    /// Returns whether a statement writes to the screen, and changes no variable.
    fn writes_to_screen(&mut self, statement: &'p InputOutput) -> Result<bool> {
        let is_plain = |(keyword, value): (&str, &Expression)| match keyword {
            "unit" => !visit::any_reference_in(value, |unit| unit.parts.iter().any(|part| !part.lists.is_empty())),
            _ => matches!(keyword, "fmt" | "advance"),
        };
        Ok(matches!(statement.operation, IoOperation::Write | IoOperation::Print)
            && statement.specifiers(&self.file.tree.names).all(is_plain)
            && !statement.items.iter().any(|item| matches!(item.kind, ExpressionKind::ImpliedDo(_)))
            && matches!(self.unit(statement, STANDARD_OUTPUT)?, Unit::External(unit) if SCREEN.contains(&unit)))
    }

    /// Makes all elements of the variable in an assignment unknown, because its subscripts may be valid only in their
    /// branch. Returns false if the assignment may do more than change values.
    fn forget(&mut self, target: &'p Reference) -> Result<bool> {
        let variable = self.refer_up_to(whole_parts(&target.parts), true)?;
        let may_allocate =
            |&slot: &SlotId| self.memory.slots[slot].storage == Storage::Allocatable && target.last_list().is_none();
        if matches!(&variable, Referent::Whole(slot) if may_allocate(slot)) {
            return Ok(false);
        }
        let view = self.view_of(&variable)?;
        if matches!(view.type_, Type::Derived(_) | Type::Unknown) {
            return Ok(false);
        }
        self.store_all(&view, &Data::Undefined(view.type_).into(), None, Copying::Value).map(|()| true)
    }
}
