//! Generates random programs. Each is a module with one entry procedure and the procedures that it calls.

use super::calls::STORE;
use super::program::{Program, Watch};
use super::scope::{Array, Bounds, Element, Scope};
use crate::common::random::Random;

/// The test values for the arguments `n`, `m`, `k` and `t` of the entry procedure.
pub const SIZES: [[i64; 4]; 10] = [
    [3, 3, 3, 1],
    [4, 4, 2, 2],
    [3, 5, 2, 0],
    [5, 3, 4, 3],
    [1, 1, 1, 1],
    [2, 1, 3, 2],
    [0, 2, 1, 1],
    [6, 4, 0, 0],
    [-1, 0, 2, 1],
    [7, 7, 7, 3],
];

/// Procedures that stop the program if their test fails.
const GATES: &str = "\
subroutine insist(holds)
  logical, intent(in) :: holds
  if (.not. holds) call halt()
end subroutine
subroutine limit(n, most)
  integer, intent(in) :: n, most
  if (n <= most) return
  if (shared_size < 0) shared_size = 1
  call halt()
end subroutine
subroutine halt()
  stop 5
end subroutine";

/// A generator of one program.
pub struct Generator {
    pub random: Random,
    pub program: Program,
    pub scope: Scope,
    /// The procedures that can be called.
    pub helpers: Vec<Helper>,
    /// The percentage by which the probability of each slip is scaled in this program.
    rate: u64,
    /// The number of names used so far.
    names: usize,
}

/// The interface of a procedure that can be called.
#[derive(Clone, Debug)]
pub struct Helper {
    pub name: String,
    /// Its array arguments.
    pub arrays: Vec<Array>,
    /// Whether the arrays have explicit shape or assumed size, rather than assumed shape.
    pub is_explicit: bool,
    /// Whether it is a function. The extent of its result is then its first size argument.
    pub is_function: bool,
}

/// Generates the program for a seed. `name` is the name of its entry procedure.
pub fn program(seed: u64, name: &str) -> Program {
    let random = Random(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15).wrapping_add(17));
    let mut generator = Generator {
        random,
        program: Program::default(),
        scope: Scope::default(),
        helpers: Vec::new(),
        rate: 0,
        names: 0,
    };
    generator.random.below(7);
    generator.rate = *generator.random.pick(&[0, 0, 15, 30, 60, 100]);
    generator.module(name);
    generator.program
}

impl Generator {
    fn module(&mut self, name: &str) {
        self.program.plain(format!("module {name}_module"));
        self.program.after("use oracle_trace; ", "implicit none");
        self.program.plain("integer :: shared_size = 3");
        self.program.plain("integer :: held(3) = [3, 4, 2]");
        self.program.plain("contains");
        GATES.lines().for_each(|line| self.program.plain(line));
        for number in 0..self.random.below(4) {
            self.helper(&format!("{name}_helper{number}"));
        }
        self.outermost(name);
        self.program.plain("end module");
    }

    /// Decides whether to make a slip here. `percent` is the probability in a program with the highest rate of slips.
    pub fn slips(&mut self, percent: u64) -> bool {
        self.random.chance(percent * self.rate / 100)
    }

    /// Returns an unused name.
    pub fn name(&mut self, stem: &str) -> String {
        self.names += 1;
        format!("{stem}{}", self.names)
    }

    fn outermost(&mut self, name: &str) {
        self.program.plain(format!("subroutine {name}(n, m, k, t)"));
        self.program.plain("integer, intent(in) :: n, m, k, t");
        self.scope = Scope { sizes: self.sizes(), ..Scope::default() };
        self.size_that_is_held(30);
        for _ in 0..self.random.between(4, 7) {
            self.local_array();
        }
        self.body(9, None);
        self.program.after("call oracle_leave(); ", format!("end subroutine {name}"));
    }

    /// Chooses the size variables of a program, usually two.
    fn sizes(&mut self) -> Vec<String> {
        let mut sizes = ["n", "m", "k"].map(str::to_owned);
        self.random.shuffle(&mut sizes);
        let count = if self.random.chance(70) { 2 } else { 3 };
        sizes[..count].to_vec()
    }

    /// Sometimes adds a size that is an element of a shared array.
    fn size_that_is_held(&mut self, percent: u64) {
        if self.random.chance(percent) {
            self.scope.sizes.push(self.random.pick(&["held(1)", "held(2)"]).to_string());
        }
    }

