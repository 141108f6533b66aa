//! Generates other ways to write an index: scalars, associate names, and periodic and clamped indices.

use super::kernel::VARIABLES;
use crate::common::random::Random;

/// The supporting statements that the idioms of a kernel need.
#[derive(Default)]
pub struct Idioms {
    /// Whether idioms are used at all.
    pub enabled: bool,
    /// Whether statements may be inserted before the computation.
    pub has_statements: bool,
    /// The variable and step of the loop, if it is the only loop and can carry values between iterations.
    pub carried_by: Option<(usize, i64)>,
    /// Statements before the loops.
    pub before: Vec<String>,
    /// Statements before the computation, in the innermost loop.
    pub prelude: Vec<String>,
    /// Statements after the computation.
    pub postlude: Vec<String>,
    /// The END statements for the constructs that the prelude opens.
    pub closing: Vec<String>,
    /// Number of scalars that carry data.
    pub carriers: usize,
    /// Number of scalars that hold indices.
    pub scalars: usize,
    /// Number of associate names.
    pub names: usize,
}

impl Idioms {
    /// Writes a neighbourhood index as a scalar or an expression with that value in the interior. Returns `None` to use
    /// the plain index.
    pub fn spell(&mut self, random: &mut Random, variable: usize, offset: i64) -> Option<String> {
        if !self.enabled || random.chance(55) {
            return None;
        }
        let name = VARIABLES[variable];
        let index = format!("{name}{offset:+}");
        let before = format!("{name}{:+}", offset - 1);
        Some(match random.below(11) {
            0 => format!("mod({before}+99,99)+1"),
            1 => format!("modulo({before},99)+1"),
            2 => format!("min({index},99)"),
            3 => format!("max(1,{index})"),
            4 => format!("merge(1,{index},{name}=={})", passed_end(offset)),
            5 => format!("max(min({index},99),1)"),
            6 if self.has_statements => self.associate(&index),
            7 => format!("int({index})"),
            _ if self.has_statements => self.scalar(random, &index, variable, offset)?,
            _ => return None,
        })
    }

    /// Adds an associate name for an expression, inside the loops.
    pub fn associate(&mut self, expression: &str) -> String {
        self.names += 1;
        let name = format!("q{}", self.names);
        self.prelude.push(format!("associate ({name} => {expression})"));
        self.closing.push("end associate".into());
        name
    }

    /// Adds a scalar that carries a read into the next iteration. `read_with_offset` returns the reference for an
    /// offset of the loop variable.
    pub fn carry(&mut self, read_with_offset: impl Fn(usize, i64) -> String) -> Option<String> {
        let (variable, step) = self.carried_by?;
        if self.carriers == 3 {
            return None;
        }
        self.carriers += 1;
        let name = format!("c{}", self.carriers);
        self.before.push(format!("{name} = 0.0"));
        self.postlude.push(format!("{name} = {}", read_with_offset(variable, step)));
        Some(name)
    }

    /// Adds a scalar that holds an index.
    fn scalar(&mut self, random: &mut Random, index: &str, variable: usize, offset: i64) -> Option<String> {
        if self.scalars == 9 {
            return None;
        }
        self.scalars += 1;
        let name = format!("n{}", self.scalars);
        let loop_variable = VARIABLES[variable];
        let lines: Vec<String> = match random.below(6) {
            0 => vec![format!("{name} = {index}")],
            1 => vec![format!("{name} = {loop_variable}"), format!("{name} = {name} + ({offset})")],
            2 => vec![format!("{name} = {index}"), format!("if ({name} < 1) {name} = 99")],
            3 => vec![format!("{name} = {index}"), format!("if ({name} < 1) {name} = {name} + nn")],
            4 if self.carried_by.is_some_and(|(carrier_variable, _)| carrier_variable == variable) => {
                // Its value comes from the previous iteration.
                let step = self.carried_by.map_or(1, |(_, step)| step);
                self.before.push(format!("{name} = 7"));
                self.postlude.push(format!("{name} = {loop_variable}{:+}", offset + step));
                Vec::new()
            }
            _ => vec![
                format!("if ({loop_variable} == {}) then", passed_end(offset)),
                format!("{name} = 1"),
                "else".into(),
                format!("{name} = {index}"),
                "end if".into(),
            ],
        };
        self.prelude.extend(lines);
        Some(name)
    }
}

/// Returns the end of the loops that a neighbour at this offset would pass.
fn passed_end(offset: i64) -> i64 {
    if offset < 0 { 10 } else { 80 }
}
