//! A property test: if `check` rejects an edit to a statement that `infer` annotated, `guard` reports that edit without
//! any comments. The edits change one token each. They are made in the kernels of `tests/fixtures`.

use std::ops::Range;
use std::process::Command;
use std::rc::Rc;

use camfort_project::analysis::analyse;
use camfort_project::workspace::{Project, SourceOptions};

use camfort_stencil::{Check, CheckOptions, Infer, InferOptions, StencilOptions, Verdict};
use regex::Regex;

use crate::common::{Folder, fortran_files, root};

/// Returns the edits of one token in a line: another sign, number, name or operator, or a reference without its list.
fn edits(line: &str, tokens: &Regex) -> Vec<(Range<usize>, String)> {
    let tokens: Vec<_> = tokens.find_iter(line.split('!').next().unwrap_or(line)).collect();
    let is_name = |text: &str| text.starts_with(char::is_alphabetic);
    let has_list = |end: usize| line[end..].starts_with('(');
    let mut edits = Vec::new();
    for (number, token) in tokens.iter().enumerate() {
        let replacement = match token.as_str() {
            // For `guard`, a sum of whole arrays is pointwise whatever their lower bounds, and so is not compared.
            "+" | "-" | "*" if !line.contains('(') => None,
            // It sees the same elements in `f(i+m)` and `f(i-m)`, if `m` has a symmetric range.
            "+" if line[token.end()..].starts_with("m)") => None,
            "+" => Some("-".to_owned()),
            "-" => Some("+".to_owned()),
            "*" => Some("/".to_owned()),
            text if is_name(text) => {
                let mut others = tokens[number..].iter().chain(&tokens).filter(|other| other.as_str() != text);
                let other =
                    others.find(|other| is_name(other.as_str()) && has_list(other.end()) == has_list(token.end()));
                other.map(|other| other.as_str().to_owned())
            }
            text => text.parse().ok().map(|value: u64| (value + 1).to_string()),
        };
        edits.extend(replacement.map(|text| (token.range(), text)));
        let list = line[token.end()..].split_inclusive(')').next().filter(|list| list.contains(':'));
        if let Some(list) = list.filter(|list| list.rfind('(') == Some(0) && is_name(token.as_str())) {
            edits.push((token.end()..token.end() + list.len(), String::new()));
        }
    }
    edits
}

fn without_comments(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| !line.trim_start().starts_with('!')).collect()
}

/// Returns whether gfortran accepts the edited file. Replacing a name may, for example, assign to a function.
fn is_valid(folder: &Folder) -> bool {
    let mut command = Command::new("gfortran");
    command.args(["-fsyntax-only", "-ffree-line-length-none", "a.f90"]).current_dir(folder.path("new"));
    command.output().expect("gfortran is installed").status.success()
}

#[test]
fn guard_reports_every_edit_that_check_rejects() {
    let (project, tokens) = (Project::load(&[], SourceOptions::default()), Regex::new(r"\w+|\*\*|[-+*]").unwrap());
    let (mut candidates, options) = (Vec::new(), || InferOptions {
        stencils: StencilOptions { annotates_all: false, ..StencilOptions::default() },
        ..InferOptions::default()
    });
    for path in ["infer/slips", "guard/slips", "infer/specifications"]
        .iter()
        .flat_map(|name| fortran_files(&root().join("tests/fixtures").join(name)))
    {
        if path.extension().is_none_or(|extension| extension != "f90") {
            continue;
        }
        let Ok(text) = std::fs::read_to_string(&path) else { continue };
        let plain = without_comments(&text);
        let inferred = analyse::<Infer>(&project.view(&path, plain.as_bytes()), options());
        let annotated = camfort_diagnostics::edit::apply_insertions(plain.as_bytes(), &inferred.insertions);
        let annotated: Rc<str> = String::from_utf8(annotated).unwrap().into();
        let (mut start, mut is_annotated) = (0, false);
        for line in annotated.split_inclusive('\n') {
            if is_annotated {
                for (range, new) in edits(line, &tokens) {
                    candidates.push((annotated.clone(), start + range.start..start + range.end, new));
                }
            }
            (start, is_annotated) = (start + line.len(), line.trim_start().starts_with("!="));
        }
    }
    let (mut rejected_count, mut missed) = (0, String::new());
    for (annotated, range, new) in candidates.iter().step_by(candidates.len().div_ceil(3000)) {
        let edited = format!("{}{new}{}", &annotated[..range.start], &annotated[range.end..]);
        let view = project.view("a.f90".as_ref(), edited.as_bytes());
        let verdicts = analyse::<Check>(&view, CheckOptions::default()).verdicts;
        if verdicts.count(Verdict::Fails) == 0 || !view.outline().unparsed_statements.is_empty() {
            continue;
        }
        rejected_count += 1;
        let folder =
            Folder::with(&[("old/a.f90", &without_comments(annotated)), ("new/a.f90", &without_comments(&edited))]);
        if !folder.run(&["guard", "--base", "old", "new"]).output.contains("[G0") && is_valid(&folder) {
            let number = annotated[..range.start].matches('\n').count();
            let [old, new] = [&**annotated, &edited].map(|text| text.lines().nth(number).unwrap_or_default().trim());
            missed += &format!("{old}   =>   {new}\n");
        }
    }
    assert!(rejected_count >= 1000, "only {rejected_count} edits were rejected");
    assert!(missed.is_empty(), "guard is silent on these of {rejected_count} edits:\n{missed}");
}