    /// Generates a helper procedure. Its arrays are dummy arguments with the sizes `n1` and `n2`.
    fn helper(&mut self, name: &str) {
        let is_explicit = self.random.chance(60);
        let is_function = self.random.chance(25);
        self.scope = Scope { sizes: ["n1", "n2"].map(str::to_owned).to_vec(), ..Scope::default() };
        self.size_that_is_held(15);
        let arrays: Vec<Array> =
            (0..self.random.between(1, 2)).map(|number| self.dummy_array(&format!("x{number}"), is_explicit)).collect();
        let dummies: Vec<String> = arrays.iter().map(|array| array.name.clone()).collect();
        let kind = if is_function { "function" } else { "subroutine" };
        self.program.plain(format!("{kind} {name}({}, n1, n2, t)", dummies.join(", ")));
        self.program.plain("integer, intent(in) :: n1, n2, t");
        for array in &arrays {
            let bounds = array.bounds.iter().map(|bounds| match (is_explicit, bounds.lower.as_str()) {
                (true, _) => bounds.text(),
                (false, "1") => ":".to_owned(),
                (false, lower) => format!("{lower}:"),
            });
            let bounds: Vec<String> = bounds.collect();
            self.program.plain(format!("real, intent(inout) :: {}({})", array.name, bounds.join(", ")));
        }
        self.scope.arrays.clone_from(&arrays);
        if is_function {
            self.program.plain(format!("real :: {name}(max(n1, 0))"));
        }
        if self.random.chance(40) {
            self.local_array();
        }
        let helpers = std::mem::take(&mut self.helpers);
        if self.random.chance(50) {
            self.helpers.clone_from(&helpers);
        }
        self.body(3, is_function.then_some(name));
        self.program.after("call oracle_leave(); ", format!("end {kind} {name}"));
        self.helpers = helpers;
        self.helpers.push(Helper { name: name.to_owned(), arrays, is_explicit, is_function });
    }

    fn dummy_array(&mut self, name: &str, is_explicit: bool) -> Array {
        let rank = self.random.between(1, 2) as usize;
        let is_assumed_size = is_explicit && self.random.chance(15);
        let bound = |dimension: usize, random: &mut Random| {
            let size =
                if random.chance(85) { ["n1", "n2"][dimension] } else { *random.pick(&["n1", "n2", "n1+1", "2*n2"]) };
            let lower = if random.chance(15) { *random.pick(&["0", "2", "-1"]) } else { "1" };
            if !is_explicit {
                return Bounds { lower: lower.into(), upper: Some(format!("ubound({name}, {})", dimension + 1)) };
            }
            let upper = if lower == "0" { format!("{size}-1") } else { size.to_owned() };
            let is_open = is_assumed_size && dimension + 1 == rank;
            Bounds { lower: lower.into(), upper: (!is_open).then_some(upper) }
        };
        let bounds = (0..rank).map(|dimension| bound(dimension, &mut self.random)).collect();
        Array { name: name.to_owned(), bounds, element: Element::Real, is_allocatable: false, is_assumed: !is_explicit }
    }

    /// Generates a size, usually a single variable.
    pub fn size(&mut self) -> String {
        let size = self.random.pick(&self.scope.sizes).clone();
        match self.random.below(30) {
            0 => format!("{size}+1"),
            1 => format!("{size}-1"),
            2 => format!("2*{size}"),
            3 => self.random.pick(&["2", "3", "5"]).to_string(),
            4 => format!("max({size}, 2)"),
            5 => format!("({size}+1)/2"),
            _ => size,
        }
    }

    /// Generates the bounds of a dimension.
    fn bounds(&mut self) -> Bounds {
        let size = self.size();
        match self.random.below(16) {
            0 => Bounds::new("0", &size),
            1 => Bounds::new("0", &format!("{size}-1")),
            2 => Bounds::new("2", &size),
            3 => Bounds::new(&format!("-{}", self.random.between(1, 2)), &size),
            _ => Bounds::new("1", &size),
        }
    }

