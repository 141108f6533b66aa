//! A mutation test for `shapes`. It makes one slip in working code, and `shapes` should report a new finding. For each
//! kind of slip, it prints how many are found with and without `--possible`.
//!
//! By default, a sample of the slips in `corpus/examples` is tried. These variables change that:
//!
//! - `CAMFORT_SLIPS=DIR` uses the files below a directory, as one project.
//! - `CAMFORT_EVERY=N` tries every N-th slip of each kind.
//! - `CAMFORT_KINDS=A,B` tries only these kinds.
//! - `CAMFORT_SHOW=1` prints the missed slips.
#![allow(clippy::print_stdout, reason = "the table is a result of its own")]

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};

use camfort_diagnostics::Levels;
use camfort_project::analysis::Session;
use camfort_project::program::DeclaredArrays;
use camfort_project::workspace::{FileView, Project, SourceOptions};
use camfort_rs::RULES;
use camfort_semantics::names::{PartClass, Resolved};
use camfort_shapes::{ShapeOptions, Shapes};
use camfort_solve::DecisionProcedure;
use camfort_source::Span;
use camfort_syntax::visit::walk_references;
use camfort_syntax::{
    ArraySpec, Construct, DimensionSpec, DoControl, DummyArgument, Expression, ExpressionKind, Reference, StatementId,
    StatementKind, Tree,
};

use crate::common::{fortran_files, is_asked, replaced, root};

/// The kinds of slips.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Slip {
    /// A loop has one more iteration at one of its ends.
    LoopWider,
    /// A loop has one iteration fewer, which cannot cause an access out of bounds.
    LoopNarrower,
    /// Two subscripts are swapped, and their loops cover whole dimensions apart from a boundary. The two extents are
    /// declared, different and not constant.
    SwapWhole,
    /// Like `SwapWhole`, but under a condition, so some iterations may skip the access.
    SwapTested,
    /// Like `SwapWhole`, but the loops have other bounds, so the swapped subscripts may still fit.
    SwapPart,
    /// Two other subscripts are swapped.
    SwapOther,
    /// Two loop subscripts of an assumed-shape or deferred-shape array are swapped.
    SwapDeferred,
    /// Two arguments that give array extents to the callee are swapped.
    Extents,
}

/// One slip: the ranges to replace, and their replacements.
type Edits = Vec<(Range<usize>, String)>;

/// A file in which slips are made.
struct Subject<'t> {
    tree: &'t Tree,
    resolved: &'t Resolved,
    declared: DeclaredArrays<'t>,
    bytes: &'t [u8],
    /// For each procedure with explicit-shape arrays, whether each dummy argument is an extent.
    procedures: BTreeMap<String, Vec<bool>>,
    found: Vec<(Slip, Edits)>,
}

impl<'t> Subject<'t> {
    fn new(view: &'t FileView<'_>, bytes: &'t [u8]) -> Self {
        let (tree, resolved) = (view.tree(), view.names());
        let declared = DeclaredArrays::new(tree, resolved);
        let mut subject = Subject { tree, resolved, declared, bytes, procedures: BTreeMap::new(), found: Vec::new() };
        subject.procedures = subject.procedures_with_extents();
        subject
    }

