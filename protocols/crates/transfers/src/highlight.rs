//! Selects what the HTML view shows: the leader of each shard, the transactions that hold locks, and each node's
//! balances.

use sim_protocol_parts::highlight::{ShortList, StateSummaryWriter, show_keys};

use super::BankNode;

pub(super) fn highlight(node: &BankNode, highlights: &mut dyn StateSummaryWriter) {
    let led = node.replicas.iter().filter(|replica| replica.is_leader());
    highlights.field("leader of", &ShortList::of(led.map(|replica| replica.shard)));
    let ledgers = || node.replicas.iter().map(|replica| replica.raft.machine());
    let prepared = ledgers().flat_map(|ledger| ledger.prepared());
    highlights.field("prepared", &ShortList::of(prepared.map(|transaction| &transaction.request)));
    show_keys(highlights, ledgers().flat_map(|ledger| ledger.balances()));
}
