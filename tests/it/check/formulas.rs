//! Operators as a textbook writes them, on code with masks, coefficient arrays and stretched grids, and their advice.

use crate::common::Folder;

/// Returns a subroutine with some statements before its loop, and an operator above the last statement in that loop.
fn procedure(before: &str, operator: &str, body: &str) -> String {
    let (first, last) = body.rsplit_once('\n').unwrap_or(("", body));
    format!(
        "subroutine s(n, dx, dy, c, q, p, d, h, m, u, solid)\nreal :: q(n), p(n,n), d(n), h(n), m(n), u(n), w(n), v(n)\n\
         logical :: solid(n)\n{before}\ndo j = 1, n\ndo i = 3, n - 2\n{first}\n!= stencil {operator}\n{last}\nend do\nend do\nend\n"
    )
}

fn checked(files: &[(&str, &str)]) -> String {
    let ran = Folder::with(files).run(&["check", "--format", "concise"]);
    ran.output + &ran.notes
}

/// Checks that the output for each case has the last text, or lacks it if that starts with `!`.
fn assert_outputs(cases: &[[&str; 4]]) {
    let failure = |&[before, operator, body, expected]: &[&str; 4]| {
        let output = checked(&[("a.f90", &procedure(before, operator, body))]);
        let is_right = expected.strip_prefix('!').map_or(output.contains(expected), |text| !output.contains(text));
        (!is_right).then(|| format!("{before}; {operator}; {body}\nexpected {expected}: {output}\n"))
    };
    let failures = String::from_iter(cases.iter().filter_map(failure));
    assert!(failures.is_empty(), "{failures}");
}

const HOLDS: &str = "all hold";
const SLOPE: &str = "diff(dim=1, at=1/2)/dx :: q";
const CURVATURE: &str = "diff2(dim=1)/dx**2 :: q";

#[test]
fn an_operator_describes_the_open_interior() {
    let walls = |left: &str, right: &str| format!("d(i) = ({left} - 2*q(i) + {right})/dx**2");
    let left = "merge(q(i), q(i-1), solid(i-1))";
    let one_sided = "d(i) = (m(i)*(q(i+1) - q(i-1))/2 + (1 - m(i))*(q(i) - q(i-1)))/dx";
    assert_outputs(&[
        ["", CURVATURE, &walls(left, "merge(q(i+1), q(i), .not. solid(i+1))"), HOLDS],
        ["", CURVATURE, &walls("merge(0., q(i-1), m(i-1) == 0)", "merge(-q(i), q(i+1), m(i+1) == 0)"), HOLDS],
        ["", CURVATURE, &walls(left, "(q(i) + merge(0., 1., solid(i+1))*(q(i+1) - q(i)))"), HOLDS],
        ["", CURVATURE, &walls(left, "(solid(i+1) ? q(i) : q(i+1))"), HOLDS],
        ["", CURVATURE, &walls(left, "2*merge(q(i), q(i+1), solid(i+1))"), "S030"],
        [
            "",
            CURVATURE,
            &walls(left, "merge(q(i+1), q(i), solid(i+1))"),
            "it is unclear which apply away from boundaries",
        ],
        ["", "diff(dim=1)/dx :: q", one_sided, HOLDS],
        ["", "diff(dim=1)/dx :: q", &one_sided.replace("/2", ""), "S030"],
        ["", SLOPE, "d(i) = merge(q(i+1) - q(i), q(i) - q(i+1), u(i) > 0)/dx", "S018"],
        ["", SLOPE, "d(i) = merge(0., (q(i+1) - q(i))/dx, solid(i))", HOLDS],
        ["", "diff(dim=1)/dx :: q", "d(i) = merge((q(i+1) - q(i-1))/2, q(i-1) - q(i+1), u(i) > 0)/dx", "S018"],
        [
            "",
            CURVATURE,
            "d(i) = (merge(q(i+1) - q(i), 0., u(i) <= 0) + merge(q(i-1) - q(i), 0., u(i) > 0))/dx**2",
            "S018",
        ],
        ["", CURVATURE, &walls("q(i-1)", "merge(q(i+1), q(i), .false.)"), "S018"],
        ["parameter (k = 1)", CURVATURE, &walls("q(i-1)", "merge(q(i+1), q(i), k == 2)"), "S018"],
        ["", CURVATURE, &walls("q(i-1)", "merge(q(i+1), q(i), q(i+1) > q(i))"), "S018"],
        ["", "value - diff(dim=1, at=-1/2) :: q", "r = u(i)*c\nd(i) = 7*(1 - r)*q(i) + r*q(i-1)", "!all hold"],
        ["w = u*c", "value - diff(dim=1, at=-1/2) :: q", "d(i) = 7*(1 - w(i))*q(i) + w(i)*q(i-1)", "!all hold"],
        ["", "diff2(dim=1) :: q", "d(i) = (1 - u(i))*q(i+1) - 2*q(i) + (1 + u(i))*q(i-1)", "!all hold"],
    ]);
}

