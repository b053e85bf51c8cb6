//! Selects what the HTML view shows: how far each update has spread.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};

use super::GossipNode;

pub(super) fn highlight(node: &GossipNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("items known", node.map.copies.len() as u64);
    if node.has_rumours() {
        highlights.field("spreading", &ShortList::of(node.rumours.keys()));
    }
    show_keys(highlights, node.map.copies.iter().map(|(item, copy)| (item, &copy.stored)));
}
