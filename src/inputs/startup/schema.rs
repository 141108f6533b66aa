//! Expresses the conditions on namelist variables as JSON Schema.
//!
//! Each test becomes the schema of the documents for which it *certainly* has a given outcome. A test that no keyword
//! can express, such as `nx > ny`, is certain for no document, so it never causes a rejection.

use std::collections::BTreeSet;

use camfort_source::limits;
use rustc_hash::FxHashMap;
use serde_json::{Value as Schema, json};

use super::conditions::{ProgramConditions, StartupCondition, StartupConditions};
use super::values::{SymbolicValue, ValueOperation};
use crate::evaluate::{Data, apply_operator};
use crate::expression::{DataOperator, Value};

/// The maximum number of operations that are translated for one test. A schema is a tree, so it repeats each value that
/// the graph shares.
const MAX_OPERATIONS: usize = 300;

const NO_DOCUMENT: Schema = Schema::Bool(false);

impl StartupConditions {
    /// Returns the schema of the conditions on the values from some READs, which are given as `file:line`. If several
    /// programs execute these READs, a document must suit one of them.
    pub(crate) fn schema(&self, reads: &BTreeSet<String>) -> Schema {
        let mut alternatives = Vec::new();
        for program in
            self.programs.iter().filter(|program| program.reads.iter().any(|read| reads.contains(&read.location)))
        {
            let read_of = |input: u32| &program.reads[program.inputs[input as usize].read as usize];
            let mut writer = SchemaWriter::new(program);
            let mut schemas = Vec::new();
            for condition in program.conditions.iter().filter(|condition| condition.is_listed()) {
                if condition.inputs.iter().any(|&input| reads.contains(&read_of(input).location)) {
                    schemas.extend(writer.condition_schema(condition));
                }
            }
            alternatives.push(all_of(schemas));
        }
        if alternatives.is_empty() { Schema::Bool(true) } else { any_of(alternatives) }
    }
}

struct SchemaWriter<'p> {
    program: &'p ProgramConditions,
    /// The outcomes of unknown tests on the path to a READ, such as `rank == 0`, each with the groups that are read. As
    /// in the check of a file, the program is assumed to read the groups that the document has.
    assumptions: FxHashMap<(SymbolicValue, bool), Vec<&'p str>>,
    /// The number of operations of the current test that have been translated.
    operation_count: usize,
}

impl<'p> SchemaWriter<'p> {
    fn new(program: &'p ProgramConditions) -> Self {
        let mut assumptions: FxHashMap<_, Vec<&str>> = FxHashMap::default();
        for read in &program.reads {
            let mut pending = Vec::from_iter(read.path_condition.iter().map(|&test| (test, true)));
            while let Some((test, outcome)) = pending.pop() {
                match (program.graph.parts(test), outcome) {
                    (Some((ValueOperation::Not, &[operand])), _) => pending.push((operand, !outcome)),
                    (Some((ValueOperation::And, operands)), true) | (Some((ValueOperation::Or, operands)), false) => {
                        pending.extend(operands.iter().map(|&operand| (operand, outcome)));
                    }
                    _ if is_independent_of_file(program, test) => {
                        assumptions.entry((test, outcome)).or_default().push(&read.group)
                    }
                    _ => {}
                }
            }
        }
        SchemaWriter { program, assumptions, operation_count: 0 }
    }

    /// Returns the schema that rejects the violations of a condition, unless it would reject nothing.
    fn condition_schema(&mut self, condition: &StartupCondition) -> Option<Schema> {
        let mut parts =
            Vec::from_iter(condition.tests.iter().chain(&condition.guards).map(|&test| self.test(test, true)));
        let likely_outcomes = condition.likely_guards.iter().map(|&test| (test, true));
        for (test, outcome) in
            likely_outcomes.chain([(condition.doubt_condition, false), (condition.ended_condition, false)])
        {
            parts.push(self.test(test, outcome));
        }
        let violation = all_of(parts);
        if violation == NO_DOCUMENT {
            return None;
        }
        let text = condition.text.as_ref().unwrap_or(&condition.message);
        Some(json!({ "description": format!("{text} ({})", condition.location), "not": violation }))
    }

