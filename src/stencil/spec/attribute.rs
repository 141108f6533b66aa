//! The region constants of the specification language, such as `forward`, and their attributes, such as `depth`.

use std::collections::BTreeSet;

use camfort_math::region::{DecodedIndex, Direction, Interval};

use self::RegionAttribute::{Along, At, By, Depth, Dim, Free, Nonpointed};
use super::tree::{RegionConstant, SpelledName};

/// The keyword, attributes and meaning of one region constant, such as `forward`.
pub(super) struct ConstantForm {
    /// The keyword of the constant, such as `forward`.
    pub keyword: &'static str,
    pub required: &'static [RegionAttribute],
    pub optional: &'static [RegionAttribute],
    /// Returns the interval that the constant denotes for the given attributes, relative to the default loop variable.
    /// A fixed index that is a named Fortran constant is handled separately.
    pub interval: fn(&Attributes) -> Option<Interval>,
}

/// An attribute of a region constant. The variants are in printing order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum RegionAttribute {
    /// `along`: the dimension of the assignment's left side whose loop variable the array dimension uses.
    Along,
    /// `at`: the value of a fixed index.
    At,
    /// `by`: the first offset of a shifted interval.
    By,
    /// `depth`: the length of the interval.
    Depth,
    /// `dim`: the array dimension that the region constant constrains.
    Dim,
    /// `free`: the loop variable of the array dimension does not appear on the assignment's left side.
    Free,
    /// `nonpointed`: offset 0 is excluded.
    Nonpointed,
}

/// All region constants.
pub(super) const CONSTANT_FORMS: [ConstantForm; 6] = [
    ConstantForm {
        keyword: "pointed",
        required: &[Dim],
        optional: &[Along, Free],
        interval: |_| Some(Interval::ORIGIN),
    },
    ConstantForm {
        keyword: "forward",
        required: &[Depth, Dim],
        optional: &[Along, Free, Nonpointed],
        interval: |attributes| Interval::new(0, attributes.depth?, !attributes.is_nonpointed),
    },
    ConstantForm {
        keyword: "backward",
        required: &[Depth, Dim],
        optional: &[Along, Free, Nonpointed],
        interval: |attributes| Interval::new(-attributes.depth?, 0, !attributes.is_nonpointed),
    },
    ConstantForm {
        keyword: "centered",
        required: &[Depth, Dim],
        optional: &[Along, Free, Nonpointed],
        interval: |attributes| Interval::new(-attributes.depth?, attributes.depth?, !attributes.is_nonpointed),
    },
    ConstantForm {
        keyword: "shifted",
        required: &[By, Dim],
        optional: &[Along, Depth, Free],
        interval: |attributes| Interval::shifted(attributes.by?, attributes.depth.unwrap_or(0)),
    },
    ConstantForm {
        keyword: "fixed",
        required: &[Dim],
        optional: &[At],
        interval: |attributes| {
            Some(Interval::from_index(attributes.index.map_or(DecodedIndex::UnknownFixed, DecodedIndex::Fixed)))
        },
    },
];

/// The attributes of a region constant that have been parsed so far.
#[derive(Default)]
pub(super) struct Attributes {
    pub present: BTreeSet<RegionAttribute>,
    /// The value of `dim`, and the offset of that number in the specification's text.
    pub dimension: Option<(usize, usize)>,
    /// The loop variable that the offsets are relative to, as set by `along` or `free`.
    pub direction: Direction,
    /// The value of `depth`.
    pub depth: Option<i64>,
    /// The value of `by`, not 0.
    pub by: Option<i64>,
    /// The value of `at`.
    pub index: Option<i64>,
    /// The value of `at`, if it is a named constant and not a number.
    pub index_name: Option<SpelledName>,
    /// Whether `nonpointed` is present.
    pub is_nonpointed: bool,
}

impl RegionAttribute {
    /// Returns the attribute that `keyword` names, or `None` if there is no such attribute.
    pub(super) fn from_word(keyword: &[u8]) -> Option<Self> {
        Some(match keyword.to_ascii_lowercase().as_slice() {
            b"along" => Along,
            b"at" => At,
            b"by" => By,
            b"depth" => Depth,
            b"dim" => Dim,
            b"free" => Free,
            b"nonpointed" | b"irreflexive" => Nonpointed,
            _ => return None,
        })
    }

    /// Returns the name of the attribute for use in error messages.
    pub(super) fn text(self) -> String {
        let text = match self {
            Along => "'along='",
            At => "'at='",
            By => "'by='",
            Depth => "'depth='",
            Dim => "'dim='",
            Free => "'free'",
            Nonpointed => "'nonpointed'",
        };
        text.to_owned()
    }

    /// Returns whether the attribute refers to the assignment's left side, so that only a `stencil` specification can
    /// have it.
    pub(super) fn is_stencil_only(self) -> bool {
        matches!(self, Along | Free)
    }
}

impl Attributes {
    /// Returns the required attributes that are still missing. Beside `along`, the dimension is 1 by default.
    pub(super) fn missing<'f>(&'f self, form: &'f ConstantForm) -> impl Iterator<Item = RegionAttribute> + 'f {
        let is_implied = |attribute| attribute == Dim && self.present.contains(&Along);
        form.required
            .iter()
            .copied()
            .filter(move |&attribute| !self.present.contains(&attribute) && !is_implied(attribute))
    }

    /// Returns the attributes that may still be added, in order. `allows_direction` is whether the attributes that
    /// refer to the left side are allowed.
    pub(super) fn possible(&self, form: &ConstantForm, allows_direction: bool) -> BTreeSet<RegionAttribute> {
        let has_direction = self.present.iter().any(|attribute| attribute.is_stencil_only());
        let absent =
            form.required.iter().chain(form.optional).copied().filter(|attribute| !self.present.contains(attribute));
        let is_allowed =
            |attribute: &RegionAttribute| !attribute.is_stencil_only() || allows_direction && !has_direction;
        absent.filter(is_allowed).collect()
    }

    /// Builds the region constant, or returns `None` if a required attribute is missing.
    pub(super) fn into_constant(self, form: &ConstantForm) -> Option<RegionConstant> {
        let interval = (form.interval)(&self)?.with_direction(self.direction)?;
        let (dimension, offset) = self.dimension?;
        let mut constant = match self.index_name {
            Some(name) => RegionConstant::for_named_index(name, dimension, offset),
            None => RegionConstant::new(interval, dimension, offset),
        }?;
        if self.by.is_some() {
            constant.abbreviate();
        }
        Some(constant)
    }
}