#[test]
fn a_work_array_with_one_definition_shows_its_factors() {
    let (slope, in_loop) = ("d(i) = w(i)*(q(i+1) - q(i))", |value| format!("do k = 1, n\nw(k) = {value}\nend do"));
    let (stretched, at_face) = ("diff(dim=1, at=1/2)/h :: q", "diff(dim=1, at=1/2)/h(i+1) :: q");
    assert_outputs(&[
        [&in_loop("c/(u(k)*dx)"), SLOPE, slope, HOLDS],
        [&in_loop("c/(u(k)*dy)"), SLOPE, slope, "S030"],
        [&in_loop("-c/dx"), SLOPE, slope, "S030"],
        ["r = c/dx\nv = r*u\nw = v*m", SLOPE, slope, HOLDS],
        ["w = u*dx", SLOPE, "d(i) = (q(i+1) - q(i))/w(i)", HOLDS],
        ["w = 1/h", stretched, slope, HOLDS],
        ["w = 1/h\nw(1) = 0", stretched, slope, "S018"],
        ["w = 1/h\ncall smooth(w)", stretched, slope, "S018"],
        ["w = 1/h\nh = 2*h", stretched, slope, "has another value here"],
        ["w = u/dx", "diff(dim=1, at=1/2)/dx :: w", "d(i) = w(i+1) - w(i)", "S030"],
        [&in_loop("1/h(k+1)"), at_face, slope, HOLDS],
        [&in_loop("1/h(k)"), at_face, slope, "divided by 'h(i)', and the specification says 'h(i+1)'"],
        ["w = 1/h", at_face, slope, "S018"],
        ["r = 1\ndo k = 1, n\nw(k) = r\nr = 1/h(k)\nend do", "diff(dim=1, at=1/2)/h(i) :: q", slope, "S018"],
        ["block\nreal :: dx\ndx = 7*dy\nw = 1/dx\nend block", SLOPE, slope, "S018"],
        ["w = 1/dx\ncall double(dx)", SLOPE, slope, "S018"],
        [&in_loop("merge(0., 1/dx, solid(k))"), SLOPE, slope, "S018"],
        [&in_loop("2*u(k)*u(k+1)/((u(k) + u(k+1))*dx)"), SLOPE, slope, HOLDS],
        ["w = 2*c", "value + c*diff2(dim=1) :: q", "d(i) = (1 - w(i))*q(i) + c*(q(i+1) + q(i-1))", HOLDS],
        [&in_loop("k*dx"), "diff(dim=1, at=1/2) :: q", "d(i) = (q(i+1) - q(i))/(w(i+1) - w(i))", HOLDS],
    ]);
}

#[test]
fn a_long_chain_of_work_arrays_is_not_followed_to_its_end() {
    let declarations = String::from_iter((0..=40).map(|k| format!("real a{k}(n)\n")));
    let chain = String::from_iter((0..40).map(|k| format!("a{} = a{k} + a{k}*a{k}\n", k + 1)));
    assert_outputs(&[[&(declarations + &chain), SLOPE, "d(i) = a40(i)*(q(i+1) - q(i))", "!all hold"]]);
}

