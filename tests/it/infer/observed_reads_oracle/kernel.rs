//! The model of a kernel: a weighted sum of elements of `f` and `g`, and the idioms in which it is written.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The extent `m` of every dimension. Most loops run from 5 to `m-4`.
pub const EXTENT: i64 = 16;

/// The arrays that a kernel reads.
pub const ARRAYS: [&str; 2] = ["f", "g"];

/// The two interior points at which reads are observed. A point procedure is called for the first one.
pub const PROBES: [Indices; 2] = [[7, 10, 8], [8, 6, 9]];

/// One number for each dimension. The numbers beyond a kernel's rank are 0.
pub type Indices = [i64; 3];

/// The idiom that traverses one dimension.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Axis {
    Loop,
    Reversed,
    Tiled,
    /// `d(i+1) = f(i+1)`
    Shifted,
    /// `i = ii + halo`
    Halo,
    /// `i = iw(ii)`
    List,
    InlineList,
    AssociatedList,
    /// The index is a dummy argument.
    Point,
    FirstRow,
    LastRow,
    /// `d(1) = f(m-1)`
    Ghost,
    /// `icell = int(x(i)) + 1` in a loop.
    Cells,
    /// `icell = int(x(ip)) + 1` for a dummy argument.
    Cell,
    /// `d(i) = f(2*i-1)`
    Coarse,
    Section,
    /// `d(1:hi-lo+1) = f(lo-1:hi-1)`
    ShiftedSection,
    /// `min(i+1, m)`
    Clamped,
    /// `if (i == m) next = 1`
    Wrapped,
    /// `mod(i, m) + 1`
    Modulo,
    /// Two unrelated indices that depend on data.
    Unknown,
}

impl Axis {
    #[rustfmt::skip]
    pub const ALL: [Self; 21] = [
        Self::Loop, Self::Reversed, Self::Tiled, Self::Shifted, Self::Halo, Self::List, Self::InlineList,
        Self::AssociatedList, Self::Point, Self::FirstRow, Self::LastRow, Self::Ghost, Self::Cells, Self::Cell,
        Self::Coarse, Self::Section, Self::ShiftedSection, Self::Clamped, Self::Wrapped, Self::Modulo, Self::Unknown,
    ];

    /// Returns the offsets that a read may have.
    pub fn offsets(self) -> RangeInclusive<i64> {
        match self {
            Self::FirstRow => 0..=2,
            Self::LastRow => -2..=0,
            Self::Ghost => -3..=-1,
            Self::Unknown => 0..=1,
            _ => -2..=2,
        }
    }

    pub fn is_row(self) -> bool {
        matches!(self, Self::FirstRow | Self::LastRow | Self::Ghost)
    }

    pub fn is_section(self) -> bool {
        matches!(self, Self::Section | Self::ShiftedSection)
    }

    pub fn has_boundary_value(self) -> bool {
        matches!(self, Self::Clamped | Self::Wrapped | Self::Modulo)
    }
}

/// The statement that uses the reads, and so gets the specification.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Root {
    Assignment,
    /// An assignment to an associate name.
    Associated,
    /// Two assignments on one line.
    SharedLine,
    /// An assignment to the scalar result of a point procedure.
    Scalar,
    IfStatement,
    IfConstruct,
    Where,
    Call,
}

/// The path of a value from its array to the root.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Route {
    #[default]
    Direct,
    Temporary,
    Associated,
    /// A temporary in the selector expression of an ASSOCIATE.
    AssociatedExpression,
    /// `sum(f(i-1:i+1))`
    Window,
    /// A term on a `!$` line.
    Sentinel,
    /// A scalar that was read `age` iterations earlier. A stale one is refreshed in every other iteration only.
    Carried {
        age: i64,
        is_rescaled: bool,
        is_stale: bool,
    },
}

impl Route {
    /// Returns whether the element is named in an assignment to a scalar, and not in the root.
    pub fn assigns_scalar(self) -> bool {
        matches!(self, Self::Temporary | Self::AssociatedExpression | Self::Carried { .. })
    }
}

/// The part of a subscript that has a name.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Name {
    Index,
    AssociatedIndex,
    Offset,
}

/// A term of the sum.
#[derive(Clone, Default)]
pub struct Read {
    /// A position in [`ARRAYS`].
    pub array: usize,
    pub offsets: Indices,
    pub route: Route,
    pub names: [Option<Name>; 3],
    /// A slip that is added to the offsets. Clamps, wrap tests and priming reads remain as they were.
    pub error: Indices,
    /// A slip that exchanges the first two subscripts.
    pub is_transposed: bool,
    /// A slip that exchanges MIN and MAX, or negates the test of a wrapped index.
    pub is_inverted: bool,
}

/// A subroutine that computes `d`, or the scalar `total`.
#[derive(Clone)]
pub struct Kernel {
    /// One for each dimension, with the innermost loop first.
    pub axes: Vec<Axis>,
    pub root: Root,
    pub reads: Vec<Read>,
}

