//! The names of the directives and clauses of OpenMP and OpenACC.

use camfort_source::directives::DirectiveApi;

use super::ast::DirectiveLeaf::{self, *};

const OPENMP_DIRECTIVES: &[DirectiveLeaf] = &[
    Atomic,
    Barrier,
    Critical,
    Distribute,
    Do,
    Flush,
    Loop,
    Masked,
    Master,
    Ordered,
    Parallel,
    Section,
    Sections,
    Simd,
    Single,
    Target,
    Task,
    Taskgroup,
    Taskloop,
    Taskwait,
    Teams,
    Threadprivate,
    Workshare,
    OtherBlock("assume"),
    OtherBlock("scope"),
    OtherBlock("target data"),
    Transformation("tile"),
    Transformation("unroll"),
    OtherStandalone("allocate"),
    OtherStandalone("allocators"),
    OtherStandalone("assumes"),
    OtherStandalone("begin metadirective"),
    OtherStandalone("cancel"),
    OtherStandalone("cancellation point"),
    OtherStandalone("declare mapper"),
    OtherStandalone("declare reduction"),
    OtherStandalone("declare simd"),
    OtherStandalone("declare target"),
    OtherStandalone("declare variant"),
    OtherStandalone("depobj"),
    OtherStandalone("dispatch"),
    OtherStandalone("error"),
    OtherStandalone("interop"),
    OtherStandalone("metadirective"),
    OtherStandalone("nothing"),
    OtherStandalone("requires"),
    OtherStandalone("scan"),
    OtherStandalone("target enter data"),
    OtherStandalone("target exit data"),
    OtherStandalone("target update"),
    OtherStandalone("taskyield"),
];

const OPENACC_DIRECTIVES: &[DirectiveLeaf] = &[
    Atomic,
    Kernels,
    Loop,
    Parallel,
    Serial,
    OtherBlock("data"),
    OtherBlock("host_data"),
    OtherStandalone("cache"),
    OtherStandalone("declare"),
    OtherStandalone("enter data"),
    OtherStandalone("exit data"),
    OtherStandalone("init"),
    OtherStandalone("routine"),
    OtherStandalone("set"),
    OtherStandalone("shutdown"),
    OtherStandalone("update"),
    OtherStandalone("wait"),
];

/// Returns the names with which a directive can start.
pub fn directive_names(api: DirectiveApi) -> &'static [DirectiveLeaf] {
    match api {
        DirectiveApi::OpenMp => OPENMP_DIRECTIVES,
        DirectiveApi::OpenAcc => OPENACC_DIRECTIVES,
    }
}

/// Returns the directive names that can follow `leaf` in a combined directive, as `do` follows `parallel`.
pub(super) fn inner_leaves(api: DirectiveApi, leaf: DirectiveLeaf) -> &'static [DirectiveLeaf] {
    match (api, leaf) {
        (DirectiveApi::OpenAcc, Parallel | Kernels | Serial) => &[Loop],
        (DirectiveApi::OpenMp, Target) => &[Parallel, Teams, Simd],
        (DirectiveApi::OpenMp, Teams) => &[Distribute, Loop],
        (DirectiveApi::OpenMp, Distribute) => &[Parallel, Simd],
        (DirectiveApi::OpenMp, Parallel) => &[Do, Loop, Sections, Workshare, Masked, Master],
        (DirectiveApi::OpenMp, Masked | Master) => &[Taskloop],
        (DirectiveApi::OpenMp, Do | Taskloop) => &[Simd],
        _ => &[],
    }
}

/// The syntax of the text after the name of a clause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ClauseSyntax {
    /// No arguments.
    Flag,
    /// `([modifiers:] variables)`.
    Variables,
    /// `(variables [: step or alignment])`.
    VariablesFirst,
    /// `([modifiers:] expressions)`.
    Expressions,
    /// Nothing, or `(expressions)`.
    OptionalExpressions,
    /// Nothing, or any text in parentheses.
    Uninterpreted,
}

