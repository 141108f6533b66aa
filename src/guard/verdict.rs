//! Decides whether one use of an array was updated correctly for the array's new dimensions.

use camfort_diagnostics::counts::counted;
use rustc_hash::FxHashMap;

use super::affine::{SymbolicSubscript, TextualSum, is_over, names_in, renamed_sum, shifted};
use super::layout::Layout;
use super::repair::NewSubscript;
use super::report::UseClass;
use super::snapshot::{ArrayUse, LoopBounds, UseKind};

/// The verdict on one use of an array.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct UseVerdict {
    pub class: UseClass,
    /// The message that explains the verdict. It is empty if the use was updated correctly.
    pub why: String,
    /// The index of each wrong subscript, from 0, with a label that gives the expected subscript.
    pub subscripts: Vec<(usize, String)>,
    /// Whether the only difference may be the spelling of an index, as when `a(im1)` becomes `a(i-1)`.
    pub may_be_rewritten: bool,
    /// The subscripts that a stale use needs, if all of them are known.
    pub repair: Option<Vec<NewSubscript>>,
}

impl UseVerdict {
    /// Creates a verdict that blames no subscript.
    pub(super) fn new(class: UseClass, why: String) -> Self {
        UseVerdict { class, why, subscripts: Vec::new(), may_be_rewritten: false, repair: None }
    }

    /// Creates the verdict that the use was updated correctly.
    pub(super) fn follows() -> Self {
        UseVerdict::new(UseClass::Follows, String::new())
    }
}

/// How the loops around a statement changed.
#[derive(Clone, Debug, Default)]
pub(super) struct LoopChange {
    /// The new name of each loop variable that was renamed.
    pub names: FxHashMap<String, String>,
    /// The amount by which the values of each loop variable increased, keyed by the variable's current name.
    pub shift: FxHashMap<String, i64>,
}

impl LoopChange {
    /// Computes the change from the old loops to the new loops. Loops are matched by variable and bounds, then by
    /// bounds, and then by variable. The variable comes first if the bounds name a dimension, which may have moved.
    pub(super) fn between(old: &[&LoopBounds], new: &[&LoopBounds]) -> Self {
        let mut change = LoopChange::default();
        let (mut old_left, mut new_left) = (old.to_vec(), new.to_vec());
        let ways: [fn(&LoopBounds, &LoopBounds) -> bool; 4] = [
            |was, now| was == now,
            |was, now| was.variable == now.variable && names_dimension(was),
            |was, now| was.bounds == now.bounds,
            |was, now| was.variable == now.variable,
        ];
        for is_same in ways {
            old_left.retain(|was| {
                let Some(at) = new_left.iter().position(|now| is_same(was, now)) else { return true };
                change.add(was, new_left.remove(at));
                false
            });
        }
        change
    }

    fn add(&mut self, was: &LoopBounds, now: &LoopBounds) {
        if was.variable != now.variable {
            self.names.insert(was.variable.to_string(), now.variable.to_string());
        }
        if let (
            SymbolicSubscript::Section(Some(from), Some(to), step),
            SymbolicSubscript::Section(Some(from_now), Some(to_now), step_now),
        ) = (&*was.bounds, &*now.bounds)
            && step == step_now
            && let (Some(lower), Some(upper)) = (from_now.distance_from(from), to_now.distance_from(to))
            && lower == upper
            && lower != 0
        {
            self.shift.insert(now.variable.to_string(), lower);
        }
    }

    /// Returns the subscript that should replace `old`, in an array whose indices increased by `shift`.
    fn expected(&self, old: &TextualSum, shift: i64) -> TextualSum {
        let now = renamed_sum(old, &self.names);
        let of_loop = self.shift.iter().find(|(variable, _)| is_over(&now, variable)).map_or(0, |(_, shift)| *shift);
        shifted(&now, shift.saturating_sub(of_loop))
    }
}

/// Returns whether the bounds of a loop refer to a dimension of an array, as `size(a, 2)` does.
fn names_dimension(one: &LoopBounds) -> bool {
    names_in(&one.bounds.to_string()).any(|name| matches!(name, "size" | "lbound" | "ubound"))
}

/// The old and new version of an array use, with the change to the array's dimensions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair<'s> {
    pub old: &'s ArrayUse,
    pub new: &'s ArrayUse,
    /// How the array changed.
    pub layout: &'s Layout,
    /// The old and new bounds of the array's declaration or allocations, where they are known.
    pub bounds: (&'s [SymbolicSubscript], &'s [SymbolicSubscript]),
    /// How the loops around the use changed.
    pub loops: &'s LoopChange,
    /// The changed arrays that appear in the subscripts. Their uses are classified separately.
    pub in_subscripts: &'s [&'s str],
}

