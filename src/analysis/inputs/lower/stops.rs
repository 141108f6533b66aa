//! Lowers STOP statements, decides which of them are failures, and collects the messages that a program prints.

use super::expression::character;
use super::unit::Lower;
use crate::analysis::inputs::code::{CodeNodeId, NodeKind, successors};
use crate::analysis::inputs::expression::{DataExpression, DataOperator, Value};
use crate::syntax::{
    ConstructId, ConstructKind, Expression as Syntax, ExpressionKind, IoOperation, LiteralKind, StatementId,
    StatementKind,
};

/// The maximum number of statements before a STOP that are searched for its message.
const MAX_REPORT: usize = 12;

/// The beginnings of words that mark a message as an error. A trailing blank requires the whole word.
const ERROR_WORDS: &str = "abort,bad ,cannot ,error ,errors ,exceed,fail,fatal,illegal,incompatible,inconsistent,\
    incorrect,invalid,missing,must ,not ,out of ,problem in ,require,should ,too ,unable,unknown,unsupported,wrong";
/// The beginnings of words that occur in the message of a normal end, possibly beside one of [`ERROR_WORDS`].
const SUCCESS_WORDS: &str = "complete,converge,done ,finish,no error,normal,nothing ,success,without error";

/// Returns whether a message has a word from a list.
fn has_word(message: &str, list: &str) -> bool {
    let words = message.split(|it: char| !it.is_ascii_alphabetic()).filter(|word| !word.is_empty());
    let text = format!(" {} ", words.collect::<Vec<_>>().join(" ").to_ascii_lowercase());
    list.split(',').any(|word| text.contains(&format!(" {word}")))
}

/// Returns whether a message reports an error.
fn is_error_message(message: &str) -> bool {
    has_word(message, ERROR_WORDS) && !has_word(message, SUCCESS_WORDS)
}

