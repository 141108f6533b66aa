//! The data that guard records about a program: every array, every statement that uses an array, and every
//! specification.
//!
//! Only [`Snapshot`]s are compared, whether they come from sources or from a lock file ([`super::lock`]). A snapshot
//! from sources also has source locations, which are ignored when testing for equality.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::fmt::{Display, Formatter};
use std::hash::Hash;
use std::path::PathBuf;
use std::sync::Arc;

use camfort_diagnostics::Location;
use camfort_source::LineColumn;
use rustc_hash::FxHashSet;
use serde::{Deserialize, Serialize};
use thin_vec::ThinVec;

use super::affine::{SymbolicSubscript, split};
use super::footprint::UnitFootprints;

/// The recorded form of a program.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Snapshot {
    /// The program units, sorted by name, kind and file.
    pub units: Vec<UnitSnapshot>,
}

/// A program unit, subprogram or interface body.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct UnitSnapshot {
    /// The unit's lower-case name, qualified by its hosts: `module::procedure`.
    #[serde(rename = "unit")]
    pub name: String,
    /// The kind of unit: `subroutine`, `module`, …
    pub kind: String,
    /// The path of the file, relative to the root of the comparison and with slashes.
    pub file: String,
    /// The dummy arguments in order.
    pub dummies: Vec<String>,
    /// The arrays that the unit declares, in source order.
    pub arrays: Vec<ArrayDeclaration>,
    /// The statements that use an array or open a loop, in source order. If the old and new versions of a unit are
    /// identical, they share this list, and the list holds the locations in the new version.
    pub statements: Arc<Vec<StatementSnapshot>>,
    /// The number of unparsed statements. A lock file does not record it.
    #[serde(skip)]
    pub not_understood: usize,
    /// The reads and ranges of the statements. They are recorded only if the file differs from a base with sources.
    #[serde(skip)]
    pub footprints: Option<Box<UnitFootprints>>,
    /// The dummy arguments that give the unit its bounds. They are recorded only for a base with sources.
    #[serde(skip)]
    pub bound_dummies: Vec<String>,
}

/// A source location, which is absent for data from a lock file.
#[derive(Clone, Debug, Default)]
pub struct Provenance(pub Option<(Arc<PathBuf>, LineColumn, LineColumn)>);

impl PartialEq for Provenance {
    /// Always returns true, so that locations do not affect the comparison of snapshots.
    fn eq(&self, _: &Provenance) -> bool {
        true
    }
}

impl Provenance {
    /// Returns the location, if it is known.
    pub fn location(&self) -> Option<Location> {
        let (path, start, end) = self.0.as_ref()?;
        Some(Location { path: PathBuf::clone(path), start: *start, end: *end })
    }
}

/// The declaration of an array.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ArrayDeclaration {
    /// The qualified name: `unit::name`, `module::name`, `type%component` or `/block/name`.
    pub array: String,
    /// The element type, such as `real(8)`.
    #[serde(rename = "type")]
    pub type_: Arc<str>,
    /// The kind of declaration: `explicit shape`, `allocatable`, …
    pub kind: Arc<str>,
    /// The bounds as written, one entry per dimension.
    #[serde(flatten, with = "bounds")]
    pub bounds: Arc<[SymbolicSubscript]>,
    /// The location of the declaration.
    #[serde(skip)]
    pub place: Provenance,
}

/// A statement that uses arrays or opens a loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StatementSnapshot {
    /// A short description of the statement: `b=`, `call step`, `do`.
    #[serde(rename = "statement")]
    pub head: Arc<str>,
    /// A hash of the statement's text, excluding array subscripts and loop bounds.
    #[serde(with = "hexadecimal")]
    pub hash: u64,
    /// The number of enclosing loops.
    pub depth: u32,
    /// The loops that the statement opens. For a one-line FORALL, these loops enclose the statement itself.
    #[serde(default, skip_serializing_if = "ThinVec::is_empty")]
    pub loops: ThinVec<LoopBounds>,
    /// The array uses in the statement, from left to right.
    #[serde(default, skip_serializing_if = "ThinVec::is_empty")]
    pub uses: ThinVec<ArrayUse>,
    /// The specifications that are inferred for the statement.
    #[serde(default, skip_serializing_if = "ThinVec::is_empty")]
    pub specifications: ThinVec<String>,
    /// The arrays for which no stencil specification could be inferred, each with the reason.
    #[serde(default, skip_serializing_if = "ThinVec::is_empty")]
    pub unspecified: ThinVec<(String, String)>,
    /// The location of the statement.
    #[serde(skip)]
    pub place: Provenance,
}

