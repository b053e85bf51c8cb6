//! Selects what the HTML view shows: the servers and their virtual nodes on the ring.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_ring};

use super::RingManager;

pub(super) fn highlight(node: &RingManager, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("servers", &ShortList::of(node.ring.servers().keys()));
    highlights.number("virtual nodes", node.ring.virtual_nodes.len() as u64);
    let tokens =
        node.ring.virtual_nodes.iter().map(|(position, server)| ((position >> 64) as u64, server));
    show_ring(highlights, tokens, []);
}
