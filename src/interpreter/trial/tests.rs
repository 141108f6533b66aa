//! Runs of small procedures, without a second version.

use std::ops::RangeInclusive;
use std::path::PathBuf;

use camfort_project::workspace::{Driver, Files, OtherFiles, SourceOptions};
use camfort_semantics::identity::EntityId;
use camfort_syntax::StatementId;

use super::*;
use crate::HaltKind;
use crate::execution::{Agreement, Budget, CallKind, OutputPair, Resource};
use crate::inputs::{Inputs, Reals, Scenario};
use crate::probe::Probes;
use crate::program::{Component, Entity, File, Site};
use crate::value::Data;

const BUDGET: Budget = Budget { steps: 100_000, bytes: 20 << 20 };

/// An environment in which nothing has changed, and no callee is executed.
struct Unchanged<'p> {
    program: &'p Program<'p>,
    takes_shortcuts: bool,
}

impl Environment for Unchanged<'_> {
    fn is_removed(&self, _: &EntityId) -> bool {
        false
    }

    fn is_near_edit(&self, _: &str) -> bool {
        false
    }

    fn inlines(&self, _: ProgramUnit<'_>) -> bool {
        false
    }
    fn is_result(&self, _: Entity<'_>) -> bool {
        true
    }

    fn shares_variable(&self, _: Entity<'_>) -> bool {
        true
    }
    fn is_safe_from_calls(&self, _: Entity<'_>) -> bool {
        false
    }

    fn shares_component(&self, _: &Component<'_>) -> bool {
        true
    }
    fn has_directives(&self, _: ProgramUnit<'_>) -> bool {
        false
    }

    fn presence(&self, _: Entity<'_>, _: &[&str], _: bool) -> crate::parallel::Presence {
        crate::parallel::Presence::Absent
    }

    fn other_program(&self) -> &Program<'_> {
        self.program
    }
    fn shared_name(&self, procedure: ProgramUnit<'_>) -> String {
        procedure.name().to_owned()
    }
    fn old_site(&self, statement: Site) -> Site {
        statement
    }
    fn layout(&self, _: &File, _: &EntityId) -> Option<Layout> {
        None
    }
    fn may_skip(&self, _: ProgramUnit<'_>, _: RangeInclusive<StatementId>) -> bool {
        self.takes_shortcuts
    }
    fn skips(&self, _: Site) -> bool {
        false
    }
    fn max_iterations(&self, _: Site) -> Option<u32> {
        None
    }
    fn may_shrink(&self, _: Entity<'_>, value: i64) -> bool {
        self.takes_shortcuts && value > 16
    }
}

/// The procedure `step` of a text, with the knowledge about its inputs.
struct Subject<'p> {
    environment: Unchanged<'p>,
    procedure: ProgramUnit<'p>,
    inputs: Inputs,
    scenario: Scenario,
}

impl Subject<'_> {
    /// Runs the procedure until its sizes have settled.
    fn run(&mut self, earlier: Option<&Execution>) -> Execution {
        loop {
            assert!(self.inputs.choose(&self.scenario));
            let trial = Trial {
                expected_nodes: 0,
                environment: &self.environment,
                changes: &KnownChanges::default(),
                excerpt: None,
                inputs: &mut self.inputs,
                assumptions: &[],
                earlier_calls: earlier.map(|run| &run.calls[..]),
                standard: None,
                probes: &Probes::default(),
                budget: BUDGET,
            };
            let run = run_procedure(self.environment.program, self.procedure, trial);
            run.violations.iter().for_each(|violation| self.inputs.avoid(violation));
            if !self.inputs.is_outdated() {
                return run;
            }
        }
    }
}

