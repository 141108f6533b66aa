//! P006: array sections in data clauses that are smaller than the accesses on the device, or larger than the array.

use camfort_diagnostics::Finding;
use camfort_math::symbolic::{Condition, Term};
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::accesses::{
    AccessKind, AccessSubscript, DataAccess, SymbolicRange, UnitAccesses, ValueOrigin,
};
use camfort_source::Span;
use camfort_syntax::directives::DirectiveLeaf::{Kernels, Parallel, Serial, Target};
use camfort_syntax::directives::{Clause, DirectiveApi};
use camfort_syntax::{ArgumentValue, Expression};

use super::nest::ConstructNest;
use super::reasons::ParallelReason;
use super::rules::DATA_CLAUSE_TOO_SMALL;

/// An explicit lower or upper bound of an array section in a data clause.
struct SectionBound<'f> {
    construct_index: usize,
    clause: &'f Clause,
    /// The span of the whole array section.
    section_span: Span,
    symbol: SymbolId,
    dimension: usize,
    is_upper: bool,
    expression: &'f Expression,
}

/// Returns the findings on the data clauses of a unit's constructs, at most one for each section.
pub(super) fn findings(nest: &ConstructNest<'_, '_>) -> Vec<Finding> {
    let bounds = section_bounds(nest);
    if bounds.is_empty() {
        return Vec::new();
    }
    let start = |bound: &SectionBound<'_>| nest.constructs[bound.construct_index].statements.start;
    let probes = Vec::from_iter(bounds.iter().map(|bound| (start(bound), bound.expression)));
    let (unit, values) = nest.file.accesses.unit_with_values(nest.unit_id, &probes);
    let mut findings = Vec::new();
    let mut reported_span = None;
    for (bound, value) in bounds.iter().zip(values) {
        if reported_span == Some(bound.section_span) {
            continue;
        }
        let Some(value) = value else { continue };
        if let Some(finding) =
            bound.too_large_finding(nest, &unit, &value).or_else(|| bound.too_small_finding(nest, &unit, &value))
        {
            findings.push(finding);
            reported_span = Some(bound.section_span);
        }
    }
    findings
}

fn is_data_clause(api: Option<DirectiveApi>, clause: &Clause) -> bool {
    clause.name == "map"
        || api == Some(DirectiveApi::OpenAcc) && matches!(clause.name, "copy" | "copyin" | "copyout" | "create")
}

fn section_bounds<'f>(nest: &ConstructNest<'f, '_>) -> Vec<SectionBound<'f>> {
    let mut bounds = Vec::new();
    for (index, construct) in nest.analysable_constructs() {
        for clause in construct.clauses().filter(|clause| is_data_clause(nest.api, clause)) {
            for (item, reference) in clause.items.iter().zip(clause.references()) {
                let [part] = reference.parts.as_slice() else { continue };
                let Some(symbol) = nest.file.symbol(construct.statements.start, part.name) else { continue };
                for (dimension, subscript) in part.lists.iter().take(1).flat_map(|list| &list.items).enumerate() {
                    let ArgumentValue::Section(section) = &subscript.value else { continue };
                    for (is_upper, expression) in [(false, &section.lower), (true, &section.upper)] {
                        let bound = |expression| SectionBound {
                            construct_index: index,
                            clause,
                            section_span: item.span,
                            symbol,
                            dimension,
                            is_upper,
                            expression,
                        };
                        bounds.extend(expression.as_deref().map(bound));
                    }
                }
            }
        }
    }
    bounds
}

