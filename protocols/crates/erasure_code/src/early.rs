//! Describes this protocol to the generic [early-warning checks](sim_protocol_parts::early).

use sim_protocol_parts::early::{Durable, DurableState};

use super::{Node, Record};

impl Durable for Node {
    fn must_survive(&self, state: &mut DurableState) {
        // An object without shards is equivalent to a missing object.
        for object in self.objects.iter().filter(|(_, object)| !object.shards.is_empty()) {
            state.part("shards", &object);
        }
        state.part("version counter", &self.given);
    }

    /// If every disk forgets that a version is complete, the next read completes it again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Complete(..))
    }
}
