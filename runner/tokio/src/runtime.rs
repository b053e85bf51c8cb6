//! The simulated version of `tokio::runtime`. Each node has exactly one runtime, and all types in this module refer to
//! it.

use std::fmt;
use std::future::Future;
use std::io;
use std::time::Duration;

use crate::kernel::{is_in_node, try_with, with};
use crate::task::{JoinHandle, spawn, spawn_blocking, spawn_local};

/// A handle to the running node's runtime.
#[derive(Clone, Debug)]
pub struct Handle(());

impl Handle {
    /// Returns a handle to the running node's runtime.
    ///
    /// # Panics
    /// Panics if called outside a node.
    #[must_use]
    pub fn current() -> Self {
        Self::try_current().unwrap_or_else(|error| panic!("{error}"))
    }

    /// Returns a handle to the running node's runtime.
    ///
    /// # Errors
    /// Fails if called outside a node.
    pub fn try_current() -> Result<Self, TryCurrentError> {
        try_with(|_| Self(())).ok_or(TryCurrentError(()))
    }

    /// See [`spawn`].
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        spawn(future)
    }

    /// See [`spawn_blocking`].
    pub fn spawn_blocking<F, T>(&self, work: F) -> JoinHandle<T>
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        spawn_blocking(work)
    }

    /// Always returns `MultiThread`, even though all nodes run on a single thread. Libraries check for this flavour
    /// before they call [`block_in_place`](crate::task::block_in_place), and the simulated runtime supports that
    /// function.
    #[must_use]
    pub const fn runtime_flavor(&self) -> RuntimeFlavor {
        RuntimeFlavor::MultiThread
    }

    /// Returns the ID of the node's runtime.
    #[must_use]
    pub fn id(&self) -> Id {
        Id(with(|kernel| kernel.machine.me().0 + 1))
    }

    /// Always returns `None`, because a node's runtime has no name.
    #[must_use]
    pub const fn name(&self) -> Option<&str> {
        None
    }

    /// The metrics of the node's runtime.
    #[must_use]
    pub const fn metrics(&self) -> RuntimeMetrics {
        RuntimeMetrics(())
    }

    /// Does nothing, because code that runs on a simulated node is always in the context of that node's runtime.
    #[must_use]
    pub const fn enter(&self) -> EnterGuard<'_> {
        EnterGuard(std::marker::PhantomData)
    }

    /// Returns the output of a future that is ready immediately. Blocking cannot be simulated, so if the future has to
    /// wait, the run ends as inconclusive.
    ///
    /// # Panics
    /// Panics if called outside a node.
    pub fn block_on<F: Future>(&self, future: F) -> F::Output {
        block_on(future)
    }
}

fn block_on<F: Future>(future: F) -> F::Output {
    assert!(
        is_in_node(),
        "block_on is not supported in a simulation, because every node is already async: move the body \
         of your main into an async function, and pass its future to sim_tokio::run"
    );
    crate::escape::block_on("block_on", future)
}

/// The guard returned by [`Handle::enter`]. Dropping it has no effect.
#[derive(Debug)]
pub struct EnterGuard<'a>(std::marker::PhantomData<&'a ()>);

/// The error returned by [`Handle::try_current`] outside a node.
#[derive(Debug)]
pub struct TryCurrentError(());

impl fmt::Display for TryCurrentError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the simulated tokio was called outside of a node: it can only be used inside `sim_tokio::run`")
    }
}

impl std::error::Error for TryCurrentError {}

impl TryCurrentError {
    /// Always returns `true`, because in a simulation this error only occurs outside a runtime.
    #[must_use]
    pub const fn is_missing_context(&self) -> bool {
        true
    }

    /// Always returns `false`, because in a simulation this error only occurs outside a runtime.
    #[must_use]
    pub const fn is_thread_local_destroyed(&self) -> bool {
        false
    }
}

/// Always returns `false`, because a node's runtime never shuts down.
#[must_use]
pub const fn is_rt_shutdown_err(_: &io::Error) -> bool {
    false
}

/// Returns the index of the current worker, which is always 0 inside a node.
#[must_use]
pub fn worker_index() -> Option<usize> {
    is_in_node().then_some(0)
}

/// Identifies the runtime of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Id(u32);

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The metrics of a node's runtime. The runtime reports a single worker, which has no thread of its own.
#[derive(Clone, Debug)]
pub struct RuntimeMetrics(());

impl RuntimeMetrics {
    /// The number of spawned tasks that have not ended.
    #[must_use]
    pub fn num_alive_tasks(&self) -> usize {
        with(|kernel| kernel.alive.get())
    }

    /// Returns the number of workers, which is always 1.
    #[must_use]
    pub const fn num_workers(&self) -> usize {
        1
    }

    /// Always returns zero, because the simulated runtime has no global task queue.
    #[must_use]
    pub const fn global_queue_depth(&self) -> usize {
        0
    }

    /// Always returns zero, because the simulated worker has no thread to park.
    #[must_use]
    pub const fn worker_park_count(&self, _: usize) -> u64 {
        0
    }

    /// Always returns zero, because the simulated worker has no thread to park.
    #[must_use]
    pub const fn worker_park_unpark_count(&self, _: usize) -> u64 {
        0
    }

    /// Always returns zero, because computation takes no simulated time.
    #[must_use]
    pub const fn worker_total_busy_duration(&self, _: usize) -> Duration {
        Duration::ZERO
    }
}

