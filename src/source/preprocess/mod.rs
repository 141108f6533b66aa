//! The preprocessor: conditionals, macros and includes, as in the traditional mode of `cpp`.
//!
//! It hooks into the prescanner at two points. [`Prescanner::preprocess`] sees each line before the source form does,
//! and consumes directives (`#` in column 1) and the lines of inactive branches. [`Prescanner::feed_expanded`] sees
//! statement text that may use a macro. A file without directives costs only one comparison per line.
//!
//! `state` has its data, and `line_kinds` recognises its lines.
//!
//! Undefined names are 0 in conditions, as in C. Only `__LINE__` and `__FILE__` are predefined.

mod branches;
mod c_syntax;
mod conditionals;
mod expand;
mod expression;
mod fypp;
mod fypp_conditional;
mod identifier;
mod inactive;
mod include_search;
mod includes;
mod kinds;
mod line_kinds;
mod macros;
mod state;
mod uses;

pub(crate) use super::preprocess::branches::TextOutline;
pub use super::preprocess::branches::{
    BranchCoverage, BranchModel, BranchScope, DependentLines, LineRole, MacroForm, NamedCombinations, VaryingMacro,
    VaryingMacros, compared_macros, disabled_lines, line_role,
};
pub use super::preprocess::include_search::include_candidates;
pub(crate) use super::preprocess::include_search::{IncludeCache, IncludedSizes};
pub use super::preprocess::kinds::UNKNOWN_STATEMENT;
pub(crate) use super::preprocess::kinds::is_fypp;
pub(crate) use super::preprocess::state::Preprocessor;

use std::borrow::Cow;

use super::c_comments;
use super::classes::{first_nonblank, trim_end};
use super::preprocess::identifier::{JOINT, split_word};
use super::preprocess::line_kinds::is_directive_line;
use super::preprocess::macros::{Macro, trim};
use super::prescanned::SourceNote;
use super::prescanner::{Prescanner, ScanFrame};
use super::span::Span;

