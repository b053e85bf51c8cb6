//! The home of a shard: it appends to the logs of the replicas, and counts what a majority has.

use sim_protocol_parts::prelude::*;

use super::replica::index;
use super::transactions::Open;
use super::{
    Asked, Cx, Entry, Message, Record, Server, Shard, Transaction, Update, Updated, Write,
};

/// The part of the state that only the home of a shard has.
#[derive(Clone, Default, Debug)]
pub struct Home {
    peers: BTreeMap<NodeId, Peer>,
    /// The rows whose latest write is not committed yet, by its place in the log.
    pub(super) busy: BTreeMap<Key, Until>,
    /// The requests that are answered when an entry is committed.
    pub(super) writing: BTreeMap<u64, Vec<Asked>>,
    /// The requests that have to wait: for the lease, or for a transaction.
    pub(super) waiting: BTreeMap<ClientId, Asked>,
    /// The transactions that it coordinates.
    pub(super) open: BTreeMap<Transaction, Open>,
    /// The transactions that wait for the lock of their second row, in the order in which they have asked for it.
    pub(super) locking: Vec<Transaction>,
    /// The rows from this one on are about to leave the shard.
    pub(super) leaving: Option<Key>,
    /// The requests for each row since the last second.
    pub(super) served: BTreeMap<Key, u64>,
}

/// When a row can be read again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Until {
    /// When this entry is committed.
    Committed(u64),
    /// When the outcome of a transaction is known.
    Outcome,
}

/// The state of another replica, as the home knows it.
#[derive(Clone, Copy, Debug)]
struct Peer {
    /// The length of its log, as far as it is equal.
    length: u64,
    /// The number of entries that were sent.
    sent: u64,
    /// The latest update that it has answered was sent then.
    heard: Time,
    /// Its clock at that time.
    clock: Time,
}

impl Home {
    /// A new home. These rows wait for the outcomes of transactions.
    pub(super) fn new<'a>(locked: impl IntoIterator<Item = &'a Key>) -> Self {
        let busy = locked.into_iter().map(|key| (*key, Until::Outcome)).collect();
        Self { busy, ..Self::default() }
    }

    /// Whether a replica has answered within this time.
    pub(super) fn hears(&self, from: NodeId, now: Time, within: Duration) -> bool {
        self.peers.get(&from).is_some_and(|peer| now.since(peer.heard) < within)
    }

    /// A request has to wait. A delayed duplicate does not replace the next one of its client.
    pub(super) fn wait(&mut self, asked: Asked) {
        let waiting = self.waiting.entry(asked.id.client).or_insert(asked);
        if waiting.id.number < asked.id.number {
            *waiting = asked;
        }
    }
}

impl Server {
    /// Appends an entry to the log of a shard, and sends it to the replicas. The request is answered when the entry is
    /// committed.
    pub(super) fn append(&mut self, cx: &mut Cx, shard: Shard, write: Write, asked: Option<Asked>) {
        let replica = self.replica(shard);
        let (from, epoch) = (replica.length(), replica.accepted);
        replica.log.push(Entry { epoch, write });
        let record = Record::Log(shard, replica.part(from));
        let Some(home) = &mut replica.duty else { return };
        home.busy.extend(write.key().map(|key| (key, Until::Committed(from + 1))));
        if let Write::Prepare(it) = write {
            home.busy.insert(it.keys.1, Until::Outcome);
        }
        home.writing.entry(from + 1).or_default().extend(asked);
        cx.persist(record);
        self.update(cx, shard);
        self.count(cx, shard);
    }

    /// Sends to each replica what was not sent yet, and a heartbeat.
    pub(super) fn update(&mut self, cx: &mut Cx, shard: Shard) {
        let (now, has_lease) = (cx.now(), self.has_lease(shard, cx.now()));
        let common = self.common_time(cx);
        let (others, replica) = (self.others(shard), self.replica(shard));
        let (length, committed) = (replica.length(), replica.rows.version.length);
        for to in others {
            let Some(home) = &mut replica.duty else { return };
            let peer = home.peers.entry(to).or_insert(Peer {
                length: committed,
                sent: committed,
                heard: Time::ZERO,
                clock: Time::ZERO,
            });
            let from = std::mem::replace(&mut peer.sent, length);
            let fresh = if has_lease { common.unwrap_or(peer.clock) } else { Time::ZERO };
            let part = replica.part(from);
            cx.send(
                to,
                Message::Update(shard, Rc::new(Update { part, committed, sent: now, fresh })),
            );
        }
    }

