//! The session of a client: the writes that it has seen, which its next write replaces.

use sim_protocol_parts::client::Session;
use sim_protocol_parts::dots::{Dot, Dots};
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::{Ask, Dynamo, Reply, Request, Siblings};

/// For each key, the writes that a client has seen.
#[derive(Clone, Default, Hash, Debug)]
pub struct HasSeen(BTreeMap<Key, Dots>);

impl Session<Dynamo, Ask> for HasSeen {
    type Told = Told;

    fn ask(&self, ask: &Ask) -> Request {
        let seen = match ask {
            Ask::Command { command, .. } => self.0.get(&command.key()).cloned(),
            Ask::Add(_) | Ask::Remove(_) => None,
        };
        Request { ask: *ask, seen: seen.unwrap_or_default() }
    }

    fn hear(&mut self, ask: &Ask, reply: Reply) -> Told {
        let Ask::Command { command, .. } = ask else { return Told::default() };
        let seen = self.0.entry(command.key()).or_default();
        match reply {
            Reply::Written(dot) => {
                let value = match command {
                    Command::Put { value, .. } => Some(*value),
                    _ => None,
                };
                let copy = Siblings::written(dot, seen, value);
                seen.insert(dot);
                Told { is_read: false, copy }
            }
            Reply::Values(copy) => {
                seen.join(copy.seen());
                Told { is_read: true, copy: (*copy).clone() }
            }
            Reply::Done => Told::default(),
        }
    }
}

/// The result of an operation, as its client knows it.
#[derive(Clone, Default, Eq)]
pub struct Told {
    /// Whether these values were read.
    pub(super) is_read: bool,
    /// The values that were read; after a write its own value, with the writes that it replaces. Scripts express only the
    /// values, so results with the same values are equal.
    pub(super) copy: Siblings,
}

impl Told {
    /// The values that were read, in order; `None` after a write.
    #[must_use]
    pub fn values(&self) -> Option<Vec<u64>> {
        let mut values: Vec<u64> = self.copy.values().values().copied().collect();
        values.sort_unstable();
        self.is_read.then_some(values)
    }

    /// The same for a store with one value a key.
    pub(super) fn output(&self) -> Option<Output> {
        match self.values().as_deref() {
            None => Some(Output::Done),
            Some([]) => Some(Output::Absent),
            Some([value]) => Some(Output::Value(*value)),
            Some(_) => None,
        }
    }

    /// A result as a script expects it.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        const HELP: &str = "write `done`, `nothing`, a value such as `1`, or siblings: `1 and 2`";
        let mut copy = Siblings::default();
        match text.trim() {
            "done" => return Ok(Self::default()),
            "nothing" => {}
            values => {
                for (value, number) in values.split(" and ").zip(1..) {
                    let value = value.trim().parse().map_err(|_| HELP)?;
                    let dot = Dot { by: NodeId(0), number };
                    copy.merge(&Siblings::written(dot, &Dots::default(), Some(value)));
                }
            }
        }
        Ok(Self { is_read: true, copy })
    }
}

impl PartialEq for Told {
    fn eq(&self, other: &Self) -> bool {
        self.values() == other.values()
    }
}

impl Hash for Told {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values().hash(state);
    }
}

/// The format of scripts.
impl fmt::Debug for Told {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.values().as_deref() {
            None => f.write_str("done"),
            Some([]) => f.write_str("nothing"),
            Some(values) => f.write_str(&values.iter().join(" and ")),
        }
    }
}
