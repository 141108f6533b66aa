//! P001 and P002: conflicts between the iterations of one parallel loop.

use camfort_diagnostics::{Finding, Severity};
use camfort_semantics::names::SymbolId;
use camfort_semantics::values::accesses::{AccessSubscript, DataAccess};
use camfort_syntax::directives::DirectiveApi;
use camfort_syntax::directives::DirectiveLeaf::{
    Distribute, Do, Kernels, Loop, Parallel, Serial, Simd, Target, Taskloop, Teams,
};
use rustc_hash::FxHashSet;

use super::clauses::{AdvisedFinding, with_replacements};
use super::conflict::{Concurrency, ConflictFinder, ElementConflict, ParallelAccess};
use super::effects::{CertainAccess, NestEffects};
use super::invariance::Invariance;
use super::nest::{ConstructNest, ParallelConstruct};
use super::reasons::{ParallelReason, first_reason, severity_limit};
use super::rules::LOOP_CARRIED_DEPENDENCE;
use super::serial::{has_one_thread, is_serial_on_device, is_switched_off};
use super::shared_write::SharedWrite;
use super::team::has_several_teams;

/// If more than this many device loops in a file share a scalar temporary, the sharing counts as a convention.
const MAX_LOOPS_SHARING_TEMPORARY: usize = 5;

/// The findings on scalar temporaries that are shared in TARGET regions, for each loop of a file.
///
/// By the standard, such sharing is a race, but several GPU compilers make such scalars private, and some programs rely
/// on that.
#[derive(Default)]
pub(super) struct DeviceTemporaries(Vec<Vec<Finding>>);

impl DeviceTemporaries {
    /// Returns the findings. They become notes if there are so many that the sharing counts as a convention.
    pub(super) fn into_findings(self) -> Vec<Finding> {
        let is_convention = self.0.len() > MAX_LOOPS_SHARING_TEMPORARY;
        let mut findings: Vec<Finding> = self.0.into_iter().flatten().collect();
        if is_convention {
            for finding in &mut findings {
                finding.lower_severity(ParallelReason::DeviceConvention);
            }
        }
        findings
    }
}

/// Returns the conflicts in the parallel loops of a unit, at most one for each variable in an outermost loop. The
/// conflicts on scalar temporaries of device loops are added to `temporaries` instead.
pub(super) fn findings(effects: &NestEffects<'_, '_, '_>, temporaries: &mut DeviceTemporaries) -> Vec<Finding> {
    let nest = effects.nest;
    let mut findings = Vec::new();
    let mut reported_variables = FxHashSet::default();
    for (index, construct) in nest.analysable_constructs().filter(|(_, construct)| !construct.loops.is_empty()) {
        let Some(kind) = LoopParallelism::new(nest, index) else { continue };
        let is_shared = |access: &DataAccess| {
            let symbol = access.variable.symbol;
            let may_be_shared = nest.file.is_static(symbol)
                || nest.file.resolved.symbol(symbol).is_dummy && !access.subscripts.is_empty();
            nest.unit.is_inside(access.innermost_loop, construct.loops.last().copied())
                && nest.is_shared(symbol, access.statement, kind.binding_construct)
                && (kind.sharing != ImplicitSharing::Unknown || may_be_shared)
        };
        let finder = ConflictFinder::new(Invariance::new(effects, kind.binding_construct));
        let mut parallel_loop = ParallelLoop { effects, construct_index: index, construct, kind, finder };
        let is_on_device = nest.find_enclosing(Some(index), &[Target]).is_some();
        let mut on_temporaries = Vec::new();
        for accesses in effects.written_variables(&construct.statements, &is_shared) {
            let variable = &accesses[0].data.variable;
            if !nest.ancestors(Some(index)).any(|ancestor| reported_variables.contains(&(ancestor, variable)))
                && let Some(finding) = parallel_loop.worst_conflict(&accesses)
                && !nest.file.threadprivate.may_be_threadprivate(variable.symbol)
            {
                reported_variables.insert((index, variable));
                let is_temporary = accesses[0].is_write() && accesses[0].data.subscripts.is_empty();
                if is_on_device && is_temporary { &mut on_temporaries } else { &mut findings }.push(finding);
            }
        }
        temporaries.0.extend((!on_temporaries.is_empty()).then(|| with_replacements(effects, on_temporaries)));
    }
    with_replacements(effects, findings)
}

