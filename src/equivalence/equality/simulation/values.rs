//! The symbolic values of the variables of one version.

use camfort_semantics::names::ExpressionType;
use rustc_hash::FxHashSet;

use crate::equality::graph::{Effect, Storage, Variables};
use crate::term::{Key, Operator, Term};

/// A supply of unknown values.
#[derive(Clone, Default)]
pub(super) struct Symbols {
    count: usize,
}

impl Symbols {
    pub(super) fn next(&mut self, type_: Option<ExpressionType>) -> Term {
        self.count += 1;
        Term::leaf(Operator::Symbol(self.count), type_)
    }
}

#[derive(Clone)]
pub(super) struct Values<'v> {
    variables: &'v Variables,
    /// The value of each variable. No value mentions a variable.
    pub(super) terms: Vec<Term>,
    /// The operations since the last meeting that [may fail](Term::may_fail).
    risks: Vec<Term>,
}

impl<'v> Values<'v> {
    pub(super) fn on_entry(variables: &'v Variables, symbols: &mut Symbols) -> Self {
        let terms = variables.all.iter().map(|variable| symbols.next(variable.type_)).collect();
        Values { variables, terms, risks: Vec::new() }
    }

    /// Returns the values that a callee or the caller can see.
    pub(super) fn shared(&self) -> impl Iterator<Item = &Term> {
        let pairs = self.variables.all.iter().zip(&self.terms);
        pairs.filter(|(variable, _)| variable.storage > Storage::Local).map(|(_, term)| term)
    }

    /// Returns the value of a pure term.
    pub(super) fn evaluate(&mut self, term: &Term) -> Term {
        let risk_count = self.risks.len();
        let value = match term.key() {
            Some(key) if self.variables.storage(key) == Storage::Aliased => self.load(key, term.type_()),
            Some(key) => return self.terms[self.variables.index(key)].clone(),
            None if term.has_variables() => term.map(|operand| self.evaluate(operand)),
            None => term.clone(),
        };
        // `present(x)` does not show that `x` can be read.
        if let Operator::Inquiry(..) = value.operator() {
            self.risks.truncate(risk_count);
        }
        if value.may_fail() {
            self.risks.push(value.clone());
        }
        value
    }

    fn load(&self, key: Key, type_: Option<ExpressionType>) -> Term {
        Term::new(Operator::Load(key), vec![self.terms[Variables::MEMORY].clone()], type_)
    }

    pub(super) fn assign(&mut self, key: Key, value: &Term) {
        let value = self.evaluate(value);
        if self.variables.storage(key) == Storage::Aliased {
            let store = Operator::Assignment { may_allocate: false };
            self.terms[Variables::MEMORY] = Term::new(store, vec![self.load(key, None), value], None);
        } else {
            self.terms[self.variables.index(key)] = value;
        }
    }

    /// Returns a term for an effect that does not depend on the names of local variables.
    pub(super) fn describe(&self, effect: &Effect) -> Term {
        self.with_local_values(&effect.term, &self.changed_locals(effect))
    }

    /// A variable that the effect may change keeps its identity everywhere: `read *, n, a(n)` uses the new `n`.
    fn with_local_values(&self, term: &Term, changed: &[Key]) -> Term {
        match term.key() {
            None if term.has_variables() => term.map(|operand| self.with_local_values(operand, changed)),
            Some(key) if self.variables.storage(key) <= Storage::Input => {
                let value = self.terms[self.variables.index(key)].clone();
                match changed.iter().position(|&other| other == key) {
                    Some(number) => Term::new(Operator::Place(number), vec![value], term.type_()),
                    None => value,
                }
            }
            _ => term.clone(),
        }
    }

    /// Returns the local variables that an effect may change, in the order of their first occurrences.
    fn changed_locals(&self, effect: &Effect) -> Vec<Key> {
        let mut locals = Vec::new();
        effect.term.walk_variables(&mut |key| {
            if self.variables.storage(key) <= Storage::Input && effect.changed.contains(&key) && !locals.contains(&key)
            {
                locals.push(key);
            }
        });
        locals
    }

    /// Gives new symbols to all variables that an effect may change.
    pub(super) fn apply(&mut self, effect: &Effect, symbols: &mut Symbols) {
        let result = symbols.next(effect.term.type_());
        if let Some(key) = effect.result {
            self.terms[self.variables.index(key)] = result;
        }
        let variables = self.variables;
        let shared = (0..variables.all.len()).filter(|&index| variables.all[index].storage == Storage::Shared);
        for index in shared.chain(self.changed_locals(effect).into_iter().map(|key| variables.index(key))) {
            self.terms[index] = symbols.next(variables.all[index].type_);
        }
    }

    pub(super) fn forget_risks(&mut self) {
        self.risks.clear();
    }

    /// Returns whether this version has done something that may fail, and that the old version has not done yet.
    /// `t = a(i)` has the same value before `if (i <= n)` as after it, but not the same safety.
    pub(super) fn has_more_risks_than(&self, old: &Values<'_>) -> bool {
        let mut unmatched = FxHashSet::from_iter(&self.risks);
        for risk in &old.risks {
            unmatched.remove(risk);
        }

        // The old version has also evaluated all parts of its present values.
        let mut pending = Vec::from_iter(&old.terms);
        let mut visited = FxHashSet::default();
        while !unmatched.is_empty() {
            let Some(term) = pending.pop() else { return true };
            unmatched.remove(term);
            if visited.insert(term) && !matches!(term.operator(), Operator::Inquiry(..)) {
                pending.extend(term.operands());
            }
        }
        false
    }
}
