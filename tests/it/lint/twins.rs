//! The twin rules through the commands. The cases in `tests/fixtures/lint/marked/twins` cover what is and is not found.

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
    let outcome = Folder::with(&[("a.f90", FLUXES)]).run(&["lint", "--select", "T"]);
    insta::assert_snapshot!(outcome.output);
}

#[test]
fn the_fix_transposes_the_offsets_and_keeps_the_letter_case() {
    let folder = Folder::with(&[("a.f90", FLUXES)]);
    folder.run(&["lint", "--fix", "--fix-code"]);
    assert_eq!(folder.text("a.f90"), FLUXES.replace("h(i-1,J)", "h(i,J-1)"));
    assert_eq!(folder.run(&["lint", "--pedantic"]).output, "");
}

#[test]
fn a_subscript_that_is_written_through_another_scalar_gets_no_fix() {
    let clamped = FLUXES.replace("h(i-1,J)", "h(im,J)").replace("      fx(", "      im = max(i - 1, 1)\n      fx(");
    let outcome = Folder::with(&[("a.f90", &clamped)]).run(&["lint", "--select", "T"]);
    assert!(outcome.output.contains("T001") && !outcome.output.contains("help"), "{}", outcome.output);
}

/// Returns the report on four running sums, and the third sum after `--fix-code`. `NUMBER` in `line` stands for the
/// slot that is written, and `SLOT` for the one that is read, which is wrong in the third sum.
fn fixed_sum(line: &str) -> (String, String) {
    let lines = [("1", "1"), ("2", "2"), ("3", "2"), ("4", "4")];
    let lines = lines.map(|(number, slot)| line.replace("NUMBER", number).replace("SLOT", slot) + "\n").concat();
    let text = format!("subroutine add(t, a, r, k)\nreal :: t(4), a(4,9), r\n{lines}end\n");
    let folder = Folder::with(&[("a.f90", &text)]);
    let report = folder.run(&["lint", "--select", "T"]).output;
    folder.run(&["lint", "--select", "T", "--fix", "--fix-code"]);
    (report, folder.text("a.f90").lines().find(|line| line.starts_with("t(3)")).unwrap().to_owned())
}

#[test]
fn a_fix_keeps_the_other_subscripts_as_they_are_written() {
    let (_, fixed) = fixed_sum("t(NUMBER) = t(NUMBER) + r*a(SLOT,id('sea ice & snow'))");
    assert_eq!(fixed, "t(3) = t(3) + r*a(3,id('sea ice & snow'))");
}

#[test]
fn a_continued_subscript_is_neither_quoted_nor_fixed() {
    let (report, fixed) = fixed_sum("t(NUMBER) = t(NUMBER) + r*a(SLOT,k + & ! the level above\n1)");
    assert!(report.contains("'a' breaks the pattern") && !report.contains("help"), "{report}");
    assert!(fixed.contains("a(2,k"));
}

#[test]
fn arguments_with_different_keywords_are_not_twins() {
    let calls = |keyword: &str| {
        let text = format!(
            "subroutine s(tau_u, tau_v, u_air, v_air, u_sea, v_sea)\ncall f(tau_u, u_air, own=u_sea)\n\
             call f(tau_v, v_air, {keyword}=u_sea)\nend\n"
        );
        Folder::with(&[("a.f90", &text)]).run(&["lint", "--select", "T"]).output
    };
    assert!(calls("own").contains("T002"));
    assert_eq!(calls("cross"), "");
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    #[test]
    fn one_slip_is_found_among_thousands_of_siblings() {
        let line = |slot: usize| {
            format!("total({slot}) = total({slot}) + rate*sample({})\n", if slot == 9_000 { slot - 1 } else { slot })
        };
        let lines: String = (1..=20_000).map(line).collect();
        let text = format!("subroutine add(total, sample, rate)\nreal :: total(*), sample(*), rate\n{lines}end\n");
        let outcome = Folder::with(&[("a.f90", &text)]).run(&["lint", "--select", "T", "--format", "concise"]);
        assert!(outcome.output.lines().count() == 1 && outcome.output.contains("a.f90:9002:"), "{}", outcome.output);
    }
}