impl Prescanner<'_> {
    /// Returns whether a piece of text may use a macro, or has words to join.
    pub(super) fn uses_macro(&self, text: &[u8]) -> bool {
        self.preprocessor.macros.is_used_in(text) || self.output.is_preprocessed && text.contains(&JOINT)
    }

    /// Returns `text` with its macros expanded, or `None` if it uses no macros or they cannot be expanded.
    pub(super) fn expansion(&mut self, text: &[u8]) -> Option<Vec<u8>> {
        if !self.uses_macro(text) {
            return None;
        }
        self.preprocessor.macros.expand_text(text).ok().filter(|expansion| expansion != text)
    }

    /// Consumes a line if it is a preprocessor directive or lies in an inactive branch, and returns whether it did.
    pub(super) fn preprocess(&mut self, line: &[u8], offset: u32, bytes: &[u8], frame: &mut ScanFrame) -> bool {
        if (self.output.is_fypp || self.preprocessor.is_pfunit)
            && self.process_foreign_directive(line, offset, bytes, frame)
        {
            return true;
        }
        if is_directive_line(line, self.form) {
            if let Some(conditional) = self.preprocessor.conditionals.last_mut() {
                conditional.is_in_prose = false;
            }
            self.process_directive(line, offset, bytes, frame);
            return true;
        }
        if self.preprocessor.is_skipping() {
            return true;
        }
        self.preprocessor.macros.set_line(frame.line);
        self.process_compiler_stop(line, offset)
    }

    /// Returns whether the `#define` or `#undef` at an offset of the current file must be skipped, because the
    /// configuration overrides that macro.
    fn is_overridden_option(&self, offset: u32, frame: &ScanFrame) -> bool {
        let mut skipped_options =
            self.options.configuration.overrides.iter().flat_map(|macro_override| &macro_override.skipped_options);
        skipped_options.any(|(path, start)| *start == offset && *path == self.output.texts.all()[frame.text_index].path)
    }

    fn process_directive(&mut self, line: &[u8], offset: u32, bytes: &[u8], frame: &mut ScanFrame) {
        let span = Span::new(offset, offset + line.len() as u32);
        let text = join_lines(line, bytes, frame);
        let (name, rest) = directive_parts(&text, frame);
        let rest = trim(&rest);
        let next_line = frame.base + frame.position.min(bytes.len()) as u32;
        self.preprocessor.macros.set_line(frame.line);
        self.preprocessor.macros.enable_location_macros();
        if self.process_conditional(name, span, next_line, |this| this.condition_holds(name, rest, span)) {
            // Trying again at each nested conditional could take quadratic time.
            if name != b"endif" && self.preprocessor.conditionals.last().is_some_and(|last| last.is_reachable) {
                self.skip_inactive_text(bytes, frame);
            }
            return;
        }
        if self.preprocessor.is_skipping() {
            return;
        }
        let configuration = &self.options.configuration;
        match name {
            b"define" | b"undef" if self.is_overridden_option(offset - frame.base, frame) => {}
            // GNU cpp allows `$` in names. Such a macro rewrites directives, which are read as written.
            b"define" if rest.trim_ascii_start().starts_with(b"$") => {}
            b"define" => match Macro::parse(rest) {
                Ok(definition) if configuration.keeps_name(&definition.name) => {
                    self.preprocessor.macros.define_example(&definition.name, 1);
                }
                Ok(mut definition) => {
                    if self.is_default_definition(&definition) {
                        self.output.defaulted_macros.push(definition.name.clone());
                        if configuration.replaced_defaults().any(|name| name.as_bytes() == definition.name) {
                            let Some(other) = Macro::with_other_number(rest) else {
                                return self.preprocessor.macros.define_example(&definition.name, 1);
                            };
                            definition = other;
                        }
                    }
                    self.output.defined_macros.push((definition.name.clone(), Span::new(span.start, next_line)));
                    self.preprocessor.macros.define(match configuration.switch_value(&definition.name) {
                        Some(value) => Macro::object_like(&definition.name, value.to_string().as_bytes()),
                        None => definition,
                    });
                }
                Err(reason) => self.report_preprocessor_problem(span, reason.to_owned()),
            },
            b"undef" => self.preprocessor.macros.undefine(split_word(rest).0),
            b"include" => self.process_include_directive(rest, span),
            b"error" => {
                let message = String::from_utf8_lossy(rest).into_owned();
                self.report_preprocessor_problem(span, format!("#error is reached: {message}"));
            }
            // `#warning`, `#pragma`, `#line`, line markers, and in fixed form comments.
            _ => {}
        }
    }

    fn report_preprocessor_problem(&mut self, span: Span, reason: String) {
        self.notes.add(span, SourceNote::Preprocessor { reason });
    }
}

/// Returns the name in the operand of `-D`: `NAME`, `NAME=VALUE` or `NAME(PARAMETERS)=VALUE`.
pub fn macro_name(define: &str) -> &str {
    define.split(['=', '(']).next().unwrap_or_default().trim()
}

/// Returns the name of a directive, and the text after it without C comments. An unclosed comment is recorded in
/// `frame`.
fn directive_parts<'t>(text: &'t [u8], frame: &mut ScanFrame) -> (&'t [u8], Cow<'t, [u8]>) {
    let (name, rest) = split_word(first_nonblank(text).map_or(&b""[..], |sign| &text[sign + 1..]));
    let (rest, is_unclosed) = c_comments::remove_from_directive(rest, name == b"define");
    if is_unclosed {
        frame.c_comments.open(frame.position);
    }
    (name, rest)
}

/// Joins a directive line with the lines that trailing backslashes add to it.
fn join_lines<'b>(line: &'b [u8], bytes: &'b [u8], frame: &mut ScanFrame) -> Cow<'b, [u8]> {
    let Some(head) = trim_end(line).strip_suffix(b"\\") else { return Cow::Borrowed(line) };
    let mut joined_text = head.to_vec();
    while frame.position < bytes.len() {
        let (next, _) = frame.next_line(bytes);
        // The lines are joined directly, so a name may continue on the next line.
        match trim_end(next).strip_suffix(b"\\") {
            Some(segment) => joined_text.extend_from_slice(segment),
            None => {
                joined_text.extend_from_slice(next);
                break;
            }
        }
    }
    Cow::Owned(joined_text)
}
