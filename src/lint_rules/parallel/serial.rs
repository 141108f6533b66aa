//! The constructs that their clauses make serial: a constant IF clause, or a limit of one thread.

use camfort_project::program::InitialValues;
use camfort_project::workspace::FileView;
use camfort_semantics::names::SymbolKind;
use camfort_source::limits;
use camfort_syntax::directives::Clause;
use camfort_syntax::directives::DirectiveLeaf::{self, Parallel, Teams};
use camfort_syntax::{
    BinaryOperator, Expression, ExpressionKind, Literal, LiteralKind, Name, NameTable, Operations, StatementId,
    UnaryOperator,
};

use super::nest::ConstructNest;

/// The maximum length of a chain of logical named constants that are defined in terms of each other.
const MAX_DEPTH: usize = 4;

/// Tests whether the clauses limit a PARALLEL construct to one thread, and a TEAMS construct to one team.
pub(super) fn has_one_thread(nest: &ConstructNest<'_, '_>, index: usize) -> bool {
    let construct = &nest.constructs[index];
    let has_one_team = is_clause_one(nest, index, "num_teams") || is_switched_off(nest, index, Teams);
    let has_one_member = is_clause_one(nest, index, "num_threads") || is_switched_off(nest, index, Parallel);
    (!construct.has_any_leaf(&[Teams]) || has_one_team) && (!construct.has_any_leaf(&[Parallel]) || has_one_member)
}

/// Tests whether the OpenACC construct `compute` runs the loop construct `inner` in order: on the host, or with one
/// unit at each level of parallelism that the loop may use.
pub(super) fn is_serial_on_device(nest: &ConstructNest<'_, '_>, compute: usize, inner: usize) -> bool {
    let levels = [("gang", "num_gangs"), ("worker", "num_workers"), ("vector", "vector_length")];
    let is_named = |level: &str| nest.constructs[inner].clause(level).is_some();
    let has_level = levels.iter().any(|(level, _)| is_named(level));
    levels.iter().all(|(level, size)| has_level && !is_named(level) || is_clause_one(nest, compute, size))
        || is_switched_off(nest, compute, Parallel)
}

/// Tests whether an IF clause that applies to a leaf of a construct is constantly false.
pub(super) fn is_switched_off(nest: &ConstructNest<'_, '_>, index: usize, leaf: DirectiveLeaf) -> bool {
    let (file, construct) = (nest.file, &nest.constructs[index]);
    let (view, names) = (file.view, &file.directives.names);
    let scope = ConstantScope { view, names, statement: construct.statements.start, depth: 0 };
    let is_applicable =
        |clause: &&Clause| clause.name == "if" && (clause.modifiers.is_empty() || clause.has_modifier(leaf.name()));
    let clauses = construct.clauses().filter(is_applicable);
    clauses.flat_map(|clause| &clause.items).any(|condition| scope.evaluate(condition) == Some(false))
}

/// Tests whether a construct has a clause whose argument is the constant 1.
pub(super) fn is_clause_one(nest: &ConstructNest<'_, '_>, index: usize, clause: &str) -> bool {
    let construct = &nest.constructs[index];
    construct.clause(clause).and_then(|clause| nest.file.clause_constant(construct.statements.start, clause)) == Some(1)
}

/// The place at which a logical constant expression is evaluated.
#[derive(Clone, Copy)]
struct ConstantScope<'a> {
    view: &'a FileView<'a>,
    /// The table that holds the names of the expression.
    names: &'a NameTable,
    statement: StatementId,
    /// The number of named constants whose definitions have led here.
    depth: usize,
}

impl ConstantScope<'_> {
    /// Returns the value of a logical expression, if constants determine it.
    #[expect(clippy::wildcard_enum_match_arm, reason = "any other expression has an unknown value")]
    fn evaluate(self, expression: &Expression) -> Option<bool> {
        match &expression.kind {
            ExpressionKind::Literal(Literal { kind: LiteralKind::Logical(truth), .. }) => Some(*truth),
            ExpressionKind::Parenthesised(operand) => self.evaluate(operand),
            ExpressionKind::Unary(UnaryOperator::Not, operand) => self.evaluate(operand).map(|truth| !truth),
            ExpressionKind::Binary(operations) => self.evaluate_operations(operations),
            ExpressionKind::Reference(reference) => self.evaluate_named_constant(reference.as_name()?.name),
            _ => None,
        }
    }

    fn evaluate_operations(self, operations: &Operations) -> Option<bool> {
        let (operator, second) = operations.rest.first()?;
        if matches!(operator, BinaryOperator::And | BinaryOperator::Or) {
            let decisive_value = *operator == BinaryOperator::Or;
            let values: Vec<Option<bool>> = operations.operands().map(|operand| self.evaluate(operand)).collect();
            let is_decided = values.contains(&Some(decisive_value));
            return if is_decided {
                Some(decisive_value)
            } else {
                (!values.contains(&None)).then_some(!decisive_value)
            };
        }
        let integer = |operand| self.view.names().integer_constant_with_names(self.names, self.statement, operand);
        let order = integer(&operations.first)?.cmp(&integer(second)?);
        operator.is_relational().then(|| operator.holds(Some(order)))
    }

    fn evaluate_named_constant(self, name: Name) -> Option<bool> {
        if limits::reached!(MAX_DEPTH, self.depth >= MAX_DEPTH) {
            return None;
        }
        let (tree, resolved, depth) = (self.view.tree(), self.view.names(), self.depth + 1);
        let symbol = resolved.symbol_at(self.statement, name);
        if let Some(symbol) = symbol.filter(|&symbol| resolved.symbol(symbol).declaration_span.is_some()) {
            let is_constant = matches!(resolved.symbol(symbol).kind, SymbolKind::Parameter(_));
            let (statement, value) =
                is_constant.then(|| InitialValues::new(tree, resolved).variable_value(symbol))??;
            return ConstantScope { statement, depth, ..self }.evaluate(value);
        }
        let origin = resolved.imported_constant(self.statement, name, self.names)?;
        let view = &self.view.project().read(origin.file).ok()?;
        let (statement, value) =
            InitialValues::new(view.tree(), view.names()).module_value(origin.module, origin.name)?;
        ConstantScope { view, names: &view.tree().names, statement, depth }.evaluate(value)
    }
}
