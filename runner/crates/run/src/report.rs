//! Everything that one run shows, in a form that does not depend on the protocol's types.

pub mod ending;
pub mod offenders;
pub mod service;
pub mod signature;

use std::collections::BTreeMap;

use sim_core::internal::check::Violation;
use sim_core::internal::counters::RunCounters;
use sim_core::internal::fault::FaultCategory;
use sim_core::internal::report::Warning;
use sim_core::report::{Evidence, FailureKind, PropertyResult, Reason, ReasonKind};
use sim_core::{ClientId, MachineId, NodeId, RequestId, Time};

use crate::evidence::SweepEvidence;
use crate::evidence::assertions::AssertionTally;
use crate::measures::coverage::Coverage;
use crate::measures::faults::is_disruptive;
use crate::measures::measure::MeasuredValue;
use crate::measures::operations::OperationStats;
use crate::measures::service::RunService;
use crate::measures::throughput::Throughput;
use crate::report::ending::EndingReport;
use crate::report::offenders::Offender;
use crate::report::signature::FailureGroupKey;

/// The results, counters and measurements of one run.
#[derive(Clone, Debug)]
pub struct RunReport {
    /// The seed that determined the run's random choices.
    pub seed: u64,
    /// A hash of all events in the run, which shows whether two runs were identical.
    pub fingerprint: u64,
    /// The result of each property, in the order in which they were checked.
    pub results: Vec<(&'static str, PropertyResult)>,
    /// What the simulator skipped, replaced or could not control.
    pub warnings: Vec<Warning>,
    /// The name of the node at which a violation was detected, if it was detected at a node.
    pub culprit: Option<String>,
    /// The key that groups this failure with similar ones, if it was requested.
    pub signature: Option<FailureGroupKey>,
    /// The inputs that nodes handled and their role changes, if coverage was requested.
    pub coverage: Option<Coverage>,
    /// The time at which the run ended, either normally or with a violation.
    pub ended: Time,
    /// The counts of events, messages and faults.
    pub counters: RunCounters,
    /// The results of the clients' operations.
    pub operations: OperationStats,
    /// How many requests succeeded, and the longest outage.
    pub service: RunService,
    /// The replies that arrived while the clients were sending.
    pub throughput: Throughput,
    /// The value of each quantity that the scenario measures.
    pub readings: Vec<MeasuredValue>,
    /// Whether a request met each written fault before the scheduled end.
    pub met_faults: Vec<bool>,
    /// Whether each decision in the scenario's schedule was applied.
    pub taken: Vec<bool>,
    /// The client that each node got for the lines of the script that have `late_client`.
    pub late_clients: BTreeMap<NodeId, ClientId>,
    /// What happened after the scheduled end. The fingerprint, counters and measurements do not include that.
    pub ending: EndingReport,
    /// The requests that show the violation, if the nodes are programs.
    pub offenders: Vec<Offender>,
    /// If a control run has cast doubt on this run, the last instant that the two have in common.
    pub failed_control_run: Option<Time>,
    /// Where the violation, if any, was detected.
    pub detected: DetectionPoint,
    /// What the requests show about whether the system worked.
    pub evidence: SweepEvidence,
}

/// Where in a run its violation, if any, was detected.
#[derive(Clone, Copy, Debug)]
pub struct DetectionPoint {
    /// The simulated time.
    pub time: Time,
    /// The number of the engine's event.
    pub event: u64,
    /// The machine whose step caused it, if there is one.
    pub machine: Option<MachineId>,
}

impl RunReport {
    /// The violated property and its evidence. Checking only continues after a violation that the scenario expects, so
    /// the last one decides.
    #[must_use]
    pub fn violated(&self) -> Option<(&'static str, &Evidence)> {
        self.results.iter().rev().find_map(|(property, result)| match result {
            PropertyResult::Violated(evidence) => Some((*property, evidence)),
            _ => None,
        })
    }

    /// The violated property, its message, and where in the run the violation was detected.
    #[must_use]
    pub fn violation(&self) -> Option<Violation> {
        let (property, evidence) = self.violated()?;
        let DetectionPoint { time, event, machine } = self.detected;
        Some(Violation { property, time, event, machine, message: evidence.text.clone() })
    }

