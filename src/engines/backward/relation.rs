//! Comparison operators.

use std::cmp::Ordering;

/// A relation, perhaps negated: of reals, not every comparison that does not hold has a relation for it (NaN).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct SignedRelation {
    /// The relation.
    pub relation: RelationalOperator,
    /// Whether it does not hold.
    pub is_negated: bool,
}

/// The relations.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs, reason = "each is named after its operator")]
pub enum RelationalOperator {
    Equal,
    NotEqual,
    Less,
    LessEqual,
    Greater,
    GreaterEqual,
}

impl RelationalOperator {
    /// Its operator, as it is written today.
    pub fn sign(self) -> &'static str {
        match self {
            RelationalOperator::Equal => "==",
            RelationalOperator::NotEqual => "/=",
            RelationalOperator::Less => "<",
            RelationalOperator::LessEqual => "<=",
            RelationalOperator::Greater => ">",
            RelationalOperator::GreaterEqual => ">=",
        }
    }

    /// What holds when this does not, NaN apart.
    pub fn complement(self) -> Self {
        match self {
            RelationalOperator::Equal => RelationalOperator::NotEqual,
            RelationalOperator::NotEqual => RelationalOperator::Equal,
            RelationalOperator::Less => RelationalOperator::GreaterEqual,
            RelationalOperator::LessEqual => RelationalOperator::Greater,
            RelationalOperator::Greater => RelationalOperator::LessEqual,
            RelationalOperator::GreaterEqual => RelationalOperator::Less,
        }
    }

    /// The relation with its sides exchanged.
    pub fn reversed(self) -> Self {
        match self {
            RelationalOperator::Equal | RelationalOperator::NotEqual => self,
            RelationalOperator::Less => RelationalOperator::Greater,
            RelationalOperator::LessEqual => RelationalOperator::GreaterEqual,
            RelationalOperator::Greater => RelationalOperator::Less,
            RelationalOperator::GreaterEqual => RelationalOperator::LessEqual,
        }
    }

    /// Whether values in this order stand in the relation; `None`: they have no order.
    pub fn holds(self, order: Option<Ordering>) -> bool {
        match (self, order) {
            (RelationalOperator::NotEqual, None) => true,
            (_, None) => false,
            (RelationalOperator::Equal, Some(order)) => order == Ordering::Equal,
            (RelationalOperator::NotEqual, Some(order)) => order != Ordering::Equal,
            (RelationalOperator::Less, Some(order)) => order == Ordering::Less,
            (RelationalOperator::LessEqual, Some(order)) => order != Ordering::Greater,
            (RelationalOperator::Greater, Some(order)) => order == Ordering::Greater,
            (RelationalOperator::GreaterEqual, Some(order)) => order != Ordering::Less,
        }
    }

    /// Whether it asks for an order, which NaN has none of.
    pub fn is_order(self) -> bool {
        !matches!(self, RelationalOperator::Equal | RelationalOperator::NotEqual)
    }
}

impl SignedRelation {
    /// A relation as it is.
    pub fn plain(relation: RelationalOperator) -> Self {
        SignedRelation { relation, is_negated: false }
    }

    /// The relation that holds if it does, NaN apart.
    pub fn without_nan(self) -> RelationalOperator {
        if self.is_negated { self.relation.complement() } else { self.relation }
    }

    /// Whether values in this order stand in it.
    pub fn holds(self, order: Option<Ordering>) -> bool {
        self.relation.holds(order) != self.is_negated
    }
}
