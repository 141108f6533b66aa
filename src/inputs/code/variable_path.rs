//! The names of variables and their components.

use std::fmt::{Display, Formatter, Result};

/// One step from a structure to a component. It is printed as `%x`, or as `()%x` after an array.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ComponentStep {
    /// Whether the structure is an array, so that the component of each element is meant.
    pub is_from_array: bool,
    pub component: String,
}

impl Display for ComponentStep {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}%{}", if self.is_from_array { "()" } else { "" }, self.component)
    }
}

/// A variable or a component. In the order of paths, the components of a structure come directly after it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct VariablePath {
    /// The name of the variable. In a program-wide key, a prefix identifies its owner.
    pub name: String,
    pub selections: Vec<ComponentStep>,
}

impl VariablePath {
    /// Returns this path after the prefix of its owner, or after the key of a dummy argument's actual argument.
    pub(crate) fn after(&self, start: impl Into<VariablePath>) -> Self {
        let mut key = start.into();
        key.name.push_str(&self.name);
        key.selections.extend_from_slice(&self.selections);
        key
    }

    /// Returns whether another path is this one or one of its components.
    pub(crate) fn contains(&self, part: &VariablePath) -> bool {
        part.name == self.name && part.selections.starts_with(&self.selections)
    }
}

impl From<String> for VariablePath {
    fn from(name: String) -> Self {
        VariablePath { name, selections: Vec::new() }
    }
}
