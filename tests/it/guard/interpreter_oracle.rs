//! The oracle for the interpreter: `debug run` must print the same bits as the program that `gfortran -O0` compiles.

use std::fmt::Write;
use std::path::PathBuf;

use crate::common::random::Random;
use crate::common::{Folder, compiled_output, fortran_files, root, sample_size};

/// A generator of programs with scalars `i`, `j`, `s`, `t`, `x`, `y` and arrays `m`, `a`, `b`.
struct Generator(Random);

impl Generator {
    fn pick(&mut self, choices: &[&str]) -> String {
        (*self.0.pick(choices)).to_owned()
    }

    /// Fills the holes of a template: `I` for an integer, `R` for a real, `V` for a vector of three reals, `L` for a
    /// logical and `K` for a subscript.
    fn expand(&mut self, template: &str, depth: u32) -> String {
        let expand = |hole: char| {
            let is_leaf = depth >= 3 || self.0.chance(20);
            let choice = match hole {
                'K' => "(modulo(I, 6) + 1)".to_owned(),
                'I' if is_leaf => self.pick(&["i", "j", "2", "7", "m(3)", "size(a)", "lbound(b, 1)"]),
                'I' => self.pick(&[
                    "(I + I)",
                    "(I - I)",
                    "mod(I*I, 11)",
                    "(I/3)",
                    "max(I, I)",
                    "m(K)",
                    "sign(I, I)",
                    "nint(9*f(R))",
                    "count(V > R)",
                    "maxloc(V, 1)",
                ]),
                'R' if is_leaf => self.pick(&["s", "t", "x", "y", "0.1", "0.3d0", "1.5", "a(2)", "b(0,1)"]),
                'R' => self.pick(&[
                    "(R + R - R)",
                    "(R*R + I)",
                    "(R/(1 + abs(R)))",
                    "(-R)**2",
                    "f(R)**3",
                    "sqrt(abs(R))",
                    "a(K)",
                    "real(R)",
                    "dble(I)",
                    "min(dble(R), dble(R))",
                    "sign(x, dble(R))",
                    "sum(V)",
                    "dot_product(V, V)",
                    "maxval(V)",
                    "merge(x, dble(R), L)",
                    "aint(R)",
                    "mod(dble(R), 0.7d0)",
                    "aimag(cmplx(R, R)*cmplx(R, R)/(0.3, 1.7))",
                ]),
                'V' if is_leaf => self.pick(&["a(1:3)", "a(6:1:-2)", "b(:,2)", "b(1,:)", "a([5, 1, 3])"]),
                'V' => {
                    self.pick(&["(V + R*V)", "cshift(V, I)", "eoshift(V, 1)", "f(V)", "sum(b, 2)", "[(k*R, k = 1, 3)]"])
                }
                'L' if is_leaf => self.pick(&["(i > j)", "(s < x)"]),
                'L' => self.pick(&["(R >= R)", "(I /= I)", "(L .and. L)", "(.not. L .or. L)", "any(V < R)"]),
                _ => return hole.to_string(),
            };
            self.expand(&choice, depth + 1)
        };
        template.chars().map(expand).collect()
    }

    fn statement(&mut self) -> String {
        let template = self.pick(&[
            "s = f(R)",
            "x = f(R)",
            "t = f(R); y = f(R)",
            "i = mod(I, 20)",
            "m(K) = mod(I, 9)",
            "a(K) = f(R)",
            "a(2:4) = f(V)",
            "b(0,:) = f(V)",
            "b = transpose(b)",
            "if (L) j = mod(I, 5)",
            "where (V > R) a(4:6) = 0.5*a(1:3)",
            "forall (n = 2:6) a(n) = 0.5*(a(n-1) + a(n))",
            "do n = 6, 2, -2\nif (L) cycle\na(n) = f(a(n-1) + R)\nend do",
            "do n = 1, 4\nif (L) exit\nend do\nj = n",
            "select case (I)\ncase (:0)\ny = f(R)\ncase (2, 7)\ns = f(R)\ncase default\ni = 1\nend select",
            "call relax(a(3), 4, dble(R))",
            "call relax(a(1:6:2), 3, dble(R))",
            "associate (p => a(2:6:2))\np(2) = f(R)\nend associate",
        ]);
        self.expand(&template, 0)
    }

