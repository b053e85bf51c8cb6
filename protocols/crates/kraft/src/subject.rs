//! Declares the operations, properties and fault model that `kraft` scenarios can use.

use sim_core::subject::NodeByName;
use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers, NoStaleQuorumReplies};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{LogConvergence, StableLeader};
use sim_protocol_parts::replies::ReplyConsistency;
use sim_replicated_log::{
    CommittedPrefixAgreement, Epoch, NoDuplicateRecords, NoLostAcknowledgedRecords,
    NoLostConsumedRecords, OneLeaderPerEpoch, ReplicatedLogSubject,
};

use super::checks::{NoLogsOnFormerReplicas, RemovedBrokersStop};
use super::wire::{Message, Reply, Request, Timer};
use super::{AllReplicasInSync, BrokerInvariant, Config, Flaw, KraftNode};

/// Makes the Kafka partition and its controller quorum available to scenarios as `protocol: kraft`.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct KraftSubject;

impl Subject for KraftSubject {
    type Protocol = KraftNode;
    type Client = SingleReplyClient<KraftNode>;

    const NAME: &'static str = "kraft";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "a Kafka partition that survives controller and broker \
         failures without losing acknowledged records";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] =
        &["controller", "active", "broker", "leader", "follower"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["produce", "consume", "reassign"],
        orders: 1,
        draw,
        parse,
        parse_reply,
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Clients must keep sending requests after the faults end, because the convergence check does not accept logs
        // that are all empty.
        .without(&[FaultClass::SilentClients])
        // Any one broker may be the last in-sync replica.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[6, 7, 8])
        .varies(&[
            ("controllers", &["1"]),
            ("min_insync_replicas", &["1"]),
            ("session_timeout", &["800ms"]),
            ("replica_lag", &["2s"]),
            ("snapshot_after", &["3"]),
        ])
        .may_not_answer(&["reassign"])
        .recovers_from(&["reassign"]);
    const FLAWS: &'static [subject::Flaw] = sim_raft::with_raft_flaws!(Flaw::TABLE);

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let cluster = review.cluster();
        let first = cluster.config(NodeId(0));
        let controllers = first.controllers.get();
        let in_sync = u32::try_from(first.min_insync_replicas.get()).unwrap_or(u32::MAX);
        let reason =
            "the first nodes are `controllers`, and a commit needs `min_insync_replicas` brokers";
        review.stalls_below(controllers.saturating_add(in_sync), reason);
        let brokers = cluster.len().saturating_sub(controllers as usize);
        if brokers > 0 {
            let reason = "each replica needs a broker of its own";
            review.at_most("replicas", |config| config.replicas.get(), brokers, reason);
        }
        review.first_node_decides("controllers", |config| config.controllers);
        review.first_node_decides("replicas", |config| config.replicas);
        review.first_node_decides("min_insync_replicas", |config| config.min_insync_replicas);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .times_out_after(config.election_timeout.shortest().min(config.session_timeout))
                .waits_for(config.election_timeout.longest())
                .waits_for(config.session_timeout)
                .waits_for(config.replica_lag)
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random request. A reassignment request names up to three brokers. To work out which nodes are brokers,
/// this assumes the default number of controllers.
fn draw(operation: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Request {
    if operation < ReplicatedLogSubject::OPERATIONS.names.len() {
        return Request::Log((ReplicatedLogSubject::OPERATIONS.draw)(operation, scope, id, draw));
    }
    let first = Config::default().controllers.get().min(scope.nodes - 1);
    let mut broker = || {
        let place = draw.below(u64::from(scope.nodes - first));
        NodeId(first + u32::try_from(place).expect("the value is less than a u32 bound"))
    };
    Request::Reassign([broker(), broker(), broker()].into_iter().collect())
}

fn parse(text: &str, node: NodeByName<'_>) -> Result<Request, String> {
    let one = |name: &str| node(name.trim()).ok_or_else(|| format!("unknown node `{name}`"));
    let text = text.trim();
    match text.split_once(' ').unwrap_or((text, "")) {
        ("produce" | "consume", _) => {
            (ReplicatedLogSubject::OPERATIONS.parse)(text, node).map(Request::Log)
        }
        ("reassign", names) if !names.is_empty() => {
            names.split(',').map(one).collect::<Result<_, _>>().map(Request::Reassign)
        }
        _ => Err("write `produce 7`, `consume`, `consume 3` or `reassign A,B,D`".into()),
    }
}

fn parse_reply(text: &str) -> Result<Reply, String> {
    match text.trim() {
        "moved" => Ok(Reply::Moved),
        "superseded" => Ok(Reply::Superseded),
        "invalid" => Ok(Reply::Invalid),
        _ => (ReplicatedLogSubject::OPERATIONS.parse_reply)(text).map(Reply::Log).map_err(|_| {
            "write `offset 3`, `7 at 3`, `nothing`, `moved`, `superseded` or `invalid`".into()
        }),
    }
}

const POINTS: &[CoveragePoint] = sim_raft::with_raft_points![
    point("leader_elected", "a controller won a majority of the votes and became active"),
    point("failover", "a follower became the leader of the partition"),
    point(
        "eligible_elected",
        "no in-sync replica was up, so an eligible replica became the leader",
    ),
    point("reassigned", "all new replicas were in sync, and the old ones were removed"),
    point("replica_deleted", "a broker that is no longer a replica deleted its log"),
    point("too_few_in_sync", "a request was refused because too few replicas were in sync"),
];

const PROPERTIES: &[Property<KraftSubject>] = sim_raft::with_raft_invariants![
    super::Metadata;
    Property::invariant::<BrokerInvariant<OneLeaderPerEpoch>>(),
    Property::invariant::<BrokerInvariant<NoLostAcknowledgedRecords>>(),
    Property::invariant::<BrokerInvariant<NoLostConsumedRecords>>(),
    Property::invariant::<BrokerInvariant<CommittedPrefixAgreement>>(),
    Property::invariant::<BrokerInvariant<NoDuplicateRecords>>(),
    Property::invariant::<NoLogsOnFormerReplicas>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the leader's log or the metadata",
    ),
    Property::eventually::<StableLeader<Epoch>>(
        "stable_leader",
        "there is exactly one leader, and it does not change",
    ),
    Property::eventually::<LogConvergence<Epoch>>(
        "same_log",
        "all running replicas have the same log and the same high watermark",
    ),
    Property::liveness::<AllReplicasInSync>(),
    Property::liveness::<RemovedBrokersStop>(),
    Property::invariant::<DurabilityChecker<KraftNode>>(),
    Property::invariant::<NoStaleQuorumReplies<KraftNode>>(),
    Property::invariant::<NoMissingTimers<KraftNode>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_print_as_they_are_parsed() {
        let node = |name: &str| name.strip_prefix('n')?.parse().ok().map(NodeId);
        for text in ["produce 7", "consume", "consume 3", "reassign n3,n5"] {
            assert_eq!(parse(text, &node).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        for text in ["offset 3", "7 at 3", "nothing", "moved", "superseded", "invalid"] {
            assert_eq!(parse_reply(text).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        assert_eq!(parse("reassign n3,E", &node), Err("unknown node `E`".into()));
        assert!(parse("reassign", &node).is_err() && parse_reply("done").is_err());
    }
}
