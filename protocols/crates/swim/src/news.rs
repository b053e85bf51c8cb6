//! Dissemination of membership updates, which are piggybacked on pings and acknowledgements (§4.1).

use sim_protocol_parts::prelude::*;

use super::SwimNode;
use super::wire::{Health, MemberStatus, MembershipUpdates, Message, ProbePayload};

impl SwimNode {
    /// Sends a message with piggybacked updates.
    pub(super) fn send(&mut self, cx: &mut Context<Self>, to: NodeId, what: ProbePayload) {
        let news = self.updates_for(cx, to);
        cx.send(to, Message { what, incarnation: self.incarnation, news });
    }

    /// Applies the membership updates that a message carries. The message itself also counts as proof that its sender
    /// is alive.
    pub(super) fn receive_updates(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        incarnation: u32,
        news: &MembershipUpdates,
    ) {
        let alive = MemberStatus { incarnation, health: Health::Alive };
        if alive > self.status_of(from) {
            self.learn(cx, from, alive);
        }
        for &(member, status) in news.iter() {
            self.learn(cx, member, status);
        }
    }

    /// Selects the membership updates to piggyback on a message. If this node does not consider the receiver alive, the
    /// receiver's own status comes first, so that the receiver can refute it. The updates that have been sent the
    /// fewest times come next.
    fn updates_for(&mut self, cx: &Context<Self>, to: NodeId) -> MembershipUpdates {
        let receiver = self.status_of(to);
        let refutes = (receiver.health != Health::Alive).then_some((to, receiver));
        if self.news.is_empty() {
            return refutes.into_iter().collect();
        }
        let mut least: Vec<(u32, NodeId)> =
            self.news.iter().map(|(&member, &sent)| (sent, member)).collect();
        // The sort is stable, so ties remain ordered by member.
        least.sort_by_key(|&(sent, _)| sent);
        least.truncate(self.config.max_piggyback as usize);
        let nodes = u32::try_from(cx.peers().len() + 1).expect("the group size fits in a u32");
        let most = self.config.retransmit_multiplier * (u32::BITS - nodes.leading_zeros());
        let last_selected = least.last().copied();
        self.news.retain(|&member, sent| {
            if Some((*sent, member)) > last_selected {
                return true;
            }
            *sent += 1;
            *sent < most
        });
        least.retain(|&(_, member)| member != to);
        let updates = least.iter().map(|&(_, member)| (member, self.status_of(member)));
        refutes.into_iter().chain(updates).collect()
    }
}
