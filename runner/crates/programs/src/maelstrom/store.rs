//! An in-memory store of registers, lists and logs. In the reference solution, the first node hosts this store on
//! behalf of the whole cluster.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::maelstrom::flaw::Flaw;

/// The reference solution's in-memory store of registers, lists and logs.
#[derive(Clone, Default, Debug)]
pub(crate) struct ReferenceStore {
    flaw: Option<Flaw>,
    /// The current value of each register and list, indexed by key.
    values: BTreeMap<String, Value>,
    /// A copy of `values` from before the latest transaction, which the `ReadsAnOldState` bug uses to serve stale
    /// reads.
    before: BTreeMap<String, Value>,
    logs: BTreeMap<String, Vec<Value>>,
    committed: BTreeMap<String, u64>,
}

impl ReferenceStore {
    pub(crate) fn new(flaw: Option<Flaw>) -> Self {
        Self { flaw, ..Self::default() }
    }

    /// Handles a request and returns the body of the reply.
    pub(crate) fn serve(&mut self, request: &Value) -> Value {
        let key = request["key"].to_string();
        let mut reply = match request["type"].as_str().unwrap_or_default() {
            "read" => match self.values.get(&key) {
                Some(value) => json!({ "value": value }),
                None => return error(20, "key does not exist"),
            },
            "write" => {
                self.values.insert(key, request["value"].clone());
                json!({})
            }
            "cas" => match self.values.get(&key) {
                None => return error(20, "key does not exist"),
                Some(value) if *value != request["from"] => {
                    return error(22, "another value is there");
                }
                Some(_) => {
                    self.values.insert(key, request["to"].clone());
                    json!({})
                }
            },
            "txn" => json!({ "txn": self.transaction(&request["txn"]) }),
            "send" => {
                let log = self.logs.entry(text(&request["key"])).or_default();
                log.push(request["msg"].clone());
                json!({ "offset": log.len() - 1 })
            }
            "poll" => json!({ "msgs": self.poll(&request["offsets"]) }),
            "commit_offsets" => {
                for (key, offset) in request["offsets"].as_object().into_iter().flatten() {
                    let offset = offset.as_u64().unwrap_or(0);
                    let known = self.committed.entry(key.clone()).or_default();
                    *known = offset.max(*known);
                }
                json!({})
            }
            "list_committed_offsets" => json!({ "offsets": self.committed }),
            _ => return error(10, "there is no such request"),
        };
        reply["type"] = format!("{}_ok", request["type"].as_str().unwrap_or_default()).into();
        reply
    }

    /// Executes a transaction atomically.
    fn transaction(&mut self, accesses: &Value) -> Value {
        let was = self.values.clone();
        let mut done = accesses.clone();
        for access in done.as_array_mut().into_iter().flatten() {
            let (key, value) = (access[1].to_string(), access[2].clone());
            match access[0].as_str() {
                Some("r") => {
                    let state = match self.flaw {
                        Some(Flaw::ReadsAnOldState) => &self.before,
                        _ => &self.values,
                    };
                    access[2] = state.get(&key).cloned().unwrap_or(Value::Null);
                }
                Some("append") => match self.values.entry(key).or_insert_with(|| json!([])) {
                    Value::Array(list) => list.push(value),
                    other => *other = json!([value]),
                },
                _ => drop(self.values.insert(key, value)),
            }
        }
        self.before = was;
        done
    }

    /// Returns up to ten messages from each log, starting at the given offsets.
    fn poll(&self, offsets: &Value) -> BTreeMap<String, Vec<Value>> {
        let messages = |(key, from): (&String, &Value)| {
            let log = self.logs.get(key)?;
            let from = usize::try_from(from.as_u64()?).ok()?;
            let pairs = log.iter().enumerate().skip(from).take(10).map(|(at, it)| json!([at, it]));
            let pairs: Vec<Value> = pairs.collect();
            (!pairs.is_empty()).then(|| (key.clone(), pairs))
        };
        offsets.as_object().into_iter().flatten().filter_map(messages).collect()
    }
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn error(code: u64, text: &str) -> Value {
    json!({ "type": "error", "code": code, "text": text })
}
