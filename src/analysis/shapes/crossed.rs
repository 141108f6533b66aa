//! Two subscripts that stand in each other's place, to judge by the rest of the program (A014, A015).
//!
//! `t(j,i)` under a test, or in loops over a part of the array, breaks no bound for certain. But bounds and other
//! references show what belongs in which dimension, and where code contradicts itself one place is wrong (Engler and
//! others, *Bugs as Deviant Behavior*, SOSP 2001). Subscripts and bounds are compared by their [`Range`].

use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use super::ranges::{Range, Row, rows};
use super::rules;
use crate::analysis::obligations::{DeclaredArrays, Judged, Verdict};
use crate::diagnostics::{Finding, Location, Mark};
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
    /// Nothing else has its range.
    Unknown,
    /// In either: it is a number, or all of the dimension.
    Either,
    /// In the other one, where this reference has its range.
    ByReference(Span),
    /// In the other one, whose bounds, given here, have its range.
    ByBounds(Span),
}

/// Where some rows stand, by a dimension and their range in it.
struct Occurrences<'r>(FxHashMap<(usize, &'r Range), Vec<Span>>);

impl<'r> Occurrences<'r> {
    fn new(rows: &'r [Row]) -> Self {
        let mut found = Occurrences(FxHashMap::default());
        for row in rows {
            row.ranges.iter().enumerate().for_each(|key| found.0.entry(key).or_default().push(row.span));
        }
        found
    }

    /// The first other row that has in `dimension` what a row has in dimension `of`.
    fn beside(&self, row: &'r Row, of: usize, dimension: usize) -> Option<Span> {
        self.0.get(&(dimension, &row.ranges[of]))?.iter().copied().find(|span| *span != row.span)
    }
}

/// Whether the subscript of a row in the dimension `here` belongs there or in the dimension `other`.
fn belonging(
    bounds: &Occurrences<'_>,
    references: &Occurrences<'_>,
    row: &Row,
    [here, other]: [usize; 2],
) -> Belonging {
    if row.ranges[here].is_empty() {
        return Belonging::Either;
    }
    let by = |rows: &Occurrences<'_>, elsewhere: fn(Span) -> Belonging| match rows.beside(row, here, here) {
        Some(_) => Some(Belonging::Here),
        None => rows.beside(row, here, other).map(elsewhere),
    };
    by(bounds, Belonging::ByBounds).or_else(|| by(references, Belonging::ByReference)).unwrap_or(Belonging::Unknown)
}

/// What shows that two subscripts have changed places, and whether that is evident.
fn evidence(one: Belonging, other: Belonging) -> Option<(Span, bool)> {
    match (one.min(other), one.max(other)) {
        (Belonging::Here, _) | (_, Belonging::Here | Belonging::Unknown | Belonging::Either) => None,
        (weaker, Belonging::ByBounds(witness)) => Some((witness, weaker != Belonging::Unknown)),
        (_, Belonging::ByReference(witness)) => Some((witness, false)),
    }
}

/// The pairs of dimensions that none of the bounds make a square, or leave open.
fn oblong(bounds: &[Row], rank: usize) -> Vec<[usize; 2]> {
    let pairs = (0..rank).flat_map(|last| (0..last).map(move |first| [first, last]));
    let differ =
        |row: &Row, [first, last]: [usize; 2]| row.ranges.get(last).is_some_and(|one| *one != row.ranges[first]);
    pairs.filter(|&pair| bounds.iter().all(|row| differ(row, pair))).collect()
}

/// The crossings of a file, unit by unit.
pub fn crossings(tree: &Tree, resolved: &Resolved, declared: &DeclaredArrays<'_>) -> BTreeMap<UnitId, Vec<Crossing>> {
    let mut found: BTreeMap<UnitId, Vec<Crossing>> = BTreeMap::new();
    for (key, of_array) in rows(tree, resolved, declared) {
        let names = [resolved.symbol(key.symbol).name].into_iter().chain(key.components);
        let array = names.map(|name| tree.names.text(name)).collect::<Vec<_>>().join("%");
        let rank = of_array.references.values().flatten().map(|row| row.ranges.len()).min();
        let (bounds, pairs) = (Occurrences::new(&of_array.bounds), oblong(&of_array.bounds, rank.unwrap_or(0)));
        for (unit, rows) in of_array.references.iter().filter_map(|(unit, rows)| Some(((*unit)?, rows))) {
            let references = Occurrences::new(rows);
            let crossing = |row: &Row, dimensions @ [first, last]: [usize; 2]| {
                let [one, other] = [dimensions, [last, first]].map(|pair| belonging(&bounds, &references, row, pair));
                let (witness, is_evident) = evidence(one, other)?;
                let (statement, reference) = (row.statement, row.span);
                Some(Crossing { statement, reference, array: array.clone(), dimensions, witness, is_evident })
            };
            let likeliest = |row| pairs.iter().filter_map(|&pair| crossing(row, pair)).max_by_key(|one| one.is_evident);
            found.entry(unit).or_default().extend(rows.iter().filter_map(likeliest));
        }
    }
    found
}

/// What is told of the crossings of a unit: nothing where the verdicts on its statements say more, and each kind once.
pub fn findings(tree: &Tree, crossings: &[Crossing], judged: &[Judged]) -> Vec<Finding> {
    if crossings.is_empty() {
        return Vec::new();
    }
    let verdicts: FxHashMap<StatementId, &Judged> = judged.iter().map(|one| (one.statement, one)).collect();
    let square = |one: &Judged| match &one.verdict {
        Verdict::OnlyIf(equality) => Some(equality.array.to_ascii_lowercase()),
        _ => None,
    };
    let squares: BTreeSet<String> = judged.iter().filter_map(square).collect();
    let mut told = BTreeSet::new();
    let mut found = Vec::new();
    for crossing in crossings.iter().filter(|crossing| !squares.contains(&crossing.array)) {
        let is_evident = match verdicts.get(&crossing.statement).map(|one| &one.verdict) {
            Some(Verdict::Assumed) => crossing.is_evident,
            // A test that is not understood may say that the extents are equal.
            Some(Verdict::Undecided(_)) | None => false,
            Some(Verdict::Holds | Verdict::Unreachable) => continue,
            Some(Verdict::Fails(..) | Verdict::Contradicts(_) | Verdict::OnlyIf(_)) => continue,
        };
        if told.insert((&crossing.array, crossing.dimensions, is_evident)) {
            found.push(finding(tree, crossing, is_evident));
        }
    }
    found
}

fn finding(tree: &Tree, crossing: &Crossing, is_evident: bool) -> Finding {
    let at = |span| Location::of(&tree.source.texts, span);
    let (array, [first, last]) = (&crossing.array, crossing.dimensions.map(|dimension| dimension + 1));
    let (rule, than) = match is_evident {
        true => (&rules::CROSSED_SUBSCRIPTS, "its bounds"),
        false => (&rules::UNUSUAL_SUBSCRIPTS, "elsewhere"),
    };
    let message = format!("Subscripts {first} and {last} of '{array}' stand in another order than {than}");
    let mut finding = Finding::new(rule, at(tree.statements[crossing.statement].span), message);
    finding.marks.extend([
        Mark { location: at(crossing.reference), label: "here".to_owned(), is_primary: true },
        Mark { location: at(crossing.witness), label: "the other way round".to_owned(), is_primary: false },
    ]);
    finding
}
