//! Safety and liveness checks for the lock service.

use sim_core::check::Subscription;
use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LastObservedValues;

use super::wire::{FencingToken, Record, Reply, Request};
use super::{LockManagerReplica, LockServiceNode, Operation};

/// If this step ran on a manager node, returns that manager and the number of log entries it has applied.
fn manager<'a>(step: &Step<'a, LockServiceNode>) -> Option<(&'a LockManagerReplica, u64)> {
    match step.state {
        Some(LockServiceNode::Manager(manager)) => Some((manager, manager.raft().commit().0)),
        _ => None,
    }
}

/// `lock_tables_agree`: managers that have applied the same number of log entries have the same lock table.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LockTableAgreement {
    /// Maps a log index to the hash of the log up to that index, as first observed on any manager.
    digests: SortedMap<u64, u64>,
    seen: LastObservedValues<(u32, u64)>,
}

impl Invariant<LockServiceNode> for LockTableAgreement {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        let Some((manager, applied)) = manager(step) else { return Ok(()) };
        let now = (step.incarnation, applied);
        if self.seen.is_last(step.machine.index(), now) {
            return Ok(());
        }
        self.seen.note(step.machine.index(), now);
        let Some(digest) = manager.raft().log().digest_at(manager.raft().commit()) else {
            return Ok(());
        };
        match *self.digests.entry(applied).or_insert(digest) == digest {
            true => Ok(()),
            false => {
                Err(format!("{} and another manager applied different log entries", step.node))
            }
        }
    }
}

/// `one_holder_per_token`: no two clients are granted a lock with the same fencing token.
///
/// Each token must go to a single client, so that two clients never hold a lock at once.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneHolderPerToken {
    holders: SortedMap<FencingToken, RequestId>,
}

impl Invariant<LockServiceNode> for OneHolderPerToken {
    fn subscription(&self) -> Subscription {
        Subscription::REPLIES
    }

    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        for (id, reply) in step.replies() {
            let Reply::Held { token, .. } = reply else { continue };
            let first = *self.holders.entry(*token).or_insert(id);
            if first.client != id.client {
                return Err(format!(
                    "{first} and {id} were both granted a lock with fencing token {token:?}"
                ));
            }
        }
        Ok(())
    }
}

/// `monotonic_fencing_tokens`: every lock grant has a higher fencing token than all earlier grants.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicFencingTokens {
    /// The highest log index that any manager has applied, and the value of the fencing token counter at that index.
    latest: (u64, FencingToken),
}

impl Invariant<LockServiceNode> for MonotonicFencingTokens {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        let Some((manager, applied)) = manager(step) else { return Ok(()) };
        let (before, latest) = self.latest;
        let token = manager.raft().machine().token();
        if applied > before {
            if token < latest {
                let node = step.node;
                return Err(format!(
                    "the fencing token counter on {node} went back from {latest:?} to {token:?}"
                ));
            }
            self.latest = (applied, token);
        }
        Ok(())
    }
}

/// `stale_tokens_rejected`: the store accepts no write whose token is older than one it has seen for that
/// key.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoStaleTokenWrites {
    latest: SortedMap<Key, FencingToken>,
    /// The most recently received write request.
    asked: Option<(Key, FencingToken, RequestId)>,
}

impl Invariant<LockServiceNode> for NoStaleTokenWrites {
    fn requested(&mut self, _: Time, _: NodeId, id: RequestId, request: &Request) {
        if let Request::Write { key, token } = *request {
            self.asked = Some((key, token, id));
        }
    }

    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        if let Some(LockServiceNode::Manager(_)) = step.state {
            return Ok(());
        }
        let stored = step.records().filter_map(|record| match record {
            Record::Written { key, token, id } => Some((key, token, id)),
            Record::Raft(_) => None,
        });
        // Treat every acknowledged write as accepted, even if the store has not written it to disk.
        let asked = self.asked.iter().map(|(key, token, id)| (key, token, id));
        let acknowledged =
            asked.filter(|(.., id)| step.replies().any(|reply| reply == (**id, &Reply::Written)));
        for (key, token, id) in stored.chain(acknowledged) {
            let latest = self.latest.entry(*key).or_default();
            if token < latest {
                return Err(format!(
                    "{id} wrote {key:?} with token {token:?}, after another lock \
                     holder had used token {latest:?}"
                ));
            }
            *latest = *token;
        }
        Ok(())
    }
}

