//! A program's interface to the network, disk, clocks and clients.

use std::fmt;
use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::sync::Arc;
use std::task::Poll;

use rand_chacha::ChaCha8Rng;

use super::Program;
use super::host::{ConnectionBreak, TASK_DELAY};
use super::mailbox::ReceiveFuture;
use super::shared::SharedState;
use super::sleepers::SleepFuture;
use super::syncs::{SyncError, SyncFuture};
use super::tasks::Task;
use crate::contract::context::SourceLocation;
use crate::contract::files::model::MountPoint;
use crate::contract::protocol::RecoveredRecords;
use crate::contract::signed::Signed;
use crate::contract::supervision::Supervision;
use crate::values::chance::{DelayDistribution, Probability};
use crate::values::id::{NodeId, NodeSet, Peers, RequestId};
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};

/// The handle that a [`Program`] uses to send and receive messages, access the disk and read the clocks of its
/// simulated node. To use the handle in several tasks, give each task a clone.
///
/// Side effects, such as sending a message, do not happen immediately. They are recorded, and the engine applies them
/// once all of the node's tasks are blocked (rule 2 in the crate docs).
///
/// The futures returned by this type's methods are cancel safe. For example, if the future from
/// [`receive`](Self::receive) is dropped before it completes, no message is lost.
///
/// ```
/// use sim_core::process::{Either, Node, Program, race};
/// use sim_core::protocol::Never;
///
/// /// A counter that clients increase and other nodes can query.
/// struct Counter;
///
/// impl Program for Counter {
///     type Config = ();
///     type Message = Option<u64>;
///     type Request = u64;
///     type Reply = u64;
///     type Record = Never;
///     type State = u64;
///
///     async fn run(node: Node<Self>) {
///         let mut count = 0;
///         loop {
///             match race(node.receive(), node.request()).await {
///                 Either::Left((from, None)) => node.send(from, Some(count)),
///                 Either::Left((_, Some(other))) => count = count.max(other),
///                 Either::Right((id, more)) => {
///                     count += more;
///                     node.reply(id, count);
///                 }
///             }
///             node.publish(count);
///         }
///     }
/// }
/// # use sim_core::process::Process;
/// # use sim_core::protocol::Cluster;
/// # use sim_core::{ClientId, Context, NodeId, Protocol, RequestId};
/// # let mut counter = Process::<Counter>::new(NodeId(0), &Cluster::new(vec![(); 2]));
/// # let mut cx = Context::bare(NodeId(0), 2);
/// # counter.on_start(&mut cx);
/// # counter.on_request(&mut cx, RequestId { client: ClientId(0), number: 1 }, 7);
/// # counter.on_message(&mut cx, NodeId(1), None);
/// # assert_eq!(cx.effects(), ["=> c1#1 7", "-> n1 Some(7)"]);
/// ```
pub struct Node<A: Program> {
    shared: Rc<SharedState<A>>,
}

/// Methods for accessing the node's identity, clocks and published state.
impl<A: Program> Node<A> {
    /// Returns this node's ID.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.shared.me
    }

    /// Returns the IDs of all nodes except this one.
    #[must_use]
    pub fn peers(&self) -> Peers {
        self.shared.cx().peers()
    }

    /// Returns this node's configuration.
    #[must_use]
    pub fn config(&self) -> &A::Config {
        &self.shared.config
    }

    /// Returns the name of the [embedded flaw](crate::subject::Flaw::is_embedded) that is enabled on this node, if any.
    #[must_use]
    pub fn mutant(&self) -> Option<&'static str> {
        self.shared.mutant
    }

    /// Reads the node's monotonic clock, which may run fast or slow (rule 6 in the crate docs).
    #[must_use]
    pub fn now(&self) -> Time {
        self.shared.cx().now()
    }

    /// Reads the node's wall clock, which may be skewed and may jump in either direction.
    #[must_use]
    pub fn wall(&self) -> Time {
        self.shared.cx().wall()
    }

    /// Whether a node that generates its own load should stop. See
    /// [`Context::should_stop_workload`](crate::Context::should_stop_workload).
    #[must_use]
    pub fn should_stop_workload(&self) -> bool {
        self.shared.cx().should_stop_workload()
    }

    /// Returns the records that were on disk when the process started, oldest first. The records are moved out, so
    /// calling this again returns no records.
    #[must_use]
    pub fn recover(&self) -> RecoveredRecords<A::Record> {
        self.shared.found.replace(RecoveredRecords::new(Vec::new()))
    }

    /// Whether this process was restarted after a crash.
    #[must_use]
    pub fn has_crashed(&self) -> bool {
        self.shared.has_crashed.get()
    }

    /// Replaces the state that is visible to checkers and traces.
    pub fn publish(&self, state: A::State) {
        let before = self.shared.state.replace(state);
        drop(before);
    }

    /// Modifies the state that is visible to checkers and traces.
    pub fn update<T>(&self, change: impl FnOnce(&mut A::State) -> T) -> T {
        change(&mut self.shared.state.borrow_mut())
    }
}

