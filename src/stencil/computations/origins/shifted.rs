//! Finds the dimensions that the assignments of a file read at an offset. Only they show that the numbers in a wall
//! rule such as `u(1,j) = -u(2,j)` are rows of a grid, and not components.

use std::cell::OnceCell;

use camfort_semantics::flow::assignment_of;
use camfort_source::Span;
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Argument, ArgumentValue, Expression, ExpressionKind, Name, Tree};
use rustc_hash::{FxHashMap, FxHashSet};

/// The innermost preprocessor conditionals around some pieces of code. `None` stands for code outside all of them.
#[derive(Default)]
struct Conditionals(FxHashSet<Option<Span>>);

impl Conditionals {
    fn add(&mut self, tree: &Tree, code: Span) {
        let around = tree.source.conditionals.iter().copied().filter(|conditional| conditional.encloses(code));
        self.0.insert(around.max_by_key(|conditional| conditional.start));
    }

    /// Returns whether every build that compiles a statement also compiles one of the pieces.
    fn accompany(&self, statement: Span) -> bool {
        self.0.iter().any(|conditional| conditional.is_none_or(|conditional| conditional.encloses(statement)))
    }
}

/// The references with an offset in a file, by the name of the array and the dimension (from 0). They are found on
/// first use.
#[derive(Default)]
pub(crate) struct ShiftedDimensions(OnceCell<FxHashMap<(Name, usize), Conditionals>>);

impl ShiftedDimensions {
    /// Returns whether a dimension has an offset, as in `a(i+1)` or `a(1:n-1)`, in each build that has a statement.
    pub(super) fn contains(&self, tree: &Tree, dimension: (Name, usize), statement: Span) -> bool {
        let dimensions = self.0.get_or_init(|| shifted_dimensions(tree));
        dimensions.get(&dimension).is_some_and(|references| references.accompany(statement))
    }
}

/// Finds the references with an offset. A scalar such as `km` counts as an offset after `km = k - 1`.
fn shifted_dimensions(tree: &Tree) -> FxHashMap<(Name, usize), Conditionals> {
    let mut dimensions: FxHashMap<_, Conditionals> = FxHashMap::default();
    let mut scalars: FxHashMap<Name, Conditionals> = FxHashMap::default();
    for statement in &tree.statements {
        let Some((target, value, _)) = assignment_of(&statement.kind) else { continue };
        // `k = k + 1` counts, and does not name a neighbour.
        if let Some(scalar) = target.as_name()
            && is_shifted(value)
            && ShiftedExpression::new(value).name != Some(scalar.name)
        {
            scalars.entry(scalar.name).or_default().add(tree, statement.span);
        }

        walk_references(&tree.names, &statement.kind, &mut |reference, _| {
            let Some(last) = reference.parts.last() else { return };
            let subscripts = reference.parts.iter().filter_map(|part| part.lists.first()).flat_map(|list| &list.items);
            for (dimension, subscript) in subscripts.enumerate().filter(|(_, item)| has_offset(item, &scalars)) {
                dimensions.entry((last.name.name, dimension)).or_default().add(tree, subscript.span);
            }
        });
    }
    dimensions
}

/// Returns whether a subscript adds a constant, or uses one of the `scalars` whose definitions do.
fn has_offset(subscript: &Argument, scalars: &FxHashMap<Name, Conditionals>) -> bool {
    if let ArgumentValue::Section(section) = &subscript.value {
        return section.lower.iter().chain(&section.upper).any(|bound| is_shifted(bound));
    }
    let Some(index) = subscript.expression() else { return false };
    let definitions = ShiftedExpression::new(index).name.and_then(|name| scalars.get(&name));
    is_shifted(index) || definitions.is_some_and(|definitions| definitions.accompany(subscript.span))
}

pub(crate) fn is_shifted(expression: &Expression) -> bool {
    matches!(expression.kind, ExpressionKind::Binary(_))
        && matches!(ShiftedExpression::new(expression), ShiftedExpression { base: Some(_), offset, .. } if offset != 0)
}
