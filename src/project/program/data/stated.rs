//! Facts that the user states in the configuration.

use camfort_math::symbolic::{Affine, Relation};
use camfort_semantics::identity::{EntityId, EntityPath};
use camfort_semantics::sums::{integer_literal, linear_sum};
use camfort_source::{FormChoice, PrescanOptions, prescan};
use camfort_syntax::forms::as_reference;
use camfort_syntax::{BinaryOperator, Expression, ExpressionKind, StatementKind, Tree, nesting};

/// A comparison of two linear integer expressions, such as `g%ied == g%iec + halo`.
#[derive(Clone, Debug)]
pub struct StatedFact {
    /// The text in the configuration.
    pub text: String,
    /// The location in the configuration file, as `path:line`.
    pub location: String,
    /// The difference of the two sides. The variables are [unresolved](EntityId::unresolved).
    pub sum: Affine<EntityPath>,
    /// How the sum compares with 0.
    pub relation: Relation,
}

impl StatedFact {
    /// Parses a fact.
    ///
    /// # Errors
    ///
    /// Returns a message if the text is not a linear comparison of integers, or if it names no variable.
    pub fn parse(text: &str, location: String) -> Result<StatedFact, String> {
        let options = PrescanOptions { form: FormChoice::Free, ..PrescanOptions::default() };
        let source = format!("fact = {}\n", text.replace(['\n', '\r'], " "));
        let tree = nesting::parse(prescan("fact.f90", source.into_bytes(), &options));
        let not_a_comparison = || format!("the fact '{text}' is not a comparison such as 'ied == ie + halo'");
        let [statement] = tree.statements.as_raw_slice() else { return Err(not_a_comparison()) };
        let StatementKind::Assignment { value: Expression { kind: ExpressionKind::Binary(comparison), .. }, .. } =
            &statement.kind
        else {
            return Err(not_a_comparison());
        };
        let [(operator, right)] = comparison.rest.as_slice() else { return Err(not_a_comparison()) };
        let (relation, sign, offset) = match operator {
            BinaryOperator::Equal => (Relation::Zero, 1, 0),
            BinaryOperator::NotEqual => (Relation::NotZero, 1, 0),
            BinaryOperator::GreaterEqual => (Relation::NotNegative, 1, 0),
            BinaryOperator::Greater => (Relation::NotNegative, 1, -1),
            BinaryOperator::LessEqual => (Relation::NotNegative, -1, 0),
            BinaryOperator::Less => (Relation::NotNegative, -1, -1),
            _ => return Err(not_a_comparison()),
        };
        let default_integer =
            |operand: &Expression| integer_literal(operand).filter(|&value| i32::try_from(value).is_ok());
        let sum_of = |side: &Expression| linear_sum(side, &default_integer, &mut |summand| variable(&tree, summand));
        let difference = || sum_of(&comparison.first)?.checked_add_multiple(&sum_of(right)?, -1);
        let sum =
            difference().and_then(|sum| sum.checked_mul(sign)?.checked_add_constant(offset)).ok_or_else(|| {
                format!("the fact '{text}' may contain only integers, scalar variables, '+', '-' and constant factors")
            })?;
        if sum.as_constant().is_some() {
            return Err(format!("the fact '{text}' does not depend on any variable"));
        }
        Ok(StatedFact { text: text.to_owned(), location, sum, relation })
    }
}

/// Converts a designator without subscripts.
fn variable(tree: &Tree, expression: &Expression) -> Option<Affine<EntityPath>> {
    let parts = &as_reference(expression)?.parts;
    let mut names = parts.iter().map(|part| tree.names.text(part.name.name));
    let path =
        EntityPath { root: EntityId::unresolved(names.next()?, false), components: names.map(Into::into).collect() };
    parts.iter().all(|part| part.all_lists().next().is_none()).then(|| Affine::atom(path))
}
