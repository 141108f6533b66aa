//! Learns the substitution that turns one fragment into its twin, and finds the tokens that do not follow it.
//!
//! The comparison has a direction: the *model* is taken to be right, and the *copy* is examined.

use smallvec::SmallVec;

use super::align::{AxisExchange, LeafAlignment, Mirroring};
use super::fragment::{FileFragments, LeafId, TwinLeaf};
use super::parts::PartSubstitution;
use super::subscript::{IndexBase, OffsetIndex};
use crate::names::{Resolved, Shape, SymbolKind, SymbolType};
use crate::syntax::{Name, Reference, Tree};

/// The part of a leaf that is compared.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LeafSlot {
    Name,
    /// The subscript in one dimension, counted from 0.
    Subscript(usize),
    /// The offsets along two exchanged axes.
    Offsets,
}

/// The ways in which a leaf can follow the other leaves of its fragment from the model to the copy.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Following {
    /// Its name changes with theirs.
    Renamed,
    /// Its subscripts change with theirs.
    Moved,
    /// Its subscripts stay the same, as theirs do.
    Unmoved,
}

/// A leaf and a way in which it follows the others.
pub type LeafToken = (LeafId, Following);

/// The value that the substitution predicts for a token.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Prediction {
    /// The model repeats the token, and the other occurrences became the value that this leaf of the copy has.
    Like(LeafId),
    /// The substitution of a part applies to the name, and gives this declared name.
    Renamed(Name),
    /// The other references are transposed.
    Transposed(AxisExchange),
    /// No other subscript changed.
    Unchanged,
}

/// A token of the copy that differs from its prediction.
#[derive(Clone, Debug)]
pub struct Departure {
    pub model: LeafId,
    /// The leaves of the copy. There are several if a name is kept at all its occurrences.
    pub copies: SmallVec<[LeafId; 2]>,
    pub slot: LeafSlot,
    pub prediction: Prediction,
    /// The number of other tokens of the pair that confirm the prediction.
    pub support: usize,
    /// Whether the copy has the model's value.
    pub is_kept: bool,
}

impl Departure {
    /// Returns the first leaf of the copy that departs from the prediction.
    pub fn suspect(&self) -> LeafId {
        self.copies[0]
    }

    /// Returns the way in which the suspect was expected to follow the other leaves.
    pub fn expected(&self) -> Following {
        match (self.slot, self.prediction) {
            (LeafSlot::Name, _) => Following::Renamed,
            (_, Prediction::Unchanged) => Following::Unmoved,
            _ => Following::Moved,
        }
    }
}

/// The result of comparing a copy with its model.
#[derive(Debug, Default)]
pub struct TwinComparison<'t> {
    pub departures: Vec<Departure>,
    /// The number of differences that neither follow a substitution nor have a prediction.
    pub irregularities: usize,
    /// The tokens of the model that changed as the other tokens predict.
    pub followers: Vec<LeafToken>,
    /// The substitutions of parts of names, each with the number of renamings that apply it, the most frequent first.
    pub substitutions: Vec<(PartSubstitution<'t>, usize)>,
    /// The distinct renamings.
    pub renamings: Vec<(Name, Name)>,
    /// The number of references that the exchange of axes explains.
    pub mirrored: usize,
    /// The number of changes that nothing else in the pair explains: renamings that share no substitution with another
    /// one and change more than letters of axes, and changed slot numbers in a transposed pair.
    pub unrelated: usize,
}

impl TwinComparison<'_> {
    /// Returns the number of differences that the substitution does not explain.
    pub fn faults(&self) -> usize {
        self.departures.len() + self.irregularities
    }
}

/// The file whose fragments are compared.
#[derive(Clone, Copy)]
pub struct TwinContext<'c, 't> {
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    pub file: &'c FileFragments<'t>,
}

/// A token of the model with its value there and in the copy.
struct Correspondence<V> {
    model: LeafId,
    copy: LeafId,
    slot: LeafSlot,
    old: V,
    new: V,
}

