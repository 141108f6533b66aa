//! Classifies the subscripts of a use by their values. A value that is not known makes a doubt, and never an error.

use camfort_project::workspace::Side::{self, New, Old};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{ComparedStatement, UseContext};
use crate::layout::array_report::{Doubt, UseClass};
use crate::layout::changes::sizes::SizeContext;
use crate::layout::subscripts::{UsePair, UseVerdict};
use crate::message::{Message, message, quoted};
use crate::snapshot::affine::{
    Atom, NewNames, SymbolicSubscript, SymbolicSum, designators_in_list, minus, renamed_sum, replace_atoms,
};
use crate::snapshot::footprints::range_ends;
use crate::snapshot::{ArrayUse, UnitSnapshot, with_constant_values};

impl ComparedStatement<'_, '_> {
    /// Classifies subscripts by their values: after `im1 = i-1`, the text `a(im1)` has the value `a(i-1)`. The text
    /// decides if the values agree with it, if it has the right bounds, or if an unchanged array has other names now.
    pub(super) fn subscript_verdict(&self, pair: UsePair<'_>, context: &UseContext<'_>) -> UseVerdict {
        let by_text = pair.verdict();
        if pair.is_bounds() && by_text.class == UseClass::UpToDate {
            return by_text;
        }

        let [old, new] = &[pair.old, pair.new]
            .map(|array_use| ArrayUse { subscripts: array_use.values.clone(), ..array_use.clone() });
        let has_plain_values = old.subscripts == pair.old.subscripts && new.subscripts == pair.new.subscripts;
        let by_value = if has_plain_values { by_text.clone() } else { UsePair { old, new, ..pair }.verdict() };
        let text = || quoted(&pair.new.text());
        let doubt = |message: Message| UseVerdict::not_compared(Doubt::Subscripts, message);
        if by_value.class == UseClass::UpToDate {
            if self.has_edited_index_function(pair, context) {
                return doubt(message!("A function in the subscripts of ", text(), " may have changed"));
            }
        } else if let Some([old, new]) = &self.evaluated(pair, context) {
            let evaluated = UsePair { old, new, constants: Some(self.unit), ..pair };
            if evaluated.is_up_to_date() && !self.has_doubtful_operand(evaluated, context) {
                return UseVerdict::up_to_date();
            } else if by_value.class.is_fault()
                && let Some(unknown) = unknown_term(evaluated, context)
            {
                return doubt(message!(text(), " depends on ", quoted(&unknown), ", whose value is not known"));
            }
        }

        // From `a(i-1)` to `a(west)` with an unknown `west`, the values cannot be compared.
        let has_same_names = || {
            subscript_names(old, &context.loop_change.renamings).is_subset(&subscript_names(new, &FxHashMap::default()))
        };
        // An edit of an unchanged array is not a slip if its statement was matched with a similar old one by mistake.
        let may_be_mismatched = || {
            by_text.class == UseClass::UnexplainedChange
                && by_value.class != UseClass::UpToDate
                && !self.changes.is_changed(&new.array)
                && (self.is_edited(context) || self.may_replace_sibling(pair.new, context))
        };
        if let Some(value) = self.doubtful_value(pair, &by_value, context) {
            doubt(message!(text(), " depends on ", value, ", which may have changed with the layout"))
        } else if by_value.class == UseClass::Stale && self.may_need_no_shift(pair, &by_value, context) {
            let message =
                message!("The indices of ", text(), " shift by a variable, which may require other subscripts");
            UseVerdict { wrong_subscripts: by_text.wrong_subscripts, ..doubt(message) }
        } else if may_be_mismatched() {
            doubt(message!(text(), " may replace ", quoted(&pair.old.text()), " in a rewritten statement"))
        } else if by_value.class == by_text.class {
            by_text
        } else if by_value.class == UseClass::UpToDate || has_same_names() {
            // Only the values show whether `a(im1)` is right, and the text of the use is not the place to repair it.
            UseVerdict { repair: None, ..by_value }
        } else if self.changes.is_changed(&new.array) {
            doubt(message!("The subscripts of ", text(), " are now computed in another way"))
        } else {
            by_text
        }
    }

