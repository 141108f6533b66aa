//! Generates the candidate repairs, each of which undoes a common mistake.

use camfort_math::region::DecodedIndex;
use camfort_semantics::flow::assignment_of;
use camfort_semantics::values::ArrayKey;
use camfort_source::Span;
use camfort_syntax::ExpressionKind;
use camfort_syntax::visit::walk_subexpressions;

use super::based;
use super::bounds::SectionText;
use super::world::{ArrayId, ChangedComputation, CheckedStatement};
use crate::check::input::CheckInput;
use crate::check::notation;
use crate::computations::{
    AbsoluteIndex, Axis, BasedIndex, ClassifiedRead, Coordinate, LeftSide, WrittenForm, WrittenSubscript,
};

/// The largest amount by which a repair changes the constant in a subscript.
const FARTHEST: i64 = 4;

/// The kinds of mistakes, most likely first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Slip {
    /// A wrong sign.
    Sign,
    /// An offset that is off by one.
    OffByOne,
    /// Two swapped subscripts.
    Swap,
    /// A wrong loop variable.
    Variable,
    /// A wrong fixed index.
    FixedIndex,
    /// An offset that is off by more than one.
    Constant,
    /// A wrong array name.
    Name,
}

/// The part of the code that a change edits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum ChangeSite {
    /// A reference to this array, on the right side of the assignment or in a statement whose value flows to the
    /// assignment.
    Reference(ArrayId),
    /// The assignment to a scalar that is used as a subscript.
    Definition,
    /// The left side of the assignment.
    LeftSide,
}

/// One candidate repair: an edit of the source text, with its effect on the array computation.
#[derive(Clone, Debug)]
pub(crate) struct Change {
    /// The kind of mistake that the change undoes.
    pub slip: Slip,
    /// The part of the computation that the change edits.
    pub site: ChangeSite,
    /// The span of the source text that is replaced.
    pub span: Span,
    /// The new text.
    pub replacement: String,
    /// The texts of the reference's subscripts before and after the change. Both lists are empty if the subscripts do
    /// not change.
    pub subscripts: [Vec<String>; 2],
    /// The computation after the change.
    pub changed: ChangedComputation,
}

impl Change {
    /// Returns the change in the length of the reference's subscripts, in characters.
    pub(crate) fn growth(&self) -> isize {
        let [before, after] = self.subscripts.each_ref().map(|texts| texts.iter().map(String::len).sum::<usize>());
        after.cast_signed() - before.cast_signed()
    }
}

/// A replacement subscript: its source text, and its classification as an offset or a fixed index.
pub(super) struct NewSubscript {
    pub slip: Slip,
    pub edit: CoordinateEdit,
    /// The text of all subscripts after the change.
    pub texts: Vec<String>,
}

/// The effect of a repair on the classified subscripts (coordinates) of each read that a reference makes.
pub(super) enum CoordinateEdit {
    /// Assigns a new coordinate to each listed dimension.
    Set(Vec<(usize, Coordinate)>),
    /// Permutes the coordinates: dimension `d` takes the old coordinate of the dimension at position `d` of the list.
    Permute(Vec<usize>),
    /// Assigns a new subscript without a DO variable to each listed dimension.
    Rebase(Vec<(usize, BasedIndex)>),
}

impl CoordinateEdit {
    fn apply(&self, coordinates: &mut Vec<Coordinate>, written: &mut Vec<WrittenSubscript>) {
        match self {
            CoordinateEdit::Set(new) => {
                for (dimension, coordinate) in new {
                    coordinates[*dimension] = coordinate.clone();
                    written[*dimension].based = None;
                }
            }
            CoordinateEdit::Permute(from) => {
                *coordinates = from.iter().map(|&at| coordinates[at].clone()).collect();
                *written = from.iter().map(|&at| written[at].clone()).collect();
            }
            CoordinateEdit::Rebase(new) => {
                for (dimension, index) in new {
                    coordinates[*dimension] = Coordinate::Absolute(index.absolute());
                    written[*dimension].based = Some(index.clone());
                }
            }
        }
    }
}

