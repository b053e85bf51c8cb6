//! The messages of a program to the node `sim`: its state, and the coverage points that it reaches.

use std::fmt;
use std::rc::Rc;

use serde::Deserialize;
use serde_json::{Map, Value};
use sim_core::subject::{Highlights, Point};

/// The name of the receiver. No network lies in between.
pub(crate) const SIM: &str = "sim";

/// The point of a node that publishes its state.
pub(crate) const PUBLISHED: &str = "published";

pub(crate) const LEADER: &str = "leader";

/// The values of the field `role`, beginning with the role of a node that has published none.
pub(crate) const ROLES: &[&str] = &["node", LEADER, "follower", "candidate"];

/// The coverage points. A scenario is checked before any program runs, so programs cannot name further ones.
pub(crate) const POINTS: &[Point] = &[
    Point { name: "answered", about: "a node replied to a client" },
    Point {
        name: "restarted",
        about: "after a crash, a node recovered acknowledged data from its disk",
    },
    Point { name: "told_again", about: "a node resent data that other nodes had not acknowledged" },
    Point { name: "forwarded", about: "a node forwarded a request to another node" },
    Point { name: PUBLISHED, about: "a program published its state to `sim`" },
    Point { name: "elected", about: "a program won an election" },
    Point { name: "voted", about: "a program granted a vote" },
    Point { name: "wrote", about: "a program wrote to its disk" },
    Point { name: "committed", about: "a program committed an entry or a transaction" },
    Point { name: "conflict", about: "a program detected a concurrent change" },
    Point { name: "timed_out", about: "a program timed out" },
    Point { name: "point_1", about: "a program reached its first custom coverage point" },
    Point { name: "point_2", about: "a program reached its second custom coverage point" },
    Point { name: "point_3", about: "a program reached its third custom coverage point" },
];

/// A message to `sim`.
pub(crate) enum Published {
    State(State),
    Reached(&'static str),
}

/// The state of a program, as it last published it.
#[derive(Clone)]
pub(crate) struct State {
    pub(crate) role: &'static str,
    fields: Rc<Map<String, Value>>,
}

/// The body of such a message. Libraries add fields of their own, such as `msg_id`.
#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
enum Body {
    State { state: Map<String, Value> },
    Reached { point: String },
}

impl Published {
    /// Reads the body of a message; or says what is wrong with it and, after a semicolon, what would be right.
    pub(crate) fn read(body: &str) -> Result<Self, String> {
        let body = serde_json::from_str(body).map_err(|error| {
            format!(
                r#"{error}; write {{"type": "state", "state": {{…}}}} or {{"type": "reached", "point": "…"}}"#
            )
        })?;
        match body {
            Body::Reached { point } => {
                known(&point, "point", POINTS.iter().map(|point| point.name)).map(Self::Reached)
            }
            Body::State { state } => {
                let roles = ROLES.iter().copied();
                let role = match state.get("role") {
                    None => ROLES[0],
                    Some(Value::String(role)) => known(role, "role", roles)?,
                    Some(other) => known(&other.to_string(), "role", roles)?,
                };
                Ok(Self::State(State { role, fields: Rc::new(state) }))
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

impl State {
    /// Shows the fields in the HTML view of the cluster. A list named `log` is the replicated log.
    pub(crate) fn highlight(&self, highlights: &mut dyn Highlights) {
        for (name, value) in self.fields.iter() {
            match (name.as_str(), value) {
                ("role", _) => {}
                ("log", Value::Array(entries)) => {
                    let entries: Vec<_> = entries.iter().map(Json).collect();
                    highlights.log(1..=entries.len() as u64, None, &|index| {
                        let entry = &entries[index as usize - 1];
                        Some((entry.0["term"].as_u64().unwrap_or(0), entry))
                    });
                }
                _ => highlights.field(name, &Json(value)),
            }
        }
    }

    /// A field that a property judges. A state without it is an error, so that a wrong name does not pass.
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
struct Json<'a>(&'a Value);

impl fmt::Debug for Json<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// A field a line, so that a story shows those that changed.
impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut state = f.debug_struct("State");
        for (name, value) in self.fields.iter() {
            state.field(name, &format_args!("{value}"));
        }
        state.finish()
    }
}
