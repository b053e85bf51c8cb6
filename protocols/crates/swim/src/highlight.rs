//! Selects what the HTML view shows: what each member believes about the others.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};

use super::SwimNode;

pub(super) fn highlight(node: &SwimNode, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("incarnation", &node.incarnation);
    highlights.number("believed dead", node.dead.len() as u64);
    highlights.field("spreading news of", &ShortList::of(node.news.keys()));
    show_keys(highlights, node.views.iter().map(|(member, view)| (member, view.status.health)));
}
