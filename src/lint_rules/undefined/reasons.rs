//! The reasons that decide the severity of a finding of a U rule.

camfort_diagnostics::reasons! {
    /// A sign of how certain and how harmful an undefined value is.
    pub(super) enum UndefinedReason {
        // U001
        MaskedValue => Warning: "A mask may make the value irrelevant",
        ReadByCallee => Warning: "The called procedure reads the value, but its results may not depend on it",
        ModuleVariable => Warning: "Most compilers set module variables to zero, and the code may rely on that",
        CallersValue => Warning: "Most compilers leave the caller's value in an INTENT(OUT) argument, and no call in \
            this file passes an undefined variable",
        SetUnderMacro => Warning: "The variable has a value if every build defines the macro",
        ImplicitName => Warning: "The name is implicitly typed and never assigned, so it may be misspelt, or its USE \
            or COMMON statement may be missing",
        FilledAsBlock => Note: "A procedure receives the first component, and may fill the whole structure",
        OnlyPassed => Note: "The called procedure is not known to read the value",
        MayBeForeign => Note: "The name is neither declared nor assigned, so it may be a macro, or belong to a \
            missing header or to a host procedure in another file",
        SelfCopy => Note: "The variable is only copied to itself, which changes no value",
        CopyOverwritten => Note: "The value is only copied, and a called procedure may overwrite the copy",
        PreviousIteration => Note: "The value is only saved as that of the previous iteration, which the first \
            iteration may ignore",
        AppendedString => Note: "The statement appends to a substring, which is probably empty at first",

        // U002
        MaskedElements => Note: "A mask or a test of the data may exclude the undefined elements",
        WholeDimension => Note: "The statement reads a whole dimension, which may include a halo that nothing uses",
        OnlyCopied => Note: "The undefined elements are only copied to a local variable, whose users may skip them",
        FilledAsVector => Note: "The definition may run beyond its first column, and fill the array as one long vector",

        // U003
        TestMayHold => Note: "The test may hold whenever the read is executed",
        EarlierCall => Note: "Most compilers leave the caller's value in an INTENT(OUT) argument",
        OnlyPassedOn => Note: "The value is only copied or passed to a procedure, and may never be used",

        // U004
        NeverAllocated => Error: "No statement allocates this variable",
        Placeholder => Note: "The variable is only passed to procedures, which may not use this argument",

        // Several rules
        DeadDefinition => Note: "Code that never runs sets this variable, so this statement may never run either",
        DependsOnConstant => Note: "This depends on the value of a named constant, which may differ in other builds",
    }
}