    fn text(&self, span: Span) -> &'t str {
        let bytes = self.bytes.get(span.start as usize..span.end as usize).unwrap_or_default();
        std::str::from_utf8(bytes).unwrap_or_default()
    }

    /// Returns whether a span is on one line, and does not come from a macro or an include.
    fn is_plain(&self, span: Span) -> bool {
        let is_in_root_file = self.tree.source.texts.is_in_root(span) && span.end as usize <= self.bytes.len();
        is_in_root_file && !self.text(span).is_empty() && !self.text(span).contains(['&', '\n', '!'])
    }

    /// Returns, for each procedure in the file, whether each dummy argument is an extent of another.
    fn procedures_with_extents(&self) -> BTreeMap<String, Vec<bool>> {
        let mut extents: BTreeSet<(usize, String)> = BTreeSet::new();
        for (_, statement, spec) in self.declared.specs() {
            let scope = self.unit_of(statement);
            for dimension in &spec.dimensions {
                if let DimensionSpec::Explicit(_, upper) = dimension {
                    extents.insert((scope, self.text(upper.span).to_ascii_lowercase()));
                }
            }
        }
        let mut procedures = BTreeMap::new();
        for unit in self.tree.units.iter() {
            let Some(opening) = unit.opening else { continue };
            let (StatementKind::Subroutine(subprogram) | StatementKind::Function(subprogram)) =
                &self.tree.statements[opening].kind
            else {
                continue;
            };
            let is_extent = |dummy: &DummyArgument| match dummy {
                DummyArgument::Name(name) => {
                    extents.contains(&(self.unit_of(opening), self.tree.names.text(name.name).to_owned()))
                }
                DummyArgument::Star => false,
            };
            let name = self.tree.names.text(subprogram.name.name).to_owned();
            procedures.insert(name, subprogram.dummies.iter().map(is_extent).collect());
        }
        procedures
    }

    /// The number of the innermost program unit around a statement.
    fn unit_of(&self, statement: StatementId) -> usize {
        let is_enclosing = |unit: &&(usize, Range<StatementId>)| unit.1.start <= statement && statement <= unit.1.end;
        let units: Vec<(usize, Range<StatementId>)> =
            self.tree.units.iter().map(|unit| unit.first..unit.last).enumerate().collect();
        units.iter().filter(is_enclosing).max_by_key(|(_, range)| range.start).map_or(usize::MAX, |(number, _)| *number)
    }

    /// All slips in the file.
    fn slips(mut self) -> Vec<(Slip, Edits)> {
        let tree = self.tree;
        for (id, statement) in tree.statements.iter_enumerated() {
            if let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, step }, .. } =
                &statement.kind
                && self.subscribes(id, variable)
            {
                let is_backward = step.as_ref().is_some_and(|step| self.text(step.span).starts_with('-'));
                self.bound(lower, if is_backward { "+1" } else { "-1" });
                self.bound(upper, if is_backward { "-1" } else { "+1" });
            }
            if let StatementKind::Call { procedure, .. } = &statement.kind {
                self.call(procedure);
            }
            if !matches!(statement.kind, StatementKind::Assignment { .. } | StatementKind::If { .. }) {
                continue;
            }
            let mut references: Vec<&Reference> = Vec::new();
            walk_references(&tree.names, &statement.kind, &mut |reference, _| references.push(reference));
            for reference in references {
                self.swaps(id, reference);
            }
        }
        self.found
    }

    /// Returns whether a loop uses its variable as a subscript.
    fn subscribes(&self, header: StatementId, variable: &Reference) -> bool {
        let Some(variable) = variable.as_name() else { return false };
        let has_header = |construct: &&Construct| construct.headers.first() == Some(&header);
        let Some(construct) = self.tree.constructs.iter().find(has_header) else { return false };
        let mut is_subscript = false;
        for (id, statement) in self.tree.statements.iter_enumerated() {
            if id <= header || id > construct.last {
                continue;
            }
            walk_references(&self.tree.names, &statement.kind, &mut |reference, _| {
                let classes = self.resolved.classify(self.tree, id, reference);
                let is_array = matches!(classes.first(), Some(PartClass::Array { rank: 1.. }));
                let lists = reference.parts.first().map(|part| &part.lists);
                let items = lists.into_iter().flatten().flat_map(|list| &list.items);
                let is_variable = |expression: &Expression| match &expression.kind {
                    ExpressionKind::Reference(candidate) => {
                        candidate.as_name().is_some_and(|name| name.name == variable.name)
                    }
                    _ => false,
                };
                is_subscript |= is_array && items.filter_map(|item| item.expression()).any(is_variable);
            });
        }
        is_subscript
    }

    /// Adds the slips that change a bound by one. `wider` is the change that lengthens the loop.
    fn bound(&mut self, bound: &Expression, wider: &str) {
        if !self.is_plain(bound.span) {
            return;
        }
        for change in ["+1", "-1"] {
            let text = self.text(bound.span);
            let changed = match text.parse::<i64>() {
                Ok(number) if change == "+1" => (number + 1).to_string(),
                Ok(number) => (number - 1).to_string(),
                Err(_) => format!("{text}{change}"),
            };
            let mutation = if change == wider { Slip::LoopWider } else { Slip::LoopNarrower };
            self.found.push((mutation, vec![(range(bound.span), changed)]));
        }
    }

    /// Adds the slips that swap two subscripts of a reference.
    fn swaps(&mut self, statement: StatementId, reference: &Reference) {
        let [part] = reference.parts.as_slice() else { return };
        let Some(symbol) = self.resolved.symbol_at(statement, part.name.name) else { return };
        let Some((_, spec)) = self.declared.spec(symbol) else { return };
        let Some(list) = part.lists.first() else { return };
        if list.items.len() != spec.dimensions.len() {
            return;
        }
        let subscripts: Vec<Option<&Expression>> = list.items.iter().map(|item| item.expression()).collect();
        for (first_dimension, first) in subscripts.iter().enumerate() {
            for (second_dimension, second) in subscripts.iter().enumerate().skip(first_dimension + 1) {
                let (Some(first), Some(second)) = (first, second) else { continue };
                let (text, second_text) = (self.text(first.span), self.text(second.span));
                if text == second_text || !self.is_plain(first.span) || !self.is_plain(second.span) {
                    continue;
                }
                let bounds = self.resolved.symbol(symbol).shape.as_ref().map_or(&[][..], |shape| &shape.bounds);
                let is_symbolic = |dimension: usize| bounds.get(dimension).is_none_or(|bounds| bounds.upper.is_none());
                let are_symbolic = is_symbolic(first_dimension) && is_symbolic(second_dimension);
                let Some(mutation) =
                    self.kind_of_swap(statement, spec, [(first_dimension, first), (second_dimension, second)])
                else {
                    continue;
                };
                if !are_symbolic {
                    continue;
                }
                let edits = vec![(range(first.span), second_text.to_owned()), (range(second.span), text.to_owned())];
                self.found.push((mutation, edits));
            }
        }
    }

    fn kind_of_swap(
        &self,
        statement: StatementId,
        spec: &ArraySpec,
        swapped: [(usize, &Expression); 2],
    ) -> Option<Slip> {
        let loops = swapped.map(|(_, subscript)| self.counting(statement, subscript));
        let are_counted = loops.iter().all(Option::is_some);
        let dimensions = swapped.map(|(dimension, _)| &spec.dimensions[dimension]);
        match dimensions {
            [DimensionSpec::Explicit(_, first_upper), DimensionSpec::Explicit(_, second_upper)] => {
                let texts = [first_upper, second_upper].map(|bound| self.text(bound.span).to_ascii_lowercase());
                let mut pairs = loops.iter().zip(dimensions);
                let are_whole = pairs.all(|(loop_bounds, dimension)| {
                    loop_bounds.is_some_and(|loop_bounds| self.is_whole(loop_bounds, dimension))
                });
                let mutation = match are_whole {
                    true if self.is_tested(statement) => Slip::SwapTested,
                    true => Slip::SwapWhole,
                    false if are_counted => Slip::SwapPart,
                    false => Slip::SwapOther,
                };
                (texts[0] != texts[1]).then_some(mutation)
            }
            [DimensionSpec::Colon(_), DimensionSpec::Colon(_)] => are_counted.then_some(Slip::SwapDeferred),
            _ => None,
        }
    }

    /// The constructs around a statement, from the innermost one outward.
    fn constructs(&self, statement: StatementId) -> impl Iterator<Item = &'t Construct> {
        let tree = self.tree;
        let enclosing_constructs =
            std::iter::successors(tree.construct_of[statement], |&construct| tree.constructs[construct].parent);
        enclosing_constructs.map(|construct| &tree.constructs[construct])
    }

    /// Returns whether a statement is inside a construct other than a loop.
    fn is_tested(&self, statement: StatementId) -> bool {
        let is_loop = |construct: &Construct| {
            construct.headers.first().is_some_and(|&header| {
                let kind = &self.tree.statements[header].kind;
                matches!(kind, StatementKind::Do { control: DoControl::Counted { .. }, .. })
            })
        };
        matches!(self.tree.statements[statement].kind, StatementKind::If { .. })
            || !self.constructs(statement).all(is_loop)
    }

    /// Returns the bounds of the enclosing loop whose variable occurs in an expression.
    fn counting(&self, statement: StatementId, expression: &Expression) -> Option<[&'t Expression; 2]> {
        let mut headers = self.constructs(statement).filter_map(|construct| construct.headers.first());
        let text = self.text(expression.span).to_ascii_lowercase();
        let words: BTreeSet<&str> =
            text.split(|character: char| !character.is_alphanumeric() && character != '_').collect();
        headers.find_map(|&header| match &self.tree.statements[header].kind {
            StatementKind::Do { control: DoControl::Counted { variable, lower, upper, .. }, .. } => {
                let name = variable.as_name()?;
                words.contains(self.tree.names.text(name.name)).then_some([lower.as_ref(), upper.as_ref()])
            }
            _ => None,
        })
    }

    /// Returns whether a loop covers a whole dimension, apart from a boundary.
    fn is_whole(&self, [first, last]: [&Expression; 2], dimension: &DimensionSpec) -> bool {
        let DimensionSpec::Explicit(lower, upper) = dimension else { return false };
        let without_border = |expression: &Expression| -> (String, bool) {
            let text = self.text(expression.span).to_ascii_lowercase().replace(' ', "");
            if text.parse::<i64>().is_ok_and(|number| number.abs() <= 4) {
                return (String::new(), true);
            }
            let sign_position = text
                .rfind(['+', '-'])
                .filter(|&position| text[position + 1..].parse::<i64>().is_ok_and(|number| number <= 4));
            (sign_position.map_or(text.as_str(), |position| &text[..position]).to_owned(), false)
        };
        let lower = lower.as_ref().map_or((String::new(), true), without_border);
        lower == without_border(first) && without_border(upper) == without_border(last)
    }

    /// Adds the slips that swap two extents in a call.
    fn call(&mut self, procedure: &Reference) {
        let [part] = procedure.parts.as_slice() else { return };
        let Some(extents) = self.procedures.get(self.tree.names.text(part.name.name)) else { return };
        let items = part.lists.iter().flat_map(|list| &list.items).zip(extents);
        let extent_arguments: Vec<&Expression> = items
            .filter(|(item, is_extent)| **is_extent && item.keyword.is_none())
            .filter_map(|(item, _)| item.expression())
            .collect();
        for pair in extent_arguments.windows(2) {
            let [first, second] = [pair[0].span, pair[1].span];
            let texts = [first, second].map(|span| self.text(span).to_owned());
            if texts[0].eq_ignore_ascii_case(&texts[1]) || !self.is_plain(first) || !self.is_plain(second) {
                continue;
            }
            let [text, second_text] = texts;
            self.found.push((Slip::Extents, vec![(range(first), second_text), (range(second), text)]));
        }
    }
}