    /// Generates an automatic, constant-shape or allocatable local array. A constant-shape array may be in COMMON.
    fn local_array(&mut self) {
        let name = self.name("a");
        let rank = *self.random.pick(&[1, 1, 1, 2, 2, 2, 3]);
        let element = match self.random.below(10) {
            0 => Element::Integer,
            1 => Element::Logical,
            _ => Element::Real,
        };
        let bounds: Vec<Bounds> = (0..rank).map(|_| self.bounds()).collect();
        let is_allocatable = self.random.chance(25);
        let texts: Vec<String> =
            bounds.iter().map(|bounds| if is_allocatable { ":".to_owned() } else { bounds.text() }).collect();
        let kind = match element {
            Element::Real => "real",
            Element::Integer => "integer",
            Element::Logical => "logical",
        };
        let attribute = if is_allocatable { ", allocatable" } else { "" };
        self.program.plain(format!("{kind}{attribute} :: {name}({})", texts.join(", ")));
        let is_constant = bounds.iter().all(|bounds| bounds.text().chars().all(|character| character.is_ascii_digit()));
        if is_constant && !is_allocatable && self.random.chance(50) {
            let block = self.name("block");
            self.program.plain(format!("common /{block}/ {name}"));
        }
        self.scope.arrays.push(Array { name, bounds, element, is_allocatable, is_assumed: false });
    }

    /// Generates the executable part of a procedure. `function` is its name if it is a function.
    fn body(&mut self, constructs: i64, function: Option<&str>) {
        self.program.plain("integer :: i, j, l, p");
        self.program.plain("integer :: s1, s2");
        self.program.plain("real :: x");
        if self.helpers.iter().any(|helper| helper.arrays.iter().any(|array| !array.is_whole())) {
            self.program.plain(format!("real :: store({STORE})"));
        }
        self.program.after("call oracle_enter(); ", "x = real(t)");
        if let Some(function) = function {
            self.program.statement(format!("{function} = 1.0"), Watch::default());
        }
        for array in self.scope.arrays.clone().iter().filter(|array| array.is_allocatable) {
            let bounds = array.extents().join(", ");
            self.program.statement(format!("allocate({}({bounds}))", array.name), Watch::default());
        }
        for array in self.scope.arrays.clone() {
            let value = match array.element {
                Element::Real => "x",
                Element::Integer => "1",
                Element::Logical => "t > 1",
            };
            if array.is_whole() {
                self.program.statement(format!("{} = {value}", array.name), Watch::default());
            }
        }
        for _ in 0..self.random.between(constructs / 2, constructs) {
            self.construct(0);
        }
    }

    /// Generates a construct at the given nesting depth.
    pub fn construct(&mut self, depth: usize) {
        match self.random.below(22) {
            0..=6 => self.nest(),
            7 | 8 => self.sections(),
            9 => self.whole(),
            10..=12 => self.intrinsic(),
            13 | 14 => self.call(),
            15 => self.scalar(),
            16 => self.counted(),
            17 => self.allocation(depth),
            18 => self.gate(),
            _ => self.branch(depth),
        }
    }

    /// Generates an IF or SELECT CASE around other constructs.
    fn branch(&mut self, depth: usize) {
        if depth >= 2 {
            return self.sections();
        }
        let size = self.random.pick(&self.scope.sizes).clone();
        if self.random.chance(30) {
            self.program.open(format!("select case ({size})"), Watch::default());
            for case in ["case (:1)", "case (2, 4)", "case default"] {
                self.program.middle(case);
                self.in_branch(depth);
            }
            return self.program.close("end select");
        }
        let other_size = self.random.pick(&self.scope.sizes).clone();
        let number = self.random.between(0, 4);
        let operator = *self.random.pick(&[">", ">=", "<", "==", "/=", "<="]);
        let condition = match self.random.below(4) {
            0 => format!("{size} {operator} {other_size}"),
            1 => format!("{size} {operator} {other_size} .and. {other_size} > {number}"),
            2 => format!("{size} > {number} .or. {other_size} {operator} {size}"),
            _ => format!("{size} {operator} {number}"),
        };
        self.program.open(format!("if ({condition}) then"), Watch::default());
        self.in_branch(depth);
        if self.random.chance(50) {
            self.program.middle("else");
            self.in_branch(depth);
        }
        self.program.close("end if");
    }

