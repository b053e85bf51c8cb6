//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::placement::RegionMap;
use super::{
    ClientOperation, Config, Cx, Epoch, LogSuffix, Message, Replica, Server, ShardId, ShardState,
    Transaction, Version,
};

/// Returns the assignment of nodes to regions that is used when counting replicas. It must match the actual assignment,
/// because a write that is stored twice in the same region is still lost if that region fails.
pub(super) fn placement(
    true_placement: &RegionMap,
    me: NodeId,
    cluster: &Cluster<Config>,
) -> RegionMap {
    if cluster.config(me).flaw != Some(Flaw::PlacementIgnoresRegions) {
        true_placement.clone()
    } else {
        RegionMap::round_robin(me, cluster)
    }
}

/// Rules for shards.
impl Server {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns the shard that owns `key`. Among the shards in the key's region, this is the last one that starts at or
    /// before `key`. Earlier shards stopped owning the row when they were split.
    pub(super) fn shard(&self, key: Key) -> ShardId {
        let first = ShardId(self.placement.home_region(ShardId(key.0)));
        let shards = self.replicas.range(first..=ShardId(key.0)).rev().map(|(shard, _)| *shard);
        let mut shards = shards.filter(|shard| self.placement.home_region(*shard) == first.0);
        if !self.has_flaw(Flaw::ServesRowsAfterSplit) {
            return shards.next().unwrap_or(first);
        }
        shards
            .clone()
            .find(|shard| self.is_leaseholder(*shard))
            .or_else(|| shards.next())
            .unwrap_or(first)
    }

    /// Returns whether `node` replicates `shard`. A pinned shard is replicated only within its region.
    pub(super) fn replicates(&self, node: NodeId, shard: ShardId) -> bool {
        let is_pinned =
            self.placement.is_pinned(shard) && !self.has_flaw(Flaw::IgnoresDataResidency);
        !is_pinned || self.placement.is_in_home_region(node, shard)
    }

    /// Returns the quorum size, including the leaseholder. A majority is enough, since any two majorities overlap, and
    /// it lets writes succeed while a region is down.
    pub(super) fn majority(&self, shard: ShardId) -> usize {
        let others = self.others(shard).count();
        if !self.has_flaw(Flaw::NeedsEveryRegion) { others.div_ceil(2) + 1 } else { others + 1 }
    }

    /// Returns whether a pending split will move `key` out of `shard`. Such a row must not be modified, because the new
    /// shard starts from the state at the split's log entry.
    pub(super) fn is_moving_out(&self, shard: ShardId, key: Key) -> bool {
        let leaseholder =
            self.replicas.get(&shard).and_then(|replica| replica.leaseholder_state.as_ref());
        let is_moving_out = leaseholder
            .and_then(|leaseholder| leaseholder.pending_split_key)
            .is_some_and(|from| key >= from);
        is_moving_out && !self.has_flaw(Flaw::WritesDuringSplit)
    }
}

/// Returns the initial state of a shard created by a split. It must inherit everything from its parent: the executed
/// requests, the locks, and the versions that clients have seen.
pub(super) fn inherited_state(mut rows: ShardState, flaw: Option<Flaw>) -> ShardState {
    let Some(flaw) = flaw else { return rows };
    match flaw {
        Flaw::SplitDropsSessions => rows.sessions.clear(),
        Flaw::SplitDropsLocks => rows.locks.clear(),
        Flaw::SplitResetsVersions => rows.version.epoch = Epoch(1),
        _ => {}
    }
    rows
}

/// Rules for leases.
impl Server {
    /// Returns whether the leaseholder, together with the given number of followers, forms a majority. If so, no other
    /// node can hold the lease.
    pub(super) fn has_quorum(&self, shard: ShardId, followers: usize) -> bool {
        followers + 1 >= self.majority(shard) || self.has_flaw(Flaw::ReadsWithoutLease)
    }

    /// Returns the time at which a lease starts, which is when it was requested. The replica that granted the lease may
    /// have started its own timer that early, no matter how late its reply arrives.
    pub(super) fn lease_start(&self, cx: &Cx, asked: Time) -> Time {
        if !self.has_flaw(Flaw::LeaseTimedFromReply) { asked } else { cx.now() }
    }

    /// Returns whether the leaseholder has applied an entry from its own epoch, and therefore everything that its
    /// predecessors committed.
    pub(super) fn has_applied_own_epoch(&self, replica: &Replica) -> bool {
        replica.rows.version.epoch == replica.accepted || self.has_flaw(Flaw::ReadsBeforeCatchUp)
    }

