//! Splits variables of derived type into their scalar and array components of intrinsic type.

use camfort_semantics::names::{BaseType, Bounds, SymbolId, SymbolType};
use camfort_source::limits;

use super::expression::{Lowering, data_type, shape_bounds};

/// The maximum depth to which structures are split into components.
const MAX_DEPTH: usize = 6;

/// A scalar or array of an intrinsic type that is part of a variable.
#[derive(Clone, Debug)]
pub(super) struct Leaf {
    /// The component names that follow the variable's name.
    pub path: String,
    pub type_: Option<SymbolType>,
    /// The bounds of all dimensions, including those of the enclosing arrays of structures.
    pub bounds: Vec<Bounds>,
    /// The number of dimensions that belong to each part of the name: `[1, 1]` for `s(2)%v(3)`.
    pub dimensions: Vec<usize>,
}

impl Lowering<'_> {
    /// Splits a variable or component into its scalars and arrays of intrinsic type, in order, each with its path.
    /// Returns `None` if any component is unknown.
    pub(super) fn leaves(&mut self, symbol: SymbolId) -> Option<Vec<Leaf>> {
        let of = self.resolved.symbol(symbol);
        let bounds: Vec<Bounds> = of.shape.as_ref().map_or(Vec::new(), |shape| shape_bounds(shape).collect());
        let mut leaves = Vec::new();
        let start = Leaf { path: String::new(), type_: of.type_, dimensions: vec![bounds.len()], bounds };
        self.components(start, &mut leaves, 0)?;
        Some(leaves)
    }

    fn components(&self, of: Leaf, leaves: &mut Vec<Leaf>, depth: usize) -> Option<()> {
        let Some(BaseType::Derived(id)) = of.type_.map(|type_| type_.base) else {
            data_type(of.type_?)?;
            leaves.push(of);
            return Some(());
        };
        let table = self.resolved.derived_type(id)?;
        if limits::reached!(MAX_DEPTH, depth >= MAX_DEPTH) || table.parent.is_some() || table.is_open {
            return None;
        }
        for component in &table.components {
            if component.properties.pointer || component.properties.allocatable || component.is_procedure {
                return None;
            }
            let own: Vec<Bounds> = component.shape.as_ref().map_or(Vec::new(), |shape| shape_bounds(shape).collect());
            let brackets = if of.dimensions.last().is_some_and(|&count| count > 0) { "()" } else { "" };
            let mut dimensions = of.dimensions.clone();
            dimensions.push(own.len());
            let leaf = Leaf {
                path: format!("{}{brackets}%{}", of.path, component.name),
                type_: component.type_,
                dimensions,
                bounds: of.bounds.iter().copied().chain(own).collect(),
            };
            self.components(leaf, leaves, depth + 1)?;
        }
        Some(())
    }
}
