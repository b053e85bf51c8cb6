//! Tasks of a node. They run one at a time, in the order in which they were woken, unless the seed [delays](set_delays) one.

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
use self::output::{Reader, Slot};
use crate::kernel::{Within, try_with, with};

/// The number of a task: no other of its process has it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Id(u64);

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The number of the task that runs.
///
/// # Panics
/// Outside of a task that was spawned.
#[must_use]
pub fn id() -> Id {
    try_id().expect("a task ID is only available inside a spawned task")
}

/// The number of the task that runs, if it was spawned.
#[must_use]
pub fn try_id() -> Option<Id> {
    try_with(|kernel| kernel.task.get()).flatten()
}

/// Runs a future beside the one that calls this.
pub fn spawn<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    start(future)
}

/// Runs a future beside the one that calls this. It need not be `Send`, so it may use the node's own handle.
pub fn spawn_local<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + 'static,
    F::Output: 'static,
{
    start(future)
}

/// Runs a closure as a task. No simulated time passes in it, and it must not wait for another task.
pub fn spawn_blocking<F, T>(work: F) -> JoinHandle<T>
where
    F: FnOnce() -> T + Send + 'static,
    T: Send + 'static,
{
    start(async { work() })
}

/// Calls a closure. No simulated time passes in it, and it must not wait for another task.
pub fn block_in_place<F: FnOnce() -> T, T>(work: F) -> T {
    work()
}

/// Lets every other task run that is ready.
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
        let control =
            Arc::new(Control { id, is_aborted: AtomicBool::new(false), state: Mutex::default() });
        let result = Arc::new(Mutex::new(None));
        let handle =
            JoinHandle { control: Arc::clone(&control), result: Reader::new(Arc::clone(&result)) };
        let job = Job { control, result, is_known: false, future: Some(future) };
        let task = Within::new(Rc::clone(kernel), Some(id), job);
        kernel.machine.spawn(Box::pin(task));
        handle
    })
}

/// Shared by a task and its handles.
#[derive(Debug)]
struct Control {
    id: Id,
    is_aborted: AtomicBool,
    state: Mutex<State>,
}

#[derive(Default, Debug)]
struct State {
    is_finished: bool,
    task: Option<Waker>,
    joins: Option<Waker>,
}

impl Control {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn abort(&self) {
        self.is_aborted.store(true, Ordering::Relaxed);
        let task = self.state().task.take();
        task.into_iter().for_each(Waker::wake);
    }
}

pin_project! {
    /// A task with its handles.
    struct Job<F: Future> {
        control: Arc<Control>,
        result: Arc<Slot<Result<F::Output, JoinError>>>,
        // Whether its handles can wake it.
        is_known: bool,
        #[pin]
        future: Option<F>,
    }
}

impl<F: Future> Future for Job<F> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let mut this = self.project();
        if !std::mem::replace(this.is_known, true) {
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
        let joins = state.joins.take();
        drop(state);
        joins.into_iter().for_each(Waker::wake);
        Poll::Ready(())
    }
}

/// A task that was spawned. It resolves to what the task returns. A task whose handle is dropped runs on.
pub struct JoinHandle<T> {
    control: Arc<Control>,
    result: Reader<Result<T, JoinError>>,
}

impl<T> JoinHandle<T> {
    /// Drops the task at its `.await`, unless it has returned.
    pub fn abort(&self) {
        self.control.abort();
    }

    /// Whether the task has returned.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.control.state().is_finished
    }

    /// A handle that can only abort.
    #[must_use]
    pub fn abort_handle(&self) -> AbortHandle {
        AbortHandle(Arc::clone(&self.control))
    }

    /// The number of the task.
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
        state.joins = Some(cx.waker().clone());
        Poll::Pending
    }
}

impl<T> fmt::Debug for JoinHandle<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinHandle").field("id", &self.id()).finish()
    }
}

/// Aborts a task.
#[derive(Clone, Debug)]
pub struct AbortHandle(Arc<Control>);

impl AbortHandle {
    /// Drops the task at its `.await`, unless it has returned.
    pub fn abort(&self) {
        self.0.abort();
    }

    /// Whether the task has returned.
    #[must_use]
    pub fn is_finished(&self) -> bool {
        self.0.state().is_finished
    }

    /// The number of the task.
    #[must_use]
    pub fn id(&self) -> Id {
        self.0.id
    }
}

/// A task was aborted. A panic never arrives here: it ends the run, as a violation.
#[derive(Debug)]
pub struct JoinError {
    id: Id,
}

impl JoinError {
    /// Whether the task was aborted: always.
    #[must_use]
    pub const fn is_cancelled(&self) -> bool {
        true
    }

    /// Whether the task panicked: never.
    #[must_use]
    pub const fn is_panic(&self) -> bool {
        false
    }

    /// The payload of a panic: there is none.
    ///
    /// # Panics
    /// Always.
    #[must_use]
    pub fn into_panic(self) -> Box<dyn std::any::Any + Send + 'static> {
        panic!("`JoinError` reason is not a panic.")
    }

    /// The payload of a panic: there is none.
    ///
    /// # Errors
    /// Always.
    pub const fn try_into_panic(self) -> Result<Box<dyn std::any::Any + Send + 'static>, Self> {
        Err(self)
    }

    /// The number of the task.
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
    //! Futures of tasks.
    pub use super::local::TaskLocalFuture;
}

pub mod coop {
    //! Budgets of tasks. A task of a simulation has no budget: it runs until it waits.

    use super::{Context, Future, Poll};

    /// Whether the task may go on: always.
    #[must_use]
    pub const fn has_budget_remaining() -> bool {
        true
    }

    /// Does nothing.
    pub async fn consume_budget() {}

    /// The future as it is.
    pub const fn unconstrained<F: Future>(future: F) -> F {
        future
    }

    /// The future as it is.
    pub const fn cooperative<F: Future>(future: F) -> F {
        future
    }

    /// The result of [`unconstrained`].
    pub type Unconstrained<F> = F;

    /// The result of [`cooperative`].
    pub type Coop<F> = F;

    /// Gives back the budget when it is dropped.
    #[derive(Debug)]
    pub struct RestoreOnPending(());

    impl RestoreOnPending {
        /// Does nothing.
        pub const fn made_progress(&self) {}
    }

    /// Always ready.
    pub const fn poll_proceed(_: &mut Context<'_>) -> Poll<RestoreOnPending> {
        Poll::Ready(RestoreOnPending(()))
    }
}
