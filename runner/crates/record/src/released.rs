//! Converts between a [`RunReport`] and the types of earlier releases, in which a result was only a text.
//!
//! This is the only module that interprets messages. It does so for files of earlier releases, and for checkers and
//! runtimes that give nothing else.

#![expect(
    clippy::disallowed_types,
    reason = "this module defines and converts the superseded types"
)]

mod anomaly;
pub mod message_lines;
mod offending_operations;
pub(crate) mod text_results;
pub(crate) mod warning_keys;

use sim_core::Time;
use sim_core::check::Violation;
use sim_core::counters::RunCounters;
use sim_core::process::host::Caveat;
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind, Warning};

pub use self::offending_operations::operations_in;
use crate::measures::coverage::Coverage;
use crate::measures::measure::MeasuredValue;
use crate::measures::service::RunService;
use crate::measures::throughput::Throughput;
use crate::run::outcome::OperationStats;
use crate::run::report::{DetectionPoint, RunReport};
use crate::run::seed::signature::FailureGroupKey;
use crate::trace::run_trace::RunTrace;
use crate::verdict::VerdictKind;
use crate::verdict::evidence::SweepEvidence;
use crate::verdict::summary::SweepSummary;

/// The verdict, counters and measurements of a single run.
#[derive(Clone, Debug)]
pub struct RunOutcome {
    /// The seed that determined the run's random choices.
    pub seed: u64,
    /// A hash of all events in the run, which shows whether two runs were identical.
    pub fingerprint: u64,
    /// Whether the run passed, failed or was inconclusive.
    pub verdict: Verdict,
    /// The name of the node at which a violation was detected, if it was detected at a node.
    pub culprit: Option<String>,
    /// The key that is used to group this failure with similar failures. It is only computed if the caller asked for
    /// it.
    pub signature: Option<FailureGroupKey>,
    /// The inputs that nodes handled and the role changes that occurred in the run, or `None` if coverage was not
    /// requested.
    pub coverage: Option<Coverage>,
    /// The time at which the run ended, either normally or with a violation.
    pub ended: Time,
    /// The counts of events, messages and faults in the run.
    pub counters: RunCounters,
    /// The results of the clients' operations.
    pub operations: OperationStats,
    /// The value of each quantity that the scenario measures.
    pub readings: Vec<MeasuredValue>,
    /// Whether each decision in the scenario's schedule was applied.
    pub taken: Vec<bool>,
    /// The properties that were checked completely and found to hold.
    pub judged: Vec<&'static str>,
}

/// How a run ended.
#[derive(Clone, Debug)]
pub enum Verdict {
    /// All checked properties held.
    Passed,
    /// A property is violated.
    Violated(Violation),
    /// A property could not be decided, for example because its checker ran out of budget.
    Inconclusive {
        /// The undecided property.
        property: &'static str,
        /// Why the property could not be decided.
        why: String,
    },
}

/// The verdict of a sweep.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SweepVerdict {
    /// All expectations are met.
    Held,
    /// A seed violated a property that must hold.
    Failed,
    /// The scenario expected a coverage point, violation or measured value that the runs did not produce.
    Unmet(Vec<String>),
    /// No violation was found, but the runs did not test enough to count as a pass. Contains the reasons.
    Inconclusive(Vec<String>),
}

impl SweepSummary {
    /// Like [`add_report`](Self::add_report), but for an outcome, which lacks the run's warnings and evidence.
    pub fn add(&mut self, outcome: &RunOutcome) {
        self.add_report(&outcome.clone().into());
    }

    /// The verdict of the sweep.
    #[must_use]
    pub fn verdict(&self) -> SweepVerdict {
        let verdict = self.conclusion();
        match verdict.kind() {
            VerdictKind::Passed => SweepVerdict::Held,
            VerdictKind::Failed => SweepVerdict::Failed,
            VerdictKind::Unmet => SweepVerdict::Unmet(verdict.why()),
            VerdictKind::Inconclusive | VerdictKind::Interrupted => {
                SweepVerdict::Inconclusive(verdict.why())
            }
        }
    }
}

