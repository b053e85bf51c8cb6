//! The facts that every report prints: how many requests succeeded, and when and where they did not.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use sim_core::client::ErrorReply;
use sim_core::engine::OperationView;
use sim_core::history::Outcome;
use sim_core::{Duration, RequestId};

use super::histogram::Histogram;
use super::outage::{Outage, Outages};
use super::throughput::Throughput;
use crate::measures::extent::Extent;
use crate::run::ending::NodeFact;
use crate::run::outcome::{AvailabilitySamples, OperationStats};
use crate::run::report::RunReport;

/// How a request ended. Every rate, latency and colour in a report derives from this.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestClass {
    /// It returned a result, or its condition was declined.
    Succeeded,
    /// It was refused, or its reply reports a failure.
    Failed,
    /// Its client got no reply.
    Unanswered,
}

impl RequestClass {
    /// Returns `None` if the request is still pending.
    #[inline]
    pub(crate) fn of(operation: &OperationView<'_>) -> Option<Self> {
        operation.ended?;
        Some(match (&operation.outcome, operation.error) {
            _ if operation.is_success() => Self::Succeeded,
            (_, Some(ErrorReply::Unreachable(_))) | (Outcome::Unknown, None) => Self::Unanswered,
            _ => Self::Failed,
        })
    }
}

/// The number of requests of each [class](RequestClass).
#[non_exhaustive]
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ClassCounts {
    /// The requests that succeeded.
    pub succeeded: u64,
    /// The requests that failed.
    pub failed: u64,
    /// The requests that were not answered.
    pub unanswered: u64,
    /// The requests that had not ended with their run, and so have no class.
    pub pending: u64,
}

impl ClassCounts {
    /// Counts a request.
    #[inline]
    pub const fn add(&mut self, class: RequestClass) {
        match class {
            RequestClass::Succeeded => self.succeeded += 1,
            RequestClass::Failed => self.failed += 1,
            RequestClass::Unanswered => self.unanswered += 1,
        }
    }

    /// The number of requests that ended.
    pub const fn total(self) -> u64 {
        self.succeeded + self.failed + self.unanswered
    }

    /// Formats the share of successes, if any request ended. It is only 0% or 100% if it is exactly that.
    pub fn share(self) -> Option<String> {
        let permille = (u128::from(self.succeeded) * 1_000).checked_div(self.total().into())?;
        Some(match permille {
            0 if self.succeeded > 0 => "<0.1%".into(),
            0 | 1_000 => format!("{}%", permille / 10),
            _ => format!("{}.{}%", permille / 10, permille % 10),
        })
    }

    /// Returns the number of pending requests if they are more than 5 % of those that ended. Any run under load ends with a few.
    pub fn backlog(self) -> Option<u64> {
        Some(self.pending).filter(|pending| *pending > self.total() / 20)
    }

    const fn merge(&mut self, other: Self) {
        self.succeeded += other.succeeded;
        self.failed += other.failed;
        self.unanswered += other.unanswered;
        self.pending += other.pending;
    }
}

/// How long a system took to serve again after its last fault. A greater value is worse.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(from = "StoredRecovery", into = "StoredRecovery")]
pub enum Recovery {
    /// The service resumed after this time.
    After(Duration),
    /// The service had not resumed when the run ended, this long after the fault.
    NotWithin(Duration),
}

/// The form of a [`Recovery`] in a shard.
#[derive(Serialize, Deserialize)]
struct StoredRecovery {
    length_ns: u64,
    has_ended: bool,
}

impl From<Recovery> for StoredRecovery {
    fn from(recovery: Recovery) -> Self {
        let (Recovery::After(length) | Recovery::NotWithin(length)) = recovery;
        Self { length_ns: length.as_nanos(), has_ended: matches!(recovery, Recovery::After(_)) }
    }
}

impl From<StoredRecovery> for Recovery {
    fn from(StoredRecovery { length_ns, has_ended }: StoredRecovery) -> Self {
        let length = Duration::from_nanos(length_ns);
        if has_ended { Self::After(length) } else { Self::NotWithin(length) }
    }
}

