//! A relation between inputs that the user states, such as `jpkm1 == jpk - 1`.

use std::path::Path;
use std::sync::Arc;

use camfort_project::workspace::{self, SourceOptions};
use camfort_semantics::names::{self, ModuleIndex};
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::*;

use crate::program::{File, FileId};

/// The text before a condition that makes it a statement, and the index of that statement.
const HEAD: &str = "condition = ";
pub(crate) const STATEMENT: StatementId = StatementId::from_usize_unchecked(0);

/// A logical Fortran expression that the inputs satisfy.
#[derive(Debug)]
pub struct Assumption {
    text: String,
    pub(crate) file: File,
}

/// The error for an assumption that is malformed.
#[derive(Clone, Debug, thiserror::Error)]
#[error("the assumption '{0}' is not a logical Fortran expression, such as 'nzm == nz - 1' or 'nx > 2'")]
pub struct AssumptionError(String);

impl Assumption {
    /// Parses an assumption.
    ///
    /// # Errors
    ///
    /// If the text is not one expression, or evidently has no logical value.
    pub fn parse(text: &str) -> Result<Assumption, AssumptionError> {
        let source = format!("{HEAD}{text}\n");
        let tree = workspace::parse(Path::new("assume.f90"), source.as_bytes(), &SourceOptions::default());
        let names = names::resolve(&tree, &ModuleIndex::default());
        let file = File::new(FileId::from_usize(FileId::MAX_INDEX), Arc::new(tree), names);
        let assumption = Assumption { text: text.to_owned(), file };
        let is_valid = assumption.file.tree.statements.len() == 1 && assumption.condition().is_some_and(may_be_logical);
        if is_valid { Ok(assumption) } else { Err(AssumptionError(text.to_owned())) }
    }

    /// Returns the assumption as the user wrote it.
    pub fn text(&self) -> &str {
        &self.text
    }

    fn condition(&self) -> Option<&Expression> {
        let StatementKind::Assignment { value, .. } = &self.file.tree.statements.get(STATEMENT)?.kind else {
            return None;
        };
        Some(value)
    }

    /// Returns the operands of `.and.`, or else the whole condition.
    pub(crate) fn conjuncts(&self) -> Vec<&Expression> {
        match self.condition().map(|condition| &condition.kind) {
            Some(ExpressionKind::Binary(chain)) if chain.rest[0].0 == BinaryOperator::And => chain.operands().collect(),
            _ => Vec::from_iter(self.condition()),
        }
    }

    /// Returns the right side of a conjunct `variable == value`, for a variable such as `g%dx`.
    pub(crate) fn definition(&self, variable: &str) -> Option<&Expression> {
        self.conjuncts().into_iter().find_map(|conjunct| {
            let ExpressionKind::Binary(chain) = &conjunct.kind else { return None };
            let [(BinaryOperator::Equal | BinaryOperator::Equivalent, value)] = &chain.rest[..] else { return None };
            (expression_text(&chain.first, &self.file.tree.names, Style::Fortran) == variable).then_some(value)
        })
    }
}

fn may_be_logical(expression: &Expression) -> bool {
    match &expression.kind {
        ExpressionKind::Reference(_) | ExpressionKind::Unary(UnaryOperator::Not, _) => true,
        ExpressionKind::Literal(literal) => matches!(literal.kind, LiteralKind::Logical(_)),
        ExpressionKind::Parenthesised(inner) => may_be_logical(inner),
        ExpressionKind::Binary(chain) => match chain.rest[..] {
            [(operator, _)] if operator.is_relational() => true,
            _ => chain.rest.iter().all(|(operator, _)| operator.is_logical()) && chain.operands().all(may_be_logical),
        },
        _ => false,
    }
}
