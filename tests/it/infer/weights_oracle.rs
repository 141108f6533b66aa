//! Operators against random kernels that run. gfortran measures their weights with unit impulses.
//!
//! - An operator that `infer` writes must have the measured weights.
//! - `check` must accept the textbook name of a scheme, in whichever form the code is written.
//! - After a slip, `check` must report an error exactly if the measured weights change.
//! - An operator for a stretched grid must hold exactly if the kernel is exact for polynomials on a random grid.
//!
//! `CAMFORT_SEED=N` tries other kernels.

use std::collections::BTreeMap;
use std::process::Command;

use serde_json::Value;

use crate::common::random::Random;
use crate::common::{Folder, sample_size, setting};

/// The largest offset, even after a slip.
const REACH: i64 = 4;

/// Textbook schemes: the operator with `#` for its dimension, the first offset, the numerators and the denominator.
const SCHEMES: [(&str, i64, &[i64], i64); 13] = [
    ("value(dim=#, at=1)", 1, &[1], 1),
    ("value(dim=#, at=-1)", -1, &[1], 1),
    ("(value(dim=#, at=2) - value(dim=#, at=-1))", -1, &[-1, 0, 0, 1], 1),
    ("interp(dim=#, at=1/2)", 0, &[1, 1], 2),
    ("interp(dim=#, at=-1/2, order=4)", -2, &[-1, 9, 9, -1], 16),
    ("interp(dim=#, at=1/2, order=4, cells)", -1, &[-1, 7, 7, -1], 12),
    ("diff(dim=#, at=-1/2)", -1, &[-1, 1], 1),
    ("diff(dim=#)", -1, &[-1, 0, 1], 2),
    ("diff(dim=#, order=6)", -3, &[-1, 9, -45, 0, 45, -9, 1], 60),
    ("diff(dim=#, at=1/2, order=4)", -1, &[1, -27, 27, -1], 24),
    ("diff(dim=#, points=0..2)", 0, &[-3, 4, -1], 2),
    ("diff2(dim=#, order=4)", -2, &[-1, 16, -30, 16, -1], 12),
    ("diff4(dim=#)", -2, &[1, -4, 6, -4, 1], 1),
];

/// The ways to write a term.
#[derive(Clone, Copy, PartialEq, Debug)]
enum Form {
    Fractions,
    CommonDenominator,
    RoundedDecimals,
    NamedConstants,
    FrozenCoefficient,
    IntegerDivision,
    Temporaries,
    CarriedScalar,
    StatementFunction,
    PureFunction,
    Subroutine,
    DataTable,
    AssignedTable,
    InnerLoops,
    SumOfSection,
    RepeatedSum,
    WorkArray,
    MergedMask,
    BlendedMask,
}

/// The forms. Those up to `IntegerDivision` suit sections and single elements too, and those up to `Subroutine`
/// suit an increment.
const FORMS: [Form; 19] = [
    Form::Fractions,
    Form::CommonDenominator,
    Form::RoundedDecimals,
    Form::NamedConstants,
    Form::FrozenCoefficient,
    Form::IntegerDivision,
    Form::Temporaries,
    Form::CarriedScalar,
    Form::StatementFunction,
    Form::PureFunction,
    Form::Subroutine,
    Form::DataTable,
    Form::AssignedTable,
    Form::InnerLoops,
    Form::SumOfSection,
    Form::RepeatedSum,
    Form::WorkArray,
    Form::MergedMask,
    Form::BlendedMask,
];

/// The values of the spacings `h0` and `h1` in a measurement.
const SPACINGS: [f64; 2] = [2.0, 3.0];

/// One term of a kernel, which has its own symbolic factor.
#[derive(Clone)]
struct Term {
    operator: String,
    /// The offsets and the numerator of each read.
    reads: Vec<([i64; 2], i64)>,
    denominator: i64,
    form: Form,
    /// The number of the spacing that divides the term and its power, if the operator states them.
    divisor: Option<(usize, i32)>,
}

/// The left side of the statement that adds the terms.
#[derive(Clone, Copy, PartialEq)]
enum Left {
    Element,
    Section,
    /// A scalar that feeds an element.
    Scalar,
    /// A scalar that has another stencil of the array in one branch, and gets the terms as its increment.
    Accumulator,
}

#[derive(Clone)]
struct Kernel {
    terms: Vec<Term>,
    left: Left,
}

