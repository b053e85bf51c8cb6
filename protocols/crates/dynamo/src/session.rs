//! The client session, which tracks the writes that a client has seen so that its next write can replace them.

use sim_protocol_parts::client::Session;
use sim_protocol_parts::dots::{Dot, DotSet};
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use super::{ClientOperation, DynamoNode, Reply, Request, Siblings};

/// For each key, the writes that a client has seen.
#[derive(Clone, Default, Hash, Debug)]
pub struct CausalContext(BTreeMap<Key, DotSet>);

impl Session<DynamoNode, ClientOperation> for CausalContext {
    type Reply = OperationResult;

    fn ask(&self, ask: &ClientOperation) -> Request {
        let seen = match ask {
            ClientOperation::Command { command, .. } => self.0.get(&command.key()).cloned(),
            ClientOperation::Add(_) | ClientOperation::Remove(_) => None,
        };
        Request { ask: *ask, seen: seen.unwrap_or_default() }
    }

    fn hear(&mut self, ask: &ClientOperation, reply: Reply) -> OperationResult {
        let ClientOperation::Command { command, .. } = ask else {
            return OperationResult::default();
        };
        let seen = self.0.entry(command.key()).or_default();
        match reply {
            Reply::Written(dot) => {
                let value = match command {
                    Command::Put { value, .. } => Some(*value),
                    _ => None,
                };
                let copy = Siblings::written(dot, seen, value);
                seen.insert(dot);
                OperationResult { is_read: false, copy }
            }
            Reply::Values(copy) => {
                seen.join(copy.seen());
                OperationResult { is_read: true, copy: (*copy).clone() }
            }
            Reply::Done => OperationResult::default(),
        }
    }
}

/// The result of an operation, as recorded in the history.
#[derive(Clone, Default, Eq)]
pub struct OperationResult {
    /// Whether the operation was a read.
    pub(super) is_read: bool,
    /// For a read, the values that it returned. For a write, the written value and its causal context. When two results
    /// are compared, only the values returned by reads matter, because a scenario cannot specify the other data in an
    /// expected result.
    pub(super) copy: Siblings,
}

impl OperationResult {
    /// Returns the values that were read, in ascending order, or `None` for a write.
    #[must_use]
    pub fn values(&self) -> Option<Vec<u64>> {
        let mut values: Vec<u64> = self.copy.values().values().copied().collect();
        values.sort_unstable();
        self.is_read.then_some(values)
    }

    /// Converts this result to the output type of an ordinary key-value store. Returns `None` if a read found several
    /// concurrent values.
    pub(super) fn output(&self) -> Option<Output> {
        match self.values().as_deref() {
            None => Some(Output::Done),
            Some([]) => Some(Output::Absent),
            Some([value]) => Some(Output::Value(*value)),
            Some(_) => None,
        }
    }

    /// Parses an expected result in a scenario's client script.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        const HELP: &str = "write `done`, `nothing`, a value such as `1`, or siblings: `1 and 2`";
        let mut copy = Siblings::default();
        match text.trim() {
            "done" => return Ok(Self::default()),
            "nothing" => {}
            values => {
                let values = StoredValue::parse_siblings(values).map_err(|_| HELP)?;
                for (value, number) in values.into_iter().zip(1..) {
                    let dot = Dot { by: NodeId(0), number };
                    copy.merge(&Siblings::written(dot, &DotSet::default(), Some(value)));
                }
            }
        }
        Ok(Self { is_read: true, copy })
    }
}

impl PartialEq for OperationResult {
    fn eq(&self, other: &Self) -> bool {
        self.values() == other.values()
    }
}

impl Hash for OperationResult {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.values().hash(state);
    }
}

/// Formats the result in the syntax of scenario files, as in `done` or `5 and 7`.
impl fmt::Debug for OperationResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.values().as_deref() {
            None => f.write_str("done"),
            Some([]) => f.write_str("nothing"),
            Some(values) => f.write_str(&StoredValue::siblings(values)),
        }
    }
}
