//! Selects what the HTML view shows: what each node knows about the open transactions, and about each client's latest
//! outcome.

use sim_protocol_parts::highlight::{MAX_KEYS, ShortList, StateSummaryWriter};
use sim_protocol_parts::prelude::*;

use super::TwoPhaseCommitNode;
use super::coordinator::{Coordinator, TransactionPhase};
use super::participant::Participant;

pub(super) fn highlight(node: &TwoPhaseCommitNode, highlights: &mut dyn StateSummaryWriter) {
    match node {
        TwoPhaseCommitNode::Coordinator(coordinator) => {
            highlight_coordinator(coordinator, highlights)
        }
        TwoPhaseCommitNode::Participant(participant) => {
            highlight_participant(participant, highlights)
        }
    }
}

fn highlight_coordinator(node: &Coordinator, highlights: &mut dyn StateSummaryWriter) {
    highlights.field("open transactions", &ShortList::of(node.transactions.keys()));
    for (&id, phase) in node.transactions.iter().take(MAX_KEYS / 2) {
        match phase {
            TransactionPhase::Voting { participants, yes } => show(
                highlights,
                id,
                &format_args!("undecided, {} of {} votes", yes.len(), participants.len()),
            ),
            TransactionPhase::Committed { .. } => show(highlights, id, &super::Outcome::Committed),
        }
    }
    for (id, outcome) in node.answers.iter().take(MAX_KEYS / 2) {
        if !node.transactions.contains_key(&id) {
            show(highlights, id, outcome);
        }
    }
}

fn highlight_participant(node: &Participant, highlights: &mut dyn StateSummaryWriter) {
    highlights.number("transactions in doubt", node.in_doubt.len() as u64);
    if !node.in_doubt.is_empty() {
        highlights.field("holds locks for", &ShortList::of(&node.in_doubt));
        highlights.field("waits for", &format_args!("the coordinator's decision"));
    }
    for &id in node.in_doubt.iter().take(MAX_KEYS / 2) {
        show(highlights, id, &format_args!("voted yes, in doubt"));
    }
    let latest_of_each_client = std::iter::successors(node.settled.last_key_value(), |(id, _)| {
        node.settled.range(..RequestId { client: id.client, number: 0 }).next_back()
    });
    for (&id, outcome) in latest_of_each_client.take(MAX_KEYS / 2) {
        show(highlights, id, outcome);
    }
}

fn show(highlights: &mut dyn StateSummaryWriter, id: RequestId, status: &dyn fmt::Debug) {
    highlights.key(&format_args!("transaction {id}"), status);
}