/// For each term, the weights that are not 0.
type Measurement = Vec<BTreeMap<[i64; 2], f64>>;

fn random_kernel(random: &mut Random) -> Kernel {
    let left = *random.pick(&[Left::Element, Left::Element, Left::Section, Left::Scalar, Left::Accumulator]);
    let first_dimension = random.below(2) as usize;
    let has_divisors = random.chance(50);
    let terms = (0..1 + random.below(2) as usize).map(|number| {
        let factor = *random.pick(&[1, 1, -1, 2, -3]);
        let form = *random.pick(match left {
            Left::Section => &FORMS[..6],
            Left::Accumulator => &FORMS[..11],
            Left::Element | Left::Scalar => &FORMS,
        });
        let divisor = has_divisors.then(|| (number, random.between(1, 2) as i32));
        let mut term =
            Term { operator: format!("{factor:+}"), reads: vec![([0, 0], factor)], denominator: 1, form, divisor };
        let own_dimension = (first_dimension + number) % 2;
        for dimension in
            [own_dimension].into_iter().chain((number == 0 && random.chance(30)).then_some(1 - own_dimension))
        {
            let &(name, first, numerators, denominator) = random.pick(&SCHEMES);
            let applied = |&(mut offsets, weight): &([i64; 2], i64)| {
                (first..).zip(numerators).filter(|(_, numerator)| **numerator != 0).map(move |(offset, numerator)| {
                    offsets[dimension] = offset;
                    (offsets, weight * numerator)
                })
            };
            term.reads = term.reads.iter().flat_map(applied).collect();
            term.operator += &format!("*{}", name.replace('#', &(dimension + 1).to_string()));
            term.denominator *= denominator;
        }
        term.operator.extend(divisor.map(|(spacing, power)| format!("/h{spacing}**{power}")));
        random.shuffle(&mut term.reads);
        if term.reads.len() == 1 {
            term.form = *random.pick(&FORMS[..6]);
        }
        term
    });
    Kernel { terms: terms.collect(), left }
}

/// Returns a kernel with one changed sign, number, offset or divisor, or with two numerators exchanged, which may
/// change nothing.
fn with_slip(kernel: &Kernel, random: &mut Random) -> Kernel {
    let mut kernel = kernel.clone();
    let number = random.below(kernel.terms.len() as u64) as usize;
    let Term { reads, denominator, divisor, .. } = &mut kernel.terms[number];
    match (random.below(7), divisor) {
        (0, _) => reads[0].1 *= -1,
        (1, _) => reads[0].1 *= 2,
        (2, _) => *denominator += 1,
        (3, _) => reads[0].0[random.below(2) as usize] += random.pick(&[-1, 1]),
        (4, Some((spacing, _))) => *spacing = 1 - *spacing,
        (5, Some((_, power))) => *power += random.pick(&[-1, 1]),
        _ if reads.len() == 1 => {}
        _ => (reads[0].1, reads[1].1) = (reads[1].1, reads[0].1),
    }
    kernel
}

/// The parts of a kernel's source that surround its statement.
#[derive(Default)]
struct Surroundings {
    constants: String,
    statement_functions: String,
    before_loop: String,
    before: String,
    after: String,
    procedures: String,
}

fn divisor_text(term: &Term) -> String {
    term.divisor.map_or("1".to_owned(), |(spacing, power)| format!("h{spacing}**{power}"))
}

