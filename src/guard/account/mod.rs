//! Accounts for every occurrence of the name of a changed array, so that a use which the comparison has missed is
//! reported as not compared.
//!
//! Entry point: [`account_for_names`].
//!
//! The account starts from the text and not from the snapshot: [`names`] finds the words to look for, and
//! [`occurrences`] finds their tokens. A token is cleared only by one of the proofs in [`Verdict`]. The files are read
//! again, so the account costs nothing unless a layout changed. They are the recorded files, which `scope` extends to
//! all that mention a changed array. [`skipped`] searches the text that is in no recorded file.

mod names;
mod occurrences;
mod skipped;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_project::workspace::program::SourceFile;
use camfort_semantics::identity::{EntityId, UnitPath};
use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use self::names::{Vocabulary, read_text};
use self::occurrences::{Occurrence, TextKind, compiled_occurrences, uncompiled_occurrences};
use crate::align::dimensions::LayoutChange;
use crate::align::disambiguate::shared_identity;
use crate::align::namesakes::{NamesakeIndex, Namesakes};
use crate::compare::{ProgramComparison, merge_meanings};
use crate::layout::array_report::{ArrayReport, ComparedUse, Doubt, UseClass};
use crate::layout::storage::mentions::{changes_directives, directive_doubt};
use crate::message::{Message, message, quoted};
use crate::record::referents::Referent;
use crate::record::{RecordedVersions, Sources};
use crate::snapshot::designators::PartName;
use crate::snapshot::{MentionKind, Provenance, Snapshot, UnitSnapshot};

/// The verdict on one occurrence of a name, for one array.
#[derive(Clone, Debug)]
enum Verdict {
    /// The name is a keyword, has another declaration, or is out of the array's reach.
    AnotherEntity,
    /// The text suits the old and the new layout.
    Independent,
    /// The comparison has classified the use, for example as up to date or as stale.
    Compared,
    /// The name may denote the array or this namesake. If `is_nearest`, some build has the array.
    Ambiguous { namesake: EntityId, is_nearest: bool },
    /// None of the analysed configurations compiles the line.
    Uncompiled,
    /// There is no proof for any other verdict.
    NotCompared(Message),
}

struct AccountEntry {
    /// The position of the array in the comparison.
    array: usize,
    unit: Option<UnitPath>,
    provenance: Provenance,
    verdict: Verdict,
}

/// Reports the occurrences of changed arrays that the comparison does not account for.
pub(crate) fn account_for_names(sources: Sources<'_>, comparison: &mut ProgramComparison) {
    if !comparison.has_changed_layout() {
        return;
    }
    for AccountEntry { array, unit, provenance, verdict } in entries(sources, &comparison.arrays) {
        let report = &mut comparison.arrays[array];
        let ArrayReport { array, uses, .. } = report;
        let (doubt, message) = match verdict {
            Verdict::AnotherEntity | Verdict::Independent | Verdict::Compared => continue,
            Verdict::NotCompared(message) => (Doubt::Mention, message),
            Verdict::Uncompiled => {
                comparison.has_uncompiled_use = true;
                let name = quoted(array.name());
                (
                    Doubt::Mention,
                    message!("This line mentions ", name, ", but none of the analysed configurations compiles it"),
                )
            }
            Verdict::Ambiguous { namesake, is_nearest } => {
                // An error or a repair must not rest on a guess. It stays only if some build certainly has the array.
                let is_here = |other: &Provenance| other.start == provenance.start && other.path == provenance.path;
                uses.retain(|report| !is_here(&report.location) || is_nearest && report.class < UseClass::NotCompared);
                if uses.iter().any(|report| is_here(&report.location)) {
                    continue;
                }
                (Doubt::Namesake, message!("This may be a use of ", quoted(array), " or of ", quoted(&namesake)))
            }
        };
        report.uses.push(ComparedUse::not_compared(doubt, &provenance, &unit, message));
    }
    skipped::report_skipped_text(sources, &mut comparison.arrays);
    // A scalar has no elements that the later steps could map, so it stays only if it has a fault.
    comparison.arrays.retain(|array| !array.was_scalar() || !array.uses.is_empty());
    comparison.arrays.iter_mut().for_each(merge_meanings);
}

