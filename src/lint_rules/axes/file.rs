//! The ranges, subscripts and calls of one file, together with their inferred axes.

use camfort_diagnostics::counts::counted;
use camfort_diagnostics::{Finding, Location, Rule};
use camfort_project::workspace::FileView;
use camfort_source::Span;
use camfort_syntax::{StatementId, Tree, UnitId};
use rustc_hash::FxHashMap;

use super::dimension::{DimensionAxis, dimension_axes};
use super::evidence::dimension_evidence;
use super::model::ProgramAxes;
use super::read::read_sites;
use super::reasons::AxisReason;
use super::sites::{FileSites, IndexSite, TupleRole, TupleSite};

/// A file under analysis.
pub(super) struct AxisFile<'a> {
    view: &'a FileView<'a>,
    pub model: &'a ProgramAxes,
    pub sites: FileSites,
    /// For each variable of the file, its index in the whole-program `ProgramAxes`.
    pub variables: Vec<Option<usize>>,
    /// The variable sets of the file, with each variable replaced by its index in the whole-program `ProgramAxes`.
    pub sets: Vec<Vec<usize>>,
    /// For each array, the axes of its dimensions.
    dimensions: Vec<Vec<Option<DimensionAxis>>>,
    /// For each array, the index of the first `TupleSite` that declares or allocates it.
    declarations: FxHashMap<usize, usize>,
    /// For each unit and axis, the other axes whose sizes the unit compares with the size of that axis, as in
    /// `nx == ny`.
    compared_axes: FxHashMap<(UnitId, usize), Vec<usize>>,
}

impl<'a> AxisFile<'a> {
    /// Reads a file and looks up its variables and arrays in `model`, the axes of the whole program.
    pub(super) fn new(view: &'a FileView<'_>, model: &'a ProgramAxes) -> Self {
        let sites = read_sites(view);
        let variables: Vec<_> = sites.variables.iter().map(|variable| model.variable(&variable.key)).collect();
        let renumber = |variable_set: &[usize]| {
            variable_set.iter().filter_map(|&variable| variables[variable]).collect::<Vec<_>>()
        };
        let mut dimensions = Vec::new();
        for (array, evidence) in sites.arrays.iter().zip(dimension_evidence(&sites)) {
            let shared_axes = array.is_shared.then(|| model.shared_array(&array.id, array.rank)).flatten();
            let local_axes = || {
                let mut axes = dimension_axes(&evidence, &|variables| model.axis_of(&renumber(variables)));
                axes.iter_mut().flatten().for_each(|dimension| dimension.witnesses = renumber(&dimension.witnesses));
                axes
            };
            dimensions.push(shared_axes.map_or_else(local_axes, <[_]>::to_vec));
        }
        let tuples = sites.tuples.iter().enumerate().rev().filter(|(_, tuple)| tuple.role == TupleRole::Declaration);
        let declarations = tuples.map(|(index, tuple)| (tuple.array, index)).collect();
        let sets: Vec<_> = sites.sets.iter().map(|variables| renumber(variables)).collect();
        let mut compared_axes: FxHashMap<_, Vec<usize>> = FxHashMap::default();
        for &(unit, left, right) in &sites.comparisons {
            let axes = model.axis_of(&sets[left]).zip(model.axis_of(&sets[right]));
            let Some((left, right)) = axes.filter(|&(left, right)| model.contrast_of_axes(left, right).is_some())
            else {
                continue;
            };
            compared_axes.entry((unit, left)).or_default().push(right);
            compared_axes.entry((unit, right)).or_default().push(left);
        }
        AxisFile { view, model, sites, variables, sets, dimensions, declarations, compared_axes }
    }

    /// Returns the syntax tree. Only a finding needs it, so a cached file without findings is not parsed.
    pub(super) fn tree(&self) -> &'a Tree {
        self.view.tree()
    }

    /// Returns the axis of one of the file's variable sets.
    pub(super) fn axis(&self, set: usize) -> Option<usize> {
        self.model.axis_of(&self.sets[set])
    }

    pub(super) fn axis_of_variable(&self, variable: usize) -> Option<usize> {
        self.model.axis_of(self.variables[variable].as_slice())
    }

    /// Returns the axes whose sizes a unit compares with the size of `axis`. Such a unit probably requires equal sizes
    /// on purpose.
    pub(super) fn compared_with(&self, unit: UnitId, axis: usize) -> &[usize] {
        self.compared_axes.get(&(unit, axis)).map_or(&[], Vec::as_slice)
    }

    /// Tests whether a variable set contains a variable whose declaration was not found.
    pub(super) fn has_undeclared_variable(&self, set: usize) -> bool {
        self.sites.sets[set].iter().any(|&variable| self.sites.variables[variable].is_undeclared)
    }

    pub(super) fn dimension(&self, array: usize, dimension: usize) -> Option<&DimensionAxis> {
        self.dimensions[array].get(dimension)?.as_ref()
    }

    /// Returns the bounds of a dimension in the first declaration or allocation of an array in this file.
    pub(super) fn declared_bounds(&self, array: usize, dimension: usize) -> Option<IndexSite> {
        Some(self.sites.tuples[*self.declarations.get(&array)?].indices[dimension])
    }

    /// Returns the name of the array in a reference or declaration.
    pub(super) fn array_name(&self, tuple: &TupleSite) -> String {
        self.sites.arrays[tuple.array].id.name().to_owned()
    }

    /// Returns a phrase such as `the axis of 'nx'`. The phrase names one of `variables`.
    pub(super) fn axis_phrase(&self, variables: &[usize]) -> String {
        let members = variables.iter().filter_map(|&variable| Some((variable, self.model.members[variable]?)));
        match members.max_by_key(|(_, member)| member.weight) {
            Some((variable, _)) => format!("the axis of '{}'", self.model.variables[variable].key),
            None => "an unknown axis".to_owned(),
        }
    }

    pub(super) fn text(&self, id: StatementId, span: Span) -> String {
        self.tree().excerpt(id, span)
    }

    pub(super) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.tree().source.texts, span)
    }

    /// Returns a finding on a statement. If a `reason` is given, the finding is lowered to a note.
    pub(super) fn finding(
        &self,
        rule: &'static Rule,
        id: StatementId,
        reason: Option<AxisReason>,
        message: String,
    ) -> Finding {
        let mut finding = Finding::new(rule, self.location(self.tree().statements[id].span), message);
        if let Some(reason) = reason {
            finding.lower_severity(reason);
        }
        finding
    }

    /// Adds a remark to a finding that explains why two sets of variables are taken to be on different axes.
    pub(super) fn explain_contrast(&self, finding: &mut Finding, left: &[usize], right: &[usize]) {
        let Some((left_axis, right_axis)) = self.model.axis_of(left).zip(self.model.axis_of(right)) else { return };
        let pair = self.model.pair(left_axis, right_axis);
        let mixing_text = if pair.mixing_procedures > 1 {
            format!(", and mixed in {}", pair.mixing_procedures)
        } else {
            String::new()
        };
        let procedures = counted(pair.separating_procedures, "procedure");
        finding.add_remark(format!("The two axes are kept apart in {procedures}{mixing_text}"));
    }

    /// Suggests the only plausible replacement for a part of a statement, unless that part comes from a macro.
    pub(super) fn suggest(&self, finding: &mut Finding, id: StatementId, span: Span, replacement: String) {
        if !self.tree().is_from_macro(id) {
            finding.propose_replacement(self.location(span), replacement);
        }
    }
}