/// The service that the clients of one run received.
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct RunService {
    /// How its requests ended.
    pub requests: ClassCounts,
    /// The periods in which none succeeded.
    pub outages: Outages,
    /// The time until the service resumed. Only the rows of `faults: each` measure this.
    pub recovery: Option<Recovery>,
    /// The requests that ended during the fault. Only the rows of `faults: each` that have a fault count them.
    pub during_fault: Option<ClassCounts>,
    /// The number of the effect after which the first fault with `when.effect` began, if it did.
    pub moment: Option<u32>,
    /// The requests whose reply reports a failure, and those that were declined without a reply.
    pub exceptions: Vec<RequestId>,
    /// How long the run and its faults lasted. Only swarms of nodes within this process measure that.
    pub(crate) extent: Extent,
    /// The lengths that count as ordinary latency, if the requests are the runs of smoke tests.
    pub(crate) smoke_latencies: Option<Vec<Duration>>,
    /// The measurements of the successes. Without `exceptions`, they are those of the replies.
    pub(crate) successes: Option<Box<(OperationStats, Throughput)>>,
}

/// Returns the longest outage of a run, unless it is [ordinary latency](Outage::is_notable).
pub(crate) fn notable_outage(report: &RunReport) -> Option<Outage> {
    Some(report.service.outages.longest()).filter(|it| it.is_notable(ordinary_latencies(report)))
}

/// Returns the outages of a run that are [more than ordinary latency](Outage::is_notable), the longest first.
#[must_use]
pub fn notable_outages(report: &RunReport) -> &[Outage] {
    report.service.outages.notable(ordinary_latencies(report))
}

fn ordinary_latencies(report: &RunReport) -> &[Duration] {
    let successes = report.service.successes.as_ref().map_or(&report.operations, |own| &own.0);
    report.service.smoke_latencies.as_ref().unwrap_or(&successes.latencies)
}

/// The measurements of the successful requests of many runs.
#[non_exhaustive]
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct Successes {
    /// Their latencies.
    pub latencies: Histogram,
    /// The share of the time with a pending request in which requests succeeded.
    pub served: AvailabilitySamples,
    /// Those that ended while the clients were sending.
    pub throughput: Throughput,
}

impl Successes {
    fn add(&mut self, operations: &OperationStats, throughput: Throughput) {
        operations.latencies.iter().for_each(|latency| self.latencies.add(*latency));
        self.served.of += operations.served.of;
        self.served.tenths += operations.served.tenths;
        self.throughput.merge(throughput);
    }

    fn merge(&mut self, other: &Self) {
        self.latencies.merge(&other.latencies);
        self.served.of += other.served.of;
        self.served.tenths += other.served.tenths;
        self.throughput.merge(other.throughput);
    }
}

/// A fact about nodes, with the lowest seed that has it.
#[non_exhaustive]
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct NodeSighting {
    /// The number of runs with such a fact.
    pub runs: u64,
    /// The lowest of their seeds.
    pub seed: u64,
    /// The fact in that run.
    pub fact: NodeFact,
}

/// The service that the clients of a sweep received. Shard files store this.
#[non_exhaustive]
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub struct SweepService {
    /// The number of runs that this covers. A shard may lack these measurements.
    pub runs: u64,
    /// How the requests ended.
    pub requests: ClassCounts,
    /// The longest outage, and the lowest seed that has one so long.
    pub outage: Option<(Outage, u64)>,
    /// Like `outage`, but a run with only ordinary latency counts as having an empty outage.
    #[serde(default)]
    notable_outage: Option<(Outage, u64)>,
    /// The worst [recovery](RunService::recovery).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery: Option<Recovery>,
    /// The requests that ended [during the fault](RunService::during_fault).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub during_fault: Option<ClassCounts>,
    /// The [moments](RunService::moment) that some run has reached.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub moments: BTreeSet<u32>,
    /// The nodes that stopped serving.
    pub stopped: Option<NodeSighting>,
    /// The nodes whose reads did not become current.
    pub behind: Option<NodeSighting>,
    #[serde(default)]
    pub(crate) extent: Extent,
    /// This is `None` while the successes are the replies, which saves most sweeps from measuring twice.
    pub(crate) successes: Option<Successes>,
}