#[test]
fn a_coefficient_array_may_be_defined_in_another_file() {
    let grid = "module grid\nreal, allocatable :: dz(:), over(:)\nend\n";
    let user = procedure("", "diff(dim=1, at=1/2)/dz :: q", "d(i) = over(i)*(q(i+1) - q(i))").replacen(
        '\n',
        "\nuse grid\n",
        1,
    );
    for (definition, expected) in [("1/dz", HOLDS), ("0.5/dz", "S030"), ("1/dz\nread *, dz", "S018")] {
        let set_up =
            format!("subroutine set_up(n)\nuse grid\nallocate(dz(n), over(n))\nread *, dz\nover = {definition}\nend\n");
        let output = checked(&[("grid.f90", grid), ("set_up.f90", &set_up), ("s.f90", &user)]);
        assert!(output.contains(expected), "{definition}: {output}");
    }
}

#[test]
fn the_subscripts_of_a_factor_must_match() {
    let (face, volume) =
        ("diff(dim=1, at=1/2)*h(i+1) :: q", "(diff(dim=1, at=1/2)/u(i+1) - diff(dim=1, at=-1/2)/u(i))/h(i) :: q");
    let fluxes = "d(i) = ((q(i+1) - q(i))/u(i+1) - (q(i) - q(i-1))/u(i))/h(i)";
    let widths = |cell: &str| format!("(interp(dim=1, at=1/2, widths=h) - value)/{cell} :: q");
    let half_cell = "d(i) = ((h(i+1)*q(i) + h(i)*q(i+1))/(h(i) + h(i+1)) - q(i))/h(i)";
    assert_outputs(&[
        ["", face, "d(i) = (q(i+1) - q(i))*h(i+1)", HOLDS],
        ["", face, "ip = i + 1\nr = h(ip)\nd(i) = (q(ip) - q(i))*r", HOLDS],
        ["", face, "d(i) = (q(i+1) - q(i))*h(i)", "'h(i)' is changed to 'h(i+1)'"],
        ["", volume, fluxes, HOLDS],
        ["", volume, &fluxes.replace("/u(i))", "/u(i-1))"), "S030"],
        ["", "diff(dim=1, at=1/2)/h(1) :: q", "d(i) = (q(i+1) - q(i))/h(1)", HOLDS],
        ["r = 1/h(2)", "diff(dim=1, at=1/2)/h(1) :: q", "d(i) = (q(i+1) - q(i))*r", "S030"],
        ["", &widths("h"), half_cell, HOLDS],
        ["", &widths("h(i)"), half_cell, HOLDS],
        ["do k = 1, n\nw(k) = 1/h(k)\nend do", &widths("h"), &half_cell.replace("q(i))/h(i)", "q(i))*w(i)"), HOLDS],
        ["i = m(1)\nr = 1/h(i)", "diff(dim=1, at=1/2)/h(i) :: q", "d(i) = (q(i+1) - q(i))*r", "S018"],
        ["", "diff(dim=1, at=1/2)/h(k) :: q", "k = i\nr = 1/h(k)\nk = i + 1\nd(i) = (q(i+1) - q(i))*r", "S030"],
        ["", &widths("h(i+1)"), half_cell, "S030"],
    ]);
}

#[test]
fn only_the_factor_itself_counts() {
    let difference = "(q(i+1) - q(i))";
    assert_outputs(&[
        ["e = dx", SLOPE, &format!("d(i) = {difference}/e"), "divided by 'e'"],
        ["e = dx\nr = 1/e", SLOPE, &format!("d(i) = {difference}*r"), "S030"],
        ["r = 1/dx\ndx = 2*dx", SLOPE, &format!("d(i) = {difference}*r"), "has another value here"],
        [
            "type g\nreal dx\nend type\ntype(g) t\nread *, t\nr = 1/t%dx\nt%dx = 2",
            "diff(dim=1, at=1/2)/t%dx :: q",
            &format!("d(i) = {difference}*r"),
            "has another value here",
        ],
        ["r = 1/dx\nread *, dx", SLOPE, &format!("d(i) = {difference}*r"), "has another value here"],
        ["associate (dx => dy)\nr = 1/dx\nend associate", SLOPE, &format!("d(i) = {difference}*r"), "S018"],
        ["e = dx", SLOPE, &format!("d(i) = {difference}/e"), "!is changed"],
        ["", SLOPE, &format!("d(i) = {difference}/dx*sqrt(dx)"), "also occurs inside a function"],
        ["", SLOPE, &format!("d(i) = {difference}/dx*sqrt(dx*dy)"), HOLDS],
        ["", SLOPE, &format!("d(i) = {difference}*rdx/c"), "S018"],
        ["", "diff(dim=1)/dx :: q", "t = q(i)\ndo k = -1, 1\nt = t + k*q(i+k)/(2*dx)\nend do\nd(i) = t", "S030"],
    ]);
}

