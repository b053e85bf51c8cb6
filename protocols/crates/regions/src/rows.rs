//! A shard's state machine, to which committed log entries are applied.

use sim_protocol_parts::prelude::*;

use super::{Entry, Epoch, ShardCommand, Transaction, Version};

/// The rows of a shard.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct ShardState {
    /// The version of the last applied entry.
    pub(super) version: Version,
    pub(super) values: BTreeMap<Key, u64>,
    /// The locked rows, each with the transaction that holds the lock.
    pub(super) locks: SortedMap<Key, Transaction>,
    /// The request number and version of each client's last write.
    pub(super) sessions: SortedMap<ClientId, (u32, Version)>,
    /// For each finished transaction, `true` if it committed and `false` if it aborted.
    pub(super) outcomes: BTreeMap<Transaction, bool>,
}

impl ShardState {
    /// Applies the next committed entry.
    pub(super) fn apply(&mut self, entry: &Entry) {
        self.version = Version { epoch: entry.epoch, length: self.version.length + 1 };
        match entry.write {
            ShardCommand::Home(_, None) | ShardCommand::Split(..) => {}
            ShardCommand::Home(_, Some(id)) => self.execute(id),
            // Ignore a write that has already been applied, because the client may have sent it twice.
            ShardCommand::Put(id, ..) if self.is_past(id) => {}
            ShardCommand::Put(id, key, value) => self.write(id, key, value),
            ShardCommand::Prepare(txn) => drop(self.locks.insert(txn.keys.1, txn)),
            ShardCommand::Commit(txn) => {
                self.write(txn.id, txn.keys.0, txn.value);
                self.outcomes.insert(txn, true);
            }
            ShardCommand::Finish(txn, is_committed) => {
                if self.locks.get(&txn.keys.1) == Some(&txn) {
                    self.locks.remove(&txn.keys.1);
                    self.outcomes.insert(txn, is_committed);
                    if is_committed {
                        self.values.insert(txn.keys.1, txn.value);
                    }
                }
            }
        }
    }

    /// Removes the rows whose keys are greater than or equal to `from`, and returns them as the state of a new shard.
    ///
    /// The new shard starts in the next epoch. This ensures that each row's version keeps increasing. It also keeps the
    /// transactions of different coordinators distinct, since they are told apart by epoch.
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

    /// Returns whether request `id`, or a later one from the same client, has been executed.
    pub(super) fn is_past(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|(last, _)| *last >= id.number)
    }

    /// Returns the version that request `id` wrote, or `None` if `id` is not the most recently executed write from its
    /// client.
    pub(super) fn written(&self, id: RequestId) -> Option<Version> {
        let (last, version) = self.sessions.get(&id.client)?;
        (*last == id.number).then_some(*version)
    }
}
