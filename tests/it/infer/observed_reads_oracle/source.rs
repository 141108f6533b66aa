//! Writes a kernel as a Fortran subroutine. All kernels have the same arguments, and their locals are typed implicitly.

use std::ops::Range;

use super::kernel::{ARRAYS, Axis, Kernel, Name, Read, Root, Route};

const ARGUMENTS: &str = "m, halo, lo, hi, ip, jp, kp, iw, x, f, g, d, total";
const VARIABLES: [&str; 3] = ["i", "j", "k"];
pub const CONSTANTS: [&str; 5] = ["zero", "one", "two", "three", "four"];

const CALLEE: &str = "\
contains
subroutine combine(left, first, rest)
real, intent(out) :: left
real, intent(in) :: first, rest
left = first + rest
end subroutine";

/// The text of a kernel.
pub struct Source {
    pub text: String,
    /// The lines of the root statement, counted from 0.
    pub root: Range<usize>,
}

/// The statements of a subroutine, which grow from the outside towards the root.
#[derive(Default)]
struct Body {
    /// The assignments before all loops.
    hoisted: Vec<String>,
    before: Vec<String>,
    /// The lines after the root, in reverse order.
    after: Vec<String>,
}

impl Source {
    /// Writes a kernel without comments.
    pub fn new(kernel: &Kernel, name: &str) -> Self {
        let mut body = Body::default();
        for (dimension, &axis) in kernel.axes.iter().enumerate().rev() {
            if dimension == 0 {
                body.prime(kernel);
            }
            body.open_axis(axis, VARIABLES[dimension]);
        }
        let root = body.root(kernel);
        let bounds = vec!["m"; kernel.axes.len()].join(",");
        let mut lines = vec![
            format!("subroutine {name}({ARGUMENTS})"),
            "integer, intent(in) :: m, halo, lo, hi, ip, jp, kp, iw(m)".to_owned(),
            format!("real, intent(in) :: x(m), f({bounds}), g({bounds})"),
            format!("real, intent(inout) :: d({bounds}), total"),
            "integer, parameter :: zero = 0, one = 1, two = 2, three = 3, four = 4".to_owned(),
        ];
        lines.extend([body.hoisted, body.before].concat());
        let start = lines.join("\n").lines().count();
        let root_lines = start..start + root.lines().count();
        lines.push(root);
        lines.extend(body.after.into_iter().rev());
        if kernel.axes.iter().any(|axis| axis.is_row()) {
            lines.push(interior_update(&VARIABLES[..kernel.axes.len()]));
        }
        if kernel.root == Root::Call {
            lines.push(CALLEE.to_owned());
        }
        Source { text: lines.join("\n") + "\nend subroutine\n", root: root_lines }
    }
}

impl Body {
    fn open(&mut self, opening: String, keyword: &str) {
        self.before.push(opening);
        self.after.push(format!("end {keyword}"));
    }

    /// Opens the loops of a dimension, and defines its index scalars. `#` stands for the variable of the dimension.
    fn open_axis(&mut self, axis: Axis, variable: &str) {
        let lines = match axis {
            Axis::Loop => "do # = 5, m-4",
            Axis::Reversed => "do # = m-4, 5, -1",
            Axis::Tiled => "do ## = 5, m-4, 3; do # = ##, min(##+2, m-4)",
            Axis::Shifted => "do # = 4, m-5",
            Axis::Halo => "do ## = 1, m-2*halo; # = ## + halo",
            Axis::List => "do ## = 1, m/2; # = iw(##)",
            Axis::InlineList => "do ## = 1, m/2",
            Axis::AssociatedList => "do ## = 1, m/2; associate (# => iw(##))",
            Axis::Cells => "do # = 5, m-4; #cell = int(x(#)) + 1",
            Axis::Cell => "#cell = int(x(#p)) + 1",
            Axis::Coarse => "do # = 3, m/2-2",
            Axis::Clamped | Axis::Wrapped | Axis::Modulo => "do # = 1, m",
            Axis::Unknown => "do # = 5, m-4; #slot0 = iw(#); #slot1 = iw(#slot0)",
            Axis::Point | Axis::FirstRow | Axis::LastRow | Axis::Ghost | Axis::Section | Axis::ShiftedSection => return,
        };
        for line in lines.replace('#', variable).split("; ") {
            match line.split_once(' ') {
                Some((keyword @ ("do" | "associate"), _)) => self.open(line.to_owned(), keyword),
                _ => self.before.push(line.to_owned()),
            }
        }
    }

