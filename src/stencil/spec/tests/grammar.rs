//! Tests that the parser accepts every sentence derived from the grammar file.

use crate::spec::parse;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed, TestRng, TestRunner};
use std::collections::BTreeMap;

const GRAMMAR: &str = include_str!("../../../../grammar/specification.ebnf");

enum Expression {
    Terminal(String),
    Rule(String),
    Sequence(Vec<Expression>),
    Choice(Vec<Expression>),
    Optional(Box<Expression>),
    Repeated(Box<Expression>),
    /// All of these expressions, in any order.
    Interleaved(Vec<Expression>),
}

/// Returns the tokens of the grammar file: names, quoted terminals and signs, without the comments `(* … *)`.
fn grammar_tokens() -> Vec<String> {
    let mut tokens = Vec::new();
    let mut rest = GRAMMAR.trim_start();
    while let Some(first) = rest.chars().next() {
        let length = if rest.starts_with("(*") {
            let end = rest.find("*)").expect("a closed comment") + 2;
            rest = rest[end..].trim_start();
            continue;
        } else if first == '"' {
            rest[1..].find('"').expect("a closed terminal") + 2
        } else {
            rest.find(|character: char| !character.is_ascii_alphanumeric() && character != '-')
                .unwrap_or(rest.len())
                .max(1)
        };
        tokens.push(rest[..length].to_owned());
        rest = rest[length..].trim_start();
    }
    tokens
}

fn rules() -> BTreeMap<String, Expression> {
    let mut tokens: Vec<String> = grammar_tokens();
    tokens.reverse();
    let mut rules = BTreeMap::new();
    while let Some(name) = tokens.pop() {
        assert_eq!(tokens.pop().as_deref(), Some("="), "after {name}");
        let rule = choice(&mut tokens);
        assert_eq!(tokens.pop().as_deref(), Some(";"), "at the end of {name}");
        assert!(rules.insert(name, rule).is_none());
    }
    rules
}

fn choice(tokens: &mut Vec<String>) -> Expression {
    Expression::Choice(operands(tokens, "|", interleaved))
}

fn interleaved(tokens: &mut Vec<String>) -> Expression {
    let mut operands = operands(tokens, "&", sequence);
    if operands.len() == 1 { operands.remove(0) } else { Expression::Interleaved(operands) }
}

fn operands(tokens: &mut Vec<String>, sign: &str, operand: fn(&mut Vec<String>) -> Expression) -> Vec<Expression> {
    let mut operands = vec![operand(tokens)];
    while tokens.last().is_some_and(|token| token == sign) {
        tokens.pop();
        operands.push(operand(tokens));
    }
    operands
}

fn sequence(tokens: &mut Vec<String>) -> Expression {
    let mut items = Vec::new();
    while let Some(token) =
        tokens.last().filter(|token| !matches!(token.as_str(), "|" | "&" | ";" | ")" | "]" | "}")).cloned()
    {
        tokens.pop();
        let mut bracketed = |closer: &str| {
            let contents = choice(tokens);
            assert_eq!(tokens.pop().as_deref(), Some(closer));
            Box::new(contents)
        };
        items.push(match token.as_str() {
            "(" => *bracketed(")"),
            "[" => Expression::Optional(bracketed("]")),
            "{" => Expression::Repeated(bracketed("}")),
            terminal if terminal.starts_with('"') => Expression::Terminal(terminal.trim_matches('"').to_owned()),
            name => Expression::Rule(name.to_owned()),
        });
    }
    Expression::Sequence(items)
}

/// Derives random sentences from the grammar. Generated names are short, so that none is a keyword by chance.
struct Generator<'a> {
    rules: &'a BTreeMap<String, Expression>,
    rng: TestRng,
}

