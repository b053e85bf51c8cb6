//! Selects what the HTML view shows: the lock and the latest write of each key, like the columns in the paper.

use sim_protocol_parts::highlight::{MAX_KEYS, StateSummaryWriter};

use super::PercolatorNode;

pub(super) fn highlight(node: &PercolatorNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("locking transactions", node.locks.len() as u64);
    highlights.field("blocked reads", &node.waiting.len());
    let locks = node.locks.iter().flat_map(|(start, lock)| {
        lock.values.0.iter().map(move |(key, _)| (key, start, lock.primary))
    });
    for (key, start, primary) in locks.take(MAX_KEYS / 2) {
        highlights
            .key(&format_args!("{key:?} lock"), &format_args!("{start:?}, primary {primary:?}"));
    }
    for (key, history) in node.keys.iter().take(MAX_KEYS / 2) {
        if let Some(version) = history.latest() {
            highlights.key(
                &format_args!("{key:?} write"),
                &format_args!("started {:?}, committed {:?}", version.start, version.end),
            );
        }
    }
}
