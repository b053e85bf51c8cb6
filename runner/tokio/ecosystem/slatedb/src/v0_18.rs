//! Simulates SlateDB 0.18.0, which does not lose durable writes in the scenario where 0.12.1 does.

mod store;

use std::process::ExitCode;

use slatedb::{Db, Error, Settings};
use slatedb_0_18 as slatedb;

/// Returns settings that allow many tables in level 0. The scenario's tiny memtables would otherwise fill that level
/// before the compactor runs.
fn settings() -> Settings {
    Settings { l0_max_ssts: 10_000, l0_max_ssts_per_key: 10_000, ..Settings::default() }
}

async fn put_durably(db: &Db, key: &str, value: &[u8]) -> Result<(), Error> {
    db.put(key, value).await?.await_durable().await
}

fn main() -> ExitCode {
    sim_runner::main(store::catalogue())
}

#[test]
fn no_write_is_lost() {
    sim_runner::assert_passes(&store::catalogue(), "crashes.yaml", &[]);
}
