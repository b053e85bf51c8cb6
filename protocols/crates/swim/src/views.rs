//! Implements SWIM's suspicion mechanism (§4.2). An unresponsive member is first marked as suspect, and is declared
//! dead unless it refutes the suspicion in time.

use sim_protocol_parts::prelude::*;

use super::SwimNode;
use super::wire::{Health, MemberStatus, Timer};

/// What a member knows about one peer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PeerView {
    /// The peer's latest known status.
    pub status: MemberStatus,
    /// The time, on the local clock, at which this member stopped considering the peer alive. It is `None` while the
    /// peer is considered alive.
    pub doubted: Option<Time>,
}

impl SwimNode {
    /// Returns the latest known status of `member`.
    #[must_use]
    pub fn status_of(&self, member: NodeId) -> MemberStatus {
        if member == self.me {
            return MemberStatus { incarnation: self.incarnation, health: Health::Alive };
        }
        self.views.get(&member).map_or(MemberStatus::FIRST, |view| view.status)
    }

    /// Marks a member as suspect because it has not answered a probe.
    pub(super) fn suspect(&mut self, cx: &mut Context<Self>, member: NodeId) {
        let incarnation = self.status_of(member).incarnation;
        self.learn(cx, member, MemberStatus { incarnation, health: self.health_after_timeout() });
    }

    /// Declares a member dead if it has not refuted the suspicion in time.
    pub(super) fn on_suspicion(&mut self, cx: &mut Context<Self>, of: NodeId, incarnation: u32) {
        if self.status_of(of) == (MemberStatus { incarnation, health: Health::Suspect }) {
            cx.reached("declared_dead");
            self.learn(cx, of, MemberStatus { incarnation, health: Health::Dead });
        }
    }

    /// Applies a status update about `member`. The update may be about the local node itself.
    pub(super) fn learn(&mut self, cx: &mut Context<Self>, member: NodeId, reported: MemberStatus) {
        if member == self.me {
            return self.refute(reported);
        }
        let known = self.status_of(member);
        if reported < known {
            cx.reached("stale_update");
        }
        if !self.overrides(reported, known) {
            return;
        }
        let before = self.views.get(&member).and_then(|view| view.doubted);
        let is_alive = reported.health == Health::Alive;
        let doubted = if is_alive { None } else { before.or_else(|| Some(cx.now())) };
        self.views.insert(member, PeerView { status: reported, doubted });
        match reported.health {
            Health::Alive if before.is_some() => cx.reached("refuted"),
            Health::Alive => {}
            Health::Suspect => {
                let timer = Timer::Suspicion { of: member, incarnation: reported.incarnation };
                cx.set_timer(timer, self.config.suspicion_timeout);
            }
            Health::Dead => drop(self.dead.insert(member)),
        }
        if reported.health != Health::Dead {
            self.dead.remove(member);
        }
        self.news.insert(member, 0);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol as _;
    use sim_core::protocol::Cluster;

    use super::super::Config;
    use super::*;
    use sim_protocol_parts::testing::formatted_effects;

    const fn status(incarnation: u32, health: Health) -> MemberStatus {
        MemberStatus { incarnation, health }
    }

    fn learns(member: &mut SwimNode, of: u32, reported: MemberStatus) -> Vec<String> {
        let mut cx = Context::bare(member.me, 3);
        member.learn(&mut cx, NodeId(of), reported);
        formatted_effects(&cx)
    }

    #[test]
    fn a_suspected_member_is_declared_dead_unless_it_begins_a_new_incarnation() {
        let cluster = Cluster::new(vec![Config::default(); 3]);
        let [mut one, mut other] = [0, 1].map(|me| SwimNode::new(NodeId(me), &cluster));
        let suspects = ["timer Suspicion(n1, 0) in 1s"];
        assert_eq!(learns(&mut one, 1, status(0, Health::Suspect)), suspects);
        learns(&mut other, 1, status(0, Health::Suspect));
        assert_eq!(other.incarnation(), 1);
        let mut refuted = one.clone();
        assert_eq!(learns(&mut refuted, 1, status(1, Health::Alive)), ["reached refuted"]);
        assert_eq!(learns(&mut refuted, 1, status(0, Health::Dead)), ["reached stale_update"]);
        for (member, is_dead) in [(&mut one, true), (&mut refuted, false)] {
            member.on_suspicion(&mut Context::bare(NodeId(0), 3), NodeId(1), 0);
            assert_eq!(member.dead().contains(NodeId(1)), is_dead);
        }
    }

    #[test]
    fn a_restarted_member_goes_on_from_the_incarnation_that_others_know() {
        let mut member = SwimNode::new(NodeId(1), &Cluster::new(vec![Config::default(); 3]));
        learns(&mut member, 1, status(4, Health::Alive));
        assert_eq!(member.incarnation(), 4);
        learns(&mut member, 1, status(4, Health::Dead));
        assert_eq!(member.incarnation(), 5);
        learns(&mut member, 1, status(4, Health::Dead));
        assert_eq!(member.incarnation(), 5);
    }
}
