//! Tests of symbolic execution, with a test analysis that treats `print *, CONDITION` as an obligation that the
//! condition holds.

use std::path::Path;
use std::sync::Arc;

use camfort_diagnostics::rules::STATEMENT_NOT_UNDERSTOOD;
use camfort_math::symbolic::{Condition, Term, constant};
use camfort_project::program::calls::CallSite;
use camfort_project::program::effects::CallChanges;
use camfort_project::program::{FileVariables, ProgramModel};
use camfort_project::workspace::{Project, SourceOptions};
use camfort_semantics::flow::unit_flow;
use camfort_semantics::identity::EntityId;
use camfort_semantics::procedures::FileProcedures;
use camfort_solve::DecisionProcedure;
use camfort_solve::conditions::ConditionSolver;
use camfort_syntax::{Expression, StatementId, StatementKind};

use super::*;

fn printed_conditions(point: &mut Point<'_, '_>) -> StatementObligations {
    let mut collection = StatementObligations::default();
    if let StatementKind::InputOutput(transfer) = &point.unit.code.tree.statements[point.statement].kind {
        collection.obligations.extend(transfer.items.iter().map(|item| Obligation {
            rule: &STATEMENT_NOT_UNDERSTOOD,
            span: item.span,
            guard: Condition::True,
            condition: point.condition(item),
            regions: Vec::new(),
            subject: Subject::Sizes { available: Amount::new("", constant(0)), required: Amount::new("", constant(0)) },
            tolerance: None,
        }));
    }
    collection
}

struct NoShapes;

impl ShapeSource for NoShapes {
    fn shape(&self, _: &mut Point<'_, '_>, _: &Expression) -> Option<Vec<Term>> {
        None
    }

    fn passed_element_count(&self, _: &mut Point<'_, '_>, _: &Expression) -> Option<Term> {
        None
    }
}

struct NoCallees;

impl Callees for NoCallees {
    fn sites(&self, _: StatementId) -> &[CallSite<'_>] {
        &[]
    }

    fn summaries(&self, _: &CallSite<'_>) -> Vec<Option<Arc<ProcedureSummary>>> {
        Vec::new()
    }

    fn changes(&self, _: &CallSite<'_>) -> CallChanges<'_> {
        unreachable!("there are no call sites")
    }

    fn may_change_implicitly(&self, _: &EntityId) -> bool {
        true
    }

    fn record_provisos(&self, _: &CallSite<'_>, _: &[bool]) {}
}

fn verdict_name(point: &mut Point<'_, '_>) -> Option<&'static str> {
    let obligations = printed_conditions(point);
    check_statement(point, obligations, false).map(|statement| match statement.verdict {
        Verdict::Holds => "holds",
        Verdict::Fails(..) => "fails",
        Verdict::Contradicts(_) => "contradicts",
        Verdict::OnlyIf(_) => "only-if",
        Verdict::Assumed => "assumed",
        Verdict::Unreachable => "unreachable",
        Verdict::Undecided(_) => "undecided",
    })
}

/// Executes a subroutine in which `?` stands for `print *,`. Returns the verdicts, separated by blanks.
fn verdicts(body: &str) -> String {
    let text = format!("subroutine s(n, m, x)\nreal x(n)\n{}\nend\n", body.replace('?', "print *,"));
    let project = Project::new(&[], Vec::new(), SourceOptions::default());
    let view = project.view(Path::new("s.f90"), text);
    assert_eq!(view.outline().unparsed_statements, []);
    let (tree, resolved) = (view.tree(), view.names());
    let (procedures, unit) = (FileProcedures::new(tree, resolved), tree.executable_units()[0]);
    let flow = unit_flow(tree, resolved, unit, procedures.statements(unit).to_vec(), procedures.effects(unit));
    let (file, model) = (FileVariables::new(&procedures), ProgramModel::default());
    let code = UnitCode::new(tree, resolved, &flow, &file, &NoCallees);
    let program = ProgramFacts { derived: &model.data, effects: &model.effects, stated: &[] };
    let solver = ConditionSolver::new(DecisionProcedure::default(), Arc::default());
    let mut names = Vec::new();
    SymbolicUnit::new(&code, regions(tree, &flow).expect("structured loops"), &NoShapes, program, solver)
        .walk(&mut |point| names.extend(verdict_name(point)));
    names.join(" ")
}

#[test]
fn assignments_are_expressed_by_entry_values() {
    assert_eq!(verdicts("k = n + 1; n = 2*k; ? n == 2*k; ? n < 2*k; ? k > m"), "holds fails assumed");
}

#[test]
fn branches_constrain_their_statements_and_join() {
    assert_eq!(verdicts("if (n > 3) then; ? n > 2; else; ? n > 3; end if"), "holds fails");
    assert_eq!(verdicts("k = 1; if (n > 3) k = n; ? k >= 1; ? k == 2; ? k == 1"), "holds fails assumed");
    assert_eq!(verdicts("select case (n); case (1:2); ? n < 3; case default; ? n == 2; end select"), "holds fails");
    assert_eq!(verdicts("if (n < 1) return; ? n >= 1"), "holds");
}

#[test]
fn obligations_are_facts_for_later_statements() {
    assert_eq!(verdicts("? n > m; ? n < m"), "assumed contradicts");
    assert_eq!(verdicts("? n > m; n = n - 5; ? n < m"), "assumed assumed");
}

#[test]
fn a_loop_is_checked_at_both_ends() {
    assert_eq!(verdicts("do i = 1, n; ? i <= n; ? i < n; ? i > 1; ? i <= m; end do"), "holds fails fails assumed");
    assert_eq!(verdicts("do i = 1, 8, 3; ? i <= 7; ? i <= 6; end do"), "holds fails");
    assert_eq!(verdicts("do i = 1, n; if (x(i) > 0) exit; ? i < n; end do"), "assumed");
}

#[test]
fn variables_that_a_loop_changes_are_counted_or_forgotten() {
    assert_eq!(verdicts("k = 0; do i = 1, 5; k = k + 2; ? k == 2*i; end do; ? k == 10; ? i == 6"), "holds holds holds");
    assert_eq!(verdicts("k = 1; do i = 1, n; k = 2*k; end do; ? k == 1"), "assumed");
    assert_eq!(verdicts("k = 0; do while (k < n); k = k + 1; ? k < n; end do"), "fails");
}

#[test]
fn an_assignment_before_an_exit_is_not_seen_by_the_iterations() {
    let search = |end: &str| format!("k = 0; do i = 1, n; ? k == 0; if (x(i) > 0) then; k = i; {end}; end if; end do");
    assert_eq!(verdicts(&search("exit")), "holds");
    assert_eq!(verdicts(&search("cycle")), "assumed");
    assert_eq!(verdicts(&search("if (m > 0) exit")), "assumed");
    assert_eq!(verdicts(&(search("exit") + "; ? k == 0")), "holds assumed");
}

#[test]
fn a_while_loop_on_data_does_not_hide_the_statements_after_it() {
    assert_eq!(verdicts("do i = 1, n; do while (x(i) > 1); x(i) = x(i)/2; end do; ? i < n; end do"), "fails");
    assert_eq!(verdicts("do while (k < n); k = 2*k; end do; ? k >= n"), "holds");
}

#[test]
fn a_failure_under_a_related_unknown_test_is_not_certain() {
    assert_eq!(verdicts("if (btest(n, 0)) then; if (m > 0) then; ? m < 0; end if; end if"), "fails");
    assert_eq!(verdicts("k = n; if (btest(n, 0)) then; if (n > 0) then; ? k < 0; end if; end if"), "undecided");
}
