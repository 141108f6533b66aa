//! Tests guard on pairs of small programs.

mod identities;

use std::path::Path;

use camfort_project::analysis::Session;
use camfort_project::workspace::words::FileWords;
use camfort_project::workspace::{Project, SourceOptions};

use super::layout::array_report::UseClass;
use super::record::affected::retain_affected_uses;
use super::snapshot::{Action, Snapshot};
use super::{Guard, ProgramComparison};

fn snapshot(files: &[(&str, &str)]) -> Snapshot {
    let project = Project::load(&[], SourceOptions::default());
    let session: Session<'_, Guard> = Session::new(&project, Default::default());
    let mut units: Vec<_> =
        files.iter().flat_map(|(name, text)| session.analyse(&project.view(Path::new(name), *text)).units).collect();
    units.sort_by_key(|unit| (unit.path.clone(), unit.kind, unit.file.clone()));
    let outlines = files
        .iter()
        .flat_map(|(name, text)| super::record::outlines(&project.view(Path::new(name), *text), name, true));
    Snapshot { units, outlines: outlines.collect(), ..Snapshot::default() }
}

fn compare(mut before: Snapshot, mut after: Snapshot) -> ProgramComparison {
    super::compare::compare(&mut before, &mut after, super::Goal::Report)
}

fn compare_sources(before: &str, after: &str) -> ProgramComparison {
    compare(snapshot(&[("a.f90", before)]), snapshot(&[("a.f90", after)]))
}

/// Returns the line, verdict and message of each use that is suspicious or cannot be compared.
fn reported_uses(comparison: &ProgramComparison) -> Vec<(u32, UseClass, String)> {
    let uses =
        comparison.arrays.iter().flat_map(|array| &array.uses).filter(|array_use| array_use.class < UseClass::UpToDate);
    let mut reports: Vec<_> = uses
        .map(|array_use| (array_use.location.start.line, array_use.class, array_use.message.plain_text()))
        .collect();
    reports.sort();
    reports
}

fn lines_with_class(comparison: &ProgramComparison, class: UseClass) -> Vec<u32> {
    reported_uses(comparison)
        .into_iter()
        .filter(|(_, use_class, _)| *use_class == class)
        .map(|(line, ..)| line)
        .collect()
}

const STEP: &str = "\
subroutine step(temp, new, nx, ny)
  integer :: nx, ny, i, j
  real :: temp(nx,ny), new(nx,ny)
  do j = 2, ny - 1
    do i = 2, nx - 1
      new(i,j) = temp(i-1,j) + temp(i+1,j) + temp(i,j-1) + temp(i,j+1)
    end do
  end do
  do j = 2, ny - 1
    do i = 2, nx - 1
      temp(i,j) = new(i,j)
    end do
  end do
end subroutine
";

/// The source of a test procedure with a loop over one dimension.
const LOOP: &str = "\
subroutine step(a, b, n)
  integer :: n, i
  real :: a(n), b(n)
  do i = 2, n
    b(i) = a(i) + a(i-1)
  end do
";

#[test]
fn a_snapshot_does_not_depend_on_line_numbers() {
    let moved_source = format!("! a comment\n\n\n{}", STEP.replace("  integer", "\n  integer"));
    assert_eq!(snapshot(&[("a.f90", STEP)]), snapshot(&[("a.f90", &moved_source)]));
}

#[test]
fn moved_lines_and_statements_are_the_same() {
    let transposed_source = STEP.replace("temp(nx,ny)", "temp(ny,nx)").replace("temp(i,j) =", "temp(j,i) =").replace(
        "temp(i-1,j) + temp(i+1,j) + temp(i,j-1) + temp(i,j+1)",
        "temp(j,i-1) + temp(j,i+1) + temp(j-1,i) + temp(j+1,i)",
    );
    // The second pair of loops now comes before the first.
    let lines: Vec<&str> = transposed_source.lines().collect();
    let reordered_source = [&lines[..3], &["  ! moved"], &lines[8..13], &lines[3..8], &lines[13..]].concat().join("\n");
    assert!(
        reported_uses(&compare_sources(STEP, &reordered_source)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(STEP, &reordered_source))
    );
    let faulty_source = reordered_source.replace("temp(j-1,i)", "temp(j+2,i)");
    assert_eq!(lines_with_class(&compare_sources(STEP, &faulty_source), UseClass::UnexplainedChange), [12]);
}

