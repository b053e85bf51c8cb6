//! Selects what the HTML view shows: each replica's value and version of each key.

use sim_protocol_parts::highlight::{StateSummaryWriter, show_keys};

use super::QuorumStore;

pub(super) fn highlight(node: &QuorumStore, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("read quorum", &node.quorums.read);
    highlights.field("write quorum", &node.quorums.write);
    show_keys(highlights, &node.copies);
}
