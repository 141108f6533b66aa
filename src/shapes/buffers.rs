//! Rule A009: checks that the buffers in MPI, BLAS and LAPACK calls are large enough for the counts that are passed.

use camfort_math::symbolic::{Condition, constant};
use camfort_project::program::calls::{CallForm, CallResolution};
use camfort_semantics::names::external::MPI_DATATYPES;
use camfort_semantics::names::{BaseType, SymbolType};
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
fn buffer_arguments(name: &str) -> &'static [BufferArguments] {
    use CountUnit::{Datatype, Increment};
    let blas_name = name.strip_prefix('i').filter(|rest| rest.ends_with("amax")).unwrap_or(name);
    match (name.strip_prefix("mpi_"), blas_name.strip_prefix(['s', 'd', 'c', 'z'])) {
        (Some("bcast" | "ibcast" | "send" | "bsend" | "rsend" | "ssend" | "isend" | "issend"), _)
        | (Some("sendrecv" | "sendrecv_replace" | "gather" | "gatherv" | "allgatherv"), _) => &[(0, 1, Datatype(2))],
        (Some("allgather" | "alltoall"), _) => &[(0, 1, Datatype(2)), (3, 4, Datatype(5))],
        (Some("allreduce" | "iallreduce" | "scan" | "exscan"), _) => &[(0, 2, Datatype(3)), (1, 2, Datatype(3))],
        (Some("reduce" | "ireduce"), _) => &[(0, 2, Datatype(3))],
        (Some("scatter"), _) => &[(3, 4, Datatype(5))],
        (_, Some("asum" | "nrm2" | "amax")) => &[(1, 0, Increment(2))],
        (_, Some("scal")) => &[(2, 0, Increment(3))],
        (_, Some("copy" | "swap" | "dot" | "dotc" | "dotu" | "rot")) => &[(1, 0, Increment(2)), (3, 0, Increment(4))],
        (_, Some("axpy")) => &[(2, 0, Increment(3)), (4, 0, Increment(5))],
        _ => &[],
    }
}

/// LAPACK procedures without their type letter. Each group has the number of arguments after LWORK in its real and in
/// its complex versions.
const ARGUMENTS_AFTER_LWORK: &[(&str, [usize; 2])] = &[
    ("gebrd gehrd gelqf gels geqlf geqrf gerqf getri ggglm gglse hesv hetrd hetrf hseqr sysv sytrd sytrf", [1, 1]),
    ("orgbr orghr orglq orgqr orgtr ormbr ormlq ormqr ormtr ungbr unghr unglq ungqr ungtr unmlq unmqr unmtr", [1, 1]),
    ("geev gelss gelsy geqp3 gesvd ggev heev hegv syev sygv", [1, 2]),
    ("geevx hesvx sysvx", [2, 2]),
    ("gees gelsd gesdd gesvdx gges", [2, 3]),
    ("ggevx heevx hegvx syevx sygvx", [3, 4]),
    ("hbevd heevd heevr hegvd hpevd hpgvd sbevd spevd spgvd stedc stevd stevr syevd syevr sygvd", [3, 5]),
];

/// Returns the positions of WORK and LWORK in a call of the LAPACK procedure `name` with `count` arguments.
fn work_array(name: &str, count: usize) -> Option<BufferArguments> {
    let stem = name.strip_prefix(['s', 'd', 'c', 'z'])?;
    let (_, trailing_counts) =
        ARGUMENTS_AFTER_LWORK.iter().find(|(names, _)| names.split(' ').any(|routine| routine == stem))?;
    let work = count.checked_sub(trailing_counts[usize::from(name.starts_with(['c', 'z']))] + 2)?;
    Some((work, work + 1, CountUnit::Element))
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
        let work = work_array(name, arguments.len()).filter(|&(_, lwork, _)| {
            !is_empty_problem(point, &arguments) && !is_work_size_query(point, &arguments[lwork..])
        });
        for &buffer in buffer_arguments(name).iter().chain(&work) {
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
