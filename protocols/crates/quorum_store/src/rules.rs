//! The decisions on which the protocol's correctness depends. Each rule gives its rationale and the correct behaviour
//! first, followed by the flaws that break it.

use std::cmp::Ordering;

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::coordinator::{CoordinatedRequest, OperationKind};
use super::flaw::Flaw;
use super::wire::{Message, Record, Version, VersionedValue};
use super::{Config, QuorumSizes, QuorumStore};

/// Returns the quorum sizes. Read and write quorums must overlap, so that a read always finds the latest write.
pub(super) fn quorums(config: &Config, nodes: usize) -> QuorumSizes {
    let quorums = config.quorums(nodes);
    match config.flaw {
        // Bug: with an even number of nodes, two quorums of this size may not overlap.
        Some(Flaw::HalfCountsAsMajority) => {
            QuorumSizes { read: nodes.div_ceil(2), write: nodes.div_ceil(2) }
        }
        // Bug: requiring every node means that a single failure makes the store unavailable.
        Some(Flaw::WaitsForAll) => QuorumSizes { read: nodes, write: nodes },
        _ => quorums,
    }
}

/// Rules for coordinators.
impl QuorumStore {
    /// Returns whether the request `id` is a retry. A retried write must reuse its original version number. With a new
    /// version number, it would overwrite values that other clients have written in the meantime.
    pub(super) fn is_retry(&self, id: RequestId) -> bool {
        let last = self.operations.get(&id.client);
        last.is_some_and(|last| last.id == id) && self.config.flaw != Some(Flaw::RetryWritesAgain)
    }

    /// Keeps trying to complete a request that has not reached a quorum. The request's outcome is still unknown, so the
    /// coordinator cannot report either success or failure.
    #[track_caller]
    pub(super) fn keep_trying(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let gives_up = matches!(
            self.config.flaw,
            Some(Flaw::TimeoutReportedAsFailure | Flaw::RollbackDeletesKey)
        );
        if !gives_up && self.config.flaw != Some(Flaw::SilenceCountsAsAck) {
            self.propagate(cx, id);
        } else if gives_up {
            self.give_up(cx, id);
        } else {
            self.answer(cx, id);
        }
    }

    /// Wrongly tells the client that its request had no effect, although other nodes may have stored the write. Only
    /// called when a bug is enabled.
    #[track_caller]
    fn give_up(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let operation = self.operations.remove(&id.client);
        if let Some(CoordinatedRequest { key, task: OperationKind::Write(_), .. }) = operation
            && self.config.flaw == Some(Flaw::RollbackDeletesKey)
        {
            self.copies.remove(&key);
            cx.persist(Record { key, stored: VersionedValue::NOTHING, chosen_for: None });
        }
        cx.redirect(id, None);
    }

    /// Writes the result of a read back to a write quorum before returning it to the client. Otherwise, the next read
    /// could contact different nodes and return an older value.
    #[track_caller]
    pub(super) fn write_back(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        newest: VersionedValue,
    ) {
        if self.config.flaw != Some(Flaw::NoWriteBack) {
            self.store(cx, key, newest);
            self.propagate(cx, id);
        } else {
            self.answer(cx, id);
        }
    }

    /// Returns the version for a new write to `key`. It is higher than every version of that key that the read quorum
    /// reported, or that this node has already assigned and stored.
    pub(super) fn next_version(&self, cx: &Context<Self>, key: Key, newest: Version) -> Version {
        let mut number = newest.max(self.copy(key).version).number + 1;
        if self.config.flaw == Some(Flaw::VersionByClock) {
            // Bug: the version number comes from the wall clock. If this node's clock is behind an earlier writer's
            // clock, the new write gets an older version and is lost.
            number = cx.wall().as_nanos().max(1);
        }
        Version { number, by: self.me }
    }

    /// Makes a version durable before it is sent, so that this node cannot reuse it for another value after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, id: RequestId, record: Record) {
        if self.config.flaw != Some(Flaw::SendsBeforeSync) {
            return cx.persist(record);
        }
        cx.broadcast(Message::Write { id, key: record.key, stored: record.stored });
        cx.persist(record);
    }
}

impl CoordinatedRequest {
    /// Returns whether a response belongs to this request. Responses to earlier requests must be ignored, because they
    /// may hold an older version than other clients have seen since.
    pub(super) fn is_answered_by(&self, id: RequestId, key: Key, flaw: Option<Flaw>) -> bool {
        id == self.id || key == self.key && flaw == Some(Flaw::LateAnswersCounted)
    }

    /// Records a replica's response, keeping track of the newest version and the nodes that have it.
    pub(super) fn record_response(
        &mut self,
        from: NodeId,
        stored: VersionedValue,
        flaw: Option<Flaw>,
    ) {
        self.replied.insert(from);
        match stored.version.cmp(&self.newest.version) {
            Ordering::Less => return,
            Ordering::Greater if flaw != Some(Flaw::FirstAnswerWins) => {
                self.newest = stored;
                if flaw != Some(Flaw::StaleReplicasCounted) {
                    self.holders = NodeSet::new();
                }
            }
            _ => {}
        }
        self.holders.insert(from);
    }

    /// Counts an acknowledgement from `from`, ignoring duplicates. Returns whether it was the first one from that node.
    pub(super) fn count(
        &mut self,
        cx: &Context<QuorumStore>,
        from: NodeId,
        flaw: Option<Flaw>,
    ) -> bool {
        let is_new = self.holders.insert(from);
        if !is_new && flaw == Some(Flaw::DuplicateAcksCounted) {
            count_silent(&mut self.holders, cx.peers());
        }
        is_new
    }
}

/// Rules for replicas.
impl QuorumStore {
    /// Stores a version only if it is newer than the local one, because writes can arrive out of order.
    #[track_caller]
    pub(super) fn store_newer(&mut self, cx: &mut Context<Self>, key: Key, stored: VersionedValue) {
        if self.config.flaw != Some(Flaw::LateWriteOverwrites) {
            return self.store(cx, key, stored);
        }
        if stored.version < self.copy(key).version {
            self.copies.remove(&key);
        }
        self.store(cx, key, stored);
    }

    /// Flushes a write to disk before it is acknowledged, because the coordinator assumes that an acknowledged write
    /// survives a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Updates the in-memory copy of `key`. A deleted key keeps its version as a tombstone. Otherwise, any delayed
    /// write would appear to be newer than the deletion.
    pub(super) fn insert(&mut self, key: Key, stored: VersionedValue) {
        self.copies.insert(key, stored);
        if stored.value.is_none() && self.config.flaw == Some(Flaw::NoTombstone) {
            self.copies.remove(&key);
        }
    }
}
