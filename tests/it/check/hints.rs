//! Tests the hints of `check`. Each test infers specifications and makes one slip, and the only hint must undo it.

use crate::common::Folder;

/// Infers specifications for `body` in loops over `i`, `j` and `k`, replaces `right` with `faulty_text`, and checks the
/// result.
fn checked(body: &str, right: &str, faulty_text: &str) -> String {
    let text = format!(
        "subroutine s(n)\nreal :: a(n,n), b(n,n), f(n,n,n), g(n,n,n), x(n), y(n), z(n), w(0:n,n)\n\
         integer :: l(n)\n\
         do k = 2, n\ndo j = 2, n\ndo i = 2, n\n{body}\nend do\nend do\nend do\nend\n"
    );
    let folder = Folder::with(&[("a.f90", &text)]);
    assert_eq!(folder.run(&["infer", "--all", "a.f90"]).status, 0);
    let specified = folder.text("a.f90");
    assert_eq!(specified.matches(right).count(), 1, "{specified}");
    Folder::with(&[("a.f90", &specified.replace(right, faulty_text))]).run(&["check", "a.f90"]).output
}

#[track_caller]
fn is_undone(body: &str, right: &str, faulty_text: &str) {
    let output = checked(body, right, faulty_text);
    assert!(
        output.contains(&format!("matches the specification if '{faulty_text}' is changed to '{right}'\n")),
        "{output}"
    );
}

#[test]
fn a_variable_that_the_slip_took_out_of_the_statement_is_brought_back() {
    is_undone("x(i) = f(i+1,j,k) - f(i,j,k)", "f(i+1,j,k)", "f(i+1,i,k)");
}

#[test]
fn a_hint_prefers_the_free_variable_that_the_array_uses_elsewhere() {
    is_undone("x(i) = a(i,k)\ny(i) = a(i,k-1)", "a(i,k)", "a(i,i)");
}

#[test]
fn the_variable_of_a_loop_that_is_over_is_replaced() {
    let finished_loop = "do m = 1, n\nz(m) = 0\nend do\n";
    is_undone(&format!("{finished_loop}y(i) = x(i+1) + z(i)"), "x(i+1)", "x(m+1)");
    is_undone(&format!("{finished_loop}b(i,j) = a(i,j)"), "a(i,j)", "a(m,j)");
}

#[test]
fn a_slip_that_makes_the_other_reads_look_wrong_is_found() {
    is_undone("x(k) = f(i,j,k+1) - f(i,j,k-1)", "f(i,j,k+1)", "f(k+1,j,i)");
}

#[test]
fn computed_indices_change_places() {
    is_undone("ip = i + 1\nb(i,j) = a(ip,j) + a(i,j)", "a(ip,j)", "a(j,ip)");
}

#[test]
fn an_index_next_to_a_section_is_repaired() {
    is_undone("b(:,j) = a(:,j-1) + a(:,j)", "a(:,j-1)", "a(:,j+1)");
    is_undone("g(i,:,:) = f(i,:,:) + g(i,:,:)", "f(i,:,:)", "f(:,:,i)");
}

#[test]
fn the_left_side_is_trusted_if_it_is_subscripted_as_elsewhere() {
    is_undone("b(i,j) = a(i-1,j)\nx(i) = b(i,j) + a(i,j)", "a(i-1,j)", "a(j,i-1)");
}

#[test]
fn among_equal_repairs_the_one_that_leaves_less_comes_first() {
    let left = checked("y(i) = x(i)", "y(i)", "y(i+1)");
    assert!(
        left.contains("matches the specification if 'y(i+1)' is changed to 'y(i)', or 'x(i)' is changed to 'x(i+1)'\n"),
        "{left}"
    );
    let right = checked("y(i) = x(i)", "x(i)", "x(i+1)");
    assert!(
        right
            .contains("matches the specification if 'x(i+1)' is changed to 'x(i)', or 'y(i)' is changed to 'y(i+1)'\n"),
        "{right}"
    );
}

