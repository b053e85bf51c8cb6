//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    OverwritesUnseen, MoreWins, BringsBack, ForgetsTheDeleted, AnswersBehind, WritesAgain,
    TellsBeforeItStores, HashesTheKeys,
}
