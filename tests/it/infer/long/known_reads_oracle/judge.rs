//! Compares inferred specifications with the known reads, point by point.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use camfort_diagnostics::Rule;
use camfort_math::region::{Component, DecodedIndex, Direction};
use camfort_project::analysis::{Analysis, Context, analyse};
use camfort_project::workspace::{FileView, Project, SourceOptions, SummaryLookup};
use camfort_semantics::flow::{assignment_of, is_statement_function};
use camfort_stencil::computations::FileReadSummaries;
use camfort_stencil::infer::{Approximation, ComputationKind, Inference, InferredSpecification};
use camfort_stencil::{AnalysisDepth, StencilOptions, Stencils, rules, summarise};
use camfort_syntax::StatementId;
use tempfile::TempDir;

use super::kernel::{Index, Kernel, Read};

/// The index of a read in each dimension, in the terms of specifications. `None` means any index.
type Told = Vec<Option<DecodedIndex>>;

/// Converts the reads of an array directly from the definitions, independently of the analysis.
fn told(kernel: &Kernel, reads: &[Read]) -> Vec<Told> {
    let is_on_left =
        |index: &Index| matches!(index, Index::Relative(variable, _) if kernel.left.contains_key(variable));
    let rank = reads[0].len();
    let mut relative: Vec<usize> = kernel.left_dimensions.values().copied().collect();
    relative.sort_unstable();
    let relative_dimensions: Vec<usize> =
        (0..rank).filter(|&dimension| reads.iter().any(|read| is_on_left(&read[dimension]))).collect();
    // The variables that the left side lacks count as its further dimensions, if a lone neighbour has two of them.
    let free_variable = |index: &Index| match *index {
        Index::Relative(variable, _) if !is_on_left(index) => Some(variable),
        Index::Relative(..) | Index::Absolute(_) | Index::Range(_) => None,
    };
    let further = BTreeSet::from_iter(kernel.arrays.values().flatten().flatten().filter_map(free_variable));
    let is_shifted = |index: &Index| matches!(*index, Index::Relative(variable, offset) if offset != kernel.left.get(&variable).copied().unwrap_or(0));
    let has_frame =
        matches!(reads, [read] if read.iter().filter_map(free_variable).count() > 1 && read.iter().any(is_shifted));
    let direction = |dimension: usize, variable: usize| match kernel.left_dimensions.get(&variable) {
        _ if kernel.kind == ComputationKind::Access => Direction::Usual,
        None if has_frame => Direction::Along(kernel.left_rank + further.range(..=variable).count()),
        None => Direction::Free,
        Some(left_dimension) => match relative_dimensions
            .iter()
            .position(|&other_dimension| other_dimension == dimension)
            .and_then(|position| relative.get(position))
        {
            Some(usual_dimension) if usual_dimension == left_dimension => Direction::Usual,
            _ => Direction::Along(*left_dimension),
        },
    };
    let all_fixed = |dimension: usize| reads.iter().all(|read| matches!(read[dimension], Index::Absolute(_)));
    let decode = |(dimension, index): (usize, &Index)| match *index {
        Index::Range(_) => None,
        Index::Absolute(_) if all_fixed(dimension) => None,
        Index::Absolute(value) => Some(DecodedIndex::Fixed(value)),
        Index::Relative(variable, offset) => {
            let origin = kernel.left.get(&variable).copied().unwrap_or(0);
            Some(DecodedIndex::Offset(direction(dimension, variable), offset - origin))
        }
    };
    reads.iter().map(|read| read.iter().enumerate().map(decode).collect()).collect()
}

/// Returns the indices of a dimension at which sets of these reads can differ: the reads and their neighbours.
fn places(reads: &[Told], dimension: usize) -> Vec<i64> {
    let read: BTreeSet<DecodedIndex> = reads.iter().filter_map(|read| read[dimension]).collect();
    let neighbours = |index: &DecodedIndex| match *index {
        DecodedIndex::Offset(_, offset) => {
            [Direction::Usual, Direction::Free, Direction::Along(1), Direction::Along(2)]
                .into_iter()
                .flat_map(|direction| (-1..=1).map(move |step| DecodedIndex::Offset(direction, offset + step)))
                .collect::<Vec<DecodedIndex>>()
        }
        DecodedIndex::Fixed(value) => (-1..=1).map(|step| DecodedIndex::Fixed(value + step)).collect(),
        other_index => vec![other_index],
    };
    let origin = [DecodedIndex::Offset(Direction::Usual, 0), DecodedIndex::Fixed(1)];
    let indices: BTreeSet<DecodedIndex> = read.iter().flat_map(neighbours).chain(origin).collect();
    indices.into_iter().filter_map(DecodedIndex::encode).collect()
}

/// All points of a product.
fn product(dimensions: impl Iterator<Item = Vec<i64>>) -> Vec<Vec<i64>> {
    dimensions.fold(vec![Vec::new()], |shorter, codes| {
        let extended = |point: &Vec<i64>| {
            codes.iter().map(|&code| point.iter().copied().chain([code]).collect::<Vec<i64>>()).collect::<Vec<_>>()
        };
        shorter.iter().flat_map(extended).collect()
    })
}

