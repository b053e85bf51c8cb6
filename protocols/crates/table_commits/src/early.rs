//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::{Node, Record};

impl Durable for Node {
    fn must_survive(&self, state: &mut Survey) {
        match self {
            Self::Catalogue(catalogue) => {
                state.part("snapshot", &catalogue.snapshot);
                state.part("client sessions", &catalogue.committed);
            }
            Self::Store(store) => state.part("files", &store.files),
            Self::Engine(_) => {}
        }
    }

    /// A file that comes back is removed again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Removed(_))
    }
}
