//! Decides whether one use of an array was updated correctly for the array's new dimensions.

use camfort_diagnostics::counts::counted;
use rustc_hash::FxHashMap;

use super::affine::{SymbolicSubscript, TextualSum, is_offset_from, names_in, renamed_sum, shifted};
use super::layout::LayoutChange;
use super::repair::NewSubscript;
use super::report::UseClass;
use super::snapshot::{ArrayUse, LoopBounds, UseKind};

/// The verdict on one use of an array.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct UseVerdict {
    pub class: UseClass,
    /// The message that explains the verdict. It is empty if the use was updated correctly.
    pub message: String,
    /// The index of each wrong subscript, from 0, with a label that gives the expected subscript.
    pub wrong_subscripts: Vec<(usize, String)>,
    /// Whether the only difference may be the spelling of an index, as when `a(im1)` becomes `a(i-1)`.
    pub may_be_rewritten: bool,
    /// The subscripts that a stale use needs, if all of them are known.
    pub repair: Option<Vec<NewSubscript>>,
}

impl UseVerdict {
    /// Creates a verdict that blames no subscript.
    pub(super) fn new(class: UseClass, message: String) -> Self {
        UseVerdict { class, message, wrong_subscripts: Vec::new(), may_be_rewritten: false, repair: None }
    }

    pub(super) fn up_to_date() -> Self {
        UseVerdict::new(UseClass::UpToDate, String::new())
    }
}

/// How the loops around a statement changed.
#[derive(Clone, Debug, Default)]
pub(super) struct LoopChange {
    /// The new name of each loop variable that was renamed.
    pub renamings: FxHashMap<String, String>,
    /// The amount by which the values of each loop variable increased, keyed by the variable's current name.
    pub shift: FxHashMap<String, i64>,
}

impl LoopChange {
    /// Computes the change from the old loops to the new loops. Loops are matched by variable and bounds, then by
    /// bounds, and then by variable. The variable comes first if the bounds name a dimension, which may have moved.
    pub(super) fn between(old: &[&LoopBounds], new: &[&LoopBounds]) -> Self {
        let mut change = LoopChange::default();
        let (mut old_left, mut new_left) = (old.to_vec(), new.to_vec());
        let criteria: [fn(&LoopBounds, &LoopBounds) -> bool; 4] = [
            |old_loop, new_loop| old_loop == new_loop,
            |old_loop, new_loop| old_loop.variable == new_loop.variable && names_dimension(old_loop),
            |old_loop, new_loop| old_loop.bounds == new_loop.bounds,
            |old_loop, new_loop| old_loop.variable == new_loop.variable,
        ];
        for is_match in criteria {
            old_left.retain(|old_loop| {
                let Some(position) = new_left.iter().position(|new_loop| is_match(old_loop, new_loop)) else {
                    return true;
                };
                change.add(old_loop, new_left.remove(position));
                false
            });
        }
        change
    }

    fn add(&mut self, old_loop: &LoopBounds, new_loop: &LoopBounds) {
        if old_loop.variable != new_loop.variable {
            self.renamings.insert(old_loop.variable.to_string(), new_loop.variable.to_string());
        }
        if let (
            SymbolicSubscript::Section(Some(old_first), Some(old_last), step),
            SymbolicSubscript::Section(Some(from_now), Some(to_now), step_now),
        ) = (&*old_loop.bounds, &*new_loop.bounds)
            && step == step_now
            && let (Some(lower), Some(upper)) = (from_now.distance_from(old_first), to_now.distance_from(old_last))
            && lower == upper
            && lower != 0
        {
            self.shift.insert(new_loop.variable.to_string(), lower);
        }
    }

    /// Returns the subscript that should replace `old`, in an array whose indices increased by `shift`.
    fn expected_subscript(&self, old: &TextualSum, shift: i64) -> TextualSum {
        let renamed_index = renamed_sum(old, &self.renamings);
        let shifted_loop = self.shift.iter().find(|(variable, _)| is_offset_from(&renamed_index, variable));
        shifted(&renamed_index, shift.saturating_sub(shifted_loop.map_or(0, |(_, shift)| *shift)))
    }
}

/// Returns whether the bounds of a loop refer to a dimension of an array, as `size(a, 2)` does.
fn names_dimension(loop_bounds: &LoopBounds) -> bool {
    names_in(&loop_bounds.bounds.to_string()).any(|name| matches!(name, "size" | "lbound" | "ubound"))
}

/// The old and new version of an array use, with the change to the array's dimensions.
#[derive(Clone, Copy, Debug)]
pub(super) struct UsePair<'s> {
    pub old: &'s ArrayUse,
    pub new: &'s ArrayUse,
    pub layout: &'s LayoutChange,
    /// The old and new bounds of the array's declaration or allocations, where they are known.
    pub bounds: (&'s [SymbolicSubscript], &'s [SymbolicSubscript]),
    /// How the loops around the use changed.
    pub loop_change: &'s LoopChange,
    /// The changed arrays that appear in the subscripts. Their uses are classified separately.
    pub arrays_in_subscripts: &'s [&'s str],
}