impl Kernel {
    /// Returns the subscript of the left side at a probe, and the index from which a specification counts offsets.
    pub fn left_and_origin(&self, probe: usize, dimension: usize) -> (i64, i64) {
        let (index, point) = (PROBES[probe][dimension], PROBES[0][dimension]);
        match self.axes[dimension] {
            Axis::Point => (point, point),
            Axis::FirstRow => (1, 1),
            Axis::LastRow => (EXTENT, EXTENT),
            Axis::Ghost => (1, EXTENT),
            Axis::Cells => (index, EXTENT + 1 - index),
            Axis::Cell => (point, EXTENT + 1 - point),
            Axis::Coarse => (index / 2, index / 2 * 2),
            Axis::ShiftedSection => (index - 4, index + 1),
            _ => (index, index),
        }
    }

    /// Returns whether a carried value has an unknown age, so that no exact specification exists.
    pub fn is_stale(&self) -> bool {
        self.reads.iter().any(|read| matches!(read.route, Route::Carried { is_stale: true, .. }))
    }

    /// Returns whether every array is entitled to a specification. One whose reads depend on the build is not, and nor
    /// is one that only a pointwise statement on a shared line reads.
    pub fn is_known(&self) -> bool {
        let is_pointwise = |read: &Read| read.array != 0 && read.offsets == [0; 3];
        let is_specified =
            |read: &Read| read.route != Route::Sentinel && !(self.root == Root::SharedLine && is_pointwise(read));
        !self.is_stale() && self.reads.iter().all(is_specified) && !self.has_open_row()
    }

    /// Returns whether the number of a row may be left unspecified. In `d(1) = f(3)`, it is not an offset.
    pub fn has_open_row(&self) -> bool {
        let has_several = |dimension: usize, read: &Read| {
            let mut others = self.reads.iter().filter(|other| other.array == read.array);
            self.root != Root::SharedLine && others.any(|other| other.offsets[dimension] != read.offsets[dimension])
        };
        let mut rows = (0..self.axes.len()).filter(|&dimension| self.axes[dimension] == Axis::FirstRow);
        rows.any(|dimension| !self.reads.iter().all(|read| has_several(dimension, read)))
    }

    /// Returns whether the idioms combine to a valid program that is entitled to a complete specification.
    pub fn is_valid(&self) -> bool {
        let has_neighbour = self.reads.iter().any(|read| {
            // A condition or a call is annotated only for the neighbours that it names.
            read.array == 0
                && (read.route == Route::Direct || !self.is_access())
                && self.axes.iter().zip(read.offsets).any(|(&axis, by)| axis != Axis::Unknown && by != 0)
        });
        // An `access` of the list would describe the action of the IF, and not its condition.
        let is_ambiguous = self.root == Root::IfStatement
            && [Axis::Halo, Axis::InlineList].iter().all(|axis| self.axes.contains(axis));
        has_neighbour
            && !is_ambiguous
            && self.axes.iter().all(|&axis| self.suits_root(axis))
            && (self.root != Root::Where || self.has_section())
            && self.reads.iter().all(|read| self.has_valid_route(read) && self.has_origins(read.array))
    }

    fn has_section(&self) -> bool {
        self.axes.iter().any(|axis| axis.is_section())
    }

    fn is_access(&self) -> bool {
        !matches!(self.root, Root::Assignment | Root::Associated | Root::SharedLine)
    }

    fn suits_root(&self, axis: Axis) -> bool {
        match self.root {
            Root::Assignment | Root::Associated => true,
            Root::SharedLine => !self.has_shared_origin(axis),
            Root::Scalar => matches!(axis, Axis::Point | Axis::Cell),
            Root::Where => axis.is_section() || axis == Axis::Loop,
            Root::IfStatement | Root::IfConstruct | Root::Call => {
                !(axis.is_section() || axis.is_row() || axis == Axis::Shifted)
            }
        }
    }

    /// Returns whether only a difference between the reads of an array shows that their subscripts are offsets.
    fn has_shared_origin(&self, axis: Axis) -> bool {
        match axis {
            Axis::Cells | Axis::Cell | Axis::Coarse | Axis::ShiftedSection => true,
            Axis::Halo | Axis::List | Axis::InlineList | Axis::AssociatedList => self.is_access(),
            // Outside a point procedure, a dummy argument may be a component number.
            Axis::Point => self.axes.iter().any(|&other| other != Axis::Point),
            _ => false,
        }
    }

    /// Returns whether the reads of an array are distinct, and determine an origin in each dimension.
    fn has_origins(&self, array: usize) -> bool {
        let offsets: Vec<Indices> =
            self.reads.iter().filter(|read| read.array == array).map(|read| read.offsets).collect();
        let varies = |dimension: usize| offsets.iter().any(|other| other[dimension] != offsets[0][dimension]);
        BTreeSet::from_iter(&offsets).len() == offsets.len()
            && (offsets.len() > 1 || !self.is_access())
            && self.axes.iter().enumerate().all(|(dimension, &axis)| varies(dimension) || !self.has_shared_origin(axis))
    }

    fn has_valid_route(&self, read: &Read) -> bool {
        match read.route {
            Route::Direct | Route::Associated | Route::Sentinel => true,
            Route::Temporary | Route::AssociatedExpression => !self.has_section(),
            Route::Window => !self.has_section() && matches!(self.axes[0], Axis::Loop | Axis::Point),
            Route::Carried { .. } => {
                matches!(self.axes[0], Axis::Loop | Axis::Reversed | Axis::Shifted)
                    && !(self.is_access() || self.has_section())
                    && !self.axes.iter().any(|axis| axis.has_boundary_value())
                    && read.names == [None; 3]
            }
        }
    }
}
