//! A reading of a file that does not depend on the macros of one build.
//!
//! A comment in the source must be right for every build, but a configuration shows the modules and the macros of only
//! one. In this reading, a module declares what its preprocessor branches have in common, and a varying macro that
//! stands for an array element is the array that it appears to be. A [local](local_defines) macro keeps its name, as it
//! does in a fresh clone, and no compiler option saves a variable.

use std::sync::Arc;

use camfort_diagnostics::Finding;
use camfort_semantics::flow::assignment_of;
use camfort_semantics::names::{self, NameNote};
use camfort_source::{Configuration, MacroForm, VaryingMacros, macro_name};
use camfort_syntax::Tree;

use super::reading::{fault_count, local_defines};
use super::variants::number_macros;
use super::view::FileView;
use super::view_data::Reading;

impl<'p> FileView<'p> {
    /// Returns the macros whose expansion depends on the build. They are the same in all configurations of the file.
    pub fn varying_macros(&self) -> Arc<VaryingMacros> {
        let find = || {
            let primary = self.primary();
            let mut chosen = primary.local_defines_to_expand();
            let header_numbers = number_macros(&primary.tree().source, |span| !primary.texts().is_in_root(span));
            chosen.extend(header_numbers.filter(|name| self.project().compares_macro(name)));
            if primary.tree().source.conditionals.is_empty() && chosen.is_empty() {
                return VaryingMacros::new();
            }
            primary.branch_model().varying_macros(primary.parsed_texts(), &chosen)
        };
        Arc::clone(self.builds.varying_macros.get_or_init(|| Arc::new(find())))
    }

    fn local_defines(&self) -> Vec<String> {
        local_defines(self.project().options(), &self.tree().source)
    }

    /// Returns the definitions of the local macros that cannot keep their names, and vary instead. The file may not
    /// parse without them, and a fresh clone expands a macro in the branch that `#if ORDER == 4` selects.
    fn local_defines_to_expand(&self) -> Vec<String> {
        let mut defines = self.local_defines();
        if defines.is_empty() || self.tree().source.macro_uses.is_empty() && self.configurations().len() == 1 {
            return Vec::new();
        }
        let unexpanded = defines.iter().map(|define| macro_name(define).to_owned()).collect();
        let tree = self.parse(&Configuration { unexpanded, ..Configuration::default() });
        if tree.statements.len() == self.tree().statements.len() && fault_count(&tree) <= fault_count(self.tree()) {
            defines.retain(|define| self.branch_model().compares(macro_name(define)));
        }
        defines
    }

    /// Returns the build-independent reading of this view. Both views have the same statement ids and spans, but their
    /// names and symbols differ.
    pub fn in_any_build(&self) -> FileView<'p> {
        let cell = self.builds.in_any_build.get_or_compute(self.configuration(), Arc::default);
        let read = || self.in_configuration(self.configuration().clone()).reading_in_any_build();
        self.with_reading(Arc::clone(cell.get_or_init(read)))
    }

    fn reading_in_any_build(&self) -> Arc<Reading> {
        let macros = self.varying_macros();
        let arrays = macros.iter().filter_map(|(name, varying_macro)| match varying_macro.form {
            MacroForm::Element { rank } => Some((name.as_str(), rank)),
            MacroForm::Alias | MacroForm::Other => None,
        });
        let arrays: Vec<(&str, usize)> = arrays.collect();
        let merged_index = self.project().merged_index.as_deref();
        let has_same_modules = merged_index.is_none() || !self.configuration().is_primary();
        let local_defines = self.local_defines();
        let local_names =
            local_defines.iter().map(|define| macro_name(define)).filter(|name| !macros.contains_key(*name));
        let tree = self.tree_as_written(local_names.chain(arrays.iter().map(|&(name, _)| name)).collect());
        let saves_locals = self.tree().source.dialect.saved_locals == Some(true);
        if tree.is_none() && arrays.is_empty() && has_same_modules && !saves_locals {
            return Arc::clone(&self.data);
        }
        let reading = Reading::new(self.configuration().clone());
        let tree = tree.map_or_else(|| Arc::clone(self.shared_tree()), Arc::new);
        let mut resolved = self.resolve(&tree, merged_index.unwrap_or(self.project().index()));
        resolved.declare_arrays(&tree, &arrays);
        resolved.ignore_saving_by_dialect();
        reading.tree.get_or_init(|| tree);
        reading.names.get_or_init(|| resolved);
        reading
    }

    /// Returns [`FileView::front_end_findings`]. `reading` is this view or its build-independent reading, whose names
    /// nearly always have the same notes and save a second resolution.
    pub fn front_end_findings_beside(&self, reading: &FileView<'_>) -> Vec<Finding> {
        // The build-independent reading may find more modules, and more cycles among them.
        let notes = &reading.names().notes;
        let is_same = notes.iter().all(|(_, note)| matches!(note, NameNote::ModuleNotFound(_)))
            && notes.len() == names::missing_modules(self.tree(), self.project().index_in(self.configuration())).len();
        self.front_end_findings_with(if is_same { reading.names() } else { self.names() })
    }

    /// Returns the tree in which some macros are not expanded, and fypp's `${…}$` in assignments are
    /// ordinary names. Returns `None` if this view's tree must be used.
    fn tree_as_written(&self, macros: Vec<&str>) -> Option<Tree> {
        let source = &self.tree().source;
        if (macros.is_empty() || source.macro_uses.is_empty()) && !source.is_fypp {
            return None;
        }
        let unexpanded = macros.into_iter().map(str::to_owned).collect();
        let configuration = Configuration { unexpanded, ..self.configuration().clone() };
        let mut tree = self.parse(&configuration);
        for (statement, logical_statement) in tree.statements.iter().zip(&mut tree.source.statements) {
            let text = tree.source.texts.bytes(statement.span);
            let has_directive = text.windows(2).any(|pair| matches!(pair, [b'#' | b'@', _] | b"$:"));
            logical_statement.is_fypp_generated &= has_directive || assignment_of(&statement.kind).is_none();
        }
        (tree.statements.len() == self.tree().statements.len()).then_some(tree)
    }
}