fn range(span: Span) -> Range<usize> {
    span.start as usize..span.end as usize
}

/// The results for one kind of slip.
#[derive(Clone, Copy, Default, Debug)]
struct Shares {
    tried: usize,
    found: usize,
    possible: usize,
}

/// The sorted findings for a file.
type Told = BTreeSet<(u32, &'static str, String)>;

/// Sessions of `shapes` without and with `--possible`.
struct Sessions<'p> {
    plain: Session<'p, Shapes>,
    possible: Session<'p, Shapes>,
}

impl<'p> Sessions<'p> {
    fn new(project: &'p Project) -> Self {
        let options = |possible| ShapeOptions {
            facts: Vec::new(),
            describe_reads: None,
            solver: DecisionProcedure::Z3,
            report_possible: possible,
            rules: RULES,
            levels: Levels::default(),
        };
        Sessions { plain: Session::new(project, options(false)), possible: Session::new(project, options(true)) }
    }

    fn told(session: &Session<'p, Shapes>, path: &Path, bytes: &[u8]) -> Told {
        let view = session.project().view(path, bytes);
        let findings = session.analyse(&view).findings.into_iter();
        let shape_findings = findings.filter(|finding| finding.rule.code.starts_with('A'));
        shape_findings.map(|finding| (finding.location.start.line, finding.rule.code, finding.message)).collect()
    }
}

