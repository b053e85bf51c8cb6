//! Tests the embedded database redb under power failures, on a disk that loses or partially applies unsynced writes.
//!
//! ```text
//! cargo run --release --bin redb -- run published/scenarios/power_cuts.yaml
//! cargo run --release --bin redb -- run published/scenarios/power_cuts.yaml --set config.flaw=forgets_syncs
//! ```

use std::process::ExitCode;
use std::sync::Arc;

use redb::{
    BackendError, Database, ReadableDatabase, ReadableTable, StorageBackend, TableDefinition,
};
use serde::Deserialize;
use sim_core::process::Node;
use sim_core::subject::{self, Flaws};
use sim_protocol_parts::kv::{Command, Output};
use sim_tokio::clients;
use sim_tokio::fs::BlockingFile;
use sim_tokio_published::{Store, StoreSubject};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    /// The storage backend never syncs its writes to disk.
    #[breaks(linearizable, no_panic)]
    #[flaw(trigger = "Data", scenario = "power_cuts")]
    ForgetsSyncs,
}

struct RedbStore;

impl Store for RedbStore {
    type Flaw = Flaw;
    const NAME: &'static str = "redb";
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    async fn run(node: Node<StoreSubject<Self>>) {
        let program = async {
            let file = BlockingFile::open("store.redb").expect("the path is valid");
            let disk = SimulatedDiskBackend { file, flaw: node.config().flaw };
            let database = Arc::new(Database::builder().create_with_backend(disk)?);
            let me = node.me();
            clients::answer(
                &node,
                move |_| me,
                move |_, command| {
                    let database = Arc::clone(&database);
                    async move { Some(execute(&database, &command).expect("disk operations succeed")) }
                },
            );
            std::future::pending::<Result<(), redb::Error>>().await
        };
        sim_tokio::run(node.clone(), &["store"], program).await.expect("the database is intact");
    }
}

/// A redb storage backend that uses the node's simulated disk.
#[derive(Debug)]
struct SimulatedDiskBackend {
    file: BlockingFile,
    flaw: Option<Flaw>,
}

impl StorageBackend for SimulatedDiskBackend {
    fn len(&self) -> Result<u64, BackendError> {
        Ok(self.file.len())
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        Ok(self.file.read_exact_at(out, offset)?)
    }

    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.file.set_len(len);
        Ok(())
    }

    fn sync_data(&self) -> Result<(), BackendError> {
        if self.flaw != Some(Flaw::ForgetsSyncs) {
            self.file.sync();
        }
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.file.write_all_at(data, offset);
        Ok(())
    }
}

const VALUES: TableDefinition<u32, u64> = TableDefinition::new("values");

/// Executes a command in a transaction of its own.
fn execute(database: &Database, command: &Command) -> Result<Output, redb::Error> {
    let key = command.key().0;
    if let Command::Get { .. } = command {
        let value = match database.begin_read()?.open_table(VALUES) {
            Ok(values) => values.get(key)?.map(|value| value.value()),
            Err(redb::TableError::TableDoesNotExist(_)) => None,
            Err(error) => return Err(error.into()),
        };
        return Ok(value.map_or(Output::Absent, Output::Value));
    }
    let transaction = database.begin_write()?;
    let mut values = transaction.open_table(VALUES)?;
    let output = match *command {
        Command::Put { value, .. } => {
            values.insert(key, value)?;
            Output::Done
        }
        Command::CompareAndSet { expected, value, .. } => {
            let is_expected = values.get(key)?.is_some_and(|it| it.value() == expected);
            if is_expected {
                values.insert(key, value)?;
            }
            if is_expected { Output::Done } else { Output::Differs }
        }
        _ => {
            values.remove(key)?;
            Output::Done
        }
    };
    drop(values);
    transaction.commit()?;
    Ok(output)
}

fn main() -> ExitCode {
    sim_tokio_published::main::<RedbStore>()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sweep(set: &[&str]) {
        sim_tokio_published::assert_passes::<RedbStore>("scenarios/power_cuts.yaml", set);
    }

    #[test]
    fn no_commit_is_lost_or_torn() {
        sweep(&["run.seeds=0..10"]);
    }

    #[test]
    #[should_panic = "broken in"]
    fn a_storage_without_syncs_is_found() {
        sweep(&["run.seeds=0..10", "config.flaw=forgets_syncs"]);
    }
}
