//! Finds macro uses in statement text, including across continuation lines, and cooks their expansions.

use super::expand::{ArgumentScan, ExpansionError, ListEnd, Token, token};
use crate::classes::{first_nonblank, trim_end};
use crate::cook::{CookingEnd, LexicalContext, TextOrigin};
use crate::prescan::Prescanner;
use crate::prescanned::SourceForm;
use crate::span::{Span, line_end};

/// The maximum size in bytes of an argument list that spans several lines.
const PENDING_LIMIT: usize = 1 << 14;

/// A macro use whose argument list is not closed yet.
#[derive(Default)]
pub(super) struct PendingUse {
    text: Vec<u8>,
    origins: Vec<u32>,
    /// The progress in scanning the argument list.
    list: ArgumentScan,
    /// The delimiter of the unclosed character constant at the end of the pending text, if there is one.
    quote: Option<u8>,
}

impl Prescanner<'_> {
    /// Processes statement text that may use macros. Returns the reason why the text ends, as
    /// [`crate::cook::Cooker::cook`] does.
    pub(crate) fn feed_expanded(&mut self, text: &[u8], offset: u32) -> CookingEnd {
        let quote = match self.cooker.context {
            _ if self.cooker.awaiting => self.preprocessor.pending.quote,
            LexicalContext::Quoted(quote) => Some(quote),
            _ => None,
        };
        let start = match self.cooker.context {
            LexicalContext::Hollerith(missing) if !self.cooker.awaiting => text.len().min(missing as usize),
            _ => 0,
        };
        let (end, stop, quote) = code_extent(text, start, quote, self.form);
        let code = &text[..end];
        let pending = std::mem::take(&mut self.preprocessor.pending);
        let ended = if std::mem::take(&mut self.cooker.awaiting) {
            let PendingUse { text: mut whole, mut origins, .. } = pending;
            whole.extend_from_slice(code);
            origins.extend((0..code.len()).map(|at| offset + at as u32));
            let may_hold = whole.len() <= PENDING_LIMIT;
            self.expand_code(&whole, TextOrigin::Mapped(&origins), may_hold)
        } else {
            self.expand_code(code, TextOrigin::Sequential(offset), true)
        };
        self.preprocessor.pending.quote = quote;
        match (ended, stop) {
            // The expansion of the last macro ends in the ampersand.
            (CookingEnd::Ampersand(_), CookingEnd::End) => CookingEnd::Ampersand(text.len()),
            (CookingEnd::Ampersand(_), CookingEnd::Comment(sign)) => CookingEnd::Ampersand(sign - 1),
            // The macro expands to a comment, which swallows the ampersand after it.
            (CookingEnd::Comment(_), CookingEnd::Ampersand(_)) => CookingEnd::End,
            _ => stop,
        }
    }

    /// Returns whether the unclosed argument list of a macro call continues on the lines at `offset`, although the
    /// call's line has no continuation mark. The preprocessor joins such lines, because it knows nothing of Fortran
    /// continuation.
    pub(crate) fn arguments_go_on(&mut self, offset: u32) -> bool {
        let pending = &self.preprocessor.pending;
        if !self.cooker.awaiting || pending.quote.is_some() || pending.text.len() > PENDING_LIMIT {
            return false;
        }
        let Some(text) = self.texts.iter().rfind(|text| text.base < offset) else { return false };
        let rest = text.bytes.get((offset - text.base) as usize..).unwrap_or_default();
        let rest = &rest[..rest.len().min(PENDING_LIMIT)];
        let (mut list, mut quote) = (pending.list, None);
        let mut read = 0;
        let mut end = ListEnd::Further;
        let line_end = line_end(&text.bytes);
        for line in rest.split(|&byte| byte == line_end) {
            if line.first() == Some(&b'#') || end != ListEnd::Further {
                break;
            }
            read += line.len() + 1;
            if self.begins_as_comment(line) {
                continue;
            }
            let code;
            (code, _, quote) = code_extent(line, 0, quote, self.form);
            end = list.read(trim_end(&line[..code]));
        }
        // Failed lookahead consumes fuel, so that its total cost is bounded.
        self.preprocessor.macros.fuel = self.preprocessor.macros.fuel.saturating_sub(read);
        let goes_on = matches!(end, ListEnd::Before(_));
        if goes_on {
            self.preprocessor.pending.text.push(b' ');
            self.preprocessor.pending.origins.push(offset.saturating_sub(1));
        }
        goes_on
    }

    /// Cooks the text of a macro use if the statement ended before the argument list was closed.
    pub(crate) fn flush_awaiting(&mut self) {
        if std::mem::take(&mut self.cooker.awaiting) {
            let pending = std::mem::take(&mut self.preprocessor.pending);
            self.expand_code(&pending.text, TextOrigin::Mapped(&pending.origins), false);
        }
    }

    /// Cooks code with its macros expanded. The result shows whether an expansion ended the code with a comment or a
    /// continuation mark. If `may_hold` is set, a macro call with unfinished arguments waits for the next line.
    fn expand_code(&mut self, code: &[u8], origin: TextOrigin, may_hold: bool) -> CookingEnd {
        let mut at = self.constant_end(code);
        let mut cooked_to = 0;
        while at < code.len() {
            let (kind, end) = token(code, at);
            let definition = if kind == Token::Name { self.preprocessor.macros.get(&code[at..end]) } else { None };
            let Some(definition) = definition else {
                at = end;
                continue;
            };
            let place = Span::new(origin.source_offset(at), origin.source_offset(end - 1) + 1);
            match self.preprocessor.macros.expand_use(&definition, code, end, may_hold) {
                Ok((expanded, after)) => {
                    self.cooker.cook(&code[cooked_to..at], origin.from(cooked_to));
                    let used = Span::new(place.start, origin.source_offset(after - 1) + 1);
                    match self.cooker.cook_macro(&expanded, used) {
                        CookingEnd::End => {}
                        CookingEnd::Ampersand(_) if first_nonblank(&code[after..]).is_some() => {}
                        ended => return ended,
                    }
                    at = after;
                    cooked_to = after;
                }
                Err(ExpansionError::Incomplete(list)) if may_hold => {
                    self.cooker.cook(&code[cooked_to..at], origin.from(cooked_to));
                    self.hold(&code[at..], origin.from(at), list);
                    return CookingEnd::End;
                }
                // The name of a function-like macro with nothing after it is not a use.
                Err(ExpansionError::Incomplete(_)) if first_nonblank(&code[end..]).is_none() => at = end,
                Err(failure) => {
                    self.note_failure(failure, &definition.name, place);
                    at = end;
                }
            }
        }
        self.cooker.cook(&code[cooked_to..], origin.from(cooked_to));
        CookingEnd::End
    }

    /// Returns the index after the character or Hollerith constant that the previous line left open.
    fn constant_end(&self, code: &[u8]) -> usize {
        match self.cooker.context {
            LexicalContext::Code => 0,
            LexicalContext::Quoted(quote) => memchr::memchr(quote, code).map_or(code.len(), |at| at + 1),
            LexicalContext::Hollerith(missing) => code.len().min(missing as usize),
        }
    }

    fn hold(&mut self, text: &[u8], origin: TextOrigin, list: ArgumentScan) {
        self.cooker.awaiting = true;
        self.preprocessor.pending.list = list;
        self.preprocessor.pending.text.extend_from_slice(text);
        self.preprocessor.pending.origins.extend((0..text.len()).map(|at| origin.source_offset(at)));
    }

    fn note_failure(&mut self, failure: ExpansionError, name: &[u8], place: Span) {
        let name = String::from_utf8_lossy(name);
        let reason = match failure {
            ExpansionError::NotACall => return,
            ExpansionError::Incomplete(_) => format!("Arguments of macro '{name}' are not closed"),
            ExpansionError::TooLarge => format!("Expansion of macro '{name}' is too large"),
            ExpansionError::ArgumentCount => format!("Macro '{name}' is used with the wrong number of arguments"),
        };
        self.preprocessor_note(place, reason);
    }
}

