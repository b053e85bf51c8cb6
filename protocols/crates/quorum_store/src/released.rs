//! Items kept for compatibility with code written against version 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoWriteBack, FirstAnswerWins, LateAnswersCounted, VersionByClock, HalfQuorumOfEven,
    SilenceCountsAsAck, CopiedAcksCounted, AckNotDurable, LateWriteOverwrites, NoTombstone,
    RetryWritesAgain, TellsBeforeItStores,
}
