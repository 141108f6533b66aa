//! The compiler options that set the [`Dialect`].
//!
//! A wrapper such as `mpif90` hides which compiler runs, so all options are recognised in every command. Only `-mp` and
//! `-DD` have two meanings. They get Intel's only if the command names an Intel compiler.

use camfort_source::{Dialect, USUAL_DOUBLE_KIND, USUAL_KIND};

use super::compiler::Compiler;
use super::spelling::Spelling;
use super::unmodelled::{OptionEffect, UnmodelledOption, switched_effect};

/// The kind to which some compilers promote DOUBLE PRECISION together with the default real.
const QUADRUPLE_KIND: u8 = 16;

/// The dialect of a command, as far as its options have been read. A later option overrides an earlier one.
#[derive(Default)]
pub(super) struct DialectOptions {
    is_intel: bool,
    stated: Dialect,
    /// Whether DOUBLE PRECISION is promoted if the default real is, unless an option states its kind.
    promotes_double: bool,
    unmodelled: Vec<UnmodelledOption>,
    /// Whether the command has options that could not be read.
    pub is_incomplete: bool,
}

impl DialectOptions {
    pub(super) fn new(compiler: Option<Compiler>) -> Self {
        DialectOptions { is_intel: compiler.is_some_and(Compiler::is_intel), ..DialectOptions::default() }
    }

    /// Returns whether an argument is Intel's option for D lines, which defines the macro D for other compilers.
    pub(super) fn is_intel_d_lines(&self, argument: &str) -> bool {
        self.is_intel && argument == "-DD"
    }

    /// Reads one argument. `next` is the argument after it.
    pub(super) fn add(&mut self, argument: &str, next: &str) {
        // A database has many of these, and none sets the dialect.
        if !argument.starts_with('-') || argument.starts_with("-I") {
            return;
        }
        match argument {
            // Intel's `-mp` maintains the precision of reals.
            "-mp" if self.is_intel => return,
            _ if self.is_intel_d_lines(argument) => self.stated.d_lines = Some(true),
            _ => {}
        }
        for option in Spelling::parse(argument, next) {
            self.add_kinds(&option);
            let stated = &mut self.stated;
            stated.preprocessed = preprocessing(&option).or(stated.preprocessed);
            stated.openmp = openmp(&option).or(stated.openmp);
            stated.openacc = openacc(&option).or(stated.openacc);
            stated.saved_locals = saved_locals(&option).or(stated.saved_locals);
            stated.d_lines = d_lines(&option).or(stated.d_lines);

            let Some((effect, is_on)) = switched_effect(&option) else { continue };
            self.unmodelled.retain(|other| other.effect != effect);
            if is_on {
                let text =
                    if Spelling::has_operand(argument) { format!("{argument} {next}") } else { argument.to_owned() };
                self.unmodelled.push(UnmodelledOption { text, effect });
            }
        }
    }

    fn add_kinds(&mut self, option: &Spelling) {
        let Dialect { default_real: real, default_double: double, default_integer: integer, .. } = &mut self.stated;
        let name = option.name.as_str();
        let from_bits = option.value.parse::<u8>().ok().map(|bits| bits / 8);
        match (name, option.value.as_str()) {
            // gfortran and flang.
            ("-fdefault-real-8" | "-fdefault-real-10" | "-fdefault-real-16", _) => {
                (*real, self.promotes_double) = (name["-fdefault-real-".len()..].parse().ok(), true);
            }
            ("-fdefault-double-8", _) => *double = Some(8),
            ("-fdefault-integer-8" | "-finteger-4-integer-8", _) => *integer = Some(8),
            ("-fno-default-real-8", _) => *real = None,
            ("-fno-default-double-8", _) => *double = None,
            ("-fno-default-integer-8", _) => *integer = None,
            // Intel and NVIDIA.
            ("-r4" | "-r8" | "-r16", _) => *real = name[2..].parse().ok(),
            ("-i2" | "-i4" | "-i8", _) => *integer = name[2..].parse().ok(),
            ("-autodouble" | "-auto-double" | "-Mr8", _) => *real = Some(8),
            ("-Mnor8", _) => *real = None,
            ("-real-size", _) => *real = from_bits,
            ("-double-size", _) => *double = from_bits,
            ("-integer-size", _) => *integer = from_bits,
            // Cray.
            ("-s", "real32") => *real = None,
            ("-s", "real64") => *real = Some(8),
            ("-s", "integer32") => *integer = None,
            ("-s", "integer64") => *integer = Some(8),
            ("-s", "default32") => (*real, *integer) = (None, None),
            ("-s", "default64") => (*real, *integer) = (Some(8), Some(8)),
            _ => self.promotes_double = option.cray_feature('p').unwrap_or(self.promotes_double),
        }
    }