/// Returns a project with the kernel's other files.
fn project_of(other_files: &[String]) -> (Project, Option<TempDir>) {
    if other_files.is_empty() {
        return (Project::load(&[], SourceOptions::default()), None);
    }
    let directory = tempfile::tempdir().expect("a directory for some files");
    let paths: Vec<PathBuf> =
        (0..other_files.len()).map(|number| directory.path().join(format!("other{number}.f90"))).collect();
    for (path, text) in paths.iter().zip(other_files) {
        std::fs::write(path, text).expect("a file can be written");
    }
    (Project::load(&paths, SourceOptions::default()), Some(directory))
}

/// Infers the specifications of all reads that flow to each statement, before `infer` chooses those that it writes.
struct AllSpecifications(Stencils);

impl Analysis for AllSpecifications {
    const NAME: &'static str = "infer";
    const RULES: &'static [&'static Rule] = rules::ALL;
    type Options = StencilOptions;
    type Summary = FileReadSummaries;
    type Outcome = Inference;

    fn new(options: StencilOptions) -> Self {
        AllSpecifications(Stencils::new(options))
    }

    fn summarise(&self, view: &FileView<'_>, summaries: &SummaryLookup<'_, FileReadSummaries>) -> FileReadSummaries {
        summarise(view, summaries)
    }

    fn analyse(&self, view: &FileView<'_>, context: &Context<'_, FileReadSummaries>) -> Inference {
        self.0.analyse_file(view, context, AnalysisDepth::Inference).inference
    }
}

/// Checks that the specifications inferred for a kernel match its reads.
pub fn judge(kernel: &Kernel, source: &str, name: &str) {
    let (project, _directory) = project_of(&kernel.others);
    let source = &*[&[source.to_string()], kernel.others.as_slice()].concat().join("! in another file:\n");
    let kernel_source = source.split("! in another file:\n").next().unwrap_or(source);
    let view = project.view(Path::new(name), kernel_source.as_bytes());
    assert!(view.outline().unparsed_statements.is_empty(), "{:?}\n{source}", view.outline().unparsed_statements);
    // Only these specifications count reads.
    let inference = analyse::<AllSpecifications>(&view, StencilOptions { regions: true, ..StencilOptions::default() });
    let mut specifications_by_array: BTreeMap<String, Vec<&InferredSpecification>> = BTreeMap::new();
    let defines_function = |id: StatementId| {
        let assignment = assignment_of(&view.tree().statements[id].kind);
        assignment.is_some_and(|(target, ..)| is_statement_function(view.names(), id, target))
    };
    // The functions and the masks of a kernel have specifications of their own.
    let roots = inference
        .computations
        .iter()
        .filter(|root| root.is_root && root.is_assignment && root.unit.eq_ignore_ascii_case("kernel"))
        .filter(|root| !defines_function(root.statement));
    for specification in roots.flat_map(|root| &root.specifications) {
        for variable in &specification.variables {
            specifications_by_array.entry(variable.to_lowercase()).or_default().push(specification);
        }
    }
    for (array, reads) in &kernel.arrays {
        let decoded_reads = told(kernel, reads);
        let points = product((0..reads[0].len()).map(|dimension| places(&decoded_reads, dimension)));
        let is_read = |point: &Vec<i64>| {
            let matches_index =
                |(index, code): (&Option<DecodedIndex>, &i64)| index.is_none_or(|index| index.encode() == Some(*code));
            decoded_reads.iter().any(|read| read.iter().zip(point).all(matches_index))
        };
        let specifications = specifications_by_array.remove(array).unwrap_or_default();
        let region_of = |specification: &InferredSpecification| {
            let other_region = specification.other_regions.iter().find(|(name, _)| name.eq_ignore_ascii_case(array));
            other_region.map_or(&specification.region, |(_, region)| region).clone()
        };
        if kernel.silent.contains(array) {
            for specification in specifications {
                let text = specification.text();
                let region = region_of(specification);
                let is_open =
                    region.schemes().iter().any(|scheme| scheme.components.contains(&Component::Unconstrained));
                assert!(is_open || text.contains("free"), "a dimension of {array} is unknown:\n{source}\n{text}");
            }
            continue;
        }
        if decoded_reads.iter().any(|read| read.iter().all(Option::is_none)) {
            assert!(specifications.is_empty(), "nothing to say of {array}:\n{source}");
            continue;
        }
        assert!(!specifications.is_empty(), "no specification of {array}:\n{source}\n{inference:?}");
        let is_read_once = reads.iter().collect::<BTreeSet<_>>().len() == reads.len();
        for specification in specifications {
            let context = || format!("{array} in\n{source}\n{}", specification.text());
            assert_eq!(specification.kind, kernel.kind, "{}", context());
            assert_eq!(specification.read_once, is_read_once, "{}", context());
            assert_eq!(specification.approximation, Approximation::Exact, "{}", context());
            let region = region_of(specification).to_index();
            let counterexample = points.iter().find(|point| region.contains(point) != is_read(point));
            assert_eq!(counterexample, None, "{}", context());
        }
    }
    assert!(specifications_by_array.is_empty(), "{specifications_by_array:?} are not read:\n{source}");
}
