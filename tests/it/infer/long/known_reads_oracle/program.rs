//! Printing a kernel as a program in both forms.

use super::kernel::VARIABLES;

/// The first index, last index and step of a loop. An empty step means 1.
pub type Bounds = (&'static str, &'static str, &'static str);

/// The loops around a computation: DO loops, and optionally an inner construct with several indices.
#[derive(Default)]
pub struct Nest {
    /// The variables of DO loops, outer ones first.
    pub counted: Vec<(usize, Bounds)>,
    /// The inner construct.
    pub indexed: Option<Indexed>,
}

/// DO CONCURRENT or FORALL.
pub struct Indexed {
    pub keyword: &'static str,
    pub indices: Vec<(usize, Bounds)>,
    pub mask: Option<String>,
    /// Whether it is a FORALL statement rather than a construct.
    pub is_statement: bool,
}

impl Indexed {
    fn header(&self) -> String {
        let triplet = |&(variable, (first, last, step)): &(usize, Bounds)| {
            let step = if step.is_empty() { String::new() } else { format!(":{step}") };
            format!("{} = {first}:{last}{step}", VARIABLES[variable])
        };
        let indices: Vec<String> = self.indices.iter().map(triplet).chain(self.mask.clone()).collect();
        format!("{} ({})", self.keyword, indices.join(", "))
    }

    /// Wraps a body in the construct.
    fn around(&self, body: &[String]) -> Vec<String> {
        if self.is_statement {
            return vec![format!("{} {}", self.header(), body.join(""))];
        }
        let end = if self.keyword == "forall" { "end forall" } else { "end do" };
        [self.header()].into_iter().chain(body.iter().map(|line| format!("  {line}"))).chain([end.into()]).collect()
    }
}

/// A program.
#[derive(Default)]
pub struct Program {
    /// Dummy arguments, if it is a subroutine.
    pub dummies: Vec<String>,
    /// The modules that it uses.
    pub uses: Vec<String>,
    pub declarations: Vec<String>,
    /// Statements before the loops.
    pub before: Vec<String>,
    pub nest: Nest,
    /// The statements in the innermost loop.
    pub body: Vec<String>,
    /// Statements after the loops.
    pub after: Vec<String>,
    /// Internal procedures.
    pub contained: Vec<String>,
    pub statement_functions: Vec<String>,
    /// The modules that precede the program.
    pub modules: Vec<String>,
}

const NAMES: [&str; 2] =
    ["t1, t2, t3, t4, t5, t6, c1, c2, c3, total, flag", "i, j, k, x0, x1, x2, n1, n2, n3, n4, n5, n6, n7, n8, n9"];

impl Program {
    fn heading(&self) -> String {
        match self.dummies.is_empty() {
            true => "program kernel".into(),
            false => format!("subroutine kernel({})", self.dummies.join(", ")),
        }
    }

    fn end(&self) -> &'static str {
        if self.dummies.is_empty() { "end program kernel" } else { "end subroutine kernel" }
    }

    fn inner(&self) -> Vec<String> {
        match &self.nest.indexed {
            Some(indexed) => indexed.around(&self.body),
            None => self.body.clone(),
        }
    }

    /// Prints the program in free form.
    pub fn free_form(&self) -> String {
        let mut lines = self.modules.clone();
        lines.push(self.heading());
        lines.extend(self.uses.iter().map(|name| format!("  use {name}")));
        lines.push("  implicit none".into());
        lines.push("  integer, parameter :: two = 2, nn = 99".into());
        lines.push(format!("  real :: {}", NAMES[0]));
        lines.push(format!("  integer :: {}", NAMES[1]));
        let specification = self.declarations.iter().chain(&self.statement_functions).chain(&self.before);
        lines.extend(specification.map(|line| format!("  {line}")));
        let counted_loops = &self.nest.counted;
        for (depth, (variable, (first, last, step))) in counted_loops.iter().enumerate() {
            let step = if step.is_empty() { String::new() } else { format!(", {step}") };
            lines.push(format!("{}do {} = {first}, {last}{step}", "  ".repeat(depth + 1), VARIABLES[*variable]));
        }
        let indent = "  ".repeat(counted_loops.len() + 1);
        let broken = |line: &String| format!("{indent}{}", line.replace(" + ", " + &\n      & "));
        lines.extend(self.inner().iter().map(broken));
        lines.extend((0..counted_loops.len()).rev().map(|depth| format!("{}end do", "  ".repeat(depth + 1))));
        lines.extend(self.after.iter().map(|line| format!("  {line}")));
        if !self.contained.is_empty() {
            lines.push("contains".into());
            lines.extend(self.contained.iter().map(|line| format!("  {line}")));
        }
        lines.push(self.end().into());
        lines.join("\n") + "\n"
    }

    /// Prints the program in fixed form. One label ends all DO loops, and long lines are continued.
    pub fn fixed_form(&self) -> String {
        let statement = |text: &String| format!("      {}", text.to_uppercase().trim_start());
        let mut lines: Vec<String> = self.modules.iter().map(statement).collect();
        lines.push(statement(&self.heading()));
        lines.extend(self.uses.iter().map(|name| statement(&format!("use {name}"))));
        lines.push(statement(&format!("integer two, nn, {}", NAMES[1])));
        lines.push("      PARAMETER (TWO = 2, NN = 99)".into());
        lines.push(statement(&format!("real {}", NAMES[0])));
        let specification = self.declarations.iter().chain(&self.statement_functions).chain(&self.before);
        lines.extend(specification.map(statement));
        for (variable, (first, last, step)) in &self.nest.counted {
            let step = if step.is_empty() { String::new() } else { format!(", {step}") };
            lines.push(statement(&format!("do 10 {} = {first}, {last}{step}", VARIABLES[*variable])));
        }
        lines.extend(self.inner().iter().map(|line| statement(&line.replace(" > ", " .GT. "))));
        if !self.nest.counted.is_empty() {
            lines.push("   10 CONTINUE".into());
        }
        lines.extend(self.after.iter().map(statement));
        if !self.contained.is_empty() {
            lines.push("      CONTAINS".into());
            lines.extend(self.contained.iter().map(statement));
        }
        lines.push("      END".into());
        lines.iter().map(|line| cut(line)).collect::<Vec<String>>().join("\n") + "\n"
    }
}

/// Splits a statement into fixed-form continuation lines.
fn cut(line: &str) -> String {
    let (first, mut rest) = line.split_at(line.len().min(72));
    let mut cut = first.to_string();
    while !rest.is_empty() {
        let (next, remainder) = rest.split_at(rest.len().min(66));
        cut += &format!("\n     &{next}");
        rest = remainder;
    }
    cut
}
