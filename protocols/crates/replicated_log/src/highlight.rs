//! Selects what the HTML view shows: the leader and in-sync replicas that each node knows, and the brokers' logs.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::ReplicatedLogNode;

pub(super) fn highlight(node: &ReplicatedLogNode, highlights: &mut dyn StateSummaryWriter) {
    let state = match node {
        ReplicatedLogNode::Controller(controller) => &controller.state,
        ReplicatedLogNode::Broker(broker) => &broker.state,
    };
    highlights.field("leader epoch", &state.epoch.0);
    highlights.field("leader", &state.leader);
    highlights.field("in-sync replicas", &state.isr);
    let ReplicatedLogNode::Broker(broker) = node else { return };
    highlights.number("high watermark", broker.high_watermark);
    // Offsets start at zero, so an empty log is reported as a single gap.
    let last = broker.log.end().offset.saturating_sub(1);
    highlights.log(0..=last, broker.high_watermark.checked_sub(1), &|offset| {
        broker.log.get(offset).map(|record| (record.epoch.0, &record.value as _))
    });
}
