//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::{Node, Record};

impl DurableProtocol for Node {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Catalogue(catalogue) => {
                state.part("snapshot", &catalogue.snapshot);
                state.part("client sessions", &catalogue.committed);
            }
            Self::Store(store) => state.part("files", &store.files),
            Self::Engine(_) => {}
        }
    }

    /// Returns `true` for `Removed` records, which can safely be lost in a crash because the next cleanup removes the
    /// file again.
    fn may_lose(&self, record: &Record) -> bool {
        matches!(record, Record::Removed(_))
    }
}
