//! Shared by all checks: the recorded errors, and words with their positions.

use std::ops::Range;

use sim_core::time::{Duration, Time};
use sim_yaml::{Node, Value};

use crate::de::{At, OneOrMore};
use crate::error::Problem;
use crate::remedy::{Remedy, cut, limit, set_at};
use crate::schema::Maybe;

/// The text that is checked, and the errors and warnings about it.
pub(super) struct Checker<'a> {
    pub(super) text: &'a str,
    pub(super) problems: Vec<Problem>,
    /// Settings that are accepted, but have no effect or another one than written.
    pub(super) warnings: Vec<Problem>,
    /// The end of a swarm's chaos.
    pub(super) chaos: Option<Time>,
    /// The names of the messages of embedded protocols, which the released [`Vocabulary`](crate::Vocabulary) has no place for.
    pub(super) embedded_messages: &'a [String],
}

/// A part of a value, and its position.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Word<'a> {
    pub(super) text: &'a str,
    pub(super) span: Range<usize>,
    /// Whether the file contains the text literally, so that its parts have positions too.
    literal: bool,
}

impl Checker<'_> {
    /// Records an error, with what to write instead.
    pub(super) fn error(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        remedy: impl Into<Remedy>,
    ) {
        self.problems.push(Problem::at(span.clone(), what).help(remedy));
    }

    /// Records an error in a value, which then has no result.
    pub(super) fn reject<T>(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        remedy: impl Into<Remedy>,
    ) -> Option<T> {
        self.error(span, what, remedy);
        None
    }

    /// Records that a setting is accepted but not applied as written, with what to write instead.
    pub(super) fn warn(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        remedy: impl Into<Remedy>,
    ) {
        let what = format!("warning: {}", what.into());
        self.warnings.push(Problem::at(span.clone(), what).help(remedy));
    }

    /// Whether an error within these bytes is recorded already.
    pub(super) fn has_error_in(&self, bytes: &Range<usize>) -> bool {
        let starts = self.problems.iter().filter_map(|problem| problem.span.as_ref());
        starts.into_iter().any(|span| bytes.contains(&span.start))
    }

    /// Records that a part of the scenario is missing.
    pub(super) fn missing(&mut self, what: &str, remedy: impl Into<Remedy>) {
        self.problems.push(Problem::new(what).help(remedy));
    }

    /// A value of the file as a word.
    pub(super) fn word<'v>(&self, span: &Range<usize>, value: &'v str) -> Word<'v> {
        let written = self.text.get(span.clone()).unwrap_or_default();
        let inner = written.strip_prefix(['"', '\'']).unwrap_or(written);
        let shift = written.len() - inner.len();
        let literal = inner.starts_with(value);
        let span = if literal {
            span.start + shift..span.start + shift + value.len()
        } else {
            span.clone()
        };
        Word { text: value, span, literal }
    }

    /// The names in a list, each once. `find` looks up a name, and reports an unknown one.
    pub(super) fn names(
        &mut self,
        list: &Maybe<OneOrMore<At<String>>>,
        mut find: impl FnMut(&mut Self, &At<String>) -> Option<&'static str>,
    ) -> Vec<&'static str> {
        let mut found = Vec::new();
        for name in section(list).map_or(&[][..], |list| &list.0) {
            let Some(known) = find(self, name) else { continue };
            if found.contains(&known) {
                self.error(&name.span, format!("`{known}` is listed twice"), cut());
            } else {
                found.push(known);
            }
        }
        found
    }

    /// A length of at most 100 years. `None` if it is missing or invalid.
    pub(super) fn length(&mut self, given: &Maybe<Duration>) -> Option<Duration> {
        let given = given.as_ref()?;
        let length = given.value?;
        if length > LONGEST {
            let written = self.text.get(given.span.clone()).unwrap_or_default();
            let what = format!("`{written}` exceeds the maximum length of a run");
            return self.reject(&given.span, what, limit(LONGEST_TEXT));
        }
        Some(length)
    }

    /// Such a length, which must not be 0. `None` if it is missing or invalid.
    pub(super) fn positive(
        &mut self,
        given: &Maybe<Duration>,
        what: &str,
        remedy: Remedy,
    ) -> Option<Duration> {
        let length = self.length(given)?;
        if length.is_zero() {
            let what = format!("{what} must be greater than 0");
            return self.reject(&given.as_ref()?.span, what, remedy);
        }
        Some(length)
    }

    /// The run lasts until this time, or a little longer.
    pub(super) fn longer(&self, until: Time) -> Remedy {
        let from = self.chaos.unwrap_or(Time::ZERO);
        let seconds = until.since(from).as_nanos().div_ceil(1_000_000_000);
        let key = if self.chaos.is_some() { "calm" } else { "for" };
        set_at(["run", key], Duration::from_secs(seconds).to_string())
    }

    /// Such a length as a time of the run.
    pub(super) fn instant(&mut self, given: &Maybe<Duration>) -> Option<Time> {
        self.length(given).map(|length| Time::ZERO + length)
    }
}