impl SectionBound<'_> {
    /// Returns the upper bound of `range` if this is an upper bound, and otherwise its lower bound.
    fn matching_bound<'r>(&self, range: &'r SymbolicRange) -> Option<&'r Term> {
        if self.is_upper { range.upper.as_ref() } else { range.lower.as_ref() }
    }

    /// Tests whether `index` is above an upper bound, or below a lower bound, by a constant distance.
    fn is_beyond(&self, index: &Term, bound: &Term) -> bool {
        index.distance_from(bound).is_some_and(|distance| if self.is_upper { distance > 0 } else { distance < 0 })
    }

    fn finding(&self, nest: &ConstructNest<'_, '_>, message: String) -> Finding {
        let location = nest.file.location(nest.constructs[self.construct_index].span);
        let mut finding = Finding::new(&DATA_CLAUSE_TOO_SMALL, location, message);
        finding.add_subject(nest.file.tree.names.text(nest.file.resolved.symbol(self.symbol).name));
        finding
    }

    fn too_large_finding(&self, nest: &ConstructNest<'_, '_>, unit: &UnitAccesses, value: &Term) -> Option<Finding> {
        let declared_range = unit.bounds.get(&self.symbol)?.get(self.dimension)?;
        self.matching_bound(declared_range).filter(|declared_bound| self.is_beyond(value, declared_bound))?;
        let message = format!("The section '{}' exceeds the bounds of its array", nest.file.text(self.section_span));
        let mut finding = self.finding(nest, message);
        let label = format!("dimension {} is declared as {}", self.dimension + 1, unit.range_text(declared_range));
        finding.blame(nest.file.location(self.expression.span), label);
        Some(finding)
    }

    fn too_small_finding(&self, nest: &ConstructNest<'_, '_>, unit: &UnitAccesses, value: &Term) -> Option<Finding> {
        let (file, construct) = (nest.file, &nest.constructs[self.construct_index]);
        if self.is_mapped_elsewhere(nest) {
            return None;
        }
        let enclosing_loop = unit.points(construct.statements.start).first()?.innermost_loop;
        let device_leaves: &[_] =
            if nest.api == Some(DirectiveApi::OpenAcc) { &[Parallel, Kernels, Serial] } else { &[Target] };
        for access in unit.accesses_in(construct.statements.start..=construct.statements.end - 1) {
            let is_certain = matches!(access.kind, AccessKind::Read | AccessKind::Write) && !access.is_masked;
            if access.variable.symbol != self.symbol
                || !is_certain
                || nest.find_enclosing(nest.innermost_construct(access.statement), device_leaves).is_none()
            {
                continue;
            }
            let hull = unit.hull(access.subscripts.get(self.dimension)?, enclosing_loop);
            let Some(extreme_index) = self.matching_bound(&hull).filter(|index| self.is_beyond(index, value)) else {
                continue;
            };
            if !self.may_exceed(nest, unit, access, value) {
                continue;
            }
            let (section, clause) = (file.text(self.section_span), self.clause.name.to_uppercase());
            let message =
                format!("The section '{section}' in the {clause} clause lacks elements that the device accesses");
            let mut finding = self.finding(nest, message);
            finding.lower_severity(ParallelReason::MayBePresent);
            finding.blame(file.location(self.expression.span), format!("dimension {} ends here", self.dimension + 1));
            finding.cite(file.location(access.span), format!("accesses index {}", unit.term_text(extreme_index)));
            finding.set_help(format!("extend the section to '{}'", unit.term_text(extreme_index)));
            return Some(finding);
        }
        None
    }

    /// Tests whether another clause of the unit names the array before the construct starts. The array may then be on
    /// the device already.
    fn is_mapped_elsewhere(&self, nest: &ConstructNest<'_, '_>) -> bool {
        let (file, construct) = (nest.file, &nest.constructs[self.construct_index]);
        let name = file.resolved.symbol(self.symbol).name;
        let enclosing_directives =
            nest.ancestors(Some(self.construct_index)).filter_map(|index| nest.constructs[index].directive);
        let earlier_directives = nest.directives_in(&(file.tree.units[nest.unit_id].first..construct.statements.start));
        let earlier_directives = earlier_directives.map(|(_, directive)| directive);
        let data_directives = earlier_directives
            .filter(|directive| directive.name().ends_with("enter data") || directive.name() == "declare");
        let mut references = enclosing_directives
            .chain(data_directives)
            .flat_map(|directive| &directive.clauses)
            .flat_map(Clause::references);
        references.any(|reference| {
            reference.parts[0].name.name == name && reference.parts[0].name.span.start != self.section_span.start
        })
    }

    /// Tests whether the guards and the steps of the loops allow an access to go beyond the bound.
    fn may_exceed(&self, nest: &ConstructNest<'_, '_>, unit: &UnitAccesses, access: &DataAccess, bound: &Term) -> bool {
        let index = match &access.subscripts[self.dimension] {
            AccessSubscript::Index(index) => Some(index),
            AccessSubscript::Range(range) => self.matching_bound(range),
            AccessSubscript::Within(_) => None,
        };
        let operands = index.map(|index| if self.is_upper { (bound, index) } else { (index, bound) });
        let out_of_bounds = operands.and_then(|(low, high)| Condition::less(low, high));
        let is_data =
            |variable| unit.value_info(variable).origin != ValueOrigin::Counter && !unit.is_fixed_in(variable, None);
        let mut loops = unit.loop_and_ancestors(access.innermost_loop);
        let has_unit_steps =
            loops.all(|id| unit.loops[id].counter.as_ref().is_none_or(|counter| matches!(counter.step, Some(1 | -1))));
        has_unit_steps
            && !access.guard.any_variable(&mut { is_data })
            && out_of_bounds
                .is_some_and(|condition| nest.file.solver().is_possible(&[unit.execution_condition(access), condition]))
    }
}
