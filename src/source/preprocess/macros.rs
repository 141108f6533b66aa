//! Macro definitions and the macro table.

use std::path::Path;
use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::identifier::{is_word_byte, split_word};
use crate::c_comments;
use crate::classes::{first_nonblank, trim_end};
use crate::other_setting;

/// The rules by which macros are expanded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Dialect {
    /// The rules of gfortran. Arguments are substituted as written, even inside character constants.
    Traditional,
    /// The rules of standard C, with `#`, `##` and variadic macros. Arguments are expanded before they are substituted.
    /// The name of a macro inside its own expansion is never expanded.
    Standard,
}

/// A part of a macro's body.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum BodyPiece {
    /// Literal text.
    Text(Vec<u8>),
    /// The argument at this index.
    Argument(usize),
    /// The argument at this index, unexpanded because it is pasted to a neighbouring token.
    Verbatim(usize),
    /// The argument at this index, converted to a character constant.
    Quoted(usize),
    /// The argument at `index`, inside a character constant of the body. Each `"` in it is written as `double_quote`.
    InConstant { index: usize, double_quote: &'static [u8] },
}

#[derive(Debug)]
pub(super) struct Macro {
    pub name: Vec<u8>,
    /// Number of parameters; `None` for an object-like macro.
    pub parameter_count: Option<usize>,
    /// Whether the last parameter takes all further arguments.
    pub variadic: bool,
    /// The dialect that the definition needs.
    pub dialect: Dialect,
    pub body: Vec<BodyPiece>,
}

impl Macro {
    pub(super) fn object_like(name: &[u8], body: &[u8]) -> Macro {
        Macro::new(name, None, false, body)
    }

    /// Parses the text after `#define`, with another value for the digits that start its first number, if it has one.
    pub(super) fn with_other_number(text: &[u8]) -> Option<Macro> {
        let start =
            text.array_windows().position(|&[before, byte]| !is_word_byte(before) && byte.is_ascii_digit())? + 1;
        let end = start + text[start..].iter().take_while(|byte| byte.is_ascii_digit()).count();
        let number = other_setting(str::from_utf8(&text[start..end]).ok()?.parse().ok()?);
        Macro::parse(&[&text[..start], number.to_string().as_bytes(), &text[end..]].concat()).ok()
    }

    fn new(name: &[u8], parameters: Option<&[&[u8]]>, variadic: bool, body: &[u8]) -> Macro {
        let names = parameters.unwrap_or_default();
        let tokens = body_tokens(trim(body));
        let is_operator = |token: &&[u8]| *token == b"##" || quoted_parameter(token, names).is_some();
        let calls_itself = !names.contains(&name) && tokens.windows(2).any(|pair| pair == [name, b"("]);
        let is_standard = variadic || calls_itself || tokens.iter().any(is_operator);
        let dialect = if is_standard { Dialect::Standard } else { Dialect::Traditional };
        let body = parse_body(&tokens, names, dialect);
        Macro { name: name.to_vec(), parameter_count: parameters.map(<[_]>::len), variadic, dialect, body }
    }

    /// Parses the name, parameters and body after `#define`.
    pub(super) fn parse(text: &[u8]) -> Result<Macro, &'static str> {
        let length = text.iter().take_while(|&&byte| is_word_byte(byte)).count();
        let (name, rest) = text.split_at(length);
        if name.first().is_none_or(u8::is_ascii_digit) {
            return Err("#define without a name");
        }
        let Some(parameter_text) = rest.strip_prefix(b"(") else {
            return Ok(Macro::object_like(name, rest));
        };
        let list_end = memchr::memchr(b')', parameter_text).ok_or("#define has an unclosed parameter list")?;
        let (list, _) = c_comments::remove_from_directive(&parameter_text[..list_end], false);
        let mut names: Vec<&[u8]> = list.split(|&byte| byte == b',').map(trim).collect();
        if names == [b""] {
            names.clear();
        }
        let mut is_variadic = false;
        if let Some(last) = names.last_mut()
            && let Some(prefix) = last.strip_suffix(b"...")
        {
            is_variadic = true;
            *last = if prefix.is_empty() { b"__VA_ARGS__" } else { trim(prefix) };
        }
        if !names.iter().all(|name| !name.is_empty() && name.iter().all(|&byte| is_word_byte(byte))) {
            return Err("#define has parameters that are not names");
        }
        Ok(Macro::new(name, Some(&names), is_variadic, &parameter_text[list_end + 1..]))
    }
}

pub(super) fn trim(text: &[u8]) -> &[u8] {
    let text = trim_end(text);
    &text[first_nonblank(text).unwrap_or(text.len())..]
}

