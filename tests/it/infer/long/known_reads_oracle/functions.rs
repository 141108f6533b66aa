//! Generates reads inside procedures: internal, module and external procedures, statement functions, and chains of
//! these.

use super::kernel::{Index, Read, VARIABLES};
use super::program::Program;
use super::storage::{Array, Dimension, EXTENT, element, explicit};
use crate::common::random::Random;

/// The location of a function.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Home {
    Internal,
    /// A module in the same file.
    Beside,
    /// A module in another file.
    Elsewhere,
    /// An external procedure in another file.
    External,
}

/// The functions of a kernel, by location.
#[derive(Default)]
pub struct Functions {
    /// The functions in a module of the same file.
    beside: Vec<String>,
    /// The functions in modules of other files.
    elsewhere: [Vec<String>; 2],
    /// The external functions.
    external: Vec<String>,
    /// The names of the external functions.
    external_names: Vec<String>,
    /// The names of statement functions.
    names: Vec<String>,
    /// The scalars that subroutines set.
    results: Vec<String>,
    count: usize,
}

/// How the dummy array is declared.
#[derive(Clone, PartialEq, Eq)]
enum Dummy {
    /// Assumed shape.
    Shape,
    /// Explicit shape.
    Explicit,
    /// Allocatable: the bounds are those of the actual argument.
    Allocatable,
    /// There is no dummy argument. The function uses this array of its host.
    Host(String),
}

/// The description of a function to generate.
struct Wanted<'k> {
    home: Home,
    dummy: &'k Dummy,
    /// The lower bounds of the dummy array.
    lower: Vec<i64>,
    reads: Vec<Read>,
    /// The number of further functions in its call chain.
    depth: usize,
    is_recursive: bool,
    result: Result,
}

/// The interface of a generated function.
struct Defined {
    name: String,
    /// The dummy arguments in order. `None` is the array, and the others are a loop variable plus an offset.
    dummies: Vec<Option<(usize, i64)>>,
    /// For a subroutine, the scalar that it sets through its last argument.
    result: Option<String>,
}

/// The code that performs some reads through a procedure.
pub struct Taken {
    /// The function reference, or the scalar that the call sets.
    pub text: String,
    /// The CALL statement that must come first.
    pub call: Option<String>,
    /// Whether the array gets no specification, because the function is recursive or unknown.
    pub is_silent: bool,
}

/// The way in which a procedure returns its result.
#[derive(Clone, PartialEq, Eq)]
enum Result {
    /// As a function result.
    Function,
    /// In an argument of a subroutine, with this attribute.
    Argument(&'static str),
}

/// The state of the function generator.
pub struct Maker<'k> {
    pub random: &'k mut Random,
    pub functions: &'k mut Functions,
    /// Whether functions must be declared PURE.
    pub must_be_pure: bool,
}

