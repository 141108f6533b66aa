//! Evaluates the JSON form of a requirement's condition for concrete values.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use serde_json::Value;

/// The truth of a condition, which is unknown if it depends on a missing value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Truth {
    True,
    False,
    Unknown,
}

/// The values of a procedure's variables.
pub struct Environment {
    values: BTreeMap<String, Datum>,
    /// The names of the real variables.
    reals: Vec<String>,
}

/// A value. Array elements are in Fortran's order.
#[derive(Clone, PartialEq, Debug)]
enum Datum {
    Number(f64),
    Logical(bool),
    Text(String),
    Array(Vec<usize>, Vec<Datum>),
}

impl Environment {
    /// Builds the environment for one valuation of an entry procedure, including namelist defaults.
    pub fn new(procedure: &Value, valuation: &Value) -> Self {
        let mut values = BTreeMap::new();
        let real_arguments: Vec<&str> = procedure["arguments"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|argument| argument["type"] == "real")
            .filter_map(|argument| argument["name"].as_str())
            .collect();
        // cases.json does not give the types of module and namelist variables.
        let real_names = real_arguments.iter().chain(&["dt", "dx", "u", "nu"]).map(|name| (*name).to_owned()).collect();
        for group in procedure["namelists"].as_array().into_iter().flatten() {
            for variable in group["variables"].as_array().unwrap() {
                let default = datum(&variable["default"], true);
                let value = match variable["size"].as_u64() {
                    Some(size) => Datum::Array(vec![size as usize], vec![default; size as usize]),
                    None => default,
                };
                values.insert(variable["name"].as_str().unwrap().to_owned(), value);
            }
        }
        let section = |key: &str| valuation[key].as_object().cloned().unwrap_or_default();
        for (name, value) in section("args").into_iter().chain(section("host")) {
            let is_single = real_arguments.contains(&name.as_str());
            add(&mut values, &name, &value, is_single);
        }
        for (name, value) in
            section("namelists").values().flat_map(|group| group.as_object().cloned().unwrap_or_default())
        {
            let value = datum(&value, true);
            let value = match (values.get(&name), value) {
                // If there are fewer values than elements, the remaining elements are unchanged.
                (Some(Datum::Array(extents, old)), Datum::Array(_, mut new)) => {
                    new.extend(old.iter().skip(new.len()).cloned());
                    Datum::Array(extents.clone(), new)
                }
                (_, value) => value,
            };
            values.insert(name, value);
        }
        Environment { values, reals: real_names }
    }
}

fn add(values: &mut BTreeMap<String, Datum>, name: &str, value: &Value, is_single: bool) {
    if let Value::Object(components) = value {
        for (component, value) in components {
            add(values, &format!("{name}%{component}"), value, true);
        }
    } else {
        values.insert(name.to_owned(), datum(value, is_single));
    }
}

fn datum(value: &Value, is_single: bool) -> Datum {
    match value {
        Value::Bool(value) => Datum::Logical(*value),
        Value::String(text) => Datum::Text(text.clone()),
        Value::Number(number) => {
            let number = number.as_f64().unwrap();
            Datum::Number(if is_single && number.fract() != 0.0 { f64::from(number as f32) } else { number })
        }
        Value::Array(rows) => {
            let rows: Vec<Datum> = rows.iter().map(|row| datum(row, is_single)).collect();
            match rows.first() {
                Some(Datum::Array(extents, _)) => {
                    let column_count = extents[0];
                    let element = |row: &Datum, column: usize| match row {
                        Datum::Array(_, elements) => elements[column].clone(),
                        _ => panic!("rows of an array are arrays"),
                    };
                    let elements =
                        (0..column_count).flat_map(|column| rows.iter().map(move |row| element(row, column))).collect();
                    Datum::Array(vec![rows.len(), column_count], elements)
                }
                _ => Datum::Array(vec![rows.len()], rows),
            }
        }
        Value::Object(_) | Value::Null => panic!("{value}"),
    }
}

