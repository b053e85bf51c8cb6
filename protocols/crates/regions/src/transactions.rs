//! Transactions over two rows, by two-phase commit. Either home keeps its part in the log of its shard, so the loss of a
//! region blocks none for long.

use sim_protocol_parts::prelude::*;

use super::home::Until;
use super::replica::index;
use super::{Asked, Cx, Message, Server, Shard, Transaction, Write};

/// A transaction that this home coordinates.
#[derive(Clone, Copy, Debug)]
pub(super) struct Open {
    pub(super) asked: Asked,
    step: Step,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Step {
    /// The second row is to be locked.
    Locking,
    /// It is locked, and the first row is still locked by another transaction.
    Locked,
    /// The decision is in the log.
    Decided,
}

impl Server {
    /// Begins a transaction. The home of its first row coordinates it. Rows are locked from the last to the first, so
    /// no two transactions wait for each other, and each row in the order of the requests, so none waits for ever.
    pub(super) fn begin(&mut self, cx: &mut Cx, asked: Asked, keys: (Key, Key), value: u64) {
        let (first, second) = (self.shard(keys.0), self.shard(keys.1));
        let replica = self.replica(first);
        let it = Transaction { id: asked.id, epoch: replica.accepted, keys, value };
        let Some(home) = &mut replica.duty else { return };
        // A client has one request at a time: it has given up all earlier ones.
        let (client, number) = (it.id.client, it.id.number);
        if home.open.keys().any(|other| other.id.client == client && other.id.number > number) {
            return;
        }
        home.open.retain(|other, open| {
            other.id.client != client || other.id.number == number || open.step == Step::Decided
        });
        home.open.entry(it).or_insert(Open { asked, step: Step::Locking });
        self.tell_home(cx, second, Message::Prepare(it));
    }

    /// The home of the second row locks it.
    pub(super) fn prepare(&mut self, cx: &mut Cx, it: Transaction) {
        let shard = self.shard(it.keys.1);
        if self.is_over(shard, &it) {
            return;
        }
        let replica = self.replica(shard);
        let committed = index(replica.rows.version.length);
        let is_pending =
            replica.log[committed..].iter().any(|entry| entry.write == Write::Prepare(it));
        let Some(home) = &mut replica.duty else { return };
        if replica.rows.locks.get(&it.keys.1) == Some(&it) {
            self.tell_home(cx, self.shard(it.keys.0), Message::Prepared(it));
        } else if !is_pending {
            if !home.locking.contains(&it) {
                home.locking.push(it);
            }
            self.lock_next(cx, shard, it.keys.1);
        }
    }

    /// Locks a row for the transaction that has waited longest, unless it is locked.
    fn lock_next(&mut self, cx: &mut Cx, shard: Shard, key: Key) {
        let leaves = self.leaves(shard, key);
        let Some(home) = &mut self.replica(shard).duty else { return };
        if !leaves
            && home.busy.get(&key) != Some(&Until::Outcome)
            && let Some(first) = home.locking.iter().position(|it| it.keys.1 == key)
        {
            let it = home.locking.remove(first);
            self.append(cx, shard, Write::Prepare(it), None);
        }
    }

    /// A row is unlocked: first for what does not lock it again, and then for the next transaction.
    fn unlock(&mut self, cx: &mut Cx, shard: Shard, key: Key) {
        let Some(home) = &mut self.replica(shard).duty else { return };
        home.busy.remove(&key);
        let locked = home.open.iter().filter(|(_, open)| open.step == Step::Locked);
        let locked: Vec<Transaction> = locked.map(|(it, _)| *it).collect();
        for it in locked.into_iter().filter(|it| it.keys.0 == key) {
            self.decide(cx, it);
        }
        self.serve_waiting(cx, shard);
        self.lock_next(cx, shard, key);
    }

    /// The second row is locked: the coordinator commits the transaction when no other one locks its own row.
    pub(super) fn decide(&mut self, cx: &mut Cx, it: Transaction) {
        let shard = self.shard(it.keys.0);
        let leaves = self.leaves(shard, it.keys.0);
        let Some(home) = &mut self.replica(shard).duty else { return };
        let is_locked = leaves || home.busy.get(&it.keys.0) == Some(&Until::Outcome);
        match home.open.get_mut(&it) {
            None => self.tell_outcome(cx, it),
            Some(open) if open.step == Step::Decided => {}
            Some(open) if is_locked => open.step = Step::Locked,
            Some(open) => {
                open.step = Step::Decided;
                let asked = open.asked;
                self.append(cx, shard, Write::Commit(it), Some(asked));
            }
        }
    }

