//! The evidence that one changed statement has been tested.
//!
//! A statement has one *check* for itself, and one for each case of each changed operand. A check passes once its
//! target has had an [effect](super::effects) in enough runs.

use std::ops::AddAssign;

use camfort_interpreter::inputs::{Comparisons, InputId, Reals, Scenario};
use camfort_interpreter::probe::{Evaluation, ExpressionId, OperandRole};
use camfort_interpreter::program::{File, Site};
use camfort_interpreter::trace::Effect;
use camfort_interpreter::{Execution, Label};
use camfort_source::Span;
use camfort_syntax::*;

use super::effects::{Effects, RunEffects};
use super::overwrites::{Overwrites, is_assignment};
use crate::changes::directives::Exercise;
use crate::changes::operands::ChangedOperand;
use crate::changes::statements::ChangedStatement;
use crate::changes::structure::is_jump;

/// The weight of the evidence with which a check passes.
const ENOUGH: u32 = Weight::Full as u32;

/// The weights of one run with an effect. They depend on the chance that a mistake would have been missed in that run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Weight {
    /// A real has only decided a comparison or a truncation.
    Slight = 1,
    /// The value was discrete or the inputs had ties, so that a wrong value may have equalled the right one.
    Half = 4,
    /// Every other value would have shown too.
    Full = 8,
}

/// The sum of the weights of the runs, for each place in which a mistake can show.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Score {
    pub(crate) outputs: u32,
    pub(crate) digest: u32,
    pub(crate) comparisons: u32,
}

impl AddAssign for Score {
    fn add_assign(&mut self, other: Score) {
        self.outputs += other.outputs;
        self.digest += other.digest;
        self.comparisons += other.comparisons;
    }
}

/// The reasons why a changed statement does not count yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Gap {
    NeverRan,
    /// The statement's condition, or this clause of it, never had this value.
    NeverWas(Option<Span>, bool),
    /// The statement, or this operand of it, has had no effect.
    NoInfluence(Option<Span>),
    /// This operand had one value, or one sign if the flag is set.
    Degenerate(Span, bool),
    /// This comparison has another outcome than before if its operands are equal.
    Tie(Span),
    /// The statement selects a branch by the dynamic type, and every invented object has its declared type.
    DynamicType,
    /// The statement computes other values than before, and no other change can make up for that.
    OtherValues,
    /// No run has done this for the directives.
    Unexercised(Exercise),
}

/// The part of a statement that a check concerns.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Target {
    /// The whole statement. It counts only in a run in which the given statement acted too.
    Statement(Option<StatementId>),
    /// An operand in one of its cases.
    Operand(ChangedOperand, bool),
}

#[derive(Debug)]
pub(crate) struct Check {
    pub(crate) target: Target,
    pub(crate) score: Score,
    has_occurred: bool,
    /// Whether the operand is a clause that has depended on more than constants, or a sign or a subscript that some
    /// input may change.
    is_variable: bool,
    /// The least and the greatest value of a subscript.
    range: Option<[i64; 2]>,
}

impl Check {
    pub(crate) fn new(target: Target) -> Self {
        Check { target, score: Score::default(), has_occurred: false, is_variable: false, range: None }
    }

    /// Returns whether a run executed the target, given its statement.
    pub(crate) fn occurs_in(&self, run: &Execution, site: Site) -> bool {
        match self.target {
            Target::Statement(companion) => {
                has_acted(run, site) && companion.is_none_or(|statement| has_acted(run, Site { statement, ..site }))
            }
            Target::Operand(operand, case) => {
                run.operands.get(&operand.id).is_some_and(|evaluation| evaluation.cases.outcomes[usize::from(case)])
            }
        }
    }

    pub(crate) fn role(&self) -> Option<OperandRole> {
        if let Target::Operand(operand, _) = self.target { Some(operand.probe.role) } else { None }
    }

    /// Records the values that the operand has had in a run.
    fn observe(&mut self, run: &Execution) {
        let Target::Operand(operand, _) = self.target else { return };
        let Some(Evaluation { cases, range, .. }) = run.operands.get(&operand.id) else { return };
        let has_reals = || !run.traces.repairs(cases.trace).is_empty();
        self.is_variable = self.is_variable
            || cases.is_variable()
                && (operand.probe.role != OperandRole::Rounded || cases.boundary.is_some() || has_reals());
        self.range =
            self.range.iter().chain(range).copied().reduce(|one, other| [one[0].min(other[0]), one[1].max(other[1])]);
    }

