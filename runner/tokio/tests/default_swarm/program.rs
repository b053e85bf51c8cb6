//! The commands of `sim` for the service of these tests, with which the ledger sweeps `runner/tests/ledger/tokio`.

mod counter;
mod service;

fn main() -> std::process::ExitCode {
    sim_runner::main(sim_runner::Catalogue::empty().with::<service::Service>())
}
