//! Runs inference and checking on arbitrary bytes, in both source forms. The lowest bit of the first byte selects
//! preprocessing. Removing the inserted comments must restore the original.

#![no_main]

use std::path::Path;

use camfort_diagnostics::edit;
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_source::FormChoice;
use camfort_stencil::{Check, CheckOptions, Infer, InferOptions};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    let path = Path::new(if bytes.first().is_some_and(|first| first % 2 == 1) { "x.F90" } else { "x.f90" });
    for form in [FormChoice::Free, FormChoice::Fixed] {
        let project = Project::load(&[], SourceOptions { form, ..SourceOptions::default() });
        let view = project.view(path, bytes);
        let result = analyse::<Infer>(&view, InferOptions::default());
        let edited_text = edit::apply_insertions(bytes, &result.insertions);
        assert!(edit::without_insertions(&edited_text, &result.insertions).as_deref() == Some(bytes));
        analyse::<Check>(&view, CheckOptions::default());
        // Make a specification wrong, to exercise the search for repair hints.
        if edited_text.len() > bytes.len()
            && let Some(position) = edited_text.windows(2).rposition(|pair| pair == b"(i")
        {
            let mutated_text = [&edited_text[..position], b"(j", &edited_text[position + 2..]].concat();
            analyse::<Check>(&project.view(path, mutated_text), CheckOptions::default());
        }
    }
});
