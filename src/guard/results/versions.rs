//! Pairs the files, preprocessor configurations, units and array elements of the two versions.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use camfort_interpreter::Layout;
use camfort_interpreter::program::{File, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::program::{SourceFile, Versions};
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_source::Configuration;
use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::changes::UnitChanges;
use super::meaning::module_declarations;
use crate::align::dimensions::LayoutChange;
use crate::compare::ProgramComparison;
use crate::record::words::{FileWords, WordScanner};
use crate::snapshot::affine::is_zero;
use crate::snapshot::unqualified_name;

/// The indices of the two versions in the arrays that hold something for each.
pub(super) const OLD: usize = 0;
pub(super) const NEW: usize = 1;
pub(super) const VERSION_NAMES: [&str; 2] = ["old", "new"];

/// Returns the files of each version that differ from the other version, or that include such a file.
pub(super) fn edited_files<'v>(driver: &Driver, versions: &'v Versions) -> [Vec<&'v SourceFile>; 2] {
    let Versions { old, new } = versions;
    let (includes, scanner) = (old.changed_includes(new), WordScanner::new(&new.options));
    let has_same_includes = |file: &&SourceFile| {
        let mentions_none = |words: FileWords| !includes.iter().any(|name| words.contains(name));
        includes.is_empty() || new.read(file).is_some_and(|text| mentions_none(scanner.words(&text)))
    };
    let identical_files = Vec::from_iter(versions.identical_files());
    let verdicts = identical_files.iter().zip(driver.map(&identical_files, has_same_includes));
    let unchanged: FxHashSet<&str> =
        verdicts.filter_map(|(file, is_unchanged)| is_unchanged.then_some(file.name.as_str())).collect();
    [old, new].map(|program| program.files.iter().filter(|file| !unchanged.contains(file.name.as_str())).collect())
}

/// The facts about a change that hold in all configurations.
pub(super) struct Surroundings {
    /// The path of each old file by its name.
    old_paths: FxHashMap<String, PathBuf>,
    /// The edited files of each version, in which a moved procedure is looked for.
    edited_paths: [Vec<PathBuf>; 2],
    /// The files of each version whose changed procedures get a verdict.
    pub(super) named_paths: [FxHashSet<PathBuf>; 2],
    /// The module entities and components whose declarations or layouts changed.
    pub(super) redeclared_names: FxHashSet<String>,
    /// The macros that only the conditionals of one version test, if the other version has such macros too.
    pub(super) exchanged_macros: [BTreeSet<String>; 2],
    /// The changed layouts by the arrays' qualified names.
    pub(super) layouts: FxHashMap<String, LayoutChange>,
}

impl Surroundings {
    pub(super) fn new(
        versions: &Versions,
        programs: &[Program<'_>; 2],
        edited: &[Vec<&SourceFile>; 2],
        comparison: &ProgramComparison,
    ) -> Self {
        let edited_paths = edited.each_ref().map(|files| Vec::from_iter(files.iter().map(|file| file.path.clone())));
        let [old_declarations, new_declarations] = [OLD, NEW].map(|side| {
            let files = edited_paths[side].iter().filter_map(|path| programs[side].file_at(path));
            FxHashMap::from_iter(files.flat_map(module_declarations))
        });
        let is_redeclared = |&(name, hash): &(&String, &u64)| old_declarations.get(name).is_some_and(|old| old != hash);
        let mut names = Vec::from_iter(new_declarations.iter().filter(is_redeclared).map(|(name, _)| name.as_str()));
        let moved = comparison.arrays.iter().filter(|array| array.layout.moves_indices());
        let layouts: FxHashMap<_, _> = moved.map(|array| (array.array.clone(), array.layout.clone())).collect();
        // The names of other arrays are those of a module, a type or a COMMON block, followed by their own.
        names.extend(
            layouts
                .keys()
                .map(String::as_str)
                .filter(|name| new_declarations.contains_key(*name) || name.contains(['%', '/'])),
        );
        let [old_macros, new_macros] = [(&versions.old, OLD), (&versions.new, NEW)].map(|(program, side)| {
            BTreeSet::from_iter(
                edited[side].iter().filter_map(|file| program.read(file)).flat_map(|text| tested_macros(&text.bytes)),
            )
        });
        let own_macros = [&old_macros - &new_macros, &new_macros - &old_macros];
        Surroundings {
            exchanged_macros: if own_macros.iter().any(BTreeSet::is_empty) { Default::default() } else { own_macros },
            old_paths: versions.old.files.iter().map(|file| (file.name.clone(), file.path.clone())).collect(),
            redeclared_names: names.into_iter().map(|name| unqualified_name(name).to_owned()).collect(),
            named_paths: [&versions.old, &versions.new].map(|program| program.paths().into_iter().collect()),
            edited_paths,
            layouts,
        }
    }

    /// Returns the paths of a new file's old version, if it has one, and of the file itself.
    pub(super) fn paths_of<'s>(&'s self, file: &'s SourceFile) -> [Option<&'s Path>; 2] {
        [self.old_paths.get(&file.name).map(PathBuf::as_path), Some(&file.path)]
    }

    /// Returns how one version's elements of an array correspond to the old version's.
    pub(super) fn layout(&self, side: usize, array: &str) -> Option<Layout> {
        let change = self.layouts.get(array).filter(|change| change.is_known && change.rank() == change.old_rank)?;
        let dimension = |old: usize| {
            let new = change.old_dimensions.iter().position(|&own| own == Some(old))?;
            Some((if side == OLD { old } else { new }, !is_zero(&change.bounds[new].shift)))
        };
        Some(Layout { dimensions: (0..change.old_rank).map(dimension).collect::<Option<_>>()? })
    }
}

