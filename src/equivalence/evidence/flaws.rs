//! Reports the races, stale reads and missing waits that only the new version has.

use camfort_diagnostics::{Finding, Location};
use camfort_interpreter::Execution;
use camfort_interpreter::parallel::{DirectivePlace, Flaw, FlawKind};
use camfort_interpreter::program::Program;
use camfort_interpreter::program::directives::RoundedReduction;
use camfort_project::workspace::Side::{New, Old};
use rustc_hash::FxHashSet;

use crate::cause::Cause;
use crate::changes::variant::Variant;
use crate::obstacle::Obstacle;
use crate::rules;
use crate::runs::Runner;
use crate::wording::{heading, location, spelling};

/// Returns a finding for each new flaw that is certain, and the obstacle for the first other one.
pub(crate) fn new_flaws(runner: &Runner<'_>, runs: &[Execution; 2]) -> (Vec<Finding>, Option<Obstacle>) {
    let variant = &runner.variant;
    let [old, new] = runs.each_ref().map(|run| &run.parallel);
    let is_known = |flaw: &&Flaw| {
        let is_alike = |known: &&Flaw| {
            let names = || variant.with_other_names(Old, FxHashSet::from_iter([known.subject.clone()]));
            known.kind == flaw.kind
                && (known.doubt.is_none() || flaw.doubt.is_some())
                && names().contains(&flaw.subject)
        };
        let is_repetition = |other: &&Flaw| (other.kind, &other.subject) == (flaw.kind, &flaw.subject);
        let alike = Vec::from_iter(old.flaws.iter().filter(is_alike));
        let old_site = flaw.uses.last().and_then(|&(site, _)| variant.matching_statement(New, site));
        let is_at_site =
            |known: &&Flaw| known.uses.last().map(|(site, _)| *site) == old_site.map(|(unit, id)| unit.file.site(id));
        // An edited statement has no match, so its flaw is new only if there are more of them.
        directive_count(alike.iter().copied()) >= directive_count(new.flaws.iter().filter(is_repetition))
            || alike.iter().any(is_at_site)
    };
    let is_outdone = |flaw: &&Flaw| {
        let is_certain = |other: &Flaw| other.doubt.is_none() && other.kind != FlawKind::Rounding;
        !is_certain(flaw) && new.flaws.iter().any(|other| other.subject == flaw.subject && is_certain(other))
    };
    let forced = runs[New].is_forced.then_some("only in a run that forced its branches");
    let (mut findings, mut obstacle) = (Vec::new(), None);
    for flaw in new.flaws.iter().filter(|flaw| !is_known(flaw) && !is_outdone(flaw)) {
        let other_build = || variant.lacks_directives().then_some("only without the macro of its other directives");
        match flaw.doubt.or(forced).or_else(other_build).filter(|_| flaw.kind != FlawKind::Rounding) {
            None => findings.push(report(variant, flaw)),
            Some(_) if runner.refutes(flaw) => {}
            Some(doubt) => obstacle = obstacle.or_else(|| Some(doubtful_report(variant, flaw, doubt))),
        }
    }

    let lost_side = || {
        let name = old.left_on_device.intersection(&new.left_on_host).next()?;
        let reason = format!("the new values of '{name}' are now only on the host, and a later kernel may need them");
        Some(Obstacle::new(Cause::RemovedSafeguard, reason))
    };
    (findings, obstacle.or_else(lost_side))
}

/// Returns the finding for a reduction of reals that no run has executed.
pub(crate) fn rounded_reduction(variant: &Variant<'_>, reduction: &RoundedReduction) -> Finding {
    let flaw = Flaw {
        kind: FlawKind::Rounding,
        subject: reduction.name.clone(),
        uses: Vec::new(),
        directive: Some((variant.units[New].file.id, reduction.clause)),
        remedy: "accept rounding with --same-results=algebraic".to_owned(),
        doubt: None,
    };
    report(variant, &flaw)
}

fn doubtful_report(variant: &Variant<'_>, flaw: &Flaw, doubt: &str) -> Obstacle {
    let reason = format!("the runs show {}, but {doubt}", flaw.description());
    let obstacle = Obstacle::new(Cause::Hazard, reason).with_help(&flaw.remedy);
    Obstacle { difference: Some(Box::new(report(variant, flaw))), ..obstacle }
}

fn directive_count<'f>(flaws: impl Iterator<Item = &'f Flaw>) -> usize {
    FxHashSet::from_iter(flaws.map(|flaw| flaw.directive)).len()
}

/// Returns the location of a directive or a clause.
pub(crate) fn directive_location(program: &Program<'_>, (file, span): DirectivePlace) -> Option<Location> {
    Some(Location::from_span(&program.file(file)?.tree.source.texts, span))
}

fn report(variant: &Variant<'_>, flaw: &Flaw) -> Finding {
    let (program, unit) = (&variant.pair.programs[New], variant.units[New]);
    let rule = if flaw.kind == FlawKind::Rounding { &rules::ROUNDING_DIFFERS } else { &rules::RESULTS_DIFFER };
    let mut finding = Finding::new(rule, heading(unit), format!("'{}' now has {}", spelling(unit), flaw.description()));
    finding.add_subject(&flaw.subject);

    let mut marks = Vec::from_iter(
        flaw.uses
            .iter()
            .filter_map(|(site, label)| Some((location(program.file(site.file)?, site.statement), label.clone()))),
    );
    if let [(first, earlier), (second, later)] = &marks[..]
        && first == second
    {
        marks = vec![(first.clone(), format!("{earlier}, and {later}"))];
    }
    let directive = flaw.directive.and_then(|place| directive_location(program, place));
    marks.extend(directive.map(|location| (location, String::new())));
    if let Some((location, label)) = marks.pop() {
        finding.location = location.clone();
        finding.blame(location, label);
    }
    marks.into_iter().for_each(|(location, label)| finding.cite(location, label));
    finding.set_help(&flaw.remedy);
    finding
}
