//! Runs numbered tasks in parallel, with results that do not depend on thread scheduling.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;

use sim_text::host;

/// Runs the tasks numbered `0..count` on at most `jobs` threads, and returns their results in order. The returned list
/// stops at the first result that satisfies `is_enough`.
///
/// `worker` is called once per thread to create the function that runs a task. If that function returns `None`, its
/// thread stops. The result of a task that did not run is `None`.
pub(super) fn in_parallel<R: Send, W: FnMut(usize) -> Option<R>>(
    jobs: usize,
    count: usize,
    worker: impl Fn() -> W + Sync,
    is_enough: impl Fn(&R) -> bool + Sync,
) -> Vec<Option<R>> {
    let (next, end) = (AtomicUsize::new(0), AtomicUsize::new(count));
    let results: Mutex<Vec<Option<R>>> = Mutex::new((0..count).map(|_| None).collect());
    let work = || {
        let mut worker = worker();
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= end.load(Ordering::Relaxed) {
                return;
            }
            let Some(result) = worker(number) else { return };
            if is_enough(&result) {
                end.fetch_min(number + 1, Ordering::Relaxed);
            }
            results.lock().unwrap_or_else(PoisonError::into_inner)[number] = Some(result);
        }
    };
    match jobs.min(count) {
        0 | 1 => work(),
        jobs => thread::scope(|threads| {
            (0..jobs).for_each(|_| drop(host::spawn(threads, "worker", work)))
        }),
    }
    let mut results = results.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.truncate(end.into_inner());
    results
}
