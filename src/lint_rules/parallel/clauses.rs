//! Suggests corrections to the clauses of a directive.

use std::collections::BTreeMap;
use std::fmt;

use camfort_diagnostics::{Finding, Suggestion};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::directives::{Clause, ParsedDirective};

use super::effects::NestEffects;
use super::file::ParallelFile;
use super::nest::{ParallelConstruct, SharingClause};
use super::preconditions::ClauseChange;

/// A clause that would remove a fault.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NewClause {
    Shared,
    Private,
    FirstPrivate,
    LastPrivate,
    /// A reduction with this operator.
    Reduction(&'static str),
}

impl NewClause {
    /// Returns the clause for a list of names, in the syntax and the letter case of a construct.
    fn text(self, file: &ParallelFile<'_>, construct: &ParallelConstruct<'_>, names: impl fmt::Display) -> String {
        let is_directive = construct.directive.is_some();
        let opening = match self {
            NewClause::Shared => "shared(".to_owned(),
            NewClause::Private => if is_directive { "private(" } else { "local(" }.to_owned(),
            NewClause::FirstPrivate => if is_directive { "firstprivate(" } else { "local_init(" }.to_owned(),
            NewClause::LastPrivate => "lastprivate(".to_owned(),
            NewClause::Reduction(operator) if is_directive => format!("reduction({operator}:"),
            NewClause::Reduction(operator) => format!("reduce({operator}:"),
        };
        let is_upper_case = is_directive && file.text(construct.span).starts_with(char::is_uppercase);
        format!("{}{names})", if is_upper_case { opening.to_uppercase() } else { opening })
    }
}

/// The advice to give a variable a new clause in the construct with the index `construct_index`.
pub(super) struct ClauseAdvice {
    pub construct_index: usize,
    pub symbol: SymbolId,
    /// The name of the variable, in the letter case of the source.
    pub name: String,
    pub clause: NewClause,
}

/// A finding, and the clause that would remove it. The clause becomes a replacement in [`with_replacements`], when all
/// findings on its construct are known.
pub(super) struct AdvisedFinding {
    pub finding: Finding,
    pub advice: Option<ClauseAdvice>,
}

impl From<Finding> for AdvisedFinding {
    fn from(finding: Finding) -> Self {
        AdvisedFinding { finding, advice: None }
    }
}

/// Adds the advice to each finding, with a replacement if its preconditions hold.
///
/// Findings of one rule and severity that change the same text share one replacement, which covers all their variables.
/// Separate replacements would overlap, and a merged finding would fix only its first variable. They also share one
/// `help:` line, which includes the variables whose replacement is withheld.
pub(super) fn with_replacements(
    effects: &NestEffects<'_, '_, '_>,
    advised_findings: Vec<AdvisedFinding>,
) -> Vec<Finding> {
    let (nest, file) = (effects.nest, effects.nest.file);
    let (mut findings, mut groups) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
    for AdvisedFinding { finding, advice } in advised_findings {
        if let Some(advice) = advice {
            let start =
                DirectiveEdit::new(file, &nest.constructs[advice.construct_index], &advice).map(|edit| edit.span.start);
            let key = (advice.construct_index, start, finding.rule, finding.severity);
            groups.entry(key).or_default().push((findings.len(), advice));
        }
        findings.push(finding);
    }
    for ((construct, ..), members) in groups {
        let construct = &nest.constructs[construct];
        let group_advice: Vec<&ClauseAdvice> = members.iter().map(|(_, advice)| advice).collect();
        let obstacles: Vec<_> =
            group_advice.iter().map(|advice| ClauseChange::new(effects, advice).obstacle()).collect();
        let verdicts = group_advice.iter().zip(&obstacles);
        let safe_advice: Vec<_> =
            verdicts.filter_map(|(&advice, obstacle)| obstacle.is_none().then_some(advice)).collect();
        let suggestion =
            DirectiveEdit::new(file, construct, group_advice[0]).map(|edit| edit.suggestion(file, &safe_advice));
        let help = help(file, construct, &group_advice);
        for (&(index, _), obstacle) in members.iter().zip(obstacles) {
            let finding = &mut findings[index];
            finding.set_help(&help);
            finding.suggestions = Vec::from_iter(suggestion.clone());
            if suggestion.is_none() {
                finding.withheld_replacement = Some(file.location(construct.span));
            } else if let Some(obstacle) = obstacle {
                finding.withhold_replacement(&obstacle);
            }
        }
    }
    findings
}

