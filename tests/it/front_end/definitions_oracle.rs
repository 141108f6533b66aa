//! The oracle for the index of definitions: generates modules with random set-up routines, switches, aliases and later
//! changes. Every relation that the index states must hold whenever the compiled program looks at it.

use std::fmt::Write;

use camfort_project::program::definitions::{Definitions, Place, shared_variable};
use camfort_project::workspace::{Project, SourceOptions};
use camfort_semantics::identity::{DerivedTypeId, UnitPath};

use crate::common::random::Random;
use crate::common::{Folder, compiled_output, sample_size};

/// The number of independent modules in one program, which saves runs of the compiler.
const MODULES: u64 = 40;
const ROUTINES: u64 = 3;

/// Each definition, with its variable and a condition that is true if the variable is defined and has another value.
const DEFINITIONS: [(&str, &str, &str); 9] = [
    ("p = 2*a + 1", "p", "p /= 0 .and. p /= 2*a + 1"),
    ("p = a + b + 1", "p", "p /= 0 .and. p /= a + b + 1"),
    ("q = 3*b + 2", "q", "q /= 3*b + 2"),
    ("r = 4", "r", "r /= 0 .and. r /= 4"),
    ("do k = 1, 3\ny(k) = x(k) + 1\nend do", "y", "y(2) /= 0 .and. y(2) /= x(2) + 1"),
    ("do k = 1, 3\nx(k) = next()\ny(k) = x(k) + 1\nend do", "y", "y(2) /= 0 .and. y(2) /= x(2) + 1"),
    ("do k = 1, 3\nx(k) = next()\ny(k) = x(k+1) + 1\nend do", "y", "y(2) /= 0 .and. y(2) /= x(3) + 1"),
    ("g%twice = 2*g%n + 1", "twice", "g%twice /= 0 .and. g%twice /= 2*g%n + 1"),
    ("if (allocated(z)) deallocate(z)\nallocate(z(a + 1))", "z", "allocated(z) .and. size(z) /= a + 1"),
];

const OTHER_STATEMENTS: [&str; 17] = [
    "a = next()",
    "a = next()",
    "b = next()",
    "x = next()",
    "g%n = next()",
    "call change(a)",
    "call change(p)",
    "call pass_on(b)",
    "call keep(a)",
    "call keep(q)",
    "read(text, *) b",
    "read(settings, nml=group)",
    "associate (own => a)\nown = next()\nend associate",
    "p = p",
    "if (mod(next(), 2) == 0) return",
    "call look",
    "call look",
];

/// The procedures that the index does not see.
const HIDDEN: &str = "\
integer function next()
integer, save :: state = 1
state = mod(75*state + 74, 65537)
next = 1 + mod(state/8, 50)
end function
";

struct Generator<'g> {
    random: &'g mut Random,
    /// The definitions that this module uses.
    definitions: [&'static str; 2],
}

impl Generator<'_> {
    /// Returns some statements that may call the routines from `first_callee` on.
    fn block(&mut self, first_callee: u64, depth: u32) -> String {
        String::from_iter((0..self.random.between(1, 3)).map(|_| self.statement(first_callee, depth) + "\n"))
    }

    fn statement(&mut self, first_callee: u64, depth: u32) -> String {
        let condition = "if (mod(next(), 2) == 0) then";
        match self.random.below(if depth < 2 { 14 } else { 10 }) {
            0..=2 => (*self.random.pick(&self.definitions)).to_owned(),
            3 | 4 if first_callee < ROUTINES => {
                format!("call routine{}", first_callee + self.random.below(ROUTINES - first_callee))
            }
            10 => format!("{condition}\n{}end if", self.block(first_callee, depth + 1)),
            11 | 12 => {
                let last = *self.random.pick(&self.definitions);
                let [first, second] = [(); 2].map(|()| self.block(first_callee, depth + 1));
                format!("{condition}\n{first}{last}\nelse\n{last}\n{second}end if")
            }
            13 => format!("do pass{depth} = 1, 2\n{}end do", self.block(first_callee, depth + 1)),
            _ => (*self.random.pick(&OTHER_STATEMENTS)).to_owned(),
        }
    }

    fn module(&mut self, number: u64) -> String {
        let locals = "integer :: k, pass0, pass1";
        let mut text = format!(
            "module m{number}\ntype grid\ninteger :: n, twice\nend type\ntype(grid) :: g\n\
             integer :: a, b, p, q = 7, r, x(4), y(3)\ninteger, allocatable :: z(:)\ninteger, external :: next\n\
             character(20) :: text = '61', settings = '&group b=62 /'\nnamelist /group/ b\ncontains\n\
             subroutine change(v)\ninteger :: v\nv = next()\nend subroutine\n\
             subroutine pass_on(v)\ninteger :: v\ncall change(v)\nend subroutine\n\
             subroutine keep(v)\ninteger :: v\nif (v < 0) stop\nend subroutine\n\
             subroutine look\n"
        );
        for (index, (_, _, fails)) in DEFINITIONS.iter().enumerate() {
            let _ = writeln!(text, "if ({fails}) print '(a)', 'm{number}:{index}.'");
        }
        let _ = writeln!(text, "end subroutine\nsubroutine run{number}\n{locals}");
        for _ in 0..self.random.between(2, 4) {
            let _ = writeln!(text, "{}\ncall look", self.statement(0, 0));
        }
        for routine in 0..ROUTINES {
            let _ =
                write!(text, "end subroutine\nsubroutine routine{routine}\n{locals}\n{}", self.block(routine + 1, 0));
        }
        text + "end subroutine\nend module\n"
    }
}

