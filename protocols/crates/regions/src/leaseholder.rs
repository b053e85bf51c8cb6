//! The leaseholder role. A shard's leaseholder replicates the shard's log, and commits entries once a majority has
//! stored them.

use sim_protocol_parts::prelude::*;

use super::replica::index;
use super::transactions::OpenTransaction;
use super::{
    Cx, Entry, ForwardedRequest, LogUpdate, Message, Record, Server, ShardCommand, ShardId,
    Transaction, UpdateAck,
};

/// The state that a replica has only while it is the shard's leaseholder.
#[derive(Clone, Default, Debug)]
pub struct LeaseholderState {
    peers: SortedMap<NodeId, PeerProgress>,
    /// The rows that cannot be read yet, because of an uncommitted write or a transaction's lock.
    pub(super) busy: SortedMap<Key, RowUnblockCondition>,
    /// The requests to answer when an entry commits, keyed by the entry's log position.
    pub(super) writing: SortedMap<u64, Vec<ForwardedRequest>>,
    /// The requests that are waiting for the lease to become valid or for a transaction to finish.
    pub(super) waiting: SortedMap<ClientId, ForwardedRequest>,
    /// The transactions that this leaseholder coordinates.
    pub(super) open: SortedMap<Transaction, OpenTransaction>,
    /// The transactions that are waiting to lock their second row, in arrival order.
    pub(super) locking: Vec<Transaction>,
    /// The key at which the shard is about to be split, if any. Rows with this key or a higher key will move to the new
    /// shard.
    pub(super) pending_split_key: Option<Key>,
    /// The number of requests for each row since the last load report.
    pub(super) served: SortedMap<Key, u64>,
}

/// The event after which a blocked row can be read again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum RowUnblockCondition {
    /// The row is unblocked when the entry at this log position commits.
    Committed(u64),
    /// The row is unblocked when the outcome of the transaction that locked it becomes known.
    Outcome,
}

/// The leaseholder's view of another replica.
#[derive(Clone, Copy, Debug)]
struct PeerProgress {
    /// The number of entries at the start of the replica's log that are known to match the leaseholder's log.
    length: u64,
    /// The number of entries sent to the replica.
    sent: u64,
    /// The time at which the leaseholder sent the newest update that this replica has acknowledged.
    last_ack: Time,
    /// The replica's clock reading, as reported in its latest acknowledgement.
    clock: Time,
}

impl LeaseholderState {
    /// Creates the state of a new leaseholder. `locked` lists the rows that transactions have locked, which cannot be
    /// read until those transactions finish.
    pub(super) fn new<'a>(locked: impl IntoIterator<Item = &'a Key>) -> Self {
        let busy = locked.into_iter().map(|key| (*key, RowUnblockCondition::Outcome)).collect();
        Self { busy, ..Self::default() }
    }

    /// Returns whether replica `from` has acknowledged an update that was sent less than `within` ago.
    pub(super) fn is_responsive(&self, from: NodeId, now: Time, within: Duration) -> bool {
        self.peers.get(&from).is_some_and(|peer| now.since(peer.last_ack) < within)
    }

    /// Queues a blocked request. A delayed duplicate never replaces a newer request from the same client.
    pub(super) fn wait(&mut self, asked: ForwardedRequest) {
        let waiting = self.waiting.entry(asked.id.client).or_insert(asked);
        if waiting.id.number < asked.id.number {
            *waiting = asked;
        }
    }
}

impl Server {
    /// Appends `write` to the shard's log and replicates it. The client's request, if any, is answered once the entry
    /// commits.
    pub(super) fn append(
        &mut self,
        cx: &mut Cx,
        shard: ShardId,
        write: ShardCommand,
        asked: Option<ForwardedRequest>,
    ) {
        let replica = self.replica(shard);
        let (from, epoch) = (replica.length(), replica.accepted);
        replica.log.push(Entry { epoch, write });
        let record = Record::Log(shard, replica.part(from));
        let Some(leaseholder) = &mut replica.leaseholder_state else { return };
        leaseholder
            .busy
            .extend(write.key().map(|key| (key, RowUnblockCondition::Committed(from + 1))));
        if let ShardCommand::Prepare(txn) = write {
            leaseholder.busy.insert(txn.keys.1, RowUnblockCondition::Outcome);
        }
        leaseholder.writing.entry(from + 1).or_default().extend(asked);
        cx.persist(record);
        self.update(cx, shard);
        self.advance_commit(cx, shard);
    }

    /// Sends each replica the entries that it has not been sent yet. The message also serves as a heartbeat.
    pub(super) fn update(&mut self, cx: &mut Cx, shard: ShardId) {
        let (now, has_lease) = (cx.now(), self.has_lease(shard, cx.now()));
        let common = self.shared_timestamp(cx);
        let others: NodeSet = self.others(shard).collect();
        let replica = self.replica(shard);
        let (length, committed) = (replica.length(), replica.rows.version.length);
        for to in others.iter() {
            let Some(leaseholder) = &mut replica.leaseholder_state else { return };
            let peer = leaseholder.peers.entry(to).or_insert(PeerProgress {
                length: committed,
                sent: committed,
                last_ack: Time::ZERO,
                clock: Time::ZERO,
            });
            let from = std::mem::replace(&mut peer.sent, length);
            let fresh = if has_lease { common.unwrap_or(peer.clock) } else { Time::ZERO };
            let part = replica.part(from);
            cx.send(
                to,
                Message::Update(shard, Rc::new(LogUpdate { part, committed, sent: now, fresh })),
            );
        }
    }

