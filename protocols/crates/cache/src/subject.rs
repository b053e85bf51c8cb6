//! Declares the operations, properties and fault model that `cache` scenarios can use.

use sim_core::history::Value;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::kv::{self, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;

use super::flaw::Flaw;
use super::statistics::QUANTITIES;
use super::wire::{Message, Timer};
use super::{
    CacheClusterNode, CacheConsistency, CacheConvergence, Config, CorrectKeyPlacement,
    LeaseUniqueness, NoExpiredReads, NoInvalidatedReads, NoUncommittedReads,
};

/// Makes the distributed cache available to scenarios as `protocol: cache`.
#[derive(Clone, Copy, Debug)]
pub struct CacheSubject;

impl Subject for CacheSubject {
    type Protocol = CacheClusterNode;
    type Client = SingleReplyClient<CacheClusterNode>;

    const NAME: &'static str = "cache";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "a linearizable cache in front of a database, available while \
         a majority of a key's replicas is up";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["database", "cache"];
    const OPERATIONS: OperationsOf<Self> = kv::first_operations::<3>();
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Stopped clocks are excluded because lease numbers and expiry times depend on the clock advancing.
        .without(&[FaultClass::StoppedClocks])
        // A request needs the database and a majority of its key's replicas, which can be any of the caches.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[4, 5, 6, 8])
        .varies(&[
            ("ttl", &["100ms", "2s"]),
            ("virtual_nodes", &["3", "100"]),
            ("replicas", &["2", "3"]),
            ("capacity", &["2", "100"]),
        ]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(2, "the first node is the database, and the others are caches");
        let caches = review.cluster().size() - 1;
        if caches > 0 {
            let reason = "each replica needs a node of its own, and the first node is the database";
            review.at_most("replicas", |config| config.replicas, caches, reason);
        }
        review.shared("replicas", |config| config.replicas);
        review.shared("virtual_nodes", |config| config.virtual_nodes);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        // A majority of a key's replicas outlasts the loss of a cache if there are at least three of them.
        let replicas = cluster.config(NodeId(0)).replicas.min(cluster.size() - 1);
        let caches = if replicas >= 3 { 1..cluster.size() } else { 0..0 };
        let model = Self::FAULT_MODEL.survives_sole_loss(caches);
        cluster.configs().iter().fold(model, |model, config| {
            let model = model.settles_within(2, config.ttl);
            match config.consistency {
                CacheConsistency::Strong => model,
                CacheConsistency::Eventual => model.does_not_guarantee(&["linearizable"]),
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
    point("hit", "a read was served without querying the database"),
    point("invalidated", "a replica dropped a copy or a lease because a newer version existed"),
    point("late_fill", "a replica received a cache fill whose lease was no longer valid"),
    point("expired", "an entry reached the end of its TTL"),
    point("evicted", "a replica evicted an entry because its memory was full"),
    point("duplicate_write", "a client retried a write that the database had already executed"),
];

const PROPERTIES: &[Property<CacheSubject>] = &[
    Property::invariant::<NoExpiredReads>(),
    Property::invariant::<NoUncommittedReads>(),
    Property::invariant::<NoInvalidatedReads>(),
    Property::invariant::<LeaseUniqueness>(),
    Property::of::<CorrectKeyPlacement>(CheckerFactory::Invariant(|cluster| {
        Box::new(CorrectKeyPlacement::new(cluster))
    })),
    kv::linearizability(Kv::linearizable),
    Property::liveness::<CacheConvergence>(),
    Property::invariant::<DurabilityChecker<CacheClusterNode>>(),
];
