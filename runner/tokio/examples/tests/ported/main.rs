//! Typical tests from other simulators, ported to tokio's API and [`sim_tokio::hosts`].

mod axum;
#[path = "../../../tests/fingerprints/mod.rs"]
mod fingerprints;
mod ping_pong;
mod tonic;
