//! The client session, which tracks a client's dependencies and the values that it has read, across all nodes that it
//! uses.

use sim_causal_store::{Dot, VersionVector};
use sim_protocol_parts::client::Session;
use sim_protocol_parts::prelude::*;

use super::{CausalMemory, Command, Reply, Request};

/// A client's session state: the writes on which its next request causally depends.
#[derive(Clone, Default, Hash, Debug)]
pub struct CausalPast {
    /// The writes that the client has made or read, and their dependencies.
    known: VersionVector,
    /// For each key, the writes whose values the client last read.
    read: BTreeMap<Key, BTreeSet<Dot>>,
}

impl Session<CausalMemory, Command> for CausalPast {
    type Told = OperationResult;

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

/// The result of an operation. Equality compares only the values, because a scenario can state only values as an
/// expected result.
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
