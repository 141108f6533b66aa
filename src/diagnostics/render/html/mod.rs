//! One self-contained page for a browser: the findings with their source, and the schemes. Both can be searched.
//!
//! The page is printed as the run proceeds: `head.html`, then `finding.html` for each finding and `listing.html` for
//! each file with entries, then `tail.html`. The script in the tail builds the filters from the findings and the
//! schemes. The page can be read without the script.
//!
//! The templates escape all text that comes from the source, and the page's security policy forbids any network access.

mod excerpt;
mod listing;

use std::collections::BTreeSet;
use std::path::Path;

use camfort_source::SourceTexts;
use minijinja::value::Serde;
use minijinja::{Environment, Value, context};

pub(super) use self::listing::render_listing;
use super::piece::Piece;
use super::quotation::printable;
use crate::picture::Picture;
use crate::{ComparisonSide, Finding, Note, Rule, StatementComparison, paths};

/// The text before the first finding.
pub(super) const HEAD: &str = include_str!("head.html");

/// Renders the findings of one file whose indices are in `selection`. Paths are shown relative to `root`.
pub(super) fn render_findings(
    root: &Path,
    texts: Option<&SourceTexts>,
    findings: &[Finding],
    selection: &[usize],
) -> Vec<Piece> {
    let contexts = selection.iter().map(|&index| finding_context(root, texts, &findings[index]));
    let fragments = render(include_str!("finding.html"), contexts);
    selection.iter().zip(fragments).map(|(&index, text)| Piece::for_finding(index, text)).collect()
}

/// Returns the text after the last finding: the explanations of the `rules`, the run's `closing_text` and the script.
pub(super) fn tail(rules: &BTreeSet<&'static Rule>, leading_rule: Option<&Rule>, closing_text: &str) -> String {
    let rule = |rule: &&Rule| {
        let paragraphs: Vec<Vec<Value>> = rule.explanation.split("\n\n").map(styled_parts).collect();
        context! { code => rule.code, name => rule.name, paragraphs => paragraphs }
    };
    let context = context! {
        rules => rules.iter().map(rule).collect::<Vec<_>>(),
        leading_rule => leading_rule.map_or("", |rule| rule.code),
        closing => closing_text.lines().map(str::to_owned).collect::<Vec<_>>(),
        version => env!("CARGO_PKG_VERSION"),
    };
    render(include_str!("tail.html"), std::iter::once(context)).concat()
}

/// Splits a paragraph of an explanation at the only Markdown that it uses: code spans and bold text.
fn styled_parts(paragraph: &'static str) -> Vec<Value> {
    let mut spans = Vec::new();
    for (segment, is_code) in paragraph.split('`').zip([false, true].into_iter().cycle()) {
        if is_code {
            spans.push(context! { text => segment, tag => "code" });
        } else {
            let pieces = segment.split("**").zip(["span", "b"].into_iter().cycle());
            spans.extend(pieces.map(|(text, tag)| context! { text => text, tag => tag }));
        }
    }
    spans
}

/// Renders a template once for each context.
fn render(source: &'static str, contexts: impl ExactSizeIterator<Item = Value>) -> Vec<String> {
    if contexts.len() == 0 {
        return Vec::new();
    }
    // The extension turns escaping on.
    const TEMPLATE_NAME: &str = "part.html";
    let mut environment = Environment::new();
    environment.add_template(TEMPLATE_NAME, source).expect("the template is well formed");
    let template = environment.get_template(TEMPLATE_NAME).expect("the template was just added");
    contexts.map(|context| template.render(context).expect("the template uses only its context") + "\n").collect()
}

fn finding_context(root: &Path, texts: Option<&SourceTexts>, finding: &Finding) -> Value {
    let sanitise = |text: &str| printable(text).into_owned();
    context! {
        code => finding.rule.code,
        name => finding.rule.name,
        severity => finding.severity.name(),
        path => sanitise(&paths::relative_text(root, &finding.location.path)),
        line => finding.location.start.line,
        message => sanitise(&finding.message),
        excerpts => Serde(texts.map(|texts| excerpt::excerpts(root, texts, finding)).unwrap_or_default()),
        comparison => finding.comparison.as_deref().map(comparison_context),
        remarks => remark_contexts(finding),
        inferred => finding.inferred_specifications().map(sanitise).collect::<Vec<_>>(),
        help => finding.help.as_deref().map(sanitise),
    }
}

/// Returns the remarks of a finding, with the rows of each table joined into one text.
fn remark_contexts(finding: &Finding) -> Vec<Value> {
    let is_row = |note: &Note| matches!(note, Note::TableRow(_));
    let remark = |notes: &[Note]| {
        let lines = Vec::from_iter(notes.iter().filter_map(Note::remark).map(printable));
        (!lines.is_empty()).then(|| context! { text => lines.join("\n"), is_table => is_row(&notes[0]) })
    };
    finding.notes.chunk_by(|previous, next| is_row(previous) && is_row(next)).filter_map(remark).collect()
}

fn comparison_context(comparison: &StatementComparison) -> Value {
    let side = |statement: &ComparisonSide| {
        let stencil = statement.stencil.as_ref().map(|(array, grid)| {
            let Picture { width, height, drawing } = grid.picture();
            context! { array => array.as_str(), width => width, height => height, drawing => Value::from_safe_string(drawing) }
        });
        context! { line => statement.line, stencil => stencil }
    };
    context! { twin => side(&comparison.twin), suspect => side(&comparison.suspect), pairs => Serde(&comparison.pairs) }
}
