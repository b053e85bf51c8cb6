//! The verdict on a trace, as text and as JSON.

use serde_json::{Value as Json, json};

use super::{BAD, DOUBT, GOOD};
use sim_text::words::{WIDTH, clipped, many, wrapped};

/// A trace with the verdict on it.
pub struct Traced {
    /// The logs of the nodes.
    pub files: Vec<String>,
    pub protocol: &'static str,
    pub nodes: usize,
    pub events: u64,
    /// The invariants, with what was found of each.
    pub found: Vec<(&'static str, Found)>,
}

pub enum Found {
    Holds,
    /// By an event, given by its line and its text.
    Violated {
        line: u64,
        /// The line, and its file if there are several.
        place: String,
        message: String,
        event: String,
    },
    /// No event could violate it, because there is none of this name.
    Untested {
        missing: &'static str,
    },
}

impl Traced {
    pub fn exit_code(&self) -> u8 {
        let codes = self.found.iter().map(|(_, found)| match found {
            Found::Violated { .. } => 1,
            Found::Holds => 0,
            Found::Untested { .. } => 3,
        });
        let codes: Vec<u8> = codes.collect();
        [1, 3].into_iter().find(|code| codes.contains(code)).unwrap_or(0)
    }

    pub fn text(&self) -> String {
        let Self { files, protocol, nodes, events, found } = self;
        let (events, nodes) = (many(*events, "event"), many(*nodes as u64, "node"));
        let heading = format!("{}: {events} of {nodes}, judged as {protocol}", files.join(", "));
        let mut lines = wrapped(&heading, WIDTH);
        let mut held = Vec::new();
        for (property, found) in found {
            match found {
                Found::Holds => held.push(*property),
                Found::Violated { place, message, event, .. } => {
                    lines.push(format!("{BAD}VIOLATED{BAD:#}: {property}"));
                    lines.extend(wrapped(&format!("  {place}: {message}"), WIDTH));
                    lines.push(format!("  {}", clipped(event, WIDTH - 2)));
                }
                Found::Untested { missing } => lines.push(format!(
                    "{DOUBT}UNKNOWN{DOUBT:#}: {property}, for want of an event `{missing}`"
                )),
            }
        }
        lines.extend(held.iter().map(|property| format!("{GOOD}HOLDS{GOOD:#}: {property}")));
        lines.iter().map(|line| format!("{line}\n")).collect()
    }

    pub fn json(&self) -> Json {
        let Self { files, protocol, nodes, events, found } = self;
        let verdict = ["holds", "violated", "", "unknown"][usize::from(self.exit_code())];
        let found = found.iter().map(|(property, found)| match found {
            Found::Holds => json!({ "property": property, "verdict": "holds" }),
            Found::Violated { line, message, .. } => {
                json!({ "property": property, "verdict": "violated", "line": line, "because": message })
            }
            Found::Untested { missing } => {
                json!({ "property": property, "verdict": "unknown", "missing": missing })
            }
        });
        let found: Vec<Json> = found.collect();
        json!({ "file": files.join(", "), "protocol": protocol, "nodes": nodes, "events": events, "verdict": verdict,
                "properties": found })
    }
}
