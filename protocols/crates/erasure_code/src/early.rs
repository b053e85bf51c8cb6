//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableState};

use super::{Record, StorageNode};

impl DurableProtocol for StorageNode {
    fn must_survive(&self, state: &mut DurableState) {
        // An object without shards is equivalent to a missing object.
        for object in self.objects.iter().filter(|(_, object)| !object.shards.is_empty()) {
            state.part("shards", &object);
        }
        state.part("version counter", &self.last_version_number);
    }

    /// A `Complete` record need not be durable: if every disk loses it, the next read stores the version on a write
    /// quorum again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Complete(..))
    }
}
