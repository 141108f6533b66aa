//! The edited units of a program that uses a device, and the variables that they concern.

use std::collections::BTreeSet;

use camfort_diagnostics::fingerprint::without_layout;
use camfort_interpreter::program::{File, ProgramUnit, UnitKey};
use camfort_project::workspace::Side::{self, New, Old};
use camfort_project::workspace::{Driver, digest};
use camfort_residence::{Fault, Path, Position, Residence, Variable};
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::visit::walk_references;
use camfort_syntax::{Expression, ExpressionKind, StatementId, StatementKind};
use rustc_hash::FxHashMap;

use crate::changes::directives::{directive_texts, nests_not_in};
use crate::changes::structure::{is_procedure, running_units};
use crate::changes::versions::ProgramPair;
use crate::runs::reached_callees;
use crate::selection::ChangedProcedure;

/// An edited unit in one build.
pub(super) struct Edit<'p> {
    pub(super) pair: &'p ProgramPair<'p>,
    pub(super) standard: DirectiveApi,
    pub(super) residences: &'p [Residence<'p>; 2],
    /// The unit in the programs of the `residences`. One version may lack it.
    pub(super) units: [Option<ProgramUnit<'p>>; 2],
    /// Its index among the changed procedures, if it is one of them.
    pub(super) procedure: Option<usize>,
    /// The procedures that its changed statements call, directly or not.
    callees: [Vec<ProgramUnit<'p>>; 2],
}

/// A variable that some edits concern.
pub(super) struct Subject {
    pub(super) variables: [Option<Variable>; 2],
    /// The index of each edit, and whether a changed directive of it relies on where the variable is.
    pub(super) edits: Vec<(usize, bool)>,
}

pub(super) fn edits<'p>(primary: &'p ProgramPair<'p>, procedures: &[ChangedProcedure<'p>]) -> Vec<Edit<'p>> {
    let mut edits: Vec<Edit<'p>> = Vec::new();
    for (index, procedure) in procedures.iter().enumerate() {
        for variant in procedure.variants.iter().filter(|variant| code(variant.units[Old]) != code(variant.units[New]))
        {
            for standard in DirectiveApi::ALL.into_iter().filter(|&one| variant.standard.is_none_or(|own| own == one)) {
                let Some(mut edit) = Edit::new(variant.pair, standard, variant.units.map(Some)) else { continue };
                edit.procedure = Some(index);
                edit.callees = [Old, New].map(|side| {
                    let calls = variant.changed_ids(side).map(|id| (variant.units[side].file, id)).collect();
                    let callees = reached_callees(&variant.pair.programs[side], calls);
                    callees.filter_map(|callee| edit.residences[side].unit(callee)).collect()
                });
                edits.push(edit);
            }
        }
    }

    // A module may declare data on the device, and a procedure of only one version has no runs of its own.
    for side in [New, Old] {
        for unit in primary.edited_files(side).flat_map(File::units).filter(|unit| unit.host_procedure().is_none()) {
            let other = primary.counterpart(side, unit, None);
            let is_edited = match other {
                Some(other) => side == New && !is_procedure(unit) && own_directives(unit) != own_directives(other),
                None => !own_directives(unit).is_empty(),
            };
            let units = if side == New { [other, Some(unit)] } else { [Some(unit), other] };
            edits.extend(
                DirectiveApi::ALL.into_iter().filter(|_| is_edited).filter_map(|one| Edit::new(primary, one, units)),
            );
        }
    }
    edits
}

/// Returns hashes of all that can move data in a procedure and its internal procedures. A directive that has moved has
/// another successor.
fn code(procedure: ProgramUnit<'_>) -> Vec<u128> {
    let mut hashes = Vec::new();
    for unit in running_units(procedure) {
        hashes.extend(unit.statements().iter().map(|&id| uses(unit.file, id)));
        hashes.push(digest(&own_directives(unit)));
    }
    hashes
}

/// Returns a hash of a statement. Of a formula for a real, only the references count.
fn uses(file: &File, id: StatementId) -> u128 {
    let is_formula = matches!(&file.tree.statements[id].kind, StatementKind::Assignment { target, .. }
        if file.context(id).declared_type(target).is_some_and(|type_| type_.is_real()));
    if !is_formula {
        return digest(&without_layout(file.source_text(id)));
    }
    let mut references = BTreeSet::new();
    walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
        let operand = Expression { kind: ExpressionKind::Reference(reference.clone()), span: reference.span() };
        references.insert((expression_text(&operand, &file.tree.names, Style::Fortran), access));
    });
    digest(&references)
}

fn own_directives(unit: ProgramUnit<'_>) -> Vec<[Vec<u8>; 2]> {
    unit.directives().map(|(_, directive)| directive_texts(unit.file, directive)).collect()
}

