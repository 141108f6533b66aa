//! OpenMP and OpenACC directives: every form of `grammar/directives.toml`, continuation lines, and regions.

use camfort_source::{PrescanOptions, prescan};
use camfort_syntax::directives::{DirectiveApi, Directives, clause_names, directive_names};
use camfort_syntax::nesting;
use camfort_syntax::print::tree_text;
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct DirectiveGrammar {
    openmp: Examples,
    openacc: Examples,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Examples {
    r#loop: Vec<String>,
    block: Vec<String>,
    other: Vec<String>,
}

fn standards() -> [(DirectiveApi, Examples); 2] {
    let grammar: DirectiveGrammar = toml::from_str(include_str!("../../../grammar/directives.toml")).unwrap();
    [(DirectiveApi::OpenMp, grammar.openmp), (DirectiveApi::OpenAcc, grammar.openacc)]
}

fn parse(path: &str, text: &str) -> Directives {
    Directives::parse(&nesting::parse(prescan(path, Vec::from(text), &PrescanOptions::default())))
}

/// Returns the lines of `debug tree` that show directives, without their columns.
fn shown(path: &str, text: &str) -> Vec<String> {
    let text = tree_text(&nesting::parse(prescan(path, Vec::from(text), &PrescanOptions::default())));
    text.lines().filter_map(|line| Some(line.split_once("Directive  ")?.1.to_owned())).collect()
}

/// Returns a directive in fixed form, cut into continuation lines without regard to its words.
fn fixed_lines(api: DirectiveApi, example: &str) -> String {
    let line = |(index, part): (usize, &[u8])| {
        let mark = if index == 0 { ' ' } else { '1' };
        format!("c{}{mark}{}\n", &api.sentinel()[1..], String::from_utf8_lossy(part).to_uppercase())
    };
    example.as_bytes().chunks(if example.contains('\'') { 99 } else { 11 }).enumerate().map(line).collect()
}

#[test]
fn every_example_is_understood_in_both_forms() {
    for (api, examples) in standards() {
        for example in examples.r#loop.iter().chain(&examples.block).chain(&examples.other) {
            let free = parse("a.f90", &format!("{} {example}\nend\n", api.sentinel()));
            let fixed = parse("a.f", &format!("{}      end\n", fixed_lines(api, example)));
            let outline = |directives: &Directives| {
                let [directive] = &directives.all.raw[..] else { panic!("{example}") };
                assert_eq!(directive.fault, None, "{example}");
                let clauses = directive.clauses.iter().map(|clause| (clause.name, clause.items.len()));
                (directive.name(), clauses.collect::<Vec<_>>())
            };
            assert_eq!(outline(&free), outline(&fixed));
            assert!(example.starts_with(&outline(&free).0), "{example}");
        }
    }
}

#[test]
fn the_examples_use_every_directive_and_clause() {
    for (api, examples) in standards() {
        let all_examples = [examples.r#loop, examples.block, examples.other].concat();
        for leaf in directive_names(api) {
            assert!(all_examples.iter().any(|example| example.starts_with(leaf.name())), "{}", leaf.name());
        }
        for name in clause_names(api) {
            assert!(
                all_examples.iter().any(|example| example.split([' ', '(']).skip(1).any(|word| word == name)),
                "{name}"
            );
        }
    }
}

#[test]
fn every_example_governs_its_statements() {
    for (api, examples) in standards() {
        let sentinel = api.sentinel();
        let governed = |text: String| {
            let directives = parse("a.f90", &text);
            let [region] = &directives.regions[..] else { panic!("{text}") };
            assert!(region.is_well_formed, "{text}");
            region.statements.start.index()..region.statements.end.index()
        };
        for example in &examples.r#loop {
            assert_eq!(governed(format!("x = 0\n{sentinel} {example}\ndo i = 1, 2\nend do\nx = 1\nend\n")), 1..3);
        }
        for example in &examples.block {
            let name = parse("a.f90", &format!("{sentinel} {example}\nend\n")).all.raw[0].name();
            let text = format!("x = 0\n{sentinel} {example}\nx = 1\nx = 2\n{sentinel} end {name}\nx = 3\nend\n");
            assert_eq!(governed(text), 1..3);
        }
    }
}

#[test]
fn continuation_lines_pass_comments_conditionals_and_the_other_standard() {
    let text = "\
#define WORK t, U
!$OMP PARALLEL DO & ! comment
!$acc parallel loop &
! another comment
#ifdef EXTRA
!$omp& private(extra) &
#else
!$omp& private(WORK) &
#endif
!$acc async
!$omp shared(a, lo&
!$omp&ng)
do i = 1, 2
end do
end
";
    let expected = [
        "!$omp parallel do private(t, u) shared(a, long)  ! Governs lines 13 to 14",
        "!$acc parallel loop async  ! Governs lines 13 to 14",
    ];
    assert_eq!(shown("a.F90", text), expected);
}

#[test]
fn fixed_form_ignores_sequence_numbers_and_indented_sentinels() {
    let text = format!("{:<72}SUB00010\n      !$omp barrier\n      end\n", "*$omp flush");
    assert_eq!(shown("a.f", &text), ["!$omp flush"]);
}

#[test]
fn sections_and_blocks_end_without_an_end_directive() {
    let text = "\
!$omp parallel sections
a = 1
!$omp section
b = 1
!$omp section
!$omp task
block
end block
c = 1
!$omp end parallel sections
end
";
    let lines = |line: &String| line.split_once("Governs lines ").map(|(_, lines)| lines.to_owned());
    assert_eq!(
        shown("a.f90", text).iter().filter_map(lines).collect::<Vec<_>>(),
        ["2 to 9", "4 to 4", "7 to 9", "7 to 8"]
    );
}

#[test]
fn a_fault_spoils_its_whole_nest_and_no_other() {
    for faulty in ["!$omp crtical", "!$omp flush (a", "!$omp single", "!$omp do", "!$omp end master", "!$omp& nowait"] {
        let nest = |inner: &str| format!("!$omp parallel\n!$omp do\ndo\nend do\n{inner}\na = 1\n!$omp end parallel\n");
        let directives = parse("a.f90", &format!("{}{}end\n", nest(""), nest(faulty)));
        let parsed_flags: Vec<bool> = directives.regions.iter().map(|region| region.is_well_formed).collect();
        assert_eq!(parsed_flags[..4], [true, true, false, false], "{faulty}");
    }
}
