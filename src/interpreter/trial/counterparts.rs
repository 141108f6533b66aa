//! The ways in which a variable, its elements and its components correspond to those of the other version.

use camfort_semantics::identity::EntityPath;
use camfort_semantics::names::Storage;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::execution::Surplus;
use crate::hash::mix;
use crate::machine::memory::{Dimension, View};
use crate::program::{Entity, storage_key};

/// The differences from the other version that are known before any run. By default, there are none.
#[derive(Debug, Default)]
pub struct KnownChanges<'e> {
    /// The lower-case words that the changed statements of only one version have.
    pub one_sided_words: FxHashSet<String>,
    /// Whether the versions may use storage in another order, so that it matters which variables share it.
    pub may_reorder_accesses: bool,
    /// The number of characters that either version may append to a string. Invented strings leave that room.
    pub appended_length: u32,
    /// The positive literals that one version has where the other may compute a constant, such as π.
    pub rounded_literals: Vec<f64>,
    /// The role of each dummy argument of the tested procedure.
    pub roles: Vec<DummyRole<'e>>,
    /// The variables and components that have moved.
    pub moves: FxHashMap<EntityPath, Move>,
    /// For the hash of each storage that exchanges variables with others, the hash that stands for them all.
    pub storages: FxHashMap<u64, u64>,
}

impl KnownChanges<'_> {
    /// Returns the hash that stands for a storage in both versions.
    pub(super) fn shared_storage(&self, storage: &Storage) -> u64 {
        let key = storage_key(storage);
        self.storages.get(&key).copied().unwrap_or(key)
    }
}

/// One dimension that both versions of an array have.
#[derive(Clone, Copy, Debug)]
pub struct Axis {
    /// The position of the dimension in this version, from 0.
    pub position: usize,
    /// Whether the indices count from the first element that both versions have, because they may have shifted.
    pub is_shifted: bool,
    /// The elements that only this version has.
    pub margins: Margins,
}

/// The elements at the ends of a dimension that the other version lacks.
#[derive(Clone, Copy, Debug)]
pub enum Margins {
    /// Their numbers at the lower and at the upper end.
    Fixed([i64; 2]),
    /// The elements below this index, and as many at the upper end. From `a(0:n+1)` to `a(1-h:n+h)`, the index is 0.
    Below(i64),
}

impl Margins {
    /// The other version has all elements.
    pub const NONE: Self = Margins::Fixed([0; 2]);

    /// Returns the numbers of elements at the lower and at the upper end, given the dimension's lower bound. They are
    /// negative if a halo of named width is narrower than that of the other version.
    pub(super) fn widths(self, lower: i64) -> [i64; 2] {
        match self {
            Margins::Fixed(widths) => widths,
            Margins::Below(first) => [first.saturating_sub(lower); 2],
        }
    }
}

/// The correspondence between the elements of an array and those of its other version.
#[derive(Clone, Debug)]
pub struct Layout {
    /// The dimensions that both versions have, in an order that both share. In any further dimension, the other
    /// version has only the elements with the first index.
    pub axes: Vec<Axis>,
    /// Whether the elements that only this version has are inputs, as those of a removed halo were. Otherwise they are
    /// undefined until they are assigned.
    pub has_surplus_inputs: bool,
}

impl Layout {
    /// Returns a layout in which elements correspond by their positions, whatever their bounds.
    pub(super) fn by_position(layout: Option<&Layout>, rank: usize) -> Layout {
        let shifted = |axis: Axis| Axis { is_shifted: true, ..axis };
        let has_surplus_inputs = layout.is_some_and(|layout| layout.has_surplus_inputs);
        Layout { axes: Layout::axes(layout, rank).map(shifted).collect(), has_surplus_inputs }
    }

    /// Returns the axes of an array with this rank. Without a layout, both versions have the same subscripts.
    pub(super) fn axes(layout: Option<&Layout>, rank: usize) -> impl Iterator<Item = Axis> {
        let stated = layout.map(|layout| &layout.axes).filter(|axes| axes.iter().all(|axis| axis.position < rank));
        let plain_count = if stated.is_some() { 0 } else { rank };
        let plain = (0..plain_count).map(|position| Axis { position, is_shifted: false, margins: Margins::NONE });
        stated.into_iter().flatten().copied().chain(plain)
    }

