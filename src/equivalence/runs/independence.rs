//! The changed parallel loops that need no run, because their text shows them to be independent.

use std::ops::Range;

use camfort_interpreter::parallel::{Flaw, FlawKind};
use camfort_interpreter::program::directives::RoundedReduction;
use camfort_interpreter::program::{ProgramUnit, Site};
use camfort_project::workspace::Side::New;
use camfort_source::Span;
use camfort_syntax::StatementId;
use rustc_hash::FxHashSet;

use super::Runner;
use crate::changes::directives::{Exercise, Nest, exercises, nests};
use crate::changes::structure::running_units;

/// A nest in the file of the new procedure.
pub(crate) struct IndependentNest {
    first: Site,
    statements: Range<StatementId>,
    directives: Vec<Span>,
    pub(crate) uses_device: bool,
    /// The reductions of reals that the old version lacks.
    pub(crate) reductions: Vec<RoundedReduction>,
}

impl IndependentNest {
    pub(crate) fn contains(&self, site: Site) -> bool {
        site.file == self.first.file && self.statements.contains(&site.statement)
    }
}

impl Runner<'_> {
    /// Returns the independent nests among those that the runs should test.
    pub(crate) fn independent_nests(&self) -> &[IndependentNest] {
        self.independent_nests.get_or_init(|| {
            let units = running_units(self.variant.units[New]);
            units.into_iter().flat_map(|unit| self.independent_nests_in(unit)).collect()
        })
    }

    fn independent_nests_in(&self, unit: ProgramUnit<'_>) -> Vec<IndependentNest> {
        let mut nests = self.variant.tested_nests(unit);
        nests.retain(|nest| {
            self.excerpt.as_ref().is_none_or(|[_, new]| new.statements.contains(&nest.statements.start))
        });
        if nests.is_empty() {
            return Vec::new();
        }
        let (file, liveness) = (unit.file, unit.liveness());
        let old_reductions = self.old_reductions(unit);
        let prove = |nest: Nest| {
            let mut reductions = unit.independent_loops(self.program(New), &liveness, &nest.directives)?;
            reductions
                .retain(|reduction| !old_reductions.contains(&(reduction.name.clone(), nest.first_statement_text())));
            Some(IndependentNest {
                first: file.site(nest.statements.start),
                directives: nest.directives.iter().map(|&id| file.parallel_code().directives.all[id].span).collect(),
                uses_device: nest.uses_device(file),
                statements: nest.statements,
                reductions,
            })
        };
        nests.into_iter().filter_map(prove).collect()
    }

    /// Returns the variables in the REDUCTION clauses of the old version of a unit, each with the text of the first
    /// statement of its nest.
    fn old_reductions(&self, unit: ProgramUnit<'_>) -> FxHashSet<(String, Vec<u8>)> {
        let mut reductions = FxHashSet::default();
        let Some((old, standard)) = self.variant.counterpart(New, unit).zip(self.variant.standard) else {
            return reductions;
        };
        let directives = &old.file.parallel_code().directives;
        for nest in nests(old, standard) {
            let clauses = nest.directives.iter().flat_map(|&id| &directives.all[id].clauses);
            let variables = clauses.filter(|clause| clause.name == "reduction").flat_map(|clause| clause.references());
            let names = variables.map(|variable| directives.names.text(variable.parts[0].name.name).to_owned());
            reductions.extend(names.map(|name| (name, nest.first_statement_text())));
        }
        reductions
    }

    /// Returns what the runs must do for the nests that are not independent, whether or not they have done it.
    pub(crate) fn needed_exercises(&self) -> FxHashSet<(Site, Exercise)> {
        let mut needed = FxHashSet::default();
        for unit in self.tested_callees[New].iter().filter_map(|&key| self.program(New).unit(key)) {
            let mut nests = self.variant.tested_nests(unit);
            nests.retain(|nest| {
                nest.statements.is_empty()
                    || self.independent_nests().iter().all(|known| known.first != unit.file.site(nest.statements.start))
            });
            needed.extend(
                exercises(self.program(New), unit, &nests)
                    .into_iter()
                    .map(|(id, exercise)| (unit.file.site(id), exercise)),
            );
        }
        needed
    }

    /// Returns whether a flaw is a conflict of iterations or of copies, although its loop is independent.
    pub(crate) fn refutes(&self, flaw: &Flaw) -> bool {
        let is_in_nest = |(file, span)| {
            let mut nests = self.independent_nests().iter().filter(|nest| nest.first.file == file);
            nests.any(|nest| nest.directives.iter().any(|directive| directive.encloses(span)))
        };
        matches!(flaw.kind, FlawKind::Race | FlawKind::UnsetCopy | FlawKind::LostValue)
            && flaw.directive.is_some_and(is_in_nest)
    }
}