/// The treatment of a temporary variable that no clause names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ImplicitSharing {
    Shared,
    /// Compilers give each iteration its own copy of a scalar, as in OpenACC and SIMD loops.
    PrivateScalars,
    /// Each iteration has a copy: DO CONCURRENT.
    Private,
    /// The sharing depends on the caller, because the PARALLEL directive is in another procedure.
    Unknown,
}

/// The way in which a loop runs in parallel.
#[derive(Clone, Copy)]
struct LoopParallelism {
    /// The index of the outermost construct that gives each iteration its own copy of the construct's private
    /// variables.
    binding_construct: usize,
    sharing: ImplicitSharing,
    concurrency: Concurrency,
    is_across_teams: bool,
}

impl LoopParallelism {
    /// Describes how the iterations of a loop construct run in parallel. Returns `None` if they run in order, or if the
    /// compiler decides.
    fn new(nest: &ConstructNest<'_, '_>, index: usize) -> Option<LoopParallelism> {
        let construct = &nest.constructs[index];
        let defaults = LoopParallelism {
            binding_construct: index,
            sharing: ImplicitSharing::Private,
            concurrency: Concurrency::Different,
            is_across_teams: false,
        };
        let has_any = |names: &[&str]| names.iter().any(|name| construct.clause(name).is_some());
        match nest.api {
            None => Some(defaults),
            Some(DirectiveApi::OpenAcc) => {
                let compute_index = nest.find_enclosing(Some(index), &[Parallel, Kernels, Serial]);
                let is_asserted = match compute_index.map(|compute_index| &nest.constructs[compute_index]) {
                    Some(compute_construct) => {
                        compute_construct.has_any_leaf(&[Parallel])
                            || compute_construct.has_any_leaf(&[Kernels]) && has_any(&["independent"])
                    }
                    None => has_any(&["gang", "worker", "vector"]),
                };
                let is_outermost = nest.find_enclosing(construct.parent, &[Loop]).is_none() || has_any(&["gang"]);
                let binding_construct = if is_outermost { compute_index.unwrap_or(index) } else { index };
                let sharing =
                    if compute_index.is_some() { ImplicitSharing::PrivateScalars } else { ImplicitSharing::Unknown };
                let is_serial = has_any(&["seq", "auto"])
                    || compute_index.is_some_and(|compute| is_serial_on_device(nest, compute, index));
                (is_asserted && !is_serial).then_some(LoopParallelism { binding_construct, sharing, ..defaults })
            }
            Some(DirectiveApi::OpenMp) if construct.has_any_leaf(&[Do, Loop, Distribute, Taskloop]) => {
                let leaves: &[_] = if construct.has_any_leaf(&[Distribute]) { &[Teams] } else { &[Parallel, Teams] };
                let team = nest.find_enclosing(Some(index), leaves);
                let is_across_teams = team.is_some_and(|team| has_several_teams(nest, team));
                // The threads of a single team still divide the loop of DISTRIBUTE PARALLEL DO.
                let team = if construct.has_any_leaf(&[Parallel]) && !is_across_teams { Some(index) } else { team };
                let is_task = construct.has_any_leaf(&[Taskloop]);
                let binding_construct = if is_task { index } else { team.unwrap_or(index) };
                let sharing =
                    if team.is_some() || is_task { ImplicitSharing::Shared } else { ImplicitSharing::Unknown };
                let is_doacross = construct.clause("ordered").is_some_and(|clause| !clause.items.is_empty());
                let is_sequential = is_doacross
                    || has_any(&["bind"])
                    || is_task && is_switched_off(nest, index, Taskloop)
                    || team.is_some_and(|team| has_one_thread(nest, team));
                (!is_sequential).then_some(LoopParallelism { binding_construct, sharing, is_across_teams, ..defaults })
            }
            Some(DirectiveApi::OpenMp) => {
                let safe_length = match construct.clause("safelen") {
                    Some(clause) => Some(nest.file.clause_constant(construct.statements.start, clause)?),
                    None => None,
                };
                let (sharing, concurrency) = (ImplicitSharing::PrivateScalars, Concurrency::Later(safe_length));
                (construct.has_any_leaf(&[Simd]) && construct.loops.len() == 1 && !is_switched_off(nest, index, Simd))
                    .then_some(LoopParallelism { sharing, concurrency, ..defaults })
            }
        }
    }
}

