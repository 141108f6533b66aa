//! Finds the procedures and statements that changed.

use std::cell::LazyCell;
use std::ops::Range;
use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_interpreter::program::{Entity, File, ProgramUnit};
use camfort_project::workspace::program::SourceFile;
use camfort_semantics::names::SymbolKind;
use camfort_syntax::directives::Directives;
use camfort_syntax::visit::{Access, walk_references};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices};

use super::directives::{ParallelCode, removed_safeguard};
use super::liveness::Liveness;
use super::meaning::Meanings;
use super::operands::{ChangedOperand, OperandCounts, changed_operands};
use super::versions::{NEW, OLD, ProgramPair, Surroundings, is_procedure, units, with_internal_procedures};

/// The maximum number of statements that are tested because one moved statement has crossed them.
const MAX_CROSSED: usize = 4;

/// A statement that was edited, moved, added or removed.
#[derive(Clone, Debug)]
pub(super) struct ChangedStatement {
    pub(super) id: StatementId,
    /// The statement at the same place in the other version, if the two differ only in their values and conditions.
    pub(super) counterpart: Option<StatementId>,
    pub(super) operands: Vec<ChangedOperand>,
    /// The statements that have changed their order with this one, and that jump or share a variable with it.
    pub(super) crossed: Vec<StatementId>,
}

impl ChangedStatement {
    /// Describes some statements of a unit, given the operands of its changed statements and of the other version's.
    fn all(meanings: &Meanings<'_>, ids: &[StatementId], counts: [&OperandCounts; 2]) -> Vec<ChangedStatement> {
        let describe = |&id: &StatementId| {
            let operands = changed_operands(meanings, id, counts);
            ChangedStatement { id, counterpart: None, operands, crossed: Vec::new() }
        };
        ids.iter().map(describe).collect()
    }
}

/// The differences between two versions of one unit, without its internal procedures.
#[derive(Debug)]
pub(super) struct UnitChanges {
    /// The changed statements of each version, in order.
    pub(super) statements: [Vec<ChangedStatement>; 2],
    /// Whether the arguments differ in more than their names, kinds and bounds.
    pub(super) has_new_arguments: bool,
}

