//! Rule A009: checks that the buffers in MPI, BLAS and LAPACK calls are large enough for the counts that are passed.

use camfort_math::symbolic::{Condition, constant};
use camfort_project::program::calls::{CallForm, CallResolution};
use camfort_semantics::names::external::MPI_DATATYPES;
use camfort_semantics::names::{BaseType, SymbolType};
use camfort_syntax::intrinsics::{is_mpi_name, library_routine, work_position};
use camfort_syntax::{Expression, ExpressionKind};

use super::collect::ObligationCollector;
use super::invocation::passed_element_count;
use super::rules;
use crate::forward::{Amount, Point, ProcedureCall};

/// The unit in which a buffer's count is measured. A number is the position of the argument that specifies the unit.
#[derive(Clone, Copy)]
enum CountUnit {
    /// Values of an MPI datatype.
    Datatype(usize),
    /// Elements that are a BLAS increment apart.
    Increment(usize),
    /// Consecutive elements.
    Element,
}

/// The positions, from 0, of a buffer and its count in an argument list, and the unit of the count.
type BufferArguments = (usize, usize, CountUnit);

/// Returns the argument positions of the buffers that the MPI or BLAS procedure `name` certainly accesses up to their
/// counts. A buffer that only the root process uses is omitted, because the other processes may pass a placeholder.
fn buffer_arguments(name: &str) -> impl Iterator<Item = BufferArguments> {
    let unit = if is_mpi_name(name) { CountUnit::Datatype } else { CountUnit::Increment };
    let buffers = library_routine(name).into_iter().flat_map(|routine| &routine.buffers);
    buffers
        .filter(|buffer| buffer.is_certain)
        .filter_map(move |buffer| Some((buffer.position, buffer.count?, unit(buffer.unit?))))
}

/// Tests whether LAPACK is called for an empty matrix, which needs no work space. The sizes are the first run of
/// integer arguments.
fn is_empty_problem(point: &mut Point<'_, '_>, arguments: &[&Expression]) -> bool {
    let rest = arguments.iter().skip_while(|argument| !point.is_integer(argument));
    let sizes = Vec::from_iter(rest.take_while(|argument| point.is_integer(argument)));
    sizes.into_iter().any(|size| point.integer(size).as_constant().is_some_and(|value| value <= 0))
}

/// Tests whether LAPACK is only asked for the sizes of its work arrays, given the arguments from LWORK to INFO. One
/// length of -1 suffices for that.
fn is_work_size_query(point: &mut Point<'_, '_>, arguments: &[&Expression]) -> bool {
    let mut before_info = arguments.iter().rev().skip(1);
    before_info.any(|argument| point.is_integer(argument) && point.integer(argument).as_constant() == Some(-1))
}

impl ObligationCollector {
    /// Adds the obligations on buffer sizes for a call of MPI, BLAS or LAPACK. The project may contain the library.
    pub(super) fn check_library_buffers(&mut self, point: &mut Point<'_, '_>, call: &ProcedureCall<'_>) {
        let name = call.site.name;
        let is_library = matches!(call.site.resolution, CallResolution::Library(_))
            || call.site.form == CallForm::Undeclared
            || call.site.external == Some(name);
        if !is_library || call.site.has_keywords() {
            return;
        }
        let arguments: Vec<&Expression> =
            call.site.arguments.iter().map_while(|argument| argument.expression()).collect();
        let work = work_position(name, arguments.len()).map(|work| (work, work + 1, CountUnit::Element)).filter(
            |&(_, lwork, _)| !is_empty_problem(point, &arguments) && !is_work_size_query(point, &arguments[lwork..]),
        );
        for buffer in buffer_arguments(name).chain(work) {
            self.check_buffer(point, name, &arguments, buffer);
        }
    }

    fn check_buffer(
        &mut self,
        point: &mut Point<'_, '_>,
        procedure: &str,
        arguments: &[&Expression],
        (buffer, count, unit): BufferArguments,
    ) -> Option<()> {
        let (buffer, count) =
            (*arguments.get(buffer)?, *arguments.get(count).filter(|argument| point.is_integer(argument))?);
        let ExpressionKind::Reference(reference) = &buffer.kind else { return None };
        let variable = point.variable(reference)?;
        // The first array of a COMMON block or of an overlay may stand for all of it.
        if variable.in_common || variable.is_equivalenced {
            return None;
        }
        let element = point.type_of(reference)?;
        let count = point.integer(count);
        let has_type = is_complex(element) == procedure.trim_start_matches('i').starts_with(['c', 'z']);
        let required_size = match unit {
            CountUnit::Datatype(index) if covers_whole_element(&point.text(arguments.get(index)?.span), element) => {
                count.clone()
            }
            CountUnit::Element if has_type => count.clone(),
            CountUnit::Increment(position) if has_type => {
                let increment = point.integer(arguments.get(position)?).as_constant()?.checked_abs()?;
                count.clone().checked_add_constant(-1)?.checked_mul(increment)?.checked_add_constant(1)?
            }
            CountUnit::Datatype(_) | CountUnit::Increment(_) | CountUnit::Element => return None,
        };
        let available = passed_element_count(point, buffer)?;
        let extents = point.shape(buffer).unwrap_or_default();
        let guard = extents.iter().chain([&count]).filter_map(|size| Condition::at_most(&constant(1), size));
        let text = point.text(buffer.span);
        let verb = if matches!(unit, CountUnit::Element) { "may use" } else { "accesses" };
        let available = Amount::in_elements(format!("the buffer '{text}' has"), available).with_quoted_code(text);
        let required = Amount::new(format!("'{procedure}' {verb}"), required_size).with_quoted_code(procedure);
        self.under_condition(Condition::all(guard), |collector| {
            collector.require_size(&rules::COUNT_EXCEEDS_BUFFER, buffer.span, available, required);
        });
        Some(())
    }
}

fn is_complex(type_: SymbolType) -> bool {
    matches!(type_.base, BaseType::Complex | BaseType::DoubleComplex)
}

/// Returns whether one value of a predefined MPI datatype is at least as large as one buffer element of type `element`.
fn covers_whole_element(datatype: &str, element: SymbolType) -> bool {
    MPI_DATATYPES.iter().filter(|(name, ..)| *name == datatype).any(|&(_, base, kind)| {
        let value = SymbolType { kind: Some(kind), ..SymbolType::plain(base) };
        let class = |type_: SymbolType| (type_.is_integer(), type_.is_real(), is_complex(type_));
        class(element) == class(value)
            && element.bytes().zip(value.bytes()).is_some_and(|(element_bytes, sent_bytes)| element_bytes <= sent_bytes)
    })
}
