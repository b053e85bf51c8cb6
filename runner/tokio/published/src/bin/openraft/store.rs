//! The storage of openraft on files: a log that is appended to, and everything else in files that are replaced.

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
use sim_protocol_parts::machine::Machine as _;
use tokio::fs::{self, File, OpenOptions};
use tokio::io::AsyncWriteExt;
use tokio::sync::Mutex;

use super::Flaw;

openraft::declare_raft_types!(
    /// Commands and results are text, as scripts write them.
    pub Store: D = String, R = String
);

type Failed = StorageError<u64>;

fn failed(error: io::Error) -> Failed {
    StorageIOError::write(&error).into()
}

/// Replaces a file by a new one that is already durable.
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

/// The log, each entry a line of the file `log`.
#[derive(Clone)]
pub struct Log(Arc<Mutex<Lines>>);

struct Lines {
    file: File,
    /// The entries, each with the place of its line.
    entries: BTreeMap<u64, (u64, Entry<Store>)>,
    length: u64,
    purged: Option<LogId<u64>>,
    vote: Option<Vote<u64>>,
    flaw: Option<Flaw>,
}

impl Log {
    pub async fn open(flaw: Option<Flaw>) -> io::Result<Self> {
        let text = fs::read_to_string("log").await.unwrap_or_default();
        let (purged, vote) = (read("purged").await?, read("vote").await?);
        let (mut entries, mut length) = (BTreeMap::new(), 0);
        for line in text.split_inclusive('\n') {
            // A crash may have cut the last lines, which were never confirmed.
            let Ok(entry) = serde_json::from_str::<Entry<Store>>(line) else { break };
            entries.insert(entry.log_id.index, (length, entry));
            length += line.len() as u64;
        }
        let first = purged.map_or(0, |purged: LogId<u64>| purged.index + 1);
        entries = entries.split_off(&first);
        let file = OpenOptions::new().create(true).write(true).append(true).open("log").await?;
        file.set_len(length).await?;
        file.sync_all().await?;
        File::open(".").await?.sync_all().await?;
        let lines = Lines { file, entries, length, purged, vote, flaw };
        Ok(Self(Arc::new(Mutex::new(lines))))
    }
}

impl RaftLogReader<Store> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> Result<Vec<Entry<Store>>, Failed> {
        Ok(self.0.lock().await.entries.range(range).map(|(_, (_, entry))| entry.clone()).collect())
    }
}

impl RaftLogStorage<Store> for Log {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Store>, Failed> {
        let lines = self.0.lock().await;
        let last = lines.entries.last_key_value().map(|(_, (_, entry))| entry.log_id);
        Ok(LogState { last_purged_log_id: lines.purged, last_log_id: last.or(lines.purged) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), Failed> {
        let mut lines = self.0.lock().await;
        replace("vote", vote).await.map_err(failed)?;
        lines.vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, Failed> {
        Ok(self.0.lock().await.vote)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Store>) -> Result<(), Failed>
    where
        I: IntoIterator<Item = Entry<Store>> + OptionalSend,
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

    /// Removes an entry and those after it.
    async fn truncate(&mut self, from: LogId<u64>) -> Result<(), Failed> {
        let mut lines = self.0.lock().await;
        let removed = lines.entries.split_off(&from.index);
        if let Some((_, (at, _))) = removed.first_key_value() {
            lines.length = *at;
            lines.file.set_len(*at).await.map_err(failed)?;
            lines.file.sync_data().await.map_err(failed)?;
        }
        Ok(())
    }

    /// Forgets an entry and those before it. Their lines stay in the file.
    async fn purge(&mut self, upto: LogId<u64>) -> Result<(), Failed> {
        let mut lines = self.0.lock().await;
        replace("purged", &upto).await.map_err(failed)?;
        lines.purged = Some(upto);
        lines.entries = lines.entries.split_off(&(upto.index + 1));
        Ok(())
    }
}

type Membership = StoredMembership<u64, BasicNode>;
type Meta = SnapshotMeta<u64, BasicNode>;

/// The store, in memory, and its last snapshot in the file `snapshot`.
#[derive(Clone, Default)]
pub struct Machine(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    applied: Option<LogId<u64>>,
    membership: Membership,
    values: Kv,
}

#[derive(Serialize, Deserialize)]
struct Saved {
    meta: Meta,
    values: Vec<(u32, u64)>,
}

impl State {
    fn load(&mut self, saved: Saved) {
        self.applied = saved.meta.last_log_id;
        self.membership = saved.meta.last_membership;
        self.values = saved.values.into_iter().map(|(key, value)| (Key(key), value)).collect();
    }
}

impl Machine {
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
fn snapshot(saved: &Saved) -> Result<Snapshot<Store>, Failed> {
    let bytes = serde_json::to_vec(saved).map_err(|error| failed(error.into()))?;
    Ok(Snapshot { meta: saved.meta.clone(), snapshot: Box::new(Cursor::new(bytes)) })
}

impl RaftSnapshotBuilder<Store> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Store>, Failed> {
        let state = self.0.lock().await;
        let meta = Meta {
            last_log_id: state.applied,
            last_membership: state.membership.clone(),
            snapshot_id: state.applied.map_or_else(String::new, |applied| applied.to_string()),
        };
        let values = state.values.iter().map(|(Key(key), value)| (key, value)).collect();
        drop(state);
        let saved = Saved { meta, values };
        replace("snapshot", &saved).await.map_err(failed)?;
        snapshot(&saved)
    }
}

impl RaftStateMachine<Store> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId<u64>>, Membership), Failed> {
        let state = self.0.lock().await;
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<String>, Failed>
    where
        I: IntoIterator<Item = Entry<Store>> + OptionalSend,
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

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, Failed> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &Meta,
        received: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), Failed> {
        let mut saved: Saved =
            serde_json::from_slice(received.get_ref()).map_err(|error| failed(error.into()))?;
        saved.meta = meta.clone();
        replace("snapshot", &saved).await.map_err(failed)?;
        self.0.lock().await.load(saved);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Store>>, Failed> {
        read("snapshot").await.map_err(failed)?.as_ref().map(snapshot).transpose()
    }
}
