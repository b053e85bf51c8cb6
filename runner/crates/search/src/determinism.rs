//! Runs a scenario twice with the same seed, and finds the first event at which the two runs differ.

use sim_run::process::watch;
use sim_run::scenario::RunnableScenario;

/// The first difference between two runs of a seed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RunDivergence {
    /// The number of the first event that differs, counted from 1.
    pub event: usize,
    /// A description of the event as it occurred in the first run, including the effect that differs. `None` if the
    /// first run ended before this event.
    pub first: Option<String>,
    /// A description of the event as it occurred in the second run, including the effect that differs. `None` if the
    /// second run ended before this event.
    pub second: Option<String>,
}

/// Runs the scenario twice with the given seed, and returns the first difference between the runs. Returns `None` if
/// they are identical or are interrupted by a signal.
pub fn parting(scenario: &RunnableScenario, seed: u64) -> Option<RunDivergence> {
    let twice = || (scenario.fingerprints(seed), scenario.fingerprints(seed));
    let (first, second) = watch::unless_interrupted(twice)?;
    let longest = first.len().max(second.len());
    let event = (0..longest).find(|&event| {
        let fingerprint = |run: &[(u64, String)]| run.get(event).map(|entry| entry.0);
        fingerprint(&first) != fingerprint(&second)
    })?;
    let lines = |run: &[(u64, String)]| -> Option<Vec<String>> {
        run.get(event).map(|entry| entry.1.lines().map(String::from).collect())
    };
    let (first, second) = (lines(&first), lines(&second));
    // Find the first line at which the two descriptions of the event differ. Usually the node received the same input
    // in both runs, but produced a different effect.
    let of = |run: &Option<Vec<String>>, line: usize| {
        run.as_ref().and_then(|run| run.get(line).cloned())
    };
    let most = [&first, &second].into_iter().flatten().map(Vec::len).max().unwrap_or(0);
    let line = (0..most).find(|&line| of(&first, line) != of(&second, line)).unwrap_or(0);
    let shown = |run: &Option<Vec<String>>| -> Option<String> {
        let cause = run.as_ref()?.first()?;
        match (line, of(run, line)) {
            (0, _) => Some(cause.clone()),
            (_, Some(what)) => Some(format!("{cause}: {what}")),
            (_, None) => Some(format!("{cause}: no further effect")),
        }
    };
    let (first, second) = (shown(&first), shown(&second));
    let common = match (&first, &second) {
        (Some(first), Some(second)) => {
            first.chars().zip(second.chars()).take_while(|(one, other)| one == other).count()
        }
        _ => 0,
    };
    let cut = |line: Option<String>| line.map(|line| around(&line, common));
    Some(RunDivergence { event: event + 1, first: cut(first), second: cut(second) })
}

/// Shortens a long line to its beginning and the characters around position `place`.
fn around(line: &str, place: usize) -> String {
    const BEGINNING: usize = 80;
    const BEFORE: usize = 40;
    const AFTER: usize = 40;
    let end = place.max(BEGINNING) + AFTER;
    let letters: Vec<char> = line.chars().collect();
    let part = |from: usize, to: usize| letters[from..to.min(letters.len())].iter().collect();
    let mut text: String = match place.checked_sub(BEFORE) {
        Some(from) if from > BEGINNING => {
            let (beginning, rest): (String, String) = (part(0, BEGINNING), part(from, end));
            format!("{beginning} … {rest}")
        }
        _ => part(0, end),
    };
    if letters.len() > end {
        text.push_str(" …");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_are_cut_to_the_place_where_they_differ() {
        assert_eq!(around("short", 3), "short");
        let line: String =
            (0..1_000).map(|number| char::from(b'a' + (number % 26) as u8)).collect();
        let shown = around(&line, 500);
        assert_eq!(shown.chars().count(), 80 + 3 + 80 + 2);
        assert!(shown.starts_with(&line[..80]) && shown.contains(&line[460..540]));
        assert_eq!(around(&line, 30), format!("{} …", &line[..120]));
    }
}
