//! Support for checking that waiting requests are served in the order in which they arrived.

use crate::prelude::*;

/// The requests waiting for each key, in the order a checker saw them arrive.
#[derive(Clone, Hash, Debug)]
pub struct ArrivalOrderTracker<K, W> {
    waiting: Vec<(K, W)>,
}

impl<K, W> Default for ArrivalOrderTracker<K, W> {
    fn default() -> Self {
        Self { waiting: Vec::new() }
    }
}

impl<K: Copy + Ord, W: Copy + Ord> ArrivalOrderTracker<K, W> {
    /// Iterates over the waiting requests and their keys, in order of arrival.
    pub fn iter(&self) -> impl Iterator<Item = (K, W)> + '_ {
        self.waiting.iter().copied()
    }

    /// Checks whether `served` jumped the queue. Returns a request for `key` that arrived before `served` and is in
    /// `still`, the set of requests that are still waiting. Returns `None` if there is no such request.
    pub fn passed_over(&self, key: K, served: W, still: &BTreeSet<(K, W)>) -> Option<W> {
        let place = self.waiting.iter().position(|request| *request == (key, served));
        let earlier = &self.waiting[..place.unwrap_or(self.waiting.len())];
        let mut others =
            earlier.iter().filter(|(wanted, request)| *wanted == key && *request != served);
        others.find(|waits| still.contains(waits)).map(|(_, other)| *other)
    }

    /// Replaces the set of waiting requests with `now`. Requests that were already waiting keep their order, and new
    /// requests are appended in the order given.
    pub fn update(&mut self, now: impl IntoIterator<Item = (K, W)>) {
        let now: Vec<(K, W)> = now.into_iter().collect();
        if now == self.waiting {
            return;
        }
        let mut sorted = now.clone();
        sorted.sort_unstable();
        self.waiting.retain(|request| sorted.binary_search(request).is_ok());
        sorted.clone_from(&self.waiting);
        sorted.sort_unstable();
        self.waiting
            .extend(now.into_iter().filter(|request| sorted.binary_search(request).is_err()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_that_has_waited_longer_is_passed_over() {
        let mut queues = ArrivalOrderTracker::default();
        queues.update([('x', 1), ('x', 2), ('y', 3)]);
        queues.update([('x', 1), ('y', 3), ('x', 4)]);
        let still = queues.iter().collect();
        assert_eq!(queues.passed_over('x', 1, &still), None);
        assert_eq!(queues.passed_over('x', 4, &still), Some(1));
        assert_eq!(queues.passed_over('x', 5, &still), Some(1), "request 5 never queued");
        assert_eq!(
            queues.passed_over('x', 4, &BTreeSet::new()),
            None,
            "the earlier request stopped waiting"
        );
    }
}