impl Maker<'_> {
    /// Moves some of the reads of an array into a function.
    pub fn take(&mut self, program: &mut Program, array: &Array, reads: &mut Vec<Read>) -> Option<Taken> {
        if reads.is_empty() || array.name.starts_with("e%") || array.name.starts_with("w%") || self.random.chance(50) {
            return None;
        }
        let count = self.random.between(1, reads.len() as i64) as usize;
        let moved_reads: Vec<Read> = reads[..count].to_vec();
        if (0..VARIABLES.len()).all(|variable| !runs_over(&moved_reads, variable)) {
            return None;
        }
        reads.drain(..count);
        if array.is_visible && self.random.chance(25) {
            let text = self.statement_function(program, array, &moved_reads);
            return Some(Taken { text, call: None, is_silent: false });
        }
        let (placement, dummy) = self.kind(array);
        let mut actual = array.name.clone();
        let mut function_reads = moved_reads;
        let mut lower = array.lower.clone();
        if dummy == Dummy::Shape {
            (actual, function_reads, lower) = self.section(array, function_reads);
        }
        // Bounds of the dummy argument.
        let dummy_lower: Vec<i64> = match dummy {
            Dummy::Shape | Dummy::Explicit => lower.iter().map(|_| self.random.between(0, 2)).collect(),
            Dummy::Allocatable | Dummy::Host(_) => lower.clone(),
        };
        let function_reads = rebased(function_reads, &lower, &dummy_lower);
        // If a function cannot be analysed, its reads of host arrays are not reported.
        let is_silent = !matches!(dummy, Dummy::Host(_)) && self.random.chance(4);
        let depth = if is_silent { 0 } else { self.random.between(0, 2) as usize };
        let may_call = !self.must_be_pure && !is_silent && !actual.contains('(');
        let mut result = Result::Function;
        if may_call && self.random.chance(30) {
            let attribute: &&str = self.random.pick(&["", ", intent(out)", ", intent(inout)"]);
            result = Result::Argument(attribute);
        }
        let is_call = result != Result::Function;
        let is_recursive = is_silent;
        let request = Wanted {
            home: placement,
            dummy: &dummy,
            lower: dummy_lower,
            reads: function_reads,
            depth,
            is_recursive,
            result,
        };
        let defined = self.define(program, request);
        let text = self.reference(&defined, &actual, placement, &|variable| VARIABLES[variable].to_string());
        // External subroutines in other files are not analysed.
        let is_silent = is_silent || is_call && placement == Home::External;
        let call = is_call.then(|| format!("call {text}"));
        let text = if is_call { self.functions.results.last().cloned().unwrap_or_default() } else { text };
        Some(Taken { text, call, is_silent })
    }

    fn kind(&mut self, array: &Array) -> (Home, Dummy) {
        let placement =
            *self.random.pick(&[Home::Internal, Home::Internal, Home::Beside, Home::Elsewhere, Home::External]);
        let dummy = match self.random.below(4) {
            _ if placement == Home::External => Dummy::Explicit,
            0 if array.is_allocatable => Dummy::Allocatable,
            1 if array.is_explicit => Dummy::Explicit,
            2 if array.is_visible && placement == Home::Internal => Dummy::Host(array.name.clone()),
            _ => Dummy::Shape,
        };
        match (placement, &dummy) {
            // Without an interface no function is known to be pure.
            (Home::External, _) if !array.is_explicit || self.must_be_pure => (Home::Internal, Dummy::Shape),
            _ => (placement, dummy),
        }
    }

    /// Generates a section as an actual argument. Dimensions in which all reads agree may be fixed, and others may
    /// start later. Returns the remaining reads and the start of each dimension.
    fn section(&mut self, array: &Array, reads: Vec<Read>) -> (String, Vec<Read>, Vec<i64>) {
        let rank = array.lower.len();
        let mut parts = Vec::new();
        let mut lower = Vec::new();
        let mut retained_dimensions = Vec::new();
        for dimension in 0..rank {
            let first = reads[0][dimension];
            let is_last = retained_dimensions.is_empty() && dimension + 1 == rank;
            let has_other_relative_index = |read: &Read| {
                (0..rank).any(|other_dimension| {
                    other_dimension != dimension && matches!(read[other_dimension], Index::Relative(..))
                })
            };
            let is_uniform = reads.iter().all(|read| read[dimension] == first && has_other_relative_index(read));
            if is_uniform && !is_last && self.random.chance(40) {
                parts.push(match first {
                    Index::Relative(variable, offset) => format!("{}{offset:+}", VARIABLES[variable]),
                    Index::Absolute(value) => value.to_string(),
                    Index::Range(last) => format!("1:{last}"),
                });
                continue;
            }
            retained_dimensions.push(dimension);
            let start = array.lower[dimension] + if self.random.chance(30) { self.random.between(0, 3) } else { 0 };
            parts.push(if start == array.lower[dimension] { ":".into() } else { format!("{start}:") });
            lower.push(start);
        }
        let reads = reads
            .into_iter()
            .map(|read| retained_dimensions.iter().map(|&dimension| read[dimension]).collect())
            .collect();
        let is_whole_array = parts.iter().all(|part| part == ":");
        let text = if is_whole_array { array.name.clone() } else { format!("{}({})", array.name, parts.join(",")) };
        (text, reads, lower)
    }

    fn statement_function(&mut self, program: &mut Program, array: &Array, reads: &[Read]) -> String {
        let used_variables: Vec<usize> = (0..VARIABLES.len()).filter(|&variable| runs_over(reads, variable)).collect();
        let offsets: Vec<i64> = VARIABLES.iter().map(|_| self.random.between(-1, 1)).collect();
        let terms: Vec<String> = reads.iter().map(|read| element(&array.name, &inside(read, &offsets))).collect();
        let dummies: Vec<String> = used_variables.iter().map(|variable| format!("x{variable}")).collect();
        let name = self.name("s");
        program.statement_functions.push(format!("{name}({}) = {}", dummies.join(","), terms.join(" + ")));
        self.functions.names.push(name.clone());
        let actual = |&variable: &usize| format!("{}{:+}", VARIABLES[variable], offsets[variable]);
        let mut text = format!("{name}({})", used_variables.iter().map(actual).collect::<Vec<String>>().join(","));
        if self.random.chance(30) {
            // Add a second statement function that calls the first with its arguments in another order.
            let outer = self.name("s");
            let mut order = used_variables.clone();
            self.random.shuffle(&mut order);
            let names = order.iter().map(|variable| format!("x{variable}")).collect::<Vec<String>>().join(",");
            let inner =
                used_variables.iter().map(|variable| format!("x{variable}-1")).collect::<Vec<String>>().join(",");
            program.statement_functions.push(format!("{outer}({names}) = 2.0*{name}({inner})"));
            self.functions.names.push(outer.clone());
            let actual = |&variable: &usize| format!("{}{:+}", VARIABLES[variable], offsets[variable] + 1);
            text = format!("{outer}({})", order.iter().map(actual).collect::<Vec<String>>().join(","));
        }
        text
    }

    fn name(&mut self, letter: &str) -> String {
        self.functions.count += 1;
        format!("{letter}f{}", self.functions.count)
    }

    /// Generates a function that performs these reads, some of them through further functions.
    fn define(&mut self, program: &mut Program, request: Wanted<'_>) -> Defined {
        let Wanted { home: placement, dummy, lower, mut reads, depth, is_recursive, result } = request;
        let name = self.name("f");
        // A pure function may call only pure functions.
        let outer_must = self.must_be_pure;
        self.must_be_pure |= (placement != Home::External || depth == 0) && self.random.chance(40);
        let used_variables: Vec<usize> = (0..VARIABLES.len()).filter(|&variable| runs_over(&reads, variable)).collect();
        let offsets: Vec<i64> = VARIABLES.iter().map(|_| self.random.between(-1, 1)).collect();
        let array_name = match dummy {
            Dummy::Host(array) => array.clone(),
            _ => "v".to_string(),
        };
        let mut terms = Vec::new();
        if depth > 0 && reads.iter().any(|read| read.iter().any(|index| matches!(index, Index::Relative(..)))) {
            let count = self.random.between(1, reads.len() as i64) as usize;
            let delegated_reads: Vec<Read> = reads.drain(..count).map(|read| shifted(read, &offsets)).collect();
            let inner_lower: Vec<i64> = match dummy {
                Dummy::Shape | Dummy::Explicit => lower.iter().map(|_| self.random.between(0, 2)).collect(),
                Dummy::Allocatable | Dummy::Host(_) => lower.to_vec(),
            };
            let delegated_reads = rebased(delegated_reads, &lower, &inner_lower);
            let (depth, result) = (depth - 1, Result::Function);
            let inner = Wanted {
                home: placement,
                dummy,
                lower: inner_lower,
                reads: delegated_reads,
                depth,
                is_recursive: false,
                result,
            };
            let inner = self.define(program, inner);
            terms.push(self.reference(&inner, "v", placement, &|variable| format!("x{variable}")));
        }
        terms.extend(reads.iter().map(|read| element(&array_name, &inside(read, &offsets))));
        let mut dummies: Vec<Option<(usize, i64)>> =
            used_variables.iter().map(|&variable| Some((variable, offsets[variable]))).collect();
        if !matches!(dummy, Dummy::Host(_)) {
            dummies.push(None);
        }
        self.random.shuffle(&mut dummies);
        let result_variable = (result != Result::Function).then(|| {
            let result_name = format!("r{}", self.functions.results.len() + 1);
            self.functions.results.push(result_name.clone());
            result_name
        });
        let defined = Defined { name, dummies, result: result_variable };
        if is_recursive {
            terms.push(self.reference(&defined, "v", placement, &|variable| format!("x{variable}")));
        }
        let text = self.text(&defined, dummy, &lower, &terms, is_recursive, &result);
        self.must_be_pure = outer_must;
        match placement {
            Home::Internal => program.contained.extend(text),
            Home::Beside => self.functions.beside.extend(text),
            // The innermost function goes into its own file.
            Home::Elsewhere => self.functions.elsewhere[usize::from(depth == 0)].extend(text),
            Home::External => {
                self.functions.external.extend(text);
                if result == Result::Function {
                    self.functions.external_names.push(defined.name.clone());
                }
            }
        }
        defined
    }

    fn text(
        &mut self,
        defined: &Defined,
        dummy: &Dummy,
        lower: &[i64],
        terms: &[String],
        is_recursive: bool,
        result: &Result,
    ) -> Vec<String> {
        let name = &defined.name;
        let prefix = if self.must_be_pure { "pure " } else { "" };
        let recursive = if is_recursive { "recursive " } else { "" };
        let scalars: Vec<String> =
            defined.dummies.iter().flatten().map(|(variable, _)| format!("x{variable}")).collect();
        let dummy_names: Vec<String> = defined
            .dummies
            .iter()
            .map(|dummy| dummy.map_or("v".to_string(), |(variable, _)| format!("x{variable}")))
            .collect();
        let (kind, result_attribute) = match result {
            Result::Function => ("function", ""),
            Result::Argument(attribute) => ("subroutine", *attribute),
        };
        let opening = format!("{recursive}{prefix}{kind} {name}");
        let mut lines = vec![match result {
            Result::Function => format!("{opening}({}) result(r)", dummy_names.join(", ")),
            Result::Argument(_) => {
                format!("{opening}({})", [dummy_names.as_slice(), &["r".into()]].concat().join(", "))
            }
        }];
        lines.extend(match dummy {
            Dummy::Shape => {
                let bounds: Vec<String> = lower.iter().map(|lower| format!("{lower}:")).collect();
                Some(format!("real, intent(in) :: v({})", bounds.join(",")))
            }
            Dummy::Explicit => {
                let dimension = |&lower: &i64| Dimension { lower, extent: EXTENT, is_index: true };
                let dimensions: Vec<Dimension> = lower.iter().map(dimension).collect();
                Some(format!("real, intent(in) :: v({})", explicit(&dimensions)))
            }
            Dummy::Allocatable => {
                Some(format!("real, allocatable, intent(in) :: v({})", vec![":"; lower.len()].join(",")))
            }
            Dummy::Host(_) => None,
        });
        if !scalars.is_empty() {
            lines.push(format!("integer, intent(in) :: {}", scalars.join(", ")));
        }
        lines.push(format!("real{result_attribute} :: r"));
        lines.push(format!("r = {}", terms[0]));
        for term in &terms[1..] {
            if let Some(scalar) = scalars.first()
                && self.random.chance(20)
            {
                lines.push(format!("if ({scalar} > 50) return"));
            }
            lines.push(format!("r = r + {term}"));
        }
        lines.push(format!("end {kind} {name}"));
        lines
    }

    /// Generates a reference to a function, with the caller's names for the variables.
    fn reference(
        &mut self,
        defined: &Defined,
        array: &str,
        placement: Home,
        variable_name: &dyn Fn(usize) -> String,
    ) -> String {
        // Keywords need an explicit interface.
        let with_keywords = placement != Home::External && self.random.chance(30);
        let mut arguments: Vec<String> = Vec::new();
        for argument in &defined.dummies {
            let (keyword, text) = match argument {
                Some((variable, offset)) => (format!("x{variable}"), format!("{}{offset:+}", variable_name(*variable))),
                None => ("v".to_string(), array.to_string()),
            };
            arguments.push(if with_keywords { format!("{keyword}={text}") } else { text });
        }
        if let Some(result) = &defined.result {
            arguments.push(if with_keywords { format!("r={result}") } else { result.clone() });
        }
        if with_keywords {
            self.random.shuffle(&mut arguments);
        }
        format!("{}({})", defined.name, arguments.join(", "))
    }
}

