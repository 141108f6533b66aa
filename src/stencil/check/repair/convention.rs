//! Ranks equally valid repairs by how other statements subscript the same array.
//!
//! A specification may leave several repairs open. The attribute `free` does not name a loop variable, and if `a(i,j)`
//! and `a(j,i)` conflict, either may be wrong. But programmers tend to use one name for each dimension of an array, and
//! rarely use a variable twice in one reference.

use std::collections::{BTreeSet, HashMap};

use camfort_semantics::values::ArrayKey;
use camfort_source::Span;

use super::change::{Change, ChangeSite};
use super::world::CheckedStatement;
use crate::check::input::CheckInput;

/// The references in a file's computations, keyed by array, dimension, and the first name in that subscript.
pub(crate) struct Conventions<'s>(HashMap<(&'s ArrayKey, usize, Vec<u8>), BTreeSet<Span>>);

impl<'s> Conventions<'s> {
    /// Records which names the computations of a file use in each dimension of each array.
    pub(crate) fn new(input: CheckInput<'s>) -> Self {
        let mut conventions = Conventions(HashMap::new());
        for computation in input.computations {
            let left = computation.left.array.as_ref().zip(computation.left.written.as_ref());
            let left = left.map(|(array, target)| (array, target.span, &target.subscripts));
            let reads =
                computation.arrays.iter().flatten().flat_map(|access| {
                    access.classified.iter().map(|read| (&access.array, read.span, &read.subscripts))
                });
            for (array, span, subscripts) in reads.chain(left) {
                for (dimension, subscript) in subscripts.iter().enumerate() {
                    let name = first_name(input.scopes.tree.source.texts.bytes(subscript.span));
                    conventions.0.entry((array, dimension, name)).or_default().insert(span);
                }
            }
        }
        conventions
    }

    /// Returns by how much a repair increases the number of unconventional subscripts. A subscript is unconventional if
    /// no other reference to the array uses its variable in that dimension, or if its reference repeats the variable.
    pub(crate) fn deviation(&self, statement: &CheckedStatement<'s>, change: &Change) -> isize {
        let array = match change.site {
            ChangeSite::Reference(array) => statement.key(array),
            ChangeSite::LeftSide => statement.computation.left.array.as_ref(),
            ChangeSite::Definition => None,
        };
        let Some(array) = array else { return 0 };
        let [old_count, new_count] =
            change.subscripts.each_ref().map(|texts| self.unconventional_count(array, change.span, texts));
        new_count.cast_signed() - old_count.cast_signed()
    }

    /// Counts the unconventional subscripts of a reference. A subscript counts if no other reference to the array uses
    /// its first name in that dimension, and counts again if an earlier subscript has the same first name.
    fn unconventional_count(&self, array: &'s ArrayKey, reference: Span, subscripts: &[String]) -> usize {
        let names: Vec<Vec<u8>> = subscripts.iter().map(|text| first_name(text.as_bytes())).collect();
        let deviation_count = |(dimension, name): (usize, &Vec<u8>)| {
            let mut similar_references = self.0.get(&(array, dimension, name.clone())).into_iter().flatten();
            let is_alone = similar_references.all(|span| *span == reference);
            usize::from(is_alone) + usize::from(!name.is_empty() && names[..dimension].contains(name))
        };
        names.iter().enumerate().map(deviation_count).sum()
    }
}

/// Returns the first name in a subscript, in lower case, or empty if it has none.
fn first_name(subscript: &[u8]) -> Vec<u8> {
    let mut words = camfort_source::words(subscript);
    words.find(|word| word.first().is_some_and(u8::is_ascii_alphabetic)).unwrap_or_default().to_ascii_lowercase()
}
