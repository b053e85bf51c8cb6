//! Argument types and parsers that several commands share.

use std::ffi::OsStr;
use std::marker::PhantomData;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::str::FromStr;

use clap::ValueEnum;
use clap::builder::{PossibleValue, TypedValueParser};
use sim_core::Duration;
use sim_scenario::quantities;
use sim_scenario::seeds::{self, ParseNumberError, SeedSpec};
use sim_text::words::listed;

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum OutputFormat {
    /// A human-readable summary
    Human,
    /// One JSON object
    Json,
}

/// The seeds to run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum SeedSelection {
    /// Run this many seeds, starting from the scenario's first seed.
    Count(u64),
    /// Run exactly the seeds in this range.
    Range(Range<u64>),
}

impl SeedSelection {
    /// Returns the range of seeds to run. `first` is the scenario's first seed.
    pub(crate) fn starting_at(&self, first: u64) -> Range<u64> {
        match self {
            Self::Count(count) => first..first.saturating_add(*count),
            Self::Range(range) => range.clone(),
        }
    }
}

impl FromStr for SeedSelection {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Ok(match seeds::parse(text)? {
            SeedSpec::Count(count) => Self::Count(count),
            SeedSpec::Range(range) => Self::Range(range),
        })
    }
}

/// A `FORMAT[=FILE]` argument: an output format, and where to write it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct FormatArg<F> {
    pub(crate) format: F,
    /// The output file, or `None` for standard output.
    pub(crate) file: Option<PathBuf>,
}

impl<F: ValueEnum> FromStr for FormatArg<F> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, file) = match text.split_once('=') {
            Some((name, file)) => (name, Some(file)),
            None => (text, None),
        };
        let known = F::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let known: Vec<String> = known.map(|value| value.get_name().to_owned()).collect();
        let format = F::from_str(name, false);
        let format = format.map_err(|_| format!("the formats are {}", listed(&known)))?;
        match file {
            Some("") => Err(format!("the file name is missing: write {name}=FILE, or just {name}")),
            _ => Ok(Self { format, file: file.map(PathBuf::from) }),
        }
    }
}

/// Parses a [`FormatArg`], and lists the formats for the help text and shell completions.
#[derive(Clone)]
pub(crate) struct FormatArgParser<F>(PhantomData<F>);

impl<F> FormatArgParser<F> {
    pub(crate) const fn new() -> Self {
        Self(PhantomData)
    }
}

impl<F: ValueEnum + Send + Sync + 'static> TypedValueParser for FormatArgParser<F> {
    type Value = FormatArg<F>;

    fn parse_ref(
        &self,
        command: &clap::Command,
        argument: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<FormatArg<F>, clap::Error> {
        TypedValueParser::parse_ref(&<FormatArg<F>>::from_str, command, argument, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(F::value_variants().iter().filter_map(ValueEnum::to_possible_value)))
    }
}

pub(crate) fn seed(text: &str) -> Result<u64, String> {
    seeds::number(text).map_err(|wrong| match wrong {
        ParseNumberError::TooLarge => String::from("the limit is 2^64 - 1"),
        ParseNumberError::Other => String::from("expected a number, such as 1_000"),
    })
}

pub(crate) fn jobs(text: &str) -> Result<NonZeroUsize, String> {
    match text.parse::<NonZeroUsize>() {
        Ok(jobs) if jobs.get() <= MAX_JOBS => Ok(jobs),
        _ => Err(format!("expected a number of threads from 1 to {MAX_JOBS}")),
    }
}

/// The maximum number of threads. Anything larger is assumed to be a typo.
const MAX_JOBS: usize = 1_024;

pub(crate) fn duration(text: &str) -> Result<Duration, impl std::error::Error + use<>> {
    quantities::plain(text).as_deref().unwrap_or(text).parse::<Duration>()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_are_a_count_or_a_half_open_range() {
        let range = |text: &str| text.parse::<SeedSelection>().map(|seeds| seeds.starting_at(100));
        assert_eq!(range("10_000"), Ok(100..10_100));
        assert_eq!(range("0"), Ok(100..100), "an empty sweep is inconclusive, not wrong");
        assert_eq!(range("3..1_0"), Ok(3..10));
        assert_eq!(range("5..5"), Ok(5..5));
        assert_eq!(range(" 0 .. 9 "), Ok(0..9));
        for wrong in ["", "-1", "1..", "..5", "9..3", "1..=5", "many", "1.5", "_1", "0 9", "0.._9"]
        {
            assert!(range(wrong).is_err(), "{wrong}");
        }
    }
}
