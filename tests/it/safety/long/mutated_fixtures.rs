//! Random changes of the bytes of the Fortran fixtures must not make an analysis fail.

use std::path::{Path, PathBuf};

use camfort_diagnostics::edit;
use camfort_lint_rules::Family;
use camfort_lint_rules::context::FileContext;
use camfort_lint_rules::parallel::Parallel;
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_source::FormChoice;
use camfort_stencil::{Check, CheckOptions, Infer, InferOptions};
use proptest::prelude::*;

use crate::common::fixtures::fixture;
use crate::common::timeout::time_limit;

/// The bytes of all Fortran fixtures.
fn seeds() -> Vec<Vec<u8>> {
    let entries = walkdir::WalkDir::new(fixture("")).sort_by_file_name().into_iter().filter_map(Result::ok);
    let is_fortran = |path: &PathBuf| {
        let extension = path.extension().unwrap_or_default();
        ["f", "f90"].iter().any(|candidate| extension.eq_ignore_ascii_case(candidate))
    };
    entries.map(walkdir::DirEntry::into_path).filter(is_fortran).map(|path| std::fs::read(path).unwrap()).collect()
}

/// A mutation: a position, the number of bytes to delete, and the bytes to insert.
type Change = (prop::sample::Index, usize, Vec<u8>);

/// Generates mutated fixtures, and sometimes splices two together.
fn mutated() -> impl Strategy<Value = Vec<u8>> {
    let piece = prop::sample::select(vec![
        "\n",
        "&\n",
        "(",
        ")",
        "'",
        "\"",
        "!",
        ";",
        "=",
        ",",
        "%",
        "::",
        "end",
        "do i = 1, n\n",
        "end do\n",
        "if (x) then\n",
        "end if\n",
        "contains\n",
        "#if 1\n",
        "#else\n",
        "#endif\n",
        "#define a b\n",
        "include 'x'\n",
        "!= stencil ",
        "     1",
        "\nc",
        "i",
        "1",
        "0",
        "-",
        "*",
        "\0",
        "\t",
        "\r",
        "\u{e9}",
        "9999999999999999999",
    ]);
    let inserted = prop_oneof![
        4 => piece.prop_map(|piece| piece.as_bytes().to_vec()),
        1 => prop::collection::vec(any::<u8>(), 0..4),
    ];
    let change = (any::<prop::sample::Index>(), prop_oneof![3 => Just(0usize), 1 => 0..40usize], inserted);
    let seeds = seeds();
    let count = seeds.len();
    let cut = prop::option::of((0..count, any::<prop::sample::Index>()));
    (0..count, cut, prop::collection::vec(change, 0..8)).prop_map(move |(seed, cut, changes)| {
        let mut bytes = seeds[seed].clone();
        if let Some((other_seed, cut_position)) = cut {
            bytes.truncate(cut_position.index(bytes.len() + 1));
            bytes.extend(&seeds[other_seed]);
        }
        changes.iter().for_each(|change| apply(&mut bytes, change));
        bytes
    })
}

fn apply(bytes: &mut Vec<u8>, (position, removed, inserted): &Change) {
    let start = position.index(bytes.len() + 1);
    let end = (start + removed).min(bytes.len());
    bytes.splice(start..end, inserted.iter().copied());
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    /// In both source forms, the analysis must end, every span must be valid, and insertion must be reversible.
    #[test]
    fn mutated_fixtures(bytes in mutated(), preprocessed: bool) {
        let _limit = time_limit();
        for form in [FormChoice::Free, FormChoice::Fixed] {
            let project = Project::load(&[], SourceOptions { form, ..SourceOptions::default() });
            let path = Path::new(if preprocessed { "file.F90" } else { "file.f90" });
            let view = project.view(path, bytes.as_slice());
            let result = analyse::<Infer>(&view, InferOptions::default());
            for computation in &result.inference.computations {
                prop_assert!(view.texts().bytes(computation.span).len() <= bytes.len());
            }
            let edited = edit::apply_insertions(&bytes, &result.insertions);
            let original = edit::without_insertions(&edited, &result.insertions);
            prop_assert_eq!(original.as_deref(), Some(bytes.as_slice()));
            Parallel.check(&FileContext::new(&view));
            analyse::<Check>(&view, CheckOptions::default());
        }
    }
}