    fn program(&mut self) -> String {
        let mut body = String::new();
        for _ in 0..25 {
            let _ = writeln!(body, "{}\nprint '(8i12, 2z9, 17z17)', i, j, m, s, t, x, y, a, b", self.statement());
        }
        format!(
            "program p\ninteger :: i = 3, j = -2, m(6) = [4, -1, 0, 8, 2, 5], k, n\nreal :: s = 0.7, t = -1.3, b(-1:1,3)\n\
             real(8) :: x = 0.2d0, y = 2.9d0, a(6) = [0.3d0, -1.1d0, 2.5d0, 0.9d0, -0.4d0, 1.7d0]\n\
             interface f\nprocedure single, double\nend interface\nb = reshape([(0.37*k - 1.5, k = 1, 9)], [3, 3])\n{body}contains\n\
             elemental real function single(v)\nreal, intent(in) :: v\nsingle = 3*v/(1 + abs(v)) + 0.01\nend function\n\
             elemental real(8) function double(v)\nreal(8), intent(in) :: v\ndouble = 3*v/(1 + abs(v)) + 0.01\nend function\n\
             subroutine relax(u, n, c)\ninteger :: n\nreal(8) :: u(0:n-1), c\nu(1:) = f(u(:n-2) + c)\nend subroutine\nend program\n"
        )
    }
}

#[test]
fn random_programs_print_the_same_bits() {
    for seed in 0..sample_size(5, 150) {
        let source = Generator(Random(seed)).program();
        let folder = Folder::with(&[("a.f90", &source)]);
        let result = folder.run(&["debug", "run", "a.f90"]);
        assert_eq!(result.status, 0, "{}\n{source}", result.notes);
        let expected = compiled_output(&folder, &["a.f90"]);
        let first_difference = result.output.lines().zip(expected.lines()).position(|(own, other)| own != other);
        assert!(result.output == expected, "seed {seed}, after statement {first_difference:?}:\n{source}");
    }
}

#[test]
fn features_of_numerical_codes_print_the_same() {
    let source = std::fs::read_to_string(root().join("tests/fixtures/guard/features.f90")).unwrap();
    let folder = Folder::with(&[("a.f90", &source)]);
    let result = folder.run(&["debug", "run", "a.f90"]);
    assert_eq!((result.status, result.output), (0, compiled_output(&folder, &["a.f90"])), "{}", result.notes);
}

#[test]
fn rules_of_the_language_give_the_same_results() {
    for path in fortran_files(&root().join("tests/fixtures/guard/language")) {
        let folder = Folder::with(&[("a.f90", &std::fs::read_to_string(&path).unwrap())]);
        let result = folder.run(&["debug", "run", "a.f90"]);
        let expected = (0, compiled_output(&folder, &["a.f90"]));
        assert_eq!((result.status, result.output), expected, "{}: {}", path.display(), result.notes);
    }
}

#[test]
fn a_run_ends_rather_than_give_a_wrong_result() {
    let module = "module pool\n\
        type lease\ncontains\nfinal :: give_back\nend type\n\
        type workspace\ntype(lease) :: held(2)\nend type\n\
        type cell\nreal :: x = 0\nend type\n\
        interface assignment(=)\nmodule procedure copy\nend interface\ncontains\n\
        impure elemental subroutine give_back(this)\ntype(lease), intent(inout) :: this\nprint *, 1\nend subroutine\n\
        elemental subroutine copy(a, b)\ntype(cell), intent(out) :: a\ntype(cell), intent(in) :: b\nend subroutine\n\
        subroutine hold()\ntype(workspace) :: unused\nend subroutine\nend module\n";
    for statements in [
        "type(workspace), allocatable :: w\nallocate (w)\ndeallocate (w)",
        "type(workspace) :: v, w\nv = w",
        "block\ntype(lease) :: unused\nend block",
        "call hold()",
        "type(cell) :: a(2), b(2)\nwhere ([.true., .false.]) a = b",
        "type(cell) :: a(2)\nforall (i = 1:2) a(i) = a(3 - i)",
        "complex :: z\ncall set(z%re)\ncontains\nsubroutine set(x)\nx = 1\nend subroutine",
        "complex, target :: z\nreal, pointer :: p\np => z%im",
        "j = 5\ndo concurrent (j = 1:2)\nk = f()\nend do\ncontains\npure function f()\nf = j\nend function",
    ] {
        let folder = Folder::with(&[("a.f90", &format!("{module}use pool\n{statements}\nend\n"))]);
        let result = folder.run(&["debug", "run", "a.f90"]);
        assert!(result.status != 0 && result.notes.contains("is not modelled"), "{statements}: {}", result.notes);
    }
}

