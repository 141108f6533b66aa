//! Finds the statements and subscripts that an edit by the author may influence. A fix must leave these alone: a
//! subscript that looks stale may be right, because its index was adapted where it is computed.
//!
//! Entry point: [`Influence::new`].
//!
//! Both versions are divided into *steps*, which form one dependence [`graph`]. A step counts as edited unless the
//! other version has the same text in the same order and in the same constructs. The only differences that are ignored
//! are the bounds of the changed arrays and the subscripts that follow them, so an earlier repair is not an edit.
//!
//! [`crate::layout::edited_values`] compares only the definitions of integers, which suits a verdict on code that is
//! being rewritten by hand. This analysis decides whether text may be changed, so it follows all values and conditions.
//! It reads the recorded files again, and therefore runs only if a fix depends on it.

mod graph;
mod names;
mod steps;

use camfort_diagnostics::Location;
use camfort_project::workspace::program::{SourceFile, Versions};
use camfort_project::workspace::{Driver, Side, digest};
use camfort_semantics::identity::{EntityId, Owner};
use rustc_hash::{FxHashMap, FxHashSet};

use self::graph::{DependenceGraph, Node};
use crate::align::dimensions::LayoutChange;
use crate::compare::ProgramComparison;
use crate::layout::array_report::{ComparedUse, Doubt, UseClass};
use crate::message::{message, quoted};
use crate::record::RecordedVersions;
use crate::snapshot::{ArrayUse, Provenance, UseKind};

/// The text that a fix would change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subject {
    /// Subscripts, which depend on the values at run time.
    Subscripts,
    /// The claims of specifications, which hold for all callers, all input and all contents of the fields.
    Claims,
}

impl Subject {
    /// Returns whether a use of a changed array counts as an edit.
    fn is_edit(self, array_use: &ComparedUse) -> bool {
        match array_use.class {
            UseClass::UnexplainedChange => true,
            UseClass::NotCompared => self == Subject::Claims || array_use.has_stale_subscripts(),
            UseClass::Stale | UseClass::ArgumentMismatch => self == Subject::Claims,
            UseClass::UpToDate => false,
        }
    }
}

/// The parts of the new version that an edit may influence.
pub(crate) struct Influence {
    /// The influenced nodes, each with the location of an edit if that is known.
    edits: FxHashMap<Node, Option<Provenance>>,
    /// The statements and subscripts whose dependences are known. Any edit may influence the others.
    analysed: FxHashSet<Node>,
}

impl Influence {
    /// Follows the edits through the recorded files. If one is unreadable, everything counts as influenced.
    pub(crate) fn new(
        driver: &Driver,
        recordings: &RecordedVersions,
        versions: &Versions,
        comparison: &ProgramComparison,
        subject: Subject,
    ) -> Self {
        let layouts = Layouts::new(comparison, subject);
        let mut graph = DependenceGraph::default();
        let programs = [(&versions.old, &recordings.old_project), (&versions.new, &recordings.project)];
        for (side, (program, project)) in Side::enumerate(programs) {
            let files = Vec::from_iter(program.files.iter().filter(|file| recordings.contains(file)));
            let file_graph = |file: &&SourceFile| {
                let mut graph = DependenceGraph::default();
                let view = recordings.new.counterpart(file, &project.read(&file.path).ok()?);
                for (number, view) in view.all_builds().iter().enumerate() {
                    steps::add_steps(view, side, digest(&(side, &file.name, number)), subject, &layouts, &mut graph);
                }
                Some(graph)
            };
            for part in driver.map(&files, file_graph) {
                let Some(part) = part else {
                    let edits = FxHashMap::from_iter([(Node::AnyText, None)]);
                    return Influence { edits, analysed: FxHashSet::default() };
                };
                graph.merge(part);
            }
        }

        let mut analysed = std::mem::take(&mut graph.analysed);
        // Declared bounds follow the layout, whatever the values of their names.
        let declarations = recordings.new.snapshot.units.iter().flat_map(|unit| &unit.arrays);
        analysed.extend(declarations.map(|array| Node::Subscripts(array.provenance.location())));
        Influence { edits: graph.influenced_nodes(subject, &recordings.unrecorded_words), analysed }
    }

    /// Returns an edit that may influence a statement or some subscripts.
    fn edit(&self, node: &Node) -> Option<&Option<Provenance>> {
        self.edits.get(if self.analysed.contains(node) { node } else { &Node::AnyText })
    }

