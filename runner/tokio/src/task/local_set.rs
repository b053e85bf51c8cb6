//! Sets of tasks that are not `Send`.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use super::{AbortHandle, JoinHandle, start};
use crate::runtime::{Handle, Id, Runtime};

/// A set of tasks that need not be `Send`. Unlike in tokio, the tasks run even while the set is not being awaited.
/// Dropping the set aborts them.
#[derive(Default)]
pub struct LocalSet {
    tasks: RefCell<Vec<AbortHandle>>,
    open: Rc<ActiveTasks>,
}

/// Tracks how many tasks in a `LocalSet` are unfinished, and holds the waker of the task that is waiting for them to
/// finish.
#[derive(Default)]
struct ActiveTasks {
    count: Cell<usize>,
    waker: Cell<Option<Waker>>,
}

/// Counts a task as active until this guard is dropped.
struct ActiveTaskGuard(Rc<ActiveTasks>);

impl ActiveTaskGuard {
    fn new(open: &Rc<ActiveTasks>) -> Self {
        open.count.set(open.count.get() + 1);
        Self(Rc::clone(open))
    }
}

impl Drop for ActiveTaskGuard {
    fn drop(&mut self) {
        self.0.count.set(self.0.count.get() - 1);
        if self.0.count.get() == 0 {
            self.0.waker.take().into_iter().for_each(Waker::wake);
        }
    }
}

impl LocalSet {
    /// Creates an empty set.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Runs a future that may call [`spawn_local`](super::spawn_local).
    pub async fn run_until<F: Future>(&self, future: F) -> F::Output {
        future.await
    }

    /// See [`Runtime::block_on`].
    pub fn block_on<F: Future>(&self, runtime: &Runtime, future: F) -> F::Output {
        runtime.block_on(future)
    }

    /// The ID of the node's runtime, which runs the tasks of this set.
    #[must_use]
    pub fn id(&self) -> Id {
        Handle::current().id()
    }

    /// Spawns a task in this set.
    pub fn spawn_local<F: Future<Output: 'static> + 'static>(
        &self,
        task: F,
    ) -> JoinHandle<F::Output> {
        let counted = ActiveTaskGuard::new(&self.open);
        let task = start(async move {
            let _counted = counted;
            task.await
        });
        let mut tasks = self.tasks.borrow_mut();
        tasks.retain(|task| !task.is_finished());
        tasks.push(task.abort_handle());
        task
    }

    /// Does nothing, because local tasks can be spawned anywhere in a node.
    #[must_use]
    pub const fn enter(&self) -> LocalEnterGuard {
        LocalEnterGuard(())
    }
}

/// The guard returned by [`LocalSet::enter`]. Dropping it has no effect.
#[derive(Debug)]
pub struct LocalEnterGuard(());

/// Awaiting a `LocalSet` waits until all of its tasks have finished.
impl Future for LocalSet {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if self.open.count.get() == 0 {
            return Poll::Ready(());
        }
        self.open.waker.set(Some(cx.waker().clone()));
        Poll::Pending
    }
}

impl fmt::Debug for LocalSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("LocalSet").field("open", &self.open.count.get()).finish()
    }
}

impl Drop for LocalSet {
    fn drop(&mut self) {
        self.tasks.get_mut().iter().for_each(AbortHandle::abort);
    }
}
