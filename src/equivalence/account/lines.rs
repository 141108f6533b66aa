//! Finds the reason for each changed line, from what the compared configurations have made of it.

use std::collections::BTreeMap;
use std::path::PathBuf;

use camfort_diagnostics::edit::removal_remark;
use camfort_diagnostics::{Location, paths};
use camfort_interpreter::program::ProgramUnit;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::words::FileWords;
use camfort_semantics::identity::UnitPath;
use camfort_source::{SourceText, Span, contains_word, disabled_lines, is_conditional_line};
use camfort_syntax::{StatementId, StatementKind, UnitKind};
use rustc_hash::{FxHashMap, FxHashSet};

use super::record::{ChangeRecord, Reason};
use super::{Auditor, FactReasons, Reading, untested_text};
use crate::cause::Cause;
use crate::changes::files::file_name;
use crate::changes::structure::{is_procedure, running_units};
use crate::changes::text::{ChangedText, Item, items};
use crate::changes::variant::Variant;
use crate::verdict::{OtherChange, Verdict};

/// The directives of the C preprocessor whose whole effect shows in the statements of each configuration.
const EXPANDED_DIRECTIVES: [&str; 9] = ["define", "elif", "else", "endif", "if", "ifdef", "ifndef", "include", "undef"];
/// The directives that keep the order of all operations. IVDEP and SIMD do not.
const HINTS: [&str; 9] =
    ["error", "forceinline", "inline", "line", "noinline", "nounroll", "prefetch", "unroll", "warning"];
/// The directives that only allow a compiler to reorder operations, and so may be removed.
const PERMISSIONS: [&str; 3] = ["ivdep", "simd", "vector"];

/// A text as part of a source file in one configuration.
#[derive(Clone, Copy)]
struct Inclusion<'p> {
    reading: Reading<'p>,
    text: &'p SourceText,
}

impl<'p> Inclusion<'p> {
    /// Returns a test for whether a span has a part in a line.
    fn touches(&self, line: u32) -> impl Fn(Span) -> bool + use<> {
        let start = self.text.base + self.text.line_start(line);
        let end = start + self.text.line(line).len() as u32;
        move |span| span.start < end && start < span.end
    }

    fn is_active(&self, line: u32) -> bool {
        let source = &self.reading.file.tree.source;
        let is_comment = is_conditional_line(self.text.line(line).trim_ascii_start())
            && source.comments.iter().any(|comment| comment.has_own_line && self.touches(line)(comment.span));
        !is_comment && !source.inactive_spans.iter().copied().any(self.touches(line))
    }

    fn statements(&self, line: u32) -> impl Iterator<Item = StatementId> + use<'p> {
        let touches = self.touches(line);
        let statements = self.reading.file.tree.statements.iter_enumerated();
        statements.filter(move |(_, statement)| touches(statement.span)).map(|(id, _)| id)
    }

    /// Returns whether a line uses a macro, and a macro of the file has a sentinel, as in `#define ACC !$acc`.
    fn may_expand_to_directive(&self, line: u32) -> bool {
        let source = &self.reading.file.tree.source;
        let mut lines = source.texts.all().iter().flat_map(|text| text.bytes.split(|&byte| byte == b'\n'));
        source.macro_uses.iter().any(|macro_use| self.touches(line)(macro_use.name))
            && lines.any(|line| line.trim_ascii_start().starts_with(b"#") && contains_word(line, b"!$"))
    }

    /// Returns the innermost unit around a line.
    fn unit(&self, line: u32) -> Option<ProgramUnit<'p>> {
        let file = self.reading.file;
        let range = self.text.base + self.text.line_start(line)..self.text.base + self.text.bytes.len() as u32;
        let next = file.tree.statements.position(|statement| range.contains(&statement.span.start))?;
        let id = file.tree.unit_of[next]?;
        let is_before_unit =
            file.tree.units[id].opening == Some(next) && !self.touches(line)(file.tree.statements[next].span);
        Some(ProgramUnit { file, id: if is_before_unit { file.tree.units[id].parent? } else { id } })
    }
}