impl<'a> Word<'a> {
    /// The parts between separators, without the space around them.
    pub(super) fn split(&self, separator: &str) -> Vec<Self> {
        let mut parts = Vec::new();
        let mut start = 0;
        for part in self.text.split(separator) {
            parts.push(self.part(start, part));
            start += part.len() + separator.len();
        }
        parts
    }

    /// The parts before and after the first separator.
    pub(super) fn split_once(&self, separator: &str) -> Option<(Self, Self)> {
        Some(self.parted(self.text.split_once(separator)?, separator))
    }

    /// The parts before and after the last separator.
    pub(super) fn rsplit_once(&self, separator: &str) -> Option<(Self, Self)> {
        Some(self.parted(self.text.rsplit_once(separator)?, separator))
    }

    fn parted(&self, (before, after): (&'a str, &'a str), separator: &str) -> (Self, Self) {
        (self.part(0, before), self.part(before.len() + separator.len(), after))
    }

    fn part(&self, start: usize, part: &'a str) -> Self {
        let text = part.trim();
        let start = self.span.start + start + (part.len() - part.trim_start().len());
        let span = if self.literal { start..start + text.len() } else { self.span.clone() };
        Self { text, span, literal: self.literal }
    }
}

/// The value, if it is given and valid.
pub(super) fn given<T: Copy>(field: &Maybe<T>) -> Option<T> {
    field.as_ref().and_then(|at| at.value)
}

/// A reference to the value, if it is given and valid.
pub(super) fn section<T>(field: &Maybe<T>) -> Option<&T> {
    field.as_ref().and_then(|at| at.value.as_ref())
}

/// The position of a value, if it is given.
pub(super) fn span<T>(field: &Maybe<T>) -> Option<Range<usize>> {
    field.as_ref().map(|at: &At<T>| at.span.clone())
}

/// The position of a key's value, if it is given: `~` stands for none.
pub(super) fn span_of(map: &Node, key: &str) -> Option<Range<usize>> {
    let node = map.get(key).filter(|node| node.value != Value::Null || node.span.is_empty())?;
    Some(node.span.clone())
}

/// 100 years: sums of a few such lengths fit into 64 bits of nanoseconds.
pub(super) const LONGEST: Duration = Duration::from_secs(100 * 365 * 24 * 3_600);
/// Why a time is not a length.
pub(super) const COUNTS_FROM_THE_BEGINNING: &str = "times are measured from the start of the run";
pub(super) const LONGEST_TEXT: &str = "876_000h";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_of_a_value_know_where_they_stand() {
        let text = "partition: 'A, B|C'";
        let checker = Checker {
            text,
            problems: Vec::new(),
            warnings: Vec::new(),
            chaos: None,
            embedded_messages: &[],
        };
        let word = checker.word(&(11..19), "A, B|C");
        let (left, right) = word.split_once("|").expect("two sides");
        assert_eq!(&text[right.span], "C");
        let names = left.split(",");
        assert_eq!(
            names.iter().map(|name| &text[name.span.clone()]).collect::<Vec<_>>(),
            ["A", "B"]
        );
        let word = checker.word(&(0..0), "Doubt(c1#1)#2");
        let (timer, nth) = word.rsplit_once("#").expect("a number");
        assert_eq!((timer.text, nth.text), ("Doubt(c1#1)", "2"));
    }

    #[test]
    fn parts_of_an_escaped_value_stand_where_the_value_does() {
        let text = r#"x: "A\u002cB""#;
        let checker = Checker {
            text,
            problems: Vec::new(),
            warnings: Vec::new(),
            chaos: None,
            embedded_messages: &[],
        };
        let names = checker.word(&(3..13), "A,B").split(",");
        assert_eq!(names.iter().map(|name| name.text).collect::<Vec<_>>(), ["A", "B"]);
        assert!(names.iter().all(|name| name.span == (3..13)));
    }
}
