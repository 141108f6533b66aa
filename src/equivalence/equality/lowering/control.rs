//! Lowers the constructs and jumps to branches.
//!
//! The flow graph of `camfort-semantics` cannot take this place. It has one node for a whole one-line IF, and for the
//! start, the test and the increment of a DO loop.

use camfort_semantics::names::TypeCategory;
use camfort_syntax::BinaryOperator::{Add, Equal, Less, LessEqual};
use camfort_syntax::*;

use super::Lowering;
use crate::equality::graph::{Action, StepId};
use crate::term::{LOGICAL, Operator, Term};

/// A place in a unit to which control can go.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Point {
    Statement(StatementId),
    /// The end of an iteration of the loop with this header.
    Repeat(StatementId),
    End,
}

impl<'l> Lowering<'_, 'l> {
    fn tree(&self) -> &'l Tree {
        &self.frame().unit.file.tree
    }

    pub(super) fn step_at(&mut self, point: Point) -> StepId {
        if let Some(&step) = self.frame().points.get(&point) {
            return step;
        }
        let step = self.reserve();
        self.frame_mut().points.insert(point, step);
        step
    }

    /// Appends a jump. Anything that is appended after it is unreachable.
    pub(super) fn go_to(&mut self, point: Point) {
        let target = self.step_at(point);
        self.finish(Action::Skip, vec![target]);
        self.open_step = self.reserve();
    }

    /// Appends a jump that is taken unless a condition holds.
    fn require(&mut self, condition: Term, otherwise: Point) {
        let target = self.step_at(otherwise);
        self.append(Action::Branch(condition), &[target]);
    }

    fn go_to_if(&mut self, condition: Term, point: Point) {
        self.require(condition.negated(), point);
    }

    /// Returns the point that follows a statement, given the constructs around it that have not been left.
    fn point_after(&self, id: StatementId, constructs: impl Iterator<Item = &'l Construct>) -> Point {
        let mut ending = constructs.take_while(|construct| construct.last == id);
        if let Some(construct) = ending.find(|construct| construct.kind == ConstructKind::Do) {
            return Point::Repeat(construct.headers[0]);
        }

        let statements = self.frame().unit.statements();
        let Some(&next) = statements.get(statements.partition_point(|&other| other <= id)) else { return Point::End };
        use StatementKind::{Case, Else, ElseIf, RankCase, TypeGuard};
        match (&self.tree().statements[next].kind, self.tree().constructs_around(next).next()) {
            (ElseIf(..) | Else(_) | Case { .. } | TypeGuard(..) | RankCase(..), Some(construct)) => {
                Point::Statement(construct.last)
            }
            _ => Point::Statement(next),
        }
    }

    fn next_point(&self) -> Point {
        let id = self.frame().statement;
        self.point_after(id, self.tree().constructs_around(id))
    }

    fn exit_point(&self, construct: &Construct) -> Point {
        self.point_after(construct.last, self.tree().constructs_around(construct.headers[0]).skip(1))
    }

    fn construct(&self) -> Option<&'l Construct> {
        self.tree().constructs_around(self.frame().statement).next()
    }

    /// Returns the header after the current one, or else the end of its construct.
    fn next_branch(&self) -> Option<Point> {
        Some(Point::Statement(self.construct()?.branch_end(self.frame().statement)))
    }

    /// Returns the point with a label, unless the jump would enter a construct. Old compilers allowed that for loops
    /// that share their last statement, and did not agree on its meaning.
    fn labelled(&self, label: u32) -> Option<Point> {
        let target = self.frame().jumps.labelled(label)?;
        let mut around = self.tree().constructs_around(target).filter(|construct| construct.headers[0] != target);
        let is_inside =
            around.all(|construct| (construct.headers[0]..=construct.last).contains(&self.frame().statement));
        is_inside.then_some(Point::Statement(target))
    }

    fn left_construct(&self) -> Option<&'l Construct> {
        self.frame().unit.file.left_construct(self.frame().statement)
    }

    pub(super) fn statement(&mut self, id: StatementId) {
        let frame = self.frame_mut();
        frame.statement = id;
        frame.changed.clear();
        frame.results.clear();

        let start = self.step_at(Point::Statement(id));
        self.open_step = start;
        self.directives_before(id);
        let kind = &self.tree().statements[id].kind;
        let acts = self.frame().unit.file.is_executable(id) || matches!(kind, StatementKind::End { .. });
        if acts && self.action(kind).is_none() {
            self.open_step = start;
            self.finish(Action::Unknown, Vec::new());
        } else {
            // The next statement may be an ELSE, which this path does not reach.
            self.directives_before(id + 1);
            self.go_to(self.next_point());
        }
    }

    /// Appends an effect for each directive before a statement, so that no read or write can cross a barrier.
    fn directives_before(&mut self, id: StatementId) {
        let Unit { first, last, .. } = self.tree().units[self.frame().unit.id];
        let source = &self.tree().source;
        if id == first && self.tree().opening(self.frame().unit.id).is_some() || id > last {
            return;
        }
        for directive in source.directives.iter().filter(|directive| directive.statements_before == id.raw()) {
            let text = source.texts.bytes(directive.span).to_ascii_lowercase();
            self.append(self.effect(Term::call(Vec::from_iter(camfort_source::words(&text)), Vec::new()), None), &[]);
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "any other statement is an effect, which is always safe")]
    fn action(&mut self, kind: &'l StatementKind) -> Option<()> {
        use StatementKind as Kind;
        match kind {
            Kind::End { .. } => self.end(),
            _ if self.tree().is_masked(self.frame().statement) => self.opaque_action(kind)?,
            Kind::Continue | Kind::Else(_) | Kind::Case { .. } => {}
            Kind::Assignment { target, value } => self.assignment(kind, target, value)?,
            Kind::PointerAssignment { target, value }
                if let Some(pointer) = self.pointer_with_one_target(target, value) =>
            {
                self.bind_alias(pointer, value)?
            }
            Kind::Associate(associations) if self.can_dissolve(associations) => self.dissolve(associations)?,
            Kind::Call { procedure, launch: None } if let Some(helper) = self.helper(procedure) => {
                self.inline(helper, procedure)?;
            }

            Kind::If { condition, action } => self.conditional_action(condition, &action.kind)?,
            Kind::IfThen(condition) | Kind::ElseIf(condition, _) => {
                let condition = self.value(condition)?;
                self.require(condition, self.next_branch()?);
            }
            Kind::SelectCase(selector) => self.select_case(selector)?,
            Kind::SelectType(_) | Kind::SelectRank(_) => {
                self.opaque_action(kind)?;
                self.go_to(self.next_branch()?);
            }
            Kind::TypeGuard(..) | Kind::RankCase(..) => self.opaque_choice(kind, &[self.next_branch()?])?,
            Kind::Do { control, .. } => self.do_loop(kind, control)?,

            Kind::GoTo(label) => self.go_to(self.labelled(*label)?),
            Kind::ComputedGoTo(labels, selector) => self.computed_go_to(labels, selector)?,
            Kind::ArithmeticIf(value, labels) => self.arithmetic_if(value, *labels)?,
            Kind::Cycle(_) => self.go_to(Point::Repeat(self.left_construct()?.headers[0])),
            Kind::Exit(_) => self.go_to(self.exit_point(self.left_construct()?)),
            Kind::Return(None) => self.go_to(Point::End),
            Kind::Return(Some(_)) | Kind::Stop { .. } => {
                self.opaque_action(kind)?;
                self.finish(Action::Return, Vec::new());
                self.open_step = self.reserve();
            }
            _ => self.opaque_action(kind)?,
        }
        Some(())
    }

    /// Appends an effect for the end of a construct that is not lowered to branches, so that no statement can cross it.
    fn end(&mut self) {
        use ConstructKind::{Do, If, SelectCase};
        if let Some(construct) = self.construct()
            && !matches!(construct.kind, Do | If | SelectCase)
            && self.frame().unit.file.is_executable(construct.headers[0])
            && !self.frame().dissolved.contains(&construct.headers[0])
        {
            self.append(self.effect(Term::call("end", Vec::new()), None), &[]);
        }
    }

    /// Appends a statement as an effect, with its jumps such as `err=10`.
    pub(super) fn opaque_action(&mut self, kind: &'l StatementKind) -> Option<()> {
        let targets = self.frame().jumps.targets(self.frame().statement);
        let mut labels = Vec::from_iter(targets.filter_map(|target| self.tree().statements[target].label));
        // The term contains the numbers of the labels, so equal terms list their targets in the same order.
        labels.sort_unstable();
        let points: Option<Vec<Point>> = labels.into_iter().map(|label| self.labelled(label)).collect();
        self.opaque_choice(kind, &points?)
    }

    /// Appends a statement as an effect that either goes on, or jumps to one of some points.
    fn opaque_choice(&mut self, kind: &'l StatementKind, points: &[Point]) -> Option<()> {
        for selector in kind.selectors() {
            self.mark_aliased(selector)?;
        }
        let mut term = self.resolve(&self.normaliser().action(kind))?;
        if let StatementKind::Call { .. } = kind {
            term = term.map(|call| self.with_early_operands(call.clone()));
        } else if let StatementKind::InputOutput(transfer) = kind
            && matches!(transfer.operation, IoOperation::Print | IoOperation::Write)
        {
            term = self.with_early_operands(term);
        }
        let targets = Vec::from_iter(points.iter().map(|&point| self.step_at(point)));
        self.append(self.effect(term, None), &targets);
        Some(())
    }

    fn conditional_action(&mut self, condition: &'l Expression, action: &'l StatementKind) -> Option<()> {
        let condition = self.value(condition)?;
        self.require(condition, self.next_point());
        self.frame_mut().results.clear();

        // The action of `if (debug) call dump` may be dead.
        let start = self.open_step;
        if self.action(action).is_none() {
            self.open_step = start;
            self.finish(Action::Unknown, Vec::new());
            self.open_step = self.reserve();
        }
        Some(())
    }

    /// Lowers SELECT CASE to the tests of an ELSE IF chain.
    fn select_case(&mut self, selector: &'l Expression) -> Option<()> {
        let construct = self.construct()?;
        let selector = self.value(selector)?;
        let mut default = construct.last;
        for &header in &construct.headers[1..] {
            let StatementKind::Case { ranges, .. } = &self.tree().statements[header].kind else { return None };
            if ranges.is_empty() {
                default = header;
                continue;
            }
            let mut matches = Term::logical(false);
            for range in ranges {
                let is_in_range = self.case_test(&selector, range)?;
                matches = Term::binary(BinaryOperator::Or, &matches, &is_in_range)?;
            }
            self.go_to_if(matches, Point::Statement(header));
        }
        self.go_to(Point::Statement(default));
        Some(())
    }

    fn case_test(&mut self, selector: &Term, range: &'l CaseRange) -> Option<Term> {
        let (lower, upper) = match range {
            CaseRange::Value(value) => return Some(case_comparison(Equal, selector, &self.value(value)?)),
            CaseRange::Range(lower, upper) => (lower, upper),
        };
        let mut tests = [true, true].map(Term::logical);
        if let Some(lower) = lower {
            tests[0] = case_comparison(LessEqual, &self.value(lower)?, selector);
        }
        if let Some(upper) = upper {
            tests[1] = case_comparison(LessEqual, selector, &self.value(upper)?);
        }
        Term::binary(BinaryOperator::And, &tests[0], &tests[1])
    }

    fn computed_go_to(&mut self, labels: &[u32], selector: &'l Expression) -> Option<()> {
        let selector = self.value(selector).filter(|selector| selector.category() == Some(TypeCategory::Integer))?;
        for (number, &label) in (1..).zip(labels) {
            self.go_to_if(Term::binary(Equal, &selector, &Term::integer(number))?, self.labelled(label)?);
        }
        Some(())
    }

    /// Lowers an arithmetic IF to as few tests as its labels need. As with gfortran, a NaN takes the third label.
    fn arithmetic_if(&mut self, value: &'l Expression, [negative, zero, positive]: [u32; 3]) -> Option<()> {
        let value = self.value(value)?;
        let tests = if negative == zero { &[(LessEqual, zero)][..] } else { &[(Less, negative), (Equal, zero)] };
        for &(operator, label) in tests.iter().filter(|&&(_, label)| label != positive) {
            self.go_to_if(Term::binary(operator, &value, &Term::integer(0))?, self.labelled(label)?);
        }
        self.go_to(self.labelled(positive)?);
        Some(())
    }

    fn do_loop(&mut self, kind: &'l StatementKind, control: &'l DoControl) -> Option<()> {
        let repeat = Point::Repeat(self.frame().statement);
        let exit = self.exit_point(self.construct()?);
        match control {
            DoControl::Forever => self.continue_at(repeat),
            DoControl::While(condition) => {
                self.continue_at(repeat);
                let condition = self.value(condition)?;
                self.require(condition, exit);
            }
            DoControl::Concurrent(_) => {
                self.opaque_action(kind)?;
                self.continue_at(repeat);
                let exit = self.step_at(exit);
                self.append(self.effect(Term::call("next indices", Vec::new()), None), &[exit]);
            }
            DoControl::Counted { variable, lower, upper, step } => {
                let index = self.resolve(&self.normaliser().reference(variable))?;
                let first = self.loop_parameter(&index, Some(lower))?;
                let last = self.loop_parameter(&index, Some(upper))?;
                let stride = self.loop_parameter(&index, step.as_deref())?;
                self.counted_loop(index, [first, last, stride], exit)?;
            }
        }
        Some(())
    }

    fn continue_at(&mut self, point: Point) {
        self.go_to(point);
        self.open_step = self.step_at(point);
    }

    /// Evaluates a bound or the step of a DO loop, which later changes of its operands do not affect.
    fn loop_parameter(&mut self, index: &Term, expression: Option<&'l Expression>) -> Option<Term> {
        let type_ = index.complete_type().filter(|type_| type_.category == TypeCategory::Integer)?;
        let value = expression.map_or(Some(Term::integer(1)), |expression| self.value(expression))?;
        Some(self.snapshot(value.converted(type_)))
    }

    fn counted_loop(&mut self, index: Term, [first, last, stride]: [Term; 3], exit: Point) -> Option<()> {
        let variable = index.key()?;
        self.append(Action::Assign { variable, value: first }, &[]);
        let test = self.open_step;

        self.open_step = self.step_at(Point::Repeat(self.frame().statement));
        self.finish(Action::Assign { variable, value: Term::binary(Add, &index, &stride)? }, vec![test]);

        self.open_step = test;
        self.require(Term::new(Operator::InRange, vec![index, last, stride], Some(LOGICAL)), exit);
        Some(())
    }
}

/// Returns a comparison of a selector. It is intrinsic even if a type is unknown.
fn case_comparison(operator: BinaryOperator, left: &Term, right: &Term) -> Term {
    Term::new(Operator::Binary(operator), vec![left.clone(), right.clone()], Some(LOGICAL))
}
