//! Selects what the HTML view shows: how full each routing table is, and where the documents are stored.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};

use super::KademliaNode;
use super::documents::DocumentCopy;

pub(super) fn highlight(node: &KademliaNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("ID", &node.me.id);
    let contacts = node.table.used_buckets().iter().map(|bucket| bucket.contacts.len() as u64);
    highlights.number("contacts", contacts.sum());
    highlights
        .field("looking up", &ShortList::of(node.lookups.values().map(|lookup| lookup.target)));
    // There is no ring, because the XOR distance does not assign arcs to nodes.
    for (document, copy) in node.copies.iter().take(MAX_KEYS) {
        let kind = match copy {
            DocumentCopy::Replica(_) => "replica",
            DocumentCopy::Cached(_) => "cached",
        };
        highlights.key(&format_args!("document {document:?} ({kind})"), &format_args!("stored"));
    }
}
