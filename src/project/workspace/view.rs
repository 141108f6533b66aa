//! One file in one configuration of the preprocessor, as an analysis sees it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::hash::Hasher;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use camfort_diagnostics::Finding;
use camfort_semantics::names::{self, ModuleIndex, Resolved};
use camfort_semantics::procedures::FileProcedures;
use camfort_source::limits::Hint;
use camfort_source::{
    BranchModel, BranchScope, Configuration, FileBytes, MacroSetting, OPENACC_MACRO, OPENMP_MACRO, Prescanned,
    SourceForm, SourceText, SourceTexts, limits,
};
use camfort_syntax::{StatementId, Tree};
use rustc_hash::{FxHashSet, FxHasher};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::cache::CachedFile;
use super::coverage::Coverage;
use super::digest::digest;
use super::front_end;
use super::outline::FileOutline;
use super::project::Project;
use super::reading::PendingFile;
use super::view_data::{FileBuilds, Reading};

/// The number of includers in which all branches of a header of statement functions are analysed. Such a header may
/// have many exclusive sets of functions, and each set would cost every includer a configuration.
const COVERING_INCLUDERS: Hint = 2;

/// A file of a project, or a buffer that replaces it, in one preprocessor configuration. The syntax tree and the
/// resolved names are computed on first use, and all views of the file share them.
#[derive(Clone, Debug)]
pub struct FileView<'p> {
    project: &'p Project,
    pub(super) builds: Arc<FileBuilds>,
    pub(super) data: Arc<Reading>,
}

impl Project {
    /// Returns the view of a file in its primary configuration.
    ///
    /// # Errors
    ///
    /// When the file can't be read.
    pub fn read(&self, path: &Path) -> io::Result<FileView<'_>> {
        let bytes = self.options().files.read(path)?;
        Ok(FileView::new(self, self.parsed().get_or_insert(path, bytes), Configuration::default()))
    }

    /// Returns a view, in the primary configuration, that treats `bytes` as the contents of the file `path`. Other
    /// files still see the contents in the snapshot.
    pub fn view(&self, path: &Path, bytes: impl Into<Vec<u8>>) -> FileView<'_> {
        FileView::new(self, self.parsed().create(path, Arc::new(bytes.into())), Configuration::default())
    }
}

impl<'p> FileView<'p> {
    fn new(project: &'p Project, builds: Arc<FileBuilds>, configuration: Configuration) -> Self {
        let data = builds.file.readings.get_or_compute(&configuration, || Reading::new(configuration.clone()));
        FileView { project, builds, data }
    }