struct ParallelLoop<'a, 'n, 'f, 't> {
    effects: &'a NestEffects<'n, 'f, 't>,
    construct_index: usize,
    construct: &'n ParallelConstruct<'f>,
    kind: LoopParallelism,
    finder: ConflictFinder<'n, 'f, 't>,
}

impl<'f> ParallelLoop<'_, '_, 'f, '_> {
    /// Returns the most certain conflict among the accesses to one variable.
    fn worst_conflict(&mut self, accesses: &[&CertainAccess<'f>]) -> Option<AdvisedFinding> {
        let is_implicitly_private = self.is_implicitly_private(&accesses[0].data);
        let mut worst_finding: Option<AdvisedFinding> = None;
        for (position, &write) in accesses.iter().enumerate().filter(|(_, access)| access.is_write()) {
            let finding = match self.find_conflict([&write.data; 2], Concurrency::Different) {
                Some(_) if is_implicitly_private && self.is_set_first(write.data.variable.symbol) => return None,
                Some(conflict) => self.shared_write(accesses, write, &conflict, is_implicitly_private),
                None => self.dependence(accesses, position, is_implicitly_private).map(AdvisedFinding::from),
            };
            if finding.as_ref().map(|new| new.finding.severity)
                > worst_finding.as_ref().map(|worst| worst.finding.severity)
            {
                worst_finding = finding;
            }
            if worst_finding.as_ref().is_some_and(|worst| worst.finding.severity == Severity::Error) {
                break;
            }
        }
        worst_finding
    }

    /// Tests whether each iteration implicitly gets its own copy of a variable, provided that the iteration sets the
    /// variable before using it.
    fn is_implicitly_private(&self, access: &DataAccess) -> bool {
        let (nest, symbol) = (self.effects.nest, access.variable.symbol);
        let is_listed = || {
            nest.ancestors(Some(self.construct_index)).any(|ancestor| {
                ancestor >= self.kind.binding_construct && nest.constructs[ancestor].listed_sharing(symbol).is_some()
            })
        };
        match self.kind.sharing {
            ImplicitSharing::Shared => false,
            ImplicitSharing::PrivateScalars => access.subscripts.is_empty() && !is_listed(),
            ImplicitSharing::Private => !is_listed(),
            ImplicitSharing::Unknown => !nest.file.is_static(symbol),
        }
    }

    /// Tests whether an iteration may set a variable before it reads it.
    fn is_set_first(&self, symbol: SymbolId) -> bool {
        let first = self.effects.nest.accesses_to(symbol, &self.construct.statements).next();
        self.kind.sharing == ImplicitSharing::Unknown
            || first.is_none_or(|first| first.is_by_callee || !first.kind.may_read())
    }

    fn find_conflict(&mut self, accesses: [&DataAccess; 2], concurrency: Concurrency) -> Option<ElementConflict> {
        let accesses = accesses.map(|access| ParallelAccess { access, loops: &self.construct.loops });
        self.finder.find(accesses, self.construct.statements.start, concurrency)
    }

    fn is_protected(&self, access: &CertainAccess<'_>) -> bool {
        self.effects.is_protected(access.data.statement, self.construct_index, self.kind.is_across_teams)
    }

    fn shared_write(
        &self,
        accesses: &[&CertainAccess<'f>],
        write: &CertainAccess<'f>,
        conflict: &ElementConflict,
        is_implicitly_private: bool,
    ) -> Option<AdvisedFinding> {
        if self.is_protected(write) {
            return None;
        }
        let (effects, invariance) = (self.effects, &self.finder.invariance);
        let shared_write =
            SharedWrite { effects, invariance, construct_index: self.construct_index, accesses, write, conflict };
        let is_tolerated = is_implicitly_private || self.kind.sharing == ImplicitSharing::PrivateScalars;
        Some(
            shared_write
                .finding(shared_write.reason().or(is_tolerated.then_some(ParallelReason::CompilerMayPrivatise))),
        )
    }

    /// Returns the most certain conflict of one write with another access. `is_private` means implicitly private.
    fn dependence(&mut self, accesses: &[&CertainAccess<'f>], position: usize, is_private: bool) -> Option<Finding> {
        let write = accesses[position];
        let mut worst_conflict: Option<(Option<ParallelReason>, &CertainAccess<'f>, ElementConflict)> = None;
        for (other_position, &other_access) in accesses.iter().enumerate().filter(|&(index, _)| index != position) {
            let is_own_value = || {
                let mut earlier_accesses = accesses[..other_position].iter();
                other_access.is_write()
                    || earlier_accesses
                        .any(|access| access.is_write() && access.data.subscripts == other_access.data.subscripts)
            };
            if self.is_protected(write) && self.is_protected(other_access) || is_private && is_own_value() {
                continue;
            }
            // SIMD keeps the order of statements, so only a dependence from a later to an earlier access is broken.
            let is_swapped = self.kind.concurrency != Concurrency::Different && position < other_position;
            let (first, second) = if is_swapped { (other_access, write) } else { (write, other_access) };
            let Some(mut conflict) = self.find_conflict([&first.data, &second.data], self.kind.concurrency) else {
                continue;
            };
            if is_swapped {
                conflict.iterations.reverse();
            }
            let reason = first_reason([
                (conflict.is_selective, ParallelReason::EqualityTest),
                (conflict.is_data_dependent, ParallelReason::DataCondition),
                (write.data.is_masked, ParallelReason::MaskedWrite),
                (self.is_protected(write), ParallelReason::ProtectedWrite),
                (write.data.is_by_callee || other_access.data.is_by_callee, ParallelReason::AccessInCallee),
                (other_access.is_write(), ParallelReason::TwoWrites),
                (other_access.data.is_masked, ParallelReason::MaskedRead),
            ]);
            let severity = severity_limit(reason.as_ref());
            if worst_conflict.as_ref().is_none_or(|(worst_reason, ..)| severity_limit(worst_reason.as_ref()) < severity)
            {
                worst_conflict = Some((reason, other_access, conflict));
            }
        }
        worst_conflict
            .map(|(reason, other_access, conflict)| self.dependence_finding(reason, write, other_access, &conflict))
    }

    fn dependence_finding(
        &self,
        reason: Option<ParallelReason>,
        write: &CertainAccess<'_>,
        other_access: &CertainAccess<'_>,
        conflict: &ElementConflict,
    ) -> Finding {
        let file = self.effects.nest.file;
        let (name, verb) = (file.variable_name(&write.data), if other_access.is_write() { "writes" } else { "reads" });
        let prefix = if write.data.subscripts.is_empty() { "" } else { "an element of " };
        let message = format!("One parallel iteration writes {prefix}'{name}' that another iteration {verb}");
        let mut finding = file.finding(&LOOP_CARRIED_DEPENDENCE, reason, (write.data.statement, &name), message);
        let [writer, accessor] =
            conflict.iterations.each_ref().map(|text| format!("iteration {text}").trim_end().to_owned());
        finding.blame(file.location(other_access.data.span), format!("{accessor} {verb} it"));
        finding.cite(file.location(write.data.span), format!("{writer} writes it"));
        finding.cite(file.location(self.construct.span), "the iterations may run in any order");
        let offset = |(left, right): (&AccessSubscript, &AccessSubscript)| match (left, right) {
            (AccessSubscript::Index(left), AccessSubscript::Index(right)) => {
                Some(right.distance_from(left)?.to_string())
            }
            _ => (left == right).then(|| "0".to_owned()),
        };
        let offsets: Option<Vec<String>> =
            write.data.subscripts.iter().zip(&other_access.data.subscripts).map(offset).collect();
        if let Some(offsets) = offsets.filter(|offsets| offsets.iter().any(|offset| offset != "0")) {
            let offsets = offsets.join(", ");
            finding
                .add_remark(format!("The loop {verb} '{name}' at offset ({offsets}) from the element that it writes"));
        }
        finding.set_help("write the new values to another array, or run this loop in order");
        finding
    }
}
