//! Turns arbitrary bytes into a kernel with costly specifications, and checks it with a limit on steps. The fuzz target
//! `specification` shares this file.
//!
//! Mutated source text rarely has a valid specification, and almost never a long one. Here every input is valid, and
//! one byte can repeat a factor, a term or a comment many times.

use std::path::Path;

use camfort_math::steps;
use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};
use camfort_solve::DecisionProcedure;
use camfort_stencil::{Check, CheckOptions, CheckOutcome, StencilOptions};

/// The maximum number of elementary operations for one generated file. It is twice the sum of all budgets.
const MAX_OPERATIONS: u64 = 50_000_000;
/// The number of region variables and of named constants.
const NAME_COUNT: usize = 4;

/// Checks a file, and panics if that takes more than `max_operations` elementary operations.
pub fn check_within(max_operations: u64, text: &str) -> CheckOutcome {
    let project = Project::load(&[], SourceOptions::default());
    // The operations of Z3 cannot be counted.
    let stencils = StencilOptions { solver: DecisionProcedure::Native, ..StencilOptions::default() };
    let options = CheckOptions { stencils, ..CheckOptions::default() };
    steps::with_limit(max_operations, || analyse::<Check>(&project.view(Path::new("a.f90"), text), options))
}

/// Checks the file that some bytes describe, and panics if that takes too many steps.
pub fn check_generated(bytes: &[u8]) -> CheckOutcome {
    let mut generator = Generator { bytes: bytes.iter(), rank: 1 };
    generator.rank += generator.below(7);
    check_within(MAX_OPERATIONS, &generator.file())
}

struct Generator<'b> {
    /// The remaining choices. After the last one, each choice is the simplest.
    bytes: std::slice::Iter<'b, u8>,
    rank: usize,
}

impl Generator<'_> {
    fn below(&mut self, bound: usize) -> usize {
        self.bytes.next().map_or(0, |&byte| usize::from(byte) % bound)
    }

    fn pick(&mut self, texts: &[&'static str]) -> &'static str {
        texts[self.below(texts.len())]
    }

    /// Joins between 1 and `max_count` generated items.
    fn list(&mut self, max_count: usize, separator: &str, mut item: impl FnMut(&mut Self) -> String) -> String {
        Vec::from_iter((0..=self.below(max_count)).map(|_| item(self))).join(separator)
    }

    /// Joins between 1 and `max_count` copies of an item. One copy is the likeliest.
    fn repeated(&mut self, max_count: usize, separator: &str, item: String) -> String {
        vec![item; self.below(2 * max_count).saturating_sub(max_count) + 1].join(separator)
    }

    fn file(&mut self) -> String {
        let extents = vec!["n"; self.rank].join(",");
        let mut lines = vec![format!("subroutine s(n, x, a, b)\nreal :: a({extents}), b({extents})")];
        for number in 0..NAME_COUNT {
            lines.push(format!("real, parameter :: c{number} = {}./12", number + 5));
            lines.push(format!("!= region :: r{number} = {}", self.region(number)));
        }
        lines.extend((0..self.rank).map(|dimension| format!("do i{dimension} = 1, n")));
        lines.push(self.list(3, "\n", Self::comments));
        let left = Vec::from_iter((0..self.rank).map(|dimension| format!("i{dimension}"))).join(",");
        let (formula, comments) = self.formula();
        lines.push(format!("{comments}b({left}) = {formula}"));
        lines.extend(vec!["end do".to_owned(); self.rank]);
        lines.join("\n") + "\nend\n"
    }

    fn comments(&mut self) -> String {
        let modifiers = self.pick(&["", "readOnce, ", "atMost, ", "atLeast, "]);
        let region = self.region(NAME_COUNT);
        let arrays = self.repeated(16, ", ", "a".to_owned());
        self.repeated(8, "\n", format!("!= stencil {modifiers}{region} :: {arrays}"))
    }

    /// Returns a product of sums, which may use the first `variable_count` region variables.
    fn region(&mut self, variable_count: usize) -> String {
        self.list(3, "*", |generator| {
            let sum = generator.list(16, " + ", |generator| generator.factor(variable_count));
            generator.repeated(24, "*", format!("({sum})"))
        })
    }

    fn factor(&mut self, variable_count: usize) -> String {
        let (dimension, depth) = (self.below(self.rank) + 1, self.below(9) + 1);
        match self.below(16) {
            0..4 => format!("pointed(dim={dimension})"),
            4..12 => format!("centered(depth={depth}, dim={dimension}{})", self.pick(&["", ", nonpointed"])),
            12 => format!("{}(depth={depth}, dim={dimension})", self.pick(&["forward", "backward"])),
            13 => format!("shifted(by={depth}, dim={dimension})"),
            14 if variable_count > 0 => format!("r{}", self.below(variable_count)),
            _ => "pointed".to_owned(),
        }
    }

    /// Returns a sum of differences, and perhaps a comment with an operator. The operator has the right points, so that
    /// the weights are compared.
    fn formula(&mut self) -> (String, String) {
        let (mut terms, mut operators) = (Vec::new(), Vec::new());
        for _ in 0..=self.below(10) {
            let (dimension, depth) = (self.below(self.rank), self.below(6).cast_signed() + 1);
            let reads = (-depth..=depth).map(|offset| self.term(dimension, offset));
            terms.push(format!("({})", Vec::from_iter(reads).join(" &\n")));
            operators.push(format!("diff2(dim={}, order={})", dimension + 1, 2 * depth));
        }
        let comment = format!("!= stencil {} :: a\n", operators.join(self.pick(&[" + ", " - "])));
        (terms.join(" + &\n"), if self.below(4) > 0 { comment } else { String::new() })
    }

    /// Returns a sign, a coefficient and a read at an offset in one dimension (from 0).
    fn term(&mut self, dimension: usize, offset: isize) -> String {
        let subscript = |other| if other == dimension { format!("i{other}{offset:+}") } else { format!("i{other}") };
        let subscripts = Vec::from_iter((0..self.rank).map(subscript)).join(",");
        let (sign, factor) = (self.pick(&["+", "-"]), self.pick(&["1", "2", "x", "(1 - x)**4", "(c0 + x)**8"]));
        format!("{sign} {factor}*c{}*a({subscripts})", self.below(NAME_COUNT))
    }
}
