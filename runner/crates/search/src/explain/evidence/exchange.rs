//! Helps to explain a liveness violation by finding the node that has fallen behind and the last messages that it
//! exchanged.
//!
//! When a cluster is stuck, the steps that happen to run at the liveness deadline are not the cause. It is more useful
//! to look at the messages that two nodes keep sending each other, and at the state that each node holds about the
//! other.

use std::collections::BTreeMap;

use serde::Serialize;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{EventId, EventKind, Message, RunTrace, StateFieldChange};

use super::step_start;

/// The parts of a node's final state that mention another node.
#[derive(Clone, Debug, Serialize)]
pub struct PeerRelatedState {
    /// The name of the node that the state mentions.
    pub of: String,
    /// The state fields that mention that node, each formatted as `path = value`.
    pub parts: Vec<String>,
}

/// Finds the lagging node and the peer that last sent it a message. Returns the step that sent the last message in each
/// direction, with the fields of the sender's final state that refer to the receiver.
pub(super) fn last_exchange(
    run: &RunTrace,
    violation: &str,
) -> Option<BTreeMap<EventId, PeerRelatedState>> {
    let node = lagging(run, violation)?;
    let is_incoming = |it: &&Message| it.to == node && it.from != node && it.request.is_none();
    let peer = run.messages.iter().rfind(is_incoming)?.from;
    let last_sent = |(from, to)| {
        let message = run.messages.iter().rfind(|it| (it.from, it.to) == (from, to))?;
        let view = PeerRelatedState { of: run.name(to), parts: parts_about(run, from, to) };
        (!view.parts.is_empty()).then(|| (step_start(run, message.sent), view))
    };
    Some([(peer, node), (node, peer)].into_iter().filter_map(last_sent).collect())
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && !['_', '-'].contains(&letter))
}

/// Guesses from a violation message which node is lagging. Picks the node whose description is the least common, such
/// as C in `A has 3; B has 3; C has 1`. If there is a tie, picks the node that is mentioned first.
fn lagging(run: &RunTrace, violation: &str) -> Option<Endpoint> {
    let missing = violation.split_once(": ").map_or(violation, |(_deadline, missing)| missing);
    let described = missing.split("; ").filter_map(|clause| {
        let node = nodes_in(run, clause).next()?;
        Some((node, clause.replacen(&run.name(node), "", 1)))
    });
    let described: Vec<(Endpoint, String)> = described.collect();
    let alike = |text: &String| described.iter().filter(|(_, other)| other == text).count();
    described.iter().min_by_key(|(_, text)| alike(text)).map(|(node, _)| *node)
}

/// Returns the nodes that a text mentions, in order of appearance.
fn nodes_in<'a>(run: &RunTrace, text: &'a str) -> impl Iterator<Item = Endpoint> + 'a {
    let nodes = run.places.iter().copied().filter(|end| matches!(end, Endpoint::Machine(_)));
    let nodes: BTreeMap<String, Endpoint> = nodes.map(|node| (run.name(node), node)).collect();
    words(text).filter_map(move |word| nodes.get(word).copied())
}

/// Returns the fields of `node`'s final state that refer to `other`. Fields keyed by the name or index of `other` come
/// first, followed by fields that mention it in their value.
fn parts_about(run: &RunTrace, node: Endpoint, other: Endpoint) -> Vec<String> {
    const MAX_PARTS: usize = 8;
    let mut state: BTreeMap<&str, &str> = BTreeMap::new();
    for event in (0..run.events.len()).map(|id| run.event(EventId(id))) {
        if event.place != Some(node) {
            continue;
        }
        if matches!(event.what, EventKind::Start { .. }) {
            state.clear();
        }
        for StateFieldChange { path, is } in &event.changed {
            match is {
                Some(value) => state.insert(path, value),
                None => state.remove(&**path),
            };
        }
    }
    let name = run.name(other);
    let mentions = |text: &str| words(text).any(|word| word == name);
    let has =
        |entry: &str| state.range(entry..).next().is_some_and(|(path, _)| path.starts_with(entry));
    let (nodes, index) = (run.plan.nodes as usize, run.index(other).unwrap_or(usize::MAX));
    // If a list in the state has exactly one item per node, assume that item `i` refers to node `i`.
    let is_its_entry = |path: &str| {
        path.match_indices(&format!("[{index}].")).any(|(at, _)| {
            let list = &path[..at];
            has(&format!("{list}[{}]", nodes - 1)) && !has(&format!("{list}[{nodes}]"))
        })
    };
    let mut parts: Vec<(bool, usize, String)> = Vec::new();
    for (path, value) in &state {
        if is_its_entry(path) {
            parts.push((
                false,
                0,
                format!("{} = {value}", path.rsplit("].").next().unwrap_or(path)),
            ));
        } else if mentions(path) || mentions(value) {
            // Rank values by how many nodes they mention. A long list, such as the membership, says little about any
            // one node.
            parts.push((
                !mentions(path),
                nodes_in(run, value).count(),
                format!("{path} = {value}"),
            ));
        }
    }
    parts.sort_by_key(|(is_in_value, nodes, part)| (*is_in_value, *nodes, part.len()));
    parts.into_iter().take(MAX_PARTS).map(|(.., part)| part).collect()
}
