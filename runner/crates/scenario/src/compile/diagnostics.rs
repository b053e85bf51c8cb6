//! Error collection and source-position helpers shared by all compiler passes.

use std::ops::Range;

use sim_core::{Duration, Time};
use sim_yaml::Node;

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{SuggestedFix, cut, limit, set_at};
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::OptionalField;
use crate::read::written_text::WrittenText;

/// Collects the errors and warnings for a scenario.
pub(super) struct Diagnostics<'a> {
    pub(super) text: &'a str,
    /// The same text, with the values that it leaves empty.
    pub(super) written: &'a WrittenText<'a>,
    pub(super) problems: Vec<ScenarioDiagnostic>,
    /// Warnings about settings that are accepted, but may not do what their author expects.
    pub(super) warnings: Vec<ScenarioDiagnostic>,
    /// Whether the scenario [stands for a seed of a swarm](super::rules::is_drawn).
    pub(super) is_drawn: bool,
    /// The time at which random faults stop, if the scenario generates any.
    pub(super) chaos: Option<Time>,
    /// The message names of any protocols that are embedded in the scenario's protocol. They are stored here because
    /// adding a field to the public [`ProtocolVocabulary`](crate::model::vocabulary::ProtocolVocabulary) would be a breaking
    /// change.
    pub(super) embedded_messages: &'a [String],
}

/// A substring of a YAML scalar, along with its position in the scenario file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct SpannedStr<'a> {
    pub(super) text: &'a str,
    pub(super) span: Range<usize>,
    /// Whether `text` appears verbatim in the file. The source positions of its substrings can only be computed if it
    /// does.
    literal: bool,
}

impl<'a> Diagnostics<'a> {
    /// Creates a collector for an early pass, whose errors a later pass reports.
    pub(super) const fn discarded(written: &'a WrittenText<'a>) -> Self {
        Self {
            text: written.as_str(),
            written,
            problems: Vec::new(),
            warnings: Vec::new(),
            is_drawn: false,
            chaos: None,
            embedded_messages: &[],
        }
    }

    /// Records an error and a suggested fix.
    pub(super) fn error(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        suggestion: impl Into<SuggestedFix>,
    ) {
        self.problems.push(ScenarioDiagnostic::at(span.clone(), what).help(suggestion));
    }

    /// Records an error and returns `None`.
    pub(super) fn reject<T>(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        suggestion: impl Into<SuggestedFix>,
    ) -> Option<T> {
        self.error(span, what, suggestion);
        None
    }

    /// Records an error about a value that the run would not use as it is written. A seed may draw such a value, so
    /// the scenario that stands for it only gets a warning.
    pub(super) fn refuse_unless_drawn(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        suggestion: impl Into<SuggestedFix>,
    ) {
        match self.is_drawn {
            true => self.warn(span, what, suggestion),
            false => self.error(span, what, suggestion),
        }
    }

    /// Warns about a setting that does not apply, or over which another takes precedence, and suggests a fix.
    pub(super) fn warn(
        &mut self,
        span: &Range<usize>,
        what: impl Into<String>,
        suggestion: impl Into<SuggestedFix>,
    ) {
        let what = format!("warning: {}", what.into());
        self.warnings.push(ScenarioDiagnostic::at(span.clone(), what).help(suggestion));
    }

    /// Whether an error has already been recorded in this byte range.
    pub(super) fn has_error_in(&self, bytes: &Range<usize>) -> bool {
        let starts = self.problems.iter().filter_map(|problem| problem.span.as_ref());
        starts.into_iter().any(|span| bytes.contains(&span.start))
    }

    /// Records that a part of the scenario is missing.
    pub(super) fn missing(&mut self, what: &str, suggestion: impl Into<SuggestedFix>) {
        self.problems.push(ScenarioDiagnostic::new(what).help(suggestion));
    }

    /// Wraps a scalar in a [`SpannedStr`], excluding any quotes from its span.
    pub(super) fn word<'v>(&self, span: &Range<usize>, value: &'v str) -> SpannedStr<'v> {
        let written = self.text.get(span.clone()).unwrap_or_default();
        let inner = written.strip_prefix(['"', '\'']).unwrap_or(written);
        let shift = written.len() - inner.len();
        let literal = inner.starts_with(value);
        let span = if literal {
            span.start + shift..span.start + shift + value.len()
        } else {
            span.clone()
        };
        SpannedStr { text: value, span, literal }
    }

    /// Resolves a list of names, and records an error for each duplicate. The `find` closure looks up a single name,
    /// and is responsible for reporting unknown names.
    pub(super) fn names(
        &mut self,
        list: &OptionalField<OneOrMore<Spanned<String>>>,
        mut find: impl FnMut(&mut Self, &Spanned<String>) -> Option<&'static str>,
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

    /// Returns the duration in a field, after checking that it is at most 100 years. Returns `None` if the field is
    /// missing or invalid.
    pub(super) fn length(&mut self, given: &OptionalField<Duration>) -> Option<Duration> {
        let given = given.as_ref()?;
        let length = given.value?;
        if length > MAX_DURATION {
            let written = self.text.get(given.span.clone()).unwrap_or_default();
            let what = format!("`{written}` exceeds the maximum length of a run");
            return self.reject(&given.span, what, limit(MAX_DURATION_TEXT));
        }
        Some(length)
    }

    /// Like [`length`](Self::length), but also rejects zero.
    pub(super) fn positive(
        &mut self,
        given: &OptionalField<Duration>,
        what: &str,
        suggestion: SuggestedFix,
    ) -> Option<Duration> {
        let length = self.length(given)?;
        if length.is_zero() {
            let what = format!("{what} must be greater than 0");
            return self.reject(&given.as_ref()?.span, what, suggestion);
        }
        Some(length)
    }

    /// Suggests extending the run to `until`, rounded up to a whole second.
    pub(super) fn suggest_longer_run(&self, until: Time) -> SuggestedFix {
        let from = self.chaos.unwrap_or(Time::ZERO);
        let seconds = until.since(from).as_nanos().div_ceil(1_000_000_000);
        let key = if self.chaos.is_some() { "calm" } else { "for" };
        set_at(["run", key], Duration::from_secs(seconds).to_string())
    }

    /// Like [`length`](Self::length), but interprets the duration as a time since the start of the run.
    pub(super) fn instant(&mut self, given: &OptionalField<Duration>) -> Option<Time> {
        self.length(given).map(|length| Time::ZERO + length)
    }
}

