//! Decides the verdict on the obligations of a statement.

use std::collections::BTreeSet;

use crate::diagnostics::Rule;
use crate::limits;
use crate::solve::conditions::{Model, Satisfiable};
use crate::symbolic::{Condition, Term, constant, sum, value_of};
use crate::syntax::StatementId;

use super::facts::Implication;
use super::gap::{Gap, truths};
use super::instance::Instance;
use super::obligation::{Anomaly, NamedArray, Obligation, StatementObligations, Subject};
use super::point::Point;
use super::region::LoopRegionId;
use super::unit::SymbolicUnit;

/// The result of checking a statement.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// All obligations hold for all values.
    Holds,
    /// The obligation with this index fails whenever it is reached. The instance is set if particular iterations fail.
    Fails(usize, Option<Instance>),
    /// No obligation fails alone, but they contradict each other or, if `true`, those of earlier statements.
    Contradicts(bool),
    /// The obligations hold only if two extents of an array are equal or nearly equal, or if one is 1.
    OnlyIf(Equality),
    /// The result depends on values that the unit does not know.
    Assumed,
    /// The statement is unreachable.
    Unreachable,
    /// A failure may be certain, but that could not be shown.
    Undecided(Gap),
}

/// An equality that a statement requires.
#[derive(Clone, Debug)]
pub struct Equality {
    /// The array.
    pub array: String,
    /// The first extent: its dimension, counted from 1, and its value.
    pub left: (usize, Term),
    /// The second extent, or `None` if the first must be 1.
    pub right: Option<(usize, Term)>,
    /// The largest allowed difference. It is positive if a border is excluded.
    pub slack: i64,
}

impl Equality {
    /// Returns the equality as a condition.
    pub fn condition(&self) -> Condition {
        let other = self.right.as_ref().map_or_else(|| constant(1), |(_, term)| term.clone());
        within(&self.left.1, &other, self.slack).unwrap_or(Condition::False)
    }
}

/// Builds the condition that two terms differ by at most `slack`.
pub(super) fn within(left: &Term, right: &Term, slack: i64) -> Option<Condition> {
    if slack == 0 {
        return Condition::equal(left, right);
    }
    let (above, below) = (sum(right, &constant(slack))?, sum(left, &constant(slack))?);
    Some(Condition::all([Condition::at_most(left, &above)?, Condition::at_most(right, &below)?]))
}

/// A statement with its obligations and their verdict.
#[derive(Clone, Debug)]
pub struct CheckedStatement {
    /// The statement.
    pub statement: StatementId,
    /// The enclosing loops.
    pub chain: Vec<LoopRegionId>,
    /// The path condition.
    pub reached: Condition,
    /// All its obligations.
    pub demands: Vec<Obligation>,
    /// The indices of the obligations that do not always hold.
    pub open: Vec<usize>,
    /// The instances of these obligations for the examined iterations.
    pub parts: Vec<Condition>,
    /// The anomalies that are certain.
    pub oddities: Vec<Anomaly>,
    /// The verdict.
    pub verdict: Verdict,
    /// The index of an open obligation, and values for which it fails.
    pub counterexample: Option<(usize, Model)>,
    /// The arrays that it names, if the verdict is reported.
    pub arrays: Vec<NamedArray>,
    /// A condition on the arguments that makes the finding void or harmless if every call satisfies it.
    pub proviso: Option<Condition>,
}

/// An obligation with its instances for the examined iterations.
struct InstantiatedDemand {
    number: usize,
    guard: Condition,
    /// The obligation in the current iteration.
    here: Condition,
    instances: Vec<Instance>,
}

impl InstantiatedDemand {
    /// Returns the facts that hold after the statement has been executed.
    fn facts<'a>(&'a self, reached: &'a Condition) -> impl Iterator<Item = Implication> + 'a {
        let instances = self.instances.iter().map(|one| (&one.reached, &one.condition));
        instances.chain([(reached, &self.here)]).map(|(reached, what)| (reached.clone(), what.clone()))
    }
}

