//! The names under which messages show inputs and outputs.

use std::fmt::{Display, Formatter, Result};
use std::rc::Rc;

/// The name of an input or an output, such as `g%dx`, `p(1)%x` or `size(a,1)`. All names in it are in lower case.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Label(Rc<[LabelPart]>);

/// One part of a [`Label`]. Each part after the first applies to all that come before it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum LabelPart {
    /// A variable, or a description such as `the number of items`.
    Name(Rc<str>),
    Component(Rc<str>),
    Subscripts(Rc<[i64]>),
    /// An inquiry function, with its dimension from 0.
    Property(&'static str, Option<usize>),
    /// The value that a callee leaves in an argument, or its result if this is the first part.
    Result(Rc<str>),
}

impl Label {
    pub(crate) fn new(first: LabelPart) -> Self {
        Label(Rc::new([first]))
    }

    pub(crate) fn followed_by(&self, part: LabelPart) -> Self {
        Label(self.0.iter().cloned().chain([part]).collect())
    }

    pub(crate) fn with_subscripts(&self, subscripts: &[i64]) -> Self {
        if subscripts.is_empty() { self.clone() } else { self.followed_by(LabelPart::Subscripts(subscripts.into())) }
    }

    /// Returns `a` for `size(a,1)`, and any other label unchanged.
    pub(crate) fn without_property(&self) -> Self {
        if let [variable @ .., LabelPart::Property(..)] = &*self.0 { Label(variable.into()) } else { self.clone() }
    }

    pub(crate) fn component_count(&self) -> usize {
        self.0.iter().filter(|part| matches!(part, LabelPart::Component(_))).count()
    }

    /// Returns the name of a whole variable, and `None` for any other label.
    pub fn as_name(&self) -> Option<&str> {
        if let [LabelPart::Name(name)] = &*self.0 { Some(name) } else { None }
    }

    /// Returns the function, if this is its whole result.
    pub fn as_result(&self) -> Option<&str> {
        if let [LabelPart::Result(function)] = &*self.0 { Some(function) } else { None }
    }

    /// Returns `g` for `g` and for `g%dx`. The result is empty for `p(1)%x`, a property and a result.
    pub fn first_name(&self) -> &str {
        match &*self.0 {
            [.., LabelPart::Property(..)] => "",
            [LabelPart::Name(name)] | [LabelPart::Name(name), LabelPart::Component(_), ..] => name,
            _ => "",
        }
    }

    /// Returns the variable or the component with which the label ends, or else an empty string.
    pub fn last_name(&self) -> &str {
        if let [.., LabelPart::Name(name) | LabelPart::Component(name)] = &*self.0 { name } else { "" }
    }

    /// Returns the variable, the components and the callees: `p` and `x` for `allocated(p(1)%x)`.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|part| match part {
            LabelPart::Name(name) | LabelPart::Component(name) | LabelPart::Result(name) => Some(&**name),
            LabelPart::Subscripts(_) | LabelPart::Property(..) => None,
        })
    }
}

impl From<&str> for Label {
    fn from(name: &str) -> Self {
        Label::new(LabelPart::Name(name.into()))
    }
}

impl Display for Label {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let text = self.0.iter().fold(String::new(), |text, part| match part {
            LabelPart::Name(name) => name.to_string(),
            LabelPart::Component(name) => text + "%" + name,
            LabelPart::Subscripts(list) => {
                format!("{text}({})", Vec::from_iter(list.iter().map(i64::to_string)).join(","))
            }
            LabelPart::Property(function, None) => format!("{function}({text})"),
            LabelPart::Property(function, Some(dimension)) => format!("{function}({text},{})", dimension + 1),
            LabelPart::Result(callee) if text.is_empty() => format!("{callee}(…)"),
            LabelPart::Result(callee) => format!("{text} of {callee}"),
        });
        f.write_str(&text)
    }
}
