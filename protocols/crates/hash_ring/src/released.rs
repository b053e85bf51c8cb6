//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AnswersAtOnce, NextTooSoon, RingUnwritten, ParcelUnwritten, LeavesSessionsBehind,
    SpreadsByRemainder, EndsAtTheTop,
}
