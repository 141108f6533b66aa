//! The terms that messages and closing lines use.

use camfort_stencil::infer::{Omission, Reason};

/// Each term with its other names, and its meaning in Markdown.
#[rustfmt::skip]
const TERMS: &[(&[&str], &str)] = &[
    (&["specification", "annotation"],
        "A comment such as `!= stencil diff(dim=1) :: q`, which states how the next statement reads an array. \
        `infer` writes it, and `check` verifies it. Pass one to `explain`, in single quotes, to see its meaning."),
    (&["weight"],
        "The number that multiplies an element in a formula: 1, -2 and 1 in `t(i-1) - 2*t(i) + t(i+1)`."),
    (&["scheme"],
        "An operator that combines several elements, such as a first derivative. `explain PROCEDURE` and \
        `explain FILE` list the schemes, each with its order of accuracy and its reach: the offsets that it reads."),
    (&["offset"],
        "The distance of a read from the assigned element, in each dimension: (-1, 0) for `a(i-1,j)` under \
        `b(i,j)`."),
    (&["neighbour", "neighbor"],
        "An element at an offset other than 0. By default, `infer` comments the statements that read one."),
    (&["pointwise", "pointwise computation", "pointwise formula", "left alone"],
        "A statement that reads no neighbour, such as `b(i) = 2*a(i)`. `infer` leaves it alone unless you pass \
        `--all`, and `guard` compares its formula only with `--same-results`."),
    (&["unprotected", "protection"],
        "A statement that combines two places on a grid, and has no specification for them. In `a(i-side) - a(i)` and \
        `a(east(i)) - a(i)`, the offset is not known. `infer --why` gives the reason."),
    (&["copy", "copies"],
        "A statement that reads one element and assigns another place, such as `u(0,j) = -u(1,j)`. `infer` comments it \
        if the file reads that dimension at an offset, but does not count it among the stencils."),
    (&["array computation", "computation"],
        "A statement whose array reads `infer` examines, such as an assignment to an element in a loop. It includes \
        the reads that reach it through scalars."),
    (&["could not be specified", "without a specification"],
        "An array whose reads no specification describes, as in `a(map(i))`. `check --require` demands no comment \
        for it. It counts once in each statement. `infer --report --statistics` counts the reasons."),
    (&["scheme"],
        "A difference or an interpolation, such as `a(i+1) - a(i)`. `infer` describes it with an operator."),
    (&["frame"],
        "The loop variables that a scalar takes from the array that it feeds. In `t = dx(i); b(i,j) = t`, the frame \
        of `t` is `(i,j)`, so its `stencil` tells `dx(i)` from `dx(j)`."),
    (&["induction variable"],
        "A variable that advances with a loop, such as `i` in `do i = 1, n`."),
    (&["fixed index", "absolute index"],
        "A subscript that does not move with the loops, such as the 1 in `a(i,1)`."),
    (&["hold"],
        "A specification holds if the code has the reads or the weights that it states."),
    (&["not checked"],
        "A specification that can be neither confirmed nor refuted. A finding gives the reason."),
    (&["inferred"],
        "The specification that describes the code as it is now, with any bugs."),
    (&["change of meaning", "changes of meaning"],
        "A specification that `infer --update` replaced or deleted, because `check` did not verify it. Review each \
        one."),
    (&["analysed", "could not be parsed", "gap"],
        "The share of the lines that were understood. The rest could not be parsed, needs a missing file or macro, \
        or lies in preprocessor branches that no configuration reaches. Such a place is a gap, and so is one where \
        an analysis reached a limit. `-v` lists the gaps with their remedies."),
    (&["configuration", "branch", "branches"],
        "One setting of the preprocessor's macros, which selects some `#if` branches. Each file is analysed in \
        several configurations. For the settings in `camfort.toml`, see `--show-settings`."),
    (&["missing", "missing module", "affected"],
        "The source of a module or an include file was not found, so the checks that need its declarations are \
        skipped. The affected files may well be right. `-v` lists them."),
    (&["ambiguous"],
        "Several different files have the name of an include file. Choose one with `-I`."),
    (&["unbalanced construct", "unbalanced"],
        "A DO, IF or other construct without its END, or an END without its start."),
    (&["ignored", "generated", "build directory"],
        "A file that git ignores, or that lies in a directory `build`, `_build` or `target` without tracked \
        sources. It supplies modules, but is analysed and edited only if you name it."),
    (&["finding", "error", "warning", "note"],
        "The report of a rule about one place. An error fails the run, a warning has strong evidence, and a note is \
        less certain or harmless."),
    (&["baseline"],
        "A file of known findings, which later runs hide. `--write-baseline` writes it."),
    (&["allow"],
        "The comment `! camfort: allow(S018)` above a statement accepts its findings of that rule."),
    (&["base"],
        "The older version with which `guard` compares: the last commit, unless you pass `--base`."),
    (&["unaffected", "unchanged and unaffected"],
        "An unchanged file that `guard` did not need to compare."),
    (&["layout"],
        "The number, order and bounds of the dimensions of an array."),
    (&["shape", "rank", "extent", "bound"],
        "The array `a(0:9,3)` has the rank 2 and the shape (10, 3). Its first dimension has the bounds 0 and 9, and \
        the extent 10."),
    (&["halo", "ghost cell"],
        "The elements around the computed part of an array, such as `a(0)` and `a(n+1)`, which its stencils read."),
    (&["use", "stale", "up to date", "changed unexpectedly"],
        "A use is a place that names an array. After a change of layout, it is up to date if it follows the new \
        layout, stale if it still follows the old one (G002), and changed unexpectedly if it follows neither \
        (G003)."),
    (&["could not be compared"],
        "A use that `guard` cannot judge after a change of layout (G004), such as an argument of a procedure without \
        source. It may be stale, so read it unless `--fix-code` repairs it."),
    (&["read", "range", "formula", "stencil formula"],
        "Without running the code, `guard` compares the offsets that a statement reads (G008), the range of \
        elements that it writes (G009), and its formula if it reads a neighbour (G010)."),
    (&["assumed", "pair"],
        "`guard` takes an old and a new name for the same procedure or variable. Read these pairs, because a wrong \
        variable can look like a renamed one. In `shapes`, a check is assumed if it became a precondition."),
    (&["same", "same results", "bit for bit", "bitwise", "invented input"],
        "Both versions of a procedure gave the same bits in every run on invented inputs, or their statements have \
        the same normal forms. The runs are a test, and not a proof."),
    (&["normal form"],
        "A statement with its constants folded and its operands ordered. Statements with the same normal form give the \
        same bits, and need no run."),
    (&["excerpt"],
        "The statements around an edit. `--same-results` runs them from invented values, if the whole procedure is \
        too long or its runs do not test the edit."),
    (&["same up to rounding", "up to rounding", "rounding", "algebraic"],
        "Both versions agree in exact arithmetic, but may round differently (G014). `--same-results=algebraic` \
        accepts this, unless a value passes through a narrower kind than before."),
    (&["assume"],
        "A relation between inputs that `--same-results` may rely on, such as `assume = [\"dzi == 1/dz\"]` under \
        `[guard]` in `camfort.toml`. The facts about sizes under `[facts]` have the same key, and also serve `shapes` and \
        `lint`."),
    (&["differ"],
        "On some invented input, the versions of a procedure gave different values (G012), or assigned other \
        elements or made other calls (G013)."),
    (&["not compared"],
        "No difference was found, but the runs did not test the whole edit (G015). The finding names the step that \
        would decide it."),
    (&["other change"],
        "An edit that `--same-results` reports apart from the procedures, such as a declaration in a module."),
    (&["shortcut"],
        "A run was too long or could not go on, so both versions used smaller sizes, shortened a loop or skipped \
        the same code."),
    (&["axis", "axes"],
        "A direction such as x, level or tracer. `lint` infers one for sizes, loop variables and dimensions, and \
        the X rules report code that confuses two."),
    (&["twin"],
        "A statement or term with nearly the same structure as another, such as its copy for the y direction. The T \
        rules compare twins."),
    (&["harmless", "unreachable", "without effect"],
        "A fault that cannot change a result, for example because nothing calls its procedure or uses its value. It \
        is lowered to a note."),
    (&["obligation"],
        "A condition that a statement needs, such as a subscript within its bounds. `shapes` tries to prove or \
        refute it."),
    (&["degenerate", "only if degenerate"],
        "A check that holds only if an array has a special shape, such as equal extents or an extent of 1."),
    (&["precondition", "assumption"],
        "A condition that the callers of a procedure must satisfy, such as `1 <= k <= n` for `x(k)`."),
    (&["undecided"],
        "A check or a requirement for which the analysis found no answer. `requires --all` lists such requirements."),
    (&["requirement", "exact", "approximate"],
        "A condition on arguments or settings that keeps the program from stopping. It is exact if the program \
        stops there exactly when it is false, and approximate if some step could not be modelled."),
    (&["reading plan", "plan"],
        "The READ statements of a program in their order, with the conditions on the values. `inputs --check` \
        validates data files against it."),
];

