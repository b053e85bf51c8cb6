//! Substitutes variables in a value.

use std::collections::BTreeMap;

use crate::Diagnostic;
use crate::context::Context;
use crate::host_environment::how_to_set;
use crate::source::Position;

/// Expands `text`. A variable that the project does not set is looked up in each of `fallbacks`, and then in the
/// environment.
pub(crate) fn interpolate(
    cx: &mut Context,
    text: &str,
    at: &Position,
    fallbacks: &[&BTreeMap<String, String>],
) -> Result<String, Diagnostic> {
    Expansion { cx, at, fallbacks }.expand(text, 0)
}

struct Expansion<'a> {
    cx: &'a mut Context,
    at: &'a Position,
    fallbacks: &'a [&'a BTreeMap<String, String>],
}

impl Expansion<'_> {
    fn expand(&mut self, mut text: &str, depth: usize) -> Result<String, Diagnostic> {
        if depth > MAX_DEPTH {
            return Err(self
                .at
                .diagnostic("variables are nested too deeply", "simplify the value"));
        }
        let mut result = String::new();
        while let Some((before, after)) = text.split_once('$') {
            result += before;
            let (name, rest) = split_name(after);
            if let Some(inner) = after.strip_prefix('{') {
                let end = closing_brace(inner).ok_or_else(|| self.invalid())?;
                result += &self.substitute(&inner[..end], depth)?;
                text = &inner[end + 1..];
            } else if name.is_empty() {
                result.push('$');
                text = after.strip_prefix('$').unwrap_or(after);
            } else {
                result += &self.substitute(name, depth)?;
                text = rest;
            }
        }
        Ok(result + text)
    }

    /// Evaluates the text between `${` and `}`.
    fn substitute(&mut self, expression: &str, depth: usize) -> Result<String, Diagnostic> {
        let (name, modifier) = split_name(expression);
        if name.is_empty() {
            return Err(self.invalid());
        }
        let value = self.look_up(name, modifier.starts_with('-') || modifier.starts_with(":-"))?;
        if modifier.is_empty() {
            if value.is_none() {
                self.cx.warn(
                    self.at,
                    format!("the variable `{name}` is not set, so it is empty"),
                    how_to_set(name),
                );
            }
            return Ok(value.unwrap_or_default());
        }
        let (modifier, value) = match modifier.strip_prefix(':') {
            Some(rest) => (rest, value.filter(|value| !value.is_empty())),
            None => (modifier, value),
        };
        let (operator, operand) = modifier.split_at_checked(1).ok_or_else(|| self.invalid())?;
        match (operator, value) {
            ("-" | "?", Some(value)) => Ok(value),
            ("-", None) | ("+", Some(_)) => self.expand(operand, depth + 1),
            ("+", None) => Ok(String::new()),
            ("?", None) => {
                let reason = self.expand(operand, depth + 1)?;
                let separator = if reason.is_empty() { "" } else { ": " };
                let what =
                    format!("the required variable `{name}` has no value{separator}{reason}");
                self.cx.refuse_variable(name, self.at, what);
                Ok(String::new())
            }
            _ => Err(self.invalid()),
        }
    }

    fn look_up(&mut self, name: &str, has_default: bool) -> Result<Option<String>, Diagnostic> {
        if let Some(value) = self.cx.own_variable(name, self.at)? {
            return Ok(Some(value));
        }
        if let Some(value) = self.fallbacks.iter().find_map(|variables| variables.get(name)) {
            self.cx.charge(value.len(), self.at)?;
            return Ok(Some(value.clone()));
        }
        // A server with `${PASSWORD:?}` and its client with `${PASSWORD:-test}` must agree, as they do under Compose.
        if has_default && !self.cx.inherited.contains_key(name) {
            return Ok(None);
        }
        self.cx.inherit(name, self.at)
    }

    fn invalid(&self) -> Diagnostic {
        self.at.diagnostic(
            "invalid reference to a variable",
            "write `${NAME}` or `${NAME:-default}`, or `$$` for a literal dollar sign",
        )
    }
}

fn split_name(text: &str) -> (&str, &str) {
    if text.starts_with(|c: char| c.is_ascii_digit()) {
        return ("", text);
    }
    text.split_at(text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len()))
}

/// Finds the matching brace, or the first one if a default value leaves a brace open.
fn closing_brace(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (index, c) in text.char_indices() {
        match c {
            '{' => depth += 1,
            '}' if depth == 0 => return Some(index),
            '}' => depth -= 1,
            _ => {}
        }
    }
    text.find('}')
}

const MAX_DEPTH: usize = 32;
