//! `guard --same-results` as a gate: its three answers, and the lines that its findings mark.

use crate::common::guarded::{guard, program_versions, versions};
use crate::common::{Folder, Ran};

/// Returns a subroutine that has some statements in a loop.
fn kernel(body: &str) -> String {
    format!(
        "subroutine step(n, dx, near, far, p, m, u)\nreal :: dx, near, far, p(n), m(n), u(n), west, east, push\n\
         integer :: i, ip\ndo i = 2, n - 1\n{body}\nend do\nend subroutine\n"
    )
}

/// Runs the gate after one replacement in a text.
#[track_caller]
fn gate(text: &str, (old, new): (&str, &str), options: &[&str]) -> Ran {
    assert!(text.contains(old), "{old}");
    let folder = versions(text, &text.replacen(old, new, 1));
    guard(&folder, &[&["--same-results=algebraic", "--format", "concise"], options].concat())
}

/// Asserts that the first replacement passes without a note. Each of the others must be an error of the gate, and a
/// note of plain `guard` at the edited line.
#[track_caller]
fn assert_verdicts(body: &str, harmless: (&str, &str), slips: &[(&str, &str)]) {
    let text = kernel(body);
    let result = gate(&text, harmless, &[]);
    assert_eq!((result.status, &*result.output), (0, ""), "{harmless:?}");
    for &(old, new) in slips {
        assert_eq!(gate(&text, (old, new), &[]).status, 1, "{old} => {new}");

        let output = notes(&text, (old, new));
        let (index, line) = text.lines().enumerate().find(|(_, line)| line.contains(old)).unwrap();
        let [before, after] = [line, &line.replacen(old, new, 1)].map(|line| line.trim_matches([' ', '&']).to_owned());
        let is_marked = output.starts_with(&format!("./a.F90:{}:", index + 1));
        let is_quoted = output.contains(&format!("The code was `{before}`, and is now `{after}`"));
        assert!(is_marked && is_quoted && output.lines().count() == 1, "{old} => {new}: {output}");
    }
}

/// Returns the findings of plain `guard` on the stencils after one replacement in a text.
fn notes(text: &str, (old, new): (&str, &str)) -> String {
    guard(&versions(text, &text.replacen(old, new, 1)), &["--format", "concise", "--ignore", "A"]).output
}

#[test]
fn a_changed_stencil_is_a_note_without_the_option() {
    let folder = versions(&kernel("u(i) = p(i) - p(i-1)"), &kernel("u(i) = p(i) + p(i-1)"));
    let result = guard(&folder, &[]);
    assert!(result.status == 0 && result.output.contains("note[G010]"), "{}", result.output);
    let result = guard(&folder, &["--same-results"]);
    assert!(result.status == 1 && result.output.contains("error[G012]"), "{}", result.output);
    assert!(result.notes.ends_with("repeat the command with --write-baseline\n"), "{}", result.notes);
}

#[test]
fn the_options_for_the_exit_status_apply_to_all_three_answers() {
    let text = kernel("u(i) = 0.5*(p(i-1) + p(i+1))");
    let edits = [("p(i-1) + p(i+1)", "p(i+1) + p(i-1)"), ("p(i+1)", "p(i)"), ("do i", "call elsewhere(n)\ndo i")];
    for (options, statuses) in [
        (&["--quiet"][..], [0, 1, 3]),
        (&["--error-on-warning"], [0, 1, 1]),
        (&["--exit-zero"], [0, 0, 0]),
        (&["--write-baseline"], [0, 0, 0]),
        (&["--exit-zero", "missing.f90"], [2, 2, 2]),
    ] {
        assert_eq!(edits.map(|edit| gate(&text, edit, options).status), statuses, "{options:?}");
    }
    assert!(gate(&text, edits[2], &["--quiet"]).output.contains("G015 warning"));
}

#[test]
fn only_an_explicit_option_turns_a_rule_of_the_gate_off() {
    let text = kernel("! camfort: allow(G012)\nu(i) = p(i) - p(i-1)");
    let slip = ("- p(", "+ p(");
    let result = gate(&text, slip, &[]);
    assert!(result.status == 1 && result.output.contains("cannot be allowed by a comment"), "{}", result.output);
    assert_eq!(gate(&text, slip, &["--select", "G002"]).status, 2);
    assert_eq!(gate(&text, slip, &["--ignore", "G012"]).status, 0);
}

#[test]
fn weights_offsets_and_ranges_are_compared() {
    let slips = [("+ m(i)", "- m(i)"), ("0.5", "0.25"), ("m(i-1)", "m(i+1)"), ("n - 1", "n - 2")];
    assert_verdicts("u(i) = p(i)/(0.5*(m(i-1) + m(i)))", ("m(i-1) + m(i)", "m(i) + m(i-1)"), &slips);
    let blend = "near*p(i) + far*p(i-1)";
    assert_verdicts(
        &format!("u(i) = {blend}"),
        (blend, "far*p(i-1) + near*p(i)"),
        &[(blend, "far*p(i) + near*p(i-1)")],
    );
}

#[test]
fn the_edited_line_is_marked_and_not_the_statement_that_uses_its_value() {
    let body = "ip = i + 1\nwest = p(i-1) + p(i)\neast = p(i) + p(ip)\n\
                push = -(east - west)/dx\nu(i) = u(i) + push\nm(i) = push";
    let slips = [("east - west", "east + west"), ("p(i-1)", "p(i)"), ("ip = i + 1", "ip = i - 1"), ("-(east", "(east")];
    assert_verdicts(body, ("-(east - west)", "(west - east)"), &slips);
}

