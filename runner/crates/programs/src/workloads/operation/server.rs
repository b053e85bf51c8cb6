//! The operations that only real servers have: a bank, a queue, and whatever the scenario declares.

use std::fmt;

use serde_json::{Value, json};

/// The type of the request for an action. The node handles it, and not its client program.
pub(crate) const ACTION: &str = "action";

/// An operation of the protocol `linux` that is in none of Maelstrom's workloads.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ServerOperation {
    /// Moves money, unless the first account has too little. The fields are both accounts and the amount.
    Transfer(u32, u32, u64),
    /// Reads the balances of all accounts.
    Balances,
    /// Adds an element to the queue.
    Enqueue(u64),
    /// Removes an element, if there is one.
    Dequeue,
    /// Removes all elements.
    Drain,
    /// An operation from `config.operations`, with a key and a unique value.
    Declared(&'static str, u32, u64),
    /// An action from `config.actions`.
    Action(&'static str),
}

impl ServerOperation {
    pub(crate) fn request(self) -> Value {
        match self {
            Self::Transfer(from, to, amount) => {
                json!({ "type": "transfer", "from": from, "to": to, "amount": amount })
            }
            Self::Balances => json!({ "type": "balances" }),
            Self::Enqueue(value) => json!({ "type": "enqueue", "value": value }),
            Self::Dequeue => json!({ "type": "dequeue" }),
            Self::Drain => json!({ "type": "drain" }),
            Self::Declared(name, key, value) => {
                json!({ "type": name, "key": key, "value": value, "declared": true })
            }
            Self::Action(name) => json!({ "type": ACTION, "name": name }),
        }
    }

    /// Returns the test for the `value` of a reply, or `None` if the reply needs none.
    pub(crate) fn value_format(self) -> Option<fn(&Value) -> bool> {
        match self {
            Self::Balances => {
                Some(|it| it.as_object().is_some_and(|all| all.values().all(Value::is_i64)))
            }
            Self::Dequeue => Some(Value::is_u64),
            Self::Drain => {
                Some(|it| it.as_array().is_some_and(|all| all.iter().all(Value::is_u64)))
            }
            Self::Transfer(..) | Self::Enqueue(_) | Self::Declared(..) | Self::Action(_) => None,
        }
    }

    /// Returns the `:f` and `:value` of the invocation in a Jepsen history, for checkers and exports alike.
    pub(crate) fn invocation(self) -> Option<(&'static str, Value)> {
        Some(match self {
            Self::Transfer(from, to, amount) => {
                ("transfer", json!({ "from": from, "to": to, "amount": amount }))
            }
            Self::Balances => ("read", Value::Null),
            Self::Enqueue(value) => ("enqueue", value.into()),
            Self::Dequeue => ("dequeue", Value::Null),
            Self::Drain => ("drain", Value::Null),
            Self::Declared(..) | Self::Action(_) => return None,
        })
    }

    /// Parses an operation of the bank or the queue.
    pub(crate) fn parse(words: &[&str]) -> Option<Self> {
        Some(match words {
            ["transfer", from, to, amount] => {
                Self::Transfer(from.parse().ok()?, to.parse().ok()?, amount.parse().ok()?)
            }
            ["balances"] => Self::Balances,
            ["enqueue", value] => Self::Enqueue(value.parse().ok()?),
            ["dequeue"] => Self::Dequeue,
            ["drain"] => Self::Drain,
            _ => return None,
        })
    }
}

/// Formats the operation as in a scenario's `script`.
impl fmt::Debug for ServerOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Transfer(from, to, amount) => write!(f, "transfer {from} {to} {amount}"),
            Self::Balances => f.write_str("balances"),
            Self::Enqueue(value) => write!(f, "enqueue {value}"),
            Self::Dequeue => f.write_str("dequeue"),
            Self::Drain => f.write_str("drain"),
            Self::Declared(name, key, value) => write!(f, "{name} {key} {value}"),
            Self::Action(name) => f.write_str(name),
        }
    }
}
