//! Runs in which one partition follows another, with no time for the cluster to heal in between.
//!
//! After an isolated partition, retries and anti-entropy usually repair a mistake before anything depends on it. Here,
//! each quorum must work with whatever the previous one left behind. Many of the partitions are partial, so that two
//! nodes that cannot reach each other compete for a third.

use sim_core::chance::KeyedRng;
use sim_core::internal::fault::FaultKind;
use sim_core::{Duration, MachineId, Time};

use super::INSTANT;
use crate::draw::{Case, ends, pick};
use crate::model::durations::percent;

/// Fills the fault phase with partitions, whose durations are multiples of `latency`. If `may_stall` is set, some runs
/// hold messages back instead of dropping them.
pub(super) fn add(run: &mut Case, latency: Duration, may_stall: bool, draw: &mut KeyedRng) {
    if run.plan.nodes < 2 {
        return;
    }
    let longest = percent(latency, pick(&[500, 1_200], draw));
    let stalls = draw.below(3) == 0 && may_stall;
    let bridge_percent = pick(&[0, 70, 100], draw);
    let mut at = Time::ZERO;
    while at < run.plan.chaos {
        let lasting = draw.between(percent(longest, 25), longest).max(INSTANT);
        let until = at.saturating_add(lasting).min(run.plan.chaos);
        let has_bridge = draw.below(100) < bridge_percent && run.plan.nodes > 2;
        let [left, right] = sides(run.plan.nodes, has_bridge, draw).map(|side| ends(&side));
        let mut inject = |kind| run.add(at, Some(until), kind);
        if stalls {
            inject(FaultKind::Clog { from: left.clone(), to: right.clone() });
            inject(FaultKind::Clog { from: right, to: left });
        } else {
            inject(FaultKind::Partition { groups: vec![left, right] });
        }
        at = until;
    }
    run.plan.sort_faults();
}

/// Divides the nodes into two non-empty sides. A bridge belongs to neither, and so reaches both.
fn sides(nodes: u32, has_bridge: bool, draw: &mut KeyedRng) -> [Vec<MachineId>; 2] {
    let bridge = has_bridge.then(|| draw.below(nodes.into()));
    loop {
        let divided = (0..nodes).filter(|node| Some(u64::from(*node)) != bridge).map(MachineId);
        let (left, right): (Vec<_>, Vec<_>) = divided.partition(|_| draw.below(2) == 0);
        if !left.is_empty() && !right.is_empty() {
            return [left, right];
        }
    }
}
