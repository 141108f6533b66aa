//! Tests the check that every edit of a source file must pass.

use std::path::Path;

use camfort_project::workspace::{Project, SourceOptions};
use camfort_stencil::StencilOptions;
use camfort_stencil::edits::{EditChecker, EditFault, EditKind};

use crate::common::Folder;

/// A loop in which the claim on `c` is wrong.
const LOOP: &str = "\
subroutine s(a, b, c)
real :: a(9), b(9), c(9)
do i = 2, 8
!= stencil pointed(dim=1) + pointed(dim=1) :: a, c
b(i) = a(i) + c(i+1)
#ifdef OPTION
! here
b(i) = a(i-1)
#endif
end do
end
";

#[test]
fn an_edit_is_refused_only_if_it_makes_the_file_worse() {
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("s.F90"), LOOP);
    let checker = EditChecker::new(&StencilOptions::default());
    for (old, new, kind, fault) in [
        ("a(i-1)", "a(i+1)", EditKind::Code, None),
        ("a(i-1)", "a(i-)", EditKind::Code, Some(EditFault::Syntax)),
        ("end do", "end if", EditKind::Code, Some(EditFault::Syntax)),
        ("! here", "b(i) = 0", EditKind::CheckedComments, Some(EditFault::ProgramChanged)),
        ("! here", "!= stencil value(dim=1, at=-1) :: a", EditKind::Comments, None),
        ("! here", "!= stencil value(dim=1, at=1) :: a", EditKind::Comments, Some(EditFault::Rejected)),
        ("! here", "!= stencil value(dim=1, at=) :: a", EditKind::Comments, Some(EditFault::Rejected)),
        (":: a, c", ":: c", EditKind::Comments, None),
        (":: a, c", ":: a, b, c", EditKind::Comments, Some(EditFault::Rejected)),
    ] {
        let result = checker.check(&view, LOOP.replace(old, new).as_bytes(), kind);
        assert_eq!(result.err().map(|refusal| refusal.fault), fault, "{new}");
    }
}

#[test]
fn a_fix_does_not_rewrite_a_claim_that_fails() {
    let text = LOOP.replace("! here", "!= stencil backward(depth=1, dim=1, irreflexive) :: a");
    let folder = Folder::with(&[("s.F90", &text)]);
    assert_eq!(folder.run(&["check", "--fix"]).status, 1);
    assert_eq!(folder.text("s.F90"), text.replace("irreflexive", "nonpointed"));
}
