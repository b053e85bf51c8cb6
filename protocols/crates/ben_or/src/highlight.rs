//! Selects what the HTML view shows: each node's round and the value that it favours, until all of them decide.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::BenOrNode;

pub(super) fn highlight(node: &BenOrNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("round", node.round.into());
    highlights.field("phase", &node.phase);
    highlights.field("proposal", &node.proposal);
    for (name, value) in [("current value", node.value), ("decision", node.decided)] {
        if let Some(value) = value {
            highlights.key(&name, &value);
        }
    }
}
