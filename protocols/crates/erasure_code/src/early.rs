//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::{Node, Record};

impl Durable for Node {
    fn must_survive(&self, state: &mut Survey) {
        // An object without shards is the same as none.
        for object in self.objects.iter().filter(|(_, object)| !object.shards.is_empty()) {
            state.part("shards", &object);
        }
        state.part("version counter", &self.given);
    }

    /// A read finishes a version again if no disk knows that it is complete.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Complete(..))
    }
}
