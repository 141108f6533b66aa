//! The reasons for which a twin finding is only a note.

camfort_diagnostics::reasons! {
    /// A reason to doubt that a token which breaks the pattern of its twin is a mistake.
    pub(super) enum TwinReason {
        /// The score is below that of a warning.
        WeakEvidence => Note: "The evidence is weak: similar statements often differ in this way on purpose",
        /// The score would suffice for an array, or for a scalar in a series of three or more twins.
        SharedScalar => Note: "Two similar statements or terms often share a scalar on purpose",
        Transfer => Note: "One statement adds the term that the other subtracts, as in a transfer between two pools",
        OneSided => Note: "The statement treats the end of the other statement's loop, where formulas are one-sided",
        RecurringName => Note: "Another procedure has this formula with the same name, so the name may be intended",
        PermutedRanges => Note:
            "An adjacent statement has the expected range, so the ranges may be exchanged on purpose",
    }
}