#[test]
fn interchanged_loops_and_renamed_variables_change_nothing() {
    let after = "\
subroutine step(temp, new, nx, ny)
  integer :: nx, ny, ix, iy
  real :: temp(ny,nx), new(nx,ny)
  do ix = 2, nx - 1
    do iy = 2, ny - 1
      new(ix,iy) = temp(iy,ix-1) + temp(iy,ix+1) + temp(iy-1,ix) + temp(iy+1,ix)
    end do
  end do
  do iy = 2, ny - 1
    do ix = 2, nx - 1
      temp(iy,ix) = new(ix,iy)
    end do
  end do
end subroutine
";
    assert!(
        reported_uses(&compare_sources(STEP, after)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(STEP, after))
    );
    let faulty_source = after.replace("temp(iy-1,ix)", "temp(iy,ix-1)");
    assert_eq!(lines_with_class(&compare_sources(STEP, &faulty_source), UseClass::UnexplainedChange), [6]);
}

#[test]
fn renamed_units_files_and_arrays_are_the_same() {
    let after = STEP.replace("subroutine step", "subroutine advance").replace("temp(nx,ny)", "temp(nx,ny,2)");
    let comparison = compare(snapshot(&[("old.f90", STEP)]), snapshot(&[("sub/new.f90", &after)]));
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [6, 6, 6, 6, 11]);
    // If the old unit still exists, the other one is new.
    let combined_source = format!("{STEP}{after}");
    let comparison = compare(snapshot(&[("old.f90", STEP)]), snapshot(&[("old.f90", &combined_source)]));
    assert!(reported_uses(&comparison).is_empty(), "{:?}", reported_uses(&comparison));
    let renamed_source = STEP.replace("temp", "theta").replace("new", "theta_new");
    let comparison = compare_sources(STEP, &renamed_source);
    assert!(reported_uses(&comparison).is_empty());
}

#[test]
fn a_lower_bound_that_moves_alone_moves_no_index_and_adds_elements() {
    let before = &format!("{LOOP}  b = a\n  write (9) a\nend subroutine\n");
    let comparison = compare_sources(before, &before.replace("a(n)", "a(0:n)"));
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [7], "{:?}", reported_uses(&comparison));
    assert_eq!(lines_with_class(&comparison, UseClass::NotCompared), [8]);
    let both_grown = compare_sources(before, &before.replace("a(n)", "a(0:n)").replace("b(n)", "b(0:n)"));
    assert!(lines_with_class(&both_grown, UseClass::Stale).is_empty(), "{:?}", reported_uses(&both_grown));
}

#[test]
fn variables_of_loops_that_exchange_their_bounds_are_renamed() {
    let before = "\
subroutine step(t, n, m)
  integer :: n, m, i, j
  real :: t(n,m)
  do j = 1, m
    do i = 2, n
      t(i,j) = 0
    end do
  end do
end subroutine
";
    let after = before.replace("t(n,m)", "t(m,n)").replace("j = 1, m", "i = 1, m").replace("i = 2, n", "j = 2, n");
    assert!(reported_uses(&compare_sources(before, &after)).is_empty());
    assert_eq!(lines_with_class(&compare_sources(before, &after.replace("t(i,j)", "t(j,i)")), UseClass::Stale), [6]);
}

#[test]
fn unknown_results_are_not_reported_as_correct() {
    let before = "\
subroutine step(z)
  use things
  type(thing) :: z
  real :: t(4,5), x(20)
  real, allocatable :: u(:,:)
  call z%work(t)
  call unknown(t)
  call row(t(1,2))
  allocate (u, source=t)
  x(1) = sum(t) + u(1,3)
contains
  subroutine row(y)
    real :: y(3)
    y(1) = 0
  end subroutine
end subroutine
";
    let comparison = compare_sources(before, &before.replace("t(4,5)", "t(5,4)").replace("t(1,2)", "t(2,1)"));
    assert_eq!(lines_with_class(&comparison, UseClass::NotCompared), [6, 7, 8], "{:?}", reported_uses(&comparison));
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [10]);
}