impl Pair<'_> {
    /// Classifies an array use that has subscripts in the old or the new version. Whole-array uses are classified
    /// elsewhere, with the rest of the statement.
    pub(super) fn verdict(self) -> UseVerdict {
        let (layout, new) = (self.layout, self.new);
        if let (UseKind::Inquiry(_, old), UseKind::Inquiry(_, now)) = (&self.old.role, &new.role) {
            return self.asked(*old, *now);
        }
        let Some(now) = &new.subscripts else {
            let why = format!("'{}' is now used as a whole array, but had subscripts before", new.name);
            return UseVerdict::new(UseClass::NotCompared, why);
        };
        if now.len() != layout.rank() {
            let why = wrong_number(new, now.len(), layout);
            let is_old = now.len() == layout.old_rank;
            return UseVerdict::new(if is_old { UseClass::StillOld } else { UseClass::DiffersOtherwise }, why);
        }
        if !layout.is_known {
            let why = format!("The old dimensions of '{}' cannot be matched to the new ones", new.name);
            return UseVerdict::new(UseClass::NotCompared, why);
        }
        let whole = vec![SymbolicSubscript::Section(None, None, None); layout.old_rank];
        let old = self.old.subscripts.as_deref().unwrap_or(&whole);
        if old.len() != layout.old_rank {
            let why = format!("'{}' had {} before", new.name, counted(old.len(), "subscript"));
            return UseVerdict::new(UseClass::NotCompared, why);
        }
        let is_bounds = matches!(self.old.role, UseKind::Allocate | UseKind::Reshape);
        if is_bounds && **now == *self.bounds.1 {
            return UseVerdict::follows();
        }
        let expected = self.expected(old, is_bounds);
        self.compare(old, now, &expected)
    }

    /// Returns the expected new subscripts, with `None` for a new dimension.
    pub(super) fn expected(self, old: &[SymbolicSubscript], is_bounds: bool) -> Vec<Option<SymbolicSubscript>> {
        let of = |(new, from): (usize, &Option<usize>)| {
            let shift = self.layout.shift[new];
            from.map(|from| match is_bounds {
                true => moved_bounds(&old[from], if self.old.role == UseKind::Reshape { 0 } else { shift }),
                false => old[from].map(&|index| self.loops.expected(index, shift)),
            })
        };
        self.layout.from.iter().enumerate().map(of).collect()
    }

    /// Returns whether two subscripts are equal, ignoring the subscripts of changed arrays inside them.
    fn is_same(self, one: &SymbolicSubscript, other: &SymbolicSubscript) -> bool {
        one == other || {
            let names = self.in_subscripts;
            let text = |index: &SymbolicSubscript| without_lists(&index.to_string(), names);
            !names.is_empty() && text(one) == text(other)
        }
    }

    fn compare(
        self,
        old: &[SymbolicSubscript],
        now: &[SymbolicSubscript],
        expected: &[Option<SymbolicSubscript>],
    ) -> UseVerdict {
        let is_same = |one: &SymbolicSubscript, other: &SymbolicSubscript| self.is_same(one, other);
        let same = |(now, expected): (&SymbolicSubscript, &Option<SymbolicSubscript>)| {
            expected.as_ref().is_none_or(|one| is_same(one, now))
        };
        let differing: Vec<usize> = (0..now.len()).filter(|&at| !same((&now[at], &expected[at]))).collect();
        if differing.is_empty() {
            return UseVerdict::follows();
        }
        let shown: Vec<String> =
            expected.iter().map(|one| one.as_ref().map_or("…".to_owned(), SymbolicSubscript::to_string)).collect();
        let expected_text = format!("{}({})", self.new.name, shown.join(","));
        let renamed = |index: &SymbolicSubscript| index.map(&|index| renamed_sum(index, &self.loops.names));
        // Every old subscript is still in its old position.
        let common = old.len().min(now.len());
        let stayed = |at: usize| is_same(&renamed(&old[at]), &now[at]) || is_same(&old[at], &now[at]);
        let is_old = (0..common).all(stayed) && old.len() <= now.len();
        // The only differences are subscripts that should have shifted and did not.
        let unmoved = |at: usize| self.layout.from[at].is_some_and(|from| is_same(&renamed(&old[from]), &now[at]));
        let is_unmoved =
            !self.layout.is_same() && differing.iter().all(|&at| self.layout.shift[at] != 0 && unmoved(at));
        let is_old = is_old && !self.layout.is_same() || is_unmoved;
        let text = self.new.text();
        let subscripts = differing.into_iter().map(|at| (at, format!("expected '{}'", shown[at]))).collect();
        let (class, why) = match is_old {
            true => {
                (UseClass::StillOld, format!("'{text}' was not updated: the new layout requires '{expected_text}'"))
            }
            false => {
                let was = self.old.text();
                let why = format!("'{text}' was '{was}', so the new layout requires '{expected_text}'");
                (UseClass::DiffersOtherwise, why)
            }
        };
        let repair = is_old.then(|| self.repair(now, expected, (0..common).all(stayed))).flatten();
        UseVerdict { subscripts, repair, ..UseVerdict::new(class, why) }
    }

    /// Derives each expected subscript from a present one, by moving or shifting it.
    fn repair(
        self,
        now: &[SymbolicSubscript],
        expected: &[Option<SymbolicSubscript>],
        is_in_old_order: bool,
    ) -> Option<Vec<NewSubscript>> {
        let subscript = |(at, expected): (usize, &Option<SymbolicSubscript>)| {
            let from = if is_in_old_order { self.layout.from[at]? } else { at };
            let (present, expected) = (now.get(from)?, expected.as_ref()?);
            if self.is_same(present, expected) {
                return Some(NewSubscript { from, shifted: None });
            }
            // The expected text comes from the old version, and has lost the blanks of any character constant.
            let text = expected.to_string();
            let is_valid = self.loops.names.is_empty() && self.in_subscripts.is_empty() && !text.contains(['\'', '"']);
            is_valid.then_some(NewSubscript { from, shifted: Some(text) })
        };
        expected.iter().enumerate().map(subscript).collect()
    }

    /// Classifies a use such as `size(a, 2)` by the dimension that it names.
    fn asked(self, old: u32, now: u32) -> UseVerdict {
        let name = &self.new.name;
        let expected = match self.layout.moves_dimensions() {
            true => self.layout.now(old as usize - 1).map(|at| at as u32 + 1),
            false => Some(old),
        };
        let (class, why) = match expected {
            Some(expected) if expected == now => return UseVerdict::follows(),
            Some(expected) if old == now => (
                UseClass::StillOld,
                format!("This refers to dimension {old} of '{name}', which is now dimension {expected}"),
            ),
            None if old as usize <= self.layout.old_rank && old == now => {
                (UseClass::StillOld, format!("This refers to dimension {old} of '{name}', which was removed"))
            }
            _ => (
                UseClass::DiffersOtherwise,
                format!("This refers to dimension {now} of '{name}', but referred to dimension {old} before"),
            ),
        };
        UseVerdict::new(class, why)
    }
}

