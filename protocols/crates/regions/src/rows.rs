//! The rows of a shard: the state after the committed entries of its log.

use sim_protocol_parts::prelude::*;

use super::{Entry, Epoch, Transaction, Version, Write};

/// The rows of a shard.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Rows {
    /// The last entry that is taken in.
    pub(super) version: Version,
    pub(super) values: BTreeMap<Key, u64>,
    /// The rows that wait for the outcome of a transaction.
    pub(super) locks: BTreeMap<Key, Transaction>,
    /// The last write of each client, and its version.
    pub(super) sessions: BTreeMap<ClientId, (u32, Version)>,
    /// The transactions that ended here.
    pub(super) outcomes: BTreeMap<Transaction, bool>,
}

impl Rows {
    /// Takes in the next entry.
    pub(super) fn apply(&mut self, entry: &Entry) {
        self.version = Version { epoch: entry.epoch, length: self.version.length + 1 };
        match entry.write {
            Write::Home(_, None) | Write::Split(..) => {}
            Write::Home(_, Some(id)) => self.execute(id),
            // A client may have sent a write twice.
            Write::Put(id, ..) if self.is_past(id) => {}
            Write::Put(id, key, value) => self.write(id, key, value),
            Write::Prepare(it) => drop(self.locks.insert(it.keys.1, it)),
            Write::Commit(it) => {
                self.write(it.id, it.keys.0, it.value);
                self.outcomes.insert(it, true);
            }
            Write::Finish(it, is_committed) => {
                if self.locks.get(&it.keys.1) == Some(&it) {
                    self.locks.remove(&it.keys.1);
                    self.outcomes.insert(it, is_committed);
                    if is_committed {
                        self.values.insert(it.keys.1, it.value);
                    }
                }
            }
        }
    }

    /// Removes the rows from this one on, and returns them as those of a new shard. Its first epoch is above all that this
    /// shard has had, because the versions of a row only grow, and each coordinator has transactions of its own.
    pub(super) fn split(&mut self, from: Key) -> Self {
        Self {
            version: Version { epoch: Epoch(self.version.epoch.0 + 1), length: 0 },
            values: self.values.split_off(&from),
            locks: self.locks.split_off(&from),
            sessions: self.sessions.clone(),
            outcomes: self.outcomes.clone(),
        }
    }

    fn write(&mut self, id: RequestId, key: Key, value: u64) {
        self.values.insert(key, value);
        self.execute(id);
    }

    fn execute(&mut self, id: RequestId) {
        if !self.is_past(id) {
            self.sessions.insert(id.client, (id.number, self.version));
        }
    }

    /// Whether a write was executed, or its client has sent a later one.
    pub(super) fn is_past(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|(last, _)| *last >= id.number)
    }

    /// The version of a write that was executed.
    pub(super) fn written(&self, id: RequestId) -> Option<Version> {
        let (last, version) = self.sessions.get(&id.client)?;
        (*last == id.number).then_some(*version)
    }
}