/// The variable and bounds of a loop.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct LoopBounds {
    /// The loop variable.
    pub variable: Arc<str>,
    /// The loop bounds, as `lower:upper:step`.
    pub bounds: Arc<SymbolicSubscript>,
}

impl From<LoopBounds> for String {
    fn from(one: LoopBounds) -> Self {
        format!("{}={}", one.variable, one.bounds)
    }
}

impl TryFrom<String> for LoopBounds {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let (variable, bounds) = text.split_once('=').ok_or_else(|| format!("'{text}' is not a loop"))?;
        Ok(LoopBounds { variable: variable.into(), bounds: SymbolicSubscript::parse(bounds).into() })
    }
}

/// One reference to an array. Strings and subscripts are interned per file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct ArrayUse {
    /// The kind of use.
    pub role: UseKind,
    /// The qualified name of the array.
    pub array: Arc<str>,
    /// The array's name as written, with the components that lead to it: `d%y`.
    pub name: Arc<str>,
    /// The subscripts, or `None` if the whole array is used.
    pub subscripts: Option<Arc<[SymbolicSubscript]>>,
    /// The location of the reference.
    pub place: Provenance,
    /// The location of each subscript.
    pub places: ThinVec<Provenance>,
}

/// An interner that stores each value once.
pub(super) struct Pool<T: ?Sized>(RefCell<FxHashSet<Arc<T>>>);

impl<T: ?Sized> Default for Pool<T> {
    fn default() -> Self {
        Pool(RefCell::default())
    }
}

impl<T: ?Sized + Hash + Eq> Pool<T> {
    /// Returns the shared copy of a value.
    pub(super) fn get<V: Borrow<T> + Into<Arc<T>>>(&self, value: V) -> Arc<T> {
        let mut known = self.0.borrow_mut();
        if let Some(shared) = known.get(value.borrow()) {
            return Arc::clone(shared);
        }
        let shared = value.into();
        known.insert(Arc::clone(&shared));
        shared
    }
}

/// Collects items into a vector without spare capacity. This saves memory, because a snapshot has many lists and none
/// of them grows.
pub(super) fn exact<T>(items: impl ExactSizeIterator<Item = T>) -> ThinVec<T> {
    let mut list = ThinVec::with_capacity(items.len());
    list.extend(items);
    list
}

/// The ways in which an array can be used.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum UseKind {
    /// The array's value is read. This includes a whole array or a section in an elementwise expression.
    Read,
    /// The array appears in a subscript.
    Index,
    /// The array is assigned to.
    Write,
    /// The array is allocated. The subscripts of the use are the bounds.
    Allocate,
    /// The array is an actual argument. The fields are the procedure's name, and the argument's keyword or position
    /// (from 1).
    Argument(Arc<str>, Arc<str>),
    /// An intrinsic function refers to one dimension of the array, counted from 1: `size(a, 2)`, `sum(a, dim=1)`.
    Inquiry(Arc<str>, u32),
    /// The array is an item of an I/O statement.
    InputOutput,
    /// The array appears in a DATA statement.
    Data,
    /// The array appears in an EQUIVALENCE statement.
    Equivalence,
    /// The array is assigned the result of RESHAPE. The subscripts of the use are the requested shape.
    Reshape,
    /// The array is named in an unparsed statement.
    NotUnderstood,
}

/// The kinds of array use that a lock file represents by a single word, each with that word.
const USE_KINDS: [(UseKind, &str); 9] = [
    (UseKind::Read, "read"),
    (UseKind::Index, "index"),
    (UseKind::Write, "write"),
    (UseKind::Allocate, "allocate"),
    (UseKind::InputOutput, "io"),
    (UseKind::Data, "data"),
    (UseKind::Equivalence, "equivalence"),
    (UseKind::Reshape, "reshape"),
    (UseKind::NotUnderstood, "unknown"),
];

impl Display for UseKind {
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        match self {
            UseKind::Argument(procedure, position) => write!(f, "argument,{procedure},{position}"),
            UseKind::Inquiry(function, dimension) => write!(f, "inquiry,{function},{dimension}"),
            word => f.write_str(USE_KINDS.iter().find(|(role, _)| role == word).map_or("", |(_, word)| word)),
        }
    }
}

