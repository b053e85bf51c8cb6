//! The engine of a deterministic discrete-event simulator for distributed protocols.
//!
//! **To test a crate, start with `sim_runner::Test`.** Its package, `sim-runner-lib`, is the only dependency that you
//! need, and its prelude has the usual items of this crate.
//!
//! A run is a pure function of the build, the environment and the seed. A [`Protocol`] is a pure state machine. The
//! engine owns time, randomness, the network, disks, clocks, crashes, Byzantine nodes and clients, and calls the
//! protocol's handlers.
//!
//! A *process* is one instance of the protocol, from the time it starts until it crashes. It runs on a simulated
//! *machine*, whose disk and clocks survive the crash. Each node has one machine, unless it is given a Byzantine twin.
//! A machine is identified by a [`MachineId`]. A *step* is
//! one call to a handler, together with its effects.
//!
//! A handler *records* its effects in a [`Context`], and the simulation applies them after the handler returns. Because
//! effects are plain data, a trace can print each effect under the event that caused it, and an adversary can rewrite
//! the effects of a correct node. A crash in the middle of a step is simulated by applying only the first few effects.
//! A unit test can simply call a handler and inspect [`Context::effects`].
//!
//! # Where to look
//!
//! | To | Use |
//! |---|---|
//! | write a node as a state machine | [`Protocol`], [`Context`] and the types in [`protocol`] |
//! | write a node as async code | [`process`] |
//! | store files instead of a log of records | [`files`] |
//! | declare what scenarios can name | [`subject`] |
//! | state a property | [`check`], and for a property of the clients' operations [`history`] and [`report`] |
//! | write a client of your own | [`client`] |
//!
//! The items that the manual and the starters name are stable. The others appear here because the signatures of those
//! items need them.
//!
//! The examples use the protocol `MaxGossipNode`, whose source is shown under [`Protocol`]. Every 10 ms, each node
//! broadcasts the highest number that it has seen.
//!
//! # The contract
//!
//! Comments cite these rules by number ("rule 4 in the crate docs"). `tests/engine/contract` has a test for each.
//!
//! 1. A handler runs alone and to completion, at one instant of simulated time: no blocking, no
//!    re-entrancy, no threads.
//! 2. Effects take place in the order in which they were recorded. A crash may happen between any two of them.
//! 3. [`flush`](Context::flush) acts as a barrier, as does [`persist`](Context::persist), which includes a flush. Later
//!    effects are held back until all earlier writes are durable. Meanwhile the node is busy and its inputs are queued.
//!    If the disk fails, the process crashes. [`write`](Context::write) and [`sync`](Context::sync) do not wait, and
//!    unsynced writes may be lost, torn or kept in a crash. A timer starts running when the effect that sets it is
//!    applied.
//! 4. When a node crashes, the value that holds its process state is dropped. Only the disk survives.
//! 5. Timers are identified by name. Setting a timer again replaces it, and a crash cancels all of the process's
//!    timers. A timer is assigned its arrival number, which orders simultaneous events (rule 7), when it is set. The
//!    number stays the same if the engine requeues the timer for a later deadline.
//! 6. A process sees only its own clocks, which may be wrong. **Every random value is derived from a key that
//!    identifies its purpose**, so removing one fault, message or random choice does not change any other random value.
//!    The keys are:
//!    * for the loss and latency of a message: its sender, receiver and send time, and its position among the messages on
//!      that link at that instant;
//!    * for a node's random choice: the machine, its restart count and the number of earlier choices;
//!    * for the duration of a timer: the machine, its restart count, the timer and how often it has been set;
//!    * for the latency of an fsync: the machine, its restart count and the number of earlier fsyncs;
//!    * for a [`buggify`](Context::buggify) site: the machine, its restart count, the site, the time and the position in
//!      the step;
//!    * for the fault schedule: the category of the fault;
//!    * for a client's task: the client and the number of the operation.
//!
//!    A fault whose probability is zero draws nothing.
//! 7. Events are totally ordered by (time, arrival), and no collection with an unspecified order is ever iterated.
//!    Simultaneous events run in arrival order, unless the scenario asks for a random order derived from the seed. That
//!    order is drawn sequentially as events arrive, so it is exempt from rule 6. Likewise, the inputs that were queued
//!    during a pause are handled in arrival order, unless the seed orders them.
//! 8. Simulated quantities are integers: nanoseconds, parts per million. Distributions give the
//!    same draws on every platform. Overflow checks are on in every profile.
//! 9. The network may delay, drop, duplicate and reorder messages, and may read a message's *kind*, but never alters a
//!    message. An [adversarial scheduler](subject::AdversarialScheduler) may read everything, but can only add delays.
//!    Only a Byzantine node alters messages, and only those sent from its own machine. Only [`Context::sign`] creates a
//!    [`Signed`](crate::protocol::Signed) value, and it always signs as the calling node.
//! 10. The simulator does not depend on any protocol, and protocols do not use real files, clocks, threads or YAML.
//! 11. The same build, environment and seed give the same fingerprint, regardless of thread count, profile or platform.
//! 12. Once the engine's buffers have grown to their working size, a step does not allocate unless the protocol does.
//!     The buffers are discarded after a panic is caught.
//! 13. **A step is checked once its last effect has taken place.** If a crash interrupts a step, checkers see only the
//!     effects that completed, so they do not see an unfinished flush. (Otherwise, a correct Raft implementation could
//!     appear to violate "one vote per term" because of a vote that never reached the disk.)
//!
//! # Out of scope
//!
//! File I/O, threads, wall clocks, logging and the protocols themselves belong in higher-level crates. This crate does
//! not parse text, except for quantities such as `50ms` and `2%`, which are needed in protocol configs, and `Debug`
//! output.

