//! The reasons for which the way that a file was read lowers a finding.

camfort_diagnostics::reasons! {
    /// A sign that a problem with reading a file is no mistake, or that a finding needs a build that nobody makes.
    pub(super) enum ReadingReason {
        // F001 and F006
        Deliberate => Note: "This text is probably meant to stop the compiler until the user configures the code",
        MissingInclude => Note: "The rest of this code may be in an include file that was not found",
        Included => Note: "Another file includes this one, so it need not be valid by itself",
        OpenModule => Note: "The file may be a template that a generator completes",
        NotFortran => Note: "So many statements do not parse that the file may not be Fortran",
        Consequence => Note: "This probably follows from another syntax error nearby",
        ValidElsewhere => Note: "The line is valid with other macro settings, so these settings may never be used",

        // An ambiguous include
        ManyVersions => Note: "The project keeps several versions of many include files",

        // Any rule
        InTemplate => Warning: "The conditions of fypp are not evaluated, so this code may never be built",
        OmittedFiles { listed: String } => Warning:
            "This does not occur if the files that the compilation database omits have the options of '{listed}'",
        OtherConfiguration { macros: String } => Warning: "This occurs when {macros}",
    }
}
