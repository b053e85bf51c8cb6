//! The rules on which the database rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::places::Places;
use super::{
    Ask, Config, Cx, Epoch, Message, Part, Replica, Rows, Server, Shard, Transaction, Version,
};

/// The regions of the nodes, by which replicas are counted: a write that two nodes of one region have is lost with it.
pub(super) fn places(
    truth: &Places,
    me: NodeId,
    cluster: &Cluster<Config>,
    flaw: Option<Flaw>,
) -> Places {
    if flaw == Some(Flaw::IgnoresRegions) { Places::in_turn(me, cluster) } else { truth.clone() }
}

/// Shards.
impl Server {
    fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }

    /// The shard of a row: of those of its region, the last one that begins before it. The earlier ones were divided, and no
    /// longer have the row.
    pub(super) fn shard(&self, key: Key) -> Shard {
        let first = Shard(self.places.home(Shard(key.0)));
        let shards = self.replicas.range(first..=Shard(key.0)).rev().map(|(shard, _)| *shard);
        let mut shards = shards.filter(|shard| self.places.home(*shard) == first.0);
        if self.has(Flaw::ServesBothHalves)
            && let Some(old) = shards.clone().find(|shard| self.is_home(*shard))
        {
            return old;
        }
        shards.next().unwrap_or(first)
    }

    /// Whether a node has a copy of a shard. A pinned one is replicated among the nodes of its region only.
    pub(super) fn replicates(&self, node: NodeId, shard: Shard) -> bool {
        let is_pinned = self.places.is_pinned(shard) && !self.has(Flaw::CopiesEverywhere);
        !is_pinned || self.places.is_near(node, shard)
    }

    /// The number of replicas, the home among them, that must have a write: any two majorities share a node, and writes
    /// succeed while a region is down.
    pub(super) fn majority(&self, shard: Shard) -> usize {
        let others = self.others(shard).len();
        if self.has(Flaw::NeedsEveryRegion) { others + 1 } else { others.div_ceil(2) + 1 }
    }

    /// Whether a row is about to leave a shard. Then the shard must not change it: the new one begins with the rows as
    /// they are at that entry of the log.
    pub(super) fn leaves(&self, shard: Shard, key: Key) -> bool {
        let home = self.replicas.get(&shard).and_then(|replica| replica.duty.as_ref());
        let leaves = home.and_then(|home| home.leaving).is_some_and(|from| key >= from);
        leaves && !self.has(Flaw::WritesWhatLeaves)
    }
}

/// The rows with which a new shard begins. It takes over all that the old one knows of them: which requests were executed,
/// which rows are locked, and the version that clients have seen.
pub(super) fn taken_over(mut rows: Rows, flaw: Option<Flaw>) -> Rows {
    match flaw {
        Some(Flaw::ForgetsRetries) => rows.sessions.clear(),
        Some(Flaw::ForgetsLocks) => rows.locks.clear(),
        Some(Flaw::RestartsEpochs) => rows.version.epoch = Epoch(1),
        _ => {}
    }
    rows
}

/// Homes.
impl Server {
    /// Whether no other node can be the home: a majority obeys this one.
    pub(super) fn is_obeyed(&self, shard: Shard, by: usize) -> bool {
        by + 1 >= self.majority(shard) || self.has(Flaw::ReadsWithoutLease)
    }

    /// The instant from which the promise of a replica counts: when this home asked for it. The replica may have begun to wait
    /// at that moment, and its answer may be late.
    pub(super) fn promised_since(&self, cx: &Cx, asked: Time) -> Time {
        if self.has(Flaw::LeaseFromAnswer) { cx.now() } else { asked }
    }

    /// Whether a home has taken in an entry of its own epoch, and so all that earlier homes have committed.
    pub(super) fn is_settled(&self, replica: &Replica) -> bool {
        replica.rows.version.epoch == replica.accepted || self.has(Flaw::ReadsAtOnce)
    }