/// Evaluates a condition.
pub fn holds(condition: &Value, environment: &Environment) -> Truth {
    match evaluate(condition, environment, &mut Vec::new()) {
        Some(Datum::Logical(true)) => Truth::True,
        Some(Datum::Logical(false)) => Truth::False,
        _ => Truth::Unknown,
    }
}

type Counters = Vec<(String, i64)>;

fn evaluate(node: &Value, environment: &Environment, counters: &mut Counters) -> Option<Datum> {
    let mut value_of = |child: &Value| evaluate(child, environment, counters);
    let children = |name: &str| node[name].as_array().cloned().unwrap_or_default();
    match node["kind"].as_str().unwrap() {
        "constant" => Some(datum(&node["value"], false)),
        "variable" => environment.values.get(node["text"].as_str().unwrap()).cloned(),
        "counter" => {
            let name = node["name"].as_str().unwrap();
            counters
                .iter()
                .rev()
                .find(|(counter_name, _)| counter_name == name)
                .map(|(_, value)| Datum::Number(*value as f64))
        }
        "array" => {
            let elements: Vec<Datum> = children("parts").iter().map(value_of).collect::<Option<_>>()?;
            Some(Datum::Array(vec![elements.len()], elements))
        }
        "element" => {
            let array = value_of(&node["of"])?;
            let subscripts = children("subscripts");
            element(&array, &subscripts, environment, counters)
        }
        "substring" => {
            let text = text(&value_of(&node["of"])?).to_owned();
            let (first, last) =
                (bound(&node["first"], 1, &mut value_of)?, bound(&node["last"], text.len(), &mut value_of)?);
            // Strings are stored without trailing blanks.
            let character = |position| text.as_bytes().get(position as usize - 1).map_or(' ', |byte| char::from(*byte));
            Some(Datum::Text((first.max(1)..=last).map(character).collect()))
        }
        "call" => call(node, environment, counters),
        "operation" => {
            let operands: Vec<Datum> = children("operands").iter().map(value_of).collect::<Option<_>>()?;
            let operator = node["operator"].as_str().unwrap();
            let is_quotient =
                operator == "/" && children("operands").iter().all(|operand| is_integer(operand, environment));
            match operands.as_slice() {
                [left, right] if operator == "//" => Some(Datum::Text(format!("{}{}", text(left), text(right)))),
                [operand] => each(operand, operand, &|element, _| Datum::Number(-number(element))),
                [left, right] => each(left, right, &|left, right| {
                    let (left, right) = (number(left), number(right));
                    Datum::Number(match operator {
                        "+" => left + right,
                        "-" => left - right,
                        "*" => left * right,
                        "/" if is_quotient => (left / right).trunc(),
                        "/" => left / right,
                        "**" => left.powf(right),
                        _ => panic!("{operator}"),
                    })
                }),
                _ => panic!("{node}"),
            }
        }
        "comparison" => {
            let (left, right) = (value_of(&node["left"])?, value_of(&node["right"])?);
            let relation = node["relation"].as_str().unwrap();
            let is_negated = node["isNegated"] == true;
            each(&left, &right, &|left, right| Datum::Logical(compare(relation, left, right) != is_negated))
        }
        "not" => {
            let operand = value_of(&node["of"])?;
            each(&operand, &operand, &|element, _| Datum::Logical(!truth(element)))
        }
        "all" | "any" => {
            let deciding_value = node["kind"] == "any";
            let mut is_known = true;
            let mut result: Option<Datum> = None;
            for operand in children("parts") {
                match value_of(&operand) {
                    Some(Datum::Logical(value)) if value == deciding_value => {
                        return Some(Datum::Logical(deciding_value));
                    }
                    Some(Datum::Logical(_)) => {}
                    Some(array) => {
                        let combine = |left: &Datum, right: &Datum| {
                            let (left, right) = (truth(left), truth(right));
                            Datum::Logical(if deciding_value { left || right } else { left && right })
                        };
                        result = Some(match result {
                            Some(partial_result) => each(&partial_result, &array, &combine)?,
                            None => array,
                        });
                    }
                    None => is_known = false,
                }
            }
            is_known.then(|| result.unwrap_or(Datum::Logical(!deciding_value)))
        }
        "equivalent" => {
            let (left, right) = (value_of(&node["left"])?, value_of(&node["right"])?);
            Some(Datum::Logical(truth(&left) == truth(&right)))
        }
        "forAll" => {
            let bound = |datum: Option<Datum>| datum.map(|datum| number(&datum) as i64);
            let (first, last) = (bound(value_of(&node["first"]))?, bound(value_of(&node["last"]))?);
            let step = bound(value_of(&node["step"]))?;
            let mut counter = first;
            while if step > 0 { counter <= last } else { counter >= last } {
                counters.push((node["counter"].as_str().unwrap().to_owned(), counter));
                let body_value = evaluate(&node["body"], environment, counters);
                counters.pop();
                if !truth(&body_value?) {
                    return Some(Datum::Logical(false));
                }
                counter += step;
            }
            Some(Datum::Logical(true))
        }
        _ => None,
    }
}

