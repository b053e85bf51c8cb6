//! Selects what the HTML view shows: the current snapshot with its data files, and the snapshots on which the engines
//! are working.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};

use super::Node;

pub(super) fn highlight(node: &Node, highlights: &mut dyn StateSummaryWriter) {
    match node {
        Node::Catalogue(catalogue) => {
            highlights.number("current snapshot", catalogue.snapshot.number);
            show_keys(highlights, catalogue.snapshot.files.iter());
        }
        Node::Store(store) => highlights.number("data files", store.files.len() as u64),
        Node::Engine(engine) => {
            let open = || engine.operations.values().filter(|state| state.reply.is_none());
            highlights
                .field("transactions", &ShortList::of(open().map(|state| &state.transaction)));
            highlights.field(
                "based on snapshots",
                &ShortList::of(open().map(|state| state.snapshot.number)),
            );
        }
    }
}
