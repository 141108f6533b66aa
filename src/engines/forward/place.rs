//! The symbolic variables of one unit, and the meaning of each.

use std::sync::Arc;

use thin_vec::ThinVec;

use crate::symbolic::{Atom, Condition, Operation, SymbolicVariable, Term, place_term};

use super::region::LoopRegionId;

/// What a place stands for. Copies are made in each iteration that is asked about, so that they must be cheap.
#[derive(Clone, Debug)]
pub struct PlaceInfo {
    /// What a person calls it: `n`, `size(a,1)`.
    pub text: Arc<str>,
    /// The loop in each iteration of which it is another one.
    pub region: LoopRegionId,
    /// Where its value comes from.
    pub origin: PlaceOrigin,
    /// What always holds of it.
    pub definition: Option<Condition>,
}

/// Where the value of a place comes from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PlaceOrigin {
    /// It is there when the unit is entered.
    Entry(Arc<EntryValue>),
    /// An array has it as an element when the unit is entered; it is passed on to no caller.
    Element,
    /// A loop counts it.
    Counted,
    /// Several ways of control meet, or a loop has changed it.
    Joined,
    /// Something that is not followed gave it. These places were read for it.
    Opaque(ThinVec<SymbolicVariable>),
    /// A truth value of what is no size (characters, real numbers, whether a procedure comes back) and of these places:
    /// with other sizes it has nothing to do.
    Data(ThinVec<SymbolicVariable>),
}

/// A value that is there when a unit is entered, described so that a caller knows which of its own it is.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct EntryValue {
    /// The variable.
    pub root: EntryVariable,
    /// The components behind it.
    pub components: Vec<String>,
    /// What of it.
    pub aspect: Aspect,
}

/// A variable as a caller knows it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum EntryVariable {
    /// The dummy argument at this position.
    Dummy(usize),
    /// A variable of a module or COMMON block, by a name for the whole program.
    Global(String),
    /// Something that no caller knows.
    Local,
}

/// What of a variable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Aspect {
    /// Its value.
    Value,
    /// The extent of a dimension, from 0.
    Extent(usize),
    /// The lower bound of a dimension, from 0.
    Lower(usize),
    /// Whether it is present.
    Present,
    /// The number of elements of its actual argument, which may exceed its declared size.
    Storage,
}

/// All places of a unit.
#[derive(Debug, Default)]
pub struct Places(Vec<PlaceInfo>);

impl Places {
    /// A new place.
    pub fn add(&mut self, info: PlaceInfo) -> SymbolicVariable {
        self.0.push(info);
        SymbolicVariable((self.0.len() - 1) as u32)
    }

    /// What a place stands for.
    pub fn info(&self, place: SymbolicVariable) -> &PlaceInfo {
        &self.0[place.0 as usize]
    }

    /// Says what always holds of a place.
    pub fn define(&mut self, place: SymbolicVariable, definition: Condition) {
        self.0[place.0 as usize].definition = Some(definition);
    }

    /// Sets the name of a place in messages.
    pub fn rename(&mut self, place: SymbolicVariable, text: &str) {
        self.0[place.0 as usize].text = text.into();
    }

    /// Says that the value of a place is not followed any further, and what was read for it.
    pub fn give_up(&mut self, place: SymbolicVariable, reads: Vec<SymbolicVariable>) {
        self.0[place.0 as usize].origin = PlaceOrigin::Opaque(reads.into());
    }

    /// Says that these were read for the value of an opaque place.
    pub fn add_reads(&mut self, place: SymbolicVariable, reads: impl IntoIterator<Item = SymbolicVariable>) {
        if let PlaceOrigin::Opaque(known) | PlaceOrigin::Data(known) = &mut self.0[place.0 as usize].origin {
            known.extend(reads);
            known.sort_unstable();
            known.dedup();
        }
    }

    /// Says that the value of an opaque place depends on a condition.
    pub fn add_dependence(&mut self, place: SymbolicVariable, condition: &Condition) {
        let mut reads = Vec::new();
        condition.places(&mut reads);
        self.add_reads(place, reads);
    }

    /// A new place, as a term.
    pub fn term(&mut self, text: impl Into<Arc<str>>, region: LoopRegionId, origin: PlaceOrigin) -> Term {
        place_term(self.add(PlaceInfo { text: text.into(), region, origin, definition: None }))
    }

    /// A term as it would be written.
    pub fn text(&self, term: &Term) -> String {
        let mut text = String::new();
        for (atom, factor) in term.terms() {
            let sign = match (text.is_empty(), factor < 0) {
                (true, false) => "",
                (true, true) => "-",
                (false, false) => "+",
                (false, true) => "-",
            };
            text += sign;
            if factor.abs() != 1 {
                text += &format!("{}*{}", factor.abs(), self.operand_text(&Term::atom(atom.clone()), false));
            } else {
                text += &self.atom_text(atom);
            }
        }
        match term.constant_term() {
            number if text.is_empty() => number.to_string(),
            0 => text,
            number => format!("{text}{number:+}"),
        }
    }

    /// An extent as it would be written: `n` of what is declared `n`, which has the extent `max(0,n)`.
    pub fn extent_text(&self, extent: &Term) -> String {
        self.text(unclamped(extent))
    }

    /// A term as a factor, a dividend or a divisor: in brackets where it would mean something else without.
    fn operand_text(&self, term: &Term, is_divisor: bool) -> String {
        let is_plain = match term.single_term().filter(|_| term.constant_term() == 0) {
            Some((Atom::Applied(of), 1)) if of.operation == Operation::Product => !is_divisor,
            Some((Atom::Applied(of), 1)) => of.operation != Operation::Quotient,
            Some((_, factor)) => factor == 1,
            None => term.as_constant().is_some_and(|number| number >= 0),
        };
        if is_plain { self.text(term) } else { format!("({})", self.text(term)) }
    }

    fn atom_text(&self, atom: &Atom) -> String {
        let of = match atom {
            Atom::SymbolicVariable(place) => return self.info(*place).text.to_string(),
            Atom::Applied(of) => of,
        };
        let each = |text: &dyn Fn(&Term) -> String| of.operands.iter().map(text).collect::<Vec<_>>();
        let call = |name: &str| format!("{name}({})", each(&|operand| self.text(operand)).join(","));
        match of.operation {
            Operation::Product => each(&|factor| self.operand_text(factor, false)).join("*"),
            Operation::Quotient => {
                format!("{}/{}", self.operand_text(&of.operands[0], false), self.operand_text(&of.operands[1], true))
            }
            Operation::Remainder => call("mod"),
            Operation::Modulo => call("modulo"),
            Operation::Minimum => call("min"),
            Operation::Maximum => call("max"),
            Operation::Absolute => call("abs"),
        }
    }
}

/// Returns `n` for the extent `max(0,n)`, and any other extent as it is.
pub fn unclamped(extent: &Term) -> &Term {
    if let Some((Atom::Applied(of), 1)) = extent.single_term()
        && of.operation == Operation::Maximum
        && extent.constant_term() == 0
        && let [zero, size] = of.operands.as_slice()
        && zero.as_constant() == Some(0)
    {
        return size;
    }
    extent
}
