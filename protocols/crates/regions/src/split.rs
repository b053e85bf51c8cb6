//! Splits a shard by moving some of its rows to a new shard, which has its own log and leaseholder.

use sim_protocol_parts::prelude::*;

use super::leaseholder::{LeaseholderState, RowUnblockCondition};
use super::{Cx, Record, Replica, Server, ShardCommand, ShardId, rules};

impl LeaseholderState {
    /// Removes and returns the leaseholder's state for the rows from key `from` onwards, which form the new shard.
    /// Blocked requests for those rows move to the new shard. If a transaction's first row is among them, the
    /// transaction is restarted on the new shard.
    fn split(&mut self, from: Key) -> Self {
        let mut other = Self::default();
        self.pending_split_key = None;
        other.served = self.served.split_off(&from);
        drop(self.busy.split_off(&from));
        self.open.retain(|txn, open| {
            if txn.keys.0 >= from {
                other.wait(open.asked);
            }
            txn.keys.0 < from
        });
        for asked in std::mem::take(&mut self.waiting).into_values() {
            if asked.ask.key() < from { self.wait(asked) } else { other.wait(asked) }
        }
        let locking = std::mem::take(&mut self.locking).into_iter();
        (self.locking, other.locking) = locking.partition(|txn| txn.keys.1 < from);
        other
    }
}

impl Server {
    /// Proposes a split at key `from`. It takes effect when its log entry commits.
    pub(super) fn split(&mut self, cx: &mut Cx, shard: ShardId, from: Key) {
        let me = self.me;
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        if leaseholder.pending_split_key.is_none() {
            leaseholder.pending_split_key = Some(from);
            self.append(cx, shard, ShardCommand::Split(from, me), None);
        }
    }

    /// Applies a committed split by creating a replica of the new shard, which starts with the same leaseholder.
    pub(super) fn apply_split(
        &mut self,
        cx: &mut Cx,
        shard: ShardId,
        from: Key,
        leaseholder: NodeId,
    ) {
        let (me, new, flaw) = (self.me, ShardId(from.0), self.config.flaw);
        // First tell the other replicas that the split is committed, so that they create the new shard before they
        // receive its first update.
        self.update(cx, shard);
        let whole = self.replica(shard);
        let rows = rules::inherited_state(whole.rows.split(from), flaw);
        let (fresh, leaseholder_state) = (
            whole.fresh,
            whole.leaseholder_state.as_mut().map(|leaseholder| leaseholder.split(from)),
        );
        if self.replicas.contains_key(&new) {
            return; // The new shard was already recovered from disk.
        }
        cx.persist(Record::Divided(new, rows.clone()));
        let busy = rows.locks.keys().map(|key| (*key, RowUnblockCondition::Outcome)).collect();
        let mut replica = Replica::new(Some(leaseholder), rows.version.epoch, rows);
        (replica.fresh, replica.lease) = (fresh, cx.now().saturating_add(self.config.lease));
        if leaseholder == me {
            let mut leaseholder_state = leaseholder_state.unwrap_or_default();
            leaseholder_state.busy = busy;
            replica.leaseholder_state = Some(leaseholder_state);
        }
        self.replicas.insert(new, replica);
        self.wait_for_turn(cx, new);
        if leaseholder == me {
            cx.reached("shard_split");
            self.append(cx, new, ShardCommand::Home(me, None), None);
            self.serve_waiting(cx, shard);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Time;

    use super::super::flaw::Flaw;
    use super::super::testing::{Node, X, ack, ask, leaseholder, log, node, update};
    use super::super::{ClientOperation, Entry, Epoch, Message, UpdateAck};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// A row that starts in the same shard as `X`. The tests split the shard at this key.
    const K3: Key = Key(3);

    /// Builds a message that acknowledges the first `length` entries of the new shard's log.
    const fn ack_new_shard(length: u64) -> Message {
        let (epoch, sent, clock) = (Epoch(2), Time::ZERO, Time::ZERO);
        Message::Updated(ShardId(K3.0), UpdateAck { epoch, length, sent, clock })
    }

    /// Returns a leaseholder that has started a split at `k3` and then received a write to that row.
    fn splitting_leaseholder(flaw: Option<Flaw>) -> Node {
        let mut leaseholder = leaseholder(0, flaw);
        leaseholder.deliver_request(1, ask(ClientOperation::Split(K3)));
        leaseholder.deliver_request(2, ask(ClientOperation::Put(K3, 7)));
        leaseholder
    }

    #[test]
    fn a_row_that_leaves_is_written_in_its_new_shard() {
        let mut leaseholder = splitting_leaseholder(None);
        assert_eq!(leaseholder.replicas[&ShardId(0)].length(), 2);
        assert!(
            leaseholder
                .deliver_message(1, ack(ShardId(0), 2))
                .contains(&"reached shard_split".to_owned())
        );
        leaseholder.deliver_message(1, ack_new_shard(1));
        assert_eq!(leaseholder.deliver_message(1, ack_new_shard(2)), ["=> c1#2 done"]);
        assert_eq!(leaseholder.deliver_request(3, ask(ClientOperation::Get(K3))), ["=> c1#3 7"]);
        assert_eq!(
            leaseholder.deliver_request(4, ask(ClientOperation::Get(X))),
            ["=> c1#4 absent"]
        );
        assert_eq!(
            splitting_leaseholder(Some(Flaw::WritesDuringSplit)).replicas[&ShardId(0)].length(),
            3
        );
    }

    #[test]
    fn a_split_moves_rows_durably_on_every_replica() {
        let entry = |write| Entry { epoch: Epoch(1), write };
        let put = entry(ShardCommand::Put(request(1), K3, 7));
        let log = log(1, &[put, entry(ShardCommand::Split(K3, NodeId(0)))]);
        let mut replica = node(1, None);
        replica.deliver_message(0, update(log.clone(), 2));
        let rows = |node: &Node, shard| node.replicas[&ShardId(shard)].rows.clone();
        assert!(rows(&replica, 0).values.is_empty());
        let new = rows(&replica, 3);
        assert_eq!(new.values.get(&K3), Some(&7));
        assert!(new.is_past(request(1)), "a retry is not executed again");
        let mut replica = node(1, None);
        replica.restart_from([
            Record::Log(ShardId(0), log.clone()),
            Record::Divided(ShardId(3), new.clone()),
        ]);
        replica.deliver_message(0, update(log, 2));
        assert_eq!(rows(&replica, 3), new);
    }
}
