//! Resolves a name in a namelist file, such as `s(2)%v`, to the elements that it denotes. The elements are in the order
//! in which gfortran's runtime assigns them.

use std::ops::Index;

use camfort_semantics::expression::NamePath;
use rustc_hash::FxHashMap;

use super::cursor::{Cursor, DataPosition};
use super::list::{is_blank, is_separator};
use crate::expression::{DataType, trip_count};

/// The maximum number of array elements that one name in a namelist file may denote.
const MAX_ELEMENTS: usize = 1 << 22;
/// The maximum number of bytes of lookahead for a name.
pub(super) const MAX_NAME_LENGTH: usize = 200;
/// The maximum number of digits in a subscript.
const MAX_DIGITS: usize = 18;

/// A variable of a namelist group: a scalar or an array of an intrinsic type.
#[derive(Clone, PartialEq, Debug)]
pub struct NamelistVariable {
    /// The variable's name, with components: `grid%spacing`.
    pub name: NamePath,
    pub data_type: DataType,
    /// The lower and upper bound of each dimension, or `None` for a dimension whose bounds are unknown.
    pub bounds: Vec<Option<(i64, i64)>>,
    /// The number of dimensions that belong to each part of the name: `[1, 1]` for `s(2)%v(3)`.
    pub dimensions: Vec<usize>,
}

/// The variables of a group, with an index of their first names.
pub(super) struct GroupVariables<'v> {
    all: &'v [NamelistVariable],
    by_first_name: FxHashMap<&'v str, Vec<usize>>,
}

impl<'v> GroupVariables<'v> {
    pub(super) fn new(all: &'v [NamelistVariable]) -> Self {
        let mut by_first_name: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for (index, variable) in all.iter().enumerate() {
            by_first_name.entry(variable.name.first_name()).or_default().push(index);
        }
        GroupVariables { all, by_first_name }
    }

    /// Returns whether a variable or structure of the group has this name.
    pub(super) fn has_name(&self, name: &str) -> bool {
        self.by_first_name.contains_key(name)
    }

    /// Returns the indices of the variables that a path denotes or contains.
    fn within(&self, path: &NamePath) -> impl Iterator<Item = usize> {
        let candidates = self.by_first_name.get(path.first_name()).into_iter().flatten().copied();
        candidates.filter(|&index| self.all[index].name.is_within(path))
    }
}

impl Index<usize> for GroupVariables<'_> {
    type Output = NamelistVariable;

    fn index(&self, index: usize) -> &NamelistVariable {
        &self.all[index]
    }
}

/// A subscript triplet as it is written, with the position of each number.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Triplet {
    start: Option<(i64, DataPosition)>,
    end: Option<(i64, DataPosition)>,
    step: Option<i64>,
    is_section: bool,
    /// Whether the subscript extends to the end of the dimension although it has no colon.
    is_open_ended: bool,
}

/// The indices that a subscript selects in one dimension: the first, the last, and the step.
#[derive(Clone, Copy, Debug)]
struct Indices {
    start: i64,
    end: i64,
    step: i64,
}

impl Indices {
    fn count(&self) -> usize {
        let count = trip_count(self.start.into(), self.end.into(), self.step.into()).unwrap_or(0);
        usize::try_from(count).unwrap_or(usize::MAX)
    }
}

/// Consecutive elements of one variable. A repeat count such as `3*` cannot extend past the last of these elements.
#[derive(Clone, Debug)]
pub(super) struct ElementRun {
    /// The index of the variable in the namelist group.
    pub variable: usize,
    /// The subscripts of the enclosing structures.
    outer_indices: Vec<i64>,
    /// The variable's own subscripts, or `None` if the number of elements is unknown.
    subscripts: Option<IndexCombinations>,
}

impl ElementRun {
    /// Returns whether the number of elements is known.
    pub(super) fn has_end(&self) -> bool {
        self.subscripts.is_some()
    }