/// Tries the slips in one file. `turn` counts the slips of each kind, so that only every N-th is tried.
fn try_file(
    sessions: &Sessions<'_>,
    path: &Path,
    sampling_interval: usize,
    turn: &mut BTreeMap<Slip, usize>,
    shares: &mut BTreeMap<Slip, Shares>,
) {
    let Ok(bytes) = std::fs::read(path) else { return };
    let view = sessions.plain.project().view(path, bytes.as_slice());
    let mutants = Subject::new(&view, &bytes).slips();
    let sampled_mutants: Vec<(Slip, Edits)> = mutants
        .into_iter()
        .filter(|(mutation, _)| is_asked(*mutation))
        .filter(|(mutation, _)| {
            let turn = turn.entry(*mutation).or_default();
            *turn += 1;
            turn.is_multiple_of(sampling_interval)
        })
        .collect();
    if sampled_mutants.is_empty() {
        return;
    }
    let before = Sessions::told(&sessions.plain, path, &bytes);
    let possible_before = Sessions::told(&sessions.possible, path, &bytes);
    for (mutation, edits) in sampled_mutants {
        let text = replaced(&bytes, edits.iter().map(|(range, text)| (range.clone(), text.as_str())));
        let after = Sessions::told(&sessions.plain, path, &text);
        let is_found = !after.is_subset(&before);
        let is_possible = is_found || !Sessions::told(&sessions.possible, path, &text).is_subset(&possible_before);
        let counts = shares.entry(mutation).or_default();
        counts.tried += 1;
        counts.found += usize::from(is_found);
        counts.possible += usize::from(is_possible);
        if !is_found && std::env::var_os("CAMFORT_SHOW").is_some() {
            let line = bytes[..edits[0].0.start].iter().filter(|&&byte| byte == b'\n').count();
            let mutated_source = String::from_utf8_lossy(&text);
            let line_text = mutated_source.lines().nth(line).unwrap_or_default().trim().to_owned();
            println!(
                "{}:{} {mutation:?}{}: {line_text}",
                path.display(),
                line + 1,
                if is_possible { " (possible)" } else { "" }
            );
        }
    }
}

