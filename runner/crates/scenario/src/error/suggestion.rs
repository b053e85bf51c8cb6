//! Suggested fixes for scenario errors. Each fix consists of machine-applicable edits and help text that describes
//! them.
//!
//! For example, `set("count", "3").or(remove("clients"))` prints "write `count: 3`, or remove `clients`". A test
//! applies every fix to the scenario that caused the error, to verify that the advice works.

use std::fmt;
use std::ops::Range;

use sim_text::suggest;

/// A suggested fix for an error. A fix that is created from a plain string contains only help text, so it must be
/// applied manually.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct SuggestedFix {
    /// Alternative changes, any one of which fixes the error.
    changes: Vec<EditSet>,
    words: String,
}

/// A set of edits that must be applied together.
pub(crate) type EditSet = Vec<ScenarioEdit>;

/// An edit to a scenario. Most edits are located relative to the text that the error highlights.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum ScenarioEdit {
    /// Replace the highlighted text.
    Write(String),
    /// Replace the highlighted text with one of these names, chosen by the user.
    Choose(Vec<String>),
    /// Set a key in the nearest enclosing map.
    Set(String, String),
    /// Set the value at a key path that starts at the top level of the scenario.
    SetAt(Vec<String>, String),
    /// Remove this key from the nearest enclosing map that has it.
    Remove(String),
    /// Remove the value at a key path that starts at the top level of the scenario.
    RemoveAt(Vec<String>),
    /// Remove the highlighted list item or map entry.
    Cut,
    /// Remove the list entry that encloses the highlighted text.
    CutEntry,
    /// Replace a byte range.
    Splice(Range<usize>, String),
}

/// Suggests replacing the highlighted text.
pub(crate) fn write(text: impl Into<String>) -> SuggestedFix {
    let text = text.into();
    SuggestedFix::new(format!("write `{text}`"), ScenarioEdit::Write(text))
}

/// Suggests using the maximum allowed value.
pub(crate) fn limit(value: impl Into<String>) -> SuggestedFix {
    let value = value.into();
    let words = format!("the limit is `{value}`");
    write(value).in_words(words)
}

/// Suggests replacing a byte range.
pub(crate) fn replace(bytes: Range<usize>, text: &str) -> SuggestedFix {
    SuggestedFix::new(format!("write `{text}`"), ScenarioEdit::Splice(bytes, text.into()))
}

/// Suggests setting a key in the enclosing map.
pub(crate) fn set(key: &str, value: impl Into<String>) -> SuggestedFix {
    let value = value.into();
    SuggestedFix::new(format!("write `{key}: {value}`"), ScenarioEdit::Set(key.into(), value))
}

/// Suggests setting the value at `path`, a sequence of keys that starts at the top level of the scenario.
pub(crate) fn set_at<const N: usize>(path: [&str; N], value: impl Into<String>) -> SuggestedFix {
    let value = value.into();
    let mut shown = value.clone();
    for (depth, key) in path.iter().enumerate().rev() {
        shown = format!("{key}: {shown}");
        if depth > 0 {
            shown = format!("{{ {shown} }}");
        }
    }
    SuggestedFix::new(
        format!("write `{shown}`"),
        ScenarioEdit::SetAt(path.map(String::from).into(), value),
    )
}

/// A special path segment. When it is the last segment of a path, the value is appended to the list at that path.
pub(crate) const APPENDED: &str = "-";

/// Suggests removing a key from the nearest enclosing map that has it.
pub(crate) fn remove(key: &str) -> SuggestedFix {
    SuggestedFix::new(format!("remove `{key}`"), ScenarioEdit::Remove(key.into()))
}

/// Suggests removing the value at `path`, a sequence of keys that starts at the top level of the scenario.
pub(crate) fn remove_at<const N: usize>(path: [&str; N]) -> SuggestedFix {
    let last = path.last().copied().unwrap_or_default();
    SuggestedFix::new(
        format!("remove `{last}`"),
        ScenarioEdit::RemoveAt(path.map(String::from).into()),
    )
}

/// Suggests removing the highlighted text.
pub(crate) fn cut() -> SuggestedFix {
    SuggestedFix::new("remove it", ScenarioEdit::Cut)
}

/// Suggests removing the enclosing list entry.
pub(crate) fn cut_entry() -> SuggestedFix {
    SuggestedFix::new("remove this entry", ScenarioEdit::CutEntry)
}

/// Suggests choosing one of `names`. `words` is the help text, which should list the names.
pub(crate) fn choose<'a>(names: impl IntoIterator<Item = &'a str>, words: String) -> SuggestedFix {
    SuggestedFix::new(words, ScenarioEdit::Choose(names.into_iter().map(String::from).collect()))
}

