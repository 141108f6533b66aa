//! Judges the changed facts: each is harmless by a named rule, is tested through its users, or is an error.

use std::cell::LazyCell;

use camfort_diagnostics::{Finding, Location, paths};
use camfort_project::workspace::Side::{self, Old};
use rustc_hash::FxHashSet;

use super::record::Reason;
use super::{Auditor, FactReasons, untested_text};
use crate::cause::Cause;
use crate::changes::facts::{Aspect, Change, ChangedFact, Subject};
use crate::changes::text::ChangedText;
use crate::rules;
use crate::verdict::OtherChange;

impl Auditor<'_, '_> {
    /// Returns the reason for each line with a changed fact, and the verdicts on the wanted, untested facts.
    pub(super) fn judge_facts(&self) -> (FactReasons, Vec<OtherChange>) {
        let refuted_words = self.refuted_words();
        let linked_files = LazyCell::new(|| self.files_of_main_programs());
        let mut reasons = FactReasons::new();
        let mut untested = Vec::new();
        let mut reported = FxHashSet::default();
        for fact in &self.dependents.facts {
            let reason = self.judge_fact(fact, &|| !linked_files.contains(&fact.file));
            for (side, location) in Side::enumerate(&fact.locations) {
                let Some(Location { path, start, .. }) = location else { continue };
                let known = reasons.entry((side, paths::canonical(path), start.line)).or_insert(reason);
                *known = reason.max(*known);
            }

            let name = fact.subject.name.as_str();
            if !matches!(reason, Reason::Declaration | Reason::OtherValue) || refuted_words.contains(name) {
                continue;
            }
            // All extensions of a type inherit its changed binding.
            let is_first = reported.insert((name, fact.values));
            if is_first || fact.subject.aspect != Aspect::Binding {
                untested.extend(self.verdict_on(fact, reason));
            }
        }
        (reasons, untested)
    }

    /// Returns the words of the changed statements in the procedures with an error that shows other values. A second
    /// error about such a name would add nothing.
    fn refuted_words(&self) -> FxHashSet<String> {
        let mut words = FxHashSet::default();
        for (procedure, result) in self.procedures.iter().zip(self.results) {
            let is_hidden = result.cause == Some(Cause::HiddenDifference);
            let shows_difference = result.findings.iter().any(|finding| {
                finding.rule == &rules::RESULTS_DIFFER || is_hidden && finding.rule == &rules::RESULTS_NOT_COMPARED
            });
            if shows_difference {
                words.extend(procedure.variants[0].changed_words().into_iter().flatten());
            }
        }
        words
    }

    /// Judges one fact. `is_in_library` says whether no main program of the project uses its file, so that its users
    /// are unknown.
    fn judge_fact(&self, fact: &ChangedFact, is_in_library: &dyn Fn() -> bool) -> Reason {
        let subject = &fact.subject;
        let unit = subject.owner.names().nth(1).unwrap_or(subject.owner.name());
        let is_selected = self.selection.has_name(fact.file, unit)
            // A COMMON block links units that do not name each other, so the name of a BLOCK DATA unit cannot decide.
            || subject.aspect == Aspect::CommonValue
                && self.selection.has_file(fact.file, &self.files.pairs[fact.file]);
        if !is_selected {
            return Reason::OutsidePaths;
        }
        // The line gets a graver reason if a statement has changed because of these.
        if subject.aspect == Aspect::Visibility {
            return Reason::SameMeaning;
        } else if fact.change == Change::OneSided {
            return Reason::Unused;
        }

        // A single COMMON statement in a header or a module serves all users of its block.
        let is_block = matches!(subject.aspect, Aspect::CommonValue | Aspect::CommonOffset);
        let declaration_count = usize::from(fact.locations[Side::New].is_some() && !is_block);
        let is_unused = || subject.word.as_ref().is_some_and(|word| self.count_mentions(word) <= declaration_count);
        let is_exported = || subject.is_public && is_in_library();
        match subject.aspect {
            // If all units have the same storage, the offsets have changed for them alike.
            Aspect::CommonOffset
                if subject.word.as_ref().is_some_and(|block| self.has_one_storage(block, &subject.name)) =>
            {
                Reason::SameMeaning
            }
            // Only the unknown users of a library could test a public constant that the library does not use.
            Aspect::Declaration if !is_exported() || !is_unused() => Reason::Dependents,
            // The unknown users of a library may declare the block too.
            Aspect::CommonValue if is_in_library() => Reason::Declaration,
            _ if is_unused() && !is_exported() => Reason::Unused,
            Aspect::InitialValue if !is_exported() && self.is_overwritten(subject) => Reason::Overwritten,
            Aspect::InitialValue if fact.change == Change::OtherValues => Reason::OtherValue,
            _ => Reason::Declaration,
        }
    }

