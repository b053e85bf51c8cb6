//! Implements the built-in services that Maelstrom provides to programs
//! (<https://github.com/jepsen-io/maelstrom/blob/main/doc/services.md>).

use std::collections::{BTreeMap, VecDeque};

use serde::Deserialize;
use serde_json::{Value, json};

/// A built-in service, which runs as a separate node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", rename = "Kind", expecting = "enum Kind")]
pub enum ServiceKind {
    /// A linearizable key-value store.
    LinKv,
    /// A sequentially consistent key-value store: a read may return an earlier state.
    SeqKv,
    /// A last-write-wins key-value store whose replicas synchronise with a delay.
    LwwKv,
    /// A linearizable source of timestamps.
    LinTso,
}

impl ServiceKind {
    /// Returns the node name that programs use for this service.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::LinKv => "lin-kv",
            Self::SeqKv => "seq-kv",
            Self::LwwKv => "lww-kv",
            Self::LinTso => "lin-tso",
        }
    }
}

/// The state of a service.
#[derive(Clone, Debug)]
pub(crate) enum ServiceState {
    LinKv(Store),
    SeqKv(SequentiallyConsistentStore),
    LwwKv { clock: u64, replicas: Vec<TimestampedStore> },
    LinTso(u64),
}

/// A key-value store whose keys are serialised JSON.
type Store = BTreeMap<String, Value>;

/// A key-value store that records the timestamp of each write.
type TimestampedStore = BTreeMap<String, (u64, Value)>;

/// The recent states of a sequentially consistent store, and the newest state that each client has seen.
#[derive(Clone, Debug)]
pub(crate) struct SequentiallyConsistentStore {
    states: VecDeque<Store>,
    /// The version number of the newest state.
    last: usize,
    seen: BTreeMap<String, usize>,
}

/// The number of recent states that a sequentially consistent store keeps.
const REMEMBERED: usize = 32;

/// The number of replicas in the last-write-wins store.
const REPLICAS: usize = 2;

impl ServiceState {
    pub(crate) fn new(kind: ServiceKind) -> Self {
        match kind {
            ServiceKind::LinKv => Self::LinKv(Store::new()),
            ServiceKind::SeqKv => Self::SeqKv(SequentiallyConsistentStore {
                states: VecDeque::from([Store::new()]),
                last: 0,
                seen: BTreeMap::new(),
            }),
            ServiceKind::LwwKv => {
                Self::LwwKv { clock: 0, replicas: vec![TimestampedStore::new(); REPLICAS] }
            }
            ServiceKind::LinTso => Self::LinTso(0),
        }
    }

    /// Handles a request. `choose(n)` must return a random number below `n`.
    pub(crate) fn serve(
        &mut self,
        from: &str,
        request: &Value,
        mut choose: impl FnMut(usize) -> usize,
    ) -> Value {
        match self {
            Self::LinKv(store) => access(store, request),
            Self::SeqKv(past) => past.access(from, request, choose),
            Self::LwwKv { clock, replicas } => {
                let (from, to) = (choose(REPLICAS), choose(REPLICAS));
                for (key, newer) in replicas[from].clone() {
                    let older = replicas[to].get(&key).is_none_or(|(at, _)| *at < newer.0);
                    if older {
                        replicas[to].insert(key, newer);
                    }
                }
                let replica = &mut replicas[choose(REPLICAS)];
                let key = request["key"].to_string();
                let mut store: Store = replica
                    .get(&key)
                    .map(|(_, value)| (key.clone(), value.clone()))
                    .into_iter()
                    .collect();
                let reply = access(&mut store, request);
                // A write advances the timestamp even if the value is unchanged.
                let is_write = reply["type"] == "write_ok" || reply["type"] == "cas_ok";
                if let Some(value) = store.remove(&key).filter(|_| is_write) {
                    *clock += 1;
                    replica.insert(key, (*clock, value));
                }
                reply
            }
            Self::LinTso(next) => {
                if request["type"] != "ts" {
                    return unknown(request);
                }
                *next += 1;
                json!({ "type": "ts_ok", "ts": *next - 1 })
            }
        }
    }
}