    /// The epoch of a claim: above all that this node has heard of, so that replicas can tell the new home from older ones.
    /// No other node claims the shard in that one.
    pub(super) fn next_epoch(&self, shard: Shard) -> Epoch {
        let replica = &self.replicas[&shard];
        let latest = replica.promised.max(replica.heard);
        if self.has(Flaw::KeepsTheEpoch) { latest } else { Epoch(latest.0 + 1 + self.rank(shard)) }
    }

    /// Whether an epoch is later than all that this node has promised to obey.
    pub(super) fn is_later(&self, shard: Shard, epoch: Epoch) -> bool {
        let promised = self.replicas[&shard].promised;
        epoch > promised || epoch == promised && self.has(Flaw::KeepsTheEpoch)
    }
}

/// Whether a replica obeys the home of an epoch. It has promised to obey no older one than this, since a newer home may have
/// taken over.
pub(super) fn obeys(epoch: Epoch, promised: Epoch, flaw: Option<Flaw>) -> bool {
    epoch >= promised || flaw == Some(Flaw::ObeysOldHomes)
}

/// The log that a new home takes over: the latest one has all that was committed. A longer one may come from an older home,
/// whose last entries never were.
pub(super) fn latest<'a>(
    logs: impl Iterator<Item = &'a Rc<Part>>,
    flaw: Option<Flaw>,
) -> Option<&'a Rc<Part>> {
    let by_length = flaw == Some(Flaw::LongestLogWins);
    logs.max_by_key(|log| {
        let version = log.version();
        if by_length { Version { epoch: Epoch(0), ..version } } else { version }
    })
}

/// Requests.
impl Server {
    /// The clock that tells the age of a copy: always that of its own replica, since no two nodes agree on the time.
    pub(super) fn clock(&self, cx: &Cx) -> Time {
        if self.has(Flaw::TrustsWallClocks) { cx.wall() } else { cx.now() }
    }

    /// The time that the home sends to all replicas. There is none: each gets back the reading of its own clock.
    pub(super) fn common_time(&self, cx: &Cx) -> Option<Time> {
        self.has(Flaw::TrustsWallClocks).then(|| cx.wall())
    }

    /// The version that a copy must have to serve a client: it shows what that has written and read.
    pub(super) fn must_show(&self, seen: Version) -> Version {
        if self.has(Flaw::ForgetsSessions) { Version::default() } else { seen }
    }

    /// The request as the home executes it: a write that waits until it survives the loss of a region, unless its client wants no more
    /// than the home's own copy.
    pub(super) fn executed(&self, ask: Ask) -> Ask {
        match ask {
            Ask::Put(key, value) if self.has(Flaw::AcknowledgesEarly) => Ask::PutAsync(key, value),
            ask => ask,
        }
    }

    /// Whether a request waits for the transaction that has locked its row. Reads do too: the other row may already have its
    /// new value.
    pub(super) fn waits_for_outcome(&self, ask: Ask) -> bool {
        !ask.is_read() || !self.has(Flaw::ReadsLockedRows)
    }
}

/// Transactions.
impl Server {
    /// Whether a transaction is over. A delayed duplicate does not begin it again, and write over later values.
    pub(super) fn is_over(&self, shard: Shard, it: &Transaction) -> bool {
        let is_over = self.replicas[&shard].rows.outcomes.contains_key(it);
        is_over && !self.has(Flaw::RepeatsTransactions)
    }

    /// Asks the coordinator of a transaction for the outcome, however long that takes: it may have decided before its region
    /// was lost, so this home decides nothing on its own.
    #[track_caller]
    pub(super) fn ask_outcome(&mut self, cx: &mut Cx, it: Transaction) {
        let first = self.shard(it.keys.0);
        let is_lost = |it: &Replica| it.duty.is_none() && cx.now() >= it.lease;
        let is_lost = self.replicas.get(&first).is_some_and(is_lost);
        match self.flaw {
            Some(Flaw::CommitsAlone) if is_lost => self.finish(cx, it, true),
            Some(Flaw::AbortsAlone) if is_lost => self.finish(cx, it, false),
            _ => self.tell_home(cx, first, Message::AskOutcome(it)),
        }
    }
}
