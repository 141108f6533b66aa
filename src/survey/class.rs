//! The classes into which the survey sorts array computations (paper, section 2.1). `docs/reference/survey.md` defines
//! each class with an example.

use serde::{Deserialize, Serialize};

/// Defines an enum of classes. Each class has a name for reports, data and partial results, and a description.
macro_rules! classes {
    ($(#[$about:meta])* $name:ident { $($variant:ident = $text:literal: $phrase:literal,)+ }) => {
        $(#[$about])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
        pub enum $name {
            $(
                #[doc = $phrase]
                #[serde(rename = $text)]
                $variant,
            )+
        }

        impl $name {
            /// Every class, in the order in which tables list them.
            pub const ALL: &'static [$name] = &[$($name::$variant),+];

            /// Returns the name that reports and machine-readable output use.
            pub fn name(self) -> &'static str {
                match self {
                    $($name::$variant => $text,)+
                }
            }

            /// Returns the human-readable description.
            pub fn phrase(self) -> &'static str {
                match self {
                    $($name::$variant => $phrase,)+
                }
            }
        }
    };
}

classes! {
    /// The class of an assignment's left side, by the forms of its subscripts.
    LeftClass {
        Variable = "variable": "a scalar",
        InductionVariables = "induction-variables": "every index is an induction variable: b(i,j)",
        Neighbourhood = "neighbourhood": "every index is i + c, and some c is not 0: b(i,j-1)",
        NeighbourhoodAbsolute = "neighbourhood+absolute": "indices i + c and absolute indices: b(i,1)",
        Affine = "affine": "scaled indices f*i + c, possibly with i + c: b(2*i+1,j)",
        AffineAbsolute = "affine+absolute": "scaled and absolute indices: b(2*i,1)",
        Absolute = "absolute": "absolute indices only: b(1,2)",
        Other = "other": "an index of another form: b(idx(i))",
    }
}

classes! {
    /// The class of an array's reads, by the forms of their subscripts.
    RightClass {
        Neighbourhood = "neighbourhood": "every index is i + c: a(i,j-1)",
        NeighbourhoodAbsolute = "neighbourhood+absolute": "indices i + c and absolute indices: a(i,1)",
        Affine = "affine": "scaled indices f*i + c, possibly with i + c: a(2*i+1,j)",
        AffineAbsolute = "affine+absolute": "scaled and absolute indices: a(2*i,1)",
        Absolute = "absolute": "absolute indices only: a(1,2)",
        Other = "other": "an index of another form: a(idx(i))",
    }
}

classes! {
    /// Whether the elements that are read are contiguous.
    Contiguity {
        Contiguous = "contiguous": "one piece: a(i) + a(i+1)",
        Disjoint = "disjoint": "several pieces: a(i) + a(i+2)",
    }
}

classes! {
    /// The position of the reads relative to the origin (offset 0 in every dimension).
    Position {
        Origin = "origin": "includes the origin: a(i)",
        Straddle = "straddle": "next to the origin: a(i-1) + a(i+1)",
        Away = "away": "away from the origin: a(i+2)",
    }
}

classes! {
    /// Whether a computation reads any array element more than once.
    Reuse {
        Once = "once": "no subscripts are repeated: a(i) + a(i+1)",
        Repeated = "repeated": "some subscripts are repeated: a(i) * a(i)",
    }
}

classes! {
    /// The relation between the induction variables on the left and right sides of an assignment.
    Relation {
        Direct = "direct": "same loop variables in the same dimensions: b(i,j) = a(i,j)",
        Permutation = "permutation": "same loop variables in different dimensions: b(i,j) = a(j,i)",
        LeftSubset = "left-subset": "the left side has fewer loop variables: b(i) = a(i,j)",
        LeftSuperset = "left-superset": "the left side has more loop variables: b(i,j) = a(i)",
        Inconsistent = "inconsistent": "unrelated loop variables: b(i) = a(j)",
    }
}

