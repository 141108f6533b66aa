//! The options `--select` and `--ignore`, which choose rules by code, name or code prefix.

use anyhow::ensure;
use camfort_diagnostics::{Levels, Rule};

use super::config_values::nearest_word;
use super::rules::RULES;

/// Returns the rules that the values of an option denote.
fn option_rules(option: &str, selectors: &[String]) -> anyhow::Result<Vec<&'static Rule>> {
    let mut rules = Vec::new();
    for selector in selectors {
        let matching_rules = RULES.select(selector);
        ensure!(!matching_rules.is_empty(), "{option}: {}", unknown_rule_message(selector));
        rules.extend(matching_rules);
    }
    Ok(rules)
}

/// Returns the error message for a word that is not a rule's code, name or code prefix.
pub(super) fn unknown_rule_message(selector: &str) -> String {
    let hint = match nearest_word(selector, &RULES.codes_and_names()) {
        Some(suggestion) => format!("did you mean '{suggestion}'?"),
        None => "`camfort-rs explain` lists the rules".to_owned(),
    };
    format!("unknown rule '{selector}'; {hint}")
}

/// Turns off the ignored rules and, if any are selected, all rules that are not selected. A rule that is selected by
/// its full code or name is on, whatever the configuration says.
pub(super) fn apply_rule_selection(levels: &mut Levels, selected: &[String], ignored: &[String]) -> anyhow::Result<()> {
    let selected_rules = option_rules("--select", selected)?;
    let ignored_rules = option_rules("--ignore", ignored)?;
    selected.iter().filter_map(|selector| RULES.find(selector)).for_each(|rule| levels.turn_on(rule));
    if !selected.is_empty() {
        levels.mark_selected();
        RULES.rules().filter(|rule| !selected_rules.contains(rule)).for_each(|rule| levels.turn_off(rule));
    }
    ignored_rules.into_iter().for_each(|rule| levels.turn_off(rule));
    Ok(())
}
