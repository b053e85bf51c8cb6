//! A payment protocol between two banks. The sender accepts payments from clients, and the receiver credits each
//! payment exactly once.
//!
//! The sender stores each payment on disk and resends it until the receiver confirms it. The
//! receiver credits the first copy and confirms every copy.

use serde::Deserialize;
use sim_runner::prelude::*;

use super::properties::{FAULT_MODEL, NoDuplicateCredits, NoLostPayments, OPERATIONS};

pub(crate) const SENDER: NodeId = NodeId(0);
pub(crate) const RECEIVER: NodeId = NodeId(1);

/// Each accepted payment is credited exactly once.
///
/// This is the in-memory state of a bank node. A crash discards it, and after a restart the node rebuilds it from the
/// records on its disk. `sim` checks that this would restore each `#[durable]` field, whenever the node sends something.
#[derive(Debug, Subject)]
#[subject(name = "payments", operations = OPERATIONS, fault_model = FAULT_MODEL)]
#[subject(invariants = [NoDuplicateCredits], liveness = [NoLostPayments])]
#[subject(messages = Message, points = Point, flaws = Flaw)]
pub(crate) struct Bank {
    config: Config,
    /// The payments that this bank has accepted from clients or credited, in order.
    #[durable]
    ledger: Vec<RequestId>,
    #[durable]
    known: BTreeSet<RequestId>,
    /// The payments that the receiver has not confirmed. A crash may bring one back, and the receiver ignores the copy.
    outbox: BTreeMap<RequestId, Payment>,
}

/// Returns the payments that a bank has accepted or credited. The checkers in `properties.rs` inspect this list.
pub(crate) fn ledger(bank: &Bank) -> &[RequestId] {
    &bank.ledger
}

#[derive(Clone, Copy, Hash, Debug)]
pub(crate) struct Payment {
    id: RequestId,
    amount: u64,
}

#[derive(Clone, Hash, Debug, Named)]
pub(crate) enum Message {
    Pay(Payment),
    Confirm(RequestId),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Timer {
    Retry,
}

/// The reply that tells a client that the sending bank has accepted its payment.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Accepted;

/// A record on a bank's disk.
#[derive(Clone, Hash, Debug)]
pub(crate) enum Record {
    /// The sender has accepted this payment from a client.
    Accepted(Payment),
    /// The receiver has confirmed this payment to the sender.
    Settled(RequestId),
    /// The receiver has credited this payment.
    Credited(RequestId),
}

impl Protocol for Bank {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = u64;
    type Reply = Accepted;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me).clone();
        Self { config, ledger: Vec::new(), known: BTreeSet::new(), outbox: BTreeMap::new() }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match record {
                Record::Accepted(payment) => self.accept(payment),
                Record::Settled(id) => drop(self.outbox.remove(&id)),
                Record::Credited(id) => self.add_to_ledger(id),
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == SENDER {
            cx.set_timer(Timer::Retry, self.config.retry);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, amount: u64) {
        if cx.me() != SENDER {
            return cx.redirect(id, Some(SENDER));
        }
        if !self.known.contains(&id) {
            let payment = Payment { id, amount };
            cx.persist(Record::Accepted(payment));
            self.accept(payment);
            cx.send(RECEIVER, Message::Pay(payment));
        }
        cx.reply(id, Accepted);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Pay(Payment { id, .. }) => {
                if self.config.flaw == Some(Flaw::EarlyAck) {
                    cx.send(from, Message::Confirm(id));
                }
                if self.is_new(id) {
                    // `persist` holds back the confirmation below until the record is durable.
                    cx.persist(Record::Credited(id));
                    self.add_to_ledger(id);
                }
                cx.send(from, Message::Confirm(id));
            }
            Message::Confirm(id) => {
                if self.outbox.remove(&id).is_some() {
                    cx.write(Record::Settled(id));
                }
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Retry: Timer) {
        for payment in self.outbox.values() {
            cx.reached(Point::SentAgain.name());
            cx.send(RECEIVER, Message::Pay(*payment));
        }
        cx.set_timer(Timer::Retry, self.config.retry);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}

impl Bank {
    fn accept(&mut self, payment: Payment) {
        self.add_to_ledger(payment.id);
        self.outbox.insert(payment.id, payment);
    }

    fn add_to_ledger(&mut self, id: RequestId) {
        self.ledger.push(id);
        self.known.insert(id);
    }

    fn is_new(&self, id: RequestId) -> bool {
        !self.known.contains(&id) || self.config.flaw == Some(Flaw::CreditsCopies)
    }
}

/// Interesting situations that the tests should exercise.
#[derive(Points)]
pub(crate) enum Point {
    /// A payment was not confirmed in time.
    SentAgain,
}

/// The keys that a scenario can set under `config:`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    /// How long the sender waits before it sends a payment again.
    retry: Duration,
    flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { retry: Duration::from_millis(100), flaw: None }
    }
}

/// A deliberate bug that can be switched on, for example with `--set config.flaw=early_ack`. The `zoo` command checks
/// that the scenarios detect each of these bugs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "swarm")]
pub(crate) enum Flaw {
    /// The receiver credits every copy of a payment.
    #[breaks(credited_once)]
    #[flaw(trigger = "sent_again", scenario = "lossy")]
    CreditsCopies,
    /// The receiver confirms a payment before it is durable.
    #[breaks(all_credited)]
    #[flaw(trigger = "Confirm", scenario = "lossy")]
    EarlyAck,
}
