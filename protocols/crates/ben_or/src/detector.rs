//! An eventually perfect failure detector. If message delays are bounded, even by an unknown bound, correct nodes are
//! eventually no longer suspected (Chandra and Toueg 1996, Figure 10).

use sim_protocol_parts::prelude::*;

use super::wire::Message;
use super::{BenOr, Timer};

/// A failure detector's opinion of each node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Detector(Vec<NodeStatus>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct NodeStatus {
    suspected: bool,
    /// How long the node may be silent before it is suspected.
    timeout: Duration,
}

impl Detector {
    pub(super) fn new(nodes: usize, timeout: Duration) -> Self {
        Self(vec![NodeStatus { suspected: false, timeout }; nodes])
    }

    /// The nodes that are not suspected.
    pub(super) fn trusted(&self) -> impl Iterator<Item = NodeId> {
        (0..).map(NodeId).zip(&self.0).filter(|(_, of)| !of.suspected).map(|(node, _)| node)
    }
}

impl BenOr {
    /// Starts sending heartbeats and monitoring those of the peers.
    pub(super) fn watch(&mut self, cx: &mut Context<Self>) {
        for node in cx.peers() {
            cx.set_timer(Timer::Silence(node), self.config.timeout);
        }
        self.on_heartbeat(cx);
    }

    pub(super) fn on_heartbeat(&mut self, cx: &mut Context<Self>) {
        if self.decided.is_none() {
            cx.broadcast(Message::Alive);
            cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        }
    }

    pub(super) fn on_alive(&mut self, cx: &mut Context<Self>, from: NodeId) {
        if self.decided.is_some() {
            return;
        }
        let of = &mut self.detector.0[from.index()];
        if std::mem::take(&mut of.suspected) {
            cx.reached("wrongly_suspected");
            of.timeout = of.timeout.saturating_add(self.config.timeout);
        }
        cx.set_timer(Timer::Silence(from), of.timeout);
    }

    pub(super) fn on_silence(&mut self, cx: &mut Context<Self>, node: NodeId) {
        self.detector.0[node.index()].suspected = true;
        self.advance(cx);
    }
}
