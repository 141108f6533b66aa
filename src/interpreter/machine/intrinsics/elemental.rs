//! The elemental intrinsic functions.

use std::cmp::Ordering;

use camfort_syntax::intrinsics::{
    self, ArithmeticOperation, bit_function, compare_strings, real_function, round_to_kind, whole_number,
};

use super::representation::model_function;
use crate::forms::Form;
use crate::machine::algorithms::Algorithm;
use crate::machine::cells::to_integer;
use crate::machine::complex::complex_function;
use crate::machine::operators::{function_value, proportional_slope};
use crate::machine::world::Event;
use crate::machine::{Machine, Result, World};
use crate::probe::INDEX_SPREAD;
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Operand, Type, Value};

/// The functions that treat an integer as a set of bits.
const BIT_FUNCTIONS: &[&str] = &[
    "btest", "iand", "ibclr", "ibits", "ibset", "ieor", "ior", "ishft", "ishftc", "leadz", "lshift", "not", "popcnt",
    "poppar", "rshift", "shifta", "shiftl", "shiftr", "trailz",
];

impl<'p, W: World<'p>> Machine<'p, W> {
    /// Evaluates a function, given its generic name and the value of its KIND argument.
    pub(crate) fn elemental_intrinsic(
        &mut self,
        name: &str,
        arguments: &[Option<Operand>],
        kind: Option<u8>,
    ) -> Result<Operand> {
        let operands = Vec::from_iter(arguments.iter().flatten());
        // MERGE may have an undefined value in the argument that it does not choose.
        if let ("merge", &[if_true, if_false, mask]) = (name, &operands[..]) {
            return self.merge(if_true, if_false, mask);
        }
        self.elementwise(&operands, &mut |machine, values| {
            if let "max" | "min" = name {
                return values[1..]
                    .iter()
                    .try_fold(values[0].clone(), |best, value| machine.extremum(name == "max", &best, value));
            }
            if let ("mod" | "modulo", [dividend, divisor]) = (name, values) {
                machine.observe_division(dividend, divisor);
            }
            let arguments: smallvec::SmallVec<&Data, 3> = values.iter().map(|value| &value.data).collect();
            if let ("index" | "scan", [text, Value { data: Data::Text(pattern), trace }, ..]) = (name, values)
                && machine.traces.is_constant(*trace)
            {
                W::observe(machine, Event::Search(text.trace, pattern));
            }
            let data = match arguments[0] {
                Data::Text(_) => text_function(name, &arguments, kind.unwrap_or(4)),
                Data::Logical(value) => (name == "logical").then_some(Data::Logical(*value)),
                _ => machine.numeric_function(name, &arguments, kind)?,
            };
            let Some(mut data) = data else {
                return machine.not_modelled(format!("{} of these arguments", name.to_uppercase()));
            };

            let others = machine.join_all(values[1..].iter().map(|value| value.trace));
            let mut operands = [values[0].trace, others];
            if let Some(algorithm) = Algorithm::of_function(name, values[0].data.type_()) {
                data = machine.by_algorithm(algorithm, data, operands);
            }
            if matches!(name, "aint" | "anint" | "mod" | "modulo") || matches!(data, Data::Integer(..)) {
                machine.observe_truncation(values.iter());
            }
            Ok(match (name, values[0].data.type_(), data.type_().is_floating()) {
                (_, Type::Real(_) | Type::Complex(_), false) => {
                    Value { data, trace: machine.traces.discretise(operands) }
                }
                ("dim", ..) => {
                    let slope = f64::from(u8::from(!data.is_zero()));
                    machine.computed(data, operands, [slope, -slope], machine.operation_span)
                }
                // These may hide a change of an argument, as `aint(x)` and `real(z)` do.
                ("aint" | "anint" | "mod" | "modulo" | "spacing" | "fraction" | "rrspacing" | "set_exponent", ..)
                | (_, Type::Complex(_), _) => {
                    let origin = machine.traces.discretise(operands);
                    machine.computed(data, [origin, Trace::NONE], [1.0, 0.0], machine.operation_span)
                }
                _ => {
                    // `sign(a, b)` uses `b` only in a comparison with zero.
                    if let ("sign", Data::Real(sign, _)) = (name, &values[values.len() - 1].data) {
                        let tested = Number { float: sign.float.abs(), exact: -sign.exact };
                        W::observe(machine, Event::RealTest(tested, [operands[1], Trace::NONE]));
                        operands[1] = machine.comparison([&values[1], &Data::integer(0).into()], false);
                    }
                    let slopes = [proportional_slope(&data, &values[0].data), 1.0];
                    let result = machine.computed(data, operands, slopes, machine.operation_span);
                    let arguments = smallvec::SmallVec::<_, 3>::from_iter(values);
                    W::observe(machine, Event::Operation(&arguments, &result.data, result.trace));
                    result
                }
            })
        })
    }

    /// Evaluates MERGE, whose result does not depend on the value that is not chosen.
    fn merge(&mut self, if_true: &Operand, if_false: &Operand, mask: &Operand) -> Result<Operand> {
        let shaped = [mask, if_true, if_false].into_iter().find(|operand| !operand.shape().is_empty()).unwrap_or(mask);
        [mask, if_true, if_false]
            .iter()
            .try_for_each(|operand| self.require_conformance(shaped.shape(), operand.shape()))?;
        let choose = |index: usize| {
            let Value { data, trace } = mask.element(index);
            let chosen = match data {
                Data::Logical(holds) => {
                    let [chosen, other] = if holds { [if_true, if_false] } else { [if_false, if_true] };
                    self.traces.outweigh(other.element(index).trace);
                    chosen.element(index)
                }
                _ => Data::Undefined(if_true.type_()).into(),
            };
            Value { trace: self.traces.select(chosen.trace, trace), ..chosen }
        };
        let elements = (0..shaped.elements().len()).map(choose).collect();
        Ok(Operand::shaped(shaped.shape().to_vec(), elements, if_true.type_()))
    }

    /// Returns the larger or the smaller of two values. The other does not count as contributing to the result.
    pub(super) fn extremum(&mut self, is_maximum: bool, first: &Value, second: &Value) -> Result<Value> {
        let (mut one, mut other) = self.promoted(&first.data, &second.data)?;
        // The result has the length of the longer string.
        if let (Type::Character(left), Type::Character(right)) = (one.type_(), other.type_()) {
            one = self.convert(one, Type::Character(left.max(right)))?;
            other = self.convert(other, one.type_())?;
        }
        if !matches!(one, Data::Undefined(_)) && matches!(other, Data::Undefined(_)) {
            return Ok(Value { data: other, trace: second.trace });
        }
        if let (Data::Integer(left, _), Data::Integer(right, _)) = (&mut one, &mut other) {
            // MAX(1, n) is n for all but the smallest grids, whereas a limit is often the size of a tile.
            if !is_maximum {
                W::observe(self, Event::Modulus(*left, *right));
                W::observe(self, Event::Modulus(*right, *left));
            }
            let is_lower_limit = is_maximum && (left.form == Form::CONSTANT || right.form == Form::CONSTANT);
            // Other inputs may select the other operand, so the formula of the result is not exact.
            if !is_lower_limit && left.form != right.form {
                left.form = left.form.approximate();
                right.form = right.form.approximate();
            }
            let takes_second = if is_maximum { right.value > left.value } else { right.value < left.value };
            let [winner, mut loser] =
                if takes_second { [second.trace, first.trace] } else { [first.trace, second.trace] };
            if left.value != right.value {
                // The comparison shows how to change the reals behind `max(1, int(x))` so that they count.
                let lead = if takes_second {
                    right.value.saturating_sub(left.value)
                } else {
                    left.value.saturating_sub(right.value)
                } as f64;
                if self.traces.is_constant(winner) {
                    loser = self.traces.compare([loser, Trace::NONE], lead + INDEX_SPREAD.copysign(lead));
                }
                loser = self.traces.outweigh(loser);
            }
            return Ok(Value { data: if takes_second { other } else { one }, trace: self.join(winner, loser) });
        }

        self.comparison([first, second], false);
        let order = if matches!(one, Data::Undefined(_)) { Some(Ordering::Equal) } else { self.order(first, second)? };
        let takes_second = match order {
            None if W::IS_NAN_UNDEFINED => return Ok(Data::Undefined(one.type_()).into()),
            None => one.to_float().is_some_and(f64::is_nan),
            Some(order) => order == if is_maximum { Ordering::Less } else { Ordering::Greater },
        };
        let (data, winner, loser) = if takes_second { (other, second, first) } else { (one, first, second) };
        // A search for a maximum starts from `-huge(x)`. No input lets that value win, so losing tests its
        // assignment.
        let is_huge = loser.data.to_float().is_some_and(|value| [f32::MAX.into(), f64::MAX].contains(&value.abs()));
        let start = if is_huge { self.traces.constant_store(loser.trace) } else { Trace::NONE };
        Ok(Value { data, trace: self.traces.select(winner.trace, start) })
    }

    fn magnitude(&mut self, number: Number) -> Number {
        if W::is_negative(self, number) { number.negated() } else { number }
    }

    fn numeric_function(&mut self, name: &str, arguments: &[&Data], kind: Option<u8>) -> Result<Option<Data>> {
        let first = arguments[0].clone();
        let dialect = self.dialect();
        // `real(z)` keeps the kind of a complex argument, but `real(1d0)` has the default kind.
        let default_kind = if let Type::Complex(kind) = first.type_() { kind } else { dialect.real_kind() };
        let target = match name {
            "real" => Type::Real(self.real_kind(kind.unwrap_or(default_kind))?),
            "dble" => Type::Real(self.real_kind(dialect.double_kind())?),
            "int" => Type::Integer(kind.unwrap_or(4)),
            "cmplx" if arguments.len() == 1 => Type::Complex(self.real_kind(kind.unwrap_or(dialect.real_kind()))?),
            "cmplx" | "complex" | "dprod" => {
                // `cmplx(1d0, 2d0)` has the default kind. Only the extension COMPLEX follows its arguments.
                let has_double_part = arguments.iter().any(|part| part.type_() == Type::Real(8));
                let is_double = name == "dprod" || name == "complex" && has_double_part;
                let kind = self.real_kind(kind.unwrap_or(if is_double {
                    dialect.double_kind()
                } else {
                    dialect.real_kind()
                }))?;
                let (Data::Real(x, _), Data::Real(y, _)) =
                    (self.convert(first, Type::Real(kind))?, self.convert(arguments[1].clone(), Type::Real(kind))?)
                else {
                    return Ok(None);
                };
                return Ok(Some(if name == "dprod" {
                    Data::Real(x.apply(ArithmeticOperation::Multiply, y, 8), 8)
                } else {
                    Data::Complex([x, y], kind)
                }));
            }
            _ => {
                return Ok(match first {
                    Data::Integer(order, _)
                        if let ("bessel_jn" | "bessel_yn", [_, Data::Real(x, kind)]) = (name, arguments) =>
                    {
                        let arguments = [Number::from_integer(order.value, 8), *x];
                        self.mathematical_function(name, &arguments, *kind).map(|value| Data::Real(value, *kind))
                    }
                    Data::Integer(_, argument_kind) => self.integer_function(name, arguments, argument_kind),
                    Data::Real(_, argument_kind) => self.real_intrinsic(name, arguments, argument_kind, kind),
                    Data::Complex(parts, argument_kind) => complex_function(name, parts, argument_kind),
                    _ => None,
                });
            }
        };
        if matches!(target, Type::Real(1 | 2) | Type::Complex(1 | 2)) {
            Ok(None)
        } else {
            self.convert(first, target).map(Some)
        }
    }

    fn integer_function(&mut self, name: &str, arguments: &[&Data], kind: u8) -> Option<Data> {
        let integers =
            arguments.iter().map(|data| if let Data::Integer(integer, _) = data { Some(*integer) } else { None });
        let integers: Vec<Integer> = integers.collect::<Option<_>>()?;
        let values = Vec::from_iter(integers.iter().map(|integer| integer.value));
        if BIT_FUNCTIONS.contains(&name) {
            // The further arguments of the other functions are positions and counts, as in `ishft(i, 3)`.
            let fields = if matches!(name, "iand" | "ior" | "ieor") { &integers[..] } else { &integers[..1] };
            fields.iter().for_each(|&field| W::observe(self, Event::BitField(field)));
        }

        let value = match (name, &values[..]) {
            ("char" | "achar", &[code]) => return Some(Data::Text([code as u8].into())),
            ("is_iostat_end", &[status]) => return Some(Data::Logical(status == -1)),
            ("is_iostat_eor", &[status]) => return Some(Data::Logical(status == -2)),
            ("btest", &[value, position]) => {
                return Some(Data::Logical(bit_function("ibits", &[value, position, 1], kind)? == 1));
            }
            // These return a default integer for any kind of argument.
            ("popcnt" | "poppar" | "leadz" | "trailz", _) => {
                return bit_function(name, &values, kind).map(Data::integer);
            }
            ("abs" | "mod" | "modulo" | "sign" | "dim" | "iand" | "ior" | "ieor", _) => {
                intrinsics::function(name)?.evaluation?.evaluate_scalars(&values)
            }
            _ if BIT_FUNCTIONS.contains(&name) => Some(bit_function(name, &values, kind)?),
            _ => return None,
        };
        // `mod(i, 8)` and `iand(i, 7)` may give the position within a tile.
        if let ("mod" | "modulo" | "iand", &[index, size]) = (name, &integers[..]) {
            W::observe(self, Event::Modulus(index, size));
        }

        let form = match integers[0].form {
            // `abs(n)` equals `n` in this run, but not for all inputs.
            form if name == "abs" && values[0] >= 0 => form.approximate(),
            _ if integers.iter().all(|integer| integer.form == Form::CONSTANT) => Form::CONSTANT,
            _ => Form::UNKNOWN,
        };
        Some(Data::wrapped_integer(value, form, kind))
    }

    fn real_intrinsic(&mut self, name: &str, arguments: &[&Data], kind: u8, result_kind: Option<u8>) -> Option<Data> {
        use ArithmeticOperation::Subtract;
        if let Some(data) = model_function(name, arguments) {
            return Some(data);
        }
        let numbers = arguments.iter().map(|data| if let Data::Real(number, _) = data { Some(*number) } else { None });
        let numbers: smallvec::SmallVec<Number, 2> = numbers.collect::<Option<_>>()?;
        let number = match (name, &numbers[..]) {
            ("nint" | "floor" | "ceiling", &[x]) => return Some(to_integer(name, x.float, result_kind.unwrap_or(4))),
            ("aint" | "anint", &[x]) => {
                let kind = result_kind.unwrap_or(kind);
                return Some(Data::Real(Number::from_float(round_to_kind(whole_number(name, x.float)?, kind)), kind));
            }
            ("isnan", &[x]) => return Some(Data::Logical(x.float.is_nan())),
            ("abs", &[x]) => self.magnitude(x),
            ("sign", &[x, sign]) => {
                W::observe(self, Event::SignTest);
                let magnitude = self.magnitude(x);
                if W::is_negative(self, sign) { magnitude.negated() } else { magnitude }
            }
            ("dim", &[x, y]) if W::real_order(self, x, y) == Some(Ordering::Greater) => x.apply(Subtract, y, kind),
            ("dim", _) => Number::from_float(0.0),
            ("mod" | "modulo", &[x, y]) => {
                let remainder = x.float % y.float;
                // MOD has the sign of `x`, like `%`. MODULO has the sign of `y`, even for a result of zero.
                let is_adjusted = name == "modulo" && remainder != 0.0 && (remainder < 0.0) != (y.float < 0.0);
                let float = match remainder {
                    _ if is_adjusted => round_to_kind(remainder + y.float, kind),
                    0.0 if name == "modulo" => 0_f64.copysign(y.float),
                    _ => remainder,
                };
                let quotient = Number::from_float(((x.float - float) / y.float).round());
                Number { float, exact: x.exact - quotient.exact * y.exact }
            }
            _ => self.mathematical_function(name, &numbers, kind)?,
        };
        Some(Data::Real(number, kind))
    }

    /// Evaluates a function such as SQRT.
    pub(super) fn mathematical_function(&mut self, name: &str, arguments: &[Number], kind: u8) -> Option<Number> {
        let floats: smallvec::SmallVec<f64, 2> = arguments.iter().map(|argument| argument.float).collect();
        let mut float = real_function(name, &floats, kind)?;
        if let [x] = floats[..]
            && float.is_nan()
        {
            // `-x` is in the domain of SQRT and LOG, and `1/x` in that of ASIN and ACOS.
            let mut mirrored = [-x, 1.0 / x, -1.0 / x].into_iter().filter_map(|x| real_function(name, &[x], kind));
            if let Some(value) = mirrored.find(|value| !value.is_nan()) {
                let is_mirrored = W::mirrors(self, arguments[0]);
                if is_mirrored {
                    float = value;
                }
            }
        }
        Some(Number { float, exact: function_value(name, arguments) })
    }
}