impl UnitChanges {
    pub(super) fn new(units: [ProgramUnit<'_>; 2], surroundings: &Surroundings) -> Self {
        let meanings = [OLD, NEW].map(|side| Meanings::new(units[side], side, surroundings));
        let diff = StatementDiff::new(&meanings);
        let ids = [OLD, NEW].map(|side| {
            let changed = diff.changed_positions(side).map(|(position, _)| diff.ids[side][position]);
            let mut ids = Vec::from_iter(changed.filter_map(|id| responsible_statement(units[side], id)));
            ids.sort_unstable();
            ids.dedup();
            ids
        });
        let counts = [OLD, NEW].map(|side| OperandCounts::new(&meanings[side], &ids[side]));
        let statements = [OLD, NEW]
            .map(|side| diff.changed_statements(&meanings, side, &ids[side], [&counts[side], &counts[1 - side]]));
        let [old, new] = units.map(|unit| Vec::from_iter(unit.dummies().into_iter().chain([unit.result()])));
        let is_reordered = |(position, dummy): (usize, &Option<Entity<'_>>)| {
            let namesake =
                old.iter().position(|own| own.zip(*dummy).is_some_and(|(own, dummy)| own.name() == dummy.name()));
            namesake.is_some_and(|own| own != position)
        };
        let has_new_arguments = !old
            .iter()
            .map(|dummy| dummy.map(kind_of_argument))
            .eq(new.iter().map(|dummy| dummy.map(kind_of_argument)))
            || new.iter().enumerate().any(is_reordered);
        UnitChanges { statements, has_new_arguments }
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.has_new_arguments && self.statements.iter().all(Vec::is_empty)
    }
}

/// The alignment of the statements of two versions of a unit.
struct StatementDiff {
    /// The statements that make up the control flow of each version, and the hashes of their meanings.
    ids: [Vec<StatementId>; 2],
    hashes: [Vec<u64>; 2],
    /// The ranges of positions in each version that replace each other.
    hunks: Vec<[Range<usize>; 2]>,
}

impl StatementDiff {
    fn new(meanings: &[Meanings<'_>; 2]) -> Self {
        let ids = meanings.each_ref().map(|meanings| control_statements(meanings.unit));
        let hashes = [OLD, NEW].map(|side| Vec::from_iter(ids[side].iter().map(|&id| meanings[side].statement(id))));
        let operations = capture_diff_slices(Algorithm::Myers, &hashes[OLD], &hashes[NEW]);
        let changes = operations.iter().filter(|operation| operation.tag() != DiffTag::Equal);
        let hunks = changes.map(|change: &DiffOp| [change.old_range(), change.new_range()]).collect();
        StatementDiff { ids, hashes, hunks }
    }

    fn changed_positions(&self, side: usize) -> impl Iterator<Item = (usize, &[Range<usize>; 2])> {
        self.hunks.iter().flat_map(move |hunk| hunk[side].clone().map(move |position| (position, hunk)))
    }

    /// Describes the statements `ids` of one version, which are responsible for its changed positions.
    fn changed_statements(
        &self,
        meanings: &[Meanings<'_>; 2],
        side: usize,
        ids: &[StatementId],
        counts: [&OperandCounts; 2],
    ) -> Vec<ChangedStatement> {
        let (unit, mut statements) = (meanings[side].unit, ChangedStatement::all(&meanings[side], ids, counts));
        let mut displaced = Vec::new();
        for (position, hunk) in self.changed_positions(side) {
            let id = self.ids[side][position];
            let Some(index) = responsible_statement(unit, id).and_then(|own| ids.binary_search(&own).ok()) else {
                continue;
            };
            if ids[index] == id {
                statements[index].counterpart = self.counterpart(meanings, side, position, hunk);
                statements[index].crossed = self.crossed(unit, side, position);
            } else {
                displaced.push(index);
            }
        }
        // A statement is not in its old place if its END or a label before it has moved.
        displaced.into_iter().for_each(|index| statements[index].counterpart = None);
        statements
    }

    /// Returns the hunks of the other version's changed statements that equal the one at a position.
    fn copies(&self, side: usize, position: usize) -> impl Iterator<Item = &[Range<usize>; 2]> {
        let is_equal = move |other: usize| self.hashes[1 - side][other] == self.hashes[side][position];
        self.changed_positions(1 - side).filter_map(move |(other, hunk)| is_equal(other).then_some(hunk))
    }

    /// See [`ChangedStatement::counterpart`].
    fn counterpart(
        &self,
        meanings: &[Meanings<'_>; 2],
        side: usize,
        position: usize,
        hunk: &[Range<usize>; 2],
    ) -> Option<StatementId> {
        let ids = |side: usize| &self.ids[side][hunk[side].clone()];
        let frames = |side: usize| ids(side).iter().map(move |&id| meanings[side].frame(id));
        frames(OLD).eq(frames(NEW)).then(|| ids(1 - side)[position - hunk[side].start])
    }

    /// See [`ChangedStatement::crossed`].
    fn crossed(&self, unit: ProgramUnit<'_>, side: usize, position: usize) -> Vec<StatementId> {
        let (file, id) = (unit.file, self.ids[side][position]);
        let Some(place) =
            self.copies(side, position).map(|hunk| hunk[side].start).min_by_key(|own| own.abs_diff(position))
        else {
            return Vec::new();
        };
        let is_simple = |id: StatementId| {
            file.is_executable(id)
                && !matches!(file.tree.statements[id].kind, construct_part!() | StatementKind::Do { .. })
        };
        let mut between = Vec::from_iter((position.min(place)..position.max(place)).filter(|&own| own != position));
        between.sort_by_key(|own| own.abs_diff(position));
        let others = between.into_iter().map(|own| self.ids[side][own]).filter(|&other| is_simple(other));
        others
            .filter(|&other| {
                is_simple(id) && !are_alternatives(&file.tree, [id, other]) && conflicts(file, [id, other])
            })
            .take(MAX_CROSSED)
            .collect()
    }
}

/// Returns whether two statements are in different branches of one construct.
fn are_alternatives(tree: &Tree, [first, second]: [StatementId; 2]) -> bool {
    let mut shared = tree.constructs_around(first).filter(|own| (own.headers[0]..=own.last).contains(&second));
    shared.any(|construct| construct.branch_header(first) != construct.branch_header(second))
}

/// Returns whether the order of two statements may matter: one jumps, or may change a variable that the other uses.
fn conflicts(file: &File, ids: [StatementId; 2]) -> bool {
    let [first, second] = ids.map(|id| {
        let mut accesses = Vec::new();
        walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
            let names = Vec::from_iter(reference.parts.iter().map(|part| part.name.name));
            accesses.push((names, access.requires_variable() || access == Access::Argument));
        });
        accesses
    });
    let overlap = |one: &[Name], other: &[Name]| one.iter().zip(other).all(|(one, other)| one == other);
    ids.iter().any(|&id| is_jump(file, id))
        || first.iter().any(|one| second.iter().any(|other| (one.1 || other.1) && overlap(&one.0, &other.0)))
}

/// Returns whether control may continue elsewhere than at the next statement.
pub(super) fn is_jump(file: &File, id: StatementId) -> bool {
    let kind = file.tree.statements[id].kind.executed_statement();
    matches!(kind, jump!() | StatementKind::Return(_) | StatementKind::Stop { .. })
}

/// Returns the type without its kind, and the rank.
fn kind_of_argument(dummy: Entity<'_>) -> (Option<String>, Option<u8>) {
    let type_name = |type_: camfort_semantics::names::SymbolType| match type_.intrinsic() {
        Some(intrinsic) => Some(intrinsic.category.to_string()),
        None => Some(dummy.file.names.derived_type(type_.derived()?)?.name.clone()),
    };
    (dummy.symbol().type_.and_then(type_name), dummy.symbol().shape.as_ref().map(|shape| shape.rank))
}

/// Returns the statement that must run to test a changed one: the header for a moved END, and the next executable
/// statement for a moved label.
fn responsible_statement(unit: ProgramUnit<'_>, id: StatementId) -> Option<StatementId> {
    let file = unit.file;
    match file.tree.constructs_around(id).next() {
        _ if file.is_executable(id) => Some(id),
        Some(construct) if construct.last == id => Some(construct.headers[0]),
        _ => unit
            .statements()
            .iter()
            .copied()
            .find(|&next| next > id && file.is_executable(next))
            .or_else(|| unit.statements().iter().copied().rfind(|&previous| file.is_executable(previous))),
    }
}

/// Returns the statements that make up the control flow of a unit.
fn control_statements(unit: ProgramUnit<'_>) -> Vec<StatementId> {
    let (file, tree) = (unit.file, &unit.file.tree);
    let is_relevant = |&id: &StatementId| {
        let ends_construct = tree
            .constructs_around(id)
            .next()
            .is_some_and(|construct| construct.last == id && file.is_executable(construct.headers[0]));
        let statement = &tree.statements[id];
        file.is_executable(id) && file.lock_routine(id).is_none()
            || ends_construct
            || statement.label.is_some() && !matches!(statement.kind, StatementKind::Format(_))
    };
    unit.statements().iter().copied().filter(is_relevant).collect()
}

/// Returns the names that a procedure and its internal procedures call, or may call.
pub(super) fn called_names(procedure: ProgramUnit<'_>) -> FxHashSet<&str> {
    let (file, mut names) = (procedure.file, FxHashSet::default());
    for &id in with_internal_procedures(procedure).flat_map(ProgramUnit::statements) {
        walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
            let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
            match &file.names.symbol(symbol).kind {
                SymbolKind::Generic { specifics, .. } => names.extend(specifics.iter().map(String::as_str)),
                SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
                    if access != Access::Declared =>
                {
                    names.insert(
                        file.names
                            .origin(&file.tree, symbol)
                            .map_or(Entity { file, id: symbol }.name(), |origin| origin.name),
                    );
                }
                _ => {}
            }
        });
    }
    names
}

