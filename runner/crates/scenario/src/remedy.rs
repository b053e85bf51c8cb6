//! Remedies of errors: as data, and in the words that follow from it.
//!
//! `set("count", "3").or(remove("clients"))` prints "write `count: 3`, or remove `clients`". So a remedy that is printed
//! can be applied, and a test applies each to the scenario that provoked it (`tests/scenarios/remedies.rs`).

use std::fmt;
use std::ops::Range;

use sim_text::suggest;

/// A remedy of an error. A plain text is advice: only the author can follow it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Remedy {
    /// Each of them is enough.
    changes: Vec<Change>,
    words: String,
}

/// Edits that correct an error together.
pub(super) type Change = Vec<Edit>;

/// An edit of the scenario, at the place that the error marks or near it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Edit {
    /// The marked text becomes this one.
    Write(String),
    /// The marked text becomes one of these names. Only the author knows which.
    Choose(Vec<String>),
    /// The nearest map gets this key and value.
    Set(String, String),
    /// The value with this path from the top becomes this one.
    SetAt(Vec<String>, String),
    /// The nearest key of this name goes, with its value.
    Remove(String),
    /// The value with this path from the top goes.
    RemoveAt(Vec<String>),
    /// The mark goes: a name of a list, or a key with its value.
    Cut,
    /// The entry of a list around the mark goes.
    CutEntry,
    /// These bytes become this text.
    Splice(Range<usize>, String),
}

/// Write this instead.
pub(super) fn write(text: impl Into<String>) -> Remedy {
    let text = text.into();
    Remedy::new(format!("write `{text}`"), Edit::Write(text))
}

/// The greatest value that is accepted.
pub(super) fn limit(value: impl Into<String>) -> Remedy {
    let value = value.into();
    let words = format!("the limit is `{value}`");
    write(value).in_words(words)
}

/// These bytes become this text.
pub(super) fn replace(bytes: Range<usize>, text: &str) -> Remedy {
    Remedy::new(format!("write `{text}`"), Edit::Splice(bytes, text.into()))
}

/// Write this key and value here.
pub(super) fn set(key: &str, value: impl Into<String>) -> Remedy {
    let value = value.into();
    Remedy::new(format!("write `{key}: {value}`"), Edit::Set(key.into(), value))
}

/// Write this value under these keys.
pub(super) fn set_at<const N: usize>(path: [&str; N], value: impl Into<String>) -> Remedy {
    let value = value.into();
    let mut shown = value.clone();
    for (depth, key) in path.iter().enumerate().rev() {
        shown = format!("{key}: {shown}");
        if depth > 0 {
            shown = format!("{{ {shown} }}");
        }
    }
    Remedy::new(format!("write `{shown}`"), Edit::SetAt(path.map(String::from).into(), value))
}

/// In place of a list's last key: behind its entries.
pub(super) const APPENDED: &str = "-";

/// Remove this key, which stands here or further out.
pub(super) fn remove(key: &str) -> Remedy {
    Remedy::new(format!("remove `{key}`"), Edit::Remove(key.into()))
}

/// Remove the value under these keys.
pub(super) fn remove_at<const N: usize>(path: [&str; N]) -> Remedy {
    let last = path.last().copied().unwrap_or_default();
    Remedy::new(format!("remove `{last}`"), Edit::RemoveAt(path.map(String::from).into()))
}

/// Remove what is marked.
pub(super) fn cut() -> Remedy {
    Remedy::new("remove it", Edit::Cut)
}

/// Remove the entry of a list in which the mark is.
pub(super) fn cut_entry() -> Remedy {
    Remedy::new("remove this entry", Edit::CutEntry)
}

/// One of these names. The words say which there are.
pub(super) fn choose<'a>(names: impl IntoIterator<Item = &'a str>, words: String) -> Remedy {
    Remedy::new(words, Edit::Choose(names.into_iter().map(String::from).collect()))
}

/// The name that a misspelt word probably means, or else one of the known ones.
pub(super) fn meant<'a>(
    word: &str,
    known: impl IntoIterator<Item = &'a str> + Clone,
    what_they_are: &str,
) -> Remedy {
    let words = suggest::did_you_mean(word, known.clone(), what_they_are);
    let edit = match suggest::closest(word, known.clone()) {
        Some(meant) => Edit::Write(meant.into()),
        None => Edit::Choose(known.into_iter().map(String::from).collect()),
    };
    Remedy::new(words, edit)
}

impl Remedy {
    fn new(words: impl Into<String>, edit: Edit) -> Self {
        Self { changes: vec![vec![edit]], words: words.into() }
    }

    /// The same edits in other words.
    pub(super) fn in_words(self, words: impl Into<String>) -> Self {
        Self { words: words.into(), ..self }
    }

    /// Another remedy, which is enough too.
    pub(super) fn or(mut self, other: impl Into<Self>) -> Self {
        let other = other.into();
        self.changes.extend(other.changes);
        Self { words: joined(&self.words, "or", &other.words), ..self }
    }

    /// Both remedies, which are needed together.
    pub(super) fn and(self, other: Self) -> Self {
        let both = self.changes.iter().flat_map(|one| {
            other.changes.iter().map(|other| one.iter().chain(other).cloned().collect())
        });
        Self { changes: both.collect(), words: joined(&self.words, "and", &other.words) }
    }

    /// The reason, or a rule to remember.
    pub(super) fn because(self, reason: impl fmt::Display) -> Self {
        Self { words: format!("{}: {reason}", self.words), ..self }
    }

    /// The changes, each of which is enough.
    pub(super) fn changes(&self) -> &[Change] {
        &self.changes
    }

    /// A remedy for a text that is not YAML: words, and edits of its bytes.
    pub(super) fn of_text(words: String, edits: Vec<sim_yaml::Edit>) -> Self {
        let change: Change = edits.into_iter().map(|(at, with)| Edit::Splice(at, with)).collect();
        let changes = if change.is_empty() { Vec::new() } else { vec![change] };
        Self { changes, words }
    }

    /// A remedy that came as a text, from a type that reads a value. Its notations in backticks may stand in place of
    /// the value.
    pub(super) fn from_text(text: &str) -> Self {
        let notations: Vec<String> = text.split('`').skip(1).step_by(2).map(String::from).collect();
        let choice = (!notations.is_empty()).then(|| vec![Edit::Choose(notations)]);
        Self { changes: choice.into_iter().collect(), words: text.into() }
    }
}

/// "write `a`", "write `b`": "write `a` or `b`".
fn joined(one: &str, and: &str, other: &str) -> String {
    let verb = one.split(' ').next().unwrap_or_default();
    match other.strip_prefix(verb).filter(|rest| rest.starts_with(" `")) {
        Some(rest) => format!("{one} {and}{rest}"),
        None => format!("{one}, {and} {other}"),
    }
}

impl fmt::Display for Remedy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words)
    }
}

impl From<&str> for Remedy {
    fn from(advice: &str) -> Self {
        Self { changes: Vec::new(), words: advice.into() }
    }
}

impl From<String> for Remedy {
    fn from(advice: String) -> Self {
        Self { changes: Vec::new(), words: advice }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_words_follow_from_the_edits() {
        let said = |remedy: Remedy| remedy.to_string();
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
    fn a_text_names_the_notations_that_it_has_in_backticks() {
        let remedy = Remedy::from_text("write `5min` or `5ms`");
        let notations = ["5min", "5ms"].map(String::from).into();
        assert_eq!(remedy.changes(), [vec![Edit::Choose(notations)]]);
        assert!(Remedy::from_text("the limit is 2^64 - 1").changes().is_empty());
    }
}
