//! The prescanner, which turns physical lines into logical statements.
//!
//! It works line by line, in one pass and without recursion:
//!
//! 1. `Prescanner::run` takes the next line of the current text. Included texts form a stack.
//! 2. A line with `#` in column 1 goes to the preprocessor, and lines in an inactive branch are skipped. This happens
//!    before the source form is handled, so conditionals may appear inside a statement.
//! 3. The line handler of the [source form](super::form) deals with comments, labels and continuation.
//! 4. Statement text goes to the cooker, in several pieces if it uses a macro.
//!
//! The prescanner never fails. It records a [note](SourceNote) for invalid text and continues with the next line.

use std::path::PathBuf;
use std::sync::Arc;

use super::comments::is_d_line;
use super::cook::Cooker;
use super::form::{SourceForm, form_of_extension, guess_form};
use super::limits::{self, Refusal};
use super::prescanned::{Prescanned, SourceNote};
use super::prescanner::{Prescanner, ScanFrame};
use super::span::{FileBytes, SourceText, SourceTexts, Span};

pub use super::options::{FindHeader, FormChoice, HeaderChoice, MayInclude, PrescanOptions, ReadFile};

/// Turns the bytes of a file and of its included files into logical statements.
///
/// This never fails: [`Prescanned::notes`] lists the problems. The result for a [refused](Refusal) file has no
/// statements and no comments, so that nothing is concluded from a part of it.
pub fn prescan(path: impl Into<PathBuf>, bytes: impl Into<FileBytes>, options: &PrescanOptions) -> Prescanned {
    prescan_text(&SourceText::new(path, bytes), options)
}

/// Like [`prescan`], but the result shares the facts about a text, such as its index of lines, with its other scans.
pub fn prescan_text(text: &SourceText, options: &PrescanOptions) -> Prescanned {
    limits::locate(|| (text.path.clone(), 1), || try_prescan(text, options)).unwrap_or_else(|refusal| Prescanned {
        texts: SourceTexts::new(&text.path, Arc::clone(&text.bytes)),
        notes: vec![(Span::default(), SourceNote::Refused(refusal))],
        ..Prescanned::default()
    })
}

fn try_prescan(text: &SourceText, options: &PrescanOptions) -> Result<Prescanned, Refusal> {
    let SourceText { path, bytes, .. } = text;
    Refusal::check_text(bytes)?;
    let form = match options.form {
        FormChoice::Auto => guess_form(path, bytes),
        FormChoice::Fixed => SourceForm::Fixed,
        FormChoice::Free => SourceForm::Free,
    };
    let mut prescanner = Prescanner::new(path, bytes, form, options);
    if options.form == FormChoice::Auto && form_of_extension(path).is_some_and(|suggested_form| suggested_form != form)
    {
        prescanner.notes.add(Span::default(), SourceNote::FormGuessed { used: form });
    }
    prescanner.preprocessor.prepare(path, bytes, options);
    prescanner.output.has_openmp = prescanner.preprocessor.has_openmp(options);
    prescanner.open(text.clone(), None, false);
    prescanner.run()?;
    Ok(prescanner.into_result())
}

impl Prescanner<'_> {
    /// Reads all files on the stack to their ends.
    fn run(&mut self) -> Result<(), Refusal> {
        while let Some(mut frame) = self.frames.pop() {
            let bytes = Arc::clone(&frame.bytes);
            self.preprocessor.macros.set_file(&self.output.texts.all()[frame.text_index].path);
            self.change_form(frame.form);
            self.conditionals_before = frame.conditionals_before;
            while frame.position < bytes.len() && !self.has_includes() {
                self.scan_line(&bytes, &mut frame);
            }
            let is_done = frame.position >= bytes.len();
            if is_done && !frame.is_finished {
                frame.is_finished = true;
                self.leave_file(&frame);
            }
            if !is_done || self.has_includes() {
                self.frames.push(frame);
                self.open_includes()?;
            }
        }
        Ok(())
    }

    /// Switches to the source form of the next file. A statement cannot continue from one form into the other.
    fn change_form(&mut self, form: SourceForm) {
        if form != self.form {
            self.flush_pending_use();
            self.finish_fixed_statement();
            self.form = form;
            self.cooker.change_form(form);
        }
    }

    fn has_includes(&self) -> bool {
        !self.cooker.includes.is_empty() || !self.included_by_directive.is_empty()
    }

    /// Processes the next line of a file.
    fn scan_line(&mut self, bytes: &[u8], frame: &mut ScanFrame) {
        let (line, offset) = frame.next_line(bytes);
        let Some(mut line) = self.after_c_comment(line, frame) else { return };
        // Text from an INCLUDE line is not preprocessed.
        let ends_in_backslash = self.is_certain_splice(&line) && !self.output.is_fypp && !frame.by_include_line;
        if std::mem::take(&mut frame.comment_continues) && self.is_lost_in_comment(&line, offset) {
            frame.comment_continues = ends_in_backslash;
            return;
        }
        let comment_count = self.cooker.comments.len();
        let spliced_columns = self.spliced_columns.take();
        if spliced_columns.is_none() && self.preprocess(&line, offset, bytes, frame) {
            return;
        }
        if spliced_columns.is_none() && self.compiles_d_line(&line) {
            line.to_mut()[0] = b' ';
        }
        let line = self.without_c_comments(line, frame);
        let line = self.replace_inline_expressions(line);
        match (self.form, spliced_columns) {
            (SourceForm::Fixed, None) => self.scan_fixed_line(&line, offset),
            (SourceForm::Fixed, Some(columns)) => {
                self.scan_fixed_text(&line, &line[..line.len().min(columns)], 0, columns, offset)
            }
            (SourceForm::Free, None) => self.scan_free_line(&line, offset),
            (SourceForm::Free, Some(_)) => self.scan_free_text(&line, 0, offset),
        }
        frame.comment_continues = ends_in_backslash && self.cooker.comments.len() > comment_count;
    }

    fn compiles_d_line(&self, line: &[u8]) -> bool {
        self.options.dialect.d_lines == Some(true) && self.form == SourceForm::Fixed && is_d_line(line)
    }

    /// Handles the end of a file.
    fn leave_file(&mut self, frame: &ScanFrame) {
        self.close_conditionals(frame);
        let ends_in_splice = self.spliced_columns.take().is_some();
        if ends_in_splice || frame.by_include_line || self.frames.is_empty() {
            self.flush_pending_use();
            self.finish_fixed_statement();
        }
    }

    fn into_result(self) -> Prescanned {
        let Cooker { cooked, origins, mut statements, comments, directives, .. } = self.cooker;
        for statement in &mut statements {
            let origins = &origins[statement.start as usize..statement.end as usize];
            statement.span = self.output.texts.clamp_to_text(statement.span, origins);
        }
        // Much of the reserved space is unused. A copy releases it, whereas an allocator may shrink a block in place.
        let (cooked, origins) = (cooked.as_slice().to_vec(), origins.as_slice().to_vec());
        Prescanned { cooked, origins, statements, comments, directives, notes: self.notes.finish(), ..self.output }
    }
}
