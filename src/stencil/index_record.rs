//! Indices and index ranges as JSON records.

use camfort_math::region::{Component, DecodedIndex, Direction, Interval, IntervalScheme, UNKNOWN_FIXED};
use serde::Serialize;

use super::computations::{ConstantNames, Offsets};

/// A subscript relative to the left side. It is an offset from the expected variable, from another variable of the left
/// side, or from a variable that is not on the left side. It may also be a fixed index, or `null` for any index.
#[derive(Clone, PartialEq, Eq, Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum IndexRecord {
    /// An offset from the variable that is expected there.
    Offset(i64),
    /// An offset from the variable in another dimension of the left side, counted from 1.
    Along { offset: i64, along: usize },
    /// An offset from a variable that is not on the left side.
    Free { offset: i64, free: bool },
    /// A fixed index: a number, the name of a constant, or `null` if it is unknown.
    Fixed { fixed: FixedRecord },
    /// Any index.
    Any(()),
}

/// A fixed index: its value, the name of a constant, or `null` if it is unknown.
#[derive(Clone, PartialEq, Eq, Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum FixedRecord {
    /// The index's value.
    Value(i64),
    /// The name of a constant.
    Name(String),
    /// An unknown index.
    Some(()),
}

/// A range in one dimension of a region: `[lowest, highest, contains zero]` of offsets from the variable that is
/// expected there; the same from another variable; a fixed index; or `null`, every index.
#[derive(Clone, PartialEq, Eq, Serialize, Debug)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub(super) enum RangeRecord {
    /// Offsets from the variable that is expected there.
    Offsets(i64, i64, bool),
    /// Offsets from the variable in another dimension of the left side, counted from 1.
    Along { offsets: (i64, i64, bool), along: usize },
    /// Offsets from a variable that is not on the left side.
    Free { offsets: (i64, i64, bool), free: bool },
    /// A fixed index.
    Fixed { fixed: FixedRecord },
    /// Every index.
    Every(()),
}

/// Converts the indices of a read to JSON records, one per dimension.
pub(super) fn index_records(offsets: &Offsets, names: &ConstantNames) -> Vec<IndexRecord> {
    offsets.iter().enumerate().map(|(dimension, &code)| index_record(dimension, code, names)).collect()
}

/// Decodes an index to its JSON record. `dimension` counts from 0.
fn index_record(dimension: usize, code: Option<i64>, names: &ConstantNames) -> IndexRecord {
    let Some(code) = code else { return IndexRecord::Any(()) };
    match DecodedIndex::decode(code) {
        DecodedIndex::Offset(Direction::Usual, offset) => IndexRecord::Offset(offset),
        DecodedIndex::Offset(Direction::Along(target_dimension), offset) => {
            IndexRecord::Along { offset, along: target_dimension }
        }
        DecodedIndex::Offset(Direction::Free, offset) => IndexRecord::Free { offset, free: true },
        _ => IndexRecord::Fixed { fixed: fixed_record(dimension, code, names) },
    }
}

fn fixed_record(dimension: usize, code: i64, names: &ConstantNames) -> FixedRecord {
    match (names.get(&(dimension, code)), DecodedIndex::decode(code)) {
        (Some(name), _) => FixedRecord::Name(name.to_string()),
        (None, DecodedIndex::Fixed(value)) => FixedRecord::Value(value),
        (None, _) => FixedRecord::Some(()),
    }
}

/// Converts a product of intervals to JSON records, one per dimension.
pub(super) fn range_records(scheme: &IntervalScheme, names: &ConstantNames) -> Vec<RangeRecord> {
    let record = |(dimension, component): (usize, &Component<Interval>)| match component {
        Component::Unconstrained => RangeRecord::Every(()),
        Component::Within(interval) => range_record(dimension, interval, names),
    };
    scheme.components.iter().enumerate().map(record).collect()
}

fn range_record(dimension: usize, interval: &Interval, names: &ConstantNames) -> RangeRecord {
    let offsets = (interval.lower(), interval.upper(), interval.contains_zero());
    match interval.direction() {
        Some(Direction::Usual) => RangeRecord::Offsets(offsets.0, offsets.1, offsets.2),
        Some(Direction::Along(target_dimension)) => RangeRecord::Along { offsets, along: target_dimension },
        Some(Direction::Free) => RangeRecord::Free { offsets, free: true },
        None => {
            let code = interval.fixed_index().and_then(DecodedIndex::encode).unwrap_or(UNKNOWN_FIXED);
            RangeRecord::Fixed { fixed: fixed_record(dimension, code, names) }
        }
    }
}
