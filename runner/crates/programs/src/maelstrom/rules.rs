//! The decisions on which the correctness of the reference solutions depends. Each function also implements the
//! deliberate bugs that can be switched on for it.

use serde_json::{Value, json};

use crate::maelstrom::flaw::Flaw;
use crate::maelstrom::reference::ReferenceSolution;

impl ReferenceSolution {
    /// Generates a unique identifier from a random 64-bit number. A collision becomes likely only after about four
    /// billion identifiers. A counter is not used, because it would have to be stored on disk to survive a crash.
    pub(super) fn identifier(&mut self, random: u64) -> Value {
        self.id_counter += 1;
        if self.flaw != Some(Flaw::IdCounterNotDurable) {
            return json!(format!("n{}-{random:016x}", self.me));
        }
        json!(format!("n{}-{}", self.me, self.id_counter))
    }

    /// Returns the value for an `echo` reply, which must be the value in the request.
    pub(super) fn echo(&mut self, request: &Value) -> Value {
        let text = request["echo"].clone();
        if self.flaw != Some(Flaw::EchoesPreviousRequest) {
            return text;
        }
        std::mem::replace(&mut self.last_echo, text)
    }

    /// Returns whether this node resends unacknowledged items. A correct node does, because the network may have lost
    /// them.
    pub(super) fn resends(&self) -> bool {
        self.flaw != Some(Flaw::NoRetransmission)
    }

    /// Returns whether `record` is written to disk before the reply is sent. A correct node always writes it first, so
    /// that an acknowledged change survives a crash.
    pub(super) fn is_durable(&self, record: &Value) -> bool {
        match self.flaw {
            None => true,
            Some(Flaw::KeepsElementsInMemory) => record.get("item").is_none(),
            Some(Flaw::KeepsLogsInMemory) => record["request"]["type"] != "send",
            Some(_) => true,
        }
    }

    /// Returns the name that identifies an item across all nodes. An item received from a peer keeps its original name,
    /// so that it is counted only once even if it arrives several times.
    pub(super) fn name(&mut self, origin: Option<&str>) -> String {
        match (origin, self.flaw) {
            (Some(origin), flaw) if flaw != Some(Flaw::DuplicatesCounted) => origin.into(),
            _ => {
                self.id_counter += 1;
                format!("{}-{}-{}", self.me, self.started_at, self.id_counter)
            }
        }
    }

    /// Answers a read from the node's local cache if the `StaleLocalReads` bug is enabled. A correct node returns
    /// `None` and forwards the read to the first node, which is the only node that knows the latest value.
    pub(super) fn cached_reply(&self, request: &Value) -> Option<Value> {
        let copy = self.copies.get(&request["key"].to_string())?;
        let reads_it = self.flaw == Some(Flaw::StaleLocalReads) && request["type"] == "read";
        reads_it.then(|| json!({ "type": "read_ok", "value": copy }))
    }
}
