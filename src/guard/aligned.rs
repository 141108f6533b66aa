//! Two versions of a program, with their units, statements, uses and renamed arrays matched to each other.

use std::collections::hash_map::DefaultHasher;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use rustc_hash::{FxHashMap, FxHashSet};

use super::affine::shifted;
use super::layout::Layout;
use super::matching;
use super::snapshot::{ArrayDeclaration, ArrayUse, Snapshot, StatementSnapshot, UnitSnapshot, list, own_name};

/// One use of an array, with its statement and program unit.
#[derive(Clone, Copy)]
pub(super) struct UseSite<'s> {
    pub unit: &'s UnitSnapshot,
    pub statement: usize,
    pub used: usize,
}

impl<'s> UseSite<'s> {
    pub(super) fn statement(self) -> &'s StatementSnapshot {
        &self.unit.statements[self.statement]
    }

    pub(super) fn used(self) -> &'s ArrayUse {
        &self.statement().uses[self.used]
    }
}

/// For each statement in the new version of a program unit, the corresponding statement in the old version.
pub(super) enum StatementPairs {
    /// No statement was added or removed, so the indices are equal.
    InOrder,
    /// A map from the indices of new statements to the indices of old statements.
    ByNew(FxHashMap<usize, usize>),
}

impl StatementPairs {
    /// Returns the index of the old counterpart of a new statement.
    pub(super) fn old(&self, new: usize) -> Option<usize> {
        match self {
            StatementPairs::InOrder => Some(new),
            StatementPairs::ByNew(pairs) => pairs.get(&new).copied(),
        }
    }
}

