//! Matches the units, statements, uses, renamed arrays and dimensions of two versions of a program to each other.
//!
//! Entry points: [`Correspondence::new`], which finds what was renamed or moved, and then [`AlignedVersions::new`],
//! after [`disambiguate`] has made the names unique. Before all these, [`types`] pairs the types that have moved.

pub(crate) mod correspondence;
pub(crate) mod dimensions;
pub(crate) mod disambiguate;
pub(crate) mod lifetimes;
pub(crate) mod matching;
pub(crate) mod namesakes;
pub(crate) mod pairs;
mod renamings;
pub(crate) mod types;

use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::digest;
use camfort_semantics::identity::EntityId;
use rustc_hash::{FxHashMap, FxHashSet};

use self::correspondence::Correspondence;
use self::dimensions::LayoutChange;
pub(crate) use self::renamings::Renamings;
use crate::snapshot::affine::{Atom, NewNames, plus_scaled};
use crate::snapshot::{ArrayUse, Snapshot, StatementSnapshot, UnitSnapshot, subscripts_text};

/// For each statement in the new version of a program unit, the corresponding statement in the old version.
pub(crate) enum StatementPairs {
    /// No statement was added or removed, so the indices are equal.
    InOrder,
    /// A map from the indices of new statements to the indices of old statements.
    ByNew(FxHashMap<usize, usize>),
}

impl StatementPairs {
    /// Returns the index of the old counterpart of a new statement.
    pub(super) fn old_index(&self, new: usize) -> Option<usize> {
        match self {
            StatementPairs::InOrder => Some(new),
            StatementPairs::ByNew(pairs) => pairs.get(&new).copied(),
        }
    }
}

/// The old and the new version of an array use.
#[derive(Clone, Copy)]
pub(crate) struct MatchedUse<'s> {
    pub old: &'s ArrayUse,
    pub new: &'s ArrayUse,
    /// The new version of its statement.
    pub statement: &'s StatementSnapshot,
}

/// Two versions of a program, with their corresponding units, statements and arrays matched.
pub(super) struct AlignedVersions<'s> {
    pub old: &'s Snapshot,
    pub new: &'s Snapshot,
    pub correspondence: &'s Correspondence,
    /// The indices of the matched units, as (old, new).
    pub units: Vec<(usize, usize)>,
    /// For each unit of the new version, the corresponding old unit and the pairs of matching statements.
    pub statements: Vec<Option<(&'s UnitSnapshot, StatementPairs)>>,
    /// The new names of the units and arrays that were renamed.
    pub renamings: Renamings,
}

impl<'s> AlignedVersions<'s> {
    /// Aligns the old and new versions of a program. `units` holds the indices of the matched units as (old, new).
    pub(super) fn new(
        old: &'s Snapshot,
        new: &'s Snapshot,
        correspondence: &'s Correspondence,
        units: Vec<(usize, usize)>,
    ) -> Self {
        let statements = new.units.iter().map(|_| None).collect();
        let mut versions =
            AlignedVersions { old, new, correspondence, statements, renamings: Renamings::default(), units };
        for &(old_index, new_index) in &versions.units {
            let (old_unit, new_unit) = (&old.units[old_index], &new.units[new_index]);
            if old_unit.path != new_unit.path {
                versions.renamings.units.insert(old_unit.path.clone(), new_unit.path.clone());
            }
        }
        // An array needs no entry if only its unit was renamed, because `current_name` follows that already.
        let arrays = correspondence.renamed_arrays().filter(|(old, new)| versions.renamings.current_name(old) != *new);
        let arrays = Vec::from_iter(arrays);
        versions.renamings.arrays.extend(arrays);
        versions.align(None);
        versions
    }

