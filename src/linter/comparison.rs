//! Aligns the two statements of a twin finding for display. Twins are statements that look like copies of each other.
//!
//! The twin rules (family T) have already decided that the statements correspond, and have marked one token in each.
//! The alignment here only guides the reader's eye. It puts the marked tokens into one column, and aligns the text on
//! each side of them by a diff in which all operands count as equal.

use std::cell::LazyCell;
use std::ops::Range;

use camfort_diagnostics::edit::differences;
use camfort_diagnostics::{AlignedPair, ComparisonSide, Finding, Location, StatementComparison};
use camfort_source::{LogicalStatement, Prescanned, Span};
use camfort_syntax::{StatementId, Tree};
use similar::Algorithm;

use super::stencil_sketch::{SubscriptedElement, elements, sketches};

/// The first letter of the codes of the twin rules.
const TWIN_FAMILY: char = 'T';

/// Adds an aligned view of the two similar statements to each finding of a twin rule (family T). The finding's first
/// primary mark and first secondary mark must lie in two different statements.
pub fn compare_twins(tree: &Tree, findings: &mut [Finding]) {
    let statements: LazyCell<Vec<(StatementId, Location)>, _> = LazyCell::new(|| {
        let location = |id: StatementId| Location::from_span(&tree.source.texts, tree.statements[id].span);
        tree.statements.indices().map(|id| (id, location(id))).collect()
    });
    let marked_statement = |mark: &Location| {
        let (id, _) = statements.iter().find(|(_, statement)| statement.encloses(mark))?;
        MarkedStatement::new(tree, *id, mark)
    };
    for finding in findings.iter_mut().filter(|finding| finding.rule.code.starts_with(TWIN_FAMILY)) {
        if let Some(evidence) = finding.marks.iter().find(|mark| !mark.is_primary)
            && let (Some(twin), Some(suspect)) =
                (marked_statement(&evidence.location), marked_statement(finding.suspect_location()))
            && twin.id != suspect.id
        {
            finding.comparison = Some(Box::new(compare(&twin, &suspect)));
        }
    }
}

/// A name, a number, a whole array element, or one other character.
struct DisplayToken {
    /// The token's text, with a leading blank if the source has white space before the token.
    text: String,
    span: Span,
    /// The token's class. Only tokens of the same class can be aligned.
    class: u8,
}

/// The token class that all names, numbers and array elements share.
const OPERAND_CLASS: u8 = b'a';

/// A statement in which a finding marks some tokens.
struct MarkedStatement {
    id: StatementId,
    line: u32,
    tokens: Vec<DisplayToken>,
    /// The indices of the marked tokens. The range is not empty.
    marked_tokens: Range<usize>,
    elements: Vec<SubscriptedElement>,
}

impl MarkedStatement {
    fn new(tree: &Tree, id: StatementId, mark: &Location) -> Option<Self> {
        let (source, span) = (&tree.source, tree.statements[id].span);
        let statement = source.statements.iter().find(|statement| statement.span.encloses(span))?;
        let elements = elements(tree, id);
        let tokens = tokens(source, statement, &elements);
        let is_marked = |token: &DisplayToken| {
            let location = Location::from_span(&source.texts, token.span);
            location.path == mark.path && location.start < mark.end && mark.start < location.end
        };
        let marked_tokens = tokens.iter().position(is_marked)?..tokens.iter().rposition(is_marked)? + 1;
        Some(MarkedStatement { id, line: source.texts.locate(span).1.line, tokens, marked_tokens, elements })
    }

    fn marked_text(&self) -> String {
        self.tokens[self.marked_tokens.clone()].iter().map(|token| token.text.as_str()).collect()
    }

    /// Returns the array element that the finding marks, and all array elements in the statement. Returns `None` unless
    /// exactly one array element is marked.
    fn marked_element(&self) -> Option<(&SubscriptedElement, &[SubscriptedElement])> {
        let [token] = &self.tokens[self.marked_tokens.clone()] else { return None };
        let element = self.elements.iter().find(|element| element.span.start == token.span.start)?;
        Some((element, &self.elements))
    }
}

