//! Makes this protocol available to scenarios as `paxos`.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers, NoStaleQuorumReplies};
use sim_protocol_parts::prelude::*;

use super::checks::Validity;
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    AcceptorPromiseSafety, Agreement, ChosenValueStability, Config, LearnerTermination,
    NodesByRole, OneValuePerBallot, Paxos, ReplyValidity, Request, Role, Value,
};

/// Lamport's single-decree Paxos.
#[derive(Clone, Copy, Debug)]
pub struct PaxosSubject;

impl Subject for PaxosSubject {
    type Protocol = Paxos;
    type Client = SingleReplyClient<Paxos>;

    const NAME: &'static str = "paxos";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "at most one value is chosen, however many proposers compete";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["listening", "preparing", "proposing", "informed"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Clients must stay active, because no value can be chosen unless one of them proposes it.
        .without(&[FaultClass::SilentClients])
        .cluster_sizes(&[3, 4, 5, 6, 7])
        .survives(PermanentCrashTolerance::Minority)
        .latency_up_to(Duration::from_millis(50))
        .recovers_within(Duration::from_secs(5));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(cluster: &Cluster<Config>) -> usize {
        NodesByRole::of(cluster).acceptors.len() / 2 + 1
    }

    /// Returns whether two nodes are interchangeable. Acceptors that never propose are interchangeable, but proposers
    /// are not, because their IDs break ties between ballots. With certain flaws enabled, no nodes are interchangeable,
    /// because those flaws attribute a reply to the lowest-numbered acceptor that has not been counted yet.
    fn alike(cluster: &Cluster<Config>, one: NodeId, other: NodeId) -> bool {
        const BY_NAME: [Flaw; 3] =
            [Flaw::DuplicatePromisesCounted, Flaw::ReplySendersNotChecked, Flaw::IgnoresBallotZero];
        let (one, other) = (cluster.config(one), cluster.config(other));
        one == other
            && !one.roles.contains(&Role::Proposer)
            && one.flaw.is_none_or(|flaw| !BY_NAME.contains(&flaw))
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            let model = model
                .times_out_after(config.timeout.shortest())
                .waits_for(config.timeout.longest())
                .waits_for(config.back_off.longest())
                .settles_within(5, config.learner_timeout.longest());
            // If the nodes have different roles, a minority of them may include a majority of the acceptors.
            let is_uniform = config.roles == cluster.config(NodeId(0)).roles;
            if is_uniform { model } else { model.survives(PermanentCrashTolerance::None) }
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

fn value_of(text: &str) -> Result<Value, String> {
    let number = StoredValue::parse(text.trim())?;
    number
        .try_into()
        .map(Value)
        .map_err(|_| format!("{number} is too large: write at most {}", u32::MAX))
}

const OPERATIONS: OperationsOf<PaxosSubject> = OperationTable {
    names: &["propose"],
    // The value encodes the client and the request number, so that proposals are distinct.
    draw: |_, _, id, _| Request(Value((id.client.0 + 1) * 1_000 + id.number)),
    parse: |text, _| {
        let value = text.strip_prefix("propose ").ok_or("write `propose 7`")?;
        value_of(value).map(Request)
    },
    parse_reply: value_of,
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("learned", "a node learned the chosen value"),
    point(
        "other_value_returned",
        "a request returned a value other than the one that the client had proposed",
    ),
    point("proposer_preempted", "a proposer learned of a ballot higher than its own"),
    point("same_round", "an acceptor promised a second ballot with the same round number"),
    point("adopted", "a proposer adopted another proposer's value"),
    point(
        "two_values_accepted",
        "the promises that a proposer received reported two different accepted values",
    ),
    point(
        "nothing_to_propose",
        "a proposer had nothing to propose: no value had been accepted, and no client had \
         submitted one",
    ),
    point(
        "half_of_promises_received",
        "a proposer received promises from exactly half of the acceptors",
    ),
    point("duplicate_promise", "a proposer received a duplicate promise"),
    point("stale_promise", "a proposer received a promise for an earlier ballot"),
    point(
        "accept_refused",
        "an acceptor rejected a proposal because it had promised a higher ballot",
    ),
    point("accepted_unpromised", "an acceptor accepted a ballot that it had not promised"),
    point("restarted_with_ballot", "a proposer restarted after starting a ballot"),
    point("restarted_with_promise", "an acceptor restarted after making a promise"),
    point("restarted_with_acceptance", "an acceptor restarted after accepting a value"),
];

const PROPERTIES: &[Property<PaxosSubject>] = &[
    Property::of::<Agreement>(CheckerFactory::Invariant(|cluster| {
        Box::new(Agreement::for_cluster(cluster))
    })),
    Property::invariant::<OneValuePerBallot>(),
    Property::invariant::<AcceptorPromiseSafety>(),
    Property::of::<ChosenValueStability>(CheckerFactory::Invariant(|cluster| {
        Box::new(ChosenValueStability::for_cluster(cluster))
    })),
    Property::of::<ReplyValidity>(CheckerFactory::Invariant(|cluster| {
        Box::new(ReplyValidity::for_cluster(cluster))
    })),
    Property::of_the_history(
        "validity",
        "every value returned to a client was proposed by some client",
        || Box::new(Validity),
    ),
    Property::of::<LearnerTermination>(CheckerFactory::Liveness(|cluster| {
        Box::new(LearnerTermination::for_cluster(cluster))
    })),
    Property::invariant::<DurabilityChecker<Paxos>>(),
    Property::invariant::<NoStaleQuorumReplies<Paxos>>(),
    Property::invariant::<NoMissingTimers<Paxos>>(),
];
