//! `guard --same-results=algebraic` on rewritten kernels and their set-up.

use std::collections::BTreeSet;

use crate::common::guarded::{guard, is_error_or_review, program_versions, status_of};

const GATE: &str = "--same-results=algebraic";

/// A second difference with a weight.
const STEP: &str = "module flow\nimplicit none\ncontains\nsubroutine step(n, u, w, v)\ninteger :: n, i\n\
                    real :: u(0:n+1), w(n), v(n), f(0:n)\n\
                    do i = 1, n\nv(i) = w(i)*((u(i+1) - u(i)) - (u(i) - u(i-1)))\nend do\n\
                    end subroutine\nend module\n";
const LOOP: &str = "do i = 1, n\nv(i) = w(i)*((u(i+1) - u(i)) - (u(i) - u(i-1)))\nend do\n";
const FLUXES: &str = "do i = 0, n\nf(i) = u(i+1) - u(i)\nend do\ndo i = 1, n\nv(i) = w(i)*(f(i) - f(i-1))\nend do\n";
/// A statement that keeps the runs from giving a verdict on an edited procedure.
const OBSTACLE: &str = "sync all\n";

/// Weights that a set-up routine computes in several ways, and their stencils in another file.
const WEIGHTS: &str = "module weights\nimplicit none\nreal, parameter :: w2 = 1./24\n\
    real :: dx, dy, far, base, passed, made, table(2), level(9), half = 0.5, limit\n\
    type grid\nreal :: slope\nend type\ncontains\n\
    subroutine prepare(g)\ntype(grid) :: g\nread *, dx, dy\nfar = w2/dx\nbase = 2/dx\npassed = 3/dx\n\
    table(1) = 4/dx\ntable(2) = 5/dx\nlevel = 6/dx\ng%slope = 7/dx\nlimit = 8/dx\ncall make(dx, made)\nend subroutine\n\
    subroutine make(h, weight)\nreal :: h, weight\nweight = 9/h\nend subroutine\nend module\n! next file\n\
    module kernels\nuse weights\nreal :: derived\ncontains\nsubroutine derive\nderived = base/2\nend subroutine\n\
    subroutine slopes(g, p, q)\ntype(grid) :: g\nreal :: p(9,9), q(9,9)\ndo k = 1, 9\ndo i = 3, 7\n\
    q(i,k) = far*(p(i+2,k) - p(i-1,k)) + (derived + made + half + g%slope + level(k))*(p(i+1,k) - p(i,k)) &\n\
    + table(1)*p(i+1,k) + table(2)*p(i-1,k)\nend do\nend do\ncall smooth(passed, q(:,1))\nend subroutine\n\
    subroutine smooth(c, a)\nreal :: a(9)\na(2:8) = c*(a(3:9) + a(1:7))\nend subroutine\nend module\n";

/// Returns a text after some replacements.
#[track_caller]
fn edited(text: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(text.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replacen(old, new, 1)
    })
}

/// Returns the distinct codes of the errors and reviews of the gate.
#[track_caller]
fn objections(old: &str, edits: &[(&str, &str)]) -> Vec<String> {
    let result = guard(&program_versions(old, &edited(old, edits)), &[GATE, "--format", "concise"]);
    assert_eq!(result.status, status_of(&result.output), "{}{}", result.output, result.notes);
    let lines = result.output.lines().filter(|line| is_error_or_review(line));
    Vec::from_iter(BTreeSet::from_iter(lines.map(|line| line.split(' ').nth(1).unwrap().to_owned())))
}

#[track_caller]
fn assert_passes(old: &str, edits: &[(&str, &str)]) {
    assert_eq!(objections(old, edits), [""; 0], "{edits:?}");
}

#[test]
fn the_runs_clear_a_flux_array_and_find_its_slip() {
    assert_passes(STEP, &[(LOOP, FLUXES)]);
    assert_eq!(objections(STEP, &[(LOOP, FLUXES), ("f(i) = u(i+1) -", "f(i) = u(i+1) +")]), ["G012"]);
}

