//! The facts about a file that all of its units share: declared bounds, and source text that the analysis cannot see,
//! such as inactive preprocessor branches.

use std::collections::BTreeSet;

use camfort_diagnostics::{Finding, Location, Rule};
use camfort_semantics::flow::canonical_symbol;
use camfort_semantics::names::{ExpressionContext, Resolved, SymbolId};
use camfort_semantics::procedures::{FileProcedures, HiddenText};
use camfort_semantics::values::ArrayKey;
use camfort_semantics::values::accesses::FileAccesses;
use camfort_source::Span;
use camfort_syntax::forms::ShiftedExpression;
use camfort_syntax::{
    Argument, ArgumentValue, ConstructKind, DimensionSpec, Expression, Name, Reference, StatementId, StatementKind,
    Tree,
};
use rustc_hash::FxHashMap;

use super::reasons::LoopReason;
use crate::context::FileContext;

/// The maximum number of characters that a message quotes from the source.
const MAX_QUOTE_LENGTH: usize = 60;

/// The lower and upper bound of a dimension or a loop, as written.
pub(super) type WrittenRange = (ShiftedExpression, ShiftedExpression);

/// A file under analysis.
pub(super) struct LoopFile<'t> {
    pub tree: &'t Tree,
    pub resolved: &'t Resolved,
    pub procedures: &'t FileProcedures<'t>,
    /// The variables that an internal procedure may change.
    pub changed_by_internal: BTreeSet<SymbolId>,
    /// The bounds of each dimension of the arrays that the file declares or allocates; `None` for a dimension that is
    /// given different bounds in different places.
    bounds: FxHashMap<ArrayKey, Vec<Option<WrittenRange>>>,
    pub hidden_text: &'t HiddenText<'t>,
}

impl<'t> LoopFile<'t> {
    pub(super) fn new(file: &'t FileContext<'_>) -> Self {
        let (tree, resolved) = (file.tree(), file.names());
        let FileAccesses { procedures, hidden: hidden_text, .. } = file.accesses();
        let changed_by_internal = procedures.changed_by_internal(&procedures.internal_effects());
        let bounds = written_bounds(tree, resolved);
        LoopFile { tree, resolved, procedures, changed_by_internal, bounds, hidden_text }
    }

    /// Returns the declared or allocated bounds of one dimension of an array.
    pub(super) fn bounds(&self, array: &ArrayKey, dimension: usize) -> Option<WrittenRange> {
        *self.bounds.get(array)?.get(dimension)?
    }

    /// Returns the bounds of every dimension that the file declares or allocates, in any order.
    pub(super) fn all_bounds(&self) -> impl Iterator<Item = WrittenRange> + '_ {
        self.bounds.values().flatten().flatten().copied()
    }

    /// Returns source text for a message: on one line, and shortened if it is long.
    pub(super) fn quote(&self, id: StatementId, span: Span) -> String {
        let text = self.text(id, span);
        match text.char_indices().nth(MAX_QUOTE_LENGTH) {
            Some((offset, _)) => format!("{}...", &text[..offset]),
            None => text,
        }
    }

    pub(super) fn text(&self, id: StatementId, span: Span) -> String {
        self.tree.excerpt(id, span)
    }

    pub(super) fn context(&self, statement: StatementId) -> ExpressionContext<'t> {
        ExpressionContext { tree: self.tree, resolved: self.resolved, statement }
    }

    /// Returns the arguments of a reference to the intrinsic MIN or MAX, and no arguments for any other reference.
    pub(super) fn extremum_arguments<'r>(&self, id: StatementId, reference: &'r Reference) -> Vec<&'r Expression> {
        let function = reference.arguments().nth(1).and_then(|_| self.context(id).intrinsic(reference));
        let is_extremum = function.is_some_and(|(function, _)| matches!(function.name, "min" | "max"));
        if !is_extremum {
            return Vec::new();
        }
        reference.arguments().filter_map(Argument::expression).collect()
    }

    pub(super) fn location(&self, span: Span) -> Location {
        Location::from_span(&self.tree.source.texts, span)
    }

    /// Returns a finding on a statement, with a label on the suspect token. Each of the `reasons` lowers the finding.
    pub(super) fn finding(
        &self,
        rule: &'static Rule,
        reasons: impl IntoIterator<Item = LoopReason>,
        site: SuspectToken<'_>,
        message: String,
    ) -> Finding {
        let mut finding = Finding::new(rule, self.location(self.tree.statements[site.statement].span), message);
        reasons.into_iter().for_each(|reason| finding.lower_severity(reason));
        finding.blame(self.location(site.span), site.label);
        finding
    }

    /// Suggests the only plausible replacement for a part of a statement, unless that part comes from a macro.
    pub(super) fn suggest(&self, finding: &mut Finding, id: StatementId, span: Span, replacement: String) {
        if !self.tree.is_from_macro(id) {
            finding.propose_replacement(self.location(span), replacement);
        }
    }
}

