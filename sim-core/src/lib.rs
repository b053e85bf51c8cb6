//! The engine of a deterministic discrete-event simulator for distributed protocols.
//!
//! A run is a pure function of the build, the environment and the seed. A [`Protocol`] is a pure state machine. The
//! [`Simulation`] owns time, randomness, the network, disks, clocks, crashes, Byzantine nodes and clients, and calls
//! the protocol's handlers.
//!
//! A *process* is one instance of the protocol, from its start until it crashes. It runs on a simulated *machine*,
//! whose disk and clocks outlive it. Each node has one machine, unless it is given a Byzantine twin. Fields and methods
//! call a machine a `seat`, and identify it by a [`MachineId`]. A *step* is one call to a handler, together with its
//! effects.
//!
//! A handler *records* its effects in a [`Context`], and the simulation applies them after the handler returns. This
//! lets a trace print each effect under the event that caused it, an adversary rewrite the effects of a correct node,
//! and a mid-step crash apply only the first few effects. A unit test can simply call a handler and inspect
//! [`Context::effects`].
//!
//! # Example
//!
//! ```
//! use sim_core::client::{ExpectedOutcome, SingleReplyClient, ScriptedTask};
//! use sim_core::fault::{Fault, FaultKind};
//! use sim_core::world::World;
//! use sim_core::{Cluster, Duration, NodeId, MachineId, Setup, Simulation, Time};
//! # use sim_core::example::Highest;
//!
//! let at = |millis| Time::ZERO + Duration::from_millis(millis);
//! let mut world = World::calm(3, at(100));
//! world.network.link.latency = Duration::from_millis(1).into();
//! let kind = FaultKind::Crash { seats: vec![MachineId(0)], mid_step: false };
//! world.faults.push(Fault { at: at(2), until: Some(at(50)), kind });
//!
//! let cluster = Cluster::new(vec![Duration::from_millis(10); 3]);
//! let mut setup = Setup::<Highest, SingleReplyClient<Highest>>::new(1, world, cluster);
//! let (through, expect) = (NodeId(0), Some(ExpectedOutcome::Value(7)));
//! setup.script.push(ScriptedTask { at: at(1), through, task: 7, expect });
//!
//! let mut run = Simulation::new(setup);
//! run.run();
//! assert_eq!(run.violation(), None);
//! // `n0` crashed before it could broadcast 7, and broadcast it after the restart, from its disk.
//! assert_eq!(run.process(MachineId(2)).map(|node| node.seen), Some(7));
//! ```
//!
//! The examples in this crate use the `Highest` protocol, whose source is shown under [`Protocol`]. Unless an example
//! builds its own `setup`, it runs three nodes for 100 ms. Each broadcasts its highest number every 10 ms, a message
//! takes 1 ms, and a client sends 7 to `n0` at the start.
//!
//! # The contract
//!
//! Comments cite these rules by number ("rule 4 in the crate docs"). `tests/engine/contract` has a test for each.
//!
//! 1. A handler runs alone and to completion, at one instant of simulated time: no blocking, no
//!    re-entrancy, no threads.
//! 2. Effects take place in the order in which they were recorded. A crash may happen between any two of them.
//! 3. [`flush`](Context::flush), and so [`persist`](Context::persist), is a barrier: the effects
//!    after it wait until all earlier writes are durable. Meanwhile the node is busy and its inputs
//!    are queued. If the disk fails, the process crashes. [`write`](Context::write) and
//!    [`sync`](Context::sync) do not wait: a crash may lose, tear or keep writes that are not yet
//!    synced. The delay of a timer counts from the instant at which its effect takes place.
//! 4. A crash drops the process (`drop`). Only the disk survives.
//! 5. Timers have names. Setting a timer again replaces it, and a crash cancels all timers of the process. A timer gets
//!    its tie-breaking arrival number (rule 7) when it is set, and keeps it if the engine requeues the timer for a
//!    later deadline.
//! 6. A process sees only its own clocks, which may be wrong. **Every random draw is keyed by its purpose**, so
//!    removing one fault, message or draw does not affect any other. The keys are:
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
//!    order is drawn sequentially as events arrive, so it is exempt from rule 6.
//! 8. Simulated quantities are integers: nanoseconds, parts per million. Distributions give the
//!    same draws on every platform. Overflow checks are on in every profile.
//! 9. The network may delay, drop, duplicate and reorder messages, and may read a message's *kind*, but never alters a
//!    message. An adversarial [`scheduler`] may read everything, but can only add delays. Only an
//!    [`Adversary`](adversary::Adversary) alters messages, and only those sent from its own machine. Only
//!    [`Context::sign`] creates a [`Signed`](signed::Signed) value, and it always signs as the calling node.
//! 10. The simulator does not depend on any protocol, and protocols do not use real files, clocks, threads or YAML.
//! 11. The same build, environment and seed give the same fingerprint, regardless of thread count, profile or platform.
//! 12. A step allocates nothing once the buffers are warm, unless the protocol does. After a caught
//!     panic the simulation's buffers are discarded.
//! 13. **A step is checked once its last effect has taken place.** If a crash interrupts a step, checkers see only the
//!     effects that took place, which excludes an unfinished flush. (Otherwise a vote that is in memory but not yet on
//!     disk would violate "one vote per term" in a correct Raft.)
//!
//! # Out of scope
//!
//! File I/O, threads, wall clocks, logging and the protocols themselves belong in higher-level crates. The only text
//! that this crate parses is quantities with [`units`], because protocol configs contain them.

#![forbid(unsafe_code)]

// Lets the example code, which is also included in the docs, import from `sim_core` as users do.
#[cfg(feature = "testing")]
extern crate self as sim_core;

// The modules form layers, and each imports only from those to its left:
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

// The public paths are flat, and do not expose the folder structure.
pub use contract::{choice, client, context, decide, files, process, protocol, signed};
pub use environment::{adversary, fault, schedule, swarm, trap, world};
pub use observe::{events, history, trace};
pub use run::{counters, scheduler, sim};
pub use values::{chance, hash, id, rng, time, units};

pub use context::Context;
pub use id::{MachineId, NodeId, RequestId, Seat};
pub use protocol::{Cluster, Protocol};
pub use run::node::Status;
pub use sim::{Setup, Simulation};
pub use time::{Duration, Time};
pub use values::fate::{DeliveryOutcome, Fate};
