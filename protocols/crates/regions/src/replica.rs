//! A replica of a shard. It stores a log, and the rows produced by applying the committed log entries.

use sim_protocol_parts::prelude::*;

use super::leaseholder::LeaseholderState;
use super::{
    Cx, Entry, Epoch, LeaseClaim, LogSuffix, LogUpdate, Record, Server, ShardId, ShardState,
    Version, rules,
};

/// A replica of a shard.
#[derive(Clone, Debug)]
pub struct Replica {
    /// The highest epoch that this replica has promised to follow. It rejects updates from older epochs.
    pub(super) promised: Epoch,
    /// The highest epoch that this node has seen in any lease claim or reply. Its own next claim must use a higher
    /// epoch.
    pub(super) highest_epoch: Epoch,
    /// The epoch of the leaseholder that last wrote to the log.
    pub(super) accepted: Epoch,
    pub(super) log: Vec<Entry>,
    /// The result of applying the committed entries.
    pub(super) rows: ShardState,
    /// The current leaseholder, if known.
    pub(super) leaseholder: Option<NodeId>,
    /// The time at which the lease granted by this replica expires. Until then, the replica ignores new attempts to
    /// claim the lease.
    pub(super) lease: Time,
    /// The time at which this node will try to become the shard's leaseholder, unless it hears from an existing
    /// leaseholder first.
    pub(super) next_claim_at: Time,
    /// The latest local time at which `rows` was known to include every committed write.
    pub(super) fresh: Time,
    /// If this node is trying to acquire the lease, its claim and the promises that replicas have sent in response.
    pub(super) claim: Option<(LeaseClaim, SortedMap<NodeId, Rc<LogSuffix>>)>,
    /// The current series of updates in which the leaseholder has shown no progress, if any.
    stall: Option<Stall>,
    /// The additional state that only a leaseholder needs, or `None` if this node is not the shard's leaseholder.
    pub(super) leaseholder_state: Option<LeaseholderState>,
}

/// A replica stops renewing a lease after this many lease periods in which the leaseholder has shown no progress.
const STALLED_PERIODS: u64 = 3;

/// An unbroken series of updates from a leaseholder that has no valid lease and commits nothing.
#[derive(Clone, Copy, Debug)]
struct Stall {
    epoch: Epoch,
    committed: u64,
    since: Time,
    latest: Time,
}

impl Replica {
    /// Creates a replica of a new shard whose first epoch is `epoch`.
    pub(super) const fn new(leaseholder: Option<NodeId>, epoch: Epoch, rows: ShardState) -> Self {
        Self {
            promised: epoch,
            highest_epoch: epoch,
            accepted: epoch,
            log: Vec::new(),
            rows,
            leaseholder,
            lease: Time::ZERO,
            next_claim_at: Time::ZERO,
            fresh: Time::ZERO,
            claim: None,
            stall: None,
            leaseholder_state: None,
        }
    }

    pub(super) fn length(&self) -> u64 {
        self.log.len() as u64
    }

    /// Returns the log's version, which consists of its epoch and length. In any majority of replicas, the log with the
    /// highest version contains all committed entries.
    pub(super) fn version(&self) -> Version {
        Version { epoch: self.accepted, length: self.length() }
    }

    /// Returns the suffix of the log that starts at index `from`.
    pub(super) fn part(&self, from: u64) -> LogSuffix {
        let entries = self.log.get(index(from)..).unwrap_or_default().to_vec();
        LogSuffix { epoch: self.accepted, from, entries }
    }

    /// Returns how many entries at the start of this log are known to match the log of the leaseholder for `epoch`.
    /// Committed entries always match. Uncommitted entries are only known to match if they came from that leaseholder.
    pub(super) fn common(&self, epoch: Epoch) -> u64 {
        if self.accepted == epoch { self.length() } else { self.rows.version.length }
    }

