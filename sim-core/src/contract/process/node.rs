//! The handle through which a program acts.

use std::fmt;
use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::Poll;

use rand_chacha::ChaCha8Rng;

use super::Program;
use super::host::TASK_DELAY;
use super::mailbox::Taking;
use super::shared::Shared;
use super::sleepers::Sleeping;
use super::syncs::{DiskFailed, Syncing};
use super::tasks::Task;
use crate::contract::protocol::Recovered;
use crate::contract::signed::Signed;
use crate::values::chance::{Chance, Delay};
use crate::values::id::{NodeId, NodeSet, Peers, RequestId};
use crate::values::rng::Key;
use crate::values::time::{Duration, Time};

/// The handle of a [`Program`] to its node: it reads, waits and acts through this. Clones are handles of the same node, for its tasks.
///
/// Each method that does something records it in the step that runs, and the engine carries it out when every task
/// waits (rule 2). Futures that are dropped before they are ready lose nothing: a message stays for the next
/// [`receive`](Self::receive).
///
/// ```
/// use sim_core::process::{Either, Node, Program, race};
/// use sim_core::protocol::Never;
///
/// /// A counter that clients raise, and that other nodes ask for.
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
/// # use sim_core::{Cluster, Context, NodeId, Protocol, RequestId, id::ClientId, process::Process};
/// # let mut counter = Process::<Counter>::new(NodeId(0), &Cluster::new(vec![(); 2]));
/// # let mut cx = Context::bare(NodeId(0), 2);
/// # counter.on_start(&mut cx);
/// # counter.on_request(&mut cx, RequestId { client: ClientId(0), number: 1 }, 7);
/// # counter.on_message(&mut cx, NodeId(1), None);
/// # assert_eq!(cx.effects(), ["=> c1#1 7", "-> n1 Some(7)"]);
/// ```
pub struct Node<A: Program> {
    shared: Rc<Shared<A>>,
}

/// To know.
impl<A: Program> Node<A> {
    /// The identity of this node.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.shared.me
    }

    /// Every other node.
    #[must_use]
    pub fn peers(&self) -> Peers {
        self.shared.cx().peers()
    }

    /// The constants of this node.
    #[must_use]
    pub fn config(&self) -> &A::Config {
        &self.shared.config
    }

    /// The flaw of [`Subject::MUTANTS`](crate::subject::Subject::MUTANTS) that this node has.
    #[must_use]
    pub fn mutant(&self) -> Option<&'static str> {
        self.shared.mutant
    }

    /// The node's monotonic clock, which may run fast or slow (rule 6).
    #[must_use]
    pub fn now(&self) -> Time {
        self.shared.cx().now()
    }

    /// The node's wall clock, which may also be wrong and jump, forwards and back.
    #[must_use]
    pub fn wall(&self) -> Time {
        self.shared.cx().wall()
    }

    /// Everything that an earlier process of this node left on disk, oldest first. A second call finds nothing.
    #[must_use]
    pub fn recover(&self) -> Recovered<A::Record> {
        self.shared.found.replace(Recovered::new(Vec::new()))
    }

    /// Whether this is not the first process of the node: the last one has crashed.
    #[must_use]
    pub fn has_crashed(&self) -> bool {
        self.shared.has_crashed.get()
    }

    /// Shows invariants, goals and stories this state, in place of the last one.
    pub fn publish(&self, state: A::State) {
        let before = self.shared.state.replace(state);
        drop(before);
    }

    /// Changes the state that invariants, goals and stories see.
    pub fn update<T>(&self, change: impl FnOnce(&mut A::State) -> T) -> T {
        change(&mut self.shared.state.borrow_mut())
    }
}

/// To wait.
impl<A: Program> Node<A> {
    /// The next message, with its sender. Messages wait in the order in which they arrived.
    pub fn receive(&self) -> impl Future<Output = (NodeId, A::Message)> + Unpin + use<A> {
        Next(self.shared.messages.take())
    }

    /// The next request of a client. It can be answered at any later time, with [`reply`](Self::reply) or
    /// [`redirect`](Self::redirect).
    pub fn request(&self) -> impl Future<Output = (RequestId, A::Request)> + Unpin + use<A> {
        Next(self.shared.requests.take())
    }

    /// Waits so long from now, by the node's own clock. The seed draws the length from a range.
    #[track_caller]
    pub fn sleep<D: Into<Delay>>(&self, delay: D) -> impl Future<Output = ()> + Unpin + use<A, D> {
        let length = match delay.into() {
            Delay::Fixed(length) => length,
            drawn => {
                let entropy = self.shared.cx().choices_mut().entropy();
                drawn.draw(&mut Key::new(entropy).draw())
            }
        };
        self.sleep_until(self.now().saturating_add(length))
    }

