//! The result of a sweep, from which all report formats are generated.

mod fault_counts;
pub mod figures;
pub mod format;
mod github;
pub mod grid;
pub mod html;
pub mod human;
pub mod json;
mod junit;
mod markdown;
pub mod plot;
pub mod scenario_report;
pub mod service;
pub mod suite;

use std::path::{Path, PathBuf};

use sim_core::Duration;

use crate::invocation::Invocation;
use sim_record::checklist::Conclusion;
use sim_record::file_parts::ScenarioOf;
use sim_record::property_results::groups;
use sim_record::run::prepared::Prepared;
use sim_record::run::signals;
use sim_record::summary::Summary;
use sim_scenario::Source;
use sim_search::determinism::{Parting, parting};
use sim_search::progress::so_far;
use sim_text::paths;
use sim_text::words::{grouped, listed, many};

/// A finished sweep.
pub struct Report<'a> {
    /// The scenario's file, as it was typed.
    pub path: &'a str,
    /// The scenario's name.
    pub name: &'a str,
    /// The scenario's text, with the overrides in place.
    pub text: &'a str,
    /// The overrides, as `key=value`.
    pub overrides: &'a [String],
    /// The protocol's name.
    pub protocol: &'static str,
    /// The description of the scenario.
    pub about: &'a str,
    /// The scenario, ready to run.
    pub prepared: &'a dyn Prepared,
    /// The aggregated results of all runs.
    pub summary: &'a Summary,
    /// The result of running seeds twice, if that was requested.
    pub determinism: Option<Determinism>,
    /// The verdict, with its reasons.
    pub ending: Ending,
}

impl<'a> Report<'a> {
    /// Creates a report without a determinism check. `path` is the scenario's path as the user typed it.
    pub fn new(
        path: &'a str,
        source: &'a Source,
        scenario: &'a dyn Prepared,
        summary: &'a Summary,
    ) -> Self {
        let ending = Ending::of(summary, None, false);
        Self {
            path,
            name: &source.name,
            text: &source.text,
            overrides: &source.overrides,
            protocol: scenario.protocol(),
            about: scenario.about(),
            prepared: scenario,
            summary,
            determinism: None,
            ending,
        }
    }

    /// An interim report for a sweep that is still running.
    pub fn unfinished(&self) -> Self {
        Self { ending: Ending::of(self.summary, None, true), determinism: None, ..*self }
    }

    /// The scenario's description for result files.
    pub fn scenario(&self) -> ScenarioOf {
        ScenarioOf {
            name: self.name.into(),
            path: paths::anywhere(Path::new(self.path)),
            protocol: self.protocol.into(),
            about: self.about.into(),
            overrides: self.overrides.to_vec(),
        }
    }

    /// A portable replay command, which assumes that `sim` is installed and the scenario is at the same relative path.
    pub fn replay_anywhere(&self, seed: u64) -> String {
        let path = paths::anywhere(Path::new(self.path));
        Invocation::installed().replay(&path, seed, self.overrides)
    }
}

/// The machine-dependent details of a sweep, which are kept out of `summary.json`.
pub struct Session<'a> {
    /// The elapsed wall-clock time.
    pub elapsed: Duration,
    /// The number of threads.
    pub jobs: usize,
    /// How the tool was started.
    pub invocation: &'a Invocation,
    /// The results folder and the number of failures saved in it, or `None` if the results could not be written.
    pub results: Option<(PathBuf, usize)>,
}

impl Session<'_> {
    /// The command that replays a seed on this machine.
    pub(crate) fn replay(&self, report: &Report<'_>, seed: u64) -> String {
        self.invocation.replay(report.path, seed, report.overrides)
    }
}

/// The result of running seeds twice.
#[derive(Clone, Debug)]
pub struct Determinism {
    /// The number of seeds that ran twice.
    pub seeds: u64,
    /// The first seed whose two runs differ.
    pub difference: Option<Difference>,
}

/// A seed whose two runs differ.
#[derive(Clone, Debug)]
pub struct Difference {
    /// The nondeterministic seed.
    pub seed: u64,
    /// Where the runs diverge, or `None` if two further runs were identical.
    pub parting: Option<Parting>,
}

impl Difference {
    /// Reruns a seed, and returns the difference if its fingerprint has changed.
    pub fn on_repetition(scenario: &dyn Prepared, seed: u64, fingerprint: u64) -> Option<Self> {
        let is_same = scenario.worker().run(seed).fingerprint == fingerprint;
        (!is_same).then(|| Self { seed, parting: parting(scenario, seed) })
    }
}

/// The verdict of a sweep, with its reasons.
#[derive(Clone, Debug)]
pub struct Ending {
    /// The kind of verdict.
    pub word: Word,
    /// The reasons, each a sentence without a full stop.
    pub why: Vec<String>,
    /// The reasons that qualify the verdict, such as unchecked properties and settings that were not applied as
    /// written.
    pub caveats: Vec<String>,
}

/// The kind of verdict that a sweep reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Word {
    /// All expectations are met.
    Passed,
    /// A seed violated a property that must hold.
    Failed,
    /// An expected coverage point, violation or measurement did not occur.
    Unmet,
    /// Nothing failed, but the evidence is insufficient for a pass.
    Inconclusive,
    /// A signal ended the sweep early.
    Interrupted,
}

