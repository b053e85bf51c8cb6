//! Derives outages from the report of a run, and sums up the service of many runs.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use sim_core::Duration;

use crate::measures::extent::Extent;
use crate::measures::histogram::Histogram;
use crate::measures::operations::{AvailabilitySamples, OperationStats};
use crate::measures::outage::Outage;
use crate::measures::service::{ClassCounts, Recovery, RunService};
use crate::measures::throughput::Throughput;
use crate::measures::usage::MachineUsage;
use crate::report::RunReport;
use crate::report::ending::NodeFact;

/// Returns the longest outage of a run, unless it is [ordinary latency](Outage::is_notable).
pub fn notable_outage(report: &RunReport) -> Option<Outage> {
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
    /// What the runs have [used of their machines](RunService::usage).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usage: Option<MachineUsage>,
    /// The nodes that stopped serving.
    pub stopped: Option<NodeSighting>,
    /// The nodes whose reads did not become current.
    pub behind: Option<NodeSighting>,
    /// How far the runs got.
    #[serde(default)]
    pub extent: Extent,
    /// This is `None` while the successes are the replies, which saves most sweeps from measuring twice.
    pub successes: Option<Successes>,
}

impl SweepService {
    /// Returns the longest outage that is [more than ordinary latency](Outage::is_notable), and its seed.
    pub fn notable_outage(&self) -> Option<(Outage, u64)> {
        self.notable_outage.or(self.outage).filter(|(outage, _)| !outage.length().is_zero())
    }

    /// Adds a run. Runs must be added in seed order. `replies` returns the measurements of the earlier runs' replies.
    pub fn add(&mut self, report: &RunReport, replies: impl FnOnce() -> Successes) {
        let RunService { requests, outages, recovery, successes, .. } = &report.service;
        self.runs += 1;
        self.extent.merge(&report.service.extent);
        self.recovery = self.recovery.max(*recovery);
        if let Some(moment) = report.service.moment {
            self.moments.insert(moment);
        }
        MachineUsage::merge(&mut self.usage, report.service.usage.as_ref());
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
    pub fn merge(&mut self, later: Self, replies: (Successes, Successes)) {
        self.runs += later.runs;
        self.extent.merge(&later.extent);
        self.requests.merge(later.requests);
        self.recovery = self.recovery.max(later.recovery);
        self.moments.extend(later.moments);
        MachineUsage::merge(&mut self.usage, later.usage.as_ref());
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
