//! Async code as a process: a [`Program`] is an `async fn`, and a [`Process`] runs it as a [`Protocol`].
//!
//! This echo server answers every number, and its client asks again until it has the answer:
//!
//! ```
//! use sim_core::process::{Node, Process, Program};
//! use sim_core::protocol::Never;
//! use sim_core::{Duration, NodeId};
//!
//! struct Echo;
//!
//! impl Program for Echo {
//!     type Config = ();
//!     type Message = u64;
//!     type Request = Never;
//!     type Reply = Never;
//!     type Record = Never;
//!     type State = u64;
//!
//!     async fn run(node: Node<Self>) {
//!         while node.me() == NodeId(0) {
//!             let (from, number) = node.receive().await;
//!             node.send(from, number);
//!         }
//!         for number in 1.. {
//!             loop {
//!                 node.send(NodeId(0), number);
//!                 let answer = node.timeout(Duration::from_millis(50), node.receive()).await;
//!                 if answer.is_some_and(|(_, echo)| echo == number) {
//!                     break;
//!                 }
//!             }
//!             node.publish(number);
//!         }
//!     }
//! }
//! #
//! # use sim_core::chance::Chance;
//! # use sim_core::{Cluster, Seat, Setup, Simulation, Time, world::World};
//!
//! // Half of the messages are lost.
//! let mut world = World::calm(2, Time::ZERO + Duration::from_secs(10));
//! world.network.link.latency = Duration::from_millis(10).into();
//! world.network.link.loss = Chance::from_percent(50);
//! let mut run = Simulation::<Process<Echo>>::new(Setup::new(1, world, Cluster::new(vec![(); 2])));
//! run.run();
//! assert!(*run.process(Seat(1)).expect("no node crashed").state() > 50);
//! ```
//!
//! # How it runs
//!
//! Every input of a process (its start, a message, a request, a timer, a sync that is over) is one step: it wakes the
//! tasks that wait for it, and these run until each of them waits again. No simulated time passes meanwhile, and no
//! other node runs. The effects of the step are those that the tasks recorded, so stories, shrinking, fingerprints,
//! Byzantine nodes and crashes in the midst of a step work as for a protocol of handlers.
//!
//! - Tasks run in the order in which they were woken. Nothing depends on threads or real time.
//! - A crash drops the process at its `.await`, with every task (rule 4). The next one begins at the top of
//!   [`run`](Program::run) and finds the durable records with [`Node::recover`].
//! - Disk syncs do not block the node. After `node.write(record)` a reply is safe only behind
//!   `node.sync().await`.
//! - All sleeps share the timer [`Sleep`], which is set for the earliest.
//! - When `run` returns, its spawned tasks go on. A node without tasks stays up and ignores its inputs.
//!
//! # Other crates
//!
//! Futures that need no runtime, thread or clock of their own work here: `join!`, `select_biased!`,
//! `FuturesUnordered` and the channels of `futures`, or `tokio::sync`. `select!` of `futures` and of `tokio` tries its
//! branches in an order that the seed does not decide, so a run may differ from its repetition; use `select_biased!`,
//! or `biased;` in that of `tokio`, or [`race`].
//!
//! # Limits
//!
//! A future can be neither copied nor compared, so a program cannot be [explored](crate::explore), which needs both.

mod channel;
#[doc(hidden)]
pub mod host;
mod mailbox;
mod node;
mod race;
mod shared;
mod sleepers;
mod syncs;
mod tasks;
mod thread;

use std::cell::Ref;
use std::fmt;
use std::future::Future;
use std::hash::Hash;
use std::rc::Rc;

pub use self::channel::{Receiver, Sender, channel};
pub use self::node::Node;
pub use self::race::{Either, race};
use self::shared::Shared;
pub use self::syncs::DiskFailed;
pub use self::tasks::Task;
use self::tasks::Tasks;
pub use self::thread::{give_threads, on_own_thread};
use crate::contract::context::Context;
use crate::contract::protocol::{Cluster, DiskDone, Kind, Medium, Protocol, Recovered};
use crate::values::id::{NodeId, RequestId};

