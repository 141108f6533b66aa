//! Prints specifications in a normal form: `readOnce` before the bound, attributes in alphabetical order, and only the
//! necessary parentheses. The output parses back to the same tree.

use std::fmt::{Display, Formatter, Result};

use camfort_math::region::{DecodedIndex, Direction, Interval, IntervalKind, UnionNormalForm};

use super::tree::{
    Approximation, ComputationKind, IndexNames, Region, RegionConstant, RegionDeclaration, Specification,
    SpecificationLine, SpelledName, union_to_region,
};

/// Returns the text of an inferred specification, such as
/// `stencil readOnce, pointed(dim=1)*centered(depth=1, dim=2) :: a`. Returns `None` if there is no array, if the union
/// is empty or all of Z^N, or if `names` lacks the name of a constant.
pub fn specification_text<V: AsRef<str>>(
    kind: ComputationKind,
    read_once: bool,
    approximation: Approximation,
    union: &UnionNormalForm<Interval>,
    names: IndexNames<'_>,
    variables: &[V],
) -> Option<String> {
    let region = union_to_region(union, names)?;
    let variables: Vec<SpelledName> = variables.iter().map(|name| SpelledName::new(name.as_ref())).collect();
    (!variables.is_empty()).then(|| Specification { kind, read_once, approximation, region, variables }.to_string())
}

impl Display for ComputationKind {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            ComputationKind::Stencil => "stencil",
            ComputationKind::Access => "access",
        })
    }
}

impl Display for RegionConstant {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let interval = self.interval();
        let shape = interval.kind();
        f.write_str(match shape {
            IntervalKind::Pointed => "pointed(",
            IntervalKind::Backward => "backward(",
            IntervalKind::Forward => "forward(",
            // The constructor ensures that a constant is never asymmetric.
            IntervalKind::Centered | IntervalKind::Asymmetric => "centered(",
            IntervalKind::Shifted => "shifted(",
            IntervalKind::Fixed => "fixed(",
        })?;
        if let Some(Direction::Along(dimension)) = interval.direction() {
            write!(f, "along={dimension}, ")?;
        }
        match (self.index_name(), interval.fixed_index()) {
            (Some(name), _) => write!(f, "at={}, ", name.text)?,
            (None, Some(DecodedIndex::Fixed(value))) => write!(f, "at={value}, ")?,
            _ => {}
        }
        if shape == IntervalKind::Shifted {
            write!(f, "by={}, ", interval.shift())?;
        }
        if interval.depth() > 0 {
            write!(f, "depth={}, ", interval.depth())?;
        }
        write!(f, "dim={}", self.dimension())?;
        if interval.direction() == Some(Direction::Free) {
            f.write_str(", free")?;
        }
        let is_holed = matches!(shape, IntervalKind::Backward | IntervalKind::Forward | IntervalKind::Centered)
            && !interval.contains_zero();
        f.write_str(if is_holed { ", nonpointed)" } else { ")" })
    }
}

impl Display for Region {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Region::Constant(constant) => constant.fmt(f),
            Region::Pointed => f.write_str("pointed"),
            Region::Operator { sum, .. } => sum.fmt(f),
            Region::Variable(name) => f.write_str(&name.text),
            Region::Sum(operands) => write_operation(f, operands, " + ", |operand| matches!(operand, Region::Sum(_))),
            Region::Product(operands) => {
                write_operation(f, operands, "*", |operand| matches!(operand, Region::Sum(_) | Region::Product(_)))
            }
        }
    }
}

/// Prints operands with an operator between them. An operand is parenthesised if the text would otherwise parse to a
/// different tree.
fn write_operation(
    f: &mut Formatter<'_>,
    operands: &[Region],
    operator: &str,
    needs_parentheses: fn(&Region) -> bool,
) -> Result {
    for (position, operand) in operands.iter().enumerate() {
        if position > 0 {
            f.write_str(operator)?;
        }
        if needs_parentheses(operand) {
            write!(f, "({operand})")?;
        } else {
            operand.fmt(f)?;
        }
    }
    Ok(())
}

impl Display for Specification {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{} ", self.kind)?;
        if self.read_once {
            f.write_str("readOnce, ")?;
        }
        f.write_str(match self.approximation {
            _ if self.operator().is_some() => "",
            Approximation::Exact => "",
            Approximation::AtLeast => "atLeast, ",
            Approximation::AtMost => "atMost, ",
        })?;
        write!(f, "{} :: ", self.region)?;
        for (position, variable) in self.variables.iter().enumerate() {
            f.write_str(if position > 0 { ", " } else { "" })?;
            f.write_str(&variable.text)?;
        }
        Ok(())
    }
}

impl Display for RegionDeclaration {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "region :: {} = {}", self.name.text, self.region)
    }
}

impl Display for SpecificationLine {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            SpecificationLine::Declaration(declaration) => declaration.fmt(f),
            SpecificationLine::Specification(specification) => specification.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use camfort_math::region::{Component, InferredRegions, RegionLanguage, Scheme, infer_regions};

    fn exact(offsets: &[[i64; 2]]) -> UnionNormalForm<Interval> {
        let reads: Vec<_> = offsets.iter().map(|point| Scheme::new(point.map(Component::Within).to_vec())).collect();
        match infer_regions(&reads, RegionLanguage::Paper) {
            InferredRegions::Exact(union) => union,
            unexpected => panic!("{unexpected:?}"),
        }
    }

    #[test]
    fn inferred_unions_have_their_normal_form() {
        let star = exact(&[[0, 0], [1, 0], [-1, 0], [0, 1], [0, -1]]);
        assert_eq!(
            specification_text(
                ComputationKind::Stencil,
                true,
                Approximation::Exact,
                &star,
                &|_, _| None,
                &["a", "Sea%b"]
            )
            .as_deref(),
            Some(
                "stencil readOnce, pointed(dim=1)*centered(depth=1, dim=2) + centered(depth=1, dim=1)*pointed(dim=2) \
                 :: a, Sea%b"
            )
        );
        let corner = exact(&[[1, -2], [1, -1]]);
        assert_eq!(
            specification_text(ComputationKind::Access, false, Approximation::AtMost, &corner, &|_, _| None, &["a"])
                .as_deref(),
            Some("access atMost, forward(depth=1, dim=1, nonpointed)*backward(depth=2, dim=2, nonpointed) :: a")
        );
        let no_names: &[&str] = &[];
        assert_eq!(
            specification_text(ComputationKind::Access, false, Approximation::AtMost, &corner, &|_, _| None, no_names),
            None
        );
        let everything = UnionNormalForm::unconstrained(2);
        assert_eq!(
            specification_text(ComputationKind::Access, false, Approximation::Exact, &everything, &|_, _| None, &["a"]),
            None
        );
        assert_eq!(
            specification_text(
                ComputationKind::Access,
                false,
                Approximation::Exact,
                &UnionNormalForm::empty(2),
                &|_, _| None,
                &["a"]
            ),
            None
        );
    }
}
