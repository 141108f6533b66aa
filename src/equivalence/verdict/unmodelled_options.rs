//! Withdraws the verdicts that may depend on a compiler option that the runs do not obey.
//!
//! Such an option may hide a difference or cause one, so no verdict stands. Many builds have one, so it counts only
//! for the code that uses the part of the language which it changes.

use std::collections::BTreeSet;

use camfort_interpreter::program::accesses::direct_access;
use camfort_interpreter::program::{Entity, ProgramUnit};
use camfort_project::workspace::Side::{New, Old};
use camfort_project::workspace::{OptionEffect, Project, UnmodelledOption};
use camfort_semantics::flow::FirstAccess;
use camfort_semantics::names::{SymbolKind, TypeCategory};
use camfort_syntax::{Reference, StatementId, StatementKind};

use super::not_compared::not_compared;
use super::{OTHER_TEST, OtherChange, ProcedureResult, Verdict, untested_text};
use crate::cause::Cause;
use crate::changes::files::{FilePair, Files};
use crate::changes::structure::{is_loop, running_units};
use crate::changes::text::ChangedText;
use crate::changes::variant::Variant;
use crate::selection::ChangedProcedure;
use crate::selection::paths::PathSelection;

/// Changes the result of each procedure that an unmodelled option concerns to "not compared". `results` begins with an
/// entry for each of the `procedures`.
pub(crate) fn doubt_procedures(
    projects: &[Project; 2],
    files: &Files,
    procedures: &[ChangedProcedure<'_>],
    results: &mut [ProcedureResult],
) {
    for (procedure, result) in procedures.iter().zip(results) {
        if result.verdict == Verdict::NotCompared {
            continue;
        }
        let Some(pair) = files.pairs.iter().find(|pair| pair.paths[New].as_ref() == Some(&result.path)) else {
            continue;
        };
        let is_concerned = |option: &&UnmodelledOption| {
            let in_text = || pair.texts.iter().any(|&index| concerns_text(option.effect, &files.texts[index]));
            let in_runs = || procedure.variants.iter().any(|variant| concerns_runs(option.effect, variant));
            procedure.has_changed_statements && in_runs()
                || (procedure.has_changed_statements || procedure.is_respelled) && in_text()
        };
        let Some(option) = options_of(projects, pair).find(is_concerned) else { continue };

        let reason = reason(option);
        if result.findings.is_empty() {
            result.findings.push(not_compared(procedure.unit(), &reason, None));
        }
        let findings = std::mem::take(&mut result.findings);
        result.leave_undecided(cause(option.effect), reason, OTHER_TEST, &findings);
    }
}

/// Returns a verdict for each edited text that an unmodelled option concerns, unless one of its procedures already has
/// that verdict. A new spelling of a module's constant changes no procedure.
pub(crate) fn doubt_texts(
    projects: &[Project; 2],
    files: &Files,
    selection: &PathSelection,
    results: &[ProcedureResult],
) -> Vec<OtherChange> {
    let mut changes = Vec::new();
    for index in files.edited().filter(|&index| selection.has_file(index, &files.pairs[index])) {
        let pair = &files.pairs[index];
        for text in pair.texts.iter().map(|&index| &files.texts[index]) {
            let Some(option) = options_of(projects, pair).find(|option| concerns_text(option.effect, text)) else {
                continue;
            };
            let is_doubted = |result: &ProcedureResult| {
                result.cause == Some(cause(option.effect)) && pair.paths[New].as_ref() == Some(&result.path)
            };
            if let Some(place) = text.first_changed_place()
                && !results.iter().any(is_doubted)
            {
                let change = changes.push_mut(untested_text(place, cause(option.effect), &reason(option)));
                change.finding.add_change(text.digest());
            }
        }
    }
    changes
}

/// Returns the unmodelled options of both versions of a file.
fn options_of<'p>(projects: &'p [Project; 2], pair: &'p FilePair) -> impl Iterator<Item = &'p UnmodelledOption> {
    let versions = projects.iter().zip(&pair.paths).filter_map(|(project, path)| Some((project, path.as_ref()?)));
    versions.flat_map(|(project, path)| project.options().build.unmodelled_options(path))
}

fn cause(effect: OptionEffect) -> Cause {
    let is_kind = matches!(effect, OptionEffect::RealKinds | OptionEffect::IntegerKinds);
    if is_kind { Cause::UnknownKind } else { Cause::UnmodelledOption }
}

fn reason(option: &UnmodelledOption) -> String {
    let effect = match option.effect {
        OptionEffect::RealKinds => "changes the kinds of reals",
        OptionEffect::IntegerKinds => "changes the kinds of integers",
        OptionEffect::InitialValues | OptionEffect::InitialIntegers => "gives local variables initial values",
        OptionEffect::NoReallocation => "keeps an assignment from allocating its variable",
        OptionEffect::Escapes => "makes a backslash an escape character",
        OptionEffect::OneTrip => "executes each DO loop at least once",
    };
    format!("the build has the option '{}', which {effect}", option.text)
}

/// Returns whether the changed lines of a text may depend on an effect, even if they keep their normal forms.
fn concerns_text(effect: OptionEffect, text: &ChangedText) -> bool {
    match effect {
        OptionEffect::RealKinds | OptionEffect::IntegerKinds => text.may_depend_on_stated_kinds(),
        OptionEffect::Escapes => {
            [Old, New].iter().any(|&side| text.changed_items(side).any(|item| item.text.contains('\\')))
        }
        OptionEffect::InitialValues
        | OptionEffect::InitialIntegers
        | OptionEffect::NoReallocation
        | OptionEffect::OneTrip => false,
    }
}

/// Returns whether the runs of a procedure may depend on an effect.
fn concerns_runs(effect: OptionEffect, variant: &Variant<'_>) -> bool {
    let mut units = variant.units.into_iter().flat_map(running_units);
    let has_statement = |test: fn(ProgramUnit<'_>, StatementId) -> bool| {
        units.clone().any(|unit| unit.statements().iter().any(|&id| test(unit, id)))
    };
    match effect {
        OptionEffect::RealKinds => has_several_kinds(variant, [TypeCategory::Real, TypeCategory::Complex]),
        OptionEffect::IntegerKinds => has_several_kinds(variant, [TypeCategory::Integer, TypeCategory::Logical]),
        OptionEffect::InitialValues => units.any(|unit| may_read_initial_value(unit, |_| true)),
        OptionEffect::InitialIntegers => units.any(|unit| may_read_initial_value(unit, is_integer)),
        OptionEffect::NoReallocation => has_statement(assigns_whole_allocatable),
        OptionEffect::Escapes => has_statement(|unit, id| unit.file.source_text(id).contains(&b'\\')),
        OptionEffect::OneTrip => has_statement(|unit, id| is_loop(unit.file, id)),
    }
}

/// Returns whether the changed statements of both versions name data of some types in more than one kind.
fn has_several_kinds(variant: &Variant<'_>, categories: [TypeCategory; 2]) -> bool {
    let types = variant.changed_types().into_iter().filter_map(|type_| type_.intrinsic());
    let kinds = Vec::from_iter(types.filter(|type_| categories.contains(&type_.category)).map(|type_| type_.kind));
    kinds.iter().any(|kind| *kind != kinds[0])
}

fn is_integer(variable: Entity<'_>) -> bool {
    variable.symbol().type_.is_some_and(|type_| type_.is_integer())
}

/// Returns whether a unit may read one of the selected local variables before it assigns the whole variable.
fn may_read_initial_value(unit: ProgramUnit<'_>, is_selected: fn(Entity<'_>) -> bool) -> bool {
    let has_initial_value_by_option = |variable: Entity<'_>| {
        let symbol = variable.symbol();
        matches!(symbol.kind, SymbolKind::Variable)
            && variable.owner().is_some_and(|owner| owner.key() == unit.key())
            && !(symbol.is_dummy || symbol.in_common || symbol.use_associated)
            && !(symbol.is_allocatable || symbol.is_pointer || variable.declaration().is_initialised())
    };
    let mut variables = BTreeSet::new();
    for &id in unit.statements() {
        unit.file.walk_entities(id, |variable, _, _| {
            if has_initial_value_by_option(variable) && is_selected(variable) {
                variables.insert(variable.identity());
            }
        });
    }

    let liveness = unit.liveness();
    variables.iter().any(|variable| {
        liveness.first_access_from_entry(|id| direct_access(unit.file, id, variable)) == FirstAccess::Read
    })
}

/// Returns whether a statement may assign a whole allocatable variable or component.
fn assigns_whole_allocatable(unit: ProgramUnit<'_>, id: StatementId) -> bool {
    let file = unit.file;
    let StatementKind::Assignment { target, .. } = file.tree.statements[id].kind.executed_statement() else {
        return false;
    };
    match &target.parts[..] {
        [.., last] if !last.lists.is_empty() => false,
        [_] => file.entity_at(id, target).is_some_and(|variable| variable.symbol().is_allocatable),
        [object @ .., last] => {
            let type_ = file.names.type_of(&file.tree, id, &Reference { parts: object.into() });
            let component = type_.and_then(|type_| file.names.component(type_.derived()?, file.text(last.name.name)));
            component.is_none_or(|component| component.attributes.allocatable)
        }
        [] => false,
    }
}
