//! The rules that the correctness of SWIM depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::peers::sample_without;
use sim_protocol_parts::prelude::*;

use super::wire::{Health, MemberStatus};
use super::{Flaw, SwimNode};

impl SwimNode {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns the peer at `position` in the round-robin order in which this node pings its peers. The order must
    /// include every peer, so that every crash is detected.
    pub(super) fn member_at(&self, cx: &Context<Self>, position: u32) -> NodeId {
        let (peers, position) = (cx.peers(), position as usize);
        let member = peers.get(position);
        if self.has_flaw(Flaw::NeverProbesLastMember) && position + 1 == peers.len() {
            peers.get(0)
        } else {
            member
        }
    }

    /// Returns whether to ping a member when its turn comes. Even members believed to be dead are pinged. Otherwise,
    /// two sides of a partition that have declared each other dead would never reconnect.
    pub(super) fn is_pinged(&self, member: NodeId) -> bool {
        !(self.has_flaw(Flaw::NeverProbesDeadMembers) && self.dead.contains(member))
    }

    /// Picks the members that will ping `target` on this node's behalf. Members that are believed to be dead are
    /// excluded. Otherwise, if most members were dead, the indirect pings would probably all fail, and a single lost
    /// ping would be enough to make `target` a suspect.
    #[track_caller]
    pub(super) fn helpers(&self, cx: &mut Context<Self>, target: NodeId) -> NodeSet {
        let count = self.config.indirect_probes as usize;
        if !self.has_flaw(Flaw::IndirectPingsViaDeadPeers) {
            let mut left_out = self.dead.clone();
            left_out.insert(target);
            return sample_without(cx, count, &left_out);
        }
        let mut drawn = cx.sample(count);
        drawn.remove(target);
        drawn
    }

    /// Returns the status to give a member that did not answer a ping. The member is marked as suspect rather than
    /// dead, because the messages may just have been lost. This gives it time to refute the suspicion.
    pub(super) fn health_after_timeout(&self) -> Health {
        if !self.has_flaw(Flaw::NoSuspicion) { Health::Suspect } else { Health::Dead }
    }

    /// Called when `member` acknowledges a ping. Does nothing unless the `IncrementsPeerIncarnation` flaw is enabled.
    ///
    /// An acknowledgement alone must not clear a suspicion. Clearing it requires a higher incarnation number, and only
    /// the suspected member may increase its own number. That member learns of the suspicion from the ping, and then
    /// refutes it.
    #[track_caller]
    pub(super) fn on_answer(&mut self, cx: &mut Context<Self>, member: NodeId) {
        if !self.has_flaw(Flaw::IncrementsPeerIncarnation) {
            return;
        }
        let known = self.status_of(member);
        if known.health == Health::Suspect {
            let incarnation = known.incarnation + 1;
            self.learn(cx, member, MemberStatus { incarnation, health: Health::Alive });
        }
    }

    /// Returns whether the `reported` status of a member should replace the `known` status. It does so only if it is
    /// newer, regardless of the order in which the updates arrived. A status with a higher incarnation number even
    /// revives a member that was declared dead, because that member may just have been slow.
    pub(super) fn overrides(&self, reported: MemberStatus, known: MemberStatus) -> bool {
        let is_newer = reported > known;
        match self.config.flaw {
            Some(Flaw::LastArrivalWins) => reported != known,
            // This variant follows the original SWIM paper, in which a member that was declared dead can never return
            // with the same ID.
            Some(Flaw::DeadMembersCannotRejoin) => is_newer && known.health != Health::Dead,
            _ => is_newer,
        }
    }

    /// Handles an update about this node's own status. If the update says that this node is suspect or dead, the node
    /// refutes it by increasing its incarnation number.
    pub(super) fn refute(&mut self, reported: MemberStatus) {
        let is_doubted =
            reported.health != Health::Alive && reported.incarnation >= self.incarnation;
        // A member loses its incarnation number when it restarts. If a peer reports a higher number for this member,
        // adopt that number.
        let is_behind = reported.incarnation > self.incarnation;
        if (is_doubted || is_behind) && !self.has_flaw(Flaw::NeverRefutes) {
            self.incarnation = reported.incarnation + u32::from(is_doubted);
            self.news.insert(self.me, 0);
        }
    }
}
