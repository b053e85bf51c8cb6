//! The part of a shared volume that its machines have in common: the changes so far, and who is using which file.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::InodeId;
use crate::disk::encoding::{Reader, Writer};
use crate::disk::{Attributes, StoredInode};

/// New inodes have numbers from this one on, and initial entries lower ones.
pub(super) const FIRST_NEW_NUMBER: u64 = 1 << 32;

/// A tree of files that outlives the machines that [mount](crate::FileSystem::mount_volumes) it. A clone refers to the same
/// volume.
#[derive(Clone)]
pub struct SharedVolume {
    number: u16,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    log: Vec<Arc<LogEntry>>,
    created: u64,
    /// The name of the machine of each subscription so far.
    subscribers: Vec<String>,
    uses: BTreeMap<InodeId, BTreeSet<(usize, VolumeUse)>>,
}

/// A way in which a machine uses a file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum VolumeUse {
    /// The file is open. This only conflicts with a `Mapping`.
    Open,
    /// The file has been locked.
    Lock,
    /// It is a Unix socket.
    Socket,
    /// It is a named pipe.
    Pipe,
    /// It has a shared mapping that can be written.
    Mapping,
}

pub(super) struct LogEntry {
    /// The subscription that made the change, or `None` if that belonged to the volume of which this one is a copy.
    author: Option<usize>,
    pub(super) ino: InodeId,
    pub(super) date: u64,
    pub(super) change: VolumeChange,
}

/// A directory, and the name of one of its entries.
pub(in crate::fs) type VolumeName = (InodeId, String);

#[derive(Clone)]
pub(in crate::fs) enum VolumeChange {
    Write {
        at: usize,
        bytes: Arc<[u8]>,
    },
    Length(usize),
    Attributes(Box<Attributes>),
    /// Gives the inode a name, and creates it for the machines that do not have it.
    Link(VolumeName, Box<StoredInode>),
    /// Removes the first name, and adds the second in place of any entry that has it.
    Unlink(VolumeName, Option<VolumeName>),
}

impl SharedVolume {
    /// Creates a volume without changes. Those that one machine mounts must have different numbers.
    #[must_use]
    pub fn new(number: u16) -> Self {
        Self { number, state: Arc::default() }
    }

    /// Returns an independent volume with the same changes, which no machine has mounted.
    #[must_use]
    pub fn copy(&self) -> Self {
        let state = self.state();
        let copy = |it: &Arc<LogEntry>| match it.author {
            None => it.clone(),
            Some(_) => Arc::new(LogEntry { author: None, change: it.change.clone(), ..**it }),
        };
        Self::with_log(self.number, state.log.iter().map(copy).collect(), state.created)
    }

    fn with_log(number: u16, log: Vec<Arc<LogEntry>>, created: u64) -> Self {
        Self { number, state: Arc::new(Mutex::new(State { log, created, ..State::default() })) }
    }

    pub(super) const fn number(&self) -> u16 {
        self.number
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn subscribe(&self, machine: &str) -> Subscription {
        let mut state = self.state();
        state.subscribers.push(machine.into());
        Subscription { volume: self.clone(), id: state.subscribers.len() - 1, applied: 0 }
    }

    /// Appends the changes to `bytes`, in a form that only this build may read.
    pub fn encode(&self, bytes: &mut Vec<u8>) {
        fn name<'a, 'b>(out: &'a mut Writer<'b>, name: &VolumeName) -> &'a mut Writer<'b> {
            out.word(name.0.0).bytes(&name.1)
        }
        let state = self.state();
        Writer(bytes).word(self.number.into()).word(state.created).list(
            &state.log,
            |out, entry| {
                let out = out.word(entry.ino.0).word(entry.date);
                match &entry.change {
                    VolumeChange::Write { at, bytes } => out.word(0).size(*at).bytes(bytes),
                    VolumeChange::Length(length) => out.word(1).size(*length),
                    VolumeChange::Attributes(attributes) => out.word(2).attributes(attributes),
                    VolumeChange::Link(to, inode) => {
                        name(out.word(3), to).body(&inode.body).attributes(&inode.attributes)
                    }
                    VolumeChange::Unlink(from, to) => name(out.word(4), from).list(to, name),
                }
            },
        );
    }

    /// Reads what [`encode`](Self::encode) wrote, and advances `bytes` past it. The caller must detect damaged bytes.
    pub fn decode(bytes: &mut &[u8]) -> Option<Self> {
        let name = |input: &mut Reader<'_>| Some((InodeId(input.word()?), input.text()?));
        let mut input = Reader(bytes);
        let (number, created) = (input.word()?.try_into().ok()?, input.word()?);
        let log = input.list(|it| {
            let (ino, date) = (InodeId(it.word()?), it.word()?);
            let change = match it.word()? {
                0 => VolumeChange::Write { at: it.size()?, bytes: it.bytes()?.into() },
                1 => VolumeChange::Length(it.size()?),
                2 => VolumeChange::Attributes(it.attributes()?.into()),
                3 => VolumeChange::Link(
                    name(it)?,
                    StoredInode { body: it.body()?, attributes: it.attributes()? }.into(),
                ),
                _ => VolumeChange::Unlink(name(it)?, it.list::<_, Vec<_>>(name)?.pop()),
            };
            Some(Arc::new(LogEntry { author: None, ino, date, change }))
        })?;
        *bytes = input.0;
        Some(Self::with_log(number, log, created))
    }
}

/// The connection of one boot of a machine to a volume. Its uses of files end with it.
pub(super) struct Subscription {
    volume: SharedVolume,
    id: usize,
    /// The number of log entries that the machine has seen.
    applied: usize,
}

impl Subscription {
    pub(super) fn next_number(&self) -> u64 {
        let mut state = self.volume.state();
        state.created += 1;
        FIRST_NEW_NUMBER + state.created
    }

    pub(super) fn publish(&self, ino: InodeId, date: u64, change: VolumeChange) {
        self.volume.state().log.push(LogEntry { author: Some(self.id), ino, date, change }.into());
    }

    /// Returns the changes of other subscriptions since the last call.
    pub(super) fn take_changes(&mut self) -> Vec<Arc<LogEntry>> {
        let state = self.volume.state();
        let new = &state.log[std::mem::replace(&mut self.applied, state.log.len())..];
        new.iter().filter(|it| it.author != Some(self.id)).cloned().collect()
    }

    /// Returns what cannot be shared, and the name of the other machine, if one uses the file in a way that conflicts.
    pub(super) fn begin_use(&self, ino: InodeId, kind: VolumeUse) -> Option<(VolumeUse, String)> {
        let State { uses, subscribers, .. } = &mut *self.volume.state();
        let uses = uses.entry(ino).or_default();
        uses.insert((self.id, kind));
        uses.iter().filter(|(user, _)| *user != self.id).find_map(|&(user, other)| {
            let conflict = kind.max(other);
            (conflict == VolumeUse::Mapping || kind == other && kind != VolumeUse::Open)
                .then(|| (conflict, subscribers[user].clone()))
        })
    }

    pub(super) fn end_use(&self, ino: InodeId) {
        let mut state = self.volume.state();
        let Some(uses) = state.uses.get_mut(&ino) else { return };
        uses.retain(|(user, _)| *user != self.id);
        if uses.is_empty() {
            state.uses.remove(&ino);
        }
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let used = Vec::from_iter(self.volume.state().uses.keys().copied());
        used.into_iter().for_each(|ino| self.end_use(ino));
    }
}
