//! The log of a broker.

use sim_protocol_parts::prelude::*;

use super::wire::{End, Epoch, Record};

/// A log. The epochs of its records never decrease.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{records:?}")]
pub struct Log {
    records: Vec<Record>,
    /// For each record, a hash of the log up to it. Checks compare logs by it; brokers never read it.
    digests: Vec<u64>,
    /// The offset of each request, by which a retry is recognised.
    offsets: BTreeMap<RequestId, u64>,
}

impl Log {
    /// The end of the log.
    #[must_use]
    pub fn end(&self) -> End {
        self.end_at(self.records.len() as u64)
    }

    /// The end of its first records, so many.
    #[must_use]
    pub fn end_at(&self, offset: u64) -> End {
        let last = offset.checked_sub(1).and_then(|last| self.get(last));
        End { offset, epoch: last.map_or(Epoch(0), |record| record.epoch) }
    }

    /// The end of its records of this epoch and earlier ones. Its own epoch is an earlier one if the
    /// log has no record of this one.
    #[must_use]
    pub fn end_of(&self, epoch: Epoch) -> End {
        self.end_at(self.records.partition_point(|record| record.epoch <= epoch) as u64)
    }

    /// The record at an offset.
    #[must_use]
    pub fn get(&self, offset: u64) -> Option<&Record> {
        self.records.get(usize::try_from(offset).ok()?)
    }

    /// The records from an offset on.
    #[must_use]
    pub fn from(&self, offset: u64) -> &[Record] {
        let row = usize::try_from(offset).unwrap_or(usize::MAX);
        self.records.get(row..).unwrap_or_default()
    }

    /// The offset of the record that a request appended.
    #[must_use]
    pub fn find(&self, id: RequestId) -> Option<u64> {
        self.offsets.get(&id).copied()
    }

    /// A hash of the first records, so many: equal only for the same ones. `None` if the log is
    /// shorter.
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

    /// Removes all records from an offset on, and forgets their requests.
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
        assert_eq!(Log::default().end_of(Epoch(1)), End::default());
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
