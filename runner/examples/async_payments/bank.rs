//! A payment protocol between two banks. The sender accepts payments from clients, and the receiver credits each
//! payment exactly once.
//!
//! The sender stores each payment on disk and resends it until the receiver confirms it. The
//! receiver credits the first copy and confirms every copy.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use serde::Deserialize;
use sim_runner::prelude::*;
use sim_runner::sim_core::process::{Either, Node, Process, Program, Task, race};

use super::properties::{FAULT_MODEL, NoDuplicateCredits, NoLostPayments, OPERATIONS};

pub(crate) const SENDER: NodeId = NodeId(0);
pub(crate) const RECEIVER: NodeId = NodeId(1);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Payment {
    id: RequestId,
    amount: u64,
}

#[derive(Clone, Hash, Debug, Named)]
pub(crate) enum Message {
    Pay(Payment),
    Confirm(RequestId),
}

#[derive(Clone, Hash, Debug)]
pub(crate) enum Record {
    /// A new payment: accepted by the sender, or credited by the receiver.
    Entry(Payment),
    /// The receiver has confirmed this payment.
    Settled(RequestId),
}

/// The reply that tells a client that the sending bank has accepted its payment.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Accepted;

/// The payments that a bank has recorded, in order.
pub(crate) type Ledger = Vec<RequestId>;

/// Each accepted payment is credited exactly once.
///
/// This is the async program that each bank node runs.
#[derive(Subject)]
#[subject(name = "payments", protocol = Bank, operations = OPERATIONS, fault_model = FAULT_MODEL)]
#[subject(invariants = [NoDuplicateCredits], liveness = [NoLostPayments])]
#[subject(messages = Message, points = Point, flaws = Flaw)]
pub(crate) struct BankProgram;

/// A bank node, which runs [`BankProgram`]. A crash drops the running future, and a restart calls `run` again.
pub(crate) type Bank = Process<BankProgram>;

/// Returns the payments that a bank has accepted or credited. The checkers in `properties.rs` inspect this list.
pub(crate) fn ledger(bank: &Bank) -> Ref<'_, Ledger> {
    bank.state()
}

impl Program for BankProgram {
    type Config = Config;
    type Message = Message;
    type Request = u64;
    type Reply = Accepted;
    type Record = Record;
    type State = Ledger;

    async fn run(node: Node<Self>) {
        if node.me() == SENDER { send_payments(node).await } else { receive_payments(node).await }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}

async fn send_payments(node: Node<BankProgram>) {
    let deliver = |payment| node.spawn(resend(node.clone(), payment));
    let mut outbox: BTreeMap<RequestId, Task<()>> = BTreeMap::new();
    let mut accepted = BTreeSet::new();
    for record in node.recover().records() {
        match record {
            Record::Entry(payment) => {
                accepted.insert(payment.id);
                node.update(|ledger| ledger.push(payment.id));
                outbox.insert(payment.id, deliver(payment));
            }
            Record::Settled(id) => outbox.remove(&id).into_iter().for_each(Task::cancel),
        }
    }
    loop {
        match race(node.receive(), node.request()).await {
            Either::Left((_, Message::Confirm(id))) => {
                if let Some(delivery) = outbox.remove(&id) {
                    delivery.cancel();
                    node.write(Record::Settled(id));
                }
            }
            Either::Left((_, Message::Pay(_))) => {}
            Either::Right((id, amount)) => {
                if accepted.insert(id) {
                    let payment = Payment { id, amount };
                    node.persist(Record::Entry(payment)).await;
                    node.update(|ledger| ledger.push(id));
                    outbox.insert(id, deliver(payment));
                }
                node.reply(id, Accepted);
            }
        }
    }
}

/// Resends a payment until the task is cancelled.
async fn resend(node: Node<BankProgram>, payment: Payment) {
    loop {
        node.send(RECEIVER, Message::Pay(payment));
        node.sleep(node.config().retry).await;
        node.reached(Point::SentAgain.name());
    }
}

async fn receive_payments(node: Node<BankProgram>) {
    let known = Rc::new(RefCell::new(BTreeSet::new()));
    for record in node.recover().records() {
        if let Record::Entry(payment) = record {
            known.borrow_mut().insert(payment.id);
            node.update(|ledger| ledger.push(payment.id));
        }
    }
    loop {
        match race(node.receive(), node.request()).await {
            Either::Left((_, Message::Pay(payment))) => {
                drop(node.spawn(credit(node.clone(), Rc::clone(&known), payment)));
            }
            Either::Left((_, Message::Confirm(_))) => {}
            Either::Right((id, _)) => node.redirect(id, Some(SENDER)),
        }
    }
}

/// Credits a payment if it is new, and confirms it. Each received message gets its own task, so several calls can be in
/// progress at once.
async fn credit(
    node: Node<BankProgram>,
    known: Rc<RefCell<BTreeSet<RequestId>>>,
    payment: Payment,
) {
    let (id, flaw) = (payment.id, node.config().flaw);
    let is_new = !known.borrow().contains(&id);
    if flaw == Some(Flaw::AwaitAfterCheck) {
        node.sleep(LOOKUP).await;
    }
    known.borrow_mut().insert(id);
    if flaw == Some(Flaw::EarlyAck) {
        node.send(SENDER, Message::Confirm(id));
    }
    if is_new {
        node.persist(Record::Entry(payment)).await;
        node.update(|ledger| ledger.push(id));
    } else if node.sync().await.is_err() {
        // Do not confirm a duplicate if the sync failed, because the original payment may not be durable.
        return;
    }
    node.send(SENDER, Message::Confirm(id));
}

/// The duration of the simulated account lookup that [`Flaw::AwaitAfterCheck`] adds.
const LOOKUP: Duration = Duration::from_millis(2);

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

/// A deliberate bug that can be switched on, for example with `--set config.flaw=early_ack`. The `zoo` command checks
/// that the scenarios detect each of these bugs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "swarm")]
pub(crate) enum Flaw {
    /// The receiver awaits between checking that a payment is new and recording it.
    #[breaks(credited_once)]
    #[flaw(trigger = "sent_again", scenario = "lossy")]
    AwaitAfterCheck,
    /// The receiver confirms a payment before it is durable.
    #[breaks(all_credited)]
    #[flaw(trigger = "Confirm", scenario = "lossy")]
    EarlyAck,
}

impl Default for Config {
    fn default() -> Self {
        Self { retry: Duration::from_millis(100), flaw: None }
    }
}