/// A table that lists, for each clause syntax, the names of the clauses that use it, separated by blanks.
type ClauseTable = &'static [(ClauseSyntax, &'static str)];

const OPENMP_CLAUSES: ClauseTable = &[
    (
        ClauseSyntax::Flag,
        "acq_rel acquire capture compare do dynamic_allocators full inbranch mergeable no_openmp no_openmp_routines \
         no_parallelism nogroup notinbranch nowait parallel read relaxed release reverse_offload sections seq_cst simd \
         taskgroup threads unified_address unified_shared_memory untied weak write",
    ),
    (
        ClauseSyntax::Variables,
        "allocate copyin copyprivate exclusive firstprivate from has_device_addr in_reduction inclusive is_device_ptr \
         lastprivate map nontemporal private reduction shared task_reduction use_device_addr use_device_ptr",
    ),
    (ClauseSyntax::VariablesFirst, "aligned linear"),
    (
        ClauseSyntax::Expressions,
        "align allocator collapse default detach device dist_schedule enter filter final grainsize hint holds if link \
         nocontext novariants num_tasks num_teams num_threads priority safelen schedule simdlen sizes thread_limit to \
         uniform",
    ),
    (ClauseSyntax::OptionalExpressions, "depend ordered partial"),
    (
        ClauseSyntax::Uninterpreted,
        "absent adjust_args affinity append_args at atomic_default_mem_order bind contains defaultmap destroy \
         device_type doacross fail indirect init initializer match message order otherwise proc_bind severity update \
         use uses_allocators when",
    ),
];

const OPENACC_CLAUSES: ClauseTable = &[
    (ClauseSyntax::Flag, "auto capture finalize if_present independent nohost read seq update write"),
    (
        ClauseSyntax::Variables,
        "attach copy copyin copyout create delete detach device device_resident deviceptr firstprivate host link \
         no_create pcopy pcopyin pcopyout pcreate present present_or_copy present_or_copyin present_or_copyout \
         present_or_create private reduction use_device",
    ),
    (ClauseSyntax::Expressions, "collapse default default_async device_num if num_gangs num_workers vector_length"),
    (ClauseSyntax::OptionalExpressions, "async self wait"),
    (ClauseSyntax::Uninterpreted, "bind device_type dtype gang tile vector worker"),
];

/// Returns the name and syntax of each clause of OpenMP or OpenACC.
pub(super) fn clauses(api: DirectiveApi) -> impl Iterator<Item = (&'static str, ClauseSyntax)> {
    let table = match api {
        DirectiveApi::OpenMp => OPENMP_CLAUSES,
        DirectiveApi::OpenAcc => OPENACC_CLAUSES,
    };
    table.iter().flat_map(|&(syntax, names)| names.split(' ').map(move |name| (name, syntax)))
}

/// Returns the names of the clauses of OpenMP or OpenACC.
pub fn clause_names(api: DirectiveApi) -> Vec<&'static str> {
    clauses(api).map(|(name, _)| name).collect()
}

/// Returns the current name of a clause: `copyin` for `present_or_copyin` and `pcopyin`.
pub(super) fn modern_name(name: &'static str) -> &'static str {
    let unprefixed_name = name.strip_prefix('p').filter(|rest| rest.starts_with('c'));
    name.strip_prefix("present_or_").or(unprefixed_name).unwrap_or(name)
}

/// Returns the syntax of the list directly after a directive's name, as in `threadprivate(a)`, or `None` if the
/// directive takes no list.
pub(super) fn argument_syntax(leaf: DirectiveLeaf) -> Option<ClauseSyntax> {
    match leaf.name() {
        "threadprivate" | "flush" | "allocate" | "cache" => Some(ClauseSyntax::Variables),
        "wait" => Some(ClauseSyntax::Expressions),
        "critical" | "depobj" | "routine" => Some(ClauseSyntax::Uninterpreted),
        name => name.starts_with("declare ").then_some(ClauseSyntax::Uninterpreted),
    }
}
