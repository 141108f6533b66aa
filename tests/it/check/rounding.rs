//! Operators of a lower order on weights with rounded literals.

use crate::common::Folder;

const FILTER: &str = "(10*a(i) + 4*(a(i-1) + a(i+1)) - a(i-2) - a(i+2))/16";

fn folder(operator: Option<&str>, formula: &str) -> Folder {
    let comment = operator.map_or(String::new(), |operator| format!("!= stencil {operator} :: a"));
    let source = format!(
        "subroutine s(n, a, b)\nreal(8), parameter :: keep = 0.9999d0\nreal(8) :: a(n), b(n)\ndo i = 9, n - 8\n\
         {comment}\nb(i) = {formula}\nend do\nend\n"
    );
    Folder::with(&[("a.f90", &source)])
}

fn holds(operator: &str, formula: &str) -> bool {
    folder(Some(operator), formula).run(&["check"]).status == 0
}

fn inferred(formula: &str) -> String {
    folder(None, formula).run(&["infer", "--report", "--format", "concise", "a.f90"]).output
}

/// Returns the antisymmetric difference that has some weights at the offsets 1, 2 and so on.
fn difference(weights: &[&str]) -> String {
    let term = |(weight, offset)| format!("({weight})*(a(i+{offset}) - a(i-{offset}))");
    Vec::from_iter(weights.iter().zip(1..).map(term)).join(" &\n + ")
}

#[test]
fn the_long_literal_of_a_weak_filter_excuses_no_slip_in_its_bracket() {
    let operator = "interp(dim=1, order=4, points=-2..2)";
    let strengths =
        ["0.9999d0*a(i) + 1d-4", "0.9975d0*a(i) + 0.0025d0", "keep*a(i) + (1 - keep)", "0.99999*a(i) + 1e-5"];
    for strength in strengths {
        let formula = format!("{strength}*{FILTER}");
        assert!(holds(operator, &formula), "{formula}");
        for (right, wrong) in [("+ 4*", "- 4*"), ("- a(i+2)", "+ a(i+2)"), ("(10*", "(-10*"), ("4*(", "3*(")] {
            let slip = formula.replace(right, wrong);
            assert!(!holds(operator, &slip), "{slip}");
        }
    }
}

#[test]
fn a_lopsided_filter_has_no_high_order() {
    let lopsided = FILTER.replace("i+2", "i+3");
    for formula in [
        format!("0.9999d0*a(i) + 1d-4*{lopsided}"),
        format!("0.9975d0*a(i) + 0.0025d0*{lopsided}"),
        format!("0.9999d0*a(i) + (1 - 0.9999d0)*{lopsided}"),
        "0.9991*a(i) + 0.0002*a(i-2) + 0.0003*a(i-1) + 0.0001*a(i+1) + 0.0003*a(i+3)".to_owned(),
    ] {
        assert!(!holds("interp(dim=1, order=2, points=-2..3)", &formula), "{formula}");
        let output = inferred(&formula);
        assert!(!output.contains("order=") || output.contains("order=1,"), "{output}");
    }
}

#[test]
fn tuned_schemes_hold_to_the_last_digit_of_their_literals() {
    let selective_filter = "a(i) - 0.2d0*(0.243527493120d0*a(i) - 0.204788880640d0*(a(i-1) + a(i+1)) &\n\
        + 0.120007591680d0*(a(i-2) + a(i+2)) - 0.045211119360d0*(a(i-3) + a(i+3)) + 0.008228661760d0*(a(i-4) + a(i+4)))";
    let closure = "-1.4118*a(i) + 1.7353*a(i+1) - 0.2353*a(i+2) - 0.0882*a(i+3)";
    let fifteen_points = ["0.9194", "-0.3558", "0.1525", "-0.0595", "0.0190", "-0.0044", "0.0006"];
    let full_precision = ["0.7708823805182256d0", "-0.1667059044145805d0", "0.02084314277031176d0"];
    for (operator, formula) in [
        ("diff(dim=1, order=4, points=-3..3)", &*difference(&["0.7709", "-0.1667", "0.0208"])),
        ("diff(dim=1, order=4, points=-3..3)", &difference(&["0.77088238", "-0.166705904", "0.020843143"])),
        ("diff(dim=1, order=4, points=-3..3)", &difference(&full_precision)),
        ("diff(dim=1, order=4, points=-7..7)", &difference(&fifteen_points)),
        ("diff(dim=1, order=2, points=0..3)", closure),
        ("interp(dim=1, order=4, points=-4..4)", selective_filter),
    ] {
        assert!(holds(operator, formula), "{formula}");
        assert!(!holds(operator, &formula.replacen("0.2", "0.3", 1).replacen("0.1", "0.2", 1)), "{formula}");
        assert!(inferred(formula).contains("order="), "{formula}");
    }
}

#[test]
fn a_short_literal_does_not_lower_the_precision_of_a_long_one() {
    let operator = "diff(dim=1, order=4, points=-3..3)";
    assert!(holds(operator, &difference(&["0.7709", "-0.166705904415", "0.020843142770"])));
    assert!(!holds(operator, &difference(&["0.7709", "-0.166705904415", "0.020834142770"])));
}