/// Suggests the closest match for a misspelt word. If there is no close match, lists all known names instead.
pub(crate) fn did_you_mean<'a>(
    word: &str,
    known: impl IntoIterator<Item = &'a str> + Clone,
    what_they_are: &str,
) -> SuggestedFix {
    let words = suggest::did_you_mean(word, known.clone(), what_they_are);
    let edit = match suggest::closest(word, known.clone()) {
        Some(meant) => ScenarioEdit::Write(meant.into()),
        None => ScenarioEdit::Choose(known.into_iter().map(String::from).collect()),
    };
    SuggestedFix::new(words, edit)
}

impl SuggestedFix {
    fn new(words: impl Into<String>, edit: ScenarioEdit) -> Self {
        Self { changes: vec![vec![edit]], words: words.into() }
    }

    /// Replaces the help text, keeping the edits.
    pub(crate) fn in_words(self, words: impl Into<String>) -> Self {
        Self { words: words.into(), ..self }
    }

    /// Adds an alternative fix.
    pub(crate) fn or(mut self, other: impl Into<Self>) -> Self {
        let other = other.into();
        self.changes.extend(other.changes);
        Self { words: joined(&self.words, "or", &other.words), ..self }
    }

    /// Combines two fixes that must both be applied.
    pub(crate) fn and(self, other: Self) -> Self {
        let both = self.changes.iter().flat_map(|one| {
            other.changes.iter().map(|other| one.iter().chain(other).cloned().collect())
        });
        Self { changes: both.collect(), words: joined(&self.words, "and", &other.words) }
    }

    /// Appends an explanation to the help text.
    pub(crate) fn because(self, reason: impl fmt::Display) -> Self {
        Self { words: format!("{}: {reason}", self.words), ..self }
    }

    /// The alternative changes, any one of which fixes the error.
    pub(crate) fn changes(&self) -> &[EditSet] {
        &self.changes
    }

    /// Creates a fix for a syntax error from help text and byte-range edits.
    pub(crate) fn of_text(words: String, edits: Vec<sim_yaml::TextEdit>) -> Self {
        let change: EditSet =
            edits.into_iter().map(|(at, with)| ScenarioEdit::Splice(at, with)).collect();
        let changes = if change.is_empty() { Vec::new() } else { vec![change] };
        Self { changes, words }
    }

    /// Creates a fix from the help text of a value parser. Each example in backticks is treated as a possible
    /// replacement value.
    pub(crate) fn from_text(text: &str) -> Self {
        let notations: Vec<String> = text.split('`').skip(1).step_by(2).map(String::from).collect();
        let choice = (!notations.is_empty()).then(|| vec![ScenarioEdit::Choose(notations)]);
        Self { changes: choice.into_iter().collect(), words: text.into() }
    }
}

/// Joins two suggestions without repeating the verb: "write `a`" and "write `b`" become "write `a` or `b`".
fn joined(one: &str, and: &str, other: &str) -> String {
    let verb = one.split(' ').next().unwrap_or_default();
    match other.strip_prefix(verb).filter(|rest| rest.starts_with(" `")) {
        Some(rest) => format!("{one} {and}{rest}"),
        None => format!("{one}, {and} {other}"),
    }
}

impl fmt::Display for SuggestedFix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words)
    }
}

impl From<&str> for SuggestedFix {
    fn from(advice: &str) -> Self {
        Self { changes: Vec::new(), words: advice.into() }
    }
}

impl From<String> for SuggestedFix {
    fn from(advice: String) -> Self {
        Self { changes: Vec::new(), words: advice }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_text_is_generated_from_the_edits() {
        let said = |remedy: SuggestedFix| remedy.to_string();
        assert_eq!(
            said(set("count", "3").or(remove("clients"))),
            "write `count: 3`, or remove `clients`"
        );
        assert_eq!(said(write("5min").or(write("5ms"))), "write `5min` or `5ms`");
        let phases = set("chaos", "60s").and(set("calm", "10s")).because("a swarm has two phases");
        assert_eq!(said(phases), "write `chaos: 60s` and `calm: 10s`: a swarm has two phases");
        assert_eq!(said(set_at(["run", "for"], "30s")), "write `run: { for: 30s }`");
    }

    #[test]
    fn examples_in_backticks_become_choices() {
        let remedy = SuggestedFix::from_text("write `5min` or `5ms`");
        let notations = ["5min", "5ms"].map(String::from).into();
        assert_eq!(remedy.changes(), [vec![ScenarioEdit::Choose(notations)]]);
        assert!(SuggestedFix::from_text("the limit is 2^64 - 1").changes().is_empty());
    }
}
