//! Support for writing nodes as async code. A [`Program`] defines a node as an `async fn`, and [`Process`] wraps it so
//! that it implements [`Protocol`].
//!
//! In this example, a server echoes every number, and a client retries until it receives the echo:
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
//! # use sim_core::chance::Probability;
//! # use sim_core::internal::plan::Plan;
//! # use sim_core::internal::{Simulation, SimulationSetup};
//! # use sim_core::protocol::Cluster;
//! # use sim_core::{MachineId, Time};
//! #
//! # // Half of the messages are lost.
//! # let mut plan = Plan::calm(2, Time::ZERO + Duration::from_secs(10));
//! # plan.network.link.latency = Duration::from_millis(10).into();
//! # plan.network.link.loss = Probability::from_percent(50);
//! # let mut run = Simulation::<Process<Echo>>::new(SimulationSetup::new(1, plan, Cluster::new(vec![(); 2])));
//! # run.run();
//! # assert!(*run.process(MachineId(1)).expect("no node crashed").state() > 50);
//! ```
//!
//! # How it runs
//!
//! Each input (startup, a message, a request, a timer or a completed sync) causes one step. The step wakes the tasks
//! that were waiting for the input and runs them until all are blocked again. Meanwhile no simulated time passes and no
//! other node runs. The tasks record ordinary effects, so traces, shrinking, fingerprints, Byzantine nodes and mid-step
//! crashes all work as they do for a state machine.
//!
//! - Tasks run in the order in which they were woken. Nothing depends on threads or real time.
//! - A crash drops all tasks at their current `.await` (rule 4 in the crate docs). The restarted process begins at the
//!   top of [`run`](Program::run), and reads the durable records with [`Node::recover`].
//! - Disk syncs do not block the node. After `node.write(record)`, it is only safe to reply once `node.sync().await`
//!   has succeeded.
//! - A panic of `run` itself, in the step in which it receives the error of a failed sync, counts as
//!   [`Node::exit_with_error`]. Every other panic fails the run.
//! - All sleeps share one timer, [`Sleep`], which is set to the earliest deadline.
//! - Spawned tasks keep running after `run` returns. A node without tasks stays up and ignores its inputs.
//!
//! # Other crates
//!
//! Any future that does not need its own runtime, thread or clock works here, including `tokio::sync` and the channels,
//! `join!`, `select_biased!` and `FuturesUnordered` from `futures`. However, the `select!` macros in `futures` and
//! `tokio` poll their branches in a random order that the seed does not control, which makes runs irreproducible. Use
//! `select_biased!`, tokio's `biased;` option or [`race`] instead.
//!
//! # Limits
//!
//! A program cannot be [explored](crate::explore) exhaustively, because futures cannot be cloned or compared.

mod channel;
mod failed_syncs;
pub(crate) mod host;
mod mailbox;
mod node;
mod race;
mod shared;
mod sleepers;
mod syncs;
mod tasks;
pub(crate) mod thread;

use std::cell::Ref;
use std::fmt;
use std::future::Future;
use std::hash::Hash;
use std::rc::Rc;

pub use self::channel::{Receiver, Sender, channel};
use self::host::ConnectionBreak;
pub use self::node::Node;
pub use self::race::{Either, race};
use self::shared::SharedState;
pub use self::syncs::SyncError;
use self::tasks::Executor;
pub use self::tasks::Task;
use crate::contract::context::Context;
use crate::contract::protocol::machine::MachineHooks;
use crate::contract::protocol::{
    Cluster, MessageKindId, Protocol, RecoveredRecords, StorageFormat, SyncOutcome,
};
use crate::values::id::{NodeId, RequestId};
use crate::values::report::{Evidence, FailureKind, fail_run};

/// A node's behaviour, written as async code. Wrap it in a [`Process`] to get a [`Protocol`].
///
/// ```
/// use sim_core::process::{Node, Program};
///
/// /// Answers each request once its record is durable, handling other requests meanwhile.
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
/// # use sim_core::process::Process;
/// # use sim_core::protocol::{Cluster, SyncOutcome, Tag};
/// # use sim_core::{ClientId, Context, NodeId, Protocol, RequestId};
/// # let mut ledger = Process::<Ledger>::new(NodeId(0), &Cluster::new(vec![()]));
/// # let mut cx = Context::bare(NodeId(0), 1);
/// # ledger.on_start(&mut cx);
/// # ledger.on_request(&mut cx, RequestId { client: ClientId(0), number: 1 }, 7);
/// # assert_eq!(cx.take_effects(), ["write 7", "sync 1"]);
/// # ledger.on_disk(&mut cx, SyncOutcome::Synced(Tag(1)));
/// # assert_eq!(cx.effects(), ["=> c1#1 \"done\""]);
/// ```
pub trait Program: Sized + 'static {
    /// A node's configuration, such as its role, timeouts and limits.
    type Config: Clone + fmt::Debug;
    /// A message between nodes. It is cloned once for each receiver.
    type Message: Clone + fmt::Debug + Hash;
    /// A client request, or [`Never`](crate::protocol::Never) if there are no clients.
    type Request: Clone + fmt::Debug + Hash;
    /// A reply to a client.
    type Reply: Clone + fmt::Debug + Hash;
    /// A record on disk, or [`Never`](crate::protocol::Never) if the program stores nothing.
    type Record: Clone + fmt::Debug + Hash;
    /// The state that the program makes visible to checkers and traces by [publishing](Node::publish) it.
    type State: Default + fmt::Debug;

    /// How records are stored: in a log (the default) or as file system calls.
    const DISK: StorageFormat<Self::Record> = StorageFormat::LOG;

    /// The entry point, called each time the process starts. Implement it as `async fn run(node: Node<Self>)`.
    fn run(node: Node<Self>) -> impl Future<Output = ()> + 'static;

    /// Returns the kind of a message. See [`Protocol::kind`].
    fn kind(message: &Self::Message) -> MessageKindId {
        let _ = message;
        MessageKindId(0)
    }

    /// Returns the role, such as `"leader"`, of a process that is in the given state. Roles appear in traces, and a
    /// fault can select its target by role.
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
/// /// Checks that the number published by a node never decreases.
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
    shared: Rc<SharedState<A>>,
    tasks: Executor,
    /// The faults that the next step must pass on, because no task may be woken between steps.
    connection_breaks: Vec<ConnectionBreak>,
}

