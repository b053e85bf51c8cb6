//! Caches a batch of log entries, so that a leader does not have to rebuild it each time it resends the batch to an
//! unreachable follower.

use sim_protocol_parts::prelude::*;

use super::log::{Batch, Index, Log};

/// Caches the most recent full-size batch of entries. The cached batch is valid as long as the log's digest at the
/// batch's last entry is unchanged. `Eq` and `Hash` ignore the cache, because it never affects behaviour.
#[derive(Clone, Eq)]
pub(super) struct BatchCache<C> {
    batch: Batch<C>,
    digest: u64,
}

impl<C: Clone + Hash> BatchCache<C> {
    pub(super) const fn new() -> Self {
        Self { batch: Batch::EMPTY, digest: 0 }
    }

    /// Returns up to `most` entries starting at index `from`, like [`Log::batch`], but reuses the cached batch if
    /// possible. The entry at `from` must not have been discarded.
    #[inline(always)]
    pub(super) fn get(&mut self, log: &Log<C>, from: Index, most: usize) -> Batch<C> {
        let end = Index(from.previous().0.saturating_add(most as u64));
        let Some(digest) = log.digest_at(end).filter(|_| most > 1) else {
            return log.batch(from, most);
        };
        if (self.batch.len(), self.digest) != (most, digest) {
            *self = Self { batch: log.batch(from, most), digest };
        }
        self.batch.clone()
    }
}

impl<C> PartialEq for BatchCache<C> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<C> Hash for BatchCache<C> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::node;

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
}
