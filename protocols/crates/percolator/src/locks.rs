//! Acquires and releases locks, and cleans up locks that a client has abandoned.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::ReadResults;

use super::versions::Version;
use super::wire::{Message, Record, Reply, Timer, Timestamp, TransactionOutcome};
use super::{PercolatorNode, holder};

/// The write locks that a transaction holds on one node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{values:?}, primary {primary:?}")]
pub struct Lock {
    /// The transaction's primary key. The node that stores this key decides whether the transaction commits.
    pub primary: Key,
    /// The locked keys, each with the list value that will be written to it on commit.
    pub values: ReadResults,
}

impl Lock {
    fn has(&self, key: Key) -> bool {
        self.values.0.iter().any(|(locked, _)| *locked == key)
    }
}

impl PercolatorNode {
    /// Returns the start timestamp of the transaction that has locked `key`.
    pub(super) fn lock_of(&self, key: Key) -> Option<Timestamp> {
        self.locks.iter().find(|(_, lock)| lock.has(key)).map(|(start, _)| *start)
    }

    pub(super) fn on_prewrite(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        start: Timestamp,
        lock: Lock,
    ) {
        if self.locks.contains_key(&start) {
            return cx.reply(id, Reply::Prewritten { start });
        }
        if self.outcomes.contains_key(&start) {
            cx.reached("prewritten_too_late");
            return cx.reply(id, Reply::Conflict { start });
        }
        if lock.values.0.iter().any(|(key, _)| self.has_conflict(cx, *key, start)) {
            return cx.reply(id, Reply::Conflict { start });
        }
        self.persist(cx, Record::Locked { start, lock: lock.clone() });
        cx.set_timer(Timer::Doubt(start), self.config.lock_ttl);
        self.locks.insert(start, lock);
        cx.reply(id, Reply::Prewritten { start });
    }

    /// Commits a transaction that holds all its locks. On the node that stores the primary key, this is the commit
    /// point.
    pub(super) fn on_commit(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        start: Timestamp,
        end: Timestamp,
    ) {
        if self.locks.contains_key(&start) {
            self.settle(cx, start, TransactionOutcome::Committed(end));
        }
        let is_committed =
            matches!(self.outcomes.get(&start), Some(TransactionOutcome::Committed(_)));
        if !is_committed {
            cx.reached("committed_too_late");
        }
        let is_confirmed = self.is_confirmed(is_committed);
        cx.reply(
            id,
            if is_confirmed { Reply::Committed { start } } else { Reply::TooLate { start } },
        );
    }

    /// Aborts a transaction at its client's request.
    pub(super) fn on_undo(&mut self, cx: &mut Context<Self>, start: Timestamp) {
        if !self.outcomes.contains_key(&start) {
            self.settle(cx, start, TransactionOutcome::Undone);
        }
    }

    /// Handles a lock timeout. If the transaction's primary key is on this node, aborts the transaction. Otherwise,
    /// asks the node that stores the primary key for the outcome.
    pub(super) fn on_lock_timeout(&mut self, cx: &mut Context<Self>, start: Timestamp) {
        let Some(lock) = self.locks.get(&start) else { return };
        let primary_node = holder(lock.primary, self.nodes);
        if primary_node == self.me {
            cx.reached("transaction_timed_out");
            return self.settle(cx, start, TransactionOutcome::Undone);
        }
        cx.reached("in_doubt");
        self.inquire(cx, primary_node, start);
    }

    /// Answers a query about the outcome of a transaction whose primary key is on this node.
    pub(super) fn on_inquire(&mut self, cx: &mut Context<Self>, from: NodeId, start: Timestamp) {
        if self.locks.contains_key(&start) {
            // The transaction is still undecided, so send no reply. The other node will ask again.
            return;
        }
        if !self.outcomes.contains_key(&start) {
            cx.reached("unknown_transaction_queried");
            self.abort_unknown(cx, start);
        }
        let fate = self.outcomes.get(&start).copied().unwrap_or(TransactionOutcome::Undone);
        cx.send(from, Message::Became { start, fate });
    }

    pub(super) fn on_outcome(
        &mut self,
        cx: &mut Context<Self>,
        start: Timestamp,
        fate: TransactionOutcome,
    ) {
        if self.locks.contains_key(&start) {
            self.settle(cx, start, fate);
        }
    }

    /// Makes a transaction's outcome final by writing it to disk, and then applies it.
    pub(super) fn settle(
        &mut self,
        cx: &mut Context<Self>,
        start: Timestamp,
        fate: TransactionOutcome,
    ) {
        cx.persist(Record::Settled { start, fate });
        cx.cancel_timer(Timer::Doubt(start));
        self.apply(start, fate);
        self.retry_reads(cx);
    }

    /// Releases a transaction's locks. If the transaction committed, also stores its writes as new versions.
    pub(super) fn apply(&mut self, start: Timestamp, fate: TransactionOutcome) {
        let lock = self.locks.remove(&start);
        if let (Some(lock), TransactionOutcome::Committed(end)) = (lock, fate) {
            for (key, list) in lock.values.0 {
                let version = Version { start, end, list };
                self.keys.entry(key).or_default().add(version, self.config.max_versions);
            }
        }
        self.outcomes.insert(start, fate);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, commit, fire_lock_timer, node, prewrite};
    use super::super::wire::Request;
    use super::*;
    use sim_protocol_parts::transactions::List;

