//! The operating system of a node, as its service sees it: timers, and the sockets and files of [`sim_os`].
//!
//! The types of tokio can be sent between threads, and the node's handle cannot. So a socket or a sleep is a number here,
//! and every call finds the kernel of the node that runs through a variable of the thread.

use std::cell::{Cell, RefCell};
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
use sim_core::files::Call;
use sim_core::hash::content;
use sim_core::process::{DiskFailed, Node, Program};
use sim_core::rng::Key;
use sim_core::{Duration, NodeId, Time};
use sim_os::net::Network;
use slab::Slab;

use crate::escape::Guard;
use crate::net::{Driver, Packet, TcpStream, interrupts};
use crate::system::Answers;
use crate::task::Id;
use crate::task::delay::{Delays, Suspension};

thread_local! {
    /// The kernel of the node that runs.
    static CURRENT: RefCell<Option<Rc<Kernel>>> = const { RefCell::new(None) };
    /// Whether a node runs. Unlike `CURRENT`, this can be read in a signal handler or an allocator.
    static IS_IN_NODE: Cell<bool> = const { Cell::new(false) };
    /// How many this thread has booted.
    static BOOTED: Cell<u64> = const { Cell::new(0) };
}

/// Runs a program that was written for tokio as this node, until it returns. Tasks that it spawned go on after that.
///
/// `hosts` names the nodes in their order, so that the program can connect to `"server:80"`. Without a name, a node has
/// its [`address`](crate::address). The files of [`fs`](crate::fs) are those that earlier processes of this node left, so
/// nothing else may call [`Node::recover`], [`Node::receive`] or [`Node::write`].
pub async fn run<A, F>(node: Node<A>, hosts: &[&str], program: F) -> F::Output
where
    A: Program<Message = Packet, Record = Call>,
    F: Future,
{
    let kernel = Kernel::boot(&node, hosts);
    drop(node.spawn(interrupts(node.clone(), Rc::clone(&kernel))));
    Within::new(kernel, None, program).await
}

/// A node as the kernel uses it, whatever its program.
pub(crate) trait Machine {
    fn me(&self) -> NodeId;
    /// The monotonic clock and the wall clock.
    fn clocks(&self) -> (Time, Time);
    fn send(&self, to: NodeId, packet: Packet);
    fn sleep_until(&self, end: Time) -> Waiting<()>;
    fn spawn(&self, task: Pin<Box<dyn Future<Output = ()>>>);
    fn write(&self, call: Call);
    fn sync(&self) -> Waiting<Result<(), DiskFailed>>;
    fn flush(&self);
    fn halt(&self);
    fn task_delay(&self, drawn: Duration) -> Duration;
}

pub(crate) type Waiting<T> = Box<dyn Future<Output = T> + Unpin>;

impl<A: Program<Message = Packet, Record = Call>> Machine for Node<A> {
    fn me(&self) -> NodeId {
        Self::me(self)
    }
    fn clocks(&self) -> (Time, Time) {
        (Self::now(self), Self::wall(self))
    }
    fn send(&self, to: NodeId, packet: Packet) {
        Self::send(self, to, packet);
    }
    fn sleep_until(&self, end: Time) -> Waiting<()> {
        Box::new(Self::sleep_until(self, end))
    }
    fn spawn(&self, task: Pin<Box<dyn Future<Output = ()>>>) {
        drop(Self::spawn(self, task));
    }
    fn write(&self, call: Call) {
        Self::write(self, call);
    }
    fn sync(&self) -> Waiting<Result<(), DiskFailed>> {
        Box::new(Self::sync(self))
    }
    fn flush(&self) {
        Self::flush(self);
    }
    fn halt(&self) {
        // The first poll ends the process.
        Self::halt(self).now_or_never();
    }
    fn task_delay(&self, drawn: Duration) -> Duration {
        Self::task_delay(self, drawn)
    }
}

pub(crate) struct Kernel {
    /// No other kernel of this thread has it.
    number: u64,
    pub(crate) machine: Box<dyn Machine>,
    pub(crate) sleeps: RefCell<Slab<Waiting<()>>>,
    pub(crate) syncs: RefCell<Slab<Waiting<Result<(), DiskFailed>>>>,
    pub(crate) driver: Driver,
    /// Streams that a library has as sockets of the standard library: see `TcpStream::into_std`.
    #[cfg(unix)]
    pub(crate) lent: RefCell<BTreeMap<RawFd, TcpStream>>,
    /// Its files. The rest of that machine, such as pipes, is not used.
    pub(crate) files: RefCell<sim_os::Machine>,
    pub(crate) answers: Answers,
    pub(crate) guard: Guard,
    pub(crate) delays: Delays,
    /// How many tasks were spawned.
    pub(crate) spawned: Cell<u64>,
    /// How many of them have not ended.
    pub(crate) alive: Cell<usize>,
    /// The task that runs, if it was spawned.
    pub(crate) task: Cell<Option<Id>>,
    /// Decides what the seed decides without a draw of the engine.
    key: Key,
    drawn: Cell<u64>,
}

