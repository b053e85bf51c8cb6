//! The rules that the correctness of SWIM depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Health, MemberStatus};
use super::{Flaw, Swim};

impl Swim {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns the peer at `position` in the cycle. Every peer must have a position, so that every crash is
    /// detected.
    pub(super) fn member_at(&self, cx: &Context<Self>, position: u32) -> NodeId {
        let (peers, position) = (cx.peers(), position as usize);
        let member = peers.get(position);
        if self.has_flaw(Flaw::SkipsTheLast) && position + 1 == peers.len() {
            peers.get(0)
        } else {
            member
        }
    }

    /// Returns whether to ping a member when its turn comes. Even members believed to be dead are pinged. Otherwise,
    /// two sides of a partition that have declared each other dead would never reconnect.
    pub(super) fn is_pinged(&self, member: NodeId) -> bool {
        !(self.has_flaw(Flaw::ForsakesTheDead) && self.dead.contains(member))
    }

    /// Picks members to ping `target` indirectly, excluding those believed to be dead. Otherwise, if most members are
    /// dead, a single lost ping would be enough to suspect the target.
    #[track_caller]
    pub(super) fn helpers(&self, cx: &mut Context<Self>, target: NodeId) -> NodeSet {
        let count = self.config.helpers as usize;
        if !self.has_flaw(Flaw::AsksTheDead) {
            let mut left_out = self.dead.clone();
            left_out.insert(target);
            return sample_without(cx, count, &left_out);
        }
        let mut drawn = cx.sample(count);
        drawn.remove(target);
        drawn
    }

    /// An unresponsive member is only suspected at first. Messages can be lost, so it needs time to refute the
    /// suspicion.
    pub(super) fn health_after_timeout(&self) -> Health {
        if !self.has_flaw(Flaw::NoSuspicion) { Health::Suspect } else { Health::Dead }
    }

    /// Does nothing in a correct member. An acknowledgement alone must not clear a suspicion, because only the
    /// suspected member may increase its incarnation number. That member learns of the suspicion from the ping, and
    /// refutes it itself.
    #[track_caller]
    pub(super) fn on_answer(&mut self, cx: &mut Context<Self>, member: NodeId) {
        if !self.has_flaw(Flaw::RefutesForOthers) {
            return;
        }
        let known = self.status_of(member);
        if known.health == Health::Suspect {
            let incarnation = known.incarnation + 1;
            self.learn(cx, member, MemberStatus { incarnation, health: Health::Alive });
        }
    }

    /// Returns whether an update replaces the known status. Only a newer one does, regardless of the order of arrival.
    /// A later incarnation also revives a dead member, which may only have been slow.
    pub(super) fn overrides(&self, reported: MemberStatus, known: MemberStatus) -> bool {
        let is_newer = reported > known;
        match self.config.flaw {
            Some(Flaw::TakesTheLatest) => reported != known,
            // This variant follows the original SWIM paper, in which a member that was declared dead can never return
            // with the same ID.
            Some(Flaw::DeadForEver) => is_newer && known.health != Health::Dead,
            _ => is_newer,
        }
    }

    /// Handles an update about this member itself. If it is suspected or declared dead, it refutes that by starting a
    /// new incarnation.
    pub(super) fn refute(&mut self, reported: MemberStatus) {
        let is_doubted =
            reported.health != Health::Alive && reported.incarnation >= self.incarnation;
        // A restarted member has forgotten its incarnation number, so it adopts a higher one that a peer reports.
        let is_behind = reported.incarnation > self.incarnation;
        if (is_doubted || is_behind) && !self.has_flaw(Flaw::NeverRefutes) {
            self.incarnation = reported.incarnation + u32::from(is_doubted);
            self.news.insert(self.me, 0);
        }
    }
}