    fn clause(&self) -> Option<(ChangedOperand, bool)> {
        let Target::Operand(operand, case) = self.target else { return None };
        (operand.probe.role == OperandRole::Clause).then_some((operand, case))
    }
}

/// Returns whether a statement ran, and its action too if it has a condition.
fn has_acted(run: &Execution, site: Site) -> bool {
    run.executed.contains_key(&site) && run.decisions.get(&site).is_none_or(|decision| decision.outcomes[1])
}

/// A run of one version in which the versions agree, with the file of a goal.
#[derive(Clone, Copy)]
pub(super) struct RunEvidence<'e> {
    pub(super) run: &'e Execution,
    pub(super) scenario: &'e Scenario,
    pub(super) effects: &'e RunEffects,
    pub(super) overwrites: &'e Overwrites,
    pub(super) file: &'e File,
}

impl RunEvidence<'_> {
    fn weight(&self, effect: Effect) -> u32 {
        match effect {
            Effect::None | Effect::Hidden => 0,
            Effect::Exact if !self.scenario.reals.has_coincidences() => Weight::Full as u32,
            Effect::Exact | Effect::Discrete => Weight::Half as u32,
        }
    }
}

/// A run that came close to a goal, and the inputs on which the decision in its way depends.
#[derive(Clone, Debug)]
pub(crate) struct Lead {
    pub(crate) obstacle: StatementId,
    pub(crate) scenario: Scenario,
    pub(crate) inputs: Vec<InputId>,
    /// The invented variable that a message names.
    pub(crate) variable: Option<Label>,
    /// Whether the operands of the decision come from constants, so that only another path can change it.
    pub(crate) is_fixed: bool,
    pub(crate) boundary: Option<(InputId, i64)>,
}

/// A changed statement, with the progress of its test.
#[derive(Debug, Default)]
pub(crate) struct Goal {
    pub(crate) checks: Vec<Check>,
    /// See [`ChangedStatement::counterpart`].
    pub(crate) counterpart: Option<Site>,
    /// Whether the digests of the two have differed in a run.
    pub(crate) has_deviated: bool,
    /// Whether each version has made comparisons that the other did not make in the same scenario.
    pub(crate) has_other_comparisons: bool,
    /// What the runs must still do for changed directives.
    pub(crate) exercises: Vec<Exercise>,
    /// Whether the goal exists only for these, and the statement has not changed.
    pub(crate) is_only_directed: bool,
    /// Whether the other version has the same statement elsewhere.
    pub(crate) is_moved: bool,
    pub(crate) has_run: bool,
    has_acted: bool,
    /// Whether the decision to act ever depended on more than constants.
    is_variable: bool,
    /// Whether constants kept every run so far from reaching the statement. `None` until a run came near it.
    pub(crate) is_unreachable: Option<bool>,
    /// Whether a condition of only constants has kept a run out of its branch. Other runs may stop before that.
    pub(crate) is_ruled_out: bool,
    /// Whether the statement has been compared by itself, and found the same.
    pub(crate) is_cleared_alone: bool,

    /// Whether any run has used a value that it assigns, even in vain.
    is_read: bool,
    /// The [open conditions](Overwrites::open_conditions) of the statements that overwrite its values, if none is read.
    pub(super) open_conditions: Option<Vec<StatementId>>,
    /// The statements that may read its values, and have not run in a run in which it ran.
    pub(crate) untested_readers: Vec<StatementId>,
    pub(crate) lead: Option<Lead>,
    /// The first run in which the statement reached an output.
    pub(crate) first_success: Option<Scenario>,
    /// Whether the statement has an edited condition that depends on more than constants.
    pub(crate) has_condition: bool,
    /// The inputs that have decided the statement's conditions, and the value of one at which an outcome changes.
    pub(crate) switches: Vec<InputId>,
    pub(crate) boundary: Option<(InputId, i64)>,
    /// The kinds of reals and comparisons of the latest run with an effect, if a check needs more such runs.
    pub(crate) promising_mode: Option<(Reals, Comparisons)>,
    /// The number of runs that were steered to the goal since it last came closer.
    pub(crate) attempts: u32,
}

impl Goal {
    /// Creates the goal of an unchanged statement that a moved one has crossed.
    pub(crate) fn moved() -> Self {
        Goal { is_moved: true, ..Goal::default() }
    }

    /// Creates the goal of an unchanged statement that changed directives concern.
    pub(crate) fn directed() -> Self {
        Goal { is_only_directed: true, ..Goal::default() }
    }

