//! Gossip metrics: how long a write takes to reach all nodes, how many nodes it misses, and how many messages it costs.

use sim_protocol_parts::prelude::*;

use super::wire::{ItemKey, Message, Version};
use super::{GossipNode, GossipSubject};

pub(super) const QUANTITIES: &[MetricDefinition<GossipSubject>] = &[
    MetricDefinition {
        name: "time_to_all",
        about: "the time from a write until the last node has it, for writes that reach all nodes",
        gauge: MeasurementFn::Lengths(time_to_all),
    },
    MetricDefinition {
        name: "rounds_to_all",
        about: "the number of gossip rounds from a write until the last node has it",
        gauge: MeasurementFn::Numbers(rounds_to_all),
    },
    MetricDefinition {
        name: "residue",
        about: "the fraction of nodes that are missing a write at the end of the run",
        gauge: MeasurementFn::Share(residue),
    },
    MetricDefinition {
        name: "traffic",
        about: "the number of messages that carry values, per node and per item written",
        gauge: MeasurementFn::Mean(traffic),
    },
    MetricDefinition {
        name: "messages_to_all",
        about: "the number of messages per node until the last node has a write",
        gauge: MeasurementFn::Mean(messages_to_all),
    },
];

type Run = RunOf<GossipSubject>;

/// Records how many nodes have received the newest write of an item, and when the first and the last of them received
/// it.
struct WritePropagation {
    version: Version,
    nodes: u64,
    first: Time,
    last: Time,
}

fn coverages(run: &Run) -> BTreeMap<ItemKey, WritePropagation> {
    let mut coverages: BTreeMap<ItemKey, WritePropagation> = BTreeMap::new();
    for (&item, copy) in run.processes().flat_map(GossipNode::copies) {
        let (version, since) = (copy.stored.version, copy.since);
        let one = || WritePropagation { version, nodes: 0, first: since, last: since };
        let coverage = coverages.entry(item).or_insert_with(one);
        if version > coverage.version {
            *coverage = one();
        }
        if version == coverage.version {
            coverage.nodes += 1;
            (coverage.first, coverage.last) = (coverage.first.min(since), coverage.last.max(since));
        }
    }
    coverages
}

/// For each write that reached all nodes, returns the times at which it reached the first node and the last node.
fn complete(run: &Run) -> impl Iterator<Item = (Time, Time)> {
    let all = run.processes().count() as u64;
    let coverages = coverages(run).into_values().filter(move |coverage| coverage.nodes == all);
    coverages.map(|coverage| (coverage.first, coverage.last))
}

fn time_to_all(run: &Run) -> Vec<Duration> {
    complete(run).map(|(first, last)| last.since(first)).collect()
}

/// Returns the number of rounds that each write took to reach all nodes. This assumes that the nodes started together,
/// so that dividing a time by the round length gives the round number.
fn rounds_to_all(run: &Run) -> Vec<u64> {
    let config = run.processes().next().map(|node| node.config);
    let Some(DelayDistribution::Fixed(round)) = config.map(|config| config.round) else {
        return Vec::new();
    };
    let round = round.as_nanos().max(1);
    let begun = |time: Time| time.as_nanos() / round;
    complete(run).map(|(first, last)| begun(last) - begun(first)).collect()
}

fn residue(run: &Run) -> (u64, u64) {
    let (all, coverages) = (run.processes().count() as u64, coverages(run));
    let whole = all * coverages.len() as u64;
    (whole - coverages.values().map(|coverage| coverage.nodes).sum::<u64>(), whole)
}

fn sent(run: &Run, like: &Message) -> u64 {
    run.counters().kinds.get(usize::from(like.kind().0)).copied().unwrap_or_default()
}

fn traffic(run: &Run) -> (u64, u64) {
    let values = [Message::Delta([].into()), Message::Rumours([].into())];
    let sent = values.iter().map(|like| sent(run, like)).sum();
    (sent, run.processes().count() as u64 * coverages(run).len() as u64)
}

/// Returns the average number of messages that each node sends per write, as a (numerator, denominator) pair. Digest
/// messages are sent at a constant rate regardless of writes, so each write is assigned a share of them in proportion
/// to the time that it took to spread.
fn messages_to_all(run: &Run) -> (u64, u64) {
    let digest = Message::Digest { pull: true, push: true, digest: Rc::default() };
    let digests = sent(run, &digest);
    let length = u128::from(run.now().as_nanos().max(1));
    let mut count = run.counters().sent - digests;
    let mut writes = 0;
    for (first, last) in complete(run) {
        let share = u128::from(digests) * u128::from(last.since(first).as_nanos()) / length;
        count += u64::try_from(share).unwrap_or(u64::MAX);
        writes += 1;
    }
    if writes == 0 { (0, 0) } else { (count, run.processes().count() as u64 * writes) }
}
