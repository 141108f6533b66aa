//! Pairs the files, preprocessor configurations, units and array elements of the two versions.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use camfort_interpreter::program::{File, Program, ProgramUnit, UnitKey};
use camfort_project::workspace::program::{SourceFile, Versions};
use camfort_project::workspace::{Driver, FileView, Project};
use camfort_semantics::names::SymbolType;
use camfort_source::Configuration;
use camfort_syntax::UnitKind;
use rustc_hash::{FxHashMap, FxHashSet};

use super::declarations::module_declarations;
use super::layouts::Layouts;
use super::moves::check_initial_values;
use super::statements::UnitChanges;
use crate::align::correspondence::{Correspondence, VariablePair};

use crate::align::disambiguate::without_file;
use crate::compare::ProgramComparison;
use crate::record::words::{FileWords, WordCache, WordScanner};
use crate::snapshot::outline::Lifetime;

use crate::side::Side::{self, New, Old};
use crate::snapshot::{plain_name, unqualified_name};

/// Returns the files of each version that differ from the other version, or that include such a file.
pub(crate) fn edited_files<'v>(driver: &Driver, versions: &'v Versions, cache: &WordCache) -> [Vec<&'v SourceFile>; 2] {
    let Versions { old, new } = versions;
    let includes = old.changed_includes(new);
    let scanner = WordScanner::new(&new.options, cache);
    let has_same_includes = |file: &&SourceFile| {
        let mentions_none = |words: FileWords| !includes.iter().any(|name| words.contains(name));
        includes.is_empty() || new.read(file).is_some_and(|text| mentions_none(scanner.words(&text)))
    };
    let identical_files = versions.identical_files(driver);
    let verdicts = identical_files.iter().zip(driver.map(&identical_files, has_same_includes));
    let unchanged: FxHashSet<&str> =
        verdicts.filter_map(|(file, is_unchanged)| is_unchanged.then_some(file.name.as_str())).collect();
    [old, new].map(|program| program.files.iter().filter(|file| !unchanged.contains(file.name.as_str())).collect())
}

/// The facts about a change that hold in all configurations.
pub(crate) struct Surroundings {
    /// The path of each old file by its name.
    old_paths: FxHashMap<String, PathBuf>,
    /// The edited files of each version, in which a moved procedure is looked for.
    edited_paths: [Vec<PathBuf>; 2],
    /// The files of each version whose changed procedures get a verdict.
    pub(crate) named_paths: [FxHashSet<PathBuf>; 2],
    /// The module entities and components whose declarations changed in more than a known layout.
    pub(crate) redeclared_names: FxHashSet<String>,
    /// The names that may give an unchanged file another meaning.
    affecting_names: FxHashSet<String>,
    /// The names that a module has gained or lost, each after the name of that module.
    exported_names: Vec<[String; 2]>,
    /// The old and new names of the procedures that have another name, place, result or list of arguments.
    pub(crate) moved_procedures: FxHashSet<String>,
    pub(crate) correspondence: Correspondence,
    /// The new paths of the procedures that differ if their arguments are paired as assumed, while their callers now
    /// pass other values. Only these callers can test them. The set is known after the first runs.
    pub(crate) unconfirmed_arguments: OnceLock<FxHashSet<String>>,
    /// The macros that only the conditionals of one version test, if the other version has such macros too.
    pub(crate) exchanged_macros: [BTreeSet<String>; 2],
    pub(crate) layouts: Layouts,
}

