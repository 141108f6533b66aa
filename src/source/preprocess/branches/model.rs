//! The presence condition of each line of a translation unit: the macro settings under which the line is compiled.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustc_hash::FxHashSet;

use super::circuit::{Circuit, Gate};
use super::condition::{BranchCondition, words};
use super::macro_states::{MacroStates, ValueTests};
use super::outline::{Contents, MacroDirective, OutlineItem};
use super::unit::{UnitOutline, UnitStep};
use crate::SourceText;
use crate::configuration::{Configuration, MacroOverride, MacroSetting};
use crate::form::{SourceForm, guess_form};
use crate::limits::{self, ReachedCutoff};
use crate::options::PrescanOptions;

/// The preprocessor branches that a set of configurations should activate. Each variant includes the previous variant.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum BranchScope {
    /// The branches that may hold a FUNCTION statement.
    Functions,
    /// The branches in the file itself and in included files that hold procedures. Headers with only declarations are
    /// excluded. Otherwise every file that includes such a header would be analysed again for each branch of the
    /// header.
    Code,
    /// Also the branches in headers of statement functions, which a few of the includers can cover for all.
    StatementFunctions,
    /// Every branch that can change a declaration. This adds the branches in headers, and the branches that define
    /// macros which the file uses.
    Declarations,
}

/// Consecutive lines that are compiled under the same preprocessor condition.
#[derive(Debug)]
pub(super) struct GuardedLines {
    /// The file that contains the lines, as an index into [`BranchModel::paths`].
    pub text_index: usize,
    pub lines: RangeInclusive<u32>,
    pub code_lines: usize,
    pub has_specification: bool,
    pub is_active: Gate,
    /// The smallest `BranchScope` that includes these lines.
    pub scope: BranchScope,
}

/// The conditions under which the lines of a file and of its included files are compiled.
#[derive(Debug)]
pub struct BranchModel {
    pub(super) circuit: Circuit,
    pub(super) inputs: Vec<(Gate, MacroOverride)>,
    pub(super) paths: Vec<PathBuf>,
    included_texts: Option<Vec<Arc<Vec<u8>>>>,
    pub(super) runs: Vec<GuardedLines>,
    /// The conditions under which an `#error` is reached.
    pub(super) errors: Vec<Gate>,
    /// Each `#define` and `#undef`, with the condition under which it is reached.
    pub(super) directives: Vec<(MacroDirective, Gate)>,
    /// Each test that holds for only one value of a macro, with the name of that macro.
    pub(super) equalities: Vec<(Vec<u8>, Gate)>,
    /// The headers whose branches have only declarations and statement functions, each with the lower-case names to
    /// which it gives a value.
    pub function_headers: Vec<(PathBuf, BTreeSet<String>)>,
    pub(super) form: SourceForm,
    disabled_lines: Vec<RangeInclusive<u32>>,
}

/// A conditional whose `#endif` has not been reached.
struct OpenConditional {
    /// The condition under which the lines around the conditional are compiled.
    enclosing_condition: Gate,
    /// The condition under which the conditional is reached and none of its branches so far is taken.
    remaining_condition: Gate,
}

impl BranchModel {
    /// Returns the configuration of this file that sets the same macros as a configuration of another file or version.
    pub fn equivalent_configuration(&self, other: &Configuration) -> Configuration {
        let mut configuration = other.clone();
        for MacroOverride { name, setting, skipped_options } in &mut configuration.overrides {
            if let MacroSetting::Switched(_) | MacroSetting::OtherDefault = setting {
                continue;
            }
            // The options of a macro that this file does not know may still concern the modules that it uses.
            if let Some((_, namesake)) = self.inputs.iter().find(|(_, namesake)| namesake.name == *name) {
                skipped_options.clone_from(&namesake.skipped_options);
            }
        }
        configuration
    }

    /// Builds the model of a file in the given source form. `options` must be those of the primary configuration.
    pub fn new(path: &Path, bytes: &[u8], form: SourceForm, options: &PrescanOptions) -> Self {
        let unit = UnitOutline::new(path, bytes, form, options);
        let build = |value_tests| Self::build(&unit, MacroStates::new(&unit, options, value_tests), bytes, form);
        let (mut model, cutoffs) = limits::watch(|| build(ValueTests::Sampled));
        // The branch `#elif CASE == 30` is not dead code just because only the first values of `CASE` were tried.
        if !cutoffs.is_empty() {
            model.disabled_lines = limits::ignore(|| build(ValueTests::Open)).disabled_lines;
            ReachedCutoff::record_all(cutoffs);
        }
        model
    }