    /// Assigns the carried scalars their values for the first iterations of the innermost loop.
    fn prime(&mut self, kernel: &Kernel) {
        for (number, read) in kernel.reads.iter().enumerate() {
            let Route::Carried { age, .. } = read.route else { continue };
            for stage in 0..age {
                let mut subscripts = self.subscripts(kernel, &Read { error: [0; 3], ..read.clone() }, number);
                subscripts[0] = match kernel.axes[0] {
                    Axis::Reversed => plus("m", read.offsets[0] - 4 - stage),
                    _ => plus("", read.offsets[0] + 5 + stage),
                };
                self.before.push(format!("t{number}_{stage} = {}({})", ARRAYS[read.array], subscripts.join(",")));
            }
        }
    }

    /// Returns the root statement, and adds the statements that it needs.
    fn root(&mut self, kernel: &Kernel) -> String {
        let (mut terms, mut sentinel_terms) = (Vec::new(), Vec::new());
        for (number, read) in kernel.reads.iter().enumerate() {
            let weight = if number == 0 { String::new() } else { format!("{}*", number + 1) };
            let term = weight + &self.value(kernel, read, number);
            if read.route == Route::Sentinel {
                sentinel_terms.push(format!("&\n!$ {term} + "));
            } else {
                terms.push(term);
            }
        }
        terms.resize(terms.len().max(2), "0.0".to_owned());
        let sum_from = |start: usize| {
            let lines: Vec<String> = terms[start..].chunks(3).map(|terms| terms.join(" + ")).collect();
            sentinel_terms.concat() + if sentinel_terms.is_empty() { "" } else { "&\n" } + &lines.join(" + &\n")
        };
        let (sum, first, rest) = (sum_from(0), &terms[0], sum_from(1));
        let subscripts: Vec<String> =
            kernel.axes.iter().zip(VARIABLES).map(|(&axis, variable)| left(axis).replace('#', variable)).collect();
        let left = format!("d({})", subscripts.join(","));
        match kernel.root {
            Root::Assignment => format!("{left} = {sum}"),
            Root::Associated => {
                self.open(format!("associate (left => {left})"), "associate");
                format!("left = {sum}")
            }
            Root::SharedLine => format!("{left} = {first}; {left} = {left} + {rest}"),
            Root::Scalar => format!("total = {sum}"),
            Root::IfStatement => format!("if ({sum} > 0.5) {left} = 1"),
            Root::IfConstruct => {
                self.after.push(format!("{left} = 1\nend if"));
                format!("if ({sum} > 0.5) then")
            }
            Root::Where => {
                self.after.push(format!("{left} = 1\nend where"));
                format!("where ({sum} > 0.5)")
            }
            Root::Call => format!("call combine({left}, {first}, {rest})"),
        }
    }

    /// Returns the expression for a read in the root, and adds the statements of its route.
    fn value(&mut self, kernel: &Kernel, read: &Read, number: usize) -> String {
        let mut written = read.clone();
        if let Route::Carried { age, .. } = read.route {
            written.offsets[0] += if kernel.axes[0] == Axis::Reversed { -age } else { age };
        }
        let mut subscripts = self.subscripts(kernel, &written, number);
        if read.is_transposed {
            subscripts.swap(0, 1);
        }
        let (reference, name) = (format!("{}({})", ARRAYS[read.array], subscripts.join(",")), format!("t{number}"));
        match read.route {
            Route::Direct | Route::Sentinel => return reference,
            Route::Window => return format!("sum({reference})"),
            Route::Temporary => self.before.push(format!("{name} = {reference}")),
            Route::Associated => self.open(format!("associate ({name} => {reference})"), "associate"),
            Route::AssociatedExpression => {
                self.open(format!("u{number} = 2*{reference}\nassociate ({name} => 0.5*u{number})"), "associate");
            }
            Route::Carried { age, is_rescaled, is_stale } => {
                if is_rescaled {
                    self.before.push(format!("{name}_0 = 2*{name}_0"));
                }
                let condition = if is_stale { "if (mod(i, 2) == 0) " } else { "" };
                self.after.push(format!("{condition}{name}_{} = {reference}", age - 1));
                self.after.extend((1..age).rev().map(|stage| format!("{name}_{} = {name}_{stage}", stage - 1)));
                return name + "_0";
            }
        }
        name
    }

    fn subscripts(&mut self, kernel: &Kernel, read: &Read, number: usize) -> Vec<String> {
        kernel.axes.iter().enumerate().map(|(dimension, &axis)| self.subscript(axis, read, number, dimension)).collect()
    }