/// The program of a node, as async code. [`Process`] makes a [`Protocol`] of it.
///
/// ```
/// use sim_core::process::{Node, Program};
///
/// /// Answers each request when its record is durable, and goes on with others meanwhile.
/// struct Ledger;
///
/// impl Program for Ledger {
/// #   type Config = ();
/// #   type Message = sim_core::protocol::Never;
///     type Request = u64;
///     type Reply = &'static str;
///     type Record = u64;
///     type State = Vec<u64>;
///     // …
///
///     async fn run(node: Node<Self>) {
///         node.publish(node.recover().records().collect());
///         loop {
///             let (id, entry) = node.request().await;
///             let saved = node.persist(entry);
///             node.spawn({
///                 let node = node.clone();
///                 async move {
///                     saved.await;
///                     node.update(|entries| entries.push(entry));
///                     node.reply(id, "done");
///                 }
///             });
///         }
///     }
/// }
/// # use sim_core::{Cluster, Context, NodeId, Protocol, RequestId, id::ClientId, process::Process};
/// # use sim_core::protocol::{DiskDone, Tag};
/// # let mut ledger = Process::<Ledger>::new(NodeId(0), &Cluster::new(vec![()]));
/// # let mut cx = Context::bare(NodeId(0), 1);
/// # ledger.on_start(&mut cx);
/// # ledger.on_request(&mut cx, RequestId { client: ClientId(0), number: 1 }, 7);
/// # assert_eq!(cx.take_effects(), ["write 7", "sync 1"]);
/// # ledger.on_disk(&mut cx, DiskDone::Synced(Tag(1)));
/// # assert_eq!(cx.effects(), ["=> c1#1 \"done\""]);
/// ```
pub trait Program: Sized + 'static {
    /// One node's constants: role, timeouts, limits.
    type Config: Clone + fmt::Debug;
    /// The messages between nodes. Cloned once for each receiver.
    type Message: Clone + fmt::Debug + Hash;
    /// The requests of clients; [`Never`](crate::protocol::Never) if there are none.
    type Request: Clone + fmt::Debug + Hash;
    /// The answers to clients.
    type Reply: Clone + fmt::Debug + Hash;
    /// The records on disk; [`Never`](crate::protocol::Never) if it stores nothing.
    type Record: Clone + fmt::Debug + Hash;
    /// The part of its state that invariants, goals and stories see: the last value that it [published](Node::publish).
    type State: Default + fmt::Debug;

    /// The medium of its records: a log, unless they are calls to a file system.
    const DISK: Medium<Self::Record> = Medium::LOG;

    /// Runs from the start of the process to its crash. Write it as `async fn run(node: Node<Self>)`.
    fn run(node: Node<Self>) -> impl Future<Output = ()> + 'static;

    /// The kind of a message, as [`Protocol::kind`].
    fn kind(message: &Self::Message) -> Kind {
        let _ = message;
        Kind(0)
    }

    /// The role of a process with this state, in a word (`"leader"`): for traces and for aiming faults.
    fn role(state: &Self::State) -> &'static str {
        let _ = state;
        "node"
    }
}

/// A process that runs a [`Program`].
///
/// ```
/// use sim_core::check::{Invariant, Step};
/// use sim_core::process::{Process, Program};
///
/// /// The number that a node publishes never falls.
/// #[derive(Clone, Default, Hash)]
/// struct NeverFalls(Vec<u64>);
///
/// impl<A: Program<State = u64>> Invariant<Process<A>> for NeverFalls {
///     fn observe(&mut self, step: &Step<'_, Process<A>>) -> Result<(), String> {
///         let Some(process) = step.state else { return Ok(()) };
///         let (node, number) = (step.node.index(), *process.state());
///         self.0.resize(self.0.len().max(node + 1), 0);
///         let before = std::mem::replace(&mut self.0[node], number);
///         if number < before { Err(format!("{} fell from {before}", step.node)) } else { Ok(()) }
///     }
/// }
/// ```
pub struct Process<A: Program> {
    shared: Rc<Shared<A>>,
    tasks: Tasks,
}

