//! Reads the message that precedes a STOP without a code. Many programs report an error and then end with such a STOP,
//! although its exit status means success, so only the words of the message tell a failure from a normal end.

use camfort_syntax::{
    ConstructId, ConstructKind, Expression, ExpressionKind, IoOperation, LiteralKind, StatementId, StatementKind, Tree,
    UnitKind, string_contents,
};

/// The maximum number of statements before a STOP that are searched for its message.
const MAX_REPORT_STATEMENTS: usize = 12;

/// The beginnings of words that mark a message as an error. A trailing blank requires the whole word.
const ERROR_WORDS: &str = "abort,bad ,cannot ,error ,errors ,exceed,fail,fatal,illegal,incompatible,inconsistent,\
    incorrect,invalid,missing,must ,not ,out of ,problem in ,require,should ,too ,unable,unknown,unsupported,wrong";
/// The beginnings of words that occur in the message of a normal end, possibly together with one of [`ERROR_WORDS`].
const SUCCESS_WORDS: &str = "complete,converge,done ,finish,no error,normal,nothing ,success,without error";

fn has_word(message: &str, phrases: &str) -> bool {
    let words = message.split(|character: char| !character.is_ascii_alphabetic()).filter(|word| !word.is_empty());
    let text = format!(" {} ", words.collect::<Vec<_>>().join(" ").to_ascii_lowercase());
    phrases.split(',').any(|phrase| text.contains(&format!(" {phrase}")))
}

/// Returns whether a message reports an error.
pub fn is_error_message(message: &str) -> bool {
    has_word(message, ERROR_WORDS) && !has_word(message, SUCCESS_WORDS)
}

/// The statements just before a STOP that only print messages and clean up. They are called the STOP's *report*.
#[derive(Debug)]
pub struct StopReport {
    /// The index of the report's first statement among the statements of the unit, or of the STOP if the report is
    /// empty.
    pub start: usize,
    /// The character literals that the statements write or pass to procedures.
    pub message: String,
    /// Whether the STOP is under a condition or in a subprogram.
    is_conditional_or_in_subprogram: bool,
}

impl StopReport {
    /// Finds the statements that print messages and clean up just before a STOP. `statements` holds the statements of
    /// the STOP's unit in order.
    pub fn new(tree: &Tree, statements: &[StatementId], stop: StatementId) -> Self {
        let end = statements.partition_point(|&statement| statement < stop);
        let start = start_of_report(tree, statements, end);
        let is_choice = |construct: ConstructId| {
            matches!(tree.constructs[construct].kind, ConstructKind::If | ConstructKind::SelectCase)
        };
        let is_conditional_or_in_subprogram = matches!(tree.statements[stop].kind, StatementKind::If { .. })
            || tree.construct_of[stop].is_some_and(is_choice)
            || tree.unit_of[stop].is_none_or(|unit| tree.units[unit].kind != UnitKind::MainProgram);
        StopReport { start, message: printed_text(tree, &statements[start..end]), is_conditional_or_in_subprogram }
    }

    /// Returns whether the STOP follows an error message and is also either conditional or in a subprogram.
    pub fn is_failure(&self) -> bool {
        self.is_conditional_or_in_subprogram && is_error_message(&self.message)
    }

    /// Returns whether the STOP may be a failure, because neither its position nor its message indicates a normal end.
    pub fn may_be_failure(&self) -> bool {
        self.is_conditional_or_in_subprogram && !has_word(&self.message, SUCCESS_WORDS)
    }
}

/// Returns the message that the output statements and calls at the beginning of a block print.
pub fn opening_message(tree: &Tree, block: &[StatementId]) -> String {
    let is_report = |id: &&StatementId| {
        let kind = tree.statements[**id].kind.executed_statement();
        matches!(kind, StatementKind::InputOutput(_) | StatementKind::Call { .. })
    };
    printed_text(tree, &block[..block.iter().take(MAX_REPORT_STATEMENTS).take_while(is_report).count()])
}

/// Returns the text of an expression that is a character literal.
pub fn literal_text(tree: &Tree, expression: &Expression) -> Option<String> {
    let ExpressionKind::Literal(literal) = &expression.kind else { return None };
    if literal.kind != LiteralKind::Character {
        return None;
    }
    string_contents(tree.names.text(literal.text))
}

/// Returns the index at which the report before a STOP starts. The report is the run of statements in the STOP's block
/// that only print and clean up.
fn start_of_report(tree: &Tree, statements: &[StatementId], stop: usize) -> usize {
    let is_logical_if = |index: usize| matches!(tree.statements[statements[index]].kind, StatementKind::If { .. });
    let headers = tree.construct_of[statements[stop]].map_or(&[][..], |construct| &tree.constructs[construct].headers);
    let (mut start, mut index) = (stop, stop);
    while index > stop.saturating_sub(MAX_REPORT_STATEMENTS) && tree.statements[statements[index]].label.is_none() {
        index -= 1;
        let id = statements[index];
        let is_nested = tree.construct_of[id] != tree.construct_of[statements[stop]];
        let kind = tree.statements[id].kind.executed_statement();
        let is_output = matches!(kind, StatementKind::InputOutput(transfer) if !transfer.operation.is_input());
        let is_boundary = tree.construct_of[id].is_some_and(|construct| {
            tree.constructs[construct].end == Some(id) || tree.constructs[construct].headers.first() == Some(&id)
        });
        let is_report = is_output || matches!(kind, StatementKind::Call { .. } | StatementKind::Continue);
        if headers.contains(&id) || is_logical_if(stop) && !is_logical_if(index) {
            break;
        }
        if !(is_report || is_nested && is_boundary) {
            break;
        }
        // A nested construct counts only as a whole, because it may have a STOP of its own.
        if !is_nested
            || is_boundary && tree.construct_of[id].is_some_and(|construct| tree.constructs[construct].end != Some(id))
        {
            start = index;
        }
    }
    start
}

/// Returns the character literals that these statements write or pass to procedures.
fn printed_text(tree: &Tree, statements: &[StatementId]) -> String {
    let mut texts = Vec::new();
    for &id in statements {
        let kind = tree.statements[id].kind.executed_statement();
        if let StatementKind::InputOutput(output) = kind
            && matches!(output.operation, IoOperation::Write | IoOperation::Print)
        {
            output.items.iter().for_each(|item| add_literals(tree, item, &mut texts));
        } else if let StatementKind::Call { procedure, .. } = kind {
            let arguments = procedure.arguments().filter_map(|argument| argument.expression());
            arguments.for_each(|argument| add_literals(tree, argument, &mut texts));
        }
    }
    texts.iter().flat_map(|text| text.split_whitespace()).collect::<Vec<_>>().join(" ")
}

fn add_literals(tree: &Tree, expression: &Expression, texts: &mut Vec<String>) {
    if let ExpressionKind::Binary(operations) = &expression.kind {
        texts.extend(operations.operands().filter_map(|operand| literal_text(tree, operand)));
    }
    texts.extend(literal_text(tree, expression));
}
