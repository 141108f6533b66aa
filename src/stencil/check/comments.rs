//! Findings about the comments themselves: old keywords, overlong expressions, unused region variables, and
//! specifications that are unchecked or missing.

use std::cell::LazyCell;

use camfort_diagnostics::{Finding, Note};
use camfort_source::{Span, disabled_lines};
use camfort_syntax::Tree;

use super::attributed::{AttributedFinding, CommentEdit};
use super::claim::DenotedClaim;
use super::fix;
use super::gaps::GapSearch;
use super::input::{CheckInput, CheckRequest};
use super::verdict::{CommentLines, StaleClaim};
use crate::attach::{UnusableSpecification, finding, inactive_specifications, span_of, whole_span};
use crate::infer::{CommentStyle, Coverage, CoveredArrays, without_covered};
use crate::rules;
use crate::spec::{OldSpelling, Region, SpecificationText, is_declaration, shorter_region};

/// Returns the findings for malformed or unattached specification comments, unused region variables (S004) and obsolete
/// keywords (S017).
pub(super) fn comment_findings(input: CheckInput<'_>, gaps: &GapSearch<'_>) -> Vec<AttributedFinding> {
    let tree = input.scopes.tree;
    let mut findings: Vec<AttributedFinding> =
        input.specifications.findings.iter().cloned().map(AttributedFinding::unattached).collect();
    for UnusableSpecification { text, finding_index, next } in &input.specifications.unusable {
        let entry = &mut findings[*finding_index];
        let is_last = entry.finding.rule == &rules::UNATTACHED_SPECIFICATION && next.is_none();
        let gap = if is_last { gaps.at_end() } else { next.and_then(|next| gaps.below_comment(text, next)) };
        match gap {
            Some(gap) => entry.blame_gap(&gap),
            None => entry.stale_claims.push(StaleClaim::new(tree, text, None)),
        }
    }

    for (number, attachment) in input.specifications.attached.iter().enumerate() {
        let old_words = obsolete_keyword_findings(tree, &attachment.text, &attachment.old_spellings);
        findings.extend(old_words.zip(&attachment.old_spellings).map(|(finding, spelling)| {
            let edit = CommentEdit { obsolete_keywords: [spelling.offset].into(), ..CommentEdit::default() };
            let finding = AttributedFinding::for_statement(finding, attachment.statement, &[]);
            AttributedFinding { edits: [(number, edit)].into(), ..finding }
        }));
    }
    for (declaration, _) in input.specifications.regions.all() {
        findings.extend(obsolete_keyword_findings(tree, &declaration.text, &declaration.old_spellings).map(
            |mut finding| {
                finding.fix = fix::declaration_fix(tree, declaration);
                AttributedFinding::unattached(finding)
            },
        ));
    }

    for declaration in input.scopes.unused_variables(&input.specifications.attached) {
        let message = format!("Region variable '{}' is never used", declaration.declaration.name.text);
        let unused_finding = finding(tree, &rules::UNUSED_REGION_VARIABLE, declaration.name_span(), message);
        findings.push(AttributedFinding::unattached(unused_finding));
    }
    findings
}

/// Returns the findings for specifications in inactive preprocessor branches (S009), and the lines of `stencil` and
/// `access` specifications in those branches. If the user has excluded the other branches, they are only counted.
pub(super) fn inactive_branch_findings(
    tree: &Tree,
    request: CheckRequest<'_>,
) -> (Vec<AttributedFinding>, CommentLines) {
    if request.is_auxiliary {
        return (Vec::new(), CommentLines::new());
    }
    let message = "The specification is not checked, because no configuration compiles its branch";
    let (texts, project) = (&tree.source.texts, request.view.project());
    // An included file that is also an input reports its specifications itself. A line that another inclusion
    // compiles is checked there.
    let is_checked_with_file = |span: &Span| {
        let (path, start, _) = texts.locate(*span);
        (path == texts.root().path || !project.contains_file(path))
            && !(request.is_compiled_elsewhere)(path, start.line)
    };
    let spans: Vec<Span> = inactive_specifications(tree).into_iter().filter(is_checked_with_file).collect();
    let mut lines = CommentLines::new();
    for &span in spans.iter().filter(|span| !is_declaration(texts.bytes(**span))) {
        let (path, start, _) = texts.locate(span);
        lines.insert((path.to_path_buf(), start.line));
    }
    if project.options().max_configurations == 0 {
        return (Vec::new(), lines);
    }

    // An includer that was not named may compile any branch of a header, unless the header itself disables that.
    let by_text = spans.chunk_by(|previous, next| texts.index_at(previous.start) == texts.index_at(next.start));
    let uncompiled_spans = by_text.flat_map(|spans| {
        let text = texts.text_at(spans[0].start);
        let is_certain = text.path == texts.root().path || !project.includers(&text.path).is_empty();
        let is_disabled = disabled_lines(text);
        spans.iter().filter(move |&&span| is_certain || is_disabled(texts.locate(span).1.line))
    });
    let findings = uncompiled_spans.map(|&span| finding(tree, &rules::INACTIVE_SPECIFICATION, span, message));
    (findings.map(AttributedFinding::unattached).collect(), lines)
}