// Only the other crates of this repository use these.
#[doc(hidden)]
impl<A: Program> Node<A> {
    /// Returns the place where this process can attach a file system.
    #[must_use]
    pub fn mount_point(&self) -> Option<Arc<MountPoint>> {
        self.shared.mount_point.borrow().clone()
    }

    /// Returns the values that outlive this process, and that no fault touches.
    #[must_use]
    pub fn supervision(&self) -> Supervision {
        self.shared.supervision.borrow_mut().get_or_insert_default().clone()
    }

    /// Attributes the following effects to `line` instead of to their callers, or stops doing so. Returns the previous
    /// setting. A library that wraps this handle uses it to pass on the position of its own caller.
    pub fn attribute_to(&self, line: Option<SourceLocation>) -> Option<SourceLocation> {
        std::mem::replace(&mut self.shared.cx().origin, line)
    }

    /// Records that the code at `line` has read the input of this step.
    pub fn read_at(&self, line: SourceLocation) {
        self.shared.cx().reader.get_or_insert(line);
    }
}

/// Methods that wait for inputs or for time to pass.
impl<A: Program> Node<A> {
    /// Waits for the next message and returns it with its sender. Messages are queued in arrival order.
    pub fn receive(&self) -> impl Future<Output = (NodeId, A::Message)> + Unpin + use<A> {
        NextItemFuture(self.shared.messages.take())
    }

    /// Waits for the next client request. It can be answered at any later time, with [`reply`](Self::reply) or
    /// [`redirect`](Self::redirect).
    pub fn request(&self) -> impl Future<Output = (RequestId, A::Request)> + Unpin + use<A> {
        NextItemFuture(self.shared.requests.take())
    }

    /// Waits for the next fault that breaks the node's TCP connections. The network stack must carry it out.
    #[doc(hidden)]
    pub fn connection_break(&self) -> impl Future<Output = ConnectionBreak> + Unpin + use<A> {
        NextItemFuture(self.shared.connection_breaks.take())
    }

    /// Sleeps for `delay`, as measured by the node's own clock. If `delay` is a range, a random duration is chosen from
    /// it.
    #[track_caller]
    pub fn sleep<D: Into<DelayDistribution>>(
        &self,
        delay: D,
    ) -> impl Future<Output = ()> + Unpin + use<A, D> {
        let length = match delay.into() {
            DelayDistribution::Fixed(length) => length,
            drawn => {
                let entropy = self.shared.cx().choices_mut().entropy();
                drawn.draw(&mut RngKey::new(entropy).draw())
            }
        };
        self.sleep_until(self.now().saturating_add(length))
    }

    /// Sleeps until the node's own clock reaches `end`.
    #[track_caller]
    pub fn sleep_until(&self, end: Time) -> impl Future<Output = ()> + Unpin + use<A> {
        SleepFuture::until(&self.shared.sleepers, end)
    }

    /// Waits for `future` for at most `delay`. On timeout, drops the future and returns `None`.
    #[track_caller]
    pub fn timeout<D: Into<DelayDistribution>, F: Future>(
        &self,
        delay: D,
        future: F,
    ) -> impl Future<Output = Option<F::Output>> + use<A, D, F> {
        let mut over = self.sleep(delay);
        async move {
            let mut future = pin!(future);
            poll_fn(|cx| match future.as_mut().poll(cx) {
                Poll::Ready(output) => Poll::Ready(Some(output)),
                Poll::Pending => Pin::new(&mut over).poll(cx).map(|()| None),
            })
            .await
        }
    }
}

/// Methods that access the disk. A crash may lose any write that is not yet durable.
impl<A: Program> Node<A> {
    /// Writes a record to disk. The record can be lost in a crash until a subsequent [`sync`](Self::sync) has
    /// completed.
    #[track_caller]
    pub fn write(&self, record: A::Record) {
        self.shared.cx().write(record);
    }

    /// Atomically replaces the contents of the disk with `records`. This becomes durable with the next
    /// [`sync`](Self::sync).
    #[track_caller]
    pub fn checkpoint(&self, records: Vec<A::Record>) {
        self.shared.cx().checkpoint(records);
    }

    /// Makes all earlier writes durable. The sync starts immediately, and other tasks keep running while it is in
    /// progress.
    #[track_caller]
    pub fn sync(&self) -> impl Future<Output = Result<(), SyncError>> + Unpin + use<A> {
        let sync = SyncFuture::new(&self.shared.syncs);
        self.shared.cx().sync(sync.tag());
        sync
    }

    /// Makes all earlier writes durable. This blocks the whole node, so later effects from any task are held back until
    /// the flush completes (rule 3 in the crate docs). If the disk fails, the process crashes.
    #[track_caller]
    pub fn flush(&self) {
        self.shared.cx().flush();
    }

    /// Writes a record and waits until it is durable. If the disk fails, the process crashes, and restarts when the
    /// disk works again.
    #[track_caller]
    pub fn persist(&self, record: A::Record) -> impl Future<Output = ()> + use<A> {
        self.write(record);
        let (sync, node) = (self.sync(), self.clone());
        async move {
            if let Err(SyncError) = sync.await {
                node.shared.cx().halt_on_disk_error();
                std::future::pending::<()>().await;
            }
        }
    }
}

