//! The store's invariants and liveness property, checked against the primary's log.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::MvccNode;
use super::versions::VersionLookup;
use super::wire::{Commit, Reply, Request, Timestamp, Value};

/// Returns the commits that the primary has logged since the previous call. `known` counts the commits seen so far, and
/// is updated.
fn new_commits<'a>(step: &Step<'a, MvccNode>, known: &mut usize) -> &'a [Commit] {
    let Some(MvccNode::Primary(primary)) = step.state else { return &[] };
    let log = primary.log();
    let new = log.get(*known..).unwrap_or_default();
    *known = log.len();
    new
}

/// `snapshot_reads`: every read returns the last value committed at or before its snapshot.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SnapshotReadConsistency {
    known: usize,
    keys: SortedMap<Key, Vec<(Timestamp, Value)>>,
}

impl Invariant<MvccNode> for SnapshotReadConsistency {
    fn observe(&mut self, step: &Step<'_, MvccNode>) -> Result<(), String> {
        for commit in new_commits(step, &mut self.known) {
            for (key, value) in &*commit.writes {
                self.keys.entry(*key).or_default().push((commit.at, *value));
            }
        }
        for (id, reply) in step.replies() {
            let Reply::Found { key, at, value } = reply else { continue };
            let versions = self.keys.get(key).map_or(&[][..], Vec::as_slice);
            let upto = versions.partition_point(|(written, _)| written <= at);
            let expected = upto.checked_sub(1).and_then(|last| versions[last].1);
            if *value != expected {
                let node = step.node;
                let [value, expected] = [*value, expected].map(|read| {
                    read.map_or_else(
                        || "absent".to_owned(),
                        |value| StoredValue::of(value).to_string(),
                    )
                });
                return Err(format!(
                    "{id} read {key:?} = {value} from snapshot {at:?} on {node}, but \
                     the correct result was {expected}"
                ));
            }
        }
        Ok(())
    }
}

/// `first_committer_wins`: no transaction commits a write to a key that another transaction has
/// written since it began.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstCommitterWins {
    known: usize,
    last: SortedMap<Key, Timestamp>,
}

impl Invariant<MvccNode> for FirstCommitterWins {
    fn observe(&mut self, step: &Step<'_, MvccNode>) -> Result<(), String> {
        for commit in new_commits(step, &mut self.known) {
            for (key, _) in &*commit.writes {
                let last = self.last.insert(*key, commit.at).unwrap_or_default();
                if last > commit.start {
                    let Commit { id, start, at, .. } = commit;
                    return Err(format!(
                        "{id} began at {start:?} and wrote {key:?} at {at:?}, although \
                         another transaction wrote it at {last:?}"
                    ));
                }
            }
        }
        Ok(())
    }
}

/// `no_false_conflict`: a commit is refused as a conflict only if another transaction has written
/// one of its keys since it began.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoFalseConflict {
    known: usize,
    /// The last two writes to each key. The latest write may have been made by the rejected transaction itself, in
    /// which case the write before it must be checked.
    last: SortedMap<Key, [Option<(Timestamp, RequestId)>; 2]>,
}

impl Invariant<MvccNode> for NoFalseConflict {
    fn observe(&mut self, step: &Step<'_, MvccNode>) -> Result<(), String> {
        for commit in new_commits(step, &mut self.known) {
            for (key, _) in &*commit.writes {
                let last = self.last.entry(*key).or_default();
                *last = [Some((commit.at, commit.id)), last[0]];
            }
        }
        for (id, reply) in step.replies() {
            let Reply::Conflict { key, start } = reply else { continue };
            let mut last = self.last.get(key).into_iter().flatten().flatten();
            if !last.any(|(at, other)| at > start && *other != id) {
                return Err(format!(
                    "{id} was refused as a conflict, but no other transaction had \
                     written {key:?} since snapshot {start:?}"
                ));
            }
        }
        Ok(())
    }
}

/// `open_snapshots_are_kept`: no version that an open transaction may read is garbage collected.
///
/// A transaction is open from the first reply to its `Begin` until it ends, the primary crashes, or the transaction
/// times out (`Config::snapshot_ttl`).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OpenSnapshotRetention {
    incarnation: u32,
    horizon: Timestamp,
    /// Each client's open transaction, as the request number of its `Begin`, its snapshot timestamp, and the time at
    /// which the primary answered the `Begin`.
    open: SortedMap<ClientId, (u32, Timestamp, Time)>,
}

