//! Transactions that write two rows, using two-phase commit. The leaseholder of each row records its progress in its
//! shard's replicated log, so the failure of a region does not block a transaction for long.

use sim_protocol_parts::prelude::*;

use super::leaseholder::RowUnblockCondition;
use super::replica::index;
use super::{Cx, ForwardedRequest, Message, Server, ShardCommand, ShardId, Transaction};

/// A transaction that this leaseholder coordinates.
#[derive(Clone, Copy, Debug)]
pub(super) struct OpenTransaction {
    pub(super) asked: ForwardedRequest,
    step: TransactionPhase,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum TransactionPhase {
    /// Waiting for the lock on the second row.
    Locking,
    /// This transaction has locked its second row, and is waiting for another transaction to release the first row.
    Locked,
    /// The commit decision has been appended to the log.
    Decided,
}

impl Server {
    /// Starts a transaction. The leaseholder of the transaction's first row acts as its coordinator. Rows are locked in
    /// descending order to prevent deadlock, and each lock is granted in request order to prevent starvation.
    pub(super) fn begin(
        &mut self,
        cx: &mut Cx,
        asked: ForwardedRequest,
        keys: (Key, Key),
        value: u64,
    ) {
        let (first, second) = (self.shard(keys.0), self.shard(keys.1));
        let replica = self.replica(first);
        let txn = Transaction { id: asked.id, epoch: replica.accepted, keys, value };
        let Some(leaseholder) = &mut replica.leaseholder_state else { return };
        // Discard this client's older transactions, unless they are already decided. A client has only one request
        // outstanding at a time, so it must have given up on them.
        let (client, number) = (txn.id.client, txn.id.number);
        if leaseholder
            .open
            .keys()
            .any(|other| other.id.client == client && other.id.number > number)
        {
            return;
        }
        leaseholder.open.retain(|other, open| {
            other.id.client != client
                || other.id.number == number
                || open.step == TransactionPhase::Decided
        });
        leaseholder
            .open
            .entry(txn)
            .or_insert(OpenTransaction { asked, step: TransactionPhase::Locking });
        self.send_to_leaseholder(cx, second, Message::Prepare(txn));
    }

    /// Handles a request to lock the transaction's second row.
    pub(super) fn prepare(&mut self, cx: &mut Cx, txn: Transaction) {
        let shard = self.shard(txn.keys.1);
        if self.is_over(shard, &txn) {
            return;
        }
        let replica = self.replica(shard);
        let committed = index(replica.rows.version.length);
        let is_pending =
            replica.log[committed..].iter().any(|entry| entry.write == ShardCommand::Prepare(txn));
        let Some(leaseholder) = &mut replica.leaseholder_state else { return };
        if replica.rows.locks.get(&txn.keys.1) == Some(&txn) {
            self.send_to_leaseholder(cx, self.shard(txn.keys.0), Message::Prepared(txn));
        } else if !is_pending {
            if !leaseholder.locking.contains(&txn) {
                leaseholder.locking.push(txn);
            }
            self.lock_next(cx, shard, txn.keys.1);
        }
    }

    /// If `key` is not locked, grants its lock to the transaction that has been waiting longest.
    fn lock_next(&mut self, cx: &mut Cx, shard: ShardId, key: Key) {
        let is_moving_out = self.is_moving_out(shard, key);
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        if !is_moving_out
            && leaseholder.busy.get(&key) != Some(&RowUnblockCondition::Outcome)
            && let Some(first) = leaseholder.locking.iter().position(|txn| txn.keys.1 == key)
        {
            let txn = leaseholder.locking.remove(first);
            self.append(cx, shard, ShardCommand::Prepare(txn), None);
        }
    }

    /// Unlocks a row. First serves the waiting operations that do not need the lock, and then grants the lock to the
    /// next waiting transaction.
    fn unlock(&mut self, cx: &mut Cx, shard: ShardId, key: Key) {
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        leaseholder.busy.remove(&key);
        let locked =
            leaseholder.open.iter().filter(|(_, open)| open.step == TransactionPhase::Locked);
        let locked: Vec<Transaction> = locked.map(|(txn, _)| *txn).collect();
        for txn in locked.into_iter().filter(|txn| txn.keys.0 == key) {
            self.decide(cx, txn);
        }
        self.serve_waiting(cx, shard);
        self.lock_next(cx, shard, key);
    }

    /// Commits a transaction whose second row is locked, unless another transaction still holds its first row.
    pub(super) fn decide(&mut self, cx: &mut Cx, txn: Transaction) {
        let shard = self.shard(txn.keys.0);
        let is_moving_out = self.is_moving_out(shard, txn.keys.0);
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        let is_locked = is_moving_out
            || leaseholder.busy.get(&txn.keys.0) == Some(&RowUnblockCondition::Outcome);
        match leaseholder.open.get_mut(&txn) {
            None => self.send_outcome(cx, txn),
            Some(open) if open.step == TransactionPhase::Decided => {}
            Some(open) if is_locked => open.step = TransactionPhase::Locked,
            Some(open) => {
                open.step = TransactionPhase::Decided;
                let asked = open.asked;
                self.append(cx, shard, ShardCommand::Commit(txn), Some(asked));
            }
        }
    }

    /// Answers a participant that asks for a transaction's outcome. If the transaction is neither in progress nor
    /// committed, it is reported as aborted. This is safe because the current coordinator has no record of it and so
    /// can never commit it.
    pub(super) fn send_outcome(&mut self, cx: &mut Cx, txn: Transaction) {
        let (first, second) = (self.shard(txn.keys.0), self.shard(txn.keys.1));
        let replica = self.replica(first);
        let Some(leaseholder) = &replica.leaseholder_state else { return };
        if !leaseholder.open.contains_key(&txn) {
            let is_committed = replica.rows.outcomes.get(&txn) == Some(&true);
            self.send_to_leaseholder(cx, second, Message::Outcome(txn, is_committed));
        }
    }

