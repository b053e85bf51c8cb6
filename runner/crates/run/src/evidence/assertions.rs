//! Counts the runs in which each assertion of a program held. All counts are sums, so they do not depend on how a sweep
//! is divided into threads or shards.

use serde::{Deserialize, Serialize};
use sim_probe::assertions::{AssertionKind, AssertionOutcome, RunAssertions};
use sim_text::words::{clipped, grouped, listed};

/// The runs of one assertion. Shard files and JSON reports store this.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AssertionTally {
    /// The message that identifies the assertion.
    pub message: String,
    /// What the assertion claims.
    #[serde(with = "StoredKind")]
    pub kind: AssertionKind,
    /// Whether the scenario accepts that the assertion is never reached.
    pub is_optional: bool,
    /// The number of runs in which it was true and never failed, or in which an `unreachable` was not reached.
    pub held: u64,
    /// The number of those runs that had a fault.
    pub held_under_faults: u64,
    /// Whether some run relies on the installation for having reached it.
    pub held_in_installation: bool,
    /// The number of runs in which it failed.
    pub violated: u64,
    /// Whether those failures are listed under `config.known_failures`, and so did not end their runs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_known_failure: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "AssertionKind", rename_all = "snake_case")]
enum StoredKind {
    Always,
    AlwaysOrUnreachable,
    Sometimes,
    Reachable,
    Unreachable,
}

/// The result of an assertion in a sweep, in the order in which reports list them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum AssertionStatus {
    /// It failed in some run.
    Violated,
    /// It was never both reached and true.
    Unreached,
    /// It is an `always` that only runs without a fault reached, although other runs had faults.
    HeldWithoutFaults,
    /// Only the installation reached it.
    HeldInInstallation,
    /// It held.
    Held,
}

impl AssertionTally {
    /// Classifies the tally. `has_faulty_runs` says whether any run of the sweep had a fault.
    pub fn status(&self, has_faulty_runs: bool) -> AssertionStatus {
        match self {
            Self { violated: 1.., .. } => AssertionStatus::Violated,
            Self { held: 0, held_in_installation: true, .. } => AssertionStatus::HeldInInstallation,
            Self { held: 0, .. } => AssertionStatus::Unreached,
            Self { held_under_faults: 0, kind: AssertionKind::Always, .. } if has_faulty_runs => {
                AssertionStatus::HeldWithoutFaults
            }
            _ => AssertionStatus::Held,
        }
    }

    fn key(&self) -> (&str, AssertionKind) {
        (&self.message, self.kind)
    }

    const fn merge(&mut self, other: &Self) {
        self.is_optional &= other.is_optional;
        self.held += other.held;
        self.held_under_faults += other.held_under_faults;
        self.held_in_installation |= other.held_in_installation;
        self.violated += other.violated;
        self.is_known_failure |= other.is_known_failure;
    }
}

/// Quotes the messages of the first few assertions, and counts the others.
#[must_use]
pub fn list_messages(messages: &[&str]) -> String {
    const MAX_NAMES: usize = 3;
    const MAX_LENGTH: usize = 60;
    let (named, others) = messages.split_at(messages.len().min(MAX_NAMES));
    let mut names: Vec<_> =
        named.iter().map(|message| format!("{:?}", clipped(message, MAX_LENGTH))).collect();
    if !others.is_empty() {
        names.push(format!("{} more", grouped(others.len() as u64)));
    }
    listed(&names)
}

/// The tallies of one or more runs, ordered by message and kind.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct AssertionTallies(Vec<AssertionTally>);

impl AssertionTallies {
    pub(crate) fn of_run(run: RunAssertions, has_fault: bool) -> Self {
        let has_output = run.has_output;
        let tallies = run.states.into_iter().map(|((message, kind), state)| {
            let has_held = match kind {
                AssertionKind::Unreachable => {
                    has_output && state.outcome == AssertionOutcome::Unreached
                }
                _ => state.outcome == AssertionOutcome::Held,
            };
            AssertionTally {
                message,
                kind,
                is_optional: state.is_optional,
                held: has_held.into(),
                held_under_faults: (has_held && has_fault).into(),
                held_in_installation: state.outcome == AssertionOutcome::HeldInInstallation,
                violated: (state.outcome == AssertionOutcome::Violated).into(),
                is_known_failure: state.is_known_failure,
            }
        });
        Self(tallies.collect())
    }

    /// Forgets the failures of a run that a limit of the simulator has excused.
    pub(crate) fn withdraw_violations(&mut self) {
        self.0.iter_mut().for_each(|tally| tally.violated = 0);
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        let known = self.0.len();
        for tally in other.iter() {
            match self.0[..known].binary_search_by(|it| it.key().cmp(&tally.key())) {
                Ok(index) => self.0[index].merge(tally),
                Err(_) => self.0.push(tally.clone()),
            }
        }
        if self.0.len() > known {
            self.0.sort_by(|a, b| a.key().cmp(&b.key()));
        }
    }

    /// Iterates over the tallies.
    pub fn iter(&self) -> impl Iterator<Item = &AssertionTally> {
        self.0.iter()
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