/// Combines the instances of several obligations, taking equally many from each. Also returns whether all were taken.
fn together(asked: &[InstantiatedDemand]) -> (Vec<Condition>, bool) {
    let mut parts: Vec<Condition> = asked.iter().map(|one| one.here.clone()).collect();
    let mut size: usize = parts.iter().map(Condition::size).sum();
    let most = asked.iter().map(|one| one.instances.len()).max().unwrap_or(0);
    for instance in (0..most).flat_map(|at| asked.iter().filter_map(move |one| one.instances.get(at))) {
        if parts.contains(&instance.condition) {
            continue;
        }
        size += instance.condition.size();
        if limits::exceeds!(size, MAX_COMPARISONS) {
            return (parts, false);
        }
        parts.push(instance.condition.clone());
    }
    (parts, true)
}

/// Returns the conditions that the operands are not empty and that the guarded parts of a statement are executed.
fn wanted(operands: &[Term], guards: &[Condition]) -> Vec<Condition> {
    let non_empty = operands.iter().filter_map(|extent| Condition::at_most(&constant(1), extent));
    non_empty.chain(guards.iter().cloned()).filter(|condition| *condition != Condition::True).collect()
}

/// The maximum number of comparisons in the combined obligations of one statement. Instances beyond it are omitted.
const MAX_COMPARISONS: usize = 200;

impl CheckedStatement {
    /// Returns the array that the statement certainly accesses out of bounds.
    pub fn leaves_bounds_of(&self) -> Option<&str> {
        let Verdict::Fails(number, _) = &self.verdict else { return None };
        match &self.demands[*number].subject {
            Subject::Subscript(of) => Some(&of.array),
            Subject::Shapes { .. } | Subject::Sizes { .. } | Subject::Callee { .. } => None,
        }
    }

    /// Counts the subscripts of an array that are not always within its bounds.
    pub fn open_subscripts_of(&self, name: &str) -> usize {
        let is_of_array =
            |&&number: &&usize| matches!(&self.demands[number].subject, Subject::Subscript(of) if of.array == name);
        self.open.iter().filter(is_of_array).count()
    }
}

impl<'t> SymbolicUnit<'t> {
    /// Checks a statement. If `wants_examples` is set, also searches for a counterexample.
    pub fn judge(
        point: &mut Point<'_, 't>,
        demands: StatementObligations,
        wants_examples: bool,
    ) -> Option<CheckedStatement> {
        let StatementObligations { demands, operands, mut arrays, oddities, .. } = demands;
        if demands.is_empty() && oddities.is_empty() {
            return None;
        }
        let (reached, chain) = (point.reached.clone(), point.chain.clone());
        let (statement, unit) = (point.statement, &mut *point.unit);
        let mut judged = CheckedStatement {
            statement,
            chain,
            reached,
            demands,
            open: Vec::new(),
            parts: Vec::new(),
            oddities: Vec::new(),
            verdict: Verdict::Holds,
            counterexample: None,
            arrays: Vec::new(),
            proviso: None,
        };
        if unit.solver.is_exhausted() {
            judged.open = (0..judged.demands.len()).collect();
            judged.verdict = Verdict::Undecided(Gap::Limit);
            return Some(judged);
        }
        unit.find_open(&mut judged);
        let is_of_interest = !judged.open.is_empty() || !oddities.is_empty();
        if !is_of_interest {
            return Some(judged);
        }
        judged.oddities = unit.certain_oddities(&judged.reached, oddities);
        if !judged.open.is_empty() {
            // An equality is reported for the array with the most open obligations.
            arrays.sort_by_key(|array| std::cmp::Reverse(judged.open_subscripts_of(&array.name)));
            let facts = unit.decide(&mut judged, &operands, &arrays);
            if is_reported(&judged.verdict) && unit.rests_on_empty_loop(&judged) {
                judged.verdict = Verdict::Assumed;
            }
            unit.blame_harmful(&mut judged);
            // In unreachable code every claim is vacuously certain.
            if is_reported(&judged.verdict) {
                let guard = match &judged.verdict {
                    Verdict::Fails(number, _) => judged.demands[*number].guard.clone(),
                    _ => Condition::True,
                };
                let known = unit.with_definitions(Condition::all([judged.reached.clone(), guard]));
                match unit.solver.can_hold(&[known]) {
                    Some(true) => judged.arrays = arrays,
                    Some(false) => {
                        judged.verdict = Verdict::Unreachable;
                        judged.open.clear();
                        return Some(judged);
                    }
                    None => judged.verdict = Verdict::Undecided(Gap::Unreached),
                }
            }
            if wants_examples && matches!(judged.verdict, Verdict::Assumed) {
                judged.counterexample = unit.counterexample(&judged);
            }
            // Later statements may assume the obligations of this one.
            facts.into_iter().for_each(|(reached, what)| unit.facts.add(reached, what));
        }
        Some(judged)
    }

