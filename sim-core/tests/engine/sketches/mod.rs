//! Minimal sketches of the kinds of systems that the `Protocol` trait must support. If one is awkward to write, the
//! trait needs to change.

mod byzantine_and_twins;
mod chooses;
mod foreign;
mod group_commit;
mod joins_later;
mod layers;
mod mining;
mod panics;
mod quorum_client;
