//! Selects what the HTML view shows: the latest version of each key, and the snapshots that keep older versions alive.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};
use sim_protocol_parts::kv::StoredValue;

use super::MvccNode;

pub(super) fn highlight(node: &MvccNode, highlights: &mut dyn StateSummaryWriter) {
    let versions = node.versions();
    highlights.number("latest commit", versions.latest().0);
    highlights.field("oldest readable", &versions.horizon());
    if let MvccNode::Primary(primary) = node {
        highlights.field("open snapshots", &ShortList::of(primary.open()));
    }
    for (key, history) in versions.keys.iter().take(MAX_KEYS) {
        match history.last() {
            Some((at, Some(value))) => highlights
                .key(&format_args!("{key:?}"), &format_args!("{} {at:?}", StoredValue::of(*value))),
            Some((at, None)) => {
                highlights.key(&format_args!("{key:?}"), &format_args!("deleted {at:?}"))
            }
            None => {}
        }
    }
}
