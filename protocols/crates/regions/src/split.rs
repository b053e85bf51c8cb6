//! Shard splits, which give some of a shard's rows their own log and leaseholder.

use sim_protocol_parts::prelude::*;

use super::home::{BlockedUntil, LeaseholderState};
use super::{Cx, Record, Replica, Server, Shard, Write, rules};

impl LeaseholderState {
    /// Splits off the leaseholder's state for the rows starting at `from`. Blocked requests for those rows move to the
    /// new shard, and transactions whose first row moves are restarted there.
    fn split(&mut self, from: Key) -> Self {
        let mut other = Self::default();
        self.leaving = None;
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
    pub(super) fn split(&mut self, cx: &mut Cx, shard: Shard, from: Key) {
        let me = self.me;
        let Some(home) = &mut self.replica(shard).duty else { return };
        if home.leaving.is_none() {
            home.leaving = Some(from);
            self.append(cx, shard, Write::Split(from, me), None);
        }
    }

    /// Applies a committed split by creating a replica of the new shard, which starts with the same leaseholder.
    pub(super) fn apply_split(&mut self, cx: &mut Cx, shard: Shard, from: Key, home: NodeId) {
        let (me, new, flaw) = (self.me, Shard(from.0), self.flaw);
        // Send the commit first, so that the other replicas create the new shard before its first update arrives.
        self.update(cx, shard);
        let whole = self.replica(shard);
        let rows = rules::inherited_state(whole.rows.split(from), flaw);
        let (fresh, duty) = (whole.fresh, whole.duty.as_mut().map(|home| home.split(from)));
        if self.replicas.contains_key(&new) {
            return; // The new shard was already recovered from disk.
        }
        cx.persist(Record::Divided(new, rows.clone()));
        let busy = rows.locks.keys().map(|key| (*key, BlockedUntil::Outcome)).collect();
        let mut replica = Replica::new(Some(home), rows.version.epoch, rows);
        (replica.fresh, replica.lease) = (fresh, cx.now().saturating_add(self.config.lease));
        if home == me {
            let mut duty = duty.unwrap_or_default();
            duty.busy = busy;
            replica.duty = Some(duty);
        }
        self.replicas.insert(new, replica);
        self.wait_for_turn(cx, new);
        if home == me {
            cx.reached("divided");
            self.append(cx, new, Write::Home(me, None), None);
            self.serve_waiting(cx, shard);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::time::Time;

    use super::super::flaw::Flaw;
    use super::super::testing::{Node, X, ask, has, home, log, node, update};
    use super::super::{ClientOperation, Entry, Epoch, Message, UpdateAck};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Another row of the first shard.
    const K3: Key = Key(3);

    /// An acknowledgement of `length` entries of the new shard's log.
    const fn has_new(length: u64) -> Message {
        let (epoch, sent, clock) = (Epoch(2), Time::ZERO, Time::ZERO);
        Message::Updated(Shard(K3.0), UpdateAck { epoch, length, sent, clock })
    }

    /// Returns a leaseholder that has started a split at `k3` and then received a write to that row.
    fn divides(flaw: Option<Flaw>) -> Node {
        let mut home = home(0, flaw);
        home.deliver_request(1, ask(ClientOperation::Split(K3)));
        home.deliver_request(2, ask(ClientOperation::Put(K3, 7)));
        home
    }

    #[test]
    fn a_row_that_leaves_is_written_in_its_new_shard() {
        let mut home = divides(None);
        assert_eq!(home.replicas[&Shard(0)].length(), 2);
        assert!(home.deliver_message(1, has(Shard(0), 2)).contains(&"reached divided".to_owned()));
        home.deliver_message(1, has_new(1));
        assert_eq!(home.deliver_message(1, has_new(2)), ["=> c1#2 done"]);
        assert_eq!(home.deliver_request(3, ask(ClientOperation::Get(K3))), ["=> c1#3 7"]);
        assert_eq!(home.deliver_request(4, ask(ClientOperation::Get(X))), ["=> c1#4 absent"]);
        assert_eq!(divides(Some(Flaw::WritesWhatLeaves)).replicas[&Shard(0)].length(), 3);
    }

    #[test]
    fn a_split_moves_rows_durably_on_every_replica() {
        let entry = |write| Entry { epoch: Epoch(1), write };
        let put = entry(Write::Put(request(1), K3, 7));
        let log = log(1, &[put, entry(Write::Split(K3, NodeId(0)))]);
        let mut replica = node(1, None);
        replica.deliver_message(0, update(log.clone(), 2));
        let rows = |node: &Node, shard| node.replicas[&Shard(shard)].rows.clone();
        assert!(rows(&replica, 0).values.is_empty());
        let new = rows(&replica, 3);
        assert_eq!(new.values.get(&K3), Some(&7));
        assert!(new.is_past(request(1)), "a retry is not executed again");
        let mut replica = node(1, None);
        replica.restart_from([
            Record::Log(Shard(0), log.clone()),
            Record::Divided(Shard(3), new.clone()),
        ]);
        replica.deliver_message(0, update(log, 2));
        assert_eq!(rows(&replica, 3), new);
    }
}
