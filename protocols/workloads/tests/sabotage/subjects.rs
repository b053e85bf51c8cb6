//! Declares the server with each workload, as a user would.

use sim_core::internal::engine::{self, Engine};
use sim_core::process::Process;
use sim_core::subject::RequiredNodes;
use sim_protocol_parts::client::ReadWriteRequest;
use sim_workloads::kv::Key;
use sim_workloads::prelude::*;
use sim_workloads::{appends, counter, kv, log, register, set, transactions};

use crate::nodes::{AsyncNode, Backup, Point, Role, StateMachineNode};
use crate::server::Store;

const FAULT_MODEL: FaultModel =
    FaultModel::CRASH_RECOVERY.with(&[FaultClass::ClockJumps]).needs(RequiredNodes::Nodes(&[0]));

macro_rules! store {
    ($workload:ident, $is_read:expr, $uses_first_key:expr) => {
        impl Store for $workload::StateMachine {
            type Request = $workload::Request;
            type Reply = $workload::Reply;

            const IS_READ: fn(&Self::Request) -> bool = $is_read;
            const USES_FIRST_KEY: fn(&Self::Request) -> bool = $uses_first_key;

            fn execute(&mut self, id: RequestId, request: &Self::Request) -> Self::Reply {
                self.apply(id, request)
            }
        }
    };
}

store!(register, ReadWriteRequest::is_read, |_| true);
store!(kv, ReadWriteRequest::is_read, |request| request.key() == Key(0));
store!(counter, ReadWriteRequest::is_read, |_| true);
store!(set, ReadWriteRequest::is_read, |_| true);
store!(log, ReadWriteRequest::is_read, |_| true);
store!(appends, ReadWriteRequest::is_read, |request| request.key == Key(0));
store!(transactions, |it| it.appends.is_empty(), |it| it.read().any(|key| key == Key(0)));

macro_rules! subject {
    ($name:ident, $node:ty, $workload:ident, $guarantees:tt) => {
        /// The leader executes every request exactly once.
        #[derive(Subject)]
        #[subject(protocol = $node, workload = $workload, guarantees = $guarantees)]
        #[subject(roles = Role, points = Point, fault_model = FAULT_MODEL)]
        #[subject(readiness = Backup::readiness)]
        struct $name;
    };
    ($name:ident, $workload:ident, $guarantees:tt) => {
        subject!($name, StateMachineNode<$workload::StateMachine>, $workload, $guarantees);
    };
}

subject!(Register, register, [linearizable]);
subject!(Kv, kv, [linearizable]);
subject!(Counter, counter, [fresh_reads, valid_reads]);
subject!(Set, set, [fresh_reads, valid_reads]);
subject!(Log, log, [linearizable, consistent_prefix]);
subject!(Appends, appends, [linearizable]);
subject!(Transactions, transactions, [strict_serializable, read_committed]);
subject!(AsyncKv, Process<AsyncNode>, kv, [linearizable]);

/// Returns each subject, with its strongest and its weakest consistency model.
pub(crate) fn all() -> [(Box<dyn Engine>, [&'static str; 2]); 8] {
    [
        (engine::of::<Register>(), ["linearizable"; 2]),
        (engine::of::<Kv>(), ["linearizable"; 2]),
        (engine::of::<Counter>(), ["fresh_reads", "valid_reads"]),
        (engine::of::<Set>(), ["fresh_reads", "valid_reads"]),
        (engine::of::<Log>(), ["linearizable", "consistent_prefix"]),
        (engine::of::<Appends>(), ["linearizable"; 2]),
        (engine::of::<Transactions>(), ["strict_serializable", "read_committed"]),
        (engine::of::<AsyncKv>(), ["linearizable"; 2]),
    ]
}
