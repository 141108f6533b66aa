//! The oracle for P002: random parallel loops, whose iterations are enumerated by brute force.
//!
//! A reported conflict must exist for every value of the unknown offset, in the two iterations that the finding names.
//! Without the offset and with bounds that the analysis can see, every conflict must be reported.
//! `CAMFORT_KERNELS=50000 .ci/long-tests parallel_oracle` runs more than the usual sample.

use std::collections::HashSet;
use std::path::Path;

use camfort_diagnostics::Finding;
use camfort_lint_rules::Family;
use camfort_lint_rules::context::FileContext;
use camfort_lint_rules::parallel::Parallel;
use camfort_project::workspace::{Project, SourceOptions};
use regex::Regex;

use crate::common::random::Random;
use crate::common::setting;

/// The size `n` at which loops with a symbolic bound are enumerated. It is large compared with all constants.
const SIZE: i64 = 250;

/// The values of the unknown offset `m` that are tried.
const OFFSETS: [i64; 4] = [-500, 0, 1, 500];

/// The values of `i`, `j`, `n` and `m`.
type Values = [i64; 4];

/// A sum of multiples of `i`, `j`, `n` and `m`, and a constant.
#[derive(Clone, Copy)]
struct Linear(Values, i64);

impl Linear {
    fn constant(value: i64) -> Self {
        Linear([0; 4], value)
    }

    fn value(self, values: Values) -> i64 {
        self.0.iter().zip(values).map(|(factor, value)| factor * value).sum::<i64>() + self.1
    }

    fn text(self) -> String {
        let terms = self.0.iter().zip(["i", "j", "n", "m"]).filter(|(factor, _)| **factor != 0);
        terms.fold(self.1.to_string(), |text, (factor, name)| format!("{text}{factor:+}*{name}"))
    }
}

/// `first, limit, step`.
#[derive(Clone, Copy)]
struct Control(Linear, Linear, i64);

impl Control {
    fn values(self, values: Values) -> impl Iterator<Item = i64> {
        let (first, limit) = (self.0.value(values), self.1.value(values));
        (0..((limit - first + self.2) / self.2).max(0)).map(move |count| first + count * self.2)
    }

    fn text(self) -> String {
        format!("{}, {}, {}", self.0.text(), self.1.text(), self.2)
    }
}

/// `if (guard >= 0) a(write) = a(read)` in a loop over `i` in a parallel loop over `j`.
struct Kernel {
    outer: Control,
    inner: Control,
    is_collapsed: bool,
    guard: Linear,
    write: [Linear; 2],
    read: [Linear; 2],
}

impl Kernel {
    fn random(random: &mut Random, is_symbolic: bool) -> Self {
        let control = |random: &mut Random| {
            let low = Linear::constant(random.between(-1, 3));
            let high = if is_symbolic {
                Linear([0, 0, 1, 0], random.between(-1, 1))
            } else {
                Linear::constant(random.between(0, 9))
            };
            let step = *random.pick(&[1, 1, 1, 2, 3, -1, -2]);
            if step > 0 { Control(low, high, step) } else { Control(high, low, step) }
        };
        let (outer, mut inner) = (control(random), control(random));
        let is_collapsed = random.chance(30);
        if !is_collapsed && inner.2 > 0 && random.chance(20) {
            inner.0 = Linear([0, 1, 0, 0], random.between(0, 1));
        }
        let subscript = |random: &mut Random, counter: usize| {
            let mut factors = [0; 4];
            factors[if random.chance(85) { counter } else { 1 - counter }] = *random.pick(&[1, 1, 1, 1, 1, 2, -1, 0]);
            if is_symbolic && random.chance(15) {
                factors[random.between(2, 3) as usize] = 1;
            }
            Linear(factors, *random.pick(&[0, 0, 0, 1, -1, 2]))
        };
        let [write, read] = [(); 2].map(|()| [subscript(random, 0), subscript(random, 1)]);
        let factors = *random.pick(&[[0, 0, 0, 0], [0, 0, 0, 0], [0, -1, 0, 0], [1, -1, 0, 0]]);
        Kernel { outer, inner, is_collapsed, guard: Linear(factors, random.between(0, 3)), write, read }
    }

