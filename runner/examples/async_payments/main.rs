//! The [payments example](../payments/main.rs), with nodes written as async code. `sim new DIR
//! --async` creates a crate from it.

mod bank;
#[path = "../payments/properties.rs"]
mod properties;

use std::process::ExitCode;

use sim_runner::Catalogue;

use crate::bank::BankProgram;

fn main() -> ExitCode {
    sim_runner::main(Catalogue::empty().with::<BankProgram>())
}