    /// Sends heartbeats, and retransmits unacknowledged entries to the replicas that are still responsive.
    pub(super) fn heartbeat(&mut self, cx: &mut Cx, shard: ShardId) {
        let (now, lease) = (cx.now(), self.config.lease);
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        for peer in leaseholder.peers.values_mut().filter(|peer| now.since(peer.last_ack) < lease) {
            peer.sent = peer.length;
        }
        self.update(cx, shard);
    }

    /// Acknowledges a log update. The reply includes the highest epoch that this replica has promised, so that a stale
    /// leaseholder finds out about the newer epoch. Unless it `renews` the lease, it does not echo the update's time.
    pub(super) fn answer_update(
        &mut self,
        cx: &mut Cx,
        to: NodeId,
        shard: ShardId,
        update: &LogUpdate,
        renews: bool,
    ) {
        let (clock, replica) = (cx.now(), self.replica(shard));
        let length = replica.common(update.part.epoch);
        let sent = if renews { update.sent } else { Time::ZERO };
        let answer = UpdateAck { epoch: replica.promised, length, sent, clock };
        cx.send(to, Message::Updated(shard, answer));
    }

    /// Handles a replica's acknowledgement of an update.
    pub(super) fn on_updated(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        shard: ShardId,
        answer: UpdateAck,
    ) {
        let promised = self.lease_start(cx, answer.sent);
        let replica = self.replica(shard);
        replica.highest_epoch = replica.highest_epoch.max(answer.epoch);
        let (epoch, length) = (replica.accepted, replica.length());
        let Some(leaseholder) = &mut replica.leaseholder_state else { return };
        if answer.epoch > epoch {
            // The replica has promised a later epoch to a candidate, so it will reject updates until this node claims
            // an even later epoch. Only claim a new epoch if this node's lease is still valid. If the lease has
            // expired, the candidate may be about to take over.
            if self.has_lease(shard, cx.now()) {
                self.claim(cx, shard, Some(epoch), None);
            }
            return;
        }
        let Some(peer) = leaseholder.peers.get_mut(&from).filter(|_| answer.epoch == epoch) else {
            return;
        };
        let (last_ack, clock) = (peer.last_ack.max(promised), peer.clock.max(answer.clock));
        *peer = PeerProgress { length: answer.length.min(length), last_ack, clock, ..*peer };
        let applied = replica.rows.version.length;
        self.advance_commit(cx, shard);
        if self.has_lease(shard, cx.now()) {
            self.serve_waiting(cx, shard);
        } else {
            self.serve_committed(cx, shard, applied);
        }
    }

    /// Returns whether this node holds a valid lease, meaning that a majority is still bound by a promise not to accept
    /// another leaseholder. The lease duration is reduced by 1% to allow for clock drift.
    pub(super) fn has_lease(&self, shard: ShardId, now: Time) -> bool {
        let lease = Duration::from_nanos(self.config.lease.as_nanos() / 100 * 99);
        let replica = &self.replicas[&shard];
        let Some(leaseholder) = &replica.leaseholder_state else { return false };
        let grants =
            leaseholder.peers.values().filter(|peer| now.since(peer.last_ack) < lease).count();
        self.has_quorum(shard, grants) && self.has_applied_own_epoch(replica)
    }

    /// Commits the entries that are stored on a majority of replicas and in at least two regions. A majority alone is
    /// not enough, because all of those replicas could be in the same region.
    pub(super) fn advance_commit(&mut self, cx: &mut Cx, shard: ShardId) {
        let replica = &self.replicas[&shard];
        let Some(leaseholder) = &replica.leaseholder_state else { return };
        if replica.rows.version.length == replica.length() {
            return;
        }
        let lengths = leaseholder.peers.iter().map(|(node, peer)| (*node, peer.length));
        let lengths = lengths.chain([(self.me, replica.length())]);
        let mut longest: Vec<u64> = lengths.clone().map(|(_, length)| length).collect();
        longest.sort_unstable_by(|one, other| other.cmp(one));
        let Some(&length) = longest.get(self.majority(shard) - 1) else { return };
        let stays = self.placement.is_pinned(shard);
        let elsewhere =
            if stays { u64::MAX } else { self.placement.length_in_two_regions(lengths) };
        self.commit(cx, shard, length.min(elsewhere));
    }

    /// Applies the log up to position `to`. A leaseholder also answers the requests that were waiting for those
    /// entries.
    pub(super) fn commit(&mut self, cx: &mut Cx, shard: ShardId, to: u64) {
        loop {
            let replica = self.replica(shard);
            let version = replica.rows.version;
            if version.length >= to.min(replica.length()) {
                return;
            }
            let entry = replica.log[index(version.length)];
            replica.rows.apply(&entry);
            let version = replica.rows.version;
            if let ShardCommand::Split(from, leaseholder) = entry.write {
                self.apply_split(cx, shard, from, leaseholder);
                continue;
            }
            let Some(leaseholder) = &mut replica.leaseholder_state else { continue };
            if let Some(key) = entry.write.key()
                && leaseholder.busy.get(&key)
                    == Some(&RowUnblockCondition::Committed(version.length))
            {
                leaseholder.busy.remove(&key);
            }
            let answered = leaseholder.writing.remove(&version.length).unwrap_or_default();
            self.follow_up(cx, shard, entry.write);
            for asked in answered {
                self.finish_request(cx, asked);
            }
        }
    }
}