#[test]
fn a_bound_in_the_place_of_a_variable_is_replaced() {
    is_undone("y(i) = x(i) + x(i+1)", "x(i)", "x(n-1)");
}

#[test]
fn a_computed_index_moves_past_sections() {
    is_undone("m = j + 1\ng(:,:,j) = f(:,:,m) + g(:,:,j)", "f(:,:,m)", "f(m,:,:)");
}

#[test]
fn nothing_is_hinted_after_which_the_code_would_not_conform() {
    for (body, right, faulty_text) in [
        ("y(i) = x(i) + x(i+1)", "x(i)", "sum(x(:))"),
        ("y(i) = x(i) + x(i+1)", "x(i)", "sum(x)"),
        ("y(i) = x(i) + l(i)", "x(i) + l(i)", "x(l(i))"),
        ("y(i) = t + z(i)\nt = x(i+1)", "x(i+1)", "x(n)"),
        ("b(:,j) = w(1:,j) + a(:,j)", "w(1:,j)", "w(j,:)"),
    ] {
        let output = checked(body, right, faulty_text);
        assert!(output.contains("error") && !output.contains("matches the specification if"), "{output}");
    }
}

#[test]
fn a_section_is_moved_at_both_ends_unless_it_is_too_long_or_short() {
    let body = "y(2:n-1) = x(3:n) - x(1:n-2) + z(2:n-1)";
    is_undone(body, "x(1:n-2)", "x(2:n-1)");
    is_undone(body, "x(1:n-2)", "x(2:n-2)");
    is_undone(body, "y(2:n-1)", "y(1:n-2)");
}

#[test]
fn a_read_that_another_statement_confirms_is_not_changed() {
    for definition in
        ["t = x(i+1)\ny(i) = x(i) - t\nz(i) = x(i) + t", "m = i+1\ny(i) = x(i) - x(m)\nz(i) = x(i) + x(m)"]
    {
        let (right, faulty_text) = ("-diff(dim=1, at=1/2) :: x\ny", "diff(dim=1, at=-1/2) :: x\ny");
        let output = checked(definition, right, faulty_text);
        assert!(
            output.contains("S010") && !output.contains("made 'x(i-1)'") && !output.contains("made 'i-1'"),
            "{output}"
        );
    }
}

#[test]
fn one_finding_does_not_blame_the_left_side_alone() {
    let output = checked("m = i-1\ny(i) = x(i) - x(m)", "i-1", "i+1");
    assert!(output.contains("matches the specification if 'i+1' in line 7 is changed to 'i-1'\n"), "{output}");
    let output = checked("y(i) = x(i) - x(max(i-1,1))", "max(i-1,1)", "min(i+1,n)");
    assert!(output.contains("S010") && !output.contains("matches the specification if"), "{output}");
    let output = checked("y(i+1) = max(x(i+1), x(i))", "x(i)", "x(i+2)");
    assert!(
        output.contains(
            "matches the specification if 'x(i+2)' is changed to 'x(i)', or 'y(i+1)' is changed to 'y(i+2)'\n"
        ),
        "{output}"
    );
}

#[test]
fn nor_where_a_read_is_of_a_form_that_no_change_is_tried_in() {
    for (body, right, faulty_text) in [
        ("y(i) = sum(x(i-1:i+1))", "i-1:i+1", "i:i+2"),
        ("y(1:n-1) = x(1:n-1) + 1", "x(1:n-1)", "x(2:)"),
        ("t = abs(x(i+1))\ny(i) = t", "\ny(i)", "\n!= stencil pointed(dim=1) :: x\ny(i)"),
    ] {
        let output = checked(body, right, faulty_text);
        assert!(output.contains("S010") && !output.contains("matches the specification if"), "{output}");
    }
}

