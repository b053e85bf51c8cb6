//! A workload of multi-key transactions. Each key holds a list, which is initially empty.
//!
//! A transaction reads all of its keys, and then appends its own [`RequestId`] to each key in `appends`. The reply
//! contains the list that was read from each key, and the checkers use these lists to infer the order of the
//! transactions. To abort a transaction, call `cx.redirect(id, None)`. The client then retries with the same ID.
//!
//! In a scenario's script, a transaction is written as `read x,y`, `append x,y` or `append x reading y`, and its
//! expected result as `x [c1#1 c2#1], y []`.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::RequestId;
use sim_core::check::HistoryChecker;
use sim_core::internal::check::consistency::{ConsistencyModel, RequiredOrder};
use sim_core::subject::Property;
pub use sim_protocol_parts::kv::Key;
#[doc(inline)]
pub use sim_protocol_parts::read_back::transaction as read_request;
use sim_protocol_parts::transactions::consistent;
pub use sim_protocol_parts::transactions::{
    List, OPERATIONS, ReadResults as Reply, Transaction as Request,
};

use crate::WorkloadSubject;
use crate::history::ReplyKindChecker;

/// `strict_serializable`: the transactions appear to run one at a time, in an order that agrees
/// with real time.
#[must_use]
pub const fn strict_serializable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "transactions appear to run one at a time, in an order that agrees with real time";
    let check = || checker(ConsistencyModel::Serializable, RequiredOrder::Time);
    Property::of_the_history("strict_serializable", about, check)
}

/// `serializable`: the transactions appear to run one at a time, in any order.
#[must_use]
pub const fn serializable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "transactions appear to run one at a time";
    Property::of_the_history("serializable", about, || {
        checker(ConsistencyModel::Serializable, RequiredOrder::Nothing)
    })
}

/// `snapshot_isolation`: each transaction reads a snapshot, and concurrent transactions do not
/// write the same key.
#[must_use]
pub const fn snapshot_isolation<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "each transaction reads a snapshot, and concurrent ones do not write the same key";
    Property::of_the_history("snapshot_isolation", about, || {
        checker(ConsistencyModel::Snapshot, RequiredOrder::Nothing)
    })
}

/// `read_committed`: transactions only read what has been committed.
#[must_use]
pub const fn read_committed<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    let about = "transactions only read what has been committed";
    Property::of_the_history("read_committed", about, || {
        checker(ConsistencyModel::ReadCommitted, RequiredOrder::Nothing)
    })
}

/// A sequential implementation of the database, for use as a replicated state machine.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(BTreeMap<Key, List>);

impl StateMachine {
    /// Executes a transaction.
    pub fn apply(&mut self, id: RequestId, request: &Request) -> Reply {
        let read = |key: Key| (key, self.0.get(&key).cloned().unwrap_or_default());
        let reply = Reply(request.read().map(read).collect());
        for key in &request.appends {
            let list = self.0.entry(*key).or_default();
            *list = list.with(id);
        }
        reply
    }
}

fn checker(
    level: ConsistencyModel,
    required_order: RequiredOrder,
) -> Box<dyn HistoryChecker<Request, Reply>> {
    let answers = |request: &Request, reply: &Reply| {
        let keys: BTreeSet<Key> = reply.0.iter().map(|(key, _)| *key).collect();
        keys.len() == reply.0.len() && keys == request.read().collect()
    };
    Box::new(ReplyKindChecker { answers, inner: consistent(level, required_order) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts};

    type TestNode = StubReplica<Request, Reply>;

    fn strongest_first() -> [Property<TestNode>; 4] {
        [strict_serializable(), serializable(), snapshot_isolation(), read_committed()]
    }

    #[test]
    fn the_sequential_database_has_every_guarantee() {
        assert_sound::<TestNode, _>(&OPERATIONS, StateMachine::apply, &strongest_first());
    }

    #[test]
    fn each_level_forbids_one_more_anomaly_than_the_next() {
        let stale_read = "append x => x []; read x => x []";
        let write_skew = "append x reading y => x [], y []; append y reading x => y [], x []";
        let fractured_read = "append x,y => x [], y []; read x,y => x [c1#1], y []";
        let aborted_read = "append x => refused; read x => x [c1#1]";
        let missing_key = "read x,y => x []";
        let anomalies = [stale_read, write_skew, fractured_read, aborted_read, missing_key];
        for (level, property) in strongest_first().iter().enumerate() {
            let cases: Vec<_> =
                (0..).zip(anomalies).map(|(at, anomaly)| (anomaly, at < level)).collect();
            assert_verdicts(&OPERATIONS, property, &cases);
        }
    }
}
