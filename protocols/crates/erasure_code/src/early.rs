//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::{Record, StorageNode};

impl DurableProtocol for StorageNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        // Skip objects that have no shards, because they are equivalent to objects that do not exist.
        for object in self.objects.iter().filter(|(_, object)| !object.shards.is_empty()) {
            state.part("shards", &object);
        }
        state.part("version counter", &self.last_version_number);
    }

    /// Returns `true` for `Complete` records, which can safely be lost in a crash. Even if every disk loses such a
    /// record, the next read simply stores that version on a write quorum again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Complete(..))
    }
}
