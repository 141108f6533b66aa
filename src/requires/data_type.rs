//! The types of a procedure's inputs, expanded down to components of intrinsic type.

use camfort_semantics::names::{Resolved, Shape, SymbolId, SymbolType, TypedEntity};

use crate::backward::{Type, term_type};

/// A Fortran type, reduced to the properties that JSON Schema can express.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SchemaType {
    pub base: ElementType,
    /// The extent of each dimension, or `None` for an extent that is not constant.
    pub extents: Vec<Option<i64>>,
    /// The lower bound of each dimension, or `None` for a bound that is not constant.
    pub lower_bounds: Vec<Option<i64>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ElementType {
    Intrinsic(Type),
    /// A derived type with these components.
    Object(Vec<(String, SchemaType)>),
}

/// The maximum nesting depth of components. A type may be recursive.
const MAX_DEPTH: u8 = 6;

impl SchemaType {
    pub fn for_variable(resolved: &Resolved, symbol: SymbolId) -> Self {
        let variable = resolved.symbol(symbol);
        SchemaType::new(resolved, variable.type_, variable.shape.as_ref(), 0)
    }

    fn new(resolved: &Resolved, type_: Option<SymbolType>, shape: Option<&Shape>, depth: u8) -> Self {
        let rank = shape.map_or(0, |shape| usize::from(shape.rank));
        let extent = |dimension: usize| shape?.bounds.get(dimension)?.extent();
        let derived_type = if depth < MAX_DEPTH { type_.and_then(|type_| type_.derived()) } else { None };
        let base = match derived_type.and_then(|id| resolved.derived_type(id)) {
            Some(table) => {
                let component = |component: &TypedEntity| {
                    let type_ = SchemaType::new(resolved, component.type_, component.shape.as_ref(), depth + 1);
                    (component.name.clone(), type_)
                };
                let data_components = table.components.iter().filter(|member| !member.is_procedure);
                ElementType::Object(data_components.map(component).collect())
            }
            None => ElementType::Intrinsic(type_.map_or(Type::Other, term_type)),
        };
        let lower_bounds = shape.iter().flat_map(|shape| &shape.bounds).map(|bounds| bounds.lower).collect();
        SchemaType { base, lower_bounds, extents: (0..rank).map(extent).collect() }
    }
}