fn obsolete_keyword_findings<'t>(
    tree: &'t Tree,
    text: &'t SpecificationText,
    spellings: &'t [OldSpelling],
) -> impl Iterator<Item = Finding> + 't {
    spellings.iter().map(|spelling| {
        let span = span_of(text, spelling.offset, spelling.old.len());
        finding(tree, &rules::OLD_SPELLING, span, format!("'{}' has been renamed to '{}'", spelling.old, spelling.new))
    })
}

/// If a specification's region can be written more briefly, returns the S021 finding and the shorter region.
pub(super) fn overlong_finding(input: CheckInput<'_>, claim: &DenotedClaim<'_>) -> Option<(Finding, Region)> {
    let region = shorter_region(&claim.denotation)?;
    let message = format!("The specification can be shortened to '{region}'");
    let span = whole_span(&claim.claim.attached.text);
    Some((finding(input.scopes.tree, &rules::OVERLONG_SPECIFICATION, span, message), region))
}

/// Returns an S020 finding for each computation that lacks a required specification.
pub(super) fn missing_specification_findings(
    input: CheckInput<'_>,
    covered_arrays: &CoveredArrays,
    request: CheckRequest<'_>,
) -> Vec<AttributedFinding> {
    let tree = input.scopes.tree;
    let mut findings = Vec::new();
    if !request.require {
        return findings;
    }
    let style = LazyCell::new(|| CommentStyle::new(tree, request.options));
    let coverage = Coverage::required(request.options);
    let inference = input.inference.clone().selected(coverage, covered_arrays, |_| Default::default());
    for computation in &inference.computations {
        let covered_names = covered_arrays.get(&computation.id());
        let requirements = &computation.specifications;
        let texts: Vec<String> =
            requirements.iter().filter_map(|specification| without_covered(specification, covered_names)).collect();
        if texts.is_empty() {
            continue;
        }

        let is_covered = |name: &str| covered_names.is_some_and(|names| names.contains_key(&name.to_ascii_lowercase()));
        let mut names: Vec<String> = Vec::new();
        for name in requirements.iter().flat_map(|specification| &specification.variables) {
            let quoted_name = format!("'{name}'");
            if !is_covered(name) && !names.contains(&quoted_name) {
                names.push(quoted_name);
            }
        }

        let message = format!("No specification for {}", names.join(", "));
        let mut finding = finding(input.scopes.tree, &rules::MISSING_SPECIFICATION, computation.span, message);
        finding.notes.extend(texts.iter().cloned().map(Note::Inferred));
        finding.fix = fix::insertion_fix(tree, *style, computation.insertion_statement, &texts);
        findings.push(AttributedFinding::for_statement(finding, computation.statement, &[]));
    }
    findings.extend(unread_stencil_findings(tree));
    findings
}

/// Returns an S020 finding for each statement that could not be parsed, and may be a stencil.
fn unread_stencil_findings(tree: &Tree) -> impl Iterator<Item = AttributedFinding> {
    tree.statements.iter_enumerated().filter_map(|(id, statement)| {
        if !tree.is_unparsed_array_read(id) {
            return None;
        }
        let message = "This statement may be a stencil, but it could not be parsed";
        let mut finding = finding(tree, &rules::MISSING_SPECIFICATION, statement.span, message);
        finding.set_help("correct its syntax, define its macros with -D, or accept it with '! camfort: allow(S020)'");
        Some(AttributedFinding::for_statement(finding, id, &[]))
    })
}
