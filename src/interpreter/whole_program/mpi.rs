//! Runs a program as the only rank of MPI. Whatever other ranks could send is unknown.

use camfort_syntax::intrinsics::LibraryRoutine;

use super::{Console, RankFact};
use crate::machine::actual::Actual;
use crate::machine::records::Copying;
use crate::machine::{Machine, Result};
use crate::trace::{Step, Trace};
use crate::value::{Data, Operand, Type, Value};

impl<'p> Machine<'p, Console<'_>> {
    /// Gives the results of a routine of MPI their values.
    pub(super) fn call_mpi(&mut self, name: &str, routine: &LibraryRoutine, actuals: &[Actual<'p>]) -> Result<()> {
        self.world.has_mpi |= matches!(name, "mpi_init" | "mpi_init_thread");
        for &position in &routine.outputs {
            let dummy = routine.dummies[position].as_str();
            let actual = Actual::for_routine(actuals, routine, position);
            let Some(actual) = actual.filter(|actual| actual.is_definable && self.is_present(&actual.referent)) else {
                continue;
            };
            let value = match dummy {
                // The root of a broadcast keeps its value.
                "buffer" => continue,
                "ierror" => Data::integer(0).into(),
                "rank" => self.rank_fact(RankFact::Rank, 0)?,
                "size" => self.rank_fact(RankFact::Count, 1)?,
                "flag" if name.ends_with("initialized") => Data::Logical(self.world.has_mpi).into(),
                _ => Data::Undefined(Type::Unknown).into(),
            };
            let mut view = self.view_of(&actual.referent)?;
            if view.parent.is_some() && routine.buffers.iter().any(|buffer| buffer.position == position) {
                view = self.rest_of_array(&view);
            }
            self.store_all(&view, &Operand::Scalar(value), None, Copying::Value)?;
        }
        Ok(())
    }

    fn rank_fact(&mut self, fact: RankFact, value: i64) -> Result<Value> {
        let input = self.files()?.rank_input(fact);
        Ok(Value { data: Data::integer(value), trace: self.traces.add(Step::Input(input), [Trace::NONE; 2]) })
    }
}
