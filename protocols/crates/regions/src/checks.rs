//! The database's invariants and liveness property.

use sim_core::check::Subscription;
use sim_core::internal::hash::Fingerprint;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::replica::index;
use super::{
    Entry, Epoch, Message, Record, Replica, Server, ShardCommand, ShardId, Transaction, Version,
};

/// `one_leaseholder_per_epoch`: a shard has at most one leaseholder (its home node) in each epoch.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneLeaseholderPerEpoch(SortedMap<(ShardId, Epoch), NodeId>);

impl Invariant<Server> for OneLeaseholderPerEpoch {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for message in step.messages() {
            let Message::Update(shard, update) = message else { continue };
            let (epoch, node) = (update.part.epoch, step.node);
            let leaseholder = *self.0.entry((*shard, epoch)).or_insert(node);
            if leaseholder != node {
                return Err(format!(
                    "{leaseholder} and {node} both held the lease for {shard:?} in epoch {}",
                    epoch.0
                ));
            }
        }
        Ok(())
    }
}

/// `lease_is_exclusive`: while a node serves reads under its lease, no other node holds the shard's
/// lease in a later epoch.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaseExclusivity(SortedMap<ShardId, (Epoch, NodeId)>);

impl Invariant<Server> for LeaseExclusivity {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for message in step.messages() {
            if let Message::Update(shard, update) = message {
                let now = (update.part.epoch, step.node);
                let latest = self.0.entry(*shard).or_insert(now);
                *latest = now.max(*latest);
            }
        }
        let Some((shard, epoch)) = step.state.and_then(|server| server.lease_read) else {
            return Ok(());
        };
        // Skip steps that waited for a disk flush. The read happened before the flush, but the checker only sees the
        // step afterwards, when the lease may legitimately have expired.
        if step.effects.iter().any(|effect| matches!(effect, Effect::Flush)) {
            return Ok(());
        }
        match self
            .0
            .get(&shard)
            .filter(|(latest, leaseholder)| *latest > epoch && *leaseholder != step.node)
        {
            Some((latest, leaseholder)) => Err(format!(
                "node {} was still serving reads of {shard:?} under its lease from \
                 epoch {} after node {leaseholder} had acquired the lease in epoch {}",
                step.node, epoch.0, latest.0
            )),
            None => Ok(()),
        }
    }
}

/// Detects which of a node's replicas have changed since the node's previous step, so that a checker can skip the rest.
/// It stores one value per replica for comparison.
#[derive(Clone, Default, Hash, Debug)]
struct ChangeTracker<T>(Vec<Vec<Option<(ShardId, T)>>>);

impl<T: Copy + PartialEq> ChangeTracker<T> {
    /// Yields the node's replicas for which `value` returns a different result than last time. After a shard split, it
    /// may also yield replicas that have not changed.
    fn changed<'a>(
        &mut self,
        node: NodeId,
        server: &'a Server,
        value: impl Fn(&Replica) -> T,
    ) -> impl Iterator<Item = (ShardId, &'a Replica)> {
        let previous = self.of(node);
        if previous.len() != server.replicas.len() {
            previous.resize(server.replicas.len(), None);
        }
        server.replicas.iter().zip(previous).filter_map(move |((&shard, replica), previous)| {
            let current = Some((shard, value(replica)));
            (*previous != current).then(|| {
                *previous = current;
                (shard, replica)
            })
        })
    }

    fn of(&mut self, node: NodeId) -> &mut Vec<Option<(ShardId, T)>> {
        grow_to(&mut self.0, node.index())
    }
}

const fn applied_length(replica: &Replica) -> u64 {
    replica.rows.version.length
}

/// The name of the aspect that holds the number of entries that each of a server's replicas has applied.
pub(super) const APPLIED: &str = "regions.applied";

pub(super) fn applied_digest(server: &Server) -> u64 {
    let mut digest = Fingerprint::default();
    for (shard, replica) in &server.replicas {
        digest.absorb_both(content(shard), applied_length(replica));
    }
    digest.value()
}

/// Tracks the committed log of each shard, and how much of it each node has applied.
#[derive(Clone, Default, Hash, Debug)]
struct CommittedLogs {
    logs: SortedMap<ShardId, Vec<Entry>>,
    known: SortedMap<(NodeId, ShardId), u64>,
    lengths: ChangeTracker<u64>,
}