impl Invariant<MvccNode> for OpenSnapshotRetention {
    fn observe(&mut self, step: &Step<'_, MvccNode>) -> Result<(), String> {
        let Some(MvccNode::Primary(primary)) = step.state else { return Ok(()) };
        if std::mem::replace(&mut self.incarnation, step.incarnation) != step.incarnation {
            self.open.clear();
        }
        for (id, reply) in step.replies() {
            match reply {
                _ if self.open.get(&id.client).is_some_and(|open| open.0 >= id.number) => {}
                Reply::Begun(start) => {
                    self.open.insert(id.client, (id.number, *start, step.time));
                }
                _ if primary.outcomes.output(id).is_some() => drop(self.open.remove(&id.client)),
                _ => {}
            }
        }
        let horizon = primary.versions.horizon();
        if std::mem::replace(&mut self.horizon, horizon) == horizon {
            return Ok(());
        }
        // Shorten the timeout by 1%, because the primary's clock may run up to 1% fast.
        let ttl = Duration::from_nanos(primary.config.snapshot_ttl.as_nanos() / 100 * 99);
        for (client, (_, start, began)) in &self.open {
            if *start < horizon && step.time.since(*began) < ttl {
                return Err(format!(
                    "the versions before {horizon:?} were garbage collected while \
                     {client} was still reading from snapshot {start:?}"
                ));
            }
        }
        Ok(())
    }
}

/// Checks that each reply is consistent with the versions stored on the node, or with the transaction outcome that the
/// primary recorded.
impl ReplyValidator for MvccNode {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        let versions = self.versions();
        let is_right = match (self, request, reply) {
            (_, Request::Read { key, at }, Reply::Found { key: found, at: then, value }) => {
                (key, at) == (found, then)
                    && versions.read(*key, *at) == VersionLookup::Visible(*value)
            }
            (_, Request::Read { at, .. }, Reply::Expired) => *at < versions.horizon(),
            (_, Request::Read { at, .. }, Reply::Early) => *at > versions.latest(),
            (Self::Primary(primary), Request::Begin, Reply::Begun(start)) => {
                primary.open().any(|open| open == (id.client, *start))
            }
            (Self::Primary(primary), Request::Commit { .. } | Request::Abort, reply) => {
                primary.outcomes.output(id) == Some(reply)
            }
            _ => false,
        };
        let (oldest, latest) = (versions.horizon(), versions.latest());
        if is_right {
            Ok(())
        } else {
            Err(format!("the node has all versions from {oldest:?} to {latest:?}"))
        }
    }
}

/// `old_versions_collected`: eventually every version that no transaction needs is garbage collected.
///
/// More precisely, there must be a time after which no node stores unneeded versions or tombstones, and no node delays
/// a read that it could answer.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualGarbageCollection {
    waiting: BlockedNodeTracker<()>,
    /// Each node's incarnation (restart count), last commit and oldest readable snapshot. A node's versions need to be
    /// checked again only when one of these changes.
    seen: SortedMap<NodeId, (u32, Timestamp, Timestamp)>,
    /// The number of past commits that the primary is configured to keep readable.
    retained: u64,
}

impl EventualGarbageCollection {
    pub(super) fn for_cluster(cluster: &Cluster<super::Config>) -> Self {
        Self { retained: cluster.config(NodeId(0)).retain, ..Self::default() }
    }
}

impl LivenessChecker<MvccNode> for EventualGarbageCollection {
    fn observe(&mut self, step: &Step<'_, MvccNode>) {
        let Some(versions) = step.state.map(MvccNode::versions) else { return };
        let now = (step.incarnation, versions.latest(), versions.horizon());
        if self.seen.insert(step.node, now) != Some(now) {
            let has_garbage = versions.has_garbage_beyond(self.retained)
                || matches!(step.state, Some(MvccNode::Replica(replica)) if replica.has_overdue_read());
            self.waiting.see(step.time, step.node, has_garbage.then_some(()));
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.waiting.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.waiting.nobody_since()
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        let nodes = self.waiting.nodes().map(|(node, ())| node).join(", ");
        format!("old versions have not been garbage collected on {nodes}")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("old versions")
    }
}