    /// Returns the project whose modules the file sees.
    pub fn project(&self) -> &'p Project {
        self.project
    }

    /// Returns the file's path, as the user gave it or as file discovery found it.
    pub fn path(&self) -> &Path {
        &self.builds.file.text.path
    }

    pub fn bytes(&self) -> &[u8] {
        self.shared_bytes()
    }

    /// Returns [`FileView::bytes`] in a form that can outlive the view.
    pub fn shared_bytes(&self) -> &FileBytes {
        &self.builds.file.text.bytes
    }

    pub fn configuration(&self) -> &Configuration {
        &self.data.configuration
    }

    /// Returns the file's syntax tree, in the source form and line length that parse best.
    pub fn tree(&self) -> &Tree {
        self.shared_tree()
    }

    /// Returns [`FileView::tree`] in a form that can outlive the view.
    pub fn shared_tree(&self) -> &Arc<Tree> {
        self.data.tree.get_or_init(|| Arc::new(self.parse(self.configuration())))
    }

    pub(super) fn parse(&self, configuration: &Configuration) -> Tree {
        let _span = tracing::debug_span!("parse", path = ?self.path(), macros = configuration.description()).entered();
        let file = PendingFile::new(&self.builds.file.text, self.project.options(), configuration);
        let tree =
            file.parse_from(self.builds.file.take_prescan(configuration).unwrap_or_else(|| file.first_prescan()));
        self.builds.file.add_size_of_tree(&tree);
        tree
    }

    pub(super) fn resolve(&self, tree: &Tree, index: &ModuleIndex) -> Resolved {
        let _span = tracing::debug_span!("resolve", path = ?self.path()).entered();
        let names = limits::locate(|| (self.path().to_path_buf(), 1), || names::resolve(tree, index));
        self.builds.file.add_size_of_names(&names);
        names
    }

    /// Returns the view of the file as compiled with OpenMP. Returns `None` unless the file has directives and also
    /// uses `!$` lines or `_OPENMP`.
    pub fn with_openmp(&self) -> Option<FileView<'p>> {
        let source = &self.tree().source;
        (!source.directives.is_empty() && !source.has_openmp && self.depends_on_openmp())
            .then(|| self.in_openmp_build())
    }

    /// Returns whether the file has `!$` lines or mentions `_OPENMP`.
    pub fn depends_on_openmp(&self) -> bool {
        !self.tree().source.conditional_lines.is_empty() || self.mentions(OPENMP_MACRO.0)
    }

    /// Returns the view of the file as compiled with OpenACC and without OpenMP. Returns `None` unless the file
    /// mentions `_OPENACC`.
    pub fn with_openacc(&self) -> Option<FileView<'p>> {
        let (name, date) = OPENACC_MACRO;
        if !self.mentions(name) {
            return None;
        }
        let serial = self.configuration().clone().with_openmp(false, self.tree().source.dialect);
        Some(self.in_configuration(serial.with_override(name, MacroSetting::Exact(date))))
    }

    /// Returns whether a word occurs in the file or in a file that it includes, in any preprocessor branch.
    fn mentions(&self, word: &str) -> bool {
        self.texts().all().iter().any(|text| memchr::memmem::find(&text.bytes, word.as_bytes()).is_some())
    }

    /// Returns the view of the file as compiled with OpenMP, even if that makes no difference.
    pub fn in_openmp_build(&self) -> FileView<'p> {
        self.in_configuration(Configuration { has_openmp: true, ..self.configuration().clone() })
    }

    /// Returns the view in which the `!$` lines are code if they are comments in this one, and the other way round.
    pub fn with_openmp_toggled(&self) -> FileView<'p> {
        let source = &self.tree().source;
        self.in_configuration(self.configuration().clone().with_openmp(!source.has_openmp, source.dialect))
    }

    pub fn names(&self) -> &Resolved {
        self.data.names.get_or_init(|| self.resolve(self.tree(), self.project.index_in(self.configuration())))
    }

    /// Returns the file's procedures. Their implicit effects are derived once for all callers.
    pub fn procedures(&self) -> FileProcedures<'_> {
        FileProcedures::new(self.tree(), self.names()).with_shared_effects(self.data.implicit_effects.clone())
    }

    /// Returns the file's names as the modules declare them in all their preprocessor branches. Returns `None` if no
    /// imported integer constant or bound depends on a branch.
    pub fn names_in_all_branches(&self) -> Option<Resolved> {
        let merged_index = self.project.merged_index.as_ref()?;
        let is_varying =
            self.configuration().is_primary() && self.names().has_varying_import(self.tree(), merged_index);
        is_varying.then(|| names::resolve(self.tree(), merged_index))
    }

    /// Like [`Self::names_in_all_branches`], unless the user or the build description has chosen the macros.
    pub fn names_in_any_build(&self) -> Option<Resolved> {
        let options = self.project.options();
        let is_chosen = !options.defines.is_empty() || options.build.options(self.path()).is_some();
        if is_chosen { None } else { self.names_in_all_branches() }
    }

    /// Returns the source text of the file and of the files that it includes.
    pub fn texts(&self) -> &SourceTexts {
        &self.tree().source.texts
    }

    /// Returns this view, followed by a view for each non-primary preprocessor configuration of the file. Returns only
    /// this view if it is itself non-primary, or if only primary configurations are analysed.
    pub fn configurations(&self) -> Vec<FileView<'p>> {
        if !self.is_default() {
            return vec![self.clone()];
        }
        let find = || {
            let primary = self.primary();
            primary.further_views(primary.own_scope()).into_iter().map(|view| view.data).collect()
        };
        let further_readings = self.builds.further_configurations.get_or_init(find);
        [&self.data].into_iter().chain(further_readings).map(|data| self.with_reading(Arc::clone(data))).collect()
    }

    /// Returns the branches that the [configurations](FileView::configurations) of this file must reach.
    fn own_scope(&self) -> BranchScope {
        let is_covered_here = |header: &Path| {
            let includers = self.project.includers(header);
            includers.len() <= COVERING_INCLUDERS
                || includers[..COVERING_INCLUDERS].iter().any(|path| path == self.path())
        };
        if self.function_headers().iter().any(|(header, _)| is_covered_here(header)) {
            return BranchScope::StatementFunctions;
        }
        BranchScope::Code
    }

    /// Returns the headers of statement functions that have branches, each with the names to which it gives a value.
    fn function_headers(&self) -> &[(PathBuf, BTreeSet<String>)] {
        if self.project.options().max_configurations == 0 || self.tree().source.inactive_spans.is_empty() {
            return &[];
        }
        &self.branch_model().function_headers
    }

    /// Returns the headers of statement functions whose branches the [configurations](FileView::configurations) leave
    /// to other includers, each with the lower-case names to which it gives a value.
    pub fn skipped_headers(&self) -> &[(PathBuf, BTreeSet<String>)] {
        if self.own_scope() == BranchScope::StatementFunctions { &[] } else { self.function_headers() }
    }

    /// Returns further configurations that reach the branches of all included statement functions too.
    pub fn function_configurations(&self) -> Vec<FileView<'p>> {
        self.further_views(BranchScope::StatementFunctions)
    }

    /// Returns [`FileView::configurations`], followed by their builds with OpenMP toggled where those differ.
    pub fn all_builds(&self) -> Vec<FileView<'p>> {
        let views = self.configurations();
        let openmp_views = views.iter().filter(|view| view.depends_on_openmp()).map(FileView::with_openmp_toggled);
        views.iter().cloned().chain(openmp_views).collect()
    }

    fn is_default(&self) -> bool {
        *self.configuration() == Configuration::default()
    }

    pub(super) fn with_reading(&self, data: Arc<Reading>) -> Self {
        FileView { data, ..self.clone() }
    }

    /// Returns a primary view of the file whose inactive branches are not parsed, and count as analysed. Use it if they
    /// have nothing that concerns the analysis.
    #[must_use]
    pub fn without_further_configurations(&self) -> Self {
        let builds =
            FileBuilds { omits_further_configurations: true, ..FileBuilds::new(Arc::clone(&self.builds.file)) };
        builds.further_configurations.get_or_init(Vec::new);
        FileView::new(self.project, Arc::new(builds), Configuration::default())
    }

    pub(super) fn omits_further_configurations(&self) -> bool {
        self.builds.omits_further_configurations
    }

    /// Returns a primary view of the file whose further configurations set the same macros as `others`, which belong to
    /// another version of it. Unless `suffices` accepts the resulting views, the file's own configurations follow them.
    pub fn with_configurations(&self, others: &[Configuration], suffices: &dyn Fn(&[FileView<'p>]) -> bool) -> Self {
        let builds = Arc::new(FileBuilds::new(Arc::clone(&self.builds.file)));
        let primary = FileView::new(self.project, builds, Configuration::default());
        let equivalent = |other| primary.in_configuration(primary.branch_model().equivalent_configuration(other));
        let mut views = Vec::from_iter([primary.clone()].into_iter().chain(others.iter().map(equivalent)));
        if !suffices(&views) {
            let mut further_views = primary.further_views(primary.own_scope());
            further_views.retain(|further| views.iter().all(|view| view.configuration() != further.configuration()));
            views.extend(further_views);
        }
        primary.builds.further_configurations.get_or_init(|| views.drain(1..).map(|view| view.data).collect());
        primary
    }

    /// Returns additional views that also activate the preprocessor branches of headers that contain only declarations.
    /// A view is omitted if it includes a file that is not among [`FileView::all_texts`], because findings could not
    /// quote that file.
    pub fn declaration_configurations(&self) -> Vec<FileView<'p>> {
        let mut views = self.further_views(BranchScope::Declarations);
        views.retain(|view| view.texts().all().iter().all(|text| self.all_texts().find_by_path(&text.path).is_some()));
        views
    }

    pub(super) fn further_views(&self, scope: BranchScope) -> Vec<FileView<'p>> {
        let limit = self.project.options().max_configurations;
        if limit == 0 || !self.configuration().is_primary() || self.tree().source.inactive_spans.is_empty() {
            return Vec::new();
        }
        let configurations = self.branch_model().additional_configurations(scope, limit);
        configurations.into_iter().map(|configuration| self.in_configuration(configuration)).collect()
    }

    /// Returns a view of the same text whose names have other meanings. `names` must belong to this view's tree.
    pub fn with_names(&self, names: Resolved) -> FileView<'p> {
        let view = self.with_reading(Reading::new(self.configuration().clone()));
        view.data.tree.get_or_init(|| Arc::clone(self.shared_tree()));
        view.data.names.get_or_init(|| names);
        view
    }

    /// Returns a view of an edited text of the file, in the same configuration.
    pub fn with_text(&self, bytes: Vec<u8>) -> FileView<'p> {
        self.project.view(self.path(), bytes).in_configuration(self.configuration().clone())
    }

    /// Returns the view of the same text in another configuration.
    pub fn in_configuration(&self, configuration: Configuration) -> FileView<'p> {
        FileView::new(self.project, Arc::clone(&self.builds), configuration)
    }

    /// Returns the conditions of the file's preprocessor branches.
    pub fn branch_model(&self) -> &BranchModel {
        self.builds.file.branch_model(self.tree().source.form, self.project.options())
    }

    /// Returns a result about this view from the project's cache, or computes and stores it. The result must depend
    /// only on the view, on other files and on the project's declarations. Its type identifies the computation.
    pub fn cached<T: Serialize + DeserializeOwned>(&self, compute: &dyn Fn() -> T) -> T {
        self.project.cache().map_or_else(compute, |cache| cache.get_or_compute(self, compute))
    }

    pub(super) fn text_digest(&self) -> u128 {
        *self.builds.file.text_digest.get_or_init(|| digest(self.bytes()))
    }

    /// Returns the statements that the primary configuration lacks or expands differently, in ascending order. Returns
    /// `None` if this is the primary configuration.
    pub fn added_statements(&self) -> Option<Vec<StatementId>> {
        let primary = (!self.configuration().is_primary()).then(|| self.primary())?;
        let (old, new) = (&primary.tree().source, &self.tree().source);
        let primary_statements: FxHashSet<_> =
            old.statements.iter().map(|statement| (statement.span, old.text(statement))).collect();
        let translate = old.texts.span_converter(&new.texts);
        let statements = self.tree().statements.indices().zip(&new.statements);
        let added_statements = statements
            .filter(|(_, statement)| !primary_statements.contains(&(translate(statement.span), new.text(statement))));
        Some(added_statements.map(|(id, _)| id).collect())
    }

    /// Returns the view of the same text in the primary configuration.
    pub fn primary(&self) -> FileView<'p> {
        self.in_configuration(Configuration::default())
    }

    /// Returns what a report needs to know about the file, without parsing the file if the cache knows it.
    pub fn outline(&self) -> &FileOutline {
        self.builds.outline.get_or_init(|| {
            let primary = self.primary();
            primary.cached(&|| primary.compute_outline())
        })
    }

    fn compute_outline(&self) -> FileOutline {
        let included_paths = self.parsed_texts().all()[1..].iter().map(|text| text.path.clone()).collect();
        let unparsed_statements = self.tree().unparsed_statements().map(|(span, reason)| (span, reason.to_owned()));
        FileOutline {
            coverage: Coverage::new(self),
            form: self.tree().source.form,
            statement_count: self.statement_count(),
            unparsed_statements: unparsed_statements.collect(),
            included: included_paths,
        }
    }

    /// Returns whether the project has files of this name with different contents. A build may use any of these files,
    /// even if one of them is in the directory of the including file.
    pub fn has_header_versions(&self, name: &str) -> bool {
        self.project.options().headers.has_versions(name)
    }

    /// Returns [`FileView::texts`], followed by the files that only further configurations include. Merged findings
    /// refer to these texts.
    pub fn all_texts(&self) -> &SourceTexts {
        if self.is_default() && !self.data.tree.is_set() && self.project.cache().is_some() {
            let outline = self.outline();
            return self
                .builds
                .all_texts
                .get_or_init(|| outline.texts(self.path(), self.shared_bytes(), &self.project.options().files));
        }
        self.parsed_texts()
    }

    /// Like [`FileView::all_texts`], but takes the texts from the syntax trees.
    pub(super) fn parsed_texts(&self) -> &SourceTexts {
        let views = self.configurations();
        if views.len() == 1 {
            return self.texts();
        }
        self.builds.all_texts.get_or_init(|| {
            let mut texts = self.texts().clone();
            views[1..].iter().for_each(|view| texts.add_missing(view.texts()));
            texts
        })
    }

    /// Returns whether a line of the file, or of a file that it includes, is compiled in this configuration.
    pub fn is_active(&self, path: &Path, line: u32) -> bool {
        let is_active = |text: &SourceText| {
            let offset = text.base + text.line_start(line);
            !self.tree().source.inactive_spans.iter().any(|span| (span.start..span.end).contains(&offset))
        };
        self.texts().all().iter().any(|text| text.path == path && is_active(text))
    }

    /// Returns the number of statements in all configurations. A statement that is in several configurations counts
    /// once.
    pub fn statement_count(&self) -> usize {
        let views = self.configurations();
        let mut count = self.tree().statements.len();
        if views.len() > 1 {
            let mut seen: FxHashSet<u32> = FxHashSet::default();
            for view in &views {
                let translate = self.parsed_texts().span_converter(view.texts());
                let starts = view.tree().statements.iter().map(|statement| translate(statement.span).start);
                let new = starts.filter(|&start| seen.insert(start)).count();
                count += if view.configuration().is_primary() { 0 } else { new };
            }
        }
        count
    }

    /// Returns the findings of prescanning, parsing and name resolution, grouped by rule and in source order.
    pub fn front_end_findings(&self) -> Vec<Finding> {
        self.front_end_findings_with(self.names())
    }

    /// Like [`FileView::front_end_findings`], but takes the notes of name resolution from `names`.
    pub(super) fn front_end_findings_with(&self, names: &Resolved) -> Vec<Finding> {
        let is_included = || !self.project.includers(&self.texts().root().path).is_empty();
        front_end::findings(self.tree(), names, &self.project.options().headers, &is_included)
    }

    /// Returns whether another version of the file has the same statements in each configuration of this version. The
    /// values of `__LINE__` and `__FILE__` may differ.
    pub fn is_same_program_as(&self, other: &FileView<'_>) -> bool {
        // `__LINE__` is fixed here, because the project of the language server gives it its real value.
        let hash =
            |view: &FileView<'_>, configuration: &_| view.fingerprint(&view.tree().source, configuration, Some(0));
        let is_same = |configuration: &Configuration| {
            hash(self, configuration) == hash(other, &other.branch_model().equivalent_configuration(configuration))
        };
        hash(self, self.configuration()) == hash(other, other.configuration())
            && self.configurations()[1..].iter().map(FileView::configuration).all(is_same)
            && (!self.depends_on_openmp() && !other.depends_on_openmp()
                || is_same(self.with_openmp_toggled().configuration()))
    }

    /// Returns whether a copy of the file with changed comments has the same statements in every configuration, when it
    /// is read in the same source form. The value of `__LINE__` may differ.
    pub fn has_same_statements(&self, edited: &FileView<'_>) -> bool {
        self.configurations().iter().all(|view| {
            let source = &view.tree().source;
            // The comments may also have moved an `#undef` of an included file that the configuration skips.
            let equivalent = || edited.branch_model().equivalent_configuration(view.configuration());
            edited.fingerprint(source, view.configuration(), None) == fingerprint(source)
                || edited.fingerprint(source, &equivalent(), Some(0))
                    == self.fingerprint(source, view.configuration(), Some(0))
        })
    }

    /// Hashes the statements of this text, ignoring comments. It is read with the source form and line length of
    /// `first`, and `line` overrides the value of `__LINE__` and makes `__FILE__` empty.
    fn fingerprint(&self, first: &Prescanned, configuration: &Configuration, line: Option<u32>) -> u64 {
        let mut options = Cow::Borrowed(self.project.options());
        if let Some(line) = line {
            options.to_mut().fix_position_macros(line);
        }
        fingerprint(&PendingFile::new(&self.builds.file.text, &options, configuration).prescan_like(first))
    }
}

impl CachedFile for FileView<'_> {
    fn path(&self) -> &Path {
        FileView::path(self)
    }

    fn identity_digest(&self) -> u128 {
        // The real path decides which headers and modules are nearest.
        let real_path = self.project.options().files.real_path(self.path());
        digest(&(self.path(), real_path, self.configuration(), self.omits_further_configurations()))
    }

    fn text_digest(&self) -> u128 {
        FileView::text_digest(self)
    }

    fn overview_digest(&self, path: &Path) -> Option<u128> {
        self.project.overview_digest(path)
    }
}

fn fingerprint(source: &Prescanned) -> u64 {
    let mut hasher = FxHasher::default();
    hasher.write_u8(u8::from(source.form == SourceForm::Fixed));
    for statement in &source.statements {
        hasher.write_u32(statement.label.unwrap_or(u32::MAX));
        hasher.write_u32(statement.end);
    }
    hasher.write(&source.cooked);
    hasher.finish()
}
