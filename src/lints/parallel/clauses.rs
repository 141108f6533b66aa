//! Suggests corrections to the clauses of a directive.

use std::fmt;

use camfort_diagnostics::{Finding, Severity, Suggestion};
use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::directives::{Clause, ParsedDirective};

use super::effects::NestEffects;
use super::file::ParallelFile;
use super::nest::ParallelConstruct;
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

/// The advice to give a variable a new clause in the construct with the index `construct`.
pub(super) struct ClauseAdvice {
    pub construct: usize,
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
/// Separate replacements would overlap, and a merged finding would fix only its first variable.
pub(super) fn with_replacements(effects: &NestEffects<'_, '_, '_>, advised: Vec<AdvisedFinding>) -> Vec<Finding> {
    let (nest, file) = (effects.nest, effects.nest.file);
    let (mut findings, mut edits) = (Vec::new(), Vec::<DirectiveEdit<'_, '_>>::new());
    for AdvisedFinding { mut finding, advice } in advised {
        if let Some(advice) = advice {
            let construct = &nest.constructs[advice.construct];
            finding.help(help(file, construct, &advice));
            if let Some(edit) = DirectiveEdit::new(file, construct, &advice, &finding) {
                finding.suggestions = vec![edit.suggestion(file)];
                match ClauseChange::new(effects, &advice).obstacle() {
                    Some(obstacle) => finding.withhold_replacement(&obstacle),
                    None => {
                        let position = edits.iter().position(|other| other.key == edit.key).unwrap_or(edits.len());
                        edits.extend((position == edits.len()).then_some(edit));
                        edits[position].members.push((findings.len(), advice));
                    }
                }
            }
        }
        findings.push(finding);
    }
    for edit in edits {
        let suggestion = edit.suggestion(file);
        edit.members.iter().for_each(|&(index, _)| findings[index].suggestions = vec![suggestion.clone()]);
    }
    findings
}

fn help(file: &ParallelFile<'_>, construct: &ParallelConstruct<'_>, advice: &ClauseAdvice) -> String {
    let (name, new) = (&advice.name, advice.clause.text(file, construct, &advice.name));
    let place = if construct.directive.is_some() { "directive" } else { "DO statement" };
    if is_moved(construct, advice.symbol) {
        format!("remove '{name}' from its clause, and add '{new}' to the {place}")
    } else {
        format!("add '{new}' to the {place}")
    }
}

/// Tests whether a variable has to leave a clause that lists it. A data clause of OpenACC stays.
pub(super) fn is_moved(construct: &ParallelConstruct<'_>, symbol: SymbolId) -> bool {
    let is_data_clause = |list: &Clause| matches!(list.name, "copy" | "copyout" | "create" | "present");
    construct.listed(symbol).is_some_and(|listed| !listed.list.is_some_and(is_data_clause))
}

/// A change of one part of a directive, for any number of variables.
struct DirectiveEdit<'c, 'f> {
    construct: &'c ParallelConstruct<'f>,
    /// The replaced text, and the rule and severity of the findings.
    key: (Span, &'static str, Severity),
    /// The clause that the variables leave, or `None` if the new clauses are appended.
    old: Option<&'f Clause>,
    /// The advice for each variable, with the index of its finding.
    members: Vec<(usize, ClauseAdvice)>,
}

impl<'c, 'f> DirectiveEdit<'c, 'f> {
    /// Creates an edit without variables. Returns `None` if the text comes from a macro, covers several lines, or names
    /// the variable only through its common block or a DO CONCURRENT locality.
    fn new(
        file: &ParallelFile<'_>,
        construct: &'c ParallelConstruct<'f>,
        advice: &ClauseAdvice,
        finding: &Finding,
    ) -> Option<Self> {
        let old = match construct.listed(advice.symbol).filter(|_| is_moved(construct, advice.symbol)) {
            Some(listed) => Some(listed.list.filter(|list| list.blocks.is_empty())?),
            None => None,
        };
        let span = old.map_or(Span::new(construct.span.end, construct.span.end), |old| old.span);
        let is_from_macro = match construct.directive {
            Some(directive) => directive.is_from_macro,
            None => file.tree.is_from_macro(construct.statements.start),
        };
        let key = (span, finding.rule.code, finding.severity);
        (!is_from_macro && !file.text(span).contains(['\n', '\r'])).then(|| DirectiveEdit {
            construct,
            key,
            old,
            members: Vec::new(),
        })
    }

    fn suggestion(&self, file: &ParallelFile<'_>) -> Suggestion {
        let advice = || self.members.iter().map(|(_, advice)| advice);
        let mut clauses: Vec<String> = match self.old {
            Some(old) => self.remainder(file, old).into_iter().collect(),
            None => vec![String::new()],
        };
        for (position, first) in advice().enumerate() {
            if advice().take(position).all(|earlier| earlier.clause != first.clause) {
                let names: Vec<&str> =
                    advice().filter(|one| one.clause == first.clause).map(|one| &*one.name).collect();
                clauses.push(first.clause.text(file, self.construct, names.join(", ")));
            }
        }
        Suggestion { location: file.location(self.key.0), replacement: clauses.join(" ") }
    }

    /// Returns the old clause without the variables that leave it, or `None` if none stays.
    fn remainder(&self, file: &ParallelFile<'_>, old: &Clause) -> Option<String> {
        let leaving = self.members.iter().filter_map(|(_, advice)| self.construct.listed(advice.symbol));
        let leaving: Vec<u32> = leaving.map(|listed| listed.span.start).collect();
        let staying = old.items.iter().filter(|item| !leaving.contains(&item.span.start));
        let staying: Vec<String> = staying.map(|item| file.text(item.span)).collect();
        let opening = file.text(Span::new(old.span.start, old.items.first()?.span.start));
        (!staying.is_empty()).then(|| format!("{opening}{})", staying.join(", ")))
    }
}

/// Suggests the removal of a clause, unless that would leave a stray comma or an empty continuation line.
pub(super) fn suggest_removal(file: &ParallelFile<'_>, finding: &mut Finding, from: &ParsedDirective, clause: &Clause) {
    let [line] = from.lines[..] else { return };
    let before = file.text(Span::new(line.start, clause.span.start));
    let after = file.text(Span::new(clause.span.end, line.end));
    if !(from.is_from_macro || before.trim_end().ends_with(',') || after.trim_start().starts_with(',')) {
        finding.suggestions = vec![Suggestion { location: file.location(clause.span), replacement: String::new() }];
    }
}
