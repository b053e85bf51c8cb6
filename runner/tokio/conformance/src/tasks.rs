//! Conformance programs for tasks and task sets.

use std::time::Duration;

use tokio::task::{self, JoinSet, LocalSet};
use tokio::time::sleep;

use crate::OutputLog;

pub(crate) async fn join_sets(notes: OutputLog) {
    let mut tasks = JoinSet::new();
    for length in [30, 10, 20] {
        tasks.spawn(async move {
            sleep(Duration::from_millis(length)).await;
            length
        });
    }
    let (id, first) =
        tasks.join_next_with_id().await.expect("the set is not empty").expect("the task completes");
    notes.add(first);
    let endless = tasks.spawn(std::future::pending());
    notes.add(id != endless.id());
    endless.abort();
    let aborted =
        tasks.join_next().await.expect("the set is not empty").expect_err("the task was aborted");
    notes.add(format!("{} {}", aborted.is_cancelled(), aborted.id() == endless.id()));
    notes.add(tasks.try_join_next().is_none());
    notes.add(format!("{:?}", tasks.join_all().await.len()));
}

pub(crate) async fn ends_and_aborts(notes: OutputLog) {
    let task = tokio::spawn(async { task::id() });
    let id = task.id();
    notes.add(task.await.expect("the task completes") == id);
    let task = tokio::spawn(async {
        sleep(Duration::from_secs(5)).await;
    });
    task.abort();
    notes.add(format!("{}", task.await.expect_err("the task was aborted").is_cancelled()));
    notes.add(task::spawn_blocking(|| 7).await.expect("the task completes"));
}

/// Awaiting a `LocalSet` completes once all its tasks have finished.
pub(crate) async fn local_sets(notes: OutputLog) {
    let set = LocalSet::new();
    let inside = notes.clone();
    set.spawn_local(async move {
        sleep(Duration::from_millis(10)).await;
        inside.add("inside");
    });
    set.await;
    notes.add("after");
}

pub(crate) async fn live_tasks(notes: OutputLog) {
    /// This only compiles if `JoinHandle<T>` is covariant in `T`, as it is in tokio.
    fn shorten<'a>(task: task::JoinHandle<&'static str>) -> task::JoinHandle<&'a str> {
        task
    }
    let metrics = tokio::runtime::Handle::current().metrics();
    let task = shorten(tokio::spawn(async { "done" }));
    notes.add(metrics.num_alive_tasks());
    notes.add(task.await.expect("the task completes"));
    notes.add(metrics.num_alive_tasks());
}
