//! The session of a client: it ensures that reads never go back, and that a write replaces only
//! values that the client has seen (Terry et al. 1994).

use sim_protocol_parts::client::Session;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{CausalStore, Request, Siblings, VersionVector};

/// For each key, the writes that a client has seen.
#[derive(Clone, Default, Hash, Debug)]
pub struct HasSeen(BTreeMap<Key, VersionVector>);

impl Session<CausalStore, Command> for HasSeen {
    type Told = Told;

    fn ask(&self, command: &Command) -> Request {
        let seen = self.0.get(&command.key()).cloned().unwrap_or_default();
        Request { command: *command, seen }
    }

    fn hear(&mut self, command: &Command, siblings: Siblings) -> Told {
        self.0.entry(command.key()).or_default().merge(&siblings.seen);
        let mut values: Vec<u64> = siblings.values.into_values().collect();
        values.sort_unstable();
        Told { values, seen: siblings.seen }
    }
}

/// The reply that a client got: the current values of a key.
#[derive(Clone, Eq)]
pub struct Told {
    /// The values, in order.
    pub values: Vec<u64>,
    /// The writes that they cover. Scripts cannot express them, so replies with the same values are
    /// equal.
    pub seen: VersionVector,
}

impl PartialEq for Told {
    fn eq(&self, other: &Self) -> bool {
        self.values == other.values
    }
}

impl Hash for Told {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values.hash(state);
    }
}

/// The format of scripts.
impl fmt::Debug for Told {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.values.is_empty() {
            return f.write_str("nothing");
        }
        f.write_str(&self.values.iter().join(" and "))
    }
}