    /// Returns the elements' indices in array element order, if their number is known. An index is `None` if the bounds
    /// are unknown. Each is computed on demand, because `a(1,1) = 0` may go on to fill the whole array.
    pub(super) fn indices(&self, variable: &NamelistVariable) -> impl Iterator<Item = Option<usize>> {
        let tuples = self.subscripts.iter().flat_map(IndexCombinations::tuples);
        tuples.map(|tuple| element_index(&variable.bounds, self.outer_indices.iter().chain(&tuple)))
    }
}

/// The elements that a name in a namelist file denotes, such as `a(2:4)` or `grid`.
#[derive(Clone, Debug, Default)]
pub(super) struct NameTargets {
    /// The sequences of consecutive elements, in the order in which they receive values.
    pub runs: Vec<ElementRun>,
    /// The substring range of each element, if any: its first and last character, from 1.
    pub substring: Option<(usize, usize)>,
    /// Whether `runs` describes one element of an array of structures whose size is unknown. The runs may then repeat
    /// any number of times.
    pub is_unbounded: bool,
}

/// A fault in a variable name in a namelist file.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum NameFault {
    /// The name is not in the group.
    Unknown(NamePath),
    /// An invalid subscript of a variable.
    Subscript(usize, DataPosition, String),
    /// The text is not a valid name.
    Malformed(DataPosition),
    /// The file ends inside the name.
    EndOfFile,
}

/// A name that was found by lookahead, without its subscripts.
pub(super) struct PeekedName {
    /// The name's letters in lower case, without the separators between them.
    pub text: String,
    /// The offset of the name's first letter.
    pub first: usize,
    /// The offset of the first byte after the name.
    pub end: usize,
}

/// Peeks at the name that begins `start` bytes ahead. Like the runtime, this skips separators inside the name. Returns
/// `None` if the file ends inside the name.
pub(super) fn peek_name(cursor: &mut Cursor<'_>, start: usize) -> Option<PeekedName> {
    let mut name = PeekedName { text: String::new(), first: start, end: start };
    loop {
        let byte = cursor.peek_at(name.end)?;
        let is_end = matches!(byte, b'=' | b' ' | b'\t' | b'(' | b'%');
        if (is_end && name.end > start) || name.end > start + MAX_NAME_LENGTH {
            return Some(name);
        }
        if !is_separator(Some(byte)) {
            if name.text.is_empty() {
                name.first = name.end;
            }
            name.text.push(char::from(byte.to_ascii_lowercase()));
        }
        name.end += 1;
    }
}

/// Reads a name with its subscripts and resolves it.
///
/// # Errors
///
/// When the name is faulty. The cursor is then at the fault.
pub(super) fn read_name(cursor: &mut Cursor<'_>, variables: &GroupVariables<'_>) -> Result<NameTargets, NameFault> {
    let mut path = NamePath::default();
    let mut ranges: Vec<Option<Vec<Triplet>>> = Vec::new();
    let mut targets = NameTargets::default();
    let mut is_array = false;
    loop {
        let next_name = peek_name(cursor, 0).ok_or(NameFault::EndOfFile)?;
        path.push(&next_name.text);
        let Some(node) = NamelistNode::from_variables(variables, &path, ranges.len()) else {
            return Err(NameFault::Unknown(path));
        };
        cursor.skip(next_name.end);
        let mut subscripts = None;
        if cursor.peek() == Some(b'(') && node.rank > 0 {
            subscripts = Some(node.read_triplets(cursor, &variables[node.variable])?);
        }
        let has_several = match &subscripts {
            None => node.rank > 0,
            Some(triplets) => triplets.iter().zip(node.bounds(&variables[node.variable])).any(|(triplet, bounds)| {
                let indices = triplet.known_indices(*bounds, false);
                triplet.is_section && indices.is_none_or(|indices| indices.start != indices.end)
            }),
        };
        if has_several && std::mem::replace(&mut is_array, true) {
            return Err(NameFault::Subscript(node.variable, cursor.position(), path.to_string()));
        }
        ranges.push(subscripts);
        if cursor.peek() == Some(b'%') && !node.is_leaf {
            cursor.advance();
            continue;
        }
        let position = cursor.position();
        match cursor.peek() {
            Some(b'%') => return Err(NameFault::Unknown(path)),
            Some(b'(') => match node.character_length(variables) {
                Some(length) => targets.substring = Some(read_substring_range(cursor, node.variable, length)?),
                None => return Err(NameFault::Subscript(node.variable, position, "(".to_owned())),
            },
            _ => {}
        }
        let mut expansion =
            NameExpansion { variables, path: &path, subscripts: &ranges, targets, remaining_elements: MAX_ELEMENTS };
        expansion.add_elements(&path.first_name().into(), 0, &mut Vec::new());
        return Ok(expansion.targets);
    }
}