/// Returns the expression of a term, and adds the code that it needs.
fn term_text(term: &Term, number: usize, uses_sections: bool, code: &mut Surroundings) -> String {
    let Term { reads, denominator, form, .. } = term;
    let read = |[x, y]: [i64; 2]| match uses_sections {
        true => format!("q({}:{},{}:{})", x - 1, x + 1, y - 1, y + 1),
        false => format!("q(i{x:+},j{y:+})"),
    };
    let sum = |reads: &[([i64; 2], i64)]| -> String {
        reads.iter().map(|&(offsets, numerator)| format!(" {numerator:+}*{}", read(offsets))).collect()
    };
    let weighted = |weight: &mut dyn FnMut(usize, i64) -> String| {
        let products = reads
            .iter()
            .enumerate()
            .map(|(index, &(offsets, numerator))| format!("{}*{}", weight(index, numerator), read(offsets)));
        format!("({})", products.collect::<Vec<_>>().join(" + "))
    };
    let (all, rest) = (sum(reads), sum(&reads[1..]));
    let [(left, right), (bottom, top)] = [0, 1].map(|dimension| {
        let offsets = reads.iter().map(|(offsets, _)| offsets[dimension]);
        (offsets.clone().min().unwrap(), offsets.max().unwrap())
    });
    let declare_box = |code: &mut Surroundings| {
        let numerator = |point| reads.iter().filter(|read| read.0 == point).map(|read| read.1).sum::<i64>().to_string();
        let values = Vec::from_iter((bottom..=top).flat_map(|y| (left..=right).map(move |x| [x, y])).map(numerator));
        let (values, width, height) = (values.join(", "), right - left + 1, top - bottom + 1);
        code.constants += &format!(
            "real(8), parameter :: w{number}({left}:{right},{bottom}:{top}) = reshape([{values}], [{width}, {height}])\n"
        );
    };
    match form {
        Form::Fractions => weighted(&mut |_, numerator| format!("({numerator}d0/{denominator})")),
        Form::CommonDenominator => format!("({all})/{denominator}"),
        Form::RoundedDecimals => {
            weighted(&mut |_, numerator| format!("({:.14e})", numerator as f64 / *denominator as f64).replace('e', "d"))
        }
        Form::NamedConstants if reads.len() <= 8 => weighted(&mut |index, numerator| {
            code.constants += &format!("real(8), parameter :: w{number}_{index} = {numerator}d0/{denominator}\n");
            format!("w{number}_{index}")
        }),
        Form::NamedConstants | Form::IntegerDivision => format!("(7/2)*({all})/(3*{denominator})"),
        Form::FrozenCoefficient => format!("{}*({all})/{denominator}", if uses_sections { "c" } else { "c(i,j)" }),
        Form::Temporaries => {
            code.before += &format!("t{number} = {rest}\nt{number} = (t{number} {})/{denominator}\n", sum(&reads[..1]));
            format!("t{number}")
        }
        Form::CarriedScalar => {
            let ([x, y], numerator) = reads[0];
            code.before_loop += &format!("t{number} = q({},j{y:+})\n", x - 1);
            code.after += &format!("t{number} = {}\n", read([x + 1, y]));
            format!("({numerator}*t{number} {rest})/{denominator}")
        }
        Form::StatementFunction => {
            code.statement_functions += &format!("g{number}(i, j) = ({all})/{denominator}\n");
            format!("g{number}(i, j)")
        }
        Form::PureFunction => {
            code.procedures += &format!(
                "pure real(8) function f{number}(x, y)\nreal(8), intent(in) :: x, y\nf{number} = ({}*x + y)/{denominator}\nend function\n",
                reads[0].1
            );
            format!("f{number}({}, {rest})", read(reads[0].0))
        }
        Form::Subroutine => {
            code.procedures += &format!(
                "subroutine f{number}(x, y, z)\nreal(8), intent(in) :: x, y\nreal(8), intent(out) :: z\n\
                 z = ({}*x + y)/{denominator}\nend subroutine\n",
                reads[0].1
            );
            code.before += &format!("call f{number}({}, {rest}, t{number})\n", read(reads[0].0));
            format!("t{number}")
        }
        Form::DataTable | Form::AssignedTable => {
            code.constants += &format!("real(8) :: w{number}(0:{})\n", reads.len() - 1);
            let total = weighted(&mut |index, numerator| {
                match *form == Form::DataTable {
                    true => code.constants += &format!("data w{number}({index}) /{numerator}d0/\n"),
                    false => code.before_loop += &format!("w{number}({index}) = {numerator}\n"),
                }
                format!("w{number}({index})")
            });
            format!("{total}/{denominator}")
        }
        Form::InnerLoops => {
            declare_box(code);
            code.before += &format!(
                "t{number} = 0\ndo m = {bottom}, {top}\ndo l = {right}, {left}, -1\n\
                 t{number} = t{number} + w{number}(l,m)*q(i+l,j+m)\nend do\nend do\n"
            );
            format!("t{number}/{denominator}")
        }
        // `e` and `c` are 1 in a measurement, and `wall` is false.
        Form::RepeatedSum => {
            format!(
                "{}/{denominator}",
                weighted(&mut |index, numerator| format!("({numerator})*(e(i+{}) - z)", index % 3))
            )
        }
        Form::WorkArray => {
            code.constants += &format!("real(8) :: w{number}(-1:1)\n");
            code.before_loop +=
                &format!("do l = -1, 1\nw{number}(l) = c(l,j)/({denominator}*{})\nend do\n", divisor_text(term));
            format!("w{number}(i)*({all})")
        }
        Form::MergedMask | Form::BlendedMask => {
            let masked = reads.iter().map(|&(offsets, numerator)| match form {
                Form::MergedMask => format!(" {numerator:+}*merge(0d0, {}, wall(i{:+}))", read(offsets), offsets[0]),
                _ => format!(" {numerator:+}*(e(i)*{} + (1 - e(i))*0)", read(offsets)),
            });
            format!("({})/{denominator}", String::from_iter(masked))
        }
        Form::SumOfSection => {
            declare_box(code);
            format!("sum(w{number}*q(i{left:+}:i{right:+},j{bottom:+}:j{top:+}))/{denominator}")
        }
    }
}