impl SequentiallyConsistentStore {
    /// Handles a request. A read may use any state that is at least as new as the last one this client saw. Writes
    /// apply to the newest state, so all clients see them in the same order.
    fn access(
        &mut self,
        from: &str,
        request: &Value,
        mut choose: impl FnMut(usize) -> usize,
    ) -> Value {
        let oldest = self.last + 1 - self.states.len();
        let seen = self.seen.get(from).copied().unwrap_or(0).max(oldest);
        let at = seen + choose(self.last - seen + 1);
        let mut state = self.states[at - oldest].clone();
        let reply = access(&mut state, request);
        if state == self.states[at - oldest] {
            self.seen.insert(from.into(), at);
            return reply;
        }
        let mut newest = self.states.back().expect("the history is never empty").clone();
        let reply = access(&mut newest, request);
        self.states.push_back(newest);
        self.last += 1;
        if self.states.len() > REMEMBERED {
            self.states.pop_front();
        }
        self.seen.insert(from.into(), self.last);
        reply
    }
}

/// Applies a `read`, `write` or `cas` request.
fn access(store: &mut Store, request: &Value) -> Value {
    let key = request["key"].to_string();
    let missing = || json!({ "type": "error", "code": 20, "text": "key does not exist" });
    match request["type"].as_str() {
        Some("read") => match store.get(&key) {
            Some(value) => json!({ "type": "read_ok", "value": value }),
            None => missing(),
        },
        Some("write") => {
            store.insert(key, request["value"].clone());
            json!({ "type": "write_ok" })
        }
        Some("cas") => match store.get(&key) {
            Some(value) if *value != request["from"] => {
                let text = format!("current value {value} is not {}", request["from"]);
                json!({ "type": "error", "code": 22, "text": text })
            }
            None if request["create_if_not_exists"] != true => missing(),
            _ => {
                store.insert(key, request["to"].clone());
                json!({ "type": "cas_ok" })
            }
        },
        _ => unknown(request),
    }
}

fn unknown(request: &Value) -> Value {
    // This text is part of a simulated message, so rewording it would change the fingerprints of existing runs.
    let text = format!("this service has no request of the type {}", request["type"]);
    json!({ "type": "error", "code": 10, "text": text })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn call(service: &mut ServiceState, from: &str, request: Value, choice: usize) -> String {
        service.serve(from, &request, |of| choice.min(of - 1)).to_string()
    }

    fn read() -> Value {
        json!({ "type": "read", "key": "k" })
    }

    fn write(value: u64) -> Value {
        json!({ "type": "write", "key": "k", "value": value })
    }

    #[test]
    fn a_linearizable_store_compares_and_sets() {
        let mut store = ServiceState::new(ServiceKind::LinKv);
        let mut call = |request| call(&mut store, "n0", request, 0);
        assert!(call(read()).contains("\"code\":20"));
        let cas = |from: u64| json!({ "type": "cas", "key": "k", "from": from, "to": 2, "create_if_not_exists": true });
        assert_eq!(call(cas(7)), r#"{"type":"cas_ok"}"#, "it is created");
        assert!(call(cas(7)).contains("\"code\":22"));
        assert_eq!(call(read()), r#"{"type":"read_ok","value":2}"#);
    }

    #[test]
    fn a_sequential_store_never_goes_back_for_a_user() {
        let mut store = ServiceState::new(ServiceKind::SeqKv);
        for value in 1..=3 {
            call(&mut store, "n0", write(value), 0);
        }
        assert!(call(&mut store, "n1", read(), 0).contains("\"code\":20"), "the first state");
        assert!(call(&mut store, "n1", read(), 2).contains("\"value\":2"));
        assert!(call(&mut store, "n1", read(), 0).contains("\"value\":2"), "not an earlier one");
        assert!(call(&mut store, "n0", read(), 0).contains("\"value\":3"), "it wrote that");
    }

    #[test]
    fn replicas_in_which_the_last_write_wins_may_lose_one() {
        let mut store = ServiceState::new(ServiceKind::LwwKv);
        call(&mut store, "n0", write(1), 0);
        assert!(call(&mut store, "n0", read(), 1).contains("\"code\":20"), "the other replica");
        assert_eq!(
            call(&mut ServiceState::new(ServiceKind::LinTso), "n0", json!({ "type": "ts" }), 0),
            r#"{"ts":0,"type":"ts_ok"}"#
        );
    }
}
