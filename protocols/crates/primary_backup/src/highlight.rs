//! Selects what the HTML view shows: the view that each node believes in, and each server's data.

use sim_protocol_parts::highlight::StateSummaryWriter;
use sim_protocol_parts::store::Store;

use super::PrimaryBackupNode;

pub(super) fn highlight(node: &PrimaryBackupNode<Store>, highlights: &mut dyn StateSummaryWriter) {
    let view = match node {
        PrimaryBackupNode::ViewService(service) => service.view,
        PrimaryBackupNode::Server(server) => server.view,
    };
    highlights.number("view", view.number);
    highlights.field("primary", &view.primary);
    highlights.field("backup", &view.backup);
    match node {
        PrimaryBackupNode::ViewService(service) => {
            highlights.field("view acknowledged", &service.acknowledged);
            highlights.field("alive", &service.alive);
        }
        PrimaryBackupNode::Server(server) => {
            highlights.field("operations applied", &server.state.length());
            server.state.machine().highlight(highlights);
        }
    }
}
