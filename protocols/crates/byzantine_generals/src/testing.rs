//! Helpers for the unit tests.

use sim_core::protocol::Signed;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::{BattleOrder, COMMANDER, Config, General, Message, MessageModel, Request, Timer};

pub(super) fn config(messages: MessageModel, traitors: u32) -> Config {
    Config { messages, traitors, ..Config::default() }
}

/// Returns node 1 of a four-node cluster, in the given round.
pub(super) fn in_round(round: u32, config: Config) -> TestNode<General> {
    let mut general = TestNode::<General>::new(1, 4, config);
    general.round = round;
    general
}

/// Returns `order` signed by each of `nodes`.
pub(super) fn signed(nodes: &[u32], order: BattleOrder) -> Vec<Signed<BattleOrder>> {
    let sign = |node: &u32| Context::<General>::bare(NodeId(*node), 4).sign(order);
    nodes.iter().map(sign).collect()
}

/// The final state of the generals after a run in which the commander was asked to order an attack.
pub(super) struct CompletedRun {
    generals: Vec<General>,
    /// The total number of messages sent.
    pub(super) messages: u32,
}

impl CompletedRun {
    /// Runs the protocol to completion. `forge` is called with the sender, receiver and content of each message, and
    /// may return a replacement.
    pub(super) fn simulate(
        nodes: u32,
        config: Config,
        mut forge: impl FnMut(NodeId, NodeId, &Message) -> Option<Message>,
    ) -> Self {
        let cluster = Cluster::new(vec![config; nodes as usize]);
        let generals = (0..nodes).map(|node| General::new(NodeId(node), &cluster)).collect();
        let mut run = Self { generals, messages: 0 };
        let mut cx = Context::bare(COMMANDER, nodes);
        run.generals[0].on_request(&mut cx, request(1), Request(BattleOrder::Attack));
        for _ in 0..config.traitors + 2 {
            let mut sent = Vec::new();
            for general in &mut run.generals {
                let mut cx = Context::bare(general.me, nodes);
                general.on_timer(&mut cx, Timer::Round);
                sent.extend(cx.take_effects().into_iter().map(|effect| (general.me, effect)));
            }
            for (from, effect) in sent {
                let Effect::Send { to, message } = effect else { continue };
                let to: Vec<NodeId> = match to {
                    Destination::One(node) => vec![node],
                    Destination::Many(nodes) => nodes.iter().collect(),
                    Destination::Others => cluster.peers(from).into_iter().collect(),
                };
                for to in to {
                    run.messages += 1;
                    let message = forge(from, to, &message).unwrap_or_else(|| message.clone());
                    let mut cx = Context::bare(to, nodes);
                    run.generals[to.index()].on_message(&mut cx, from, message);
                }
            }
        }
        run
    }

    pub(super) fn obeys(&self, node: u32) -> BattleOrder {
        self.generals[node as usize].obeys().expect("all rounds are over")
    }

    pub(super) fn decisions(&self) -> Vec<BattleOrder> {
        (0..self.generals.len() as u32).map(|node| self.obeys(node)).collect()
    }
}
