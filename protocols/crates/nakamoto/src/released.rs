//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsBlocks, LeavesFirstSeen, CountsOnAnyChain, ReturnsUnchecked, NeverAsks,
}
