//! Tests the parts of a comparison that its findings do not show. The others are in `tests/fixtures/guard`.

use std::path::Path;

use camfort_project::analysis::Session;
use camfort_project::workspace::words::FileWords;
use camfort_project::workspace::{Project, SourceOptions};

use crate::compare::compare;
use crate::record::affected::retain_affected_uses;
use crate::record::outlines;
use crate::snapshot::{Action, Snapshot};
use crate::{Goal, Guard};

fn snapshot(text: &str) -> Snapshot {
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("a.f90"), text);
    let units = Session::<'_, Guard>::new(&project, Default::default()).analyse(&view).units;
    Snapshot { units, outlines: outlines(&view, "a.f90", true), ..Snapshot::default() }
}

#[test]
fn a_snapshot_does_not_depend_on_line_numbers() {
    let text = "subroutine s(a, n)\n real :: a(n)\n do i = 2, n\n  if (i > 2) a(i) = a(i-1)\n end do\nend\n";
    assert_eq!(snapshot(text), snapshot(&format!("! a comment\n\n{}", text.replace(" do i", "\n do i"))));
}

#[test]
fn blank_common_loses_members_like_a_named_block() {
    for block in ["/c/", "//"] {
        let reader = format!("subroutine get(r)\ncommon {block} x, y\nr = x\nend\n");
        let before = format!("subroutine put(r)\ncommon {block} x, y\nx = r\ny = 0\nend\n{reader}");
        let after = format!("module m\nreal :: x\nend\nsubroutine put(r)\nuse m\nx = r\nend\n{reader}");
        let [lost, _] =
            compare(&mut snapshot(&before), &mut snapshot(&after), Goal::Report).correspondence.unshared_members;
        assert_eq!(Vec::from_iter(lost.iter().map(ToString::to_string)), [format!("{block}y")]);
    }
}

/// Only the uses that another file's change can affect are retained, with their enclosing loops.
#[test]
fn uses_that_no_changed_file_names_are_dropped() {
    let changed_words = FileWords::new(["common /grid/ t(9,9,9), own(3)", "subroutine paint(x)"].map(str::as_bytes));
    let text = "subroutine s(own)\n common /grid/ t(9,9), u(3)\n real :: own(9), other(9), local(9)\n do i = 1, 9\n\
                \x20 own(i) = 0\n  other(i) = own(i)\n  t(i,1) = 1\n end do\n call paint(local)\n call draw(other)\nend\n\
                subroutine quiet\n real :: a(9)\n do i = 1, 9\n  a(i) = 0\n end do\nend\n";
    let mut units = snapshot(text).units;
    retain_affected_uses(&mut units, &changed_words);
    let heads = |unit: usize| units[unit].statements.iter().map(|statement| statement.head.action).collect::<Vec<_>>();
    let unit = |name: &str| units.iter().position(|unit| unit.path.name() == name).expect("recorded");
    assert_eq!(heads(unit("s")), [Action::Other("do"), Action::Assignment, Action::Other("call")]);
    assert!(heads(unit("quiet")).is_empty());
    assert_eq!(units[unit("s")].arrays.len(), 5, "declarations stay");
}
