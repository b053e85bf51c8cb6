//! Selects what the HTML view shows: what each member believes about the others.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};

use super::SwimNode;
use super::wire::Health;

pub(super) fn highlight(node: &SwimNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("incarnation", &node.incarnation);
    highlights.number("believed dead", node.dead.len() as u64);
    highlights.field("spreading news of", &ShortList::of(node.news.keys()));
    // A member reports itself as alive, so that a false suspicion of it is marked as a difference.
    highlights.key(&node.me, &Health::Alive);
    let peers = node.views.iter().filter(|(member, _)| **member != node.me);
    show_keys(highlights, peers.map(|(member, view)| (member, view.status.health)));
}
