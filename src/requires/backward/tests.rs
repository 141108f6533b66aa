//! Tests of the engine's operations on small procedures: statements, propagation, loops and contracts.

use std::path::Path;
use std::sync::Arc;

use camfort_project::program::{Collector, FailureOptions, ProgramModel};
use camfort_project::workspace::{FileSummaries, FileView, Project, SourceOptions, SummaryLookup};
use camfort_semantics::identity::UnitPath;
use camfort_semantics::names::GlobalName;
use camfort_solve::DecisionProcedure;
use camfort_syntax::{StatementKind, UnitId};

use super::file::{FileConditions, Options, PreconditionSummary};
use super::procedure::{NormalStop, ProcedureContract, UndecidedReason};
use super::term::{StateTerm, VariableRoot};
use super::text::text;

/// Analyses a source file, and passes the result and the id of procedure `p` to `inspect`.
fn analyse<R>(source: &str, inspect: impl FnOnce(&FileConditions<'_>, UnitId) -> R) -> R {
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("test.f90"), source);
    assert_eq!(view.outline().unparsed_statements, []);
    let program = ProgramModel::new(&mut Collector::with_view(&view));
    let cache = FileSummaries::default();
    let summarise = |_: &FileView<'_>, _: &SummaryLookup<'_, PreconditionSummary>| PreconditionSummary::default();
    let summaries = SummaryLookup::new(&project, &cache, &summarise, None);
    let options =
        Options { failures: FailureOptions::default(), solver: DecisionProcedure::default(), answers: Arc::default() };
    let file = FileConditions::new(&view, &program, &summaries, &options);
    let tree = view.tree();
    let is_p = |&unit: &UnitId| tree.unit_name(unit).is_some_and(|name| tree.names.text(name) == "p");
    inspect(&file, tree.units.indices().find(is_p).expect("the source has a procedure p"))
}

/// Returns the source of a subroutine `p` with the given body and the dummy arguments that all tests share.
fn subroutine(body: &str) -> String {
    let declarations = "integer :: n, m, a(10), i, k\nreal, allocatable :: v(:)\nlogical :: flag";
    format!("subroutine p(n, m, a, v, flag)\n{declarations}\n{body}\nend subroutine\n")
}

/// Prints a condition, with a mark if it depends on an unknown value.
fn display(condition: &StateTerm) -> String {
    format!("{}{}", if condition.has_unknown() { "approx. " } else { "" }, text(condition))
}

/// Returns the precondition of a statement for a postcondition.
fn precondition(statement: &str, postcondition: &str) -> String {
    analyse(&subroutine(&format!("{statement}\nif ({postcondition}) continue")), |file, id| {
        let precondition = file.with_unit(id, |unit| {
            let check_position = unit.flow.statements.last_idx() - 1;
            let id = unit.flow.statements[check_position];
            let StatementKind::If { condition, .. } = &unit.tree.statements[id].kind else { panic!("not the test") };
            let postcondition = unit.lowering.expression(id, condition);
            let precondition = unit.statements.precondition(&postcondition, check_position - 1);
            assert!(precondition == postcondition || unit.statements.may_affect(check_position - 1, &postcondition));
            display(&precondition)
        });
        precondition.expect("the unit has statements")
    })
}

fn contract(source: &str) -> Arc<ProcedureContract> {
    analyse(source, |file, unit| Arc::clone(&file.unit_requirements[&unit].contract))
}

fn requirements_in(source: &str) -> Vec<String> {
    let prefix = |condition: &StateTerm| if condition.has_unknown() { "approx. " } else { "" };
    contract(source)
        .requirements
        .iter()
        .map(|requirement| format!("{}{}", prefix(&requirement.condition), text(&requirement.displayed_condition())))
        .collect()
}

fn requirements(body: &str) -> Vec<String> {
    requirements_in(&subroutine(body))
}

#[test]
fn an_assignment_substitutes_its_value() {
    assert_eq!(precondition("n = m + 2", "n > 5"), "m > 3");
    assert_eq!(precondition("n = n - 1", "n > 0"), "n > 1");
    assert_eq!(precondition("n = 3", "m > 5"), "m > 5");
}

#[test]
fn an_assignment_to_an_element_affects_only_equal_subscripts() {
    assert_eq!(precondition("a(1) = m", "a(1) > 0"), "m > 0");
    assert_eq!(precondition("a(1) = m", "a(2) > 0"), "a(2) > 0");
    assert_eq!(precondition("a(n) = 1", "a(2) > 0"), "n == 2 .or. a(2) > 0");
    assert_eq!(precondition("n = m", "a(n) > 0"), "a(m) > 0");
}

#[test]
fn input_makes_a_value_unknown() {
    assert_eq!(precondition("read *, n", "n > 0"), "approx. n > 0");
    assert_eq!(precondition("read *, n", "m > 0"), "m > 0");
}

#[test]
fn an_allocation_answers_the_inquiries_about_its_object() {
    assert_eq!(precondition("allocate (v(7))", "size(v) > n"), "n < 7");
    assert_eq!(precondition("deallocate (v)", "allocated(v)"), ".false.");
}

#[test]
fn a_branch_guards_the_condition_inside_it() {
    assert_eq!(requirements("if (flag) then\nif (n < 1) error stop\nend if"), [".not. flag .or. n >= 1"]);
    assert_eq!(
        requirements("select case (m)\ncase (1, 2)\ncase default\nerror stop\nend select"),
        ["m == 1 .or. m == 2"]
    );
    assert_eq!(requirements("if (n) 1, 2, 2\n1 error stop\n2 continue"), ["n >= 0"]);
    assert_eq!(requirements("go to (1, 2), n\nreturn\n1 return\n2 error stop"), ["n /= 2"]);
}