impl UseKind {
    /// Parses a kind of use from the text that its `Display` implementation writes.
    fn parse(text: &str) -> Option<Self> {
        let parts: Vec<&str> = text.split(',').collect();
        match parts.as_slice() {
            ["argument", procedure, position] => Some(UseKind::Argument((*procedure).into(), (*position).into())),
            ["inquiry", function, dimension] => Some(UseKind::Inquiry((*function).into(), dimension.parse().ok()?)),
            [word] => USE_KINDS.iter().find(|(_, other)| other == word).map(|(role, _)| role.clone()),
            _ => None,
        }
    }
}

/// Returns the last part of an array's qualified name: `temp` for `heat::temp`.
pub fn own_name(array: &str) -> &str {
    array.rsplit(['%', '/', ':']).next().unwrap_or(array)
}

/// Returns the first part of a qualified name, which is the outermost unit.
pub fn top_name(name: &str) -> &str {
    name.split("::").next().unwrap_or(name)
}

/// Formats subscripts in parentheses, or returns an empty string for `None`.
pub fn list(subscripts: Option<&[SymbolicSubscript]>) -> String {
    let Some(subscripts) = subscripts else { return String::new() };
    let texts: Vec<String> = subscripts.iter().map(SymbolicSubscript::to_string).collect();
    format!("({})", texts.join(","))
}

/// Parses the output of [`list`].
pub fn parse_list(text: &str) -> Option<Vec<SymbolicSubscript>> {
    let inner = text.strip_prefix('(')?.strip_suffix(')')?;
    Some(split(inner, ',').into_iter().filter(|text| !text.is_empty()).map(SymbolicSubscript::parse).collect())
}

impl ArrayUse {
    /// Returns the text of the reference for messages, such as `temp(i,j)`.
    pub fn text(&self) -> String {
        format!("{}{}", self.name, list(self.subscripts.as_deref()))
    }
}

impl Display for ArrayUse {
    /// Formats the use as `read heat::temp(i,j) as t`. The `as` part appears only if the array has a different local
    /// name.
    fn fmt(&self, f: &mut Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}{}", self.role, self.array, list(self.subscripts.as_deref()))?;
        if *self.name != *own_name(&self.array) { write!(f, " as {}", self.name) } else { Ok(()) }
    }
}

impl From<ArrayUse> for String {
    fn from(used: ArrayUse) -> Self {
        used.to_string()
    }
}

impl TryFrom<String> for ArrayUse {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        ArrayUse::parse(&text).ok_or_else(|| format!("'{text}' is not an array reference"))
    }
}

impl ArrayUse {
    /// Parses an array use from the text that its `Display` implementation writes.
    fn parse(text: &str) -> Option<Self> {
        let (role, rest) = text.split_once(' ')?;
        let (reference, name) =
            rest.split_once(" as ").map_or((rest, None), |(reference, name)| (reference, Some(name)));
        let (array, subscripts) = match reference.find('(') {
            Some(at) => (&reference[..at], Some(parse_list(&reference[at..])?)),
            None => (reference, None),
        };
        Some(ArrayUse {
            role: UseKind::parse(role)?,
            array: array.into(),
            name: name.unwrap_or_else(|| own_name(array)).into(),
            subscripts: subscripts.map(Arc::from),
            place: Provenance::default(),
            places: ThinVec::new(),
        })
    }
}

/// Serialises bounds as the number of dimensions and their text.
mod bounds {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};

    use super::{SymbolicSubscript, list, parse_list};

    #[derive(Serialize, Deserialize)]
    struct LockedBounds {
        rank: usize,
        bounds: String,
    }

    pub(super) fn serialize<S: Serializer>(bounds: &[SymbolicSubscript], serializer: S) -> Result<S::Ok, S::Error> {
        LockedBounds { rank: bounds.len(), bounds: list(Some(bounds)) }.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Arc<[SymbolicSubscript]>, D::Error> {
        let text = LockedBounds::deserialize(deserializer)?.bounds;
        let bounds = parse_list(&text).map(Arc::from);
        bounds.ok_or_else(|| D::Error::custom(format!("'{text}' is not a list of bounds")))
    }
}

/// Serialises hashes as hexadecimal strings, because JSON numbers have too few digits.
mod hexadecimal {
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    pub(super) fn serialize<S: Serializer>(hash: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&format!("{hash:016x}"))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        u64::from_str_radix(&String::deserialize(deserializer)?, 16).map_err(D::Error::custom)
    }
}