/// Both versions of a procedure in one configuration.
#[derive(Clone, Copy)]
pub(super) struct Variant<'p> {
    pub(super) pair: &'p ProgramPair<'p>,
    pub(super) units: [ProgramUnit<'p>; 2],
}

impl<'p> Variant<'p> {
    /// Returns the statements of a unit of `side` that differ from the other version. All do if that lacks the unit.
    pub(super) fn changed_statements(&self, side: usize, unit: ProgramUnit<'_>) -> Vec<ChangedStatement> {
        if let Some(changes) = self.changes(side, unit) {
            return changes.statements[side].clone();
        }
        let (meanings, mut ids) = (Meanings::new(unit, side, self.pair.surroundings), control_statements(unit));
        ids.retain(|&id| unit.file.is_executable(id));
        ChangedStatement::all(&meanings, &ids, [&OperandCounts::new(&meanings, &ids), &OperandCounts::default()])
    }

    /// Returns the changes of a unit of `side`, or `None` if the other version lacks the unit.
    pub(super) fn changes(&self, side: usize, unit: ProgramUnit<'_>) -> Option<Arc<UnitChanges>> {
        let other = self.counterpart(side, unit)?;
        Some(self.pair.changes(if side == OLD { [unit, other] } else { [other, unit] }))
    }

