//! Two subscripts that stand in each other's place, to judge by the rest of the program (A014, A015).
//!
//! `t(j,i)` under a test, or in loops over a part of the array, breaks no bound for certain. But bounds and other
//! references show what belongs in which dimension, and where code contradicts itself one place is wrong (Engler and
//! others, *Bugs as Deviant Behavior*, SOSP 2001). Subscripts and bounds are compared by their [`IndexRange`].
//!
//! Entry points: [`crossings`] for a file, then [`findings`] for each unit once its statements are judged.

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use super::ranges::{IndexRange, Tuple, tuples};
use super::rules;
use crate::diagnostics::{Finding, Location, Mark};
use crate::engines::forward::{CheckedStatement, DeclaredArrays, Subject, Verdict};
use crate::names::Resolved;
use crate::source::Span;
use crate::syntax::{StatementId, Tree, UnitId};

/// A reference two subscripts of which seem to have changed places.
pub struct Crossing {
    statement: StatementId,
    reference: Span,
    /// The array, in lower case.
    array: String,
    /// From 0.
    dimensions: [usize; 2],
    /// The bounds, or the reference, that have them the other way round.
    witness: Span,
    /// Whether bounds show it, and both subscripts speak for it.
    is_evident: bool,
}

/// Which of two dimensions a subscript belongs in; what speaks most for the other one comes last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Belonging {
    /// Where it stands.
    Here,
    /// It is a number or all of the dimension, or nothing else has its range.
    Unknown,
    /// In the other one, where this reference has its range.
    ByReference(Span),
    /// In the other one, whose bounds, given here, have its range.
    ByBounds(Span),
}

/// Where some tuples stand, by a dimension and their range in it.
struct TupleIndex<'r>(FxHashMap<(usize, &'r IndexRange), Vec<Span>>);

impl<'r> TupleIndex<'r> {
    fn new(tuples: &'r [Tuple]) -> Self {
        let mut found = TupleIndex(FxHashMap::default());
        for tuple in tuples {
            for key in tuple.ranges.iter().enumerate() {
                found.0.entry(key).or_default().push(tuple.span);
            }
        }
        found
    }

    /// The first other tuple that has in `dimension` what a tuple has in dimension `of`.
    fn other_with(&self, tuple: &'r Tuple, of: usize, dimension: usize) -> Option<Span> {
        self.0.get(&(dimension, &tuple.ranges[of]))?.iter().copied().find(|span| *span != tuple.span)
    }
}

/// Whether the subscript of a tuple in the dimension `here` belongs there or in the dimension `other`.
fn belonging(
    bounds: &TupleIndex<'_>,
    references: &TupleIndex<'_>,
    tuple: &Tuple,
    [here, other]: [usize; 2],
) -> Belonging {
    if tuple.ranges[here].is_empty() {
        return Belonging::Unknown;
    }
    let by = |tuples: &TupleIndex<'_>, in_other: fn(Span) -> Belonging| match tuples.other_with(tuple, here, here) {
        Some(_) => Some(Belonging::Here),
        None => tuples.other_with(tuple, here, other).map(in_other),
    };
    by(bounds, Belonging::ByBounds).or_else(|| by(references, Belonging::ByReference)).unwrap_or(Belonging::Unknown)
}

/// What shows that two subscripts have changed places, and whether that is evident.
fn evidence(one: Belonging, other: Belonging) -> Option<(Span, bool)> {
    match (one.min(other), one.max(other)) {
        (Belonging::Here, _) | (_, Belonging::Here | Belonging::Unknown) => None,
        (weaker, Belonging::ByBounds(witness)) => Some((witness, weaker != Belonging::Unknown)),
        (_, Belonging::ByReference(witness)) => Some((witness, false)),
    }
}

/// The pairs of dimensions that none of the bounds make a square, or leave open.
fn oblong(bounds: &[Tuple], rank: usize) -> Vec<[usize; 2]> {
    let pairs = (0..rank).flat_map(|last| (0..last).map(move |first| [first, last]));
    let differ = |tuple: &Tuple, [first, last]: [usize; 2]| {
        tuple.ranges.get(last).is_some_and(|one| *one != tuple.ranges[first])
    };
    // `allocate (a(1,1))` beside other allocations is for runs that do without the array.
    let is_symbolic = |tuple: &Tuple| tuple.ranges.iter().any(|range| !range.is_empty());
    let has_symbolic = bounds.iter().any(is_symbolic);
    let proper = bounds.iter().filter(|tuple| is_symbolic(tuple) || !has_symbolic);
    pairs.filter(|&pair| proper.clone().all(|tuple| differ(tuple, pair))).collect()
}

