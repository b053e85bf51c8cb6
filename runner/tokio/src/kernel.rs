//! The simulated kernel of a node, which owns its timers, sockets and files. [`sim_os`] implements the sockets and
//! files.
//!
//! tokio's types must be `Send`, but the handle to a simulated node is not, so they cannot store it. Instead, sockets
//! and sleep futures only store an index into the kernel's tables. Each call looks up the running node's kernel in a
//! thread-local variable.

use std::cell::{Cell, LazyCell, RefCell};
use std::collections::BTreeMap;
use std::future::Future;
#[cfg(unix)]
use std::os::fd::RawFd;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll};

use futures_util::FutureExt as _;
use pin_project_lite::pin_project;
use sim_core::files::FileOperation;
use sim_core::internal::engine::SleepSites;
use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;
use sim_core::process::{Node, Program, SyncError};
use sim_core::{Duration, NodeId, Time};
use sim_os::Disk;
use sim_os::net::NetworkStack;
use slab::Slab;

use crate::caller::Caller;
use crate::escape::SimulationEscapeMonitor;
use crate::net::{NetworkDriver, Packet, TcpStream, network_task};
use crate::system::LibcState;
use crate::task::Id;
use crate::task::delay::{DelayInjector, TaskDelayState};

thread_local! {
    /// The kernel of the running node.
    static CURRENT: RefCell<Option<Rc<Kernel>>> = const { RefCell::new(None) };
    /// Whether a node is running. Unlike `CURRENT`, this is safe to read in a signal handler or an allocator.
    static IS_IN_NODE: Cell<bool> = const { Cell::new(false) };
    /// The number of simulated kernels that have been created on this thread. It is used to give each kernel a unique
    /// ID.
    static BOOTED: Cell<u64> = const { Cell::new(0) };
}

/// Runs a tokio program on this node until the program returns. Any tasks that it spawned keep running afterwards.
///
/// `hosts` gives the nodes' host names in order, so that the program can connect to `"server:80"`. Every node is also
/// reachable by its [`address`](crate::address). This function takes over the node's disk and messages, so nothing else
/// may call [`Node::recover`], [`Node::receive`] or [`Node::write`].
///
/// If `program` or its caller panics in the step in which it receives the error of a failed sync, that counts as
/// [`Node::exit_with_error`]. Every other panic fails the run.
pub async fn run<A, F>(node: Node<A>, hosts: &[&str], program: F) -> F::Output
where
    A: Program<Message = Packet, Record = FileOperation>,
    F: Future,
{
    let kernel = Kernel::boot(&node, hosts);
    node.spawn_kernel(network_task(node.clone(), Rc::clone(&kernel)));
    KernelScopedFuture::new(kernel, None, program).await
}

/// The operations of a [`Node`] that the kernel needs, with the program's type erased.
pub(crate) trait DynNode {
    fn me(&self) -> NodeId;
    /// Returns the current time on the node's monotonic clock and on its wall clock.
    fn clocks(&self) -> (Time, Time);
    fn send(&self, to: NodeId, packet: Packet);
    fn sleep_until(&self, end: Time) -> BoxedFuture<()>;
    fn spawn(&self, task: Pin<Box<dyn Future<Output = ()>>>);
    fn write(&self, call: FileOperation);
    fn sync(&self) -> BoxedFuture<Result<(), SyncError>>;
    fn flush(&self);
    fn halt(&self);
    fn task_delay(&self, drawn: Duration) -> Duration;
    fn attribute_to(&self, caller: Option<Caller>) -> Option<Caller>;
    fn read_at(&self, caller: Caller);
}

pub(crate) type BoxedFuture<T> = Box<dyn Future<Output = T> + Unpin>;

impl<A: Program<Message = Packet, Record = FileOperation>> DynNode for Node<A> {
    fn me(&self) -> NodeId {
        Self::me(self)
    }
    fn clocks(&self) -> (Time, Time) {
        (Self::now(self), Self::wall(self))
    }
    fn send(&self, to: NodeId, packet: Packet) {
        Self::send(self, to, packet);
    }
    fn sleep_until(&self, end: Time) -> BoxedFuture<()> {
        Box::new(Self::sleep_until(self, end))
    }
    fn spawn(&self, task: Pin<Box<dyn Future<Output = ()>>>) {
        drop(Self::spawn(self, task));
    }
    fn write(&self, call: FileOperation) {
        Self::write(self, call);
    }
    fn sync(&self) -> BoxedFuture<Result<(), SyncError>> {
        Box::new(Self::sync(self))
    }
    fn flush(&self) {
        Self::flush(self);
    }
    fn halt(&self) {
        // Poll the future only once, because that is enough to stop the node.
        Self::halt(self).now_or_never();
    }
    fn task_delay(&self, drawn: Duration) -> Duration {
        Self::task_delay(self, drawn)
    }
    fn attribute_to(&self, caller: Option<Caller>) -> Option<Caller> {
        Self::attribute_to(self, caller)
    }
    fn read_at(&self, caller: Caller) {
        Self::read_at(self, caller);
    }
}