classes! {
    /// The class of a specification by the region constants that it uses, such as `forward`, ignoring `pointed` (paper,
    /// section 7).
    Action {
        AllPointed = "all-pointed": "pointed only",
        Single = "single-action": "one region other than pointed, such as forward",
        MultiProduct = "multi-action, only *": "several regions, joined by * only",
        MultiSum = "multi-action, only +": "several regions, joined by + only",
        MultiBoth = "multi-action, * and +": "several regions, joined by * and +",
    }
}

classes! {
    /// Whether a specification is exact, an upper bound or a lower bound (paper, section 4.3).
    Bound {
        Exact = "exact": "the specification describes exactly the reads",
        AtMost = "atMost": "the code reads at most the specified elements",
        AtLeast = "atLeast": "the code reads at least the specified elements",
    }
}

impl LeftClass {
    /// Returns whether the left side is an array with subscripts such as `i+1` (neighbourhood indices), which makes the
    /// assignment a stencil.
    pub fn is_neighbourhood(self) -> bool {
        matches!(self, LeftClass::InductionVariables | LeftClass::Neighbourhood | LeftClass::NeighbourhoodAbsolute)
    }
}

impl RightClass {
    /// Returns whether every subscript is an offset such as `i+1` or an absolute index such as `n`, and at least one is
    /// an offset.
    pub fn is_neighbourhood(self) -> bool {
        matches!(self, RightClass::Neighbourhood | RightClass::NeighbourhoodAbsolute)
    }

    /// Returns whether the reads are static: each subscript has a constant offset from an induction variable or from a
    /// multiple of one, as in `2*i+1`.
    pub fn is_static(self) -> bool {
        self.is_neighbourhood() || matches!(self, RightClass::Affine | RightClass::AffineAbsolute)
    }
}

/// The survey's classification of one array in one computation. Every table in section 2 of the paper is computed from
/// the counts of these categories.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct Category {
    /// The class of the left side.
    pub left: LeftClass,
    /// The class of the array's reads.
    pub right: RightClass,
    /// Whether the offsets are contiguous. It is `None` unless all offsets are constant.
    pub contiguity: Option<Contiguity>,
    /// The position of the reads relative to the origin (offset 0 in every dimension). It is `None` unless all offsets
    /// are constant.
    pub position: Option<Position>,
    /// Whether an element is read twice. It is `None` unless all offsets are constant.
    pub reuse: Option<Reuse>,
    /// The relation between the induction variables of the two sides. It is `None` unless all offsets are constant and
    /// the left side has a known form.
    pub relation: Option<Relation>,
    /// Whether the offsets of the reads were adjusted for an offset on the left side. In `b(i+1) = a(i)`, the read has
    /// offset -1.
    pub relativised: bool,
}

impl Category {
    /// Returns the category of reads that are not classified beyond the forms of their subscripts.
    pub(crate) fn new(left: LeftClass, right: RightClass) -> Self {
        Category { left, right, contiguity: None, position: None, reuse: None, relation: None, relativised: false }
    }

    /// Tests the paper's hypothesis 1: the reads are static, meaning that their offsets are constant.
    pub fn is_static(&self) -> bool {
        self.right.is_static()
    }

    /// Tests the paper's hypothesis 2: the offsets are constant and contiguous.
    pub fn is_contiguous(&self) -> bool {
        self.is_static() && self.contiguity == Some(Contiguity::Contiguous)
    }

    /// Tests the paper's hypothesis 3: the offsets are constant and contiguous, and include or adjoin the origin.
    pub fn is_near(&self) -> bool {
        self.is_contiguous() && self.position != Some(Position::Away)
    }

    /// Tests the paper's hypothesis 4: both sides have neighbourhood indices, and their induction variables agree.
    pub fn is_stencil(&self) -> bool {
        let is_consistent = self.relation.is_some_and(|relation| relation != Relation::Inconsistent);
        self.left.is_neighbourhood() && self.right.is_neighbourhood() && is_consistent
    }

    /// Tests the paper's hypothesis 5: the offsets are constant, and no element is read twice.
    pub fn is_read_once(&self) -> bool {
        self.is_static() && self.reuse == Some(Reuse::Once)
    }
}
