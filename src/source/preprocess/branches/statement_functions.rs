//! Recognises a header whose only code is statement functions, such as several sets for an equation of state.

use std::collections::BTreeSet;

use super::outline::{LineRole, line_role, names_defined_by};
use crate::card::has_continuation_mark;
use crate::comments::without_comment;
use crate::form::SourceForm;
use crate::preprocess::identifier::split_word;
use crate::span::line_end;
use crate::word_search::{contains_word, is_name_byte};

/// The words with which the declaration of a statement function's type may begin.
const TYPE_KEYWORDS: [&str; 5] = ["complex", "double", "integer", "logical", "real"];

/// Returns the lower-case names to which a header gives a value, if the `assigned` names are all statement functions.
///
/// `f(x) = …` could also assign an array element, so the header must declare `f`, and without bounds.
pub(super) fn defined_names(bytes: &[u8], form: SourceForm, assigned: &BTreeSet<String>) -> Option<BTreeSet<String>> {
    let (mut scalars, mut names) = (BTreeSet::new(), assigned.clone());
    let (mut declares_scalars, mut is_continued) = (false, false);
    let line_end = line_end(bytes);
    for line in bytes.split(|&byte| byte == line_end).filter(|line| line_role(line, form) == LineRole::Code) {
        let code = without_comment(line);
        if !is_continued && !has_continuation_mark(code, form) {
            let first = split_word(code).0;
            declares_scalars = TYPE_KEYWORDS.iter().any(|keyword| first.eq_ignore_ascii_case(keyword.as_bytes()));
        }
        declares_scalars &= !contains_word(code, b"dimension");
        is_continued = code.trim_ascii_end().ends_with(b"&");

        names.extend(names_defined_by(code, form).into_iter().map(lower_case));
        if declares_scalars {
            let items = code.split(|byte| matches!(byte, b',' | b'&')).map(<[u8]>::trim_ascii_end);
            let plain_items = items.filter(|item| item.last().is_some_and(|&last| is_name_byte(last)));
            scalars.extend(plain_items.filter_map(|item| crate::words(item).last()).map(lower_case));
        }
    }
    assigned.is_subset(&scalars).then_some(names)
}

fn lower_case(name: &[u8]) -> String {
    String::from_utf8_lossy(name).to_ascii_lowercase()
}
