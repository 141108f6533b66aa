//! T005: two assignments read each other's mirror images, but combine them differently.
//!
//! The *image* of an assignment results from exchanging two loop variables, and the names that belong to their axes.
//! Its *twins* are the assignments of the procedure with the target and the operands of that image. They are found by
//! these alone, because a slip such as lost parentheses changes the structure by which `pairs` finds twins.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use camfort_diagnostics::Finding;
use camfort_math::fingerprint::Value;
use camfort_source::limits;
use camfort_syntax::{Name, NameTable, UnitId};
use rustc_hash::{FxHashMap, FxHashSet};

use super::context::TwinContext;
use super::exchange::AxisExchange;
use super::formula::{Assignment, Formula, OperandKey, assignments};
use super::indices::NeighbourNames;
use super::parts::NameChange;
use super::rules::TWIN_FORMULA_DIFFERS;
use super::site::{SiteKind, key_of};

/// The maximum number of loop variables of a procedure that are exchanged with each other.
const MAX_AXES: usize = 4;
/// The maximum number of distinct names in an assignment that is reported.
const MAX_NAMES: usize = 20;
/// The maximum number of pairs of those names that could be exchanged.
const MAX_NAME_PAIRS: usize = 45;
/// The maximum number of twins of one assignment.
const MAX_TWINS: usize = 4;
/// The maximum number of variables whose sign may change between correct twins, as a rate of rotation does.
const MAX_SIGN_CHANGES: usize = 3;
/// The maximum number of pairs of names that may be exchanged between correct twins, as interpolation weights are.
const MAX_NAME_EXCHANGES: usize = 2;

/// How often a name of one twin corresponds to a name of the other.
type RenamingCounts = FxHashMap<[Name; 2], usize>;

/// The references of an assignment after a renaming.
struct References {
    operands: Vec<OperandKey>,
    /// A hash of the target and the multiset of operands.
    signature: u64,
}

impl References {
    fn new(assignment: &Assignment, rename: &dyn Fn(Name) -> Name) -> Self {
        let operands: Vec<_> = assignment.operands.iter().map(|operand| operand.key(rename)).collect();
        let mut multiset = operands.clone();
        multiset.sort_unstable();
        References { operands, signature: key_of((assignment.target.key(rename), multiset)) }
    }
}

/// An assignment with its own references and those of its image.
struct MirroredAssignment<'a> {
    assignment: &'a Assignment,
    original: References,
    image: References,
}

/// Returns the T005 findings of a file.
pub(super) fn findings(context: &TwinContext<'_, '_>) -> Vec<Finding> {
    let (tree, renamings, mut findings) = (context.tree, learned_renamings(context), BTreeMap::new());
    let neighbours = NeighbourNames::new(tree);
    for unit in tree.executable_units() {
        let assignments = assignments(context, &neighbours, unit);
        for axes in axis_pairs(&tree.names, &assignments) {
            let counterparts = counterparts(&tree.names, axes, renamings.get(&(unit, axes)), &assignments);
            for [earlier, later] in differing_twins(&mirrored_assignments(&assignments, axes, &counterparts)) {
                findings.entry(later.statement).or_insert_with(|| finding(context, axes, earlier, later));
            }
        }
    }
    findings.into_values().collect()
}

/// Returns the renamings of the twins that exchange two loop variables, for each procedure and order of the variables.
fn learned_renamings(context: &TwinContext<'_, '_>) -> FxHashMap<(UnitId, [Name; 2]), RenamingCounts> {
    let mut renamings: FxHashMap<_, RenamingCounts> = FxHashMap::default();
    for comparison in context.comparisons.iter().filter(|comparison| comparison.substitution.contradicted_count == 0) {
        let Some(AxisExchange(first, second)) = comparison.substitution.exchange else { continue };
        let [unit, model_unit] = [comparison.copy, comparison.model].map(|id| context.file.fragments[id].unit);
        if unit != model_unit {
            continue;
        }
        for [old, new] in comparison.sites().map(|pair| pair.map(|site| context.site(site))) {
            if let (SiteKind::Variable, Some(old), Some(new)) = (old.kind, old.value[0].name(), new.value[0].name()) {
                for axes in [[first, second], [second, first]] {
                    *renamings.entry((unit, axes)).or_default().entry([old, new]).or_default() += 1;
                }
            }
        }
    }
    renamings
}

