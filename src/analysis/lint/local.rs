//! The rule families that need only one file and the declarations that it uses.

use crate::diagnostics::{Allowances, Finding, Levels, Registry, Rule};
use crate::workspace::FileView;

/// A family of file-local rules.
struct LocalFamily {
    rules: &'static [&'static Rule],
    /// Returns all findings in a file. Levels and `allow` comments are applied afterwards.
    findings: fn(&FileView<'_>) -> Vec<Finding>,
}

/// The file-local families. If two of them object to one token with the same certainty, the earlier one is reported.
const FAMILIES: &[LocalFamily] = &[];

/// Returns the findings of the file-local rules that are neither turned off nor allowed by a comment, in source order.
/// Comments that allow one of these rules needlessly are reported too.
pub fn findings(view: &FileView<'_>, registry: Registry, levels: &Levels) -> Vec<Finding> {
    let families: Vec<&LocalFamily> =
        FAMILIES.iter().filter(|family| levels.is_any_on(family.rules, view.path())).collect();
    if families.is_empty() {
        return Vec::new();
    }
    let findings = families.iter().flat_map(|family| (family.findings)(view)).collect();
    let is_judged = |rule: &Rule| families.iter().any(|family| family.rules.contains(&rule));
    Allowances::unsuppressed(&view.tree().source, registry, levels, findings, is_judged)
}
