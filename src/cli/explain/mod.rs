//! `camfort-rs explain TOPIC`.

mod terms;

use anyhow::{Context, bail};
use camfort_diagnostics::explanation;
use camfort_stencil::explain::specification_page;
use camfort_stencil::spec::{WORDS, word_page};

use self::terms::{term_names, term_page};
use super::Exit;
use super::arguments::ExplainArguments;
use super::config_values::nearest_word;
use super::terminal::Terminal;
use crate::RULES;

/// Prints the explanation of a topic or of all rules, or the list of rules.
pub(super) fn run(arguments: &ExplainArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let text = match &arguments.topic[..] {
        [] if arguments.all => explanation::reference_page(RULES),
        [] => rule_list(),
        words => topic_page(words.join(" ").trim())?,
    };
    terminal.print(text.as_bytes())?;
    Ok(Exit::Clean)
}

/// Returns the page on a rule, a word of the specification language, a term or a specification.
fn topic_page(topic: &str) -> anyhow::Result<String> {
    if let Some(rule) = RULES.find(topic) {
        return Ok(explanation::rule_page(rule));
    }
    if let Some(page) = word_page(topic.trim_end_matches(['=', ','])).or_else(|| term_page(topic)) {
        return Ok(explanation::wrapped_page(&page));
    }
    // A specification of more than one word has one of these signs, and no term does.
    if topic.contains(['(', ':', ',', '*', '/', '+']) {
        let page = specification_page(topic).with_context(|| format!("cannot explain '{topic}'"))?;
        return Ok(explanation::wrapped_page(&page));
    }

    let topics = [RULES.codes_and_names(), WORDS.map(|entry| entry.word).to_vec(), term_names()].concat();
    match nearest_word(topic, &topics) {
        Some(suggestion) => bail!("unknown rule or term '{topic}'; did you mean '{suggestion}'?"),
        None => bail!("unknown rule or term '{topic}'; `camfort-rs explain` lists the rules"),
    }
}

fn rule_list() -> String {
    RULES.rules().map(|rule| format!("{}  {:<7}  {}\n", rule.code, rule.level.name(), rule.name)).collect()
}