    /// Returns the elements of an array that both versions have, in the order that both share.
    pub(super) fn shared_part(&self, array: &View) -> Option<View> {
        let mut view = View { dimensions: Vec::new(), ..array.clone() };
        for &Axis { position, margins, .. } in &self.axes {
            let Dimension { lower, upper, stride } = *array.dimensions.get(position)?;
            let [below, above] = margins.widths(lower.value);
            if below < 0 {
                return None;
            }
            view.offset = view.offset.saturating_add(below.saturating_mul(stride));
            view.dimensions.push(Dimension { lower: lower.plus(below), upper: upper.plus(-above), stride });
        }
        Some(view)
    }

    /// Returns why the other version lacks an element, if it does.
    pub(super) fn surplus(&self, dimensions: &[Dimension], subscripts: &[i64]) -> Option<Surplus> {
        (0..).zip(dimensions.iter().zip(subscripts)).find_map(|(position, (Dimension { lower, upper, .. }, &index))| {
            match self.axes.iter().find(|axis| axis.position == position) {
                Some(&Axis { margins, .. }) => {
                    let [below, above] = margins.widths(lower.value);
                    (below > index - lower.value || above > upper.value - index).then_some(Surplus::Halo)
                }
                None => (index != lower.value).then_some(Surplus::Slice),
            }
        })
    }
}

/// A variable or component that has another name or place in the other version, or that contains such a component.
#[derive(Clone, Debug, Default)]
pub struct Move {
    /// The hash by which both versions know it. It is `None` if only its components have moved.
    pub identity: Option<u64>,
    /// Whether its elements correspond by their positions, because it is a dummy argument in one version.
    pub is_by_position: bool,
    /// Whether its values are invented even if it is a saved local variable, because the other version's is not one.
    pub is_input: bool,
    /// For an array of records, the identities of the components that are arrays in the other version.
    pub columns: Vec<u64>,
}

/// The number of elements in a dimension, as a linear function of integer arguments.
#[derive(Clone, Debug)]
pub struct Extent {
    /// The [key](DummyRole::key) of each argument, with its coefficient.
    pub terms: Vec<(u64, i64)>,
    /// The constant term.
    pub constant: i64,
}

/// The relation between a dummy argument of the tested procedure and the other version.
#[derive(Clone, Debug, Default)]
pub struct DummyRole<'e> {
    /// The hash from which its values are invented.
    pub key: u64,
    /// Whether the other version lacks its value.
    pub is_unshared: bool,
    /// Whether it is optional and new, so that no existing call passes it.
    pub is_absent: bool,
    /// Its other version.
    pub other: Option<Entity<'e>>,
    /// Whether this version is the new one.
    pub is_new_version: bool,
    /// The module variable that the other version uses in its place, and that callers therefore pass.
    pub variable: Option<Entity<'e>>,
    /// For each dimension of an assumed shape, the extent that the size arguments of the other version give it.
    pub extents: Vec<Option<Extent>>,
}

/// The path from a variable or an object to a component, as long as it may lead to a [`Move`].
#[derive(Clone, Debug)]
pub(super) struct Trail {
    /// The path as a key of [`KnownChanges::moves`].
    pub(super) path: EntityPath,
    /// The two hashes of the object at which the path starts, or 0 if it starts at a variable.
    pub(super) start: [u64; 2],
    /// The [hash](crate::execution::Element::unshared) of that object, if the other version lacks it.
    pub(super) unshared: Option<u64>,
    /// The subscripts of the arrays on the path. The other version may have them at another part.
    pub(super) subscripts: Vec<i64>,
    pub(super) columns: Vec<u64>,
}

impl Trail {
    pub(super) fn new(path: EntityPath, start: [u64; 2], unshared: Option<u64>) -> Self {
        Trail { path, start, unshared, subscripts: Vec::new(), columns: Vec::new() }
    }

    /// Returns the hashes of a moved variable's name, without and with the subscripts on the path.
    pub(super) fn hashes(&self, identity: u64) -> [u64; 2] {
        let [variable, key] = self.start.map(|start| mix(start, identity));
        [variable, self.subscripts.iter().fold(key, |key, &subscript| mix(key, subscript as u64))]
    }
}
