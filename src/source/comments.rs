//! Recognises comments, and the comment lines that are directives or conditional compilation lines.

/// The sentinels that follow the comment character in a directive line, in lower case.
const DIRECTIVE_PREFIXES: [&[u8]; 20] = [
    b"$omp", b"$acc", b"$omx", b"$ompx", b"$acx", b"$pgi", b"$dir", b"$sgi", b"$par", b"dir$", b"dec$", b"gcc$",
    b"ms$", b"pgi$", b"nec$", b"amd$", b"cray$", b"ibm*", b"$dvm", b"$cuf",
];

/// Returns whether the character in column 1 makes a fixed-form line a comment.
pub fn is_comment_in_fixed_form(line: &[u8]) -> bool {
    matches!(line.first(), Some(b'c' | b'C' | b'*' | b'd' | b'D' | b'!'))
}

/// Returns whether a fixed-form line is a *D line*: it has `D` in column 1, and a valid label field. The
/// [dialect](crate::Dialect::d_lines) decides whether it is code or a comment.
pub fn is_d_line(line: &[u8]) -> bool {
    let [b'd' | b'D', rest @ ..] = line else { return false };
    rest.iter().take(4).take_while(|&&byte| byte != b'\t').all(|byte| matches!(byte, b' ' | b'0'..=b'9'))
}

/// Returns the text before the first `!` outside character constants.
pub(super) fn without_comment(text: &[u8]) -> &[u8] {
    let mut quote = None;
    for (index, &byte) in text.iter().enumerate() {
        match (quote, byte) {
            (None, b'!') => return &text[..index],
            (None, b'\'' | b'"') => quote = Some(byte),
            (Some(delimiter), _) if delimiter == byte => quote = None,
            _ => {}
        }
    }
    text
}

/// Returns whether a comment is a directive line (`!$omp`, `c$acc`, `!dir$`, …). `comment` starts with the comment
/// character.
pub(super) fn is_directive(comment: &[u8]) -> bool {
    let Some(rest) = comment.get(1..) else { return false };
    if !rest.iter().take(5).any(|&byte| byte == b'$' || byte == b'*') {
        return false;
    }
    DIRECTIVE_PREFIXES.iter().any(|prefix| after_sentinel(comment, prefix).is_some())
}

/// Returns whether a comment is a conditional compilation line: `!$` followed by a blank or, in fixed form, by valid
/// columns 3 to 6. `comment` starts with the comment character.
pub fn is_conditional_line(comment: &[u8]) -> bool {
    comment.get(1) == Some(&b'$') && matches!(comment.get(2), None | Some(b' ' | b'\t' | b'&' | b'0'..=b'9'))
}

/// Returns whether a comment is a directive of CUDA Fortran, such as `!$cuf kernel do`.
pub fn is_cuda_directive(comment: &[u8]) -> bool {
    after_sentinel(comment, b"$cuf").is_some()
}

/// Returns the text after the sentinel of a `!@cuf` line, which is a statement if CUDA Fortran is enabled.
pub fn cuda_conditional_code(comment: &[u8]) -> Option<&[u8]> {
    after_sentinel(comment, b"@cuf")
}

/// Returns the attribute of a `!@cuf` line that only gives one to some names: `managed` for
/// `!@cuf attributes(managed) :: a, b`. The result is in lower case.
pub fn cuda_attribute(comment: &[u8]) -> Option<String> {
    let code = String::from_utf8_lossy(cuda_conditional_code(comment)?).to_ascii_lowercase().replace([' ', '\t'], "");
    let (attribute, names) = code.split('!').next()?.strip_prefix("attributes(")?.split_once(")::")?;
    (!names.contains(['(', ';'])).then(|| attribute.to_owned())
}

/// Returns the text after the sentinel of a `!$` or `!@cuf` line.
pub fn conditional_code(comment: &[u8]) -> Option<&[u8]> {
    if is_conditional_line(comment) { comment.get(b"!$".len()..) } else { cuda_conditional_code(comment) }
}

/// Appends a `!$` or `!@cuf` line to `text`, with blanks in place of its sentinel. Any other comment is ignored.
pub fn append_conditional_code(comment: &[u8], text: &mut Vec<u8>) {
    let Some(code) = conditional_code(comment) else { return };
    text.extend(std::iter::repeat_n(b' ', comment.len() - code.len()));
    text.extend_from_slice(code);
    text.push(b'\n');
}

/// Returns the rest of a comment, if the word after the comment character is `sentinel`.
fn after_sentinel<'c>(comment: &'c [u8], sentinel: &[u8]) -> Option<&'c [u8]> {
    let (head, rest) = comment.get(1..)?.split_at_checked(sentinel.len())?;
    (head.eq_ignore_ascii_case(sentinel) && !rest.first().is_some_and(u8::is_ascii_alphanumeric)).then_some(rest)
}
