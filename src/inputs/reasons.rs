//! The reasons for which a finding of an I rule is less severe than its rule.

camfort_diagnostics::reasons! {
    /// A sign that a fault in a data file may not stop the program.
    #[derive(Copy)]
    pub(crate) enum InputReason {
        // The failure is not certain.
        UncertainPath => Warning: "Whether the program reaches this point depends on an unknown value",
        MayBeReplaced => Warning: "The program may read this group again from another file, and replace the value",
        EmptyAllocation => Warning: "A negative extent gives an empty array, so the ALLOCATE statement itself succeeds",
        InsideString => Warning: "This text may be part of the earlier string that has no closing quote",
        OtherReading => Warning: "The READ succeeds with another declaration of the group, or another decimal symbol",
        SwitchedOff => Warning: "The other values in this file keep the program from reading this group",
        UnsetSwitch => Warning: "Whether this group is read depends on a variable that this file does not set",

        // A run has reached a STOP or a failure.
        PlainStop => Warning: "The program ends with the status 0, so this may be what you intend",
        QuietStop => Note: "The program ends with the status 0, and prints no complaint",
        IndependentFailure => Note: "No value in the data decides this, so the cause may be the build or the command line",
        PreprocessorBranch => Note: "The statement is in a preprocessor branch, which your build may not have",

        OtherKind => Warning: "This depends on the kind of the reals or on a macro; state `default-real` or the macros in camfort.toml",

        // The READ succeeds, but the values are not those in the file.
        SilentOverflow => Warning: "The READ succeeds, but the variable does not get the value that is written here",
        SkippedValue => Warning: "The gfortran runtime skips this value without an error, so the variable is not set",
        RunawayString => Warning: "The string extends to the next quote, so the entries before that quote are not read",
        GroupCutShort => Warning: "The READ succeeds, but the rest of the group is not read",

        // The program tests the status of the READ.
        HandlerEnds => Note: "The program handles this error and ends",
        HandlerMayContinue => Note: "The program handles this error, and may or may not continue",
        HandlerContinues => Note: "The program handles this error and continues",
    }
}
