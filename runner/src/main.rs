//! The `sim` binary, with all commands and built-in protocols.

use std::process::ExitCode;

use sim_runner::Catalogue;

fn main() -> ExitCode {
    sim_runner::main(Catalogue::standard())
}
