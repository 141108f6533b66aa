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
use crate::syntax::{Name, Part, StatementId, Tree};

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
        finding.remark("The code does not show which of the two twins is wrong");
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
            (format!("'{array}' keeps bounds of its twin '{twin}'"), "arrays")
        }
        None => ("The loop keeps the range of its twin for the other direction".to_owned(), "loops"),
    };
    let mut finding = Finding::new(&TWIN_RANGE_DIFFERS, location(tree, copy), message);
    for &position in &kept.positions {
        finding.blame(location(tree, kept.copy.ranges[position].span), "same as in the twin");
    }
    finding.cite(location(tree, model), "the twin");
    finding.cite(location(tree, precedent), "the bounds that the other pairs use");
    finding.remark(format!("In {} other pairs of {twins} in this file, these bounds change", kept.precedents));
    let expected =
        kept.positions.iter().map(|&at| verbatim(tree, kept.precedent.statement, kept.precedent.ranges[at].span));
    // Bounds in a DIMENSION attribute belong to all arrays of the declaration.
    let is_own = kept.copy.array.is_none_or(|array| array.span.end <= copy.start);
    match expected.collect::<Option<Vec<String>>>().as_deref() {
        Some([only]) if is_own && !tree.is_from_macro(kept.copy.statement) => {
            finding.replace(location(tree, copy), only)
        }
        Some(ranges) => finding.help(format!("use '{}'", ranges.join("' and '"))),
        None => {}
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
        if self.departure.copies.len() == 1 && !self.context.tree.is_from_macro(self.suspect().statement) {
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
        finding.remark(format!("Between the two marked twins, {}", listed.join(", ")));
        self.correct(&mut finding, self.suspect().part().name.span, new);
        finding
    }

    fn offsets(&self, exchange: AxisExchange) -> Finding {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let message = format!("'{}' does not mirror its twin", self.quoted_suspect());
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
        self.correct_subscripts(&mut finding, subscripts);
        finding
    }

    /// Returns the text of a subscript with the offset that the transposed model has. Returns `None` if either twin
    /// writes the subscript through another scalar, such as `ip1`, which may be clamped.
    fn transposed(&self, subscript: &LeafSubscript, exchange: AxisExchange) -> Option<String> {
        let written = verbatim(self.context.tree, self.suspect().statement, subscript.span)?;
        let IndexBase::Variable(variable) = subscript.index.base else { return Some(written) };
        let source = self.context.leaf(self.departure.model).subscript(exchange.partner(variable).unwrap_or(variable));
        let Some(source) = source.filter(|source| source.index.offset != subscript.index.offset) else {
            return Some(written);
        };
        if source.is_indirect || subscript.is_indirect {
            return None;
        }
        let mut words = written.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        let base = words.find(|word| word.eq_ignore_ascii_case(self.context.tree.names.text(variable)))?;
        Some(if source.index.offset == 0 { base.to_owned() } else { format!("{base}{:+}", source.index.offset) })
    }

    fn subscript(&self) -> Finding {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let message = format!("'{}' breaks the pattern of {} like it", self.quoted_suspect(), self.sibling_count());
        let mut finding = self.begin(&ODD_ONE_OUT, message, "has an unexpected subscript", "follows the pattern");
        let source = if let Prediction::Like(peer) = self.departure.prediction { peer } else { self.departure.model };
        let subscripts = (0..suspect.subscripts.len()).map(|dimension| {
            let is_wrong = self.departure.slot == LeafSlot::Subscript(dimension);
            let leaf = if is_wrong { self.context.leaf(source) } else { suspect };
            verbatim(tree, leaf.statement, leaf.subscripts[dimension].span)
        });
        self.correct_subscripts(&mut finding, subscripts);
        finding
    }

    /// Returns the suspect reference as it is written, or else only its name.
    fn quoted_suspect(&self) -> String {
        let suspect = self.suspect();
        verbatim(self.context.tree, suspect.statement, suspect.span()).unwrap_or_else(|| self.spelling(suspect.name))
    }

    fn sibling_count(&self) -> String {
        let is_term = self.context.leaf(self.departure.model).statement == self.suspect().statement;
        counted(self.siblings, if is_term { "term" } else { "statement" })
    }

    /// Proposes other subscripts for the suspect reference, if the text of all of them is known.
    fn correct_subscripts(&self, finding: &mut Finding, subscripts: impl Iterator<Item = Option<String>>) {
        let (tree, suspect) = (self.context.tree, self.suspect());
        let Part { name, lists, .. } = suspect.part();
        if let (Some(list), Some(subscripts)) = (lists.first(), subscripts.collect::<Option<Vec<String>>>()) {
            let replacement = format!("{}({})", tree.spelling(suspect.statement, *name), subscripts.join(","));
            self.correct(finding, Span::new(name.span.start, list.span.end), replacement);
        }
    }

    /// Returns a name in the letter case of its last occurrence before the suspect, or else of its next one.
    fn spelling(&self, name: Name) -> String {
        let tree = self.context.tree;
        let (before, after) = self.context.file.leaves.raw.split_at(self.departure.suspect().index());
        match before.iter().rev().chain(after).find(|leaf| leaf.name == name) {
            Some(leaf) => tree.spelling(leaf.statement, leaf.part().name).into_owned(),
            None => tree.names.text(name).to_owned(),
        }
    }
}

fn location(tree: &Tree, span: Span) -> Location {
    Location::from_span(&tree.source.texts, span)
}

/// Returns the source text of a part of a statement, if it can be quoted and copied: it lies on one line, and no macro
/// is used in the statement.
fn verbatim(tree: &Tree, statement: StatementId, span: Span) -> Option<String> {
    let text = std::str::from_utf8(tree.source.texts.bytes(span)).ok()?;
    (!tree.is_from_macro(statement) && !text.contains(['\n', '\r'])).then(|| text.to_owned())
}
