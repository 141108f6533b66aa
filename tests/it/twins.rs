//! The twin rules through the commands. The cases in `tests/fixtures/marked/twins` cover what is and is not found.

use crate::common::Folder;

const FLUXES: &str = "\
subroutine face_fluxes(n, h, wet, fx, fy)
  integer :: n, i, j
  real, dimension(0:n, 0:n) :: h, wet, fx, fy
  do j = 1, n
    do i = 1, n
      fx(i,j) = wet(i-1,j)*(h(i,j) + h(i-1,j))
      fy(i,J) = wet(i,J-1)*(h(i,J) + h(i-1,J))
    end do
  end do
end subroutine
";

#[test]
fn a_finding_shows_the_twin_and_the_correction() {
    let ran = Folder::with(&[("a.f90", FLUXES)]).run(&["lint", "--select", "T"]);
    insta::assert_snapshot!(ran.output);
}

#[test]
fn the_fix_transposes_the_offsets_and_keeps_the_letter_case() {
    let folder = Folder::with(&[("a.f90", FLUXES)]);
    folder.run(&["lint", "--fix", "--fix-code"]);
    assert_eq!(folder.text("a.f90"), FLUXES.replace("h(i-1,J)", "h(i,J-1)"));
    assert_eq!(folder.run(&["lint", "--pedantic"]).output, "");
}

#[test]
fn infer_reports_a_slip_and_still_annotates_the_statement() {
    let folder = Folder::with(&[("a.f90", FLUXES)]);
    let ran = folder.run(&["infer", "a.f90"]);
    assert!(ran.status == 0 && ran.output.contains("T001"), "{}", ran.output);
    assert_eq!(folder.text("a.f90").matches("!= stencil").count(), 4);
}

#[test]
fn infer_respects_an_allow_comment() {
    let allowed = FLUXES.replace("      fy(", "      ! camfort: allow(T001)\n      fy(");
    let ran = Folder::with(&[("a.f90", &allowed)]).run(&["infer", "a.f90"]);
    assert!(!ran.output.contains("T001"), "{}", ran.output);
}

#[test]
fn a_subscript_that_is_written_through_another_scalar_gets_no_fix() {
    let clamped = FLUXES.replace("h(i-1,J)", "h(im,J)").replace("      fx(", "      im = max(i - 1, 1)\n      fx(");
    let ran = Folder::with(&[("a.f90", &clamped)]).run(&["lint", "--select", "T"]);
    assert!(ran.output.contains("T001") && !ran.output.contains("help"), "{}", ran.output);
}

#[test]
fn one_slip_is_found_among_thousands_of_siblings() {
    let line = |slot: usize| {
        format!("total({slot}) = total({slot}) + rate*sample({})\n", if slot == 9_000 { slot - 1 } else { slot })
    };
    let lines: String = (1..=20_000).map(line).collect();
    let text = format!("subroutine add(total, sample, rate)\nreal :: total(*), sample(*), rate\n{lines}end\n");
    let ran = Folder::with(&[("a.f90", &text)]).run(&["lint", "--select", "T", "--format", "concise"]);
    assert!(ran.output.lines().count() == 1 && ran.output.contains("a.f90:9002:"), "{}", ran.output);
}
