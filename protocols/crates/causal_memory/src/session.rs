//! Client sessions. A session tracks a client's causal dependencies and the values it has read, even when the client
//! switches between nodes.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::client::Session;
use sim_protocol_parts::prelude::*;

use super::{CausalMemoryNode, Command, Reply, Request};

/// A client's session state: the writes on which its next request causally depends.
#[derive(Clone, Default, Hash, Debug)]
pub struct CausalPast {
    /// The writes that the client has performed or observed, and all writes that they depend on.
    known: VersionVector,
    /// For each key, the IDs of the writes that produced the values in the client's last read.
    read: BTreeMap<Key, BTreeSet<Dot>>,
}

impl Session<CausalMemoryNode, Command> for CausalPast {
    type Reply = OperationResult;

    fn ask(&self, command: &Command) -> Request {
        let read = command.key().and_then(|key| self.read.get(&key)).cloned().unwrap_or_default();
        Request { command: *command, past: self.known.clone(), read }
    }

    fn hear(&mut self, command: &Command, reply: Reply) -> OperationResult {
        self.known.merge(&reply.past);
        self.read.extend(command.key().map(|key| (key, reply.read)));
        let values = sim_causal_store::OperationResult { values: reply.values, seen: reply.past };
        OperationResult { values, newest: reply.newest }
    }
}

/// The result of an operation. Only `values` is compared for equality, because the expected result in a scenario cannot
/// specify anything else.
#[derive(Clone, CustomDebug)]
#[debug("{values:?}")]
pub struct OperationResult {
    /// The values of the key.
    pub values: sim_causal_store::OperationResult,
    /// The request that wrote the value with the latest timestamp.
    pub newest: Option<RequestId>,
}

impl PartialEq for OperationResult {
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values
    }
}

impl Eq for OperationResult {}

impl Hash for OperationResult {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values.hash(state);
    }
}
