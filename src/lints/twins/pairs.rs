//! Chooses the pairs of statements or terms (fragments) to compare, and matches their tokens.
//!
//! Each fragment is paired with a bounded number of earlier ones, so the work is linear in the size of the file.

use camfort_source::limits;
use camfort_syntax::{NameTable, StatementId};
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::align::{SiteMatcher, SitePair};
use super::exchange::AxisExchange;
use super::fragment::{FileFragments, FragmentId, SkeletonLabel};
use super::parts::stem;
use super::site::{SiteKind, TwinSite, key_of};
use super::substitution::TwinSubstitution;

/// The maximum number of names, numbers and indices in a fragment that is compared. A comparison takes time quadratic
/// in this number.
const MAX_ELEMENTS: usize = 600;
/// The number of statements before and after a pair of similar statements that are searched for the same changes.
const BLOCK_RADIUS: usize = 4;
/// The maximum distance, in statements, between two consecutive *siblings*: nearby fragments with the same structure.
const SIBLING_DISTANCE: usize = 12;

/// Two similar statements or terms whose tokens have been matched. In each two-element array, the earlier fragment
/// comes first.
#[derive(Debug)]
struct TwinPair<'t> {
    fragments: [FragmentId; 2],
    sites: Vec<SitePair>,
    /// The changes from the earlier fragment to the later fragment, and the changes in the opposite direction.
    substitutions: [TwinSubstitution<'t>; 2],
    /// See [`TwinComparison::sibling_rank`].
    sibling_rank: Option<usize>,
}

/// A pair of similar fragments in which one (the *model*) is taken to be right, and the other (the *copy*) is examined.
#[derive(Debug)]
pub(super) struct TwinComparison<'p, 't> {
    pub model: FragmentId,
    pub copy: FragmentId,
    pub substitution: &'p TwinSubstitution<'t>,
    /// The number of statements between the fragments, plus one; 0 within one statement.
    pub distance: usize,
    /// For nearby fragments with the same structure, the number of other such fragments between them: 0 or 1.
    pub sibling_rank: Option<usize>,
    /// The *block*: the indices of the nearby comparisons that share a change with this one. Their statements are at
    /// the same offset from the model and from the copy.
    pub block: SmallVec<[usize; 4]>,
    sites: &'p [SitePair],
}

impl TwinComparison<'_, '_> {
    /// Returns each site of the model with its counterpart in the copy.
    pub(super) fn sites(&self) -> impl ExactSizeIterator<Item = SitePair> {
        self.sites.iter().map(|&[left, right]| if self.model < self.copy { [left, right] } else { [right, left] })
    }
}

/// The pairs of similar statements and terms in a file.
pub(super) struct TwinPairs<'f, 't> {
    file: &'f FileFragments<'t>,
    names: &'t NameTable,
    pairs: Vec<TwinPair<'t>>,
    /// The index of each pair that was tried; `None` if its fragments are not alike.
    tried: FxHashMap<[FragmentId; 2], Option<usize>>,
    /// The last fragment of each statement.
    of_statement: FxHashMap<StatementId, FragmentId>,
}

impl<'f, 't> TwinPairs<'f, 't> {
    pub(super) fn new(file: &'f FileFragments<'t>, names: &'t NameTable) -> Self {
        let of_statement = file.fragments.iter_enumerated().map(|(id, fragment)| (fragment.statement, id)).collect();
        let mut pairs = TwinPairs { file, names, pairs: Vec::new(), tried: FxHashMap::default(), of_statement };
        let mut earlier: FxHashMap<u64, SmallVec<[FragmentId; 4]>> = FxHashMap::default();
        for fragment in file.fragments.indices().filter(|&fragment| is_comparable(file, fragment)) {
            for (class, (key, partners)) in pairs.classes(fragment).into_iter().enumerate() {
                let members = earlier.entry(key_of((class, key, file.fragments[fragment].sum))).or_default();
                for (rank, &partner) in members.iter().rev().take(partners).enumerate() {
                    pairs.try_pair([partner, fragment], Some(rank).filter(|_| class == 0 && rank < 2));
                }
                members.push(fragment);
            }
        }
        for seed in 0..pairs.pairs.len() {
            pairs.grow(seed);
        }
        pairs
    }