impl CommittedLogs {
    /// Calls `visit` for each entry that the node has applied since its previous step.
    ///
    /// `visit` receives the shard, the entry that this node applied, and the first entry that any node applied at the
    /// same log position. Its last argument is `true` if this node is the first to apply that position.
    fn follow(
        &mut self,
        step: &Step<'_, Server>,
        mut visit: impl FnMut(ShardId, Entry, Entry, bool) -> Result<(), String>,
    ) -> Result<(), String> {
        let Some(server) = step.state else { return Ok(()) };
        for (shard, replica) in self.lengths.changed(step.node, server, applied_length) {
            let length = applied_length(replica);
            let known = self.known.entry((step.node, shard)).or_default();
            let from = if *known > length { 0 } else { *known }; // The node has restarted.
            *known = length;
            for at in index(from)..index(length) {
                let (entry, log) = (replica.log[at], self.logs.entry(shard).or_default());
                let is_new = log.len() <= at;
                if is_new {
                    log.push(entry);
                }
                visit(shard, entry, log[at], is_new)?;
            }
        }
        Ok(())
    }
}

/// `committed_is_final`: all replicas apply the same writes in the same order.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CommittedLogAgreement(CommittedLogs);

impl Invariant<Server> for CommittedLogAgreement {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[APPLIED])
    }

    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let node = step.node;
        self.0.follow(step, |shard, entry, first, _| match entry == first {
            true => Ok(()),
            false => Err(format!(
                "node {node} committed `{:?}` in {shard:?}, but another replica committed \
                 `{:?}` at the same log position",
                entry.write, first.write
            )),
        })
    }
}

/// `one_shard_per_row`: a row is written in only one shard at a time.
///
/// After a split, the original shard must not write any row that has moved to the new shard.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneShardPerRow {
    entries: CommittedLogs,
    /// For each shard that has been split, the lowest key that has moved to another shard.
    left: SortedMap<ShardId, Key>,
}

impl Invariant<Server> for OneShardPerRow {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[APPLIED])
    }

    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Self { entries, left } = self;
        entries.follow(step, |shard, entry, _, is_new| {
            if let ShardCommand::Split(from, _) = entry.write {
                let left = left.entry(shard).or_insert(from);
                *left = from.min(*left);
            }
            match (entry.write.row(), left.get(&shard)) {
                (Some(row), Some(left)) if is_new && row >= *left => Err(format!(
                    "{shard:?} applied `{:?}` after row {row:?} had moved to another shard",
                    entry.write
                )),
                _ => Ok(()),
            }
        })
    }
}

/// `atomic_commit`: both rows of a transaction are written, or neither.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Atomicity {
    entries: CommittedLogs,
    /// The epoch of each shard's latest leaseholder. Earlier leaseholders can no longer commit.
    leaseholder_epochs: SortedMap<ShardId, Epoch>,
    committed: BTreeSet<Transaction>,
    aborted: BTreeSet<Transaction>,
    /// The transactions that have written their second row but not yet their first.
    half_committed: SortedSet<Transaction>,
}

impl Invariant<Server> for Atomicity {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[APPLIED])
    }

    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Self { entries, leaseholder_epochs, committed, aborted, half_committed } = self;
        let Some(server) = step.state else { return Ok(()) };
        entries.follow(step, |shard, entry, _, is_new| {
            let half = match entry.write {
                _ if !is_new => None,
                ShardCommand::Commit(txn) => {
                    committed.insert(txn);
                    half_committed.remove(&txn);
                    Some(txn).filter(|txn| aborted.contains(txn))
                }
                ShardCommand::Finish(txn, false) => {
                    aborted.insert(txn);
                    Some(txn).filter(|txn| committed.contains(txn))
                }
                ShardCommand::Finish(txn, true) if !committed.contains(&txn) => {
                    half_committed.insert(txn);
                    let leaseholder = leaseholder_epochs.get(&server.shard(txn.keys.0));
                    Some(txn).filter(|txn| {
                        leaseholder.is_some_and(|leaseholder| *leaseholder > txn.epoch)
                    })
                }
                ShardCommand::Home(..) => {
                    leaseholder_epochs.insert(shard, entry.epoch);
                    let is_over = |txn: &&Transaction| {
                        server.shard(txn.keys.0) == shard && txn.epoch < entry.epoch
                    };
                    half_committed.iter().find(is_over).copied()
                }
                ShardCommand::Finish(..)
                | ShardCommand::Put(..)
                | ShardCommand::Prepare(_)
                | ShardCommand::Split(..) => None,
            };
            match half {
                Some(txn) => Err(format!("transaction `{txn:?}` wrote only one of its two rows")),
                None => Ok(()),
            }
        })
    }
}

