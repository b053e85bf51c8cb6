//! Selects what the HTML view shows: the calls that are waiting, and how their retries are spread over time.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::RetryProtocolNode;

pub(super) fn highlight(node: &RetryProtocolNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        RetryProtocolNode::Service => highlights.field("state", &format_args!("stateless")),
        RetryProtocolNode::Caller(caller) => {
            let retries = &caller.statistics.retries;
            highlights.number("calls in progress", caller.calls.len() as u64);
            highlights.number("retries so far", retries.len() as u64);
            if let Some((_, pause)) = retries.last() {
                highlights.field("latest back-off", &format_args!("{}ms", pause.as_millis()));
            }
        }
    }
}
