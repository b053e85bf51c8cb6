//! The failure detector. In each period, a member pings one peer directly. If the peer does not reply, the member asks
//! other members to ping it (SWIM paper, §3.1).

use sim_protocol_parts::prelude::*;

use super::wire::{ProbePayload, Timer};
use super::{SwimNode, TargetSelection};

/// Tracks the probe in progress, and how far this member has got in pinging all its peers in round-robin order.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct ProbeState {
    number: u32,
    /// The member that was pinged and has not replied yet, if any.
    awaited: Option<NodeId>,
    /// The number of peers still to be pinged in the current round-robin cycle. `position` is the index of the last
    /// peer pinged, and is advanced by `stride` to select the next peer.
    left: u32,
    position: u32,
    stride: u32,
}

impl SwimNode {
    /// Ends the current probe and starts the next.
    pub(super) fn on_period(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Period, self.config.period);
        if let Some(silent) = self.probe.awaited.take() {
            self.suspect(cx, silent);
        }
        let Some(target) = self.next_target(cx) else { return };
        self.probe.number += 1;
        self.probe.awaited = Some(target);
        let number = self.probe.number;
        self.send(cx, target, ProbePayload::Ping { number, asked_by: None });
        cx.set_timer(Timer::Timeout, self.config.timeout);
    }

    /// Requests indirect pings if the target has not replied in time.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<Self>) {
        let (Some(target), number) = (self.probe.awaited, self.probe.number) else { return };
        for helper in self.helpers(cx, target).iter() {
            self.send(cx, helper, ProbePayload::PingReq { number, target });
        }
    }

    pub(super) fn on_ping_req(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        number: u32,
        target: NodeId,
    ) {
        self.send(cx, target, ProbePayload::Ping { number, asked_by: Some(from) });
    }

    pub(super) fn on_ping(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        number: u32,
        asked_by: Option<NodeId>,
    ) {
        self.send(cx, from, ProbePayload::Ack { number, of: self.me, asked_by });
    }

    pub(super) fn on_ack(
        &mut self,
        cx: &mut Context<Self>,
        number: u32,
        of: NodeId,
        asked_by: Option<NodeId>,
    ) {
        if let Some(asked_by) = asked_by.filter(|member| *member != self.me) {
            return self.send(
                cx,
                asked_by,
                ProbePayload::Ack { number, of, asked_by: Some(asked_by) },
            );
        }
        if self.probe.awaited != Some(of) || self.probe.number != number {
            return cx.reached("late_ack");
        }
        if asked_by.is_some() {
            cx.reached("indirect_ping_succeeded");
        }
        self.probe.awaited = None;
        self.on_answer(cx, of);
    }

    /// Selects the next member to ping, if there is one.
    fn next_target(&mut self, cx: &mut Context<Self>) -> Option<NodeId> {
        let others = cx.peers().len() as u64;
        let target = match self.config.targets {
            _ if others == 0 => return None,
            TargetSelection::InTurn => self.step(cx),
            TargetSelection::Random => cx
                .peers()
                .get(usize::try_from(cx.choose(others)).expect("a peer index fits in a usize")),
        };
        self.is_pinged(target).then_some(target)
    }

    /// Advances the round-robin cycle and returns the next member.
    fn step(&mut self, cx: &mut Context<Self>) -> NodeId {
        let others = u32::try_from(cx.peers().len()).expect("the group size fits in a u32");
        if self.probe.left == 0 {
            let mut draw = || {
                u32::try_from(cx.choose(u64::from(others))).expect("the group size fits in a u32")
            };
            self.probe.position = draw();
            // Choose a stride that is coprime to the number of peers, so that a cycle visits each peer exactly once.
            let is_coprime = |stride: &u32| gcd(*stride, others) == 1;
            self.probe.stride =
                (draw() + 1..).find(is_coprime).expect("some number is coprime to `others`");
            self.probe.left = others;
        }
        self.probe.left -= 1;
        let position = u64::from(self.probe.position) + u64::from(self.probe.stride);
        self.probe.position =
            u32::try_from(position % u64::from(others)).expect("the group size fits in a u32");
        self.member_at(cx, self.probe.position)
    }
}

const fn gcd(one: u32, other: u32) -> u32 {
    if other == 0 { one } else { gcd(other, one % other) }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sim_core::Protocol;
    use sim_core::protocol::Cluster;

    use super::super::Config;
    use super::*;

    #[test]
    fn each_other_member_has_its_turn_in_each_cycle() {
        for nodes in 2..40 {
            let me = NodeId(nodes / 3);
            let config = Config::default();
            let mut member = SwimNode::new(me, &Cluster::new(vec![config; nodes as usize]));
            for seed in 0..5 {
                let mut cx = Context::bare(me, nodes);
                cx.script(vec![seed % u64::from(nodes - 1), seed * 7 % u64::from(nodes - 1)]);
                let cycle: BTreeSet<_> = (1..nodes).map(|_| member.step(&mut cx)).collect();
                assert!(cycle.into_iter().eq(cx.peers()), "of {nodes}");
            }
        }
    }
}
