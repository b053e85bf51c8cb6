//! The rules on which the cache rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use super::coordinator::Copied;
use super::flaw::Flaw;
use super::{CacheNode, Cx, DATABASE, Entry, Lease, Level, Message, Record, Row};

/// All nodes hash alike, and so agree on the replicas of a key. A process of Python has a salt of its own.
pub(super) fn salt(me: NodeId, flaw: Option<Flaw>) -> NodeId {
    if flaw == Some(Flaw::SaltsItsRing) { me } else { DATABASE }
}

/// The place of a key on the ring: its hash, so that the keys spread over all nodes.
pub(super) fn place_of(key: Key, flaw: Option<Flaw>) -> u64 {
    if flaw == Some(Flaw::HashesNoKey) { 0 } else { place(&key) }
}

/// The number from which a node counts its leases: above those that it gave before a crash. A copy for one of these may still
/// be under way.
pub(super) fn first_lease(now: Time, flaw: Option<Flaw>) -> Lease {
    Lease(if flaw == Some(Flaw::RepeatsLeases) { 0 } else { now.as_nanos() })
}

/// The coordinator.
impl CacheNode {
    /// At the strong level a request waits for a majority of the replicas: two majorities share a node, so the next read
    /// meets the latest version, and one dead replica blocks no key.
    pub(super) fn quorum(&self, key: Key) -> usize {
        let replicas = self.replicas(key).len();
        match self.config.level {
            _ if self.flaw == Some(Flaw::NeedsEveryReplica) => replicas,
            Level::Strong => replicas / 2 + 1,
            Level::Eventual => 1,
        }
    }

    /// Any node can coordinate a read: one that is no replica of the key asks those that are.
    #[track_caller]
    pub(super) fn read(&mut self, cx: &mut Cx, id: RequestId, key: Key) {
        let denies = self.flaw == Some(Flaw::DeniesForeignKeys);
        if denies && !self.replicas(key).contains(&self.me) {
            return self.reply(cx, id, Row::default());
        }
        self.ask_replicas(cx, id, key);
    }

    /// A write changes the database first, and no copy before it: a write that is lost must not be read.
    #[track_caller]
    pub(super) fn write(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        cx.send(DATABASE, Message::Write(id, command));
        if let (Some(Flaw::CachesUncommitted), Command::Put { key, value }) = (self.flaw, command)
            && let Some(row) = self.entries.get_mut(&key).and_then(|entry| entry.row.as_mut())
        {
            *row = Row { version: row.version + 1, value: Some(value) };
        }
    }

    /// Whether enough replicas have replied to a read.
    pub(super) fn is_quorum(&self, key: Key, replies: usize) -> bool {
        replies == self.quorum(key) || self.flaw == Some(Flaw::ReadsOneCopy)
    }

    /// A read is a hit if these replicas have the same version. One without a copy may have been told to drop it.
    pub(super) fn hit(&self, copies: &BTreeMap<NodeId, Copied>) -> Option<Row> {
        let newest = copies.values().flatten().max_by_key(|row| row.version).copied()?;
        let ignores_misses = self.flaw == Some(Flaw::IgnoresMisses);
        let agrees = |copy: &Copied| copy.map_or(ignores_misses, |row| row == newest);
        copies.values().all(agrees).then_some(newest)
    }

    /// The database alone numbers the versions: this node does not know all writes.
    pub(super) fn numbered(&self, row: Row, key: Key, is_read: bool) -> Row {
        if is_read || self.flaw != Some(Flaw::CountsVersionsItself) {
            return row;
        }
        let known = self.entries.get(&key).and_then(|entry| entry.row);
        Row { version: known.map_or(1, |known| known.version + 1), ..row }
    }

    /// The replicas that hear of a row of the database: all, and each drops what is older.
    pub(super) fn hear_of(&self, key: Key, is_read: bool) -> Vec<NodeId> {
        let forgets = self.flaw == Some(Flaw::ForgetsToInvalidate) && !is_read;
        if forgets { Vec::new() } else { self.replicas(key) }
    }

    /// At the strong level the client gets its reply when a majority has nothing older: the next read may hit before.
    pub(super) fn waits(&self, is_read: bool) -> bool {
        let waits = self.config.level == Level::Strong;
        match self.flaw {
            Some(Flaw::ForgetsToInvalidate | Flaw::InvalidatesLater) if !is_read => false,
            Some(Flaw::RepliesBeforeFilling) if is_read => false,
            _ => waits,
        }
    }
}

/// The entries.
impl CacheNode {
    /// Notes that an entry was used. That does not prolong its time to live, or a popular one would be served for ever.
    #[track_caller]
    pub(super) fn touch(&mut self, cx: &mut Cx, key: Key) {
        self.use_entry(cx, key);
        let expires = self.expiry(cx);
        if self.flaw == Some(Flaw::RenewsOnRead)
            && let Some(entry) = self.entries.get_mut(&key)
        {
            entry.expires = expires;
        }
    }

    /// The entry that a lease may fill. An invalidation has ended the lease if the value was overwritten since the
    /// database was read (Nishtala et al. 2013, §3.2.1).
    pub(super) fn leased(&mut self, cx: &Cx, key: Key, lease: Lease) -> Option<Entry> {
        if self.flaw == Some(Flaw::FillsWithoutLease) {
            let expires = self.expiry(cx);
            self.entries.entry(key).or_insert(Entry { lease, expires, row: None });
        }
        self.entries.get(&key).filter(|entry| entry.lease == lease).copied()
    }

    /// An entry with its copy. The time to live has begun with the lease, before the database was read. The copy is in
    /// memory alone: a node that restarts has missed invalidations.
    #[track_caller]
    pub(super) fn filled(&self, cx: &mut Cx, key: Key, entry: Entry, row: Row) -> Entry {
        let filled = Entry { row: Some(row), ..entry };
        match self.flaw {
            Some(Flaw::CountsFromCopy) => Entry { expires: self.expiry(cx), ..filled },
            Some(Flaw::KeepsEntriesOnDisk) => {
                cx.persist(Record::Entry(key, filled));
                filled
            }
            _ => filled,
        }
    }
}
