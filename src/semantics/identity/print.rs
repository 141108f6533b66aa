//! Prints identities, and orders them as they are printed.

use std::cmp::Ordering;
use std::fmt::{Debug, Display, Formatter, Result};

use super::{EntityId, EntityPath, Hashed, Owner, UnitPath};
use crate::code::{CodeWriter, Fortran};

impl Fortran for UnitPath {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        let Some(host) = self.host() else { return write_with_file(self.name(), self.file(), out) };
        host.write_to(out)?;
        out.write_str("::")?;
        out.write_name(self.name())
    }
}

fn write_with_file(name: &str, file: Option<&str>, out: &mut dyn CodeWriter) -> Result {
    out.write_name(name)?;
    file.map_or(Ok(()), |file| write!(out, " ({file})"))
}

impl Fortran for Owner {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        match self {
            Owner::Unit(unit) => unit.write_to(out),
            Owner::Common(block) => {
                out.write_str("/")?;
                out.write_name(&block.name)?;
                if let Some(bounds) = &block.variant {
                    out.write_str(" ")?;
                    bounds.write_to(out)?;
                }
                out.write_str("/")
            }
            Owner::Type(type_) => write_with_file(&type_.name, type_.file.as_deref(), out),
            Owner::Unknown => Ok(()),
        }
    }
}

impl Fortran for EntityId {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        self.owner().write_to(out)?;
        out.write_str(match self.owner() {
            Owner::Unit(_) => "::",
            Owner::Type(_) => "%",
            Owner::Common(_) | Owner::Unknown => "",
        })?;
        out.write_name(self.name())
    }
}

impl Fortran for EntityPath {
    fn write_to(&self, out: &mut dyn CodeWriter) -> Result {
        self.root.write_to(out)?;
        for component in &self.components {
            out.write_str("%")?;
            out.write_name(component)?;
        }
        Ok(())
    }
}

macro_rules! format_as_fortran {
    ($format:ident for $($identity:ty),+) => {$(
        impl $format for $identity {
            fn fmt(&self, f: &mut Formatter<'_>) -> Result {
                self.write_to(f)
            }
        }
    )+};
}

format_as_fortran!(Display for UnitPath, Owner, EntityId, EntityPath);
format_as_fortran!(Debug for UnitPath, EntityId, EntityPath);

impl<T> Hashed<T> {
    /// Returns the printed identity. The order of its parts would differ: `step2::u` comes before `step::u`.
    fn sort_key(&self, identity: &impl Display) -> &str {
        self.sort_key.get_or_init(|| identity.to_string())
    }
}

impl Ord for UnitPath {
    fn cmp(&self, other: &Self) -> Ordering {
        if self == other { Ordering::Equal } else { self.0.sort_key(self).cmp(other.0.sort_key(other)) }
    }
}

impl PartialOrd for UnitPath {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for EntityId {
    fn cmp(&self, other: &Self) -> Ordering {
        if self.owner() == other.owner() {
            return self.name().cmp(other.name());
        }
        self.0.sort_key(self).cmp(other.0.sort_key(other)).then_with(|| self.owning_type().cmp(&other.owning_type()))
    }
}

impl PartialOrd for EntityId {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::code::Code;
    use crate::identity::DerivedTypeId;

    #[test]
    fn only_names_are_spelt_as_in_the_source() {
        let spelling = |name: &str| ["U", "Step", "MAIN"].into_iter().find(|known| known.eq_ignore_ascii_case(name));
        let spelt = |unit: UnitPath| Code::new(unit.entity("u")).spelt(spelling);
        assert_eq!(spelt(UnitPath::top_level("step").with_file(Some("step.f"))), "Step (step.f)::U");
        assert_eq!(spelt(UnitPath::top_level("main program")), "main program::U");
    }

    #[test]
    fn components_of_namesakes_are_printed_alike_but_differ() {
        let [ice, sea] = ["ice", "sea"].map(|module| {
            DerivedTypeId { name: "grid".into(), unit: Some(UnitPath::top_level(module)), file: None }.component("t")
        });
        assert_eq!([ice.to_string(), sea.to_string()], ["grid%t"; 2]);
        assert!(ice < sea);
    }
}