/// A changed item with its reason.
struct Entry<'a> {
    text: &'a ChangedText,
    side: Side,
    item: &'a Item,
    /// The index of its hunk in the text.
    hunk: usize,
    reason: Reason,
    /// The old path of the unit around it, if the reason needs a finding.
    unit: Option<UnitPath>,
}

impl<'a, 'p> Auditor<'a, 'p> {
    /// Returns the account of all changed lines, and adds a verdict for each group of lines that nothing has compared.
    pub(super) fn judge_lines(&self, facts: &FactReasons, untested: &mut Vec<OtherChange>) -> Vec<ChangeRecord> {
        let inclusions = self.inclusions();
        let mut entries = Vec::new();
        for (_, text) in self.files.texts.iter().enumerate().filter(|&(index, _)| self.is_selected(index)) {
            // The new version comes first, so that the one finding of a hunk marks a line that still exists.
            for side in [New, Old] {
                let path = paths::canonical(text.path(side));
                let inclusions = inclusions.get(&(side, path.clone())).map_or(&[][..], Vec::as_slice);
                let fact_at = |line| facts.get(&(side, path.clone(), line)).copied();
                entries.extend(self.judge_text(text, side, inclusions, &fact_at));
            }
        }
        acquit_moves(&mut entries);

        let mut reported = FxHashSet::default();
        for &Entry { text, side, item, hunk, reason, .. } in &entries {
            let Some(cause) = reason.cause() else { continue };
            let is_first = reported.insert((text.path(New), hunk));
            if is_first {
                let line = item.lines[0];
                let place =
                    if side == New { Location::whole_line(&text.sources[New], line) } else { text.new_place(line) };
                let change = untested.push_mut(untested_text(place, cause, reason.clause()));
                change.finding.add_change(text.hunk_digest(hunk));
                if side == Old {
                    let quotation = String::from_utf8_lossy(text.sources[Old].line(line).trim_ascii());
                    change.finding.add_remark(removal_remark(line, &quotation));
                }
            }
        }
        let new_texts = inclusions.iter().filter(|((side, _), _)| *side == New);
        untested.extend(self.unseen_users(new_texts.map(|(_, inclusions)| inclusions.as_slice())));
        entries.iter().map(|entry| ChangeRecord::new(entry.text, entry.side, entry.item, entry.reason)).collect()
    }

    /// Returns the inclusions of each text, by its version and its real path.
    fn inclusions(&self) -> BTreeMap<(Side, PathBuf), Vec<Inclusion<'p>>> {
        let mut real_paths = FxHashMap::default();
        let mut inclusions: BTreeMap<_, Vec<Inclusion<'p>>> = BTreeMap::new();
        for &reading in self.readings {
            for text in reading.file.tree.source.texts.all() {
                let path = real_paths.entry(&text.path).or_insert_with(|| paths::canonical(&text.path));
                inclusions.entry((reading.side, path.clone())).or_default().push(Inclusion { reading, text });
            }
        }

