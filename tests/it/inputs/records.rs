//! Shared helpers for the tests of data readers: random values, and the comparison with gfortran.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;
use std::process::Command;

use camfort_inputs::{DataType, Value};

use super::data_random::Random;

/// The maximum number of differences that are printed.
const REPORTED: usize = 12;

/// The end of each test program: a function that returns the codes of five characters.
const CODES: &str = "\
contains
  function codes(text)
    character(5), intent(in) :: text
    integer :: codes(5), j
    codes = [(iachar(text(j:j)), j = 1, 5)]
  end function codes
end program reader
";

/// Generates text that resembles a number, and may be invalid.
fn number(random: &mut Random) -> String {
    let mut text = random.pick(&["", "", "", "+", "-"]).to_owned();
    for _ in 0..=random.below(3) {
        text.push_str(random.pick(&["0", "1", "12", "7", "99", "128", "32768"]));
    }
    if random.below(12) == 0 {
        text.push_str(random.pick(&["2147483647", "00000000000", "123456789"]));
    }
    if random.below(2) == 0 {
        text.push_str(random.pick(&[".", ".", ".5", ".25", "."]));
    }
    if random.below(5) == 0 {
        text.push_str(random.pick(&["e", "E", "d", "q", "e+", "e-", "+", "-", "D-"]));
        text.push_str(random.pick(&["", "0", "1", "2", "12", "38", "300"]));
    }
    text
}

/// Generates text that resembles a value of the given type, and may be invalid.
pub fn value(random: &mut Random, data_type: DataType) -> String {
    let odd_values = [
        "x",
        "1x",
        "..",
        "1..2",
        "-",
        "+",
        "T",
        "inf",
        "-Infinity",
        "nan",
        "nan(1)",
        "infx",
        "1e",
        "*",
        "0*1",
        "()",
        "$",
        "!",
    ];
    if random.below(14) == 0 {
        return random.pick(&odd_values).to_owned();
    }
    match data_type {
        DataType::Integer(_) => {
            let digits = random.pick(&[
                "0",
                "1",
                "12",
                "127",
                "128",
                "-128",
                "-129",
                "+5",
                "32767",
                "-32769",
                "2147483648",
                "007",
            ]);
            if random.below(8) == 0 { number(random) } else { digits.to_owned() }
        }
        DataType::Real(_) => number(random),
        DataType::Logical(_) => random
            .pick(&["T", "f", ".true.", ".FALSE.", ".t", "true", "tabc", ".fx.", "1", "no", ".", ".T."])
            .to_owned(),
        DataType::Complex(_) => match random.below(6) {
            0 => random.pick(&["(1.0 2)", "(1;2)", "(1,2", "1,2", "( 1 ,\n 2 )", "(1,2)x", "(,1)"]).to_owned(),
            _ => {
                let blanks = ["", " ", "", "\n"];
                format!(
                    "({}{}{},{}{})",
                    random.pick(&blanks),
                    number(random),
                    random.pick(&blanks),
                    number(random),
                    random.pick(&blanks)
                )
            }
        },
        DataType::Character(_) => random
            .pick(&[
                "abc", "'a b'", "\"it's\"", "'it''s'", "abcdefgh", "''", "'/'", "12", "a'b", "'a,b'", "'abc  '",
                "'ab'c", "'x\ny'", "'",
            ])
            .to_owned(),
    }
}

/// The two ways to read a set of cases: with a Fortran program, and with this crate's readers.
pub struct Reading<'c, C> {
    /// A program that reads `cases.txt` (a count, then one line for each case) and the files `1.dat`, `2.dat` and so
    /// on. For each READ, it prints the case number, the READ number, the sign of the status and the values. [`CODES`]
    /// is appended to it.
    pub program: &'c str,
    /// Returns the data of a case.
    pub data: fn(&C) -> &[u8],
    /// Returns the case's line in `cases.txt`.
    pub line: fn(&C) -> String,
    /// Reads a case with this crate's readers, and prints the result in the Fortran program's format.
    pub own: fn(usize, &C, &mut String),
}