/// Returns whether an expression is known to be an integer.
fn is_integer(node: &Value, environment: &Environment) -> bool {
    let are_all_integers = |key: &str| node[key].as_array().unwrap().iter().all(|child| is_integer(child, environment));
    match node["kind"].as_str().unwrap() {
        "constant" => node["value"].is_i64(),
        "operation" => are_all_integers("operands"),
        "element" => is_integer(&node["of"], environment),
        "call" => match node["name"].as_str().unwrap() {
            "real" | "dble" => false,
            "abs" | "min" | "max" | "mod" | "minval" | "maxval" => are_all_integers("arguments"),
            _ => true,
        },
        _ => node["text"].as_str().is_none_or(|name| !environment.reals.iter().any(|real_name| real_name == name)),
    }
}

fn number(datum: &Datum) -> f64 {
    match datum {
        Datum::Number(value) => *value,
        unexpected => panic!("{unexpected:?} is no number"),
    }
}

fn text(datum: &Datum) -> &str {
    match datum {
        Datum::Text(value) => value,
        unexpected => panic!("{unexpected:?} is no text"),
    }
}

fn truth(datum: &Datum) -> bool {
    match datum {
        Datum::Logical(value) => *value,
        unexpected => panic!("{unexpected:?} is no truth value"),
    }
}

/// Applies an operation element by element.
fn each(left: &Datum, right: &Datum, apply: &dyn Fn(&Datum, &Datum) -> Datum) -> Option<Datum> {
    Some(match (left, right) {
        (Datum::Array(extents, left_elements), Datum::Array(_, right_elements)) => Datum::Array(
            extents.clone(),
            left_elements.iter().zip(right_elements).map(|(left, right)| apply(left, right)).collect(),
        ),
        (Datum::Array(extents, left_elements), right) => {
            Datum::Array(extents.clone(), left_elements.iter().map(|left| apply(left, right)).collect())
        }
        (left, Datum::Array(extents, right_elements)) => {
            Datum::Array(extents.clone(), right_elements.iter().map(|right| apply(left, right)).collect())
        }
        (left, right) => apply(left, right),
    })
}

fn compare(relation: &str, left: &Datum, right: &Datum) -> bool {
    let ordering = match (left, right) {
        (Datum::Text(left), Datum::Text(right)) => Some(left.trim_end().cmp(right.trim_end())),
        (left, right) => number(left).partial_cmp(&number(right)),
    };
    match relation {
        "==" => ordering == Some(Ordering::Equal),
        "/=" => ordering != Some(Ordering::Equal),
        "<" => ordering == Some(Ordering::Less),
        "<=" => matches!(ordering, Some(Ordering::Less | Ordering::Equal)),
        ">" => ordering == Some(Ordering::Greater),
        ">=" => matches!(ordering, Some(Ordering::Greater | Ordering::Equal)),
        _ => panic!("{relation}"),
    }
}

/// Evaluates an optional bound.
fn bound(node: &Value, default: usize, value_of: &mut dyn FnMut(&Value) -> Option<Datum>) -> Option<i64> {
    if node.is_null() { Some(default as i64) } else { value_of(node).map(|datum| number(&datum) as i64) }
}