fn source(kernel: &Kernel, name: &str, comment: &str) -> String {
    let mut code = Surroundings::default();
    let term = |(number, term): (usize, &Term)| {
        let divisor = if term.form == Form::WorkArray { String::new() } else { format!("/{}", divisor_text(term)) };

        format!("s{number}*{}{divisor}", term_text(term, number, kernel.left == Left::Section, &mut code))
    };
    let value = kernel.terms.iter().enumerate().map(term).collect::<Vec<_>>().join(" + ");
    let Surroundings { constants, statement_functions, before_loop, before, after, procedures } = code;
    let in_loops = |statements: String| {
        format!("do j = -1, 1\n{before_loop}do i = -1, 1\n{before}{statements}\n{after}end do\nend do\n")
    };
    let body = match kernel.left {
        Left::Section => format!("{comment}d(-1:1,-1:1) = {value}\n"),
        Left::Element => in_loops(format!("{comment}d(i,j) = {value}")),
        Left::Scalar => in_loops(format!("{comment}total = {value}\nd(i,j) = max(total, -9d9)")),
        // The weights are measured at i = 0.
        Left::Accumulator => in_loops(format!(
            "if (i < 0) then\n!= stencil diff(dim=1, at=1/2) :: q\ntotal = q(i+1,j) - q(i,j)\n\
             else\ntotal = 0\nend if\n{comment}total = total + {value}\nd(i,j) = max(total, -9d9)"
        )),
    };

    format!(
        "subroutine {name}(q, c, d, s0, s1, h0, h1, e, z, wall)\nreal(8) :: e(-6:6), z\nlogical :: wall(-6:6)\n\
         real(8) :: q(-6:6,-6:6), c(-1:1,-1:1), d(-1:1,-1:1), s0, s1, h0, h1\n\
         real(8) :: t0, t1, g0, g1, total\ninteger :: i, j, l, m\n{constants}{statement_functions}{body}contains\n{procedures}end subroutine\n"
    )
}

/// Runs each kernel on every unit impulse, with one symbolic factor at 1 and the other at 0.
fn measure(kernels: &[Kernel]) -> Vec<Measurement> {
    let [h0, h1] = SPACINGS;
    let mut text = format!(
        "subroutine probe(kernel)\nreal(8) :: q(-6:6,-6:6), c(-1:1,-1:1), d(-1:1,-1:1)\nc = 1\ndo k = 0, 1\n\
         do i = -{REACH}, {REACH}\ndo j = -{REACH}, {REACH}\nq = 0\nq(i,j) = 1\ncall kernel(q, c, d, 1d0 - k, 0d0 + k, {h0}d0, {h1}d0, spread(1d0, 1, 13), 0d0, spread(.false., 1, 13))\n\
         if (abs(d(0,0)) > 1d-9) write (*, '(3i3, es24.15)', advance='no') k, i, j, d(0,0)\nend do\nend do\nend do\nprint *\nend\n"
    );
    text.extend(kernels.iter().enumerate().map(|(number, kernel)| source(kernel, &format!("k{number}"), "")));
    text.extend((0..kernels.len()).map(|number| format!("external k{number}\n")));
    text.extend((0..kernels.len()).map(|number| format!("call probe(k{number})\n")));
    let parse = |line: &str| {
        let numbers: Vec<f64> = line.split_whitespace().map(|number| number.parse().unwrap()).collect();
        let mut measurement = vec![BTreeMap::new(); 2];
        for entry in numbers.chunks(4) {
            measurement[entry[0] as usize].insert([entry[1] as i64, entry[2] as i64], entry[3]);
        }
        measurement
    };
    output_of(&(text + "end\n")).lines().map(parse).collect()
}

