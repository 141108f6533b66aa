//! Words the findings of the twin rules.

use super::align::AxisExchange;
use super::compare::{Departure, LeafSlot, Prediction, TwinContext};
use super::evidence::FileEvidence;
use super::fragment::TwinLeaf;
use super::ranges::{KeptRange, MIN_PRECEDENTS};
use super::rules::{ODD_ONE_OUT, TWIN_NAME_NOT_RENAMED, TWIN_OFFSET_DIFFERS, TWIN_RANGE_DIFFERS};
use super::subscript::{IndexBase, LeafSubscript};
use super::weight::Accusation;
use crate::diagnostics::counts::counted;
use crate::diagnostics::{Finding, Location, Rule, Severity};
use crate::source::Span;
use crate::syntax::{Name, StatementId, Tree};

/// Returns the finding for a token that does not follow its twin.
pub fn accusation(context: TwinContext<'_, '_>, evidence: &FileEvidence, accusation: &Accusation<'_, '_>) -> Finding {
    let departure = accusation.suspicion.departure;
    let writer = DepartureWriter { context, departure, siblings: evidence.siblings(departure) + 1 };
    let mut finding = match (context.predicted_name(departure), departure.prediction) {
        (Some(name), _) => writer.name(name, &accusation.suspicion.comparison.renamings),
        (None, Prediction::Transposed(exchange)) => writer.offsets(exchange),
        (None, _) => writer.subscript(),
    };
    finding.severity = accusation.severity;
    if accusation.is_undecided {
        finding.remark("The code does not show which of the two statements is wrong");
        (finding.help, finding.suggestions) = (None, Vec::new());
    }
    finding
}

/// Returns the finding for a loop nest or an array that keeps bounds of its twin.
pub fn kept_range(tree: &Tree, kept: &KeptRange) -> Finding {
    let first = kept.positions[0];
    let [model, copy, precedent] = [&kept.model, &kept.copy, &kept.precedent].map(|item| item.ranges[first].span);
    let (message, twins) = match kept.copy.array.zip(kept.model.array) {
        Some((array, twin)) => {
            let (array, twin) = (tree.spelling(kept.copy.statement, array), tree.spelling(kept.model.statement, twin));
            (format!("'{array}' keeps the bounds '{}' of its twin '{twin}'", text(tree, copy)), "arrays")
        }
        None => {
            (format!("The loop keeps the range '{}' of its twin for the other direction", text(tree, copy)), "loops")
        }
    };
    let mut finding = Finding::new(&TWIN_RANGE_DIFFERS, location(tree, copy), message);
    for &position in &kept.positions {
        finding.blame(location(tree, kept.copy.ranges[position].span), "same as in the twin");
    }
    finding.cite(location(tree, model), "the twin");
    finding.cite(location(tree, precedent), "the bounds that the other pairs use");
    finding.remark(format!("In {} other pairs of {twins} in this file, these bounds change", kept.precedents));
    let expected: Vec<String> = kept.positions.iter().map(|&at| text(tree, kept.precedent.ranges[at].span)).collect();
    match &expected[..] {
        [only] if is_editable(tree, kept.copy.statement) && is_editable(tree, kept.precedent.statement) => {
            finding.replace(location(tree, copy), only);
        }
        _ => finding.help(format!("use '{}'", expected.join("' and '"))),
    }
    if kept.precedents == MIN_PRECEDENTS {
        finding.severity = Severity::Note;
    }
    finding
}

struct DepartureWriter<'w, 't> {
    context: TwinContext<'w, 't>,
    departure: &'w Departure,
    /// The number of nearby fragments that follow the pattern, including the model.
    siblings: usize,
}

