//! Selects what the HTML view shows: the chosen value, the ballots with which proposers preempt each other, and what
//! the acceptors have promised and accepted.

use sim_protocol_parts::highlight::StateSummaryWriter;

use super::Paxos;

pub(super) fn highlight(node: &Paxos, highlights: &mut dyn StateSummaryWriter) {
    match node.chosen {
        Some(value) => highlights.phase("chosen", &value.to_string()),
        None => highlights.field("chosen", &format_args!("not known")),
    }
    if node.roles.proposers.contains(node.me) {
        highlight_proposer(node, highlights);
    }
    if node.roles.acceptors.contains(node.me) {
        highlights.field("promised", &node.promised);
        highlights.field("accepted", &node.accepted);
    }
}

fn highlight_proposer(node: &Paxos, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("own ballot", node.last_round_used.into());
    if let Some((_, value)) = node.waiting.first() {
        highlights.field("wants", value);
    }
    let Some(attempt) = &node.attempt else { return };
    let (ballot, promises, majority) = (attempt.ballot, attempt.promises.len(), node.majority());
    // A proposer's own acceptor may promise a higher ballot before any other acceptor refuses.
    match node.preempted_by.max(node.promised).filter(|higher| *higher > ballot) {
        Some(higher) => {
            highlights.field("attempt", &format_args!("{ballot} preempted by {higher}"))
        }
        None if promises < majority => highlights
            .field("attempt", &format_args!("{ballot} has {promises} of {majority} promises")),
        None => highlights.field("attempt", &format_args!("{ballot} has a majority")),
    }
}
