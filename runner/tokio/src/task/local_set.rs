//! Sets of tasks that are not `Send`.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use super::{AbortHandle, JoinHandle, start};
use crate::runtime::{Handle, Id, Runtime};

/// Runs tasks that are not `Send`. Every task of a node can be such a task, so they also run while nothing waits for the
/// set. They end with it.
#[derive(Default)]
pub struct LocalSet {
    tasks: RefCell<Vec<AbortHandle>>,
    open: Rc<Open>,
}

/// The tasks that have not ended.
#[derive(Default)]
struct Open {
    count: Cell<usize>,
    waits: Cell<Option<Waker>>,
}

/// Counts a task until it ends.
struct Counted(Rc<Open>);

impl Counted {
    fn new(open: &Rc<Open>) -> Self {
        open.count.set(open.count.get() + 1);
        Self(Rc::clone(open))
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.count.set(self.0.count.get() - 1);
        if self.0.count.get() == 0 {
            self.0.waits.take().into_iter().for_each(Waker::wake);
        }
    }
}

impl LocalSet {
    /// A set.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Runs a future, in which [`spawn_local`](super::spawn_local) works.
    pub async fn run_until<F: Future>(&self, future: F) -> F::Output {
        future.await
    }

    /// As [`Runtime::block_on`].
    pub fn block_on<F: Future>(&self, runtime: &Runtime, future: F) -> F::Output {
        runtime.block_on(future)
    }

    /// The ID of the node's runtime, which runs the tasks of this set.
    #[must_use]
    pub fn id(&self) -> Id {
        Handle::current().id()
    }

    /// Runs a task.
    pub fn spawn_local<F: Future<Output: 'static> + 'static>(
        &self,
        task: F,
    ) -> JoinHandle<F::Output> {
        let counted = Counted::new(&self.open);
        let task = start(async move {
            let _counted = counted;
            task.await
        });
        let mut tasks = self.tasks.borrow_mut();
        tasks.retain(|task| !task.is_finished());
        tasks.push(task.abort_handle());
        task
    }

    /// Does nothing: the node is always entered.
    #[must_use]
    pub const fn enter(&self) -> LocalEnterGuard {
        LocalEnterGuard(())
    }
}

/// Does nothing.
#[derive(Debug)]
pub struct LocalEnterGuard(());

/// Waits until all tasks have ended.
impl Future for LocalSet {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if self.open.count.get() == 0 {
            return Poll::Ready(());
        }
        self.open.waits.set(Some(cx.waker().clone()));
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