impl UsePair<'_> {
    /// Classifies an array use that has subscripts in the old or the new version. Whole-array uses are classified
    /// elsewhere, with the rest of the statement.
    pub(super) fn verdict(self) -> UseVerdict {
        let (layout, new) = (self.layout, self.new);
        if let (UseKind::Inquiry(_, old), UseKind::Inquiry(_, new_dimension)) = (&self.old.role, &new.role) {
            return self.inquiry_verdict(*old, *new_dimension);
        }
        let Some(new_subscripts) = &new.subscripts else {
            let message = format!("'{}' is now used as a whole array, but had subscripts before", new.name);
            return UseVerdict::new(UseClass::NotCompared, message);
        };
        if new_subscripts.len() != layout.rank() {
            let message = rank_mismatch_message(new, new_subscripts.len(), layout);
            let is_old = new_subscripts.len() == layout.old_rank;
            return UseVerdict::new(if is_old { UseClass::Stale } else { UseClass::UnexplainedChange }, message);
        }
        if !layout.is_known {
            let message = format!("The old dimensions of '{}' cannot be matched to the new ones", new.name);
            return UseVerdict::new(UseClass::NotCompared, message);
        }
        let full_sections = vec![SymbolicSubscript::Section(None, None, None); layout.old_rank];
        let old = self.old.subscripts.as_deref().unwrap_or(&full_sections);
        if old.len() != layout.old_rank {
            let message = format!("'{}' had {} before", new.name, counted(old.len(), "subscript"));
            return UseVerdict::new(UseClass::NotCompared, message);
        }
        let is_bounds = matches!(self.old.role, UseKind::Allocate | UseKind::Reshape);
        if is_bounds && **new_subscripts == *self.bounds.1 {
            return UseVerdict::up_to_date();
        }
        let expected = self.expected_subscripts(old, is_bounds);
        self.compare(old, new_subscripts, &expected)
    }

    /// Returns the expected new subscripts, with `None` for a new dimension.
    pub(super) fn expected_subscripts(
        self,
        old: &[SymbolicSubscript],
        is_bounds: bool,
    ) -> Vec<Option<SymbolicSubscript>> {
        let expected_subscript = |(new, old_dimension): (usize, &Option<usize>)| {
            let shift = self.layout.shift[new];
            old_dimension.map(|old_dimension| match is_bounds {
                true => shifted_bounds(&old[old_dimension], if self.old.role == UseKind::Reshape { 0 } else { shift }),
                false => old[old_dimension].map(&|index| self.loop_change.expected_subscript(index, shift)),
            })
        };
        self.layout.old_dimensions.iter().enumerate().map(expected_subscript).collect()
    }

    /// Returns whether two subscripts are equal, ignoring the subscripts of changed arrays inside them.
    fn is_same_subscript(self, left: &SymbolicSubscript, right: &SymbolicSubscript) -> bool {
        left == right || {
            let names = self.arrays_in_subscripts;
            let text = |index: &SymbolicSubscript| without_subscripts(&index.to_string(), names);
            !names.is_empty() && text(left) == text(right)
        }
    }

    fn compare(
        self,
        old: &[SymbolicSubscript],
        new_subscripts: &[SymbolicSubscript],
        expected: &[Option<SymbolicSubscript>],
    ) -> UseVerdict {
        let is_wrong = |&dimension: &usize| {
            expected[dimension]
                .as_ref()
                .is_some_and(|expected| !self.is_same_subscript(expected, &new_subscripts[dimension]))
        };
        let differing_dimensions: Vec<usize> = (0..new_subscripts.len()).filter(is_wrong).collect();
        if differing_dimensions.is_empty() {
            return UseVerdict::up_to_date();
        }
        let subscript_texts: Vec<String> = expected
            .iter()
            .map(|subscript| subscript.as_ref().map_or("…".to_owned(), SymbolicSubscript::to_string))
            .collect();
        let expected_text = format!("{}({})", self.new.name, subscript_texts.join(","));
        let rename = |index: &SymbolicSubscript| index.map(&|index| renamed_sum(index, &self.loop_change.renamings));
        // Every old subscript is still in its old position.
        let common_rank = old.len().min(new_subscripts.len());
        let is_unchanged = |dimension: usize| {
            self.is_same_subscript(&rename(&old[dimension]), &new_subscripts[dimension])
                || self.is_same_subscript(&old[dimension], &new_subscripts[dimension])
        };
        let is_old = (0..common_rank).all(is_unchanged) && old.len() <= new_subscripts.len();
        // The only differences are subscripts that should have shifted and did not.
        let is_unshifted = |dimension: usize| {
            self.layout.old_dimensions[dimension].is_some_and(|old_dimension| {
                self.is_same_subscript(&rename(&old[old_dimension]), &new_subscripts[dimension])
            })
        };
        let is_unmoved = !self.layout.is_identity()
            && differing_dimensions
                .iter()
                .all(|&dimension| self.layout.shift[dimension] != 0 && is_unshifted(dimension));
        let is_old = is_old && !self.layout.is_identity() || is_unmoved;
        let text = self.new.text();
        let label = |dimension: usize| (dimension, format!("expected '{}'", subscript_texts[dimension]));
        let wrong_subscripts = differing_dimensions.into_iter().map(label).collect();
        let (class, message) = match is_old {
            true => (UseClass::Stale, format!("'{text}' was not updated: the new layout requires '{expected_text}'")),
            false => {
                let old_text = self.old.text();
                let message = format!("'{text}' was '{old_text}', so the new layout requires '{expected_text}'");
                (UseClass::UnexplainedChange, message)
            }
        };
        let repair =
            is_old.then(|| self.repair(new_subscripts, expected, (0..common_rank).all(is_unchanged))).flatten();
        UseVerdict { wrong_subscripts, repair, ..UseVerdict::new(class, message) }
    }

    /// Derives each expected subscript from a present one, by moving or shifting it.
    fn repair(
        self,
        new_subscripts: &[SymbolicSubscript],
        expected: &[Option<SymbolicSubscript>],
        is_in_old_order: bool,
    ) -> Option<Vec<NewSubscript>> {
        let subscript = |(dimension, expected): (usize, &Option<SymbolicSubscript>)| {
            let position = if is_in_old_order { self.layout.old_dimensions[dimension]? } else { dimension };
            let (current_subscript, expected) = (new_subscripts.get(position)?, expected.as_ref()?);
            if self.is_same_subscript(current_subscript, expected) {
                return Some(NewSubscript { stale_position: position, shifted_text: None });
            }
            // The expected text comes from the old version, and has lost the blanks of any character constant.
            let text = expected.to_string();
            let is_valid = self.loop_change.renamings.is_empty()
                && self.arrays_in_subscripts.is_empty()
                && !text.contains(['\'', '"']);
            is_valid.then_some(NewSubscript { stale_position: position, shifted_text: Some(text) })
        };
        expected.iter().enumerate().map(subscript).collect()
    }

    /// Classifies a use such as `size(a, 2)` by the dimension that it names.
    fn inquiry_verdict(self, old: u32, new_dimension: u32) -> UseVerdict {
        let name = &self.new.name;
        let expected = match self.layout.moves_dimensions() {
            true => self.layout.new_dimension(old as usize - 1).map(|dimension| dimension as u32 + 1),
            false => Some(old),
        };
        let (class, message) = match expected {
            Some(expected) if expected == new_dimension => return UseVerdict::up_to_date(),
            Some(expected) if old == new_dimension => (
                UseClass::Stale,
                format!("This refers to dimension {old} of '{name}', which is now dimension {expected}"),
            ),
            None if old as usize <= self.layout.old_rank && old == new_dimension => {
                (UseClass::Stale, format!("This refers to dimension {old} of '{name}', which was removed"))
            }
            _ => (
                UseClass::UnexplainedChange,
                format!("This refers to dimension {new_dimension} of '{name}', but referred to dimension {old} before"),
            ),
        };
        UseVerdict::new(class, message)
    }
}

