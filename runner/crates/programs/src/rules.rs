//! The rules that make the reference solutions correct, and the flaws that break them.

use serde_json::{Value, json};

use crate::flaw::Flaw;
use crate::reference::Reference;

impl Reference {
    /// Generates a unique identifier. A counter would have to be stored on disk to survive a crash, whereas random
    /// 64-bit numbers are only likely to collide after about four billion identifiers.
    pub(super) fn identifier(&mut self, random: u64) -> Value {
        self.made += 1;
        if self.flaw != Some(Flaw::CountsInMemory) {
            return json!(format!("n{}-{random:016x}", self.me));
        }
        json!(format!("n{}-{}", self.me, self.made))
    }

    /// The reply to an echo repeats its request.
    pub(super) fn echo(&mut self, request: &Value) -> Value {
        let text = request["echo"].clone();
        if self.flaw != Some(Flaw::EchoesTheLast) {
            return text;
        }
        std::mem::replace(&mut self.last_echo, text)
    }

    /// Unacknowledged items must be resent, because the network may have lost them.
    pub(super) fn resends(&self) -> bool {
        self.flaw != Some(Flaw::TellsOnce)
    }

    /// An acknowledged change must survive a crash, so it is made durable before the reply is sent.
    pub(super) fn is_durable(&self, record: &Value) -> bool {
        match self.flaw {
            None => true,
            Some(Flaw::KeepsElementsInMemory) => record.get("item").is_none(),
            Some(Flaw::KeepsLogsInMemory) => record["request"]["type"] != "send",
            Some(_) => true,
        }
    }

    /// Returns an item's name. An item from a peer keeps its original name, so that duplicates are counted once.
    pub(super) fn name(&mut self, origin: Option<&str>) -> String {
        match (origin, self.flaw) {
            (Some(origin), flaw) if flaw != Some(Flaw::CountsAgain) => origin.into(),
            _ => {
                self.made += 1;
                format!("{}-{}-{}", self.me, self.born, self.made)
            }
        }
    }

    /// A forwarding node must not reply from its own copy, because only the first node knows the latest value.
    pub(super) fn own_reply(&self, request: &Value) -> Option<Value> {
        let copy = self.copies.get(&request["key"].to_string())?;
        let reads_it = self.flaw == Some(Flaw::ReadsItsOwnCopy) && request["type"] == "read";
        reads_it.then(|| json!({ "type": "read_ok", "value": copy }))
    }
}