/// Returns the names in the preprocessor conditions of a text.
fn tested_macros(text: &[u8]) -> Vec<String> {
    let directives = text.split(|&byte| byte == b'\n').filter_map(|line| line.trim_ascii_start().strip_prefix(b"#"));
    let mut names = Vec::new();
    for mut words in directives.map(camfort_source::words) {
        if matches!(words.next(), Some(b"if" | b"ifdef" | b"ifndef" | b"elif")) {
            let is_name = |word: &&[u8]| *word != b"defined" && !word[0].is_ascii_digit();
            names.extend(words.filter(is_name).map(|word| String::from_utf8_lossy(word).into_owned()));
        }
    }
    names
}

/// Returns the further configurations of a file in either version, each as it applies to both.
pub(super) fn configurations(projects: &[Project; 2], paths: [Option<&Path>; 2]) -> Vec<[Configuration; 2]> {
    let views = [OLD, NEW].map(|side| projects[side].read(paths[side]?).ok());
    let mut pairs: Vec<[Configuration; 2]> = Vec::new();
    for (side, view) in [NEW, OLD].into_iter().filter_map(|side| Some((side, views[side].as_ref()?))) {
        let openmp = view.depends_on_openmp().then(|| view.in_openmp_build());
        for own in view.configurations()[1..].iter().chain(&openmp).map(FileView::configuration) {
            let translate = |other: &Option<FileView<'_>>| {
                other.as_ref().map_or_else(|| own.clone(), |other| other.branch_model().equivalent_configuration(own))
            };
            let pair =
                if side == NEW { [translate(&views[OLD]), own.clone()] } else { [own.clone(), translate(&views[NEW])] };
            if !pairs.contains(&pair) {
                pairs.push(pair);
            }
        }
    }
    pairs
}

/// Both versions of the program in one configuration.
pub(super) struct ProgramPair<'p> {
    pub(super) programs: &'p [Program<'p>; 2],
    pub(super) surroundings: &'p Surroundings,
    /// The changes of the units that have been compared, by their new versions.
    changes: Mutex<FxHashMap<UnitKey, Arc<UnitChanges>>>,
}

impl<'p> ProgramPair<'p> {
    pub(super) fn new(programs: &'p [Program<'p>; 2], surroundings: &'p Surroundings) -> Self {
        ProgramPair { programs, surroundings, changes: Mutex::default() }
    }

    pub(super) fn edited_files(&self, side: usize) -> impl Iterator<Item = &'p File> + use<'p> {
        let program = &self.programs[side];
        self.surroundings.edited_paths[side].iter().filter_map(|path| program.file_at(path))
    }

    /// Returns the other version of a unit of `side`. `near` is a file of the other version that decides between
    /// namesakes. A procedure that moved to another module is recognised by its name.
    pub(super) fn counterpart(
        &self,
        side: usize,
        unit: ProgramUnit<'_>,
        near: Option<&'p File>,
    ) -> Option<ProgramUnit<'p>> {
        let (other, path) = (&self.programs[1 - side], unit.path());
        let edited = || self.edited_files(1 - side);
        let in_near_file = near.and_then(|file| units(file).find(|own| own.path() == path));
        in_near_file.or_else(|| other.unit_at(near.or_else(|| edited().next())?, &path)).or_else(|| {
            let is_namesake = |own: &ProgramUnit<'p>| {
                own.name() == unit.name() && is_procedure(*own) && own.host_procedure().is_none()
            };
            let has_moved = |own: &ProgramUnit<'p>| self.programs[side].unit_at(unit.file, &own.path()).is_none();
            let namesakes = Vec::from_iter(edited().flat_map(units).filter(is_namesake).filter(has_moved));
            (namesakes.len() == 1 && is_procedure(unit) && unit.host_procedure().is_none()).then(|| namesakes[0])
        })
    }

    pub(super) fn changes(&self, units: [ProgramUnit<'_>; 2]) -> Arc<UnitChanges> {
        let table = || self.changes.lock().unwrap_or_else(PoisonError::into_inner);
        let known = table().get(&units[NEW].key()).cloned();
        known.unwrap_or_else(|| {
            let changes = Arc::new(UnitChanges::new(
                units,
                [OLD, NEW].map(|side| self.programs[side].signature(units[side])),
                self.surroundings,
            ));
            Arc::clone(table().entry(units[NEW].key()).or_insert(changes))
        })
    }
}

/// Returns the units of a file that are not interface bodies.
pub(super) fn units(file: &File) -> impl Iterator<Item = ProgramUnit<'_>> {
    let ids = file.tree.units.indices().filter(|&id| file.tree.units[id].kind != UnitKind::InterfaceBody);
    ids.map(move |id| ProgramUnit { file, id })
}

/// Returns whether a unit has statements that can run.
pub(super) fn is_procedure(unit: ProgramUnit<'_>) -> bool {
    let tree = &unit.file.tree;
    use UnitKind::{Function, MainProgram, ModuleProcedure, Subroutine};
    matches!(tree.units[unit.id].kind, Subroutine | Function | ModuleProcedure | MainProgram)
        && !tree.is_fragment(unit.id)
}

/// Returns a procedure followed by its internal procedures.
pub(super) fn with_internal_procedures(unit: ProgramUnit<'_>) -> impl Iterator<Item = ProgramUnit<'_>> {
    units(unit.file).filter(move |own| own.id == unit.id || unit.file.tree.units[own.id].parent == Some(unit.id))
}