/// Scans the code of a line from `start`, which is after any Hollerith constant. Returns the index where the code ends,
/// the reason why it ends there, and the delimiter of a character constant that is still open.
fn code_extent(text: &[u8], start: usize, quote: Option<u8>, form: SourceForm) -> (usize, CookingEnd, Option<u8>) {
    let mut quote = quote;
    let mut at = start;
    let mut stop = CookingEnd::End;
    let mut end = text.len();
    while at < text.len() {
        let rest = &text[at..];
        if let Some(delimiter) = quote {
            let Some(length) = memchr::memchr(delimiter, rest) else { break };
            quote = None;
            at += length + 1;
            continue;
        }
        match rest[0] {
            b'!' => {
                stop = CookingEnd::Comment(at);
                end = at;
                break;
            }
            delimiter @ (b'\'' | b'"') => {
                quote = Some(delimiter);
                at += 1;
            }
            // A name, a number, a Hollerith constant, which may hold quotes, or a single sign.
            _ => at = token(text, at).1,
        }
    }
    if form == SourceForm::Free {
        let code = trim_end(&text[..end]);
        if code.last() == Some(&b'&') {
            return (code.len() - 1, CookingEnd::Ampersand(code.len() - 1), quote);
        }
    }
    (end, stop, quote)
}
