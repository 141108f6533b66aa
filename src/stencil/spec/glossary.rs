//! The words of the specification language, for `explain` and for completion in editors.

/// A word of the language.
#[derive(Clone, Copy, Debug)]
pub struct Word {
    pub word: &'static str,
    /// A typical use, such as `diff(dim=1)`.
    pub usage: &'static str,
    /// The meaning, in Markdown.
    pub meaning: &'static str,
    pub kind: WordKind,
}

impl Word {
    /// Returns a paragraph with the typical use and its meaning.
    pub(crate) fn definition(&self) -> String {
        format!("`{}`: {}", self.usage.trim_end_matches(','), self.meaning)
    }
}

/// The place of a word in a specification.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WordKind {
    Keyword,
    /// A modifier of regions.
    Modifier,
    OperatorModifier,
    Region,
    Operator,
    /// An attribute of regions, and perhaps of operators too.
    Attribute,
    OperatorAttribute,
}

const fn word(kind: WordKind, word: &'static str, usage: &'static str, meaning: &'static str) -> Word {
    Word { word, usage, meaning, kind }
}

use WordKind::{Attribute, Keyword, Modifier, Operator, OperatorAttribute, OperatorModifier, Region};

/// All words of the language.
#[rustfmt::skip]
pub const WORDS: [Word; 30] = [
    word(Keyword, "stencil", "stencil", "Describes the arrays that the next statement reads, relative to the element that it assigns. A scalar counts as the element that it feeds."),
    word(Keyword, "access", "access", "Like `stencil`, where no subscript on the left side gives the offsets an origin. Most such statements assign a scalar that feeds no array, such as a sum or a function's result, or an element such as `b(idx(i))` or `b(2*i)`. The others are conditions, masks, loop headers and calls. The offsets count from the loop variables, or from the common part of the subscripts. It does not say which loop variable indexes which dimension. An operator may have either word."),
    word(Keyword, "region", "region :: name =", "Gives a region a name, for the rest of the program unit and for the users of a module."),
    word(Modifier, "readOnce", "readOnce,", "No element is read twice. `infer` writes this only with `--regions` or `--paper`."),
    word(Modifier, "atMost", "atMost,", "The code reads no element outside the region, but may omit some."),
    word(Modifier, "atLeast", "atLeast,", "The code reads every element of the region, and may read others."),
    word(OperatorModifier, "linearised", "linearised,", "The formula is nonlinear in the array, so the weights of the operator hold only about a uniform state: `2*diff(dim=1)` for `(q(i+1)**2 - q(i-1)**2)/2`. The word is optional."),
    word(Region, "pointed", "pointed", "Offset 0: `a(i,j)` for `b(i,j)`. With `dim=`, it concerns that dimension. Without arguments, it concerns every dimension that its product does not name."),
    word(Region, "forward", "forward(depth=1, dim=1)", "The offsets from 0 to `depth`: `a(i)` and `a(i+1)`."),
    word(Region, "backward", "backward(depth=1, dim=1)", "The offsets from `-depth` to 0: `a(i-1)` and `a(i)`."),
    word(Region, "centered", "centered(depth=1, dim=1)", "The offsets from `-depth` to `depth`: `a(i-1)`, `a(i)` and `a(i+1)`."),
    word(Region, "shifted", "shifted(by=2, dim=1)", "The offset `by`, and `depth` further ones away from 0: `a(i+2)`."),
    word(Region, "fixed", "fixed(at=1, dim=1)", "An index that does not move with the loops: `a(1)`. Without `at=`, any such index."),
    word(Operator, "value", "value", "The element at offset 0, with the weight 1. `value(dim=1, at=1)` is the neighbour `h(i+1)`."),
    word(Operator, "interp", "interp(dim=1, at=1/2)", "The value at the offset `at`: `0.5*(h(i) + h(i+1))`."),
    word(Operator, "diff", "diff(dim=1)", "The first derivative at the offset `at`: `(q(i+1) - q(i-1))/(2*dx)`."),
    word(Operator, "diff2", "diff2(dim=1)", "The second derivative: `(q(i-1) - 2*q(i) + q(i+1))/dx**2`. `diff3` is the third, and so on."),
    word(Attribute, "dim", "dim=", "The dimension of the array, from 1. Beside `along=`, the default is 1."),
    word(Attribute, "depth", "depth=", "The number of neighbours that the region covers; for `centered`, on each side."),
    word(Attribute, "by", "by=", "The offset of `shifted` that is nearest to 0."),
    word(Attribute, "nonpointed", "nonpointed", "Offset 0 is not read."),
    word(Attribute, "along", "along=", "The dimension of the left side whose subscript this dimension follows, if it is not the next one in order: `along=3` for `rho(k)` under `b(i,j,k)`."),
    word(Attribute, "free", "free", "The subscript follows a variable that is not on the left side."),
    word(OperatorAttribute, "at", "at=", "The position of an operator's result as an offset, such as `1/2`; the default is 0. In `fixed`, the index."),
    word(OperatorAttribute, "order", "order=", "The order of accuracy of an operator; the default is 2. If `points=` allows a higher one, any weights of this order hold."),
    word(OperatorAttribute, "points", "points=", "The offsets that an operator uses, such as `0..2`. The default is the fewest that are symmetric about `at` and reach the order."),
    word(OperatorAttribute, "cells", "cells", "The elements are averages over cells, and not values at points."),
    word(OperatorAttribute, "limited", "limited", "The interpolation is nonlinear, as WENO and MUSCL are. It has its order on a slope, moves with the level of the array, and does not overshoot at a jump."),
    word(OperatorAttribute, "grid", "grid=", "The array that holds the positions of the elements. The weights must be right on every stretched grid, with the division by lengths."),
    word(OperatorAttribute, "widths", "widths=", "Like `grid=`, for an array that holds the widths of cells. The elements are at their centres, and half-integer offsets at their faces."),
];

