//! An in-memory key-value store with deliberate mistakes that can be enabled individually.

#![expect(clippy::disallowed_methods, reason = "the simulation must detect them")]

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use std::{fs, thread};

use serde::Deserialize;
use sim_protocol_parts::kv::{Command, Output};
use tokio::sync::Mutex;

/// A common mistake that the service can be configured to make.
#[derive(Clone, Copy, PartialEq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Pitfall {
    /// Releases the lock between reading a value and writing it.
    CheckThenAct,
    /// Keeps its values on the real disk, without syncing them.
    StdFs,
    /// Writes a real file that it never reads.
    Log,
    /// Starts one thread for the whole process, as timer libraries do.
    GlobalThread,
    /// Sleeps in an endless loop.
    SleepingWorker,
    /// Locks a mutex of the standard library twice.
    Deadlock,
    /// Prints a line and exits at the first `delete`.
    Exit,
}

#[derive(Clone)]
pub(crate) struct Store {
    pitfall: Option<Pitfall>,
    values: Arc<Mutex<BTreeMap<String, Option<u64>>>>,
}

impl Store {
    pub(crate) fn new(pitfall: Option<Pitfall>) -> Self {
        static TIMER: LazyLock<thread::JoinHandle<()>> = LazyLock::new(|| thread::spawn(|| ()));
        match pitfall {
            Some(Pitfall::Log) => drop(fs::write("store.log", "started")),
            Some(Pitfall::GlobalThread) => _ = LazyLock::force(&TIMER),
            Some(Pitfall::SleepingWorker) => loop {
                thread::sleep(Duration::from_secs(1));
            },
            Some(Pitfall::Deadlock) => {
                let mutex = std::sync::Mutex::new(());
                let _guards = (mutex.lock(), mutex.lock());
            }
            _ => {}
        }
        Self { pitfall, values: Arc::default() }
    }

    pub(crate) async fn handle(self, command: Command) -> Option<Output> {
        let key = format!("{:?}", command.key());
        let mut values = self.values.lock().await;
        let old = match self.pitfall {
            Some(Pitfall::StdFs) => fs::read_to_string(&key).ok().and_then(|it| it.parse().ok()),
            _ => values.get(&key).copied().flatten(),
        };
        let new = match command {
            Command::Get { .. } => return Some(old.map_or(Output::Absent, Output::Value)),
            Command::CompareAndSet { expected, .. } if old != Some(expected) => {
                return Some(Output::Differs);
            }
            Command::Put { value, .. } | Command::CompareAndSet { value, .. } => Some(value),
            Command::Delete { .. } => None,
        };
        match self.pitfall {
            Some(Pitfall::CheckThenAct) => {
                drop(values);
                values = self.values.lock().await;
            }
            Some(Pitfall::StdFs) => {
                fs::write(&key, new.map(|it| it.to_string()).unwrap_or_default()).ok()?
            }
            Some(Pitfall::Exit) if new.is_none() => {
                println!("shutting down");
                std::process::exit(0);
            }
            _ => {}
        }
        values.insert(key, new);
        Some(Output::Done)
    }
}