/// Returns the verdicts on each occurrence of a name of the changed arrays, in the files that these may reach.
fn entries(sources: Sources<'_>, arrays: &[ArrayReport]) -> Vec<AccountEntry> {
    let Sources { driver, recordings, versions } = sources;
    let program = &recordings.new.snapshot;
    let files = recordings.recorded_files(&versions.new);
    let vocabulary = Vocabulary::new(driver, &files, recordings.project.options(), &program.source.macros);
    let evidence = Evidence::new(program, arrays);
    let mut namesakes = NamesakeIndex::new(program);
    let changed = arrays.iter().enumerate().filter(|(_, report)| report.is_changed());
    let sought_arrays = Vec::from_iter(changed.map(|(position, ArrayReport { array, .. })| SoughtArray {
        position,
        array,
        shared_identity: shared_identity(array),
        names: vocabulary.names_for(array),
        procedure: evidence.confining_unit(array),
        namesakes: namesakes.declaring(array),
    }));

    let by_file = driver.map(&files, |&file| {
        let mut by_name: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for sought in sought_arrays.iter().filter(|sought| sought.may_reach(&file.name)) {
            sought.names.iter().for_each(|name| by_name.entry(name.text()).or_default().push(sought));
        }
        let names = by_name.keys().copied().collect();
        (file, by_name, file_occurrences(recordings, file, &vocabulary, &names))
    });

    // A branch of a header is compared if any of the files that include it compiles the branch.
    let all_occurrences = by_file.iter().flat_map(|(_, _, occurrences)| occurrences);
    let compiled = all_occurrences.filter(|occurrence| occurrence.text_kind != TextKind::Uncompiled);
    let compiled_lines =
        FxHashSet::from_iter(compiled.map(|found| (&found.provenance.path, found.provenance.end.line)));

    let mut entries = Vec::new();
    for (file, by_name, occurrences) in &by_file {
        let mut by_identity: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for (&name, arrays) in by_name {
            arrays
                .iter()
                .for_each(|&sought| by_identity.entry((name, &sought.shared_identity)).or_default().push(sought));
        }
        for occurrence @ Occurrence { name, unit, provenance, text_kind, .. } in occurrences {
            if *text_kind == TextKind::Uncompiled
                && *provenance.path != file.path
                && compiled_lines.contains(&(&provenance.path, provenance.end.line))
            {
                continue;
            }
            // A resolved `x` concerns one of the many dummy arrays with that name. If it is none, one verdict says so.
            let namesakes = &by_name[name.text()][..];
            let candidates = if evidence.is_open(&occurrence.referent) {
                namesakes
            } else {
                let meant = occurrence.referent.entity().and_then(|entity| by_identity.get(&(name.text(), entity)));
                meant.map_or(&namesakes[..1], Vec::as_slice)
            };
            for sought in candidates {
                let verdict = sought.verdict(occurrence, &file.name, &evidence);
                let provenance = provenance.clone();
                entries.push(AccountEntry { array: sought.position, unit: unit.clone(), provenance, verdict });
            }
        }
    }
    entries
}

fn file_occurrences(
    recordings: &RecordedVersions,
    file: &SourceFile,
    vocabulary: &Vocabulary<'_>,
    names: &FxHashSet<&str>,
) -> Vec<Occurrence> {
    let paths = vocabulary.texts_with(file, names);
    if paths.is_empty() {
        return Vec::new();
    }
    // The recorder has reported an unreadable file.
    let Ok(view) = recordings.project.read(&file.path) else { return Vec::new() };
    let views = recordings.new.counterpart(file, &view).all_builds();

    let mut occurrences = Vec::from_iter(views.iter().flat_map(|view| compiled_occurrences(view, names)));
    let texts = views[0].all_texts().all();
    for path in paths {
        // The preprocessor may have found the file by another path, or have chosen another file of that name.
        let known = texts.iter().find(|text| text.path == *path);
        let known = known.or_else(|| texts.iter().find(|text| text.path.file_name() == path.file_name()));
        let text = known.cloned().unwrap_or_else(|| read_text(path, recordings.project.options()));
        occurrences.extend(uncompiled_occurrences(&views, &text, names));
    }
    occurrences
}

