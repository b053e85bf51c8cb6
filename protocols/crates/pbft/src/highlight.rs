//! Selects what the HTML view shows: each replica's view and log, and what the primary proposed to it.

use sim_protocol_parts::highlight::StateSummaryWriter;
use sim_protocol_parts::store::Store;

use super::Pbft;
use super::statements::SequenceNumber;

/// The number of recent pre-prepare messages to display.
const RECENT_PROPOSALS: usize = 4;

pub(super) fn highlight(node: &Pbft<Store>, highlights: &mut dyn StateSummaryWriter) {
    let (stable, executed) = (node.stable.sequence().0, node.state.executed().0);
    let changing = if node.entered { "" } else { " (view change)" };
    highlights.number("view", node.view.0);
    highlights.field("primary", &format_args!("{}{changing}", node.view.primary(node.nodes)));
    highlights.field("executed", &executed);
    highlights.field("checkpoint", &stable);
    highlights.field("waiting requests", &node.waiting.len());
    // A correct primary proposes one batch for a view and sequence number, so a row that differs proves equivocation.
    for (sequence, slot) in node.slots.iter().rev().take(RECENT_PROPOSALS) {
        let Some(proposal) = &slot.proposal else { continue };
        let view = proposal.vote.view;
        highlights.key(
            &format_args!(
                "seq {sequence} as proposed by {} in view {view}",
                view.primary(node.nodes)
            ),
            &proposal.batch,
        );
    }
    let last = node.slots.keys().next_back().map_or(stable, |sequence| sequence.0);
    highlights.log(stable + 1..=last, Some(executed), &|index| {
        let slot = node.slots.get(&SequenceNumber(index))?;
        match (&slot.committed, &slot.proposal) {
            (Some(proof), _) => Some((proof.about()?.view.0, &proof.batch as _)),
            (None, proposal) => {
                proposal.as_ref().map(|proposal| (proposal.vote.view.0, &proposal.batch as _))
            }
        }
    });
}
