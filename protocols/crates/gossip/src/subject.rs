//! Declares the operations, properties and fault model that `gossip` scenarios can use.

use sim_core::history::Value;
use sim_core::subject::NodeByName;
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::kv;
use sim_protocol_parts::operations::{node_after, parse_node};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::replies::ReplyConsistency;
use sim_protocol_parts::weak_stores;

use super::flaw::Flaw;
use super::predictions::THEORETICAL_VALUES;
use super::quantities::QUANTITIES;
use super::wire::{Message, Timer};
use super::{
    AtMostOnceWrites, Config, GossipNode, MonotonicVersions, NoSelfGossip, OneValuePerVersion,
    ReplicaConvergence, Request, RumourTermination, WriteDurability,
};

/// Registers the gossip-replicated map with the simulator, as `protocol: gossip`.
#[derive(Clone, Copy, Debug)]
pub struct GossipSubject;

impl Subject for GossipSubject {
    type Protocol = GossipNode;
    type Client = StickyClient<Request>;

    const NAME: &'static str = "gossip";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "an eventually consistent map that any node can read and write at any time";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["put", "get", "delete", "add", "remove"],
        orders: 2,
        draw,
        parse,
        parse_reply: kv::parse_output,
        reading: |_, request, told| match request {
            Request::Command(command) => Some(kv::reading(command, told)),
            Request::Add(_) | Request::Remove(_) => None,
        },
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const OPT_IN_PROPERTIES: &'static [&'static str] = weak_stores::OPT_IN;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5, 8])
        .varies(&[
            ("spread", &["push", "pull", "push_pull", "rumours"]),
            ("fanout", &["1", "3"]),
            ("round", &["50ms", "200ms"]),
            ("stop_rule", &["counter", "coin", "blind_counter", "blind_coin"]),
        ])
        .may_not_answer(&["add", "remove"])
        .recovers_from(&["add", "remove"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .settles_within(50, config.round.longest())
                .settles_within(10, config.anti_entropy.longest())
                // A node that was away must receive each tombstone before the others drop it.
                .faults_end_within(Duration::from_nanos(config.tombstone_ttl.as_nanos() / 3 * 2))
        })
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::get(object).map(Request::Command)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random request. A `remove` request never targets the first node, so the cluster always has at least one
/// member.
fn draw(operation: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Request {
    match GossipSubject::OPERATIONS.names[operation] {
        "add" => Request::Add(node_after(1, scope, draw)),
        "remove" => Request::Remove(node_after(1, scope, draw)),
        _ => Request::Command(kv::draw(operation, scope, id, draw)),
    }
}

/// Parses a request in a scenario's script.
fn parse(text: &str, node: NodeByName<'_>) -> Result<Request, String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    match *words.as_slice() {
        ["add", name] => parse_node(name, node).map(Request::Add),
        ["remove", name] => parse_node(name, node).map(Request::Remove),
        ["put" | "get" | "delete", ..] => kv::parse_command(text).map(Request::Command),
        _ => Err("write `put x 1`, `get x`, `delete x`, `add D` or `remove A`".into()),
    }
}

const POINTS: &[CoveragePoint] = &[
    point("stale_update", "a node received a write that was older than its own copy"),
    point("deletion_received", "a node learned that one of its stored keys had been deleted"),
    point("tombstone_dropped", "a node dropped a tombstone after the grace period"),
    point("duplicate_request", "a client retried a write that had already been executed"),
    point("rumour_stopped", "a node stopped spreading a rumour"),
    point("anti_entropy_repair", "anti-entropy found a write that no rumour had delivered"),
];

const PROPERTIES: &[Property<GossipSubject>] = &[
    Property::invariant::<MonotonicVersions>(),
    Property::invariant::<OneValuePerVersion>(),
    Property::invariant::<AtMostOnceWrites>(),
    Property::invariant::<WriteDurability>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the node's copy of the key",
    ),
    Property::invariant::<NoSelfGossip>(),
    Property::liveness::<ReplicaConvergence>(),
    Property::liveness::<RumourTermination>(),
    Property::invariant::<DurabilityChecker<GossipNode>>(),
    weak_stores::linearizability(|| {
        weak_stores::checker(
            |request: &Request| match request {
                Request::Command(command) => Some(*command),
                Request::Add(_) | Request::Remove(_) => None,
            },
            |output: &kv::Output| match output {
                kv::Output::Value(value) => vec![*value],
                _ => Vec::new(),
            },
        )
    }),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_print_as_they_are_parsed() {
        let node = |name: &str| (name == "D").then_some(NodeId(3));
        let parsed = |text| parse(text, &node).map(|request| format!("{request:?}"));
        for (text, means) in
            [("put x 1", "put x 1"), ("add D", "add n3"), ("remove D", "remove n3")]
        {
            assert_eq!(parsed(text), Ok(means.into()));
        }
        assert_eq!(parsed("add E"), Err("unknown node `E`".into()));
        assert!(
            parsed("cas x 1 2").expect_err("`cas` is not supported").ends_with("or `remove A`")
        );
    }
}
