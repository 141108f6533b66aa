//! Brings the many spellings of a compiler option into one form.

/// The beginnings of the options of other compilers that look like Cray's `-e` or `-d` with a list of features.
const NOT_FEATURES: [&str; 12] =
    ["-debug", "-double", "-dry", "-dump", "-dyn", "-e03", "-e08", "-e18", "-e90", "-e95", "-exp", "-ext"];

/// The options whose operand becomes part of the name: `-e Z` is `-eZ`.
const JOINED_OPTIONS: [&str; 3] = ["-d", "-e", "-x"];

/// An option with at most one value. It has hyphens in place of underscores.
pub(super) struct Spelling {
    pub name: String,
    /// The value, which is empty if there is none.
    pub value: String,
}

impl Spelling {
    /// Returns the options in an argument: one for each value in a list such as `-assume bscc,byterecl`. `next` is the
    /// argument after it.
    pub(super) fn parse(argument: &str, next: &str) -> Vec<Spelling> {
        // Cray accepts both `-h omp` and `-homp`, and Intel both `-real-size 64` and `-real_size=64`.
        let (name, values) = match argument {
            _ if JOINED_OPTIONS.contains(&argument) => (format!("{argument}{next}"), ""),
            _ if Spelling::has_operand(argument) => (argument.to_owned(), next),
            _ if argument.starts_with("-h") => ("-h".to_owned(), &argument[2..]),
            _ if ["-sdefault", "-sinteger", "-sreal"].iter().any(|start| argument.starts_with(start)) => {
                ("-s".to_owned(), &argument[2..])
            }
            _ => argument.split_once('=').map_or((argument.to_owned(), ""), |(name, values)| (name.to_owned(), values)),
        };
        let spelling = |value: &str| Spelling { name: name.replace('_', "-"), value: value.replace('_', "-") };
        values.split(',').map(spelling).collect()
    }

    /// Returns whether the argument after an option belongs to it.
    pub(super) fn has_operand(argument: &str) -> bool {
        JOINED_OPTIONS.contains(&argument)
            || matches!(argument, "-assume" | "-h" | "-init" | "-s")
            || argument.ends_with("size")
    }

    /// Returns whether an option of Cray such as `-emZ` or `-dp` enables or disables the feature with a letter.
    pub(super) fn cray_feature(&self, letter: char) -> Option<bool> {
        let (sign, letters) = self.name.split_at_checked(2)?;
        let has_letter = matches!(sign, "-d" | "-e")
            && letters.contains(letter)
            && letters.bytes().all(|byte| byte.is_ascii_alphanumeric())
            && !NOT_FEATURES.iter().any(|start| self.name.starts_with(start));
        has_letter.then_some(sign == "-e")
    }
}