impl<C> Reading<'_, C> {
    /// Asserts that the Fortran program and this crate's readers give the same results.
    pub fn compare(&self, cases: &[C]) {
        let directory = tempfile::tempdir().unwrap();
        let expected = self.gfortran(directory.path(), cases);
        let mut actual = String::new();
        for (index, case) in cases.iter().enumerate() {
            (self.own)(index + 1, case, &mut actual);
        }
        let (expected_by_case, actual_by_case) = (by_case(&expected, cases.len()), by_case(&actual, cases.len()));
        let mismatches: Vec<usize> =
            (0..cases.len()).filter(|&index| expected_by_case[index] != actual_by_case[index]).collect();
        let mut examples = mismatches.clone();
        examples.sort_by_key(|&index| (self.data)(&cases[index]).len());
        let mut report = String::new();
        for index in examples.into_iter().take(REPORTED) {
            let (line, data) = ((self.line)(&cases[index]), String::from_utf8_lossy((self.data)(&cases[index])));
            let (expected_text, actual_text) = (expected_by_case[index].join("\n"), actual_by_case[index].join("\n"));
            writeln!(report, "{line} {data:?}\n{expected_text}\n---\n{actual_text}").unwrap();
        }
        assert!(mismatches.is_empty(), "{} of {} differ\n{report}", mismatches.len(), cases.len());
    }

    /// Compiles and runs the Fortran program, and returns its output.
    fn gfortran(&self, directory: &Path, cases: &[C]) -> String {
        fs::write(directory.join("reader.f90"), format!("{}{CODES}", self.program)).unwrap();
        let mut manifest = format!("{}\n", cases.len());
        for (index, case) in cases.iter().enumerate() {
            writeln!(manifest, "{}", (self.line)(case)).unwrap();
            fs::write(directory.join(format!("{}.dat", index + 1)), (self.data)(case)).unwrap();
        }
        fs::write(directory.join("cases.txt"), manifest).unwrap();
        let run = |program: &mut Command| {
            let output = program.current_dir(directory).output().unwrap();
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
            String::from_utf8(output.stdout).unwrap()
        };
        run(Command::new("gfortran").args(["-w", "-O0", "reader.f90", "-o", "reader"]));
        run(&mut Command::new(directory.join("reader")))
    }
}

/// Groups the output lines by case, and normalises their blanks.
fn by_case(text: &str, case_count: usize) -> Vec<Vec<String>> {
    let mut lines = vec![Vec::new(); case_count];
    for line in text.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let case: usize = words[0].parse().unwrap();
        // The values after a failed READ are processor dependent.
        let count = if words[2] == "0" { words.len() } else { 3 };
        lines[case - 1].push(words[1..count].join(" "));
    }
    lines
}

/// Prints a value as the programs do: the bits of a real, the codes of characters.
pub fn print_value(data_type: DataType, value: Option<Value>, output: &mut String) {
    match (data_type, value) {
        (_, Some(Value::Integer(value))) => write!(output, " {value}"),
        (DataType::Real(4), Some(Value::Real(value, _))) => write!(output, " {}", bits_4(value)),
        (_, Some(Value::Real(value, _))) => write!(output, " {}", bits_8(value)),
        (_, Some(Value::Complex(real, imaginary, _))) => write!(output, " {} {}", bits_8(real), bits_8(imaginary)),
        (_, Some(Value::Logical(value))) => write!(output, " {}", u8::from(value)),
        (_, Some(Value::Character(text))) => {
            let mut text = text.into_vec();
            text.resize(5, b' ');
            text.iter().try_for_each(|byte| write!(output, " {byte}"))
        }
        (DataType::Integer(_), None) => write!(output, " -7"),
        (DataType::Real(4), None) => write!(output, " {}", bits_4(-7.0)),
        (DataType::Real(_), None) => write!(output, " {}", bits_8(-7.0)),
        (DataType::Complex(_), None) => write!(output, " {} {}", bits_8(-7.0), bits_8(-7.0)),
        (DataType::Logical(_), None) => write!(output, " 0"),
        (DataType::Character(_), None) => write!(output, " 63 32 32 32 32"),
    }
    .unwrap();
}

/// Returns the bits of a real as an integer. All NaNs give the same result.
fn bits_4(value: f64) -> i32 {
    let value = value as f32;
    (if value.is_nan() { 0x7fc0_0000 } else { value.to_bits() }).cast_signed()
}

fn bits_8(value: f64) -> i64 {
    (if value.is_nan() { 0x7ff8_0000_0000_0000 } else { value.to_bits() }).cast_signed()
}