/// Compiles and runs a program.
fn output_of(program: &str) -> String {
    let folder = Folder::with(&[("all.f90", program)]);
    let options = ["-O0", "-w", "-ffree-line-length-none", "all.f90", "-o", "all"];
    let compiled = Command::new("gfortran").args(options).current_dir(folder.path("")).output().unwrap();
    assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    String::from_utf8(folder.external_command(folder.path("all")).output().unwrap().stdout).unwrap()
}

/// Returns whether two lists of weights have the same sum at each offset.
fn are_equal(
    left: impl IntoIterator<Item = ([i64; 2], f64)>,
    right: impl IntoIterator<Item = ([i64; 2], f64)>,
) -> bool {
    let mut differences: BTreeMap<[i64; 2], f64> = BTreeMap::new();
    for (offsets, weight) in left.into_iter().chain(right.into_iter().map(|(offsets, weight)| (offsets, -weight))) {
        *differences.entry(offsets).or_default() += weight;
    }
    differences.values().all(|difference| difference.abs() < 1e-9)
}

/// Runs a command on a file for each source, and returns the records of one list of its report for each file.
fn records(sources: &[String], arguments: &[&str], list: &str) -> Vec<Vec<Value>> {
    let folder = Folder::with(&[]);
    for (number, text) in sources.iter().enumerate() {
        std::fs::write(folder.path(&format!("{number}.f90")), text).unwrap();
    }
    let report: Value = serde_json::from_str(&folder.run(&[arguments, &["--format", "json"]].concat()).output).unwrap();
    let mut records = vec![Vec::new(); sources.len()];
    for record in report[list].as_array().unwrap() {
        let number = record["path"].as_str().unwrap().trim_start_matches("./").trim_end_matches(".f90");
        records[number.parse::<usize>().unwrap()].push(record.clone());
    }
    records
}

/// Returns the weights of each term of the operator that `infer` found for the sum of the terms, if it found one
/// that fixes them. `check` judges the others.
fn inferred_weights(source: &str, computations: &[Value]) -> Option<Vec<BTreeMap<[i64; 2], f64>>> {
    let line = source.lines().position(|line| line.contains("s0*"))? + 1;
    let computation = computations.iter().find(|computation| computation["span"]["start"]["line"] == line)?;
    let specifications = computation["specifications"].as_array()?;
    let is_of_q = |specification: &&Value| specification["variables"].as_array().unwrap().contains(&"q".into());
    let terms = specifications.iter().filter(is_of_q).find_map(|specification| specification["operator"].as_array())?;
    if terms.iter().any(|term| term["unique"] == false) {
        return None;
    }
    let entry = |(offsets, weight): (&Value, &Value)| {
        let text = weight.as_str().unwrap();
        let (numerator, denominator) = text.split_once('/').unwrap_or((text, "1"));
        let weight = numerator.parse::<f64>().unwrap() / denominator.parse::<f64>().unwrap();
        ([0, 1].map(|dimension| offsets[dimension].as_i64().unwrap()), weight)
    };
    let weights = |term: &Value| {
        term["offsets"].as_array().unwrap().iter().zip(term["weights"].as_array().unwrap()).map(entry).collect()
    };
    Some(terms.iter().map(weights).collect())
}

/// Returns whether some weights are a linear combination of terms, by orthogonalising them after the terms.
fn is_combination(weights: impl Iterator<Item = ([i64; 2], f64)>, terms: &[BTreeMap<[i64; 2], f64>]) -> bool {
    let mut total = BTreeMap::new();
    weights.for_each(|(offsets, weight)| *total.entry(offsets).or_default() += weight);
    let product = |left: &BTreeMap<[i64; 2], f64>, right: &BTreeMap<[i64; 2], f64>| {
        left.iter().filter_map(|(offsets, weight)| Some(weight * right.get(offsets)?)).sum::<f64>()
    };
    let mut vectors = [terms, &[total]].concat();
    for index in 0..terms.len() {
        let (basis, later_vectors) = vectors[index..].split_first_mut().unwrap();
        if product(basis, basis) > 1e-18 {
            for vector in later_vectors {
                let factor = product(vector, basis) / product(basis, basis);
                basis.iter().for_each(|(&offsets, weight)| *vector.entry(offsets).or_default() -= factor * weight);
            }
        }
    }
    are_equal(vectors.pop().unwrap(), [])
}