impl Surroundings {
    pub(crate) fn new(
        versions: &Versions,
        programs: &[Program<'_>; 2],
        edited: &[Vec<&SourceFile>; 2],
        comparison: &ProgramComparison,
    ) -> Self {
        let edited_paths = edited.each_ref().map(|files| Vec::from_iter(files.iter().map(|file| file.path.clone())));
        let files = [Old, New]
            .map(|side| Vec::from_iter(edited_paths[side].iter().filter_map(|path| programs[side].file_at(path))));
        let mut correspondence = comparison.correspondence.clone();
        check_initial_values(&mut correspondence, programs, &files);

        let moved =
            correspondence.units.iter().filter(|pair| pair.has_other_arguments || pair.paths[Old] != pair.paths[New]);
        let layouts = Layouts::new(comparison);
        let has_other_result =
            |unit: &ProgramUnit<'_>| unit.result().is_some_and(|result| layouts.of(New, result).is_some());
        let functions = FxHashSet::from_iter(
            files[New].iter().flat_map(|file| units(file)).filter(has_other_result).map(|unit| unit.name().to_owned()),
        );
        let moved_procedures = moved
            .flat_map(|pair| &pair.paths)
            .map(|path| plain_name(path).to_owned())
            .chain(functions.clone())
            .collect();

        let [old_macros, new_macros] = [(&versions.old, Old), (&versions.new, New)].map(|(program, side)| {
            BTreeSet::from_iter(
                edited[side].iter().filter_map(|file| program.read(file)).flat_map(|text| tested_macros(&text.bytes)),
            )
        });
        let one_sided_macros = [&old_macros - &new_macros, &new_macros - &old_macros];

        let mut surroundings = Surroundings {
            // A macro can have been renamed only if one was lost and another gained.
            exchanged_macros: if one_sided_macros.iter().any(BTreeSet::is_empty) {
                Default::default()
            } else {
                one_sided_macros
            },
            old_paths: versions.old.files.iter().map(|file| (file.name.clone(), file.path.clone())).collect(),
            redeclared_names: FxHashSet::default(),
            affecting_names: functions,
            exported_names: Vec::new(),
            moved_procedures,
            correspondence,
            unconfirmed_arguments: OnceLock::new(),
            named_paths: [&versions.old, &versions.new].map(|program| program.paths().into_iter().collect()),
            edited_paths,
            layouts,
        };
        // The hashes of declarations depend on the pairs and the layouts, so they come last.
        let [old, new] = [Old, New].map(|side| {
            let pair = ProgramPair::new(programs, &surroundings);
            FxHashMap::from_iter(files[side].iter().flat_map(|file| module_declarations(&pair, side, file)))
        });
        surroundings.add_names(&old, &new, comparison);
        surroundings
    }

    /// Finds the redeclared and the affecting names, given the hashes of the old and the new module declarations.
    fn add_names(
        &mut self,
        old: &FxHashMap<String, u64>,
        new: &FxHashMap<String, u64>,
        comparison: &ProgramComparison,
    ) {
        // The names of other arrays are those of a procedure, followed by their own.
        let is_global = |name: &&str| new.contains_key(*name) || name.contains(['%', '/']);
        let edited = new
            .iter()
            .filter(|&(name, hash)| old.get(name).is_some_and(|old| old != hash))
            .map(|(name, _)| name.as_str());
        let is_unmatched = |name: &&str| self.layouts.get(New, &without_file(name).0, || None).is_none();
        let moved =
            comparison.arrays.iter().filter(|report| report.layout.moves_indices()).map(|report| report.array.as_str());
        let names = edited.chain(moved.filter(is_global).filter(is_unmatched));
        self.redeclared_names = names.map(|name| unqualified_name(name).to_owned()).collect();

        let arrays = self.layouts.names().filter(is_global).map(unqualified_name);
        // An unchanged file may get such a variable through a module that exports it again.
        let is_reexported =
            |pair: &&VariablePair| pair.places.iter().all(|place| place.lifetime == Some(Lifetime::Global));
        let variables = self
            .correspondence
            .variables
            .iter()
            .filter(is_reexported)
            .map(|pair| pair.places[New].last().unqualified_name());
        let procedures = self.correspondence.callers.keys().chain(&self.redeclared_names).map(String::as_str);
        self.affecting_names.extend(arrays.chain(variables).chain(procedures).map(str::to_owned));
        self.affecting_names.extend(self.correspondence.reordered_types.iter().cloned());

        let variables = old.keys().chain(new.keys()).filter(|&name| old.contains_key(name) != new.contains_key(name));
        let moved = self.correspondence.units.iter().map(|pair| &pair.paths).filter(|[old, new]| old != new).flatten();
        let names = variables
            .chain(moved)
            .chain(self.correspondence.unpaired.iter().flatten().map(|procedure| &procedure.path));
        self.exported_names = names
            .filter_map(|name| name.split_once("::"))
            .map(|(module, name)| [module, name].map(str::to_owned))
            .collect();
    }

    /// Returns whether an unchanged file may have another meaning. `words` returns its words.
    pub(crate) fn may_affect(&self, words: impl FnOnce() -> Option<FileWords>) -> bool {
        if self.affecting_names.is_empty() && self.exported_names.is_empty() {
            return false;
        }
        words().is_some_and(|words| {
            // With implicit typing, a name that a module gains or loses silently denotes another variable.
            self.affecting_names.iter().any(|name| words.contains(name))
                || self.exported_names.iter().any(|names| names.iter().all(|name| words.contains(name)))
        })
    }

    /// Returns whether a type of a file, or one that it contains, has its components in another order than before.
    pub(crate) fn has_reordered_type(&self, file: &File, type_: SymbolType) -> bool {
        let is_reordered =
            |id| file.names.ancestors(id).any(|ancestor| self.correspondence.reordered_types.contains(&ancestor.name));
        !self.correspondence.reordered_types.is_empty()
            && file.names.contained_types(type_).into_iter().any(is_reordered)
    }

    /// Returns the paths of a new file's old version, if it has one, and of the file itself.
    pub(crate) fn paths_of<'s>(&'s self, file: &'s SourceFile) -> [Option<&'s Path>; 2] {
        [self.old_paths.get(&file.name).map(PathBuf::as_path), Some(&file.path)]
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
pub(crate) fn configurations(projects: &[Project; 2], paths: [Option<&Path>; 2]) -> Vec<[Configuration; 2]> {
    let views = [Old, New].map(|side| projects[side].read(paths[side]?).ok());
    let mut pairs: Vec<[Configuration; 2]> = Vec::new();
    for (side, view) in [New, Old].into_iter().filter_map(|side| Some((side, views[side].as_ref()?))) {
        let openmp = view.depends_on_openmp().then(|| view.in_openmp_build());
        for configuration in view.configurations()[1..].iter().chain(&openmp).map(FileView::configuration) {
            let translate = |other: &Option<FileView<'_>>| {
                other.as_ref().map_or_else(
                    || configuration.clone(),
                    |other| other.branch_model().equivalent_configuration(configuration),
                )
            };
            let pair = if side == New {
                [translate(&views[Old]), configuration.clone()]
            } else {
                [configuration.clone(), translate(&views[New])]
            };
            if !pairs.contains(&pair) {
                pairs.push(pair);
            }
        }
    }
    pairs
}

/// Both versions of the program in one configuration.
pub(crate) struct ProgramPair<'p> {
    pub(crate) programs: &'p [Program<'p>; 2],
    pub(crate) surroundings: &'p Surroundings,
    /// The changes of the units that have been compared, by their new versions.
    changes: Mutex<FxHashMap<UnitKey, Arc<UnitChanges>>>,
}

