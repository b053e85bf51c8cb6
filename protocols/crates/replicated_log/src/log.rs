//! The log of a broker.

use sim_protocol_parts::prelude::*;

use super::wire::{Epoch, LogEnd, Record};

/// A broker's log. The records are in non-decreasing order of epoch.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{records:?}")]
pub struct Log {
    records: Vec<Record>,
    /// The hash of each log prefix, which checkers use to compare logs. Brokers never read it.
    digests: Vec<u64>,
    /// The offset of each request's record, for detecting retries.
    offsets: BTreeMap<RequestId, u64>,
}

impl Log {
    /// Returns the log's next offset and the epoch of its last record.
    #[must_use]
    pub fn end(&self) -> LogEnd {
        self.end_at(self.records.len() as u64)
    }

    /// Returns the end position that the log would have if it contained only its first `offset` records.
    #[must_use]
    pub fn end_at(&self, offset: u64) -> LogEnd {
        let last = offset.checked_sub(1).and_then(|last| self.get(last));
        LogEnd { offset, epoch: last.map_or(Epoch(0), |record| record.epoch) }
    }

    /// Returns the position just after the last record whose epoch is at most `epoch`. If the log has no record from
    /// `epoch` itself, the returned position has an earlier epoch.
    #[must_use]
    pub fn end_of(&self, epoch: Epoch) -> LogEnd {
        self.end_at(self.records.partition_point(|record| record.epoch <= epoch) as u64)
    }

    /// Returns the record at `offset`, if there is one.
    #[must_use]
    pub fn get(&self, offset: u64) -> Option<&Record> {
        self.records.get(usize::try_from(offset).ok()?)
    }

    /// Returns the records at and after `offset`.
    #[must_use]
    pub fn from(&self, offset: u64) -> &[Record] {
        let row = usize::try_from(offset).unwrap_or(usize::MAX);
        self.records.get(row..).unwrap_or_default()
    }

    /// Returns the offset of the record that was appended for request `id`, if any.
    #[must_use]
    pub fn find(&self, id: RequestId) -> Option<u64> {
        self.offsets.get(&id).copied()
    }

    /// Returns a hash of the first `offset` records, or `None` if the log is shorter than that.
    #[must_use]
    pub fn digest(&self, offset: u64) -> Option<u64> {
        let Some(last) = offset.checked_sub(1) else { return Some(0) };
        self.digests.get(usize::try_from(last).ok()?).copied()
    }

    pub(super) fn append(&mut self, record: Record) {
        let before = self.digests.last().copied().unwrap_or(0);
        self.digests.push(content(&(before, record)));
        self.offsets.insert(record.id, record.offset);
        self.records.push(record);
    }

    /// Removes all records at or after `offset`. If `forgets` is set, their request IDs are removed too, so a retry of
    /// any of those requests is treated as a new request.
    pub(super) fn truncate(&mut self, offset: u64, forgets: bool) {
        let row = usize::try_from(offset).unwrap_or(usize::MAX).min(self.records.len());
        for record in self.records.drain(row..).filter(|_| forgets) {
            self.offsets.remove(&record.id);
        }
        self.digests.truncate(row);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{end, log};
    use super::*;
    use sim_protocol_parts::testing::request;

    #[test]
    fn an_epoch_ends_where_a_later_one_begins() {
        let log = log(&[1, 1, 3]);
        assert_eq!(log.end(), end(3, 3));
        assert_eq!(log.end_of(Epoch(1)), end(2, 1));
        assert_eq!(log.end_of(Epoch(2)), end(2, 1), "it has no record of epoch 2");
        assert_eq!(log.end_of(Epoch(9)), end(3, 3));
        assert_eq!(Log::default().end_of(Epoch(1)), LogEnd::default());
    }

    #[test]
    fn a_truncated_log_is_the_shorter_one() {
        let mut shorter = log(&[1, 1, 3]);
        assert_eq!(shorter.find(request(3)), Some(2));
        shorter.truncate(2, true);
        assert_eq!(shorter, log(&[1, 1]));
        assert_eq!(shorter.digest(2), log(&[1, 1, 2]).digest(2));
        assert_ne!(log(&[1, 2]).digest(2), shorter.digest(2));
        assert_eq!((shorter.digest(0), shorter.digest(3)), (Some(0), None));
        shorter.truncate(7, true);
        assert_eq!(shorter.end(), end(2, 1));
    }
}
