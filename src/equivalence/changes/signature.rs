//! Pairs the dummy arguments of two versions of a procedure.
//!
//! The two can run on the same inputs if each dummy argument without a partner is accounted for: it stands for another
//! variable, is a size that the other version takes from an array, is new and optional, or is never used.

use camfort_guard::pairing::{Lifetime, VariablePair};
use camfort_interpreter::hash::{hash_text, mix};
use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_interpreter::{DummyRole, Extent};
use camfort_math::symbolic::Affine;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_semantics::expression::ResolvedExpression;
use camfort_semantics::identity::EntityPath;
use camfort_semantics::names::SymbolKind;
use camfort_semantics::sums::{integer_literal, linear_sum};
use camfort_syntax::{DimensionSpec, Expression};

use super::unused::is_unused;
use super::versions::ProgramPair;

/// The extent of a dimension, as a sum of the operands in its bounds.
type SymbolicExtent = Affine<ResolvedExpression>;

/// The counterpart of a dummy argument in the other version.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Fate<'p> {
    /// The dummy argument at this position.
    Paired(usize),
    /// A module or COMMON variable, or a component of another argument.
    Replaced(&'p VariablePair),
    /// Other variables in place of its components.
    Dissolved,
    /// The size of an array.
    Size,
    /// Nothing, because it is new and optional.
    Absent,
    /// Nothing, and it is never used.
    Unused,
    Unmatched,
}

