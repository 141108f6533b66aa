//! Finds the literals that may be rounded versions of constants which the other version computes.

use std::collections::BTreeSet;

use camfort_syntax::visit::walk_expressions;
use camfort_syntax::{ExpressionKind, Literal, LiteralKind};

use crate::results::changes::variant::Variant;
use crate::results::changes::versions::{is_procedure, units, with_internal_procedures};
use crate::side::Side::{self, New, Old};

/// Returns the values of the long real literals that only one version has, in the procedure or in an edited module.
pub(super) fn one_sided_literals(variant: &Variant<'_>) -> Vec<f64> {
    let [old, new] = [Old, New].map(|side| long_literals(variant, side));
    old.symmetric_difference(&new).map(|&bits| f64::from_bits(bits)).collect()
}

/// Returns the bits of the long literals in one version.
fn long_literals(variant: &Variant<'_>, side: Side) -> BTreeSet<u64> {
    let modules = variant.pair.edited_files(side).flat_map(units).filter(|&unit| !is_procedure(unit));
    let mut literals = BTreeSet::new();
    for unit in with_internal_procedures(variant.units[side]).chain(modules) {
        let tree = &unit.file.tree;
        for &id in unit.statements() {
            walk_expressions(&tree.names, &tree.statements[id].kind, &mut |expression| {
                if let ExpressionKind::Literal(Literal { kind: LiteralKind::Real, text }) = expression.kind {
                    literals.extend(long_value(unit.file.text(text)).map(f64::to_bits));
                }
            });
        }
    }
    literals
}

/// Returns the value of a literal, unless it is close to a number of four digits. `9.81` is not rounded from anything,
/// and `0.9999999` is meant to differ from 1.
fn long_value(literal: &str) -> Option<f64> {
    let value: f64 = literal.split('_').next()?.replace('d', "e").parse().ok()?;
    let short: f64 = format!("{value:.3e}").parse().ok()?;
    ((value - short).abs() > 1e-6 * value).then_some(value)
}