/// The results of the comparison that can clear an occurrence.
struct Evidence<'s> {
    layouts: FxHashMap<&'s EntityId, &'s LayoutChange>,
    /// The unit that declares each array with the name of a changed one.
    declarations: FxHashMap<&'s EntityId, &'s UnitSnapshot>,
    /// The same arrays, with the identities that name resolution gives them.
    declared: FxHashSet<EntityId>,
    /// The arrays whose uses were recorded at a location, by the unit and its file.
    uses: FxHashMap<(UnitPath, &'s str, Location), Vec<&'s EntityId>>,
}

impl<'s> Evidence<'s> {
    fn new(program: &'s Snapshot, arrays: &'s [ArrayReport]) -> Self {
        let changed = arrays.iter().filter(|report| report.is_changed());
        let layouts = FxHashMap::from_iter(changed.map(|report| (&report.array, &report.layout)));
        let names = FxHashSet::from_iter(layouts.keys().map(|array| array.name()));

        let mut declarations = FxHashMap::default();
        let mut uses: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for unit in &program.units {
            let declared = unit.arrays.iter().map(|declaration| &declaration.array);
            declarations.extend(declared.filter(|array| names.contains(array.name())).map(|array| (array, unit)));

            let in_statements = unit.uses().map(|array_use| (&array_use.array, &array_use.provenance));
            let in_directives = unit.mentions.iter().filter_map(|mention| match &mention.kind {
                MentionKind::Directive(array, _) => Some((array, &mention.provenance)),
                _ => None,
            });
            for (array, place) in in_statements.chain(in_directives).filter(|(array, _)| names.contains(array.name())) {
                uses.entry((unit.path.with_file(None), unit.file.as_str(), place.location())).or_default().push(array);
            }
        }
        let declared = declarations.keys().map(|array| shared_identity(array)).collect();
        Evidence { layouts, declarations, declared, uses }
    }

    /// Returns the procedure or the main program outside which an array has no name.
    fn confining_unit(&self, array: &EntityId) -> Option<&'s UnitSnapshot> {
        let unit = *self.declarations.get(array)?;
        let is_local = array.unit().is_some() && !matches!(unit.kind, UnitKind::Module | UnitKind::Submodule);
        is_local.then_some(unit)
    }

    /// Returns whether a name is *open*: it is not known to denote one entity.
    fn is_open(&self, referent: &Referent) -> bool {
        match referent {
            Referent::Unknown => true,
            // An identity without a declaration proves nothing, because the array may be declared under another one.
            Referent::Array(array) => !self.declared.contains(array),
            Referent::Entity(_) | Referent::Other => false,
        }
    }

    fn recorded_arrays(&self, occurrence: &Occurrence, file: &str) -> Vec<&'s EntityId> {
        let Some(unit) = occurrence.unit.clone() else { return Vec::new() };
        self.uses.get(&(unit, file, occurrence.provenance.location())).cloned().unwrap_or_default()
    }
}

struct SoughtArray<'s> {
    /// The position of the array in the comparison.
    position: usize,
    array: &'s EntityId,
    /// The identity that name resolution gives the array and its namesakes.
    shared_identity: EntityId,
    /// The spellings that may denote the array. They decide only about an occurrence that is not resolved.
    names: BTreeSet<PartName>,
    /// The unit to which the array is local.
    procedure: Option<&'s UnitSnapshot>,
    namesakes: Arc<Namesakes<'s>>,
}