#[test]
fn every_stated_relation_holds() {
    let (mut stated, mut violated) = (0, 0);
    let programs = sample_size(1, 20);
    for seed in 0..programs {
        let random = &mut Random(seed);
        let (mut source, mut main) = (String::new(), "program main\n".to_owned());
        for number in 0..MODULES {
            let definitions = [(); 2].map(|()| random.pick(&DEFINITIONS).0);
            source += &Generator { random, definitions }.module(number);
            let _ = writeln!(main, "block\nuse m{number}\ncall run{number}\ncall look\nend block");
        }
        source += &(main + "end program\n");
        let folder = Folder::with(&[("a.f90", &source), ("hidden.f90", HIDDEN)]);
        let violations = compiled_output(&folder, &["a.f90", "hidden.f90"]);
        let (project, index) =
            (Project::load(&[folder.path("a.f90")], SourceOptions::default()), Definitions::default());
        let view = project.read(&folder.path("a.f90")).unwrap();
        let (tree, names) = (view.tree(), view.names());
        let text_at = |place: &Place| tree.source.texts.bytes(tree.statements[place.statement_in(tree).unwrap()].span);
        for module in tree.units.indices().filter(|&unit| tree.module_name(unit).is_some()) {
            let path = UnitPath::new(tree, module);
            let grid = DerivedTypeId { name: "grid".into(), unit: Some(path.clone()), file: None };
            for (position, (definition, name, _)) in DEFINITIONS.iter().enumerate() {
                let symbol = tree.names.get(name).and_then(|name| names.symbol_at(tree.units[module].last, name));
                let variable = symbol.and_then(|symbol| shared_variable(tree, names, symbol));
                let variable = variable.unwrap_or_else(|| grid.component(name));
                let statement = if *name == "z" {
                    let allocation = index.bounds(&project, &variable).ok().filter(|own| own.known_bounds()[0][1]);
                    allocation.map(|own| text_at(&own.sites[0].place))
                } else {
                    let element: &[i64] = if *name == "y" { &[2] } else { &[] };
                    let relation = index.value(&project, &variable, element, &path.child("look")).ok();
                    relation.and_then(|own| Some(text_at(&own.sequences[0].last()?.0)))
                };
                let is_stated = statement.is_some_and(|own| definition.lines().any(|line| line.as_bytes() == own));
                let is_violated = violations.contains(&format!("{path}:{position}."));
                let module_text =
                    source.split_inclusive("end module\n").find(|own| own.starts_with(&format!("module {path}\n")));
                assert!(!(is_stated && is_violated), "seed {seed}: {definition}\n{}", module_text.unwrap());
                (stated, violated) = (stated + u64::from(is_stated), violated + u64::from(is_violated));
            }
        }
    }
    // The oracle must not pass because the index states nothing, or because nothing can go wrong.
    let least = 10 * programs;
    assert!(stated >= least && violated >= least, "{stated} relations were stated, and {violated} formulas failed");
}