/// Returns an element or a section. Subscripts start at 1.
fn element(array: &Datum, subscripts: &[Value], environment: &Environment, counters: &mut Counters) -> Option<Datum> {
    let Datum::Array(extents, elements) = array else { panic!("{array:?} is no array") };
    let mut ranges: Vec<(Vec<usize>, bool)> = Vec::new();
    for (subscript, extent) in subscripts.iter().zip(extents) {
        let mut value_of = |node: &Value| evaluate(node, environment, counters);
        if subscript["kind"] == "index" {
            ranges.push((vec![bound(&subscript["index"], 0, &mut value_of)? as usize], false));
        } else {
            let first = bound(&subscript["first"], 1, &mut value_of)?;
            let last = bound(&subscript["last"], *extent, &mut value_of)?;
            let step = bound(&subscript["step"], 1, &mut value_of)?;
            assert!(step > 0, "{subscript}");
            ranges.push(((first..=last).step_by(step as usize).map(|index| index as usize).collect(), true));
        }
    }
    let shape: Vec<usize> = ranges.iter().filter(|(_, is_range)| *is_range).map(|(range, _)| range.len()).collect();
    let mut selected_elements = Vec::new();
    let columns = ranges.get(1).map_or(vec![1], |(range, _)| range.clone());
    for column in columns {
        for row in &ranges[0].0 {
            selected_elements.push(elements.get((column - 1) * extents[0] + row - 1)?.clone());
        }
    }
    if shape.is_empty() { selected_elements.pop() } else { Some(Datum::Array(shape, selected_elements)) }
}

fn call(node: &Value, environment: &Environment, counters: &mut Counters) -> Option<Datum> {
    let name = node["name"].as_str().unwrap();
    let arguments = node["arguments"].as_array().unwrap();
    if name == "present" {
        return Some(Datum::Logical(evaluate(&arguments[0], environment, counters).is_some()));
    }
    if name == "merge" {
        let is_first = truth(&evaluate(&arguments[2], environment, counters)?);
        return evaluate(&arguments[usize::from(!is_first)], environment, counters);
    }
    let values: Vec<Datum> =
        arguments.iter().map(|argument| evaluate(argument, environment, counters)).collect::<Option<_>>()?;
    let numbers = || values.iter().map(number);
    let elements = || match &values[0] {
        Datum::Array(_, elements) => elements.clone(),
        scalar => vec![scalar.clone()],
    };
    Some(match name {
        "abs" => each(&values[0], &values[0], &|element, _| Datum::Number(number(element).abs()))?,
        "min" => Datum::Number(numbers().fold(f64::INFINITY, f64::min)),
        "max" => Datum::Number(numbers().fold(f64::NEG_INFINITY, f64::max)),
        "mod" => Datum::Number(number(&values[0]) % number(&values[1])),
        "real" => Datum::Number(number(&values[0])),
        "int" => Datum::Number(number(&values[0]).trunc()),
        "len_trim" => Datum::Number(text(&values[0]).trim_end().len() as f64),
        "trim" => Datum::Text(text(&values[0]).trim_end().to_owned()),
        "index" => Datum::Number(text(&values[0]).find(text(&values[1])).map_or(0.0, |offset| offset as f64 + 1.0)),
        "sum" => Datum::Number(elements().iter().map(number).sum()),
        "count" => Datum::Number(elements().iter().filter(|element| truth(element)).count() as f64),
        "minval" => Datum::Number(elements().iter().map(number).fold(f64::INFINITY, f64::min)),
        "maxval" => Datum::Number(elements().iter().map(number).fold(f64::NEG_INFINITY, f64::max)),
        "all" => Datum::Logical(elements().iter().all(truth)),
        "any" => Datum::Logical(elements().iter().any(truth)),
        "size" => {
            let Datum::Array(extents, _) = &values[0] else { panic!("{node}") };
            let size = match values.get(1) {
                Some(dimension) => extents[number(dimension) as usize - 1],
                None => extents.iter().product(),
            };
            Datum::Number(size as f64)
        }
        _ => panic!("{name} is not known here"),
    })
}
