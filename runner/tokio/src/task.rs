//! Simulated tasks. A node polls its tasks one at a time in the order in which they were woken, apart from [random
//! delays](set_delays).

pub(crate) mod delay;
mod join_set;
mod local;
mod local_set;
mod output;

use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

use pin_project_lite::pin_project;

pub use self::delay::set_delays;
pub use self::join_set::JoinSet;
pub use self::local::{AccessError, LocalKey};
pub use self::local_set::{LocalEnterGuard, LocalSet};
use self::output::{Slot, SlotReader};
use crate::kernel::{KernelScopedFuture, try_with, with};

/// A task ID, unique within the node's process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Id(u64);

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Returns the ID of the running task.
///
/// # Panics
/// Panics if called outside a spawned task.
#[must_use]
pub fn id() -> Id {
    try_id().expect("a task ID is only available inside a spawned task")
}

/// Returns the ID of the running task, or `None` outside a spawned task.
#[must_use]
pub fn try_id() -> Option<Id> {
    try_with(|kernel| kernel.task.get()).flatten()
}

/// Spawns a new task.
pub fn spawn<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    start(future)
}

/// Spawns a task whose future does not have to be `Send`. This allows the task to use the node's handle.
pub fn spawn_local<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + 'static,
    F::Output: 'static,
{
    start(future)
}

/// Runs a closure as a task. The closure takes no simulated time, and must not block on another task.
pub fn spawn_blocking<F, T>(work: F) -> JoinHandle<T>
where
    F: FnOnce() -> T + Send + 'static,
    T: Send + 'static,
{
    start(async { work() })
}

/// Calls a closure directly. The closure takes no simulated time, and must not block on another task.
pub fn block_in_place<F: FnOnce() -> T, T>(work: F) -> T {
    work()
}

/// Yields to all other tasks that are ready.
pub async fn yield_now() {
    let mut has_yielded = false;
    std::future::poll_fn(|cx| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        cx.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

fn start<F: Future<Output: 'static> + 'static>(future: F) -> JoinHandle<F::Output> {
    with(|kernel| {
        let id = Id(kernel.spawned.get() + 1);
        kernel.spawned.set(id.0);
        kernel.alive.update(|alive| alive + 1);
        let control = Arc::new(SharedTaskState {
            id,
            is_aborted: AtomicBool::new(false),
            state: Mutex::default(),
        });
        let result = Arc::new(Mutex::new(None));
        let handle = JoinHandle {
            control: Arc::clone(&control),
            result: SlotReader::new(Arc::clone(&result)),
        };
        let job = SpawnedTask { control, result, has_stored_waker: false, future: Some(future) };
        let task = KernelScopedFuture::new(Rc::clone(kernel), Some(id), job);
        kernel.machine.spawn(Box::pin(task));
        handle
    })
}

/// State shared between a task and its handles.
#[derive(Debug)]
struct SharedTaskState {
    id: Id,
    is_aborted: AtomicBool,
    state: Mutex<TaskState>,
}

#[derive(Default, Debug)]
struct TaskState {
    is_finished: bool,
    task: Option<Waker>,
    join_waker: Option<Waker>,
}

impl SharedTaskState {
    fn state(&self) -> MutexGuard<'_, TaskState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn abort(&self) {
        self.is_aborted.store(true, Ordering::Relaxed);
        let task = self.state().task.take();
        task.into_iter().for_each(Waker::wake);
    }
}

pin_project! {
    /// Runs a spawned future, and passes its result to the join handle.
    struct SpawnedTask<F: Future> {
        control: Arc<SharedTaskState>,
        result: Arc<Slot<Result<F::Output, JoinError>>>,
        // Whether the task's waker has been stored in `control`.
        has_stored_waker: bool,
        #[pin]
        future: Option<F>,
    }
}

impl<F: Future> Future for SpawnedTask<F> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let mut this = self.project();
        if !std::mem::replace(this.has_stored_waker, true) {
            this.control.state().task = Some(cx.waker().clone());
        }
        let result = if this.control.is_aborted.load(Ordering::Relaxed) {
            Err(JoinError { id: this.control.id })
        } else {
            let future = this.future.as_mut().as_pin_mut().expect("the future has not completed");
            let Poll::Ready(output) = future.poll(cx) else { return Poll::Pending };
            Ok(output)
        };
        this.future.set(None);
        with(|kernel| kernel.alive.update(|alive| alive - 1));
        *this.result.lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
        let mut state = this.control.state();
        state.is_finished = true;
        let join_waker = state.join_waker.take();
        drop(state);
        join_waker.into_iter().for_each(Waker::wake);
        Poll::Ready(())
    }
}