/// Methods that send messages, answer clients and manage tasks.
impl<A: Program> Node<A> {
    /// Sends a message to one node.
    #[track_caller]
    pub fn send(&self, to: NodeId, message: A::Message) {
        self.shared.cx().send(to, message);
    }

    /// Sends a message to several nodes.
    #[track_caller]
    pub fn multicast(&self, to: NodeSet, message: A::Message) {
        self.shared.cx().multicast(to, message);
    }

    /// Sends a message to every other node.
    #[track_caller]
    pub fn broadcast(&self, message: A::Message) {
        self.shared.cx().broadcast(message);
    }

    /// Sends `reply` to the client that made `request`.
    #[track_caller]
    pub fn reply(&self, request: RequestId, reply: A::Reply) {
        self.shared.cx().reply(request, reply);
    }

    /// Rejects a request, optionally suggesting another node for the client to try. Only call this if this node has not
    /// executed the request and never will.
    #[track_caller]
    pub fn redirect(&self, request: RequestId, to: Option<NodeId>) {
        self.shared.cx().redirect(request, to);
    }

    /// Signs a value with this node's identity (rule 9 in the crate docs).
    pub fn sign<T>(&self, value: T) -> Signed<T> {
        self.shared.cx().sign(value)
    }

    /// Records that a coverage point was reached. A scenario can list the point under `sometimes` to require that at
    /// least one run reaches it.
    #[track_caller]
    pub fn reached(&self, point: &'static str) {
        self.shared.cx().reached(point);
    }

    /// Terminates this process as if it had crashed. Any later effects of its tasks are discarded.
    pub async fn halt(&self) -> ! {
        self.shared.cx().halt();
        loop {
            std::future::pending::<()>().await;
        }
    }

    /// Ends this process because its program returned an error. If one of its syncs has failed, exiting is correct, and
    /// the process restarts when its disk works again.
    ///
    /// # Panics
    /// Panics with the error if no sync has failed, which fails the run.
    #[track_caller]
    pub fn exit_with_error(&self, error: impl fmt::Debug) {
        assert!(self.shared.has_failed_sync.get(), "the program returned an error: {error:?}");
        self.shared.cx().halt_on_disk_error();
    }

    /// Spawns a concurrent task, which runs until it returns or is [cancelled](Task::cancel).
    pub fn spawn<T: 'static>(&self, task: impl Future<Output = T> + 'static) -> Task<T> {
        self.shared.commands.spawn(task)
    }

    /// Spawns the task of the node's network stack. It keeps running during a pause, and must receive all messages.
    #[doc(hidden)]
    pub fn spawn_kernel(&self, task: impl Future<Output = ()> + 'static) {
        self.shared.commands.spawn_kernel(task);
    }
}

/// Methods that make random choices. The results are determined by the run's seed.
impl<A: Program> Node<A> {
    /// Returns a uniformly random number in `0..of`.
    ///
    /// # Panics
    /// If `of` is zero.
    #[must_use]
    pub fn choose(&self, of: u64) -> u64 {
        self.shared.cx().choose(of)
    }

    /// Returns `true` with the given probability.
    #[must_use]
    pub fn chance(&self, chance: Probability) -> bool {
        self.shared.cx().chance(chance)
    }

    /// Picks `count` distinct peers uniformly at random, or all peers if there are not that many.
    #[must_use]
    pub fn sample(&self, count: usize) -> NodeSet {
        self.shared.cx().sample(count)
    }

    /// Returns a random number generator, for use with libraries that need one.
    #[must_use]
    pub fn entropy(&self) -> ChaCha8Rng {
        self.shared.cx().entropy()
    }

    /// Returns whether the caller should take a legal but unusual code path this time. See
    /// [`Context::buggify`](crate::Context::buggify).
    #[must_use]
    pub fn buggify(&self, site: &'static str) -> bool {
        self.shared.cx().buggify(site)
    }

    /// Returns how long to delay a task. This is the randomly chosen duration `drawn`, unless the scenario's schedule
    /// or a recording being replayed overrides it.
    #[doc(hidden)]
    #[must_use]
    pub fn task_delay(&self, drawn: Duration) -> Duration {
        self.shared.cx().choices_mut().duration(TASK_DELAY, drawn)
    }
}

impl<A: Program> Node<A> {
    pub(super) const fn new(shared: Rc<SharedState<A>>) -> Self {
        Self { shared }
    }
}

impl<A: Program> Clone for Node<A> {
    fn clone(&self) -> Self {
        Self::new(Rc::clone(&self.shared))
    }
}

impl<A: Program> fmt::Debug for Node<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Node").field(&self.shared.me).finish()
    }
}

/// A future that resolves to the next item in a mailbox. The mailbox must never be closed.
struct NextItemFuture<T>(ReceiveFuture<T>);

impl<T> Future for NextItemFuture<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, cx: &mut std::task::Context<'_>) -> Poll<T> {
        match Pin::new(&mut self.0).poll(cx) {
            Poll::Ready(Some(item)) => Poll::Ready(item),
            Poll::Ready(None) | Poll::Pending => Poll::Pending,
        }
    }
}