/// The crossings of a file, unit by unit.
pub fn crossings(tree: &Tree, resolved: &Resolved, declared: &DeclaredArrays<'_>) -> BTreeMap<UnitId, Vec<Crossing>> {
    let mut found: BTreeMap<UnitId, Vec<Crossing>> = BTreeMap::new();
    for (key, of_array) in tuples(tree, resolved, declared) {
        let names = [resolved.symbol(key.symbol).name].into_iter().chain(key.components);
        let array = names.map(|name| tree.names.text(name)).collect::<Vec<_>>().join("%");
        let rank = of_array.references.values().flatten().map(|tuple| tuple.ranges.len()).min();
        let (bounds, pairs) = (TupleIndex::new(&of_array.bounds), oblong(&of_array.bounds, rank.unwrap_or(0)));
        for (unit, tuples) in of_array.references.iter().filter_map(|(unit, tuples)| Some(((*unit)?, tuples))) {
            let references = TupleIndex::new(tuples);
            let crossing = |tuple: &Tuple, dimensions @ [first, last]: [usize; 2]| {
                let [one, other] = [dimensions, [last, first]].map(|pair| belonging(&bounds, &references, tuple, pair));
                let (witness, is_evident) = evidence(one, other)?;
                let (statement, reference) = (tuple.statement, tuple.span);
                Some(Crossing { statement, reference, array: array.clone(), dimensions, witness, is_evident })
            };
            let likeliest =
                |tuple| pairs.iter().filter_map(|&pair| crossing(tuple, pair)).max_by_key(|one| one.is_evident);
            found.entry(unit).or_default().extend(tuples.iter().filter_map(likeliest));
        }
    }
    found
}

/// The findings on the crossings of a unit: none where verdicts say more, and one note for each pair of dimensions.
pub fn findings(tree: &Tree, crossings: &[Crossing], judged: &[CheckedStatement]) -> Vec<Finding> {
    if crossings.is_empty() {
        return Vec::new();
    }
    let verdicts: FxHashMap<StatementId, &CheckedStatement> = judged.iter().map(|one| (one.statement, one)).collect();
    let square = |one: &CheckedStatement| match &one.verdict {
        Verdict::OnlyIf(equality) => Some(equality.array.to_ascii_lowercase()),
        _ => None,
    };
    let squares: BTreeSet<String> = judged.iter().filter_map(square).collect();
    let mut reported = BTreeSet::new();
    let mut found = Vec::new();
    for crossing in crossings {
        let is_open = verdicts.get(&crossing.statement).is_none_or(|judged| {
            matches!(judged.verdict, Verdict::Assumed | Verdict::Undecided(_))
                && !is_within_bounds(judged, &crossing.array)
        });
        let once_for = (&crossing.array, crossing.dimensions, crossing.is_evident.then_some(crossing.statement));
        if is_open && !squares.contains(&crossing.array) && reported.insert(once_for) {
            found.push(finding(tree, crossing));
        }
    }
    found
}

/// Whether a statement demands something of the subscripts of an array, and all of that holds.
fn is_within_bounds(judged: &CheckedStatement, array: &str) -> bool {
    let is_of_array = |at: usize| matches!(&judged.demands[at].subject, Subject::Subscript(of) if of.array == array);
    (0..judged.demands.len()).any(is_of_array) && judged.open_subscripts_of(array) == 0
}

fn finding(tree: &Tree, crossing: &Crossing) -> Finding {
    let at = |span| Location::from_span(&tree.source.texts, span);
    let (array, [first, last]) = (&crossing.array, crossing.dimensions.map(|dimension| dimension + 1));
    let rule = if crossing.is_evident { &rules::CROSSED_SUBSCRIPTS } else { &rules::UNUSUAL_SUBSCRIPTS };
    let witness = at(crossing.witness);
    let mut place = format!("line {}", witness.start.line);
    if witness.path != at(crossing.reference).path {
        place += &format!(" of {}", witness.path.display());
    }
    let message = format!("Subscripts {first} and {last} of '{array}' may be swapped: {place} has the other order");
    let mut finding = Finding::new(rule, at(tree.statements[crossing.statement].span), message);
    finding.marks.extend([
        Mark { location: at(crossing.reference), label: "here".to_owned(), is_primary: true },
        Mark { location: witness, label: "opposite order".to_owned(), is_primary: false },
    ]);
    finding
}