/// Returns the page on a term or on a reason of `infer --why`, as Markdown whose paragraphs are not wrapped.
pub(super) fn term_page(topic: &str) -> Option<String> {
    let is_topic = |name: &str| key(name) == key(topic);
    if let Some((name, reason)) = reasons().find(|(name, _)| is_topic(name)) {
        return Some(format!("## {name}\n\nAn array gets no specification, because {reason}."));
    }
    let (names, meaning) = TERMS.iter().find(|(names, _)| names.iter().copied().any(is_topic))?;
    Some(format!("## {}\n\n{meaning}", names[0]))
}

/// Returns all names that have a [`term_page`].
pub(super) fn term_names() -> Vec<&'static str> {
    TERMS.iter().flat_map(|(names, _)| names.iter().copied()).chain(reasons().map(|(name, _)| name)).collect()
}

fn reasons() -> impl Iterator<Item = (&'static str, &'static str)> {
    let reasons = Reason::ALL.map(|reason| (reason.name(), reason.explanation()));
    reasons.into_iter().chain(Omission::ALL.map(|omission| (omission.name(), omission.explanation())))
}

/// Returns the form in which names are compared, without regard to letter case, hyphens and plurals.
fn key(name: &str) -> String {
    name.to_lowercase().replace('-', " ").trim_end_matches('s').to_owned()
}
