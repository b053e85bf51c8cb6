//! Selects what the HTML view shows: how much of the log is durable, the files that hold it, and the resulting data.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};
use sim_protocol_parts::kv::StoredValue;

use super::WriteAheadLog;

pub(super) fn highlight(node: &WriteAheadLog, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("durable entries", node.state.length());
    highlights.field("awaiting fsync", &node.waiting.len());
    highlights.field("snapshot up to", &node.snapshot);
    highlights.field("segments start at", &ShortList::of(&node.segments));
    show_keys(
        highlights,
        node.state.machine().iter().map(|(key, value)| (key, StoredValue::of(value))),
    );
}