impl RunReport {
    /// The run's violation, in the form in which summaries and saved failures store it.
    #[must_use]
    pub fn violation(&self) -> Option<Violation> {
        let (property, evidence) = self.violated()?;
        let DetectionPoint { time, event, machine } = self.detected;
        Some(Violation { property, time, event, seat: machine, message: evidence.text.clone() })
    }
}

// A released struct cannot gain a field for the report, so the views read a trace's result through these methods.
impl RunTrace {
    /// The violated property and its message.
    #[doc(hidden)]
    pub fn violated(&self) -> Option<(&'static str, &str)> {
        let Verdict::Violated(violation) = &self.outcome.verdict else { return None };
        Some((violation.property, &violation.message))
    }

    /// The property that makes the run inconclusive, and the reason.
    #[doc(hidden)]
    pub fn undecided(&self) -> Option<(&'static str, &str)> {
        let Verdict::Inconclusive { property, why } = &self.outcome.verdict else { return None };
        Some((property, why))
    }
}

impl From<RunReport> for RunOutcome {
    fn from(report: RunReport) -> Self {
        let verdict = match (report.violation(), report.undecided()) {
            (Some(violation), _) => Verdict::Violated(violation),
            (None, Some((property, reason))) => {
                Verdict::Inconclusive { property, why: reason.text.clone() }
            }
            (None, None) => Verdict::Passed,
        };
        Self {
            verdict,
            judged: report.held().collect(),
            seed: report.seed,
            fingerprint: report.fingerprint,
            culprit: report.culprit,
            signature: report.signature,
            coverage: report.coverage,
            ended: report.ended,
            counters: report.counters,
            operations: report.operations,
            readings: report.readings,
            taken: report.taken,
        }
    }
}

impl From<RunOutcome> for RunReport {
    fn from(outcome: RunOutcome) -> Self {
        let mut results: Vec<_> =
            outcome.judged.iter().map(|property| (*property, PropertyResult::Held)).collect();
        let mut detected =
            DetectionPoint { time: outcome.ended, event: outcome.counters.events, machine: None };
        match outcome.verdict {
            Verdict::Passed => {}
            Verdict::Violated(Violation { property, time, event, seat, message }) => {
                detected = DetectionPoint { time, event, machine: seat };
                let evidence = Evidence::new(FailureKind::Unclassified, message);
                results
                    .push((property, text_results::classify(property, seat.is_some(), evidence)));
            }
            Verdict::Inconclusive { property, why } => {
                results.push((property, PropertyResult::not_checked(ReasonKind::Undecided, why)));
            }
        }
        Self {
            service: RunService::default(),
            offenders: Vec::new(),
            failed_control_run: None,
            results,
            detected,
            evidence: SweepEvidence::default(),
            ending: crate::run::ending::EndingReport::default(),
            warnings: Vec::new(),
            seed: outcome.seed,
            fingerprint: outcome.fingerprint,
            culprit: outcome.culprit,
            signature: outcome.signature,
            coverage: outcome.coverage,
            ended: outcome.ended,
            counters: outcome.counters,
            operations: outcome.operations,
            met_faults: Vec::new(),
            throughput: Throughput::default(),
            readings: outcome.readings,
            taken: outcome.taken,
        }
    }
}

/// Converts a warning of the form `TOPIC: DETAILS`.
pub(crate) fn warning_from_text(text: &str) -> Warning {
    Warning::new(text.split_once(": ").map_or(text, |(topic, _)| topic), text)
}

pub(crate) fn warning_from_caveat(caveat: &Caveat) -> Warning {
    let mut warning = warning_from_text(&caveat.text);
    warning.can_hide_violation = caveat.can_hide_violation;
    warning.can_cause_violation = caveat.can_cause_violation;
    warning
}
