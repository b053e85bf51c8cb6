//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoFencing, ReadsDoNotFence, FencesInMemory, DoesItTwice, GrantNotDurable, NewcomersFirst,
    NoCircleCheck, WaitsForTheDead,
}