    const X: Key = Key(0);
    const Y: Key = Key(1);

    const fn undo(start: u64) -> Request {
        Request::Undo { start: Timestamp(start) }
    }

    fn query_outcome(node: &mut Node, start: u64) -> Vec<String> {
        node.deliver_message(1, Message::Inquire { start: Timestamp(start) })
    }

    #[test]
    fn a_lock_is_durable_and_exclusive() {
        let mut node = node(0, None);
        let locks = [
            "write Locked(@1, x [c1#7], primary x)",
            "flush",
            "timer Doubt(@1) in 200ms",
            "=> c1#1 Prewritten(@1)",
        ];
        assert_eq!(node.deliver_request(1, prewrite(1, X, &[7])), locks);
        assert_eq!(
            node.deliver_request(1, prewrite(1, X, &[7])),
            ["=> c1#1 Prewritten(@1)"],
            "a duplicate"
        );
        let conflict = ["reached found_locked", "=> c1#2 Conflict(@2)"];
        assert_eq!(node.deliver_request(2, prewrite(2, X, &[8])), conflict);
        let commits = [
            "write Settled(@1, committed @3)",
            "flush",
            "cancel Doubt(@1)",
            "=> c1#1 Committed(@1)",
        ];
        assert_eq!(node.deliver_request(1, commit(1, 3)), commits);
        assert_eq!(node.deliver_request(1, commit(1, 3)), ["=> c1#1 Committed(@1)"], "a duplicate");
        let conflict = ["reached write_conflict", "=> c1#2 Conflict(@2)"];
        assert_eq!(
            node.deliver_request(2, prewrite(2, X, &[8])),
            conflict,
            "it began before that commit"
        );
        assert_eq!(node.deliver_request(3, prewrite(4, X, &[7, 8])).len(), 4);
    }

    #[test]
    fn a_transaction_that_does_not_commit_in_time_is_aborted_where_its_primary_key_is() {
        let mut node = node(0, None);
        node.deliver_request(1, prewrite(1, X, &[7]));
        assert!(query_outcome(&mut node, 1).is_empty(), "it may still commit");
        let undone = [
            "reached transaction_timed_out",
            "write Settled(@1, undone)",
            "flush",
            "cancel Doubt(@1)",
        ];
        assert_eq!(fire_lock_timer(&mut node, 1), undone);
        assert_eq!(query_outcome(&mut node, 1), ["-> n1 Became(@1, undone)"]);
        let late = ["reached committed_too_late", "=> c1#1 TooLate(@1)"];
        assert_eq!(node.deliver_request(1, commit(1, 3)), late);
        assert!(node.deliver_request(1, undo(1)).is_empty(), "it is aborted already");
    }

    #[test]
    fn a_node_with_another_key_asks_for_the_outcome() {
        let mut node = node(1, None);
        node.deliver_request(1, prewrite(1, Y, &[7]));
        let asks = ["reached in_doubt", "-> n0 Inquire(@1)", "timer Doubt(@1) in 200ms"];
        assert_eq!(fire_lock_timer(&mut node, 1), asks);
        let fate = TransactionOutcome::Committed(Timestamp(3));
        let became = Message::Became { start: Timestamp(1), fate };
        let settles = ["write Settled(@1, committed @3)", "flush", "cancel Doubt(@1)"];
        assert_eq!(node.deliver_message(0, became.clone()), settles);
        assert!(node.deliver_message(0, became).is_empty(), "a duplicate");
        let mut flawed = super::super::testing::node(1, Some(Flaw::UnilateralAbort));
        flawed.deliver_request(1, prewrite(1, Y, &[7]));
        assert_eq!(fire_lock_timer(&mut flawed, 1)[1], "write Settled(@1, undone)");
    }

    #[test]
    fn a_transaction_that_was_reported_as_aborted_cannot_commit() {
        let undone = "-> n1 Became(@1, undone)";
        let mut correct = node(0, None);
        let settles = ["reached unknown_transaction_queried", "write Settled(@1, undone)", "flush"];
        assert_eq!(query_outcome(&mut correct, 1)[..3], settles);
        let late = ["reached prewritten_too_late", "=> c1#1 Conflict(@1)"];
        assert_eq!(correct.deliver_request(1, prewrite(1, X, &[7])), late);
        let mut flawed = node(0, Some(Flaw::NoRollbackRecord));
        assert_eq!(query_outcome(&mut flawed, 1), ["reached unknown_transaction_queried", undone]);
        assert_eq!(flawed.deliver_request(1, prewrite(1, X, &[7])).len(), 4);
    }

    #[test]
    fn locks_and_outcomes_survive_a_crash() {
        let lock = |key| Lock { primary: X, values: ReadResults(vec![(key, List::default())]) };
        let mut restarted = node(0, None);
        let (one, two) = (Timestamp(1), Timestamp(2));
        let starts = restarted.restart_from([
            Record::Locked { start: one, lock: lock(X) },
            Record::Settled { start: one, fate: TransactionOutcome::Undone },
            Record::Locked { start: two, lock: lock(X) },
        ]);
        assert_eq!(starts, ["reached restarted_with_locks", "timer Doubt(@2) in 200ms"]);
        assert_eq!(query_outcome(&mut restarted, 1), ["-> n1 Became(@1, undone)"]);
    }
}