#[test]
fn a_repair_that_breaks_another_statement_is_not_made_and_others_are() {
    let text = "subroutine s(x, y, z, n)\nreal :: x(n), y(n), z(n)\ndo i = 2, n-1\nm = i+1\n\
                != stencil readOnce, backward(depth=1, dim=1) :: x\ny(i) = x(i) - x(m)\n\
                != stencil readOnce, pointed(dim=1) :: x\nz(i) = x(m-1)\n\
                != stencil readOnce, centered(depth=1, dim=1) :: x\ny(i) = x(i-1) + x(i) + x(i+2)\nend do\nend\n";
    let folder = Folder::with(&[("a.f90", text)]);
    assert_eq!(folder.run(&["check", "--fix", "--fix-code", "a.f90"]).status, 1);
    assert_eq!(folder.text("a.f90"), text.replace("x(i+2)", "x(i+1)"));
}

#[test]
fn a_section_in_a_constructor_is_not_taken_for_the_whole_operand() {
    let output = checked("y(1:n-1) = [x(2:n-1), 0.0] + x(1:n-1)", "x(2:n-1)", "x(3:n)");
    assert!(output.contains("is changed to 'x(2:n-1)'"), "{output}");
}

#[test]
fn the_code_is_not_repaired_where_repeated_reads_leave_a_choice() {
    for (specification, faulty_expression) in [
        // Any of the three offsets could be the one that is read twice.
        ("centered(depth=1, dim=1)", "(x(i+1) - x(i))*(x(i+2) - x(i-1)) + x(i)"),
        // Either x(i) could be the missing x(i-1).
        ("readOnce, centered(depth=2, dim=1)", "x(i-2) + x(i) + x(i+1) + x(i+2) + x(i)"),
    ] {
        let text = format!(
            "subroutine s(x, y, n)\nreal :: x(n), y(n)\ndo i = 3, n-2\n\
             != stencil {specification} :: x\ny(i) = {faulty_expression}\nend do\nend\n"
        );
        let folder = Folder::with(&[("a.f90", &text)]);
        let outcome = folder.run(&["check", "--fix", "--fix-code", "a.f90"]);
        assert!(outcome.status == 1 && outcome.output.contains("matches the specification if"), "{}", outcome.output);
        assert_eq!(folder.text("a.f90"), text);
    }
}

#[test]
fn an_array_of_another_rank_is_not_hinted() {
    let text = "subroutine s(n, dx, base, h, d)\nreal :: base(n), h(n,n), d(n,n)\ndo k = 1, n\ndo i = 2, n - 1\n\
                factor = base(k) + 100*exp(-h(i,k))\n!= stencil diff2(dim=1)/dx**2 :: h\n\
                d(i,k) = factor*(h(i+1,k) - 2*h(i,k) + h(i-1,k))/dx**2\nend do\nend do\nend\n";
    let output = Folder::with(&[("a.f90", text)]).run(&["check", "a.f90"]).output;
    assert!(output.contains("this extra term") && !output.contains("base(i,k)"), "{output}");
}

#[test]
fn a_hint_names_the_scalar_that_holds_the_right_index() {
    for (definition, hint) in [
        ("Ip = i + 1", "x(Ip)"),
        ("ip = i + 1\nip = ip + 1", "x(im+2)"),
        ("if (n > 9) ip = i + 1", "x(im+2)"),
        ("ip = i + 1\ncall bump(ip)", "x(im+2)"),
        ("xp = i + 1", "x(im+2)"),
    ] {
        let body = format!("im = i - 1\n{definition}\ny(i) = x(i+1) - 2*x(i) + x(im)");
        let output = checked(&body, "x(i+1)", "x(im)");
        assert!(output.contains(&format!("is changed to '{hint}'")), "{output}");
    }
}

#[test]
fn an_index_that_another_operator_confirms_is_not_changed() {
    let body = "im = i - 1\nip = i + 1\nz(i) = x(i) - x(im)\ny(i) = x(ip) - x(i)";
    is_undone(body, "x(ip)", "x(im)");
}
