//! Tests of name resolution on small programs, one per language rule.

mod modules;
mod scopes;
mod typing;
mod unseen;

use camfort_source::{PrescanOptions, prescan};
use camfort_syntax::{Expression, Statement, StatementId, StatementKind, nesting};

use crate::flow::names_in_text;
use crate::names::*;

/// Parses free-form source.
fn tree_of(text: &str) -> Tree {
    parse_file("test.f90", text)
}

fn parse_file(path: &str, text: &str) -> Tree {
    nesting::parse(prescan::prescan(path, text.as_bytes().to_vec(), &PrescanOptions::default()))
}

/// A source text with its resolved names.
struct Case {
    tree: Tree,
    resolved: Resolved,
}

fn case(text: &str) -> Case {
    case_in_project(&[text], text)
}

/// Resolves a text in a project of other texts.
fn case_in_project(project: &[&str], text: &str) -> Case {
    let index = ModuleIndex::new(project.iter().flat_map(|text| summarise(&tree_of(text))));
    resolve_in(tree_of(text), &index)
}

fn resolve_in(tree: Tree, index: &ModuleIndex) -> Case {
    let resolved = resolve(&tree, index);
    for statement in &tree.statements {
        assert!(!matches!(statement.kind, StatementKind::Unparsed(_)), "{statement:?}");
    }
    Case { tree, resolved }
}

impl Case {
    /// Returns the last assignment whose source text contains a pattern.
    fn assignment(&self, pattern: &str) -> (StatementId, &Expression) {
        let contains_pattern = |statement: &Statement| {
            String::from_utf8_lossy(self.tree.source.texts.bytes(statement.span)).contains(pattern)
        };
        let last_match = self.tree.statements.iter_enumerated().rfind(|(_, statement)| contains_pattern(statement));
        let (id, statement) = last_match.expect("the pattern is in the text");
        match &statement.kind {
            StatementKind::Assignment { value, .. } => (id, value),
            kind => panic!("{kind:?} is not an assignment"),
        }
    }

    /// Returns the part classes of the reference on the right side of the assignment that contains `pattern`.
    fn classes(&self, pattern: &str) -> Vec<PartClass> {
        let (id, value) = self.assignment(pattern);
        match &value.kind {
            camfort_syntax::ExpressionKind::Reference(reference) => {
                self.resolved.classify(&self.tree, id, reference).to_vec()
            }
            kind => panic!("{kind:?} is not a reference"),
        }
    }

    /// Like `classes`, for a reference with a single part.
    fn class(&self, pattern: &str) -> PartClass {
        let classes = self.classes(pattern);
        assert_eq!(classes.len(), 1, "{pattern}");
        classes[0]
    }

    /// Returns the constant value of the right side of the assignment that contains `pattern`.
    fn value(&self, pattern: &str) -> Option<i64> {
        let (id, value) = self.assignment(pattern);
        self.resolved.integer_constant(&self.tree, id, value)
    }

    /// Returns the symbol of `name` in the statement that contains `pattern`.
    fn symbol(&self, pattern: &str, name: &str) -> &Symbol {
        let (id, _) = self.assignment(pattern);
        let name = self.tree.names.get(name).expect("the name occurs");
        self.resolved.symbol(self.resolved.symbol_at(id, name).expect("the name has a symbol"))
    }

    fn notes(&self) -> Vec<&NameNote> {
        self.resolved.notes.iter().map(|(_, note)| note).collect()
    }
}

const ARRAY_1: PartClass = PartClass::Array { rank: 1 };
const ARRAY_2: PartClass = PartClass::Array { rank: 2 };