#[test]
fn similar_statements_are_matched_with_their_own_counterparts() {
    let before = "\
subroutine step(t)
  real :: t(4,5,6)
  t(1,2,3) = 0
  t(2,3,4) = 0
  t(3,4,5) = 0
end subroutine
";
    let after = before.replace("t(4,5,6)", "t(5,4,6)").replace("t(3,4,5)", "t(4,3,5)").replace("t(2,3,4)", "t(3,2,4)");
    assert!(reported_uses(&compare_sources(before, &after.replace("  t(1,2,3) = 0\n", ""))).is_empty());
    assert_eq!(lines_with_class(&compare_sources(before, &after), UseClass::Stale), [3]);
}

#[test]
fn the_order_of_many_dimensions_follows_from_their_extents() {
    let before = "subroutine step(t)\n  real :: t(2,3,4,5,6)\n  t(1,2,3,4,5) = 0\nend subroutine\n";
    let after = before.replace("t(2,3,4,5,6)", "t(6,2,3,4,5)");
    assert_eq!(lines_with_class(&compare_sources(before, &after), UseClass::Stale), [3]);
    assert!(reported_uses(&compare_sources(before, &after.replace("t(1,2,3,4,5)", "t(5,1,2,3,4)"))).is_empty());
}

#[test]
fn a_shifted_array_is_followed_by_indices_or_by_loops() {
    let before = &format!("{LOOP}  a(1) = 0\nend subroutine\n");
    let by_index = before
        .replace("a(n), b(n)", "a(0:n-1), b(n)")
        .replace("a(i) + a(i-1)", "a(i-1) + a(i-2)")
        .replace("a(1) = 0", "a(0) = 0");
    assert!(
        reported_uses(&compare_sources(before, &by_index)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(before, &by_index))
    );
    let by_loop = before
        .replace("a(n), b(n)", "a(0:n-1), b(0:n-1)")
        .replace("do i = 2, n", "do i = 1, n - 1")
        .replace("a(1) = 0", "a(0) = 0");
    assert!(
        reported_uses(&compare_sources(before, &by_loop)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(before, &by_loop))
    );
    // The loop moved and 'b' did not, so its offset has changed.
    let partly_shifted = by_loop.replace("b(0:n-1)", "b(n)");
    assert_eq!(lines_with_class(&compare_sources(before, &partly_shifted), UseClass::UnexplainedChange), [5]);
    assert_eq!(
        lines_with_class(&compare_sources(before, &by_loop.replace("a(0) = 0", "a(1) = 0")), UseClass::Stale),
        [7]
    );
}

#[test]
fn an_index_may_be_written_otherwise_if_the_specification_follows() {
    let before = STEP
        .replace("      new(i,j) = temp(i-1,j)", "      im = i - 1\n      new(i,j) = temp(im,j)")
        .replace(", i, j", ", i, j, im");
    let after = STEP.replace("temp(nx,ny)", "temp(nx,ny,3)");
    let after = ["temp(i-1,j)", "temp(i+1,j)", "temp(i,j-1)", "temp(i,j+1)", "temp(i,j)"]
        .iter()
        .fold(after, |text, reference| text.replace(reference, &reference.replace(')', ",1)")));
    assert!(
        reported_uses(&compare_sources(&before, &after)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(&before, &after))
    );
    let faulty_source = after.replace("temp(i-1,j,1)", "temp(i-2,j,1)");
    assert_eq!(lines_with_class(&compare_sources(&before, &faulty_source), UseClass::UnexplainedChange), [6]);
}

#[test]
fn specifications_reveal_changes_outside_the_subscripts() {
    let before = STEP
        .replace("      new(i,j) = temp(i-1,j)", "      im = i - 1\n      new(i,j) = temp(im,j)")
        .replace(", i, j", ", i, j, im");
    let after = before.replace("temp(nx,ny)", "temp(nx,ny,3)").replace("im = i - 1", "im = i - 2");
    let after = ["temp(im,j)", "temp(i+1,j)", "temp(i,j-1)", "temp(i,j+1)", "temp(i,j)"]
        .iter()
        .fold(after, |text, reference| text.replace(reference, &reference.replace(')', ",1)")));
    assert_eq!(lines_with_class(&compare_sources(&before, &after), UseClass::UnexplainedChange), [7]);
}

