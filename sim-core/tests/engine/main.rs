//! Tests of the engine with small protocols. They share one executable, so that the generic engine is compiled once for
//! each protocol.

// This attribute tells Clippy that the helper functions are test code too, so that they may use `unwrap`.
#![cfg(test)]

mod byzantine;
mod client;
mod clock;
mod common;
mod contract;
mod disk;
mod examples;
mod explore;
mod fault;
mod files;
mod network;
mod open_load;
mod preconditions;
mod process;
mod redirects;
mod schedule;
mod sketches;
mod subscriptions;
mod symmetry;
mod trigger;