    /// Returns both versions of a use with all values that are known: those of its scalars, statement functions and
    /// constants. Returns `None` if these cannot show more than its names do.
    fn evaluated(&self, pair: UsePair<'_>, context: &UseContext<'_>) -> Option<[ArrayUse; 2]> {
        let uses = [pair.old, pair.new];
        let values = uses.map(|array_use| array_use.inlined_values.as_deref().or(array_use.values.as_deref()));
        let units = [context.old_unit, self.unit];
        let evaluate = |side: Side, subscript: &SymbolicSubscript| {
            let value = with_constant_values(subscript, &[units[side]]);
            match side {
                Old => value.map(&|index| replace_atoms(index, &|atom| self.reordered_call(atom, units))),
                New => value,
            }
        };
        let [old, new] = [Old, New].map(|side| ArrayUse {
            subscripts: values[side].map(|list| list.iter().map(|subscript| evaluate(side, subscript)).collect()),
            ..uses[side].clone()
        });

        // An unedited `a(nx,ny)` is stale after a swap, even if both constants happen to be equal.
        let is_unedited = pair.old.subscripts == pair.new.subscripts && old.subscripts == new.subscripts;
        // The text of a subscript that reads a changed array cannot be compared.
        (!is_unedited && !self.is_indexed_by_changed_array(pair.new)).then_some([old, new])
    }

    /// Returns whether an index of a shifted dimension has a name whose value is not known and may have changed. It may
    /// then have been shifted twice: here, and where that name is defined.
    fn has_doubtful_operand(&self, evaluated: UsePair<'_>, context: &UseContext<'_>) -> bool {
        let new = &ArrayUse { values: evaluated.new.subscripts.clone(), ..evaluated.new.clone() };
        self.doubtful_value(UsePair { new, ..evaluated }, &UseVerdict::up_to_date(), context).is_some()
    }

    /// Returns whether the subscripts of a changed array call a function whose value does not follow the layout.
    /// `a(west(i))` is up to date by its text, but the body of `west` may have been edited.
    fn has_edited_index_function(&self, pair: UsePair<'_>, context: &UseContext<'_>) -> bool {
        let is_call = |atom: &Atom| atom.subscripts().is_some() && atom.as_array_element().is_none();
        let mut ranges = pair.new.value_list().iter().filter_map(range_ends);
        let has_inlined_function = pair.old.inlined_values.is_some()
            && pair.new.inlined_values.is_some()
            && ranges.any(|(first, last)| first.atoms().chain(last.atoms()).any(is_call));
        if !has_inlined_function
            || !self.changes.is_changed(&pair.new.array)
            || self.is_indexed_by_changed_array(pair.new)
        {
            return false;
        }
        let has_other_value = self.evaluated(pair, context).is_some_and(|[old, new]| {
            !UsePair { old: &old, new: &new, constants: Some(self.unit), ..pair }.is_up_to_date()
        });
        has_other_value || self.has_edited_hidden_input(pair.new, context)
    }

    /// Returns whether a function in the subscripts reads an edited variable that is not among its arguments.
    fn has_edited_hidden_input(&self, array_use: &ArrayUse, context: &UseContext<'_>) -> bool {
        let names = designators_in_list(array_use.inlined_values.as_deref().unwrap_or_default());
        let hidden_names = Vec::from_iter(names.filter(|input| !array_use.is_indexed_by(input.path())));
        self.edits.changed_value(self.unit, &hidden_names, &context.new_loops, &context.loop_change.shift).is_some()
    }

    fn is_indexed_by_changed_array(&self, array_use: &ArrayUse) -> bool {
        let values = array_use.inlined_values.as_deref().or(array_use.values.as_deref());
        let is_changed =
            |index: &Atom| self.changes.changed_arrays().any(|(array, _)| array.name() == index.last_name());
        designators_in_list(values.unwrap_or_default()).any(is_changed)
    }

