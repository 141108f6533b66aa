//! Tests the classification of whole statements, and the handling of invalid ones.

use camfort_source::{PrescanOptions, Prescanned, SourceForm, prescan};

use crate::parse::lexical::ParsedStatements;
use crate::parse::statement::*;
use crate::print::{Style, expression_text, form_name};
use crate::testing::{cooked, top_level_expressions};
use crate::visit::walk_subexpressions;

/// Returns a statement's variant and top-level expressions, or the reason why it could not be parsed.
fn outline_of(source: &Prescanned) -> String {
    let cx = ParseContext::new(source, ParsedStatements::All);
    let statement = statement(&cx, &source.statements[0]);
    if let StatementKind::Unparsed(reason) = &statement.kind {
        return reason.clone();
    }
    let variant = form_name(&statement.kind);
    let mut texts = Vec::new();
    let names = cx.names.borrow();
    top_level_expressions(&names, &statement.kind, &mut |expression| {
        texts.push(expression_text(expression, &names, Style::Bracketed))
    });
    let construct = statement.construct_name.map(|name| format!("{}: ", names.text(name.name))).unwrap_or_default();
    format!("{construct}{variant} [{}]", texts.join("; "))
}

#[track_caller]
fn check(form: SourceForm, cases: &[(&str, &str)]) {
    for (text, expected) in cases {
        assert_eq!(&outline_of(&cooked(form, text)), expected, "{text}");
    }
}

#[test]
fn assignment_comes_before_keywords() {
    check(
        SourceForm::Free,
        &[
            ("if(1,2)=0", "Assignment [1; 2; 0]"),
            ("if(if(1,2)==0)if(2,2)=1", "If [(if(1, 2) == 0); 2; 2; 1]"),
            ("if(then==1)then", "IfThen [(then == 1)]"),
            ("write=read", "Assignment [read]"),
            ("write(*,*)write,t_end", "InputOutput [*; *; write; t_end]"),
            ("do do=1,while", "Do [1; while]"),
            ("where(data>2)where=data", "Where [(data > 2); data]"),
            ("select case(case)", "SelectCase [case]"),
            ("type=7", "Assignment [7]"),
            ("p(1:3)=>t", "PointerAssignment [1; 3; t]"),
        ],
    );
    check(
        SourceForm::Fixed,
        &[
            ("do10i=1,5", "Do [1; 5]"),
            ("do10i=1.5", "Assignment [real:1.5]"),
            ("doubleprecisiond", "TypeDeclaration []"),
            ("callsubr(x,y(1))", "Call [x; y(1)]"),
            ("assign30tokount", "Assign []"),
            ("if(x)30,30,40", "ArithmeticIf [x]"),
            ("if(j.eq.3)goto20", "If [(j == 3)]"),
        ],
    );
}

#[test]
fn headers_and_their_expressions() {
    check(
        SourceForm::Free,
        &[
            ("outer:do i=1,n,2", "outer: Do [1; n; 2]"),
            ("do concurrent(i=1:n,b(i)>0)local(t)reduce(+:s)", "Do [1; n; (b(i) > 0)]"),
            ("forall(i=1:n:2,m(i))a(i)=b(i)", "Forall [1; n; 2; m(i); i; b(i)]"),
            ("case(1:3,7,:0)pick", "Case [1; 3; 7; 0]"),
            ("else if(a>9.0)then check", "ElseIf [(a > real:9.0)]"),
            ("select type(x=>list%item)", "SelectType [list%item]"),
            ("associate(x=>a(i),two=>2*b)", "Associate [a(i); (2*b)]"),
            ("change team(t,a[2,*]=>b,stat=s)", "ChangeTeam [t; 2; b; s]"),
            ("allocate(real(8)::a(0:n),stat=s)", "Allocate [8; 0; n; s]"),
            ("read(10'rec)x", "InputOutput [10; rec; x]"),
            ("stop 3,quiet=.true.", "Stop [3; logical:.true.]"),
        ],
    );
}

