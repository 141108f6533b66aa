//! Tests that `infer` writes nothing that misleads or repeats, and that `--schemes` writes only named schemes.

use crate::common::Folder;

const FOURTH_ORDER: &str = "(8*(u(i+1,j) - u(i-1,j)) - (u(i+2,j) - u(i-2,j)))/(12*dx)";

/// Returns a file with a loop over a grid.
fn file(body: &str) -> String {
    format!(
        "subroutine s(n, m, dx, dy, t, u, v, k, r, table, first, slot, image, edge, rank)\n\
         integer, parameter :: pad = 2\nreal, parameter :: w1 = 1.22914, w2 = -0.10211, w3 = 0.01953\n\
         integer :: first(0:n), slot(n), image(n), edge(n), rank, level(n,m), count\n\
         real :: u(n,m), v(n,m), k(n,m), r(n,m), table(200)\n\
         do j = 3, m - 2\ndo i = 3, n - 2\n{body}\nend do\nend do\nend\n"
    )
}

/// Returns each comment that `infer` writes under some settings, after the variable that its statement assigns.
fn comments_under(settings: &str, body: &str) -> Vec<String> {
    let folder = Folder::with(&[("a.F90", &file(body)), ("camfort.toml", settings)]);
    assert_eq!(folder.run(&["infer"]).status, 0);
    let text = folder.text("a.F90");
    let checked = folder.run(&["check", "--require"]);
    assert_eq!(checked.status, 0, "{text}{}", checked.output);
    folder.run(&["infer"]);
    assert_eq!(folder.text("a.F90"), text);

    let (mut comments, mut pending) = (Vec::new(), Vec::new());
    for line in text.lines() {
        match line.strip_prefix("!= ") {
            Some(comment) => pending.push(comment),
            None if pending.is_empty() => {}
            None => {
                let comment = std::mem::take(&mut pending).join(" ").replace("& & ", "");
                comments.push(format!("{}: {comment}", line.split([' ', '(']).next().unwrap()));
            }
        }
    }
    comments
}

fn comments(body: &str) -> Vec<String> {
    comments_under("", body)
}

fn schemes(body: &str) -> Vec<String> {
    comments_under("schemes = true", body)
}

#[test]
fn tables_get_no_comment() {
    for body in [
        "l = slot(i)\nr(i,j) = table(l) + t*(table(l+1) - table(l))",
        "l = int(t/dx)\nr(i,j) = u(i,l) + t*(u(i,l+1) - u(i,l))",
        "l = minloc(abs(table - t), 1)\nif (table(l) > t) l = l - 1\nr(i,j) = table(l) + table(l+1)",
        "count = first(rank+1) - first(rank)\nprint *, count",
        "do l = 1, 199\nif (t > table(l)) then\nr(i,j) = table(l) + table(l+1)\nexit\nend if\nend do",
        "r(i,j) = sum(table(first(i):first(i+1)-1))",
        "associate (part => table(first(i):first(i+1)-1))\nr(i,j) = sum(part)\npart(1) = u(i,j)\nend associate",
        "first(i) = first(i-1) + slot(i-1)",
    ] {
        assert_eq!(comments(body), [""; 0], "{body}");
    }
    for body in [
        "edge(i) = abs(image(i+1) - image(i))",
        "l = level(i,j)\nr(i,j) = u(i,l+1) - u(i,l)",
        "edge(i) = edge(i) + image(i+1)",
        "call last_row(l)\nr(1,j) = u(l+1,j) - u(l,j)",
        "l = slot(i)\ntable(l) = table(l+1) - table(l)",
        "l = i + n*j\nr(i,j) = table(l+1) - table(l)",
    ] {
        assert_eq!(comments(body).len(), 1, "{body}");
    }
}

#[test]
fn weights_that_need_a_uniform_state_say_so() {
    let squares = "r(i,j) = (u(i+1,j)**2 - u(i-1,j)**2)/(2*dx)";
    assert_eq!(comments(squares), ["r: stencil linearised, 2*diff(dim=1)/dx :: u"]);
    assert_eq!(comments(&format!("!= stencil 2*diff(dim=1)/dx :: u\n{squares}")), ["r: stencil 2*diff(dim=1)/dx :: u"]);
    let advection = comments("r(i,j) = u(i,j)*(u(i+1,j) - u(i-1,j))/2 + (v(i+1,j) - v(i-1,j))/2");
    assert_eq!(advection, ["r: stencil linearised, diff(dim=1) :: u; diff(dim=1) :: v"]);
}

