//! Selects what the HTML view shows: each replica's values, including concurrent siblings.

use sim_protocol_parts::highlight::{StateSummaryWriter, show_keys};

use super::CausalStore;

pub(super) fn highlight(node: &CausalStore, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("keys stored", node.copies.len() as u64);
    highlights.field("waiting reads", &node.waiting.len());
    show_keys(highlights, &node.copies);
}