#[test]
fn every_declaration_of_a_shape_makes_an_array() {
    let case = case(
        "subroutine s(d)
        real a(3), q
        real, dimension(2,2) :: b
        real, allocatable :: c(:)
        real d(*)
        pointer e(:)
        real, pointer :: f
        dimension g(4)
        common /blk/ h(5), k
        pointer (p, cray(10,10))
        allocatable l
        real l(:,:)
        MYREAL :: m(7)
        x = a(1); x = b(1,2); x = c(1); x = d(1); x = e(1); x = g(1); x = h(1); x = cray(1,1); x = l(1,1); x = m(1)
        x = f
        x = a
        end",
    );
    for name in ["a(1)", "c(1)", "d(1)", "e(1)", "g(1)", "h(1)", "m(1)", "a"] {
        assert_eq!(case.class(&format!("x = {name}")), ARRAY_1, "{name}");
    }
    for name in ["b(1,2)", "cray(1,1)", "l(1,1)"] {
        assert_eq!(case.class(&format!("x = {name}")), ARRAY_2, "{name}");
    }
    assert_eq!(case.class("x = f"), PartClass::Scalar);
    let dummy = case.symbol("x = d(1)", "d");
    assert!(dummy.is_dummy && dummy.declaration_span.is_some());
    assert_eq!(dummy.shape.as_ref().expect("an array").bounds, [Bounds { lower: Some(1), upper: None }]);
    assert!(case.symbol("x = h(1)", "h").in_common && case.symbol("x = cray(1,1)", "cray").is_equivalenced);
}

#[test]
fn bounds_are_evaluated() {
    let case = case(
        "subroutine s(v, w)
        integer, parameter :: n = 4
        real a(0:n, -n:2*n), v(2:), w(:)
        real, allocatable :: c(:)
        integer, parameter :: t(*) = [3, 5, 7]
        x = a(1,1) + v(2) + w(1) + c(1) + t(2)
        k = size(a)
        k = ubound(a, 2) - lbound(a, 2)
        k = t(2) + size(t)
        k = sum(t)
        end",
    );
    let bounds = |name| case.symbol("x = ", name).shape.clone().expect("an array").bounds;
    let dimension = |lower, upper| Bounds { lower, upper };
    assert_eq!(bounds("a"), [dimension(Some(0), Some(4)), dimension(Some(-4), Some(8))]);
    assert_eq!((bounds("v"), bounds("w")), (vec![dimension(Some(2), None)], vec![dimension(Some(1), None)]));
    assert_eq!((bounds("c"), bounds("t")), (vec![dimension(None, None)], vec![dimension(Some(1), Some(3))]));
    assert_eq!(case.value("k = size(a)"), Some(65));
    assert_eq!(case.value("k = ubound"), Some(12));
    assert_eq!(case.value("k = t(2)"), Some(8));
    assert_eq!(case.value("k = sum"), Some(15));
}

#[test]
fn functions_of_every_kind_are_none() {
    let case = case(
        "program p
        external e
        interface
          function i(x); end function
        end interface
        interface g
          procedure inner
        end interface
        real r
        character c*8, cf*8
        type point; real x, y; end type
        type(point) q
        stf(z) = z + 1
        y = e(1); y = i(1); y = g(1); y = r(1); y = inner(1); y = stf(1); y = old(1); y = sin(1.); y = max(1, 2)
        y = c(2:3); y = cf(2)
        q = point(1, 2)
        y = q%x
        contains
        function inner(x); inner = x; end function
        end",
    );
    for name in ["e", "i", "g", "r", "inner", "old"] {
        assert_eq!(case.class(&format!("y = {name}(1)")), PartClass::Function, "{name}");
    }
    assert_eq!(case.class("y = stf(1)"), PartClass::StatementFunction);
    assert_eq!((case.class("y = sin"), case.class("y = max")), (PartClass::Intrinsic, PartClass::Intrinsic));
    assert_eq!((case.class("y = c(2:3)"), case.class("y = cf(2)")), (PartClass::Substring, PartClass::Function));
    assert_eq!(case.class("q = point"), PartClass::StructureConstructor);
    assert_eq!(case.classes("y = q%x"), [PartClass::Scalar, PartClass::Scalar]);
}

#[test]
fn an_undeclared_name_assigned_with_parentheses_is_an_array() {
    let case = case(
        "subroutine s
        y = 0
        u(1, 2) = y
        y = u(1, 2)
        y = v(1:3:2)
        read *, w(1)
        y = w(1)
        end",
    );
    assert_eq!(case.class("y = u(1, 2)"), ARRAY_2);
    assert_eq!((case.class("y = v"), case.class("y = w")), (ARRAY_1, ARRAY_1));
    let array = case.symbol("y = u(1, 2)", "u");
    assert!(array.declaration_span.is_none() && array.shape.is_some() && matches!(array.kind, SymbolKind::Variable));
}