/// `writes_survive_region_loss`: an acknowledged write is on disk in two regions, unless its row is pinned to one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MultiRegionDurability(SortedMap<(ShardId, NodeId), Version>, ChangeTracker<Version>);

impl Invariant<Server> for MultiRegionDurability {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for record in step.records() {
            if let Record::Log(shard, part) = record {
                let stored = self.0.entry((*shard, step.node)).or_default();
                *stored = part.version().max(*stored);
            }
        }
        let Some(server) = step.state else { return Ok(()) };
        // Also take the versions from the node's state, because a restarted node may recover entries that this checker
        // never saw being written.
        for (shard, replica) in self.1.changed(step.node, server, Replica::version) {
            let stored = self.0.entry((shard, step.node)).or_default();
            *stored = replica.version().max(*stored);
        }
        let Some((shard, version)) = server.acknowledged else { return Ok(()) };
        if server.true_placement.is_pinned(shard) {
            return Ok(());
        }
        // Skip versions that are not in this shard's log. After a split, the reply to a retry may carry a version from
        // the parent shard.
        let log = &server.replicas[&shard].log;
        let entry = version.length.checked_sub(1).and_then(|last| log.get(index(last)));
        if entry.is_none_or(|entry| entry.epoch != version.epoch) {
            return Ok(());
        }
        let copies = self.0.range((shard, NodeId(0))..=(shard, NodeId(u32::MAX)));
        let with = copies.map(|((_, node), stored)| (*node, u64::from(*stored >= version)));
        if server.true_placement.length_in_two_regions(with) == 0 {
            return Err(format!(
                "node {} acknowledged version {version:?} of {shard:?} when it was stored \
                 in only one region",
                step.node
            ));
        }
        Ok(())
    }
}

/// `promises_are_kept`: a node never accepts an epoch older than the one it promised, and keeps its
/// promises and logs across a crash.
///
/// After a restart, a node must still have the promised epoch and the log of each of its shards.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct EpochPromiseSafety(SortedMap<NodeId, (u32, Vec<DurableState>)>);

/// A replica's promised epoch and log version, which must survive a crash.
type DurableState = (ShardId, Epoch, Version);

impl Invariant<Server> for EpochPromiseSafety {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let (Some(server), node) = (step.state, step.node) else { return Ok(()) };
        for message in step.messages() {
            let (shard, epoch, is_leaseholder) = match message {
                Message::Promise(shard, epoch, _) => (shard, *epoch, false),
                Message::Update(shard, update) => (shard, update.part.epoch, true),
                _ => continue,
            };
            let replica = &server.replicas[shard];
            if replica.promised < epoch || !is_leaseholder && replica.leaseholder_state.is_some() {
                return Err(format!(
                    "{node} promised epoch {} of {shard:?}, but accepted an older epoch",
                    epoch.0
                ));
            }
        }
        let (incarnation, had) = self.0.entry(node).or_default();
        if std::mem::replace(incarnation, step.incarnation) != step.incarnation {
            for (shard, epoch, version) in had.iter() {
                let replica = server.replicas.get(shard);
                if replica.is_none_or(|now| now.promised < *epoch || now.version() < *version) {
                    return Err(format!(
                        "node {node} lost state in a crash: it had promised epoch {} and \
                         stored version {version:?} of {shard:?}",
                        epoch.0
                    ));
                }
            }
        }
        had.clear();
        had.extend(
            server
                .replicas
                .iter()
                .map(|(shard, replica)| (*shard, replica.promised, replica.version())),
        );
        Ok(())
    }
}

/// `data_residency`: a pinned row is never stored outside its region.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct DataResidency;

