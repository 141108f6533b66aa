//! The reasons for which a finding on a call is less severe than its rule.

camfort_diagnostics::reasons! {
    /// A sign that a faulty call may work.
    pub(super) enum CallReason {
        // C001 and C002
        SurplusArguments => Note: "Most compilers let a procedure ignore surplus arguments at the end",
        UnusedArgument => Note: "The procedure does not use the argument",
        DiscardedResult => Note: "Most compilers just discard the result",
        UntypedStorage => Note: "The argument may only provide storage, as a work array or a handle does",
        Placeholder => Note: "The argument may be a placeholder, because the procedure does not always use it",
        SameBits => Note: "The value probably has the same representation in both types",
        PromotedKind => Note: "A compiler option such as -r8 or -i8 may make the kinds equal",
        OtherDefinition => Note: "The build may link another procedure of this name",

        // C002 and C004
        IgnoredResult => Note: "The caller makes no other use of the variable",

        // C004 and C005
        UndecidedCondition => Note: "This depends on a condition in the procedure, which the caller may rule out",
        PassedTogether => Note: "This works as long as every call passes both arguments or neither",
    }
}