#[test]
fn whole_arrays_must_correspond_and_named_dimensions_move() {
    let before = "\
subroutine step(a, b, nx, ny)
  integer :: nx, ny, n
  real :: a(nx,ny), b(nx,ny)
  a = 2*b
  a(:,:) = b(:,:)
  a = transpose(transpose(b))
  n = size(a, 2) + ubound(a, dim=1)
  write (*, *) a
end subroutine
";
    let after = before.replace("a(nx,ny)", "a(ny,nx)");
    let comparison = compare_sources(before, &after);
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [3, 4, 5, 6, 7, 7]);
    assert_eq!(lines_with_class(&comparison, UseClass::NotCompared), [8]);
    let updated_source =
        after.replace("b(nx,ny)", "b(ny,nx)").replace("size(a, 2)", "size(a, 1)").replace("dim=1", "dim=2");
    assert!(
        lines_with_class(&compare_sources(before, &updated_source), UseClass::Stale).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(before, &updated_source))
    );
}

#[test]
fn arguments_must_have_the_shape_of_the_dummies() {
    let before = "\
program main
  real :: t(4,5), u(4,5)
  call step(t)
  call step(u)
contains
  subroutine step(x)
    real :: x(4,5)
    x(1,2) = 0
  end subroutine
end program
";
    let higher_rank_source = before.replace("t(4,5)", "t(4,5,6)");
    assert_eq!(lines_with_class(&compare_sources(before, &higher_rank_source), UseClass::ArgumentMismatch), [3]);
    let transposed_source = before.replace("x(4,5)", "x(5,4)").replace("x(1,2)", "x(2,1)");
    assert_eq!(
        lines_with_class(&compare_sources(before, &transposed_source), UseClass::ArgumentMismatch),
        [2, 2, 3, 4]
    );
    let sliced = higher_rank_source.replace("step(t)", "step(t(:,:,2))");
    assert!(
        reported_uses(&compare_sources(before, &sliced)).is_empty(),
        "{:?}",
        reported_uses(&compare_sources(before, &sliced))
    );
}

#[test]
fn a_common_block_with_two_layouts_is_reported() {
    let before = "\
subroutine one
  common /fields/ t(10,20)
  t(1,2) = 0
end
subroutine two
  common /fields/ t(10,20)
  t(1,2) = 0
end
";
    let after = before.replacen("t(10,20)", "t(20,10)", 1).replacen("t(1,2)", "t(2,1)", 1);
    let comparison = compare_sources(before, &after);
    assert_eq!(lines_with_class(&comparison, UseClass::Stale), [6, 7], "{:?}", reported_uses(&comparison));
}

#[test]
fn allocations_and_shapes_name_dimensions() {
    let before = "\
subroutine step(nx, ny)
  integer :: nx, ny, i, j
  real, allocatable :: a(:,:), b(:)
  allocate (a(nx,ny), b(nx*ny))
  do j = 1, ny
    do i = 1, nx
      a(i,j) = b(i)
    end do
  end do
  a = reshape(b, [nx, ny])
end subroutine
";
    let after = before.replace("a(nx,ny)", "a(ny,nx)").replace("a(i,j)", "a(j,i)");
    assert_eq!(
        lines_with_class(&compare_sources(before, &after), UseClass::Stale),
        [10],
        "{:?}",
        reported_uses(&compare_sources(before, &after))
    );
    let after = after.replace("[nx, ny]", "[ny, nx]");
    assert!(lines_with_class(&compare_sources(before, &after), UseClass::Stale).is_empty());
    let higher_rank_source =
        before.replace("a(:,:)", "a(:,:,:)").replace("a(nx,ny)", "a(nx,ny,4)").replace("a(i,j)", "a(i,j,1)");
    assert_eq!(
        lines_with_class(&compare_sources(before, &higher_rank_source), UseClass::Stale),
        [10],
        "{:?}",
        reported_uses(&compare_sources(before, &higher_rank_source))
    );
}

