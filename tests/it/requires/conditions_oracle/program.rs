//! A generated program, in one version for analysis and one for execution. Both have the same line numbers. The
//! executed version prints the calls that it reaches.

use std::fmt::Write;

use serde_json::{Map, Value, json};

use crate::common::random::Random;

/// The type of a scalar.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Integer,
    Real,
    Logical,
    Text,
}

/// A variable that can be read.
#[derive(Clone, Debug)]
pub struct Variable {
    pub name: String,
    pub kind: Kind,
    /// Its extent, if it is an array.
    pub extent: Option<u64>,
    /// Whether it can be changed.
    pub is_assignable: bool,
}

/// The strings that occur as values and in conditions. Some are prefixes of others, or differ only in case.
pub const TEXTS: [&str; 7] = ["up", "upwind", "Up", "weno", "c", "", " up"];

impl Kind {
    pub fn declared(self) -> &'static str {
        match self {
            Kind::Integer => "integer",
            Kind::Real => "real",
            Kind::Logical => "logical",
            Kind::Text => "character(8)",
        }
    }

    /// Generates a value of this type. Reals are exact in single precision.
    pub fn value(self, random: &mut Random) -> Value {
        match self {
            Kind::Integer => json!(random.between(-4, 12)),
            Kind::Real => json!(random.between(-6, 16) as f64 * 0.5),
            Kind::Logical => json!(random.chance(50)),
            Kind::Text => json!(random.pick(&TEXTS)),
        }
    }
}

impl Variable {
    pub fn scalar(name: impl Into<String>, kind: Kind, is_assignable: bool) -> Self {
        Variable { name: name.into(), kind, extent: None, is_assignable }
    }

    /// Returns the declaration, with the given attributes.
    pub fn declared(&self, attributes: &str) -> String {
        let extent = self.extent.map(|extent| format!("({extent})")).unwrap_or_default();
        format!("{}{attributes} :: {}{extent}", self.kind.declared(), self.name)
    }

    pub fn value(&self, random: &mut Random) -> Value {
        match self.extent {
            Some(extent) => (0..extent).map(|_| self.kind.value(random)).collect(),
            None => self.kind.value(random),
        }
    }
}

/// Formats a value as a Fortran literal, which is also valid in a namelist.
pub fn literal(value: &Value) -> String {
    match value {
        Value::Bool(true) => ".true.".to_owned(),
        Value::Bool(false) => ".false.".to_owned(),
        Value::String(text) => format!("'{text}'"),
        Value::Array(elements) => elements.iter().map(literal).collect::<Vec<_>>().join(", "),
        Value::Number(number) => number.to_string(),
        Value::Null | Value::Object(_) => panic!("{value} is no value of Fortran"),
    }
}

/// Formats values as a namelist group.
pub fn group(name: &str, values: &Map<String, Value>) -> String {
    let mut text = format!("&{name}\n");
    for (name, value) in values {
        let _ = writeln!(text, "  {name} = {}", literal(value));
    }
    text + "/\n"
}

/// The way in which the entry procedure receives its values.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Entry {
    /// As arguments and module variables.
    Arguments,
    /// From a namelist.
    Namelist,
    /// From a namelist that a main program reads.
    Main,
}

/// The lines of a program, and its inputs.
pub struct Program {
    lines: Vec<(String, String)>,
    depth: usize,
    pub name: String,
    pub entry: Entry,
    /// The arguments or the variables of the namelist.
    pub given: Vec<Variable>,
    /// The names of the optional arguments.
    pub optional: Vec<String>,
    /// The values of the namelist variables before the READ.
    pub defaults: Map<String, Value>,
    /// The variables of the module.
    pub host: Vec<Variable>,
    /// The initial values of the module variables.
    pub initial: Map<String, Value>,
}

impl Program {
    pub fn new(name: &str, entry: Entry) -> Self {
        Program {
            lines: Vec::new(),
            depth: 0,
            name: name.to_owned(),
            entry,
            given: Vec::new(),
            optional: Vec::new(),
            defaults: Map::new(),
            host: Vec::new(),
            initial: Map::new(),
        }
    }

    /// Returns the number of the next line.
    pub fn next_line(&self) -> usize {
        self.lines.len() + 1
    }

    pub fn line(&mut self, text: impl Into<String>) {
        self.lines.push((format!("{}{}", "  ".repeat(self.depth), text.into()), String::new()));
    }

    /// Adds a line that prints its number when it is executed.
    pub fn traced(&mut self, text: impl Into<String>) {
        self.traced_as(self.next_line(), text);
    }

    /// Adds a line that prints the number `line` when it is executed.
    pub fn traced_as(&mut self, line: usize, text: impl Into<String>) {
        let trace = format!("call oracle_at({line}); ");
        self.lines.push((format!("{}{}", "  ".repeat(self.depth), text.into()), trace));
    }

