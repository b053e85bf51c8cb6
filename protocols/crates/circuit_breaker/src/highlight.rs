//! Selects what the HTML view shows: the service's queue, and the retries and circuit breakers that fill or spare it.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::PaymentNode;
use super::breaker::CircuitState;

pub(super) fn highlight(node: &PaymentNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        PaymentNode::Service(service) => {
            highlights.number("queue length", service.queue.len() as u64);
            let load = if service.is_overloaded() {
                "overloaded (calls time out in the queue)"
            } else {
                "keeping up"
            };
            highlights.field("load", &format_args!("{load}"));
            if let Some((_, attempt)) = service.queue.front() {
                let repeated =
                    if service.paid.contains(&attempt.id) { ", already paid" } else { "" };
                highlights.field(
                    "working on",
                    &format_args!("attempt {} of {}{repeated}", attempt.number, attempt.id),
                );
            }
            highlights.field("payments made", &service.paid.len());
        }
        PaymentNode::Caller(caller) => {
            match caller.breaker().circuit() {
                CircuitState::Closed(failures) => {
                    highlights.phase("circuit", "closed");
                    highlights.field("failures in a row", &failures);
                }
                CircuitState::Open(_) => highlights.phase("circuit", "open"),
                CircuitState::HalfOpen => highlights.phase("circuit", "half-open"),
            }
            highlights.field("calls in progress", &caller.calls.len());
            highlights.number("retries so far", caller.retry_delays().len() as u64);
        }
    }
}
