//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    WaitsForAll, BelievesThePoll, DecidesByOneVote, MostOfThoseHeard, CopiesCounted,
    LateOnesCounted, SpeaksUnasked, CoinIgnored,
}
