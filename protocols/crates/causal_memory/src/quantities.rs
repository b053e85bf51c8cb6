//! Metrics that count *hidden* writes. A write is hidden when it conflicts with a concurrent write that has a later
//! timestamp, and therefore loses.

use sim_causal_store::Dot;
use sim_protocol_parts::prelude::*;

use super::{CausalMemoryNode, CausalMemorySubject, ConflictResolution};

/// Records the time of each write that a node made, and which of these writes lost a conflict with a concurrent write.
#[derive(Clone, Default, Debug)]
pub(super) struct WriteMetrics {
    /// The time of each local write, by sequence number.
    made: SortedMap<u64, Time>,
    /// For each local write that lost a conflict, its sequence number and the ID of the winning write.
    hidden: Vec<(u64, Dot)>,
}

impl WriteMetrics {
    /// Records a local write.
    pub(super) fn record_write(&mut self, number: u64, at: Time) {
        self.made.insert(number, at);
    }

    /// Records that the local write with sequence number `number` lost a conflict to the write `by`.
    pub(super) fn record_hidden(&mut self, number: u64, by: Dot) {
        self.hidden.push((number, by));
    }
}

pub(super) const QUANTITIES: &[MetricDefinition<CausalMemorySubject>] = &[
    MetricDefinition {
        name: "hidden",
        about: "the fraction of writes hidden by a concurrent write; with \
             `resolve: last_writer` they are lost",
        gauge: MeasurementFn::Share(|run| share(run, |node| node.hidden)),
    },
    MetricDefinition {
        name: "lost",
        about: "the fraction of writes that are lost (zero unless `resolve` is `last_writer`)",
        gauge: MeasurementFn::Share(|run| {
            share(run, |node| if discards_losing_writes(node) { node.hidden } else { 0 })
        }),
    },
    MetricDefinition {
        name: "lost_to_earlier",
        about: "the fraction of writes that lose to an earlier write because of clock skew",
        gauge: MeasurementFn::Share(|run| share(run, |node| lost_to_earlier(run, node))),
    },
];

type Run = RunOf<CausalMemorySubject>;

/// Returns the sum of `count` over all nodes, and the total number of writes.
fn share(run: &Run, count: impl Fn(&CausalMemoryNode) -> u64) -> (u64, u64) {
    run.processes().fold((0, 0), |(part, writes), node| {
        let made = node.known.latest(node.me) - u64::from(!node.accepts_writes());
        (part + count(node), writes + made)
    })
}

/// Returns whether the node resolves conflicts by last-writer-wins, and therefore discards the losing write.
fn discards_losing_writes(node: &CausalMemoryNode) -> bool {
    node.config.resolve == ConflictResolution::LastWriter
}

fn lost_to_earlier(run: &Run, node: &CausalMemoryNode) -> u64 {
    let made = |by: Dot| {
        let node = run.processes().find(|node| node.me == by.by)?;
        node.metrics.made.get(&by.number)
    };
    let is_later = |(number, by): &&(u64, Dot)| {
        let own = node.metrics.made.get(number);
        own.zip(made(*by)).is_some_and(|(own, other)| own > other)
    };
    if discards_losing_writes(node) {
        node.metrics.hidden.iter().filter(is_later).count() as u64
    } else {
        0
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::client::ScriptedTask;
    use sim_core::internal::plan::{ClockDeviation, Plan};
    use sim_core::internal::{Simulation, SimulationSetup};
    use sim_core::protocol::Cluster;
    use sim_core::{Duration, NodeId};

    use super::super::Config;
    use super::super::testing::parsed;
    use super::*;

    /// Simulates two nodes that write the same key 5 ms apart, with the first node's clock set forward by `ahead`
    /// milliseconds. Returns the `lost` and `lost_to_earlier` metrics.
    fn lost(resolve: ConflictResolution, ahead: i64) -> [(u64, u64); 2] {
        let at = |millis| Time::ZERO + Duration::from_millis(millis);
        let mut plan = Plan::calm(2, at(200));
        plan.network.link.latency = Duration::from_millis(10).into();
        let fast = ClockDeviation { offset_nanos: ahead * 1_000_000, drift_ppm: 0 };
        plan.clocks.fixed.insert(MachineId(0), fast);
        let cluster = Cluster::new(vec![Config { resolve, ..Config::default() }; 2]);
        let mut setup = SimulationSetup::new(1, plan, cluster);
        for (millis, through, write) in [(100, 0, "put x 1"), (105, 1, "put x 2")] {
            let (at, through) = (at(millis), NodeId(through));
            setup.script.push(ScriptedTask { at, through, task: parsed(write), expect: None });
        }
        let mut run: Run = Simulation::new(setup);
        run.run();
        [1, 2].map(|quantity| match QUANTITIES[quantity].gauge {
            MeasurementFn::Share(of) => of(&run),
            _ => panic!("expected a `Share` gauge"),
        })
    }

    #[test]
    fn a_clock_that_is_ahead_lets_the_earlier_write_win() {
        assert_eq!(lost(ConflictResolution::LastWriter, 0), [(1, 2), (0, 2)]);
        assert_eq!(lost(ConflictResolution::LastWriter, 20), [(1, 2), (1, 2)]);
        assert_eq!(lost(ConflictResolution::Siblings, 20), [(0, 2), (0, 2)]);
        assert_eq!(lost(ConflictResolution::Sum, 20), [(0, 2), (0, 2)]);
    }
}