#[test]
fn the_runs_clear_carried_scalars_tiles_and_merge() {
    let carried =
        "f(0) = u(1) - u(0)\ndo i = 1, n\nf(1) = u(i+1) - u(i)\nv(i) = w(i)*(f(1) - f(0))\nf(0) = f(1)\nend do\n";
    assert_passes(STEP, &[(LOOP, carried)]);
    let tiles = "do j = 1, n, 4\ndo i = j, min(j + 3, n)\n";
    let tiled = [("n, i\n", "n, i, j\n"), ("do i = 1, n\n", tiles), ("end do\n", "end do\nend do\n")];
    assert_passes(STEP, &tiled);

    let upwind = "if (w(i) > 0) then\nv(i) = u(i) - u(i-1)\nelse\nv(i) = u(i+1) - u(i)\nend if";
    let old = edited(STEP, &[("v(i) = w(i)*((u(i+1) - u(i)) - (u(i) - u(i-1)))", upwind)]);
    assert_passes(&old, &[(upwind, "v(i) = merge(u(i) - u(i-1), u(i+1) - u(i), w(i) > 0)")]);
    assert_eq!(objections(&old, &[("> 0", "< 0")]), ["G012"]);
}

#[test]
fn a_kernel_may_be_extracted_or_inlined() {
    let kernel = format!(
        "call kernel(n, u, w, v)\nend subroutine\nsubroutine kernel(n, u, w, v)\ninteger :: n, i\n\
         real :: u(0:n+1), w(n), v(n)\n{LOOP}"
    );
    let extracted = edited(STEP, &[(LOOP, &kernel)]);
    assert_passes(STEP, &[(LOOP, &kernel)]);
    assert_passes(&extracted, &[(&kernel, LOOP)]);
    assert_eq!(objections(STEP, &[(LOOP, &kernel), ("u(i-1)", "u(i)")]), ["G012"]);
    assert_eq!(objections(&extracted, &[(&kernel, LOOP), ("u(i-1)", "u(i)")]), ["G012"]);
    assert_eq!(objections(STEP, &[(LOOP, &format!("{OBSTACLE}{kernel}"))]), ["G015"]);
}

#[test]
fn a_wrong_fusion_has_no_static_finding_but_other_values() {
    let old = edited(STEP, &[("end do\n", "end do\ndo i = 1, n\nu(i) = u(i) + v(i)\nend do\n")]);
    assert_eq!(objections(&old, &[("end do\ndo i = 1, n\n", "")]), ["G012"]);
}

#[test]
fn the_notes_on_stencils_remain_only_without_a_verdict() {
    let notes = |edits: &[(&str, &str)]| guard(&program_versions(STEP, &edited(STEP, edits)), &[GATE]);
    assert_eq!(notes(&[(LOOP, FLUXES)]).output, "");
    let result = notes(&[(LOOP, FLUXES), ("do i", &format!("{OBSTACLE}do i"))]);
    assert!(result.status == 3 && result.output.contains("note[G008]"), "{}", result.output);
}

#[test]
fn a_boundary_value_that_is_added_or_lost_is_an_error() {
    let with_edge = edited(STEP, &[("end do\n", "end do\nu(0) = u(1)\n")]);
    for (old, new) in [(STEP, &*with_edge), (&with_edge, STEP)] {
        assert_eq!(guard(&program_versions(old, new), &[GATE]).status, 1, "{new}");
    }
}

#[test]
fn an_edited_argument_of_a_stencil_is_compared() {
    let old = format!(
        "{STEP}! next file\nsubroutine outer(n, u, w, z, v)\nuse flow\nreal :: u(0:n+1), w(n), z(n), v(n)\n\
         m = n\ncall step(m, u, w, v)\nend\nsubroutine relax(n, u)\nreal :: u(0:n+1)\nu = 0.5*u\nend\n\
         program main\nreal :: u(0:4), w(3), z(3), v(3)\nread *, u, w, z\ncall relax(3, u)\n\
         call outer(3, u, w, z, v)\nend\n"
    );
    assert_eq!(objections(&old, &[("(m, u, w, v)", "(m, u, z, v)")]), ["G012"]);
    assert_eq!(objections(&old, &[("m = n\n", "m = n\nw = 2*w\n")]), ["G012"]);
}