    /// Generates a call of a procedure that stops the program if its test fails.
    fn gate(&mut self) {
        let size = self.random.pick(&self.scope.sizes).clone();
        let other_size = self.random.pick(&self.scope.sizes).clone();
        let maximum = self.random.between(3, 6);
        let no_watch = Watch::default();
        match self.random.below(6) {
            0 => self.program.statement(format!("call insist({size} <= {maximum})"), no_watch),
            1 => self
                .program
                .statement(format!("call insist({size} >= {other_size} .or. {other_size} < {maximum})"), no_watch),
            2 => self.program.statement(format!("call limit(most={maximum}, n={size})"), no_watch),
            3 => self.program.statement(format!("call limit({size} - {other_size}, {maximum} - 2)"), no_watch),
            4 => self.program.guarded(&format!("{size} > {maximum}"), "call halt()", no_watch),
            _ => self.program.guarded(
                &format!("{size} < {other_size} .and. {maximum} < {other_size}"),
                "call limit(t, 2)",
                no_watch,
            ),
        }
    }

    fn in_branch(&mut self, depth: usize) {
        let sizes = self.scope.sizes.clone();
        for _ in 0..self.random.between(1, 2) {
            self.construct(depth + 1);
        }
        self.scope.sizes = sizes;
    }

    /// Generates an assignment to a scalar, which can then be used as a size.
    fn scalar(&mut self) {
        let size = self.random.pick(&self.scope.sizes).clone();
        let other_size = self.random.pick(&self.scope.sizes).clone();
        let name = *self.random.pick(&["s1", "s2", "s1", "s2", "held(1)", "held(2)", "held(1 + mod(abs(t), 3))"]);
        let value = match self.random.below(7) {
            0 => format!("{size} + 1"),
            1 => format!("{size} - 1"),
            2 => format!("{size}/2"),
            3 => format!("min({size}, {other_size})"),
            4 => format!("max({size}, {other_size})"),
            5 => format!("abs({size} - {other_size})"),
            _ => format!("mod({size}, 3)"),
        };
        if self.scope.sizes.iter().all(|size| size != name) || self.random.chance(40) {
            self.program.statement(format!("{name} = {value}"), Watch::default());
        }
        if self.scope.sizes.iter().all(|size| size != name) && !name.contains('t') {
            self.scope.sizes.push(name.to_owned());
        }
    }

    /// Reallocates an array, explicitly or by assignment, and possibly under a condition.
    fn allocation(&mut self, depth: usize) {
        let allocatable: Vec<usize> =
            (0..self.scope.arrays.len()).filter(|&index| self.scope.arrays[index].is_allocatable).collect();
        if allocatable.is_empty() {
            return self.whole();
        }
        let index = *self.random.pick(&allocatable);
        let array = self.scope.arrays[index].clone();
        if array.element == Element::Real && self.random.chance(40) {
            let source = self.random.pick(&self.scope.whole(array.rank())).clone();
            let text = format!("{} = {} + 1.0", array.name, source.name);
            self.program.statement(text, Watch::operands(vec![source.has_elements()]));
            self.scope.arrays[index].bounds = by_inquiry(&array);
            return;
        }
        let bounds: Vec<Bounds> = (0..array.rank()).map(|_| self.bounds()).collect();
        let is_branch = depth == 0 && self.random.chance(20);
        let name = &array.name;
        if is_branch {
            let size = self.random.pick(&self.scope.sizes).clone();
            self.program.open(format!("if ({size} > 2) then"), Watch::default());
        }
        self.program.statement(format!("deallocate({name})"), Watch::default());
        let texts: Vec<String> = bounds.iter().map(Bounds::text).collect();
        self.program.statement(format!("allocate({name}({}))", texts.join(", ")), Watch::default());
        let value = match array.element {
            Element::Real => "x",
            Element::Integer => "1",
            Element::Logical => ".true.",
        };
        self.program.statement(format!("{name} = {value}"), Watch::default());
        if is_branch {
            self.program.close("end if");
        }
        // After a branch, the variables in the bounds may have other values.
        self.scope.arrays[index].bounds = if depth > 0 || is_branch { by_inquiry(&array) } else { bounds };
    }
}

/// Returns the bounds of an array in terms of inquiry functions.
fn by_inquiry(array: &Array) -> Vec<Bounds> {
    let name = &array.name;
    (1..=array.rank())
        .map(|dimension| Bounds::new(&format!("lbound({name}, {dimension})"), &format!("ubound({name}, {dimension})")))
        .collect()
}
