//! Recognises the kinds of loops that runs treat specially.

use camfort_interpreter::program::File;
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::visit::{walk_indices, walk_references};
use camfort_syntax::{DoControl, StatementId, StatementKind, forms};

use crate::results::changes::statements::{callees_at, statement_words};

/// The intrinsic functions that choose between their arguments.
const CHOICES: [&str; 8] = ["amax1", "amin1", "dim", "dmax1", "dmin1", "max", "merge", "min"];

/// Returns a statement, followed by the rest of the construct if the statement opens one.
pub(super) fn statements_of(file: &File, id: StatementId) -> impl Iterator<Item = StatementId> + use<> {
    (id.index()..=file.extent(id).end().index()).map(StatementId::new)
}

/// Returns whether a statement opens a loop that repeats its work on the same elements, as a time loop does. A loop
/// whose counter is a subscript, as in `a(i) = 0`, does not.
pub(super) fn repeats_work(file: &File, header: StatementId) -> bool {
    let StatementKind::Do { control, .. } = &file.tree.statements[header].kind else { return false };
    let counter = match control {
        DoControl::Counted { variable, .. } => variable.parts[0].name.name,
        DoControl::While(_) | DoControl::Forever => return true,
        DoControl::Concurrent(_) => return false,
    };

    let mut is_subscript = false;
    for id in statements_of(file, header) {
        walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, _| {
            let symbol = file.names.symbol_at(id, reference.parts[0].name.name).map(|symbol| file.names.symbol(symbol));
            let is_array = reference.parts.len() > 1 || symbol.is_some_and(|symbol| symbol.shape.is_some());
            walk_indices(reference, &mut |index| is_subscript |= is_array && forms::as_name(index) == Some(counter));
        });
    }
    !is_subscript
}

/// Returns whether two versions of a loop are like `do k = 1, n` and `do k = n, 1, -1`, and have only assignments and
/// loops in them. Under a rare condition, as in `if (t(k) > 300) top = k`, the order could matter without showing.
pub(crate) fn is_plain_reversal(headers: [(&File, StatementId); 2]) -> bool {
    let [Some((range, step)), Some((other_range, other_step))] = headers.map(ascending_range) else { return false };
    let (file, header) = headers[0];
    let mut statements = statements_of(file, header).filter(|&id| file.is_executable(id));
    range == other_range && step == -other_step && statements.all(|id| is_unconditional(file, id))
}

/// Returns the texts of the least and the greatest value of a loop's counter, and its step if that is 1 or -1.
fn ascending_range((file, header): (&File, StatementId)) -> Option<([String; 2], i64)> {
    let [(_, first, last, step)] = file.tree.statements[header].kind.loop_controls()[..] else { return None };
    let step = step.map_or(Some(1), |step| file.names.integer_constant(&file.tree, header, step))?;
    let bounds = match step {
        1 => [first, last],
        -1 => [last, first],
        _ => return None,
    };
    Some((bounds.map(|bound| expression_text(bound, &file.tree.names, Style::Fortran)), step))
}

fn is_unconditional(file: &File, id: StatementId) -> bool {
    let kind = &file.tree.statements[id].kind;
    matches!(kind, StatementKind::Assignment { .. } | StatementKind::Do { control: DoControl::Counted { .. }, .. })
        && callees_at(file, id).is_empty()
        && !statement_words(file, [id]).iter().any(|word| CHOICES.contains(&word.as_str()))
}
