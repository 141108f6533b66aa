//! The reasons for which a finding of an A rule is less severe than its rule. `mitigation` recognises most of them.

camfort_diagnostics::reasons! {
    /// A sign that code which violates its declarations probably does no harm.
    pub enum Mitigation {
        /// A subscript deliberately runs over several columns of a contiguous array.
        Walk => Note: "The subscript treats several columns of the array as one long vector, which looks deliberate",
        /// A dummy array or string is declared larger than its actual argument, but no access to the surplus was found.
        UnusedSurplus => Note: "The called procedure is not known to access the missing elements or characters",
        /// A dummy array is accessed beyond its declared size, but within its actual arguments.
        LargerActual => Note: "Every call in this file passes enough elements, so only the declaration is too small",
        /// A named constant sets the size of `array`, and a test of `variable` selects code for a larger size.
        ConfiguredSize { variable: String, array: String } => Note: "The statement is reached only if '{variable}' \
            exceeds the configured size of '{array}', so it is probably dead in this build",
        /// A named constant or another procedure sets the size of the array. Either that size is 1 and the subscript is
        /// variable, or the sizes that the statement requires contradict each other.
        Placeholder { array: String } => Note: "The configured size of '{array}' may be a placeholder in a build that \
            does not run this code",
        /// The statement is reached only if named constants of unknown value make the array empty.
        EmptyArray { array: String } => Note: "The statement is reached only if the configured size of '{array}' is \
            not positive",
        /// The actual argument has no elements whenever the call is reached.
        EmptyArgument => Note: "The empty argument may be a placeholder for data that is not used",
        /// A named constant sets the size of an array or argument to 0 in this build of the program.
        ZeroCapacity { name: String } => Note: "'{name}' has a capacity of 0 in this build, so the statement may \
            never run",
        /// The subscript is a module variable that is always 0, and the statement is conditional.
        UnusedIndex { name: String } => Note: "'{name}' may be 0 because it belongs to an option that is never \
            selected",
        /// The failure rests on the sizes that all calls pass, in a branch that another argument selects.
        OptionOfCallers { name: String } => Note: "The statement depends on '{name}', so no call may reach it",
        /// Whether the statement is reached depends on a named constant whose value is not known.
        Switch { name: String } => Note: "The named constant '{name}' may switch this statement off",
        /// The statement fails only if a value that the analysis does not track satisfies a branch condition.
        UntrackedTest { name: String } => Note: "The statement fails only because of a test of '{name}', which may \
            never be true",
        /// The statement fails whenever it is reached, but an unmodelled test, loop or call may prevent that.
        UnknownPath { test: String } => Warning: "The statement may never be reached, because its path has the \
            unknown condition '{test}'",
        /// The statement fails only because a named constant from another file is 0 or 1.
        DegenerateConstant => Note: "This depends on a named constant that is 0 or 1, so the statement may be meant \
            for other builds",
        /// The statement fails only for the value that a constant of another file has if no macro is defined.
        ConditionalConstant => Note: "This depends on a named constant that a macro selects, so the file may be meant \
            for other builds",
        /// An earlier finding in the unit already reports an out-of-bounds access to the array.
        Consequence { array: String } => Note: "This probably follows from the earlier overrun of '{array}'",
        /// The statement is valid only if an extent is 1.
        DeliberateOne => Note: "The extent may be 1 by design",
        /// The statement is valid only if two extents are equal, which the callers or the program's set-up may ensure.
        DeliberatelyEqual => Note: "The extents may be equal by design",
        /// A call satisfies the precondition of its callee only if two extents are equal or an extent is 1.
        ValidForSomeExtents => Warning: "The call is correct as long as the extents have these values",
        /// A vector is passed to a dummy argument with other bounds.
        VectorRoutine => Note: "A general procedure for vectors often chooses its own lower bound",
        /// A substring is out of bounds only if an operand of .AND. or .OR. is evaluated needlessly.
        StringScan => Note: "A scan of a string usually stops at a character that is known to be there",
    }
}