    /// The number of events and the time that reports give for the run. They include the ending only if the run has a
    /// violation.
    #[must_use]
    pub fn size(&self) -> (u64, Time) {
        match self.violated() {
            Some(_) => (self.detected.event, self.detected.time),
            None => (self.counters.events, self.ended),
        }
    }

    /// Whether a client is one of the [`late_clients`](Self::late_clients).
    #[must_use]
    pub fn is_late_client(&self, client: ClientId) -> bool {
        self.late_clients.values().any(|late| *late == client)
    }

    /// The assertions that the run's programs reported.
    pub fn assertions(&self) -> impl Iterator<Item = &AssertionTally> {
        self.evidence.assertions.iter()
    }

    /// Whether a program has evaluated the assertion with this message.
    #[must_use]
    pub fn has_reached_assertion(&self, message: &str) -> bool {
        self.assertions().any(|it| it.message == message && it.held + it.violated > 0)
    }

    /// The requests that show the violation, if there is one.
    pub fn offending_requests(&self) -> &[RequestId] {
        self.violated().map_or(&[], |(_, evidence)| &evidence.requests)
    }

    /// The property that makes a run without a violation inconclusive, and the reason. A property that the run gave no
    /// occasion to check does not, because other runs of the sweep may check it.
    #[must_use]
    pub fn undecided(&self) -> Option<(&'static str, &Reason)> {
        if self.violated().is_some() {
            return None;
        }
        self.results.iter().rev().find_map(|(property, result)| match result {
            PropertyResult::NotChecked(reason)
                if !matches!(reason.kind, ReasonKind::EndedEarly | ReasonKind::NothingToCheck) =>
            {
                Some((*property, reason))
            }
            _ => None,
        })
    }

    /// Whether no property was violated or left undecided.
    #[must_use]
    pub fn has_passed(&self) -> bool {
        self.violated().is_none() && self.undecided().is_none()
    }

    /// Whether a disruptive fault occurred.
    pub fn has_fault(&self) -> bool {
        let occurred = |category| self.counters.faults[category as usize] > 0;
        FaultCategory::ALL.into_iter().any(|category| is_disruptive(category) && occurred(category))
    }

    /// Replaces the result of a property.
    pub fn set(&mut self, property: &'static str, result: PropertyResult) {
        self.results.retain(|(known, _)| *known != property);
        self.results.push((property, result));
    }

    /// The properties that were checked completely, and held.
    pub fn held(&self) -> impl Iterator<Item = &'static str> + '_ {
        let held = self.results.iter().filter(|(_, result)| matches!(result, PropertyResult::Held));
        held.map(|(property, _)| *property)
    }

    /// If the run's history violates a property, the name of the anomaly, such as `stale read`.
    #[must_use]
    pub fn anomaly(&self) -> Option<&str> {
        match &self.violated()?.1.kind {
            FailureKind::Anomaly(name) => Some(name),
            FailureKind::WrongReply => Some("wrong reply"),
            _ => None,
        }
    }
}

impl RunReport {
    /// For tests: the report of a run of one step, in which the properties in `held` held and one more may have another result.
    pub fn example(held: &[&'static str], other: Option<(&'static str, PropertyResult)>) -> Self {
        Self {
            seed: 0,
            fingerprint: 0,
            results: held.iter().map(|name| (*name, PropertyResult::Held)).chain(other).collect(),
            warnings: Vec::new(),
            culprit: None,
            signature: None,
            coverage: None,
            ended: Time::MAX,
            counters: RunCounters { steps: 1, ..RunCounters::default() },
            operations: OperationStats::default(),
            service: RunService::default(),
            throughput: Throughput::default(),
            met_faults: Vec::new(),
            readings: Vec::new(),
            taken: Vec::new(),
            late_clients: BTreeMap::new(),
            offenders: Vec::new(),
            failed_control_run: None,
            ending: EndingReport::default(),
            detected: DetectionPoint { time: Time::ZERO, event: 1, machine: None },
            evidence: SweepEvidence::default(),
        }
    }
}
