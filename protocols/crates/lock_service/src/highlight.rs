//! Selects what the HTML view shows: each replica's lock table and Raft log, and the fencing tokens that the store has
//! seen.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};

use super::LockServiceNode;

pub(super) fn highlight(node: &LockServiceNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        LockServiceNode::Store(store) => {
            highlights.field(
                "fencing tokens",
                &ShortList::of(store.written.iter().map(|(key, (token, _))| (key, token))),
            );
        }
        LockServiceNode::Manager(manager) => {
            manager.raft.highlight(highlights);
            for (key, lock) in manager.raft.machine().locks.iter().take(MAX_KEYS) {
                let waiting = ShortList::of(lock.queue.iter().map(|request| request.client));
                highlights.key(
                    &format_args!("{key:?}"),
                    &format_args!(
                        "held by {} ({:?}), waiting: {waiting:?}",
                        lock.holder, lock.token
                    ),
                );
            }
        }
    }
}
