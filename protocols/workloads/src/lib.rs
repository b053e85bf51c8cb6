//! Ready-made workloads for testing your own protocol: [`appends`], [`register`], [`kv`], [`counter`], [`set`],
//! [`log`] and [`transactions`].
//!
//! Every workload is a module with the same parts:
//!
//! - `Request` and `Reply` are the types to use for [`Protocol::Request`](sim_core::Protocol::Request) and
//!   [`Protocol::Reply`](sim_core::Protocol::Reply). They are printed in the same syntax that a scenario's `script`
//!   uses.
//! - `OPERATIONS` parses the requests in a `script`, and generates random requests.
//! - A state machine type, such as `StateMachine`, is a sequential implementation of the data type. A protocol
//!   can use it as its replicated state machine.
//! - `read_request` lets the ending of a run read the data back, together with `data_accesses` for a counter or a set.
//!   `#[derive(Subject)]` uses them.
//! - Each other function returns a property that a protocol can claim to guarantee, such as [`register::linearizable`].
//!
//! ```
//! use sim_workloads::prelude::*;
//! use sim_workloads::register::{self, Reply, Request, StateMachine};
//!
//! /// A register in the memory of one node.
//! #[derive(Debug, Subject)]
//! #[subject(workload = register, guarantees = [linearizable])]
//! struct Server(StateMachine);
//!
//! impl Protocol for Server {
//!     type Config = ();
//!     type Message = Never;
//!     type Timer = Never;
//!     type Request = Request;
//!     type Reply = Reply;
//!     type Record = Never;
//!
//!     fn new(_: NodeId, _: &Cluster<()>) -> Self {
//!         Self(StateMachine::default())
//!     }
//!
//!     fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
//!         cx.reply(id, self.0.apply(id, &request));
//!     }
//!
//!     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Never) {}
//! }
//!
//! assert_eq!(Server::OPERATIONS.names, ["write", "read"]);
//! assert_eq!(Server::PROPERTIES[0].name, "linearizable");
//! ```

#![forbid(unsafe_code)]

pub mod appends;
pub mod counter;
pub mod kv;
pub mod log;
pub mod register;
pub mod set;
pub mod transactions;

mod convergence;
mod history;
mod numbers;
mod read_back;
#[cfg(test)]
mod testing;

use sim_core::client::Client;
use sim_core::subject::Subject;
/// A client that never retries a write on a different node. It is meant for protocols in which any node accepts writes.
///
/// The default client sends each retry to the next node, which in such a protocol would execute the write a second
/// time. To use this client instead, specify `client = StickyClient<Request>`. It works with every workload except
/// [`transactions`].
pub use sim_protocol_parts::client::StickyClient;

pub use self::convergence::Replica;

/// A protocol under test whose clients send requests of type `Q` and receive replies of type `R`. This trait is
/// implemented automatically.
#[diagnostic::on_unimplemented(
    message = "`{Self}` does not use the requests and replies of this workload",
    note = "in its `impl Protocol`, set `type Request = {Q}` and `type Reply = {R}`"
)]
pub trait WorkloadSubject<Q, R>:
    Subject<Client: Client<Self::Protocol, Request = Q, Reply = R>>
{
}

impl<S: Subject<Client: Client<S::Protocol, Request = Q, Reply = R>>, Q, R> WorkloadSubject<Q, R>
    for S
{
}

/// Re-exports the types and traits that most protocols need.
pub mod prelude {
    pub use std::collections::{BTreeMap, BTreeSet, VecDeque};

    pub use sim_core::check::{Invariant, LivenessChecker, Step};
    pub use sim_core::protocol::{
        Cluster, MessageKindId, Never, RecoveredRecords, SyncOutcome, Tag,
    };
    pub use sim_core::subject::{
        Described, FaultClass, FaultModel, Flaws, Named, PermanentCrashTolerance, Points, Property,
        Readiness, RequiredNodes, Roles, Subject,
    };
    pub use sim_core::{ClientId, Context, Duration, NodeId, NodeSet, Protocol, RequestId, Time};

    pub use crate::{Replica, StickyClient};
}