#[test]
fn a_weight_from_the_set_up_is_part_of_its_stencil() {
    let slips = ["w2/dx", "2/dx\n", "3/dx", "5/dx", "6/dx", "7/dx", "make(dx"];
    for slip in slips {
        assert_eq!(objections(WEIGHTS, &[(slip, &slip.replace("dx", "dy"))]), ["G012"], "{slip}");
    }
    for slip in [("1./24", "1./42"), ("9/h", "8/h"), ("base/2", "base/4"), ("half = 0.5", "half = 0.25")] {
        assert_eq!(objections(WEIGHTS, &[slip]), ["G012"], "{slip:?}");
    }
    assert_passes(WEIGHTS, &[("w2/dx", "w2*(1/dx)")]);
}

/// Returns a module with some declarations, a set-up routine, further procedures, and a stencil with a weight.
fn with_weight(declarations: &str, set_up: &str, procedures: &str, weight: &str) -> String {
    format!(
        "module grid\nreal :: dx, dy\n{declarations}\ncontains\nsubroutine prepare\n{set_up}\nend subroutine\n\
         {procedures}\nsubroutine slope(p, q)\nreal :: p(9,9), q(9,9)\ndo j = 2, 8\ndo i = 2, 8\n\
         q(i,j) = {weight}*(p(i+1,j) - p(i,j)) - p(i-1,j)\nend do\nend do\nend subroutine\nend module\n"
    )
}

#[test]
fn a_weight_may_be_set_in_any_way() {
    let spacing = ("/dx", "/dy");
    let make = "subroutine make(a, b)\na = 1/dx\nb = 2/dx\nend subroutine";
    let fill = "subroutine fill(a)\nreal :: a(9,9)\na = 1/dx\nend subroutine";
    let cases = [
        ("integer :: c", "c = 24", "", "c", ("24", "42")),
        ("real :: c(9,9)", "c = 1/dx", "", "(c(i,j) + c(i+1,j))", spacing),
        ("real :: c(9,9)", "call fill(c)", fill, "c(i,j)", spacing),
        ("real :: c", "associate (z => c)\nz = 1/dx\nend associate", "", "c", spacing),
        ("real, allocatable :: c(:)", "allocate(c(9), source=1/dx)", "", "c(i)", spacing),
        ("type t\nreal :: c\nend type\ntype(t) :: g", "g = t(1/dx)", "", "g%c", spacing),
        ("real :: c, d", "call make(c, d)", make, "c", ("(c, d)", "(d, c)")),
        (
            "real :: c\ninteger :: k",
            "select case (k)\ncase (2)\nc = 1\ncase (4)\nc = 2\ncase default\nc = 3\nend select",
            "",
            "c",
            ("(4)", "(3)"),
        ),
        ("real :: c", "c = 1/dx", "real function twice()\ntwice = 2*c\nend function", "twice()", spacing),
    ];
    for (declarations, set_up, procedures, weight, slip) in cases {
        assert_eq!(objections(&with_weight(declarations, set_up, procedures, weight), &[slip]), ["G012"], "{set_up}");
    }
    let common = "subroutine prepare(dx, dy)\ncommon /w/ c\nc = 1/dx\nend\n! next file\n\
                  subroutine slope(p, q)\ncommon /w/ z\nreal :: p(9), q(9)\nq(2:9) = z*(p(2:9) - p(1:8))\nend\n";
    assert_eq!(objections(common, &[spacing]), ["G012"]);
}

