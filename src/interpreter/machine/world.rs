//! The boundary between the language and the world in which a run takes place.

use std::cmp::Ordering;
use std::rc::Rc;

use camfort_source::Span;
use camfort_syntax::{BinaryOperator, Expression, InputOutput, StatementId};

use super::actual::Actual;
use super::callee::Callee;
use super::flow::{Flow, Iteration};
use super::memory::{Dimension, Referent, Slot, SlotId, View};
use super::{Machine, Result};
use crate::execution::{Fault, Halt, LostTerm};
use crate::forms::InputId;
use crate::program::{Declaration, Entity, ExpressionId, ProgramUnit};
use crate::trace::Trace;
use crate::value::{Data, Integer, Number, Operand, RecordId, Type, Value};

/// Something that the present statement does, from which a world may learn.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event<'e> {
    /// The statement begins.
    Statement,
    /// A condition with this origin has this outcome.
    Decision(bool, Trace),
    /// An element, by its index in the target, gets a value with this exact hash.
    Store(usize, u64),
    /// An element is assigned whose value had this origin.
    Overwrite(Trace),
    /// The cell at this address is assigned for the first time.
    FirstStore(usize),
    /// The lower and the upper bound of an array, or of a loop or section if the flag is set.
    Range(Integer, Integer, bool),
    /// A loop or section with stated bounds has this extent, which is less than 2.
    ShortLoop(Integer),
    /// A scalar subscript.
    Subscript(Integer),
    /// The first integer is divided, limited or masked by the second.
    Modulus(Integer, Integer),
    /// The upper bound of a local array without an initial value.
    Buffer(Integer),
    /// An integer is used as a set of bits.
    BitField(Integer),
    /// The program asks whether a variable is present, allocated or associated.
    Query(InputId),
    /// An allocated array is assigned as a whole.
    WholeAssignment(SlotId),
    /// Two values are ordered. They are also given in their common type.
    Order([&'e Value; 2], &'e (Data, Data)),
    /// A string with this origin is searched for a constant pattern.
    Search(Trace, &'e Rc<[u8]>),
    /// The sign of this real, or whether it is zero, decides a test of operands with these origins.
    RealTest(Number, [Trace; 2]),
    /// This real has lost its fraction, or a multiple of another. The hash is that of the exact arguments.
    Truncation(&'e Value, u64),
    /// The result of an operation on reals, by its origin, has lost an operand or has underflowed.
    LostTerm(Trace, LostTerm),
    /// An operation or an elemental function with these operands has this real or complex result, with this origin.
    Operation(&'e [&'e Value], &'e Data, Trace),
    /// A real or complex value is converted to the second.
    Conversion(&'e Data, &'e Data),
    /// The target of this pointer is used or passed on to another.
    Dereference(SlotId),
    /// SIGN tests the sign of a real.
    SignTest,
    /// An integer is converted to a real of single precision.
    SinglePrecision(Integer),
    /// An integer is divided by a zero with this origin.
    DivisionByZero(Trace),
    /// A variable with initial values or a constant has been created, or a module or saved variable.
    Static(Entity<'e>, SlotId),
}

/// The kinds of access to a cell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Use {
    Read,
    Write,
    /// A write of the value that the cell has.
    Repetition,
}

/// Everything that the language leaves to the surroundings of the running code: inputs, missing code, input/output and
/// the reaction to a broken rule. The defaults are those of a complete program that reads nothing.
pub(crate) trait World<'p>: Sized {
    /// Whether a comparison with NaN has an undefined outcome.
    const IS_NAN_UNDEFINED: bool = false;
    /// Whether a dummy array must fit into its actual argument. Old code often declares more than it is given or uses,
    /// so otherwise only an access beyond the actual argument is a fault.
    const CHECKS_ARGUMENT_SIZES: bool = false;
    /// Whether a function such as NORM2, whose algorithm the compiler chooses, has last bits that no formula has.
    const SEPARATES_ALGORITHMS: bool = false;

    fn observe(machine: &mut Machine<'p, Self>, event: Event<'_>);

    /// Returns whether the world now reacts to [accesses](World::access).
    fn watches_accesses(_: &Machine<'p, Self>) -> bool {
        false
    }

    /// Reacts to an access to the cell at an address, before it takes place.
    fn access(_: &mut Machine<'p, Self>, _address: usize, _: Use) {}

    /// Reacts to control reaching a statement of the present procedure, by a jump or from the place before it.
    fn arrive(_: &mut Machine<'p, Self>, _: StatementId, _has_jumped: bool) -> Result<()> {
        Ok(())
    }

    /// Reacts to control leaving the present procedure.
    fn depart(_: &mut Machine<'p, Self>) -> Result<()> {
        Ok(())
    }

    /// Reacts to the start of an iteration of the loop of the present statement, given its number from 0.
    fn iterate(_: &mut Machine<'p, Self>, _number: u32, _: &Iteration<'p>) -> Result<()> {
        Ok(())
    }

    /// Executes an input/output statement. Returns the label of its ERR= or END=, if it jumps there.
    fn input_output(machine: &mut Machine<'p, Self>, statement: &'p InputOutput) -> Result<Option<u32>>;

    /// Reacts to a STOP statement with its code and exit status, before the run ends.
    fn stop(machine: &mut Machine<'p, Self>, code: Option<&Value>, status: i64);

    /// Reacts to a broken rule. The rule would hold if `slack` were not negative. A world that returns lets the run go
    /// on.
    fn violation(machine: &mut Machine<'p, Self>, slack: Integer, fault: Fault) -> Result<()>;

    /// Reacts to a subscript outside its bounds, after the [violation](World::violation). `distance` leads from the
    /// subscript to the middle of the bounds.
    fn stray_subscript(_: &mut Machine<'p, Self>, _subscript: Trace, _distance: f64) {}

    /// Returns the cells that stand in for an element or a section that is out of bounds.
    fn out_of_bounds(machine: &mut Machine<'p, Self>, _: Type, _: &[Dimension]) -> Result<Rc<View>> {
        machine.fault("an element is out of bounds")
    }

    /// Creates a module variable or a saved variable.
    fn static_variable(
        machine: &mut Machine<'p, Self>,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
    ) -> Result<SlotId> {
        machine.initialised_variable(entity, declaration)
    }

    /// Creates a variable that is `offset` bytes into its COMMON block.
    fn common_variable(
        machine: &mut Machine<'p, Self>,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
        _offset: i64,
    ) -> Result<SlotId> {
        machine.initialised_variable(entity, declaration)
    }

    /// Creates a dummy argument of the first procedure, for its call with this number.
    fn entry_argument(
        machine: &mut Machine<'p, Self>,
        entity: Entity<'p>,
        _: &Declaration<'p>,
        _call: u64,
    ) -> Result<SlotId> {
        machine.not_modelled(format!("the use of '{}' outside its procedure", entity.name()))
    }

    /// Creates a local variable or a dummy argument of a procedure that is entered midway.
    fn midway_variable(
        machine: &mut Machine<'p, Self>,
        entity: Entity<'p>,
        declaration: &Declaration<'p>,
    ) -> Result<SlotId> {
        machine.initialised_variable(entity, declaration)
    }

    /// Returns whether a dummy argument must be created when its procedure starts, and not on first use.
    fn creates_early(_: &Machine<'p, Self>, _: Entity<'p>) -> bool {
        false
    }

    /// Returns a component of an object if the world supplies that object. `slot` has no data yet, and is `None` for a
    /// procedure pointer.
    fn input_component(
        _: &mut Machine<'p, Self>,
        _: RecordId,
        _position: usize,
        _slot: Option<&Slot<'p>>,
    ) -> Result<Option<Slot<'p>>> {
        Ok(None)
    }

    /// Returns the first value of the cell at an address, if the world supplies it.
    fn input(_: &mut Machine<'p, Self>, _address: usize) -> Result<Option<Value>> {
        Ok(None)
    }

    /// Checks that the cell at an address may be read after it has been assigned.
    fn check_load(_: &Machine<'p, Self>, _address: usize) -> Result<()> {
        Ok(())
    }

    /// Returns whether DATA statements apply to the cell at an address.
    fn takes_initial_value(_: &Machine<'p, Self>, _address: usize) -> bool {
        true
    }

    /// Creates a variable or constant whose declaration is missing.
    fn missing_variable(machine: &mut Machine<'p, Self>, entity: Entity<'p>) -> Result<SlotId>;

    /// Returns the type that stands in for one whose definition is missing.
    fn missing_type(machine: &Machine<'p, Self>, name: &str) -> Result<Type> {
        machine.not_modelled(format!("the type '{name}'"))
    }

    /// Returns a kind, in bytes, for an expression whose value is not known.
    fn missing_kind(machine: &mut Machine<'p, Self>, name: &str) -> Result<i64> {
        machine.not_modelled(format!("the kind '{name}', whose declaration is missing,"))
    }

    /// Returns a component or an element of a value of a missing type, unless the reference may be a call.
    fn missing_part(
        _: &mut Machine<'p, Self>,
        _object: &Referent<'p>,
        _component: Option<&str>,
        _subscripts: &[Actual<'p>],
    ) -> Result<Option<Value>> {
        Ok(None)
    }

    /// Applies an operator to scalars of which one has a missing type, unless that needs a call.
    fn missing_operation(_: &mut Machine<'p, Self>, _: BinaryOperator, _: [&Value; 2], _: Span) -> Option<Value> {
        None
    }

    /// Gives a value of a missing type the type that its use requires. Any other value stays as it is.
    fn typed(_: &mut Machine<'p, Self>, value: Value, _: Type) -> Result<Value> {
        Ok(value)
    }

    /// Like [`World::typed`], for an actual argument. Its dummy argument shows the type that it was declared with.
    fn typed_argument(_: &mut Machine<'p, Self>, value: Value, _: Type) -> Result<Value> {
        Ok(value)
    }

    /// Returns the values of `this_image()` and `num_images()`.
    fn images(_: &mut Machine<'p, Self>) -> Result<[Value; 2]> {
        Ok([1, 1].map(|value| Data::integer(value).into()))
    }

    /// Returns whether the statements of a callee are executed.
    fn executes(machine: &Machine<'p, Self>, callee: ProgramUnit<'p>) -> bool;

    /// Makes a call without executing the callee. `result` is an empty slot for the result of a function.
    fn call_outside(
        machine: &mut Machine<'p, Self>,
        callee: &Callee<'p>,
        actuals: &[Actual<'p>],
        result: Option<Slot<'p>>,
    ) -> Result<Option<Referent<'p>>>;

    /// Stands in for the present statement and the construct that it opens, if they are not to be executed.
    fn replace_statement(machine: &mut Machine<'p, Self>) -> Result<Option<Flow>>;

    /// Stands in for the present statement and the construct that it opens, after they have failed.
    fn recover(_: &mut Machine<'p, Self>, halt: Box<Halt>) -> Result<Flow> {
        Err(halt)
    }

    /// Stands in for a condition of the present statement that has failed.
    fn recover_condition(_: &mut Machine<'p, Self>, _: &'p Expression, halt: Box<Halt>) -> Result<Value> {
        Err(halt)
    }

    /// Returns whether the loop of the present statement ends early, after this number of iterations. A counted loop
    /// has its full length.
    fn ends_loop(_: &mut Machine<'p, Self>, _iterations: u32, _length: Option<i64>) -> bool {
        false
    }

    /// Returns whether the iterations of a DO CONCURRENT loop run backwards.
    fn reverses_loop(_: &mut Machine<'p, Self>) -> bool {
        false
    }

    /// Returns whether an operand of `.and.` or `.or.` is not evaluated, given that the `result` so far decides.
    fn skips_operand(machine: &mut Machine<'p, Self>, operand: &'p Expression, result: &mut Value) -> bool;

    /// Returns whether the world may watch the values of an expression, when that is lowered.
    fn watches(_: &Machine<'p, Self>, _: ExpressionId) -> bool {
        false
    }

    /// May change the value with which the run continues after an expression has been evaluated. The expression is
    /// given if it is watched.
    fn evaluated(_: &mut Machine<'p, Self>, _: Option<&Expression>, _: &mut Operand) -> Result<()> {
        Ok(())
    }

    /// Returns a further origin for the iteration in which a loop reaches a bound, or has made its last step.
    fn reached_bound(_: &mut Machine<'p, Self>, _: ExpressionId) -> Trace {
        Trace::NONE
    }

    /// Like [`World::evaluated`], for a watched expression that may be a variable.
    fn referred(_: &mut Machine<'p, Self>, _: &Expression, referent: Referent<'p>) -> Result<Referent<'p>> {
        Ok(referent)
    }

    /// Compares two reals. Returns `None` if either is NaN.
    fn real_order(_: &mut Machine<'p, Self>, left: Number, right: Number) -> Option<Ordering> {
        left.float.partial_cmp(&right.float)
    }

    /// Returns whether ABS and SIGN take a real to be negative.
    fn is_negative(_: &mut Machine<'p, Self>, number: Number) -> bool {
        number.float.is_sign_negative()
    }

    /// Returns whether an argument outside the domain of a function, such as SQRT, is mirrored into that domain.
    fn mirrors(_: &mut Machine<'p, Self>, _: Number) -> bool {
        false
    }
}