/// Returns the pairs among the variables that most often have an offset in a subscript.
fn axis_pairs(names: &NameTable, assignments: &[Assignment]) -> Vec<[Name; 2]> {
    let mut counts: FxHashMap<Name, usize> = FxHashMap::default();
    for variable in assignments.iter().flat_map(Assignment::shifted_variables) {
        *counts.entry(variable).or_default() += 1;
    }
    let mut variables: Vec<Name> = counts.keys().copied().collect();
    variables.sort_by_key(|variable| (Reverse(counts[variable]), names.text(*variable)));
    variables.truncate(MAX_AXES);
    let pairs = variables.iter().flat_map(|&first| variables.iter().map(move |&second| [first, second]));
    pairs.filter(|&[first, second]| names.text(first) < names.text(second)).collect()
}

/// Returns the counterpart of each name. The most frequent learned renamings come first. Then come the names that
/// differ only in the letters of the two axes, those with most changed letters first.
fn counterparts(
    names: &NameTable,
    axes: [Name; 2],
    learned: Option<&RenamingCounts>,
    assignments: &[Assignment],
) -> FxHashMap<Name, Name> {
    let references = assignments.iter().flat_map(|assignment| assignment.operands.iter().chain([&assignment.target]));
    let used_names: FxHashSet<Name> = references.flat_map(|operand| operand.names.iter().copied()).collect();
    let mut candidates: Vec<_> = learned.into_iter().flatten().map(|(&pair, &count)| ((count, 0), pair)).collect();
    if let Some(change @ NameChange::Axes(..)) = NameChange::between(names.text(axes[0]), names.text(axes[1])).pop() {
        for &old in &used_names {
            change.apply(names.text(old), &mut |text| {
                let changed_letters = text.bytes().zip(names.text(old).bytes()).filter(|(new, old)| new != old).count();
                let new = names.get(text).filter(|new| used_names.contains(new));
                candidates.extend(new.map(|new| ((0, changed_letters), [old, new])));
            });
        }
    }
    candidates.sort_by_key(|&(rank, pair)| (Reverse(rank), pair.map(|name| names.text(name))));
    let mut counterparts = FxHashMap::default();
    for [old, new] in [axes].into_iter().chain(candidates.into_iter().map(|(_, pair)| pair)) {
        if !counterparts.contains_key(&old) && !counterparts.contains_key(&new) {
            counterparts.extend([(old, new), (new, old)]);
        }
    }
    counterparts
}

/// Returns the assignments that read a neighbour along one of two axes, with their images.
fn mirrored_assignments<'a>(
    assignments: &'a [Assignment],
    axes: [Name; 2],
    counterparts: &FxHashMap<Name, Name>,
) -> Vec<MirroredAssignment<'a>> {
    let reads_neighbour = |assignment: &&Assignment| assignment.shifted_variables().any(|name| axes.contains(&name));
    let mirrored = |assignment| MirroredAssignment {
        assignment,
        original: References::new(assignment, &|name| name),
        image: References::new(assignment, &|name| counterparts.get(&name).copied().unwrap_or(name)),
    };
    assignments.iter().filter(reads_neighbour).map(mirrored).collect()
}

fn operand_values(keys: &[OperandKey]) -> Vec<Value> {
    keys.iter().map(|&[name, subscripts]| Value::random(name, subscripts)).collect()
}

/// Returns the pairs of twins, in source order, whose formulas differ without an explanation.
fn differing_twins<'a>(assignments: &[MirroredAssignment<'a>]) -> Vec<[&'a Assignment; 2]> {
    let mut by_signature: FxHashMap<u64, Vec<&MirroredAssignment<'a>>> = FxHashMap::default();
    for mirrored in assignments {
        by_signature.entry(mirrored.original.signature).or_default().push(mirrored);
    }
    let (mut has_exact_twins, mut unexplained, mut pairs) = (false, FxHashSet::default(), Vec::new());
    for &MirroredAssignment { assignment, ref original, ref image } in assignments {
        let twins = by_signature.get(&image.signature).filter(|twins| !limits::exceeds!(twins.len(), MAX_TWINS));
        let Some(twins) = twins else { continue };
        let values: Vec<Value> =
            twins.iter().map(|twin| twin.assignment.formula.value(&operand_values(&twin.original.operands))).collect();
        let image_value = assignment.formula.value(&operand_values(&image.operands));
        let moved = || original.operands.iter().zip(&image.operands).filter(|(original, image)| original != image);
        // A difference across the four corners of a cell reads the same elements for either direction, so a statement
        // is its own twin only if it also has names for both.
        let is_mirrored = moved().count() >= 2
            && (original.signature != image.signature || moved().any(|([original, _], [image, _])| original != image));
        let is_explained = |&value: &Value| may_differ_on_purpose(&assignment.formula, &image.operands, value);
        if values.iter().any(|&value| (value - image_value).is_zero()) {
            has_exact_twins = true;
        } else if is_mirrored && !values.iter().any(is_explained) {
            unexplained.insert(assignment.statement);
            let earlier = twins.iter().rfind(|twin| unexplained.contains(&twin.assignment.statement));
            pairs.extend(earlier.map(|twin| [twin.assignment, assignment]));
        }
    }
    // Without any exact twins, nothing shows that the procedure treats the two axes alike.
    if has_exact_twins { pairs } else { Vec::new() }
}