    /// Returns the epoch that this node uses for its next attempt to claim the lease. The epoch is unique to this node
    /// and higher than any it has seen, so replicas can distinguish the new leaseholder from earlier leaseholders.
    pub(super) fn next_epoch(&self, shard: ShardId) -> Epoch {
        let replica = &self.replicas[&shard];
        let latest = replica.promised.max(replica.highest_epoch);
        if !self.has_flaw(Flaw::EpochNotIncremented) {
            Epoch(latest.0 + 1 + self.rank(shard))
        } else {
            latest
        }
    }

    /// Returns whether `epoch` is later than every epoch that this node has promised to follow for `shard`.
    pub(super) fn is_later(&self, shard: ShardId, epoch: Epoch) -> bool {
        let promised = self.replicas[&shard].promised;
        epoch > promised || epoch == promised && self.has_flaw(Flaw::EpochNotIncremented)
    }
}

/// Returns whether a replica accepts updates from `epoch`, given that it has promised to follow the epoch `promised`.
/// It rejects older epochs, because a newer leaseholder may have taken over.
pub(super) fn accepts_epoch(epoch: Epoch, promised: Epoch, flaw: Option<Flaw>) -> bool {
    epoch >= promised || flaw == Some(Flaw::AcceptsStaleEpoch)
}

/// Selects the log that a new leaseholder adopts. The most recent log contains all committed entries, whereas a longer
/// one may end in uncommitted entries from an older epoch.
pub(super) fn latest<'a>(
    logs: impl Iterator<Item = &'a Rc<LogSuffix>>,
    flaw: Option<Flaw>,
) -> Option<&'a Rc<LogSuffix>> {
    if flaw != Some(Flaw::LongestLogWins) {
        return logs.max_by_key(|log| log.version());
    }
    logs.max_by_key(|log| log.version().length)
}

/// Rules for requests.
impl Server {
    /// Returns the current time for the purpose of measuring how stale a replica is. This must use the node's monotonic
    /// clock, because the wall clocks of different nodes may disagree.
    pub(super) fn clock(&self, cx: &Cx) -> Time {
        if !self.has_flaw(Flaw::TrustsWallClocks) { cx.now() } else { cx.wall() }
    }

    /// Returns this node's wall-clock time if the `TrustsWallClocks` bug is enabled. A correct leaseholder returns
    /// `None` and echoes each replica's own clock reading instead, because clocks are not synchronised.
    pub(super) fn shared_timestamp(&self, cx: &Cx) -> Option<Time> {
        self.has_flaw(Flaw::TrustsWallClocks).then(|| cx.wall())
    }

    /// Returns the version that a replica must have reached before it serves a client. That version must include
    /// everything that the client has written or read.
    pub(super) fn required_version(&self, seen: Version) -> Version {
        if !self.has_flaw(Flaw::NoReadYourWrites) { seen } else { Version::default() }
    }

    /// Returns the operation to execute, which must be the one that the client requested. The `AcknowledgesEarly` bug
    /// makes a write asynchronous, so it is acknowledged before it would survive the loss of a region.
    pub(super) fn executed(&self, ask: ClientOperation) -> ClientOperation {
        if !self.has_flaw(Flaw::AcknowledgesEarly) {
            return ask;
        }
        if let ClientOperation::Put(key, value) = ask {
            ClientOperation::PutAsync(key, value)
        } else {
            ask
        }
    }

    /// Returns whether a request must wait for the transaction that has locked its row. Reads must wait too, because
    /// the transaction's other row may already show the new value.
    pub(super) fn waits_for_outcome(&self, ask: ClientOperation) -> bool {
        !ask.is_read() || !self.has_flaw(Flaw::ReadsLockedRows)
    }
}

/// Rules for transactions.
impl Server {
    /// Returns whether a transaction has finished. A delayed duplicate message must not restart a finished transaction,
    /// because that could overwrite newer values.
    pub(super) fn is_over(&self, shard: ShardId, txn: &Transaction) -> bool {
        let is_over = self.replicas[&shard].rows.outcomes.contains_key(txn);
        is_over && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Asks the coordinator for a transaction's outcome. A participant never decides on its own, however long it waits,
    /// because the coordinator may have decided just before its region failed.
    #[track_caller]
    pub(super) fn ask_outcome(&mut self, cx: &mut Cx, txn: Transaction) {
        let first = self.shard(txn.keys.0);
        let is_lost =
            |replica: &Replica| replica.leaseholder_state.is_none() && cx.now() >= replica.lease;
        let decides_alone =
            matches!(self.config.flaw, Some(Flaw::UnilateralCommit | Flaw::UnilateralAbort))
                && self.replicas.get(&first).is_some_and(is_lost);
        if !decides_alone {
            return self.send_to_leaseholder(cx, first, Message::AskOutcome(txn));
        }
        self.finish(cx, txn, self.has_flaw(Flaw::UnilateralCommit));
    }
}