    /// Finds the obligations that do not always hold.
    fn find_open(&mut self, judged: &mut CheckedStatement) {
        for (number, demand) in judged.demands.iter().enumerate() {
            if demand.guard == Condition::False || judged.reached.evidently_implies(&demand.condition) {
                continue;
            }
            let broken = demand.condition.not();
            if self.facts.contains(&judged.reached, &Condition::implies(&demand.guard, demand.condition.clone())) {
                continue;
            }
            let reached = self.relevant(&judged.reached, &[demand.guard.clone(), broken.clone()]);
            let question = self.with_known([reached, demand.guard.clone(), broken], false);
            if !self.solver.is_impossible(&question) {
                judged.open.push(number);
            }
        }
    }

    fn certain_oddities(&mut self, reached: &Condition, oddities: Vec<Anomaly>) -> Vec<Anomaly> {
        let mut certain = Vec::new();
        for oddity in oddities {
            let reached = Condition::all([reached.clone(), oddity.guard.clone()]);
            let there = self.with_known([reached.clone()], true);
            let meant = self.with_known([reached.clone(), oddity.meant.clone()], true);
            let is_certain = self.solver.is_impossible(&meant) && !self.solver.is_impossible(&there);
            if is_certain && self.gap(&reached, std::slice::from_ref(&oddity.meant)).is_none() {
                certain.push(oddity);
            }
        }
        certain
    }

    /// Returns whether an operand is certainly empty. Every conformable operand is then empty too.
    fn has_empty(&mut self, reached: &Condition, operands: &[Term]) -> bool {
        operands.iter().any(|extent| {
            let has_elements = Condition::at_most(&constant(1), extent).unwrap_or(Condition::True);
            let question = self.with_known([reached.clone(), has_elements], false);
            self.solver.is_impossible(&question)
        })
    }

    /// Returns the premises for checking a statement: it is reached, and its operands are not empty where that is
    /// possible.
    fn premises(&mut self, reached: &Condition, operands: &[Term], guards: &[Condition]) -> Vec<Condition> {
        let mut premises = vec![reached.clone()];
        let all = wanted(operands, guards);
        if all.is_empty() {
            return premises;
        }
        let question = self.with_known(premises.iter().chain(&all).cloned(), false);
        if !self.solver.is_impossible(&question) {
            premises.extend(all);
            return premises;
        }
        for condition in all {
            let more = self.with_known(premises.iter().cloned().chain([condition.clone()]), false);
            if !self.solver.is_impossible(&more) {
                premises.push(condition);
            }
        }
        premises
    }

