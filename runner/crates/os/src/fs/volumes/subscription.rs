//! The part of a shared volume that its machines have in common: its changes, and who is using which file.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::log::{Log, Position, START, Subject, VolumeChange};
use crate::InodeId;
use crate::disk::VolumeCache;
use crate::disk::encoding::{Reader, Writer};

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
    log: Log,
    created: u64,
    subscribers: BTreeMap<usize, Subscriber>,
    uses: BTreeMap<InodeId, BTreeSet<(usize, VolumeUse)>>,
    /// The inodes that have no name, and stay in the log until no machine uses them.
    orphans: BTreeSet<InodeId>,
    cache: VolumeCache,
    power_cuts: u64,
}

struct Subscriber {
    machine: String,
    position: Position,
    /// Whether it can write the volume, and its container is running.
    is_writer: bool,
}

/// A way in which a machine uses a file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum VolumeUse {
    /// The file is open. This only conflicts with a `Mapping`.
    Open,
    /// The file is locked.
    Lock,
    /// It is a Unix socket.
    Socket,
    /// It is a named pipe.
    Pipe,
    /// It has a shared mapping that can be written.
    Mapping,
}

impl SharedVolume {
    /// Creates a volume without changes. Those that one machine mounts must have different numbers.
    #[must_use]
    pub fn new(number: u16) -> Self {
        Self { number, state: Arc::default() }
    }

    /// Returns an independent volume with the same files, which no machine has mounted.
    #[must_use]
    pub fn copy(&self) -> Self {
        let state = self.state();
        Self::with_log(self.number, state.log_for_new_readers(), state.created)
    }

    fn with_log(number: u16, log: Log, created: u64) -> Self {
        Self { number, state: Arc::new(Mutex::new(State { log, created, ..State::default() })) }
    }

    pub(super) const fn number(&self) -> u16 {
        self.number
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn subscribe(&self, machine: &str) -> Subscription {
        let subscribers = &mut self.state().subscribers;
        let id = subscribers.last_key_value().map_or(0, |(id, _)| id + 1);
        subscribers
            .insert(id, Subscriber { machine: machine.into(), position: START, is_writer: false });
        Subscription { volume: self.clone(), id, name: None, can_write: false }
    }

    pub(crate) fn with_cache<R>(&self, access: impl FnOnce(&mut VolumeCache) -> R) -> R {
        access(&mut self.state().cache)
    }

    /// Returns a running machine other than this one that can write the volume.
    pub(super) fn other_writer(&self, machine: &str) -> Option<String> {
        let state = self.state();
        let other = state.subscribers.values().find(|it| it.is_writer && it.machine != machine);
        other.map(|it| it.machine.clone())
    }

    /// Returns how often the volume has lost power.
    pub(super) fn power_cuts(&self) -> u64 {
        self.state().power_cuts
    }

    /// Publishes the effect of a power cut, after which the inodes that are `gone` have no name.
    pub(super) fn roll_back(
        &self,
        changes: Vec<(InodeId, VolumeChange)>,
        gone: impl Iterator<Item = InodeId>,
    ) {
        let mut state = self.state();
        state.power_cuts += 1;
        for (ino, change) in changes {
            if let VolumeChange::Created(_) = change {
                state.orphans.remove(&ino);
            }
            let author = state.log.end();
            state.log.append(ino, change, author);
        }
        gone.for_each(|ino| state.note_orphan(ino));
    }

    /// Appends the changes to `bytes`, in a form that only this build may read.
    pub fn encode(&self, bytes: &mut Vec<u8>) {
        let (state, mut out) = (self.state(), Writer(bytes));
        state.log_for_new_readers().encode(out.word(self.number.into()).word(state.created));
    }

    /// Reads what [`encode`](Self::encode) wrote, and advances `bytes` past it. The caller must detect damaged bytes.
    pub fn decode(bytes: &mut &[u8]) -> Option<Self> {
        let mut input = Reader(bytes);
        let (number, created) = (input.word()?.try_into().ok()?, input.word()?);
        let log = Log::decode(&mut input)?;
        *bytes = input.0;
        Some(Self::with_log(number, log, created))
    }

    /// Returns all changes that the volume holds.
    #[cfg(test)]
    pub(super) fn changes(&self) -> Vec<(InodeId, VolumeChange)> {
        self.state().log.since(START)
    }
}

impl State {
    fn log_for_new_readers(&self) -> Log {
        let mut log = self.log.clone();
        self.orphans.iter().for_each(|ino| log.forget(*ino));
        log.compact(&[]);
        log
    }