impl Word {
    /// The name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
            Self::Unmet => "unmet",
            Self::Inconclusive => "inconclusive",
            Self::Interrupted => "interrupted",
        }
    }

    /// The exit code of the process.
    pub fn exit_code(self) -> u8 {
        match self {
            Self::Passed => 0,
            Self::Failed | Self::Unmet => 1,
            Self::Inconclusive => 3,
            Self::Interrupted => signals::exit_code(),
        }
    }
}

impl Ending {
    /// The verdict of a sweep.
    pub fn of(summary: &Summary, determinism: Option<&Determinism>, interrupted: bool) -> Self {
        let mut ending = Self::of_the_runs(summary, determinism, interrupted);
        ending.caveats.extend(summary.warnings().iter().map(|it| format!("warning: {it}")));
        ending.why.extend_from_slice(&ending.caveats);
        ending
    }

    /// A verdict without caveats.
    pub const fn new(word: Word, why: Vec<String>) -> Self {
        Self { word, why, caveats: Vec::new() }
    }

    fn of_the_runs(
        summary: &Summary,
        determinism: Option<&Determinism>,
        interrupted: bool,
    ) -> Self {
        if interrupted {
            let broken = match summary.has_failed() {
                true => broken(summary, false),
                false => String::from("no violation so far"),
            };
            return Self::new(
                Word::Interrupted,
                vec![format!("after {}", so_far(summary)), broken],
            );
        }
        if let Some(difference) = determinism.and_then(|found| found.difference.as_ref()) {
            let mut why = vec![format!("two runs of seed {} differ", difference.seed)];
            why.extend(summary.has_failed().then(|| broken(summary, false)));
            return Self::new(Word::Inconclusive, why);
        }
        match summary.conclusion() {
            Conclusion::Passed(pass) => {
                let caveats = pass.exceptions();
                Self { word: Word::Passed, why: vec![passed(summary, caveats.is_empty())], caveats }
            }
            Conclusion::Violated => Self::new(Word::Failed, vec![broken(summary, false)]),
            Conclusion::Unmet(why) => Self::new(Word::Unmet, why),
            Conclusion::Inconclusive(why) => Self::new(Word::Inconclusive, why),
        }
    }

    /// Combines several verdicts into the worst one, with a count of each kind. `all` includes sweeps that did not run,
    /// and `of` is the noun for one sweep, such as "scenario".
    pub fn together(endings: &[&Self], all: usize, of: &str) -> Self {
        const WORST_FIRST: [Word; 5] =
            [Word::Interrupted, Word::Failed, Word::Unmet, Word::Inconclusive, Word::Passed];
        let came_to = |word: Word| endings.iter().filter(|it| it.word == word).count() as u64;
        let mut caveats: Vec<String> = endings.iter().flat_map(|it| it.caveats.clone()).collect();
        caveats.sort_unstable();
        caveats.dedup();
        let of = many(all as u64, of);
        let word = WORST_FIRST.into_iter().find(|word| came_to(*word) > 0);
        let word = word.unwrap_or(Word::Inconclusive);
        let first = match word {
            Word::Passed if caveats.is_empty() => format!("all expectations met in {of}"),
            Word::Passed => format!("no failure in {of}"),
            Word::Interrupted => format!("during the {} of {of}", ordinal(endings.len())),
            Word::Unmet => format!("{} of {of} did not behave as expected", grouped(came_to(word))),
            word => format!("{} of {of} {}", grouped(came_to(word)), word.name()),
        };
        let others =
            WORST_FIRST.into_iter().filter(|other| *other != word && *other != Word::Passed);
        let others = others.filter(|other| came_to(*other) > 0);
        let others = others.map(|other| format!("{} {}", grouped(came_to(other)), other.name()));
        let mut why: Vec<String> = std::iter::once(first).chain(others).collect();
        if caveats.len() <= MOST_CAVEATS {
            why.extend_from_slice(&caveats);
        } else {
            let count = endings.iter().filter(|it| !it.caveats.is_empty()).count() as u64;
            why.push(format!(
                "{} had warnings or unchecked expectations (see summary.json for details)",
                grouped(count)
            ));
        }
        Self { word, why, caveats }
    }
}

/// The maximum number of caveats that a combined verdict lists in full.
const MOST_CAVEATS: usize = 1;

/// Formats an ordinal such as `1st`, `12th` or `23rd`.
fn ordinal(number: usize) -> String {
    let ending = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{ending}")
}

fn passed(summary: &Summary, is_complete: bool) -> String {
    let (lessons, runs) = (broken(summary, true), many(summary.ran, "run"));
    match (lessons.is_empty(), is_complete) {
        (false, _) => format!("as expected, {lessons}"),
        (true, true) => format!("all expectations met in {runs}"),
        (true, false) => format!("no violation in {runs}"),
    }
}

/// Describes either the expected or the unexpected violations. Returns an empty string if there are none.
fn broken(summary: &Summary, expected: bool) -> String {
    let failed = groups(summary);
    let failed = failed.into_iter().filter(|(property, _)| summary.is_lesson(property) == expected);
    let (names, counts): (Vec<&str>, Vec<u64>) =
        failed.map(|(property, failures)| (property, failures.count)).unzip();
    if names.is_empty() {
        return String::new();
    }
    let were = if names.len() == 1 { "was" } else { "were" };
    let of = many(summary.ran, "run");
    format!("{} {were} violated in {} of {of}", listed(&names), grouped(counts.iter().sum()))
}
