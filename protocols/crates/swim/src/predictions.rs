//! Computes how long SWIM should take to detect a crash, according to theory. This time is almost independent of the
//! size of the group.

#![expect(clippy::float_arithmetic, reason = "the formulas compute probabilities")]

use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Plan;
use sim_protocol_parts::measured::seconds;
use sim_protocol_parts::prelude::*;

use super::{Config, SwimSubject, TargetSelection};

/// Returns the expected number of protocol periods until a crash is first detected in a group of `n` members. As `n`
/// grows, the result approaches `e / (e − 1)`, or about 1.58 (Das, Gupta and Motivala 2002, §3.1).
///
/// With random targets, each of the `n − 1` peers pings the crashed member with probability `1 / (n − 1)` per period.
/// With round-robin, the probability that a peer has not pinged it after `t` periods of a cycle is `1 − t / (n − 1)`.
#[must_use]
pub fn detection(n: u32, targets: TargetSelection) -> f64 {
    let others = f64::from(n - 1);
    match targets {
        TargetSelection::Random => 1.0 / (1.0 - libm::pow(1.0 - 1.0 / others, others)),
        TargetSelection::InTurn => {
            (0..n - 1).map(|t| libm::pow(1.0 - f64::from(t) / others, others)).sum()
        }
    }
}

pub(super) const THEORETICAL_VALUES: &[TheoreticalValue<SwimSubject>] = &[TheoreticalValue {
    of: "detection_time",
    source: "Das, Gupta and Motivala 2002",
    says: |plan, cluster| {
        let config = ideal_config(plan, cluster)?;
        let [fault] = &plan.faults[..] else { return None };
        let FaultKind::Crash { machines, .. } = &fault.kind else { return None };
        let periods = seconds(fault.at.since(Time::ZERO)) / seconds(config.period);
        // The formula for round-robin pings only applies if the crash is detected before the current pass through the
        // member list ends.
        let cycle = f64::from(cluster.size() - 1);
        let is_within = periods % cycle + 15.0 < cycle || config.targets == TargetSelection::Random;
        (machines.len() == 1 && fault.until.is_none() && is_within)
            .then(|| detection(cluster.size(), config.targets) * seconds(config.period))
    },
}];

/// Returns the members' shared configuration if the scenario meets the assumptions of the detection-time formula: all
/// members are configured alike, no message is lost, and every acknowledgement arrives in time.
fn ideal_config<'a>(plan: &Plan, cluster: &'a Cluster<Config>) -> Option<&'a Config> {
    let config = cluster.config(NodeId(0));
    let link = &plan.network.link;
    let is_ideal = plan.triggers.is_empty()
        && plan.late.is_empty()
        && plan.network.overrides.is_empty()
        && link.loss.is_never()
        && link.reorder.is_never()
        && config.flaw.is_none()
        && seconds(link.latency.longest()) * 2.0 < seconds(config.timeout)
        && cluster.size() > 2
        && (1..cluster.size()).all(|node| cluster.config(NodeId(node)) == config);
    is_ideal.then_some(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crash_is_noticed_as_soon_in_a_group_of_any_size() {
        let limit = 1.0 / (1.0 - libm::exp(-1.0));
        for targets in [TargetSelection::Random, TargetSelection::InTurn] {
            let [small, large] = [30, 10_000].map(|n| detection(n, targets));
            assert!((large - limit).abs() < 0.001, "{large}, not {limit}");
            assert!((small - limit).abs() < 0.05, "{small}, not {limit}");
        }
    }
}
