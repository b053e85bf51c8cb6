//! Items kept for compatibility with code written against version 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    TieByArrival, InterleavesWords, ForgetsErased, CountsCopies, TakesTheLatest, DropsEarlyErasures,
    TellsBeforeItStores, TellsOnce,
}