#[test]
fn a_parse_failure_has_a_location() {
    check(
        SourceForm::Free,
        &[
            ("cal foo(x)", "Expected a statement at 'cal foo(x)'"),
            ("foo(x)", "Expected a statement at 'foo(x)'"),
            ("a=b+", "Expected an expression at the end of the statement"),
            ("a=(b", "Expected ')' at the end of the statement"),
            ("if(a)b c", "Expected a statement at 'b c'"),
            ("do i=1", "Expected ',' at the end of the statement"),
            ("call f(x)y", "Expected the end of the statement at 'y'"),
            ("allocate(stat=i)", "Expected an object at 'stat=i)'"),
            ("deallocate(stat=i)", "Expected an object at 'stat=i)'"),
            ("else if(a)", "Expected then at the end of the statement"),
            ("a=1)+this_goes_on_and_on_and_on", "Expected the end of the statement at ')+this_goes_on_and_o…'"),
        ],
    );
    let nested_text = format!("{}a=1", "if(a)".repeat(5_000));
    assert!(outline_of(&cooked(SourceForm::Free, &nested_text)).starts_with("Expected at most 200"));
}

/// Prescans a file with the single statement `source`. The extension of `path` decides the source form.
fn single_statement_file(path: &str, source: &str) -> Prescanned {
    prescan(path, format!("      {source}").into_bytes(), &PrescanOptions::default())
}

#[test]
fn macros_stand_for_statements_in_preprocessed_files() {
    for (path, source, expected) in [
        ("a.F90", "check(x)", "MacroStatement [x]"),
        ("a.f90", "check(x)", "Expected a statement at 'check(x)'"),
        ("a.f90", "CHECK(x)", "MacroStatement [x]"),
        ("a.f90", "__Iam__('x')", "MacroStatement ['x']"),
        ("a.F90", "cal foo(x)", "Expected a statement at 'cal foo(x)'"),
        ("a.F", "CALL_CHECKED(X)+", "Expected the end of the statement at '+'"),
        ("a.F", "OPEN_CHECKED(X)", "MacroStatement [x]"),
        ("a.f", "CHECK(X)", "Expected a statement at 'check(x)'"),
        ("a.F", "CAL FOO(X)", "Expected a statement at 'calfoo(x)'"),
        ("a.F", "INTGR4 N, M(3)", "TypeDeclaration [3]"),
        ("a.F", "NON_RECURSIVE", "Expected a name at the end of the statement"),
        ("a.F", "RECORD P A, B", "Expected a statement at 'recordpa,b'"),
        ("a.F90", "TYPE P=E", "Expected a statement at 'type p=e'"),
        ("a.F90", "type m::r=d", "Expected a statement at 'type m::r=d'"),
        ("a.F90", "type r,", "Expected a statement at 'type r,'"),
        ("a.F90", "if(a)check(x)", "If [a; x]"),
        ("a.F90", "CALL0CHECK(x)", "MacroStatement [x]"),
        ("a.F90", "READ5,x", "InputOutput [5; x]"),
        ("a.F90", "if(a)", "Expected a statement at the end of the statement"),
    ] {
        assert_eq!(outline_of(&single_statement_file(path, source)), expected, "{source}");
    }
}

#[test]
fn parameters_without_parentheses_are_recognised_by_the_blank() {
    assert_eq!(outline_of(&single_statement_file("a.f", "PARAMETER PI = 3")), "Parameter [3]");
    assert_eq!(outline_of(&single_statement_file("a.f", "PARAMETERPI = 3")), "Assignment [3]");
}

#[test]
fn subexpressions_come_outer_first() {
    let source = cooked(SourceForm::Free, "x=a(i+1)*f(b(:n))");
    let cx = ParseContext::new(&source, ParsedStatements::All);
    let statement = statement(&cx, &source.statements[0]);
    let names = cx.names.borrow();
    let mut texts = Vec::new();
    top_level_expressions(&names, &statement.kind, &mut |expression| {
        walk_subexpressions(expression, &mut |subexpression| {
            texts.push(expression_text(subexpression, &names, Style::Bracketed))
        });
    });
    assert_eq!(texts, ["(a((i + 1))*f(b(:n)))", "a((i + 1))", "(i + 1)", "i", "1", "f(b(:n))", "b(:n)", "n"]);
}
