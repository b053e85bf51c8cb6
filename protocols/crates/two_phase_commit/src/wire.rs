//! Messages, timers and disk records. A transaction is identified by its request ID.

use sim_protocol_parts::prelude::*;

/// The outcome of a transaction, which is also the reply to its client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[display("{self:?}")]
pub enum Outcome {
    /// All participants commit.
    #[debug("committed")]
    Committed,
    /// No participant commits.
    #[debug("aborted")]
    Aborted,
}

/// A request to run a transaction across the given participants. Its `Debug` output uses the same syntax as a
/// scenario's client script.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("transaction {}", _0.iter().format(","))]
pub struct Request(pub NodeSet);

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message {
    /// The coordinator asks a participant to vote on a transaction.
    #[debug("Prepare({_0})")]
    Prepare(RequestId),
    /// A participant's vote. A participant that voted yes resends its vote to ask the coordinator for the decision.
    #[debug("Vote({id}, {})", if *yes { "yes" } else { "no" })]
    Vote {
        /// The ID of the transaction being voted on.
        id: RequestId,
        /// Whether the participant is able to commit the transaction.
        yes: bool,
    },
    /// The coordinator announces the outcome of a transaction.
    #[debug("Decision({id}, {outcome})")]
    Decision {
        /// The ID of the transaction that was decided.
        id: RequestId,
        /// Whether the transaction commits or aborts.
        outcome: Outcome,
    },
    /// A participant confirms that it has committed the transaction, and will not ask for the decision again.
    #[debug("Acknowledge({_0})")]
    Acknowledge(RequestId),
}

/// A per-transaction timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The coordinator stops waiting for votes.
    Votes(RequestId),
    /// The coordinator resends a commit to the participants that have not acknowledged it.
    Acknowledgements(RequestId),
    /// The decision has not reached a participant in time.
    Doubt(RequestId),
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record {
    /// A participant voted yes.
    #[debug("Prepared({_0})")]
    Prepared(RequestId),
    /// A participant committed or aborted.
    #[debug("Settled({id}, {outcome})")]
    Settled {
        /// The ID of the finished transaction.
        id: RequestId,
        /// The outcome at the participant.
        outcome: Outcome,
    },
    /// The coordinator decided the outcome of a transaction.
    #[debug("Decided({id}, {outcome})")]
    Decided {
        /// The ID of the transaction that was decided.
        id: RequestId,
        /// Whether the transaction commits or aborts.
        outcome: Outcome,
        /// The participants of the transaction.
        participants: NodeSet,
    },
    /// All participants have acknowledged a commit.
    #[debug("Ended({_0})")]
    Ended(RequestId),
}