impl<'p> ProgramPair<'p> {
    pub(crate) fn new(programs: &'p [Program<'p>; 2], surroundings: &'p Surroundings) -> Self {
        ProgramPair { programs, surroundings, changes: Mutex::default() }
    }

    pub(crate) fn edited_files(&self, side: Side) -> impl Iterator<Item = &'p File> + use<'p> {
        let program = &self.programs[side];
        self.surroundings.edited_paths[side].iter().filter_map(|path| program.file_at(path))
    }

    /// Returns the other version of a unit of `side`. `near` is a file of the other version that decides between
    /// namesakes.
    pub(crate) fn counterpart(
        &self,
        side: Side,
        unit: ProgramUnit<'_>,
        near: Option<&'p File>,
    ) -> Option<ProgramUnit<'p>> {
        let other = &self.programs[side.other()];
        let unit_path = unit.path();
        let pair = self.surroundings.correspondence.unit(side, &unit_path, &unit.file.tree.source.texts.root().path);
        let path = pair.map_or(&unit_path, |pair| &pair.paths[side.other()]);
        let paired_file = pair.and_then(|pair| {
            let mut paths = self.surroundings.edited_paths[side.other()].iter();
            other.file_at(paths.find(|path| path.ends_with(&pair.files[side.other()]))?)
        });
        let mut known = near.into_iter().chain(paired_file).flat_map(units);
        known
            .find(|candidate| candidate.path() == *path)
            .or_else(|| other.unit_at(near.or_else(|| self.edited_files(side.other()).next())?, path))
    }

    pub(crate) fn changes(&self, units: [ProgramUnit<'_>; 2]) -> Arc<UnitChanges> {
        let table = || self.changes.lock().unwrap_or_else(PoisonError::into_inner);
        let known = table().get(&units[New].key()).cloned();
        known.unwrap_or_else(|| {
            let changes = Arc::new(UnitChanges::new(self, units));
            Arc::clone(table().entry(units[New].key()).or_insert(changes))
        })
    }
}

/// Returns the units of a file that are not interface bodies.
pub(crate) fn units(file: &File) -> impl Iterator<Item = ProgramUnit<'_>> {
    let ids = file.tree.units.indices().filter(|&id| file.tree.units[id].kind != UnitKind::InterfaceBody);
    ids.map(move |id| ProgramUnit { file, id })
}

/// Returns whether a unit has statements that can run.
pub(crate) fn is_procedure(unit: ProgramUnit<'_>) -> bool {
    let tree = &unit.file.tree;
    use UnitKind::{Function, MainProgram, ModuleProcedure, Subroutine};
    matches!(tree.units[unit.id].kind, Subroutine | Function | ModuleProcedure | MainProgram)
        && !tree.is_fragment(unit.id)
}

/// Returns a procedure followed by its internal procedures.
pub(crate) fn with_internal_procedures(unit: ProgramUnit<'_>) -> impl Iterator<Item = ProgramUnit<'_>> {
    units(unit.file).filter(move |other| other.id == unit.id || unit.file.tree.units[other.id].parent == Some(unit.id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_names_in_conditions_are_tested_macros() {
        let text = b"#define size 4\n#ifdef mpi\nif (debug) stop\n  #  elif defined(gpu) && level > 2\n#endif\n";
        assert_eq!(tested_macros(text), ["mpi", "gpu", "level"]);
    }
}
