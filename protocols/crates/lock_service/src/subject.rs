//! Declares the operations, properties and fault model that `lock_service` scenarios can use.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers, NoStaleQuorumReplies};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyConsistency;
use sim_raft::RaftSubject;

use super::client::{LockClient, OPERATIONS};
use super::flaw::Flaw;
use super::lease_check::LeasesLast;
use super::wire::TIMERS;
use super::{
    Config, EventualLockRelease, FirstComeFirstServed, GrantsOnlyToWaiters, HoldCountChecker,
    LockServiceNode, LockSpecConformance, LockTableAgreement, MonotonicFencingTokens,
    NoEarlyTimeouts, NoStaleTokenWrites, OneHolderPerToken, Reply, Request,
};

/// Registers the Raft-replicated lock service with the simulator, as `protocol: lock_service`.
#[derive(Clone, Copy, Debug)]
pub struct LockServiceSubject;

impl Subject for LockServiceSubject {
    type Protocol = LockServiceNode;
    type Client = LockClient;

    const NAME: &'static str = "lock_service";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "fault-tolerant locks that are re-entrant, leased, granted in \
         request order and protected by fencing tokens";
    const MESSAGES: &'static [&'static str] = RaftSubject::MESSAGES;
    const TIMERS: &'static [&'static str] = TIMERS;
    const ROLES: &'static [&'static str] =
        &["store", "follower", "pre-candidate", "candidate", "leader"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const REPLY_KINDS: subject::ReplyKindsOf<Self> =
        &[("held", |reply| matches!(reply, Reply::Held { .. }))];
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[2, 4, 5, 6])
        .varies(&[("lease", &["200ms", "1s"])])
        .does_not_guarantee(&["reply"]);
    const FLAWS: &'static [subject::Flaw] = sim_raft::with_raft_flaws!(Flaw::TABLE);

    /// Returns the number of nodes needed to make progress: the storage node plus a majority of the lock managers.
    fn quorum(cluster: &Cluster<Config>) -> usize {
        2 + (cluster.len() - 1) / 2
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        // The store and any majority of the managers are enough, but a model can name only one such set.
        const FIRST_NODES: &[u32] = &[0, 1, 2, 3, 4, 5, 6, 7];
        let enough = FIRST_NODES.get(..Self::quorum(cluster));
        let model =
            Self::FAULT_MODEL.needs(enough.map_or(RequiredNodes::All, RequiredNodes::Nodes));
        cluster.configs().iter().fold(model, |model, config| {
            model
                .times_out_after(config.election_timeout.shortest())
                .waits_for(config.election_timeout.longest())
                .waits_for(config.lease)
        })
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(2, "the first node is the store, and the others manage locks");
    }

    /// `not held` and `fenced` are not failures: a client without the current token rightly gets them forever.
    fn is_failure(reply: &Reply) -> bool {
        matches!(reply, Reply::TimedOut | Reply::Deadlock)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = sim_raft::with_raft_points![
    point("leader_elected", "a manager won a majority of the votes"),
    point("locks_taken_over", "a new leader found locks that its predecessor had granted"),
    point("reentrant_acquire", "a client acquired a lock that it already held"),
    point("deadlock", "a client was refused a lock because waiting would have caused a deadlock"),
    point("wait_timed_out", "a client timed out while waiting for a lock"),
    point("lease_expired", "a client's lease expired"),
    point("fenced", "the store rejected a write because of a stale fencing token"),
];

const PROPERTIES: &[Property<LockServiceSubject>] = sim_raft::with_raft_invariants![
    super::LockTable;
    Property::invariant::<LockTableAgreement>(),
    Property::invariant::<OneHolderPerToken>(),
    Property::invariant::<MonotonicFencingTokens>(),
    Property::invariant::<NoStaleTokenWrites>(),
    Property::invariant::<GrantsOnlyToWaiters>(),
    Property::invariant::<FirstComeFirstServed>(),
    Property::invariant::<LockSpecConformance>(),
    Property::invariant::<LeasesLast>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the lock table or the state of the store",
    ),
    Property::of_the_history(
        "no_early_timeouts",
        "no request times out before its time limit has passed",
        || Box::new(NoEarlyTimeouts),
    ),
    Property::of_the_history(
        "hold_count_correct",
        "a lock's hold count equals its holder's acquisitions minus its releases",
        || Box::new(HoldCountChecker),
    ),
    Property::liveness::<EventualLockRelease>(),
    Property::invariant::<DurabilityChecker<LockServiceNode>>(),
    Property::invariant::<NoStaleQuorumReplies<LockServiceNode>>(),
    Property::invariant::<NoMissingTimers<LockServiceNode>>(),
];