impl Functions {
    /// Adds the functions of the main file to the program, and returns the other files.
    pub fn place(self, program: &mut Program) -> Vec<String> {
        if !self.names.is_empty() {
            program.declarations.push(format!("real :: {}", self.names.join(", ")));
        }
        if !self.results.is_empty() {
            program.declarations.push(format!("real :: {}", self.results.join(", ")));
        }
        if !self.external_names.is_empty() {
            program.declarations.push(format!("real, external :: {}", self.external_names.join(", ")));
        }
        let module = |name: &str, uses: &str, functions: &[String]| {
            let head = [format!("module {name}"), uses.to_string(), "implicit none".into(), "contains".into()];
            let lines = head.into_iter().filter(|line| !line.is_empty()).chain(functions.iter().cloned());
            lines.chain([format!("end module {name}")]).collect::<Vec<String>>()
        };
        if !self.beside.is_empty() {
            program.modules = module("beside", "", &self.beside);
            program.uses.push("beside".into());
        }
        let [outer, inner] = &self.elsewhere;
        let mut files = Vec::new();
        if !inner.is_empty() {
            files.push(module("deeper", "", inner));
            program.uses.push("deeper".into());
        }
        if !outer.is_empty() {
            files.push(module("elsewhere", if inner.is_empty() { "" } else { "use deeper" }, outer));
            program.uses.push("elsewhere".into());
        }
        if !self.external.is_empty() {
            files.push(self.external.clone());
        }
        files.into_iter().map(|lines| lines.join("\n") + "\n").collect()
    }
}

