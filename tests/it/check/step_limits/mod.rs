//! No comment can stall a run. The tests limit the number of elementary operations, and not the time.

#[cfg_attr(not(feature = "long-tests"), expect(dead_code, reason = "only the long tests use all of it"))]
mod generator;

use camfort_diagnostics::Finding;

use generator::check_within;

/// Returns a product of sums in seven dimensions. After each factor, it has fewer products than the limit on these.
fn product_of_sums() -> String {
    let term = |dim: usize| format!("pointed(dim={dim}) + centered(depth={}, dim={dim}, nonpointed)", dim + 2);
    vec![format!("({})", Vec::from_iter((1..=7).map(term)).join(" + ")); 25].join("*")
}

/// Returns the findings for a copy of an array of rank 7 with some comments, after some module declarations.
fn check_copy(declarations: &str, comments: &str) -> Vec<Finding> {
    let text = format!(
        "module m\n{declarations}\ncontains\nsubroutine copy(n, a, b)\nreal :: a(n,n,n,n,n,n,n), b(n)\ndo i = 1, n\n\
         {comments}\nb(i) = a(i,i,i,i,i,i,i)\n!= stencil readOnce, pointed(dim=1) :: b\nb(i) = 2*b(i)\nend do\nend\nend\n"
    );
    let outcome = check_within(40_000_000, &text);
    assert_eq!(
        outcome.verdicts.count(camfort_stencil::check::Verdict::Holds),
        1,
        "an ordinary comment is still verified"
    );
    outcome.findings
}

fn count_too_large(findings: &[Finding]) -> usize {
    findings.iter().filter(|finding| finding.rule.code == "S001" && finding.message.contains("too large")).count()
}

#[test]
fn a_long_product_of_sums_is_an_error() {
    assert_eq!(count_too_large(&check_copy("", &format!("!= stencil {} :: a", product_of_sums()))), 1);
}

#[test]
fn the_comments_of_a_file_share_one_budget() {
    let comment = format!("!= stencil {} :: a, a, a, a", product_of_sums());
    assert_eq!(count_too_large(&check_copy("", &vec![comment; 10].join("\n"))), 40);
    let declarations = (0..20).map(|number| format!("!= region :: r{number} = {}", product_of_sums()));
    assert_eq!(count_too_large(&check_copy(&Vec::from_iter(declarations).join("\n"), "")), 20);
}

/// Returns anisotropic diffusion of order 4 in three dimensions. Its eight scalars allow 256 readings.
fn diffusion() -> String {
    let read = |shifts: &[(usize, i32)]| {
        let shift = |dimension| shifts.iter().find(|shift| shift.0 == dimension).map_or(0, |shift| shift.1);
        format!("a(i{:+},j{:+},k{:+})", shift(0), shift(1), shift(2))
    };
    let (mut terms, mut operators) = (Vec::new(), Vec::new());
    for (first, second) in [(0, 1), (1, 2), (2, 0)] {
        let [centre, near, far] =
            [0, 1, 2].map(|step| format!("{} + {}", read(&[(first, step)]), read(&[(first, -step)])));
        terms.push(format!("k{first}*(s0*({centre}) + s1*({near}) + s2*({far}))"));
        for (i, j) in [(1, 1), (1, 2), (2, 1), (2, 2)] {
            let [a, b, c, d] = [(i, j), (i, -j), (-i, j), (-i, -j)].map(|(i, j)| read(&[(first, i), (second, j)]));
            terms.push(format!("m{first}*f{i}*f{j}*({a} - {b} - {c} + {d})"));
        }
        let [first, second] = [first, second].map(|dimension| format!("(dim={}, order=4)", dimension + 1));
        operators.push(format!("diff2{first} + diff{first}*diff{second}"));
    }
    format!(
        "subroutine s(n, m0, m1, m2, a, b)\nreal :: m0, m1, m2, a(n,n,n), b(n,n,n)\n\
         real :: s0 = -1.25, s1 = 4./3, s2 = -1./12, f1 = 2./3, f2 = -1./12, k0 = 0.3, k1 = 0.4, k2 = 0.7\n\
         do concurrent (i = 1:n, j = 1:n, k = 1:n)\n!= stencil {} :: a\nb(i,j,k) = {}\nend do\nend\n",
        operators.join(" + "),
        terms.join(" + &\n")
    )
}

#[test]
fn a_wrong_sign_in_a_large_operator_is_found_in_few_steps() {
    let text = diffusion();
    assert!(check_within(1_000_000, &text).findings.is_empty());
    let findings = check_within(5_000_000, &text.replace("- a(i+1,j-2,k+0)", "+ a(i+1,j-2,k+0)")).findings;
    let [Finding { rule, suggestions, .. }] = &findings[..] else { panic!("{findings:?}") };
    let replacements = Vec::from_iter(suggestions.iter().map(|suggestion| suggestion.replacement.as_str()));
    assert_eq!((rule.code, replacements), ("S030", vec!["-"]));
}

#[test]
#[should_panic = "limit on elementary operations"]
fn the_limit_on_operations_is_enforced() {
    check_within(1_000, &diffusion());
}

#[cfg(feature = "long-tests")]
mod long {
    use rayon::prelude::*;

    use super::generator::check_generated;
    use super::*;
    use crate::common::random::Random;

    #[test]
    fn generated_specifications_stay_within_the_limit() {
        (0..40).into_par_iter().for_each(|seed| {
            let mut random = Random(seed);
            let outcome = check_generated(&Vec::from_iter((0..1024).map(|_| random.below(256) as u8)));
            let is_misspelt =
                |finding: &&Finding| finding.rule.code.starts_with('F') || finding.message.contains("Expected");
            assert_eq!(outcome.findings.iter().find(is_misspelt).map(|finding| &finding.message), None, "seed {seed}");
        });
    }
}
