//! Generates the storage of arrays: declarations, allocations, components, associate names and pointers, with any lower
//! bounds.

use super::program::Program;
use crate::common::random::Random;

/// An array as the computation names it.
pub struct Array {
    /// The name that a specification gives it.
    pub name: String,
    pub lower: Vec<i64>,
    /// Whether it is allocatable.
    pub is_allocatable: bool,
    /// Whether it is a whole explicit-shape array with these bounds.
    pub is_explicit: bool,
    /// Whether the specification part and internal procedures can see it. They cannot see an associate name.
    pub is_visible: bool,
}

/// Components of the structures of a program.
#[derive(Default)]
pub struct Structures {
    /// The components of `s`.
    single: Vec<String>,
    /// The components of each element of `e`.
    elements: Vec<String>,
    /// The components of `nb` in each element of `w`.
    inner: Vec<String>,
    /// Whether `ps` is an alias of `s`.
    has_other_name: bool,
}

/// The default extent of a dimension.
pub const EXTENT: i64 = 99;

/// One dimension of an array.
#[derive(Clone, Copy)]
pub struct Dimension {
    pub lower: i64,
    pub extent: i64,
    /// Whether no section of it is read.
    pub is_index: bool,
}

impl Dimension {
    /// Returns a dimension with a random lower bound.
    pub fn any(random: &mut Random) -> Self {
        Dimension { lower: if random.chance(60) { 1 } else { random.between(-3, 4) }, extent: EXTENT, is_index: true }
    }
}

/// Declares an ordinary array.
pub fn plain(program: &mut Program, name: &str, rank: usize) -> Array {
    program.declarations.push(format!("real :: {name}({})", vec!["99"; rank].join(",")));
    Array { name: name.into(), lower: vec![1; rank], is_allocatable: false, is_explicit: true, is_visible: true }
}

/// Creates an array with a random kind of storage. Bounds that cannot be chosen begin at 1.
pub fn store(
    random: &mut Random,
    program: &mut Program,
    structures: &mut Structures,
    name: &str,
    dimensions: &[Dimension],
) -> Array {
    let rank = dimensions.len();
    let lower: Vec<i64> = dimensions.iter().map(|dimension| dimension.lower).collect();
    let bounds = explicit(dimensions);
    let colons = vec![":"; rank].join(",");
    let array = |name: String, lower: Vec<i64>| Array {
        name,
        lower,
        is_allocatable: false,
        is_explicit: false,
        is_visible: true,
    };
    match random.below(14) {
        0 | 1 => {
            program.declarations.push(format!("real, allocatable :: {name}({colons})"));
            program.before.push(format!("allocate({name}({bounds}))"));
            Array { is_allocatable: true, ..array(name.into(), lower) }
        }
        2 => {
            structures.single.push(format!("real :: {name}({bounds})"));
            structures.has_other_name |= random.chance(30);
            let parent = if structures.has_other_name { "ps" } else { "s" };
            Array { is_visible: parent == "s", ..array(format!("{parent}%{name}"), lower) }
        }
        3 => {
            structures.single.push(format!("real, allocatable :: {name}({colons})"));
            program.before.push(format!("allocate(s%{name}({bounds}))"));
            Array { is_allocatable: true, ..array(format!("s%{name}"), lower) }
        }
        4 | 5 if rank > 1 && dimensions[0].is_index => {
            let (parent, components) =
                if random.chance(50) { ("e", &mut structures.elements) } else { ("w%nb", &mut structures.inner) };
            components.push(format!("real :: {name}({})", explicit(&dimensions[1..])));
            array(format!("{parent}%{name}"), [1].into_iter().chain(lower[1..].iter().copied()).collect())
        }
        6 | 7 => {
            program.declarations.push(format!("real :: {name}({bounds})"));
            program.before.push(format!("associate (p{name} => {name})"));
            program.after.insert(0, "end associate".into());
            Array { is_visible: false, ..array(format!("p{name}"), lower) }
        }
        8 | 9 => pointer(random, program, name, dimensions),
        10 => {
            let bounds: Vec<String> = lower.iter().map(|lower| format!("{lower}:")).collect();
            program.declarations.push(format!("real :: {name}({})", bounds.join(",")));
            program.dummies.push(name.into());
            array(name.into(), lower)
        }
        _ => {
            program.declarations.push(format!("real :: {name}({bounds})"));
            Array { is_explicit: true, ..array(name.into(), lower) }
        }
    }
}

