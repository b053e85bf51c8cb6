//! Selects what the HTML view shows: the metadata that the controllers have committed, and the brokers' logs.

use sim_protocol_parts::highlight::StateSummaryWriter;
use sim_protocol_parts::prelude::*;
use sim_replicated_log::ReplicatedLogSubject;

use super::KraftNode;

pub(super) fn highlight(node: &KraftNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        // The metadata log is left out, because the view would compare it with the brokers' logs.
        KraftNode::Controller(controller) => {
            let partition = &controller.metadata().partition;
            highlights.number("controller term", controller.raft.term().0);
            highlights.field("partition leader", &partition.state.leader);
            highlights.field("in-sync replicas", &partition.state.isr);
            highlights.field("replicas", &partition.replicas);
            if let Some((_, target)) = &controller.metadata().target {
                highlights.field("reassigning to", target);
            }
        }
        KraftNode::Broker(broker) => ReplicatedLogSubject::highlight(&broker.log, highlights),
    }
}