    /// Returns the documents for which a test certainly has an outcome.
    fn test(&mut self, test: SymbolicValue, outcome: bool) -> Schema {
        self.operation_count = 0;
        self.outcome(test, outcome)
    }

    fn outcome(&mut self, test: SymbolicValue, outcome: bool) -> Schema {
        self.comparison(test, DataOperator::Equivalent, &Value::Logical(outcome))
    }

    /// Returns the documents for which `value operator constant` is certainly true.
    fn comparison(&mut self, value: SymbolicValue, operator: DataOperator, constant: &Value) -> Schema {
        self.operation_count += 1;
        if limits::exceeds!(self.operation_count, MAX_OPERATIONS) {
            return NO_DOCUMENT;
        }
        let graph = &self.program.graph;
        if let Some(Data::Scalar(Some(known))) = graph.constant(value) {
            return Schema::Bool(apply_operator(operator, known, constant) == Some(Value::Logical(true)));
        }
        let outcome = if let Value::Logical(truth) = *constant {
            Some(truth == (operator == DataOperator::Equivalent))
        } else {
            None
        };
        if let Some(groups) = outcome.and_then(|outcome| self.assumptions.get(&(value, outcome))) {
            return any_of(groups.iter().map(|group| json!({ "required": [group] })));
        }

        let Some((operation, operands)) = graph.parts(value) else { return NO_DOCUMENT };
        match (operation, operands, outcome) {
            (ValueOperation::Input(input), &[default], _) => self.input_comparison(input, default, operator, constant),
            (ValueOperation::Choice, &[test, if_true, if_false], _) => {
                let [if_true, if_false] = [if_true, if_false].map(|value| self.comparison(value, operator, constant));
                if if_true == if_false {
                    return if_true;
                }
                any_of([all_of([self.outcome(test, true), if_true]), all_of([self.outcome(test, false), if_false])])
            }
            (ValueOperation::Function(name), &[string], _) if graph.function_name(name) == "trim" => {
                self.comparison(string, operator, constant)
            }
            // A group that the document lacks may be in another file.
            (ValueOperation::GroupFound(read), _, Some(true)) => {
                json!({ "required": [self.program.reads[read as usize].group] })
            }
            (ValueOperation::Not, &[operand], Some(outcome)) => self.outcome(operand, !outcome),
            (ValueOperation::And | ValueOperation::Or, _, Some(outcome)) => {
                let parts = operands.iter().map(|&operand| self.outcome(operand, outcome));
                if outcome == (operation == ValueOperation::And) { all_of(parts) } else { any_of(parts) }
            }
            (ValueOperation::Binary(relation), &[left, right], Some(outcome)) => {
                let relation = if outcome { Some(relation) } else { relation.opposite() };
                match (relation, graph.constant(right)) {
                    (Some(relation), Some(Data::Scalar(Some(bound)))) => self.comparison(left, relation, bound),
                    _ => NO_DOCUMENT,
                }
            }
            _ => NO_DOCUMENT,
        }
    }

    /// Like `comparison`, for a namelist variable that has the value `default` unless the document sets it.
    fn input_comparison(
        &mut self,
        input: u32,
        default: SymbolicValue,
        operator: DataOperator,
        constant: &Value,
    ) -> Schema {
        let ProgramConditions { inputs, reads, .. } = self.program;
        let variable = &inputs[input as usize];
        let read = &reads[variable.read as usize];
        // If the group is read from several files, another file may set the variable too.
        if variable.is_array || reads.iter().any(|other| other.group == read.group && other.file != read.file) {
            return NO_DOCUMENT;
        }
        let path = || [read.group.as_str()].into_iter().chain(variable.name.split('%')).rev();
        let is_set_to =
            |schema| path().fold(schema, |inner, name| json!({ "required": [name], "properties": { name: inner } }));
        let is_omitted = json!({ "required": [read.group], "not": is_set_to(Schema::Bool(true)) });
        let by_default = all_of([is_omitted, self.comparison(default, operator, constant)]);
        any_of([value_schema(operator, constant).map_or(NO_DOCUMENT, is_set_to), by_default])
    }
}

