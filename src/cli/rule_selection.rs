//! The lists `select` and `ignore`, which choose rules by code, name or code prefix.

use anyhow::anyhow;
use camfort_diagnostics::{Levels, Rule};

use super::config_values::nearest_word;
use super::rules::RULES;

/// A list of rules in the configuration or on the command line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RuleList {
    Select,
    Ignore,
}

impl RuleList {
    /// Returns the name of the key and of the option.
    pub(super) fn key(self) -> &'static str {
        match self {
            RuleList::Select => "select",
            RuleList::Ignore => "ignore",
        }
    }

    /// Returns the rules that the values of the option denote.
    fn option_rules(self, selectors: &[String]) -> anyhow::Result<Vec<&'static Rule>> {
        let mut rules = Vec::new();
        for selector in selectors {
            let error = || anyhow!("--{}: {}", self.key(), unknown_rule_message(selector));
            rules.extend(matching_rules(selector).ok_or_else(error)?);
        }
        Ok(rules)
    }
}

/// Returns the rules that an item of a list denotes, or `None` if it is unknown.
pub(super) fn matching_rules(selector: &str) -> Option<Vec<&'static Rule>> {
    Some(RULES.select(selector)).filter(|rules| !rules.is_empty())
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
    let selected_rules = RuleList::Select.option_rules(selected)?;
    let ignored_rules = RuleList::Ignore.option_rules(ignored)?;
    selected.iter().filter_map(|selector| RULES.find(selector)).for_each(|rule| levels.turn_on(rule));
    if !selected.is_empty() {
        keep_only(levels, &selected_rules);
    }
    ignored_rules.into_iter().for_each(|rule| levels.turn_off(rule));
    Ok(())
}

/// Records that the user has selected some rules, and turns off all others.
pub(super) fn keep_only(levels: &mut Levels, selected_rules: &[&'static Rule]) {
    levels.mark_selected();
    RULES.rules().filter(|rule| !selected_rules.contains(rule)).for_each(|rule| levels.turn_off(rule));
}