/// Generates the candidate changes to the subscripts of one reference.
pub(super) fn of_reference(
    input: CheckInput<'_>,
    checked: &CheckedStatement<'_>,
    array: ArrayId,
    span: Span,
) -> Vec<Change> {
    let all = checked.reads(array);
    // A read that is not written at this span cannot be changed here.
    let Some(pattern) = all.iter().find(|read| read.span == span && read.ordinal == 0) else { return Vec::new() };
    let Some(texts) = texts_of(input, &pattern.subscripts) else { return Vec::new() };
    let mut found = Vec::new();
    let variables = checked.variables_at(pattern.statement);
    let conforming = |axis| sections(input, checked, axis, span);
    let candidates = subscripts(input, &pattern.subscripts, &pattern.coordinates, &texts, &variables, &conforming);
    for new in candidates.into_iter().chain(based::subscripts(checked, &pattern.subscripts, &texts)) {
        if moves_lower_bound(input, checked.key(array), &texts, &new.texts) {
            continue;
        }
        let mut reads = all.to_vec();
        for read in reads.iter_mut().filter(|read| read.span == span && read.coordinates.len() == texts.len()) {
            new.edit.apply(&mut read.coordinates, &mut read.subscripts);
        }
        let Some(replacement) =
            notation::reference_with(input.scopes.tree, pattern.span, &pattern.subscripts, &new.texts)
        else {
            continue;
        };
        let changed = ChangedComputation { left: None, reads: [(array, reads)].into() };
        let subscripts = [texts.clone(), new.texts];
        found.push(Change {
            slip: new.slip,
            site: ChangeSite::Reference(array),
            span,
            replacement,
            subscripts,
            changed,
        });
    }
    found
}

/// Returns whether a repair can shift every subscript of a read. It cannot shift a computed index such as `ip`, a
/// section such as `2:`, or a read inside a function.
pub(super) fn is_movable(input: CheckInput<'_>, read: &ClassifiedRead) -> bool {
    let is_movable = |(written, coordinate): (&WrittenSubscript, &Coordinate)| match (written.form, coordinate.axis()) {
        (WrittenForm::Direct, _) | (_, None) => true,
        (WrittenForm::Computed, Some(_)) | (WrittenForm::Several, Some(Axis::Variable(_))) => false,
        (WrittenForm::Several, Some(Axis::Section(_))) => {
            let text = notation::compact(input.scopes.tree, written.span).unwrap_or_default();
            !SectionText::parse(&text).is_some_and(|section| section.is_open())
        }
    };
    read.ordinal == 0 && read.subscripts.iter().zip(&read.coordinates).all(is_movable)
}

