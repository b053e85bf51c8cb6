//! The Byzantine generals (Lamport, Shostak and Pease 1982): synchronous agreement on one order
//! despite traitors.
//!
//! # Guarantees
//!
//! One general commands. All loyal lieutenants obey the same order (*IC1*), and if the commander is
//! loyal, they obey his (*IC2*). With oral messages this holds if more than two thirds of the
//! generals are loyal, and no protocol can promise it with fewer. With signed messages it holds for
//! any number of traitors, if a bound on that number is known.
//!
//! # How it works
//!
//! In the first of m + 1 rounds the commander sends his order to all. In each later round every
//! lieutenant relays the orders that he received in the round before, each to all generals who have
//! not relayed it yet. Then all decide.
//!
//! With *oral* messages, OM(m), each message names the generals who relayed the order (`oral`). A
//! lieutenant decides by majority: his own message from a general counts, and what each other
//! lieutenant received from that general, which is decided in the same way, one round deeper.
//!
//! With *signed* messages, SM(m), each message has the signatures of all who relayed the order
//! (`written`). If an order arrives in round k with k signatures, a loyal lieutenant has signed it
//! in time to tell all others, or it is early enough to be relayed. So all loyal lieutenants know
//! the same orders, and if these are more than one, they obey none.
//!
//! # Assumptions
//!
//! A message takes less than a round, all generals start at the same time, and their clocks agree.
//! The sender of a message is known, and signatures cannot be forged. A general who crashes counts
//! as a traitor: nothing is on disk, and after a restart he would count the rounds anew. Traitors
//! can send anything, and can collude.
//!
//! # Differences from the paper
//!
//! * There is one order, and the first general is the commander. A general without an order to
//!   attack retreats.
//! * The paper's lieutenant relays that he received nothing; here he sends nothing, which means the
//!   same.
//! * A general signs the order alone, and not the signatures before his own. Only the number of
//!   signers counts.
//!
//! # Read first
//!
//! Leslie Lamport, Robert Shostak and Marshall Pease, *The Byzantine Generals Problem*, ACM TOPLAS
//! 4 (1982), §2 to §4. Danny Dolev and Raymond Strong, *Authenticated Algorithms for Byzantine
//! Agreement*, SIAM Journal on Computing 12 (1983): why the signatures must be counted.

mod checks;
pub mod flaw;
mod forge;
mod oral;
mod released;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod wire;
mod written;

use sim_core::signed::Signed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{Decided, LoyalCommanderObeyed, SameOrder};
pub use self::released::Flaw;
pub use self::subject::ByzantineGenerals;
pub use self::wire::{Message, Order, Request, Timer};

sim_protocol_parts::engine!(ByzantineGenerals);

/// The commander: the first node. All others are lieutenants.
pub const COMMANDER: NodeId = NodeId(0);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How orders are relayed.
    pub messages: Messages,
    /// The number of traitors that it tolerates: m.
    pub traitors: u32,
    /// The length of a round: longer than any message takes.
    pub round: Duration,
    /// The flaw of this node, if any.
    pub flaw: Option<Flaw>,
}

/// How orders are relayed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Messages {
    /// Without proof of what a general received: OM(m), §3.
    Oral,
    /// With the signatures of all who relayed the order: SM(m), §4.
    Signed,
}

impl Default for Config {
    fn default() -> Self {
        let round = Duration::from_millis(50);
        Self { messages: Messages::Oral, traitors: 1, round, flaw: None }
    }
}

/// A general.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct General {
    me: NodeId,
    nodes: u32,
    config: Config,
    /// His flaw, if any.
    flaw: Option<flaw::Flaw>,
    /// The current round, from one; zero before the commander sends his order.
    round: u32,
    /// The commander's order, from the client's request on.
    order: Option<Order>,
    /// The orders that he received, by the path on which each was relayed.
    received: BTreeMap<Vec<NodeId>, Order>,
    /// The orders with the commander's signature, each with the signatures of its first message.
    signed_orders: BTreeMap<Order, Vec<Signed<Order>>>,
    /// His decision.
    obeys: Option<Order>,
    /// Client requests that wait for the decision.
    waiting: Vec<RequestId>,
}

impl Protocol for General {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Order;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            me,
            nodes: cluster.size(),
            config,
            flaw: released::flaw_of(cluster.mutant(me), config.flaw),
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
            Message::Written(signatures) => self.on_written(cx, signatures),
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
                Messages::Oral => self.relay(cx),
                Messages::Signed => self.sign_and_relay(cx),
            },
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if self.me == COMMANDER { "commander" } else { "lieutenant" }
    }
}

/// The order and the decision.
impl General {
    fn command(&mut self, cx: &mut Context<Self>) {
        let order = *self.order.get_or_insert(Order::Retreat);
        cx.broadcast(match self.config.messages {
            Messages::Oral => Message::Oral { path: vec![self.me], order },
            Messages::Signed => Message::Written(vec![cx.sign(order)]),
        });
    }

    fn decide(&mut self, cx: &mut Context<Self>) {
        let order = match (self.order, self.config.messages) {
            (Some(order), _) => order,
            (None, Messages::Oral) => self.believed(&mut vec![COMMANDER]),
            (None, Messages::Signed) => self.single_signed_order(cx),
        };
        self.obeys = Some(order);
        cx.reached(if order == Order::Attack { "attacked" } else { "retreated" });
        for request in std::mem::take(&mut self.waiting) {
            cx.reply(request, order);
        }
    }
}

/// Accessors for invariants and tests.
impl General {
    /// The order that he gave, if he is the commander and has.
    #[must_use]
    pub fn ordered(&self) -> Option<Order> {
        self.order.filter(|_| self.round > 0)
    }

    /// His decision, once he has made it.
    #[must_use]
    pub const fn obeys(&self) -> Option<Order> {
        self.obeys
    }
}
