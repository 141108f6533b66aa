//! Distinguishes assignments from keyword statements, by Sale's method.
//!
//! Fortran has no reserved words, so `if(1,2)=0` and `do10i=1.5` are assignments. A statement is an assignment if it
//! begins with a designator and `=` or `=>`, and no comma follows outside parentheses. (A comma indicates a DO or
//! PARAMETER statement.) Entry point: [`is_assignment`]. All scans are linear, and skip character and Hollerith
//! constants.

use camfort_source::is_name_byte;

use super::literal::quoted_length;

/// Returns whether a statement is an assignment or a pointer assignment (or a statement function, which looks the
/// same).
pub(crate) fn is_assignment(text: &[u8]) -> bool {
    // Most other statements have no `=` at all.
    if memchr::memchr(b'=', text).is_none() {
        return false;
    }
    let Some(equals) = designator_end(text) else { return false };
    if !(text.starts_with(b"do") || text.starts_with(b"parameter")) {
        return true;
    }
    !has_top_level_comma(&text[equals + 1..])
}

/// Returns whether an executable statement, or the action of a one-line IF, is a CALL, READ, WRITE, PRINT, OPEN or
/// CLOSE, or is not recognised. Other I/O statements are not detected.
pub fn is_call_or_io(text: &[u8]) -> bool {
    const BEGINNINGS: [&[u8]; 6] = [b"call", b"read", b"write(", b"print", b"open(", b"close("];
    if is_assignment(text) {
        return false;
    }
    // An IF cannot be the action of another IF (C1143).
    let action = text.starts_with(b"if(").then(|| after_parentheses(text, 2)).flatten();
    let action = action.map_or(text, |end| &text[end..]);
    BEGINNINGS.iter().any(|prefix| action.starts_with(prefix)) && !is_assignment(action)
}

/// Returns the offset of the `=` or `=>` that directly follows a designator at the beginning of `text`.
fn designator_end(text: &[u8]) -> Option<usize> {
    if !text.first().is_some_and(|&byte| byte.is_ascii_alphabetic() || matches!(byte, b'_' | b'$')) {
        return None;
    }
    let mut offset = 0;
    loop {
        offset += text[offset..].iter().position(|&byte| !is_name_byte(byte))?;
        while let Some(b'(' | b'[') = text.get(offset) {
            offset = after_parentheses(text, offset)?;
        }
        match (text.get(offset), text.get(offset + 1)) {
            (Some(b'%' | b'.'), Some(next)) if next.is_ascii_alphabetic() || *next == b'_' => offset += 1,
            (Some(b'='), next) => return (next != Some(&b'=')).then_some(offset),
            _ => return None,
        }
    }
}

/// Returns the offset after the parenthesis that closes the one at `start`.
pub(crate) fn after_parentheses(text: &[u8], start: usize) -> Option<usize> {
    let mut depth = 0usize;
    // Everything before this offset has been scanned.
    let mut position = start;
    loop {
        let offset = position + text.get(position..)?.iter().position(|&byte| SPECIAL_BYTES[usize::from(byte)])?;
        match text[offset] {
            b'(' | b'[' => depth += 1,
            b')' | b']' => {
                depth = depth.checked_sub(1)?;
                if depth == 0 {
                    return Some(offset + 1);
                }
            }
            _ => {}
        }
        position = next_position(text, offset);
    }
}

/// The bytes that change the nesting depth or begin a character or Hollerith constant. A scan must step over them with
/// [`next_position`].
const SPECIAL_BYTES: [bool; 256] = {
    let mut table = [false; 256];
    let bytes = b"()[]'\"0123456789";
    let mut index = 0;
    while index < bytes.len() {
        table[bytes[index] as usize] = true;
        index += 1;
    }
    table
};

/// Returns whether there is a comma outside all parentheses.
fn has_top_level_comma(text: &[u8]) -> bool {
    first_at_top_level(text, |rest| rest[0] == b',').is_some()
}

/// Returns whether a type specification and `::` come next, before the first comma or closing parenthesis of the list.
pub(crate) fn type_spec_ahead(text: &[u8]) -> bool {
    if !text.first().is_some_and(|&byte| byte.is_ascii_alphabetic() || byte == b'_') {
        return false;
    }
    let is_delimiter = |rest: &[u8]| rest.starts_with(b"::") || matches!(rest[0], b',' | b')' | b']' | b'=');
    first_at_top_level(text, is_delimiter).is_some_and(|offset| text[offset..].starts_with(b"::"))
}