#[test]
fn each_branch_that_sets_a_scalar_is_compared() {
    let body = "#if defined(WEIGHTED)\nwest = (p(i-1) + p(i))/m(i)\neast = (p(i) + p(i+1))/m(i+1)\n\
                push = (east - west)/dx\n\
                #elif defined(UPWIND)\npush = (p(i) - p(i-1))/dx\n\
                #else\npush = 0.5*(p(i+1) - p(i-1))/dx\n#endif\nu(i) = u(i) - push";
    let slips = [("east - west", "east + west"), ("m(i+1)", "m(i)"), ("(p(i) - p", "(p(i) + p"), ("0.5*", "0.25*")];
    assert_verdicts(body, ("p(i-1) + p(i)", "p(i) + p(i-1)"), &slips);
}

#[test]
fn each_branch_that_continues_a_statement_is_compared() {
    let body = "u(i) = -(p(i) - p(i-1))/dx &\n#ifdef SMOOTH\n + near*(p(i+1) - 2*p(i) + p(i-1)) &\n#endif\n\
                #ifdef MASS\n + far*(m(i+1) - m(i)) &\n#endif\n + 1.0";
    let slips = [("-(p(i) - p(i-1))", "-(p(i) - p(i+1))"), ("- 2*p", "+ 2*p"), ("m(i+1)", "m(i-1)")];
    assert_verdicts(body, ("+ 1.0", "+ 1."), &slips);
}

#[test]
fn a_stencil_may_not_move_to_another_branch() {
    let text = kernel("#ifdef UPWIND\nu(i) = p(i) - p(i-1)\n#else\nu(i) = p(i+1) - p(i)\n#endif");
    assert_eq!(gate(&text, ("#ifdef UPWIND", "#ifndef UPWIND"), &[]).status, 1);
}

#[test]
fn an_edit_that_no_configuration_compiles_needs_a_review() {
    let text = kernel("#ifdef SMOOTH\nu(i) = p(i) - p(i-1)\n#endif\n#if 0\nu(i) = m(i) - m(i-1)\n#endif");
    assert_eq!(gate(&text, ("- p(", "+ p("), &["--primary-only"]).status, 3);
    assert_eq!(gate(&text, ("- m(", "+ m("), &["--primary-only"]).status, 0);
}

#[test]
fn a_line_must_not_become_the_first_beyond_column_72() {
    let heat = |name: &str| {
        let formula = format!("{name}*(tair - tsea) + rain*(tair - train) + swdown*0.9");
        format!(
            "      subroutine heat(u, tair, tsea, rain, train, swdown, flux)\n      \
             {name} = 1.2*u\n      flux =          {formula}\n      end\n"
        )
    };
    let long = format!("      subroutine wide(x)\n      x = x + {:>60}\n      end\n", "factor");
    let short = "      subroutine narrow\n      end\n";
    for (other, options, status) in [(short, &[][..], 1), (short, &["--fixed-line-length", "132"], 0), (&long, &[], 0)]
    {
        let files = [("old/a.f", &*heat("c")), ("new/a.f", &heat("exchg")), ("old/b.f", other), ("new/b.f", other)];
        let folder = Folder::with(&[&files[..], &[("new/camfort.toml", "")]].concat());
        let result = guard(&folder, &[&["--same-results"], options].concat());
        assert_eq!(result.status, status, "{options:?}: {}", result.output);
        assert_eq!(result.output.contains("beyond column 72"), status == 1, "{}", result.output);
    }
}

#[test]
fn a_term_that_is_deleted_with_its_branch_is_missed() {
    let term = "#ifdef SMOOTH\n + near*(p(i+1) - p(i)) &\n#endif\n";
    assert_eq!(gate(&kernel(&format!("u(i) = p(i) - p(i-1) &\n{term} + 1.0")), (term, ""), &[]).status, 1);
}

#[test]
fn the_edited_table_or_macro_is_marked() {
    let table =
        kernel("u(i) = w(1)*p(i) + w(2)*p(i-1)").replace("integer", "real, parameter :: w(2) = [0.75, 0.25]\ninteger");
    let output = notes(&table, ("0.25", "0.5"));
    assert!(output.starts_with("./a.F90:3:") && output.contains("The code was"), "{output}");
    let output = notes(&format!("#define D(a) (a(i+1) - a(i))\n{}", kernel("u(i) = D(p)")), ("- a", "+ a"));
    assert!(output.starts_with("./a.F90:1:") && output.contains("The code was"), "{output}");
}

#[test]
fn a_constant_or_a_function_of_another_file_is_compared_where_it_is_used() {
    let module = "module means\nreal, parameter :: own = 0.75\ncontains\n\
                  real function mean(a, b)\nmean = 0.5*(a + b)\nend function\nend\n! next file\n";
    let user = kernel("u(i) = own*p(i-1)/mean(m(i), m(i+1))").replacen("real", "use means\nreal", 1);
    let old = format!("{module}{user}");
    for (edit, replacement, status) in [("0.75", "0.25", 1), ("a + b", "a - b", 1), ("a + b", "b + a", 0)] {
        let result = guard(&program_versions(&old, &old.replace(edit, replacement)), &["--same-results"]);
        assert_eq!(result.status, status, "{replacement}: {}", result.output);
    }
}

#[test]
fn an_accepted_edit_does_not_cover_its_copy_in_another_branch() {
    let old = kernel("#ifdef WET\nwest = p(i-1)\n#else\nwest = p(i-1)\n#endif\nu(i) = p(i) - west");
    let folder = versions(&old, &old.replacen("i-1", "i+1", 1));
    assert_eq!(guard(&folder, &["--same-results", "--write-baseline"]).status, 0);
    std::fs::write(folder.path("new/a.F90"), old.replace("i-1", "i+1")).unwrap();
    assert_eq!(guard(&folder, &["--same-results"]).status, 1);
}