impl SweepService {
    /// Returns the longest outage that is [more than ordinary latency](Outage::is_notable), and its seed.
    pub fn notable_outage(&self) -> Option<(Outage, u64)> {
        self.notable_outage.or(self.outage).filter(|(outage, _)| !outage.length().is_zero())
    }

    /// Adds a run. Runs must be added in seed order. `replies` returns the measurements of the earlier runs' replies.
    pub(crate) fn add(&mut self, report: &RunReport, replies: impl FnOnce() -> Successes) {
        let RunService { requests, outages, recovery, successes, .. } = &report.service;
        self.runs += 1;
        self.extent.merge(&report.service.extent);
        self.recovery = self.recovery.max(*recovery);
        if let Some(moment) = report.service.moment {
            self.moments.insert(moment);
        }
        self.requests.merge(*requests);
        add_counts(&mut self.during_fault, report.service.during_fault);
        let notable = notable_outage(report).unwrap_or_default();
        keep_longer(&mut self.notable_outage, Some((notable, report.seed)));
        let outage =
            Some((outages.longest(), report.seed)).filter(|(it, _)| !it.length().is_zero());
        keep_longer(&mut self.outage, outage);
        let sighting =
            |fact: &NodeFact| NodeSighting { runs: 1, seed: report.seed, fact: fact.clone() };
        add_sighting(&mut self.stopped, report.ending.stopped.as_ref().map(sighting));
        add_sighting(&mut self.behind, report.ending.behind.as_ref().map(sighting));
        match (successes, &mut self.successes) {
            (Some(own), totals) => totals.get_or_insert_with(replies).add(&own.0, own.1),
            (None, Some(totals)) => totals.add(&report.operations, report.throughput),
            (None, None) => {}
        }
    }

    /// Adds the runs of later seeds. `replies` has the measurements of the replies so far, and of those in `later`.
    pub(crate) fn merge(&mut self, later: Self, replies: (Successes, Successes)) {
        self.runs += later.runs;
        self.extent.merge(&later.extent);
        self.requests.merge(later.requests);
        self.recovery = self.recovery.max(later.recovery);
        self.moments.extend(later.moments);
        add_counts(&mut self.during_fault, later.during_fault);
        self.notable_outage = self.notable_outage.or(self.outage);
        keep_longer(&mut self.notable_outage, later.notable_outage.or(later.outage));
        keep_longer(&mut self.outage, later.outage);
        add_sighting(&mut self.stopped, later.stopped);
        add_sighting(&mut self.behind, later.behind);
        if self.successes.is_some() || later.successes.is_some() {
            self.successes.get_or_insert(replies.0).merge(&later.successes.unwrap_or(replies.1));
        }
    }
}

fn add_counts(known: &mut Option<ClassCounts>, later: Option<ClassCounts>) {
    if let Some(later) = later {
        known.get_or_insert_default().merge(later);
    }
}

fn keep_longer(known: &mut Option<(Outage, u64)>, later: Option<(Outage, u64)>) {
    let length = |outage: Option<(Outage, u64)>| outage.map(|(it, _)| it.length());
    if length(later) > length(*known) {
        *known = later;
    }
}

fn add_sighting(known: &mut Option<NodeSighting>, later: Option<NodeSighting>) {
    match (known.as_mut(), later) {
        (Some(known), Some(later)) => known.runs += later.runs,
        (None, later) => *known = later,
        (Some(_), None) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_hides_neither_a_failure_nor_a_success() {
        let share =
            |succeeded, failed| ClassCounts { succeeded, failed, ..ClassCounts::default() }.share();
        assert_eq!(share(0, 0), None);
        let shares = [share(0, 5), share(1, 99_999), share(19, 81), share(99_999, 1), share(5, 0)];
        assert_eq!(shares.map(Option::unwrap), ["0%", "<0.1%", "19.0%", "99.9%", "100%"]);
    }
}
