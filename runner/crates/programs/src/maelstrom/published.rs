//! Lets a program report its state and the coverage points it reaches, by sending messages to a pseudo-node named
//! `sim`.

use std::fmt;
use std::rc::Rc;

use serde::Deserialize;
use serde_json::{Map, Value};
use sim_core::subject::{CoveragePoint, StateSummaryWriter};

/// The name of the pseudo-node that represents the simulator. Messages sent to it bypass the simulated network.
pub(crate) const SIM: &str = "sim";

/// The coverage point that a node reaches when it publishes its state.
pub(crate) const PUBLISHED: &str = "published";

pub(crate) const LEADER: &str = "leader";

/// The allowed values of the `role` field. The first is the default.
pub(crate) const ROLES: &[&str] = &["node", LEADER, "follower", "candidate"];

/// The coverage points that a program can report. The list is fixed because the names used in a scenario are validated
/// before any program runs.
pub(crate) const POINTS: &[CoveragePoint] = &[
    CoveragePoint { name: "answered", about: "a node replied to a client" },
    CoveragePoint {
        name: "restarted",
        about: "after a crash, a node recovered acknowledged data from its disk",
    },
    CoveragePoint {
        name: "told_again",
        about: "a node resent data that other nodes had not acknowledged",
    },
    CoveragePoint { name: "forwarded", about: "a node forwarded a request to another node" },
    CoveragePoint { name: PUBLISHED, about: "a program published its state to `sim`" },
    CoveragePoint { name: "elected", about: "a program won an election" },
    CoveragePoint { name: "voted", about: "a program granted a vote" },
    CoveragePoint { name: "wrote", about: "a program wrote to its disk" },
    CoveragePoint { name: "committed", about: "a program committed an entry or a transaction" },
    CoveragePoint { name: "conflict", about: "a program detected a concurrent change" },
    CoveragePoint { name: "timed_out", about: "a program timed out" },
    CoveragePoint { name: "point_1", about: "a program reached its first custom coverage point" },
    CoveragePoint { name: "point_2", about: "a program reached its second custom coverage point" },
    CoveragePoint { name: "point_3", about: "a program reached its third custom coverage point" },
];

/// A message from a program to the simulator, which reports either its state or a coverage point that it reached.
pub(crate) enum MessageToSimulator {
    State(PublishedState),
    Reached(&'static str),
}

/// The internal state that a program most recently reported to the simulator.
#[derive(Clone)]
pub(crate) struct PublishedState {
    pub(crate) role: &'static str,
    fields: Rc<Map<String, Value>>,
}

/// The body of a message to `sim`. Unknown fields are ignored, because client libraries add their own fields, such as
/// `msg_id`.
#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum RawSimMessage {
    State { state: Map<String, Value> },
    Reached { point: String },
}

impl MessageToSimulator {
    /// Parses a message body. On failure, returns a message of the form `problem; suggested fix`.
    pub(crate) fn read(body: &str) -> Result<Self, String> {
        let body = serde_json::from_str(body).map_err(|error| {
            format!(
                r#"{error}; write {{"type": "state", "state": {{…}}}} or {{"type": "reached", "point": "…"}}"#
            )
        })?;
        match body {
            RawSimMessage::Reached { point } => {
                known(&point, "point", POINTS.iter().map(|point| point.name)).map(Self::Reached)
            }
            RawSimMessage::State { state } => {
                let roles = ROLES.iter().copied();
                let role = match state.get("role") {
                    None => ROLES[0],
                    Some(Value::String(role)) => known(role, "role", roles)?,
                    Some(other) => known(&other.to_string(), "role", roles)?,
                };
                Ok(Self::State(PublishedState { role, fields: Rc::new(state) }))
            }
        }
    }
}

fn known(
    name: &str,
    what: &str,
    all: impl Iterator<Item = &'static str> + Clone,
) -> Result<&'static str, String> {
    all.clone().find(|known| *known == name).ok_or_else(|| {
        format!("there is no {what} `{name}`; write one of {}", all.collect::<Vec<_>>().join(", "))
    })
}

impl PublishedState {
    /// Adds the state's fields to the HTML view of the cluster. A list field named `log` is displayed as the node's
    /// replicated log.
    pub(crate) fn highlight(&self, highlights: &mut dyn StateSummaryWriter) {
        for (name, value) in self.fields.iter() {
            match (name.as_str(), value) {
                ("role", _) => {}
                ("log", Value::Array(entries)) => {
                    let entries: Vec<_> = entries.iter().map(JsonDebug).collect();
                    highlights.log(1..=entries.len() as u64, None, &|index| {
                        let entry = &entries[index as usize - 1];
                        Some((entry.0["term"].as_u64().unwrap_or(0), entry))
                    });
                }
                _ => highlights.field(name, &JsonDebug(value)),
            }
        }
    }

    /// Looks up a field on behalf of a property checker. Returns an error if the field is missing, so that a misspelt
    /// name cannot make the check pass trivially.
    pub(crate) fn field(&self, name: &str) -> Result<&Value, String> {
        self.fields.get(name).ok_or_else(|| {
            let fields: Vec<&str> = self.fields.keys().map(String::as_str).collect();
            format!(
                "a state without `{name}` (its fields are [{}]); always publish the field, using \
                 null until it has a value",
                fields.join(", ")
            )
        })
    }
}

/// A value that prints as JSON.
#[derive(Hash)]
struct JsonDebug<'a>(&'a Value);

impl fmt::Debug for JsonDebug<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// Formats each field separately, so that a trace can show which ones changed.
impl fmt::Debug for PublishedState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut state = f.debug_struct("State");
        for (name, value) in self.fields.iter() {
            state.field(name, &format_args!("{value}"));
        }
        state.finish()
    }
}