#[test]
fn each_check_assumes_that_the_earlier_ones_passed() {
    assert_eq!(requirements("if (n < 1) error stop\nif (m < n) error stop"), ["n >= 1", "m >= n"]);
    assert_eq!(requirements("if (n < 1) error stop\nif (n < 0) error stop"), ["n >= 1"]);
}

#[test]
fn a_check_in_a_counted_loop_holds_for_all_iterations() {
    assert_eq!(requirements("do i = 1, n\nif (a(i) < 0) error stop\nend do"), ["all(a(1:n) >= 0)"]);
}

#[test]
fn a_counted_loop_adds_its_increments() {
    let requirements_with =
        |step: &str| requirements(&format!("k = m\ndo i = 1, 5\n{step}\nend do\nif (k > 20) error stop"));
    assert_eq!(requirements_with("k = k + 2"), ["m <= 10"]);
    assert_eq!(requirements_with("if (flag) then\nk = k + 2\nend if"), ["approx. k <= 20"]);
    assert_eq!(requirements_with("do n = 1, 2\nk = k + 2\nend do"), ["approx. k <= 20"]);
}

#[test]
fn a_go_to_loop_keeps_only_the_variables_that_it_does_not_change() {
    let after_loop = |check: &str| requirements(&format!("1 m = m / 2\nif (m > 9) go to 1\nif ({check}) error stop"));
    assert_eq!(after_loop("n < 1"), ["n >= 1"]);
    assert!(after_loop("m < 1").iter().all(|condition| condition.starts_with("approx.")));
}

#[test]
fn a_jump_into_a_loop_leaves_the_condition_undecided() {
    let body = "if (flag) go to 2\n1 m = m + 1\n2 if (n < m) error stop\nif (m < 9) go to 1";
    let reasons: Vec<UndecidedReason> =
        contract(&subroutine(body)).undecided.iter().map(|undecided| undecided.reason).collect();
    assert_eq!(reasons, [UndecidedReason::JumpIntoLoop]);
}

#[test]
fn a_contract_has_the_changed_arguments_and_their_values() {
    let contract = contract(&subroutine("m = 2 * n"));
    let changed_dummies: Vec<&str> =
        contract.dummies.iter().filter(|dummy| dummy.is_changed).map(|dummy| dummy.name.as_str()).collect();
    assert_eq!(changed_dummies, ["m"]);
    let values: Vec<[String; 2]> =
        contract.returned_values.iter().map(|(key, value)| [text(key), text(value)]).collect();
    assert_eq!(values, [["m", "2*n"]]);
    assert!(!contract.may_change_anything && !contract.always_fails);
}

#[test]
fn a_contract_has_the_side_effects_of_callees() {
    let module = "module state\ninteger :: steps\ncontains\nsubroutine advance\nsteps = steps + 1\nend subroutine\n";
    let calling = |callee: &str| contract(&format!("{module}subroutine p\ncall {callee}\nend subroutine\nend module"));
    let known_callee_contract = calling("advance");
    assert_eq!(
        Vec::from_iter(&known_callee_contract.changed_variables),
        [&VariableRoot::Global(GlobalName::Module(UnitPath::top_level("state").entity("steps")).into())]
    );
    assert!(!known_callee_contract.may_change_anything && calling("elsewhere").may_change_anything);
}

#[test]
fn a_contract_says_when_the_program_ends() {
    let NormalStop::Unless(condition) = &contract(&subroutine("if (n == 0) stop")).termination else {
        panic!("no condition")
    };
    assert_eq!(text(condition), "n /= 0");
    assert!(contract(&subroutine("m = 1\nerror stop")).always_fails);
}

#[test]
fn a_call_binds_the_requirements_and_the_results_of_its_callee() {
    let callee = "subroutine halve(x, y)\ninteger :: x, y\nif (x < 2) error stop\ny = x - 1\nend subroutine\n";
    let source = subroutine("call halve(n + 1, k)\nif (k > 8) error stop") + callee;
    assert_eq!(requirements_in(&source), ["n >= 1", "n <= 8"]);
}

#[test]
fn an_argument_survives_mutually_recursive_callees_that_only_read_it() {
    let source = |statement: &str| {
        let callee_source = format!("recursive subroutine q(x)\ninteger :: x\n{statement}\ncall p(x)\nend subroutine");
        format!("recursive subroutine p(n)\ninteger :: n\nif (n > 9) call q(n)\nend subroutine\n{callee_source}")
    };
    assert!(!contract(&source("print *, x")).dummies[0].is_changed);
    assert!(contract(&source("x = x - 1")).dummies[0].is_changed);
}

#[test]
fn an_unknown_procedure_changes_a_protected_variable_only_through_its_module() {
    let requirements_after = |attribute: &str, statement: &str| {
        let setter = "subroutine reset\nn = 0\nend subroutine";
        let check = format!("subroutine p\n{statement}\nif (n < 1) error stop\nend subroutine");
        requirements_in(&format!("module settings\ninteger, {attribute} :: n\ncontains\n{setter}\n{check}\nend module"))
    };
    for statement in ["call unknown", "x = unknown(1)", "do i = 1, 3\ncall unknown\nend do"] {
        assert_eq!(requirements_after("protected", statement), ["n >= 1"], "{statement}");
        assert_eq!(requirements_after("private", statement), ["n >= 1"], "{statement}");
        assert_eq!(requirements_after("public", statement), ["approx. n >= 1"], "{statement}");
    }
    assert_eq!(requirements_after("private", "call unknown(reset)"), ["approx. n >= 1"]);
    assert_eq!(requirements_after("private", "call unknown(n)"), ["approx. n >= 1"]);
    assert_eq!(requirements_after("private, target", "call unknown"), ["approx. n >= 1"]);
}
