//! Compares the faults of one variable in the two versions.

use std::sync::Arc;

use camfort_diagnostics::fingerprint::without_layout;
use camfort_interpreter::program::{ProgramUnit, UnitKey};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_residence::{Doubt, Fault, Need, Place, Position};
use camfort_semantics::identity::UnitPath;
use rustc_hash::{FxHashMap, FxHashSet};

use super::edits::{Edit, Subject};
use crate::changes::directives::directive_texts;

pub(super) struct Comparison {
    /// The faults that only the new version has, the certain ones first.
    pub(super) faults: Vec<Fault>,
    /// The reason why further faults may have been missed, with its place in the new version.
    pub(super) loss: Option<(Doubt, Option<Place>)>,
    /// Whether the old version certainly used the variable on a device that lacked it.
    pub(super) lacked_data: bool,
}

/// `edit` is any edit of the subject's build.
pub(super) fn compare(edit: &Edit<'_>, subject: &Subject) -> Comparison {
    let history =
        |side: Side| subject.variables[side].as_ref().map_or_default(|one| edit.residences[side].history(one));
    let new = history(New);
    let is_needed = !new.faults.is_empty() || subject.variables[New].is_none();
    let old = if is_needed { history(Old) } else { Arc::default() };
    let mut places = Places { edit, texts: FxHashMap::default() };
    // A fault is also new if it has become certain, or if the paths without it have gone.
    let gravity = |fault: &Fault| (fault.doubt.is_none(), !fault.is_met_too);
    let mut known = FxHashMap::default();
    for fault in old.faults.iter().chain(&old.inner_faults) {
        let worst = known.entry(places.identity(Old, fault)).or_insert(gravity(fault));
        *worst = gravity(fault).max(*worst);
    }
    let is_new = |fault: &&Fault| known.get(&places.identity(New, fault)).is_none_or(|&worst| gravity(fault) > worst);

    let loss = |side: Side| {
        let history = [&old, &new][side];
        history.loss.filter(|_| history.needs_presence || edit.residences[side].keeps_data())
    };
    Comparison {
        faults: new.faults.iter().filter(is_new).copied().collect(),
        loss: loss(New).or_else(|| loss(Old).map(|(doubt, _)| (doubt, None))),
        lacked_data: old.faults.iter().any(|fault| fault.need == Need::Presence && fault.doubt.is_none()),
    }
}

/// A place in both versions: the old path of its unit, and its text unless that has changed.
type PlaceIdentity = (UnitPath, Option<Vec<u8>>);

struct Places<'e> {
    edit: &'e Edit<'e>,
    /// For a unit of one version, the texts of the statements and directives of its other version.
    texts: FxHashMap<(Side, UnitKey), FxHashSet<Vec<u8>>>,
}

impl Places<'_> {
    fn identity(&mut self, side: Side, fault: &Fault) -> (Need, [Option<PlaceIdentity>; 2]) {
        // A library that has left one result on the device may leave another there.
        let cause = fault.cause.filter(|cause| cause.is_in_focus && fault.need != Need::Return);
        (fault.need, [Some(fault.place), cause].map(|place| self.place_identity(side, place?)))
    }

    fn place_identity(&mut self, side: Side, place: Place) -> Option<PlaceIdentity> {
        let unit = self.edit.residences[side].program.unit(place.unit)?;
        let others = self
            .texts
            .entry((side, place.unit))
            .or_insert_with(|| self.edit.counterpart(side, unit).into_iter().flat_map(texts).collect());
        let text = Some(text(unit, place.position)).filter(|text| others.contains(text));
        Some((self.edit.pair.surroundings.old_path(side, unit.path()), text))
    }
}

/// Returns the texts of the statements of a unit, followed by those of its directives.
fn texts(unit: ProgramUnit<'_>) -> impl Iterator<Item = Vec<u8>> {
    let statements = unit.statements().iter().map(|&id| Position::Statement(id));
    statements.chain(unit.directives().map(|(id, _)| Position::Directive(id))).map(move |position| text(unit, position))
}

fn text(unit: ProgramUnit<'_>, position: Position) -> Vec<u8> {
    match position {
        Position::Statement(id) => without_layout(unit.file.source_text(id)),
        Position::Directive(id) => {
            let [text, _] = directive_texts(unit.file, &unit.file.parallel_code().directives.all[id]);
            text
        }
    }
}
