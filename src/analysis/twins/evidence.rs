//! Collects the evidence of a whole file for and against each departure.
//!
//! One pair says little: correct code is full of twins that share a name or an offset on purpose. A departure becomes
//! credible when the rest of the file shows that the substitution normally applies, and never shows it being skipped.

use std::hash::Hash;

use rustc_hash::{FxHashMap, FxHashSet};

use super::compare::{Departure, Following, LeafSlot, LeafToken, TwinComparison, TwinContext};
use super::fragment::{Fragment, LeafId};
use super::pairs::TwinPair;
use crate::syntax::{Name, UnitId};

/// The maximum distance, in statements, between two members of a list of siblings.
pub const SIBLING_DISTANCE: usize = 8;

/// A departure that is the only fault of its copy, so that correcting it makes the twins match.
#[derive(Clone, Copy, Debug)]
pub struct TwinSuspicion<'p, 't> {
    pub departure: &'p Departure,
    pub comparison: &'p TwinComparison<'t>,
    pub model: &'p Fragment,
    pub copy: &'p Fragment,
}

impl TwinSuspicion<'_, '_> {
    /// Returns the number of statements from the model to the copy, in either direction.
    pub fn distance(&self) -> usize {
        self.model.statement.index().abs_diff(self.copy.statement.index())
    }
}

/// Returns the suspicions that the pairs of a file raise.
pub fn suspicions<'p, 't>(context: TwinContext<'p, 't>, pairs: &'p [TwinPair<'t>]) -> Vec<TwinSuspicion<'p, 't>> {
    let mut found = Vec::new();
    for pair in pairs {
        for (model, copy) in [(0, 1), (1, 0)] {
            let comparison = &pair.comparisons[model];
            // A wrong token may also show as one fault when the comparison runs the other way.
            if let [departure] = comparison.departures.as_slice()
                && comparison.irregularities == 0
                && pair.comparisons[copy].faults() <= 1
            {
                let [model, copy] = [model, copy].map(|side| &context.file.fragments[pair.fragments[side]]);
                found.push(TwinSuspicion { departure, comparison, model, copy });
            }
        }
    }
    found
}

/// The number of occurrences of a name in the compared statements of a unit.
#[derive(Clone, Copy, Default, Debug)]
pub struct NameUses {
    pub all: usize,
    /// The occurrences that are not the target of an assignment.
    pub reads: usize,
}

/// The outcome of all comparisons of a file, counted by token and by name.
#[derive(Default, Debug)]
pub struct FileEvidence {
    followed: FxHashMap<LeafToken, usize>,
    followed_by_siblings: FxHashMap<LeafToken, usize>,
    /// For each token of a model, the leaves that depart from it.
    departed: FxHashMap<LeafToken, FxHashSet<LeafId>>,
    renamed: FxHashMap<(Name, Name), usize>,
    renamed_leaves: FxHashSet<LeafId>,
    /// For two names in ascending order, the leaves that keep one of them where the other is predicted.
    kept: FxHashMap<(Name, Name), FxHashSet<LeafId>>,
    /// For each array, the leaves whose subscripts break a pattern.
    irregular: FxHashMap<Name, FxHashSet<LeafId>>,
    uses: FxHashMap<(UnitId, Name), NameUses>,
}