/// An array that is accessed, wholly or in part, through an alias.
struct Target {
    bounds: String,
    /// The section that the alias refers to.
    section: String,
    /// The lower bounds of the alias.
    lower: Vec<i64>,
}

impl Target {
    fn pick(random: &mut Random, dimensions: &[Dimension]) -> Self {
        let lower = dimensions.iter().map(|dimension| dimension.lower).collect();
        if random.chance(40) {
            return Target { bounds: explicit(dimensions), section: String::new(), lower };
        }
        let mut larger = Vec::new();
        let mut section = Vec::new();
        for dimension in dimensions {
            let before = random.between(0, 2);
            larger.push(Dimension { extent: dimension.extent + before, ..*dimension });
            section.push(if before == 0 { ":".into() } else { format!("{}:", dimension.lower + before) });
        }
        let section = format!("({})", section.join(","));
        Target { bounds: explicit(&larger), section, lower: vec![1; dimensions.len()] }
    }
}

/// Generates a pointer to an array or a section, possibly with its own bounds.
fn pointer(random: &mut Random, program: &mut Program, name: &str, dimensions: &[Dimension]) -> Array {
    let target = Target::pick(random, dimensions);
    program.declarations.push(format!("real, target :: {name}({})", target.bounds));
    program.declarations.push(format!("real, pointer :: p{name}({})", vec![":"; dimensions.len()].join(",")));
    let (bounds, lower) = match random.chance(60) {
        true => (String::new(), target.lower),
        false => {
            let lower: Vec<i64> = dimensions.iter().map(|dimension| dimension.lower).collect();
            let bounds: Vec<String> = lower.iter().map(|lower| format!("{lower}:")).collect();
            (format!("({})", bounds.join(",")), lower)
        }
    };
    program.before.push(format!("p{name}{bounds} => {name}{}", target.section));
    Array { name: format!("p{name}"), lower, is_allocatable: false, is_explicit: false, is_visible: true }
}

/// Formats the bounds of an explicit shape.
pub fn explicit(dimensions: &[Dimension]) -> String {
    let bounds = |dimension: &Dimension| match dimension.lower {
        1 => dimension.extent.to_string(),
        lower => format!("{lower}:{}", lower + dimension.extent - 1),
    };
    dimensions.iter().map(bounds).collect::<Vec<String>>().join(",")
}

impl Array {
    /// Formats a reference to an element or a section.
    pub fn subscripted(&self, indices: &[String]) -> String {
        element(&self.name, indices)
    }
}

impl Structures {
    /// Declares the structures, and the alias of `s`.
    pub fn declare(self, program: &mut Program) {
        let mut lines = Vec::new();
        let mut declare = |kind: &str, variable: &str, components: &[String]| {
            if !components.is_empty() {
                lines.push(format!("type :: {kind}"));
                lines.extend(components.iter().cloned());
                lines.push(format!("end type {kind}"));
                lines.push(format!("type({kind}) :: {variable}"));
            }
        };
        declare("box", "s", &self.single);
        declare("cell", "e(99)", &self.elements);
        declare("hood", "h", &self.inner);
        if !self.inner.is_empty() {
            declare("place", "w(99)", &["type(hood) :: nb".to_string()]);
        }
        program.declarations.extend(lines);
        if self.has_other_name {
            program.before.insert(0, "associate (ps => s)".into());
            program.after.push("end associate".into());
        }
    }
}

/// Formats a reference to an array element.
pub fn element(array: &str, indices: &[String]) -> String {
    match array.split_once('%') {
        Some((base @ ("e" | "w"), component)) => {
            format!("{base}({})%{component}({})", indices[0], indices[1..].join(","))
        }
        _ => format!("{array}({})", indices.join(",")),
    }
}