/// Splits the prescanned text of a statement into tokens. Each token keeps its spelling from the source.
fn tokens(source: &Prescanned, statement: &LogicalStatement, elements: &[SubscriptedElement]) -> Vec<DisplayToken> {
    let is_in_word = |byte: u8| byte.is_ascii_alphanumeric() || !byte.is_ascii() || b"_$%.".contains(&byte);
    let mut tokens: Vec<DisplayToken> = Vec::new();
    let mut start = statement.start;
    while start < statement.end {
        let (first, origin) = (source.cooked[start as usize], source.origins[start as usize]);
        let element = elements.iter().find(|element| element.span.start == origin);
        let is_in_token = |&index: &u32| match element {
            Some(element) => (origin..element.span.end).contains(&source.origins[index as usize]),
            None => is_in_word(first) && is_in_word(source.cooked[index as usize]),
        };
        let end = start + 1 + (start + 1..statement.end).take_while(is_in_token).count() as u32;
        let span = source.span(start, end);
        if first != b' ' {
            let cooked_text = || source.cooked[start as usize..end as usize].to_vec();
            // Every token from a macro expansion has the span of the macro's name.
            let spelling = source
                .statement_part(statement, span)
                .filter(|text| !statement.from_macro || text.eq_ignore_ascii_case(&cooked_text()));
            let blank = if tokens.last().is_some_and(|last| last.span.end < span.start) { " " } else { "" };
            let text = format!("{blank}{}", String::from_utf8_lossy(&spelling.unwrap_or_else(cooked_text)));
            let class = match first {
                b'-' => b'+',
                _ if is_in_word(first) => OPERAND_CLASS,
                _ => first,
            };
            tokens.push(DisplayToken { text, span, class });
        }
        start = end;
    }
    tokens
}

fn compare(twin: &MarkedStatement, suspect: &MarkedStatement) -> StatementComparison {
    let mut pairs = align(&twin.tokens[..twin.marked_tokens.start], &suspect.tokens[..suspect.marked_tokens.start]);
    pairs.push(pair(&twin.marked_text(), &suspect.marked_text(), true));
    pairs.extend(align(&twin.tokens[twin.marked_tokens.end..], &suspect.tokens[suspect.marked_tokens.end..]));
    let stencils = twin.marked_element().zip(suspect.marked_element()).and_then(|(left, right)| sketches(left, right));
    let (twin_stencil, suspect_stencil) = stencils.unzip();
    StatementComparison {
        twin: ComparisonSide { line: twin.line, stencil: twin_stencil },
        suspect: ComparisonSide { line: suspect.line, stencil: suspect_stencil },
        pairs,
    }
}

fn pair(twin: &str, suspect: &str, is_marked: bool) -> AlignedPair {
    AlignedPair {
        follows_blank: twin.starts_with(' ') || suspect.starts_with(' '),
        twin: twin.trim_start().to_owned(),
        suspect: suspect.trim_start().to_owned(),
        is_marked,
    }
}

fn align(twin: &[DisplayToken], suspect: &[DisplayToken]) -> Vec<AlignedPair> {
    let classes = |tokens: &[DisplayToken]| tokens.iter().map(|token| token.class).collect::<Vec<u8>>();
    let text =
        |tokens: &[DisplayToken], index: usize| tokens.get(index).map(|token| token.text.clone()).unwrap_or_default();
    let mut pairs = Vec::new();
    for operation in differences(Algorithm::Myers, &classes(twin), &classes(suspect)) {
        let (twin, suspect) = (&twin[operation.old_range()], &suspect[operation.new_range()]);
        for index in 0..twin.len().max(suspect.len()) {
            pairs.push(pair(&text(twin, index), &text(suspect, index), false));
        }
    }
    pairs
}