impl SoughtArray<'_> {
    fn may_reach(&self, file: &str) -> bool {
        // An interface body may declare the dummy arguments of a separate module procedure.
        self.procedure.is_none_or(|owner| owner.file == file || owner.kind == UnitKind::InterfaceBody)
            && !self.namesakes.hides(self.array, file)
    }

    /// Returns false if an occurrence is certainly not the array. An *open* (unresolved) name in its scope may be.
    fn may_be_meant(&self, occurrence: &Occurrence, evidence: &Evidence<'_>) -> bool {
        if occurrence.referent.entity() == Some(&self.shared_identity) {
            return true;
        }
        let has_other_name =
            matches!(&occurrence.referent, Referent::Array(other) if other.name() != self.array.name());
        evidence.is_open(&occurrence.referent)
            && !has_other_name
            && self.is_in_scope(occurrence)
            && self.names.contains(&occurrence.name)
    }

    /// Returns false if an occurrence is outside the procedure to which the array is local.
    fn is_in_scope(&self, occurrence: &Occurrence) -> bool {
        let Some((owner, unit)) = self.procedure.zip(occurrence.unit.as_ref()) else { return true };
        // The body of a separate module procedure shares only its name with its interface.
        if owner.kind == UnitKind::InterfaceBody {
            return unit.ancestors().any(|scope| scope.name() == owner.path.name());
        }
        owner.path.with_file(None).encloses(unit)
    }

    fn verdict(&self, occurrence: &Occurrence, file: &str, evidence: &Evidence<'_>) -> Verdict {
        let layout = evidence.layouts[self.array];
        let keeps_sections = !changes_directives(layout);
        if !self.may_be_meant(occurrence, evidence) {
            return Verdict::AnotherEntity;
        }
        // `private(a)` suits any layout, and `copyin(a(1:n))` suits one in which no element has moved.
        if occurrence.text_kind == TextKind::List || occurrence.text_kind == TextKind::Directive && keeps_sections {
            return Verdict::Independent;
        }

        // The file may be built with another unit of the same name. That matters if its array has not changed alike.
        let mut namesakes = self.namesakes.candidates(file).map(|file| self.array.with_file(Some(file)));
        let differs = |namesake: &EntityId| {
            evidence.declarations.contains_key(namesake) && evidence.layouts.get(namesake) != Some(&layout)
        };
        if let Some(namesake) = namesakes.find(differs) {
            return Verdict::Ambiguous { namesake, is_nearest: self.namesakes.nearest(file) == self.array.file() };
        }

        let mut recorded = evidence.recorded_arrays(occurrence, file);
        recorded.retain(|other| shared_identity(other) == self.shared_identity);
        // The use belongs to another lifetime of a work array.
        if self.procedure.is_some() && !recorded.is_empty() && !recorded.contains(&self.array) {
            return Verdict::AnotherEntity;
        }
        // Other bounds in COMMON are reported at the declaration, and a directive is compared with each namesake.
        let covers_all = self.array.is_in_common() || occurrence.text_kind == TextKind::Directive;
        if recorded.iter().any(|other| covers_all || evidence.layouts.get(other) == Some(&layout)) {
            return Verdict::Compared;
        }
        if occurrence.text_kind == TextKind::Uncompiled {
            Verdict::Uncompiled
        } else {
            Verdict::NotCompared(self.doubt(occurrence))
        }
    }

    fn doubt(&self, occurrence: &Occurrence) -> Message {
        let name = quoted(self.array.name());
        match (occurrence.text_kind, &occurrence.referent) {
            (TextKind::Directive, _) => directive_doubt(self.array),
            (TextKind::Unparsed, _) => message!("This statement mentions ", name, " in text that is not parsed"),
            (_, Referent::Unknown) => message!("This may be a use of ", name, ", but its declaration was not found"),
            _ => message!("This may be a use of ", name, " that was not compared with its old version"),
        }
    }
}
