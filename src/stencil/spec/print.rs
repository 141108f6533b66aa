//! Prints specifications in a normal form: `readOnce` before the bound, attributes in alphabetical order, and only the
//! necessary parentheses. The output parses back to the same tree.
//!
//! The alternate form of a region, `{:#}`, is for an array of rank 1. It omits `dim=1` beside `along`.

use std::fmt::{Display, Formatter, Result};

use camfort_math::region::{DecodedIndex, Direction, IntervalKind};

use super::tree::{
    Approximation, ComputationKind, Region, RegionConstant, RegionDeclaration, Specification, SpecificationLine,
};

impl ComputationKind {
    /// Returns the word with which a specification of this kind starts.
    pub(crate) fn keyword(self) -> &'static str {
        match self {
            ComputationKind::Stencil => "stencil",
            ComputationKind::Access => "access",
        }
    }
}

impl Display for ComputationKind {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(self.keyword())
    }
}

impl Display for RegionConstant {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let interval = self.interval();
        let shape = if self.is_brief { IntervalKind::Shifted } else { interval.kind() };
        let keyword = match shape {
            IntervalKind::Pointed => "pointed",
            IntervalKind::Backward => "backward",
            IntervalKind::Forward => "forward",
            // The constructor ensures that a constant is never asymmetric.
            IntervalKind::Centered | IntervalKind::Asymmetric => "centered",
            IntervalKind::Shifted => "shifted",
            IntervalKind::Fixed => "fixed",
        };

        let mut attributes = Vec::new();
        if let Some(Direction::Along(dimension)) = interval.direction() {
            attributes.push(format!("along={dimension}"));
        }
        let omits_dimension = f.alternate() && !attributes.is_empty() && self.dimension() == 1;
        match (self.index_name(), interval.fixed_index()) {
            (Some(name), _) => attributes.push(format!("at={}", name.text)),
            (None, Some(DecodedIndex::Fixed(value))) => attributes.push(format!("at={value}")),
            _ => {}
        }
        if self.is_brief {
            attributes.push(format!("by={}", if interval.kind() == IntervalKind::Forward { 1 } else { -1 }));
        } else if shape == IntervalKind::Shifted {
            attributes.push(format!("by={}", interval.shift()));
        }
        if interval.depth() > 0 && !self.is_brief {
            attributes.push(format!("depth={}", interval.depth()));
        }
        if !omits_dimension {
            attributes.push(format!("dim={}", self.dimension()));
        }
        if interval.direction() == Some(Direction::Free) {
            attributes.push("free".to_owned());
        }
        let may_have_hole = matches!(shape, IntervalKind::Backward | IntervalKind::Forward | IntervalKind::Centered);
        if may_have_hole && !interval.contains_zero() {
            attributes.push("nonpointed".to_owned());
        }
        write!(f, "{keyword}({})", attributes.join(", "))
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
            f.write_str("(")?;
            operand.fmt(f)?;
            f.write_str(")")?;
        } else {
            operand.fmt(f)?;
        }
    }
    Ok(())
}

impl Specification {
    /// Returns the text before `::` and the list of arrays.
    pub(crate) fn head(&self) -> String {
        // The points of an operator are always an upper bound, so the language has no modifier for it.
        let approximation = if self.operator().is_some() { Approximation::Exact } else { self.approximation };
        head(self.kind, self.read_once, self.is_linearised, approximation, &self.region)
    }
}

/// Returns the text of a specification before `::`, given its region or operator.
pub(crate) fn head(
    kind: ComputationKind,
    read_once: bool,
    is_linearised: bool,
    approximation: Approximation,
    body: &dyn Display,
) -> String {
    let linearity = if is_linearised { "linearised, " } else { "" };
    let multiplicity = if read_once { "readOnce, " } else { "" };
    let bound = match approximation {
        Approximation::Exact => "",
        Approximation::AtLeast => "atLeast, ",
        Approximation::AtMost => "atMost, ",
    };
    format!("{kind} {multiplicity}{linearity}{bound}{body}")
}

impl Display for Specification {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let names = Vec::from_iter(self.variables.iter().map(|name| &*name.text));
        write!(f, "{} :: {}", self.head(), names.join(", "))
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
    use camfort_math::region::{
        Component, InferredRegions, Interval, RegionLanguage, Scheme, UnionNormalForm, infer_regions,
    };

    use crate::spec::{union_to_region, union_to_short_region};

    fn exact<const RANK: usize>(offsets: &[[i64; RANK]]) -> UnionNormalForm<Interval> {
        let reads: Vec<_> = offsets.iter().map(|point| Scheme::new(point.map(Component::Within).to_vec())).collect();
        match infer_regions(&reads, RegionLanguage::Paper) {
            InferredRegions::Exact(union) => union,
            unexpected => panic!("{unexpected:?}"),
        }
    }

    #[test]
    fn inferred_unions_have_their_normal_form() {
        let text = |union| union_to_region(&union, &|_, _| None).map(|region| region.to_string());
        let star = text(exact(&[[0, 0], [1, 0], [-1, 0], [0, 1], [0, -1]]));
        assert_eq!(
            star.as_deref(),
            Some("pointed(dim=1)*centered(depth=1, dim=2) + centered(depth=1, dim=1)*pointed(dim=2)")
        );
        let corner = text(exact(&[[1, -2], [1, -1]]));
        assert_eq!(corner.as_deref(), Some("forward(depth=1, dim=1, nonpointed)*backward(depth=2, dim=2, nonpointed)"));
        assert_eq!(text(UnionNormalForm::unconstrained(2)), None);
        assert_eq!(text(UnionNormalForm::empty(2)), None);
    }

    #[test]
    fn the_short_form_names_only_the_dimensions_that_matter() {
        let origin = Some(Component::Within(Interval::ORIGIN));
        let text = |offsets: &[[i64; 3]], implied: [_; 3]| {
            union_to_short_region(&exact(offsets), &|_, _| None, &implied).map(|region| region.to_string())
        };
        assert_eq!(text(&[[0, 0, 0]], [origin; 3]).as_deref(), Some("pointed"));
        assert_eq!(text(&[[0, 0, 0]], [origin, None, origin]).as_deref(), Some("pointed(dim=2)*pointed"));
        assert_eq!(text(&[[0, 0, 0]], [None; 3]), None);
        let corner = text(&[[0, 0, 0], [1, 0, 0], [0, 1, 0]], [origin, origin, None]);
        assert_eq!(
            corner.as_deref(),
            Some("(forward(depth=1, dim=1) + forward(depth=1, dim=2))*pointed(dim=3)*pointed")
        );
    }
}