    /// An initial entry stays, because any machine may have mounted it by itself.
    fn note_orphan(&mut self, ino: InodeId) {
        if !ino.is_initial_entry() {
            self.orphans.insert(ino);
            self.forget_if_unreachable(ino);
        }
    }

    fn forget_if_unreachable(&mut self, ino: InodeId) {
        if !self.uses.contains_key(&ino) && self.orphans.remove(&ino) {
            self.log.forget(ino);
        }
    }
}

/// The connection of one boot of a machine to a volume. Its uses of files end with it.
pub(super) struct Subscription {
    pub(super) volume: SharedVolume,
    id: usize,
    /// What the paths of the volume start with in traces.
    pub(super) name: Option<String>,
    pub(super) can_write: bool,
}

impl Subscription {
    pub(super) fn next_number(&self) -> u64 {
        let mut state = self.volume.state();
        state.created += 1;
        FIRST_NEW_NUMBER + state.created
    }

    pub(super) fn set_running(&self, is_running: bool) {
        let subscribers = &mut self.volume.state().subscribers;
        subscribers.get_mut(&self.id).expect("it is subscribed").is_writer =
            is_running && self.can_write;
    }

    /// Whether other machines can have this inode.
    pub(super) fn is_published(&self, ino: InodeId) -> bool {
        self.volume.state().log.has_inode(ino)
    }

    pub(super) fn publish(&self, ino: InodeId, change: VolumeChange) {
        let State { log, subscribers, .. } = &mut *self.volume.state();
        if !log.has_inode(ino) && !matches!(change, VolumeChange::Created(_)) {
            return;
        }
        let position = &mut subscribers.get_mut(&self.id).expect("it is subscribed").position;
        let is_up_to_date = *position == log.end();
        log.append(ino, change, *position);
        // Otherwise, it will apply its own change again, which does no harm.
        if is_up_to_date {
            *position = log.end();
        }
        if log.needs_compaction() {
            log.compact(&Vec::from_iter(subscribers.values().map(|it| it.position)));
        }
    }

    /// Takes the contents of a file out of the log, so that they can be changed in place. The caller must publish the new ones.
    pub(super) fn withdraw_contents(&self, ino: InodeId) {
        self.volume.state().log.remove(ino, Subject::Contents);
    }

    /// Notes that an inode has lost its last name.
    pub(super) fn note_orphan(&self, ino: InodeId) {
        self.volume.state().note_orphan(ino);
    }

    /// Returns the changes of other subscriptions since the last call.
    pub(super) fn take_changes(&self) -> Vec<(InodeId, VolumeChange)> {
        let State { log, subscribers, .. } = &mut *self.volume.state();
        let position = &mut subscribers.get_mut(&self.id).expect("it is subscribed").position;
        log.since(std::mem::replace(position, log.end()))
    }

    /// Returns what cannot be shared, and the name of the other machine, if one uses the file in a way that conflicts.
    pub(super) fn begin_use(&self, ino: InodeId, kind: VolumeUse) -> Option<(VolumeUse, String)> {
        let State { uses, subscribers, .. } = &mut *self.volume.state();
        let uses = uses.entry(ino).or_default();
        uses.insert((self.id, kind));
        uses.iter().filter(|(user, _)| *user != self.id).find_map(|&(user, other)| {
            let conflict = kind.max(other);
            (conflict == VolumeUse::Mapping || kind == other && kind != VolumeUse::Open)
                .then(|| (conflict, subscribers[&user].machine.clone()))
        })
    }

    /// Ends the uses of a file for which `has_ended` holds.
    pub(super) fn end_uses(&self, ino: InodeId, has_ended: impl Fn(VolumeUse) -> bool) {
        let mut state = self.volume.state();
        let Some(uses) = state.uses.get_mut(&ino) else { return };
        uses.retain(|&(user, kind)| user != self.id || !has_ended(kind));
        if uses.is_empty() {
            state.uses.remove(&ino);
            state.forget_if_unreachable(ino);
        }
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let used = Vec::from_iter(self.volume.state().uses.keys().copied());
        used.into_iter().for_each(|ino| self.end_uses(ino, |_| true));
        self.volume.state().subscribers.remove(&self.id);
    }
}
