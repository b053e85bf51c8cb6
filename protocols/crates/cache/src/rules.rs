//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use std::sync::Arc;

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use super::coordinator::LookupResult;
use super::flaw::Flaw;
use super::{CacheConsistency, CacheNode, Cx, DATABASE, Entry, Lease, Message, Record, Row};

/// Returns the salt for hashing positions on the ring. All nodes must use the same salt, or they will disagree about
/// which nodes replicate a key. The flaw imitates using Python's `hash`, which has a different salt in each process.
pub(super) fn salt(me: NodeId, flaw: Option<Flaw>) -> NodeId {
    if flaw != Some(Flaw::PerProcessHashSeed) { DATABASE } else { me }
}

/// Returns the ring position of `key`. Hashing spreads the keys over all nodes.
pub(super) fn position_of(key: Key, flaw: Option<Flaw>) -> u64 {
    if flaw != Some(Flaw::ConstantHash) { place(&key) } else { 0 }
}

/// Returns the initial value of the lease counter. It must be higher than any lease issued before a crash, because
/// messages that fill the cache using those old leases may still be in flight.
pub(super) fn first_lease(now: Time, flaw: Option<Flaw>) -> Lease {
    Lease(if flaw != Some(Flaw::ReusesLeaseIds) { now.as_nanos() } else { 0 })
}

/// Rules for coordinators.
impl CacheNode {
    /// Returns how many replicas a request waits for. Strong consistency uses a majority: any two majorities overlap,
    /// so the next read sees the latest version, and one failed replica does not make the key unavailable.
    pub(super) fn quorum(&self) -> usize {
        let replicas = self.ring.replica_count;
        let quorum = match self.config.consistency {
            CacheConsistency::Strong => replicas / 2 + 1,
            CacheConsistency::Eventual => 1,
        };
        if self.config.flaw == Some(Flaw::NeedsEveryReplica) { replicas } else { quorum }
    }

    /// Starts a read. Any node can coordinate a read by querying the key's replicas, even if it does not store the key
    /// itself.
    #[track_caller]
    pub(super) fn read(&mut self, cx: &mut Cx, id: RequestId, key: Key) {
        if self.config.flaw != Some(Flaw::NonReplicaServesReads)
            || self.replicas(key).contains(&self.me)
        {
            self.query_replicas(cx, id, key);
        } else {
            self.reply(cx, id, Row::default());
        }
    }

    /// Sends a write to the database. No cached copy is updated yet, because clients must not read a write that may
    /// never reach the database.
    #[track_caller]
    pub(super) fn write(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        cx.send(DATABASE, Message::Write(id, command));
        if let (Some(Flaw::CachesUncommitted), Command::Put { key, value }) =
            (self.config.flaw, command)
            && let Some(row) = self.entries.get_mut(&key).and_then(|entry| entry.row.as_mut())
        {
            *row = Row { version: row.version + 1, value: Some(value) };
        }
    }

    /// Returns whether enough replicas have replied to a read.
    pub(super) fn is_quorum(&self, replies: usize) -> bool {
        replies == self.quorum() || self.config.flaw == Some(Flaw::ReadsOneCopy)
    }

    /// Returns the cached row if all replicas that responded have the same version. A cache miss on any of them counts
    /// as disagreement, because a write may have invalidated that replica's copy.
    pub(super) fn hit(&self, copies: &SortedMap<NodeId, LookupResult>) -> Option<Row> {
        let newest = copies.values().flatten().max_by_key(|row| row.version).copied()?;
        let ignores_invalidated = self.config.flaw == Some(Flaw::ReadIgnoresInvalidatedReplica);
        let agrees = |copy: &LookupResult| copy.map_or(ignores_invalidated, |row| row == newest);
        copies.values().all(agrees).then_some(newest)
    }

    /// Returns `row` with the version that the database assigned. The coordinator cannot assign versions, because it
    /// does not see every write.
    pub(super) fn with_version(&self, row: Row, key: Key, is_read: bool) -> Row {
        if is_read || self.config.flaw != Some(Flaw::VersionFromCachedCopy) {
            return row;
        }
        let known = self.entries.get(&key).and_then(|entry| entry.row);
        Row { version: known.map_or(1, |known| known.version + 1), ..row }
    }

    /// Returns the replicas whose cached copies must be updated or invalidated once the database has responded. This
    /// includes every replica of `key`, because any of them may hold an older version.
    pub(super) fn replicas_to_update(&mut self, key: Key, is_read: bool) -> Arc<[NodeId]> {
        let replicas = self.replicas(key);
        if self.config.flaw == Some(Flaw::ForgetsToInvalidate) && !is_read {
            Arc::default()
        } else {
            replicas
        }
    }

    /// Returns whether the reply must wait until a majority of the replicas has dropped older versions. Strong
    /// consistency requires this, because the next read could otherwise return a stale copy.
    pub(super) fn waits_for_invalidation(&self, is_read: bool) -> bool {
        let waits = self.config.consistency == CacheConsistency::Strong;
        match self.config.flaw {
            Some(Flaw::ForgetsToInvalidate | Flaw::AcksBeforeInvalidating) if !is_read => false,
            Some(Flaw::RepliesBeforeFilling) if is_read => false,
            _ => waits,
        }
    }
}

/// Rules for cache entries.
impl CacheNode {
    /// Marks an entry as used without extending its TTL. Otherwise a popular entry would be served forever.
    #[track_caller]
    pub(super) fn touch(&mut self, cx: &mut Cx, key: Key) {
        self.use_entry(cx, key);
        let expires = self.expiry(cx);
        if self.config.flaw == Some(Flaw::ReadRenewsTtl)
            && let Some(entry) = self.entries.get_mut(&key)
        {
            entry.expires = expires;
        }
    }

    /// Returns the cache entry that the holder of `lease` may fill, or `None` if the lease is no longer valid. This
    /// prevents stale fills: if the key is overwritten after the holder has read the database, the resulting
    /// invalidation revokes the lease (Nishtala et al. 2013, §3.2.1).
    pub(super) fn leased_entry(&mut self, cx: &Cx, key: Key, lease: Lease) -> Option<Entry> {
        let entry = self.entries.get(&key).filter(|entry| entry.lease == lease).copied();
        if self.config.flaw == Some(Flaw::FillsWithoutLease) && !self.entries.contains_key(&key) {
            let entry = Entry { lease, expires: self.expiry(cx), row: None };
            self.entries.insert(key, entry);
            return Some(entry);
        }
        entry
    }

    /// Returns `entry` filled with `row`. The TTL is still measured from when the lease was issued, which was before
    /// the database was read.
    ///
    /// The entry is not written to disk. A node misses invalidations while it is down, so an entry recovered after a
    /// restart could be stale.
    #[track_caller]
    pub(super) fn filled(&self, cx: &mut Cx, key: Key, entry: Entry, row: Row) -> Entry {
        let filled = Entry { row: Some(row), ..entry };
        match self.config.flaw {
            Some(Flaw::TtlStartsOnArrival) => Entry { expires: self.expiry(cx), ..filled },
            Some(Flaw::StaleEntriesSurviveRestart) => {
                cx.persist(Record::Entry(key, filled));
                filled
            }
            _ => filled,
        }
    }
}