    pub(super) fn counterpart(&self, side: usize, unit: ProgramUnit<'_>) -> Option<ProgramUnit<'_>> {
        let (own, other) = (self.units[side], self.units[1 - side]);
        match unit.host_procedure() {
            _ if unit.key() == own.key() => Some(other),
            Some(host) if host.key() == own.key() => {
                with_internal_procedures(other).skip(1).find(|inner| inner.name() == unit.name())
            }
            _ => self.pair.counterpart(side, unit, Some(other.file)),
        }
    }

    /// Returns whether a statement only allocates or deallocates variables that the other version lacks or does not
    /// allocate. All their uses have changed then, and the runs that test those take the bounds from this statement.
    pub(super) fn allocates_own_variables(&self, side: usize, unit: ProgramUnit<'_>, id: StatementId) -> bool {
        let (StatementKind::Allocate { objects, .. } | StatementKind::Deallocate { objects, .. }) =
            unit.file.tree.statements[id].kind.executed_statement()
        else {
            return false;
        };
        let is_own = |object: &Reference| {
            let symbol = unit.file.names.symbol_at(id, object.parts[0].name.name)?;
            let variable = self.pair.programs[side].home(Entity { file: unit.file, id: symbol });
            let other = self.counterpart(side, variable.owner()?)?.declared(variable.name()).map(Entity::symbol);
            Some(object.parts.len() == 1 && other.is_none_or(|other| !other.is_allocatable && !other.is_pointer))
        };
        objects.iter().all(|object| is_own(object) == Some(true))
    }

    /// Returns the changed statements of the procedure and its internal procedures in one version.
    pub(super) fn own_changes(&self, side: usize) -> impl Iterator<Item = StatementId> {
        let units = with_internal_procedures(self.units[side]);
        units.flat_map(move |unit| self.changed_statements(side, unit)).map(|statement| statement.id)
    }

    /// Returns the words in the changed statements of each version.
    pub(super) fn changed_words(&self) -> [FxHashSet<&'p [u8]>; 2] {
        [OLD, NEW].map(|side| {
            let texts = self.own_changes(side).map(|id| self.units[side].file.source_text(id));
            texts.flat_map(camfort_source::words).collect()
        })
    }
}

/// A procedure that both versions have, and that changed itself or calls one in its file that did.
pub(super) struct ChangedProcedure<'p> {
    /// The procedure in each configuration in which it has changed statements. If there is none, the first in which it
    /// exists.
    pub(super) variants: Vec<Variant<'p>>,
    pub(super) has_new_arguments: bool,
    /// A change that no run can test, as a clause.
    pub(super) untestable_change: Option<String>,
    pub(super) has_changed_statements: bool,
    pub(super) has_changed_directives: bool,
    /// The edited procedures of the same file that this one calls directly, unless its own statements changed.
    pub(super) edited_callees: Vec<ProgramUnit<'p>>,
}

