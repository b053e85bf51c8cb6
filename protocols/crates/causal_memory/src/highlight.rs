//! Selects what the HTML view shows: each replica's values, and the writes that wait for their dependencies.

use sim_protocol_parts::highlight::{StateSummaryWriter, show_keys};

use super::CausalMemoryNode;

pub(super) fn highlight(node: &CausalMemoryNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("version vector", &node.known);
    highlights.number("buffered writes", node.early.len() as u64);
    highlights.field("waiting requests", &node.waiting.len());
    show_keys(highlights, &node.copies);
}