/// A variable, or a structure whose components are variables.
struct NamelistNode {
    /// The index of the first namelist variable that belongs to this variable or structure.
    variable: usize,
    is_leaf: bool,
    rank: usize,
    /// The index of this node's first dimension among all dimensions of the namelist variable `variable`.
    first_dimension: usize,
}

impl NamelistNode {
    fn from_variables(variables: &GroupVariables<'_>, path: &NamePath, depth: usize) -> Option<NamelistNode> {
        let variable = variables.within(path).next()?;
        let declaration = &variables[variable];
        let first_dimension = declaration.dimensions.iter().take(depth).sum();
        let rank = declaration.dimensions.get(depth).copied().unwrap_or(0);
        Some(NamelistNode { variable, is_leaf: declaration.name == *path, rank, first_dimension })
    }

    /// Returns the bounds of the node's dimensions.
    fn bounds<'v>(&self, variable: &'v NamelistVariable) -> &'v [Option<(i64, i64)>] {
        &variable.bounds[self.first_dimension..self.first_dimension + self.rank]
    }

    /// Returns the length of a character variable (`u32::MAX` if unknown), or `None` for any other node.
    fn character_length(&self, variables: &GroupVariables<'_>) -> Option<u32> {
        match variables[self.variable].data_type {
            DataType::Character(length) if self.is_leaf => Some(length.unwrap_or(u32::MAX)),
            _ => None,
        }
    }

    /// Reads the subscripts of all the node's dimensions.
    fn read_triplets(&self, cursor: &mut Cursor<'_>, variable: &NamelistVariable) -> Result<Vec<Triplet>, NameFault> {
        let parenthesis = cursor.position();
        cursor.advance();
        let mut triplets = Vec::with_capacity(self.rank);
        for dimension in 0..self.rank {
            let (triplet, terminator) = read_triplet(cursor, parenthesis)?;
            let is_last = dimension + 1 == self.rank;
            if (terminator == b')') != is_last {
                return Err(NameFault::Subscript(self.variable, parenthesis, "(".to_owned()));
            }
            if let Some(bounds) = variable.bounds[self.first_dimension + dimension] {
                triplet.check(bounds).map_err(|(text, position)| {
                    NameFault::Subscript(self.variable, position.unwrap_or(parenthesis), text)
                })?;
            }
            triplets.push(triplet);
        }
        skip_blanks(cursor);
        Ok(triplets)
    }
}

fn skip_blanks(cursor: &mut Cursor<'_>) {
    cursor.consume_while(is_blank, |_| {});
}

/// Reads a subscript and the comma or parenthesis that ends it.
fn read_triplet(cursor: &mut Cursor<'_>, parenthesis: DataPosition) -> Result<(Triplet, u8), NameFault> {
    let malformed = || NameFault::Malformed(parenthesis);
    let mut triplet = Triplet::default();
    for part in 0..3 {
        let (number, terminator) = read_subscript_number(cursor, parenthesis)?;
        let is_closed = matches!(terminator, b',' | b')');
        let is_missing = number.is_none();
        if is_missing && ((part == 0 && terminator != b':') || part == 2 || (part == 1 && terminator == b':')) {
            return Err(malformed());
        }
        match part {
            0 => triplet.start = number,
            1 => triplet.end = number,
            _ => triplet.step = number.map(|(value, _)| value),
        }
        triplet.is_section |= terminator == b':';
        if is_closed {
            // The runtime treats a blank after an index as a colon.
            triplet.is_open_ended = part > 0 && triplet.end.is_none();
            return Ok((triplet, terminator));
        }
    }
    Err(malformed())
}

