//! Comments that suppress findings.
//!
//! `! camfort: allow(S011)` in the comment block above a statement covers the block and the statement. At the end of a
//! line, it covers the statement on that line. The comment may name any rule, by code or name. A run reports an unused
//! comment only for the rules that it runs.

use std::collections::BTreeMap;
use std::path::PathBuf;

use camfort_source::{Comment, Prescanned, SourceTexts, Span};

use super::rules::UNUSED_ALLOW;
use super::{Finding, Level, Levels, Location, Registry, Rule, sort_findings};

/// The word that begins an `allow` comment.
const KEYWORD: &[u8] = b"camfort:";

/// The `allow` comments of a file.
#[derive(Clone, Debug, Default)]
pub struct Suppressions {
    /// The suppressions, keyed by the location of the rule's name and the lines of the covered statement. Equal
    /// keys merge the duplicates from a file that is included twice.
    suppressions: BTreeMap<(Location, LineRange), Suppression>,
    /// The findings about malformed `allow` comments.
    pub malformed_comments: Vec<Finding>,
}

/// One rule that a comment allows for one statement.
#[derive(Clone, Debug)]
struct Suppression {
    rule: &'static Rule,
    /// The lines of the comment block. The suppression covers this block and the statement below it, which may be in
    /// another file.
    block: LineRange,
    is_used: bool,
}

/// An inclusive range of lines in a file.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct LineRange {
    path: PathBuf,
    first: u32,
    last: u32,
}

impl LineRange {
    /// Returns the lines from the beginning of one span to the end of another in the same file.
    fn between(texts: &SourceTexts, first: Span, last: Span) -> Self {
        let (path, start, _) = texts.locate(first);
        LineRange { path: path.to_path_buf(), first: start.line, last: texts.locate(last).2.line }
    }

    fn contains(&self, location: &Location) -> bool {
        location.path == self.path && (self.first..=self.last).contains(&location.start.line)
    }
}

impl Suppressions {
    /// Reads the `allow` comments of a file and of its included files.
    pub fn read(source: &Prescanned, registry: Registry) -> Self {
        let texts = &source.texts;
        let mut read = Suppressions::default();
        if !texts.all().iter().any(|text| has_keyword(&text.bytes)) {
            return read;
        }
        let comments: Vec<&Comment> = source.comments.iter().filter(|comment| comment.has_own_line).collect();
        let block_key = |comment: &Comment| (comment.statements_before, texts.text_at(comment.span.start).base);
        for block in comments.chunk_by(|previous, next| block_key(previous) == block_key(next)) {
            let (Some(first), Some(last)) = (block.first(), block.last()) else { continue };
            // Most comments are not `allow` comments, so avoid the cost of finding their lines.
            if block.iter().all(|comment| allowed_rule_names(texts.bytes(comment.span)).is_none()) {
                continue;
            }
            let lines = LineRange::between(texts, first.span, last.span);
            let next_statement = source.statements.get(first.statements_before as usize);
            let statement = next_statement
                .map_or_else(|| lines.clone(), |statement| LineRange::between(texts, statement.span, statement.span));
            for comment in block {
                read.read_comment(texts, comment.span, registry, (&lines, &statement));
            }
        }
        let trailing_comments = source.comments.iter().filter(|comment| !comment.has_own_line);
        for comment in trailing_comments.filter(|comment| allowed_rule_names(texts.bytes(comment.span)).is_some()) {
            let line = LineRange::between(texts, comment.span, comment.span);
            let previous_statement =
                comment.statements_before.checked_sub(1).and_then(|index| source.statements.get(index as usize));
            let statement = previous_statement
                .map(|statement| LineRange::between(texts, statement.span, statement.span))
                .filter(|lines| lines.contains(&Location::from_span(texts, comment.span)));
            read.read_comment(texts, comment.span, registry, (&line, statement.as_ref().unwrap_or(&line)));
        }
        read
    }

    /// Returns the findings of a file that are neither off nor suppressed, sorted by location. Adds a finding for each
    /// unused `allow` comment on a rule that this run checks.
    pub fn unsuppressed(
        source: &Prescanned,
        registry: Registry,
        levels: &Levels,
        mut findings: Vec<Finding>,
        was_run: impl Fn(&Rule) -> bool,
    ) -> Vec<Finding> {
        let mut suppressions = Suppressions::read(source, registry);
        findings.retain(|finding| !suppressions.suppress(finding, None));
        findings.extend(suppressions.unused_findings(was_run));
        findings.extend(suppressions.malformed_comments);
        findings.retain(|finding| levels.level(finding.rule, &finding.location.path) != Level::Off);
        sort_findings(&mut findings);
        findings
    }

    fn read_comment(
        &mut self,
        texts: &SourceTexts,
        comment: Span,
        registry: Registry,
        (block, statement): (&LineRange, &LineRange),
    ) {
        let fault = |span, message: String| Finding::new(&UNUSED_ALLOW, Location::from_span(texts, span), message);
        let names = match allowed_rule_names(texts.bytes(comment)) {
            None => return,
            Some(Err(message)) => {
                self.malformed_comments.push(fault(comment, message.to_owned()));
                return;
            }
            Some(Ok(names)) => names,
        };
        for (offset, name) in names {
            let start = comment.start + offset as u32;
            let span = Span::new(start, start + name.len() as u32);
            let Some(rule) = registry.find(name) else {
                self.malformed_comments.push(fault(span, format!("Unknown rule '{name}'")));
                continue;
            };
            let suppression = Suppression { rule, block: block.clone(), is_used: false };
            self.suppressions.insert((Location::from_span(texts, span), statement.clone()), suppression);
        }
    }

