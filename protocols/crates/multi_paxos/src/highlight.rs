//! Selects what the HTML view shows: each node's ballot, and the proposal that it has accepted for each slot.

use sim_protocol_parts::highlight::StateSummaryWriter;
use sim_protocol_parts::store::Store;

use super::MultiPaxos;
use super::wire::Slot;

pub(super) fn highlight(node: &MultiPaxos<Store>, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("ballot number", node.promised.map_or(0, |ballot| ballot.round.into()));
    highlights.field("promised", &node.promised);
    highlights.field("leader", &node.leader);
    highlights.field("chosen up to", &node.chosen);
    highlights.log(1..=node.accepted.len() as u64, Some(node.chosen.0), &|slot| {
        let proposal = node.proposal(Slot(slot))?;
        Some((proposal.ballot.round.into(), &proposal.entry as _))
    });
}