impl FileEvidence {
    pub fn new(context: TwinContext<'_, '_>, pairs: &[TwinPair<'_>]) -> Self {
        let mut evidence = FileEvidence::default();
        for leaf in &context.file.leaves {
            if let Some(unit) = context.tree.unit_of[leaf.statement] {
                let uses = evidence.uses.entry((unit, leaf.name)).or_default();
                uses.all += 1;
                uses.reads += usize::from(!leaf.is_target);
            }
        }
        for pair in pairs {
            if pair.faults() == 0 {
                evidence.add_match(context, pair);
            }
            // Fragments with many unrelated names have the same skeleton by chance.
            let related = pair.comparisons.iter().filter(|one| one.unrelated <= 1 && one.irregularities == 0);
            related.flat_map(|one| &one.departures).for_each(|departure| evidence.add_departure(context, departure));
        }
        evidence
    }

    /// Records a pair without faults.
    fn add_match(&mut self, context: TwinContext<'_, '_>, pair: &TwinPair<'_>) {
        let [earlier, later] = pair.fragments.map(|fragment| context.file.fragments[fragment].statement.index());
        for comparison in &pair.comparisons {
            for &token in &comparison.followers {
                *self.followed.entry(token).or_default() += 1;
                if later - earlier <= SIBLING_DISTANCE {
                    *self.followed_by_siblings.entry(token).or_default() += 1;
                }
            }
            if comparison.unrelated <= 1 {
                comparison.renamings.iter().for_each(|&renaming| *self.renamed.entry(renaming).or_default() += 1);
            }
        }
        if pair.comparisons[0].unrelated == 0 {
            let is_renamed = |&&(left, right): &&(LeafId, LeafId)| context.leaf(left).name != context.leaf(right).name;
            let renamed = pair.alignment.pairs.iter().filter(is_renamed);
            self.renamed_leaves.extend(renamed.flat_map(|&(left, right)| [left, right]));
        }
    }

    fn add_departure(&mut self, context: TwinContext<'_, '_>, departure: &Departure) {
        self.departed.entry((departure.model, departure.expected())).or_default().insert(departure.suspect());
        if matches!(departure.slot, LeafSlot::Subscript(_)) && departure.is_kept {
            self.irregular.entry(context.leaf(departure.suspect()).name).or_default().insert(departure.suspect());
        }
        if let Some(new) = context.predicted_name(departure).filter(|_| departure.is_kept) {
            let old = context.leaf(departure.model).name;
            self.kept.entry((old.min(new), old.max(new))).or_default().insert(departure.suspect());
        }
    }

    /// Returns the number of other twins of the model in which the token follows the substitution.
    pub fn witnesses(&self, departure: &Departure) -> usize {
        count(&self.followed, &(departure.model, departure.expected()))
    }

    /// Returns the number of [witnesses](Self::witnesses) that are close enough to the model to be its siblings.
    pub fn siblings(&self, departure: &Departure) -> usize {
        count(&self.followed_by_siblings, &(departure.model, departure.expected()))
    }

    /// Returns the number of other twins of the model in which the token departs too.
    pub fn dissenters(&self, departure: &Departure) -> usize {
        others(self.departed.get(&(departure.model, departure.expected())), departure.suspect())
    }

    /// Whether the suspect token follows the substitution of another twin, which shows that it is meant.
    pub fn is_confirmed(&self, departure: &Departure) -> bool {
        let follows = |following| self.followed.contains_key(&(departure.suspect(), following));
        follows(departure.expected()) || matches!(departure.slot, LeafSlot::Subscript(_)) && follows(Following::Unmoved)
    }

    /// Whether a closely related twin without faults has another name in place of this leaf.
    pub fn is_renamed_elsewhere(&self, leaf: LeafId) -> bool {
        self.renamed_leaves.contains(&leaf)
    }

    /// Returns the number of pairs without faults that rename `old` to `new`.
    pub fn precedents(&self, old: Name, new: Name) -> usize {
        count(&self.renamed, &(old, new))
    }

    /// Returns the number of leaves other than `suspect` that keep one of two names where the other is predicted.
    pub fn habit(&self, old: Name, new: Name, suspect: LeafId) -> usize {
        others(self.kept.get(&(old.min(new), old.max(new))), suspect)
    }

    /// Returns the number of leaves of an array, other than `suspect`, that keep a subscript against a pattern.
    pub fn subscript_habit(&self, array: Name, suspect: LeafId) -> usize {
        others(self.irregular.get(&array), suspect)
    }

    /// Returns the uses of a name in the units of the model and the copy.
    pub fn uses(&self, suspicion: &TwinSuspicion<'_, '_>, name: Name) -> NameUses {
        let in_unit = |unit| self.uses.get(&(unit, name)).copied().unwrap_or_default();
        let (model, copy) = (in_unit(suspicion.model.unit), in_unit(suspicion.copy.unit));
        if suspicion.model.unit == suspicion.copy.unit {
            return copy;
        }
        NameUses { all: model.all + copy.all, reads: model.reads + copy.reads }
    }
}

fn count<K: Eq + Hash>(counts: &FxHashMap<K, usize>, key: &K) -> usize {
    counts.get(key).copied().unwrap_or(0)
}

fn others(leaves: Option<&FxHashSet<LeafId>>, suspect: LeafId) -> usize {
    leaves.map_or(0, |leaves| leaves.len() - usize::from(leaves.contains(&suspect)))
}
