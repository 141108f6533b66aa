//! `camfort-rs explain CODE`.

use anyhow::bail;
use camfort_diagnostics::explanation;
use camfort_stencil::spec::word_page;

use super::Exit;
use super::arguments::ExplainArguments;
use super::terminal::Terminal;
use crate::RULES;

/// Prints the explanation of one rule, of all rules or of a word of the specification language, or the list of rules.
pub(super) fn run(arguments: &ExplainArguments, terminal: &mut Terminal) -> anyhow::Result<Exit> {
    let text = match &arguments.code {
        Some(code) => match RULES.find(code) {
            Some(rule) => explanation::rule_page(rule),
            None => match word_page(code) {
                Some(page) => explanation::wrapped_page(&page),
                None => bail!("unknown rule or word '{code}'; `camfort-rs explain` lists the rules"),
            },
        },
        None if arguments.all => explanation::reference_page(RULES),
        None => rule_list(),
    };
    terminal.print(text.as_bytes())?;
    Ok(Exit::Clean)
}

fn rule_list() -> String {
    RULES.rules().map(|rule| format!("{}  {:<7}  {}\n", rule.code, rule.default_level().name(), rule.name)).collect()
}
