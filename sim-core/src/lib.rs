//! The engine of a deterministic discrete-event simulator for distributed protocols.
//!
//! **To test a crate, start with `sim_runner::Test`.** Its package, `sim-runner-lib`, is the only dependency that you
//! need, and its prelude has the usual items of this crate.
//!
//! A run is a pure function of the build, the environment and the seed. A [`Protocol`] is a pure state machine. The
//! [`Simulation`] owns time, randomness, the network, disks, clocks, crashes, Byzantine nodes and clients, and calls
//! the protocol's handlers.
//!
//! A *process* is one instance of the protocol, from the time it starts until it crashes. It runs on a simulated
//! *machine*, whose disk and clocks survive the crash. Each node has one machine, unless it is given a Byzantine twin.
//! A machine is identified by a [`MachineId`], and is called a `seat` in the names of fields and methods. A *step* is
//! one call to a handler, together with its effects.
//!
//! A handler *records* its effects in a [`Context`], and the simulation applies them after the handler returns. Because
//! effects are plain data, a trace can print each effect under the event that caused it, and an adversary can rewrite
//! the effects of a correct node. A crash in the middle of a step is simulated by applying only the first few effects.
//! A unit test can simply call a handler and inspect [`Context::effects`].
//!
//! # Example
//!
//! ```
//! use sim_core::client::{Expectation, SingleReplyClient, ScriptedTask};
//! use sim_core::fault::{Fault, FaultKind};
//! use sim_core::world::Plan;
//! use sim_core::{Cluster, Duration, NodeId, MachineId, SimulationSetup, Simulation, Time};
//! # use sim_core::example::MaxGossipNode;
//!
//! let at = |millis| Time::ZERO + Duration::from_millis(millis);
//! let mut world = Plan::calm(3, at(100));
//! world.network.link.latency = Duration::from_millis(1).into();
//! let kind = FaultKind::Crash { seats: vec![MachineId(0)], mid_step: false };
//! world.faults.push(Fault::new(at(2), Some(at(50)), kind));
//!
//! let cluster = Cluster::new(vec![Duration::from_millis(10); 3]);
//! let mut setup = SimulationSetup::<MaxGossipNode, SingleReplyClient<MaxGossipNode>>::new(1, world, cluster);
//! let (through, expect) = (NodeId(0), Some(Expectation::Reply(7)));
//! setup.script.push(ScriptedTask { at: at(1), through, task: 7, expect });
//!
//! let mut run = Simulation::new(setup);
//! run.run();
//! assert_eq!(run.violation(), None);
//! // `n0` crashed before it could broadcast 7. After restarting, it read 7 from its disk and broadcast it.
//! assert_eq!(run.process(MachineId(2)).map(|node| node.seen), Some(7));
//! ```
//!
//! The examples in this crate use the `MaxGossipNode` protocol, whose source is shown under [`Protocol`]. Unless an
//! example builds its own `setup`, it runs three nodes for 100 ms. Every 10 ms, each node broadcasts the highest number
//! it has seen. Messages take 1 ms to arrive, and a client sends the number 7 to `n0` at the start of the run.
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
//!    during a pause are handled in arrival order, unless [the seed orders them](world::Plan::seeded_resume).
//! 8. Simulated quantities are integers: nanoseconds, parts per million. Distributions give the
//!    same draws on every platform. Overflow checks are on in every profile.
//! 9. The network may delay, drop, duplicate and reorder messages, and may read a message's *kind*, but never alters a
//!    message. An adversarial [`scheduler`] may read everything, but can only add delays. Only an
//!    [`Adversary`](adversary::Adversary) alters messages, and only those sent from its own machine. Only
//!    [`Context::sign`] creates a [`Signed`](signed::Signed) value, and it always signs as the calling node.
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
//! not parse text, except for quantities with [`units`], which are needed in protocol configs, and `Debug` output.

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
#[cfg(feature = "serde")]
pub mod engine;
#[cfg(feature = "testing")]
#[doc(hidden)]
pub mod example;
pub mod explore;
pub mod subject;

mod contract;
mod environment;
mod observe;
mod run;
mod values;

// Re-export at the crate root, so that public paths do not depend on the folder structure.
pub use contract::{choice, client, context, decide, files, process, protocol, signed};
#[doc(hidden)]
pub use environment::timing;
pub use environment::{adversary, fault, schedule, trap, world};
pub use observe::{events, history, trace};
pub use run::{counters, scheduler, sim};
pub use values::{chance, debug_tree, hash, id, report, rng, time, units};

pub use context::Context;
pub use id::{MachineId, NodeId, RequestId};
pub use protocol::{Cluster, Protocol};
pub use run::node::ProcessStatus;
pub use sim::{Simulation, SimulationSetup};
pub use time::{Duration, Time};
pub use values::fate::DeliveryOutcome;
