//! Names kept for compatibility with earlier releases.

pub(super) mod kv_subject;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AnswersAlone, ReadsAlone, ObeysOldPrimary, PromotesItself, ReadyAtOnce, MovesOnUnacknowledged,
    LateStateInstalled,
}
