//! Infers the meaning of incompletely declared names from their uses. `x(i) = 1` makes `x` an array, and `y = f(x)`
//! makes an undeclared `f` an external function, as in Fortran 77.

use camfort_syntax::visit::Access;
use camfort_syntax::{ArgumentValue, Part, Reference};

/// How a name is used in a file.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NameEvidence {
    pub is_imported: bool,
    /// Whether the name comes from a known external module, such as `mpi`.
    pub is_external: bool,
    pub is_called: bool,
    /// Whether the name occurs in an expression with a parenthesised list, as in `y = f(x)`.
    pub has_parenthesised_list: bool,
    /// Whether the name is followed by `(a:b)`, as a substring or a section of rank 1.
    pub has_range: bool,
    /// Whether the name is called, or followed by a list that cannot be a subscript list.
    pub is_procedure: bool,
    /// The largest number of subscripts among the uses that are valid only for an array, such as `x(i, j) = 1`.
    pub max_subscripts: usize,
}

impl NameEvidence {
    pub(super) fn add(&mut self, reference: &Reference, access: Access) {
        if let Some(part) = reference.parts.first() {
            self.add_part(part, reference.parts.len() == 1, access);
        }
    }

    /// Records one use of the name as a part of a reference, such as `b(j)` in `a%b(j)`.
    pub(super) fn add_part(&mut self, part: &Part, is_last: bool, access: Access) {
        if access == Access::Called && is_last {
            self.is_called = true;
            self.is_procedure = true;
            return;
        }
        let Some(arguments) = part.lists.first() else { return };
        if arguments.items.is_empty() || arguments.items.iter().any(|argument| argument.keyword.is_some()) {
            self.is_procedure = true;
        }
        let has_section = || arguments.items.iter().any(|argument| matches!(argument.value, ArgumentValue::Section(_)));
        if part.lists.len() == 1 && arguments.is_range() {
            self.has_range = true;
        } else if access.requires_variable() || !is_last || has_section() {
            self.max_subscripts = self.max_subscripts.max(arguments.items.len());
        } else {
            self.has_parenthesised_list = true;
        }
    }

    /// Returns the inferred rank of an undeclared component, or 0 if no use shows that it is an array.
    pub(super) fn component_rank(&self) -> usize {
        self.max_subscripts.max(usize::from(self.has_range))
    }
}