impl Kernel {
    fn boot<A>(node: &Node<A>, hosts: &[&str]) -> Rc<Self>
    where
        A: Program<Message = Packet, Record = Call>,
    {
        let number = BOOTED.get() + 1;
        BOOTED.set(number);
        let salt = node.choose(u64::MAX);
        let nodes = 1 + node.peers().len() as u32;
        let disk: Vec<Call> = node.recover().records().collect();
        let answers = Answers::new(content(&(salt, "answers")), (node.now(), node.wall()));
        let name = hosts.get(node.me().index()).map(|name| format!("`{name}`"));
        let guard = Guard::new(name.unwrap_or_else(|| crate::address(node.me()).to_string()));
        let has_delays = guard.host().is_some_and(|host| host.delays_tasks);
        Rc::new(Self {
            guard,
            delays: Delays::new(Key::new(content(&(salt, "delays"))), node.now(), has_delays),
            number,
            machine: Box::new(node.clone()),
            sleeps: RefCell::default(),
            syncs: RefCell::default(),
            driver: Driver::new(Network::new(node.me(), nodes, hosts, salt)),
            #[cfg(unix)]
            lent: RefCell::default(),
            files: RefCell::new(crate::fs::mount(&disk, answers.first_date())),
            answers,
            spawned: Cell::new(0),
            alive: Cell::new(0),
            task: Cell::new(None),
            key: Key::new(salt),
            drawn: Cell::new(0),
        })
    }

    /// Returns the monotonic time at which the running task was polled. Time does not advance during a poll.
    pub(crate) fn now(&self) -> Time {
        self.answers.now()
    }

    /// A number below `of`. It depends on the moment and not on earlier draws, so a run that shrinks keeps the others.
    #[inline]
    fn choose(&self, of: u64) -> u64 {
        self.drawn.set(self.drawn.get().wrapping_add(1));
        let (moment, drawn) = (self.now().as_nanos(), self.drawn.get() % 64);
        self.key.about_both(moment, drawn).draw().below(of)
    }
}

/// Calls the kernel of the node that runs.
#[inline]
pub(crate) fn with<T>(act: impl FnOnce(&Rc<Kernel>) -> T) -> T {
    // Cloning the `Rc` is cheaper than moving a large result out through the closures of `try_with`.
    act(&try_with(Rc::clone).expect(
        "the simulated tokio was called outside of a node: it can only be used by the future passed \
         to `sim_tokio::run`, and by tasks that this future spawns through tokio",
    ))
}

/// The same; nothing happens outside of a node.
#[inline]
pub(crate) fn try_with<T>(act: impl FnOnce(&Rc<Kernel>) -> T) -> Option<T> {
    // A thread that ends still reads clocks, in the destructors of its variables.
    CURRENT.try_with(|current| current.borrow().as_ref().map(act)).ok().flatten()
}

pub(crate) fn is_in_node() -> bool {
    IS_IN_NODE.get()
}

/// Something that a kernel owns: the program has only its number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Handle {
    kernel: u64,
    pub(crate) slot: usize,
}

impl Handle {
    pub(crate) fn new(kernel: &Kernel, slot: usize) -> Self {
        Self { kernel: kernel.number, slot }
    }

    /// Calls the kernel that owns it.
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

    /// For destructors: nothing happens when the node is gone.
    pub(crate) fn release(self, act: impl FnOnce(&Rc<Kernel>, usize)) {
        try_with(|kernel| {
            if kernel.number == self.kernel {
                act(kernel, self.slot);
            }
        });
    }
}

/// The branch of a `select!` that is tried first.
#[doc(hidden)]
#[must_use]
#[inline]
pub fn first_branch(branches: usize) -> usize {
    try_with(|kernel| kernel.choose(branches as u64) as usize).unwrap_or(0)
}

pin_project! {
    /// A future that finds its kernel whenever it runs, and also when a crash drops it.
    pub(crate) struct Within<F> {
        kernel: Rc<Kernel>,
        task: Option<Id>,
        suspension: Suspension,
        #[pin]
        future: Option<F>,
    }

    impl<F> PinnedDrop for Within<F> {
        fn drop(this: Pin<&mut Self>) {
            let mut this = this.project();
            let _entered = Entered::new(this.kernel);
            this.kernel.guard.clean_up(|| this.future.set(None));
        }
    }
}

impl<F> Within<F> {
    pub(crate) fn new(kernel: Rc<Kernel>, task: Option<Id>, future: F) -> Self {
        Self { kernel, task, suspension: Suspension::default(), future: Some(future) }
    }
}

impl<F: Future> Future for Within<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<F::Output> {
        let mut this = self.project();
        let _entered = Entered::new(this.kernel);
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
                kernel.guard.after_poll();
                polled
            }
            Err(panic) => {
                kernel.guard.after_panic(panic);
                Poll::Pending
            }
        }
    }
}

/// While it lives, the thread runs this kernel's node.
struct Entered(Option<Rc<Kernel>>);

impl Entered {
    fn new(kernel: &Rc<Kernel>) -> Self {
        kernel.answers.set_clocks(kernel.machine.clocks());
        IS_IN_NODE.set(true);
        Self(CURRENT.replace(Some(Rc::clone(kernel))))
    }
}

impl Drop for Entered {
    fn drop(&mut self) {
        IS_IN_NODE.set(self.0.is_some());
        // The kernel that is left may be dropped here, and its program reads clocks.
        drop(CURRENT.replace(self.0.take()));
    }
}
