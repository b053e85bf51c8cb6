//! Checks the committed log against the lock specification: the result of each request, and the order in which locks
//! are granted.

use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::queues::ArrivalOrderTracker;
use sim_protocol_parts::replies::ReplyValidator;
use sim_raft::{EntryPayload, Index};

use super::table::{Command, LockTable, LockTableChange};
use super::wire::{FencingToken, Reply, Request};
use super::{LockServiceNode, Operation};

/// Replays committed log entries on a separate lock table. A node may commit several entries in one step, so they are
/// replayed one at a time in order to check each of them.
#[derive(Clone, Default, Hash, Debug)]
struct LockTableReplayer {
    table: LockTable,
    applied: u64,
}

impl LockTableReplayer {
    /// Calls `apply` for each newly committed command. The callback must apply the command to the table.
    fn replay_new_entries(
        &mut self,
        step: &Step<'_, LockServiceNode>,
        mut apply: impl FnMut(&mut LockTable, &Command) -> Result<(), String>,
    ) -> Result<(), String> {
        let Some(LockServiceNode::Manager(manager)) = step.state else { return Ok(()) };
        let (raft, applied) = (manager.raft(), self.applied);
        let committed = raft.commit().0;
        if committed <= applied {
            return Ok(());
        }
        self.applied = committed;
        for entry in raft.log().entries_after(Index(applied)).take((committed - applied) as usize) {
            if let EntryPayload::Command { command, .. } = &entry.action {
                apply(&mut self.table, command)?;
            }
        }
        Ok(())
    }
}

/// Returns the reply that the specification requires in this state, or `None` if the request must wait.
fn expected(table: &LockTable, id: RequestId, change: LockTableChange) -> Option<Reply> {
    match change {
        LockTableChange::Acquire { key, .. } => match table.holder(key) {
            None => Some(Reply::Held { token: FencingToken(table.token().0 + 1), times: 1 }),
            Some((client, token, times)) if client == id.client => {
                Some(Reply::Held { token, times: times + 1 })
            }
            // The holder is waiting for this client, directly or indirectly, so queueing the request would deadlock.
            Some((client, ..)) if table.waits_for(client).any(|other| other == id.client) => {
                Some(Reply::Deadlock)
            }
            Some(_) => None,
        },
        LockTableChange::Release(key) => match table.holder(key) {
            Some((client, token, times)) if client == id.client && times > 1 => {
                Some(Reply::Held { token, times: times - 1 })
            }
            Some((client, ..)) if client == id.client => Some(Reply::Released),
            _ => Some(Reply::NotHeld),
        },
        LockTableChange::GiveUp | LockTableChange::Expire | LockTableChange::Restart => None,
    }
}

/// `refused_only_on_deadlock`: a client waits for a lock that another client holds, and is refused only if
/// waiting would deadlock.
///
/// Each committed acquisition or release is compared with the reply that the specification requires.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LockSpecConformance(LockTableReplayer);

impl Invariant<LockServiceNode> for LockSpecConformance {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        self.0.replay_new_entries(step, |table, command| {
            let Command { id, change, .. } = *command;
            let is_new = table.latest(id.client).is_none_or(|latest| latest.number < id.number);
            let is_request =
                matches!(change, LockTableChange::Acquire { .. } | LockTableChange::Release(_));
            if !is_new || !is_request {
                table.apply(command);
                return Ok(());
            }
            let expected = expected(table, id, change);
            table.apply(command);
            let actual = table.answer_to(id);
            if actual == expected {
                return Ok(());
            }
            let shown = |reply: Option<Reply>| {
                reply
                    .map_or_else(|| "to wait".to_owned(), |reply| format!("to receive `{reply:?}`"))
            };
            Err(format!(
                "request {id} (`{change:?}`) was expected {}, not {}",
                shown(expected),
                shown(actual)
            ))
        })
    }
}

/// `first_come_first_served`: each lock passes to the client that has waited longest for it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstComeFirstServed {
    committed: LockTableReplayer,
    waiting: ArrivalOrderTracker<Key, RequestId>,
}

impl Invariant<LockServiceNode> for FirstComeFirstServed {
    fn observe(&mut self, step: &Step<'_, LockServiceNode>) -> Result<(), String> {
        let Self { committed, waiting } = self;
        committed.replay_new_entries(step, |table, command| {
            let holder = |table: &LockTable, key| table.holder(key).map(|(client, ..)| client);
            let before: SortedMap<Key, Option<ClientId>> =
                waiting.iter().map(|(key, _)| (key, holder(table, key))).collect();
            table.apply(command);

            for (key, before) in before {
                let Some(client) = holder(table, key).filter(|now| Some(*now) != before) else {
                    continue;
                };
                let served =
                    waiting.iter().find(|(wanted, id)| *wanted == key && id.client == client);
                let served = served.map_or(command.id, |(_, id)| id);
                let still = table.queues().collect();
                if let Some(other) = waiting.passed_over(key, served, &still) {
                    return Err(format!(
                        "{served} was granted lock {key:?} before {other}, which had waited longer"
                    ));
                }
            }
            waiting.update(table.queues());
            Ok(())
        })
    }
}

/// `no_early_timeouts`: no request times out before its time limit has passed.
#[derive(Clone, Copy, Default, Debug)]
pub struct NoEarlyTimeouts;

impl HistoryChecker<Operation, Reply> for NoEarlyTimeouts {
    fn check(&mut self, history: &History<Operation, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        for operation in history.operations() {
            let (Outcome::Ok(Reply::TimedOut), Some(ended)) = (&operation.outcome, operation.ended)
            else {
                continue;
            };
            let limit = match operation.request {
                Operation::Acquire(_, limit) => limit,
                _ => None,
            };
            let waited = ended.time.since(operation.invoked.time);
            // Allow 1% of slack, because the lock manager's clock may run fast.
            let least = limit.map(|limit| Duration::from_nanos(limit.as_nanos() / 100 * 99));
            if least.is_none_or(|least| waited < least) {
                let (id, request) = (operation.id, operation.request);
                return Evidence::wrong_reply(
                    id,
                    format!("request {id} (`{request:?}`) timed out after only {waited}"),
                )
                .into();
            }
        }
        PropertyResult::Held
    }
}

/// A lock manager's replies must be consistent with its lock table. The store's replies must be consistent with the
/// fencing tokens that it has seen.
impl ReplyValidator for LockServiceNode {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        match (self, request) {
            (Self::Manager(manager), _) => {
                let expected = manager.raft().machine().answer_to(id);
                if expected == Some(*reply) {
                    Ok(())
                } else {
                    let expected = expected
                        .map_or_else(|| "no reply".to_owned(), |reply| format!("`{reply:?}`"));
                    Err(format!("according to the lock table, it should have sent {expected}"))
                }
            }
            (Self::Store(store), Request::Write { key, token }) => {
                let (latest, expected) = (store.latest(*key), store.expected_reply(*key, *token));
                if expected == *reply {
                    Ok(())
                } else {
                    Err(format!("the latest token is {latest:?}"))
                }
            }
            (Self::Store(_), _) => Ok(()),
        }
    }
}