/// Reads an optional number and its terminator: `:`, `,`, `)` or a blank.
fn read_subscript_number(
    cursor: &mut Cursor<'_>,
    parenthesis: DataPosition,
) -> Result<(Option<(i64, DataPosition)>, u8), NameFault> {
    skip_blanks(cursor);
    let position = cursor.position();
    let mut text = String::new();
    if let Some(sign @ (b'+' | b'-')) = cursor.peek() {
        cursor.advance();
        text.push(char::from(sign));
    }
    loop {
        let byte = cursor.next_byte().ok_or(NameFault::EndOfFile)?;
        let number = || text.parse().ok().map(|value| (value, position));
        match byte {
            b'0'..=b'9' if text.len() <= MAX_DIGITS => text.push(char::from(byte)),
            b' ' | b'\t' | b'\r' | b'\n' => {
                let number = number();
                skip_blanks(cursor);
                return Ok((number, b' '));
            }
            b':' | b',' | b')' => return Ok((number(), byte)),
            _ => return Err(NameFault::Malformed(parenthesis)),
        }
    }
}

impl Triplet {
    /// Checks the triplet against the bounds of its dimension.
    ///
    /// # Errors
    ///
    /// When an index is out of bounds. The error holds the text and position of that index.
    fn check(&self, (lower, upper): (i64, i64)) -> Result<(), (String, Option<DataPosition>)> {
        for (value, position) in [self.start, self.end].into_iter().flatten() {
            if !(lower..=upper).contains(&value) {
                return Err((value.to_string(), Some(position)));
            }
        }
        let Indices { start, end, step } = self.indices((lower, upper), false);
        let is_wrong = step == 0 || (i128::from(end) - i128::from(start)) * i128::from(step) < 0;
        if is_wrong { Err((format!("{start}:{end}:{step}"), self.start.map(|first| first.1))) } else { Ok(()) }
    }

    /// Returns the indices that the triplet denotes. With `is_expanded`, a single index extends to the following
    /// elements, so that `a(2) = 1, 2` sets `a(2)` and `a(3)`.
    fn indices(&self, (lower, upper): (i64, i64), is_expanded: bool) -> Indices {
        let start = self.start.map_or(lower, |first_index| first_index.0);
        let end = match self.end {
            Some((end, _)) => end,
            None if self.is_section || self.is_open_ended || is_expanded => upper,
            None => start,
        };
        Indices { start, end, step: self.step.unwrap_or(1) }
    }

    /// Returns the indices that the triplet denotes, unless they depend on bounds that are unknown.
    fn known_indices(&self, bounds: Option<(i64, i64)>, is_expanded: bool) -> Option<Indices> {
        let has_end = self.end.is_some() || !(self.is_section || self.is_open_ended || is_expanded);
        let is_explicit = self.start.is_some() && has_end && self.step != Some(0);
        bounds.or(is_explicit.then_some((0, 0))).map(|bounds| self.indices(bounds, is_expanded))
    }
}

fn read_substring_range(cursor: &mut Cursor<'_>, variable: usize, length: u32) -> Result<(usize, usize), NameFault> {
    let parenthesis = cursor.position();
    let subscript_fault = |text: String| NameFault::Subscript(variable, parenthesis, text);
    cursor.advance();
    let (triplet, terminator) = read_triplet(cursor, parenthesis)?;
    if !triplet.is_section || terminator != b')' {
        return Err(subscript_fault("(".to_owned()));
    }
    triplet.check((1, i64::from(length))).map_err(|(text, _)| subscript_fault(text))?;
    let Indices { start, end, step } = triplet.indices((1, i64::from(length)), false);
    skip_blanks(cursor);
    match (usize::try_from(start), usize::try_from(end), step) {
        (Ok(start), Ok(end), 1) => Ok((start, end)),
        _ => Err(subscript_fault(format!("{start}:{end}:{step}"))),
    }
}

