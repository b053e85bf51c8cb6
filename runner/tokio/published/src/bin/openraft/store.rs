//! File-based storage for openraft. The log is append-only, and all other files are replaced atomically.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io::{self, Cursor};
use std::ops::RangeBounds;
use std::sync::Arc;

use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    BasicNode, Entry, EntryPayload, LogId, LogState, OptionalSend, RaftLogReader,
    RaftSnapshotBuilder, Snapshot, SnapshotMeta, StorageError, StorageIOError, StoredMembership,
    Vote,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim_protocol_parts::kv::{Command, Key, Kv, Output, parse_command};
use sim_protocol_parts::machine::StateMachine as _;
use tokio::fs::{self, File, OpenOptions};
use tokio::io::AsyncWriteExt;
use tokio::sync::Mutex;

use super::Flaw;

openraft::declare_raft_types!(
    /// The types that openraft is instantiated with. Commands and results are plain strings, such as `put x 1`.
    pub TypeConfig: D = String, R = String
);

type StoreError = StorageError<u64>;

fn failed(error: io::Error) -> StoreError {
    StorageIOError::write(&error).into()
}

/// Replaces a file atomically and durably.
async fn replace<T: Serialize>(name: &str, value: &T) -> io::Result<()> {
    let new = format!("{name}.new");
    let mut file = File::create(&new).await?;
    file.write_all(&serde_json::to_vec(value)?).await?;
    file.sync_all().await?;
    fs::rename(&new, name).await?;
    File::open(".").await?.sync_all().await
}

async fn read<T: DeserializeOwned>(name: &str) -> io::Result<Option<T>> {
    match fs::read(name).await {
        Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes)?)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// The Raft log, stored in the file `log` with one entry per line.
#[derive(Clone)]
pub struct LogStore(Arc<Mutex<LogFile>>);

struct LogFile {
    file: File,
    /// The entries by index, each with its offset in the file.
    entries: BTreeMap<u64, (u64, Entry<TypeConfig>)>,
    length: u64,
    purged: Option<LogId<u64>>,
    vote: Option<Vote<u64>>,
    flaw: Option<Flaw>,
}