impl Generator<'_> {
    fn random_below(&mut self, limit: usize) -> usize {
        (self.rng.next_u32() as usize) % limit
    }

    /// Appends the tokens of a derivation. Deep derivations prefer alternatives that terminate.
    fn derive(&mut self, expression: &Expression, depth: usize, tokens: &mut Vec<String>) {
        match expression {
            Expression::Terminal(text) => tokens.push(text.clone()),
            Expression::Rule(name) => {
                let rule = self.rules.get(name).unwrap_or_else(|| panic!("rule {name}"));
                let mut rule_tokens = Vec::new();
                self.derive(rule, depth + 1, &mut rule_tokens);
                if name.chars().all(|character| character.is_ascii_uppercase()) {
                    tokens.push(rule_tokens.concat())
                } else {
                    tokens.append(&mut rule_tokens)
                }
            }
            Expression::Sequence(items) => items.iter().for_each(|item| self.derive(item, depth, tokens)),
            Expression::Choice(alternatives) => {
                // The alternatives that do not recurse come last.
                let first = if depth > 12 { alternatives.len() - 1 } else { 0 };
                let choice = first + self.random_below(alternatives.len() - first);
                self.derive(&alternatives[choice], depth, tokens);
            }
            Expression::Optional(operand) => {
                if self.random_below(2) == 0 {
                    self.derive(operand, depth, tokens);
                }
            }
            Expression::Interleaved(operands) => {
                let mut derivations = Vec::new();
                for operand in operands {
                    let mut part_tokens = Vec::new();
                    self.derive(operand, depth, &mut part_tokens);
                    let position = self.random_below(derivations.len() + 1);
                    derivations.insert(position, part_tokens);
                }
                derivations.retain(|part_tokens| !part_tokens.is_empty());
                for (position, part_tokens) in derivations.into_iter().enumerate() {
                    tokens.extend((position > 0 && self.random_below(2) == 0).then(|| ",".to_owned()));
                    tokens.extend(part_tokens);
                }
            }
            Expression::Repeated(operand) => {
                let limit = if depth > 12 { 1 } else { 3 };
                for _ in 0..self.random_below(limit) {
                    self.derive(operand, depth, tokens);
                }
            }
        }
    }

    /// Joins tokens with at least one blank between words and any number elsewhere, and randomises the letter case.
    fn spell(&mut self, tokens: &[String]) -> String {
        let mut text = String::new();
        for token in tokens {
            let is_word = |character: Option<char>| {
                character.is_some_and(|character| character.is_ascii_alphanumeric() || character == '_')
            };
            let needs_blank = is_word(text.chars().last()) && is_word(token.chars().next());
            text.push_str(&" ".repeat(usize::from(needs_blank) + self.random_below(2)));
            let capital = self.random_below(4) == 0;
            text.push_str(&if capital { token.to_ascii_uppercase() } else { token.clone() });
        }
        text
    }
}

#[test]
fn sentences_of_the_grammar_are_read_and_broken_ones_refused_inside_the_line() {
    let rules = rules();
    let mut runner = TestRunner::new(Config { rng_seed: RngSeed::Fixed(7), ..Config::default() });
    let mut generator = Generator { rules: &rules, rng: runner.new_rng() };
    let start = Expression::Rule("specification".to_owned());
    let (mut read, mut refused) = (0, 0);
    for _ in 0..3000 {
        let mut tokens = Vec::new();
        generator.derive(&start, 0, &mut tokens);
        let text = generator.spell(&tokens);
        match parse(text.as_bytes()) {
            Ok(_) => read += 1,
            // The grammar does not limit the size of a product.
            Err(error) if ["multiplied out", "small"].iter().any(|limit| error.expected.contains(limit)) => {}
            Err(error) => panic!("{text}\n{error} at {}", error.offset),
        }
        let position = generator.random_below(tokens.len());
        match generator.random_below(3) {
            0 => drop(tokens.remove(position)),
            1 => tokens.insert(
                position,
                ["::", "(", ")", "+", "*", "=", "%", "0", "depth", "?"][generator.random_below(10)].to_owned(),
            ),
            _ => tokens.truncate(position),
        }
        let mutant = generator.spell(&tokens);
        if let Err(error) = parse(mutant.as_bytes()) {
            refused += 1;
            assert!(error.offset + error.length <= mutant.len() && !error.expected.is_empty(), "{mutant}: {error:?}");
        }
    }
    assert!(read > 2000 && refused > 1000, "{read} read, {refused} refused");
}
