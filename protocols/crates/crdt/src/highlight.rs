//! Selects what the HTML view shows: each replica's value of the data types that are in use.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter};

use super::Replica;

pub(super) fn highlight(node: &Replica, highlights: &mut dyn StateSummaryWriter) {
    let state = &node.state;
    highlights.field("updates seen", &state.known);
    if !state.counter.is_empty() {
        highlights.key(&"counter", &state.counter.value());
    }
    if state.register.0.is_some() {
        highlights.key(&"register", &state.register);
    }
    for element in state.set.iter().take(MAX_KEYS - 2) {
        highlights.key(&format_args!("{element:?}"), &format_args!("in the set"));
    }
}