/// Returns whether changing a few signs or exchanging a few names among the operands `keys` gives a formula the value
/// of its twin, or the negative of that value. Also returns true if there are too many names to try.
fn may_differ_on_purpose(formula: &Formula, keys: &[OperandKey], twin: Value) -> bool {
    let mut subscripts_by_name: BTreeMap<u64, Vec<u64>> = BTreeMap::new();
    keys.iter().for_each(|&[name, subscripts]| subscripts_by_name.entry(name).or_default().push(subscripts));
    subscripts_by_name.values_mut().for_each(|subscripts| subscripts.sort_unstable());
    let names: Vec<u64> = subscripts_by_name.keys().copied().collect();
    if limits::exceeds!(names.len(), MAX_NAMES) {
        return true;
    }
    let is_twin = |operands: Vec<Value>| {
        let value = formula.value(&operands);
        (value - twin).is_zero() || (value + twin).is_zero()
    };
    let with_signs = |negated: &[u64]| {
        let signed = |(value, [name, _]): (Value, &OperandKey)| if negated.contains(name) { -value } else { value };
        is_twin(operand_values(keys).into_iter().zip(keys).map(signed).collect())
    };
    let with_exchanges = |exchanges: &[[u64; 2]]| {
        let exchanged = |name, &[left, right]: &[u64; 2]| match name {
            _ if name == left => right,
            _ if name == right => left,
            _ => name,
        };
        let value =
            |&[name, subscripts]: &OperandKey| Value::random(exchanges.iter().fold(name, exchanged), subscripts);
        is_twin(keys.iter().map(value).collect())
    };
    // Only an exchange of names with the same subscripts preserves the operands.
    let pairs = names.iter().flat_map(|&left| names.iter().map(move |&right| [left, right]));
    let pairs: Vec<_> =
        pairs.filter(|[left, right]| left < right && subscripts_by_name[left] == subscripts_by_name[right]).collect();
    limits::exceeds!(pairs.len(), MAX_NAME_PAIRS)
        || any_subset(&names, MAX_SIGN_CHANGES, &mut Vec::new(), &with_signs)
        || any_subset(&pairs, MAX_NAME_EXCHANGES, &mut Vec::new(), &with_exchanges)
}

/// Returns whether `test` accepts `chosen` together with at most `count` of the items.
fn any_subset<T: Copy>(items: &[T], count: usize, chosen: &mut Vec<T>, test: &dyn Fn(&[T]) -> bool) -> bool {
    test(chosen)
        || count > 0
            && (0..items.len()).any(|index| {
                chosen.push(items[index]);
                let is_found = any_subset(&items[index + 1..], count - 1, chosen, test);
                chosen.pop();
                is_found
            })
}

fn finding(context: &TwinContext<'_, '_>, axes: [Name; 2], earlier: &Assignment, later: &Assignment) -> Finding {
    let [first, second] = axes.map(|variable| context.tree.names.text(variable));
    let is_own_twin = earlier.statement == later.statement;
    let message = if is_own_twin {
        format!("The formula reads the same neighbours along '{first}' and '{second}', but combines them differently")
    } else {
        format!("The formula differs from a similar one by more than the exchange of '{first}' and '{second}'")
    };
    let statement = context.location(context.tree.statements[later.statement].span);
    let mut finding = Finding::new(&TWIN_FORMULA_DIFFERS, statement, message);
    finding.blame(context.location(later.value_span), "not symmetric");
    if !is_own_twin {
        finding.cite(context.location(earlier.value_span), "the formula for the other direction");
        finding.add_remark("The code does not show which of the two is wrong");
    }
    finding
}
