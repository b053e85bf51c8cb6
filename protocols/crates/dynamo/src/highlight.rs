//! Selects what the HTML view shows: each replica's values and, if the keys are partitioned, the ring that assigns
//! them.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter, show_ring};
use sim_protocol_parts::prelude::*;

use super::DynamoNode;

pub(super) fn highlight(node: &DynamoNode, highlights: &mut dyn StateSummaryWriter) {
    let membership = node.placement.membership();
    let (members, target) = (&membership.members, membership.target());
    highlights.field("members", &ShortList::of(members.keys()));
    for (change, of, without) in [("joining", target, members), ("leaving", members, target)] {
        let nodes: NodeSet =
            of.keys().copied().filter(|member| !without.contains_key(member)).collect();
        if !nodes.is_empty() {
            highlights.field(change, &nodes);
        }
    }
    highlights.number("keys stored", node.copies.len() as u64);
    if !node.pending_handoffs.is_empty() {
        highlights.field("keys to hand off", &node.pending_handoffs.len());
    }
    for (key, copy) in node.copies.iter().take(MAX_KEYS) {
        let conflict = if copy.values().len() > 1 { " (siblings)" } else { "" };
        highlights.key(
            &format_args!("{key:?}"),
            &format_args!(
                "{:?}{conflict}",
                ShortList::of(copy.values().values().copied().map(StoredValue::of))
            ),
        );
    }
    // The ring explains nothing in a cluster in which every node stores every key. The manager also counts the
    // spare nodes, so that the ring from before a join is displayed.
    let nodes = node.manager.as_ref().map_or(members.len(), |manager| manager.places.len());
    let is_partitioned = nodes.max(target.len()) > node.config.replicas.get() as usize;
    if is_partitioned && let Some(ring) = node.placement.rings().last() {
        show_ring(highlights, ring.iter(), node.copies.keys());
    }
}
