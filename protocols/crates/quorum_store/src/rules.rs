//! The rules on which the store rests. Each begins with its reason and the correct line; the flaws that break it follow.

use std::cmp::Ordering;

use sim_protocol_parts::flaws::count_silent;
use sim_protocol_parts::prelude::*;

use super::coordinator::{Operation, Task};
use super::flaw::Flaw;
use super::wire::{Message, Record, Stored, Version};
use super::{Config, QuorumStore, Quorums};

/// Each read quorum shares a node with each write quorum, so a read meets the latest write.
pub(super) fn quorums(config: &Config, nodes: usize, flaw: Option<Flaw>) -> Quorums {
    let quorums = config.quorums(nodes);
    match flaw {
        // Two halves have no node in common.
        Some(Flaw::HalfQuorumOfEven) => {
            Quorums { read: nodes.div_ceil(2), write: nodes.div_ceil(2) }
        }
        // One node that is down stops the store.
        Some(Flaw::WaitsForAll) => Quorums { read: nodes, write: nodes },
        _ => quorums,
    }
}

/// The coordinator.
impl QuorumStore {
    /// A retry goes on with the version of the first attempt: a new one would overwrite what others wrote since.
    pub(super) fn is_retry(&self, id: RequestId) -> bool {
        let last = self.operations.get(&id.client);
        last.is_some_and(|last| last.id == id) && self.flaw != Some(Flaw::RetryWritesAgain)
    }

    /// A request that has reached no quorum yet has neither failed nor succeeded, so the coordinator goes on with it.
    #[track_caller]
    pub(super) fn persevere(&mut self, cx: &mut Context<Self>, id: RequestId) {
        match self.flaw {
            Some(Flaw::SilenceCountsAsAck) => self.answer(cx, id),
            Some(Flaw::DoubtIsFailure | Flaw::UndoesByDeleting) => self.give_up(cx, id),
            _ => self.propagate(cx, id),
        }
    }

    /// Tells the client that its request had no effect, though other nodes may have the write.
    #[track_caller]
    fn give_up(&mut self, cx: &mut Context<Self>, id: RequestId) {
        let operation = self.operations.remove(&id.client);
        if let Some(Operation { key, task: Task::Write(_), .. }) = operation
            && self.flaw == Some(Flaw::UndoesByDeleting)
        {
            self.copies.remove(&key);
            cx.persist(Record { key, stored: Stored::NOTHING, chosen_for: None });
        }
        cx.redirect(id, None);
    }

    /// A read returns its version when a write quorum has it: the next read may use other nodes.
    #[track_caller]
    pub(super) fn write_back(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        newest: Stored,
    ) {
        if self.flaw == Some(Flaw::NoWriteBack) {
            return self.answer(cx, id);
        }
        self.store(cx, key, newest);
        self.propagate(cx, id);
    }

    /// A version is above all those of a read quorum, and above all that this node has given, which are on its disk.
    pub(super) fn next_version(&self, cx: &Context<Self>, key: Key, newest: Version) -> Version {
        let highest = newest.max(self.copy(key).version);
        // The clock may be behind that of an earlier writer.
        let by_clock = self.flaw == Some(Flaw::VersionByClock);
        let number = if by_clock { cx.wall().as_nanos().max(1) } else { highest.number + 1 };
        Version { number, by: self.me }
    }

    /// A version is on disk before other nodes hear of it: after a crash, this node must not give it to another value.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, id: RequestId, record: Record) {
        if self.flaw == Some(Flaw::TellsBeforeItStores) {
            cx.broadcast(Message::Write { id, key: record.key, stored: record.stored });
        }
        cx.persist(record);
    }
}

impl Operation {
    /// A reply counts for the request that it answers: since an earlier one, other clients may have got newer versions.
    pub(super) fn is_answered_by(&self, id: RequestId, key: Key, flaw: Option<Flaw>) -> bool {
        id == self.id || key == self.key && flaw == Some(Flaw::LateAnswersCounted)
    }

    /// Takes in the version that a node reports: the newest one counts, with the nodes that have it.
    pub(super) fn learn(&mut self, from: NodeId, stored: Stored, flaw: Option<Flaw>) {
        self.replied.insert(from);
        match stored.version.cmp(&self.newest.version) {
            Ordering::Less => return,
            Ordering::Greater if flaw != Some(Flaw::FirstAnswerWins) => {
                self.newest = stored;
                if flaw != Some(Flaw::OlderHoldersCounted) {
                    self.holders = NodeSet::new();
                }
            }
            _ => {}
        }
        self.holders.insert(from);
    }

    /// Counts a node once, however often its acknowledgement arrives. Returns whether it is new.
    pub(super) fn count(
        &mut self,
        cx: &Context<QuorumStore>,
        from: NodeId,
        flaw: Option<Flaw>,
    ) -> bool {
        let is_new = self.holders.insert(from);
        if !is_new && flaw == Some(Flaw::CopiedAcksCounted) {
            count_silent(&mut self.holders, cx.peers());
        }
        is_new
    }
}

/// The replica.
impl QuorumStore {
    /// A replica replaces its version only by a newer one: an earlier write may arrive later.
    #[track_caller]
    pub(super) fn store_newer(&mut self, cx: &mut Context<Self>, key: Key, stored: Stored) {
        let is_older = stored.version < self.copy(key).version;
        if is_older && self.flaw == Some(Flaw::LateWriteOverwrites) {
            self.copies.remove(&key);
        }
        self.store(cx, key, stored);
    }

    /// The coordinator counts on an acknowledged version even after a crash of this node.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::AckNotDurable) {
            cx.flush();
        }
    }

    /// A deletion has a version like any other write (a tombstone): without it, each delayed write would count as newer.
    pub(super) fn insert(&mut self, key: Key, stored: Stored) {
        self.copies.insert(key, stored);
        if stored.value.is_none() && self.flaw == Some(Flaw::NoTombstone) {
            self.copies.remove(&key);
        }
    }
}