/// Removes the subscripts that follow each of the given names in `text`. Only the opening parenthesis remains.
fn without_subscripts(text: &str, names: &[&str]) -> String {
    let mut result = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(offset) = rest.find('(') {
        let (head, tail) = rest.split_at(offset);
        result.push_str(head);
        let is_separator = |character: char| !(character.is_ascii_alphanumeric() || character == '_');
        let name = head.rsplit(is_separator).next().unwrap_or_default();
        let mut depth = 0;
        let end = tail.find(|character| {
            depth += i32::from(character == '(') - i32::from(character == ')');
            depth == 0
        });
        let skipped_length = if names.contains(&name) { end.map_or(tail.len(), |end| end + 1) } else { 1 };
        result.push('(');
        rest = &tail[skipped_length..];
    }
    result + rest
}

/// Adds `shift` to both bounds of one dimension in an ALLOCATE statement. With a shift of -1, `n` becomes `0:n-1`.
fn shifted_bounds(old: &SymbolicSubscript, shift: i64) -> SymbolicSubscript {
    match (shift, old) {
        (0, _) => old.clone(),
        (_, SymbolicSubscript::Index(upper)) => SymbolicSubscript::Section(
            Some(shifted(&TextualSum::constant(1), shift)),
            Some(shifted(upper, shift)),
            None,
        ),
        (_, bounds) => bounds.map(&|bound| shifted(bound, shift)),
    }
}

/// Returns the message for a use whose number of subscripts differs from the array's rank.
pub(super) fn rank_mismatch_message(array_use: &ArrayUse, subscripts: usize, layout: &LayoutChange) -> String {
    let number = counted(subscripts, "subscript");
    format!("'{}' has {number}, but the array now has rank {}", array_use.text(), layout.rank())
}