impl<'c, 't> TwinContext<'c, 't> {
    pub fn leaf(&self, id: LeafId) -> &'c TwinLeaf<'t> {
        &self.file.leaves[id]
    }

    /// Returns the name that a departure should have, or `None` if it concerns subscripts.
    pub fn predicted_name(&self, departure: &Departure) -> Option<Name> {
        match departure.prediction {
            Prediction::Renamed(name) => Some(name),
            Prediction::Like(peer) => (departure.slot == LeafSlot::Name).then(|| self.leaf(peer).name),
            Prediction::Transposed(_) | Prediction::Unchanged => None,
        }
    }

    /// Compares the right fragment of an alignment, the copy, with the left one.
    pub fn compare(&self, alignment: &LeafAlignment) -> TwinComparison<'t> {
        let mut comparison = TwinComparison::default();
        match alignment.exchange {
            Some(exchange) => self.compare_offsets(alignment, exchange, &mut comparison),
            None => self.compare_subscripts(alignment, &mut comparison),
        }
        self.compare_names(alignment, &mut comparison);
        comparison.followers.sort_unstable();
        comparison.followers.dedup();
        comparison
    }

    fn compare_offsets(&self, alignment: &LeafAlignment, exchange: AxisExchange, comparison: &mut TwinComparison<'t>) {
        let test = |&(model, copy): &(LeafId, LeafId)| exchange.test(self.leaf(model), self.leaf(copy));
        comparison.mirrored = alignment.pairs.iter().filter(|pair| test(pair) == Mirroring::Mirrored).count();
        let changes_constant = |&(model, copy): &(LeafId, LeafId)| {
            let mut subscripts = self.leaf(model).subscripts.iter().zip(&self.leaf(copy).subscripts);
            subscripts.any(|(old, new)| old.index.base == IndexBase::Zero && old.index != new.index)
        };
        comparison.unrelated += usize::from(alignment.pairs.iter().any(changes_constant));
        for pair @ &(model, copy) in &alignment.pairs {
            let offsets = |leaf| self.leaf(leaf).offset(exchange.0).zip(self.leaf(leaf).offset(exchange.1));
            match (test(pair), offsets(model), offsets(copy)) {
                (Mirroring::Neutral | Mirroring::Mirrored, ..) => comparison.followers.push((model, Following::Moved)),
                // A shifted target only numbers the faces differently.
                (Mirroring::Contradicted, Some(old), Some(new)) if !self.leaf(copy).is_target => {
                    comparison.departures.push(Departure {
                        model,
                        copies: [copy].into_iter().collect(),
                        slot: LeafSlot::Offsets,
                        prediction: Prediction::Transposed(exchange),
                        support: comparison.mirrored,
                        is_kept: old == new && self.has_same_subscripts(model, copy),
                    });
                }
                (Mirroring::Contradicted, ..) => comparison.irregularities += 1,
            }
        }
    }

    fn compare_subscripts(&self, alignment: &LeafAlignment, comparison: &mut TwinComparison<'t>) {
        let mut tokens: Vec<Correspondence<OffsetIndex>> = Vec::new();
        for &(model, copy) in &alignment.pairs {
            let subscripts = self.leaf(model).subscripts.iter().zip(&self.leaf(copy).subscripts);
            tokens.extend(subscripts.enumerate().map(|(dimension, (old, new))| Correspondence {
                model,
                copy,
                slot: LeafSlot::Subscript(dimension),
                old: old.index,
                new: new.index,
            }));
        }
        let mut changed = tokens.iter().filter(|token| token.old != token.new);
        match (changed.next(), changed.next()) {
            (None, _) => comparison.followers.extend(tokens.iter().map(|token| (token.model, Following::Unmoved))),
            (Some(token), None) if token.old.base == token.new.base && self.repeats_element(alignment, token.copy) => {
                comparison.departures.push(Departure {
                    model: token.model,
                    copies: [token.copy].into_iter().collect(),
                    slot: token.slot,
                    prediction: Prediction::Unchanged,
                    support: tokens.len() - 1,
                    is_kept: false,
                })
            }
            (Some(_), _) => groups(&tokens).iter().for_each(|group| self.compare_repetitions(group, comparison)),
        }
    }

    /// Whether another leaf of the copy is the same array element as this one.
    fn repeats_element(&self, alignment: &LeafAlignment, copy: LeafId) -> bool {
        alignment.pairs.iter().any(|&(_, other)| other != copy && self.is_same_element(other, copy))
    }

    /// Whether two leaves have the same name and subscripts.
    pub fn is_same_element(&self, one: LeafId, other: LeafId) -> bool {
        self.leaf(one).name == self.leaf(other).name && self.has_same_subscripts(one, other)
    }

    fn has_same_subscripts(&self, one: LeafId, other: LeafId) -> bool {
        let indices = |leaf| self.leaf(leaf).subscripts.iter().map(|subscript| subscript.index);
        indices(one).eq(indices(other))
    }

    /// Examines tokens that are equal in the model: they must be equal in the copy too.
    fn compare_repetitions<V: Eq>(&self, group: &[&Correspondence<V>], comparison: &mut TwinComparison<'t>) {
        let Some(first) = group.first().filter(|_| group.len() > 1) else { return };
        if group.iter().all(|token| token.new == first.new) {
            if first.new != first.old {
                let following = if first.slot == LeafSlot::Name { Following::Renamed } else { Following::Moved };
                comparison.followers.extend(group.iter().map(|token| (token.model, following)));
            }
            return;
        }
        // The odd token is the one whose removal leaves equal values that have changed. Of two, the target is trusted.
        let peer_of = |odd: usize| {
            let mut others = group.iter().enumerate().filter(|(at, _)| *at != odd).map(|(_, token)| token);
            let peer = others.next()?;
            (peer.new != peer.old && others.all(|token| token.new == peer.new)).then_some((group[odd], peer))
        };
        let candidates = (0..group.len()).filter_map(peer_of);
        match candidates.max_by_key(|(odd, _)| !self.leaf(odd.copy).is_target) {
            Some((odd, peer)) => comparison.departures.push(Departure {
                model: odd.model,
                copies: [odd.copy].into_iter().collect(),
                slot: odd.slot,
                prediction: Prediction::Like(peer.copy),
                support: group.len() - 1,
                is_kept: odd.new == odd.old,
            }),
            None => comparison.irregularities += 1,
        }
    }

    fn compare_names(&self, alignment: &LeafAlignment, comparison: &mut TwinComparison<'t>) {
        let token = |&(model, copy): &(LeafId, LeafId)| {
            let (old, new) = (self.leaf(model).name, self.leaf(copy).name);
            Correspondence { model, copy, slot: LeafSlot::Name, old, new }
        };
        let tokens: Vec<Correspondence<Name>> = alignment.pairs.iter().map(token).collect();
        for token in tokens.iter().filter(|token| token.old != token.new) {
            if !comparison.renamings.contains(&(token.old, token.new)) {
                comparison.renamings.push((token.old, token.new));
            }
        }
        if comparison.renamings.is_empty() {
            return;
        }
        let substitutions = self.substitutions(comparison);
        if let Some(exchange) = alignment.exchange {
            let conflicts = substitutions.iter().any(|(part, _)| exchange.conflicts_with(*part, &self.tree.names));
            comparison.irregularities += usize::from(conflicts);
        }
        let is_shared = |part: &PartSubstitution<'t>| substitutions.iter().any(|known| known.0 == *part && known.1 > 1);
        for group in groups(&tokens) {
            self.compare_repetitions(&group, comparison);
            let first = group[0];
            if group.iter().all(|token| token.new == token.old) {
                comparison.departures.extend(self.missed_substitution(&group, &substitutions));
            } else if group.iter().all(|token| token.new == first.new) {
                let parts = self.parts((first.old, first.new));
                if parts.iter().any(is_shared) {
                    comparison.followers.extend(group.iter().map(|token| (token.model, Following::Renamed)));
                } else if parts.is_empty() || parts.iter().any(|part| part.axes().is_none()) {
                    comparison.unrelated += 1;
                }
            }
        }
        comparison.substitutions = substitutions;
    }

    /// Returns the substitutions of parts that a renaming applies.
    pub fn parts(&self, (old, new): (Name, Name)) -> SmallVec<[PartSubstitution<'t>; 2]> {
        PartSubstitution::between(self.tree.names.text(old), self.tree.names.text(new))
    }

    /// Returns the substitutions of parts, each with the number of renamings that apply it, the most frequent first.
    /// In transposed twins, a change of one letter of an axis implies the change of the other letters of that axis.
    fn substitutions(&self, comparison: &TwinComparison<'t>) -> Vec<(PartSubstitution<'t>, usize)> {
        let mut counts: Vec<(PartSubstitution<'t>, usize)> = Vec::new();
        let mut count = |part| match counts.iter_mut().find(|(known, _)| *known == part) {
            Some((_, count)) => *count += 1,
            None => counts.push((part, 1)),
        };
        for part in comparison.renamings.iter().flat_map(|&renaming| self.parts(renaming)) {
            if comparison.mirrored > 0 && part.axes().is_some() {
                part.for_same_axes().for_each(&mut count);
            } else {
                count(part);
            }
        }
        counts.sort_by_key(|(_, count)| usize::MAX - count);
        counts
    }

    /// Returns the departure for a name that the copy keeps although a substitution turns it into a declared name.
    fn missed_substitution(
        &self,
        group: &[&Correspondence<Name>],
        substitutions: &[(PartSubstitution<'t>, usize)],
    ) -> Option<Departure> {
        let (first, names) = (group.first()?, &self.tree.names);
        substitutions.iter().find_map(|&(part, support)| {
            let results = part.apply(names.text(first.old));
            let mut known = results.iter().filter_map(|result| names.get(result));
            let counterpart = known.find(|&name| self.is_declared_like(name, self.leaf(first.copy)))?;
            Some(Departure {
                model: first.model,
                copies: group.iter().map(|token| token.copy).collect(),
                slot: LeafSlot::Name,
                prediction: Prediction::Renamed(counterpart),
                support,
                is_kept: true,
            })
        })
    }

    /// Whether a name could replace that of a leaf: it is visible there, and has the same type and rank.
    fn is_declared_like(&self, name: Name, leaf: &TwinLeaf<'_>) -> bool {
        let describe = |type_: Option<SymbolType>, shape: &Option<Shape>| {
            (type_.map(|type_| type_.base), shape.as_ref().map(|shape| shape.rank))
        };
        let description = |name: Name| {
            if leaf.position == 0 {
                let symbol = self.resolved.symbol(self.resolved.symbol_at(leaf.statement, name)?);
                let is_data = matches!(
                    symbol.kind,
                    SymbolKind::Variable
                        | SymbolKind::Parameter(_)
                        | SymbolKind::AssociateName { .. }
                        | SymbolKind::Unknown
                );
                return is_data.then(|| describe(symbol.type_, &symbol.shape));
            }
            let object = Reference { parts: leaf.reference.parts[..leaf.position].into() };
            let type_ = self.resolved.type_of(self.tree, leaf.statement, &object)?.derived()?;
            let component = self.resolved.component(type_, self.tree.names.text(name))?;
            Some(describe(component.type_, &component.shape))
        };
        description(name).is_some_and(|new| Some(new) == description(leaf.name))
    }
}

/// Groups the tokens that have the same slot and value in the model.
fn groups<V: Eq>(tokens: &[Correspondence<V>]) -> Vec<SmallVec<[&Correspondence<V>; 4]>> {
    let mut groups: Vec<SmallVec<[&Correspondence<V>; 4]>> = Vec::new();
    for token in tokens {
        match groups.iter_mut().find(|group| group[0].slot == token.slot && group[0].old == token.old) {
            Some(group) => group.push(token),
            None => groups.push([token].into_iter().collect()),
        }
    }
    groups
}
