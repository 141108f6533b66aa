//! The reasons for which a finding of a P rule is less severe than its rule.

use camfort_diagnostics::{Reason, Severity};

camfort_diagnostics::reasons! {
    /// A sign that a race or a wrong clause may not change a result.
    pub(super) enum ParallelReason {
        // Several rules
        EqualityTest => Note: "A test for equality guards the access, and may hold in only one iteration",
        DataCondition => Note: "A condition on the data guards the access, and may prevent the conflict",
        ProtectedWrite => Note: "The write is protected, so the threads may be meant to exchange values in this way",
        MaskedRead => Warning: "A mask or another operand may make the read irrelevant",

        // P001
        MessageText => Note: "The variable seems to hold a message, so the race can only garble text",
        StatusCode => Note: "The variable seems to be a status code, which is only tested or passed on",
        SameValue => Note: "All threads store the same value, so the order of their writes does not matter",
        SameElementValue => Note: "All threads that write an element store the same value in it",
        ClearedWorkArray => Warning: "All threads store the same values here, but a called procedure may then \
            fill the array",
        ConditionalInCallee => Note: "The called procedure writes the variable only under a condition, such as in its \
            first call",
        NeverRead => Note: "No statement seems to read the value that is written",
        FlagOrSearch => Note: "The variable is set under a condition and not read in the region, like a flag or the \
            result of a search",
        IndirectWrite => Warning: "A called procedure or an I/O statement writes the variable, so its use is not \
            fully known",
        NotReadInRegion => Warning: "The region does not read the variable, so only its final value is uncertain",
        CompilerMayPrivatise => Warning: "Some compilers detect a reduction or a work array in this kind of loop",
        DeviceConvention => Note: "Many offloaded loops in this file rely on the compiler to make scalars private",

        // P002
        MaskedWrite => Note: "A mask may keep the write away from the elements that other iterations access",
        TwoWrites => Warning: "Both accesses are writes, so the result is wrong only if they store different values",
        AccessInCallee => Warning: "A called procedure performs one of the accesses, and may not access this element",

        // P003
        ReadAtStart => Warning: "The first statement of the construct reads the variable, and a compiler may \
            evaluate a loop bound before it makes the copies",
        TargetMayBeCopied => Warning: "The region reads the stored values, and an OpenACC compiler may give the \
            pointer a private copy of its target",
        SetUnderCondition => Warning: "The variable is undefined only if the region skips its assignment",

        // P006
        CarriedValue => Warning: "The result is right only if the value may come from any earlier iteration",
        MayBePresent => Warning: "A caller may already have put the whole array on the device",

        // P007
        InactiveBranch => Note: "An inactive preprocessor branch is next to the directive, so no build may see this \
            form of it",
        Misspelling => Warning: "The word resembles one of the standard, but may be an extension of a compiler",
        Extension => Note: "The word may be an extension of a compiler, or a macro that the build defines",
    }
}

/// Returns the highest severity that a finding can have with the given reason, or without any.
pub(super) fn severity_limit(reason: Option<&ParallelReason>) -> Severity {
    reason.map_or(Severity::Error, Reason::severity)
}

/// Returns the first reason whose condition holds.
pub(super) fn first_reason<const N: usize>(reasons: [(bool, ParallelReason); N]) -> Option<ParallelReason> {
    reasons.into_iter().find_map(|(is_applicable, reason)| is_applicable.then_some(reason))
}
