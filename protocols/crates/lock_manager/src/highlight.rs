//! Selects what the HTML view shows: who holds and awaits each lock, and the fencing tokens that each node knows.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter, show_keys};

use super::LockManagerNode;

pub(super) fn highlight(node: &LockManagerNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        LockManagerNode::Manager(manager) => {
            highlights.number("locks held", manager.holders.len() as u64);
            highlights.field(
                "queues",
                &ShortList::of(manager.waiting().map(|(key, queue)| (key, ShortList::of(queue)))),
            );
            highlights.field(
                "holders",
                &ShortList::of(manager.holders.iter().map(|(key, (owner, _))| (key, owner))),
            );
            show_keys(highlights, manager.holders.iter().map(|(key, (_, token))| (key, token)));
        }
        LockManagerNode::Store(store) => {
            highlights.field("keys stored", &store.lists.len());
            show_keys(highlights, &store.fences);
        }
        LockManagerNode::Worker(worker) => {
            highlights.field("transactions", &ShortList::of(worker.transactions.keys()));
            let transactions = worker.transactions.values().take(MAX_KEYS);
            show_keys(
                highlights,
                transactions.flat_map(|transaction| transaction.locks.iter().copied()),
            );
        }
    }
}
