//! Finds a request among the entries that have not been applied, without scanning the backlog of an overloaded leader
//! for each request.

use sim_protocol_parts::prelude::*;

use super::log::{Index, Log};

/// Up to this many unapplied entries, a scan is cheaper than an index.
const LONGEST_SCAN: u64 = 192;

/// An index of the requests in a long backlog.
#[derive(Clone, Default)]
pub(super) struct PendingRequests(Option<Box<RequestIndex>>);

/// The requests of the entries after `after`, up to `upto`. It is valid while the log has `digest` at `upto`.
#[derive(Clone)]
struct RequestIndex {
    after: Index,
    upto: Index,
    digest: Option<u64>,
    /// The last entry that holds each request.
    entries: BTreeMap<RequestId, Index>,
}

impl PendingRequests {
    /// Returns whether an entry of `log` after `applied` holds the request `id`.
    #[inline]
    pub(super) fn contains<C>(&mut self, log: &Log<C>, applied: Index, id: RequestId) -> bool {
        if log.last().index.0.saturating_sub(applied.0) <= LONGEST_SCAN {
            return log.entries_after(applied).rev().any(|entry| entry.request() == Some(id));
        }
        self.look_up(log, applied.max(log.base().index), id)
    }

    #[cold]
    fn look_up<C>(&mut self, log: &Log<C>, after: Index, id: RequestId) -> bool {
        let last = log.last().index;
        // Starting again once half of the index has been applied bounds its size, at a constant cost for each entry.
        self.0.take_if(|index| {
            log.digest_at(index.upto) != index.digest
                || after < index.after
                || after.0 - index.after.0 > last.0 - after.0
        });
        let index = self.0.get_or_insert_with(|| {
            Box::new(RequestIndex { after, upto: after, digest: None, entries: BTreeMap::new() })
        });
        for entry in log.entries_after(index.upto) {
            index.upto = index.upto.next();
            index.entries.extend(entry.request().map(|id| (id, index.upto)));
        }
        index.digest = Some(log.digest());
        index.entries.get(&id).is_some_and(|&entry| entry > after)
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;
    use sim_protocol_parts::testing::request;

    use super::*;
    use crate::testing::client_entry;

    #[test]
    fn the_index_agrees_with_a_scan_while_the_log_changes() {
        let mut draw = RngKey::new(1).draw();
        let (mut log, mut applied) = (Log::new(), Index(0));
        let mut pending = PendingRequests::default();
        let mut indexed = [0, 0];
        for _ in 0..20_000 {
            let anywhere = Index(draw.below(log.last().index.0 + 1));
            match draw.below(200) {
                0 => log.truncate(anywhere.next()),
                1 => log.discard(anywhere),
                2 => applied = anywhere,
                3..50 => applied = applied.next().min(log.last().index),
                _ => _ = log.append(client_entry(1, 1 + draw.below(300) as u32)),
            }
            if draw.below(3) == 0 {
                let id = request(1 + draw.below(300) as u32);
                let scanned = log.entries_after(applied).any(|entry| entry.request() == Some(id));
                assert_eq!(pending.contains(&log, applied, id), scanned);
                if log.entries_after(applied).count() as u64 > LONGEST_SCAN {
                    indexed[usize::from(scanned)] += 1;
                }
            }
        }
        assert!(indexed.iter().all(|&answers| answers > 100), "{indexed:?}");
    }
}