    /// Returns the keys of the hash buckets in which a fragment looks for similar fragments, each with the number of
    /// recent members to try. A bucket groups fragments by structure, by similar first names, by both, or only by the
    /// kind of statement.
    fn classes(&self, fragment: FragmentId) -> [(u64, usize); 5] {
        let (root, sites) = (self.file.root(fragment), self.file.sites_of(fragment));
        let stem = |site: &TwinSite<'_>| site.value[0].name().map(|name| stem(self.names.text(name)));
        let names = || sites.iter().filter(|site| matches!(site.kind, SiteKind::Variable | SiteKind::Procedure));
        // The first name that is not the object of a component.
        let next_is_component = names().skip(1).map(|site| !site.object.is_empty()).chain([false]);
        let first = names().zip(next_is_component).find(|(_, is_object)| !is_object).and_then(|(site, _)| stem(site));
        let all = names().fold(0_u64, |sum, site| sum.wrapping_add(key_of(stem(site))));
        let inexact = usize::from(root.label == SkeletonLabel::Assignment);
        [
            (root.skeleton, 3),
            (key_of((root.skeleton, first)), 2),
            (key_of((root.skeleton, all)), 2),
            (key_of((root.label, first)), inexact),
            (key_of(root.label), inexact),
        ]
    }

    fn distance(&self, [earlier, later]: [FragmentId; 2]) -> usize {
        self.file.fragments[later].statement.index() - self.file.fragments[earlier].statement.index()
    }

    /// Returns the two fragments that lie `step` statements after the given two fragments, or before them if `step` is
    /// negative. Returns `None` if `step` is as large as the distance between the given fragments.
    fn beside(&self, fragments: [FragmentId; 2], step: isize) -> Option<[FragmentId; 2]> {
        if step.unsigned_abs() >= self.distance(fragments) {
            return None;
        }
        let [earlier, later] = fragments.map(|fragment| {
            let statement = self.file.fragments[fragment].statement.index().checked_add_signed(step)?;
            self.of_statement.get(&StatementId::new(statement)).copied()
        });
        Some([earlier?, later?])
    }

    /// Tries to pair the statements before and after a closely matching pair. This finds the twins of short statements,
    /// such as DO.
    fn grow(&mut self, seed: usize) {
        let TwinPair { fragments, substitutions: [substitution, _], .. } = &self.pairs[seed];
        let is_convincing = substitution.mirrored > 0 || substitution.renamings > substitution.unrelated;
        if !is_convincing || substitution.unrelated > 1 || self.file.fragments[fragments[0]].sites.len() < 4 {
            return;
        }
        let fragments = *fragments;
        for direction in [-1, 1] {
            for step in (1..=BLOCK_RADIUS as isize).map(|step| direction * step) {
                let Some(beside) = self.beside(fragments, step) else { continue };
                let [earlier, later] = beside.map(|fragment| self.file.root(fragment).skeleton);
                if earlier != later || !beside.iter().all(|&fragment| is_comparable(self.file, fragment)) {
                    break;
                }
                self.try_pair(beside, None);
            }
        }
    }

    /// Matches the tokens of two fragments. Records them as a pair if they are nearby and have the same structure, or
    /// if they look like copies.
    fn try_pair(&mut self, fragments: [FragmentId; 2], rank: Option<usize>) {
        if self.tried.contains_key(&fragments) {
            return;
        }
        let [earlier, later] = fragments.map(|fragment| &self.file.fragments[fragment]);
        let (shorter, longer) =
            (earlier.sites.len().min(later.sites.len()), earlier.sites.len().max(later.sites.len()));
        let sibling_rank = rank.filter(|_| self.distance(fragments) <= SIBLING_DISTANCE && earlier.unit == later.unit);
        let mut index = None;
        if 3 * shorter >= longer {
            let (sites, substitution) = self.best_alignment(fragments);
            let is_alike = 4 * sites.len() >= 3 * shorter && 4 * substitution.dissimilar <= sites.len() + 1;
            if is_alike || sibling_rank.is_some() {
                index = Some(self.pairs.len());
                let reversed = substitution.reversed();
                self.pairs.push(TwinPair { fragments, sites, substitutions: [substitution, reversed], sibling_rank });
            }
        }
        self.tried.insert(fragments, index);
    }