impl Invariant<Server> for DataResidency {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Some(server) = step.state else { return Ok(()) };
        let is_away = |shard: &ShardId| {
            server.true_placement.is_pinned(*shard)
                && !server.true_placement.is_in_home_region(step.node, *shard)
        };
        for record in step.records() {
            if let Record::Log(shard, _) | Record::Divided(shard, _) = record
                && is_away(shard)
            {
                return Err(format!(
                    "node {} stored {shard:?}, which was pinned to another region",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

/// `fully_replicated`: every running replica has received all committed writes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualReplication {
    shards: SortedMap<ShardId, SortedMap<NodeId, u64>>,
    /// The replicas that have not applied all committed entries.
    behind: SortedSet<(ShardId, NodeId)>,
    lengths: ChangeTracker<u64>,
    since: Option<Time>,
}

impl EventualReplication {
    fn update(&mut self, time: Time, shard: ShardId) {
        let Some(lengths) = self.shards.get(&shard) else { return };
        let most = lengths.values().max().copied().unwrap_or(0);
        for (node, length) in lengths {
            if *length < most {
                self.behind.insert((shard, *node));
            } else {
                self.behind.remove(&(shard, *node));
            }
        }
        self.since = if self.behind.is_empty() { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<Server> for EventualReplication {
    fn subscription(&self) -> Subscription {
        Subscription::to(&[APPLIED])
    }

    fn observe(&mut self, step: &Step<'_, Server>) {
        let Some(server) = step.state else { return };
        let mut lengths = std::mem::take(&mut self.lengths);
        for (shard, replica) in lengths.changed(step.node, server, applied_length) {
            let length = applied_length(replica);
            if self.shards.entry(shard).or_default().insert(step.node, length) != Some(length) {
                self.update(step.time, shard);
            }
        }
        self.lengths = lengths;
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.lengths.of(node).clear();
        self.behind.retain(|(_, other)| *other != node);
        for shard in self.shards.keys().copied().collect::<Vec<_>>() {
            self.shards.entry(shard).or_default().remove(&node);
            self.update(time, shard);
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut lagging = self
            .behind
            .iter()
            .map(|(shard, node)| format!("{node}'s replica of {shard:?} is behind"));
        lagging.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replica behind")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::{Destination, Effect};

    use super::super::testing::{X, ack, ask, leaseholder, log, node, put};
    use super::super::{ClientOperation, ShardCommand};
    use super::*;
    use sim_protocol_parts::testing::step;

    #[test]
    fn a_recovered_entry_counts_as_stored() {
        let mut leaseholder = leaseholder(0, None);
        leaseholder.deliver_request(1, ask(ClientOperation::Put(X, 7)));
        leaseholder.deliver_message(1, ack(ShardId(0), 2));
        let mut check = MultiRegionDurability::default();
        assert!(check.observe(&step(0, &*leaseholder, &[])).is_err());
        let mut replica = node(1, None);
        let first = Entry { epoch: Epoch(1), write: ShardCommand::Home(NodeId(0), None) };
        replica.restart_from([Record::Log(ShardId(0), log(1, &[first, put(1, 1)]))]);
        assert!(check.observe(&step(1, &*replica, &[])).is_ok());
        assert!(check.observe(&step(0, &*leaseholder, &[])).is_ok());
    }

    #[test]
    fn a_promise_binds_a_replica_and_survives_a_crash() {
        let message = Message::Promise(ShardId(0), Epoch(2), log(1, &[]).into());
        let promises = [Effect::Send { to: Destination::One(NodeId(2)), message }];
        let (mut check, unbound, mut bound) =
            (EpochPromiseSafety::default(), node(1, None), node(1, None));
        bound.restart_from([Record::Promised(ShardId(0), Epoch(2))]);
        let error = check.observe(&step(1, &unbound, &promises));
        assert_eq!(
            error,
            Err("n1 promised epoch 2 of shard 1, but accepted an older epoch".into())
        );
        assert_eq!(check.observe(&step(1, &bound, &promises)), Ok(()));
        let restarts =
            |node: &Server| check.clone().observe(&Step { incarnation: 1, ..step(1, node, &[]) });
        assert_eq!(restarts(&bound), Ok(()));
        let error = "node n1 lost state in a crash: it had promised epoch 2 and stored version 1.0 \
             of shard 1";
        assert_eq!(restarts(&unbound), Err(error.into()));
    }
}
