//! The executor, which polls a process's tasks in the order in which they were woken.
//!
//! Each thread runs only one simulation step at a time, so the ready queue is thread-local and needs no lock. A task
//! may only be woken during a step of the process that owns it. If another node or thread wakes the task, the owning
//! process detects this and reports an error.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::task::{Context, Poll, Wake, Waker};

use super::mailbox::{Mailbox, ReceiveFuture};

/// The maximum number of polls in a single step. A step that reaches this limit is assumed to be stuck in a busy loop,
/// which would prevent simulated time from ever advancing.
const POLLS_IN_ONE_STEP: u32 = 1_000_000;

thread_local! {
    /// The ID of the process whose step is running on this thread, or zero between steps.
    static IN_STEP: Cell<u64> = const { Cell::new(0) };
    /// The tasks that have been woken but not yet polled.
    static WOKEN: RefCell<VecDeque<u64>> = const { RefCell::new(VecDeque::new()) };
}

type BoxedFuture = Pin<Box<dyn Future<Output = ()>>>;

/// Owns the tasks of one process, so that dropping the process drops them and everything they hold.
pub(super) struct Executor {
    tasks: BTreeMap<u64, TaskEntry>,
    owner: Arc<WakerOwner>,
    /// The task that is being polled, or was polled last.
    polled: u64,
    /// During a pause, the only task that still runs.
    spared: Option<u64>,
    /// The other tasks that have been woken during a pause, in that order.
    frozen: Vec<u64>,
}

/// A spawned task's future and waker.
struct TaskEntry {
    job: BoxedFuture,
    task_waker: Arc<TaskWaker>,
    waker: Waker,
}

/// Identifies the process that a waker belongs to.
struct WakerOwner {
    /// The process ID, which is unique across all threads.
    number: u64,
    /// Whether a task was woken while the process was not running.
    woken_outside_step: AtomicBool,
}

/// Wakes one task.
struct TaskWaker {
    task: u64,
    owner: Arc<WakerOwner>,
    /// Whether the task is already in the ready queue.
    is_ready: AtomicBool,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if IN_STEP.get() != self.owner.number {
            self.owner.woken_outside_step.store(true, Ordering::Relaxed);
        } else if !self.is_ready.load(Ordering::Relaxed) {
            self.is_ready.store(true, Ordering::Relaxed);
            WOKEN.with_borrow_mut(|woken| woken.push_back(self.task));
        }
    }
}

/// A guard that exists for the duration of a step. The process's tasks may only be woken while this guard is held.
pub(super) struct StepGuard(());

impl Drop for StepGuard {
    fn drop(&mut self) {
        IN_STEP.set(0);
    }
}

