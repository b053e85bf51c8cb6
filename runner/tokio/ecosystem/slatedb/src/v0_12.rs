//! SlateDB 0.12.1, which can lose a durable write if it crashes soon after a recovery.

mod store;

use std::process::ExitCode;

use slatedb::{Db, Error, Settings};
use slatedb_0_12 as slatedb;

/// Returns settings that disable the compactor. In this version of SlateDB, the compactor blocks a thread and therefore
/// cannot be simulated.
fn settings() -> Settings {
    Settings { compactor_options: None, l0_max_ssts: 10_000, ..Settings::default() }
}

async fn put_durably(db: &Db, key: &str, value: &[u8]) -> Result<(), Error> {
    db.put(key, value).await.map(drop)
}

fn main() -> ExitCode {
    sim_runner::main(store::catalogue())
}

#[test]
#[should_panic = "linearizable was broken"]
fn a_write_is_lost() {
    sim_runner::assert_passes(&store::catalogue(), "crashes.yaml", &[]);
}