        // A file such as `loop_inc.f90` has a meaning only where it is included.
        let is_included =
            |inclusion: &Inclusion<'_>| inclusion.text.path != inclusion.reading.file.tree.source.texts.root().path;
        for list in inclusions.values_mut().filter(|list| list.iter().any(is_included)) {
            list.retain(is_included);
        }
        inclusions
    }

    fn is_selected(&self, index: usize) -> bool {
        let text = &self.files.texts[index];
        let name = file_name(text.path(New));
        // Other files include the template `sizes.h.in` as `sizes.h`.
        let generated_name = name.rsplit_once('.').map_or("", |(stem, _)| stem);
        let pairs = self.files.pairs.iter().enumerate();
        let mut users = pairs.filter(|(_, pair)| pair.texts.contains(&index) || pair.words.may_include(generated_name));
        self.selection.has_text(text)
            || users.any(|(user, pair)| self.selection.has_file(user, pair))
            || text.sources.iter().any(|source| self.selection.uses(&FileWords::new(source.plain().statements())))
    }

    /// Judges the changed items in one version of a text. `fact_at` returns the reason for the changed facts in a line.
    fn judge_text(
        &self,
        text: &'a ChangedText,
        side: Side,
        inclusions: &[Inclusion<'p>],
        fact_at: &dyn Fn(u32) -> Option<Reason>,
    ) -> Vec<Entry<'a>> {
        let is_disabled = disabled_lines(&text.sources[side]);
        let mut entries = Vec::new();
        for (hunk, ranges) in text.hunks.iter().enumerate() {
            for item in &text.items[side][ranges[side].clone()] {
                let line = item.lines[0];
                let is_conditional = item
                    .directive()
                    .is_some_and(|(keyword, _)| ["if", "el", "endif"].iter().any(|start| keyword.starts_with(start)));
                let is_uncompiled =
                    |&line: &u32| !inclusions.iter().any(|inclusion| inclusion.is_active(line)) && !is_disabled(line);
                let reason = if inclusions.is_empty() {
                    Reason::Unread
                } else if text.configurations.is_none() && !item.conditions.is_empty() {
                    Reason::Conditions
                } else if is_conditional {
                    // The lines whose conditions it changes are items themselves.
                    Reason::Dependents
                } else if item.lines.iter().any(is_uncompiled) {
                    Reason::Uncompiled
                } else {
                    let active = inclusions.iter().filter(|inclusion| inclusion.is_active(line));
                    let reasons = active.map(|inclusion| self.judge_item(inclusion, item));
                    match reasons.chain(fact_at(line)).max().unwrap_or(Reason::NoCode) {
                        Reason::Verdict if self.lacks_builds(text, side, line) => Reason::Conditions,
                        reason => reason,
                    }
                };
                let unit = reason.cause().and_then(|_| inclusions.first()?.unit(line));
                let unit = unit.map(|unit| self.primary.surroundings.old_path(side, unit.path()));
                entries.push(Entry { text, side, item, hunk, reason, unit });
            }
        }
        entries
    }

    /// Returns whether the statement on a line needs more configurations than were compared.
    fn lacks_builds(&self, text: &ChangedText, side: Side, line: u32) -> bool {
        self.dependents.untried_statements.iter().any(|(version, statement)| {
            *version == side
                && statement.path.file_name() == text.path(side).file_name()
                && (statement.start.line..=statement.end.line).contains(&line)
        })
    }

    /// Judges an item in one configuration that compiles it.
    fn judge_item(&self, inclusion: &Inclusion<'p>, item: &Item) -> Reason {
        let Reading { file, side, .. } = inclusion.reading;
        let source = &file.tree.source;
        let line = item.lines[0];
        let statements = Vec::from_iter(inclusion.statements(line));
        let starts_with = |keywords: &[&str]| item.words().next().is_some_and(|word| keywords.contains(&word.as_str()));
        let is_hint = || starts_with(&HINTS) || side == Old && starts_with(&PERMISSIONS);
        let in_unit = || inclusion.unit(line).map(|unit| self.judge_code(inclusion.reading, unit, None));

        // The expressions of a template are not evaluated, so a run may have other code than any build.
        let is_template_line = ["#:", "$:", "@"].iter().any(|start| item.text.starts_with(start));
        if source.is_fypp
            && (is_template_line
                || item.conditions.is_in_template()
                || statements.iter().any(|&id| file.tree.is_fypp_generated(id)))
        {
            return Reason::Template;
        }
        if source.missing_includes.iter().any(|&(span, _)| inclusion.touches(line)(span)) {
            // The unknown text cannot matter in an added or deleted procedure that no run reaches.
            return if in_unit() == Some(Reason::Unused) { Reason::Unused } else { Reason::MissingInclude };
        }
        if let Some(directive) = source.directives.iter().find(|directive| inclusion.touches(line)(directive.span)) {
            let sentinel = source.texts.bytes(directive.span).get(1..5).unwrap_or_default();
            let is_parallel = contains_word(sentinel, b"$omp") || contains_word(sentinel, b"$acc");
            let unit = file.tree.unit_of.get(StatementId::from_raw(directive.statements_before)).copied().flatten();
            let procedure = unit.map(|id| ProgramUnit { file, id }).filter(|&unit| is_procedure(unit));
            return match procedure {
                // The verdict on a procedure covers its parallel directives.
                Some(unit) if is_parallel => self.judge_code(inclusion.reading, unit, None),
                // A new `!$acc declare create(t)` only makes a variable available on a device.
                _ if is_hint() || is_parallel && side == New && !item.text.starts_with("threadprivate") => Reason::Hint,
                _ => Reason::Directive,
            };
        }

        match item.directive() {
            Some((keyword, _)) if EXPANDED_DIRECTIVES.contains(&keyword) || is_template_line => Reason::Dependents,
            Some(_) if is_hint() => Reason::Hint,
            Some(_) => Reason::Directive,
            None if statements.is_empty() && item.text.starts_with("include") => Reason::Dependents,
            None if statements.is_empty() && inclusion.may_expand_to_directive(line) => Reason::Directive,
            None if statements.is_empty() && is_template_line => Reason::Template,
            None => {
                let judge = |&id: &StatementId| Some(self.judge_code(inclusion.reading, file.unit_of(id)?, Some(id)));
                statements.iter().map(|id| judge(id).unwrap_or(Reason::Unread)).max().unwrap_or(Reason::NoCode)
            }
        }
    }

    /// Judges a statement of a unit, or else a directive in it, apart from the facts that it states.
    fn judge_code(&self, reading: Reading<'p>, unit: ProgramUnit<'p>, statement: Option<StatementId>) -> Reason {
        let Reading { pair, table, side, file, other_version, index } = reading;
        let id = statement.unwrap_or(file.tree.units[unit.id].first);
        let is_misread = file.tree.misread_statements().iter().any(|(statements, _)| statements.contains(&id));
        if is_misread || file.tree.is_generic(unit.id) {
            return Reason::Unread;
        }
        // A module has no runs. Its declarations act through the meanings of the statements that use them.
        if !is_procedure(unit) {
            let has_changed_user = self.procedures.iter().any(|procedure| procedure.has_changed_statements);
            return if has_changed_user { Reason::Dependents } else { Reason::SameMeaning };
        }

        // An internal procedure is covered by the verdict on its host.
        let procedure = unit.host_procedure().unwrap_or(unit);
        let Some(other) = pair.counterpart(side, procedure, other_version) else {
            // Only its callers can test a procedure that one version lacks. A main program needs no caller, so a
            // replaced one is not unused.
            let path = procedure.path();
            let is_replaced_program = file.tree.units[procedure.id].kind == UnitKind::MainProgram
                && other_version.is_some_and(|other| other.tree.has_main_program());
            let results = self.results.iter();
            let callers =
                results.filter(|result| result.reached[side].contains(&path) || result.unit.as_ref() == Some(&path));
            // A statement that was not parsed may be an ENTRY, or the start of another procedure.
            let is_unparsed = matches!(file.tree.statements[id].kind, StatementKind::Unparsed(_));
            let unreached = if is_replaced_program || is_unparsed { Reason::Unread } else { Reason::Unused };
            return callers.map(|result| by_verdict(result.verdict, Reason::Dependents)).max().unwrap_or(unreached);
        };
        let variant = Variant::new(table, if side == Old { [procedure, other] } else { [other, procedure] });
        let new = variant.units[New];
        let path = new.path();
        let mut results = self.procedures.iter().zip(self.results);
        let result = results
            .find(|(changed, result)| changed.unit().file.id == new.file.id && result.unit.as_ref() == Some(&path));

        let changed = variant.changed_statements(side, unit);
        // Only executable statements are aligned. Any other may be the reason why the procedure has a result.
        let may_matter = match statement {
            Some(id) if file.is_executable(id) => changed.iter().any(|changed| changed.id == id),
            _ => result.is_some(),
        };
        match result {
            _ if !may_matter => Reason::SameMeaning,
            _ if running_units(procedure).iter().all(|running| running.id != unit.id) => Reason::Unused,
            Some((_, result)) => by_verdict(result.verdict, Reason::Verdict),
            None if !self.selection.has_name(index, new.name()) => Reason::OutsidePaths,
            None => Reason::Unread,
        }
    }

    /// Returns a verdict for each text in which a line that was not read as Fortran has a changed name or macro.
    fn unseen_users<'i>(&self, texts: impl Iterator<Item = &'i [Inclusion<'i>]>) -> Vec<OtherChange> {
        let facts = self.dependents.facts.iter().filter(|fact| fact.is_redeclaration());
        let mut names = FxHashSet::from_iter(facts.map(|fact| fact.subject.name.clone()));
        for text in &self.files.texts {
            let definitions = text.changed_items(Old).filter(|item| matches!(item.directive(), Some(("define", _))));
            // A `#define` with the same text among the new items still has its value.
            let edited = definitions.filter(|old| text.changed_items(New).all(|new| new.text != old.text));
            names.extend(edited.filter_map(|item| item.words().nth(1)));
        }
        if names.is_empty() {
            return Vec::new();
        }

        let mut changes = Vec::new();
        for inclusions in texts {
            let Inclusion { reading, text } = inclusions[0];
            let source = &reading.file.tree.source;
            if !source.is_preprocessed || !self.selection.has_file(reading.index, &self.files.pairs[reading.index]) {
                continue;
            }
            let is_disabled = disabled_lines(text);
            for item in items(text).iter().filter(|item| item.directive().is_none()) {
                let Some(name) = item.words().find(|word| names.contains(word)) else { continue };
                let line = item.lines[0];
                let is_unexpanded =
                    source.is_fypp && (item.text.starts_with(['$', '@']) || item.conditions.is_in_template());
                if is_unexpanded || !inclusions.iter().any(|inclusion| inclusion.is_active(line)) && !is_disabled(line)
                {
                    let reason = format!("'{name}' has changed, and no compared configuration compiles this use of it");
                    let place = Location::whole_line(text, line);
                    let change = changes.push_mut(untested_text(place, Cause::UncompiledLines, &reason));
                    // Any edit may decide the meaning of the name, and the text may have further uses of it.
                    self.files.texts.iter().for_each(|text| change.finding.add_change(text.digest()));
                    break;
                }
            }
        }
        changes
    }
}

fn by_verdict(verdict: Verdict, tested: Reason) -> Reason {
    if verdict == Verdict::NotCompared { Reason::NoVerdict } else { tested }
}

/// Clears the lines that were not compared, if the same unit has them between the same lines in the other version. A
/// procedure with `include 'mpif.h'` may move to another file.
fn acquit_moves(entries: &mut [Entry<'_>]) {
    let mut groups: BTreeMap<_, [Vec<&mut Reason>; 2]> = BTreeMap::new();
    for Entry { text, side, item, reason, unit, .. } in entries.iter_mut().filter(|entry| entry.unit.is_some()) {
        let items = &text.items[*side];
        let position = items.partition_point(|other| other.lines[0] < item.lines[0]);
        let around = items.iter().take(position + 2).skip(position.saturating_sub(1));
        let key = (&*unit, &item.conditions, Vec::from_iter(around.map(|item| &item.text)), &item.text);
        groups.entry(key).or_default()[*side].push(reason);
    }
    // Unequal counts mean that a copy of the line was added or removed.
    for group in groups.into_values().filter(|[old, new]| old.len() == new.len()) {
        group.into_iter().flatten().for_each(|reason| *reason = Reason::Moved);
    }
}
