//! Metrics for redundant traffic, buffered deltas, and the time that an update takes to propagate.

#![expect(clippy::float_arithmetic, reason = "expected values are real numbers")]

use sim_core::internal::plan::Plan;
use sim_protocol_parts::measured::seconds;
use sim_protocol_parts::prelude::*;

use super::{Config, CrdtSubject};

/// Measurements of how much data a replica received, and when.
#[derive(Clone, Default, Debug)]
pub(super) struct NodeMetrics {
    /// The number of counter entries, set elements and register writes that this replica received.
    received: u64,
    /// How many of the items counted in `received` the replica did not already have.
    new: u64,
    /// When a client last made an update at this replica.
    updated: Option<Time>,
    /// When this replica last applied new data.
    learned: Option<Time>,
}

impl NodeMetrics {
    pub(super) const fn updated(&mut self, now: Time) {
        self.updated = Some(now);
        self.learned = Some(now);
    }

    pub(super) const fn received(&mut self, now: Time, received: usize, new: usize) {
        self.received += received as u64;
        self.new += new as u64;
        if new > 0 {
            self.learned = Some(now);
        }
    }
}

pub(super) const QUANTITIES: &[MetricDefinition<CrdtSubject>] = &[
    MetricDefinition {
        name: "redundant",
        about: "the fraction of the replicated data that its receiver already had",
        gauge: MeasurementFn::Share(redundant),
    },
    MetricDefinition {
        name: "spreading",
        about: "the time from the last update until every replica has received it",
        gauge: MeasurementFn::Lengths(spreading),
    },
    MetricDefinition {
        name: "deltas",
        about: "the number of deltas that replicas still hold for each other at the end of the run",
        gauge: MeasurementFn::Numbers(|run: &Run| {
            let kept = run.processes().map(|replica| replica.changes.deltas.len() as u64);
            vec![kept.sum()]
        }),
    },
];

type Run = RunOf<CrdtSubject>;

fn metrics(run: &Run) -> impl Iterator<Item = &NodeMetrics> {
    run.processes().map(|replica| &*replica.metrics)
}

fn redundant(run: &Run) -> (u64, u64) {
    let received: u64 = metrics(run).map(|node| node.received).sum();
    let new: u64 = metrics(run).map(|node| node.new).sum();
    (received - new, received)
}

fn spreading(run: &Run) -> Vec<Duration> {
    let updated = metrics(run).filter_map(|node| node.updated).max();
    let learned = metrics(run).map(|node| node.learned).min().flatten();
    // If any replica has received nothing at all, the last update has not finished propagating.
    let all = learned.and_then(|_| metrics(run).filter_map(|node| node.learned).max());
    all.zip(updated).map(|(all, updated)| all.since(updated)).into_iter().collect()
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<CrdtSubject>] =
    &[TheoreticalValue { of: "spreading", source: "a simple epidemic", says: epidemic }];

/// Returns the expected time, in seconds, for an update to reach all replicas. Assumes that each replica contacts
/// random peers according to a Poisson process with rate `λ`, and that messages arrive instantly.
///
/// When `k` of the `n` replicas have the update, it takes `(n - 1) / (λ k (n - k))` on average to reach one more
/// replica. Summing over `k` gives `2 (n - 1) H(n - 1) / (λ n)`, where `H` is the harmonic number.
fn epidemic(plan: &Plan, cluster: &Cluster<Config>) -> Option<f64> {
    let link = &plan.network.link;
    let is_ideal =
        link.latency == DelayDistribution::NONE && link.loss.is_never() && plan.faults.is_empty();
    let DelayDistribution::Exponential { mean, max } = cluster.config(NodeId(0)).anti_entropy
    else {
        return None;
    };
    // Capping delays at `max` has a negligible effect if `max` is at least ten times the mean.
    if !is_ideal || max.as_nanos() / 10 < mean.as_nanos() {
        return None;
    }
    let harmonic: f64 = (1..cluster.size()).map(|k| 1.0 / f64::from(k)).sum();
    let nodes = f64::from(cluster.size());
    Some(2.0 * (nodes - 1.0) * harmonic * seconds(mean) / nodes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_formula_applies_only_to_a_simple_epidemic() {
        let mean = Duration::from_millis(100);
        let cluster = |nodes, anti_entropy| {
            Cluster::new(vec![Config { anti_entropy, ..Config::default() }; nodes])
        };
        let mut plan = Plan::calm(3, Time::MAX);
        let millis = |plan: &Plan, cluster: &Cluster<Config>| {
            epidemic(plan, cluster).map(|seconds| (seconds * 1e3).round())
        };
        // On average, the update reaches a second replica after 100 ms, because it is new to whichever peer is
        // contacted first. Reaching the third replica takes another 100 ms: there are now two senders, but each picks
        // that replica only half of the time.
        assert_eq!(millis(&plan, &cluster(3, DelayDistribution::exponential(mean))), Some(200.0));
        assert_eq!(millis(&plan, &cluster(2, DelayDistribution::exponential(mean))), Some(100.0));
        assert_eq!(millis(&plan, &cluster(3, mean.into())), None);
        plan.network.link.latency = mean.into();
        assert_eq!(millis(&plan, &cluster(3, DelayDistribution::exponential(mean))), None);
    }
}
