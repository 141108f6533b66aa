//! The evidence that uses give about incompletely declared names. `x(i) = 1` makes `x` an array, and `y = f(x)` makes
//! an undeclared `f` an external function, as in Fortran 77.

use crate::syntax::visit::Access;
use crate::syntax::{ArgumentValue, Part, Reference};

/// How a name is used in a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct NameEvidence {
    /// It comes through USE.
    pub is_imported: bool,
    /// It comes from a known external module.
    pub is_external: bool,
    /// It is called.
    pub is_called: bool,
    /// It occurs in an expression, followed by a list.
    pub is_listed: bool,
    /// It is followed by `(a:b)`, as a substring or a section of rank 1.
    pub is_ranged: bool,
    /// It is called, or followed by a list that cannot be a subscript list.
    pub is_procedure: bool,
    /// The largest number of subscripts in uses that require an array.
    pub subscripts: usize,
}

impl NameEvidence {
    /// Adds one use.
    pub fn add(&mut self, reference: &Reference, access: Access) {
        if let Some(part) = reference.parts.first() {
            self.add_part(part, reference.parts.len() == 1, access);
        }
    }

    /// Adds the use of a part of a reference, perhaps its last one.
    pub fn add_part(&mut self, part: &Part, is_last: bool, access: Access) {
        if access == Access::Called && is_last {
            self.is_called = true;
            self.is_procedure = true;
            return;
        }
        let Some(list) = part.lists.first() else { return };
        if list.items.is_empty() || list.items.iter().any(|item| item.keyword.is_some()) {
            self.is_procedure = true;
        }
        let sections = || {
            list.items
                .iter()
                .filter_map(|item| if let ArgumentValue::Section(section) = &item.value { Some(section) } else { None })
        };
        let is_range = list.items.len() == 1 && part.lists.len() == 1 && sections().any(|it| it.stride.is_none());
        if is_range {
            self.is_ranged = true;
        } else if access.is_of_variable() || !is_last || sections().next().is_some() {
            self.subscripts = self.subscripts.max(list.items.len());
        } else {
            self.is_listed = true;
        }
    }

    /// Returns the inferred rank of an undeclared component, or 0 if no use shows that it is an array.
    pub fn component_rank(&self) -> usize {
        match self.subscripts {
            0 => usize::from(self.is_ranged),
            rank => rank,
        }
    }
}
