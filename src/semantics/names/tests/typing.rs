//! Tests of the types and ranks of expressions.

use super::*;

const DECLARATIONS: &str = "subroutine s\nuse missing\ninteger, parameter :: dp = 8\ntype t\nreal(dp) :: c\nend type\n\
    type(t) :: object\ninteger(2) :: short\ninteger(4) :: i, v(3)\nreal(4) :: x, a(3)\nreal(wp) :: w\n\
    complex(dp) :: z\nlogical(4) :: l\ncharacter(9) :: text\n";

fn describe(expression: &str, query: impl Fn(ExpressionContext<'_>, &Expression) -> String) -> String {
    let case = case(&format!("{DECLARATIONS}result = {expression}\nend\n"));
    let (statement, value) = case.assignment("result =");
    query(ExpressionContext { tree: &case.tree, resolved: &case.resolved, statement }, value)
}

/// Checks the types of expressions. `?` stands for an unknown type or kind.
fn assert_types(cases: &[(&str, &str)]) {
    for (expression, expected) in cases {
        let type_ = describe(expression, |context, value| match context.type_of(value) {
            Some(type_) if type_.kind == TypeKind::Unknown => format!("{type_}(?)"),
            Some(type_) => type_.to_string(),
            None => "?".to_owned(),
        });
        assert_eq!(type_, *expected, "{expression}");
    }
}

#[test]
fn a_literal_has_the_kind_of_its_suffix_or_exponent() {
    assert_types(&[("1", "INTEGER"), ("1D0", "REAL(8)"), ("1.0_dp", "REAL(8)"), ("1.0_wp", "REAL(?)"), ("z'f'", "?")]);
}

#[test]
fn an_operation_has_the_wider_type_of_its_operands() {
    assert_types(&[
        ("i / 2", "INTEGER(4)"),
        ("i / 2.0", "REAL"),
        ("short + 1", "INTEGER"),
        ("-(x * object%c)", "REAL(8)"),
        ("x * 1_8", "REAL(4)"),
        ("x * w", "REAL(?)"),
        ("x * z", "COMPLEX(8)"),
        ("i < x", "LOGICAL"),
        ("text // 'a'", "CHARACTER(?)"),
    ]);
}

#[test]
fn an_operation_that_may_be_defined_has_no_known_type() {
    assert_types(&[("i / n", "?"), ("object + 1", "?"), ("object == object", "?"), ("l + 1", "?"), ("i .f. i", "?")]);
}

#[test]
fn an_intrinsic_function_follows_its_arguments() {
    assert_types(&[
        ("sqrt(x)", "REAL(4)"),
        ("sqrt(y)", "?"),
        ("abs(z)", "REAL(8)"),
        ("real(z)", "REAL(8)"),
        ("real(i)", "REAL"),
        ("real(y)", "REAL(?)"),
        ("real(i, dp)", "REAL(8)"),
        ("int(x, kind=wp)", "INTEGER(?)"),
        ("max(x, 1d0)", "REAL(8)"),
        ("max(i, n)", "INTEGER(?)"),
        ("sum(mask=a > 0, array=v)", "INTEGER(4)"),
        ("dot_product(v, a)", "REAL(4)"),
        ("transfer(x, i)", "?"),
    ]);
}

#[test]
fn an_expression_of_unknown_rank_is_neither_scalar_nor_array() {
    let cases = [("max(i, sum(v))", "true false"), ("x + a(v)", "false true"), ("x + f(i)", "false false")];
    for (expression, expected) in cases {
        let ranks =
            describe(expression, |context, value| format!("{} {}", context.is_scalar(value), context.is_array(value)));
        assert_eq!(ranks, expected, "{expression}");
    }
}