#[test]
fn the_mean_of_a_coefficient_does_not_halve_the_weights() {
    let body = "r(i,j) = (0.5*(k(i,j) + k(i+1,j))*(u(i+1,j) - u(i,j)) - 0.5*(k(i,j) + k(i-1,j))*(u(i,j) - u(i-1,j)))/dx**2 &\n\
        + 0.5*(0.5*(k(i,j) + k(i,j+1))*(u(i,j+1) - u(i,j)) - 0.5*(k(i,j) + k(i,j-1))*(u(i,j) - u(i,j-1)))/dy**2";
    assert_eq!(schemes(body), ["r: stencil diff2(dim=1)/dx**2 + 1/2*diff2(dim=2)/dy**2 :: u"]);
}

#[test]
fn tuned_weights_stand_in_pairs() {
    let body = "r(i,j) = w1*(u(i+1,j) - u(i,j)) + w2*(u(i+2,j) - u(i-1,j)) + w3*(u(i+3,j) - u(i-2,j))";
    let [comment] = &comments(body)[..] else { panic!() };
    assert!(["w1", "w2", "w3"].iter().all(|weight| comment.matches(weight).count() == 1), "{comment}");
}

#[test]
fn a_halo_width_keeps_its_name() {
    for body in [
        "u(i,m) = u(i,m-pad)",
        "u(i,1) = u(i,1+pad)",
        "u(i,1) = u(i,2*pad)",
        "r(i,j) = u(i+pad,j+pad)",
        "l = m - pad\nu(i,j) = u(i,l)",
        "r(1:n-pad,j) = u(1+pad:n,j)",
    ] {
        let folder = Folder::with(&[("a.f90", &file(body))]);
        folder.run(&["infer"]);
        let text = folder.text("a.f90").replace("pad = 2", "pad = 3");
        assert_eq!(Folder::with(&[("a.f90", &text)]).run(&["check", "--require"]).status, 0, "{text}");
    }
    assert_eq!(comments("u(i,j) = u(i,m-pad+1)"), ["u: stencil fixed(at=m-pad+1, dim=2)*pointed :: u"]);
}

#[test]
fn a_load_has_a_comment_only_if_no_later_one_covers_it() {
    let loads = "east = u(i+1,j)\nwest = u(i,j)\n";
    assert_eq!(comments(&format!("{loads}r(i,j) = east - west")), ["r: stencil diff(dim=1, at=1/2) :: u"]);
    let alone = ["east: stencil value(dim=1, at=1) :: u"];
    assert_eq!(comments(&format!("{loads}r(i,j) = max(east, west)")), alone);
    for conditional in ["", "#ifdef A\nt = 1\n#endif\n"] {
        let folder = Folder::with(&[("a.F90", &file(&format!("{conditional}{loads}r(i,j) = east - west")))]);
        let output = folder.run(&["check", "--require"]).output;
        assert!(output.matches("S020").count() == 1 && output.contains("diff(dim=1, at=1/2)"), "{output}");
    }
    // The builds disagree on the later comment.
    assert_eq!(comments(&format!("{loads}#ifdef A\nwest = -west\n#endif\nr(i,j) = east - west")), alone);
}

#[test]
fn a_component_that_is_assigned_by_element_is_an_array() {
    let types = "module state\ntype fields\ninclude 'generated.inc'\nend type\nend module\n";
    let steps = "subroutine s(f, n)\nuse state\ntype(fields) f\ndo i = 1, n\n\
        f%slope(i) = f%level(i+1) - f%level(i) + f%wind(i+1)\nend do\nend\n";
    let start = "subroutine start(f)\nuse state\ntype(fields) f\nf%level(1) = 0\nend\n";
    let folder = Folder::with(&[("types.f90", types), ("steps.f90", steps), ("start.f90", start)]);
    folder.run(&["infer"]);
    assert!(folder.text("steps.f90").contains("!= stencil diff(dim=1, at=1/2) :: f%level\n"));
}