    /// Returns one subscript of a read, and defines the names that it uses.
    fn subscript(&mut self, axis: Axis, read: &Read, number: usize, dimension: usize) -> String {
        let (variable, offset) = (VARIABLES[dimension], read.offsets[dimension] + read.error[dimension]);
        let shifted = |(base, constant): (&str, i64)| {
            let base = base.replace('#', variable);
            if read.names[dimension] != Some(Name::Offset) {
                return plus(&base, constant + offset);
            }
            let sign = if offset < 0 { '-' } else { '+' };
            format!("{}{sign}{}", plus(&base, constant), CONSTANTS[offset.unsigned_abs() as usize])
        };
        let (base, constant) = origin(axis);
        let (mut index, end) = match axis {
            Axis::Unknown => return format!("{variable}slot{offset}"),
            Axis::Section => (shifted((base, constant)), Some(("m", -4))),
            Axis::ShiftedSection => (shifted((base, constant)), Some(("hi", 0))),
            _ if dimension == 0 && read.route == Route::Window => (shifted((base, -1)), Some((base, 1))),
            _ => (shifted((base, constant)), None),
        };
        let (name, end) =
            (format!("{variable}{number}"), end.map_or(String::new(), |end| format!(":{}", shifted(end))));
        if axis.has_boundary_value() && read.offsets[dimension] != 0 {
            index = self.with_boundary_value(axis, read, dimension, &index, &name);
        }
        let is_invariant = axis.is_row() || axis.is_section() || axis == Axis::Point;
        match read.names[dimension] {
            Some(Name::Index) if is_invariant => self.hoisted.push(format!("{name} = {index}")),
            Some(Name::Index) => self.before.push(format!("{name} = {index}")),
            Some(Name::AssociatedIndex) => self.open(format!("associate ({name} => {index})"), "associate"),
            Some(Name::Offset) | None => return index + &end,
        }
        name + &end
    }

    /// Returns an expression that clamps or wraps `index` at the end of the array that the read approaches.
    fn with_boundary_value(&mut self, axis: Axis, read: &Read, dimension: usize, index: &str, name: &str) -> String {
        let (variable, offset) = (VARIABLES[dimension], read.offsets[dimension]);
        match axis {
            Axis::Clamped => {
                let function = if (offset > 0) != read.is_inverted { "min" } else { "max" };
                format!("{function}({index}, {})", if offset > 0 { "m" } else { "1" })
            }
            Axis::Wrapped => {
                let (test, negation, value) = match offset {
                    1 => ("== m", "/= m", "1"),
                    -1 => ("== 1", "/= 1", "m"),
                    2 => ("> m-2", "<= m-2", "#+2-m"),
                    _ => ("< 3", ">= 3", "#-2+m"),
                };
                let (test, value) = (if read.is_inverted { negation } else { test }, value.replace('#', variable));
                self.before.push(format!("{name}next = {index}\nif ({variable} {test}) {name}next = {value}"));
                format!("{name}next")
            }
            _ if offset > 0 => format!("mod({index}-1, m)+1"),
            _ => format!("modulo({index}-1, m)+1"),
        }
    }
}

/// Returns the subscript of the left side. `#` stands for the variable of the dimension.
fn left(axis: Axis) -> &'static str {
    match axis {
        Axis::Shifted => "#+1",
        Axis::InlineList => "iw(##)",
        Axis::Point | Axis::Cell => "#p",
        Axis::FirstRow | Axis::Ghost => "1",
        Axis::LastRow => "m",
        Axis::Section => "5:m-4",
        Axis::ShiftedSection => "1:hi-lo+1",
        _ => "#",
    }
}

/// Returns the first index of a read at offset 0, as an expression and a constant.
fn origin(axis: Axis) -> (&'static str, i64) {
    match axis {
        Axis::Shifted => ("#", 1),
        Axis::FirstRow => ("", 1),
        Axis::Ghost => ("m", 0),
        Axis::Cells | Axis::Cell => ("#cell", 0),
        Axis::Coarse => ("2*#", 0),
        Axis::Section => ("", 5),
        Axis::ShiftedSection => ("lo", 0),
        _ => (left(axis), 0),
    }
}

/// Returns the sum of an expression, which may be empty, and a constant.
fn plus(base: &str, constant: i64) -> String {
    match (base, constant) {
        ("", _) => constant.to_string(),
        (_, 0) => base.to_owned(),
        _ => format!("{base}{constant:+}"),
    }
}

/// Returns loops that are never executed. Their offsets show that a fixed index is a grid row and not a component.
fn interior_update(variables: &[&str]) -> String {
    let loops: String = variables.iter().map(|variable| format!("do {variable} = 2, m\n")).collect();
    let (here, previous, ends) =
        (variables.join(","), variables.join("-1,") + "-1", "end do\n".repeat(variables.len()));
    format!("if (halo == 0) then\n{loops}d({here}) = d({previous}) + f({previous}) + g({previous})\n{ends}end if")
}