/// Tests `subroutine step`, given the rest of its text and any further units.
fn with_step(text: &str, test: impl FnOnce(&mut Subject<'_>) + Send) {
    let (source, paths) = (format!("subroutine step{text}\nend subroutine\n"), [PathBuf::from("a.f90")]);
    let options = SourceOptions {
        files: Files::default().with_texts([(&paths[0], source.into_bytes())]),
        ..SourceOptions::default()
    };
    let driver = Driver::new(Some(1)).expect("one thread can be started");
    let project = driver.build_project(&paths, &paths, options, OtherFiles::Never, &mut || ());
    driver.install(|| {
        let program = Program::new(&project);
        let procedure = program
            .unit_at(program.file_at(&paths[0]).expect("the file is in the project"), ["step"])
            .expect("the file has a procedure step");
        let environment = Unchanged { program: &program, takes_shortcuts: false };
        test(&mut Subject { environment, procedure, inputs: Inputs::default(), scenario: Scenario::default() })
    });
}

fn output(run: &Execution, name: &str) -> f64 {
    let output = run.outputs.iter().find(|output| output.element.to_string() == name);
    output.and_then(|output| output.value.data.to_float()).unwrap_or_else(|| panic!("no {name} in {:?}", run.halt))
}

#[test]
fn sizes_grow_until_the_subscripts_are_in_bounds() {
    with_step("(n, m, a, b)\nreal :: a(n), b(m)\ndo i = 1, n\na(i) = b(i + 7)\nend do", |subject| {
        let run = subject.run(None);
        assert!(run.violations.is_empty() && run.halt.is_none() && run.outputs.len() >= 2);
    });
}

#[test]
fn a_repeated_run_is_paired_call_by_call_even_if_arguments_differ_only_by_rounding() {
    let text = "(a, b, x)\nreal :: x(40)\ninterface\npure function f(y)\nintent(in) :: y\nend\nend interface
        do i = 1, 20\nx(i) = f(a*i*b)\nx(20 + i) = f(a*(i*b))\nend do";
    with_step(text, |subject| {
        let first = subject.run(None);
        let second = subject.run(Some(&first));
        assert!(first.calls.iter().any(|call| first.calls.iter().any(|other| {
            OutputPair::all(&call.arguments, &other.arguments)[0].agreement() == Agreement::Rounding
        })));
        assert!(
            OutputPair::all(&first.outputs, &second.outputs).iter().all(|pair| pair.agreement() == Agreement::Same)
        );
    });
}

#[test]
fn an_undeclared_value_depends_only_on_its_designator() {
    let text = "(g, x)\nuse library\ntype(grid) :: g\nreal :: x(3)
        x(1) = g%dx(1)*g%scale\nx(2) = g%dx(2)*g%scale\nx(3) = g%scale*g%dx(1)";
    with_step(text, |subject| {
        let run = subject.run(None);
        assert!(run.calls.is_empty());
        assert_eq!(output(&run, "x(1)"), output(&run, "x(3)"));
        assert_ne!(output(&run, "x(1)"), output(&run, "x(2)"));
    });
}

#[test]
fn random_numbers_keep_their_range_among_signed_inputs() {
    with_step("(x)\nreal :: x(50)\ncall random_number(x)", |subject| {
        subject.scenario.reals = Reals::Signed;
        let run = subject.run(None);
        assert!((1..=50).all(|index| (0.0..1.0).contains(&output(&run, &format!("x({index})")))));
    });
}

#[test]
fn a_call_that_never_returns_ends_the_run() {
    for (body, stops) in [("stop", true), ("if (x > 0) stop", false), ("if (x > 0) return\nstop", false)] {
        with_step(&format!("(x)\ncall fail(x)\nend\nsubroutine fail(x)\n{body}"), |subject| {
            let has_stopped = subject.run(None).halt.is_some_and(|halt| matches!(halt.kind, HaltKind::Stop(_)));
            assert_eq!(has_stopped, stops, "{body}");
        });
    }
}

#[test]
fn a_call_ends_the_run_if_only_an_absent_option_lets_it_return() {
    for (arguments, change, stops) in [
        ("x", "", true),
        ("x, .false.", "", false),
        ("is_fatal=x > 0, x=x", "", false),
        ("x", "if (x > 0) ends = .false.", false),
        ("x", "call choose(ends)", false),
        ("x", "read (*, nml=options)", false),
        ("x", "do k = 1, 2\nif (.not. ends) return\nends = x > 0\nend do\nends = .true.", false),
        ("x", "if (.not. present(is_fatal)) return", false),
    ] {
        let text = format!(
            "(x)\ninterface\nsubroutine fail(x, is_fatal)\nlogical, optional :: is_fatal\nend\nend interface
            call fail({arguments})\nend\nsubroutine fail(x, is_fatal)\nlogical, optional :: is_fatal\nlogical :: ends
            namelist /options/ ends\nends = .true.\nif (present(is_fatal)) ends = is_fatal\n{change}
            if (ends) then\nprint *, x\nstop\nend if"
        );
        with_step(&text, |subject| {
            let has_stopped = subject.run(None).halt.is_some_and(|halt| matches!(halt.kind, HaltKind::Stop(_)));
            assert_eq!(has_stopped, stops, "{arguments}: {change}");
        });
    }
}

#[test]
fn a_skipped_statement_gives_new_values_to_variables_of_every_type() {
    with_step("(x, k, y)\nk = -7\nk = 9*erfc_scaled(x)\ny = erfc_scaled(x)", |subject| {
        assert!(subject.run(None).halt.is_some_and(|halt| matches!(halt.kind, HaltKind::NotModelled(_))));
        subject.environment.takes_shortcuts = true;
        let run = subject.run(None);
        assert!(run.calls.iter().map(|call| call.kind).eq([CallKind::Skipped; 2]));
        assert!(output(&run, "k") != -7.0 && output(&run, "y") > 0.0);
    });
}

#[test]
fn only_a_constant_that_is_nothing_but_a_size_shrinks() {
    let text = "(a, k)\ninteger, parameter :: nx = 500000, ny = 20, code = 77\nreal :: a(nx, ny)
        a = 0\nk = code\nif (ny > 18) a(1, ny) = 1";
    with_step(text, |subject| {
        assert!(subject.run(None).halt.is_some_and(|halt| matches!(halt.kind, HaltKind::Budget(Resource::Steps))));
        subject.environment.takes_shortcuts = true;
        let run = subject.run(None);
        assert_eq!([output(&run, "k"), output(&run, "a(1,20)")], [77.0, 1.0]);
    });
}

#[test]
fn one_repair_reverses_a_comparison() {
    for test in ["t > 273.15", "2*t - 3 < -40", "t < 1e-9", "any(z(2:) <= z(:4))", "t /= 0"] {
        with_step(&format!("(t, z, is_met)\nreal :: z(5)\nlogical :: is_met\nis_met = {test}"), |subject| {
            let mut outcomes = Vec::new();
            for _ in 0..2 {
                let run = subject.run(None);
                let output = run.outputs.iter().find(|output| output.element.variable.as_name() == Some("is_met"));
                let value = &output.expect("the run assigns is_met").value;
                outcomes.push(matches!(value.data, Data::Logical(true)));
                if let Some(&repair) = run.traces.repairs(value.trace).first() {
                    subject.scenario.adjustments.add(repair);
                }
            }
            assert_ne!(outcomes[0], outcomes[1], "{test}");
        });
    }
}

#[test]
fn equivalenced_arrays_share_their_cells_only_if_they_start_together() {
    for (set, is_modelled) in [("a, b", true), ("a(1,1), b(1)", true), ("a(2,1), b(1)", false)] {
        with_step(&format!("(x)\nreal :: a(2,2), b(4)\nequivalence ({set})\na(1,2) = 5\nx = b(3)"), |subject| {
            let run = subject.run(None);
            assert!(if is_modelled { output(&run, "x") == 5.0 } else { run.halt.is_some() }, "{set}");
        });
    }
}