/// The dummy arguments of both versions of a procedure.
pub(crate) struct Signature<'p> {
    pair: &'p ProgramPair<'p>,
    units: [ProgramUnit<'p>; 2],
    /// The dummy arguments in order. An alternate return is `None`.
    pub(crate) dummies: [Vec<Option<Entity<'p>>>; 2],
    pub(crate) fates: [Vec<Fate<'p>>; 2],
}

impl<'p> Signature<'p> {
    pub(crate) fn new(pair: &'p ProgramPair<'p>, units: [ProgramUnit<'p>; 2]) -> Self {
        let dummies = [Old, New].map(|side| pair.programs[side].signature(units[side]).dummies());
        let fates = dummies.each_ref().map(|dummies| vec![Fate::Unmatched; dummies.len()]);
        let mut signature = Signature { pair, units, dummies, fates };

        let names = [Old, New]
            .map(|side| Vec::from_iter(signature.dummies[side].iter().map(|&dummy| signature.identity(side, dummy))));
        for old in 0..names[Old].len() {
            if let Some(new) = signature.new_position(&names, old)
                && signature.are_alike([old, new])
            {
                (signature.fates[Old][old], signature.fates[New][new]) = (Fate::Paired(new), Fate::Paired(old));
            }
        }

        // This needs all pairs: `n` is a size only if the array `a(n)` has a partner.
        for side in [Old, New] {
            for position in 0..signature.fates[side].len() {
                if let (Fate::Unmatched, Some(dummy)) =
                    (signature.fates[side][position], signature.dummies[side][position])
                {
                    signature.fates[side][position] = signature.fate(side, dummy);
                }
            }
        }
        signature
    }

    /// Returns the new position of an old dummy argument, given the [identities](Signature::identity) of all.
    fn new_position(&self, [old_names, new_names]: &[Vec<Option<EntityPath>>; 2], old: usize) -> Option<usize> {
        // The same position comes first, because all alternate returns have one identity.
        let name = &old_names[old];
        if new_names.get(old) == Some(name) {
            return Some(old);
        }
        if let Some(new) = new_names.iter().position(|new_name| new_name == name) {
            return Some(new);
        }

        // From `f(a, n)` to `f(a, m)`, `n` is taken to be renamed, unless one of the two has another partner.
        let is_renamed = old_names.len() == new_names.len() && !old_names.contains(&new_names[old]);
        let has_pair =
            |side: Side| self.dummies[side][old].is_some_and(|dummy| self.variable_pair(side, dummy).is_some());
        (is_renamed && !has_pair(Old) && !has_pair(New)).then_some(old)
    }

    fn variable_pair(&self, side: Side, dummy: Entity<'_>) -> Option<&'p VariablePair> {
        self.pair.surroundings.correspondence.pair(side, &self.units[side].path(), &dummy.identity().into())
    }

    /// Returns the identity by which both versions know a dummy argument, or `None` for an alternate return. It has no
    /// owner unless the variable has a pair, because the procedure may have been renamed.
    fn identity(&self, side: Side, dummy: Option<Entity<'p>>) -> Option<EntityPath> {
        let paired = self.variable_pair(side, dummy?).map(|pair| pair.identity.clone());
        paired.or(Some(dummy?.identity().without_owner().into()))
    }

    /// Returns whether two dummy arguments have the same type, and the same rank or a known change of it.
    fn are_alike(&self, positions: [usize; 2]) -> bool {
        let [old, new] = [Old, New].map(|side| self.dummies[side][positions[side]]);
        let has_layout = new.is_some_and(|dummy| self.pair.surroundings.layouts.of(New, dummy).is_some());
        old.map(type_name) == new.map(type_name) && (old.map(Entity::rank) == new.map(Entity::rank) || has_layout)
    }

    /// Decides on a dummy argument that has no partner.
    fn fate(&self, side: Side, dummy: Entity<'p>) -> Fate<'p> {
        let correspondence = &self.pair.surroundings.correspondence;
        let unit = self.units[side];
        let identity = dummy.identity();
        let is_component = |path: &EntityPath| path.root == identity && !path.components.is_empty();
        let is_other_variable =
            |pair: &&VariablePair| pair.scope.is_some() || pair.places[side.other()].steps.len() > 1;
        let is_size = || {
            let mut extents =
                (0..self.dummies[side.other()].len()).flat_map(|array| self.symbolic_extents(side.other(), array));
            extents.any(|extent| {
                extent.is_some_and(|sum| sum.atoms().any(|atom| atom.as_variable() == Some(dummy.name())))
            })
        };
        let is_new = || self.dummies[Old].iter().flatten().all(|old| old.name() != dummy.name());

        match self.variable_pair(side, dummy).filter(is_other_variable) {
            Some(pair) => Fate::Replaced(pair),
            None if correspondence.pairs_in(side, &unit.path()).any(|(path, _)| is_component(path)) => Fate::Dissolved,
            None if is_size() => Fate::Size,
            None if side == New && dummy.symbol().is_optional && is_new() => Fate::Absent,
            None if is_unused(&self.pair.programs[side], unit, dummy) => Fate::Unused,
            None => Fate::Unmatched,
        }
    }

    /// Returns the extents of an assumed shape of `side`, in terms of the other version's integer arguments.
    /// If `f(a, n)` with `a(n)` has become `f(a)` with `a(:)`, the extent is `n`.
    fn symbolic_extents(&self, side: Side, position: usize) -> Vec<Option<SymbolicExtent>> {
        let (Some(array), Fate::Paired(other)) = (self.dummies[side][position], self.fates[side][position]) else {
            return Vec::new();
        };
        let (Some(shape), Some(other)) = (array.declaration().shape, self.dummies[side.other()][other]) else {
            return Vec::new();
        };
        // Here `a(:)` is a deferred shape, which the procedure may change.
        if array.symbol().is_allocatable || array.symbol().is_pointer {
            return Vec::new();
        }

        let extents = shape.dimensions.iter().enumerate().map(|(dimension, bounds)| {
            let DimensionSpec::Colon(_) = bounds else { return None };
            let extent =
                declared_extent(other, dimension).or_else(|| self.size_argument(side.other(), array, dimension))?;
            self.is_dropped_size(side.other(), &extent).then_some(extent)
        });
        extents.collect()
    }

    /// Returns the only dummy argument of `side` that the other version replaces by `size(array, dimension)`.
    fn size_argument(&self, side: Side, array: Entity<'_>, dimension: usize) -> Option<SymbolicExtent> {
        let dummy = self.pair.surroundings.correspondence.size_argument(side, &array.identity(), dimension)?;
        Some(Affine::atom(ResolvedExpression::variable(dummy)))
    }

    /// Returns whether an extent consists of integer arguments of `side`, and the other version lacks one of them.
    fn is_dropped_size(&self, side: Side, extent: &SymbolicExtent) -> bool {
        let positions: Option<Vec<usize>> =
            extent.atoms().map(|atom| self.position(side, atom.as_variable()?)).collect();
        positions.into_iter().flatten().any(|position| !matches!(self.fates[side][position], Fate::Paired(_)))
    }

    /// Returns the position of an integer scalar among the dummy arguments of one version.
    fn position(&self, side: Side, name: &str) -> Option<usize> {
        let is_it = |dummy: Entity<'_>| {
            dummy.name() == name
                && dummy.rank().is_none()
                && dummy.symbol().type_.is_some_and(|type_| type_.is_integer())
        };
        self.dummies[side].iter().position(|dummy| dummy.is_some_and(is_it))
    }

    /// Returns whether a call that has not changed may now mean something else.
    pub(crate) fn is_changed(&self) -> bool {
        let is_in_place =
            |(position, fate): (usize, &Fate<'_>)| matches!(*fate, Fate::Paired(other) if other == position);
        !self.fates.iter().all(|fates| fates.iter().enumerate().all(is_in_place)) || self.has_other_result()
    }

    /// Returns whether the result is an array with a new layout.
    pub(crate) fn has_other_result(&self) -> bool {
        self.units[New].result().is_some_and(|result| self.pair.surroundings.layouts.of(New, result).is_some())
    }

    /// Returns a dummy argument that is only assumed to have the value of something with another name or place.
    pub(crate) fn assumed_argument(&self) -> Option<Entity<'p>> {
        let is_assumed = |side: Side, (dummy, fate): &(&Option<Entity<'p>>, &Fate<'p>)| match **fate {
            Fate::Paired(other) => self.dummies[side.other()][other].map(Entity::name) != dummy.map(Entity::name),
            Fate::Replaced(_) | Fate::Dissolved | Fate::Size => true,
            Fate::Absent | Fate::Unused | Fate::Unmatched => false,
        };
        [New, Old].into_iter().find_map(|side| {
            *self.dummies[side].iter().zip(&self.fates[side]).find(|argument| is_assumed(side, argument))?.0
        })
    }

    /// Returns a clause about a change that is right only if the calls suit it.
    pub(crate) fn change_needing_callers(&self) -> Option<&'static str> {
        let positions =
            self.fates[Old].iter().filter_map(|fate| if let Fate::Paired(new) = fate { Some(new) } else { None });
        if !positions.is_sorted() {
            return Some("its arguments were reordered");
        }
        // A caller of `f(n, a)` with `a(:)` may have passed an `n` that is not `size(a)`.
        let has_guessed_size = |side: Side| {
            self.dummies[side].iter().zip(&self.fates[side]).any(|(&array, &fate)| {
                let (Some(array), Fate::Paired(other)) = (array, fate) else { return false };
                let other = self.dummies[side.other()][other];
                (0..array.rank().unwrap_or(0).into()).any(|dimension| {
                    other.and_then(|other| declared_extent(other, dimension)).is_none()
                        && self.size_argument(side.other(), array, dimension).is_some()
                })
            })
        };
        [Old, New].into_iter().any(has_guessed_size).then_some("the size of an array replaces an argument")
    }

    /// Returns a clause about the first dummy argument or result that keeps the versions from running on the same
    /// inputs, with that entity if the new version has it.
    pub(crate) fn mismatch(&self) -> Option<(String, Option<Entity<'p>>)> {
        let [old, new] = [Old, New].map(|side| self.pair.programs[side].signature(self.units[side]).result());
        if old.map(|result| (type_name(result), result.rank())) != new.map(|result| (type_name(result), result.rank()))
        {
            return Some(("its result has another type or rank".to_owned(), new));
        }

        let unmatched = |side: Side| {
            let position = self.fates[side].iter().position(|fate| matches!(fate, Fate::Unmatched))?;
            Some((side, self.dummies[side][position]))
        };
        // The new version comes first, because a finding can mark the declaration there.
        let (side, dummy) = unmatched(New).or_else(|| unmatched(Old))?;
        let name = dummy.map_or("*", Entity::name);
        let clause = match side {
            _ if self.dummies[side.other()].iter().flatten().any(|other| other.name() == name) => {
                "has another type or rank"
            }
            New => "is new",
            Old => "was removed",
        };
        Some((format!("the argument '{name}' {clause}"), if side == New { dummy } else { None }))
    }

    /// Returns the module variable that a dummy argument of `side` stands for, if its own version has that too.
    pub(crate) fn variable(&self, side: Side, pair: &VariablePair) -> Option<Entity<'p>> {
        let place = Some(&pair.places[side.other()]).filter(|place| place.lifetime == Some(Lifetime::Global))?;
        let ([variable], [_]) = (&place.steps[..], &pair.places[side].steps[..]) else { return None };
        self.pair.programs[side].module(self.units[side].file, variable.id.unit()?.name())?.declared(variable.name())
    }

    /// Returns the roles of one version's dummy arguments in a run.
    pub(crate) fn roles(&self, side: Side) -> Vec<DummyRole<'p>> {
        // Paired arguments get the values for their old position.
        let key = |side: Side, position: usize| match self.fates[side][position] {
            Fate::Paired(old) if side == New => mix(hash_text("argument"), old as u64),
            Fate::Paired(_) => mix(hash_text("argument"), position as u64),
            _ => mix(hash_text(side.name()), position as u64),
        };
        let extent = |sum: SymbolicExtent| {
            let terms = sum.terms().map(|(atom, factor)| {
                Some((key(side.other(), self.position(side.other(), atom.as_variable()?)?), factor))
            });
            Some(Extent { terms: terms.collect::<Option<_>>()?, constant: sum.constant_term() })
        };
        let role = |(position, &fate): (usize, &Fate<'p>)| DummyRole {
            key: key(side, position),
            is_unshared: !matches!(fate, Fate::Paired(_) | Fate::Size | Fate::Absent),
            is_absent: matches!(fate, Fate::Absent),
            other: if let Fate::Paired(other) = fate { self.dummies[side.other()][other] } else { None },
            is_new_version: side == New,
            variable: if let Fate::Replaced(pair) = fate { self.variable(side, pair) } else { None },
            extents: self.symbolic_extents(side, position).into_iter().map(|sum| extent(sum?)).collect(),
        };
        self.fates[side].iter().enumerate().map(role).collect()
    }
}

/// Returns the extent of a dimension with explicit bounds: `n + 1` for `a(0:n)`.
fn declared_extent(array: Entity<'_>, dimension: usize) -> Option<SymbolicExtent> {
    let DimensionSpec::Explicit(lower, upper) = array.declaration().shape?.dimensions.get(dimension)? else {
        return None;
    };
    let context = array.file.context(array.declaration().statement?);
    let atom = |operand: &Expression| Affine::atom(context.resolve(operand));
    let sum = |bound: &Expression| linear_sum(bound, &integer_literal, &mut |operand| Some(atom(operand)));
    match lower {
        Some(lower) => sum(upper)?.checked_add_multiple(&sum(lower)?, -1)?.checked_add_constant(1),
        None => sum(upper),
    }
}

/// Returns the type of a variable without its kind.
fn type_name(entity: Entity<'_>) -> Option<String> {
    // Without IMPLICIT NONE, `procedure(f) :: g` has the type of its first letter, which says nothing about it.
    if !matches!(entity.symbol().kind, SymbolKind::Variable) {
        return None;
    }
    let type_ = entity.symbol().type_?;
    match type_.intrinsic() {
        Some(intrinsic) => Some(intrinsic.category.to_string()),
        None => Some(entity.file.names.derived_type(type_.derived()?)?.name.clone()),
    }
}
