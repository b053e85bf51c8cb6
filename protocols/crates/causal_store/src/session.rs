//! The client session, which keeps reads monotonic and ensures that a write replaces only values that the client has
//! seen (Terry et al. 1994).

use sim_protocol_parts::client::Session;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{CausalStore, Request, Siblings, VersionVector};

/// For each key, the writes that a client has seen.
#[derive(Clone, Default, Hash, Debug)]
pub struct CausalContext(BTreeMap<Key, VersionVector>);

impl Session<CausalStore, Command> for CausalContext {
    type Reply = OperationResult;

    fn ask(&self, command: &Command) -> Request {
        let seen = self.0.get(&command.key()).cloned().unwrap_or_default();
        Request { command: *command, seen }
    }

    fn hear(&mut self, command: &Command, siblings: Siblings) -> OperationResult {
        self.0.entry(command.key()).or_default().merge(&siblings.seen);
        let mut values: Vec<u64> = siblings.values.values().copied().collect();
        values.sort_unstable();
        OperationResult { values, seen: siblings.seen }
    }
}

/// The result of an operation: the key's current values.
#[derive(Clone, Eq)]
pub struct OperationResult {
    /// The values, in ascending order.
    pub values: Vec<u64>,
    /// The version vector of the values. This field is ignored when results are compared, because a scenario has no way
    /// to specify an expected version vector.
    pub seen: VersionVector,
}

impl PartialEq for OperationResult {
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values
    }
}

impl Hash for OperationResult {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values.hash(state);
    }
}

/// Formats the result in the syntax of scenario files, as in `5 and 7`.
impl fmt::Debug for OperationResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.values.is_empty() {
            return f.write_str("nothing");
        }
        f.write_str(&StoredValue::siblings(&self.values))
    }
}
