//! Selects what the HTML view shows: the timestamp that each kind of clock gave to the node's latest event.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::ClockNode;

pub(super) fn highlight(node: &ClockNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("wall clock", &node.clocks.wall);
    highlights.number("Lamport clock", node.clocks.lamport.0);
    highlights.field("vector clock", &node.clocks.vector);
    highlights.field("hybrid clock", &node.clocks.hybrid);
}
