//! A shard is divided: some of its rows get a log, and so a home, of their own.

use sim_protocol_parts::prelude::*;

use super::home::{Home, Until};
use super::{Cx, Record, Replica, Server, Shard, Write, rules};

impl Home {
    /// Some rows have left the shard. Returns what their home knows: requests for them wait, and transactions that would
    /// write one of them first begin anew.
    fn split(&mut self, from: Key) -> Self {
        let mut other = Self::default();
        self.leaving = None;
        other.served = self.served.split_off(&from);
        drop(self.busy.split_off(&from));
        self.open.retain(|it, open| {
            if it.keys.0 >= from {
                other.wait(open.asked);
            }
            it.keys.0 < from
        });
        for asked in std::mem::take(&mut self.waiting).into_values() {
            if asked.ask.key() < from { self.wait(asked) } else { other.wait(asked) }
        }
        let locking = std::mem::take(&mut self.locking).into_iter();
        (self.locking, other.locking) = locking.partition(|it| it.keys.1 < from);
        other
    }
}

impl Server {
    /// The home divides a shard: the rows from this one on leave it, when a majority knows.
    pub(super) fn split(&mut self, cx: &mut Cx, shard: Shard, from: Key) {
        let me = self.me;
        let Some(home) = &mut self.replica(shard).duty else { return };
        if home.leaving.is_none() {
            home.leaving = Some(from);
            self.append(cx, shard, Write::Split(from, me), None);
        }
    }

    /// The division is committed, and each replica of the shard has one of the new shard too. At first both have the same
    /// home.
    pub(super) fn divide(&mut self, cx: &mut Cx, shard: Shard, from: Key, home: NodeId) {
        let (me, new, flaw) = (self.me, Shard(from.0), self.flaw);
        // The other replicas are to know the new shard before they hear of its home.
        self.update(cx, shard);
        let whole = self.replica(shard);
        let rows = rules::taken_over(whole.rows.split(from), flaw);
        let (fresh, duty) = (whole.fresh, whole.duty.as_mut().map(|home| home.split(from)));
        if self.replicas.contains_key(&new) {
            return; // This node has restarted, and found the new shard on its disk.
        }
        cx.persist(Record::Divided(new, rows.clone()));
        let busy = rows.locks.keys().map(|key| (*key, Until::Outcome)).collect();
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
    use super::super::{Ask, Entry, Epoch, Message, Updated};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Another row of the first shard.
    const K3: Key = Key(3);

    /// A replica has so many entries of the new shard.
    const fn has_new(length: u64) -> Message {
        let (epoch, sent, clock) = (Epoch(2), Time::ZERO, Time::ZERO);
        Message::Updated(Shard(K3.0), Updated { epoch, length, sent, clock })
    }

    /// A home that divides its shard before `k3`, and then gets a write of that row.
    fn divides(flaw: Option<Flaw>) -> Node {
        let mut home = home(0, flaw);
        home.asked(1, ask(Ask::Split(K3)));
        home.asked(2, ask(Ask::Put(K3, 7)));
        home
    }

    #[test]
    fn a_row_that_leaves_is_written_in_its_new_shard() {
        let mut home = divides(None);
        assert_eq!(home.replicas[&Shard(0)].length(), 2);
        assert!(home.hears(1, has(Shard(0), 2)).contains(&"reached divided".to_owned()));
        home.hears(1, has_new(1));
        assert_eq!(home.hears(1, has_new(2)), ["=> c1#2 done"]);
        assert_eq!(home.asked(3, ask(Ask::Get(K3))), ["=> c1#3 7"]);
        assert_eq!(home.asked(4, ask(Ask::Get(X))), ["=> c1#4 absent"]);
        assert_eq!(divides(Some(Flaw::WritesWhatLeaves)).replicas[&Shard(0)].length(), 3);
    }

    #[test]
    fn each_replica_takes_the_rows_along_and_finds_them_after_a_restart() {
        let entry = |write| Entry { epoch: Epoch(1), write };
        let put = entry(Write::Put(request(1), K3, 7));
        let log = log(1, &[put, entry(Write::Split(K3, NodeId(0)))]);
        let mut replica = node(1, None);
        replica.hears(0, update(log.clone(), 2));
        let rows = |node: &Node, shard| node.replicas[&Shard(shard)].rows.clone();
        assert!(rows(&replica, 0).values.is_empty());
        let new = rows(&replica, 3);
        assert_eq!(new.values.get(&K3), Some(&7));
        assert!(new.is_past(request(1)), "a retry is not executed again");
        let mut replica = node(1, None);
        replica.finds([Record::Log(Shard(0), log.clone()), Record::Divided(Shard(3), new.clone())]);
        replica.hears(0, update(log, 2));
        assert_eq!(rows(&replica, 3), new);
    }
}