impl ChangedProcedure<'_> {
    fn is_edited(&self) -> bool {
        self.has_changed_statements || self.has_new_arguments || self.untestable_change.is_some()
    }

    /// Returns the procedure in the new version.
    pub(super) fn unit(&self) -> ProgramUnit<'_> {
        self.variants[0].units[NEW]
    }
}

/// Returns the location of a statement of a file.
pub(super) fn location(file: &File, id: StatementId) -> Location {
    Location::from_span(&file.tree.source.texts, file.tree.statements[id].span)
}

/// Returns the changed procedures of a file of the new version, given its configurations.
pub(super) fn changed_procedures<'p>(source: &SourceFile, pairs: &[&'p ProgramPair<'p>]) -> Vec<ChangedProcedure<'p>> {
    let is_compared = |unit: ProgramUnit<'_>| {
        is_procedure(unit) && unit.host_procedure().is_none()
            || unit.file.tree.units[unit.id].kind == UnitKind::BlockData
    };
    let mut all_variants: Vec<Vec<Variant<'p>>> = Vec::new();
    for &pair in pairs {
        let paths = pair.surroundings.paths_of(source);
        let [old_file, new_file] = [OLD, NEW].map(|side| pair.programs[side].file_at(paths[side]?));
        for unit in new_file.into_iter().flat_map(units).filter(|&unit| is_compared(unit)) {
            let Some(old) = pair.counterpart(NEW, unit, old_file) else { continue };
            let variant = Variant { pair, units: [old, unit] };
            match all_variants.iter_mut().find(|variants| variants[0].units[NEW].path() == unit.path()) {
                Some(variants) => variants.push(variant),
                None => all_variants.push(vec![variant]),
            }
        }
    }
    let mut directives: FxHashMap<*const File, Directives> = FxHashMap::default();
    let mut parallel_code = |unit: ProgramUnit<'_>| {
        ParallelCode::new(unit, directives.entry(unit.file).or_insert_with(|| Directives::parse(&unit.file.tree)))
    };
    let describe = |mut variants: Vec<Variant<'p>>| {
        let initial_values =
            |unit: ProgramUnit<'p>| Vec::from_iter(unit.statements().iter().map(|&id| unit.file.source_text(id)));
        let untestable_change = match variants[0].units {
            [old, new] if !is_procedure(new) => {
                (initial_values(old) != initial_values(new)).then_some("the initial values in COMMON may have changed")
            }
            _ => (uncompiled_lines(&variants, OLD) != uncompiled_lines(&variants, NEW))
                .then_some("lines changed that no preprocessor configuration compiles"),
        };
        let (mut untestable_change, mut has_changed_directives) = (untestable_change.map(str::to_owned), false);
        for &Variant { pair, units } in &variants {
            untestable_change = untestable_change.or_else(|| unassigned_result(units));
            let code = units.map(&mut parallel_code);
            has_changed_directives |= code[OLD].differs_from(&code[NEW]);
            let whole_change = || [OLD, NEW].map(|side| ParallelCode::in_files(pair.edited_files(side)));
            untestable_change = untestable_change.or_else(|| removed_safeguard(&code, whole_change));
        }
        let has_new_arguments = variants.iter().any(|variant| variant.pair.changes(variant.units).has_new_arguments);
        let is_changed =
            |variant: &Variant<'p>| variant.own_changes(OLD).chain(variant.own_changes(NEW)).next().is_some();
        let has_changed_statements = variants.iter().any(is_changed);
        if has_changed_statements {
            variants.retain(is_changed)
        } else {
            variants.truncate(1)
        }
        ChangedProcedure {
            variants,
            has_new_arguments,
            untestable_change,
            has_changed_statements,
            has_changed_directives,
            edited_callees: Vec::new(),
        }
    };
    let mut procedures = Vec::from_iter(all_variants.into_iter().map(describe));
    let edited_units =
        Vec::from_iter(procedures.iter().filter(|own| own.is_edited()).map(|own| own.variants[0].units[NEW]));
    for caller in procedures.iter_mut().filter(|own| !own.has_changed_statements) {
        let unit = caller.variants[0].units[NEW];
        let names = called_names(unit);
        let is_called = |callee: &&ProgramUnit<'_>| callee.file.id == unit.file.id && names.contains(callee.name());
        let callees = edited_units.iter().filter(|_| unit.file.tree.subprogram(unit.id).is_some()).filter(is_called);
        caller.edited_callees = callees.copied().collect();
    }
    procedures.retain(|own| own.is_edited() || own.has_changed_directives || !own.edited_callees.is_empty());
    procedures
}