/// The location of the token that a finding reports as probably wrong.
pub(super) struct SuspectToken<'l> {
    pub statement: StatementId,
    pub span: Span,
    pub label: &'l str,
}

fn written_bounds(tree: &Tree, resolved: &Resolved) -> FxHashMap<ArrayKey, Vec<Option<WrittenRange>>> {
    let mut bounds_by_array: FxHashMap<ArrayKey, Vec<Option<WrittenRange>>> = FxHashMap::default();
    let mut record = |array: ArrayKey, bounds: Vec<Option<WrittenRange>>| {
        if bounds.iter().any(Option::is_some) {
            let common_bounds = bounds_by_array.entry(array).or_insert_with(|| bounds.clone());
            common_bounds.iter_mut().zip(bounds).filter(|(old, new)| **old != *new).for_each(|(old, _)| *old = None);
        }
    };
    for (id, statement) in tree.statements.iter_enumerated() {
        let construct = tree.construct_of[id].map(|construct| tree.constructs[construct].kind);
        if matches!(construct, Some(ConstructKind::DerivedType | ConstructKind::Structure | ConstructKind::Map)) {
            continue;
        }
        let symbol = |name: Name| resolved.symbol_at(id, name).map(|symbol| canonical_symbol(resolved, symbol));
        for (entity, shape) in statement.kind.shapes() {
            let Some(symbol) = symbol(entity.name.name) else { continue };
            let array = resolved.symbol(symbol);
            let range =
                |(index, dimension)| if array.is_placeholder_bound(index) { None } else { declared_range(dimension) };
            let bounds = shape.dimensions.iter().enumerate().map(range).collect();
            record(ArrayKey { symbol, components: Vec::new() }, bounds);
        }
        let StatementKind::Allocate { objects, .. } = statement.kind.executed_statement() else { continue };
        for object in objects {
            if let Some(symbol) = object.parts.first().and_then(|first| symbol(first.name.name))
                && let Some(list) = object.last_list()
            {
                record(ArrayKey::new(symbol, &object.parts), list.items.iter().map(allocated_range).collect());
            }
        }
    }
    bounds_by_array
}

fn declared_range(dimension: &DimensionSpec) -> Option<WrittenRange> {
    let DimensionSpec::Explicit(lower, upper) = dimension else { return None };
    Some((lower.as_ref().map_or(ShiftedExpression::literal(1), ShiftedExpression::new), ShiftedExpression::new(upper)))
}

fn allocated_range(dimension: &Argument) -> Option<WrittenRange> {
    if let ArgumentValue::Section(section) = &dimension.value {
        let (lower, upper) = (section.lower.as_ref()?, section.upper.as_ref()?);
        return Some((ShiftedExpression::new(lower), ShiftedExpression::new(upper)));
    }
    Some((ShiftedExpression::literal(1), ShiftedExpression::new(dimension.expression()?)))
}
