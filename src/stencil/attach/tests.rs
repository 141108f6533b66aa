//! Tests the attachment of specifications to statements, and the scopes of region variables.

use std::path::Path;

use camfort_project::workspace::{Project, SourceOptions};

use super::*;

/// Calls `inspect` with the specifications in a Fortran source text and the scopes of their region variables.
fn with_scopes<T>(file: &str, text: &str, inspect: impl FnOnce(&Specifications, &RegionScopes<'_>) -> T) -> T {
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new(file), text.to_owned());
    let (tree, resolved) = (view.tree(), view.names());
    let regions = RegionsByFile::default();
    let modules = ModuleRegions::new(&project, &regions);
    let result = find_specifications(tree, resolved, modules);
    let scopes = RegionScopes { tree, resolved, modules, regions: &result.regions };
    inspect(&result, &scopes)
}

/// Returns the rule code of a finding and the source text that the finding points to.
fn finding_text(scopes: &RegionScopes<'_>, finding: &Finding) -> (&'static str, String) {
    let line = scopes.tree.source.texts.root().line(finding.location.start.line);
    let columns = finding.location.start.column as usize - 1..finding.location.end.column as usize - 1;
    (finding.rule.code, String::from_utf8_lossy(&line[columns]).into_owned())
}

/// Returns the source text of each statement that has a specification, and the findings. For a construct, the text of
/// its last statement is included.
fn attached_in(file: &str, text: &str) -> (Vec<String>, Vec<(&'static str, String)>) {
    with_scopes(file, text, |result, scopes| {
        let source = |id: StatementId| {
            String::from_utf8_lossy(scopes.tree.source.texts.bytes(scopes.tree.statements[id].span)).into_owned()
        };
        let target_text = |attachment: &AttachedSpecification| match attachment.construct_end {
            None => source(attachment.statement),
            Some(last) => format!("{} … {}", source(attachment.statement), source(last)),
        };
        let findings = result.findings.iter().map(|finding| finding_text(scopes, finding));
        (result.attached.iter().map(target_text).collect(), findings.collect())
    })
}

fn attached(text: &str) -> (Vec<String>, Vec<(&'static str, String)>) {
    attached_in("s.f90", text)
}

const SPECIFICATION: &str = "!= stencil readOnce, pointed(dim=1) :: a\n";

/// Returns the specified statements and the findings for a subroutine in which a specification precedes `lines`.
fn attached_before(lines: &str) -> (Vec<String>, Vec<(&'static str, String)>) {
    attached(&format!(
        "subroutine s(a, b, n)\n integer :: n, i\n real :: a(n), b(n)\n{SPECIFICATION}{lines}end subroutine\n"
    ))
}

#[test]
fn a_specification_belongs_to_the_assignment_that_follows() {
    let expected = (vec!["b(i) = a(i)".to_owned()], vec![]);
    assert_eq!(attached_before(" b(i) = a(i)\n"), expected);
    // Blank lines, remarks and other specifications may come between.
    assert_eq!(attached_before("\n ! a remark\n\n b(i) = a(i)\n"), expected);
    let (statements, findings) = attached_before("!= access pointed(dim=1) :: b\n b(i) = a(i)\n");
    assert_eq!((statements, findings), (vec!["b(i) = a(i)".to_owned(); 2], vec![]));
    // The action of a one-line IF counts too.
    assert_eq!(attached_before(" if (i > 1) b(i) = a(i)\n").0, ["if (i > 1) b(i) = a(i)"]);
    let fixed_source = "      SUBROUTINE S(A, B, I)\n      REAL A(9), B(9)\nC= stencil pointed(dim=1) :: A\n      B(I) = A(I)\n      END\n";
    assert_eq!(attached_in("s.f", fixed_source).0, ["B(I) = A(I)"]);
}

#[test]
fn a_specification_above_a_construct_speaks_of_all_of_it() {
    assert_eq!(
        attached_before(" do i = 1, n\n  b(i) = a(i)\n end do\n"),
        (vec!["do i = 1, n … end do".to_owned()], vec![])
    );
    assert_eq!(attached_before(" where (a > 0)\n  b = a\n end where\n").0, ["where (a > 0) … end where"]);
    assert_eq!(attached_before(" if (n > 1) then\n b(1) = a(1)\n end if\n").0, ["if (n > 1) then"]);
    // A statement inside a construct does not head it.
    for lines in [" end do\n", " return\n", " end do\n b(1) = a(1)\n"] {
        let (statements, findings) = attached_before(lines);
        assert_eq!((statements.len(), findings[0].0), (0, "S006"), "{lines}");
    }
}

#[test]
fn unattached_items_are_reported() {
    let specification = "stencil readOnce, pointed(dim=1) :: a".to_owned();
    assert_eq!(attached_before(""), (vec![], vec![("S006", specification.clone())]));
    assert_eq!(attached_before(" b(i) ?= a(i)\n"), (vec![], vec![("S006", specification.clone())]));
    // After the last statement, and after a statement on the same line.
    assert_eq!(
        attached(&format!("program p\nend program\n{SPECIFICATION}")),
        (vec![], vec![("S006", specification.clone())])
    );
    let outcome =
        attached(&format!("program p\n real :: a(1), b(1)\n b(1) = a(1) {SPECIFICATION} b(1) = a(1)\nend program\n"));
    assert_eq!(outcome, (vec![], vec![("S006", specification)]));
}

#[test]
fn a_malformed_specification_is_found_at_its_fault_and_counted() {
    let text = "subroutine s(a, b)\n real :: a(1), b(1)\n != stencil pointed(dim=0) :: a\n != region :: r = \n b(1) = a(1)\nend\n";
    with_scopes("s.f90", text, |result, scopes| {
        let findings: Vec<_> = result.findings.iter().map(|finding| finding_text(scopes, finding)).collect();
        assert_eq!(findings, [("S001", "0".to_owned()), ("S001", String::new())]);
        // One of these is not a declaration.
        assert_eq!((result.invalid_count, result.attached.len()), (1, 0));
    });
}

#[test]
fn a_module_exports_only_the_region_variables_inside_it() {
    let text = "!= region :: outside = pointed(dim=1)\nmodule m\n != region :: inside = pointed(dim=1)\nend module\n";
    with_scopes("m.f90", text, |result, scopes| {
        let unused_names: Vec<&str> =
            scopes.unused_variables(&result.attached).iter().map(|region| &*region.declaration.name.text).collect();
        assert_eq!(unused_names, ["outside"]);
    });
}

#[test]
fn a_region_variable_has_one_meaning_in_a_scope() {
    let text = "program p\n!= region :: r = pointed(dim=1)\n!= region :: R = pointed(dim=2)\n!= region :: q = q*r\n\
                != region :: z = y\nend program\n";
    with_scopes("p.f90", text, |result, scopes| {
        let findings: Vec<_> = result.findings.iter().map(|finding| finding_text(scopes, finding)).collect();
        let expected = [("S003", "R".to_owned()), ("S003", "q".to_owned()), ("S002", "y".to_owned())];
        assert_eq!(findings, expected);
        assert_eq!((result.regions.all().len(), result.invalid_count), (1, 0));
    });
}

#[test]
fn a_specification_in_an_inactive_branch_is_reported_there() {
    let text = "subroutine s\n#ifdef NO\n  != stencil pointed(dim=1) :: a\n  ! a remark on a stencil\n  !> an access to it\n#endif\nend\n";
    with_scopes("s.F90", text, |_, scopes| {
        let spans = inactive_specifications(scopes.tree);
        let texts: Vec<&[u8]> = spans.iter().map(|&span| scopes.tree.source.texts.bytes(span)).collect();
        assert_eq!(texts, [b"stencil pointed(dim=1) :: a"]);
    });
}

#[test]
fn other_lines_take_the_sign_and_the_place_of_the_first() {
    let text =
        "subroutine s(a, b)\n real :: a(9), b(9)\n   !> stencil &\n   !> & pointed(dim=1) :: a\n b(1) = a(1)\nend\n";
    with_scopes("p.f90", text, |result, scopes| {
        let lines =
            CommentLines::new(&scopes.tree.source.texts, &result.attached[0].text).expect("it has lines of its own");
        let change = lines.rewritten(&["one".to_owned(), "two".to_owned()], crate::spec::CommentLayout::ONE_LINE);
        assert_eq!((change.first_line, change.line_count), (3, 2));
        assert_eq!(change.lines, [b"   !> one".to_vec(), b"   !> two".to_vec()]);
    });
}
