//! The rules on which the reference solutions rest. Each begins with its reason and the correct line; the flaws that break
//! it follow.

use serde_json::{Value, json};

use crate::flaw::Flaw;
use crate::reference::Reference;

impl Reference {
    /// An identifier that no other request gets. A number would have to survive a crash on the disk; two random numbers of
    /// 64 bits are the same less than once in four billion identifiers.
    pub(super) fn identifier(&mut self, random: u64) -> Value {
        self.made += 1;
        match self.flaw {
            Some(Flaw::CountsInMemory) => json!(format!("n{}-{}", self.me, self.made)),
            _ => json!(format!("n{}-{random:016x}", self.me)),
        }
    }

    /// The reply to an echo repeats its request.
    pub(super) fn echo(&mut self, request: &Value) -> Value {
        let asked = request["echo"].clone();
        match self.flaw {
            Some(Flaw::EchoesTheLast) => std::mem::replace(&mut self.last_echo, asked),
            _ => asked,
        }
    }

    /// An item that another node has not acknowledged is sent again, because the network may have lost it.
    pub(super) fn tells_again(&self) -> bool {
        self.flaw != Some(Flaw::TellsOnce)
    }

    /// An acknowledged request survives a crash, so it is durable before the reply leaves.
    pub(super) fn is_durable(&self, record: &Value) -> bool {
        match self.flaw {
            Some(Flaw::KeepsElementsInMemory) => record.get("item").is_none(),
            Some(Flaw::KeepsLogsInMemory) => record["request"]["type"] != "send",
            _ => true,
        }
    }

    /// An item has the name of the node that took it and a number, by which it counts once.
    pub(super) fn name(&mut self, told: Option<&str>) -> String {
        match (told, self.flaw) {
            (Some(told), flaw) if flaw != Some(Flaw::CountsAgain) => told.into(),
            _ => {
                self.made += 1;
                format!("{}-{}-{}", self.me, self.born, self.made)
            }
        }
    }

    /// The reply of a node that is not the first. Only the first one knows the latest value.
    pub(super) fn own_reply(&self, request: &Value) -> Option<Value> {
        let copy = self.copies.get(&request["key"].to_string())?;
        let reads_it = self.flaw == Some(Flaw::ReadsItsOwnCopy) && request["type"] == "read";
        reads_it.then(|| json!({ "type": "read_ok", "value": copy }))
    }
}
