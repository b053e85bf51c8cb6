//! Minimal implementations of the kinds of systems that the `Protocol` trait must support. If any of them is awkward to
//! write, that is a sign that the trait needs to change.

mod byzantine_and_twins;
mod chooses;
mod foreign;
mod group_commit;
mod joins_later;
mod layers;
mod mining;
mod panics;
mod quorum_client;
