//! Optionally records how much of a protocol the runs exercised: which inputs nodes handled in each role, and which
//! role changes occurred.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use sim_core::internal::events::{Event, Input, Observer};
use sim_core::{MachineId, Time};
use sim_scenario::vocabulary::ProtocolVocabulary;
use sim_text::names;

/// How often a coverage point was reached.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct HitCounts {
    /// The number of times that the point was reached, summed over all runs.
    pub times: u64,
    /// The number of runs that reached the point at least once.
    pub seeds: u64,
}

impl HitCounts {
    /// Adds the counts from other runs.
    pub const fn add(&mut self, other: Self) {
        self.times += other.times;
        self.seeds += other.seeds;
    }
}

/// The coverage of one or more runs.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Coverage {
    /// How often each input was handled, keyed by the node's role and the name of the input.
    pub handled: BTreeMap<(&'static str, String), HitCounts>,
    /// How often each role change occurred, keyed by the old role, the new role and the input that caused it.
    pub turns: BTreeMap<(&'static str, &'static str, String), HitCounts>,
}

impl Coverage {
    /// Adds the coverage of other runs.
    pub fn add(&mut self, other: &Self) {
        add(&mut self.handled, &other.handled);
        add(&mut self.turns, &other.turns);
    }

    /// Whether any node had this role before or after a step.
    pub fn has_role(&self, role: &str) -> bool {
        self.handled.keys().any(|(before, _)| *before == role)
            || self.turns.keys().any(|(_, after, _)| *after == role)
    }

    /// Returns the roles, messages, timers and coverage points that no run exercised, grouped by category. `reached`
    /// gives the number of times that each coverage point was hit.
    #[must_use]
    pub fn never(
        &self,
        words: &ProtocolVocabulary,
        reached: &BTreeMap<&'static str, HitCounts>,
    ) -> Vec<(&'static str, Vec<&'static str>)> {
        let what: BTreeSet<&str> = self.handled.keys().map(|(_, what)| what.as_str()).collect();
        let is_role = |word: &&str| self.has_role(word);
        let is_handled = |word: &&str| what.contains(word);
        let is_reached = |word: &&str| reached.contains_key(word);
        [
            ("roles", unseen(words.roles, is_role)),
            ("messages", unseen(words.messages, is_handled)),
            ("timers", unseen(words.timers, is_handled)),
            ("points", unseen(&words.points, is_reached)),
        ]
        .into_iter()
        .filter(|(_, words)| !words.is_empty())
        .collect()
    }
}

fn add<K: Ord + Clone>(sums: &mut BTreeMap<K, HitCounts>, others: &BTreeMap<K, HitCounts>) {
    for (key, other) in others {
        sums.entry(key.clone()).or_default().add(*other);
    }
}

fn unseen(words: &[&'static str], is_seen: impl Fn(&&str) -> bool) -> Vec<&'static str> {
    words.iter().copied().filter(|word| !is_seen(word)).collect()
}

/// Records the coverage of one run.
pub(crate) struct CoverageRecorder {
    messages: &'static [&'static str],
    coverage: Coverage,
    /// For each process, the role at the start of its current step and the input being handled.
    under_way: BTreeMap<MachineId, (&'static str, String)>,
}

impl CoverageRecorder {
    pub(crate) fn new(messages: &'static [&'static str]) -> Self {
        Self { messages, coverage: Coverage::default(), under_way: BTreeMap::new() }
    }

    /// Takes the coverage recorded during the run.
    pub(crate) fn coverage(&mut self) -> Coverage {
        let mut coverage = std::mem::take(&mut self.coverage);
        coverage
            .handled
            .values_mut()
            .chain(coverage.turns.values_mut())
            .for_each(|hits| hits.seeds = 1);
        coverage
    }
}

impl Observer for CoverageRecorder {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::Input { machine, input, process } => {
                let began = (process.role, input_name(self.messages, input));
                self.coverage.handled.entry(began.clone()).or_default().times += 1;
                self.under_way.insert(*machine, began);
            }
            // This event is only emitted for steps that complete, so a role change in a step that is interrupted by a
            // crash is not counted.
            Event::Stepped { machine, process } => {
                let Some((role, what)) = self.under_way.remove(machine) else { return };
                if role != process.role {
                    let turn = (role, process.role, what);
                    self.coverage.turns.entry(turn).or_default().times += 1;
                }
            }
            _ => {}
        }
    }
}

/// A short name for a handler's input: a message type, a timer, `start`, `restart`, `request` or `sync`.
pub(crate) fn input_name(messages: &'static [&'static str], input: &Input<'_>) -> String {
    match input {
        Input::Start { found: None } => "start".into(),
        Input::Start { found: Some(_) } => "restart".into(),
        Input::Message { message, .. } => names::message(messages, message.kind).into(),
        Input::Timer { timer } => names::timer(timer),
        Input::Request { .. } => "request".into(),
        Input::Disk { .. } => "sync".into(),
        _ => unreachable!("a handler has no other input"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uncovered_names_are_listed() {
        let mut coverage = Coverage::default();
        let once = HitCounts { times: 3, seeds: 1 };
        coverage.handled.insert(("follower", String::from("Election")), once);
        let turn = ("follower", "candidate", String::from("Election"));
        coverage.turns.insert(turn.clone(), once);
        let words = ProtocolVocabulary {
            roles: &["follower", "candidate", "leader"],
            messages: &["Vote"],
            timers: &["Election"],
            points: vec!["elected"],
            ..ProtocolVocabulary::default()
        };
        let never = |reached: &[&'static str]| {
            let reached = reached.iter().map(|point| (*point, once)).collect();
            coverage.never(&words, &reached)
        };
        let unseen = [("roles", vec!["leader"]), ("messages", vec!["Vote"])];
        assert_eq!(never(&["elected"]), unseen);
        assert_eq!(never(&[]).last(), Some(&("points", vec!["elected"])));
        let mut twice = coverage.clone();
        twice.add(&coverage);
        assert_eq!(twice.turns[&turn], HitCounts { times: 6, seeds: 2 });
    }
}
