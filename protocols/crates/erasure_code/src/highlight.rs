//! Selects what the HTML view shows: the versions of each object of which a disk holds a shard.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};

use super::StorageNode;

pub(super) fn highlight(node: &StorageNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("objects stored", node.objects.len() as u64);
    highlights.field("repairing", &ShortList::of(node.heals.keys()));
    // The shards themselves are left out, because they differ between disks that agree.
    for (key, object) in node.objects.iter().take(MAX_KEYS) {
        highlights.key(
            &format_args!("{key:?}"),
            &format_args!("shard of {:?}", ShortList::of(object.shards.keys().rev())),
        );
    }
}