    /// Pairs the old and new statements. With `layouts`, those whose uses were all updated correctly go first, which
    /// separates statements that differ only in subscripts. Without, subscripts mislead: `a(1,j)` may be `a(j,1)` now.
    pub(super) fn align(&mut self, layouts: Option<&FxHashMap<EntityId, LayoutChange>>) {
        for &(old_index, new_index) in &self.units {
            let (old_unit, new_unit) = (&self.old.units[old_index], &self.new.units[new_index]);
            // If no statement was added or removed, the order determines the pairs.
            let hashes = |unit: &'s UnitSnapshot| unit.statements.iter().map(|statement| statement.hash);
            if hashes(old_unit).eq(hashes(new_unit)) {
                self.statements[new_index] = Some((old_unit, StatementPairs::InOrder));
                continue;
            }

            // The new names let the description of a statement, such as `a=` or `call step`, match after a renaming.
            let names = old_unit.uses().filter_map(|array_use| {
                let new_name = self.renamings.arrays.get(&array_use.array).filter(|array| !array.is_component())?;
                Some((array_use.name.clone(), Atom::variable(new_name.name())))
            });
            let procedures =
                self.renamings.units.iter().map(|(old, new)| (Atom::variable(old.name()), Atom::variable(new.name())));
            let names: NewNames = procedures.chain(names).collect();

            // If the statements that both versions have are in the same order, no subscripts are needed to pair them.
            let is_in_order =
                shared_statement_hashes(old_unit, new_unit) == shared_statement_hashes(new_unit, old_unit);
            // A statement without uses, such as `do i = 1, n`, can be told from its like only by its bounds.
            let token_of = |side: Side, statement: &StatementSnapshot| match layouts {
                Some(layouts) if !is_in_order || statement.uses.is_empty() => {
                    statement_token(statement, &|array_use| self.use_key(side, array_use, layouts))
                }
                _ => statement.hash,
            };
            let old_tokens: Vec<u64> = old_unit.statements.iter().map(|statement| token_of(Old, statement)).collect();
            let new_tokens: Vec<u64> = new_unit.statements.iter().map(|statement| token_of(New, statement)).collect();

            let pairs = matching::match_statements(
                (&old_unit.statements, &old_tokens),
                (&new_unit.statements, &new_tokens),
                &names,
            );
            let mut by_new = pairs.into_iter().map(|(old, new)| (new, old)).collect();
            pair_further_meanings(&new_unit.statements, &mut by_new);
            self.statements[new_index] = Some((old_unit, StatementPairs::ByNew(by_new)));
        }
    }

    /// Returns the current name of a use's array, and its subscripts in the new layout without the new dimensions.
    /// After a swap, the old `a(i,j)` and the new `a(j,i)` have the same key. A use of the wrong rank stays as written.
    fn use_key(
        &self,
        side: Side,
        array_use: &ArrayUse,
        layouts: &FxHashMap<EntityId, LayoutChange>,
    ) -> (EntityId, Option<String>) {
        let array = match side {
            Old => self.renamings.current_name(&array_use.array),
            New => array_use.array.clone(),
        };
        let Some(subscripts) = &array_use.subscripts else { return (array, None) };
        let has_rank = |layout: &&LayoutChange| subscripts.len() == [layout.old_rank, layout.rank()][side];
        let Some(layout) = layouts.get(&array).filter(has_rank) else {
            return (array, Some(subscripts_text(subscripts).to_string()));
        };

        let texts = layout.old_dimensions.iter().enumerate().map(|(new, &old)| match (side, old) {
            (Old, Some(old)) => subscripts[old].map(&|sum| plus_scaled(sum, 1, &layout.bounds[new].shift)).to_string(),
            (New, Some(_)) => subscripts[new].to_string(),
            (_, None) => String::new(),
        });
        (array, Some(Vec::from_iter(texts).join(",")))
    }