#[test]
fn a_reciprocal_that_moves_into_the_set_up_is_tested_by_its_reader() {
    let old = with_weight("real :: c", "dx = 2*c", "", "1/dx");
    let hoist = |definition| [(":: c", ":: c, r"), ("dx = 2*c", definition), ("1/dx*", "r*")];
    let closing_lines = |definition| guard(&program_versions(&old, &edited(&old, &hoist(definition))), &[GATE]).notes;
    assert!(closing_lines("dx = 2*c\nr = 1/dx").contains("1 gave the same results"));
    assert!(!closing_lines("dx = 2*c\nr = 1/dy").contains("gave the same results"));
}

#[test]
fn an_entry_of_the_baseline_accepts_one_occurrence() {
    let twice = edited(STEP, &[(LOOP, &LOOP.repeat(2))]);
    let blocked = edited(&twice, &[("do i", &format!("{OBSTACLE}do i"))]);
    let pointwise_flux = FLUXES.replace("u(i+1) - u(i)", "2*u(i)");
    let sign = ("u(i+1) - u(i)", "u(i+1) + u(i)");
    let callee = "subroutine fill(n, u, f)\ninteger :: n\nreal :: u(0:n), f(0:n)\nf = 2*u\nend subroutine\nend module";
    let called_flux = "call fill(n, u, f)\ndo i = 1, n\nv(i) = w(i)*(f(i) - f(i-1))\nend do\n";
    let slip = ("2*u", "3*u");
    let cases = [
        (vec![sign], sign),
        (vec![(LOOP, &*pointwise_flux)], slip),
        (vec![(LOOP, called_flux), ("end module", callee)], slip),
    ];
    for (accepted, later) in cases {
        let accepted = edited(&blocked, &accepted);
        let folder = program_versions(&twice, &accepted);
        assert_eq!(guard(&folder, &[GATE, "--write-baseline"]).status, 0);
        assert_eq!(guard(&folder, &[GATE]).status, 0);
        std::fs::write(folder.path("new/f0.f90"), edited(&accepted, &[later])).unwrap();
        assert_eq!(guard(&folder, &[GATE]).status, 3);
    }
}

#[test]
fn other_values_fail_although_only_a_call_or_an_output_statement_shows_them() {
    let update = format!("{LOOP}do i = 1, n\nu(i) = u(i) + v(i)\nend do\n");
    let fusion = ("end do\ndo i = 1, n\n", "");
    for consumer in ["call halo(u)\ncall halo(v)\n", "print *, u\nu = 0\nv = 0\n", "print *, sum(v)\nu = 0\nv = 0\n"] {
        let old = edited(STEP, &[(LOOP, &format!("{update}{consumer}"))]);
        assert_eq!(objections(&old, &[fusion]), ["G012"], "{consumer}");
        assert_passes(&old, &[(LOOP, FLUXES)]);
    }
}

#[test]
fn an_edited_argument_is_followed_into_a_long_kernel() {
    let old = format!(
        "subroutine slope(n, a, b, h)\nreal :: a(n), b(n)\nb(2:n) = (a(2:n) - a(1:n-1))/h\n{}end\n\
         subroutine step(n, u, v, w, dx, dy)\nreal :: u(n), v(n), w(n)\ncall slope(n, u, v, dx)\nend\n",
        "b(1) = b(1) + 1\n".repeat(60)
    );
    assert_eq!(objections(&old, &[("v, dx)", "v, dy)")]), ["G012"]);
    assert_eq!(objections(&old, &[("u, v, dx)", "w, v, dx)")]), ["G012"]);
    assert_passes(&old, &[("v, dx)", "v, (dx + dx)/2)")]);
}

#[test]
fn an_associate_name_does_not_hide_a_longer_array() {
    let old = "subroutine mean(n, r)\nreal :: u(n)\nu = 0\nu(1) = 1\n\
               associate (z => u)\nr = sum(z)/size(z)\nend associate\nend\n";
    let folder = program_versions(old, &edited(old, &[("u(n)", "u(n+1)")]));
    assert_eq!(guard(&folder, &[GATE]).status, 1);
}
