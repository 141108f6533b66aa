//! The workflow of a new layout, on the program in `tests/fixtures/guard/relayout`. Only the bounds of one array are
//! edited. `guard --fix-code` must then finish the change, and gfortran must give the old output.

use crate::common::fixtures::{fixture, read_files};
use crate::common::guarded::{checked_output, guard};
use crate::common::{Folder, sample_size};

/// Each array, with the two dimensions of its declaration or allocation.
const ARRAYS: [(&str, [&str; 2]); 10] = [
    ("level", ["0:nx+1", "0:ny+1"]),
    ("depth", ["nx", "ny"]),
    ("salt", ["nx", "ny"]),
    ("weights", ["3", "2"]),
    ("from", ["0:n+1", "0:m+1"]),
    ("ground", ["n", "m"]),
    ("flux", ["0:n", "m"]),
    ("shares", ["3", "2"]),
    ("series", ["2", "3"]),
    ("total", ["6", "4"]),
];

/// Returns the bounds of a dimension after its ends have moved.
fn moved(bounds: &str, [below, above]: [i64; 2]) -> String {
    let (lower, upper) = bounds.split_once(':').unwrap_or(("1", bounds));
    format!("{}:{upper}{above:+}", lower.parse::<i64>().unwrap() + below)
}

#[test]
fn a_new_layout_of_any_array_is_finished_with_the_old_output() {
    let files = read_files(&fixture("guard/relayout"));
    let mut failures = String::new();
    for (array, [first, second]) in ARRAYS.into_iter().take(sample_size(1, ARRAYS.len())) {
        let layouts = [
            format!("{second},{first}"),
            format!("{first},{}", moved(second, [-1, -1])),
            format!("{},{second}", moved(first, [-1, 1])),
            format!("1,{first},{second}"),
        ];
        for layout in layouts {
            let deferred_shape = vec![":"; layout.split(',').count()].join(",");
            let edited = |text: &str| {
                let text = text.replacen(&format!("{array}({first},{second})"), &format!("{array}({layout})"), 1);
                text.replace(&format!(":: {array}(:,:)"), &format!(":: {array}({deferred_shape})"))
            };
            let versions = files.iter().flat_map(|(name, text)| {
                [(format!("old/{name}"), text.clone()), (format!("new/{name}"), edited(text))]
            });
            let versions = Vec::from_iter(versions.chain([("new/camfort.toml".to_owned(), String::new())]));
            let folder = Folder::with(&Vec::from_iter(versions.iter().map(|(name, text)| (&**name, &**text))));

            let repair = guard(&folder, &["--fix", "--fix-code", "--format", "concise"]);
            assert!(repair.output.contains(" G001 "), "{array}({layout}) was not edited");
            let [old, new] = ["old", "new"].map(|side| checked_output(&folder, side, "[0-9]*"));
            assert!(old.is_some());
            if repair.status != 0 || new != old {
                failures += &format!("{array}({layout}): status {}\n{}\n", repair.status, repair.output);
            }
        }
    }
    assert!(failures.is_empty(), "{failures}");
}
