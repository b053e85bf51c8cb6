//! Warns when a fault refers to its target by an ambiguous name. Words such as `leader`, `it` and `rest` normally refer
//! to a role or act as placeholders. If a node has one of these names, the word refers to that node instead.

use std::ops::Range;

use sim_core::internal::engine::{ConfigId, RunInputs, ValueStore};
use sim_core::internal::plan::Plan;
use sim_core::protocol::Cluster;
use sim_core::{MachineId, NodeId, Time};

use super::diagnostics::Diagnostics;
use super::topology::Topology;

/// The name of a node or group that could also mean a role, such as `leader`, or a placeholder, such as `rest`.
pub(super) struct AmbiguousName {
    name: String,
    span: Range<usize>,
    /// The node that has this name, or `None` if the name belongs to a group.
    node: Option<NodeId>,
    second: ShadowedName,
}

/// What a name would mean if the scenario had no node or group with that name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ShadowedName {
    /// The name would otherwise refer to whichever node has this role.
    Role(&'static str),
    /// The name would otherwise be a placeholder such as `rest`. Holds the placeholder's description.
    Placeholder(&'static str),
}

/// The placeholder words that can be used instead of node names. Each entry holds the word, its description, and
/// whether it is allowed in a fault that is scheduled for a fixed time. `receiver` is not allowed there, because such a
/// fault is not triggered by a message.
const WORDS: [(&str, &str, bool); 4] = [
    ("it", "the node that triggers the fault", true),
    ("receiver", "the receiver of the message", false),
    ("rest", "all other nodes", true),
    ("another", "one other node", true),
];

/// Finds the ambiguous names among a fault's targets. `names_roles` says whether the fault can select its targets by
/// role, which is the case for faults that are scheduled for a fixed time.
pub(super) fn names(
    diagnostics: &Diagnostics<'_>,
    topology: &Topology,
    value: &Range<usize>,
    names_roles: bool,
) -> Vec<AmbiguousName> {
    let text = diagnostics.text.get(value.clone()).unwrap_or_default();
    let mut found = Vec::new();
    let mut end = 0;
    for word in text.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter)) {
        let start = end;
        end = start
            + word.len()
            + text[start + word.len()..].chars().next().map_or(0, char::len_utf8);
        if !topology.has(word) {
            continue;
        }
        let role = topology.roles.iter().find(|role| names_roles && **role == word);
        let role = role.map(|role| ShadowedName::Role(role));
        let mut words = WORDS.iter().filter(|(.., at_a_time)| *at_a_time || !names_roles);
        let stands_for =
            words.find(|known| known.0 == word).map(|known| ShadowedName::Placeholder(known.1));
        if let Some(second) = role.or(stands_for) {
            let span = value.start + start..value.start + start + word.len();
            let node = topology.names.find(word);
            found.push(AmbiguousName { name: word.to_owned(), span, node, second });
        }
    }
    found
}

/// Emits one warning for each ambiguous name, unless both meanings refer to the same node. For example, there is no
/// warning if a node named `leader` is the only node that starts in the `leader` role.
pub(super) fn warn(
    diagnostics: &mut Diagnostics<'_>,
    ambiguous: &[AmbiguousName],
    values: &dyn ValueStore,
    cluster: &Cluster<ConfigId>,
) {
    let mut warned: Vec<&str> = Vec::new();
    for AmbiguousName { name, span, node, second } in ambiguous {
        if warned.contains(&name.as_str()) {
            continue;
        }
        let other = match *second {
            ShadowedName::Role(role)
                if node.is_some() && alone_in(role, values, cluster) == *node =>
            {
                continue;
            }
            ShadowedName::Role(..) => "the node in this role",
            ShadowedName::Placeholder(meaning) => meaning,
        };
        let sort = if node.is_some() { "node" } else { "group" };
        let what = format!("`{name}` is interpreted as the name of a {sort}, not as {other}");
        let help = format!("rename the {sort} if you want `{name}` to mean {other}");
        diagnostics.warn(span, what, help);
        warned.push(name);
    }
}

/// Returns the node that starts in `role`, if there is exactly one.
fn alone_in(role: &str, values: &dyn ValueStore, cluster: &Cluster<ConfigId>) -> Option<NodeId> {
    let nodes = cluster.size();
    let mut start = values.simulator();
    start.begin(RunInputs::new(0, Plan::calm(nodes, Time::from_nanos(1)), cluster.clone()));
    start.run();
    let mut holders = (0..nodes).filter(|node| start.role(MachineId(*node)) == Some(role));
    let first = holders.next();
    first.filter(|_| holders.next().is_none()).map(NodeId)
}
