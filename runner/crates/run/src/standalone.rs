//! Checks that the standalone scenario of a seed is the run that it stands for.
//!
//! The rules, the fingerprint and the violation are compared. The plans differ on purpose: one has drawn faults and a chaos
//! phase, and the other has written faults and longer time limits.

use std::fmt;

use sim_core::Time;
use sim_core::internal::check::Violation;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_text::words::{grouped, hex};

use crate::catalogue::Catalogue;
use crate::report::RunReport;
use crate::scenario::RunnableScenario;

/// How often both scenarios must repeat their own runs before a difference between them counts as a bug in `sim`.
const REPETITIONS: usize = 3;

/// What two runs must share in order to be the same one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunIdentity {
    fingerprint: u64,
    /// The property, the time and the event. The message is left out, because it may quote a time limit.
    violation: Option<(&'static str, Time, u64)>,
}

impl RunIdentity {
    /// Creates the identity of a run with this fingerprint and violation.
    #[must_use]
    pub fn new(fingerprint: u64, violation: Option<&Violation>) -> Self {
        Self { fingerprint, violation: violation.map(|it| (it.property, it.time, it.event)) }
    }

    /// Returns the identity of a finished run.
    #[must_use]
    pub fn of(report: &RunReport) -> Self {
        Self::new(report.fingerprint, report.violation().as_ref())
    }

    fn describe(&self) -> String {
        let violation = self.violation.map_or_else(
            || "no violation".into(),
            |(property, time, event)| {
                let event = grouped(event);
                format!("a violation of {property} at {time}, event {event}")
            },
        );
        format!("{violation} (fingerprint {})", hex(self.fingerprint))
    }
}

/// A bug in `sim`: the scenario that it has written for a seed is another run. The format `{:#}` also shows its errors.
#[derive(Debug)]
pub struct WrongStandalone {
    seed: u64,
    difference: Difference,
}

#[derive(Debug)]
enum Difference {
    Invalid(ScenarioErrors),
    /// The name of the rules that differ.
    Rules(&'static str),
    Run {
        original: String,
        standalone: String,
    },
}

impl fmt::Display for WrongStandalone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "this is a bug in sim, so please report it: the scenario that sim wrote for seed {} ",
            self.seed
        )?;
        match &self.difference {
            Difference::Invalid(errors) if f.alternate() => write!(f, "is invalid:\n{errors}"),
            Difference::Invalid(_) => f.write_str("is invalid"),
            Difference::Rules(part) => write!(f, "has other rules for {part}"),
            Difference::Run { original, standalone } => {
                write!(f, "has {standalone}, but the seed has {original}")
            }
        }
    }
}

impl std::error::Error for WrongStandalone {}

/// How the run of a standalone scenario compares with the original one, unless `sim` has written it wrongly.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Comparison {
    /// It is the same run.
    Same,
    /// It is another run, but repeating a scenario also gives another run.
    Nondeterministic,
}

/// A standalone scenario that has the rules of its original.
pub struct Standalone<'a> {
    original: &'a RunnableScenario,
    seed: u64,
    scenario: RunnableScenario,
}

impl<'a> Standalone<'a> {
    /// Compiles `source`, which was written for this seed of `original`.
    ///
    /// # Errors
    /// Fails if it is invalid, or has other rules.
    pub fn compile(
        catalogue: &Catalogue,
        (original, seed): (&'a RunnableScenario, u64),
        source: &ScenarioSource,
    ) -> Result<Self, WrongStandalone> {
        let wrong = |difference| WrongStandalone { seed, difference };
        let scenario = catalogue.prepare(source).map_err(|it| wrong(Difference::Invalid(it)))?;
        match original.rules_of(seed).difference(&scenario.rules_of(seed)) {
            Some(part) => Err(wrong(Difference::Rules(part))),
            None => Ok(Self { original, seed, scenario }),
        }
    }

    /// The compiled scenario.
    #[must_use]
    pub fn scenario(&self) -> &RunnableScenario {
        &self.scenario
    }

    /// Compares a run of this scenario with the `original` one. If they differ, it repeats both in order to find the cause.
    ///
    /// # Errors
    /// Fails if both scenarios are deterministic, and their runs differ.
    pub fn compare(
        &self,
        original: RunIdentity,
        standalone: RunIdentity,
    ) -> Result<Comparison, WrongStandalone> {
        if original == standalone {
            return Ok(Comparison::Same);
        }
        let repeats = |scenario: &RunnableScenario, run: RunIdentity| {
            (0..REPETITIONS).all(|_| RunIdentity::of(&scenario.worker().run(self.seed)) == run)
        };
        if !(repeats(self.original, original) && repeats(self.scenario(), standalone)) {
            return Ok(Comparison::Nondeterministic);
        }
        let [original, standalone] = [original, standalone].map(|run| run.describe());
        Err(WrongStandalone {
            seed: self.seed,
            difference: Difference::Run { original, standalone },
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_protocols::raft::RaftSubject;

    use super::*;

    const SEED: u64 = 8;

    /// Edits the standalone scenario of a seed, and compares it with the original.
    fn compare_edited(overrides: &[&str]) -> Result<Comparison, String> {
        let catalogue = Catalogue::empty().with::<RaftSubject>();
        let source = ScenarioSource::new("x.yaml", "protocol: raft\nswarm: all\n");
        let original = catalogue.prepare(&source).unwrap();
        let overrides = Vec::from_iter(overrides.iter().map(ToString::to_string));
        let written = ScenarioSource::new("y.yaml", original.as_scenario(&source.text, SEED, None));
        let written = written.with_overrides(&overrides).unwrap();
        let run = |scenario: &RunnableScenario| RunIdentity::of(&scenario.worker().run(SEED));
        Standalone::compile(&catalogue, (&original, SEED), &written)
            .and_then(|it| it.compare(run(&original), run(it.scenario())))
            .map_err(|wrong| wrong.to_string())
    }

    #[test]
    fn every_kind_of_difference_is_a_bug_in_sim() {
        assert_eq!(compare_edited(&[]), Ok(Comparison::Same));
        for (edit, expected) in [
            ("nodes=0", "is invalid"),
            ("rules.required_faults=~", "has other rules for required faults"),
            ("rules.needs_messages=false", "has other rules for evidence"),
            ("rules.facts_from=1s", "has other rules for the facts"),
            ("run.ending={ limit: 1ms }", "has other rules for the ending"),
            ("disk.fsync=7ms", "but the seed has no violation (fingerprint"),
        ] {
            let wrong = compare_edited(&[edit]).unwrap_err();
            assert!(
                wrong.starts_with("this is a bug in sim") && wrong.contains(expected),
                "{wrong}"
            );
        }
    }
}
