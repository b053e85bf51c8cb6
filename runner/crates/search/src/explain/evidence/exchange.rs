//! The last exchange with the node that a missed liveness property names.
//!
//! A cluster that is stuck takes no wrong step at that time. It shows in what two nodes keep telling each other, and in
//! what each believes about the other.

use std::collections::BTreeMap;

use serde::Serialize;
use sim_core::world::Endpoint;

use super::{Evidence, Row};
use sim_record::chronicle::{Chronicle, Effect, EventId, Message, Part, What};

/// The parts of a node's final state that mention another node.
#[derive(Clone, Debug, Serialize)]
pub struct View {
    /// The other node.
    pub of: String,
    /// The parts, as `path = value`.
    pub parts: Vec<String>,
}

impl Evidence<'_> {
    /// The last message in each direction between the node that lags and the last one to send it a message, each with
    /// the sender's view of the receiver.
    pub(super) fn last_exchange(&self, violation: &str) -> Vec<Row> {
        let run = self.run;
        let Some(node) = lagging(run, violation).filter(|_| self.focus.is_of_a_goal) else {
            return Vec::new();
        };
        let is_incoming = |it: &&Message| it.to == node && it.from != node && it.request.is_none();
        let Some(peer) = run.messages.iter().rfind(is_incoming).map(|it| it.from) else {
            return Vec::new();
        };
        [(peer, node), (node, peer)].into_iter().filter_map(|way| self.last_sent(way)).collect()
    }

    fn last_sent(&self, (from, to): (Endpoint, Endpoint)) -> Option<Row> {
        let run = self.run;
        let message = run.messages.iter().rfind(|it| (it.from, it.to) == (from, to))?;
        // A row stands for all receivers of a message that have the same fate.
        let is_it = |row: &&Row| match row.effect(run) {
            Some(Effect::Sent(id)) if row.event == message.sent => {
                let other = run.message(*id);
                other.text == message.text && other.end.trouble() == message.end.trouble()
            }
            _ => false,
        };
        let of = run.name(to);
        let parts = parts_about(run, from, to);
        let view = (!parts.is_empty()).then_some(View { of, parts });
        Some(Row { view, ..self.rows.iter().find(is_it)?.clone() })
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && !['_', '-'].contains(&letter))
}

/// The node that a violation describes differently from most others, as C in `A has 3; B has 3; C has 1`, or else the
/// first node that it names.
fn lagging(run: &Chronicle, violation: &str) -> Option<Endpoint> {
    let missing = violation.split_once(": ").map_or(violation, |(_deadline, missing)| missing);
    let described = missing.split("; ").filter_map(|clause| {
        let node = nodes_in(run, clause).next()?;
        Some((node, clause.replacen(&run.name(node), "", 1)))
    });
    let described: Vec<(Endpoint, String)> = described.collect();
    let alike = |text: &String| described.iter().filter(|(_, other)| other == text).count();
    described.iter().min_by_key(|(_, text)| alike(text)).map(|(node, _)| *node)
}

/// The nodes that a text names, in its order.
fn nodes_in<'a>(run: &Chronicle, text: &'a str) -> impl Iterator<Item = Endpoint> + 'a {
    let nodes = run.places.iter().copied().filter(|it| matches!(it, Endpoint::Seat(_)));
    let nodes: BTreeMap<String, Endpoint> = nodes.map(|node| (run.name(node), node)).collect();
    words(text).filter_map(move |word| nodes.get(word).copied())
}

/// The parts of a node's final state that are stored under the name or the index of another node, and then those that contain it.
fn parts_about(run: &Chronicle, node: Endpoint, other: Endpoint) -> Vec<String> {
    const MOST_PARTS: usize = 8;
    let mut state: BTreeMap<&str, &str> = BTreeMap::new();
    for event in (0..run.events.len()).map(|id| run.event(EventId(id))) {
        if event.place != Some(node) {
            continue;
        }
        if matches!(event.what, What::Start { .. }) {
            state.clear();
        }
        for Part { path, is } in &event.changed {
            match is {
                Some(value) => state.insert(path, value),
                None => state.remove(&**path),
            };
        }
    }
    let name = run.name(other);
    let mentions = |text: &str| words(text).any(|word| word == name);
    let has =
        |entry: &str| state.range(entry..).next().is_some_and(|(it, _)| it.starts_with(entry));
    let (nodes, index) = (run.world.nodes as usize, run.index(other).unwrap_or(usize::MAX));
    // A list with one entry for each node is taken to be indexed by node.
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
            // A value that lists many nodes, such as the members of the cluster, says little about one of them.
            parts.push((
                !mentions(path),
                nodes_in(run, value).count(),
                format!("{path} = {value}"),
            ));
        }
    }
    parts.sort_by_key(|(is_in_value, nodes, part)| (*is_in_value, *nodes, part.len()));
    parts.into_iter().take(MOST_PARTS).map(|(.., part)| part).collect()
}