    /// Returns the dialect, and the options that it cannot express. A command without an option for the kinds of reals
    /// states the usual ones.
    pub(super) fn finish(self) -> (Dialect, Vec<UnmodelledOption>) {
        let is_promoted = self.promotes_double && self.stated.real_kind() > USUAL_KIND;
        let has_unknown_kinds =
            self.is_incomplete || self.unmodelled.iter().any(|option| option.effect == OptionEffect::RealKinds);
        let defaults = Dialect {
            default_real: (!has_unknown_kinds).then_some(USUAL_KIND),
            default_double: Some(if is_promoted { QUADRUPLE_KIND } else { USUAL_DOUBLE_KIND }),
            ..Dialect::default()
        };
        (self.stated.or(defaults), self.unmodelled)
    }
}

fn preprocessing(option: &Spelling) -> Option<bool> {
    match option.name.as_str() {
        "-cpp" | "-fpp" | "-Mpreprocess" | "-xf77-cpp-input" | "-xf95-cpp-input" => Some(true),
        "-nocpp" | "-nofpp" | "-xf77" | "-xf95" => Some(false),
        _ => option.cray_feature('T').or(option.cray_feature('Z').filter(|&is_enabled| is_enabled)),
    }
}

fn openmp(option: &Spelling) -> Option<bool> {
    match (option.name.as_str(), option.value.as_str()) {
        ("-fopenmp" | "-fiopenmp" | "-qopenmp" | "-openmp" | "-mp", _) | ("-h", "omp") => Some(true),
        ("-fno-openmp" | "-fno-iopenmp" | "-qno-openmp" | "-nomp", _) | ("-h", "noomp") => Some(false),
        _ => None,
    }
}

fn openacc(option: &Spelling) -> Option<bool> {
    match (option.name.as_str(), option.value.as_str()) {
        ("-fopenacc" | "-acc", _) | ("-h", "acc") => Some(true),
        ("-fno-openacc" | "-noacc", _) | ("-h", "noacc") => Some(false),
        _ => None,
    }
}

/// OpenMP and options such as `-frecursive` change only the default, which a stated option overrides.
fn saved_locals(option: &Spelling) -> Option<bool> {
    match (option.name.as_str(), option.value.as_str()) {
        ("-fno-automatic" | "-save" | "-noauto" | "-noautomatic" | "-Msave" | "-Mnorecursive" | "-qsave", _)
        | ("-fmax-stack-var-size", "0") => Some(true),
        ("-fautomatic" | "-nosave" | "-auto" | "-automatic" | "-auto-scalar" | "-Mnosave" | "-qnosave", _) => {
            Some(false)
        }
        _ => option.cray_feature('v'),
    }
}

