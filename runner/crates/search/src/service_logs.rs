//! Chooses the few lines of the services' logs that a report quotes beside a failure.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use sim_core::Time;
use sim_probe::{Listener, Observation};
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::RunOptions;

use crate::rare_words::{FailureWords, is_value};
use crate::verdict::summary::Failure;

/// The number of lines that are chosen.
const MAX_LINES: usize = 4;
/// The number of characters from which a word is unlikely to be shared by chance, as `is` or the `12` of a time would be.
const TELLING_WORD: usize = 4;
/// The same for a number or an ID.
const TELLING_VALUE: usize = 3;

/// A line that a service has logged, possibly several times.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct LoggedLine {
    /// When it was first logged.
    pub time: Time,
    /// The name of the service.
    pub node: String,
    /// The line, without control characters.
    pub text: String,
    /// How often the service logged it.
    pub count: u64,
}

/// The lines that are quoted, in the order in which they were first logged.
#[derive(Debug)]
#[non_exhaustive]
pub struct LogQuotes {
    /// Whether the lines share rare words with the failure. Otherwise none does, and these are the latest new lines of
    /// different services.
    pub shares_words: bool,
    /// There is at least one.
    pub lines: Vec<LoggedLine>,
}

impl LogQuotes {
    /// Repeats the run of a failure. Returns `None` if there is nothing to quote, or if the run does not repeat exactly.
    #[must_use]
    pub fn of(scenario: &RunnableScenario, failure: &Failure) -> Option<Self> {
        let recorder = Arc::new(LogRecorder::default());
        let report = scenario.run(failure.seed, RunOptions::listening(recorder.clone())).report;
        if report.fingerprint != failure.fingerprint {
            return None;
        }
        let log = recorder.0.lock().unwrap_or_else(PoisonError::into_inner);
        Self::choose(&log.lines, &failure.violation.message)
    }

    fn choose(lines: &[LoggedLine], message: &str) -> Option<Self> {
        let failure = FailureWords::of(message);
        let lines = Vec::from_iter(lines.iter().filter(|line| !failure.quotes(&line.text)));
        let shared = failure.shared_with(lines.iter().map(|line| line.text.as_str()));
        let mut ranked = Vec::from_iter(lines.iter().enumerate().filter_map(|(place, line)| {
            Some((relevance(shared.get(line.text.as_str())?)?, place))
        }));
        ranked.sort_by_key(|it| Reverse(*it));
        let shares_words = !ranked.is_empty();
        let mut places = Vec::from_iter(ranked.into_iter().map(|(_, place)| place));
        if !shares_words {
            let mut nodes = BTreeSet::new();
            places.extend((0..lines.len()).rev().filter(|place| nodes.insert(&lines[*place].node)));
        }
        places.truncate(MAX_LINES);
        places.sort_unstable();
        let lines = Vec::from_iter(places.into_iter().map(|place| lines[place].clone()));
        (!lines.is_empty()).then_some(Self { shares_words, lines })
    }
}

/// Counts the telling values and other words that a line shares. A single word of prose is no evidence.
fn relevance(shared: &[&str]) -> Option<(usize, usize)> {
    let values = shared.iter().filter(|it| is_value(it) && it.len() >= TELLING_VALUE).count();
    let prose = shared.iter().filter(|it| !is_value(it) && it.len() >= TELLING_WORD).count();
    (values > 0 || prose > 1).then_some((values, prose))
}

#[derive(Default)]
struct LogRecorder(Mutex<Log>);

#[derive(Default)]
struct Log {
    now: Time,
    lines: Vec<LoggedLine>,
    /// The index in `lines` of each node's text.
    places: BTreeMap<(String, String), usize>,
}

impl Log {
    fn add(&mut self, node: &str, text: &str) {
        let text = text.replace(char::is_control, " ").trim().to_owned();
        if text.is_empty() {
            return;
        }
        let place = *self.places.entry((node.into(), text.clone())).or_insert(self.lines.len());
        match self.lines.get_mut(place) {
            Some(line) => line.count += 1,
            None => {
                self.lines.push(LoggedLine { time: self.now, node: node.into(), text, count: 1 });
            }
        }
    }
}

impl Listener for LogRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let mut log = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match observation {
            Observation::Step(time) => log.now = time,
            Observation::Log("server", text) => log.add(node, text),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAILURE: &str = "check failed\nits log ends with:\n  job 7315 is gone from the queue";

    /// Each line starts with its node and a colon.
    fn quotes(lines: &[&str]) -> Option<(bool, Vec<String>)> {
        let mut log = Log::default();
        lines.iter().filter_map(|it| it.split_once(':')).for_each(|it| log.add(it.0, it.1));
        let LogQuotes { shares_words, lines } = LogQuotes::choose(&log.lines, FAILURE)?;
        let lines = lines.iter().map(|it| format!("{}:{} x{}", it.node, it.text, it.count));
        Some((shares_words, lines.collect()))
    }

    #[test]
    fn lines_with_a_value_of_the_failure_displace_those_with_its_prose() {
        let mut lines = vec!["web:queued 7315", "db:the queue is ready", "w:7315\x1b: cancelled"];
        lines.extend(["a:gone from a", "b:gone from b", "c:gone from c", "w:7315\x1b: cancelled"]);
        let expected =
            ["web:queued 7315 x1", "w:7315 : cancelled x2", "b:gone from b x1", "c:gone from c x1"];
        assert_eq!(quotes(&lines), Some((true, expected.map(String::from).into())));
    }

    #[test]
    fn without_rare_words_each_service_has_its_latest_new_line() {
        let common = Vec::from_iter((0..13).map(|it| format!("db:gone from queue {it}")));
        let mut lines = Vec::from_iter(common.iter().map(String::as_str));
        lines.extend(["web:ok", "web:no script", "web:ok", "web: "]);
        let expected = ["db:gone from queue 12 x1", "web:no script x1"];
        assert_eq!(quotes(&lines), Some((false, expected.map(String::from).into())));
    }

    #[test]
    fn a_line_of_the_message_is_not_quoted_again() {
        assert_eq!(quotes(&["web:job 7315 is gone from the queue"]), None);
    }
}