/// Returns LEN_TRIM of a string.
pub(super) fn trimmed_length(text: &[u8]) -> usize {
    text.iter().rposition(|&byte| byte != b' ').map_or(0, |last| last + 1)
}

fn text_function(name: &str, arguments: &[&Data], kind: u8) -> Option<Data> {
    let integer = |value: usize| Data::computed_integer(value as i64, kind);
    Some(match (name, arguments) {
        ("len_trim", [Data::Text(text)]) => integer(trimmed_length(text)),
        ("ichar" | "iachar", [Data::Text(text)]) => integer((*text.first()?).into()),
        ("adjustl" | "adjustr", [Data::Text(text)]) => {
            let mut adjusted = text.to_vec();
            let leading_blanks = text.iter().take_while(|&&byte| byte == b' ').count();
            adjusted.rotate_left(if name == "adjustl" { leading_blanks } else { trimmed_length(text) });
            Data::Text(adjusted.into())
        }
        ("lge", [Data::Text(left), Data::Text(right)]) => Data::Logical(compare_strings(left, right).is_ge()),
        ("lgt", [Data::Text(left), Data::Text(right)]) => Data::Logical(compare_strings(left, right).is_gt()),
        ("lle", [Data::Text(left), Data::Text(right)]) => Data::Logical(compare_strings(left, right).is_le()),
        ("llt", [Data::Text(left), Data::Text(right)]) => Data::Logical(compare_strings(left, right).is_lt()),
        ("index" | "scan" | "verify", [Data::Text(text), Data::Text(pattern), back @ ..]) => {
            let matches = |&start: &usize| match name {
                "index" => text[start..].starts_with(pattern),
                _ => text.get(start).is_some_and(|byte| pattern.contains(byte) == (name == "scan")),
            };
            // The end is included, because `index(s, '', back=.true.)` is `len(s) + 1`.
            let mut starts = (0..=text.len()).filter(matches);
            let found = if matches!(back, [Data::Logical(true)]) { starts.next_back() } else { starts.next() };
            integer(found.map_or(0, |start| start + 1))
        }
        _ => return None,
    })
}
