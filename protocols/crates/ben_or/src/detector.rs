//! An eventually perfect failure detector (Chandra and Toueg 1996, Figure 10). As long as message delays are bounded,
//! it eventually stops suspecting nodes that have not crashed. The bound does not need to be known.

use sim_protocol_parts::prelude::*;

use super::wire::Message;
use super::{BenOrNode, Timer};

/// A failure detector, which tracks whether each node is suspected of having crashed.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct FailureDetector(Vec<PeerSuspicionState>);

/// The failure detector's state for one monitored node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PeerSuspicionState {
    suspected: bool,
    /// How long the node may be silent before it is suspected.
    timeout: Duration,
}

impl FailureDetector {
    pub(super) fn new(nodes: usize, timeout: Duration) -> Self {
        Self(vec![PeerSuspicionState { suspected: false, timeout }; nodes])
    }

    /// Iterates over the nodes that are not suspected of having crashed.
    pub(super) fn trusted(&self) -> impl Iterator<Item = NodeId> {
        (0..).map(NodeId).zip(&self.0).filter(|(_, status)| !status.suspected).map(|(node, _)| node)
    }
}

impl BenOrNode {
    /// Starts sending heartbeats, and starts monitoring each peer for missed heartbeats.
    pub(super) fn start_failure_detector(&mut self, cx: &mut Context<Self>) {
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
        let status = &mut self.detector.0[from.index()];
        if std::mem::take(&mut status.suspected) {
            cx.reached("wrongly_suspected");
            status.timeout = status.timeout.saturating_add(self.config.timeout);
        }
        cx.set_timer(Timer::Silence(from), status.timeout);
    }

    pub(super) fn suspect(&mut self, cx: &mut Context<Self>, node: NodeId) {
        self.detector.0[node.index()].suspected = true;
        self.advance(cx);
    }
}
