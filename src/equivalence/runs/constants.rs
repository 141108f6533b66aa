//! Finds the literals that may be rounded versions of constants which the other version computes.

use std::collections::BTreeSet;

use camfort_project::workspace::Side::{self, New, Old};
use camfort_syntax::visit::walk_expressions;
use camfort_syntax::{ExpressionKind, Literal, LiteralKind};

use crate::changes::variant::Variant;
use crate::changes::versions::{is_procedure, units, with_internal_procedures};

/// Returns the values of the long real literals that only one version has, in the procedure or in an edited module.
pub(super) fn one_sided_literals(variant: &Variant<'_>) -> Vec<f64> {
    let [old, new] = [Old, New].map(|side| long_literals(variant, side));
    let literals = old.symmetric_difference(&new).map(|&bits| f64::from_bits(bits));
    // Two close literals in one version, as in `1.234567 - 1.2345675`, are meant to differ.
    literals.filter(|&literal| count_close(&old, literal) <= 1 && count_close(&new, literal) <= 1).collect()
}

fn count_close(literals: &BTreeSet<u64>, value: f64) -> usize {
    literals.iter().filter(|&&bits| is_close(f64::from_bits(bits), value)).count()
}

/// Returns whether two positive numbers agree in the six digits that single precision keeps.
fn is_close(one: f64, other: f64) -> bool {
    (one - other).abs() <= 1e-6 * other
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

/// Returns the value of a literal, unless it is a multiple of a half or close to a number of four digits. Neither
/// `9.81` nor the date `2451544.5` is rounded from anything, and `0.9999999` is meant to differ from 1.
fn long_value(literal: &str) -> Option<f64> {
    let value: f64 = literal.split('_').next()?.replace('d', "e").parse().ok()?;
    let short: f64 = format!("{value:.3e}").parse().ok()?;
    ((2.0 * value).fract() != 0.0 && !is_close(short, value)).then_some(value)
}
