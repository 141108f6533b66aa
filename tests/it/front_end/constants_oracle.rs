//! The oracle for integer constant expressions: name resolution must give each the value that gfortran prints.

use std::path::Path;

use camfort_project::workspace::{Project, SourceOptions};
use camfort_syntax::StatementKind;

use crate::common::random::Random;
use crate::common::{Folder, compiled_output, sample_size};

/// Returns an expression of an integer kind that does not overflow.
fn expression(random: &mut Random, kind: i64, depth: u32) -> String {
    if depth == 0 {
        return match random.below(3) {
            0 => format!("({}_{kind})", random.between(-100, 100)),
            1 => format!("int({}, {kind})", random.between(-100, 100)),
            _ => format!("c{kind}"),
        };
    }
    let operand = expression(random, kind, depth - 1);
    let width = 8 * kind;
    let position = random.between(0, width - 1);
    let divisor = format!("({}_{kind})", random.pick(&[-7, -2, 3, 10]));
    match random.below(8) {
        0 => format!("ishft({operand}, {})", random.between(-width, width)),
        1 => format!("{}({operand}, {position})", random.pick(&["shiftl", "shiftr", "shifta", "ibset", "ibclr"])),
        2 => format!("ibits({operand}, {position}, {})", random.between(0, width - position)),
        3 => format!("not({operand})"),
        4 => format!("int({}({operand}), {kind})", random.pick(&["popcnt", "leadz", "trailz"])),
        5 => format!("{}({operand}, {divisor})", random.pick(&["mod", "modulo", "iand", "ior", "ieor", "min", "max"])),
        6 => format!("{}({operand}/2_1, {divisor})", random.pick(&["sign", "dim"])),
        _ => format!("({operand}/{divisor}**2_1 - 1_1)"),
    }
}

#[test]
fn integer_constants_have_the_values_that_gfortran_gives_them() {
    let kinds = [1, 2, 4, 8];
    let mut random = Random(1);
    let mut expressions = vec!["ishft(1, 31)/2**30".to_owned()];
    expressions.extend(kinds.iter().cycle().take(sample_size(200, 2000)).map(|&kind| expression(&mut random, kind, 3)));
    let mut program = String::from_iter(kinds.map(|kind| format!("integer({kind}), parameter :: c{kind} = -3\n")));
    program.extend(expressions.iter().map(|expression| format!("print *, {expression}\n")));
    program += "end\n";

    let printed = compiled_output(&Folder::with(&[("a.f90", &program)]), &["a.f90"]);
    let expected: Vec<i64> = printed.split_whitespace().map(|word| word.parse().unwrap()).collect();
    let project = Project::load(&[], SourceOptions::default());
    let view = project.view(Path::new("a.f90"), &*program);
    let values = Vec::from_iter(view.tree().statements.iter_enumerated().filter_map(|(id, statement)| {
        let StatementKind::InputOutput(print) = &statement.kind else { return None };
        Some(view.names().integer_constant(view.tree(), id, &print.items[0]))
    }));

    assert_eq!([values.len(), expected.len()], [expressions.len(); 2]);
    for ((value, expected), expression) in values.into_iter().zip(expected).zip(expressions) {
        assert_eq!(value, Some(expected), "{expression}");
    }
}
