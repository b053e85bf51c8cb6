//! Declares the protocol's operations, properties and fault model for use in scenarios.

use std::num::NonZeroUsize;

use sim_core::history::Value;
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::copies::ReplicaConvergence;
use sim_protocol_parts::early::{DurabilityChecker, NoStaleQuorumReplies};
use sim_protocol_parts::kv::{self, Command, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;

use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    Config, ConsistencyLevel, MonotonicVersions, NoStaleReads, OneValuePerVersion, QuorumStore,
    WriteQuorumDurability,
};

/// A quorum-replicated register per key.
#[derive(Clone, Copy, Debug)]
pub struct QuorumStoreSubject;

impl Subject for QuorumStoreSubject {
    type Protocol = QuorumStore;
    type Client = StickyClient<Command>;

    const NAME: &'static str = "quorum_store";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "a linearizable register per key, served by any node while a majority is up";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = kv::first_operations::<3>();
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[3, 4, 5, 6])
        .survives(PermanentCrashTolerance::Minority)
        .varies(&[("anti_entropy", &["50ms", "1s"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(cluster: &Cluster<Config>) -> usize {
        let quorums = cluster.config(NodeId(0)).quorums(cluster.len());
        quorums.read.max(quorums.write)
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let nodes = review.cluster().len();
        for (key, size) in [
            ("read_quorum", (|config| config.read_quorum) as fn(&Config) -> _),
            ("write_quorum", |config| config.write_quorum),
        ] {
            let reason =
                "with `consistency: weak`, each node answers without consulting the others";
            review.ignored(key, |config| config.consistency == ConsistencyLevel::Weak, reason);
            let size = |config: &Config| {
                size(config)
                    .filter(|_| config.consistency == ConsistencyLevel::Strong)
                    .map_or(0, NonZeroUsize::get)
            };
            review.at_most(key, size, nodes, "a quorum cannot exceed the number of nodes");
        }
        review.shared("consistency", |config| config.consistency);
        review.shared("read_quorum", |config| config.read_quorum);
        review.shared("write_quorum", |config| config.write_quorum);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        // A write stays with one node, so a client may time out at each dead node before it finds a live one.
        let dead = u64::from(cluster.size().saturating_sub(1) / 2).max(2);
        let timeout = Self::FAULT_MODEL.timeout_or_default().as_nanos();
        let model =
            Self::FAULT_MODEL.recovers_within(Duration::from_nanos(dead * timeout + timeout / 2));
        let quorum =
            u32::try_from(Self::quorum(cluster)).expect("a quorum is a part of the cluster");
        let model = model.needs(RequiredNodes::AtLeast(quorum));
        cluster.configs().iter().fold(model, |model, config| {
            let model = model.settles_within(20, config.anti_entropy);
            match (config.consistency, config.read_quorum.and(config.write_quorum)) {
                (ConsistencyLevel::Weak, _) => model.does_not_guarantee(&["linearizable"]),
                // Fixed quorums may not overlap in a larger cluster, so add no size to that of the scenario.
                (ConsistencyLevel::Strong, Some(_)) => model.cluster_sizes(&[1]),
                (ConsistencyLevel::Strong, None) => model,
            }
        })
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::get(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point(
        "wrote_back",
        "a read encountered a version that was not known to have reached a write quorum",
    ),
    point("stale_reply", "a reply to one of the client's earlier requests arrived"),
    point("late_write", "a replica received a version older than its own"),
    point("duplicate_ack", "a replica acknowledged the same write twice"),
    point(
        "retry_before_quorum",
        "a client retried a request whose result had not yet reached a write quorum",
    ),
    point("duplicate_request_answered", "a client retried a request that had already completed"),
    point("caught_up", "a node received a missed version through anti-entropy"),
];

const PROPERTIES: &[Property<QuorumStoreSubject>] = &[
    Property::of::<WriteQuorumDurability>(CheckerFactory::Invariant(|cluster| {
        Box::new(WriteQuorumDurability::new(cluster))
    })),
    Property::invariant::<NoStaleReads>(),
    Property::invariant::<MonotonicVersions>(),
    Property::invariant::<OneValuePerVersion>(),
    kv::linearizability(Kv::linearizable),
    Property::liveness::<ReplicaConvergence<_>>(),
    Property::invariant::<DurabilityChecker<QuorumStore>>(),
    Property::invariant::<NoStaleQuorumReplies<QuorumStore>>(),
];