#[test]
fn the_examples_print_the_same() {
    let mut count = 0;
    let is_short = |path: &PathBuf| SHORT_EXAMPLES.split(' ').any(|name| path.file_stem().unwrap() == name);
    for path in fortran_files(&root().join("corpus/examples"))
        .into_iter()
        .filter(is_short)
        .rev()
        .take(sample_size(1, usize::MAX))
    {
        let name = path.file_name().unwrap().to_str().unwrap();
        let folder = Folder::with(&[(name, &std::fs::read_to_string(&path).unwrap())]);
        let result = folder.run(&["debug", "run", name]);
        assert_eq!((result.status, result.output), (0, compiled_output(&folder, &[name])), "{name}: {}", result.notes);
        count += 1;
    }
    assert!(count > 0);
}

/// The examples that take at most ten million steps. The others take minutes without optimisation.
const SHORT_EXAMPLES: &str = "adi crank_nicolson gaussian_blur goto_relax heat_1d lax_wendroff maccormack matrix_product \
    minmod_finite_volume norms roberts sobel thomas upwind wave_1d";

#[cfg(feature = "long-tests")]
mod long {
    use std::collections::{BTreeMap, BTreeSet};
    use std::path::Path;

    use regex::Regex;

    use super::*;
    use crate::common::public_package;

    const LAPACK_DRIVER: &str = "\
program driver
  integer, parameter :: n = 6
  real(8) :: a(n,n), b(n,n), c(n,n), w(n), work(400), dnrm2
  real :: s(n,n), t(n,n)
  complex(8) :: z(n,n), y(n,n)
  integer :: i, j, pivots(n), info
  a = reshape([((1/(i + 2.5d0*j) + mod(i*j, 4), i = 1, n), j = 1, n)], [n, n])
  b = transpose(a) - 0.3d0
  call dgemm('T', 'N', n, n, n, 1.1d0, a, n, a, n, 0d0, c, n)
  print '(6z17)', c, dnrm2(n, c(2,1), n)
  z = cmplx(a, b, 8); y = cmplx(b, c, 8); s = a; t = b
  call zgesv(n, n, z, n, pivots, y, n, info)
  print '(6z17)', y, info
  call sgesv(n, n, s, n, pivots, t, n, info)
  print '(6z17)', t, pivots
  call dpotrf('U', n, c, n, info)
  call dgeqrf(n, n, b, n, w, work, size(work), info)
  print '(6z17)', c, b, w
  call dsyev('V', 'L', n, a, n, w, work, size(work), info)
  print '(6z17)', a, w, info
end program
";

    #[test]
    fn lapack_computes_the_same_bits() {
        let is_reference =
            |path: &PathBuf| path.parent().is_some_and(|folder| folder.ends_with("SRC") || folder.ends_with("INSTALL"));
        let name_of = |path: &Path| path.file_stem().unwrap().to_str().unwrap().to_owned();
        let library: BTreeMap<String, PathBuf> =
            public_package("lapack").into_iter().filter(is_reference).map(|path| (name_of(&path), path)).collect();
        let (not_code, word) = (Regex::new(r"(?m)^[*cC].*|!.*|'[^'\n]*'").unwrap(), Regex::new(r"\w+").unwrap());
        let (mut files, mut seen, mut next) =
            (vec![("driver.f90".to_owned(), LAPACK_DRIVER.to_owned())], BTreeSet::new(), 0);
        while let Some((_, text)) = files.get(next) {
            let code = not_code.replace_all(text, "").to_lowercase();
            for path in
                word.find_iter(&code).filter_map(|name| library.get(name.as_str())).filter(|&path| seen.insert(path))
            {
                files.push((
                    path.file_name().unwrap().to_str().unwrap().to_owned(),
                    std::fs::read_to_string(path).unwrap(),
                ));
            }
            next += 1;
        }
        // The modules come first, each before its users.
        files.sort_by_key(|(name, _)| (!name.starts_with("la_"), name.clone()));
        let folder = Folder::with(&Vec::from_iter(
            files.iter().map(|(name, text)| (&name[..], &text[..])).chain([("camfort.toml", "")]),
        ));
        let result = folder.run(&["debug", "run", "driver.f90"]);
        let expected = compiled_output(&folder, &Vec::from_iter(files.iter().map(|(name, _)| &name[..])));
        assert!(files.len() > 50 && expected.lines().count() > 30);
        assert_eq!((result.status, result.output), (0, expected), "{}", result.notes);
    }
}