    /// Returns whether a statement itself was edited or moved.
    pub(crate) fn is_edited(&self, statement: &Location) -> bool {
        self.edit(&Node::StatementText(statement.path.clone(), statement.start)).is_some()
    }

    /// Returns whether a statement, or anything that flows into it, was edited.
    pub(crate) fn reaches_statement(&self, statement: &Location) -> bool {
        self.edit(&Node::Statement(statement.path.clone(), statement.start)).is_some()
    }
}

/// Leaves each use for review whose repair would shift a subscript that an edit may influence.
pub(crate) fn withhold_shifts(
    driver: &Driver,
    recordings: &RecordedVersions,
    versions: &Versions,
    comparison: &mut ProgramComparison,
) {
    let is_repaired = |array_use: &ComparedUse| matches!(array_use.repair, Some(Ok(_)));
    if !comparison.arrays.iter().any(|array| array.layout.shifts_indices() && array.uses.iter().any(is_repaired)) {
        return;
    }

    let influence = Influence::new(driver, recordings, versions, comparison, Subject::Subscripts);
    for array in comparison.arrays.iter_mut().filter(|array| array.layout.shifts_indices()) {
        for stale in array.uses.iter_mut().filter(|array_use| is_repaired(array_use)) {
            let Some(edit) = influence.edit(&Node::Subscripts(stale.location.location())) else { continue };
            let message = message!(
                "The subscripts of ",
                quoted(array.array.name()),
                " depend on edited code, so they may already suit the new bounds"
            );
            *stale = ComparedUse {
                evidence: Vec::from_iter(edit.clone().map(|edit| (edit, message!("edited or moved")))),
                statement_location: stale.statement_location.clone(),
                ..ComparedUse::not_compared(Doubt::Subscripts, &stale.location, &stale.unit, message)
            };
        }
        array.uses.sort_by_key(|array_use| array_use.class);
    }
}

/// The changes of layout, which explain some differences between the two versions.
struct Layouts<'c> {
    by_array: FxHashMap<EntityId, &'c LayoutChange>,
    /// The uses in the new version that count as edits.
    edited_uses: FxHashSet<Location>,
}

impl<'c> Layouts<'c> {
    fn new(comparison: &'c ProgramComparison, subject: Subject) -> Self {
        let ProgramComparison { arrays, correspondence, .. } = comparison;
        let mut by_array = FxHashMap::default();
        for array in arrays.iter().filter(|array| array.is_changed()) {
            let names = array.old_declaration.iter().map(|old| &old.array).chain([&array.array]);
            for key in names.map(array_key) {
                by_array.extend(correspondence.moved_types.old_identities(&key).map(|old| (old, &array.layout)));
                by_array.insert(key, &array.layout);
            }
        }
        let edited_uses = arrays.iter().flat_map(|array| &array.uses).filter(|array_use| subject.is_edit(array_use));
        Layouts { by_array, edited_uses: edited_uses.map(|array_use| array_use.location.location()).collect() }
    }

    fn get(&self, array: &EntityId) -> Option<&'c LayoutChange> {
        self.by_array.get(&array_key(array)).copied()
    }

    /// Returns whether a layout accounts for the subscripts and the dimension number of a use.
    fn explains(&self, side: Side, array_use: &ArrayUse) -> bool {
        let Some(layout) = self.get(&array_use.array) else { return false };
        let is_edit = side == Side::New && self.edited_uses.contains(&array_use.provenance.location());
        !is_edit && (layout.moves_indices() || array_use.spanned_dimensions != 0)
    }

    /// Returns whether a use asks for a bound or a size that has changed.
    fn changes_inquiry(&self, array_use: &ArrayUse) -> bool {
        let (UseKind::Inquiry(function, _) | UseKind::Argument(function, None)) = &array_use.role else { return false };
        let Some(layout) = self.get(&array_use.array) else { return false };
        layout.is_resized() || layout.shifts_indices() && matches!(function.text(), "lbound" | "ubound")
    }
}

/// Returns the identity of an array without the parts that the comparison may have extended to make it unique.
fn array_key(array: &EntityId) -> EntityId {
    if array.is_in_common() { EntityId::new(Owner::Unknown, array.name()) } else { array.with_file(None) }
}