    /// Returns whether a text, from its comment sign on, begins like an `allow` comment.
    pub fn is_allow_comment(comment: &[u8]) -> bool {
        allowed_rule_names(comment).is_some()
    }

    /// Adds the `allow` comments of another file.
    pub fn merge(&mut self, other: Suppressions) {
        self.suppressions.extend(other.suppressions);
        self.malformed_comments.extend(other.malformed_comments);
    }

    /// Returns whether a comment suppresses a finding, and marks that comment as used. The comment may cover the
    /// finding's own location, or `anchor`, the statement that the finding is about.
    pub fn suppress(&mut self, finding: &Finding, anchor: Option<&Location>) -> bool {
        let is_covered = |lines: &LineRange| {
            lines.contains(&finding.location) || anchor.is_some_and(|location| lines.contains(location))
        };
        let mut suppressions = self.suppressions.iter_mut().filter(|(_, suppression)| suppression.rule == finding.rule);
        match suppressions.find(|((_, statement), suppression)| is_covered(statement) || is_covered(&suppression.block))
        {
            Some((_, suppression)) if finding.rule.is_silenceable => {
                suppression.is_used = true;
                true
            }
            _ => false,
        }
    }

    /// Returns a finding of rule F007 for each `allow` comment that suppressed nothing, if this run checks the allowed
    /// rule.
    pub fn unused_findings(&self, was_run: impl Fn(&Rule) -> bool) -> impl Iterator<Item = Finding> {
        let unused_suppressions =
            self.suppressions.iter().filter(move |(_, suppression)| !suppression.is_used && was_run(suppression.rule));
        unused_suppressions.map(|((location, _), Suppression { rule, .. })| {
            let reason = if rule.is_silenceable { "reports no finding here" } else { "cannot be allowed by a comment" };
            let message = format!("This comment suppresses nothing: rule {} {reason}", rule.code);
            Finding::new(&UNUSED_ALLOW, location.clone(), message)
        })
    }
}

/// Returns whether a text contains `camfort:`, in any letter case.
fn has_keyword(text: &[u8]) -> bool {
    let ends_key = |colon: usize| text[(colon + 1).saturating_sub(KEYWORD.len())..=colon].eq_ignore_ascii_case(KEYWORD);
    memchr::memchr_iter(b':', text).any(ends_key)
}

/// Returns the rule names in a `camfort:` comment with their offsets, or `None` for any other comment.
fn allowed_rule_names(comment: &[u8]) -> Option<Result<Vec<(usize, &str)>, &'static str>> {
    let text = comment.get(1..)?;
    let start = 1 + text.len() - text.trim_ascii_start().len();
    let key = comment.get(start..start + KEYWORD.len())?;
    if !key.eq_ignore_ascii_case(KEYWORD) {
        return None;
    }
    let expected = "Expected 'allow(CODE, ...)' after 'camfort:'";
    let Ok(rest) = std::str::from_utf8(&comment[start + KEYWORD.len()..]) else { return Some(Err(expected)) };
    let rest_offset = start + KEYWORD.len();
    let directive = rest.trim_start();
    let is_allow = directive.get(..5).is_some_and(|word| word.eq_ignore_ascii_case("allow"));
    let rule_list = is_allow
        .then(|| directive[5..].trim_start().strip_prefix('(')?.split_once(')').map(|(contents, _)| contents))
        .flatten();
    let Some(rule_list) = rule_list else { return Some(Err(expected)) };
    // Both are parts of `rest`, so their distance is an offset in it.
    let mut offset = rest_offset + (rule_list.as_ptr() as usize - rest.as_ptr() as usize);
    let mut names = Vec::new();
    for field in rule_list.split(',') {
        let name = field.trim();
        if name.is_empty() {
            return Some(Err(expected));
        }
        names.push((offset + field.len() - field.trim_start().len(), name));
        offset += field.len() + 1;
    }
    Some(Ok(names))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_of_rules_are_found_with_their_places() {
        assert_eq!(allowed_rule_names(b"! camfort: allow(S011)"), Some(Ok(vec![(17, "S011")])));
        assert_eq!(
            allowed_rule_names(b"c CAMFORT:Allow ( s011 , region-differs ) because"),
            Some(Ok(vec![(18, "s011"), (25, "region-differs")]))
        );
        assert_eq!(allowed_rule_names(b"! see camfort: allow(S011)"), None);
        assert_eq!(allowed_rule_names(b"!"), None);
        for comment in [
            "! camfort: allow",
            "! camfort: allow()",
            "! camfort: allow(S011",
            "! camfort: deny(S011)",
            "! camfort: allow(S011,)",
        ] {
            assert!(matches!(allowed_rule_names(comment.as_bytes()), Some(Err(_))), "{comment}");
        }
    }
}
