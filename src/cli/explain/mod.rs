//! `camfort-rs explain TOPIC`.

mod schemes;
mod terms;

use std::path::{Path, PathBuf};

use anyhow::{Context, bail, ensure};
use camfort_diagnostics::{Location, explanation};
use camfort_project::analysis::Session;
use camfort_project::workspace::{Driver, OtherFiles, discovery, files};
use camfort_stencil::Assist;
use camfort_stencil::explain::{computation_page, specification_page};
use camfort_stencil::spec::{WORDS, word_page};

use self::terms::{term_names, term_page};
use super::Exit;
use super::arguments::ExplainArguments;
use super::caching::RunCache;
use super::config_values::nearest_word;
use super::flags::Flags;
use super::settings::Settings;
use super::terminal::Terminal;
use crate::RULES;

/// Prints the explanation of a topic or of all rules, or the list of rules.
pub(super) fn run(arguments: &ExplainArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let text = match &arguments.topic[..] {
        [] if arguments.all => explanation::reference_page(RULES),
        [] => rule_list(),
        [topic] if let Some((path, line)) = place(topic) => {
            explanation::plain_text(&statement_page(path, line, arguments, terminal)?)
        }
        words => topic_page(words.join(" ").trim(), arguments, terminal)?,
    };
    terminal.print(text.as_bytes())?;
    Ok(Exit::Clean)
}

/// Splits a topic such as `heat.f90:12`. A column may follow, as in a finding.
fn place(topic: &str) -> Option<(&Path, u32)> {
    let (path, number) = topic.rsplit_once(':')?;
    let number = number.parse().ok()?;
    Some(place(path).unwrap_or((Path::new(path), number)))
}

/// Loads the settings for some paths, and opens their cache.
fn open_settings(
    named_paths: &[PathBuf],
    arguments: &ExplainArguments,
    terminal: &mut Terminal,
) -> anyhow::Result<(Settings, RunCache)> {
    let mut settings = Settings::load(named_paths, Flags { source: arguments.source.clone(), ..Flags::default() })?;
    settings.report_warnings(terminal);
    let cache = if arguments.no_cache { RunCache::default() } else { RunCache::open(&settings) };
    settings.source.store = cache.store();
    Ok((settings, cache))
}

/// Returns the page on the statement in a line of a file, or below the specification in that line.
fn statement_page(
    path: &Path,
    line: u32,
    arguments: &ExplainArguments,
    terminal: &mut Terminal,
) -> anyhow::Result<String> {
    let named_paths = [path.to_path_buf()];
    let (settings, cache) = open_settings(&named_paths, arguments, terminal)?;
    let bytes = files::read(path).with_context(|| format!("cannot read '{}'", path.display()))?;
    let driver = Driver::new(None)?;
    let exclusions = settings.exclusions(None)?;
    let rest = || discovery::other_project_files(&named_paths, &exclusions);
    let other_files = OtherFiles::Always(&rest);
    let project = driver.build_project(&named_paths, &named_paths, settings.source.clone(), other_files, &mut || ());
    let project = project.reusing_results();
    let outcome = driver
        .install(|| Session::<Assist>::new(&project, settings.check_options()).analyse(&project.view(path, bytes)));
    cache.close(false, terminal);

    let has_line = |location: &Location, line| (location.start.line..=location.end.line).contains(&line);
    let specification = outcome.specifications.iter().find(|specification| has_line(&specification.location, line));
    let statement_line = specification.map_or(line, |specification| specification.statement.start.line);
    let computations =
        outcome.computations.iter().filter(|computation| has_line(&computation.location, statement_line));
    let page = computation_page(computations);
    ensure!(!page.is_empty(), "line {line} of '{}' has no array computation", path.display());
    Ok(explanation::wrapped_page(page.trim_end()))
}

/// Returns the text on a rule, a word of the specification language, a term, a file, a procedure or a specification.
/// The first of these that fits the topic wins.
fn topic_page(topic: &str, arguments: &ExplainArguments, terminal: &mut Terminal) -> anyhow::Result<String> {
    if let Some(rule) = RULES.find(topic) {
        return Ok(explanation::plain_text(&explanation::rule_page(rule)));
    }
    let plain_text = |page: &str| explanation::plain_text(&explanation::wrapped_page(page));
    if let Some(page) = word_page(topic.trim_end_matches(['=', ','])).or_else(|| term_page(topic)) {
        return Ok(plain_text(&page));
    }

    // A compiled program often has the name of its main program, so a bare name is never a file.
    let path = Path::new(topic);
    if schemes::is_unit_name(topic) {
        if let Some(page) = schemes::procedure_page(topic, arguments, terminal)? {
            return Ok(page);
        }
    } else if path.is_file() || discovery::is_fortran(path) {
        return schemes::file_page(path, arguments, terminal);
    }

    // A specification of more than one word has one of these signs, and no term does.
    if topic.contains(['(', ':', ',', '*', '/', '+']) {
        return Ok(plain_text(&specification_page(topic).with_context(|| format!("cannot explain '{topic}'"))?));
    }

    let topics =
        [RULES.codes_and_names(), WORDS.map(|entry| entry.word).to_vec(), vec!["operator"], term_names()].concat();
    match nearest_word(topic, &topics) {
        Some(suggestion) => bail!("unknown rule, term or procedure '{topic}'; did you mean '{suggestion}'?"),
        None => bail!("unknown rule, term or procedure '{topic}'; `camfort-rs explain` lists the rules"),
    }
}

fn rule_list() -> String {
    RULES.rules().map(|rule| format!("{}  {:<7}  {}\n", rule.code, rule.level.name(), rule.name)).collect()
}
