//! Formats the result of checking a trace, as text or JSON.

use serde_json::{Value as Json, json};
use sim_search::verdict::checklist::{CheckStatus, Checklist};
use sim_search::verdict::{VerdictKind, VerdictReasonKind};
use sim_text::words::{WIDTH, clipped, many, wrapped};

use super::{BAD, DOUBT, GOOD, headline};

/// The result of checking a trace.
pub struct CheckedTrace {
    /// The paths of the nodes' log files.
    pub files: Vec<String>,
    /// The protocol whose invariants were checked.
    pub protocol: &'static str,
    /// The number of nodes in the logs.
    pub nodes: usize,
    /// The number of events in the logs.
    pub events: u64,
    /// The result for each invariant.
    pub found: Vec<(&'static str, InvariantResult)>,
}

/// The result for one invariant.
pub enum InvariantResult {
    /// No event violated the invariant.
    Holds,
    /// An event violated the invariant.
    Violated {
        /// The line number of the event.
        line: u64,
        /// The location to display: the line number, plus the file name if several files were checked.
        place: String,
        /// A description of the violation.
        message: String,
        /// The text of the event.
        event: String,
    },
    /// The invariant was not checked, because the trace has no event that could violate it.
    Untested {
        /// The kind of event that the trace would need to contain for the invariant to be checked.
        missing: &'static str,
    },
}

impl CheckedTrace {
    /// Returns the process exit code: 1 if any invariant was violated, 3 if any could not be checked, and 0 if all
    /// held.
    pub fn exit_code(&self) -> u8 {
        self.verdict().exit_code()
    }

    fn verdict(&self) -> VerdictKind {
        let results = self.found.iter().map(|(name, found)| match found {
            InvariantResult::Violated { .. } => (*name, CheckStatus::Violated),
            InvariantResult::Holds => (*name, CheckStatus::Held),
            InvariantResult::Untested { missing } => {
                let reason =
                    VerdictReasonKind::NothingToCheck.with_text(format!("no {missing} event"));
                (*name, CheckStatus::NotChecked(reason))
            }
        });
        Checklist::of_results(results).conclusion().kind()
    }

    /// Formats the report as text for the terminal.
    pub fn text(&self) -> String {
        let Self { files, protocol, nodes, events, found } = self;
        let (events, nodes) = (many(*events, "event"), many(*nodes as u64, "node"));
        let heading =
            format!("{}: {events} from {nodes}, checked against {protocol}", files.join(", "));
        let mut lines = wrapped(&heading, WIDTH);
        let mut held = Vec::new();
        for (property, found) in found {
            match found {
                InvariantResult::Holds => held.push(*property),
                InvariantResult::Violated { place, message, event, .. } => {
                    lines.push(format!("{BAD}VIOLATED{BAD:#}: {property}"));
                    lines.extend(wrapped(&format!("  {place}: {message}"), WIDTH));
                    lines.push(format!("  {}", clipped(event, WIDTH - 2)));
                }
                InvariantResult::Untested { missing } => {
                    let text =
                        format!("{property} was not checked: the trace has no `{missing}` event");
                    lines.extend(headline(DOUBT, "UNKNOWN", &text));
                }
            }
        }
        lines.extend(held.iter().map(|property| format!("{GOOD}HOLDS{GOOD:#}: {property}")));
        lines.iter().map(|line| format!("{line}\n")).collect()
    }

    /// Returns the report as a JSON object.
    pub fn json(&self) -> Json {
        let Self { files, protocol, nodes, events, found } = self;
        let verdict = match self.verdict() {
            VerdictKind::Passed => "holds",
            VerdictKind::Failed | VerdictKind::Unmet => "violated",
            VerdictKind::Inconclusive | VerdictKind::Interrupted => "unknown",
        };
        let found = found.iter().map(|(property, found)| match found {
            InvariantResult::Holds => json!({ "property": property, "verdict": "holds" }),
            InvariantResult::Violated { line, message, .. } => {
                json!({ "property": property, "verdict": "violated", "line": line, "because": message })
            }
            InvariantResult::Untested { missing } => {
                json!({ "property": property, "verdict": "unknown", "missing": missing })
            }
        });
        let found: Vec<Json> = found.collect();
        json!({ "file": files.join(", "), "protocol": protocol, "nodes": nodes, "events": events, "verdict": verdict,
                "properties": found })
    }
}