/// `grants_only_to_waiters`: a lock is passed only to a client that is still waiting for it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct GrantsOnlyToWaiters;

impl Invariant<LockServiceNode> for GrantsOnlyToWaiters {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        match manager(step).and_then(|(manager, _)| manager.raft().machine().passed()) {
            Some((id, false)) => {
                Err(format!("a lock was granted to {id}, which was no longer waiting for it"))
            }
            _ => Ok(()),
        }
    }
}

/// `hold_count_correct`: a lock's hold count equals its holder's acquisitions minus its releases.
#[derive(Clone, Copy, Default, Debug)]
pub struct HoldCountChecker;

/// A client's hold count for one lock, as inferred from the history.
#[derive(Clone, Copy, Default)]
struct HoldCount {
    token: FencingToken,
    times: u32,
    /// The number of acquire requests since `times` was last updated whose outcome is unknown. Each of these requests
    /// may have increased the hold count.
    unknown: u32,
}

impl HistoryChecker<Operation, Reply> for HoldCountChecker {
    fn check(&mut self, history: &History<Operation, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        let mut counts: SortedMap<(ClientId, Key), HoldCount> = SortedMap::new();
        for operation in history.operations() {
            let (key, acquires) = match operation.request {
                Operation::Acquire(key, _) | Operation::Update(key) => (key, 1),
                Operation::Release(key) => (key, 0),
                Operation::Write(_) => continue,
            };
            let count = counts.entry((operation.id.client, key)).or_default();
            match operation.outcome {
                Outcome::Ok(Reply::Held { token, times }) => {
                    let before = if token == count.token { count.times } else { 0 };
                    let most = (before + count.unknown + acquires).saturating_sub(1 - acquires);
                    if times > most {
                        let (id, request) = (operation.id, operation.request);
                        return Evidence::wrong_reply(
                            id,
                            format!(
                                "after request {id} (`{request:?}`), the lock's hold count was \
                             {times}, but should have been at most {most}"
                            ),
                        )
                        .into();
                    }
                    *count = HoldCount { token, times, unknown: 0 };
                }
                Outcome::Ok(Reply::Released | Reply::NotHeld) => *count = HoldCount::default(),
                Outcome::Unknown => count.unknown += acquires,
                Outcome::Ok(_) | Outcome::Refused => {}
            }
        }
        PropertyResult::Held
    }
}

/// `all_locks_released`: eventually no lock is held, because all leases have expired.
///
/// It is not enough for all locks to be free at one point. They must stay free until the end of the run.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualLockRelease {
    /// The highest applied index seen on any manager.
    applied: u64,
    /// One of the locks that were held at index `applied`, and its holder.
    held: Option<(Key, ClientId)>,
    since: Option<Time>,
}

impl LivenessChecker<LockServiceNode> for EventualLockRelease {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) {
        let Some((manager, applied)) = manager(step) else { return };
        if applied >= self.applied {
            self.applied = applied;
            self.held = manager.raft().machine().held().next();
            self.since = if self.held.is_none() { self.since.or(Some(step.time)) } else { None };
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        match (self.held, self.since) {
            (Some((key, client)), _) => format!("{client} still holds lock {key:?}"),
            (None, Some(since)) => format!("the last lock was not released until {since}"),
            (None, None) => "no manager is up".into(),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.held.is_some() { "lock held" } else { "no node up" })
    }
}