    /// Sends heartbeats. Lost writes are sent again to the replicas that answer.
    pub(super) fn heartbeat(&mut self, cx: &mut Cx, shard: Shard) {
        let (now, lease) = (cx.now(), self.config.lease);
        let Some(home) = &mut self.replica(shard).duty else { return };
        for peer in home.peers.values_mut().filter(|peer| now.since(peer.heard) < lease) {
            peer.sent = peer.length;
        }
        self.update(cx, shard);
    }

    /// The replica answers: with a newer epoch if it obeys one.
    pub(super) fn answer_update(&mut self, cx: &mut Cx, to: NodeId, shard: Shard, update: &Update) {
        let (clock, replica) = (cx.now(), self.replica(shard));
        let length = replica.common(update.part.epoch);
        let answer = Updated { epoch: replica.promised, length, sent: update.sent, clock };
        cx.send(to, Message::Updated(shard, answer));
    }

    /// A replica has answered an update.
    pub(super) fn on_updated(&mut self, cx: &mut Cx, from: NodeId, shard: Shard, answer: Updated) {
        let promised = self.promised_since(cx, answer.sent);
        let replica = self.replica(shard);
        replica.heard = replica.heard.max(answer.epoch);
        let (epoch, length) = (replica.accepted, replica.length());
        let Some(home) = &mut replica.duty else { return };
        if answer.epoch > epoch {
            // That replica has promised more to a claimant. It obeys again in a later epoch. Without a lease, this home
            // waits: the claimant may be about to take over.
            if self.has_lease(shard, cx.now()) {
                self.claim(cx, shard, Some(epoch), None);
            }
            return;
        }
        let Some(peer) = home.peers.get_mut(&from).filter(|_| answer.epoch == epoch) else {
            return;
        };
        let (heard, clock) = (peer.heard.max(promised), peer.clock.max(answer.clock));
        *peer = Peer { length: answer.length.min(length), heard, clock, ..*peer };
        self.count(cx, shard);
        self.serve_waiting(cx, shard);
    }

    /// Whether no other node can be the home: a majority has promised to wait for longer than this. Clocks run at rates
    /// that differ by less than a hundredth.
    pub(super) fn has_lease(&self, shard: Shard, now: Time) -> bool {
        let lease = Duration::from_nanos(self.config.lease.as_nanos() / 100 * 99);
        let replica = &self.replicas[&shard];
        let Some(home) = &replica.duty else { return false };
        let obey = home.peers.values().filter(|peer| now.since(peer.heard) < lease).count();
        self.is_obeyed(shard, obey) && self.is_settled(replica)
    }

    /// Commits the entries that a majority has, and two regions: most nodes may be in one.
    pub(super) fn count(&mut self, cx: &mut Cx, shard: Shard) {
        let (me, majority, replica) = (self.me, self.majority(shard), &self.replicas[&shard]);
        let Some(home) = &replica.duty else { return };
        let lengths = home.peers.iter().map(|(node, peer)| (*node, peer.length));
        let lengths: Vec<(NodeId, u64)> = lengths.chain([(me, replica.length())]).collect();
        let mut longest: Vec<u64> = lengths.iter().map(|(_, length)| *length).collect();
        longest.sort_unstable_by(|one, other| other.cmp(one));
        let Some(&length) = longest.get(majority - 1) else { return };
        let stays = self.places.is_pinned(shard);
        let elsewhere = if stays { u64::MAX } else { self.places.in_two(lengths) };
        self.commit(cx, shard, length.min(elsewhere));
    }

    /// Takes in the entries up to this one. The home answers the requests that waited for them.
    pub(super) fn commit(&mut self, cx: &mut Cx, shard: Shard, to: u64) {
        loop {
            let replica = self.replica(shard);
            let version = replica.rows.version;
            if version.length >= to.min(replica.length()) {
                return;
            }
            let entry = replica.log[index(version.length)];
            replica.rows.apply(&entry);
            let version = replica.rows.version;
            if let Write::Split(from, home) = entry.write {
                self.divide(cx, shard, from, home);
                continue;
            }
            let Some(home) = &mut replica.duty else { continue };
            if let Some(key) = entry.write.key()
                && home.busy.get(&key) == Some(&Until::Committed(version.length))
            {
                home.busy.remove(&key);
            }
            let answered = home.writing.remove(&version.length).unwrap_or_default();
            self.follow_up(cx, shard, entry.write);
            for asked in answered {
                self.conclude(cx, asked);
            }
        }
    }
}
