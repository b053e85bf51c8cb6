//! Declares the operations, properties and fault model that `two_phase_commit` scenarios can use.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::flaw::Flaw;
use super::wire::{Message, Outcome, Request, Timer};
use super::{
    Atomicity, COORDINATOR, Config, NoUnilateralDecision, ReplyMatchesOutcome,
    TransactionTermination, TwoPhaseCommitNode, UnanimousCommit, VoteDurability,
};

/// The `two_phase_commit` protocol: atomic commit of transactions that span several participants.
#[derive(Clone, Copy, Debug)]
pub struct TwoPhaseCommitSubject;

impl Subject for TwoPhaseCommitSubject {
    type Protocol = TwoPhaseCommitNode;
    type Client = SingleReplyClient<TwoPhaseCommitNode>;

    const NAME: &'static str = "two_phase_commit";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "all participants commit a transaction or none does; they block while the \
         coordinator is down";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["coordinator", "participant"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // A transaction commits only if all of its participants vote.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[2, 3, 4, 6])
        .varies(&[("abort_chance", &["10%"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    /// Returns whether two nodes are interchangeable, which is the case if both are participants with the same
    /// configuration.
    fn alike(cluster: &Cluster<Config>, one: NodeId, other: NodeId) -> bool {
        ![one, other].contains(&COORDINATOR) && cluster.config(one) == cluster.config(other)
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .times_out_after(config.vote_timeout)
                .waits_for(config.vote_timeout)
                .waits_for(config.retry)
        })
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review
            .stalls_below(2, "the first node is the coordinator, and the others are participants");
    }

    fn is_failure(outcome: &Outcome) -> bool {
        *outcome == Outcome::Aborted
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<TwoPhaseCommitSubject> = OperationTable {
    names: &["transaction"],
    draw: |_, scope, _, draw| {
        let participants = || (0..scope.nodes).map(NodeId).filter(|node| *node != COORDINATOR);
        let mut some: NodeSet = participants().filter(|_| draw.below(2) == 0).collect();
        if some.is_empty() {
            some = participants().collect();
        }
        Request(some)
    },
    parse: |text, node| {
        let names = text.strip_prefix("transaction ").ok_or("write `transaction B,C`")?;
        let participant = |name: &str| match node(name.trim()) {
            Some(COORDINATOR) => {
                Err(format!("`{name}` is the coordinator, so it cannot be a participant"))
            }
            Some(node) => Ok(node),
            None => Err(format!("unknown node `{name}`")),
        };
        names.split(',').map(participant).collect::<Result<_, _>>().map(Request)
    },
    parse_reply: |text| parse_word(text, &[Outcome::Committed, Outcome::Aborted]),
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point(
        "blocked_in_doubt",
        "a participant was blocked because it had voted yes and no decision arrived in time",
    ),
    point("restarted_in_doubt", "a participant restarted while it was in doubt"),
    point(
        "duplicate_request",
        "a participant was asked to vote on a transaction that it had already finished",
    ),
    point("vote_missing", "the coordinator did not receive all votes in time"),
    point(
        "abort_presumed",
        "the coordinator was queried about a transaction of which it had no record",
    ),
    point("commit_resumed", "the coordinator restarted, and resumed a commit"),
    point(
        "duplicate_request_answered",
        "a client retried a request whose transaction was already decided",
    ),
];

const PROPERTIES: &[Property<TwoPhaseCommitSubject>] = &[
    Property::invariant::<Atomicity>(),
    Property::invariant::<UnanimousCommit>(),
    Property::invariant::<NoUnilateralDecision>(),
    Property::invariant::<VoteDurability>(),
    Property::invariant::<ReplyMatchesOutcome>(),
    Property::liveness::<TransactionTermination>(),
    Property::invariant::<DurabilityChecker<TwoPhaseCommitNode>>(),
    Property::invariant::<NoMissingTimers<TwoPhaseCommitNode>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_is_written_as_in_a_script() {
        let node = |name: &str| {
            let at = ["A", "B", "C"].iter().position(|known| *known == name)?;
            u32::try_from(at).ok().map(NodeId)
        };
        let parsed = |text| (OPERATIONS.parse)(text, &node).map(|task| format!("{task:?}"));
        assert_eq!(parsed("transaction B,C"), Ok("transaction n1,n2".into()));
        assert_eq!(
            parsed("transaction A"),
            Err("`A` is the coordinator, so it cannot be a participant".into())
        );
        assert_eq!(parsed("transaction D"), Err("unknown node `D`".into()));
        assert!(parsed("put x 1").is_err());
    }
}
