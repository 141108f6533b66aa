//! How much of the input was analysed. A run without findings means little if most of the code was skipped.

use std::collections::BTreeSet;

use crate::diagnostics::counts::{Additive, grouped};
use crate::diagnostics::{Rule, rules};
use crate::names::NameNote;
use crate::source::{SourceNote, line_end};
use crate::workspace::FileView;

/// The rules that report a limit of the analysis rather than a defect of the program. `lint` summarises their findings
/// in its closing line.
pub const COVERAGE_RULES: &[&Rule] = &[
    &rules::STATEMENT_NOT_UNDERSTOOD,
    &rules::INCLUDE_NOT_FOUND,
    &rules::MODULE_NOT_FOUND,
    &rules::SOURCE_FORM_GUESSED,
    &rules::UNBALANCED_CONSTRUCT,
];

/// The coverage of one file or of a whole run. Lines of included files are not counted.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// All lines, including comments and blank lines.
    lines: usize,
    /// Lines in branches that the preprocessor skips.
    inactive_lines: usize,
    /// Lines of statements that could not be parsed.
    unparsed_lines: usize,
    /// Files in which the start or the end of a construct has no counterpart.
    unbalanced_files: usize,
    missing_modules: BTreeSet<String>,
    missing_includes: BTreeSet<String>,
}

impl Coverage {
    /// Measures one file.
    pub fn new(view: &FileView<'_>) -> Self {
        let (tree, texts) = (view.tree(), view.texts());
        let line_end = line_end(&texts.root().bytes);
        let count_lines = |bytes: &[u8]| bytes.split_inclusive(|&byte| byte == line_end).count();
        let inactive = tree.source.inactive.iter().filter(|&&span| texts.in_root(span));
        let unparsed = tree.not_understood().filter(|&(span, _)| texts.in_root(span)).flat_map(|(span, _)| {
            let (_, start, end) = texts.locate(span);
            start.line..=end.line
        });
        let modules = view.names().notes.iter().filter_map(|(_, note)| {
            if let NameNote::ModuleNotFound(module) = note { Some(module.to_ascii_lowercase()) } else { None }
        });
        let includes = tree.source.notes.iter().filter_map(|(_, note)| {
            if let SourceNote::NotIncluded { file, .. } = note { Some(file.clone()) } else { None }
        });
        Coverage {
            lines: count_lines(&texts.root().bytes),
            inactive_lines: inactive.map(|&span| count_lines(texts.bytes(span))).sum(),
            unparsed_lines: unparsed.collect::<BTreeSet<u32>>().len(),
            unbalanced_files: usize::from(!tree.unbalanced.is_empty()),
            missing_modules: modules.collect(),
            missing_includes: includes.collect(),
        }
    }

    /// Returns a text such as `2,670 lines; 98 % analysed (39 lines are in inactive preprocessor branches)`.
    pub fn sentence(&self) -> String {
        let analysed = self.lines.saturating_sub(self.inactive_lines + self.unparsed_lines);
        // Rounded down, so that 100 % means every line.
        let percent = (100 * analysed).checked_div(self.lines).unwrap_or(100);
        let gaps = [
            (self.inactive_lines, "line is", "lines are", "in inactive preprocessor branches"),
            (self.unparsed_lines, "line", "lines", "could not be parsed"),
            (self.unbalanced_files, "file has", "files have", "unbalanced constructs"),
            (self.missing_modules.len(), "module is", "modules are", "missing"),
            (self.missing_includes.len(), "include file is", "include files are", "missing"),
        ];
        let gaps: Vec<String> = gaps
            .into_iter()
            .filter(|&(count, ..)| count > 0)
            .map(|(count, singular, plural, rest)| format!("{} {rest}", quantity(count, singular, plural)))
            .collect();
        let text = format!("{}; {percent} % analysed", quantity(self.lines, "line", "lines"));
        if gaps.is_empty() { text } else { format!("{text} ({})", gaps.join("; ")) }
    }

    /// Whether findings of the [`COVERAGE_RULES`] explain some of the gaps.
    pub fn has_details(&self) -> bool {
        self.unparsed_lines + self.unbalanced_files + self.missing_modules.len() + self.missing_includes.len() > 0
    }
}

impl Additive for Coverage {
    fn add(&mut self, other: &Self) {
        self.lines += other.lines;
        self.inactive_lines += other.inactive_lines;
        self.unparsed_lines += other.unparsed_lines;
        self.unbalanced_files += other.unbalanced_files;
        self.missing_modules.extend(other.missing_modules.iter().cloned());
        self.missing_includes.extend(other.missing_includes.iter().cloned());
    }
}

fn quantity(count: usize, singular: &str, plural: &str) -> String {
    format!("{} {}", grouped(count as u64), if count == 1 { singular } else { plural })
}