impl LogStore {
    pub async fn open(flaw: Option<Flaw>) -> io::Result<Self> {
        let text = fs::read_to_string("log").await.unwrap_or_default();
        let (purged, vote) = (read("purged").await?, read("vote").await?);
        let (mut entries, mut length) = (BTreeMap::new(), 0);
        for line in text.split_inclusive('\n') {
            // Stop at the first line that cannot be parsed. A crash may have truncated the last lines, and it is safe
            // to drop them because they were never acknowledged.
            let Ok(entry) = serde_json::from_str::<Entry<TypeConfig>>(line) else { break };
            entries.insert(entry.log_id.index, (length, entry));
            length += line.len() as u64;
        }
        let first = purged.map_or(0, |purged: LogId<u64>| purged.index + 1);
        entries = entries.split_off(&first);
        let file = OpenOptions::new().create(true).write(true).append(true).open("log").await?;
        file.set_len(length).await?;
        file.sync_all().await?;
        File::open(".").await?.sync_all().await?;
        let lines = LogFile { file, entries, length, purged, vote, flaw };
        Ok(Self(Arc::new(Mutex::new(lines))))
    }
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> Result<Vec<Entry<TypeConfig>>, StoreError> {
        Ok(self.0.lock().await.entries.range(range).map(|(_, (_, entry))| entry.clone()).collect())
    }
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<TypeConfig>, StoreError> {
        let lines = self.0.lock().await;
        let last = lines.entries.last_key_value().map(|(_, (_, entry))| entry.log_id);
        Ok(LogState { last_purged_log_id: lines.purged, last_log_id: last.or(lines.purged) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), StoreError> {
        let mut lines = self.0.lock().await;
        replace("vote", vote).await.map_err(failed)?;
        lines.vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, StoreError> {
        Ok(self.0.lock().await.vote)
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: LogFlushed<TypeConfig>,
    ) -> Result<(), StoreError>
    where
        I: IntoIterator<Item = Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut lines = self.0.lock().await;
        let mut text = String::new();
        for entry in entries {
            let at = lines.length + text.len() as u64;
            text += &serde_json::to_string(&entry).map_err(|error| failed(error.into()))?;
            text.push('\n');
            lines.entries.insert(entry.log_id.index, (at, entry));
        }
        lines.length += text.len() as u64;
        lines.file.write_all(text.as_bytes()).await.map_err(failed)?;
        if lines.flaw == Some(Flaw::AcksEarly) {
            callback.log_io_completed(Ok(()));
            return Ok(());
        }
        callback.log_io_completed(lines.file.sync_data().await);
        Ok(())
    }

    /// Removes the entry `from` and all later entries.
    async fn truncate(&mut self, from: LogId<u64>) -> Result<(), StoreError> {
        let mut lines = self.0.lock().await;
        let removed = lines.entries.split_off(&from.index);
        if let Some((_, (at, _))) = removed.first_key_value() {
            lines.length = *at;
            lines.file.set_len(*at).await.map_err(failed)?;
            lines.file.sync_data().await.map_err(failed)?;
        }
        Ok(())
    }

    /// Discards all entries up to and including `upto`. They are marked as purged, but not removed from the log file.
    async fn purge(&mut self, upto: LogId<u64>) -> Result<(), StoreError> {
        let mut lines = self.0.lock().await;
        replace("purged", &upto).await.map_err(failed)?;
        lines.purged = Some(upto);
        lines.entries = lines.entries.split_off(&(upto.index + 1));
        Ok(())
    }
}

type Membership = StoredMembership<u64, BasicNode>;
type Meta = SnapshotMeta<u64, BasicNode>;

/// The in-memory state machine. Its latest snapshot is stored in the file `snapshot`.
#[derive(Clone, Default)]
pub struct KvStateMachine(Arc<Mutex<AppliedState>>);

/// The state that results from the log entries applied so far.
#[derive(Default)]
struct AppliedState {
    applied: Option<LogId<u64>>,
    membership: Membership,
    values: Kv,
}

#[derive(Serialize, Deserialize)]
struct SavedSnapshot {
    meta: Meta,
    values: Vec<(u32, u64)>,
}

impl AppliedState {
    fn load(&mut self, saved: SavedSnapshot) {
        self.applied = saved.meta.last_log_id;
        self.membership = saved.meta.last_membership;
        self.values = saved.values.into_iter().map(|(key, value)| (Key(key), value)).collect();
    }
}

impl KvStateMachine {
    pub async fn open() -> io::Result<Self> {
        let machine = Self::default();
        if let Some(saved) = read("snapshot").await? {
            machine.0.lock().await.load(saved);
        }
        Ok(machine)
    }

    pub async fn get(&self, command: &Command) -> Output {
        self.0.lock().await.values.read(command).expect("the command is read-only")
    }
}

#[expect(clippy::result_large_err, reason = "openraft wants this error")]
fn snapshot(saved: &SavedSnapshot) -> Result<Snapshot<TypeConfig>, StoreError> {
    let bytes = serde_json::to_vec(saved).map_err(|error| failed(error.into()))?;
    Ok(Snapshot { meta: saved.meta.clone(), snapshot: Box::new(Cursor::new(bytes)) })
}

impl RaftSnapshotBuilder<TypeConfig> for KvStateMachine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StoreError> {
        let state = self.0.lock().await;
        let meta = Meta {
            last_log_id: state.applied,
            last_membership: state.membership.clone(),
            snapshot_id: state.applied.map_or_else(String::new, |applied| applied.to_string()),
        };
        let values = state.values.iter().map(|(Key(key), value)| (key, value)).collect();
        drop(state);
        let saved = SavedSnapshot { meta, values };
        replace("snapshot", &saved).await.map_err(failed)?;
        snapshot(&saved)
    }
}

impl RaftStateMachine<TypeConfig> for KvStateMachine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId<u64>>, Membership), StoreError> {
        let state = self.0.lock().await;
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<String>, StoreError>
    where
        I: IntoIterator<Item = Entry<TypeConfig>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut state = self.0.lock().await;
        let mut outputs = Vec::new();
        for Entry { log_id, payload } in entries {
            state.applied = Some(log_id);
            outputs.push(match payload {
                EntryPayload::Blank => String::new(),
                EntryPayload::Normal(command) => {
                    let command = parse_command(&command).expect("clients send valid commands");
                    format!("{:?}", state.values.apply(&command))
                }
                EntryPayload::Membership(membership) => {
                    state.membership = Membership::new(Some(log_id), membership);
                    String::new()
                }
            });
        }
        Ok(outputs)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, StoreError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &Meta,
        received: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), StoreError> {
        let mut saved: SavedSnapshot =
            serde_json::from_slice(received.get_ref()).map_err(|error| failed(error.into()))?;
        saved.meta = meta.clone();
        replace("snapshot", &saved).await.map_err(failed)?;
        self.0.lock().await.load(saved);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StoreError> {
        read("snapshot").await.map_err(failed)?.as_ref().map(snapshot).transpose()
    }
}
