//! Selects what the HTML view shows: the ring, and the keys that move when a node joins or leaves it.

use sim_protocol_parts::highlight::{StateSummaryWriter, show_ring};
use sim_protocol_parts::prelude::*;

use super::HashRingNode;

pub(super) fn highlight(node: &HashRingNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        HashRingNode::Keeper(manager) => {
            let (before, now) = (&manager.change.before.members, &manager.change.now.members);
            highlights.field("members", now);
            for (change, of, without) in [("last joined", now, before), ("last left", before, now)]
            {
                let nodes: NodeSet =
                    of.iter().filter(|member| !without.contains(*member)).collect();
                if !nodes.is_empty() {
                    highlights.field(change, &nodes);
                }
            }
            if !manager.unsettled().is_empty() {
                highlights.field("still moving keys", manager.unsettled());
            }
            // Sorted like the servers' tables, so that the view recognises the same ring.
            show_ring(highlights, manager.ring().table().iter(), []);
        }
        HashRingNode::Server(server) => {
            let view = &server.place;
            highlights.field("members", &view.change.now.members);
            highlights.number("keys stored", server.entries.len() as u64);
            if !view.awaited.is_empty() {
                highlights.field("awaits keys from", &view.awaited);
            }
            if !server.unacknowledged.is_empty() {
                highlights.field("sends keys to", &server.unacknowledged);
            }
            show_ring(highlights, view.change.now.table().iter(), server.entries.keys());
        }
    }
}
