//! A formula for the probability that clock skew makes a message appear to be received before it was sent.

#![expect(clippy::float_arithmetic, reason = "probabilities are real numbers")]

use sim_core::internal::plan::Plan;
use sim_protocol_parts::measured::seconds;
use sim_protocol_parts::prelude::*;

use super::{Config, LogicalClocksSubject};

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<LogicalClocksSubject>] =
    &[TheoreticalValue {
        of: "effect_before_cause",
        source: "the difference of two uniform errors is triangular",
        says: |plan, cluster| {
            let delays = match plan.network.link.latency {
                DelayDistribution::Fixed(delay) => [delay, delay],
                DelayDistribution::Uniform { from, to } => [from, to],
                _ => return None,
            };
            let (_, skew) = plan.clocks.skew;
            assumptions_hold(plan, cluster)
                .then(|| effect_before_cause(seconds(skew), delays.map(seconds)))
        },
    }];

/// Returns the expected fraction of messages that appear to be received before they were sent. This assumes that each
/// clock is off by up to `skew` in either direction, and that message delays are uniformly distributed between `from`
/// and `to`.
#[must_use]
pub fn effect_before_cause(skew: f64, [from, to]: [f64; 2]) -> f64 {
    // A message appears to arrive before it was sent if the sender's clock is ahead of the receiver's by more than the
    // delay d. The difference between the clocks has a triangular distribution on [−w, w], where w = 2·skew, so this
    // happens with probability (w − d)² / 2w².
    let w = 2.0 * skew;
    let beyond = |delay: f64| (w - delay).max(0.0);
    if skew == 0.0 {
        0.0
    } else if from == to {
        beyond(from) * beyond(from) / (2.0 * w * w)
    } else {
        let cubes = [from, to].map(|delay| beyond(delay) * beyond(delay) * beyond(delay));
        (cubes[0] - cubes[1]) / (6.0 * w * w * (to - from))
    }
}

/// Returns whether a scenario meets the assumptions of `effect_before_cause`. In particular, skew must be the only
/// clock error, nodes must accept every message, and disks must add no delay.
fn assumptions_hold(plan: &Plan, cluster: &Cluster<Config>) -> bool {
    let (clocks, network) = (&plan.clocks, &plan.network);
    let (least, skew) = clocks.skew;
    let accepts_all = |node| {
        let config = cluster.config(NodeId(node));
        config.flaw.is_none() && config.max_offset >= skew.saturating_add(skew)
    };
    least.is_zero()
        && clocks.drift_ppm == (0, 0)
        && clocks.fixed.is_empty()
        && network.overrides.is_empty()
        && network.regions.latency.is_empty()
        && network.link.reorder.is_never()
        && plan.disk.fsync.longest().is_zero()
        && plan.faults.is_empty()
        && plan.triggers.is_empty()
        // A wall clock that is behind reads zero at the start of a run, which would distort the skew. Require the
        // clients to start after every clock has moved past zero.
        && plan.clients.from >= Time::ZERO + skew
        && (0..cluster.size()).all(accepts_all)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inversions_become_rarer_with_longer_delays_and_less_skew() {
        let percent = |skew, delays| (effect_before_cause(skew, delays) * 1_000.0).round() / 10.0;
        assert_eq!(percent(10.0, [0.0, 0.0]), 50.0);
        assert_eq!(percent(10.0, [10.0, 10.0]), 12.5);
        assert_eq!(percent(10.0, [20.0, 30.0]), 0.0);
        assert_eq!(percent(0.0, [1.0, 1.0]), 0.0);
        // The result for a range of delays must equal the average of the results for the individual delays. This must
        // hold even if some delays exceed the maximum clock difference.
        for (from, to) in [(0.0, 8.0), (5.0, 40.0)] {
            let delays = (0..10_000).map(|step| from + (to - from) * (f64::from(step) + 0.5) / 1e4);
            let sum: f64 = delays.map(|delay| effect_before_cause(10.0, [delay, delay])).sum();
            assert!((sum / 1e4 - effect_before_cause(10.0, [from, to])).abs() < 1e-6);
        }
    }
}