#[test]
fn statement_functions_precede_the_first_executable_statement() {
    let case = case(
        "module m
        real host(9)
        contains
        subroutine s(n)
        real a(9), f
        f(x, y) = x + y
        host(i) = 1
        late(i) = 2
        z = f(1., 2.); z = host(1); z = late(1)
        end subroutine
        subroutine t
        a(i) = 1
        b = 1
        c(i) = 1
        z2 = a(1); z2 = c(1)
        end subroutine
        end module",
    );
    assert_eq!(case.class("z = f"), PartClass::StatementFunction);
    assert_eq!((case.class("z = host"), case.class("z = late")), (ARRAY_1, ARRAY_1));
    assert_eq!((case.class("z2 = a"), case.class("z2 = c")), (PartClass::StatementFunction, ARRAY_1));
}

#[test]
fn local_declarations_hide_intrinsics() {
    let module = case(
        "module m
        implicit none
        real(kind(1.d0)) :: y = sqrt(2.d0)
        contains
        subroutine s; z = kind(1); end subroutine
        end module",
    );
    assert_eq!(module.class("z = kind"), PartClass::Intrinsic);
    let case = case(
        "subroutine s
        real sum(3), maxval
        integer, external :: index
        real sin
        real cos(2)
        x = sum(1); x = index(1); x = sin(1.); x = cos(1)
        end",
    );
    assert_eq!((case.class("x = sum"), case.class("x = cos")), (ARRAY_1, ARRAY_1));
    assert_eq!(case.class("x = index"), PartClass::Function);
    // The type of an intrinsic function may be declared.
    assert_eq!(case.class("x = sin"), PartClass::Intrinsic);
}

#[test]
fn components_follow_types_inheritance_and_modules() {
    let types = "module shapes
        integer, parameter :: n = 3
        type base; real :: grid(n, 0:n); character(8) :: label; procedure(f), pointer, nopass :: call; end type
        type, extends(base) :: cell
          type(base), allocatable :: parts(:)
          complex :: z
        contains
          procedure :: area
        end type
        end module";
    let case = case_in_project(
        &["module user; use shapes, only: thing => cell; end module", types],
        "subroutine s(c, d)
        use user
        type(thing) :: c, d(:)
        type(nowhere) :: e
        x = c%grid(1,2); x = d(3)%parts(1)%grid(1,1); x = c%base%label(1:2); x = c%call(1); x = c%area(); x = c%z%re
        x = e%a(1)
        end",
    );
    assert_eq!(case.classes("x = c%grid"), [PartClass::Scalar, ARRAY_2]);
    assert_eq!(case.classes("x = d(3)"), [ARRAY_1, ARRAY_1, ARRAY_2]);
    assert_eq!(case.classes("x = c%base"), [PartClass::Scalar, PartClass::Scalar, PartClass::Substring]);
    assert_eq!(case.classes("x = c%call"), [PartClass::Scalar, PartClass::Function]);
    assert_eq!(case.classes("x = c%area"), [PartClass::Scalar, PartClass::Function]);
    assert_eq!(case.classes("x = c%z"), [PartClass::Scalar, PartClass::Scalar, PartClass::Scalar]);
    assert_eq!(case.classes("x = e%a"), [PartClass::Scalar, PartClass::Unknown]);
    let id = case.symbol("x = c%grid", "c").type_.and_then(|type_| type_.derived()).expect("a type");
    let grid = case.resolved.component(id, "grid").and_then(|component| component.shape.clone()).expect("an array");
    assert_eq!(grid.bounds[1], Bounds { lower: Some(0), upper: Some(3) });
}

