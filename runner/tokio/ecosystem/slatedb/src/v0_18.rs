//! Runs SlateDB 0.18.0 in the simulator. This version passes the scenario in which version 0.12.1 loses durable writes.

mod store;

use std::process::ExitCode;

use slatedb::{Db, Error, Settings};
use slatedb_0_18 as slatedb;

/// Returns settings with a much higher limit on the number of level-0 SSTs. The scenario uses tiny memtables, so the
/// default limit would be reached before the compactor runs.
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
