//! Prints the obligations of a unit with their verdicts.

use std::fmt::Write;

use crate::forward::unit::SymbolicUnit;

use super::verdict::{CheckedStatement, Verdict};

/// Prints the obligations of each statement with their rule, condition, guard and verdict.
pub fn dump(unit: &SymbolicUnit<'_>, statements: &[CheckedStatement]) -> String {
    let mut output = String::new();
    for statement in statements {
        let line = unit.code.line_of(statement.statement);
        let verdict = match &statement.verdict {
            Verdict::Holds => "holds".to_owned(),
            Verdict::Fails(number, _) => format!("fails (obligation {})", number + 1),
            Verdict::Contradicts(_) => "contradicts".to_owned(),
            Verdict::OnlyIf(equality) => format!("only if '{}' is degenerate", equality.array),
            Verdict::Assumed => "assumed".to_owned(),
            Verdict::Unreachable => "unreachable".to_owned(),
            Verdict::Undecided(gap) => format!("undecided ({})", gap.text(&unit.store.variables)),
        };
        let _ = writeln!(output, "line {line}: {verdict}");
        for (number, obligation) in statement.obligations.iter().enumerate() {
            let status = if statement.unproved.contains(&number) { "open" } else { "holds" };
            let text = obligation.text(&unit.store.variables);
            let _ = writeln!(output, "  {} {}: {text} [{status}]", number + 1, obligation.rule.code);
        }
    }
    output
}