/// The single timer that a [`Process`] uses for all of its sleeps and timeouts. It fires at the earliest of their
/// deadlines.
///
/// ```
/// use sim_core::process::{Process, Sleep};
/// # use sim_core::process::{Node, Program};
/// # use sim_core::protocol::{Cluster, Never};
/// # use sim_core::{Context, Duration, NodeId, Protocol};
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
    /// Returns the most recently published state.
    #[must_use]
    pub fn state(&self) -> Ref<'_, A::State> {
        self.shared.state.borrow()
    }

    /// Runs one step: delivers the input, then polls the woken tasks until all are blocked again.
    fn step(&mut self, cx: &mut Context<Self>, input: impl FnOnce(&SharedState<A>)) {
        if self.tasks.was_woken_outside_step() {
            let text = format!(
                "a task of {} was woken while that node was not running: nodes must not share channels, locks or threads",
                self.shared.me
            );
            fail_run(Evidence::new(FailureKind::ForeignWake, text));
        }
        let _in_step = self.tasks.begin_step();
        self.shared.enter(cx);
        if Self::IS_SERVICE && !self.connection_breaks.is_empty() {
            self.connection_breaks.drain(..).for_each(|how| self.shared.connection_breaks.put(how));
        }
        input(&self.shared);
        if self.shared.has_failed_sync.get() {
            failed_syncs::run_tasks(&mut self.tasks, &self.shared);
        } else {
            self.tasks.run(&self.shared.commands, |_| self.shared.has_halted());
        }
        self.shared.leave(cx);
    }

    /// Returns the timer that starts a step, if the kernel or a timer has woken tasks during the pause.
    fn on_resume(&mut self) -> Option<Sleep> {
        self.tasks.thaw().then(|| {
            self.shared.sleepers.borrow_mut().disarm();
            Sleep
        })
    }

    /// Keeps the fault for the next step, and returns the timer that starts that step. Only a service has connections.
    fn on_connection_break(&mut self, how: ConnectionBreak) -> Option<Sleep> {
        Self::IS_SERVICE.then(|| {
            self.connection_breaks.push(how);
            self.shared.sleepers.borrow_mut().disarm();
            Sleep
        })
    }
}

impl<A: Program> Protocol for Process<A> {
    type Config = A::Config;
    type Message = A::Message;
    type Timer = Sleep;
    type Request = A::Request;
    type Reply = A::Reply;
    type Record = A::Record;

    const DISK: StorageFormat<A::Record> = A::DISK;
    const IS_SERVICE: bool = A::DISK.files.is_some();
    const MACHINE: Option<MachineHooks<Self>> = Some(MachineHooks {
        on_pause: |process| process.tasks.freeze(&process.shared.commands),
        runs_only_kernel: |process| Self::IS_SERVICE && process.tasks.is_frozen(),
        on_resume: Self::on_resume,
        on_connection_break: Self::on_connection_break,
        ..MachineHooks::DEFAULT
    });

    fn new(me: NodeId, cluster: &Cluster<A::Config>) -> Self {
        Self {
            shared: SharedState::new(me, cluster),
            tasks: Executor::new(),
            connection_breaks: Vec::new(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<A::Record>) {
        self.shared.found.replace(found);
        self.shared.has_crashed.set(true);
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.shared.mount_point.replace(cx.machine.mount_point.clone());
        self.shared.supervision.replace(cx.machine.supervision.clone());
        let node = Node::new(Rc::clone(&self.shared));
        self.step(cx, |shared| drop(shared.commands.spawn(A::run(node))));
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
        self.step(cx, |shared| sleepers::SleepQueue::fire(&shared.sleepers, now));
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        if matches!(done, SyncOutcome::Failed(_)) {
            self.shared.has_failed_sync.set(true);
        }
        self.step(cx, |shared| syncs::PendingSyncs::end(&shared.syncs, done));
    }

    fn kind(message: &A::Message) -> MessageKindId {
        A::kind(message)
    }

    fn role(&self) -> &'static str {
        A::role(&self.state())
    }
}

/// A crash drops every task at its current `.await` (rule 4 in the crate docs).
impl<A: Program> Drop for Process<A> {
    fn drop(&mut self) {
        self.shared.end();
        self.tasks.clear(&self.shared.commands);
    }
}

impl<A: Program> fmt::Debug for Process<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.state(), f)
    }
}