#[test]
fn a_repeated_sum_is_one_factor_unless_it_has_other_differences() {
    let fluxes = |right: &str, left: &str| format!("d(i) = ({right}*(q(i+1) - q(i)) - {left}*(q(i) - q(i-1)))/dx**2");
    assert_outputs(&[
        ["", CURVATURE, &fluxes("(u(i+1) - h(i+1))", "(u(i) - h(i))"), HOLDS],
        ["", CURVATURE, &fluxes("(u(i+1) - c)", "(u(i) + c)"), "!all hold"],
        ["", CURVATURE, &fluxes("1/(h(i+1) - h(i-1) + c)", "1/(h(i) - h(i-1) + c)"), "!all hold"],
    ]);
}

#[test]
fn free_is_implied_only_if_no_other_loop_can_be_meant() {
    let operator = "diff(dim=2, at=1/2)/dy :: p";
    assert_outputs(&[
        ["", operator, "d(i) = (p(i,j+1) - p(i,j))/dy", HOLDS],
        ["", "diff(dim=1, at=1/2)/dy :: p", "d(i) = (p(j+1,i) - p(j,i))/dy", HOLDS],
        ["", operator, "d(i) = (p(i,j) - p(i,j-1))/dy", "S010"],
        ["", operator, "d(i) = (p(i,k+1) - p(i,k))/dy", "!all hold"],
        ["", "diff(dim=1, at=1/2)/dy :: q", "d(i) = (q(j+1) - q(j))/dy", HOLDS],
    ]);
}

#[test]
fn advice_is_given_only_if_it_is_plausible() {
    assert_outputs(&[
        ["", "diff(dim=1, at=1/2)*dx :: q", "d(i) = c*dy*(q(i+1) - q(i))", "if 'dy' is changed to 'dx'"],
        ["", SLOPE, "d(i) = (q(i+1) - q(i))/c", "!is changed"],
        ["", "diff(dim=1, at=1/2)/dxx :: q", "d(i) = (q(i+1) - q(i))/dx", "S001 error: The operator names 'dxx'"],
        ["", "diff(dim=1, at=1/2)/dxx :: q", "d(i) = (q(i+1) - q(i))/dx", "!is changed to"],
        ["", "diff2(dim=1, widths=z) :: q", "d(i) = (q(i+1) - 2*q(i) + q(i-1))/h(i)**2", "The operator names 'z'"],
        ["", "-dif(dim=1, at=1/2)/dx :: q", "d(i) = (q(i) - q(i+1))/dx", "'dif'"],
        ["real, parameter :: g = 9.81", SLOPE, "d(i) = -g*(q(i+1) - q(i))/dx", "!981"],
        ["", SLOPE, "d(i) = (q(i) - q(i+1))/(c*dx)", "Inferred: stencil -diff(dim=1, at=1/2)/dx :: q"],
    ]);
}