/// Returns the first offset outside all parentheses at which `predicate` accepts the remaining text. The end of the
/// text is not tested.
fn first_at_top_level(text: &[u8], predicate: impl Fn(&[u8]) -> bool) -> Option<usize> {
    let mut offset = 0;
    let mut depth = 0usize;
    while offset < text.len() {
        if depth == 0 && predicate(&text[offset..]) {
            return Some(offset);
        }
        match text[offset] {
            b'(' | b'[' => depth += 1,
            b')' | b']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        offset = next_position(text, offset);
    }
    None
}

/// Returns the offset after the byte at `offset`. If a character or Hollerith constant begins there, returns the offset
/// after the whole constant.
fn next_position(text: &[u8], offset: usize) -> usize {
    match text[offset] {
        quote @ (b'\'' | b'"') => offset + quoted_length(&text[offset..], quote).unwrap_or(1),
        b'0'..=b'9' if offset == 0 || !is_name_byte(text[offset - 1]) => after_number(text, offset),
        _ => offset + 1,
    }
}

/// Returns the offset after the Hollerith constant that begins at `offset`, or else after the digits there.
fn after_number(text: &[u8], offset: usize) -> usize {
    let digit_count = text[offset..].iter().position(|byte| !byte.is_ascii_digit()).unwrap_or(text.len() - offset);
    let rest = offset + digit_count;
    if !matches!(text.get(rest), Some(b'h' | b'H')) {
        return rest;
    }
    let length = std::str::from_utf8(&text[offset..rest]).ok().and_then(|digits| digits.parse::<usize>().ok());
    match length {
        Some(length) if length < text.len() - rest => rest + 1 + length,
        _ => rest,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_and_transfers_are_seen_in_one_line_ifs_too() {
        for text in
            ["call f", "callf(x)", "if(a(1)>0)call f", "print*,x", "write(6,*)x", "if(x)read(5,*)y", "open(unit=5)"]
        {
            assert!(is_call_or_io(text.as_bytes()), "{text}");
        }
        for text in
            ["call=1", "if(x)then", "if(x)callx=1", "x=f(1)", "if(1)=2", "return", "writes=3", "if(x)if(y)call f"]
        {
            assert!(!is_call_or_io(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn assignments_are_distinguished_from_keyword_statements() {
        for text in [
            "a=1",
            "if(1,2)=0",
            "do10i=1.5",
            "do10i=f(1,2)",
            "do=3",
            "p(1:3,1:4)=>t",
            "s%a(1)%b=2",
            "s.corner(1).x=1.0",
            "k[1]=k[me]+k",
            "format(7:9)=format(1:3)",
            "where(do)=do",
            "print=call",
            "f(x,y)=x+y",
            "do10i=3h1,2",
            "a(')')=1",
            "a(1h))=1",
            "if(4hab((.eq.x)=2",
            "end=1",
            "a=b==c",
        ] {
            assert!(is_assignment(text.as_bytes()), "{text}");
        }
        for text in [
            "do10i=1,5",
            "do i=1,5",
            "if(x)a=b",
            "if(x)then",
            "integer::x=3",
            "real,parameter::a=1",
            "use m,only:a=>b",
            "type(t)::x=t(1)",
            "data x/3/",
            "parameter(a=1)",
            "parameterpi=3.14,due=2",
            "character*4name='x'",
            "a==b",
            "call f(a=b)",
            "where(m)a=b",
            "write(*,*)a==b",
            "enumerator::a=1",
            "print*,a=b",
            "10=3",
            "",
            "a(1=2",
        ] {
            assert!(!is_assignment(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn types_are_seen_ahead() {
        for text in ["real::1,2]", "character(len=3)::'a']", "t(k=3)::x(3))", "integer(8)::i=1,n)"] {
            assert!(type_spec_ahead(text.as_bytes()), "{text}");
        }
        for text in ["a(1),b::c", "x,y", "a)::b", "(a::b)", "1", "", "i=1:2::3"] {
            assert!(!type_spec_ahead(text.as_bytes()), "{text}");
        }
    }
}