/// Splits a macro's body into names, character constants, `##`, `#name` and single bytes. An empty comment separates
/// two tokens and is dropped.
fn body_tokens(mut text: &[u8]) -> Vec<&[u8]> {
    let mut tokens = Vec::new();
    while let Some(&first) = text.first() {
        if let Some(rest) = text.strip_prefix(c_comments::EMPTY) {
            text = rest;
            continue;
        }
        let length = match first {
            b'\'' | b'"' => memchr::memchr(first, &text[1..]).map_or(text.len(), |length| length + 2),
            b'#' if text.starts_with(b"##") => 2,
            b'#' => match split_word(&text[1..]) {
                ([], _) => 1,
                (_, rest) => text.len() - rest.len(),
            },
            _ => name_or_byte_length(text),
        };
        let (token, rest) = text.split_at(length);
        tokens.push(token);
        text = rest;
    }
    tokens
}

/// Returns the length of the name at the start of a text, or 1 if it does not start with a name.
fn name_or_byte_length(text: &[u8]) -> usize {
    if text.first().is_some_and(u8::is_ascii_digit) {
        return 1;
    }
    text.iter().take_while(|&&byte| is_word_byte(byte)).count().max(1)
}

fn parameter_index(name: &[u8], parameters: &[&[u8]]) -> Option<usize> {
    parameters.iter().position(|parameter| *parameter == name)
}

/// Returns the index of the parameter in a token of the form `#name`.
fn quoted_parameter(token: &[u8], parameters: &[&[u8]]) -> Option<usize> {
    parameter_index(trim(token.strip_prefix(b"#")?), parameters)
}

/// Splits a macro's body at its parameters, and applies its pasting operators.
fn parse_body(tokens: &[&[u8]], parameters: &[&[u8]], dialect: Dialect) -> Vec<BodyPiece> {
    let mut pieces = Vec::new();
    let operand_count = tokens.split(|token| *token == b"##").count();
    for (number, mut operand) in tokens.split(|token| *token == b"##").enumerate() {
        while let [b" " | b"\t", rest @ ..] | [rest @ .., b" " | b"\t"] = operand {
            operand = rest;
        }
        for (position, &token) in operand.iter().enumerate() {
            let is_pasted = position == 0 && number > 0 || position + 1 == operand.len() && number + 1 < operand_count;
            if let Some(index) = parameter_index(token, parameters) {
                pieces.push(if is_pasted { BodyPiece::Verbatim(index) } else { BodyPiece::Argument(index) });
            } else if let Some(index) = quoted_parameter(token, parameters) {
                pieces.push(BodyPiece::Quoted(index));
            } else if dialect == Dialect::Traditional && matches!(token[0], b'\'' | b'"') {
                push_constant(&mut pieces, token, parameters);
            } else {
                push_text(&mut pieces, token);
            }
        }
    }
    pieces
}

/// Appends a character constant, split at the parameters in it.
fn push_constant(pieces: &mut Vec<BodyPiece>, constant: &[u8], parameters: &[&[u8]]) {
    let mut is_in_double_quotes = false;
    let mut text = constant;
    while !text.is_empty() {
        let (token, rest) = text.split_at(name_or_byte_length(text));
        text = rest;
        is_in_double_quotes ^= token == b"\"";
        let Some(index) = parameter_index(token, parameters) else {
            push_text(pieces, token);
            continue;
        };
        // Between double quotes gfortran writes `\"`. That is not Fortran if `"` is the delimiter of the constant.
        let double_quote: &[u8] = match constant[0] {
            b'"' => b"\"\"",
            _ if is_in_double_quotes => b"\\\"",
            _ => b"\"",
        };
        pieces.push(BodyPiece::InConstant { index, double_quote });
    }
}

fn push_text(pieces: &mut Vec<BodyPiece>, text: &[u8]) {
    match pieces.last_mut() {
        Some(BodyPiece::Text(last)) => last.extend_from_slice(text),
        _ => pieces.push(BodyPiece::Text(text.to_vec())),
    }
}

/// The macros that are defined.
pub(crate) struct MacroTable {
    macros: FxHashMap<Vec<u8>, Rc<Macro>>,
    /// The macros that have a value in `#if` conditions only, and are not expanded in Fortran text.
    examples: FxHashMap<Vec<u8>, i64>,
    /// For each byte, whether a macro name starts with it. Together with the set of name lengths, this filter avoids
    /// most lookups.
    first_bytes: [bool; 256],
    distinct_first_bytes: Vec<u8>,
    name_lengths: u64,
    line: u32,
    file: Vec<u8>,
    /// The size of the source that has been opened so far, with each inclusion.
    pub(crate) source_bytes: usize,
    /// The number of bytes that all expansions so far have read and produced.
    pub(super) spent_bytes: usize,
}

