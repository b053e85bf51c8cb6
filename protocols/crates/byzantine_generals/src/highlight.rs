//! Selects what the HTML view shows: the orders that reached each general along each path, and the one that it obeys.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};

use super::General;

pub(super) fn highlight(node: &General, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("round", &node.round);
    if let Some(order) = node.order {
        highlights.field("commands", &order);
    }
    if !node.signed_orders.is_empty() {
        highlights.field("signed orders", &ShortList::of(node.signed_orders.keys()));
    }
    if let Some(order) = node.obeys {
        highlights.key(&"obeys", &order);
    }
    for (path, order) in node.received.iter().take(MAX_KEYS - 1) {
        highlights.key(&format_args!("order via {:?}", ShortList::of(path)), order);
    }
}
