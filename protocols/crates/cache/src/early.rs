//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector};

use super::CacheClusterNode;

impl DurableProtocol for CacheClusterNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        if let Self::Database(database) = self {
            state.part("rows", &database.rows);
            state.part("client sessions", &database.sessions);
        }
    }
}
