//! Objections to runs that start from a state which the program may never have.

use camfort_interpreter::program::Site;
use camfort_syntax::ConstructKind;

use super::Critic;
use crate::results::cause::Cause;
use crate::results::obstacle::Obstacle;
use crate::results::runs::differences::Difference;
use crate::side::Side::Old;

impl Critic<'_> {
    /// Objects to a fault after a SELECT TYPE in which no guard matched. An invented object has its declared type, so
    /// `type is (dense); p => s%cells` leaves `p` without the target that it always has in the program.
    pub(super) fn unmatched_type(&self, difference: Difference<'_>) -> Option<Obstacle> {
        let Difference::Fault(..) = difference else { return None };
        let site = self.runs[Old].executed.keys().copied().filter(|&site| self.is_unmatched_selection(site)).min()?;
        let reason = "the fault follows a SELECT TYPE that needs objects of extended types, which no run has";
        Some(Obstacle::new(Cause::NotModelled, reason).at(Old, site))
    }

    /// Returns whether a statement of the old version is in a SELECT TYPE construct whose branches never ran.
    fn is_unmatched_selection(&self, site: Site) -> bool {
        let Some(file) = self.runner.program(Old).file(site.file) else { return false };
        file.tree.constructs_around(site.statement).next().is_some_and(|construct| {
            construct.kind == ConstructKind::SelectType
                && !construct.headers[1..].iter().any(|&guard| self.runs[Old].executed.contains_key(&file.site(guard)))
        })
    }
}