fn is_independent_of_file(program: &ProgramConditions, value: SymbolicValue) -> bool {
    let mut nodes = program.graph.dependencies(&[value]).into_iter().filter_map(|node| program.graph.parts(node));
    !nodes.any(|(operation, _)| matches!(operation, ValueOperation::Input(_) | ValueOperation::GroupFound(_)))
}

/// Returns the schema of the values `x` for which `x operator constant` is true.
fn value_schema(operator: DataOperator, constant: &Value) -> Option<Schema> {
    match *constant {
        Value::Integer(number) => relation_schema(operator, i64::try_from(number).ok()?.into()),
        Value::Logical(truth) => relation_schema(operator, truth.into()),
        Value::Real(number, kind) if number.is_finite() => {
            // The input `0.1` equals the constant `0.1` only in a single-precision variable, so both must agree.
            let decimal = if kind == 4 { (number as f32).to_string().parse().ok()? } else { number };
            Some(all_of([relation_schema(operator, number.into())?, relation_schema(operator, decimal.into())?]))
        }
        Value::Character(ref text)
            if text.is_ascii() && matches!(operator, DataOperator::Equal | DataOperator::NotEqual) =>
        {
            // Trailing blanks do not count.
            let is_equal =
                json!({ "pattern": format!("^{} *$", String::from_iter(text.iter().copied().map(pattern_for))) });
            Some(if operator == DataOperator::Equal { is_equal } else { not(is_equal) })
        }
        Value::Real(..) | Value::Character(_) | Value::Complex(..) => None,
    }
}

fn pattern_for(character: u8) -> String {
    if character.is_ascii_alphanumeric() { char::from(character).to_string() } else { format!("\\x{character:02x}") }
}

fn relation_schema(operator: DataOperator, constant: Schema) -> Option<Schema> {
    Some(match operator {
        DataOperator::Equal | DataOperator::Equivalent => json!({ "const": constant }),
        DataOperator::NotEqual | DataOperator::NotEquivalent => json!({ "not": { "const": constant } }),
        DataOperator::Less => json!({ "exclusiveMaximum": constant }),
        DataOperator::LessEqual => json!({ "maximum": constant }),
        DataOperator::Greater => json!({ "exclusiveMinimum": constant }),
        DataOperator::GreaterEqual => json!({ "minimum": constant }),
        _ => return None,
    })
}

fn not(schema: Schema) -> Schema {
    if let Schema::Bool(accepts) = schema { Schema::Bool(!accepts) } else { json!({ "not": schema }) }
}

fn all_of(schemas: impl IntoIterator<Item = Schema>) -> Schema {
    combined("allOf", true, schemas)
}

fn any_of(schemas: impl IntoIterator<Item = Schema>) -> Schema {
    combined("anyOf", false, schemas)
}

/// Combines schemas under a keyword, for which the Boolean schema `neutral` has no effect.
fn combined(keyword: &str, neutral: bool, schemas: impl IntoIterator<Item = Schema>) -> Schema {
    let mut parts = Vec::new();
    for schema in schemas {
        if schema == Schema::Bool(!neutral) {
            return schema;
        }
        if schema != Schema::Bool(neutral) && !parts.contains(&schema) {
            parts.push(schema);
        }
    }
    if parts.len() > 1 { json!({ keyword: parts }) } else { parts.pop().unwrap_or(Schema::Bool(neutral)) }
}