    /// Returns the current names of the arrays for which the subscripts of at least one use changed.
    pub(super) fn arrays_with_changed_subscripts(&self) -> FxHashSet<&'s EntityId> {
        let mut moved_arrays = FxHashSet::default();
        for (_, statements @ [old, new]) in self.matched_statements() {
            // Shared statements are equal. After a renaming, however, their uses may not pair by position.
            if self.renamings.is_empty() && std::ptr::eq(old, new) || new.uses.is_empty() {
                continue;
            }
            let uses = self.renamings.matched_uses(statements).into_iter();
            moved_arrays.extend(uses.filter(|[old, new]| old.subscripts != new.subscripts).map(|[_, new]| &new.array));
        }
        moved_arrays
    }

    /// Returns the matched uses of each array that `is_wanted` accepts. Those of all arrays would need too much memory.
    pub(super) fn matched_uses(
        &self,
        is_wanted: &dyn Fn(&EntityId) -> bool,
    ) -> FxHashMap<&'s EntityId, Vec<MatchedUse<'s>>> {
        let mut uses: FxHashMap<&EntityId, Vec<_>> = FxHashMap::default();
        for (_, statements @ [_, statement]) in self.matched_statements() {
            if !statement.uses.iter().any(|array_use| is_wanted(&array_use.array)) {
                continue;
            }
            for [old, new] in self.renamings.matched_uses(statements) {
                if is_wanted(&new.array) {
                    uses.entry(&new.array).or_default().push(MatchedUse { old, new, statement });
                }
            }
        }
        uses
    }

    /// Returns the old and the new version of each statement that has both, with its new unit.
    pub(super) fn matched_statements(&self) -> impl Iterator<Item = (&'s UnitSnapshot, [&'s StatementSnapshot; 2])> {
        let units = self.new.units.iter().zip(&self.statements).filter_map(|(unit, old)| Some((unit, old.as_ref()?)));
        units.flat_map(|(unit, &(old_unit, ref pairs))| {
            let statements = unit.statements.iter().enumerate();
            statements
                .filter_map(move |(index, new)| Some((unit, [&old_unit.statements[pairs.old_index(index)?], new])))
        })
    }
}

/// Gives each meaning of a statement an old version, if one of them has one. `a(j+m)` has two meanings if an `#if`
/// sets `m`, and both may replace `a(j)`.
fn pair_further_meanings(statements: &[StatementSnapshot], old_by_new: &mut FxHashMap<usize, usize>) {
    let is_same = |left: &StatementSnapshot, right: &StatementSnapshot| {
        left.hash == right.hash
            && left.provenance.start == right.provenance.start
            && left.provenance.path == right.provenance.path
    };
    let mut start = 0;
    for meanings in statements.chunk_by(is_same) {
        let indices = start..start + meanings.len();
        start = indices.end;
        let Some(old) = indices.clone().find_map(|index| old_by_new.get(&index).copied()) else { continue };
        for index in indices {
            old_by_new.entry(index).or_insert(old);
        }
    }
}

/// Returns the hashes, in order, of the statements of `unit` that use an array and also occur in `other_unit`.
fn shared_statement_hashes(unit: &UnitSnapshot, other_unit: &UnitSnapshot) -> Vec<u64> {
    let texts: FxHashSet<u64> = other_unit.statements.iter().map(|statement| statement.hash).collect();
    let with_arrays = unit.statements.iter().filter(|statement| !statement.uses.is_empty());
    with_arrays.map(|statement| statement.hash).filter(|hash| texts.contains(hash)).collect()
}

/// Hashes a statement with its loop bounds, and with the array and subscripts that `use_key` returns for each use.
fn statement_token(statement: &StatementSnapshot, use_key: &dyn Fn(&ArrayUse) -> (EntityId, Option<String>)) -> u64 {
    let loops = Vec::from_iter(statement.loops.iter().map(|around| (&around.variable, around.bounds.to_string())));
    digest(&(statement.hash, &statement.head, loops, Vec::from_iter(statement.uses.iter().map(use_key)))) as u64
}