    /// Sets the verdict and returns the facts that hold after the statement.
    fn decide(&mut self, judged: &mut CheckedStatement, operands: &[Term], arrays: &[NamedArray]) -> Vec<Implication> {
        judged.verdict = Verdict::Assumed;
        let open = judged.open.clone();
        let asked: Vec<InstantiatedDemand> =
            open.into_iter().map(|number| self.asked(judged, &judged.reached, number)).collect();
        let spoken_of: Vec<Condition> =
            asked.iter().flat_map(|one| [one.guard.clone(), judged.demands[one.number].condition.clone()]).collect();
        let context = self.relevant(&judged.reached, &spoken_of);
        let binding = asked.iter().filter(|one| judged.demands[one.number].tolerance.is_none());
        let facts = binding.flat_map(|one| one.facts(&judged.reached)).collect();
        let guards: Vec<Condition> = asked.iter().map(|one| one.guard.clone()).collect();
        let (parts, has_all) = together(&asked);
        judged.parts = parts.clone();
        let mut premises: Vec<Condition> = std::iter::once(context.clone()).chain(wanted(operands, &guards)).collect();
        // If some values satisfy all obligations, only an equality can still be reported.
        let everything = self.with_known(premises.iter().chain(&parts).cloned(), true);
        // Usually the same query shows that no equality is forced either.
        let unequal = self.unequal_extents(arrays, &parts);
        let needs_no_equality = self.solver.is_possible(&[everything.as_slice(), &unequal].concat());
        let can_hold = needs_no_equality || !unequal.is_empty() && self.solver.is_possible(&everything);
        // One call need not reach all statements of the callee.
        let is_own = |one: &&InstantiatedDemand| !matches!(judged.demands[one.number].subject, Subject::Callee { .. });
        let own: Vec<Condition> =
            asked.iter().filter(|one| !can_hold && is_own(one)).map(|one| one.guard.clone()).collect();
        let is_empty = !(can_hold && has_all) && self.has_empty(&context, operands);
        let (operands, guards, own) =
            if is_empty { (&[][..], Vec::new(), Vec::new()) } else { (operands, guards, own) };
        if !(can_hold && has_all)
            && let Some(verdict) = self.failing(judged, &context, operands, asked)
        {
            judged.verdict = verdict;
            return Vec::new();
        }
        let guarded = Condition::all([judged.reached.clone()].into_iter().chain(guards.iter().cloned()));
        if !can_hold {
            let together = self.premises(&context, operands, &own);
            if let Some(verdict) = self.contradicting(&together, &parts, &guarded) {
                judged.verdict = verdict;
                return Vec::new();
            }
            premises = self.premises(&context, operands, &guards);
        }
        let forced =
            if needs_no_equality { None } else { self.forced_equality(&judged.reached, &premises, &parts, arrays) };
        let equality = forced.or_else(|| self.equality_at_last(judged, &premises, arrays));
        if let Some(equality) = equality {
            let gap = self.gap_of_equality(&guarded, &parts, &equality.condition());
            judged.verdict = gap.map_or(Verdict::OnlyIf(equality), Verdict::Undecided);
        }
        facts
    }

    /// Returns the equality that a statement requires if no callee ends the program. A callee in a loop could otherwise
    /// stop before the last iterations.
    fn equality_at_last(
        &mut self,
        judged: &CheckedStatement,
        premises: &[Condition],
        arrays: &[NamedArray],
    ) -> Option<Equality> {
        let may_stop = |&region: &LoopRegionId| self.may_stop_in(region) && !self.regions[region].is_left_early;
        if arrays.is_empty() || !judged.chain.iter().any(may_stop) {
            return None;
        }
        let reached = self.in_each_iteration(&judged.reached, &judged.chain);
        self.takes_calls_to_return = true;
        let asked: Vec<InstantiatedDemand> =
            judged.open.iter().map(|&number| self.asked(judged, &reached, number)).collect();
        self.takes_calls_to_return = false;
        let (parts, _) = together(&asked);
        // The same instances cannot force anything new.
        if parts == judged.parts {
            return None;
        }
        let premises: Vec<Condition> =
            premises.iter().map(|premise| self.in_each_iteration(premise, &judged.chain)).collect();
        self.forced_equality(&reached, &premises, &parts, arrays)
    }

    /// Instantiates an obligation under a path condition.
    fn asked(&mut self, judged: &CheckedStatement, reached: &Condition, number: usize) -> InstantiatedDemand {
        let demand = &judged.demands[number];
        let chain: Vec<LoopRegionId> = judged.chain.iter().chain(&demand.regions).copied().collect();
        let reached = Condition::all([reached.clone(), demand.guard.clone()]);
        let mut instances = self.instances(&chain, &reached, &demand.condition);
        // The instances apply only under the guard, which other parts of the statement need not share.
        for instance in &mut instances {
            instance.condition = Condition::implies(&demand.guard, instance.condition.clone());
        }
        let here = Condition::implies(&demand.guard, demand.condition.clone());
        InstantiatedDemand { number, guard: demand.guard.clone(), here, instances }
    }