fn d_lines(option: &Spelling) -> Option<bool> {
    match option.name.as_str() {
        "-fd-lines-as-code" | "-d-lines" | "-Mdlines" | "-qdlines" => Some(true),
        "-fd-lines-as-comments" | "-nod-lines" | "-Mnodlines" => Some(false),
        _ => option.cray_feature('d'),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(command: &str) -> (Dialect, Vec<UnmodelledOption>) {
        let arguments = Vec::from_iter(command.split(' ').map(str::to_owned));
        let mut options = DialectOptions::new(Compiler::named_in(&arguments));
        for (index, argument) in arguments.iter().enumerate() {
            options.add(argument, arguments.get(index + 1).map_or("", String::as_str));
        }
        options.finish()
    }

    /// Returns the fields of a command's dialect that differ from those of a command without options, followed by the
    /// effects of its unmodelled options.
    fn effects(command: &str) -> String {
        let (dialect, unmodelled) = read(command);
        let plain = Vec::from_iter(read("fc").0.settings());
        let settings = dialect.settings().filter(|setting| !plain.contains(setting));
        let effects = unmodelled.iter().map(|option| format!("{:?}", option.effect));
        Vec::from_iter(settings.map(|(key, value)| format!("{key}={value}")).chain(effects)).join(" ")
    }

    #[test]
    fn the_options_of_each_compiler_set_the_dialect() {
        for (command, expected) in [
            ("gfortran -O2 -fopenmp-simd -dumpbase a -extend-source", ""),
            ("gfortran -fdefault-real-8", "default-real=8 default-double=16"),
            ("flang -fdefault-double-8 -fdefault-real-8 -fdefault-integer-8", "default-real=8 default-integer=8"),
            ("gfortran -fdefault-real-8 -fno-default-real-8", ""),
            ("gfortran -x f95-cpp-input -fopenmp -fopenacc", "preprocessed=true openmp=true openacc=true"),
            ("gfortran -cpp -nocpp", "preprocessed=false"),
            ("ifx -real-size 64 -integer_size 64 -fpp", "default-real=8 default-integer=8 preprocessed=true"),
            ("ifx -r8 -double-size 128 -qopenmp -qno-openmp", "default-real=8 default-double=16 openmp=false"),
            ("nvfortran -Mr8 -mp=gpu -acc=multicore", "default-real=8 openmp=true openacc=true"),
            ("ftn -s default64 -emZ -h omp", "default-real=8 default-integer=8 preprocessed=true openmp=true"),
            ("ftn -sreal64 -e p -hnoacc", "default-real=8 default-double=16 openacc=false"),
            ("ftn -hnoomp,acc -evd", "openmp=false openacc=true saved-locals=true d-lines=true"),
            ("ifort -mp -extend -e03 -save-temps", ""),
            ("mpif90 -mp -DD", "openmp=true"),
            ("gfortran -fno-automatic -frecursive -fd-lines-as-code", "saved-locals=true d-lines=true"),
            ("gfortran -fno-automatic -fautomatic -fd-lines-as-comments", "saved-locals=false d-lines=false"),
            ("ifx -save -DD", "saved-locals=true d-lines=true"),
            ("ifort -noauto -d_lines", "saved-locals=true d-lines=true"),
            ("nvfortran -Msave -Mdlines", "saved-locals=true d-lines=true"),
        ] {
            assert_eq!(effects(command), expected, "{command}");
        }
    }

    #[test]
    fn an_option_that_the_dialect_cannot_express_is_recorded() {
        for (command, expected) in [
            ("gfortran -finit-real=snan -fbackslash -fno-backslash", ""),
            ("gfortran -finteger-4-integer-8 -finit-integer=0", "default-integer=8 IntegerKinds InitialIntegers"),
            ("ifx -assume byterecl,norealloc_lhs -init=arrays,zero -f66", "NoReallocation InitialValues OneTrip"),
            ("nvfortran -Mallocatable=95 -Mnobackslash", "NoReallocation Escapes"),
            ("ftn -e0 -d w", "InitialValues NoReallocation"),
        ] {
            assert_eq!(effects(command), expected, "{command}");
        }
    }

    #[test]
    fn an_option_that_promotes_stated_kinds_leaves_the_default_real_unknown() {
        assert_eq!(read("gfortran -freal-4-real-8").0.default_real, None);
    }
}