#[test]
fn slips_are_found() {
    let folder = std::env::var_os("CAMFORT_SLIPS").map_or_else(|| root().join("corpus/examples"), PathBuf::from);
    let sampling_interval = std::env::var("CAMFORT_EVERY").ok().and_then(|text| text.parse().ok()).unwrap_or(6);
    let files = fortran_files(&folder);
    let project = Project::load(&files, SourceOptions::default());
    let sessions = Sessions::new(&project);
    let (mut turn, mut shares) = (BTreeMap::new(), BTreeMap::new());
    for path in &files {
        try_file(&sessions, path, sampling_interval, &mut turn, &mut shares);
    }
    println!("| slip | there | tried | found | with --possible |\n|---|---|---|---|---|");
    let percent = |count: usize, total: usize| 100.0 * count as f64 / total.max(1) as f64;
    for (mutation, Shares { tried: tried_count, found: found_count, possible }) in &shares {
        println!("| {mutation:?} | {} | {tried_count} | {found_count} | {possible} |", turn[mutation]);
    }
    let counts_for = |mutation: Slip| shares.get(&mutation).copied().unwrap_or_default();
    let (swaps, wider) = (counts_for(Slip::SwapWhole), counts_for(Slip::LoopWider));
    assert!(swaps.tried >= 4 && percent(swaps.found, swaps.tried) >= 90.0, "{swaps:?}");
    assert!(wider.tried >= 50 && percent(wider.found, wider.tried) >= 50.0, "{wider:?}");
}
