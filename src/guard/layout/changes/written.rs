//! Decides whether bounds that differ after preprocessing were edited, or were only read in other configurations.

use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::words;
use rustc_hash::FxHashSet;

use crate::snapshot::written::{UnexpandedSource, WrittenBounds};

pub(super) struct SourceVersions<'s> {
    sources: [&'s UnexpandedSource; 2],
    /// The macros with a definition that was edited, or that uses such a macro.
    edited_macros: FxHashSet<&'s str>,
}

impl<'s> SourceVersions<'s> {
    pub(super) fn new(sources @ [old, new]: [&'s UnexpandedSource; 2]) -> Self {
        let mut edited_macros: FxHashSet<&str> =
            old.macros.symmetric_difference(&new.macros).map(|definition| definition.name.as_str()).collect();
        let mut previous_count = 0;
        while edited_macros.len() > previous_count {
            previous_count = edited_macros.len();
            for definition in &new.macros {
                if mentions_any(&definition.text, &edited_macros) {
                    edited_macros.insert(&definition.name);
                }
            }
        }
        SourceVersions { sources, edited_macros }
    }

    /// Returns whether the old and the new declarations or allocations of an array are the same in every configuration.
    /// Each of them must be written alike in the other version, or be on a line that no configuration reaches there.
    pub(super) fn are_alike(&self, versions: [&[&WrittenBounds]; 2]) -> bool {
        let all = || versions.into_iter().flatten();
        let texts: FxHashSet<&str> = all().map(|bounds| &*bounds.text).collect();
        // If there are several texts, an edit of a condition may select another one.
        let key = |bounds: &WrittenBounds| (bounds.text.clone(), (texts.len() > 1).then_some(bounds.branch));
        let is_in_other_version = |side: Side| {
            let other_keys: FxHashSet<_> = versions[side.other()].iter().copied().map(key).collect();
            let uncompiled_lines = &self.sources[side.other()].uncompiled_lines;
            versions[side]
                .iter()
                .all(|bounds| other_keys.contains(&key(bounds)) || uncompiled_lines.contains(&bounds.line))
        };
        [Old, New].into_iter().all(is_in_other_version)
            && !texts.iter().any(|text| mentions_any(text, &self.edited_macros))
    }
}

/// Returns whether source text, which is not parsed before its macros are expanded, has one of some names.
fn mentions_any(text: &str, names: &FxHashSet<&str>) -> bool {
    words(text.as_bytes()).any(|word| str::from_utf8(word).is_ok_and(|word| names.contains(word)))
}