/// Generates the candidate changes to the subscripts of the left side.
pub(super) fn of_left_side(input: CheckInput<'_>, checked: &CheckedStatement<'_>) -> Vec<Change> {
    let left = &checked.computation.left;
    let (Some(pattern), Some(coordinates)) = (&left.written, coordinates_of(left)) else { return Vec::new() };
    let Some(texts) = texts_of(input, &pattern.subscripts) else { return Vec::new() };
    let mut found = Vec::new();
    // A neighbourhood index may be written out; any other stays as it is, since the kind of computation depends on it.
    let mut written = pattern.subscripts.clone();
    for (one, axis) in written.iter_mut().zip(&left.subscripts).filter(|(one, _)| one.form != WrittenForm::Several) {
        one.form = if axis.is_some() { WrittenForm::Direct } else { WrittenForm::Computed };
    }
    let variables = checked.variables_at(checked.computation.statement);
    let conforming = |axis| sections(input, checked, axis, pattern.span);
    let candidates = subscripts(input, &written, &coordinates, &texts, &variables, &conforming);
    for new in candidates.into_iter().chain(based::subscripts(checked, &written, &texts)) {
        if moves_lower_bound(input, left.array.as_ref(), &texts, &new.texts) {
            continue;
        }
        let mut changed = left.clone();
        let mut after = coordinates.clone();
        new.edit.apply(&mut after, &mut changed.written.insert(pattern.clone()).subscripts);
        changed.axes.clear();
        let mut is_possible = true;
        for (subscript, coordinate) in changed.subscripts.iter_mut().zip(&after) {
            *subscript = match coordinate {
                Coordinate::Relative(axis, offset) => {
                    is_possible &= *changed.axes.entry(*axis).or_insert(*offset) == *offset;
                    Some(*axis)
                }
                Coordinate::Absolute(_) => None,
            };
        }
        let replacement = notation::reference_with(input.scopes.tree, pattern.span, &pattern.subscripts, &new.texts)
            .filter(|_| is_possible);
        let Some(replacement) = replacement else { continue };
        let changed = ChangedComputation { left: Some(changed), ..ChangedComputation::default() };
        let subscripts = [texts.clone(), new.texts];
        found.push(Change {
            slip: new.slip,
            site: ChangeSite::LeftSide,
            span: pattern.span,
            replacement,
            subscripts,
            changed,
        });
    }
    found
}

/// Returns the classified subscripts of an assignment's left side, or `None` if a subscript cannot be classified.
fn coordinates_of(left: &LeftSide) -> Option<Vec<Coordinate>> {
    let some_range = AbsoluteIndex { place: None, ..AbsoluteIndex::constant(0) };
    let coordinate = |axis: &Option<Axis>| match axis {
        Some(axis) => Some(Coordinate::Relative(*axis, *left.axes.get(axis)?)),
        None => Some(Coordinate::Absolute(some_range.clone())),
    };
    left.problem.is_none().then(|| left.subscripts.iter().map(coordinate).collect::<Option<_>>())?
}

fn texts_of(input: CheckInput<'_>, written: &[WrittenSubscript]) -> Option<Vec<String>> {
    written.iter().map(|one| notation::compact(input.scopes.tree, one.span)).collect()
}

/// Returns the texts of the array sections in an assignment that correspond to the section `axis` of the left side. The
/// sections in the reference at the span `reference` are omitted.
fn sections(input: CheckInput<'_>, checked: &CheckedStatement<'_>, axis: Axis, reference: Span) -> Vec<String> {
    // A section in an array constructor is only part of the conforming operand.
    let mut has_constructor = false;
    if let Some((_, value, _)) = assignment_of(&input.scopes.tree.statements[checked.computation.statement].kind) {
        walk_subexpressions(value, &mut |part| {
            has_constructor |= matches!(part.kind, ExpressionKind::ArrayConstructor { .. })
        });
    }
    if has_constructor {
        return Vec::new();
    }
    let left = &checked.computation.left;
    let on_left = left.written.iter().flat_map(|one| one.subscripts.iter().zip(left.subscripts.iter().copied()));
    let reads = checked.all_reads().filter(|read| read.statement == checked.computation.statement && read.ordinal == 0);
    let on_right = reads.flat_map(|read| read.subscripts.iter().zip(read.coordinates.iter().map(Coordinate::axis)));
    let others = on_left.chain(on_right).filter(|(one, of)| *of == Some(axis) && !reference.encloses(one.span));
    others.filter_map(|(one, _)| notation::compact(input.scopes.tree, one.span)).collect()
}