impl Lower<'_> {
    /// Lowers STOP, ERROR STOP or a call of EXIT.
    pub(super) fn stop(&mut self, id: StatementId, is_error: bool, code: Option<&Syntax>) -> CodeNodeId {
        let site = self.site(id);
        let text = code.and_then(|code| self.literal_text(code));
        if let (Some(text), false) = (&text, is_error) {
            let node = self.add(site, NodeKind::Fail(text.clone()));
            self.text_stops.push(node);
            return node;
        }
        let value = code.map(|code| self.lowering.expression(id, code));
        match value {
            _ if is_error => self.add(site, NodeKind::Fail(text.unwrap_or_default())),
            None => self.bare_stop(id),
            Some(DataExpression::Constant(Value::Integer(0))) => self.add(site, NodeKind::Stop),
            Some(DataExpression::Constant(Value::Integer(code))) => self.add(site, NodeKind::Fail(code.to_string())),
            Some(code) => {
                let fails = self.add(site, NodeKind::Fail(String::new()));
                let ends = self.add(site, NodeKind::Stop);
                let condition = DataExpression::binary(DataOperator::NotEqual, code, DataExpression::integer(0));
                self.add(site, NodeKind::Branch(condition, fails, ends))
            }
        }
    }

    /// Lowers a STOP without a code. It is a failure if it ends the ERR= branch of a READ, or if it follows an error
    /// message under a condition or in a subprogram.
    fn bare_stop(&mut self, stop: StatementId) -> CodeNodeId {
        let (tree, end) = (self.tree(), self.index(stop));
        let start = self.start_of_report(end);
        let message = self.printed(start, end);
        let is_choice =
            |it: ConstructId| matches!(tree.constructs[it].kind, ConstructKind::If | ConstructKind::SelectCase);
        let is_logical_if = matches!(tree.statements[stop].kind, StatementKind::If { .. });
        let is_exceptional = is_logical_if || tree.construct_of[stop].is_some_and(is_choice) || !self.is_main();
        let is_failure = !is_logical_if && self.is_error_handler(start) || is_exceptional && is_error_message(&message);
        if is_failure {
            return self.add(self.site(stop), NodeKind::Fail(message));
        }
        let node = self.add(self.site(stop), NodeKind::Stop);
        if start < end && is_exceptional && !has_word(&message, SUCCESS_WORDS) {
            self.unclear_stops.push(node);
        }
        node
    }

    /// Returns the index of the first of the statements that only report and clean up before a STOP, in its block.
    fn start_of_report(&self, stop: usize) -> usize {
        let tree = self.tree();
        let is_logical_if = |at: usize| matches!(tree.statements[self.own[at]].kind, StatementKind::If { .. });
        let headers = tree.construct_of[self.own[stop]].map_or(&[][..], |it| &tree.constructs[it].headers);
        let (mut start, mut at) = (stop, stop);
        while at > stop.saturating_sub(MAX_REPORT) && tree.statements[self.own[at]].label.is_none() {
            at -= 1;
            let id = self.own[at];
            let is_nested = tree.construct_of[id] != tree.construct_of[self.own[stop]];
            let kind = tree.statements[id].kind.executed();
            let is_output = matches!(kind, StatementKind::InputOutput(it) if !it.operation.is_input());
            let is_boundary = tree.construct_of[id].is_some_and(|it| {
                tree.constructs[it].end == Some(id) || tree.constructs[it].headers.first() == Some(&id)
            });
            let reports = is_output || matches!(kind, StatementKind::Call { .. } | StatementKind::Continue);
            if headers.contains(&id) || is_logical_if(stop) && !is_logical_if(at) {
                break;
            }
            if !(reports || is_nested && is_boundary) {
                break;
            }
            // A nested construct counts only as a whole, because it may have a STOP of its own.
            if !is_nested || is_boundary && tree.construct_of[id].is_some_and(|it| tree.constructs[it].end != Some(id))
            {
                start = at;
            }
        }
        start
    }

    /// Returns whether the statement with this index is the target of a READ's ERR=, but not of END=, and does not
    /// continue the statement before it.
    fn is_error_handler(&self, at: usize) -> bool {
        let statement = |at: usize| &self.tree().statements[self.own[at]];
        let Some(label) = statement(at).label else { return false };
        let is_named = |keyword: &str| {
            (0..self.own.len()).any(|at| match statement(at).kind.executed() {
                StatementKind::InputOutput(read) if read.operation.is_input() => {
                    self.handler(read, keyword) == Some(label)
                }
                _ => false,
            })
        };
        let before = (0..at).rev().map(|at| &statement(at).kind).find(|it| !matches!(it, StatementKind::Format(_)));
        let jumps =
            matches!(before, Some(StatementKind::Stop { .. } | StatementKind::Return(_) | StatementKind::GoTo(_)));
        jumps && is_named("err") && !is_named("end")
    }

    /// Returns the character literals that the statements from one index up to another write or pass to procedures.
    fn printed(&self, from: usize, to: usize) -> String {
        let mut texts = Vec::new();
        for &id in &self.own[from..to] {
            let kind = self.tree().statements[id].kind.executed();
            if let StatementKind::InputOutput(output) = kind
                && matches!(output.operation, IoOperation::Write | IoOperation::Print)
            {
                output.items.iter().for_each(|item| self.add_literals(item, &mut texts));
            } else if let StatementKind::Call { procedure } = kind {
                procedure.arguments().filter_map(|it| it.expression()).for_each(|it| self.add_literals(it, &mut texts));
            }
        }
        texts.iter().flat_map(|text| text.split_whitespace()).collect::<Vec<_>>().join(" ")
    }

    fn add_literals(&self, expression: &Syntax, texts: &mut Vec<String>) {
        if let ExpressionKind::Binary(operations) = &expression.kind {
            texts.extend(self.literal_text(&operations.first));
            texts.extend(operations.rest.iter().filter_map(|(_, operand)| self.literal_text(operand)));
        }
        texts.extend(self.literal_text(expression));
    }

    /// Records the message with which a block begins, for one side of the branch that leads to the block. The block
    /// consists of the statements from one index up to another.
    pub(super) fn note_message(&mut self, branch: CodeNodeId, side: bool, from: usize, to: usize) {
        let reports = |at: &usize| {
            let kind = self.tree().statements[self.own[*at]].kind.executed();
            matches!(kind, StatementKind::InputOutput(_) | StatementKind::Call { .. })
        };
        let message = self.printed(from, from + (from..to).take(MAX_REPORT).take_while(reports).count());
        if !message.is_empty() {
            self.messages.insert((branch, side), message);
        }
    }

    /// Treats the last statement of a main program, outside any construct, as its normal end.
    pub(super) fn last_stop(&mut self) {
        let tree = self.tree();
        let is_last = |id: &&StatementId| !matches!(tree.statements[**id].kind, StatementKind::End { .. });
        let Some(&last) = self.own.iter().rev().find(is_last).filter(|_| self.is_main()) else { return };
        if tree.construct_of[last].is_none() && matches!(tree.statements[last].kind, StatementKind::Stop { .. }) {
            let site = self.site(last);
            for &node in &self.text_stops {
                if self.nodes[node].site == site {
                    self.nodes[node].kind = NodeKind::Stop;
                }
            }
        }
    }

    /// Treats the last STOP with a message as the normal end, if no other normal end is reachable. A subprogram that
    /// always stops with an error message has no normal end.
    pub(super) fn normal_stop(&mut self) {
        let mut reached = vec![false; self.nodes.len()];
        let mut pending = vec![self.entry];
        let mut ends = false;
        while let Some(node) = pending.pop() {
            if std::mem::replace(&mut reached[node], true) {
                continue;
            }
            ends |= matches!(self.nodes[node].kind, NodeKind::Stop | NodeKind::Return);
            pending.extend(successors(&self.nodes[node].kind));
        }
        let last = self.text_stops.iter().copied().filter(|&node| reached[node]).max_by_key(|&it| self.nodes[it].site);
        let Some(last) = last.filter(|_| !ends) else { return };
        let is_error = matches!(&self.nodes[last].kind, NodeKind::Fail(message) if is_error_message(message));
        if self.is_main() || !is_error {
            self.nodes[last].kind = NodeKind::Stop;
        }
    }

    /// Returns the text of a character literal.
    pub fn literal_text(&self, expression: &Syntax) -> Option<String> {
        let ExpressionKind::Literal(literal) = &expression.kind else { return None };
        if literal.kind != LiteralKind::Character {
            return None;
        }
        character(self.text(literal.text)).map(|text| String::from_utf8_lossy(&text).into_owned())
    }
}