#![cfg_attr(
    not(feature = "serde"),
    allow(
        dead_code,
        unnameable_types,
        reason = "only the module `engine` uses or exports some items"
    )
)]
#![forbid(unsafe_code)]

// This alias lets the example code import from `sim_core` just as user code does, since the same code is shown in the
// docs.
#[cfg(feature = "testing")]
extern crate self as sim_core;

// The modules are layered. Each module may only import from the modules to its left in this list, which
// `runner/tests/layers.rs` reads and enforces:
//
//     values < contract < environment < observe < check < run < explore < subject < engine
pub mod check;
mod contract;
#[cfg(feature = "serde")]
mod engine;
mod environment;
pub mod explore;
mod observe;
mod run;
pub mod subject;
mod values;

#[cfg(feature = "testing")]
mod example;
#[doc(hidden)]
pub mod internal;

// The public paths do not depend on the layers.
pub use crate::contract::context::Context;
pub use crate::contract::protocol::Protocol;
pub use crate::contract::{files, process};
#[cfg(feature = "serde")]
pub use crate::engine::RunnableSubject;
pub use crate::observe::history;
pub use crate::values::id::{ClientId, MachineId, NodeId, NodeSet, RequestId};
pub use crate::values::time::{Duration, Time};
pub use crate::values::units::ParseQuantityError;

/// Probabilities, random delays, and the generator that draws them. All are the same on every platform.
pub mod chance {
    pub use crate::values::chance::{DelayDistribution, Probability};
    pub use crate::values::rng::KeyedRng;
}

/// Clients, which turn tasks into requests and record the outcome of each operation.
pub mod client {
    pub use crate::contract::client::{
        Client, ClientContext, ClientSetup, ErrorReply, NoClient, NodeResponse, ReplyKind,
        SingleReplyClient, VotingClient,
    };
}

/// The types in the signatures of [`Protocol`] and [`Context`].
pub mod protocol {
    pub use crate::contract::choice::Choice;
    pub use crate::contract::context::{Destination, Effect, EffectAdapter};
    pub use crate::contract::protocol::{
        Cluster, MessageKindId, Never, RecoveredEntry, RecoveredRecords, StorageFormat,
        SyncOutcome, Tag,
    };
    pub use crate::contract::signed::Signed;
    pub use crate::values::id::{Peers, PeersIter};
}

/// The result of checking a property. Tools decide by its kind, and only display its text.
pub mod report {
    pub use crate::values::report::{Evidence, FailureKind, PropertyResult, Reason, ReasonKind};
}