/// Generates every candidate repair that changes one subscript of a reference or swaps two subscripts. `sections`
/// returns the array sections that a changed section must conform with.
fn subscripts(
    input: CheckInput<'_>,
    written: &[WrittenSubscript],
    coordinates: &[Coordinate],
    texts: &[String],
    variables: &[Axis],
    sections: &dyn Fn(Axis) -> Vec<String>,
) -> Vec<NewSubscript> {
    let mut found = Vec::new();
    for (dimension, coordinate) in coordinates.iter().enumerate() {
        let mut add = |slip, coordinate, text| {
            let mut texts = texts.to_vec();
            texts[dimension] = text;
            found.push(NewSubscript { slip, edit: CoordinateEdit::Set(vec![(dimension, coordinate)]), texts });
        };
        let WrittenSubscript { span, constant, form, .. } = written[dimension];
        let is_direct = form == WrittenForm::Direct;
        match coordinate {
            Coordinate::Relative(axis @ Axis::Section(_), offset) => {
                let Some(triplet) = SectionText::parse(&texts[dimension]) else { continue };
                let others = sections(*axis);
                for (by, offset) in distances().filter_map(|by| Some((by, offset.checked_add(by)?))) {
                    for text in triplet.moved(by, &others) {
                        add(slip_of(by), Coordinate::Relative(*axis, offset), text);
                    }
                }
            }
            Coordinate::Relative(axis, offset) if is_direct => {
                let sign = constant.checked_neg().and_then(|other| other.checked_sub(constant)).filter(|&by| by != 0);
                let changes =
                    sign.map(|by| (Slip::Sign, by)).into_iter().chain(distances().map(|by| (slip_of(by), by)));
                for (slip, by) in changes {
                    if let (Some(offset), Some(constant)) = (offset.checked_add(by), constant.checked_add(by)) {
                        let text = notation::over_axis(input, *axis, Some(span), constant);
                        add(slip, Coordinate::Relative(*axis, offset), text);
                    }
                }
                for other in variables.iter().filter(|other| *other != axis) {
                    let text = notation::over_axis(input, *other, None, constant);
                    add(Slip::Variable, Coordinate::Relative(*other, *offset), text);
                }
            }
            Coordinate::Absolute(AbsoluteIndex { place, form }) if place.is_some() || is_direct => {
                if let Some(DecodedIndex::Fixed(value)) = place.map(DecodedIndex::decode)
                    && written[dimension].based.is_none()
                {
                    for value in distances().filter_map(|by| value.checked_add(by)) {
                        add(Slip::FixedIndex, Coordinate::Absolute(AbsoluteIndex::constant(value)), value.to_string());
                    }
                }
                // `k+1`, with the variable of a finished loop, may be meant to be `i+1`.
                let kept = (is_direct && form.as_constant().is_none()).then_some(constant);
                for (axis, offset) in variables.iter().flat_map(|axis| [(axis, 0), (axis, kept.unwrap_or(0))]) {
                    let text = notation::over_axis(input, *axis, None, offset);
                    add(Slip::Variable, Coordinate::Relative(*axis, offset), text);
                }
            }
            Coordinate::Relative(..) | Coordinate::Absolute(_) => {}
        }
    }
    found.extend(swaps(input, written, coordinates, texts));
    found
}

pub(super) fn distances() -> impl Iterator<Item = i64> {
    (1..=FARTHEST).flat_map(|by| [-by, by])
}

pub(super) fn slip_of(by: i64) -> Slip {
    if by.abs() == 1 { Slip::OffByOne } else { Slip::Constant }
}

/// Generates the candidate repairs that swap two subscripts of a reference, or swap only their constant terms.
fn swaps(
    input: CheckInput<'_>,
    written: &[WrittenSubscript],
    coordinates: &[Coordinate],
    texts: &[String],
) -> Vec<NewSubscript> {
    let mut found = Vec::new();
    for one in 0..coordinates.len() {
        for other in 0..one {
            let mut swapped = texts.to_vec();
            swapped.swap(one, other);
            found.extend(exchange(written, texts, other, one).map(|edit| NewSubscript {
                slip: Slip::Swap,
                edit,
                texts: swapped,
            }));
            let (Coordinate::Relative(first, at_first), Coordinate::Relative(second, at_second)) =
                (&coordinates[one], &coordinates[other])
            else {
                continue;
            };
            let (here, there) = (written[one].constant, written[other].constant);
            let are_direct = [one, other].iter().all(|&at| written[at].form == WrittenForm::Direct);
            let by = there.checked_sub(here);
            let moved = by.and_then(|by| Some((at_first.checked_add(by)?, at_second.checked_sub(by)?)));
            let Some((at_first, at_second)) = moved.filter(|_| here != there && are_direct) else { continue };
            let mut swapped = texts.to_vec();
            swapped[one] = notation::over_axis(input, *first, Some(written[one].span), there);
            swapped[other] = notation::over_axis(input, *second, Some(written[other].span), here);
            let places =
                vec![(one, Coordinate::Relative(*first, at_first)), (other, Coordinate::Relative(*second, at_second))];
            found.push(NewSubscript { slip: Slip::Swap, edit: CoordinateEdit::Set(places), texts: swapped });
        }
    }
    found
}