    /// Returns the matching of two fragments' tokens that needs the simplest changes. In a tie, it prefers swapped loop
    /// variables and the written order of operands.
    fn best_alignment(&self, fragments: [FragmentId; 2]) -> (Vec<SitePair>, TwinSubstitution<'t>) {
        let matcher = SiteMatcher { file: self.file, names: self.names, exchange: None, reorders: false };
        let learn = |sites: &[SitePair], exchange| TwinSubstitution::new(self.file, self.names, sites, exchange);
        let written = matcher.align(fragments);
        let mut best = (written.clone(), learn(&written, None));
        if best.1.sites.is_empty() {
            return best;
        }
        let cost = |(sites, substitution): &(Vec<SitePair>, TwinSubstitution<'_>)| {
            (substitution.complexity() + self.inconsistencies(sites), substitution.exchange.is_none())
        };
        let exchanges = AxisExchange::candidates(self.file.sites_of(fragments[0]), self.file.sites_of(fragments[1]));
        for exchange in exchanges.into_iter().map(Some).chain([None]) {
            let reordered = SiteMatcher { exchange, reorders: true, ..matcher }.align(fragments);
            let is_new = reordered.iter().any(|pair| !written.contains(pair));
            for sites in [exchange.map(|_| written.clone()), Some(reordered).filter(|_| is_new)].into_iter().flatten() {
                let substitution = learn(&sites, exchange);
                let candidate = (sites, substitution);
                if (exchange.is_none() || candidate.1.mirrored > 0) && cost(&candidate) < cost(&best) {
                    best = candidate;
                }
            }
        }
        best
    }

    /// Returns the number of variable pairs that contradict a one-to-one renaming between the two fragments.
    fn inconsistencies(&self, sites: &[SitePair]) -> usize {
        let mut seen = SmallVec::<[[u64; 2]; 16]>::new();
        let mut count = 0;
        for pair in sites.iter().filter(|pair| self.file.sites[pair[0]].kind == SiteKind::Variable) {
            let keys = pair.map(|site| self.file.sites[site].key);
            if !seen.contains(&keys) {
                count += usize::from(seen.iter().any(|known| known[0] == keys[0] || known[1] == keys[1]));
                seen.push(keys);
            }
        }
        count
    }

    /// Returns two comparisons for each pair, one with each fragment as the original. The comparisons `2n` and `2n + 1`
    /// belong to the same pair.
    pub(super) fn comparisons(&self) -> Vec<TwinComparison<'_, 't>> {
        let mut comparisons = Vec::with_capacity(2 * self.pairs.len());
        for pair in &self.pairs {
            let own = &pair.substitutions[0];
            let radius = BLOCK_RADIUS as isize;
            let beside =
                (-radius..=radius).filter(|&step| step != 0).filter_map(|step| self.beside(pair.fragments, step));
            let is_related = |&index: &usize| {
                let other = &self.pairs[index].substitutions[0];
                other.dissimilar <= 1 && (own.sites.is_empty() || own.overlaps(other) || self.is_loop(pair))
            };
            let block: SmallVec<[usize; 8]> =
                beside.filter_map(|fragments| *self.tried.get(&fragments)?).filter(is_related).collect();
            for (side, substitution) in pair.substitutions.iter().enumerate() {
                comparisons.push(TwinComparison {
                    model: pair.fragments[side],
                    copy: pair.fragments[1 - side],
                    substitution,
                    distance: self.distance(pair.fragments),
                    sibling_rank: pair.sibling_rank,
                    block: block.iter().map(|index| 2 * index + side).collect(),
                    sites: &pair.sites,
                });
            }
        }
        comparisons
    }

    /// Returns whether a pair consists of DO statements. The changes between such statements are unrelated to the
    /// changes between the loop bodies.
    fn is_loop(&self, pair: &TwinPair<'_>) -> bool {
        self.file.root(pair.fragments[0]).label == SkeletonLabel::Loop
    }
}

fn is_comparable(file: &FileFragments<'_>, fragment: FragmentId) -> bool {
    let sites = file.sites_of(fragment);
    let elements: usize = sites.iter().take(MAX_ELEMENTS + 1).map(|site| site.value.len()).sum();
    sites.len() >= 2 && !limits::exceeds!(elements, MAX_ELEMENTS)
}