/// The search for the elements that a name with subscripts denotes. The elements of an array of structures are listed
/// one after the other, each with its components in order. The first subscript varies fastest.
struct NameExpansion<'e> {
    variables: &'e GroupVariables<'e>,
    path: &'e NamePath,
    subscripts: &'e [Option<Vec<Triplet>>],
    targets: NameTargets,
    remaining_elements: usize,
}

impl NameExpansion<'_> {
    /// Adds the elements of one variable or structure. `indices` are the subscripts of the enclosing structures.
    fn add_elements(&mut self, name: &NamePath, depth: usize, indices: &mut Vec<i64>) {
        let Some(node) = NamelistNode::from_variables(self.variables, name, depth) else { return };
        let variable = &self.variables[node.variable];
        let bounds = node.bounds(variable);
        let triplets = self.subscripts.get(depth).and_then(Option::as_deref);
        let is_expanded =
            node.is_leaf && triplets.is_some_and(|triplets| triplets.iter().all(|triplet| !triplet.is_section));
        let range = |dimension: usize| match triplets {
            Some(triplets) => triplets[dimension].known_indices(bounds[dimension], is_expanded),
            None => bounds[dimension].map(|(start, end)| Indices { start, end, step: 1 }),
        };
        let ranges = (0..node.rank).map(range).collect::<Option<Vec<Indices>>>();
        let subscripts = ranges.map(|ranges| IndexCombinations::new(ranges, &mut self.remaining_elements));
        if node.is_leaf {
            self.targets.runs.push(ElementRun { variable: node.variable, outer_indices: indices.clone(), subscripts });
            return;
        }
        self.targets.is_unbounded |= subscripts.is_none();
        let tuples = subscripts.map_or_else(|| vec![vec![0; node.rank]], |subscripts| subscripts.tuples().collect());
        let components = self.components(name, depth);
        for tuple in tuples {
            let outer_count = indices.len();
            indices.extend(tuple);
            for component in &components {
                self.add_elements(component, depth + 1, indices);
            }
            indices.truncate(outer_count);
        }
    }

    /// Returns the paths of a structure's components: only the component that the input names, or else all of them.
    fn components(&self, name: &NamePath, depth: usize) -> Vec<NamePath> {
        let mut component_paths = Vec::new();
        for variable in self.variables.within(name).map(|index| &self.variables[index]) {
            let Some(last) = variable.name.names().nth(depth + 1) else { continue };
            let component = name.clone().followed_by([last]);
            let is_selected = self.path.is_within(&component) || component.is_within(self.path);
            if is_selected && component_paths.last() != Some(&component) {
                component_paths.push(component);
            }
        }
        component_paths
    }
}

/// The combinations of the indices in some ranges, with the first index varying fastest.
#[derive(Clone, Debug)]
struct IndexCombinations {
    ranges: Vec<Indices>,
    count: usize,
}

impl IndexCombinations {
    /// Takes as many combinations as `budget` allows, and deducts them from it.
    fn new(ranges: Vec<Indices>, budget: &mut usize) -> Self {
        let count = ranges.iter().map(Indices::count).fold(1, usize::saturating_mul).min(*budget);
        *budget -= count;
        IndexCombinations { ranges, count }
    }

    fn tuples(&self) -> impl Iterator<Item = Vec<i64>> {
        (0..self.count).map(|mut number| {
            let index = |range: &Indices| {
                let position = number % range.count();
                number /= range.count();
                range.start + position as i64 * range.step
            };
            self.ranges.iter().map(index).collect()
        })
    }
}

/// Returns an element's index in array element order, or `None` if the bounds are unknown.
fn element_index<'i>(bounds: &[Option<(i64, i64)>], indices: impl Iterator<Item = &'i i64>) -> Option<usize> {
    let (mut number, mut stride) = (0usize, 1usize);
    for (bounds, index) in bounds.iter().zip(indices) {
        let (lower, upper) = (*bounds)?;
        number = number.checked_add(usize::try_from(index - lower).ok()?.checked_mul(stride)?)?;
        stride = stride.checked_mul(usize::try_from(upper - lower + 1).ok()?)?;
    }
    Some(number)
}