/// Removes the subscripts that follow each of the given names in `text`. Only the opening parenthesis remains.
fn without_lists(text: &str, names: &[&str]) -> String {
    let mut result = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find('(') {
        let (head, tail) = rest.split_at(at);
        result.push_str(head);
        let name = head.rsplit(|c: char| !(c.is_ascii_alphanumeric() || c == '_')).next().unwrap_or_default();
        let mut depth = 0;
        let end = tail.find(|c| {
            depth += i32::from(c == '(') - i32::from(c == ')');
            depth == 0
        });
        let inner = if names.contains(&name) { end.map_or(tail.len(), |end| end + 1) } else { 1 };
        result.push('(');
        rest = &tail[inner..];
    }
    result + rest
}

/// Adds `shift` to both bounds of one dimension in an ALLOCATE statement. With a shift of -1, `n` becomes `0:n-1`.
fn moved_bounds(old: &SymbolicSubscript, shift: i64) -> SymbolicSubscript {
    match (shift, old) {
        (0, _) => old.clone(),
        (_, SymbolicSubscript::Index(upper)) => {
            let lower = shifted(&TextualSum::constant(1), shift);
            match lower == TextualSum::constant(1) {
                true => SymbolicSubscript::Index(shifted(upper, shift)),
                false => SymbolicSubscript::Section(Some(lower), Some(shifted(upper, shift)), None),
            }
        }
        (_, other) => other.map(&|bound| shifted(bound, shift)),
    }
}

/// Returns the message for a use whose number of subscripts differs from the array's rank.
pub(super) fn wrong_number(used: &ArrayUse, subscripts: usize, layout: &Layout) -> String {
    let number = counted(subscripts, "subscript");
    format!("'{}' has {number}, but the array now has rank {}", used.text(), layout.rank())
}