#[test]
fn dec_records_have_components() {
    let case = resolve_in(
        parse_file(
            "test.f",
            "      subroutine s
      structure /point/
        real x(3)
        structure inner(2)
          integer k
        end structure
        union
          map
            real u
          end map
          map
            integer v(4)
          end map
        end union
      end structure
      record /point/ p(5)
      y = p(1).x(2)
      y = p(1).inner(1).k
      y = p(1).v(2)
      end
",
        ),
        &ModuleIndex::default(),
    );
    assert_eq!(case.classes("y = p(1).x"), [ARRAY_1, ARRAY_1]);
    assert_eq!(case.classes("y = p(1).inner"), [ARRAY_1, ARRAY_1, PartClass::Scalar]);
    assert_eq!(case.classes("y = p(1).v"), [ARRAY_1, ARRAY_1]);
}

#[test]
fn function_results_and_entries() {
    let case = case(
        "function f(n) result(r)
        real r(n)
        x = r(1); x = f(2)
        end
        recursive function g(n)
        real g
        y0 = g; y = g(n - 1)
        entry e(m)
        y = e; y = m
        end",
    );
    assert_eq!((case.class("x = r"), case.class("x = f")), (ARRAY_1, PartClass::Function));
    assert_eq!((case.class("y0 = g"), case.class("y = g(n")), (PartClass::Scalar, PartClass::Function));
    assert!(case.symbol("y = e", "e").is_result && case.symbol("y = m", "m").is_dummy);
}

#[test]
fn constants_fold_without_overflow() {
    let declarations = "program p
        integer, parameter :: a = 7, b = -2, big = 9223372036854775807, off(0:2) = (/ 1, 2, 3 /)
        integer, parameter :: wp = kind(1.d0), self = self + 1
        real, parameter :: half = 1/2
        real(wp) r
        character(*), parameter :: text = 'it''s'
        parameter (late = a*2)
        enum, bind(c); enumerator :: red = 5, green; end enum";
    let expected = [
        ("1 + 2*3 - 4", Some(3)),
        ("-a/2", Some(-3)),
        ("2**3**2", Some(512)),
        ("mod(-7, 3)", Some(-1)),
        ("modulo(-7, 3)", Some(2)),
        ("max(1, a, b)", Some(7)),
        ("abs(b) + (+a)", Some(9)),
        ("big + 1", None),
        ("1/0", None),
        ("2**100", None),
        ("(-2)**3", Some(-8)),
        ("late", Some(14)),
        ("green", Some(6)),
        ("off(1)", Some(2)),
        ("off(3)", None),
        ("wp", Some(8)),
        ("kind(r)", Some(8)),
        ("self", None),
        ("half", None),
        ("i + 1", None),
        ("int(a) - nint(2*b)", Some(11)),
        ("abs(-big - 1)", None),
        ("mod(-big - 1, -1)", None),
        ("2**(-1)", Some(0)),
        ("len('a''b')", Some(3)),
        ("3_8", Some(3)),
        ("(-big - 1)/(-1)", None),
        ("selected_real_kind(r=307, p=15)", Some(8)),
        ("mod(p=4, a=a)", Some(3)),
        ("selected_real_kind(r=30)", None),
        ("size(dim=1, array=off)", Some(3)),
    ];
    for (expression, value) in expected {
        assert_eq!(case(&format!("{declarations}\nk = {expression}\nend")).value("k = "), value, "{expression}");
    }
}

#[test]
fn every_name_has_a_symbol_and_the_dump_is_stable() {
    let text = "subroutine s(a, n)
        dimension a(n)
        do i = 1, n
        do concurrent (j = 1:n, j /= i)
        a(j) = a(i)
        end do
        end do
        print *, (a(k), k = 1, n)
        assign 10 to label
     10 end";
    let case = case(text);
    for (id, statement) in case.tree.statements.iter_enumerated() {
        for name in names_in_text(&case.tree, statement) {
            assert!(case.resolved.symbol_at(id, name).is_some(), "{}", case.tree.names.text(name));
        }
    }
    let dump = case.resolved.dump(&case.tree);
    assert_eq!(
        dump,
        "Subroutine s\n  a: variable real (1:?) dummy\n  i: variable integer\n  j: variable integer\n  k: variable integer\n  \
         label: variable integer\n  n: variable integer dummy\n  s: subroutine\n"
    );
}
