//! Selects what the HTML view shows: what each node has received, echoed and delivered in the latest broadcast of each
//! sender.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter};

use super::BrachaNode;
use super::wire::BroadcastId;

pub(super) fn highlight(node: &BrachaNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("broadcasts seen", node.broadcasts.len() as u64);
    let latest = std::iter::successors(node.broadcasts.last_key_value(), |(id, _)| {
        node.broadcasts.range(..BroadcastId { origin: id.origin, number: 0 }).next_back()
    });
    for (id, state) in latest.take(MAX_KEYS / 4) {
        let steps = [
            ("received", state.initial),
            ("echoed", state.echoed),
            ("ready for", state.readied()),
            ("delivered", state.delivered()),
        ];
        for (step, value) in steps {
            if let Some(value) = value {
                highlights.key(&format_args!("{id:?} {step}"), &value);
            }
        }
    }
}