    /// Waits until the node's own clock shows this time.
    #[track_caller]
    pub fn sleep_until(&self, end: Time) -> impl Future<Output = ()> + Unpin + use<A> {
        Sleeping::until(&self.shared.sleepers, end)
    }

    /// The output of a future, or `None` if that takes longer. Then the future is dropped.
    #[track_caller]
    pub fn timeout<D: Into<Delay>, F: Future>(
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

/// To store. A crash loses what is not yet durable.
impl<A: Program> Node<A> {
    /// Hands a record to the disk. A crash may lose it until a [`sync`](Self::sync) after it has ended.
    #[track_caller]
    pub fn write(&self, record: A::Record) {
        self.shared.cx().write(record);
    }

    /// Replaces everything on the disk by these records, atomically, with the next [`sync`](Self::sync).
    #[track_caller]
    pub fn checkpoint(&self, records: Vec<A::Record>) {
        self.shared.cx().checkpoint(records);
    }

    /// Makes durable what was written before this call. The disk begins at once; other tasks run on meanwhile.
    #[track_caller]
    pub fn sync(&self) -> impl Future<Output = Result<(), DiskFailed>> + Unpin + use<A> {
        let sync = Syncing::new(&self.shared.syncs);
        self.shared.cx().sync(sync.tag());
        sync
    }

    /// Makes durable what was written before this call, while the node stands still: nothing that any of its tasks does
    /// afterwards takes place before (rule 3). If the disk refuses, the process ends itself.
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
            if let Err(DiskFailed) = sync.await {
                node.shared.cx().halt_on_disk_error();
                std::future::pending::<()>().await;
            }
        }
    }
}

/// To act.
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

    /// Answers a client.
    #[track_caller]
    pub fn reply(&self, request: RequestId, reply: A::Reply) {
        self.shared.cx().reply(request, reply);
    }

    /// Tells a client that this node did not and will not do what it asks, and which node might.
    #[track_caller]
    pub fn redirect(&self, request: RequestId, to: Option<NodeId>) {
        self.shared.cx().redirect(request, to);
    }

    /// Signs a value, as this node (rule 9).
    pub fn sign<T>(&self, value: T) -> Signed<T> {
        self.shared.cx().sign(value)
    }

    /// Notes that the run came to this point, for `sometimes` in a scenario.
    #[track_caller]
    pub fn reached(&self, point: &'static str) {
        self.shared.cx().reached(point);
    }

    /// Ends this process, as a crash would. Nothing that any of its tasks does afterwards happens.
    pub async fn halt(&self) -> ! {
        self.shared.cx().halt();
        loop {
            std::future::pending::<()>().await;
        }
    }

    /// Runs another task beside this one, until it returns or is [cancelled](Task::cancel).
    pub fn spawn<T: 'static>(&self, task: impl Future<Output = T> + 'static) -> Task<T> {
        self.shared.orders.spawn(task)
    }
}

/// To choose. The seed decides.
impl<A: Program> Node<A> {
    /// A number below `of`, each equally likely.
    ///
    /// # Panics
    /// If `of` is zero.
    #[must_use]
    pub fn choose(&self, of: u64) -> u64 {
        self.shared.cx().choose(of)
    }

    /// Whether something of this chance happens.
    #[must_use]
    pub fn chance(&self, chance: Chance) -> bool {
        self.shared.cx().chance(chance)
    }

    /// So many different peers, all of them if there are fewer, each set equally likely.
    #[must_use]
    pub fn sample(&self, count: usize) -> NodeSet {
        self.shared.cx().sample(count)
    }

    /// A generator of raw randomness, for a library that needs one.
    #[must_use]
    pub fn entropy(&self) -> ChaCha8Rng {
        self.shared.cx().entropy()
    }

    /// Whether to do here, this time, what is allowed and unusual: see
    /// [`Context::buggify`](crate::Context::buggify).
    #[must_use]
    pub fn buggify(&self, site: &'static str) -> bool {
        self.shared.cx().buggify(site)
    }

    /// The delay of a task: the drawn one, unless a schedule or a recording overrides it.
    #[doc(hidden)]
    #[must_use]
    pub fn task_delay(&self, drawn: Duration) -> Duration {
        self.shared.cx().choices_mut().duration(TASK_DELAY, drawn)
    }
}

impl<A: Program> Node<A> {
    pub(super) const fn new(shared: Rc<Shared<A>>) -> Self {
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

/// The next item of a mailbox that is never closed.
struct Next<T>(Taking<T>);

impl<T> Future for Next<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, cx: &mut std::task::Context<'_>) -> Poll<T> {
        match Pin::new(&mut self.0).poll(cx) {
            Poll::Ready(Some(item)) => Poll::Ready(item),
            Poll::Ready(None) | Poll::Pending => Poll::Pending,
        }
    }
}
