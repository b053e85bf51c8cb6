//! `sim check --trace`: checks the events logged by real nodes against a protocol's invariants.

use std::collections::BTreeMap;
use std::io::Read as _;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value as Json;
use sim_core::NodeId;
use sim_histories::{HistoryError, nested_too_deeply, unreadable};
use sim_run::catalogue::Catalogue;
use sim_text::names::NodeNames;
use sim_text::suggest::closest;
use sim_view::check_report::trace::{CheckedTrace, InvariantResult};

use super::InputFile;
use super::etcd::EtcdTrace;

/// A parse error, with the index of the file that caused it.
pub(super) type TraceParseError = (usize, HistoryError);

/// Checks the log files of one run against a protocol's invariants.
pub(super) fn check(
    catalogue: &Catalogue,
    protocol: &str,
    sources: Vec<InputFile>,
) -> Result<CheckedTrace, TraceParseError> {
    let tracers = || {
        catalogue
            .entries()
            .filter_map(|entry| Some((entry.metadata.name, entry.metadata.tracer?())))
    };
    let Some((protocol, mut tracer)) = tracers().find(|(name, _)| *name == protocol) else {
        let names: Vec<&str> = tracers().map(|(name, _)| name).collect();
        let what = format!("--trace does not support {protocol}");
        let help = match closest(protocol, names.iter().copied()) {
            Some(closest) => format!("did you mean {closest}?"),
            None => format!("the supported protocols are: {}", names.join(", ")),
        };
        return Err((0, HistoryError::Whole { what, help }));
    };
    let (files, texts) = read(sources)?;
    let events = events(&texts)?;
    let mut nodes: Vec<String> = Vec::new();
    let mut kinds: BTreeMap<&str, u64> = BTreeMap::new();
    let mut violated: BTreeMap<&str, InvariantResult> = BTreeMap::new();
    for event in &events {
        let mut named = |name: &str| {
            let known = nodes.iter().position(|node| node == name);
            let place = known.unwrap_or_else(|| {
                nodes.push(name.to_owned());
                nodes.len() - 1
            });
            NodeId(u32::try_from(place).expect("fewer than 2^32 nodes"))
        };
        let node = named(&event.node);
        let here = |error| (event.file, error);
        let fields = Json::Object(object(&event.text, event.line).map_err(here)?);
        let mut fields = <dyn erased_serde::Deserializer<'_>>::erase(&fields);
        let found = tracer.read(node, &mut fields, &mut named);
        let found = found.map_err(|what| what.replace("unknown variant", "unknown event"));
        let found = found.map_err(|what| here(line_error(&event.text, event.line, what, 0)))?;
        *kinds.entry(&event.kind).or_default() += 1;
        for (property, message) in found {
            let message = NodeNames::new(nodes.clone()).rename(&message);
            let place = match &files[..] {
                [_] => format!("line {}", event.line),
                files => format!("line {} of {}", event.line, files[event.file]),
            };
            let (line, event) = (event.line, event.text.to_string());
            violated.insert(property, InvariantResult::Violated { line, place, message, event });
        }
    }
    let found = tracer.checks().iter().map(|&[property, needed]| {
        let found = match violated.remove(property) {
            Some(found) => found,
            None if kinds.contains_key(needed) => InvariantResult::Holds,
            None => InvariantResult::Untested { missing: needed },
        };
        (property, found)
    });
    Ok(CheckedTrace {
        found: found.collect(),
        files,
        protocol,
        nodes: nodes.len(),
        events: events.len() as u64,
    })
}

/// An event logged by a node, in the JSON format that `sim check --help` describes.
pub(super) struct TraceEvent<'a> {
    pub(super) file: usize,
    pub(super) line: u64,
    pub(super) node: String,
    pub(super) kind: String,
    /// The highest term that the node had reached when it logged this event, if the protocol uses terms.
    pub(super) term: u64,
    pub(super) text: std::borrow::Cow<'a, str>,
}

/// Parses a line as a JSON object.
fn object<T: DeserializeOwned>(text: &str, number: u64) -> Result<T, HistoryError> {
    serde_json::from_str(text).map_err(|error| {
        line_error(text, number, "this is not a JSON object".into(), error.column().max(1) - 1)
    })
}

/// Builds a parse error that highlights the line `text`, from offset `from` to the end.
fn line_error(text: &str, number: u64, what: String, from: usize) -> HistoryError {
    let help = r#"an event looks like {"node": "n1", "event": "leader", "term": 3} (see sim check --help)"#;
    let span = from.min(text.len())..text.len();
    HistoryError::Text { number, text: text.to_owned(), span, what, help: help.into() }
}

/// Reads all files, and returns their names and contents.
fn read(sources: Vec<InputFile>) -> Result<(Vec<String>, Vec<String>), TraceParseError> {
    let (mut files, mut texts) = (Vec::new(), Vec::new());
    for (place, (name, mut source)) in sources.into_iter().enumerate() {
        let mut bytes = Vec::new();
        source.read_to_end(&mut bytes).map_err(|error| (place, error.into()))?;
        if let Some(error) = unreadable(&bytes) {
            return Err((place, error));
        }
        let text = String::from_utf8_lossy(&bytes);
        let text = text.trim_start_matches('\u{feff}');
        if text.trim().is_empty() {
            let help = "a trace needs one line of JSON for each event";
            let what = "the trace is empty".into();
            return Err((place, HistoryError::Whole { what, help: help.into() }));
        }
        files.push(name);
        texts.push(text.to_owned());
    }
    Ok((files, texts))
}

/// The fields needed to order events before they are fully parsed.
#[derive(Deserialize)]
struct EventHeader {
    #[serde(default)]
    node: Json,
    #[serde(default)]
    event: Json,
    #[serde(default)]
    term: Json,
}

/// Merges the events from all files.
///
/// Events from the same node stay in the order in which they were logged. Events from different nodes are ordered by
/// term, since an event cannot cause an event in an earlier term. The verdict therefore does not depend on the order of
/// the files.
fn events(texts: &[String]) -> Result<Vec<TraceEvent<'_>>, TraceParseError> {
    let mut etcd = EtcdTrace::default();
    let mut events: Vec<TraceEvent<'_>> = Vec::new();
    for (file, text) in texts.iter().enumerate() {
        for (line, text) in (1..).zip(text.lines()) {
            let text = text.trim_end();
            if text.is_empty() {
                continue;
            }
            if let Some(error) = nested_too_deeply(line, text) {
                return Err((file, error));
            }
            let head: EventHeader = object(text, line).map_err(|error| (file, error))?;
            let error = |what| (file, line_error(text, line, what, 0));
            if head.event.is_object() {
                etcd.read(file, line, text).map_err(error)?;
                continue;
            }
            let node = match head.node {
                Json::String(name) => name,
                Json::Number(number) => number.to_string(),
                _ => return Err(error("this event has no `node` field".into())),
            };
            let kind = head.event.as_str().unwrap_or_default().to_owned();
            let term = head.term.as_u64().unwrap_or(0);
            events.push(TraceEvent { file, line, node, kind, term, text: text.into() });
        }
    }
    events.extend(etcd.events());
    let mut values: BTreeMap<String, u64> = BTreeMap::new();
    for event in &mut events {
        let latest = values.entry(event.node.clone()).or_default();
        *latest = event.term.max(*latest);
        event.term = *latest;
    }
    events.sort_by_key(|event| event.term);
    Ok(events)
}