#[test]
fn infer_states_the_spacing_or_nothing() {
    for (body, expected) in [
        ("d(i) = (q(i+1) - q(i))*rdx", "rdx*diff(dim=1, at=1/2) :: q"),
        ("d(i) = (q(i+1) - q(i))*rdx/c", "rdx*diff(dim=1, at=1/2) :: q"),
        ("d(i) = (q(i+1) - q(i))*u(i)/h(i)", "diff(dim=1, at=1/2) :: q"),
        ("d(i) = (q(i+1) - q(i))/n", "diff(dim=1, at=1/2) :: q"),
        ("e(i,j) = (p(i+1,j) - p(i,j))/h(j)", "diff(dim=1, at=1/2) :: p"),
        ("e(i,j) = (p(i+1,j) - p(i,j))*u(j)/h(i)", "diff(dim=1, at=1/2)/h :: p"),
        ("d(i) = q(j) + c*(q(j+1) - q(j))", "value + c*diff(dim=1, free, at=1/2) :: q"),
        ("e(i,j) = p(j+1,i) - p(j,i)", "diff(dim=1, along=2, at=1/2)*value(dim=2, along=1) :: p"),
        ("d(i) = p(i,n) - p(i,n-1)", "diff(dim=2, free, at=-1/2) :: p"),
        ("d(i) = 2*u(i)*q(i) + 4*c*dy*(q(i+1) - q(i-1))", "2*u*value + 8*c*dy*diff(dim=1) :: q"),
    ] {
        let text = procedure("real :: e(n,n)", "", body).replace("!= stencil \n", "");
        let folder = Folder::with(&[("a.f90", &text)]);
        folder.run(&["infer"]);
        let text = folder.text("a.f90");
        assert!(["!= stencil ", "; "].iter().any(|start| text.contains(&format!("{start}{expected}"))), "{text}");
        assert_eq!(folder.run(&["check", "--require"]).status, 0, "{text}");
    }
}

#[test]
fn a_loop_variable_may_be_a_factor() {
    let body = "d(i) = -i*(q(i+1) - q(i))/dx";
    assert_outputs(&[
        ["", "-i*diff(dim=1, at=1/2)/dx :: q", body, HOLDS],
        ["", "-diff(dim=1, at=1/2)/dx :: q", body, HOLDS],
        ["", "i*diff(dim=1, at=1/2)/dx :: q", body, "S030"],
        ["", "-j*diff(dim=1, at=1/2)/dx :: q", body, "S030"],
        ["", "-i**2*diff(dim=1, at=1/2)/dx :: q", body, "S030"],
    ]);
}

#[test]
fn an_associate_name_of_a_variable_is_that_variable() {
    let verdict = |associations: &str, divisor: &str| {
        let code =
            procedure(&format!("associate ({associations})"), SLOPE, &format!("d(i) = (q(i+1) - q(i))/{divisor}"));
        checked(&[("a.f90", &code.replace("end do\nend\n", "end do\nend associate\nend\n"))])
    };
    assert!(verdict("b => dx", "b").contains(HOLDS));
    assert!(verdict("dx => dy", "dx").contains(HOLDS));
    assert!(verdict("b => 1*dx, dx => dy", "b").contains("S018"));
    assert!(verdict("b => dy", "b").contains("S030"));
    assert!(verdict("dx => dy, dy => dx", "dy").contains("S030"));
}

#[test]
fn a_factor_that_changes_under_another_name_is_not_checked() {
    for (before, factor) in [
        ("t = 1/b; b = 2*b", "dx"),
        ("t = 1/dx; b = 2*b", "dx"),
        ("t = 1/b; dx = 2*dx", "b"),
        ("t = 1/b; b = 2*b", "b"),
    ] {
        let operator = format!("diff(dim=1, at=1/2)/{factor} :: q");
        let code = procedure(&format!("associate (b => dx)\n{before}"), &operator, "d(i) = t*(q(i+1) - q(i))");
        let output = checked(&[("a.f90", &code.replace("end do\nend\n", "end do\nend associate\nend\n"))]);
        assert!(output.contains("S018"), "{before}: {output}");
    }
    let carried = "subroutine s(n, q, d)\nreal :: q(n), d(n)\nt = 0\ndo i = 2, n - 2\n\
                   != stencil i*diff(dim=1, at=1/2) :: q\nd(i) = t\nt = i*(q(i+2) - q(i+1))\nend do\nend\n";
    assert!(checked(&[("a.f90", carried)]).contains("S018"));
}
