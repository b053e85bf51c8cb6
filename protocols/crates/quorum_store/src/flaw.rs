//! The flaws that a quorum store can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: no_write_back }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "quorum_store/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A read returns a version that few nodes have; the next one may find an older one.
    ///
    /// A read returns the newest version that it found, even if no write quorum has it.
    #[breaks(answers_never_regress, linearizable)]
    #[flaw(trigger = "wrote_back", scenario = "quorum_store/half_written")]
    NoWriteBack,
    /// A coordinator takes the first version reported, not the newest.
    #[breaks(answers_never_regress, linearizable)]
    #[flaw(trigger = "Value", scenario = "quorum_store/lossy")]
    FirstAnswerWins,
    /// A delayed reply to an earlier request counts for the present one.
    #[breaks(answers_never_regress, linearizable)]
    #[flaw(trigger = "late_answer", scenario = "quorum_store/half_written")]
    LateAnswersCounted,
    /// Versions are wall-clock times: a write is lost to an earlier one of a fast clock.
    ///
    /// A version is the wall-clock time of its coordinator.
    #[breaks(versions_never_regress, answers_never_regress, one_value_per_version, linearizable)]
    #[flaw(trigger = "Write", scenario = "quorum_store/wrong_clocks")]
    VersionByClock,
    /// Two of four nodes count as a quorum: two halves have no node in common.
    ///
    /// Half of an even number of nodes counts as a quorum.
    #[breaks(answered_is_held, linearizable)]
    #[flaw(trigger = "Value", scenario = "quorum_store/even_cluster")]
    HalfQuorumOfEven,
    /// On a retry, nodes that have not acknowledged the write count as holders.
    ///
    /// A node that has not acknowledged a write by the time of a retry counts as a holder.
    #[breaks(answered_is_held, linearizable)]
    #[flaw(trigger = "told_again", scenario = "quorum_store/lossy")]
    SilenceCountsAsAck,
    /// A duplicated acknowledgement counts as that of another node.
    #[breaks(answered_is_held, linearizable)]
    #[flaw(trigger = "copied_ack", scenario = "quorum_store/lossy")]
    CopiedAcksCounted,
    /// A replica acknowledges a write that is not on its disk yet.
    #[breaks(answered_is_held, linearizable)]
    #[flaw(trigger = "Written", scenario = "quorum_store/lossy")]
    AckNotDurable,
    /// A replica overwrites a newer version by an older one that arrives later.
    #[breaks(versions_never_regress, linearizable)]
    #[flaw(trigger = "late_write", scenario = "quorum_store/lossy")]
    LateWriteOverwrites,
    /// A replica forgets a deleted key, and a delayed message brings its value back.
    ///
    /// A replica forgets a deleted key, together with the version of the deletion.
    #[breaks(
        versions_never_regress,
        answered_is_held,
        answers_never_regress,
        one_value_per_version,
        linearizable
    )]
    #[flaw(trigger = "late_write", scenario = "quorum_store/lossy")]
    NoTombstone,
    /// A retried write gets a new version, and overwrites later writes of other clients.
    #[breaks(linearizable)]
    #[flaw(trigger = "told_again", scenario = "quorum_store/lossy")]
    RetryWritesAgain,
    /// A coordinator loses a sent version in a crash, and gives it to another value.
    ///
    /// A coordinator sends a version before it is on its own disk.
    #[breaks(one_value_per_version, linearizable)]
    #[flaw(trigger = "Write", scenario = "quorum_store/reborn")]
    TellsBeforeItStores,
    /// A read that meets a newer version takes the nodes with the older one for its holders.
    #[breaks(answers_never_regress, linearizable)]
    #[flaw(trigger = "wrote_back", scenario = "quorum_store/half_written_of_five", no_swarm)]
    OlderHoldersCounted,
    /// A write without a quorum is reported as failed, and later reads may return it.
    #[breaks(linearizable)]
    #[flaw(trigger = "told_again", scenario = "quorum_store/lossy")]
    DoubtIsFailure,
    /// A write without a quorum is undone by deleting its key, with the value of before.
    #[breaks(versions_never_regress, answered_is_held, answers_never_regress, linearizable)]
    #[flaw(trigger = "told_again", scenario = "quorum_store/lossy")]
    UndoesByDeleting,
    /// A request waits for all nodes, so one that is down or receives nothing stops the store.
    #[breaks(reply)]
    #[flaw(trigger = "Read", scenario = "quorum_store/deaf_node", no_swarm)]
    WaitsForAll,
}