/// A handle that resolves to a task's output. Dropping the handle detaches the task.
pub struct JoinHandle<T> {
    control: Arc<SharedTaskState>,
    result: SlotReader<Result<T, JoinError>>,
}

impl<T> JoinHandle<T> {
    /// Cancels the task at its current `.await`, unless it has finished.
    pub fn abort(&self) {
        self.control.abort();
    }

    /// Returns whether the task has finished.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.control.state().is_finished
    }

    /// Returns a handle that can abort the task but not await it.
    #[must_use]
    pub fn abort_handle(&self) -> AbortHandle {
        AbortHandle(Arc::clone(&self.control))
    }

    /// Returns the task's ID.
    #[must_use]
    pub fn id(&self) -> Id {
        self.control.id
    }
}

impl<T> Future for JoinHandle<T> {
    type Output = Result<T, JoinError>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        if let Some(result) = self.result.take() {
            return Poll::Ready(result);
        }
        let mut state = self.control.state();
        assert!(!state.is_finished, "JoinHandle polled after completion");
        state.join_waker = Some(cx.waker().clone());
        Poll::Pending
    }
}

impl<T> fmt::Debug for JoinHandle<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinHandle").field("id", &self.id()).finish()
    }
}

/// A handle for aborting a task.
#[derive(Clone, Debug)]
pub struct AbortHandle(Arc<SharedTaskState>);

impl AbortHandle {
    /// Cancels the task at its current `.await`, unless it has finished.
    pub fn abort(&self) {
        self.0.abort();
    }

    /// Returns whether the task has finished.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.0.state().is_finished
    }

    /// Returns the task's ID.
    #[must_use]
    pub fn id(&self) -> Id {
        self.0.id
    }
}

/// The error returned when awaiting a task that was aborted. Panics are not reported through this error, because a
/// panic ends the run with a violation.
#[derive(Debug)]
pub struct JoinError {
    id: Id,
}

impl JoinError {
    /// Always returns `true`, because cancellation is the only cause of a `JoinError` in a simulation.
    #[must_use]
    pub const fn is_cancelled(&self) -> bool {
        true
    }

    /// Always returns `false`, because a panic ends the run.
    #[must_use]
    pub const fn is_panic(&self) -> bool {
        false
    }

    /// Exists for compatibility with tokio. There is never a panic payload to return.
    ///
    /// # Panics
    /// Always panics.
    #[must_use]
    pub fn into_panic(self) -> Box<dyn std::any::Any + Send + 'static> {
        panic!("`JoinError` reason is not a panic.")
    }

    /// Exists for compatibility with tokio. There is never a panic payload to return.
    ///
    /// # Errors
    /// Always fails.
    pub const fn try_into_panic(self) -> Result<Box<dyn std::any::Any + Send + 'static>, Self> {
        Err(self)
    }

    /// Returns the task's ID.
    #[must_use]
    pub const fn id(&self) -> Id {
        self.id
    }
}

impl fmt::Display for JoinError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "task {} was cancelled", self.id)
    }
}

impl std::error::Error for JoinError {}

impl From<JoinError> for std::io::Error {
    fn from(error: JoinError) -> Self {
        Self::other(error)
    }
}

pub use coop::{Unconstrained, consume_budget, unconstrained};

pub mod futures {
    //! Task-related future types.
    pub use super::local::TaskLocalFuture;
}

pub mod coop {
    //! Stubs for tokio's cooperative scheduling API. Simulated tasks have no scheduling budget, and run until they have
    //! to wait.

    use super::{Context, Future, Poll};

    /// Always returns `true`, because simulated tasks have no scheduling budget.
    #[must_use]
    pub const fn has_budget_remaining() -> bool {
        true
    }

    /// Does nothing, because simulated tasks have no scheduling budget.
    pub async fn consume_budget() {}

    /// Returns the future unchanged, because simulated tasks have no scheduling budget.
    pub const fn unconstrained<F: Future>(future: F) -> F {
        future
    }

    /// Returns the future unchanged, because simulated tasks have no scheduling budget.
    pub const fn cooperative<F: Future>(future: F) -> F {
        future
    }

    /// The result of [`unconstrained`].
    pub type Unconstrained<F> = F;

    /// The result of [`cooperative`].
    pub type Coop<F> = F;

    /// The guard returned by [`poll_proceed`]. Dropping it has no effect.
    #[derive(Debug)]
    pub struct RestoreOnPending(());

    impl RestoreOnPending {
        /// Does nothing, because simulated tasks have no scheduling budget.
        pub const fn made_progress(&self) {}
    }

    /// Always returns `Poll::Ready`, because simulated tasks have no scheduling budget.
    pub const fn poll_proceed(_: &mut Context<'_>) -> Poll<RestoreOnPending> {
        Poll::Ready(RestoreOnPending(()))
    }
}
