//! The threads of a search, which the caller supplies because this crate has none.

/// Runs the parts of a search in parallel. The result of a search does not depend on the number of
/// workers.
pub trait WorkerPool {
    /// Calls `run` on each item of `work`, and returns the results in the same order as the items.
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R>;
}

/// Runs all work sequentially on the calling thread.
#[derive(Clone, Copy, Debug)]
pub struct SingleThreadedPool;

impl WorkerPool for SingleThreadedPool {
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
        work.into_iter().map(run).collect()
    }
}
