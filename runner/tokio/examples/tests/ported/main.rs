//! Examples as other simulators have them, with the imports of tokio and of [`sim_tokio::hosts`].

mod axum;
mod ping_pong;
#[path = "../../../tests/recorded/mod.rs"]
mod recorded;
mod tonic;
