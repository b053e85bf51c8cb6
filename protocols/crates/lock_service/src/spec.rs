//! The specification of the locks: what each request gets, and in which order, by the committed log.

use sim_core::history::Outcome;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::queues::InOrder;
use sim_protocol_parts::replies::Accountable;
use sim_raft::{Action, Index};

use super::table::{Change, Command, Table};
use super::wire::{Reply, Request, Token};
use super::{LockService, Operation};

/// The table after the committed entries, applied one by one: a step may commit several.
#[derive(Clone, Default, Hash, Debug)]
struct Committed {
    table: Table,
    applied: u64,
}

impl Committed {
    /// Calls a function with each new entry, and with the table, to which it has to apply the entry.
    fn follow(
        &mut self,
        step: &Step<'_, LockService>,
        mut apply: impl FnMut(&mut Table, &Command) -> Result<(), String>,
    ) -> Result<(), String> {
        let Some(LockService::Manager(manager)) = step.state else { return Ok(()) };
        let (raft, applied) = (manager.raft(), self.applied);
        let committed = raft.commit().0;
        if committed <= applied {
            return Ok(());
        }
        self.applied = committed;
        for entry in raft.log().entries_after(Index(applied)).take((committed - applied) as usize) {
            if let Action::Command { command, .. } = &entry.action {
                apply(&mut self.table, command)?;
            }
        }
        Ok(())
    }
}

/// The reply that a request gets in this state, by the rules; `None` if it has to wait.
fn due(table: &Table, id: RequestId, change: Change) -> Option<Reply> {
    match change {
        Change::Acquire { key, .. } => match table.holder(key) {
            None => Some(Reply::Held { token: Token(table.token().0 + 1), times: 1 }),
            Some((client, token, times)) if client == id.client => {
                Some(Reply::Held { token, times: times + 1 })
            }
            // The client would wait for itself.
            Some((client, ..)) if table.waits_for(client).any(|other| other == id.client) => {
                Some(Reply::Deadlock)
            }
            Some(_) => None,
        },
        Change::Release(key) => match table.holder(key) {
            Some((client, token, times)) if client == id.client && times > 1 => {
                Some(Reply::Held { token, times: times - 1 })
            }
            Some((client, ..)) if client == id.client => Some(Reply::Released),
            _ => Some(Reply::NotHeld),
        },
        Change::GiveUp | Change::Expire | Change::Restart => None,
    }
}

/// `by_the_rules`: a client waits for a lock that another client holds, and is refused only if
/// waiting would deadlock.
///
/// A request gets or releases a lock as its state allows, and is refused only if its client would wait for itself.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ByTheRules(Committed);

impl Invariant<LockService> for ByTheRules {
    fn observe(&mut self, step: &Step<'_, LockService>) -> Result<(), String> {
        self.0.follow(step, |table, command| {
            let Command { id, change, .. } = *command;
            let is_new = table.latest(id.client).is_none_or(|latest| latest.number < id.number);
            let is_request = matches!(change, Change::Acquire { .. } | Change::Release(_));
            if !is_new || !is_request {
                table.apply(command);
                return Ok(());
            }
            let due = due(table, id, change);
            table.apply(command);
            let told = table.answer_to(id);
            if told == due {
                return Ok(());
            }
            let shown = |reply: Option<Reply>| {
                reply
                    .map_or_else(|| "to wait".to_owned(), |reply| format!("to receive `{reply:?}`"))
            };
            Err(format!(
                "request {id} (`{change:?}`) was expected {}, not {}",
                shown(due),
                shown(told)
            ))
        })
    }
}

/// `first_come_first_served`: each lock passes to the client that has waited longest for it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct FirstComeFirstServed {
    committed: Committed,
    waiting: InOrder<Key, RequestId>,
}

impl Invariant<LockService> for FirstComeFirstServed {
    fn observe(&mut self, step: &Step<'_, LockService>) -> Result<(), String> {
        let Self { committed, waiting } = self;
        committed.follow(step, |table, command| {
            let holder = |table: &Table, key| table.holder(key).map(|(client, ..)| client);
            let before: BTreeMap<Key, Option<ClientId>> =
                waiting.iter().map(|(key, _)| (key, holder(table, key))).collect();
            table.apply(command);
            let still = table.queues().collect();
            for (key, before) in before {
                let Some(client) = holder(table, key).filter(|now| Some(*now) != before) else {
                    continue;
                };
                let served =
                    waiting.iter().find(|(wanted, id)| *wanted == key && id.client == client);
                let served = served.map_or(command.id, |(_, id)| id);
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

/// `waits_its_time`: no client is told that its time is over before it is.
#[derive(Clone, Copy, Default, Debug)]
pub struct WaitsItsTime;

impl Judge<Operation, Reply> for WaitsItsTime {
    fn judge(&mut self, history: &History<Operation, Reply>) -> Judgement {
        for operation in history.operations() {
            let (Outcome::Ok(Reply::TimedOut), Some(ended)) = (&operation.outcome, operation.ended)
            else {
                continue;
            };
            let limit = match operation.asked {
                Operation::Acquire(_, limit) => limit,
                _ => None,
            };
            let waited = ended.time.since(operation.invoked.time);
            // The clock of the manager may be fast by a hundredth.
            let least = limit.map(|limit| Duration::from_nanos(limit.as_nanos() / 100 * 99));
            if least.is_none_or(|least| waited < least) {
                let (id, asked) = (operation.id, operation.asked);
                return Judgement::Violated(format!(
                    "request {id} (`{asked:?}`) timed out after only {waited}"
                ));
            }
        }
        Judgement::Holds
    }
}

/// Managers reply by their table, and the store by the tokens that it has seen.
impl Accountable for LockService {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        match (self, request) {
            (Self::Manager(manager), _) => {
                let due = manager.raft().machine().answer_to(id);
                if due == Some(*reply) {
                    Ok(())
                } else {
                    let due = due.map_or_else(|| "no reply".to_owned(), |it| format!("`{it:?}`"));
                    Err(format!("according to the lock table, it should have sent {due}"))
                }
            }
            (Self::Store(store), Request::Write { key, token }) => {
                let (latest, due) = (store.latest(*key), store.accepts(*key, *token));
                if due == *reply { Ok(()) } else { Err(format!("the latest token is {latest:?}")) }
            }
            (Self::Store(_), _) => Ok(()),
        }
    }
}