/// Returns the subscripts of a read inside a function whose dummy arguments are offset by `offsets`.
fn inside(read: &[Index], offsets: &[i64]) -> Vec<String> {
    let index = |index: &Index| match *index {
        Index::Relative(variable, offset) => format!("x{variable}{:+}", offset - offsets[variable]),
        Index::Absolute(value) => value.to_string(),
        Index::Range(last) => format!("1:{last}"),
    };
    read.iter().map(index).collect()
}

/// Returns a read relative to variables that are offset by `offsets`.
fn shifted(read: Read, offsets: &[i64]) -> Read {
    let index = |index| match index {
        Index::Relative(variable, offset) => Index::Relative(variable, offset - offsets[variable]),
        absolute => absolute,
    };
    read.into_iter().map(index).collect()
}

/// Converts reads from the lower bounds `from` to the lower bounds `to`.
fn rebased(reads: Vec<Read>, from: &[i64], to: &[i64]) -> Vec<Read> {
    let shift_in = |dimension: usize| to[dimension] - from[dimension];
    let rebase = |read: Read| {
        let indices = read.into_iter().enumerate().map(|(dimension, index)| match index {
            Index::Relative(variable, offset) => Index::Relative(variable, offset + shift_in(dimension)),
            Index::Absolute(value) => Index::Absolute(value + shift_in(dimension)),
            Index::Range(last) => Index::Range(last + shift_in(dimension)),
        });
        indices.collect()
    };
    reads.into_iter().map(rebase).collect()
}

fn runs_over(reads: &[Read], variable: usize) -> bool {
    reads
        .iter()
        .flatten()
        .any(|index| matches!(index, Index::Relative(index_variable, _) if *index_variable == variable))
}