    /// Returns the goal for a run of only this statement, in which its target is an output.
    pub(super) fn for_statement_alone(&self) -> Self {
        let checks = self.checks.iter().map(|check| Check::new(check.target)).collect();
        Goal { checks, counterpart: self.counterpart, is_read: true, ..Goal::default() }
    }

    /// Adds the checks for a changed statement of a file.
    pub(crate) fn add_checks(&mut self, file: &File, statement: &ChangedStatement) {
        // A further header of a construct is not executed by itself, and so has no effect of its own.
        let construct = file.tree.constructs_around(statement.id).next();
        if construct.is_none_or(|construct| !construct.headers[1..].contains(&statement.id)) {
            self.checks.push(Check::new(Target::Statement(None)));
        }
        for &operand in &statement.operands {
            let cases = operand.probe.role.cases().iter();
            self.checks.extend(cases.map(|&case| Check::new(Target::Operand(operand, case))));
        }
    }

    /// Drops the exercises that a valid run has done.
    pub(crate) fn observe_exercises(&mut self, run: &Execution, site: Site) {
        self.exercises.retain(|exercise| match *exercise {
            Exercise::Directive(id) => !run.parallel.directives.contains(&(site.file, id)),
            Exercise::Iterations => !run.parallel.statements.contains(&site),
            Exercise::HostUse => !run.executed.contains_key(&site),
        });
    }

    /// Records a valid run that executed the statement.
    pub(crate) fn observe(&mut self, run: &Execution, site: Site) {
        self.has_run = true;
        self.has_acted |= has_acted(run, site);
        self.is_variable |= run.decisions.get(&site).is_some_and(|decision| decision.is_variable());
        for check in &mut self.checks {
            check.has_occurred |= check.occurs_in(run, site);
            check.observe(run);
        }
        self.untested_readers.retain(|&statement| !has_acted(run, Site { statement, ..site }));
    }

    /// Compares the statement's digest with that of its counterpart. Returns whether the run can be evidence: once the
    /// two have differed, only the runs in which they differ show that this is harmless.
    pub(crate) fn compare_digests(&mut self, [run, other]: [&Execution; 2], site: Site) -> bool {
        let Some(counterpart) = self.counterpart else { return true };
        let deviates = run.digests.get(&site) != other.digests.get(&counterpart);
        if deviates && !self.has_deviated {
            self.has_deviated = true;
            self.checks.iter_mut().for_each(|check| check.score = Score::default());
        }
        deviates || !self.has_deviated
    }

    /// Records whether the values that the statement assigns have only been overwritten so far.
    pub(super) fn observe_reads(&mut self, file: &File, id: StatementId, outputs: &Effects, overwrites: &Overwrites) {
        let stores = |id| outputs.statements.get(&file.site(id)).map_or(Effect::None, |effects| effects.stores);
        let has_other_action = |id: StatementId| {
            let kind = &file.tree.statements[id].kind;
            file.is_executable(id)
                && !is_assignment(file, id)
                && !matches!(kind, construct_part!() | StatementKind::Do { .. })
        };
        self.is_read |= file
            .extent_statements(id)
            .any(|id| has_other_action(id) || is_assignment(file, id) && stores(id) > Effect::None);
        self.open_conditions = if self.is_read { None } else { overwrites.open_conditions(file, id) };
    }

    /// Adds the evidence of a run in which the versions agree to each open check.
    pub(super) fn add_evidence(&mut self, evidence: &RunEvidence<'_>, site: Site) {
        for index in 0..self.checks.len() {
            let check = &self.checks[index];
            let is_scored = !matches!(check.target, Target::Operand(operand, _) if !operand.is_value());
            if !is_scored || self.passes(check) || !check.occurs_in(evidence.run, site) {
                continue;
            }
            let score = match check.target {
                Target::Statement(_) => self.score_of_statement(evidence, site.statement),
                Target::Operand(operand, case) => self.score_of_operand(evidence, site, operand, case),
            };
            if self.valid_weight(score) == 0 {
                continue;
            }
            self.checks[index].score += score;
            self.attempts = 0;
            // The check needs more evidence, which the kind of run that has just given some is likely to give.
            if !self.passes(&self.checks[index]) {
                self.promising_mode = Some((evidence.scenario.reals, evidence.scenario.comparisons));
            }
        }
    }