impl<'t> DepartureWriter<'_, 't> {
    fn suspect(&self) -> &TwinLeaf<'t> {
        self.context.leaf(self.departure.suspect())
    }

    /// Starts a finding on the suspect's statement, and marks the suspect and the model.
    fn begin(&self, rule: &'static Rule, message: String, fault: &str, model: &str) -> Finding {
        let tree = self.context.tree;
        let mut finding = Finding::new(rule, location(tree, tree.statements[self.suspect().statement].span), message);
        for &leaf in &self.departure.copies {
            finding.blame(location(tree, self.context.leaf(leaf).span()), fault);
        }
        finding.cite(location(tree, self.context.leaf(self.departure.model).span()), model);
        finding
    }

    /// Adds the correction as a fix, or only as advice where the source text cannot be edited in one place.
    fn correct(&self, finding: &mut Finding, span: Span, replacement: String) {
        if self.departure.copies.len() == 1 && is_editable(self.context.tree, self.suspect().statement) {
            finding.replace(location(self.context.tree, span), replacement);
        } else {
            finding.help(format!("use '{replacement}'"));
        }
    }

    fn name(&self, new: Name, renamings: &[(Name, Name)]) -> Finding {
        let (old, new) = (self.spelling(self.suspect().name), self.spelling(new));
        let mut finding = if self.siblings >= 3 {
            let message = format!("'{old}' breaks the pattern of {} like it", self.sibling_count());
            self.begin(&ODD_ONE_OUT, message, &format!("the pattern gives '{new}'"), "follows the pattern")
        } else {
            let message = format!("'{old}' does not follow the renaming between two twins");
            self.begin(&TWIN_NAME_NOT_RENAMED, message, &format!("the renaming gives '{new}'"), "the twin")
        };
        let renaming =
            |&(old, new): &(Name, Name)| format!("'{}' becomes '{}'", self.spelling(old), self.spelling(new));
        let listed: Vec<String> = renamings.iter().take(3).map(renaming).collect();
        finding.remark(format!("Elsewhere in these two, {}", listed.join(", ")));
        self.correct(&mut finding, self.suspect().part().name.span, new);
        finding
    }

    fn offsets(&self, exchange: AxisExchange) -> Finding {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let message = format!("'{}' does not mirror its twin", text(tree, suspect.span()));
        let mut finding =
            self.begin(&TWIN_OFFSET_DIFFERS, message, "not transposed", "the twin for the other direction");
        let mut variables = [exchange.0, exchange.1].map(|variable| tree.names.text(variable));
        variables.sort_unstable();
        finding.remark(format!(
            "Exchanging '{}' and '{}' explains the offsets of {}",
            variables[0],
            variables[1],
            counted(self.departure.support, "other reference")
        ));
        let subscripts = suspect.subscripts.iter().map(|subscript| self.transposed(subscript, exchange));
        if let Some(subscripts) = subscripts.collect::<Option<Vec<String>>>() {
            self.correct(&mut finding, suspect.span(), self.with_subscripts(&subscripts));
        }
        finding
    }

    /// Returns the text of a subscript with the offset that the transposed model has. Returns `None` if the
    /// subscript is written through another scalar, such as `ip1`, which may be clamped.
    fn transposed(&self, subscript: &LeafSubscript, exchange: AxisExchange) -> Option<String> {
        let written = text(self.context.tree, subscript.span);
        let IndexBase::Variable(variable) = subscript.index.base else { return Some(written) };
        let model = self.context.leaf(self.departure.model);
        let offset = model.offset(exchange.partner(variable).unwrap_or(variable));
        let Some(offset) = offset.filter(|&offset| offset != subscript.index.offset) else { return Some(written) };
        let mut words = written.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let base = words.find(|word| word.eq_ignore_ascii_case(self.context.tree.names.text(variable)))?;
        Some(if offset == 0 { base.to_owned() } else { format!("{base}{offset:+}") })
    }

    fn subscript(&self) -> Finding {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let message =
            format!("'{}' breaks the pattern of {} like it", text(tree, suspect.span()), self.sibling_count());
        let mut finding = self.begin(&ODD_ONE_OUT, message, "has an unexpected subscript", "follows the pattern");
        let source = if let Prediction::Like(peer) = self.departure.prediction { peer } else { self.departure.model };
        if let LeafSlot::Subscript(dimension) = self.departure.slot {
            let mut subscripts: Vec<String> = suspect.subscripts.iter().map(|one| text(tree, one.span)).collect();
            subscripts[dimension] = text(tree, self.context.leaf(source).subscripts[dimension].span);
            self.correct(&mut finding, suspect.span(), self.with_subscripts(&subscripts));
        }
        finding
    }

    fn sibling_count(&self) -> String {
        let is_term = self.context.leaf(self.departure.model).statement == self.suspect().statement;
        counted(self.siblings, if is_term { "term" } else { "statement" })
    }

    /// Returns the suspect reference with other subscripts.
    fn with_subscripts(&self, subscripts: &[String]) -> String {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let substring: String = suspect.part().lists.iter().skip(1).map(|list| text(tree, list.span)).collect();
        format!("{}({}){substring}", tree.spelling(suspect.statement, suspect.part().name), subscripts.join(","))
    }

    /// Returns a name in the letter case of its occurrence nearest to the suspect.
    fn spelling(&self, name: Name) -> String {
        let (tree, leaves) = (self.context.tree, &self.context.file.leaves);
        let occurrences = leaves.iter_enumerated().filter(|(_, leaf)| leaf.name == name);
        match occurrences.min_by_key(|(id, _)| id.index().abs_diff(self.departure.suspect().index())) {
            Some((_, leaf)) => tree.spelling(leaf.statement, leaf.part().name).into_owned(),
            None => tree.names.text(name).to_owned(),
        }
    }
}

/// Whether the tokens of a statement are written in the source, and do not come from a macro.
fn is_editable(tree: &Tree, statement: StatementId) -> bool {
    !tree.is_from_macro(statement)
}

fn location(tree: &Tree, span: Span) -> Location {
    Location::from_span(&tree.source.texts, span)
}

/// Returns the source text of a span without blanks and continuation marks.
fn text(tree: &Tree, span: Span) -> String {
    String::from_utf8_lossy(tree.source.texts.bytes(span))
        .replace(|letter: char| letter.is_whitespace() || letter == '&', "")
}