macro_rules! runtimes {
    ($($type:ident $about:literal),+) => {
        $(
            #[doc = $about]
            ///
            /// This type is only a handle to the node's single runtime. Dropping it does not stop the tasks that were
            /// spawned through it.
            #[derive(Debug)]
            pub struct $type(Handle);

            impl $type {
                /// Returns the node's runtime.
                ///
                /// # Errors
                /// Never fails.
                pub const fn new() -> io::Result<Self> {
                    Ok(Self(Handle(())))
                }

                /// See [`Handle::metrics`].
                #[must_use]
                pub const fn metrics(&self) -> RuntimeMetrics {
                    self.0.metrics()
                }

                /// Returns a handle to the runtime.
                #[must_use]
                pub const fn handle(&self) -> &Handle {
                    &self.0
                }

                /// See [`spawn_blocking`].
                pub fn spawn_blocking<F, T>(&self, work: F) -> JoinHandle<T>
                where
                    F: FnOnce() -> T + Send + 'static,
                    T: Send + 'static,
                {
                    spawn_blocking(work)
                }

                /// Does nothing, because code that runs on a simulated node is always in the context of that node's
                /// runtime.
                #[must_use]
                pub const fn enter(&self) -> EnterGuard<'_> {
                    self.0.enter()
                }

                /// Returns the output of a future that is ready immediately. Blocking cannot be simulated, so if the
                /// future has to wait, the run ends as inconclusive.
                ///
                /// # Panics
                /// Panics if called outside a node.
                pub fn block_on<F: Future>(&self, future: F) -> F::Output {
                    block_on(future)
                }

                /// Does nothing, because a node's runtime cannot be shut down.
                pub fn shutdown_timeout(self, _: Duration) {}

                /// Does nothing, because a node's runtime cannot be shut down.
                pub fn shutdown_background(self) {}
            }
        )+
    };
}
runtimes!(Runtime "A runtime.", LocalRuntime "A runtime for tasks that are not `Send`.");

impl Runtime {
    /// See [`spawn`].
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        spawn(future)
    }
}

impl LocalRuntime {
    /// See [`spawn_local`].
    pub fn spawn_local<F: Future<Output: 'static> + 'static>(
        &self,
        future: F,
    ) -> JoinHandle<F::Output> {
        spawn_local(future)
    }
}

/// Options for a [`LocalRuntime`]. There are currently none.
#[derive(Default, Debug)]
#[non_exhaustive]
pub struct LocalOptions {}

/// The scheduling strategy of a runtime.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum RuntimeFlavor {
    /// All tasks run on one thread.
    CurrentThread,
    /// Tasks run on several threads.
    MultiThread,
}

/// Builds a [`Runtime`]. All settings are ignored.
#[derive(Debug)]
pub struct Builder(());

impl Builder {
    /// Creates a builder. In a simulation, single-threaded and multi-threaded runtimes behave the same.
    #[must_use]
    pub const fn new_current_thread() -> Self {
        Self(())
    }

    /// Creates a builder. In a simulation, single-threaded and multi-threaded runtimes behave the same.
    #[must_use]
    pub const fn new_multi_thread() -> Self {
        Self(())
    }

    /// Returns the node's runtime.
    ///
    /// # Errors
    /// Never fails.
    pub const fn build(&mut self) -> io::Result<Runtime> {
        Runtime::new()
    }

    /// Returns the node's runtime.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::needless_pass_by_value, reason = "as in tokio")]
    pub const fn build_local(&mut self, options: LocalOptions) -> io::Result<LocalRuntime> {
        let LocalOptions {} = options;
        LocalRuntime::new()
    }

    /// Has no effect, because a simulated runtime has no name.
    pub fn name(&mut self, name: impl Into<String>) -> &mut Self {
        self.thread_name(name)
    }

    /// Has no effect, because a simulated runtime starts no threads.
    pub fn thread_name(&mut self, name: impl Into<String>) -> &mut Self {
        drop(name.into());
        self
    }

    /// Has no effect, because a simulated runtime starts no threads.
    pub fn thread_name_fn(
        &mut self,
        name: impl Fn() -> String + Send + Sync + 'static,
    ) -> &mut Self {
        drop(name);
        self
    }
}

macro_rules! settings {
    ($($name:ident($($type:ty)?)),+ $(,)?) => {
        impl Builder {
            $(
                /// Exists for compatibility with tokio. The simulated runtime ignores this setting.
                pub const fn $name(&mut self $(, _: $type)?) -> &mut Self {
                    self
                }
            )+
        }
    };
}
settings!(
    enable_all(),
    enable_io(),
    enable_time(),
    worker_threads(usize),
    max_blocking_threads(usize),
    thread_stack_size(usize),
    thread_keep_alive(Duration),
    global_queue_interval(u32),
    event_interval(u32),
    max_io_events_per_tick(usize),
    max_io_events_per_busy_tick(usize),
    start_paused(bool),
);

macro_rules! hooks {
    ($($name:ident),+) => {
        impl Builder {
            $(
                /// Ignores the callback, because a simulated runtime starts no threads.
                pub fn $name(&mut self, act: impl Fn() + Send + Sync + 'static) -> &mut Self {
                    drop(act);
                    self
                }
            )+
        }
    };
}
hooks!(on_thread_start, on_thread_stop, on_thread_park, on_thread_unpark);