    fn score_of_statement(&self, evidence: &RunEvidence<'_>, id: StatementId) -> Score {
        let RunEvidence { run, file, effects, overwrites, .. } = *evidence;
        let effect_on = |results: &Effects| {
            let effect = |id: StatementId| {
                let effects = results.statements.get(&file.site(id)).copied().unwrap_or_default();
                match effects.stores {
                    _ if !is_assignment(file, id) => effects.others,
                    // An assignment of the value that is already there would not be missed.
                    stores if stores > effects.changes && overwrites.is_repetition(file, id) => stores,
                    _ => effects.changes,
                }
            };
            file.extent_statements(id).map(effect).max().unwrap_or_default()
        };

        // These statements give no value that could be followed.
        let is_release = matches!(
            file.tree.statements[id].kind.executed_statement(),
            StatementKind::Deallocate { .. } | StatementKind::Nullify(_) | StatementKind::Continue
        );
        let has_jumped = file.extent_statements(id).any(|id| is_jump(file, id) && has_acted(run, file.site(id)));
        let least =
            if has_jumped || is_release && self.untested_readers.is_empty() { Effect::Discrete } else { Effect::None };
        Score {
            outputs: evidence.weight(effect_on(&effects.outputs).max(least)),
            digest: if run.digests.contains_key(&file.site(id)) { ENOUGH } else { 0 },
            comparisons: evidence.weight(effect_on(&effects.comparisons)),
        }
    }

    fn score_of_operand(&self, evidence: &RunEvidence<'_>, site: Site, operand: ChangedOperand, case: bool) -> Score {
        let RunEvidence { run, effects, scenario, .. } = *evidence;
        let is_real = run.operands[&operand.id].is_real;
        // If the comparisons differ, only a forced one would show a mistake as small as a real one may be.
        let is_fine = !self.has_other_comparisons || scenario.comparisons == Comparisons::Forced;
        let weight = |results: &Effects| match results.operands.get(&(operand.id, case)).copied().unwrap_or_default() {
            Effect::Discrete if is_real => u32::from(is_fine) * Weight::Slight as u32,
            effect if is_real => evidence.weight(effect),
            effect => evidence.weight(effect.min(Effect::Discrete)),
        };

        let mut score = Score {
            outputs: weight(&effects.outputs),
            digest: if run.digests.contains_key(&site) { weight(&effects.digests) } else { 0 },
            comparisons: weight(&effects.comparisons),
        };
        let least = match operand.probe.role {
            // A clause only has to decide its condition. The check of the statement asks for the effect of that.
            OperandRole::Clause => weight(&effects.digests),
            // The last iteration of a loop may compute values that none of their readers needs.
            OperandRole::Bound if self.untested_readers.is_empty() && effects.outputs.has_statement(site) => {
                Weight::Slight as u32
            }
            _ => 0,
        };
        score.outputs = score.outputs.max(least);
        score
    }

    /// Returns the greatest sum in a score, among the places in which a mistake would show.
    pub(crate) fn valid_weight(&self, score: Score) -> u32 {
        let digest = if self.is_in_step() { score.digest } else { 0 };
        score.outputs.max(digest).max(if self.has_other_comparisons { 0 } else { score.comparisons })
    }

    /// Returns whether the statement's digest is as good a place to see a mistake as an output.
    pub(crate) fn is_in_step(&self) -> bool {
        self.counterpart.is_some() && !self.has_deviated
    }

    pub(crate) fn passes(&self, check: &Check) -> bool {
        match check.target {
            Target::Operand(operand, _) if operand.probe.role == OperandRole::Subscript => {
                return !check.is_variable || check.range.is_some_and(|[least, greatest]| least < greatest);
            }
            // An argument that no input can make negative, such as a loop index, needs only one case.
            Target::Operand(operand, _) if operand.probe.role == OperandRole::Rounded => {
                return check.has_occurred || !check.is_variable;
            }
            Target::Operand(..) | Target::Statement(_) => {}
        }
        if self.valid_weight(check.score) >= ENOUGH {
            return true;
        }
        match self.opposite_case(check) {
            // A clause of constants, such as `wp == 8`, never has its other value.
            Some(other) => (check.has_occurred || other.has_occurred) && !check.is_variable && !other.is_variable,
            None => self.open_conditions.as_ref().is_some_and(Vec::is_empty) && self.untested_readers.is_empty(),
        }
    }

    /// Returns the check for the other value of the same clause.
    fn opposite_case(&self, check: &Check) -> Option<&Check> {
        let (operand, case) = check.clause()?;
        let is_opposite = |(other, other_case): (ChangedOperand, bool)| other.id == operand.id && other_case != case;
        self.checks.iter().find(|other| other.clause().is_some_and(is_opposite))
    }

    /// Returns whether an expression is a changed operand of the statement.
    pub(crate) fn watches(&self, id: ExpressionId) -> bool {
        self.checks.iter().any(|check| matches!(check.target, Target::Operand(operand, _) if operand.id == id))
    }