/// Returns the variables of all edits, each once for each build.
pub(super) fn subjects(driver: &Driver, edits: &[Edit<'_>]) -> Vec<Subject> {
    let mut subjects: Vec<Subject> = Vec::new();
    let mut positions = FxHashMap::default();
    for (index, found) in driver.map(edits, Edit::variables).into_iter().enumerate() {
        for (variables, relies_on_it) in found {
            let key = (std::ptr::from_ref(edits[index].residences).addr(), variables.clone());
            let position = *positions.entry(key).or_insert(subjects.len());
            if position == subjects.len() {
                subjects.push(Subject { variables, edits: Vec::new() });
            }
            match subjects[position].edits.last_mut().filter(|(last, _)| *last == index) {
                Some((_, known)) => *known |= relies_on_it,
                None => subjects[position].edits.push((index, relies_on_it)),
            }
        }
    }
    subjects
}

/// Returns the index of the edit that has the use or the cause of a fault, or else that of the edit through whose
/// variables the fault was found. An edit that needs another configuration has other variables.
pub(super) fn culprit(edits: &[Edit<'_>], finder: usize, fault: &Fault) -> usize {
    let program = &edits[finder].residences[New].program;
    let units = fault.cause.iter().chain([&fault.place]).filter_map(|place| program.unit(place.unit));
    let places = Vec::from_iter(units.map(|unit| (unit.file.id, unit.path())));
    let has_place = |&index: &usize| {
        edits[index].units[New].is_some_and(|own| {
            is_procedure(own) && places.iter().any(|(file, path)| *file == own.file.id && own.path().encloses(path))
        })
    };
    [finder].into_iter().chain(0..edits.len()).find(has_place).unwrap_or(finder)
}

impl<'p> Edit<'p> {
    /// Returns `None` unless a version of the program uses a device with this standard.
    fn new(pair: &'p ProgramPair<'p>, standard: DirectiveApi, units: [Option<ProgramUnit<'p>>; 2]) -> Option<Self> {
        let residences = pair.residences(standard);
        residences.iter().any(Residence::uses_device).then(|| {
            let units = [Old, New].map(|side| residences[side].unit(units[side]?));
            Edit { pair, standard, residences, units, procedure: None, callees: Default::default() }
        })
    }

    /// Returns both versions of the variables, each with whether a changed directive relies on where it is.
    fn variables(&self) -> Vec<([Option<Variable>; 2], bool)> {
        let mut found = Vec::new();
        for (side, residence) in Side::enumerate(self.residences) {
            let mut add = |unit, path: &Path, relies_on_it| {
                for variable in residence.variables(unit, path) {
                    // The runs see all uses of a local variable, whatever its names.
                    let root = variable.path.root(&residence.program);
                    let is_local = root.is_some_and(|root| {
                        root.is_temporary() && root.owner().is_some_and(|one| one.key() == unit.key())
                    });
                    let other = self.other_version(side, &variable);
                    let versions = if side == New { [other, Some(variable)] } else { [Some(variable), other] };
                    found.push((versions, relies_on_it && !is_local));
                }
            };
            for unit in self.units[side].into_iter().flat_map(running_units) {
                let changed = residence.paths(unit, self.changed_positions(side, unit));
                let paths = if side == New { residence.paths(unit, |_| true) } else { changed.clone() };
                paths.iter().for_each(|path| add(unit, path, changed.contains(path)));
            }
            for &callee in &self.callees[side] {
                let items = residence.paths(callee, |position| matches!(position, Position::Directive(_)));
                items.iter().for_each(|path| add(callee, path, false));
            }
        }
        found
    }

    /// Returns the test for the directives for the device that the other version lacks, and for their statements.
    fn changed_positions(&self, side: Side, unit: ProgramUnit<'p>) -> impl Fn(Position) -> bool + use<> {
        let mut nests = nests_not_in(unit, self.counterpart(side, unit), self.standard);
        nests.retain(|nest| nest.uses_device(unit.file));
        let is_module = unit.is_module();
        move |position| {
            is_module
                || nests.iter().any(|nest| match position {
                    Position::Statement(id) => nest.statements.contains(&id),
                    Position::Directive(id) => nest.directives.contains(&id),
                })
        }
    }

    pub(super) fn counterpart(&self, side: Side, unit: ProgramUnit<'_>) -> Option<ProgramUnit<'p>> {
        self.residences[side.other()].unit(self.pair.counterpart(side, unit, None)?)
    }

    fn other_version(&self, side: Side, variable: &Variable) -> Option<Variable> {
        let root = variable.path.root(&self.residences[side].program)?;
        let other = self.counterpart(side, root.owner()?)?.declared(root.name())?;
        let path = Path::new(&self.residences[side.other()].program, other, variable.path.component_names())?;
        Some(Variable { path, start: variable.start })
    }

    /// Returns whether a unit of the new version is the edited one, or lies inside it.
    pub(super) fn contains(&self, unit: UnitKey) -> bool {
        self.units[New].is_some_and(|own| running_units(own).iter().any(|inner| inner.key() == unit))
    }

    /// Returns whether several main programs reach a fault. The one that has it may be built only for the host.
    pub(super) fn has_other_programs(&self, fault: &Fault) -> bool {
        self.residences[New].program_count(fault.place.unit) > 1
    }
}

impl Subject {
    /// Returns the index of the edit that is most likely to have caused a fault.
    pub(super) fn edit_for(&self, fault: &Fault, edits: &[Edit<'_>]) -> usize {
        let likelihood = |&&(index, relies_on_it): &&(usize, bool)| {
            let edit = &edits[index];
            let has_cause = fault.cause.is_some_and(|cause| edit.contains(cause.unit));
            let file = edit.units[New].map(|unit| unit.file.id);
            let is_near = fault.cause.iter().chain([&fault.place]).any(|place| Some(place.unit.0) == file);
            (edit.procedure.is_some(), edit.contains(fault.place.unit), has_cause, is_near, relies_on_it)
        };
        self.edits.iter().rev().max_by_key(likelihood).map_or(0, |&(index, _)| index)
    }
}
