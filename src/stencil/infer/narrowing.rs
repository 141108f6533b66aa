//! Restricts an inference to one procedure, a range of lines or one array.

use std::ops::RangeInclusive;

use camfort_project::workspace::FileView;

use super::{Inference, InferredComputation};

/// A filter that restricts inference to one procedure, range of lines or array. The default filter excludes nothing.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct InferenceFilter {
    /// A procedure, by its name or as `module::procedure`, in any letter case.
    pub procedure: Option<String>,
    /// A range of lines in the named file that a computation must overlap.
    pub lines: Option<RangeInclusive<u32>>,
    /// An array, as it is spelt in specifications, in any letter case.
    pub array: Option<String>,
}

impl InferenceFilter {
    /// Removes the computations and specifications that the filter excludes from `inference`.
    pub fn apply(&self, view: &FileView<'_>, inference: &mut Inference) {
        inference.computations.retain(|computation| self.accepts(view, computation));
        if let Some(array) = &self.array {
            for computation in &mut inference.computations {
                computation.remove_specifications(|name| !name.eq_ignore_ascii_case(array));
                computation.unspecified.retain(|unspecified| unspecified.variable.eq_ignore_ascii_case(array));
                computation.omitted.retain(|omitted| omitted.variable.eq_ignore_ascii_case(array));
                computation.boundary_subscripts.retain(|border| border.variable.eq_ignore_ascii_case(array));
            }
            inference.computations.retain(|root| {
                !(root.specifications.is_empty() && root.unspecified.is_empty() && root.omitted.is_empty())
            });
        }
    }

    fn accepts(&self, view: &FileView<'_>, computation: &InferredComputation) -> bool {
        let is_named = |name: &String| {
            let unqualified_name =
                view.tree().unit_of[computation.statement].map_or("", |unit| view.tree().unit_label(unit));
            unqualified_name.eq_ignore_ascii_case(name) || computation.unit.eq_ignore_ascii_case(name)
        };
        let overlaps = |lines: &RangeInclusive<u32>| {
            let (path, start, end) = view.texts().locate(computation.span);
            start.line <= *lines.end() && *lines.start() <= end.line && view.is_named_text(path)
        };
        self.procedure.as_ref().is_none_or(is_named) && self.lines.as_ref().is_none_or(overlaps)
    }
}