    /// Adds the first line of a construct or unit.
    pub fn open(&mut self, text: impl Into<String>) {
        self.line(text);
        self.depth += 1;
    }

    /// Adds an ELSE or CASE line.
    pub fn middle(&mut self, text: impl Into<String>) {
        self.depth -= 1;
        self.open(text);
    }

    pub fn close(&mut self, text: impl Into<String>) {
        self.depth -= 1;
        self.line(text);
    }

    /// Returns the name of the source file.
    pub fn file(&self) -> String {
        format!("{}.f90", self.name)
    }

    /// Returns the source for analysis.
    pub fn text(&self) -> String {
        self.lines.iter().map(|(text, _)| format!("{text}\n")).collect()
    }

    /// Returns the source for execution, in which a main program becomes a subroutine.
    pub fn probed(&self) -> String {
        let program_to_subroutine =
            |text: &str| text.replace(&format!("program {}", self.name), &format!("subroutine {}", self.name));
        self.lines.iter().map(|(text, before)| format!("{before}{}\n", program_to_subroutine(text))).collect::<String>()
            + &self.driver()
    }

    /// Returns the driver, which passes the values to the entry procedure.
    fn driver(&self) -> String {
        let name = &self.name;
        let mut text = format!("subroutine drive_{name}()\n");
        if self.entry == Entry::Arguments {
            let _ = writeln!(text, "use {name}_module\nimplicit none");
            let is_optional = |variable: &Variable| self.optional.contains(&variable.name);
            for variable in &self.given {
                let _ = writeln!(text, "{}", variable.declared(""));
                if is_optional(variable) {
                    let present = &variable.name;
                    let _ = writeln!(text, "logical :: has_{present} = .false.");
                    // An unallocated actual argument counts as absent.
                    let _ = writeln!(text, "{}, allocatable :: p_{present}", variable.kind.declared());
                }
            }
            let input_names = self.given.iter().flat_map(|variable| {
                let present = is_optional(variable).then(|| format!("has_{}", variable.name));
                [Some(variable.name.clone()), present].into_iter().flatten()
            });
            let names: Vec<String> =
                input_names.chain(self.host.iter().map(|variable| variable.name.clone())).collect();
            let _ = writeln!(text, "namelist /values/ {}\nread (*, nml=values)", names.join(", "));
            let mut actual = Vec::new();
            for variable in &self.given {
                let name = &variable.name;
                // Only module procedures have optional arguments, which need an explicit interface.
                let keyword = if self.optional.is_empty() { String::new() } else { format!("{name}=") };
                if is_optional(variable) {
                    let _ = writeln!(text, "if (has_{name}) p_{name} = {name}");
                    actual.push(format!("{name}=p_{name}"));
                } else {
                    actual.push(format!("{keyword}{name}"));
                }
            }
            let _ = writeln!(text, "call {name}({})", actual.join(", "));
        } else {
            let module = if self.entry == Entry::Namelist { format!("use {name}_module\n") } else { String::new() };
            let _ = writeln!(text, "{module}call {name}()");
        }
        text + "end subroutine\n"
    }

    /// Generates input values. Returns them as JSON for the evaluator, and as text for the run.
    pub fn valuation(&self, random: &mut Random) -> (Value, String) {
        let mut values = Map::new();
        if self.entry != Entry::Arguments {
            for variable in &self.given {
                if random.chance(80) {
                    values.insert(variable.name.clone(), variable.value(random));
                }
            }
            let input = group("settings", &values);
            return (json!({ "host": self.initial, "namelists": { "settings": values } }), input);
        }
        let (mut input, mut host) = (Map::new(), Map::new());
        for variable in &self.given {
            let is_optional = self.optional.contains(&variable.name);
            let is_present = !is_optional || random.chance(60);
            let value = variable.value(random);
            input.insert(variable.name.clone(), value.clone());
            if is_optional {
                input.insert(format!("has_{}", variable.name), json!(is_present));
            }
            if is_present {
                values.insert(variable.name.clone(), value);
            }
        }
        for variable in &self.host {
            host.insert(variable.name.clone(), variable.value(random));
        }
        input.extend(host.clone());
        (json!({ "args": values, "host": host }), group("values", &input))
    }

    /// Describes the entry procedure as JSON for the evaluator.
    pub fn described(&self) -> Value {
        let describe = |variable: &Variable| {
            let kind = variable.kind.declared();
            match self.defaults.get(&variable.name) {
                Some(default) => json!({ "name": variable.name, "type": kind, "default": default }),
                None => json!({ "name": variable.name, "type": kind }),
            }
        };
        let inputs: Vec<Value> = self.given.iter().chain(&self.host).map(describe).collect();
        match self.entry {
            Entry::Arguments => json!({ "arguments": inputs }),
            Entry::Namelist | Entry::Main => {
                json!({ "arguments": inputs, "namelists": [{ "variables": inputs.iter().filter(|input| input["default"] != Value::Null).collect::<Vec<_>>() }] })
            }
        }
    }
}
