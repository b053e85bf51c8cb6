//! Typical tests from other simulators, ported to tokio's API and [`sim_tokio::hosts`].

mod axum;
mod ping_pong;
#[path = "../../../tests/recorded/mod.rs"]
mod recorded;
mod tonic;