    /// The home of the second row asks for the outcome. A transaction that is neither open nor committed never will be: a
    /// new coordinator does not know it.
    pub(super) fn tell_outcome(&mut self, cx: &mut Cx, it: Transaction) {
        let (first, second) = (self.shard(it.keys.0), self.shard(it.keys.1));
        let replica = self.replica(first);
        let Some(home) = &replica.duty else { return };
        if !home.open.contains_key(&it) {
            let is_committed = replica.rows.outcomes.get(&it) == Some(&true);
            self.tell_home(cx, second, Message::Outcome(it, is_committed));
        }
    }

    /// The outcome is known: the second row is unlocked.
    pub(super) fn finish(&mut self, cx: &mut Cx, it: Transaction, is_committed: bool) {
        let shard = self.shard(it.keys.1);
        if self.leaves(shard, it.keys.1) {
            return; // The home of the new shard asks again.
        }
        let replica = self.replica(shard);
        let mut pending = replica.log[index(replica.rows.version.length)..].iter();
        let is_pending =
            pending.any(|entry| matches!(entry.write, Write::Finish(other, _) if other == it));
        if !is_pending && replica.rows.locks.get(&it.keys.1) == Some(&it) {
            self.append(cx, shard, Write::Finish(it, is_committed), None);
        }
    }

    /// The steps of the home when a write is committed.
    pub(super) fn follow_up(&mut self, cx: &mut Cx, shard: Shard, write: Write) {
        let Some(home) = &mut self.replica(shard).duty else { return };
        match write {
            Write::Prepare(it) => {
                home.busy.insert(it.keys.1, Until::Outcome);
                self.tell_home(cx, self.shard(it.keys.0), Message::Prepared(it));
            }
            Write::Commit(it) => {
                home.open.remove(&it);
                self.tell_home(cx, self.shard(it.keys.1), Message::Outcome(it, true));
            }
            Write::Finish(it, _) => self.unlock(cx, shard, it.keys.1),
            Write::Home(..) | Write::Put(..) | Write::Split(..) => {}
        }
    }

    /// Sends again what may have been lost: requests to lock, and questions for outcomes.
    pub(super) fn continue_transactions(&mut self, cx: &mut Cx, shard: Shard) {
        let replica = self.replica(shard);
        let Some(home) = &replica.duty else { return };
        let open: Vec<Transaction> = home.open.keys().copied().collect();
        let locked: Vec<Transaction> = replica.rows.locks.values().copied().collect();
        for it in open {
            self.tell_home(cx, self.shard(it.keys.1), Message::Prepare(it));
        }
        for it in locked {
            self.ask_outcome(cx, it);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, Y, ask, has, home};
    use super::super::{Ask, Epoch};
    use super::*;
    use sim_protocol_parts::testing::request;

    const IT: Transaction = Transaction { id: request(1), epoch: Epoch(1), keys: (X, Y), value: 7 };

    #[test]
    fn the_coordinator_commits_when_the_other_row_is_locked() {
        let mut home = home(0, None);
        let prepare = "-> n1 Prepare(c1#1 x,y = 7)";
        assert_eq!(home.asked(1, ask(Ask::PutBoth(X, Y, 7))), [prepare]);
        assert!(home.hears(1, Message::AskOutcome(IT)).is_empty(), "it is open");
        home.hears(1, Message::Prepared(IT));
        let told = home.hears(1, has(Shard(0), 2));
        assert_eq!(told, ["-> n1 Outcome(c1#1 x,y = 7, committed)", "=> c1#1 done"]);
        let unknown = Transaction { epoch: Epoch(0), ..IT };
        let told = home.hears(1, Message::AskOutcome(unknown));
        assert_eq!(told, ["-> n1 Outcome(c1#1 x,y = 7, aborted)"]);
    }

    #[test]
    fn a_locked_row_is_read_when_the_outcome_is_known() {
        let mut home = home(1, None);
        home.hears(0, Message::Prepare(IT));
        assert_eq!(home.hears(0, has(Shard(1), 2)), ["-> n0 Prepared(c1#1 x,y = 7)"]);
        assert!(home.asked(2, ask(Ask::Get(Y))).is_empty());
        home.hears(0, Message::Outcome(IT, true));
        assert_eq!(home.hears(0, has(Shard(1), 3)), ["=> c1#2 7"]);
        assert!(home.hears(0, Message::Prepare(IT)).is_empty(), "a delayed duplicate");
    }
    #[test]
    fn a_row_is_locked_in_the_order_of_the_requests_for_it() {
        let transaction = |number| Transaction { id: request(number), ..IT };
        let mut home = home(1, None);
        (1..=3).for_each(|number| drop(home.hears(0, Message::Prepare(transaction(number)))));
        for (number, length) in (1..=3).zip([2, 4, 6]) {
            let prepared = format!("-> n0 Prepared(c1#{number} x,y = 7)");
            assert_eq!(home.hears(0, has(Shard(1), length)), [prepared]);
            home.hears(0, Message::Prepare(transaction(3)));
            home.hears(0, Message::Outcome(transaction(number), true));
            home.hears(0, has(Shard(1), length + 1));
        }
    }
}