/// A file system that is mounted on first use, because many nodes never open a file.
type LazyFiles =
    LazyCell<Box<RefCell<sim_os::Machine>>, Box<dyn FnOnce() -> Box<RefCell<sim_os::Machine>>>>;

/// The timers, sockets, files and task counters of one node. A restart creates a new kernel.
pub(crate) struct Kernel {
    /// An ID that distinguishes this kernel from all others created on this thread.
    number: u64,
    pub(crate) machine: Box<dyn DynNode>,
    pub(crate) sleeps: RefCell<Slab<BoxedFuture<()>>>,
    pub(crate) syncs: RefCell<Slab<BoxedFuture<Result<(), SyncError>>>>,
    pub(crate) sleep_sites: Rc<SleepSites>,
    pub(crate) driver: NetworkDriver,
    /// The simulated streams on which `TcpStream::into_std` was called, keyed by the file descriptor of the placeholder
    /// socket that the call returned.
    #[cfg(unix)]
    pub(crate) placeholder_streams: RefCell<BTreeMap<RawFd, TcpStream>>,
    /// The node's file system. This is a whole `sim_os::Machine`, but its other features, such as pipes, are not used.
    pub(crate) files: LazyFiles,
    pub(crate) libc_state: LibcState,
    pub(crate) escape_monitor: SimulationEscapeMonitor,
    pub(crate) delays: DelayInjector,
    /// The number of tasks spawned so far.
    pub(crate) spawned: Cell<u64>,
    /// The number of spawned tasks that have not finished.
    pub(crate) alive: Cell<usize>,
    /// The running task, or `None` for the main task.
    pub(crate) task: Cell<Option<Id>>,
    /// The seed for random choices that the kernel makes itself, such as the polling order of `select!`. The seed is
    /// drawn when the node starts, so the individual choices do not go through the simulation engine.
    key: RngKey,
    drawn: Cell<u64>,
}

impl Kernel {
    fn boot<A>(node: &Node<A>, hosts: &[&str]) -> Rc<Self>
    where
        A: Program<Message = Packet, Record = FileOperation>,
    {
        let number = BOOTED.get() + 1;
        BOOTED.set(number);
        let salt = node.choose(u64::MAX);
        let nodes = 1 + node.peers().len() as u32;
        let (mount_point, files) = (node.mount_point(), node.recover().records().collect());
        let libc_state = LibcState::new(content(&(salt, "answers")), (node.now(), node.wall()));
        let name = hosts.get(node.me().index()).map(|name| format!("`{name}`"));
        let escape_monitor = SimulationEscapeMonitor::new(
            name.unwrap_or_else(|| crate::address(node.me()).to_string()),
        );
        let has_delays = escape_monitor.host().is_some_and(|host| host.delays_tasks);
        let date = libc_state.start_date();
        Rc::new(Self {
            escape_monitor,
            delays: DelayInjector::new(
                RngKey::new(content(&(salt, "delays"))),
                node.now(),
                has_delays,
            ),
            number,
            machine: Box::new(node.clone()),
            sleeps: RefCell::default(),
            syncs: RefCell::default(),
            sleep_sites: node.supervision().of_run(),
            driver: NetworkDriver::new(NetworkStack::new(node.me(), nodes, hosts, salt)),
            #[cfg(unix)]
            placeholder_streams: RefCell::default(),
            files: LazyCell::new(Box::new(move || {
                Box::new(crate::fs::mount(&Disk::with_files(mount_point, files), date).into())
            })),
            libc_state,
            spawned: Cell::new(0),
            alive: Cell::new(0),
            task: Cell::new(None),
            key: RngKey::new(salt),
            drawn: Cell::new(0),
        })
    }

    /// Returns the monotonic time at which the running task was polled. Time does not advance during a poll.
    pub(crate) fn now(&self) -> Time {
        self.libc_state.now()
    }

    /// Returns a pseudo-random number in `0..of`. It is derived from the current time and from a call counter that is
    /// taken modulo 64.
    #[inline]
    fn choose(&self, of: u64) -> u64 {
        self.drawn.set(self.drawn.get().wrapping_add(1));
        let (moment, drawn) = (self.now().as_nanos(), self.drawn.get() % 64);
        self.key.about_both(moment, drawn).draw().below(of)
    }
}

