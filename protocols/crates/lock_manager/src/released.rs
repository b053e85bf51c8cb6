//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoFencing, ReadsDoNotFence, FencesInMemory, DoesItTwice, GrantNotDurable, NewcomersFirst,
    NoCircleCheck, WaitsForTheDead,
}