/// Returns how a read's coordinates change when two subscripts are swapped. Returns `None` if the swap reorders two
/// different array sections, because sections are matched with the sections of the left side by their order.
fn exchange(written: &[WrittenSubscript], texts: &[String], first: usize, last: usize) -> Option<CoordinateEdit> {
    let is_section = |at: usize| written[at].form == WrittenForm::Several;
    let mut from: Vec<usize> = (0..written.len()).collect();
    from.swap(first, last);
    // The n-th section keeps the coordinate of the n-th section.
    let sections = (0..written.len()).filter(|&at| is_section(at));
    for (moved, kept) in from.iter_mut().filter(|at| is_section(**at)).zip(sections) {
        if texts[*moved] != texts[kept] {
            return None;
        }
        *moved = kept;
    }
    Some(CoordinateEdit::Permute(from))
}

/// Returns whether a repair moves a section without a lower bound, such as `:`, to an array dimension that has a
/// different declared lower bound.
fn moves_lower_bound(input: CheckInput<'_>, array: Option<&ArrayKey>, before: &[String], after: &[String]) -> bool {
    let shape = array.and_then(|array| input.scopes.resolved.symbol(array.symbol).shape.as_ref());
    let omitted = |texts: &[String]| -> Vec<Option<i64>> {
        let all = texts.iter().zip(shape.iter().flat_map(|shape| &shape.bounds));
        all.filter(|(text, _)| text.starts_with(':')).map(|(_, bounds)| bounds.lower).collect()
    };
    omitted(before) != omitted(after)
}

/// Returns the repair that renames the array in one reference, such as `a(i)` to `c(i)`. Returns `None` if the read
/// cannot be transferred to the other array, as with a read inside a function.
pub(super) fn renamed(
    input: CheckInput<'_>,
    checked: &CheckedStatement<'_>,
    from: ArrayId,
    to: ArrayId,
    span: Span,
) -> Option<Change> {
    let (moved, kept): (Vec<ClassifiedRead>, Vec<ClassifiedRead>) =
        checked.reads(from).iter().cloned().partition(|read| read.span == span);
    if checked.is_open(from) || moved.iter().any(|read| read.ordinal != 0) {
        return None;
    }
    let mut reads = checked.reads(to).to_vec();
    reads.extend(moved);
    let replacement = with_name(input, span, checked.spelling(from), checked.spelling(to))?;
    let changed = ChangedComputation { left: None, reads: [(from, kept), (to, reads)].into() };
    Some(Change {
        slip: Slip::Name,
        site: ChangeSite::Reference(from),
        span,
        replacement,
        subscripts: Default::default(),
        changed,
    })
}

/// Returns the text of the reference at `span` with the array name `from` replaced by `to`. Names with intermediate
/// components are not supported.
fn with_name(input: CheckInput<'_>, span: Span, from: &str, to: &str) -> Option<String> {
    let source = notation::compact(input.scopes.tree, span)?;
    let head = source.get(..from.len())?;
    let rest = source.get(from.len()..)?;
    (head.eq_ignore_ascii_case(from) && rest.starts_with('(')).then(|| format!("{to}{rest}"))
}
