//! The session of a client: the writes that it depends on, and the values that it has read. It moves with the client from
//! node to node.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::client::Session;
use sim_protocol_parts::prelude::*;

use super::{CausalMemory, Command, Reply, Request};

/// All that led a client to its next request.
#[derive(Clone, Default, Hash, Debug)]
pub struct Past {
    /// The writes that it has made or read, and those that led to them.
    known: VersionVector,
    /// The values of each key that it has read last.
    read: BTreeMap<Key, BTreeSet<Dot>>,
}

impl Session<CausalMemory, Command> for Past {
    type Told = Told;

    fn ask(&self, command: &Command) -> Request {
        let read = command.key().and_then(|key| self.read.get(&key)).cloned().unwrap_or_default();
        Request { command: *command, past: self.known.clone(), read }
    }

    fn hear(&mut self, command: &Command, reply: Reply) -> Told {
        self.known.merge(&reply.past);
        self.read.extend(command.key().map(|key| (key, reply.read)));
        let values = sim_causal_store::Told { values: reply.values, seen: reply.past };
        Told { values, newest: reply.newest }
    }
}

/// The reply that a client got. Scripts express only its values, so replies with the same values are equal.
#[derive(Clone, CustomDebug)]
#[debug("{values:?}")]
pub struct Told {
    /// The values of the key.
    pub values: sim_causal_store::Told,
    /// The last of the writes that they come from, by their stamps.
    pub newest: Option<RequestId>,
}

impl PartialEq for Told {
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values
    }
}

impl Eq for Told {}

impl Hash for Told {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values.hash(state);
    }
}
