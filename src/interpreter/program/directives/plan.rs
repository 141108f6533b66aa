//! The plan of a directive: who runs its statements, which variables are private, and which data is transferred.

use std::sync::Arc;

use camfort_semantics::names::SymbolId;
use camfort_source::Span;
use camfort_syntax::{BinaryOperator, Expression, Reference, StatementId};

/// The effect of a directive that is not an END directive.
#[derive(Debug)]
pub struct Plan {
    pub(crate) is_modelled: bool,
    /// Whether the directive has an effect only inside a team or a kernel, which a caller may have started.
    pub(crate) needs_team: bool,
    pub(crate) starts_team: bool,
    /// Whether nothing asks for several gangs, so that compilers usually start one.
    pub(crate) may_have_one_gang: bool,
    /// Whether the statements run on the device.
    pub is_kernel: bool,
    pub(crate) division: Option<Division>,
    /// The thread that runs the statements alone, if one does.
    pub(crate) soloist: Option<Soloist>,
    /// The hash of the lock that the statements hold.
    pub(crate) lock: Option<u64>,
    /// Whether the team waits at the end of the region, or at the directive if it has no region.
    pub(crate) has_barrier: bool,
    /// Whether each team of an outer construct executes the directive, and combines its results on its own.
    pub(crate) is_run_by_all_teams: bool,
    pub(crate) variables: Vec<PrivateVariable>,
    /// The variables that the statements only read.
    pub(crate) inputs: Vec<SymbolId>,
    /// The items of the data clauses, followed by those that a kernel implies.
    pub data: Vec<DataItem>,
    /// Whether the directive is EXIT DATA.
    pub is_exit: bool,
    /// Whether that undoes all ENTER DATA directives at once.
    pub is_final: bool,
    /// Whether UPDATE and HOST_DATA ignore absent data.
    pub is_optional: bool,
    /// The queue, if the host does not wait.
    pub queue: Option<QueueName>,
    /// The queues that the directive waits for. An empty list stands for all.
    pub awaited: Option<Vec<QueueName>>,
    /// The IF clause of a directive for the device.
    pub condition: Option<Operand>,
}

/// An expression in a clause.
#[derive(Debug)]
pub struct Operand {
    /// Its names are those of the file's directives.
    pub expression: Expression,
    /// The text in lower case, without blanks.
    pub text: Arc<[u8]>,
    /// Whether some statement has each of its names too. A run cannot look up any other.
    pub is_known: bool,
}

/// The queue in an ASYNC or a WAIT clause.
#[derive(Debug)]
pub enum QueueName {
    /// That of ASYNC without an argument.
    Default,
    /// The one with this number.
    Given(Operand),
}

impl QueueName {
    /// The number that `acc_async_noval` has.
    pub const DEFAULT_NUMBER: i64 = -1;
}

/// The ways in which a kernel gets a variable.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KernelAccess {
    /// It uses the variable itself, or its copy on the device.
    Shared,
    /// It has a copy of its own, which starts with the value of the host.
    ByValue,
    /// It has a copy of its own, without a value.
    Private,
}

/// A divided loop.
#[derive(Debug)]
pub(crate) struct Division {
    /// The DO statements, the outermost first. There are several with COLLAPSE.
    pub(crate) headers: Vec<StatementId>,
    /// Whether the iterations are only the lanes of one thread.
    pub(crate) is_simd: bool,
    /// Whether each gang runs all iterations, and divides them among its workers or lanes.
    pub(crate) is_repeated_by_gangs: bool,
    /// Whether the loop is divided among the teams of an outer construct, and again among the threads of each.
    pub(crate) has_two_levels: bool,
    /// A hash of the schedule, if loops with that schedule and one length give the same iterations to the same thread.
    pub(crate) schedule: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Soloist {
    Primary,
    Any,
}

#[derive(Debug)]
pub(crate) struct PrivateVariable {
    pub(crate) symbol: SymbolId,
    pub(crate) sharing: Sharing,
    /// The clause that names the variable, or else the directive.
    pub(crate) span: Span,
    /// Whether a statement of the region may assign it.
    pub(crate) may_be_assigned: bool,
    /// The operations by which the statements of the region update it.
    pub(crate) updates: Vec<Reduction>,
}

/// The kinds of private copies.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Sharing {
    /// A copy that may start with the value of the original, and may give it its last value.
    Listed {
        is_first: bool,
        is_last: bool,
    },
    /// A scalar that a kernel gets by value, because no clause names it.
    Implicit,
    /// The variable of a DO loop.
    Index {
        is_last: bool,
    },
    Reduction(Reduction),
}

/// The operation with which the copies of a variable are combined.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Reduction {
    Operator(BinaryOperator),
    Function(&'static str),
}

impl Reduction {
    pub(super) fn named(text: &str) -> Option<Reduction> {
        use BinaryOperator::{Add, And, Multiply, Or};
        let operator = match text.trim() {
            "+" | "-" => Add,
            "*" => Multiply,
            ".and." => And,
            ".or." => Or,
            name => return ["iand", "ior", "max", "min"].into_iter().find(|&one| one == name).map(Self::Function),
        };
        Some(Reduction::Operator(operator))
    }

    /// Returns whether the order of the steps changes the rounding of reals.
    pub(crate) fn rounds(self) -> bool {
        matches!(self, Reduction::Operator(BinaryOperator::Add | BinaryOperator::Multiply))
    }
}

/// A variable or a section in a data clause.
#[derive(Debug)]
pub struct DataItem {
    /// Its names are those of the file's directives.
    pub reference: Reference,
    /// Whether some statement has the names of the variable too. A run cannot look up any other.
    pub(crate) is_known: bool,
    /// Whether a run can evaluate the subscripts of the reference. Otherwise it takes the whole variable.
    pub(crate) is_section: bool,
    /// Whether no clause has the variable, but a kernel uses it.
    pub is_implied: bool,
    /// The action of the clause.
    pub action: DataAction,
    /// The clause, or else the directive.
    pub(crate) span: Span,
}

/// The actions of a data clause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "the variants explain their fields")]
pub enum DataAction {
    /// The data is on the device from the start of the region, or from ENTER DATA, until its end or EXIT DATA. It is
    /// copied only if it is not there anyway.
    Map { copies_in: bool, copies_out: bool, always_copies: bool },
    /// The data must be on the device already.
    Require,
    /// The data is copied now.
    Update { is_to_device: bool },
    /// The host passes the address on the device.
    Expose,
    /// The object on the device gets the address of its component there. In EXIT DATA, it loses that address.
    Attach,
}

impl DataAction {
    /// Adds the copies of another clause for the same data, as in `map(to: a) map(from: a)`. Returns whether it can.
    pub(super) fn absorb(&mut self, other: DataAction) -> bool {
        use DataAction::Map;
        let (Map { copies_in, copies_out, .. }, Map { copies_in: also_in, copies_out: also_out, .. }) = (self, other)
        else {
            return false;
        };
        *copies_in |= also_in;
        *copies_out |= also_out;
        true
    }
}
