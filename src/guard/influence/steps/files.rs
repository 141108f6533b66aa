//! Connects I/O statements to the external files. An internal file is an ordinary variable.
//!
//! Any two units may be connected to the same file. But appended records cannot be read until their unit is
//! repositioned, flushed or closed, so a log does not usually influence the input.

use camfort_semantics::names::TypeCategory;
use camfort_syntax::{ExpressionKind, InputOutput, IoOperation, StatementId};

use super::StepRecorder;
use crate::influence::graph::{Node, Step};
use crate::snapshot::affine::sum_of;

const STANDARD_INPUT: i64 = 5;
/// The unit numbers of standard error and standard output, which a program does not read.
const TERMINAL_UNITS: [i64; 2] = [0, 6];

impl StepRecorder<'_, '_> {
    /// Connects an I/O statement to the formats and the files.
    pub(super) fn add_transfer(&mut self, id: StatementId, transfer: &InputOutput, step: &Step) {
        use IoOperation::{Inquire, Open, Print, Read, Write};
        let value = || Node::Value(step.id);
        self.connect(Node::Labels(self.path.clone()), value());
        let context = self.file.context(id);
        let specifier = |keyword| transfer.specifier(&context.tree.names, keyword);
        let unit = specifier("unit").filter(|unit| !matches!(unit.kind, ExpressionKind::Star));
        // `write(text, *) n` uses an internal file, which is an ordinary variable.
        if unit.and_then(|unit| context.type_of(unit)).is_some_and(|type_| type_.category == TypeCategory::Character) {
            return;
        }

        let number = unit.and_then(|unit| sum_of(unit, context).as_constant());
        let is_sequential = specifier("rec").is_none() && specifier("pos").is_none();
        // Output to the terminal is never read back. Appended records are read only after, for example, a REWIND.
        let (sources, mut targets) = match (transfer.operation, number) {
            (Print | Write, _) if unit.is_none() => return,
            (Write, Some(number)) if TERMINAL_UNITS.contains(&number) => return,
            (Write, _) if is_sequential => (vec![Node::Files], vec![Node::Appended(number), Node::AnyAppended]),
            (Read, _) if unit.is_none() || number == Some(STANDARD_INPUT) => {
                (vec![Node::StandardInput], vec![Node::StandardInput, Node::Files])
            }
            (Read | Open, _) if is_sequential => (vec![Node::Files], vec![Node::Files]),
            (Inquire, _) | (_, None) => (vec![Node::Files, Node::AnyAppended], vec![Node::Files]),
            _ => (vec![Node::Files, Node::Appended(number), Node::Appended(None)], vec![Node::Files]),
        };
        // `read(u, *)` with an unknown `u` may consume standard input.
        if number.map_or(transfer.operation == Read, |number| number == STANDARD_INPUT) {
            targets.push(Node::StandardInput);
        }

        sources.into_iter().for_each(|source| self.connect(source, value()));
        for target in targets {
            self.graph.edges.extend(self.timing().map(|source| (source, target.clone())));
            self.connect(value(), target);
        }
    }
}