impl<'a> SpannedStr<'a> {
    /// Splits the text at each separator and trims the parts.
    pub(super) fn split(&self, separator: &str) -> Vec<Self> {
        let mut parts = Vec::new();
        let mut start = 0;
        for part in self.text.split(separator) {
            parts.push(self.part(start, part));
            start += part.len() + separator.len();
        }
        parts
    }

    /// Splits the token at the first occurrence of `separator`, and returns the parts before and after it.
    pub(super) fn split_once(&self, separator: &str) -> Option<(Self, Self)> {
        Some(self.split_pair(self.text.split_once(separator)?, separator))
    }

    /// Splits the token at the last occurrence of `separator`, and returns the parts before and after it.
    pub(super) fn rsplit_once(&self, separator: &str) -> Option<(Self, Self)> {
        Some(self.split_pair(self.text.rsplit_once(separator)?, separator))
    }

    fn split_pair(&self, (before, after): (&'a str, &'a str), separator: &str) -> (Self, Self) {
        (self.part(0, before), self.part(before.len() + separator.len(), after))
    }

    fn part(&self, start: usize, part: &'a str) -> Self {
        let text = part.trim();
        let start = self.span.start + start + (part.len() - part.trim_start().len());
        let span = if self.literal { start..start + text.len() } else { self.span.clone() };
        Self { text, span, literal: self.literal }
    }
}

/// Returns a field's value, if it is present and valid.
pub(crate) fn given<T: Copy>(field: &OptionalField<T>) -> Option<T> {
    field.as_ref().and_then(|at| at.value)
}

/// Returns a reference to a field's value, if it is present and valid.
pub(crate) fn section<T>(field: &OptionalField<T>) -> Option<&T> {
    field.as_ref().and_then(|at| at.value.as_ref())
}

/// Returns a field's source position, if the field is present.
pub(super) fn span<T>(field: &OptionalField<T>) -> Option<Range<usize>> {
    field.as_ref().map(|at: &Spanned<T>| at.span.clone())
}

/// Returns the source position of the value of `key`, or `None` if the key is absent or explicitly set to null (`~`).
pub(super) fn span_of(text: &WrittenText<'_>, map: &Node, key: &str) -> Option<Range<usize>> {
    let node = map.get(key).filter(|node| !text.is_removal(node))?;
    Some(node.span.clone())
}

/// The maximum duration, 100 years. The sum of a few such durations still fits in 64 bits of nanoseconds.
pub(super) const MAX_DURATION: Duration = Duration::from_secs(100 * 365 * 24 * 3_600);
/// A hint for users who wrote a duration where a point in time is expected.
pub(super) const COUNTS_FROM_THE_BEGINNING: &str = "times are measured from the start of the run";
pub(super) const MAX_DURATION_TEXT: &str = "876_000h";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_keep_their_source_positions() {
        let text = "partition: 'A, B|C'";
        let written = WrittenText::new(text, &crate::read::yaml::tree_of(text));
        let diagnostics = Diagnostics::discarded(&written);
        let word = diagnostics.word(&(11..19), "A, B|C");
        let (left, right) = word.split_once("|").expect("two sides");
        assert_eq!(&text[right.span], "C");
        let names = left.split(",");
        assert_eq!(
            names.iter().map(|name| &text[name.span.clone()]).collect::<Vec<_>>(),
            ["A", "B"]
        );
        let word = diagnostics.word(&(0..0), "Doubt(c1#1)#2");
        let (timer, nth) = word.rsplit_once("#").expect("a number");
        assert_eq!((timer.text, nth.text), ("Doubt(c1#1)", "2"));
    }

    #[test]
    fn tokens_of_an_escaped_value_share_its_span() {
        let text = r#"x: "A\u002cB""#;
        let written = WrittenText::new(text, &crate::read::yaml::tree_of(text));
        let diagnostics = Diagnostics::discarded(&written);
        let names = diagnostics.word(&(3..13), "A,B").split(",");
        assert_eq!(names.iter().map(|name| name.text).collect::<Vec<_>>(), ["A", "B"]);
        assert!(names.iter().all(|name| name.span == (3..13)));
    }
}
