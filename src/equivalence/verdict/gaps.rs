//! Explains why the runs did not test a changed statement, and what would test it.

use camfort_interpreter::program::{Entity, File, ProgramUnit, Site};
use camfort_project::workspace::Side::{self, New};
use camfort_source::{Span, contains_word};
use camfort_syntax::{StatementId, StatementKind};

use crate::cause::Cause;
use crate::changes::directives::Exercise;
use crate::coverage::goal::{Gap, Goal};
use crate::evidence::blame::excerpt;
use crate::obstacle::Obstacle;
use crate::runs::Runner;
use crate::wording::location;

/// Returns the advice for a gap that other inputs may close. `case` is a clause.
fn other_inputs(case: &str) -> String {
    format!(
        "under `[guard] assume` in camfort.toml, describe inputs for which {case}; or test the edit in another way, \
         and then accept it with --write-baseline"
    )
}

/// Returns the obstacle for a gap of a statement of `side`.
pub(crate) fn gap_obstacle(runner: &Runner<'_>, (side, site): (Side, Site), gap: Gap) -> Obstacle {
    let file = runner.program(side).file(site.file).unwrap_or(runner.variant.units[side].file);
    let goal = runner.coverage[side].goals.get(&site);
    let quote = |span: Span| format!("`{}`", file.tree.excerpt(site.statement, span));
    let unreached =
        |cause: Cause, reason: String, case: &str| Obstacle::new(cause, reason).with_help(other_inputs(case));
    let optional_argument = |id| {
        let unit = runner.variant.unit_at(side, site)?;
        newly_optional_argument([runner.variant.counterpart(side, unit)?, unit], id)
    };
    let lead = goal.and_then(|goal| Some(goal.lead.as_ref()?.obstacle)).filter(|&id| id != site.statement);
    let obstacle = match gap {
        Gap::NeverRan => match lead {
            Some(id)
                if side == New
                    && let Some(name) = optional_argument(id) =>
            {
                let reason =
                    format!("the edit runs only in new kinds of call, which the optional argument '{name}' allows");
                let help = "the old version has no such calls to compare with: check the edit by reading, and then \
                            accept it with --write-baseline";
                Obstacle::new(Cause::NewKindOfCall, reason).with_help(help)
            }
            Some(id) => {
                let test = excerpt(file, id);
                let variable = goal.and_then(|goal| goal.lead.as_ref()?.variable.as_ref());
                let cause = variable.map_or_default(|name| format!(", as it depends on the invented '{name}'"));
                let reason = format!("no run got past `{test}` to a changed statement{cause}");
                let case = format!("`{test}` goes the other way, to the marked statement");
                unreached(Cause::UnreachedStatement, reason, &case)
            }
            None => {
                let reason = "no run reached a changed statement".to_owned();
                Obstacle {
                    is_unexplained: true,
                    ..unreached(Cause::UnreachedStatement, reason, "the marked statement runs")
                }
            }
        },
        Gap::Unexercised(Exercise::Directive(id)) => {
            let directive = &file.parallel_code().directives.all[id];
            let is_loop = directive.leaves.iter().any(|leaf| leaf.governs_loop());
            let (name, count) = (directive.name().to_uppercase(), if is_loop { " with two iterations" } else { "" });
            let reason = format!("no run executed the directive {name}{count}");
            unreached(Cause::UnreachedStatement, reason, "the directive takes effect")
        }
        Gap::Unexercised(Exercise::Iterations | Exercise::HostUse) => {
            let reason = "no run executed a statement in two iterations of its parallel loop".to_owned();
            unreached(Cause::UnreachedStatement, reason, "the marked statement runs in several iterations")
        }
        Gap::NeverWas(None, outcome) => {
            let reason = format!("the condition of a changed statement was never {outcome}");
            unreached(Cause::UntestedCondition, reason, &format!("the condition is {outcome}"))
        }
        Gap::NeverWas(Some(clause), outcome) => {
            let reason = format!("the changed condition {} was never {outcome}", quote(clause));
            unreached(Cause::UntestedCondition, reason, &format!("{} is {outcome}", quote(clause)))
        }
        Gap::NoInfluence(operand) => no_influence((file, side, site), goal, operand.map(quote)),
        Gap::Degenerate(operand, is_sign) => {
            let property = if is_sign { "sign" } else { "value" };
            let reason =
                format!("{} had the same {property} in every run, so a mistake need not have shown", quote(operand));
            unreached(Cause::NoEffect, reason, &format!("{} has another {property}", quote(operand)))
        }
        Gap::Tie(test) => Obstacle::new(
            Cause::UntestedCondition,
            format!("{} has changed for the case that both sides are equal, and no run showed the effect", quote(test)),
        ),
        Gap::DynamicType => Obstacle::new(
            Cause::NotModelled,
            "a changed SELECT TYPE branch needs objects of extended types, which no run has",
        ),
        Gap::OtherValues => Obstacle::new(
            Cause::HiddenDifference,
            "a statement computes other values than before, and no run showed their effect",
        ),
    };
    obstacle.at(side, site)
}

/// Returns an argument that a statement of the new version names, and that is optional only in that version. Only new
/// kinds of call can reach the code that depends on it.
pub(crate) fn newly_optional_argument<'p>([old, new]: [ProgramUnit<'p>; 2], id: StatementId) -> Option<&'p str> {
    let is_new = |dummy: &Entity<'_>| {
        dummy.symbol().is_optional && old.declared(dummy.name()).is_none_or(|old_dummy| !old_dummy.symbol().is_optional)
    };
    let mut names = new.dummies().into_iter().flatten().filter(is_new).map(Entity::name);
    names.find(|name| contains_word(new.file.source_text(id), name.as_bytes()))
}

/// Explains why a statement, or a quoted operand of it, has had no effect.
fn no_influence((file, side, site): (&File, Side, Site), goal: Option<&Goal>, operand: Option<String>) -> Obstacle {
    let subject = operand.as_deref().unwrap_or("a changed statement");
    let reason = format!("{subject} had no effect on an output in any run, so a mistake there would not have shown");
    if let Some(&reader) = goal.and_then(|goal| goal.untested_readers.iter().find(|&&reader| reader != site.statement))
    {
        let text = excerpt(file, reader);
        let line = location(file, reader).start.line;
        let version = side.name();
        let value =
            operand.map_or("the value of a changed statement".to_owned(), |operand| format!("the value of {operand}"));
        let reason =
            format!("no run used {value}: `{text}`, in line {line} of the {version} version, never ran with it");
        return Obstacle::new(Cause::NoEffect, reason)
            .with_help(other_inputs(&format!("both the marked statement and line {line} run")));
    }
    let kind = &file.tree.statements[site.statement].kind;
    let cause = match (kind.executed_statement(), operand) {
        (StatementKind::Assignment { .. }, None) => {
            "its value was overwritten, was already there, or was only compared with a limit"
        }
        (StatementKind::Call { .. }, _) => "it did not affect any output of the called procedure",
        _ if file.extent(site.statement).end() > &site.statement => {
            "the statements that it controls had no lasting effect"
        }
        _ => "it was overwritten, multiplied by 0 or outweighed in a MIN, a MAX or a test",
    };
    let help = "check by reading that the marked edit, and any listed lines, keep the results; then accept the change \
                with --write-baseline";
    Obstacle::new(Cause::NoEffect, format!("{reason}: perhaps {cause}")).with_help(help)
}
