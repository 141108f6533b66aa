//! The builds of a project in which its reals may have other kinds than in the primary configuration.
//!
//! Many models are compiled with an option such as `-r8` that only a Makefile shows, or choose their working precision
//! with `#ifdef`. A result that depends on a kind must hold in these builds too.

use std::collections::BTreeMap;
use std::path::Path;

use camfort_semantics::names::SymbolKind;
use camfort_source::{Configuration, MacroOverride, MacroSetting, Span};
use camfort_syntax::{Identifier, StatementKind, UseItem, declarative};

use super::{DEFAULT_MAX_CONFIGURATIONS, FileView, Project, SourceOptions};

/// The kind of default reals after an option such as `-r8`.
const PROMOTED_KIND: u8 = 8;
/// The kinds that reals have with the usual compilers.
const REAL_KINDS: [i64; 4] = [4, 8, 10, 16];

impl Project {
    /// Returns the project with default reals of 8 bytes, if that kind is unknown for one of the `files`.
    pub fn with_promoted_reals<'f>(&self, mut files: impl Iterator<Item = &'f Path>) -> Option<Project> {
        let options = self.options();
        let is_unknown = files.any(|path| options.dialect_of(path).default_real.is_none());
        is_unknown.then(|| self.with_options(SourceOptions { assumed_real: Some(PROMOTED_KIND), ..options.clone() }))
    }

    /// Returns a configuration for each kind that a module chooses with the preprocessor, in which that kind is another
    /// one. It overrides as few macros as possible, and none that the user has set.
    pub fn configurations_with_other_kinds(&self) -> Vec<Configuration> {
        let mut configurations = Vec::new();
        for view in self.varying_files().into_iter().filter_map(|path| self.read(path).ok()) {
            let is_set = |setting: &MacroOverride| self.options().sets_macro(view.path(), &setting.name);
            for (name, (kind, _)) in chosen_kinds(&view) {
                let configuration = configuration_with_other_kind(&view, &name, &kind);
                let is_new = |new: &Configuration| !configurations.contains(new) && !new.overrides.iter().any(is_set);
                configurations.extend(configuration.filter(is_new));
            }
        }
        configurations
    }

    /// Returns the project in each build with other kinds that neither the source nor the user has ruled out.
    /// These include the builds in which the files that a compilation database omits have the options of the others.
    pub fn builds_with_other_kinds(&self) -> impl Iterator<Item = Project> {
        let promoted = std::iter::once_with(|| self.with_promoted_reals(self.all_paths())).flatten();
        let configurations = std::iter::once_with(|| {
            if self.options().max_configurations > 0 {
                return self.configurations_with_other_kinds();
            }
            let options = SourceOptions { max_configurations: DEFAULT_MAX_CONFIGURATIONS, ..self.options().clone() };
            self.with_options(options).configurations_with_other_kinds()
        });
        let configurations = configurations.flatten();
        let listed = std::iter::once_with(|| &self.options_for_omitted_files().sets).flatten();
        listed
            .map(|listed| self.assuming(listed))
            .chain(promoted)
            .chain(configurations.filter_map(|configuration| Some(self.with_options(self.choosing(configuration)?))))
    }

    /// Returns the options whose primary configuration is a further one, if `-D` can select it and no build
    /// description has chosen the macros.
    fn choosing(&self, configuration: Configuration) -> Option<SourceOptions> {
        let mut options = self.options().clone();
        if self.all_paths().any(|path| options.build.lists(path)) {
            return None;
        }
        for MacroOverride { name, setting, skipped_options } in configuration.overrides {
            match setting {
                MacroSetting::Exact(value) | MacroSetting::Example(value) if skipped_options.is_empty() => {
                    options.defines.push(format!("{name}={value}"));
                }
                _ => return None,
            }
        }
        Some(options)
    }
}

/// Returns a configuration in which the constant with a lower-case name does not have the value `kind`.
fn configuration_with_other_kind(view: &FileView<'_>, name: &str, kind: &str) -> Option<Configuration> {
    let changed_declaration = |other: &FileView<'_>| {
        chosen_kinds(other).remove(name).filter(|(other_kind, _)| other_kind != kind).map(|(_, span)| span)
    };
    view.declaration_configurations().iter().find_map(|further| {
        let (path, start, _) = further.texts().locate(changed_declaration(further)?);
        let mut combinations = view.branch_model().named_combinations(further.configuration());
        let minimal = combinations
            .candidates_near(&[(path, start.line)])
            .find(|candidate| changed_declaration(&view.in_configuration(candidate.clone())).is_some());
        Some(minimal.unwrap_or_else(|| further.configuration().clone()))
    })
}

/// Returns the constants of a file's modules that may be kinds, and that the preprocessor has chosen. Each comes with
/// its value, or the name that it renames, and with its statement.
fn chosen_kinds(view: &FileView<'_>) -> BTreeMap<String, (String, Span)> {
    let (tree, mut kinds) = (view.tree(), BTreeMap::new());
    for (id, statement) in tree.statements.iter_enumerated() {
        let is_conditional = |lines: &Span| lines.start < statement.span.end && statement.span.start < lines.end;
        let is_in_module = tree.unit_of[id].is_some_and(|unit| tree.module_name(unit).is_some());
        if !is_in_module
            || !matches!(statement.kind, declarative!())
            || !tree.is_from_macro(id) && !tree.source.conditionals.iter().any(is_conditional)
        {
            continue;
        }
        if let StatementKind::Use { items, .. } = &statement.kind {
            let text = |name: Identifier| tree.names.text(name.name).to_owned();
            let renamings = items.iter().filter_map(UseItem::renaming);
            kinds.extend(renamings.map(|(local, remote)| (text(local), (text(remote), statement.span))));
            continue;
        }
        for word in camfort_source::words(tree.source.texts.bytes(statement.span)) {
            let text = String::from_utf8_lossy(word).to_ascii_lowercase();
            if let Some(symbol) = tree.names.get(&text).and_then(|name| view.names().symbol_at(id, name))
                && let SymbolKind::Parameter(Some(kind)) = view.names().symbol(symbol).kind
                && REAL_KINDS.contains(&kind)
            {
                kinds.insert(text, (kind.to_string(), statement.span));
            }
        }
    }
    kinds
}
