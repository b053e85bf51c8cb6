//! Shortens the output of a derived `Debug`, by omitting empty fields and type names that say nothing new:
//! `Append { last_position: LogPosition { term: Term(1) }, entries: [] }` becomes `Append {last_position: {term: 1}}`.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::debug_tree::DebugTree;
use sim_run::process::watch;
use sim_run::trace::run_trace::{Effect, RunTrace};
use sim_run::trace::state::{Edit, StateChange};

use super::StepText;
use super::printed::{MAX_DEPTH, first_word, is_struct, words};

/// Shortens the values of one run.
pub(super) struct Abbreviator<'a> {
    /// The names with which the values of each field begin. If there are several, they are the variants of an enum.
    names: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

impl<'a> Abbreviator<'a> {
    pub(super) fn of(run: &'a RunTrace) -> Self {
        let states = run.events.iter().flat_map(|it| &it.changed).filter_map(|it| it.is.as_deref());
        let records =
            run.events.iter().flat_map(|it| &it.effects).filter_map(|effect| match effect {
                Effect::Write { record } => Some(&**record),
                _ => None,
            });
        Self::for_texts(run.messages.iter().map(|it| &*it.text).chain(states).chain(records))
    }

    fn for_texts(texts: impl Iterator<Item = &'a str>) -> Self {
        let mut names = BTreeMap::<_, BTreeSet<_>>::new();
        for text in texts {
            watch::cancellation_point();
            for (before, value) in text.split(": ").zip(text.split(": ").skip(1)) {
                if value.starts_with(char::is_uppercase)
                    && let Some(field) = words(before).last()
                {
                    names.entry(field).or_default().insert(first_word(value));
                }
            }
        }
        Self { names }
    }

    /// Shortens the prose. The notation stays as it is in the trace.
    pub(super) fn step_text(&self, text: StepText) -> StepText {
        StepText { prose: self.text(&text.prose, 0), ..text }
    }

    /// Describes a change, without a newtype that both values share: `term Term(1) -> Term(2)` becomes `term 1 -> 2`.
    pub(super) fn change(&self, change: &StateChange) -> StepText {
        let mut short = change.clone();
        if let Edit::Replaced(old, new) = &change.edit
            && first_word(old) == first_word(new)
            && let Some((old, new)) = without_name(old).zip(without_name(new))
        {
            short.edit = Edit::Replaced(old.into(), new.into());
        }
        self.step_text(StepText { notation: change.to_string(), prose: short.to_string() })
    }

    fn text(&self, mut rest: &str, depth: usize) -> String {
        let mut short = String::new();
        while depth < MAX_DEPTH
            && let Some(brackets) = DebugTree::split_line(rest)
        {
            short.push_str(brackets.head);
            short.push_str(&self.items(&brackets, depth + 1));
            rest = brackets.after_brackets();
            short.push_str(brackets.tail.strip_suffix(rest).unwrap_or_default());
        }
        short + rest
    }

    fn items(&self, brackets: &DebugTree<'_>, depth: usize) -> String {
        let items = brackets.children.iter();
        if is_struct(brackets) {
            return items.filter_map(|it| self.field(it, depth)).collect::<Vec<_>>().join(", ");
        }
        let items = items.map(|it| it.source);
        let name = first_word(brackets.children[0].source);
        let is_uniform =
            items.clone().all(|it| first_word(it.trim()) == name && it.ends_with(" }"));
        let item = |(index, item): (usize, &str)| match without_name(item.trim()) {
            Some(fields) if is_uniform && index > 0 => format!(" {}", self.text(fields, depth)),
            _ => self.text(item, depth),
        };
        items.enumerate().map(item).collect::<Vec<_>>().join(",")
    }

    /// Returns `None` if the field is empty.
    fn field(&self, item: &DebugTree<'_>, depth: usize) -> Option<String> {
        let (field, value) = (&*item.name, item.head);
        if field.is_empty() {
            return Some(self.text(value, depth)).filter(|it| !it.ends_with(':'));
        }
        if matches!(value, "[]" | "{}" | "()" | "\"\"") {
            return None;
        }
        let name = first_word(value);
        let noun = name[name.rfind(char::is_uppercase).unwrap_or(0)..].to_lowercase();
        let is_repeated = field.split('_').any(|word| word == noun)
            && self.names.get(field).is_some_and(|names| names.len() == 1 && names.contains(name));
        let value = without_name(value).filter(|_| is_repeated).unwrap_or(value);
        Some(format!("{field}: {}", self.text(value, depth)))
    }
}

/// Returns the content of a newtype, or the braces of a struct.
fn without_name(value: &str) -> Option<&str> {
    let brackets = DebugTree::split_line(value).filter(|it| {
        value.starts_with(char::is_uppercase)
            && it.before_brackets().trim_end() == first_word(value)
            && it.after_brackets().is_empty()
    })?;
    match &brackets.children[..] {
        [content] if brackets.head.ends_with('(') => Some(content.source),
        _ => is_struct(&brackets).then(|| &value[brackets.before_brackets().len()..]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn short(text: &str) -> String {
        Abbreviator::for_texts([text].into_iter()).text(text, 0)
    }

    #[test]
    fn repeated_names_and_empty_fields_are_omitted() {
        let append = "Append { last_position: LogPosition { term: Term(1) }, entries: [] } (lost)";
        assert_eq!(short(append), "Append {last_position: {term: 1}} (lost)");
        assert_eq!(short("[Peer { next: 1 }, Peer { next: 2 }]"), "[Peer {next: 1}, {next: 2}]");
    }

    #[test]
    fn variants_are_kept() {
        assert_eq!(short("A { result: Err(1) }"), "A {result: Err(1)}");
        let modes = "A { mode: FastMode(1) }; A { mode: SlowMode(1) }";
        assert_eq!(short(modes), "A {mode: FastMode(1)}; A {mode: SlowMode(1)}");
    }

    #[test]
    fn other_text_is_unchanged() {
        let deep = "(".repeat(10_000) + &")".repeat(10_000);
        for text in
            ["", "Vote(term 1, A,B)", "{x: []}", r#"("A { b: [] }")"#, "é { a: [é", ")(", &deep]
        {
            assert_eq!(short(text), text);
        }
    }
}
