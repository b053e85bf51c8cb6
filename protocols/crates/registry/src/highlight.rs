//! Selects what the HTML view shows: the registered services, and when each of them last renewed its lease.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter};

use super::DiscoveryNode;

pub(super) fn highlight(node: &DiscoveryNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        DiscoveryNode::Registry(registry) => {
            highlights.number("registered services", registry.list().0.len() as u64);
            highlights.field("watching clients", &registry.waiting.len());
            for (service, at) in registry.renewed().take(MAX_KEYS) {
                highlights.key(&service, &format_args!("renewed at {}ms", at.as_millis()));
            }
        }
        DiscoveryNode::Service(_) => highlights.field("state", &format_args!("stateless")),
    }
}
