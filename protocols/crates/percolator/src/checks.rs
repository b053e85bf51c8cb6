//! Percolator's invariants and liveness property. Client histories are checked by
//! [`ListAppendChecker`](sim_core::internal::check::consistency::ListAppendChecker).

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::PercolatorNode;
use super::wire::{Record, Reply, Timestamp, TransactionOutcome};

/// `monotonic_timestamps`: the oracle hands out increasing timestamps.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicTimestamps {
    latest: Timestamp,
}

impl Invariant<PercolatorNode> for MonotonicTimestamps {
    fn observe(&mut self, step: &Step<'_, PercolatorNode>) -> Result<(), String> {
        for (id, reply) in step.replies() {
            let (&Reply::Start(now) | &Reply::End { end: now, .. }) = reply else { continue };
            if now <= self.latest {
                return Err(format!(
                    "{id} was assigned timestamp {now:?}, although {:?} had already been issued",
                    self.latest
                ));
            }
            self.latest = now;
        }
        Ok(())
    }
}

/// Returns the transaction outcomes that were written to disk in `step`, each with the transaction's start timestamp.
fn settled<'a>(
    step: &Step<'a, PercolatorNode>,
) -> impl Iterator<Item = (Timestamp, TransactionOutcome)> + use<'a> {
    step.records().filter_map(|record| match *record {
        Record::Settled { start, fate } => Some((start, fate)),
        _ => None,
    })
}

/// `atomic_commit`: no node commits a transaction that another node aborts.
///
/// All nodes must record the same outcome for a transaction, including the commit timestamp.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtomicCommit {
    first: SortedMap<Timestamp, (NodeId, TransactionOutcome)>,
}

impl Invariant<PercolatorNode> for AtomicCommit {
    fn observe(&mut self, step: &Step<'_, PercolatorNode>) -> Result<(), String> {
        for (start, fate) in settled(step) {
            let (first, other) = *self.first.entry(start).or_insert((step.node, fate));
            if other != fate {
                let node = step.node;
                return Err(format!(
                    "the outcome of transaction {start:?} was `{other:?}` on {first}, but \
                     `{fate:?}` on {node}"
                ));
            }
        }
        Ok(())
    }
}

/// `locks_are_durable`: a restarted node still holds every lock that it confirmed to a client.
///
/// A node no longer needs the lock once it knows the transaction's outcome.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LockDurability {
    /// For each node, its last observed incarnation and the transactions whose locks it has confirmed.
    held: SortedMap<NodeId, (u32, SortedSet<Timestamp>)>,
}

impl Invariant<PercolatorNode> for LockDurability {
    fn observe(&mut self, step: &Step<'_, PercolatorNode>) -> Result<(), String> {
        let (incarnation, held) = self.held.entry(step.node).or_default();
        if let Some(state) = step.state
            && *incarnation != step.incarnation
        {
            *incarnation = step.incarnation;
            if let Some(start) = held.iter().find(|start| !state.knows(**start)) {
                let node = step.node;
                return Err(format!(
                    "{node} confirmed the locks of transaction {start:?}, but lost them \
                     in a crash"
                ));
            }
        }
        held.extend(step.replies().filter_map(|(_, reply)| match reply {
            Reply::Prewritten { start } => Some(*start),
            _ => None,
        }));
        for (start, _) in settled(step) {
            held.remove(&start);
        }
        Ok(())
    }
}

/// `first_committer_wins`: of two concurrent transactions that write the same key, at most one
/// commits.
///
/// A transaction may commit a write only if it started after the key's previous writer committed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstCommitterWins {
    /// The keys that each transaction has locked on each node.
    locked: SortedMap<(Timestamp, NodeId), Vec<Key>>,
    /// The start and commit timestamps of each key's last writer.
    last: SortedMap<Key, (Timestamp, Timestamp)>,
}

impl Invariant<PercolatorNode> for FirstCommitterWins {
    fn observe(&mut self, step: &Step<'_, PercolatorNode>) -> Result<(), String> {
        for record in step.records() {
            if let Record::Locked { start, lock } = record {
                let keys = lock.values.0.iter().map(|(key, _)| *key).collect();
                self.locked.insert((*start, step.node), keys);
            }
        }
        for (start, fate) in settled(step) {
            let keys = self.locked.remove(&(start, step.node)).unwrap_or_default();
            let TransactionOutcome::Committed(end) = fate else { continue };
            for key in keys {
                if let Some((began, ended)) = self.last.insert(key, (start, end))
                    && ended > start
                {
                    let (one, other) = ((began, ended), (start, end));
                    return Err(format!(
                        "key {key:?} was written by two concurrent transactions, with \
                         start and commit timestamps {one:?} and {other:?}"
                    ));
                }
            }
        }
        Ok(())
    }
}

/// `all_locks_released`: eventually, no key is locked.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualLockRelease {
    waiting: BlockedNodeTracker<Timestamp>,
}

impl LivenessChecker<PercolatorNode> for EventualLockRelease {
    fn observe(&mut self, step: &Step<'_, PercolatorNode>) {
        if let Some(state) = step.state {
            self.waiting.see(step.time, step.node, state.locked().next());
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.waiting.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.waiting.nobody_since()
    }

    fn waiting_for(&self) -> String {
        let locks = self.waiting.nodes();
        locks
            .map(|(node, start)| format!("{node} still holds locks for transaction {start:?}"))
            .join(", ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("lock held")
    }
}
