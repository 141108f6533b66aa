//! The compiler options that change the meaning of a source in a way that a dialect cannot express.

use super::spelling::Spelling;

/// The part of the language that an unmodelled option changes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OptionEffect {
    /// Reals or real constants have other kinds than the source states.
    RealKinds,
    /// The same for integers and logicals.
    IntegerKinds,
    /// Local variables start with a value on which the code may rely.
    InitialValues,
    /// The same for local integers only.
    InitialIntegers,
    /// An assignment does not allocate its variable.
    NoReallocation,
    /// A backslash in a character constant begins an escape sequence.
    Escapes,
    /// A DO loop has at least one iteration.
    OneTrip,
}

/// An option of a build that the analyses do not obey.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct UnmodelledOption {
    /// The option as the command has it.
    pub text: String,
    pub effect: OptionEffect,
}

/// Returns the effect that an option turns on or off.
pub(super) fn switched_effect(option: &Spelling) -> Option<(OptionEffect, bool)> {
    use OptionEffect::*;
    let name = option.name.as_str();
    Some(match (name, option.value.as_str()) {
        ("-fpconstant" | "-Mr8intrinsics" | "-qautodbl" | "-qdpc" | "-qrealsize" | "-double", _) => (RealKinds, true),
        _ if ["-freal-", "-Cc", "-Ad"].iter().any(|start| name.starts_with(start)) => (RealKinds, true),
        ("-finteger-4-integer-8" | "-fshort-enums" | "-intconstant" | "-Mnoi4" | "-qintsize", _) => {
            (IntegerKinds, true)
        }

        // NaN and infinity only expose the reads of undefined variables.
        ("-finit-real" | "-init", "zero") => (InitialValues, true),
        ("-finit-local-zero" | "-finit-logical" | "-finit-character" | "-zero", _) => (InitialValues, true),
        _ if option.cray_feature('0').or(option.cray_feature('z')) == Some(true) => (InitialValues, true),
        ("-finit-integer", _) => (InitialIntegers, true),

        ("-fno-realloc-lhs" | "-nostandard-realloc-lhs", _)
        | ("-assume", "norealloc-lhs")
        | ("-Mallocatable", "95")
        | ("-std", "f95") => (NoReallocation, true),
        ("-frealloc-lhs" | "-standard-realloc-lhs", _) | ("-assume", "realloc-lhs") | ("-Mallocatable", "03") => {
            (NoReallocation, false)
        }
        _ if let Some(reallocates) = option.cray_feature('w') => (NoReallocation, !reallocates),

        // NVIDIA's option says the opposite of gfortran's: that a backslash is an ordinary character.
        ("-fbackslash" | "-Mnobackslash" | "-qescape", _) | ("-assume", "bscc") => (Escapes, true),
        ("-fno-backslash" | "-Mbackslash" | "-qnoescape", _) | ("-assume", "nobscc") => (Escapes, false),

        ("-f66" | "-onetrip" | "-fonetrip" | "-Monetrip" | "-qonetrip", _) => (OneTrip, true),
        _ => (OneTrip, option.cray_feature('j')?),
    })
}