    fn text(&self) -> String {
        let element = |[row, column]: [Linear; 2]| format!("a({}, {})", row.text(), column.text());
        format!(
            "subroutine kernel(a, n, m)\nreal :: a(-999:999, -999:999)\n!$omp parallel do collapse({})\n\
             do j = {}\ndo i = {}\nif ({} >= 0) {} = 1 + {}\nend do\nend do\nend\n",
            1 + u8::from(self.is_collapsed),
            self.outer.text(),
            self.inner.text(),
            self.guard.text(),
            element(self.write),
            element(self.read)
        )
    }

    /// Returns each wanted iteration, as the values of `j` and perhaps `i`, with each element that it accesses and
    /// whether it writes that element.
    fn trace(&self, m_value: i64, is_wanted: &dyn Fn(&[i64]) -> bool) -> Vec<(Vec<i64>, [i64; 2], bool)> {
        let mut trace = Vec::new();
        for j in self.outer.values([0, 0, SIZE, m_value]) {
            for values in self.inner.values([0, j, SIZE, m_value]).map(|i| [i, j, SIZE, m_value]) {
                let iteration = &[j, values[0]][..=usize::from(self.is_collapsed)];
                if self.guard.value(values) < 0 || !is_wanted(iteration) {
                    continue;
                }
                for (subscripts, is_write) in [(self.write, true), (self.read, false)] {
                    trace.push((iteration.to_vec(), subscripts.map(|subscript| subscript.value(values)), is_write));
                }
            }
        }
        trace
    }

    /// Tests whether two of the iterations that pass a filter access one element, at least one of them by a write.
    fn has_conflict(&self, m_value: i64, is_wanted: &dyn Fn(&[i64]) -> bool) -> bool {
        let mut trace = self.trace(m_value, is_wanted);
        trace.sort_by_key(|&(_, element, _)| element);
        trace.chunk_by(|previous, next| previous.1 == next.1).any(|accesses| {
            let iterations: HashSet<_> = accesses.iter().map(|(iteration, ..)| iteration).collect();
            iterations.len() > 1 && accesses.iter().any(|&(.., is_write)| is_write)
        })
    }

    fn finding(&self, project: &Project) -> Option<Finding> {
        let view = project.view(Path::new("kernel.f90"), self.text());
        Parallel.check(&FileContext::new(&view)).into_iter().min_by(|left, right| left.location.cmp(&right.location))
    }

    /// Checks that the two iterations which a finding names conflict.
    fn check_witness(&self, finding: &Finding, counter: &Regex) {
        let labels: Vec<&str> = finding.marks.iter().map(|mark| mark.label.as_str()).collect();
        let value = |captures: regex::Captures<'_>| {
            captures.get(1).map_or(0, |_| SIZE) + captures.get(2).map_or(0, |number| number.as_str().parse().unwrap())
        };
        let values: Vec<i64> = counter.captures_iter(&labels.join(";")).map(value).collect();
        let named_iterations: Vec<&[i64]> = values.chunks(1 + usize::from(self.is_collapsed)).collect();
        let is_named = |iteration: &[i64]| named_iterations.contains(&iteration);
        let is_right =
            named_iterations.len() == 2 && OFFSETS.iter().all(|&m_value| self.has_conflict(m_value, &is_named));
        assert!(is_right, "{}\n{}", self.text(), finding.text());
    }
}

/// Checks a sample of kernels, and returns how many of them have a finding, in per cent.
fn percent_reported(is_symbolic: bool) -> u64 {
    let project = Project::load(&[], SourceOptions::default());
    let counter = Regex::new(r"\b[ij] = (n)?([-+]?\d+)?").unwrap();
    let (mut random, count) = (Random(41), setting("CAMFORT_KERNELS").unwrap_or(400));
    let mut reported = 0;
    for _ in 0..count {
        let kernel = Kernel::random(&mut random, is_symbolic);
        match kernel.finding(&project) {
            Some(finding) => {
                kernel.check_witness(&finding, &counter);
                reported += 1;
            }
            None => assert!(is_symbolic || !kernel.has_conflict(0, &|_| true), "missed:\n{}", kernel.text()),
        }
    }
    100 * reported / count
}

#[test]
fn loops_with_constant_bounds_are_decided_exactly() {
    assert!((10..80).contains(&percent_reported(false)));
}

#[test]
fn a_conflict_in_a_loop_with_symbolic_bounds_is_real() {
    assert!((10..80).contains(&percent_reported(true)));
}
