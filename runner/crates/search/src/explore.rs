//! Runs an exhaustive search on several threads.

use std::sync::{Mutex, PoisonError};
use std::thread;

use sim_core::internal::explore::WorkerPool;
use sim_text::host;

/// Distributes the work of an exhaustive search across threads. The field is the number of threads to use.
pub struct ThreadedExecutor(pub usize);

impl WorkerPool for ThreadedExecutor {
    fn share<T: Send, R: Send>(&self, work: Vec<T>, run: impl Fn(T) -> R + Sync) -> Vec<R> {
        let threads = self.0.min(work.len());
        if threads < 2 {
            return work.into_iter().map(run).collect();
        }
        let left = Mutex::new(work.into_iter().enumerate());
        let take = || left.lock().unwrap_or_else(PoisonError::into_inner).next();
        let work = || {
            let mut done = Vec::new();
            while let Some((place, part)) = take() {
                done.push((place, run(part)));
            }
            done
        };
        let mut done = thread::scope(|scope| {
            let others: Vec<_> = (1..threads).map(|_| host::spawn(scope, "worker", work)).collect();
            let mut done = work();
            for other in others {
                done.extend(other.join().expect("the shared work does not panic"));
            }
            done
        });
        done.sort_unstable_by_key(|(place, _)| *place);
        done.into_iter().map(|(_, result)| result).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_come_in_the_order_of_the_work() {
        for threads in 1..5 {
            let squares =
                ThreadedExecutor(threads).share((0..100).collect(), |number: u64| number * number);
            assert_eq!(squares, (0..100).map(|number| number * number).collect::<Vec<_>>());
        }
    }
}