    fn build(unit: &UnitOutline, mut macros: MacroStates<'_>, bytes: &[u8], form: SourceForm) -> Self {
        let used_names = std::cell::LazyCell::new(|| words(bytes).collect::<FxHashSet<&[u8]>>());
        let (mut runs, mut errors, mut directives) = (Vec::new(), Vec::new(), Vec::new());
        let mut is_active = Gate::TRUE;
        // The open conditionals of the current text, and those of the texts that include it.
        let (mut open_conditionals, mut includers): (Vec<OpenConditional>, Vec<_>) = (Vec::new(), Vec::new());
        // Whether the current text is part of a statement of its includer, and whether the next included one is.
        let (mut is_fragment, mut includes_fragment) = (false, false);
        let file_macros = unit.file_macros();
        for &step in &unit.steps {
            let (text, index) = match step {
                UnitStep::Item(text, index) => (text, index),
                UnitStep::Enter => {
                    includers.push((std::mem::take(&mut open_conditionals), is_active, is_fragment));
                    is_fragment |= includes_fragment;
                    continue;
                }
                UnitStep::Leave => {
                    (open_conditionals, is_active, is_fragment) =
                        includers.pop().unwrap_or((Vec::new(), Gate::TRUE, false));
                    continue;
                }
            };
            let outline = &unit.texts[text].1;
            match &outline.items[index] {
                OutlineItem::If(condition) => {
                    let mut conditional =
                        OpenConditional { enclosing_condition: is_active, remaining_condition: is_active };
                    is_active = conditional.next_branch(Some(condition), &mut macros);
                    open_conditionals.push(conditional);
                }
                OutlineItem::Else(condition) => {
                    is_active = open_conditionals
                        .last_mut()
                        .map_or(is_active, |conditional| conditional.next_branch(condition.as_ref(), &mut macros));
                }
                OutlineItem::Endif => {
                    is_active = open_conditionals.pop().map_or(is_active, |conditional| conditional.enclosing_condition)
                }
                OutlineItem::Include { is_in_statement, .. } => includes_fragment = *is_in_statement,
                OutlineItem::Error => errors.push(is_active),
                OutlineItem::Macro(directive) => {
                    macros.apply(directive, text > 0, is_active);
                    directives.push((directive.clone(), is_active));
                    let is_conditional = is_active != Gate::TRUE && is_active != Gate::FALSE;
                    let names_file = file_macros.contains(&&directive.name[..]);
                    if is_conditional
                        && !directive.value().is_empty()
                        && (names_file || used_names.contains(&directive.name[..]))
                    {
                        let lines = directive.line..=directive.line;
                        let scope = if names_file { BranchScope::Code } else { BranchScope::Declarations };
                        runs.push(GuardedLines {
                            text_index: text,
                            lines,
                            code_lines: 1,
                            has_specification: false,
                            is_active,
                            scope,
                        });
                    }
                }
                OutlineItem::Text { lines, code_lines, has_specification, may_begin_function } => {
                    let scope = match outline.contents {
                        Contents::Declarations if text > 0 && !is_fragment => BranchScope::Declarations,
                        Contents::StatementFunctions(_) if text > 0 => BranchScope::StatementFunctions,
                        _ if *may_begin_function => BranchScope::Functions,
                        _ => BranchScope::Code,
                    };
                    runs.push(GuardedLines {
                        text_index: text,
                        lines: lines.clone(),
                        code_lines: *code_lines,
                        has_specification: *has_specification,
                        is_active,
                        scope,
                    });
                }
            }
        }
        let paths = unit.texts.iter().map(|(path, _)| path.clone()).collect();
        let MacroStates { circuit, inputs, equalities, .. } = macros;
        let disabled_runs = runs.iter().filter(|run| run.text_index == 0 && run.is_active == Gate::FALSE);
        let disabled_lines = disabled_runs.map(|run| run.lines.clone()).collect();
        BranchModel {
            circuit,
            inputs,
            paths,
            included_texts: unit.included_texts.clone(),
            runs,
            errors,
            directives,
            equalities,
            function_headers: unit.function_headers(),
            form,
            disabled_lines,
        }
    }

    /// Returns the lines of the file itself that no configuration compiles, such as those after `#if 0`.
    pub fn disabled_lines(&self) -> impl Iterator<Item = &RangeInclusive<u32>> {
        self.disabled_lines.iter()
    }

    /// Returns the contents of the files that any branch includes, or `None` if a macro names an included file.
    pub fn included_texts(&self) -> Option<impl Iterator<Item = &[u8]>> {
        Some(self.included_texts.as_ref()?.iter().map(|bytes| &bytes[..]))
    }
}

impl OpenConditional {
    /// Returns the condition under which the next branch of the conditional is compiled. `condition` is `None` for
    /// `#else`.
    fn next_branch(&mut self, condition: Option<&BranchCondition>, macros: &mut MacroStates<'_>) -> Gate {
        let is_true = condition.map_or(Gate::TRUE, |condition| macros.condition(condition));
        let is_active = macros.circuit.and(self.remaining_condition, is_true);
        self.remaining_condition = macros.circuit.and(self.remaining_condition, !is_true);
        is_active
    }
}

/// Returns a test for whether no build can compile a line of a text, as after `#if 0`.
pub fn disabled_lines(text: &SourceText) -> impl Fn(u32) -> bool {
    // The model gets no macros and no headers, so that only the file's own text can disable a line.
    let model =
        || BranchModel::new(&text.path, &text.bytes, guess_form(&text.path, &text.bytes), &PrescanOptions::default());
    move |line| text.disabled_lines.get_or_init(|| model().disabled_lines).iter().any(|lines| lines.contains(&line))
}