fn help(file: &ParallelFile<'_>, construct: &ParallelConstruct<'_>, advice: &[&ClauseAdvice]) -> String {
    let target = if construct.directive.is_some() { "directive" } else { "DO statement" };
    let addition = format!("add '{}' to the {target}", new_clauses(file, construct, advice));
    let moved_names = advice.iter().filter(|advice| clause_to_leave(construct, advice.symbol).is_some());
    let moved_names: Vec<&str> = moved_names.map(|advice| &*advice.name).collect();
    match moved_names[..] {
        [] => addition,
        [name] => format!("remove '{name}' from its clause, and {addition}"),
        _ => format!("remove '{}' from their clause, and {addition}", moved_names.join("', '")),
    }
}

/// Returns the advised clauses, with the variables that need the same clause in one list.
fn new_clauses(file: &ParallelFile<'_>, construct: &ParallelConstruct<'_>, advice: &[&ClauseAdvice]) -> String {
    let mut clauses = Vec::new();
    for (position, first) in advice.iter().enumerate() {
        if advice[..position].iter().all(|earlier_advice| earlier_advice.clause != first.clause) {
            let names: Vec<&str> =
                advice.iter().filter(|advice| advice.clause == first.clause).map(|advice| &*advice.name).collect();
            clauses.push(first.clause.text(file, construct, names.join(", ")));
        }
    }
    clauses.join(" ")
}

/// Returns the clause that lists a variable, if the variable has to leave it. A data clause of OpenACC stays.
pub(super) fn clause_to_leave<'f>(construct: &ParallelConstruct<'f>, symbol: SymbolId) -> Option<SharingClause<'f>> {
    let is_data_clause = |clause: &Clause| matches!(clause.name, "copy" | "copyout" | "create" | "present");
    construct.listed_sharing(symbol).filter(|attribute| !attribute.listing_clause.is_some_and(is_data_clause))
}

/// A change of one part of a directive, for any number of variables.
struct DirectiveEdit<'c, 'f> {
    construct: &'c ParallelConstruct<'f>,
    /// The replaced text.
    span: Span,
    /// The clause that the variables leave, or `None` if the new clauses are appended.
    old_clause: Option<&'f Clause>,
}

impl<'c, 'f> DirectiveEdit<'c, 'f> {
    /// Creates the edit for some advice. Returns `None` if the text comes from a macro, covers several lines, or names
    /// the variable only through its common block or a DO CONCURRENT locality.
    fn new(file: &ParallelFile<'_>, construct: &'c ParallelConstruct<'f>, advice: &ClauseAdvice) -> Option<Self> {
        let old = match clause_to_leave(construct, advice.symbol) {
            Some(attribute) => Some(attribute.listing_clause.filter(|clause| clause.common_blocks.is_empty())?),
            None => None,
        };
        let span = old.map_or(Span::new(construct.span.end, construct.span.end), |old| old.span);
        let is_from_macro = match construct.directive {
            Some(directive) => directive.is_from_macro,
            None => file.tree.is_from_macro(construct.statements.start),
        };
        let is_editable = !is_from_macro && !file.text(span).contains(['\n', '\r']);
        is_editable.then_some(DirectiveEdit { construct, span, old_clause: old })
    }

    fn suggestion(&self, file: &ParallelFile<'_>, advice: &[&ClauseAdvice]) -> Suggestion {
        let remainder = self.old_clause.map_or(Some(String::new()), |old| self.remaining_clause(file, old, advice));
        let clauses: Vec<String> = remainder.into_iter().chain([new_clauses(file, self.construct, advice)]).collect();
        Suggestion { location: file.location(self.span), replacement: clauses.join(" ") }
    }

    /// Returns the old clause without the variables that leave it, or `None` if none stays.
    fn remaining_clause(&self, file: &ParallelFile<'_>, old: &Clause, advice: &[&ClauseAdvice]) -> Option<String> {
        let removed_attributes = advice.iter().filter_map(|advice| self.construct.listed_sharing(advice.symbol));
        let removed_starts: Vec<u32> = removed_attributes.map(|attribute| attribute.span.start).collect();
        let remaining_items = old.items.iter().filter(|item| !removed_starts.contains(&item.span.start));
        let remaining_items: Vec<String> = remaining_items.map(|item| file.text(item.span)).collect();
        let opening = file.text(Span::new(old.span.start, old.items.first()?.span.start));
        (!remaining_items.is_empty()).then(|| format!("{opening}{})", remaining_items.join(", ")))
    }
}

/// Suggests the removal of a clause, unless that would leave a stray comma or an empty continuation line.
pub(super) fn suggest_removal(
    file: &ParallelFile<'_>,
    finding: &mut Finding,
    directive: &ParsedDirective,
    clause: &Clause,
) {
    let [line] = directive.lines[..] else { return };
    let prefix = file.text(Span::new(line.start, clause.span.start));
    let suffix = file.text(Span::new(clause.span.end, line.end));
    if !(directive.is_from_macro || prefix.trim_end().ends_with(',') || suffix.trim_start().starts_with(',')) {
        finding.suggestions = vec![Suggestion { location: file.location(clause.span), replacement: String::new() }];
    }
}
