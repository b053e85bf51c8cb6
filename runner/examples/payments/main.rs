//! An example protocol that sends payments from one bank to another. Each payment is credited exactly once, even if
//! messages are lost or nodes crash.
//!
//! `bank.rs` implements the protocol, `properties.rs` defines its correctness properties, and the files in `scenarios`
//! describe the faults to inject. This program accepts the same commands as `sim`:
//!
//! ```text
//! cargo run -- run lossy
//! cargo run -- run lossy --set config.flaw=early_ack
//! ```

mod bank;
mod properties;

use std::process::ExitCode;

use sim_runner::Catalogue;

use crate::bank::Bank;

fn main() -> ExitCode {
    sim_runner::main(catalogue())
}

/// The protocols that this program can run.
fn catalogue() -> Catalogue {
    Catalogue::empty().with::<Bank>()
}

#[cfg(test)]
mod tests {
    use sim_runner::Test;

    use super::*;

    #[test]
    fn payments_arrive_once_on_a_lossy_network() {
        Test::of::<Bank>().file("lossy").seeds(200).run();
    }

    #[test]
    fn payments_arrive_once_under_random_faults() {
        Test::of::<Bank>().file("swarm").seeds(200).run();
    }

    /// Enables a deliberate bug, to verify that the scenario is able to detect it.
    #[test]
    fn a_payment_that_is_confirmed_too_early_is_lost() {
        let test = Test::of::<Bank>().file("lossy").set("config.flaw=early_ack");
        test.assert_violates("all_credited");
    }
}