    /// Appends a transaction's outcome to the log, in order to release the lock on the transaction's second row.
    pub(super) fn finish(&mut self, cx: &mut Cx, txn: Transaction, is_committed: bool) {
        let shard = self.shard(txn.keys.1);
        if self.is_moving_out(shard, txn.keys.1) {
            return; // The new shard's leaseholder will ask again.
        }
        let replica = self.replica(shard);
        let mut pending = replica.log[index(replica.rows.version.length)..].iter();
        let is_pending = pending
            .any(|entry| matches!(entry.write, ShardCommand::Finish(other, _) if other == txn));
        if !is_pending && replica.rows.locks.get(&txn.keys.1) == Some(&txn) {
            self.append(cx, shard, ShardCommand::Finish(txn, is_committed), None);
        }
    }

    /// Advances a transaction after one of its log entries has committed.
    pub(super) fn follow_up(&mut self, cx: &mut Cx, shard: ShardId, write: ShardCommand) {
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        match write {
            ShardCommand::Prepare(txn) => {
                leaseholder.busy.insert(txn.keys.1, RowUnblockCondition::Outcome);
                self.send_to_leaseholder(cx, self.shard(txn.keys.0), Message::Prepared(txn));
            }
            ShardCommand::Commit(txn) => {
                leaseholder.open.remove(&txn);
                self.send_to_leaseholder(cx, self.shard(txn.keys.1), Message::Outcome(txn, true));
            }
            ShardCommand::Finish(txn, _) => self.unlock(cx, shard, txn.keys.1),
            ShardCommand::Home(..) | ShardCommand::Put(..) | ShardCommand::Split(..) => {}
        }
    }

    /// Retransmits lock requests and outcome queries, in case they were lost.
    pub(super) fn continue_transactions(&mut self, cx: &mut Cx, shard: ShardId) {
        let replica = self.replica(shard);
        let Some(leaseholder) = &replica.leaseholder_state else { return };
        let open: Vec<Transaction> = leaseholder.open.keys().copied().collect();
        let locked: Vec<Transaction> = replica.rows.locks.values().copied().collect();
        for txn in open {
            self.send_to_leaseholder(cx, self.shard(txn.keys.1), Message::Prepare(txn));
        }
        for txn in locked {
            self.ask_outcome(cx, txn);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, Y, ack, ask, leaseholder};
    use super::super::{ClientOperation, Epoch};
    use super::*;
    use sim_protocol_parts::testing::request;

    const TXN: Transaction =
        Transaction { id: request(1), epoch: Epoch(1), keys: (X, Y), value: 7 };

    #[test]
    fn the_coordinator_commits_when_the_other_row_is_locked() {
        let mut leaseholder = leaseholder(0, None);
        let prepare = "-> n1 Prepare(c1#1 x,y = 7)";
        assert_eq!(
            leaseholder.deliver_request(1, ask(ClientOperation::PutBoth(X, Y, 7))),
            [prepare]
        );
        assert!(
            leaseholder.deliver_message(1, Message::AskOutcome(TXN)).is_empty(),
            "still undecided"
        );
        leaseholder.deliver_message(1, Message::Prepared(TXN));
        let effects = leaseholder.deliver_message(1, ack(ShardId(0), 2));
        assert_eq!(effects, ["-> n1 Outcome(c1#1 x,y = 7, committed)", "=> c1#1 done"]);
        let unknown = Transaction { epoch: Epoch(0), ..TXN };
        let effects = leaseholder.deliver_message(1, Message::AskOutcome(unknown));
        assert_eq!(effects, ["-> n1 Outcome(c1#1 x,y = 7, aborted)"]);
    }

    #[test]
    fn a_locked_row_is_read_when_the_outcome_is_known() {
        let mut leaseholder = leaseholder(1, None);
        leaseholder.deliver_message(0, Message::Prepare(TXN));
        assert_eq!(
            leaseholder.deliver_message(0, ack(ShardId(1), 2)),
            ["-> n0 Prepared(c1#1 x,y = 7)"]
        );
        assert!(leaseholder.deliver_request(2, ask(ClientOperation::Get(Y))).is_empty());
        leaseholder.deliver_message(0, Message::Outcome(TXN, true));
        assert_eq!(leaseholder.deliver_message(0, ack(ShardId(1), 3)), ["=> c1#2 7"]);
        assert!(
            leaseholder.deliver_message(0, Message::Prepare(TXN)).is_empty(),
            "a delayed duplicate"
        );
    }
    #[test]
    fn a_row_is_locked_in_the_order_of_the_requests_for_it() {
        let transaction = |number| Transaction { id: request(number), ..TXN };
        let mut leaseholder = leaseholder(1, None);
        (1..=3).for_each(|number| {
            drop(leaseholder.deliver_message(0, Message::Prepare(transaction(number))))
        });
        for (number, length) in (1..=3).zip([2, 4, 6]) {
            let prepared = format!("-> n0 Prepared(c1#{number} x,y = 7)");
            assert_eq!(leaseholder.deliver_message(0, ack(ShardId(1), length)), [prepared]);
            leaseholder.deliver_message(0, Message::Prepare(transaction(3)));
            leaseholder.deliver_message(0, Message::Outcome(transaction(number), true));
            leaseholder.deliver_message(0, ack(ShardId(1), length + 1));
        }
    }
}