#[test]
fn operators_have_the_weights_that_kernels_compute() {
    let mut random = Random(setting("CAMFORT_SEED").unwrap_or(1));
    let count = sample_size(8, 600);
    let mut kernels: Vec<Kernel> = (0..count).map(|_| random_kernel(&mut random)).collect();
    kernels.extend(kernels.iter().map(|kernel| with_slip(kernel, &mut random)).collect::<Vec<_>>());
    let measurements = measure(&kernels);
    assert_eq!(measurements.len(), 2 * count);

    let plain: Vec<String> = kernels.iter().map(|kernel| source(kernel, "k", "")).collect();
    let (mut inferred_count, table) = (0, regex::Regex::new(r"\bw\d").unwrap());
    for (number, computations) in records(&plain, &["infer", "--report"], "computations").iter().enumerate() {
        let Some(terms) = inferred_weights(&plain[number], computations) else { continue };
        // The weights of an operator do not include its divisor.
        let measured = measurements[number].iter().zip(&kernels[number].terms).flat_map(|(weights, term)| {
            let divisor = term.divisor.map_or(1.0, |(spacing, power)| SPACINGS[spacing].powi(power));
            weights.iter().map(move |(&offsets, weight)| (offsets, weight * divisor))
        });
        // After a slip, or for single elements, a constant may be a symbolic factor, whose value is not stated.
        let may_be_symbolic =
            number >= count || kernels[number].terms.iter().any(|term| term.operator.contains("value"));
        let has_form = |forms: &[Form]| kernels[number].terms.iter().any(|term| forms.contains(&term.form));
        let has_constants = has_form(&[Form::NamedConstants, Form::DataTable, Form::AssignedTable]);
        // The number in a work array is a symbolic factor too.
        // So is a weight that the operator names, such as `w0_2` or `w0(2,0)`.
        let names_table =
            computations.iter().any(|computation| table.is_match(&computation["specifications"].to_string()));
        let is_right = match may_be_symbolic && has_constants || has_form(&[Form::WorkArray]) || names_table {
            true => is_combination(measured, &terms),
            false => are_equal(terms.into_iter().flatten(), measured),
        };
        assert!(is_right, "{}\n{computations:?}", plain[number]);
        inferred_count += usize::from(number < count);
    }
    assert!(inferred_count * 10 >= count * 6, "infer names only {inferred_count} of {count} kernels");

    let specified = |kernel: &Kernel| {
        let operator: Vec<&str> = kernel.terms.iter().map(|term| term.operator.as_str()).collect();
        source(kernel, "k", &format!("!= stencil {} :: q\n", operator.join(" ")))
    };
    let specified: Vec<String> = kernels.iter().map(specified).collect();
    for (number, findings) in records(&specified, &["check"], "findings").iter().enumerate() {
        let mut terms = measurements[number].iter().zip(&measurements[number % count]);
        let is_right = terms.all(|(actual, original)| are_equal(actual.clone(), original.clone()));
        assert_eq!(findings.is_empty(), is_right, "{}\n{findings:?}", specified[number]);
    }
}