    fn verdict_on(&self, fact: &ChangedFact, reason: Reason) -> Option<OtherChange> {
        let [old, new] = &fact.locations;
        let old_text = old.as_ref().and_then(|old| Some((self.old_text(old)?, old.start.line)));
        // Prefer the new version even for a removed declaration, because findings quote only that version.
        let place = new.clone().or_else(|| old_text.map(|(text, line)| text.new_place(line))).or(old.clone())?;
        let (cause, clause) = description(&fact.subject);
        let mut change =
            OtherChange { owner: fact.subject.owner.to_string(), ..untested_text(place.clone(), cause, &clause) };
        if reason == Reason::OtherValue {
            let message = format!("'{}' has another initial value than before", fact.subject.label());
            change.cause = None;
            change.finding = Finding::new(&rules::RESULTS_DIFFER, place, message);
            change.finding.set_help("restore the value, or accept the new one with --write-baseline");
        }
        change.finding.add_change(fact.values.into());
        // An unchanged line, such as `real :: x = c` with a new value of `c`, would not show the difference.
        if let Some((text, line)) = old_text
            && text.changed_items(Old).any(|item| item.lines.contains(&line))
        {
            let quotation = String::from_utf8_lossy(text.sources[Old].line(line).trim_ascii());
            change.finding.add_remark(format!("Line {line} of the old version: `{quotation}`"));
        }
        Some(change)
    }

    fn old_text(&self, location: &Location) -> Option<&ChangedText> {
        let path = paths::canonical(&location.path);
        self.files.texts.iter().find(|text| paths::canonical(text.path(Old)) == path)
    }
}

/// Returns the cause and a clause for a changed fact.
fn description(subject @ Subject { aspect, .. }: &Subject) -> (Cause, String) {
    let name = subject.label();
    let clause = match aspect {
        Aspect::Visibility | Aspect::Declaration => {
            format!("'{name}' is declared differently now, and only code outside the project can use it")
        }
        Aspect::InitialValue => format!("the initial value of '{name}' has changed"),
        Aspect::CommonValue => format!("the initial value of '{name}' in COMMON has changed"),
        Aspect::CommonOffset => {
            format!("'{name}' has a new position or type in a COMMON block that is also declared elsewhere")
        }
        Aspect::Table => format!("the table '{name}' has changed elements, which the runs may not have read"),
        Aspect::Attributes => format!("'{name}' has gained or lost an attribute that no run tests"),
        Aspect::Binding => format!("the type-bound procedure '{name}' has a new target or PASS argument"),
        Aspect::Behaviour => {
            format!("the type '{name}' has another parent, storage, operator, assignment or final procedure")
        }
        Aspect::Interface => format!("the interface of '{name}' has changed, and its calls may not agree with it"),
        Aspect::Source => format!("'{name}' now refers to something else in a missing module"),
        Aspect::Statement => {
            "no run tests this kind of statement, and it or the code that it refers to has changed".to_owned()
        }
    };
    let cause = match aspect {
        Aspect::CommonValue => Cause::BlockData,
        Aspect::Binding | Aspect::Behaviour => Cause::ChangedBinding,
        Aspect::Source => Cause::MissingSource,
        _ => Cause::ChangedDeclaration,
    };
    (cause, clause)
}