impl Executor {
    pub(super) fn new() -> Self {
        static PROCESSES: AtomicU64 = AtomicU64::new(1);
        let number = PROCESSES.fetch_add(1, Ordering::Relaxed);
        let owner = Arc::new(WakerOwner { number, woken_outside_step: AtomicBool::new(false) });
        Self { tasks: BTreeMap::new(), owner, polled: 0, spared: None, frozen: Vec::new() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Whether the task that was polled last is the first one that was spawned, which runs the program's main future.
    pub(super) const fn has_polled_main(&self) -> bool {
        self.polled == 1
    }

    /// Whether a task was woken while this process was not running.
    pub(super) fn was_woken_outside_step(&self) -> bool {
        self.owner.woken_outside_step.load(Ordering::Relaxed)
    }

    /// Stops polling all tasks but the [kernel](CommandQueue::spawn_kernel), if the process has one.
    pub(super) fn freeze(&mut self, commands: &CommandQueue) {
        self.spared = commands.inner.borrow().kernel;
    }

    pub(super) const fn is_frozen(&self) -> bool {
        self.spared.is_some()
    }

    /// Ends a pause. Returns whether any task is waiting to be polled.
    pub(super) const fn thaw(&mut self) -> bool {
        self.spared = None;
        !self.frozen.is_empty()
    }

    pub(super) fn begin_step(&mut self) -> StepGuard {
        // Clear the ready queue, which may have entries left over if the previous step panicked or halted.
        WOKEN.with_borrow_mut(VecDeque::clear);
        if !self.frozen.is_empty() && !self.is_frozen() {
            WOKEN.with_borrow_mut(|woken| woken.extend(self.frozen.drain(..)));
        }
        IN_STEP.set(self.owner.number);
        StepGuard(())
    }

    /// Polls tasks until all of them are blocked or the process halts. `has_ended` is called after each poll.
    pub(super) fn run(
        &mut self,
        commands: &CommandQueue,
        mut has_ended: impl FnMut(&Self) -> bool,
    ) {
        let mut polls = 0;
        loop {
            if !commands.is_empty() {
                self.apply_commands(commands);
            }
            let Some(task) = WOKEN.with_borrow_mut(VecDeque::pop_front) else { return };
            if self.spared.is_some_and(|spared| spared != task) {
                self.frozen.push(task);
                continue;
            }
            let Some(running) = self.tasks.get_mut(&task) else { continue };
            self.polled = task;
            running.task_waker.is_ready.store(false, Ordering::Relaxed);
            let mut cx = Context::from_waker(&running.waker);
            if running.job.as_mut().poll(&mut cx).is_ready() {
                self.tasks.remove(&task);
            }
            if has_ended(self) {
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
    fn apply_commands(&mut self, commands: &CommandQueue) {
        // Take the commands one at a time until the queue is empty. Dropping a task runs destructors, which may add
        // more commands.
        while let Some(command) = commands.next() {
            match command {
                TaskCommand::Spawn(task, job) => {
                    let (owner, is_ready) = (Arc::clone(&self.owner), AtomicBool::new(false));
                    let task_waker = Arc::new(TaskWaker { task, owner, is_ready });
                    let waker = Waker::from(Arc::clone(&task_waker));
                    task_waker.wake_by_ref();
                    self.tasks.insert(task, TaskEntry { job, task_waker, waker });
                }
                TaskCommand::Cancel(task) => drop(self.tasks.remove(&task)),
            }
        }
    }

    /// Drops all tasks, the oldest first.
    pub(super) fn clear(&mut self, commands: &CommandQueue) {
        while let Some((_, task)) = self.tasks.pop_first() {
            drop(task);
        }
        while let Some(command) = commands.next() {
            drop(command);
        }
    }
}

/// Requests to spawn or cancel tasks. They are applied when the current task yields.
#[derive(Default)]
pub(super) struct CommandQueue {
    inner: RefCell<CommandQueueState>,
}

#[derive(Default)]
struct CommandQueueState {
    commands: VecDeque<TaskCommand>,
    /// The number of tasks spawned so far.
    spawned: u64,
    /// The task that stands for the operating system.
    kernel: Option<u64>,
}

enum TaskCommand {
    Spawn(u64, BoxedFuture),
    Cancel(u64),
}

impl CommandQueue {
    /// Queues a new task, which can start once the current task yields.
    pub(super) fn spawn<T: 'static>(
        self: &Rc<Self>,
        future: impl Future<Output = T> + 'static,
    ) -> Task<T> {
        let result = Mailbox::new();
        let mut inner = self.inner.borrow_mut();
        inner.spawned += 1;
        let number = inner.spawned;
        let output = result.take();
        let job = Box::pin(async move { result.put(future.await) });
        inner.commands.push_back(TaskCommand::Spawn(number, job));
        Task { commands: Rc::clone(self), number, output }
    }

    /// Queues the task that a pause does not freeze.
    pub(super) fn spawn_kernel(self: &Rc<Self>, future: impl Future<Output = ()> + 'static) {
        let number = self.spawn(future).number;
        self.inner.borrow_mut().kernel = Some(number);
    }

    fn is_empty(&self) -> bool {
        self.inner.borrow().commands.is_empty()
    }

    fn next(&self) -> Option<TaskCommand> {
        self.inner.borrow_mut().commands.pop_front()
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
///     node.receive().await; // for example, a message from a newer leader
///     heartbeats.cancel();
/// }
/// ```
pub struct Task<T> {
    commands: Rc<CommandQueue>,
    number: u64,
    output: ReceiveFuture<T>,
}

impl<T> Task<T> {
    /// Cancels the task. Its future is dropped as soon as the calling task yields.
    pub fn cancel(self) {
        self.commands.inner.borrow_mut().commands.push_back(TaskCommand::Cancel(self.number));
    }
}

impl<T> Future for Task<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<T> {
        match Pin::new(&mut self.output).poll(cx) {
            Poll::Ready(Some(output)) => Poll::Ready(output),
            // `Ready(None)` cannot occur, because the mailbox is never closed.
            Poll::Ready(None) | Poll::Pending => Poll::Pending,
        }
    }
}

impl<T> std::fmt::Debug for Task<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Task").field("number", &self.number).finish_non_exhaustive()
    }
}
