//! Selects what the HTML view shows: each replica's text, and the tombstones that it keeps.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::SharedTextNode;

/// The length of the longest text that is displayed. Building a longer one after every step would take quadratic time.
const MAX_CHARACTERS: usize = 1_000;

pub(super) fn highlight(node: &SharedTextNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("characters", node.text.visible() as u64);
    highlights.field("tombstones", &node.text.tombstones());
    highlights.field("version vector", &node.known);
    if node.text.visible() <= MAX_CHARACTERS {
        highlights.key(&"text", &node.text.shown());
    }
}
