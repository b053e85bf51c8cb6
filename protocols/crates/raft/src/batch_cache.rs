//! Reuses the batches that a leader has sent. Without pipelining, each message repeats all entries that a follower has
//! not acknowledged, so a batch for an unreachable follower is usually the previous one with one more entry.

use sim_protocol_parts::prelude::*;

use super::log::{Batch, Entry, Index, Log};

/// The number of batches to keep: enough for a follower that lags behind, and for a few messages in flight.
const CAPACITY: usize = 4;

/// Recent batches of several entries.
#[derive(Clone)]
pub(super) struct BatchCache<C>(Vec<CachedBatch<C>>);

/// The entries after `previous`, up to `last`, of any log that has `digest` at `last`.
#[derive(Clone)]
struct CachedBatch<C> {
    previous: Index,
    last: Index,
    digest: Option<u64>,
    entries: Rc<Vec<Entry<C>>>,
}

impl<C: Clone + Hash> BatchCache<C> {
    pub(super) const fn new() -> Self {
        Self(Vec::new())
    }

    /// Returns up to `most` entries starting at index `from`, like [`Log::batch`], but reuses a cached batch if
    /// possible. The entry at `from` must not have been discarded.
    #[inline(always)]
    pub(super) fn get(&mut self, log: &Log<C>, from: Index, most: usize) -> Batch<C> {
        let previous = from.previous();
        let last = Index(previous.0.saturating_add(most as u64)).min(log.last().index);
        if last <= from { log.batch(from, most.min(1)) } else { self.several(log, previous, last) }
    }

    fn several(&mut self, log: &Log<C>, previous: Index, last: Index) -> Batch<C> {
        let mut spare: Option<&mut CachedBatch<C>> = None;
        for batch in &mut self.0 {
            let is_in_flight = Rc::strong_count(&batch.entries) > 1;
            if batch.is_start_of(log, previous, last) && (batch.last == last || !is_in_flight) {
                return batch.extend_to(log, last);
            }
            // The shortest batch is the cheapest one to build again.
            if !is_in_flight
                && spare.as_ref().is_none_or(|it| batch.entries.len() < it.entries.len())
            {
                spare = Some(batch);
            }
        }
        if let Some(batch) = spare {
            Rc::make_mut(&mut batch.entries).clear();
            (batch.previous, batch.last) = (previous, previous);
            return batch.extend_to(log, last);
        }
        let mut batch =
            CachedBatch { previous, last: previous, digest: None, entries: Rc::default() };
        let entries = batch.extend_to(log, last);
        if self.0.len() == CAPACITY {
            self.0.remove(0);
        }
        self.0.push(batch);
        entries
    }
}

impl<C: Clone> CachedBatch<C> {
    /// Returns whether the entries of `log` after `previous`, up to `last`, begin with this batch.
    fn is_start_of(&self, log: &Log<C>, previous: Index, last: Index) -> bool {
        self.previous == previous && self.last <= last && log.digest_at(self.last) == self.digest
    }

    /// Adds the entries of `log` up to `last`, and returns the whole batch.
    #[inline(always)]
    fn extend_to(&mut self, log: &Log<C>, last: Index) -> Batch<C> {
        if self.last < last {
            Rc::make_mut(&mut self.entries).extend(log.entries_between(self.last, last).cloned());
            (self.last, self.digest) = (last, log.digest_at(last));
        }
        Batch::shared(Rc::clone(&self.entries))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;

    use super::*;
    use crate::testing::{client_entry, node};

    #[test]
    fn a_cached_batch_is_not_reused_for_other_entries() {
        let mut cache = BatchCache::new();
        let logs = [node(&[1, 2, 3, 4]).log, node(&[1, 2, 5, 5]).log];
        for (log, from, most) in
            [(0, 2, 2), (0, 2, 2), (1, 2, 2), (1, 1, 3), (1, 2, 3), (1, 2, usize::MAX)]
        {
            let (log, from) = (&logs[log], Index(from));
            assert_eq!(cache.get(log, from, most), log.batch(from, most));
        }
    }

    #[test]
    fn batches_match_the_log_and_do_not_change_in_flight() {
        let mut draw = RngKey::new(1).draw();
        let (mut log, mut cache, mut in_flight) = (Log::new(), BatchCache::new(), Vec::new());
        for number in 1..5_000 {
            let length = log.last().index.0 - log.base().index.0;
            let previous = Index(log.base().index.0 + draw.below(length + 1));
            match draw.below(20) {
                0 => log.truncate(previous.next()),
                1 => log.discard(previous),
                2..8 => _ = log.append(client_entry(1, number)),
                8..10 => in_flight.clear(),
                _ => {
                    let (from, most) = (previous.next(), draw.below(8) as usize);
                    in_flight.push((cache.get(&log, from, most), log.batch(from, most)));
                }
            }
            assert!(in_flight.iter().all(|(cached, built)| cached == built));
            assert!(cache.0.len() <= CAPACITY);
        }
    }
}