    /// Returns the new form of an old call, if the function has only changed the order of its dummy arguments.
    fn reordered_call(&self, call: &Atom, units: [&UnitSnapshot; 2]) -> Option<Atom> {
        let arguments = call.subscripts()?;
        let [old, new] = self.calls.callees(units, call.path())?;
        if call.as_array_element().is_some() || old.definitions != new.definitions || old.statements != new.statements {
            return None;
        }
        let argument = |dummy| arguments.get(old.dummies.iter().position(|name| name == dummy)?).cloned();
        let arguments: Vec<Atom> = new.dummies.iter().map(argument).collect::<Option<_>>()?;
        Some(call.without_subscripts().with_subscripts(arguments))
    }

    /// Returns whether an index may be right although it has not followed a shift by a variable. The shift may be 0,
    /// or a loop may have moved by the same amount under other names, as from `do i = 1, n` to `do i = is, ie`.
    fn may_need_no_shift(&self, pair: UsePair<'_>, by_value: &UseVerdict, context: &UseContext<'_>) -> bool {
        let mut edited_loops = context.new_loops.iter().filter(|around| !context.old_loops.contains(around));
        let is_in_edited_loop = edited_loops.any(|around| pair.new.is_indexed_by(&around.variable));
        let units = SizeContext::of_units([self.unit]);
        let shifts = by_value.wrong_subscripts.iter().map(|&(dimension, _)| &pair.layout.bounds[dimension].shift);
        let mut variable_shifts = shifts.filter(|shift| shift.as_constant().is_none());
        variable_shifts.any(|shift| is_in_edited_loop || self.changes.sizes(New).may_always_be_zero(shift, &units))
    }

    /// Returns whether statements came or went, and another old one with the same text has this use.
    fn may_replace_sibling(&self, array_use: &ArrayUse, context: &UseContext<'_>) -> bool {
        let hashes = |unit: &UnitSnapshot| Vec::from_iter(unit.statements.iter().map(|statement| statement.hash));
        let siblings = context.old_unit.statements.iter().filter(|sibling| sibling.hash == context.old.hash);
        let mut uses =
            siblings.filter(|sibling| !std::ptr::eq(*sibling, context.old)).flat_map(|sibling| &sibling.uses);
        uses.any(|old| old.name == array_use.name && old.subscripts == array_use.subscripts)
            && hashes(context.old_unit) != hashes(self.unit)
    }
}

/// Returns a term of unknown value that may make up for the difference between each wrong index and the expected one.
/// `q(j+pad)` is right for `q(j+1)` if `pad` is 1, and so is `q(j+2)` for `q(j+pad+1)`.
fn unknown_term(evaluated: UsePair<'_>, context: &UseContext<'_>) -> Option<Atom> {
    let old_names = subscript_names(evaluated.old, &context.loop_change.renamings);
    let new_names = subscript_names(evaluated.new, &FxHashMap::default());
    let loops = context.old_loops.iter().chain(&context.new_loops);
    let counters = FxHashSet::from_iter(loops.map(|around| Atom::variable(&around.variable)));
    let is_only_in = |term: &Atom, others: &FxHashSet<Atom>| {
        let names = SymbolicSubscript::Index(SymbolicSum::atom(term.clone()));
        names
            .designators()
            .map(Atom::without_subscripts)
            .any(|name| !others.contains(&name) && !counters.contains(&name))
    };

    let mut unknown = None;
    for [expected, new] in evaluated.wrong_indices()? {
        let difference = minus(&new, &expected);
        let added = new.atoms().find(|term| difference.coefficient(term) != 0 && is_only_in(term, &old_names));
        let removed = difference.single_term().map(|(term, _)| term).filter(|term| is_only_in(term, &new_names));
        unknown = Some(added.or(removed)?.clone());
    }
    unknown
}

/// Returns the names in the subscripts of a use, after some variables are renamed.
fn subscript_names(array_use: &ArrayUse, renamings: &NewNames) -> FxHashSet<Atom> {
    let mut names = FxHashSet::default();
    for subscript in array_use.subscript_list() {
        let renamed = subscript.map(&|sum| renamed_sum(sum, renamings));
        names.extend(renamed.designators().map(Atom::without_subscripts));
    }
    names
}
