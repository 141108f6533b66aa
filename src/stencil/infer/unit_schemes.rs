//! The schemes of each unit of a file, as `explain` prints them.

use std::fmt::{self, Display, Formatter};
use std::path::PathBuf;

use camfort_diagnostics::render::quotation::{self, printable};
use camfort_diagnostics::{Finding, Location, Scheme};
use camfort_project::workspace::FileView;

use super::InferOutcome;
use crate::rules::LIMITER_FAILS;

/// The stencils that one unit has in one file.
#[derive(Debug, Default)]
pub struct UnitSchemes {
    /// The unit, as `module::procedure`.
    pub name: String,
    path: PathBuf,
    /// The findings on limited schemes that fail a test.
    notes: Vec<Finding>,
    /// Each scheme with its line.
    schemes: Vec<(u32, Scheme)>,
    /// The lines of the stencils that have no operator.
    other_lines: Vec<u32>,
}

/// Returns the units of a file that have a stencil, in source order.
pub fn unit_schemes(view: &FileView<'_>, outcome: InferOutcome) -> Vec<UnitSchemes> {
    let InferOutcome { inference, findings, .. } = outcome;
    let mut schemes = inference.schemes();

    let mut units: Vec<UnitSchemes> = Vec::new();
    for computation in &inference.computations {
        let Location { path, start, .. } = Location::from_span(view.all_texts(), computation.span);
        if !view.reports_on(&path) {
            continue;
        }
        let unit = entry(&mut units, &computation.unit, path);
        let own_schemes = schemes.remove(&computation.id()).unwrap_or_default();
        unit.schemes.extend(own_schemes.into_iter().map(|scheme| (start.line, scheme)));
        if computation.is_unnamed_stencil() && unit.other_lines.last() != Some(&start.line) {
            unit.other_lines.push(start.line);
        }
    }
    for note in findings.into_iter().filter(|finding| finding.rule == &LIMITER_FAILS) {
        if let Some(name) = unit_name(view, &note.location) {
            entry(&mut units, &name, note.location.path.clone()).notes.push(note);
        }
    }
    units.retain(|unit| !(unit.notes.is_empty() && unit.schemes.is_empty() && unit.other_lines.is_empty()));
    units
}

/// Returns the entry of a unit in a file, which is added if it is new.
fn entry<'u>(units: &'u mut Vec<UnitSchemes>, name: &str, path: PathBuf) -> &'u mut UnitSchemes {
    match units.iter().rposition(|unit| unit.name == name && unit.path == path) {
        Some(index) => &mut units[index],
        None => units.push_mut(UnitSchemes { name: name.to_owned(), path, ..UnitSchemes::default() }),
    }
}

/// Returns the name of the unit that has a statement at a location, in any configuration.
fn unit_name(view: &FileView<'_>, location: &Location) -> Option<String> {
    view.configurations().iter().find_map(|view| {
        let tree = view.tree();
        let statement = tree.statements.position(|found| Location::from_span(view.texts(), found.span) == *location)?;
        Some(tree.unit_path(tree.unit_of[statement]?))
    })
}

impl Display for UnitSchemes {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{} in {}", printable(&self.name), quotation::path(&self.path))?;
        for Finding { rule, location, message, .. } in &self.notes {
            writeln!(f, "  line {}: note[{}]: {}", location.start.line, rule.code, printable(message))?;
        }
        for (line, scheme) in &self.schemes {
            writeln!(f, "  line {line}: {}", scheme.summary())?;
            writeln!(f, "      {}", printable(&scheme.specification))?;
        }

        let other_lines = Vec::from_iter(self.other_lines.iter().map(u32::to_string));
        match &other_lines[..] {
            [] => Ok(()),
            [line] => writeln!(f, "  line {line}: a stencil without a known scheme"),
            lines => writeln!(f, "  lines {}: stencils without a known scheme", lines.join(", ")),
        }
    }
}