/// Returns a clause about a scalar argument that has become INTENT(OUT), although a path does not assign it.
fn unassigned_result([old, new]: [ProgramUnit<'_>; 2]) -> Option<String> {
    let is_out = |dummy: Entity<'_>| dummy.symbol().intent == Some(Intent::Out);
    let pairs = old.dummies().into_iter().zip(new.dummies()).filter_map(|(old, new)| old.zip(new));
    let mut results = pairs.filter_map(|(old, new)| (is_out(new) && !is_out(old)).then_some(new));
    let liveness = LazyCell::new(|| Liveness::new(new));
    let result = results.find(|own| own.symbol().shape.is_none() && liveness.may_stay_unassigned(own.id))?;
    Some(format!("'{}' has become INTENT(OUT), but a path does not assign it", result.name()))
}

/// Returns the code lines of one version of a procedure that are inactive in all its variants, without their blanks.
fn uncompiled_lines(variants: &[Variant<'_>], side: usize) -> Vec<Vec<u8>> {
    let unit = variants[0].units[side];
    let (tree, text) = (&unit.file.tree, unit.file.tree.source.texts.root());
    let [first, last] = [tree.units[unit.id].first, tree.units[unit.id].last].map(|id| tree.statements[id].span);
    if !tree.source.texts.is_in_root(first) || !tree.source.texts.is_in_root(last) {
        return Vec::new();
    }
    let is_inactive = |&line: &u32| {
        let offset = text.line_start(line);
        variants.iter().all(|variant| {
            variant.units[side]
                .file
                .tree
                .source
                .inactive_spans
                .iter()
                .any(|span| (span.start..span.end).contains(&offset))
        })
    };
    let is_comment = |line: &[u8]| {
        tree.source.form == camfort_source::SourceForm::Fixed && matches!(line.first(), Some(b'c' | b'C' | b'*'))
    };
    let code = |line: &[u8]| {
        Vec::from_iter(
            line.iter()
                .take_while(|&&byte| byte != b'!')
                .filter(|byte| !byte.is_ascii_whitespace())
                .map(u8::to_ascii_lowercase),
        )
    };
    let lines = (text.line_at(first.start)..text.line_at(last.start)).filter(is_inactive).map(|line| text.line(line));
    lines
        .filter(|line| !is_comment(line))
        .map(code)
        .filter(|line| !line.is_empty() && !line.starts_with(b"#"))
        .collect()
}