    /// Returns whether constants keep the statement or its action from running.
    pub(crate) fn is_disabled(&self) -> bool {
        if self.has_run {
            !self.has_acted && !self.is_variable
        } else {
            self.is_ruled_out || self.is_unreachable == Some(true)
        }
    }

    /// Returns the first check that has not passed, preferring a clause that never had one of its values.
    pub(crate) fn open_check(&self) -> Option<&Check> {
        let open = self.checks.iter().filter(|check| !self.passes(check));
        open.min_by_key(|check| {
            (check.has_occurred || check.clause().is_none(), matches!(check.target, Target::Statement(_)))
        })
    }

    /// Returns the statement that must act in the same run as this one, and did not.
    pub(crate) fn idle_companion(&self, run: &Execution, site: Site) -> Option<StatementId> {
        let Target::Statement(companion) = self.open_check()?.target else { return None };
        companion.filter(|&statement| !has_acted(run, Site { statement, ..site }))
    }

    /// Returns why the statement, which is of this kind, does not count yet.
    pub(crate) fn gap(&self, kind: &StatementKind) -> Option<Gap> {
        if self.is_disabled() || self.is_cleared_alone {
            return None;
        }
        match self.exercises.first() {
            Some(&exercise) if self.has_run => return Some(Gap::Unexercised(exercise)),
            None if self.is_only_directed => return None,
            Some(_) | None => {}
        }
        // The invented objects have only their declared types, so no run can test a guard for an extension.
        if matches!(kind, StatementKind::TypeGuard(..)) && !self.is_moved {
            return Some(Gap::DynamicType);
        }
        if !self.has_run {
            return Some(Gap::NeverRan);
        }
        if !self.has_acted {
            return Some(Gap::NeverWas(None, true));
        }

        let Some(check) = self.open_check() else {
            // An edit from `a > b` to `a >= b` passes all checks without a run in which `a == b`.
            let (tie, _) = self.checks.iter().filter_map(Check::clause).find(|(operand, _)| operand.differs_at_tie)?;
            return Some(Gap::Tie(tie.span));
        };
        Some(match check.target {
            Target::Operand(operand, case) if check.clause().is_some() && !check.has_occurred => {
                Gap::NeverWas(Some(operand.span), case)
            }
            Target::Operand(operand, _) if !operand.is_value() => {
                Gap::Degenerate(operand.span, operand.probe.role == OperandRole::Rounded)
            }
            Target::Operand(operand, _) => Gap::NoInfluence(Some(operand.span)),
            Target::Statement(_) => Gap::NoInfluence(None),
        })
    }
}

#[cfg(test)]
mod tests {
    use camfort_interpreter::program::FileId;

    use super::*;

    /// Returns the goal of a statement that has acted, and has this score.
    fn goal_with(score: Score) -> Goal {
        let check = Check { score, ..Check::new(Target::Statement(None)) };
        Goal { checks: vec![check], has_run: true, has_acted: true, ..Goal::default() }
    }

    fn gap(goal: &Goal) -> Option<Gap> {
        goal.gap(&StatementKind::Continue)
    }

    #[test]
    fn an_effect_of_half_weight_must_occur_twice() {
        let half = Score { outputs: Weight::Half as u32, ..Score::default() };
        let mut goal = goal_with(half);
        assert_eq!(gap(&goal), Some(Gap::NoInfluence(None)));
        goal.checks[0].score += half;
        assert_eq!(gap(&goal), None);
    }

    #[test]
    fn a_digest_counts_only_while_it_agrees_with_a_counterpart() {
        let mut goal = goal_with(Score { digest: ENOUGH, ..Score::default() });
        assert_eq!(gap(&goal), Some(Gap::NoInfluence(None)));
        goal.counterpart = Some(Site { file: FileId::new(0), statement: StatementId::new(0) });
        assert_eq!(gap(&goal), None);
        goal.has_deviated = true;
        assert_eq!(gap(&goal), Some(Gap::NoInfluence(None)));
    }

    #[test]
    fn a_statement_must_act_unless_constants_disable_it() {
        assert_eq!(gap(&Goal::default()), Some(Gap::NeverRan));
        assert_eq!(gap(&Goal { is_unreachable: Some(true), ..Goal::default() }), None);
        assert_eq!(gap(&Goal { has_run: true, is_variable: true, ..Goal::default() }), Some(Gap::NeverWas(None, true)));
        assert_eq!(gap(&Goal { has_run: true, ..Goal::default() }), None);
    }
}