const OPERATOR_TEXT: &str = "\
An operator states the weights of an array, as its formula does. They are the weights of the highest order on its \
points. `*` joins operators in different dimensions, `+` and `-` join terms, and brackets are multiplied out. The number \
and the sign of a term must be exact. A variable such as `dx` may be left out, but one that is named must have the stated \
power in every term. Every dimension that a term does not name is `pointed`.

```fortran
!= stencil diff(dim=1, order=4)/dx :: q
d(i) = (8*(q(i+1) - q(i-1)) - (q(i+2) - q(i-2)))/(12*dx)
!= stencil value + r*diff2(dim=1) :: u
v(i) = r*u(i-1) + (1 - 2*r)*u(i) + r*u(i+1)
!= stencil diff(dim=1, at=1/2, grid=x) :: f
g(i) = (f(i+1) - f(i))/(x(i+1) - x(i))
```

`check` takes all other arrays as uniform when it computes the weights. So it does not verify variables that are left \
out, terms without the array, or which coefficient multiplies which neighbour.";

const REGION_TEXT: &str = "\
A region states which elements of an array are read, as offsets from the assigned element. `*` combines dimensions, `+` \
is the union, and `;` separates the specifications of several arrays.

```fortran
!= stencil forward(depth=1, dim=2)*pointed :: h; pointed :: wet
top(i,j) = max(h(i,j), h(i,j+1))*wet(i,j)
```";

/// Looks up a word in any letter case. The entry of `diff2` stands for all higher derivatives.
pub(crate) fn find_word(name: &str) -> Option<&'static Word> {
    let is_derivative = name
        .strip_prefix("diff")
        .is_some_and(|order| order.bytes().all(|byte| byte.is_ascii_digit()) && !order.is_empty());
    let name = if is_derivative || name == "diffN" { "diff2" } else { name };
    WORDS.iter().find(|entry| entry.word.eq_ignore_ascii_case(name))
}

/// Returns the page that explains a word, as Markdown whose paragraphs are not wrapped. `operator` and `region` have
/// an introduction, and name the words of their kind.
pub fn word_page(name: &str) -> Option<String> {
    let introduction = |text: &str, kinds: &[WordKind]| {
        let words = WORDS.iter().filter(|entry| kinds.contains(&entry.kind)).map(|entry| format!("`{}`", entry.word));
        format!("{text}\n\nEach of these words has its own entry: {}.", Vec::from_iter(words).join(", "))
    };
    if name.eq_ignore_ascii_case("operator") {
        return Some(format!(
            "## Operators\n\n{}",
            introduction(OPERATOR_TEXT, &[OperatorModifier, Operator, OperatorAttribute])
        ));
    }
    let entry = find_word(name)?;
    let more = match entry.kind {
        _ if entry.word == "region" => introduction(REGION_TEXT, &[Modifier, Region, Attribute]),
        OperatorModifier | Operator | OperatorAttribute => {
            "`camfort-rs explain operator` introduces operators.".to_owned()
        }
        Keyword | Modifier | Region | Attribute => "`camfort-rs explain region` introduces regions.".to_owned(),
    };
    Some(format!("## `{}`\n\n{}\n\n{more}", entry.usage.trim_end_matches(','), entry.meaning))
}