#[test]
fn only_wide_operators_and_sums_over_axes_are_schemes() {
    assert_eq!(schemes(&format!("r(i,j) = k(i+1,j)*{FOURTH_ORDER}")), ["r: stencil diff(dim=1, order=4)/dx :: u"]);
    let curl = "r(i,j) = (v(i+1,j) - v(i,j))/dx - (u(i,j+1) - u(i,j))/dy";
    assert_eq!(schemes(curl), ["r: stencil -diff(dim=2, at=1/2)/dy :: u; diff(dim=1, at=1/2)/dx :: v"]);
    for body in [
        "u(1,j) = u(2,j)",
        "r(i,j) = (u(i+1,j) - u(i-1,j))/(2*dx)",
        "r(i,j) = (u(i,j) + u(i+1,j) + u(i,j+1) + u(i+1,j+1))/4",
        "r(i,j) = max(u(i-1,j), u(i,j), u(i+1,j))",
        "if (u(i-1,j) - 2*u(i,j) + u(i+1,j) > 0) cycle",
    ] {
        assert_eq!(schemes(body), [""; 0], "{body}");
    }
}

#[test]
fn a_scheme_stands_once_for_its_formula() {
    let slope = format!("slope = {FOURTH_ORDER}\n");
    assert_eq!(schemes(&format!("{slope}r(i,j) = -t*slope")), ["slope: stencil diff(dim=1, order=4)/dx :: u"]);
    let flux = "f = (9*(k(i,j) + k(i+1,j)) - k(i-1,j) - k(i+2,j))/16*(u(i+1,j) - u(i,j))\n";
    assert_eq!(schemes(&format!("{flux}r(i,j) = f + u(i,j+1) - u(i,j)")).len(), 1);
    let divergence = schemes(&format!("{slope}rise = (v(i,j+1) - v(i,j))/dy\nr(i,j) = slope + rise"));
    let with_use = schemes(&format!("{slope}rise = (v(i,j+1) - v(i,j))/dy\nr(i,j) = slope + rise\nk(i,j) = t*slope"));
    assert_eq!(divergence, with_use);
    assert_eq!(divergence, ["r: stencil diff(dim=1, order=4)/dx :: u; diff(dim=2, at=1/2)/dy :: v"]);
}

#[test]
fn upkeep_and_guard_follow_the_key() {
    let run = |settings: &str, old: &str, new: &str, arguments: &[&str]| {
        let folder = Folder::with(&[("old/a.f90", &file(old)), ("new/a.f90", &file(new)), ("camfort.toml", settings)]);
        let ran = folder.run(arguments);
        (ran.output, folder.text("new/a.f90"))
    };
    let old = &format!("!= stencil diff(dim=1, order=4)/dx :: u\nr(i,j) = {FOURTH_ORDER}");
    let (narrow, wide) = ("r(i,j) = u(i+1,j) - u(i,j)", "r(i,j) = u(i+1,j) - 2*u(i,j) + u(i-1,j)");
    for (settings, new, is_wanted) in
        [("", narrow, true), ("schemes = true", narrow, false), ("schemes = true", wide, true)]
    {
        assert_eq!(run(settings, old, new, &["check", "--require", "new"]).0.contains("S020"), is_wanted);
        assert_eq!(run(settings, old, new, &["guard", "--base", "old", "new"]).0.contains("G011"), is_wanted);
        let stale = format!("!= stencil diff(dim=1, order=4)/dx :: u\n{new}");
        assert_eq!(run(settings, old, &stale, &["infer", "--update", "new"]).1.contains("!= "), is_wanted);
    }
}

#[test]
fn an_option_overrides_the_key_for_another_kind_of_comment() {
    let run = |settings: &str, option: &str| {
        let folder = Folder::with(&[("a.f90", &file(&format!("r(i,j) = {FOURTH_ORDER}"))), ("camfort.toml", settings)]);
        folder.run(&["infer", "--report", option, "a.f90"])
    };
    assert!(run("schemes = true", "--regions").output.contains("centered"));
    assert!(run("regions = true", "--schemes").output.contains("diff"));
    assert_eq!(run("regions = true\nschemes = true", "--list").status, 2);
}

#[test]
fn a_bare_pointed_still_covers_components_that_are_sums_of_names() {
    let text = "subroutine s(n, t, b, nnew, ntrc, jp, jq)\ninteger, parameter :: itemp = 1\nreal t(n,3,9), b(n)\n\
                do i = 1, n - 1\nz = t(i,nnew,itemp)\n!= stencil readOnce, forward(depth=1, dim=1)*pointed :: t\n\
                b(i) = z*t(i+1,nnew,itemp+ntrc+jp)/t(i+1,nnew,itemp+ntrc+jq)\nend do\nend\n";
    let checked = Folder::with(&[("a.f90", text)]).run(&["check"]);
    assert_eq!(checked.status, 0, "{}", checked.output);
}
