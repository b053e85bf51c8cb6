//! The Byzantine generals problem (Lamport, Shostak and Pease 1982). Nodes, called generals, must agree on an order
//! over a synchronous network, even though some of them are traitors.
//!
//! `README.md`, which `sim list byzantine_generals` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! One general is the commander, and the rest are lieutenants. All loyal lieutenants obey the same order (*IC1*). If
//! the commander is loyal, they obey the order that he gave (*IC2*). With oral (unsigned) messages, these guarantees
//! hold if more than two thirds of the generals are loyal, and no protocol can do better. With signed messages, they
//! hold for any number of traitors, provided that an upper bound on that number is known.
//!
//! # How it works
//!
//! To tolerate m traitors, the protocol runs for m + 1 rounds. In the first round, the commander broadcasts his order.
//! In each later round, every lieutenant relays the orders that he received in the previous round, sending each order
//! to the generals who have not yet relayed it. After the last round, all generals decide.
//!
//! In the algorithm for *oral* messages, OM(m), each message lists the generals who have relayed the order (see the
//! `oral` module). To decide which order a general sent, a lieutenant takes a majority vote over what he and each other
//! lieutenant received from that general. He works out what the other lieutenants received by applying the same rule
//! recursively to the next round's messages.
//!
//! In the algorithm for *signed* messages, SM(m), each message carries the signatures of everyone who has relayed the
//! order (see the `signed` module). If an order arrives in round k with k signatures, then either a loyal lieutenant
//! has already sent it to everyone, or there is still time to relay it. All loyal lieutenants therefore end up with the
//! same set of orders. If that set contains exactly one order, they obey it. Otherwise, they retreat.
//!
//! # Differences from the paper
//!
//! * Only one order is agreed on, and the first general is the commander. A general who receives no order retreats.
//! * In the paper, a lieutenant who received no order explicitly says so. In this implementation he sends nothing,
//!   which has the same effect.
//! * A general signs only the order, not the preceding signatures. Only the number of signers matters.

mod checks;
mod flaw;
mod forge;
mod highlight;
mod oral;
mod renames;
mod rules;
mod signed;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_core::protocol::Signed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{LieutenantAgreement, LoyalCommanderValidity, Termination};
pub use self::flaw::Flaw;
pub use self::subject::ByzantineGeneralsSubject;
pub use self::wire::{BattleOrder, Message, Request, Timer};

sim_protocol_parts::engine!(ByzantineGeneralsSubject);

/// The ID of the commander, which is always the first node. All other nodes are lieutenants.
pub const COMMANDER: NodeId = NodeId(0);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Whether orders are relayed as oral (unsigned) or signed messages.
    pub messages: MessageModel,
    /// The number of traitors to tolerate, called m in the paper.
    pub traitors: u32,
    /// The duration of a round, which must exceed the longest message delay.
    pub round: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

/// The kind of message in which orders are relayed, which determines the algorithm.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MessageModel {
    /// Orders are relayed without signatures (algorithm OM in Lamport, Shostak and Pease 1982, §3).
    Oral,
    /// Every general who relays an order signs it (algorithm SM in Lamport, Shostak and Pease 1982, §4).
    Signed,
}

impl Default for Config {
    fn default() -> Self {
        let round = Duration::from_millis(50);
        Self { messages: MessageModel::Oral, traitors: 1, round, flaw: None }
    }
}

/// A general, who is either the commander or a lieutenant.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct General {
    me: NodeId,
    nodes: u32,
    config: Config,
    /// The current round, numbered from 1, or 0 if the first round has not started yet.
    round: u32,
    /// The order that the commander gives, once a client has requested it.
    order: Option<BattleOrder>,
    /// The oral orders received, keyed by the path along which they were relayed.
    received: BTreeMap<Vec<NodeId>, BattleOrder>,
    /// The orders signed by the commander, each with the signatures from the first message that carried it.
    signed_orders: BTreeMap<BattleOrder, Vec<Signed<BattleOrder>>>,
    /// The order that this general has decided to obey.
    obeys: Option<BattleOrder>,
    /// The client requests that are waiting for the decision.
    waiting: Vec<RequestId>,
}

impl Protocol for General {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = BattleOrder;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            me,
            nodes: cluster.size(),
            config,
            round: 0,
            order: None,
            received: BTreeMap::new(),
            signed_orders: BTreeMap::new(),
            obeys: None,
            waiting: Vec::new(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Round, self.config.round);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request(order): Request) {
        match self.obeys {
            _ if self.me != COMMANDER => cx.redirect(id, Some(COMMANDER)),
            Some(order) => cx.reply(id, order),
            None => {
                self.order.get_or_insert(order);
                self.waiting.push(id);
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        if self.me == COMMANDER || self.obeys.is_some() {
            return;
        }
        match message {
            Message::Oral { path, order } => self.on_oral(cx, from, path, order),
            Message::Written(signatures) => self.on_signed(cx, signatures),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Round: Timer) {
        self.round += 1;
        if self.round > self.rounds() {
            return self.decide(cx);
        }
        cx.set_timer(Timer::Round, self.config.round);
        match (self.round, self.me) {
            (1, COMMANDER) => self.command(cx),
            (1, _) | (_, COMMANDER) => {}
            _ => match self.config.messages {
                MessageModel::Oral => self.relay(cx),
                MessageModel::Signed => self.sign_and_relay(cx),
            },
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if self.me == COMMANDER { "commander" } else { "lieutenant" }
    }
}

impl General {
    fn command(&mut self, cx: &mut Context<Self>) {
        let order = *self.order.get_or_insert(BattleOrder::Retreat);
        cx.broadcast(match self.config.messages {
            MessageModel::Oral => Message::Oral { path: vec![self.me], order },
            MessageModel::Signed => Message::Written(vec![cx.sign(order)]),
        });
    }

    fn decide(&mut self, cx: &mut Context<Self>) {
        let order = match (self.order, self.config.messages) {
            (Some(order), _) => order,
            (None, MessageModel::Oral) => self.majority_order(&mut vec![COMMANDER]),
            (None, MessageModel::Signed) => self.single_signed_order(cx),
        };
        self.obeys = Some(order);
        cx.reached(if order == BattleOrder::Attack { "attacked" } else { "retreated" });
        for request in std::mem::take(&mut self.waiting) {
            cx.reply(request, order);
        }
    }
}

/// Accessors for invariants and tests.
impl General {
    /// Returns the order that this general gave, if he is the commander and has sent it.
    #[must_use]
    pub fn ordered(&self) -> Option<BattleOrder> {
        self.order.filter(|_| self.round > 0)
    }

    /// Returns the order that this general has decided to obey, if any.
    #[must_use]
    pub const fn obeys(&self) -> Option<BattleOrder> {
        self.obeys
    }
}
