//! The survey's counts for a file, a package or several packages. Counts can be added in any order and grouping with
//! the same result.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::FileSurvey;
use super::class::Category;
use super::outcome::{SpecificationClass, SpecificationOutcome};
use super::size::Sizes;

/// The number of occurrences of each key. Keys that never occur are absent.
pub type Histogram<K> = BTreeMap<K, u64>;

/// The survey counts for a set of files.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Counts {
    /// The sizes of the files, and how much of them was parsed.
    #[serde(flatten)]
    pub sizes: Sizes,
    /// The number of assignments whose values depend on array reads.
    pub assignments: u64,
    /// The number of array computations in each category.
    #[serde(with = "pairs")]
    pub categories: Histogram<Category>,
    /// The number of array computations by the kind of specification inferred, or the reason why there is none.
    #[serde(with = "pairs")]
    pub outcomes: Histogram<SpecificationOutcome>,
    /// A histogram of array computations by the array's number of dimensions.
    #[serde(with = "pairs")]
    pub dimensionality: Histogram<u32>,
    /// A histogram of array computations by the number of references to the array.
    #[serde(with = "pairs")]
    pub subscripts: Histogram<u32>,
    /// The number of array computations with each stencil, keyed by the stencil's list of offsets, such as
    /// `(-1) (0) (1)`.
    #[serde(with = "pairs")]
    pub shapes: Histogram<String>,
    /// The number of array computations with each kind of operator and order of accuracy.
    #[serde(with = "pairs")]
    pub operators: Histogram<(String, u32)>,
    /// The number of inferred specifications in each class.
    #[serde(with = "pairs")]
    pub specifications: Histogram<SpecificationClass>,
    /// A histogram of assignments by the number of arrays that they read.
    #[serde(with = "pairs")]
    pub arrays: Histogram<u32>,
    /// A histogram of assignments by the number of other assignments whose values flow into them.
    #[serde(with = "pairs")]
    pub flow_lengths: Histogram<u32>,
}

impl Counts {
    pub fn from_file(file: &FileSurvey) -> Self {
        let mut counts = Counts { sizes: file.sizes, assignments: file.assignments.len() as u64, ..Counts::default() };
        for assignment in &file.assignments {
            increment(&mut counts.arrays, assignment.arrays.len() as u32);
            increment(&mut counts.flow_lengths, assignment.flow_length);
            for row in &assignment.arrays {
                increment(&mut counts.categories, row.category);
                increment(&mut counts.outcomes, row.outcome);
                increment(&mut counts.dimensionality, row.dimensionality);
                increment(&mut counts.subscripts, row.reference_count);
                row.shape.iter().for_each(|shape| increment(&mut counts.shapes, shape.clone()));
                row.operator.iter().for_each(|operator| increment(&mut counts.operators, operator.clone()));
                row.specifications.iter().for_each(|&class| increment(&mut counts.specifications, class));
            }
        }
        counts
    }

    /// Adds the counts of other files.
    pub fn add(&mut self, other: &Counts) {
        self.sizes = self.sizes.plus(other.sizes);
        self.assignments = self.assignments.saturating_add(other.assignments);
        add(&mut self.categories, &other.categories);
        add(&mut self.outcomes, &other.outcomes);
        add(&mut self.dimensionality, &other.dimensionality);
        add(&mut self.subscripts, &other.subscripts);
        add(&mut self.shapes, &other.shapes);
        add(&mut self.operators, &other.operators);
        add(&mut self.specifications, &other.specifications);
        add(&mut self.arrays, &other.arrays);
        add(&mut self.flow_lengths, &other.flow_lengths);
    }

    /// Converts each count to a fraction of its histogram's total, so that packages of different sizes have equal
    /// weight.
    fn normalised(&self) -> Self {
        Counts {
            sizes: self.sizes,
            assignments: self.assignments,
            categories: normalised(&self.categories),
            outcomes: normalised(&self.outcomes),
            dimensionality: normalised(&self.dimensionality),
            subscripts: normalised(&self.subscripts),
            shapes: shares(&self.shapes, self.computations()),
            operators: shares(&self.operators, self.computations()),
            specifications: normalised(&self.specifications),
            arrays: normalised(&self.arrays),
            flow_lengths: normalised(&self.flow_lengths),
        }
    }

    pub fn computations(&self) -> u64 {
        self.categories.values().sum()
    }
}

fn increment<K: Ord>(histogram: &mut Histogram<K>, key: K) {
    *histogram.entry(key).or_default() += 1;
}

/// The total of a normalised histogram: the fixed-point number that represents 100 %.
const NORMALISED_TOTAL: u64 = 1_000_000_000_000;

/// Scales the counts of a histogram so that they add up to `NORMALISED_TOTAL`.
fn normalised<K: Ord + Clone>(histogram: &Histogram<K>) -> Histogram<K> {
    shares(histogram, histogram.values().sum())
}

/// Converts counts to fractions of `total`, in units of `1 / NORMALISED_TOTAL`. Running sums are rounded instead of
/// single counts, so that the fractions add up exactly.
fn shares<K: Ord + Clone>(histogram: &Histogram<K>, total: u64) -> Histogram<K> {
    let share =
        |count: u64| (u128::from(count) * u128::from(NORMALISED_TOTAL)).checked_div(u128::from(total)).unwrap_or(0);
    let mut sum = 0;
    let mut next = |count: u64| {
        let previous_share = share(sum);
        sum += count;
        (share(sum) - previous_share) as u64
    };
    histogram.iter().map(|(key, &count)| (key.clone(), next(count))).collect()
}

fn add<K: Ord + Clone>(sum: &mut Histogram<K>, addend: &Histogram<K>) {
    for (key, count) in addend {
        let total = sum.entry(key.clone()).or_default();
        *total = total.saturating_add(*count);
    }
}

/// The results of a survey: the counts of each package, keyed by package name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Study {
    pub packages: BTreeMap<String, Counts>,
}

impl Study {
    pub fn add(&mut self, package: &str, counts: &Counts) {
        self.packages.entry(package.to_owned()).or_default().add(counts);
    }

    /// Returns the counts of all packages together.
    pub fn total(&self) -> Counts {
        let mut total = Counts::default();
        self.packages.values().for_each(|counts| total.add(counts));
        total
    }

    /// Returns the mean of all packages with equal weights, so that each percentage is the mean of the packages'
    /// percentages. Empty packages are excluded.
    pub fn mean(&self) -> Counts {
        let mut mean = Counts::default();
        self.packages.values().for_each(|counts| mean.add(&counts.normalised()));
        mean
    }
}

/// Serialises histograms as lists of pairs, because JSON keys must be strings.
mod pairs {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::Histogram;

    pub(super) fn serialize<K: Serialize, S: Serializer>(
        histogram: &Histogram<K>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(histogram)
    }

    pub(super) fn deserialize<'de, K, D>(deserializer: D) -> Result<Histogram<K>, D::Error>
    where
        K: Deserialize<'de> + Ord,
        D: Deserializer<'de>,
    {
        let mut histogram = Histogram::new();
        for (key, count) in Vec::<(K, u64)>::deserialize(deserializer)? {
            if histogram.insert(key, count).is_some() {
                return Err(D::Error::custom("a table of counts has a duplicate key"));
            }
        }
        Ok(histogram)
    }
}
