//! The executor, which polls a process's tasks in the order in which they were woken.
//!
//! A thread runs one step at a time, so the ready queue is thread-local and needs no lock. It is an error for another
//! node or thread to use a waker outside a step of its own process. The process detects and reports this.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll, Wake, Waker};

use super::mailbox::{Mailbox, Taking};

/// A step that needs this many polls is assumed to be a busy loop, in which simulated time would never advance.
const POLLS_IN_ONE_STEP: u32 = 1_000_000;

thread_local! {
    /// The ID of the process whose step is running on this thread, or zero between steps.
    static IN_STEP: Cell<u64> = const { Cell::new(0) };
    /// The tasks that have been woken but not yet polled.
    static WOKEN: RefCell<VecDeque<u64>> = const { RefCell::new(VecDeque::new()) };
}

type Job = Pin<Box<dyn Future<Output = ()>>>;

/// Owns the tasks of one process, so that dropping the process drops them and everything they hold.
pub(super) struct Tasks {
    tasks: BTreeMap<u64, Running>,
    owner: Arc<Owner>,
}

struct Running {
    job: Job,
    alert: Arc<Alert>,
    waker: Waker,
}

/// Identifies the process that a waker belongs to.
struct Owner {
    /// The process ID, which is unique across all threads.
    number: u64,
    /// Whether a task was woken while the process was not running.
    strayed: AtomicBool,
}

/// Wakes one task.
struct Alert {
    task: u64,
    owner: Arc<Owner>,
    /// Whether the task is already in the ready queue.
    is_ready: AtomicBool,
}

impl Wake for Alert {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if IN_STEP.get() != self.owner.number {
            self.owner.strayed.store(true, Ordering::Relaxed);
        } else if !self.is_ready.load(Ordering::Relaxed) {
            self.is_ready.store(true, Ordering::Relaxed);
            WOKEN.with_borrow_mut(|woken| woken.push_back(self.task));
        }
    }
}

/// A guard that marks a step as running. Tasks may only be woken while it is alive.
pub(super) struct InStep(());

impl Drop for InStep {
    fn drop(&mut self) {
        IN_STEP.set(0);
    }
}

impl Tasks {
    pub(super) fn new() -> Self {
        static PROCESSES: AtomicU64 = AtomicU64::new(1);
        let number = PROCESSES.fetch_add(1, Ordering::Relaxed);
        let owner = Arc::new(Owner { number, strayed: AtomicBool::new(false) });
        Self { tasks: BTreeMap::new(), owner }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Whether a task was woken while this process was not running.
    pub(super) fn have_strayed(&self) -> bool {
        self.owner.strayed.load(Ordering::Relaxed)
    }

    pub(super) fn begin_step(&self) -> InStep {
        // The queue may have stale entries if the previous step panicked or halted.
        WOKEN.with_borrow_mut(VecDeque::clear);
        IN_STEP.set(self.owner.number);
        InStep(())
    }

    /// Polls tasks until all of them are blocked or the process halts.
    pub(super) fn run(&mut self, orders: &Orders, has_ended: impl Fn() -> bool) {
        let mut polls = 0;
        loop {
            if !orders.is_empty() {
                self.obey(orders);
            }
            let Some(task) = WOKEN.with_borrow_mut(VecDeque::pop_front) else { return };
            let Some(running) = self.tasks.get_mut(&task) else { continue };
            running.alert.is_ready.store(false, Ordering::Relaxed);
            let mut cx = Context::from_waker(&running.waker);
            if running.job.as_mut().poll(&mut cx).is_ready() {
                self.tasks.remove(&task);
            }
            if has_ended() {
                return;
            }
            polls += 1;
            assert!(
                polls < POLLS_IN_ONE_STEP,
                "tasks were polled {POLLS_IN_ONE_STEP} times in one step: a task is looping without \
                 waiting for a timer, a message or the disk"
            );
        }
    }

    /// Adds newly spawned tasks and drops cancelled ones.
    fn obey(&mut self, orders: &Orders) {
        // Dropping a task runs destructors, which may queue further commands.
        while let Some(order) = orders.next() {
            match order {
                Order::Spawn(task, job) => {
                    let (owner, is_ready) = (Arc::clone(&self.owner), AtomicBool::new(false));
                    let alert = Arc::new(Alert { task, owner, is_ready });
                    let waker = Waker::from(Arc::clone(&alert));
                    alert.wake_by_ref();
                    self.tasks.insert(task, Running { job, alert, waker });
                }
                Order::Cancel(task) => drop(self.tasks.remove(&task)),
            }
        }
    }

    /// Drops all tasks, the oldest first.
    pub(super) fn clear(&mut self, orders: &Orders) {
        while let Some((_, task)) = self.tasks.pop_first() {
            drop(task);
        }
        while let Some(order) = orders.next() {
            drop(order);
        }
    }
}

/// Requests to spawn or cancel tasks. They are applied when the current task yields.
#[derive(Default)]
pub(super) struct Orders {
    inside: RefCell<Pending>,
}

#[derive(Default)]
struct Pending {
    orders: VecDeque<Order>,
    /// The number of tasks spawned so far.
    spawned: u64,
}

enum Order {
    Spawn(u64, Job),
    Cancel(u64),
}

impl Orders {
    /// Queues a new task, which can start once the current task yields.
    pub(super) fn spawn<T: 'static>(
        self: &Rc<Self>,
        future: impl Future<Output = T> + 'static,
    ) -> Task<T> {
        let result = Mailbox::new();
        let mut inside = self.inside.borrow_mut();
        inside.spawned += 1;
        let number = inside.spawned;
        let output = result.take();
        let job = Box::pin(async move { result.put(future.await) });
        inside.orders.push_back(Order::Spawn(number, job));
        Task { orders: Rc::clone(self), number, output }
    }

    fn is_empty(&self) -> bool {
        self.inside.borrow().orders.is_empty()
    }

    fn next(&self) -> Option<Order> {
        self.inside.borrow_mut().orders.pop_front()
    }
}

/// A handle to a [spawned](super::Node::spawn) task, which resolves to the task's output. Dropping the handle detaches
/// the task.
///
/// ```
/// use sim_core::process::{Node, Program};
/// use sim_core::Duration;
///
/// async fn campaign<A: Program>(node: Node<A>) {
///     let heartbeats = node.spawn({
///         let node = node.clone();
///         async move {
///             loop {
///                 node.reached("heartbeat");
///                 node.sleep(Duration::from_millis(50)).await;
///             }
///         }
///     });
///     node.receive().await; // a higher term, say
///     heartbeats.cancel();
/// }
/// ```
pub struct Task<T> {
    orders: Rc<Orders>,
    number: u64,
    output: Taking<T>,
}

impl<T> Task<T> {
    /// Cancels the task by dropping it as soon as the calling task yields.
    pub fn cancel(self) {
        self.orders.inside.borrow_mut().orders.push_back(Order::Cancel(self.number));
    }
}

impl<T> Future for Task<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<T> {
        match Pin::new(&mut self.output).poll(cx) {
            Poll::Ready(Some(output)) => Poll::Ready(output),
            // The mailbox is never closed.
            Poll::Ready(None) | Poll::Pending => Poll::Pending,
        }
    }
}

impl<T> std::fmt::Debug for Task<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Task").field("number", &self.number).finish_non_exhaustive()
    }
}
