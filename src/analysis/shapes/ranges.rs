//! What subscripts and bounds range over, by their text: no values are followed.
//!
//! Entry point: [`tuples`]; result: [`ArrayTuples`] for each array.

use std::collections::{BTreeMap, BTreeSet};

use crate::engines::forward::DeclaredArrays;
use crate::limits;
use crate::names::{PartClass, Resolved};
use crate::source::Span;
use crate::syntax::print::{Style, expression_text};
use crate::syntax::visit::{Access, walk_references};
use crate::syntax::{
    Argument, ArgumentList, ArgumentValue, DimensionSpec, DoControl, Expression, ExpressionKind, Name, Reference,
    StatementId, StatementKind, Tree, UnitId,
};
use crate::values::ArrayKey;

/// Loops within each other whose variables are known.
const MAX_LOOPS: usize = 128;

/// The variables that a subscript or the bounds of a dimension are made of, as text. The variable of a loop stands for
/// those of its bounds: in `do i = 2, nx-1` the subscript `i+1` has the range of the bounds `0:nx`.
pub type IndexRange = BTreeSet<String>;

/// The subscripts of a reference, or the bounds of a declaration or an allocation.
pub struct Tuple {
    /// The statement that it stands in.
    pub statement: StatementId,
    /// The reference, or the declaration.
    pub span: Span,
    /// One for each dimension; none for the last one of an assumed size.
    pub ranges: Vec<IndexRange>,
}

/// What a file writes behind the name of an array.
#[derive(Default)]
pub struct ArrayTuples {
    /// Its explicit shape, or those of its allocations.
    pub bounds: Vec<Tuple>,
    /// Its elements and sections, unit by unit, in the order of the statements.
    pub references: BTreeMap<Option<UnitId>, Vec<Tuple>>,
}

/// Reads the tuples of a file, statement by statement.
struct TupleReader<'t> {
    tree: &'t Tree,
    /// The variables of the loops around the statement at hand, outer ones first, with the last statement of each.
    loops: Vec<(Name, IndexRange, StatementId)>,
}

impl TupleReader<'_> {
    /// Goes on to the next statement.
    fn advance(&mut self, id: StatementId) {
        while self.loops.pop_if(|(.., last)| *last < id).is_some() {}
        if limits::reached!(MAX_LOOPS, self.loops.len() >= MAX_LOOPS) {
            return;
        }
        let own = self.tree.construct_of[id].map(|of| &self.tree.constructs[of]);
        let last = own.filter(|of| of.headers.first() == Some(&id)).map_or(id, |of| of.last);
        let kind = &self.tree.statements[id].kind;
        let mut open = |variable: Name, bounds: [&Expression; 2]| self.loops.push((variable, self.range(bounds), last));
        match kind {
            StatementKind::Do { control: DoControl::Counted { variable, lower, upper, .. }, .. } => {
                variable.as_name().into_iter().for_each(|variable| open(variable.name, [lower, upper]));
            }
            StatementKind::Do { control: DoControl::Concurrent(header), .. }
            | StatementKind::ForallConstruct(header)
            | StatementKind::Forall { header, .. } => {
                header.controls.iter().for_each(|one| open(one.variable.name, [&one.lower, &one.upper]));
            }
            _ => {}
        }
    }

    fn range<'e>(&self, expressions: impl IntoIterator<Item = &'e Expression>) -> IndexRange {
        let mut pending: Vec<&Expression> = expressions.into_iter().collect();
        let mut range = IndexRange::new();
        while let Some(expression) = pending.pop() {
            match &expression.kind {
                ExpressionKind::Literal(_) => {}
                ExpressionKind::Parenthesised(inner) | ExpressionKind::Unary(_, inner) => pending.push(inner),
                ExpressionKind::Binary(all) => pending.extend(all.rest.iter().map(|(_, one)| one).chain([&all.first])),
                ExpressionKind::Reference(variable) if let Some(of_loop) = self.counted(variable) => {
                    range.extend(of_loop.iter().cloned());
                }
                // Whatever else it is, it is one size: `size(a,1)`, `grid%nx`.
                _ => drop(range.insert(expression_text(expression, &self.tree.names, Style::Fortran))),
            }
        }
        range
    }

    fn counted(&self, variable: &Reference) -> Option<&IndexRange> {
        let name = variable.as_name()?.name;
        self.loops.iter().rfind(|(counted, ..)| *counted == name).map(|(_, range, _)| range)
    }

    fn tuple(&self, statement: StatementId, span: Span, list: &ArgumentList) -> Tuple {
        let range = |item: &Argument| match &item.value {
            ArgumentValue::Section(of) => self.range(of.lower.as_deref().into_iter().chain(of.upper.as_deref())),
            _ => self.range(item.expression()),
        };
        Tuple { statement, span, ranges: list.items.iter().map(range).collect() }
    }
}

/// The tuples of the arrays of several dimensions.
pub fn tuples(tree: &Tree, resolved: &Resolved, declared: &DeclaredArrays<'_>) -> BTreeMap<ArrayKey, ArrayTuples> {
    let mut found: BTreeMap<ArrayKey, ArrayTuples> = BTreeMap::new();
    let mut reader = TupleReader { tree, loops: Vec::new() };
    for (symbol, statement, spec) in declared.specs().filter(|(.., spec)| spec.dimensions.len() > 1) {
        let explicit = spec.dimensions.iter().map_while(|dimension| match dimension {
            DimensionSpec::Explicit(lower, upper) => Some(reader.range(lower.iter().chain([upper]))),
            DimensionSpec::Colon(_) | DimensionSpec::Star(_) => None,
        });
        let tuple = Tuple { statement, span: tree.statements[statement].span, ranges: explicit.collect() };
        if !tuple.ranges.is_empty() {
            found.entry(ArrayKey::new(symbol, &[])).or_default().bounds.push(tuple);
        }
    }
    for (id, statement) in tree.statements.iter_enumerated() {
        reader.advance(id);
        walk_references(&tree.names, &statement.kind, &mut |reference, access| {
            let first = reference.parts[0].name;
            for (at, part) in reference.parts.iter().enumerate() {
                if let Some(list) = part.lists.first().filter(|list| list.items.len() > 1)
                    && let Some(symbol) = resolved.symbol_at(id, first.name)
                    && let Some(&PartClass::Array { rank }) = resolved.classify(tree, id, reference).get(at)
                    && rank as usize == list.items.len()
                {
                    let tuples = found.entry(ArrayKey::new(symbol, &reference.parts[..=at])).or_default();
                    // Of `a(lda,*)` no two dimensions can be compared.
                    if tuples.bounds.first().is_some_and(|bounds| bounds.ranges.len() < 2) {
                        continue;
                    }
                    let tuple = reader.tuple(id, Span::new(first.span.start, list.span.end), list);
                    if access == Access::Allocated && at + 1 == reference.parts.len() {
                        tuples.bounds.push(tuple);
                    } else {
                        tuples.references.entry(tree.unit_of[id]).or_default().push(tuple);
                    }
                }
            }
        });
    }
    found
}
