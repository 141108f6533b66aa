//! The reasons for which a finding of an R rule is only a note.

camfort_diagnostics::reasons! {
    /// A sign that a call is meant to stop the program.
    pub(super) enum FailureReason {
        ErrorHandler => Note: "The procedure takes a message, so it may be an error handler",
    }
}
