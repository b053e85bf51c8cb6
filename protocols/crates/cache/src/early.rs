//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey};

use super::Cache;

impl Durable for Cache {
    fn must_survive(&self, state: &mut Survey) {
        if let Self::Database(database) = self {
            state.part("rows", &database.rows);
            state.part("client sessions", &database.sessions);
        }
    }
}
