//! Names variables, components and elements by hashes on which both versions agree.

use std::rc::Rc;

use super::counterparts::Trail;
use super::{Axis, KnownChanges, Layout, Margins};
use crate::execution::{Element, Origin};
use crate::hash::{hash_text, mix};
use crate::label::{Label, LabelPart};
use crate::machine::memory::{Storage, View};
use crate::trace::Trace;
use crate::value::{Fingerprint, Type};

/// The name of a variable or a component, with the hashes from which its values are invented.
#[derive(Clone, Debug)]
pub(super) struct Source {
    pub(super) name: Label,
    /// The hash of the name without any subscripts.
    pub(super) variable: u64,
    /// The hash of the name with the subscripts of the objects that contain it.
    pub(super) key: u64,
    pub(super) origin: Origin,
    pub(super) is_property: bool,
    /// Whether the values are undefined until they are assigned.
    pub(super) is_undefined: bool,
    /// Whether this is part of a dummy argument without TARGET. The standard lets no pointer change it during the call,
    /// or read it once it has changed (15.5.2.13).
    pub(super) is_restricted: bool,
    pub(super) unshared: Option<u64>,
    pub(super) layout: Option<Rc<Layout>>,
    pub(super) trail: Option<Rc<Trail>>,
    /// The hash and origin of the call that produced the values, if they are not inputs.
    pub(super) salt: Option<(Fingerprint, Trace)>,
}

impl Source {
    pub(super) fn new(name: impl Into<Label>, key: u64) -> Source {
        Source {
            name: name.into(),
            variable: key,
            key,
            origin: Origin::Argument,
            is_property: false,
            is_undefined: false,
            is_restricted: false,
            unshared: None,
            layout: None,
            trail: None,
            salt: None,
        }
    }

    /// Takes the hashes that the other version has for the end of a trail, if that has moved. `rank` is its own.
    pub(super) fn follow(&mut self, trail: Trail, rank: usize, changes: &KnownChanges<'_>) {
        let Some(found) = changes.moves.get(&trail.path) else { return };
        if let Some(identity) = found.identity {
            [self.variable, self.key] = trail.hashes(identity);
            self.unshared = trail.unshared;
        }
        if found.is_by_position {
            self.layout = Some(Rc::new(Layout::by_position(self.layout.as_deref(), rank)));
        }
        self.trail = Some(Rc::new(Trail { columns: found.columns.clone(), ..trail }));
    }

    /// Returns the arrays of the other version that must have this one's status and bounds.
    pub(super) fn counterparts(&self) -> Vec<Source> {
        let Some(trail) = self.trail.as_ref().filter(|trail| !trail.columns.is_empty()) else {
            return vec![self.clone()];
        };
        let hashes = trail.columns.iter().map(|&identity| trail.hashes(identity));
        hashes.map(|[variable, key]| Source { variable, key, unshared: None, ..self.clone() }).collect()
    }

    pub(super) fn component(&self, name: &str, is_shared: bool, layout: Option<Rc<Layout>>) -> Source {
        let hash = hash_text(name);
        let variable = mix(self.variable, hash);
        let unshared = if is_shared { self.unshared } else { Some(variable) };
        Source {
            name: self.name.followed_by(LabelPart::Component(name.into())),
            variable,
            key: mix(self.key, hash),
            origin: if self.origin == Origin::Argument { Origin::Shared } else { self.origin },
            unshared,
            layout,
            trail: None,
            ..*self
        }
    }

    /// Returns the name of a property of the variable, such as `size(a,1)`.
    pub(super) fn property(&self, function: &'static str, dimension: Option<usize>) -> Source {
        let hash = mix(hash_text(function), dimension.map_or(0, |dimension| self.shared_position(dimension) as u64));
        Source {
            name: self.name.followed_by(LabelPart::Property(function, dimension)),
            variable: mix(self.variable, hash),
            key: mix(self.key, hash),
            is_property: true,
            layout: None,
            trail: None,
            salt: None,
            ..*self
        }
    }

    /// Returns the name of the property that says whether the variable is allocated or associated.
    pub(super) fn status(&self, storage: Storage) -> Source {
        self.property(if storage == Storage::Pointer { "associated" } else { "allocated" }, None)
    }

    /// Returns the axis of a dimension, with its position in the order that both versions share.
    fn axis(&self, dimension: usize) -> Option<(usize, &Axis)> {
        self.layout.as_ref()?.axes.iter().enumerate().find(|(_, axis)| axis.position == dimension)
    }

    pub(super) fn shared_position(&self, dimension: usize) -> usize {
        self.axis(dimension).map_or(dimension, |(position, _)| position)
    }

    pub(super) fn is_shifted(&self, dimension: usize) -> bool {
        self.axis(dimension).is_some_and(|(_, axis)| axis.is_shifted)
    }

    pub(super) fn margins(&self, dimension: usize) -> Margins {
        self.axis(dimension).map_or(Margins::NONE, |(_, axis)| axis.margins)
    }

    /// Returns whether the other version of the array lacks a dimension.
    pub(super) fn is_added(&self, dimension: usize) -> bool {
        self.layout.is_some() && self.axis(dimension).is_none()
    }

    /// Names the element with this index in array element order.
    pub(super) fn element(&self, view: &View, index: usize) -> Element {
        let subscripts = view.subscripts(index);
        let mut key = self.key;
        let mut sum = 0_i64;
        // Corresponding elements need the same key in both versions. So the axes are in their old order, and a shifted
        // axis is counted from its first common element.
        for Axis { position, is_shifted, margins } in Layout::axes(self.layout.as_deref(), subscripts.len()) {
            let lower = view.dimensions[position].lower.value;
            let origin = if is_shifted { lower + margins.widths(lower)[0] - 1 } else { 0 };
            key = mix(key, (subscripts[position] - origin) as u64);
            sum = sum.wrapping_add(subscripts[position] - origin);
        }
        Element {
            key,
            variable: self.name.clone(),
            name_hash: self.variable,
            origin: self.origin,
            position: sum as i32,
            is_property: self.is_property,
            surplus: self.layout.as_ref().and_then(|layout| layout.surplus(&view.dimensions, &subscripts)),
            subscripts,
            unshared: self.unshared,
        }
    }

    pub(super) fn scalar(&self) -> Element {
        self.element(&View::contiguous(0, Type::Unknown, &[]), 0)
    }

    /// Returns the name of the object in one element of an array.
    pub(super) fn object(&self, element: &Element) -> Source {
        let longer = |trail: &Rc<Trail>| {
            Rc::new(Trail { subscripts: [&trail.subscripts[..], &element.subscripts].concat(), ..Trail::clone(trail) })
        };
        let trail = self.trail.as_ref().map(longer);
        let name = element.variable.with_subscripts(&element.subscripts);
        Source { name, key: element.key, layout: None, trail, ..*self }
    }
}
