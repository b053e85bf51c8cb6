//! Runs production libraries in the built-in scenarios, and checks them with the built-in protocols' invariants.
//!
//! ```text
//! cd protocols/libraries
//! cargo run --release -- run raft/lost_vote --set protocol=tikv_raft
//! cargo run --release -- run raft/lost_vote --set protocol=tikv_raft --set config.flaw=no_fsync
//! cargo run --release -- run shared_text/swarm --set protocol=yrs --set 'expect.sometimes=~'
//! ```

mod connection;
mod flaw;
mod foca;
mod hashed;
mod members;
mod omnipaxos;
mod store;
#[cfg(test)]
mod tests;
mod ticks;
mod tikv_raft;
mod yrs;

use std::process::ExitCode;

use sim_runner::Catalogue;

fn main() -> ExitCode {
    sim_runner::main(catalogue())
}

fn catalogue() -> Catalogue {
    Catalogue::empty()
        .with::<tikv_raft::TikvRaftSubject>()
        .with::<omnipaxos::OmniPaxosSubject>()
        .with::<yrs::YrsSubject>()
        .with::<foca::FocaSubject>()
}
