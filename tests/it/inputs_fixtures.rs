//! Tests `inputs` on faulty data files for the programs that `tests/fixtures/inputs/cases.json` lists.
//!
//! Each case names its files by unit (`check`), and the file, line, column and code of each required finding
//! (`expect`). `optional` findings are allowed too. gfortran confirmed each finding: the program fails at `at`, and
//! continues once `fix` is applied.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

/// A finding: file, line, column, code.
type Found = (String, u64, u64, String);

#[test]
fn exactly_the_faults_in_the_data_are_found() {
    let base = base();
    let mut differences = Vec::new();
    let mut count = 0;
    for program in programs() {
        for case in program["data"].as_array().unwrap() {
            count += 1;
            let findings = inputs(&program, case, &[]);
            differences.extend(difference(&program, case, &findings));
        }
    }
    assert!(count > 90, "only {count} cases in {}", base.display());
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn a_plan_that_was_written_finds_the_same() {
    let directory = tempfile::tempdir().unwrap();
    let mut differences = Vec::new();
    for program in programs() {
        let plan = directory.path().join("plan.json");
        let output = command(&["inputs", "--format", "json"], &sources(&program));
        assert!(output.status.success());
        std::fs::write(&plan, output.stdout).unwrap();
        for case in program["data"].as_array().unwrap() {
            let findings = inputs(&program, case, &["--plan", plan.to_str().unwrap()]);
            differences.extend(difference(&program, case, &findings));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

/// Data that was never checked must not count as valid.
#[test]
fn data_that_no_program_reads_is_an_error() {
    let (program, data) = (base().join("tides/tides.f90"), base().join("tides/records.dat"));
    let check = format!("--check=unknown={}", data.display());
    let outcome = command(&["inputs", &check], &[program.display().to_string()]);
    assert_eq!(outcome.status.code(), Some(2));
    let notes = String::from_utf8_lossy(&outcome.stderr);
    assert!(notes.contains("nothing was checked") && !notes.contains("no problems found"), "{notes}");
}

#[test]
fn an_error_that_hides_a_later_file_is_the_result_of_the_run() {
    let path = |name: &str| base().join("stations").join(name).display().to_string();
    let settings = format!("--check=*={}", path("control.stdin.nml"));
    let data = format!("--check=44={}", path("control.stations.dat"));
    let outcome = command(&["inputs", &settings, &data], &[path("stations.f90")]);
    assert_eq!(outcome.status.code(), Some(1));
    let notes = String::from_utf8_lossy(&outcome.stderr);
    assert!(notes.contains("control.stations.dat' is not checked"), "{notes}");
}

#[test]
fn data_that_a_saved_plan_does_not_read_is_named_with_advice() {
    let directory = tempfile::tempdir().unwrap();
    let plan = directory.path().join("plan.json");
    let program = base().join("tides/tides.f90").display().to_string();
    std::fs::write(&plan, command(&["inputs", "--format", "json"], &[program]).stdout).unwrap();
    let outcome = command(&["inputs", "--check=unknown=records.dat", "--plan", plan.to_str().unwrap()], &[]);
    assert_eq!(outcome.status.code(), Some(2));
    let notes = String::from_utf8_lossy(&outcome.stderr);
    assert!(notes.contains("cannot match 'unknown=records.dat'") && notes.contains("--check UNIT=FILE"), "{notes}");
}

/// Covers initial values, DATA, constant arrays, COMMON and short integers. gfortran confirmed each expected result.
#[test]
fn values_that_declarations_give_are_known() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("in.txt");
    let cases = [
        ("3 1 1.0 1\n5\n", None),
        ("6 1 1.0 1\n5\n", Some("most")),
        ("1 1 1.0 1\n5\n", Some("least")),
        ("3 3 1.0 1\n5\n", Some("allowed")),
        ("3 1 20.5 1\n5\n", Some("scale")),
        ("3 1 6.5 1\n5\n", Some("common")),
        ("3 1 1.0 1\n300\n", Some("wrapped")),
        ("3 1 1.0 1\n60\n", Some("twice")),
        ("3 1 1.0 1\n100\n", None),
    ];
    for (text, expected) in cases {
        std::fs::write(&data, text).unwrap();
        let check = format!("--check=*={}", data.display());
        let source = base().join("known/known.f90").display().to_string();
        let outcome = command(&["inputs", "--format", "json", &check], &[source]);
        let document: Value = serde_json::from_slice(&outcome.stdout).unwrap();
        let findings = document["findings"].as_array().unwrap();
        let stops: Vec<bool> = findings
            .iter()
            .map(|finding| expected.is_some_and(|text| finding.to_string().contains(&format!("(\\\"{text}\\\")"))))
            .collect();
        assert_eq!(stops, vec![true; usize::from(expected.is_some())], "{text}: {findings:?}");
    }
}

/// With `--approximate`, the known part of a partly unknown condition gives a warning.
#[test]
fn the_known_part_of_a_condition_gives_a_warning() {
    let directory = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        std::fs::write(directory.path().join(name), text).unwrap();
        directory.path().join(name).display().to_string()
    };
    let program = "integer :: n, m\nlogical, external :: is_strict\nread (*, *) n, m\nif (is_strict((m))) then\n  \
                   if (n < 1) stop 'n'\nend if\nif (m < 1) stop 'm'\nprint *, n, m\nend\n";
    let sources = [file("p.f90", program)];
    let check = format!("--check=*={}", file("in.txt", "0 0\n"));
    let check_with = |options: &[&str]| {
        let outcome = command(&[&["inputs", "--format", "concise", &check], options].concat(), &sources);
        (outcome.status.code(), String::from_utf8(outcome.stdout).unwrap())
    };
    let (status, exact) = check_with(&[]);
    assert!(status == Some(1) && exact.contains("m >= 1") && !exact.contains("n >= 1"), "{exact}");
    let (_, approximate_output) = check_with(&["--approximate"]);
    let warned = approximate_output.lines().find(|line| line.contains("n >= 1")).unwrap();
    assert!(warned.contains("warning") && approximate_output.lines().count() == 2, "{approximate_output}");
    std::fs::write(directory.path().join("in.txt"), "0 1\n").unwrap();
    assert_eq!(check_with(&["--approximate"]).0, Some(0));
    let plan = String::from_utf8(command(&["inputs", "--approximate"], &sources).stdout).unwrap();
    assert!(plan.contains("needs m >= 1") && plan.contains("approx. n >= 1"), "{plan}");
}

/// Procedures in `fatal` end the program, and `stops` makes every STOP with a message a failure.
#[test]
fn failures_of_the_configuration_count() {
    let directory = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| {
        std::fs::write(directory.path().join(name), text).unwrap();
        directory.path().join(name).display().to_string()
    };
    let program = "integer :: n, m, k\ninteger, parameter :: fatal = 2\nread (*, *) n, m, k\nif (n < 1) call endrun('n')\n\
                   if (m < 1) call report(fatal, 'm')\nif (k < 1) call report(1, 'k')\nif (n > 9) stop 'large'\n\
                   stop 'done'\nend\n";
    let sources = [file("p.f90", program)];
    let output_for = |config: &str, data: &str| {
        let config = format!("--config={}", file("camfort.toml", config));
        let check = format!("--check=*={}", file("in.txt", data));
        let outcome = command(&["inputs", "--format", "concise", &config, &check], &sources);
        String::from_utf8(outcome.stdout).unwrap()
    };
    assert_eq!(output_for("", "0 0 0\n"), "");
    let fatal = "[requires]\nfatal = [\"endrun\", \"report(1 = FATAL)\"]\n";
    assert_eq!(output_for(fatal, "1 1 0\n"), "");
    let output = output_for(fatal, "0 0 0\n");
    let lines: Vec<&str> = output.lines().collect();
    let is_reported_at = |line: usize, location: &str| lines[line].contains("I002") && lines[line].contains(location);
    assert!(lines.len() == 2 && is_reported_at(0, "p.f90:4") && is_reported_at(1, "p.f90:5"), "{output}");
    let stops = "integer :: n\nread (*, *) n\nif (n < 1) call finish\nend\nsubroutine finish\nstop 'halt'\nend\n";
    let sources = [file("q.f90", stops)];
    let output_for = |config: &str| {
        let config = format!("--config={}", file("camfort.toml", config));
        let check = format!("--check=*={}", file("in.txt", "0\n"));
        let outcome = command(&["inputs", "--format", "concise", &config, &check], &sources);
        String::from_utf8(outcome.stdout).unwrap()
    };
    assert_eq!(output_for(""), "");
    let output = output_for("[requires]\nstops = \"text\"\n");
    assert!(output.lines().count() == 1 && output.contains("I002"), "{output}");
}

/// Tests one small program for each feature of plans. `kinds/x.plan` is the plan of `kinds/x.f90`, and comments
/// `!! NAME=TEXT ; … -> CODE PLACE …` give the expected findings. `UPDATE_PLANS=1` regenerates the plans.
#[test]
fn small_programs_have_their_plans_and_findings() {
    let directory = base().join("kinds");
    let mut programs: Vec<String> = std::fs::read_dir(&directory)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().to_string_lossy().into_owned())
        .filter(|name| name.ends_with(".f90"))
        .collect();
    programs.sort();
    let mut failures = Vec::new();
    for program in programs {
        let plan = directory.join(program.replace(".f90", ".plan"));
        let printed_plan = run_in(&directory, &["inputs".to_owned(), program.clone()]);
        if std::env::var_os("UPDATE_PLANS").is_some() {
            std::fs::write(&plan, &printed_plan).unwrap();
        }
        let expected = std::fs::read_to_string(&plan).unwrap_or_default();
        if printed_plan != expected {
            failures.push(format!("{program}: the plan is\n{printed_plan}\nand not\n{expected}"));
        }
        let text = std::fs::read_to_string(directory.join(&program)).unwrap();
        for case in text.lines().filter_map(|line| line.trim().strip_prefix("!! ")) {
            failures.extend(wrong_case(&directory.join(&program), case));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Two external procedures with the same name are ambiguous, unless one is in the file of another program.
#[test]
fn two_procedures_with_one_name_are_ambiguous() {
    let directory = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| std::fs::write(directory.path().join(name), text).unwrap();
    let reads = "subroutine fetch(n)\ninteger :: n\nread (*, *) n\nend subroutine\n";
    file("a.f90", "program a\ninteger :: n\ncall fetch(n)\nread (*, *) n\nif (n < 1) stop 'n'\nend program\n");
    file("b.f90", reads);
    file("c.f90", &format!("program c\nend program\n{reads}"));
    let plan = |paths: &[&str]| {
        let paths = paths.iter().map(|path| (*path).to_owned());
        run_in(directory.path(), &[vec!["inputs".to_owned()], paths.collect()].concat())
    };
    let resolved_plan = plan(&["a.f90", "b.f90", "c.f90"]);
    assert!(resolved_plan.contains("b.f90:3") && resolved_plan.contains("needs n >= 1"), "{resolved_plan}");
    file("d.f90", reads);
    assert_eq!(plan(&["a.f90", "b.f90", "c.f90", "d.f90"]), resolved_plan, "a copy changes nothing");
    file("d.f90", &reads.replace("(*, *)", "(*, '(i3)')"));
    let ambiguous_plan = plan(&["a.f90", "b.f90", "c.f90", "d.f90"]);
    assert!(ambiguous_plan.contains("the input is unknown"), "{ambiguous_plan}");
}

/// Checks one line `NAME=TEXT ; … -> CODE NAME:LINE:COLUMN …`, and returns the difference if there is one.
fn wrong_case(program: &Path, case: &str) -> Option<String> {
    let directory = tempfile::tempdir().unwrap();
    let (data, expected) = case.split_once("->").unwrap();
    let mut arguments = vec!["inputs".to_owned(), "--format=json".to_owned(), program.display().to_string()];
    for data_file in data.split(" ; ") {
        let (name, text) = data_file.trim().split_once('=').unwrap();
        let file = if name == "*" { "stdin" } else { name };
        std::fs::write(directory.path().join(file), text.replace("\\n", "\n")).unwrap();
        arguments.extend(["--check".to_owned(), format!("{name}={file}")]);
    }
    let output = run_in(directory.path(), &arguments);
    let document: Value = serde_json::from_str(&output).unwrap_or_else(|_| panic!("{case}: {output}"));
    let findings = document["findings"].as_array().unwrap().iter();
    let descriptions = findings.map(|finding| {
        let start = &finding["span"]["start"];
        let (code, path) = (finding["code"].as_str().unwrap(), finding["path"].as_str().unwrap());
        format!("{code} {path}:{}:{}", start["line"], start["column"])
    });
    let actual: Vec<String> = descriptions.collect();
    let expected: Vec<&str> = expected.split(',').map(str::trim).filter(|entry| !entry.is_empty()).collect();
    (actual != expected).then(|| format!("{} {case}: {actual:?}", program.display()))
}

fn run_in(directory: &Path, arguments: &[String]) -> String {
    let outcome =
        Command::new(env!("CARGO_BIN_EXE_camfort-rs")).args(arguments).current_dir(directory).output().unwrap();
    String::from_utf8(outcome.stdout).unwrap()
}

fn base() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/inputs")
}

fn programs() -> Vec<Value> {
    let text = std::fs::read_to_string(base().join("cases.json")).unwrap();
    let cases: Value = serde_json::from_str(&text).unwrap();
    cases["inputs"].as_array().unwrap().clone()
}

fn sources(program: &Value) -> Vec<String> {
    let sources = program["sources"].as_array().unwrap().iter();
    sources.map(|source| base().join(source.as_str().unwrap()).display().to_string()).collect()
}

fn command(arguments: &[&str], rest: &[String]) -> std::process::Output {
    Command::new(env!("CARGO_BIN_EXE_camfort-rs")).args(arguments).args(rest).output().unwrap()
}

/// Returns the findings for the data files of a case. A unit from NEWUNIT is identified by its file name.
fn inputs(program: &Value, case: &Value, options: &[&str]) -> BTreeSet<Found> {
    let mut arguments: Vec<String> = Vec::new();
    for (unit, file) in case["check"].as_object().unwrap() {
        let is_unit = unit == "*" || unit.parse::<u32>().is_ok();
        let name = if is_unit { unit } else { program["files"][unit].as_str().unwrap() };
        let path = base().join(file.as_str().unwrap());
        arguments.extend(["--check".to_owned(), format!("{name}={}", path.display())]);
    }
    if options.is_empty() {
        arguments.extend(sources(program));
    }
    let options = [&["inputs", "--format", "json"], options].concat();
    let output = command(&options, &arguments);
    let text = String::from_utf8(output.stdout).unwrap();
    let document: Value = serde_json::from_str(&text).unwrap_or_else(|_| panic!("{text}"));
    let findings = document["findings"].as_array().unwrap().iter();
    let summaries = findings.map(|finding| {
        let start = &finding["span"]["start"];
        let path = finding["path"].as_str().unwrap();
        let name = Path::new(path).file_name().unwrap().to_string_lossy().into_owned();
        let (line, column) = (start["line"].as_u64().unwrap(), start["column"].as_u64().unwrap());
        (name, line, column, finding["code"].as_str().unwrap().to_owned())
    });
    summaries.filter(|finding| finding.3.starts_with('I')).collect()
}

fn difference(program: &Value, case: &Value, findings: &BTreeSet<Found>) -> Option<String> {
    let (mut required_findings, mut optional_findings) = (BTreeSet::new(), BTreeSet::new());
    for expectation in case["expect"].as_array().unwrap() {
        let file = Path::new(expectation["file"].as_str().unwrap()).file_name().unwrap().to_string_lossy().into_owned();
        let (line, column) = (expectation["line"].as_u64().unwrap(), expectation["column"].as_u64().unwrap());
        let expected = (file, line, column, expectation["code"].as_str().unwrap().to_owned());
        if expectation["optional"] == Value::Bool(true) {
            optional_findings.insert(expected)
        } else {
            required_findings.insert(expected)
        };
    }
    let missing: Vec<&Found> = required_findings.difference(findings).collect();
    let surplus: Vec<&Found> = findings
        .iter()
        .filter(|finding| !required_findings.contains(*finding) && !optional_findings.contains(*finding))
        .collect();
    let is_right = missing.is_empty() && surplus.is_empty();
    (!is_right).then(|| format!("{} {}: missing {missing:?}, surplus {surplus:?}", program["name"], case["name"]))
}

/// LAPACK's error handler stops the program, unless the files define their own.
#[test]
fn an_error_handler_among_the_files_is_followed() {
    let directory = tempfile::tempdir().unwrap();
    let file = |name: &str, text: &str| std::fs::write(directory.path().join(name), text).unwrap();
    file("a.f90", "program a\ninteger :: n\nread (*, *) n\nif (n < 1) call xerbla('a', 1)\nend program\n");
    file("b.f90", "subroutine xerbla(name, at)\ncharacter(*) :: name\ninteger :: at\nprint *, name\nend subroutine\n");
    let plan = |paths: &[&str]| {
        let paths = paths.iter().map(|path| (*path).to_owned());
        run_in(directory.path(), &[vec!["inputs".to_owned()], paths.collect()].concat())
    };
    assert!(plan(&["a.f90"]).contains("needs n >= 1"), "{}", plan(&["a.f90"]));
    assert!(!plan(&["a.f90", "b.f90"]).contains("needs"), "{}", plan(&["a.f90", "b.f90"]));
}

/// The examples in docs/reference/inputs.md are excerpts of the real output.
#[test]
fn the_examples_of_the_manual_are_what_the_program_prints() {
    let text = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/inputs.md")).unwrap();
    let examples: [(&str, &str, Vec<&str>); 2] = [
        ("unit 10, 'grades.txt'", "grades", vec!["grades.f90"]),
        ("error[I002]: '130'", "", vec!["--check", "*=cars/conditions.txt", "cars/cars.f90"]),
    ];
    for (first, directory, arguments) in examples {
        let arguments: Vec<String> = ["inputs"].into_iter().chain(arguments).map(str::to_owned).collect();
        let printed = run_in(&base().join(directory), &arguments);
        let printed: Vec<&str> = printed.lines().map(str::trim).collect();
        let lines = text.lines().skip_while(|line| !line.trim().starts_with(first));
        let example_lines = lines.take_while(|line| line.starts_with("    ") && line.trim() != "…").map(str::trim);
        let example_lines: Vec<&str> = example_lines.collect();
        assert!(example_lines.len() > 3, "{first} is no example any more");
        assert!(
            printed.windows(example_lines.len()).any(|lines| lines == example_lines),
            "{example_lines:#?} is not in {printed:#?}"
        );
    }
}