impl Default for MacroTable {
    fn default() -> Self {
        MacroTable {
            macros: FxHashMap::default(),
            examples: FxHashMap::default(),
            first_bytes: [false; 256],
            distinct_first_bytes: Vec::new(),
            name_lengths: 0,
            line: 0,
            file: Vec::new(),
            source_bytes: 0,
            spent_bytes: 0,
        }
    }
}

impl MacroTable {
    /// Adds a macro, replacing any earlier macro of the same name.
    pub(super) fn define(&mut self, definition: Macro) {
        if !definition.name.is_empty() {
            self.add_to_filter(&definition.name);
            self.macros.insert(definition.name.clone(), Rc::new(definition));
        }
    }

    /// Defines a macro that has a value in `#if` conditions but is not expanded in Fortran text.
    pub(super) fn define_example(&mut self, name: &[u8], value: i64) {
        self.macros.remove(name);
        self.examples.insert(name.to_vec(), value);
    }

    /// Returns the value of a macro that [`MacroTable::define_example`] defined.
    pub(super) fn example(&self, name: &[u8]) -> Option<i64> {
        self.examples.get(name).copied()
    }

    pub(super) fn undefine(&mut self, name: &[u8]) {
        self.examples.remove(name);
        self.macros.remove(name);
    }

    pub(super) fn is_defined(&self, name: &[u8]) -> bool {
        self.macros.contains_key(name) || self.examples.contains_key(name) || name == b"__LINE__" || name == b"__FILE__"
    }

    /// Enables `__LINE__` and `__FILE__`.
    pub(super) fn enable_location_macros(&mut self) {
        self.add_to_filter(b"__LINE__");
    }

    /// Sets the value of `__LINE__`.
    pub(super) fn set_line(&mut self, line: u32) {
        self.line = line;
    }

    /// Sets the value of `__FILE__`.
    pub(crate) fn set_file(&mut self, path: &Path) {
        self.file = path.to_string_lossy().replace('"', "\"\"").into_bytes();
    }

    pub(super) fn get(&self, name: &[u8]) -> Option<Rc<Macro>> {
        if !self.may_be_macro(name) {
            return None;
        }
        // An explicit definition takes precedence, so that an edited text can be compared regardless of its line
        // numbers.
        if let Some(definition) = self.macros.get(name) {
            return Some(definition.clone());
        }
        match name {
            b"__LINE__" => Some(Rc::new(Macro::object_like(name, self.line.to_string().as_bytes()))),
            b"__FILE__" => Some(Rc::new(Macro::object_like(name, &[b"\"", &self.file[..], b"\""].concat()))),
            _ => None,
        }
    }

    fn may_be_macro(&self, name: &[u8]) -> bool {
        name.first().is_some_and(|&first| self.first_bytes[first as usize]) && self.name_lengths & length_bit(name) != 0
    }

    /// Returns whether any name in the text, quoted or not, is a macro.
    pub(super) fn is_used_in(&self, text: &[u8]) -> bool {
        let is_macro_at = |position: usize| {
            begins_name(text, position) && {
                let length = text[position..].iter().take_while(|&&byte| is_word_byte(byte)).count();
                let name = &text[position..position + length];
                self.may_be_macro(name) && self.is_defined(name)
            }
        };
        match self.distinct_first_bytes[..] {
            [] => false,
            [first] => memchr::memchr_iter(first, text).any(is_macro_at),
            [first, second] => memchr::memchr2_iter(first, second, text).any(is_macro_at),
            [first, second, third] => memchr::memchr3_iter(first, second, third, text).any(is_macro_at),
            _ => (0..text.len()).any(|position| self.first_bytes[text[position] as usize] && is_macro_at(position)),
        }
    }

    /// Adds the first byte and the length of a macro's name to the lookup filter.
    fn add_to_filter(&mut self, name: &[u8]) {
        self.name_lengths |= length_bit(name);
        if let Some(&first) = name.first()
            && !std::mem::replace(&mut self.first_bytes[first as usize], true)
        {
            self.distinct_first_bytes.push(first);
        }
    }
}

/// Returns whether a name can begin at an index. Digits may precede it, unless they are part of another name.
fn begins_name(text: &[u8], position: usize) -> bool {
    !text[position].is_ascii_digit()
        && text[..position].iter().rfind(|byte| !byte.is_ascii_digit()).is_none_or(|&byte| !is_word_byte(byte))
}

fn length_bit(name: &[u8]) -> u64 {
    1 << name.len().min(63)
}
