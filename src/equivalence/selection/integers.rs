//! Finds the integers that have fewer bytes than before. They overflow only on a large grid, which no run has.

use camfort_project::workspace::Side::{New, Old};
use camfort_semantics::names::TypeCategory;
use camfort_syntax::visit::walk_expressions;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, StatementId};

use crate::cause::Cause;
use crate::changes::meaning::Meanings;
use crate::changes::structure::running_units;
use crate::changes::variant::Variant;
use crate::obstacle::Obstacle;
use crate::term::Operator;

/// Returns the obstacle for an integer variable or a product of integers that has become narrower.
pub(super) fn narrower_integer(variant: &Variant<'_>) -> Option<Obstacle> {
    let obstacle = |subject: &str| {
        let reason = format!("{subject} has fewer bytes than before, and may overflow on a large grid");
        Obstacle::new(Cause::NarrowerKind, reason)
            .with_help("restore the kind; or check that the values fit, and then accept this with --write-baseline")
    };
    let is_narrower = |old: Option<i64>, new: Option<i64>| old.zip(new).is_some_and(|(old, new)| new < old);

    let [old_kinds, new_kinds] = variant.integer_kinds();
    let variables = new_kinds.iter().filter(|&(name, &new)| is_narrower(old_kinds.get(name).copied().flatten(), new));
    if let Some(name) = variables.map(|(name, _)| name).min() {
        return Some(obstacle(&format!("'{name}'")).about(name));
    }

    running_units(variant.units[New]).into_iter().find_map(|unit| {
        let old_unit = variant.counterpart(New, unit)?;
        let [old, new] = [(old_unit, Old), (unit, New)].map(|(unit, side)| Meanings::new(unit, side, variant.pair));
        let statements = variant.changed_statements(New, unit);
        let narrowed = statements.iter().find(|changed| {
            let before = changed.partner.map_or_default(|partner| product_sizes(&old, partner));
            let Some(&widest) = before.iter().max() else { return false };
            let counts = |sizes: &[i64]| {
                let narrow = sizes.iter().filter(|&&size| size < widest).count();
                (narrow, sizes.len() - narrow)
            };
            let [(old_narrow, old_wide), (narrow, wide)] = [counts(&before), counts(&product_sizes(&new, changed.id))];
            narrow > old_narrow && wide < old_wide
        })?;
        Some(obstacle("a product of integers").at(New, unit.file.site(narrowed.id)))
    })
}

/// Returns the size in bytes of each product or power of integers in a statement that is not constant.
fn product_sizes(meanings: &Meanings<'_>, id: StatementId) -> Vec<i64> {
    use BinaryOperator::{Multiply, Power};
    let tree = &meanings.unit.file.tree;
    // The size of an integer operand, and whether it is constant.
    let describe = |operand: &Expression| {
        let term = meanings.normaliser(id).expression(operand);
        let type_ = term.type_().filter(|type_| type_.category == TypeCategory::Integer)?;
        Some((type_.kind.bytes()?, matches!(term.operator(), Operator::Integer(_))))
    };

    let mut sizes = Vec::new();
    walk_expressions(&tree.names, &tree.statements[id].kind, &mut |expression| {
        if let ExpressionKind::Binary(operations) = &expression.kind
            && operations.rest.iter().any(|(operator, _)| matches!(operator, Multiply | Power))
            && let Some((mut size, mut is_constant)) = describe(&operations.first)
        {
            for (operator, operand) in &operations.rest {
                let Some((operand_size, is_operand_constant)) = describe(operand) else { break };
                size = size.max(operand_size);
                is_constant &= is_operand_constant;
                if matches!(operator, Multiply | Power) && !is_constant {
                    sizes.push(size);
                }
            }
        }
    });
    sizes
}