/// The new version of a program unit, its old version, and the pairs of matching statements.
type MatchedUnit<'a, 's> = (&'s UnitSnapshot, &'s UnitSnapshot, &'a StatementPairs);

/// Two versions of a program, with their corresponding units, statements and arrays matched.
pub(super) struct Aligned<'s> {
    pub old: &'s Snapshot,
    pub new: &'s Snapshot,
    /// The indices of the matched units, as (old, new).
    pub units: Vec<(usize, usize)>,
    /// For each unit of the new version, the corresponding old unit and the pairs of matching statements.
    pub statements: Vec<Option<(&'s UnitSnapshot, StatementPairs)>>,
    /// The new names of the units and arrays that were renamed.
    pub names: Renamings,
}

/// The units and arrays that were renamed.
#[derive(Clone, Debug, Default)]
pub(super) struct Renamings {
    /// A map from old unit names to new unit names.
    units: FxHashMap<String, String>,
    /// A map from old array names to new array names.
    arrays: FxHashMap<String, String>,
}

impl Renamings {
    /// Returns whether nothing was renamed.
    fn is_empty(&self) -> bool {
        self.units.is_empty() && self.arrays.is_empty()
    }

    /// Returns the current name of an array, given its name in the old version.
    pub(super) fn current(&self, array: &str) -> String {
        if let Some(now) = self.arrays.get(array) {
            return now.clone();
        }
        match array.rsplit_once("::") {
            Some((unit, name)) => match self.units.get(unit) {
                Some(now) => format!("{now}::{name}"),
                None => array.to_owned(),
            },
            None => array.to_owned(),
        }
    }
}

impl<'s> Aligned<'s> {
    /// Aligns the old and new versions of a program. `units` holds the indices of the matched units as (old, new).
    pub(super) fn new(old: &'s Snapshot, new: &'s Snapshot, units: Vec<(usize, usize)>) -> Self {
        let mut aligned = Aligned {
            old,
            new,
            statements: new.units.iter().map(|_| None).collect(),
            names: Renamings::default(),
            units,
        };
        for &(was, now) in &aligned.units {
            let (was, now) = (&old.units[was], &new.units[now]);
            if was.name != now.name {
                aligned.names.units.insert(was.name.clone(), now.name.clone());
            }
        }
        let renamed: Vec<(String, String)> =
            aligned.units.iter().flat_map(|&(was, now)| aligned.renamed_in(&old.units[was], &new.units[now])).collect();
        aligned.names.arrays.extend(renamed);
        aligned.align(None);
        aligned
    }

    /// Matches the old statements to the new statements. If the layout changes are known, statements whose array uses
    /// were all updated correctly are matched first. This distinguishes statements that differ only in their
    /// subscripts. Without layouts, subscripts would mislead, because after a swap `a(1,j)` corresponds to the old
    /// `a(j,1)`.
    pub(super) fn align(&mut self, layouts: Option<&FxHashMap<String, Layout>>) {
        for &(was, now) in &self.units {
            let (old_unit, new_unit) = (&self.old.units[was], &self.new.units[now]);
            // If no statement was added or removed, the order determines the pairs.
            let hashes = |unit: &'s UnitSnapshot| unit.statements.iter().map(|statement| statement.hash);
            if hashes(old_unit).eq(hashes(new_unit)) {
                self.statements[now] = Some((old_unit, StatementPairs::InOrder));
                continue;
            }
            let names = old_unit.statements.iter().flat_map(|statement| &statement.uses).filter_map(|used| {
                let now = self.names.arrays.get(&*used.array)?;
                Some((used.name.to_string(), own_name(now).to_owned()))
            });
            let names: FxHashMap<String, String> = names.collect();
            let layout_of = |array: &str| layouts.and_then(|layouts| layouts.get(array));
            // If only unlike statements came or went, the order still determines the pairs of the others.
            let is_in_order = shared_texts(old_unit, new_unit) == shared_texts(new_unit, old_unit);
            // Transform old subscripts to the new layout, and omit the new dimensions on both sides.
            let token_of = |statement: &StatementSnapshot, is_old: bool| {
                if layouts.is_none() || is_in_order && !statement.uses.is_empty() {
                    return statement.hash;
                }
                token(statement, &|used| {
                    let array = if is_old { self.names.current(&used.array) } else { used.array.to_string() };
                    let subscripts = used.subscripts.as_ref().map(|all| match layout_of(&array) {
                        Some(layout) if all.len() == if is_old { layout.old_rank } else { layout.rank() } => {
                            let kept = |(new, from): (usize, &Option<usize>)| match from {
                                Some(from) if is_old => {
                                    all[*from].map(&|one| shifted(one, layout.shift[new])).to_string()
                                }
                                Some(_) => all[new].to_string(),
                                None => String::new(),
                            };
                            layout.from.iter().enumerate().map(kept).collect::<Vec<_>>().join(",")
                        }
                        _ => list(Some(all)),
                    });
                    (array, subscripts)
                })
            };
            let old_tokens: Vec<u64> = old_unit.statements.iter().map(|statement| token_of(statement, true)).collect();
            let new_tokens: Vec<u64> = new_unit.statements.iter().map(|statement| token_of(statement, false)).collect();
            let pairs =
                matching::statements((&old_unit.statements, &old_tokens), (&new_unit.statements, &new_tokens), &names);
            let by_new = pairs.into_iter().map(|(old, new)| (new, old)).collect();
            self.statements[now] = Some((old_unit, StatementPairs::ByNew(by_new)));
        }
    }

    /// Finds the renamed arrays of a unit. A removed array and an added array are paired if they have the same type,
    /// kind and bounds, and no other removed or added array does.
    fn renamed_in(&self, old: &'s UnitSnapshot, new: &'s UnitSnapshot) -> Vec<(String, String)> {
        let is_in = |unit: &UnitSnapshot, array: &str| unit.arrays.iter().any(|declared| declared.array == array);
        let gone: Vec<&ArrayDeclaration> =
            old.arrays.iter().filter(|declared| !is_in(new, &self.names.current(&declared.array))).collect();
        let is_new = |array: &str| old.arrays.iter().all(|declared| self.names.current(&declared.array) != array);
        let came: Vec<&ArrayDeclaration> = new.arrays.iter().filter(|declared| is_new(&declared.array)).collect();
        let is_kind =
            |one: &ArrayDeclaration, other: &ArrayDeclaration| one.type_ == other.type_ && one.kind == other.kind;
        let is_same =
            |one: &ArrayDeclaration, other: &ArrayDeclaration| is_kind(one, other) && one.bounds == other.bounds;
        let only = |of: &ArrayDeclaration,
                    among: &[&'s ArrayDeclaration],
                    same: &dyn Fn(&ArrayDeclaration, &ArrayDeclaration) -> bool| {
            let mut found = among.iter().copied().filter(|other| same(of, other));
            found.next().filter(|_| found.next().is_none())
        };
        let pair = |was: &&ArrayDeclaration| {
            let same = |same: &dyn Fn(&ArrayDeclaration, &ArrayDeclaration) -> bool| {
                let now = only(was, &came, same)?;
                only(now, &gone, same).map(|_| (was.array.clone(), now.array.clone()))
            };
            same(&is_same).or_else(|| same(&is_kind))
        };
        gone.iter().filter_map(pair).collect()
    }

    /// Returns the current names of the arrays for which the subscripts of at least one use changed.
    pub(super) fn moved(&self) -> FxHashSet<&'s str> {
        let mut moved = FxHashSet::default();
        for (unit, was, pairs) in self.matched_units() {
            // Shared statements are equal. After a renaming, however, their uses may not pair by position.
            if self.names.is_empty() && Arc::ptr_eq(&unit.statements, &was.statements) {
                continue;
            }
            self.visit_uses((unit, was, pairs), &|_| true, &mut |before, now| {
                if before.used().subscripts != now.used().subscripts {
                    moved.insert(&*now.used().array);
                }
            });
        }
        moved
    }

    /// Returns the matched uses as (old, new), grouped by array. Only the arrays that `is_wanted` accepts are included,
    /// because the uses of all arrays would need too much memory.
    pub(super) fn uses(&self, is_wanted: &dyn Fn(&str) -> bool) -> FxHashMap<&'s str, Vec<(UseSite<'s>, UseSite<'s>)>> {
        let mut uses: FxHashMap<&str, Vec<(UseSite<'s>, UseSite<'s>)>> = FxHashMap::default();
        for matched in self.matched_units() {
            self.visit_uses(matched, is_wanted, &mut |before, now| {
                if is_wanted(&now.used().array) {
                    uses.entry(&*now.used().array).or_default().push((before, now));
                }
            });
        }
        uses
    }

    /// Returns each new unit that has an old counterpart, together with that counterpart.
    fn matched_units(&self) -> impl Iterator<Item = MatchedUnit<'_, 's>> {
        let units = self.new.units.iter().zip(&self.statements);
        units.filter_map(|(unit, statements)| statements.as_ref().map(|(was, pairs)| (unit, *was, pairs)))
    }

    /// Visits the matched array uses of a unit as (old, new). Only statements whose new version uses a wanted array are
    /// visited.
    fn visit_uses(
        &self,
        (unit, was, pairs): MatchedUnit<'_, 's>,
        is_wanted: &dyn Fn(&str) -> bool,
        visit: &mut dyn FnMut(UseSite<'s>, UseSite<'s>),
    ) {
        for (now, new) in unit.statements.iter().enumerate() {
            let Some(before) = pairs.old(now).filter(|_| new.uses.iter().any(|used| is_wanted(&used.array))) else {
                continue;
            };
            for (old_use, new_use) in matching::uses(&was.statements[before], new, &|array| self.names.current(array)) {
                let before = UseSite { unit: was, statement: before, used: old_use };
                visit(before, UseSite { unit, statement: now, used: new_use });
            }
        }
    }
}

/// Returns the hashes of the statements of `unit` that use an array and whose text also occurs in `other`, in order.
fn shared_texts(unit: &UnitSnapshot, other: &UnitSnapshot) -> Vec<u64> {
    let texts: FxHashSet<u64> = other.statements.iter().map(|statement| statement.hash).collect();
    let with_arrays = unit.statements.iter().filter(|statement| !statement.uses.is_empty());
    with_arrays.map(|statement| statement.hash).filter(|hash| texts.contains(hash)).collect()
}

/// Hashes a statement with its loop bounds and array uses, for matching. `written` returns the array and the subscripts
/// to hash for a use.
fn token(statement: &StatementSnapshot, written: &dyn Fn(&ArrayUse) -> (String, Option<String>)) -> u64 {
    let mut hasher = DefaultHasher::new();
    (statement.hash, &statement.head).hash(&mut hasher);
    for one in &statement.loops {
        (&one.variable, one.bounds.to_string()).hash(&mut hasher);
    }
    for used in &statement.uses {
        written(used).hash(&mut hasher);
    }
    hasher.finish()
}
