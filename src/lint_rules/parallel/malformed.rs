//! P007: directives that do not parse, and clauses that name undeclared variables.

use camfort_diagnostics::Finding;
use camfort_source::Span;
use camfort_syntax::directives::{DirectiveApi, DirectiveFault, ParsedDirective, clause_names, directive_names};

use super::file::ParallelFile;
use super::reasons::ParallelReason;
use super::rules::MALFORMED_DIRECTIVE;

pub(super) fn findings(file: &ParallelFile<'_>, is_selected: &dyn Fn(Option<DirectiveApi>) -> bool) -> Vec<Finding> {
    let mut findings = Vec::new();
    // The template may supply any part of a directive.
    if file.tree.source.is_fypp {
        return findings;
    }
    for directive in file.directives.all.iter().filter(|directive| is_selected(Some(directive.api))) {
        match &directive.fault {
            Some(fault) => findings.push(fault_finding(file, directive, fault)),
            None if file.tree.source.missing_includes.is_empty() => {
                findings.extend(undeclared_findings(file, directive))
            }
            None => {}
        }
    }
    findings
}

fn fault_finding(file: &ParallelFile<'_>, directive: &ParsedDirective, fault: &DirectiveFault) -> Finding {
    let (noun, word, valid_names) = match fault {
        DirectiveFault::UnknownName(word) => {
            ("directive", word, directive_names(directive.api).iter().map(|leaf| leaf.name()).collect())
        }
        DirectiveFault::UnknownClause(word, _) => ("clause", word, clause_names(directive.api)),
        DirectiveFault::Syntax(reason) => {
            let mut finding = Finding::new(&MALFORMED_DIRECTIVE, file.location(directive.span), reason);
            let next = file.tree.statements.get(directive.next_statement).map_or(u32::MAX, |next| next.span.start);
            let previous =
                directive.next_statement.index().checked_sub(1).and_then(|index| file.tree.statements.raw.get(index));
            let gap = previous.map_or(0, |previous| previous.span.end)..next;
            if file.tree.source.inactive_spans.iter().any(|branch| gap.contains(&branch.start)) {
                finding.lower_severity(ParallelReason::InactiveBranch);
            }
            return finding;
        }
    };
    let mut finding =
        Finding::new(&MALFORMED_DIRECTIVE, file.location(directive.span), format!("Unknown {noun} '{word}'"));
    if let DirectiveFault::UnknownClause(_, span) = fault {
        finding.blame(file.location(*span), "not a clause of the standard");
    }
    finding.add_subject(word);
    if let Some(near_match) =
        valid_names.into_iter().find(|name| name.len() > 4 && strsim::osa_distance(name, word) == 1)
    {
        finding.lower_severity(ParallelReason::Misspelling);
        finding.set_help(format!("write '{near_match}'"));
    } else {
        finding.lower_severity(ParallelReason::Extension);
    }
    finding
}

fn undeclared_findings(file: &ParallelFile<'_>, directive: &ParsedDirective) -> Vec<Finding> {
    let (names, mut findings) = (&file.directives.names, Vec::new());
    // A directive between two units has no scope.
    if file.tree.units.iter().any(|unit| unit.opening == Some(directive.next_statement))
        || directive.next_statement >= file.tree.statements.next_idx()
    {
        return findings;
    }
    for clause in directive.clauses.iter().filter(|clause| clause.lists_variables) {
        for name in clause.references().map(|reference| reference.parts[0].name) {
            let text = names.text(name.name);
            if file.resolved.is_undeclared(directive.next_statement, name.name, names)
                && !file.is_in_inactive_text(text, Span::new(0, u32::MAX))
            {
                let message = format!("'{text}' in the {} clause is not declared", clause.name.to_uppercase());
                let mut finding = Finding::new(&MALFORMED_DIRECTIVE, file.location(directive.span), message);
                finding.add_subject(text);
                finding.blame(file.location(name.span), "no declaration is visible here");
                finding.set_help(format!("remove '{text}' from the clause"));
                findings.push(finding);
            }
        }
    }
    findings
}