/// Returns an operator on a stretched grid, its Lagrange formula, and the formula of its exact result for `x**p`.
/// The array `g` describes the grid, and `x` has the positions.
fn stretched_scheme(random: &mut Random) -> (String, String, String) {
    let (has_widths, is_staggered, count) = (random.chance(50), random.chance(50), random.between(2, 4));
    let derivative = random.between(i64::from(!is_staggered), (count - 1).min(2));
    let points = Vec::from_iter((random.between(1 - count, 0)..).take(count as usize));
    let position = |offset: i64| match has_widths {
        true => {
            let step = |cell: i64| format!(" {:+}*(g(i{cell:+}) + g(i{:+}))/2", offset.signum(), cell + 1);
            format!("(0{})", String::from_iter((offset.min(0)..offset.max(0)).map(step)))
        }
        false => format!("g(i{offset:+})"),
    };
    let (at, exact_at) = match (is_staggered, has_widths) {
        (true, true) => ("g(i+0)/2".to_owned(), "(x(0) + g(0)/2)"),
        (true, false) => ("(g(i+0) + g(i+1))/2".to_owned(), "((x(0) + x(1))/2)"),
        (false, _) => (position(0), "x(0)"),
    };
    let term = |&point: &i64| {
        let others = Vec::from_iter(points.iter().filter(|other| **other != point).map(|&other| position(other)));
        // Each derivative removes one factor of the Lagrange polynomial, in every possible way.
        let mut products = vec![others.clone()];
        for _ in 0..derivative {
            let without_one = |factors: &Vec<String>| {
                Vec::from_iter((0..factors.len()).map(|index| [&factors[..index], &factors[index + 1..]].concat()))
            };
            products = products.iter().flat_map(without_one).collect();
        }
        let product = |start: &str, factors: &[String]| {
            factors.iter().fold("1".to_owned(), |product, other| format!("{product}*({start} - {other})"))
        };
        let numerator = Vec::from_iter(products.iter().map(|factors| product(&at, factors))).join(" + ");
        format!("q(i{point:+})*({numerator})/({})", product(&position(point), &others))
    };
    let operator = format!(
        "{}(dim=1, at={}, points={}..{}, {}=g)",
        ["interp", "diff", "diff2"][derivative as usize],
        if is_staggered { "1/2" } else { "0" },
        points[0],
        points[0] + count - 1,
        if has_widths { "widths" } else { "grid" }
    );
    let exact = format!("{}*{exact_at}**(p - {derivative})", ["1", "p", "p*(p - 1)"][derivative as usize]);
    (operator, Vec::from_iter(points.iter().map(term)).join(" + "), exact)
}

#[test]
fn operators_on_stretched_grids_are_exact_for_polynomials() {
    let mut random = Random(setting("CAMFORT_SEED").unwrap_or(1));
    let widths = Vec::from_iter((-6..=6).map(|_| format!("{}d-3", random.between(500, 1500)))).join(", ");
    let mut program = format!(
        "real(8) :: h(-6:6) = [{widths}], x(-6:6), g(-6:6), d(-1:1)\ninteger :: p\nlogical :: is_exact\n\
         x = [(1 + sum(h(:m)) - h(m)/2, m = -6, 6)]\n"
    );
    let mut kernels = Vec::new();
    for number in 0..sample_size(8, 400) {
        let (operator, mut value, exact) = stretched_scheme(&mut random);
        // A slip moves one element of the grid or the array, which may change nothing.
        let subscripts = Vec::from_iter(value.match_indices("(i").map(|(index, _)| index + 2));
        let start = *random.pick(&subscripts);
        let offset = value[start..start + 2].parse::<i64>().unwrap() + random.pick(&[-1, 0, 0, 1]);
        value.replace_range(start..start + 2, &format!("{offset:+}"));
        // A factor from the grid is its value at the assigned element, unless it has a subscript.
        let (factor, divisor) = *random.pick(&[("", "1"), ("/g", "g(0)"), ("/g(i+1)", "g(1)")]);
        let value =
            format!("({value})/{}", if factor.is_empty() { "1" } else { *random.pick(&["g(i)", "g(i)", "g(i+1)"]) });
        let exact = format!("{exact}/{divisor}");
        let (_, points) = operator.split_once("points=").unwrap();
        let (first, last) = points.split_once(',').unwrap().0.split_once("..").unwrap();
        program += &format!(
            "g = {}\nis_exact = .true.\ndo p = 0, {last} - ({first})\ncall k{number}(x**p, g, d)\n\
             is_exact = is_exact .and. abs(d(0) - {exact}) < 1d-8\nend do\nprint *, is_exact\n",
            if operator.contains("widths") { "h" } else { "x" }
        );
        kernels.push(format!(
            "subroutine k{number}(q, g, d)\nreal(8) :: q(-6:6), g(-6:6), d(-1:1)\ndo i = -1, 1\n\
             != stencil {operator}{factor} :: q\nd(i) = {value}\nend do\nend\n"
        ));
    }
    let output = output_of(&format!("{}{program}end\n", kernels.concat()));
    let are_exact = Vec::from_iter(output.split_whitespace().map(|word| word == "T"));
    assert!(are_exact.len() == kernels.len() && are_exact.contains(&true) && are_exact.contains(&false));
    for (number, findings) in records(&kernels, &["check"], "findings").iter().enumerate() {
        assert_eq!(findings.is_empty(), are_exact[number], "{}\n{findings:?}", kernels[number]);
    }
}
