//! Makes `replicated_log` available to scenarios.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{LogConvergence, StableLeader};
use sim_protocol_parts::replies::ReplyConsistency;

use super::flaw::Flaw;
use super::operations::OPERATIONS;
use super::quantities::QUANTITIES;
use super::wire::{Epoch, Message, Timer};
use super::{
    Acks, CommittedPrefixAgreement, Config, ContiguousOffsets, IsrConvergence, NoDuplicateRecords,
    NoLostAcknowledgedRecords, NoLostConsumedRecords, OneLeaderPerEpoch, ReplicatedLogNode,
    Request,
};

/// The `replicated_log` protocol: the log of a single Kafka partition.
#[derive(Clone, Copy, Debug)]
pub struct ReplicatedLogSubject;

impl Subject for ReplicatedLogSubject {
    type Protocol = ReplicatedLogNode;
    type Client = SingleReplyClient<ReplicatedLogNode>;

    const NAME: &'static str = "replicated_log";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "an acknowledged record is in the log of every later leader, as long as one \
         in-sync replica is left";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["controller", "leader", "follower"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Clients must keep sending requests after the faults end, because empty logs do not count as converged.
        .without(&[FaultClass::SilentClients])
        // Any one broker may be the last in-sync replica.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[3, 4, 6])
        .varies(&[
            ("min_insync_replicas", &["1", "2"]),
            ("session_timeout", &["800ms"]),
            ("replica_lag", &["200ms", "2s"]),
            ("fetch_wait", &["20ms", "100ms"]),
        ]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    /// Returns the number of brokers needed to make progress, which is `min_insync_replicas`. The controller is not
    /// counted, because a leader needs it only to change the set of in-sync replicas.
    fn quorum(cluster: &Cluster<Config>) -> usize {
        let last = NodeId(cluster.size() - 1);
        cluster.config(last).min_insync_replicas.get()
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        // A single broker cannot satisfy a higher `min_insync_replicas`, which is the first of the varied settings.
        let model = Self::FAULT_MODEL;
        let model = if cluster.len() > 2 { model } else { model.varies(&model.settings[1..]) };
        // The first broker leads. If it can send but not receive, its heartbeats keep it in office.
        let has_spare = cluster.len() - 1 > Self::quorum(cluster);
        let model = if has_spare { model.survives_sole_loss(2..cluster.size()) } else { model };
        cluster.configs().iter().fold(model, |model, config| {
            let may_lose_records = config.acks == Acks::Leader || config.unclean_election;
            let model =
                if may_lose_records { model.does_not_guarantee(&["durable"]) } else { model };
            model
                .times_out_after(config.session_timeout.min(config.replica_lag))
                .waits_for(config.session_timeout)
                .waits_for(config.replica_lag)
                .waits_for(config.fetch_wait)
        })
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let in_sync = u32::try_from(Self::quorum(review.cluster())).unwrap_or(u32::MAX);
        let reason =
            "the first node is the controller, and a commit needs `min_insync_replicas` brokers";
        review.stalls_below(in_sync.saturating_add(1), reason);
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point("failover", "a follower became the leader"),
    point("leader_deposed", "a leader learned that its epoch had ended"),
    point("follower_left", "a lagging follower left the in-sync replicas"),
    point("follower_joined", "a follower that had caught up joined the in-sync replicas"),
    point("truncated", "a follower removed records that were not in the leader's log"),
    point(
        "unknown_epoch",
        "a follower's log contained records from an epoch that was not in the leader's log",
    ),
    point("old_fetch", "a fetch from an earlier epoch arrived"),
    point("stale_reply", "a response to an earlier fetch arrived"),
    point("no_in_sync_replica", "the leader was down, and no other in-sync replica was up"),
    point("too_few_in_sync", "a request was refused because there were too few in-sync replicas"),
    point("duplicate_request", "a client retried a request whose record was already in the log"),
];

const PROPERTIES: &[Property<ReplicatedLogSubject>] = &[
    Property::invariant::<OneLeaderPerEpoch>(),
    Property::invariant::<NoLostAcknowledgedRecords>(),
    Property::invariant::<NoLostConsumedRecords>(),
    Property::invariant::<CommittedPrefixAgreement>(),
    Property::invariant::<ContiguousOffsets>(),
    Property::invariant::<NoDuplicateRecords>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "each reply matches the leader's log",
    ),
    Property::eventually::<StableLeader<Epoch>>(
        "stable_leader",
        "there is exactly one leader, and it does not change",
    ),
    Property::eventually::<LogConvergence<Epoch>>(
        "same_log",
        "all brokers that are up have the same log and the same high watermark",
    ),
    Property::of::<IsrConvergence>(CheckerFactory::Liveness(|cluster| {
        Box::new(IsrConvergence::new(cluster))
    })),
    Property::invariant::<DurabilityChecker<ReplicatedLogNode>>(),
    Property::invariant::<NoMissingTimers<ReplicatedLogNode>>(),
];