/// The one timer of a [`Process`]: it fires when the next sleep or timeout of a task is over.
///
/// ```
/// use sim_core::process::{Process, Sleep};
/// # use sim_core::process::{Node, Program};
/// # use sim_core::protocol::Never;
/// # use sim_core::{Cluster, Context, Duration, NodeId, Protocol};
/// # struct Sleepy;
/// # impl Program for Sleepy {
/// #     type Config = ();
/// #     type Message = Never;
/// #     type Request = Never;
/// #     type Reply = Never;
/// #     type Record = Never;
/// #     type State = ();
///
/// async fn run(node: Node<Self>) {
///     node.sleep(Duration::from_millis(20)).await;
///     node.reached("awake");
/// }
/// # }
/// # let mut process = Process::<Sleepy>::new(NodeId(0), &Cluster::new(vec![()]));
/// # let mut cx = Context::bare(NodeId(0), 1);
///
/// process.on_start(&mut cx);
/// assert_eq!(cx.take_effects(), ["timer Sleep in 20ms"]);
/// process.on_timer(&mut cx, Sleep);
/// assert_eq!(cx.take_effects(), ["reached awake"]);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Sleep;

impl<A: Program> Process<A> {
    /// The state that the program published last.
    #[must_use]
    pub fn state(&self) -> Ref<'_, A::State> {
        self.shared.state.borrow()
    }

    /// One step: an input wakes tasks, and they run until each waits again.
    fn step(&mut self, cx: &mut Context<Self>, input: impl FnOnce(&Shared<A>)) {
        assert!(
            !self.tasks.have_strayed(),
            "a task of {} was woken while that node was not running: nodes must not share channels, locks or threads",
            self.shared.me
        );
        let _in_step = self.tasks.begin_step();
        self.shared.enter(cx);
        input(&self.shared);
        self.tasks.run(&self.shared.orders, || self.shared.has_halted());
        self.shared.leave(cx);
    }
}

impl<A: Program> Protocol for Process<A> {
    type Config = A::Config;
    type Message = A::Message;
    type Timer = Sleep;
    type Request = A::Request;
    type Reply = A::Reply;
    type Record = A::Record;

    const DISK: Medium<A::Record> = A::DISK;
    const IS_SERVICE: bool = A::DISK.files.is_some();

    fn new(me: NodeId, cluster: &Cluster<A::Config>) -> Self {
        Self { shared: Shared::new(me, cluster), tasks: Tasks::new() }
    }

    fn restore(&mut self, found: Recovered<A::Record>) {
        self.shared.found.replace(found);
        self.shared.has_crashed.set(true);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let node = Node::new(Rc::clone(&self.shared));
        self.step(cx, |shared| drop(shared.orders.spawn(A::run(node))));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: A::Message) {
        if !self.tasks.is_empty() {
            self.step(cx, |shared| shared.messages.put((from, message)));
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: A::Request) {
        if !self.tasks.is_empty() {
            self.step(cx, |shared| shared.requests.put((id, request)));
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Sleep: Sleep) {
        let now = cx.now();
        self.step(cx, |shared| sleepers::Sleepers::fire(&shared.sleepers, now));
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: DiskDone) {
        self.step(cx, |shared| syncs::Syncs::end(&shared.syncs, done));
    }

    fn kind(message: &A::Message) -> Kind {
        A::kind(message)
    }

    fn role(&self) -> &'static str {
        A::role(&self.state())
    }
}

/// A crash drops every task where it waits (rule 4).
impl<A: Program> Drop for Process<A> {
    fn drop(&mut self) {
        self.shared.end();
        self.tasks.clear(&self.shared.orders);
    }
}

impl<A: Program> fmt::Debug for Process<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.state(), f)
    }
}