#[test]
fn an_interface_body_must_change_with_its_procedure() {
    let before = "\
subroutine step(x)
  real :: x(4,5)
  x(1,2) = 0
end subroutine
program main
  interface
    subroutine step(y)
      real :: y(4,5)
    end subroutine
  end interface
  real :: t(4,5)
  namelist /fields/ t
  call step(t)
end program
";
    let after = before.replace("x(4,5)", "x(5,4)").replace("x(1,2)", "x(2,1)").replace("t(4,5)", "t(5,4)");
    assert_eq!(
        lines_with_class(&compare_sources(before, &after), UseClass::Stale),
        [8],
        "{:?}",
        reported_uses(&compare_sources(before, &after))
    );
    let updated_source = after.replace("y(4,5)", "y(5,4)");
    assert_eq!(
        reported_uses(&compare_sources(before, &updated_source))
            .iter()
            .map(|(line, class, _)| (*line, *class))
            .collect::<Vec<_>>(),
        [(12, UseClass::NotCompared)]
    );
}

#[test]
fn a_use_in_a_subscript_is_judged_separately() {
    let before = "\
subroutine step(a, map, n)
  integer :: n, map(n), i
  real :: a(10*n)
  do i = 1, n
    a(map(i)+1) = 0
  end do
end subroutine
";
    let after = before.replace("map(n)", "map(n,2)");
    assert_eq!(reported_uses(&compare_sources(before, &after)).len(), 1);
    assert!(reported_uses(&compare_sources(before, &after.replace("map(i)", "map(i,1)"))).is_empty());
    let faulty_source = after.replace("map(i)+1", "map(i,1)+2");
    assert_eq!(lines_with_class(&compare_sources(before, &faulty_source), UseClass::UnexplainedChange), [5]);
}

#[test]
fn an_ambiguous_layout_is_not_guessed() {
    let before = "\
subroutine step(a, n, m)
  integer :: n, m
  real :: a(n,m,n,m)
  a(1,2,3,4) = 0
end subroutine
";
    let after = before.replace("a(n,m,n,m)", "a(n*m,n*m)").replace("a(1,2,3,4)", "a(n+1,2*n+4)");
    let comparison = compare_sources(before, &after);
    assert_eq!(lines_with_class(&comparison, UseClass::NotCompared), [4], "{:?}", reported_uses(&comparison));
    assert!(comparison.arrays.iter().all(|array| !array.layout.is_known));
}

#[test]
fn unparsed_statements_are_reported() {
    let before = "subroutine step\n  real :: t(4,5)\n  t(1,2) =* 0\n  t(1,2) = 0\nend subroutine\n";
    let after = before.replace("t(4,5)", "t(5,4)").replace("t(1,2) = 0", "t(2,1) = 0");
    let comparison = compare_sources(before, &after);
    assert_eq!(lines_with_class(&comparison, UseClass::NotCompared), [3], "{:?}", reported_uses(&comparison));
    assert_eq!(comparison.unparsed_statements, 1);
}

/// Only the uses that another file's change can affect are retained, with their enclosing loops.
#[test]
fn uses_that_no_changed_file_names_are_dropped() {
    let changed_words = FileWords::new(["common /grid/ t(9,9,9), own(3)", "subroutine paint(x)"].map(str::as_bytes));
    let text = "subroutine s(own)\n common /grid/ t(9,9), u(3)\n real :: own(9), other(9), local(9)\n do i = 1, 9\n\
                \x20 own(i) = 0\n  other(i) = own(i)\n  t(i,1) = 1\n end do\n call paint(local)\n call draw(other)\nend\n\
                subroutine quiet\n real :: a(9)\n do i = 1, 9\n  a(i) = 0\n end do\nend\n";
    let mut units = snapshot(&[("a.f90", text)]).units;
    retain_affected_uses(&mut units, &changed_words);
    let heads = |unit: usize| units[unit].statements.iter().map(|statement| statement.head.action).collect::<Vec<_>>();
    let unit = |name: &str| units.iter().position(|unit| unit.path.name() == name).expect("recorded");
    assert_eq!(heads(unit("s")), [Action::Other("do"), Action::Assignment, Action::Other("call")]);
    assert!(heads(unit("quiet")).is_empty());
    assert_eq!(units[unit("s")].arrays.len(), 5, "declarations stay");
}