    /// Returns the first obligation that fails by itself.
    fn failing(
        &mut self,
        judged: &CheckedStatement,
        context: &Condition,
        operands: &[Term],
        asked: Vec<InstantiatedDemand>,
    ) -> Option<Verdict> {
        for InstantiatedDemand { number, guard, here, instances } in asked {
            let premises = self.premises(context, operands, std::slice::from_ref(&guard));
            let parts: Vec<Condition> =
                instances.iter().map(|instance| instance.condition.clone()).chain([here]).collect();
            let question = self.with_known(premises.iter().chain(&parts).cloned(), false);
            if !self.solver.is_impossible(&question) {
                continue;
            }
            // A loop-invariant failure is not attributed to an iteration.
            let varies = judged.demands[number]
                .condition
                .any_place(&mut |place| self.places.info(place).region != LoopRegionId::default());
            let guilty = instances.into_iter().filter(|_| varies).find(|instance| {
                let question = self.with_known(premises.iter().cloned().chain([instance.condition.clone()]), false);
                self.solver.is_impossible(&question)
            });
            let reached = Condition::all([judged.reached.clone(), guard]);
            let gap = self.gap(&reached, &parts);
            return Some(gap.map_or(Verdict::Fails(number, guilty), Verdict::Undecided));
        }
        None
    }

    /// Returns a verdict if the obligations contradict each other or those of earlier statements.
    fn contradicting(&mut self, premises: &[Condition], parts: &[Condition], guarded: &Condition) -> Option<Verdict> {
        let mut contradicts = |with_facts: bool| {
            let question = self.with_known(premises.iter().chain(parts).cloned(), with_facts);
            self.solver.is_impossible(&question)
        };
        if !contradicts(true) {
            return None;
        }
        let with_facts = !contradicts(false);
        let reached = guarded.conjuncts().iter().cloned();
        let alone = self.with_known(premises.iter().cloned().chain(reached), with_facts);
        let is_reached = !self.solver.is_impossible(&alone);
        let gap = if is_reached { self.gap(guarded, parts) } else { Some(Gap::Unreached) };
        Some(gap.map_or(Verdict::Contradicts(with_facts), Verdict::Undecided))
    }

    /// Returns the value of a term, if a condition determines it uniquely.
    pub fn only_value(&mut self, reached: &Condition, term: &Term) -> Option<i64> {
        let with =
            |unit: &mut Self, of_term: Condition| unit.with_definitions(Condition::all([reached.clone(), of_term]));
        // This bound holds for every realistic value. It only brings the term's variables into the query.
        let any = with(self, Condition::at_most(term, &constant(1 << 40))?);
        let Satisfiable::Model(model) = self.solver.satisfiable(&any) else { return None };
        let value = value_of(term, &|place| model.get(&place).copied().unwrap_or_default())?;
        let another = with(self, Condition::equal(term, &constant(value))?.not());
        self.solver.is_impossible(&[another]).then_some(value)
    }

    /// Returns values for which an open obligation fails, preferring small ones.
    fn counterexample(&mut self, judged: &CheckedStatement) -> Option<(usize, Model)> {
        for &number in &judged.open {
            let demand = &judged.demands[number];
            let broken = demand.condition.not();
            let parts = [judged.reached.clone(), demand.guard.clone(), broken];
            let question = Condition::all(self.with_known(parts, true));
            let mut places = Vec::new();
            question.places(&mut places);
            let truths = truths(&question);
            let numbers = places.into_iter().filter(|place| !truths.contains(place)).collect::<BTreeSet<_>>();
            let small = numbers.into_iter().flat_map(|place| {
                let term = crate::symbolic::place_term(place);
                [Condition::at_most(&constant(-1), &term), Condition::at_most(&term, &constant(8))]
            });
            let bounded = Condition::all(small.flatten().chain([question.clone()]));
            for question in [bounded, question] {
                if let Satisfiable::Model(model) = self.solver.satisfiable(&question) {
                    return Some((number, model));
                }
            }
        }
        None
    }
}

/// Returns whether a verdict is reported as certain.
fn is_reported(verdict: &Verdict) -> bool {
    match verdict {
        Verdict::Fails(..) | Verdict::Contradicts(_) | Verdict::OnlyIf(_) => true,
        Verdict::Holds | Verdict::Assumed | Verdict::Unreachable | Verdict::Undecided(_) => false,
    }
}

/// Returns whether all open obligations of a statement belong to `rule`.
pub fn is_of_callee(judged: &CheckedStatement, rule: &'static Rule) -> bool {
    judged.open.iter().all(|&number| judged.demands[number].rule == rule)
}
