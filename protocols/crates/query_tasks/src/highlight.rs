//! Selects what the HTML view shows: the progress of each query, and the task outputs that the exchange stores.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter};

use super::Node;

pub(super) fn highlight(node: &Node, highlights: &mut dyn StateSummaryWriter) {
    match node {
        Node::Coordinator(coordinator) => {
            highlights.number(
                "unfinished tasks",
                coordinator.queries.values().map(|query| query.open as u64).sum(),
            );
            for query in coordinator.queries.values().take(MAX_KEYS) {
                match &query.total {
                    Some(total) => highlights.key(
                        &format_args!("query {}", query.id),
                        &format_args!("returned {total:?}"),
                    ),
                    None => highlights.key(
                        &format_args!("query {}", query.id),
                        &format_args!("{} of {} tasks left", query.open, query.tasks.len()),
                    ),
                }
            }
        }
        Node::Exchange(exchange) => {
            highlights.number(
                "stored outputs",
                exchange.outputs.values().map(|outputs| outputs.len() as u64).sum(),
            );
        }
        Node::Worker(_) => highlights.field("state", &format_args!("stateless")),
    }
}