/// Calls `act` with the running node's kernel. Panics outside a node.
#[inline]
pub(crate) fn with<T>(act: impl FnOnce(&Rc<Kernel>) -> T) -> T {
    // Clone the `Rc` and call `act` outside `try_with`. This is cheaper than returning a large result through the
    // nested closures inside `try_with`.
    act(&try_with(Rc::clone).expect(
        "the simulated tokio was called outside of a node: it can only be used by the future passed \
         to `sim_tokio::run`, and by tasks that this future spawns through tokio",
    ))
}

/// Like [`with`], but returns `None` outside a node.
#[inline]
pub(crate) fn try_with<T>(act: impl FnOnce(&Rc<Kernel>) -> T) -> Option<T> {
    // Use the fallible `try_with`, because another thread-local's destructor may read the clock after `CURRENT` has
    // been destroyed.
    CURRENT.try_with(|current| current.borrow().as_ref().map(act)).ok().flatten()
}

pub(crate) fn is_in_node() -> bool {
    IS_IN_NODE.get()
}

/// A `Send` reference to a resource that a kernel owns.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct ResourceHandle {
    kernel: u64,
    pub(crate) slot: usize,
}

impl ResourceHandle {
    pub(crate) fn new(kernel: &Kernel, slot: usize) -> Self {
        Self { kernel: kernel.number, slot }
    }

    /// Calls `act` with the kernel that owns this resource and the resource's slot index. Panics if a different kernel
    /// is running.
    #[inline]
    pub(crate) fn with<T>(self, act: impl FnOnce(&Rc<Kernel>, usize) -> T) -> T {
        with(|kernel| {
            assert!(
                kernel.number == self.kernel,
                "{} used a socket, file or timer that belongs to another node or to a process from \
                 before a restart: check whether it is shared through a static or global variable",
                kernel.machine.me()
            );
            act(kernel, self.slot)
        })
    }

    /// Like [`Self::with`], but does nothing unless the owning kernel is running. For use in destructors.
    pub(crate) fn release(self, act: impl FnOnce(&Rc<Kernel>, usize)) {
        try_with(|kernel| {
            if kernel.number == self.kernel {
                act(kernel, self.slot);
            }
        });
    }
}

/// Chooses the branch of a `select!` to poll first.
#[doc(hidden)]
#[must_use]
#[inline]
pub fn first_branch(branches: usize) -> usize {
    try_with(|kernel| kernel.choose(branches as u64) as usize).unwrap_or(0)
}

pin_project! {
    /// Wraps a future so that the kernel it belongs to is set as the thread's current kernel whenever the future is
    /// polled or dropped.
    pub(crate) struct KernelScopedFuture<F> {
        kernel: Rc<Kernel>,
        task: Option<Id>,
        suspension: TaskDelayState,
        #[pin]
        future: Option<F>,
    }

    impl<F> PinnedDrop for KernelScopedFuture<F> {
        fn drop(this: Pin<&mut Self>) {
            let mut this = this.project();
            let _entered = KernelGuard::new(this.kernel);
            this.kernel.escape_monitor.clean_up(|| this.future.set(None));
        }
    }
}

impl<F> KernelScopedFuture<F> {
    pub(crate) fn new(kernel: Rc<Kernel>, task: Option<Id>, future: F) -> Self {
        Self { kernel, task, suspension: TaskDelayState::default(), future: Some(future) }
    }
}

impl<F: Future> Future for KernelScopedFuture<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<F::Output> {
        let mut this = self.project();
        let _entered = KernelGuard::new(this.kernel);
        let kernel = &**this.kernel;
        let poll = |cx: &mut Context<'_>| {
            let polled =
                this.future.as_mut().as_pin_mut().expect("the future has not completed").poll(cx);
            if polled.is_ready() {
                this.future.set(None);
            }
            polled
        };
        kernel.task.set(*this.task);
        let polled = catch_unwind(AssertUnwindSafe(|| this.suspension.poll(kernel, cx, poll)));
        kernel.task.set(None);
        match polled {
            Ok(polled) => {
                kernel.escape_monitor.after_poll();
                polled
            }
            Err(panic) => {
                kernel.escape_monitor.after_panic(panic);
                Poll::Pending
            }
        }
    }
}

/// Makes a kernel the current one until this guard is dropped.
struct KernelGuard(Option<Rc<Kernel>>);

impl KernelGuard {
    fn new(kernel: &Rc<Kernel>) -> Self {
        kernel.libc_state.set_clocks(kernel.machine.clocks());
        IS_IN_NODE.set(true);
        Self(CURRENT.replace(Some(Rc::clone(kernel))))
    }
}

impl Drop for KernelGuard {
    fn drop(&mut self) {
        IS_IN_NODE.set(self.0.is_some());
        // Drop the replaced kernel only after the borrow of `CURRENT` has ended. Dropping it can run code that reads
        // the clock, which borrows `CURRENT` again.
        drop(CURRENT.replace(self.0.take()));
    }
}