    /// Records an update, and returns whether its sender has stalled for too long. A leaseholder that can send but not
    /// receive would otherwise stay in office forever.
    fn has_stalled(&mut self, update: &LogUpdate, now: Time, lease: Duration) -> bool {
        let (epoch, committed) = (update.part.epoch, update.committed);
        let continued = self.stall.filter(|stall| {
            (stall.epoch, stall.committed) == (epoch, committed) && now.since(stall.latest) < lease
        });
        let since = continued.map_or(now, |stall| stall.since);
        // Only a leaseholder with a valid lease echoes the replica's clock.
        let has_lease = update.fresh != Time::ZERO;
        self.stall = (!has_lease).then_some(Stall { epoch, committed, since, latest: now });
        !has_lease && now.since(since).as_nanos() / STALLED_PERIODS >= lease.as_nanos()
    }

    /// Merges `part` into the log, replacing any conflicting entries. A log only grows within an epoch, so a delayed
    /// update from the same epoch never truncates it.
    pub(super) fn merge_log(&mut self, part: &LogSuffix) {
        let known = if self.accepted == part.epoch { self.length() - part.from } else { 0 };
        self.log.truncate(index(part.from + known));
        self.log.extend(part.entries.iter().skip(index(known)));
        self.accepted = part.epoch;
        self.promised = self.promised.max(part.epoch);
    }
}

/// Converts a log position to a `usize`, so that it can be used to index the log.
pub(super) fn index(length: u64) -> usize {
    usize::try_from(length).expect("a log fits into memory")
}

impl Server {
    /// Handles a log update from a leaseholder. If the sender's epoch is out of date, ignores the update and tells the
    /// sender about the newer epoch.
    pub(super) fn on_update(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        shard: ShardId,
        update: &LogUpdate,
    ) {
        let (part, until) = (&update.part, cx.now().saturating_add(self.config.lease));
        let Some(replica) = self.replicas.get_mut(&shard) else { return };
        if matches!(&replica.claim, Some((claim, _)) if claim.given_up == Some(part.epoch)) {
            return; // That leaseholder has since given up the lease.
        }
        let mut renews = true;
        if rules::accepts_epoch(part.epoch, replica.promised, self.config.flaw) {
            if replica.leaseholder != Some(from) {
                (replica.leaseholder, replica.leaseholder_state) = (Some(from), None);
            }
            if part.epoch > replica.promised {
                // Persist the epoch, so that the replica still respects this lease after a restart.
                cx.persist(Record::Promised(shard, part.epoch));
            }
            replica.promised = part.epoch;
            renews = !replica.has_stalled(update, cx.now(), self.config.lease);
            if renews {
                (replica.lease, replica.claim) = (until, None);
            }
            if part.from <= replica.common(part.epoch) {
                if part.epoch > replica.accepted || part.version().length > replica.length() {
                    replica.merge_log(part);
                    cx.persist(Record::Log(shard, part.clone()));
                }
                self.commit(cx, shard, update.committed);
                self.replica(shard).fresh = self.replica(shard).fresh.max(update.fresh);
            }
            if renews {
                self.wait_for_turn(cx, shard);
            }
        }
        self.answer_update(cx, from, shard, update, renews);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{log, node, put, update};
    use super::*;

    fn lengths(node: &Server) -> (u64, u64) {
        let replica = &node.replicas[&ShardId(0)];
        (replica.length(), replica.rows.version.length)
    }

    #[test]
    fn a_replica_keeps_what_is_committed_and_replaces_the_rest() {
        let mut node = node(1, None);
        node.deliver_message(0, update(log(1, &[put(1, 1), put(1, 2), put(1, 3)]), 1));
        assert_eq!(lengths(&node), (3, 1));
        node.deliver_message(0, update(log(1, &[put(1, 1)]), 1));
        assert_eq!(lengths(&node), (3, 1), "a delayed update does not truncate the log");
        node.deliver_message(2, update(log(2, &[put(1, 1), put(2, 4)]), 2));
        assert_eq!(lengths(&node), (2, 2));
    }

    #[test]
    fn a_stale_leaseholder_is_rejected() {
        let refuses = |flaw| {
            let mut node = node(1, flaw);
            node.deliver_message(2, update(log(2, &[put(2, 1)]), 0));
            node.deliver_message(0, update(log(1, &[put(1, 1), put(1, 2)]), 0));
            lengths(&node).0 == 1
        };
        assert!(refuses(None));
        assert!(!refuses(Some(Flaw::AcceptsStaleEpoch)));
    }
}
